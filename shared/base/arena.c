/* base/arena.c -- the arena and its undo journal.
 *
 * The journal is a ring buffer of records, each [old bytes][trailer]. The
 * trailer comes last, so a rollback reads backwards from the head and needs no
 * index. New records simply overwrite the oldest ones: journal_tail moves up,
 * and a mark before the tail can no longer be rolled back.
 */
#include "base/arena.h"

#include <string.h>

#include "base/check.h"

enum {
	ARENA_ALIGN = 64,
	/* A trailer is one number: the position of the old bytes in the arena,
	 * then their count in the lowest SIZE_BITS. Most records save only four
	 * bytes, so a longer trailer would be most of the journal. */
	SIZE_BITS = 24,
};

void arena_init(struct arena *arena, void *memory, size_t size, void *journal,
	size_t journal_size)
{
	CHECK((uintptr_t)memory % sizeof(uint64_t) == 0);
	CHECK(journal_size >= 256 && (journal_size & (journal_size - 1)) == 0);
	CHECK((uint64_t)size >> (64 - SIZE_BITS) == 0);
	*arena = (struct arena){
		.memory = memory,
		.size = size,
		.journal = journal,
		.journal_size = journal_size,
		.touch_max = journal_size / 4,
	};
	if (arena->touch_max >> SIZE_BITS != 0)
		arena->touch_max = (1u << SIZE_BITS) - 1;
}

void *arena_take(struct arena *arena, size_t size)
{
	uintptr_t base = (uintptr_t)arena->memory;
	size_t pad = (0 - (base + arena->used)) % ARENA_ALIGN;

	CHECK(pad <= arena->size - arena->used);
	CHECK(size <= arena->size - arena->used - pad);
	void *taken = arena->memory + arena->used + pad;
	arena->used += pad + size;
	return taken;
}

/* Return where a position lies in the ring. */
static size_t place_of(const struct arena *arena, arena_mark mark)
{
	return (size_t)(mark - arena->journal_origin) &
	       (arena->journal_size - 1);
}

static void ring_write(struct arena *arena, const void *data, size_t size)
{
	size_t at = place_of(arena, arena->journal_head);
	size_t first = arena->journal_size - at;

	if (first > size)
		first = size;
	memcpy(arena->journal + at, data, first);
	memcpy(arena->journal, (const uint8_t *)data + first, size - first);
	arena->journal_head += size;
}

/* Remove the last `size` bytes from the ring and copy them to `data`. */
static void ring_unwrite(struct arena *arena, void *data, size_t size)
{
	arena->journal_head -= size;
	size_t at = place_of(arena, arena->journal_head);
	size_t first = arena->journal_size - at;

	if (first > size)
		first = size;
	memcpy(data, arena->journal + at, first);
	memcpy((uint8_t *)data + first, arena->journal, size - first);
}

/* Write a record that begins near the end of the ring. Calls are rare, so the
 * compiler should keep this code out of arena_touch. */
static __attribute__((noinline)) void write_across_end(
	struct arena *arena, const void *bytes, size_t size, uint64_t trailer)
{
	ring_write(arena, bytes, size);
	ring_write(arena, &trailer, sizeof(trailer));
}

/*~ Every rollback in Perch ends here. Reverting a block, refusing a
 * transaction and answering a query by trying it out all restore the old bytes
 * that arena_touch saved. Code that changes a byte without calling arena_touch
 * first breaks all three. The property tests of each layer compare the result
 * with a full copy to find such code. */
void arena_touch(struct arena *arena, const void *at, size_t size)
{
	/* An address below the arena gives a number that is too large. */
	uint64_t offset = (uintptr_t)at - (uintptr_t)arena->memory;
	uint64_t trailer = offset << SIZE_BITS | size;
	size_t from = place_of(arena, arena->journal_head);
	CHECK(offset <= arena->used && size <= arena->used - offset);
	CHECK(size <= arena->touch_max);
	if (size == 0)
		return;

	if (size + sizeof(trailer) > arena->journal_size - from) {
		write_across_end(arena, at, size, trailer);
	} else {
		uint8_t *to = arena->journal + from;

		/* With a constant size, the compiler needs no call. */
		if (size == sizeof(uint32_t))
			memcpy(to, at, sizeof(uint32_t));
		else
			memcpy(to, at, size);
		memcpy(to + size, &trailer, sizeof(trailer));
		arena->journal_head += size + sizeof(trailer);
	}
	if (arena->journal_head - arena->journal_tail > arena->journal_size)
		arena->journal_tail = arena->journal_head - arena->journal_size;
}

arena_mark arena_now(const struct arena *arena)
{
	return arena->journal_head;
}

bool arena_can_rollback(const struct arena *arena, arena_mark mark)
{
	return mark >= arena->journal_tail && mark <= arena->journal_head;
}

void arena_rollback(struct arena *arena, arena_mark mark)
{
	CHECK(arena_can_rollback(arena, mark));
	while (arena->journal_head > mark) {
		uint64_t left = arena->journal_head - mark, trailer;

		CHECK(left > sizeof(trailer));
		ring_unwrite(arena, &trailer, sizeof(trailer));
		size_t size = trailer & ((1u << SIZE_BITS) - 1);
		CHECK(size <= left - sizeof(trailer));
		ring_unwrite(
			arena, arena->memory + (trailer >> SIZE_BITS), size);
	}
}

void arena_keep(struct arena *arena, arena_mark mark)
{
	CHECK(mark <= arena->journal_head);
	if (mark <= arena->journal_tail)
		return;
	size_t at = place_of(arena, mark);
	size_t size = (size_t)(arena->journal_head - mark);
	arena->journal_tail = mark;
	/* Move at most one byte for each four that were written. */
	if (size > at / 4 || size > arena->journal_size - at)
		return;
	memcpy(arena->journal, arena->journal + at, size);
	arena->journal_origin = mark;
}

/* Exchange `size` bytes at `bytes` with those of the ring at a position. */
static void ring_swap(
	struct arena *arena, arena_mark mark, void *bytes, size_t size)
{
	uint8_t *other = bytes;

	while (size > 0) {
		size_t at = place_of(arena, mark), step = sizeof(uint64_t);
		uint8_t *own = arena->journal + at, old[sizeof(uint64_t)];

		if (size >= step && arena->journal_size - at >= step) {
			memcpy(old, own, step);
			memcpy(own, other, step);
			memcpy(other, old, step);
		} else {
			step = 1;
			old[0] = *own;
			*own = *other;
			*other = old[0];
		}
		mark += step;
		other += step;
		size -= step;
	}
}

/* Each record exchanges its bytes with the arena, so the journal then has the
 * new bytes. It also gets the trailer of the record after it, because the way
 * back must know a record's size before it can find the record's end. */
struct arena_past arena_look_back(struct arena *arena, arena_mark mark)
{
	uint64_t trailer = 0;

	CHECK(arena_can_rollback(arena, mark));
	for (arena_mark at = arena->journal_head; at > mark;) {
		at -= sizeof(trailer);
		ring_swap(arena, at, &trailer, sizeof(trailer));
		size_t size = trailer & ((1u << SIZE_BITS) - 1);
		CHECK(at >= mark + size);
		at -= size;
		ring_swap(arena, at, arena->memory + (trailer >> SIZE_BITS),
			size);
	}
	return (struct arena_past){mark, trailer};
}

void arena_return(struct arena *arena, struct arena_past past)
{
	uint64_t trailer = past.trailer;

	for (arena_mark at = past.mark; at < arena->journal_head;) {
		size_t size = trailer & ((1u << SIZE_BITS) - 1);

		ring_swap(arena, at, arena->memory + (trailer >> SIZE_BITS),
			size);
		ring_swap(arena, at + size, &trailer, sizeof(trailer));
		at += size + sizeof(trailer);
	}
}
