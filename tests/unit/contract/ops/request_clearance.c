/* tests/unit/contract/ops/request_clearance.c -- a request says what its sender
 * has seen, and a late aircraft asks for its own pad. */
#include "unit/contract/pads_fixture.h"

/* Assert that the last receipt shows the reservation as it is. */
static void assert_shown(const struct id *id)
{
	struct detail_granted shown = grant_detail();

	assert_true(view_equal(shown.port, record_at(id).port));
	assert_true(view_equal(shown.pad, record_at(id).pad));
	assert_int_equal(shown.version, record_at(id).version);
	assert_int_equal(shown.state, record_at(id).state);
}

TEST(a_delayed_request_undoes_no_abort_and_no_reassignment)
{
	needs_version_3();
	struct flight_plan flight = plan_flight(0);
	const struct id *id = &flight.departure;

	for (int is_abort = 0; is_abort < 2; is_abort++) {
		struct op_request_clearance delayed = request_op(id);

		GRANT(is_abort ? abort_take_off(ALICE, &flight.arrival, 0)
			       : reassign(ALICE, id, delayed.version, "X2"));
		assert_int_equal(
			request_with(ALICE, &delayed), REFUSAL_VERSION);
		assert_shown(id);
		assert_int_equal(record_at(id).asked, 0);
	}

	struct op_request_clearance ahead = request_op(id);
	ahead.version++;
	assert_int_equal(request_with(ALICE, &ahead), REFUSAL_VERSION);
}

TEST(the_ledger_numbers_requests)
{
	needs_version_3();
	struct id id = plan_flight(0).departure;
	struct op_request_clearance op = request_op(&id);

	GRANT(request_with(ALICE, &op));
	assert_shown(&id);
	struct op_clear late = good_clear(&id, MOVEMENT_DEPARTURE);

	/* A request changes no version, so a program can repeat it. */
	next_block(1000);
	GRANT(request_with(ALICE, &op));
	assert_int_equal(record_at(&id).asked, f->now);
	assert_int_equal(record_at(&id).nonce, 1);

	GRANT(abort_take_off(ALICE, &id, 0));
	GRANT(request_clearance(ALICE, &id, 0));
	assert_int_equal(record_at(&id).nonce, 2);
	assert_int_equal(clear_with(TOWER, &late), REFUSAL_NONCE);
}

TEST(a_repeated_request_does_not_outrun_its_answer)
{
	needs_version_3();
	struct id id = fly_east();

	next_block(10 * MINUTE);
	GRANT(request_clearance(ALICE, &id, 0));
	struct op_clear slow = good_clear(&id, MOVEMENT_ARRIVAL);
	next_block(1000);
	GRANT(request_clearance(ALICE, &id, 0));
	GRANT(clear_with(TOWER, &slow));
}

TEST(a_request_to_land_needs_only_the_right_pad)
{
	needs_version_3();
	struct id id = fly_east();
	struct op_request_clearance op = request_op(&id);

	GRANT(amend(ALICE, &id, 1, "c", f->now, f->now + 5 * MINUTE));
	assert_int_equal(request_with(ALICE, &op), REFUSAL_MOVED);
	assert_shown(&id);
	assert_int_equal(record_at(&id).asked, 0);

	op.pad = view_text("c");
	op.port = view_text("north");
	assert_int_equal(request_with(ALICE, &op), REFUSAL_MOVED);
	op.port = view_text("east");
	op.version = 0;
	GRANT(request_with(ALICE, &op));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
}

/* A request to land must never start the aircraft that stands on the pad. */
TEST(a_request_fixes_the_movement)
{
	needs_version_3();
	struct id id = book_half("east", "a", f->now, MOVEMENT_ANY);

	assert_int_equal(
		request_movement(ALICE, &id, MOVEMENT_ANY), REFUSAL_MALFORMED);
	GRANT(request_movement(ALICE, &id, MOVEMENT_ARRIVAL));
	assert_int_equal(clear(TOWER, &id, MOVEMENT_DEPARTURE), REFUSAL_STATE);
	assert_int_equal(request_movement(ALICE, &id, MOVEMENT_DEPARTURE),
		REFUSAL_STATE);
}

TEST(no_take_off_with_the_slot_of_an_aircraft_in_the_air)
{
	needs_version_3();
	struct id up = book_half("east", "a", f->now, MOVEMENT_ANY);
	struct id down =
		book_half("west", "b", f->now + 10 * MINUTE, MOVEMENT_ANY);

	GRANT(request_movement(ALICE, &up, MOVEMENT_DEPARTURE));
	GRANT(clear(TOWER, &up, MOVEMENT_DEPARTURE));
	GRANT(departed(TOWER, "east", "a", &up, "X1"));
	assert_int_equal(request_movement(ALICE, &down, MOVEMENT_DEPARTURE),
		REFUSAL_AIRBORNE);
}

TEST(leave_early_and_its_request_go_together)
{
	needs_version_3();
	fly_west();
	struct id id = plan_return(10 * MINUTE).departure;

	/* The second time, the window has begun. */
	for (int i = 0; i < 2; i++) {
		struct op_request_clearance op = request_op(&id);

		next_block(1000);
		op.version++;
		ADD_OP(new_tx(ALICE, TX_MODE_ALL), op_leave_early,
			&(struct op_leave_early){id});
		ADD_OP(&f->builder, op_request_clearance, &op);
		GRANT(submit_op());
	}
	GRANT(clear(WEST_TOWER, &id, MOVEMENT_DEPARTURE));
}

/* ---- after the window ---- */

TEST(a_late_aircraft_gets_the_next_minutes)
{
	static const struct {
		time_ms left; /* the rest of the window */
		bool is_late;
	} cases[] = {{30000, false}, {29999, true}, {0, true}, {-HOUR, true}};

	needs_version_3();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		ledger_restart(&state_limits_small);
		struct id id = fly_east();
		time_ms end = (time_ms)record_at(&id).end;

		next_block(end - cases[i].left - f->now);
		GRANT(request_clearance(ALICE, &id, 1));
		assert_shown(&id);
		assert_int_equal(record_at(&id).end,
			cases[i].is_late ? f->now + 3 * MINUTE : end);
		assert_sound();
		GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	}
}

TEST(the_next_minutes_keep_the_clearance_of_an_unreported_touchdown)
{
	needs_version_3();
	for (int is_after = 0; is_after < 2; is_after++) {
		ledger_restart(&state_limits_small);
		struct id id = approach_east();
		time_ms touchdown =
			(time_ms)record_at(&id).until - 1 + is_after;

		next_block((time_ms)record_at(&id).end - f->now);
		GRANT(request_clearance(ALICE, &id, 1));
		assert_int_equal(record_at(&id).end, f->now + 3 * MINUTE);
		assert_sound();

		GRANT(landed_at(touchdown, TOWER, "east", "a", &id, "X1"));
		assert_int_equal(pad_named("east", "a").incursions, is_after);
	}
}

TEST(a_late_aircraft_takes_no_slot_of_another)
{
	needs_version_3();
	struct id id = fly_east();
	time_ms end = (time_ms)record_at(&id).end;

	GRANT(reserve(BOB, "east", "b", end + MINUTE, end + 2 * MINUTE));
	next_block(end - 1000 - f->now);
	GRANT(request_clearance(ALICE, &id, 1));
	assert_int_equal(record_at(&id).end, end);

	next_block(1000);
	assert_int_equal(request_clearance(ALICE, &id, 2), REFUSAL_SLOT_TAKEN);
	assert_int_equal(state_of(&id), RESERVATION_CONTINGENT);
	assert_true(is_on(&id, "a"));

	next_block(2 * MINUTE);
	GRANT(request_clearance(ALICE, &id, 2));
}

TEST(a_late_aircraft_waits_for_a_closure_to_end)
{
	needs_version_3();
	struct id id = fly_east();

	GRANT(close_pad(TOWER, "east", "a", 0, f->now + HOUR, "wind"));
	next_block(HOUR - 1);
	assert_int_equal(request_clearance(ALICE, &id, 1), REFUSAL_PAD_CLOSED);
	next_block(1);
	GRANT(request_clearance(ALICE, &id, 1));
}

TEST(a_repeated_request_ends_no_emergency)
{
	needs_version_3();
	struct id id = fly_east();

	GRANT(emergency(ALICE, &id, NULL, NULL));
	assert_int_equal(request_clearance(ALICE, &id, 1), REFUSAL_STATE);
	assert_int_equal(record_at(&id).end, f->now + 15 * MINUTE);
}

TEST(only_an_aircraft_in_the_air_is_late)
{
	needs_version_3();
	struct id id = book_half("east", "a", f->now, MOVEMENT_ARRIVAL);
	uint64_t end = record_at(&id).end;

	next_block(5 * MINUTE - 1000);
	GRANT(request_clearance(ALICE, &id, 1));
	assert_int_equal(record_at(&id).end, end);
}

/* ---- remains of version 2 ---- */

TEST(a_nonce_of_version_2_counts_on)
{
	restart_in_version_2();
	struct id id = plan_flight(0).departure;
	uint64_t nonce = (uint64_t)f->now;

	GRANT(request_clearance(ALICE, &id, nonce));
	raise_to_version_3();
	GRANT(request_clearance(ALICE, &id, 0));
	assert_int_equal(record_at(&id).nonce, nonce);
	GRANT(abort_take_off(ALICE, &id, 0));
	GRANT(request_clearance(ALICE, &id, 0));
	assert_int_equal(record_at(&id).nonce, nonce + 1);
	GRANT(clear(TOWER, &id, MOVEMENT_DEPARTURE));
}

TEST(the_last_nonce_of_version_1_leaves_room)
{
	needs_version_3();
	f->genesis->protocol_version = 1;
	ledger_restart(&state_limits_small);
	struct id id = plan_flight(0).departure;

	GRANT(request_clearance(ALICE, &id, (UINT64_C(1) << 53) - 1));
	raise_to_version_3();
	GRANT(request_clearance(ALICE, &id, 0));
	assert_sound();
	GRANT(clear(TOWER, &id, MOVEMENT_DEPARTURE));
}

static uint64_t rescue_on(const char *pad)
{
	struct op_reserve op =
		reserve_op("east", pad, f->now + MINUTE, f->now + 2 * MINUTE);

	op.tier = 1;
	GRANT(grant_tier(AUTHORITY, &keys_of(BOB)->key, 1));
	return reserve_as(BOB, &op);
}

TEST(nobody_displaces_a_landing_from_a_field_on_its_approach)
{
	needs_version_3();
	struct id waits = call_in(ALICE, "X1", "a");
	struct id lapsed = call_in(ALICE, "X2", "c");

	GRANT(clear(TOWER, &lapsed, MOVEMENT_ARRIVAL));
	next_block(2 * MINUTE);
	assert_int_equal(state_of(&lapsed), RESERVATION_CONFIRMED);

	assert_int_equal(rescue_on("c"), REFUSAL_PRIORITY);
	assert_int_equal(rescue_on("a"), REFUSAL_PRIORITY);
	GRANT(close_pad(TOWER, "east", "a", 0, 0, "ice"));
	GRANT(close_pad(TOWER, "east", "c", 0, 0, "ice"));
	GRANT(emergency(ALICE, &waits, "north", "a"));
	GRANT(emergency(ALICE, &lapsed, "west", "b"));
}

TEST(a_request_protects_no_window_that_is_ahead)
{
	needs_version_3();
	GRANT(reserve_for(ALICE, "X1", "a", f->now + MINUTE, f->now + HOUR,
		MOVEMENT_ARRIVAL));
	struct id id = granted_id();

	GRANT(request_clearance(ALICE, &id, 1));
	GRANT(rescue_on("a"));
}

TEST(a_third_port_keeps_no_aircraft_from_landing_early)
{
	needs_version_3();
	struct id id = fly_east();

	next_block(MINUTE);
	GRANT(landed(WEST_TOWER, "west", "b", NULL, "X1"));
	assert_true(has_flag(&id, RECORD_DISPUTED));
	GRANT(request_clearance(ALICE, &id, 1));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
}
