/* contract/state/live.c -- see live.h.
 *
 * The hash of a set is kept beside the link to it, and the leaves are in an
 * array beside the reservations. So a change reads no other reservation's
 * record. The undo journal has the links; tree.h explains the marks.
 */
#include "contract/state/live.h"

#include "contract/state/record.h"
#include "contract/state/rekey.h"

static bool is_branch(uint32_t set)
{
	return set != TABLE_NONE && set >= SET_BRANCH;
}

static struct branch *branch_at(const struct state *state, uint32_t set)
{
	return &state->branches[set - SET_BRANCH];
}

/* ---- adding ---- */

static uint32_t branch_take(struct state *state)
{
	uint32_t set = state->branch_free;

	if (set == TABLE_NONE) {
		CHECK(state->branches_used <
			live_branches_max(state->limits.reservations_max));
		set = SET_BRANCH + state->branches_used;
		set_u32(state, &state->branches_used, state->branches_used + 1);
		return set;
	}

	struct branch *branch = branch_at(state, set);
	arena_touch(state->arena, branch, sizeof(*branch));
	set_u32(state, &state->branch_free, branch->count);
	return set;
}

/* Replace the bucket at *link, which has one reservation too many, by a branch.
 * If they all belong to one of its sets, return the link to that. */
static uint32_t *split(struct state *state, uint32_t *link, uint32_t depth)
{
	uint32_t set = branch_take(state), at = *link, parts = 0, digit = 0;
	struct branch *branch = branch_at(state, set);
	struct reservation *before = NULL;

	branch->count = BUCKET_MAX + 1;
	for (size_t i = 0; i < TREE_WIDTH; i++) {
		branch->sets[i] = TABLE_NONE;
		hash_mark(&branch->hashes[i]);
	}

	for (; at != TABLE_NONE; at = before->bucket_next) {
		struct reservation *self = reservation_at(state, at);

		digit = live_digit(&self->id, depth);
		if (branch->sets[digit] == TABLE_NONE) {
			branch->sets[digit] = at;
			if (parts++ > 0)
				set_u32(state, &before->bucket_next,
					TABLE_NONE);
		}
		before = self;
	}
	set_u32(state, link, set);
	return parts == 1 ? &branch->sets[digit] : NULL;
}

/* Return the link to the bucket's first reservation whose id is not below this
 * one. */
static uint32_t *bucket_link(
	const struct state *state, uint32_t *link, const struct id *id)
{
	while (*link != TABLE_NONE) {
		struct reservation *at = reservation_at(state, *link);

		if (memcmp(&at->id, id, sizeof(*id)) >= 0)
			break;
		link = &at->bucket_next;
	}
	return link;
}

/* Count a bucket's reservations, and begin to load their leaves. */
static uint32_t bucket_count(const struct state *state, uint32_t at)
{
	uint32_t count = 0;

	for (; at != TABLE_NONE; at = reservation_at(state, at)->bucket_next) {
		__builtin_prefetch(&state->leaves[at]);
		count++;
	}
	return count;
}

void live_insert(struct state *state, uint32_t index)
{
	struct reservation *self = reservation_at(state, index);
	uint32_t *bucket = &state->ports[self->port].live, depth = 0;

	while (is_branch(*bucket)) {
		struct branch *branch = branch_at(state, *bucket);

		set_u32(state, &branch->count, branch->count + 1);
		bucket = &branch->sets[live_digit(&self->id, depth++)];
	}

	bool is_full = bucket_count(state, *bucket) >= BUCKET_MAX;
	uint32_t *link = bucket_link(state, bucket, &self->id);
	self->bucket_next = *link;
	set_u32(state, link, index);

	while (is_full && bucket != NULL && depth < BRANCH_DEPTH_MAX)
		bucket = split(state, bucket, depth++);
}

/* ---- removing ---- */

/* Replace the branch at *link, whose sets are buckets, by one bucket. */
static void merge(struct state *state, uint32_t *link)
{
	uint32_t set = *link;
	struct branch *branch = branch_at(state, set);

	for (size_t i = 0; i < TREE_WIDTH; i++) {
		set_u32(state, link, branch->sets[i]);
		while (*link != TABLE_NONE)
			link = &reservation_at(state, *link)->bucket_next;
	}
	set_u32(state, &branch->count, state->branch_free);
	set_u32(state, &state->branch_free, set);
}

void live_remove(struct state *state, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);
	uint32_t *link = &state->ports[self->port].live, depth = 0;
	uint32_t *above[BRANCH_DEPTH_MAX];

	while (is_branch(*link)) {
		struct branch *branch = branch_at(state, *link);

		set_u32(state, &branch->count, branch->count - 1);
		above[depth] = link;
		link = &branch->sets[live_digit(&self->id, depth++)];
	}

	link = bucket_link(state, link, &self->id);
	CHECK(*link == index);
	set_u32(state, link, self->bucket_next);

	while (depth-- > 0 &&
		branch_at(state, *above[depth])->count <= BUCKET_MAX)
		merge(state, above[depth]);
}

/* ---- hashing ---- */

void live_mark(struct state *state, const struct reservation *reservation)
{
	uint32_t set = state->ports[reservation->port].live;

	for (uint32_t depth = 0; is_branch(set); depth++) {
		struct branch *branch = branch_at(state, set);
		uint32_t digit = live_digit(&reservation->id, depth);

		hash_mark(&branch->hashes[digit]);
		set = branch->sets[digit];
	}
	hash_mark(&state->leaves[reservation_index(state, reservation)]);
	tree_mark(&state->live_tree, reservation->port);
}

struct hash live_leaf(const struct record_reservation *record)
{
	uint8_t bytes[1 + RECORD_RESERVATION_BYTES_MAX];
	size_t size = record_reservation_encode(
		bytes + 1, RECORD_RESERVATION_BYTES_MAX, record);

	CHECK(size > 0);
	bytes[0] = 0x00;
	return hash_bytes(view_of(bytes, 1 + size));
}

static struct hash leaf_of(struct record_reservation *record,
	const struct record_rekeys *rekeys, uint64_t port)
{
	rekey_hashed(&record->operator_key, rekeys, port);
	return live_leaf(record);
}

static void bucket_start(struct hasher *hasher)
{
	static const uint8_t prefix = 0x02;

	hash_start(hasher);
	hash_add(hasher, view_of(&prefix, 1));
}

static struct hash bucket_hash(struct state *state, uint32_t at)
{
	struct hasher hasher;

	bucket_start(&hasher);
	while (at != TABLE_NONE) {
		const struct reservation *self = reservation_at(state, at);
		struct hash *leaf = &state->leaves[at];

		if (hash_is_marked(leaf)) {
			struct record_reservation record;

			record_of_reservation(state, self, &record);
			hash_keep(state->arena, leaf,
				leaf_of(&record, &state->rekeys, self->port));
		}
		hash_add(&hasher, view_of(leaf, HASH_SIZE));
		at = self->bucket_next;
	}
	return hash_end(&hasher);
}

/* The depth of the calls is BRANCH_DEPTH_MAX at most. */
static struct hash set_hash(struct state *state, uint32_t set)
{
	if (set == TABLE_NONE)
		return (struct hash){{0}};
	if (!is_branch(set))
		return bucket_hash(state, set);

	struct branch *branch = branch_at(state, set);
	for (size_t i = 0; i < TREE_WIDTH; i++) {
		if (hash_is_marked(&branch->hashes[i]))
			hash_keep(state->arena, &branch->hashes[i],
				set_hash(state, branch->sets[i]));
	}
	return tree_node(branch->hashes);
}

struct hash live_hash(struct state *state, uint32_t port)
{
	return set_hash(state, state->ports[port].live);
}

/* ---- the same from a list ---- */

static struct hash list_hash(const struct record_reservation *records,
	size_t count, uint32_t depth, const struct record_rekeys *rekeys,
	uint64_t port)
{
	struct hash hashes[TREE_WIDTH];
	struct hasher hasher;

	if (count == 0)
		return (struct hash){{0}};

	if (count <= BUCKET_MAX || depth == BRANCH_DEPTH_MAX) {
		bucket_start(&hasher);
		for (size_t i = 0; i < count; i++) {
			struct record_reservation record = records[i];
			struct hash leaf = leaf_of(&record, rekeys, port);

			hash_add(&hasher, view_of(&leaf, HASH_SIZE));
		}
		return hash_end(&hasher);
	}

	size_t end = 0;
	for (uint32_t digit = 0; digit < TREE_WIDTH; digit++) {
		size_t first = end;

		while (end < count &&
			live_digit(&records[end].id, depth) == digit)
			end++;
		hashes[digit] = list_hash(
			records + first, end - first, depth + 1, rekeys, port);
	}
	CHECK(end == count);
	return tree_node(hashes);
}

struct hash live_hash_of(const struct record_reservation *records, size_t count,
	const struct record_rekeys *rekeys, uint64_t port)
{
	return list_hash(records, count, 0, rekeys, port);
}
