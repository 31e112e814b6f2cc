/* contract/ops/departed.c -- `departed`: an aircraft took off.
 *
 * The report ends the lock that it names, and that lock's take-off. Without a
 * lock, the movement may be a mechanic's test hover, so it uses up no flight.
 * The ledger only notes that the aircraft has left: its pilot can then ask to
 * land, or declare an emergency.
 */
#include "contract/booking/fact.h"
#include "contract/booking/flight.h"
#include "contract/booking/reservation.h"
#include "contract/booking/stay.h"
#include "contract/booking/unpaired_leg.h"
#include "contract/prices/recalled.h"
#include "contract/prices/terms.h"
#include "contract/rule_changes.h"
#include "contract/state/aircraft.h"
#include "contract/state/itinerary.h"
#include "contract/state/lock.h"
#include "contract/state/pad.h"
#include "contract/state/party.h"
#include "contract/state/standing.h"
#include "contract/state/timetable.h"
#include "contract/state/undo.h"
#include "gen/operations.h"

/* Release the reservation. Without a valid clearance, it becomes CONTINGENT
 * first, because the table of states allows no direct transition. */
static void release(struct op_context *context, const struct fact *fact)
{
	struct state *state = context->state;
	const struct reservation *self = reservation_at(state, fact->index);

	if (!fact->cleared && self->state != RESERVATION_CONTINGENT &&
		!reservation_on_pad(self))
		(fact->was_cleared ? reservation_lapse : reservation_set_state)(
			state, fact->index, RESERVATION_CONTINGENT,
			&context->cause);
	reservation_end(
		state, fact->index, RESERVATION_RELEASED, &context->cause);
}

/* True if the aircraft can have taken off with this reservation: it was on the
 * pad, or the reservation is not for a landing. */
static bool is_departure(const struct op_context *context, uint32_t index)
{
	const struct reservation *self;

	if (index == TABLE_NONE)
		return false;
	self = reservation_at(context->state, index);
	return reservation_on_pad(self) ||
	       (self->movement != MOVEMENT_ARRIVAL &&
		       (self->flags & FLAG_AIRBORNE) == 0);
}

/* True if the report shows that the aircraft is in the air now. A late report
 * can be about a flight that has landed since. */
static bool shows_flight(const struct state *state, const struct fact *fact)
{
	if (!rule_active(state, RULE_SEEN_TO_LEAVE))
		return false;
	return fact->is_fresh;
}

/* Return the time to note for a take-off that was measured at `time`: not after
 * the block, and at most PAIR_FLIGHT_MS_MIN before it. Otherwise a controller's
 * wrong clock would change how long the aircraft counts as flying. No older
 * time is needed, because only fresh landings are compared with it. */
static time_ms time_to_note(const struct state *state, time_ms time)
{
	time_ms oldest = state->time - PAIR_FLIGHT_MS_MIN;

	if (!rule_active(state, RULE_LOCKS))
		return state->time;
	if (time > state->time)
		return state->time;
	return time > oldest ? time : oldest;
}

/* End the take-off, and protect its landing. A take-off is contingent if its
 * flight has gone on before this report, as after a go-around. The aircraft's
 * next landing may then belong to a later flight, so only a landing that is
 * still paired with the take-off is protected. */
static void depart(
	struct op_context *context, const struct fact *fact, time_ms time)
{
	struct state *state = context->state;
	const struct reservation *self = reservation_at(state, fact->index);
	bool has_flown_on = self->state == RESERVATION_CONTINGENT &&
			    !reservation_on_pad(self);
	uint32_t landing = has_flown_on ? reservation_half(state, self)
					: flight_landing(state, fact->index);

	bool is_in_air = !has_flown_on || shows_flight(state, fact);
	if (landing == TABLE_NONE && is_in_air)
		flight_note_departure(
			state, fact->index, time_to_note(state, time));
	if (landing != TABLE_NONE)
		(self->nonce != 0 ? terms_note_backing : terms_note_claim)(
			state, landing);
	release(context, fact);
	if (landing != TABLE_NONE)
		flight_begin(state, landing, time, &context->cause);
}

/* Mark the landings of this operator's aircraft in the air as seen. */
static void note_seen(struct state *state, struct view aircraft, uint32_t party)
{
	for (uint32_t at = aircraft_first(state, aircraft);
		at != TABLE_NONE && !undo_is_exceeded(state);
		at = reservation_at(state, at)->aircraft_next) {
		const struct reservation *one = reservation_at(state, at);

		if (one->party == party && (one->flags & FLAG_AIRBORNE) != 0)
			flight_note_seen(state, at);
	}
}

/* The aircraft has left without a take-off, and may need to land. */
static void note_departure(
	struct state *state, const struct fact *fact, time_ms time)
{
	uint32_t owners[FACT_OWNERS];

	fact_find_owners(state, fact, owners);
	for (size_t i = 0; i < FACT_OWNERS; i++) {
		if (owners[i] != TABLE_NONE)
			flight_note_departure(
				state, owners[i], time_to_note(state, time));
	}
}

/* Remove the pad's record of the aircraft that stands there. Keep a record that
 * the staff have made after this take-off: the report is late, as after an
 * outage, and the aircraft has come back since. */
static void leave_pad(
	struct op_context *context, const struct fact *fact, time_ms time)
{
	struct state *state = context->state;
	const struct pad *pad =
		&state->ports[fact->where.port].pads[fact->where.pad];

	if (standing_could_be(pad, fact->aircraft) &&
		(!pad->standing.by_person ||
			time >= pad->standing.time - MEASURED_MS_MAX)) {
		recalled_settle(state, &fact->where, &context->cause);
		standing_end(state, &fact->where);
	}
}

enum refusal op_departed_apply(
	struct op_context *context, const struct op_departed *op)
{
	struct state *state = context->state;
	time_ms time = (time_ms)op->time;
	struct fact fact;

	RETURN_IF_REFUSED(fact_find_pad(context, op->port, op->pad, &fact));
	fact_find_lock(context, op->lock, op->aircraft, MOVEMENT_DEPARTURE,
		op->time, &fact);
	/* The controller or a colleague has just reported this take-off. A
	 * second report would be an incursion, and would block the empty pad.
	 */
	if (op->sequence == 0 && op->lock != 0 && fact.lock.number == 0)
		return REFUSAL_UNKNOWN_LOCK;
	RETURN_IF_REFUSED(fact_count(state, &fact, op->sequence));
	leave_pad(context, &fact, time);

	bool is_used = is_departure(context, fact.index);
	fact_check_incursion(context, &fact, is_used);
	terms_note_seen(state, fact.aircraft, &fact.where, time, time);
	if (is_used)
		depart(context, &fact, time);
	else if (fact.is_fresh)
		note_departure(state, &fact, time);

	if (fact.lock.number != 0) {
		lock_end_used(state, &fact.where);
		note_seen(state, fact.aircraft, lock_party(state, &fact.lock));
	}
	fact_dispute(context, &fact, false);
	aircraft_void_requests(state, fact.aircraft, fact.where.port);
	fact_write_details(context, &fact,
		is_used ? RESERVATION_RELEASED : RESERVATION_NONE);
	return REFUSAL_GRANTED;
}

/* ---- protocol versions 1 and 2 ---- */

/* A report names a reservation, and the ledger guesses the flight of a movement
 * without a clearance. */

/* True if the report shows an aircraft that leaves without a take-off: it names
 * the aircraft's stay, or is fresh and names a reservation that it cannot use,
 * or none. */
static bool is_unplanned_v2(
	const struct op_context *context, const struct fact *fact)
{
	const struct state *state = context->state;

	if (!rule_active(state, RULE_SEEN_TO_LEAVE))
		return false;
	if (is_departure(context, fact->index))
		return reservation_on_pad(reservation_at(state, fact->index));
	return fact->is_fresh;
}

/* Return the take-off with which such an aircraft may have begun its next leg,
 * or TABLE_NONE. A slot for any movement is a take-off if a landing follows. */
static uint32_t next_take_off_v2(
	const struct state *state, const struct fact *fact)
{
	uint32_t next = itinerary_next_leg(state, fact->aircraft);

	if (next == TABLE_NONE)
		return TABLE_NONE;

	const struct reservation *self = reservation_at(state, next);
	bool is_take_off = self->movement == MOVEMENT_DEPARTURE ||
			   (self->movement == MOVEMENT_ANY &&
				   flight_landing(state, next) != TABLE_NONE);
	return is_take_off && (self->flags & FLAG_UNREPORTED) == 0 &&
			       self->port == fact->where.port &&
			       self->start <= state->time + ENDURANCE_MS
		       ? next
		       : TABLE_NONE;
}

/* Return the aircraft's last take-off from this pad whose clearance was over at
 * `time`, or TABLE_NONE. If that remained unreported, an older `stayed` could
 * still arrive, and end the protection of its landing. */
static uint32_t lapsed_take_off_v2(
	const struct state *state, const struct fact *fact, time_ms time)
{
	const struct reservation *one;
	uint32_t last = TABLE_NONE;

	for (uint32_t at = aircraft_first(state, fact->aircraft);
		at != TABLE_NONE; at = one->aircraft_next) {
		one = reservation_at(state, at);
		if (one->state == RESERVATION_CONFIRMED &&
			(one->flags & FLAG_UNREPORTED) != 0 &&
			one->until <= time && one->port == fact->where.port &&
			one->pad == fact->where.pad &&
			(last == TABLE_NONE ||
				one->start >
					reservation_at(state, last)->start))
			last = at;
	}
	return last;
}

/* True if the take-off's operator has landed the aircraft at its port. */
static bool has_landed_for_v2(const struct state *state, uint32_t take_off)
{
	const struct reservation *self = reservation_at(state, take_off), *one;

	for (uint32_t at = aircraft_first(
		     state, reservation_aircraft(state, self));
		at != TABLE_NONE; at = one->aircraft_next) {
		one = reservation_at(state, at);
		if (one->party == self->party && one->port == self->port &&
			one->state > RESERVATION_CLEARED &&
			one->movement != MOVEMENT_DEPARTURE)
			return true;
	}
	return false;
}

/* True if the report uses up this take-off. A port can be wrong about which
 * aircraft has left, and cannot tell its owner from its hirer. So the take-off
 * must be near, or the ledger must expect its operator's aircraft there. */
static bool uses_up_v2(
	const struct state *state, const struct fact *fact, uint32_t take_off)
{
	const struct reservation *self = reservation_at(state, take_off);

	if (self->start <= state->time + EMERGENCY_MS ||
		has_landed_for_v2(state, take_off))
		return true;
	return self->pad == fact->where.pad &&
	       !stay_exists(state, fact->aircraft) &&
	       aircraft_hirer(state, fact->aircraft) == TABLE_NONE;
}

/* Return the take-off that the report is about, or TABLE_NONE. If it names an
 * ended reservation, `vacated` has overtaken it, or it is a repetition: then
 * the ledger has just seen the aircraft leave, or land again. */
static uint32_t find_leg_v2(const struct state *state,
	const struct op_departed_v2 *op, const struct fact *fact)
{
	uint32_t next = next_take_off_v2(state, fact);

	if (next == TABLE_NONE)
		return lapsed_take_off_v2(state, fact, (time_ms)op->time);
	if (op->reservation.size == 0 ||
		reservation_find(state, &fact->id) != TABLE_NONE)
		return next;

	bool is_repeated = has_landed_for_v2(state, next) ||
			   unpaired_leg_exists(state, UNPAIRED_DEPARTURE,
				   reservation_at(state, next),
				   state->time - PAIR_FLIGHT_MS_MIN, INT64_MAX);
	return is_repeated ? TABLE_NONE : next;
}

/* An aircraft that was seen to leave is in the air, cleared or not. */
static void depart_unplanned_v2(struct op_context *context,
	const struct op_departed_v2 *op, const struct fact *fact)
{
	struct state *state = context->state;
	time_ms time = (time_ms)op->time;
	const struct fact leg = {.index = find_leg_v2(state, op, fact)};
	bool is_used =
		leg.index != TABLE_NONE && uses_up_v2(state, fact, leg.index);

	if (is_used)
		depart(context, &leg, time);
	else if (leg.index != TABLE_NONE)
		flight_note_departure(state, leg.index, state->time);
	if (!is_departure(context, fact->index))
		return;

	const struct reservation stay = *reservation_at(state, fact->index);
	if (is_used) {
		release(context, fact);
		return;
	}
	depart(context, fact, time);
	flight_guess_again(state, &stay, &context->cause);
}

/* True if the ledger has taken a slot for any movement as the landing of an
 * aircraft, which now takes off with it. */
static bool refutes_guess_v2(const struct state *state, const struct fact *fact)
{
	if (!rule_active(state, RULE_SEEN_TO_LEAVE))
		return false;
	if (fact->index == TABLE_NONE || !fact->is_fresh)
		return false;

	const struct reservation *self = reservation_at(state, fact->index);
	return self->movement == MOVEMENT_ANY &&
	       self->state == RESERVATION_CONFIRMED &&
	       flight_is_guessed(state, self);
}

enum refusal op_departed_v2_apply(
	struct op_context *context, const struct op_departed_v2 *op)
{
	struct state *state = context->state;
	enum reservation_state became = RESERVATION_NONE;
	struct fact fact;

	RETURN_IF_REFUSED(fact_find_pad(context, op->port, op->pad, &fact));
	RETURN_IF_REFUSED(fact_find_reservation(context, op->reservation,
		op->aircraft, MOVEMENT_DEPARTURE, op->time, &fact));

	if (refutes_guess_v2(state, &fact))
		flight_drop_guess(state, fact.index);
	fact_check_incursion(context, &fact, is_departure(context, fact.index));
	terms_note_seen(state, op->aircraft, &fact.where, (time_ms)op->time,
		(time_ms)op->time);
	if (is_departure(context, fact.index))
		became = RESERVATION_RELEASED;
	if (is_unplanned_v2(context, &fact))
		depart_unplanned_v2(context, op, &fact);
	else if (became == RESERVATION_RELEASED)
		depart(context, &fact, (time_ms)op->time);

	if (fact.is_fresh)
		pad_set_departing_v2(state, fact.where.port, fact.where.pad, 0);
	fact_dispute(context, &fact, false);
	aircraft_void_requests(state, op->aircraft, fact.where.port);
	fact_write_details(context, &fact, became);
	return REFUSAL_GRANTED;
}
