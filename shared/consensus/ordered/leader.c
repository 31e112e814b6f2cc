/* consensus/ordered/leader.c -- the leader: appending, counting and committing
 * blocks.
 *
 * RAFT §5.3 and §5.4.2. Replies of followers and EVENT_SAVED come in any order.
 * So all that can follow from either is in one function, ordered_advance.
 */
#include "consensus/ordered/ordered.h"

#include <string.h>

#include "base/check.h"

/* Return the greatest value (a height, heartbeat round or time) that a quorum
 * of the voters has reached. A voter that recovers from a lost disk counts as
 * one that never replied. A leader that has lost the other voters
 * (EVENT_LEAD_ALONE) counts only itself. */
static uint64_t quorum_value(const struct ordered *o, uint64_t self,
	uint64_t (*get)(const struct raft_peer *))
{
	uint64_t values[ENGINE_MEMBERS_MAX + 1];
	size_t count = 0;

	if (o->alone_until != 0)
		return self;

	for (size_t i = 0; i <= o->peer_count; i++) {
		bool is_self = i == o->peer_count;
		uint8_t role = is_self ? o->self_role : o->peers[i].role;
		if (role != MEMBER_VOTER)
			continue;

		uint64_t value = self;
		if (!is_self)
			value = o->peers[i].must_recover ? 0
							 : get(&o->peers[i]);

		size_t at = count++;
		for (; at > 0 && values[at - 1] < value; at--)
			values[at] = values[at - 1];
		values[at] = value;
	}

	CHECK(count == o->voter_count);
	return values[ordered_quorum(o) - 1];
}

static uint64_t peer_match(const struct raft_peer *peer)
{
	return peer->match;
}

static uint64_t peer_round(const struct raft_peer *peer)
{
	return peer->round;
}

static uint64_t peer_received_at(const struct raft_peer *peer)
{
	return (uint64_t)peer->received_at;
}

/* Return when this leader must step down: an election timeout after the last
 * time that a quorum had replied (ONGARO §6.2). A longer pause between two
 * heartbeats is not the followers' fault, and does not count. */
static time_ms quorum_deadline(const struct ordered *o)
{
	if (o->alone_until != 0)
		return o->alone_until;
	uint64_t received_at = quorum_value(o, INT64_MAX, peer_received_at);
	if (received_at == INT64_MAX)
		return INT64_MAX;
	return (time_ms)received_at + o->election_ms + o->idle_ms;
}

time_ms ordered_leader_deadline(const struct ordered *o)
{
	time_ms at = quorum_deadline(o);
	if (o->heartbeat_at < at)
		at = o->heartbeat_at;
	if (o->transferring && o->transfer_until < at)
		at = o->transfer_until;
	return at;
}

/* Return the time until the next heartbeat. If all peers reply, have all blocks
 * and these are final, no message has to be repeated. Then a heartbeat only
 * keeps off an election, and two in each election timeout do that. The other
 * limit is for followers whose timeout is set shorter than the leader's. */
static time_ms heartbeat_pause(const struct ordered *o)
{
	time_ms pause = o->election_ms / 2;
	bool is_idle = o->final == o->entries.tip &&
		       o->final >= o->term_start && !o->transferring;
	for (size_t i = 0; i < o->peer_count; i++)
		is_idle = is_idle && o->peers[i].match == o->entries.tip &&
			  o->peers[i].round + 1 >= o->round;
	if (!is_idle || pause < o->heartbeat_ms)
		return o->heartbeat_ms;
	return pause < 3 * o->heartbeat_ms ? pause : 3 * o->heartbeat_ms;
}

static void heartbeat(struct ordered *o, struct effects *out)
{
	o->round++;
	time_ms pause = heartbeat_pause(o);
	if (pause > o->heartbeat_ms)
		o->idle_ms = pause - o->heartbeat_ms;
	o->heartbeat_at = o->now + pause;
	for (size_t i = 0; i < o->peer_count; i++)
		ordered_peer_heartbeat(o, out, &o->peers[i]);
}

/* ---- requesting blocks ---- */

static void request_block(struct ordered *o, struct effects *out)
{
	bool has_own_block = o->entries.tip >= o->term_start;
	/* If the other voters are lost, do not wait for final blocks: none can
	 * become final before this node is the only voter. */
	bool alone = o->alone_until != 0;
	uint64_t unfinal = alone ? 0 : o->entries.tip - o->final;

	if (o->transferring || (has_own_block && unfinal >= ORDERED_WINDOW) ||
		(!has_own_block && o->self_role != MEMBER_VOTER))
		return;

	/* ONGARO §4.1 and its erratum: no change of members before a block of
	 * this term is committed, and none while an earlier change is not
	 * final. */
	bool member_free = o->commit >= o->term_start &&
			   (alone || o->members.height <= o->final);
	if (o->wanted.type == EFFECT_PROPOSE &&
		o->wanted.job.height == o->entries.tip + 1 &&
		o->wanted.job.member_free == member_free)
		return;

	struct effect *wanted = ordered_new_job(o, EFFECT_PROPOSE);
	struct ordered_field field = {.term = o->term};
	wanted->job.height = o->entries.tip + 1;
	(void)entries_hash(&o->entries, o->entries.tip, &wanted->job.hash);
	wanted->job.field_size = ordered_field_encode(
		wanted->job.field, sizeof(wanted->job.field), &field);
	CHECK(wanted->job.field_size > 0);
	wanted->job.empty = !has_own_block;
	wanted->job.member_free = member_free;

	ordered_emit_job(o, out);
}

void ordered_lead(struct ordered *o, struct effects *out)
{
	ordered_cancel_job(o, out);

	o->has_leader = true;
	o->leader = o->self;
	o->has_successor = false;
	o->renew_round = 0;
	o->renew_at = o->now + o->election_ms;
	o->term_start = o->entries.tip + 1;
	o->round = 0;
	o->idle_ms = 0;
	o->transferring = false;

	ordered_add_removed(o);
	for (size_t i = 0; i < o->peer_count; i++)
		ordered_peer_reset(&o->peers[i], o->term_start, o->now);

	heartbeat(o, out);
	/* RAFT §8: request a block of the new term at once. Blocks of earlier
	 * terms are known to be committed only when this one is. */
	request_block(o, out);
}

void ordered_on_built_block(struct ordered *o, struct effects *out,
	const struct engine_block *block)
{
	uint64_t term;
	const struct header *header = &block->ref.header;

	CHECK(ordered_block_term(block, &term) && term == o->term);
	CHECK(header->height == o->entries.tip + 1);
	CHECK(hash_equal(&header->parent, &o->wanted.job.hash));
	CHECK(!block->has_change || o->wanted.job.member_free);

	o->wanted.type = EFFECT_CANCEL_JOB;
	ordered_append_entry(o, block);
	if (o->heartbeat_at > o->now + o->heartbeat_ms) /* no longer idle */
		o->heartbeat_at = o->now + o->heartbeat_ms;

	/*~ Send the block before saving it, so that followers write it to their
	 * disks while the leader writes it to its own (ONGARO §10.2.1). The
	 * leader counts itself only once its own save is done, like any
	 * follower. */
	for (size_t i = 0; i < o->peer_count; i++)
		(void)ordered_replicate(o, out, &o->peers[i]);
	ordered_save(o, out, block, 1);

	ordered_advance(o, out);
}

/* ---- handing over leadership (ONGARO §3.10) ---- */

/* Ask a peer to become the leader, and tell all other peers to accept it. */
static void timeout_now(
	struct ordered *o, struct effects *out, const struct key *to)
{
	struct ordered_message message =
		ordered_new_message(o, ORDERED_TIMEOUT_NOW);
	ordered_send(out, to, &message, 0, 0);
	message.kind = ORDERED_SUCCESSOR;
	memcpy(message.hash.bytes, to->bytes, KEY_SIZE);
	for (size_t i = 0; i < o->peer_count; i++) {
		if (!key_equal(&o->peers[i].key, to))
			ordered_send(out, &o->peers[i].key, &message, 0, 0);
	}
	o->has_successor = true;
	o->successor = *to;
}

/* Return the voter that has the most blocks of this log, of those that replied
 * recently. */
static struct raft_peer *successor(struct ordered *o)
{
	struct raft_peer *best = NULL;
	for (size_t i = 0; i < o->peer_count; i++) {
		struct raft_peer *peer = &o->peers[i];
		if (peer->role == MEMBER_VOTER && !peer->must_recover &&
			peer->received_at + o->election_ms > o->now &&
			(best == NULL || peer->match > best->match))
			best = peer;
	}
	return best;
}

static void try_transfer(struct ordered *o, struct effects *out)
{
	struct raft_peer *peer = ordered_find_peer(o, &o->transfer_to);
	if (peer != NULL && peer->match == o->entries.tip)
		timeout_now(o, out, &peer->key);
}

void ordered_transfer(struct ordered *o, struct effects *out)
{
	struct raft_peer *peer = successor(o);
	if (o->role != ENGINE_LEADER || o->transferring || peer == NULL)
		return;
	o->transferring = true;
	o->transfer_to = peer->key;
	o->transfer_until = o->now + o->election_ms;
	/* Build no new blocks, so that the successor can catch up. This has a
	 * time limit, because the successor may fail. */
	ordered_cancel_job(o, out);
	try_transfer(o, out);
}

/* ---- progress after a reply or a save ---- */

/* True if this leader is no longer a voter, and that change is final. Until
 * then it leads without counting itself (ONGARO §4.2.2). */
static bool is_removed(const struct ordered *o)
{
	return o->self_role != MEMBER_VOTER && o->members.height <= o->final;
}

/* True if this leader was elected although its own log had removed it, and can
 * step down now. Such a leader makes no blocks. It only passes on blocks that
 * perhaps no other node has, until a voter has them all and can lead. */
static bool can_retire(const struct ordered *o)
{
	if (o->self_role == MEMBER_VOTER || o->entries.tip >= o->term_start)
		return false;
	const struct raft_peer *next = successor((struct ordered *)o);
	return next != NULL && next->match == o->entries.tip;
}

static void step_down(struct ordered *o, struct effects *out)
{
	struct raft_peer *next = successor(o);
	if (next != NULL && next->match == o->entries.tip)
		timeout_now(o, out, &next->key);
	ordered_become_follower(o, out, o->term, NULL);
}

/* A leader commits the blocks of earlier terms together with a block of its own
 * (see below). But no block follows the last one of this engine. So the leader
 * gives that block its own term instead, and each follower does the same before
 * it acknowledges the block. This has the effect of a new block on all of them:
 * whoever is elected later has this block, because a quorum's newest block is
 * of this term.
 */
void ordered_renew_last(struct ordered *o)
{
	bool has_leader = o->role == ENGINE_LEADER ||
			  (o->has_leader && o->leader_match >= o->entries.tip);
	if (!o->is_last || !has_leader || o->durable != o->entries.tip ||
		o->entries.tip_term >= o->term)
		return;
	entries_renew_tip(&o->entries, o->term);
	o->renewed_term = o->term;
	(void)entries_hash(&o->entries, o->entries.tip, &o->renewed);
	o->record_dirty = true;
	if (o->role == ENGINE_LEADER)
		o->term_start = o->entries.tip;
}

/*~ RAFT §5.4.2 and figure 8: the leader commits a block by counting copies only
 * if the block is of its own term. The blocks before it are committed with it.
 * A block of an older term may be on a majority of the disks and still be
 * overwritten. */
static bool commit(struct ordered *o)
{
	uint64_t height = quorum_value(o, o->durable, peer_match);
	if (height <= o->commit || height < o->term_start ||
		!ordered_record_durable(o))
		return false;
	o->commit = height;
	return true;
}

void ordered_advance(struct ordered *o, struct effects *out)
{
	if (o->role != ENGINE_LEADER)
		return;

	ordered_renew_last(o);
	bool committed = commit(o);
	ordered_finalise(o, out);

	for (size_t i = 0; i < o->peer_count; i++) {
		struct raft_peer *peer = &o->peers[i];
		if (committed ? !ordered_replicate(o, out, peer) : peer->counts)
			ordered_peer_send_commit(o, out, peer);
	}

	if (o->members.height <= o->final)
		ordered_drop_removed(o);
	if (is_removed(o) || can_retire(o)) {
		step_down(o, out);
		return;
	}

	request_block(o, out);
}

void ordered_on_reply(struct ordered *o, struct effects *out,
	const struct key *from, const struct ordered_message *message)
{
	struct raft_peer *peer = ordered_find_peer(o, from);
	if (peer == NULL)
		return;

	ordered_see_term(o, message->term);
	if (message->term > o->term && o->renew_round == 0)
		o->renew_round = o->round + 1;

	if (o->role != ENGINE_LEADER || message->term != o->term ||
		message->round > o->round)
		return;

	peer->received_at = o->now;
	if (message->round > peer->round)
		peer->round = message->round;

	if (message->kind != ORDERED_SNAPSHOT_REPLY) {
		peer->must_recover = message->kind == ORDERED_COPY_REPLY;
		peer->counts = (message->flags & ORDERED_COUNTS) != 0;
		if ((message->flags & ORDERED_REJECT) != 0)
			ordered_peer_rejected(o, peer, message);
		else if (message->height <= o->entries.tip)
			ordered_peer_accepted(o, peer, message);
		if (!ordered_replicate(o, out, peer))
			ordered_peer_send_commit(o, out, peer);
	}

	if (o->transferring && key_equal(&o->transfer_to, from))
		try_transfer(o, out);
	ordered_advance(o, out);
}

/* True if this leader must be elected again, because a follower has a higher
 * term and accepts nothing from it. In RAFT, the leader gives way to another
 * one. Here, it starts a new election if a quorum still follows it, and those
 * followers vote for it at once. */
static bool must_renew(const struct ordered *o)
{
	return o->renew_round != 0 && o->now >= o->renew_at &&
	       quorum_value(o, o->round, peer_round) >= o->renew_round;
}

static void renew(struct ordered *o, struct effects *out)
{
	ordered_become_follower(o, out, o->term, NULL);
	if (ordered_may_campaign(o))
		ordered_campaign(o);
}

void ordered_leader_timer(struct ordered *o, struct effects *out)
{
	if (o->now >= quorum_deadline(o)) {
		ordered_become_follower(o, out, o->term, NULL);
		return;
	}

	if (o->transferring && o->now >= o->transfer_until)
		o->transferring = o->has_successor = false;
	if (must_renew(o)) {
		renew(o, out);
		return;
	}

	if (o->now >= o->heartbeat_at) {
		ordered_sign(o, out);
		heartbeat(o, out);
		if (o->transferring)
			try_transfer(o, out);
	}

	request_block(o, out);
}
