/* consensus/pow/tree.c -- the tree of headers. Its entries are linked by index
 * and not by pointer, so that the whole tree can be copied as bytes. */
#include "consensus/pow/tree.h"

#include <string.h>

#include "base/check.h"

size_t pow_tree_bytes(size_t capacity)
{
	return sizeof(struct pow_tree) +
	       (capacity + 1) * sizeof(struct pow_entry);
}

/* ---- the hash table: entry n also has the head of bucket n ---- */

static pow_index *bucket_of(
	const struct pow_tree *tree, const struct hash *hash)
{
	uint32_t number = (uint32_t)hash->bytes[0] | (uint32_t)hash->bytes[1]
							     << 8;
	return &pow_entry_at(tree, (pow_index)(1 + number % tree->capacity))
			->bucket;
}

pow_index pow_tree_find(const struct pow_tree *tree, const struct hash *hash)
{
	pow_index at = *bucket_of(tree, hash);
	while (at != 0 && !hash_equal(&pow_entry_at(tree, at)->hash, hash))
		at = pow_entry_at(tree, at)->next;
	return at;
}

static void unlink_hash(struct pow_tree *tree, pow_index at)
{
	pow_index *link = bucket_of(tree, &pow_entry_at(tree, at)->hash);
	while (*link != at)
		link = &pow_entry_at(tree, *link)->next;
	*link = pow_entry_at(tree, at)->next;
}

/* ---- entries ---- */

static pow_index alloc_entry(struct pow_tree *tree, const struct hash *hash)
{
	pow_index at = tree->free;
	if (at == 0)
		return 0;

	struct pow_entry *entry = pow_entry_at(tree, at);
	pow_index bucket = entry->bucket;
	tree->free = entry->next;

	memset(entry, 0, sizeof(*entry));
	entry->bucket = bucket;
	entry->hash = *hash;
	entry->used = true;

	pow_index *head = bucket_of(tree, hash);
	entry->next = *head;
	*head = at;

	tree->count++;
	if (at > tree->highest)
		tree->highest = at;
	return at;
}

static void free_entry(struct pow_tree *tree, pow_index at)
{
	struct pow_entry *entry = pow_entry_at(tree, at);
	unlink_hash(tree, at);
	entry->used = false;
	entry->next = tree->free;
	tree->free = at;
	tree->count--;
}

void pow_tree_init(struct pow_tree *tree, size_t capacity,
	const struct hash *hash, const struct pow_block_info *block)
{
	CHECK(capacity > 1 && capacity < UINT16_MAX);
	memset(tree, 0, pow_tree_bytes(capacity));
	tree->capacity = (pow_index)capacity;
	for (size_t i = 1; i < capacity; i++)
		tree->entries[i].next = (pow_index)(i + 1);
	tree->free = 1;
	tree->root = alloc_entry(tree, hash);
	struct pow_entry *root = pow_entry_at(tree, tree->root);
	root->block = *block;
	root->ready = root->logged = true;
}

pow_index pow_tree_add(struct pow_tree *tree, pow_index parent,
	const struct hash *hash, time_ms time, uint32_t bits)
{
	pow_index at = alloc_entry(tree, hash);
	if (at == 0)
		return 0;

	struct pow_entry *entry = pow_entry_at(tree, at);
	struct pow_entry *parent_entry = pow_entry_at(tree, parent);
	struct number work = work_of_bits(bits);

	entry->parent = parent;
	entry->next_sibling = parent_entry->first_child;
	parent_entry->first_child = at;

	entry->block = pow_child_info(&parent_entry->block, time, bits);
	entry->work = number_add(&parent_entry->work, &work);
	entry->invalid = parent_entry->invalid;
	entry->dead = parent_entry->dead;
	entry->ignored_until = parent_entry->ignored_until;
	return at;
}

static void unlink_child(struct pow_tree *tree, pow_index at)
{
	struct pow_entry *entry = pow_entry_at(tree, at);
	pow_index *link = &pow_entry_at(tree, entry->parent)->first_child;
	while (*link != at)
		link = &pow_entry_at(tree, *link)->next_sibling;
	*link = entry->next_sibling;
}

void pow_tree_remove(struct pow_tree *tree, pow_index leaf)
{
	CHECK(pow_entry_at(tree, leaf)->used && leaf != tree->root &&
		pow_entry_at(tree, leaf)->first_child == 0);
	unlink_child(tree, leaf);
	free_entry(tree, leaf);
}

void pow_tree_advance(struct pow_tree *tree, pow_index child)
{
	struct pow_entry *entry = pow_entry_at(tree, child);
	CHECK(entry->used && entry->parent == tree->root);
	CHECK(pow_entry_at(tree, tree->root)->first_child == child &&
		entry->next_sibling == 0);
	entry->parent = 0;
	free_entry(tree, tree->root);
	tree->root = child;
}

/* ---- queries ---- */

pow_index pow_tree_next(
	const struct pow_tree *tree, pow_index from, pow_index at, bool down)
{
	if (down && pow_entry_at(tree, at)->first_child != 0)
		return pow_entry_at(tree, at)->first_child;
	while (at != from && pow_entry_at(tree, at)->next_sibling == 0)
		at = pow_entry_at(tree, at)->parent;
	return at == from ? 0 : pow_entry_at(tree, at)->next_sibling;
}

pow_index pow_tree_ancestor(
	const struct pow_tree *tree, pow_index at, uint64_t height)
{
	while (at != 0 && pow_entry_at(tree, at)->block.height > height)
		at = pow_entry_at(tree, at)->parent;
	if (at != 0 && pow_entry_at(tree, at)->block.height != height)
		return 0;
	return at;
}

bool pow_tree_descends(
	const struct pow_tree *tree, pow_index at, pow_index ancestor)
{
	uint64_t height = pow_entry_at(tree, ancestor)->block.height;
	return pow_tree_ancestor(tree, at, height) == ancestor;
}

pow_index pow_tree_fork(const struct pow_tree *tree, pow_index a, pow_index b)
{
	while (a != b) {
		const struct pow_entry *x = pow_entry_at(tree, a);
		const struct pow_entry *y = pow_entry_at(tree, b);
		CHECK(a != 0 && b != 0);
		if (x->block.height >= y->block.height)
			a = x->parent;
		if (y->block.height >= x->block.height)
			b = y->parent;
	}
	return a;
}

time_ms pow_tree_median(const struct pow_tree *tree, pow_index at)
{
	time_ms times[POW_MEDIAN_OF];
	size_t count = 0;
	for (; at != 0 && count < POW_MEDIAN_OF;
		at = pow_entry_at(tree, at)->parent) {
		time_ms time = pow_entry_at(tree, at)->block.time;
		size_t i = count++;
		for (; i > 0 && times[i - 1] > time; i--)
			times[i] = times[i - 1];
		times[i] = time;
	}
	CHECK(count > 0);
	return times[count / 2];
}

static bool entry_holds(const struct pow_tree *tree, pow_index at)
{
	const struct pow_entry *entry = pow_entry_at(tree, at);
	if (pow_tree_find(tree, &entry->hash) != at)
		return false;
	if (at == tree->root)
		return entry->parent == 0;
	const struct pow_entry *parent = pow_entry_at(tree, entry->parent);
	return entry->parent != 0 && parent->used &&
	       parent->block.height + 1 == entry->block.height &&
	       number_compare(&entry->work, &parent->work) > 0 &&
	       (!entry->ready || parent->ready) &&
	       (!parent->invalid || entry->invalid);
}

bool pow_tree_is_consistent(const struct pow_tree *tree)
{
	size_t used = 0;
	for (size_t i = 1; i <= tree->highest; i++) {
		if (!tree->entries[i].used)
			continue;
		used++;
		if (!entry_holds(tree, (pow_index)i))
			return false;
	}
	return used == tree->count;
}
