/* observer/chains.c -- draw the totals of each chain, and the state and the
 * last blocks of every node.
 */
#include "chains.h"

#include <stdio.h>
#include <string.h>

#include "blocks.h"
#include "config/engine_names.h"
#include "monitor/engine.h"
#include "monitor/fork.h"
#include "monitor/monitor.h"

enum {
	MARK_COLUMNS = 2,   /* width of "1 " */
	STATE_COLUMNS = 10, /* width of "candidate " */
	BLOCKS_MIN = 3,     /* if fewer blocks fit, leave the states out */
};

/* ---- the columns of the nodes' lines ---- */

/* First columns of a node's state and of its blocks. The score ends before the
 * state. state == blocks: there is no room for states. */
struct columns {
	unsigned state, blocks;
};

static struct columns columns_of(
	const struct frame *frame, const struct model *model)
{
	struct columns columns;
	size_t name = 0;
	int score = 3;

	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		size_t size = strlen(node->name);
		int digits = snprintf(
			NULL, 0, "%llu", (unsigned long long)node->score);
		name = size > name ? size : name;
		score = digits > score ? digits : score;
	}

	columns.state = MARK_COLUMNS + (unsigned)name + 1 + (unsigned)score + 1;
	columns.blocks = columns.state + STATE_COLUMNS;
	if (columns.blocks + BLOCKS_MIN * BLOCK_COLUMNS > frame->columns + 1)
		columns.blocks = columns.state;
	return columns;
}

/* ---- totals of a chain ---- */

/* Format a duration like "0.42 ms", "920 ms" or "13 s". */
static const char *duration_text(char room[16], uint64_t us)
{
	bool is_short = us < 1000000;
	double value = (double)us / (is_short ? 1e3 : 1e6);

	snprintf(room, 16, value < 10 ? "%.2g %s" : "%.0f %s", value,
		is_short ? "ms" : "s");
	return room;
}

/* Format a large number like "5.12 G". */
static const char *amount_text(char room[16], double amount)
{
	static const char units[] = " kMGTPEZY";
	size_t unit = 0;
	for (; amount >= 999.5 && units[unit + 1] != '\0'; unit++)
		amount /= 1000;
	snprintf(room, 16, "%.3g %c", amount, units[unit]);
	return room;
}

/* Draw the chain's engine and its final height, which stands above the nodes'
 * scores, because it is their sum. */
static void draw_total(
	struct line_writer *line, const struct model *model, unsigned chain)
{
	char text[40];
	unsigned end = columns_of(line->frame, model).state - 1;
	unsigned size = (unsigned)snprintf(text, sizeof(text), "final %llu",
		(unsigned long long)blocks_highest(model, chain, true));
	line_put(line, BOLD, "%s ", engine_name(model->engines[chain].now));
	if (end > size)
		line_pad(line, end - size);
	line_put(line, BOLD, "%s", text);
}

static void draw_head(
	struct frame *frame, const struct model *model, unsigned chain)
{
	static const struct {
		const char *name, *number;
		unsigned rank;
	} steps[] = {{"received", "received_us", 5},
		{"ordered", "ordered_us", 3}, {"final", "final_us", 2}};
	const struct observed_engine *engine = &model->engines[chain];
	struct pieces pieces = {0};
	uint64_t forks = model->totals[chain].forks;
	uint64_t reorganisations = 0, deepest = 0;
	char room[16];
	struct line_writer line = line_begin(frame);

	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_chain *observed_chain =
			&model->nodes[i].chains[chain];
		reorganisations += observed_chain->reorganisations;
		if (observed_chain->deepest > deepest)
			deepest = observed_chain->deepest;
	}

	draw_total(&line, model, chain);
	if (engine->next_from > 0)
		pieces_add(&pieces, 0, NOTICE, "  %s from block %llu on",
			engine_name(engine->next),
			(unsigned long long)engine->next_from);

	pieces_add(&pieces, 1, forks > 0 ? NOTICE : PLAIN, "  forks %llu",
		(unsigned long long)forks);
	pieces_add(&pieces, 1, reorganisations > 0 ? NOTICE : PLAIN,
		"  reorganised %llu", (unsigned long long)reorganisations);
	if (deepest > 0)
		pieces_add(&pieces, 4, NOTICE, " (deepest %llu)",
			(unsigned long long)deepest);

	for (size_t i = 0; i < 3; i++) {
		uint64_t us = model_median_wait(model, chain, steps[i].number);
		if (us > 0)
			pieces_add(&pieces, steps[i].rank, PLAIN, "  %s in %s",
				steps[i].name, duration_text(room, us));
	}

	line_put_pieces(&line, &pieces);
	line_end(&line);
}

/* ---- two chains side by side ---- */

/* Draw the chain's name and its totals, in columns of fixed width. */
static void draw_compared(
	struct frame *frame, const struct model *model, unsigned chain)
{
	const struct chain_totals *totals = &model->totals[chain];
	const struct observed_engine *engine = &model->engines[chain];
	uint64_t us = model_median_wait(model, chain, "final_us");
	struct pieces pieces = {0};
	char room[16];

	pieces_add(&pieces, 0, BOLD, "%s: %-4s", model_chain_name(model, chain),
		engine_name(engine->now));
	pieces_add(&pieces, 4, PLAIN, " %-8s",
		engine->now == CHAIN_POW   ? "(miners)"
		: engine->now == CHAIN_BFT ? "(voters)"
					   : "(leader)");
	pieces_add(&pieces, 0, BOLD, "  final in %-7s",
		us > 0 ? duration_text(room, us) : "?");
	pieces_add(&pieces, 1, totals->forks > 0 ? NOTICE : PLAIN,
		"  forks %-2llu", (unsigned long long)totals->forks);
	pieces_add(&pieces, 2, totals->reverted > 0 ? NOTICE : PLAIN,
		"  reverted %-3llu", (unsigned long long)totals->reverted);
	pieces_add(&pieces, 3, PLAIN, "  hashes %s",
		amount_text(room, (double)model_hashes(model, chain)));
	if (engine->next_from > 0)
		pieces_add(&pieces, 0, NOTICE, "  %s from block %llu on",
			engine_name(engine->next),
			(unsigned long long)engine->next_from);

	struct line_writer line = line_begin(frame);
	line_put_pieces(&line, &pieces);
	line_end(&line);
}

/* A genesis with two chains has one that starts with `raft`, and a mined one.
 */
static void draw_comparison(struct frame *frame, const struct model *model)
{
	char text[160 + 2 * PERCH_NAME_MAX];

	draw_compared(frame, model, CHAIN_RAFT);
	draw_compared(frame, model, CHAIN_POW);
	snprintf(text, sizeof(text),
		"A drone must hover until its clearance is final: briefly on "
		"%s, "
		"but long on %s, where miners can still revert the block.",
		model_chain_name(model, CHAIN_RAFT),
		model_chain_name(model, CHAIN_POW));
	lines_put(frame, PLAIN, text, 3);
}

void chains_draw_heads(struct frame *frame, const struct model *model)
{
	if (model->engines[CHAIN_RAFT].from > 0 &&
		model->engines[CHAIN_POW].from > 0) {
		draw_comparison(frame, model);
		return;
	}

	for (unsigned chain = 0; chain < CHAINS; chain++) {
		if (model->engines[chain].from > 0)
			draw_head(frame, model, chain);
	}
}

/* ---- the state of a node ---- */

static void add_work(
	struct pieces *pieces, const struct observed_chain *observed_chain)
{
	double work = (double)observed_chain_number(observed_chain, "work");
	double rate =
		(double)observed_chain_number(observed_chain, "hash_rate");
	char room[16];
	pieces_add(pieces, 6, PLAIN, "work %s  ", amount_text(room, work));
	if (rate > 0)
		pieces_add(
			pieces, 4, PLAIN, "%sH/s  ", amount_text(room, rate));
}

static void draw_down(
	struct line_writer *line, const struct observed_node *node)
{
	char room[12];
	if (node->liveness == LIVENESS_UNKNOWN) {
		line_put(line, DIM, "connecting");
		return;
	}
	line_put(line, BAD, "down since %s",
		clock_text(room, node->since, true));
	line_put(line, PLAIN, "  ");
	line_put_words(line, PLAIN, node->why, " ..");
}

/* Draw the most important state of a running node, if it has a special one. */
static void draw_state(struct line_writer *line, const struct model *model,
	const struct observed_node *node, unsigned chain)
{
	enum { CANDIDATE = 1, LEARNER = 3 };
	const char *silent = progress_fault(node);
	if (silent != NULL)
		line_put(line, BAD, "%s", silent);
	else if (fork_loses(model, chain, node))
		line_put(line, BAD, "loses");
	else if (node->role == LEARNER ||
		 (chain != CHAIN_POW && (node->role == MODEL_LEADER ||
						node->role == CANDIDATE)))
		line_put(line, BOLD, "%s", model_role(node->role));
	else if (node->chains[CHAIN_RAFT].is_reported &&
		 observed_chain_number(&node->chains[chain], "hash_rate") > 0)
		line_put(line, DIM, "mines");
}

static void draw_details(struct line_writer *line, const struct model *model,
	const struct observed_node *node, unsigned chain)
{
	struct pieces pieces = {0};
	const struct observed_chain *observed_chain = &node->chains[chain];
	unsigned engine = observed_chain_engine(observed_chain, chain).now;

	if (node->liveness != LIVENESS_UP) {
		if (observed_chain->is_reported)
			line_put(line, DIM, "was at height %llu",
				(unsigned long long)observed_chain->height);
		return;
	}

	if (engine == CHAIN_POW)
		add_work(&pieces, observed_chain);
	else if (engine != CHAIN_BFT)
		pieces_add(&pieces, 6, PLAIN, "term %llu  ",
			(unsigned long long)node->term);
	else if (node->term > 1)
		pieces_add(&pieces, 6, NOTICE, "round %llu  ",
			(unsigned long long)node->term);

	pieces_add(&pieces, 1, PLAIN, "height %llu",
		(unsigned long long)observed_chain->height);
	pieces_add(&pieces, 0, PLAIN, "  final %llu",
		(unsigned long long)observed_chain->final_height);

	uint64_t lag = blocks_highest(model, chain, true) -
		       observed_chain->final_height;
	if (lag > 0)
		pieces_add(&pieces, 0, NOTICE, "  lag %llu",
			(unsigned long long)lag);

	if (observed_chain->reorganisations > 0)
		pieces_add(&pieces, 5, NOTICE, "  reorganised %llu",
			(unsigned long long)observed_chain->reorganisations);
	pieces_add(&pieces, 2, PLAIN, "  mempool %u", node->mempool);
	pieces_add(&pieces, 3, PLAIN, "  peers %u", node->peers);

	line_put_pieces(line, &pieces);
}

/* ---- all nodes ---- */

/* True if the view has lines for this chain of the node. A node that has not
 * reported any chain gets lines for that of `raft`. */
static bool is_drawn(
	const struct observed_node *node, unsigned chain, enum node_rows each)
{
	const struct observed_chain *first = &node->chains[CHAIN_RAFT];

	/* With one row, a node shows the chain whose blocks it makes. */
	if (each == ROW_FOR_EACH_NODE && node->chains[CHAIN_POW].is_reported &&
		first->is_reported &&
		observed_chain_engine(first, CHAIN_RAFT).now != CHAIN_BFT)
		return chain ==
		       (node->role == MODEL_LEADER ? CHAIN_RAFT : CHAIN_POW);
	return node->chains[chain].is_reported ||
	       &node->chains[chain] == model_first_chain(node);
}

/* Draw a node's mark and name, or the name of its second chain. The score is of
 * the chain whose blocks are verified. */
static void draw_label(struct line_writer *line, const struct model *model,
	const struct observed_node *node, unsigned chain, bool is_second)
{
	size_t index = (size_t)(node - model->nodes);
	unsigned end = columns_of(line->frame, model).state - 1;
	char score[24];

	if (is_second) {
		line_pad(line, MARK_COLUMNS);
		line_put(line, DIM, "%.*s", (int)(end - MARK_COLUMNS - 4),
			model_chain_name(model, chain));
	} else {
		line_put(line, node_style(index), "%c", node_mark(index));
		line_put(line, BOLD, " %s", node->name);
	}

	if (chain != model->chain)
		return;
	unsigned size = (unsigned)snprintf(
		score, sizeof(score), "%llu", (unsigned long long)node->score);
	line_pad(line, end - size);
	line_put(line, BOLD, "%s", score);
}

static void draw_node(struct frame *frame, const struct model *model,
	const struct observed_node *node, unsigned chain, enum node_rows each)
{
	struct columns columns = columns_of(frame, model);
	struct block_range range =
		blocks_range(frame, model, chain, columns.blocks);
	struct line_writer line = line_begin(frame);
	bool is_second = chain != 0 && is_drawn(node, 0, each);

	draw_label(&line, model, node, chain, is_second);
	line_pad(&line, columns.state);

	if (node->liveness != LIVENESS_UP) {
		draw_down(&line, node);
	} else {
		if (columns.blocks > columns.state)
			draw_state(&line, model, node, chain);
		line_pad(&line, columns.blocks);
		blocks_draw(&line, model, &node->chains[chain], chain, &range);
	}

	line_end(&line);
}

static bool has_branch(const struct frame *frame, const struct model *model,
	const struct observed_node *node, unsigned chain, int64_t now)
{
	struct block_range range = blocks_range(
		frame, model, chain, columns_of(frame, model).blocks);
	return node->liveness == LIVENESS_UP &&
	       branch_is_shown(&node->chains[chain], &range, now);
}

static void draw_branch(struct frame *frame, const struct model *model,
	const struct observed_node *node, unsigned chain)
{
	const struct branch *reverted = &node->chains[chain].reverted;
	struct block_range range = blocks_range(
		frame, model, chain, columns_of(frame, model).blocks);
	struct line_writer line = line_begin(frame);
	char room[12];
	line_pad(&line, MARK_COLUMNS);
	line_put(&line, NOTICE, "reverted %s",
		clock_text(room, reverted->time, true));
	branch_draw(&line, model, reverted, chain, &range);
	line_end(&line);
}

static void draw_chains(struct frame *frame, const struct model *model,
	const struct observed_node *node, enum node_rows each, int64_t now)
{
	for (unsigned chain = 0; chain < CHAINS; chain++) {
		if (!is_drawn(node, chain, each))
			continue;
		draw_node(frame, model, node, chain, each);
		if (has_branch(frame, model, node, chain, now))
			draw_branch(frame, model, node, chain);
		if (each != ROWS_WITH_DETAILS)
			continue;
		struct line_writer line = line_begin(frame);
		line_pad(&line, MARK_COLUMNS);
		draw_details(&line, model, node, chain);
		line_end(&line);
	}
}

static unsigned node_rows(const struct frame *frame, const struct model *model,
	const struct observed_node *node, enum node_rows each, int64_t now)
{
	unsigned count = 0;
	for (unsigned chain = 0; chain < CHAINS; chain++) {
		if (is_drawn(node, chain, each))
			count += (each == ROWS_WITH_DETAILS ? 2U : 1U) +
				 has_branch(frame, model, node, chain, now);
	}
	return count;
}

/* Nodes that do not fit are counted in the last line. */
void chains_draw_nodes(struct frame *frame, const struct model *model,
	enum node_rows each, int64_t now)
{
	size_t count = model->node_count;
	for (size_t i = 0; i < count; i++) {
		const struct observed_node *node = &model->nodes[i];
		unsigned end =
			frame->count + node_rows(frame, model, node, each, now);
		if (end + (i + 1 < count) > frame->rows) {
			struct line_writer line = line_begin(frame);
			line_put(&line, DIM, "and %zu more nodes", count - i);
			line_end(&line);
			return;
		}
		draw_chains(frame, model, node, each, now);
	}
}

unsigned chains_rows(
	const struct frame *frame, const struct model *model, int64_t now)
{
	unsigned count = 0;
	for (size_t i = 0; i < model->node_count; i++)
		count += node_rows(frame, model, &model->nodes[i],
			ROW_FOR_EACH_CHAIN, now);
	return count;
}
