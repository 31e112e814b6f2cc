/* plan/edit.c -- the actions: each sets the windows that it wants. */
#include "plan/internal.h"

/* Add a flight to the plan. False: it has too many. */
static bool add_flight(struct plan_draft *draft, const struct plan_wish *wish)
{
	struct plan *plan = draft->plan;

	draft->is_too_large |= plan->flight_count == PLAN_FLIGHTS_MAX;
	if (!draft_spend(draft, 100))
		return false;
	APPEND(plan->flights, plan->flight_count)->wish = *wish;
	return true;
}

static void show_booked(struct plan_flight *flight, struct half *half)
{
	const struct half *first = half_first(half);

	flight->before[0] = half_window(first, first->old);
	if (first->pair != NULL)
		flight->before[1] = half_window(first->pair, first->pair->old);
}

static void set_pad(struct plan_draft *draft, struct half *half,
	const char *name, bool is_fixed)
{
	int pad = known_find_pad(half->port, name);

	if (pad != NO_PAD) {
		half->want.pad = half->usual_pad = pad;
		half->has_fixed_pad = is_fixed;
	} else if (name[0] != '\0') {
		SET_TEXT(draft_note(draft, PLAN_OBSTACLE, NOTE_UNKNOWN_PAD,
				 half, NULL)
				 ->detail,
			name);
	}
}

static void shift_half(struct plan_draft *draft, struct half *half,
	size_t flight, time_ms by_ms)
{
	draft_touch(draft, half, flight);
	half->is_edited = true;
	half->want.start += by_ms;
	half->want.end += by_ms;
}

static void cancel_flight(
	struct plan_draft *draft, struct half *first, size_t flight)
{
	for (struct half *half = first; half != NULL && !half->is_gone;
		half = half_live_pair(half)) {
		draft_touch(draft, half, flight);
		half->is_gone = true;
	}
}

/* ---- new flights ---- */

static time_ms length_of(
	const struct plan_wish *wish, size_t i, const struct known_port *port)
{
	const struct plan_slot *slots = wish->halves;

	if (slots[i].length_ms != 0)
		return slots[i].length_ms;
	if (i == 0 && strcmp(slots[0].port, slots[1].port) == 0)
		return earlier_of(port->record.duration,
			latest_of((slots[1].start - slots[0].start) / 2,
				WINDOW_MS_MIN));
	return port->record.duration;
}

static void book_flight(struct plan_draft *draft, size_t flight)
{
	const struct plan_wish *wish = &draft->plan->flights[flight].wish;
	size_t count = wish->halves[1].port[0] != '\0' ? 2 : 1;
	struct half *last = NULL;

	for (size_t i = 0; i < count; i++) {
		const struct plan_slot *slot = &wish->halves[i];
		const struct known_port *port =
			known_find_port(draft->facts, slot->port);
		struct half *half = draft_add(draft,
			&(struct half){
				.port = port,
				.aircraft = wish->aircraft,
				.movement = count == 1 ? PERCH_ANY
					    : i == 0   ? PERCH_DEPARTURE
						       : PERCH_ARRIVAL,
				.tier = wish->tier,
				.pair = last,
				.want = {NO_PAD, slot->start,
					slot->start + length_of(wish, i, port)},
				.flight = flight,
				.is_edited = true,
				.usual_pad = NO_PAD,
			});

		set_pad(draft, half, slot->pad, !wish->prefers_pads);
		if (last != NULL)
			last->pair = half;
		last = half;
	}
}

/* No operation changes a port or an alternate. */
static void correct_flight(
	struct plan_draft *draft, struct half *take_off, size_t flight)
{
	struct plan_wish *wish = &draft->plan->flights[flight].wish;
	const struct perch_reservation *landing = &take_off->pair->row->record;
	time_ms length_ms = wish->halves[0].length_ms;
	bool is_resized = length_ms != 0 &&
			  length_ms != take_off->old.end - take_off->old.start;

	/* The flight keeps what its row does not name, even if it is booked
	 * anew. */
	if (!half_lacks_alternate(take_off->pair, wish)) {
		SET_TEXT(wish->alternate_port, landing->alternate_port);
		SET_TEXT(wish->alternate_pad, landing->alternate_pad);
	}
	if (wish->tier == 0)
		wish->tier = landing->tier;

	if (strcmp(wish->halves[0].port, take_off->port->record.name) != 0 ||
		strcmp(wish->halves[1].port,
			take_off->pair->port->record.name) != 0 ||
		half_lacks_alternate(take_off->pair, wish)) {
		cancel_flight(draft, take_off, flight);
		book_flight(draft, flight);
		take_off->twin =
			half_first(&draft->halves[draft->half_count - 1]);
		take_off->twin->twin = take_off;
		return;
	}

	for (size_t i = 0; i < 2; i++) {
		struct half *half = i == 0 ? take_off : take_off->pair;

		shift_half(draft, half, flight,
			wish->halves[i].start - half->old.start);
		half->aircraft = wish->aircraft;
		if (is_resized)
			half->want.end = half->want.start +
					 length_of(wish, i, half->port);
		if (!wish->prefers_pads)
			set_pad(draft, half, wish->halves[i].pad, true);
	}
}

/* The halves point into the plan's flights, so no flight is added from here on.
 */
static void book_wishes(struct plan_draft *draft)
{
	struct plan *plan = draft->plan;

	for (size_t i = 0; i < plan->flight_count && !draft->is_too_large;
		i++) {
		const struct plan_slot *slots = plan->flights[i].wish.halves;

		(void)need_port(draft, slots[0].port);
		if (slots[1].port[0] != '\0')
			(void)need_port(draft, slots[1].port);
	}
	if (draft_is_stuck(draft))
		return;

	struct half **booked = calloc(plan->flight_count + 1, sizeof(*booked));
	CHECK(booked != NULL);
	if (draft->request->action == PLAN_IMPORT ||
		draft->request->action == PLAN_REPEAT)
		match_flights(draft, booked);

	for (size_t i = 0; i < plan->flight_count && !draft->is_too_large;
		i++) {
		struct plan_flight *flight = &plan->flights[i];

		if (booked[i] != NULL)
			show_booked(flight, booked[i]);
		if (flight->status == PLAN_NEW &&
			draft->copies[draft->copies[i].day].is_skipped)
			flight->status = PLAN_LEFT_OUT;
		if (flight->status == PLAN_NEW)
			book_flight(draft, i);
		else if (booked[i] != NULL && flight->status == PLAN_CHANGED)
			correct_flight(draft, booked[i], i);
	}
	free(booked);
}

/* ---- copies ---- */

static struct plan_wish wish_like(struct half *half)
{
	const struct half *first = half_first(half),
			  *last = first->pair != NULL ? first->pair : first;
	struct plan_wish wish = {.halves = {past_booked_slot(first)},
		.prefers_pads = true,
		.tier = first->row->record.tier};

	if (last != first)
		wish.halves[1] = past_booked_slot(last);
	SET_TEXT(wish.aircraft, first->aircraft);
	SET_TEXT(wish.alternate_port, last->row->record.alternate_port);
	SET_TEXT(wish.alternate_pad, last->row->record.alternate_pad);
	return wish;
}

/* A diverted landing has used its alternate up. */
static void restore_alternate(struct plan_draft *draft, struct plan_wish *wish,
	const struct half *landing)
{
	const struct known_row *row = landing->row;
	struct plan_slot *booked = &wish->halves[1];
	bool is_diverted = strcmp(booked->port, row->record.port) != 0 ||
			   strcmp(booked->pad, row->record.pad) != 0;

	if (wish->alternate_port[0] != '\0' || row->record.version == 1 ||
		!need_history(draft, landing))
		return;
	if (is_diverted && row->change_count == 0)
		draft_note(
			draft, PLAN_WARNING, NOTE_NO_ALTERNATE, landing, NULL);

	SET_TEXT(wish->alternate_port, row->alternate_port);
	SET_TEXT(wish->alternate_pad, row->alternate_pad);
	/* After a move within its port, the landing is on its own alternate. */
	if (strcmp(booked->port, row->alternate_port) == 0 &&
		strcmp(booked->pad, row->alternate_pad) == 0)
		SET_TEXT(booked->pad, row->booked_pad);
}

/* A copy gets its own turnaround. Where the history is missing, its landing is
 * as long as its take-off. */
static struct plan_wish copy_of(struct plan_draft *draft, struct half *take_off)
{
	struct plan_wish wish = wish_like(take_off);
	time_ms take_off_ms = wish.halves[0].length_ms;

	restore_alternate(draft, &wish, take_off->pair);
	if (wish.halves[1].length_ms > take_off_ms) {
		time_ms own_ms = past_own_length(draft, take_off->pair);

		wish.halves[1].length_ms = own_ms != 0 ? own_ms : take_off_ms;
	}

	/* A copy displaces nobody. */
	if (take_off->row->record.has_commitment || wish.tier > 0)
		draft_note(
			draft, PLAN_WARNING, NOTE_NO_DETAILS, take_off, NULL);
	wish.tier = 0;
	return wish;
}

/* Return when a port's clock shows a time. Of a time that occurs twice, take
 * the first; a time that the clock skips comes later. */
static time_ms moment_of(const struct known_port *port, time_ms local)
{
	int64_t before =
		local_offset_minutes(&port->clock, local - LOCAL_DAY_MS);
	time_ms first = local - before * LOCAL_MINUTE_MS;
	int64_t after = local_offset_minutes(&port->clock, first);
	time_ms second = local - after * LOCAL_MINUTE_MS;

	return local_offset_minutes(&port->clock, second) == after ? second
								   : first;
}

/* Add the copies of some flights, so many days later on their first ports'
 * clocks. */
static void add_day(struct plan_draft *draft, const struct halves *models,
	const struct plan_wish *copies, time_ms days_ms)
{
	size_t first = draft->plan->flight_count;

	for (size_t i = 0; i < models->count && draft_spend(draft, i); i++) {
		const struct known_port *port = models->items[i]->port;
		struct plan_wish wish = copies[i];
		time_ms old = wish.halves[0].start,
			time = port_time_of_day(port, old);
		size_t leader = 0;

		wish.halves[0].start =
			moment_of(port, port_date(port, old) + days_ms + time);
		wish.halves[1].start += wish.halves[0].start - old;
		if (!add_flight(draft, &wish))
			return;

		while (strcmp(copies[leader].aircraft, wish.aircraft) != 0)
			leader++;
		draft->copies[first + i].model = models->items[i];
		draft->copies[first + i].day = first + leader;
		draft->copies[first + i].delay_ms =
			(old - past_first_start(draft, models->items[i])) %
			LOCAL_DAY_MS;
		if (port_time_of_day(port, wish.halves[0].start) != time)
			draft_note_wish(draft, PLAN_WARNING, NOTE_CLOCK_JUMP,
				first + i, NULL);
	}
}

static void repeat_flights(
	struct plan_draft *draft, const struct halves *models)
{
	const struct plan_request *request = draft->request;
	const struct known_port *port = models->items[0]->port;
	time_ms day = port_date(port, models->items[0]->old.start);
	time_ms last =
		earlier_of(request->last_date, draft->now + 2 * HORIZON_MS);
	struct plan_wish *copies = calloc(models->count, sizeof(*copies));

	CHECK(copies != NULL);
	for (size_t i = 0; i < models->count; i++)
		copies[i] = copy_of(draft, models->items[i]);

	/* 1970 began on a Thursday. */
	for (time_ms date = latest_of(
		     day + LOCAL_DAY_MS, port_date(port, draft->now));
		date <= last; date += LOCAL_DAY_MS) {
		if ((request->weekdays >> (date / LOCAL_DAY_MS + 3) % 7 & 1) !=
			0)
			add_day(draft, models, copies, date - day);
	}
	free(copies);
}

/* A flight that was lost twice is booked once. */
static void rebook_flights(struct plan_draft *draft, const struct halves *lost)
{
	struct plan *plan = draft->plan;

	for (size_t i = 0; i < lost->count; i++) {
		struct half *last = past_successor(draft, lost->items[i]);
		struct plan_wish wish = copy_of(draft, lost->items[i]);

		if (last == NULL)
			last = lost->items[i];
		if (last->is_marked || !add_flight(draft, &wish))
			continue;
		last->is_marked = true;
		if (half_is_dropped(last))
			continue;

		struct flight_copy *copy =
			&draft->copies[plan->flight_count - 1];
		copy->successor_start = past_first_start(draft, last);
		if (!copy->is_rebooked &&
			port_is_night(last->port,
				latest_of(wish.halves[0].start, draft->now),
				copy->successor_start)) {
			draft_note_wish(draft, PLAN_WARNING,
				NOTE_MAYBE_REBOOKED, plan->flight_count - 1,
				last);
			continue;
		}

		copy->is_rebooked = true;
		plan->flights[plan->flight_count - 1].status = PLAN_MOVED;
		show_booked(&plan->flights[plan->flight_count - 1], last);
		draft_note_wish(draft, PLAN_WARNING, NOTE_REBOOKED,
			plan->flight_count - 1, last);
	}
}

/* ---- booked flights ---- */

/* A new length alone concerns no neighbour. */
static void amend_half(
	struct plan_draft *draft, struct half *half, size_t flight)
{
	const struct plan_request *request = draft->request;

	shift_half(draft, half, flight, request->by_ms);
	set_pad(draft, half, request->pads[0], true);
	if (request->length_ms == 0)
		return;
	half->want.end = half->want.start + request->length_ms;
	half->has_fixed_end = true;
	half->is_edited =
		request->by_ms != 0 || half->want.pad != half->old.pad;
}

static bool resumes_delay(const struct plan_request *request)
{
	return request->action == PLAN_DELAY && request->selected[0].start != 0;
}

/* After its take-off, a landing's pad can also be the first of the two. */
static const char *asked_pad(
	const struct plan_request *request, struct half *half)
{
	return request->pads[half != half_first(half) &&
			     (half_is_live(half->pair) ||
				     request->pads[1][0] != '\0')];
}

/* Return the aircraft that PLAN_REASSIGN gives a selected flight. */
static const char *taker_of(
	const struct plan_draft *draft, const struct half *first)
{
	if (first->taker != NULL)
		return first->taker;
	return draft->giver != NULL && strcmp(first->row->record.aircraft,
					       draft->request->aircraft) == 0
		       ? draft->giver
		       : draft->request->aircraft;
}

static void change_flight(
	struct plan_draft *draft, struct half *first, size_t flight)
{
	const struct plan_request *request = draft->request;
	struct half *both[] = {
		first, resumes_delay(request) ? NULL : half_live_pair(first)};
	bool has_pads =
		request->selected_count <= (resumes_delay(request) ? 2u : 1u) &&
		select_is_explicit(request);

	for (size_t i = 0; i < 2 && both[i] != NULL && !both[i]->is_open; i++) {
		if (request->action == PLAN_REASSIGN) {
			shift_half(draft, both[i], flight, 0);
			both[i]->aircraft = taker_of(draft, first);
			continue;
		}
		shift_half(draft, both[i], flight, request->by_ms);
		if (has_pads)
			set_pad(draft, both[i], asked_pad(request, both[i]),
				true);
	}
}

static void change_flights(
	struct plan_draft *draft, const struct halves *selected)
{
	struct plan *plan = draft->plan;

	for (size_t i = 0; i < selected->count; i++) {
		struct half *half = selected->items[i];
		struct plan_wish wish = wish_like(half);
		size_t flight = plan->flight_count;

		if (half->pair != NULL && half->pair->is_open) {
			flight = half->pair->flight;
		} else if (add_flight(draft, &wish)) {
			plan->flights[flight].status = PLAN_CHANGED;
			show_booked(&plan->flights[flight], half);
		} else {
			return;
		}

		if (draft->request->action == PLAN_CANCEL)
			cancel_flight(draft, half, flight);
		else if (draft->request->action == PLAN_AMEND)
			amend_half(draft, half, flight);
		else
			change_flight(draft, half, flight);
	}
}

/* Return the half with which the action on a flight begins, or NULL if the
 * flight is past that. The ledger decides about a named flight that is under
 * way. */
static struct half *find_subject(
	const struct plan_draft *draft, struct half *first)
{
	const struct plan_request *request = draft->request;
	bool is_named = select_is_explicit(request) && !resumes_delay(request);
	struct half *pair = first->pair;

	if (request->action == PLAN_REPEAT || request->action == PLAN_REBOOK)
		return first->pair != NULL && (request->action == PLAN_REPEAT ||
						      half_is_dropped(first))
			       ? half_first(first)
			       : NULL;
	if (request->action == PLAN_REASSIGN &&
		strcmp(first->aircraft, taker_of(draft, first)) == 0)
		return NULL;
	if (half_can_change(first))
		return first;
	if (!is_named || request->action == PLAN_REASSIGN)
		return NULL;
	if (half_is_live(first) || first->row->record.state == PERCH_WAITLISTED)
		return first;
	return request->action != PLAN_AMEND && pair != NULL &&
			       half_is_live(pair)
		       ? pair
		       : NULL;
}

static void edit_selection(struct plan_draft *draft)
{
	const struct plan_request *request = draft->request;
	struct halves list = select_flights(draft);
	size_t count = draft_is_stuck(draft) ? 0 : list.count;

	list.count = 0;
	for (size_t i = 0; i < count; i++) {
		struct half *first = list.items[i],
			    *subject = find_subject(draft, first);

		if (subject != NULL)
			list.items[list.count++] = subject;
		else if (half_is_live(first) && !half_is_planned(first))
			draft_note(
				draft, PLAN_WARNING, NOTE_STATE, first, NULL);
	}

	if (request->action == PLAN_REPEAT && list.count > 0)
		repeat_flights(draft, &list);
	else if (request->action == PLAN_REBOOK)
		rebook_flights(draft, &list);
	else
		change_flights(draft, &list);
	if (draft->plan->flight_count == 0 && !draft_is_stuck(draft))
		draft_note(draft, PLAN_OBSTACLE, NOTE_NOTHING, NULL, NULL);
	free(list.items);
}

void edit_flights(struct plan_draft *draft)
{
	const struct plan_request *request = draft->request;

	if (request->action > PLAN_IMPORT)
		edit_selection(draft);
	for (size_t i = 0;
		request->action <= PLAN_IMPORT && i < request->flight_count;
		i++)
		(void)add_flight(draft, &request->flights[i]);
	if (request->action <= PLAN_REBOOK)
		book_wishes(draft);
	if (!draft_is_stuck(draft))
		index_aircraft(draft);
}
