/* tests/unit/contract/holds.c -- provisional reservations, which expire unless
 * their operator confirms them. */
/* test: short version_1 version_2 version_3 */
#include "halves.h"

AROUND_EACH(ledger_open, ledger_close);

TEST(a_confidential_hold_ends_with_its_shortened_window)
{
	struct hash commitment = hash_bytes(view_text("cargo"));

	ledger_restart_hold(HOUR, 0);
	struct op_reserve op = reserve_op("east", "a", f->now, f->now + HOUR);
	op.commitment = view_of(&commitment, HASH_SIZE);
	assert_int_equal(reserve_as(ALICE, &op), 0);
	struct id id = granted_id();

	next_block(1);
	assert_int_equal(
		amend(ALICE, &id, 1, "a", f->now - 1, f->now + MINUTE), 0);
	assert_int_equal(record_at(&id).until, f->now + MINUTE);
	next_block(MINUTE);
	assert_int_equal(state_of(&id), RESERVATION_NONE);
}

TEST(a_held_landing_does_not_expire_in_flight)
{
	only_before_locks();

	ledger_restart_hold(MINUTE, 0);
	struct flight_plan flight = plan_flight(0);

	assert_int_equal(
		departed(TOWER, "east", "a", &flight.departure, "X1"), 0);
	next_block(2 * MINUTE);
	assert_int_equal(state_of(&flight.arrival), RESERVATION_CONTINGENT);
}

TEST(version_1_confirms_a_take_off_without_its_landing)
{
	f->genesis->protocol_version = 1;
	ledger_restart_hold(MINUTE, 0);
	struct tx *tx = &new_tx(ALICE, TX_MODE_ALL)->tx;
	struct op_confirm op = {reservation_id_of(&tx->wallet, &tx->id, 0), 1};

	add_reserve(&f->builder, "east", "a", f->now, f->now + HOUR, "X1", 1,
		MOVEMENT_DEPARTURE);
	ADD_OP(&f->builder, op_confirm, &op);
	add_reserve(&f->builder, "west", "b", f->now + HOUR, f->now + 2 * HOUR,
		"X1", 1, MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), 0);

	struct id landing = receipt_id(&f->result.receipt, 2);
	assert_int_equal(confirm(ALICE, &landing, 1), REFUSAL_STATE);
	next_block(MINUTE);
	assert_int_equal(f->transitions->items[1].to, RESERVATION_NO_SHOW);
}
