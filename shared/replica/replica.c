/* replica/replica.c -- the public steps of a replica.
 *
 * Each public step does the same three things. It gives one event to the
 * engine. It carries out the effects in order. Then it builds a block if one is
 * due, which is another event for the engine. The effects keep the order of the
 * effects. So no message is sent before the save that it depends on.
 */
#include "replica/replica.h"

#include "replica/pool.h"
#include "replica/signatures.h"

#include <string.h>

#include "base/check.h"

enum { EARLY_ELECTIONS = 15 };

static bool same_members(
	const struct engine_status *a, const struct engine_status *b)
{
	if (a->member_count != b->member_count)
		return false;
	for (size_t i = 0; i < a->member_count; i++) {
		if (!key_equal(&a->members[i].key, &b->members[i].key) ||
			a->members[i].role != b->members[i].role)
			return false;
	}
	return true;
}

static bool is_block_due(const struct replica *replica)
{
	return replica_has_txs(replica) ||
	       state_block_due(replica->state) <= replica->tick.wall;
}

static void step_once(struct replica *replica, struct event *event,
	struct replica_effects *out)
{
	if (replica->halted)
		return;

	event->now = replica->tick.now;
	event->wall = replica->tick.wall;
	event->random = replica->tick.random;
	replica->tick.random += 0x9e3779b97f4a7c15u; /* one number per event */
	event->is_last = replica_epoch_ends(replica);

	struct engine_member members[ENGINE_MEMBERS_MAX];
	if (!replica->ops->leads && !replica->ops->mines) {
		event->due = is_block_due(replica);
		event->members = members;
		replica_members(replica, members, &event->member_count);
	}

	effects_clear(&replica->effects);
	replica->ops->step(replica->engine, &replica->effects, event);

	struct engine_status before = replica->status;
	replica->ops->status(replica->engine, &replica->status);
	if (!same_members(&before, &replica->status))
		replica_effects_add(out, REPLICA_MEMBERS);

	for (size_t i = 0; i < replica->effects.count; i++) {
		if (replica->halted)
			return;
		replica_carry_out(replica, &replica->effects.items[i], out);
	}
}

/* Give the engine the events that answer its effects. */
static void answer_effects(struct replica *replica, struct replica_effects *out)
{
	while (replica->refused.event_due && !replica->halted) {
		struct event refused = {.type = EVENT_REJECT_LEADER};
		replica->refused.event_due = false;
		refused.reject_leader.height = replica->refused.height;
		step_once(replica, &refused, out);
	}

	while (replica->own_vote_count > 0 && !replica->halted) {
		struct engine_vote vote = replica->own_votes[0];
		struct event own = {.type = EVENT_VOTE, .vote.vote = &vote};
		memmove(replica->own_votes, replica->own_votes + 1,
			--replica->own_vote_count * sizeof(vote));
		step_once(replica, &own, out);
	}

	while (replica->connecting.event_due && !replica->halted) {
		struct engine_member members[ENGINE_MEMBERS_MAX];
		struct event answer = {.type = EVENT_CONNECTED};
		replica->connecting.event_due = false;
		answer.connected.hash = replica->connecting.hash;
		answer.connected.err = replica->connecting.err;
		answer.connected.undo_limit = chain_undo_limit(replica->chain);
		answer.connected.members = members;
		replica_members(
			replica, members, &answer.connected.member_count);
		step_once(replica, &answer, out);
	}
}

void replica_step(struct replica *replica, struct event *event,
	struct replica_effects *out)
{
	step_once(replica, event, out);
	answer_effects(replica, out);
}

void replica_finish_step(struct replica *replica, struct replica_effects *out)
{
	struct engine_block built;

	replica_change_engine(replica, out);
	replica_recover(replica, out);

	if (replica->ops->mines) {
		replica_update_template(replica, out);
		replica_sweep_pool(replica, out);
		return;
	}

	while (!replica->halted && out->count < REPLICA_EFFECTS_MAX / 2 &&
		replica->save_count < REPLICA_SAVES_MAX / 2 &&
		replica_build_block(replica, &built, out)) {
		struct event event = {.type = EVENT_JOB_DONE};
		event.job_done.task = replica->wanted.job.task;
		event.job_done.block = &built;
		replica_step(replica, &event, out);
	}

	replica_sweep_pool(replica, out);
	replica_watch_leader(replica, out);
	replica_watch_reset(replica, out);
	replica_ask_signatures(replica, out);
	replica_follow_epoch(replica, out);
}

void replica_begin(struct replica *replica, const struct tick *tick,
	struct replica_effects *out)
{
	out->count = 0;
	replica->tick = *tick;
	replica->shares.now = tick->now;
	replica->scratch_used = 0;
	replica->save_count = 0;
	replica->snapshot_is_lent = false;
	body_store_sweep(&replica->body_store);
}

/* ---- changing the replica ---- */

void replica_event(struct replica *replica, const struct tick *tick,
	struct event event, struct replica_effects *out)
{
	CHECK(event.type == EVENT_SUBMIT || event.type == EVENT_SAVED ||
		event.type == EVENT_READ || event.type == EVENT_COMPACTED ||
		event.type == EVENT_TRANSFER || event.type == EVENT_ABSTAIN);

	replica_begin(replica, tick, out);
	if (event.type == EVENT_READ && replica->read_count < READS_MAX)
		replica->reads[replica->read_count++] = event.read.task;
	if (event.type == EVENT_COMPACTED &&
		event.compacted.height > replica->log_base)
		replica->log_base = event.compacted.height;

	bool is_old = event.type == EVENT_SAVED &&
		      event.saved.task <= replica->save_base;
	if (event.type == EVENT_SAVED)
		event.saved.task -= replica->save_base;
	if (!is_old) /* else an earlier engine has requested it */
		replica_step(replica, &event, out);

	replica_finish_step(replica, out);
}

/* True if a later effect of the same step replaces or reverts this block. */
static bool is_replaced(const struct replica *replica, size_t at, size_t count)
{
	const struct engine_block *blocks = replica->saves;
	if (replica->is_save_reverted[at])
		return true;
	for (size_t i = at + 1; i < count; i++) {
		if (blocks[i].ref.header.height <= blocks[at].ref.header.height)
			return true;
	}
	return false;
}

/* A follower writes a block to its log before it executes the block. So the
 * disk, the threads that verify signatures and this function work at the same
 * time. The block is acknowledged only after an EVENT_SAVED, which comes when
 * all three are done. An invalid block is removed from the log again. */
bool replica_execute(struct replica *replica, struct replica_effects *out)
{
	const struct engine_block *blocks = replica->saves;
	size_t count = replica->save_count, next = 0;
	struct tick tick = replica->tick;
	uint64_t tip = chain_tip(replica->chain).height;

	while (next < count && (blocks[next].ref.header.height <= tip ||
				       is_replaced(replica, next, count)))
		next++;
	if (next == count || replica->halted || replica->ops->mines)
		return false;

	replica_begin(replica, &tick, out);
	while (next < count &&
		(is_replaced(replica, next, count) ||
			replica_connect(replica, &blocks[next], out) == ERR_OK))
		next++;

	if (next < count) {
		uint64_t height = blocks[next].ref.header.height;
		replica_effects_add(out, REPLICA_TRUNCATE)->height = height - 1;
		if (!replica->halted)
			replica_refuse(replica, &blocks[next].ref, out);
	}

	answer_effects(replica, out);
	replica_finish_step(replica, out);
	return true;
}

void replica_start(struct replica *replica, const struct tick *tick,
	struct replica_effects *out)
{
	replica_begin(replica, tick, out);
	(void)replica_engine_restore(replica);
	replica_engine_start(replica, out);
	replica_finish_step(replica, out);
}

void replica_timer(struct replica *replica, const struct tick *tick,
	struct replica_effects *out)
{
	replica_begin(replica, tick, out);
	struct event event = {.type = EVENT_TIMER};
	if (tick->now >= replica->timer_at)
		replica_step(replica, &event, out);
	else if (replica->ops->mines)
		replica_effects_add(out, REPLICA_TIMER)->at = replica->timer_at;
	replica_finish_step(replica, out);
}

/* Find the time that a received block's must exceed. False: its parent is not
 * known. */
static bool find_floor(const struct replica *replica, size_t at, time_ms *floor)
{
	const struct header *header = &replica->received[at].ref.header;
	if (at > 0) {
		const struct block_ref *before = &replica->received[at - 1].ref;
		*floor = (time_ms)before->header.time;
		return hash_equal(&header->parent, &before->hash);
	}
	return chain_time_floor(
		replica->chain, header->height - 1, &header->parent, floor);
}

/* True if a block at this place would move the ledger's time too far ahead of
 * this clock. If the time was ahead before, a block adds only 1 ms. */
static bool is_early(const struct replica *replica, size_t at)
{
	const struct header *header = &replica->received[at].ref.header;
	time_ms floor;
	return (time_ms)header->time >
		       replica->tick.wall + replica->config.skew_ms &&
	       (!find_floor(replica, at, &floor) ||
		       (time_ms)header->time > floor + 1);
}

/* True if this node refuses an early block. One wrong clock does not stop the
 * network, because another leader makes the next block. But if all clocks were
 * ahead for a moment, and are right now, the others may depend on blocks from
 * that moment. So if the node is offered nothing else for EARLY_ELECTIONS
 * election timeouts, it accepts these blocks, and the authority can correct the
 * ledger's time (`set_time`). */
static bool refuses_early(struct replica *replica)
{
	struct early_block *early = &replica->early_block;
	time_ms now = replica->tick.now;
	time_ms patience = EARLY_ELECTIONS * replica->config.election_ms;
	bool accepts = early->last - early->since >= patience;
	/* This node may have rejected the leader for a while. */
	if (now - early->last > 4 * patience ||
		(early->final != replica->final && !accepts))
		*early = (struct early_block){now, now, replica->final};
	early->last = now;
	return now - early->since < patience;
}

/* The hash does not cover the signature, so a Byzantine node can send a valid
 * block with a false one. Verify it at once if this node may vote for the
 * block. For later blocks, replica_bad_signature follows. `pow` verifies its
 * blocks itself. */
static bool is_false_copy(const struct replica *replica,
	const struct block_ref *block, size_t block_count)
{
	return !replica->ops->mines &&
	       (block_count == 1 ||
		       block->header.height <= replica->final + 2) &&
	       block_verify(block, &replica->config.genesis->network) != ERR_OK;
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
		enum err err = replica_open_block(
			replica, &replica->received[i], blocks[i]);
		if (err != ERR_OK)
			return err;

		struct engine_block *block = &replica->received[i];
		if (block->whole &&
			is_false_copy(replica, &block->ref, block_count))
			block->whole = false;
		block->is_early = !replica->ops->mines && is_early(replica, i);
		if (block->is_early && replica->ops->leads &&
			refuses_early(replica))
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
	const struct header *header = &replica->received[at].ref.header;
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
	struct early_leader *early = &replica->early_leader;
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
	struct event event = {.type = EVENT_REJECT_LEADER};
	if (!replica->ops->leads || !replica->status.has_leader ||
		!key_equal(&replica->status.leader, from) ||
		(err == ERR_TIME && is_excused(replica, at, from)))
		return;
	replica->early_leader.since = 0;
	replica_step(replica, &event, out);
	replica_finish_step(replica, out);
}

enum err replica_receive(struct replica *replica, const struct tick *tick,
	const struct key *from, struct view message, const struct view *blocks,
	size_t block_count, struct replica_effects *out)
{
	replica_begin(replica, tick, out);
	size_t opened;
	if (!replica_unwrap(replica, from, &message)) {
		replica_finish_step(replica, out);
		return ERR_OK;
	}

	enum err err = open_blocks(replica, blocks, block_count, &opened);
	if (err != ERR_OK) {
		reject_leader(replica, from, err, opened, out);
		return err;
	}

	if (block_count > 0 && key_equal(&replica->early_leader.leader, from))
		replica->early_leader.since = 0;

	struct event event = {.type = EVENT_RECEIVE};
	event.receive.from = *from;
	event.receive.message = message;
	event.receive.blocks = replica->received;
	event.receive.block_count = block_count;
	replica_step(replica, &event, out);
	replica_finish_step(replica, out);
	return ERR_OK;
}

enum err replica_etcd_answer(struct replica *replica, const struct tick *tick,
	const struct etcd_answer *answer, const struct view *blocks,
	size_t block_count, struct replica_effects *out)
{
	struct event event = {.type = EVENT_ETCD, .etcd.answer = *answer};
	replica_begin(replica, tick, out);
	if (answer->task <= replica->task_base)
		return ERR_OK; /* to an earlier engine */
	event.etcd.answer.task -= replica->task_base;
	enum err err = open_blocks(
		replica, blocks, block_count, &event.etcd.block_count);
	event.etcd.blocks = replica->received;
	replica_step(replica, &event, out);
	replica_finish_step(replica, out);
	return err;
}

void replica_fetched(struct replica *replica, const struct tick *tick,
	uint64_t task, const struct block_ref *block, struct view bytes,
	struct replica_effects *out)
{
	replica_begin(replica, tick, out);
	CHECK(task != 0 && task == replica_fetching(replica));
	replica->wanted.type = EFFECT_CANCEL_JOB;

	/* The blocks that are not final are reverted, so their transactions
	 * return to the mempool. */
	replica_revert(replica, replica->final, 0, out);
	enum err err = state_load(replica->state, replica->config.genesis,
		bytes, &block->header.state_root);
	if (err != ERR_OK) {
		replica_halt(replica, err, block, out);
		return;
	}

	replica_install(replica, block);
	if (replica->newer.fetch_task != 0 || replica_epoch_ends(replica)) {
		replica_enter_epoch(replica, block->header.engine, out);
		replica_finish_step(replica, out);
		return;
	}

	struct engine_block fetched = {.ref = *block};
	struct engine_member members[ENGINE_MEMBERS_MAX];
	struct event event = {.type = EVENT_JOB_DONE};
	event.job_done.task = replica->wanted.job.task;
	event.job_done.block = &fetched;
	event.job_done.members = members;
	replica_members(replica, members, &event.job_done.member_count);

	replica_step(replica, &event, out);
	replica_finish_step(replica, out);
}

/* True if this node has another block, or none, at this height. */
static bool is_gone(
	const struct replica *replica, uint64_t height, const struct hash *hash)
{
	struct block_ref here;
	struct view bytes;
	if (height <= replica->final)
		return true; /* a fetched state has taken their place */
	/* A saved block is there, even if it was not executed yet. */
	if (!cache_find(&replica->cache, height, &bytes))
		return height > chain_tip(replica->chain).height;
	return block_open(&here, bytes, &replica->config.genesis->network) !=
		       ERR_OK ||
	       !hash_equal(&here.hash, hash);
}

bool replica_bad_signature(struct replica *replica, const struct tick *tick,
	uint64_t height, const struct hash *hash, struct replica_effects *out)
{
	static const struct hash unknown = {{0}};
	struct event event = {.type = EVENT_REJECT_LEADER};
	if (is_gone(replica, height, hash))
		return false;
	replica_begin(replica, tick, out);
	replica_report_fault(&replica->status.leader, ENGINE_FAULT_INVALID,
		height, &unknown, out);
	replica_effects_add(out, REPLICA_TRUNCATE)->height = height - 1;
	event.reject_leader.height = height;
	replica_step(replica, &event, out);
	replica_finish_step(replica, out);
	return true;
}

/* True if the mempool has no room for a new transaction of this wallet. A
 * wallet may use as much as is still free, so that one alone fills half of the
 * pool, and there is always room for another one (Choudhury and Hahne, "Dynamic
 * queue length thresholds", 1998). Room that is reserved for the transactions
 * of reverted blocks does not count.
 *
 * The transactions of a wallet that causes much work leave the pool slowly, so
 * this node takes only a few of them from its clients (`local`). */
static bool is_full(
	const struct replica *replica, const struct tx_view *tx, bool local)
{
	const struct replica_limits *limits = &replica->config.limits;
	const struct mempool *pool = replica->pool;
	const struct key *wallet = &tx->body.wallet;
	struct fair_queue_use own = mempool_used_by(pool, wallet);
	struct hash unused;
	if (mempool_find(pool, wallet, &tx->body.id, &unused))
		return false;
	if (local && own.items >= HEAVY_WAITING_MAX &&
		work_is_heavy(&replica->shares, replica->state, wallet,
			tx_is_emergency(tx)))
		return true;
	return mempool_count(pool) + own.items >= limits->mempool_txs_max ||
	       mempool_bytes_used(pool) + own.bytes + tx->bytes.size >
		       limits->mempool_bytes_max ||
	       state_share_is_used(replica->state, wallet, own.items);
}

enum err replica_submit(struct replica *replica, const struct tick *tick,
	const struct tx_view *tx, bool local, struct replica_effects *out)
{
	replica_begin(replica, tick, out);
	struct record_executed_tx executed;
	time_ms valid_until = (time_ms)tx->body.valid_until;
	time_ms latest = state_time(replica->state);
	if (latest < tick->wall)
		latest = tick->wall;

	if (state_executed_tx(
		    replica->state, &tx->body.wallet, &tx->body.id, &executed))
		return hash_equal(&executed.tx, &tx->hash) ? ERR_EXISTS
							   : ERR_REPLAY;

	/* The time of later blocks is never much behind this node's clock, so
	 * none of them could contain an expired transaction. While the clock is
	 * unconfirmed, only the ledger decides. */
	if (valid_until <= state_time(replica->state) ||
		(!tick->clock_unconfirmed &&
			(valid_until <= latest ||
				valid_until > latest + TX_VALID_MS_MAX)))
		return ERR_EXPIRED;

	if (!state_may_send(replica->state, &tx->body.wallet))
		return ERR_ROLE;
	/* Refuse hidden characters here and not when a block is executed,
	 * because every release must execute a block in the same way. */
	if (!tx_is_plain(tx))
		return ERR_TEXT;
	/* The contract refuses a malformed operation, too, but its receipt
	 * cannot say which byte is wrong. */
	if (local && !tx_ops_are_canonical(tx))
		return ERR_ENCODING;
	if (is_full(replica, tx, local))
		return ERR_BUSY;

	enum err err = mempool_put(replica->pool, tx, local);
	replica->txs_added += err == ERR_OK;
	if (err == ERR_OK && local)
		replica_forward(replica, tx->bytes, out);
	return err;
}

/* ---- reading the replica ---- */

void replica_status(const struct replica *replica, struct engine_status *out)
{
	*out = replica->status;
}

struct epoch replica_epoch(const struct replica *replica)
{
	return replica->epoch;
}

uint64_t replica_log_base(const struct replica *replica)
{
	return replica->log_base;
}

const struct chain *replica_chain(const struct replica *replica)
{
	return replica->chain;
}

uint64_t replica_final(const struct replica *replica)
{
	return replica->final;
}

void replica_final_head(const struct replica *replica, struct replica_head *out)
{
	*out = replica->final_head;
}

struct mempool *replica_mempool(struct replica *replica)
{
	return replica->pool;
}

bool replica_block(
	const struct replica *replica, uint64_t height, struct view *bytes)
{
	return height <= chain_tip(replica->chain).height &&
	       cache_find(&replica->cache, height, bytes);
}

bool replica_tx_status(const struct replica *replica, const struct key *wallet,
	const struct id *id, struct replica_tx_status *out)
{
	struct record_executed_tx executed;
	memset(out, 0, sizeof(*out));
	if (state_executed_tx(replica->state, wallet, id, &executed)) {
		out->status = executed.height <= replica->final ? TX_FINAL
								: TX_ORDERED;
		out->tx = executed.tx;
		out->height = executed.height;
		out->index = (uint16_t)executed.index;
		return true;
	}
	if (!mempool_find(replica->pool, wallet, id, &out->tx))
		return false;
	out->status = TX_RECEIVED;
	return true;
}

bool replica_is_consistent(const struct replica *replica)
{
	struct chain_tip tip = chain_tip(replica->chain);
	if (!replica->engine_ready || replica->halted)
		return true;
	struct engine_status status;
	replica->ops->status(replica->engine, &status);
	return replica->ops->is_consistent(replica->engine) &&
	       status.tip == tip.height && status.final == replica->final &&
	       replica->final <= tip.height;
}
