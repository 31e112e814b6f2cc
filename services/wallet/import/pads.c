/* wallet/import/pads.c -- choose the pads of a schedule.
 *
 * `pair` must guess how long an aircraft stays. A schedule has the next
 * take-off, so a landing gets a pad that is free for its whole stop.
 */
#include "plan.h"

#include <string.h>

#include "contract/contract.h"

/* Drawbacks of a pad. Each outweighs all smaller ones together. */
enum {
	COST_NEIGHBOUR =
		1,         /* another aircraft may stand there without a slot */
	COST_OWN_STOP = 2, /* taken, perhaps by the stop that these legs end */
	COST_OCCUPIED = 4,
	COST_TAKEN = 8,
	COST_OTHER_ROW = 16,
};

static bool is_carried(const struct import_plan *self)
{
	return options_flag(&self->import.wallet->options, "carried-away");
}

static time_ms buffers_of(const struct import_leg *leg, size_t i)
{
	return leg->ports[i]->record.before + leg->ports[i]->record.after;
}

static struct sheet *mark_wrong(
	struct import_plan *self, struct import_leg *leg)
{
	leg->is_wrong = true;
	self->import.sheet.row = leg->flight->row;
	return &self->import.sheet;
}

/* ---- neighbours ---- */

static void find_neighbours(struct import_plan *self, struct import_leg *leg)
{
	const struct schedule_half *halves = leg->flight->halves;
	const char *aircraft = leg->flight->aircraft.text;

	import_require(&self->import,
		stops_find(self->import.wallet, &leg->stops, aircraft,
			halves[0].start, halves[1].end, NULL));
	for (size_t i = 0; i < 2; i++)
		leg->held[i] = (struct period){halves[i].start, halves[i].end};
	if (leg->stops.is_busy) {
		sheet_mistake(mark_wrong(self, leg), SCHEDULE_DEPARTURE,
			N_("the aircraft is booked for another flight at that "
			   "time; move or cancel one of them"));
		return;
	}

	for (size_t i = (size_t)(leg - self->legs); i-- > 0;) {
		struct import_leg *last = &self->legs[i];
		struct stop *after = &last->stops.after;

		if (strcmp(last->flight->aircraft.text, aircraft) != 0)
			continue;
		if (!after->exists || after->other.start > halves[0].start) {
			after->exists = false;
			last->next = leg;
			leg->previous = last;
		}
		return;
	}
}

/* Put a take-off on the pad of the landing before it. If only one of them names
 * a pad, the other one gets it. */
static void join_take_off(struct import_plan *self, struct import_leg *leg)
{
	struct schedule_half *half = &leg->flight->halves[0];
	char *port = leg->stops.before.other.port,
	     *pad = leg->stops.before.other.pad;

	if (leg->previous != NULL) {
		port = leg->previous->flight->halves[1].port;
		pad = leg->previous->flight->halves[1].pad;
	} else if (!leg->stops.before.exists) {
		return;
	}

	bool is_at_port = strcmp(port, half->port) == 0;
	if (is_at_port && pad[0] == '\0')
		memcpy(pad, half->pad, sizeof(half->pad));
	if (is_at_port && half->pad[0] == '\0')
		memcpy(half->pad, pad, sizeof(half->pad));
	if (is_at_port && strcmp(pad, half->pad) == 0)
		return;

	sheet_mistake(mark_wrong(self, leg),
		is_at_port ? SCHEDULE_FROM_PAD : SCHEDULE_FROM,
		N_("the aircraft will be at %s%s%s; take off there, add the "
		   "leg between, or give --carried-away"),
		port, pad[0] != '\0' ? " " : "", pad);
	if (leg->previous != NULL)
		leg->previous->next = NULL;
	leg->previous = NULL;
	leg->stops.before.exists = false;
}

static bool meets_booked_take_off(const struct import_leg *leg)
{
	return leg->stops.after.exists &&
	       strcmp(leg->stops.after.other.port,
		       leg->flight->halves[1].port) == 0;
}

static void join_landing(struct import_plan *self, struct import_leg *leg)
{
	struct schedule_half *half = &leg->flight->halves[1];
	const char *pad = leg->stops.after.other.pad;

	if (!meets_booked_take_off(leg))
		return;
	if (half->pad[0] == '\0')
		memcpy(half->pad, pad, sizeof(half->pad));
	if (strcmp(half->pad, pad) != 0)
		sheet_mistake(mark_wrong(self, leg), SCHEDULE_TO_PAD,
			N_("the aircraft's next flight starts on pad %s; land "
			   "there, or give --carried-away"),
			pad);
}

/* Add the stops that turnaround_book will hold. */
static void add_stops(struct import_leg *leg)
{
	const struct perch_reservation *last = &leg->stops.before.other;
	struct period *take_off = &leg->held[0], *landing = &leg->held[1];
	time_ms leaves = leg->next != NULL ? leg->next->flight->halves[0].start
			 : meets_booked_take_off(leg)
				 ? leg->stops.after.other.start
				 : 0;
	time_ms until = leaves - buffers_of(leg, 1);

	if (until > landing->until && until - landing->from <= WINDOW_MS_MAX)
		landing->until = until;
	if (leg->previous == NULL && leg->stops.before.exists &&
		take_off->from - buffers_of(leg, 0) - last->start <=
			WINDOW_MS_MAX)
		take_off->from = earlier_of(take_off->from, last->end);
}

/* ---- conflicts between rows ---- */

static const char *group_of(const struct perch_port *port, const char *pad)
{
	for (size_t i = 0; i < port->pads_count; i++) {
		if (strcmp(port->pads[i].name, pad) == 0)
			return port->pads[i].group;
	}
	return "";
}

/* Return the first other leg that uses this pad's group within `margin` of a
 * leg's half, or NULL. */
static const struct import_leg *find_rival(const struct import_plan *self,
	const struct import_leg *leg, size_t i, const char *pad, time_ms margin)
{
	const struct perch_port *port = &leg->ports[i]->record;
	const char *group = group_of(port, pad);

	for (size_t k = 0; k < 2 * self->count; k++) {
		const struct import_leg *other = &self->legs[k / 2];
		struct period time = other->held[k % 2];

		if (other != leg && !other->is_wrong &&
			other->ports[k % 2] == leg->ports[i] &&
			time.from < leg->held[i].until + margin &&
			leg->held[i].from < time.until + margin &&
			strcmp(group_of(port, other->flight->halves[k % 2].pad),
				group) == 0)
			return other;
	}
	return NULL;
}

static void check_rivals(struct import_plan *self, struct import_leg *leg)
{
	for (size_t i = 0; i < 2 && !leg->is_wrong; i++) {
		const struct schedule_half *half = &leg->flight->halves[i];
		const struct import_leg *rival =
			find_rival(self, leg, i, half->pad, buffers_of(leg, i));

		if (rival != NULL && rival < leg)
			sheet_mistake(mark_wrong(self, leg),
				SCHEDULE_DEPARTURE + i,
				N_("row %zu needs %s %s or its approach at the "
				   "same time, counting stops and the port's "
				   "buffers; change a time or a pad"),
				rival->flight->row, half->port, half->pad);
	}
}

/* ---- the choice ---- */

/* True if another aircraft of the file stands on a pad without holding it:
 * after its last landing, or before its first take-off. */
static bool has_neighbour(const struct import_plan *self,
	const struct import_leg *leg, size_t i, const char *pad)
{
	bool is_first = i == 0 && leg->previous == NULL;
	bool is_last = i == 1 && leg->next == NULL;

	for (size_t k = 0; k < 2 * self->count; k++) {
		const struct import_leg *other = &self->legs[k / 2];
		bool is_earlier = other->held[k % 2].from < leg->held[i].from;
		bool meets =
			is_earlier
				? is_first ||
					  (k % 2 == 1 && other->next == NULL)
				: is_last || (k % 2 == 0 &&
						     other->previous == NULL);

		if (meets && other->ports[k % 2] == leg->ports[i] &&
			strcmp(other->flight->halves[k % 2].pad, pad) == 0 &&
			strcmp(other->flight->aircraft.text,
				leg->flight->aircraft.text) != 0)
			return true;
	}
	return false;
}

/* Set the cost of each pad that the ledger's reservations give it. */
static void ask_costs(struct import *import, unsigned *costs,
	const struct import_leg *leg, size_t i, time_ms until)
{
	const struct perch_port *port = &leg->ports[i]->record;
	const struct perch_reservation *own = &leg->stops.before.other;
	struct perch *client = import->wallet->client;
	time_ms from = leg->held[i].from;
	struct perch_event event;
	uint64_t request;

	enum perch_err err = perch_inquire(client, port->name, NULL, from,
		earlier_of(until, from + WINDOW_MS_MAX), &request);
	import_require(import, import_await(import, err, &request, &event));
	for (size_t k = 0; k < port->pads_count; k++) {
		const char *pad = port->pads[k].name;
		bool is_own = own->end > from &&
			      strcmp(own->port, port->name) == 0 &&
			      strcmp(own->pad, pad) == 0;

		costs[k] = is_own ? COST_OWN_STOP : COST_TAKEN;
		for (size_t n = 0; n < event.inquire->free_count; n++) {
			if (strcmp(event.inquire->free[n], pad) == 0)
				costs[k] = 0;
		}
	}

	err = perch_timetable(
		client, port->name, from - STOP_ASSUMED_MS, &request);
	import_require(import, import_await(import, err, &request, &event));
	for (size_t k = 0; k < port->pads_count; k++) {
		enum pad_use use = stops_pad_use(event.timetable,
			port->pads[k].name, leg->flight->aircraft.text, from);

		if (use != PAD_USE_NONE)
			costs[k] |= use == PAD_USE_PRESENT ? COST_OCCUPIED
							   : COST_NEIGHBOUR;
	}
}

/* Give a half its best pad. If that is not free, a later step reports why. */
static void choose_pad(
	struct import_plan *self, struct import_leg *leg, size_t i)
{
	const struct perch_port *port = &leg->ports[i]->record;
	struct import_leg *next =
		i == 1 && !is_carried(self) ? leg->next : NULL;
	time_ms buffers = buffers_of(leg, i);
	unsigned costs[PERCH_PADS_MAX] = {0};
	size_t best = 0;

	ask_costs(&self->import, costs, leg, i,
		next != NULL ? next->held[0].until : leg->held[i].until);
	for (size_t k = 0; k < port->pads_count; k++) {
		const char *pad = port->pads[k].name;

		if (find_rival(self, leg, i, pad, buffers) != NULL ||
			(next != NULL && find_rival(self, next, 0, pad,
						 buffers) != NULL))
			costs[k] |= COST_OTHER_ROW;
		if (has_neighbour(self, leg, i, pad))
			costs[k] |= COST_NEIGHBOUR;
		if (costs[k] < costs[best])
			best = k;
	}

	memcpy(leg->flight->halves[i].pad, port->pads[best].name,
		PERCH_NAME_MAX + 1);
	if (next != NULL)
		memcpy(next->flight->halves[0].pad, port->pads[best].name,
			PERCH_NAME_MAX + 1);
}

/* Choose for the earliest half without a pad: in that order, intervals need the
 * fewest pads. Return false if all have one. */
static bool choose_next(struct import_plan *self)
{
	time_ms earliest = INT64_MAX;
	size_t found = 0;

	for (size_t k = 0; k < 2 * self->count; k++) {
		const struct schedule_half *half =
			&self->legs[k / 2].flight->halves[k % 2];

		if (half->pad[0] == '\0' && half->start < earliest) {
			earliest = half->start;
			found = k;
		}
	}

	if (earliest != INT64_MAX)
		choose_pad(self, &self->legs[found / 2], found % 2);
	return earliest != INT64_MAX;
}

void plan_pads(struct import_plan *self)
{
	bool holds = !is_carried(self) &&
		     !turnaround_is_version_1(self->import.wallet);

	for (size_t i = 0; i < self->count; i++)
		find_neighbours(self, &self->legs[i]);
	for (size_t i = 0; i < self->count && !is_carried(self); i++) {
		join_take_off(self, &self->legs[i]);
		join_landing(self, &self->legs[i]);
	}
	for (size_t i = 0; i < self->count && holds; i++)
		add_stops(&self->legs[i]);

	while (choose_next(self))
		continue;
	for (size_t i = 0; i < self->count; i++)
		check_rivals(self, &self->legs[i]);
}
