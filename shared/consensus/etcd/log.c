/* consensus/etcd/log.c -- the log of this node, which the engine `raft` keeps.
 *
 * Blocks from etcd and from peers reach it as the messages of a leader.
 */
#include "consensus/etcd/log.h"

#include "base/check.h"
#include "consensus/raft/log.h"

/* The key of etcd as the leader. No node has it. */
static const struct key etcd_key;

void etcd_step_log(
	struct etcd *e, struct effects *out, const struct event *event)
{
	size_t kept = out->count, next = kept;
	engine_raft.step(&e->log, out, event);
	for (; next < out->count; next++) {
		struct effect *effect = &out->items[next];
		if (effect->type == EFFECT_SEND &&
			key_equal(&effect->send.to, &etcd_key))
			continue;
		if (effect->type == EFFECT_FETCH_SNAPSHOT)
			effect->job.peer = e->source;
		out->items[kept++] = *effect;
	}
	out->count = kept;
}

void etcd_receive(struct etcd *e, struct effects *out,
	const struct event *event, struct raft_message message,
	const struct engine_block *blocks, size_t count)
{
	uint8_t bytes[RAFT_MESSAGE_BYTES_MAX];
	struct event received = *event;
	message.term = e->log.term > 0 ? e->log.term : 1;
	message.log_term = 0; /* hashes are compared instead */
	message.flags = RAFT_NO_REPLY;
	size_t size = raft_message_encode(bytes, sizeof(bytes), &message);
	CHECK(size > 0);
	received.type = EVENT_RECEIVE;
	received.receive.from = etcd_key;
	received.receive.message = view_of(bytes, size);
	received.receive.blocks = blocks;
	received.receive.block_count = count;
	etcd_step_log(e, out, &received);
}

void etcd_append(struct etcd *e, struct effects *out, const struct event *event,
	uint64_t height, uint64_t head, const struct engine_block *blocks,
	size_t count)
{
	struct raft_message message = {
		.kind = RAFT_APPEND,
		.height = height,
		.commit = head,
	};
	if (entries_hash(&e->log.entries, height, &message.hash))
		etcd_receive(e, out, event, message, blocks, count);
}

bool etcd_differs(
	const struct etcd *e, uint64_t height, const struct hash *hash)
{
	struct hash here;
	if (height > e->log.entries.tip)
		return true;
	/* The hashes of old blocks, which are all final, are not stored. Every
	 * node has the same genesis, whose height is 0. */
	return height > 0 && entries_hash(&e->log.entries, height, &here) &&
	       !hash_equal(&here, hash);
}

uint64_t etcd_locked_height(const struct etcd *e)
{
	return e->log.promised > e->log.commit ? e->log.promised
					       : e->log.commit;
}

void etcd_cut(struct etcd *e, struct effects *out, uint64_t height)
{
	e->peer_tip = min(e->peer_tip, height);
	if (height < e->log.entries.tip && !raft_cut(&e->log, out, height))
		effects_add(out, EFFECT_REPLAY)->replay.height = e->log.final;
}

void etcd_cut_tail(struct etcd *e, struct effects *out)
{
	etcd_cut(e, out, etcd_locked_height(e));
}

bool etcd_is_invalid(const struct etcd *e, const struct engine_block *block)
{
	uint64_t term;
	return (e->log.now < e->invalid_until &&
		       hash_equal(&block->ref.hash, &e->invalid)) ||
	       !raft_block_term(block, &term) || term != 1;
}
