/* tests/unit/contract/named_late.c -- a landing that gets its aircraft after
 * the take-off.
 *
 * If that aircraft has left without a landing before, protocol version 1 takes
 * the landing for a guess, which its operator may cancel or postpone.
 */
/* test: short version_1 version_2 version_3 */
#include "halves.h"

AROUND_EACH(ledger_open, ledger_close);

static void add_request(const struct id *id, const char *aircraft)
{
	struct op_request_clearance op = request_op(id);

	op.aircraft = view_text(aircraft);
	add_request_op(&f->builder, &op, 1);
}

/* X1 leaves without a landing. Then book a flight without an aircraft. Unless
 * `named` is NULL, only the take-off gets that aircraft. */
static struct flight_plan book_unnamed(const char *named)
{
	struct id left = book_half("east", "c", f->now, MOVEMENT_DEPARTURE);
	assert_int_equal(departed(TOWER, "east", "c", &left, "X1"), 0);

	struct tx *tx = &new_tx(ALICE, TX_MODE_ALL)->tx;
	struct flight_plan flight = {
		.departure = reservation_id_of(&tx->wallet, &tx->id, 0)};
	add_reserve(&f->builder, "east", "a", f->now + MINUTE,
		f->now + 6 * MINUTE, "", 1, MOVEMENT_DEPARTURE);
	if (named != NULL)
		add_request(&flight.departure, named);
	add_reserve(&f->builder, "west", "b", f->now + 10 * MINUTE,
		f->now + 15 * MINUTE, "", 1, MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), 0);
	flight.arrival = receipt_id(&f->result.receipt, tx->ops_count - 1);
	return flight;
}

static void name_landing(const struct flight_plan *flight)
{
	new_tx(ALICE, TX_MODE_ALL);
	add_request(&flight->arrival, "X1");
	assert_int_equal(submit_op(), 0);
}

TEST(the_landing_of_a_flight_is_no_guess)
{
	only_before_locks();

	struct violation found = {0};
	struct flight_plan flight = book_unnamed(NULL);

	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, ""), 0);
	/* Bob's slot keeps the request from moving the landing forward. */
	assert_int_equal(reserve(BOB, "west", "b", f->now, f->now + MINUTE), 0);
	name_landing(&flight);
	book_half("east", "c", f->now, MOVEMENT_ARRIVAL);

	assert_int_equal(violation_in_state(f->memory.state, &found),
		test_protocol() == 1);
	assert_int_equal(flies(&flight.arrival), test_protocol() > 1);
}

/* Return a flight of version 1 whose take-off is cleared for five minutes, and
 * whose landing has no aircraft. */
static struct flight_plan clear_mixed_flight(void)
{
	f->genesis->protocol_version = 1;
	ledger_restart(&state_limits_small);
	struct flight_plan flight = book_unnamed("X2");

	next_block(MINUTE);
	struct op_clear op = good_clear(&flight.departure, MOVEMENT_DEPARTURE);
	op.until = (uint64_t)(f->now + 5 * MINUTE);
	assert_int_equal(clear_with(TOWER, &op), 0);
	return flight;
}

TEST(no_cancel_ends_a_cleared_take_off)
{
	struct flight_plan flight = clear_mixed_flight();

	name_landing(&flight);
	assert_int_equal(cancel(ALICE, &flight.arrival), REFUSAL_AIRBORNE);
	assert_int_equal(state_of(&flight.departure), RESERVATION_CLEARED);
}

TEST(no_deadline_of_its_landing_ends_a_cleared_take_off)
{
	struct flight_plan flight = clear_mixed_flight();
	struct id guess =
		book_half("east", "c", f->now + HOUR, MOVEMENT_ARRIVAL);

	/* The end of one guess takes the protection from the other one. */
	name_landing(&flight);
	assert_int_equal(terminate(AUTHORITY, &guess), 0);
	assert_int_equal(amend(ALICE, &flight.arrival, 1, "b", f->now + MINUTE,
				 f->now + 2 * MINUTE),
		0);

	next_block(2 * MINUTE);
	assert_int_equal(state_of(&flight.departure), RESERVATION_CLEARED);
	next_block(DAY);
	assert_int_equal(state_live_count(f->memory.state), 0);
}

TEST(only_version_1_cancels_a_landing_that_was_named_in_the_air)
{
	only_before_locks();

	struct id left = book_half("east", "c", f->now, MOVEMENT_DEPARTURE);
	struct id up = book_slot(ALICE, "east", "a", f->now, MINUTE, "");
	struct id down =
		book_slot(ALICE, "west", "b", f->now + HOUR, MINUTE, "");

	assert_int_equal(join(ALICE, &up, &down), 0);
	assert_int_equal(departed(TOWER, "east", "c", &left, "X1"), 0);
	assert_int_equal(departed(TOWER, "east", "a", &up, ""), 0);
	assert_int_equal(request_naming(ALICE, &down, "X1"), 0);
	assert_int_equal(cancel(ALICE, &down),
		test_protocol() == 1 ? 0 : REFUSAL_AIRBORNE);
}
