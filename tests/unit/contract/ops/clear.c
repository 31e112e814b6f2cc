/* tests/unit/contract/ops/clear.c -- a clearance locks its pad group. */
#include "unit/contract/pads_fixture.h"

TEST(a_clearance_sets_a_lock)
{
	needs_version_3();
	struct id id = approach_east();

	reload();
	struct record_lock lock = lock_at("east", "a");
	assert_int_equal(lock.number, 1);
	assert_int_equal(lock.first, 1);
	assert_true(id_equal(&lock.reservation, &id));
	assert_true(key_equal(&lock.operator_key, &keys_of(ALICE)->key));
	expect_text(lock.aircraft, "X1");
	assert_int_equal(lock.movement, MOVEMENT_ARRIVAL);
	assert_int_equal(lock.from, f->now);
	assert_int_equal(lock.until, f->now + MINUTE);
	assert_int_equal(lock.withdrawn, 0);
}

TEST(time_withdraws_a_lock_and_never_ends_it)
{
	needs_version_3();
	struct id id = call_in(ALICE, "X1", "a");

	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	time_ms until = f->now + MINUTE;
	next_block(DAY);
	assert_int_equal(state_of(&id), RESERVATION_NONE);
	assert_int_equal(lock_at("east", "a").withdrawn, until);
	assert_int_equal(lock_at("east", "a").by_operator, 0);

	struct id beside = call_in(BOB, "X2", "b");
	struct id apart = call_in(BOB, "X3", "c");
	assert_int_equal(
		clear(TOWER, &beside, MOVEMENT_ARRIVAL), REFUSAL_LOCKED);
	GRANT(clear(TOWER, &apart, MOVEMENT_ARRIVAL));

	GRANT(unused(TOWER, "east", "a", ""));
	GRANT(clear(TOWER, &beside, MOVEMENT_ARRIVAL));
}

TEST(a_lock_lets_its_own_aircraft_use_another_pad)
{
	needs_version_3();
	struct id id = approach_east();

	GRANT(go_around(ALICE, &id, "east", "b", f->now, f->now + 5 * MINUTE));
	assert_int_equal(lock_at("east", "a").by_operator, 1);
	GRANT(request_clearance(ALICE, &id, 1));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	assert_int_equal(lock_at("east", "a").withdrawn, f->now);
	assert_int_equal(lock_at("east", "b").withdrawn, 0);
	assert_sound();
}

TEST(a_new_landing_takes_over_the_lock_of_its_aircraft)
{
	needs_version_3();
	struct id first = approach_east();

	GRANT(end_flight(ALICE, &first));
	struct id other = call_in(ALICE, "X2", "a");
	assert_int_equal(
		clear(TOWER, &other, MOVEMENT_ARRIVAL), REFUSAL_LOCKED);
	GRANT(cancel(ALICE, &other));

	struct id second = call_in(ALICE, "X1", "a");
	GRANT(clear(TOWER, &second, MOVEMENT_ARRIVAL));
	assert_int_equal(lock_at("east", "a").first, 1);
	assert_int_equal(lock_at("east", "a").number, 2);
	GRANT(landed(TOWER, "east", "a", &second, "X1"));
	assert_int_equal(state_of(&second), RESERVATION_OCCUPIED);
	assert_sound();
}

TEST(groups_with_locks_of_two_aircraft_are_not_merged)
{
	needs_version_3();
	struct id first = call_in(ALICE, "X1", "a");
	struct id second = call_in(BOB, "X2", "c");

	GRANT(clear(TOWER, &first, MOVEMENT_ARRIVAL));
	GRANT(clear(TOWER, &second, MOVEMENT_ARRIVAL));
	GRANT(end_flight(BOB, &second));
	assert_int_equal(set_group("east", "c", "a"), REFUSAL_PAD_BUSY);

	GRANT(unused(TOWER, "east", "c", ""));
	GRANT(set_group("east", "c", "a"));
}

TEST(a_lock_stays_its_operators_after_a_new_key)
{
	needs_version_3();
	struct id id = approach_east();

	GRANT(emergency(ALICE, &id, NULL, NULL));
	GRANT(replace_key(&keys_of(ALICE)->key, &keys_of(UNKNOWN_KEY)->key));

	/* The controller compares this key with that of the reservation. */
	reload();
	struct record_lock lock = lock_at("east", "a");
	assert_true(key_equal(&lock.operator_key, &keys_of(UNKNOWN_KEY)->key));

	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	assert_int_equal(lock_at("east", "a").number, 2);
}

TEST(a_dead_port_of_departure_keeps_no_aircraft_in_the_air)
{
	needs_version_3();
	struct flight_plan flight = begin_flight();

	next_block(10 * MINUTE);
	land_cleared(WEST_TOWER, "west", "b", &flight.arrival);
	assert_int_equal(state_of(&flight.arrival), RESERVATION_OCCUPIED);
	assert_int_not_equal(lock_at("east", "a").number, 0);
}
