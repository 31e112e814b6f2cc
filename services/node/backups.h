/* node/backups.h -- perch-node backup, and the check before perch-node restore.
 *
 * The time of the last block does not show whether a copy is old, because a
 * ledger may be idle. So both commands also ask the nodes.
 */
#ifndef PERCH_NODE_BACKUPS_H
#define PERCH_NODE_BACKUPS_H

#include <stdbool.h>

#include "node/doctor/doctor.h"

/* Copy the directory `data` to `to`, with the same subdirectories. Return the
 * exit code: 0; 1: a chain was not copied; 3: the copy is old, or may be. */
int backups_make(
	const struct doctor_config *config, const char *data, const char *to);

/* Print the age of the node's directories, and warn if a running node has newer
 * blocks. Return false, and print why, if one is damaged. */
bool backups_check_copy(const struct doctor_config *config);

#endif
