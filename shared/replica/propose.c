/* replica/propose.c -- batching transactions into blocks. */
#include "replica/propose.h"

#include "consensus/entries.h"
#include "replica/replica_state.h"

enum { BUILD_UNCOMMITTED_MAX = 4 };

/* ---- waiting for the wallets of the last block ----
 *
 * A busy wallet sends its next requests when its last ones are answered. So
 * busy wallets form convoys, which take turns: each waits for the block of
 * another. If the proposer waits once for the wallets that have just been
 * answered, they all share one block from then on, with its signatures, syncs
 * and round trips. A journal's group commit does the same (max_batch_time in
 * ext4(5)).
 *
 * There is no wait after a block with one transaction, and an urgent
 * transaction ends the wait. If the wallets do not come back in time, the
 * proposer waits after fewer and fewer blocks. */

static bool is_complete(const struct replica *replica)
{
	struct mempool_item item;
	uint64_t cursor = 0;

	if (mempool_count(replica->pool.txs) >= replica->convoy.expected)
		return true;
	while (mempool_next(replica->pool.txs, &cursor, &item)) {
		if (item.is_urgent)
			return true;
	}
	return false;
}

/* Return how long to wait for so many transactions. Independent transactions
 * can fill a wait, too, and each block would then be larger than the last. So
 * only a network whose blocks take long waits long. */
static time_ms wait_for(const struct replica *replica, uint64_t answered)
{
	uint64_t executed_at = max((uint64_t)replica->convoy.built_at,
		(uint64_t)replica->pool.block_at);
	uint64_t commit_ms = (uint64_t)replica->tick.now - executed_at;

	return (time_ms)min(
		answered / CONVOY_TXS_PER_MS, CONVOY_WAIT_MS + 2 * commit_ms);
}

/* Begin the wait if the newest block has just been committed. */
static void expect_convoy(struct replica *replica)
{
	struct convoy *convoy = &replica->convoy;
	uint64_t tip = chain_tip(replica->ledger.chain).height;
	uint64_t answered = min(replica->pool.block_txs, CONVOY_TXS_MAX);
	time_ms wait_ms = wait_for(replica, answered);

	if (convoy->height == tip || replica->host.status.commit < tip)
		return;
	convoy->height = tip;
	convoy->expected = min(
		answered + mempool_count(replica->pool.txs), CONVOY_TXS_MAX);
	convoy->until = wait_ms > 0 && replica->tick.now >= convoy->pause_until
				? replica->tick.now + wait_ms
				: 0;
}

/* End the wait. `pending`: the size of the mempool before the block. */
static void note_built(struct replica *replica, uint32_t pending)
{
	struct convoy *convoy = &replica->convoy;
	time_ms now = replica->tick.now;

	if (convoy->until != 0 && pending >= convoy->expected) {
		convoy->pause_ms = 0;
	} else if (convoy->until != 0 && now >= convoy->until) {
		convoy->pause_until = now + convoy->pause_ms;
		convoy->pause_ms = 2 * convoy->pause_ms + CONVOY_PAUSE_MS_MIN;
		if (convoy->pause_ms > CONVOY_PAUSE_MS_MAX)
			convoy->pause_ms = CONVOY_PAUSE_MS_MAX;
	}
	convoy->built_at = now;
	convoy->until = 0;
}

/* ---- the pipeline between distant nodes ----
 *
 * A transaction that waits for the last block's commit loses up to a round
 * trip. So a distant leader builds the next block after a short gap. The engine
 * still limits the blocks that are not final (RAFT_WINDOW), and the mempool has
 * room to take them all back. While the members change, there is no pipeline,
 * because a block that is built meanwhile must refuse a further change. */

static bool is_pipelined(const struct replica *replica)
{
	return replica->host.status.is_distant &&
	       replica->host.job.type == EFFECT_PROPOSE &&
	       replica->host.job.job.member_free;
}

/* Return the time until which a few transactions wait for more. */
static time_ms held_until(const struct replica *replica)
{
	if (is_pipelined(replica))
		return replica->convoy.built_at + PIPELINE_GAP_MS;
	if (replica->host.job.type != EFFECT_PROPOSE ||
		replica->convoy.until <= replica->tick.now ||
		is_complete(replica))
		return 0;
	return replica->convoy.until;
}

time_ms replica_block_due(const struct replica *replica)
{
	time_ms at = pool_first_tx_at(replica);

	if (at < held_until(replica))
		at = held_until(replica);
	return at > replica->tick.now ? at : INT64_MAX;
}

/* ---- building ---- */

static bool should_build(const struct replica *replica)
{
	const struct effect *wanted = &replica->host.job;
	if (wanted->type != EFFECT_PROPOSE || replica->halted ||
		replica->tick.clock_unconfirmed || epoch_ends(replica))
		return false;
	if (!ledger_is_voter(replica, &replica->config.self->key))
		return false; /* this node is no longer a voter */
	if (wanted->job.empty)
		return true;

	uint64_t uncommitted = chain_tip(replica->ledger.chain).height -
			       replica->host.status.commit;
	uint32_t pending = mempool_count(replica->pool.txs);
	bool are_many =
		pending >= CONVOY_TXS_MAX ||
		mempool_bytes_used(replica->pool.txs) >= BLOCK_BYTES_MAX / 4;

	if (uncommitted == 0 &&
		state_block_due(replica->ledger.state) <= replica->tick.wall)
		return true;

	uint64_t uncommitted_max = are_many ? BUILD_UNCOMMITTED_MAX : 1;
	if (is_pipelined(replica))
		uncommitted_max = PIPELINE_BLOCKS_MAX;
	return uncommitted < uncommitted_max &&
	       (are_many || replica->tick.now >= held_until(replica)) &&
	       pool_has_txs(replica);
}

/*~ Between near nodes, only one block at a time is uncommitted, until a quarter
 * of a block waits. The transactions that arrive while a majority writes this
 * block to disk make the next block. So batches grow with the load, and a
 * transaction on a quiet ledger never waits for others to arrive. */
static bool build_block(struct replica *replica, struct engine_block *built,
	struct replica_effects *out)
{
	const struct effect *wanted = &replica->host.job;
	uint64_t height = wanted->job.height;
	struct chain_tip tip = chain_tip(replica->ledger.chain);

	if (!should_build(replica) || tip.height + 1 != height ||
		ledger_halt_outdated(replica, out))
		return false;

	bool due = state_block_due(replica->ledger.state) <= replica->tick.wall;
	struct chain_template template = {
		.now = replica->tick.wall,
		.proposer = replica->config.self,
		.engine = view_of(wanted->job.field, wanted->job.field_size),
		.member_free = wanted->job.member_free,
		/* A repeated `reset_nodes` must be used up while this node is
		 * the only member. Later it would remove the nodes that have
		 * joined. */
		.may_reset_nodes =
			replica->reset.term != 0 &&
			(replica->reset.term == replica->host.status.term ||
				state_node_count(replica->ledger.state) == 1),
		.txs_max = replica->config.limits.block_txs_max,
		.wallet_txs_max = BLOCK_WALLET_TXS_MAX,
	};

	uint32_t pending = mempool_count(replica->pool.txs);
	if (!ledger_build(
		    replica, &template, wanted->job.empty || due, built, out))
		return false;
	note_built(replica, pending);
	return true;
}

void propose_blocks(struct replica *replica, struct replica_effects *out)
{
	struct engine_block built;

	expect_convoy(replica);
	while (!replica->halted && out->count < REPLICA_EFFECTS_MAX / 2 &&
		replica->saves.block_count < SAVES_BLOCKS_MAX / 2 &&
		build_block(replica, &built, out))
		host_job_done(replica, &built, out);
}
