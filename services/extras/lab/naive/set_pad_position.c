/* lab/naive/set_pad_position.c -- the naive contract (naive.h): the positions
 * of pads.
 */
#include "contract/state/earth.h"
#include "gen/table.h"
#include "list.h"
#include "pads.h"

/* Return the distance of a pad from a point, or `none` if it has no position.
 */
static uint64_t distance_cm(
	const struct record_pad *pad, struct earth_point point, uint64_t none)
{
	return pad->position_count == 0
		       ? none
		       : earth_distance_cm(EARTH_POINT(pad->position), point);
}

bool naive_has_far_pad(
	const struct naive *naive, size_t port, struct earth_point location)
{
	for (size_t i = 0; i < NAIVE_PADS; i++) {
		if (distance_cm(&naive->pads[port][i], location, 0) > 40000)
			return true;
	}
	return false;
}

bool naive_has_neighbour(const struct naive *naive, size_t port,
	struct earth_point point, uint64_t cm)
{
	for (size_t i = 0; i < naive->genesis->port_count; i++) {
		const struct record_location *other = &naive->locations[i];

		if (i != port && other->port.size > 0 &&
			earth_distance_cm(EARTH_POINT(other), point) <= cm)
			return true;
	}
	return false;
}

static bool has_foreign_pad(
	const struct naive *naive, size_t port, struct earth_point point)
{
	for (size_t i = 0; i < NAIVE_PORTS * NAIVE_PADS; i++) {
		if (i / NAIVE_PADS != port &&
			distance_cm(
				&naive->pads[i / NAIVE_PADS][i % NAIVE_PADS],
				point, 1000) < 1000)
			return true;
	}
	return false;
}

bool naive_has_close_pads(const struct naive *naive)
{
	for (size_t i = 0; i < NAIVE_PORTS * NAIVE_PADS; i++) {
		const struct record_pad *pad =
			&naive->pads[i / NAIVE_PADS][i % NAIVE_PADS];

		if (pad->position_count > 0 &&
			has_foreign_pad(naive, i / NAIVE_PADS,
				EARTH_POINT(pad->position)))
			return true;
	}
	return false;
}

static enum refusal check_point(const struct naive *naive, bool by_authority,
	const struct naive_window *where, struct earth_point point)
{
	const struct record_location *location = &naive->locations[where->port];

	if (location->port.size == 0)
		return REFUSAL_NO_LOCATION;
	if (earth_distance_cm(EARTH_POINT(location), point) > 40000)
		return REFUSAL_FAR_FROM_PORT;

	for (size_t i = 0; i < NAIVE_PADS; i++) {
		if (i != where->pad && distance_cm(&naive->pads[where->port][i],
					       point, 100) < 100)
			return REFUSAL_POSITION_TAKEN;
	}
	if (naive->protocol.version >= 4 &&
		has_foreign_pad(naive, where->port, point))
		return REFUSAL_POSITION_TAKEN;
	if (!by_authority &&
		naive_has_neighbour(naive, where->port, point, 50000))
		return REFUSAL_POSITION_TAKEN;
	return REFUSAL_GRANTED;
}

static enum refusal apply_set_pad_position(
	struct naive *naive, const struct naive_context *context)
{
	bool by_authority = context->signer->role == ROLE_AUTHORITY;
	struct op_set_pad_position op;
	struct naive_window where;

	if (op_set_pad_position_decode(&op, context->body) != ERR_OK)
		return REFUSAL_MALFORMED;
	if (!naive_pad(naive, op.port, op.pad, &where))
		return REFUSAL_UNKNOWN_PAD;
	if (!by_authority && !naive_controls(naive, context, where.port))
		return REFUSAL_NOT_CONTROLLER;

	struct record_pad *pad = &naive->pads[where.port][where.pad];
	const struct naive_lock *lock = &naive->locks[where.port][where.pad];
	bool stays = pad->position_count == 1 &&
		     pad->position->latitude == op.latitude &&
		     pad->position->longitude == op.longitude;
	bool is_same =
		op.remove ? pad->position_count == 0
			  : stays && pad->position->elevation == op.elevation;

	if (!op.remove && !stays)
		RETURN_IF_REFUSED(check_point(
			naive, by_authority, &where, EARTH_POINT(&op)));
	if (!is_same && lock->number != 0 &&
		!(by_authority && lock->withdrawn != 0))
		return REFUSAL_LOCKED;

	pad->position_count = !op.remove;
	pad->position[0] = (struct record_position){
		op.latitude, op.longitude, op.elevation};
	return REFUSAL_GRANTED;
}

const struct naive_op naive_op_set_pad_position = {
	.apply = apply_set_pad_position,
	.roles = BY_CONTROLLER | BY_AUTHORITY,
	.devices = FROM_MANAGE,
	.since = 3,
};
