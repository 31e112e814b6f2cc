/* consensus/pow/best.c -- choose the chain with the most total work.
 *
 * NAKAMOTO §5: nodes always consider the longest chain to be the correct one,
 * and of two equal ones the one they received first. Longest means most total
 * work: nine easy blocks count less than five hard ones.
 * The chain must also go through the highest block that a quorum has prevoted.
 */
#include "consensus/pow/best.h"

pow_index pow_required_block(const struct pow *pow)
{
	pow_index at = pow_tree_find(pow_tree_of(pow), &pow->justified.hash);
	const struct pow_entry *entry = pow_entry_of(pow, at);
	return at != 0 && entry->ready && pow_is_open(pow, entry) ? at : 0;
}

pow_index pow_required_header(const struct pow *pow)
{
	pow_index at =
		pow_tree_find(pow_tree_of(pow), &pow->best_justified.hash);
	const struct pow_entry *entry = pow_entry_of(pow, at);
	return at != 0 && pow_is_open(pow, entry) &&
			       entry->ignored_until <= pow->now
		       ? at
		       : pow_required_block(pow);
}

bool pow_is_on_chain(const struct pow *pow, const struct pow_checkpoint *block)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	pow_index at = pow_tree_ancestor(tree, pow->active, block->height);
	return block->height == 0 ||
	       (at != 0 &&
		       hash_equal(&pow_entry_at(tree, at)->hash, &block->hash));
}

/* True if `a` has more total work than `b`. Of two blocks with equal work that
 * can be connected, the one that became ready first wins. */
static bool is_better(
	const struct pow_entry *a, const struct pow_entry *b, bool ready)
{
	int order = number_compare(&a->work, &b->work);
	return order > 0 ||
	       (order == 0 && ready && a->ready_order < b->ready_order);
}

pow_index pow_find_best(const struct pow *pow, pow_index needed, bool ready)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	pow_index best = 0;
	for (size_t i = 1; i <= tree->highest; i++) {
		const struct pow_entry *entry = &tree->entries[i];
		bool counts =
			ready ? entry->ready : entry->ignored_until <= pow->now;
		if (entry->used && counts && pow_is_open(pow, entry) &&
			(best == 0 || is_better(entry, pow_entry_at(tree, best),
					      ready)) &&
			(needed == 0 ||
				pow_tree_descends(tree, (pow_index)i, needed)))
			best = (pow_index)i;
	}
	return best;
}

pow_index pow_best_header(const struct pow *pow)
{
	return pow_find_best(pow, pow_required_header(pow), false);
}
