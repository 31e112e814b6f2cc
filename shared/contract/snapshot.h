/* contract/snapshot.h -- writes a state as bytes while it goes on changing, and
 * loads these bytes.
 *
 * A large state takes seconds to write, and no block may wait that long. So a
 * writer works in steps between blocks, and copies on write: if a block changes
 * a record that is not saved yet, its old version is saved first. The result is
 * the state as it was at snapshot_begin.
 *
 * The order of the records depends on these blocks. So two snapshots of one
 * state can differ in their bytes; their state root is the same.
 * schemas/snapshot.cddl has the format.
 */
#ifndef PERCH_CONTRACT_SNAPSHOT_H
#define PERCH_CONTRACT_SNAPSHOT_H

#include "contract/state.h"

enum {
	SNAPSHOT_FORMAT = 15,
	SNAPSHOT_ITEM_BYTES_MAX = 96 << 10,
};

/* ---- writing ---- */

struct snapshot_writer; /* opaque */

enum snapshot_status {
	SNAPSHOT_IDLE,
	SNAPSHOT_WRITING,
	SNAPSHOT_COMPLETE, /* snapshot_take returns the last bytes */
	/* Its block was reverted, another state was loaded, or too many bytes
	 * waited for snapshot_take. Discard the bytes that were taken. */
	SNAPSHOT_FAILED,
};

/* Return how many zeroed bytes a writer needs. It touches few of them. */
size_t snapshot_writer_bytes(const struct state_limits *limits);
/* Create the one writer of a state. While it writes, only chain.h may change
 * the state for good; a dry run must be rolled back before the next call. */
struct snapshot_writer *snapshot_writer_init(void *memory, struct state *state);

/* Begin a snapshot of the state after its last block. This drops an earlier
 * one. */
void snapshot_begin(struct snapshot_writer *writer);
/* Write about `bytes` more, in a time that is in proportion to that. */
void snapshot_step(struct snapshot_writer *writer, size_t bytes);
/* Return the bytes that steps and blocks have written since the last call. They
 * are valid until the next step or block. */
struct view snapshot_take(struct snapshot_writer *writer);
enum snapshot_status snapshot_status(const struct snapshot_writer *writer);
/* Stop, and become SNAPSHOT_IDLE. */
void snapshot_abandon(struct snapshot_writer *writer);

/* For chain.c: a block, whose changes begin at this mark, was executed; blocks
 * were reverted. */
void snapshot_after_block(struct state *state, arena_mark before);
void snapshot_after_revert(struct state *state);

/* ---- loading ---- */

enum { SNAPSHOT_READ_MIN = 128 << 10 };

struct snapshot_loader {
	uint64_t offset; /* position of the bytes that the next step needs */

	struct state *state;
	const struct genesis *genesis;
	uint64_t size;
	struct hash root;
	bool has_network; /* all ports and parties are there, and the nodes */
};

/* Empty the state, to replace it by a snapshot of `size` bytes that must have
 * this state root. The state is unusable until a step ends the loading. */
void snapshot_load_begin(struct snapshot_loader *loader, struct state *state,
	const struct genesis *genesis, uint64_t size, const struct hash *root);
/* Load some of `bytes`, which begin at loader->offset. They are at least
 * SNAPSHOT_READ_MIN, or all that is left (CHECK). When none is left, further
 * steps hash the reservations. ERR_BUSY: another step is needed. Other results
 * are as of state_load.
 */
MUST_CHECK enum err snapshot_load_step(
	struct snapshot_loader *loader, struct view bytes);

#endif
