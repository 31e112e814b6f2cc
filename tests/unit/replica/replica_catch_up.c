/* tests/unit/replica/replica_catch_up.c -- a follower of `raft` executes many
 * blocks of which it has no certificate yet. */
/* test: short sanitized */
#include "replica_fixture.h"

#include "consensus/raft/raft.h"
#include "contract/snapshot.h"

AROUND_EACH(set_up, tear_down);

enum { TERM = 7, BLOCKS = 40 }; /* TERM: that of the blocks of build_as */

/* The last effect of each kind. */
static struct replica_effect replay, fetch, precommit, halt, certified;

static void record_effect(const struct replica_effect *effect)
{
	if (effect->type == REPLICA_EFFECT_REPLAY)
		replay = *effect;
	if (effect->type == REPLICA_EFFECT_FETCH)
		fetch = *effect;
	if (effect->type == REPLICA_EFFECT_SIGNED)
		precommit = *effect;
	if (effect->type == REPLICA_EFFECT_HALT)
		halt = *effect;
	if (effect->type == REPLICA_EFFECT_CERTIFIED)
		certified = *effect;
}

static void receive(struct raft_message message, const struct view *block)
{
	uint8_t bytes[RAFT_MESSAGE_BYTES_MAX];
	size_t size = raft_message_encode(bytes, sizeof(bytes), &message);

	assert_int_equal(step_receive(&node_keys(1)->key, view_of(bytes, size),
				 block, block != NULL),
		ERR_OK);
	dispatch();
}

/* Return a block on top of the maker's tip. */
static struct block_ref next_block(void)
{
	return build_as(&self.maker, 1, self.tick.wall++, true);
}

static void append(uint64_t term, struct block_ref block, uint64_t commit)
{
	receive(
		(struct raft_message){
			.kind = RAFT_APPEND,
			.term = term,
			.height = block.header.height - 1,
			.log_term = block.header.height > 1 ? TERM : 0,
			.commit = commit,
			.hash = block.header.parent,
		},
		&block.bytes);
}

/* The leader says that the blocks up to `commit` are committed. */
static void catch_up(uint64_t commit)
{
	replay = fetch = halt = certified =
		(struct replica_effect){.height = 0};
	open_replica("raft", MINE_NEVER);
	start_replica();
	for (int i = 0; i < BLOCKS; i++)
		append(TERM, next_block(), commit);
	assert_int_equal(tip_height(), BLOCKS);
	assert_int_equal(replica_final(self.replica), 0);
}

static uint64_t undo_limit(void)
{
	return chain_undo_limit(replica_chain(self.replica));
}

TEST(only_committed_blocks_lose_their_undo_history)
{
	catch_up(BLOCKS / 2);
	assert_in_range(undo_limit(), 1, BLOCKS / 2);
}

TEST(a_revert_beyond_the_history_replays_the_log)
{
	static const uint8_t next_term[] = {0x91, TERM + 1};
	struct chain_template template = {
		.now = self.tick.wall,
		.proposer = node_keys(1),
		.engine = view_of(next_term, sizeof(next_term)),
	};
	struct block_ref block;

	catch_up(2 * BLOCKS);
	chain_disconnect(self.maker.chain, 2);
	chain_build(self.maker.chain, self.maker.pool, &template,
		self.maker.block, &block, NULL);
	append(TERM + 1, block, 0);
	assert_int_equal(replay.height, 2);
}

/* Let the leader send a block whose proposer is no voter. */
static struct block_ref append_foreign(void)
{
	struct block_ref block = build_as(&self.maker, 7, self.tick.wall, true);

	append(TERM, block, 0);
	return block;
}

TEST(a_block_of_a_non_voter_is_not_executed)
{
	catch_up(0);
	append_foreign();
	assert_int_equal(tip_height(), BLOCKS);
	assert_int_equal(halt.height, 0);
}

static void ask_for_certificate(uint64_t height)
{
	struct vote_statement statement = {.height = height, .hash = {{1}}};

	step((struct replica_event){.type = REPLICA_EVENT_CERTIFY,
		.certify.statement = &statement});
	dispatch();
}

/* Then the error is in this node. Its clients do not wait in vain. */
TEST(a_node_halts_if_a_quorum_signs_a_block_that_it_has_refused)
{
	catch_up(0);
	struct block_ref block = append_foreign();
	struct vote_statement statement = statement_of(&block);

	ask_for_certificate(1);
	sign_as(1, &statement);
	assert_int_equal(halt.height + certified.height, 0);

	sign_as(2, &statement);
	assert_int_equal(halt.height, BLOCKS + 1);
	assert_int_equal(halt.err, ERR_ROOT);
	assert_int_equal(replica_final(self.replica), 0);
	assert_int_equal(certified.height, 1);
	assert_int_equal(certified.bytes.size, 0);
}

/* The leader has deleted the next blocks meanwhile. */
static void skip_to_snapshot(void)
{
	static uint8_t saved[1 << 20];

	for (int i = 0; i < 5; i++)
		next_block();

	struct block_ref block = next_block();
	receive(
		(struct raft_message){
			.kind = RAFT_SNAPSHOT,
			.term = TERM,
			.height = block.header.height,
			.log_term = TERM,
			.commit = block.header.height,
			.hash = block.hash,
		},
		NULL);
	assert_int_equal(fetch.height, block.header.height);

	struct view bytes =
		view_of(saved, state_save(self.maker.memory.state, saved));
	step((struct replica_event){.type = REPLICA_EVENT_FETCHED,
		.fetched = {.task = fetch.task,
			.block = &block,
			.size = bytes.size}});
	dispatch();
	step((struct replica_event){.type = REPLICA_EVENT_LOAD, .load = bytes});
	dispatch();
	assert_int_equal(replica_final(self.replica), block.header.height);
}

TEST(a_snapshot_replaces_blocks_that_cannot_be_reverted)
{
	catch_up(2 * BLOCKS);
	assert_true(undo_limit() > 0);
	skip_to_snapshot();
}

/* True if the node signs a final block for a peer that asks. */
static bool signs_on_request(uint64_t height)
{
	struct vote_statement statement = {.height = height, .hash = {{1}}};

	precommit.height = 0;
	step((struct replica_event){.type = REPLICA_EVENT_QUERY,
		.query = {.from = node_keys(1)->key,
			.height = height,
			.statement = &statement}});
	dispatch();
	return precommit.height == height;
}

/* A lying leader may have given the other nodes another block. A signature of
 * that one would be evidence against this node. */
TEST(a_snapshot_does_not_release_signed_heights)
{
	self.genesis->max_faulty = 1;
	catch_up(BLOCKS);
	assert_int_equal(self.replica->host.status.promised, BLOCKS);

	skip_to_snapshot();
	assert_false(signs_on_request(BLOCKS));
	assert_true(signs_on_request(BLOCKS + 1));
}

TEST(nor_does_a_snapshot_of_a_later_engine)
{
	struct view record;

	self.genesis->max_faulty = 1;
	catch_up(BLOCKS);
	self.replica->epoch.current.since = BLOCKS + 5;
	assert_false(epoch_load_record(self.replica, &record));
	assert_true(epoch_signed_another(self.replica, BLOCKS));
}

/* No block takes a transaction that is valid for hours. */
TEST(a_return_is_announced_again_after_the_clock_was_ahead)
{
	self.disk.must_recover = true;
	open_replica("raft", MINE_NEVER);
	self.tick.wall += 9 * HOUR;
	start_replica();
	assert_true(self.replica->recovery.until > self.tick.wall);

	self.tick.wall -= 9 * HOUR;
	append(TERM, next_block(), 0);
	assert_in_range(self.replica->recovery.until, self.tick.wall,
		self.tick.wall + TX_VALID_MS_MAX);
}

/* The mempool drops the announcement at an old block that removes this node. A
 * later block adds the node again. */
TEST(a_return_is_announced_again_after_the_mempool_has_dropped_it)
{
	self.disk.must_recover = true;
	open_replica("raft", MINE_NEVER);
	start_replica();
	struct mempool *pool = self.replica->pool.txs;
	assert_int_equal(mempool_count(pool), 1);

	mempool_remove(pool, &node_keys(0)->key, &self.replica->recovery.id);
	append(TERM, next_block(), 0);
	assert_int_equal(mempool_count(pool), 1);
}
