/* contract/policy/check.c -- applies the rules and prices of a port to a
 * request.
 *
 * A clearance can come at any moment of a window. So a curfew must hold for all
 * of them, not only for the start. A rule compares `minute` only with numbers,
 * so it can change its value only at these numbers, at midnight, at sunrise and
 * sunset, and when the clock is changed. It is evaluated once for each stretch
 * between such moments. Hours are a rule that is 1 while they are closed.
 */
#include "contract/policy/check.h"

#include "contract/policy/calendar.h"
#include "contract/policy/fields.h"
#include "contract/state/timetable.h"

/* Limit of one price, so that the sum of all is an `amount` (policy.cddl). */
#define PRICE_MAX INT64_C(100000000000)

/* Starts are tried at this distance if a rule does not show a better one. */
enum { GRID_MS = 5 * 60 * 1000 };
enum { RUN_WORK = 32 }; /* work of one evaluation, besides its steps */

struct booking_request booking_request_of(
	const struct state *state, uint32_t index, const struct window *window)
{
	const struct reservation *self = reservation_at(state, index);
	return (struct booking_request){
		.window = *window,
		.party = self->party,
		.self = index,
		.aircraft = reservation_aircraft(state, self),
		.movement = self->movement,
		.tier = self->tier,
		.pair = self->paired ? &self->pair : NULL,
	};
}

struct itinerary_leg booking_request_leg(
	const struct state *state, const struct booking_request *request)
{
	const struct window *own = &request->window;
	struct period other = request->pair_time;
	uint32_t half = request->pair == NULL
				? TABLE_NONE
				: reservation_find(state, request->pair);

	if (other.until == 0 && half != TABLE_NONE) {
		const struct reservation *one = reservation_at(state, half);

		if (one->state <= RESERVATION_CLEARED)
			other = (struct period){one->start, one->end};
	}

	bool is_flight = other.until != 0;
	return (struct itinerary_leg){
		.aircraft = request->aircraft,
		.party = request->party,
		.self = request->self,
		.pair = request->pair,
		.is_flight = is_flight,
		.from = is_flight ? earlier_of(own->start, other.from)
				  : own->start,
		.until = own->end > other.until ? own->end : other.until,
	};
}

/* ---- one rule ---- */

static bool is_on_pad(
	const struct port_clause *clause, const struct window *window)
{
	return clause->pad == PAD_ANY || clause->pad == window->pad;
}

static int64_t evaluate(
	struct policy_check *check, const struct expression *expression)
{
	check->work += RUN_WORK + expression->count;
	return expression_run(expression, check->values);
}

static int64_t run(struct policy_check *check, const struct port_clause *clause,
	time_ms at)
{
	policy_check_fill_for(check, clause, at);
	return evaluate(check, &clause->expression);
}

time_ms policy_check_next_change(struct policy_check *check,
	const struct expression *expression, struct period range)
{
	time_ms at = range.from, next = INT64_MAX;

	if ((expression->fields & FIELD_BIT(DAYLIGHT)) != 0)
		policy_check_daylight(check, range, &next);
	if ((expression->fields & FIELDS_CALENDAR & ~FIELD_BIT(DAYLIGHT)) == 0)
		return next;

	int64_t minute = check->values[FIELD_MINUTE];
	int64_t edge = earlier_of(24 * 60,
		expression_next_edge(expression, FIELD_MINUTE, minute));
	return earlier_of(
		at - at % LOCAL_MINUTE_MS + (edge - minute) * LOCAL_MINUTE_MS,
		earlier_of(next, local_next_change(&check->policy->local, at)));
}

/* True if `holiday` is not known, and one of its values would make the
 * expression 1. Then it is 0 for no request. */
static bool needs_holidays(
	struct policy_check *check, const struct expression *expression)
{
	int64_t *holiday = &check->values[FIELD_HOLIDAY];
	bool may_be_true = false;

	if ((expression->fields & FIELD_BIT(HOLIDAY)) == 0 ||
		*holiday != NO_VALUE)
		return false;

	for (*holiday = 0; *holiday <= 1; ++*holiday)
		may_be_true |= evaluate(check, expression) == 1;
	*holiday = NO_VALUE;
	return may_be_true;
}

int64_t policy_check_stretch(struct policy_check *check,
	const struct port_clause *rule, struct period range, time_ms *until)
{
	const struct expression *condition = &rule->expression;
	bool is_anybody = check->request.party == TABLE_NONE;
	int64_t value = 1;

	*until = INT64_MAX;
	if (condition->count > 0) {
		value = run(check, rule, range.from);
		*until = policy_check_next_change(check, condition, range);
	}
	if (is_anybody && value == NO_VALUE && needs_holidays(check, condition))
		value = 1;
	if (!rule->is_hours || value == 0)
		return value;

	/* While the hours are open, no change of the condition matters. */
	time_ms changes = *until;
	int64_t closed = policy_check_closed(check, rule, range, until);
	check->lacks_holidays = closed == NO_VALUE;
	if (closed == 0)
		return 0;

	*until = earlier_of(*until, changes);
	return value == 1 && !is_anybody ? closed : value;
}

int64_t policy_check_rule(struct policy_check *check,
	const struct port_clause *rule, time_ms *until)
{
	const struct booking_request *asked = &check->request;
	struct period part = asked->part;

	if (!is_on_pad(rule, &asked->window))
		return 0;

	if (part.until == 0)
		part = (struct period){asked->window.start, asked->window.end};
	time_ms end = earlier_of(part.until, rule->time.until);
	time_ms at = part.from > rule->time.from ? part.from : rule->time.from;

	for (; at < end; at = *until) {
		int64_t value = policy_check_stretch(
			check, rule, (struct period){at, end}, until);
		if (value == 0 || (value != 1 && asked->party == TABLE_NONE))
			continue;

		/* The search for free slots skips the rest of the night. */
		if (rule->is_hours || (rule->reads & FIELD_BIT(DAYLIGHT)) != 0)
			policy_check_stretch(check, rule,
				(struct period){at, at + LOCAL_DAY_MS}, until);
		return value;
	}
	return 0;
}

/* ---- all rules of a port ---- */

struct policy_verdict policy_check_refusal(struct policy_check *check)
{
	const struct booking_request *asked = &check->request;
	uint32_t skipped = (asked->skipped | FIELDS_WEATHER) & ~asked->needed;
	struct policy_verdict verdict = {.clause = NULL};
	const struct port_clause *rule;

	for (size_t i = 0; (rule = policy_decider(check->policy, i)) != NULL;
		i++) {
		uint32_t fields = rule->expression.fields;

		if ((fields & skipped) != 0 ||
			(asked->only_authority && !rule->by_authority) ||
			(asked->needed != 0 && (fields & asked->needed) == 0))
			continue;

		verdict.value = policy_check_rule(check, rule, &verdict.until);
		if (verdict.value != 0) {
			verdict.clause = rule;
			break;
		}
	}
	return verdict;
}

bool policy_permits(struct state *state, const struct booking_request *request)
{
	struct policy_check check;
	if (!state->ports[request->window.port].has_policy)
		return true;
	policy_check_begin(&check, state, request);
	bool permits = policy_check_refusal(&check).clause == NULL;
	state->rules_work += check.work;
	return permits;
}

/* Return the start at which `lead`, `gap` or `start` reaches the next number
 * with which the rule compares it. At `zero`, it would be 0. */
static time_ms start_at_edge(const struct policy_check *check,
	const struct port_clause *rule, enum rule_field field, time_ms zero)
{
	int64_t edge = expression_next_edge(
		&rule->expression, field, check->values[field]);
	return edge > field_kinds[field].max ? INT64_MAX
					     : zero + edge * LOCAL_MINUTE_MS;
}

/* Return the next start at which a field of the rule changes, other than those
 * of the calendar. */
static time_ms next_other_start(
	const struct policy_check *check, const struct port_clause *rule)
{
	const struct local_time *local = &check->policy->local;
	time_ms start = check->request.window.start, next = INT64_MAX;
	/* The wallet needs a moment to ask again. */
	time_ms soon =
		(check->state->time / LOCAL_MINUTE_MS + 2) * LOCAL_MINUTE_MS;
	uint32_t fields = rule->expression.fields;

	if (rule->expression.computed &
		(FIELD_BIT(START) | FIELD_BIT(LEAD) | FIELD_BIT(GAP)))
		next = (start / GRID_MS + 1) * GRID_MS;
	if (fields & (FIELD_BIT(PER_HOUR) | FIELD_BIT(PAD_PER_HOUR) |
			     FIELD_BIT(OWN_PER_HOUR)))
		next = earlier_of(
			earlier_of(next, local_next_change(local, start)),
			local_hour(local, start).until);
	if (fields & (FIELD_BIT(PER_DAY) | FIELD_BIT(PAD_PER_DAY) |
			     FIELD_BIT(OWN_PER_DAY)))
		next = earlier_of(next, local_day(local, start).until);
	if (fields & FIELD_BIT(WEEK_HOURS))
		next = earlier_of(next, local_week(local, start).until);

	if (fields & FIELD_BIT(LEAD))
		next = earlier_of(
			next, start_at_edge(check, rule, FIELD_LEAD, soon));
	if (fields & FIELD_BIT(START)) {
		/* A clock that is set back can show midnight twice a day. */
		time_ms midnight =
			(start / LOCAL_MINUTE_MS - check->values[FIELD_START]) *
			LOCAL_MINUTE_MS;
		next = earlier_of(earlier_of(next, midnight + LOCAL_DAY_MS),
			earlier_of(local_next_change(local, start),
				start_at_edge(
					check, rule, FIELD_START, midnight)));
	}

	if (fields & FIELD_BIT(GAP))
		next = earlier_of(next, start_at_edge(check, rule, FIELD_GAP,
						start - check->gap));
	return next;
}

time_ms policy_check_next_start(struct policy_check *check)
{
	struct policy_verdict verdict = policy_check_refusal(check);
	time_ms start = check->request.window.start;
	if (verdict.clause == NULL)
		return start;
	time_ms next = earlier_of(
		earlier_of(verdict.until, verdict.clause->time.until),
		next_other_start(check, verdict.clause));
	/* The search must advance in any case. */
	return next > start ? next : start + LOCAL_MINUTE_MS;
}

/* ---- refusals and prices ---- */

bool policy_price_applies(
	const struct port_clause *price, const struct window *window)
{
	return is_on_pad(price, window) && price->time.from <= window->start &&
	       window->start < price->time.until;
}

/* A negative price is a discount. The port's prices and those of the authority
 * each add up to at least 0, so that a port cannot cancel the latter. */
const struct port_clause *policy_check_price(
	struct policy_check *check, struct price_sum *out)
{
	const struct window *window = &check->request.window;
	int64_t sums[2] = {0, 0};

	*out = (struct price_sum){0};
	for (size_t i = 0; i < check->policy->lists[EXPRESSION_PRICE].count;
		i++) {
		const struct port_clause *price =
			policy_clause(check->policy, EXPRESSION_PRICE, i);
		if (!policy_price_applies(price, window))
			continue;

		int64_t value = run(check, price, window->start);
		if (value < -PRICE_MAX || value > PRICE_MAX)
			return price;

		sums[price->by_authority] += value;
		out->applies = true;
		out->currency = name_view(&price->currency);
		out->fields |= price->expression.fields;
	}

	out->amount = (uint64_t)((sums[0] > 0 ? sums[0] : 0) +
				 (sums[1] > 0 ? sums[1] : 0));
	return NULL;
}
