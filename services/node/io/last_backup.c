/* node/io/last_backup.c -- see last_backup.h. */
#include "last_backup.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "disk/directory.h"

#define FILE_NAME "backed-up"

int last_backup_record(const char *directory)
{
	char path[PATH_MAX];
	struct stat owner;

	snprintf(path, sizeof(path), "%s/" FILE_NAME, directory);
	int error = write_durably(path, view_text(""), 0600, true);
	if (error != 0 || geteuid() != 0)
		return error;

	/* Root leaves no file of its own with a running node. That node could
	 * turn the directory into a link between two calls, so open it once. */
	int fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0)
		return errno;
	if (fstat(fd, &owner) != 0 ||
		fchownat(fd, FILE_NAME, owner.st_uid, owner.st_gid,
			AT_SYMLINK_NOFOLLOW) != 0)
		error = errno;
	close(fd);
	return error;
}

time_ms last_backup_age(const char *directory, time_ms wall)
{
	char path[PATH_MAX];
	struct stat file;

	snprintf(path, sizeof(path), "%s/" FILE_NAME, directory);
	if (stat(path, &file) != 0)
		return 0;

	/* A time far in the future, from a wrong clock, counts as old. */
	return llabs(wall - (time_ms)file.st_mtime * 1000) + 1;
}
