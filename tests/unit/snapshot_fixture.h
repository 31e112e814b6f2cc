/* tests/unit/snapshot_fixture.h -- the snapshots of a node that does not run.
 */
#ifndef PERCH_TESTS_UNIT_SNAPSHOT_FIXTURE_H
#define PERCH_TESTS_UNIT_SNAPSHOT_FIXTURE_H

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "directory.h"
#include "store/snapshot_file.h"

static inline void store_snapshot(const char *directory, uint64_t height,
	struct view header, const struct signature *signature,
	struct view state)
{
	static struct snapshot_draft draft;
	struct disk disk;
	char why[200];

	CHECK(disk_open(&disk, directory, SNAPSHOT_DIRECTORY, why) == ERR_OK);
	snapshot_draft_begin(&draft, &disk, "test.draft", height);
	snapshot_draft_write(&draft, state);
	CHECK(snapshot_draft_finish(&draft, header, signature) == 0);
	CHECK(snapshot_draft_publish(&draft) == 0);
	disk.ops->shut(disk.context);
}

static inline char *snapshot_path(
	char out[PATH_SIZE], const char *directory, uint64_t height)
{
	char name[DISK_NAME_MAX];

	snapshot_file_name(name, height);
	snprintf(out, PATH_SIZE, "%.120s/" SNAPSHOT_DIRECTORY "/%s", directory,
		name);
	return out;
}

static inline bool has_snapshot(const char *directory, uint64_t height)
{
	char path[PATH_SIZE];

	return access(snapshot_path(path, directory, height), F_OK) == 0;
}

/* Change the last byte of the state. The file's size and time stay. */
static inline void damage_snapshot(const char *directory, uint64_t height)
{
	char path[PATH_SIZE];
	int file = open(snapshot_path(path, directory, height), O_RDWR);
	struct stat status;
	uint8_t byte;

	CHECK(fstat(file, &status) == 0);
	off_t at = status.st_size - SNAPSHOT_SUM - 1;
	CHECK(pread(file, &byte, 1, at) == 1);
	byte ^= 1;
	CHECK(pwrite(file, &byte, 1, at) == 1);
	CHECK(futimens(file, (struct timespec[]){
				     status.st_atim, status.st_mtim}) == 0);
	close(file);
}

#endif
