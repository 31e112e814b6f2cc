/* sim/bug_bft.c -- planted bugs of the engine `bft`. Each replaces a
 * function that one file of the engine calls in another. */
#include "lab/faults/bug.h"

#include "consensus/bft/bft.h"
#include "consensus/bft/log.h"

/* The ledger executes a new block only after this step, so do not vote for it
 * at once. */
bool __real_bft_load(
	struct bft *b, struct effects *out, const struct hash *hash);
bool __wrap_bft_load(
	struct bft *b, struct effects *out, const struct hash *hash);
bool __wrap_bft_load(
	struct bft *b, struct effects *out, const struct hash *hash)
{
	bool was_here = bft_in_log(b, hash);
	bool is_stored = __real_bft_load(b, out, hash);
	return is_stored || (was_here && bug_planted() == BUG_EARLY_VOTE);
}

bool __real_bft_store_record(struct bft *b, struct effects *out);
bool __wrap_bft_store_record(struct bft *b, struct effects *out);
bool __wrap_bft_store_record(struct bft *b, struct effects *out)
{
	bool is_stored = __real_bft_store_record(b, out);
	return is_stored || bug_planted() == BUG_EARLY_VOTE;
}

bool __real_bft_read_record(struct bft_record *out, struct view record);
bool __wrap_bft_read_record(struct bft_record *out, struct view record);
bool __wrap_bft_read_record(struct bft_record *out, struct view record)
{
	bool is_read = __real_bft_read_record(out, record);
	if (is_read && bug_planted() == BUG_SAME_ROUND &&
		out->round > out->locked.round)
		out->round--;
	if (is_read && bug_planted() == BUG_FORGET_LOCK)
		out->locked.round = 0;
	return is_read;
}

/* A node calls this when it begins a round, and when it votes for no block. */
void __real_bft_send_states(struct bft *b, struct effects *out);
void __wrap_bft_send_states(struct bft *b, struct effects *out);
void __wrap_bft_send_states(struct bft *b, struct effects *out)
{
	if (bug_planted() == BUG_DROP_LOCK)
		b->locked.round = b->valid.round = 0;
	__real_bft_send_states(b, out);
}

bool __real_bft_is_quorum(const struct bft *b, uint32_t mask);
bool __wrap_bft_is_quorum(const struct bft *b, uint32_t mask);
bool __wrap_bft_is_quorum(const struct bft *b, uint32_t mask)
{
	if (bug_planted() == BUG_COUNT_TWICE)
		mask |= mask << 1;
	return __real_bft_is_quorum(b, mask);
}

size_t __real_engine_quorum(
	const struct engine_member *list, size_t count, size_t max_faulty);
size_t __wrap_engine_quorum(
	const struct engine_member *list, size_t count, size_t max_faulty);
size_t __wrap_engine_quorum(
	const struct engine_member *list, size_t count, size_t max_faulty)
{
	size_t voters = 0;
	for (size_t i = 0; i < count; i++)
		voters += list[i].role == MEMBER_VOTER;
	return bug_planted() == BUG_COUNT_VOTERS
		       ? quorum_of(voters, max_faulty)
		       : __real_engine_quorum(list, count, max_faulty);
}
