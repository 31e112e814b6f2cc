/* store/log_format.c -- see log_format.h. */
#include "store/log_format.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/format.h"
#include "store/segment.h"
#include "store/vote_file.h"

/* Return the version after the letters at `offset` of a file; 0: none. */
static unsigned read_version(
	DIR *log, const char *name, off_t offset, const char letters[3])
{
	char magic[4];
	int file = openat(dirfd(log), name, O_RDONLY | O_CLOEXEC);

	if (file < 0)
		return 0;
	bool has_version = pread(file, magic, 4, offset) == 4 &&
			   memcmp(magic, letters, 3) == 0 && magic[3] > '0' &&
			   magic[3] <= '9';
	close(file);
	return has_version ? (unsigned)(magic[3] - '0') : 0;
}

/* Return the log's version; 0: no file has one. One place with this release's
 * version decides, because damage can change the digit in another place. */
static unsigned find_version(DIR *log)
{
	unsigned found = 0, version;
	struct segment segment;
	struct dirent *entry;

	for (off_t i = 0; i < VOTE_SECTORS && found != LOG_FORMAT; i++) {
		version = read_version(log, "vote", i * VOTE_STRIDE, "VOT");
		found = version != 0 ? version : found;
	}

	while (found != LOG_FORMAT && (entry = readdir(log)) != NULL) {
		if (!segment_parse_name(&segment, entry->d_name))
			continue;
		version = read_version(log, entry->d_name, 0, "SEG");
		found = version != 0 ? version : found;
	}
	return found;
}

enum err log_format_check(const char *directory, char why[200])
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/log", directory);
	DIR *log = opendir(path);
	if (log == NULL)
		return ERR_OK;
	unsigned found = find_version(log);
	closedir(log);

	if (found == 0 || found == LOG_FORMAT)
		return ERR_OK;
	snprintf(why, 200, "%.85s " FORMAT_REFUSAL, directory);
	return ERR_VERSION;
}
