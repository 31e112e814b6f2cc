/* contract/ops/set_pad_position.c -- `set_pad_position`: state where a pad is.
 */
#include "contract/rule_changes.h"
#include "contract/state/location.h"
#include "contract/state/lock.h"
#include "contract/state/mark.h"
#include "contract/state/party.h"
#include "contract/state/restriction.h"
#include "gen/operations.h"

/* Refuse a point that is nearer than `cm` to a pad of this port, other than
 * `moved`. */
static enum refusal check_pads(struct op_context *context,
	const struct port *port, const struct pad *moved,
	struct earth_point point, uint32_t cm)
{
	for (size_t i = 0; i < port->pad_count; i++) {
		const struct pad *pad = &port->pads[i];

		work_add(context->state, WORK_SCAN);
		if (pad != moved && pad->position.is_known &&
			earth_is_within(
				point, EARTH_POINT(&pad->position), cm - 1)) {
			location_write_pad(context, port, pad);
			return REFUSAL_POSITION_TAKEN;
		}
	}
	return REFUSAL_GRANTED;
}

/* A controller keeps close pads of its own port from having orders at the same
 * time, but does not know the orders of another port. */
static enum refusal check_foreign_pads(struct op_context *context,
	const struct port *own, struct earth_point point)
{
	const struct state *state = context->state;

	if (!rule_active(state, RULE_PADS_APART))
		return REFUSAL_GRANTED;

	for (uint32_t i = 0; i < state->port_count; i++) {
		const struct port *port = &state->ports[i];

		work_add(state, WORK_SCAN);
		if (port != own && port->is_located &&
			earth_is_within(point, EARTH_POINT(port),
				PAD_TO_FOREIGN_PORT_CM))
			RETURN_IF_REFUSED(check_pads(context, port, NULL, point,
				PAD_TO_FOREIGN_PAD_CM));
	}
	return REFUSAL_GRANTED;
}

static enum refusal check_point(struct op_context *context,
	const struct port *port, const struct pad *pad,
	struct earth_point point)
{
	if (!port->is_located)
		return REFUSAL_NO_LOCATION;
	if (!earth_is_within(point, EARTH_POINT(port), PAD_TO_PORT_CM_MAX))
		return REFUSAL_FAR_FROM_PORT;
	RETURN_IF_REFUSED(
		check_pads(context, port, pad, point, PAD_TO_PAD_CM_MIN));
	RETURN_IF_REFUSED(location_check_others(
		context, port, point, PAD_TO_FOREIGN_PORT_CM));
	return check_foreign_pads(context, port, point);
}

/* True if the pad's lock keeps the signer from changing the position. A
 * withdrawn lock does not bind the authority. Only the port ends a lock, so it
 * could otherwise keep a false position for ever by not reporting. */
static bool lock_forbids(
	const struct op_context *context, const struct pad *pad)
{
	return pad_is_locked(pad) &&
	       (pad->lock.withdrawn == 0 || !is_by_authority(context));
}

enum refusal op_set_pad_position_apply(
	struct op_context *context, const struct op_set_pad_position *op)
{
	struct state *state = context->state;
	struct pad_position next = {0};
	struct pad_range pads;

	RETURN_IF_REFUSED(pad_range_find(context, op->port, op->pad, &pads));
	struct port *port = &state->ports[pads.port];
	struct pad *pad = &port->pads[pads.first];
	struct pad_position *old = &pad->position;

	if (!op->remove)
		next = (struct pad_position){true, (uint32_t)op->latitude,
			(uint32_t)op->longitude, (uint32_t)op->elevation};
	bool moves = next.is_known != old->is_known ||
		     next.latitude != old->latitude ||
		     next.longitude != old->longitude;
	if (!moves && next.elevation == old->elevation)
		return REFUSAL_GRANTED;

	/* Check the distances only if the pad moves, so that the owner can
	 * correct the elevation of a pad that the authority has put beside
	 * another port. Check even a small move, because many small moves could
	 * take the pad anywhere. */
	if (moves && next.is_known)
		RETURN_IF_REFUSED(
			check_point(context, port, pad, EARTH_POINT(op)));
	if (lock_forbids(context, pad))
		return REFUSAL_LOCKED;

	if (old->is_known)
		location_write_pad(context, port, pad);
	arena_touch(state->arena, old, sizeof(*old));
	*old = next;
	mark_port(state, pads.port);
	return REFUSAL_GRANTED;
}
