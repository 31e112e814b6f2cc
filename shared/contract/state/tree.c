/* contract/state/tree.c -- a Merkle tree, with an array for each level.
 *
 * A change marks its leaf and all nodes above it. So the marked leaves are
 * found from the root, and a node is hashed once, however many leaves below it
 * have changed.
 */
#include "contract/state/tree.h"

#include "base/check.h"

/* Return how many nodes a level has, in a tree of `count` leaves. */
static uint32_t width_of(uint32_t count, uint32_t level)
{
	return count == 0 ? 0 : ((count - 1) >> 2 * level) + 1;
}

/* Return the level of the root. */
static uint32_t top_of(uint32_t count)
{
	uint32_t level = 0;

	while (width_of(count, level) > 1)
		level++;
	return level;
}

size_t tree_bytes(uint32_t capacity)
{
	size_t sum = 0;

	/* Each level may skip up to 63 bytes for alignment. */
	for (uint32_t level = 0; level <= top_of(capacity); level++)
		sum += width_of(capacity, level) * sizeof(struct hash) + 64;
	return sum;
}

void tree_init(struct tree *tree, struct arena *arena, uint32_t capacity,
	uint32_t count)
{
	CHECK(count <= capacity && capacity <= TREE_LEAVES_MAX);
	*tree = (struct tree){
		.arena = arena, .count = count, .capacity = capacity};
	for (uint32_t level = 0; level <= top_of(capacity); level++)
		tree->levels[level] = arena_take(
			arena, width_of(capacity, level) * sizeof(struct hash));
	for (uint32_t leaf = 0; leaf < count; leaf++)
		tree_mark(tree, leaf);
}

void tree_grow(struct tree *tree)
{
	CHECK(tree->count < tree->capacity);
	arena_touch(tree->arena, &tree->count, sizeof(tree->count));
	tree_mark(tree, tree->count++);
}

void tree_mark(struct tree *tree, uint32_t leaf)
{
	uint32_t top = top_of(tree->count);

	CHECK(leaf < tree->count);
	for (uint32_t level = 0; level <= top; level++)
		hash_mark(&tree->levels[level][leaf >> 2 * level]);
}

/* Return the nodes of a level that have this parent, and how many they are. */
static const struct hash *children_of(const struct tree *tree, uint32_t level,
	uint32_t parent, uint32_t *count)
{
	uint32_t left = width_of(tree->count, level) - parent * TREE_WIDTH;

	*count = left < TREE_WIDTH ? left : TREE_WIDTH;
	return &tree->levels[level][parent * TREE_WIDTH];
}

static struct hash hash_children(const struct hash *children, uint32_t count)
{
	if (count == TREE_WIDTH)
		return tree_node(children);

	struct hash all[TREE_WIDTH] = {{{0}}};
	memcpy(all, children, count * sizeof(all[0]));
	return tree_node(all);
}

/* Go down to a marked child. If there is none, hash the node and go up. */
bool tree_next_marked(struct tree *tree, uint32_t *leaf)
{
	uint32_t top = top_of(tree->count), level = top, at = 0;

	if (tree->count == 0 || !hash_is_marked(tree->levels[top]))
		return false;

	while (level > 0) {
		uint32_t count, i = 0;
		const struct hash *children =
			children_of(tree, level - 1, at, &count);

		while (i < count && !hash_is_marked(&children[i]))
			i++;
		if (i < count) {
			at = at * TREE_WIDTH + i;
			level--;
			continue;
		}

		hash_keep(tree->arena, &tree->levels[level][at],
			hash_children(children, count));
		if (level++ == top)
			return false;
		at /= TREE_WIDTH;
	}
	*leaf = at;
	return true;
}

void tree_set(struct tree *tree, uint32_t leaf, struct hash hash)
{
	CHECK(leaf < tree->count);
	hash_keep(tree->arena, &tree->levels[0][leaf], hash);
}

struct hash tree_root(const struct tree *tree)
{
	if (tree->count == 0)
		return (struct hash){{0}};

	const struct hash *root = tree->levels[top_of(tree->count)];
	CHECK(!hash_is_marked(root));
	return *root;
}

struct hash tree_leaf(const struct tree *tree, uint32_t leaf)
{
	CHECK(leaf < tree->count && !hash_is_marked(&tree->levels[0][leaf]));
	return tree->levels[0][leaf];
}

size_t tree_path(
	const struct tree *tree, uint32_t leaf, struct hash path[TREE_PATH_MAX])
{
	uint32_t top = top_of(tree->count);
	size_t length = 0;

	CHECK(leaf < tree->count && !hash_is_marked(tree->levels[top]));
	for (uint32_t level = 0; level < top; level++, leaf /= TREE_WIDTH) {
		uint32_t count;
		const struct hash *children =
			children_of(tree, level, leaf / TREE_WIDTH, &count);

		for (uint32_t i = 0; i < TREE_WIDTH; i++) {
			if (i != leaf % TREE_WIDTH)
				path[length++] = i < count ? children[i]
							   : (struct hash){{0}};
		}
	}
	return length;
}

enum err tree_climb(struct hash *hash, uint64_t leaf, uint64_t count,
	const struct hash *path, size_t path_length)
{
	if (leaf >= count || count > TREE_LEAVES_MAX ||
		path_length != (TREE_WIDTH - 1) * top_of((uint32_t)count))
		return ERR_LENGTH;

	for (size_t next = 0; next < path_length; leaf /= TREE_WIDTH) {
		struct hash children[TREE_WIDTH];

		for (uint32_t i = 0; i < TREE_WIDTH; i++)
			children[i] =
				i == leaf % TREE_WIDTH ? *hash : path[next++];
		*hash = tree_node(children);
	}
	return ERR_OK;
}
