/* plan/search.c -- find the first free times for new flights.
 *
 * A trip is a run of legs of one aircraft. The aircraft can wait only while its
 * pad stays free. So the search goes back, and tries a later time for the leg
 * before. Times only grow, so each is tried once for each leg.
 */
#include "plan/timetable.h"

/* A single booking can wait for longer than PLAN_WAIT_MS. */
#define SINGLE_WAIT_MS (7 * LOCAL_DAY_MS)

struct trip_leg {
	struct half *first, *last; /* the same for a single slot */
	time_ms wished,
		ground_ms; /* its start, and its time after the last landing */
	time_ms untried;   /* the first start that was not tried yet */
	unsigned first_pads,
		last_pads; /* free at the time that was tried last */
};

struct trip_search {
	struct plan_draft *draft;
	struct trip_leg *legs;
	size_t count;
	const struct half *before, *after; /* around the trip, or NULL */
	struct half *barrier; /* the trip cannot come after this take-off */
};

static void set_start(const struct trip_leg *leg, time_ms start)
{
	time_ms by_ms = start - leg->first->want.start;

	for (struct half *half = leg->first; half != NULL;
		half = half == leg->last ? NULL : leg->last) {
		half->want.start += by_ms;
		half->want.end += by_ms;
	}
}

static unsigned allowed_pads(
	const struct plan_draft *draft, const struct half *half)
{
	return half_has_fixed_pad(half, draft) ? 1u << half->want.pad
					       : all_pads(half->port);
}

static bool is_stop(const struct plan_draft *draft, const struct half *landing,
	const struct half *take_off)
{
	return half_is_landing(landing) && half_is_take_off(take_off) &&
	       landing->port == take_off->port && !draft->request->is_carried &&
	       !half_rests_off_pad(landing, take_off, draft->request);
}

static unsigned find_free(struct plan_draft *draft, const struct half *half,
	unsigned pads, time_ms start, time_ms end)
{
	return pads_free(draft, &(struct pad_question){half, start, end, pads,
					.skips_aircraft = true});
}

/* Return those of some pads that are free for a stop's turnaround. */
static unsigned pads_for_stop(struct plan_draft *draft,
	const struct half *landing, const struct half *take_off, unsigned pads)
{
	time_ms end = stop_end(&landing->port->record, take_off->want.start);

	if (half_limit(landing, end, draft->now) != STOP_UNLIMITED)
		return pads;
	return find_free(draft, landing, pads, landing->want.start, end);
}

static time_ms first_start(const struct trip_search *self, size_t i)
{
	const struct trip_leg *leg = &self->legs[i];
	const struct half *before =
		i > 0 ? self->legs[i - 1].last : self->before;
	const struct pad_time *own = &leg->first->want;
	time_ms soon = self->draft->now + PLAN_SIGNING_MS;
	time_ms step_ms = self->draft->request->step_ms != 0
				  ? self->draft->request->step_ms
				  : LOCAL_MINUTE_MS;
	time_ms start =
		latest_of(leg->untried, soon + leg->first->port->record.lead);

	start = latest_of(start, soon + leg->last->port->record.lead -
					 (leg->last->want.start - own->start));
	if (before != NULL) {
		time_ms end = half_is_take_off(leg->first)
				      ? half_first_end(before,
						own->end - own->start, soon)
				      : before->want.end;

		start = latest_of(start,
			end + (before->port == leg->first->port
					      ? port_buffers(before->port)
					      : 0));
	}
	if (before != NULL && i > 0)
		start = latest_of(start, before->want.start + leg->ground_ms);
	return start <= leg->wished ? leg->wished
				    : (start + step_ms - 1) / step_ms * step_ms;
}

enum leg_fit { FITS, NEEDS_LATER_TIME, NEEDS_LATER_LANDING, NEVER_FITS };

static enum leg_fit try_leg(struct trip_search *self, size_t i)
{
	struct plan_draft *draft = self->draft;
	struct trip_leg *leg = &self->legs[i];
	const struct half *before =
		i > 0 ? self->legs[i - 1].last : self->before;
	const struct half *first = leg->first, *last = leg->last,
			  *after = self->after;
	bool is_single = draft->request->action == PLAN_BOOK &&
			 draft->plan->flight_count == 1;

	set_start(leg, first_start(self, i));
	if (first->want.start >
			latest_of(leg->wished, draft->now) +
				(is_single ? SINGLE_WAIT_MS : PLAN_WAIT_MS) ||
		(after != NULL &&
			last->want.end + (after->port == last->port
							 ? port_buffers(
								   last->port)
							 : 0) >
				after->want.start))
		return NEVER_FITS;

	unsigned pads = allowed_pads(draft, first);
	if (before != NULL && is_stop(draft, before, first)) {
		pads = pads_for_stop(draft, before, first,
			pads & (i > 0 ? self->legs[i - 1].last_pads
				      : allowed_pads(draft, before)));
		if (pads == 0)
			return i > 0 ? NEEDS_LATER_LANDING : NEVER_FITS;
	}
	leg->first_pads = find_free(
		draft, first, pads, first->want.start, first->want.end);
	if (leg->first_pads == 0 && i > 0 && !draft->request->is_carried)
		return NEEDS_LATER_LANDING;
	leg->untried = first->want.start + 1;

	pads = find_free(draft, last, allowed_pads(draft, last),
		last->want.start, last->want.end);
	if (i + 1 == self->count && after != NULL &&
		is_stop(draft, last, after)) {
		pads = pads_for_stop(
			draft, last, after, pads & allowed_pads(draft, after));
		pads = find_free(
			draft, after, pads, after->want.start, after->want.end);
	}
	leg->last_pads = pads;
	return leg->first_pads != 0 && pads != 0 ? FITS : NEEDS_LATER_TIME;
}

static bool fit_between(struct trip_search *self)
{
	size_t i = 0;

	for (size_t k = 0; k < self->count; k++)
		self->legs[k].untried = 0;
	while (i < self->count && draft_spend(self->draft, 30)) {
		enum leg_fit fit = try_leg(self, i);

		if (fit == NEVER_FITS)
			return false;
		if (fit == FITS)
			i++;
		else if (fit == NEEDS_LATER_LANDING)
			i--;
	}
	return i == self->count;
}

/* True if the aircraft is at the trip's first port in this pause. A pause after
 * the wished one must also need the aircraft at the trip's last port. */
static bool suits(const struct trip_search *self, bool is_wished)
{
	const struct plan_request *request = self->draft->request;
	const struct half *first = self->legs[0].first,
			  *last = self->legs[self->count - 1].last;
	const struct half *before = self->before, *after = self->after;

	if (first == last || request->is_carried ||
		(is_wished && request->allows_jumps))
		return true;
	if (before == NULL)
		return after == NULL || after->port == first->port ||
		       (request->action == PLAN_REBOOK
				       ? after->row != NULL
				       : self->legs[0].wished >
						 self->draft->now);
	if (is_wished)
		return before->port == first->port ||
		       !half_is_landing(before) ||
		       half_rests_off_pad(before, first, request);
	return before->port == first->port &&
	       (after == NULL || after->port == last->port ||
		       port_is_night(after->port, before->want.start,
			       after->want.start));
}

/* True if the aircraft cannot get to the take-off that ends this pause without
 * the lost trip, or without an earlier one that is left out. A later pause
 * would then follow a flight that cannot be flown, and pay for its turnaround.
 */
static bool is_barrier(const struct trip_search *self)
{
	struct plan_draft *draft = self->draft;
	const struct plan_request *request = draft->request;
	const struct trip_leg *leg = &self->legs[0];
	const struct half *after = self->after, *landed = self->before;

	if (request->action != PLAN_REBOOK || request->is_carried ||
		request->allows_jumps || !half_is_take_off(after) ||
		after->row == NULL)
		return false;
	if (after->is_stranded &&
		!port_is_night(after->port, after->want.start, leg->wished))
		return true;

	if (landed == NULL)
		landed = past_last_landing(draft, after->aircraft);
	return after->want.start > leg->wished &&
	       after->port != leg->first->port &&
	       (landed == NULL || landed->port != after->port) &&
	       need_record(draft, after) && half_can_change(after);
}

/* Try each pause in the aircraft's day, from the wished time on. */
static bool fit_trip(
	struct trip_search *self, const struct halves *day, bool is_strict)
{
	time_ms wished = self->legs[0].wished;
	bool is_wished = true;

	self->barrier = NULL;
	for (size_t i = 0; i <= day->count && self->barrier == NULL &&
			   draft_spend(self->draft, self->count);
		i++) {
		struct half *after = i < day->count ? day->items[i] : NULL;

		self->before = i > 0 ? day->items[i - 1] : NULL;
		self->after = after;
		if (is_barrier(self))
			self->barrier = after;
		if (after != NULL &&
			(half_is_landing(after) ||
				after->want.start <=
					latest_of(wished, self->draft->now)))
			continue;
		if (self->before != NULL &&
			self->before->want.start >
				latest_of(wished, self->draft->now) +
					SINGLE_WAIT_MS)
			break;

		bool is_known = need_record(self->draft, self->before);
		if (!need_record(self->draft, after) || !is_known)
			continue;
		set_start(&self->legs[0], wished);
		if ((is_strict ? suits(self, is_wished) : is_wished) &&
			fit_between(self))
			return true;
		is_wished = false;
	}
	return false;
}

/* ---- all trips ---- */

/* Keep a pad for the time from one half to another, so that later trips avoid
 * it. */
static int keep_pad(struct plan_draft *draft, struct half *half,
	const struct half *from, const struct half *to, unsigned pads)
{
	int pad = from->want.pad;

	if (pad == NO_PAD || to->row != NULL)
		pad = to->want.pad;
	if (pad == NO_PAD || (pads >> pad & 1) == 0)
		pad = pads_best(draft, from, to, pads);
	half->want.pad = pad;
	half->kept = (struct pad_time){pad, from->want.start, to->want.end};
	half->is_placed = true;
	return pad;
}

static void keep_trip(struct trip_search *self)
{
	struct plan_draft *draft = self->draft;

	for (size_t i = self->count; i-- > 0;) {
		struct trip_leg *leg = &self->legs[i];
		const struct half *before =
			i > 0 ? self->legs[i - 1].last : self->before;
		const struct half *after = i + 1 < self->count
						   ? self->legs[i + 1].first
						   : self->after;
		bool waits =
			before != NULL && is_stop(draft, before, leg->first);

		if (!waits && half_is_landing(before) &&
			before->port == leg->first->port &&
			!leg->first->has_fixed_pad)
			leg->first->want.pad = before->want.pad;
		keep_pad(draft, leg->last, leg->last,
			after != NULL && is_stop(draft, leg->last, after)
				? after
				: leg->last,
			leg->last_pads);

		int pad =
			keep_pad(draft, leg->first, waits ? before : leg->first,
				leg->first, leg->first_pads);
		if (waits && i > 0)
			self->legs[i - 1].last_pads = 1u << pad;
	}
}

/* Name the closure that is in the way of the trip's wished times, if any. */
static void explain(const struct trip_search *self, struct plan_note *note)
{
	struct plan_draft *draft = self->draft;
	time_ms late_ms = latest_of(
		draft->now + PLAN_SIGNING_MS - self->legs[0].wished, 0);

	for (size_t i = 0; i < 2 * self->count; i++) {
		const struct trip_leg *leg = &self->legs[i / 2];
		const struct half *half = i % 2 == 0 ? leg->first : leg->last;
		time_ms by_ms = leg->wished + late_ms - leg->first->want.start;

		pads_explain(draft, note, half,
			(struct pad_time){
				half->has_fixed_pad ? half->want.pad : NO_PAD,
				half->want.start + by_ms,
				half->want.end + by_ms});
	}
}

/* A trip that was wished as soon as possible is late only if a stop gets
 * longer, or a port is closed. */
static void note_delay(const struct trip_search *self)
{
	const struct trip_leg *legs = self->legs;
	bool is_soonest = legs[0].wished <= self->draft->now + PLAN_SIGNING_MS;
	time_ms by_ms =
		is_soonest ? legs[0].first->want.start - legs[0].wished : 0;
	const struct half *late = NULL;

	for (size_t i = 0; i < self->count && late == NULL; i++) {
		if (legs[i].first->want.start > legs[i].wished + by_ms)
			late = legs[i].first;
	}

	struct plan_note closure = {0};
	explain(self, &closure);
	if (late != NULL || closure.closed_until != 0)
		explain(self,
			draft_note(self->draft, PLAN_WARNING, NOTE_LATER,
				late != NULL ? late : legs[0].first, NULL));
}

/* Return by how much a take-off must be delayed for the trip to fit before it,
 * or 0. The stop before that take-off keeps its length. */
static time_ms find_delay(struct trip_search *self, const struct half *before,
	const struct half *next)
{
	const struct trip_leg *leg = &self->legs[self->count - 1];

	self->before = before;
	self->after = NULL;
	set_start(&self->legs[0], self->legs[0].wished);
	if (!fit_between(self))
		return 0;

	time_ms by_ms = latest_of(leg->first->want.start - leg->wished,
		leg->last->want.end + port_buffers(leg->last->port) -
			next->want.start);
	return (by_ms + LOCAL_MINUTE_MS - 1) / LOCAL_MINUTE_MS *
	       LOCAL_MINUTE_MS;
}

/* Propose to delay the later legs of a lost trip's working day. */
static void propose_delay(struct trip_search *self, const struct halves *day)
{
	struct plan_draft *draft = self->draft;
	time_ms wished = self->legs[0].wished;
	size_t i = 0;

	while (i < day->count && (!half_is_take_off(day->items[i]) ||
					 day->items[i]->want.start <= wished))
		i++;

	const struct half *next = i < day->count ? day->items[i] : NULL;
	if (next == NULL || next->row == NULL || !need_record(draft, next) ||
		!half_can_change(next))
		return;

	time_ms by_ms =
		find_delay(self, i > 0 ? day->items[i - 1] : NULL, next);
	if (by_ms <= 0 ||
		port_is_night(next->port, self->legs[self->count - 1].wished,
			next->want.start + by_ms))
		return;

	struct plan_note *note =
		draft_note(draft, PLAN_WARNING, NOTE_DELAY, NULL, NULL);
	note->flight = self->legs[self->count - 1].first->flight;
	note->subject = note->other = half_window(next, next->want);
	note->other.start = note->other.end = next->want.start + by_ms;
}

/* Without free times, a booking keeps its wish, which then shows the obstacle.
 */
static void give_up(struct trip_search *self)
{
	struct plan_draft *draft = self->draft;

	self->before = NULL;
	for (size_t i = 0; i < self->count; i++) {
		struct trip_leg *leg = &self->legs[i];

		leg->untried = 0;
		set_start(leg, first_start(self, i));
		if (draft->request->action != PLAN_REBOOK)
			continue;
		leg->first->is_gone = leg->last->is_gone = true;
		draft->plan->flights[leg->first->flight].status = PLAN_LEFT_OUT;
		explain(self, draft_note_wish(draft, PLAN_WARNING, NOTE_NO_ROOM,
				      leg->first->flight, NULL));
	}
}

/* True if a new flight is the next leg after a new landing, on the same day. */
static bool continues(const struct halves *day, const struct half *landing,
	const struct half *half)
{
	for (size_t i = 0; i < day->count; i++) {
		if (day->items[i]->want.start > landing->want.start &&
			day->items[i]->want.start < half->want.start)
			return false;
	}
	return half->aircraft[0] != '\0' && half->pair != NULL &&
	       landing->pair != NULL && landing->port == half->port &&
	       !port_is_night(
		       half->port, landing->want.start, half->want.start);
}

/* List the legs of the trip that begins with this open half. A flight that was
 * not lost divides the lost ones. */
static void read_trip(
	struct trip_search *self, const struct halves *day, size_t from)
{
	const struct halves *open = &self->draft->open;
	const char *aircraft = open->items[from]->aircraft;
	const struct half *landing = NULL;

	for (size_t i = from; i < open->count; i++) {
		struct half *half = open->items[i];

		if (half != half_first(half) ||
			strcmp(half->aircraft, aircraft) != 0)
			continue;
		if (landing != NULL && (!draft_spend(self->draft, day->count) ||
					       !continues(day, landing, half)))
			return;

		struct trip_leg *leg = APPEND(self->legs, self->count);
		*leg = (struct trip_leg){half,
			half->pair != NULL ? half->pair : half,
			half->want.start,
			landing != NULL ? half->want.start - landing->want.start
					: 0};
		leg->first->is_marked = leg->last->is_marked = true;
		landing = leg->last;
	}
}

static void search_trip(struct plan_draft *draft, size_t from)
{
	struct trip_search self = {draft};
	struct halves day =
		draft_day(draft, draft->open.items[from]->aircraft, false);
	size_t count = day.count;

	day.count = 0;
	for (size_t i = 0; i < count; i++) {
		if (day.items[i]->row != NULL || day.items[i]->is_placed)
			day.items[day.count++] = day.items[i];
	}
	read_trip(&self,
		draft->request->action == PLAN_REBOOK ? &day
						      : &(struct halves){0},
		from);
	CHECK(self.count > 0);

	/* If the aircraft never gets to the port, connect.c says where it is.
	 */
	if (fit_trip(&self, &day, true) || fit_trip(&self, &day, false)) {
		keep_trip(&self);
		note_delay(&self);
	} else {
		give_up(&self);
		if (draft->request->action == PLAN_REBOOK &&
			(self.barrier == NULL || !self.barrier->is_stranded))
			propose_delay(&self, &day);
		if (self.barrier != NULL)
			self.barrier->is_stranded = true;
	}
	free(self.legs);
	free(day.items);
}

void search_times(struct plan_draft *draft)
{
	const struct plan_request *request = draft->request;

	if (request->action != PLAN_REBOOK &&
		!(request->action == PLAN_BOOK && request->searches))
		return;
	for (size_t i = 0; i < draft->open.count; i++) {
		if (!draft->open.items[i]->is_marked &&
			draft_spend(draft, draft->open.count))
			search_trip(draft, i);
	}
	for (size_t i = 0; i < draft->open.count; i++)
		draft->open.items[i]->is_placed = false;
}
