/* wallet/gaps.h -- names the blocks that an evaluator lacks.
 *
 * A list that may lack lines must not look whole.
 */
#ifndef PERCH_WALLET_GAPS_H
#define PERCH_WALLET_GAPS_H

#include "wallet.h"

/* True if a gap can hide something about a window that starts on a local day
 * between `from` and `until`, which are midnights in UTC. */
bool gap_matters(const struct perch_gap *gap, int64_t from, int64_t until);
/* Print an error with the gaps that matter, and return EXIT_UNKNOWN. Return
 * EXIT_GRANTED if there are none. */
int gaps_check(const struct wallet *wallet, const struct perch_gap *gaps,
	size_t count, int64_t from, int64_t until);
/* Print `why` as an error, with all gaps. Return EXIT_UNKNOWN. */
int gaps_print_error(const struct wallet *wallet, const char *why,
	const struct perch_gap *gaps, size_t count);
/* Print a line for each gap to standard error. */
void gaps_warn(const struct wallet *wallet, const struct perch_gap *gaps,
	size_t count);
/* Add the field "gaps" to an object. */
void gaps_json(struct json *json, const struct perch_gap *gaps, size_t count);

#endif
