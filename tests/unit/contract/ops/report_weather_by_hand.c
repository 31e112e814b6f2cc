/* tests/unit/contract/ops/report_weather_by_hand.c -- a person's report and the
 * devices' report count together. */
#include "unit/fixtures/flight_ops.h"
#include "unit/fixtures/policy_ops.h"

enum { HAS_WIND = 1, HAS_VISIBILITY = 8 };

static uint64_t report_by_hand(
	const char *port, uint64_t has, uint64_t value, time_ms measured)
{
	struct op_report_weather_by_hand op = {view_text(port),
		(uint64_t)measured, has, .wind = value, .visibility = value};

	ADD_OP(new_tx(TOWER, TX_MODE_ALL), op_report_weather_by_hand, &op);
	return submit_op();
}

static void report_failed_sensor(void)
{
	struct op_report_weather op = {view_text("east"), (uint64_t)f->now};

	ADD_OP(new_tx(TOWER, TX_MODE_ALL), op_report_weather, &op);
	assert_int_equal(submit_op(), 0);
}

/* Return a take-off that waits for its clearance under this rule. */
static struct id wait_under_rule(const char *when)
{
	if (test_protocol() < 3)
		skip();

	struct flight_plan flight = plan_flight(2 * HOUR);
	assert_int_equal(set_rule(TOWER, "east", "weather", when), 0);
	next_block(2 * HOUR);
	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	return flight.departure;
}

static uint64_t try_take_off(const struct id *id)
{
	return clear(TOWER, id, MOVEMENT_DEPARTURE);
}

TEST(report_weather_by_hand)
{
	if (test_protocol() < 3)
		skip();

	assert_int_equal(report_by_hand("nowhere", HAS_WIND, 3, f->now),
		REFUSAL_UNKNOWN_PAD);
	assert_int_equal(report_by_hand("west", HAS_WIND, 3, f->now),
		REFUSAL_NOT_CONTROLLER);
	assert_int_equal(report_by_hand("east", HAS_WIND, 3, f->now + MINUTE),
		REFUSAL_MEASURED);
}

TEST(a_sheltered_sensor_does_not_replace_a_persons_storm)
{
	struct id id = wait_under_rule("wind > 8");

	assert_int_equal(report_by_hand("east", HAS_WIND, 20, f->now), 0);
	assert_int_equal(report_wind(TOWER, "east", 3, f->now), 0);
	reload();
	assert_int_equal(try_take_off(&id), REFUSAL_PORT_RULE);

	assert_int_equal(report_by_hand("east", HAS_WIND, 4, f->now - 1), 0);
	assert_int_equal(try_take_off(&id), REFUSAL_PORT_RULE);
	assert_int_equal(report_by_hand("east", HAS_WIND, 4, f->now), 0);
	assert_int_equal(try_take_off(&id), 0);
}

TEST(a_persons_calm_does_not_replace_a_measured_storm)
{
	struct id id = wait_under_rule("wind > 8");

	assert_int_equal(report_by_hand("east", HAS_WIND, 3, f->now), 0);
	assert_int_equal(report_wind(TOWER, "east", 20, f->now - MINUTE), 0);
	assert_int_equal(try_take_off(&id), REFUSAL_PORT_RULE);
}

TEST(a_person_adds_what_no_device_measures)
{
	struct id id = wait_under_rule("wind > 8 or visibility < 500");

	assert_int_equal(
		report_by_hand("east", HAS_VISIBILITY, 5000, f->now - HOUR), 0);
	next_block(1);
	assert_int_equal(report_wind(TOWER, "east", 3, f->now), 0);
	assert_int_equal(try_take_off(&id), REFUSAL_PORT_RULE);

	assert_int_equal(
		report_by_hand("east", HAS_VISIBILITY, 5000, f->now), 0);
	assert_int_equal(report_wind(TOWER, "east", 3, f->now), 0);
	assert_int_equal(try_take_off(&id), 0);
}

TEST(a_sensor_that_fails_in_a_storm_uncovers_no_earlier_calm)
{
	struct id id = wait_under_rule("wind > 8");

	assert_int_equal(
		report_by_hand("east", HAS_WIND, 3, f->now - MINUTE), 0);
	assert_int_equal(report_wind(TOWER, "east", 20, f->now), 0);
	report_failed_sensor();
	assert_int_equal(try_take_off(&id), REFUSAL_PORT_RULE);

	assert_int_equal(report_by_hand("east", HAS_WIND, 3, f->now), 0);
	report_failed_sensor();
	assert_int_equal(try_take_off(&id), 0);
}

/* The controller reports no storm while it expects no flight. */
TEST(a_sensor_that_fails_unseen_uncovers_no_earlier_calm)
{
	struct id id = wait_under_rule("wind > 8");

	assert_int_equal(report_wind(TOWER, "east", 2, f->now - HOUR), 0);
	assert_int_equal(
		report_by_hand("east", HAS_WIND, 3, f->now - MINUTE), 0);
	report_failed_sensor();
	assert_int_equal(try_take_off(&id), REFUSAL_PORT_RULE);
}

TEST(a_persons_storm_outlasts_a_failure_of_the_sensor)
{
	struct id id = wait_under_rule("wind > 8");

	assert_int_equal(
		report_by_hand("east", HAS_WIND, 20, f->now - MINUTE), 0);
	assert_int_equal(report_wind(TOWER, "east", 3, f->now), 0);
	report_failed_sensor();
	reload();
	assert_int_equal(report_wind(TOWER, "east", 3, f->now), 0);
	assert_int_equal(try_take_off(&id), REFUSAL_PORT_RULE);
}

TEST(a_value_that_no_rule_reads_does_not_age_the_weather)
{
	struct id id = wait_under_rule("wind > 8 or weather_age > 60");

	assert_int_equal(report_by_hand("east", HAS_WIND | HAS_VISIBILITY, 3,
				 f->now - 2 * MINUTE),
		0);
	assert_int_equal(report_wind(TOWER, "east", 3, f->now), 0);
	assert_int_equal(try_take_off(&id), 0);
}

TEST(a_new_report_does_not_renew_the_other_reports_values)
{
	struct id id = wait_under_rule("wind > 8 or weather_age > 60");

	assert_int_equal(report_wind(TOWER, "east", 3, f->now - 2 * MINUTE), 0);
	assert_int_equal(
		report_by_hand("east", HAS_VISIBILITY, 5000, f->now), 0);
	assert_int_equal(try_take_off(&id), REFUSAL_PORT_RULE);

	assert_int_equal(report_by_hand("east", HAS_WIND, 3, f->now), 0);
	assert_int_equal(try_take_off(&id), 0);
}
