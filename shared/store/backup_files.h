/* store/backup_files.h -- copies the files of a directory, or links those that
 * the last backup has already. Functions return 0 or errno. */
#ifndef PERCH_STORE_BACKUP_FILES_H
#define PERCH_STORE_BACKUP_FILES_H

#include <stdbool.h>
#include <stdint.h>

/* This is high, because a copy is slow on a busy machine: the node may change
 * its files during several attempts in a row. */
enum { COPY_TRIES = 20 };

/* Descriptors of directories. */
struct folders {
	int from, to;
	int last;       /* the same files in the last backup; -1: none */
	uint64_t below; /* copy only segments that begin at or below this */
};

/* Call act(folders, name) for each file in the directory `listed` that wants()
 * selects. */
int files_each(int listed, bool (*wants)(const char *name),
	int (*act)(const struct folders *folders, const char *name),
	const struct folders *folders);

/* Copy a file with its time. */
int files_copy(const struct folders *folders, const char *name);
/* Link the last backup's file if it has the same size and time. Else copy the
 * file. Use this for files that are never changed in a backup. */
int files_take(const struct folders *folders, const char *name);
/* Remove a file from folders->to. */
int files_remove(const struct folders *folders, const char *name);
/* Copy the files of an index that may be in use. EAGAIN: it has changed during
 * each attempt. */
int files_copy_index(const struct folders *folders);

#endif
