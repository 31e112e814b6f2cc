/* tests/unit/ledger_ops.h -- functions that each run one operation on a test's
 * ledger, for the operations that tx_builder.h does not have.
 */
#ifndef PERCH_TESTS_UNIT_LEDGER_OPS_H
#define PERCH_TESTS_UNIT_LEDGER_OPS_H

#include "flight_ops.h"

#include "gen/policy.h"

/* Start the ledger again. `east`, `west`: how long these ports hold an
 * unconfirmed reservation, in ms. */
UNUSED static void ledger_restart_hold(time_ms east, time_ms west)
{
	for (size_t i = 0; i < f->genesis->port_count; i++) {
		struct record_port *port = &f->genesis->ports[i];

		if (view_equal(port->name, view_text("east")))
			port->hold = (uint64_t)east;
		if (view_equal(port->name, view_text("west")))
			port->hold = (uint64_t)west;
	}
	ledger_restart(&state_limits_small);
}

/* Let a node announce the protocol version that its release supports. */
UNUSED static uint64_t signal_version(int node, uint64_t version)
{
	struct op_signal_version op = {.version = version};
	struct tx_builder *builder = new_tx(ALICE, TX_MODE_ALL);

	builder->tx.wallet = node_keys(node)->key;
	ADD_OP(builder, op_signal_version, &op);
	return submit_op();
}

UNUSED static uint64_t upgrade(uint64_t version, uint64_t height)
{
	struct op_upgrade op = {.version = version, .height = height};

	ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_upgrade, &op);
	return submit_op();
}

/* Run an operation of the authority. Return its result code, which is
 * REFUSAL_APPROVALS if more of the authority's keys must approve it. */
UNUSED static uint64_t submit_authority_op(void)
{
	uint64_t code = submit();

	assert_int_equal(f->result.receipt.ops_count, code == 0);
	return code != 0 ? code : f->result.receipt.ops[0].code;
}

UNUSED static uint64_t replace_as(
	enum who who, const struct key *party, const struct key *by)
{
	struct op_replace_key op = {.party = *party, .by = *by};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_replace_key, &op);
	return submit_authority_op();
}

UNUSED static uint64_t replace_key(
	const struct key *party, const struct key *by)
{
	return replace_as(AUTHORITY, party, by);
}

UNUSED static uint64_t set_limits(
	enum who who, uint64_t reservations, uint64_t ports, uint64_t operators)
{
	struct op_set_limits op = {reservations, ports, operators};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_set_limits, &op);
	return submit_op();
}

UNUSED static uint64_t set_approvals(enum who who, uint64_t needed)
{
	struct op_set_approvals op = {.needed = needed};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_set_approvals, &op);
	return submit_authority_op();
}

UNUSED static uint64_t reset_nodes(const struct key *node)
{
	struct op_reset_nodes op = {.node = *node};

	ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_reset_nodes, &op);
	return submit_authority_op();
}

/* Add, change or remove a node, as the only change of nodes in a block. */
UNUSED static uint64_t set_node(int node, uint64_t role)
{
	f->member_free = true;
	add_set_node(new_tx(AUTHORITY, TX_MODE_ALL), node, "node", role);
	return submit_op();
}

/* Set a voter's weight, as the only change of nodes in a block. */
UNUSED static uint64_t set_weight(int node, uint64_t weight)
{
	struct op_set_weight op = {node_keys(node)->key, weight};

	f->member_free = true;
	ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_set_weight, &op);
	return submit_authority_op();
}

/* Let a node prove that another one has signed this vote, and also one for
 * another block. */
UNUSED static uint64_t slash(
	int by, int node, const struct vote_statement *vote)
{
	struct tx_builder *builder = new_tx(ALICE, TX_MODE_ALL);

	builder->tx.wallet = node_keys(by)->key;
	add_slash(
		builder, node, MESSAGE_PRECOMMIT, *vote, &f->genesis->network);
	return submit_op();
}

/* Let a node report which engines it can run: the sum of 2^n for each. */
UNUSED static uint64_t signal_engines(int node, uint64_t engines)
{
	struct op_signal_engines op = {.engines = engines};
	struct tx_builder *builder = new_tx(ALICE, TX_MODE_ALL);

	builder->tx.wallet = node_keys(node)->key;
	ADD_OP(builder, op_signal_engines, &op);
	return submit_op();
}

UNUSED static uint64_t set_engine(uint64_t engine, uint64_t height)
{
	struct op_set_engine op = {.engine = engine, .height = height};

	ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_set_engine, &op);
	return submit_authority_op();
}

UNUSED static uint64_t set_time_as(int signer, time_ms now)
{
	struct op_set_time op = {.now = (uint64_t)now};

	ADD_OP(new_tx(signer, TX_MODE_ALL), op_set_time, &op);
	return submit_authority_op();
}

UNUSED static uint64_t set_time(time_ms now)
{
	return set_time_as(AUTHORITY, now);
}

#define UNCHANGED ((UINT64_C(1) << 53) - 1)

/* Return a set_port operation that changes nothing until the test sets a
 * field. */
UNUSED static struct op_set_port unchanged_port(const char *name)
{
	return (struct op_set_port){
		.port = view_text(name),
		.lead = UNCHANGED,
		.before = UNCHANGED,
		.after = UNCHANGED,
		.duration = UNCHANGED,
		.hold = UNCHANGED,
		.no_show = UNCHANGED,
	};
}

UNUSED static uint64_t set_port(const struct op_set_port *op)
{
	ADD_OP(new_tx(AUTHORITY, TX_MODE_ALL), op_set_port, op);
	return submit_op();
}

/* Begin a new block, and put a pad into a group. */
UNUSED static uint64_t set_group(
	const char *port, const char *pad, const char *group)
{
	struct op_set_port op = unchanged_port(port);

	next_block(1);
	op.pads_count = 1;
	op.pads[0] = (struct register_pad){view_text(pad), view_text(group)};
	return set_port(&op);
}

UNUSED static uint64_t confirm(
	enum who who, const struct id *id, uint64_t version)
{
	struct op_confirm op = {.reservation = *id, .version = version};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_confirm, &op);
	return submit_op();
}

UNUSED static uint64_t extend(enum who who, const struct id *id, time_ms end)
{
	struct op_extend op = {*id, (uint64_t)end, PRICE_ANY};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_extend, &op);
	return submit_op();
}

UNUSED static struct op_reserve reserve_op(
	const char *port, const char *pad, time_ms start, time_ms end)
{
	return (struct op_reserve){
		.port = view_text(port),
		.pad = view_text(pad),
		.start = (uint64_t)start,
		.end = (uint64_t)end,
		.price_max = PRICE_ANY,
		.hourly_max = PRICE_ANY,
		.alternate_price_max = PRICE_ANY,
		.alternate_hourly_max = PRICE_ANY,
	};
}

UNUSED static uint64_t reserve_as(enum who who, const struct op_reserve *op)
{
	ADD_OP(new_tx(who, TX_MODE_ALL), op_reserve, op);
	return submit_op();
}

UNUSED static uint64_t reserve_tier(enum who who, const char *port,
	const char *pad, time_ms start, time_ms end, uint64_t tier)
{
	struct op_reserve op = reserve_op(port, pad, start, end);

	op.tier = tier;
	return reserve_as(who, &op);
}

UNUSED static uint64_t reserve_wait(enum who who, const char *port,
	const char *pad, time_ms start, time_ms end)
{
	struct op_reserve op = reserve_op(port, pad, start, end);

	op.wait = 1;
	return reserve_as(who, &op);
}

UNUSED static uint64_t emergency(
	enum who who, const struct id *id, const char *port, const char *pad)
{
	struct op_declare_emergency op = {
		.reservation = *id,
		.port = view_text(port == NULL ? "" : port),
		.pad = view_text(pad == NULL ? "" : pad),
	};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_declare_emergency, &op);
	return submit_op();
}

UNUSED static uint64_t go_around(enum who who, const struct id *id,
	const char *port, const char *pad, time_ms start, time_ms end)
{
	struct op_go_around op = {
		.reservation = *id,
		.port = view_text(port == NULL ? "" : port),
		.pad = view_text(pad == NULL ? "" : pad),
		.start = (uint64_t)start,
		.end = (uint64_t)end,
		.price_max = PRICE_ANY,
		.hourly_max = PRICE_ANY,
	};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_go_around, &op);
	return submit_op();
}

UNUSED static uint64_t close_pad(enum who who, const char *port,
	const char *pad, time_ms from, time_ms until, const char *reason)
{
	struct op_close_pad op = {
		.port = view_text(port),
		.pad = view_text(pad),
		.from = (uint64_t)from,
		.until = (uint64_t)until,
		.reason = view_text(reason),
	};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_close_pad, &op);
	return submit_op();
}

UNUSED static uint64_t open_pad(enum who who, const char *port, const char *pad)
{
	struct op_open_pad op = {
		.port = view_text(port),
		.pad = view_text(pad),
	};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_open_pad, &op);
	return submit_op();
}

UNUSED static uint64_t end_plan(enum who who, const char *port, const char *pad)
{
	struct op_open_pad op = {view_text(port), view_text(pad), .planned = 1};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_open_pad, &op);
	return submit_op();
}

UNUSED static uint64_t report_unusable(
	enum who who, const char *port, const char *pad, const char *reason)
{
	struct op_report_unusable op = {
		view_text(port), view_text(pad), view_text(reason)};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_report_unusable, &op);
	return submit_op();
}

UNUSED static struct detail_closed closure_detail(void)
{
	struct detail_closed detail;

	assert_int_equal(
		detail_closed_decode(&detail, f->result.receipt.ops[0].details),
		ERR_OK);
	return detail;
}

UNUSED static struct detail_granted grant_detail(void)
{
	struct detail_granted detail;

	assert_int_equal(detail_granted_decode(
				 &detail, f->result.receipt.ops[0].details),
		ERR_OK);
	return detail;
}

UNUSED static uint64_t grant_tier(
	enum who who, const struct key *party, uint64_t tier)
{
	struct op_grant_tier op = {.party = *party, .tier = tier};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_grant_tier, &op);
	return submit_op();
}

UNUSED static uint64_t set_party(
	enum who who, const struct key *party, uint64_t quota, uint64_t up)
{
	struct op_set_party op = {.party = *party, .quota = quota, .up = up};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_set_party, &op);
	return submit_op();
}

UNUSED static uint64_t register_party(
	enum who who, const struct key *party, const char *name, uint64_t role)
{
	struct op_register_party op = {
		.party = *party,
		.name = view_text(name),
		.role = role,
		.quota = 5,
	};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_register_party, &op);
	return submit_op();
}

/* Register an aircraft for a party (an enum who), or for none. */
enum { NOBODY = -1 };
UNUSED static uint64_t register_aircraft(
	enum who who, const char *aircraft, int party)
{
	struct key key = {{0}};

	if (party != NOBODY)
		key = keys_of((enum who)party)->key;
	struct op_register_aircraft op = {
		.aircraft = view_text(aircraft),
		.party = view_of(&key, party == NOBODY ? 0 : KEY_SIZE),
	};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_register_aircraft, &op);
	return submit_op();
}

UNUSED static uint64_t withdraw(enum who who, const struct hash *proposal)
{
	struct op_withdraw op = {*proposal};

	ADD_OP(new_tx(who, TX_MODE_ALL), op_withdraw, &op);
	return submit_op();
}

UNUSED static uint64_t lend_aircraft(
	enum who who, const char *aircraft, int hirer)
{
	struct op_lend_aircraft op = {.aircraft = view_text(aircraft)};

	if (hirer != NOBODY)
		op.party = view_of(&keys_of((enum who)hirer)->key, KEY_SIZE);
	ADD_OP(new_tx(who, TX_MODE_ALL), op_lend_aircraft, &op);
	return submit_op();
}

/* X1 leaves without a landing, and BOB registers it. Return the landing that
 * ALICE then books. */
UNUSED static struct id lose_aircraft_with_landing(void)
{
	add_reserve(new_tx(ALICE, TX_MODE_ALL), "east", "a", f->now,
		f->now + MINUTE, "X1", 0, MOVEMENT_DEPARTURE);
	assert_int_equal(submit_op(), 0);
	struct id up = granted_id();
	assert_int_equal(departed(TOWER, "east", "a", &up, "X1"), 0);
	assert_int_equal(register_aircraft(BOB, "X1", BOB), 0);

	add_reserve(new_tx(ALICE, TX_MODE_ALL), "west", "b", f->now + HOUR,
		f->now + HOUR + MINUTE, "X1", 0, MOVEMENT_ARRIVAL);
	assert_int_equal(submit_op(), 0);
	return granted_id();
}

UNUSED static uint64_t reserve_soon(enum who who, const char *port)
{
	add_reservation(new_tx(who, TX_MODE_ALL), port);
	return submit_op();
}

UNUSED static void write_empty(enum who who, uint64_t kind)
{
	struct tx_builder *builder = new_tx(who, TX_MODE_ALL);

	memset(builder->bodies[0], 0xc0, 4);
	add_encoded_op(builder, kind, 4);
}

/* Start the ledger again. Its authority has two keys, AUTHORITY and
 * AUTHORITY_2, and both must sign. */
UNUSED static void ledger_restart_two_keys(void)
{
	add_party(f->genesis, AUTHORITY_2, "second", ROLE_AUTHORITY, 0, true);
	ledger_restart(&state_limits_small);
	assert_int_equal(set_approvals(AUTHORITY, 2), 0);
}

#endif
