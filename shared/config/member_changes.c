/* config/member_changes.c -- read and write the file GENESIS.members. */
#include "config/member_changes.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "gen/vote.h"
#include "disk/directory.h"
#include "os/retry.h"

enum { BIN_HEAD_BYTES_MAX = 5, FILE_BYTES_MAX = 64 << 20 };

enum err member_changes_path(
	char out[MEMBERS_PATH_MAX], const char *genesis, unsigned chain)
{
	int size = chain == 0 ? snprintf(out, MEMBERS_PATH_MAX, "%s.members",
					genesis)
			      : snprintf(out, MEMBERS_PATH_MAX, "%s.members.%u",
					genesis, chain);

	return size < MEMBERS_PATH_MAX ? ERR_OK : ERR_LENGTH;
}

/* ---- the list of changes in memory ---- */

bool member_changes_next(const struct member_changes *changes, size_t *cursor,
	struct view *certified)
{
	struct wire_reader reader;

	if (*cursor == changes->size)
		return false;
	reader = wire_reader_of(
		view_of(changes->bytes + *cursor, changes->size - *cursor));
	*certified = wire_read_bytes(&reader, 1, CERTIFIED_BYTES_MAX);
	if (reader.err != ERR_OK)
		return false;
	*cursor = (size_t)(reader.at - changes->bytes);
	return true;
}

void member_changes_add(struct member_changes *changes, struct view certified)
{
	size_t room = certified.size + BIN_HEAD_BYTES_MAX;
	struct wire_writer writer;

	changes->bytes = realloc(changes->bytes, changes->size + room);
	CHECK(changes->bytes != NULL);
	writer = wire_writer_of(changes->bytes + changes->size, room);
	wire_write_bytes(&writer, certified, 1, CERTIFIED_BYTES_MAX);
	CHECK(wire_write_end(&writer) > 0);
	changes->size += wire_write_end(&writer);
}

void member_changes_free(struct member_changes *changes)
{
	free(changes->bytes);
	*changes = (struct member_changes){0};
}

/* ---- read and write the file ---- */

void member_changes_read(struct member_changes *out, const char *path)
{
	int fd = RETRY(open(path, O_RDONLY | O_CLOEXEC));
	off_t size = fd < 0 ? 0 : lseek(fd, 0, SEEK_END);
	struct view certified;
	size_t cursor = 0;

	*out = (struct member_changes){0};
	if (size > 0 && size <= FILE_BYTES_MAX) {
		out->bytes = malloc((size_t)size);
		CHECK(out->bytes != NULL);
		if (RETRY(pread(fd, out->bytes, (size_t)size, 0)) == size)
			out->size = (size_t)size;
	}
	if (fd >= 0)
		close(fd);
	while (member_changes_next(out, &cursor, &certified))
		continue;
	out->size = cursor;
}

/* If two programs write at the same time, the shorter list may win. A program
 * that reads it requests the missing changes again, except for a reset. */
enum err member_changes_write(
	const struct member_changes *changes, const char *path)
{
	errno = write_durably(
		path, view_of(changes->bytes, changes->size), 0644, true);
	return errno == 0 ? ERR_OK : ERR_IO;
}
