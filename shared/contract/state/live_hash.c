/* contract/state/live_hash.c -- hashes the sets of live.h. */
#include "contract/state/live_hash.h"

#include "contract/state/record.h"
#include "contract/state/rekey.h"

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
	if (!set_is_branch(set))
		return bucket_hash(state, set);

	struct live_branch *branch = branch_at(state, set);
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
