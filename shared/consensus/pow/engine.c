/* consensus/pow/engine.c -- proof of work as a function: event in, effects out.
 *
 * Each event first updates the state. Then, for every type of event, the engine
 * moves towards the best chain, requests missing blocks, and removes blocks
 * that can no longer matter. So the code for an event need not handle what
 * follows from it.
 */
#include "consensus/pow/state.h"

#include <string.h>

#include "base/check.h"
#include "consensus/pow/best.h"
#include "consensus/pow/chain.h"
#include "consensus/pow/checkpoint.h"
#include "consensus/pow/fetch.h"
#include "consensus/pow/header.h"
#include "consensus/pow/invariants.h"
#include "consensus/pow/message.h"
#include "consensus/pow/peer.h"
#include "consensus/pow/read.h"
#include "consensus/pow/send.h"
#include "consensus/pow/votes.h"

static void init(void *state, const struct engine_config *config)
{
	struct pow *pow = state;
	CHECK(config->base_height == 0); /* the log begins at the genesis */

	memset(pow, 0, sizeof(*pow));
	pow->config = *config;
	pow->config.base_field = view_of(NULL, 0);
	pow->must_recover = config->must_recover;
	pow->member_count = config->member_count;
	memcpy(pow->members, config->members, sizeof(pow->members));

	struct pow_block_info genesis = {
		.time = config->base_time,
		.parent_time = config->base_time,
		.window_time = config->base_time,
		.bits = config->pow.bits,
	};
	pow_tree_init(
		pow_tree_of(pow), POW_TREE_MAX, &config->base_hash, &genesis);
	pow->active = pow_tree_of(pow)->root;
}

static void restore(void *state, const struct engine_block *block)
{
	struct pow *pow = state;
	struct pow_tree *tree = pow_tree_of(pow);
	const struct header *header = &block->ref.header;
	const struct pow_block_info *parent =
		&pow_entry_at(tree, pow->active)->block;
	uint32_t bits = pow_next_bits(&pow->config.pow, parent);

	if (header->height > POW_REORG_MAX)
		pow_tree_advance(tree, pow_tree_ancestor(tree, pow->active,
					       header->height - POW_REORG_MAX));

	pow->active = pow_tree_add(tree, pow->active, &block->ref.hash,
		(time_ms)header->time, bits);
	CHECK(pow->active != 0);

	struct pow_entry *entry = pow_entry_at(tree, pow->active);
	entry->state_root = header->state_root;
	entry->ready = entry->logged = true;
	entry->ready_order = ++pow->ready_count;
	if (block->has_change)
		engine_change_members(
			pow->members, &pow->member_count, &block->change);
}

/* Restore the final height after a restart, unless the log was repaired. */
static void resume(struct pow *pow, struct effects *out, uint64_t final)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	uint64_t tip = pow_height_of(pow, pow->active);
	if (final == 0 || final > tip)
		return;
	/* A final block below the tree's root is in the log only, so its hash
	 * is not available here. */
	pow_index at = pow_tree_ancestor(tree, pow->active, final);
	if (at != 0)
		pow->certified = (struct pow_checkpoint){
			final, pow_entry_at(tree, at)->hash};
	pow->final = final;
	effects_add(out, EFFECT_FINALISE)->finalise.height = final;
}

/* Go on without a record, from the last block that was final. What this node
 * prevoted after it is unknown. It was on the same chain, unless a
 * reorganisation has reverted more than pow.depth blocks since. */
static void start_without_record(struct pow *pow, struct effects *out)
{
	resume(pow, out, pow->config.final_height);
	pow->justified = pow->best_justified = pow->certified;
	pow->prevoted = pow->signed_block = pow->certified;
	pow->abandoned_height = pow->certified.height;
}

static void on_start(
	struct pow *pow, struct effects *out, const struct event *event)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	uint64_t tip = pow_height_of(pow, pow->active);
	uint64_t final = pow_read_record(pow, event->start.record);

	pow_follow_members(pow);
	reads_start(&pow->reads, event->random, POW_READ_PAUSE_MS);
	pow->undo_limit = event->start.undo_limit;
	if (event->start.record.size == 0)
		start_without_record(pow, out);

	struct pow_checkpoint certified = pow->certified;
	if (certified.height <= pow->final)
		return;

	pow_index at = pow_tree_ancestor(tree, pow->active, certified.height);
	if (pow_is_on_chain(pow, &certified)) {
		pow_finalise(pow, out);
		return;
	}

	if (pow->off_chain || at != 0 || certified.height > tip) {
		/* The certified block is not in the log. Wait for it. */
		pow->certified = (struct pow_checkpoint){0};
		pow->missing_certified = certified;
	}
	if (pow->off_chain || at == 0)
		resume(pow, out, final);

	if (final <= tip)
		return;
	/* The log was repaired and has lost final blocks. Save a new record, so
	 * that the next start does not take other blocks at these heights for
	 * the final ones. */
	pow->repair_task = pow_save_record(pow, out);
}

static void on_job_done(
	struct pow *pow, struct effects *out, const struct event *event)
{
	if (event->job_done.task != pow->build_task)
		return; /* a later job has replaced this one */
	pow_index at = pow_accept_header(pow, out, event->job_done.block, -1);
	if (at != 0)
		pow_keep_body(pow, out, at, event->job_done.block);
}

static void handle_event(
	struct pow *pow, struct effects *out, const struct event *event)
{
	switch (event->type) {
	case EVENT_START:
		on_start(pow, out, event);
		break;
	case EVENT_RECEIVE:
		pow_receive(pow, out, event);
		break;
	case EVENT_SAVED:
		if (event->saved.task > pow->saved_task)
			pow->saved_task = event->saved.task;
		pow_finalise(pow, out);
		break;
	case EVENT_JOB_DONE:
		on_job_done(pow, out, event);
		break;
	case EVENT_READ:
		reads_add(&pow->reads, out, event->read.task, pow->now);
		break;
	case EVENT_CONNECTED:
		pow_connected(pow, out, event);
		break;
	case EVENT_JUSTIFIED:
		pow_justify(pow, out, event->certified.height,
			&event->certified.hash);
		break;
	case EVENT_CERTIFIED:
		pow_certified(pow, out, event->certified.height,
			&event->certified.hash);
		break;
	case EVENT_RECOVERED:
		pow_recovered(pow, out);
		break;
	case EVENT_TIMER:
	case EVENT_FLUSH:
	case EVENT_COMPACTED: /* the log begins at the genesis */
	case EVENT_TRANSFER:  /* there is no leader */
	case EVENT_ABSTAIN:
	case EVENT_REJECT_LEADER:
	case EVENT_ETCD:
	case EVENT_LEAD_ALONE:
	case EVENT_VOTE:
		break;
	}
}

static time_ms tip_period(const struct pow *pow)
{
	time_ms period = pow->config.pow.interval_ms;
	if (period < POW_TIP_MS_MIN)
		return POW_TIP_MS_MIN;
	return period > POW_TIP_MS_MAX ? POW_TIP_MS_MAX : period;
}

static void set_timer(struct pow *pow, struct effects *out)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	time_ms at = pow->more_to_do ? pow->now : pow->tip_at;

	if (pow->mine_at > 0 && pow->mine_at < at &&
		pow->save_task - pow->saved_task < POW_SAVES_MAX)
		at = pow->mine_at;
	if (reads_deadline(&pow->reads) < at)
		at = reads_deadline(&pow->reads);

	for (size_t i = 1; i <= tree->highest; i++) {
		const struct pow_entry *entry = &tree->entries[i];
		if (entry->used && entry->asked && entry->asked_until < at)
			at = entry->asked_until;
		time_ms due = pow->now + entry->block.time - pow->wall -
			      pow->config.skew_ms;
		if (entry->used && pow_is_early(pow, entry) && due < at)
			at = due;
	}

	for (size_t i = 0; i < POW_PEERS_MAX; i++) {
		const struct pow_peer *peer = &pow->peers[i];
		if (peer->used && peer->behind && peer->next_request_at < at &&
			peer->next_request_at > pow->now)
			at = peer->next_request_at;
		time_ms again_at = peer->requested_since + POW_SECOND_MS;
		if (peer->used && peer->requested_count >= POW_REQUESTED_MAX &&
			again_at > pow->now && again_at < at)
			at = again_at;
	}

	effects_add(out, EFFECT_TIMER)->timer.at = at;
}

static void step(void *state, struct effects *out, const struct event *event)
{
	struct pow *pow = state;
	if (pow->replaying)
		return;

	pow->now = event->now;
	pow->wall = event->wall;
	pow->random = event->random;
	if (event->type != EVENT_CONNECTED)
		pow->connect_count = 0;
	pow->more_to_do = false;

	handle_event(pow, out, event);
	if (pow->must_restart) {
		pow_replay(pow, out, pow->final);
		return;
	}

	pow_vote(pow, out);
	pow_expire(pow, out);
	pow_advance(pow, out);
	pow_sweep(pow, out);
	if (pow->connecting != 0)
		return; /* go on when EVENT_CONNECTED has come */

	pow_fetch(pow, out);
	pow_request_headers(pow, out);
	if (event->now >= pow->tip_at) {
		pow->tip_at = event->now + tip_period(pow);
		pow_announce_tip(pow, out, true);
		pow_vote_again(pow, out);
	}

	pow_update_reads(pow, out);
	set_timer(pow, out);
}

static void status(const void *state, struct engine_status *out)
{
	const struct pow *pow = state;
	const struct pow_tree *tree = pow_tree_of(pow);
	const struct pow_entry *tip = pow_entry_at(tree, pow->active);

	memset(out, 0, sizeof(*out));
	out->role = pow_is_voter(pow, &pow->config.self) ? ENGINE_MINER
							 : ENGINE_LEARNER;
	out->tip = tip->block.height;
	out->final = pow->final;
	out->sign_above = pow->must_recover ? UINT64_MAX : 0;
	out->member_count = pow->member_count;
	memcpy(out->members, pow->members, sizeof(out->members));

	out->mining_stats = pow->mining_stats;
	out->mining_stats.bits = pow_next_bits(&pow->config.pow, &tip->block);
	number_big(&tip->work, out->mining_stats.work);
	for (size_t i = 1; i <= tree->highest; i++) {
		const struct pow_entry *entry = &tree->entries[i];
		out->mining_stats.branches += entry->used && !entry->logged &&
					      entry->first_child == 0;
	}
}

const struct engine_ops engine_pow = {
	.name = "pow",
	.chain = CHAIN_POW,
	.mines = true,
	.size = POW_STATE_BYTES + sizeof(struct pow_tree) +
		(POW_TREE_MAX + 1) * sizeof(struct pow_entry),
	.init = init,
	.restore = restore,
	.step = step,
	.is_consistent = pow_is_consistent,
	.status = status,
};
