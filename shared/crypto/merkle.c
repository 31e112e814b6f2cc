/* crypto/merkle.c -- Merkle roots and audit paths. The only memory that they
 * need is one hash for each level of the tree.
 */
#include "crypto/merkle.h"

#include <string.h>

#include "base/check.h"

struct hash merkle_leaf(struct view data)
{
	static const uint8_t prefix = 0x00;
	struct view parts[] = {view_of(&prefix, 1), data};

	return hash_parts(parts, 2);
}

struct hash merkle_node(const struct hash *left, const struct hash *right)
{
	uint8_t bytes[1 + 2 * HASH_SIZE] = {0x01};

	memcpy(bytes + 1, left->bytes, HASH_SIZE);
	memcpy(bytes + 1 + HASH_SIZE, right->bytes, HASH_SIZE);
	return hash_bytes(view_of(bytes, sizeof(bytes)));
}

/* Keep the roots of full subtrees on a stack, largest first: one for each bit
 * that is set in the number of leaves so far. A new leaf merges subtrees as a
 * carry does in a binary addition. At the end, the roots that are left are
 * merged from the right. This gives the shape of RFC 6962 §2.1: the left
 * subtree is the largest full one. */
struct hash merkle_root(const struct hash *leaves, size_t count)
{
	struct hash stack[MERKLE_PATH_MAX + 1];
	size_t depth = 0;

	if (count == 0)
		return hash_bytes(view_of(NULL, 0));
	CHECK(((uint64_t)count - 1) >> MERKLE_PATH_MAX == 0);
	for (size_t i = 0; i < count; i++) {
		stack[depth++] = leaves[i];
		for (size_t carry = i; carry & 1; carry >>= 1) {
			depth--;
			stack[depth - 1] =
				merkle_node(&stack[depth - 1], &stack[depth]);
		}
	}
	while (depth > 1) {
		depth--;
		stack[depth - 1] =
			merkle_node(&stack[depth - 1], &stack[depth]);
	}
	return stack[0];
}

/* Return the largest power of two below `count`, which is at least 2. */
static size_t split_of(size_t count)
{
	size_t split = 1;

	while (split * 2 < count)
		split *= 2;
	return split;
}

size_t merkle_path(struct hash path[MERKLE_PATH_MAX], const struct hash *leaves,
	size_t count, size_t index)
{
	size_t length = 0;

	CHECK(index < count);
	CHECK(((uint64_t)count - 1) >> MERKLE_PATH_MAX == 0);
	/* Walk from the root to the leaf, and add the sibling's root on each
	 * level. */
	while (count > 1) {
		size_t split = split_of(count);

		if (index < split) {
			path[length++] =
				merkle_root(leaves + split, count - split);
			count = split;
		} else {
			path[length++] = merkle_root(leaves, split);
			leaves += split;
			count -= split;
			index -= split;
		}
	}
	for (size_t i = 0; i < length / 2; i++) {
		struct hash other = path[length - 1 - i];

		path[length - 1 - i] = path[i];
		path[i] = other;
	}
	return length;
}
