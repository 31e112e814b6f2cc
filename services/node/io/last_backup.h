/* node/io/last_backup.h -- the time of a chain's last complete backup.
 *
 * `perch-node backup` is another process than the node. It renews an empty file
 * in the chain's directory, and the node reports that file's age.
 */
#ifndef PERCH_NODE_IO_LAST_BACKUP_H
#define PERCH_NODE_IO_LAST_BACKUP_H

#include "clock/clock.h"

/* Record that a backup of this directory is complete. Return 0 or errno. */
int last_backup_record(const char *directory);
/* Return the age of the last backup, at least 1 ms; 0 if there is none. */
time_ms last_backup_age(const char *directory, time_ms wall);

#endif
