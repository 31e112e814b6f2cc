/* tests/unit/contract/ops/go_around.c -- only its operator moves an aircraft,
 * and only as far as it has seen the landing. */
#include "unit/contract/pads_fixture.h"

TEST(a_port_moves_no_aircraft)
{
	needs_version_3();
	struct id id = approach_east();

	assert_int_equal(
		go_around(TOWER, &id, "east", "c", f->now, f->now + MINUTE),
		REFUSAL_ROLE);
	assert_int_equal(state_of(&id), RESERVATION_CLEARED);
}

TEST(a_go_around_ends_only_an_emergency_that_it_has_seen)
{
	needs_version_3();
	struct id id = approach_east();
	struct op_go_around op = go_around_op(
		&id, "east", "a", f->now + MINUTE, f->now + 5 * MINUTE);

	GRANT(emergency(ALICE, &id, "east", "a"));
	assert_int_equal(go_around_with(ALICE, &op), REFUSAL_VERSION);
	assert_int_equal(grant_detail().state, RESERVATION_CLEARED);

	op.version = grant_detail().version;
	GRANT(go_around_with(ALICE, &op));
	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
}

TEST(a_go_around_undoes_no_diversion_of_a_colleague)
{
	needs_version_3();
	struct id id = fly_east();
	struct op_go_around op = go_around_op(
		&id, "east", "a", f->now + MINUTE, f->now + 5 * MINUTE);

	GRANT(go_around(ALICE, &id, NULL, NULL, 0, 0));
	assert_int_equal(go_around_with(ALICE, &op), REFUSAL_VERSION);
	expect_text(grant_detail().pad, "c");
	assert_true(is_on(&id, "c"));
}

/* The alternate is free, but the operator has not asked for it. */
TEST(a_go_around_to_a_taken_window_keeps_its_slot)
{
	needs_version_3();
	struct id id = approach_east();
	struct record_reservation before = record_at(&id);

	GRANT(reserve(BOB, "west", "b", f->now, f->now + HOUR));
	for (int is_cleared = 1; is_cleared >= 0; is_cleared--) {
		GRANT(go_around(
			ALICE, &id, "west", "b", f->now, f->now + MINUTE));
		expect_text(grant_detail().pad, "a");
		assert_int_equal(grant_detail().state, RESERVATION_CONFIRMED);
		assert_int_equal(grant_detail().start, before.start);
		assert_int_equal(grant_detail().end, before.end);
		assert_int_equal(last_transition(&id)->cause, OP_GO_AROUND);

		assert_int_equal(
			clear(TOWER, &id, MOVEMENT_ARRIVAL), REFUSAL_NONCE);
		GRANT(request_clearance(ALICE, &id, 0));
	}
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
}

/* The emergency's window overlaps Bob's, so it cannot become a booking. */
TEST(a_go_around_gets_no_slot_from_an_emergency)
{
	needs_version_3();
	struct id id = fly_east();

	GRANT(reserve_for(
		BOB, "X2", "c", f->now, f->now + HOUR, MOVEMENT_ARRIVAL));
	struct id bobs = granted_id();
	GRANT(emergency(ALICE, &id, "east", "c"));
	next_block(1000);
	GRANT(go_around(ALICE, &id, "east", "c", f->now, f->now + MINUTE));
	assert_int_equal(state_of(&id), RESERVATION_CONTINGENT);
	assert_sound();

	/* The emergency is over, and blocks the pad no longer. */
	GRANT(request_clearance(BOB, &bobs, 1));
	GRANT(clear(TOWER, &bobs, MOVEMENT_ARRIVAL));
}

TEST(a_start_that_has_passed_counts_as_now)
{
	needs_version_3();
	struct id id = fly_east();

	GRANT(go_around(
		ALICE, &id, "east", "c", f->now - 5000, f->now + MINUTE));
	assert_true(is_on(&id, "c"));
	assert_int_equal(record_at(&id).start, f->now);
}

TEST(a_request_behind_a_go_around_is_refused)
{
	needs_version_3();
	struct id id = approach_east();
	struct op_request_clearance op = request_op(&id);

	GRANT(go_around(ALICE, &id, "east", "a", f->now, f->now + 5 * MINUTE));
	assert_int_equal(request_with(ALICE, &op), REFUSAL_VERSION);
	assert_int_equal(record_at(&id).asked, 0);

	op.version = grant_detail().version;
	GRANT(request_with(ALICE, &op));

	/* A repetition undoes nothing, so it needs no version. */
	op.version = 0;
	GRANT(request_with(ALICE, &op));
}

TEST(an_aircraft_from_outside_goes_around_at_a_stopped_pad)
{
	hire_workers();
	stop_by(ANN, "a");
	struct id id = call_in(ALICE, "X1", "a");

	GRANT(go_around(ALICE, &id, "east", "c", f->now, f->now + 5 * MINUTE));
	assert_true(is_on(&id, "c") && !has_flag(&id, RECORD_SEEN));
}

TEST(the_operators_word_protects_no_distant_slot)
{
	needs_version_3();
	time_ms start = f->now + 23 * HOUR;

	add_reserve(new_tx(ALICE, TX_MODE_ALL), "west", "b", f->now,
		f->now + MINUTE, "X1", 1, MOVEMENT_DEPARTURE);
	add_reserve(&f->builder, "east", "a", start, start + HOUR, "X1", 1,
		MOVEMENT_ARRIVAL);
	GRANT(submit_op());
	struct id id = receipt_id(&f->result.receipt, 1);

	GRANT(request_clearance(ALICE, &id, 1));
	assert_int_equal(
		go_around(ALICE, &id, NULL, NULL, 0, 0), REFUSAL_STATE);
	assert_false(flies(&id));

	GRANT(go_around(ALICE, &id, "east", "a", f->now, f->now + MINUTE));
	assert_true(flies(&id));
}

static uint64_t rescue_at(time_ms start)
{
	struct op_reserve op = reserve_op("east", "a", start, start + MINUTE);

	op.tier = 1;
	GRANT(grant_tier(AUTHORITY, &keys_of(BOB)->key, 1));
	return reserve_as(BOB, &op);
}

/* The window keeps its hours until a higher tier or a closure needs them. */
static void assert_only_next_hour_is_safe(const struct id *id)
{
	time_ms end = (time_ms)record_at(id).end;
	uint64_t before = state_of(id);

	assert_int_equal(rescue_at(f->now + 59 * MINUTE), REFUSAL_PRIORITY);
	assert_int_equal(
		reserve_for(BOB, "X2", "a", end - HOUR, end, MOVEMENT_ARRIVAL),
		REFUSAL_SLOT_TAKEN);
	assert_int_equal(record_at(id).end, end);

	GRANT(close_pad(TOWER, "east", "a", f->now + 5 * HOUR, end, "work"));
	assert_int_equal(record_at(id).end, f->now + 5 * HOUR);
	GRANT(rescue_at(f->now + 2 * HOUR));
	assert_in_range(record_at(id).end, f->now + HOUR, f->now + 2 * HOUR);
	assert_int_equal(state_of(id), before);
	assert_sound();
}

TEST(a_go_around_of_an_unseen_flight_protects_only_the_next_hour)
{
	needs_version_3();
	time_ms start = f->now + 29 * MINUTE;

	add_reserve(new_tx(ALICE, TX_MODE_ALL), "west", "b", f->now,
		f->now + MINUTE, "X1", 1, MOVEMENT_DEPARTURE);
	add_reserve(&f->builder, "east", "a", start, start + 9 * HOUR, "X1", 1,
		MOVEMENT_ARRIVAL);
	GRANT(submit_op());
	struct id id = receipt_id(&f->result.receipt, 1);

	GRANT(request_clearance(ALICE, &id, 1));
	GRANT(go_around(ALICE, &id, NULL, NULL, 0, 0));
	assert_only_next_hour_is_safe(&id);
}

TEST(a_request_protects_only_the_next_hour)
{
	needs_version_3();
	GRANT(reserve_for(
		ALICE, "X1", "a", f->now, f->now + 9 * HOUR, MOVEMENT_ARRIVAL));
	struct id id = granted_id();

	GRANT(request_clearance(ALICE, &id, 1));
	assert_only_next_hour_is_safe(&id);
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
}

TEST(a_request_to_land_protects_only_the_next_hour_of_its_take_off)
{
	needs_version_3();
	time_ms start = f->now + MINUTE;

	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "a", f->now,
		f->now + 9 * HOUR, "X1", 1, MOVEMENT_DEPARTURE);
	add_reserve(&f->builder, "west", "b", start, start + 9 * HOUR, "X1", 1,
		MOVEMENT_ARRIVAL);
	GRANT(submit_op());
	struct id up = receipt_id(&f->result.receipt, 0);
	struct id down = receipt_id(&f->result.receipt, 1);

	next_block(MINUTE);
	GRANT(request_clearance(ALICE, &down, 1));
	assert_only_next_hour_is_safe(&up);
	GRANT(emergency(ALICE, &down, NULL, NULL));
}

TEST(a_clearance_protects_only_the_next_hour_of_an_unseen_landing)
{
	needs_version_3();
	GRANT(reserve_for(
		ALICE, "X1", "a", f->now, f->now + 9 * HOUR, MOVEMENT_ARRIVAL));
	struct id id = granted_id();

	GRANT(request_clearance(ALICE, &id, 1));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	assert_only_next_hour_is_safe(&id);
	assert_int_equal(lock_at("east", "a").withdrawn, 0);
	GRANT(landed(TOWER, "east", "a", &id, "X1"));
	assert_false(fact_detail().incursion);
}
