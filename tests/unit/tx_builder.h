/* tests/unit/tx_builder.h -- write a transaction with one line per operation,
 * and run it.
 */
#ifndef PERCH_TESTS_UNIT_TX_BUILDER_H
#define PERCH_TESTS_UNIT_TX_BUILDER_H

#include "contract_fixture.h"
#include "ledger/vote.h"

/* A transaction that a test is writing. */
struct tx_builder {
	struct tx tx;
	uint8_t bodies[64][512];
	uint8_t signed_bytes[TX_BYTES_MAX];
};

UNUSED static struct id id_of(uint64_t number)
{
	struct id id = {{0}};

	memcpy(&id, &number, sizeof(number));
	return id;
}

UNUSED static void start_tx(struct tx_builder *builder, enum who who,
	uint64_t number, time_ms valid_until, uint64_t mode)
{
	builder->tx = (struct tx){
		.id = id_of(number),
		.wallet = keys_of(who)->key,
		.valid_until = (uint64_t)valid_until,
		.mode = mode,
	};
}

/* Append an operation of any kind, as in ADD_OP(builder, op_cancel, &op). */
#define ADD_OP(builder, rule, in)                                              \
	add_encoded_op(builder, schema_find(#rule)->op,                        \
		rule##_encode((builder)->bodies[(builder)->tx.ops_count],      \
			sizeof((builder)->bodies[0]), in))

UNUSED static void add_encoded_op(
	struct tx_builder *builder, uint64_t kind, size_t size)
{
	struct op *op = &builder->tx.ops[builder->tx.ops_count];

	assert_true(size > 0);
	op->kind = kind;
	op->body = view_of(builder->bodies[builder->tx.ops_count], size);
	builder->tx.ops_count++;
}

UNUSED static void add_reserve(struct tx_builder *builder, const char *port,
	const char *pad, time_ms start, time_ms end, const char *aircraft,
	uint64_t pair, uint64_t movement)
{
	struct op_reserve op = {
		.port = view_text(port),
		.pad = view_text(pad),
		.start = (uint64_t)start,
		.end = (uint64_t)end,
		.aircraft = view_text(aircraft),
		.pair = pair,
		.movement = movement,
		.price_max = PRICE_ANY,
		.hourly_max = PRICE_ANY,
	};
	ADD_OP(builder, op_reserve, &op);
}

UNUSED static void add_amend(struct tx_builder *builder, const struct id *id,
	uint64_t version, const char *pad, time_ms start, time_ms end)
{
	struct op_amend op = {
		.reservation = *id,
		.version = version,
		.pad = view_text(pad),
		.start = (uint64_t)start,
		.end = (uint64_t)end,
		.price_max = PRICE_ANY,
		.hourly_max = PRICE_ANY,
		.alternate_price_max = PRICE_ANY,
		.alternate_hourly_max = PRICE_ANY,
	};
	ADD_OP(builder, op_amend, &op);
}

UNUSED static void add_cancel(struct tx_builder *builder, const struct id *id)
{
	struct op_cancel op = {.reservation = *id};

	ADD_OP(builder, op_cancel, &op);
}

UNUSED static void add_reservation(struct tx_builder *builder, const char *port)
{
	struct op_reservation op = {view_text(port), PRICE_ANY, PRICE_ANY};

	ADD_OP(builder, op_reservation, &op);
}

UNUSED static void add_set_node(
	struct tx_builder *builder, int node, const char *name, uint64_t role)
{
	struct op_set_node op = {
		.node = node_keys(node)->key,
		.name = view_text(name),
		.role = role,
		.request = view_text(""),
		.publish = view_text(""),
		.peer = view_text("tcp://127.0.0.1:9"),
	};
	ADD_OP(builder, op_set_node, &op);
}

/* Append the proof that a node has signed this vote, and another one for
 * another block. type: MESSAGE_PRECOMMIT or MESSAGE_PREVOTE. */
UNUSED static void add_slash(struct tx_builder *builder, int node,
	enum message_type type, struct vote_statement vote,
	const struct hash *network)
{
	uint8_t bytes[2][VOTE_STATEMENT_BYTES_MAX];
	uint8_t evidence_bytes[DOUBLE_SIGNING_BYTES_MAX];
	struct signed_vote first =
		vote_sign(type, &vote, node_keys(node), network);
	struct double_signing evidence = {
		.signer = first.signer,
		.first = view_of(bytes[0], vote_statement_encode(bytes[0],
						   sizeof(bytes[0]), &vote)),
		.first_signature = first.signature,
	};

	vote.hash.bytes[0] ^= 1;
	evidence.second = view_of(bytes[1],
		vote_statement_encode(bytes[1], sizeof(bytes[1]), &vote));
	evidence.second_signature =
		vote_sign(type, &vote, node_keys(node), network).signature;
	struct op_slash op = {view_of(
		evidence_bytes, double_signing_encode(evidence_bytes,
					sizeof(evidence_bytes), &evidence))};
	ADD_OP(builder, op_slash, &op);
}

/* Return the transaction as the contract gets it: no envelope, no signature. */
UNUSED static struct tx_view builder_view(struct tx_builder *builder)
{
	size_t size = tx_encode(builder->signed_bytes,
		sizeof(builder->signed_bytes), &builder->tx);
	struct tx_view view = {
		.body = builder->tx,
		.signed_bytes = view_of(builder->signed_bytes, size),
	};

	assert_true(size > 0);
	view.hash = hash_bytes(view.signed_bytes);
	return view;
}

/* A receipt, and the memory that its views point to. */
struct tx_result {
	bool fresh; /* false: the transaction was executed before */
	struct receipt receipt;
	uint8_t scratch[RECEIPT_SCRATCH];
};

UNUSED static void execute_tx(struct state *state, struct tx_builder *builder,
	uint16_t tx_index, bool *member_free, struct tx_result *result,
	struct transitions *transitions)
{
	struct tx_view view = builder_view(builder);
	arena_mark mark = arena_now(state_arena(state));
	uint64_t charged = contract_charged(state);

	result->fresh = contract_execute(state, &view, tx_index, member_free,
		&result->receipt, result->scratch, transitions);
	/* No transaction saves more than it is charged for (state/undo.h). */
	assert_in_range(arena_now(state_arena(state)) - mark, 0,
		contract_charged(state) - charged);
}

UNUSED static struct id receipt_id(const struct receipt *receipt, size_t op)
{
	struct id id;

	assert_int_equal(receipt->ops[op].reservation.size, sizeof(id));
	memcpy(&id, receipt->ops[op].reservation.data, sizeof(id));
	return id;
}

#endif
