/* contract/policy/policy.h -- queries about the policy of a port: its own
 * rules, its prices and its local time. run/docs/reference/policy.md explains
 * them.
 *
 * `port` is a port's position in order of name. Texts borrow from the state.
 */
#ifndef PERCH_CONTRACT_POLICY_POLICY_H
#define PERCH_CONTRACT_POLICY_POLICY_H

#include "contract/policy/expression.h"
#include "contract/policy/local_time.h"
#include "contract/state.h"

/* How long a report of the weather counts. */
enum { WEATHER_MS_MAX = 60 * 60 * 1000 };

/* Write a port's policy. False: it has none, and `out` has an empty one. */
bool state_policy_at(
	const struct state *state, size_t port, struct policy_record *out);
/* Return the port's clock, which is UTC unless it was set. */
const struct local_time *state_local_time(
	const struct state *state, size_t port);
/* Return the date that the port's clock shows at a moment. */
struct local_date state_local_date(
	const struct state *state, size_t port, time_ms at);

/* The sum of a port's prices for one window. */
struct price_sum {
	bool applies; /* false: the port has no price for it */
	uint64_t amount;
	struct view currency;
	uint32_t fields; /* set of the fields that these prices read */
};

/* A reservation of tier 0 that somebody thinks of. */
struct price_question {
	size_t port, pad; /* the pad's position in its port */
	struct period window;
	struct key operator_key; /* that of no party: anybody */
	struct view aircraft;
	uint8_t movement;
};
/* Compute what `reserve` would charge now. False: a price has no value. */
bool state_price(const struct state *state,
	const struct price_question *question, struct price_sum *out);
/* Return the next start after the window's at which other prices apply, or at
 * which the calendar changes the result of one; INT64_MAX: there is none. */
time_ms state_price_next_change(
	const struct state *state, const struct price_question *question);

/* A time in which hours or a rule refuse every request of tier 0. */
struct forbidden {
	size_t rule; /* position among policy_record.hours and then .rules */
	struct period time;
};
/* Find these times within `range`, rule by rule and in order of time. Only the
 * calendar counts, not the traffic or the weather. Returns how many were
 * written, at most `max`. */
size_t state_forbidden(const struct state *state, size_t port,
	struct period range, struct forbidden *out, size_t max);

/* Answer a week_query at the time `now`, except for `as_of`. */
void state_week(
	const struct state *state, size_t port, time_ms now, struct week *out);

/* Answer a rule_trial_query, except for `as_of`. The work for one answer has a
 * limit. ERR_NOT_FOUND: no such port or pad. ERR_ENCODING: `when` is no rule.
 */
MUST_CHECK enum err state_try_rule(const struct state *state,
	const struct rule_trial_query *query, struct rule_trial *out);
/* True if the hours of its port would refuse this live reservation (CHECK), as
 * in a rule_trial. Adds steps of about 5 ns to *work. */
bool state_is_outside_hours(
	const struct state *state, const struct id *id, size_t *work);

#endif
