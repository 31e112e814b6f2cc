/* contract/state/port.c -- finds ports and pads by name, and checks who
 * controls them.
 *
 * Operations find a port in a hash table. Only queries need the order of names.
 * That order is not in the undo journal, because each new port moves half of
 * it. Instead, its next use drops the ports that a rollback has removed.
 */
#include "contract/state/port.h"

#include <string.h>

#include "contract/state/name.h"
#include "contract/state/party.h"

static struct port_order *order_of(const struct state *state)
{
	struct port_order *order = state->port_order;
	uint32_t kept = 0;

	if (order->count == state->port_count)
		return order;

	for (uint32_t i = 0; i < order->count; i++) {
		if (order->numbers[i] < state->port_count)
			order->numbers[kept++] = order->numbers[i];
	}
	CHECK(kept == state->port_count);
	order->count = kept;
	return order;
}

/* Return how many ports have a name before this one. */
static uint32_t rank_of(const struct state *state, struct view name)
{
	const struct port_order *order = order_of(state);
	uint32_t low = 0, high = order->count;

	while (low < high) {
		uint32_t middle = low + (high - low) / 2;
		const struct name *other =
			table_at(&state->port_names, order->numbers[middle]);

		if (view_order(name_view(other), name) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

void port_enter(struct state *state, const struct port *port)
{
	struct port_order *order = order_of(state);
	uint32_t rank = rank_of(state, name_view(&port->name));
	uint32_t number = table_put(&state->port_names, &port->name);

	CHECK(number == state->port_count);
	memmove(&order->numbers[rank + 1], &order->numbers[rank],
		(order->count++ - rank) * sizeof(order->numbers[0]));
	order->numbers[rank] = number;
	set_u32(state, &state->port_count, number + 1);

	if (table_find(&state->controllers, &port->controller) == TABLE_NONE)
		table_put(&state->controllers, &port->controller);
}

uint32_t port_number(const struct state *state, size_t rank)
{
	CHECK(rank < state->port_count);
	return order_of(state)->numbers[rank];
}

bool state_port_number(
	const struct state *state, struct view name, uint32_t *out)
{
	return port_find(state, name, out);
}

bool port_find(const struct state *state, struct view name, uint32_t *index)
{
	struct name key;

	if (name.size > NAME_BYTES_MAX)
		return false;
	name_set(&key, name);

	uint32_t number = table_find(&state->port_names, &key);
	if (number != TABLE_NONE)
		*index = number;
	return number != TABLE_NONE;
}

bool state_port_find(const struct state *state, struct view name, size_t *index)
{
	uint32_t number;

	if (!port_find(state, name, &number))
		return false;
	*index = rank_of(state, name);
	return true;
}

enum refusal window_find_pad(const struct state *state, struct view port,
	struct view pad, struct window *out)
{
	uint32_t index;

	if (!port_find(state, port, &index))
		return REFUSAL_UNKNOWN_PAD;
	const struct port *at = &state->ports[index];
	for (uint8_t i = 0; i < at->pad_count; i++) {
		if (view_equal(name_view(&at->pads[i].name), pad)) {
			out->port = index;
			out->pad = i;
			return REFUSAL_GRANTED;
		}
	}
	return REFUSAL_UNKNOWN_PAD;
}

enum refusal window_check_signer(
	const struct op_context *context, const struct window *window)
{
	const struct state *state = context->state;
	const struct party *signer = state_party_at(state, context->party);
	const struct port *port = &state->ports[window->port];

	if (signer->role != ROLE_AUTHORITY &&
		!key_equal(&port->controller, &signer->key))
		return REFUSAL_NOT_CONTROLLER;
	return REFUSAL_GRANTED;
}
