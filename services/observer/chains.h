/* observer/chains.h -- draw the part of the view that shows the nodes' chains.
 */
#ifndef PERCH_OBSERVER_CHAINS_H
#define PERCH_OBSERVER_CHAINS_H

#include "line_writer.h"

/* Draw a line of totals for each chain (raft, pow) that any node has. */
void chains_draw_heads(struct frame *frame, const struct model *model);
/* Draw every node's chains: its mark, name, score, state and last blocks.
 * `details`: another line for each with its height, links and so on. */
void chains_draw_nodes(struct frame *frame, const struct model *model,
	bool details, int64_t now);
/* Return the number of lines that chains_draw_nodes needs without details. */
unsigned chains_rows(
	const struct frame *frame, const struct model *model, int64_t now);

#endif
