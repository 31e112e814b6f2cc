/* store/backup.h -- copy a node's data directory, even while the node runs.
 *
 * A backup into the directory of the last one copies only what is new, and
 * never destroys a block: it keeps those that the node has deleted since, and
 * refuses a node that lacks others. backup_make reads and verifies the whole
 * backup. A node that starts with it detects that its data is a copy
 * (vote_file.h). Call crypto_start first.
 */
#ifndef PERCH_STORE_BACKUP_H
#define PERCH_STORE_BACKUP_H

#include <stdint.h>

#include "base/err.h"
#include "base/view.h"

enum { BACKUP_WHY = 500 };

/* The name of a directory in a backup, with an earlier log. */
#define BACKUP_ASIDE "replaced-%u"

/* The blocks of a backup. */
struct backup_blocks {
	uint64_t first, tip; /* heights of the oldest and the newest */
	time_ms time;        /* time of the newest; 0: none */
	struct hash network; /* network of the newest */
	/* The number in BACKUP_ASIDE, if the last log was moved there; else 0.
	 * That log is damaged, or ends with blocks that never became final. */
	unsigned aside;
};

/* Copy DIR/log, DIR/index and the newest snapshot to the directory `to`, which
 * is created if it is missing. now: UTC. After an error, `to` has all its
 * blocks. ERR_EXISTS: the node's blocks cannot be added to what is in `to`;
 * ERR_NOT_FOUND: the node has no log; ERR_IN_USE, ERR_DAMAGED, ERR_VERSION,
 * ERR_IO. `why` gets the cause and the fix. */
MUST_CHECK enum err backup_make(struct backup_blocks *out,
	const char *directory, const char *to, time_ms now,
	char why[BACKUP_WHY]);

/* Verify and describe the blocks of a backup, or of another copy of a node's
 * directory. ERR_NOT_FOUND: it has no log; ERR_IN_USE, ERR_DAMAGED,
 * ERR_VERSION, ERR_IO. */
MUST_CHECK enum err backup_verify(
	struct backup_blocks *out, const char *directory, char why[BACKUP_WHY]);

#endif
