/* tests/unit/contract/ops/declare_emergency.c -- an emergency is a
 * request that goes first. */
#include "unit/contract/pads_fixture.h"

/* Return the emergency of an aircraft that no port has seen. */
static struct id make_up(const char *aircraft, const char *pad)
{
	struct id id = call_in(BOB, aircraft, pad);

	GRANT(emergency(BOB, &id, NULL, NULL));
	return id;
}

TEST(an_emergency_is_cleared_and_renewed)
{
	needs_version_3();
	struct id id = fly_east();

	GRANT(emergency(ALICE, &id, NULL, NULL));
	time_ms asked = f->now;
	assert_int_equal(request_clearance(ALICE, &id, 1), REFUSAL_STATE);
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	next_block(30 * 1000);
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	assert_int_equal(lock_at("east", "a").first, 1);
	assert_int_equal(lock_at("east", "a").number, 2);

	next_block(MINUTE);
	reload();
	assert_int_equal(state_of(&id), RESERVATION_CONTINGENT);
	assert_int_equal(record_at(&id).asked, asked);
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	GRANT(landed(TOWER, "east", "a", &id, "X1"));
	assert_false(fact_detail().incursion);
	assert_int_equal(record_at(&id).flags, RECORD_ON_PAD | RECORD_SEEN);
}

TEST(an_emergency_ends_with_its_window)
{
	needs_version_3();
	struct id id = fly_east();

	GRANT(emergency(ALICE, &id, "east", "a"));
	next_block(15 * MINUTE);
	assert_int_equal(record_at(&id).flags, RECORD_AIRBORNE | RECORD_SEEN);
	assert_int_equal(record_at(&id).asked, 0);
	GRANT(request_clearance(ALICE, &id, 1));
}

TEST(an_emergency_keeps_a_clearance_on_its_pad)
{
	needs_version_3();
	struct id id = approach_east();

	GRANT(emergency(ALICE, &id, "east", "a"));
	assert_int_equal(state_of(&id), RESERVATION_CLEARED);
	assert_int_equal(lock_at("east", "a").withdrawn, 0);
	assert_sound();
}

TEST(an_emergency_waives_a_fault_and_an_earlier_closure_but_no_stop)
{
	hire_workers();
	struct id id = fly_east();

	GRANT(report_unusable(TOWER, "east", "a", "light"));
	GRANT(close_pad(TOWER, "east", "a", 0, 0, "ice"));
	next_block(1);
	GRANT(emergency(ALICE, &id, NULL, NULL));
	assert_int_equal(
		clear(TOWER, &id, MOVEMENT_ARRIVAL), REFUSAL_PAD_CLOSED);
	GRANT(emergency(ALICE, &id, "east", "a"));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	assert_sound();

	uint64_t number = stop_by(ANN, "a");
	assert_int_equal(
		clear(TOWER, &id, MOVEMENT_ARRIVAL), REFUSAL_PAD_STOPPED);
	GRANT(release_by(ANN, "a", number));
	GRANT(close_pad(TOWER, "east", "a", 0, 0, "fire"));
	assert_int_equal(
		clear(TOWER, &id, MOVEMENT_ARRIVAL), REFUSAL_PAD_CLOSED);
}

TEST(made_up_emergencies_hold_one_group_and_keep_nobody_waiting)
{
	needs_version_3();
	struct id real = fly_east();
	struct id first = make_up("B1", "b"), second = make_up("B2", "c");

	GRANT(clear(TOWER, &first, MOVEMENT_ARRIVAL));
	assert_int_equal(lock_at("east", "b").unseen, 1);
	assert_int_equal(clear(TOWER, &second, MOVEMENT_ARRIVAL),
		REFUSAL_UNSEEN_EMERGENCY);

	/* A flight that was seen gets the other group, or stops the renewal. */
	GRANT(emergency(ALICE, &real, "east", "a"));
	assert_int_equal(
		clear(TOWER, &first, MOVEMENT_ARRIVAL), REFUSAL_PAD_BUSY);
	GRANT(emergency(ALICE, &real, "east", "c"));
	GRANT(clear(TOWER, &real, MOVEMENT_ARRIVAL));
}

TEST(a_seen_emergency_goes_first_unless_its_pad_is_stopped)
{
	hire_workers();
	struct id id = fly_east();
	struct id other = call_in(BOB, "X2", "b");

	GRANT(emergency(ALICE, &id, NULL, NULL));
	assert_int_equal(
		clear(TOWER, &other, MOVEMENT_ARRIVAL), REFUSAL_PAD_BUSY);
	stop_by(ANN, "a");
	GRANT(clear(TOWER, &other, MOVEMENT_ARRIVAL));
}

TEST(two_emergencies_block_neither_aircraft_on_their_pads)
{
	needs_version_3();
	struct id one = fly_east(), two, ups[2];

	GRANT(emergency(ALICE, &one, "north", "a"));
	GRANT(reserve_for(
		BOB, "X2", "c", f->now, f->now + MINUTE, MOVEMENT_DEPARTURE));
	two = granted_id();
	GRANT(request_clearance(BOB, &two, 1));
	GRANT(clear(TOWER, &two, MOVEMENT_DEPARTURE));
	GRANT(emergency(BOB, &two, NULL, NULL));
	GRANT(departed(TOWER, "east", "c", &two, "X2"));
	assert_true(has_flag(&two, RECORD_SEEN));

	for (int i = 0; i < 2; i++) {
		time_ms start = f->now + (1 + i) * MINUTE;

		GRANT(reserve_for(CAROL, i == 0 ? "C1" : "C2",
			i == 0 ? "a" : "b", start, start + MINUTE,
			MOVEMENT_DEPARTURE));
		ups[i] = granted_id();
	}
	GRANT(emergency(ALICE, &one, "east", "a"));
	GRANT(emergency(BOB, &two, "east", "b"));

	for (int i = 0; i < 2; i++) {
		next_block(MINUTE);
		GRANT(request_clearance(CAROL, &ups[i], 1));
		GRANT(clear(TOWER, &ups[i], MOVEMENT_DEPARTURE));
		GRANT(departed(TOWER, "east", i == 0 ? "a" : "b", &ups[i], ""));
	}
	GRANT(clear(TOWER, &one, MOVEMENT_ARRIVAL));
}

/* Return the emergency of a pilot who reads the landing now. */
static struct op_declare_emergency sign_for(
	const struct id *id, const char *from, const char *pad, time_ms insists)
{
	struct record_reservation seen = record_at(id);

	return (struct op_declare_emergency){*id,
		view_text(*pad != '\0' ? "east" : ""), view_text(pad),
		(uint64_t)insists, seen.version, view_text("east"),
		view_text(from), seen.start};
}

static void deliver(struct op_declare_emergency op)
{
	add_emergency_op(new_tx(ALICE, TX_MODE_ALL), &op);
	GRANT(submit_op());
}

TEST(a_pilot_insists_only_on_a_named_pad)
{
	needs_version_3();
	struct id id = fly_east();

	GRANT(close_pad(TOWER, "east", "a", 0, 0, "ice"));
	next_block(1);
	deliver(sign_for(&id, "a", "", f->now));
	assert_int_equal(
		clear(TOWER, &id, MOVEMENT_ARRIVAL), REFUSAL_PAD_CLOSED);
}

TEST(a_late_emergency_opens_no_closure_that_has_overtaken_it)
{
	needs_version_3();
	struct id id = fly_east();

	GRANT(close_pad(TOWER, "east", "a", 0, 0, "wind"));
	struct op_declare_emergency late = sign_for(&id, "a", "a", f->now);
	next_block(1000);
	GRANT(close_pad(TOWER, "east", "a", 0, 0, "fire"));
	next_block(1000);

	deliver(late);
	assert_int_equal(
		clear(TOWER, &id, MOVEMENT_ARRIVAL), REFUSAL_PAD_CLOSED);
	deliver(sign_for(&id, "a", "a", f->now));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
}

TEST(a_late_emergency_undoes_no_go_around)
{
	needs_version_3();
	struct id id = fly_east();
	struct op_declare_emergency late = sign_for(&id, "a", "a", 0);

	GRANT(go_around(ALICE, &id, "east", "c", f->now, f->now + 5 * MINUTE));
	GRANT(request_clearance(ALICE, &id, 1));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));

	deliver(late);
	assert_true(is_on(&id, "c") && has_flag(&id, RECORD_EMERGENCY));
	assert_int_equal(state_of(&id), RESERVATION_CLEARED);
}

TEST(a_late_emergency_undoes_no_later_one)
{
	needs_version_3();
	struct id id = fly_east();
	struct op_declare_emergency late[] = {sign_for(&id, "a", "c", 0),
		sign_for(&id, "a", "a", 0), sign_for(&id, "a", "", 0)};

	GRANT(close_pad(TOWER, "east", "a", 0, 0, "ice"));
	next_block(1);
	GRANT(emergency(ALICE, &id, "east", "a"));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));

	for (size_t i = 0; i < 3; i++) {
		next_block(1000);
		deliver(late[i]);
		assert_true(is_on(&id, "a"));
		assert_int_equal(state_of(&id), RESERVATION_CLEARED);
	}
}

TEST(a_late_emergency_recalls_no_identified_landing)
{
	needs_version_3();
	struct id id = approach_east();
	struct op_declare_emergency late = sign_for(&id, "a", "c", 0);

	GRANT(landed(TOWER, "east", "a", &id, "X1"));
	deliver(late);
	assert_true(is_on(&id, "a") && has_flag(&id, RECORD_ON_PAD));

	deliver(sign_for(&id, "a", "c", 0));
	assert_true(is_on(&id, "c") && flies(&id));
}

TEST(no_clearance_or_passer_by_keeps_an_emergency_from_moving)
{
	needs_version_3();
	struct id id = approach_east();
	struct op_declare_emergency op = sign_for(&id, "a", "c", 0);

	GRANT(landed_unidentified(TOWER, "east", "a"));
	deliver(op);
	assert_true(is_on(&id, "c") && flies(&id));

	op = sign_for(&id, "c", "b", 0);
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	deliver(op);
	assert_true(is_on(&id, "b"));
}

/* Let an aircraft that does not exist take a pad of east from west. */
static struct id make_up_from_west(const char *aircraft, const char *pad)
{
	add_reserve(new_tx(BOB, TX_MODE_ALL), "west", "b", f->now,
		f->now + MINUTE, aircraft, 0, MOVEMENT_ARRIVAL);
	GRANT(submit_op());
	struct id id = granted_id();

	GRANT(request_clearance(BOB, &id, 1));
	GRANT(emergency(BOB, &id, "east", pad));
	return id;
}

/* Their windows begin in the very millisecond that the aircraft asks for. */
TEST(made_up_emergencies_take_no_window_from_an_aircraft_in_the_air)
{
	for (int way = 0; way < 3; way++) {
		needs_version_3();
		ledger_restart(&state_limits_small);
		struct id real = fly_east();

		next_block((way == 0 ? 16 : 1) * MINUTE);
		make_up_from_west("B1", "a");
		make_up_from_west("B2", "c");
		if (way == 2)
			GRANT(go_around(ALICE, &real, "east", "c", f->now,
				f->now + MINUTE));
		GRANT(request_clearance(ALICE, &real, 1));

		next_block(1000);
		GRANT(clear(TOWER, &real, MOVEMENT_ARRIVAL));
		assert_true(is_on(&real, way == 2 ? "c" : "a"));
		assert_sound();
	}
}

TEST(a_higher_tier_overlaps_only_an_emergency_that_no_port_has_seen)
{
	needs_version_3();
	struct id real = fly_east();
	struct id unseen = make_up_from_west("B1", "c");
	time_ms end = (time_ms)record_at(&unseen).end, at = f->now + MINUTE;

	GRANT(emergency(ALICE, &real, "east", "a"));
	GRANT(clear(TOWER, &unseen, MOVEMENT_ARRIVAL));
	GRANT(grant_tier(AUTHORITY, &keys_of(CAROL)->key, 1));
	assert_int_equal(
		reserve_tier(CAROL, "east", "a", at, end, 1), REFUSAL_PRIORITY);
	assert_int_equal(reserve_tier(CAROL, "east", "c", at, end, 0),
		REFUSAL_SLOT_TAKEN);
	GRANT(reserve_tier(CAROL, "east", "c", at, end, 1));

	assert_int_equal(record_at(&unseen).end, end);
	GRANT(clear(TOWER, &unseen, MOVEMENT_ARRIVAL));
	GRANT(landed(TOWER, "east", "c", &unseen, "B1"));
	assert_sound();
}

TEST(an_unseen_emergency_that_is_cleared_keeps_its_approach)
{
	needs_version_3();
	struct id real = fly_east();
	struct id unseen = make_up_from_west("B1", "a");

	GRANT(clear(TOWER, &unseen, MOVEMENT_ARRIVAL));
	next_block(1000);
	GRANT(request_clearance(ALICE, &real, 1));
	assert_int_not_equal(
		clear(TOWER, &real, MOVEMENT_ARRIVAL), REFUSAL_GRANTED);
	GRANT(landed(TOWER, "east", "a", &unseen, "B1"));
	assert_sound();
}

TEST(a_late_emergency_takes_back_no_later_insisting)
{
	needs_version_3();
	struct id id = fly_east();

	GRANT(close_pad(TOWER, "east", "a", 0, 0, "wind"));
	struct op_declare_emergency late = sign_for(&id, "a", "a", f->now);
	next_block(1000);
	GRANT(close_pad(TOWER, "east", "a", 0, 0, "ice"));
	next_block(1000);
	deliver(sign_for(&id, "a", "a", f->now));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));

	for (int i = 0; i < 2; i++, late.version = 0) {
		next_block(1000);
		deliver(late);
		assert_int_equal(state_of(&id), RESERVATION_CLEARED);
	}
}

TEST(an_emergency_on_the_pad_shortens_no_stay)
{
	needs_version_3();
	time_ms end = f->now + 3 * HOUR;

	GRANT(reserve_for(ALICE, "X1", "a", f->now, end, MOVEMENT_ARRIVAL));
	struct id id = granted_id();
	GRANT(request_clearance(ALICE, &id, 1));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	GRANT(landed(TOWER, "east", "a", &id, "X1"));

	GRANT(emergency(ALICE, &id, NULL, NULL));
	assert_int_equal(record_at(&id).end, end);
	assert_int_equal(parked(TOWER, "east", "a", "X1"), REFUSAL_STATE);

	/* The emergency itself still holds the pad group for minutes only. */
	next_block(15 * MINUTE);
	assert_false(has_flag(&id, RECORD_EMERGENCY));
	assert_int_equal(
		reserve_for(BOB, "X2", "a", end - HOUR, end, MOVEMENT_ARRIVAL),
		REFUSAL_SLOT_TAKEN);

	/* Its operator can still give the rest back, and leave. */
	struct record_reservation stay = record_at(&id);
	GRANT(amend(ALICE, &id, stay.version, "a", (time_ms)stay.start,
		f->now + MINUTE));
	GRANT(reserve_for(ALICE, "X1", "a", f->now + 5 * MINUTE,
		f->now + 6 * MINUTE, MOVEMENT_DEPARTURE));
	assert_sound();
}
