/* tests/unit/client/client_tx.c -- building transactions: an invalid field is
 * refused at once, and a valid operation is encoded as in the schema. */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <math.h>
#include <string.h>

#include "client/convert.h"
#include "contract/refusal.h"
#include "gen/export.h"
#include <perch/client.h>
#include <perch/policy.h>

static const struct perch_reserve good = {
	.port = "haneda",
	.pad = "a",
	.start = 1700000600000,
	.end = 1700000900000,
	.aircraft = "JA01",
};

TEST(reserve)
{
	struct perch_tx tx;
	struct op_reserve op;

	perch_tx_start(&tx, PERCH_ALL);
	assert_int_equal(perch_tx_reserve(&tx, &good), PERCH_OK);
	assert_int_equal(tx.op_count, 1);
	assert_int_equal(tx.ops[0].kind, PERCH_OP_RESERVE);
	assert_int_equal(
		op_reserve_decode(&op, view_of(tx.ops[0].body, tx.ops[0].size)),
		ERR_OK);
	assert_true(view_equal(op.port, view_text("haneda")));
	assert_true(view_equal(op.pad, view_text("a")));
	assert_true(view_equal(op.aircraft, view_text("JA01")));
	assert_int_equal(op.start, good.start);
	assert_int_equal(op.end, good.end);
	assert_int_equal(op.pair, 0);
	assert_int_equal(op.movement, 0);
}

static void assert_refused(const struct perch_reserve *bad, enum perch_err err)
{
	struct perch_tx tx, before;

	perch_tx_start(&tx, PERCH_ALL);
	memcpy(&before, &tx, sizeof(tx));
	assert_int_equal(perch_tx_reserve(&tx, bad), err);
	assert_int_equal(tx.op_count, 0);
	assert_int_equal(perch_tx_pair(&tx, &good, bad), err);
	assert_int_equal(perch_tx_pair(&tx, bad, &good), err);
	assert_memory_equal(&tx, &before, sizeof(tx));
}

TEST(refusals)
{
	struct perch_reserve bad = good;

	bad.port = NULL;
	assert_refused(&bad, PERCH_ERR_LENGTH);
	bad.port = "";
	assert_refused(&bad, PERCH_ERR_LENGTH);
	bad.port = "a_name_of_thirty_three_characters";
	assert_refused(&bad, PERCH_ERR_LENGTH);
	bad.port = "han.eda";
	assert_refused(&bad, PERCH_ERR_ENCODING);
	bad = good;
	bad.pad = "a b";
	assert_refused(&bad, PERCH_ERR_ENCODING);
	bad = good;
	bad.aircraft = "\xff\xfe";
	assert_refused(&bad, PERCH_ERR_ENCODING);
	bad = good;
	bad.start = -1;
	assert_refused(&bad, PERCH_ERR_TIME);
	bad = good;
	bad.end = INT64_C(4102444800001);
	assert_refused(&bad, PERCH_ERR_TIME);
}

TEST(full)
{
	struct perch_tx tx;

	perch_tx_start(&tx, PERCH_EACH);
	for (int i = 0; i < PERCH_OPS_MAX - 1; i++)
		assert_int_equal(perch_tx_reserve(&tx, &good), PERCH_OK);
	assert_int_equal(perch_tx_pair(&tx, &good, &good), PERCH_ERR_FULL);
	assert_int_equal(perch_tx_cancel(&tx, &tx.id), PERCH_OK);
	assert_int_equal(perch_tx_cancel(&tx, &tx.id), PERCH_ERR_FULL);
	assert_int_equal(perch_tx_reserve(&tx, &good), PERCH_ERR_FULL);
	assert_int_equal(perch_tx_reservation(&tx, "haneda", 0, 0, NULL, 0),
		PERCH_ERR_FULL);
	assert_int_equal(
		perch_tx_amend(&tx, &(struct perch_amend){&tx.id, 1, "a",
					    good.start, good.end}),
		PERCH_ERR_FULL);
	assert_int_equal(tx.op_count, PERCH_OPS_MAX);
}

TEST(pair)
{
	struct perch_tx tx;
	struct op_reserve ops[4];

	perch_tx_start(&tx, PERCH_ALL);
	assert_int_equal(perch_tx_pair(&tx, &good, &good), PERCH_OK);
	assert_int_equal(perch_tx_pair(&tx, &good, &good), PERCH_OK);
	assert_int_equal(tx.op_count, 4);
	for (size_t i = 0; i < 4; i++)
		assert_int_equal(
			op_reserve_decode(&ops[i],
				view_of(tx.ops[i].body, tx.ops[i].size)),
			ERR_OK);
	assert_int_equal(ops[0].movement, PERCH_DEPARTURE);
	assert_int_equal(ops[1].movement, PERCH_ARRIVAL);
	assert_int_not_equal(ops[0].pair, 0);
	assert_int_equal(ops[0].pair, ops[1].pair);
	assert_int_equal(ops[2].pair, ops[3].pair);
	assert_int_not_equal(ops[0].pair, ops[2].pair);
}

TEST(others)
{
	struct perch_tx tx;
	struct perch_set_node node = {
		.node = &(struct perch_key){{1}},
		.name = "green_planet",
		.role = PERCH_NODE_VOTER,
	};
	struct op_amend amend;
	struct op_set_node set_node;

	perch_tx_start(&tx, PERCH_ALL);
	assert_int_equal(
		perch_tx_amend(&tx, &(struct perch_amend){&tx.id, 7, "b",
					    good.start, good.end}),
		PERCH_OK);
	assert_int_equal(op_amend_decode(&amend,
				 view_of(tx.ops[0].body, tx.ops[0].size)),
		ERR_OK);
	assert_int_equal(amend.version, 7);
	assert_int_equal(
		perch_tx_reservation(&tx, "haneda", 0, 0, NULL, 0), PERCH_OK);
	assert_int_equal(perch_tx_set_node(&tx, &node), PERCH_OK);
	assert_int_equal(op_set_node_decode(&set_node,
				 view_of(tx.ops[2].body, tx.ops[2].size)),
		ERR_OK);
	assert_int_equal(set_node.role, 2);
	assert_int_equal(set_node.peer.size, 0);
	node.name = "";
	assert_int_equal(perch_tx_set_node(&tx, &node), PERCH_ERR_LENGTH);
	assert_int_equal(tx.op_count, 3);
}

static struct perch_op read_op(const struct perch_tx *tx, size_t index)
{
	struct op op = {
		.kind = tx->ops[index].kind,
		.body = view_of(tx->ops[index].body, tx->ops[index].size),
	};
	struct perch_op out = {0};

	op_expand(&out, &op);
	return out;
}

/* Operations that a wallet encodes are decoded unchanged, with or without their
 * optional values. */
TEST(round_trip)
{
	const struct perch_key key = {{7}};
	struct perch_tx tx;
	struct perch_op op;

	perch_tx_start(&tx, PERCH_EACH);
	assert_int_equal(
		perch_tx_stayed(&tx, "haneda", "a", &tx.id, "JA01", good.start),
		PERCH_OK);
	assert_int_equal(
		perch_tx_stayed(&tx, "haneda", "a", NULL, NULL, good.start),
		PERCH_OK);
	assert_int_equal(perch_tx_set_party(&tx, &key, 9, true), PERCH_OK);
	assert_int_equal(
		perch_tx_close_pad(&tx, &(struct perch_close_pad){"haneda", "a",
						0, good.end, "ice"}),
		PERCH_OK);
	op = read_op(&tx, 0);
	assert_int_equal(op.kind, PERCH_OP_STAYED);
	assert_true(op.has_reservation);
	assert_memory_equal(&op.reservation, &tx.id, sizeof(tx.id));
	assert_string_equal(op.aircraft, "JA01");
	assert_int_equal(op.time, good.start);
	op = read_op(&tx, 1);
	assert_false(op.has_reservation);
	assert_string_equal(op.aircraft, "");
	op = read_op(&tx, 2);
	assert_memory_equal(&op.party, &key, sizeof(key));
	assert_int_equal(op.quota, 9);
	assert_true(op.up);
	op = read_op(&tx, 3);
	assert_int_equal(op.until, good.end);
	assert_string_equal(op.reason, "ice");
}

/* Degrees of up to seven decimal places are decoded unchanged. */
TEST(location)
{
	static const double places[][2] = {{35.5494, 139.7798},
		{-0.0000001, -179.9999999}, {-90, -180}, {90, 180}};
	static const double bad[][2] = {
		{90.1, 0}, {-90.1, 0}, {0, 180.1}, {0, -180.1}, {NAN, 0}};
	struct perch_tx tx;

	perch_tx_start(&tx, PERCH_EACH);
	for (size_t i = 0; i < 5; i++)
		assert_int_equal(perch_tx_set_location(
					 &tx, "haneda", bad[i][0], bad[i][1]),
			PERCH_ERR_ENCODING);
	for (size_t i = 0; i < 4; i++) {
		assert_int_equal(perch_tx_set_location(&tx, "haneda",
					 places[i][0], places[i][1]),
			PERCH_OK);
		struct perch_op op = read_op(&tx, i);
		assert_true(op.latitude == places[i][0]);
		assert_true(op.longitude == places[i][1]);
	}
}

/* A port without its pad, or a pad without its port, is a mistake. */
TEST(half_a_place)
{
	struct perch_tx tx;

	perch_tx_start(&tx, PERCH_ALL);
	assert_int_equal(
		perch_tx_declare_emergency(&tx,
			&(struct perch_declare_emergency){&tx.id, "haneda"}),
		PERCH_ERR_LENGTH);
	assert_int_equal(
		perch_tx_declare_emergency(&tx,
			&(struct perch_declare_emergency){&tx.id, NULL, "a"}),
		PERCH_ERR_LENGTH);
	assert_int_equal(tx.op_count, 0);
	assert_int_equal(perch_tx_declare_emergency(&tx,
				 &(struct perch_declare_emergency){&tx.id}),
		PERCH_OK);
}

/* If a lying node attaches a clearance to a refusal, the client ignores that
 * clearance. Details that cannot be decoded are an error, not an empty list. */
TEST(details_of_refusals)
{
	const struct detail_clearance clearance = {
		.port = view_text("haneda"),
		.pad = view_text("a"),
	};
	uint8_t bytes[DETAIL_CLEARANCE_BYTES_MAX];
	struct op_receipt receipt = {
		.code = REFUSAL_HORIZON,
		.details = view_of(bytes, detail_clearance_encode(bytes,
						  sizeof(bytes), &clearance)),
	};
	struct perch_outcome outcome;

	assert_int_equal(convert_outcome(&outcome, &receipt), ERR_OK);
	assert_false(outcome.has_clearance || outcome.has_slot);
	receipt.code = REFUSAL_SLOT_TAKEN;
	assert_int_not_equal(convert_outcome(&outcome, &receipt), ERR_OK);
	receipt.code = REFUSAL_QUOTA;
	assert_int_not_equal(convert_outcome(&outcome, &receipt), ERR_OK);
	receipt.code = REFUSAL_GRANTED;
	assert_int_equal(convert_outcome(&outcome, &receipt), ERR_OK);
	assert_true(outcome.has_clearance && outcome.has_slot);
}

TEST(ids_differ)
{
	struct perch_tx a, b;

	perch_tx_start(&a, PERCH_ALL);
	perch_tx_start(&b, PERCH_ALL);
	assert_memory_not_equal(&a.id, &b.id, sizeof(a.id));
}

TEST(words)
{
	assert_string_equal(perch_err_name(PERCH_ERR_BEHIND), "behind");
	assert_string_equal(perch_status_name(PERCH_FINAL), "final");
	assert_string_equal(perch_state_name(PERCH_REVOKED), "revoked");
	assert_string_equal(perch_state_name(14), "unknown");
	assert_string_equal(perch_refusal_name(1), "slot_taken");
	assert_string_equal(perch_refusal_text(13, "ja"),
		"この予約か、同じ飛行のもう一方の予約が、この操作をできない状態"
		"です。両方の状態を確かめてください");
}

/* A program that has crashed builds its transaction again, and gets a quote. */
TEST(a_repeated_agreement_has_the_same_id)
{
	struct perch_outcome quote = {.has_quote = true, .price = 300};
	struct perch_tx tx, again;

	perch_tx_start(&tx, PERCH_ALL);
	assert_int_equal(perch_tx_reserve(&tx, &good), PERCH_OK);
	again = tx;
	assert_int_equal(perch_tx_agree(&tx, 0, &quote), PERCH_OK);
	assert_memory_not_equal(&tx.id, &again.id, sizeof(tx.id));

	quote.price = 400;
	assert_int_equal(perch_tx_agree(&again, 0, &quote), PERCH_OK);
	assert_memory_equal(&tx.id, &again.id, sizeof(tx.id));
}
