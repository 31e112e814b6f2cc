/* service/path.c -- see path.h. */
#include "service/path.h"

#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"

static bool begins_with(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0;
}

/* For <(COMMAND), bash passes /dev/fd/N, and zsh passes /proc/self/fd/N. */
static bool is_descriptor(const char *file)
{
	return strcmp(file, "/dev/stdin") == 0 ||
	       begins_with(file, "/dev/fd/") ||
	       begins_with(file, "/proc/self/fd/");
}

char *path_in_file(const char *file, const char *path)
{
	const char *slash = file == NULL ? NULL : strrchr(file, '/');
	char *text;

	if (slash == NULL || path[0] == '/' || is_descriptor(file))
		text = strdup(path);
	else
		CHECK(asprintf(&text, "%.*s/%s", (int)(slash - file), file,
			      path + (begins_with(path, "./") ? 2 : 0)) > 0);
	CHECK(text != NULL);
	return text;
}
