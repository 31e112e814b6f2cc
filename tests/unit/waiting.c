/* tests/unit/waiting.c -- the waiting list obeys the rules of the moment, comes
 * before newcomers, and waits for a transaction's `join`. */
#include "halves.h"
#include "policy_ops.h"

AROUND_EACH(ledger_open, ledger_close);

static void add_join(struct tx_builder *tx, const struct id halves[2])
{
	struct op_join op = {halves[0], halves[1]};

	ADD_OP(tx, op_join, &op);
}

static void book_halves(struct id halves[2])
{
	halves[0] = book_half("east", "a", f->now + 5 * HOUR, 1);
	halves[1] = book_half("west", "b", f->now + 6 * HOUR, 2);
}

TEST(a_window_that_is_taken_again_is_not_given_away)
{
	time_ms at = f->now + HOUR;
	struct id halves[2], own = book_half("west", "b", at, 0);

	book_halves(halves);
	assert_int_equal(reserve_wait(BOB, "west", "b", at, at + MINUTE), 0);
	struct id waits = granted_id();

	struct tx_builder *tx = new_tx(ALICE, TX_MODE_ALL);
	add_cancel(tx, &own);
	add_reserve(tx, "west", "b", at, at + MINUTE, "", 0, 0);
	add_join(tx, halves);
	assert_int_equal(submit_op(), 0);
	assert_int_equal(state_of(&waits), RESERVATION_WAITLISTED);
}

TEST(no_group_is_forgotten_before_a_join)
{
	struct state_limits limits = state_limits_small;
	struct id halves[2], flights[40];
	char ports[20][4], pad[2] = "";

	for (int i = 0; i < 20; i++) {
		snprintf(ports[i], sizeof(ports[i]), "p%c", 'a' + i);
		add_port(f->genesis, ports[i], "abcd", 0, 0, 0);
	}
	limits.ports_max = 32;
	ledger_restart(&limits);
	book_halves(halves);

	time_ms at = f->now + HOUR;
	for (int i = 0; i < 80; i++) {
		if (i % 2 == 0)
			new_tx(ALICE, TX_MODE_ALL);
		pad[0] = (char)('a' + i % 4);
		add_reserve(&f->builder, ports[i / 4], pad, at + i % 2 * MINUTE,
			at + HOUR, "", 1, (uint64_t)(1 + i % 2));
		if (i % 2 == 1) {
			assert_int_equal(submit_op(), 0);
			flights[i / 2] = granted_id();
		}
	}
	assert_int_equal(reserve_wait(BOB, "pt", "d", at, at + HOUR), 0);
	struct id waits = granted_id();

	struct tx_builder *tx = new_tx(ALICE, TX_MODE_ALL);
	for (size_t i = 0; i < 40; i++)
		add_cancel(tx, &flights[i]);
	add_join(tx, halves);
	assert_int_equal(submit_op(), 0);
	assert_int_equal(state_of(&waits), RESERVATION_CONFIRMED);
}

/* ---- the rules of the moment ---- */

/* Let Alice have a window of five minutes, and Bob wait for it. */
static struct id wait_behind(struct id *holder, time_ms minute)
{
	time_ms start = WEDNESDAY + minute * MINUTE;

	assert_int_equal(book(ALICE, minute, 5), 0);
	*holder = granted_id();
	assert_int_equal(
		reserve_wait(BOB, "east", "a", start, start + 5 * MINUTE), 0);
	return granted_id();
}

TEST(a_later_curfew_holds_until_it_is_lifted)
{
	struct id holder, waits = wait_behind(&holder, 23 * 60);

	assert_int_equal(set_rule(AUTHORITY, "east", "curfew", CURFEW), 0);
	assert_int_equal(cancel(ALICE, &holder), 0);
	assert_int_equal(state_of(&waits), RESERVATION_WAITLISTED);

	assert_int_equal(set_rule(AUTHORITY, "east", "curfew", ""), 0);
	assert_int_equal(state_of(&waits), RESERVATION_CONFIRMED);
}

TEST(a_movement_that_ends_on_another_pad_makes_room)
{
	struct id holder, waits = wait_behind(&holder, 600);

	assert_int_equal(reserve(ALICE, "east", "c", WEDNESDAY + HOUR,
				 WEDNESDAY + 2 * HOUR),
		0);
	struct id other = granted_id();
	assert_int_equal(set_rule(TOWER, "east", "day", "per_day > 1"), 0);
	assert_int_equal(cancel(ALICE, &holder), 0);
	assert_int_equal(state_of(&waits), RESERVATION_WAITLISTED);

	assert_int_equal(cancel(ALICE, &other), 0);
	assert_int_equal(state_of(&waits), RESERVATION_CONFIRMED);
}

TEST(a_suspended_operator_waits_and_then_comes_before_a_newcomer)
{
	struct id holder, waits = wait_behind(&holder, 600);

	assert_int_equal(set_party(AUTHORITY, &keys_of(BOB)->key, 100, 0), 0);
	assert_int_equal(cancel(ALICE, &holder), 0);
	assert_int_equal(state_of(&waits), RESERVATION_WAITLISTED);

	assert_int_equal(set_party(AUTHORITY, &keys_of(BOB)->key, 100, 1), 0);
	assert_int_equal(book(ALICE, 600, 5), REFUSAL_SLOT_TAKEN);
	assert_int_equal(state_of(&waits), RESERVATION_CONFIRMED);
}
