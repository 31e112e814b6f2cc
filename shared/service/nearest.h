/* service/nearest.h -- find the known names that are nearest to one that a user
 * has typed.
 *
 *	struct nearest nearest = {.typed = "Haneda"};
 *	nearest_offer(&nearest, name);    for each known name
 *	nearest_text(text, &nearest, is_japanese);
 */
#ifndef PERCH_SERVICE_NEAREST_H
#define PERCH_SERVICE_NEAREST_H

#include <stdbool.h>

#include "base/view.h"

enum {
	NEAREST_MAX = 3,
	NEAREST_NAME_MAX = 64, /* longer names are ignored */
	NEAREST_TEXT_SIZE = 320,
};

struct nearest {
	const char *typed;
	bool only_slips; /* ignore names that differ in more than a slip does */
	bool is_known;   /* the typed name itself was offered */
	size_t count;
	struct nearest_name {
		size_t distance;
		char text[NEAREST_NAME_MAX + 1];
	} names[NEAREST_MAX]; /* the nearest first */
};

void nearest_offer(struct nearest *nearest, struct view name);
/* True if an offered name is so near that the typed one looks like a slip. */
bool nearest_is_close(const struct nearest *nearest);
/* Write the end of a message, like `; did you mean "haneda"?`. If no name is
 * close, it lists the nearest ones. It is empty if the typed name is known, or
 * none was offered. Return `out`. */
const char *nearest_text(char out[NEAREST_TEXT_SIZE],
	const struct nearest *nearest, bool is_japanese);

#endif
