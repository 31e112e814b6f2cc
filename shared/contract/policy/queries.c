/* contract/policy/queries.c -- shows what a port's rules do, without a request:
 * the times that they forbid, and the reservations that a new rule would
 * refuse.
 */
#include <string.h>

#include "contract/policy/calendar.h"
#include "contract/policy/check.h"
#include "contract/policy/clauses.h"
#include "contract/policy/fields.h"
#include "contract/state/account.h"
#include "contract/state/port.h"
#include "contract/state/timetable.h"

enum { DRY_RUN_WORK_MAX = 1 << 19 }; /* for one answer: some milliseconds */
enum { WEEK_WORK_MAX = 1 << 21 };    /* about 10 ms */

/* Give these fields no value. */
static void forget(struct policy_check *check, uint32_t fields)
{
	for (size_t i = 0; i < FIELD_COUNT; i++) {
		if ((fields >> i & 1) != 0)
			check->values[i] = NO_VALUE;
	}
	check->known |= fields;
}

/* ---- forbidden times ---- */

/* Begin a check in which only the calendar and the tier 0 are known. */
static void begin_calendar(
	struct policy_check *check, const struct state *state, size_t port)
{
	CHECK(port < state->port_count);
	struct booking_request anybody = {
		.window.port = port_number(state, port), .party = TABLE_NONE};

	policy_check_begin(check, state, &anybody);
	forget(check, ~(uint32_t)FIELDS_CALENDAR);
	check->values[FIELD_TIER] = 0;
}

/* Find the first stretch of a range that a rule forbids, and move the start of
 * the range to its end. False: there is none. */
static bool next_forbidden(struct policy_check *check,
	const struct port_clause *rule, struct period *range,
	struct period *out)
{
	if ((rule->expression.fields & FIELDS_WEATHER) != 0)
		return false;
	if (range->from < rule->time.from)
		range->from = rule->time.from;
	range->until = earlier_of(range->until, rule->time.until);

	while (range->from < range->until) {
		time_ms until;
		int64_t value =
			policy_check_stretch(check, rule, *range, &until);

		*out = (struct period){
			range->from, earlier_of(until, range->until)};
		range->from = out->until;
		if (value == 1)
			return true;
	}
	return false;
}

size_t state_forbidden(const struct state *state, size_t port,
	struct period range, struct forbidden *out, size_t max)
{
	const struct port_clause *rule;
	struct policy_check check;
	size_t count = 0;

	CHECK(range.from >= 0);
	begin_calendar(&check, state, port);
	for (size_t i = 0; (rule = policy_decider(check.policy, i)) != NULL;
		i++) {
		struct period left = range, time;

		while (next_forbidden(&check, rule, &left, &time)) {
			if (count > 0 && out[count - 1].rule == i &&
				out[count - 1].time.until == time.from)
				out[count - 1].time.until = time.until;
			else if (count < max)
				out[count++] = (struct forbidden){i, time};
		}
	}
	return count;
}

/* ---- the coming week ---- */

/* Changes of the clock can make seven days longer by 26 hours. */
enum { WEEK_DAYS = WEEK_DAYS_MAX - 1, WEEK_MINUTES_MAX = 9 * 24 * 60 };

struct week_minutes {
	struct period time;
	bool is_closed[WEEK_MINUTES_MAX];
};

/* Close each minute of which the rules of this pad forbid a moment. False: the
 * pad has no rules of its own. Beyond the limit of work, nothing is known of
 * the week. */
static bool close_minutes(
	struct week_minutes *week, struct policy_check *check, uint8_t pad)
{
	const struct port_clause *rule;
	bool has_rules = false;

	for (size_t i = 0; (rule = policy_decider(check->policy, i)) != NULL;
		i++) {
		struct period left = week->time, time;

		has_rules |= rule->pad == pad;
		if (rule->pad == pad && check->work > WEEK_WORK_MAX) {
			week->time.until = week->time.from;
			return true;
		}

		while (rule->pad == pad &&
			next_forbidden(check, rule, &left, &time)) {
			time_ms first =
				(time.from - week->time.from) / LOCAL_MINUTE_MS;
			time_ms last = (time.until - 1 - week->time.from) /
				       LOCAL_MINUTE_MS;
			memset(week->is_closed + first, true,
				(size_t)(last - first + 1));
		}
	}
	return has_rules;
}

static void list_open(
	struct pad_week *out, struct view pad, const struct week_minutes *week)
{
	uint64_t at = (uint64_t)week->time.from;

	*out = (struct pad_week){pad, (uint64_t)week->time.until};
	for (size_t i = 0; at < out->until; i++, at += LOCAL_MINUTE_MS) {
		if (week->is_closed[i])
			continue;

		if (i == 0 || week->is_closed[i - 1]) {
			if (out->times_count == PAD_WEEK_TIMES_MAX) {
				out->until = at;
				return;
			}
			out->times[out->times_count++].from = at;
		}
		out->times[out->times_count - 1].until = at + LOCAL_MINUTE_MS;
	}
}

/* Return the first year in the next days for which a clause lacks holidays, or
 * 0. Reservations reach 30 days ahead, so people need to know well before. */
static uint64_t lacking_year(const struct policy *policy, time_ms now)
{
	for (time_ms at = now; at <= now + 3 * HORIZON_MS; at += LOCAL_DAY_MS) {
		struct local_date date = local_date_at(&policy->local, at);

		for (unsigned use = 0; use < CLAUSE_LISTS; use++) {
			for (size_t i = 0; i < policy->lists[use].count; i++) {
				const struct port_clause *one =
					policy_clause(policy, use, i);

				if ((one->reads & FIELD_BIT(HOLIDAY)) != 0 &&
					one->time.from <= at &&
					at < one->time.until &&
					policy_holiday(policy,
						one->by_authority,
						&date) == NO_VALUE)
					return (uint64_t)date.year;
			}
		}
	}
	return 0;
}

void state_week(
	const struct state *state, size_t port, time_ms now, struct week *out)
{
	struct policy_check check;

	begin_calendar(&check, state, port);
	const struct local_time *local = &check.policy->local;
	struct week_minutes all = {.time.from = local_day(local, now).from};
	time_ms latest = all.time.from + WEEK_MINUTES_MAX * LOCAL_MINUTE_MS;

	all.time.until = all.time.from;
	out->days[0] = (uint64_t)all.time.from;
	for (out->days_count = 1; out->days_count <= WEEK_DAYS;) {
		all.time.until = earlier_of(
			local_day(local, all.time.until).until, latest);
		out->days[out->days_count++] = (uint64_t)all.time.until;
	}
	close_minutes(&all, &check, PAD_ANY);

	out->lacking_year = lacking_year(check.policy, now);
	out->pads_count = 0;
	for (uint8_t i = 0; i < check.port->pad_count; i++) {
		struct week_minutes own = all;

		if (close_minutes(&own, &check, i))
			list_open(&out->pads[out->pads_count++],
				name_view(&check.port->pads[i].name), &own);
	}
	if (out->pads_count < check.port->pad_count)
		list_open(&out->pads[out->pads_count++], view_text(""), &all);
}

/* ---- prices ---- */

static void begin_price(struct policy_check *check, const struct state *state,
	const struct price_question *question)
{
	CHECK(question->port < state->port_count);
	const struct booking_request request = {
		.window = {.port = port_number(state, question->port),
			.pad = (uint8_t)question->pad,
			.start = question->window.from,
			.end = question->window.until},
		.party = party_of_signer(state, &question->operator_key),
		.self = TABLE_NONE,
		.aircraft = question->aircraft,
		.movement = question->movement,
	};

	policy_check_begin(check, state, &request);
}

bool state_price(const struct state *state,
	const struct price_question *question, struct price_sum *out)
{
	struct policy_check check;

	begin_price(&check, state, question);
	return policy_check_price(&check, out) == NULL;
}

static void read_minute_for_start(struct expression *expression)
{
	for (size_t i = 0; i < expression->count; i++) {
		struct expression_step *step = &expression->steps[i];

		if (step->kind == STEP_FIELD && step->index == FIELD_START) {
			step->index = FIELD_MINUTE;
			expression->fields |= FIELD_BIT(MINUTE);
		}
	}
}

time_ms state_price_next_change(
	const struct state *state, const struct price_question *question)
{
	time_ms at = question->window.from, next = INT64_MAX;
	struct policy_check check;

	begin_price(&check, state, question);
	policy_check_fill(&check, FIELD_BIT(MINUTE), at);
	for (size_t i = 0; i < check.policy->lists[EXPRESSION_PRICE].count;
		i++) {
		struct port_clause price =
			*policy_clause(check.policy, EXPRESSION_PRICE, i);
		time_ms change =
			price.time.from > at ? price.time.from : INT64_MAX;

		/* A price has one value for `start` and `minute`. */
		if (policy_price_applies(&price, &check.request.window)) {
			read_minute_for_start(&price.expression);
			change = policy_check_next_change(&check,
				&price.expression,
				(struct period){at, at + LOCAL_DAY_MS});
			change = change < price.time.until ? change
							   : price.time.until;
		}
		next = change < next ? change : next;
	}
	return next;
}

/* ---- dry runs ---- */

/* True if the rule would refuse this reservation. Adds to *work. */
static bool would_refuse(const struct state *state,
	const struct port_clause *rule, uint32_t index, size_t *work)
{
	/* The ledger does not keep these as they were at the request. */
	const uint32_t lost = FIELD_BIT(LEAD) | FIELDS_WEATHER;
	struct window window = window_of(reservation_at(state, index));
	struct booking_request request =
		booking_request_of(state, index, &window);
	struct policy_check check;
	time_ms until;

	policy_check_begin(&check, state, &request);
	policy_check_fill(&check, rule->expression.fields, window.start);
	forget(&check, lost);

	/* With a lost field, a minute without a value permits, as it does for
	 * anybody. A later minute can still refuse. */
	if ((rule->expression.fields & lost) != 0)
		check.request.party = TABLE_NONE;

	int64_t value = policy_check_rule(&check, rule, &until);
	*work += check.work;
	return value != 0;
}

enum err state_try_rule(const struct state *state,
	const struct rule_trial_query *query, struct rule_trial *out)
{
	struct clause record = {
		.pad = query->pad,
		.expression = query->when,
		.from = query->from,
		.until = query->until,
	};
	struct text_fault fault;
	struct port_clause rule;
	struct opening_hours opening;
	struct record_reservation found;
	uint64_t cursor = query->next;
	size_t work = 0, rank;
	uint32_t port;

	if (!port_find(state, query->port, &port) ||
		port_clause_read(state, port, &record, &rule) !=
			REFUSAL_GRANTED)
		return ERR_NOT_FOUND;
	if (!port_clause_parse(&rule,
		    query->is_hours ? EXPRESSION_HOURS : EXPRESSION_RULE,
		    &opening, &fault, false))
		return ERR_ENCODING;
	rule.opening = &opening;

	CHECK(state_port_find(state, query->port, &rank));
	out->checked = out->next = out->reservations_count = 0;
	while (out->next == 0 &&
		state_timetable_next(state, rank, 0, &cursor, &found)) {
		if (would_refuse(state, &rule,
			    reservation_find(state, &found.id), &work))
			out->reservations[out->reservations_count++] = found;
		out->checked++;
		work += 16 * state->ports[port].group_count;
		if (out->reservations_count == RULE_TRIAL_RESERVATIONS_MAX ||
			work > DRY_RUN_WORK_MAX)
			out->next = cursor;
	}
	return ERR_OK;
}

bool state_is_outside_hours(
	const struct state *state, const struct id *id, size_t *work)
{
	uint32_t index = reservation_find(state, id);

	CHECK(index != TABLE_NONE);
	const struct port *port =
		&state->ports[window_of(reservation_at(state, index)).port];
	const struct policy *policy = port->policy;

	*work += 16 * port->group_count;
	for (size_t i = 0;
		port->has_policy && i < policy->lists[EXPRESSION_HOURS].count;
		i++) {
		if (would_refuse(state,
			    policy_clause(policy, EXPRESSION_HOURS, i), index,
			    work))
			return true;
	}
	return false;
}
