/* store/disk.c -- the operations of disk.h on the real file system. */
#include "store/disk.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/check.h"
#include "disk/directory.h"

static int real_open(void *context, const char *name, bool make)
{
	const struct directory *directory = context;
	int flags = O_RDWR | O_CLOEXEC | (make ? O_CREAT | O_EXCL : 0);
	int file = openat(directory->fd, name, flags, 0600);

	return file < 0 ? -errno : file;
}

static void real_close(void *context, int file)
{
	(void)context;
	close(file);
}

static ssize_t real_read(
	void *context, int file, void *to, size_t size, uint64_t offset)
{
	ssize_t got = pread(file, to, size, (off_t)offset);

	(void)context;
	return got < 0 ? -errno : got;
}

static ssize_t real_write(
	void *context, int file, const void *from, size_t size, uint64_t offset)
{
	ssize_t put = pwrite(file, from, size, (off_t)offset);

	(void)context;
	return put < 0 ? -errno : put;
}

static int real_reserve(void *context, int file, uint64_t size)
{
	(void)context;
	/* posix_fallocate also works on file systems without fallocate: it
	 * writes zeros there. */
	return -posix_fallocate(file, 0, (off_t)size);
}

static int real_shrink(void *context, int file, uint64_t size)
{
	struct stat status;

	(void)context;
	if (fstat(file, &status) != 0)
		return -errno;
	if (status.st_nlink > 1)
		return -EMLINK;
	return ftruncate(file, (off_t)size) == 0 ? 0 : -errno;
}

static int64_t real_size(void *context, int file)
{
	struct stat status;

	(void)context;
	return fstat(file, &status) == 0 ? status.st_size : -errno;
}

static int real_sync(void *context, int file)
{
	(void)context;
	return fdatasync(file) == 0 ? 0 : -errno;
}

static void real_uncache(void *context, int file, uint64_t size)
{
	(void)context;
	(void)posix_fadvise(file, 0, (off_t)size, POSIX_FADV_DONTNEED);
}

/* Return the file's creation time in ns, or its inode number if the file system
 * stores no creation time. An inode number is the second choice, because it is
 * reused after its file is removed. */
static uint64_t real_identity(void *context, int file)
{
	struct statx status;

	(void)context;
	if (statx(file, "", AT_EMPTY_PATH, STATX_INO | STATX_BTIME, &status) !=
		0)
		return 0;
	if ((status.stx_mask & STATX_BTIME) == 0)
		return status.stx_ino;
	return (uint64_t)status.stx_btime.tv_sec * 1000000000 +
	       status.stx_btime.tv_nsec;
}

static int real_rename(void *context, const char *from, const char *to)
{
	const struct directory *directory = context;

	return renameat(directory->fd, from, directory->fd, to) == 0 ? 0
								     : -errno;
}

static int real_remove(void *context, const char *name)
{
	const struct directory *directory = context;

	return unlinkat(directory->fd, name, 0) == 0 ? 0 : -errno;
}

static int real_sync_names(void *context)
{
	const struct directory *directory = context;

	return fsync(directory->fd) == 0 ? 0 : -errno;
}

static int real_list(void *context, char (*names)[DISK_NAME_MAX], size_t max)
{
	const struct directory *directory = context;
	int fd = openat(directory->fd, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	DIR *stream = fd < 0 ? NULL : fdopendir(fd);
	const struct dirent *entry;
	size_t count = 0;

	if (!stream) {
		int error = errno;

		if (fd >= 0)
			close(fd);
		return -error;
	}
	while ((entry = readdir(stream))) {
		/* Skip hidden files and names that are too long: the log
		 * creates neither. */
		if (entry->d_name[0] == '.' ||
			strlen(entry->d_name) >= DISK_NAME_MAX)
			continue;
		if (count < max)
			memcpy(names[count], entry->d_name,
				strlen(entry->d_name) + 1);
		count++;
	}
	closedir(stream);
	return (int)count;
}

static int real_space(void *context, struct disk_space *out)
{
	const struct directory *directory = context;
	struct statvfs system;
	uint64_t used;
	uint64_t usable;

	if (fstatvfs(directory->fd, &system) != 0)
		return -errno;
	/* Count like df: without the blocks that are reserved for root. */
	used = system.f_blocks - system.f_bfree;
	usable = used + system.f_bavail;
	out->size = usable * system.f_frsize;
	out->free = system.f_bavail * system.f_frsize;
	out->used_percent =
		usable == 0 ? 100 : (int)((used * 100 + usable - 1) / usable);
	return 0;
}

static void real_shut(void *context)
{
	struct directory *directory = context;

	directory_unlock(directory);
	free(directory);
}

enum err disk_open(
	struct disk *out, const char *parent, const char *child, char why[200])
{
	static const struct disk_ops real = {
		.open = real_open,
		.close = real_close,
		.read = real_read,
		.write = real_write,
		.reserve = real_reserve,
		.shrink = real_shrink,
		.size = real_size,
		.sync = real_sync,
		.uncache = real_uncache,
		.identity = real_identity,
		.rename = real_rename,
		.remove = real_remove,
		.sync_names = real_sync_names,
		.list = real_list,
		.space = real_space,
		.shut = real_shut,
	};
	struct directory *directory = malloc(sizeof(*directory));
	enum err err;

	CHECK(directory);
	err = directory_lock(directory, parent, child, why);
	if (err) {
		free(directory);
		return err;
	}
	*out = (struct disk){.ops = &real, .context = directory};
	snprintf(out->where, sizeof(out->where), "%.80s/%.16s", parent, child);
	return ERR_OK;
}

/* ---- a directory that is only read ---- */

/* A new file is the directory itself, so that it has a descriptor to close. */
static int reader_open(void *context, const char *name, bool make)
{
	const struct directory *directory = context;
	int file =
		openat(directory->fd, make ? "." : name, O_RDONLY | O_CLOEXEC);

	return file < 0 ? -errno : file;
}

static ssize_t skip_write(
	void *context, int file, const void *from, size_t size, uint64_t offset)
{
	(void)context, (void)file, (void)from, (void)offset;
	return (ssize_t)size;
}

static int skip_resize(void *context, int file, uint64_t size)
{
	(void)context, (void)file, (void)size;
	return 0;
}

static int skip_sync(void *context, int file)
{
	(void)context, (void)file;
	return 0;
}

static int skip_rename(void *context, const char *from, const char *to)
{
	(void)context, (void)from, (void)to;
	return 0;
}

static int skip_remove(void *context, const char *name)
{
	(void)context, (void)name;
	return 0;
}

static int skip_sync_names(void *context)
{
	(void)context;
	return 0;
}

enum err disk_open_to_read(
	struct disk *out, const char *parent, const char *child, char why[200])
{
	static const struct disk_ops reader = {
		.open = reader_open,
		.close = real_close,
		.read = real_read,
		.write = skip_write,
		.reserve = skip_resize,
		.shrink = skip_resize,
		.size = real_size,
		.sync = skip_sync,
		.uncache = real_uncache,
		.identity = real_identity,
		.rename = skip_rename,
		.remove = skip_remove,
		.sync_names = skip_sync_names,
		.list = real_list,
		.space = real_space,
		.shut = real_shut,
	};
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/%s", parent, child);
	int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0) {
		int error = errno;

		snprintf(why, 200, "%.120s cannot be opened: %s", path,
			strerror(error));
		return error == ENOENT ? ERR_NOT_FOUND : ERR_IO;
	}

	struct directory *directory = malloc(sizeof(*directory));
	CHECK(directory);
	*directory = (struct directory){.fd = fd, .lock = -1};
	*out = (struct disk){.ops = &reader, .context = directory};
	snprintf(out->where, sizeof(out->where), "%.99s", path);
	return ERR_OK;
}

/* ---- whole transfers ---- */

int disk_read(const struct disk *disk, int file, void *to, size_t size,
	uint64_t offset)
{
	uint8_t *at = to;

	while (size > 0) {
		ssize_t got =
			disk->ops->read(disk->context, file, at, size, offset);

		if (got == -EINTR)
			continue;
		if (got <= 0)
			return got < 0 ? (int)got : -ENODATA;
		at += got;
		size -= (size_t)got;
		offset += (uint64_t)got;
	}
	return 0;
}

int disk_write(const struct disk *disk, int file, const void *from, size_t size,
	uint64_t offset)
{
	const uint8_t *at = from;

	while (size > 0) {
		ssize_t put =
			disk->ops->write(disk->context, file, at, size, offset);

		if (put == -EINTR)
			continue;
		if (put <= 0)
			return put < 0 ? (int)put : -EIO;
		at += put;
		size -= (size_t)put;
		offset += (uint64_t)put;
	}
	return 0;
}

int disk_write_zeros(
	const struct disk *disk, int file, uint64_t size, uint64_t offset)
{
	static const uint8_t zeros[1 << 16];

	while (size > 0) {
		size_t part = size < sizeof(zeros) ? size : sizeof(zeros);
		int error = disk_write(disk, file, zeros, part, offset);

		if (error)
			return error;
		size -= part;
		offset += part;
	}
	return 0;
}

void disk_failed(
	const struct disk *disk, const char *what, const char *name, int error)
{
	const char *fix =
		error == -ENOSPC || error == -EDQUOT
			? "the disk is full: free space on it and start again"
			: "check the disk (dmesg, smartctl) and start again";

	fprintf(stderr,
		"perch: %s/%s: %s failed: %s; %s. The program has stopped; "
		"nothing that was acknowledged is lost.\n",
		disk->where, name, what, strerror(-error), fix);
	abort();
}
