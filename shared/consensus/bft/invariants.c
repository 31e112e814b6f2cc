/* consensus/bft/invariants.c -- invariants of the state between two steps. */
#include "consensus/bft/invariants.h"

#include "consensus/bft/members.h"

static bool log_holds(const struct bft *b)
{
	return entries_are_consistent(&b->entries) &&
	       b->entries.base <= b->final && b->final <= b->entries.tip &&
	       b->saved_task <= b->save_task && b->tip_task <= b->save_task &&
	       b->record_task <= b->save_task;
}

static bool members_hold(const struct bft *b)
{
	return b->member_count <= ENGINE_MEMBERS_MAX &&
	       b->self_at == bft_find(b, &b->self);
}

/* A node is locked on a block that a quorum has prevoted, in a round that it
 * has reached. What is valid is at least as new as the lock. */
static bool locks_hold(const struct bft *b)
{
	return b->locked.round <= b->round && b->valid.round <= b->round &&
	       (b->valid.round == 0 || b->valid.round >= b->locked.round);
}

bool bft_is_consistent(const void *state)
{
	const struct bft *b = state;
	return log_holds(b) && members_hold(b) && locks_hold(b);
}
