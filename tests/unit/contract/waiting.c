/* tests/unit/contract/waiting.c -- the waiting list obeys the rules of the
 * moment, comes before newcomers, and waits for a transaction's end. */
/* test: short version_1 version_2 version_3 */
#include "contract/state/layout.h"
#include "contract/work.h"
#include "halves.h"
#include "unit/fixtures/policy_ops.h"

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

/* Alice delays a take-off, and her landing before it takes over the first of
 * its five minutes. Bob waits for this minute, and Carol for the last one. */
static void delay_beside_waiters(uint64_t mode, bool is_kept)
{
	time_ms landed = f->now + HOUR, at = landed + 5 * MINUTE;
	struct id landing = book_half("west", "b", landed, 0);
	struct id take_off = book_half("west", "b", at, 0);

	assert_int_equal(reserve_wait(BOB, "west", "b", at, at + MINUTE), 0);
	struct id bobs = granted_id();
	assert_int_equal(reserve_wait(CAROL, "west", "b", at + 4 * MINUTE,
				 at + 5 * MINUTE),
		0);
	struct id carols = granted_id();

	struct tx_builder *tx = new_tx(ALICE, mode);
	add_amend(tx, &take_off, 1, "b", at + HOUR, at + HOUR + MINUTE);
	add_amend(tx, &landing, 1, "b", landed, at + MINUTE);
	bool has_moved = submit_op() == REFUSAL_GRANTED;

	assert_int_equal(has_moved, is_kept || mode != TX_MODE_ALL);
	assert_int_equal(record_at(&landing).end, is_kept ? at + MINUTE : at);
	assert_int_equal(
		state_of(&bobs) == RESERVATION_CONFIRMED, mode != TX_MODE_ALL);
	assert_int_equal(state_of(&carols) == RESERVATION_CONFIRMED, has_moved);
}

TEST(a_whole_transaction_passes_time_between_its_reservations)
{
	delay_beside_waiters(TX_MODE_ALL, test_protocol() >= 2);
}

TEST(separate_operations_do_not)
{
	delay_beside_waiters(TX_MODE_EACH, false);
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

TEST(a_suspended_operator_waits_until_it_is_readmitted)
{
	struct id holder, waits = wait_behind(&holder, 600);

	assert_int_equal(set_party(AUTHORITY, &keys_of(BOB)->key, 100, 0), 0);
	assert_int_equal(cancel(ALICE, &holder), 0);
	assert_int_equal(state_of(&waits), RESERVATION_WAITLISTED);

	assert_int_equal(set_party(AUTHORITY, &keys_of(BOB)->key, 100, 1), 0);
	assert_int_equal(state_of(&waits), RESERVATION_CONFIRMED);
}

TEST(a_tier_that_was_taken_back_wins_no_window)
{
	time_ms at = f->now + HOUR;
	struct op_reserve op = reserve_op("east", "a", at, at + MINUTE);

	op.tier = op.wait = 1;
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(ALICE)->key, 1), 0);
	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 1), 0);
	assert_int_equal(reserve_as(ALICE, &op), 0);
	struct id holder = granted_id();
	assert_int_equal(reserve_as(BOB, &op), 0);
	struct id waits = granted_id();

	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 0), 0);
	assert_int_equal(cancel(ALICE, &holder), 0);
	assert_int_equal(state_of(&waits), RESERVATION_WAITLISTED);

	assert_int_equal(grant_tier(AUTHORITY, &keys_of(BOB)->key, 1), 0);
	assert_int_equal(state_of(&waits), RESERVATION_CONFIRMED);
}

TEST(an_operator_that_cancels_its_second_choice_gets_its_first)
{
	time_ms at = f->now + HOUR;
	struct op_reserve op = reserve_op("east", "a", at, at + MINUTE);

	assert_int_equal(reserve_as(BOB, &op), 0);
	struct id holder = granted_id();
	op.aircraft = view_text("X1");
	op.wait = 1;
	assert_int_equal(reserve_as(ALICE, &op), 0);
	struct id waits = granted_id(), second = book_half("west", "b", at, 0);

	assert_int_equal(cancel(BOB, &holder), 0);
	assert_int_equal(state_of(&waits), RESERVATION_WAITLISTED);
	assert_int_equal(cancel(ALICE, &second), 0);
	assert_int_equal(state_of(&waits), RESERVATION_CONFIRMED);
}

/* ---- newcomers ---- */

/* Let Bob wait for a free window at `at`, which a rule has refused to him until
 * a moment ago. No operation marks that moment. */
static struct id wait_unnoticed(time_ms at)
{
	assert_int_equal(reserve(ALICE, "east", "a", at, at + MINUTE), 0);
	struct id holder = granted_id();
	assert_int_equal(reserve_wait(BOB, "east", "a", at, at + MINUTE), 0);
	struct id waits = granted_id();

	assert_int_equal(set_rule(TOWER, "east", "early", "lead > 90"), 0);
	assert_int_equal(cancel(ALICE, &holder), 0);
	return waits;
}

TEST(a_newcomer_comes_second)
{
	time_ms at = f->now + 2 * HOUR;
	struct id waits = wait_unnoticed(at);

	next_block(HOUR);
	assert_int_equal(state_of(&waits), RESERVATION_WAITLISTED);
	assert_int_equal(reserve(ALICE, "east", "a", at, at + MINUTE),
		REFUSAL_SLOT_TAKEN);
	assert_int_equal(state_of(&waits), RESERVATION_CONFIRMED);
}

TEST(a_newcomer_does_not_pass_by_way_of_another_pad)
{
	time_ms at = f->now + 2 * HOUR;
	struct id waits = wait_unnoticed(at);

	next_block(HOUR);
	struct tx_builder *tx = new_tx(ALICE, TX_MODE_EACH);
	struct id own = reservation_id_of(&tx->tx.wallet, &tx->tx.id, 0);
	add_reserve(tx, "east", "c", at, at + MINUTE, "", 0, 0);
	add_amend(tx, &own, 1, "a", at, at + MINUTE);
	assert_int_equal(submit(), 0);
	assert_int_equal(f->result.receipt.ops[1].code, REFUSAL_SLOT_TAKEN);
	assert_int_equal(state_of(&waits), RESERVATION_CONFIRMED);
}

TEST(a_newcomer_on_another_pad_does_not_take_the_last_movement)
{
	time_ms at = f->now + 2 * HOUR;
	struct id waits = wait_unnoticed(at);

	assert_int_equal(set_rule(TOWER, "east", "day", "per_day > 1"), 0);
	next_block(HOUR);
	assert_int_equal(reserve(ALICE, "east", "c", at, at + MINUTE),
		REFUSAL_PORT_RULE);
	assert_int_equal(state_of(&waits), RESERVATION_CONFIRMED);
}

/* Return the work of a transaction with `count` operations, which are refused
 * early. */
static size_t work_of_asking(int count)
{
	struct tx_builder *tx = new_tx(ALICE, TX_MODE_ALL);

	for (int i = 0; i < count; i++)
		add_reserve(tx, "east", "a", 1, 2, "", 0, 0);
	assert_int_equal(submit(), 0);
	return f->memory.state->work - (size_t)count * WORK_OP;
}

TEST(a_newcomer_pays_for_a_waiting_list_only_once)
{
	wait_unnoticed(f->now + 2 * HOUR);

	size_t once = work_of_asking(1);
	assert_int_equal(work_of_asking(20), once);
}

TEST(one_operator_cannot_keep_others_off_the_list)
{
	time_ms at = WEDNESDAY + HOUR;
	struct id greedy[8];

	assert_int_equal(reserve(CAROL, "east", "a", at, at + HOUR), 0);
	for (size_t i = 0; i < 8; i++) {
		assert_int_equal(
			reserve_wait(ALICE, "east", "a", at, at + HOUR), 0);
		greedy[i] = granted_id();
	}

	for (size_t i = 0; i < 4; i++)
		assert_int_equal(
			reserve_wait(BOB, "east", "a", at, at + HOUR), 0);
	assert_int_equal(reserve_wait(BOB, "east", "a", at, at + HOUR),
		REFUSAL_WAITLIST_FULL);
	assert_int_equal(reserve_wait(ALICE, "east", "a", at, at + HOUR),
		REFUSAL_WAITLIST_FULL);
	for (size_t i = 0; i < 8; i++)
		assert_int_equal(state_of(&greedy[i]),
			i < 4 ? RESERVATION_WAITLISTED : RESERVATION_NONE);
}

/* The rule `other` refuses every later hour, so a search runs to its limit. */
TEST(a_refused_request_to_wait_gets_the_next_free_slot)
{
	time_ms late = WEDNESDAY + 23 * HOUR;

	assert_int_equal(book(ALICE, 23 * 60, 5), 0);
	assert_int_equal(book(ALICE, 1440 + 6 * 60 + 55, 5), 0);
	assert_int_equal(book(ALICE, 1440 + 6 * 60, 20), 0);
	assert_int_equal(set_rule(TOWER, "east", "curfew", CURFEW), 0);
	assert_int_equal(set_rule(TOWER, "east", "other",
				 "per_hour == 1 and 1 + 1 + 1 + 1 + 1 + 1 + 1 "
				 "+ 1 + 1 + 1 > tier"),
		0);

	assert_int_equal(
		reserve_wait(BOB, "east", "a", late, late + 20 * MINUTE),
		REFUSED);
	assert_int_equal(first_free(), 1440 + 6 * 60 + 20);
}

/* ---- changes that serve or end the waiting ---- */

/* Return a reservation for Wednesday that waits behind `*first`. */
static struct id wait_for_wednesday(struct id *first)
{
	*first = book_slot(BOB, "east", "a", WEDNESDAY, MINUTE, "");
	assert_int_equal(
		reserve_wait(ALICE, "east", "a", WEDNESDAY, WEDNESDAY + HOUR),
		0);
	return granted_id();
}

/* Return a reservation that waits only because of this rule. */
static struct id wait_for_rule(const char *when)
{
	struct id first, id = wait_for_wednesday(&first);

	assert_int_equal(set_rule(TOWER, "east", "rule", when), 0);
	assert_int_equal(cancel(BOB, &first), 0);
	assert_int_equal(state_of(&id), RESERVATION_WAITLISTED);
	return id;
}

TEST(an_opened_pad_serves_its_list)
{
	struct id first, id = wait_for_wednesday(&first);

	assert_int_equal(close_pad(TOWER, "east", "a", 0, 0, "ice"), 0);
	assert_int_equal(open_pad(TOWER, "east", "a"), 0);
	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
}

TEST(a_new_local_time_serves_the_lists)
{
	assert_int_equal(set_local_time(TOWER, "east", 0, 0, 0), 0);
	struct id id = wait_for_rule("minute < 06:00");

	assert_int_equal(set_local_time(TOWER, "east", 9, 0, 0), 0);
	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
}

TEST(a_moved_holiday_serves_the_lists)
{
	assert_int_equal(set_local_time(TOWER, "east", 0, 0, 0), 0);
	assert_int_equal(set_holiday(TOWER, "east", 20231115, 0), 0);
	struct id id = wait_for_rule("holiday");

	assert_int_equal(set_holiday(TOWER, "east", 20231116, 20231115), 0);
	assert_int_equal(state_of(&id), RESERVATION_CONFIRMED);
}

TEST(the_authority_ends_the_waiting_of_a_suspended_operator)
{
	struct id first, id = wait_for_wednesday(&first);

	assert_int_equal(set_party(AUTHORITY, &keys_of(ALICE)->key, 100, 0), 0);
	assert_int_equal(terminate(AUTHORITY, &id), 0);
	assert_int_equal(f->transitions->items[f->transitions->count - 1].to,
		RESERVATION_CANCELLED);
}
