/* service/nearest.c -- see nearest.h. */
#include "service/nearest.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "po/po.h"

enum {
	CLOSE_MAX = 3, /* letters that a slip changes */
	PART_MIN = 4,  /* letters from which a part of a name stands for it */
};

/* Return how many letters must change to turn the typed word into the name.
 * Capitals count as small letters. A result above `most` may be too low: the
 * search ends early, because a country has thousands of names. */
static size_t distance(const char *typed, const char *name, size_t most)
{
	size_t row[NEAREST_NAME_MAX + 1], size = strlen(name), least = 0;

	for (size_t j = 0; j <= size; j++)
		row[j] = j;
	for (size_t i = 0; typed[i] != '\0' && least <= most; i++) {
		size_t corner = row[0]++;
		least = row[0];
		for (size_t j = 1; j <= size; j++) {
			size_t above = row[j];
			size_t best =
				corner +
				(tolower((unsigned char)typed[i]) !=
					tolower((unsigned char)name[j - 1]));
			if (above + 1 < best)
				best = above + 1;
			if (row[j - 1] + 1 < best)
				best = row[j - 1] + 1;
			corner = above;
			row[j] = best;
			least = best < least ? best : least;
		}
	}

	bool is_part =
		strlen(typed) >= PART_MIN && strcasestr(name, typed) != NULL;
	return is_part && row[size] > 2 ? 2 : row[size];
}

void nearest_offer(struct nearest *nearest, struct view name)
{
	struct nearest_name offered = {0};
	size_t place = 0;
	size_t most = nearest->count == NEAREST_MAX
			      ? nearest->names[NEAREST_MAX - 1].distance
		      : nearest->only_slips ? CLOSE_MAX
					    : SIZE_MAX;

	if (name.size == 0 || name.size > NEAREST_NAME_MAX)
		return;
	memcpy(offered.text, name.data, name.size);
	offered.distance = distance(nearest->typed, offered.text, most);
	nearest->is_known |= strcmp(nearest->typed, offered.text) == 0;
	if (offered.distance > most)
		return;

	for (; place < nearest->count &&
		nearest->names[place].distance <= offered.distance;
		place++) {
		if (strcmp(nearest->names[place].text, offered.text) == 0)
			return;
	}
	if (place == NEAREST_MAX)
		return;

	nearest->count += nearest->count < NEAREST_MAX;
	for (size_t i = nearest->count - 1; i > place; i--)
		nearest->names[i] = nearest->names[i - 1];
	nearest->names[place] = offered;
}

bool nearest_is_close(const struct nearest *nearest)
{
	return nearest->count > 0 && nearest->names[0].distance <= CLOSE_MAX &&
	       2 * nearest->names[0].distance <= strlen(nearest->typed);
}

const char *nearest_text(char out[NEAREST_TEXT_SIZE],
	const struct nearest *nearest, bool is_japanese)
{
	bool is_close = nearest_is_close(nearest);
	char list[NEAREST_MAX * (NEAREST_NAME_MAX + 8)];
	size_t size = 0;

	out[0] = '\0';
	if (nearest->is_known || nearest->count == 0)
		return out;

	for (size_t i = 0; i < nearest->count; i++) {
		if (is_close &&
			nearest->names[i].distance > nearest->names[0].distance)
			break;
		size += (size_t)snprintf(list + size, sizeof(list) - size,
			"%s\"%s\"",
			i == 0 ? ""
			       : po_text(is_japanese,
					 is_close ? NC_("names", " or ")
						  : NC_("names", ", ")),
			nearest->names[i].text);
	}

	if (is_close)
		snprintf(out, NEAREST_TEXT_SIZE,
			po_text(is_japanese, "; did you mean %s?"), list);
	else
		snprintf(out, NEAREST_TEXT_SIZE,
			po_text(is_japanese, "; nearest names: %s"), list);
	return out;
}
