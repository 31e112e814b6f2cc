/* tests/unit/contract/ops/reassign.c -- the effect and each refusal of
 * `reassign`. The flights are from east/a to west/b, and begin with X1. */
#include "unit/fixtures/policy_ops.h"

static struct record_reservation live(const struct id *id)
{
	struct record_reservation record;

	assert_true(state_reservation(f->memory.state, id, &record));
	return record;
}

static uint64_t give(const struct id *id, const char *aircraft)
{
	return reassign(ALICE, id, live(id).version, aircraft);
}

/* X2 is like X1. X3 is heavier, X4 is lighter, and X5 has no description. */
static void make_fleet(void)
{
	static const char *const names[] = {"X1", "X2", "X3", "X4"};
	static const uint64_t masses[] = {2000, 2000, 9000, 1000};

	if (test_protocol() < 3)
		skip();
	for (size_t i = 0; i < 4; i++) {
		assert_int_equal(register_aircraft(ALICE, names[i], ALICE), 0);
		assert_int_equal(
			describe_aircraft(ALICE, names[i], 1, masses[i]), 0);
	}
}

static struct id book_for(enum who who, const char *aircraft, time_ms start)
{
	struct op_reserve op = reserve_op("east", "c", start, start + MINUTE);

	op.aircraft = view_text(aircraft);
	op.movement = MOVEMENT_ARRIVAL;
	op.alternate_port = view_text("north");
	op.alternate_pad = view_text("a");
	assert_int_equal(reserve_as(who, &op), 0);
	return granted_id();
}

TEST(reassign_changes_only_the_aircraft_of_both_halves)
{
	make_fleet();
	assert_int_equal(set_price(TOWER, "east", "fee", "mass / 10"), 0);
	struct flight_plan flight = plan_flight(HOUR);

	assert_int_equal(give(&flight.arrival, "X4"), 0);
	reload();
	expect_text(live(&flight.departure).aircraft, "X4");
	expect_text(live(&flight.arrival).aircraft, "X4");
	assert_int_equal(live(&flight.departure).version, 2);
	assert_int_equal(live(&flight.arrival).version, 2);
	assert_int_equal(live(&flight.departure).terms[0].due, 200);
	book_for(ALICE, "X1", flight.leaves);
}

TEST(reassign_needs_a_free_aircraft_of_the_owner)
{
	make_fleet();
	struct flight_plan flight = plan_flight(HOUR);
	const struct id *id = &flight.departure, none = {{0}};

	assert_int_equal(
		reassign(ALICE, &none, 1, "X2"), REFUSAL_UNKNOWN_RESERVATION);
	assert_int_equal(reassign(BOB, id, 1, "X2"), REFUSAL_NOT_OWNER);
	assert_int_equal(reassign(ALICE, id, 2, "X2"), REFUSAL_VERSION);
	assert_int_equal(give(id, ""), REFUSAL_AIRCRAFT);
	assert_int_equal(give(id, "X1"), REFUSAL_AIRCRAFT);
	assert_int_equal(give(id, "x-2"), REFUSAL_AIRCRAFT_ID);
	book_for(BOB, "B1", flight.lands + HOUR);
	assert_int_equal(give(id, "B1"), REFUSAL_AIRCRAFT_TAKEN);

	/* This is between the two windows. */
	book_for(ALICE, "X2", flight.lands - 2 * MINUTE);
	assert_int_equal(give(id, "X2"), REFUSAL_AIRCRAFT_BUSY);
	expect_text(live(id).aircraft, "X1");
}

TEST(reassign_asks_each_port_about_the_aircraft_only)
{
	make_fleet();
	struct flight_plan flight = plan_flight(HOUR);
	struct id single = book_for(ALICE, "X1", flight.lands + HOUR);

	assert_int_equal(set_rule(TOWER, "east", "late", "lead < 600"), 0);
	assert_int_equal(set_rule(WEST_TOWER, "west", "big", "mass > 5000"), 0);
	assert_int_equal(set_rule(TOWER, "north", "big", "mass > 5000"), 0);
	assert_int_equal(give(&flight.departure, "X3"), REFUSAL_PORT_RULE);
	expect_text(refusal().port, "west");
	assert_int_equal(give(&single, "X3"), REFUSAL_PORT_RULE);
	expect_text(refusal().port, "north");
	assert_int_equal(give(&flight.departure, "X2"), 0);
}

TEST(reassign_refuses_a_dearer_aircraft)
{
	/* The last price is higher only for an overstay. */
	static const char *const prices[][2] = {{"east", "mass"},
		{"north", "mass"}, {"east", "mass * (length - 1)"}};

	make_fleet();
	for (time_ms i = 0; i < 3; i++) {
		const char *port = prices[i][0];

		assert_int_equal(
			set_price(TOWER, port, "fee", prices[i][1]), 0);
		struct id id = book_for(ALICE, "X1", f->now + (i + 1) * HOUR);
		assert_int_equal(give(&id, "X3"), REFUSAL_PRICE);
		assert_int_equal(give(&id, "X5"), REFUSAL_PORT_RULE);
		assert_int_equal(give(&id, "X4"), 0);
		assert_int_equal(give(&id, "X1"), 0); /* as agreed */

		assert_int_equal(set_price(TOWER, port, "fee", "99999"), 0);
		assert_int_equal(give(&id, "X2"), 0); /* as dear as X1 now */
	}
}

TEST(reassign_does_not_evade_the_mass_that_the_authority_has_signed)
{
	make_fleet();
	assert_int_equal(describe_aircraft(AUTHORITY, "X3", 1, 9000), 0);
	assert_int_equal(set_price(TOWER, "east", "fee", "mass"), 0);
	struct id id = book_for(ALICE, "X4", f->now + HOUR);

	assert_int_equal(describe_aircraft(ALICE, "X4", 1, 9000), 0);
	assert_int_equal(give(&id, "X3"), REFUSAL_PRICE);
	assert_int_equal(set_price(TOWER, "east", "fee", "99999"), 0);
	assert_int_equal(give(&id, "X3"), 0);
}

TEST(reassign_passes_on_no_request)
{
	make_fleet();
	struct flight_plan flight = plan_flight(HOUR);
	const struct id *id = &flight.departure;

	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, id, 1), 0);
	assert_int_equal(give(&flight.arrival, "X2"), 0);

	struct op_clear late = good_clear(id, MOVEMENT_DEPARTURE);
	assert_int_not_equal(clear_with(TOWER, &late), 0);
	assert_int_equal(request_naming(ALICE, id, "X2"), 0);
	assert_int_not_equal(clear_with(TOWER, &late), 0);
	assert_int_equal(clear(TOWER, id, MOVEMENT_DEPARTURE), 0);
}

TEST(reassign_lets_no_request_for_the_old_aircraft_start_the_spare)
{
	make_fleet();
	struct flight_plan flight = plan_flight(HOUR);
	const struct id *id = &flight.departure;

	next_block(HOUR);
	struct op_request_clearance old = request_op(id);
	assert_int_equal(give(&flight.arrival, "X2"), 0);
	reload();
	assert_int_equal(request_with(ALICE, &old), REFUSAL_VERSION);
	assert_int_equal(request_naming(ALICE, id, "X1"), REFUSAL_AIRCRAFT);
	assert_int_equal(request_naming(ALICE, id, ""), 0);
	assert_int_equal(
		request_naming(ALICE, &flight.arrival, "X1"), REFUSAL_AIRCRAFT);
	assert_int_equal(clear(TOWER, id, MOVEMENT_DEPARTURE), 0);
}

TEST(reassign_waits_until_a_cleared_aircraft_has_stayed)
{
	make_fleet();
	struct flight_plan flight = begin_flight();
	const struct id *id = &flight.departure;

	assert_int_equal(give(id, "X2"), REFUSAL_STATE);
	next_block(2 * MINUTE);
	assert_int_equal(state_of(id), RESERVATION_CONFIRMED);
	assert_int_equal(give(id, "X2"), REFUSAL_STATE);

	stay(&flight);
	assert_int_equal(give(id, "X2"), 0);
	assert_int_equal(
		departed_at(flight.leaves + 1000, TOWER, "east", "a", id, "X2"),
		0);
	assert_true(fact_detail().incursion);
	assert_int_equal(state_of(id), RESERVATION_CONFIRMED);
}
