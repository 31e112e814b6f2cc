/* consensus/entries.c -- the newest blocks in a ring, and the first
 * height of each term in a table.
 */
#include "consensus/entries.h"

#include <string.h>

#include "base/check.h"
#include "consensus/effect.h"

void entries_init(struct entries *entries, uint64_t height,
	const struct hash *hash, uint64_t term)
{
	entries->base = height;
	entries->tip = height;
	entries->ring_first = height + 1;
	entries->has_base_term = true;
	entries->base_term = term;
	entries->base_hash = *hash;
	entries->tip_term = term;
	entries->run_count = 0;
}

static void add_run(struct entries *entries, uint64_t first, uint64_t term)
{
	if (entries->run_count == ENTRIES_RUNS_MAX) {
		memmove(entries->runs, entries->runs + 1,
			sizeof(entries->runs) - sizeof(entries->runs[0]));
		entries->run_count--;
	}
	entries->runs[entries->run_count++] =
		(struct term_run){.first = first, .term = term};
}

void entries_append(struct entries *entries, const struct hash *hash,
	uint64_t term, size_t size)
{
	CHECK(term >= entries->tip_term && term > 0);
	uint64_t height = ++entries->tip;
	struct log_entry *entry = &entries->ring[height % ENTRIES_RING_MAX];
	entry->hash = *hash;
	entry->term = term;
	entry->size = (uint32_t)size;
	if (height - entries->ring_first >= ENTRIES_RING_MAX)
		entries->ring_first = height - ENTRIES_RING_MAX + 1;
	if (entries->run_count == 0 || term > entries->tip_term)
		add_run(entries, height, term);
	entries->tip_term = term;
}

void entries_renew_tip(struct entries *entries, uint64_t term)
{
	uint64_t tip = entries->tip;
	CHECK(term > entries->tip_term);
	entries->tip_term = term;
	if (tip == entries->base) {
		entries->has_base_term = true;
		entries->base_term = term;
		return;
	}
	entries->ring[tip % ENTRIES_RING_MAX].term = term;
	if (entries->run_count > 0 &&
		entries->runs[entries->run_count - 1].first == tip)
		entries->run_count--;
	add_run(entries, tip, term);
}

void entries_truncate(struct entries *entries, uint64_t height)
{
	uint64_t term;
	bool has_term = entries_term(entries, height, &term);
	CHECK(has_term && height < entries->tip);
	while (entries->run_count > 0 &&
		entries->runs[entries->run_count - 1].first > height)
		entries->run_count--;
	entries->tip = height;
	entries->tip_term = term;
	if (entries->ring_first > height + 1)
		entries->ring_first = height + 1;
}

void entries_compact(struct entries *entries, uint64_t height)
{
	CHECK(height >= entries->base && height <= entries->tip);

	uint64_t term = 0;
	struct hash hash = {{0}};
	bool has_term = entries_term(entries, height, &term);
	(void)entries_hash(entries, height, &hash);

	uint32_t drop = 0;
	while (drop + 1 < entries->run_count &&
		entries->runs[drop + 1].first <= height + 1)
		drop++;
	memmove(entries->runs, entries->runs + drop,
		(entries->run_count - drop) * sizeof(entries->runs[0]));
	entries->run_count -= drop;

	if (height == entries->tip)
		entries->run_count = 0;
	if (entries->ring_first <= height)
		entries->ring_first = height + 1;

	entries->base = height;
	entries->has_base_term = has_term;
	entries->base_term = term;
	entries->base_hash = hash;
}

/* Return the run of blocks with equal terms that contains this height, or NULL
 * if it is no longer stored. */
static const struct term_run *find_run(
	const struct entries *entries, uint64_t height)
{
	uint32_t low = 0, high = entries->run_count;
	while (low < high) {
		uint32_t middle = (low + high) / 2;
		if (entries->runs[middle].first <= height)
			low = middle + 1;
		else
			high = middle;
	}
	return low > 0 ? &entries->runs[low - 1] : NULL;
}

bool entries_term(
	const struct entries *entries, uint64_t height, uint64_t *term)
{
	if (height < entries->base || height > entries->tip)
		return false;

	if (height == entries->tip) {
		*term = entries->tip_term;
		return true;
	}
	if (height == entries->base) {
		*term = entries->base_term;
		return entries->has_base_term;
	}
	if (height >= entries->ring_first) {
		*term = entries->ring[height % ENTRIES_RING_MAX].term;
		return true;
	}

	const struct term_run *run = find_run(entries, height);
	if (run == NULL)
		return false;
	*term = run->term;
	return true;
}

bool entries_hash(
	const struct entries *entries, uint64_t height, struct hash *hash)
{
	if (height == entries->base) {
		*hash = entries->base_hash;
		return !hash_is_zero(hash);
	}
	if (height < entries->ring_first || height > entries->tip)
		return false;
	*hash = entries->ring[height % ENTRIES_RING_MAX].hash;
	return true;
}

bool entries_size(
	const struct entries *entries, uint64_t height, uint32_t *size)
{
	if (height < entries->ring_first || height > entries->tip)
		return false;
	*size = entries->ring[height % ENTRIES_RING_MAX].size;
	return true;
}

bool entries_back_off(const struct entries *entries, uint64_t height,
	uint64_t term, uint64_t *out)
{
	uint64_t at = height < entries->tip ? height : entries->tip;
	for (;;) {
		uint64_t found;
		if (!entries_term(entries, at, &found))
			return false;
		if (found <= term || at == entries->base) {
			*out = at;
			return true;
		}

		/* Skip a whole term in each step (RAFT §5.3). */
		const struct term_run *run = find_run(entries, at);
		if (run == NULL)
			return false;
		at = run->first > entries->base ? run->first - 1
						: entries->base;
	}
}

bool entries_are_consistent(const struct entries *entries)
{
	bool holds =
		entries->base <= entries->tip &&
		entries->ring_first > entries->base &&
		entries->ring_first <= entries->tip + 1 &&
		entries->tip - entries->ring_first + 1 <= ENTRIES_RING_MAX &&
		entries->run_count <= ENTRIES_RUNS_MAX;

	for (uint32_t i = 1; i < entries->run_count; i++) {
		const struct term_run *run = &entries->runs[i];
		holds = holds && run[-1].first < run->first &&
			run[-1].term < run->term && run->first <= entries->tip;
	}

	if (entries->run_count > 0)
		holds = holds && entries->runs[entries->run_count - 1].term ==
					 entries->tip_term;
	return holds;
}

uint32_t entries_batch(
	const struct entries *entries, uint64_t from, uint64_t last)
{
	uint32_t count = 0;
	size_t bytes = 0;
	while (count < ENGINE_ATTACH_MAX && from + count <= last) {
		uint32_t size;
		if (!entries_size(entries, from + count, &size))
			return 1;
		if (count > 0 && bytes + size > ENGINE_ATTACH_BYTES_MAX)
			break;
		bytes += size;
		count++;
	}
	return count;
}
