/* tests/unit/contract/ops/close_pad.c -- closures as records with a number, and
 * `open_pad`, which ends one. closures.c has the rules of all versions. */
#include "unit/contract/pads_fixture.h"

/* Close a pad of east, or all. Return the closure's number. */
static uint64_t closed(
	enum who who, const char *pad, time_ms from, time_ms until)
{
	GRANT(close_pad(who, "east", pad, from, until, "work"));
	return closure_detail().closure.number;
}

static bool can_book(const char *pad, time_ms start)
{
	uint64_t code = reserve(BOB, "east", pad, start, start + 1000);

	if (code == REFUSAL_PAD_CLOSED)
		return false;
	GRANT(code);
	struct id id = granted_id();
	GRANT(cancel(BOB, &id));
	return true;
}

static uint64_t go_on_closing(enum who who, const char *pad, uint64_t number)
{
	struct op_close_pad op = {
		view_text("east"), view_text(pad), .number = number};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_close_pad, &op);
	return submit_op();
}

TEST(a_repair_and_a_closure_of_the_port_are_independent)
{
	const time_ms ends[] = {0, f->now + HOUR, f->now + 2 * HOUR};

	needs_version_3();
	for (int i = 0; i < 3 * 3 * 2 * 2; i++) {
		time_ms repair_end = ends[i % 3], wind_end = ends[i / 3 % 3];
		bool is_wind_first = i / 9 % 2, ends_wind = i / 18;
		uint64_t wind = 0, repair = 0;

		for (int step = 0; step < 2; step++) {
			if (step == is_wind_first)
				repair = closed(TOWER, "a", 0, repair_end);
			else
				wind = closed(TOWER, "", 0, wind_end);
		}
		GRANT(open_number(
			TOWER, "east", "", ends_wind ? wind : repair));

		time_ms end = ends_wind ? repair_end : wind_end;
		assert_false(can_book("a", (end != 0 ? end : ends[2]) - 1));
		assert_int_equal(
			can_book("a", end != 0 ? end : ends[2]), end != 0);
		assert_int_equal(can_book("c", f->now), ends_wind);
		GRANT(open_number(
			TOWER, "east", "", ends_wind ? repair : wind));
		assert_true(can_book("a", f->now));
	}
}

TEST(a_closure_of_the_port_is_opened_pad_by_pad)
{
	needs_version_3();
	GRANT(reserve(BOB, "east", "a", f->now, f->now + HOUR));
	GRANT(reserve(BOB, "east", "c", f->now, f->now + HOUR));
	uint64_t number = closed(TOWER, "", 0, 0);
	assert_int_equal(closure_detail().ended, 2);

	reload();
	expect_text(pad_named("east", "b").closures[0].reason, "work");
	GRANT(open_number(TOWER, "east", "c", number));
	assert_true(can_book("c", f->now));
	assert_false(can_book("a", f->now));
	assert_int_equal(open_number(TOWER, "east", "c", number),
		REFUSAL_UNKNOWN_CLOSURE);
}

/* The alternate is closed by the same operation, though later in its order. */
TEST(a_closure_of_the_port_diverts_nobody_into_itself)
{
	struct op_reserve op = reserve_op("east", "a", f->now, f->now + HOUR);

	needs_version_3();
	op.alternate_port = view_text("east");
	op.alternate_pad = view_text("c");
	GRANT(reserve_as(BOB, &op));
	closed(TOWER, "", 0, 0);
	assert_int_equal(closure_detail().diverted, 0);
	assert_int_equal(state_live_count(f->memory.state), 0);
}

TEST(a_late_opening_ends_no_later_closure)
{
	needs_version_3();
	uint64_t first = closed(TOWER, "a", 0, 0);

	GRANT(open_number(TOWER, "east", "a", first));
	uint64_t second = closed(TOWER, "a", 0, 0);
	assert_int_equal(open_number(TOWER, "east", "a", first),
		REFUSAL_UNKNOWN_CLOSURE);
	assert_int_equal(open_number(AUTHORITY, "east", "", second),
		REFUSAL_OTHER_CLOSURE);
	assert_int_equal(
		open_number(TOWER, "east", "a", 0), REFUSAL_UNKNOWN_CLOSURE);
	assert_false(can_book("a", f->now));
}

TEST(no_side_takes_the_room_of_an_immediate_closure)
{
	time_ms at = f->now + HOUR;

	needs_version_3();
	for (int side = 0; side < 2; side++) {
		enum who who = side == 0 ? TOWER : AUTHORITY;

		for (time_ms i = 0; i < 3; i++)
			closed(who, "c", at + i * HOUR, at + i * HOUR + MINUTE);
		assert_int_equal(
			close_pad(who, "east", "c", at, 0, ""), REFUSAL_FULL);
		closed(who, "c", 0, f->now + MINUTE);

		/* A refused closure of the port closes no pad. */
		assert_int_equal(
			close_pad(who, "east", "", 0, 0, "wind"), REFUSAL_FULL);
		assert_true(can_book("a", f->now));
	}
	assert_int_equal(pad_named("east", "c").closures_count, 8);
	assert_sound();

	/* A closure that is over gives its place to the next one. */
	next_block(MINUTE);
	closed(TOWER, "", 0, 0);
	assert_sound();
}

TEST(the_number_of_a_closure_makes_no_new_one)
{
	needs_version_3();
	uint64_t number = closed(TOWER, "a", 0, f->now + HOUR);

	GRANT(go_on_closing(TOWER, "a", number));
	assert_int_equal(closure_detail().closure.number, number);
	assert_int_equal(pad_named("east", "a").closures_count, 1);
	assert_true(can_book("a", f->now + HOUR));

	assert_int_equal(
		go_on_closing(TOWER, "c", number), REFUSAL_UNKNOWN_CLOSURE);
	assert_int_equal(
		go_on_closing(AUTHORITY, "a", number), REFUSAL_UNKNOWN_CLOSURE);

	/* A repetition that arrives after the opening closes nothing. */
	GRANT(open_number(TOWER, "east", "a", number));
	assert_int_equal(
		go_on_closing(TOWER, "a", number), REFUSAL_UNKNOWN_CLOSURE);
}

TEST(a_closure_moves_no_aircraft_in_the_air)
{
	needs_version_3();
	struct id id = approach_east();
	uint64_t number = closed(TOWER, "a", 0, 0);

	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
	assert_true(is_on(&id, "a"));
	assert_sound();

	GRANT(request_clearance(ALICE, &id, 2));
	assert_int_equal(
		clear(TOWER, &id, MOVEMENT_ARRIVAL), REFUSAL_PAD_CLOSED);
	GRANT(open_number(TOWER, "east", "a", number));
	GRANT(clear(TOWER, &id, MOVEMENT_ARRIVAL));
}

TEST(closures_of_version_2_have_the_first_numbers)
{
	restart_in_version_2();
	time_ms at = f->now + HOUR;
	GRANT(close_pad(TOWER, "east", "a", 0, f->now + MINUTE, "ice"));
	GRANT(close_pad(TOWER, "east", "a", at, at + HOUR, ""));
	GRANT(close_pad(AUTHORITY, "east", "a", 0, f->now + MINUTE, "crack"));
	GRANT(close_pad(AUTHORITY, "east", "a", at, at + HOUR, ""));
	raise_to_version_3();
	assert_sound();

	struct record_pad old = pad_named("east", "a");
	assert_int_equal(old.closures_count, 4);
	uint64_t number = closed(TOWER, "a", 0, 0);
	assert_true(number > 4);
	reload();
	for (size_t i = 0; i < 4; i++) {
		const struct record_closure *one = &old.closures[i];

		assert_in_range(one->number, 1, 4);
		GRANT(open_number(one->by_authority ? AUTHORITY : TOWER, "east",
			"a", one->number));
	}
	assert_false(can_book("a", at));
	GRANT(open_number(TOWER, "east", "a", number));
	assert_true(can_book("a", at));
}

TEST(each_version_has_one_form_of_an_operation)
{
	struct op_open_pad_v2 old = {view_text("west"), view_text("a")};

	restart_in_version_2();
	assert_int_equal(
		open_number(WEST_TOWER, "west", "a", 0), REFUSAL_MALFORMED);
	raise_to_version_3();
	ADD_OP(new_tx(WEST_TOWER, TX_MODE_ALL), op_open_pad_v2, &old);
	assert_int_equal(submit_op(), REFUSAL_MALFORMED);
	GRANT(open_number(WEST_TOWER, "west", "a", 0));
	assert_int_equal(pad_named("west", "a").open, 1);
}
