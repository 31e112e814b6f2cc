/* consensus/raft/engine.c -- the entry points of the Raft core.
 *
 * Each step handles one event and puts all results into one list of effects.
 * All data is in the state. The cost of a step does not depend on the length of
 * the log.
 */
#include "consensus/raft/raft.h"

#include <string.h>

#include "base/check.h"
#include "consensus/raft/election.h"
#include "consensus/raft/follower.h"
#include "consensus/raft/invariants.h"
#include "consensus/raft/leader.h"
#include "consensus/raft/log.h"
#include "consensus/raft/members.h"
#include "consensus/raft/promise.h"
#include "consensus/raft/read.h"
#include "consensus/raft/trust.h"

static void init(void *state, const struct engine_config *config)
{
	struct raft *r = state;
	CHECK(config->election_ms > 0 && config->heartbeat_ms > 0);

	memset(r, 0, sizeof(*r));
	r->self = config->self;
	r->election_ms = config->election_ms;
	r->heartbeat_ms = config->heartbeat_ms;
	r->distant_ms = config->distant_ms;
	r->max_faulty = config->max_faulty;
	r->trusts_commit = config->max_faulty == 0;
	r->lost_height = config->lost_height;
	r->must_recover = config->must_recover;
	r->restored_final = config->final_height;
	r->role = ENGINE_FOLLOWER;
	r->timer_at = r->promise_at = INT64_MAX;
	r->leads_first = config->leads_first;

	/* Another engine made the first blocks. They count as term 1. */
	uint64_t term = config->since > 0;
	if (config->base_height > config->since) {
		struct raft_field field;
		enum err err = raft_field_decode(&field, config->base_field);
		CHECK(err == ERR_OK);
		term = field.term;
	}

	entries_init(
		&r->entries, config->base_height, &config->base_hash, term);
	raft_members_set(
		r, config->base_height, config->members, config->member_count);
	r->durable = r->commit = r->final = config->base_height;
	r->certified = r->promised = config->base_height;
}

static void restore(void *state, const struct engine_block *block)
{
	struct raft *r = state;
	struct hash parent;
	CHECK(!r->started);
	CHECK(block->ref.header.height == r->entries.tip + 1);
	CHECK(entries_hash(&r->entries, r->entries.tip, &parent));
	CHECK(hash_equal(&parent, &block->ref.header.parent));
	raft_append_entry(r, block);
	r->durable = r->entries.tip;
}

/* Restore the final height after a restart. */
static void resume(struct raft *r, struct effects *out)
{
	uint64_t height = r->restored_final;
	if (height > r->entries.tip)
		height = r->entries.tip; /* a repair has shortened the log */
	if (height <= r->final)
		return;
	r->commit = r->certified = r->final = height;
	effects_add(out, EFFECT_FINALISE)->finalise.height = height;
}

static void on_start(struct raft *r, struct effects *out, struct view record)
{
	CHECK(!r->started);
	r->started = true;

	if (record.size > 0)
		raft_read_record(r, record);
	if (r->term < r->entries.tip_term) {
		/* The saved vote is lost. This node may have voted in the last
		 * term of its log, so it gives no vote in that term. */
		r->term = r->entries.tip_term;
		r->has_vote = true;
		r->vote = r->self;
		r->record_dirty = true;
	}

	if (r->promised > r->entries.tip) {
		/* The log no longer has all blocks that this node promised to
		 * sign. So it is unknown which blocks it signed at these
		 * heights. An earlier loss may reach higher. */
		r->sign_above = max(r->sign_above, r->promised);
		r->promised = r->entries.tip;
		r->promise_dirty = true;
	}

	/* The node may have crashed just after it fetched a snapshot. */
	if (r->promised < r->final)
		raft_skip_promised(r);

	r->lost_term = record.size > 0 ? r->log_term : RAFT_TERM_MAX;
	if (r->entries.tip_term > r->log_term)
		r->record_dirty = true; /* store the log's new term on disk */
	if (r->trusts_commit) {
		r->unsure_height = max(r->entries.tip, r->lost_height);
		r->unsure_term = r->entries.tip_term;
		if (r->lost_height > r->entries.tip)
			r->unsure_term = max(r->unsure_term, r->log_term);
	}

	resume(r, out);
	reads_start(&r->reads, r->random, 0);
	raft_election_reset(r);

	if (!raft_may_campaign(r) || r->self_role != MEMBER_VOTER)
		return;
	if (r->leads_first && record.size == 0)
		raft_lead_first(r);
	else if (r->voter_count == 1)
		raft_campaign(r);
}

/* Vote and sign again after a lost disk. This node may have voted in this term
 * before, so it gives no vote in it. It may have signed other blocks up to the
 * final height, if a leader lied, so it signs none there. */
static void on_recovered(struct raft *r)
{
	CHECK(r->must_recover && r->role == ENGINE_FOLLOWER);
	r->must_recover = false;
	r->lost_height = 0;
	r->has_vote = true;
	r->vote = r->self;
	r->record_dirty = true;
	r->promised = r->final;
	r->sign_above = max(r->sign_above, r->final);
	r->promise_dirty = true;
	r->acked = 0; /* acknowledge all blocks again: now it counts */
}

static void on_timer(struct raft *r, struct effects *out)
{
	r->timer_at = INT64_MAX;
	if (r->role == ENGINE_LEADER)
		raft_leader_timer(r, out);
	else if (r->now >= r->election_at)
		raft_election_timeout(r, out);
}

static void on_saved(struct raft *r, struct effects *out, uint64_t task)
{
	CHECK(task <= r->save_task);
	if (task <= r->saved_task)
		return;
	r->saved_task = task;

	uint32_t done = 0;
	while (done < r->save_count && r->saves[done].task <= task) {
		if (r->saves[done].tip > r->durable)
			r->durable = r->saves[done].tip;
		done++;
	}
	r->save_count -= done;
	memmove(r->saves, r->saves + done, r->save_count * sizeof(r->saves[0]));

	/* Sign before raft_finalise promises to sign a later block. */
	raft_sign(r, out);
	raft_finalise(r, out);
	if (raft_election_saved(r, out))
		raft_lead(r, out);
	raft_follower_reply(r, out);
	raft_advance(r, out);
}

static void on_job_done(
	struct raft *r, struct effects *out, const struct event *event)
{
	bool is_wanted = event->job_done.task == r->job_task;

	if (is_wanted && r->wanted.type == EFFECT_PROPOSE) {
		raft_on_built_block(r, out, event->job_done.block);
		return;
	}
	if (is_wanted && r->wanted.type == EFFECT_FETCH_SNAPSHOT) {
		raft_on_fetched_state(r, out, event);
		return;
	}

	/* The request for this block was cancelled or replaced, but the ledger
	 * has executed the block: revert it. */
	effects_add(out, EFFECT_REVERT)->revert.height = r->entries.tip;
}

/* True if this node handles a message of this kind from this sender.
 *
 * Most messages from non-members are ignored. But a candidate or leader may
 * have joined by blocks that this node lacks, and may be the only node that can
 * lead. So ONGARO §4.1 accepts votes and appends from any server. This engine
 * does so only while no leader is active, and only for peers that were admitted
 * (see EVENT_RECEIVE). */
static bool is_accepted(
	const struct raft *r, const struct key *from, uint64_t kind)
{
	if (key_equal(from, &r->self) || raft_is_banned(r, from, kind))
		return false;
	if (engine_find_member(r->members.list, r->members.count, from) != NULL)
		return true;

	switch (kind) {
	case RAFT_PRE_VOTE:
	case RAFT_VOTE:
	case RAFT_APPEND:
	case RAFT_SNAPSHOT:
		return !raft_leader_is_active(r) ||
		       (r->has_leader && key_equal(from, &r->leader));
	case RAFT_APPEND_REPLY: /* a removed member replies, too */
	case RAFT_SNAPSHOT_REPLY:
	/* election.c accepts a transfer of leadership only from the leader. */
	case RAFT_TIMEOUT_NOW:
	case RAFT_SUCCESSOR:
		return true;
	default:
		return false;
	}
}

static void on_receive(
	struct raft *r, struct effects *out, const struct event *event)
{
	struct raft_message message;
	const struct key *from = &event->receive.from;
	size_t count = event->receive.block_count;

	if (raft_message_decode(&message, event->receive.message) != ERR_OK ||
		!raft_term_is_sane(r, message.term) ||
		count > ENGINE_ATTACH_MAX ||
		(count > 0 && message.kind != RAFT_APPEND) ||
		!is_accepted(r, from, message.kind))
		return;

	switch (message.kind) {
	case RAFT_APPEND:
		raft_on_append(
			r, out, from, &message, event->receive.blocks, count);
		return;
	case RAFT_SNAPSHOT:
		raft_on_snapshot(r, out, from, &message);
		return;
	case RAFT_APPEND_REPLY:
	case RAFT_COPY_REPLY:
	case RAFT_SNAPSHOT_REPLY:
		raft_on_reply(r, out, from, &message);
		return;
	case RAFT_PEER_ACK:
		raft_on_peer_ack(r, out, from, &message);
		return;
	case RAFT_READ:
		raft_on_read(r, out, from, &message);
		return;
	case RAFT_READ_REPLY:
		reads_answer(&r->reads, from, message.round, message.height);
		return;
	default: /* all other messages, even of unknown kinds */
		if (raft_on_election(r, out, from, &message))
			raft_lead(r, out);
		return;
	}
}

static void on_compacted(struct raft *r, uint64_t height)
{
	CHECK(height <= r->final);
	if (height > r->entries.base)
		entries_compact(&r->entries, height);
}

/* Request an EVENT_TIMER only if it is earlier than the one requested before. A
 * timer that fires too early costs only a step. But in an idle network, that
 * step would wake the node: there, request a later timer, too. */
static void set_timer(struct raft *r, struct effects *out)
{
	time_ms at = reads_deadline(&r->reads);
	if (r->promise_at < at)
		at = r->promise_at;

	time_ms other = INT64_MAX;
	if (r->role == ENGINE_LEADER)
		other = raft_leader_deadline(r);
	else if (raft_may_campaign(r) || r->has_leader)
		other = r->election_at;
	if (other < at)
		at = other;

	bool is_idle = r->has_leader && r->final == r->entries.tip;
	if (at == r->timer_at || (at > r->timer_at && !is_idle))
		return;

	r->timer_at = at;
	effects_add(out, EFFECT_TIMER)->timer.at = at;
}

static void step(void *state, struct effects *out, const struct event *event)
{
	struct raft *r = state;

	r->now = event->now;
	r->wall = event->wall;
	r->random = event->random;
	r->is_last = event->is_last;

	CHECK(r->started || event->type == EVENT_START);
	switch (event->type) {
	case EVENT_START:
		on_start(r, out, event->start.record);
		break;
	case EVENT_TIMER:
		on_timer(r, out);
		break;
	case EVENT_RECEIVE:
		on_receive(r, out, event);
		break;
	case EVENT_FLUSH:
		break; /* nothing to do: a leader has requested a block */
	case EVENT_SAVED:
		on_saved(r, out, event->saved.task);
		break;
	case EVENT_JOB_DONE:
		on_job_done(r, out, event);
		break;
	case EVENT_READ:
		reads_add(&r->reads, out, event->read.task, r->now);
		break;
	case EVENT_COMPACTED:
		on_compacted(r, event->compacted.height);
		break;
	case EVENT_TRANSFER:
		if (r->promise_at != INT64_MAX)
			r->promise_at = r->now; /* this node may stop */
		raft_transfer(r, out);
		break;
	case EVENT_REJECT_LEADER:
		raft_reject_leader(r, out, event->reject_leader.height);
		break;
	case EVENT_ABSTAIN:
		r->abstains = event->abstain.on;
		if (r->abstains)
			raft_transfer(r, out);
		break;
	case EVENT_RECOVERED:
		on_recovered(r);
		break;
	case EVENT_LEAD_ALONE:
		raft_campaign_alone(r);
		break;
	case EVENT_CERTIFIED:
		raft_certified(r, out, event->certified.height,
			&event->certified.hash);
		raft_advance(r, out);
		break;
	case EVENT_CONNECTED: /* this engine never requests this event */
	case EVENT_JUSTIFIED: /* `raft` has no prevotes */
	case EVENT_ETCD:
	case EVENT_VOTE:
		break;
	}

	raft_update_reads(r, out);
	if (raft_must_save_record(r))
		raft_save(r, out, NULL, 0);
	set_timer(r, out);
}

static void status(const void *state, struct engine_status *out)
{
	const struct raft *r = state;

	memset(out, 0, sizeof(*out));
	out->role = r->role;
	if (r->role == ENGINE_FOLLOWER && r->self_role != MEMBER_VOTER)
		out->role = ENGINE_LEARNER;

	out->term = r->term;
	out->has_leader = r->has_leader;
	out->leader = r->leader;
	out->is_distant = r->is_distant;

	out->tip = r->entries.tip;
	out->commit = r->commit;
	out->final = r->final;
	out->promised = r->promised;
	out->sign_above = r->must_recover ? UINT64_MAX : r->sign_above;
	out->member_count = r->members.count;
	memcpy(out->members, r->members.list, sizeof(out->members));
}

const struct engine_ops engine_raft = {
	.name = "raft",
	.chain = CHAIN_RAFT,
	.leads = true,
	.size = sizeof(struct raft),
	.init = init,
	.restore = restore,
	.step = step,
	.is_consistent = raft_is_consistent,
	.status = status,
	.signed_height = raft_record_signed,
};
