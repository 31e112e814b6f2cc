/* contract/waiting.c -- gives freed windows to waitlisted reservations.
 *
 * A window is given away in the block in which it becomes free: after the
 * changes that time causes, and after each operation. The order is the same on
 * every node: by tier (priority), then by height and place in the block.
 *
 * A free window may still be refused to a reservation, by a rule or because its
 * aircraft is busy. Many things can end that. So the list is also served before
 * each transaction that asks for a window in its pad group.
 */
#include "contract/flight.h"

#include "gen/table.h"

enum { ALL_GROUPS = (1 << PADS_MAX) - 1 };

/* ---- which lists are to be served ---- */

static uint32_t group_bit(const struct state *state, uint32_t port, uint8_t pad)
{
	return 1u << state->ports[port].pads[pad].group;
}

static bool has_waiting(const struct port *port, uint32_t groups)
{
	for (uint8_t i = 0; i < port->group_count; i++) {
		if ((groups >> i & 1) != 0 && port->groups[i].waiting_count > 0)
			return true;
	}
	return false;
}

static void note(struct state *state, uint32_t port, uint32_t groups)
{
	uint32_t at = 0;

	if (state->waiting_count == 0 ||
		!has_waiting(&state->ports[port], groups))
		return;

	while (at < state->freed_count && state->freed[at].port != port)
		at++;
	if (at == state->freed_count)
		state->freed[state->freed_count++] = (struct freed){port, 0};
	state->freed[at].groups |= groups;
}

void waiting_note_port(struct state *state, uint32_t port)
{
	note(state, port, ALL_GROUPS);
}

void waiting_note_pad(struct state *state, uint32_t port, uint8_t pad)
{
	const struct port *at = &state->ports[port];
	bool counts =
		at->has_policy && (at->policy->fields & FIELDS_TRAFFIC) != 0;

	note(state, port, counts ? ALL_GROUPS : group_bit(state, port, pad));
}

/* ---- serving ---- */

/* True if a newcomer would get this window now. */
static bool can_reserve(
	struct state *state, uint32_t index, const struct window *window)
{
	struct application application = application_of(state, index, window);
	uint32_t other;

	work_add(state, WORK_RECORD);
	return state_party_at(state, application.party)->up &&
	       window_check(state, window) == REFUSAL_GRANTED &&
	       window_conflicts(state, window, TABLE_NONE, &other, 1) == 0 &&
	       window_check_owner(state, &application) == REFUSAL_GRANTED &&
	       window_check_aircraft(state, &application, NULL) ==
		       REFUSAL_GRANTED &&
	       group_of(state, window->port, window->pad)->count <
		       state->limits.group_max &&
	       (!state->ports[window->port].has_policy ||
		       (state->rules_work < TX_WORK_MAX &&
			       policy_permits(state, &application)));
}

/* Merge the lists, because a port's rules can count the movements on all pads.
 * Return how many reservations wait. */
static size_t merge(const struct state *state, struct freed freed,
	uint32_t out[PADS_MAX * WAITING_MAX])
{
	const struct port *port = &state->ports[freed.port];
	size_t count = 0;

	for (uint8_t i = 0; i < port->group_count; i++) {
		const struct group *group = &port->groups[i];

		if ((freed.groups >> i & 1) == 0)
			continue;
		for (uint32_t k = 0; k < group->waiting_count; k++)
			waiting_sort_in(state, out, count++, group->waiting[k]);
	}
	return count;
}

static void serve(
	struct state *state, struct freed freed, const struct cause *cause)
{
	uint32_t waiting[PADS_MAX * WAITING_MAX];
	size_t count = merge(state, freed, waiting);
	enum reservation_state to = state->ports[freed.port].hold > 0
					    ? RESERVATION_HELD
					    : RESERVATION_CONFIRMED;

	for (size_t i = 0; i < count; i++) {
		uint32_t index = waiting[i];
		struct window window = window_of(reservation_at(state, index));

		if (!can_reserve(state, index, &window))
			continue;
		reservation_set_window(state, index, &window, to, cause);
		flight_strand_new(state, index);
		flight_adopt(state, index, cause);
	}
}

void waiting_serve(struct state *state, const struct cause *cause, bool in_tx)
{
	for (uint32_t i = 0; i < state->freed_count; i++) {
		/* Each port has its own limit, so that none delays another. */
		if (!in_tx)
			state->rules_work = 0;
		serve(state, state->freed[i], cause);
	}
	state->freed_count = 0;
}

/* ---- before a newcomer ---- */

static struct freed groups_of_pad(
	const struct state *state, struct view port, struct view pad)
{
	struct window at;

	if (window_find_pad(state, port, pad, &at) != REFUSAL_GRANTED)
		return (struct freed){0, 0};
	return (struct freed){at.port, group_bit(state, at.port, at.pad)};
}

/* Return the group of a pad at a reservation's port; NULL: of its own pad. */
static struct freed groups_beside(
	const struct state *state, const struct id *id, const struct view *pad)
{
	uint32_t index = reservation_find(state, id);

	if (index == TABLE_NONE)
		return (struct freed){0, 0};

	const struct reservation *self = reservation_at(state, index);
	const struct port *port = &state->ports[self->port];
	return groups_of_pad(state, name_view(&port->name),
		pad != NULL ? *pad : name_view(&port->pads[self->pad].name));
}

/* Return the pad groups in which an operation asks for a window. */
static struct freed groups_asked(const struct state *state, const struct op *op)
{
	struct op_reserve reserve;
	struct op_reservation first_free;
	struct op_amend amend;
	struct op_extend extend;
	uint32_t port;

	if (op->kind == OP_RESERVE &&
		op_reserve_decode(&reserve, op->body) == ERR_OK)
		return groups_of_pad(state, reserve.port, reserve.pad);
	if (op->kind == OP_RESERVATION &&
		op_reservation_decode(&first_free, op->body) == ERR_OK &&
		port_find(state, first_free.port, &port))
		return (struct freed){port, ALL_GROUPS};
	if (op->kind == OP_AMEND && op_amend_decode(&amend, op->body) == ERR_OK)
		return groups_beside(state, &amend.reservation, &amend.pad);
	if (op->kind == OP_EXTEND &&
		op_extend_decode(&extend, op->body) == ERR_OK)
		return groups_beside(state, &extend.reservation, NULL);
	return (struct freed){0, 0};
}

void waiting_serve_before(
	struct state *state, const struct tx *tx, const struct cause *cause)
{
	for (size_t i = 0; i < tx->ops_count && state->waiting_count > 0; i++) {
		struct freed asked = groups_asked(state, &tx->ops[i]);

		if (asked.groups != 0)
			serve(state, asked, cause);

		/* A newcomer must not pass by using up the limit of work. */
		work_add(state, 2 * state->rules_work);
		state->rules_work = 0;
	}
}
