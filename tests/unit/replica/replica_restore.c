/* tests/unit/replica/replica_restore.c -- the verdicts of a replica on its
 * disk. */
/* test: short */
#include "replica_fixture.h"

#include "gen/common.h"
#include "ledger/envelope.h"

AROUND_EACH(set_up, tear_down);

static void record_effect(const struct replica_effect *effect)
{
	(void)effect;
}

/* Let a node make block 1. */
static struct block_ref block_of(int proposer)
{
	return build_as(&self.maker, proposer, T0 + 1, true);
}

/* The same, on another genesis, so that the block's state root is wrong. */
static struct block_ref invalid_block_for(const char *engine, int proposer)
{
	static struct genesis other;

	other = *self.genesis;
	other.parties[0].quota++;
	chain_fixture_close(&self.maker);
	chain_fixture_open(&self.maker, &other, &state_limits_small);
	chain_init(self.maker.chain, self.maker.memory.state, &other,
		engine_find(engine)->chain);
	return block_of(proposer);
}

static struct block_ref invalid_block_of(int proposer)
{
	return invalid_block_for("raft", proposer);
}

/* Return the verdict on block 1 of a log that ends at `tip`. */
static enum restore_action on_block(
	uint64_t tip, enum err err, struct block_ref block)
{
	free(self.memory);
	self.disk.tip = tip;
	assert_int_equal(open_replica("raft", MINE_NEVER).action, RESTORE_READ);
	return replica_restore_block(self.replica, err, block.bytes, NULL)
		.action;
}

TEST(valid_blocks_are_read_to_the_tip)
{
	struct block_ref block = block_of(1);

	assert_int_equal(on_block(2, ERR_OK, block), RESTORE_READ);
	assert_int_equal(on_block(1, ERR_OK, block), RESTORE_DONE);
	assert_int_equal(tip_height(), 1);
}

TEST(a_block_that_cannot_be_read)
{
	struct block_ref block = block_of(1);

	assert_int_equal(on_block(1, ERR_DAMAGED, block), RESTORE_REPAIR);
	assert_int_equal(on_block(1, ERR_IO, block), RESTORE_BAD_BLOCK);
}

/* The log can have a block that this node would have refused, if the node
 * stopped before it executed the block. */
TEST(a_block_of_no_voter_is_removed)
{
	assert_int_equal(
		on_block(1, ERR_OK, block_of(NODES)), RESTORE_TRUNCATE);
}

TEST(an_invalid_block_may_be_final_without_byzantine_nodes)
{
	assert_int_equal(
		on_block(1, ERR_OK, invalid_block_of(1)), RESTORE_DISCARD);
	assert_int_equal(
		on_block(1, ERR_OK, invalid_block_of(0)), RESTORE_BAD_BLOCK);

	self.genesis->max_faulty = 1;
	assert_int_equal(
		on_block(1, ERR_OK, invalid_block_of(1)), RESTORE_TRUNCATE);
}

TEST(an_invalid_block_stays_if_it_was_accepted_once)
{
	struct block_ref block = invalid_block_of(1);

	assert_int_equal(on_block(REPLICA_UNVERIFIED_MAX, ERR_OK, block),
		RESTORE_DISCARD);
	assert_int_equal(on_block(REPLICA_UNVERIFIED_MAX + 1, ERR_OK, block),
		RESTORE_BAD_BLOCK);

	self.disk.final_height = 1;
	assert_int_equal(on_block(1, ERR_OK, block), RESTORE_BAD_BLOCK);
}

/* Return the verdict of a bft node whose record has a lock at height 1. */
static enum restore_action on_locked(struct block_ref block, struct hash locked)
{
	static uint8_t record[48 + HASH_SIZE] = {[7] = 1, [15] = 1, [23] = 1};

	memcpy(record + 48, locked.bytes, HASH_SIZE);
	free(self.memory);
	self.disk.tip = 1;
	self.disk.record = view_of(record, sizeof(record));
	assert_int_equal(open_replica("bft", MINE_NEVER).action, RESTORE_READ);
	return replica_restore_block(self.replica, ERR_OK, block.bytes, NULL)
		.action;
}

TEST(a_lock_shows_only_that_its_own_block_was_accepted)
{
	struct block_ref block = invalid_block_for("bft", 1);

	self.genesis->max_faulty = 1;
	assert_int_equal(on_locked(block, block.hash), RESTORE_BAD_BLOCK);
	assert_int_equal(
		on_locked(block, (struct hash){{1}}), RESTORE_TRUNCATE);
}

TEST(the_signature_of_a_recent_block_is_verified)
{
	static uint8_t bytes[BLOCK_BYTES_MAX];
	static struct block body;
	struct block_ref block = block_of(1);

	assert_int_equal(block_decode(&body, block.bytes), ERR_OK);
	body.signature.bytes[9] ^= 1;
	block.bytes = view_of(bytes, block_encode(bytes, sizeof(bytes), &body));
	assert_int_equal(on_block(1, ERR_OK, block), RESTORE_DISCARD);
}

TEST(a_transaction_of_an_unknown_version_asks_for_no_new_release)
{
	static uint8_t tx[TX_BYTES_MAX], bytes[BLOCK_BYTES_MAX], zeros[100];
	static struct block body;
	struct block_ref block = block_of(1);
	struct envelope envelope = {.version = ENCODING_VERSION + 1,
		.type = MESSAGE_TX,
		.body = view_of(zeros, sizeof(zeros)),
		.signature = view_of(zeros, SIGNATURE_SIZE)};

	assert_int_equal(block_decode(&body, block.bytes), ERR_OK);
	body.txs[body.txs_count++] =
		view_of(tx, envelope_encode(tx, sizeof(tx), &envelope));
	block.bytes = view_of(bytes, block_encode(bytes, sizeof(bytes), &body));
	self.genesis->max_faulty = 1;
	assert_int_equal(on_block(1, ERR_OK, block), RESTORE_TRUNCATE);
}

/* Return the verdict on a snapshot at height 1, and a log of (base, tip]. */
static enum restore_action on_snapshot(uint64_t base, uint64_t tip,
	const struct block_ref *block, const struct hash *logged)
{
	static uint8_t bytes[1 << 20];
	struct stored_snapshot snapshot = {block->header_bytes,
		block->signature,
		state_save(chain_state(self.maker.chain), bytes), logged};

	free(self.memory);
	self.disk.base = base;
	self.disk.tip = tip;
	init_replica("raft", MINE_NEVER);

	struct restore_verdict verdict =
		replica_restore_snapshot(self.replica, &snapshot);
	while (verdict.action == RESTORE_LOAD) {
		size_t offset = replica_load_offset(self.replica);

		verdict = replica_restore_state(self.replica, &snapshot,
			view_of(bytes + offset, snapshot.size - offset));
	}
	return verdict.action;
}

TEST(the_log_must_continue_the_snapshot)
{
	struct block_ref block = block_of(1);
	struct hash other = {{1}};

	assert_int_equal(on_snapshot(0, 1, &block, &block.hash), RESTORE_DONE);
	assert_int_equal(on_snapshot(1, 2, &block, NULL), RESTORE_READ);
	assert_int_equal(replica_final(self.replica), 1);

	assert_int_equal(on_snapshot(0, 2, &block, &other), RESTORE_RESET);
	assert_int_equal(on_snapshot(2, 3, &block, NULL), RESTORE_CLEAR);
}

/* Return a block with the bytes of its changed header. */
static struct block_ref encoded_again(struct block_ref block)
{
	static uint8_t bytes[BLOCK_HEADER_BYTES_MAX];

	block.header_bytes = view_of(
		bytes, header_encode(bytes, sizeof(bytes), &block.header));
	return block;
}

/* The log must stay for the release that can read the snapshot. */
TEST(a_snapshot_of_another_release)
{
	struct block_ref block = block_of(1);

	block.header.version++;
	block = encoded_again(block);
	assert_int_equal(on_snapshot(1, 1, &block, NULL), RESTORE_BAD_SNAPSHOT);
}

TEST(a_wrong_snapshot_is_not_needed_with_the_whole_log)
{
	struct block_ref block = block_of(1);

	block.header.state_root.bytes[0] ^= 1;
	block = encoded_again(block);
	assert_int_equal(on_snapshot(1, 1, &block, NULL), RESTORE_CLEAR);
	assert_int_equal(on_snapshot(0, 1, &block, &block.hash), RESTORE_READ);
	assert_int_equal(
		replica_restore_block(self.replica, ERR_OK, block.bytes, NULL)
			.action,
		RESTORE_DONE);
}

TEST(the_disk_of_another_node)
{
	struct block_ref block = block_of(1);

	self.disk.owner = node_keys(1)->key;
	assert_int_equal(on_block(1, ERR_OK, block), RESTORE_BAD_OWNER);
	self.disk.must_recover = true;
	assert_int_equal(on_block(1, ERR_OK, block), RESTORE_DONE);
}

TEST(a_disk_from_before_a_reset_of_the_members)
{
	struct block_ref block = block_of(1);
	struct vote_statement reset = statement_of(&block);

	assert_int_equal(on_block(1, ERR_OK, block), RESTORE_DONE);
	assert_false(replica_predates_reset(self.replica, &reset, &block.hash));
	reset.hash.bytes[0] ^= 1;
	assert_true(replica_predates_reset(self.replica, &reset, &block.hash));
	reset.height = 2;
	assert_true(replica_predates_reset(self.replica, &reset, NULL));
}
