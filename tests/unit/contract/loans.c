/* tests/unit/contract/loans.c -- two operators with one aircraft neither book
 * it twice, nor keep it in the air.
 *
 * BOB owns X1, and ALICE has hired it. aircraft.c tests who may lend.
 */
/* test: short version_1 version_2 version_3 */
#include "halves.h"

AROUND_EACH(ledger_open, ledger_close);

enum { BUSY = REFUSAL_AIRCRAFT_BUSY, TAKEN = REFUSAL_AIRCRAFT_TAKEN };

static void lend(void)
{
	assert_int_equal(register_aircraft(BOB, "X1", BOB), 0);
	assert_int_equal(lend_aircraft(BOB, "X1", ALICE), 0);
}

static uint64_t book_x1(enum who who, const char *port, time_ms start,
	time_ms length, uint64_t movement)
{
	struct op_reserve op = reserve_op(port, "b", start, start + length);

	op.aircraft = view_text("X1");
	op.movement = movement;
	return reserve_as(who, &op);
}

/* Return the result code of the landing. */
static uint64_t book_flight(time_ms leaves, time_ms lands)
{
	new_flight_tx(TX_MODE_ALL, leaves, lands, "X1");
	submit_op();
	return f->result.receipt.ops[1].code;
}

/* The take-off starts in an hour. */
static void lift_off(const struct id *id)
{
	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, id, 1), 0);
	assert_int_equal(clear(TOWER, id, MOVEMENT_DEPARTURE), 0);
	assert_int_equal(departed(TOWER, "east", "a", id, "X1"), 0);
}

static void leave_without_landing(void)
{
	struct id id = book_half("east", "a", f->now + HOUR, 1);

	lift_off(&id);
}

/* ---- the time between take-off and landing ---- */

TEST(the_owner_cannot_book_during_the_hirers_flight)
{
	time_ms at = f->now + HOUR;

	lend();
	struct id up = book_half("east", "a", at, 1);
	struct id down = book_half("west", "b", at + 2 * HOUR, 2);
	assert_int_equal(join(ALICE, &up, &down), 0);
	assert_int_equal(book_x1(BOB, "east", at + HOUR, MINUTE, 1), BUSY);

	lift_off(&up);
	assert_int_equal(book_x1(BOB, "east", at + HOUR, MINUTE, 1), BUSY);
	assert_int_equal(book_x1(BOB, "east", at + 3 * HOUR, MINUTE, 1), 0);
	assert_sound();
}

TEST(no_flight_spans_a_reservation_of_the_other)
{
	time_ms at = f->now + HOUR;

	lend();
	assert_int_equal(book_x1(BOB, "east", at + HOUR, MINUTE, 1), 0);
	assert_int_equal(book_flight(at, at + 2 * HOUR), BUSY);

	struct id up = book_half("east", "a", at, 1);
	struct id late = book_half("west", "b", at + 2 * HOUR, 2);
	assert_int_equal(join(ALICE, &up, &late), BUSY);

	assert_int_equal(book_flight(at + 3 * HOUR, at + 5 * HOUR), 0);
}

/* ---- an aircraft in the air can land ---- */

TEST(the_owners_plan_does_not_keep_the_hirer_in_the_air)
{
	lend();
	leave_without_landing();
	assert_int_equal(book_x1(BOB, "east", f->now + MINUTE, 2 * HOUR, 0), 0);

	struct id down = book_half("west", "b", f->now + HOUR, 2);
	assert_true(flies(&down));
	assert_sound();
}

TEST(nor_does_it_prevent_a_later_landing)
{
	time_ms at = f->now + HOUR;

	lend();
	struct id up = book_half("east", "a", at, 1);
	struct id down = book_half("west", "b", at + 10 * MINUTE, 2);
	assert_int_equal(book_x1(BOB, "east", at + 15 * MINUTE, HOUR, 0), 0);
	assert_int_equal(extend(ALICE, &down, at + 16 * MINUTE), BUSY);

	lift_off(&up);
	assert_int_equal(go_around(ALICE, &down, "west", "b", at + 15 * MINUTE,
				 at + 17 * MINUTE),
		0);
	assert_int_equal(record_at(&down).state, RESERVATION_CONFIRMED);
	assert_int_equal(record_at(&down).end, at + 17 * MINUTE);
}

/* The aircraft may be on a field by now, so this is no way down. */
TEST(an_aircraft_that_has_left_gets_no_flight_in_the_owners_time)
{
	lend();
	leave_without_landing();
	time_ms at = f->now + HOUR;
	assert_int_equal(book_x1(BOB, "east", at, HOUR, 0), 0);

	assert_int_equal(book_x1(ALICE, "west", at, MINUTE, 1), BUSY);
	assert_int_equal(book_flight(at - 30 * MINUTE, at + 90 * MINUTE), BUSY);

	struct id up = book_half("east", "a", at - 30 * MINUTE, 1);
	struct id down = book_half("west", "b", at + 90 * MINUTE, 2);
	assert_int_equal(join(ALICE, &up, &down), BUSY);
}

TEST(a_guessed_landing_is_not_postponed_into_the_owners_time)
{
	lend();
	leave_without_landing();
	time_ms at = f->now + 48 * HOUR;
	assert_int_equal(book_x1(BOB, "east", at, HOUR, 0), 0);

	struct id down = book_half("west", "b", f->now + HOUR, 2);
	assert_int_equal(amend(ALICE, &down, 1, "b", at, at + MINUTE), BUSY);
	assert_true(flies(&down));
}

/* The port does not report the take-off. */
static void leave_unreported(void)
{
	struct id id = book_half("east", "a", f->now + HOUR, 1);

	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &id, 1), 0);
	assert_int_equal(clear(TOWER, &id, MOVEMENT_DEPARTURE), 0);
}

TEST(the_owners_plan_does_not_keep_an_unreported_flight_in_the_air)
{
	lend();
	leave_unreported();
	assert_int_equal(
		book_x1(BOB, "east", f->now + 10 * MINUTE, 2 * HOUR, 0), 0);

	struct id down = book_half("west", "b", f->now + HOUR, 2);
	assert_true(flies(&down));
	assert_sound();
}

/* Alice gets a landing for three hours, and nothing else. */
static void assert_it_can_only_land(void)
{
	assert_int_equal(
		book_x1(ALICE, "west", f->now + HOUR, MINUTE, 1), TAKEN);
	assert_int_equal(
		book_x1(ALICE, "west", f->now + HOUR, MINUTE, 0), TAKEN);
	assert_int_equal(
		book_x1(ALICE, "west", f->now + 3 * HOUR + 1, MINUTE, 2),
		TAKEN);

	struct id down = book_half("west", "b", f->now + HOUR, 2);
	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &down, 1), 0);
	assert_int_equal(clear(WEST_TOWER, &down, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(landed(WEST_TOWER, "west", "b", &down, "X1"), 0);
	assert_int_equal(
		book_x1(ALICE, "east", f->now + HOUR, MINUTE, 2), TAKEN);
	assert_sound();
}

TEST(the_loan_ends_during_a_flight_without_a_landing)
{
	lend();
	leave_without_landing();
	assert_int_equal(lend_aircraft(BOB, "X1", NOBODY), 0);
	assert_it_can_only_land();
}

TEST(the_loan_ends_before_its_landing_is_confirmed)
{
	ledger_restart_hold(0, MINUTE);
	lend();
	leave_without_landing();
	struct id landing = book_half("west", "b", f->now + HOUR, 2);

	assert_int_equal(lend_aircraft(BOB, "X1", NOBODY), 0);
	assert_int_equal(state_of(&landing), RESERVATION_HELD);
	assert_int_equal(confirm(ALICE, &landing, 1), 0);
	assert_true(flies(&landing));
}

TEST(another_operator_registers_an_aircraft_that_is_in_the_air)
{
	leave_without_landing();
	assert_int_equal(register_aircraft(BOB, "X1", BOB), 0);
	assert_it_can_only_land();
}

TEST(the_loan_ends_before_the_take_off_is_reported)
{
	lend();
	leave_unreported();
	assert_int_equal(lend_aircraft(BOB, "X1", NOBODY), 0);
	assert_it_can_only_land();
}

TEST(the_loan_ends_after_a_clearance_to_land_has_lapsed)
{
	lend();
	struct id down = book_half("west", "b", f->now + HOUR, 2);
	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &down, 1), 0);
	assert_int_equal(clear(WEST_TOWER, &down, MOVEMENT_ARRIVAL), 0);
	next_block(2 * MINUTE);

	assert_int_equal(lend_aircraft(BOB, "X1", NOBODY), 0);
	assert_int_equal(request_clearance(ALICE, &down, 2), 0);
}

static void lose_aircraft_in_the_air(void)
{
	leave_without_landing();
	assert_int_equal(register_aircraft(BOB, "X1", BOB), 0);
}

TEST(the_waiting_list_serves_its_landing)
{
	lose_aircraft_in_the_air();
	time_ms at = f->now + HOUR;
	assert_int_equal(reserve(CAROL, "west", "b", at, at + MINUTE), 0);
	struct id rival = granted_id();

	struct op_reserve op = reserve_op("west", "b", at, at + MINUTE);
	op.aircraft = view_text("X1");
	op.movement = MOVEMENT_ARRIVAL;
	op.wait = 1;
	assert_int_equal(reserve_as(ALICE, &op), 0);
	struct id down = granted_id();

	assert_int_equal(cancel(CAROL, &rival), 0);
	assert_true(flies(&down));
}

TEST(a_request_names_it_for_a_landing)
{
	time_ms at = f->now + 2 * HOUR;

	add_reserve(new_tx(ALICE, TX_MODE_ALL), "west", "b", at, at + MINUTE,
		"", 0, MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), 0);
	struct id id = granted_id();
	lose_aircraft_in_the_air();

	assert_int_equal(request_naming(ALICE, &id, "X1"), 0);
	assert_true(flies(&id));
}

TEST(its_landing_does_not_become_a_later_reservation)
{
	struct id down = lose_aircraft_with_landing();

	time_ms at = f->now + 48 * HOUR;
	assert_int_equal(amend(ALICE, &down, 1, "b", at, at + MINUTE), TAKEN);
	at = f->now + 2 * HOUR;
	assert_int_equal(amend(ALICE, &down, 1, "b", at, at + MINUTE), 0);
	assert_true(flies(&down));
}

TEST(its_landing_does_not_become_a_flight)
{
	struct id down = lose_aircraft_with_landing();
	time_ms at = f->now + 10 * MINUTE;
	assert_int_equal(reserve(ALICE, "east", "a", at, at + MINUTE), 0);
	struct id up = granted_id();

	assert_int_equal(join(ALICE, &up, &down), TAKEN);
	assert_true(flies(&down));
}

TEST(a_former_hirers_word_hides_no_take_off_of_the_owner)
{
	if (test_protocol() < 2)
		skip();
	lend();
	assert_int_equal(book_x1(ALICE, "west", f->now, MINUTE, 2), 0);
	struct id made_up = granted_id();
	assert_int_equal(request_clearance(ALICE, &made_up, 1), 0);
	if (test_protocol() < 3) /* only a cleared landing can go around */
		assert_int_equal(
			clear(WEST_TOWER, &made_up, MOVEMENT_ARRIVAL), 0);
	assert_int_equal(go_around(ALICE, &made_up, NULL, NULL, 0, 0), 0);
	assert_int_equal(lend_aircraft(BOB, "X1", NOBODY), 0);
	next_block(HOUR);

	assert_int_equal(book_x1(BOB, "east", f->now + HOUR, MINUTE, 1), 0);
	struct id up = granted_id();
	assert_int_equal(departed(TOWER, "east", "b", NULL, "X1"), 0);
	assert_int_equal(emergency(BOB, &up, NULL, NULL),
		test_protocol() < 3 ? REFUSAL_GROUNDED : 0);
}

/* The emergency leaves only an unseen landing, but the pad may still obey the
 * order to start. */
TEST(a_former_hirers_clearance_forbids_the_proof_of_an_abort)
{
	if (test_protocol() < 3)
		skip();
	lend();
	assert_int_equal(book_x1(ALICE, "east", f->now, MINUTE, 1), 0);
	struct id cleared = granted_id();
	assert_int_equal(request_clearance(ALICE, &cleared, 1), 0);
	assert_int_equal(clear(TOWER, &cleared, MOVEMENT_DEPARTURE), 0);
	assert_int_equal(lend_aircraft(BOB, "X1", NOBODY), 0);
	assert_int_equal(book_x1(BOB, "east", f->now + HOUR, MINUTE, 1), 0);
	struct id up = granted_id();
	assert_int_equal(emergency(ALICE, &cleared, NULL, NULL), 0);

	assert_int_equal(abort_take_off(BOB, &up, 1), 0);
	assert_int_equal(f->result.receipt.ops[0].details.size, 0);
}
