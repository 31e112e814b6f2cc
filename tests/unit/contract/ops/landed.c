/* tests/unit/contract/ops/landed.c -- the report of a landing, which may
 * be that of a passer-by. */
#include "unit/contract/pads_fixture.h"

/* Somebody crosses east/a for 6 s. */
static void pass_by(void)
{
	GRANT(landed_unidentified(TOWER, "east", "a"));
	next_block(6000);
	GRANT(vacated(TOWER, "east", "a"));
}

TEST(a_landing_may_name_its_lock_from_before_a_renewal)
{
	needs_version_3();
	struct id id = approach_east();
	struct op_landed op = landed_op("east", "a", "X1");

	GRANT(emergency(ALICE, &id, NULL, NULL));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	GRANT(landed_with(TOWER, &op));
	assert_false(fact_detail().incursion);
	assert_int_equal(lock_at("east", "a").number, 0);
	assert_int_equal(landed_with(TOWER, &op), REFUSAL_SEQUENCE);
}

TEST(a_landing_without_a_lock_ends_no_flight)
{
	needs_version_3();
	struct id id = fly_east();

	next_block(10 * MINUTE);
	GRANT(landed(TOWER, "east", "a", NULL, "X1"));
	assert_true(fact_detail().incursion && fact_detail().blocked);
	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
	assert_true(flies(&id) && has_flag(&id, RECORD_DISPUTED));
	GRANT(end_flight(ALICE, &id));
}

TEST(a_touchdown_before_a_go_around_is_no_incursion)
{
	needs_version_3();
	struct id id = approach_east();
	struct op_landed op = landed_op("east", "a", "X1");

	next_block(1000);
	GRANT(go_around(ALICE, &id, "east", "a", f->now, f->now + 5 * MINUTE));
	GRANT(landed_with(TOWER, &op));
	assert_false(fact_detail().incursion || fact_detail().blocked);
	assert_true(has_flag(&id, RECORD_ON_PAD) && !flies(&id));
}

TEST(a_passer_by_locks_no_pilot_out)
{
	needs_version_3();
	for (int way = 0; way < 6; way++) {
		ledger_restart(&state_limits_small);
		struct id id = approach_east();

		GRANT(landed_unidentified(TOWER, "east", "a"));
		assert_int_equal(state_of(&id), RESERVATION_OCCUPIED);
		assert_int_equal(lock_at("east", "a").withdrawn, f->now);
		next_block(6000);
		if (way >= 3)
			GRANT(vacated(TOWER, "east", "a"));
		reload();

		if (way % 3 == 1)
			GRANT(go_around(ALICE, &id, "east", "a", f->now,
				f->now + 5 * MINUTE));
		GRANT(way % 3 == 2 ? emergency(ALICE, &id, NULL, NULL)
				   : request_clearance(ALICE, &id, 1));
		assert_true(flies(&id) && !has_flag(&id, RECORD_UNIDENTIFIED));

		/* Only a measurement says that the pad is empty again. */
		if (way < 3) {
			assert_int_equal(clear(TOWER, &id, MOVEMENT_ARRIVAL),
				REFUSAL_PAD_BUSY);
			GRANT(vacated(TOWER, "east", "a"));
		}
		GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
		assert_int_equal(pad_named("east", "a").incursions, 0);
		assert_sound();
	}
}

TEST(a_late_request_recalls_no_landing)
{
	needs_version_3();
	struct id id = approach_east();
	struct op_request_clearance op = request_op(&id);

	GRANT(landed_unidentified(TOWER, "east", "a"));
	assert_int_equal(request_with(ALICE, &op), REFUSAL_VERSION);
	assert_int_equal(state_of(&id), RESERVATION_OCCUPIED);
}

TEST(a_recalled_landing_keeps_the_last_minutes_of_its_window)
{
	needs_version_3();
	struct id id = fly_east();
	time_ms end = (time_ms)record_at(&id).end;

	GRANT(reserve(BOB, "east", "a", end, end + HOUR));
	next_block(13 * MINUTE);
	GRANT(request_clearance(ALICE, &id, 1));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	pass_by();
	GRANT(request_clearance(ALICE, &id, 1));
	assert_int_equal(record_at(&id).end, end);
}

TEST(a_vacated_landing_remains_for_15_minutes)
{
	needs_version_3();
	for (int is_ended = 0; is_ended < 2; is_ended++) {
		ledger_restart(&state_limits_small);
		struct id id = approach_east();

		pass_by();
		if (is_ended) { /* which may be a mistake, too */
			GRANT(end_flight(ALICE, &id));
			assert_true((time_ms)record_at(&id).end <= f->now + 1);
		}
		next_block(15 * MINUTE - 1);
		assert_int_equal(state_of(&id), RESERVATION_CONTINGENT);
		assert_int_equal(record_at(&id).flags,
			RECORD_SEEN | RECORD_UNIDENTIFIED);
		next_block(1);
		assert_int_equal(state_of(&id), RESERVATION_NONE);
	}
}

TEST(a_vacated_landing_keeps_its_aircraft_from_no_booking)
{
	needs_version_3();
	for (int way = 0; way < 3; way++) {
		ledger_restart(&state_limits_small);
		struct id id = approach_east();

		pass_by();
		time_ms end = f->now + 5 * MINUTE;
		assert_int_equal(reserve(BOB, "east", "a", f->now, end),
			REFUSAL_SLOT_TAKEN);
		GRANT(reserve_for(
			ALICE, "X1", "c", f->now, end, MOVEMENT_DEPARTURE));

		/* The aircraft is still in the air, and has to land. */
		if (way == 1)
			GRANT(go_around(ALICE, &id, "east", "a", f->now, end));
		GRANT(way == 2 ? emergency(ALICE, &id, NULL, NULL)
			       : request_clearance(ALICE, &id, 1));
		assert_sound();
		GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
		GRANT(landed(TOWER, "east", "a", &id, "X1"));
		assert_false(flies(&id) || fact_detail().incursion);
		assert_sound();
	}
}

TEST(a_passer_by_after_a_withdrawal_is_only_an_incursion)
{
	needs_version_3();
	struct id id = approach_east();

	GRANT(revoke_clearance(TOWER, &id));
	GRANT(landed_unidentified(TOWER, "east", "a"));
	assert_true(fact_detail().incursion);
	assert_int_equal(record_at(&id).flags, RECORD_AIRBORNE | RECORD_SEEN);
	assert_int_not_equal(lock_at("east", "a").number, 0);
}

TEST(the_next_take_off_identifies_a_landing)
{
	needs_version_3();
	struct id id = approach_east();

	GRANT(landed_unidentified(TOWER, "east", "a"));
	struct flight_plan next = plan_flight(5 * MINUTE);
	next_block(5 * MINUTE);
	GRANT(request_clearance(ALICE, &next.departure, 1));
	assert_int_equal(clear(TOWER, &next.departure, MOVEMENT_DEPARTURE),
		REFUSAL_LOCKED);

	GRANT(unused(TOWER, "east", "a", ""));
	GRANT(clear(TOWER, &next.departure, MOVEMENT_DEPARTURE));
	assert_false(has_flag(&id, RECORD_UNIDENTIFIED));
}

TEST(only_an_emergency_for_another_pad_contradicts_a_device)
{
	needs_version_3();
	struct id id = approach_east();

	GRANT(landed(TOWER, "east", "a", &id, "X1"));
	assert_int_equal(request_clearance(ALICE, &id, 1), REFUSAL_STATE);
	assert_int_equal(
		go_around(ALICE, &id, NULL, NULL, 0, 0), REFUSAL_STATE);

	GRANT(emergency(ALICE, &id, "east", "c"));
	assert_true(flies(&id) && is_on(&id, "c"));
	assert_true(pad_named("east", "a").blocked);
}

/* Somebody looks at the pad early in the window, before the touchdown. */
TEST(a_late_vacated_releases_no_newer_stay)
{
	needs_version_3();
	struct id id = approach_east();
	struct op_vacated op = {view_text("east"), view_text("a"),
		(uint64_t)f->now, .by_person = 1};

	next_block(20 * 1000);
	GRANT(landed(TOWER, "east", "a", &id, "X1"));
	GRANT(vacated_with(TOWER, &op));
	assert_int_equal(state_of(&id), RESERVATION_OCCUPIED);
	assert_int_equal(pad_named("east", "a").seen_empty, 0);

	/* No transaction is on its way for so long. */
	next_block(5 * MINUTE);
	GRANT(vacated_with(TOWER, &op));
	assert_int_equal(state_of(&id), RESERVATION_NONE);
	reload();
	assert_int_equal(pad_named("east", "a").seen_empty, op.time);
}

static struct op_landed landed_by_hand(void)
{
	struct op_landed op = landed_op("east", "a", "X1");

	op.sequence = 0;
	return op;
}

TEST(only_a_device_that_has_seen_the_aircraft_ends_a_persons_report)
{
	needs_version_3();
	for (int has_lock = 0; has_lock <= 1; has_lock++) {
		ledger_restart(&state_limits_small);
		if (has_lock)
			approach_east();
		struct op_landed report = landed_by_hand();
		GRANT(landed_with(TOWER, &report));

		next_block(MINUTE);
		reload();
		struct op_vacated op = {view_text("east"), view_text("a"),
			(uint64_t)f->now, .occupied = report.time - 1};
		assert_int_equal(vacated_with(TOWER, &op), REFUSAL_PAD_BUSY);

		op.occupied = op.time - 1;
		GRANT(vacated_with(TOWER, &op));
		assert_false(pad_named("east", "a").blocked);
		assert_int_equal(pad_named("east", "a").standing_count, 0);
		assert_int_equal(pad_named("east", "a").seen_empty, 0);
	}
}

/* The staff have read the lock a moment before the controller ended it. */
TEST(a_persons_second_report_of_a_landing_is_no_incursion)
{
	needs_version_3();
	struct id id = approach_east();
	struct op_landed op = landed_by_hand();

	GRANT(landed(TOWER, "east", "a", &id, "X1"));
	assert_int_equal(landed_with(TOWER, &op), REFUSAL_UNKNOWN_LOCK);
	op.lock = 0;
	assert_int_equal(landed_with(TOWER, &op), REFUSAL_UNKNOWN_LOCK);
	assert_int_equal(pad_named("east", "a").incursions, 0);
}

/* A frozen sensor has let the controller end the lock as unused. */
TEST(a_persons_report_of_a_landing_counts_after_its_lock_was_unused)
{
	needs_version_3();
	struct id id = approach_east();
	struct op_landed op = landed_by_hand();

	GRANT(revoke_clearance(TOWER, &id));
	GRANT(unused(TOWER, "east", "a", ""));
	GRANT(landed_with(TOWER, &op));
	assert_true(pad_named("east", "a").blocked);
}

TEST(a_persons_report_of_a_landing_is_refused_after_the_aircraft_has_left)
{
	needs_version_3();
	struct id id = approach_east();
	struct op_landed op = landed_by_hand();

	GRANT(landed(TOWER, "east", "a", &id, "X1"));
	next_block(2 * MINUTE);
	GRANT(vacated_with(
		TOWER, &(struct op_vacated){view_text("east"), view_text("a"),
			       (uint64_t)f->now, .by_person = 1}));
	assert_int_equal(landed_with(TOWER, &op), REFUSAL_UNKNOWN_LOCK);
}

/* A worker's phone was offline, while the aircraft landed and was removed. */
TEST(a_persons_late_report_is_refused_if_the_landing_was_reported)
{
	needs_version_3();
	struct id id = approach_east();
	struct op_landed op = landed_by_hand();

	GRANT(landed(TOWER, "east", "a", &id, "X1"));
	next_block(2 * MINUTE);
	GRANT(vacated(TOWER, "east", "a"));
	assert_int_equal(landed_with(TOWER, &op), REFUSAL_UNKNOWN_LOCK);
}

TEST(a_persons_late_report_is_refused_after_a_later_take_off)
{
	needs_version_3();
	struct id id = approach_east();
	struct op_landed op = landed_by_hand();

	GRANT(revoke_clearance(TOWER, &id));
	GRANT(unused(TOWER, "east", "a", ""));
	next_block(10 * MINUTE);
	GRANT(reserve_for(BOB, "X2", "a", f->now, f->now + 5 * MINUTE,
		MOVEMENT_DEPARTURE));
	id = granted_id();
	GRANT(request_clearance(BOB, &id, 1));
	GRANT(clear(TOWER, &id, MOVEMENT_DEPARTURE));
	GRANT(departed(TOWER, "east", "a", &id, "X2"));
	assert_int_equal(landed_with(TOWER, &op), REFUSAL_UNKNOWN_LOCK);
}

/* The staff date the touchdown at the end of its clearance, minutes ago. */
TEST(a_persons_late_report_keeps_the_pad_after_its_lock_was_unused)
{
	needs_version_3();
	struct id id = approach_east();
	struct op_landed op = landed_by_hand();

	GRANT(revoke_clearance(TOWER, &id));
	next_block(2 * MINUTE);
	GRANT(unused(TOWER, "east", "a", ""));
	GRANT(landed_with(TOWER, &op));
	expect_text(pad_named("east", "a").standing[0].aircraft, "X1");
	assert_true(pad_named("east", "a").standing[0].by_person);
	assert_int_equal(pad_named("east", "a").incursions, 0);
	assert_int_equal(landed_with(TOWER, &op), REFUSAL_UNKNOWN_LOCK);
}
