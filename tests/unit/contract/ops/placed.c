/* tests/unit/contract/ops/placed.c -- the report of an aircraft that people
 * have put on a pad. */
#include "unit/contract/pads_fixture.h"

#include "contract/readiness/lease_book.h"

static uint64_t placed(
	const char *port, const char *pad, const char *aircraft, bool by_person)
{
	struct op_placed op = {view_text(port), view_text(pad),
		view_text(aircraft), by_person};

	ADD_OP(new_tx(TOWER, TX_MODE_ALL), op_placed, &op);
	return submit_op();
}

TEST(a_placed_aircraft_stands_on_its_pad_until_it_takes_off)
{
	needs_version_3();
	assert_int_equal(placed("east", "z", "X1", 1), REFUSAL_UNKNOWN_PAD);
	assert_int_equal(placed("west", "b", "X1", 1), REFUSAL_NOT_CONTROLLER);

	GRANT(placed("east", "a", "X1", true));
	GRANT(placed("east", "a", "X2", false));
	expect_text(pad_named("east", "a").standing[0].aircraft, "X1");
	assert_false(pad_named("east", "a").blocked);

	struct flight_plan flight = begin_flight();
	GRANT(departed(TOWER, "east", "a", &flight.departure, "X1"));
	assert_int_equal(pad_named("east", "a").standing_count, 0);
}

TEST(an_earlier_or_another_take_off_does_not_end_a_persons_report)
{
	needs_version_3();
	time_ms left = f->now;

	next_block(MINUTE);
	GRANT(placed("east", "a", "X1", true));
	GRANT(departed_at(left, TOWER, "east", "a", NULL, "X1"));
	GRANT(departed(TOWER, "east", "a", NULL, "X2"));
	GRANT(departed(TOWER, "east", "a", NULL, ""));
	assert_int_equal(pad_named("east", "a").standing_count, 1);
}

TEST(no_landing_is_cleared_onto_an_aircraft_that_a_person_has_reported)
{
	needs_version_3();
	struct id id = fly_east();

	GRANT(placed("east", "a", "X2", true));
	next_block((time_ms)record_at(&id).start - f->now);
	GRANT(request_clearance(ALICE, &id, 1));
	assert_int_equal(clear(TOWER, &id, MOVEMENT_ARRIVAL), REFUSAL_PAD_BUSY);

	GRANT(vacated_with(
		TOWER, &(struct op_vacated){view_text("east"), view_text("a"),
			       (uint64_t)f->now, .by_person = 1}));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
}

TEST(no_flight_starts_towards_a_placed_aircraft_that_will_not_have_left)
{
	needs_version_3();
	struct flight_plan flight = plan_flight(HOUR);
	struct op_placed op = {
		view_text("west"), view_text("b"), view_text("X2"), 1};

	ADD_OP(new_tx(WEST_TOWER, TX_MODE_ALL), op_placed, &op);
	GRANT(submit_op());
	next_block(HOUR);
	GRANT(request_clearance(ALICE, &flight.departure, 1));
	assert_int_equal(clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE),
		REFUSAL_DESTINATION);

	struct op_reserve up =
		reserve_op("west", "b", f->now + MINUTE, f->now + 2 * MINUTE);
	up.aircraft = op.aircraft;
	up.movement = MOVEMENT_DEPARTURE;
	ADD_OP(new_tx(ALICE, TX_MODE_ALL), op_reserve, &up);
	GRANT(submit_op());
	GRANT(clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE));
}

TEST(an_alternate_under_a_placed_aircraft_is_no_place_to_land)
{
	needs_version_3();
	struct id id = fly_east();
	struct readiness ports;

	assert_true(flight_landing_ports(f->memory.state, &id, &ports));
	assert_int_equal(ports.ports_count, 2);
	GRANT(placed("east", "c", "X2", true));
	assert_true(flight_landing_ports(f->memory.state, &id, &ports));
	assert_int_equal(ports.ports_count, 1);
}
