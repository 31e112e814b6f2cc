/* observer/blocks.h -- draw the last blocks of a node.
 *
 * Blocks of one height stand below each other, so a fork is visible where the
 * lines differ. A block has the mark and the colour of the node that proposed
 * it.
 */
#ifndef PERCH_OBSERVER_BLOCKS_H
#define PERCH_OBSERVER_BLOCKS_H

#include "line_writer.h"

enum { BLOCK_COLUMNS = 8 /* width of "[1:a45]-" */ };

/* Return the character that stands for a node: 1 to 9, then A to G. */
char node_mark(size_t index);
/* Return the colour of a node. */
enum style node_style(size_t index);

/* Return the height of a chain's newest block on any running node, or of the
 * newest final one on any node. */
uint64_t blocks_highest(const struct model *model, unsigned chain, bool final);

/* The heights whose blocks are drawn, the same for all nodes. */
struct block_range {
	unsigned column;      /* first column of the first block */
	uint64_t first, last; /* empty if first > last */
};

/* Return the last heights of a chain that fit between `column` and the end of
 * the line. */
struct block_range blocks_range(const struct frame *frame,
	const struct model *model, unsigned chain, unsigned column);

/* Draw a node's blocks: [3:a45], <3:a45> or {3:a45}, as render.h says. */
void blocks_draw(struct line_writer *line, const struct model *model,
	const struct observed_chain *observed_chain, unsigned chain,
	const struct block_range *range);

/* True if the view shows blocks that the node has reverted within the last
 * minute. They stand below the blocks that replaced them. */
bool branch_is_shown(const struct observed_chain *observed_chain,
	const struct block_range *range, int64_t now);
void branch_draw(struct line_writer *line, const struct model *model,
	const struct branch *reverted, unsigned chain,
	const struct block_range *range);

#endif
