/* tests/unit/contract/terms.c -- an operator pays for the time that it has
 * blocked a pad, by the prices that it has signed. */
/* test: short version_1 version_2 version_3 */
#include "terms_fixture.h"

AROUND_EACH(open_ledger, ledger_close);

/* ---- the highest price ---- */

TEST(a_raised_price_or_another_currency_is_refused)
{
	struct op_reserve op = landing_op(3);
	struct detail_quote asked;

	op.price_max = 299;
	op.hourly_max = 6000;
	op.currency = view_text("JPY");
	op.alternate_port = view_text("east");
	op.alternate_pad = view_text("a");
	assert_int_equal(reserve_as(ALICE, &op), REFUSAL_PRICE);
	assert_true(quote().price == 300 && quote().least == 100 &&
		    quote().hourly == 6000 && quote().alternate_price == 360 &&
		    quote().alternate_hourly == 1200);
	assert_int_equal(state_quote(f->memory.state, &keys_of(ALICE)->key,
				 &f->builder.tx.ops[0], f->now, &asked),
		0);
	assert_true(asked.price == 300 && asked.alternate_price == 360);

	op.price_max = 300;
	struct op_reserve low[] = {op, op, op, op};
	low[0].hourly_max = 5999;
	low[1].currency = view_text("EUR");
	low[2].alternate_currency = low[3].alternate_currency = op.currency;
	low[2].alternate_price_max = 359;
	low[3].alternate_hourly_max = 1199;
	for (size_t i = 0; i < 4; i++)
		assert_int_equal(reserve_as(ALICE, &low[i]), REFUSAL_PRICE);
	assert_int_equal(reserve_as(ALICE, &op), 0);
}

TEST(a_later_price_reaches_no_booking)
{
	assert_int_equal(
		set_price(WEST_TOWER, "west", "long", "5000 * (length > 90)"),
		0);
	struct booked made = book_landing(10);

	assert_int_equal(extend(ALICE, &made.id, made.start + 91 * MINUTE), 0);
	assert_int_equal(price(), 8100 + 5000);

	reload();
	assert_int_equal(
		set_price(WEST_TOWER, "west", "long", "99999 * (length > 91)"),
		0);
	assert_int_equal(extend(ALICE, &made.id, made.start + 95 * MINUTE), 0);
	assert_int_equal(price(), 400);
	wait_until(made.start + 2 * HOUR);
	assert_int_equal(bill(&made.id), 14500);
}

/* Each formula gives the booked price in both cases, and only then differs. */
TEST(a_later_holiday_clock_or_location_reaches_no_booking)
{
	const char *formulas[] = {"9999 * (length > 10 and holiday)",
		"9999 * (length > 10 and daylight)",
		"9999 * (length > 10 and start >= 12:00 and start < 18:00)"};

	assert_int_equal(set_holiday(WEST_TOWER, "west", 20230101, 0), 0);
	assert_int_equal(
		set_location(WEST_TOWER, "west", 900000000, 1800000000), 0);
	wait_until(WEDNESDAY);

	for (int i = 0; i < 3; i++) {
		assert_int_equal(
			set_price(WEST_TOWER, "west", "trap", formulas[i]), 0);
		struct booked made = book_landing(10);

		assert_int_equal(
			i == 0 ? set_holiday(WEST_TOWER, "west", 20231115, 0)
			: i == 1
				? set_location(WEST_TOWER, "west", 900000000, 0)
				: set_local_time(WEST_TOWER, "west", 12, 0, 0),
			0);
		assert_int_equal(
			extend(ALICE, &made.id, made.start + 11 * MINUTE), 0);
		assert_int_equal(price(), 100);
		assert_int_equal(cancel(ALICE, &made.id), 0);
	}
}

TEST(a_waiting_reservation_keeps_the_price_of_its_request)
{
	struct op_reserve op = landing_op(10);

	assert_int_equal(
		reserve(BOB, "west", "b", (time_ms)op.start, (time_ms)op.end),
		0);
	struct id first = granted_id();
	op.wait = 1;
	struct booked made = book_as(&op);

	assert_int_equal(set_price(WEST_TOWER, "west", "p", "99999"), 0);
	assert_int_equal(cancel(BOB, &first), 0);
	wait_until(made.start + HOUR);
	assert_int_equal(bill(&made.id), 1000);
}

TEST(no_price_keeps_an_aircraft_in_the_air)
{
	struct op_reserve up = reserve_op("east", "a", f->now, f->now + MINUTE);
	struct op_reserve down = landing_op(10);

	up.aircraft = down.aircraft;
	struct booked left = book_as(&up);
	down.start -= 50 * MINUTE;
	down.end -= 50 * MINUTE;
	down.price_max = 700;
	down.currency = view_text("JPY");
	assert_int_equal(reserve_as(ALICE, &down), REFUSAL_PRICE);

	leave_cleared(TOWER, "east", "a", &left.id);
	struct booked made = book_as(&down);
	assert_int_equal(price(), 700);

	struct op_extend longer = {
		made.id, down.end + MINUTE, 5, down.currency};
	ADD_OP(new_tx(ALICE, TX_MODE_ALL), op_extend, &longer);
	assert_int_equal(submit_op(), 0);
	assert_int_equal(price(), 100); /* by the signed hourly rate */

	/* The aircraft has its landing place now. */
	down.start += 20 * MINUTE;
	down.end += 20 * MINUTE;
	assert_int_equal(reserve_as(ALICE, &down), REFUSAL_PRICE);
}

/* ---- blocked time ---- */

TEST(cancelling_is_free_until_the_notice)
{
	static const struct {
		time_ms at;
		uint64_t due;
	} cases[] = {{-20 * MINUTE, 0}, {-20 * MINUTE + 1, 100}, {0, 2000},
		{30 * MINUTE - 4000, 3000}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		assert_int_equal(
			set_notice(WEST_TOWER, "west", 20 * MINUTE), 0);
		struct booked made = book_landing(30);

		assert_int_equal(set_notice(WEST_TOWER, "west", DAY), 0);
		wait_until(made.start + cases[i].at);
		assert_int_equal(cancel(ALICE, &made.id), 0);
		assert_int_equal(bill(&made.id), cases[i].due);
	}
	assert_int_equal(set_notice(WEST_TOWER, "west", HORIZON_MS + 1),
		REFUSAL_MALFORMED);
}

TEST(moving_away_late_is_no_escape)
{
	struct booked made = book_landing(10);
	time_ms later = made.start + DAY;

	wait_until(made.start + 10 * MINUTE - 4000);
	assert_int_equal(
		amend(ALICE, &made.id, 1, "b", later, later + MINUTE), 0);
	assert_int_equal(cancel(ALICE, &made.id), 0);
	assert_int_equal(bill(&made.id), 1000);
}

TEST(displacing_oneself_is_no_escape)
{
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(ALICE)->key, 1), 0);
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 1), 0);

	for (int is_own = 0; is_own < 2; is_own++) {
		struct op_reserve op = landing_op(10);

		op.aircraft = view_text("");
		struct booked made = book_as(&op);
		wait_until(made.start + 9 * MINUTE);
		assert_int_equal(reserve_tier(is_own ? ALICE : BOB, "west", "b",
					 f->now, f->now + 1000, 1),
			0);
		assert_int_equal(bill(&made.id), is_own ? 900 : 0);
	}
}

TEST(a_hold_that_expires_is_no_escape)
{
	ledger_restart_hold(0, HOUR + 4 * MINUTE);
	assert_int_equal(set_price(WEST_TOWER, "west", "p", "100 * length"), 0);
	struct booked made = book_landing(10);

	wait_until(made.start + HOUR);
	assert_int_equal(bill(&made.id), 400);
}

TEST(a_request_excuses_only_in_due_time)
{
	static const struct {
		time_ms asks, cancels;
		uint64_t due;
	} cases[] = {{0, 0, 0}, {15 * MINUTE, 0, 0}, {40 * MINUTE, 0, 4000},
		{HOUR - 4000, 0, 6000}, {0, 4 * MINUTE, 400},
		{0, 5 * MINUTE, 0}};

	if (test_protocol() > 1)
		skip(); /* such a request makes the line disputed: fees.c */

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct booked made = book_landing(60);

		wait_until(made.start + cases[i].asks);
		assert_int_equal(request_clearance(ALICE, &made.id, 1), 0);
		if (cases[i].cancels != 0) {
			wait_until(made.start + cases[i].cancels);
			assert_int_equal(cancel(ALICE, &made.id), 0);
		}
		wait_until(made.start + HOUR);
		assert_int_equal(bill(&made.id), cases[i].due);
	}
}

TEST(the_rest_of_a_window_can_be_given_back)
{
	assert_int_equal(set_notice(WEST_TOWER, "west", 40 * MINUTE), 0);
	struct booked made = book_landing(120);
	time_ms end = made.start + 30 * MINUTE;

	assert_int_equal(reserve_wait(BOB, "west", "b", end, end + MINUTE), 0);
	struct id waiting = granted_id();
	wait_until(made.start + MINUTE);
	assert_int_equal(amend(ALICE, &made.id, 1, "b", made.start, f->now),
		REFUSAL_PAST);
	assert_int_equal(amend(ALICE, &made.id, 1, "b", made.start, end), 0);
	assert_int_equal(price(), 4100);
	assert_int_equal(state_of(&waiting), RESERVATION_CONFIRMED);

	/* Time that is paid already costs nothing again. */
	assert_int_equal(cancel(BOB, &waiting), 0);
	assert_int_equal(extend(ALICE, &made.id, end + 12 * MINUTE), 0);
	assert_int_equal(price(), 100);
	wait_until(end + HOUR);
	assert_int_equal(bill(&made.id), 4200);
}

TEST(an_overstay_costs_what_an_extension_would)
{
	static const struct {
		time_ms leaves, reported;
		uint64_t due;
	} cases[] = {{0, 0, 100}, {3 * MINUTE, 3 * MINUTE, 300},
		{25 * MINUTE, 25 * MINUTE, 2500}, {12 * MINUTE, HOUR, 1200},
		{5 * HOUR, DAY, 1000 + 4 * 6000}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct booked made = book_landing(10);
		struct op_vacated op = {view_text("west"), view_text("b"),
			(uint64_t)(made.start + cases[i].leaves),
			.by_person = 1};

		land(&made);
		measure_until(&made.id, made.start + cases[i].leaves);
		wait_until(made.start + cases[i].reported);
		assert_int_equal(vacated_with(WEST_TOWER, &op), 0);
		assert_int_equal(bill(&made.id), cases[i].due);
	}
	assert_int_equal(last_line()->kind, DUE_OVERSTAY);
}

TEST(an_overstay_stays_below_the_signed_rate)
{
	struct op_reserve op = landing_op(10);

	assert_int_equal(
		set_price(WEST_TOWER, "west", "trap", "9999 * (length == 12)"),
		0);
	op.hourly_max = 6000;
	struct booked made = book_as(&op);
	land(&made);

	measure_until(&made.id, made.start + 12 * MINUTE);
	assert_int_equal(vacated(WEST_TOWER, "west", "b"), 0);
	assert_int_equal(bill(&made.id), 1200);
}

TEST(an_overstay_ends_where_the_next_window_begins)
{
	struct booked made = book_landing(10);
	struct op_reserve op = landing_op(30);

	op.start += 15 * MINUTE;
	op.movement = MOVEMENT_DEPARTURE;
	struct booked next = book_as(&op);
	land(&made);

	measure_until(&made.id, next.start + 5 * MINUTE);
	assert_int_equal(request_clearance(ALICE, &next.id, 1), 0);
	assert_int_equal(clear(WEST_TOWER, &next.id, MOVEMENT_DEPARTURE), 0);
	assert_int_equal(departed(WEST_TOWER, "west", "b", &next.id, "X1"), 0);
	wait_until(f->now + HOUR);
	assert_int_equal(vacated(WEST_TOWER, "west", "b"), 0);
	assert_int_equal(bill(&made.id) + bill(&next.id), 2000);
}

TEST(the_alternate_has_the_prices_of_the_booking)
{
	for (int is_own = !ledger_is_v2(); is_own < 2; is_own++) {
		struct op_reserve op = landing_op(10);

		op.alternate_port = view_text("east");
		op.alternate_pad = view_text("a");
		assert_int_equal(
			set_price(TOWER, "east", "p", "300 + 20 * length"), 0);
		struct booked made = book_as(&op);
		assert_int_equal(set_price(TOWER, "east", "p", "99999"), 0);

		be_cleared(&made);
		wait_until(f->now + 1000);
		assert_int_equal(go_around(is_own ? ALICE : WEST_TOWER,
					 &made.id, NULL, NULL, 0, 0),
			0);
		assert_int_equal(request_clearance(ALICE, &made.id, 2), 0);
		assert_int_equal(clear(TOWER, &made.id, MOVEMENT_ARRIVAL), 0);
		assert_int_equal(landed(TOWER, "east", "a", &made.id, "X1"), 0);

		wait_until(made.start + 10 * MINUTE);
		assert_int_equal(vacated(TOWER, "east", "a"), 0);
		assert_int_equal(bill(&made.id), is_own ? 600 : 500);
		assert_int_equal(last_line()->kind, DUE_ALTERNATE);
	}
}

/* ---- the word of one party ---- */

TEST(a_false_landing_takes_no_free_cancellation_away)
{
	only_before_locks();

	struct booked made = book_landing(10);

	wait_until(made.start - MINUTE);
	assert_int_equal(landed(WEST_TOWER, "west", "b", &made.id, "X1"), 0);
	assert_int_equal(cancel(ALICE, &made.id), REFUSAL_STATE);
	wait_until(made.start + DAY);
	assert_int_equal(vacated(WEST_TOWER, "west", "b"), 0);
	assert_int_equal(bill(&made.id), 0);
	assert_int_equal(last_line()->reason,
		test_protocol() > 1 ? DUE_UNCONFIRMED : DUE_PORT_ALONE);
}

TEST(a_false_take_off_makes_no_landing_due)
{
	only_before_locks();

	struct flight_plan flight = plan_flight(MINUTE);

	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	wait_until(flight.lands + 2 * HOUR);
	assert_int_equal(cancel(ALICE, &flight.arrival), 0);
	assert_int_equal(bill(&flight.departure) + bill(&flight.arrival), 0);
}

/* From protocol version 3 on, a landing whose clearance was revoked is in the
 * air until its operator ends it. */
static void end_if_airborne(const struct id *id)
{
	if ((seen_now(id).flags & RECORD_AIRBORNE) != 0)
		assert_int_equal(end_flight(ALICE, id), 0);
}

TEST(a_port_cannot_make_a_no_show)
{
	for (int trick = 0; trick < 3; trick++) {
		struct booked made = book_landing(10);

		wait_until(made.start);
		assert_int_equal(request_clearance(ALICE, &made.id, 1), 0);
		struct op_clear op = good_clear(&made.id, MOVEMENT_ARRIVAL);
		if (trick == 0)
			op.until = (uint64_t)f->now + 1;
		if (trick < 2)
			assert_int_equal(clear_with(WEST_TOWER, &op), 0);
		if (trick == 1)
			assert_int_equal(
				revoke_clearance(WEST_TOWER, &made.id), 0);
		if (trick == 2) /* this report voids the request */
			assert_int_equal(
				departed(WEST_TOWER, "west", "a", NULL, "X1"),
				0);

		wait_until(made.start + HOUR);
		unlock(WEST_TOWER, "west", "b");
		end_if_airborne(&made.id);
		assert_int_equal(bill(&made.id), 0);
		assert_int_equal(last_line()->reason,
			test_protocol() == 1 ? DUE_NOT_CLEARED
			: trick == 1         ? DUE_WITHDRAWN
					     : DUE_UNANSWERED);
	}
}

TEST(a_withdrawn_clearance_buys_no_free_time)
{
	struct booked made = book_landing(10);

	be_cleared(&made);
	assert_int_equal(revoke_clearance(WEST_TOWER, &made.id), 0);
	assert_int_equal(extend(ALICE, &made.id, made.start + HOUR), 0);
	wait_until(made.start + HOUR);
	end_if_airborne(&made.id);
	assert_int_equal(bill(&made.id), 6000);
}

TEST(a_take_off_that_is_not_cleared_frees_its_landing)
{
	assert_int_equal(set_price(TOWER, "east", "p", ""), 0);
	struct flight_plan flight = plan_flight(MINUTE);

	assert_int_equal(request_clearance(ALICE, &flight.departure, 1), 0);
	wait_until(flight.lands + HOUR);
	assert_int_equal(bill(&flight.arrival), 0);

	/* A request for the landing alone cannot be granted. */
	flight = plan_flight(MINUTE);
	assert_int_equal(amend(ALICE, &flight.departure, 1, "a", flight.leaves,
				 flight.lands + HOUR),
		0);
	assert_int_equal(request_clearance(ALICE, &flight.arrival, 1), 0);
	wait_until(flight.lands + 2 * HOUR);
	assert_int_equal(bill(&flight.arrival), 500);
}

/* At the request, the next landing is that of another take-off. But that flight
 * lapses before the window, so the port could have cleared this one. */
TEST(an_earlier_flight_spares_no_silent_port)
{
	if (test_protocol() > 1)
		skip(); /* a take-off within another flight is refused */

	struct flight_plan flight = plan_flight(MINUTE);
	struct op_reserve op = reserve_op(
		"east", "a", flight.lands - 2 * MINUTE, flight.lands - MINUTE);

	op.aircraft = view_text("X1");
	op.movement = MOVEMENT_DEPARTURE;
	struct booked made = book_as(&op);

	assert_int_equal(request_clearance(ALICE, &made.id, 1), 0);
	wait_until(flight.lands + HOUR);
	assert_int_equal(bill(&made.id), 0);
}

/* The end of another window is near, so the pause counts as an outage. */
TEST(an_outage_excuses_no_window_that_is_shortened_after_it)
{
	struct booked made = book_landing(120);

	add_reserve(new_tx(BOB, TX_MODE_ALL), "east", "a", made.start,
		made.start + HOUR, "X2", 0, MOVEMENT_ANY);
	assert_int_equal(submit_op(), 0);
	wait_until(made.start + HOUR - 2 * MINUTE);
	read_lines();
	next_block_after_outage(MINUTE);

	assert_int_equal(
		amend(ALICE, &made.id, 1, "b", made.start, made.start + HOUR),
		REFUSAL_STATE);
	assert_int_equal(amend(ALICE, &made.id, 1, "b", made.start,
				 made.start + 70 * MINUTE),
		0);
	wait_until(made.start + 2 * HOUR);
	assert_int_equal(bill(&made.id), 7000);
}

TEST(a_closure_and_a_suspension_are_free)
{
	struct booked made = book_landing(10);

	wait_until(made.start + 5 * MINUTE);
	assert_int_equal(
		close_pad(WEST_TOWER, "west", "b", 0, f->now + MINUTE, "ice"),
		0);
	assert_int_equal(bill(&made.id), 0);

	made = book_landing(10);
	assert_int_equal(set_party(AUTHORITY, &keys_of(ALICE)->key, 9, 0), 0);
	assert_int_not_equal(state_of(&made.id), RESERVATION_NONE);
	wait_until(made.start + HOUR);
	assert_int_equal(bill(&made.id), 0);
}
