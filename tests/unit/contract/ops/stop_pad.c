/* tests/unit/contract/ops/stop_pad.c -- the effects of a stop on a pad and its
 * flights. release_stop.c tests who owns a stop. */
#include "unit/contract/pads_fixture.h"

TEST(stop_pad_is_for_the_own_port)
{
	needs_version_3();
	assert_int_equal(stop_pad_in(new_tx(TOWER, 0), "east", "z", ""),
		REFUSAL_UNKNOWN_PAD);
	assert_int_equal(stop_pad_in(new_tx(TOWER, 0), "south", "", ""),
		REFUSAL_UNKNOWN_PAD);
	assert_int_equal(stop_pad_in(new_tx(WEST_TOWER, 0), "east", "", ""),
		REFUSAL_NOT_CONTROLLER);
	assert_int_equal(
		stop_pad_in(new_tx(ALICE, 0), "east", "a", ""), REFUSAL_ROLE);

	/* Nobody has to think of a reason first. */
	GRANT(stop_pad_in(new_tx(TOWER, 0), "east", "a", ""));
}

TEST(a_stop_says_who_and_why_and_never_lapses)
{
	hire_workers();
	time_ms since = f->now;
	uint64_t number = stop_by(ANN, "a");

	next_block(40 * DAY);
	reload();
	struct record_stop stop = pad_named("east", "a").stops[0];
	assert_int_equal(stop.number, number);
	assert_true(key_equal(&stop.key, &phone(ANN)->key));
	expect_text(stop.reason, "sweeping");
	assert_int_equal(stop.since, since);
	assert_int_equal(stops_on("a"), 1);
	assert_int_equal(stops_on("b"), 0);
}

TEST(a_stop_withdraws_the_clearance_to_land)
{
	hire_workers();
	struct id id = approach_east();
	uint64_t number = stop_by(ANN, "a");

	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
	assert_int_equal(last_transition(&id)->cause, OP_STOP_PAD);
	assert_true(is_on(&id, "a") && flies(&id));
	assert_sound();

	/* The repeated request lifts nothing, and waits. */
	GRANT(request_clearance(ALICE, &id, 2));
	assert_int_equal(
		clear(TOWER, &id, MOVEMENT_ARRIVAL), REFUSAL_PAD_STOPPED);
	GRANT(release_by(ANN, "a", number));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
}

TEST(only_a_touchdown_after_the_stop_is_an_incursion)
{
	for (int is_after = 0; is_after < 2; is_after++) {
		ledger_restart(&state_limits_small);
		hire_workers();
		struct id id = approach_east();

		next_block(5000);
		stop_by(ANN, "a");
		time_ms touchdown = f->now - 1 + is_after;

		next_block(2000);
		GRANT(landed_at(touchdown, TOWER, "east", "a", &id, "X1"));
		assert_int_equal(pad_named("east", "a").incursions, is_after);
		assert_sound();
	}
}

TEST(a_stop_leaves_other_pads_and_an_open_request_to_land)
{
	hire_workers();
	struct id id = fly_east();

	next_block(10 * MINUTE);
	GRANT(request_clearance(ALICE, &id, 1));
	GRANT(release_by(ANN, "a", stop_by(ANN, "a")));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));

	stop_by(ANN, "b"); /* a pad of the same group */
	assert_int_equal(state_of(&id), RESERVATION_CLEARED);
}

/* No take-off shows that this aircraft flies: it comes from a field. */
TEST(a_stopped_or_revoked_landing_can_go_around)
{
	for (int is_stopped = 0; is_stopped < 2; is_stopped++) {
		ledger_restart(&state_limits_small);
		hire_workers();
		struct id id = book_half("east", "a", f->now, MOVEMENT_ARRIVAL);

		GRANT(request_clearance(ALICE, &id, 1));
		GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
		if (is_stopped)
			stop_by(ANN, "");
		else
			GRANT(revoke_clearance(TOWER, &id));
		assert_true(flies(&id));
		GRANT(go_around(
			ALICE, &id, "west", "b", f->now, f->now + MINUTE));
		expect_text(record_at(&id).port, "west");
	}
}

TEST(no_take_off_follows_a_release_by_itself)
{
	hire_workers();
	struct id id = plan_flight(0).departure;
	struct op_request_clearance delayed = request_op(&id);

	GRANT(request_with(ALICE, &delayed));
	uint64_t number = stop_by(ANN, "a");
	assert_int_equal(last_transition(&id)->cause, OP_STOP_PAD);
	assert_int_equal(request_clearance(ALICE, &id, 2), REFUSAL_PAD_STOPPED);

	GRANT(release_by(ANN, "a", number));
	assert_int_equal(clear(TOWER, &id, MOVEMENT_DEPARTURE), REFUSAL_NONCE);
	assert_int_equal(request_with(ALICE, &delayed), REFUSAL_VERSION);
	GRANT(request_clearance(ALICE, &id, 2));
	GRANT(clear(TOWER, &id, MOVEMENT_DEPARTURE));
}

/* The aircraft may have started just before the stop. */
TEST(a_stopped_take_off_keeps_its_landing)
{
	hire_workers();
	struct flight_plan flight = begin_flight();

	stop_by(ANN, "a");
	assert_int_equal(state_of(&flight.departure), RESERVATION_CONFIRMED);
	assert_int_equal(cancel(ALICE, &flight.arrival), REFUSAL_AIRBORNE);
	assert_sound();

	stay(&flight);
	assert_int_equal(state_of(&flight.departure), RESERVATION_CONFIRMED);
	GRANT(cancel(ALICE, &flight.arrival));
}

TEST(no_take_off_towards_a_stopped_pad)
{
	hire_workers();
	struct id id = plan_return(0).departure;
	uint64_t number = stop_by(ANN, "a");

	GRANT(request_clearance(ALICE, &id, 1));
	assert_int_equal(clear(WEST_TOWER, &id, MOVEMENT_DEPARTURE),
		REFUSAL_DESTINATION);
	GRANT(release_by(ANN, "a", number));
	GRANT(clear(WEST_TOWER, &id, MOVEMENT_DEPARTURE));
}

/* An emergency takes the pad, and leaves the stop. So does the way back to an
 * ordinary landing. */
TEST(a_stop_holds_against_an_emergency)
{
	hire_workers();
	struct id id = approach_east();

	stop_by(ANN, "a");
	GRANT(emergency(ALICE, &id, "east", "a"));
	assert_int_equal(stops_on("a"), 1);
	assert_int_not_equal(clear(TOWER, &id, MOVEMENT_ARRIVAL), 0);

	GRANT(go_around(ALICE, &id, "east", "a", f->now, f->now + MINUTE));
	GRANT(request_clearance(ALICE, &id, 2));
	assert_int_equal(
		clear(TOWER, &id, MOVEMENT_ARRIVAL), REFUSAL_PAD_STOPPED);
}

TEST(a_suspended_port_stops_releases_closes_and_opens)
{
	hire_workers();
	struct id id = approach_east();

	GRANT(set_party(AUTHORITY, &keys_of(TOWER)->key, 0, 0));
	uint64_t number = stop_by(ANN, "a");
	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
	GRANT(release_by(ANN, "a", number));
	GRANT(close_pad(TOWER, "east", "", 0, 0, "wind"));
	GRANT(open_number(TOWER, "east", "", closure_detail().closure.number));
}

TEST(a_managers_revoke_stops_the_pad)
{
	hire_workers();
	struct id id = approach_east();
	struct op_revoke op = {id};

	ADD_OP(phone_tx(BOX), op_revoke, &op);
	GRANT(submit_op());
	assert_int_equal(stops_on("a"), 0);

	GRANT(request_clearance(ALICE, &id, 2));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	ADD_OP(phone_tx(ANN), op_revoke, &op);
	GRANT(submit_op());
	GRANT(request_clearance(ALICE, &id, 3));
	assert_int_equal(
		clear(TOWER, &id, MOVEMENT_ARRIVAL), REFUSAL_PAD_STOPPED);
	GRANT(release_by(ANN, "a", pad_named("east", "a").stops[0].number));
}

TEST(the_text_of_a_report_is_no_stop)
{
	hire_workers();
	GRANT(report_unusable(TOWER, "east", "a", "stop: a person"));
	assert_int_equal(stops_on("a"), 0);

	uint64_t number = stop_by(ANN, "a");
	GRANT(report_unusable(TOWER, "east", "a", ""));
	assert_int_equal(open_number(TOWER, "east", "a", number),
		REFUSAL_UNKNOWN_CLOSURE);
	assert_int_equal(stops_on("a"), 1);
}

TEST(a_rollback_takes_stops_and_their_numbers_back)
{
	hire_workers();
	struct id id = approach_east();
	uint64_t first = stop_by(ANN, "c");
	struct hash before = state_root(f->memory.state);
	arena_mark mark = arena_now(&f->memory.arena);

	uint64_t second = stop_by(BEN, "");
	GRANT(release_by(ANN, "c", first));
	GRANT(close_pad(TOWER, "east", "", 0, 0, "wind"));
	assert_sound();
	arena_rollback(&f->memory.arena, mark);

	struct hash after = state_root(f->memory.state);
	assert_true(hash_equal(&before, &after));
	assert_int_equal(state_of(&id), RESERVATION_CLEARED);
	reload();
	assert_int_equal(stop_by(BEN, ""), second);
}

/* The wallet of release 1.2.0-rc.1 sends this for `stop-pad`. */
TEST(the_stop_of_an_old_wallet_is_refused)
{
	struct op_report_unusable_v2 old = {
		view_text("east"), view_text("a"), view_text("a dog")};

	ADD_OP(new_tx(TOWER, TX_MODE_ALL), op_report_unusable_v2, &old);
	assert_int_equal(submit_op(),
		ledger_is_v2() ? REFUSAL_GRANTED : REFUSAL_MALFORMED);
}

static uint64_t press_button(void)
{
	struct op_stop_pad op = {view_text("east"), view_text("a"),
		view_text("button"), .button = 1};

	ADD_OP(new_tx(TOWER, 0), op_stop_pad, &op);
	return submit_op();
}

TEST(only_an_override_ends_a_buttons_stop_even_at_a_suspended_port)
{
	needs_version_3();
	if (test_protocol() < 4) {
		assert_int_equal(press_button(), REFUSAL_MALFORMED);
		return;
	}
	GRANT(set_party(AUTHORITY, &keys_of(TOWER)->key, 0, 0));
	GRANT(press_button());
	uint64_t button = granted_stop();
	GRANT(stop_pad_in(new_tx(TOWER, 0), "east", "a", "sweeping"));
	uint64_t own = granted_stop();

	GRANT(release_stop_in(new_tx(TOWER, 0), "east", "a", own, false));
	assert_int_equal(
		release_stop_in(new_tx(TOWER, 0), "east", "a", button, false),
		REFUSAL_OTHER_STOP);
	GRANT(release_stop_in(new_tx(TOWER, 0), "east", "a", button, true));
	assert_int_equal(stops_on("a"), 0);
}
