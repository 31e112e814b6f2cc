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

void live_cut(const struct state *state, uint32_t port, uint32_t count,
	struct first_proof *out)
{
	uint32_t set = state->ports[port].live, before = 0;

	out->covered = out->cuts_count = 0;
	if (count >= live_count(state, set))
		return;

	while (set_is_branch(set)) {
		const struct live_branch *branch = branch_at(state, set);
		struct proof_cut *cut = &out->cuts[out->cuts_count++];
		size_t digit = 0;

		while (before + live_count(state, branch->sets[digit]) < count)
			before += live_count(state, branch->sets[digit++]);
		set = branch->sets[digit];

		*cut = (struct proof_cut){.shift = branch->shift};
		while (++digit < TREE_WIDTH)
			cut->later[cut->later_count++] = branch->hashes[digit];
	}

	out->covered = before + live_count(state, set);
	if (out->covered == live_count(state, state->ports[port].live))
		out->covered = out->cuts_count = 0;
}

/* ---- the same from a list ---- */

static struct hash list_bucket_hash(const struct record_reservation *records,
	size_t count, const struct proof *proof)
{
	struct hasher hasher;

	bucket_start(&hasher);
	for (size_t i = 0; i < count; i++) {
		struct record_reservation record = records[i];
		struct hash leaf =
			leaf_of(&record, &proof->rekeys, proof->index);

		hash_add(&hasher, view_of(&leaf, HASH_SIZE));
	}
	return hash_end(&hasher);
}

/* Each record is hashed once, and before the hashes of the cuts, whatever these
 * say. So a result that equals a port's hash proves its first reservations. */
struct hash live_hash_of(const struct record_reservation *records, size_t count,
	const struct proof *proof, const struct proof_cut *cuts,
	size_t cut_count)
{
	struct hash hashes[TREE_WIDTH];
	size_t last = TREE_WIDTH - 1, end = 0;
	uint32_t shift;

	if (cut_count > 0) {
		shift = (uint32_t)cuts->shift;
		last -= cuts->later_count;
		memcpy(hashes + last + 1, cuts->later,
			cuts->later_count * HASH_SIZE);
	} else if (count == 0) {
		return (struct hash){{0}};
	} else if (count <= BUCKET_MAX ||
		   records[0].start == records[count - 1].start) {
		return list_bucket_hash(records, count, proof);
	} else {
		shift = live_shift((time_ms)records[0].start,
			(time_ms)records[count - 1].start);
	}

	for (size_t digit = 0; digit < last; digit++) {
		size_t first = end;

		while (end < count &&
			live_digit((time_ms)records[end].start, shift) == digit)
			end++;
		hashes[digit] = live_hash_of(
			records + first, end - first, proof, NULL, 0);
	}
	hashes[last] = live_hash_of(records + end, count - end, proof,
		cut_count > 0 ? cuts + 1 : NULL,
		cut_count > 0 ? cut_count - 1 : 0);
	return tree_node(hashes);
}
