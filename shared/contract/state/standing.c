/* contract/state/standing.c -- see standing.h. */
#include "contract/state/standing.h"

#include "contract/contract.h"
#include "contract/state/mark.h"
#include "contract/state/name.h"
#include "contract/state/restriction.h"
#include "contract/state/timetable.h"

static struct pad *pad_at(struct state *state, const struct window *where)
{
	return &state->ports[where->port].pads[where->pad];
}

static void store(struct state *state, const struct window *where,
	const struct pad_standing *standing)
{
	struct pad *pad = pad_at(state, where);

	arena_touch(state->arena, &pad->standing, sizeof(pad->standing));
	pad->standing = *standing;
	mark_port(state, where->port);
}

void standing_set(struct state *state, const struct window *where,
	struct view aircraft, time_ms time, bool by_person)
{
	struct pad_standing standing = {true, by_person,
		.is_recalled = pad_at(state, where)->standing.is_recalled,
		.time = by_person || time > state->time ? state->time : time};

	if (pad_at(state, where)->standing.by_person && !by_person)
		return;
	name_set(&standing.aircraft, aircraft);
	store(state, where, &standing);
}

void standing_end(struct state *state, const struct window *where)
{
	if (pad_at(state, where)->standing.is_set)
		store(state, where, &(struct pad_standing){0});
}

bool standing_could_be(const struct pad *pad, struct view aircraft)
{
	struct view own = name_view(&pad->standing.aircraft);

	if (aircraft.size == 0 && !pad->standing.by_person)
		return pad->standing.is_set;
	return pad->standing.is_set &&
	       (own.size == 0 || view_equal(own, aircraft));
}

bool standing_is_newer(
	const struct state *state, const struct pad *pad, time_ms time)
{
	return time != 0 && time < pad->standing.time - MEASURED_MS_MAX &&
	       pad->standing.time <= state->time &&
	       state->time < pad->standing.time + TX_VALID_MS_MAX;
}

time_ms standing_until(const struct state *state, uint32_t port, uint8_t pad)
{
	const struct pad_standing *seen =
		&state->ports[port].pads[pad].standing;
	struct view aircraft = name_view(&seen->aircraft);
	const struct reservation *one;
	time_ms end = STANDING_FOR_EVER;

	if (!seen->by_person || aircraft.size == 0)
		return seen->by_person ? end : STANDING_NONE;

	for (uint32_t at = aircraft_first(state, aircraft); at != TABLE_NONE;
		at = one->aircraft_next) {
		one = reservation_at(state, at);
		if (one->port != port || one->pad != pad)
			continue;
		if (reservation_on_pad(one))
			return STANDING_NONE;
		if ((one->state == RESERVATION_CONFIRMED ||
			    one->state == RESERVATION_CLEARED) &&
			one->movement != MOVEMENT_ARRIVAL && one->start < end)
			end = one->start;
	}
	return end;
}

bool standing_outlasts(
	const struct state *state, uint32_t port, uint8_t pad, time_ms time)
{
	return time <= standing_until(state, port, pad);
}

void standing_note_empty(
	struct state *state, const struct window *where, time_ms time)
{
	time_ms *seen = &pad_at(state, where)->seen_empty;

	/* After `set_time`, the last report may lie in the future. */
	if (time <= *seen && *seen <= state->time)
		return;
	arena_touch(state->arena, seen, sizeof(*seen));
	*seen = time < state->time ? time : state->time;
	mark_port(state, where->port);
}

const struct pad_recalled *standing_bill(
	const struct state *state, const struct window *where)
{
	const struct port *port = &state->ports[where->port];

	return port->pads[where->pad].standing.is_recalled
		       ? &port->restrictions[where->pad].recalled
		       : NULL;
}

struct pad_recalled *standing_edit_bill(
	struct state *state, const struct window *where, bool is_open)
{
	struct pad *pad = restrictions_edit(state, where->port, where->pad);

	pad->standing.is_recalled = is_open;
	return &state->ports[where->port].restrictions[where->pad].recalled;
}

/* ---- records ---- */

static struct record_recalled record_of_bill(const struct pad_recalled *bill)
{
	return (struct record_recalled){
		.reservation = bill->reservation,
		.height = bill->height,
		.window = bill->window,
		.party = bill->party,
		.aircraft = name_view(&bill->aircraft),
		.start = (uint64_t)bill->start,
		.end = (uint64_t)bill->end,
		.currency = name_view(&bill->currency),
		.hourly = bill->hourly,
		.length = (uint64_t)bill->length,
		.until = (uint64_t)bill->until,
	};
}

static void fill_bill(
	struct pad_recalled *bill, const struct record_recalled *record)
{
	*bill = (struct pad_recalled){
		.reservation = record->reservation,
		.height = record->height,
		.window = record->window,
		.party = (uint32_t)record->party,
		.start = (time_ms)record->start,
		.end = (time_ms)record->end,
		.hourly = record->hourly,
		.length = (time_ms)record->length,
		.until = (time_ms)record->until,
	};
	name_set(&bill->aircraft, record->aircraft);
	name_set(&bill->currency, record->currency);
}

void standing_record(
	const struct port *port, uint8_t index, struct record_pad *out)
{
	const struct pad *pad = &port->pads[index];

	out->standing_count = pad->standing.is_set;
	out->standing[0] = (struct record_standing){
		.aircraft = name_view(&pad->standing.aircraft),
		.time = (uint64_t)pad->standing.time,
		.by_person = pad->standing.by_person,
		.recalled_count = pad->standing.is_recalled,
	};
	if (pad->standing.is_recalled)
		out->standing->recalled[0] =
			record_of_bill(&port->restrictions[index].recalled);
	out->seen_empty = (uint64_t)pad->seen_empty;
}

void standing_fill(
	struct port *port, uint8_t index, const struct record_pad *record)
{
	struct pad *pad = &port->pads[index];
	const struct record_standing *in = record->standing;

	pad->seen_empty = (time_ms)record->seen_empty;
	if (record->standing_count == 0)
		return;
	pad->standing = (struct pad_standing){true, in->by_person != 0,
		in->recalled_count > 0, .time = (time_ms)in->time};
	name_set(&pad->standing.aircraft, in->aircraft);
	if (in->recalled_count > 0)
		fill_bill(&port->restrictions[index].recalled, in->recalled);
}
