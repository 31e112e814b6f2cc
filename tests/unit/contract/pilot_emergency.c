/* tests/unit/contract/pilot_emergency.c -- the rules of protocol version 3: an
 * emergency without a known take-off or after a wrong `end_flight`, and how
 * often a landing can move. Each test also shows what version 2 does.
 */
/* test: short version_2 version_3 */
#include "unit/fixtures/device_ops.h"

#define GRANT(operation) assert_int_equal(operation, REFUSAL_GRANTED)

AROUND_EACH(ledger_open, ledger_close);

static bool is_version_3(void)
{
	return test_protocol() >= 3;
}

static struct record_reservation record_of(const struct id *id)
{
	struct record_reservation record;

	assert_true(state_reservation(f->memory.state, id, &record));
	return record;
}

/* ---- from a field ---- */

static struct id reserve_single(time_ms start, uint64_t movement)
{
	add_reserve(new_tx(BOB, TX_MODE_ALL), "east", "c", start, start + HOUR,
		"X7", 0, movement);
	GRANT(submit_op());
	return granted_id();
}

static bool is_grounded(const struct id *id)
{
	uint64_t code = emergency(BOB, id, "west", "b");

	assert_true(code == REFUSAL_GROUNDED || code == REFUSAL_GRANTED);
	return code == REFUSAL_GROUNDED;
}

TEST(a_revoked_clearance_leaves_the_emergency)
{
	struct id id = reserve_single(f->now, MOVEMENT_ANY);

	GRANT(request_movement(BOB, &id, MOVEMENT_ARRIVAL));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	GRANT(revoke_clearance(TOWER, &id));
	assert_int_equal(is_grounded(&id), !is_version_3());
}

TEST(an_unanswered_request_counts_half_an_hour_before_its_window)
{
	struct id id = reserve_single(f->now + 31 * MINUTE, MOVEMENT_ARRIVAL);

	GRANT(request_clearance(BOB, &id, 1));
	assert_true(is_grounded(&id));
	next_block(MINUTE);
	assert_int_equal(is_grounded(&id), !is_version_3());
}

TEST(a_window_alone_is_no_flight)
{
	struct id id = reserve_single(f->now, MOVEMENT_ARRIVAL);

	assert_true(is_grounded(&id));
}

TEST(a_request_to_take_off_is_no_flight)
{
	struct id id = reserve_single(f->now, MOVEMENT_DEPARTURE);

	GRANT(request_clearance(BOB, &id, 1));
	assert_true(is_grounded(&id));
}

static void suspend(enum who who)
{
	GRANT(set_party(AUTHORITY, &keys_of(who)->key, 9, 0));
}

TEST(a_suspension_strands_no_aircraft_that_has_asked)
{
	struct id id = reserve_single(f->now, MOVEMENT_ARRIVAL);

	GRANT(request_clearance(BOB, &id, 1));
	suspend(BOB);
	assert_int_equal(clear(TOWER, &id, MOVEMENT_ARRIVAL),
		is_version_3() ? REFUSAL_GRANTED : REFUSAL_SUSPENDED);

	/* A repeated request gets the same answer as without a suspension. */
	assert_int_equal(request_clearance(BOB, &id, 2),
		is_version_3() ? REFUSAL_STATE : REFUSAL_SUSPENDED);
}

TEST(a_suspended_operator_asks_to_land_from_a_field)
{
	struct id id = reserve_single(f->now + 31 * MINUTE, MOVEMENT_ANY);

	suspend(BOB);
	assert_int_equal(request_movement(BOB, &id, MOVEMENT_ARRIVAL),
		REFUSAL_SUSPENDED);
	next_block(MINUTE);
	assert_int_equal(request_movement(BOB, &id, MOVEMENT_DEPARTURE),
		REFUSAL_SUSPENDED);
	if (!is_version_3())
		return;

	GRANT(request_movement(BOB, &id, MOVEMENT_ARRIVAL));
	GRANT(emergency(BOB, &id, NULL, NULL));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
}

/* ---- a window that overlaps the next leg ---- */

TEST(a_landing_comes_before_the_next_leg)
{
	struct id id = reserve_single(f->now, MOVEMENT_ARRIVAL);
	time_ms start = f->now + HOUR, end = start + 5 * MINUTE;
	struct id next = reserve_single(start, MOVEMENT_DEPARTURE);

	next_block(50 * MINUTE);
	GRANT(request_clearance(BOB, &id, 1));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
	GRANT(go_around(BOB, &id, "east", "a", start, end));
	if (!is_version_3())
		GRANT(go_around(TOWER, &id, "east", "a", start, end));
	assert_int_equal(record_of(&id).start, start);
	if (is_version_3()) {
		next_block(10 * MINUTE);
		GRANT(request_clearance(BOB, &id, 2));
		GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
		GRANT(landed(TOWER, "east", "a", &id, "X7"));
		assert_int_equal(record_of(&id).state, RESERVATION_OCCUPIED);
		assert_int_equal(record_of(&next).state, RESERVATION_CONFIRMED);
		return;
	}

	/* The pilot's page advises these steps. */
	assert_int_equal(request_clearance(BOB, &id, 2), REFUSAL_STATE);
	GRANT(cancel(BOB, &next));
	assert_int_equal(request_clearance(BOB, &id, 2), REFUSAL_STATE);
	GRANT(go_around(BOB, &id, "east", "a", start, end));
	GRANT(request_clearance(BOB, &id, 2));
}

/* ---- after `end_flight` ---- */

static void assert_emergency(const struct id *id, uint64_t since_version_3)
{
	assert_int_equal(emergency(ALICE, id, NULL, NULL),
		is_version_3() ? since_version_3 : REFUSAL_UNKNOWN_RESERVATION);
}

TEST(a_pilot_declares_after_a_wrong_end)
{
	struct id id = take_off().arrival;
	struct op_declare_emergency op = {
		id, view_text("east"), view_text("c")};

	GRANT(add_device(ALICE, 1, DEVICE_FLY));
	GRANT(end_flight(ALICE, &id));
	next_block(3 * HOUR - 1);

	add_emergency_op(phone_tx(1), &op);
	if (!is_version_3()) {
		assert_int_equal(submit_op(), REFUSAL_UNKNOWN_RESERVATION);
		return;
	}
	GRANT(submit_op());
	assert_true(view_equal(record_of(&id).pad, view_text("c")));
	assert_int_equal(record_of(&id).end, f->now + 15 * MINUTE);

	next_block(5 * HOUR);
	assert_int_equal(
		record_of(&id).flags, RECORD_AIRBORNE | RECORD_SEEN |
					      from_version_4(RECORD_UNBOOKED));
}

TEST(a_second_end_changes_nothing)
{
	struct id id = take_off().arrival;

	GRANT(end_flight(ALICE, &id));
	assert_int_equal(end_flight(ALICE, &id),
		is_version_3() ? REFUSAL_GRANTED : REFUSAL_UNKNOWN_RESERVATION);
	assert_emergency(&id, REFUSAL_GRANTED);
}

TEST(an_ended_landing_blocks_nothing_and_goes)
{
	f->genesis->ports[0].after = 3 * MINUTE; /* west */
	ledger_restart(&state_limits_small);
	struct id id = take_off().arrival;

	GRANT(end_flight(ALICE, &id));
	GRANT(reserve(BOB, "west", "b", f->now, f->now + HOUR));
	assert_int_equal(
		go_around(ALICE, &id, "east", "c", f->now, f->now + MINUTE),
		is_version_3() ? REFUSAL_STATE : REFUSAL_UNKNOWN_RESERVATION);

	next_block(3 * HOUR);
	assert_emergency(&id, REFUSAL_UNKNOWN_RESERVATION);
}

TEST(an_aircraft_that_has_not_left_keeps_no_landing)
{
	struct flight_plan flight = begin_flight();

	GRANT(abort_take_off(ALICE, &flight.departure, 0));
	GRANT(end_flight(ALICE, &flight.arrival));
	assert_int_equal(state_of(&flight.arrival),
		is_version_3() ? RESERVATION_CONTINGENT : RESERVATION_NONE);

	stay(&flight);
	assert_emergency(&flight.arrival, REFUSAL_UNKNOWN_RESERVATION);
}

TEST(a_dispute_does_not_keep_a_pilot_from_an_emergency)
{
	struct id id = take_off().arrival;

	GRANT(landed(TOWER, "east", "a", NULL, "X1"));
	GRANT(end_flight(ALICE, &id));
	assert_emergency(&id, REFUSAL_GRANTED);
}

/* ---- moves ---- */

static bool is_at(const struct id *id, const char *port, const char *pad)
{
	return view_equal(record_of(id).port, view_text(port)) &&
	       view_equal(record_of(id).pad, view_text(pad));
}

/* Declare an emergency. True: the aircraft gets the pad that it names. */
static bool moves(const struct id *id, const char *port, const char *pad)
{
	next_block(1000);
	GRANT(emergency(ALICE, id, port, pad));
	assert_int_equal(record_of(id).state, RESERVATION_CONTINGENT);
	assert_true((time_ms)record_of(id).end >= f->now + 15 * MINUTE);
	return is_at(id, port, pad);
}

static bool goes_around(const struct id *id, const char *port, const char *pad)
{
	GRANT(go_around(ALICE, id, port, pad, f->now, f->now + 5 * MINUTE));
	return is_at(id, port, pad);
}

/* Return an emergency on east/a, after a slip and its correction. */
static struct id move_twice(void)
{
	struct id id = take_off().arrival;

	assert_true(moves(&id, "west", "b"));
	assert_true(moves(&id, "east", "c"));
	assert_true(moves(&id, "east", "a"));
	return id;
}

TEST(an_emergency_moves_twice_in_two_minutes)
{
	struct id id = move_twice();

	assert_true(moves(&id, "east", "b")); /* a pad of the same group */
	assert_int_equal(moves(&id, "north", "a"), !is_version_3());
	if (!is_version_3())
		return;

	/* The first move was 3 s ago. */
	next_block(2 * MINUTE - 4001);
	assert_false(moves(&id, "north", "a"));
	assert_true(is_at(&id, "east", "b"));
	next_block(1);
	GRANT(emergency(ALICE, &id, "north", "a"));
	assert_true(is_at(&id, "north", "a"));
	GRANT(emergency(ALICE, &id, "west", "b"));
	assert_true(is_at(&id, "north", "a"));
}

TEST(an_emergency_that_cannot_move_does_not_insist_on_its_old_pad)
{
	struct id id = move_twice();

	if (!is_version_3())
		return;
	assert_true(moves(&id, "east", "b"));
	GRANT(emergency(ALICE, &id, "north", "a"));
	assert_true(is_at(&id, "east", "b"));
	assert_int_equal(record_of(&id).flags & RECORD_INSISTS, 0);
}

TEST(a_go_around_or_an_end_gives_no_further_move)
{
	struct id id = move_twice();

	assert_true(goes_around(&id, "east", "b"));
	assert_int_equal(goes_around(&id, "east", "c"), !is_version_3());
	assert_int_equal(moves(&id, "west", "b"), !is_version_3());
	if (!is_version_3())
		return;

	GRANT(end_flight(ALICE, &id));
	assert_false(moves(&id, "west", "b"));
}

TEST(go_arounds_leave_a_move_for_an_emergency)
{
	struct id id = take_off().arrival;

	assert_true(goes_around(&id, "east", "c"));
	assert_int_equal(goes_around(&id, "east", "a"), !is_version_3());
	assert_true(moves(&id, "north", "a"));
	assert_int_equal(moves(&id, "west", "b"), !is_version_3());
}

TEST(an_aircraft_leaves_a_closed_pad)
{
	struct id id = move_twice();

	GRANT(close_pad(TOWER, "east", "a", 0, 0, "ice"));
	assert_true(moves(&id, "north", "a"));
}

TEST(an_aircraft_leaves_an_unusable_pad)
{
	struct id id = move_twice();

	GRANT(report_unusable(TOWER, "east", "a", "lid"));
	assert_true(moves(&id, "north", "a"));
}

TEST(an_aircraft_leaves_a_stopped_pad)
{
	if (!is_version_3())
		skip();

	struct id id = move_twice();
	GRANT(stop_pad_in(new_tx(TOWER, TX_MODE_ALL), "east", "a", "a person"));
	assert_true(moves(&id, "north", "a"));
}

TEST(an_aircraft_leaves_a_blocked_pad)
{
	struct id id = move_twice();

	GRANT(landed(TOWER, "east", "a", NULL, "X7"));
	assert_true(moves(&id, "north", "a"));
}

TEST(an_aircraft_leaves_an_occupied_pad)
{
	add_reserve(new_tx(BOB, TX_MODE_ALL), "east", "c", f->now,
		f->now + HOUR, "X7", 0, MOVEMENT_ARRIVAL);
	GRANT(submit_op());
	struct id other = granted_id();
	GRANT(request_clearance(BOB, &other, 1));
	GRANT(clear(TOWER, &other, MOVEMENT_ARRIVAL));
	GRANT(landed(TOWER, "east", "c", &other, "X7"));

	struct id id = take_off().arrival;
	assert_true(moves(&id, "east", "a"));
	assert_true(moves(&id, "east", "c"));
	assert_true(moves(&id, "north", "a"));
}

TEST(a_snapshot_has_the_moves)
{
	struct id id = move_twice();
	struct state_memory copy;

	ledger_copy(&copy);
	state_memory_close(&f->memory);
	f->memory = copy;
	assert_int_equal(moves(&id, "north", "a"), !is_version_3());
}

/* ---- a go-around that finds no slot ---- */

TEST(the_history_shows_that_the_operator_has_ended_an_emergency)
{
	struct id id = take_off().arrival;

	GRANT(emergency(ALICE, &id, "east", "a"));
	uint64_t version = record_of(&id).version;

	GRANT(go_around(ALICE, &id, NULL, NULL, 0, 0));
	assert_int_equal(record_of(&id).state, RESERVATION_CONTINGENT);
	assert_int_equal(record_of(&id).version, version + is_version_3());
}
