/* node/io/feeds.c -- see feeds.h. */
#include "feeds.h"

#include "io_state.h"

#include <stdlib.h>

#include "base/check.h"
#include "service/log.h"

enum { BATCH_ENTRIES = FEED_ENTRIES_MAX / 8, GAP_BLOCKS_MAX = 16384 };

/* ---- storing ---- */

static void log_loss(struct index_feeds lost, const char *cause)
{
	if (lost.first < lost.next)
		log_warn("store",
			"the feeds of blocks %llu to %llu are discarded, "
			"because %s. Clients that resume in that range must "
			"read all blocks",
			(unsigned long long)lost.first,
			(unsigned long long)lost.next - 1, cause);
}

void io_feeds_start(struct io *io, uint64_t final)
{
	struct index_feeds *stored = &io->stored_feeds;

	/* The index may belong to another log. Its records then stay outside
	 * the extent. */
	*stored = index_feeds(io->index);
	if (stored->next > final + 1)
		stored->first = stored->next;

	io->feeds.next = 0; /* an earlier attempt to start may have set it */
	feed_index_start(&io->feeds, replica_final(io->replica) + 1);
	if (stored->first < stored->next)
		feed_index_start(&io->feeds, stored->next);
}

void io_feeds_confirm(struct io *io)
{
	if (index_feeds(io->index).first == io->stored_feeds.first)
		return;
	log_loss(index_feeds(io->index),
		"the index refers to blocks that are not in the log");
	index_put_feeds(io->index, io->stored_feeds, NULL, 0);
	indexer_commit(&io->indexer);
}

void io_feeds_store(struct io *io)
{
	const struct feed_index *ring = &io->feeds;
	struct index_feeds *stored = &io->stored_feeds;
	uint64_t from = stored->next > ring->first ? stored->next : ring->first;

	if (stored->next >= ring->next)
		return;
	if (from > ring->next)
		from = ring->next;

	/* The entries of these blocks are lost, so each of them may concern
	 * everybody. */
	size_t gap = from - stored->next;
	if (gap > GAP_BLOCKS_MAX)
		log_loss(*stored, "too many later blocks have no feed");
	if (gap > GAP_BLOCKS_MAX || stored->first == stored->next) {
		stored->first = from;
		gap = 0;
	}
	stored->next = ring->next;

	uint64_t first = feed_index_seek(ring, from);
	size_t count = feed_index_seek(ring, ring->next) - first;
	size_t size = sizeof(struct feed_batch) +
		      (count + gap) * sizeof(struct index_feed_entry);
	struct feed_batch *batch = calloc(1, size);

	CHECK(batch != NULL);
	batch->extent = *stored;
	batch->count = count + gap;
	for (size_t i = 0; i < count; i++) {
		size_t at = (first + i) % FEED_ENTRIES_MAX;

		batch->entries[i].height = ring->heights[at];
		batch->entries[i].subject = ring->subjects[at];
	}
	for (size_t i = 0; i < gap; i++) {
		batch->entries[count + i].height = from - gap + i;
		batch->entries[count + i].subject = FEED_EVERYBODY;
	}
	io_index(io, index_job_new(INDEX_FEED, 0, view_of(batch, size)));
	free(batch);
}

void io_feeds_finalise(struct io *io, uint64_t height)
{
	struct feed_index *ring = &io->feeds;

	feed_index_finalise(ring, height);
	if (io->stored_feeds.next < ring->first ||
		feed_index_seek(ring, ring->next) >=
			feed_index_seek(ring, io->stored_feeds.next) +
				BATCH_ENTRIES)
		io_feeds_store(io);
}

/* ---- searching ---- */

uint64_t io_feed_first(struct io *io)
{
	struct index_feeds stored = index_feeds(io->index);
	uint64_t first = io_first_height(io);

	if (first < stored.first)
		first = stored.first;
	return stored.next >= io->feeds.first && first < io->feeds.first
		       ? first
		       : io->feeds.first;
}

uint64_t io_feed_find(struct io *io, uint32_t subject, uint64_t from)
{
	const struct feed_index *ring = &io->feeds;

	if (from < ring->first) {
		uint64_t own = index_find_feed(io->index, subject, from);
		uint64_t all = index_find_feed(io->index, FEED_EVERYBODY, from);

		if (own < ring->first || all < ring->first)
			return own < all ? own : all;
		from = ring->first;
	}
	return feed_index_find(ring, subject, from);
}
