/* consensus/raft/leader.c -- the leader: appending, counting and committing
 * blocks.
 *
 * RAFT §5.3 and §5.4.2. Replies of followers and EVENT_SAVED come in any order.
 * So all that can follow from either is in one function, raft_advance.
 */
#include "consensus/raft/leader.h"

#include <string.h>

#include "base/check.h"
#include "consensus/raft/election.h"
#include "consensus/raft/log.h"
#include "consensus/raft/members.h"
#include "consensus/raft/output.h"
#include "consensus/raft/promise.h"
#include "consensus/raft/replicate.h"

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
static time_ms quorum_deadline(const struct raft *r)
{
	if (r->alone_until != 0)
		return r->alone_until;
	uint64_t received_at =
		raft_quorum_value(r, INT64_MAX, peer_received_at);
	if (received_at == INT64_MAX)
		return INT64_MAX;
	return (time_ms)received_at + r->election_ms + r->idle_ms;
}

time_ms raft_leader_deadline(const struct raft *r)
{
	time_ms at = quorum_deadline(r);
	if (r->heartbeat_at < at)
		at = r->heartbeat_at;
	if (r->transferring && r->transfer_until < at)
		at = r->transfer_until;
	return at;
}

/* Return the time until the next heartbeat. If all peers reply, have all blocks
 * and these are final, no message has to be repeated. Then a heartbeat only
 * keeps off an election, and two in each election timeout do that. The other
 * limit is for followers whose timeout is set shorter than the leader's. */
static time_ms heartbeat_pause(const struct raft *r)
{
	time_ms pause = r->election_ms / 2;
	bool is_idle = r->final == r->entries.tip &&
		       r->final >= r->term_start && !r->transferring;
	for (size_t i = 0; i < r->peer_count; i++)
		is_idle = is_idle && r->peers[i].match == r->entries.tip &&
			  r->peers[i].round + 1 >= r->round;
	if (!is_idle || pause < r->heartbeat_ms)
		return r->heartbeat_ms;
	return pause < 3 * r->heartbeat_ms ? pause : 3 * r->heartbeat_ms;
}

/* ---- the distance to a quorum ----
 *
 * A pipeline saves waiting, but its blocks are smaller and need more messages.
 * So it pays only if the round trip is long. Load delays most replies, and
 * distance delays all of them: one quick reply to a heartbeat therefore shows
 * for a long time that a peer is near. Safety does not depend on the result. */

static void measure_distance(
	const struct raft *r, struct raft_peer *peer, uint64_t round)
{
	if (round == r->round && r->now < r->round_at + r->distant_ms)
		peer->near_until = r->now + RAFT_NEAR_TIMEOUTS * r->election_ms;
}

static uint64_t peer_near_until(const struct raft_peer *peer)
{
	return (uint64_t)peer->near_until;
}

static void check_distance(struct raft *r)
{
	if (r->distant_ms == 0 || r->round < RAFT_MEASURED_ROUNDS)
		return;

	/* If a near peer has failed, the quorum may need a distant one. */
	for (size_t i = 0; i < r->peer_count; i++) {
		struct raft_peer *peer = &r->peers[i];
		if (r->now >= peer->received_at + 2 * r->election_ms)
			peer->near_until = 0;
	}
	r->is_distant = raft_quorum_value(r, INT64_MAX, peer_near_until) <=
			(uint64_t)r->now;
}

static void heartbeat(struct raft *r, struct effects *out)
{
	check_distance(r);
	r->round++;
	r->round_at = r->now;

	time_ms pause = heartbeat_pause(r);
	if (pause > r->heartbeat_ms)
		r->idle_ms = pause - r->heartbeat_ms;
	r->heartbeat_at = r->now + pause;
	for (size_t i = 0; i < r->peer_count; i++)
		raft_peer_heartbeat(r, out, &r->peers[i]);
}

/* ---- requesting blocks ---- */

static void request_block(struct raft *r, struct effects *out)
{
	bool has_own_block = r->entries.tip >= r->term_start;
	/* If the other voters are lost, do not wait for final blocks: none can
	 * become final before this node is the only voter. */
	bool alone = r->alone_until != 0;
	uint64_t unfinal = alone ? 0 : r->entries.tip - r->final;

	if (r->transferring || (has_own_block && unfinal >= RAFT_WINDOW) ||
		(!has_own_block && r->self_role != MEMBER_VOTER))
		return;

	/* ONGARO §4.1 and its erratum: no change of members before a block of
	 * this term is committed, and none while an earlier change is not
	 * final. */
	bool member_free = r->commit >= r->term_start &&
			   (alone || r->members.height <= r->final);
	if (r->wanted.type == EFFECT_PROPOSE &&
		r->wanted.job.height == r->entries.tip + 1 &&
		r->wanted.job.member_free == member_free)
		return;

	struct effect *wanted = raft_new_job(r, EFFECT_PROPOSE);
	struct raft_field field = {.term = r->term};
	wanted->job.height = r->entries.tip + 1;
	(void)entries_hash(&r->entries, r->entries.tip, &wanted->job.hash);
	wanted->job.field_size = raft_field_encode(
		wanted->job.field, sizeof(wanted->job.field), &field);
	CHECK(wanted->job.field_size > 0);
	wanted->job.empty = !has_own_block;
	wanted->job.member_free = member_free;

	raft_emit_job(r, out);
}

void raft_lead(struct raft *r, struct effects *out)
{
	raft_cancel_job(r, out);

	r->has_leader = true;
	r->leader = r->self;
	r->has_successor = false;
	r->renew_round = 0;
	r->renew_at = r->now + r->election_ms;
	r->term_start = r->entries.tip + 1;
	r->round = 0;
	r->idle_ms = 0;
	r->transferring = r->is_distant = false;

	raft_add_removed(r);
	for (size_t i = 0; i < r->peer_count; i++)
		raft_peer_reset(&r->peers[i], r->term_start, r->now);

	heartbeat(r, out);
	/* RAFT §8: request a block of the new term at once. Blocks of earlier
	 * terms are known to be committed only when this one is. */
	request_block(r, out);
}

void raft_on_built_block(
	struct raft *r, struct effects *out, const struct engine_block *block)
{
	uint64_t term;
	const struct header *header = &block->ref.header;

	CHECK(raft_block_term(block, &term) && term == r->term);
	CHECK(header->height == r->entries.tip + 1);
	CHECK(hash_equal(&header->parent, &r->wanted.job.hash));
	CHECK(!block->has_change || r->wanted.job.member_free);

	r->wanted.type = EFFECT_CANCEL_JOB;
	raft_append_entry(r, block);
	if (r->heartbeat_at > r->now + r->heartbeat_ms) /* no longer idle */
		r->heartbeat_at = r->now + r->heartbeat_ms;

	/*~ Send the block before saving it, so that followers write it to their
	 * disks while the leader writes it to its own (ONGARO §10.2.1). The
	 * leader counts itself only once its own save is done, like any
	 * follower. */
	for (size_t i = 0; i < r->peer_count; i++)
		(void)raft_replicate(r, out, &r->peers[i]);
	raft_save(r, out, block, 1);

	raft_advance(r, out);
}

/* ---- handing over leadership (ONGARO §3.10) ---- */

/* Ask a peer to become the leader, and tell all other peers to accept it. */
static void timeout_now(
	struct raft *r, struct effects *out, const struct key *to)
{
	struct raft_message message = raft_new_message(r, RAFT_TIMEOUT_NOW);
	raft_send(out, to, &message, 0, 0);
	message.kind = RAFT_SUCCESSOR;
	memcpy(message.hash.bytes, to->bytes, KEY_SIZE);
	for (size_t i = 0; i < r->peer_count; i++) {
		if (!key_equal(&r->peers[i].key, to))
			raft_send(out, &r->peers[i].key, &message, 0, 0);
	}
	r->has_successor = true;
	r->successor = *to;
}

/* Return the voter that has the most blocks of this log, of those that replied
 * recently. */
static struct raft_peer *successor(struct raft *r)
{
	struct raft_peer *best = NULL;
	for (size_t i = 0; i < r->peer_count; i++) {
		struct raft_peer *peer = &r->peers[i];
		if (peer->role == MEMBER_VOTER && !peer->must_recover &&
			peer->received_at + r->election_ms > r->now &&
			(best == NULL || peer->match > best->match))
			best = peer;
	}
	return best;
}

static void try_transfer(struct raft *r, struct effects *out)
{
	struct raft_peer *peer = raft_find_peer(r, &r->transfer_to);
	if (peer != NULL && peer->match == r->entries.tip)
		timeout_now(r, out, &peer->key);
}

void raft_transfer(struct raft *r, struct effects *out)
{
	struct raft_peer *peer = successor(r);
	if (r->role != ENGINE_LEADER || r->transferring || peer == NULL)
		return;
	r->transferring = true;
	r->transfer_to = peer->key;
	r->transfer_until = r->now + r->election_ms;
	/* Build no new blocks, so that the successor can catch up. This has a
	 * time limit, because the successor may fail. */
	raft_cancel_job(r, out);
	try_transfer(r, out);
}

/* ---- progress after a reply or a save ---- */

/* True if this leader is no longer a voter, and that change is final. Until
 * then it leads without counting itself (ONGARO §4.2.2). */
static bool is_removed(const struct raft *r)
{
	return r->self_role != MEMBER_VOTER && r->members.height <= r->final;
}

/* True if this leader was elected although its own log had removed it, and can
 * step down now. Such a leader makes no blocks. It only passes on blocks that
 * perhaps no other node has, until a voter has them all and can lead. */
static bool can_retire(const struct raft *r)
{
	if (r->self_role == MEMBER_VOTER || r->entries.tip >= r->term_start)
		return false;
	const struct raft_peer *next = successor((struct raft *)r);
	return next != NULL && next->match == r->entries.tip;
}

static void step_down(struct raft *r, struct effects *out)
{
	struct raft_peer *next = successor(r);
	if (next != NULL && next->match == r->entries.tip)
		timeout_now(r, out, &next->key);
	raft_become_follower(r, out, r->term, NULL);
}

/*~ RAFT §5.4.2 and figure 8: the leader commits a block by counting copies only
 * if the block is of its own term. The blocks before it are committed with it.
 * A block of an older term may be on a majority of the disks and still be
 * overwritten. */
static bool commit(struct raft *r)
{
	uint64_t height = raft_quorum_height(r, r->durable);
	if (height <= r->commit || height < r->term_start ||
		!raft_record_durable(r))
		return false;
	r->commit = height;
	return true;
}

void raft_advance(struct raft *r, struct effects *out)
{
	if (r->role != ENGINE_LEADER)
		return;

	raft_renew_last(r);
	bool committed = commit(r);
	raft_finalise(r, out);

	for (size_t i = 0; i < r->peer_count; i++) {
		struct raft_peer *peer = &r->peers[i];
		if (committed ? !raft_replicate(r, out, peer)
			      : peer->counts || r->is_distant)
			raft_peer_send_commit(r, out, peer);
	}

	if (r->members.height <= r->final)
		raft_drop_removed(r);
	if (is_removed(r) || can_retire(r)) {
		step_down(r, out);
		return;
	}

	request_block(r, out);
}

void raft_on_reply(struct raft *r, struct effects *out, const struct key *from,
	const struct raft_message *message)
{
	struct raft_peer *peer = raft_find_peer(r, from);
	if (peer == NULL)
		return;

	raft_see_term(r, message->term);
	if (message->term > r->term && r->renew_round == 0)
		r->renew_round = r->round + 1;

	if (r->role != ENGINE_LEADER || message->term != r->term ||
		message->round > r->round)
		return;

	peer->received_at = r->now;
	if (message->round > peer->round)
		peer->round = message->round;
	measure_distance(r, peer, message->round);

	if (message->kind != RAFT_SNAPSHOT_REPLY) {
		peer->must_recover = message->kind == RAFT_COPY_REPLY;
		peer->counts = (message->flags & RAFT_COUNTS) != 0;
		if ((message->flags & RAFT_REJECT) != 0)
			raft_peer_rejected(r, peer, message);
		else if (message->height <= r->entries.tip)
			raft_peer_accepted(r, peer, message);
		if (!raft_replicate(r, out, peer))
			raft_peer_send_commit(r, out, peer);
	}

	if (r->transferring && key_equal(&r->transfer_to, from))
		try_transfer(r, out);
	raft_advance(r, out);
}

/* True if this leader must be elected again, because a follower has a higher
 * term and accepts nothing from it. In RAFT, the leader gives way to another
 * one. Here, it starts a new election if a quorum still follows it, and those
 * followers vote for it at once. */
static bool must_renew(const struct raft *r)
{
	return r->renew_round != 0 && r->now >= r->renew_at &&
	       raft_quorum_value(r, r->round, peer_round) >= r->renew_round;
}

static void renew(struct raft *r, struct effects *out)
{
	raft_become_follower(r, out, r->term, NULL);
	if (raft_may_campaign(r))
		raft_campaign(r);
}

void raft_leader_timer(struct raft *r, struct effects *out)
{
	if (r->now >= quorum_deadline(r)) {
		raft_become_follower(r, out, r->term, NULL);
		return;
	}

	if (r->transferring && r->now >= r->transfer_until)
		r->transferring = r->has_successor = false;
	if (must_renew(r)) {
		renew(r, out);
		return;
	}

	if (r->now >= r->heartbeat_at) {
		raft_sign(r, out);
		heartbeat(r, out);
		if (r->transferring)
			try_transfer(r, out);
	}

	request_block(r, out);
}
