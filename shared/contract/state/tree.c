/* contract/state/tree.c -- a Merkle tree, with all its levels in one array.
 *
 * Nodes are paired from the left, and a last node without a partner moves up
 * unchanged. This gives the shape of RFC 6962 for any number of leaves.
 *
 * A rollback does not restore hashes, because they would be most of the undo
 * journal. Instead, it marks again each leaf that was marked since: a mark is
 * saved after it is set. So the next root computes the hashes of these leaves.
 */
#include "contract/state/tree.h"

#include <stdint.h>
#include <string.h>

#include "base/check.h"

enum { MARKED = 1 };

static uint32_t node_count(uint32_t leaves)
{
	uint32_t sum = leaves;

	for (uint32_t width = leaves; width > 1;) {
		width = (width + 1) / 2;
		sum += width;
	}
	return sum;
}

size_t tree_bytes(uint32_t capacity)
{
	/* `nodes` and `marks` may each skip up to 63 bytes for alignment. */
	return node_count(capacity) * sizeof(struct hash) + capacity + 2 * 64;
}

static uint8_t *align(uint8_t *at)
{
	return at + (64 - (uintptr_t)at % 64) % 64;
}

void tree_init_at(struct tree *tree, struct arena *arena, uint8_t *memory,
	uint32_t capacity, uint32_t count)
{
	CHECK(count <= capacity && capacity <= TREE_LEAVES_MAX);
	uint8_t *nodes = align(memory);
	uint8_t *marks =
		align(nodes + node_count(capacity) * sizeof(struct hash));

	*tree = (struct tree){
		.arena = arena,
		.count = count,
		.capacity = capacity,
		.nodes = (struct hash *)(void *)nodes,
		.marks = marks,
	};
	memset(marks, MARKED, count);
}

void tree_init(struct tree *tree, struct arena *arena, uint32_t capacity,
	uint32_t count)
{
	tree_init_at(tree, arena, arena_take(arena, tree_bytes(capacity)),
		capacity, count);
}

void tree_grow(struct tree *tree)
{
	CHECK(tree->count < tree->capacity);
	arena_touch(tree->arena, &tree->count, sizeof(tree->count));
	tree->count++;
	tree_mark(tree, tree->count - 1);
	/* After a rollback, this leaf is the last one again. */
	if (tree->count > 1)
		tree_mark(tree, tree->count - 2);
}

void tree_mark(struct tree *tree, uint32_t leaf)
{
	CHECK(leaf < tree->count);
	tree->marks[leaf] = MARKED;
	arena_touch(tree->arena, &tree->marks[leaf], 1);
}

/* Find the first mark at or after `from`. */
static bool next_mark(
	const struct tree *tree, uint32_t from, uint32_t width, uint32_t *out)
{
	const uint8_t *found =
		from < width ? memchr(&tree->marks[from], MARKED, width - from)
			     : NULL;

	if (found != NULL)
		*out = (uint32_t)(found - tree->marks);
	return found != NULL;
}

bool tree_next_marked(const struct tree *tree, uint32_t from, uint32_t *leaf)
{
	return next_mark(tree, from, tree->count, leaf);
}

void tree_set(struct tree *tree, uint32_t leaf, const struct hash *hash)
{
	CHECK(leaf < tree->count);
	tree->nodes[leaf] = *hash;
}

/* Recompute the parents of marked nodes, and move the marks to these parents.
 * A parent's mark is never after those of its children. */
static void raise_level(struct tree *tree, const struct hash *level,
	struct hash *above, uint32_t width)
{
	uint32_t at;

	for (uint32_t from = 0; next_mark(tree, from, width, &at);) {
		uint32_t left = at & ~1u;

		from = left + 2;
		tree->marks[left] = 0;
		if (left + 1 < width) {
			tree->marks[left + 1] = 0;
			above[left / 2] =
				merkle_node(&level[left], &level[left + 1]);
		} else {
			above[left / 2] = level[left];
		}
		tree->marks[left / 2] = MARKED;
	}
}

struct hash tree_root(struct tree *tree)
{
	struct hash *level = tree->nodes;

	if (tree->count == 0)
		return merkle_root(NULL, 0);
	for (uint32_t width = tree->count, room = tree->capacity; width > 1;) {
		raise_level(tree, level, level + room, width);
		level += room;
		room = (room + 1) / 2;
		width = (width + 1) / 2;
	}
	tree->marks[0] = 0;
	return *level;
}

struct hash tree_leaf(const struct tree *tree, uint32_t leaf)
{
	CHECK(leaf < tree->count);
	return tree->nodes[leaf];
}

size_t tree_path(const struct tree *tree, uint32_t leaf,
	struct hash path[MERKLE_PATH_MAX])
{
	const struct hash *level = tree->nodes;
	size_t length = 0;

	CHECK(leaf < tree->count);
	for (uint32_t width = tree->count, room = tree->capacity; width > 1;) {
		if ((leaf ^ 1) < width)
			path[length++] = level[leaf ^ 1];
		level += room;
		room = (room + 1) / 2;
		width = (width + 1) / 2;
		leaf /= 2;
	}
	return length;
}
