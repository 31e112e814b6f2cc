/* contract/ops/landed.c -- `landed`: an aircraft is on the pad.
 *
 * The report records the landing of the lock that it names. Without a lock, it
 * blocks the pad, and ends no flight. An object that no device has identified
 * may be a passer-by, with the aircraft still on its way. So its report leaves
 * the lock to run out, and the landing can be recalled (booking/recall.h).
 */
#include <string.h>

#include "contract/booking/fact.h"
#include "contract/booking/flight.h"
#include "contract/booking/landing.h"
#include "contract/booking/reservation.h"
#include "contract/booking/unpaired_leg.h"
#include "contract/prices/terms.h"
#include "contract/state/lock.h"
#include "contract/state/pad.h"
#include "contract/state/standing.h"
#include "contract/state/timetable.h"
#include "contract/state/undo.h"
#include "gen/operations.h"

/* True if the other port of this flight has not reported a take-off. */
static bool is_on_ground_elsewhere(
	const struct state *state, const struct reservation *self)
{
	uint32_t departure = reservation_half(state, self);

	return departure != TABLE_NONE &&
	       reservation_at(state, departure)->port != self->port;
}

/* True if the aircraft can have landed with this reservation: it was not on the
 * pad already, and the reservation is not for a take-off. */
static bool is_arrival(const struct op_context *context, uint32_t index)
{
	const struct reservation *self;

	if (index == TABLE_NONE)
		return false;
	self = reservation_at(context->state, index);
	return !reservation_on_pad(self) &&
	       self->movement != MOVEMENT_DEPARTURE &&
	       !is_on_ground_elsewhere(context->state, self);
}

/* Record a landing without a valid clearance, or in an emergency. The aircraft
 * is on the pad, perhaps in the window of another one. */
static void land_contingent(struct op_context *context, const struct fact *fact)
{
	struct state *state = context->state;

	flight_leave_departure(state, fact->index, &context->cause);
	terms_note_claim(state, fact->index);

	struct reservation *self = reservation_begin_edit(state, fact->index);
	enum reservation_state from = self->state;
	self->state = RESERVATION_CONTINGENT;
	self->flags &= (uint8_t) ~(FLAGS_IN_AIR | FLAG_PRESUMED);
	self->flags |= FLAG_ON_PAD;
	if (!fact->was_cleared || self->emergency)
		self->until = 0;
	self->emergency = self->insists = self->went_around = false;
	reservation_end_edit(state, fact->index, from, &context->cause);
}

/* Record a landing with a clearance. */
static void land_cleared(struct op_context *context, uint32_t index)
{
	struct reservation *self =
		reservation_begin_edit(context->state, index);

	self->state = RESERVATION_OCCUPIED;
	self->flags &= (uint8_t)~FLAGS_IN_AIR;
	self->until = 0;
	reservation_end_edit(
		context->state, index, RESERVATION_CLEARED, &context->cause);
}

/* Record the landing of the lock's reservation. Returns its new state, or NONE
 * if it cannot record that. */
static enum reservation_state land(
	struct op_context *context, const struct fact *fact, bool is_identified)
{
	struct state *state = context->state;

	/* An unidentified object counts as the landing only if the clearance
	 * was in force at that time. Otherwise a passer-by would end the flight
	 * of an aircraft that has gone around. */
	if (!is_arrival(context, fact->index) ||
		landing_is_ended(reservation_at(state, fact->index)) ||
		(!is_identified && !fact->was_cleared))
		return RESERVATION_NONE;

	struct reservation *self = reservation_begin_edit(state, fact->index);
	self->unidentified = !is_identified;
	self->asked = 0;
	reservation_end_edit(state, fact->index, self->state, NULL);

	if (fact->cleared && !self->emergency)
		land_cleared(context, fact->index);
	else
		land_contingent(context, fact);
	return self->state;
}

/* Forget that the aircraft has left without a landing: it is down again, as
 * after a test hover. This counts only from the port of its next reservation or
 * of its stay (fact_find_owners). A late report does not undo a later take-off.
 */
static void forget_departure(
	struct state *state, const struct fact *fact, time_ms time)
{
	uint32_t owners[FACT_OWNERS];

	fact_find_owners(state, fact, owners);
	for (size_t i = 0; i < FACT_OWNERS; i++) {
		if (owners[i] == TABLE_NONE)
			continue;

		const struct reservation *one =
			reservation_at(state, owners[i]);
		if (flight_lacks_landing(state, one) &&
			!flight_has_left_since(state, one, time))
			unpaired_leg_drop(
				state, UNPAIRED_DEPARTURE, one, 0, INT64_MAX);
	}
}

/* True if a person's report finds no lock because the controller or a colleague
 * has reported the same landing, or a later movement. A phone can be offline
 * for minutes, and its report would block a pad that the aircraft has left.
 * After an older landing, a colleague may also have seen the pad empty. But if
 * only `unused` has ended the lock, the pad is free on the ledger, and the
 * report must count. */
static bool is_repeated(const struct state *state, const struct op_landed *op,
	const struct fact *fact)
{
	const struct pad *pad =
		&state->ports[fact->where.port].pads[fact->where.pad];
	bool is_there =
		pad->standing.is_set &&
		view_equal(name_view(&pad->standing.aircraft), fact->aircraft);

	if (op->lock == 0)
		return is_there && pad->occupants > 0;

	bool has_gone = !fact->is_fresh && pad->seen_empty > (time_ms)op->time;
	return fact->lock.number == 0 &&
	       (op->lock <= pad->used_lock || is_there || has_gone);
}

enum refusal op_landed_apply(
	struct op_context *context, const struct op_landed *op)
{
	struct state *state = context->state;
	bool by_person = op->sequence == 0;
	struct fact fact;

	RETURN_IF_REFUSED(fact_find_pad(context, op->port, op->pad, &fact));
	fact_find_lock(context, op->lock, op->aircraft, MOVEMENT_ARRIVAL,
		op->time, &fact);
	if (by_person && is_repeated(state, op, &fact))
		return REFUSAL_UNKNOWN_LOCK;

	/* A person reports an old touchdown whose lock is gone, so the ledger
	 * cannot tell whether it was cleared. Count no incursion, but record
	 * the aircraft, so that no other aircraft is cleared to land on this
	 * pad. */
	if (by_person && op->lock != 0 && fact.lock.number == 0 &&
		!fact.is_fresh) {
		standing_set(state, &fact.where,
			op->identified ? fact.aircraft : view_text(""),
			state->time, true);
		if (op->identified)
			aircraft_void_requests(
				state, fact.aircraft, fact.where.port);
		fact_write_details(context, &fact, RESERVATION_NONE);
		return REFUSAL_GRANTED;
	}
	RETURN_IF_REFUSED(fact_count(state, &fact, op->sequence));

	enum reservation_state became = land(context, &fact, op->identified);
	fact_check_incursion(context, &fact, became != RESERVATION_NONE);
	if (became == RESERVATION_NONE)
		pad_block(state, fact.where.port, fact.where.pad);
	standing_set(state, &fact.where,
		op->identified ? fact.aircraft : view_text(""),
		(time_ms)op->time, by_person);

	if (op->identified) {
		if (fact.lock.number != 0)
			lock_end_used(state, &fact.where);
		if (fact.is_fresh)
			forget_departure(state, &fact, (time_ms)op->time);
		terms_note_seen(state, fact.aircraft, &fact.where, 0,
			(time_ms)op->time);
		fact_dispute(context, &fact, true);
		aircraft_void_requests(state, fact.aircraft, fact.where.port);
	}
	fact_write_details(context, &fact, became);
	return REFUSAL_GRANTED;
}

/* ---- protocol versions 1 and 2 ---- */

/* Return the aircraft's landing place at this port, or TABLE_NONE. Of several,
 * it is that with the lowest id: the order of the list differs on a node that
 * started from a snapshot. A round trip whose take-off is unreported may still
 * be ahead, and does not count. */
static uint32_t first_landing_v2(
	const struct state *state, const struct fact *fact)
{
	uint32_t at = aircraft_first(state, fact->aircraft), first = TABLE_NONE;

	for (; at != TABLE_NONE;
		at = reservation_at(state, at)->aircraft_next) {
		const struct reservation *one = reservation_at(state, at);

		if ((one->flags & FLAG_AIRBORNE) == 0 ||
			one->port != fact->where.port ||
			reservation_half(state, one) != TABLE_NONE)
			continue;
		if (first == TABLE_NONE ||
			memcmp(&one->id, &reservation_at(state, first)->id,
				ID_SIZE) < 0)
			first = at;
	}
	return first;
}

/* An aircraft that has landed needs no other landing place at this port. Let
 * such a reservation end with its window, not at once, in case the report was a
 * mistake. */
static void release_landings_v2(
	struct op_context *context, const struct fact *fact)
{
	struct state *state = context->state;
	uint32_t at;

	while (undo_has_room(state) &&
		(at = first_landing_v2(state, fact)) != TABLE_NONE) {
		terms_note_claim(state, at);

		struct reservation *self = reservation_begin_edit(state, at);
		enum reservation_state from = self->state;

		self->state = RESERVATION_CONTINGENT;
		self->flags &= (uint8_t)~FLAGS_IN_AIR;
		self->until = 0;
		reservation_end_edit(state, at, from, &context->cause);
	}
}

/* True if the report is about a landing that the ledger has seen already: the
 * reservation that it names is on its pad, or over. */
static bool is_repeated_v2(const struct state *state,
	const struct op_landed_v2 *op, const struct fact *fact)
{
	if (op->reservation.size == 0)
		return false;

	uint32_t index = reservation_find(state, &fact->id);
	return index == TABLE_NONE ||
	       reservation_on_pad(reservation_at(state, index));
}

enum refusal op_landed_v2_apply(
	struct op_context *context, const struct op_landed_v2 *op)
{
	enum reservation_state became = RESERVATION_NONE;
	struct fact fact;

	RETURN_IF_REFUSED(fact_find_pad(context, op->port, op->pad, &fact));
	RETURN_IF_REFUSED(fact_find_reservation(context, op->reservation,
		op->aircraft, MOVEMENT_ARRIVAL, op->time, &fact));

	terms_note_seen(context->state, op->aircraft, &fact.where, 0,
		(time_ms)op->time);

	bool is_news =
		fact.is_fresh && !is_repeated_v2(context->state, op, &fact);
	if (fact.cleared) {
		land_cleared(context, fact.index);
		became = RESERVATION_OCCUPIED;
	} else if (is_arrival(context, fact.index)) {
		land_contingent(context, &fact);
		became = RESERVATION_CONTINGENT;
	}
	fact_check_incursion(context, &fact, became != RESERVATION_NONE);

	/* After an older landing, the aircraft may have left again. */
	if (is_news)
		release_landings_v2(context, &fact);
	fact_dispute(context, &fact, true);
	aircraft_void_requests(context->state, op->aircraft, fact.where.port);
	fact_write_details(context, &fact, became);
	return REFUSAL_GRANTED;
}
