/* tests/unit/contract/policy_state.c -- a port's prices, the work that its
 * rules may cost, who may change them, and their place in the state. */
/* test: short version_1 version_2 version_3 */
#include "unit/fixtures/policy_ops.h"

#include "contract/policy/record.h"
#include "contract/policy/slots.h"

AROUND_EACH(ledger_open, ledger_close);

/* ---- prices ---- */

TEST(prices_add_up)
{
	struct op_set_price later = price_op("east", "sale", "-450");
	later.from = WEDNESDAY + DAY;

	assert_int_equal(
		set_price(TOWER, "east", "base", "300 + 20 * length"), 0);
	assert_int_equal(
		set_price(TOWER, "east", "evening", "500 * (minute >= 18:00)"),
		0);
	assert_int_equal(set_price_as(TOWER, &later), 0);

	assert_int_equal(book(ALICE, 1079, 5), 0);
	assert_int_equal(price(), 400);

	struct id id = granted_id();
	assert_int_equal(extend(ALICE, &id, WEDNESDAY + 1089 * MINUTE + 1), 0);
	assert_int_equal(price(), 120); /* the difference */
	assert_int_equal(amend(ALICE, &id, 2, "a", WEDNESDAY + 18 * HOUR,
				 WEDNESDAY + 19 * HOUR),
		0);
	assert_int_equal(price(), 2000);

	assert_int_equal(book(ALICE, 1440, 5), 0);
	assert_int_equal(price(), 0);
	assert_int_equal(
		reserve(ALICE, "west", "b", WEDNESDAY, WEDNESDAY + 1000), 0);
	assert_int_equal(grant_detail().state, RESERVATION_CONFIRMED);

	assert_int_equal(set_price(TOWER, "east", "base",
				 "100000000000 + 1 / (length - 5)"),
		0);
	for (time_ms length = 5; length <= 6; length++) {
		assert_int_equal(book(ALICE, 0, length), REFUSED);
		assert_true(refusal().is_price);
		expect_text(refusal().unknown, "result");
	}
	assert_int_equal(book(ALICE, 0, 7), 0);
}

TEST(a_port_cannot_cancel_a_price_of_the_authority)
{
	assert_int_equal(set_price(AUTHORITY, "east", "tax", "5000"), 0);
	assert_int_equal(set_price(TOWER, "east", "sale", "-5000"), 0);
	assert_int_equal(book(ALICE, 0, 5), 0);
	assert_int_equal(price(), 5000);
}

/* ---- limits of work ---- */

TEST(a_transaction_has_a_limit_of_work)
{
	struct op_open_pad_v2 old = {view_text("east"), view_text("a")};
	struct op_close_pad close = {old.port, old.pad, WEDNESDAY + 20 * DAY};
	struct detail_port_rule first, last;
	char when[512] = "gap < 1 and (minute == 1";

	assert_int_equal(set_party(AUTHORITY, &keys_of(BOB)->key, 1000, 1), 0);
	assert_int_equal(book(BOB, 0, 1), 0);
	struct id id = granted_id();
	for (int i = 0; i < 8; i++)
		assert_int_equal(reserve_wait(BOB, "east", "a", WEDNESDAY,
					 WEDNESDAY + DAY),
			0);

	for (int i = 3; i < 30; i += 2)
		snprintf(when + strlen(when), 32, " or minute == %d%s", i,
			i == 29 ? ")" : "");
	for (char name[2] = "1"; name[0] < '8'; name[0]++)
		assert_int_equal(set_rule(TOWER, "east", name, when), 0);
	assert_int_equal(set_rule(TOWER, "east", "9", "gap > 5"), 0);
	assert_int_equal(cancel(BOB, &id), 0);

	new_tx(TOWER, TX_MODE_EACH);
	for (uint64_t i = 0; i < 64; i++) {
		struct op_open_pad open = {old.port, old.pad, i / 2 + 1};

		if (ledger_is_v2())
			ADD_OP(&f->builder, op_open_pad_v2, &old);
		else if (i % 2 == 0)
			ADD_OP(&f->builder, op_close_pad, &close);
		else
			ADD_OP(&f->builder, op_open_pad, &open);
	}
	assert_int_equal(submit_op(), 0);
	assert_in_range(
		f->memory.state->rules_work, TX_WORK_MAX, 2 * TX_WORK_MAX);

	/* The next transaction has its own limit. Its searches share it. */
	struct op_reserve op =
		reserve_op("west", "b", WEDNESDAY, WEDNESDAY + 1000);
	assert_int_equal(
		set_rule(WEST_TOWER, "west", "grid", "start % 720 != 715"), 0);

	new_tx(ALICE, TX_MODE_EACH);
	for (int i = 0; i < 64; i++)
		ADD_OP(&f->builder, op_reserve, &op);
	assert_int_equal(submit_op(), REFUSED);

	first = refusal();
	assert_int_equal(detail_port_rule_decode(
				 &last, f->result.receipt.ops[63].details),
		ERR_OK);
	assert_int_equal(first.free_count, 3);
	assert_int_equal(last.free_count, 0);
}

/* No slots are offered for a window of more than a day. */
TEST(a_long_emergency_gets_no_slots)
{
	struct booking_request stay = {.window = {.end = DAY + 1},
		.party = TABLE_NONE,
		.self = TABLE_NONE};
	struct slot slots[FREE_SLOTS_MAX];
	assert_int_equal(slots_find(f->memory.state, &stay, true, slots), 0);
	stay.window.end--;
	assert_int_equal(slots_find(f->memory.state, &stay, true, slots), 3);
}

/* ---- the authority, the state root and dry runs ---- */

TEST(the_authority_needs_its_keys)
{
	struct proposals waiting;

	ledger_restart_two_keys();
	assert_int_equal(set_rule(TOWER, "east", "own", "day == 1"), 0);
	assert_int_equal(
		set_price(AUTHORITY, "east", "tax", "5"), REFUSAL_APPROVALS);
	assert_int_equal(set_rule(AUTHORITY, "east", "curfew", CURFEW),
		REFUSAL_APPROVALS);
	struct hash hash = approval_hash(&f->builder.tx);
	assert_int_equal(book(ALICE, 0, 5), 0);

	state_proposals(f->memory.state, f->now + DAY - 1, &waiting);
	assert_int_equal(waiting.waiting_count, 2);
	assert_true(hash_equal(&waiting.waiting[1].hash, &hash));
	expect_text(waiting.waiting[1].approvers[0].name, "authority");
	state_proposals(f->memory.state, f->now + DAY, &waiting);
	assert_int_equal(waiting.waiting_count, 0);

	assert_int_equal(set_rule(AUTHORITY_2, "east", "curfew", CURFEW), 0);
	reload();
	assert_int_equal(book(ALICE, 5, 5), REFUSED);
	assert_int_equal(set_rule(TOWER, "east", "curfew", "day == 1"),
		REFUSAL_AUTHORITY_RULE);
	assert_int_equal(
		set_local_time(AUTHORITY, "east", 9, 0, 0), REFUSAL_APPROVALS);
}

TEST(the_root_has_every_part_and_a_rollback_restores_it)
{
	struct state *state = f->memory.state;
	struct hash roots[9];
	arena_mark marks[9];

	assert_int_equal(register_aircraft(ALICE, "X1", ALICE), 0);
	for (int i = 0; i < 8; i++) {
		roots[i] = state_root(state);
		marks[i] = arena_now(state_arena(state));
		struct hash before = policies_root(state);
		assert_int_equal(
			i == 0   ? describe_aircraft(ALICE, "X1", 1, 1)
			: i == 1 ? set_rule(TOWER, "east", "b", CURFEW)
			: i == 2 ? set_rule(TOWER, "east", "a", "day == 1")
			: i == 3 ? set_rule(TOWER, "east", "b", "day == 2")
			: i == 4 ? set_rule(TOWER, "east", "a", "")
			: i == 5 ? set_price(TOWER, "east", "a", "1")
			: i == 6 ? set_local_time(TOWER, "east", 9, 0, 0)
				 : report_wind(TOWER, "east", 1, f->now),
			0);
		struct hash after = policies_root(state);
		assert_int_equal(hash_equal(&before, &after), i == 0);
	}

	for (int i = 7; i >= 0; i--) {
		arena_rollback(state_arena(state), marks[i]);
		struct hash root = state_root(state);
		assert_true(hash_equal(&root, &roots[i]));
	}
}

TEST(a_dry_run_changes_nothing)
{
	static struct rule_trial answer;
	struct rule_trial_query query = {
		view_text("east"), .when = view_text("minute < 01:10")};

	for (time_ms i = 0; i < 90; i++)
		assert_int_equal(book(ALICE, i, 1), 0);

	assert_int_equal(
		state_try_rule(f->memory.state, &query, &answer), ERR_OK);
	assert_int_equal(answer.reservations_count, 64);

	query.next = answer.next;
	assert_int_equal(
		state_try_rule(f->memory.state, &query, &answer), ERR_OK);
	assert_true(answer.reservations_count == 6 && answer.checked == 26 &&
		    answer.next == 0);

	query.when = view_text("wind > 5 or lead < 43200");
	assert_int_equal(
		state_try_rule(f->memory.state, &query, &answer), ERR_OK);
	assert_int_equal(answer.reservations_count, 0);

	query.when = view_text("wind >");
	assert_int_equal(
		state_try_rule(f->memory.state, &query, &answer), ERR_ENCODING);
}
