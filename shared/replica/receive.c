/* replica/receive.c -- checking received blocks before the engine gets them,
 * and executing them after it has saved them.
 */
#include "replica/receive.h"

#include "base/check.h"
#include "replica/handover.h"
#include "replica/replica_state.h"
#include "replica/upkeep.h"
#include "replica/votes.h"

enum { EARLY_ELECTIONS = 15 };

/* Find the time that a received block's must exceed. False: its parent is not
 * known. */
static bool find_floor(const struct replica *replica, size_t at, time_ms *floor)
{
	const struct header *header = &replica->receive.blocks[at].ref.header;
	if (at > 0) {
		const struct block_ref *before =
			&replica->receive.blocks[at - 1].ref;
		*floor = (time_ms)before->header.time;
		return hash_equal(&header->parent, &before->hash);
	}
	return chain_time_floor(replica->ledger.chain, header->height - 1,
		&header->parent, floor);
}

/* True if a block at this place would move the ledger's time too far ahead of
 * this clock. If the time was ahead before, a block adds only 1 ms. */
static bool is_early(const struct replica *replica, size_t at)
{
	const struct header *header = &replica->receive.blocks[at].ref.header;
	time_ms floor;
	return (time_ms)header->time >
		       replica->tick.wall + replica->config.skew_ms &&
	       (!find_floor(replica, at, &floor) ||
		       (time_ms)header->time > floor + 1);
}

/* True if this node refuses an early block at this height. One wrong clock does
 * not stop the network, because another leader makes the next block. But if all
 * clocks were ahead for a moment, and are right now, the others may depend on
 * blocks from that moment. The node must accept these blocks, so that the
 * authority can correct the ledger's time (`set_time`).
 *
 * If a node may lie, a quorum must have signed this height or a later one. Then
 * no other block can become final here. If none may, it is also enough that the
 * node is offered nothing else for EARLY_ELECTIONS election timeouts. */
static bool refuses_early(struct replica *replica, uint64_t height)
{
	struct early_block *early = &replica->receive.early_block;
	time_ms now = replica->tick.now;
	time_ms timeout_ms = EARLY_ELECTIONS * replica->config.election_ms;
	bool accepts = early->last - early->since >= timeout_ms;

	if (height <= replica->tally.certified)
		return false;
	if (replica->config.genesis->max_faulty > 0) {
		replica->tally.seeks_until = now + timeout_ms;
		return true;
	}

	/* Begin the wait anew if blocks have become final meanwhile, or after a
	 * long gap without early blocks. A short gap does not count: this node
	 * may have rejected the leader for a while. */
	if (now - early->last > 4 * timeout_ms ||
		(early->final != replica->ledger.final && !accepts))
		*early = (struct early_block){now, now, replica->ledger.final};
	early->last = now;
	return now - early->since < timeout_ms;
}

/* The hash does not cover the signature, so a Byzantine node can send a valid
 * block with a false one. Verify it at once if this node may vote for the
 * block. For later blocks, a REPLICA_EFFECT_VERIFY follows. `pow` verifies its
 * blocks itself. */
static bool is_false_copy(struct replica *replica,
	const struct block_ref *block, size_t block_count)
{
	return !replica->host.ops->mines &&
	       (block_count == 1 ||
		       block->header.height <= replica->ledger.final + 2) &&
	       ledger_verify_block(replica, block) != ERR_OK;
}

/* Decode received blocks. `opened`: the number of valid ones before the first
 * invalid one. */
static enum err open_blocks(struct replica *replica, const struct view *blocks,
	size_t block_count, size_t *opened)
{
	*opened = 0;
	if (block_count > ENGINE_ATTACH_MAX)
		return ERR_LENGTH;

	for (size_t i = 0; i < block_count; i++) {
		enum err err = ledger_open_block(
			replica, &replica->receive.blocks[i], blocks[i]);
		if (err != ERR_OK)
			return err;

		struct engine_block *block = &replica->receive.blocks[i];
		block->whole =
			!replica->host.ops->leads &&
			block_is_whole(&block->ref.header, &replica->body) &&
			!is_false_copy(replica, &block->ref, block_count);
		block->is_early =
			!replica->host.ops->mines && is_early(replica, i);
		if (block->is_early && replica->host.ops->leads &&
			refuses_early(replica, block->ref.header.height))
			return ERR_TIME;
		++*opened;
	}
	return ERR_OK;
}

/* True if the sender's clock set the time of this received block. False if
 * another node made the block, or if its time is only 1 ms after its parent's:
 * then the parent's time was ahead of the sender's clock. */
static bool is_own_time(
	const struct replica *replica, size_t at, const struct key *from)
{
	const struct header *header = &replica->receive.blocks[at].ref.header;
	time_ms floor;
	return key_equal(&header->proposer, from) &&
	       find_floor(replica, at, &floor) &&
	       (time_ms)header->time > floor + 1;
}

/* True if this node goes on following the leader although this block's time is
 * too far ahead. One such block does no harm: its time will come. But if the
 * leader's clock is wrong, every block is too early. */
static bool is_excused(
	struct replica *replica, size_t at, const struct key *leader)
{
	struct early_leader *early = &replica->receive.early_leader;
	if (!is_own_time(replica, at, leader))
		return true;
	if (early->since == 0 || !key_equal(&early->leader, leader))
		*early = (struct early_leader){*leader, replica->tick.now};
	return replica->tick.now - early->since <
	       3 * replica->config.election_ms;
}

/* Reject a leader whose block this node cannot accept. Otherwise the node would
 * follow this leader, but accept no block. `at`: index of that block. */
static void reject_leader(struct replica *replica, const struct key *from,
	enum err err, size_t at, struct replica_effects *out)
{
	if (!replica->host.ops->leads || !replica->host.status.has_leader ||
		!key_equal(&replica->host.status.leader, from) ||
		(err == ERR_TIME && is_excused(replica, at, from)))
		return;
	replica->receive.early_leader.since = 0;
	host_reject_leader(replica, 0, out);
	upkeep(replica, out);
}

enum err receive_message(struct replica *replica,
	const struct replica_event *event, struct replica_effects *out)
{
	const struct key *from = &event->receive.from;
	struct view message = event->receive.message;
	size_t count = event->receive.block_count, opened;

	if (saves_are_full(&replica->saves))
		return ERR_OK; /* the sender repeats it */
	if (!catchup_unwrap(replica, from, &message)) {
		upkeep(replica, out);
		return ERR_OK;
	}

	enum err err =
		open_blocks(replica, event->receive.blocks, count, &opened);
	if (err != ERR_OK) {
		reject_leader(replica, from, err, opened, out);
		return err;
	}
	if (count > 0 && key_equal(&replica->receive.early_leader.leader, from))
		replica->receive.early_leader.since = 0;

	struct event received = {
		.type = EVENT_RECEIVE,
		.receive.from = *from,
		.receive.message = message,
		.receive.blocks = replica->receive.blocks,
		.receive.block_count = count,
	};
	host_step(replica, &received, out);
	upkeep(replica, out);
	return ERR_OK;
}

/* Handle a REPLICA_EVENT_ETCD. */
enum err receive_etcd(struct replica *replica,
	const struct replica_event *event, struct replica_effects *out)
{
	struct event answer = {
		.type = EVENT_ETCD,
		.etcd.answer = *event->etcd.answer,
		.etcd.blocks = replica->receive.blocks,
	};

	if (answer.etcd.answer.task <= replica->host.task_base)
		return ERR_OK; /* to an earlier engine */
	answer.etcd.answer.task -= replica->host.task_base;

	enum err err = open_blocks(replica, event->etcd.blocks,
		event->etcd.block_count, &answer.etcd.block_count);
	host_step(replica, &answer, out);
	upkeep(replica, out);
	return err;
}

/* ---- blocks that are in the log already ---- */

void receive_execute(struct replica *replica, struct replica_effects *out)
{
	struct saves *saves = &replica->saves;
	const struct engine_block *invalid = NULL;
	uint64_t old_tip = chain_tip(replica->ledger.chain).height;

	for (size_t i = saves_first_above(saves, old_tip);
		i < saves->block_count && invalid == NULL; i++) {
		if (!saves_is_replaced(saves, i) &&
			ledger_connect(replica, &saves->blocks[i], out) !=
				ERR_OK)
			invalid = &saves->blocks[i];
	}
	saves_forget_blocks(saves);

	if (invalid != NULL)
		saves_truncate(saves, invalid->ref.header.height - 1, out);
	if (invalid != NULL && !replica->halted) {
		ledger_refuse(replica, &invalid->ref, out);
		host_reject_leader(replica, invalid->ref.header.height, out);
	} else {
		host_answer(replica, out);
	}
	votes_count_again(replica, old_tip, out);
	upkeep(replica, out);
}

/* True if this node has another block, or none, at this height. */
static bool is_gone(
	const struct replica *replica, uint64_t height, const struct hash *hash)
{
	struct block_ref here;
	struct view bytes;
	if (height <= replica->ledger.final)
		return true; /* a fetched state has taken their place */
	/* A saved block is there, even if it was not executed yet. */
	if (!cache_find(&replica->ledger.cache, height, &bytes))
		return height > chain_tip(replica->ledger.chain).height;
	return block_open(&here, bytes, &replica->config.genesis->network) !=
		       ERR_OK ||
	       !hash_equal(&here.hash, hash);
}

void receive_invalid_signature(struct replica *replica, uint64_t height,
	const struct hash *hash, struct replica_effects *out)
{
	static const struct hash unknown = {{0}};

	if (is_gone(replica, height, hash))
		return;
	replica_effects_add_fault(out, &replica->host.status.leader,
		ENGINE_FAULT_INVALID, height, &unknown);
	saves_truncate(&replica->saves, height - 1, out);
	host_reject_leader(replica, height, out);
	upkeep(replica, out);
}

/* ---- snapshots ---- */

void receive_snapshot(struct replica *replica,
	const struct replica_event *event, struct replica_effects *out)
{
	/* If the missing blocks have arrived meanwhile, the engine no longer
	 * wants the state. */
	CHECK(event->fetched.task != 0);
	if (event->fetched.task != replica_fetching(replica))
		return;

	/* The blocks that are not final are reverted, so their transactions
	 * return to the mempool. */
	ledger_revert(replica, replica->ledger.final, 0, out);
	ledger_load_begin(replica, event->fetched.block, event->fetched.size);
}

void receive_state(
	struct replica *replica, struct view bytes, struct replica_effects *out)
{
	const struct block_ref *block = &replica->ledger.loading.block.ref;

	enum err err = ledger_load_step(replica, bytes);
	if (err == ERR_BUSY)
		return;
	if (err != ERR_OK) {
		ledger_halt(replica, err, block, out);
		return;
	}

	/* The log is emptied before anything is written to it. */
	replica_effects_add(out, REPLICA_EFFECT_RESET)->height =
		block->header.height;
	tally_note_final(replica);
	if (replica->catchup.fetch_task != 0 || epoch_ends(replica))
		handover_enter(replica, block->header.engine, out);
	else
		host_job_done(
			replica, &(struct engine_block){.ref = *block}, out);
	upkeep(replica, out);
}
