/* contract/ops/clear.c -- `clear`: permit one take-off or landing, now.
 *
 * The port's controller gives this clearance to one aircraft, once, for a short
 * time. A reservation is only the right to a window. So every check here is
 * about this moment: which aircraft is on the pad, measured seconds ago, which
 * other aircraft may be moving, and whether the flight has a place to land.
 *
 * The clearance locks the pad's group (state/lock.h). For an emergency, the
 * window, the weather and a device's fault do not count, because the aircraft
 * must come down. A stop and a lock count for everybody.
 */
#include "contract/booking/deadline.h"
#include "contract/booking/emergency.h"
#include "contract/booking/flight.h"
#include "contract/booking/recall.h"
#include "contract/booking/reservation.h"
#include "contract/booking/restore.h"
#include "contract/policy/enforce.h"
#include "contract/prices/terms.h"
#include "contract/rule_changes.h"
#include "contract/state/itinerary.h"
#include "contract/state/lock.h"
#include "contract/state/pad.h"
#include "contract/state/party.h"
#include "contract/state/standing.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

enum { PAD_UNKNOWN, PAD_EMPTY, PAD_OCCUPIED };

/* True if a measurement is at most MEASURED_MS_MAX old. Accept one that is as
 * far in the future: the controller's clock can be ahead. */
static bool is_fresh(time_ms now, time_ms measured)
{
	return measured >= now - MEASURED_MS_MAX &&
	       measured <= now + MEASURED_MS_MAX;
}

/* True if the state of the flight's take-off permits this movement. The landing
 * of a flight is not cleared until its take-off was cleared, and that clearance
 * is over. */
static bool follows_departure(const struct state *state,
	const struct reservation *self, uint64_t movement)
{
	uint32_t half = reservation_half(state, self);

	if ((self->flags & FLAG_AIRBORNE) == 0)
		return !self->paired || movement == MOVEMENT_DEPARTURE;
	return half == TABLE_NONE ||
	       (movement == MOVEMENT_ARRIVAL &&
		       reservation_at(state, half)->state !=
			       RESERVATION_CLEARED);
}

static enum refusal check_request(const struct op_context *context,
	const struct reservation *self, const struct op_clear *op)
{
	const struct port *port = &context->state->ports[self->port];
	const struct party *signer =
		state_party_at(context->state, context->party);

	if (!key_equal(&port->controller, &signer->key))
		return REFUSAL_NOT_CONTROLLER;
	bool is_emergency = self->emergency && !reservation_on_pad(self);
	if ((self->state != RESERVATION_CONFIRMED && !is_emergency) ||
		(self->movement != MOVEMENT_ANY &&
			self->movement != op->movement))
		return REFUSAL_STATE;
	if (!follows_departure(context->state, self, op->movement))
		return REFUSAL_STATE;
	if (self->asked == 0 || self->nonce != op->nonce)
		return REFUSAL_NONCE;

	/* An aircraft in the air must come down, even if its operator or the
	 * port is suspended. */
	bool must_land = op->movement == MOVEMENT_ARRIVAL &&
			 flight_may_need_to_land(context->state, self);
	if (!must_land &&
		!(signer->up &&
			state_party_at(context->state, self->party)->up))
		return REFUSAL_SUSPENDED;
	return REFUSAL_GRANTED;
}

static enum refusal check_window(const struct op_context *context,
	const struct reservation *self, const struct op_clear *op)
{
	const struct port *port = &context->state->ports[self->port];
	const struct pad *pad = &port->pads[self->pad];
	time_ms now = context->now, until = (time_ms)op->until;

	if ((now < self->start && !self->emergency) || until <= now ||
		until > self->end || until - now > CLEARANCE_MS_MAX)
		return REFUSAL_WINDOW;
	if (!pad_is_open_for(context->state, self, now, until))
		return REFUSAL_PAD_CLOSED;
	if (pad_is_stopped(pad))
		return REFUSAL_PAD_STOPPED;
	if (pad_is_unusable(pad, now) && !self->emergency)
		return REFUSAL_PAD_UNUSABLE;
	return REFUSAL_GRANTED;
}

/* Check the pad's measurement: a departure needs its aircraft on the pad, an
 * arrival an empty pad. */
static enum refusal check_measured(const struct op_context *context,
	const struct reservation *self, const struct op_clear *op)
{
	if (op->pad_state == PAD_UNKNOWN ||
		!is_fresh(context->now, (time_ms)op->measured))
		return REFUSAL_PAD_STALE;
	if (op->movement == MOVEMENT_ARRIVAL)
		return op->pad_state == PAD_EMPTY ? REFUSAL_GRANTED
						  : REFUSAL_PAD_BUSY;
	if (op->pad_state == PAD_EMPTY)
		return REFUSAL_PAD_STALE;
	if (!view_equal(op->on_pad, reservation_aircraft(context->state, self)))
		return REFUSAL_PAD_BUSY;
	return REFUSAL_GRANTED;
}

static bool has_same_aircraft(const struct state *state,
	const struct reservation *a, const struct reservation *b)
{
	return view_equal(
		reservation_aircraft(state, a), reservation_aircraft(state, b));
}

/* A contingent reservation (such as an emergency) blocks the approach for other
 * aircraft during its window. */
static bool approach_is_blocked_v2(
	const struct state *state, const struct reservation *self)
{
	time_ms latest = state->time + state->ports[self->port].before;
	struct group_reader reader = {
		.group = group_of(state, self->port, self->pad)};
	const struct group_entry *entry;

	if (reader.group->irregular == 0)
		return false;
	for (; (entry = group_peek(state, &reader)) != NULL &&
		entry->start <= latest;
		group_skip(&reader)) {
		const struct reservation *other = scanned_at(state, entry);

		if (other->state == RESERVATION_CONTINGENT &&
			state->time < other->end &&
			!has_same_aircraft(state, other, self))
			return true;
	}
	return false;
}

/* For a take-off, the measurement has shown that this aircraft is the one on
 * the pad. So neither its incursion nor an aborted take-off there is in its
 * way. */
static bool leaves_own_pad(const struct state *state, uint64_t movement)
{
	if (!rule_active(state, RULE_OWN_PAD))
		return false;
	return movement == MOVEMENT_DEPARTURE;
}

/* True if another movement comes first in the pad's group. */
static bool must_wait(const struct state *state, const struct reservation *self,
	uint64_t movement)
{
	const struct port *port = &state->ports[self->port];
	const struct pad *pad = &port->pads[self->pad];

	if (!rule_active(state, RULE_EMERGENCY_REQUEST))
		return group_has_departing_v2(port, pad->group, state->time,
			       leaves_own_pad(state, movement) ? pad : NULL) ||
		       approach_is_blocked_v2(state, self);
	return emergency_goes_first(state, self, movement);
}

/* Check what the ledger has recorded about the pad and its approach. */
static enum refusal check_pad(const struct state *state,
	const struct reservation *self, uint64_t movement)
{
	const struct port *port = &state->ports[self->port];
	const struct pad *pad = &port->pads[self->pad];
	struct occupant_walk walk = occupants_of(state, self->port, self->pad);
	uint32_t index;

	uint32_t cleared = port->groups[pad->group].cleared;
	bool is_taken = pad->blocked || pad->standing.by_person;
	if ((is_taken && !leaves_own_pad(state, movement)) ||
		(cleared != TABLE_NONE &&
			cleared != reservation_index(state, self)) ||
		must_wait(state, self, movement))
		return REFUSAL_PAD_BUSY;
	while ((index = occupant_next(state, &walk)) != TABLE_NONE) {
		if (movement == MOVEMENT_ARRIVAL ||
			!has_same_aircraft(
				state, reservation_at(state, index), self))
			return REFUSAL_PAD_BUSY;
	}

	if (lock_is_in_way(state, self, movement))
		return REFUSAL_LOCKED;
	if (emergency_exceeds_share(state, self))
		return REFUSAL_UNSEEN_EMERGENCY;
	return REFUSAL_GRANTED;
}

/* True if an aircraft is parked, and has booked nothing before this time. */
static bool stays_parked(
	const struct state *state, const struct reservation *stay, time_ms time)
{
	if (!rule_active(state, RULE_OWN_PAD))
		return false;
	if (stay->state != RESERVATION_OCCUPIED || stay->until == 0)
		return false;

	uint32_t next = itinerary_neighbour(state, stay, true);
	return next == TABLE_NONE || reservation_at(state, next)->start >= time;
}

/* True if another aircraft stays parked on the landing's pad. Also true if it
 * has outstayed its window, and is not parked for a take-off before that
 * landing. */
static bool stays_occupied(
	const struct state *state, const struct reservation *landing)
{
	struct occupant_walk walk =
		occupants_of(state, landing->port, landing->pad);
	uint32_t index;

	while ((index = occupant_next(state, &walk)) != TABLE_NONE) {
		const struct reservation *other = reservation_at(state, index);

		bool leaves_before = other->state == RESERVATION_OCCUPIED &&
				     other->until != 0 &&
				     other->until <= landing->start;
		bool overstays = other->end <= state->time && !leaves_before;
		if ((overstays || stays_parked(state, other, landing->start)) &&
			!has_same_aircraft(state, other, landing))
			return true;
	}
	return false;
}

/* A round trip frees its own pad, which check_window has found usable. */
static bool frees_own_pad(const struct state *state,
	const struct reservation *departure, const struct reservation *landing)
{
	if (!rule_active(state, RULE_OWN_PAD))
		return false;
	return departure->port == landing->port &&
	       departure->pad == landing->pad;
}

/* True if the landing's port could clear it, as far as that is known now. The
 * reservation must not lapse before the take-off's clearance ends. */
static bool can_land(const struct state *state,
	const struct reservation *departure, const struct reservation *landing,
	time_ms until)
{
	const struct pad *pad = &state->ports[landing->port].pads[landing->pad];
	bool is_own =
		frees_own_pad(state, departure, landing) &&
		standing_could_be(pad, reservation_aircraft(state, departure));

	if (!is_own && standing_outlasts(state, landing->port, landing->pad,
			       landing->start))
		return false;
	return landing->state == RESERVATION_CONFIRMED &&
	       reservation_deadline(state, landing) > until &&
	       pad_is_open(pad, landing->start, landing->end) &&
	       (frees_own_pad(state, departure, landing) ||
		       pad_is_in_service(state, landing->port, landing->pad)) &&
	       !stays_occupied(state, landing);
}

/* Apply the port's rules about the weather, for the time of the clearance. */
static enum refusal check_weather(struct op_context *context, uint32_t index,
	uint64_t movement, time_ms until)
{
	const struct reservation *self = reservation_at(context->state, index);
	struct window window = window_of(self);
	struct booking_request booking =
		flight_weather(context->state, index, &window, movement, until);

	return policy_enforce(context, &booking);
}

/* Refuse a take-off for what would refuse its landing now. */
static enum refusal check_destination(
	struct op_context *context, uint32_t index, time_ms until)
{
	const struct state *state = context->state;
	const struct reservation *self = reservation_at(state, index);
	uint32_t landing = flight_destination(state, self);

	if ((self->flags & FLAG_STRANDED) != 0)
		return REFUSAL_DESTINATION;
	if (landing == TABLE_NONE)
		return REFUSAL_GRANTED;

	/* Refuse a landing that is paired with another take-off. If that
	 * take-off ended, the landing would end with it, while this aircraft
	 * flies. */
	uint32_t owner =
		reservation_half(state, reservation_at(state, landing));
	if ((owner != TABLE_NONE && owner != index) ||
		!can_land(state, self, reservation_at(state, landing), until))
		return REFUSAL_DESTINATION;
	return check_weather(context, landing, MOVEMENT_ARRIVAL, until);
}

/* From its clearance on, the aircraft may be in the air. */
static void let_take_off(struct op_context *context, uint32_t index)
{
	struct state *state = context->state;
	struct reservation *self = reservation_at(state, index);

	table_touch(&state->reservations, index);
	/* The ledger expected the aircraft to land with this reservation, but
	 * the port has measured it on the pad. So the reservation no longer
	 * belongs to the earlier flight. */
	if ((self->flags & FLAG_AIRBORNE) != 0)
		self->paired = false;
	self->flags &= (uint8_t)~FLAGS_IN_AIR;
	self->flags |= FLAG_UNREPORTED;
	self->seen = false;
	recall_rule_out(state, self);
	flight_end_guesses(state, index);
	flight_protect(state, index, &context->cause);
}

static void grant(
	struct op_context *context, uint32_t index, const struct op_clear *op)
{
	struct state *state = context->state;
	struct reservation *self = reservation_begin_edit(state, index);
	const struct port *port = &state->ports[self->port];
	enum reservation_state from = self->state;

	self->state = RESERVATION_CLEARED;
	self->movement = (uint8_t)op->movement;
	self->until = (time_ms)op->until;
	if (!self->emergency)
		self->asked = 0;
	reservation_end_edit(state, index, from, &context->cause);
	lock_set(state, self);

	struct detail_clearance detail = {
		.port = name_view(&port->name),
		.pad = name_view(&port->pads[self->pad].name),
		.aircraft = reservation_aircraft(state, self),
		.operator_key = state_party_at(state, self->party)->key,
		.movement = self->movement,
		.nonce = self->nonce,
		.from = (uint64_t)context->now,
		.until = (uint64_t)self->until,
		.version = self->version,
	};
	context->details_size = detail_clearance_encode(
		context->details, sizeof(context->details), &detail);
	CHECK(context->details_size > 0);
	context->reservation = self->id;
	context->has_reservation = true;
}

enum refusal op_clear_apply(
	struct op_context *context, const struct op_clear *op)
{
	struct state *state = context->state;
	time_ms until = (time_ms)op->until;

	if (op->movement == MOVEMENT_ANY)
		return REFUSAL_MALFORMED;
	uint32_t index = reservation_find(state, &op->reservation);
	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	const struct reservation *self = reservation_at(state, index);
	RETURN_IF_REFUSED(check_request(context, self, op));
	if (restore_will_stop(state, self->port))
		return REFUSAL_PAD_STOPPED;
	RETURN_IF_REFUSED(check_window(context, self, op));
	RETURN_IF_REFUSED(check_measured(context, self, op));
	RETURN_IF_REFUSED(check_pad(state, self, op->movement));
	bool must_land = (self->flags & FLAG_DELAYED) != 0 || self->emergency;
	if (!must_land || op->movement != MOVEMENT_ARRIVAL)
		RETURN_IF_REFUSED(
			check_weather(context, index, op->movement, until));
	if (op->movement == MOVEMENT_DEPARTURE)
		RETURN_IF_REFUSED(check_destination(context, index, until));

	/* For the fees, the aircraft's earlier stays are over. A stay on this
	 * pad counts only up to the start of this window, which pays for the
	 * time since then. */
	struct window window = window_of(self);
	terms_note_seen(state, reservation_aircraft(state, self), &window,
		self->start, context->now);
	terms_note_clearance(state, index, until);

	if (op->movement == MOVEMENT_DEPARTURE)
		let_take_off(context, index);
	else
		flight_leave_departure(state, index, &context->cause);
	grant(context, index, op);
	return REFUSAL_GRANTED;
}
