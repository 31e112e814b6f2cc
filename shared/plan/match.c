/* plan/match.c -- find the wished flights that were booked before.
 *
 * The ledger has no row numbers, so a wish identifies its flight by the
 * aircraft, ports and departure that the flight has, or had at any time. The
 * passes go from certain matches to likely ones, and each booked flight stands
 * for one wish at most.
 */
#include "plan/internal.h"

/* An import reads the histories of so many flown flights, and of so many
 * dropped flights, that are far from every row. Their number has no other
 * bound, whereas a quota limits the live flights. */
enum { DISTANT_ENDED_MAX = 200 };

struct flight_key {
	const char *aircraft;
	const struct known_port *from, *to;
	time_ms start;
	struct half *take_off; /* a wish has it after its match */
	time_ms reach_ms;      /* of a copy: see reach_of */

	struct flight_key *flight; /* the flight that a wish has claimed */
	bool was_cancelled; /* a cancelled flight is equal to this wish */
	bool is_traced;     /* this flight's history is compared */
	size_t search;      /* the last search that visited this flight */
};

struct flight_matcher {
	struct plan_draft *draft;
	struct flight_key *wished, *booked;
	size_t wished_count, booked_count;
	size_t search; /* from 1; it changes whenever the claims do */
};

static bool has_route(const struct flight_key *a, const struct flight_key *b)
{
	return a->from == b->from && a->to == b->to;
}

static bool has_aircraft(const struct flight_key *a, const struct flight_key *b)
{
	return strcmp(a->aircraft, b->aircraft) == 0;
}

static time_ms distance(const struct flight_key *a, const struct flight_key *b)
{
	return latest_of(a->start - b->start, b->start - a->start);
}

static bool is_equal(const struct flight_key *a, const struct flight_key *b)
{
	return a->start == b->start && has_route(a, b) && has_aircraft(a, b);
}

static void set_match(struct flight_matcher *self, size_t flight,
	struct half *take_off, enum plan_status status)
{
	self->wished[flight].take_off = take_off;
	self->draft->plan->flights[flight].status = status;
	take_off->is_marked = true;
}

static bool has_left(const struct half *take_off)
{
	return !half_is_live(take_off) && !half_is_dropped(take_off);
}

static bool is_cancelled(const struct half *take_off)
{
	return take_off->row->record.state == PERCH_CANCELLED &&
	       take_off->pair->row->record.state == PERCH_CANCELLED;
}

/* The flight has another time, pad, length or alternate than its row asks for.
 */
static const struct half *find_difference(struct plan_draft *draft,
	const struct plan_wish *wish, const struct half *take_off)
{
	const struct half *landing = take_off->pair;

	for (size_t i = 0; i < 2; i++) {
		const struct half *half = i == 0 ? take_off : landing;
		const struct plan_slot *slot = &wish->halves[i];
		struct plan_slot booked = past_booked_slot(half);

		if (slot->start != booked.start ||
			(slot->pad[0] != '\0' && !wish->prefers_pads &&
				strcmp(slot->pad, booked.pad) != 0) ||
			(i == 0 && slot->length_ms != 0 &&
				slot->length_ms != booked.length_ms))
			return half;
	}
	return wish->alternate_port[0] != '\0' && need_record(draft, landing) &&
			       half_lacks_alternate(landing, wish)
		       ? landing
		       : NULL;
}

/* A row differs from its flight. `is_certain`: it cannot be a further flight.
 */
static void set_changed(struct flight_matcher *self, size_t flight,
	struct half *take_off, const struct half *shown, bool is_certain)
{
	struct plan_draft *draft = self->draft;
	enum plan_changes choice = draft->request->action == PLAN_IMPORT
					   ? draft->request->changes
					   : PLAN_KEEP;
	bool is_known = need_record(draft, take_off);

	if (need_record(draft, take_off->pair) && is_known &&
		choice == PLAN_APPLY && half_can_change(take_off)) {
		set_match(self, flight, take_off, PLAN_CHANGED);
		return;
	}
	set_match(self, flight, take_off, PLAN_DIFFERS);
	draft_note_wish(draft,
		choice == PLAN_ASK && !is_certain ? PLAN_OBSTACLE
						  : PLAN_WARNING,
		NOTE_DIFFERS, flight, shown);
}

/* ---- flights that have changed since their booking ---- */

static bool is_nearby(
	const struct flight_key *wish, const struct flight_key *booked)
{
	if (half_is_dropped(booked->take_off))
		return distance(wish, booked) < PLAN_WAIT_MS &&
		       has_aircraft(wish, booked);
	return distance(wish, booked) <= LOCAL_DAY_MS ||
	       (!has_left(booked->take_off) && has_aircraft(wish, booked));
}

/* Return how many entries of a flight's history are compared with the wishes.
 * PLAN_ADD compares only the original booking. */
static size_t count_states(
	const struct flight_matcher *self, const struct flight_key *booked)
{
	size_t count = booked->take_off->row->change_count;

	return self->draft->request->changes == PLAN_ADD && count > 0 ? 1
								      : count;
}

/* True if an entry of a flight's history has the aircraft, the ports and the
 * departure of a wish. A copy may also have been booked before its model was
 * delayed. */
static bool was_equal_at(struct flight_matcher *self, size_t flight,
	const struct flight_key *booked, size_t state)
{
	const struct flight_key *wish = &self->wished[flight];
	const struct known_change *then =
		&booked->take_off->row->changes[state];
	time_ms delay_ms = self->draft->copies[flight].delay_ms;

	return has_route(wish, booked) &&
	       (then->start == wish->start ||
		       (state == 0 && then->start == wish->start - delay_ms &&
			       distance(wish, booked) < PLAN_WAIT_MS)) &&
	       strcmp(then->aircraft, wish->aircraft) == 0;
}

static bool was_equal(struct flight_matcher *self, size_t flight,
	const struct flight_key *booked)
{
	for (size_t state = 0; state < count_states(self, booked); state++) {
		if (was_equal_at(self, flight, booked, state))
			return true;
	}
	return false;
}

/* Ask for the histories of a whole route in one round, not link by link. */
static void need_route(
	struct flight_matcher *self, const struct flight_key *route)
{
	for (size_t i = 0; i < self->wished_count; i++) {
		const struct flight_key *other = self->wished[i].flight;

		if (other != NULL && has_route(other, route) &&
			half_is_live(other->take_off) &&
			other->take_off->row->record.version != 1)
			(void)need_history(self->draft, other->take_off);
	}
}

/* Give a flight to a wish that it was equal to. If that wish has claimed
 * another flight, the other flight must find a wish in turn: this is the
 * augmenting path of a bipartite matching. For example, each flight of a
 * shuttle that is delayed by its own interval is equal to the next row, so the
 * path leads from the last flight to the first row. */
static bool claim_former(struct flight_matcher *self, struct flight_key *booked)
{
	struct plan_draft *draft = self->draft;
	struct half *take_off = booked->take_off;

	booked->search = self->search;
	if (take_off->row->record.version == 1 ||
		!draft_spend(draft, self->wished_count))
		return false;
	if (!need_history(draft, take_off)) {
		need_route(self, booked);
		return false;
	}

	/* The wish of the original booking comes first. */
	for (size_t state = 0; state < count_states(self, booked); state++) {
		for (size_t i = 0; i < self->wished_count; i++) {
			struct flight_key *wish = &self->wished[i];

			if (!was_equal_at(self, i, booked, state))
				continue;
			if (wish->flight == NULL
					? half_is_dropped(take_off)
					: wish->flight->search ==
							  self->search ||
						  !claim_former(
							  self, wish->flight))
				continue;
			set_match(self, i, take_off, PLAN_MOVED);
			wish->flight = booked;
			return true;
		}
	}
	return false;
}

/* True if a flight may belong to a wish without a match. A repeat has read only
 * the nearby flights: see need_copies. */
static bool is_candidate(struct flight_matcher *self,
	const struct flight_key *booked, size_t *distant_count)
{
	bool is_dropped = half_is_dropped(booked->take_off), is_wanted = false;

	for (size_t i = 0; i < self->wished_count; i++) {
		const struct flight_key *wish = &self->wished[i];

		if (wish->take_off != NULL || !has_route(wish, booked) ||
			(is_dropped && wish->was_cancelled))
			continue;
		if (is_nearby(wish, booked))
			return true;
		is_wanted = self->draft->request->action == PLAN_IMPORT;
	}
	return is_wanted && (half_is_live(booked->take_off) ||
				    (*distant_count)++ < DISTANT_ENDED_MAX);
}

/* Compare the histories of the dropped flights, or those of the other flights,
 * with the wishes. The latest flights come first. */
static void match_former(struct flight_matcher *self, bool is_dropped)
{
	struct plan_draft *draft = self->draft;
	size_t distant_count = 0;

	for (size_t i = self->booked_count; i-- > 0;) {
		struct flight_key *booked = &self->booked[i];
		struct half *take_off = booked->take_off;

		if (take_off->is_marked || take_off->row->record.version == 1 ||
			half_is_dropped(take_off) != is_dropped ||
			!draft_spend(draft, self->wished_count / 2) ||
			!is_candidate(self, booked, &distant_count))
			continue;

		booked->is_traced = true;
		/* This draft will be thrown away, and one need for the flight
		 * is enough. */
		if (!need_history(draft, take_off))
			take_off->is_marked = true;
		else if (claim_former(self, booked))
			self->search++;
	}
}

/* Leave a wish to the later passes. */
static void clear_match(struct flight_matcher *self, size_t flight)
{
	self->wished[flight].take_off = NULL;
	self->wished[flight].flight = NULL;
	self->draft->plan->flights[flight].status = PLAN_NEW;
}

/* A flight can be equal to one row, and have been equal to another row that has
 * no match. Either row can be the new one, so the user chooses. PLAN_APPLY
 * moves the flight back, which leaves the first row without a flight. */
static void match_contested(struct flight_matcher *self)
{
	struct plan_draft *draft = self->draft;
	const struct plan_flight *planned = draft->plan->flights;
	size_t distant_count = 0;

	for (size_t holder = self->wished_count; holder-- > 0;) {
		const struct flight_key *booked = self->wished[holder].flight;

		if (planned[holder].status != PLAN_SAME ||
			booked->take_off->row->record.version == 1 ||
			!draft_spend(draft, self->wished_count / 2) ||
			!is_candidate(self, booked, &distant_count) ||
			!need_history(draft, booked->take_off))
			continue;

		for (size_t i = 0; i < self->wished_count; i++) {
			const struct flight_key *wish = &self->wished[i];

			if (wish->take_off != NULL || wish->was_cancelled ||
				is_equal(wish, booked) ||
				!was_equal(self, i, booked))
				continue;
			set_changed(self, i, booked->take_off, booked->take_off,
				false);
			if (planned[i].status == PLAN_CHANGED)
				clear_match(self, holder);
			break;
		}
	}
}

/* Set the final status of a match, and add its note. This must follow
 * match_former, which can give a wish another flight. */
static void report_match(struct flight_matcher *self, size_t flight)
{
	struct plan_draft *draft = self->draft;
	struct plan_flight *planned = &draft->plan->flights[flight];
	struct half *take_off = self->wished[flight].take_off;
	const struct half *changed = NULL;

	if (half_is_dropped(take_off)) {
		take_off->is_marked = false;
		clear_match(self, flight);
		return;
	}
	if (planned->status == PLAN_MOVED)
		draft_note_wish(
			draft, PLAN_WARNING, NOTE_WAS_MOVED, flight, take_off);

	if (planned->status == PLAN_DIFFERS)
		changed = take_off;
	else if (has_left(take_off))
		planned->status = PLAN_FLOWN;
	else if (planned->status == PLAN_SAME &&
		 draft->request->action == PLAN_IMPORT)
		changed = find_difference(draft, &planned->wish, take_off);
	if (changed != NULL)
		set_changed(self, flight, take_off, changed, true);
}

/* ---- the passes: each looks at a wish and a flight that have no match yet
 * ---- */

static void match_present(struct flight_matcher *self, size_t flight,
	const struct flight_key *booked)
{
	if (!is_equal(&self->wished[flight], booked))
		return;
	if (half_is_dropped(booked->take_off))
		self->wished[flight].was_cancelled |=
			is_cancelled(booked->take_off);
	else
		set_match(self, flight, booked->take_off, PLAN_SAME);
}

/* The copies of a flight were booked before that flight was delayed. */
static void match_undelayed(struct flight_matcher *self, size_t flight,
	const struct flight_key *booked)
{
	const struct half *model = self->draft->copies[flight].model;
	struct flight_key wish = self->wished[flight];

	if (!has_route(&wish, booked) || !has_aircraft(&wish, booked) ||
		distance(&wish, booked) >= LOCAL_DAY_MS ||
		model->row->record.version == 1 ||
		!need_record(self->draft, booked->take_off))
		return;

	time_ms then = past_start_at(
		self->draft, model, booked->take_off->row->record.height);
	wish.start -= (model->old.start - then) % LOCAL_DAY_MS;
	if (wish.start != self->wished[flight].start &&
		is_equal(&wish, booked) && !half_is_dropped(booked->take_off))
		set_match(self, flight, booked->take_off, PLAN_DIFFERS);
}

/* Return the flight that has replaced a dropped flight, or NULL. `rebook`
 * replaces a lost flight. An import that gives a flight another aircraft and
 * another alternate cancels it, and books its successor in the same block. */
static struct half *find_successor(
	struct flight_matcher *self, const struct flight_key *dropped)
{
	struct plan_draft *draft = self->draft;

	if (!is_cancelled(dropped->take_off))
		return draft->request->action == PLAN_IMPORT &&
				       draft->request->changes != PLAN_ADD
			       ? past_successor(draft, dropped->take_off)
			       : NULL;

	for (size_t i = 0; i < self->booked_count && draft_spend(draft, 1);
		i++) {
		const struct flight_key *other = &self->booked[i];
		struct half *take_off = other->take_off;

		if (has_route(other, dropped) &&
			!has_aircraft(other, dropped) &&
			distance(other, dropped) < PLAN_WAIT_MS &&
			!take_off->is_marked && !half_is_dropped(take_off) &&
			need_record(draft, take_off) &&
			take_off->row->record.height ==
				past_end_height(draft, dropped->take_off) &&
			past_first_start(draft, take_off) == dropped->start)
			return take_off;
	}
	return NULL;
}

static bool was_dropped(struct flight_matcher *self, size_t flight,
	const struct flight_key *booked)
{
	return (is_equal(&self->wished[flight], booked) ||
		       (booked->is_traced &&
			       was_equal(self, flight, booked))) &&
	       half_is_dropped(booked->take_off);
}

static void match_dropped(struct flight_matcher *self, size_t flight,
	const struct flight_key *booked)
{
	struct plan_draft *draft = self->draft;

	if (!was_dropped(self, flight, booked))
		return;

	struct half *successor = find_successor(self, booked);
	bool is_free = successor != NULL && !successor->is_marked &&
		       !half_is_dropped(successor);

	/* The ledger does not link the two flights. A flight that was booked
	 * for another departure may be a further flight. */
	if (is_free && past_first_start(draft, successor) == booked->start) {
		set_match(self, flight, successor, PLAN_MOVED);
		draft_note_wish(
			draft, PLAN_WARNING, NOTE_WAS_MOVED, flight, successor);
	} else if (self->wished[flight].start <= draft->now) {
		set_match(self, flight, booked->take_off, PLAN_MISSED);
	} else if (is_free) {
		set_changed(self, flight, successor, successor, false);
	}
}

static bool is_retimed(const struct flight_key *a, const struct flight_key *b)
{
	return has_route(a, b) && distance(a, b) < LOCAL_DAY_MS &&
	       has_aircraft(a, b) &&
	       !port_is_night(a->from, earlier_of(a->start, b->start),
		       latest_of(a->start, b->start));
}

/* If a route has as many rows as flights on a day, they match in order.
 * Otherwise the nearest ones do. */
static void match_retimed(struct flight_matcher *self, size_t flight,
	const struct flight_key *booked)
{
	const struct flight_key *wish = &self->wished[flight];
	size_t counts[2] = {0}, earlier[2] = {0};
	bool is_nearest = true;

	if (!is_retimed(wish, booked) || !half_is_live(booked->take_off))
		return;
	for (size_t i = 0; i < self->wished_count + self->booked_count &&
			   draft_spend(self->draft, 1);
		i++) {
		bool is_booked = i >= self->wished_count;
		const struct flight_key *peer =
			is_booked ? &self->booked[i - self->wished_count]
				  : &self->wished[i];

		if (!is_retimed(wish, peer) ||
			(peer->take_off != NULL &&
				(peer->take_off->is_marked ||
					!half_is_live(peer->take_off))))
			continue;
		counts[is_booked]++;
		earlier[is_booked] +=
			peer->start < (is_booked ? booked : wish)->start;
		is_nearest &= distance(peer, is_booked ? wish : booked) >=
			      distance(wish, booked);
	}

	if (counts[0] == counts[1] ? earlier[0] == earlier[1] : is_nearest)
		set_changed(self, flight, booked->take_off, booked->take_off,
			false);
}

/* The row has another port, or another aircraft. */
static void match_corrected(struct flight_matcher *self, size_t flight,
	const struct flight_key *booked)
{
	const struct flight_key *wish = &self->wished[flight];
	struct half *take_off = booked->take_off;

	if (wish->start == booked->start && half_is_live(take_off) &&
		has_route(wish, booked) != has_aircraft(wish, booked))
		set_changed(self, flight, take_off,
			wish->to != booked->to ? take_off->pair : take_off,
			false);
}

/* Without its history, a changed flight nearby may be the wished one. */
static void match_unknown(struct flight_matcher *self, size_t flight,
	const struct flight_key *booked)
{
	const struct flight_key *wish = &self->wished[flight];

	if (!booked->is_traced || booked->take_off->row->change_count > 0 ||
		!half_is_live(booked->take_off) || !has_route(wish, booked) ||
		!has_aircraft(wish, booked) ||
		distance(wish, booked) >= LOCAL_DAY_MS)
		return;
	set_match(self, flight, booked->take_off, PLAN_LEFT_OUT);
	draft_note_wish(self->draft, PLAN_WARNING, NOTE_MAYBE_MOVED, flight,
		booked->take_off);
}

/* A file that is imported again must not undo a cancellation. */
static void set_cancelled(
	struct flight_matcher *self, size_t flight, struct half *take_off)
{
	set_match(self, flight, take_off, PLAN_LEFT_OUT);
	draft_note_wish(
		self->draft, PLAN_WARNING, NOTE_WAS_CANCELLED, flight, NULL);
}

static void match_cancelled(struct flight_matcher *self, size_t flight,
	const struct flight_key *booked)
{
	if (was_dropped(self, flight, booked) && is_cancelled(booked->take_off))
		set_cancelled(self, flight, booked->take_off);
}

/* A lost flight is booked again, unless its replacement was cancelled. */
static void match_lost(struct flight_matcher *self, size_t flight,
	const struct flight_key *booked)
{
	if (!was_dropped(self, flight, booked))
		return;

	struct half *successor = find_successor(self, booked);
	if (successor != NULL && !successor->is_marked &&
		is_cancelled(successor)) {
		set_cancelled(self, flight, successor);
		return;
	}
	set_match(self, flight, booked->take_off, PLAN_NEW);
	draft_note_wish(
		self->draft, PLAN_WARNING, NOTE_WAS_DROPPED, flight, NULL);
}

static void run_pass(
	struct flight_matcher *self, void (*match)(struct flight_matcher *,
					     size_t, const struct flight_key *))
{
	for (size_t i = 0; i < self->wished_count; i++) {
		struct flight_key *wish = &self->wished[i];

		if (wish->take_off != NULL ||
			!draft_spend(self->draft, self->booked_count / 2))
			continue;
		for (size_t k = 0;
			k < self->booked_count && wish->take_off == NULL; k++) {
			if (!self->booked[k].take_off->is_marked)
				match(self, i, &self->booked[k]);
			if (wish->take_off != NULL)
				wish->flight = &self->booked[k];
		}
	}
}

/* ---- all passes ---- */

static void list_booked(struct flight_matcher *self, time_ms from)
{
	struct plan_draft *draft = self->draft;
	struct halves list = {0};

	for (size_t i = 0; i < draft->facts->row_count; i++) {
		struct half *half = &draft->halves[i];

		if (half->pair != NULL && half->movement == PERCH_DEPARTURE &&
			half->old.start >= from &&
			(half->aircraft[0] != '\0' ||
				draft->request->action == PLAN_REPEAT))
			halves_add(&list, half);
	}
	halves_sort(&list, halves_by_start);

	for (size_t i = 0; i < list.count && draft_spend(draft, 50); i++) {
		struct half *half = list.items[i];
		const struct known_row *landing = half->pair->row;

		*APPEND(self->booked, self->booked_count) = (struct flight_key){
			half->aircraft, half->port,
			landing->planned_port != NULL ? landing->planned_port
						      : landing->port,
			past_booked_slot(half).start, half};
	}
	free(list.items);
}

static void run_passes(struct flight_matcher *self)
{
	const struct plan_request *request = self->draft->request;

	if (request->action == PLAN_REPEAT)
		run_pass(self, match_undelayed);
	run_pass(self, match_present);
	match_former(self, false);
	match_former(self, true);
	if (request->action == PLAN_IMPORT && request->changes != PLAN_ADD)
		match_contested(self);
	for (size_t i = 0; i < self->wished_count; i++) {
		if (self->wished[i].flight != NULL)
			report_match(self, i);
	}
	run_pass(self, match_dropped);

	if (request->action == PLAN_IMPORT && request->changes != PLAN_ADD) {
		run_pass(self, match_retimed);
		run_pass(self, match_corrected);
	}
	if (request->changes != PLAN_ADD)
		run_pass(self, match_unknown);
	if (request->action == PLAN_IMPORT && request->changes != PLAN_ADD)
		run_pass(self, match_cancelled);
	run_pass(self, match_lost);
}

/* Return how far from a wish the flight of another aircraft can be that stands
 * for it. The successor of a cancelled flight is near that flight. */
static time_ms reach_of(struct plan_draft *draft, const struct flight_key *wish)
{
	struct halves own = index_of_aircraft(draft, wish->aircraft);

	for (size_t i = 0; i < own.count; i++) {
		const struct half *half = own.items[i];

		if (half->row->record.state == PERCH_CANCELLED &&
			half->port == wish->from &&
			llabs(half->old.start - wish->start) < PLAN_WAIT_MS)
			return 2 * LOCAL_DAY_MS;
	}
	return LOCAL_DAY_MS;
}

/* Ask for the landing of a take-off that may stand for a copy. */
static void need_landing(struct flight_matcher *self, const struct half *half)
{
	for (size_t i = 0;
		i < self->wished_count && draft_spend(self->draft, 1); i++) {
		const struct flight_key *wish = &self->wished[i];

		if (half->port == wish->from &&
			llabs(half->old.start - wish->start) <=
				wish->reach_ms &&
			(half->row->record.version != 1 ||
				wish->reach_ms > LOCAL_DAY_MS)) {
			(void)need_half(self->draft, &half->row->record.pair);
			return;
		}
	}
}

/* A copy can have got another aircraft, but it keeps its ports. So a repeat
 * needs only the flights of its own aircraft, the timetables around its
 * take-offs, and the log of those flights around them that have left. */
static void need_copies(struct flight_matcher *self, time_ms from)
{
	struct plan_draft *draft = self->draft;
	struct period left = {INT64_MAX,
		draft->now - draft->now % LOCAL_HOUR_MS + 2 * LOCAL_HOUR_MS};

	for (size_t i = 0; i < self->wished_count; i++) {
		struct flight_key *wish = &self->wished[i];

		(void)need_flights(
			draft, PLAN_NEED_FLIGHTS, wish->aircraft, from);
		(void)need_flights(draft, PLAN_NEED_LOG, wish->aircraft, from);
		wish->reach_ms = reach_of(draft, wish);
		for (time_ms day = wish->start - wish->reach_ms;
			day < wish->start + wish->reach_ms; day += LOCAL_DAY_MS)
			(void)need_timetable(
				draft, wish->from, day, day + LOCAL_DAY_MS + 1);
		left.from = earlier_of(left.from, wish->start - wish->reach_ms);
	}
	(void)need_log(draft, left);

	for (size_t i = 0; i < draft->facts->row_count; i++) {
		const struct half *half = &draft->halves[i];

		if (half->movement == PERCH_DEPARTURE && half->pair == NULL &&
			half->row->record.has_pair)
			need_landing(self, half);
	}
}

void match_flights(struct plan_draft *draft, struct half **booked)
{
	const struct plan *plan = draft->plan;
	struct flight_matcher self = {draft, .search = 1};
	time_ms from = draft->now;

	for (size_t i = 0; i < plan->flight_count; i++) {
		const struct plan_wish *wish = &plan->flights[i].wish;

		*APPEND(self.wished, self.wished_count) = (struct flight_key){
			wish->aircraft,
			known_find_port(draft->facts, wish->halves[0].port),
			known_find_port(draft->facts, wish->halves[1].port),
			wish->halves[0].start};
		from = earlier_of(from, wish->halves[0].start);
		/* The flight of a coming row may have flown two days early. */
		if (draft->request->action == PLAN_IMPORT &&
			wish->halves[0].start > draft->now)
			from = earlier_of(
				from, wish->halves[0].start - LOCAL_DAY_MS);
	}

	if (draft->request->action == PLAN_REPEAT) {
		need_copies(&self, from);
	} else {
		(void)need_flights(draft, PLAN_NEED_FLIGHTS, "", from);
		(void)need_flights(draft, PLAN_NEED_LOG, "", from);
	}
	if (!draft_is_stuck(draft)) {
		list_booked(&self, from - LOCAL_DAY_MS);
		run_passes(&self);
	}

	for (size_t i = 0; i < self.wished_count; i++)
		booked[i] = plan->flights[i].status == PLAN_NEW
				    ? NULL
				    : self.wished[i].take_off;
	free(self.wished);
	free(self.booked);
}
