/* contract/ops/request_clearance.c -- `request_clearance`: ask for a clearance.
 *
 * The reservation's owner asks the port's controller to let its aircraft take
 * off or land. The request is open until it is answered or the aircraft moves.
 * So a clearance never answers a request from before the aircraft's last
 * movement.
 *
 * A request can arrive late, so it says what its sender has seen. A take-off
 * needs the present version, which an abort raises. A landing needs only the
 * right pad: an aircraft in the air must not depend on a fresh read. Only if it
 * would undo a go-around or a reported landing, it needs the version, which
 * its refusal shows.
 */
#include "contract/booking/divert.h"
#include "contract/booking/early.h"
#include "contract/booking/flight.h"
#include "contract/booking/landing.h"
#include "contract/booking/recall.h"
#include "contract/booking/reservation.h"
#include "contract/booking/window.h"
#include "contract/policy/check.h"
#include "contract/prices/quote.h"
#include "contract/prices/terms.h"
#include "contract/rule_changes.h"
#include "contract/state/aircraft.h"
#include "contract/state/former.h"
#include "contract/state/mark.h"
#include "contract/state/pad.h"
#include "contract/state/party.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"
#include "gen/table.h"

/* Check that a reservation without an aircraft can get this one. */
static enum refusal check_free(
	const struct state *state, uint32_t index, struct view aircraft)
{
	const struct reservation *self = reservation_at(state, index);
	struct window window = window_of(self);
	struct booking_request booking =
		booking_request_of(state, index, &window);

	booking.aircraft = aircraft;
	RETURN_IF_REFUSED(window_check_owner(state, &booking));
	return window_check_aircraft(state, &booking, NULL);
}

/* Both halves of a flight have one aircraft. */
static void name_aircraft(
	struct state *state, uint32_t index, struct view aircraft)
{
	uint32_t half = reservation_half(state, reservation_at(state, index));

	reservation_set_aircraft(state, index, aircraft);
	if (half == TABLE_NONE)
		return;
	reservation_set_aircraft(state, half, aircraft);
	mark_reservation(state, reservation_at(state, half));
}

/* Check the aircraft that the request names. It must be the reservation's own
 * or, if that has none, an aircraft that is not reserved elsewhere at that
 * time. It must belong to the operator, unless it may be in the air. */
static enum refusal check_aircraft(const struct state *state, uint32_t index,
	const struct reservation *self, struct view aircraft)
{
	uint32_t half = reservation_half(state, self);
	struct view own = reservation_aircraft(state, self);

	if (own.size > 0) {
		if (aircraft.size > 0 && !view_equal(aircraft, own))
			return REFUSAL_AIRCRAFT;
		if (!flight_may_be_in_air(self) &&
			!aircraft_is_usable(state, own, self->party))
			return REFUSAL_AIRCRAFT_TAKEN;
		return REFUSAL_GRANTED;
	}

	if (aircraft.size == 0)
		return REFUSAL_AIRCRAFT;
	RETURN_IF_REFUSED(check_free(state, index, aircraft));
	if (half != TABLE_NONE)
		RETURN_IF_REFUSED(check_free(state, half, aircraft));
	return REFUSAL_GRANTED;
}

/* True if this is a take-off whose landing was taken away. */
static bool has_lost_landing(
	const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_LANDING_LOST))
		return false;
	return self->movement == MOVEMENT_DEPARTURE &&
	       (self->flags & FLAG_STRANDED) != 0;
}

/* True if the ledger has the aircraft in the air. Another port's report of a
 * landing does not count against the pilot's request: it would keep an aircraft
 * that is early waiting above an empty pad. */
static bool is_flying(const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_DISPUTED_IS_EARLY))
		return (self->flags & (FLAG_AIRBORNE | FLAG_DISPUTED)) ==
		       FLAG_AIRBORNE;
	return (self->flags & FLAG_AIRBORNE) != 0;
}

/* True if an aircraft has departed, and asks to land on an empty pad before its
 * window. */
static bool arrives_early(
	const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_EARLY_ARRIVAL))
		return false;
	return state->time < self->start && is_flying(state, self) &&
	       reservation_half(state, self) == TABLE_NONE &&
	       state->ports[self->port].pads[self->pad].occupants == 0 &&
	       !state->ports[self->port].pads[self->pad].standing.by_person &&
	       pad_is_in_service(state, self->port, self->pad);
}

/* Return a window on the landing's own pad, from now until `end`. */
static struct window from_now(
	const struct state *state, uint32_t index, time_ms end)
{
	const struct reservation *self = reservation_at(state, index);
	struct window window = {self->port, self->pad, state->time, end};

	window.start = landing_free_start(state, index, &window);
	return window;
}

/* Let the window begin now. It then serves only to land. Otherwise a take-off
 * in it could come earlier than its pilot expects. */
static void land_early(struct op_context *context, uint32_t index)
{
	struct reservation *self = reservation_at(context->state, index);
	time_ms start = from_now(context->state, index, self->end).start;

	if (start < self->start &&
		early_begin(context, index, start, self->end))
		self->movement = MOVEMENT_ARRIVAL;
}

/* True if a port has seen the aircraft leave without a clearance, and this can
 * be its landing. The port's report alone makes no reservation airborne, but
 * the pilot's request to land does. */
static bool has_left_uncleared(
	const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_LOCKS))
		return false;
	return self->state == RESERVATION_CONFIRMED &&
	       self->movement != MOVEMENT_DEPARTURE &&
	       (self->flags & FLAG_UNREPORTED) == 0 &&
	       self->start <= state->time + ENDURANCE_MS &&
	       flight_lacks_landing(state, self);
}

/* A suspended operator still has to bring its aircraft down. */
static enum refusal find_own(
	const struct op_context *context, const struct id *id, uint32_t *out)
{
	const struct state *state = context->state;

	*out = reservation_find(state, id);
	if (*out == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;

	const struct reservation *self = reservation_at(state, *out);
	if (self->party != context->party)
		return REFUSAL_NOT_OWNER;
	if (!state_party_at(state, self->party)->up &&
		!flight_may_need_to_land(state, self))
		return REFUSAL_SUSPENDED;
	return REFUSAL_GRANTED;
}

static enum refusal open_request(struct op_context *context, uint32_t index,
	struct view aircraft, uint64_t nonce)
{
	struct state *state = context->state;
	struct reservation *self = reservation_at(state, index);

	RETURN_IF_REFUSED(check_aircraft(state, index, self, aircraft));

	if (self->aircraft == TABLE_NONE) {
		name_aircraft(state, index, aircraft);
		if (!self->paired)
			flight_strand_new(state, index);
		flight_adopt(state, index, &context->cause);
	}

	if (has_lost_landing(state, self))
		return REFUSAL_LANDING_LOST;
	if (arrives_early(state, self))
		land_early(context, index);

	terms_note_request(state, index);
	table_touch(&state->reservations, index);
	self->nonce = nonce;
	self->asked = context->now;
	mark_reservation(state, self);
	context->reservation = self->id;
	context->has_reservation = true;
	return REFUSAL_GRANTED;
}

/* ---- the sender's view of the reservation ---- */

static bool is_at(const struct state *state, const struct reservation *self,
	const struct op_request_clearance *op)
{
	const struct port *port = &state->ports[self->port];

	return view_equal(op->port, name_view(&port->name)) &&
	       view_equal(op->pad, name_view(&port->pads[self->pad].name));
}

/* Refuse, and show the sender how the reservation is now. */
static enum refusal refuse_unseen(
	struct op_context *context, uint32_t index, enum refusal code)
{
	window_write_grant(context, index);
	return code;
}

static enum refusal check_take_off(
	struct op_context *context, uint32_t index, uint64_t version)
{
	struct state *state = context->state;
	const struct reservation *self = reservation_at(state, index);

	if (version != self->version)
		return refuse_unseen(context, index, REFUSAL_VERSION);
	if (pad_is_stopped(&state->ports[self->port].pads[self->pad]))
		return REFUSAL_PAD_STOPPED;
	if ((self->flags & FLAG_AIRBORNE) != 0) {
		/* The slot is for either movement, and the ledger expects a
		 * landing in it. The operator's word ends that only if it is a
		 * mere guess. */
		if (!flight_is_guessed(state, self))
			return REFUSAL_AIRBORNE;
		flight_drop_guess(state, index);
	}
	return state_party_at(state, self->party)->up ? REFUSAL_GRANTED
						      : REFUSAL_SUSPENDED;
}

/* ---- an aircraft that is late ---- */

/* True if an aircraft is in the air, and its window is over or too short for a
 * clearance. An emergency keeps its window to the end. */
static bool is_late(const struct state *state, const struct reservation *self)
{
	if ((self->flags & FLAG_AIRBORNE) == 0 || reservation_on_pad(self))
		return false;
	if (self->state == RESERVATION_CONTINGENT)
		return !self->emergency;
	return self->state == RESERVATION_CONFIRMED &&
	       self->end < state->time + LANDING_MS_MIN;
}

/* True if a contingent landing, such as a recalled one, is best served by the
 * rest of its window. A short rest is better than minutes that are taken. */
static bool can_keep_rest(const struct state *state, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);
	struct window rest = from_now(state, index, self->end);
	struct window next =
		from_now(state, index, state->time + LATE_LANDING_MS);

	if (self->start > state->time ||
		self->end < state->time + LANDING_MS_MIN)
		return false;
	if (self->end >= next.end)
		return can_divert_to(state, index, &rest, NULL);
	return !pad_is_free_for(state, index, &next, NULL) &&
	       pad_is_free_for(state, index, &rest, NULL);
}

/* Give a late aircraft the next minutes on its own pad. No rule of the port and
 * no other leg keeps it in the air, so the window serves only to land. */
static enum refusal land_late(struct op_context *context, uint32_t index)
{
	struct state *state = context->state;
	struct reservation *self = reservation_at(state, index);
	struct window to = from_now(state, index, self->end);
	time_ms cleared_until = self->until;

	if (!can_keep_rest(state, index))
		to.end = context->now + LATE_LANDING_MS;

	if (pad_is_free_for(state, index, &to, NULL)) {
		deal_relocate(state, index, &to, RESERVATION_CONFIRMED,
			&context->cause);
		table_touch(&state->reservations, index);
		self->movement = MOVEMENT_ARRIVAL;
		reservation_set_window(state, index, &to, RESERVATION_CONFIRMED,
			&context->cause);

		/* Keep the end of the last clearance. A wallet that has lost
		 * its radio link goes on asking after the touchdown, and the
		 * port's late report of that landing still needs the clearance.
		 */
		reservation_begin_edit(state, index)->until = cleared_until;
		reservation_end_edit(state, index, RESERVATION_CONFIRMED, NULL);
		return REFUSAL_GRANTED;
	}

	/* The next minutes are not free, but the aircraft may still land in the
	 * rest of its own window. */
	if (self->state == RESERVATION_CONFIRMED && context->now < self->end)
		return REFUSAL_GRANTED;
	if (!pad_is_open(&state->ports[to.port].pads[to.pad], to.start, to.end))
		return REFUSAL_PAD_CLOSED;

	struct booking_request request = booking_request_of(state, index, &to);
	return window_check_free(context, &request);
}

/* A request to land is the operator's word that the aircraft is in the air. */
static enum refusal check_landing(
	struct op_context *context, uint32_t index, uint64_t version)
{
	struct state *state = context->state;
	struct reservation *self = reservation_at(state, index);
	bool is_recall = recall_is_possible(state, self);

	if ((self->went_around || is_recall) && version != self->version)
		return refuse_unseen(context, index, REFUSAL_VERSION);
	table_touch(&state->reservations, index);
	self->went_around = false;

	if (is_recall) {
		recall_landing(state, index, &context->cause);
	} else if (has_left_uncleared(state, self)) {
		flight_leave_departure(state, index, &context->cause);
		flight_note_seen(state, index);
		flight_begin(state, index, 0, &context->cause);
	}
	return is_late(state, self) ? land_late(context, index)
				    : REFUSAL_GRANTED;
}

/* A repeated request keeps the nonce of the open one. The port's `clear` names
 * a nonce, and could be refused for ever if each repetition took a new one. */
static uint64_t next_nonce(const struct reservation *self)
{
	return self->asked != 0 ? self->nonce : flight_next_nonce(self);
}

enum refusal op_request_clearance_apply(
	struct op_context *context, const struct op_request_clearance *op)
{
	struct state *state = context->state;
	uint32_t index;

	if (op->movement == MOVEMENT_ANY)
		return REFUSAL_MALFORMED;
	RETURN_IF_REFUSED(find_own(context, &op->reservation, &index));

	struct reservation *self = reservation_at(state, index);
	if (!is_at(state, self, op))
		return refuse_unseen(context, index, REFUSAL_MOVED);
	if (self->movement != MOVEMENT_ANY && self->movement != op->movement)
		return REFUSAL_STATE;
	if (op->movement == MOVEMENT_ARRIVAL)
		RETURN_IF_REFUSED(check_landing(context, index, op->version));
	if (self->state != RESERVATION_CONFIRMED)
		return REFUSAL_STATE;
	if (op->movement == MOVEMENT_DEPARTURE)
		RETURN_IF_REFUSED(check_take_off(context, index, op->version));

	table_touch(&state->reservations, index);
	self->movement = (uint8_t)op->movement;
	RETURN_IF_REFUSED(
		open_request(context, index, op->aircraft, next_nonce(self)));
	window_write_grant(context, index);
	return REFUSAL_GRANTED;
}

/* ---- protocol versions 1 and 2 ---- */

/* A refused request to land learns the reservation's nonce, so that its client
 * can ask again at once. One to take off does not: an abort may have overtaken
 * it. */
static enum refusal refuse_nonce_v2(
	struct op_context *context, const struct reservation *self)
{
	if (!rule_active(context->state, RULE_NONCE_LIMIT))
		return REFUSAL_NONCE;
	if (self->movement != MOVEMENT_ARRIVAL &&
		(self->flags & FLAG_AIRBORNE) == 0)
		return REFUSAL_NONCE;

	struct op_request_clearance_v2 last = {self->id, self->nonce};
	uint8_t body[FORMER_BYTES_MAX];
	size_t size = op_request_clearance_v2_encode(body, sizeof(body), &last);
	former_write_as(context, OP_REQUEST_CLEARANCE_V2, view_of(body, size));
	return REFUSAL_NONCE;
}

enum refusal op_request_clearance_v2_apply(
	struct op_context *context, const struct op_request_clearance_v2 *op)
{
	uint32_t index;

	RETURN_IF_REFUSED(find_own(context, &op->reservation, &index));

	const struct reservation *self = reservation_at(context->state, index);
	if (self->state != RESERVATION_CONFIRMED)
		return REFUSAL_STATE;
	if (op->nonce <= self->nonce ||
		op->nonce > flight_nonce_max_v2(context->state, self))
		return refuse_nonce_v2(context, self);
	return open_request(context, index, op->aircraft, op->nonce);
}
