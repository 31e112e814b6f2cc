/* monitor/fork.h -- forks and reorganisations of the nodes' chains, and who
 * proposed a block.
 */
#ifndef PERCH_MONITOR_FORK_H
#define PERCH_MONITOR_FORK_H

#include "monitor/model.h"

/* Record that a node has this block. Report a fork if another block has the
 * same parent. `parent` is NULL if the node has not reported it. */
void fork_add_block(struct model *model, unsigned chain, size_t node,
	uint64_t height, const struct perch_hash *hash,
	const struct perch_hash *parent, int64_t now);
/* Record which node proposed a block. */
void fork_set_proposer(struct model *model, unsigned chain, uint64_t height,
	const struct perch_hash *hash, const struct perch_key *proposer);
/* Return the node that proposed a block, or NULL if it is not known. */
const struct observed_node *fork_proposer(const struct model *model,
	unsigned chain, uint64_t height, const struct perch_hash *hash);
/* True if a running node will revert its newest block as soon as all nodes are
 * connected: because another node has a different final block, or a chain with
 * more work. */
bool fork_loses(const struct model *model, unsigned chain,
	const struct observed_node *node);
/* Record that a node reverted this block. Call it for the newest block
 * first. */
void fork_revert_block(struct model *model, unsigned chain, size_t node,
	uint64_t height, const struct perch_hash *hash, int64_t now);
/* Call this for each new block of a node. If the node has just reverted other
 * blocks, record a reorganisation; else do nothing. */
void fork_connect_block(struct model *model, unsigned chain, size_t node,
	const struct perch_hash *hash, int64_t now);
/* Return the branch's reverted block of this height, or NULL. */
const struct perch_hash *branch_at(
	const struct branch *branch, uint64_t height);

#endif
