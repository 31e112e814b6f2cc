/* contract/ops/go_around.c -- `go_around`: an arrival does not land now.
 *
 * The reservation moves to the window that the operation names, or else to its
 * alternate pad. If that is not free, it stays where it is. So the aircraft
 * always keeps a place to land, and gets none that its operator has not chosen.
 *
 * No quota applies, so the new window is short and soon. It takes one pad-hour
 * of the quota, and the old window took at least that much. Only a turnaround
 * keeps the rest of its window.
 */
#include "contract/booking/divert.h"
#include "contract/booking/emergency.h"
#include "contract/booking/flight.h"
#include "contract/booking/landing.h"
#include "contract/booking/recall.h"
#include "contract/booking/reservation.h"
#include "contract/booking/stay.h"
#include "contract/booking/window.h"
#include "contract/policy/check.h"
#include "contract/prices/quote.h"
#include "contract/prices/settle.h"
#include "contract/prices/terms.h"
#include "contract/rule_changes.h"
#include "contract/state/mark.h"
#include "contract/state/pad.h"
#include "contract/state/party.h"
#include "contract/state/port.h"
#include "contract/state/timetable.h"
#include "gen/operations.h"

/* True if the aircraft is in the air: its take-off was cleared, or it is
 * cleared to land here. */
static bool is_in_air(const struct reservation *self)
{
	if (reservation_on_pad(self))
		return false;
	return (self->flags & FLAG_AIRBORNE) != 0 ||
	       (self->state == RESERVATION_CLEARED &&
		       self->movement == MOVEMENT_ARRIVAL);
}

/* True if the rules about the weather would let the aircraft land there now. */
static bool weather_permits(
	struct state *state, uint32_t index, const struct window *window)
{
	struct booking_request request = flight_weather(
		state, index, window, MOVEMENT_ARRIVAL, state->time + 1);

	return policy_permits(state, &request);
}

/* True if an aircraft has lost its window or has an emergency, and asks to land
 * soon at the same port. The port's rules do not apply then, because they would
 * keep it in the air. */
static bool must_land(const struct op_context *context, uint32_t index,
	const struct window *to)
{
	const struct reservation *self = reservation_at(context->state, index);

	return (self->state == RESERVATION_CONTINGENT || self->emergency) &&
	       to->port == self->port && to->end <= context->now + EMERGENCY_MS;
}

/* Let a new window within the old one keep the old end, if that holds the pad
 * up to the aircraft's next take-off. */
static void keep_turnaround(
	const struct state *state, uint32_t index, struct window *to)
{
	const struct reservation *self = reservation_at(state, index);
	const struct window rest = {
		self->port, self->pad, to->start, self->end};

	if (!rule_active(state, RULE_OWN_PAD))
		return;

	if (to->port == self->port && to->pad == self->pad &&
		to->start >= self->start && to->end < self->end &&
		stay_take_off(state, self) != NULL &&
		can_divert_to(state, index, &rest, NULL))
		*to = rest;
}

static bool is_short_and_free(const struct op_context *context, uint32_t index,
	const struct window *to)
{
	return to->end - to->start >= WINDOW_MS_MIN &&
	       to->end - to->start <= EMERGENCY_MS &&
	       to->end - context->now <= GO_AROUND_MS_MAX &&
	       pad_is_free_for(context->state, index, to, NULL);
}

static void move_landing(struct op_context *context, uint32_t index,
	struct window to, enum reservation_state next, bool is_only_to_land)
{
	struct state *state = context->state;

	keep_turnaround(state, index, &to);
	deal_relocate(state, index, &to, next, &context->cause);

	table_touch(&state->reservations, index);
	if (is_only_to_land)
		reservation_at(state, index)->movement = MOVEMENT_ARRIVAL;
	reservation_set_window(state, index, &to, next, &context->cause);
}

/* Move the reservation to the window that the operation names. False: the
 * window is not free, a rule of the port refuses it, or the operator has moved
 * the aircraft too often. */
static bool take_window(struct op_context *context, uint32_t index,
	const struct op_go_around *op)
{
	struct state *state = context->state;
	const struct reservation *self = reservation_at(state, index);
	struct window to = {
		.start = (time_ms)op->start, .end = (time_ms)op->end};

	/* A person needs some seconds to choose a place that is free now. */
	if (to.start < context->now)
		to.start = context->now;
	if (window_find_pad(state, op->port, op->pad, &to) != REFUSAL_GRANTED)
		return false;
	to.start = landing_free_start(state, index, &to);
	if (!is_short_and_free(context, index, &to) ||
		!landing_may_move(state, self, &to, GO_AROUND_MOVES))
		return false;

	bool is_exempt = must_land(context, index, &to);
	if (!is_exempt && !rules_permit_diversion(state, index, &to, false))
		return false;

	/* The window serves only to land in two cases. It may overlap the
	 * aircraft's next leg, which must not keep the aircraft in the air, and
	 * only a landing may overlap another leg. Or it is exempt from the
	 * port's rules, and a take-off in it would escape the opening hours and
	 * the daylight rule. */
	bool is_busy = !aircraft_is_free_for(state, index, &to);
	landing_count_move(state, self, &to);
	move_landing(context, index, to, RESERVATION_CONFIRMED,
		is_exempt || is_busy);
	return true;
}

/* Move the reservation to its alternate pad: in the same window, or from now on
 * if that is nearly over. False: it has none, or that is not free. With
 * `must_be_ready`, also if it would get no clearance there now. */
static bool take_alternate(
	struct op_context *context, uint32_t index, bool must_be_ready)
{
	struct state *state = context->state;
	const struct reservation *self = reservation_at(state, index);
	struct window to = window_of(self);

	if (self->alternate_port == TABLE_NONE)
		return false;
	to.port = self->alternate_port;
	to.pad = self->alternate_pad;
	if (to.end < context->now + PAIR_FLIGHT_MS_MIN) {
		to.start = context->now;
		to.end = context->now + EMERGENCY_MS;
	}
	to.start = landing_free_start(state, index, &to);

	if (must_be_ready && !(pad_is_in_service(state, to.port, to.pad) &&
				     weather_permits(state, index, &to)))
		return false;
	return divert_to(state, index, &to, NULL, &context->cause);
}

/* End the clearance, the request or the emergency, but keep the reservation on
 * its pad. After an emergency, the next request to land gets the next minutes
 * there, if they are free. */
static void keep_slot(struct op_context *context, uint32_t index)
{
	struct state *state = context->state;

	/* The port cannot answer a withdrawn request, so it has not failed. */
	terms_note_void(state, index);
	if (reservation_at(state, index)->emergency) {
		emergency_end(state, index, &context->cause);
		return;
	}

	struct reservation *self = reservation_begin_edit(state, index);
	enum reservation_state from = self->state;
	if (from == RESERVATION_CLEARED)
		self->state = RESERVATION_CONFIRMED;
	self->until = earlier_of(self->until, context->now);
	self->asked = 0;
	reservation_end_edit(state, index, from, &context->cause);
}

enum refusal op_go_around_apply(
	struct op_context *context, const struct op_go_around *op)
{
	struct state *state = context->state;
	uint32_t index = reservation_find(state, &op->reservation);

	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	const struct reservation *self = reservation_at(state, index);
	if (self->party != context->party)
		return REFUSAL_NOT_OWNER;
	bool is_recall = recall_is_possible(state, self);
	bool is_known_to_fly = is_in_air(self) || is_recall;
	if (!is_known_to_fly && !flight_is_announced(state, self))
		return REFUSAL_STATE;
	/* A late go-around must not end an emergency, or undo a later move. */
	if (self->version != op->version) {
		window_write_grant(context, index);
		return REFUSAL_VERSION;
	}

	if (is_recall)
		recall_landing(state, index, &context->cause);
	flight_leave_departure(state, index, &context->cause);
	table_touch(&state->reservations, index);
	reservation_at(state, index)->flags |= FLAG_AIRBORNE;
	reservation_at(state, index)->went_around = true;
	terms_note_backing(state, index);

	struct bid bid = {op->price_max, op->hourly_max, op->currency};
	context->cause.bid = &bid;
	bool has_moved = op->port.size > 0
				 ? take_window(context, index, op)
				 : take_alternate(context, index, false);
	context->cause.bid = NULL;

	/* Nothing displaces the landing of an aircraft in the air. So an
	 * operator must not get that for tomorrow's slot by its word alone,
	 * with a take-off that never happens. A refusal undoes the changes. */
	if (!is_known_to_fly && self->start > context->now + GO_AROUND_MS_MAX)
		return REFUSAL_STATE;

	if (has_moved)
		deal_report(context, index, bid.added);
	else
		keep_slot(context, index);

	window_write_grant(context, index);
	return REFUSAL_GRANTED;
}

/* ---- protocol versions 1 and 2 ---- */

/* The landing's port can send an aircraft around, too. */
static enum refusal may_go_around_v2(
	const struct op_context *context, const struct reservation *self)
{
	const struct state *state = context->state;
	const struct party *signer = state_party_at(state, context->party);

	if (signer->role == ROLE_OPERATOR && self->party != context->party)
		return REFUSAL_NOT_OWNER;
	if (signer->role == ROLE_CONTROLLER &&
		!key_equal(&state->ports[self->port].controller, &signer->key))
		return REFUSAL_NOT_CONTROLLER;

	/* The port of the landing must not end a clearance at another one. */
	uint32_t half = reservation_half(state, self);
	if (signer->role == ROLE_CONTROLLER && half != TABLE_NONE &&
		reservation_at(state, half)->state == RESERVATION_CLEARED)
		return REFUSAL_STATE;
	if (!is_in_air(self))
		return REFUSAL_STATE;
	return REFUSAL_GRANTED;
}

static bool take_window_v2(struct op_context *context, uint32_t index,
	const struct op_go_around_v2 *op)
{
	struct state *state = context->state;
	struct window to = {
		.start = (time_ms)op->start, .end = (time_ms)op->end};

	if (op->port.size == 0 ||
		window_find_pad(state, op->port, op->pad, &to) !=
			REFUSAL_GRANTED ||
		to.start < context->now ||
		!is_short_and_free(context, index, &to))
		return false;

	/* A controller can waive its own rules, but not those of the authority.
	 */
	bool is_by_port = key_equal(&state->ports[to.port].controller,
		&state_party_at(state, context->party)->key);
	bool is_exempt = must_land(context, index, &to);
	if (!is_exempt &&
		!rules_permit_diversion(state, index, &to, is_by_port))
		return false;

	/* The aircraft's next plan must not keep it in the air. The port can
	 * give it a window that overlaps that plan. */
	bool is_busy = !can_divert_to(state, index, &to, NULL);
	if (is_busy && !is_by_port)
		return false;

	move_landing(context, index, to,
		is_busy ? RESERVATION_CONTINGENT : RESERVATION_CONFIRMED,
		is_exempt);
	return true;
}

/* True if the weather has cost the flight a window: the port's rules refuse the
 * landing, and the port sends it away. */
static bool is_delayed_v2(const struct op_context *context, uint32_t index)
{
	struct state *state = context->state;
	const struct reservation *self = reservation_at(state, index);
	struct window window = window_of(self);

	return self->party != context->party &&
	       !weather_permits(state, index, &window);
}

/* Without a free window, the landing becomes contingent. */
enum refusal op_go_around_v2_apply(
	struct op_context *context, const struct op_go_around_v2 *op)
{
	struct state *state = context->state;

	uint32_t index = reservation_find(state, &op->reservation);
	if (index == TABLE_NONE)
		return REFUSAL_UNKNOWN_RESERVATION;
	struct reservation *self = reservation_at(state, index);
	RETURN_IF_REFUSED(may_go_around_v2(context, self));

	bool delayed = is_delayed_v2(context, index);
	flight_leave_departure(state, index, &context->cause);
	table_touch(&state->reservations, index);
	self->flags |= FLAG_AIRBORNE | (delayed ? FLAG_DELAYED : 0);

	/* Only an operator's own signature can add to its price. */
	struct bid bid = {op->price_max, op->hourly_max, op->currency};
	bool is_own = self->party == context->party;
	context->cause.bid = is_own ? &bid : NULL;
	if (is_own)
		terms_note_backing(state, index);
	else if (!landing_was_missed(self, context->now))
		terms_note_hindrance(state, index);

	/* A port with bad weather first offers an alternate that has none. */
	bool has_moved = (delayed && take_alternate(context, index, true)) ||
			 take_window_v2(context, index, op) ||
			 take_alternate(context, index, false);
	context->cause.bid = NULL;
	if (has_moved && is_own)
		deal_report(context, index, bid.added);
	if (!has_moved && self->state != RESERVATION_CONTINGENT)
		reservation_set_state(
			state, index, RESERVATION_CONTINGENT, &context->cause);

	mark_reservation(state, self);
	window_write_grant(context, index);
	return REFUSAL_GRANTED;
}
