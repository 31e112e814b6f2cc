/* tests/unit/contract/fees.c -- the four rules for fees of protocol version 2.
 *
 * West asks 5000 for each booking and 100 a minute, with a notice of a day.
 */
/* test: short version_2 version_3 */
#include "terms_fixture.h"

#include "unit/fixtures/ledger_ops.h"

#define GRANT(operation) assert_int_equal(operation, REFUSAL_GRANTED)

static void restart(uint8_t version)
{
	f->genesis->protocol_version = version;
	ledger_restart(&state_limits_small);
	GRANT(set_price(WEST_TOWER, "west", "p", "5000 + 100 * length"));
	GRANT(set_notice(WEST_TOWER, "west", DAY));
}

static void open_west(void)
{
	open_ledger();
	restart(test_protocol());
}

AROUND_EACH(open_west, ledger_close);

static uint64_t move_to(const struct id *id, time_ms start, time_ms minutes)
{
	struct record_reservation record;

	assert_true(state_reservation(f->memory.state, id, &record));
	return amend(ALICE, id, record.version, "b", start,
		start + minutes * MINUTE);
}

/* Join a landing with a free take-off that begins now, and ask for that. */
static struct id ask_to_leave(const struct booked *landing, time_ms length)
{
	struct op_reserve op = reserve_op("east", "a", f->now, f->now + length);
	struct booked up = book_as(&op);

	GRANT(join(ALICE, &up.id, &landing->id));
	GRANT(request_clearance(ALICE, &up.id, 1));
	return up.id;
}

static void fly_to(const struct booked *landing)
{
	struct id up = ask_to_leave(landing, 5 * MINUTE);

	GRANT(clear(TOWER, &up, MOVEMENT_DEPARTURE));
	GRANT(departed(TOWER, "east", "a", &up, "X1"));
}

static struct booked book_take_off(time_ms start, time_ms minutes)
{
	struct op_reserve op =
		reserve_op("west", "b", start, start + minutes * MINUTE);

	op.aircraft = view_text("X1");
	op.movement = MOVEMENT_DEPARTURE;
	return book_as(&op);
}

/* ---- rule 1 ---- */

TEST(a_take_off_of_one_second_excuses_nothing)
{
	struct booked made = book_landing(10);

	ask_to_leave(&made, 1000);
	wait_until(f->now + MINUTE);
	assert_int_equal(bill(&made.id), 6000);
}

TEST(an_abort_excuses_nothing)
{
	for (int is_cleared = 0; is_cleared < 2; is_cleared++) {
		struct booked made = book_landing(10);
		struct id up = ask_to_leave(&made, 10 * MINUTE);

		if (is_cleared)
			GRANT(clear(TOWER, &up, MOVEMENT_DEPARTURE));
		GRANT(abort_take_off(ALICE, &up, 1));
		GRANT(stayed_at(f->now, TOWER, "east", "a", &up, "X1"));
		wait_until(made.start + HOUR);
		assert_int_equal(bill(&made.id), 6000);
	}
}

TEST(no_way_out_of_the_air_is_cheaper)
{
	for (int way = 0; way < 3; way++) {
		struct booked made = book_landing(10);

		fly_to(&made);
		if (way == 1)
			GRANT(emergency(ALICE, &made.id, "north", "a"));
		if (way == 2)
			GRANT(go_around(ALICE, &made.id, "north", "a", f->now,
				f->now + MINUTE));
		GRANT(end_flight(ALICE, &made.id));
		assert_int_equal(bill(&made.id), 6000);
		wait_until(f->now + HOUR);
	}
}

/* The landing that remains for an emergency costs nothing more. */
TEST(an_ended_flight_is_paid_once)
{
	struct booked made = book_landing(10);

	fly_to(&made);
	GRANT(end_flight(ALICE, &made.id));
	assert_int_equal(bill(&made.id), 6000);

	const struct due last = *last_line();
	wait_until(f->now + 4 * HOUR);
	assert_int_equal(state_of(&made.id), RESERVATION_NONE);
	assert_int_equal(bill(&made.id), 6000);
	assert_memory_equal(last_line(), &last, sizeof(last));
}

/* Otherwise an operator would land for the price of a cancellation. */
TEST(an_emergency_after_an_ended_flight_costs_what_was_signed)
{
	struct op_reserve op = landing_op(10);

	if (test_protocol() < 3)
		skip();
	op.price_max = op.hourly_max = 6000;
	op.currency = view_text("JPY");
	op.notice_max = DAY;
	struct booked made = book_as(&op);

	fly_to(&made);
	GRANT(end_flight(ALICE, &made.id));
	GRANT(emergency(ALICE, &made.id, NULL, NULL));
	GRANT(end_flight(ALICE, &made.id));
	assert_int_equal(bill(&made.id), 6000 + 15 * 100);
}

TEST(the_end_of_a_loan_is_a_cancellation)
{
	struct op_lend_aircraft op = {
		view_text("X1"), view_of(&keys_of(ALICE)->key, KEY_SIZE)};

	GRANT(register_aircraft(BOB, "X1", BOB));
	ADD_OP(new_tx(BOB, TX_MODE_ALL), op_lend_aircraft, &op);
	GRANT(submit_op());
	struct booked made = book_landing(10);

	op.party.size = 0;
	ADD_OP(new_tx(BOB, TX_MODE_ALL), op_lend_aircraft, &op);
	GRANT(submit_op());
	assert_int_equal(bill(&made.id), 6000);
}

TEST(a_delay_pays_for_the_time_that_it_newly_blocks)
{
	static const struct {
		time_ms first, second; /* minutes */
		uint64_t due;
	} cases[] = {{2, 5, 6500}, {-2, -5, 6500}, {30, 31, 7100},
		{2, 1440, 6200 + 6000}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct booked made = book_landing(10);

		GRANT(move_to(
			&made.id, made.start + cases[i].first * MINUTE, 10));
		GRANT(move_to(
			&made.id, made.start + cases[i].second * MINUTE, 10));
		wait_until(made.start + 2 * DAY);
		assert_int_equal(bill(&made.id), cases[i].due);
	}
}

TEST(late_moves_make_no_cancellation_free)
{
	GRANT(set_notice(WEST_TOWER, "west", 65 * MINUTE));
	struct booked made = book_landing(10);

	for (time_ms minutes = 1; minutes < 600; minutes *= 2)
		GRANT(move_to(&made.id, made.start + minutes * MINUTE, 10));
	GRANT(cancel(ALICE, &made.id));
	assert_int_equal(bill(&made.id), 5500);
}

/* The aircraft waits in time that the take-off's first window has paid for. */
TEST(a_delayed_turnaround_pays_no_time_twice)
{
	for (int way = 0; way < 4; way++) {
		bool has_landed = way & 1, is_extended = way & 2;
		struct booked stay = book_landing(10);
		struct booked up = book_take_off(stay.start + 10 * MINUTE, 5);

		if (has_landed)
			land(&stay);
		up.start += 7 * MINUTE;
		GRANT(move_to(&up.id, up.start, 5));
		if (is_extended)
			GRANT(extend(ALICE, &stay.id, up.start));
		if (!has_landed)
			land(&stay);

		measure_until(&stay.id, up.start);
		if (ledger_is_v2())
			GRANT(departed(
				WEST_TOWER, "west", "b", &stay.id, "X1"));
		else
			leave_cleared(WEST_TOWER, "west", "b", &up.id);
		GRANT(vacated(WEST_TOWER, "west", "b"));
		assert_int_equal(
			bill(&stay.id) + bill(&up.id), 2 * 5000 + 100 * 22);
		wait_until(f->now + DAY);
	}
}

TEST(a_landing_that_moves_pays_no_time_of_a_delayed_take_off)
{
	for (int is_in_air = 0; is_in_air < 2; is_in_air++) {
		struct booked made = book_landing(10);
		struct booked up = book_take_off(made.start + 10 * MINUTE, 5);
		time_ms start = made.start + 2 * MINUTE;

		GRANT(move_to(&up.id, up.start + 7 * MINUTE, 5));
		if (is_in_air)
			be_cleared(&made);
		GRANT(is_in_air ? go_around(ALICE, &made.id, "west", "b", start,
					  start + 8 * MINUTE)
				: move_to(&made.id, start, 8));
		wait_until(start);
		land_cleared(WEST_TOWER, "west", "b", &made.id);
		GRANT(vacated(WEST_TOWER, "west", "b"));
		assert_int_equal(bill(&made.id), 5000 + 100 * 10);
		wait_until(f->now + DAY);
	}
}

TEST(a_go_around_makes_no_overstay_of_a_paid_turnaround)
{
	struct booked made = book_landing(10);

	GRANT(extend(ALICE, &made.id, made.start + 30 * MINUTE));
	be_cleared(&made);
	for (time_ms at = MINUTE; at <= 2 * MINUTE; at += MINUTE)
		GRANT(go_around(ALICE, &made.id, "west", "b", made.start + at,
			made.start + 7 * MINUTE));
	wait_until(made.start + 2 * MINUTE);
	GRANT(landed(WEST_TOWER, "west", "b", &made.id, "X1"));
	measure_until(&made.id, made.start + 32 * MINUTE);
	GRANT(vacated(WEST_TOWER, "west", "b"));
	assert_int_equal(bill(&made.id), 5000 + 100 * 32);
}

TEST(an_extension_after_a_go_around_pays_only_new_time)
{
	struct booked made = book_landing(30);

	be_cleared(&made);
	GRANT(go_around(ALICE, &made.id, "west", "b", made.start + MINUTE,
		made.start + 7 * MINUTE));
	GRANT(extend(ALICE, &made.id, made.start + 20 * MINUTE));
	GRANT(extend(ALICE, &made.id, made.start + 32 * MINUTE));
	GRANT(end_flight(ALICE, &made.id));
	assert_int_equal(bill(&made.id), 5000 + 100 * 32);
}

TEST(a_wider_landing_pays_no_time_of_a_delayed_take_off)
{
	struct booked made = book_landing(10);
	struct booked up = book_take_off(made.start + 10 * MINUTE, 5);

	GRANT(move_to(&up.id, up.start + 5 * MINUTE, 5));
	GRANT(move_to(&made.id, made.start - 2 * MINUTE, 17));
	GRANT(cancel(ALICE, &made.id));
	assert_int_equal(bill(&made.id), 5000 + 100 * 12);
}

TEST(a_late_move_gets_no_lower_price_or_notice)
{
	struct booked made = book_landing(10);

	GRANT(set_price(WEST_TOWER, "west", "p", "1"));
	GRANT(set_notice(WEST_TOWER, "west", 0));
	GRANT(move_to(&made.id, made.start - MINUTE, 11));
	GRANT(cancel(ALICE, &made.id));
	assert_int_equal(bill(&made.id), 6100);
}

TEST(a_delay_gets_no_dear_time_for_the_cheap_price)
{
	GRANT(set_price(WEST_TOWER, "west", "peak", "9000 * (lead < 30)"));
	struct booked made = book_landing(10);

	GRANT(move_to(&made.id, f->now + MINUTE, 10));
	assert_int_equal(price(), 15000);
}

TEST(an_early_arrival_pays_for_the_added_time)
{
	struct booked made = book_landing(10);

	fly_to(&made);
	wait_until(made.start - 7 * MINUTE);
	GRANT(request_clearance(ALICE, &made.id, 1));
	GRANT(clear(WEST_TOWER, &made.id, MOVEMENT_ARRIVAL));
	GRANT(landed(WEST_TOWER, "west", "b", &made.id, "X1"));
	GRANT(vacated(WEST_TOWER, "west", "b"));
	assert_int_equal(bill(&made.id), 6700);
	assert_int_equal(last_line()->kind, DUE_EXTENSION);
}

/* The take-off is booked from minute 30 to 35, and leaves at minute 10. */
TEST(leaving_early_pays_no_time_twice)
{
	static const struct {
		time_ms notice, stay; /* minutes */
		uint64_t paid;        /* minutes */
	} cases[] = {{1440, 30, 35}, {1440, 10, 20}, {8, 30, 18}, {0, 30, 11}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		GRANT(set_notice(WEST_TOWER, "west", cases[i].notice * MINUTE));
		struct booked stay = book_landing(cases[i].stay);
		struct booked up = book_take_off(stay.start + 30 * MINUTE, 5);

		land(&stay);
		wait_until(stay.start + 10 * MINUTE);
		GRANT(leave_early(ALICE, &up.id));
		GRANT(request_clearance(ALICE, &up.id, 1));
		GRANT(clear(WEST_TOWER, &up.id, MOVEMENT_DEPARTURE));
		GRANT(departed(WEST_TOWER, "west", "b", &up.id, "X1"));
		GRANT(vacated(WEST_TOWER, "west", "b"));
		assert_int_equal(bill(&stay.id) + bill(&up.id),
			2 * 5000 + 100 * cases[i].paid);
		wait_until(f->now + DAY);
	}
}

/* The stay's window ends at minute 10, but the aircraft stays until minute 12.
 */
TEST(a_stay_is_paid_until_its_aircraft_has_left_early)
{
	GRANT(set_notice(WEST_TOWER, "west", 0));
	struct booked stay = book_landing(30);
	GRANT(set_price(WEST_TOWER, "west", "p", ""));
	struct booked up = book_take_off(stay.start + 30 * MINUTE, 5);

	land(&stay);
	wait_until(stay.start + 10 * MINUTE);
	GRANT(leave_early(ALICE, &up.id));
	wait_until(stay.start + 12 * MINUTE);
	GRANT(vacated(WEST_TOWER, "west", "b"));
	assert_int_equal(
		bill(&stay.id), 5000 + 100 * (test_protocol() < 3 ? 10 : 12));
}

TEST(leaving_early_from_a_free_stay)
{
	GRANT(set_price(WEST_TOWER, "west", "p", ""));
	struct booked stay = book_landing(30);
	GRANT(set_price(WEST_TOWER, "west", "p", "5000 + 100 * length"));
	struct booked up = book_take_off(stay.start + 30 * MINUTE, 5);

	land(&stay);
	wait_until(stay.start + 10 * MINUTE);
	GRANT(leave_early(ALICE, &up.id));
	wait_until(f->now + HOUR);
	assert_int_equal(bill(&up.id), 5000 + 100 * 10);
}

TEST(a_late_move_to_a_lower_rate_pays_for_both_windows)
{
	struct booked made = book_landing(600);

	GRANT(set_price(WEST_TOWER, "west", "p", "10 * length"));
	GRANT(move_to(&made.id, made.start + 9 * HOUR, 120));
	wait_until(made.start + DAY);
	assert_int_equal(bill(&made.id), 5000 + 100 * 600 + 10 * 120);
}

/* ---- rule 2 ---- */

static void take_a_second(
	enum who who, const char *port, const char *pad, time_ms start)
{
	GRANT(grant_tier(AUTHORITY, &keys_of(who)->key, 1));
	GRANT(reserve_tier(who, port, pad, start, start + 1000, 1));
}

/* Bob may be a second key of alice's company. Return what is disputed if he
 * displaces a window with this fee. */
static uint64_t disputed_by_tier(uint64_t fee)
{
	return test_protocol() >= 3 ? fee : 0;
}

TEST(the_tier_of_another_operator_only_disputes_a_fee)
{
	for (int way = 0; way < 3; way++) {
		bool is_own = way == 0;
		struct booked made = book_landing(10);

		ask_to_leave(&made, MINUTE);
		if (way < 2)
			take_a_second(
				is_own ? ALICE : BOB, "east", "a", f->now);
		else
			take_a_second(BOB, "west", "b", made.start);
		assert_int_equal(bill(&made.id), is_own ? 6000 : 0);
		assert_int_equal(disputed(&made.id),
			is_own ? 0 : disputed_by_tier(6000));
		wait_until(f->now + 2 * HOUR);
	}
}

/* North is free. Another pad of west pays for the same time. */
TEST(a_tier_that_diverts_a_landing_disputes_the_fee_of_the_port_that_loses_it)
{
	GRANT(open_pad(WEST_TOWER, "west", "a"));

	for (int stays = 0; stays < 2; stays++) {
		struct op_reserve op = landing_op(10);

		op.alternate_port = view_text(stays ? "west" : "north");
		op.alternate_pad = view_text("a");
		struct booked made = book_as(&op);

		take_a_second(BOB, "west", "b", made.start);
		GRANT(cancel(ALICE, &made.id));
		assert_int_equal(bill(&made.id), stays ? 6000 : 0);
		assert_int_equal(
			disputed(&made.id), stays ? 0 : disputed_by_tier(6000));
		wait_until(f->now + 2 * HOUR);
	}
}

TEST(the_tier_of_another_operator_disputes_the_time_that_it_cuts_off)
{
	if (test_protocol() < 3)
		skip();

	for (int is_own = 0; is_own < 2; is_own++) {
		struct booked made = book_landing(600);

		wait_until(made.start);
		GRANT(request_clearance(ALICE, &made.id, 1));
		take_a_second(is_own ? ALICE : BOB, "west", "b",
			made.start + 2 * HOUR);
		GRANT(clear(WEST_TOWER, &made.id, MOVEMENT_ARRIVAL));
		GRANT(landed(WEST_TOWER, "west", "b", &made.id, "X1"));
		GRANT(vacated(WEST_TOWER, "west", "b"));
		assert_int_equal(
			bill(&made.id) + disputed(&made.id), 5000 + 100 * 600);
		assert_int_equal(disputed(&made.id) == 0, is_own);
		assert_true(bill(&made.id) > 5000);
		wait_until(f->now + DAY);
	}
}

TEST(a_price_that_falls_with_the_length_disputes_nothing)
{
	if (test_protocol() < 3)
		skip();

	GRANT(set_price(WEST_TOWER, "west", "p",
		"100 * length + 9000 * (length < 70)"));
	GRANT(set_notice(WEST_TOWER, "west", 90 * MINUTE));
	struct booked made = book_landing(600);

	wait_until(made.start);
	GRANT(request_clearance(ALICE, &made.id, 1));
	take_a_second(BOB, "west", "b", made.start + HOUR);
	GRANT(clear(WEST_TOWER, &made.id, MOVEMENT_ARRIVAL));
	GRANT(landed(WEST_TOWER, "west", "b", &made.id, "X1"));
	GRANT(vacated(WEST_TOWER, "west", "b"));
	assert_int_equal(disputed(&made.id), 0);
}

/* A take-off that was cleared outlasts a short closure. */
TEST(a_closure_frees_no_landing_that_is_joined_later)
{
	struct booked first = book_landing(10);
	struct id up = ask_to_leave(&first, 10 * MINUTE);

	GRANT(clear(TOWER, &up, MOVEMENT_DEPARTURE));
	GRANT(close_pad(TOWER, "east", "a", 0, f->now + MINUTE, "birds"));
	wait_until(f->now + 2 * MINUTE);
	GRANT(stayed_at(f->now, TOWER, "east", "a", &up, "X1"));
	GRANT(split(ALICE, &up));
	GRANT(cancel(ALICE, &first.id));

	struct booked other = book_landing(10);
	uint64_t code = join(ALICE, &up, &other.id);
	GRANT(cancel(ALICE, &other.id));
	assert_int_equal(bill(&other.id), 6000);
	assert_int_equal(code, REFUSAL_PAD_CLOSED);
}

/* East may belong to the operator. */
TEST(a_closure_only_disputes_the_fee_of_another_port)
{
	for (int by_port = 0; by_port < 2; by_port++) {
		struct booked made = book_landing(10);
		struct id up = ask_to_leave(&made, MINUTE);

		GRANT(close_pad(by_port ? TOWER : AUTHORITY, "east", "a", 0,
			f->now + MINUTE, "birds"));
		assert_int_equal(bill(&up) + disputed(&up) + bill(&made.id), 0);
		assert_int_equal(disputed(&made.id),
			by_port && test_protocol() >= 3 ? 6000 : 0);
		wait_until(f->now + HOUR);
	}
}

/* A reader of the history takes `overdue` for a time. */
TEST(a_closure_at_the_other_port_has_a_field_of_its_own)
{
	struct booked made = book_landing(10);

	ask_to_leave(&made, MINUTE);
	GRANT(close_pad(TOWER, "east", "a", 0, f->now + MINUTE, "birds"));

	const struct record_reservation *last =
		&f->transitions->items[f->transitions->count - 1].record;
	assert_true(id_equal(&last->id, &made.id));
	assert_int_equal(last->terms[0].overdue, 0);
	assert_int_equal(last->terms[0].interrupted, test_protocol() >= 3);
}

/* Return a landing whose take-off, *up, is left in a closure of east. */
static struct booked leave_in_closure(struct id *up)
{
	struct booked made = book_landing(10);

	*up = ask_to_leave(&made, 10 * MINUTE);
	GRANT(clear(TOWER, up, MOVEMENT_DEPARTURE));
	GRANT(close_pad(TOWER, "east", "a", 0, f->now + MINUTE, "birds"));
	wait_until(f->now + 2 * MINUTE);
	GRANT(stayed_at(f->now, TOWER, "east", "a", up, "X1"));
	return made;
}

TEST(a_flight_that_is_left_in_a_closure_has_nothing_due)
{
	for (int way = 0; way < 3; way++) {
		struct id up;
		struct booked made = leave_in_closure(&up);

		if (way < 2)
			GRANT(cancel(ALICE, way == 0 ? &up : &made.id));
		wait_until(f->now + DAY);
		assert_int_equal(bill(&made.id), 0);
		assert_int_equal(
			disputed(&made.id), test_protocol() >= 3 ? 6000 : 0);
	}
}

TEST(a_move_after_a_closure_elsewhere_is_quoted_no_forfeit)
{
	struct id up;
	struct booked made = leave_in_closure(&up);
	struct record_reservation record;

	assert_true(state_reservation(f->memory.state, &made.id, &record));
	struct op_amend op = {.reservation = made.id,
		.version = record.version,
		.pad = view_text("b"),
		.start = (uint64_t)(made.start + HOUR),
		.end = (uint64_t)(made.start + 2 * HOUR)};

	ADD_OP(new_tx(ALICE, TX_MODE_ALL), op_amend, &op);
	assert_int_equal(submit_op(), REFUSAL_PRICE);
	assert_int_equal(quote().forfeit, 0);
}

/* ---- rule 3 ---- */

static void upgrade_ledger(void)
{
	for (int i = 0; i < NODES; i++)
		GRANT(signal_version(i, 2));
	GRANT(upgrade(2, f->height + 1));
}

/* Version 1 notes in `gone` when the next take-off is cleared. */
TEST(notes_of_version_1_are_no_measurement)
{
	restart(1);
	struct booked made = book_landing(10);
	struct booked up = book_take_off(made.start + HOUR, 5);

	land(&made);
	wait_until(up.start);
	GRANT(request_clearance(ALICE, &up.id, 1));
	GRANT(clear(WEST_TOWER, &up.id, MOVEMENT_DEPARTURE));
	upgrade_ledger();
	wait_until(f->now + 1000);
	GRANT(departed(WEST_TOWER, "west", "b", &up.id, "X1"));
	GRANT(vacated(WEST_TOWER, "west", "b"));
	assert_int_equal(bill(&made.id), 6000);
}

TEST(parking_is_free_only_while_the_take_off_pays)
{
	GRANT(set_notice(WEST_TOWER, "west", 0));
	struct booked made = book_landing(10);
	struct booked up = book_take_off(made.start + 10 * MINUTE, 60);

	land(&made);
	wait_until(up.start + 16 * MINUTE);
	GRANT(cancel(ALICE, &up.id));
	measure_until(&made.id, up.start + 20 * MINUTE);
	GRANT(emergency(ALICE, &made.id, NULL, NULL));
	GRANT(vacated(WEST_TOWER, "west", "b"));
	assert_int_equal(bill(&made.id) + bill(&up.id), 2 * 5000 + 100 * 30);
}

TEST(only_measured_time_is_an_overstay)
{
	struct booked made = book_landing(10);

	land(&made);
	measure_until(&made.id, made.start + 13 * MINUTE);
	wait_until(made.start + 59 * MINUTE);
	reload();
	measure_until(&made.id, made.start + 62 * MINUTE);
	wait_until(made.start + 3 * HOUR);
	GRANT(vacated(WEST_TOWER, "west", "b"));
	assert_int_equal(bill(&made.id), 6000 + 300 + 200);
}

TEST(parked_time_is_no_overstay)
{
	struct booked made = book_landing(10);

	land(&made);
	GRANT(parked(WEST_TOWER, "west", "b", "X1"));
	measure_until(&made.id, made.start + 20 * MINUTE);
	GRANT(vacated(WEST_TOWER, "west", "b"));
	assert_int_equal(bill(&made.id), 6000);
}

static void restart_with_buffers(void)
{
	for (size_t i = 0; i < f->genesis->port_count; i++)
		f->genesis->ports[i].before = f->genesis->ports[i].after =
			MINUTE;
	restart(2);
}

TEST(a_take_off_that_is_put_off_again_and_again_has_its_buffers_once)
{
	restart_with_buffers();
	GRANT(set_notice(WEST_TOWER, "west", 0));
	struct booked made = book_landing(10);
	struct booked up = book_take_off(made.start + 13 * MINUTE, 5);

	land(&made);
	for (; up.start < made.start + 20 * MINUTE; up.start += MINUTE) {
		measure_until(&made.id, up.start - MINUTE);
		GRANT(move_to(&up.id, up.start + MINUTE, 5));
	}
	measure_until(&made.id, up.start + MINUTE);
	GRANT(departed(WEST_TOWER, "west", "b", &made.id, "X1"));
	assert_int_equal(bill(&made.id), 6800);
}

TEST(the_buffers_and_the_next_take_off_are_no_overstay)
{
	restart_with_buffers();

	/* A cancelled take-off covers only the time that it has paid for. */
	for (time_ms notice = 0; notice <= DAY; notice += DAY) {
		GRANT(set_notice(WEST_TOWER, "west", notice));
		struct booked made = book_landing(10);
		struct booked up = book_take_off(made.start + 12 * MINUTE, 20);

		land(&made);
		measure_until(&made.id, up.start + MINUTE);
		GRANT(cancel(ALICE, &up.id));
		measure_until(&made.id, up.start + 4 * MINUTE);
		GRANT(vacated(WEST_TOWER, "west", "b"));
		assert_int_equal(bill(&made.id), notice == 0 ? 6300 : 6000);
	}
}

/* ---- rule 4 ---- */

TEST(a_request_without_an_answer_is_disputed_after_two_minutes)
{
	for (time_ms early = 0; early < 2; early++) {
		struct booked made = book_landing(10);
		time_ms asked = made.start + MINUTE;

		wait_until(asked);
		GRANT(request_clearance(ALICE, &made.id, 1));
		wait_until(asked + 2 * MINUTE - early);
		GRANT(cancel(ALICE, &made.id));
		assert_int_equal(sum_of(&made.id, !early), 6000);
		assert_int_equal(last_line()->reason,
			early ? DUE_GIVEN_BACK : DUE_UNANSWERED);
		assert_int_equal(last_line()->from, early ? made.start : asked);
	}
}

TEST(a_landing_shares_the_dispute_of_its_take_off)
{
	for (int first = 0; first < 2; first++) {
		struct booked made = book_landing(10);
		struct id up = ask_to_leave(&made, 5 * MINUTE);
		time_ms asked = f->now;

		wait_until(asked + 3 * MINUTE);
		GRANT(cancel(ALICE, first ? &up : &made.id));
		assert_int_equal(disputed(&made.id), 6000);
		assert_int_equal(last_line()->reason, DUE_NO_TAKE_OFF);
		assert_int_equal(last_line()->from, asked);
	}
}

/* A cancellation would have cost as much, so the report changes nothing. */
TEST(landing_without_a_request_disputes_only_the_overstay)
{
	only_before_locks();

	struct booked made = book_landing(10);

	wait_until(made.start);
	GRANT(landed(WEST_TOWER, "west", "b", &made.id, "X1"));
	measure_until(&made.id, made.start + 12 * MINUTE);
	GRANT(vacated(WEST_TOWER, "west", "b"));
	assert_int_equal(bill(&made.id), 6000);
	assert_int_equal(disputed(&made.id), 200);
}

TEST(an_excuse_of_version_1_is_a_dispute_after_the_upgrade)
{
	restart(1);
	struct booked made = book_landing(10);

	be_cleared(&made);
	GRANT(revoke_clearance(WEST_TOWER, &made.id));
	upgrade_ledger();
	wait_until(made.start + HOUR);
	assert_int_equal(disputed(&made.id), 6000);
	assert_int_equal(last_line()->reason, DUE_WITHDRAWN);
}

/* ---- time that no take-off covers ---- */

TEST(a_take_off_elsewhere_covers_no_overstay)
{
	struct booked stay = book_landing(10);
	time_ms end = stay.start + 10 * MINUTE;

	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "a", end, end + HOUR,
		"X1", 0, MOVEMENT_DEPARTURE);
	GRANT(submit_op());
	land(&stay);
	measure_until(&stay.id, end + 5 * MINUTE);
	GRANT(vacated(WEST_TOWER, "west", "b"));
	assert_int_equal(bill(&stay.id), 6000 + 500);
}

TEST(a_delayed_take_off_pays_for_no_stay_that_ends_before_it)
{
	struct booked stay = book_landing(10);
	struct booked up = book_take_off(stay.start + 11 * MINUTE, 5);

	GRANT(move_to(&up.id, up.start + 5 * MINUTE, 5));
	GRANT(extend(ALICE, &stay.id, up.start + 5 * MINUTE));
	wait_until(stay.start + HOUR);
	assert_int_equal(bill(&stay.id), 6000 + 600);
}

/* ---- a port that is down ---- */

static void report_by(int voters, const char *port)
{
	if (test_protocol() < 3)
		skip();
	for (int i = 0; i < 3; i++)
		GRANT(report_outage(i, port, i < voters));
}

TEST(a_no_show_is_disputed_while_most_voters_report_an_outage)
{
	for (int voters = 3; voters >= 0; voters--) {
		struct booked made = book_landing(10);

		report_by(voters, "west");
		wait_until(made.start + HOUR);
		assert_int_equal(disputed(&made.id), voters >= 2 ? 6000 : 0);
		assert_int_equal(last_line()->reason,
			voters >= 2 ? DUE_INTERRUPTED : DUE_NO_SHOW);
	}
}

TEST(an_outage_excuses_only_the_next_hour)
{
	struct booked near = book_take_off(f->now + 50 * MINUTE, 10);
	struct booked far = book_take_off(f->now + 70 * MINUTE, 10);

	report_by(3, "west");
	GRANT(cancel(ALICE, &near.id));
	GRANT(cancel(ALICE, &far.id));
	assert_int_equal(disputed(&near.id), 6000);
	assert_int_equal(disputed(&far.id), 0);
}

TEST(a_dead_port_takes_no_fee_from_a_working_one)
{
	struct booked made = book_landing(10);

	GRANT(set_notice(TOWER, "east", DAY));
	report_by(3, "east");
	wait_until(made.start - 10 * MINUTE);
	ask_to_leave(&made, 1000);
	wait_until(made.start + HOUR);
	assert_int_equal(bill(&made.id), 6000);
	assert_int_equal(disputed(&made.id), 0);
}

/* ---- stops, and landings that keep their pad ---- */

static uint64_t stop_west(void)
{
	GRANT(stop_pad_in(new_tx(WEST_TOWER, TX_MODE_ALL), "west", "b", ""));
	return granted_stop();
}

TEST(nobody_pays_for_a_no_show_on_a_stopped_pad)
{
	/* How long before the window's end the stop is released. */
	static const struct {
		time_ms before;
		uint64_t bill;
	} cases[] = {{-1, 0}, {5 * MINUTE - 1, 0}, {5 * MINUTE, 6000}};

	if (test_protocol() < 3)
		skip();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct booked made = book_landing(10);
		time_ms end = made.start + 10 * MINUTE;
		uint64_t number = stop_west();

		wait_until(end - cases[i].before);
		GRANT(release_stop_in(new_tx(WEST_TOWER, TX_MODE_ALL), "west",
			"b", number, false));
		wait_until(end + 1);
		assert_int_equal(bill(&made.id), cases[i].bill);
	}
}

TEST(a_stop_frees_no_window_that_is_far_ahead)
{
	if (test_protocol() < 3)
		skip();
	GRANT(set_notice(WEST_TOWER, "west", DAY));
	struct booked made = book_landing(10);

	stop_west();
	GRANT(cancel(ALICE, &made.id));
	assert_int_equal(bill(&made.id), 6000);
}

/* Otherwise the port would seem to have ignored the request. */
TEST(a_request_that_a_go_around_withdraws_disputes_nothing)
{
	if (test_protocol() < 3)
		skip();
	struct booked made = book_landing(10);

	be_cleared(&made);
	GRANT(go_around(ALICE, &made.id, NULL, NULL, 0, 0));
	GRANT(request_clearance(ALICE, &made.id, 2));
	GRANT(go_around(ALICE, &made.id, NULL, NULL, 0, 0));
	wait_until(made.start + 10 * MINUTE);
	GRANT(end_flight(ALICE, &made.id));
	assert_int_equal(bill(&made.id), 6000);
}

TEST(a_late_landing_pays_for_its_minutes)
{
	if (test_protocol() < 3)
		skip();
	struct booked made = book_landing(10);

	be_cleared(&made);
	GRANT(go_around(ALICE, &made.id, NULL, NULL, 0, 0));
	wait_until(made.start + 20 * MINUTE);
	GRANT(request_clearance(ALICE, &made.id, 2));
	GRANT(clear(WEST_TOWER, &made.id, MOVEMENT_ARRIVAL));
	GRANT(landed(WEST_TOWER, "west", "b", &made.id, "X1"));
	wait_until(f->now + 3 * MINUTE - 1);
	GRANT(vacated(WEST_TOWER, "west", "b"));
	assert_int_equal(bill(&made.id), 6300);
}

TEST(a_vacated_landing_is_billed_as_if_it_had_ended_then)
{
	uint64_t bills[2];

	if (test_protocol() < 3)
		skip();
	GRANT(set_notice(WEST_TOWER, "west", 0));
	for (int is_identified = 0; is_identified < 2; is_identified++) {
		struct booked made = book_landing(30);

		be_cleared(&made);
		struct op_landed op =
			landed_op("west", "b", is_identified ? "X1" : "");
		GRANT(landed_with(WEST_TOWER, &op));
		wait_until(made.start + 4 * MINUTE);
		GRANT(vacated(WEST_TOWER, "west", "b"));
		unlock(WEST_TOWER, "west", "b");
		wait_until(made.start + HOUR);
		bills[is_identified] = bill(&made.id);
	}
	assert_int_equal(bills[0], 5000 + 100 * 4);
	assert_int_equal(bills[1], bills[0]);
}

TEST(an_emergency_for_another_pad_only_disputes_an_overstay)
{
	if (test_protocol() < 3)
		skip();
	struct booked made = book_landing(10);

	land(&made);
	measure_until(&made.id, made.start + 15 * MINUTE);
	GRANT(emergency(ALICE, &made.id, "north", "a"));
	GRANT(vacated(WEST_TOWER, "west", "b"));
	assert_int_equal(bill(&made.id), 5000 + 100 * 10);
	assert_int_equal(disputed(&made.id), 100 * 5);
}

TEST(a_recall_only_disputes_an_overstay)
{
	if (test_protocol() < 3)
		skip();
	for (int way = 0; way < 4; way++) {
		struct booked made = book_landing(10);

		be_cleared(&made);
		GRANT(landed_unidentified(WEST_TOWER, "west", "b"));
		measure_until(&made.id, made.start + 15 * MINUTE);
		if (way >= 2)
			GRANT(vacated(WEST_TOWER, "west", "b"));
		GRANT(way % 2 == 0
				? request_clearance(ALICE, &made.id, 1)
				: go_around(ALICE, &made.id, NULL, NULL, 0, 0));
		GRANT(end_flight(ALICE, &made.id));
		GRANT(vacated(WEST_TOWER, "west", "b"));

		/* From version 4 on, an occupied pad disputes every line. */
		if (way < 2 && test_protocol() >= 4)
			assert_int_equal(bill(&made.id), 0);
		else
			assert_int_equal(disputed(&made.id), 100 * 5);
		unlock(WEST_TOWER, "west", "b");
	}
}

/* The aircraft is put on the pad after the request, which is then too old. */
TEST(an_empty_pad_answers_a_request_before_its_window)
{
	if (test_protocol() < 3)
		skip();
	for (int is_empty = 0; is_empty < 2; is_empty++) {
		struct booked up = book_take_off(f->now + HOUR, 5);

		wait_until(up.start - 30 * 1000);
		GRANT(request_clearance(ALICE, &up.id, 1));
		if (is_empty)
			GRANT(vacated(WEST_TOWER, "west", "b"));
		wait_until(up.start + HOUR);
		assert_int_equal(last_line()->reason,
			is_empty ? DUE_NO_SHOW : DUE_UNANSWERED);
	}
}

TEST(an_emergency_on_the_pad_makes_no_stay_cheaper)
{
	if (test_protocol() < 3)
		skip();
	GRANT(set_notice(WEST_TOWER, "west", 0));
	struct booked made = book_landing(600);

	land(&made);
	GRANT(emergency(ALICE, &made.id, NULL, NULL));
	wait_until(made.start + 500 * MINUTE);
	GRANT(vacated(WEST_TOWER, "west", "b"));
	assert_int_equal(bill(&made.id), 5000 + 100 * 500);
}
