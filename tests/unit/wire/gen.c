/* tests/unit/wire/gen.c -- every generated codec: random round trips, cut and
 * changed messages, the vectors of schemas/vectors.txt, and the encoders'
 * limits.
 */
/* test: ci */
#include "unit/unit.h"

#include <string.h>

#include "gen/vote.h"
#include "gen/common.h"
#include "gen/contract.h"
#include "gen/ledger.h"
#include "gen/request.h"
#include "gen/table.h"
#include "support/vectors.h"
#include "support/wire_any.h"

enum {
	SIZE_MAX_HERE = 1 << 17,
	POSITIONS_MAX = 400, /* maximum number of cuts or changes per message */
};

static uint8_t sample[SIZE_MAX_HERE], again[SIZE_MAX_HERE];

/* Return `i` for a short message, and a random position for a long one. */
static size_t position(struct random *random, size_t i, size_t size)
{
	return size <= POSITIONS_MAX ? i : (size_t)random_below(random, size);
}

static void check_cuts(
	const struct schema_rule *rule, size_t size, struct random *random)
{
	for (size_t i = 0; i < size && i < POSITIONS_MAX; i++) {
		struct view cut = view_of(sample, position(random, i, size));

		assert_int_not_equal(
			wire_check(rule, cut, again, sizeof(again)), ERR_OK);
	}
	sample[size] = (uint8_t)random_next(random);
	assert_int_not_equal(wire_check(rule, view_of(sample, size + 1), again,
				     sizeof(again)),
		ERR_OK);
}

static void check_changes(
	const struct schema_rule *rule, size_t size, struct random *random)
{
	for (size_t i = 0; i < size && i < POSITIONS_MAX; i++) {
		uint8_t *byte = &sample[position(random, i, size)];
		uint8_t old = *byte;

		*byte = (uint8_t)(old + 1 + random_below(random, 255));
		(void)wire_check(
			rule, view_of(sample, size), again, sizeof(again));
		*byte = old;
	}
}

TEST(random)
{
	struct random random;

	random_seed(&random, 7);
	for (size_t i = 0; i < SCHEMA_RULES; i++) {
		const struct schema_rule *rule = &schema_rules[i];

		for (int round = 0; round < 20; round++) {
			size_t size = wire_sample(
				sample, sizeof(sample), rule, &random);

			assert_true(size > 0);
			assert_int_equal(wire_check(rule, view_of(sample, size),
						 again, sizeof(again)),
				ERR_OK);
			check_cuts(rule, size, &random);
			check_changes(rule, size, &random);
		}
	}
}

/* ---- schemas/vectors.txt ---- */

TEST(vectors)
{
	struct vector vector;
	bool seen[SCHEMA_RULES] = {false};
	FILE *file = vectors_open();

	while (vectors_next(file, &vector)) {
		const struct schema_rule *rule = schema_find(vector.name);

		if (vector.name[0] == '\0')
			continue;
		assert_non_null(rule);
		seen[rule - schema_rules] = true;
		assert_int_equal(
			wire_check(rule, view_of(vector.bytes, vector.size),
				again, sizeof(again)),
			ERR_OK);
	}
	fclose(file);
	for (size_t i = 0; i < SCHEMA_RULES; i++)
		assert_true(seen[i]);
}

/* Append [1, "x"] to the message's array, as a later release may do. */
static size_t add_field(uint8_t *bytes, size_t size)
{
	static const uint8_t more[] = {0x92, 0x01, 0xa1, 'x'};

	bytes[0]++; /* msgpack array length, below 15 here */
	memcpy(bytes + size, more, sizeof(more));
	return size + sizeof(more);
}

TEST(later_fields)
{
	struct vector vector;
	struct hello hello;
	struct head head;
	size_t size;

	vectors_find(&vector, "hello", "greatest");
	memcpy(sample, vector.bytes, vector.size);
	size = add_field(sample, vector.size);
	assert_int_equal(hello_decode(&hello, view_of(sample, size)), ERR_OK);
	assert_int_equal(hello.wire_version, 255);
	assert_int_equal(
		hello_decode(&hello, view_of(sample, size - 1)), ERR_ENCODING);
	/* The schema allows no added values in `head`. */
	vectors_find(&vector, "head", "greatest");
	memcpy(sample, vector.bytes, vector.size);
	size = add_field(sample, vector.size);
	assert_int_equal(
		head_decode(&head, view_of(sample, size)), ERR_ENCODING);
}

/* An earlier release leaves out fields that were added later. */
TEST(earlier_fields)
{
	static const uint8_t whole[] = {0x93, 0xa1, 'x', 0xa1, 'y', 0xc4, 0x00};
	static const uint8_t code_only[] = {0x91, 0xa1, 'x'};
	static const uint8_t nothing[] = {0x90};
	struct refused refused;

	assert_int_equal(
		refused_decode(&refused, view_of(whole, sizeof(whole))),
		ERR_OK);
	assert_int_equal(refused.text.size, 1);
	memset(&refused, 0xee, sizeof(refused));
	assert_int_equal(
		refused_decode(&refused, view_of(code_only, sizeof(code_only))),
		ERR_OK);
	assert_int_equal(refused.code.size, 1);
	assert_int_equal(refused.text.size, 0);
	assert_int_equal(refused.details.size, 0);
	/* A refusal always has a code. */
	assert_int_equal(
		refused_decode(&refused, view_of(nothing, sizeof(nothing))),
		ERR_ENCODING);
}

/* A short rule has no last field if that is 0. So releases from before the
 * field read and write the same bytes. */
TEST(short_rule)
{
	struct vote_statement statement;
	struct vector old, vector;

	vectors_find(&old, "vote_statement", "least");
	assert_int_equal(old.bytes[0], 0x94);
	assert_int_equal(
		vote_statement_decode(&statement, view_of(old.bytes, old.size)),
		ERR_OK);
	assert_int_equal(statement.round, 0);
	vectors_find(&vector, "vote_statement", "voted");
	assert_int_equal(vector.bytes[0], 0x96);
	vector.bytes[0] = 0x95;
	vector.size -= 3 + ID_SIZE; /* its voter set */
	assert_int_equal(vote_statement_decode(&statement,
				 view_of(vector.bytes, vector.size)),
		ERR_OK);
	assert_int_equal(statement.round, 3);
	vector.bytes[vector.size - 1] = 0; /* a round of 0 is left out */
	assert_int_equal(vote_statement_decode(&statement,
				 view_of(vector.bytes, vector.size)),
		ERR_ENCODING);
	vector.bytes[vector.size - 1] = 3;
	vector.bytes[vector.size] = 0x90; /* and so is an empty list */
	vector.bytes[0] = 0x96;
	assert_int_equal(vote_statement_decode(&statement,
				 view_of(vector.bytes, vector.size + 1)),
		ERR_ENCODING);
}

static void assert_text(struct view view, const char *text)
{
	assert_true(view_equal(view, view_text(text)));
}

/* Each value of a message is decoded into the right field. */
TEST(fields)
{
	struct vector vector;
	struct tx tx;
	struct op_reserve op;

	vectors_find(&vector, "tx", "pair");
	assert_int_equal(
		tx_decode(&tx, view_of(vector.bytes, vector.size)), ERR_OK);
	assert_int_equal(tx.id.bytes[1], 0x11);
	assert_int_equal(tx.wallet.bytes[0], 0x03);
	assert_int_equal(tx.valid_until, UINT64_C(1767225720000));
	assert_int_equal(tx.mode, 0);
	assert_int_equal(tx.ops_count, 2);
	assert_int_equal(tx.ops[1].kind, OP_RESERVE);
	assert_int_equal(op_reserve_decode(&op, tx.ops[1].body), ERR_OK);
	assert_text(op.port, "narita");
	assert_text(op.pad, "b2");
	assert_int_equal(op.start, UINT64_C(1767227100000));
	assert_int_equal(op.end, UINT64_C(1767227400000));
	assert_text(op.aircraft, "JA001P");
	assert_int_equal(op.pair, 1);
	assert_int_equal(op.movement, 2);
}

TEST(refusals)
{
	struct vector vector;
	struct tx tx, zero;
	size_t size;

	memset(&zero, 0, sizeof(zero));
	vectors_find(&vector, "tx", "pair");
	vector.bytes[0] = 0x94; /* wrong length of the array */
	memset(&tx, 0xee, sizeof(tx));
	assert_int_equal(tx_decode(&tx, view_of(vector.bytes, vector.size)),
		ERR_ENCODING);
	assert_memory_equal(&tx, &zero, sizeof(tx));
	vector.bytes[0] = 0x95;
	assert_int_equal(
		tx_decode(&tx, view_of(vector.bytes, vector.size)), ERR_OK);
	size = tx_encode(again, vector.size, &tx);
	assert_int_equal(size, vector.size);
	assert_int_equal(tx_encode(again, vector.size - 1, &tx), 0);
	tx.mode = 2;
	assert_int_equal(tx_encode(again, sizeof(again), &tx), 0);
	tx.mode = 1;
	tx.ops_count = 0;
	assert_int_equal(tx_encode(again, sizeof(again), &tx), 0);
	tx.ops_count = TX_OPS_MAX + 1;
	assert_int_equal(tx_encode(again, sizeof(again), &tx), 0);
}

/* A block with one transaction can already exceed the limit in bytes. */
TEST(limit)
{
	static struct block block;
	static uint8_t item[30000];
	size_t size;

	block.header = view_of(item, 200);
	block.txs_count = 1;
	block.txs[0] = view_of(item, sizeof(item));
	block.receipts_count = 1;
	block.receipts[0] = view_of(item, 29000);
	size = block_encode(again, sizeof(again), &block);
	assert_true(size > 59000 && size < 60000);
	assert_int_equal(block_decode(&block, view_of(again, size)), ERR_OK);
	block.receipts[0] = view_of(item, sizeof(item));
	assert_int_equal(block_encode(again, sizeof(again), &block), 0);
	assert_int_equal(
		block_decode(&block, view_of(again, 60001)), ERR_LENGTH);
}

TEST(table)
{
	assert_string_equal(message_name(MESSAGE_TX), "tx");
	assert_string_equal(message_name(MESSAGE_TOPIC_CHAIN), "topic_chain");
	assert_null(message_name(0));
	assert_null(message_name(255));
	assert_true(message_signed(MESSAGE_TX));
	assert_false(message_signed(MESSAGE_HELLO));
	assert_false(message_signed(0));
	assert_string_equal(schema_of_op(OP_CANCEL)->name, "op_cancel");
	assert_null(schema_of_op(0));
	assert_null(schema_find("no_such_rule"));
	assert_int_equal(schema_find("block")->bytes_max, 60000);
}
