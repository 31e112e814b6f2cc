/* perch/policy.h -- a port's hours, rules, prices and local time, and
 * operations that wait for more keys of the authority.
 * run/docs/reference/policy.md explains them.
 *
 * The queries go to the evaluator. Without one, they return PERCH_ERR_CONFIG.
 * Its answers have no proof, but a receipt does: ask for the transaction of a
 * charge.
 */
#ifndef PERCH_POLICY_H
#define PERCH_POLICY_H

#include <perch/client.h>

#ifdef __cplusplus
extern "C" {
#endif

/* An offset is in minutes east of UTC, plus this. */
enum { PERCH_OFFSET_UTC = 720, PERCH_OFFSET_CHANGES_MAX = 16 };
/* Bits of `has` in a report of the weather: the values that were measured. */
enum {
	PERCH_HAS_WIND = 1,       /* mean wind speed */
	PERCH_HAS_GUST = 2,       /* gust speed */
	PERCH_HAS_RAIN = 4,       /* rainfall */
	PERCH_HAS_VISIBILITY = 8, /* visibility */
};

/* Set the local time of a port: its offset, and `count` changes of that, in
 * order of time and a day apart. The errors are those of perch/tx.h. */
enum perch_err perch_tx_set_local_time(struct perch_tx *tx, const char *port,
	unsigned offset, const struct perch_offset_change *changes,
	size_t count);

/* An operation that names no highest price is granted only if it is free. Else
 * it is refused with `price`, and its outcome has the quote (has_quote). If you
 * agree, make that the highest price of operation number `index`, and submit
 * the transaction again: it gets a new id. PERCH_ERR_NOT_FOUND: there is no
 * such operation, or no quote. PERCH_ERR_TYPE: the operation has no price. */
enum perch_err perch_tx_agree(
	struct perch_tx *tx, size_t index, const struct perch_outcome *quote);
/* Ask what an operation would cost this operator (NULL: anybody), without
 * signing it: PERCH_EVENT_QUOTE. */
enum perch_err perch_ask_quote(struct perch *client,
	const struct perch_key *wallet, const struct perch_tx *tx, size_t index,
	uint64_t *request);

enum { PERCH_HOLIDAYS_AT_ONCE_MAX = 64 };
/* Add holidays of a port, and remove some. A date is like 20270101. */
enum perch_err perch_tx_set_holidays(struct perch_tx *tx, const char *port,
	const unsigned *added, size_t added_count, const unsigned *removed,
	size_t removed_count);

/* Ask when a port is open on the next seven days: PERCH_EVENT_WEEK. */
enum perch_err perch_ask_week(
	struct perch *client, const char *port, uint64_t *request);
/* Ask for a port's policy: PERCH_EVENT_POLICY. */
enum perch_err perch_ask_policy(
	struct perch *client, const char *port, uint64_t *request);
/* Ask which live reservations a rule would refuse: PERCH_EVENT_RULE_TRIAL. Its
 * name and texts are ignored. next: 0, or `next` of the last answer. */
enum perch_err perch_try_rule(struct perch *client,
	const struct perch_set_port_rule *rule, uint64_t next,
	uint64_t *request);
/* Like perch_try_rule, for opening hours. */
enum perch_err perch_try_hours(struct perch *client,
	const struct perch_set_hours *hours, uint64_t next, uint64_t *request);
/* Ask for the prices of a month's reservations, those of an operator or else
 * (wallet NULL) those at a port: PERCH_EVENT_STATEMENT. month: 202701 is
 * January 2027. next: empty, or `next` of the last answer. */
enum perch_err perch_ask_statement(struct perch *client,
	const struct perch_key *wallet, const char *port, unsigned month,
	struct perch_bytes next, uint64_t *request);
/* Ask which operations wait for more keys: PERCH_EVENT_PROPOSALS. Of each
 * operation, only `kind` and `body` are set. */
enum perch_err perch_ask_proposals(struct perch *client, uint64_t *request);

#ifdef __cplusplus
}
#endif

#endif
