/* tests/bench/writer.h -- writes a node's blocks without a running node.
 *
 * The replica of a real node makes the blocks, with the engine `raft` and one
 * voter, so a node finds the files that it would have written itself. But here
 * the disk is not synced after each block. An error ends the program.
 */
#ifndef PERCH_RUN_BENCH_WRITER_H
#define PERCH_RUN_BENCH_WRITER_H

#include "replica/replica.h"
#include "store/block_log.h"
#include "store/snapshot_file.h"

struct writer {
	struct replica *replica;
	struct block_log *log;
	struct tick tick; /* the caller sets the time */
	uint64_t padded;  /* zeros make the blocks up to here LOG_BLOCK_MAX long
			   */
	uint64_t snapshot_height; /* the newest one; 0: none */

	struct replica_effects effects;
	uint64_t written; /* a write that is not reported yet, or 0 */
	/* Saving a vote syncs the disk, so only the last vote is saved. */
	uint8_t vote[LOG_VOTE_MAX];
	size_t vote_size;
	struct disk snapshots;
	struct snapshot_draft draft;
};

/* Create a log in a node's directory. `writer` is zeros; it borrows the genesis
 * and the key. snapshot_every: as in struct replica_limits. */
void writer_open(struct writer *writer, const char *directory,
	const struct genesis *genesis, const struct keypair *self,
	uint64_t snapshot_every);
/* Step the replica, until all its writes and signatures are done. */
void writer_run(struct writer *writer, enum replica_event_type type);
void writer_close(struct writer *writer);

#endif
