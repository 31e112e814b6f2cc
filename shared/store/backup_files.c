/* store/backup_files.c -- see backup_files.h. */
#include "store/backup_files.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "store/file_user.h"

enum { PART = 1 << 20 };

/* Write a part to the disk now, and drop it from the cache. Otherwise the whole
 * file goes there at once, and a sync of the node's log waits behind it. */
static int write_through(int file, size_t size, off_t at)
{
	unsigned how = SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;

	/* This call takes an error of the disk away from the later fsync. */
	if (sync_file_range(file, at, (off_t)size, how) != 0 &&
		errno != ENOSYS && errno != EINVAL)
		return errno;
	(void)posix_fadvise(file, at, (off_t)size, POSIX_FADV_DONTNEED);
	return 0;
}

/* Write a part of a file. If the part is all zeros, leave a hole. */
static int copy_part(int to, const uint8_t *part, size_t size, off_t at)
{
	static const uint8_t zeros[PART];
	ssize_t written;

	if (memcmp(part, zeros, size) == 0)
		return 0;
	written = pwrite(to, part, size, at);
	if (written < 0)
		return errno;
	return (size_t)written == size ? write_through(to, size, at) : ENOSPC;
}

static int copy_parts(int from, int to)
{
	uint8_t *part = malloc(PART);
	struct stat status;
	ssize_t size = 1;
	off_t at = 0;
	/* Read the time first: if the file changes during the copy, the copy
	 * has an older time, and the next backup copies the file again. */
	int error = fstat(from, &status) == 0 ? 0 : errno;

	CHECK(part != NULL);
	while (error == 0 && size > 0) {
		size = pread(from, part, PART, at);
		if (size < 0)
			error = errno;
		else
			error = copy_part(to, part, (size_t)size, at);
		at += size;
	}
	free(part);
	if (error == 0 &&
		(ftruncate(to, at) != 0 ||
			futimens(to, (struct timespec[]){status.st_atim,
					     status.st_mtim}) != 0 ||
			fsync(to) != 0))
		error = errno;
	return error;
}

int files_copy(const struct folders *folders, const char *name)
{
	if (folders->from != folders->last) /* the node's, not a backup's */
		file_user_service();
	int in = openat(folders->from, name, O_RDONLY | O_CLOEXEC);
	file_user_own();

	int out = -1;
	int error = in < 0 ? errno : 0;

	/* Remove an existing file: the last backup may have a link to it. */
	if (error == 0 && unlinkat(folders->to, name, 0) != 0 &&
		errno != ENOENT)
		error = errno;
	if (error == 0) {
		out = openat(folders->to, name,
			O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
		error = out < 0 ? errno : copy_parts(in, out);
	}
	if (in >= 0)
		close(in);
	if (out >= 0)
		close(out);
	return error;
}

static bool is_unchanged(const struct folders *folders, const char *name)
{
	struct stat now, last;

	return folders->last >= 0 &&
	       fstatat(folders->from, name, &now, 0) == 0 &&
	       fstatat(folders->last, name, &last, 0) == 0 &&
	       now.st_size == last.st_size &&
	       now.st_mtim.tv_sec == last.st_mtim.tv_sec &&
	       now.st_mtim.tv_nsec == last.st_mtim.tv_nsec;
}

int files_take(const struct folders *folders, const char *name)
{
	if (is_unchanged(folders, name) &&
		linkat(folders->last, name, folders->to, name, 0) == 0)
		return 0;
	return files_copy(folders, name);
}

int files_remove(const struct folders *folders, const char *name)
{
	return unlinkat(folders->to, name, 0) == 0 ? 0 : errno;
}

int files_each(int listed, bool (*wants)(const char *name),
	int (*act)(const struct folders *folders, const char *name),
	const struct folders *folders)
{
	/* List first. A segment that the node begins during a long copy must
	 * not be copied: the copy of the one before it lacks its end. */
	struct dirent **entries = NULL;
	int count = scandirat(listed, ".", &entries, NULL, NULL);
	int error = count < 0 ? errno : 0;

	for (int i = 0; i < count; i++) {
		if (error == 0 && wants(entries[i]->d_name))
			error = act(folders, entries[i]->d_name);
		free(entries[i]);
	}
	free(entries);
	return error;
}

/* ---- copying the index ---- */

static bool has_suffix(const char *name, const char *suffix)
{
	size_t size = strlen(name), suffix_size = strlen(suffix);

	return size > suffix_size &&
	       strcmp(name + size - suffix_size, suffix) == 0;
}

static bool is_table(const char *name)
{
	return has_suffix(name, ".ldb");
}

static bool is_data(const char *name)
{
	return is_table(name) || has_suffix(name, ".log");
}

static bool is_manifest(const char *name)
{
	return strncmp(name, "MANIFEST-", 9) == 0 ||
	       strcmp(name, "CURRENT") == 0;
}

/* Return EAGAIN if a file has another size than its copy. */
static int compare_size(const struct folders *folders, const char *name)
{
	struct stat source, copy;

	return fstatat(folders->from, name, &source, 0) == 0 &&
			       fstatat(folders->to, name, &copy, 0) == 0 &&
			       source.st_size == copy.st_size
		       ? 0
		       : EAGAIN;
}

/* Copy a file of the index. Skip a table that was copied before: tables never
 * change. Ignore a missing file: LevelDB changes the manifest before it removes
 * a file, and files_copy_index detects that change. */
static int copy_index_file(const struct folders *folders, const char *name)
{
	int error;

	if (is_table(name) && compare_size(folders, name) == 0)
		return 0;
	error = is_table(name) ? files_take(folders, name)
			       : files_copy(folders, name);
	return error == ENOENT ? 0 : error;
}

/* Copy the files of LevelDB, which may be running. The manifest lists the
 * tables, and LevelDB only appends to it. If it has not changed during the
 * copy, the copied files belong together. Return 0 or errno. */
int files_copy_index(const struct folders *folders)
{
	int from = folders->from, to = folders->to;
	int error = files_each(to, is_data, files_remove, folders);

	if (error == 0)
		error = files_each(to, is_manifest, files_remove, folders);
	for (int i = 0; i < COPY_TRIES && (error == 0 || error == EAGAIN);
		i++) {
		error = files_each(from, is_manifest, copy_index_file, folders);
		if (error == 0)
			error = files_each(
				from, is_data, copy_index_file, folders);
		if (error == 0)
			error = files_each(
				from, is_manifest, compare_size, folders);
		if (error == 0)
			return fsync(to) == 0 ? 0 : errno;
	}
	return error;
}
