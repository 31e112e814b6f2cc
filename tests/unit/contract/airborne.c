/* tests/unit/contract/airborne.c -- an aircraft in the air keeps its landing
 * place, and only such an aircraft.
 *
 * TOWER controls the ports east and north, WEST_TOWER the port west.
 */
/* test: short version_1 version_2 version_3 */
#include "halves.h"

AROUND_EACH(ledger_open, ledger_close);

/* The ways to book a flight. */
enum booking { AS_PAIR, IN_TWO_CALLS, LANDING_FIRST, JOINED, ANY, BOOKINGS };

/* Return a flight on a new ledger. Its take-off is due, and is requested. */
static struct flight_plan book_flight(enum booking how)
{
	struct flight_plan flight;

	ledger_restart(&state_limits_small);
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 5), 0);
	flight.leaves = f->now + HOUR;
	flight.lands = flight.leaves + 10 * MINUTE;

	if (how == AS_PAIR)
		flight = plan_flight(HOUR);
	if (how == LANDING_FIRST || how == JOINED)
		flight.arrival = book_half("west", "b", flight.lands, 2);
	if (how != AS_PAIR)
		flight.departure =
			book_half("east", "a", flight.leaves, how != ANY);
	if (how == IN_TWO_CALLS || how == ANY)
		flight.arrival = book_half(
			"west", "b", flight.lands, how == ANY ? 0 : 2);
	if (how == JOINED)
		assert_int_equal(
			join(ALICE, &flight.arrival, &flight.departure), 0);

	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	return flight;
}

static uint64_t clear_take_off(const struct flight_plan *flight)
{
	return clear(TOWER, &flight->departure, MOVEMENT_DEPARTURE);
}

static uint64_t take_landing(const struct flight_plan *flight)
{
	return reserve_tier(
		BOB, "west", "b", flight->lands, flight->lands + MINUTE, 5);
}

static void land(const struct id *id)
{
	assert_int_equal(request_movement(ALICE, id, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(clear(WEST_TOWER, id, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(landed(WEST_TOWER, "west", "b", id, "X1"), 0);
	assert_int_equal(fact_detail().incursion, 0);
}

/* ---- the aircraft flies, and the ledger does not know it ---- */

enum mishap { CLOSED, REVOKED, LAPSED, LAPSED_AND_CLOSED, MISHAPS };

TEST(a_cleared_take_off_keeps_its_landing)
{
	for (int i = 0; i < BOOKINGS * MISHAPS; i++) {
		struct flight_plan flight = book_flight(i / MISHAPS);
		enum mishap mishap = i % MISHAPS;
		time_ms left = f->now;

		assert_int_equal(clear_take_off(&flight), 0);
		next_block(mishap >= LAPSED ? 2 * MINUTE : 1000);
		if (mishap == REVOKED)
			assert_int_equal(
				revoke_clearance(TOWER, &flight.departure), 0);
		if (mishap == CLOSED || mishap == LAPSED_AND_CLOSED)
			assert_int_equal(
				close_pad(TOWER, "east", "a", 0, 0, "wind"), 0);

		assert_int_equal(take_landing(&flight), REFUSAL_PRIORITY);
		assert_int_equal(
			cancel(AUTHORITY, &flight.arrival), REFUSAL_AIRBORNE);
		assert_int_equal(
			cancel(ALICE, &flight.departure), REFUSAL_AIRBORNE);
		assert_sound();

		assert_int_equal(departed_at(left, TOWER, "east", "a",
					 &flight.departure, "X1"),
			0);
		assert_int_equal(fact_detail().incursion, 0);
		next_block(flight.lands - f->now);
		land(&flight.arrival);
		assert_sound();
	}
}

/* The report of the take-off comes after the landing, and is no incursion. */
TEST(it_lands_before_its_take_off_is_reported)
{
	for (enum booking how = 0; how < BOOKINGS; how++) {
		struct flight_plan flight = book_flight(how);
		struct id later = book_half("north", "a", f->now + 2 * HOUR, 2);
		time_ms left = f->now;

		assert_int_equal(clear_take_off(&flight), 0);
		next_block(10 * MINUTE);
		land(&flight.arrival);
		assert_sound();

		assert_int_equal(departed_at(left, TOWER, "east", "a",
					 &flight.departure, "X1"),
			0);
		assert_int_equal(fact_detail().incursion, 0);
		assert_int_equal(state_of(&flight.departure), RESERVATION_NONE);
		assert_false(flies(&later));
	}
}

TEST(its_take_off_is_never_reported)
{
	for (enum booking how = 0; how < BOOKINGS; how++) {
		struct flight_plan flight = book_flight(how);
		const struct id *id = &flight.arrival;

		assert_int_equal(clear_take_off(&flight), 0);
		next_block(62 * MINUTE);
		assert_int_equal(state_of(&flight.departure), RESERVATION_NONE);
		assert_true(flies(id));
		assert_sound();

		assert_int_equal(go_around(ALICE, id, "west", "b", f->now,
					 f->now + MINUTE),
			0);
		assert_int_equal(grant_detail().state, RESERVATION_CONFIRMED);
		assert_int_equal(emergency(ALICE, id, NULL, NULL), 0);
	}
}

TEST(only_a_measurement_after_the_clearance_counts)
{
	for (enum booking how = 0; how < BOOKINGS; how++) {
		struct flight_plan flight = book_flight(how);
		const struct id *id = &flight.departure;
		time_ms until = f->now + MINUTE;
		uint64_t stale = ledger_is_v2() ? 0 : REFUSAL_PAD_STALE;

		assert_int_equal(clear_take_off(&flight), 0);
		stay(&flight);
		next_block(MINUTE);
		assert_int_equal(
			stayed_at(until - 1, TOWER, "east", "a", id, "X1"),
			stale);
		assert_int_equal(
			stayed_at(until + HOUR, TOWER, "east", "a", id, "X1"),
			stale);
		assert_int_equal(
			stayed_at(until, TOWER, "north", "a", id, "X1"), 0);
		assert_int_equal(take_landing(&flight), REFUSAL_PRIORITY);

		stay(&flight);
		assert_int_equal(record_at(&flight.arrival).flags, 0);
		assert_int_equal(record_at(id).flags, 0);
		assert_sound();

		/* Two reservations that nobody has joined are two again. */
		assert_int_equal(take_landing(&flight), 0);
		assert_int_equal(state_of(id), how == AS_PAIR || how == JOINED
						       ? RESERVATION_NONE
						       : RESERVATION_CONFIRMED);
	}
}

/* The operator says that it flies, and the port that it does not. */
TEST(a_port_does_not_ground_an_aircraft_that_goes_around)
{
	struct flight_plan flight = book_flight(AS_PAIR);

	assert_int_equal(clear_take_off(&flight), 0);
	assert_int_equal(
		go_around(WEST_TOWER, &flight.arrival, NULL, NULL, 0, 0),
		ledger_is_v2() ? REFUSAL_STATE : REFUSAL_ROLE);
	assert_int_equal(
		go_around(ALICE, &flight.arrival, NULL, NULL, 0, 0), 0);
	next_block(2 * MINUTE);

	stay(&flight);
	assert_int_equal(record_at(&flight.arrival).flags,
		RECORD_AIRBORNE | RECORD_DISPUTED |
			from_version_3(RECORD_WENT_AROUND));
	assert_int_equal(cancel(ALICE, &flight.arrival), 0);
}

TEST(a_take_off_whose_landing_was_taken_needs_another)
{
	for (int i = 0; i < 6; i++) {
		struct flight_plan flight =
			book_flight(i < 3 ? IN_TWO_CALLS : ANY);

		assert_int_equal(i % 3 == 0 ? take_landing(&flight)
				 : i % 3 == 1
					 ? cancel(AUTHORITY, &flight.arrival)
					 : close_pad(WEST_TOWER, "west", "b", 0,
						   0, "ice"),
			0);
		assert_int_equal(clear_take_off(&flight), REFUSAL_DESTINATION);
		assert_sound();

		struct id other = book_half("north", "a", flight.lands, 2);
		assert_int_equal(clear_take_off(&flight), 0);
		assert_true(flies(&other));
	}
}

/* One closure takes the landing and the next take-off. The landing of the next
 * leg is at another port, so it is no substitute unless the operator says so.
 */
TEST(the_landing_of_the_next_leg_is_not_another)
{
	struct flight_plan flight = book_flight(IN_TWO_CALLS);
	book_half("west", "b", flight.lands + 20 * MINUTE, 1);
	struct id next = book_half("north", "a", flight.lands + HOUR, 2);

	assert_int_equal(close_pad(WEST_TOWER, "west", "b", 0, 0, "ice"), 0);
	assert_int_equal(clear_take_off(&flight), REFUSAL_DESTINATION);

	assert_int_equal(join(ALICE, &flight.departure, &next), 0);
	assert_int_equal(clear_take_off(&flight), 0);
	assert_true(flies(&next));
}

TEST(a_flight_is_split_only_before_its_take_off)
{
	struct flight_plan flight = book_flight(AS_PAIR);
	struct id other = book_half("north", "a", f->now + HOUR, 2);

	assert_int_equal(split(ALICE, &flight.arrival), 0);
	assert_int_equal(cancel(ALICE, &flight.arrival), 0);
	assert_int_equal(join(ALICE, &flight.departure, &other), 0);
	assert_sound();

	assert_int_equal(clear_take_off(&flight), 0);
	assert_int_equal(split(ALICE, &other), REFUSAL_STATE);
	assert_true(flies(&other));
}

TEST(a_request_names_the_aircraft_of_both_halves)
{
	time_ms at = f->now + HOUR;
	struct flight_plan flight;

	assert_int_equal(reserve(ALICE, "east", "a", at, at + 5 * MINUTE), 0);
	flight.departure = granted_id();
	assert_int_equal(
		reserve(ALICE, "west", "b", at + MINUTE, at + 20 * MINUTE), 0);
	flight.arrival = granted_id();
	assert_int_equal(join(ALICE, &flight.arrival, &flight.departure), 0);
	struct id in_the_way = book_half("north", "a", at + 10 * MINUTE, 1);
	next_block(HOUR);

	assert_int_equal(request_naming(ALICE, &flight.departure, "X1"),
		REFUSAL_AIRCRAFT_BUSY);

	assert_int_equal(cancel(ALICE, &in_the_way), 0);
	assert_int_equal(request_naming(ALICE, &flight.departure, "X1"), 0);
	assert_sound();

	assert_int_equal(clear_take_off(&flight), 0);
	assert_true(flies(&flight.arrival));
	expect_text(record_at(&flight.arrival).aircraft, "X1");
}

TEST(a_take_off_protects_the_next_landing_only)
{
	struct flight_plan flight = book_flight(IN_TWO_CALLS);
	struct id later = book_half("north", "a", f->now + HOUR, 2);

	assert_int_equal(clear_take_off(&flight), 0);
	assert_true(flies(&flight.arrival));
	assert_false(flies(&later));

	/* A landing after another take-off, or days later, is not its own. */
	for (int i = 0; i < 2; i++) {
		flight = book_flight(IN_TWO_CALLS);
		assert_int_equal(cancel(ALICE, &flight.arrival), 0);
		if (i == 0)
			book_half("west", "b", flight.lands, 1);
		later = book_half("north", "a", f->now + HOUR + i * DAY, 2);
		assert_int_equal(clear_take_off(&flight), 0);
		assert_false(flies(&later));
	}
}

TEST(a_landing_that_is_booked_after_the_clearance)
{
	struct flight_plan flight = book_flight(IN_TWO_CALLS);

	assert_int_equal(cancel(ALICE, &flight.arrival), 0);
	assert_int_equal(clear_take_off(&flight), 0);
	flight.arrival = book_half("west", "b", flight.lands, 2);
	assert_int_equal(take_landing(&flight), REFUSAL_PRIORITY);
	assert_sound();

	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	assert_true(flies(&flight.arrival));
}

TEST(a_landing_that_comes_from_the_waiting_list)
{
	struct flight_plan flight = book_flight(IN_TWO_CALLS);
	struct op_reserve op =
		reserve_op("west", "b", flight.lands, flight.lands + MINUTE);

	assert_int_equal(cancel(ALICE, &flight.arrival), 0);
	assert_int_equal(reserve_as(BOB, &op), 0);
	struct id in_the_way = granted_id();
	op.aircraft = view_text("X1");
	op.wait = 1;
	assert_int_equal(reserve_as(ALICE, &op), 0);

	assert_int_equal(clear_take_off(&flight), 0);
	assert_int_equal(cancel(BOB, &in_the_way), 0);
	assert_int_equal(take_landing(&flight), REFUSAL_PRIORITY);
	assert_sound();
}

/* Book and request a second take-off, between the first one and the landing. */
static struct flight_plan try_again(const struct flight_plan *first)
{
	struct flight_plan second = *first;

	next_block(5 * MINUTE);
	second.departure = book_half("east", "c", f->now, MOVEMENT_DEPARTURE);
	assert_int_equal(request_clearance(ALICE, &second.departure, 1), 0);
	return second;
}

/* A late `stayed` of the first take-off would free the landing in flight. */
TEST(two_take_offs_do_not_share_a_landing)
{
	struct flight_plan first = book_flight(IN_TWO_CALLS);

	assert_int_equal(clear_take_off(&first), 0);
	struct flight_plan second = try_again(&first);
	assert_int_equal(clear_take_off(&second), REFUSAL_DESTINATION);

	stay(&first);
	assert_int_equal(clear_take_off(&second), 0);
	assert_int_equal(take_landing(&second), REFUSAL_PRIORITY);
	assert_sound();
}

TEST(it_turns_back_and_leaves_again)
{
	struct flight_plan first = take_off();

	assert_int_equal(landed(TOWER, "east", "c", NULL, "X1"), 0);
	assert_int_equal(vacated(TOWER, "east", "c"), 0);
	struct flight_plan second = try_again(&first);

	assert_int_equal(report_unusable(WEST_TOWER, "west", "b", "ice"), 0);
	assert_int_equal(clear_take_off(&second), REFUSAL_DESTINATION);
	assert_int_equal(report_unusable(WEST_TOWER, "west", "b", ""), 0);

	assert_int_equal(clear_take_off(&second), 0);
	assert_int_equal(cancel(AUTHORITY, &first.arrival), REFUSAL_AIRBORNE);
	assert_sound();
}

/* They can become two reservations again. */
TEST(a_presumed_pair_does_not_overlap)
{
	struct flight_plan flight = book_flight(IN_TWO_CALLS);

	assert_int_equal(clear_take_off(&flight), 0);
	next_block(2 * MINUTE);
	assert_int_equal(extend(ALICE, &flight.departure, flight.lands + 1),
		REFUSAL_AIRCRAFT_BUSY);
}

TEST(a_round_trip)
{
	time_ms at = f->now + MINUTE;
	struct flight_plan flight = {
		.departure = book_half("east", "a", at, 1),
		.arrival = book_half("east", "a", at + 10 * MINUTE, 2),
		.leaves = at,
	};

	leave(&flight);
	/* The report of an earlier landing comes a second time. */
	assert_int_equal(
		landed_at(at - HOUR, TOWER, "east", "a", NULL, "X1"), 0);
	assert_true(flies(&flight.arrival));

	next_block(10 * MINUTE);
	assert_int_equal(vacated(TOWER, "east", "a"), 0);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 1), 0);
	assert_int_equal(clear(TOWER, &flight.arrival, MOVEMENT_ARRIVAL), 0);
}

/* The order of an aircraft's list differs on a node that started from a
 * snapshot, so it must not show in the transitions. */
TEST(a_landing_releases_other_places_in_order_of_id)
{
	only_before_locks();

	for (int i = 0; i < 4; i++) {
		struct flight_plan flight = book_flight(AS_PAIR);
		const struct id *ids[2] = {&flight.arrival, &flight.departure};

		assert_int_equal(clear_take_off(&flight), 0);
		assert_int_equal(emergency(ALICE, ids[0], "west", "b"), 0);
		assert_int_equal(emergency(ALICE, ids[1], "west", "b"), 0);

		f->transitions->count = 0;
		assert_int_equal(
			landed(WEST_TOWER, "west", "b", NULL, "X1"), 0);
		assert_int_equal(f->transitions->count, 2);
		assert_true(memcmp(&f->transitions->items[0].record.id,
				    &f->transitions->items[1].record.id,
				    ID_SIZE) < 0);
	}
}

TEST(an_expected_aircraft_takes_off_from_its_landing_place)
{
	struct id up = book_half("east", "a", f->now, MOVEMENT_ANY);
	struct id down = book_half("west", "b", f->now + HOUR, MOVEMENT_ANY);

	get_clearance(TOWER, &up, MOVEMENT_DEPARTURE);
	assert_int_equal(departed(TOWER, "east", "a", &up, "X1"), 0);
	next_block(HOUR);
	if (!ledger_is_v2())
		skip(); /* the request is refused: ops/request_clearance.c */
	get_clearance(WEST_TOWER, &down, MOVEMENT_DEPARTURE);
	assert_sound();
}

/* The port has reported nothing about either clearance. */
TEST(a_nameless_departure_uses_the_last_take_off_whose_clearance_has_lapsed)
{
	only_before_locks();

	struct id take_offs[2];

	if (test_protocol() < 2)
		skip();

	for (int i = 0; i < 2; i++) {
		add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "a", f->now,
			f->now + MINUTE, "X1", 0, MOVEMENT_DEPARTURE);
		assert_int_equal(submit_op(), 0);
		take_offs[i] = granted_id();
		get_clearance(TOWER, &take_offs[i], MOVEMENT_DEPARTURE);
		next_block(2 * MINUTE);
	}

	assert_int_equal(departed(TOWER, "east", "a", NULL, "X1"), 0);
	assert_int_equal(state_of(&take_offs[0]), RESERVATION_CONFIRMED);
	assert_int_not_equal(state_of(&take_offs[1]), RESERVATION_CONFIRMED);
}

/* ---- the landing is known to fail ---- */

TEST(a_take_off_is_refused_for_the_weather_at_its_landing)
{
	for (enum booking how = 0; how < BOOKINGS; how++) {
		struct flight_plan flight = book_flight(how);

		assert_int_equal(
			set_rule(WEST_TOWER, "west", "storm", "wind > 8"), 0);
		assert_int_equal(clear_take_off(&flight), REFUSED);
		expect_text(refusal().unknown, "wind");

		assert_int_equal(
			report_wind(WEST_TOWER, "west", 15, f->now), 0);
		assert_int_equal(clear_take_off(&flight), REFUSED);
		expect_text(refusal().port, "west");
		assert_false(flies(&flight.arrival));

		next_block(1);
		assert_int_equal(report_wind(WEST_TOWER, "west", 8, f->now), 0);
		assert_int_equal(clear_take_off(&flight), 0);
	}
}

TEST(a_take_off_is_refused_for_the_pad_of_its_landing)
{
	struct flight_plan flight = book_flight(AS_PAIR);
	const struct key *tower = &keys_of(WEST_TOWER)->key;

	assert_int_equal(landed(WEST_TOWER, "west", "b", NULL, "X9"), 0);
	assert_int_equal(clear_take_off(&flight), REFUSAL_DESTINATION);
	assert_int_equal(vacated(WEST_TOWER, "west", "b"), 0);

	assert_int_equal(set_party(AUTHORITY, tower, 0, 0), 0);
	assert_int_equal(clear_take_off(&flight), REFUSAL_DESTINATION);
	assert_int_equal(set_party(AUTHORITY, tower, 0, 1), 0);

	/* An aircraft on the pad is in the way once its own window is over. */
	struct op_reserve op = reserve_op("west", "b", f->now, f->now + MINUTE);
	op.aircraft = view_text("X2");
	assert_int_equal(reserve_as(BOB, &op), 0);
	struct id id = granted_id();
	assert_int_equal(request_movement(BOB, &id, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(clear(WEST_TOWER, &id, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(landed(WEST_TOWER, "west", "b", &id, "X2"), 0);
	next_block(MINUTE);
	assert_int_equal(clear_take_off(&flight), REFUSAL_DESTINATION);

	assert_int_equal(vacated(WEST_TOWER, "west", "b"), 0);
	assert_int_equal(clear_take_off(&flight), 0);
}

static void needs_ports_that_move_flights(void)
{
	if (!ledger_is_v2())
		skip();
}

/* A storm begins in flight. `wind`: at the alternate. */
static struct id fly_into_storm(uint64_t wind)
{
	time_ms at = f->now + MINUTE;
	struct op_reserve op =
		reserve_op("west", "b", at + 10 * MINUTE, at + HOUR);
	struct flight_plan flight = {
		.departure = book_half("east", "a", at, 1),
		.leaves = at,
	};

	op.aircraft = view_text("X1");
	op.movement = MOVEMENT_ARRIVAL;
	op.alternate_port = view_text("north");
	op.alternate_pad = view_text("a");
	assert_int_equal(reserve_as(ALICE, &op), 0);
	flight.arrival = granted_id();
	leave(&flight);

	next_block(10 * MINUTE);
	assert_int_equal(set_rule(WEST_TOWER, "west", "storm", "wind > 8"), 0);
	assert_int_equal(set_rule(TOWER, "north", "storm", "wind > 8"), 0);
	assert_int_equal(report_wind(WEST_TOWER, "west", 15, f->now), 0);
	assert_int_equal(report_wind(TOWER, "north", wind, f->now), 0);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 1), 0);
	assert_int_equal(clear(WEST_TOWER, &flight.arrival, 2), REFUSED);
	return flight.arrival;
}

TEST(in_a_storm_its_operator_takes_the_alternate)
{
	struct id id = fly_into_storm(3);

	assert_int_equal(go_around(ALICE, &id, NULL, NULL, 0, 0), 0);
	expect_text(record_at(&id).port, "north");
	assert_int_equal(request_clearance(ALICE, &id, 2), 0);
	assert_int_equal(clear(TOWER, &id, MOVEMENT_ARRIVAL), 0);
}

TEST(after_a_refused_window_it_gets_its_alternate)
{
	needs_ports_that_move_flights();
	struct id id = fly_into_storm(3);

	assert_int_equal(go_around(WEST_TOWER, &id, "west", "b", f->now,
				 f->now + MINUTE),
		0);
	expect_text(record_at(&id).port, "north");
	assert_int_equal(request_clearance(ALICE, &id, 2), 0);
	assert_int_equal(clear(TOWER, &id, MOVEMENT_ARRIVAL), 0);
}

TEST(it_is_not_sent_to_an_alternate_that_cannot_clear_it)
{
	needs_ports_that_move_flights();
	for (int i = 0; i < 3; i++) {
		ledger_restart(&state_limits_small);
		struct id id = fly_into_storm(3);

		assert_int_equal(
			i == 0   ? report_unusable(TOWER, "north", "a", "ice")
			: i == 1 ? landed(TOWER, "north", "a", NULL, "X9")
				 : set_party(AUTHORITY, &keys_of(TOWER)->key, 0,
					   0),
			0);
		assert_int_equal(go_around(WEST_TOWER, &id, "west", "b", f->now,
					 f->now + MINUTE),
			0);
		land(&id);
	}
}

TEST(after_a_refused_window_it_lands)
{
	needs_ports_that_move_flights();
	struct id id = fly_into_storm(15);

	/* The operator cannot waive the rule by choosing another window. */
	assert_int_equal(close_pad(TOWER, "north", "a", 0, 0, "ice"), 0);
	assert_int_equal(go_around(ALICE, &id, NULL, NULL, 0, 0), 0);
	assert_int_equal(
		go_around(ALICE, &id, "west", "b", f->now, f->now + MINUTE), 0);
	assert_int_equal(request_clearance(ALICE, &id, 2), 0);
	assert_int_equal(clear(WEST_TOWER, &id, MOVEMENT_ARRIVAL), REFUSED);

	assert_int_equal(go_around(WEST_TOWER, &id, "west", "b", f->now,
				 f->now + MINUTE),
		0);
	land(&id);
	assert_int_equal(record_at(&id).flags, 0);
}

/* ---- each exception has an end ---- */

TEST(a_go_around_is_short_and_soon)
{
	static const struct {
		time_ms start, end;
		bool is_taken;
	} cases[] = {
		{0, DAY, false},
		{0, 15 * MINUTE + 1, false},
		{29 * MINUTE, 30 * MINUTE + 1, false},
		{15 * MINUTE, 30 * MINUTE, true},
	};
	struct flight_plan flight = take_off();

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		assert_int_equal(
			go_around(ALICE, &flight.arrival, "east", "c",
				f->now + cases[i].start, f->now + cases[i].end),
			0);
		expect_text(grant_detail().port,
			cases[i].is_taken ? "east" : "west");
		assert_int_equal(grant_detail().state,
			cases[i].is_taken ? RESERVATION_CONFIRMED
					  : state_without_a_place());
	}

	/* Nor can it be moved or extended to a time at which nobody flies. */
	assert_int_equal(extend(ALICE, &flight.arrival, f->now + HOUR + 1),
		REFUSAL_AIRBORNE);
	assert_int_equal(extend(ALICE, &flight.arrival, f->now + HOUR), 0);
}

TEST(the_next_take_off_keeps_no_aircraft_in_the_air)
{
	struct flight_plan flight = take_off();
	const struct id *id = &flight.arrival;
	time_ms at = flight.lands + 10 * MINUTE;

	book_half("north", "a", at, MOVEMENT_DEPARTURE);
	next_block(at - f->now);
	assert_int_equal(go_around(ALICE, id, "west", "b", at, at + MINUTE), 0);
	if (ledger_is_v2()) { /* only the port can give that window */
		assert_int_equal(record_at(id).start, flight.lands);
		assert_int_equal(
			go_around(WEST_TOWER, id, "west", "b", at, at + MINUTE),
			0);
	}
	assert_int_equal(record_at(id).start, at);
	assert_int_equal(record_at(id).state, test_protocol() >= 3
						      ? RESERVATION_CONFIRMED
						      : RESERVATION_CONTINGENT);
	assert_sound();
}

TEST(a_go_around_does_not_free_the_approach_of_a_cleared_take_off)
{
	struct flight_plan flight = begin_flight();

	assert_int_equal(
		go_around(ALICE, &flight.arrival, NULL, NULL, 0, 0), 0);
	assert_int_equal(
		reserve(BOB, "east", "a", f->now + 1000, f->now + HOUR),
		REFUSAL_SLOT_TAKEN);
	assert_int_equal(record_at(&flight.departure).end, f->now + MINUTE);
}

TEST(an_emergency_does_not_free_the_approach_of_a_cleared_take_off)
{
	struct flight_plan flight = begin_flight();

	assert_int_equal(emergency(ALICE, &flight.arrival, NULL, NULL), 0);
	assert_int_equal(
		reserve(BOB, "east", "a", f->now + 1000, f->now + HOUR),
		REFUSAL_SLOT_TAKEN);
	assert_int_equal(record_at(&flight.departure).end, f->now + MINUTE);
	assert_sound();
}

TEST(a_report_binds_a_reservation_only_near_its_window)
{
	only_before_locks();

	struct flight_plan flight =
		plan_flight((test_protocol() < 2 ? 15 * MINUTE : 3 * HOUR) + 1);

	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	assert_int_equal(fact_detail().incursion, 1);
	assert_int_equal(state_of(&flight.departure), RESERVATION_CONFIRMED);
	assert_false(flies(&flight.arrival));

	struct id far = book_half("north", "a", f->now + 20 * DAY, 2);
	assert_int_equal(landed(TOWER, "north", "a", &far, "X1"), 0);
	assert_int_equal(state_of(&far), RESERVATION_CONFIRMED);

	next_block(1);
	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	assert_true(flies(&flight.arrival));
}

TEST(a_flight_lasts_a_day_at_most)
{
	time_ms at = f->now + HOUR;

	new_flight_tx(TX_MODE_ALL, at, at + 2 * DAY, "X1");
	assert_int_equal(submit_op(), REFUSAL_PAIR_TIME);

	struct flight_plan flight = plan_flight(HOUR);
	assert_int_equal(amend(ALICE, &flight.arrival, 1, "b", at + 2 * DAY,
				 at + 2 * DAY + MINUTE),
		REFUSAL_PAIR_TIME);
}

TEST(the_authority_ends_a_lost_flight)
{
	for (int reported = 0; reported < 2; reported++) {
		struct flight_plan flight = book_flight(AS_PAIR);

		assert_int_equal(
			terminate(AUTHORITY, &flight.arrival), REFUSAL_STATE);
		assert_int_equal(clear_take_off(&flight), 0);
		if (reported)
			assert_int_equal(departed(TOWER, "east", "a",
						 &flight.departure, "X1"),
				0);

		assert_int_equal(
			terminate(WEST_TOWER, &flight.arrival), REFUSAL_ROLE);
		assert_int_equal(terminate(AUTHORITY, &flight.arrival), 0);
		assert_int_equal(state_live_count(f->memory.state), 0);
		assert_sound();
	}
}

/* Suspension keeps no aircraft in the air, and frees no pad that has one. */
TEST(a_suspended_operator)
{
	struct flight_plan flight = take_off();

	assert_int_equal(set_party(AUTHORITY, &keys_of(ALICE)->key, 9, 0), 0);
	next_block(10 * MINUTE);
	land(&flight.arrival);

	assert_int_equal(terminate(AUTHORITY, &flight.arrival), 0);
	assert_int_equal(state_live_count(f->memory.state), 0);
	assert_int_equal(pad_at("west", 1).blocked, 1);
	assert_sound();
}

/* A short flight that is booked in two calls. */
TEST(join_gives_an_overlapping_half_the_aircraft)
{
	for (int is_busy = 0; is_busy < 2; is_busy++) {
		ledger_restart(&state_limits_small);
		time_ms leaves = f->now + HOUR;
		struct id departure = book_half("east", "a", leaves, 1);
		struct op_reserve op = reserve_op(
			"west", "b", leaves + 2 * MINUTE, leaves + 7 * MINUTE);
		assert_int_equal(reserve_as(ALICE, &op), 0);
		struct id arrival = granted_id();

		if (is_busy)
			book_half("east", "a", leaves + 6 * MINUTE + 30000, 1);
		assert_int_equal(join(ALICE, &arrival, &departure),
			is_busy ? REFUSAL_AIRCRAFT_BUSY : 0);

		struct record_reservation record;
		assert_true(
			state_reservation(f->memory.state, &arrival, &record));
		assert_int_equal(record.aircraft.size, is_busy ? 0 : 2);
	}
}
