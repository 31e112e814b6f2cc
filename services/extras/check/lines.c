/* check/lines.c -- see lines.h. */
#include "lines.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "plan/plan.h"

static char *next_line(struct lines *lines)
{
	char *line = lines->rest, *end = line + strcspn(line, "\n");

	if (*end == '\0') {
		lines->failed = true;
		return end;
	}
	*end = '\0';
	lines->rest = end + 1;
	return line;
}

int64_t lines_number(struct lines *lines, int64_t min, int64_t max)
{
	char *end;
	int64_t number = strtoll(next_line(lines), &end, 10);

	if (*end == '\0' && number >= min && number <= max)
		return number;
	lines->failed = true;
	return 0;
}

bool lines_flag(struct lines *lines)
{
	return lines_number(lines, 0, 1) != 0;
}

time_ms lines_time(struct lines *lines)
{
	return lines_number(lines, 0, PLAN_NO_END);
}

void *lines_list(struct lines *lines, size_t *count, size_t item_size)
{
	*count = (size_t)lines_number(lines, 0, LINES_ITEMS_MAX);

	void *items = calloc(*count + 1, item_size);
	CHECK(items != NULL);
	return items;
}

unsigned lines_word(struct lines *lines, const char *const *words)
{
	const char *line = next_line(lines);

	for (unsigned i = 0; words[i] != NULL; i++) {
		if (line[0] == '\0' || strcmp(line, words[i]) == 0)
			return i;
	}
	lines->failed = true;
	return 0;
}

unsigned lines_movement(struct lines *lines)
{
	static const char *const movements[] = {[PERCH_ANY] = "any",
		[PERCH_DEPARTURE] = "departure",
		[PERCH_ARRIVAL] = "arrival",
		NULL};

	return lines_word(lines, movements);
}

void lines_name(struct lines *lines, char *out, size_t size)
{
	const char *line = next_line(lines);
	const char *name = strlen(line) < size ? line : "?";

	memcpy(out, name, strlen(name) + 1);
}

struct view lines_bytes(struct lines *lines)
{
	char *line = next_line(lines);
	size_t size = strlen(line) / 2;
	uint8_t *bytes = malloc(size + 1);

	CHECK(bytes != NULL);
	if (hex_decode(bytes, size, line) == ERR_OK)
		memcpy(line, bytes, size);
	else
		lines->failed = true;
	free(bytes);
	return view_of(line, size);
}

bool lines_fixed(struct lines *lines, void *out, size_t size)
{
	const char *line = next_line(lines);

	if (line[0] == '\0')
		return false;
	lines->failed |= hex_decode(out, size, line) != ERR_OK;
	return true;
}

bool lines_end(const struct lines *lines)
{
	return !lines->failed && lines->rest[0] == '\0';
}
