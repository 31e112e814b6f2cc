/* controller/core/marks.c -- see marks.h. */
#include "marks.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/hex.h"
#include "crypto/crypto.h"
#include "service/log.h"

enum { FILE_NAME_SIZE = 96 };

static const char *name_of(char out[FILE_NAME_SIZE], struct pad_mark mark)
{
	struct view parts[] = {
		view_text(mark.pad), view_of("", 1), view_text(mark.aircraft)};
	struct hash hash = hash_parts(parts, sizeof(parts) / sizeof(parts[0]));
	char hex[2 * HASH_SIZE + 1];

	hex_encode(hex, view_of(&hash, sizeof(hash)));
	snprintf(out, FILE_NAME_SIZE, "%.16s-%.32s", mark.kind, hex);
	return out;
}

bool marks_has(const struct directory *directory, struct pad_mark mark)
{
	char name[FILE_NAME_SIZE];

	return directory != NULL && directory->fd >= 0 &&
	       faccessat(directory->fd, name_of(name, mark), F_OK, 0) == 0;
}

static bool put(int directory, const char *name, bool is_set)
{
	if (!is_set)
		return unlinkat(directory, name, 0) == 0 || errno == ENOENT;

	int fd = openat(directory, name, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	return fd >= 0 && close(fd) == 0;
}

bool marks_put(
	const struct directory *directory, struct pad_mark mark, bool is_set)
{
	char name[FILE_NAME_SIZE];

	if (directory == NULL || directory->fd < 0 ||
		(put(directory->fd, name_of(name, mark), is_set) &&
			fsync(directory->fd) == 0))
		return true;

	log_error("controller",
		"the file %s beside the orders cannot be %s (%s), so pad %s "
		"may have a wrong state after a restart; make the folder of "
		"--data writable",
		name, is_set ? "created" : "removed", strerror(errno),
		mark.pad);
	return false;
}
