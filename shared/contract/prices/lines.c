/* contract/prices/lines.c -- see lines.h. */
#include "contract/prices/lines.h"

#include <string.h>

#include "contract/prices/rate.h"
#include "contract/state/party.h"
#include "contract/state/standing.h"
#include "contract/state/timetable.h"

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
		.agreed = (time_ms)terms->rate[0].agreed,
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

/* A settled window has paid for its pad up to `until`, so the bill of a
 * recalled landing of the same aircraft must not count that time. */
static void spare_recalled(struct state *state, const struct reservation *self,
	const struct window *window, time_ms until)
{
	const struct pad_recalled *bill = standing_bill(state, window);

	if (bill != NULL && bill->party == self->party &&
		view_equal(reservation_aircraft(state, self),
			name_view(&bill->aircraft)) &&
		window->start <= state->time && bill->until < until)
		standing_edit_bill(state, window, true)->until = until;
}

void terms_list(struct state *state, uint32_t index,
	const struct record_terms *terms, const struct window *window,
	enum due_reason reason, enum reservation_state to,
	const struct cause *cause)
{
	terms_list_as(state, index, terms, window,
		(struct settlement){reason, DUE_FINAL}, to, cause);
}

void terms_list_as(struct state *state, uint32_t index,
	const struct record_terms *terms, const struct window *window,
	struct settlement settlement, enum reservation_state to,
	const struct cause *cause)
{
	enum due_reason reason = settlement.reason;

	if (terms->rate_count == 0)
		return;

	if (reason != DUE_OPEN && terms->due + terms->added > 0)
		spare_recalled(state, reservation_at(state, index), window,
			(time_ms)terms->until);

	struct due line = first_line(state, index, terms, window, to, cause);
	line.reason = reason;
	line.waiver = settlement.waiver;
	if (due_is_disputed(reason)) {
		line.from = earlier_of((time_ms)terms->asked, state->time);
		line.until = state->time;
	}
	add_line(state, cause->transitions, &line);
	if (!terms->extended)
		return;

	line.kind = DUE_EXTENSION;
	if (!due_is_disputed(reason)) {
		line.from = (time_ms)terms->booked;
		line.until = (time_ms)terms->until;
	}
	line.amount = terms->added;
	line.limit = terms->added_limit;
	add_line(state, cause->transitions, &line);
}

void terms_list_overstay(struct state *state, uint32_t index,
	const struct record_terms *terms, struct period time,
	enum due_reason reason, enum reservation_state to,
	const struct cause *cause)
{
	const struct record_rate *rate = terms->rate;
	struct window window = window_of(reservation_at(state, index));
	struct due line = first_line(state, index, terms, &window, to, cause);

	line.from = time.from;
	line.until = earlier_of(time.from + OVERSTAY_MS_MAX, time.until);
	if (line.until <= line.from)
		return;

	uint64_t length = (uint64_t)(line.until - line.from);
	line.kind = DUE_OVERSTAY;
	line.reason = reason;
	line.limit = rate_for_time(rate->hourly_max, length);
	line.amount = amount_min(line.limit,
		rate_cost(state, index, window.port, rate,
			terms->carried + terms->until - (uint64_t)window.start,
			length));
	add_line(state, cause->transitions, &line);
}

void terms_list_recalled(struct state *state, const struct window *where,
	const struct pad_recalled *bill, enum due_reason reason,
	const struct cause *cause)
{
	const struct port *port = &state->ports[where->port];
	time_ms until = earlier_of(bill->until, state->time);
	uint64_t amount = rate_for_time(bill->hourly, (uint64_t)bill->length);
	struct due line = {
		.reservation = bill->reservation,
		.height = bill->height,
		.window = bill->window,
		.kind = DUE_RECALLED,
		.reason = reason,
		.start = bill->start,
		.end = bill->end,
		.from = until - bill->length,
		.until = until,
		.amount = amount,
		.limit = amount,
		.party = bill->party,
		.operator_key = state_party_at(state, bill->party)->key,
		.state = RESERVATION_CONTINGENT,
		.cause = cause->kind,
		.tx_index = cause->tx_index,
	};

	copy_text(line.port, name_view(&port->name));
	copy_text(line.pad, name_view(&port->pads[where->pad].name));
	copy_text(line.aircraft, name_view(&bill->aircraft));
	copy_text(line.currency, name_view(&bill->currency));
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

enum due_reason terms_waive(const struct state *state, uint32_t index,
	struct record_terms *terms, time_ms now, enum due_reason reason)
{
	terms_cut(state, index, terms, now);
	terms->due = terms->added = 0;
	return reason;
}
