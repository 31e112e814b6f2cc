/* tests/unit/directory.h -- temporary directories for tests. */
#ifndef PERCH_TESTS_UNIT_DIRECTORY_H
#define PERCH_TESTS_UNIT_DIRECTORY_H

#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

enum { PATH_SIZE = 200 };

/* Make a new, empty directory under TMPDIR. */
static inline void directory_make(char out[PATH_SIZE])
{
	const char *top = getenv("TMPDIR");

	snprintf(out, PATH_SIZE, "%s/perch-test-XXXXXX", top ? top : "/tmp");
	CHECK(mkdtemp(out));
}

static int remove_entry(const char *path, const struct stat *status, int type,
	struct FTW *place)
{
	(void)status;
	(void)type;
	(void)place;
	return remove(path);
}

static inline void directory_remove(const char *path)
{
	CHECK(nftw(path, remove_entry, 8, FTW_DEPTH | FTW_PHYS) == 0);
}

/* Path of the directory that make_top has made. */
__attribute__((unused)) static char top[PATH_SIZE];

static inline void make_top(void)
{
	directory_make(top);
}

static inline void remove_top(void)
{
	directory_remove(top);
}

/* Write the path parent/child to `out` and return it. */
static inline char *path_of(
	char out[PATH_SIZE], const char *parent, const char *child)
{
	snprintf(out, PATH_SIZE, "%.120s/%.70s", parent, child);
	return out;
}

#endif
