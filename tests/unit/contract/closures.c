/* tests/unit/contract/closures.c -- closures of several parties, and pads that
 * cannot be used now. */
/* test: short version_1 version_2 version_3 */
#include "halves.h"

AROUND_EACH(ledger_open, ledger_close);

/* True if bob can reserve a minute on east/a. He cancels it again. */
static bool is_open_at(time_ms start)
{
	uint64_t code = reserve(BOB, "east", "a", start, start + MINUTE);

	if (code == REFUSAL_PAD_CLOSED)
		return false;
	assert_int_equal(code, 0);
	struct id id = granted_id();
	assert_int_equal(cancel(BOB, &id), 0);
	return true;
}

/* Return the last state of a reservation that has ended in this block. */
static unsigned ended_as(const struct id *id)
{
	const struct transitions *transitions = f->transitions;

	for (size_t i = transitions->count; i-- > 0;) {
		if (id_equal(&transitions->items[i].record.id, id))
			return transitions->items[i].to;
	}
	return RESERVATION_NONE;
}

TEST(nobody_ends_the_closure_of_another)
{
	time_ms week = f->now + 7 * 24 * HOUR;

	assert_int_equal(close_pad(AUTHORITY, "east", "a", 0, 0, "crack"), 0);
	assert_int_equal(open_pad(TOWER, "east", "a"), REFUSAL_OTHER_CLOSURE);
	assert_int_equal(
		close_pad(TOWER, "east", "a", week, week + HOUR, ""), 0);
	assert_false(is_open_at(f->now + HOUR));

	assert_int_equal(close_pad(TOWER, "east", "a", 0, 0, "ice"), 0);
	assert_int_equal(open_pad(TOWER, "east", "a"), 0);
	assert_false(is_open_at(f->now + HOUR));

	assert_int_equal(close_pad(TOWER, "east", "a", 0, 0, "ice"), 0);
	assert_int_equal(open_pad(AUTHORITY, "east", "a"), 0);
	assert_int_equal(
		open_pad(AUTHORITY, "east", "a"), REFUSAL_OTHER_CLOSURE);
	assert_false(is_open_at(f->now + HOUR));

	assert_int_equal(open_pad(TOWER, "east", "a"), 0);
	assert_true(is_open_at(f->now + HOUR));
	assert_false(is_open_at(week));
	assert_int_equal(end_plan(AUTHORITY, "east", "a"),
		ledger_is_v2() ? 0 : REFUSAL_UNKNOWN_CLOSURE);
	assert_false(is_open_at(week));
	assert_int_equal(end_plan(TOWER, "east", "a"), 0);
	assert_true(is_open_at(week));
}

TEST(a_closure_changes_no_other)
{
	time_ms at = f->now + HOUR;

	assert_int_equal(close_pad(TOWER, "east", "a", at, at + HOUR, ""), 0);
	assert_int_equal(close_pad(TOWER, "east", "a", at + 5 * HOUR, 0, ""),
		ledger_is_v2() ? REFUSAL_PAD_CLOSED : 0);
	assert_int_equal(
		close_pad(TOWER, "east", "a", 0, at - 30 * MINUTE, "ice"), 0);
	assert_int_equal(
		close_pad(TOWER, "east", "a", 0, at - 50 * MINUTE, "snow"), 0);
	assert_false(is_open_at(at - 31 * MINUTE));
	assert_true(is_open_at(at - 30 * MINUTE));
	assert_false(is_open_at(at));

	/* A plan that has begun is still a plan. */
	next_block(HOUR);
	assert_int_equal(close_pad(TOWER, "east", "a", 0, 0, "ice"), 0);
	assert_int_equal(open_pad(TOWER, "east", "a"), 0);
	assert_false(is_open_at(f->now));

	/* A closure that is over does not count any more. */
	next_block(HOUR);
	assert_int_equal(
		close_pad(TOWER, "east", "a", at + 5 * HOUR, 0, ""), 0);
}

/* The trouble is at either end of the flight. */
TEST(an_unusable_pad_clears_nothing_and_ends_nothing)
{
	struct flight_plan flight = plan_flight(HOUR);

	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	assert_int_equal(report_unusable(TOWER, "east", "a", "shower"), 0);
	assert_true(
		view_equal(pad_at("east", 0).unusable, view_text("shower")));
	assert_int_equal(clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE),
		REFUSAL_PAD_UNUSABLE);
	assert_true(is_open_at(f->now + HOUR));
	assert_int_equal(report_unusable(TOWER, "east", "a", ""), 0);

	assert_int_equal(report_unusable(WEST_TOWER, "west", "b", "bird"), 0);
	assert_int_equal(clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE),
		REFUSAL_DESTINATION);
	assert_int_equal(report_unusable(WEST_TOWER, "west", "b", ""), 0);
	assert_int_equal(
		clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE), 0);
}

TEST(a_forgotten_report_lapses)
{
	assert_int_equal(report_unusable(WEST_TOWER, "west", "b", "bird"), 0);
	struct flight_plan flight = plan_flight(UNUSABLE_MS - 1);

	next_block(UNUSABLE_MS - 1);
	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	assert_int_equal(clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE),
		REFUSAL_DESTINATION);
	next_block(1);
	assert_int_equal(
		clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE), 0);
}

TEST(an_aircraft_in_the_air_keeps_its_place)
{
	struct flight_plan flight = take_off();

	assert_int_equal(report_unusable(WEST_TOWER, "west", "b", "bird"), 0);
	assert_int_equal(state_of(&flight.arrival), RESERVATION_CONFIRMED);
	assert_int_equal(go_around(ALICE, &flight.arrival, "east", "c",
				 f->now + MINUTE, f->now + 10 * MINUTE),
		0);
	assert_int_equal(grant_detail().state, RESERVATION_CONFIRMED);
}

TEST(a_flight_that_is_kept_waiting_is_no_no_show)
{
	struct flight_plan flight = plan_flight(MINUTE);

	assert_int_equal(report_unusable(WEST_TOWER, "west", "b", "fog"), 0);
	while (state_of(&flight.departure) == RESERVATION_CONFIRMED)
		next_block(10000);
	assert_int_equal(ended_as(&flight.departure), RESERVATION_EXPIRED);
	assert_int_equal(ended_as(&flight.arrival), RESERVATION_EXPIRED);
}

/* The port can measure the aircraft again only after the landing's window. */
TEST(nor_is_one_that_stayed_on_an_unusable_pad)
{
	struct flight_plan flight = begin_flight();
	struct record_reservation landing;

	assert_true(
		state_reservation(f->memory.state, &flight.arrival, &landing));
	while (f->now <= (time_ms)landing.end) {
		assert_int_equal(report_unusable(TOWER, "east", "a", "fog"), 0);
		next_block(MINUTE);
	}
	stay(&flight);
	assert_int_equal(ended_as(&flight.departure), RESERVATION_EXPIRED);
}

TEST(a_take_off_that_was_booked_alone_waits_for_its_landing)
{
	for (size_t i = 0; i < f->genesis->port_count; i++)
		f->genesis->ports[i].no_show = (uint64_t)(5 * MINUTE);
	ledger_restart(&state_limits_small);
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "west", "b", f->now + HOUR,
		f->now + 2 * HOUR, "X1", 0, MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), 0);
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "a", f->now,
		f->now + HOUR, "X1", 0, MOVEMENT_DEPARTURE);
	assert_int_equal(submit_op(), 0);
	struct id id = granted_id();

	next_block(5 * MINUTE - 4000);
	assert_int_equal(report_unusable(WEST_TOWER, "west", "b", "bird"), 0);
	assert_int_equal(request_clearance(ALICE, &id, 1), 0);
	assert_int_equal(
		clear(TOWER, &id, MOVEMENT_DEPARTURE), REFUSAL_DESTINATION);

	next_block(8000);
	assert_int_equal(report_unusable(WEST_TOWER, "west", "b", ""), 0);
	assert_int_equal(clear(TOWER, &id, MOVEMENT_DEPARTURE), 0);
}

/* A bird sits on the pad just when the port's tolerance ends. */
TEST(seconds_of_trouble_do_not_end_a_long_window)
{
	for (size_t i = 0; i < f->genesis->port_count; i++)
		f->genesis->ports[i].no_show = (uint64_t)(5 * MINUTE);
	ledger_restart(&state_limits_small);
	time_ms start = f->now;
	assert_int_equal(reserve(BOB, "east", "c", start, start + HOUR), 0);
	struct id untroubled = granted_id();
	assert_int_equal(reserve(ALICE, "east", "a", start, start + HOUR), 0);
	struct id id = granted_id();

	next_block(5 * MINUTE - 4000);
	assert_int_equal(report_unusable(TOWER, "east", "a", "bird"), 0);
	next_block(8000);
	assert_int_equal(ended_as(&untroubled), RESERVATION_NO_SHOW);
	assert_int_equal(report_unusable(TOWER, "east", "a", ""), 0);

	/* The operator has had the rest of the hour. */
	next_block(start + HOUR - 1 - f->now);
	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
	next_block(1);
	assert_int_equal(ended_as(&id), RESERVATION_NO_SHOW);
}

/* ---- closures and flights ---- */

TEST(a_closure_spares_a_clearance_that_touches_it)
{
	struct id id = book_slot(ALICE, "east", "a", f->now, 2 * HOUR, "X1");
	time_ms from = f->now + HOUR;

	get_clearance(TOWER, &id, MOVEMENT_DEPARTURE);
	assert_int_equal(close_pad(TOWER, "east", "a", from, 0, ""), 0);
	struct op_close_pad again = {view_text("east"), view_text("a"),
		(uint64_t)from, .number = closure_detail().closure.number};
	next_block(HOUR - MINUTE);
	get_clearance(TOWER, &id, MOVEMENT_DEPARTURE);
	add_close_op(new_tx(TOWER, TX_MODE_ALL), &again);
	assert_int_equal(submit_op(), 0);
	assert_int_equal(state_of(&id), RESERVATION_CLEARED);
}

TEST(a_closure_counts_no_window_that_has_ended_within_an_emergency)
{
	struct flight_plan flight = take_off();
	struct id id =
		book_slot(BOB, "west", "b", f->now + MINUTE, MINUTE, "X2");

	assert_int_equal(emergency(ALICE, &flight.arrival, NULL, NULL), 0);
	assert_int_equal(landed(WEST_TOWER, "west", "b", &id, "X2"), 0);
	next_block(2 * MINUTE);
	assert_int_equal(close_pad(WEST_TOWER, "west", "b", 0, 0, "ice"), 0);
	assert_int_equal(closure_detail().left, 1);
}

TEST(an_aircraft_stays_after_a_closure)
{
	struct flight_plan flight = begin_flight();

	assert_int_equal(
		close_pad(WEST_TOWER, "west", "b", 0, f->now + HOUR, "ice"), 0);
	next_block(MINUTE);
	stay(&flight);
	assert_int_equal(fact_detail().state,
		ledger_is_v2() ? RESERVATION_REVOKED : RESERVATION_CONFIRMED);
	if (!ledger_is_v2()) { /* the closure has left the landing */
		assert_int_equal(
			request_clearance(ALICE, &flight.departure, 2), 0);
		assert_int_equal(
			clear(TOWER, &flight.departure, MOVEMENT_DEPARTURE),
			REFUSAL_DESTINATION);
		assert_int_equal(cancel(ALICE, &flight.departure), 0);
	}

	/* A window that is over needs no other pad. */
	flight = begin_flight();
	assert_int_equal(close_pad(TOWER, "east", "a", 0, 0, "ice"), 0);
	next_block_after_outage(5 * MINUTE);
	stay(&flight);
	assert_int_equal(fact_detail().state, RESERVATION_CONFIRMED);
}

TEST(an_unusable_pad_spares_both_halves)
{
	assert_int_equal(set_no_show("east", MINUTE), 0);
	struct flight_plan flight = plan_flight(0);

	assert_int_equal(report_unusable(TOWER, "east", "a", "ice"), 0);
	next_block(2 * MINUTE);
	assert_int_not_equal(record_at(&flight.arrival).flags, 0);
	assert_int_equal(record_at(&flight.arrival).flags,
		record_at(&flight.departure).flags);
}

TEST(an_offered_slot_skips_a_reservation_that_follows_a_closure)
{
	time_ms from = f->now + HOUR, until = from + HOUR;
	struct free_slot slot;
	size_t east;

	assert_int_equal(close_pad(TOWER, "east", "a", from, until, "work"), 0);
	book_slot(BOB, "east", "a", until, HOUR, "");

	assert_true(state_port_find(f->memory.state, view_text("east"), &east));
	assert_int_equal(contract_free_slots(f->memory.state, east,
				 view_text("a"), from, MINUTE, &slot, 1),
		1);
	assert_int_equal(slot.start, until + HOUR);
}
