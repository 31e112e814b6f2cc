/* node/io/snapshots.h -- stores a node's snapshots, and reads them for others.
 *
 * A node keeps the newest two, and the one at which its engine's log begins:
 * the engine offers that one to members that are far behind. It also keeps a
 * few older ones, for clients that resume at an earlier height.
 */
#ifndef PERCH_NODE_IO_SNAPSHOTS_H
#define PERCH_NODE_IO_SNAPSHOTS_H

#include "gen/request.h"
#include "snapshot_worker.h"

struct io;

/* The bytes of one draft on their way to the worker. */
struct draft_feed {
	uint64_t serial; /* number of drafts so far */
	uint64_t height, size;
	bool has_failed;
	struct snapshot_job *filling; /* NULL, or a job that is not full yet */
};

/* A member is fetching the state that the engine offers, and then needs the
 * blocks after it. */
struct snapshot_hold {
	uint64_t height;
	time_ms since, until;
};

struct io_snapshots {
	struct worker *thread; /* NULL: not open */
	struct snapshot_worker worker;
	struct draft_feed feeds[SOURCES];
	size_t backlog;       /* bytes that the worker has not returned */
	uint64_t newest_size; /* bytes of the newest snapshot */
	time_ms slice_at;     /* no slice is written before this time */
	struct snapshot_hold hold;
	bool verifies;       /* a SNAPSHOT_JOB_VERIFY is pending */
	bool may_have_older; /* snapshots that only clients need */
};

/* Open the directory, and start the worker. Errors: see directory_lock. */
MUST_CHECK enum err io_snapshots_open(struct io *io, char why[200]);
void io_snapshots_close(struct io *io);

/* Append bytes to a draft. Offset 0 begins a new one. */
void io_snapshots_write(struct io *io, enum snapshot_source source,
	uint64_t height, uint64_t offset, struct view bytes);
/* Pass on another job for that draft: KEEP or TRY with its block, or PUBLISH or
 * DROP with NULL. */
void io_snapshots_command(struct io *io, enum snapshot_source source,
	enum snapshot_command command, const struct block_ref *block);
/* True if the disk keeps up, so that more bytes may be written or fetched. */
bool io_snapshots_have_room(const struct io *io);
/* Return the next finished job that is no WRITE, or NULL. The caller frees it.
 * A failure of the disk is logged, and sets the feed's has_failed. */
struct snapshot_job *io_snapshots_take(struct io *io);
/* Before the start, when all jobs are writes: wait until there is room. */
void io_snapshots_wait(struct io *io);
/* Delete the snapshots that nobody needs. The newest, the one `before`, and the
 * offered one always stay. No other one below `oldest` stays. */
void io_snapshots_prune(struct io *io, uint64_t before, uint64_t oldest);

/* Open the snapshot of a query, and read the chunk that it asks for. `out`
 * borrows from `file`, which is closed again, and from `room`. `client` is the
 * key of the sender. ERR_NOT_FOUND, ERR_DAMAGED, ERR_IO. */
MUST_CHECK enum err io_snapshots_read(struct io *io, struct state_chunk *out,
	struct snapshot_file *file, uint8_t room[SNAPSHOT_PIECE],
	const struct state_query *query, const struct key *client);
/* True if a member needs the offered snapshot and the blocks after it. */
bool io_snapshots_are_held(const struct io *io, time_ms now);

#endif
