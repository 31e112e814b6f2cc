/* controller/io/marks.h -- small facts about pads that outlast a restart.
 *
 * A mark is an empty file beside the open orders, so it cannot be damaged. Its
 * name has a kind, a hash for the pad, and an aircraft, which may be "". With a
 * `directory` that is NULL or not open, nothing is kept.
 */
#ifndef PERCH_CONTROLLER_IO_MARKS_H
#define PERCH_CONTROLLER_IO_MARKS_H

#include <stdbool.h>
#include <stdint.h>

#include "disk/directory.h"

enum { MARK_TEXT_SIZE = 512 }; /* one sector, with the NUL */

struct pad_mark {
	const char *kind, *pad, *aircraft;
};

bool marks_has(const struct directory *directory, struct pad_mark mark);
/* Call `found` for each mark of this kind that names an aircraft. */
void marks_list(const struct directory *directory, const char *kind,
	void (*found)(void *context, const char *aircraft), void *context);
/* Set or remove a mark durably. If that fails, log the cause and return false.
 */
bool marks_put(
	const struct directory *directory, struct pad_mark mark, bool is_set);

/* A mark can also hold a number. One that is missing or unreadable is 0. */
int64_t marks_number(const struct directory *directory, struct pad_mark mark);
/* Store a number durably; 0 removes the mark. Fails like marks_put. */
bool marks_put_number(const struct directory *directory, struct pad_mark mark,
	int64_t number);

/* The same for a text. One that is missing or unreadable is "". */
void marks_text(const struct directory *directory, struct pad_mark mark,
	char out[MARK_TEXT_SIZE]);
bool marks_put_text(const struct directory *directory, struct pad_mark mark,
	const char *text);

#endif
