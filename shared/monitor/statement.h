/* monitor/statement.h -- reads a month's prices from the evaluator, and writes
 * them as CSV (RFC 4180).
 *
 * The caller waits for each answer in its own way: it calls statement_ask and
 * statement_take in turn, until the second one returns false. The file does not
 * show the evaluator's gaps, so the caller must check them (gap_matters).
 */
#ifndef PERCH_MONITOR_STATEMENT_H
#define PERCH_MONITOR_STATEMENT_H

#include <perch/policy.h>
#include <stdio.h>

#include "base/err.h"
#include "monitor/listing.h"

/* Zero this struct, set `port` or `wallet`, and call statement_set_month. */
struct statement_reader {
	const char *port; /* borrowed; NULL: the statement of an operator */
	struct perch_key wallet;
	unsigned month; /* like 202701 */
	struct listed_days days;
	struct listing_place place;
};

/* False: the text is not like 2027-01. */
MUST_CHECK bool statement_set_month(
	struct statement_reader *reader, const char *text);
/* Ask for the next part. The errors are those of perch_ask_statement. */
enum perch_err statement_ask(const struct statement_reader *reader,
	struct perch *client, uint64_t *request);
/* Write the lines of an answer, unless `out` is NULL. Return true if more parts
 * follow. */
bool statement_take(struct statement_reader *reader,
	const struct perch_statement *part, FILE *out);

/* ---- the cells of a line ---- */

enum payment {
	PAYMENT_DUE,
	PAYMENT_OPEN,
	PAYMENT_DISPUTED,
	PAYMENT_VOID,
	PAYMENT_UNKNOWN
};
enum { EVIDENCE_SIZE = 96 };

/* Return the amount that is due, open or disputed. */
uint64_t charge_amount(const struct perch_charge *charge);
/* Format a disputed line's reason and the time in doubt, as an interval of ISO
 * 8601. Any other line gives "". */
const char *charge_evidence(
	char out[EVIDENCE_SIZE], const struct perch_charge *charge);
enum payment charge_payment(const struct perch_charge *charge);
const char *charge_payment_name(const struct perch_charge *charge);
const char *charge_state(const struct perch_charge *charge);
const char *charge_kind(const struct perch_charge *charge);
const char *charge_reason(const struct perch_charge *charge);
/* Return for how long the pad was blocked, rounded up. */
int64_t charge_seconds(const struct perch_charge *charge);
/* Format a time as the port's clock shows it, like the statement's month. */
const char *charge_format_time(char out[32], int64_t time, unsigned offset);

#endif
