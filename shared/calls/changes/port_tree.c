/* calls/changes/port_tree.c -- see port_tree.h. */
#include "calls/changes/port_tree.h"

#include <stdlib.h>

#include "base/check.h"
#include "client/convert.h"

static size_t level_width(const struct port_tree *self, size_t level)
{
	return self->count == 0 ? 0 : ((self->count - 1) >> 2 * level) + 1;
}

void port_tree_free(struct port_tree *self)
{
	for (size_t level = 0; level <= TREE_DEPTH_MAX; level++)
		free(self->levels[level]);
	*self = (struct port_tree){0};
}

/* Compute a node from its children. A missing child counts as zero. */
static void hash_node(struct port_tree *self, size_t level, size_t at)
{
	struct hash children[TREE_WIDTH] = {0};

	for (size_t i = 0, child = at * TREE_WIDTH;
		i < TREE_WIDTH && child < level_width(self, level - 1);
		i++, child++)
		children[i] = self->levels[level - 1][child].hash;
	self->levels[level][at].hash = tree_node(children);
}

/* Keep the leaves, and build the levels above them again. */
static void resize(struct port_tree *self, size_t count)
{
	struct port_tree former = *self;

	self->count = count;
	for (size_t level = 0; level <= TREE_DEPTH_MAX; level++) {
		size_t width = level_width(self, level);

		self->levels[level] = calloc(width, sizeof(struct port_node));
		CHECK(self->levels[level] != NULL);
		for (size_t i = 0; i < width; i++) {
			if (level > 0)
				hash_node(self, level, i);
			else if (i < former.count)
				self->levels[0][i] = former.levels[0][i];
		}
	}
	port_tree_free(&former);
}

void port_tree_note(struct port_tree *self, const struct perch_proof *proof,
	const char *name, uint64_t round)
{
	const struct perch_hash *sibling = proof->siblings;
	size_t at = proof->port_index;

	if (proof->port_count != self->count)
		resize(self, proof->port_count);
	self->levels[0][at] =
		(struct port_node){write_hash(&proof->live.hash), round, name};

	for (size_t level = 0; level_width(self, level) > 1; level++) {
		size_t first = at - at % TREE_WIDTH;

		for (size_t i = first; i < first + TREE_WIDTH; i++) {
			if (i == at)
				continue;
			struct hash proved = write_hash(sibling++);
			if (i < level_width(self, level) &&
				hash_equal(
					&self->levels[level][i].hash, &proved))
				self->levels[level][i].round = round;
		}
		at /= TREE_WIDTH;
		hash_node(self, level + 1, at);
	}
}

static const struct port_node *stale_leaf(
	const struct port_tree *self, size_t level, size_t at, uint64_t round)
{
	const struct port_node *leaf = NULL;

	if (at >= level_width(self, level) ||
		self->levels[level][at].round == round)
		return NULL;
	if (level == 0)
		return &self->levels[0][at];

	for (size_t i = 0; leaf == NULL && i < TREE_WIDTH; i++)
		leaf = stale_leaf(self, level - 1, at * TREE_WIDTH + i, round);
	return leaf;
}

bool port_tree_find_stale(
	const struct port_tree *self, uint64_t round, const char **name)
{
	const struct port_node *leaf =
		stale_leaf(self, TREE_DEPTH_MAX, 0, round);

	*name = leaf != NULL ? leaf->name : NULL;
	return leaf != NULL;
}
