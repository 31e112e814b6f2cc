/* contract/state/undo.h -- keeps each block within the undo journal.
 *
 * For shared/contract only. A node saves the old bytes of each change in a
 * journal of fixed size, so that it can revert a block. No block may overflow
 * that journal, and all nodes must stop a block's work at the same point.
 *
 * The bytes that a change really saves differ from node to node, because the
 * shapes of trees, heaps and tables do. So each structure charges its worst
 * case to state->undo, from numbers that are the same on all nodes. That sum
 * decides what a block may still do. The charges are part of the protocol, like
 * the sizes of the structs that they count.
 *
 * A refused operation keeps its charges. It has marked hashes as out of date
 * (mark.h), those marks stay, and the state root saves a hash for each.
 *
 * Each loop that changes reservations has a small bound, or ends at one of the
 * sums below. Only the chains of hash tables have no worst case. They count
 * with several times their mean length, which no client can influence.
 *
 * The charges do not cover the marks that dry runs and reverted blocks have
 * left. The next state root saves 24 bytes for each of them.
 */
#ifndef PERCH_CONTRACT_STATE_UNDO_H
#define PERCH_CONTRACT_STATE_UNDO_H

#include "contract/state/layout.h"

/* Charges in bytes. */
enum {
	UNDO_TRAILER = 8, /* follows each record of the journal */
	UNDO_NUMBER = sizeof(uint32_t) + UNDO_TRAILER,
	UNDO_HASH = MARK_BYTES + UNDO_TRAILER,
	UNDO_TREE_PATH = (TREE_DEPTH_MAX + 1) * UNDO_HASH,
	/* Adding a record to a table, or removing it, without its own bytes. */
	UNDO_TABLE = 192,
	/* The base charge of each operation. An operator's operations change
	 * only small records, and pay UNDO_SMALL_OP. */
	UNDO_SMALL_OP = 2048,
	UNDO_OP = 16384,
};

/* Limits for state->undo, in bytes. The sum begins at 0 twice in each block:
 * for the effects of time at its beginning, and for its transactions. So the
 * effects of time take no room from the transactions. */
enum {
	/* The most that one step charges between two checks of the sum. The
	 * largest steps are hashing a full port again, and changing its pad
	 * groups. */
	UNDO_STEP_MAX = 18 << 20,

	/* At a block's beginning: above this sum, further deadlines wait for
	 * the next block. */
	UNDO_EFFECTS_MAX = 16 << 20,
	/* At a block's beginning: above this sum, waiting lists are served
	 * later. */
	UNDO_BEGIN_MAX = 21 << 20,

	/* Above this sum, further transactions wait for the next block. */
	UNDO_TXS_MAX = 12 << 20,
	/* Above this sum, no further operation begins, except as has_undo_room
	 * in contract.c allows. An operation that is running leaves the work
	 * that can be done later. */
	UNDO_OPS_MAX = 23 << 20,
	/* Above this sum, the running operation stops, and is refused. */
	UNDO_REFUSE_MAX = UNDO_OPS_MAX + UNDO_STEP_MAX,

	/* Room for the replay cache's sweep, and for the last change before
	 * each check, which can exceed that check's limit. */
	UNDO_REST = 2 << 20,
	UNDO_BLOCK_MAX = UNDO_BEGIN_MAX + UNDO_REFUSE_MAX + UNDO_REST,
};

static inline void undo_charge(struct state *state, size_t bytes)
{
	state->undo += bytes;
}

/* True if a change that can be left for later may be made. */
static inline bool undo_has_room(const struct state *state)
{
	return state->undo <= UNDO_OPS_MAX;
}

/* True if the present operation will be refused. A loop whose order differs
 * between nodes may stop early only then. If the operation were granted after a
 * partial loop, each node would have changed other records. */
static inline bool undo_is_exceeded(const struct state *state)
{
	return state->undo > UNDO_REFUSE_MAX;
}

#endif
