/* store/backup_snapshots.h -- the one snapshot that a backup has.
 *
 * A node starts from it without executing all blocks. If the log has lost its
 * first blocks, the backup is worthless without it.
 */
#ifndef PERCH_STORE_BACKUP_SNAPSHOTS_H
#define PERCH_STORE_BACKUP_SNAPSHOTS_H

#include "store/block_log.h"

/* Let the directory `to` have no snapshot but the newest one of `from` at or
 * below `height`, if there is one. `last`: the last backup, whose file is
 * linked if it is the same; NULL: none. Return 0 or errno. ENOENT: the node has
 * just deleted that snapshot. */
int backup_snapshots_copy(
	const char *from, const char *to, const char *last, uint64_t height);

/* Verify the snapshot from which a node would start with this log.
 * ERR_NOT_FOUND: the log needs one, and there is none. ERR_DAMAGED, ERR_IO. */
MUST_CHECK enum err backup_snapshots_verify(
	const char *directory, const struct block_log *log);

#endif
