/* consensus/bft/engine.c -- the entry points of the engine `bft`.
 *
 * Each event changes the state a little. Then bft_advance looks which rules of
 * the algorithm apply now.
 */
#include "consensus/bft/bft.h"

#include <string.h>

#include "base/check.h"
#include "consensus/bft/decide.h"
#include "consensus/bft/invariants.h"
#include "consensus/bft/log.h"
#include "consensus/bft/members.h"
#include "consensus/bft/sync.h"
#include "consensus/bft/votes.h"

static void init(void *state, const struct engine_config *config)
{
	struct bft *b = state;
	CHECK(config->election_ms > 0 && config->heartbeat_ms > 0);

	memset(b, 0, sizeof(*b));
	b->self = config->self;
	b->network = config->network;
	b->chain = config->chain;
	b->max_faulty = config->max_faulty;
	b->election_ms = config->election_ms;
	b->heartbeat_ms = config->heartbeat_ms;
	b->must_recover = config->must_recover;
	b->voted = b->lost = config->lost_height;
	b->final_before = config->final_height;

	b->timer_at = INT64_MAX;
	b->first_round = 1;
	b->restored = config->restored;

	/* Another engine may have made the last block. */
	uint64_t made_in = config->base_height > config->since
				   ? bft_made_in(config->base_field)
				   : 1;
	entries_init(&b->entries, config->base_height, &config->base_hash,
		rounds_first(made_in));
	b->final = config->base_height;
	bft_set_members(b, config->members, config->member_count);
}

static void restore(void *state, const struct engine_block *block)
{
	struct bft *b = state;
	CHECK(!b->started);
	CHECK(block->ref.header.height == b->entries.tip + 1);
	bft_append(b, &block->ref);
}

/* Restore the final height. A node votes at a height only if the one below is
 * final. */
static void resume(struct bft *b, struct effects *out)
{
	uint64_t height = b->final_before;
	if (b->record.final > height)
		height = b->record.final;
	if (height > b->entries.tip)
		height = b->entries.tip; /* a repair has shortened the log */
	if (height <= b->final)
		return;

	b->final = height;
	/* Without a record, this node has voted there in the first round only.
	 */
	b->final_round = bft_height_begins(b, height);
	if (b->record.height == height)
		b->final_round = b->record.round;
	else if (b->record.height > height)
		b->final_round = b->record.final_round;

	effects_add(out, EFFECT_FINALISE)->finalise.height = height;
}

static void on_start(struct bft *b, struct effects *out, struct view record)
{
	CHECK(!b->started);
	b->started = true;
	b->started_at = b->now;

	(void)bft_read_record(&b->record, record);
	/* The record is from before the restore. All nodes have the blocks of
	 * the backup, so these stay. */
	if (b->record.round < b->restored.round)
		b->record = (struct bft_record){
			.round = b->restored.round,
			.final = b->restored.height,
		};

	if (b->entries.tip > b->voted)
		b->voted = b->entries.tip;
	if (b->record.voted > b->voted)
		b->voted = b->record.voted;

	resume(b, out);
	bft_save_gap(b, out);

	/* The stored prevotes arrive before the height begins. */
	if (b->record.height == b->final + 1)
		b->round = b->record.round;
	reads_start(&b->reads, b->random, 0);
	b->begins_height = true;
}

static void on_job_done(
	struct bft *b, struct effects *out, const struct event *event)
{
	bool is_wanted = event->job_done.task == b->job_task;
	if (is_wanted && b->wanted.type == EFFECT_PROPOSE)
		bft_on_built_block(b, out, event->job_done.block);
	else if (is_wanted && b->wanted.type == EFFECT_FETCH_SNAPSHOT)
		bft_on_fetched_state(b, out, event);
	else /* the ledger has executed a block that is not needed any more */
		effects_add(out, EFFECT_REVERT)->revert.height = b->entries.tip;
}

static void on_certified(
	struct bft *b, uint64_t height, const struct hash *hash)
{
	b->has_proof = b->has_proof || height == b->final;
	/* Before the blocks below it are here, nobody knows whose signatures
	 * count. */
	if (height <= b->final || height > b->entries.tip)
		return;
	bft_note_decided(b, height, hash);
	if (height > b->certified) {
		b->certified = height;
		b->certified_hash = *hash;
	}
}

/* A quorum of prevotes is on disk. After a restart, they may be from a later
 * round than the record of the lock: the node was killed between the two. Then
 * only this proof can release the other members. */
static void on_proof(
	struct bft *b, uint64_t height, uint64_t round, const struct hash *hash)
{
	if (height != b->final + 1)
		return;
	b->proved = round;
	if (round < b->round && round > b->locked.round &&
		b->locked.round > 0 && hash_equal(hash, &b->locked.hash)) {
		b->locked.round = round;
		if (b->valid.round > 0)
			b->valid = b->locked;
	}
}

/* The ledger has refused the newest block of the log. */
static void on_invalid(struct bft *b, struct effects *out, uint64_t height)
{
	struct hash hash;
	if (height <= b->final || !entries_hash(&b->entries, height, &hash))
		return;
	struct bft_block *block = bft_find_block(b, &hash);
	if (block != NULL)
		block->invalid = true;
	if (b->stored_height >= height)
		b->stored_height = 0; /* the disk has lost it */
	bft_cut(b, out);
}

/* Decide alone, until the block with the authority's order is final. */
static void on_lead_alone(struct bft *b)
{
	if (b->alone)
		return;
	b->alone = true;
	b->locked = b->valid = (struct bft_lock){.round = 0};
	b->round++;
	b->step = BFT_PROPOSE;
}

static void on_event(
	struct bft *b, struct effects *out, const struct event *event)
{
	switch (event->type) {
	case EVENT_START:
		on_start(b, out, event->start.record);
		return;
	case EVENT_TIMER:
		b->timer_at = INT64_MAX;
		return;
	case EVENT_RECEIVE:
		bft_on_message(b, out, event);
		return;
	case EVENT_VOTE:
		bft_on_vote(b, out, event->vote.vote);
		return;
	case EVENT_SAVED:
		CHECK(event->saved.task <= b->save_task);
		if (event->saved.task > b->saved_task)
			b->saved_task = event->saved.task;
		return;
	case EVENT_JOB_DONE:
		on_job_done(b, out, event);
		return;
	case EVENT_READ:
		reads_add(&b->reads, out, event->read.task, b->now);
		return;
	case EVENT_COMPACTED:
		if (event->compacted.height > b->entries.base)
			entries_compact(&b->entries, event->compacted.height);
		return;
	case EVENT_CERTIFIED:
		on_certified(
			b, event->certified.height, &event->certified.hash);
		return;
	case EVENT_CONNECTED:
		if (event->connected.err != ERR_OK)
			on_invalid(b, out, b->entries.tip);
		return;
	case EVENT_JUSTIFIED:
		on_proof(b, event->certified.height, event->certified.round,
			&event->certified.hash);
		return;
	case EVENT_REJECT_LEADER:
		on_invalid(b, out, event->reject_leader.height);
		return;
	case EVENT_ABSTAIN:
		b->abstains = event->abstain.on;
		return;
	case EVENT_RECOVERED:
		b->must_recover = false;
		b->vote_above = b->final;
		return;
	case EVENT_LEAD_ALONE:
		on_lead_alone(b);
		return;
	case EVENT_ETCD:
	case EVENT_FLUSH:    /* event.due says all */
	case EVENT_TRANSFER: /* the members take turns anyway */
		return;
	}
}

/* Request an EVENT_TIMER only if it is earlier than the one requested before. A
 * timer that fires too early costs only a step. */
static void set_timer(struct bft *b, struct effects *out)
{
	time_ms at = bft_deadline(b);
	if (bft_sync_deadline(b) < at)
		at = bft_sync_deadline(b);
	if (reads_deadline(&b->reads) < at)
		at = reads_deadline(&b->reads);
	/* The ledger names the members only at the next event, or this step
	 * has no room for more effects. */
	if ((b->begins_height && b->entries.tip == b->final) ||
		out->count >= BFT_STEP_MAX)
		at = b->now;
	if (at >= b->timer_at)
		return;
	b->timer_at = at;
	effects_add(out, EFFECT_TIMER)->timer.at = at;
}

static void step(void *state, struct effects *out, const struct event *event)
{
	struct bft *b = state;
	b->now = event->now;
	b->random = event->random;
	b->due = event->due;
	b->has_cut = false;
	CHECK(b->started || event->type == EVENT_START);
	on_event(b, out, event);
	bft_advance(b, out, event);
	bft_sync(b, out);
	bft_update_reads(b, out);
	set_timer(b, out);
}

/* True if this node has voted, and waits for the votes of the others for long.
 * Members that have lost their disks send messages, but no votes. */
static bool lacks_votes(const struct bft *b)
{
	return b->step != BFT_PROPOSE && b->quorum_at == 0 &&
	       b->now - b->step_at > BFT_SILENT_TIMEOUTS * b->election_ms;
}

static void status(const void *state, struct engine_status *out)
{
	const struct bft *b = state;
	memset(out, 0, sizeof(*out));
	out->role = bft_is_voter(b, b->self_at) ? ENGINE_VOTER : ENGINE_LEARNER;
	out->term = b->round - rounds_first(b->round) + 1;
	out->has_leader = bft_has_quorum(b) && !lacks_votes(b);
	if (out->has_leader)
		out->leader =
			b->members[bft_proposer(b, b->final + 1, b->round)].key;
	out->tip = b->entries.tip;
	out->commit = out->final = out->promised = b->final;
	out->sign_above = b->must_recover ? UINT64_MAX : b->vote_above;
	out->member_count = b->member_count;
	memcpy(out->members, b->members, sizeof(out->members));
}

const struct engine_ops engine_bft = {
	.name = "bft",
	.chain = CHAIN_BFT,
	.size = sizeof(struct bft),
	.init = init,
	.restore = restore,
	.step = step,
	.is_consistent = bft_is_consistent,
	.status = status,
	.signed_height = bft_record_signed,
	.may_replace_signed = bft_may_replace_signed,
	.needs_vote = bft_needs_vote,
};
