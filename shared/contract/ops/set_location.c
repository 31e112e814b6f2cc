/* contract/ops/set_location.c -- `set_location`: set the location of a port.
 */
#include "contract/policy/clauses.h"
#include "contract/policy/rights.h"
#include "contract/rule_changes.h"
#include "contract/state/freed.h"
#include "contract/state/location.h"
#include "contract/state/party.h"
#include "gen/operations.h"

/* A port that is already beside another one may stay there. */
static enum refusal check_apart(struct op_context *context,
	const struct port *port, struct earth_point point)
{
	if (!rule_active(context->state, RULE_PORTS_APART))
		return REFUSAL_GRANTED;

	if (port->is_located && port->latitude == point.latitude &&
		port->longitude == point.longitude)
		return REFUSAL_GRANTED;
	return location_check_others(
		context, port, point, PORT_TO_FOREIGN_PORT_CM);
}

enum refusal op_set_location_apply(
	struct op_context *context, const struct op_set_location *op)
{
	struct state *state = context->state;
	bool is_own = !is_by_authority(context);
	uint32_t port;

	RETURN_IF_REFUSED(policy_find_port(context, op->port, &port));
	if (is_own && authority_reads(
			      state, &state->ports[port], FIELD_BIT(DAYLIGHT)))
		return REFUSAL_AUTHORITY_RULE;

	const struct port *old = &state->ports[port];
	const struct pad *far = location_far_pad(old, EARTH_POINT(op));
	if (far != NULL) {
		location_write_pad(context, old, far);
		return REFUSAL_FAR_FROM_PORT;
	}
	RETURN_IF_REFUSED(check_apart(context, old, EARTH_POINT(op)));

	if (is_own || state->ports[port].has_policy) {
		bool *own_location = &policy_edit(state, port)->own_location;

		arena_touch(state->arena, own_location, sizeof(*own_location));
		*own_location = is_own;
	}

	if (old->is_located)
		FORMER(context, op_set_location, op->port, old->latitude,
			old->longitude);
	waiting_note_port(state, port);
	location_set(state, port, op->latitude, op->longitude);
	return REFUSAL_GRANTED;
}
