/* node/io/indexer.h -- a worker thread that writes the index.
 *
 * The index is a database to find transactions and blocks. It may be up to a
 * second behind the log, because it can be rebuilt from the log. So the I/O
 * loop commits it once a second (io_index). Urgent jobs are committed at once.
 */
#ifndef PERCH_NODE_IO_INDEXER_H
#define PERCH_NODE_IO_INDEXER_H

#include "ledger/block.h"
#include "service/worker.h"
#include "store/index.h"

/* A record to write, with its content in `bytes`. INDEX_BLOCK: a final block,
 * whose transactions are indexed, too. INDEX_PEER without bytes: remove the
 * peer. INDEX_COMMIT, without bytes: commit the index now. INDEX_SKIP: the
 * header of a fetched snapshot's block. INDEX_FEED: a struct feed_batch. */
struct index_job {
	struct index_job *next; /* next job in the sender's list */
	enum index_kind command;
	uint64_t height;
	uint64_t token;   /* INDEX_RECEIVED: the request's token */
	struct hash hash; /* INDEX_BLOCK: the block's hash */
	struct key key;   /* INDEX_PEER, INDEX_EVIDENCE: node's key */
	size_t size;
	uint8_t bytes[];
};

struct feed_batch {
	struct index_feeds extent; /* of the stored feeds, with this batch */
	size_t count;
	struct index_feed_entry entries[];
};

struct indexer {
	struct index *index;
	struct block_log *log;
	uint64_t deleted; /* the log has deleted the blocks up to here */
	uint64_t skipped; /* the blocks up to here are not indexed */
	struct index_extent extent; /* `height`: of the last block written */
};

/* Write everything to disk. */
void indexer_commit(struct indexer *indexer);
void indexer_start(
	struct worker **out, struct bus *bus, struct indexer *indexer);
/* Return a new job with a copy of bytes and all other members zero. free() it
 * when the worker has returned it. */
struct index_job *index_job_new(
	enum index_kind command, uint64_t height, struct view bytes);
/* True if this job must be durable before it is returned. */
bool index_job_is_urgent(const struct index_job *job);

#endif
