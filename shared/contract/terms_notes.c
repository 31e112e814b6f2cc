/* contract/terms_notes.c -- notes the events that decide who pays.
 *
 * A reservation's own fields do not serve for this: a port's report can void a
 * request, and a second request replaces the time of the first.
 */
#include "contract/terms.h"

enum {
	ANSWER_MS = 5 * 60 * 1000, /* a port's time to answer a request */
	CLEARANCE_MS_MIN = 5000,   /* no aircraft can use a shorter one */
};

static bool has_terms(const struct state *state, uint32_t index)
{
	return index != TABLE_NONE && reservation_at(state, index)->has_terms;
}

/* True if this reservation or the other half of its flight has terms. A
 * take-off without a price can excuse its landing. */
static bool flight_has_terms(const struct state *state, uint32_t index)
{
	return has_terms(state, index) ||
	       has_terms(state,
		       reservation_half(state, reservation_at(state, index)));
}

void terms_note_request(struct state *state, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);
	bool is_in_air = (self->flags & FLAG_AIRBORNE) != 0;

	if (!flight_has_terms(state, index))
		return;

	time_ms span = self->end - self->start;
	time_ms no_show = state->ports[self->port].no_show;
	if (no_show != 0 && no_show < span && !is_in_air)
		span = no_show;
	time_ms overdue =
		(state->time > self->start ? state->time : self->start) +
		(span / 2 < ANSWER_MS ? span / 2 : ANSWER_MS);

	/* No port can clear a landing whose take-off is still ahead. */
	bool can_clear = is_in_air || !self->paired ||
			 self->movement != MOVEMENT_ARRIVAL;
	struct record_terms terms = terms_of(state, index);
	terms.backed = 1;
	if (terms.overdue == 0 && can_clear && overdue <= self->start + span) {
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
	terms.asked = terms.overdue = 0;
	terms_store(state, index, &terms);
}

void terms_note_hindrance(struct state *state, uint32_t index)
{
	if (!flight_has_terms(state, index))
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
	if (!has_terms(state, index) || state->terms[index].record.claimed != 0)
		return;

	struct record_terms terms = terms_of(state, index);
	terms.claimed = (uint64_t)state->time;
	terms_store(state, index, &terms);
}

void terms_note_gone(struct state *state, uint32_t index, time_ms time)
{
	const struct reservation *self = reservation_at(state, index);

	/* A report from before the window is about an earlier visit. */
	if (!self->has_terms || !reservation_on_pad(self) || time < self->start)
		return;

	/* One report can be about many reservations, and the undo journal must
	 * hold a whole block. So only the first one counts, and saves 8 bytes.
	 */
	uint64_t *gone = &state->terms[index].record.gone;
	if (*gone != 0)
		return;
	arena_touch(state->arena, gone, sizeof(*gone));
	*gone = (uint64_t)(time < state->time ? time : state->time);
	mark_reservation(state, self);
}

void terms_note_seen(struct state *state, struct view aircraft,
	const struct window *where, time_ms time_there, time_ms time)
{
	for (uint32_t at = aircraft_first(state, aircraft); at != TABLE_NONE;
		at = reservation_at(state, at)->aircraft_next) {
		const struct reservation *one = reservation_at(state, at);

		terms_note_gone(state, at,
			one->port == where->port && one->pad == where->pad
				? time_there
				: time);
	}
}
