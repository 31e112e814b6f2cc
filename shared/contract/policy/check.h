/* contract/policy/check.h -- applies the rules and prices of a port to a
 * request.
 *
 * For shared/contract only. A rule refuses a request if it is true, and also if
 * it has no value: an aircraft of unknown mass may be too heavy, and unknown
 * wind is not calm.
 */
#ifndef PERCH_CONTRACT_POLICY_CHECK_H
#define PERCH_CONTRACT_POLICY_CHECK_H

#include "contract/policy/policy_state.h"

/*
 * Ports write their rules themselves, so their cost must have a limit. Work is
 * counted in steps of about 5 ns, in state.rules_work. Each operation checks
 * its own window once. All other work of a transaction ends at TX_WORK_MAX:
 * free slots, waiting lists and alternates. The limit is for one transaction,
 * so no party can use up that of another.
 */
enum { TX_WORK_MAX = 1 << 17 };

/* A request for a window, as a port's policy sees it. */
struct application {
	struct window window;
	/* The part of the window that the rules check; {0, 0}: all of it. */
	struct period part;
	uint32_t party; /* the operator; TABLE_NONE: anybody */
	uint32_t self;  /* the reservation that it changes, or TABLE_NONE */
	struct view aircraft;
	uint8_t movement, tier;
	/* Sets of fields. A rule is left out if it reads one of `skipped`, or
	 * none of `needed` (0: any). Rules about the weather are left out
	 * unless that is needed. */
	uint32_t skipped, needed;
	bool only_authority; /* leave out the rules that the port has set */
};

/* Return the application that moves a reservation to a window. */
struct application application_of(
	const struct state *state, uint32_t index, const struct window *window);

/* Apply the port's rules. Refusal: PORT_RULE, with details in the context. They
 * have the next free slots, unless only a part of the window is checked or the
 * operation has displaced a reservation. */
enum refusal policy_enforce(
	struct op_context *context, const struct application *application);
/* Refuse with PORT_RULE if a price has no value. */
enum refusal policy_check_prices(
	struct op_context *context, const struct application *application);
/* True if no rule of the port refuses the application. */
bool policy_permits(struct state *state, const struct application *application);

/* ---- fields.c: the values of the fields ---- */

/* An application, and the fields that were computed for it so far. */
struct policy_check {
	const struct state *state;
	const struct port *port;
	const struct policy *policy; /* an empty one if the port has none */
	const struct opening_hours *openings; /* its compiled hours */
	struct application application;
	uint32_t known; /* set of the fields in `values` */
	int64_t values[FIELD_COUNT];
	time_ms calendar_at; /* moment of the fields of the calendar */
	bool for_authority;  /* `holiday` is by the list of the authority */
	bool lacks_holidays; /* the last hours had no value */
	/* The last search of the sun: `daylight` has one value in this time. */
	struct period sun_time;
	bool is_day, sun_changes; /* the latter: at the end of that time */
	time_ms gap;
	struct period week; /* the week in which the operator has week_time */
	time_ms week_time;
	size_t work; /* steps and reservations so far; the same on all nodes */
};

void policy_check_begin(struct policy_check *check, const struct state *state,
	const struct application *application);
/* Check another window of the same port and length. */
void policy_check_move(struct policy_check *check, uint8_t pad, time_ms start);
/* Compute the fields of this set that are not known yet. Those of the calendar
 * are about the moment `at`. */
void policy_check_fill(struct policy_check *check, uint32_t fields, time_ms at);
/* The same for the fields of a clause, with the holidays that it reads. */
void policy_check_fill_for(struct policy_check *check,
	const struct port_clause *clause, time_ms at);

/* ---- calendar.c ---- */

/* Return `daylight` at the start of a range. It stays so until *until at least,
 * which is after that start. */
int64_t policy_check_daylight(
	struct policy_check *check, struct period range, time_ms *until);
/* Return in the same way if hours are closed: 1, 0, or NO_VALUE if that depends
 * on holidays that are not known. */
int64_t policy_check_closed(struct policy_check *check,
	const struct port_clause *clause, struct period range, time_ms *until);

/* ---- check.c, for searches ---- */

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
/* Return a rule's value for the application: 0 if it permits all moments of the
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
/* Add up the prices for the application. Return the first one that has no
 * value, or NULL. */
const struct port_clause *policy_check_price(
	struct policy_check *check, struct price_sum *out);

/* ---- slots.c ---- */

/* Write the next free windows that the port's rules permit, as
 * contract_free_slots finds them, to the details of a receipt. They borrow from
 * the state. Returns how many. */
enum { FREE_SLOTS_MAX = DETAIL_SLOT_TAKEN_FREE_MAX };
size_t slots_find(struct state *state, const struct application *application,
	bool on_any_pad, struct slot out[FREE_SLOTS_MAX]);

#endif
