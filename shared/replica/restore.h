/* replica/restore.h -- replaying a node's disk, before REPLICA_EVENT_START.
 *
 * The caller reads and changes the disk, and the replica decides. Each call
 * returns a verdict, which says what the caller does next:
 *
 *	verdict = replica_restore_snapshot(replica, newest);
 *	while (verdict.action == RESTORE_LOAD)
 *		verdict = replica_restore_state(replica, newest, bytes);
 *	while (verdict.action == RESTORE_READ)
 *		verdict = replica_restore_block(replica, err, block, NULL);
 *
 * All blocks after the snapshot are executed again. Damaged data is removed if
 * the rest still shows how far this node has acknowledged blocks. The peers
 * then send the removed blocks again.
 *
 * A snapshot can become due among these blocks. So send a
 * REPLICA_EVENT_SNAPSHOT after each block, and dispatch its effects.
 */
#ifndef PERCH_REPLICA_RESTORE_H
#define PERCH_REPLICA_RESTORE_H

#include "replica/replica.h"

enum restore_action {
	/* Read the snapshot from replica_load_offset on, for
	 * replica_restore_state. If that fails, begin again with a new replica
	 * and an older snapshot. */
	RESTORE_LOAD,
	/* Read the log's block at `height`, for replica_restore_block. */
	RESTORE_READ,
	/* The disk is restored. Record this node as its owner, and send
	 * REPLICA_EVENT_START. But if replica_is_rolled_back, the log lacks the
	 * end of an earlier engine. */
	RESTORE_DONE,

	/* ---- change the log, and begin again with a new replica ---- */

	/* The log is of another branch than the snapshot. Remove all blocks: it
	 * continues after `height`. */
	RESTORE_RESET,
	/* No snapshot has the state before the log's first block. Remove all
	 * blocks, and record them as lost. */
	RESTORE_CLEAR,
	/* The block at `height` is invalid, and was never acknowledged. Remove
	 * it and all later ones. */
	RESTORE_TRUNCATE,
	/* The same, but record the blocks as lost: other nodes may count on
	 * them. */
	RESTORE_DISCARD,
	/* The block at `height` is damaged. Repair the log from there on. */
	RESTORE_REPAIR,

	/* ---- this node must not start ---- */

	RESTORE_BAD_SNAPSHOT, /* the snapshot has another release's format */
	RESTORE_BAD_BLOCK, /* the block at `height` fails, but may be final */
	RESTORE_BAD_OWNER, /* the disk has the votes of another node */
};

struct restore_verdict {
	enum restore_action action;
	uint64_t height;
	enum err err; /* the cause; ERR_OK only with LOAD, READ and DONE */
};

struct stored_snapshot {
	struct view header;         /* the header of a block */
	struct signature signature; /* the signature of that header */
	uint64_t size;              /* bytes of the state after that block */
	/* The hash of the log's block at the header's height. NULL: the log has
	 * no readable block there. */
	const struct hash *logged;
};

/* Begin with the newest snapshot at or below the log's tip; NULL: there is
 * none. A later one does not count: this node crashed before it emptied its log
 * for that snapshot, so the log still has what it acknowledged. */
MUST_CHECK struct restore_verdict replica_restore_snapshot(
	struct replica *replica, const struct stored_snapshot *snapshot);
/* Load the bytes of a RESTORE_LOAD, which are as for snapshot_load_step. */
MUST_CHECK struct restore_verdict replica_restore_state(struct replica *replica,
	const struct stored_snapshot *snapshot, struct view bytes);
/* Execute the block of a RESTORE_READ. `err`: the result of reading it.
 * `transitions` is NULL, or an empty list that gets the block's changes. */
MUST_CHECK struct restore_verdict replica_restore_block(struct replica *replica,
	enum err err, struct view bytes, struct transitions *transitions);

/* True if the disk is from before the block in which the authority reset the
 * members to one voter. Two such nodes could continue a history that all others
 * have given up, so the caller sends REPLICA_EVENT_HALT with is_rolled_back.
 * `reset`: the proved statement about that block; height 0: none. `logged`: as
 * in struct stored_snapshot. */
bool replica_predates_reset(const struct replica *replica,
	const struct vote_statement *reset, const struct hash *logged);

#endif
