/* monitor/fork.c -- detect forks and reorganisations.
 *
 * A fork is a second block with the same parent, on the same node or another
 * one. So a branch is one fork, whatever its length. In a reorganisation, a
 * node replaces its last blocks by other ones. The observer reports this when
 * the first new block comes. If the node's messages were lost, its next status
 * shows the change, because a status lists the last blocks.
 */
#include "monitor/fork.h"

/* ---- forks ---- */

/* Return the entry of a height, or NULL if a later height uses it. */
static struct rivals *rivals_at(
	struct model *model, unsigned chain, uint64_t height)
{
	struct rivals *rivals =
		&model->rivals[chain][height % MODEL_HEIGHTS_MAX];
	if (height < rivals->height)
		return NULL;
	if (height > rivals->height)
		*rivals = (struct rivals){.height = height};
	return rivals;
}

/* Return the index of a block, or rivals->count if it is not there. */
static size_t find_rival(
	const struct rivals *rivals, const struct perch_hash *hash)
{
	size_t i = 0;
	while (i < rivals->count && !same_hash(&rivals->blocks[i], hash))
		i++;
	return i;
}

void fork_add_block(struct model *model, unsigned chain, size_t node,
	uint64_t height, const struct perch_hash *hash,
	const struct perch_hash *parent, int64_t now)
{
	struct rivals *rivals = rivals_at(model, chain, height);
	if (rivals == NULL)
		return;

	size_t own = find_rival(rivals, hash);
	if (own == MODEL_RIVALS_MAX)
		return; /* the array is full */
	if (own == rivals->count)
		rivals->blocks[rivals->count++] = *hash;
	if (parent == NULL || rivals->has_parent[own])
		return;

	size_t sibling = 0;
	while (sibling < rivals->count &&
		!(rivals->has_parent[sibling] &&
			same_hash(&rivals->parents[sibling], parent)))
		sibling++;
	rivals->parents[own] = *parent;
	rivals->has_parent[own] = true;
	if (sibling == rivals->count)
		return;

	struct happening *fork =
		model_happening(model, HAPPENED_FORK, node, now);
	fork->chain = chain;
	fork->height = height;
	fork->hash = *hash;
	fork->other = rivals->blocks[sibling];
	model->totals[chain].forks++;
}

void fork_set_proposer(struct model *model, unsigned chain, uint64_t height,
	const struct perch_hash *hash, const struct perch_key *proposer)
{
	struct rivals *rivals = rivals_at(model, chain, height);
	if (rivals == NULL)
		return;
	if (rivals->count == 0) /* no node has reported this height yet */
		rivals->blocks[rivals->count++] = *hash;
	size_t i = find_rival(rivals, hash);
	if (i < rivals->count)
		rivals->proposers[i] = *proposer;
}

const struct observed_node *fork_proposer(const struct model *model,
	unsigned chain, uint64_t height, const struct perch_hash *hash)
{
	const struct rivals *rivals =
		&model->rivals[chain][height % MODEL_HEIGHTS_MAX];
	size_t i = find_rival(rivals, hash);
	return rivals->height != height || i == rivals->count
		       ? NULL
		       : model_node(model, &rivals->proposers[i]);
}

/* ---- the chain that wins ---- */

/* True if another block is final at the height of one of these blocks. */
static bool has_lost(const struct model *model, unsigned chain,
	const struct observed_chain *observed_chain)
{
	for (uint64_t height = observed_chain->lowest;
		height <= observed_chain->height; height++) {
		const struct final_block *final_block =
			&model->final_blocks[chain][height % MODEL_FINAL_MAX];
		const struct perch_hash *hash =
			observed_chain_block(observed_chain, height);
		if (hash != NULL && final_block->height == height &&
			!same_hash(&final_block->hash, hash))
			return true;
	}
	return false;
}

/* True if both chains have different blocks at the highest height that they
 * share. */
static bool differ(
	const struct observed_chain *a, const struct observed_chain *b)
{
	uint64_t height = a->height < b->height ? a->height : b->height;
	const struct perch_hash *first = observed_chain_block(a, height);
	const struct perch_hash *second = observed_chain_block(b, height);
	return first != NULL && second != NULL && !same_hash(first, second);
}

bool fork_loses(const struct model *model, unsigned chain,
	const struct observed_node *node)
{
	const struct observed_chain *own = &node->chains[chain];
	uint64_t work = observed_chain_number(own, "work");
	if (has_lost(model, chain, own))
		return true;
	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_chain *other =
			&model->nodes[i].chains[chain];
		if (model->nodes[i].liveness == LIVENESS_UP &&
			differ(own, other) &&
			observed_chain_number(other, "work") > work &&
			!has_lost(model, chain, other))
			return true;
	}
	return false;
}

/* ---- reorganisations ---- */

const struct perch_hash *branch_at(const struct branch *branch, uint64_t height)
{
	if (height <= branch->above || height > branch->top ||
		height > branch->above + MODEL_RECENT_MAX)
		return NULL;
	return &branch->blocks[height % MODEL_RECENT_MAX];
}

static void count_reverted(struct model *model, unsigned chain, uint64_t height,
	const struct perch_hash *hash)
{
	struct rivals *rivals =
		&model->rivals[chain][height % MODEL_HEIGHTS_MAX];
	size_t i = find_rival(rivals, hash);

	if (rivals->height == height && i < rivals->count &&
		!rivals->is_reverted[i]) {
		rivals->is_reverted[i] = true;
		model->totals[chain].reverted++;
	}
}

/* Add a reverted block to the stored branch. A node reverts its newest block
 * first. If the array is full, each further block overwrites the highest one,
 * so the lowest blocks of the branch are kept. */
void fork_revert_block(struct model *model, unsigned chain, size_t node,
	uint64_t height, const struct perch_hash *hash, int64_t now)
{
	struct branch *reverted = &model->nodes[node].chains[chain].reverted;

	count_reverted(model, chain, height, hash);
	if (!reverted->open || height != reverted->above)
		*reverted = (struct branch){.top = height, .open = true};
	reverted->above = height - 1;
	reverted->time = now;
	reverted->blocks[height % MODEL_RECENT_MAX] = *hash;
}

void fork_connect_block(struct model *model, unsigned chain, size_t node,
	const struct perch_hash *hash, int64_t now)
{
	struct observed_chain *observed_chain =
		&model->nodes[node].chains[chain];
	struct branch *reverted = &observed_chain->reverted;

	if (!reverted->open)
		return;
	reverted->open = false;

	uint64_t depth = reverted->top - reverted->above;
	const struct perch_hash *old = branch_at(reverted, reverted->above + 1);
	observed_chain->reorganisations++;
	if (depth > observed_chain->deepest)
		observed_chain->deepest = depth;

	struct happening *happening =
		model_happening(model, HAPPENED_REORGANISATION, node, now);
	happening->chain = chain;
	happening->height = reverted->above;
	happening->depth = depth;
	happening->hash = *hash;
	happening->other = *old;
}
