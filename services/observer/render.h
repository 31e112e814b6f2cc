/* observer/render.h -- draw the model as lines of text.
 *
 * This is a pure function: the same model, size and time give the same lines.
 */
#ifndef PERCH_OBSERVER_RENDER_H
#define PERCH_OBSERVER_RENDER_H

#include "monitor/model.h"

enum {
	RENDER_COLUMNS_MAX = 250,
	RENDER_ROWS_MAX = 120,
	RENDER_LINE_BYTES = 4096,
};

enum colours { COLOURS_NONE, COLOURS_8, COLOURS_256 };

struct frame {
	/* set by the caller of render() */
	unsigned columns, rows; /* terminal's size; RENDER_..._MAX at most */
	enum colours colours;
	bool chains_only;
	const char *directory; /* a demo cluster's, or NULL */
	const char *page;      /* address of the web page, or NULL */
	const char *desk;      /* address of the booking desk, or NULL */
	const char *publisher; /* address for subscribers, or NULL */
	const char *launcher;  /* the command that has started a demo */
	const char *hint;      /* a command for a second terminal, or NULL */
	/* written by render() */
	unsigned count;
	char lines[RENDER_ROWS_MAX][RENDER_LINE_BYTES];
};

/* Draw the view. The block a45 of node 3 is [3:a45] when final, <3:a45> when
 * not yet, and {3:a45} when another node has another block at that height.
 * Blocks of one height stand below one another. At most `rows` lines are drawn,
 * none longer than `columns`. */
void render(struct frame *frame, const struct model *model, int64_t now);
/* Draw the line that explains the keys. */
void render_keys(struct frame *frame, bool paused);

#endif
