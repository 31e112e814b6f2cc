/* tests/unit/contract/devices.c -- the rights of devices, and the shares of
 * their party. The folder ops has the refusals of the operations on devices. */
/* test: short version_2 version_3 */
#include "unit/fixtures/device_ops.h"

#include "contract/invariants.h"

AROUND_EACH(ledger_open, ledger_close);

/* The signers of the table: an operator's own key and its devices, then a
 * port's. */
static const struct {
	enum who party;
	enum device_role role; /* 0: the party's own key */
} signers[] = {
	{ALICE, 0},
	{ALICE, DEVICE_MANAGE},
	{ALICE, DEVICE_BOOK},
	{ALICE, DEVICE_FLY},
	{TOWER, 0},
	{TOWER, DEVICE_MANAGE},
	{TOWER, DEVICE_CONTROL},
};
enum { SIGNERS = sizeof(signers) / sizeof(signers[0]) };

/* A letter for each signer that may sign the operation, else a dot. The own
 * key is o; m, b, f and c are the roles. */
static const char *const rights[OP_LAST + 1] = {
	[OP_LEND_AIRCRAFT] = "om.....",
	[OP_DESCRIBE_PARTY] = "om.....",
	[OP_RENEW_CALENDAR] = "om.....",
	[OP_RESERVE] = "omb....",
	[OP_RESERVATION] = "omb....",
	[OP_CONFIRM] = "omb....",
	[OP_AMEND] = "omb....",
	[OP_CANCEL] = "omb....",
	[OP_JOIN] = "omb....",
	[OP_REASSIGN] = "omb....",
	[OP_SPLIT] = "omb....",
	[OP_REGISTER_AIRCRAFT] = "omb....",
	[OP_DESCRIBE_AIRCRAFT] = "omb....",
	[OP_REQUEST_CLEARANCE] = "ombf...",
	[OP_ABORT_TAKE_OFF] = "ombf...",
	[OP_LEAVE_EARLY] = "ombf...",
	[OP_EXTEND] = "ombf...",
	[OP_DECLARE_EMERGENCY] = "ombf...",
	[OP_END_FLIGHT] = "ombf...",
	[OP_GO_AROUND] = "ombf...",
	[OP_REQUEST_CLEARANCE_V2] = "ombf...",
	[OP_ABORT_TAKE_OFF_V2] = "ombf...",
	[OP_END_FLIGHT_V2] = "ombf...",
	[OP_DECLARE_EMERGENCY_V2] = "ombf...",
	[OP_GO_AROUND_V2] = "ombfomc",
	[OP_ADD_DEVICE] = "om..om.",
	[OP_REMOVE_DEVICE] = "om..om.",
	[OP_DESCRIBE_PORT] = "....om.",
	[OP_SET_LOCATION] = "....om.",
	[OP_SET_PAD_POSITION] = "....om.",
	[OP_SET_LOCAL_TIME] = "....om.",
	[OP_SET_HOURS] = "....om.",
	[OP_SET_HOLIDAYS] = "....om.",
	[OP_SET_PORT_RULE] = "....om.",
	[OP_SET_PRICE] = "....om.",
	[OP_SET_NOTICE] = "....om.",
	[OP_CLOSE_PAD] = "....omc",
	[OP_OPEN_PAD] = "....omc",
	[OP_CLOSE_PAD_V2] = "....omc",
	[OP_OPEN_PAD_V2] = "....omc",
	[OP_STOP_PAD] = "....omc",
	[OP_RELEASE_STOP] = "....omc",
	[OP_REPORT_UNUSABLE] = "....omc",
	[OP_REPORT_UNUSABLE_V2] = "....omc",
	[OP_REVOKE] = "....omc",
	[OP_VACATED] = "....omc",
	[OP_VACATED_V2] = "....omc",
	[OP_PLACED] = "....omc",
	[OP_REPORT_DOUBT] = "....omc",
	[OP_END_DOUBTS] = "....omc",
	[OP_CLEAR] = "....o.c",
	[OP_DEPARTED] = "....omc",
	[OP_DEPARTED_V2] = "....omc",
	[OP_LANDED] = "....omc",
	[OP_LANDED_V2] = "....omc",
	[OP_STAYED] = "....omc",
	[OP_UNUSED] = "....omc",
	[OP_END_EMERGENCY] = "....omc",
	[OP_PARKED] = "....omc",
	[OP_REPORT_WEATHER] = "....o.c",
	[OP_REPORT_WEATHER_BY_HAND] = "....omc",
	[OP_REGISTER_PARTY] = ".......",
	[OP_REGISTER_PORT] = ".......",
	[OP_REPLACE_KEY] = ".......",
	[OP_END_DEVICES] = ".......",
	[OP_SET_PARTY] = ".......",
	[OP_GRANT_TIER] = ".......",
	[OP_SET_PORT] = ".......",
	[OP_TERMINATE] = ".......",
	[OP_SET_LIMITS] = ".......",
	[OP_SET_NODE] = ".......",
	[OP_RESET_NODES] = ".......",
	[OP_SET_WEIGHT] = ".......",
	[OP_SET_ENGINE] = ".......",
	[OP_SET_TIME] = ".......",
	[OP_SET_APPROVALS] = ".......",
	[OP_WITHDRAW] = ".......",
	[OP_UPGRADE] = ".......",
	[OP_SIGNAL_VERSION] = ".......",
	[OP_REPORT_RESTORE] = ".......",
	[OP_REPORT_OUTAGE] = ".......",
	[OP_SIGNAL_ENGINES] = ".......",
	[OP_SLASH] = ".......",
};

/* Sign an operation with an empty body. Rights are checked before the body is
 * read, so `malformed` means that the signer has the right. */
static uint64_t try_kind(int signer, uint64_t kind)
{
	struct tx_builder *builder = signers[signer].role == 0
					     ? new_tx(signers[signer].party, 0)
					     : phone_tx(signer);

	builder->bodies[0][0] = 0x90;
	add_encoded_op(builder, kind, 1);
	return submit_op();
}

static uint64_t expected_code(const char *row, int signer)
{
	int own = signers[signer].party == ALICE ? 0 : 4;

	if (row[signer] != '.')
		return REFUSAL_MALFORMED;
	return row[own] == '.' ? REFUSAL_ROLE : REFUSAL_DEVICE_ROLE;
}

TEST(every_operation_with_every_role)
{
	for (int i = 0; i < SIGNERS; i++) {
		if (signers[i].role != 0)
			assert_int_equal(add_device(signers[i].party, i,
						 signers[i].role),
				0);
	}

	for (uint64_t kind = OP_RESERVE; kind <= OP_LAST; kind++) {
		if (!op_is_in_version(op_find(kind), test_protocol()))
			continue;
		assert_non_null(rights[kind]);
		for (int i = 0; i < SIGNERS; i++) {
			uint64_t code = try_kind(i, kind);

			if (code != expected_code(rights[kind], i))
				fail_msg("%s by signer %d: %s",
					op_find(kind)->name, i,
					refusal_name((enum refusal)code));
		}
	}
}

TEST(a_wired_device_signs_what_a_control_device_signs)
{
	enum { CONTROL = SIGNERS - 1, WIRED = 1 };

	if (test_protocol() < 3)
		skip();

	assert_int_equal(add_device(TOWER, CONTROL, DEVICE_CONTROL), 0);
	assert_int_equal(add_device(TOWER, WIRED, DEVICE_WIRED), 0);
	for (uint64_t kind = OP_RESERVE; kind <= OP_LAST; kind++) {
		if (op_is_in_version(op_find(kind), test_protocol()))
			assert_int_equal(
				try_kind(WIRED, kind), try_kind(CONTROL, kind));
	}
}

TEST(reservations_and_quota_belong_to_the_party)
{
	struct record_reservation record;

	for (int i = 1; i <= 3; i++)
		assert_int_equal(add_device_named(new_tx(CAROL, TX_MODE_ALL),
					 phone(i), "carol", DEVICE_BOOK, 0),
			0);

	add_reservation(phone_tx(1), "east");
	assert_int_equal(submit_op(), 0);
	struct id first = granted_id();
	assert_true(state_reservation(f->memory.state, &first, &record));
	assert_true(key_equal(&record.operator_key, &keys_of(CAROL)->key));
	add_reservation(phone_tx(2), "east");
	assert_int_equal(submit_op(), 0);
	add_reservation(phone_tx(3), "west");
	assert_int_equal(submit_op(), REFUSAL_QUOTA);

	assert_int_equal(remove_device(CAROL, &phone(1)->key), 0);
	assert_int_equal(cancel(BOB, &first), REFUSAL_NOT_OWNER);
	add_cancel(phone_tx(3), &first);
	assert_int_equal(submit_op(), 0);
}

TEST(a_pilot_lands_after_the_company_has_a_new_key)
{
	assert_int_equal(add_device(ALICE, 1, DEVICE_FLY), 0);
	assert_int_equal(add_device(ALICE, 2, DEVICE_FLY), 0);
	struct flight_plan flight = take_off();

	assert_int_equal(remove_device(ALICE, &phone(2)->key), 0);
	assert_int_equal(replace_key(&keys_of(ALICE)->key, &phone(9)->key), 0);
	next_block(flight.lands - f->now);

	struct op_request_clearance request = request_op(&flight.arrival);
	add_request_op(phone_tx(2), &request, 1);
	assert_int_equal(submit(), REFUSAL_ROLE);
	add_request_op(phone_tx(1), &request, 1);
	assert_int_equal(submit_op(), 0);
	assert_int_equal(
		clear(WEST_TOWER, &flight.arrival, MOVEMENT_ARRIVAL), 0);
	add_emergency_op(
		phone_tx(1), &(struct op_declare_emergency){flight.arrival});
	assert_int_equal(submit_op(), 0);
}

TEST(a_device_ends_at_its_time_and_can_get_more)
{
	assert_int_equal(add_device_named(new_tx(ALICE, TX_MODE_ALL), phone(1),
				 "alice", DEVICE_BOOK, f->now + MINUTE),
		0);
	next_block(MINUTE - 1);
	assert_true(may_send(1));
	next_block(1);
	assert_false(may_send(1));
	add_reservation(phone_tx(1), "east");
	assert_int_equal(submit(), REFUSAL_ROLE);

	assert_int_equal(change_device(ALICE, 1, DEVICE_BOOK), 0);
	assert_true(may_send(1));
}

TEST(a_removal_also_ends_the_rest_of_its_own_transaction)
{
	assert_int_equal(add_device(ALICE, 1, DEVICE_MANAGE), 0);

	struct tx_builder *builder = phone_tx(1);
	builder->tx.mode = TX_MODE_EACH;
	ADD_OP(builder, op_remove_device,
		&(struct op_remove_device){phone(1)->key});
	add_reservation(builder, "east");
	assert_int_equal(submit_op(), 0);
	assert_int_equal(f->result.receipt.ops[1].code, REFUSAL_DEVICE_ROLE);
}

TEST(a_suspended_party_can_still_remove_a_stolen_device)
{
	struct op_set_party suspend = {keys_of(ALICE)->key, 100, 0};

	assert_int_equal(add_device(ALICE, 1, DEVICE_BOOK), 0);
	ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_set_party, &suspend);
	assert_int_equal(submit_op(), 0);
	add_reservation(phone_tx(1), "east");
	assert_int_equal(submit(), REFUSAL_SUSPENDED);
	assert_int_equal(remove_device(ALICE, &phone(1)->key), 0);
}

/* Return how many transactions of a device the replay cache takes. */
static int flood(int device)
{
	for (int count = 0;; count++) {
		add_reservation(phone_tx(device), "south");
		uint64_t code = submit();

		if (code == REFUSAL_FULL)
			return count;
		assert_int_equal(code, 0);
	}
}

/* Each device would otherwise get half of what the one before has left. */
TEST(a_party_has_one_share_of_the_replay_cache_but_a_modest_key_finds_room)
{
	struct state_limits limits = state_limits_small;

	limits.replay_cache_max = 3000;
	ledger_restart(&limits);
	assert_int_equal(add_device(ALICE, 1, DEVICE_BOOK), 0);
	assert_int_equal(add_device(ALICE, 2, DEVICE_BOOK), 0);
	assert_int_equal(flood(1), 1498);

	assert_int_equal(remove_device(ALICE, &phone(1)->key), 0);
	assert_int_equal(flood(2), 300);
	assert_int_equal(reserve(BOB, "east", "a", f->now, f->now + HOUR), 0);
}

TEST(a_party_has_a_limit_of_replaced_keys)
{
	struct key key = keys_of(OBSERVER)->key;

	for (int i = 0; i < REPLACED_KEYS_MAX; i++) {
		next_block(1);
		assert_int_equal(replace_key(&key, &phone(i)->key), 0);
		key = phone(i)->key;
	}
	next_block(1);
	assert_int_equal(replace_key(&key, &phone(200)->key), REFUSAL_FULL);
	assert_int_equal(replace_key(&keys_of(BOB)->key, &phone(200)->key), 0);
	assert_snapshot_loads();
}

TEST(a_reverted_block_leaves_no_device)
{
	struct arena *arena = state_arena(f->memory.state);

	assert_int_equal(add_device(ALICE, 1, DEVICE_FLY), 0);
	struct hash before = state_root(f->memory.state);
	arena_mark mark = arena_now(arena);

	assert_int_equal(add_device(ALICE, 2, DEVICE_FLY), 0);
	assert_int_equal(end_devices(&keys_of(ALICE)->key, 0), 0);
	(void)state_root(f->memory.state);
	arena_rollback(arena, mark);

	struct hash after = state_root(f->memory.state);
	assert_true(hash_equal(&before, &after));
	assert_true(may_send(1) && !may_send(2));
	assert_snapshot_loads();
}

/* ---- the nonces of protocol version 2 ---- */

static uint64_t request_by(int number, const struct id *id, uint64_t nonce)
{
	struct op_request_clearance_v2 op = {*id, nonce, view_text("X1")};

	ADD_OP(phone_tx(number), op_request_clearance_v2, &op);
	return submit_op();
}

/* Return the nonce that the last receipt names. */
static uint64_t nonce_in_receipt(void)
{
	struct detail_former detail;
	struct op_request_clearance_v2 op;

	assert_int_equal(
		detail_former_decode(&detail, f->result.receipt.ops[0].details),
		ERR_OK);
	assert_int_equal(
		op_request_clearance_v2_decode(&op, detail.former.body),
		ERR_OK);
	return op.nonce;
}

/* Return whether the receipt proves that the aircraft stays. */
static bool abort_by(int number, const struct id *id, uint64_t nonce)
{
	add_abort_op(phone_tx(number), id, nonce);
	assert_int_equal(submit_op(), 0);
	return f->result.receipt.ops[0].details.size > 0;
}

/* Phone 1 is stolen. Its colleague learns the next nonce. */
TEST(no_device_uses_up_the_nonces_of_a_landing)
{
	only_in_version(2);
	const uint64_t now = (uint64_t)f->now, limit = now + 5 * MINUTE;
	struct id landing = plan_flight(HOUR).arrival;

	assert_int_equal(add_device(ALICE, 1, DEVICE_FLY), 0);
	assert_int_equal(add_device(ALICE, 2, DEVICE_FLY), 0);

	assert_int_equal(request_by(1, &landing, limit + 1), REFUSAL_NONCE);
	assert_int_equal(request_by(1, &landing, limit), 0);
	assert_int_equal(request_by(1, &landing, limit + 101), REFUSAL_NONCE);
	assert_int_equal(request_by(1, &landing, limit + 100), 0);

	assert_int_equal(request_by(2, &landing, now), REFUSAL_NONCE);
	assert_int_equal(nonce_in_receipt(), limit + 100);
	assert_int_equal(request_by(2, &landing, limit + 101), 0);
}

TEST(an_abort_defeats_requests_that_count_on_from_a_high_nonce)
{
	only_in_version(2);
	const uint64_t now = (uint64_t)f->now, limit = now + 5 * MINUTE;
	struct id up = plan_flight(HOUR).departure;

	assert_int_equal(add_device(ALICE, 1, DEVICE_FLY), 0);
	assert_int_equal(add_device(ALICE, 2, DEVICE_FLY), 0);
	assert_false(abort_by(1, &up, limit + 1)); /* lowered */
	assert_int_equal(request_by(2, &up, limit), REFUSAL_NONCE);

	assert_true(abort_by(2, &up, now));
	assert_int_equal(request_by(2, &up, limit + 100), REFUSAL_NONCE);
	assert_int_equal(f->result.receipt.ops[0].details.size, 0);
	assert_int_equal(request_by(2, &up, limit + 101), 0);

	/* The abort was signed before that time, and arrives after it. */
	next_block(6 * MINUTE);
	assert_true(abort_by(2, &up, limit));
	assert_int_equal(request_by(2, &up, limit + 102), REFUSAL_NONCE);

	/* From then on, a clock is enough. */
	assert_int_equal(request_by(2, &up, (uint64_t)f->now), 0);
	next_block(10);
	assert_true(abort_by(2, &up, (uint64_t)f->now));
	assert_int_equal(request_by(2, &up, (uint64_t)f->now + 1), 0);
}
