/* consensus/ordered/follower.c -- the follower: taking blocks or a state from
 * the leader.
 *
 * RAFT §5.3. Two rules are easily broken, and have been. First, a reply
 * acknowledges only blocks that the leader's message proved to be the same in
 * both logs (the previous block and the attached ones), not everything that
 * happens to be in this log. Second, the reply is sent only when those blocks
 * are durable.
 */
#include "consensus/ordered/ordered.h"

#include <string.h>

#include "base/check.h"

/* Follow the sender if this node accepts it as the leader of the message's
 * term. False: ignore the message. */
static bool follow(struct ordered *o, struct effects *out,
	const struct key *from, const struct ordered_message *message,
	enum ordered_kind reply)
{
	if (message->term < o->term) {
		ordered_refuse(o, out, from, reply);
		return false;
	}
	if (message->term == o->term &&
		(o->role == ENGINE_LEADER ||
			(o->has_leader && !key_equal(&o->leader, from))))
		return false; /* two leaders in one term: one of them lies */
	if (message->term > o->term && !ordered_may_lead(o, from))
		return false;
	ordered_become_follower(o, out, message->term, from);
	if (message->round > o->reply_round)
		o->reply_round = message->round;
	return true;
}

/* ---- replies to the leader ---- */

/* True if this node and its leader are a quorum, as two of three voters are,
 * and no change of the members is under way. */
static bool counts(const struct ordered *o)
{
	return o->trusts_commit && !o->must_recover && ordered_quorum(o) == 2 &&
	       o->members.height <= o->final && o->self_role == MEMBER_VOTER &&
	       engine_is_voter(o->members.list, o->members.count, &o->leader);
}

/* If two are a quorum, a block of this term is committed as soon as the leader
 * and this node have it on disk (RAFT §5.4.2). So the signature leaves with the
 * acknowledgement, and the block is final one round trip earlier.
 *
 * With a larger quorum, signing at that moment is unsafe: the block may never
 * be committed, and a client that knows an earlier, smaller list of voters
 * would accept too few signatures. */
static void commit_with_leader(struct ordered *o, struct effects *out)
{
	uint64_t height = min(o->acked, o->leader_durable), term;
	if (height <= o->commit || !counts(o) ||
		!entries_term(&o->entries, height, &term) || term != o->term)
		return;
	o->commit = height;
	ordered_finalise(o, out);
}

static struct ordered_message append_reply(const struct ordered *o)
{
	struct ordered_message reply = ordered_new_message(
		o, o->must_recover ? ORDERED_COPY_REPLY : ORDERED_APPEND_REPLY);
	reply.flags = counts(o) ? ORDERED_COUNTS : 0;
	return reply;
}

static void send_rejection(struct ordered *o, struct effects *out)
{
	struct ordered_message reply = append_reply(o);
	reply.height = o->reply_height;
	reply.round = o->reply_round;
	reply.flags = ORDERED_REJECT;
	uint64_t at = min(o->reply_height, o->entries.tip);
	if (o->reply_term > 0 &&
		!entries_back_off(&o->entries, at, o->reply_term, &at))
		at = o->final;
	/* Every later leader has all final blocks in its log, so the search for
	 * the last common block can end at the final height. */
	reply.hint = at > o->final ? at : o->final;
	(void)entries_term(&o->entries, reply.hint, &reply.hint_term);
	ordered_send(out, &o->leader, &reply, 0, 0);
	o->reply_due = false;
}

void ordered_follower_reply(struct ordered *o, struct effects *out)
{
	if (o->role == ENGINE_FOLLOWER)
		ordered_renew_last(o);

	if (o->role != ENGINE_FOLLOWER || !o->has_leader ||
		!ordered_record_durable(o))
		return;
	if (o->reply_due && o->reply_reject) {
		send_rejection(o, out);
		return;
	}

	uint64_t match = min(o->leader_match, o->durable);
	if (o->reply_due || match > o->acked) {
		struct ordered_message reply = append_reply(o);
		reply.height = match;
		reply.round = o->reply_round;
		ordered_send(out, &o->leader, &reply, 0, 0);
		o->acked = match;
		o->reply_due = false;
	}

	commit_with_leader(o, out);
}

static void schedule_reply(
	struct ordered *o, const struct ordered_message *message, bool reject)
{
	o->reply_due = true;
	o->reply_reject = reject;
	o->reply_height = message->height;
	o->reply_term = message->log_term;
}

/* ---- appending blocks ---- */

/* True if these blocks form a valid chain on top of the block at
 * message->height. */
static bool is_chain(const struct ordered_message *message,
	const struct engine_block *blocks, size_t count)
{
	uint64_t before = message->log_term;
	const struct hash *parent = &message->hash;

	for (size_t i = 0; i < count; i++) {
		const struct block_ref *ref = &blocks[i].ref;
		uint64_t term;
		if (ref->header.height != message->height + 1 + i ||
			!ordered_block_term(&blocks[i], &term) ||
			term < before || term > message->term)
			return false;
		if ((i > 0 || !hash_is_zero(parent)) &&
			!hash_equal(&ref->header.parent, parent))
			return false;

		before = term;
		parent = &ref->hash;
	}
	return true;
}

/* True if the leader has the same block at message->height as this node (RAFT
 * §5.3). If a node no longer has the block's term, compare the hashes. */
static bool matches(const struct ordered *o,
	const struct ordered_message *message,
	const struct engine_block *blocks, size_t count)
{
	uint64_t term;
	struct hash here;
	if (message->height <= o->final)
		return true;
	if (message->height > o->entries.tip)
		return false;
	if (message->log_term > 0 &&
		entries_term(&o->entries, message->height, &term))
		return term == message->log_term;
	if (!entries_hash(&o->entries, message->height, &here))
		return false;
	if (!hash_is_zero(&message->hash))
		return hash_equal(&message->hash, &here);
	return count > 0 && hash_equal(&blocks[0].ref.header.parent, &here);
}

/* True if this block is in the log. Set `certain` to false if too little is
 * stored to decide. */
static bool is_here(const struct ordered *o, const struct engine_block *block,
	bool *certain)
{
	uint64_t height = block->ref.header.height;
	uint64_t term, here;
	struct hash hash;
	*certain = true;
	if (height > o->entries.tip)
		return false;
	if (height <= o->entries.base)
		return true;
	if (entries_hash(&o->entries, height, &hash))
		return hash_equal(&hash, &block->ref.hash);
	*certain = entries_term(&o->entries, height, &here);
	return *certain && ordered_block_term(block, &term) && term == here;
}

/* Return the height up to which blocks are never replaced. */
static uint64_t locked_height(const struct ordered *o)
{
	return o->promised > o->certified ? o->promised : o->certified;
}

bool ordered_cut(struct ordered *o, struct effects *out, uint64_t height)
{
	uint64_t term;
	if (height < locked_height(o) || !ordered_members_can_cut(o, height) ||
		!entries_term(&o->entries, height, &term))
		return false;
	effects_add(out, EFFECT_REVERT)->revert.height = height;
	entries_truncate(&o->entries, height);
	ordered_members_cut(o, height);
	o->durable = min(o->durable, height);
	o->commit = min(o->commit, height);
	o->leader_match = min(o->leader_match, height);
	o->acked = min(o->acked, height);
	for (uint32_t i = 0; i < o->save_count; i++)
		o->saves[i].tip = min(o->saves[i].tip, height);
	return true;
}

/* Add the blocks that the log lacks. False: they do not connect to the log, or
 * they contradict blocks that must stay. */
static bool append_blocks(struct ordered *o, struct effects *out,
	const struct engine_block *blocks, size_t count, bool *grew)
{
	size_t first = 0;
	bool certain = true;

	while (first < count && is_here(o, &blocks[first], &certain))
		first++;
	*grew = first < count;
	if (!certain)
		return false;
	if (first == count)
		return true;

	const struct header *header = &blocks[first].ref.header;
	uint64_t prev = header->height - 1;
	uint64_t before, term;
	struct hash hash;

	if (prev < locked_height(o)) {
		/* A leader has every block that a quorum committed (RAFT
		 * §5.4.3), and nodes promise to sign only such blocks. So a
		 * leader that wants to replace a promised block lies, or an
		 * earlier leader lied. */
		ordered_reject_leader(o, out, 0);
		return false;
	}

	if (prev > o->entries.tip || !entries_hash(&o->entries, prev, &hash) ||
		!hash_equal(&hash, &header->parent) ||
		!entries_term(&o->entries, prev, &before) ||
		!ordered_block_term(&blocks[first], &term) || term < before)
		return false;

	/* The blocks after `prev` are from an earlier leader: replace them
	 * (RAFT §5.3). But never replace blocks that this leader has confirmed,
	 * because a leader's log only grows. */
	if (prev < o->entries.tip &&
		(prev < o->leader_match || !ordered_cut(o, out, prev)))
		return false;

	for (size_t i = first; i < count; i++)
		ordered_append_entry(o, &blocks[i]);
	ordered_save(o, out, blocks + first, count - first);
	return true;
}

void ordered_on_append(struct ordered *o, struct effects *out,
	const struct key *from, const struct ordered_message *message,
	const struct engine_block *blocks, size_t count)
{
	if (!is_chain(message, blocks, count) ||
		!follow(o, out, from, message, ORDERED_APPEND_REPLY))
		return;

	if (!matches(o, message, blocks, count)) {
		schedule_reply(o, message, true);
		ordered_follower_reply(o, out);
		return;
	}

	bool grew;
	if (!append_blocks(o, out, blocks, count, &grew))
		return;
	if (o->wanted.type == EFFECT_FETCH_SNAPSHOT)
		ordered_cancel_job(o, out);

	/* This message proved that the logs are equal up to `end`. Later blocks
	 * in this node's log may still differ from the leader's. */
	uint64_t end = message->height + count;
	if (end > o->leader_match)
		o->leader_match = end;
	if (count > 0)
		o->has_successor = false; /* leadership was not handed over */

	o->leader_commit = message->commit;
	o->leader_durable = max(o->leader_durable, message->hint);
	if (min(message->commit, end) > o->commit)
		o->commit = min(message->commit, end);

	ordered_finalise(o, out);
	ordered_sign(o, out);
	if (!grew && (message->flags & ORDERED_NO_REPLY) == 0)
		schedule_reply(o, message, false);
	ordered_follower_reply(o, out);
}

/* ---- fetching a state instead of blocks (RAFT §7) ---- */

static void request_state(struct ordered *o, struct effects *out,
	const struct key *from, const struct ordered_message *message)
{
	const struct effect *current = &o->wanted;
	if (current->type == EFFECT_FETCH_SNAPSHOT &&
		current->job.height == message->height &&
		key_equal(&current->job.peer, from))
		return;
	struct effect *wanted = ordered_new_job(o, EFFECT_FETCH_SNAPSHOT);
	wanted->job.height = message->height;
	wanted->job.peer = *from;
	ordered_emit_job(o, out);
}

void ordered_on_snapshot(struct ordered *o, struct effects *out,
	const struct key *from, const struct ordered_message *message)
{
	if (!follow(o, out, from, message, ORDERED_SNAPSHOT_REPLY))
		return;

	if (matches(o, message, NULL, 0)) {
		/* Up to this height, the log equals the leader's, and is
		 * committed. So this node need not fetch a state. */
		if (o->wanted.type == EFFECT_FETCH_SNAPSHOT)
			ordered_cancel_job(o, out);
		if (message->height > o->leader_match)
			o->leader_match = message->height;
		if (message->height > o->commit)
			o->commit = message->height;
		ordered_finalise(o, out);
		schedule_reply(o, message, false);
		ordered_follower_reply(o, out);
		return;
	}

	uint64_t term;
	if (message->height <= locked_height(o))
		return;
	if (message->height <= o->entries.tip &&
		(message->log_term == 0 ||
			!entries_term(&o->entries, message->height, &term)))
		return; /* cannot compare: the log may equal the leader's */

	request_state(o, out, from, message);
	if (!ordered_record_durable(o))
		return;

	struct ordered_message reply =
		ordered_new_message(o, ORDERED_SNAPSHOT_REPLY);
	reply.flags = ORDERED_REJECT; /* the state is not here yet */
	reply.round = o->reply_round;
	ordered_send(out, from, &reply, 0, 0);
}

void ordered_on_fetched_state(
	struct ordered *o, struct effects *out, const struct event *event)
{
	const struct block_ref *ref = &event->job_done.block->ref;
	uint64_t term;

	CHECK(ref->header.height == o->wanted.job.height);
	CHECK(ordered_block_term(event->job_done.block, &term));
	CHECK(ref->header.height > o->final);

	o->wanted.type = EFFECT_CANCEL_JOB;
	if (o->role == ENGINE_CANDIDATE || term > o->term)
		ordered_become_follower(
			o, out, term > o->term ? term : o->term, NULL);

	uint64_t height = ref->header.height;
	entries_init(&o->entries, height, &ref->hash, term);
	ordered_members_set(o, height, event->job_done.members,
		event->job_done.member_count);
	o->commit = o->certified = o->final = o->leader_match = height;

	if (height > o->promised) {
		o->promised = height;
		o->promise_dirty = true;
	}
	o->reply_due = false;
	o->acked = 0;

	/* A fetched state is not durable until the save below is done. */
	o->durable = 0;
	for (uint32_t i = 0; i < o->save_count; i++)
		o->saves[i].tip = 0;
	ordered_save(o, out, NULL, 0);
}
