/* contract/ops/replace_key.c -- `replace_key`: give a party a new key.
 *
 * This is for a key that was lost or stolen. Reservations refer to their party
 * by its index in the table, so they stay the same. Their records show the key,
 * so their hashes must be recomputed.
 */
#include "contract/state/aircraft.h"
#include "contract/state/fill.h"
#include "contract/state/mark.h"
#include "contract/state/read.h"
#include "gen/operations.h"

/* Visiting all reservations is slow, so it counts as this many of the
 * EFFORT_MAX expensive steps that a block may have. */
enum { EFFORT = 64 };

static void mark_reservations(struct state *state, uint32_t party)
{
	uint32_t index = table_next(&state->reservations, 0);

	for (; index != TABLE_NONE;
		index = table_next(&state->reservations, index + 1)) {
		const struct reservation *at = reservation_at(state, index);

		if (at->party == party)
			mark_reservation(state, at);
	}
}

static void replace_controller(
	struct state *state, const struct op_replace_key *op)
{
	uint32_t index = table_find(&state->controllers, &op->party);

	if (index == TABLE_NONE)
		return;
	table_remove(&state->controllers, index);
	if (table_find(&state->controllers, &op->by) == TABLE_NONE)
		table_put(&state->controllers, &op->by);

	for (uint32_t i = 0; i < state->port_count; i++) {
		struct port *port = &state->ports[i];

		if (!key_equal(&port->controller, &op->party))
			continue;
		arena_touch(state->arena, &port->controller, KEY_SIZE);
		port->controller = op->by;
		mark_port(state, i);
	}
}

/* The policy of a port has the keys of the operators that it has counted. */
static void mark_policies(struct state *state)
{
	for (uint32_t i = 0; i < state->port_count; i++) {
		if (state->ports[i].has_policy)
			mark_policy(state, i);
	}
}

enum refusal op_replace_key_apply(
	struct op_context *context, const struct op_replace_key *op)
{
	struct state *state = context->state;

	if (!key_is_valid(&op->by))
		return REFUSAL_MALFORMED;
	uint32_t party = table_find(&state->parties, &op->party);
	if (party == TABLE_NONE)
		return REFUSAL_UNKNOWN_PARTY;
	if (key_is_used(state, &op->by))
		return REFUSAL_EXISTS;
	if (state->effort + EFFORT > EFFORT_MAX)
		return REFUSAL_FULL;
	set_u32(state, &state->effort, state->effort + EFFORT);
	state_replace_key(state, party, &op->by);
	mark_reservations(state, party);
	mark_policies(state);
	aircraft_mark_lenders(state, party);
	replace_controller(state, op);
	return REFUSAL_GRANTED;
}
