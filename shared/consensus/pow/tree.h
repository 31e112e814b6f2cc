/* consensus/pow/tree.h -- the blocks that may still join the chain.
 *
 * A tree of headers, each linked to its parent, in a fixed number of entries.
 * The root is the lowest block to which a branch may still be added. Blocks
 * below the root are removed, and so are branches that split off there.
 */
#ifndef PERCH_CONSENSUS_POW_TREE_H
#define PERCH_CONSENSUS_POW_TREE_H

#include "base/view.h"
#include "consensus/pow/retarget.h"
#include "consensus/pow/target.h"

/* Index of an entry, from 1; 0: none. */
typedef uint16_t pow_index;

struct pow_entry {
	struct hash hash;
	struct hash state_root; /* as stated in the header */
	struct pow_block_info block;
	struct number work; /* total work of the chain up to this block */
	pow_index parent, first_child, next_sibling;
	pow_index bucket, next; /* links of the hash table */
	bool used;
	bool body;    /* the body is in the body store */
	bool logged;  /* on the chain, and so in the log */
	bool ready;   /* bodies of this block and all ancestors are here */
	bool invalid; /* this block or an ancestor is invalid */
	bool dead;    /* can never join the chain any more: to be removed */
	/* Slot + 1 of the peer that sent the block, or that is asked for its
	 * body; 0: none. */
	uint8_t from;
	bool asked;
	uint16_t holders; /* peers that have the block, one bit each */
	uint16_t tried;   /* peers that were asked and did not send the block */
	time_ms asked_until;
	/* Time until which the block is ignored, because no peer sent its body
	 * or an ancestor's. */
	time_ms ignored_until;
	/* EFFECT_SAVE that writes the block to the log; 0: none since the last
	 * start. */
	uint64_t save_task;
	/* Order in which blocks became ready. Of two blocks with equal work,
	 * the first wins. */
	uint64_t ready_order;
};

struct pow_tree {
	pow_index capacity, count, root, free;
	pow_index highest;          /* no entry above this one was ever used */
	struct pow_entry entries[]; /* entry 0 is not used */
};

enum { POW_MEDIAN_OF = 11 };

size_t pow_tree_bytes(size_t capacity);
/* Initialise a tree in pow_tree_bytes(capacity) bytes of memory. It has only a
 * root, whose body counts as present. */
void pow_tree_init(struct pow_tree *tree, size_t capacity,
	const struct hash *hash, const struct pow_block_info *block);

static inline struct pow_entry *pow_entry_at(
	const struct pow_tree *tree, pow_index at)
{
	return &((struct pow_tree *)tree)->entries[at];
}

pow_index pow_tree_find(const struct pow_tree *tree, const struct hash *hash);
/* Add a child of `parent`. Return 0 if the tree is full. */
pow_index pow_tree_add(struct pow_tree *tree, pow_index parent,
	const struct hash *hash, time_ms time, uint32_t bits);
/* Remove a block. CHECKs that it has no children and is not the root. */
void pow_tree_remove(struct pow_tree *tree, pow_index leaf);
/* Make the root's only child the new root. */
void pow_tree_advance(struct pow_tree *tree, pow_index child);

/* Return the block after `at` in a walk through `from` and its descendants,
 * each one after its parent; 0: the walk is over. If `down` is false, skip the
 * descendants of `at`. */
pow_index pow_tree_next(
	const struct pow_tree *tree, pow_index from, pow_index at, bool down);
/* Return the ancestor (or the block itself) at this height; 0: the height is
 * below the root or above the block. */
pow_index pow_tree_ancestor(
	const struct pow_tree *tree, pow_index at, uint64_t height);
bool pow_tree_descends(
	const struct pow_tree *tree, pow_index at, pow_index ancestor);
/* Return the last block that two chains share. */
pow_index pow_tree_fork(const struct pow_tree *tree, pow_index a, pow_index b);
/* Return the median time of this block and its last ten ancestors (fewer near
 * the root). */
time_ms pow_tree_median(const struct pow_tree *tree, pow_index at);

/* True if links, hash table and counts are consistent. */
bool pow_tree_is_consistent(const struct pow_tree *tree);

#endif
