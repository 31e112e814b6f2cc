/* crypto/merkle.c -- Merkle roots and audit paths. A root needs only one hash
 * of memory for each level of the tree.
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

/* The last node of a level with an odd number moves up as it is. That gives the
 * same shape as merkle_root. */
void merkle_tree_build(
	struct merkle_tree *out, const struct view *items, size_t count)
{
	struct hash *level = out->nodes;

	CHECK(count >= 1 && count <= MERKLE_TREE_LEAVES_MAX);
	out->count = count;
	for (size_t i = 0; i < count; i++)
		level[i] = merkle_leaf(items[i]);

	for (; count > 1; level += count, count = (count + 1) / 2) {
		for (size_t i = 0; i < count; i += 2)
			level[count + i / 2] =
				i + 1 < count
					? merkle_node(&level[i], &level[i + 1])
					: level[i];
	}
}

size_t merkle_tree_path(const struct merkle_tree *tree, size_t index,
	struct hash path[MERKLE_TREE_PATH_MAX], uint64_t *sides)
{
	const struct hash *level = tree->nodes;
	size_t length = 0;

	CHECK(index < tree->count);
	*sides = 0;
	for (size_t count = tree->count; count > 1; count = (count + 1) / 2) {
		if ((index ^ 1) < count) {
			*sides |= (uint64_t)(index & 1) << length;
			path[length++] = level[index ^ 1];
		}
		level += count;
		index /= 2;
	}
	return length;
}

bool merkle_path_leads_to(const struct hash *root, struct view item,
	const struct hash *path, size_t length, uint64_t sides)
{
	struct hash at = merkle_leaf(item);

	for (size_t i = 0; i < length; i++) {
		at = (sides >> i & 1) == 1 ? merkle_node(&path[i], &at)
					   : merkle_node(&at, &path[i]);
	}
	return sides >> length == 0 && hash_equal(&at, root);
}

size_t merkle_right_turns(size_t length, uint64_t sides)
{
	size_t count = 0;

	while (count < length && (sides >> (length - 1 - count) & 1) == 1)
		count++;
	return count;
}
