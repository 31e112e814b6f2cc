/* contract/prices/terms.c -- keeps the terms of reservations, and notes the
 * events that decide who pays.
 *
 * A reservation's own fields do not serve for this: a port's report can void a
 * request, and a second request replaces the time of the first.
 */
#include "contract/prices/terms.h"

#include "contract/rule_changes.h"
#include "contract/state/itinerary.h"
#include "contract/state/mark.h"
#include "contract/state/port.h"
#include "contract/state/timetable.h"
#include "contract/state/stored_terms.h"
#include "contract/state/undo.h"

enum {
	ANSWER_MS = 2 * 60 * 1000,    /* a port's time to answer a request */
	ANSWER_V1_MS = 5 * 60 * 1000, /* or half of the window */
	CLEARANCE_MS_MIN = 5000,      /* no aircraft can use a shorter one */
	AHEAD_MS = 60 * 1000, /* leaves the port half of its time to answer */
	REPLACE_V2_MS = 15 * 1000, /* a `clear` can be on its way so long */
};

struct record_terms terms_of(const struct state *state, uint32_t index)
{
	struct record_terms terms = {.rate_count = 0};

	if (reservation_at(state, index)->has_terms)
		stored_terms_get(state, index, &terms);
	return terms;
}

void terms_store(
	struct state *state, uint32_t index, const struct record_terms *terms)
{
	struct reservation *self = reservation_at(state, index);

	stored_terms_put(state, index, terms);
	if (!self->has_terms)
		table_touch(&state->reservations, index);
	self->has_terms = true;
	mark_reservation(state, self);
}

bool terms_count_overstay(const struct state *state, uint32_t index)
{
	if (!rule_active(state, RULE_FOUR_FEE_RULES))
		return false;
	return reservation_on_pad(reservation_at(state, index));
}

/* ---- events that decide who pays ---- */

void terms_clear_disputes(struct record_terms *terms)
{
	terms->asked = terms->overdue = terms->interrupted = 0;
}

static bool has_terms(const struct state *state, uint32_t index)
{
	return index != TABLE_NONE && reservation_at(state, index)->has_terms;
}

/* True if this reservation or the other half of its flight has terms. A
 * take-off without a price can waive the fee of its landing. */
static bool flight_has_terms(const struct state *state, uint32_t index)
{
	return has_terms(state, index) ||
	       has_terms(state,
		       reservation_half(state, reservation_at(state, index)));
}

/* True if an aircraft of the operator is on the pad, and is in the way. */
static bool blocks_itself(
	const struct state *state, const struct reservation *self)
{
	struct occupant_walk walk = occupants_of(state, self->port, self->pad);
	uint32_t index;

	while ((index = occupant_next(state, &walk)) != TABLE_NONE) {
		const struct reservation *one = reservation_at(state, index);

		if (one->party == self->party &&
			(self->movement == MOVEMENT_ARRIVAL ||
				!view_equal(reservation_aircraft(state, one),
					reservation_aircraft(state, self))))
			return true;
	}
	return false;
}

/* False if the operator has itself made a clearance impossible: the landing's
 * take-off is still ahead, the take-off's landing is only held, or its own
 * aircraft is on the pad. */
static bool can_be_cleared(
	const struct state *state, const struct reservation *self)
{
	if (self->movement == MOVEMENT_ARRIVAL && self->paired &&
		(self->flags & FLAG_AIRBORNE) == 0)
		return false;

	uint32_t landing = self->movement == MOVEMENT_DEPARTURE
				   ? flight_destination(state, self)
				   : TABLE_NONE;
	return (landing == TABLE_NONE ||
		       reservation_at(state, landing)->state !=
			       RESERVATION_HELD) &&
	       !blocks_itself(state, self);
}

void terms_note_void(struct state *state, uint32_t index)
{
	struct record_terms terms = terms_of(state, index);

	/* The port's time to answer may be over, or there is no request. */
	if ((time_ms)terms.overdue <= state->time ||
		terms_count_overstay(state, index))
		return;

	terms.asked = terms.overdue = 0;
	terms_store(state, index, &terms);
}

/* A request counts from a minute before its window (is_premature). If the
 * aircraft is put on the pad after it, the port must not answer it. */
static time_ms absence_ahead(const struct state *state)
{
	if (!rule_active(state, RULE_ABSENCE_AHEAD))
		return 0;
	return AHEAD_MS;
}

void terms_note_empty(
	struct state *state, const struct window *where, time_ms time)
{
	const struct group *group = group_of(state, where->port, where->pad);

	for (uint32_t i = 0; i < group->count && undo_has_room(state); i++) {
		uint32_t index = group_at(state, group, i);
		const struct reservation *one = reservation_at(state, index);

		if (one->start >
			earlier_of(time, state->time) + absence_ahead(state))
			return;
		if (one->pad == where->pad &&
			one->movement == MOVEMENT_DEPARTURE)
			terms_note_void(state, index);
	}
}

/* Return how long a port may leave a request open. `span`: the time in which
 * the window can be used. */
static time_ms time_to_answer(const struct state *state, time_ms span)
{
	if (!rule_active(state, RULE_FOUR_FEE_RULES))
		return earlier_of(span / 2, ANSWER_V1_MS);
	return ANSWER_MS;
}

/* A `clear` names its request, so an operator could outrun the port with new
 * ones. */
static bool outruns_port_v2(
	const struct state *state, const struct reservation *self)
{
	time_ms open_since =
		self->asked > self->start ? self->asked : self->start;

	return self->asked != 0 && state->time < open_since + REPLACE_V2_MS;
}

/* True if a request takes the place of one that the port may be answering. */
static bool replaces_request(
	const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_REPEAT_KEEPS_TIME))
		return outruns_port_v2(state, self);
	return false;
}

/* A controller must not answer an old request to take off, and this one will be
 * old soon after the window has begun. */
static bool is_premature(
	const struct state *state, const struct reservation *self)
{
	if (!rule_active(state, RULE_TIMELY_REQUEST))
		return false;
	return self->movement == MOVEMENT_DEPARTURE &&
	       state->time < self->start - AHEAD_MS;
}

void terms_note_request(struct state *state, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);
	bool is_in_air = (self->flags & FLAG_AIRBORNE) != 0;

	if (!flight_has_terms(state, index))
		return;

	if (replaces_request(state, self))
		terms_note_void(state, index);

	time_ms span = self->end - self->start;
	time_ms no_show = port_no_show(state, self);
	if (no_show != 0 && no_show < span && !is_in_air)
		span = no_show;
	time_ms overdue =
		(state->time > self->start ? state->time : self->start) +
		time_to_answer(state, span);

	struct record_terms terms = terms_of(state, index);
	terms.backed = 1;
	if (terms.overdue == 0 && overdue <= self->start + span &&
		can_be_cleared(state, self) && !is_premature(state, self)) {
		terms.asked = (uint64_t)state->time;
		terms.overdue = (uint64_t)overdue;
	}
	terms_store(state, index, &terms);
}

void terms_note_clearance(struct state *state, uint32_t index, time_ms until)
{
	if (!has_terms(state, index))
		return;
	if (until - state->time < CLEARANCE_MS_MIN &&
		until < reservation_at(state, index)->end)
		return;

	struct record_terms terms = terms_of(state, index);
	terms_clear_disputes(&terms);
	terms_store(state, index, &terms);
}

void terms_note_hindrance(struct state *state, uint32_t index)
{
	if (!flight_has_terms(state, index) ||
		terms_count_overstay(state, index))
		return;

	struct record_terms terms = terms_of(state, index);
	terms.asked = 0;
	terms.overdue = (uint64_t)state->time;
	terms_store(state, index, &terms);
}

void terms_note_backing(struct state *state, uint32_t index)
{
	if (!has_terms(state, index))
		return;

	struct record_terms terms = terms_of(state, index);
	terms.backed = 1;
	terms_store(state, index, &terms);
}

void terms_note_claim(struct state *state, uint32_t index)
{
	if (!has_terms(state, index) || terms_of(state, index).claimed != 0)
		return;

	struct record_terms terms = terms_of(state, index);
	terms.claimed = (uint64_t)state->time;
	terms_store(state, index, &terms);
}

void terms_note_gone(struct state *state, uint32_t index, time_ms time)
{
	const struct reservation *self = reservation_at(state, index);

	/* A report from before the window is about an earlier visit. */
	if (!self->has_terms || !reservation_on_pad(self) ||
		time < self->start || terms_count_overstay(state, index))
		return;

	struct record_terms terms = terms_of(state, index);
	if (terms.gone != 0) /* only the first report counts */
		return;
	terms.gone = (uint64_t)earlier_of(time, state->time);
	terms_store(state, index, &terms);
}

/* An aircraft cannot be on two pads, so its overstay is the port's word alone.
 */
static void note_elsewhere(struct state *state, uint32_t index, time_ms time)
{
	struct record_terms terms = terms_of(state, index);

	if (!terms.backed || time < reservation_at(state, index)->start)
		return;
	terms.backed = 0;
	terms_store(state, index, &terms);
}

void terms_note_seen(struct state *state, struct view aircraft,
	const struct window *where, time_ms time_there, time_ms time)
{
	for (uint32_t at = aircraft_first(state, aircraft);
		at != TABLE_NONE && !undo_is_exceeded(state);
		at = reservation_at(state, at)->aircraft_next) {
		const struct reservation *one = reservation_at(state, at);
		bool is_there =
			one->port == where->port && one->pad == where->pad;

		if (!is_there && terms_count_overstay(state, at))
			note_elsewhere(state, at, time);
		terms_note_gone(state, at, is_there ? time_there : time);
	}
}
