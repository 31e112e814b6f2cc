/* consensus/ordered/engine.c -- the entry points of the Raft core.
 *
 * Each step handles one event and puts all results into one list of effects.
 * All data is in the state. The cost of a step does not depend on the length of
 * the log.
 */
#include "consensus/ordered/ordered.h"

#include <string.h>

#include "base/check.h"
#include "base/integers.h"

/* ---- functions that all files of this engine use ---- */

struct ordered_message ordered_new_message(
	const struct ordered *o, enum ordered_kind kind)
{
	return (struct ordered_message){.kind = kind, .term = o->term};
}

void ordered_send(struct effects *out, const struct key *to,
	const struct ordered_message *message, uint64_t from, uint32_t count)
{
	uint8_t bytes[ORDERED_MESSAGE_BYTES_MAX];
	size_t size = ordered_message_encode(bytes, sizeof(bytes), message);
	CHECK(size > 0);
	struct effect *effect = effects_add(out, EFFECT_SEND);
	effect->send.to = *to;
	effect->send.message = effects_bytes(out, view_of(bytes, size));
	effect->send.blocks_from = from;
	effect->send.block_count = count;
}

void ordered_send_voters(const struct ordered *o, struct effects *out,
	const struct ordered_message *message)
{
	for (size_t i = 0; i < o->peer_count; i++) {
		if (o->peers[i].role == MEMBER_VOTER)
			ordered_send(out, &o->peers[i].key, message, 0, 0);
	}
}

/* Layout of the record that this engine persists: the term, this node's vote in
 * it (RAFT figure 2), the highest term of any block here (in case the blocks
 * are lost), and two heights that limit what this node signs (`promised` and
 * `sign_above`). The last two fields are there only after ordered_renew_last.
 */
enum {
	RECORD_PROMISED_AT = 8 + 1 + KEY_SIZE + 8,
	RECORD_SIZE = 16 + RECORD_PROMISED_AT,
	RECORD_LAST_SIZE = RECORD_SIZE + 8 + HASH_SIZE,
};

static struct view record_put(const struct ordered *o, uint8_t *bytes)
{
	big_put64(bytes, o->term);
	bytes[8] = o->has_vote;
	memcpy(bytes + 9, o->vote.bytes, KEY_SIZE);
	big_put64(bytes + 9 + KEY_SIZE, o->log_term);
	big_put64(bytes + RECORD_PROMISED_AT, o->promised);
	big_put64(bytes + RECORD_PROMISED_AT + 8, o->sign_above);
	if (o->renewed_term == 0)
		return view_of(bytes, RECORD_SIZE);
	big_put64(bytes + RECORD_SIZE, o->renewed_term);
	memcpy(bytes + RECORD_SIZE + 8, o->renewed.bytes, HASH_SIZE);
	return view_of(bytes, RECORD_LAST_SIZE);
}

static void record_get(struct ordered *o, struct view record)
{
	struct hash tip;
	CHECK(record.size == RECORD_SIZE || record.size == RECORD_LAST_SIZE);
	CHECK(record.data[8] <= 1);

	o->term = big_get64(record.data);
	o->has_vote = record.data[8] == 1;
	memcpy(o->vote.bytes, record.data + 9, KEY_SIZE);
	o->log_term = big_get64(record.data + 9 + KEY_SIZE);
	o->promised = big_get64(record.data + RECORD_PROMISED_AT);
	o->sign_above = big_get64(record.data + RECORD_PROMISED_AT + 8);
	if (record.size < RECORD_LAST_SIZE)
		return;
	o->renewed_term = big_get64(record.data + RECORD_SIZE);
	memcpy(o->renewed.bytes, record.data + RECORD_SIZE + 8, HASH_SIZE);
	if (o->renewed_term > o->entries.tip_term &&
		entries_hash(&o->entries, o->entries.tip, &tip) &&
		hash_equal(&tip, &o->renewed))
		entries_renew_tip(&o->entries, o->renewed_term);
}

static bool must_save_record(const struct ordered *o)
{
	return o->record_dirty || o->promise_dirty || o->now >= o->promise_at;
}

void ordered_save(struct ordered *o, struct effects *out,
	const struct engine_block *blocks, size_t count)
{
	struct effect *effect = effects_add(out, EFFECT_SAVE);
	effect->save.task = ++o->save_task;
	effect->save.blocks = blocks;
	effect->save.block_count = count;

	bool later = o->entries.tip_term > o->log_term;
	if (later)
		o->log_term = o->entries.tip_term;
	if (must_save_record(o) || later) {
		uint8_t bytes[RECORD_LAST_SIZE];
		effect->save.record = effects_bytes(out, record_put(o, bytes));
		o->promise_at = INT64_MAX;
	}

	if (o->record_dirty) {
		o->record_task = o->save_task;
		o->record_dirty = false;
	}
	if (o->promise_dirty) {
		o->promise_task = o->save_task;
		o->promise_dirty = false;
	}

	/* If the table of unfinished saves is full, this save replaces the last
	 * one. The blocks of the replaced save then count as durable a little
	 * later, never too early. */
	if (o->save_count == ORDERED_SAVES_MAX)
		o->save_count--;
	o->saves[o->save_count++] =
		(struct save){.task = o->save_task, .tip = o->entries.tip};
}

bool ordered_record_durable(const struct ordered *o)
{
	return !o->record_dirty && o->record_task <= o->saved_task;
}

struct effect *ordered_new_job(struct ordered *o, enum effect_type type)
{
	memset(&o->wanted, 0, sizeof(o->wanted));
	o->wanted.type = type;
	o->wanted.job.task = ++o->job_task;
	return &o->wanted;
}

void ordered_emit_job(const struct ordered *o, struct effects *out)
{
	*effects_add(out, o->wanted.type) = o->wanted;
}

void ordered_cancel_job(struct ordered *o, struct effects *out)
{
	if (o->wanted.type == EFFECT_CANCEL_JOB)
		return;
	ordered_new_job(o, EFFECT_CANCEL_JOB);
	ordered_emit_job(o, out);
}

bool ordered_block_term(const struct engine_block *block, uint64_t *term)
{
	struct ordered_field field;
	if (ordered_field_decode(&field, block->ref.header.engine) != ERR_OK ||
		field.term == 0 || field.term > ORDERED_TERM_MAX)
		return false;
	*term = field.term;
	return true;
}

void ordered_append_entry(struct ordered *o, const struct engine_block *block)
{
	uint64_t term;
	CHECK(ordered_block_term(block, &term));
	entries_append(
		&o->entries, &block->ref.hash, term, block->ref.bytes.size);
	if (block->has_change)
		ordered_members_change(o, o->entries.tip, &block->change);
}

/* ---- events ---- */

static void init(void *state, const struct engine_config *config)
{
	struct ordered *o = state;
	CHECK(config->election_ms > 0 && config->heartbeat_ms > 0);

	memset(o, 0, sizeof(*o));
	o->self = config->self;
	o->election_ms = config->election_ms;
	o->heartbeat_ms = config->heartbeat_ms;
	o->liars = config->liars;
	o->trusts_commit = config->liars == 0;
	o->lost_height = config->lost_height;
	o->must_recover = config->must_recover;
	o->restored_final = config->final_height;
	o->role = ENGINE_FOLLOWER;
	o->timer_at = o->promise_at = INT64_MAX;
	o->leads_first = config->leads_first;

	/* Another engine made the first blocks. They count as term 1. */
	uint64_t term = config->since > 0;
	if (config->base_height > config->since) {
		struct ordered_field field;
		enum err err = ordered_field_decode(&field, config->base_field);
		CHECK(err == ERR_OK);
		term = field.term;
	}

	entries_init(
		&o->entries, config->base_height, &config->base_hash, term);
	ordered_members_set(
		o, config->base_height, config->members, config->member_count);
	o->durable = o->commit = o->final = config->base_height;
	o->certified = o->promised = config->base_height;
}

static void restore(void *state, const struct engine_block *block)
{
	struct ordered *o = state;
	struct hash parent;
	CHECK(!o->started);
	CHECK(block->ref.header.height == o->entries.tip + 1);
	CHECK(entries_hash(&o->entries, o->entries.tip, &parent));
	CHECK(hash_equal(&parent, &block->ref.header.parent));
	ordered_append_entry(o, block);
	o->durable = o->entries.tip;
}

/* Restore the final height after a restart. */
static void resume(struct ordered *o, struct effects *out)
{
	uint64_t height = o->restored_final;
	if (height > o->entries.tip)
		height = o->entries.tip; /* a repair has shortened the log */
	if (height <= o->final)
		return;
	o->commit = o->certified = o->final = height;
	effects_add(out, EFFECT_FINALISE)->finalise.height = height;
}

static void on_start(struct ordered *o, struct effects *out, struct view record)
{
	CHECK(!o->started);
	o->started = true;

	if (record.size > 0)
		record_get(o, record);
	if (o->term < o->entries.tip_term) {
		/* The saved vote is lost. This node may have voted in the last
		 * term of its log, so it gives no vote in that term. */
		o->term = o->entries.tip_term;
		o->has_vote = true;
		o->vote = o->self;
		o->record_dirty = true;
	}

	if (o->promised > o->entries.tip) {
		/* The log no longer has all blocks that this node promised to
		 * sign. So it is unknown which blocks it signed at these
		 * heights. An earlier loss may reach higher. */
		o->sign_above = max(o->sign_above, o->promised);
		o->promised = o->entries.tip;
		o->promise_dirty = true;
	}

	o->lost_term = record.size > 0 ? o->log_term : ORDERED_TERM_MAX;
	if (o->entries.tip_term > o->log_term)
		o->record_dirty = true; /* store the log's new term on disk */
	if (o->trusts_commit) {
		o->unsure_height = max(o->entries.tip, o->lost_height);
		o->unsure_term = o->entries.tip_term;
		if (o->lost_height > o->entries.tip)
			o->unsure_term = max(o->unsure_term, o->log_term);
	}

	resume(o, out);
	reads_start(&o->reads, o->random, 0);
	ordered_election_reset(o);

	if (!ordered_may_campaign(o) || o->self_role != MEMBER_VOTER)
		return;
	if (o->leads_first && record.size == 0)
		ordered_lead_first(o);
	else if (o->voter_count == 1)
		ordered_campaign(o);
}

/* Vote and sign again after a lost disk. This node may have voted in this term
 * before, so it gives no vote in it. It may have signed other blocks up to the
 * final height, if a leader lied, so it signs none there. */
static void on_recovered(struct ordered *o)
{
	CHECK(o->must_recover && o->role == ENGINE_FOLLOWER);
	o->must_recover = false;
	o->lost_height = 0;
	o->has_vote = true;
	o->vote = o->self;
	o->record_dirty = true;
	o->promised = o->final;
	o->sign_above = max(o->sign_above, o->final);
	o->promise_dirty = true;
	o->acked = 0; /* acknowledge all blocks again: now it counts */
}

static void on_timer(struct ordered *o, struct effects *out)
{
	o->timer_at = INT64_MAX;
	if (o->role == ENGINE_LEADER)
		ordered_leader_timer(o, out);
	else if (o->now >= o->election_at)
		ordered_election_timeout(o, out);
}

static void on_saved(struct ordered *o, struct effects *out, uint64_t task)
{
	CHECK(task <= o->save_task);
	if (task <= o->saved_task)
		return;
	o->saved_task = task;

	uint32_t done = 0;
	while (done < o->save_count && o->saves[done].task <= task) {
		if (o->saves[done].tip > o->durable)
			o->durable = o->saves[done].tip;
		done++;
	}
	o->save_count -= done;
	memmove(o->saves, o->saves + done, o->save_count * sizeof(o->saves[0]));

	/* Sign before ordered_finalise promises to sign a later block. */
	ordered_sign(o, out);
	ordered_finalise(o, out);
	ordered_election_saved(o, out);
	ordered_follower_reply(o, out);
	ordered_advance(o, out);
}

static void on_job_done(
	struct ordered *o, struct effects *out, const struct event *event)
{
	bool is_wanted = event->job_done.task == o->job_task;

	if (is_wanted && o->wanted.type == EFFECT_PROPOSE) {
		ordered_on_built_block(o, out, event->job_done.block);
		return;
	}
	if (is_wanted && o->wanted.type == EFFECT_FETCH_SNAPSHOT) {
		ordered_on_fetched_state(o, out, event);
		return;
	}

	/* The request for this block was cancelled or replaced, but the ledger
	 * has executed the block: revert it. */
	effects_add(out, EFFECT_REVERT)->revert.height = o->entries.tip;
}

/* True if this node handles a message of this kind from this sender.
 *
 * Most messages from non-members are ignored. But a candidate or leader may
 * have joined by blocks that this node lacks, and may be the only node that can
 * lead. So ONGARO §4.1 accepts votes and appends from any server. This engine
 * does so only while no leader is active, and only for peers that were admitted
 * (see EVENT_RECEIVE). */
static bool is_accepted(
	const struct ordered *o, const struct key *from, uint64_t kind)
{
	if (key_equal(from, &o->self) || ordered_is_banned(o, from, kind))
		return false;
	if (engine_find_member(o->members.list, o->members.count, from) != NULL)
		return true;

	switch (kind) {
	case ORDERED_PRE_VOTE:
	case ORDERED_VOTE:
	case ORDERED_APPEND:
	case ORDERED_SNAPSHOT:
		return !ordered_leader_is_active(o) ||
		       (o->has_leader && key_equal(from, &o->leader));
	case ORDERED_APPEND_REPLY: /* a removed member replies, too */
	case ORDERED_SNAPSHOT_REPLY:
	/* election.c accepts a transfer of leadership only from the leader. */
	case ORDERED_TIMEOUT_NOW:
	case ORDERED_SUCCESSOR:
		return true;
	default:
		return false;
	}
}

static void on_receive(
	struct ordered *o, struct effects *out, const struct event *event)
{
	struct ordered_message message;
	const struct key *from = &event->receive.from;
	size_t count = event->receive.block_count;

	if (ordered_message_decode(&message, event->receive.message) !=
			ERR_OK ||
		!ordered_term_is_sane(o, message.term) ||
		count > ENGINE_ATTACH_MAX ||
		(count > 0 && message.kind != ORDERED_APPEND) ||
		!is_accepted(o, from, message.kind))
		return;

	switch (message.kind) {
	case ORDERED_APPEND:
		ordered_on_append(
			o, out, from, &message, event->receive.blocks, count);
		return;
	case ORDERED_SNAPSHOT:
		ordered_on_snapshot(o, out, from, &message);
		return;
	case ORDERED_APPEND_REPLY:
	case ORDERED_COPY_REPLY:
	case ORDERED_SNAPSHOT_REPLY:
		ordered_on_reply(o, out, from, &message);
		return;
	case ORDERED_READ:
		ordered_on_read(o, out, from, &message);
		return;
	case ORDERED_READ_REPLY:
		reads_answer(&o->reads, from, message.round, message.height);
		return;
	default: /* all other messages, even of unknown kinds */
		ordered_on_election(o, out, from, &message);
		return;
	}
}

static void on_compacted(struct ordered *o, uint64_t height)
{
	CHECK(height <= o->final);
	if (height > o->entries.base)
		entries_compact(&o->entries, height);
}

/* Request an EVENT_TIMER only if it is earlier than the one requested before. A
 * timer that fires too early costs only a step. But in an idle network, that
 * step would wake the node: there, request a later timer, too. */
static void set_timer(struct ordered *o, struct effects *out)
{
	time_ms at = reads_deadline(&o->reads);
	if (o->promise_at < at)
		at = o->promise_at;

	time_ms other = INT64_MAX;
	if (o->role == ENGINE_LEADER)
		other = ordered_leader_deadline(o);
	else if (ordered_may_campaign(o) || o->has_leader)
		other = o->election_at;
	if (other < at)
		at = other;

	bool is_idle = o->has_leader && o->final == o->entries.tip;
	if (at == o->timer_at || (at > o->timer_at && !is_idle))
		return;

	o->timer_at = at;
	effects_add(out, EFFECT_TIMER)->timer.at = at;
}

static void step(void *state, struct effects *out, const struct event *event)
{
	struct ordered *o = state;

	o->now = event->now;
	o->wall = event->wall;
	o->random = event->random;
	o->is_last = event->is_last;

	CHECK(o->started || event->type == EVENT_START);
	switch (event->type) {
	case EVENT_START:
		on_start(o, out, event->start.record);
		break;
	case EVENT_TIMER:
		on_timer(o, out);
		break;
	case EVENT_RECEIVE:
		on_receive(o, out, event);
		break;
	case EVENT_SUBMIT:
		break; /* nothing to do: a leader has requested a block */
	case EVENT_SAVED:
		on_saved(o, out, event->saved.task);
		break;
	case EVENT_JOB_DONE:
		on_job_done(o, out, event);
		break;
	case EVENT_READ:
		reads_add(&o->reads, out, event->read.task, o->now);
		break;
	case EVENT_COMPACTED:
		on_compacted(o, event->compacted.height);
		break;
	case EVENT_TRANSFER:
		if (o->promise_at != INT64_MAX)
			o->promise_at = o->now; /* this node may stop */
		ordered_transfer(o, out);
		break;
	case EVENT_REJECT_LEADER:
		ordered_reject_leader(o, out, event->reject_leader.height);
		break;
	case EVENT_ABSTAIN:
		o->abstains = event->abstain.on;
		if (o->abstains)
			ordered_transfer(o, out);
		break;
	case EVENT_RECOVERED:
		on_recovered(o);
		break;
	case EVENT_LEAD_ALONE:
		ordered_campaign_alone(o);
		break;
	case EVENT_CERTIFIED:
		ordered_certified(o, out, event->certified.height,
			&event->certified.hash);
		ordered_advance(o, out);
		break;
	case EVENT_CONNECTED: /* this engine never requests this event */
	case EVENT_JUSTIFIED: /* `ordered` has no prevotes */
	case EVENT_ETCD:
	case EVENT_VOTE:
		break;
	}

	ordered_update_reads(o, out);
	if (must_save_record(o))
		ordered_save(o, out, NULL, 0);
	set_timer(o, out);
}

static void status(const void *state, struct engine_status *out)
{
	const struct ordered *o = state;

	memset(out, 0, sizeof(*out));
	out->role = o->role;
	if (o->role == ENGINE_FOLLOWER && o->self_role != MEMBER_VOTER)
		out->role = ENGINE_LEARNER;

	out->term = o->term;
	out->has_leader = o->has_leader;
	out->leader = o->leader;

	out->tip = o->entries.tip;
	out->commit = o->commit;
	out->final = o->final;
	out->promised = o->promised;
	out->sign_above = o->must_recover ? UINT64_MAX : o->sign_above;
	out->member_count = o->members.count;
	memcpy(out->members, o->members.list, sizeof(out->members));
}

static uint64_t signed_height(struct view record)
{
	if (record.size == 0)
		return 0;
	if (record.size < RECORD_SIZE)
		return UINT64_MAX;
	uint64_t promised = big_get64(record.data + RECORD_PROMISED_AT);
	uint64_t above = big_get64(record.data + RECORD_PROMISED_AT + 8);
	return promised > above ? promised : above;
}

const struct engine_ops engine_ordered = {
	.name = "ordered",
	.chain = CHAIN_ORDERED,
	.leads = true,
	.size = sizeof(struct ordered),
	.init = init,
	.restore = restore,
	.step = step,
	.is_consistent = ordered_is_consistent,
	.status = status,
	.signed_height = signed_height,
};
