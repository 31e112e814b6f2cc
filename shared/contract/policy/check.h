/* contract/policy/check.h -- applies the rules and prices of a port to a
 * request.
 *
 * For shared/contract only. A rule refuses a request if it is true, and also if
 * it has no value: an aircraft of unknown mass may be too heavy, and unknown
 * wind is not calm.
 */
#ifndef PERCH_CONTRACT_POLICY_CHECK_H
#define PERCH_CONTRACT_POLICY_CHECK_H

#include "contract/policy/booking_request.h"
#include "contract/policy/policy.h"
#include "contract/state/itinerary.h"

/* Return the request that moves a reservation to a window. */
struct booking_request booking_request_of(
	const struct state *state, uint32_t index, const struct window *window);
/* Return the leg of the aircraft that a booking request would make. */
struct itinerary_leg booking_request_leg(
	const struct state *state, const struct booking_request *request);
/* True if no rule of the port refuses the request. */
bool policy_permits(struct state *state, const struct booking_request *request);

/* Hours decide as rules do, and before them. Return the one at a position among
 * both, or NULL after the last one. */
static inline const struct port_clause *policy_decider(
	const struct policy *policy, size_t place)
{
	size_t hours = policy->lists[EXPRESSION_HOURS].count;

	if (place < hours)
		return policy_clause(policy, EXPRESSION_HOURS, place);
	return place - hours < policy->lists[EXPRESSION_RULE].count
		       ? policy_clause(policy, EXPRESSION_RULE, place - hours)
		       : NULL;
}

/* Return the value of a rule or of hours at the start of a range. As far as the
 * calendar decides, it stays so until *until at least. For anybody, it is 1 if
 * unknown holidays would refuse every request. */
int64_t policy_check_stretch(struct policy_check *check,
	const struct port_clause *rule, struct period range, time_ms *until);
/* Return a rule's value for the request: 0 if it permits all moments of the
 * window. If that is for anybody, NO_VALUE permits, too. Otherwise the result
 * lasts until *until, as far as the calendar decides. */
int64_t policy_check_rule(struct policy_check *check,
	const struct port_clause *rule, time_ms *until);
/* Return the next moment at which the calendar can change the value of an
 * expression. The fields of the calendar are about the start of the range, and
 * the sun is searched only within it. */
time_ms policy_check_next_change(struct policy_check *check,
	const struct expression *expression, struct period range);
/* Return the window's start if no rule refuses it. Otherwise return a later
 * start that is worth a try, or INT64_MAX. */
time_ms policy_check_next_start(struct policy_check *check);

/* True if a price is for this window's pad and start. */
bool policy_price_applies(
	const struct port_clause *price, const struct window *window);
/* Add up the prices for the request. Return the first one that has no
 * value, or NULL. */
const struct port_clause *policy_check_price(
	struct policy_check *check, struct price_sum *out);

/* The first rule that refuses a booking request. */
struct policy_verdict {
	const struct port_clause *clause; /* NULL: no rule refuses */
	int64_t value;
	time_ms until;
};
struct policy_verdict policy_check_refusal(struct policy_check *check);

#endif
