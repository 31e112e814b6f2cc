/* contract/state/tree.h -- a Merkle tree that is updated instead of recomputed.
 *
 * The root is that of RFC 6962 over `count` leaf hashes. tree_root recomputes
 * only the nodes above marked leaves. Hashes and marks are in the arena. After
 * a rollback, all leaves that have changed are marked.
 */
#ifndef PERCH_CONTRACT_STATE_TREE_H
#define PERCH_CONTRACT_STATE_TREE_H

#include "base/arena.h"
#include "crypto/merkle.h"

enum { TREE_LEAVES_MAX = 65536 };

/* This struct must be in the arena, so that a rollback restores it. */
struct tree {
	struct arena *arena;
	uint32_t count, capacity;
	struct hash *nodes; /* the leaves, then each level above them */
	uint8_t *marks;     /* one byte per leaf: its hash is out of date */
};

/* Return how many bytes tree_init takes from the arena. */
size_t tree_bytes(uint32_t capacity);
/* Create a tree of `count` leaves, all marked; count <= capacity <=
 * TREE_LEAVES_MAX. tree_init_at uses tree_bytes(capacity) of memory that is in
 * the arena already. */
void tree_init(struct tree *tree, struct arena *arena, uint32_t capacity,
	uint32_t count);

void tree_init_at(struct tree *tree, struct arena *arena, uint8_t *memory,
	uint32_t capacity, uint32_t count);
/* Add a marked leaf at the end. */
void tree_grow(struct tree *tree);

void tree_mark(struct tree *tree, uint32_t leaf);
/* Find the first marked leaf at or after `from`. False: there is none. */
bool tree_next_marked(const struct tree *tree, uint32_t from, uint32_t *leaf);
/* Set the hash of a marked leaf. The mark stays until tree_root. */
void tree_set(struct tree *tree, uint32_t leaf, const struct hash *hash);
/* Return the root. The caller has set the hash of every marked leaf. */
struct hash tree_root(struct tree *tree);

/* Return a leaf's hash, and write its audit path (RFC 6962 §2.1.1), as they
 * were after the last tree_root. tree_path returns the path's length. */
struct hash tree_leaf(const struct tree *tree, uint32_t leaf);
size_t tree_path(const struct tree *tree, uint32_t leaf,
	struct hash path[MERKLE_PATH_MAX]);

#endif
