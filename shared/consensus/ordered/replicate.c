/* consensus/ordered/replicate.c -- sending blocks from the leader to one
 * follower.
 *
 * Each follower is in one of three states, as in etcd's raft. PROBE: the leader
 * sends one append at a time until the logs match. REPLICATE: it sends many
 * appends without waiting for replies. SNAPSHOT: the follower must fetch a
 * state, because the blocks that it needs are no longer in the log. A rejection
 * leads back to PROBE. The follower's disk sets the pace: at most
 * ORDERED_INFLIGHT_MAX appends are unanswered.
 */
#include "consensus/ordered/ordered.h"

#include "base/check.h"

void ordered_peer_reset(struct raft_peer *peer, uint64_t next, time_ms now)
{
	*peer = (struct raft_peer){
		.key = peer->key,
		.role = peer->role,
		.state = PEER_PROBE,
		.next = next,
		.received_at = now,
	};
}

/* Return the height up to which a peer may count this node's disk; 0: none. */
static uint64_t durable_for(
	const struct ordered *o, const struct raft_peer *peer)
{
	bool counts = peer->counts && o->self_role == MEMBER_VOTER &&
		      o->members.height <= o->final && o->alone_until == 0 &&
		      o->durable >= o->term_start && ordered_record_durable(o);
	return counts ? o->durable : 0;
}

static void send_append(struct ordered *o, struct effects *out,
	struct raft_peer *peer, uint32_t count, uint64_t flags)
{
	struct ordered_message message = ordered_new_message(o, ORDERED_APPEND);
	message.height = peer->next - 1;
	(void)entries_term(&o->entries, message.height, &message.log_term);
	(void)entries_hash(&o->entries, message.height, &message.hash);
	message.commit = o->commit;
	message.round = o->round;
	message.flags = flags;
	message.hint = durable_for(o, peer);
	peer->sent_durable = message.hint;
	uint64_t commit = min(o->commit, message.height + count);
	if (commit > peer->sent_commit)
		peer->sent_commit = commit;
	ordered_send(out, &peer->key, &message, peer->next, count);
}

static void send_snapshot(
	struct ordered *o, struct effects *out, struct raft_peer *peer)
{
	struct ordered_message message =
		ordered_new_message(o, ORDERED_SNAPSHOT);
	message.height = o->entries.base;
	if (o->entries.has_base_term)
		message.log_term = o->entries.base_term;
	message.hash = o->entries.base_hash;
	message.commit = o->commit;
	message.round = o->round;
	peer->state = PEER_SNAPSHOT;
	peer->inflight_count = 0;
	ordered_send(out, &peer->key, &message, 0, 0);
}

static bool has_prev_term(const struct ordered *o, const struct raft_peer *peer)
{
	uint64_t term;
	return entries_term(&o->entries, peer->next - 1, &term);
}

/* Send `count` blocks from peer->next on, and note that their reply is due. */
static void send_blocks(struct ordered *o, struct effects *out,
	struct raft_peer *peer, uint32_t count)
{
	send_append(o, out, peer, count, 0);
	if (count == 0)
		return;
	uint32_t at = peer->inflight_first + peer->inflight_count++;
	peer->inflight[at % ORDERED_INFLIGHT_MAX] = peer->next + count - 1;
}

static bool replicate_many(
	struct ordered *o, struct effects *out, struct raft_peer *peer)
{
	bool sent = false;
	while (peer->next <= o->entries.tip &&
		peer->inflight_count < ORDERED_INFLIGHT_MAX &&
		(!sent || out->count < ORDERED_BURST_MAX)) {
		uint32_t count =
			entries_batch(&o->entries, peer->next, o->entries.tip);
		send_blocks(o, out, peer, count);
		peer->next += count;
		sent = true;
	}
	return sent;
}

bool ordered_replicate(
	struct ordered *o, struct effects *out, struct raft_peer *peer)
{
	if (peer->state != PEER_SNAPSHOT && peer->next <= o->entries.base) {
		send_snapshot(o, out, peer);
		return true;
	}

	switch (peer->state) {
	case PEER_PROBE:
		if (peer->waiting)
			return false;
		peer->waiting = true;
		peer->inflight_count = 0;
		send_blocks(o, out, peer,
			entries_batch(&o->entries, peer->next, o->entries.tip));
		return true;
	case PEER_REPLICATE:
		return replicate_many(o, out, peer);
	case PEER_SNAPSHOT:
		return false;
	}
	return false;
}

void ordered_peer_heartbeat(
	struct ordered *o, struct effects *out, struct raft_peer *peer)
{
	if (peer->state == PEER_SNAPSHOT || peer->next <= o->entries.base) {
		send_snapshot(o, out, peer);
		return;
	}
	/* An append without blocks detects lost messages, because it names the
	 * last block that was sent. If that block's term is unknown, attach the
	 * next block: its parent hash serves instead. */
	uint32_t count = has_prev_term(o, peer)
				 ? 0
				 : entries_batch(&o->entries, peer->next,
					   o->entries.tip);
	send_append(o, out, peer, count, 0);
}

void ordered_peer_send_commit(
	struct ordered *o, struct effects *out, struct raft_peer *peer)
{
	uint64_t durable = durable_for(o, peer);
	uint64_t height = max(o->commit, durable);
	uint64_t known =
		max(peer->sent_commit, min(durable, peer->sent_durable));
	if (peer->state == PEER_REPLICATE &&
		min(height, peer->next - 1) > known && has_prev_term(o, peer))
		send_append(o, out, peer, 0, ORDERED_NO_REPLY);
}

/* Both logs are equal up to peer->match: continue with the block after it.
 * Blocks that were sent with the probe are not sent again. */
static void replicate_from_match(struct ordered *o, struct raft_peer *peer)
{
	peer->next = peer->match + 1;
	peer->waiting = false;
	if (!has_prev_term(o, peer)) {
		peer->state = PEER_PROBE;
		peer->inflight_count = 0;
		return;
	}
	peer->state = PEER_REPLICATE;
	if (peer->inflight_count > 0)
		peer->next = peer->inflight[peer->inflight_first] + 1;
}

void ordered_peer_accepted(struct ordered *o, struct raft_peer *peer,
	const struct ordered_message *reply)
{
	if (reply->height > peer->match) {
		peer->match = reply->height;
		peer->match_round = reply->round;
	}

	while (peer->inflight_count > 0 &&
		peer->inflight[peer->inflight_first] <= peer->match) {
		peer->inflight_first =
			(peer->inflight_first + 1) % ORDERED_INFLIGHT_MAX;
		peer->inflight_count--;
	}

	bool is_matched = peer->state == PEER_PROBE
				  ? peer->match + 1 >= peer->next
				  : peer->state == PEER_SNAPSHOT &&
					    peer->match >= o->entries.base;
	if (is_matched)
		replicate_from_match(o, peer);
	else if (peer->next <= peer->match)
		peer->next = peer->match + 1;
}

/* RAFT §5.3, fast back-off: the follower names its last block whose term is not
 * above the term of the leader's rejected block. From there, the leader
 * searches its own log in the same way. */
void ordered_peer_rejected(struct ordered *o, struct raft_peer *peer,
	const struct ordered_message *reply)
{
	uint64_t prev = reply->height;

	if (peer->state == PEER_SNAPSHOT || prev == 0 || prev > o->entries.tip)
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
		(void)entries_back_off(&o->entries, at, reply->hint_term, &at);

	peer->next = at + 1 > peer->match ? at + 1 : peer->match + 1;
	peer->state = PEER_PROBE;
	peer->waiting = false;
	peer->inflight_count = 0;
}
