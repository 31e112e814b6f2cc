/* store/backup_snapshots.c -- see backup_snapshots.h. */
#include "store/backup_snapshots.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "store/backup_files.h"
#include "store/file_user.h"
#include "store/snapshot_file.h"

static int open_folder(const char *directory, bool makes)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/" SNAPSHOT_DIRECTORY, directory);
	if (makes && mkdir(path, 0700) != 0 && errno != EEXIST)
		return -1;
	return open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

static bool is_visible(const char *name)
{
	return name[0] != '.';
}

static int take_newest(struct folders *folders, const char *from,
	const char *last, uint64_t height)
{
	char name[DISK_NAME_MAX], why[200];
	struct disk disk;

	file_user_service();
	enum err err = disk_open_to_read(&disk, from, SNAPSHOT_DIRECTORY, why);
	file_user_own();
	if (err != ERR_OK)
		return err == ERR_NOT_FOUND ? 0 : EIO;
	height = snapshot_file_newest(&disk, height);
	disk.ops->shut(disk.context);
	if (height == 0)
		return 0;

	file_user_service();
	folders->from = open_folder(from, false);
	file_user_own();
	if (folders->from < 0)
		return errno;
	folders->last = last == NULL ? -1 : open_folder(last, false);
	snapshot_file_name(name, height);
	int error = files_take(folders, name);

	close(folders->from);
	if (folders->last >= 0)
		close(folders->last);
	return error;
}

int backup_snapshots_copy(
	const char *from, const char *to, const char *last, uint64_t height)
{
	struct folders folders = {.to = open_folder(to, true)};

	if (folders.to < 0)
		return errno;

	int error = files_each(folders.to, is_visible, files_remove, &folders);
	if (error == 0)
		error = take_newest(&folders, from, last, height);
	if (error == 0 && fsync(folders.to) != 0)
		error = errno;
	close(folders.to);
	return error;
}

enum err backup_snapshots_verify(
	const char *directory, const struct block_log *log)
{
	uint64_t base = block_log_base(log);
	struct disk disk;
	char why[200];

	enum err err =
		disk_open_to_read(&disk, directory, SNAPSHOT_DIRECTORY, why);
	if (err == ERR_OK) {
		uint64_t height =
			snapshot_file_newest(&disk, block_log_tip(log));

		err = height == 0 || height < base
			      ? ERR_NOT_FOUND
			      : snapshot_file_verify(&disk, height);
		disk.ops->shut(disk.context);
	}
	return err == ERR_NOT_FOUND && base == 0 ? ERR_OK : err;
}
