/* store/disk.h -- the few file operations that the log needs, as a table of
 * functions.
 *
 * The log calls the operating system only through this table. So a test can run
 * the real log on a simulated disk: one that loses unsynced writes, tears
 * sectors, fills up, or fails at the k-th call.
 */
#ifndef PERCH_STORE_DISK_H
#define PERCH_STORE_DISK_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "base/err.h"

enum { DISK_NAME_MAX = 48, DISK_SECTOR = 512 };

/* Space of a file system. */
struct disk_space {
	uint64_t size;    /* bytes; 0: unknown */
	uint64_t free;    /* bytes */
	int used_percent; /* 0 to 100 */
};

/* File operations in one directory. `name` is the name of a file in it. A
 * function that fails returns -errno. */
struct disk_ops {
	/* Open a file, and return its number. `make`: create the file, or fail
	 * if it exists. */
	int (*open)(void *context, const char *name, bool make);
	void (*close)(void *context, int file);
	/* Read or write at `offset`. Return the number of bytes transferred,
	 * perhaps fewer than `size`. 0: end of the file. */
	ssize_t (*read)(void *context, int file, void *to, size_t size,
		uint64_t offset);
	ssize_t (*write)(void *context, int file, const void *from, size_t size,
		uint64_t offset);
	/* Extend the file to `size` bytes and reserve the space. New bytes read
	 * as zeros. */
	int (*reserve)(void *context, int file, uint64_t size);
	/* Cut the file to `size` bytes. -EMLINK: it has a second name, for
	 * example in a backup, and stays as it is. */
	int (*shrink)(void *context, int file, uint64_t size);
	int64_t (*size)(void *context, int file);
	/* Make the file's bytes and its size durable. */
	int (*sync)(void *context, int file);
	/* Let the system drop the file's first `size` bytes from its cache. */
	void (*uncache)(void *context, int file, uint64_t size);
	/* Return a number that differs between a file and a copy of it; 0:
	 * unknown. */
	uint64_t (*identity)(void *context, int file);
	/* Changes of names are durable only after sync_names. rename replaces
	 * an existing file. */
	int (*rename)(void *context, const char *from, const char *to);
	int (*remove)(void *context, const char *name);
	int (*sync_names)(void *context);
	/* Write up to `max` file names, and return how many files the directory
	 * has. */
	int (*list)(void *context, char (*names)[DISK_NAME_MAX], size_t max);
	int (*space)(void *context, struct disk_space *out);
	/* Release the disk. No other call may follow. */
	void (*shut)(void *context);
};

struct disk {
	const struct disk_ops *ops;
	void *context;
	char where[100]; /* path of the directory, for messages */
};

/* Open the directory parent/child of the real file system: create it if it is
 * missing, and lock it for this process. Errors: see directory_lock. */
MUST_CHECK enum err disk_open(
	struct disk *out, const char *parent, const char *child, char why[200]);

/* Open parent/child without a lock, and never change it: writes succeed, and
 * have no effect. So a log can be read from a medium that is read-only.
 * ERR_NOT_FOUND, ERR_IO: `why` gets the cause. */
MUST_CHECK enum err disk_open_to_read(
	struct disk *out, const char *parent, const char *child, char why[200]);

/* Transfer exactly `size` bytes. Return 0 or -errno; -ENODATA: the file ends
 * before that. */
int disk_read(const struct disk *disk, int file, void *to, size_t size,
	uint64_t offset);
int disk_write(const struct disk *disk, int file, const void *from, size_t size,
	uint64_t offset);
int disk_write_zeros(
	const struct disk *disk, int file, uint64_t size, uint64_t offset);

/* Print the cause and the fix of a failed write or sync, then abort. Nobody
 * can tell what reached the disk, and a retry would not show it: fsync reports
 * an error only once. So the process must not acknowledge anything again. */
_Noreturn void disk_failed(
	const struct disk *disk, const char *what, const char *name, int error);

#endif
