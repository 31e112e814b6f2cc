/* contract/booking/waiting.c -- gives freed windows to waitlisted reservations.
 *
 * A window is given away in the block in which it becomes free: after the
 * changes that time causes, and after each operation. The order is the same on
 * every node: by tier (priority), then by height and place in the block.
 *
 * A free window may still be refused to a reservation, by a rule or because its
 * aircraft is busy. Many things can end that. So the list is also served after
 * the usual ones, and before each transaction that asks for a window in its pad
 * group. That also mends a list for which a block had no room (state/undo.h).
 */
#include "contract/booking/waiting.h"

#include "contract/booking/flight.h"
#include "contract/booking/reservation.h"
#include "contract/booking/window.h"
#include "contract/limits.h"
#include "contract/policy/check.h"
#include "contract/state/freed.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/room.h"
#include "contract/state/timetable.h"
#include "contract/state/undo.h"
#include "gen/table.h"

/* ---- each operator's share of a list ---- */

static uint32_t places_of(
	const struct state *state, const struct group *group, uint32_t party)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < group->waiting_count; i++)
		count += reservation_at(state, group->waiting[i])->party ==
			 party;
	return count;
}

/* Return the last reservation of the operator that has the most places, if that
 * is at least two more than this one has. Otherwise return TABLE_NONE. */
static uint32_t find_surplus(
	const struct state *state, const struct group *group, uint32_t party)
{
	uint32_t found = TABLE_NONE, most = places_of(state, group, party) + 2;

	for (uint32_t i = 0; i < group->waiting_count; i++) {
		uint32_t index = group->waiting[i];
		uint32_t places = places_of(
			state, group, reservation_at(state, index)->party);

		if (places >= most) {
			found = index;
			most = places;
		}
	}
	return found;
}

bool waiting_has_place(
	const struct state *state, const struct window *window, uint32_t party)
{
	const struct group *group = group_of(state, window->port, window->pad);

	return group->waiting_count < WAITING_MAX ||
	       find_surplus(state, group, party) != TABLE_NONE;
}

void waiting_make_place(struct state *state, const struct window *window,
	uint32_t party, const struct cause *cause)
{
	const struct group *group = group_of(state, window->port, window->pad);

	if (group->waiting_count == WAITING_MAX)
		reservation_end(state, find_surplus(state, group, party),
			RESERVATION_EXPIRED, cause);
}

/* ---- which lists are to be served ---- */

static void note_party_at(struct state *state, uint32_t party, uint32_t port)
{
	const struct port *at = &state->ports[port];

	for (uint8_t i = 0; i < at->group_count; i++) {
		const struct group *group = &at->groups[i];

		for (uint32_t k = 0; k < group->waiting_count; k++) {
			const struct reservation *one =
				reservation_at(state, group->waiting[k]);

			if (one->party == party)
				waiting_note_pad(state, port, one->pad);
		}
	}
}

/* Note the lists in which a party waits, in order of the ports' numbers. The
 * order of its own list differs on a node that started from a snapshot. */
static void note_party(struct state *state, uint32_t party)
{
	uint32_t at = state_party_at(state, party)->waiting;

	if (at == TABLE_NONE)
		return;

	uint64_t ports[LIMIT_PORTS_MAX / 64] = {0};
	CHECK(state->port_count <= LIMIT_PORTS_MAX);
	for (; at != TABLE_NONE;
		at = reservation_at(state, at)->aircraft_next) {
		uint32_t port = reservation_at(state, at)->port;

		work_add(state, WORK_LOAD);
		ports[port / 64] |= UINT64_C(1) << port % 64;
	}

	for (uint32_t i = 0; 64 * i < state->port_count; i++) {
		for (uint64_t bits = ports[i]; bits != 0; bits &= bits - 1)
			note_party_at(state, party,
				64 * i + (uint32_t)__builtin_ctzll(bits));
	}
}

void waiting_note_op(struct state *state, const struct op *op, uint32_t signer)
{
	struct op_set_party set_party;
	struct op_grant_tier grant;

	if (state->waiting_count == 0)
		return;

	if (op->kind == OP_CANCEL || op->kind == OP_AMEND ||
		op->kind == OP_REASSIGN || op->kind == OP_DESCRIBE_AIRCRAFT)
		note_party(state, signer);
	if (op->kind == OP_SET_PARTY &&
		op_set_party_decode(&set_party, op->body) == ERR_OK)
		note_party(
			state, table_find(&state->parties, &set_party.party));
	if (op->kind == OP_GRANT_TIER &&
		op_grant_tier_decode(&grant, op->body) == ERR_OK)
		note_party(state, table_find(&state->parties, &grant.party));
}

/* ---- serving ---- */

/* True if a newcomer would get this window now. */
static bool can_reserve(
	struct state *state, uint32_t index, const struct window *window)
{
	struct booking_request request =
		booking_request_of(state, index, window);
	const struct party *party = state_party_at(state, request.party);
	uint32_t other;

	work_add(state, WORK_RECORD);
	return party->up && request.tier <= party->tier &&
	       window_check(state, window) == REFUSAL_GRANTED &&
	       window_conflicts(state, window, TABLE_NONE, &other, 1) == 0 &&
	       window_check_owner(state, &request) == REFUSAL_GRANTED &&
	       window_check_aircraft(state, &request, NULL) ==
		       REFUSAL_GRANTED &&
	       room_at_pad(state, window, NULL) &&
	       (!state->ports[window->port].has_policy ||
		       (state->rules_work < TX_WORK_MAX &&
			       policy_permits(state, &request)));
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

static void serve(struct state *state, struct freed freed,
	const struct cause *cause, size_t undo_max)
{
	uint32_t waiting[PADS_MAX * WAITING_MAX];
	size_t count = merge(state, freed, waiting);
	enum reservation_state to = state->ports[freed.port].hold > 0
					    ? RESERVATION_HELD
					    : RESERVATION_CONFIRMED;

	for (size_t i = 0; i < count && state->undo <= undo_max; i++) {
		uint32_t index = waiting[i];
		struct window window = window_of(reservation_at(state, index));

		if (!can_reserve(state, index, &window))
			continue;
		reservation_set_window(state, index, &window, to, cause);
		flight_strand_new(state, index);
		flight_adopt(state, index, cause);
	}
}

/* Charge the work of the rules so far, and begin their limit anew. */
static void renew_limit(struct state *state)
{
	work_add(state, 2 * state->rules_work);
	state->rules_work = 0;
}

/* Each port has its own limit of work, so that none delays another. */
static void serve_apart(
	struct state *state, const struct cause *cause, size_t undo_max)
{
	for (uint32_t i = 0; i < state->freed_count; i++) {
		renew_limit(state);
		serve(state, state->freed[i], cause, undo_max);
	}
	state->freed_count = 0;
}

void waiting_serve(struct state *state, const struct cause *cause, bool in_tx)
{
	if (!in_tx) {
		serve_apart(state, cause, UNDO_BEGIN_MAX);
		return;
	}

	for (uint32_t i = 0; i < state->freed_count; i++)
		serve(state, state->freed[i], cause, UNDO_OPS_MAX);
	state->freed_count = 0;
}

/* ---- before a newcomer ---- */

/* Find the pad of this name at a reservation's port; NULL: its own pad. */
static bool find_beside(const struct state *state, const struct id *id,
	const struct view *pad, struct window *out)
{
	uint32_t index = reservation_find(state, id);

	if (index == TABLE_NONE)
		return false;

	*out = window_of(reservation_at(state, index));
	return pad == NULL ||
	       window_find_pad(state, name_view(&state->ports[out->port].name),
		       *pad, out) == REFUSAL_GRANTED;
}

/* Find the pad that an operation asks for. False: it asks for none. */
static bool find_asked(
	const struct state *state, const struct op *op, struct window *out)
{
	struct op_reserve reserve;
	struct op_reservation any;
	struct op_amend amend;
	struct op_extend extend;

	if (op->kind == OP_RESERVE)
		return op_reserve_decode(&reserve, op->body) == ERR_OK &&
		       window_find_pad(state, reserve.port, reserve.pad, out) ==
			       REFUSAL_GRANTED;
	if (op->kind == OP_RESERVATION)
		return op_reservation_decode(&any, op->body) == ERR_OK &&
		       port_find(state, any.port, &out->port);
	if (op->kind == OP_AMEND)
		return op_amend_decode(&amend, op->body) == ERR_OK &&
		       find_beside(state, &amend.reservation, &amend.pad, out);
	return op->kind == OP_EXTEND &&
	       op_extend_decode(&extend, op->body) == ERR_OK &&
	       find_beside(state, &extend.reservation, NULL, out);
}

void waiting_serve_before(
	struct state *state, const struct tx *tx, const struct cause *cause)
{
	bool is_amended = false;

	if (state->waiting_count == 0)
		return;

	/* An `amend` can move the transaction's own new reservation to any pad
	 * of its port. */
	for (size_t i = 1; i < tx->ops_count; i++)
		is_amended |= tx->ops[i].kind == OP_AMEND;

	for (size_t i = 0; i < tx->ops_count; i++) {
		uint64_t kind = tx->ops[i].kind;
		struct window asked;

		if (!find_asked(state, &tx->ops[i], &asked))
			continue;
		if (kind == OP_RESERVATION ||
			(kind == OP_RESERVE && is_amended))
			waiting_note_port(state, asked.port);
		else
			waiting_note_pad(state, asked.port, asked.pad);
	}

	/* A newcomer must not pass by using up the limit of work. If the undo
	 * journal ends the serving, the newcomer is refused. */
	serve_apart(state, cause, UNDO_OPS_MAX);
	renew_limit(state);
}
