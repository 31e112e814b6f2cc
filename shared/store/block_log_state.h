/* store/block_log_state.h -- struct block_log, and functions shared by the
 * log's files. */
#ifndef PERCH_STORE_BLOCK_LOG_STATE_H
#define PERCH_STORE_BLOCK_LOG_STATE_H

#include <pthread.h>

#include "store/block_log.h"
#include "store/segment.h"
#include "store/vote_file.h"

enum { LOG_HINTS = 1024 };

/* Offset of a block that was written or read lately, or follows such a one. */
struct log_hint {
	uint64_t height;
	uint32_t offset;
};

struct block_log {
	struct disk disk;
	struct vote_file vote_file;
	pthread_mutex_t lock;     /* protects `segments` to `hints` */
	struct segment *segments; /* sorted; blocks are appended to the last */
	size_t segment_count, segment_capacity;
	uint64_t base, tip;
	uint64_t removals;          /* how often blocks were removed */
	struct segment_rules rules; /* a copy of those in the vote file */
	uint64_t unverified; /* blocks up to here wait for verification */
	uint64_t damaged;    /* highest block that was found damaged */
	struct log_hint hints[LOG_HINTS]; /* by height % LOG_HINTS */
	/* Only the writing thread uses these members: */
	uint64_t synced;       /* highest durable height, <= tip */
	int file;              /* the open last segment; -1: none */
	uint32_t segment_size; /* size of a new segment, in bytes */
	uint32_t zeroed;       /* last segment: filled with zeros up to here */
	uint8_t link[RECORD_LINK]; /* start of the last record's checksum */
	uint8_t buffer[RECORD_SPAN_MAX];
};

/* The parameter is const, so that functions that only read can take the lock.
 * The log itself is never a const object. */
void block_log_lock(const struct block_log *log);
void block_log_unlock(const struct block_log *log);

/* Add a segment to the list. Call this under the lock, or before another thread
 * uses the log. */
void block_log_add_segment(
	struct block_log *log, const struct segment *segment);

/* Return the index of the segment with this height, which is in (base, tip].
 * Call this under the lock. */
size_t block_log_find_segment(const struct block_log *log, uint64_t height);

/* Return the rules of the log's vote file. */
struct segment_rules block_log_rules(const struct block_log *log);

/* Remove all blocks outside (base, height]. The vote file (vote_file.h) is
 * saved first, so that blocks left by a crash are recognised as old. */
void block_log_cut(struct block_log *log, uint64_t base, uint64_t height);

/* Remove segment files, and sync the directory. */
void block_log_remove_segments(
	struct block_log *log, struct segment *segments, size_t count);

void block_log_free(struct block_log *log);

#endif
