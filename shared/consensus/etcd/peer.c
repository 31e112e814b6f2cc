/* consensus/etcd/peer.c -- blocks that etcd no longer has.
 *
 * etcd keeps only the newest blocks. A node that was away for long asks the
 * other nodes for the rest, one after the other. They send blocks, or offer a
 * state if their own logs begin later.
 */
#include "consensus/etcd/peer.h"

#include "consensus/etcd/leader.h"
#include "consensus/etcd/log.h"
#include "consensus/raft/output.h"
#include "consensus/raft/replicate.h"

/* Choose a peer at random. The leader counts, too: after a lost disk, this node
 * may know none of the present members. */
static struct key choose_source(const struct etcd *e)
{
	const struct raft *log = &e->log;
	bool has_leader = e->term != 0 && !etcd_leads(e);
	size_t pick = log->random % (log->peer_count + has_leader);
	return pick < log->peer_count ? log->peers[pick].key : e->leader;
}

/* Ask a peer for blocks, and take another one each time that this has not
 * helped. A state can take long to arrive. */
void etcd_ask_peer(struct etcd *e, struct effects *out)
{
	struct raft *log = &e->log;
	bool fetches = log->wanted.type == EFFECT_FETCH_SNAPSHOT;
	bool is_alone = log->peer_count == 0 && (e->term == 0 || etcd_leads(e));

	if (!e->is_behind || log->now < e->source_at || is_alone ||
		log->entries.tip > log->durable)
		return;

	if (e->asks >= (fetches ? e->asks_max : 1)) {
		if (fetches)
			e->asks_max *= 2;
		raft_cancel_job(log, out);
		e->source = choose_source(e);
		e->asks = 0;
	}

	struct raft_message message = raft_new_message(log, RAFT_APPEND_REPLY);
	message.height = log->entries.tip;
	raft_send(out, &e->source, &message, 0, 0);

	e->asks++;
	e->source_at = log->now + log->election_ms;
}

/* Handle blocks, or the offer of a state. Nothing that a peer sends counts as
 * being in etcd. */
static void on_blocks(struct etcd *e, struct effects *out,
	const struct event *event, struct raft_message message)
{
	const struct engine_block *blocks = event->receive.blocks;
	size_t count = event->receive.block_count;
	uint64_t tip = e->log.entries.tip;

	if (!e->is_behind || !key_equal(&event->receive.from, &e->source))
		return;

	message.commit = e->log.commit;
	for (size_t i = 0; i < count; i++) {
		if (etcd_is_invalid(e, &blocks[i]))
			return;
	}
	if (message.kind == RAFT_SNAPSHOT ? message.height <= tip
					  : message.height != tip)
		return;

	/* The peers do not agree. At least one of them has last blocks that
	 * etcd never got, so ask again for all of them. */
	if (message.kind == RAFT_APPEND && !hash_is_zero(&message.hash) &&
		etcd_differs(e, tip, &message.hash)) {
		etcd_cut_tail(e, out);
		return;
	}

	etcd_receive(e, out, event, message, blocks, count);
	if (e->log.entries.tip == tip)
		return;

	e->peer_tip = e->log.entries.tip;
	e->asks = 0;
	e->asks_max = ETCD_STATE_ASKS_MAX;
	e->source_at = e->log.now;
}

/* Send the blocks that a peer has asked for. */
static void on_question(struct etcd *e, struct effects *out,
	const struct key *from, uint64_t height)
{
	struct raft_peer peer = {.key = *from, .next = height + 1};
	if (height <= e->log.entries.tip)
		(void)raft_replicate(&e->log, out, &peer);
}

void etcd_on_peer(struct etcd *e, struct effects *out,
	const struct event *event, const struct raft_message *message)
{
	if (message->kind == RAFT_APPEND_REPLY)
		on_question(e, out, &event->receive.from, message->height);
	else if (message->kind == RAFT_APPEND || message->kind == RAFT_SNAPSHOT)
		on_blocks(e, out, event, *message);
}
