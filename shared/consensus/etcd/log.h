/* consensus/etcd/log.h -- the log of this node, which the engine `raft` keeps.
 */
#ifndef PERCH_CONSENSUS_ETCD_LOG_H
#define PERCH_CONSENSUS_ETCD_LOG_H

#include "consensus/etcd/state.h"

/* Pass an event to the engine `raft`, and drop its messages to etcd. */
void etcd_step_log(
	struct etcd *e, struct effects *out, const struct event *event);
/* Pass on a message as if etcd had sent it as the leader. */
void etcd_receive(struct etcd *e, struct effects *out,
	const struct event *event, struct raft_message message,
	const struct engine_block *blocks, size_t count);
/* Append blocks after the one at `height`. `head`: etcd has the blocks up to
 * here. */
void etcd_append(struct etcd *e, struct effects *out, const struct event *event,
	uint64_t height, uint64_t head, const struct engine_block *blocks,
	size_t count);
/* True if this node has another block, or none, at that height. */
bool etcd_differs(
	const struct etcd *e, uint64_t height, const struct hash *hash);
/* Return the height up to which etcd must never change a block. */
uint64_t etcd_locked_height(const struct etcd *e);
/* Drop the blocks above `height`. Etcd does not have them. */
void etcd_cut(struct etcd *e, struct effects *out, uint64_t height);
/* Drop the last blocks here if etcd is not known to have them. */
void etcd_cut_tail(struct etcd *e, struct effects *out);
/* True if no honest node has made this block. */
bool etcd_is_invalid(const struct etcd *e, const struct engine_block *block);

#endif
