/* tests/unit/contract/terms_hostile.c -- an operator tries to block a pad for
 * free, and a port to charge for more than was blocked. */
/* test: short sanitized version_1 version_2 version_3 */
#include "terms_fixture.h"

#include "contract/state/layout.h"

AROUND_EACH(open_ledger, ledger_close);

static uint64_t emergencies(void)
{
	struct record_party party;

	assert_true(state_party(f->memory.state, &keys_of(ALICE)->key, &party));
	return party.emergencies;
}

/* Book a landing, and sign exactly what west asks. */
static struct booked book_exactly(time_ms minutes)
{
	struct op_reserve op = landing_op(minutes);

	op.price_max = (uint64_t)minutes * 100;
	op.hourly_max = 6000;
	op.currency = view_text("JPY");
	return book_as(&op);
}

/* Go around to a window that begins now, and sign nothing in JPY. */
static void go_unsigned(
	const struct id *id, const char *port, const char *pad, time_ms minutes)
{
	struct op_go_around op = {.reservation = *id,
		.version = seen_now(id).version,
		.port = view_text(port),
		.pad = view_text(pad),
		.start = (uint64_t)f->now,
		.end = (uint64_t)(f->now + minutes * MINUTE),
		.price_max = 1,
		.currency = view_text("none")};

	add_go_around_op(new_tx(ALICE, TX_MODE_ALL), &op);
	assert_int_equal(submit_op(), 0);
	assert_int_equal(state_of(id), RESERVATION_CONFIRMED);
}

/* Protocol version 3 permits one such go-around in this time. */
static void wait_to_move(void)
{
	wait_until(f->now + 2 * MINUTE);
}

static uint64_t due_of(const struct id *id)
{
	struct record_reservation record;

	assert_true(state_reservation(f->memory.state, id, &record));
	return record.terms[0].due + record.terms[0].added;
}

/* ---- aircraft in the air ---- */

TEST(time_in_the_air_costs_the_signed_rate)
{
	struct booked made = book_exactly(1);

	be_cleared(&made);
	go_unsigned(&made.id, "west", "b", 15);
	assert_int_equal(due_of(&made.id), 1500);

	struct op_extend op = {
		made.id, (uint64_t)(f->now + HOUR), 1, view_text("none")};
	ADD_OP(new_tx(ALICE, TX_MODE_ALL), op_extend, &op);
	assert_int_equal(submit_op(), 0);
	assert_int_equal(price(), 4500);
	assert_int_equal(emergencies(), 0);
}

TEST(an_emergency_blocks_no_pad_for_free)
{
	struct booked made = book_exactly(1);

	be_cleared(&made);
	for (int i = 0; i < 2; i++) {
		assert_int_equal(emergency(ALICE, &made.id, NULL, NULL), 0);
		assert_int_equal(due_of(&made.id), 1500);
		wait_until(f->now + 15 * MINUTE);
	}
	assert_int_equal(emergencies(), 2);
}

TEST(a_detour_washes_no_price_away)
{
	struct booked made = book_exactly(10);

	be_cleared(&made);
	go_unsigned(&made.id, "north", "a", 10);
	reload();
	assert_int_equal(set_price(WEST_TOWER, "west", "p", "99999"), 0);
	wait_to_move();
	go_unsigned(&made.id, "west", "b", 10);
	assert_int_equal(due_of(&made.id), 1000);
}

TEST(a_third_port_gets_what_the_booking_would_cost)
{
	struct booked made = book_exactly(10);

	be_cleared(&made);
	go_unsigned(&made.id, "east", "a", 10);
	assert_int_equal(due_of(&made.id), 500);
	assert_int_equal(emergencies(), 0);

	wait_to_move();
	go_unsigned(&made.id, "north", "a", 10);
	assert_int_equal(set_price(TOWER, "east", "p", "99999"), 0);
	wait_to_move();
	go_unsigned(&made.id, "east", "a", 10);
	assert_int_equal(due_of(&made.id), 1000);
	assert_int_equal(emergencies(), 1);
}

TEST(a_landing_below_its_price_is_counted)
{
	struct op_reserve up = reserve_op("east", "a", f->now, f->now + MINUTE);
	struct op_reserve down =
		reserve_op("west", "b", f->now + 2 * MINUTE, f->now + HOUR);

	up.aircraft = down.aircraft = view_text("X1");
	struct booked left = book_as(&up);
	assert_int_equal(departed(TOWER, "east", "a", &left.id, "X1"), 0);

	down.price_max = 1;
	down.currency = view_text("JPY");
	book_as(&down);
	assert_int_equal(emergencies(), 1);
}

TEST(a_dear_pad_is_not_had_for_the_cheap_one)
{
	struct op_set_price dear = price_op("east", "dear", "200");

	dear.pad = view_text("b");
	assert_int_equal(set_price_as(TOWER, &dear), 0);
	for (int is_alternate = 0; is_alternate < 2; is_alternate++) {
		struct op_reserve op = landing_op(10);

		op.port = view_text("east");
		op.pad = view_text("a");
		op.aircraft = view_text(is_alternate ? "X2" : "X1");
		if (is_alternate) {
			op.alternate_port = op.port;
			op.alternate_pad = dear.pad;
			op.alternate_price_max = 699;
			op.alternate_currency = view_text("JPY");
			assert_int_equal(reserve_as(ALICE, &op), REFUSAL_PRICE);
			op.alternate_price_max = quote().alternate_price;
		}
		struct booked made = book_as(&op);

		wait_until(made.start);
		assert_int_equal(request_clearance(ALICE, &made.id, 1), 0);
		assert_int_equal(clear(TOWER, &made.id, MOVEMENT_ARRIVAL), 0);
		go_unsigned(&made.id, "east", "b", 10);

		/* The first landing has signed for the cheap pad only. */
		assert_int_equal(due_of(&made.id), is_alternate ? 700 : 500);
		assert_int_equal(emergencies(), 1);
		unlock(TOWER, "east", "a");
	}
}

/* Book 10 minutes with the alternate east/a, and sign exactly what east asks.
 */
static struct booked book_with_alternate(uint64_t price, uint64_t hourly)
{
	struct op_reserve op = landing_op(10);

	op.alternate_port = view_text("east");
	op.alternate_pad = view_text("a");
	op.alternate_price_max = price;
	op.alternate_hourly_max = hourly;
	op.alternate_currency = view_text("JPY");
	return book_as(&op);
}

static void divert_by_closure(const struct id *id)
{
	assert_int_equal(
		close_pad(AUTHORITY, "west", "b", 0, f->now + DAY, "works"), 0);
	assert_int_equal(state_of(id), RESERVATION_CONFIRMED);
}

TEST(an_extension_is_paid_at_the_alternate_up_to_the_signed_rate)
{
	assert_int_equal(
		set_price(TOWER, "east", "long", "9999 * (length > 90)"), 0);
	struct booked made = book_with_alternate(500, 1200);

	assert_int_equal(extend(ALICE, &made.id, made.start + 2 * HOUR), 0);
	divert_by_closure(&made.id);
	assert_int_equal(
		due_of(&made.id), ledger_is_v2() ? 500 : 500 + 20 * 110);
}

/* Amend a landing, and sign this price for its alternate. */
static uint64_t amend_for(const struct id *id, time_ms start, time_ms minutes,
	uint64_t alternate_price)
{
	struct op_amend op = {.reservation = *id,
		.version = seen_now(id).version,
		.pad = view_text("b"),
		.start = (uint64_t)start,
		.end = (uint64_t)(start + minutes * MINUTE),
		.price_max = PRICE_ANY,
		.hourly_max = PRICE_ANY,
		.notice_max = DAY,
		.alternate_price_max = alternate_price,
		.alternate_hourly_max = 1200,
		.alternate_currency = view_text("JPY")};

	ADD_OP(new_tx(ALICE, TX_MODE_ALL), op_amend, &op);
	return submit_op();
}

TEST(a_longer_window_needs_a_signature_for_its_alternate)
{
	if (ledger_is_v2())
		skip();

	struct booked made = book_with_alternate(500, 1200);
	assert_int_equal(
		amend_for(&made.id, made.start, 60, 500), REFUSAL_PRICE);
	assert_int_equal(quote().alternate_price, 1500);
	assert_int_equal(amend_for(&made.id, made.start, 60, 1500), 0);

	/* No price refuses to take time back. */
	assert_int_equal(extend(ALICE, &made.id, made.start + 3 * HOUR), 0);
	assert_int_equal(amend_for(&made.id, made.start, 120, 0), 0);
	divert_by_closure(&made.id);
	assert_int_equal(due_of(&made.id), 300 + 20 * 120);
}

TEST(a_delay_gets_no_dear_time_at_its_alternate)
{
	if (test_protocol() == 1)
		skip(); /* each move is a new booking */

	assert_int_equal(set_notice(WEST_TOWER, "west", DAY), 0);
	assert_int_equal(
		set_price(TOWER, "east", "day", "5000 * (start >= 03:00)"), 0);
	wait_until(WEDNESDAY);
	struct booked made = book_with_alternate(500, 1200);

	/* A delay to an equal time keeps the price, even after a rise. */
	assert_int_equal(set_price(TOWER, "east", "rise", "7"), 0);
	assert_int_equal(amend_for(&made.id, made.start + HOUR, 10, 0), 0);

	time_ms dear = made.start + 3 * HOUR;
	if (!ledger_is_v2())
		assert_int_equal(
			amend_for(&made.id, dear, 10, 500), REFUSAL_PRICE);
	assert_int_equal(amend_for(&made.id, dear, 10, 5507), 0);
	divert_by_closure(&made.id);
	assert_int_equal(due_of(&made.id), ledger_is_v2() ? 500 : 5507);
}

/* The alternate's agreed rate would ask 1500 for the longer window. */
TEST(a_longer_window_costs_no_more_than_its_amend_has_signed)
{
	if (test_protocol() < 3)
		skip();

	assert_int_equal(set_notice(WEST_TOWER, "west", DAY), 0);
	assert_int_equal(set_price(TOWER, "east", "p",
				 "300 + 20 * length * (start < 03:00)"),
		0);
	wait_until(WEDNESDAY);
	struct booked made = book_with_alternate(500, 1200);

	assert_int_equal(
		amend_for(&made.id, made.start + 3 * HOUR, 60, 500), 0);
	divert_by_closure(&made.id);
	assert_int_equal(due_of(&made.id), 300);
}

TEST(a_longer_window_is_free_at_an_alternate_that_has_become_free)
{
	if (test_protocol() < 3)
		skip();

	struct booked made = book_with_alternate(500, 1200);
	assert_int_equal(set_price(TOWER, "east", "p", ""), 0);
	assert_int_equal(amend_for(&made.id, made.start, 60, 0), 0);
	reload();
	divert_by_closure(&made.id);
	assert_int_equal(due_of(&made.id), 0);
}

/* At night, the alternate east/a costs what the booked pad does. */
TEST(a_delay_signs_for_an_alternate_that_had_no_rate)
{
	if (test_protocol() < 3)
		skip();

	struct op_set_price day =
		price_op("east", "day", "5000 * (start >= 03:00)");

	day.pad = view_text("a");
	assert_int_equal(set_price_as(TOWER, &day), 0);
	assert_int_equal(set_notice(TOWER, "east", DAY), 0);
	wait_until(WEDNESDAY);

	struct op_reserve op = landing_op(10);
	op.port = op.alternate_port = view_text("east");
	op.alternate_pad = day.pad;
	struct booked made = book_as(&op);
	assert_int_equal(amend_for(&made.id, made.start + HOUR, 10, 0), 0);

	time_ms dear = made.start + 3 * HOUR;
	assert_int_equal(amend_for(&made.id, dear, 10, 500), REFUSAL_PRICE);
	assert_int_equal(amend_for(&made.id, dear, 10, 5500), 0);
	assert_int_equal(
		close_pad(AUTHORITY, "east", "b", 0, f->now + DAY, "works"), 0);
	assert_int_equal(due_of(&made.id), 5500);
}

/* West asks 5000 more before 20:00. X1 is in the air to west at 10:00,
 * and has booked its landing for 23:00. */
static struct booked fly_to_a_night_slot(void)
{
	const char *formula = "5000 * (start < 20:00)";

	assert_int_equal(set_price(WEST_TOWER, "west", "day", formula), 0);
	wait_until(WEDNESDAY + 10 * HOUR);

	struct op_reserve op = landing_op(10);
	op.start += 12 * HOUR;
	op.end += 12 * HOUR;
	struct booked made = book_as(&op);

	op = reserve_op("east", "a", f->now, f->now + 5 * MINUTE);
	struct booked up = book_as(&op);
	assert_int_equal(join(ALICE, &up.id, &made.id), 0);
	assert_int_equal(request_clearance(ALICE, &up.id, 1), 0);
	assert_int_equal(clear(TOWER, &up.id, MOVEMENT_DEPARTURE), 0);
	assert_int_equal(departed(TOWER, "east", "a", &up.id, "X1"), 0);
	return made;
}

TEST(a_day_landing_at_the_night_price_is_counted_once)
{
	struct booked made = fly_to_a_night_slot();

	assert_int_equal(request_clearance(ALICE, &made.id, 1), 0);
	assert_int_equal(emergencies(), !ledger_is_v2());
	go_unsigned(&made.id, "west", "b", 10);
	assert_int_equal(emergencies(), !ledger_is_v2());
}

TEST(a_go_around_from_the_night_to_the_day_is_counted)
{
	struct booked made = fly_to_a_night_slot();

	go_unsigned(&made.id, "west", "b", 10);
	assert_int_equal(emergencies(), !ledger_is_v2());

	/* A detour by a port without prices hides nothing. */
	go_unsigned(&made.id, "north", "a", 10);
	wait_to_move();
	go_unsigned(&made.id, "west", "b", 10);
	assert_int_equal(emergencies(), ledger_is_v2() ? 0 : 2);
}

TEST(an_hour_early_is_not_counted)
{
	struct booked made = fly_to_a_night_slot();

	assert_int_equal(
		set_price(WEST_TOWER, "west", "day", "5000 * (start < 23:00)"),
		0);
	wait_until(made.start - HOUR);
	assert_int_equal(request_clearance(ALICE, &made.id, 1), 0);
	assert_int_equal(emergencies(), 0);
}

TEST(an_early_landing_is_not_counted_for_a_later_price)
{
	struct booked made = fly_to_a_night_slot();

	assert_int_equal(set_price(WEST_TOWER, "west", "day", "5000"), 0);
	assert_int_equal(request_clearance(ALICE, &made.id, 1), 0);
	assert_int_equal(emergencies(), 0);
}

TEST(a_diversion_by_others_is_not_counted)
{
	if (test_protocol() < 3)
		skip();

	assert_int_equal(set_notice(WEST_TOWER, "west", DAY), 0);
	wait_until(WEDNESDAY);

	struct op_reserve op = landing_op(10);
	op.start += 3 * HOUR;
	op.end += 3 * HOUR;
	op.alternate_port = view_text("east");
	op.alternate_pad = view_text("a");
	struct booked made = book_as(&op);

	/* The alternate's rate is for 04:00, and the window begins at 02:00. */
	assert_int_equal(amend_for(&made.id, made.start - 2 * HOUR, 10, 0), 0);
	assert_int_equal(
		set_price(TOWER, "east", "day", "5000 * (start < 03:00)"), 0);
	divert_by_closure(&made.id);
	assert_int_equal(emergencies(), 0);
}

TEST(a_missed_window_is_not_taken_away)
{
	for (int revokes = 0; revokes < 2; revokes++) {
		struct op_reserve op = landing_op(60);

		op.aircraft = view_text(revokes ? "X2" : "X1");
		struct booked made = book_as(&op);
		be_cleared(&made);
		go_unsigned(&made.id, "west", "b", 15);
		wait_until(f->now + 2 * HOUR);

		if (!revokes && ledger_is_v2())
			assert_int_equal(go_around(WEST_TOWER, &made.id, "west",
						 "b", f->now, f->now + MINUTE),
				0);
		wait_until(f->now + 2 * HOUR);
		assert_int_equal(revoke_clearance(WEST_TOWER, &made.id), 0);
		assert_int_equal(bill(&made.id), 1500);
		unlock(WEST_TOWER, "west", "b");
	}
}

TEST(a_port_collects_each_signed_price_once)
{
	if (!ledger_is_v2())
		skip(); /* no port moves a flight */

	struct op_reserve op = landing_op(10);

	assert_int_equal(set_price(TOWER, "east", "p", "500"), 0);
	op.alternate_port = view_text("east");
	op.alternate_pad = view_text("a");
	struct booked made = book_as(&op);
	be_cleared(&made);
	go_unsigned(&made.id, "west", "b", 10);

	for (int i = 0; i < 8; i++) {
		wait_until(f->now + HOUR);
		assert_int_equal(
			go_around(i % 2 ? TOWER : WEST_TOWER, &made.id,
				i % 2 ? "west" : "east", i % 2 ? "b" : "a",
				f->now, f->now + MINUTE),
			0);
	}
	assert_int_equal(due_of(&made.id), 0);
}

TEST(an_overstay_begins_no_earlier_than_the_landing)
{
	struct booked made = book_landing(10);

	be_cleared(&made);
	go_unsigned(&made.id, "west", "b", 10);
	wait_until(made.start + 50 * MINUTE);
	assert_int_equal(landed(WEST_TOWER, "west", "b", &made.id, "X1"), 0);
	measure_until(&made.id, f->now + 2 * MINUTE);
	assert_int_equal(vacated(WEST_TOWER, "west", "b"), 0);
	assert_int_equal(bill(&made.id), 1200);
}

/* ---- requests that cannot be granted ---- */

static struct booked book_take_off(void)
{
	struct op_reserve op = landing_op(20);

	op.movement = MOVEMENT_DEPARTURE;
	return book_as(&op);
}

TEST(an_empty_pad_answers_a_request_to_take_off)
{
	static const struct {
		time_ms answers, asks_again;
		uint64_t due;
	} cases[] = {
		{MINUTE, 0, 2000}, {6 * MINUTE, 0, 0}, {MINUTE, 2 * MINUTE, 0}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct booked made = book_take_off();

		wait_until(made.start);
		assert_int_equal(request_clearance(ALICE, &made.id, 1), 0);
		wait_until(made.start + cases[i].answers);
		assert_int_equal(vacated(WEST_TOWER, "west", "b"), 0);
		if (cases[i].asks_again != 0) {
			wait_until(made.start + cases[i].asks_again);
			assert_int_equal(
				request_clearance(ALICE, &made.id, 2), 0);
		}
		wait_until(made.start + HOUR);
		assert_int_equal(bill(&made.id), cases[i].due);
	}
}

TEST(outrunning_the_port_is_no_excuse)
{
	for (time_ms every = 2000; every <= 20000; every *= 10) {
		struct booked made = book_landing(4);
		uint64_t nonce = 0;

		for (time_ms at = 0; at < 4 * MINUTE; at += every) {
			wait_until(made.start + at);
			assert_int_equal(
				request_clearance(ALICE, &made.id, ++nonce), 0);
		}
		wait_until(made.start + HOUR);
		/* From version 3 on, no repetition outruns the port. */
		bool outruns = every == 2000 && test_protocol() < 3;
		assert_int_equal(bill(&made.id), outruns ? 400 : 0);
	}
}

TEST(a_request_that_is_too_old_to_answer_is_no_excuse)
{
	for (time_ms ahead = MINUTE; ahead <= MINUTE + 1; ahead++) {
		struct booked made = book_take_off();
		bool counts = ahead == MINUTE || test_protocol() < 3;

		wait_until(made.start - ahead);
		assert_int_equal(request_clearance(ALICE, &made.id, 1), 0);
		wait_until(made.start + HOUR);
		assert_int_equal(bill(&made.id), counts ? 0 : 2000);
	}
}

TEST(a_request_that_a_flight_has_voided_is_no_excuse)
{
	struct booked made = book_landing(10);

	assert_int_equal(request_clearance(ALICE, &made.id, 1), 0);
	assert_int_equal(departed(WEST_TOWER, "west", "a", NULL, "X1"), 0);
	wait_until(made.start + HOUR);
	assert_int_equal(bill(&made.id), 1000);
}

TEST(a_request_before_a_join_is_no_excuse)
{
	struct booked made = book_landing(10);
	struct op_reserve op = reserve_op(
		"north", "a", made.start - MINUTE, made.start + HOUR);

	assert_int_equal(request_clearance(ALICE, &made.id, 1), 0);
	struct booked up = book_as(&op);
	assert_int_equal(join(ALICE, &up.id, &made.id), 0);
	wait_until(made.start + 2 * HOUR);
	assert_int_equal(bill(&made.id), 1000);
}

TEST(an_own_aircraft_in_the_way_is_no_excuse)
{
	struct booked first = book_landing(10);

	land(&first);
	struct op_reserve op = landing_op(10);
	op.aircraft = view_text("X2");
	struct booked made = book_as(&op);

	wait_until(made.start);
	assert_int_equal(request_clearance(ALICE, &made.id, 1), 0);
	wait_until(made.start + HOUR);
	assert_int_equal(bill(&made.id), 1000);
}

TEST(a_landing_that_is_only_held_is_no_excuse)
{
	ledger_restart_hold(3 * HOUR, 0);
	assert_int_equal(set_price(WEST_TOWER, "west", "p", "100 * length"), 0);
	struct booked made = book_take_off();
	struct op_reserve op = reserve_op(
		"east", "a", made.start + HOUR, made.start + 2 * HOUR);

	op.aircraft = view_text("X1");
	book_as(&op);
	wait_until(made.start);
	assert_int_equal(request_clearance(ALICE, &made.id, 1), 0);
	assert_int_equal(clear(WEST_TOWER, &made.id, MOVEMENT_DEPARTURE),
		REFUSAL_DESTINATION);
	wait_until(made.start + HOUR);
	assert_int_equal(bill(&made.id), 2000);
}

/* ---- the lines of a block ---- */

TEST(no_block_has_more_lines_than_it_lists)
{
	struct booked made = book_landing(10);
	struct state *state = f->memory.state;
	struct op_extend op = {made.id, (uint64_t)(made.start + HOUR)};

	state->lines = DUES_MAX / 4;
	assert_int_equal(extend(ALICE, &made.id, made.start + 20 * MINUTE), 0);
	ADD_OP(new_tx(ALICE, TX_MODE_ALL), op_extend, &op);
	assert_int_equal(submit(), REFUSAL_FULL);

	next_block(1);
	assert_int_equal(extend(ALICE, &made.id, made.start + HOUR), 0);
}
