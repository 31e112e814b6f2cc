/* crypto/merkle.h -- Merkle trees, shaped and hashed as in RFC 6962 §2.1 with
 * BLAKE2b-256: leaf = H(0x00 || data), node = H(0x01 || left || right); the
 * root of no leaves is H("").
 */
#ifndef PERCH_CRYPTO_MERKLE_H
#define PERCH_CRYPTO_MERKLE_H

#include "crypto/crypto.h"

enum { MERKLE_PATH_MAX = 32 };
enum { MERKLE_TREE_PATH_MAX = 8, MERKLE_TREE_LEAVES_MAX = 1 << 8 };

/* All hashes of a small tree: the leaves, and then each level above them. */
struct merkle_tree {
	size_t count; /* number of leaves */
	struct hash nodes[2 * MERKLE_TREE_LEAVES_MAX + MERKLE_TREE_PATH_MAX];
};

struct hash merkle_leaf(struct view data);
struct hash merkle_node(const struct hash *left, const struct hash *right);

/* Return the root of leaves that are already leaf hashes. */
struct hash merkle_root(const struct hash *leaves, size_t count);

/* Hash 1 to MERKLE_TREE_LEAVES_MAX items (CHECK). */
void merkle_tree_build(
	struct merkle_tree *out, const struct view *items, size_t count);
/* Write the audit path of leaf number `index` (RFC 6962 §2.1.1), bottom up, and
 * return its length. Bit i of `sides` is 1 if path[i] is a left sibling. */
size_t merkle_tree_path(const struct merkle_tree *tree, size_t index,
	struct hash path[MERKLE_TREE_PATH_MAX], uint64_t *sides);

/* True if the path leads from the item to the root, and `sides` has no bit
 * beyond the path. */
bool merkle_path_leads_to(const struct hash *root, struct view item,
	const struct hash *path, size_t length, uint64_t sides);
/* Return how often the way from the root to a leaf turns right before it first
 * turns left. Each of these turns passes a full subtree. */
size_t merkle_right_turns(size_t length, uint64_t sides);

#endif
