/* plan/bounds/matching.c -- the rules that give each flight of a plan a
 * counterpart of its own: a wish, a day of a series, or a replacement. */
#include "plan/bounds/internal.h"

#include "plan/grow.h"

/* ---- bipartite matching ---- */

struct matching {
	const struct bounds *bounds;
	const void *items, *places;
	size_t item_count, place_count;
	bool (*fits)(const struct matching *self, size_t item, size_t place);
	/* By place: 1 + the item that has it, or that last tried to free it. */
	size_t *owners, *tried;
};

/* Give an item a place. An earlier item gives up its place if it finds another
 * one (Kuhn's algorithm). */
static bool settle(struct matching *self, size_t item, size_t round)
{
	for (size_t i = 0; i < 2 * self->place_count; i++) {
		size_t place = i % self->place_count;
		bool is_free = self->owners[place] == 0;

		/* The first pass tries the free places. */
		if (is_free != (i == place) || self->tried[place] == round ||
			!self->fits(self, item, place))
			continue;
		self->tried[place] = round;
		if (is_free || settle(self, self->owners[place] - 1, round)) {
			self->owners[place] = item + 1;
			return true;
		}
	}
	return false;
}

/* True if each item can have a fitting place of its own. The limit on the items
 * bounds the recursion; no request has more flights. */
static bool matches_all(struct matching self)
{
	bool has_all = self.item_count <= PLAN_FLIGHTS_MAX;

	self.owners = new_array(self.place_count, sizeof(size_t));
	self.tried = new_array(self.place_count, sizeof(size_t));
	for (size_t item = 0; item < self.item_count && has_all; item++)
		has_all = settle(&self, item, item + 1);
	free(self.owners);
	free(self.tried);
	return has_all;
}

/* ---- new flights and wishes ---- */

/* A flight that needs a wish: a new one, or one that an import corrects. */
struct candidate {
	struct candidate_half {
		const struct plan_window *window;
		/* NULL: it is corrected, and can keep its length, its tier and
		 * its alternate. */
		const struct op_reserve *op;
		bool inherits_tier, inherits_alternate;
	} halves[2];
	size_t count;
};

static bool is_named(struct view name, const char *text)
{
	return view_equal(name, view_text(text));
}

static bool replaces(
	const struct bounds_booking *booking, const struct bounds_step *step)
{
	const struct plan_window *first = &booking->halves[0]->window;

	return step->kind == PERCH_OP_CANCEL &&
	       step->tx == booking->halves[0]->tx &&
	       bounds_resembles(step->leg->trip, first->aircraft, first->port,
		       first->start);
}

/* A new flight keeps the tier and the alternate of the flight that it replaces.
 * A diverted flight has used up its alternate. */
static void inherit(struct candidate_half *half, const struct bounds_trip *old)
{
	struct view alternate = half->op->alternate_port;

	EACH (leg, old->legs, old->count) {
		const struct bounds_row *row = (*leg)->row;

		half->inherits_tier |= row->tier == half->op->tier;
		half->inherits_alternate |=
			alternate.size > 0
				? is_named(alternate, row->alternate_port)
				: bounds_may_be_diverted(old);
	}
}

static struct candidate candidate_of_booking(
	const struct bounds *self, const struct bounds_booking *booking)
{
	struct candidate made = {.count = booking->count};

	for (size_t i = 0; i < 2 && i < booking->count; i++) {
		made.halves[i] =
			(struct candidate_half){&booking->halves[i]->window,
				&booking->halves[i]->reserve};
		EACH_STEP (step, self) {
			if (step->leg != NULL && replaces(booking, step))
				inherit(&made.halves[i], step->leg->trip);
		}
	}
	return made;
}

/* A flight that has lost a slot fulfils no wish. */
static struct candidate candidate_of_trip(const struct bounds_trip *trip)
{
	struct candidate made = {.count = trip->count};

	for (size_t i = 0; i < trip->count; i++) {
		made.halves[i].window = &trip->legs[i]->last;
		if (!trip->legs[i]->has_slot)
			made.count = 0;
	}
	return made;
}

static bool has_wished_alternate(const struct op_reserve *op,
	const struct bounds_wish *wish, size_t position)
{
	bool is_wished = wish->alternate_port[0] != '\0';

	if (op->alternate_port.size == 0)
		return !is_wished || position + 1 < wish->count;
	if (!is_wished)
		return position > 0 && wish->is_diverted;
	return is_named(op->alternate_port, wish->alternate_port) &&
	       (wish->alternate_pad[0] == '\0' ||
		       is_named(op->alternate_pad, wish->alternate_pad));
}

/* Check what only a new reservation has. stops.c checks a longer landing. */
static bool has_wished_terms(const struct candidate_half *half,
	const struct bounds_wish *wish, size_t position)
{
	const struct op_reserve *op = half->op;
	time_ms wished = wish->halves[position].length_ms,
		length = length_of(half->window);

	return (wished == 0 || length == wished ||
		       (position > 0 && length > wished)) &&
	       (wish->count == 1 ||
		       op->movement == PERCH_DEPARTURE + position) &&
	       (half->inherits_tier || op->tier <= wish->tier) &&
	       (half->inherits_alternate ||
		       has_wished_alternate(op, wish, position)) &&
	       op->wait == 0 && op->commitment.size == 0 &&
	       op->sealed.size == 0;
}

static bool fulfils(const struct matching *self, size_t item, size_t place)
{
	const struct plan_request *request = self->bounds->request;
	const struct candidate *flight =
		&((const struct candidate *)self->items)[item];
	const struct bounds_wish *wish = &self->bounds->wishes[place];

	if (flight->count != wish->count)
		return false;

	time_ms shift = flight->halves[0].window->start - wish->halves[0].start;
	time_ms slack = wish->is_vague ? LOCAL_DAY_MS / 2 : 0;
	bool searches = request->searches || request->action == PLAN_REBOOK;
	if (shift < -slack || (shift > slack && !searches))
		return false;

	for (size_t i = 0; i < wish->count; i++) {
		const struct candidate_half *half = &flight->halves[i];
		const struct plan_window *window = half->window;
		const struct wish_half *asked = &wish->halves[i];
		time_ms drift = window->start - asked->start - shift;

		if (drift < -slack || drift > slack ||
			!is_same(window->aircraft, wish->aircraft) ||
			!(is_same(window->port, asked->port) ||
				(i > 0 && wish->is_diverted)) ||
			!(asked->pad[0] == '\0' ||
				is_same(window->pad, asked->pad)) ||
			(half->op != NULL && !has_wished_terms(half, wish, i)))
			return false;
	}
	return true;
}

/* Also require a landing that is longer than wished to be a turnaround. */
static bool fulfils_with_stop(
	const struct matching *self, size_t item, size_t place)
{
	const struct candidate_half *landing =
		&((const struct candidate *)self->items)[item].halves[1];
	time_ms wished = self->bounds->wishes[place].halves[1].length_ms;

	return fulfils(self, item, place) &&
	       (landing->op == NULL || wished == 0 ||
		       length_of(landing->window) == wished ||
		       bounds_is_held(self->bounds, landing->window));
}

static bool match_wishes(const struct bounds *self, bool checks_stops)
{
	struct candidate *flights = new_array(
		self->booking_count + self->step_count, sizeof(*flights));
	size_t count = 0;

	EACH (booking, self->bookings, self->booking_count)
		flights[count++] = candidate_of_booking(self, booking);
	EACH (trip, self->trips, self->trip_count) {
		if (self->request->action == PLAN_IMPORT &&
			(trip->is_moved || trip->is_reassigned))
			flights[count++] = candidate_of_trip(trip);
	}

	bool is_matched = matches_all(
		(struct matching){self, flights, NULL, count, self->wish_count,
			checks_stops ? fulfils_with_stop : fulfils});
	free(flights);
	return is_matched;
}

bool bounds_books_only_wishes(const struct bounds *self)
{
	return match_wishes(self, true);
}

/* True for the operation that a simple action consists of. */
static bool is_main(const struct bounds *self, const struct bounds_step *step)
{
	static const unsigned kinds[PLAN_REASSIGN + 1] = {
		[PLAN_BOOK] = PERCH_OP_RESERVE,
		[PLAN_DELAY] = PERCH_OP_AMEND,
		[PLAN_CANCEL] = PERCH_OP_CANCEL,
		[PLAN_REASSIGN] = PERCH_OP_REASSIGN,
	};

	return step->kind == kinds[self->request->action];
}

bool bounds_acts_on(const struct bounds *self, const struct perch_id *id)
{
	EACH_STEP (step, self) {
		if (is_main(self, step) && is_same_id(&step->window.id, id))
			return true;
	}
	return false;
}

bool bounds_has_same_aim(const struct bounds *self)
{
	bool has_main = false;

	EACH_STEP (step, self) {
		has_main |= is_main(self, step);
		if (step->kind == PERCH_OP_REASSIGN &&
			!is_same(
				step->window.aircraft, self->request->aircraft))
			return false;
	}
	return self->decoded != BOUNDS_OPERATION && has_main &&
	       self->booking_count == self->wish_count &&
	       match_wishes(self, false);
}

/* ---- series ---- */

struct series_day {
	const struct bounds_trip *model;
	int64_t days; /* after the model */
};

static bool is_copy(const struct matching *self, size_t item, size_t place)
{
	const struct bounds_trip *trip =
		((const struct bounds_trip *const *)self->items)[item];
	const struct series_day *day =
		&((const struct series_day *)self->places)[place];

	return bounds_days_between(day->model, trip) == day->days &&
	       bounds_is_same_line(trip, day->model);
}

/* List the days on which a model has a copy among the changed flights, which
 * are in order of start. The caller frees the list. */
static struct series_day *list_days(size_t *count, const struct bounds *self,
	const struct bounds_trip *const *changed, size_t changed_count)
{
	struct series_day *list = NULL;

	EACH (model, self->trips, self->trip_count) {
		int64_t listed = INT64_MIN;

		for (size_t i = 0; model->is_model && i < changed_count; i++) {
			int64_t days = bounds_days_between(model, changed[i]);

			if (days == listed ||
				!bounds_is_same_line(changed[i], model))
				continue;
			*APPEND(list, *count) =
				(struct series_day){model, days};
			listed = days;
		}
	}
	return list;
}

bool bounds_keeps_to_series(const struct bounds *self)
{
	const struct bounds_trip **changed =
		new_array(self->step_count, sizeof(*changed));
	size_t count = 0;

	EACH (trip, self->by_start, self->trip_count) {
		if ((*trip)->is_moved || (*trip)->is_reassigned ||
			(*trip)->is_cancelled)
			changed[count++] = *trip;
	}

	size_t day_count = 0;
	struct series_day *days = list_days(&day_count, self, changed, count);
	bool is_matched = matches_all((struct matching){
		self, changed, days, count, day_count, is_copy});
	free(changed);
	free(days);
	return is_matched;
}

/* ---- whole flights ---- */

static bool is_replacement(
	const struct matching *self, size_t item, size_t place)
{
	return replaces(&self->bounds->bookings[place],
		((const struct bounds_step *const *)self->items)[item]);
}

static bool replaces_all_cancelled(const struct bounds *self)
{
	const struct bounds_step **cancels =
		new_array(self->step_count, sizeof(*cancels));
	size_t count = 0;

	EACH_STEP (step, self) {
		if (step->kind == PERCH_OP_CANCEL)
			cancels[count++] = step;
	}

	bool is_matched = matches_all((struct matching){self, cancels, NULL,
		count, self->booking_count, is_replacement});
	free(cancels);
	return is_matched;
}

static bool is_joined_later(
	const struct bounds *self, const struct bounds_step *split)
{
	const struct bounds_step *end = self->steps + self->step_count;

	for (auto step = split; step < end && step->tx == split->tx; step++) {
		if (step->kind == PERCH_OP_JOIN &&
			step->leg->trip == split->leg->trip)
			return true;
	}
	return false;
}

bool bounds_leaves_whole_flights(const struct bounds *self)
{
	EACH_STEP (step, self) {
		if (step->kind == PERCH_OP_SPLIT &&
			!is_joined_later(self, step))
			return false;
		if (step->kind == PERCH_OP_JOIN &&
			bounds_find_trip(self, &step->second) !=
				step->leg->trip)
			return false;
	}
	return self->request->action == PLAN_CANCEL ||
	       replaces_all_cancelled(self);
}
