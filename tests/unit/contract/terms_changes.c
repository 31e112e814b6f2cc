/* tests/unit/contract/terms_changes.c -- the agreed prices of a reservation
 * that is shortened, moved or kept waiting. */
/* test: short version_1 version_2 version_3 */
#include "halves.h"

AROUND_EACH(ledger_open, ledger_close);

TEST(a_stay_is_shortened_and_ends_with_a_landing_elsewhere)
{
	assert_int_equal(set_price(TOWER, "east", "fee", "10 * length"), 0);
	time_ms start = f->now;
	struct id id = book_half("east", "a", start, MOVEMENT_ARRIVAL);

	get_clearance(TOWER, &id, MOVEMENT_ARRIVAL);
	assert_int_equal(landed(TOWER, "east", "a", &id, "X1"), 0);
	next_block(1);
	assert_int_equal(amend(ALICE, &id, 3, "a", start, start + 5 * MINUTE),
		REFUSAL_STATE);
	assert_int_equal(amend(ALICE, &id, 3, "a", start, start + MINUTE), 0);
	assert_int_equal(landed(WEST_TOWER, "west", "b", NULL, "X1"), 0);
	/* Version 2 bills only measured time, so it notes no end. */
	assert_int_equal(
		record_at(&id).terms[0].gone, test_protocol() < 2 ? f->now : 0);
}

TEST(a_price_without_a_value_refuses_a_move)
{
	struct id id = book_half("east", "a", f->now, MOVEMENT_ANY);

	assert_int_equal(
		set_price(TOWER, "east", "fee", "100 / (length - 60)"), 0);
	assert_int_equal(amend(ALICE, &id, 1, "c", f->now, f->now + HOUR),
		REFUSAL_PORT_RULE);
}

TEST(a_report_that_unblocks_a_pad_answers_no_request)
{
	assert_int_equal(set_price(TOWER, "east", "fee", "100"), 0);
	struct id id = book_half("east", "a", f->now, MOVEMENT_DEPARTURE);

	assert_int_equal(landed(TOWER, "east", "a", NULL, "X2"), 0);
	assert_int_equal(request_clearance(ALICE, &id, 1), 0);
	assert_int_equal(vacated(TOWER, "east", "a"), 0);
	assert_int_equal(record_at(&id).terms[0].asked, f->now);
	assert_int_equal(vacated(TOWER, "east", "a"), 0);
	assert_int_equal(record_at(&id).terms[0].asked, 0);
}

TEST(the_bid_of_a_go_around_pays_for_no_later_operation)
{
	assert_int_equal(set_price(TOWER, "east", "fee", "100"), 0);
	assert_int_equal(set_price(WEST_TOWER, "west", "fee", "900"), 0);
	struct id id = book_half("east", "a", f->now, MOVEMENT_ARRIVAL);
	struct op_declare_emergency away = {.reservation = id,
		.port = view_text("west"),
		.pad = view_text("b")};

	get_clearance(TOWER, &id, MOVEMENT_ARRIVAL);
	struct op_go_around around = go_around_op(&id, NULL, NULL, 0, 0);
	add_go_around_op(new_tx(ALICE, TX_MODE_ALL), &around);
	add_emergency_op(&f->builder, &away);
	assert_int_equal(submit_op(), 0);
	assert_true(record_at(&id).terms[0].limit < 900);

	/* Back at the booked port, the booked rate applies on any pad. */
	assert_int_equal(set_price(TOWER, "east", "fee", "500"), 0);
	next_block(2 * MINUTE); /* the rate of moves is limited */
	assert_int_equal(
		go_around(ALICE, &id, "east", "c", f->now, f->now + MINUTE), 0);
	get_clearance(TOWER, &id, MOVEMENT_ARRIVAL);
	assert_int_equal(landed(TOWER, "east", "c", &id, "X1"), 0);
	assert_int_equal(vacated(TOWER, "east", "c"), 0);
	assert_int_equal(
		f->transitions->dues[f->transitions->due_count - 1].amount,
		100);
}

/* From version 3 on, a landing remains after `end_flight`, with no window. */
TEST(an_ended_landing_keeps_no_extension_that_is_already_billed)
{
	if (test_protocol() < 3)
		skip();
	assert_int_equal(
		set_price(WEST_TOWER, "west", "fee", "10 * length"), 0);
	struct flight_plan flight = plan_flight(0);
	struct id id = flight.arrival;

	assert_int_equal(
		extend(ALICE, &id, (time_ms)record_at(&id).end + HOUR), 0);
	assert_true(record_at(&id).terms[0].added > 0);

	leave_cleared(TOWER, "east", "a", &flight.departure);
	assert_int_equal(end_flight(ALICE, &id), 0);
	assert_int_equal(record_at(&id).terms[0].extended, 0);
	assert_int_equal(record_at(&id).terms[0].added, 0);
}
