/* contract/prices/fees_v1.c -- the fees in protocol version 1. Frozen.
 *
 * An operator pays for the time in which it kept others from the pad, and never
 * for what only another party has done or said.
 */
#include "contract/prices/fees_v1.h"

#include "contract/prices/lines.h"
#include "contract/prices/terms.h"
#include "contract/state/pad.h"
#include "contract/state/party.h"
#include "contract/state/timetable.h"
#include "gen/table.h"

/* A request for a clearance in this first part of a window is not late. */
enum { ASK_MS = 15 * 60 * 1000 };

static bool is_overdue(const struct record_terms *terms, time_ms now)
{
	return terms->overdue != 0 && (time_ms)terms->overdue <= now;
}

/* True if the port has failed to clear the other half of the flight. */
static bool half_is_overdue(
	const struct state *state, uint32_t index, time_ms now)
{
	uint32_t half = reservation_half(state, reservation_at(state, index));

	if (half == TABLE_NONE)
		return false;

	struct record_terms terms = terms_of(state, half);
	return is_overdue(&terms, now);
}

/* Settle a window that was not used because of a port or the authority.
 * Otherwise return DUE_OPEN. */
static enum due_reason fee_waiver(const struct state *state, uint32_t index,
	struct record_terms *terms, time_ms now)
{
	const struct reservation *self = reservation_at(state, index);
	bool is_other = half_is_overdue(state, index, now);

	/* A suspended operator can neither cancel nor ask for a clearance. */
	if (!state_party_at(state, self->party)->up &&
		(self->flags & FLAG_AIRBORNE) == 0)
		return terms_waive(state, index, terms, now, DUE_TAKEN_AWAY);
	if (!is_other && !is_overdue(terms, now))
		return DUE_OPEN;
	if (is_other || (time_ms)terms->asked <= self->start + ASK_MS)
		return terms_waive(state, index, terms, now, DUE_NOT_CLEARED);

	terms_cut(state, index, terms, (time_ms)terms->asked);
	return DUE_ASKED_LATE;
}

/* True if a port's report has kept the operator from cancelling, and the
 * operator has done nothing that agrees with it. */
static bool is_claimed(const struct record_terms *terms)
{
	return terms->claimed != 0 && !terms->backed;
}

/* Return the end of the time that is paid if the window is given back now. */
static time_ms paid_until(const struct reservation *self,
	const struct record_terms *terms, time_ms now)
{
	time_ms at = is_claimed(terms) ? (time_ms)terms->claimed : now;

	return earlier_of((time_ms)terms->until,
		earlier_of(at, self->end) + (time_ms)terms->rate[0].notice);
}

enum due_reason fees_v1_give_back(const struct state *state, uint32_t index,
	struct record_terms *terms, const struct window *next, time_ms now)
{
	const struct reservation *self = reservation_at(state, index);
	const struct pad *pad = &state->ports[self->port].pads[self->pad];
	time_ms until = paid_until(self, terms, now);

	/* Time that the next window keeps at this port is paid only once. */
	if (next != NULL && next->port == self->port && next->end >= until)
		until = earlier_of(until, next->start);
	if (until <= self->start)
		return terms_waive(state, index, terms, self->start,
			is_claimed(terms) ? DUE_PORT_ALONE : DUE_IN_TIME);

	if (!pad_is_open(pad, self->start, self->end) ||
		(pad_is_unusable(pad, state->time) &&
			pad->unusable_until > self->start))
		return terms_waive(state, index, terms, now, DUE_TAKEN_AWAY);
	enum due_reason reason = fee_waiver(state, index, terms, now);
	if (reason != DUE_OPEN)
		return reason;

	terms_cut(state, index, terms, until);
	return is_claimed(terms) ? DUE_PORT_ALONE : DUE_GIVEN_BACK;
}

/* True if the aircraft has moved with this reservation, as its port says. */
static bool was_used(const struct reservation *self, const struct cause *cause)
{
	return cause->kind != OP_TERMINATE &&
	       (reservation_on_pad(self) || cause->kind == OP_DEPARTED_V2);
}

/* Reduce the terms of a reservation that ends to what is due. */
static enum due_reason settle(const struct state *state, uint32_t index,
	struct record_terms *terms, enum reservation_state to,
	const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, index);
	time_ms now = state->time;

	if (self->state == RESERVATION_WAITLISTED)
		return terms_waive(
			state, index, terms, self->start, DUE_IN_TIME);
	if (to == RESERVATION_EXPIRED && self->state == RESERVATION_HELD)
		return fees_v1_give_back(state, index, terms, NULL,
			earlier_of(now, self->until));
	if (to == RESERVATION_EXPIRED)
		return terms_waive(state, index, terms, now, DUE_EXPIRED);

	if (to == RESERVATION_NO_SHOW && !is_claimed(terms)) {
		enum due_reason reason = fee_waiver(state, index, terms, now);
		return reason != DUE_OPEN ? reason : DUE_NO_SHOW;
	}

	if (to == RESERVATION_RELEASED && was_used(self, cause)) {
		time_ms until = paid_until(self, terms, now);

		if (!terms->backed) {
			terms_cut(state, index, terms, until);
			return DUE_PORT_ALONE;
		}
		terms_cut(state, index, terms,
			until > self->start ? until : self->start + 1);
		return DUE_USED;
	}

	/* A flight that has gone on releases the windows that it has left. */
	bool is_left =
		(to == RESERVATION_RELEASED || to == RESERVATION_NO_SHOW) &&
		cause->kind != OP_CANCEL && cause->kind != OP_REVOKE &&
		cause->kind != OP_TERMINATE;
	if (is_left || cause_is_by(cause, self->party) ||
		landing_was_missed(self, now))
		return fees_v1_give_back(state, index, terms, NULL, now);
	return terms_waive(state, index, terms, now, DUE_TAKEN_AWAY);
}

/* An aircraft that lands after its window was not there before. */
static struct period overstay_of(
	const struct state *state, const struct record_terms *terms)
{
	return (struct period){
		(time_ms)(terms->claimed > terms->until ? terms->claimed
							: terms->until),
		terms->gone != 0 ? (time_ms)terms->gone : state->time};
}

void fees_v1_end(struct state *state, uint32_t index, enum reservation_state to,
	const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, index);

	if (!self->has_terms)
		return;

	struct record_terms terms = terms_of(state, index);
	struct window window = window_of(self);
	enum due_reason reason = settle(state, index, &terms, to, cause);
	terms_list(state, index, &terms, &window, reason, to, cause);
	if (reason == DUE_USED && terms.rate_count > 0 &&
		reservation_on_pad(self))
		terms_list_overstay(state, index, &terms,
			overstay_of(state, &terms), DUE_USED,
			RESERVATION_RELEASED, cause);
	terms_store(state, index, &terms);

	/* The other half ends next, and has the same fee waiver. After a
	 * take-off, it stays. */
	uint32_t half = reservation_half(state, self);
	if (half != TABLE_NONE && to != RESERVATION_RELEASED &&
		is_overdue(&terms, state->time) &&
		(reservation_at(state, half)->flags & FLAG_AIRBORNE) == 0)
		terms_note_hindrance(state, half);
}
