/* tests/unit/contract/forged.c -- a block with forged content is refused with
 * the right error, and changes nothing.
 *
 * Each test changes one thing in a valid block.
 */
/* test: short sanitized */
#include "unit/fixtures/chain_fixture.h"

struct forgery {
	struct genesis *genesis;
	struct chain_fixture maker, checker;
	struct tx_builder *builder;
	struct block *body;
	struct header header;
	uint8_t bytes[BLOCK_BYTES_MAX];
	uint8_t header_bytes[BLOCK_HEADER_BYTES_MAX];
};

static struct forgery *forgery_new(void)
{
	struct forgery *f = calloc(1, sizeof(*f));

	f->genesis = genesis_new();
	f->builder = malloc(sizeof(*f->builder));
	f->body = malloc(sizeof(*f->body));
	chain_fixture_open(&f->maker, f->genesis, &state_limits_small);
	chain_fixture_open(&f->checker, f->genesis, &state_limits_small);
	for (uint64_t i = 1; i <= 3; i++) {
		start_tx(f->builder, ALICE, i, T0 + MINUTE, TX_MODE_ALL);
		add_reservation(f->builder, "east");
		assert_int_equal(
			pool_put(&f->maker, f->builder, ALICE, f->genesis),
			ERR_OK);
	}
	struct block_ref block = build(&f->maker, T0 + 10, true);
	assert_int_equal(block_decode(f->body, block.bytes), ERR_OK);
	f->header = block.header;
	return f;
}

static void forgery_free(struct forgery *f)
{
	chain_fixture_close(&f->maker);
	chain_fixture_close(&f->checker);
	free(f->body);
	free(f->builder);
	free(f->genesis);
	free(f);
}

/* Make a block from the forged fields, and let the chain `checker` connect it.
 * Return the result. A refused block must change nothing. `fix_roots`: first
 * compute the roots of transactions and receipts again. */
static enum err connect_forged(struct forgery *f, bool fix_roots)
{
	struct block *body = f->body;
	struct block_ref block;
	struct hash before = root_of(&f->checker);
	struct chain_tip tip = chain_tip(f->checker.chain);

	if (fix_roots) {
		f->header.tx_root =
			block_items_root(body->txs, body->txs_count);
		f->header.receipt_root =
			block_items_root(body->receipts, body->receipts_count);
	}
	size_t size = header_encode(
		f->header_bytes, sizeof(f->header_bytes), &f->header);
	body->header = view_of(f->header_bytes, size);
	size = block_encode(f->bytes, sizeof(f->bytes), body);
	assert_true(size > 0);
	assert_int_equal(block_open(&block, view_of(f->bytes, size),
				 &f->genesis->network),
		ERR_OK);
	f->checker.transitions->count = 1;
	enum err err =
		chain_connect(f->checker.chain, &block, f->checker.transitions);
	struct hash after = root_of(&f->checker);
	struct chain_tip now = chain_tip(f->checker.chain);
	if (err != ERR_OK) {
		assert_true(hash_equal(&before, &after));
		assert_true(hash_equal(&tip.hash, &now.hash));
		assert_int_equal(tip.height, now.height);
		assert_int_equal(f->checker.transitions->count, 1);
	}
	return err;
}

/* Return ALICE's signed transaction. Only the last two results stay valid. */
static struct view signed_tx(struct forgery *f)
{
	static uint8_t bytes[2][TX_BYTES_MAX];
	static size_t next;

	next = !next;
	size_t size = tx_sign(bytes[next], &f->builder->tx, keys_of(ALICE),
		&f->genesis->network);
	assert_true(size > 0);
	return view_of(bytes[next], size);
}

/* After a jump, `set_time` needs room for its transaction and its block. */
TEST(no_block_jumps_to_the_end_of_time)
{
	const time_ms year_2090 = 3786912000000, year_2100 = 4102444800000;
	struct forgery *f = forgery_new();

	/* Earlier versions refuse only this block's expired transactions. */
	f->header.time = (uint64_t)year_2090 + 1;
	assert_int_equal(connect_forged(f, false),
		test_protocol() >= 3 ? ERR_TIME : ERR_EXPIRED);

	/* A proposer whose clock is beyond the limit builds valid blocks. */
	chain_disconnect(f->maker.chain, 0);
	for (time_ms i = 0; i < 2; i++) {
		struct block_ref block = build(&f->maker, year_2100 + 1, true);
		assert_int_equal(block.header.time, year_2090 + i);
		assert_int_equal(
			chain_connect(f->checker.chain, &block, NULL), ERR_OK);
	}
	forgery_free(f);
}

TEST(forged_header)
{
	struct forgery *f = forgery_new();
	struct header good = f->header;

	f->header.chain = 1;
	assert_int_equal(connect_forged(f, false), ERR_PARENT);
	f->header = good;
	f->header.height = 2;
	assert_int_equal(connect_forged(f, false), ERR_PARENT);
	f->header = good;
	f->header.parent.bytes[0] ^= 1;
	assert_int_equal(connect_forged(f, false), ERR_PARENT);
	f->header = good;
	f->header.time = (uint64_t)T0;
	assert_int_equal(connect_forged(f, false), ERR_TIME);
	f->header = good;
	f->header.tx_root.bytes[31] ^= 1;
	assert_int_equal(connect_forged(f, false), ERR_ROOT);
	f->header = good;
	f->header.receipt_root.bytes[31] ^= 1;
	assert_int_equal(connect_forged(f, false), ERR_ROOT);
	f->header = good;
	f->header.state_root.bytes[0] ^= 1;
	assert_int_equal(connect_forged(f, false), ERR_ROOT);
	f->header = good;
	f->header.time++;
	assert_int_equal(connect_forged(f, false), ERR_ROOT);
	f->header = good;
	assert_int_equal(connect_forged(f, false), ERR_OK);
	assert_same(&f->maker, &f->checker);
	assert_int_equal(connect_forged(f, false), ERR_PARENT);
	forgery_free(f);
}

TEST(forged_body)
{
	struct forgery *f = forgery_new();
	struct block *body = f->body;
	struct block good = *body;
	struct receipt receipt;
	uint8_t bytes[1000];

	/* A receipt with a false code is refused. */
	assert_int_equal(receipt_decode(&receipt, body->receipts[1]), ERR_OK);
	receipt.ops[0].code = REFUSAL_QUOTA;
	body->receipts[1] =
		view_of(bytes, receipt_encode(bytes, sizeof(bytes), &receipt));
	assert_int_equal(connect_forged(f, true), ERR_ROOT);
	*body = good;

	/* Refused: transactions in another order, a missing one, a missing
	 * receipt. */
	body->txs[0] = good.txs[1];
	body->txs[1] = good.txs[0];
	assert_int_equal(connect_forged(f, true), ERR_ROOT);
	*body = good;
	body->txs_count = 2;
	body->receipts_count = 2;
	assert_int_equal(connect_forged(f, true), ERR_ROOT);
	body->txs_count = 3;
	assert_int_equal(connect_forged(f, true), ERR_ENCODING);
	*body = good;

	/* Refused: a transaction that occurs twice, or whose id was used. */
	body->txs[1] = good.txs[0];
	assert_int_equal(connect_forged(f, true), ERR_REPLAY);
	start_tx(f->builder, ALICE, 1, T0 + MINUTE, TX_MODE_EACH);
	add_reservation(f->builder, "east");
	body->txs[1] = signed_tx(f);
	assert_int_equal(connect_forged(f, true), ERR_REPLAY);
	*body = good;

	/* Refused: a transaction that has expired, or is valid for too long. */
	start_tx(f->builder, ALICE, 9, T0 + 10, TX_MODE_ALL);
	add_reservation(f->builder, "east");
	body->txs[2] = signed_tx(f);
	assert_int_equal(connect_forged(f, true), ERR_EXPIRED);
	start_tx(f->builder, ALICE, 9, T0 + 11 + TX_VALID_MS_MAX, TX_MODE_ALL);
	add_reservation(f->builder, "east");
	body->txs[2] = signed_tx(f);
	assert_int_equal(connect_forged(f, true), ERR_EXPIRED);
	*body = good;

	/* Refused: bytes that are no transaction. */
	body->txs[2] = view_of("not a transaction", 17);
	assert_int_equal(connect_forged(f, true), ERR_ENCODING);
	*body = good;

	assert_int_equal(connect_forged(f, true), ERR_OK);
	forgery_free(f);
}
