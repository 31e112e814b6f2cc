/* tests/unit/contract/port_hours.c -- opening hours, daylight and holidays on
 * the ledger, case by case. unit_domain sets random ones. */
/* test: short version_1 version_2 version_3 */
#include "unit/fixtures/policy_ops.h"

#include <stdio.h>

#include "contract/invariants.h"
#include "contract/policy/booking_request.h"
#include "contract/state/port.h"

AROUND_EACH(ledger_open, ledger_close);

/* On Thursday, 2023-11-16, Tokyo has daylight from 06:17 to 16:34. These are
 * minutes as `book` counts them. */
enum { RISE = 15 * 60 + 6 * 60 + 17, SET = 15 * 60 + 16 * 60 + 34 };

static uint64_t move_to_tokyo(enum who who)
{
	return set_location(who, "east", 1256581000, 3197414000);
}

static uint64_t open_east(enum who who, const char *hours)
{
	return set_hours(who, "east", "hours", hours);
}

/* Reserve a pad at east for the aircraft X1, for any movement. */
static struct id book_x1(const char *pad, time_ms minute, time_ms length)
{
	time_ms start = WEDNESDAY + minute * MINUTE;
	struct op_reserve op =
		reserve_op("east", pad, start, start + length * MINUTE);

	op.aircraft = view_text("X1");
	assert_int_equal(reserve_as(ALICE, &op), 0);
	return granted_id();
}

/* Let the ledger reach this minute. */
static void wait_until(time_ms minute)
{
	next_block(WEDNESDAY + minute * MINUTE - f->now);
}

/* ---- hours ---- */

TEST(a_window_lies_wholly_within_the_hours)
{
	assert_int_equal(
		open_east(
			TOWER, "Mo-Fr 08:00-12:00,13:00-18:00; Th 10:00-11:00"),
		0);
	reload();

	assert_int_equal(book(ALICE, 11 * 60, 3 * 60), REFUSED);
	expect_text(refusal().rule, "hours");
	assert_int_equal(first_free(), 13 * 60);
	assert_int_equal(book(ALICE, 18 * 60 - 4, 5), REFUSED);
	assert_int_equal(first_free(), 1440 + 10 * 60);

	assert_int_equal(book(ALICE, 18 * 60 - 5, 5), 0);
	struct id id = granted_id();
	assert_int_equal(
		extend(ALICE, &id, WEDNESDAY + 18 * HOUR + 1), REFUSED);
	assert_int_equal(amend(ALICE, &id, 1, "a", WEDNESDAY, WEDNESDAY + 1000),
		REFUSED);
}

TEST(the_hours_of_the_port_and_of_the_authority_both_hold)
{
	assert_int_equal(open_east(TOWER, "08:00-24:00"), 0);
	assert_int_equal(open_east(AUTHORITY, "06:00-22:00"), 0);
	reload();
	assert_int_equal(book(ALICE, 7 * 60, 5), REFUSED);

	assert_int_equal(open_east(TOWER, ""), 0);
	assert_int_equal(open_east(TOWER, ""), REFUSAL_UNKNOWN_RULE);
	assert_int_equal(open_east(TOWER, "24/7"), 0);
	assert_int_equal(book(ALICE, 7 * 60, 5), 0);
	assert_int_equal(book(ALICE, 23 * 60, 5), REFUSED);
}

TEST(the_old_hours_come_back_after_a_closed_day)
{
	struct op_set_hours closed = hours_op("east", "hours", "off");
	struct week week;

	closed.from = WEDNESDAY;
	closed.until = WEDNESDAY + DAY;
	assert_int_equal(open_east(TOWER, "Mo-Fr 22:00-02:00"), 0);
	assert_int_equal(set_hours_as(TOWER, &closed), 0);
	assert_int_equal(book(ALICE, 23 * 60, 5), REFUSED);
	assert_int_equal(first_free(), 1440);

	state_week(f->memory.state, 0, WEDNESDAY + HOUR, &week);
	assert_int_equal(week.days[7], WEDNESDAY + 7 * DAY);
	assert_int_equal(week.pads_count, 1);
	assert_int_equal(week.pads[0].times_count, 5);
	assert_int_equal(week.pads[0].times[0].from, WEDNESDAY + DAY);
	assert_int_equal(
		week.pads[0].times[2].until, WEDNESDAY + 3 * DAY + 2 * HOUR);
}

TEST(a_fault_of_the_condition_is_marked_in_the_whole_text)
{
	struct detail_bad_rule fault;

	assert_int_equal(open_east(TOWER, "Mo if teir < 3"), REFUSAL_BAD_RULE);
	assert_int_equal(detail_bad_rule_decode(
				 &fault, f->result.receipt.ops[0].details),
		ERR_OK);
	assert_true(fault.at == 6 && fault.size == 4);

	for (size_t i = 0; i < FAULT_COUNT; i++) {
		for (size_t k = 0; k < OPENING_FAULT_COUNT; k++)
			assert_string_not_equal(
				fault_kinds[i].name, opening_faults[k].name);
	}
}

TEST(a_week_with_too_many_times_says_where_it_ends)
{
	struct week week;

	assert_int_equal(
		open_east(TOWER, "1:00-2:00,3:00-4:00,5:00-6:00,7:00-8:00,"
				 "9:00-10:00,11:00-12:00,13:00-14:00,15:00-16:"
				 "00,17:00-18:00,19:00-20:00"),
		0);
	state_week(f->memory.state, 0, WEDNESDAY, &week);
	assert_int_equal(week.pads[0].times_count, PAD_WEEK_TIMES_MAX);
	assert_int_equal(week.pads[0].until, WEDNESDAY + 6 * DAY + 9 * HOUR);
}

/* The polar sun is the dearest, and unknown holidays are tried in all ways. */
TEST(a_week_has_a_limit_of_work)
{
	char hours[EXPRESSION_BYTES_MAX] = "PH,Mo-Su sunrise-sunset";
	struct week week;

	for (int i = 0; i < 24; i++) {
		size_t used = strlen(hours);
		snprintf(hours + used, sizeof(hours) - used, ",%d:00-%d:30%s",
			i, i, i == 23 ? " if tier == 0" : "");
	}

	assert_int_equal(set_location(TOWER, "east", 1550000000, 0), 0);
	assert_int_equal(set_holiday(TOWER, "east", 20231101, 0), 0);
	for (char name[2] = "0"; name[0] < '8'; name[0]++)
		assert_int_equal(set_hours(TOWER, "east", name, hours), 0);
	assert_int_equal(set_holiday(TOWER, "east", 0, 20231101), 0);

	state_week(f->memory.state, 0, WEDNESDAY, &week);
	assert_int_equal(week.pads[0].until, WEDNESDAY);
	assert_int_equal(week.pads[0].times_count, 0);
}

/* ---- daylight ---- */

static void expect_daylight_only(void)
{
	reload();
	assert_int_equal(book(ALICE, RISE - 300, 5), REFUSED);
	assert_int_equal(first_free(), RISE);
	assert_int_equal(book(ALICE, RISE - 1, 5), REFUSED);
	assert_int_equal(book(ALICE, SET - 4, 5), REFUSED);
	/* This window begins and ends by day. */
	assert_int_equal(book(ALICE, SET - 10, 15 * 60), REFUSED);
	assert_int_equal(book(ALICE, RISE, SET - RISE), 0);

	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 3), 0);
	assert_int_equal(reserve_tier(BOB, "east", "a", WEDNESDAY + 15 * HOUR,
				 WEDNESDAY + 16 * HOUR, 3),
		0);
}

TEST(a_rule_keeps_the_night_for_those_with_a_permit)
{
	assert_int_equal(move_to_tokyo(TOWER), 0);
	assert_int_equal(
		set_rule(TOWER, "east", "day", "not daylight and tier < 3"), 0);
	expect_daylight_only();
}

TEST(hours_do_the_same)
{
	assert_int_equal(move_to_tokyo(TOWER), 0);
	assert_int_equal(set_local_time(TOWER, "east", 9, 0, 0), 0);
	assert_int_equal(open_east(TOWER, "sunrise-sunset if tier < 3"), 0);
	expect_daylight_only();
}

TEST(no_clearance_reaches_beyond_sunset)
{
	assert_int_equal(move_to_tokyo(TOWER), 0);
	assert_int_equal(set_rule(TOWER, "east", "day", "not daylight"), 0);
	struct id id = book_x1("a", SET - 5, 5);

	wait_until(SET - 1);
	assert_int_equal(request_clearance(ALICE, &id, 1), 0);
	struct op_clear op = good_clear(&id, MOVEMENT_DEPARTURE);
	op.until = WEDNESDAY + SET * MINUTE + 1;
	assert_int_equal(clear_with(TOWER, &op), REFUSAL_WINDOW);
	op.until--;
	assert_int_equal(clear_with(TOWER, &op), 0);
}

/* The first go-around is refused its window, so no rule applies to the second.
 */
TEST(a_landing_place_in_the_dark_is_no_window_for_a_take_off)
{
	assert_int_equal(move_to_tokyo(AUTHORITY), 0);
	assert_int_equal(set_rule(AUTHORITY, "east", "day", "not daylight"), 0);
	struct id first = book_x1("c", SET - 10, 2),
		  id = book_x1("a", SET - 5, 5);

	wait_until(SET - 10);
	assert_int_equal(request_clearance(ALICE, &first, 1), 0);
	assert_int_equal(clear(TOWER, &first, MOVEMENT_DEPARTURE), 0);
	assert_int_equal(departed(TOWER, "east", "c", &first, "X1"), 0);
	for (int i = 0; i < 2; i++)
		assert_int_equal(go_around(ALICE, &id, "east", "a", f->now,
					 f->now + 15 * MINUTE),
			0);
	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);

	/* A take-off by day would make it an ordinary window, if it is revoked.
	 */
	assert_int_equal(request_clearance(ALICE, &id, 2), 0);
	assert_int_equal(clear(TOWER, &id, MOVEMENT_DEPARTURE), REFUSAL_STATE);

	wait_until(SET + 1);
	assert_int_equal(request_clearance(ALICE, &id, 3), 0);
	assert_int_equal(clear(TOWER, &id, MOVEMENT_DEPARTURE), REFUSAL_STATE);
	assert_int_equal(clear(TOWER, &id, MOVEMENT_ARRIVAL), 0);
}

/* ---- the authority ---- */

TEST(the_port_cannot_move_from_under_a_rule_of_the_authority)
{
	struct violation found = {0};

	assert_int_equal(set_location(TOWER, "east", 900000000, 0), 0);
	assert_int_equal(
		open_east(AUTHORITY, "sunrise-sunset"), REFUSAL_PORT_SETTING);
	assert_int_equal(move_to_tokyo(AUTHORITY), 0);
	assert_int_equal(set_rule(AUTHORITY, "east", "light", "mass > 5"), 0);
	assert_int_equal(move_to_tokyo(TOWER), 0);
	reload();
	assert_int_equal(
		open_east(AUTHORITY, "sunrise-sunset"), REFUSAL_PORT_SETTING);

	assert_int_equal(move_to_tokyo(AUTHORITY), 0);
	assert_int_equal(open_east(AUTHORITY, "sunrise-sunset"), 0);
	reload();
	assert_int_equal(set_location(TOWER, "east", 900000000, 0),
		REFUSAL_AUTHORITY_RULE);
	assert_int_equal(
		set_local_time(TOWER, "east", 9, 0, 0), REFUSAL_AUTHORITY_RULE);

	assert_false(violation_in_state(f->memory.state, &found));
	port_ranked(f->memory.state, 0)->policy->own_location = true;
	assert_true(violation_in_state(f->memory.state, &found));
	assert_int_equal(found.rule, 22);
	port_ranked(f->memory.state, 0)->policy->own_location = false;
}

TEST(a_planned_change_of_the_clock_does_not_move_a_curfew)
{
	assert_int_equal(set_local_time(TOWER, "east", 0, WEDNESDAY, 12), 0);
	reload();
	assert_int_equal(set_rule(AUTHORITY, "east", "curfew", CURFEW),
		REFUSAL_PORT_SETTING);
	assert_int_equal(set_rule(AUTHORITY, "east", "cap", "per_day > 9"),
		REFUSAL_PORT_SETTING);

	assert_int_equal(set_local_time(AUTHORITY, "east", 0, 0, 0), 0);
	assert_int_equal(set_rule(AUTHORITY, "east", "curfew", CURFEW), 0);
	assert_int_equal(book(ALICE, 23 * 60, 5), REFUSED);
}

/* ---- holidays ---- */

TEST(the_holidays_of_next_year_leave_those_of_this_year)
{
	assert_int_equal(set_holiday(TOWER, "east", 20231115, 0), 0);
	assert_int_equal(set_holiday(TOWER, "east", 20240101, 0), 0);
	assert_int_equal(
		set_holiday(TOWER, "east", 20260101, 0), REFUSAL_HOLIDAY_DATE);
	assert_int_equal(open_east(TOWER, "24/7; PH 10:00-12:00"), 0);
	assert_int_equal(
		set_price(TOWER, "east", "base", "100 + 50 * holiday"), 0);
	reload();

	assert_int_equal(book(ALICE, 9 * 60, 5), REFUSED);
	assert_int_equal(book(ALICE, 10 * 60, 5), 0);
	assert_int_equal(price(), 150);
	assert_int_equal(book(ALICE, 1440, 5), 0);
	assert_int_equal(price(), 100);
}

TEST(a_year_without_dates_is_not_a_year_without_holidays)
{
	enum { NEW_YEAR = 47 * 1440 };
	struct free_slot slot;
	struct week week;

	assert_int_equal(set_holiday(TOWER, "east", 20231123, 0), 0);
	assert_int_equal(open_east(TOWER, "06:00-22:00; PH 10:00-12:00"), 0);
	state_week(f->memory.state, 0, f->now, &week);
	assert_int_equal(week.lacking_year, 2024);

	wait_until(NEW_YEAR - 2 * 1440);
	assert_int_equal(book(ALICE, NEW_YEAR - 1440 + 8 * 60, 5), 0);
	assert_int_equal(book(ALICE, NEW_YEAR + 8 * 60, 5), REFUSED);
	expect_text(refusal().unknown, "holiday");
	assert_int_equal(first_free(), NEW_YEAR + 10 * 60);

	assert_int_equal(open_east(TOWER, ""), 0);
	assert_int_equal(set_rule(TOWER, "east", "rest", "holiday"), 0);
	assert_int_equal(book(ALICE, NEW_YEAR - 1, 2), REFUSED);
	expect_text(refusal().unknown, "holiday");
	assert_int_equal(
		contract_free_slots(f->memory.state, 0, view_text("a"),
			WEDNESDAY + NEW_YEAR * MINUTE, MINUTE, &slot, 1),
		0);

	assert_int_equal(set_holiday(TOWER, "east", 20240108, 0), 0);
	assert_int_equal(book(ALICE, NEW_YEAR - 1, 2), 0);
}

TEST(the_authority_reads_only_its_own_holidays)
{
	assert_int_equal(set_holiday(TOWER, "east", 20231115, 0), 0);
	assert_int_equal(open_east(AUTHORITY, "PH"), REFUSAL_NO_HOLIDAYS);
	assert_int_equal(set_holiday(AUTHORITY, "east", 20231116, 0), 0);
	assert_int_equal(
		set_holiday(TOWER, "east", 0, 20231116), REFUSAL_HOLIDAY_DATE);
	assert_int_equal(set_rule(TOWER, "east", "a", "not holiday"), 0);
	assert_int_equal(set_rule(AUTHORITY, "east", "b", "not holiday"), 0);
	reload();

	assert_int_equal(book(ALICE, 0, 5), REFUSED);
	expect_text(refusal().rule, "b");
	assert_int_equal(book(ALICE, 1440, 5), 0);
}

/* ---- cost ---- */

/* A port that closes a pad pays for the rules at the alternates of its
 * reservations. So no single check may use up the work of a transaction. */
TEST(hostile_hours_leave_work_for_the_rest_of_a_transaction)
{
	char text[600] = "24/7,PH dusk-dawn", name[2] = "a";
	size_t used = strlen(text);

	/* The hours are always open, and each minute is a stretch of its own.
	 */
	for (int i = 0; i < 23; i++)
		used += (size_t)snprintf(text + used, sizeof(text) - used,
			",%s", i % 2 == 0 ? "dawn-dusk" : "dusk-dawn");
	for (int i = 0; i < 14; i++)
		used += (size_t)snprintf(text + used, sizeof(text) - used,
			"%s and minute!=%d", i == 0 ? " if daylight" : "",
			600 + 2 * i);

	assert_int_equal(set_location(TOWER, "east", 900000000, 1800000000), 0);
	assert_int_equal(set_holiday(TOWER, "east", 20230101, 0), 0);
	for (; name[0] < 'a' + 8; name[0]++)
		assert_int_equal(set_hours(TOWER, "east", name, text), 0);
	assert_int_equal(set_holiday(TOWER, "east", 0, 20230101), 0);

	assert_int_equal(book(ALICE, 9 * 60, 1440), 0);
	assert_true(f->memory.state->rules_work < TX_WORK_MAX);
}
