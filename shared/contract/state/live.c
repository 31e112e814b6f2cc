/* contract/state/live.c -- keeps the sets of a port's live reservations.
 *
 * The hash of a set is kept beside the link to it, and the leaves are in an
 * array beside the reservations. So a change reads no other reservation's
 * record. The undo journal has the links; tree.h explains the marks.
 */
#include "contract/state/live.h"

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

	struct live_branch *branch = branch_at(state, set);
	arena_touch(state->arena, branch, sizeof(*branch));
	set_u32(state, &state->branch_free, branch->count);
	return set;
}

/* Replace the bucket at *link, which has one reservation too many, by a branch.
 * If they all belong to one of its sets, return the link to that. */
static uint32_t *split(struct state *state, uint32_t *link, uint32_t depth)
{
	uint32_t set = branch_take(state), at = *link, parts = 0, digit = 0;
	struct live_branch *branch = branch_at(state, set);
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

	while (set_is_branch(*bucket)) {
		struct live_branch *branch = branch_at(state, *bucket);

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
	struct live_branch *branch = branch_at(state, set);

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

	while (set_is_branch(*link)) {
		struct live_branch *branch = branch_at(state, *link);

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

	for (uint32_t depth = 0; set_is_branch(set); depth++) {
		struct live_branch *branch = branch_at(state, set);
		uint32_t digit = live_digit(&reservation->id, depth);

		hash_mark(&branch->hashes[digit]);
		set = branch->sets[digit];
	}
	hash_mark(&state->leaves[reservation_index(state, reservation)]);
	tree_mark(&state->live_tree, reservation->port);
}
