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

/* Let *link be a new branch of `count` reservations, whose sets are empty. */
static struct live_branch *branch_put(struct state *state, uint32_t *link,
	uint32_t count, time_ms start, time_ms other_start)
{
	uint32_t set = branch_take(state);
	struct live_branch *branch = branch_at(state, set);

	branch->count = count;
	branch->shift = live_shift(start, other_start);
	branch->start = start;
	for (size_t i = 0; i < TREE_WIDTH; i++) {
		branch->sets[i] = TABLE_NONE;
		hash_mark(&branch->hashes[i]);
	}
	set_u32(state, link, set);
	return branch;
}

/* Replace the bucket at *link, which has too many reservations, by a branch,
 * unless they all start together. */
static void split(struct state *state, uint32_t *link, uint32_t count)
{
	uint32_t at = *link;
	struct reservation *first = reservation_at(state, at), *last = first;
	struct reservation *before = NULL;

	while (last->bucket_next != TABLE_NONE)
		last = reservation_at(state, last->bucket_next);
	if (first->start == last->start)
		return;

	struct live_branch *branch =
		branch_put(state, link, count, first->start, last->start);
	for (; at != TABLE_NONE; at = before->bucket_next) {
		struct reservation *self = reservation_at(state, at);
		uint32_t digit = live_digit(self->start, branch->shift);

		if (branch->sets[digit] == TABLE_NONE) {
			branch->sets[digit] = at;
			if (before != NULL)
				set_u32(state, &before->bucket_next,
					TABLE_NONE);
		}
		before = self;
	}
}

/* Return the link to the bucket's first reservation that is not before this
 * one. */
static uint32_t *bucket_link(const struct state *state, uint32_t *link,
	const struct reservation *self)
{
	while (*link != TABLE_NONE) {
		struct reservation *at = reservation_at(state, *link);

		if (at->start > self->start ||
			(at->start == self->start &&
				memcmp(&at->id, &self->id, ID_SIZE) >= 0))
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

uint32_t live_count(const struct state *state, uint32_t set)
{
	return set_is_branch(set) ? branch_at(state, set)->count
				  : bucket_count(state, set);
}

/* Put a branch above the one at *link, which has no set for this start. */
static void branch_above(struct state *state, uint32_t *link, time_ms start)
{
	uint32_t set = *link;
	const struct live_branch *below = branch_at(state, set);
	struct live_branch *above =
		branch_put(state, link, below->count, start, below->start);

	above->sets[live_digit(below->start, above->shift)] = set;
}

void live_insert(struct state *state, uint32_t index)
{
	struct reservation *self = reservation_at(state, index);
	uint32_t *bucket = &state->ports[self->port].live;

	while (set_is_branch(*bucket)) {
		struct live_branch *branch = branch_at(state, *bucket);

		if ((self->start ^ branch->start) >> branch->shift >=
			TREE_WIDTH) {
			branch_above(state, bucket, self->start);
			continue;
		}
		set_u32(state, &branch->count, branch->count + 1);
		bucket = &branch->sets[live_digit(self->start, branch->shift)];
	}

	uint32_t count = bucket_count(state, *bucket) + 1;
	uint32_t *link = bucket_link(state, bucket, self);
	self->bucket_next = *link;
	set_u32(state, link, index);
	if (count > BUCKET_MAX)
		split(state, bucket, count);
}

/* ---- removing ---- */

/* Replace the branch at *link by its only set, or else by one bucket of all its
 * sets, which are buckets. */
static void merge(struct state *state, uint32_t *link)
{
	uint32_t set = *link;
	struct live_branch *branch = branch_at(state, set);

	for (size_t i = 0; i < TREE_WIDTH; i++) {
		set_u32(state, link, branch->sets[i]);
		if (set_is_branch(*link)) {
			/* Marks survive a rollback (tree.h). A rollback would
			 * put this branch back above a set that has been marked
			 * meanwhile, so mark the hash of that set now. */
			hash_mark(&branch->hashes[i]);
			break;
		}
		while (*link != TABLE_NONE)
			link = &reservation_at(state, *link)->bucket_next;
	}
	set_u32(state, &branch->count, state->branch_free);
	set_u32(state, &state->branch_free, set);
}

static bool is_needed(const struct live_branch *branch)
{
	size_t parts = 0;

	for (size_t i = 0; i < TREE_WIDTH; i++)
		parts += branch->sets[i] != TABLE_NONE;
	return branch->count > BUCKET_MAX && parts > 1;
}

/* Only the lowest branch on the path may have to be merged. Each higher branch
 * keeps all its sets, and has more reservations. */
void live_remove(struct state *state, uint32_t index)
{
	const struct reservation *self = reservation_at(state, index);
	uint32_t *link = &state->ports[self->port].live, *lowest = NULL;

	while (set_is_branch(*link)) {
		struct live_branch *branch = branch_at(state, *link);

		set_u32(state, &branch->count, branch->count - 1);
		lowest = link;
		link = &branch->sets[live_digit(self->start, branch->shift)];
	}

	link = bucket_link(state, link, self);
	CHECK(*link == index);
	set_u32(state, link, self->bucket_next);

	if (lowest != NULL && !is_needed(branch_at(state, *lowest)))
		merge(state, lowest);
}

/* ---- hashing ---- */

void live_mark(struct state *state, const struct reservation *reservation)
{
	uint32_t set = state->ports[reservation->port].live;

	while (set_is_branch(set)) {
		struct live_branch *branch = branch_at(state, set);
		uint32_t digit = live_digit(reservation->start, branch->shift);

		hash_mark(&branch->hashes[digit]);
		set = branch->sets[digit];
	}
	hash_mark(&state->leaves[reservation_index(state, reservation)]);
	tree_mark(&state->live_tree, reservation->port);
}
