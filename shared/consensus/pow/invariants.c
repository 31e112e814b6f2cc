/* consensus/pow/invariants.c -- invariants of the engine between two events. */
#include "consensus/pow/invariants.h"

static bool chain_holds(const struct pow *pow)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	size_t logged = 0;

	for (pow_index at = pow->active; at != 0;
		at = pow_entry_at(tree, at)->parent) {
		const struct pow_entry *entry = pow_entry_at(tree, at);
		if (!entry->logged || !entry->ready || entry->invalid)
			return false;
		logged++;
	}

	for (size_t i = 1; i <= tree->highest; i++) {
		const struct pow_entry *entry = &tree->entries[i];
		if (entry->used && entry->logged)
			logged--;
	}
	return logged == 0;
}

static bool counts_hold(const struct pow *pow)
{
	const struct pow_tree *tree = pow_tree_of(pow);
	size_t bodies = 0;
	for (size_t i = 1; i <= tree->highest; i++) {
		const struct pow_entry *entry = &tree->entries[i];
		if (!entry->used)
			continue;
		bodies += entry->body;
		if (entry->asked && (entry->from == 0 || entry->body))
			return false;
	}
	return bodies == pow->bodies && bodies <= POW_BODIES_MAX + 1;
}

static bool votes_hold(const struct pow *pow)
{
	return pow->justified.height >= pow->certified.height &&
	       pow->best_justified.height >= pow->justified.height &&
	       pow->abandoned_height <= pow->prevoted.height;
}

bool pow_is_consistent(const void *state)
{
	const struct pow *pow = state;
	const struct pow_tree *tree = pow_tree_of(pow);
	const struct pow_entry *tip = pow_entry_at(tree, pow->active);
	return pow_tree_is_consistent(tree) && chain_holds(pow) &&
	       counts_hold(pow) && votes_hold(pow) &&
	       pow->final <= tip->block.height &&
	       pow->saved_task <= pow->save_task;
}
