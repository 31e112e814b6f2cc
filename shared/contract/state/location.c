/* contract/state/location.c -- the locations of the ports.
 *
 * Maps show them, and they decide when a port has daylight.
 */
#include "contract/state/location.h"

#include "base/check.h"
#include "contract/state/former.h"
#include "contract/state/mark.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/profile.h"
#include "gen/table.h"

void location_set(struct state *state, uint32_t port, uint64_t latitude,
	uint64_t longitude)
{
	struct port *self = &state->ports[port];

	if (!self->is_located) {
		arena_touch(state->arena, &self->is_located,
			sizeof(self->is_located));
		self->is_located = true;
	}
	set_u32(state, &self->latitude, (uint32_t)latitude);
	set_u32(state, &self->longitude, (uint32_t)longitude);
	mark_location(state, port);
}

const struct pad *location_far_pad(
	const struct port *port, struct earth_point location)
{
	for (size_t i = 0; i < port->pad_count; i++) {
		const struct pad_position *at = &port->pads[i].position;

		if (at->is_known && !earth_is_within(EARTH_POINT(at), location,
					    PAD_TO_PORT_CM_MAX))
			return &port->pads[i];
	}
	return NULL;
}

static void write_location(struct op_context *context, const struct port *port)
{
	struct op_set_location op = {
		name_view(&port->name), port->latitude, port->longitude};
	uint8_t body[FORMER_BYTES_MAX];
	size_t size = op_set_location_encode(body, sizeof(body), &op);

	former_write_as(context, OP_SET_LOCATION, view_of(body, size));
}

enum refusal location_check_others(struct op_context *context,
	const struct port *own, struct earth_point point, uint32_t cm)
{
	const struct state *state = context->state;

	if (is_by_authority(context))
		return REFUSAL_GRANTED;

	for (uint32_t i = 0; i < state->port_count; i++) {
		const struct port *port = &state->ports[i];

		work_add(state, WORK_SCAN);
		if (port != own && port->is_located &&
			earth_is_within(point, EARTH_POINT(port), cm)) {
			write_location(context, port);
			return REFUSAL_POSITION_TAKEN;
		}
	}
	return REFUSAL_GRANTED;
}

void location_write_pad(struct op_context *context, const struct port *port,
	const struct pad *pad)
{
	const struct pad_position *at = &pad->position;
	struct op_set_pad_position op = {name_view(&port->name),
		name_view(&pad->name), at->latitude, at->longitude,
		at->elevation};
	uint8_t body[FORMER_BYTES_MAX];
	size_t size = op_set_pad_position_encode(body, sizeof(body), &op);

	former_write_as(context, OP_SET_PAD_POSITION, view_of(body, size));
}

bool record_of_location(
	const struct state *state, uint32_t number, struct record_location *out)
{
	const struct port *port = &state->ports[number];

	*out = (struct record_location){
		.port = name_view(&port->name),
		.latitude = port->latitude,
		.longitude = port->longitude,
	};
	return port->is_located;
}

bool state_location_at(
	const struct state *state, size_t index, struct record_location *out)
{
	return record_of_location(state, port_number(state, index), out);
}

static struct hash location_leaf(const struct state *state, uint32_t port)
{
	uint8_t bytes[RECORD_LOCATION_BYTES_MAX];
	struct record_location record;

	if (!record_of_location(state, port, &record))
		return (struct hash){{0}};
	size_t size = record_location_encode(bytes, sizeof(bytes), &record);
	CHECK(size > 0);
	return merkle_leaf(view_of(bytes, size));
}

/* Join a port's profile to the leaf of its location, unless it is empty. */
static struct hash with_profile(struct hash leaf, const struct profile *profile)
{
	uint8_t bytes[RECORD_PROFILE_BYTES_MAX];
	struct record_profile record = record_of_profile(profile);

	if (profile_is_empty(profile))
		return leaf;
	size_t size = record_profile_encode(bytes, sizeof(bytes), &record);
	CHECK(size > 0);
	struct hash second = merkle_leaf(view_of(bytes, size));
	return merkle_node(&leaf, &second);
}

struct hash locations_root(struct state *state)
{
	uint32_t at;

	while (tree_next_marked(&state->locations_tree, &at))
		tree_set(&state->locations_tree, at,
			with_profile(location_leaf(state, at),
				&state->ports[at].profile));
	return tree_root(&state->locations_tree);
}
