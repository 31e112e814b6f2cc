/* observer/pad_text.h -- a pad's state at this moment: its aircraft, clearance
 * or closure.
 */
#ifndef PERCH_OBSERVER_PAD_TEXT_H
#define PERCH_OBSERVER_PAD_TEXT_H

#include "line_writer.h"
#include "monitor/model.h"

enum { PAD_TEXT_COLUMNS = 28 };

/* Write a pad's state to `out`, like "JA01XY on it", "JA01XY lands -16:41:30"
 * (cleared until then) or "closed -16:45:00". `out` is empty if there is
 * nothing to show. Return the text's colour. */
enum style pad_text(const struct model *model, size_t row, int64_t now,
	char out[PAD_TEXT_COLUMNS]);
/* True if any pad has a state to show. */
bool pad_text_any(const struct model *model, int64_t now);

#endif
