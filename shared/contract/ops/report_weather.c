/* contract/ops/report_weather.c -- `report_weather` and
 * `report_weather_by_hand`: record the weather at a port.
 *
 * Nobody knows the weather when a pad is reserved. So rules about it decide
 * about clearances, with the last report of each kind (policy/weather.h).
 */
#include "contract/policy/clauses.h"
#include "contract/policy/policy.h"
#include "contract/policy/weather.h"
#include "contract/state/port.h"
#include "gen/operations.h"

/* Check a report, and write the policy of its port for a change. */
static enum refusal begin_report(struct op_context *context,
	struct policy **out, struct view port, uint64_t measured)
{
	struct window where = {.pad = 0};
	time_ms age = context->now - (time_ms)measured;

	if (!port_find(context->state, port, &where.port))
		return REFUSAL_UNKNOWN_PAD;
	RETURN_IF_REFUSED(window_check_signer(context, &where));

	/* The controller's clock can be a little ahead, as for `clear`. */
	if (age < -MEASURED_MS_MAX || age > WEATHER_MS_MAX)
		return REFUSAL_MEASURED;

	*out = policy_edit(context->state, where.port);
	return REFUSAL_GRANTED;
}

static void keep_newer(struct op_context *context, struct weather *last,
	const struct weather *report)
{
	/* After `set_time`, the last report can be from the future. */
	if (report->measured < last->measured &&
		(time_ms)last->measured <= context->now + MEASURED_MS_MAX)
		return;

	arena_touch(context->state->arena, last, sizeof(*last));
	*last = *report;
}

/* A person reports a calm, a storm comes, and its sensor fails. Then the calm
 * must not count again: the value is unknown until somebody reports it. */
static void drop_disproved(struct state *state, struct policy *policy,
	const struct weather *before)
{
	struct weather *by_hand = &policy->weather_by_hand;
	uint64_t disproved =
		weather_worse_values(before, by_hand) & ~policy->weather.has;

	if (disproved == 0 || before->measured < by_hand->measured)
		return;

	arena_touch(state->arena, by_hand, sizeof(*by_hand));
	by_hand->has &= ~disproved;
}

enum refusal op_report_weather_apply(
	struct op_context *context, const struct op_report_weather *op)
{
	const struct weather report = {op->measured, op->has, op->wind,
		op->gust, op->rain, op->visibility};
	struct policy *policy;

	RETURN_IF_REFUSED(
		begin_report(context, &policy, op->port, op->measured));

	const struct weather before = policy->weather;
	keep_newer(context, &policy->weather, &report);
	drop_disproved(context->state, policy, &before);
	return REFUSAL_GRANTED;
}

enum refusal op_report_weather_by_hand_apply(
	struct op_context *context, const struct op_report_weather_by_hand *op)
{
	const struct weather report = {op->measured, op->has, op->wind,
		op->gust, op->rain, op->visibility};
	struct policy *policy;

	RETURN_IF_REFUSED(
		begin_report(context, &policy, op->port, op->measured));

	keep_newer(context, &policy->weather_by_hand, &report);
	return REFUSAL_GRANTED;
}
