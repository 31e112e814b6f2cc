/* tests/unit/contract/policy.c -- when a port's own rules refuse, case by case.
 * unit_domain sets random rules.
 */
/* test: short version_1 version_2 version_3 */
#include "unit/fixtures/policy_ops.h"

#include "contract/policy/usage.h"
#include "contract/state/port.h"

AROUND_EACH(ledger_open, ledger_close);

/* ---- times ---- */

TEST(a_curfew_holds_for_the_whole_window)
{
	assert_int_equal(book(ALICE, 23 * 60, 5), 0);
	struct id old = granted_id();
	assert_int_equal(set_rule(TOWER, "east", "curfew", CURFEW), 0);
	assert_int_equal(state_of(&old), RESERVATION_CONFIRMED);

	assert_int_equal(book(ALICE, 359, 5), REFUSED);
	expect_text(refusal().rule, "curfew");
	expect_text(refusal().text_ja, "今は不可");
	expect_text(refusal().unknown, "");
	assert_int_equal(first_free(), 360);

	assert_int_equal(book(ALICE, 1316, 5), REFUSED);
	assert_int_equal(first_free(), 1440 + 360);
	assert_int_equal(cancel(ALICE, &old), 0);
	assert_int_equal(book(ALICE, 21 * 60, 10 * 60), REFUSED);

	assert_int_equal(book(ALICE, 1315, 5), 0);
	struct id last = granted_id();
	assert_int_equal(
		extend(ALICE, &last, WEDNESDAY + 22 * HOUR + 1), REFUSED);
	assert_int_equal(
		amend(ALICE, &last, 1, "a", WEDNESDAY, WEDNESDAY + 1000),
		REFUSED);
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 6), 0);
	assert_int_equal(
		reserve_tier(BOB, "east", "a", WEDNESDAY, WEDNESDAY + 1000, 6),
		0);
	assert_int_equal(set_rule(TOWER, "east", "curfew", ""), 0);
	assert_int_equal(book(ALICE, 359, 5), 0);
}

TEST(taken_slots_skip_the_curfew)
{
	struct detail_slot_taken taken;
	struct free_slot slot;
	assert_int_equal(set_rule(TOWER, "east", "curfew", CURFEW), 0);
	assert_int_equal(book(ALICE, 1310, 5), 0);
	assert_int_equal(book(BOB, 1310, 5), REFUSAL_SLOT_TAKEN);
	assert_int_equal(detail_slot_taken_decode(
				 &taken, f->result.receipt.ops[0].details),
		ERR_OK);
	assert_int_equal(taken.free[0].start, WEDNESDAY + 1315 * MINUTE);
	assert_int_equal(taken.free[1].start, WEDNESDAY + DAY + 6 * HOUR);
	/* Nobody is known here, so an unknown mass forbids nothing. */
	assert_int_equal(set_rule(TOWER, "east", "light", "mass > 5"), 0);
	assert_int_equal(contract_free_slots(f->memory.state, 0, view_text("c"),
				 WEDNESDAY, MINUTE, &slot, 1),
		1);
	assert_int_equal(slot.start, WEDNESDAY + 6 * HOUR);
}

TEST(summer_time)
{
	struct forbidden times[4];
	time_ms change = WEDNESDAY + DAY + HOUR;
	assert_int_equal(set_local_time(TOWER, "east", 1, change, 2), 0);
	assert_int_equal(set_rule(TOWER, "east", "curfew", CURFEW), 0);
	reload();
	assert_int_equal(book(ALICE, 21 * 60, 5), REFUSED);
	assert_int_equal(first_free(), 1440 + 4 * 60);
	assert_int_equal(
		state_forbidden(f->memory.state, 0,
			(struct period){WEDNESDAY, WEDNESDAY + 2 * DAY}, times,
			4),
		3);
	assert_int_equal(times[0].time.until, WEDNESDAY + 5 * HOUR);
	assert_int_equal(times[1].time.from, WEDNESDAY + 21 * HOUR);
	assert_int_equal(times[1].time.until, WEDNESDAY + DAY + 4 * HOUR);
	assert_int_equal(times[2].time.from, WEDNESDAY + DAY + 20 * HOUR);
	assert_int_equal(set_local_time(TOWER, "east", 1, change + 1, 2),
		REFUSAL_MALFORMED);
}

TEST(a_clock_that_is_set_back_shows_midnight_twice)
{
	time_ms change = WEDNESDAY + 10 * MINUTE; /* 00:10 becomes 23:10 */
	assert_int_equal(set_local_time(TOWER, "east", 0, change, -1), 0);
	assert_int_equal(set_rule(TOWER, "east", "late", "start >= 22:00"), 0);
	assert_int_equal(book(ALICE, 20, 5), REFUSED);
	assert_int_equal(first_free(), 60);
}

TEST(the_calendar_is_that_of_the_c_library)
{
	struct local_time local = {.is_set = false};
	assert_true(local_time_set(&local, 0, NULL, 0));
	for (time_ms at = 0; at < INT64_C(4102444800000);
		at += DAY - 7 * MINUTE) {
		time_t shown = at / 1000 - 12 * 3600;
		struct local_date date = local_date_at(&local, at);
		struct tm parts;
		gmtime_r(&shown, &parts);
		assert_true(date.year == parts.tm_year + 1900 &&
			    date.month == parts.tm_mon + 1 &&
			    date.day == parts.tm_mday &&
			    date.weekday % 7 == parts.tm_wday &&
			    date.minute == parts.tm_hour * 60 + parts.tm_min);
	}
}

TEST(a_rule_begins_and_ends)
{
	struct op_set_port_rule rule = rule_op("east", "fair", "tier == 0");
	rule.pad = view_text("a");
	rule.from = WEDNESDAY + HOUR;
	rule.until = WEDNESDAY + 2 * HOUR;
	assert_int_equal(set_rule_as(TOWER, &rule), 0);
	assert_int_equal(book(ALICE, 56, 5), REFUSED);
	assert_int_equal(first_free(), 120);
	assert_int_equal(book(ALICE, 55, 5), 0);
	assert_int_equal(book(ALICE, 120, 5), 0);
	assert_int_equal(reserve(ALICE, "east", "b", WEDNESDAY + HOUR,
				 WEDNESDAY + 2 * HOUR),
		0);
}

TEST(notice_and_grid)
{
	assert_int_equal(
		set_rule(TOWER, "east", "notice", "lead < 48 * 60"), 0);
	assert_int_equal(book(ALICE, 0, 5), REFUSED);
	assert_in_range(first_free(), 2880 - 107, 2880 - 100);
	assert_int_equal(
		set_rule(TOWER, "east", "grid", "minute % 15 != 0"), 0);
	assert_int_equal(book(ALICE, 2881, 30), REFUSED);
	assert_int_equal(first_free(), 2895);
	assert_int_equal(book(ALICE, 2895, 30), 0);
	struct id id = granted_id();
	next_block(2 * DAY);
	assert_int_equal(extend(ALICE, &id, WEDNESDAY + 3000 * MINUTE), 0);
}

TEST(a_calculation_with_minute_means_the_start)
{
	assert_int_equal(set_rule(TOWER, "east", "both",
				 "minute % 15 != 0 or minute >= 22:00"),
		0);
	assert_int_equal(book(ALICE, 1305, 16), REFUSED);
	assert_int_equal(book(ALICE, 1305, 15), 0);
	assert_int_equal(set_rule(TOWER, "east", "both",
				 "start < 06:07 or start > 21:00"),
		0);
	assert_int_equal(book(ALICE, 1330, 5), REFUSED);
	assert_int_equal(first_free(), 1440 + 367);
	assert_int_equal(book(ALICE, 1440 + 1260, 600), 0);
}

/* ---- traffic ---- */

TEST(movements_that_are_over_still_count)
{
	assert_int_equal(set_rule(TOWER, "east", "day", "per_day > 2"), 0);
	struct flight_plan flight = plan_flight(WEDNESDAY - f->now);
	leave(&flight);
	reload();
	assert_int_equal(book(BOB, 600, 5), 0);
	struct id id = granted_id();
	assert_int_equal(book(BOB, 700, 5), REFUSED);
	assert_int_equal(first_free(), 1440);
	assert_int_equal(
		amend(BOB, &id, 1, "c", WEDNESDAY + HOUR, WEDNESDAY + 2 * HOUR),
		0);
	assert_int_equal(cancel(BOB, &id), 0);
	assert_int_equal(book(BOB, 700, 5), 0);
}

/* Alice asks for all movements of five days, with the shortest windows. */
TEST(an_operator_has_a_share_of_a_limit)
{
	assert_int_equal(set_rule(TOWER, "east", "day",
				 "per_day > 4 or own_per_day > 2"),
		0);
	for (time_ms i = 0; i < 5 * 4; i++) {
		time_ms start = WEDNESDAY + i / 4 * DAY + i % 4 * HOUR;

		assert_int_equal(reserve(ALICE, "east", "b", start,
					 start + WINDOW_MS_MIN),
			i % 4 < 2 ? 0 : REFUSED);
	}
	assert_int_equal(first_free(), 5 * 1440);

	assert_int_equal(book(BOB, 600, 5), 0);
	assert_int_equal(book(BOB, 700, 5), 0);
	struct id id = granted_id();
	assert_int_equal(amend(BOB, &id, 1, "c", WEDNESDAY + 9 * HOUR,
				 WEDNESDAY + 9 * HOUR + MINUTE),
		0);
}

TEST(hours_of_a_week_are_those_of_each_operator)
{
	assert_int_equal(set_rule(TOWER, "east", "week", "week_hours > 3"), 0);
	assert_int_equal(book(ALICE, 0, 120), 0);
	next_block(DAY); /* a no-show */
	assert_int_equal(book(BOB, 1440, 180), 0);
	assert_int_equal(book(ALICE, 2000, 61), REFUSED);
	assert_int_equal(first_free(), 5 * 1440);
	assert_int_equal(book(ALICE, 2000, 60), 0);
	state_root(f->memory.state);
	assert_int_equal(
		replace_key(&keys_of(ALICE)->key, &keys_of(UNKNOWN_KEY)->key),
		0);
	reload();
	assert_int_equal(book(UNKNOWN_KEY, 2200, 1), REFUSED);
}

TEST(a_full_table_of_hours_drops_the_smallest)
{
	struct reservation ended = {
		.state = RESERVATION_NO_SHOW, .start = f->now};
	assert_int_equal(set_rule(TOWER, "east", "week", "week_hours > 3"), 0);
	assert_true(port_find(f->memory.state, view_text("east"), &ended.port));
	const struct policy *policy = f->memory.state->ports[ended.port].policy;
	struct period week = local_week(&policy->local, f->now);
	for (; ended.party <= WEEK_USERS_MAX; ended.party++) {
		ended.end = ended.start + (ended.party == 7 ? 1 : HOUR);
		usage_count(f->memory.state, &ended);
	}
	for (uint32_t i = 0; i <= WEEK_USERS_MAX; i++)
		assert_int_equal(week_time_of(&policy->usage, week, i),
			i == 7 ? 0 : HOUR);
}

TEST(the_waiting_list_cannot_pass_a_limit)
{
	assert_int_equal(set_rule(TOWER, "east", "hour", "per_hour > 2"), 0);
	assert_int_equal(book(ALICE, 0, 30), 0);
	struct id first = granted_id(), waiting[3];
	for (time_ms i = 0; i < 3; i++) {
		time_ms start = WEDNESDAY + i * 10 * MINUTE;
		assert_int_equal(
			reserve_wait(BOB, "east", "a", start, start + MINUTE),
			0);
		waiting[i] = granted_id();
	}
	assert_int_equal(cancel(ALICE, &first), 0);
	assert_int_equal(state_of(&waiting[1]), RESERVATION_CONFIRMED);
	assert_int_equal(state_of(&waiting[2]), RESERVATION_WAITLISTED);
}

TEST(a_refused_tier_displaces_nobody)
{
	assert_int_equal(book(ALICE, 0, 5), 0);
	struct id id = granted_id();
	assert_int_equal(
		set_rule(TOWER, "east", "short", "length > 5 or per_hour > 1"),
		0);
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 1), 0);
	assert_int_equal(
		reserve_tier(BOB, "east", "a", WEDNESDAY, WEDNESDAY + HOUR, 1),
		REFUSED);
	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
	assert_int_equal(
		reserve_tier(BOB, "east", "a", WEDNESDAY, WEDNESDAY + 1000, 1),
		0);
}

/* ---- aircraft and weather ---- */

TEST(an_unknown_aircraft_is_not_light)
{
	struct op_reserve op = reserve_op(
		"east", "a", WEDNESDAY + 9 * MINUTE, WEDNESDAY + HOUR);
	op.aircraft = view_text("X1");

	assert_int_equal(book(BOB, 0, 5), 0);
	assert_int_equal(set_rule(TOWER, "east", "fit",
				 "mass > 25000 or class >= 3 and gap < 10"),
		0);
	assert_int_equal(register_aircraft(ALICE, "X1", ALICE), 0);

	assert_int_equal(reserve_as(ALICE, &op), REFUSED);
	expect_text(refusal().unknown, "class");

	assert_int_equal(describe_aircraft(ALICE, "X1", 3, 25000), 0);
	assert_int_equal(register_aircraft(ALICE, "X1", ALICE), 0);
	reload();
	assert_int_equal(reserve_as(ALICE, &op), REFUSED);
	assert_int_equal(first_free(), 15);

	assert_int_equal(describe_aircraft(AUTHORITY, "X1", 2, 25001), 0);
	assert_int_equal(reserve_as(ALICE, &op), REFUSED);
	assert_int_equal(refusal().free_count, 0);
	assert_int_equal(describe_aircraft(AUTHORITY, "X1", 2, 25000), 0);
	assert_int_equal(reserve_as(ALICE, &op), 0);
	reload();
}

static uint64_t mass_of(const char *aircraft)
{
	struct record_description kind;

	return state_aircraft_description(
		       f->memory.state, view_text(aircraft), &kind)
		       ? kind.mass
		       : 0;
}

TEST(only_the_authority_changes_the_mass_that_it_has_signed)
{
	assert_int_equal(register_aircraft(ALICE, "X1", ALICE), 0);
	assert_int_equal(describe_aircraft(ALICE, "X1", 2, 900), 0);
	assert_int_equal(describe_aircraft(AUTHORITY, "X1", 2, 30000), 0);
	assert_int_equal(describe_aircraft(ALICE, "X1", 2, 30000), 0);
	assert_int_equal(register_aircraft(ALICE, "X1", ALICE), 0);
	reload();

	assert_int_equal(
		describe_aircraft(ALICE, "X1", 2, 900), REFUSAL_AUTHORITY_MASS);
	assert_int_equal(describe_aircraft(ALICE, "X1", 1, 30000),
		REFUSAL_AUTHORITY_MASS);
	assert_int_equal(
		register_aircraft(ALICE, "X1", NOBODY), REFUSAL_AUTHORITY_MASS);

	/* A sale does not change the mass. */
	assert_int_equal(register_aircraft(AUTHORITY, "X1", BOB), 0);
	assert_int_equal(
		describe_aircraft(BOB, "X1", 2, 900), REFUSAL_AUTHORITY_MASS);
	assert_int_equal(mass_of("X1"), 30000);
	reload();

	/* An operator's own description does not pass to another one. */
	assert_int_equal(register_aircraft(AUTHORITY, "X1", NOBODY), 0);
	assert_int_equal(register_aircraft(BOB, "X1", BOB), 0);
	assert_int_equal(describe_aircraft(BOB, "X1", 2, 900), 0);
	assert_int_equal(register_aircraft(AUTHORITY, "X1", ALICE), 0);
	assert_int_equal(mass_of("X1"), 0);
}

TEST(wind_decides_about_the_clearance)
{
	assert_int_equal(set_rule(TOWER, "east", "wind", "wind > 8"), 0);
	struct flight_plan flight = plan_flight(2 * HOUR);

	next_block(HOUR - 1);
	assert_int_equal(report_wind(TOWER, "east", 0, f->now), 0);
	next_block(HOUR + 1);

	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	assert_int_equal(
		clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE), REFUSED);
	expect_text(refusal().unknown, "wind");

	assert_int_equal(report_wind(TOWER, "east", 9, f->now - 1), 0);
	assert_int_equal(report_wind(TOWER, "east", 0, f->now - 2), 0);
	reload();
	assert_int_equal(
		clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE), REFUSED);
	expect_text(refusal().unknown, "");

	assert_int_equal(report_wind(TOWER, "east", 8, f->now), 0);
	assert_int_equal(set_rule(TOWER, "east", "new", "tier == 0"), 0);
	assert_int_equal(
		clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE), 0);
}

TEST(no_rule_keeps_an_aircraft_in_the_air)
{
	struct flight_plan flight = plan_flight(MINUTE);
	const struct id *id = &flight.arrival;

	leave(&flight);
	assert_int_equal(set_rule(WEST_TOWER, "west", "shut", "tier == 0"), 0);
	if (ledger_is_v2()) { /* a port can waive its own rule */
		assert_int_equal(
			go_around(WEST_TOWER, id, "west", "b",
				f->now + 15 * MINUTE, f->now + 30 * MINUTE),
			0);
		assert_int_equal(grant_detail().state, RESERVATION_CONFIRMED);
	}

	for (time_ms length = 0; length <= 1; length++) {
		assert_int_equal(
			go_around(ALICE, id, "west", "b", f->now + length,
				f->now + 15 * MINUTE + length),
			0);
		assert_int_equal(grant_detail().state, state_without_a_place());
		assert_true((time_ms)grant_detail().start > f->now + length);
	}

	assert_int_equal(emergency(ALICE, id, "west", "b"), 0);
	assert_int_equal(
		go_around(ALICE, id, "west", "b", f->now, f->now + 15 * MINUTE),
		0);
	assert_int_equal(grant_detail().state, RESERVATION_CONFIRMED);
}

TEST(a_go_around_is_no_way_around_a_rule_or_a_price)
{
	assert_int_equal(
		set_price(WEST_TOWER, "west", "base", "300 + 20 * length"), 0);
	struct flight_plan flight = plan_flight(MINUTE);
	const struct id *id = &flight.arrival;

	leave(&flight);
	time_ms soon = f->now + MINUTE;
	assert_int_equal(set_price(WEST_TOWER, "west", "base", "99999"), 0);
	assert_int_equal(set_price(TOWER, "east", "base", "9000"), 0);

	assert_int_equal(
		go_around(ALICE, id, "west", "b", soon, soon + 15 * MINUTE), 0);
	assert_int_equal(price(), 20 * 10);
	assert_int_equal(go_around(port_or_alice(WEST_TOWER), id, "west", "b",
				 soon, soon + 10 * MINUTE),
		0);
	assert_int_equal(seen_now(id).end, soon + 10 * MINUTE);

	assert_int_equal(
		go_around(ALICE, id, "east", "c", soon, soon + MINUTE), 0);
	assert_int_equal(price(), 9000);

	assert_int_equal(set_rule(AUTHORITY, "east", "shut", "tier == 0"), 0);
	assert_int_equal(set_rule(WEST_TOWER, "west", "shut", "tier == 0"), 0);
	assert_int_equal(go_around(port_or_alice(TOWER), id, "east", "c", soon,
				 soon + 15 * MINUTE),
		0);
	assert_int_equal(grant_detail().state, state_without_a_place());
	assert_int_equal(grant_detail().end, soon + MINUTE);
	assert_int_equal(
		go_around(ALICE, id, "west", "b", soon, soon + MINUTE), 0);
	assert_int_equal(grant_detail().state, state_without_a_place());
	expect_text(grant_detail().port, "east");
}

TEST(an_alternate_is_no_way_around_a_rule)
{
	struct op_reserve op =
		reserve_op("east", "a", WEDNESDAY, WEDNESDAY + HOUR);
	op.alternate_port = view_text("west");
	op.alternate_pad = view_text("b");
	assert_int_equal(set_rule(WEST_TOWER, "west", "curfew", CURFEW), 0);
	assert_int_equal(reserve_as(ALICE, &op), 0);
	struct id id = granted_id();
	assert_int_equal(close_pad(TOWER, "east", "a", 0, 0, "ice"), 0);
	assert_int_equal(state_of(&id), RESERVATION_NONE);
}
