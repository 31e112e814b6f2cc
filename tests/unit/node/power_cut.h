/* tests/unit/node/power_cut.h -- a power cut for code that uses the real file
 * system.
 *
 * This header replaces libc's fsync and fdatasync, also for LevelDB. A sync
 * records the bytes of a file, or the names in a directory. power_cut() builds
 * a directory from these records alone. That is the least that POSIX promises:
 * an unsynced name is lost, and a file that was never synced is empty.
 */
#ifndef PERCH_TESTS_UNIT_NODE_POWER_CUT_H
#define PERCH_TESTS_UNIT_NODE_POWER_CUT_H

#include <dirent.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdbool.h>
#include <sys/stat.h>
#include <unistd.h>

#include "unit/fixtures/directory.h"

enum {
	SYNCED_FILES_MAX = 512,
	SYNCED_NAMES_MAX = 32,
	/* Later bytes become zeros, as most of a segment's 64 MiB are. */
	SYNCED_BYTES_MAX = 1 << 17,
};

/* A file or a directory, as it was at its last sync. */
struct synced_file {
	int fd; /* stays open, so that no other file gets this inode */
	dev_t device;
	ino_t inode;
	bool is_directory;
	off_t size;
	char *bytes;
	size_t name_count;
	struct {
		char *text;
		struct synced_file *file;
	} names[SYNCED_NAMES_MAX];
};

static struct synced_file synced_files[SYNCED_FILES_MAX];
static size_t synced_count;
static pthread_mutex_t synced_lock = PTHREAD_MUTEX_INITIALIZER;

/* Find or add the record of a file. NULL: another thread has removed it. */
static struct synced_file *synced_find(int directory, const char *name)
{
	int fd = openat(directory, name, O_RDONLY | O_CLOEXEC);
	struct stat status;

	if (fd < 0)
		return NULL;
	CHECK(fstat(fd, &status) == 0);
	for (size_t i = 0; i < synced_count; i++) {
		if (synced_files[i].device == status.st_dev &&
			synced_files[i].inode == status.st_ino) {
			close(fd);
			return &synced_files[i];
		}
	}

	CHECK(synced_count < SYNCED_FILES_MAX);
	struct synced_file *file = &synced_files[synced_count++];
	file->fd = fd;
	file->device = status.st_dev;
	file->inode = status.st_ino;
	file->is_directory = S_ISDIR(status.st_mode);
	return file;
}

static void record_names(struct synced_file *file)
{
	DIR *stream = fdopendir(openat(file->fd, ".", O_RDONLY | O_CLOEXEC));
	const struct dirent *entry;

	CHECK(stream != NULL);
	while (file->name_count > 0)
		free(file->names[--file->name_count].text);

	while ((entry = readdir(stream)) != NULL) {
		if (entry->d_name[0] == '.')
			continue;
		struct synced_file *named =
			synced_find(file->fd, entry->d_name);
		if (named == NULL)
			continue;
		CHECK(file->name_count < SYNCED_NAMES_MAX);
		file->names[file->name_count].text = strdup(entry->d_name);
		file->names[file->name_count++].file = named;
	}
	closedir(stream);
}

static void record_bytes(struct synced_file *file)
{
	free(file->bytes);
	file->bytes = calloc(1, SYNCED_BYTES_MAX);
	CHECK(file->bytes != NULL);
	file->size = lseek(file->fd, 0, SEEK_END);
	CHECK(pread(file->fd, file->bytes, SYNCED_BYTES_MAX, 0) >= 0);
}

int fsync(int fd)
{
	char path[PATH_SIZE];

	snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	pthread_mutex_lock(&synced_lock);
	struct synced_file *file = synced_find(AT_FDCWD, path);
	CHECK(file != NULL);

	/* The directory above `top` has the files of other programs. */
	if (!file->is_directory)
		record_bytes(file);
	else if (file != synced_find(AT_FDCWD, path_of(path, top, "..")))
		record_names(file);
	pthread_mutex_unlock(&synced_lock);
	return 0;
}

int fdatasync(int fd)
{
	return fsync(fd);
}

static void synced_write(const struct synced_file *file, const char *path)
{
	char child[PATH_SIZE];

	if (file->is_directory) {
		CHECK(mkdir(path, 0700) == 0);
		for (size_t i = 0; i < file->name_count; i++)
			synced_write(file->names[i].file,
				path_of(child, path, file->names[i].text));
		return;
	}

	int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	CHECK(file->bytes == NULL ||
		write(fd, file->bytes, SYNCED_BYTES_MAX) == SYNCED_BYTES_MAX);
	CHECK(ftruncate(fd, file->size) == 0);
	close(fd);
}

/* Return the path of a directory with all that a power cut would leave of `top`
 * now. It lasts until the next call, or until `top` is removed. */
static const char *power_cut(void)
{
	static char left[PATH_SIZE];

	if (access(path_of(left, top, ".left"), F_OK) == 0)
		directory_remove(left);
	pthread_mutex_lock(&synced_lock);
	synced_write(synced_find(AT_FDCWD, top), left);
	pthread_mutex_unlock(&synced_lock);
	return left;
}

#endif
