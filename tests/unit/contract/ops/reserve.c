/* tests/unit/contract/ops/reserve.c -- a take-off inside the window of a
 * landing that waits for its pad, by `reserve`, `amend` and `leave_early`. */
#include "unit/contract/pads_fixture.h"

/* Return Alice's landing on east/a, so long into its five minutes. Bob's X2 has
 * landed there before, and is still on the pad. */
static struct id wait_for_bob_since(time_ms how_long)
{
	needs_version_3();
	struct id landing = fly_east();

	GRANT(reserve_for(
		BOB, "X2", "a", f->now, f->now + MINUTE, MOVEMENT_ARRIVAL));
	struct id stay = granted_id();
	GRANT(request_clearance(BOB, &stay, 1));
	GRANT(clear(TOWER, &stay, MOVEMENT_ARRIVAL));
	GRANT(landed(TOWER, "east", "a", &stay, "X2"));
	next_block((time_ms)record_at(&landing).start + how_long - f->now);
	GRANT(request_clearance(ALICE, &landing, 1));
	return landing;
}

static struct id wait_for_bob(void)
{
	return wait_for_bob_since(MINUTE);
}

static uint64_t bob_leaves(time_ms start, time_ms end)
{
	return reserve_for(BOB, "X2", "a", start, end, MOVEMENT_DEPARTURE);
}

static void swap_aircraft(const struct id *take_off, const struct id *landing)
{
	assert_sound();
	GRANT(request_clearance(BOB, take_off, 1));
	GRANT(clear(TOWER, take_off, MOVEMENT_DEPARTURE));
	assert_int_equal(
		clear(TOWER, landing, MOVEMENT_ARRIVAL), REFUSAL_PAD_BUSY);
	GRANT(departed(TOWER, "east", "a", take_off, "X2"));
	GRANT(vacated(TOWER, "east", "a"));
	GRANT(clear(TOWER, landing, MOVEMENT_ARRIVAL));
	assert_sound();
}

TEST(the_aircraft_on_the_pad_books_its_take_off)
{
	struct id landing = wait_for_bob();

	GRANT(bob_leaves(f->now, f->now + MINUTE));
	struct id take_off = granted_id();
	reload();
	swap_aircraft(&take_off, &landing);
}

TEST(the_aircraft_on_the_pad_moves_its_take_off)
{
	for (int is_early = 0; is_early < 2; is_early++) {
		ledger_restart(&state_limits_small);
		struct id landing = wait_for_bob();

		GRANT(bob_leaves(f->now + 20 * MINUTE, f->now + 21 * MINUTE));
		struct id id = granted_id();
		GRANT(is_early ? leave_early(BOB, &id)
			       : amend(BOB, &id, 1, "a", f->now,
					 f->now + MINUTE));
		swap_aircraft(&id, &landing);
	}
}

TEST(the_aircraft_on_the_pad_leaves_early_just_as_the_landing_begins)
{
	struct id landing = wait_for_bob_since(0);

	GRANT(bob_leaves(f->now + 20 * MINUTE, f->now + 21 * MINUTE));
	struct id id = granted_id();
	GRANT(leave_early(BOB, &id));
	assert_int_equal(record_at(&id).start, f->now + 1);
	next_block(1);
	swap_aircraft(&id, &landing);
}

TEST(only_a_take_off_overlaps_only_a_landing_that_waits)
{
	const uint64_t taken = REFUSAL_SLOT_TAKEN;
	struct id landing = wait_for_bob();
	time_ms now = f->now, end = now + MINUTE;

	assert_int_equal(
		reserve_for(BOB, "X2", "a", now, end, MOVEMENT_ANY), taken);
	assert_int_equal(
		reserve_for(BOB, "X2", "b", now, end, MOVEMENT_DEPARTURE),
		taken);

	GRANT(vacated(TOWER, "east", "a"));
	GRANT(clear(TOWER, &landing, MOVEMENT_ARRIVAL));
	assert_int_equal(bob_leaves(now, end), taken);

	/* This aircraft is far away, and has not asked. */
	ledger_restart(&state_limits_small);
	now = f->now;
	landing = fly_east();
	assert_int_equal(
		bob_leaves(now + 11 * MINUTE, now + 12 * MINUTE), taken);
}

TEST(no_take_off_overlaps_a_flight_that_has_not_left)
{
	needs_version_3();
	time_ms start = f->now + 10 * MINUTE;

	add_reserve(new_tx(ALICE, TX_MODE_ALL), "west", "b", f->now,
		f->now + MINUTE, "X1", 1, MOVEMENT_DEPARTURE);
	add_reserve(&f->builder, "east", "a", start, start + 5 * MINUTE, "X1",
		1, MOVEMENT_ARRIVAL);
	GRANT(submit_op());
	struct id landing = receipt_id(&f->result.receipt, 1);

	GRANT(request_clearance(ALICE, &landing, 1));
	assert_int_equal(bob_leaves(start + MINUTE, start + 2 * MINUTE),
		REFUSAL_SLOT_TAKEN);
}

/* The take-off starts after the landing, and ends before it. A search that
 * takes the windows of a group to be in order of end would miss the landing. */
TEST(a_take_off_inside_a_landing_hides_nothing)
{
	struct detail_slot_taken detail;
	struct id landing = wait_for_bob();
	time_ms now = f->now, end = (time_ms)record_at(&landing).end;

	GRANT(bob_leaves(now, now + MINUTE));
	for (int i = 0; i < 2; i++) {
		assert_int_equal(reserve(CAROL, "east", "b", now + 2 * MINUTE,
					 now + 3 * MINUTE),
			REFUSAL_SLOT_TAKEN);
		assert_int_equal(detail_slot_taken_decode(&detail,
					 f->result.receipt.ops[0].details),
			ERR_OK);
		assert_int_equal(detail.free[0].start, end);
		reload();
	}

	/* A second take-off meets the first one. */
	assert_int_equal(reserve_for(CAROL, "X3", "a", now + 1, now + MINUTE,
				 MOVEMENT_DEPARTURE),
		REFUSAL_SLOT_TAKEN);
	GRANT(set_group("east", "d", "a"));
	assert_sound();
}

/* A pad group's reservations are indexed by their starts. */
TEST(a_take_off_and_a_landing_do_not_start_together)
{
	needs_version_3();
	struct id landing = fly_east();

	next_block(10 * MINUTE);
	assert_int_equal(record_at(&landing).start, f->now);
	assert_int_equal(
		bob_leaves(f->now, f->now + MINUTE), REFUSAL_SLOT_TAKEN);
	GRANT(bob_leaves(f->now + 1, f->now + MINUTE));
	assert_sound();
}

TEST(a_take_off_that_overlaps_gets_no_further_window)
{
	struct id landing = wait_for_bob();
	time_ms end = (time_ms)record_at(&landing).end;

	GRANT(reserve(CAROL, "east", "a", end, end + HOUR));
	GRANT(bob_leaves(f->now, f->now + MINUTE));
	struct id id = granted_id();
	assert_int_equal(extend(BOB, &id, end + MINUTE), REFUSAL_SLOT_TAKEN);

	/* Elsewhere, it is an ordinary reservation again. */
	GRANT(amend(BOB, &id, 1, "c", f->now, f->now + MINUTE));
	assert_int_equal(record_at(&id).flags, 0);
	assert_sound();
}

TEST(the_aircraft_on_the_pad_leaves_before_an_emergency)
{
	struct id landing = wait_for_bob();

	GRANT(emergency(ALICE, &landing, "east", "a"));
	next_block(1000);
	GRANT(bob_leaves(f->now, f->now + MINUTE));
	struct id take_off = granted_id();
	GRANT(request_clearance(BOB, &take_off, 1));

	/* On the group's other pad, the emergency can land at any moment. */
	next_block(1000);
	GRANT(emergency(ALICE, &landing, "east", "b"));
	assert_int_equal(
		clear(TOWER, &take_off, MOVEMENT_DEPARTURE), REFUSAL_PAD_BUSY);

	next_block(1000);
	GRANT(emergency(ALICE, &landing, "east", "a"));
	GRANT(clear(TOWER, &take_off, MOVEMENT_DEPARTURE));
	assert_sound();
}

TEST(no_take_off_overlaps_the_later_hours_of_a_stay)
{
	needs_version_3();
	time_ms now = f->now;

	GRANT(reserve_for(
		ALICE, "X1", "a", now, now + 5 * HOUR, MOVEMENT_ARRIVAL));
	struct id landing = granted_id();
	GRANT(request_clearance(ALICE, &landing, 1));

	assert_int_equal(bob_leaves(now + HOUR, now + HOUR + MINUTE),
		REFUSAL_SLOT_TAKEN);
	assert_int_equal(
		bob_leaves(now + MINUTE, now + 4 * HOUR), REFUSAL_SLOT_TAKEN);
	GRANT(bob_leaves(now + MINUTE, now + 16 * MINUTE));
}
