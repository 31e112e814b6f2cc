/* contract/ops/report_weather.c -- `report_weather`: record what a port has
 * measured.
 *
 * Nobody knows the weather when a pad is reserved. So rules about it decide
 * about clearances, with the last report.
 */
#include "contract/policy/clauses.h"
#include "contract/policy/policy.h"
#include "contract/state/port.h"
#include "gen/operations.h"

enum refusal op_report_weather_apply(
	struct op_context *context, const struct op_report_weather *op)
{
	struct state *state = context->state;
	struct window where = {.pad = 0};
	time_ms age = context->now - (time_ms)op->measured;

	if (!port_find(state, op->port, &where.port))
		return REFUSAL_UNKNOWN_PAD;
	RETURN_IF_REFUSED(window_check_signer(context, &where));

	/* The controller's clock can be a little ahead, as for `clear`. */
	if (age < -MEASURED_MS_MAX || age > WEATHER_MS_MAX)
		return REFUSAL_MEASURED;

	struct weather *weather = &policy_edit(state, where.port)->weather;
	/* After `set_time`, the last report can be from the future. */
	if (op->measured < weather->measured &&
		(time_ms)weather->measured <= context->now + MEASURED_MS_MAX)
		return REFUSAL_GRANTED;

	arena_touch(state->arena, weather, sizeof(*weather));
	*weather = (struct weather){op->measured, op->has, op->wind, op->gust,
		op->rain, op->visibility};
	return REFUSAL_GRANTED;
}
