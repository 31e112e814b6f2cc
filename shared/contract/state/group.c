/* contract/state/group.c -- keeps a pad group's reservations in a B+ tree.
 *
 * A branch has the number of reservations below each child, so an entry is
 * found by its place as well as by its start. The shape of a tree depends on
 * its history; the order of its entries does not.
 *
 * Most roots have few entries, so a new root is a small node. All other nodes
 * have the full size. Each size has its own list of free nodes, and the pool
 * has room for the worst case of both.
 *
 * A change goes down once (Guibas and Sedgewick 1978): before it enters a node,
 * it makes sure that the node can take or lose one entry. A full node first
 * shares with a neighbour, so nodes are about six sevenths full.
 *
 * The start of a branch's entry separates its child from the one before: no
 * start in the child is lower, and none in the one before is higher.
 */
#include "contract/state/group.h"
#include "contract/state/undo.h"

#include <stddef.h>
#include <string.h>

enum {
	ENTRIES_MIN = 10, /* each node but a root has so many */
	SHARE_MIN = 4, /* free entries for which sharing is worth its copies */
};

static size_t node_bytes(size_t capacity)
{
	return offsetof(struct group_node, entries) +
	       capacity * sizeof(struct group_entry);
}

size_t group_nodes_bytes(const struct state_limits *limits)
{
	size_t port = limits->port_max < limits->reservations_max
			      ? limits->port_max
			      : limits->reservations_max;
	size_t roots = ((size_t)limits->ports_max + 1) * PADS_MAX;

	/* A level has at most a tenth of the entries of the one below. While a
	 * port gets new groups, it also has its old ones. */
	size_t nodes =
		roots + (limits->reservations_max + port) / (ENTRIES_MIN - 1);

	return nodes * node_bytes(GROUP_NODE_ENTRIES) +
	       roots * node_bytes(GROUP_SMALL_ENTRIES);
}

static struct group_node *node_at(const struct state *state, uint32_t index)
{
	return (void *)(state->group_nodes + index);
}

/* ---- searching ---- */

/* Return how many entries of a node, from `first` on, start before a time. With
 * no branch in the loop, the processor loads all lines of the node at once. */
static uint32_t count_before(
	const struct group_node *node, uint32_t first, time_ms start)
{
	uint32_t count = 0;

	for (uint32_t i = first; i < node->count; i++)
		count += node->entries[i].start < start;
	return count;
}

/* Return the child that has a place, and make the place relative to it. */
static uint32_t child_with(const struct group_node *node, uint32_t *place)
{
	uint32_t at = 0;

	for (; *place >= node->entries[at].below; at++)
		*place -= node->entries[at].below;
	return at;
}

uint32_t group_place(
	const struct state *state, const struct group *group, time_ms start)
{
	uint32_t place = 0;

	if (group->count == 0)
		return 0;

	const struct group_node *node = node_at(state, group->root);
	while (!node->is_leaf) {
		uint32_t at = count_before(node, 1, start);

		for (uint32_t i = 0; i < at; i++)
			place += node->entries[i].below;
		node = node_at(state, node->entries[at].index);
	}
	return place + count_before(node, 0, start);
}

/* Return the leaf that has a place, and make the place relative to it. */
static const struct group_node *leaf_with(
	const struct state *state, const struct group *group, uint32_t *place)
{
	CHECK(*place < group->count);
	const struct group_node *node = node_at(state, group->root);

	while (!node->is_leaf)
		node = node_at(
			state, node->entries[child_with(node, place)].index);
	return node;
}

uint32_t group_at(
	const struct state *state, const struct group *group, uint32_t place)
{
	const struct group_node *leaf = leaf_with(state, group, &place);

	return leaf->entries[place].index;
}

void group_read_on(const struct state *state, struct group_reader *reader)
{
	uint32_t place = reader->place;

	reader->next = reader->end = NULL;
	if (place >= reader->group->count)
		return;

	const struct group_node *leaf = leaf_with(state, reader->group, &place);
	reader->next = leaf->entries + place;
	reader->end = leaf->entries + leaf->count;
}

struct group_reader *group_earliest(
	const struct state *state, struct group_reader *readers, size_t count)
{
	struct group_reader *best = NULL;

	for (size_t i = 0; i < count; i++) {
		const struct group_entry *next = group_peek(state, &readers[i]);

		if (next != NULL &&
			(best == NULL || next->start < best->next->start))
			best = &readers[i];
	}
	return best;
}

/* ---- nodes ---- */

/* A change of a tree. */
struct tree_edit {
	struct state *state;
	bool is_saved; /* all its nodes are in the undo journal already */
};

static void save(const struct tree_edit *edit, const void *at, size_t size)
{
	if (!edit->is_saved)
		arena_touch(edit->state->arena, at, size);
}

static void set_number(
	const struct tree_edit *edit, uint32_t *at, uint32_t value)
{
	save(edit, at, sizeof(*at));
	*at = value;
}

static uint32_t *free_list(struct state *state, uint8_t capacity)
{
	return &state->group_node_free[capacity == GROUP_SMALL_ENTRIES];
}

static uint32_t take_node(struct state *state, bool is_leaf, uint8_t capacity)
{
	uint32_t *list = free_list(state, capacity), index = *list;
	size_t size = node_bytes(capacity);

	if (index != TABLE_NONE) {
		set_u32(state, list, node_at(state, index)->next_free);
		/* A rollback may put the node back into its last tree. */
		arena_touch(state->arena, node_at(state, index), size);
	} else {
		index = state->group_nodes_used;
		CHECK(size <= group_nodes_bytes(&state->limits) - index);
		CHECK(size < TABLE_NONE - index);
		set_u32(state, &state->group_nodes_used,
			index + (uint32_t)size);
	}

	struct group_node *node = node_at(state, index);
	node->count = 0;
	node->is_leaf = is_leaf;
	node->capacity = capacity;
	return index;
}

static void free_node(struct state *state, uint32_t index)
{
	struct group_node *node = node_at(state, index);
	uint32_t *list = free_list(state, node->capacity);

	set_u32(state, &node->next_free, *list);
	set_u32(state, list, index);
}

/* Replace `removed` entries of a node, from `at` on, by `count` others. */
static void splice(const struct tree_edit *edit, struct group_node *node,
	uint32_t at, uint32_t removed, const struct group_entry *added,
	uint32_t count)
{
	struct group_entry *first = node->entries + at;
	uint32_t kept = node->count - at - removed;

	CHECK(at + count + kept <= node->capacity);
	save(edit, first, (count + kept) * sizeof(*first));
	memmove(first + count, first + removed, kept * sizeof(*first));
	if (count > 0)
		memcpy(first, added, count * sizeof(*first));
	set_number(edit, &node->count, at + count + kept);
}

static struct group_node *child_of(const struct tree_edit *edit,
	const struct group_node *parent, uint32_t at)
{
	return node_at(edit->state, parent->entries[at].index);
}

static uint32_t count_below(const struct group_node *node)
{
	uint32_t count = 0;

	if (node->is_leaf)
		return node->count;
	for (uint32_t i = 0; i < node->count; i++)
		count += node->entries[i].below;
	return count;
}

/* Move entries between a child and the next one, until the first has `count`.
 */
static void share(const struct tree_edit *edit, struct group_node *parent,
	uint32_t at, uint32_t count)
{
	struct group_node *left = child_of(edit, parent, at);
	struct group_node *right = child_of(edit, parent, at + 1);
	struct group_entry *both = &parent->entries[at];

	if (count < left->count) {
		uint32_t moved = left->count - count;

		splice(edit, right, 0, 0, left->entries + count, moved);
		splice(edit, left, count, moved, NULL, 0);
	} else {
		uint32_t moved = count - left->count;

		splice(edit, left, left->count, 0, right->entries, moved);
		splice(edit, right, 0, moved, NULL, 0);
	}

	save(edit, both, 2 * sizeof(*both));
	both[0].below = count_below(left);
	both[1].below = count_below(right);
	both[1].start = right->entries[0].start;
}

static uint32_t count_of_pair(const struct tree_edit *edit,
	const struct group_node *parent, uint32_t at)
{
	return child_of(edit, parent, at)->count +
	       child_of(edit, parent, at + 1)->count;
}

/* On each level, a change saves a new node, a part of its parent, and those of
 * two neighbours. Each further level needs ENTRIES_MIN times the entries. */
static void charge(struct state *state, const struct group *group)
{
	enum { LEVEL_BYTES = 3 * sizeof(struct group_node) + 16 * UNDO_NUMBER };

	undo_charge(state, LEVEL_BYTES);
	for (uint32_t least = 2 * ENTRIES_MIN; least <= group->count;
		least *= ENTRIES_MIN)
		undo_charge(state, LEVEL_BYTES);
}

/* ---- inserting ---- */

/* Make room in a full child. Its parent has room for one more. */
static void relieve(
	const struct tree_edit *edit, struct group_node *parent, uint32_t at)
{
	for (uint32_t pair = at > 0 ? at - 1 : 0;
		pair <= at && pair + 1 < parent->count; pair++) {
		uint32_t count = count_of_pair(edit, parent, pair);

		if (count + SHARE_MIN <= 2 * GROUP_NODE_ENTRIES) {
			share(edit, parent, pair, count / 2);
			return;
		}
	}

	bool is_leaf = child_of(edit, parent, at)->is_leaf;
	struct group_entry added = {
		.index = take_node(edit->state, is_leaf, GROUP_NODE_ENTRIES)};
	splice(edit, parent, at + 1, 0, &added, 1);
	share(edit, parent, at, GROUP_NODE_ENTRIES / 2);
}

/* Return a root that has room for one more entry. */
static struct group_node *open_root(
	const struct tree_edit *edit, struct group *group)
{
	struct state *state = edit->state;
	struct group_entry old = {.index = group->root, .below = group->count};

	if (group->count == 0) {
		set_number(edit, &group->root,
			take_node(state, true, GROUP_SMALL_ENTRIES));
		return node_at(state, group->root);
	}

	struct group_node *root = node_at(state, old.index);
	if (root->count < root->capacity)
		return root;

	if (root->capacity == GROUP_SMALL_ENTRIES) {
		set_number(edit, &group->root,
			take_node(state, root->is_leaf, GROUP_NODE_ENTRIES));
		splice(edit, node_at(state, group->root), 0, 0, root->entries,
			root->count);
		free_node(state, old.index);
	} else {
		set_number(edit, &group->root,
			take_node(state, false, GROUP_SMALL_ENTRIES));
		splice(edit, node_at(state, group->root), 0, 0, &old, 1);
	}
	return node_at(state, group->root);
}

static void insert(const struct tree_edit *edit, struct group *group,
	const struct group_entry *entry)
{
	struct group_node *node = open_root(edit, group);

	CHECK(group->count < edit->state->limits.group_max);
	set_number(edit, &group->count, group->count + 1);
	while (!node->is_leaf) {
		uint32_t at = count_before(node, 1, entry->start);

		if (child_of(edit, node, at)->count == GROUP_NODE_ENTRIES) {
			relieve(edit, node, at);
			at = count_before(node, 1, entry->start);
		}
		set_number(edit, &node->entries[at].below,
			node->entries[at].below + 1);
		node = child_of(edit, node, at);
	}
	splice(edit, node, count_before(node, 0, entry->start), 0, entry, 1);
}

void group_insert(
	struct state *state, struct group *group, struct group_entry entry)
{
	charge(state, group);
	insert(&(struct tree_edit){state, false}, group, &entry);
}

void group_insert_new(
	struct state *state, struct group *group, struct group_entry entry)
{
	/* Charge this entry's share of saving the new nodes, and of freeing the
	 * nodes of the former groups. */
	enum { NODE_BYTES = sizeof(struct group_node) + 4 * UNDO_NUMBER };

	undo_charge(state, group->count == 0
				   ? NODE_BYTES
				   : NODE_BYTES / (ENTRIES_MIN - 1) + 1);
	insert(&(struct tree_edit){state, true}, group, &entry);
}

/* ---- removing ---- */

/* Give a child more than ENTRIES_MIN entries, by sharing or merging with a
 * neighbour. The caller has made sure that the parent can lose an entry. */
static void refill(
	const struct tree_edit *edit, struct group_node *parent, uint32_t at)
{
	uint32_t pair = at > 0 ? at - 1 : 0;
	uint32_t count = count_of_pair(edit, parent, pair);

	if (count > GROUP_NODE_ENTRIES) {
		share(edit, parent, pair, count / 2);
		return;
	}
	share(edit, parent, pair, count);
	free_node(edit->state, parent->entries[pair + 1].index);
	splice(edit, parent, pair + 1, 1, NULL, 0);
}

void group_remove(
	struct state *state, struct group *group, struct group_entry entry)
{
	const struct tree_edit edit = {state, false};
	uint32_t place = group_place(state, group, entry.start);
	uint32_t old_root = group->root;
	struct group_node *root = node_at(state, old_root), *node = root;

	CHECK(place < group->count);
	charge(state, group);
	while (!node->is_leaf) {
		uint32_t inner = place, at = child_with(node, &inner);

		if (child_of(&edit, node, at)->count == ENTRIES_MIN)
			refill(&edit, node, at);
		at = child_with(node, &place);
		set_u32(state, &node->entries[at].below,
			node->entries[at].below - 1);
		node = child_of(&edit, node, at);
	}
	CHECK(node->entries[place].index == entry.index);
	splice(&edit, node, place, 1, NULL, 0);
	set_u32(state, &group->count, group->count - 1);

	if (root->count > (root->is_leaf ? 0 : 1))
		return;
	if (!root->is_leaf)
		set_u32(state, &group->root, root->entries[0].index);
	free_node(state, old_root);
}

void group_free(struct state *state, const struct group *group)
{
	enum { LEVELS_MAX = 10 }; /* for 2^32 entries */
	uint32_t stack[LEVELS_MAX * GROUP_NODE_ENTRIES] = {group->root};
	size_t count = group->count > 0;

	while (count > 0) {
		uint32_t index = stack[--count];
		const struct group_node *node = node_at(state, index);

		for (uint32_t i = 0; !node->is_leaf && i < node->count; i++)
			stack[count++] = node->entries[i].index;
		free_node(state, index);
	}
}

bool group_has_start(
	const struct state *state, const struct group *group, time_ms start)
{
	uint32_t place = group_place(state, group, start);

	return place < group->count &&
	       reservation_at(state, group_at(state, group, place))->start ==
		       start;
}
