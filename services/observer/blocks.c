/* observer/blocks.c -- draw the last blocks of a node. */
#include "blocks.h"

#include <stdio.h>

#include "monitor/fork.h"

enum { BRANCH_MS = 60000 }; /* time for which a reverted branch is shown */

char node_mark(size_t index)
{
	static const char marks[] = "123456789ABCDEFG";
	return index < sizeof(marks) - 1 ? marks[index] : '?';
}

enum style node_style(size_t index)
{
	return (enum style)(NODE + index % NODE_STYLES);
}

uint64_t blocks_highest(const struct model *model, unsigned chain, bool final)
{
	uint64_t height = 0;
	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		const struct observed_chain *observed_chain =
			&node->chains[chain];
		uint64_t own = final ? observed_chain->final_height
				     : observed_chain->height;
		if (observed_chain->is_reported &&
			(final || node->liveness == LIVENESS_UP) &&
			own > height)
			height = own;
	}
	return height;
}

struct block_range blocks_range(const struct frame *frame,
	const struct model *model, unsigned chain, unsigned column)
{
	struct block_range range = {
		.column = column,
		.last = blocks_highest(model, chain, false),
	};
	unsigned room = frame->columns > column ? frame->columns - column : 0;
	uint64_t count = (room + 1) / BLOCK_COLUMNS;
	if (count > MODEL_RECENT_MAX)
		count = MODEL_RECENT_MAX;
	range.first = range.last > count ? range.last - count + 1 : 1;
	return range;
}

/* True if another running node has another block at this height. A final block
 * is only compared with final ones, because it replaces all others. */
static bool is_forked(const struct model *model, unsigned chain,
	uint64_t height, const struct perch_hash *hash, bool final)
{
	const struct final_block *final_block =
		&model->final_blocks[chain][height % MODEL_FINAL_MAX];

	if (final_block->height == height &&
		!same_hash(&final_block->hash, hash))
		return true;

	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_chain *observed_chain =
			&model->nodes[i].chains[chain];
		const struct perch_hash *other =
			observed_chain_block(observed_chain, height);
		if (model->nodes[i].liveness == LIVENESS_UP && other != NULL &&
			!same_hash(other, hash) &&
			(!final || height <= observed_chain->final_height))
			return true;
	}
	return false;
}

/* Draw a block like "3:a45", or like "a452b" if its proposer is not known yet.
 */
static void draw_hash(struct line_writer *line, const struct model *model,
	unsigned chain, uint64_t height, const struct perch_hash *hash)
{
	char room[12];
	const struct observed_node *proposer =
		fork_proposer(model, chain, height, hash);
	perch_hex(room, hash, 3);
	if (proposer == NULL) {
		line_put(line, PLAIN, "%.5s", room);
		return;
	}
	size_t index = (size_t)(proposer - model->nodes);
	line_put(line, node_style(index), "%c:%.3s", node_mark(index), room);
}

static void draw_block(struct line_writer *line, const struct model *model,
	const struct observed_chain *observed_chain, unsigned chain,
	uint64_t height)
{
	const struct perch_hash *hash =
		observed_chain_block(observed_chain, height);
	if (hash == NULL) {
		line_pad(line, line->column + BLOCK_COLUMNS - 1);
		return;
	}
	bool final = height <= observed_chain->final_height;
	bool forked = is_forked(model, chain, height, hash, final);
	const char *form = forked ? "{}" : final ? "[]" : "<>";
	enum style style = forked ? BAD : final ? BOLD : PLAIN;
	line_put(line, style, "%c", form[0]);
	draw_hash(line, model, chain, height, hash);
	line_put(line, style, "%c", form[1]);
}

void blocks_draw(struct line_writer *line, const struct model *model,
	const struct observed_chain *observed_chain, unsigned chain,
	const struct block_range *range)
{
	uint64_t height = range->first;

	if (!observed_chain->is_reported || range->first > range->last)
		return;

	if (observed_chain->height < range->first) {
		char text[48];
		draw_block(line, model, observed_chain, chain,
			observed_chain->height);
		snprintf(text, sizeof(text), " %llu blocks behind",
			(unsigned long long)(range->last -
					     observed_chain->height));
		line_put_words(line, NOTICE, text, "");
		return;
	}

	draw_block(line, model, observed_chain, chain, height);
	while (height++ < range->last) {
		bool linked =
			observed_chain_block(observed_chain, height) != NULL &&
			observed_chain_block(observed_chain, height - 1) !=
				NULL;
		line_put(line, DIM, linked ? "-" : " ");
		draw_block(line, model, observed_chain, chain, height);
	}
}

bool branch_is_shown(const struct observed_chain *observed_chain,
	const struct block_range *range, int64_t now)
{
	const struct branch *reverted = &observed_chain->reverted;
	return observed_chain->is_reported && reverted->top >= range->first &&
	       reverted->above < range->last && reverted->top > 0 &&
	       now - reverted->time < BRANCH_MS;
}

void branch_draw(struct line_writer *line, const struct model *model,
	const struct branch *reverted, unsigned chain,
	const struct block_range *range)
{
	uint64_t low = reverted->above + 1;
	uint64_t height = low > range->first ? low : range->first;
	unsigned before = (unsigned)(height - range->first) * BLOCK_COLUMNS;
	line_pad(line, range->column + before - 1);
	for (; branch_at(reverted, height) != NULL && height <= range->last;
		height++) {
		line_put(line, NOTICE, "%sx", height > low ? "-" : "\\");
		draw_hash(line, model, chain, height,
			branch_at(reverted, height));
		line_put(line, NOTICE, "x");
	}
}
