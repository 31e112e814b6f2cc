/* contract/state/undo.h -- keeps each block within the undo journal.
 *
 * For shared/contract only. The bytes that a change saves differ from node to
 * node, because the shapes of trees, heaps and tables do. So each structure
 * charges its worst case, from numbers that are the same on all nodes, and the
 * sum decides what a block may still do. Refused operations keep their charges:
 * their marks stay, and the state root saves a hash for each. The charges are
 * part of the protocol, like the sizes of the structs that they count.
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
	UNDO_TRAILER = 8, /* each record of the journal has one */
	UNDO_NUMBER = sizeof(uint32_t) + UNDO_TRAILER,
	UNDO_HASH = MARK_BYTES + UNDO_TRAILER,
	UNDO_TREE_PATH = (TREE_DEPTH_MAX + 1) * UNDO_HASH,
	/* Adding a record to a table, or removing it, without its own bytes. */
	UNDO_TABLE = 192,
	/* An operation's own records. An operator changes only small ones. */
	UNDO_SMALL_OP = 2048,
	UNDO_OP = 16384,
};

/* Sums in bytes. A block's beginning and its transactions each count from 0. */
enum {
	/* The most that one step charges between two checks. The largest hash
	 * a full port again, or give it other pad groups. */
	UNDO_STEP_MAX = 18 << 20,

	UNDO_EFFECTS_MAX = 16 << 20, /* further effects of time wait */
	UNDO_BEGIN_MAX = 21 << 20,   /* waiting lists are served later */

	UNDO_TXS_MAX = 12 << 20, /* further transactions wait */
	/* No further operation begins, and what can be done later is left. */
	UNDO_OPS_MAX = 23 << 20,
	/* The operation stops, and is refused. */
	UNDO_REFUSE_MAX = UNDO_OPS_MAX + UNDO_STEP_MAX,

	/* The replay cache's sweep, and the last change before each check. */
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
 * between nodes can stop only then. */
static inline bool undo_is_exceeded(const struct state *state)
{
	return state->undo > UNDO_REFUSE_MAX;
}

#endif
