/* disk/directory.h -- a directory that one process owns, by a lock file.
 */
#ifndef PERCH_DISK_DIRECTORY_H
#define PERCH_DISK_DIRECTORY_H

#include <sys/types.h>

#include "base/err.h"
#include "base/view.h"

struct directory {
	int fd;
	int lock; /* lock file; the process holds a flock on it */
};

/* Create `parent` and parent/child if they are missing (mode 0700), and lock
 * parent/child for this process. ERR_IN_USE: another process has locked it;
 * ERR_IO. `why` gets the cause and the fix. */
MUST_CHECK enum err directory_lock(struct directory *out, const char *parent,
	const char *child, char why[200]);
void directory_unlock(struct directory *directory);

/* Sync the directory that contains the file `path`, so that the file's name is
 * durable. Return false on an error, with errno. */
bool sync_parent_directory(const char *path);

/* Name the temporary file or folder that will be renamed to `path`: for a/b,
 * that is a/.b and the suffix. The leading dot keeps a pattern like b* from
 * matching a file that is incomplete, and gone a moment later. Return false if
 * `size` is too small, with errno. */
MUST_CHECK bool temporary_path(
	char *out, size_t size, const char *path, const char *suffix);

/* Write a whole file, so that `path` never names an incomplete one, even after
 * a power failure. An existing file is replaced if `replace` is true;
 * otherwise, the result is EEXIST. Return 0 or errno. */
int write_durably(
	const char *path, struct view bytes, mode_t mode, bool replace);

#endif
