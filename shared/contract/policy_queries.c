/* contract/policy_queries.c -- shows what a port's rules do, without a request:
 * the times that they forbid, and the reservations that a new rule would
 * refuse.
 */
#include "contract/policy_check.h"

#include "contract/window.h"

enum { TRIAL_WORK_MAX = 1 << 19 }; /* for one answer: some milliseconds */

/* Give these fields no value. */
static void forget(struct policy_check *check, uint32_t fields)
{
	for (size_t i = 0; i < FIELD_COUNT; i++) {
		if ((fields >> i & 1) != 0)
			check->values[i] = NO_VALUE;
	}
	check->known |= fields;
}

/* Append the times that a rule forbids, and return the new count. */
static size_t add_forbidden(struct policy_check *check, size_t place,
	struct period range, struct forbidden *out, size_t count, size_t max)
{
	const struct port_clause *rule =
		policy_clause(check->policy, EXPRESSION_RULE, place);
	time_ms at =
		range.from > rule->time.from ? range.from : rule->time.from;
	time_ms end =
		range.until < rule->time.until ? range.until : rule->time.until;

	if ((rule->expression.fields & FIELDS_WEATHER) != 0)
		return count;

	for (time_ms next; at < end; at = next) {
		policy_check_fill(check, rule->expression.fields, at);
		next = policy_check_next_change(check, rule, at);
		next = next < end ? next : end;
		if (expression_run(&rule->expression, check->values) != 1)
			continue;

		if (count > 0 && out[count - 1].rule == place &&
			out[count - 1].time.until == at)
			out[count - 1].time.until = next;
		else if (count < max)
			out[count++] = (struct forbidden){place, {at, next}};
	}
	return count;
}

size_t state_forbidden(const struct state *state, size_t port,
	struct period range, struct forbidden *out, size_t max)
{
	struct application anybody = {.window.port = state->port_order[port]};
	struct policy_check check;
	size_t count = 0;
	CHECK(port < state->port_count && range.from >= 0);
	policy_check_begin(&check, state, &anybody);
	forget(&check, ~(uint32_t)FIELDS_CALENDAR);
	check.values[FIELD_TIER] = 0;
	for (size_t i = 0; i < check.policy->lists[EXPRESSION_RULE].count; i++)
		count = add_forbidden(&check, i, range, out, count, max);
	return count;
}

static void begin_price(struct policy_check *check, const struct state *state,
	const struct price_question *question)
{
	CHECK(question->port < state->port_count);
	const struct application application = {
		.window = {.port = state->port_order[question->port],
			.pad = (uint8_t)question->pad,
			.start = question->window.from,
			.end = question->window.until},
		.party = table_find(&state->parties, &question->operator_key),
		.self = TABLE_NONE,
		.aircraft = question->aircraft,
		.movement = question->movement,
	};

	policy_check_begin(check, state, &application);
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
	policy_check_fill(&check, FIELDS_CALENDAR, at);
	for (size_t i = 0; i < check.policy->lists[EXPRESSION_PRICE].count;
		i++) {
		struct port_clause price =
			*policy_clause(check.policy, EXPRESSION_PRICE, i);
		time_ms change =
			price.time.from > at ? price.time.from : INT64_MAX;

		/* A price has one value for `start` and `minute`. */
		if (policy_price_applies(&price, &check.application.window)) {
			read_minute_for_start(&price.expression);
			change = policy_check_next_change(&check, &price, at);
			change = change < price.time.until ? change
							   : price.time.until;
		}
		next = change < next ? change : next;
	}
	return next;
}

/* True if the rule would refuse this reservation. Adds to *work. */
static bool would_refuse(const struct state *state,
	const struct port_clause *rule, const struct id *id, size_t *work)
{
	/* The ledger does not keep these as they were at the request. */
	const uint32_t lost = FIELD_BIT(LEAD) | FIELDS_WEATHER;
	uint32_t index = reservation_find(state, id);
	struct window window = window_of(reservation_at(state, index));
	struct application application = application_of(state, index, &window);
	struct policy_check check;
	time_ms until;

	policy_check_begin(&check, state, &application);
	policy_check_fill(&check, rule->expression.fields, window.start);
	forget(&check, lost);

	/* With a lost field, a minute without a value permits, as it does for
	 * anybody. A later minute can still refuse. */
	if ((rule->expression.fields & lost) != 0)
		check.application.party = TABLE_NONE;

	int64_t value = policy_check_rule(&check, rule, &until);
	*work += check.work;
	return value != 0;
}

enum err state_try_rule(const struct state *state,
	const struct rule_trial_query *query, struct rule_trial *out)
{
	struct clause record = {
		.pad = query->pad, .from = query->from, .until = query->until};
	struct expression_error error;
	struct port_clause rule;
	struct record_reservation found;
	uint64_t cursor = query->next;
	size_t work = 0;
	uint32_t port;

	if (!port_find(state, query->port, &port) ||
		port_clause_read(state, port, &record, &rule) !=
			REFUSAL_GRANTED)
		return ERR_NOT_FOUND;
	if (!expression_parse(
		    &rule.expression, &error, query->when, EXPRESSION_RULE))
		return ERR_ENCODING;

	out->checked = out->next = out->reservations_count = 0;
	while (out->next == 0 &&
		state_timetable_next(
			state, state->ports[port].rank, 0, &cursor, &found)) {
		if (would_refuse(state, &rule, &found.id, &work))
			out->reservations[out->reservations_count++] = found;
		out->checked++;
		work += 16 * state->ports[port].group_count;
		if (out->reservations_count == RULE_TRIAL_RESERVATIONS_MAX ||
			work > TRIAL_WORK_MAX)
			out->next = cursor;
	}
	return ERR_OK;
}
