/* contract/ops/report_weather.c -- `report_weather` and
 * `report_weather_by_hand`: record the weather at a port.
 *
 * Nobody knows the weather when a pad is reserved. So rules about it decide
 * about clearances, with the last report of each kind (policy/weather.h).
 */
#include "contract/policy/clauses.h"
#include "contract/policy/policy.h"
#include "contract/state/port.h"
#include "gen/operations.h"

/* Check a report's port, signer and age. Set *out to the port's policy, ready
 * for an edit. */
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

static void set_suspended(
	struct state *state, struct policy *policy, uint64_t values)
{
	arena_touch(state->arena, &policy->suspended_weather, sizeof(values));
	policy->suspended_weather = values;
}

/* Return false if the report is ignored. */
static bool keep_newer(struct op_context *context, struct weather *last,
	const struct weather *report)
{
	/* Ignore a report that is older than the last report, unless that lies
	 * in the future, as it can after `set_time`. */
	if (report->measured < last->measured &&
		(time_ms)last->measured <= context->now + MEASURED_MS_MAX)
		return false;

	arena_touch(context->state->arena, last, sizeof(*last));
	*last = *report;
	return true;
}

/* Suspend each value of a person's report that the sensor has stopped reporting
 * since. Otherwise a reported calm would still count after a storm has come and
 * the sensor has failed. The value counts again when the sensor returns. If it
 * were erased, an iced sensor that comes and goes would erase a person's report
 * of a storm. */
static void suspend_failed(struct state *state, struct policy *policy,
	const struct weather *before)
{
	struct weather *by_hand = &policy->weather_by_hand;
	uint64_t reported = by_hand->has | policy->suspended_weather;
	uint64_t failed = policy->suspended_weather;

	if (policy->weather.measured >= by_hand->measured)
		failed |= before->has;
	failed &= reported & ~policy->weather.has;
	if (failed == policy->suspended_weather)
		return;

	arena_touch(state->arena, by_hand, sizeof(*by_hand));
	by_hand->has = reported & ~failed;
	set_suspended(state, policy, failed);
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
	if (keep_newer(context, &policy->weather, &report))
		suspend_failed(context->state, policy, &before);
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

	if (keep_newer(context, &policy->weather_by_hand, &report))
		set_suspended(context->state, policy, 0);
	return REFUSAL_GRANTED;
}
