/* contract/booking/overdue.c -- see overdue.h. */
#include "contract/booking/overdue.h"

#include <string.h>

#include "contract/booking/deadline.h"
#include "contract/booking/flight.h"
#include "contract/booking/landing.h"
#include "contract/booking/quota.h"
#include "contract/booking/stop.h"
#include "contract/booking/time.h"
#include "contract/rule_changes.h"
#include "contract/state/account.h"
#include "contract/state/group.h"
#include "contract/state/name.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/room.h"
#include "contract/state/timetable.h"
#include "contract/state/undo.h"
#include "gen/table.h"

/* A walk along a window passes so many reservations at most. Later ones are not
 * about the present: they can only be expired holds. */
enum { PASSED_MAX = 2048 };

struct catch_up {
	struct state *state;
	const struct cause *cause;
	uint32_t count; /* effects so far */
};

/* Return the one of two reservations whose deadline has passed first, or
 * TABLE_NONE. Either may be TABLE_NONE. */
static uint32_t first_overdue(const struct state *state, uint32_t a, uint32_t b)
{
	time_ms due_a = a == TABLE_NONE ? INT64_MAX
					: reservation_deadline(state,
						  reservation_at(state, a));
	time_ms due_b = b == TABLE_NONE ? INT64_MAX
					: reservation_deadline(state,
						  reservation_at(state, b));

	if (due_a > state->time && due_b > state->time)
		return TABLE_NONE;
	if (due_a == due_b) { /* as in the heaps: an outage keeps the order */
		due_a = reservation_own_deadline(
			state, reservation_at(state, a));
		due_b = reservation_own_deadline(
			state, reservation_at(state, b));
	}
	if (due_a != due_b)
		return due_a < due_b ? a : b;
	return memcmp(&reservation_at(state, a)->id,
		       &reservation_at(state, b)->id, ID_SIZE) < 0
		       ? a
		       : b;
}

/* Bring a reservation and its other half up to date. False: they were. */
static bool apply_flight(struct catch_up *self, struct id id)
{
	struct state *state = self->state;
	uint32_t before = self->count, index;

	while (undo_has_room(state) &&
		(index = reservation_find(state, &id)) != TABLE_NONE) {
		uint32_t due = first_overdue(state, index,
			reservation_half(state, reservation_at(state, index)));

		if (due == TABLE_NONE)
			break;
		time_apply_deadline(state, due, self->cause);
		self->count++;
	}
	return self->count > before;
}

static bool has_room(const struct catch_up *self)
{
	return self->count < OVERDUE_OTHERS_MAX && undo_has_room(self->state);
}

static void apply_aircraft(struct catch_up *self, struct view serial)
{
	const struct state *state = self->state;

	while (has_room(self)) {
		uint32_t due = TABLE_NONE;

		for (uint32_t at = aircraft_first(state, serial);
			at != TABLE_NONE;
			at = reservation_at(state, at)->aircraft_next)
			due = first_overdue(state, due, at);
		if (due == TABLE_NONE)
			return;
		apply_flight(self, reservation_at(state, due)->id);
	}
}

/* Return the first reservation in a window's way that starts at *from or later,
 * or NULL. Then set *from behind its start. */
static const struct reservation *next_in_way(
	const struct state *state, const struct window *window, time_ms *from)
{
	const struct port *port = &state->ports[window->port];
	const struct group *group = group_of(state, window->port, window->pad);
	time_ms gap = port->before + port->after;
	uint32_t place = *from == INT64_MIN ? group_search_start(state, group,
						      window->start, gap)
					    : group_place(state, group, *from);

	if (place == group->count)
		return NULL;

	const struct reservation *next =
		reservation_at(state, group_at(state, group, place));
	work_add(state, WORK_LOAD);
	*from = next->start + 1;
	return next->start < window->end + gap ? next : NULL;
}

static void apply_in_way(struct catch_up *self, struct window window)
{
	const struct reservation *next;
	time_ms from = INT64_MIN;

	for (size_t i = 0;
		i < PASSED_MAX && has_room(self) &&
		(next = next_in_way(self->state, &window, &from)) != NULL;
		i++)
		apply_flight(self, next->id);
}

static void apply_alternate(struct catch_up *self, const struct reservation *of)
{
	if (of->alternate_port != TABLE_NONE)
		apply_in_way(
			self, (struct window){of->alternate_port,
				      of->alternate_pad, of->start, of->end});
}

/* Those that stay in a window may be displaced to their alternates. The waiting
 * list comes before a newcomer, so its windows count, too. */
static void apply_window(struct catch_up *self, struct window window)
{
	const struct state *state = self->state;
	const struct group *group = group_of(state, window.port, window.pad);
	const struct reservation *next;
	time_ms from = INT64_MIN;

	apply_in_way(self, window);
	for (size_t i = 0; i < PASSED_MAX && has_room(self) &&
			   (next = next_in_way(state, &window, &from)) != NULL;
		i++)
		apply_alternate(self, next);

	for (uint32_t i = 0; i < group->waiting_count && has_room(self);) {
		next = reservation_at(state, group->waiting[i]);
		if (apply_flight(self, next->id))
			continue;
		apply_in_way(self, window_of(next));
		i++;
	}
}

static void apply_asked(struct catch_up *self, struct view port,
	struct view pad, uint64_t start, uint64_t end)
{
	struct window window = {.start = (time_ms)start, .end = (time_ms)end};

	if (window_find_pad(self->state, port, pad, &window) == REFUSAL_GRANTED)
		apply_window(self, window);
}

/* A closure or a report concerns all reservations of a pad. */
static void apply_pad(struct catch_up *self, struct view port, struct view pad)
{
	apply_asked(
		self, port, pad, 0, (uint64_t)(self->state->time + HORIZON_MS));
}

/* The same for one pad, or with an empty name for all pads of a port. */
static void apply_pads(struct catch_up *self, struct view port, struct view pad)
{
	uint32_t number;

	if (pad.size > 0) {
		apply_pad(self, port, pad);
		return;
	}
	if (!port_find(self->state, port, &number))
		return;

	const struct port *at = &self->state->ports[number];
	for (size_t i = 0; i < at->pad_count; i++)
		apply_pad(self, port, name_view(&at->pads[i].name));
}

/* Returns the reservation, or NULL if there is none any more. */
static const struct reservation *apply_named(
	struct catch_up *self, const struct id *id)
{
	const struct state *state = self->state;
	struct name serial;

	apply_flight(self, *id);
	uint32_t index = reservation_find(state, id);
	if (index == TABLE_NONE)
		return NULL;

	/* The view ends with the aircraft's last reservation. */
	const struct reservation *named = reservation_at(state, index);
	name_set(&serial, reservation_aircraft(state, named));
	uint32_t cleared = group_of(state, named->port, named->pad)->cleared;
	if (cleared != TABLE_NONE)
		apply_flight(self, reservation_at(state, cleared)->id);
	apply_aircraft(self, name_view(&serial));

	index = reservation_find(state, id);
	return index == TABLE_NONE ? NULL : reservation_at(state, index);
}

/* ---- the concerns of each operation ---- */

static void before_reserve(struct catch_up *self, const struct op_reserve *op)
{
	apply_aircraft(self, op->aircraft);
	apply_asked(self, op->port, op->pad, op->start, op->end);
}

static void before_reservation(
	struct catch_up *self, const struct op_reservation *op)
{
	const struct state *state = self->state;
	struct window window = {0};

	if (!port_find(state, op->port, &window.port))
		return;

	const struct port *port = &state->ports[window.port];
	window.start = state->time + port->lead;
	window.end = window.start + port->duration;
	for (; window.pad < port->pad_count; window.pad++)
		apply_window(self, window);
}

static void before_amend(struct catch_up *self, const struct op_amend *op)
{
	const struct reservation *named = apply_named(self, &op->reservation);

	if (named != NULL)
		apply_asked(self,
			name_view(&self->state->ports[named->port].name),
			op->pad, op->start, op->end);
}

static void before_extend(struct catch_up *self, const struct op_extend *op)
{
	const struct reservation *named = apply_named(self, &op->reservation);

	if (named == NULL)
		return;

	struct window window = window_of(named);
	window.end = (time_ms)op->end;
	apply_window(self, window);
}

static void before_emergency(struct catch_up *self, const struct id *id,
	struct view port, struct view pad)
{
	const struct reservation *named = apply_named(self, id);
	time_ms now = self->state->time;

	if (named != NULL && port.size == 0)
		apply_window(self, (struct window){named->port, named->pad, now,
					   now + EMERGENCY_MS});
	apply_asked(
		self, port, pad, (uint64_t)now, (uint64_t)(now + EMERGENCY_MS));
}

/* A window can begin now (early.h), so all of that time is asked for. */
static void apply_early(struct catch_up *self, const struct reservation *of)
{
	if (!rule_active(self->state, RULE_EARLY_ARRIVAL))
		return;

	if (of != NULL && self->state->time < of->start)
		apply_window(self, (struct window){of->port, of->pad,
					   self->state->time, of->start});
}

static void before_leave_early(
	struct catch_up *self, const struct op_leave_early *op)
{
	const struct state *state = self->state;

	apply_early(self, apply_named(self, &op->reservation));

	uint32_t index = reservation_find(state, &op->reservation);
	uint32_t landing =
		index == TABLE_NONE ? TABLE_NONE : flight_landing(state, index);
	if (landing != TABLE_NONE)
		apply_early(self, reservation_at(state, landing));
}

static void before_request(
	struct catch_up *self, const struct op_request_clearance *op)
{
	const struct reservation *named = apply_named(self, &op->reservation);
	time_ms now = self->state->time;

	/* A late landing asks for the next minutes. */
	if (named != NULL && (named->end < now + LANDING_MS_MIN ||
				     named->state > RESERVATION_CLEARED))
		apply_window(self, (struct window){named->port, named->pad, now,
					   now + LATE_LANDING_MS});
	else
		apply_early(self, named);
	apply_aircraft(self, op->aircraft);
}

static void before_fact(
	struct catch_up *self, struct view reservation, struct view aircraft)
{
	struct id id;

	if (reservation.size == ID_SIZE) {
		memcpy(&id, reservation.data, ID_SIZE);
		apply_named(self, &id);
	}
	apply_aircraft(self, aircraft);
}

/* A report concerns the reservation of its pad's lock. */
static void before_report(struct catch_up *self, struct view port,
	struct view pad, struct view aircraft)
{
	const struct state *state = self->state;
	struct window where;

	if (window_find_pad(state, port, pad, &where) == REFUSAL_GRANTED) {
		const struct id locked = state->ports[where.port]
						 .pads[where.pad]
						 .lock.reservation;

		apply_named(self, &locked);
	}
	apply_aircraft(self, aircraft);
}

/* A version without the field `button` cannot decode such an operation. */
static void before_stop(struct catch_up *self, const struct op_stop_pad *op)
{
	if (stop_is_in_version(self->state, op))
		apply_pads(self, op->port, op->pad);
}

/* Decode an operation of this kind into `body`, and run the statement. */
#define ON(KIND, name, statement)                                              \
	case OP_##KIND: {                                                      \
		struct op_##name body;                                         \
		if (op_##name##_decode(&body, op->body) == ERR_OK)             \
			statement;                                             \
		break;                                                         \
	}

static void before_op(struct catch_up *self, const struct op *op)
{
	const struct op_kind *kind = op_find(op->kind);
	struct id named;

	if (!op_is_in_version(kind, self->state->protocol.version))
		return;

	switch (op->kind) {
		ON(RESERVE, reserve, before_reserve(self, &body));
		ON(RESERVATION, reservation, before_reservation(self, &body));
		ON(AMEND, amend, before_amend(self, &body));
		ON(EXTEND, extend, before_extend(self, &body));
		ON(GO_AROUND, go_around,
			(apply_named(self, &body.reservation),
				apply_asked(self, body.port, body.pad,
					body.start, body.end)));
		ON(REQUEST_CLEARANCE, request_clearance,
			before_request(self, &body));
		ON(LEAVE_EARLY, leave_early, before_leave_early(self, &body));
		ON(DECLARE_EMERGENCY, declare_emergency,
			before_emergency(
				self, &body.reservation, body.port, body.pad));
		ON(CLOSE_PAD, close_pad, apply_pads(self, body.port, body.pad));
		ON(STOP_PAD, stop_pad, before_stop(self, &body));
		ON(RELEASE_STOP, release_stop,
			apply_pads(self, body.port, body.pad));
		ON(REPORT_UNUSABLE, report_unusable,
			apply_pad(self, body.port, body.pad));
		ON(VACATED, vacated, apply_pad(self, body.port, body.pad));
		ON(VACATED_V2, vacated_v2,
			apply_pad(self, body.port, body.pad));
		ON(JOIN, join,
			(apply_named(self, &body.first),
				apply_named(self, &body.second)));
		ON(REASSIGN, reassign,
			(apply_named(self, &body.reservation),
				apply_aircraft(self, body.aircraft)));
		ON(DEPARTED, departed,
			before_report(
				self, body.port, body.pad, body.aircraft));
		ON(LANDED, landed,
			before_report(
				self, body.port, body.pad, body.aircraft));
		ON(UNUSED, unused,
			before_report(
				self, body.port, body.pad, body.aircraft));
		ON(STAYED, stayed,
			before_fact(self, body.reservation, body.aircraft));
		ON(DEPARTED_V2, departed_v2,
			before_fact(self, body.reservation, body.aircraft));
		ON(LANDED_V2, landed_v2,
			before_fact(self, body.reservation, body.aircraft));
		ON(GO_AROUND_V2, go_around_v2,
			(apply_named(self, &body.reservation),
				apply_asked(self, body.port, body.pad,
					body.start, body.end)));
		ON(REQUEST_CLEARANCE_V2, request_clearance_v2,
			(apply_early(
				 self, apply_named(self, &body.reservation)),
				apply_aircraft(self, body.aircraft)));
		ON(DECLARE_EMERGENCY_V2, declare_emergency_v2,
			before_emergency(
				self, &body.reservation, body.port, body.pad));
		ON(REPORT_UNUSABLE_V2, report_unusable_v2,
			apply_pad(self, body.port, body.pad));
		ON(CLOSE_PAD_V2, close_pad_v2,
			apply_pad(self, body.port, body.pad));
	default: /* the operation concerns only the reservation that it names */
		if (op_read_reservation(op, &named))
			apply_named(self, &named);
	}
}

void overdue_apply(
	struct state *state, const struct tx *tx, const struct cause *cause)
{
	struct catch_up self = {state, cause, 0};

	if (!state->is_behind)
		return;
	for (size_t i = 0; i < tx->ops_count; i++)
		before_op(&self, &tx->ops[i]);
}

/* ---- transactions that had better wait ---- */

/* Return the most that an operation can add to the use of a quota. */
static uint32_t hours_of(const struct op *op)
{
	struct window window = {.end = WINDOW_MS_MAX};
	struct op_reserve reserve;

	if (op->kind != OP_RESERVE && op->kind != OP_RESERVATION &&
		op->kind != OP_AMEND && op->kind != OP_EXTEND)
		return 0;
	if (op->kind == OP_RESERVE &&
		op_reserve_decode(&reserve, op->body) == ERR_OK &&
		reserve.end - reserve.start < WINDOW_MS_MAX)
		window.end = (time_ms)(reserve.end - reserve.start);
	return quota_hours(&window);
}

bool overdue_may_refuse(const struct state *state, const struct tx *tx)
{
	uint32_t hours = 0;

	if (!state->is_behind)
		return false;

	uint32_t index = party_of_signer(state, &tx->wallet);
	for (size_t i = 0; i < tx->ops_count; i++)
		hours += hours_of(&tx->ops[i]);
	if (hours == 0 || index == TABLE_NONE)
		return false;

	const struct party *party = state_party_at(state, index);
	return (party->live > 0 && party->live + hours > party->quota) ||
	       !room_for_reservation(state, index);
}
