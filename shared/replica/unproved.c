/* replica/unproved.c -- see unproved.h. */
#include "replica/unproved.h"

#include <string.h>

#include "contract/governance/node_change.h"

void unproved_add(struct unproved *unproved, const struct block_ref *block,
	const struct engine_member *member, const struct signers *before)
{
	uint64_t height = block->header.height;

	if (unproved->newest == 0)
		unproved->voters = *before;
	unproved->newest = height;

	if (unproved->count == UNPROVED_MAX)
		unproved->has_gap = true;
	if (unproved->has_gap)
		return;
	unproved->changes[unproved->count].height = height;
	unproved->changes[unproved->count].hash = block->hash;
	unproved->changes[unproved->count++].member = *member;
}

void unproved_clear(struct unproved *unproved)
{
	unproved->newest = unproved->proved = 0;
	unproved->count = 0;
	unproved->has_gap = false;
}

void unproved_revert(struct unproved *unproved, uint64_t height)
{
	size_t *count = &unproved->count;

	/* The proof still covers the blocks up to `height`. It must not cover
	 * the new blocks that will replace the reverted ones. */
	if (height < unproved->proved) {
		unproved_clear(unproved);
		unproved->proved = height;
	}

	if (height >= unproved->newest)
		return;
	while (*count > 0 && unproved->changes[*count - 1].height > height) {
		--*count;
		unproved->has_gap = false;
	}

	if (unproved->has_gap)
		unproved->newest = height;
	else if (*count > 0)
		unproved->newest = unproved->changes[*count - 1].height;
	else
		unproved->newest = 0;
}

/* Apply the changes up to `height` to `voters`. Return their number. */
static size_t apply_changes(const struct unproved *unproved, uint64_t height,
	size_t max_faulty, struct signers *voters)
{
	size_t done = 0;

	while (done < unproved->count &&
		unproved->changes[done].height <= height) {
		const struct engine_member *member =
			&unproved->changes[done++].member;
		struct node_change change = {
			.node = {.node = member->key, .role = member->role},
			.weight = member->weight,
		};
		node_change_apply(voters, &change, max_faulty);
	}
	return done;
}

bool unproved_voters_before(const struct unproved *unproved, uint64_t height,
	size_t max_faulty, struct signers *out)
{
	*out = unproved->voters;
	size_t done = apply_changes(unproved, height - 1, max_faulty, out);

	if (unproved->has_gap && done == unproved->count) {
		*out = (struct signers){.needed = 1};
		return true;
	}
	return done > 0;
}

void unproved_finalise(
	struct unproved *unproved, uint64_t height, size_t max_faulty)
{
	size_t done =
		apply_changes(unproved, height, max_faulty, &unproved->voters);

	unproved->count -= done;
	memmove(unproved->changes, unproved->changes + done,
		unproved->count * sizeof(unproved->changes[0]));

	if (unproved->newest <= height) {
		unproved->newest = 0;
		unproved->has_gap = false;
	}
}

bool unproved_prove(struct unproved *unproved,
	const struct vote_statement *statement, size_t max_faulty)
{
	for (size_t i = 0; i < unproved->count; i++) {
		if (!hash_equal(&unproved->changes[i].hash, &statement->hash))
			continue;
		unproved->proved = unproved->changes[i].height;
		unproved_finalise(unproved, unproved->proved, max_faulty);
		return true;
	}
	return false;
}

bool unproved_survivor(const struct unproved *unproved, struct signers *out)
{
	for (size_t i = 0; i < unproved->count; i++) {
		const struct engine_member *member =
			&unproved->changes[i].member;
		if (member->role != MEMBER_ALONE)
			continue;
		*out = (struct signers){.needed = 1};
		signers_set(out, &member->key, 1);
		return true;
	}
	return false;
}
