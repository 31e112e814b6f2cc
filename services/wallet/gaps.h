/* wallet/gaps.h -- names the blocks that an evaluator lacks.
 *
 * A list that may lack lines must not look whole.
 */
#ifndef PERCH_WALLET_GAPS_H
#define PERCH_WALLET_GAPS_H

#include "monitor/listing.h"
#include "wallet.h"

/* Print an error with the gaps that matter, and return EXIT_UNKNOWN. Return
 * EXIT_GRANTED if there are none. */
int gaps_check(const struct wallet *wallet, const struct perch_gap *gaps,
	size_t count, struct listed_days days);
/* Print `why` as an error, with all gaps. Return EXIT_UNKNOWN. */
int gaps_print_error(const struct wallet *wallet, const char *why,
	const struct perch_gap *gaps, size_t count);
/* Print a line for each gap to standard error. */
void gaps_warn(const struct wallet *wallet, const struct perch_gap *gaps,
	size_t count);
/* Add the field "gaps" to an object. */
void gaps_json(struct json *json, const struct perch_gap *gaps, size_t count);

#endif
