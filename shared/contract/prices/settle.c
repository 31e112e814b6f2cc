/* contract/prices/settle.c -- settles the terms of a window that is left.
 *
 * An operator pays for the time in which it kept others from the pad, and never
 * for what only another party has done or said.
 */
#include "contract/prices/settle.h"

#include <string.h>

#include "contract/prices/rate.h"
#include "contract/prices/terms.h"
#include "contract/state/pad.h"
#include "contract/state/party.h"
#include "contract/state/timetable.h"
#include "gen/table.h"

/* A request for a clearance in this first part of a window is not late. */
enum { ASK_MS = 15 * 60 * 1000 };

/* ---- lines of a statement ---- */

static void copy_text(char *out, struct view text)
{
	if (text.size > 0)
		memcpy(out, text.data, text.size);
}

static void add_line(struct state *state, struct transitions *transitions,
	const struct due *line)
{
	set_u32(state, &state->lines, state->lines + 1);
	if (transitions == NULL)
		return;
	if (transitions->due_count == DUES_MAX)
		transitions->dues_lost++;
	else
		transitions->dues[transitions->due_count++] = *line;
}

/* Return the line of a window, up to the end that was booked. */
static struct due first_line(const struct state *state, uint32_t index,
	const struct record_terms *terms, const struct window *window,
	enum reservation_state to, const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, index);
	const struct port *port = &state->ports[window->port];
	struct due line = {
		.reservation = self->id,
		.height = self->height,
		.window = terms->window,
		.kind = (enum due_kind)terms->kind,
		.start = window->start,
		.end = window->end,
		.from = window->start,
		.until = (time_ms)terms->booked,
		.amount = terms->due,
		.limit = terms->limit,
		.party = self->party,
		.operator_key = state_party_at(state, self->party)->key,
		.state = (uint8_t)to,
		.cause = cause->kind,
		.tx_index = cause->tx_index,
	};

	copy_text(line.port, name_view(&port->name));
	copy_text(line.pad, name_view(&port->pads[window->pad].name));
	copy_text(line.aircraft, reservation_aircraft(state, self));
	copy_text(line.currency, terms->rate[0].currency);
	return line;
}

void terms_list(struct state *state, uint32_t index,
	const struct record_terms *terms, const struct window *window,
	enum due_reason reason, enum reservation_state to,
	const struct cause *cause)
{
	if (terms->rate_count == 0)
		return;

	struct due line = first_line(state, index, terms, window, to, cause);
	line.reason = reason;
	add_line(state, cause->transitions, &line);
	if (!terms->extended)
		return;

	line.kind = DUE_EXTENSION;
	line.from = (time_ms)terms->booked;
	line.until = (time_ms)terms->until;
	line.amount = terms->added;
	line.limit = terms->added_limit;
	add_line(state, cause->transitions, &line);
}

/* An overstay costs what `extend` would have, up to the signed rate. */
static void list_overstay(struct state *state, uint32_t index,
	const struct record_terms *terms, const struct cause *cause)
{
	const struct record_rate *rate = terms->rate;
	struct window window = window_of(reservation_at(state, index));
	struct due line = first_line(
		state, index, terms, &window, RESERVATION_RELEASED, cause);

	/* An aircraft that lands after its window was not there before. */
	line.from = (time_ms)(terms->claimed > terms->until ? terms->claimed
							    : terms->until);
	line.until = earlier_of(line.from + OVERSTAY_MS_MAX,
		terms->gone != 0 ? (time_ms)terms->gone : state->time);
	if (line.until <= line.from)
		return;

	uint64_t length = (uint64_t)(line.until - line.from);
	line.kind = DUE_OVERSTAY;
	line.reason = DUE_USED;
	line.limit = rate_for_time(rate->hourly_max, length);
	line.amount = amount_min(line.limit,
		rate_cost(state, index, window.port, rate,
			terms->carried + terms->until - (uint64_t)window.start,
			length));
	add_line(state, cause->transitions, &line);
}

/* ---- settling ---- */

void terms_cut(const struct state *state, uint32_t index,
	struct record_terms *terms, time_ms until)
{
	const struct reservation *self = reservation_at(state, index);
	uint64_t start = (uint64_t)self->start;
	uint64_t end = until > self->start ? (uint64_t)until : start;

	if (terms->rate_count == 0 || end >= terms->until)
		return;

	if (end < terms->booked) {
		terms->booked = end;
		terms->due = amount_min(terms->due,
			rate_cost(state, index, self->port, terms->rate,
				terms->carried, end - start));
	}
	terms->until = end;
	if (terms->added > 0)
		terms->added = amount_min(terms->added,
			rate_cost(state, index, self->port, terms->rate,
				terms->carried + terms->booked - start,
				end - terms->booked));
}

/* Make a window free. Its lines still show how long it has blocked the pad. */
static enum due_reason waive(const struct state *state, uint32_t index,
	struct record_terms *terms, time_ms now, enum due_reason reason)
{
	terms_cut(state, index, terms, now);
	terms->due = terms->added = 0;
	return reason;
}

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
static enum due_reason excuse(const struct state *state, uint32_t index,
	struct record_terms *terms, time_ms now)
{
	const struct reservation *self = reservation_at(state, index);
	bool is_other = half_is_overdue(state, index, now);

	/* A suspended operator can neither cancel nor ask for a clearance. */
	if (!state_party_at(state, self->party)->up &&
		(self->flags & FLAG_AIRBORNE) == 0)
		return waive(state, index, terms, now, DUE_TAKEN_AWAY);
	if (!is_other && !is_overdue(terms, now))
		return DUE_OPEN;
	if (is_other || (time_ms)terms->asked <= self->start + ASK_MS)
		return waive(state, index, terms, now, DUE_NOT_CLEARED);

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

static enum due_reason give_back(const struct state *state, uint32_t index,
	struct record_terms *terms, const struct window *next, time_ms now)
{
	const struct reservation *self = reservation_at(state, index);
	const struct pad *pad = &state->ports[self->port].pads[self->pad];
	time_ms until = paid_until(self, terms, now);

	/* Time that the next window keeps at this port is paid only once. */
	if (next != NULL && next->port == self->port && next->end >= until)
		until = earlier_of(until, next->start);
	if (until <= self->start)
		return waive(state, index, terms, self->start,
			is_claimed(terms) ? DUE_PORT_ALONE : DUE_IN_TIME);

	if (!pad_is_open(pad, self->start, self->end) ||
		(pad_is_unusable(pad, state->time) &&
			pad->unusable_until > self->start))
		return waive(state, index, terms, now, DUE_TAKEN_AWAY);
	enum due_reason reason = excuse(state, index, terms, now);
	if (reason != DUE_OPEN)
		return reason;

	terms_cut(state, index, terms, until);
	return is_claimed(terms) ? DUE_PORT_ALONE : DUE_GIVEN_BACK;
}

enum due_reason terms_leave(const struct state *state, uint32_t index,
	struct record_terms *terms, const struct window *next, time_ms now,
	bool is_own)
{
	const struct reservation *self = reservation_at(state, index);

	return is_own || landing_was_missed(self, now)
		       ? give_back(state, index, terms, next, now)
		       : waive(state, index, terms, now, DUE_TAKEN_AWAY);
}

/* True if the aircraft has moved with this reservation, as its port says. */
static bool was_used(const struct reservation *self, const struct cause *cause)
{
	return cause->kind != OP_TERMINATE &&
	       (reservation_on_pad(self) || cause->kind == OP_DEPARTED);
}

/* Reduce the terms of a reservation that ends to what is due. */
static enum due_reason settle(const struct state *state, uint32_t index,
	struct record_terms *terms, enum reservation_state to,
	const struct cause *cause)
{
	const struct reservation *self = reservation_at(state, index);
	time_ms now = state->time;

	if (self->state == RESERVATION_WAITLISTED)
		return waive(state, index, terms, self->start, DUE_IN_TIME);
	if (to == RESERVATION_EXPIRED && self->state == RESERVATION_HELD)
		return give_back(state, index, terms, NULL,
			earlier_of(now, self->until));
	if (to == RESERVATION_EXPIRED)
		return waive(state, index, terms, now, DUE_EXPIRED);

	if (to == RESERVATION_NO_SHOW && !is_claimed(terms)) {
		enum due_reason reason = excuse(state, index, terms, now);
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
	return terms_leave(state, index, terms, NULL, now,
		is_left || cause_is_by(cause, self->party));
}

void terms_end(struct state *state, uint32_t index, enum reservation_state to,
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
		list_overstay(state, index, &terms, cause);
	terms_store(state, index, &terms);

	/* The other half ends next, and has the same excuse. After a take-off,
	 * it stays. */
	uint32_t half = reservation_half(state, self);
	if (half != TABLE_NONE && to != RESERVATION_RELEASED &&
		is_overdue(&terms, state->time) &&
		(reservation_at(state, half)->flags & FLAG_AIRBORNE) == 0)
		terms_note_hindrance(state, half);
}
