/* tests/unit/contract/ledger_changes.c -- changes in the life of a ledger: the
 * keys of its parties, and its ports. */
/* test: short version_1 version_2 version_3 */
#include "contract/state/layout.h"
#include "unit/fixtures/ledger_ops.h"
#include "support/keys.h"

AROUND_EACH(ledger_open, ledger_close);

/* Check that a snapshot of the ledger's state can be loaded. */
static void assert_sound(void)
{
	struct state_memory copy;

	ledger_copy(&copy);
	assert_int_equal(
		state_deadline(copy.state), state_deadline(f->memory.state));
	state_memory_close(&copy);
}

/* A new key takes over all reservations of the old one, also waiting ones. */
TEST(an_operator_has_a_new_key)
{
	const struct key *fresh = &keys_of(UNKNOWN_KEY)->key;
	struct record_reservation record;
	time_ms at = f->now + HOUR;

	assert_int_equal(reserve(ALICE, "east", "a", at, at + HOUR), 0);
	struct id id = granted_id();
	assert_int_equal(reserve_wait(BOB, "east", "a", at, at + HOUR), 0);
	assert_sound();
	assert_int_equal(
		replace_key(&keys_of(BOB)->key, &node_keys(20)->key), 0);
	assert_sound();
	assert_int_equal(
		replace_key(&node_keys(20)->key, &node_keys(21)->key), 0);
	assert_int_equal(replace_key(&keys_of(ALICE)->key, fresh), 0);
	assert_sound();
	assert_true(state_reservation(f->memory.state, &id, &record));
	assert_true(key_equal(&record.operator_key, fresh));
	add_cancel(new_tx(ALICE, TX_MODE_ALL), &id);
	assert_int_equal(submit(), REFUSAL_ROLE);
	assert_int_equal(cancel(UNKNOWN_KEY, &id), 0);
	assert_sound();
}

TEST(a_port_has_a_new_controller)
{
	assert_int_equal(
		replace_key(&keys_of(TOWER)->key, &keys_of(UNKNOWN_KEY)->key),
		0);
	assert_sound();
	assert_int_equal(close_pad(UNKNOWN_KEY, "east", "a", 0, 0, "ice"), 0);
	add_cancel(new_tx(TOWER, TX_MODE_ALL), &(struct id){{0}});
	assert_int_equal(submit(), REFUSAL_ROLE);
}

/* ---- changes of a port ---- */

TEST(a_port_gets_more)
{
	time_ms at = f->now + HOUR;

	assert_int_equal(reserve(ALICE, "east", "a", at, at + HOUR), 0);
	assert_int_equal(reserve_wait(BOB, "east", "b", at, at + HOUR), 0);
	struct id waits = granted_id();
	assert_int_equal(reserve(CAROL, "east", "d", at, at + HOUR),
		REFUSAL_UNKNOWN_PAD);
	assert_int_equal(set_group("east", "d", "far"), 0);
	assert_sound();
	assert_int_equal(reserve(CAROL, "east", "d", at, at + HOUR), 0);
	assert_int_equal(state_of(&waits), RESERVATION_WAITLISTED);
	/* Pad b gets its own group, so the waiting reservation is confirmed. */
	assert_int_equal(set_group("east", "b", "own"), 0);
	assert_sound();
	assert_int_equal(state_of(&waits), RESERVATION_CONFIRMED);
	assert_true(view_equal(pad_at("east", 1).group, view_text("own")));
	assert_true(view_equal(pad_at("east", 0).group, view_text("a")));
	assert_int_equal(set_group("east", "b", "a"), REFUSAL_SLOT_TAKEN);
	assert_sound();
}

TEST(a_port_keeps_other_times)
{
	struct op_set_port op = unchanged_port("east");
	time_ms at = f->now + HOUR;

	assert_int_equal(reserve(ALICE, "east", "a", at, at + HOUR), 0);
	assert_int_equal(
		reserve(BOB, "east", "b", at + HOUR + 1, at + 2 * HOUR), 0);
	assert_int_equal(state_deadline(f->memory.state), at + HOUR);
	op.after = 2;
	assert_int_equal(set_port(&op), REFUSAL_SLOT_TAKEN);
	op.after = 1;
	op.no_show = (uint64_t)(5 * MINUTE);
	op.lead = (uint64_t)(30 * MINUTE);
	assert_int_equal(set_port(&op), 0);
	assert_sound();
	assert_int_equal(state_deadline(f->memory.state), at + 5 * MINUTE);
	assert_int_equal(
		reserve(ALICE, "east", "c", f->now + MINUTE, at), REFUSAL_PAST);
	assert_int_equal(
		reserve(ALICE, "east", "a", at + 2 * HOUR, at + 3 * HOUR),
		REFUSAL_SLOT_TAKEN);
	next_block(HOUR + 5 * MINUTE);
	assert_int_equal(state_live_count(f->memory.state), 1);
	assert_sound();
	op.lead = (uint64_t)HORIZON_MS + 1;
	assert_int_equal(set_port(&op), REFUSAL_MALFORMED);
}

/* While the take-off is cleared, the port shortens the time for which it keeps
 * an unused slot. The landing slot must not lapse, because the aircraft may
 * take off at any moment. */
TEST(a_landing_outlasts_a_clearance)
{
	struct op_set_port op = unchanged_port("west");
	time_ms at = f->now + HOUR;

	new_flight_tx(TX_MODE_ALL, at, at + MINUTE, "X1");
	assert_int_equal(submit_op(), 0);
	struct id departure = receipt_id(&f->result.receipt, 0);
	struct id arrival = receipt_id(&f->result.receipt, 1);
	next_block(HOUR);
	assert_int_equal(request_clearance(ALICE, &departure, 1), 0);
	struct op_clear clear = good_clear(&departure, 1);
	clear.until = (uint64_t)(f->now + 4 * MINUTE);
	assert_int_equal(clear_with(TOWER, &clear), 0);
	op.no_show = 1000;
	assert_int_equal(set_port(&op), 0);
	next_block(3 * MINUTE);
	assert_int_equal(state_of(&departure), RESERVATION_CLEARED);
	assert_int_equal(state_of(&arrival), RESERVATION_CONFIRMED);
	assert_int_equal(state_deadline(f->memory.state), (time_ms)clear.until);
	assert_sound();

	/* The aircraft did not take off, so both reservations end with that
	 * report. */
	next_block(MINUTE);
	assert_int_equal(state_live_count(f->memory.state), 2);
	assert_int_equal(
		stayed_at(f->now, TOWER, "east", "a", &departure, "X1"), 0);
	next_block(1);
	assert_int_equal(state_live_count(f->memory.state), 0);
}

/* ---- an authority of several keys ---- */

static bool is_party(const struct key *key)
{
	struct record_party record;

	return state_party(f->memory.state, key, &record);
}

TEST(one_key_changes_nothing)
{
	ledger_restart_two_keys();
	const struct key *alice = &keys_of(ALICE)->key;
	struct key fresh = pair_of(1).key;

	for (int i = 0; i < 2; i++) {
		assert_int_equal(replace_as(AUTHORITY, alice, &fresh),
			REFUSAL_APPROVALS);
		assert_true(is_party(alice));
		assert_sound();
	}
	assert_int_equal(replace_as(AUTHORITY_2, alice, &fresh), 0);
	assert_false(is_party(alice));
	assert_true(is_party(&fresh));
	assert_sound();

	assert_int_equal(set_approvals(AUTHORITY, 3), REFUSAL_APPROVALS);
	assert_int_equal(set_approvals(AUTHORITY_2, 3), REFUSAL_TOO_FEW_KEYS);
	assert_int_equal(set_approvals(AUTHORITY_2, 1), REFUSAL_APPROVALS);
	assert_int_equal(set_approvals(AUTHORITY, 1), 0);
	assert_int_equal(replace_key(&fresh, &node_keys(20)->key), 0);
	assert_true(is_party(&node_keys(20)->key));
	assert_sound();
}

/* The body does not matter: a transaction waits before its operations are read.
 */
TEST(every_operation_of_the_authority_needs_its_keys)
{
	ledger_restart_two_keys();

	for (unsigned number = 1; number <= OP_LAST; number++) {
		const struct op_kind *kind = op_find(number);

		if (!op_is_in_version(kind, test_protocol()) ||
			number == OP_WITHDRAW ||
			(kind->roles >> ROLE_AUTHORITY & 1) == 0)
			continue;
		struct tx_builder *builder = new_tx(AUTHORITY, TX_MODE_EACH);
		ADD_OP(builder, op_set_approvals,
			&(struct op_set_approvals){1});
		builder->tx.ops[0].kind = number;
		assert_int_equal(submit(), REFUSAL_APPROVALS);
		struct hash hash = f->memory.state->approvals[0].ops;
		assert_int_equal(withdraw(AUTHORITY, &hash), 0);
	}
}

/* A key takes back only its own approval, and needs no other key for that. */
TEST(an_approval_is_withdrawn)
{
	ledger_restart_two_keys();
	const struct key *alice = &keys_of(ALICE)->key;
	struct key fresh = pair_of(1).key;

	assert_int_equal(
		replace_as(AUTHORITY, alice, &fresh), REFUSAL_APPROVALS);
	struct hash hash = f->memory.state->approvals[0].ops;
	assert_int_equal(withdraw(AUTHORITY_2, &hash), REFUSAL_NO_PROPOSAL);
	assert_int_equal(withdraw(ALICE, &hash), REFUSAL_ROLE);
	assert_int_equal(withdraw(AUTHORITY, &hash), 0);
	assert_int_equal(f->memory.state->approval_count, 0);
	assert_int_equal(withdraw(AUTHORITY, &hash), REFUSAL_NO_PROPOSAL);
	assert_int_equal(
		replace_as(AUTHORITY_2, alice, &fresh), REFUSAL_APPROVALS);
	assert_sound();

	/* No other operation passes together with it. */
	struct tx_builder *builder = new_tx(AUTHORITY, TX_MODE_EACH);
	ADD_OP(builder, op_withdraw, &(struct op_withdraw){hash});
	ADD_OP(builder, op_set_approvals, &(struct op_set_approvals){1});
	assert_int_equal(submit(), REFUSAL_APPROVALS);
}

static uint64_t close_for_ever(enum who who)
{
	struct op_close_pad op = {.port = view_text("east"),
		.pad = view_text("a"),
		.reason = view_text("ice")};

	add_close_op(new_tx(who, TX_MODE_ALL), &op);
	return submit_authority_op();
}

TEST(one_key_closes_no_pad)
{
	ledger_restart_two_keys();
	assert_int_equal(close_for_ever(AUTHORITY), REFUSAL_APPROVALS);
	assert_true(pad_at("east", 0).closures_count == 0);
	assert_int_equal(close_for_ever(AUTHORITY_2), 0);
	assert_false(pad_at("east", 0).closures_count == 0);

	/* The port's own controller needs nobody's vote. */
	assert_int_equal(close_pad(TOWER, "east", "b", 0, 0, "ice"), 0);
	assert_sound();
}

/* Replacing a stolen key also removes all approvals that were given with it. */
TEST(a_stolen_key_of_the_authority)
{
	ledger_restart_two_keys();
	const struct key *alice = &keys_of(ALICE)->key;
	struct key fresh = pair_of(1).key, thief = pair_of(2).key;
	struct genesis *genesis = f->genesis;

	add_party(genesis, CAROL, "third", ROLE_AUTHORITY, 0, true);
	genesis->parties[2] = genesis->parties[--genesis->party_count];
	ledger_restart(&state_limits_small);
	assert_int_equal(set_approvals(AUTHORITY, 2), 0);

	assert_int_equal(
		replace_as(AUTHORITY_2, alice, &thief), REFUSAL_APPROVALS);
	assert_int_equal(
		replace_as(AUTHORITY, &keys_of(AUTHORITY_2)->key, &fresh),
		REFUSAL_APPROVALS);
	assert_int_equal(
		replace_as(CAROL, &keys_of(AUTHORITY_2)->key, &fresh), 0);
	assert_true(is_party(&fresh));
	assert_int_equal(
		replace_as(AUTHORITY, alice, &thief), REFUSAL_APPROVALS);
	assert_true(is_party(alice));
	assert_sound();
}

/* A key's third proposal ends none of its others. */
TEST(a_third_proposal_is_refused)
{
	ledger_restart_two_keys();
	const struct key *alice = &keys_of(ALICE)->key;
	struct key fresh[3] = {pair_of(1).key, pair_of(2).key, pair_of(3).key};

	for (int i = 0; i < 3; i++)
		assert_int_equal(replace_as(AUTHORITY, alice, &fresh[i]),
			i < 2 ? REFUSAL_APPROVALS : REFUSAL_PROPOSALS);
	assert_int_equal(replace_as(AUTHORITY_2, alice, &fresh[0]), 0);
	assert_int_equal(
		replace_as(AUTHORITY, alice, &fresh[2]), REFUSAL_APPROVALS);
	assert_sound();
}

/* A change that waits for approvals is dropped after a day. */
TEST(approvals_lapse)
{
	ledger_restart_two_keys();
	const struct key *alice = &keys_of(ALICE)->key;
	struct key fresh[2] = {pair_of(1).key, pair_of(2).key};

	for (int i = 0; i < 2; i++)
		assert_int_equal(replace_as(AUTHORITY, alice, &fresh[i]),
			REFUSAL_APPROVALS);
	next_block(24 * HOUR);
	assert_int_equal(
		replace_as(AUTHORITY_2, alice, &fresh[1]), REFUSAL_APPROVALS);
	assert_true(is_party(alice));
	assert_int_equal(f->memory.state->approval_count, 1);
	assert_sound();
}
