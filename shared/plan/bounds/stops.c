/* plan/bounds/stops.c -- which windows may get another length, and how much.
 *
 * plan/stop.h has the turnaround rule that an honest planner follows.
 */
#include "plan/bounds/internal.h"

/* ---- an aircraft's next window ---- */

/* Return `window` if it follows `origin` sooner than `next`, and else `next`.
 */
static const struct plan_window *sooner_of(const struct plan_window *origin,
	const struct plan_window *next, const struct plan_window *window)
{
	bool is_sooner = window->start > origin->start &&
			 (next == NULL || window->start < next->start) &&
			 origin->aircraft[0] != '\0' &&
			 is_same(window->aircraft, origin->aircraft);

	return is_sooner ? window : next;
}

/* Return the aircraft's next window after the plan, or NULL. */
static const struct plan_window *next_of(
	const struct bounds *self, const struct plan_window *origin)
{
	const struct plan_window *next = NULL;

	EACH (leg, self->legs, self->leg_count) {
		if (leg->has_slot)
			next = sooner_of(origin, next, &leg->last);
	}
	EACH_STEP (step, self) {
		if (step->kind == PERCH_OP_RESERVE)
			next = sooner_of(origin, next, &step->window);
	}
	return next;
}

/* Return the start of the aircraft's next window before the plan, or 0. */
static time_ms next_old_start(
	const struct bounds *self, const struct bounds_leg *from)
{
	const struct plan_window *next = NULL;

	EACH (leg, self->legs, self->leg_count) {
		if (leg->had_slot)
			next = sooner_of(from->old, next, leg->old);
	}
	return next != NULL ? next->start : 0;
}

bool bounds_is_held(
	const struct bounds *self, const struct plan_window *landing)
{
	const struct plan_window *next = next_of(self, landing);

	return next != NULL && next->movement != PERCH_ARRIVAL &&
	       is_same(next->port, landing->port) &&
	       is_same(next->pad, landing->pad) && landing->end <= next->start;
}

/* ---- the stops of a request ---- */

/* Lower *next to `start`, if the aircraft is that of the landing, and has not
 * landed later. An aircraft on the pad can be late for its take-off. */
static void add_change(time_ms *next, const struct bounds_leg *landing,
	const char *aircraft, time_ms start)
{
	if (start < *next &&
		(start > landing->old->start || is_on_pad(landing->row)) &&
		is_same(aircraft, landing->old->aircraft))
		*next = start;
}

/* Return the first time after a landing at which the request may add, move or
 * remove a window of its aircraft; or NEVER. */
static time_ms next_change(
	const struct bounds *self, const struct bounds_leg *landing)
{
	time_ms next = NEVER;

	EACH (leg, self->legs, self->leg_count) {
		if (!leg->trip->is_own)
			continue;
		add_change(&next, landing, leg->old->aircraft, leg->old->start);
		add_change(&next, landing, leg->last.aircraft, leg->last.start);
	}
	EACH_STEP (step, self) {
		if (step->kind == PERCH_OP_RESERVE)
			add_change(&next, landing, step->window.aircraft,
				step->window.start);
	}
	for (size_t i = 0; i < self->wish_count; i++)
		add_change(&next, landing, self->wishes[i].aircraft,
			self->wishes[i].halves[0].start);
	return next;
}

/* The stops are the request's own landings, and the landing before each place
 * in an aircraft's day that gains or loses a flight. */
bool bounds_is_stop(const struct bounds *self, const struct bounds_leg *landing)
{
	const struct plan_window *old = landing->old;
	bool is_there = is_on_pad(landing->row);

	if (old->movement != PERCH_ARRIVAL && !is_there)
		return false;
	if (landing->trip->is_own)
		return true;

	time_ms change = next_change(self, landing);
	if (change == NEVER || !landing->had_slot || old->aircraft[0] == '\0')
		return false;
	EACH (leg, self->legs, self->leg_count) {
		unsigned movement = leg->old->movement;

		if (leg->old->start > old->start && leg->old->start < change &&
			leg->had_slot && !leg->trip->is_own &&
			is_same(leg->old->aircraft, old->aircraft) &&
			(movement == PERCH_DEPARTURE ||
				(movement == PERCH_ARRIVAL && !is_there)))
			return false;
	}
	return true;
}

/* ---- lengths ---- */

/* A landing gives way to its aircraft's next window. Until its flight begins,
 * it can also give its turnaround back. */
static time_ms earliest_end(
	const struct bounds *self, const struct bounds_leg *leg)
{
	const struct bounds_port *port = leg->port;
	const struct plan_window *next = next_of(self, &leg->last);

	if (port->duration == 0)
		return NEVER;

	time_ms end =
		next != NULL ? next->start - port->before - port->after : NEVER;
	if (leg->row->is_airborne || !is_unused(leg->row))
		return end;
	return earlier_of(
		end, leg->last.start + earlier_of(port->duration,
					       length_of(first_of(leg->trip))));
}

/* Return the least length that an import's rows give to a window. */
static time_ms imported_length(
	const struct bounds *self, const struct bounds_leg *leg)
{
	time_ms least = NEVER;

	for (size_t i = 0; i < self->wish_count; i++) {
		const struct bounds_wish *wish = &self->wishes[i];

		EACH (half, wish->halves, wish->count) {
			time_ms length = half->length_ms != 0
						 ? half->length_ms
						 : leg->port->duration;

			if (half->start == leg->last.start && length != 0 &&
				is_same(half->port, leg->last.port) &&
				is_same(wish->aircraft, leg->last.aircraft))
				least = earlier_of(least, length);
		}
	}
	return least;
}

static bool is_asked_length(
	const struct bounds *self, const struct bounds_leg *leg, time_ms length)
{
	const struct plan_request *request = self->request;

	if (!leg->trip->is_own)
		return false;
	if (request->action == PLAN_IMPORT)
		return length > length_of(leg->old) ||
		       length >= imported_length(self, leg);
	return request->action == PLAN_AMEND && request->length_ms != 0 &&
	       length == request->length_ms;
}

/* A longer landing must end up as a turnaround. Between two transactions, it
 * can also last until the take-off's old start. A cancellation buys no time. */
static bool may_grow(const struct bounds *self, const struct bounds_step *step)
{
	const struct bounds_leg *leg = step->leg;
	const struct plan_window *next = next_of(self, &leg->last);

	return self->request->action != PLAN_CANCEL &&
	       (step->window.end <= next_old_start(self, leg) ||
		       (next != NULL && step->window.end <= next->start)) &&
	       (length_of(&leg->last) <= length_of(leg->old) ||
		       bounds_is_held(self, &leg->last));
}

static enum bounds_verdict check_length(
	const struct bounds *self, const struct bounds_step *step)
{
	const struct bounds_leg *leg = step->leg;
	time_ms start = step->kind == PERCH_OP_AMEND ? step->window.start
						     : leg->last.start;
	time_ms length = step->window.end - start;

	if (length == length_of(leg->old) || is_asked_length(self, leg, length))
		return BOUNDS_KEPT;
	if (!bounds_is_stop(self, leg))
		return BOUNDS_LENGTH;
	if (length > length_of(leg->old))
		return may_grow(self, step) ? BOUNDS_KEPT : BOUNDS_LENGTH;
	return step->window.end >= earliest_end(self, leg) ? BOUNDS_KEPT
							   : BOUNDS_CUT;
}

enum bounds_verdict bounds_check_lengths(const struct bounds *self)
{
	enum bounds_verdict verdict = BOUNDS_KEPT;

	EACH_STEP (step, self) {
		if (verdict == BOUNDS_KEPT && is_resize(step))
			verdict = check_length(self, step);
	}
	return verdict;
}
