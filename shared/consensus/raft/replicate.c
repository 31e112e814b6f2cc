/* consensus/raft/replicate.c -- sending blocks from the leader to one
 * follower.
 *
 * Each follower is in one of three states, as in etcd's raft. PROBE: the leader
 * sends one append at a time until the logs match. REPLICATE: it sends many
 * appends without waiting for replies. SNAPSHOT: the follower must fetch a
 * state, because the blocks that it needs are no longer in the log. A rejection
 * leads back to PROBE. The follower's disk sets the pace: at most
 * RAFT_INFLIGHT_MAX appends are unanswered.
 */
#include "consensus/raft/replicate.h"

#include "consensus/raft/log.h"
#include "consensus/raft/output.h"

/* Return the height up to which a peer may count this node's disk; 0: none. */
static uint64_t durable_for(const struct raft *r, const struct raft_peer *peer)
{
	bool is_wanted =
		peer->counts || (r->is_distant && peer->role == MEMBER_VOTER);
	bool counts = is_wanted && r->self_role == MEMBER_VOTER &&
		      r->members.height <= r->final && r->alone_until == 0 &&
		      r->durable >= r->term_start && raft_record_durable(r);
	return counts ? r->durable : 0;
}

static void send_append(struct raft *r, struct effects *out,
	struct raft_peer *peer, uint32_t count, uint64_t flags)
{
	struct raft_message message = raft_new_message(r, RAFT_APPEND);
	message.height = peer->next - 1;
	(void)entries_term(&r->entries, message.height, &message.log_term);
	(void)entries_hash(&r->entries, message.height, &message.hash);
	message.commit = r->commit;
	message.round = r->round;
	message.flags = flags | (r->is_distant ? RAFT_DISTANT : 0);
	message.hint = durable_for(r, peer);
	peer->sent_durable = message.hint;
	uint64_t commit = min(r->commit, message.height + count);
	if (commit > peer->sent_commit)
		peer->sent_commit = commit;
	raft_send(out, &peer->key, &message, peer->next, count);
}

static void send_snapshot(
	struct raft *r, struct effects *out, struct raft_peer *peer)
{
	struct raft_message message = raft_new_message(r, RAFT_SNAPSHOT);
	message.height = r->entries.base;
	if (r->entries.has_base_term)
		message.log_term = r->entries.base_term;
	message.hash = r->entries.base_hash;
	message.commit = r->commit;
	message.round = r->round;
	peer->state = PEER_SNAPSHOT;
	peer->inflight_count = 0;
	raft_send(out, &peer->key, &message, 0, 0);
}

static bool has_prev_term(const struct raft *r, const struct raft_peer *peer)
{
	uint64_t term;
	return entries_term(&r->entries, peer->next - 1, &term);
}

/* Send `count` blocks from peer->next on, and note that their reply is due. */
static void send_blocks(struct raft *r, struct effects *out,
	struct raft_peer *peer, uint32_t count)
{
	send_append(r, out, peer, count, 0);
	if (count == 0)
		return;
	uint32_t at = peer->inflight_first + peer->inflight_count++;
	peer->inflight[at % RAFT_INFLIGHT_MAX] = peer->next + count - 1;
}

static bool replicate_many(
	struct raft *r, struct effects *out, struct raft_peer *peer)
{
	bool sent = false;
	while (peer->next <= r->entries.tip &&
		peer->inflight_count < RAFT_INFLIGHT_MAX &&
		(!sent || out->count < RAFT_BURST_MAX)) {
		uint32_t count =
			entries_batch(&r->entries, peer->next, r->entries.tip);
		send_blocks(r, out, peer, count);
		peer->next += count;
		sent = true;
	}
	return sent;
}

bool raft_replicate(struct raft *r, struct effects *out, struct raft_peer *peer)
{
	if (peer->state != PEER_SNAPSHOT && peer->next <= r->entries.base) {
		send_snapshot(r, out, peer);
		return true;
	}

	switch (peer->state) {
	case PEER_PROBE:
		if (peer->waiting)
			return false;
		peer->waiting = true;
		peer->inflight_count = 0;
		send_blocks(r, out, peer,
			entries_batch(&r->entries, peer->next, r->entries.tip));
		return true;
	case PEER_REPLICATE:
		return replicate_many(r, out, peer);
	case PEER_SNAPSHOT:
		return false;
	}
	return false;
}

void raft_peer_heartbeat(
	struct raft *r, struct effects *out, struct raft_peer *peer)
{
	if (peer->state == PEER_SNAPSHOT || peer->next <= r->entries.base) {
		send_snapshot(r, out, peer);
		return;
	}
	/* An append without blocks detects lost messages, because it names the
	 * last block that was sent. If that block's term is unknown, attach the
	 * next block: its parent hash serves instead. */
	uint32_t count = has_prev_term(r, peer)
				 ? 0
				 : entries_batch(&r->entries, peer->next,
					   r->entries.tip);
	send_append(r, out, peer, count, 0);
}

void raft_peer_send_commit(
	struct raft *r, struct effects *out, struct raft_peer *peer)
{
	uint64_t durable = durable_for(r, peer);
	uint64_t height = max(r->commit, durable);
	uint64_t known =
		max(peer->sent_commit, min(durable, peer->sent_durable));
	/* A peer that needs other followers for a quorum may get no
	 * RAFT_PEER_ACK. */
	bool needs_commit = !peer->counts &&
			    min(r->commit, peer->next - 1) > peer->sent_commit;

	if (peer->state == PEER_REPLICATE &&
		(min(height, peer->next - 1) > known || needs_commit) &&
		has_prev_term(r, peer))
		send_append(r, out, peer, 0, RAFT_NO_REPLY);
}

/* Both logs are equal up to peer->match: continue with the block after it.
 * Blocks that were sent with the probe are not sent again. */
static void replicate_from_match(struct raft *r, struct raft_peer *peer)
{
	peer->next = peer->match + 1;
	peer->waiting = false;
	if (!has_prev_term(r, peer)) {
		peer->state = PEER_PROBE;
		peer->inflight_count = 0;
		return;
	}
	peer->state = PEER_REPLICATE;
	if (peer->inflight_count > 0)
		peer->next = peer->inflight[peer->inflight_first] + 1;
}

void raft_peer_accepted(struct raft *r, struct raft_peer *peer,
	const struct raft_message *reply)
{
	if (reply->height > peer->match) {
		peer->match = reply->height;
		peer->match_round = reply->round;
	}

	while (peer->inflight_count > 0 &&
		peer->inflight[peer->inflight_first] <= peer->match) {
		peer->inflight_first =
			(peer->inflight_first + 1) % RAFT_INFLIGHT_MAX;
		peer->inflight_count--;
	}

	bool is_matched = peer->state == PEER_PROBE
				  ? peer->match + 1 >= peer->next
				  : peer->state == PEER_SNAPSHOT &&
					    peer->match >= r->entries.base;
	if (is_matched)
		replicate_from_match(r, peer);
	else if (peer->next <= peer->match)
		peer->next = peer->match + 1;
}

/* RAFT §5.3, fast back-off: the follower names its last block whose term is not
 * above the term of the leader's rejected block. From there, the leader
 * searches its own log in the same way. */
void raft_peer_rejected(struct raft *r, struct raft_peer *peer,
	const struct raft_message *reply)
{
	uint64_t prev = reply->height;

	if (peer->state == PEER_SNAPSHOT || prev == 0 || prev > r->entries.tip)
		return;
	if (peer->state == PEER_PROBE && prev != peer->next - 1)
		return; /* reply to an older probe */

	if (prev <= peer->match) {
		/* Either a later reply has overtaken this one, or the follower
		 * has lost blocks that it had. In the second case, send them
		 * again. */
		if (reply->round <= peer->match_round)
			return;
		peer->match = 0;
	}

	uint64_t at = min(reply->hint, prev - 1);
	if (reply->hint_term > 0)
		(void)entries_back_off(&r->entries, at, reply->hint_term, &at);

	peer->next = at + 1 > peer->match ? at + 1 : peer->match + 1;
	peer->state = PEER_PROBE;
	peer->waiting = false;
	peer->inflight_count = 0;
}
