/* tests/unit/contract/upgrade.c -- protocol version 3 waits for flights, and
 * takes over stops. */
/* test: short */
#include "contract/upgrade.h"

#include "pads_fixture.h"

AROUND_EACH(ledger_open, ledger_close);

static void plan_version_3(void)
{
	for (int i = 0; i < NODES; i++)
		GRANT(signal_version(i, 3));
	GRANT(upgrade(3, f->height + 1));
}

static void expect_waiting(time_ms after)
{
	next_block(after);
	assert_true(ledger_is_v2());
	assert_int_equal(state_protocol(f->memory.state).next, 3);
}

static void expect_version_3(time_ms after)
{
	next_block(after);
	assert_false(ledger_is_v2());
	assert_sound();
}

static void suspend_alice(void)
{
	GRANT(set_party(AUTHORITY, &keys_of(ALICE)->key, 100, 0));
}

static struct id clear_take_off(void)
{
	GRANT(reserve_for(
		ALICE, "X1", "a", f->now, f->now + MINUTE, MOVEMENT_DEPARTURE));
	struct id id = granted_id();

	GRANT(request_clearance(ALICE, &id, 1));
	GRANT(clear(TOWER, &id, MOVEMENT_DEPARTURE));
	return id;
}

TEST(the_upgrade_waits_until_the_aircraft_has_landed)
{
	struct upgrade_flight flight;

	restart_in_version_2();
	struct id id = fly_east();
	plan_version_3();
	expect_waiting(10 * MINUTE);
	reload();

	assert_int_equal(upgrade_list_flights(f->memory.state, &flight, 1), 1);
	assert_true(id_equal(&flight.reservation, &id));
	expect_text(flight.aircraft, "X1");

	GRANT(request_clearance(ALICE, &id, 1));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	expect_waiting(1);
	GRANT(landed(TOWER, "east", "a", &id, "X1"));
	expect_version_3(1);
	assert_int_equal(state_of(&id), RESERVATION_OCCUPIED);
}

TEST(the_upgrade_waits_for_an_emergency)
{
	restart_in_version_2();
	struct id id = fly_east();

	GRANT(emergency(ALICE, &id, NULL, NULL));
	plan_version_3();
	expect_waiting(HOUR);
}

TEST(the_upgrade_waits_for_the_report_of_a_take_off)
{
	restart_in_version_2();
	struct id id = clear_take_off();

	plan_version_3();
	expect_waiting(1);
	GRANT(abort_take_off(ALICE, &id, 2));
	expect_waiting(1);
}

TEST(the_upgrade_waits_for_a_landing_from_a_field)
{
	restart_in_version_2();
	time_ms at = f->now + HOUR;

	GRANT(reserve_for(ALICE, "X1", "a", at, at + MINUTE, MOVEMENT_ARRIVAL));
	assert_false(upgrade_would_wait(f->memory.state, f->now));
	assert_true(upgrade_would_wait(f->memory.state, at - 30 * MINUTE));
	next_block(31 * MINUTE);
	plan_version_3();
	expect_waiting(1);
	expect_waiting(29 * MINUTE);
	next_block(MINUTE);
	expect_version_3(1);
}

TEST(the_upgrade_waits_after_a_revoked_clearance)
{
	restart_in_version_2();
	struct id id = call_in(ALICE, "X1", "a");

	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	GRANT(revoke_clearance(TOWER, &id));
	plan_version_3();
	expect_waiting(1);
}

TEST(the_upgrade_waits_3_hours_for_a_flight_without_a_landing)
{
	restart_in_version_2();
	struct id id = clear_take_off();

	GRANT(departed(TOWER, "east", "a", &id, "X1"));
	plan_version_3();
	expect_waiting(3 * HOUR - MINUTE);
	expect_version_3(2 * MINUTE);
}

TEST(later_flights_do_not_delay_the_upgrade)
{
	restart_in_version_2();
	struct flight_plan flight = plan_flight(MINUTE);
	time_ms at = f->now + 31 * MINUTE;

	GRANT(reserve_for(ALICE, "X2", "c", at, at + MINUTE, MOVEMENT_ARRIVAL));
	plan_version_3();
	expect_version_3(1);
	assert_int_equal(state_of(&flight.arrival), RESERVATION_CONFIRMED);
}

TEST(the_authority_ends_what_blocks_the_upgrade)
{
	restart_in_version_2();
	struct id take_off = clear_take_off();

	GRANT(departed(TOWER, "east", "a", &take_off, "X1"));
	struct id phantom = call_in(ALICE, "X2", "c");
	plan_version_3();

	/* A suspended operator's aircraft can be real, too. */
	suspend_alice();
	expect_waiting(1);
	GRANT(terminate(AUTHORITY, &phantom));
	expect_version_3(1);
}

TEST(a_waiting_upgrade_can_be_cancelled)
{
	restart_in_version_2();
	struct id id = fly_east();

	plan_version_3();
	expect_waiting(1);
	GRANT(upgrade(0, 0));
	GRANT(terminate(AUTHORITY, &id));
	next_block(1);
	assert_true(ledger_is_v2());
}

TEST(a_report_in_force_becomes_a_stop)
{
	restart_in_version_2();
	GRANT(report_unusable(TOWER, "east", "a", "sweeping"));
	GRANT(report_unusable(TOWER, "east", "b", "stop: over"));
	GRANT(report_unusable(TOWER, "east", "b", ""));
	raise_to_version_3();
	assert_sound();
	assert_int_equal(stops_on("b"), 0);

	/* A restarted controller withdraws the report. */
	GRANT(report_unusable(TOWER, "east", "a", ""));
	next_block(HOUR);
	reload();
	assert_int_equal(stops_on("a"), 1);
	struct record_stop stop = pad_named("east", "a").stops[0];
	expect_text(stop.reason, "sweeping");

	struct id id = call_in(ALICE, "X1", "a");
	assert_int_equal(
		clear(TOWER, &id, MOVEMENT_ARRIVAL), REFUSAL_PAD_STOPPED);
	hire_workers();
	assert_int_equal(release_by(ANN, "a", stop.number), REFUSAL_OTHER_STOP);
	GRANT(override_by(ANN, "a", stop.number));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
}

TEST(of_lapsed_reports_only_a_stop_is_taken_over)
{
	restart_in_version_2();
	GRANT(report_unusable(TOWER, "east", "a", "stop: sweeping"));
	GRANT(report_unusable(TOWER, "east", "b", "shower"));
	next_block(HOUR);
	raise_to_version_3();
	assert_int_equal(stops_on("a"), 1);
	assert_int_equal(stops_on("b"), 0);
}
