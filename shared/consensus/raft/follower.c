/* consensus/raft/follower.c -- the follower: taking blocks or a state from
 * the leader.
 *
 * RAFT §5.3. Two rules are easily broken, and have been. First, a reply
 * acknowledges only blocks that the leader's message proved to be the same in
 * both logs (the previous block and the attached ones), not everything that
 * happens to be in this log. Second, the reply is sent only when those blocks
 * are durable.
 */
#include "consensus/raft/follower.h"

#include <string.h>

#include "base/check.h"
#include "consensus/raft/election.h"
#include "consensus/raft/log.h"
#include "consensus/raft/members.h"
#include "consensus/raft/output.h"
#include "consensus/raft/promise.h"
#include "consensus/raft/trust.h"

/* Follow the sender if this node accepts it as the leader of the message's
 * term. False: ignore the message. */
static bool follow(struct raft *r, struct effects *out, const struct key *from,
	const struct raft_message *message, enum raft_kind reply)
{
	if (message->term < r->term) {
		raft_refuse(r, out, from, reply);
		return false;
	}
	if (message->term == r->term &&
		(r->role == ENGINE_LEADER ||
			(r->has_leader && !key_equal(&r->leader, from))))
		return false; /* two leaders in one term: one of them lies */
	if (message->term > r->term && !raft_may_lead(r, from))
		return false;
	raft_become_follower(r, out, message->term, from);
	if (message->round > r->reply_round)
		r->reply_round = message->round;
	return true;
}

void raft_reject_leader(struct raft *r, struct effects *out, uint64_t height)
{
	bool is_here = height != 0 && height <= r->entries.tip;
	if (r->role == ENGINE_FOLLOWER && r->has_leader)
		raft_ban(r, &r->leader, RAFT_BAN_TIMEOUTS);
	/* If this node became leader itself after it accepted the invalid
	 * block, it steps down, too. */
	if (is_here || r->role == ENGINE_FOLLOWER)
		raft_become_follower(r, out, r->term, NULL);
	if (is_here && (height - 1 < r->final || !raft_cut(r, out, height - 1)))
		effects_add(out, EFFECT_REPLAY)->replay.height = r->final;
}

/* ---- committing before the leader reports the commit ----
 *
 * A block is committed once a quorum has acknowledged it in the term in which
 * it was made (RAFT §5.4.2). That is a fact about their disks, and holds
 * whichever node counts them. So a follower counts, too, and signs sooner. It
 * counts only what its leader could count:
 *
 * - The leader reports its own disk in an append. A RAFT_PEER_ACK leaves
 *   together with the reply to the leader, so the blocks are durable and valid.
 *   A node that recovers from a lost disk sends none, and does not count.
 * - A RAFT_PEER_ACK names its term and its leader. A Byzantine member can pose
 *   as a second leader of a term, so the term alone would not identify a log.
 * - A Byzantine follower can acknowledge a block that it lacks, as it can to
 *   the leader. But any two quorums share an honest voter. That one has the
 *   block, and votes for no candidate without it.
 * - A follower counts only while the last change of members in its log is
 *   final. The leader may be one change ahead, but those quorums overlap
 *   (ONGARO §4.1). A second change needs the first one to be final, and with it
 *   all blocks that this follower has acknowledged.
 *
 * A follower must not sign before the quorum is complete. The block may never
 * be committed, and a client that knows an earlier, smaller list of voters
 * would accept too few signatures. */

static bool may_count(const struct raft *r)
{
	return !r->must_recover && r->members.height <= r->final &&
	       r->self_role == MEMBER_VOTER &&
	       engine_is_voter(r->members.list, r->members.count, &r->leader);
}

/* True if this node and its leader are a quorum, as two of three voters are.
 * Then the signature leaves with the acknowledgement, and the block is final
 * one round trip earlier. */
static bool counts(const struct raft *r)
{
	return r->trusts_commit && raft_quorum(r) == 2 && may_count(r);
}

static void commit_by_counting(struct raft *r, struct effects *out)
{
	if (r->is_distant ? !may_count(r) : !counts(r))
		return;

	/* Above `acked`, this log may differ from the leader's. */
	uint64_t height = min(r->acked, raft_quorum_height(r, r->acked)), term;
	if (height <= r->commit || !entries_term(&r->entries, height, &term) ||
		term != r->term)
		return;
	r->commit = height;
	raft_finalise(r, out);
}

static void note_durable(struct raft *r, const struct key *at, uint64_t height)
{
	struct raft_peer *peer = raft_find_peer(r, at);
	if (peer != NULL)
		peer->match = max(peer->match, height);
}

/* Repeat a new acknowledgement to the other followers, if they need it for a
 * quorum. That saves half a round trip, which is worth the messages only
 * between distant nodes. */
static void send_peer_acks(const struct raft *r, struct effects *out)
{
	if (!r->is_distant || r->acked <= r->commit || !may_count(r) ||
		counts(r))
		return;

	struct raft_message message = raft_new_message(r, RAFT_PEER_ACK);
	message.height = r->acked;
	memcpy(message.hash.bytes, r->leader.bytes, KEY_SIZE);
	for (size_t i = 0; i < r->peer_count; i++) {
		const struct raft_peer *peer = &r->peers[i];
		if (peer->role == MEMBER_VOTER &&
			!key_equal(&peer->key, &r->leader))
			raft_send(out, &peer->key, &message, 0, 0);
	}
}

void raft_on_peer_ack(struct raft *r, struct effects *out,
	const struct key *from, const struct raft_message *message)
{
	if (r->role != ENGINE_FOLLOWER || !r->has_leader ||
		message->term != r->term ||
		memcmp(message->hash.bytes, r->leader.bytes, KEY_SIZE) != 0)
		return;
	note_durable(r, from, message->height);
	if (raft_record_durable(r))
		commit_by_counting(r, out);
}

/* ---- replies to the leader ---- */

static struct raft_message append_reply(const struct raft *r)
{
	struct raft_message reply = raft_new_message(
		r, r->must_recover ? RAFT_COPY_REPLY : RAFT_APPEND_REPLY);
	reply.flags = counts(r) ? RAFT_COUNTS : 0;
	return reply;
}

static void send_rejection(struct raft *r, struct effects *out)
{
	struct raft_message reply = append_reply(r);
	reply.height = r->reply_height;
	reply.round = r->reply_round;
	reply.flags = RAFT_REJECT;
	uint64_t at = min(r->reply_height, r->entries.tip);
	if (r->reply_term > 0 &&
		!entries_back_off(&r->entries, at, r->reply_term, &at))
		at = r->final;
	/* Every later leader has all final blocks in its log, so the search for
	 * the last common block can end at the final height. */
	reply.hint = at > r->final ? at : r->final;
	(void)entries_term(&r->entries, reply.hint, &reply.hint_term);
	raft_send(out, &r->leader, &reply, 0, 0);
	r->reply_due = false;
}

void raft_follower_reply(struct raft *r, struct effects *out)
{
	if (r->role == ENGINE_FOLLOWER)
		raft_renew_last(r);

	if (r->role != ENGINE_FOLLOWER || !r->has_leader ||
		!raft_record_durable(r))
		return;
	if (r->reply_due && r->reply_reject) {
		send_rejection(r, out);
		return;
	}

	uint64_t match = min(r->leader_match, r->durable);
	bool is_new = match > r->acked;
	if (r->reply_due || is_new) {
		struct raft_message reply = append_reply(r);
		reply.height = match;
		reply.round = r->reply_round;
		raft_send(out, &r->leader, &reply, 0, 0);
		r->acked = match;
		r->reply_due = false;
	}
	if (is_new)
		send_peer_acks(r, out);

	commit_by_counting(r, out);
}

static void schedule_reply(
	struct raft *r, const struct raft_message *message, bool reject)
{
	r->reply_due = true;
	r->reply_reject = reject;
	r->reply_height = message->height;
	r->reply_term = message->log_term;
}

/* ---- appending blocks ---- */

/* True if these blocks form a valid chain on top of the block at
 * message->height. */
static bool is_chain(const struct raft_message *message,
	const struct engine_block *blocks, size_t count)
{
	uint64_t before = message->log_term;
	const struct hash *parent = &message->hash;

	for (size_t i = 0; i < count; i++) {
		const struct block_ref *ref = &blocks[i].ref;
		uint64_t term;
		if (ref->header.height != message->height + 1 + i ||
			!raft_block_term(&blocks[i], &term) || term < before ||
			term > message->term)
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
static bool matches(const struct raft *r, const struct raft_message *message,
	const struct engine_block *blocks, size_t count)
{
	uint64_t term;
	struct hash here;
	if (message->height <= r->final)
		return true;
	if (message->height > r->entries.tip)
		return false;
	if (message->log_term > 0 &&
		entries_term(&r->entries, message->height, &term))
		return term == message->log_term;
	if (!entries_hash(&r->entries, message->height, &here))
		return false;
	if (!hash_is_zero(&message->hash))
		return hash_equal(&message->hash, &here);
	return count > 0 && hash_equal(&blocks[0].ref.header.parent, &here);
}

/* True if this block is in the log. Set `certain` to false if too little is
 * stored to decide. */
static bool is_here(
	const struct raft *r, const struct engine_block *block, bool *certain)
{
	uint64_t height = block->ref.header.height;
	uint64_t term, here;
	struct hash hash;
	*certain = true;
	if (height > r->entries.tip)
		return false;
	if (height <= r->entries.base)
		return true;
	if (entries_hash(&r->entries, height, &hash))
		return hash_equal(&hash, &block->ref.hash);
	*certain = entries_term(&r->entries, height, &here);
	return *certain && raft_block_term(block, &term) && term == here;
}

/* Add the blocks that the log lacks. False: they do not connect to the log, or
 * they contradict blocks that must stay. */
static bool append_blocks(struct raft *r, struct effects *out,
	const struct engine_block *blocks, size_t count, bool *grew)
{
	size_t first = 0;
	bool certain = true;

	while (first < count && is_here(r, &blocks[first], &certain))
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

	if (prev < raft_locked_height(r)) {
		/* A leader has every block that a quorum committed (RAFT
		 * §5.4.3), and nodes promise to sign only such blocks. So a
		 * leader that wants to replace a promised block lies, or an
		 * earlier leader lied. */
		raft_reject_leader(r, out, 0);
		return false;
	}

	if (prev > r->entries.tip || !entries_hash(&r->entries, prev, &hash) ||
		!hash_equal(&hash, &header->parent) ||
		!entries_term(&r->entries, prev, &before) ||
		!raft_block_term(&blocks[first], &term) || term < before)
		return false;

	/* The blocks after `prev` are from an earlier leader: replace them
	 * (RAFT §5.3). But never replace blocks that this leader has confirmed,
	 * because a leader's log only grows. */
	if (prev < r->entries.tip &&
		(prev < r->leader_match || !raft_cut(r, out, prev)))
		return false;

	for (size_t i = first; i < count; i++)
		raft_append_entry(r, &blocks[i]);
	raft_save(r, out, blocks + first, count - first);
	return true;
}

void raft_on_append(struct raft *r, struct effects *out, const struct key *from,
	const struct raft_message *message, const struct engine_block *blocks,
	size_t count)
{
	if (!is_chain(message, blocks, count) ||
		!follow(r, out, from, message, RAFT_APPEND_REPLY))
		return;

	if (!matches(r, message, blocks, count)) {
		schedule_reply(r, message, true);
		raft_follower_reply(r, out);
		return;
	}

	bool grew;
	if (!append_blocks(r, out, blocks, count, &grew))
		return;
	if (r->wanted.type == EFFECT_FETCH_SNAPSHOT)
		raft_cancel_job(r, out);

	/* This message proved that the logs are equal up to `end`. Later blocks
	 * in this node's log may still differ from the leader's. */
	uint64_t end = message->height + count;
	if (end > r->leader_match)
		r->leader_match = end;
	if (count > 0)
		r->has_successor = false; /* leadership was not handed over */

	r->leader_commit = message->commit;
	r->is_distant = (message->flags & RAFT_DISTANT) != 0;
	note_durable(r, from, message->hint);
	if (min(message->commit, end) > r->commit)
		r->commit = min(message->commit, end);

	raft_finalise(r, out);
	raft_sign(r, out);
	if (!grew && (message->flags & RAFT_NO_REPLY) == 0)
		schedule_reply(r, message, false);
	raft_follower_reply(r, out);
}

/* ---- fetching a state instead of blocks (RAFT §7) ---- */

static void request_state(struct raft *r, struct effects *out,
	const struct key *from, const struct raft_message *message)
{
	const struct effect *current = &r->wanted;
	if (current->type == EFFECT_FETCH_SNAPSHOT &&
		current->job.height == message->height &&
		key_equal(&current->job.peer, from))
		return;
	struct effect *wanted = raft_new_job(r, EFFECT_FETCH_SNAPSHOT);
	wanted->job.height = message->height;
	wanted->job.peer = *from;
	raft_emit_job(r, out);
}

void raft_on_snapshot(struct raft *r, struct effects *out,
	const struct key *from, const struct raft_message *message)
{
	if (!follow(r, out, from, message, RAFT_SNAPSHOT_REPLY))
		return;

	if (matches(r, message, NULL, 0)) {
		/* Up to this height, the log equals the leader's, and is
		 * committed. So this node need not fetch a state. */
		if (r->wanted.type == EFFECT_FETCH_SNAPSHOT)
			raft_cancel_job(r, out);
		if (message->height > r->leader_match)
			r->leader_match = message->height;
		if (message->height > r->commit)
			r->commit = message->height;
		raft_finalise(r, out);
		schedule_reply(r, message, false);
		raft_follower_reply(r, out);
		return;
	}

	uint64_t term;
	if (message->height <= raft_locked_height(r))
		return;
	if (message->height <= r->entries.tip &&
		(message->log_term == 0 ||
			!entries_term(&r->entries, message->height, &term)))
		return; /* cannot compare: the log may equal the leader's */

	request_state(r, out, from, message);
	if (!raft_record_durable(r))
		return;

	struct raft_message reply = raft_new_message(r, RAFT_SNAPSHOT_REPLY);
	reply.flags = RAFT_REJECT; /* the state is not here yet */
	reply.round = r->reply_round;
	raft_send(out, from, &reply, 0, 0);
}

void raft_on_fetched_state(
	struct raft *r, struct effects *out, const struct event *event)
{
	const struct block_ref *ref = &event->job_done.block->ref;
	uint64_t term;

	CHECK(ref->header.height == r->wanted.job.height);
	CHECK(raft_block_term(event->job_done.block, &term));
	CHECK(ref->header.height > r->final);

	r->wanted.type = EFFECT_CANCEL_JOB;
	if (r->role == ENGINE_CANDIDATE || term > r->term)
		raft_become_follower(
			r, out, term > r->term ? term : r->term, NULL);

	if (r->promised > r->certified)
		raft_skip_promised(r);

	uint64_t height = ref->header.height;
	entries_init(&r->entries, height, &ref->hash, term);
	raft_members_set(r, height, event->job_done.members,
		event->job_done.member_count);
	r->commit = r->certified = r->final = r->leader_match = height;

	if (height > r->promised) {
		r->promised = height;
		r->promise_dirty = true;
	}
	r->reply_due = false;
	r->acked = 0;

	/* A fetched state is not durable until the save below is done. */
	r->durable = 0;
	for (uint32_t i = 0; i < r->save_count; i++)
		r->saves[i].tip = 0;
	raft_save(r, out, NULL, 0);
}
