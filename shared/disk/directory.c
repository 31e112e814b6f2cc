/* disk/directory.c -- a directory that one process owns, by a lock file.
 *
 * The lock is a flock, not the existence of a file: the kernel releases it when
 * the process dies, so nobody has to remove a stale lock by hand.
 */
#include "disk/directory.h"
#include "os/retry.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

static enum err refuse(char why[200], const char *parent, const char *child,
	const char *what, int error)
{
	snprintf(why, 200, "%.90s/%s: cannot %s: %s", parent, child, what,
		strerror(error));
	return ERR_IO;
}

/* Open the directory `name` below `at`, and create it if it is missing. Sync
 * its name in both cases, because its creator has perhaps not done so. Return
 * -1 on an error, with errno. */
static int open_or_create(int at, const char *name)
{
	int fd;
	int parent;
	int synced;

	if (mkdirat(at, name, 0700) != 0 && errno != EEXIST)
		return -1;
	fd = openat(at, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0)
		return -1;
	parent = openat(fd, "..", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	/* We created nothing in a folder we cannot open, so it needs no
	 * sync. */
	synced = parent < 0 ? -(errno != EACCES) : fsync(parent);
	if (parent >= 0)
		close(parent);
	if (synced != 0) {
		close(fd);
		return -1;
	}
	return fd;
}

enum err directory_lock(struct directory *out, const char *parent,
	const char *child, char why[200])
{
	struct directory taken = {.fd = -1, .lock = -1};
	enum err err = ERR_OK;
	int top = open_or_create(AT_FDCWD, parent);

	if (top < 0)
		return refuse(
			why, parent, child, "create the directory", errno);
	taken.fd = open_or_create(top, child);
	if (taken.fd < 0) {
		err = refuse(why, parent, child, "create the directory", errno);
		goto out;
	}
	taken.lock =
		openat(taken.fd, "lock", O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (taken.lock < 0) {
		err = refuse(why, parent, child, "open its lock file", errno);
		goto out;
	}
	if (flock(taken.lock, LOCK_EX | LOCK_NB) != 0) {
		if (errno != EWOULDBLOCK) {
			err = refuse(why, parent, child, "lock it", errno);
			goto out;
		}
		snprintf(why, 200,
			"%.90s/%s is in use by another process; stop that "
			"process or choose another directory",
			parent, child);
		err = ERR_IN_USE;
	}
out:
	close(top);
	if (err)
		directory_unlock(&taken);
	else
		*out = taken;
	return err;
}

void directory_unlock(struct directory *directory)
{
	if (directory->lock >= 0)
		close(directory->lock);
	if (directory->fd >= 0)
		close(directory->fd);
	*directory = (struct directory){.fd = -1, .lock = -1};
}

bool sync_parent_directory(const char *path)
{
	char copy[PATH_MAX];
	bool done;
	int fd;

	snprintf(copy, sizeof(copy), "%s", path);
	const char *parent = dirname(copy);
	fd = RETRY(open(parent, O_RDONLY | O_CLOEXEC));
	if (fd < 0)
		return false;
	done = RETRY(fsync(fd)) == 0;
	close(fd);
	return done;
}

bool temporary_path(
	char *out, size_t size, const char *path, const char *suffix)
{
	const char *slash = strrchr(path, '/');
	const char *name = slash == NULL ? path : slash + 1;
	int length = snprintf(
		out, size, "%.*s.%s%s", (int)(name - path), path, name, suffix);

	if (length >= 0 && (size_t)length < size)
		return true;
	errno = ENAMETOOLONG;
	return false;
}

int write_durably(
	const char *path, struct view bytes, mode_t mode, bool replace)
{
	char draft[PATH_MAX];
	int error = 0;
	int fd;

	if (!temporary_path(draft, sizeof(draft), path, ".XXXXXX"))
		return errno;
	fd = mkostemp(draft, O_CLOEXEC);
	if (fd < 0)
		return errno;
	errno = ENOSPC; /* a short write sets no errno */
	if (fchmod(fd, mode) != 0 ||
		RETRY(write(fd, bytes.data, bytes.size)) !=
			(ssize_t)bytes.size ||
		RETRY(fsync(fd)) != 0 ||
		(replace ? rename(draft, path) : link(draft, path)) != 0) {
		error = errno;
	} else if (!sync_parent_directory(path)) {
		error = errno;
		if (!replace)
			unlink(path);
	}
	close(fd);
	unlink(draft); /* has no effect after a rename */
	return error;
}
