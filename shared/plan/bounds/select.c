/* plan/bounds/select.c -- the flights that a request may change or book.
 *
 * The planner has histories that the rows lack, so these sets can be wider than
 * its own selection (plan/select.c). They are never narrower.
 */
#include "plan/bounds/internal.h"

#include "plan/grow.h"
#include "plan/stop.h"

enum {
	REPEAT_DAYS_MAX = 400, /* from a flight to its last copy */
	/* Further copies are left out, which only makes the check stricter. */
	WISHES_MAX = 32 * PLAN_FLIGHTS_MAX,
};

#define EACH_TRIP(trip, self) EACH (trip, (self)->trips, (self)->trip_count)

/* ---- flights by id ---- */

struct bounds_leg *bounds_find_leg(
	const struct bounds *self, const struct perch_id *id)
{
	for (size_t low = 0, high = self->input->row_count; low < high;) {
		size_t middle = low + (high - low) / 2;
		struct bounds_leg *leg = self->by_id[middle];
		int order = memcmp(id, &leg->old->id, sizeof(*id));

		if (order == 0)
			return leg;
		if (order < 0)
			high = middle;
		else
			low = middle + 1;
	}
	return NULL;
}

struct bounds_trip *bounds_find_trip(
	const struct bounds *self, const struct perch_id *id)
{
	const struct bounds_leg *named = bounds_find_leg(self, id);

	if (named != NULL)
		return named->trip;
	EACH (leg, self->legs, self->leg_count) {
		if (leg->row->has_pair && is_same_id(&leg->row->pair, id))
			return leg->trip;
	}
	return NULL;
}

/* ---- a port's clock ---- */

static time_ms offset_at(const struct bounds_port *port, time_ms at)
{
	return local_offset_minutes(&port->clock, at) * LOCAL_MINUTE_MS;
}

/* Return the local date, in days since 1970. */
static int64_t date_at(const struct bounds_port *port, time_ms at)
{
	return (at + offset_at(port, at)) / LOCAL_DAY_MS;
}

static int64_t second_of_day(const struct bounds_port *port, time_ms at)
{
	return (at + offset_at(port, at)) % LOCAL_DAY_MS / 1000;
}

/* Return the first moment with the same local time, some days later. If the
 * clock skips that time, return a moment after the gap. */
static time_ms days_later(
	const struct bounds_port *port, time_ms at, int64_t days)
{
	time_ms shown = at + offset_at(port, at) + days * LOCAL_DAY_MS;
	time_ms before = shown - offset_at(port, shown - LOCAL_DAY_MS),
		after = shown - offset_at(port, shown + LOCAL_DAY_MS);

	return before + offset_at(port, before) != shown &&
			       after + offset_at(port, after) == shown
		       ? after
		       : before;
}

/* ---- likeness of flights ---- */

/* A row has only its last setback, and its history may begin late. */
bool bounds_may_be_diverted(const struct bounds_trip *trip)
{
	const struct bounds_row *landing = last_of(trip)->row;

	return landing->is_airborne || !is_unused(landing) ||
	       (landing->version > 1 &&
		       (landing->has_setback || !landing->has_history));
}

bool bounds_is_same_line(
	const struct bounds_trip *a, const struct bounds_trip *b)
{
	bool is_same_route =
		a->count == b->count &&
		is_same(last_of(a)->old->port, last_of(b)->old->port);

	return is_same(first_of(a)->aircraft, first_of(b)->aircraft) &&
	       is_same(first_of(a)->port, first_of(b)->port) &&
	       (is_same_route || bounds_may_be_diverted(a) ||
		       bounds_may_be_diverted(b));
}

int64_t bounds_days_between(
	const struct bounds_trip *model, const struct bounds_trip *copy)
{
	time_ms gap = first_of(copy)->start - first_of(model)->start +
		      LOCAL_DAY_MS / 2;

	return gap / LOCAL_DAY_MS - (gap % LOCAL_DAY_MS < 0);
}

bool bounds_resembles(const struct bounds_trip *booked, const char *aircraft,
	const char *port, time_ms start)
{
	const struct plan_window *first = first_of(booked);

	if (first->start > start + LOCAL_DAY_MS ||
		first->start < start - LOCAL_DAY_MS)
		return false;
	return is_same(first->aircraft, aircraft) + is_same(first->port, port) +
		       (first->start == start) >=
	       2;
}

/* ---- the selection ---- */

/* True if no night separates the flight at `position` in by_start from `first`,
 * or from an earlier flight of its aircraft's day. */
static bool continues_day(const struct bounds *self, size_t position,
	const struct bounds_leg *first)
{
	const struct plan_window *next = first_of(self->by_start[position]);
	const struct local_time *clock = &first->port->clock;
	time_ms from = first->old->start;

	while (position-- > 0) {
		const struct bounds_trip *trip = self->by_start[position];

		if (first_of(trip)->start < from)
			break;
		if (trip->is_in_day &&
			is_same(first_of(trip)->aircraft, next->aircraft) &&
			!stop_is_night(
				clock, last_of(trip)->old->start, next->start))
			return true;
	}
	return !stop_is_night(clock, from, next->start);
}

/* Select the flights from `first` until the end of an aircraft's working day.
 * `aircraft`: NULL for all. */
static void select_rest_of_day(struct bounds *self,
	const struct bounds_leg *first, const char *aircraft)
{
	const struct bounds_port *port = first->port;
	time_ms from = first->old->start;
	/* The planner can know a landing's take-off that the rows lack. */
	time_ms lead =
		first->old->movement == PERCH_ARRIVAL ? LOCAL_DAY_MS / 4 : 0;

	for (size_t i = 0; i < self->trip_count; i++) {
		struct bounds_trip *trip = self->by_start[i];
		time_ms start = first_of(trip)->start;

		if (start > from + LOCAL_DAY_MS)
			break;
		trip->is_in_day =
			start >= from - lead &&
			(aircraft == NULL ||
				is_same(first_of(trip)->aircraft, aircraft)) &&
			(date_at(port, start) <= date_at(port, from) ||
				continues_day(self, i, first));
		trip->is_model |= trip->is_in_day;
	}
}

/* Return when a flight is over, without its turnaround. */
static time_ms end_of(const struct bounds_trip *trip)
{
	return last_of(trip)->old->start + length_of(first_of(trip));
}

/* Select the flights that a swap takes from the other aircraft. */
static void select_other_side(
	struct bounds *self, const struct bounds_trip *named)
{
	const struct plan_request *request = self->request;

	EACH_TRIP (trip, self)
		trip->is_model |=
			is_same(first_of(trip)->aircraft, request->aircraft) &&
			first_of(trip)->start < end_of(named) &&
			first_of(named)->start < end_of(trip);
	if (request->scope == PLAN_DAY)
		select_rest_of_day(self, named->legs[0], request->aircraft);
}

/* Select a flight's possible copies on later days. A delayed flight belongs to
 * the series of its first time, which only the planner has. */
static void select_series(struct bounds *self, const struct bounds_trip *model)
{
	const struct bounds_leg *first = model->legs[0];
	int64_t second = second_of_day(first->port, first->old->start);

	EACH_TRIP (trip, self) {
		if (bounds_days_between(model, trip) > 0 &&
			bounds_is_same_line(trip, model))
			trip->is_selected |=
				first->row->version > 1 ||
				trip->legs[0]->row->version > 1 ||
				second_of_day(first->port,
					first_of(trip)->start) == second;
	}
}

static void select_trips(struct bounds *self)
{
	const struct plan_request *request = self->request;

	for (size_t i = 0; i < request->selected_count; i++) {
		const struct plan_selected *selected = &request->selected[i];
		struct bounds_trip *named =
			bounds_find_trip(self, &selected->id);

		if (named == NULL)
			continue;
		named->is_model = true;
		if (request->scope != PLAN_FLIGHT)
			select_rest_of_day(self, named->legs[0],
				request->scope == PLAN_DAY
					? first_of(named)->aircraft
					: NULL);
		if (i == 0 && request->action == PLAN_REASSIGN &&
			request->swaps && selected->aircraft[0] == '\0')
			select_other_side(self, named);
	}

	EACH_TRIP (trip, self) {
		trip->is_selected |= trip->is_model;
		if (trip->is_model && request->is_series &&
			request->action != PLAN_REPEAT)
			select_series(self, trip);
	}
}

bool bounds_selects(const struct bounds *self, size_t row)
{
	CHECK(row < self->input->row_count);
	return self->legs[row].trip->is_selected;
}

/* ---- wishes ---- */

static void add_wish(struct bounds *self, struct bounds_wish wish)
{
	if (self->wish_count < WISHES_MAX)
		*APPEND(self->wishes, self->wish_count) = wish;
}

static void add_asked(struct bounds *self, const struct plan_wish *asked)
{
	struct bounds_wish wish = {asked->aircraft, asked->alternate_port,
		asked->alternate_pad,
		.count = asked->halves[1].port[0] != '\0' ? 2 : 1,
		.tier = asked->tier};

	for (size_t i = 0; i < wish.count; i++) {
		const struct plan_slot *slot = &asked->halves[i];

		wish.halves[i] = (struct wish_half){slot->port,
			asked->prefers_pads ? "" : slot->pad, slot->start,
			slot->length_ms};
	}
	add_wish(self, wish);
}

static void add_copy(
	struct bounds *self, const struct bounds_trip *model, time_ms shift)
{
	struct bounds_wish wish = {first_of(model)->aircraft,
		last_of(model)->row->alternate_port, "", .count = model->count,
		.is_diverted = bounds_may_be_diverted(model)};

	for (size_t i = 0; i < model->count; i++) {
		const struct bounds_row *row = model->legs[i]->row;

		wish.halves[i] = (struct wish_half){
			row->window.port, "", row->window.start + shift};
		wish.is_vague |= row->was_moved || !is_unused(row);
	}
	add_wish(self, wish);
}

/* The first selected flight decides the dates of all copies. */
static void add_repeats(struct bounds *self)
{
	const struct plan_request *request = self->request;
	const struct bounds_leg *first = NULL;

	for (size_t i = 0; i < self->trip_count && first == NULL; i++) {
		if (self->by_start[i]->is_selected)
			first = self->by_start[i]->legs[0];
	}

	for (int64_t days = 1; first != NULL && days < REPEAT_DAYS_MAX;
		days++) {
		int64_t date = date_at(first->port, first->old->start) + days;
		int64_t weekday = (date + 3) % 7; /* 1970 began on a Thursday */

		if (date * LOCAL_DAY_MS > request->last_date)
			break;
		if ((request->weekdays & 1u << weekday) == 0)
			continue;
		EACH_TRIP (model, self) {
			time_ms start = first_of(model)->start;

			if (model->is_selected)
				add_copy(self, model,
					days_later(model->legs[0]->port, start,
						days) -
						start);
		}
	}
}

static void add_ended(struct bounds *self)
{
	EACH_TRIP (trip, self) {
		if (trip->is_selected && !is_live(trip->legs[0]->row) &&
			!is_live(last_of(trip)->row))
			add_copy(self, trip, 0);
	}
}

/* An import may correct the booked flights that resemble its rows. */
static void own_similar(struct bounds *self)
{
	EACH_TRIP (trip, self) {
		for (size_t i = 0; i < self->wish_count && !trip->is_own; i++) {
			const struct bounds_wish *wish = &self->wishes[i];

			trip->is_own = bounds_resembles(trip, wish->aircraft,
				wish->halves[0].port, wish->halves[0].start);
		}
	}
}

void bounds_select(struct bounds *self)
{
	const struct plan_request *request = self->request;

	switch (request->action) {
	case PLAN_BOOK:
	case PLAN_IMPORT:
		for (size_t i = 0; i < request->flight_count; i++)
			add_asked(self, &request->flights[i]);
		if (request->action == PLAN_IMPORT &&
			request->changes == PLAN_APPLY)
			own_similar(self);
		break;
	case PLAN_REPEAT:
		select_trips(self);
		add_repeats(self);
		break;
	case PLAN_REBOOK:
		select_trips(self);
		add_ended(self);
		break;
	case PLAN_DELAY:
	case PLAN_AMEND:
	case PLAN_CANCEL:
	case PLAN_REASSIGN:
		select_trips(self);
		EACH_TRIP (trip, self)
			trip->is_own = trip->is_selected;
		break;
	}
}
