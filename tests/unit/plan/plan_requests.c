/* tests/unit/plan/plan_requests.c -- random requests, and plans of several
 * transactions.
 *
 * dispatcher.h checks each plan's price. Here, the ledger must grant each plan
 * without an obstacle, and the day after it must be one that can be flown,
 * except where the plan has warned. PERCH_SEEDS=N tries more days.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include "base/random.h"
#include "dispatcher.h"

enum { FLEET = 5, REQUESTS = 40, TRIP_MAX = 6 };

static const char *const fleet[] = {"JA1", "JA2", "JA3", "JA4", "JA5"};
static const char *const ports[] = {
	"naha", "haneda", "kansai"}; /* with 1, 2 and 3 pads */
static const char *const pads[] = {"A", "B", "C"};

static struct random dice;
static time_ms gap_ms;   /* each port's buffers */
static size_t day_count; /* random times are spread over so many days */
static const struct perch_reservation *day[BOOKINGS_MAX];
static size_t signed_plans[PLAN_REASSIGN + 1], movements;

AROUND_EACH(ledger_open, ledger_close);

#define SET_NAME(array, text) snprintf(array, sizeof(array), "%s", text)

static int64_t below(size_t bound)
{
	return (int64_t)random_below(&dice, bound);
}

/* ---- a day that can be flown ---- */

/* By position in the archive: the take-off that a landing does not reach. */
static const struct perch_reservation *gaps[BOOKINGS_MAX];

static bool has_warned(const struct perch_reservation *half)
{
	for (size_t i = 0; i < plan.note_count; i++) {
		const struct plan_note *note = &plan.notes[i];
		bool is_gap = (note->kind >= NOTE_LONG &&
				      note->kind <= NOTE_UNHELD) ||
			      note->kind == NOTE_ELSEWHERE ||
			      note->kind == NOTE_NEXT_ELSEWHERE;

		if (is_gap && note->other.start == half->start &&
			strcmp(note->other.aircraft, half->aircraft) == 0)
			return true;
	}
	return false;
}

/* Update `gaps`. With `is_checked`, a new gap needs a warning. */
static void find_gaps(bool is_checked)
{
	for (size_t k = 0; k < FLEET; k++) {
		size_t count = list_day(day, fleet[k]);

		for (size_t i = 1; i < count; i++) {
			const struct perch_reservation *landing = day[i - 1],
						       *next = day[i];
			size_t at = (size_t)((const struct archived *)landing -
					     archive.bookings);
			bool is_night =
				next->start - landing->start >= 4 * HOUR &&
				next->start / DAY_MS !=
					(landing->start - 3 * HOUR) / DAY_MS;
			bool is_held = strcmp(landing->port, next->port) == 0 &&
				       strcmp(landing->pad, next->pad) == 0 &&
				       landing->end + gap_ms == next->start;

			if (landing->movement == PERCH_DEPARTURE) {
				EXPECT(is_id(&landing->pair, &next->id),
					"%s flies two legs at once", fleet[k]);
				continue;
			}
			EXPECT(landing->end <= next->start ||
					landing->state > PERCH_CONFIRMED,
				"%s leaves during its landing", fleet[k]);
			EXPECT(!is_checked || is_held || is_night ||
					gaps[at] == next ||
					has_warned(landing) || has_warned(next),
				"%s has a gap at %s, minute %d", fleet[k],
				landing->port,
				(int)((landing->start - MONDAY) / MINUTE));
			gaps[at] = is_held || is_night ? NULL : next;
		}
	}
}

/* Only the request's flights get another start or aircraft, or end. */
static void check_steps(const struct plan_request *request)
{
	for (size_t i = 0; i < plan.step_count; i++) {
		const struct plan_step *step = &plan.steps[i];
		const struct plan_window *own =
			plan.flights[step->flight].before;
		time_ms by_ms = step->after.start - step->before.start;
		bool is_own = is_id(&step->before.id, &own[0].id) ||
			      is_id(&step->before.id, &own[1].id);

		if (step->kind == PERCH_OP_AMEND ||
			step->kind == PERCH_OP_EXTEND)
			EXPECT(by_ms == 0 ||
					(is_own &&
						(request->action ==
								PLAN_IMPORT ||
							by_ms ==
								request->by_ms)),
				"step %zu moves too much", i);
		else
			EXPECT(is_own || step->kind == PERCH_OP_RESERVE,
				"step %zu is not asked for", i);
	}
	EXPECT(request->action != PLAN_CANCEL || cost <= 0,
		"a cancellation costs more");
}

/* The ledger has each flight as the plan has shown it. */
static void check_flights(void)
{
	for (size_t i = 0; i < 2 * plan.flight_count; i++) {
		const struct plan_window *shown =
			&plan.flights[i / 2].after[i % 2];
		size_t count = list_day(day, shown->aircraft), at = 0;

		while (at < count &&
			!(day[at]->start == shown->start &&
				day[at]->end == shown->end &&
				strcmp(day[at]->port, shown->port) == 0 &&
				strcmp(day[at]->pad, shown->pad) == 0))
			at++;
		EXPECT(shown->start < f->now || at < count,
			"flight %zu is not as shown", i / 2);
	}
}

/* ---- random requests ---- */

static time_ms some_time(void)
{
	time_ms minutes = 2 + below(below(5) == 0 ? 2000 : 300);

	return (f->now / MINUTE + minutes) * MINUTE +
	       (day_count > 1 ? below(day_count) * DAY_MS : 0);
}

static const struct perch_reservation *some_booking(bool is_live)
{
	for (int tries = 0; archive.count > 0 && tries < 30; tries++) {
		const struct perch_reservation *one =
			&archive.bookings[below(archive.count)].now;

		if (one->start > f->now &&
			(is_live ? one->state <= PERCH_CONFIRMED &&
						one->flags == 0
				 : one->state >= PERCH_CANCELLED))
			return one;
	}
	return NULL;
}

/* Most trips begin where their aircraft is. */
static size_t some_trip(struct plan_wish *out)
{
	const char *aircraft = fleet[below(FLEET)], *port = ports[below(3)];
	size_t count = 1 + (size_t)below(TRIP_MAX),
	       booked = list_day(day, aircraft);
	time_ms time = some_time(),
		length_ms = below(3) == 0 ? (2 + below(6)) * MINUTE : 0;

	for (size_t i = 0; i < booked && day[i]->start < time; i++)
		port = day[i]->port;
	for (size_t i = 0; i < count; i++) {
		size_t goal = (size_t)(below(5) + 1) / 2;

		out[i] = (struct plan_wish){
			.halves = {{.start = time, .length_ms = length_ms},
				{.start = time + (12 + below(20)) * MINUTE,
					.length_ms = length_ms}}};
		SET_NAME(out[i].aircraft, aircraft);
		SET_NAME(out[i].halves[0].port, port);
		SET_NAME(out[i].halves[1].port, port = ports[goal]);
		SET_NAME(out[i].halves[1].pad,
			below(6) == 0 ? pads[below(goal + 1)] : "");
		SET_NAME(out[i].alternate_port, below(6) == 0 ? "kansai" : "");
		time = out[i].halves[1].start + (10 + below(40)) * MINUTE;
	}
	return count;
}

/* Write booked flights as the rows of a file, with some corrections. */
static size_t some_file(struct plan_wish *out)
{
	size_t count = 0, booked = list_day(day, fleet[below(FLEET)]);

	for (size_t i = 0; i + 1 < booked && count < TRIP_MAX; i++) {
		time_ms by_ms = below(2) * (below(21) - 10) * MINUTE;

		if (day[i]->movement != PERCH_DEPARTURE)
			continue;
		out[count] = (struct plan_wish){
			.halves = {{.start = day[i]->start + by_ms},
				{.start = day[i + 1]->start + by_ms +
					  (below(3) - 1) * MINUTE}}};
		SET_NAME(out[count].aircraft, below(12) == 0
						      ? fleet[below(FLEET)]
						      : day[i]->aircraft);
		SET_NAME(out[count].halves[0].port, day[i]->port);
		SET_NAME(out[count].halves[1].port,
			below(12) == 0 ? ports[below(3)] : day[i + 1]->port);
		count++;
	}
	return count;
}

static void some_options(struct plan_request *request)
{
	request->changes =
		below(2) == 0 ? PLAN_APPLY : (enum plan_changes)below(4);
	request->scope =
		(enum plan_scope)below(request->action >= PLAN_CANCEL ? 2 : 3);
	request->searches = below(3) > 0;
	request->is_series = below(4) == 0;
	request->by_ms = (below(below(8) == 0 ? 3000 : 100) - 30) * MINUTE;
	request->weekdays = (unsigned)below(128);
	request->last_date = MONDAY + (1 + below(3)) * DAY_MS;
	request->skips_days = below(4) > 0;
	request->holds_nights = below(4) == 0;
	request->changes_pads = below(3) > 0;
	request->allows_jumps = below(5) == 0;
	request->is_carried = below(15) == 0;
	request->is_one_by_one =
		request->action == PLAN_IMPORT && below(2) == 0;
	SET_NAME(request->aircraft, fleet[below(FLEET)]);
	request->swaps = request->action == PLAN_REASSIGN && below(2) == 0;
	if (below(5) == 0)
		request->pads[below(2)][0] = 'A';
	if (request->action == PLAN_AMEND)
		request->by_ms = (below(21) - 10) * MINUTE;
}

static void make_request(void)
{
	struct plan_wish wishes[TRIP_MAX];
	struct plan_request request = {
		below(4) == 0 ? PLAN_BOOK
			      : (enum plan_action)below(PLAN_REASSIGN + 1),
		wishes};
	const struct perch_reservation *named =
		some_booking(request.action != PLAN_REBOOK);
	struct plan_selected selected = {0};

	if (named == NULL)
		request.action = PLAN_BOOK;
	else
		selected.id = named->id;
	request.selected = &selected;
	request.selected_count = 1;
	request.flight_count = request.action == PLAN_IMPORT && below(2) == 0
				       ? some_file(wishes)
				       : some_trip(wishes);
	some_options(&request);

	find_gaps(false);
	if (!dispatcher_plan(&request)) {
		EXPECT(plan.obstacle_count > 0,
			"action %d: step %zu is refused: %s", request.action,
			trial.refused_step, refusal_name(trial.refusal.code));
		return;
	}
	check_steps(&request);
	dispatcher_sign(NULL);
	check_flights();
	find_gaps(!request.is_carried);
	signed_plans[request.action] += plan.step_count > 0;
}

/* Fly all windows that begin in the next time. People carry away an aircraft
 * without a held pad. */
static void fly_until(time_ms until)
{
	while (f->now < until) {
		go_to((f->now / MINUTE + 1) * MINUTE);
		for (size_t i = 0; i < archive.count; i++) {
			const struct perch_reservation *one =
				&archive.bookings[i].now;

			if (one->state == PERCH_OVERSTAY)
				(void)vacated(TOWER, one->port, one->pad);
			else if (one->state == PERCH_CONFIRMED &&
				 one->start <= f->now &&
				 (one->movement == PERCH_DEPARTURE ||
					 one->flags != 0))
				movements += dispatcher_move(one);
		}
	}
}

static void disturb(void)
{
	size_t port = (size_t)below(3);
	const char *pad = pads[below(port + 1)];
	time_ms start = some_time();

	if (below(3) == 0)
		(void)reserve(BOB, ports[port], pad, start, start + 5 * MINUTE);
	else if (below(15) == 0)
		(void)close_pad(TOWER, ports[port], pad, start + HOUR,
			start + 2 * HOUR, "");
	else if (below(8) == 0)
		fly_until(f->now + below(40) * MINUTE);
	archive_block();
}

static void open_day(uint64_t seed)
{
	random_seed(&dice, seed);
	gap_ms = below(3) * MINUTE;
	day_count = 1;
	dispatcher_open(gap_ms / 2);
	memset(gaps, 0, sizeof(gaps));
	assert_int_equal(
		set_price(TOWER, "haneda", "base", "300 + 20 * length"), 0);
	assert_int_equal(set_notice(TOWER, "haneda", below(3) * HOUR), 0);
}

static void vary_ports(void)
{
	struct op_set_port naha = unchanged_port("naha");

	naha.lead = (uint64_t)(below(2) * 10 * MINUTE);
	naha.hold = below(4) == 0 ? 9 * MINUTE + MINUTE / 2 : 0;
	assert_int_equal(set_port(&naha), 0);
	if (below(3) == 0)
		assert_int_equal(set_hours(TOWER, "kansai", "hours",
					 "Mo-Su 06:00-20:00"),
			0);
	if (below(3) == 0)
		assert_int_equal(set_group("kansai", "C", "B"), 0);
	if (below(4) == 0)
		assert_int_equal(
			set_rule(TOWER, "haneda", "short", "length > 180"), 0);
}

static uint64_t seed_count(uint64_t usual)
{
	const char *given = getenv("PERCH_SEEDS");

	return given != NULL ? strtoull(given, NULL, 10) : RUNS_OF(usual);
}

TEST(random_plans_are_granted_and_can_be_flown)
{
	for (uint64_t seed = 0; seed < seed_count(60); seed++) {
		open_day(seed);
		vary_ports();

		for (int i = 0; i < REQUESTS; i++) {
			snprintf(test_place, sizeof(test_place),
				"seed %d, request %d", (int)seed, i);
			disturb();
			make_request();
		}
	}

	for (size_t i = 0; i <= PLAN_REASSIGN; i++) {
		print_message(
			"action %zu: %zu plans signed\n", i, signed_plans[i]);
		assert_true(signed_plans[i] > 0);
	}
	assert_true(movements > 0);
}

/* These requests read only a part of the company's flights. */
static void plan_from_a_part(void)
{
	static const enum plan_action actions[] = {
		PLAN_DELAY, PLAN_DELAY, PLAN_CANCEL, PLAN_REPEAT};
	const struct perch_reservation *named = some_booking(true);
	struct plan_request request = {actions[below(4)], .selected_count = 1};

	if (named == NULL)
		return;
	request.selected = &(struct plan_selected){named->id};
	some_options(&request);
	request.is_series = false;
	request.by_ms += below(3) == 0 ? below(6) * DAY_MS : 0;
	request.last_date = MONDAY + below(day_count) * DAY_MS;
	if (request.action != PLAN_REPEAT)
		request.scope = PLAN_FLEET;
	(void)dispatcher_plan(&request);
}

/* With seed 105, an aircraft waits on its pad for four days. */
TEST(a_part_of_the_flights_gives_the_same_plan_as_all)
{
	for (uint64_t seed = 105; seed < 105 + seed_count(60) / 6; seed++) {
		open_day(seed);
		vary_ports();
		day_count = 9;

		for (int i = 0; i < 2 * REQUESTS; i++) {
			snprintf(test_place, sizeof(test_place),
				"seed %d, request %d", (int)seed, i);
			disturb();
			make_request();
			plan_from_a_part();
		}
	}
}

/* ---- several transactions ---- */

static void check_after_tx(void)
{
	for (size_t i = 0; i < plan.note_count; i++) {
		if (plan.notes[i].kind == NOTE_TWO_STEPS)
			return;
	}
	find_gaps(true);
	for (size_t i = 0; i < archive.count; i++) {
		const struct perch_reservation *one = &archive.bookings[i].now;

		EXPECT(one->movement == PERCH_ARRIVAL ||
				find_booking(&one->pair)->start - one->start ==
					10 * MINUTE,
			"a flight is torn");
	}
}

/* The fleet shuttles between two ports, which have a pad for each aircraft
 * together. */
static void book_shuttles(size_t count)
{
	static struct plan_wish wishes[PLAN_FLIGHTS_MAX];
	time_ms ground_ms = (8 + below(10)) * MINUTE;

	for (size_t i = 0; i < count; i++) {
		size_t aircraft = i % FLEET, round = i / FLEET;
		time_ms start = MONDAY + 7 * HOUR +
				(time_ms)round * (10 * MINUTE + ground_ms);

		wishes[i] = (struct plan_wish){
			.halves = {{.start = start},
				{.start = start + 10 * MINUTE}}};
		SET_NAME(wishes[i].aircraft, fleet[aircraft]);
		SET_NAME(wishes[i].halves[0].port,
			ports[1 + (round + aircraft) % 2]);
		SET_NAME(wishes[i].halves[1].port,
			ports[2 - (round + aircraft) % 2]);
	}
	EXPECT(dispatcher_plan(&(struct plan_request){
		       PLAN_BOOK, wishes, count, .searches = true}),
		"no shuttles");
	dispatcher_sign(check_after_tx);
}

/* Stop a delay after some transactions, and plan its rest. */
static void interrupt(struct plan_request request, size_t done)
{
	static struct plan_selected rest[2 * PLAN_FLIGHTS_MAX];

	for (size_t i = 0; i < 2 * plan.flight_count; i++) {
		const struct plan_window *old =
			&plan.flights[i / 2].before[i % 2];

		rest[i] = (struct plan_selected){old->id, old->start};
	}
	request.selected = rest;
	request.selected_count = 2 * plan.flight_count;
	request.scope = PLAN_FLIGHT;
	for (size_t i = 0; i < done; i++) {
		dispatcher_send(i);
		check_after_tx();
	}

	EXPECT(dispatcher_plan(&request), "the rest is refused");
	dispatcher_sign(NULL);
	for (size_t i = 0; i < request.selected_count; i++)
		assert_int_equal(find_booking(&rest[i].id)->start,
			rest[i].start + request.by_ms);
}

TEST(each_transaction_leaves_whole_flights_and_held_stops)
{
	for (uint64_t seed = 0; seed < seed_count(60) / 4; seed++) {
		snprintf(test_place, sizeof(test_place), "seed %d", (int)seed);
		open_day(seed);
		book_shuttles(40 + (size_t)below(30));

		list_day(day, "JA1");
		struct plan_selected first = {day[0]->id};
		struct plan_request request = {PLAN_DELAY, .selected = &first,
			.selected_count = 1, .scope = PLAN_FLEET,
			.by_ms = (2 * below(60) - 59) * MINUTE,
			.changes_pads = true};
		EXPECT(dispatcher_plan(&request) && plan.tx_count > 1,
			"step %zu of the delay: %s", trial.refused_step,
			refusal_name(trial.refusal.code));
		if (seed % 2 == 0)
			dispatcher_sign(check_after_tx);
		else
			interrupt(request, 1);

		plan.note_count = 0;
		find_gaps(true);
	}
}

/* Each aircraft circles at its own port, so that all flights overlap. */
static void book_circles(size_t count)
{
	static struct plan_wish wishes[PLAN_FLIGHTS_MAX];

	for (size_t i = 0; i < 2 * count; i++) {
		time_ms start = MONDAY + 6 * HOUR + (time_ms)i * 10 * MINUTE;

		wishes[i] = (struct plan_wish){
			.halves = {{.start = start},
				{.start = start + 10 * MINUTE}}};
		SET_NAME(wishes[i].aircraft, fleet[i % 2]);
		SET_NAME(wishes[i].halves[0].port, ports[1 + i % 2]);
		SET_NAME(wishes[i].halves[1].port, ports[1 + i % 2]);
	}
	assert_true(dispatcher_plan(
		&(struct plan_request){PLAN_BOOK, wishes, 2 * count}));
	dispatcher_sign(NULL);
}

/* Swap two days, and plan the rest anew after `done` transactions. */
static void swap_circles(size_t count, size_t tx_count, size_t done)
{
	static struct plan_flight flights[PLAN_FLIGHTS_MAX];
	static struct plan_selected rest[PLAN_FLIGHTS_MAX];

	open_day(1);
	book_circles(count);
	list_day(day, "JA1");
	rest[0] = (struct plan_selected){day[0]->id};
	struct plan_request request = {PLAN_REASSIGN, .selected = rest,
		.selected_count = 1, .scope = PLAN_DAY, .aircraft = "JA2",
		.swaps = true};
	assert_true(dispatcher_plan(&request));
	assert_int_equal(plan.flight_count, 2 * count);
	assert_int_equal(plan.tx_count, tx_count);
	assert_int_equal(plan.notes[plan.note_count - 1].kind == NOTE_STAND_IN,
		tx_count > 1);

	memcpy(flights, plan.flights, 2 * count * sizeof(*flights));
	for (size_t i = 0; i < done; i++)
		dispatcher_send(i);
	for (size_t i = 0; i < 2 * count; i++) {
		rest[i].id = flights[i].before[0].id;
		SET_NAME(rest[i].aircraft, flights[i].after[0].aircraft);
	}
	request.selected_count = 2 * count;
	request.scope = PLAN_FLIGHT;
	if (done < tx_count) {
		EXPECT(dispatcher_plan(&request), "the rest is refused");
		dispatcher_sign(NULL);
	}

	for (size_t i = 0; i < 4 * count; i++) {
		const struct plan_window *old = &flights[i / 2].before[i % 2];
		const struct perch_reservation *now = find_booking(&old->id);

		assert_true(now->state == PERCH_CONFIRMED &&
			    now->start == old->start && now->end == old->end);
		assert_string_equal(now->aircraft,
			strcmp(old->aircraft, "JA1") == 0 ? "JA2" : "JA1");
	}
}

TEST(a_long_swap_keeps_each_slot_wherever_it_stops)
{
	swap_circles(21, 1, 1);
	for (size_t done = 0; done <= 3; done++)
		swap_circles(50, 3, done);
}

/* ---- a lying evaluator ---- */

/* Take-off and landing of JA1's flight, and then of JA2's. */
static struct perch_reservation claims[4];

static void add_claims(struct plan_facts *facts)
{
	for (size_t i = 0; i < 4; i++)
		plan_add_own(facts, &claims[i], 0);
}

static void book_two_flights_with_notice(time_ms notice)
{
	dispatcher_open(0);
	assert_int_equal(set_notice(TOWER, "kansai", notice), 0);
	for (size_t i = 0; i < 2; i++) {
		time_ms start = f->now + (time_ms)(2 + i) * HOUR;
		struct plan_wish wish = {
			.halves = {{"kansai", "", start},
				{"haneda", "", start + HOUR / 2}}};

		SET_NAME(wish.aircraft, fleet[i]);
		assert_true(dispatcher_plan(
			&(struct plan_request){PLAN_BOOK, &wish, 1}));
		dispatcher_sign(NULL);
		assert_int_equal(list_day(day, fleet[i]), 2);
		claims[2 * i] = *day[0];
		claims[2 * i + 1] = *day[1];
	}
}

static void book_two_flights(void)
{
	book_two_flights_with_notice(0);
}

/* Plan a change of JA1's flight from the claims, and set `cost`. */
static enum plan_verdict plan_with_claims(
	enum plan_action action, enum plan_scope scope)
{
	struct plan_selected named = {claims[1].id};
	struct plan_request request = {action, .selected = &named,
		.selected_count = 1, .scope = scope, .by_ms = 10 * MINUTE};

	lie = add_claims;
	struct plan_facts *facts = make_plan(&plan, &request, true);
	enum plan_verdict verdict = plan_check_proved(&plan, facts, &request);
	lie = NULL;
	cost = wallet_cost(facts);
	plan_facts_free(&facts);
	return verdict;
}

TEST(a_false_pair_cancels_no_other_flight)
{
	book_two_flights();
	claims[1].pair = claims[2].id;
	claims[2].pair = claims[1].id;

	assert_int_equal(
		plan_with_claims(PLAN_CANCEL, PLAN_FLIGHT), PLAN_PROVED);
	assert_int_equal(plan.step_count, 1);
	assert_true(is_id(&plan.steps->before.id, &claims[0].id));
}

TEST(a_false_window_or_price_changes_no_delay)
{
	book_two_flights();
	time_ms start = claims[0].start;
	claims[0].start -= HOUR;
	claims[0].terms->due += 1000;

	assert_int_equal(
		plan_with_claims(PLAN_DELAY, PLAN_FLIGHT), PLAN_PROVED);
	assert_int_equal(plan.flights->after[0].start, start + 10 * MINUTE);
	assert_int_equal(cost, 0);
}

/* Plan a delay of JA1's flight. Return its cost if the quotes hide all fees. */
static int64_t cost_without_quoted_fees(time_ms by_ms)
{
	struct plan_request request = {PLAN_DELAY,
		.selected = &(struct plan_selected){claims[0].id},
		.selected_count = 1, .by_ms = by_ms};

	assert_true(dispatcher_plan(&request));
	struct plan_facts *facts = make_plan(&plan, &request, true);
	for (size_t i = 0; i < plan.step_count; i++)
		plan.steps[i].price.forfeit = 0;

	int64_t counted = wallet_cost(facts);
	plan_facts_free(&facts);
	return counted;
}

TEST(a_false_quote_hides_no_fee)
{
	book_two_flights();
	go_to(claims[0].start + MINUTE);
	assert_int_equal(cost_without_quoted_fees(10 * MINUTE), 20);
}

TEST(a_false_quote_hides_no_fee_of_an_earlier_window)
{
	book_two_flights_with_notice(4 * HOUR);
	assert_int_equal(cost_without_quoted_fees(-4 * MINUTE), 40);
}

static size_t closed_half;

/* A closure displaces only a bounded number of reservations. */
static void prove_closure(struct plan_facts *facts)
{
	const struct perch_reservation *half = &claims[closed_half];
	struct perch_port port = {.pads_count = 1};

	SET_NAME(port.pads->name, half->pad);
	port.pads->open = true;
	port.pads->closures[port.pads->closures_count++] =
		(struct perch_closure){.from = half->start, .until = half->end};
	plan_add_proved(facts, half, &port);
}

TEST(a_closure_frees_a_delay_from_its_fee)
{
	book_two_flights_with_notice(4 * HOUR);
	assert_int_equal(cost_without_quoted_fees(10 * MINUTE), 50);
	for (closed_half = 0; closed_half < 2; closed_half++) {
		lie = prove_closure;
		int64_t counted = cost_without_quoted_fees(10 * MINUTE);
		lie = NULL;
		assert_int_equal(counted, 0);
	}
}

TEST(a_false_quote_gives_no_refund)
{
	book_two_flights();
	struct plan_request request = {PLAN_AMEND,
		.selected = &(struct plan_selected){claims[0].id},
		.selected_count = 1, .length_ms = 4 * MINUTE};
	struct plan_facts *facts = make_plan(&plan, &request, true);

	assert_int_equal(wallet_cost(facts), -10);
	plan.steps->price = (struct plan_price){0};
	assert_int_equal(wallet_cost(facts), -10);
	plan_facts_free(&facts);
}

/* Return what a landing of 5 minutes, with the alternate kansai, newly signs
 * there if it grows to `minutes`. */
static struct plan_alternate lengthen(time_ms minutes)
{
	struct plan_request request = {PLAN_AMEND,
		.selected = &(struct plan_selected){archive.bookings[0].now.id},
		.selected_count = 1, .length_ms = minutes * MINUTE};
	struct plan_facts *facts = make_plan(&plan, &request, true);

	assert_int_equal(plan.step_count, 1);
	assert_int_equal(plan.steps->kind, PERCH_OP_AMEND);
	struct plan_alternate found = plan_alternate_of(plan.steps, facts);
	plan_facts_free(&facts);
	return found;
}

TEST(a_longer_landing_counts_the_rise_at_its_alternate)
{
	dispatcher_open(0);

	struct op_reserve op = reserve_op(
		"haneda", "A", f->now + HOUR, f->now + HOUR + 5 * MINUTE);

	op.movement = MOVEMENT_ARRIVAL;
	op.alternate_port = view_text("kansai");
	op.alternate_pad = view_text("A");
	assert_int_equal(set_price(TOWER, "haneda", "base", "4 * length"), 0);
	assert_int_equal(reserve_as(ALICE, &op), 0);
	go_to(f->now);

	assert_int_equal(lengthen(2).excess, 0);
	assert_int_equal(lengthen(15).excess, (10 - 4) * 10);
	assert_false(lengthen(15).raises_hourly);

	assert_int_equal(set_price(TOWER, "kansai", "base", "11 * length"), 0);
	assert_true(lengthen(15).raises_hourly);
}

TEST(a_false_end_selects_no_other_flight)
{
	book_two_flights();
	claims[0].state = PERCH_RELEASED;
	assert_int_equal(
		plan_with_claims(PLAN_DELAY, PLAN_FLIGHT), PLAN_CONTRADICTED);

	claims[1].state = PERCH_RELEASED;
	SET_NAME(claims[0].aircraft, "JA2");
	SET_NAME(claims[1].aircraft, "JA2");
	assert_int_equal(
		plan_with_claims(PLAN_CANCEL, PLAN_DAY), PLAN_NOT_LIVE);
}

TEST(a_plan_has_a_limit_of_work)
{
	struct plan_wish wishes[TRIP_MAX];
	struct plan_request request = {PLAN_BOOK, wishes, .searches = true};

	open_day(2);
	request.flight_count = some_trip(wishes);
	struct plan_facts *facts = make_plan(&plan, &request, false);
	size_t work = plan.work;

	for (size_t limit = 0; limit < work; limit += 7) {
		assert_int_equal(
			plan_make(&plan, facts, &request, f->now, limit),
			ERR_FULL);
		assert_int_equal(plan.tx_count, 0);
	}
	assert_int_equal(
		plan_make(&plan, facts, &request, f->now, work), ERR_OK);
	plan_facts_free(&facts);
}

/* Return the work of a fleet's delay. Each aircraft flies once a day. */
static size_t delay_fleet(size_t count)
{
	static struct plan_wish wishes[PLAN_FLIGHTS_MAX];
	enum { DAYS = 7 };

	dispatcher_open(0);
	for (size_t i = 0; i < DAYS * count; i++) {
		time_ms start = MONDAY + 7 * HOUR +
				(time_ms)(i / count) * 24 * HOUR +
				(time_ms)(i % count) * MINUTE;

		wishes[i] = (struct plan_wish){
			.halves = {{"haneda", "A", start, MINUTE / 2},
				{"kansai", "A", start + 10 * MINUTE,
					MINUTE / 2}}};
		snprintf(
			wishes[i].aircraft, PLAN_NAME_SIZE, "JA%zu", i % count);
	}
	struct plan_request request = {
		PLAN_BOOK, wishes, DAYS * count, .is_carried = true};
	struct plan_facts *facts = make_plan(&plan, &request, false);
	plan_facts_free(&facts);
	for (size_t tx = 0; tx < plan.tx_count; tx++)
		dispatcher_send(tx);

	request = (struct plan_request){PLAN_DELAY,
		.selected = &(struct plan_selected){archive.bookings[0].now.id},
		.selected_count = 1, .scope = PLAN_FLEET, .by_ms = 20 * MINUTE,
		.is_carried = true};
	facts = make_plan(&plan, &request, false);
	assert_int_equal(plan.step_count, 2 * count);
	assert_int_equal(plan.obstacle_count + trial.refusal.code, 0);
	assert_true(facts->row_count < archive.count);
	plan_facts_free(&facts);
	return plan.work;
}

/* The larger delay has more changes than one block can hold. */
TEST(a_fleet_is_planned_in_linear_work)
{
	size_t few = delay_fleet(28), many = delay_fleet(280);

	print_message("work: %zu and %zu\n", few, many);
	assert_true(many < 12 * few);
}
