/* base/arena.h -- one piece of the caller's memory with an undo journal.
 *
 * The whole state of a ledger lies in one arena. Before a byte of it changes,
 * arena_touch saves the old bytes in the journal; arena_rollback restores them
 * in reverse order. This serves three needs: a transaction whose third
 * operation is refused changes nothing, a block can be reverted, and a query
 * can be answered by trying it out ("simulate").
 */
#ifndef PERCH_BASE_ARENA_H
#define PERCH_BASE_ARENA_H

#include <stdint.h>

#include "base/err.h"
#include "base/view.h"

/* A position in the journal. Marks only grow while nothing is rolled back. */
typedef uint64_t arena_mark;

struct arena {
	uint8_t *memory; /* zeroed by the caller (calloc or mmap) */
	size_t size;
	size_t used;
	uint8_t *journal;        /* a ring buffer */
	size_t journal_size;     /* a power of two */
	size_t touch_max;        /* bytes that one record can save */
	uint64_t journal_head;   /* next byte to write */
	uint64_t journal_tail;   /* oldest byte that can still be rolled back */
	uint64_t journal_origin; /* a position that lies at journal[0] */
};

/* Initialise an arena in zeroed memory, which it uses for its whole life.
 * journal_size: a power of two, at least 256. */
void arena_init(struct arena *arena, void *memory, size_t size, void *journal,
	size_t journal_size);

/* Return zeroed bytes, aligned to 64, that are never freed. CHECKs that they
 * fit: all sizes follow from limits that are declared at the start. */
void *arena_take(struct arena *arena, size_t size);

/* Save the bytes [at, at + size) of the arena before they change; size is at
 * most journal_size / 4, and below 16 MiB. A full journal drops its oldest
 * records, so ask arena_can_rollback whether a mark can still be reached. */
void arena_touch(struct arena *arena, const void *at, size_t size);

arena_mark arena_now(const struct arena *arena);
bool arena_can_rollback(const struct arena *arena, arena_mark mark);
/* Undo all changes since `mark`. CHECKs that the journal still has them all. */
void arena_rollback(struct arena *arena, arena_mark mark);
/* Keep the changes before `mark` for good. Later marks stay valid. The journal
 * then goes back to its first bytes, so the system backs only about five times
 * as much of it with memory as can be rolled back. */
void arena_keep(struct arena *arena, arena_mark mark);

/* Show the arena as it was at `mark`, like arena_rollback, but only to read it.
 * arena_return brings all changes back. Call nothing else in between. */
struct arena_past {
	arena_mark mark;
	uint64_t trailer;
};
struct arena_past arena_look_back(struct arena *arena, arena_mark mark);
void arena_return(struct arena *arena, struct arena_past past);

#endif
