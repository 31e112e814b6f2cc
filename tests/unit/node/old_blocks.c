/* tests/unit/node/old_blocks.c -- a node accepts old blocks and headers from a
 * peer only if they lead to a block of its own. system/test_new_disks.py has
 * honest peers. */
/* test: short */
#include "io_fixture.h"

enum { COUNT = ANCESTORS_SPAN + 3, ROOM = 600 };

static uint8_t room[COUNT + 1][ROOM];
static struct block_ref chain[COUNT + 1]; /* by height */

/* Make an empty block, which is validly signed. Each time gives another one. */
static void make_block(uint64_t height, uint64_t time)
{
	static struct block block;
	const struct hash *network = &bench.genesis->network;
	uint8_t bytes[BLOCK_HEADER_BYTES_MAX];
	struct header header = {
		.version = 1,
		.network = *network,
		.height = height,
		.parent = chain[height - 1].hash,
		.time = time,
		.proposer = node_keys(0)->key,
		.tx_root = block_items_root(NULL, 0),
		.receipt_root = block_items_root(NULL, 0),
		.engine = view_text("x"),
	};

	block.header =
		view_of(bytes, header_encode(bytes, sizeof(bytes), &header));
	signature_make(&block.signature, node_keys(0),
		message_name(MESSAGE_BLOCK), network, block.header);
	size_t size = block_encode(room[height], ROOM, &block);
	assert_int_equal(block_open(&chain[height], view_of(room[height], size),
				 network),
		ERR_OK);
}

static void make_chain(void)
{
	for (uint64_t height = 1; height <= COUNT; height++)
		make_block(height, height);
}

/* Offer the blocks 1 to 3 to a log that begins with block 4. */
static enum err store_first_blocks(void)
{
	static struct backfill_batch batch;
	struct block_log *log;
	uint64_t bad;

	assert_int_equal(block_log_open(&log, top, &bad, bench.why), ERR_OK);
	block_log_reset(log, 3);
	block_log_append(log, 4, chain[4].bytes);

	batch.network = bench.genesis->network;
	batch.prefix = log_prefix_new(log, 3);
	batch.height = batch.count = 3;
	batch.hash = chain[4].header.parent;
	for (size_t i = 0; i < 3; i++)
		batch.blocks[i] = chain[i + 1].bytes;
	backfill_store(&batch);
	assert_int_equal(batch.is_finished, batch.err == ERR_OK);
	assert_int_equal(batch.height, batch.err == ERR_OK ? 0 : 2);

	log_prefix_free(&batch.prefix);
	block_log_close(&log);
	return batch.err;
}

TEST(a_block_of_another_chain_is_refused)
{
	make_chain();
	assert_int_equal(store_first_blocks(), ERR_OK);
	make_block(2, 99);
	assert_int_equal(store_first_blocks(), ERR_PARENT);
}

TEST(an_invalid_signature_or_body_under_the_right_header_is_refused)
{
	static struct block block;
	uint8_t bytes[2 * ROOM];

	make_chain();
	assert_int_equal(block_decode(&block, chain[2].bytes), ERR_OK);
	block.signature.bytes[0] ^= 1;
	chain[2].bytes =
		view_of(bytes, block_encode(bytes, sizeof(bytes), &block));
	assert_int_equal(store_first_blocks(), ERR_SIGNATURE);

	block.signature.bytes[0] ^= 1;
	block.txs_count = block.receipts_count = 1;
	block.txs[0] = block.receipts[0] = block.header;
	chain[2].bytes =
		view_of(bytes, block_encode(bytes, sizeof(bytes), &block));
	assert_int_equal(store_first_blocks(), ERR_ROOT);
}

static enum err follow_from(struct ancestors *walk, uint64_t first)
{
	struct headers headers = {.headers_count = 0};

	for (uint64_t height = first; height <= walk->height; height++)
		headers.headers[headers.headers_count++] =
			(struct signed_header){chain[height].header_bytes,
				chain[height].signature};
	return ancestors_follow(walk, &headers, &bench.genesis->network);
}

TEST(a_voter_signs_only_ancestors_of_its_own_blocks)
{
	make_chain();
	struct ancestors walk = {
		.wanted = 5, .height = COUNT, .hash = chain[COUNT].hash};

	assert_int_equal(follow_from(&walk, ANCESTORS_SPAN), ERR_LENGTH);
	assert_int_equal(follow_from(&walk, ANCESTORS_SPAN + 1), ERR_OK);
	assert_true(hash_equal(&walk.marks[0], &chain[ANCESTORS_SPAN].hash));

	make_block(5, 99);
	assert_int_equal(follow_from(&walk, 5), ERR_PARENT);
	assert_int_equal(walk.statements[5].height, 0);

	make_block(5, 5);
	assert_int_equal(follow_from(&walk, 5), ERR_OK);
	assert_true(hash_equal(&walk.statements[5].hash, &chain[5].hash));
	free(walk.marks);
}
