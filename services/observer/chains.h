/* observer/chains.h -- draw the part of the view that shows the nodes' chains.
 */
#ifndef PERCH_OBSERVER_CHAINS_H
#define PERCH_OBSERVER_CHAINS_H

#include "line_writer.h"

/* Draw a line of totals for each chain (raft, pow) that any node has. */
void chains_draw_heads(struct frame *frame, const struct model *model);

/* How many rows a node gets. */
enum node_rows {
	ROW_FOR_EACH_NODE,  /* only the chain whose blocks it makes */
	ROW_FOR_EACH_CHAIN, /* each of its chains */
	ROWS_WITH_DETAILS,  /* a second row with heights, links and so on */
};

/* Draw every node's chains: its mark, name, score, state and last blocks. */
void chains_draw_nodes(struct frame *frame, const struct model *model,
	enum node_rows each, int64_t now);
/* Return the number of lines that chains_draw_nodes needs for
 * ROW_FOR_EACH_CHAIN. */
unsigned chains_rows(
	const struct frame *frame, const struct model *model, int64_t now);

#endif
