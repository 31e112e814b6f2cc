/* lab/naive/decide.h -- the naive contract (naive.h): the fields of a
 * reservation, and the decisions of a port's rules and prices.
 */
#ifndef PERCH_LAB_NAIVE_DECIDE_H
#define PERCH_LAB_NAIVE_DECIDE_H

#include "naive.h"

/* True if a rule or price of the port reads one of these fields. */
bool naive_port_reads(const struct naive *naive, size_t port, uint32_t fields);

/* True if a clause is for this port and pad. */
bool naive_clause_covers(const struct naive *naive,
	const struct naive_clause *clause, const struct naive_entry *entry);
/* Compute the fields of a reservation, as it would be if it were granted. */
void naive_fields(struct naive *naive, const struct naive_entry *entry,
	int64_t values[FIELD_COUNT]);
/* Evaluate a rule for each minute of [from, until). Return its first value that
 * is not 0, or else 0. `only_true`: skip minutes without a value, unless
 * they lack holidays. `unknown` gets the reason for no value, or is NULL. */
int64_t naive_rule_value(const struct naive *naive,
	const struct naive_clause *rule, const int64_t values[FIELD_COUNT],
	struct period time, bool only_true, const char **unknown);
/* True if no rule refuses a reservation in the minutes [from, until). Otherwise
 * `verdict` has the rule, unless it is NULL. */
bool naive_permits(struct naive *naive, const struct naive_entry *entry,
	enum naive_occasion occasion, time_ms from, time_ms until,
	struct naive_verdict *verdict);
/* Record a request for the comparison of free slots. */
void naive_request(struct naive *naive, const struct naive_entry *entry,
	enum naive_occasion occasion);
/* Let the rules decide about a reservation, from this
 * moment of its window on. Return GRANTED or PORT_RULE, and set the verdict. */
enum refusal naive_decide(struct naive *naive, const struct naive_entry *entry,
	enum naive_occasion occasion, time_ms from);
/* True if the rules of the port let a reservation move to this window. */
bool naive_may_move(struct naive *naive, const struct naive_entry *entry,
	const struct naive_window *to);
/* Note how a reservation ends now. Count it if that is `released` or `no_show`.
 */
void naive_count_end(struct naive *naive, struct naive_entry *entry,
	enum reservation_state end);

/* Add up the prices for a reservation that is requested at `time`, as if it had
 * this `length`. False: one has no value, and `verdict` names it. */
bool naive_add_prices(struct naive *naive, const struct naive_entry *entry,
	time_ms time, int64_t minutes, struct naive_sum *out,
	struct naive_verdict *verdict);

#endif
