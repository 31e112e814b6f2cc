/* node/io/indexer.c -- write jobs to the index, and commit it. */
#include "indexer.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "gen/ledger.h"
#include "store/block_log.h"

/* Limits of one INDEX_OLD, for which urgent jobs have to wait. */
enum { OLD_BLOCKS_MAX = 128, OLD_TXS_MAX = 1024 };

struct index_job *index_job_new(
	enum index_kind command, uint64_t height, struct view bytes)
{
	struct index_job *job = malloc(sizeof(*job) + bytes.size);
	CHECK(job != NULL);
	memset(job, 0, sizeof(*job));
	job->command = command;
	job->height = height;
	job->size = bytes.size;
	if (bytes.size > 0)
		memcpy(job->bytes, bytes.data, bytes.size);
	return job;
}

/* Move the end of the index's extent to the block with this header. If the
 * index lacks blocks below the height `first`, the extent begins there. `first`
 * is the height of this block or, after a snapshot, of the next one. */
static void extend(struct indexer *indexer, struct view header_bytes,
	uint64_t height, uint64_t first)
{
	struct index_extent *extent = &indexer->extent;
	struct header header;
	enum err err = header_decode(&header, header_bytes);
	CHECK(err == ERR_OK); /* decoded before */
	if (extent->height + 1 < first) {
		extent->since = first > height ? header.time : header.time - 1;
		indexer->skipped = first - 1;
	}
	extent->height = height;
	extent->until = header.time;
}

/* Remove the blocks that the log has deleted. The extent then begins with the
 * first block that is left. */
static void forget(struct indexer *indexer)
{
	struct index_extent *extent = &indexer->extent;
	uint64_t base = block_log_base(indexer->log);
	uint8_t bytes[BLOCK_BYTES_MAX];
	struct block block;
	struct header header;
	size_t size;

	if (base == indexer->deleted ||
		block_log_read(indexer->log, base + 1, bytes, &size) !=
			ERR_OK ||
		block_decode(&block, view_of(bytes, size)) != ERR_OK ||
		header_decode(&header, block.header) != ERR_OK)
		return;

	if (indexer->skipped < base)
		indexer->skipped = base;
	if (base > 0 && extent->since < header.time - 1)
		extent->since = header.time - 1;
	indexer->deleted = base;
	index_forget(indexer->index, base);
}

static void put_block(struct indexer *indexer, const struct index_job *job)
{
	struct block block;

	if (job->height <= indexer->extent.height)
		return;

	enum err err = block_decode(&block, view_of(job->bytes, job->size));
	CHECK(err == ERR_OK); /* an executed block decodes */
	for (size_t i = 0; i < block.txs_count; i++) {
		struct hash tx = receipt_read_tx(block.receipts[i]);
		struct key wallet;
		struct id id;

		tx_read_id(&wallet, &id, block.txs[i]);
		index_put_tx(indexer->index, &wallet, &id, &tx, job->height,
			(uint16_t)i);
		index_remove_received(indexer->index, &wallet, &id);
	}

	index_put_block(indexer->index, &job->hash, job->height);
	extend(indexer, block.header, job->height, job->height);
	forget(indexer);
}

/* An id can be used again after its transaction has expired. The index keeps
 * the later transaction. */
static void put_old_txs(
	struct index *index, const struct block *block, uint64_t height)
{
	for (size_t i = 0; i < block->txs_count; i++) {
		struct hash tx;
		struct key wallet;
		struct id id;
		uint64_t found;
		uint16_t place;

		tx_read_id(&wallet, &id, block->txs[i]);
		if (index_find_tx(index, &wallet, &id, &tx, &found, &place) &&
			found >= height)
			continue;
		tx = receipt_read_tx(block->receipts[i]);
		index_put_tx(index, &wallet, &id, &tx, height, (uint16_t)i);
	}
}

static bool read_old(struct indexer *indexer, uint64_t height,
	uint8_t bytes[BLOCK_BYTES_MAX], struct block *out)
{
	size_t size;

	return block_log_read(indexer->log, height, bytes, &size) == ERR_OK &&
	       block_decode(out, view_of(bytes, size)) == ERR_OK;
}

/* Index the newest of the skipped blocks, and let the extent begin with them.
 */
static void put_old_blocks(struct indexer *indexer)
{
	uint8_t bytes[BLOCK_BYTES_MAX];
	struct block block;
	struct header header;

	forget(indexer);
	indexer_commit(indexer); /* put_old_txs finds only committed records */

	uint64_t last = indexer->skipped, base = last, since = 0;
	for (size_t txs = 0; txs < OLD_TXS_MAX && last - base < OLD_BLOCKS_MAX;
		txs += block.txs_count) {
		if (!read_old(indexer, base, bytes, &block) ||
			header_decode(&header, block.header) != ERR_OK)
			break;
		since = --base == 0 ? 1 : header.time - 1;
	}

	for (uint64_t height = base + 1; height <= last; height++) {
		if (!read_old(indexer, height, bytes, &block))
			return;
		struct hash hash = hash_bytes(block.header);
		put_old_txs(indexer->index, &block, height);
		index_put_block(indexer->index, &hash, height);
	}
	indexer->skipped = base;
	if (base < last)
		indexer->extent.since = since;
}

static void put_received(struct indexer *indexer, const struct index_job *job)
{
	struct view tx = view_of(job->bytes, job->size);
	struct key wallet;
	struct id id;
	tx_read_id(&wallet, &id, tx);
	index_put_received(indexer->index, &wallet, &id, tx);
}

static void put_feeds(struct indexer *indexer, struct index_job *job)
{
	struct feed_batch *batch = (void *)job->bytes;

	static_assert(offsetof(struct index_job, bytes) %
			      alignof(struct feed_batch) ==
		      0);
	index_put_feeds(
		indexer->index, batch->extent, batch->entries, batch->count);
}

bool index_job_is_urgent(const struct index_job *job)
{
	return job->command != INDEX_BLOCK && job->command != INDEX_PEER &&
	       job->command != INDEX_CERTIFICATE;
}

static void put(struct indexer *indexer, struct index_job *job)
{
	struct view bytes = view_of(job->bytes, job->size);
	switch (job->command) {
	case INDEX_BLOCK:
		put_block(indexer, job);
		return;
	case INDEX_SKIP:
		if (job->height > indexer->extent.height)
			extend(indexer, bytes, job->height, job->height + 1);
		return;
	case INDEX_OLD:
		put_old_blocks(indexer);
		return;
	case INDEX_FEED:
		put_feeds(indexer, job);
		return;
	case INDEX_RECEIVED:
		put_received(indexer, job);
		return;
	case INDEX_PEER:
		if (bytes.size == 0)
			index_remove_peer(indexer->index, &job->key);
		else
			index_put_peer(indexer->index, &job->key, bytes);
		return;
	case INDEX_SIGNED:
	case INDEX_JUSTIFIED:
	case INDEX_CERTIFICATE:
	case INDEX_CHANGE:
		index_put_proof(
			indexer->index, job->command, job->height, bytes);
		return;
	case INDEX_EVIDENCE:
		index_put_evidence(
			indexer->index, job->height, &job->key, bytes);
		return;
	case INDEX_COMMIT: /* nothing to write */
	case INDEX_META:   /* no job writes it */
		return;
	}
}

static void run(void *context, void *const *jobs, size_t count)
{
	struct indexer *indexer = context;
	bool urgent = false;
	for (size_t i = 0; i < count; i++) {
		put(indexer, jobs[i]);
		urgent = urgent || index_job_is_urgent(jobs[i]);
	}
	if (urgent)
		indexer_commit(indexer);
}

void indexer_commit(struct indexer *indexer)
{
	index_put_extent(indexer->index, &indexer->extent);
	index_put_skipped(indexer->index, indexer->skipped);
	index_commit(indexer->index, indexer->extent.height);
}

void indexer_start(
	struct worker **out, struct bus *bus, struct indexer *indexer)
{
	worker_start(out, bus, run, indexer);
}
