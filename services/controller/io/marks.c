/* controller/io/marks.c -- see marks.h. */
#include "marks.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <perch/types.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/hex.h"
#include "crypto/crypto.h"
#include "service/log.h"

enum { FILE_NAME_SIZE = 128, HASH_DIGITS = 32, NUMBER_SIZE = 21 };

static const char *name_of(char out[FILE_NAME_SIZE], struct pad_mark mark)
{
	struct view parts[] = {
		view_text(mark.pad), view_of("", 1), view_text(mark.aircraft)};
	struct hash hash = hash_parts(parts, sizeof(parts) / sizeof(parts[0]));
	char hex[2 * HASH_SIZE + 1], aircraft[2 * PERCH_NAME_MAX + 1];

	hex_encode(hex, view_of(&hash, sizeof(hash)));
	hex_encode(aircraft,
		view_of(mark.aircraft, strnlen(mark.aircraft, PERCH_NAME_MAX)));
	snprintf(out, FILE_NAME_SIZE, "%.16s-%.*s%s", mark.kind, HASH_DIGITS,
		hex, aircraft);
	return out;
}

bool marks_has(const struct directory *directory, struct pad_mark mark)
{
	char name[FILE_NAME_SIZE];

	return directory != NULL && directory->fd >= 0 &&
	       faccessat(directory->fd, name_of(name, mark), F_OK, 0) == 0;
}

void marks_list(const struct directory *directory, const char *kind,
	void (*found)(void *context, const char *aircraft), void *context)
{
	size_t head = strlen(kind) + 1 + HASH_DIGITS;
	struct dirent **entries = NULL;

	if (directory == NULL || directory->fd < 0)
		return;
	int count = scandirat(directory->fd, ".", &entries, NULL, NULL);
	if (count < 0)
		log_error("controller",
			"cannot list the pad state files (%s), so a pad may "
			"have a wrong state; make the folder of --data "
			"readable",
			strerror(errno));

	for (int i = 0; i < count; i++) {
		const char *name = entries[i]->d_name;
		size_t size =
			strlen(name) > head ? (strlen(name) - head) / 2 : 0;
		char aircraft[PERCH_NAME_MAX + 1] = "";

		if (size > 0 && size < sizeof(aircraft) &&
			strncmp(name, kind, strlen(kind)) == 0 &&
			hex_decode((uint8_t *)aircraft, size, name + head) ==
				ERR_OK)
			found(context, aircraft);
		free(entries[i]);
	}
	free(entries);
}

/* The content replaces the old one in place, with one write to one sector. */
static bool put(
	int directory, const char *name, bool is_set, struct view content)
{
	if (!is_set)
		return unlinkat(directory, name, 0) == 0 || errno == ENOENT;

	int fd = openat(directory, name, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0)
		return false;

	bool is_written =
		content.size == 0 || (write(fd, content.data, content.size) ==
						     (ssize_t)content.size &&
					     fsync(fd) == 0);
	return close(fd) == 0 && is_written;
}

static bool put_durably(const struct directory *directory, struct pad_mark mark,
	bool is_set, struct view content)
{
	char name[FILE_NAME_SIZE];

	if (directory == NULL || directory->fd < 0 ||
		(put(directory->fd, name_of(name, mark), is_set, content) &&
			fsync(directory->fd) == 0))
		return true;

	log_error("controller",
		"the pad state file %s cannot be %s (%s), so %s%s may have a "
		"wrong state after a restart; make the folder of --data "
		"writable",
		name, is_set ? "created" : "removed", strerror(errno),
		mark.pad[0] != '\0' ? "pad " : "a pad", mark.pad);
	return false;
}

bool marks_put(
	const struct directory *directory, struct pad_mark mark, bool is_set)
{
	return put_durably(directory, mark, is_set, view_text(""));
}

bool marks_put_number(
	const struct directory *directory, struct pad_mark mark, int64_t number)
{
	char text[NUMBER_SIZE + 1];

	snprintf(text, sizeof(text), "%20" PRId64 "\n", number);
	return put_durably(directory, mark, number != 0, view_text(text));
}

static bool read_whole(const struct directory *directory, struct pad_mark mark,
	char *out, size_t size)
{
	char name[FILE_NAME_SIZE];

	if (directory == NULL || directory->fd < 0)
		return false;
	int fd = openat(
		directory->fd, name_of(name, mark), O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;

	bool is_whole = read(fd, out, size) == (ssize_t)size;
	close(fd);
	return is_whole;
}

int64_t marks_number(const struct directory *directory, struct pad_mark mark)
{
	char text[NUMBER_SIZE + 1] = "";

	return read_whole(directory, mark, text, NUMBER_SIZE)
		       ? strtoll(text, NULL, 10)
		       : 0;
}

bool marks_put_text(const struct directory *directory, struct pad_mark mark,
	const char *text)
{
	char padded[MARK_TEXT_SIZE] = "";

	snprintf(padded, sizeof(padded), "%s", text);
	return put_durably(
		directory, mark, true, view_of(padded, sizeof(padded)));
}

void marks_text(const struct directory *directory, struct pad_mark mark,
	char out[MARK_TEXT_SIZE])
{
	if (!read_whole(directory, mark, out, MARK_TEXT_SIZE))
		out[0] = '\0';
	out[MARK_TEXT_SIZE - 1] = '\0';
}
