/* plan/bounds/rules.c -- the verdict, and the rules about a single step: its
 * flight, aircraft, time and pad. */
#include "plan/bounds/internal.h"

const char *bounds_word(enum bounds_verdict verdict)
{
#define X(name, word, text) word,
	static const char *const words[] = {BOUNDS_VERDICTS(X)};
#undef X
	return words[verdict];
}

const char *bounds_text(enum bounds_verdict verdict)
{
#define X(name, word, text) text,
	static const char *const texts[] = {BOUNDS_VERDICTS(X)};
#undef X
	return texts[verdict];
}

/* ---- flights ---- */

static bool changes_pad(const struct bounds_step *step)
{
	return step->kind == PERCH_OP_AMEND &&
	       !is_same(step->window.pad, step->leg->old->pad);
}

/* Of other flights, a plan changes only the stops, and the pads that
 * has_asked_pad permits. */
static bool has_asked_flight(
	const struct bounds *self, const struct bounds_step *step)
{
	const struct bounds_leg *leg = step->leg;

	return leg->trip->is_own ||
	       (is_resize(step) &&
		       (changes_pad(step) || bounds_is_stop(self, leg)));
}

/* ---- aircraft ---- */

/* Return the aircraft that a swap gives a flight to, or NULL. */
static const char *taker_of(
	const struct bounds *self, const struct bounds_leg *leg)
{
	const struct plan_request *request = self->request;

	/* The rest of an interrupted swap lists each flight's aircraft. */
	if (request->selected[0].aircraft[0] != '\0') {
		EACH (one, request->selected, request->selected_count) {
			if (bounds_find_trip(self, &one->id) == leg->trip)
				return one->aircraft;
		}
		return NULL;
	}
	if (!is_same(leg->old->aircraft, request->aircraft))
		return request->aircraft;

	const struct bounds_trip *named =
		bounds_find_trip(self, &request->selected[0].id);
	return named != NULL ? first_of(named)->aircraft : NULL;
}

/* Each flight ends with the requested aircraft. In a swap, the flights that go
 * to the named aircraft can first pass through the stand-in. */
static bool has_asked_aircraft(
	const struct bounds *self, const struct bounds_step *step)
{
	const struct plan_request *request = self->request;
	const char *given = step->window.aircraft,
		   *last = step->leg->last.aircraft;

	if (step->kind != PERCH_OP_REASSIGN)
		return true;
	if (request->action == PLAN_IMPORT)
		return is_same(given, last);
	if (!request->swaps)
		return is_same(given, request->aircraft);

	const char *taker = taker_of(self, step->leg);
	return taker != NULL && is_same(last, taker) &&
	       (is_same(given, taker) ||
		       (is_same(taker, request->aircraft) &&
			       request->stand_in[0] != '\0' &&
			       is_same(given, request->stand_in)));
}

static bool is_last_reassign_of_tx(
	const struct bounds *self, const struct bounds_step *step)
{
	const struct bounds_step *end = self->steps + self->step_count;

	for (auto later = step + 1; later < end && later->tx == step->tx;
		later++) {
		if (later->kind == PERCH_OP_REASSIGN && later->leg == step->leg)
			return false;
	}
	return true;
}

bool bounds_rests_with_stand_in(const struct bounds *self)
{
	const struct plan_request *request = self->request;

	if (!request->swaps || request->stand_in[0] == '\0')
		return false;
	EACH_STEP (step, self) {
		if (step->kind == PERCH_OP_REASSIGN &&
			is_same(step->window.aircraft, request->stand_in) &&
			is_last_reassign_of_tx(self, step))
			return true;
	}
	return false;
}

/* True if a swap fits into one transaction. Like the planner, count each flight
 * that may pass through the stand-in twice. */
static bool is_short_swap(const struct bounds *self)
{
	size_t count = 0;

	EACH (trip, self->trips, self->trip_count) {
		if (trip->is_reassigned)
			count += is_same(trip->legs[0]->last.aircraft,
					 self->request->aircraft)
					 ? 2
					 : 1;
	}
	EACH (leg, self->legs, self->leg_count)
		count += leg->is_resized;
	return count <= PERCH_OPS_MAX;
}

/* ---- times ---- */

static bool is_moved(const struct bounds_step *step)
{
	return step->kind == PERCH_OP_AMEND &&
	       step->window.start != step->leg->old->start;
}

/* True if the request moves reservations without their other halves. */
static bool moves_alone(const struct plan_request *request)
{
	return request->action == PLAN_AMEND || request->selected[0].start != 0;
}

static bool is_listed(
	const struct plan_request *request, const struct bounds_leg *leg)
{
	EACH (one, request->selected, request->selected_count) {
		if (is_same_id(&one->id, &leg->old->id) &&
			(one->start == 0 || one->start == leg->old->start))
			return true;
	}
	return false;
}

static bool has_asked_start(
	const struct bounds *self, const struct bounds_step *step)
{
	const struct plan_request *request = self->request;
	const struct bounds_leg *leg = step->leg;

	if (!is_moved(step))
		return true;
	if (!leg->trip->is_own)
		return false;
	if (request->action == PLAN_IMPORT)
		return step->window.start == leg->last.start;
	return (request->action == PLAN_DELAY ||
		       request->action == PLAN_AMEND) &&
	       step->window.start == leg->old->start + request->by_ms &&
	       (!moves_alone(request) || is_listed(request, leg));
}

/* A delay moves both halves. A half that the rows lack has not moved, but only
 * a flight in the air can do without it. */
static bool moves_both_halves(
	const struct bounds *self, const struct bounds_step *step)
{
	const struct bounds_trip *trip = step->leg->trip;
	const struct bounds_row *row = step->leg->row;

	if (!is_moved(step) || self->request->action != PLAN_DELAY ||
		moves_alone(self->request))
		return true;
	EACH (leg, trip->legs, trip->count) {
		if ((*leg)->has_slot &&
			(*leg)->last.start == (*leg)->old->start)
			return false;
	}
	return trip->count == 2 || !row->has_pair || row->is_airborne;
}

/* ---- pads ---- */

static bool is_port_of_request(const struct bounds *self, const char *port)
{
	EACH (leg, self->legs, self->leg_count) {
		if (leg->trip->is_own && is_same(leg->old->port, port))
			return true;
	}
	for (size_t i = 0; i < self->wish_count; i++) {
		EACH (half, self->wishes[i].halves, self->wishes[i].count) {
			if (is_same(half->port, port))
				return true;
		}
	}
	EACH_STEP (step, self) {
		if (step->kind == PERCH_OP_RESERVE &&
			is_same(step->window.port, port))
			return true;
	}
	return false;
}

/* True if a step follows the aircraft's own flight to a pad of the request. */
static bool follows(const struct bounds *self, const struct bounds_step *step)
{
	const struct plan_request *request = self->request;

	if (!is_same(step->window.pad, request->pads[0]) &&
		!is_same(step->window.pad, request->pads[1]))
		return false;
	EACH (trip, self->by_start, self->trip_count) {
		if ((*trip)->is_own)
			return is_same(first_of(*trip)->aircraft,
				step->leg->old->aircraft);
	}
	return false;
}

/* Return the pad that the request names for its own reservation, or "". A delay
 * has pads only for a single flight. */
static const char *named_pad(
	const struct plan_request *request, const struct bounds_leg *leg)
{
	if (request->action == PLAN_AMEND)
		return request->pads[0];
	if (request->action != PLAN_DELAY || request->scope != PLAN_FLIGHT ||
		request->is_series ||
		request->selected_count > (moves_alone(request) ? 2u : 1u))
		return "";
	return request->pads[leg != leg->trip->legs[0]];
}

/* A flight that moves or changes its aircraft takes the pads of its new stops.
 * Other flights only give way, or follow it to a named pad, at the request's
 * ports. */
static bool has_asked_pad(
	const struct bounds *self, const struct bounds_step *step)
{
	const struct plan_request *request = self->request;
	const struct bounds_leg *leg = step->leg;

	if (!changes_pad(step))
		return true;
	if (!leg->trip->is_own || request->action == PLAN_CANCEL)
		return (request->changes_pads || follows(self, step)) &&
		       is_port_of_request(self, leg->old->port);

	const char *named = named_pad(request, leg);
	return named[0] != '\0' ? is_same(step->window.pad, named)
				: !self->input->is_unreviewed;
}

/* ---- the verdict ---- */

static bool is_done(
	const struct plan_request *request, const struct bounds_trip *trip)
{
	if (request->action == PLAN_CANCEL)
		return trip->is_cancelled;
	if (request->action == PLAN_REASSIGN)
		return is_same(last_of(trip)->last.aircraft, request->aircraft);
	return request->action == PLAN_DELAY && trip->is_moved;
}

static bool changes_all_named(const struct bounds *self)
{
	const struct plan_request *request = self->request;

	for (size_t i = 0; i < request->selected_count; i++) {
		const struct bounds_trip *trip =
			bounds_find_trip(self, &request->selected[i].id);

		if (trip == NULL || !is_done(request, trip))
			return false;
	}
	return true;
}

/* True if a rule holds for each step that changes a reservation. */
static bool each_change(
	const struct bounds *self, bool (*holds)(const struct bounds *self,
					   const struct bounds_step *step))
{
	EACH_STEP (step, self) {
		if (step->kind != PERCH_OP_RESERVE && !holds(self, step))
			return false;
	}
	return true;
}

enum bounds_verdict bounds_check(const struct bounds *self)
{
	const struct plan_request *request = self->request;
	bool is_unreviewed = self->input->is_unreviewed;

	if (self->decoded != BOUNDS_KEPT)
		return self->decoded;
	if (!bounds_books_only_wishes(self) ||
		(is_unreviewed && self->booking_count != self->wish_count))
		return BOUNDS_BOOKING;
	if (!each_change(self, has_asked_flight) ||
		(request->is_series && request->action > PLAN_IMPORT &&
			!bounds_keeps_to_series(self)))
		return BOUNDS_FLIGHT;
	if (!each_change(self, has_asked_aircraft) ||
		(bounds_rests_with_stand_in(self) && is_short_swap(self)))
		return BOUNDS_AIRCRAFT;
	if (!each_change(self, has_asked_start))
		return BOUNDS_TIME;
	if (!each_change(self, moves_both_halves))
		return BOUNDS_HALF;
	if (!each_change(self, has_asked_pad))
		return BOUNDS_PAD;
	if (!bounds_leaves_whole_flights(self))
		return BOUNDS_LOSS;

	enum bounds_verdict verdict = bounds_check_lengths(self);
	if (verdict == BOUNDS_KEPT && is_unreviewed &&
		request->action != PLAN_BOOK && !changes_all_named(self))
		return BOUNDS_INCOMPLETE;
	return verdict;
}
