/* contract/state/tree.h -- a Merkle tree that is updated instead of recomputed.
 *
 * A node is the hash of its four children; a missing child counts as zero. Four
 * hashes are one block of BLAKE2b, so a path costs half as much as in a binary
 * tree. The root of one leaf is that leaf, and the root of none is zero. All
 * leaves have the same depth, so whoever verifies a path must know their count.
 */
#ifndef PERCH_CONTRACT_STATE_TREE_H
#define PERCH_CONTRACT_STATE_TREE_H

#include <string.h>

#include "base/arena.h"
#include "crypto/merkle.h"

enum {
	TREE_WIDTH = 4,
	TREE_DEPTH_MAX = 8,
	TREE_LEAVES_MAX = 65536, /* TREE_WIDTH ^ TREE_DEPTH_MAX */
	TREE_PATH_MAX = (TREE_WIDTH - 1) * TREE_DEPTH_MAX,
};

/* ---- hashes that a state keeps ---- */

/* A hash that is out of date is marked: it begins with so many bytes 0xff.
 * Nobody can find an input with such a hash. */
enum { MARK_BYTES = 16 };

/* A mark is not in the undo journal, because one mark too many does no harm.
 * But all hashes above it must be marked too, or it would get into a proof. */
static inline void hash_mark(struct hash *kept)
{
	memset(kept->bytes, 0xff, MARK_BYTES);
}

static inline bool hash_is_marked(const struct hash *kept)
{
	uint64_t words[MARK_BYTES / sizeof(uint64_t)];

	memcpy(words, kept->bytes, MARK_BYTES);
	return (words[0] & words[1]) == UINT64_MAX;
}

/* Replace a mark by the hash. A rollback brings the mark back. */
static inline void hash_keep(
	struct arena *arena, struct hash *kept, struct hash hash)
{
	arena_touch(arena, kept, MARK_BYTES);
	*kept = hash;
}

static inline struct hash tree_node(const struct hash children[TREE_WIDTH])
{
	return hash_bytes(view_of(children, TREE_WIDTH * HASH_SIZE));
}

/* ---- the tree ---- */

/* This struct must be in the arena, so that a rollback restores it. */
struct tree {
	struct arena *arena;
	uint32_t count, capacity;
	struct hash *levels[TREE_DEPTH_MAX + 1]; /* [0]: the leaves */
};

/* Return how many bytes tree_init takes from the arena. */
size_t tree_bytes(uint32_t capacity);
/* Create a tree of `count` leaves, all marked; count <= capacity <=
 * TREE_LEAVES_MAX. It touches no memory for the other leaves. */
void tree_init(struct tree *tree, struct arena *arena, uint32_t capacity,
	uint32_t count);
/* Add a marked leaf at the end. */
void tree_grow(struct tree *tree);

void tree_mark(struct tree *tree, uint32_t leaf);
/* Find the first marked leaf, for tree_set. False: there is none, and all nodes
 * are up to date. Both take time in proportion to the depth, not to the count.
 */
bool tree_next_marked(struct tree *tree, uint32_t *leaf);
void tree_set(struct tree *tree, uint32_t leaf, struct hash hash);

/* The next three need a tree without marks (CHECK). */
struct hash tree_root(const struct tree *tree);
struct hash tree_leaf(const struct tree *tree, uint32_t leaf);
/* Write the three siblings of each level, from the leaf upwards. Returns how
 * many hashes these are. */
size_t tree_path(const struct tree *tree, uint32_t leaf,
	struct hash path[TREE_PATH_MAX]);

/* Replace the hash of leaf number `leaf` of `count` by the root that follows
 * from its path. ERR_LENGTH: there is no such leaf, or no path of this length.
 */
MUST_CHECK enum err tree_climb(struct hash *hash, uint64_t leaf, uint64_t count,
	const struct hash *path, size_t path_length);

#endif
