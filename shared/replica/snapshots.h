/* replica/snapshots.h -- when a snapshot is due, and writing it in slices.
 *
 * A snapshot begins when its block is executed. Later blocks go on meanwhile
 * (contract/snapshot.h). The caller gets its bytes as they are written, and is
 * told to keep them once all are there and the block is final.
 */
#ifndef PERCH_REPLICA_SNAPSHOTS_H
#define PERCH_REPLICA_SNAPSHOTS_H

#include "contract/snapshot.h"
#include "replica/replica.h"

/* A block without its body. `ref` borrows from `bytes`. */
struct kept_header {
	struct block_ref ref;
	uint8_t bytes[BLOCK_HEADER_BYTES_MAX];
};

struct snapshots {
	struct snapshot_writer *writer; /* NULL: this replica takes none */
	/* The snapshot that is being written, or waits for its block to be
	 * final. By then the block may have left the cache. */
	bool is_open;
	bool begins_epoch; /* the next engine's log begins after its block */
	struct kept_header block;
	uint64_t size; /* bytes of the snapshot that the caller has got */

	/* Bytes of all executed blocks since the start: now, at the last
	 * snapshot's block, and when the next snapshot is due. */
	uint64_t log_bytes, begun_at, due_at;
};

void kept_header_set(struct kept_header *kept, const struct block_ref *block,
	const struct hash *network);

/* Count the block on the tip, and begin a snapshot if one is due there. */
void snapshots_after_block(
	struct replica *replica, const struct block_ref *block);
/* The blocks above `height` were reverted. They had `bytes` in all. */
void snapshots_after_revert(
	struct replica *replica, uint64_t height, uint64_t bytes);
/* A snapshot of `size` bytes is about to replace the state. */
void snapshots_before_load(struct replica *replica, uint64_t size);
/* Handle a REPLICA_EVENT_SNAPSHOT. */
void snapshots_write(struct replica *replica, bool gives_up);
/* List what this step has written. No block may follow in this step. */
void snapshots_report(struct replica *replica, struct replica_effects *out);

#endif
