/* observer/render.c -- draw the view: totals, the nodes' chains, the timetable
 * of the next hour, and the last events. Lines that do not fit are left out
 * from the end.
 */
#include "render.h"

#include <stdio.h>
#include <string.h>

#include "chains.h"
#include "events.h"
#include "ledger/block.h"
#include "monitor/ahead.h"
#include "monitor/replay_cache.h"
#include "pad_text.h"

enum {
	ROWS_MIN = 4, /* lines for the last events */
	ALARM_ROWS = 4,
	PADS_MIN = 6,
	BEHIND_BLOCKS = 200, /* a smaller lag is normal under load */
	LABEL_MAX = 20,
	TICK_MIN = 10,
	CELLS_MIN = 20,    /* minimum width of the timetable's bars */
	MORE_COLUMNS = 13, /* width of "  and 99 more" */
};

/* ---- totals ---- */

static void draw_address(
	struct frame *frame, const char *address, const char *purpose)
{
	struct pieces pieces = {0};

	if (address == NULL)
		return;

	struct line_writer line = line_begin(frame);
	line_put(&line, PLAIN, "%s", address);
	pieces_add(&pieces, 1, DIM, "  %s", purpose);
	line_put_pieces(&line, &pieces);
	line_end(&line);
}

/* Return the topology that all running nodes report, or NULL. */
static const char *topology_of(const struct model *model)
{
	static const char *const names[] = {NULL, "star", "mesh"};
	uint64_t agreed = UINT64_MAX;

	for (size_t i = 0; i < model->node_count; i++) {
		const struct observed_node *node = &model->nodes[i];
		uint64_t own = observed_chain_number(
			model_first_chain(node), "topology");

		if (node->liveness == LIVENESS_UP)
			agreed =
				agreed == UINT64_MAX || agreed == own ? own : 0;
	}
	return agreed < 3 ? names[agreed] : NULL;
}

/* A demo also names the other topology. Without a leader, there is no choice.
 */
static void add_topology(struct pieces *pieces, const struct frame *frame,
	const struct model *model)
{
	const char *topology = topology_of(model);
	unsigned engine = model->engines[model->chain].now;

	if (topology == NULL)
		return;
	pieces_add(pieces, 1, PLAIN, "  topology %s", topology);
	if (frame->directory != NULL &&
		(engine == CHAIN_RAFT || engine == CHAIN_ETCD))
		pieces_add(pieces, 2, DIM, " (or --topology %s)",
			strcmp(topology, "star") == 0 ? "mesh" : "star");
}

static void draw_head(
	struct frame *frame, const struct model *model, int64_t now)
{
	char room[12];
	struct pieces pieces = {0};
	struct line_writer line = line_begin(frame);

	pieces_add(&pieces, 0, BOLD, "Perch %s", model->network);
	pieces_add(&pieces, 1, PLAIN, "  %s UTC", clock_text(room, now, true));
	if (!frame->chains_only)
		pieces_add(&pieces, 3, PLAIN, "  %.1f tx/s",
			model_rate(model, now));
	if (model->height > 0 &&
		model->confirmed > model->height + BEHIND_BLOCKS)
		pieces_add(&pieces, 0, BOLD,
			"  catching up: block %llu of %llu",
			(unsigned long long)model->height,
			(unsigned long long)model->confirmed);
	add_topology(&pieces, frame, model);
	if (frame->directory != NULL)
		pieces_add(&pieces, 2, PLAIN, "  %s", frame->directory);
	line_put_pieces(&line, &pieces);
	line_end(&line);

	draw_address(frame, frame->desk, "book a flight");
	draw_address(frame, frame->page, "the same in the browser");
	draw_address(frame, frame->hint, "for perch-wallet");
	if (frame->publisher != NULL) {
		char purpose[RENDER_LINE_BYTES];
		snprintf(purpose, sizeof(purpose),
			"subscribe; key: %s publisher", frame->launcher);
		draw_address(frame, frame->publisher, purpose);
	}

	if (model->alarms > 0) {
		char alarm[ALARM_SIZE + 8];
		snprintf(alarm, sizeof(alarm), "ALARM %s", model->alarm);
		lines_put(frame, ALARM, alarm, ALARM_ROWS);
	}

	int64_t ahead = model_ahead(model, now);
	if (ahead > 0) {
		char text[AHEAD_TEXT_SIZE];
		lines_put(frame, ALARM, ahead_text(text, ahead), ALARM_ROWS);
	}

	unsigned percent = model_replay_cache_full(model);
	if (percent > 0) {
		char text[REPLAY_CACHE_TEXT_SIZE];
		lines_put(frame, ALARM, replay_cache_text(text, percent),
			ALARM_ROWS);
	}
}

static bool is_before(
	const struct observed_party *a, const struct observed_party *b)
{
	return a->granted > b->granted || (a->granted == b->granted && a < b);
}

/* Return the next operator in order of granted operations, or NULL. */
static const struct observed_party *next_operator(
	const struct model *model, const struct observed_party *last)
{
	const struct observed_party *next = NULL;

	for (size_t i = 0; i < model->party_count; i++) {
		const struct observed_party *party = &model->parties[i];

		if (party->is_operator &&
			(last == NULL || is_before(last, party)) &&
			(next == NULL || is_before(party, next)))
			next = party;
	}
	return next;
}

static void draw_operators(struct frame *frame, const struct model *model)
{
	struct line_writer line = line_begin(frame);
	unsigned left = 0;

	line_put(&line, PLAIN, "granted %llu  refused %llu",
		(unsigned long long)model->granted,
		(unsigned long long)model->refused);

	for (size_t i = 0; i < model->party_count; i++)
		left += model->parties[i].is_operator;

	for (const struct observed_party *party = next_operator(model, NULL);
		party != NULL; party = next_operator(model, party), left--) {
		int size = snprintf(NULL, 0, "  %s %llu", party->name,
			(unsigned long long)party->granted);
		if (line.column + (unsigned)size + MORE_COLUMNS >
			frame->columns)
			break;
		line_put(&line, PLAIN, "  %s %llu", party->name,
			(unsigned long long)party->granted);
	}

	struct pieces rest = {0};
	if (left > 0)
		pieces_add(&rest, 1, DIM, "  and %u more", left);
	if (model->first_height > 1)
		pieces_add(&rest, 2, DIM, "  since block %llu",
			(unsigned long long)model->first_height);
	line_put_pieces(&line, &rest);
	line_end(&line);
}

/* ---- the timetable ---- */

static unsigned label_width(const struct model *model)
{
	size_t widest = 8;
	for (size_t i = 0; i < model->row_count; i++) {
		const struct row *row = &model->rows[i];
		size_t size = strlen(row->port) + 1 + strlen(row->pad.name);
		widest = size > widest ? size : widest;
	}
	return (unsigned)(widest > LABEL_MAX ? LABEL_MAX : widest) + 1;
}

/* Columns of the timetable: a pad's name, its state now, and the hour that
 * begins at `from`. */
struct text_table {
	unsigned state_column, hour_column;
	int64_t from, now;
};

static void draw_axis(struct frame *frame, const struct model *model,
	const struct text_table *table)
{
	char room[12];
	struct line_writer line = line_begin(frame);

	if (model->first_height == 0 && model->is_stale)
		line_put(&line, DIM, "waiting");
	else if (model->is_stale)
		line_put(&line, BAD, "STALE");
	else
		line_put(&line, PLAIN, "pads");

	unsigned cells = frame->columns - table->hour_column;
	for (unsigned minute = 0; minute < 60; minute += TICK_MIN) {
		unsigned at = table->hour_column + minute * cells / 60;
		if (at + 6 > frame->columns || at <= line.column)
			continue;
		line_pad(&line, at);
		line_put(&line, DIM, "%s",
			clock_text(room, table->from + minute * 60000, false));
	}
	line_end(&line);
}

/* Find the character cells [first, last) of a reservation's bar. `cells`: width
 * of the whole hour. Return false if the bar is outside the hour. */
static bool cells_of(const struct perch_reservation *r, int64_t from,
	unsigned cells, unsigned *first, unsigned *last)
{
	int64_t start = r->start - from, stop = r->end - from;
	if (stop <= 0 || start >= MODEL_SPAN_MS)
		return false;
	start = start < 0 ? 0 : start;
	stop = stop > MODEL_SPAN_MS ? MODEL_SPAN_MS : stop;
	*first = (unsigned)(start * cells / MODEL_SPAN_MS);
	*last = (unsigned)((stop * cells + MODEL_SPAN_MS - 1) / MODEL_SPAN_MS);
	return *first < *last;
}

/* Draw a booking's bar, with as much of the operator's name as fits. */
static void paint(char *row, enum style *styles, const char *name,
	enum style style, unsigned first, unsigned last)
{
	size_t size = strlen(name), at = 0;
	for (unsigned i = first; i < last; i++) {
		styles[i] = style;
		if (i == first && last - first > 1)
			row[i] = '|';
		else
			row[i] = at < size ? name[at] : '=';
		at += i > first || last - first == 1;
	}
}

/* Draw a pad's name, shortened if it is too long, and its state now. */
static void draw_pad(struct line_writer *line, const struct model *model,
	size_t index, const struct text_table *table)
{
	char text[PAD_TEXT_COLUMNS], name[2 * PERCH_NAME_MAX + 4];
	const struct row *row = &model->rows[index];
	int size =
		snprintf(name, sizeof(name), "%s/%s", row->port, row->pad.name);
	int most = (int)table->state_column - 1;
	line_put(line, PLAIN, "%.*s%s", size > most ? most - 1 : size, name,
		size > most ? "~" : "");
	if (table->hour_column > table->state_column) {
		enum style style = pad_text(model, index, table->now, text);
		line_pad(line, table->state_column);
		line_put(line, style, "%s", text);
	}
	line_pad(line, table->hour_column);
}

static void draw_row(struct frame *frame, const struct model *model,
	size_t index, const struct text_table *table)
{
	char text[RENDER_COLUMNS_MAX];
	enum style styles[RENDER_COLUMNS_MAX];
	unsigned cells = frame->columns - table->hour_column, first, last;

	memset(text, '.', sizeof(text));
	for (unsigned i = 0; i < cells; i++)
		styles[i] = DIM;

	for (size_t i = 0; i < model->booking_count; i++) {
		const struct booking *booking = &model->bookings[i];
		if (booking->row != index ||
			!cells_of(&booking->reservation, table->from, cells,
				&first, &last))
			continue;

		const char *name = booking->operator_name;
		enum style style = booking->reservation.state == PERCH_CONFIRMED
					   ? PLAIN
					   : NOTICE;
		paint(text, styles, name[0] == '\0' ? "?" : name, style, first,
			last);
	}

	struct line_writer line = line_begin(frame);
	draw_pad(&line, model, index, table);
	for (unsigned i = 0; i < cells; i++)
		line_put(&line, styles[i], "%c", text[i]);
	line_end(&line);
}

/* Choose `count` pads: first those that have a state to show, and then those
 * whose next reservation starts soonest. */
static void choose_rows(bool chosen[MODEL_ROWS_MAX], const struct model *model,
	size_t count, int64_t now)
{
	int64_t next[MODEL_ROWS_MAX];
	char text[PAD_TEXT_COLUMNS];

	for (size_t i = 0; i < model->row_count; i++) {
		pad_text(model, i, now, text);
		next[i] = text[0] != '\0' ? 0 : INT64_MAX;
	}
	for (size_t i = 0; i < model->booking_count; i++) {
		const struct booking *booking = &model->bookings[i];

		if (booking->row < model->row_count &&
			booking->reservation.start < next[booking->row])
			next[booking->row] = booking->reservation.start;
	}

	for (size_t i = 0; i < model->row_count; i++) {
		size_t rank = 0;

		for (size_t j = 0; j < model->row_count; j++)
			rank += next[j] < next[i] ||
				(next[j] == next[i] && j < i);
		chosen[i] = rank < count;
	}
}

static void draw_timetable(struct frame *frame, const struct model *model,
	unsigned rows, int64_t now)
{
	struct text_table table = {.state_column = label_width(model),
		.from = now - now % 60000,
		.now = now};
	unsigned wide = table.state_column + PAD_TEXT_COLUMNS;
	bool shows_state =
		pad_text_any(model, now) && frame->columns >= wide + CELLS_MIN;
	size_t shown = model->row_count;
	size_t hidden = model->rows_left_out;

	table.hour_column = shows_state ? wide : table.state_column;
	if (rows < 2 || frame->columns < table.hour_column + CELLS_MIN)
		return;

	if (shown + 1 + (hidden > 0) > rows) {
		hidden += shown - (rows - 2);
		shown = rows - 2;
	}

	bool chosen[MODEL_ROWS_MAX] = {0};
	choose_rows(chosen, model, shown, now);
	draw_axis(frame, model, &table);
	for (size_t i = 0; i < model->row_count; i++) {
		if (chosen[i])
			draw_row(frame, model, i, &table);
	}
	if (hidden > 0) {
		struct line_writer line = line_begin(frame);
		line_put(&line, DIM, "and %zu more pads", hidden);
		line_end(&line);
	}
}

void render(struct frame *frame, const struct model *model, int64_t now)
{
	frame->count = 0;
	if (frame->columns > RENDER_COLUMNS_MAX)
		frame->columns = RENDER_COLUMNS_MAX;
	if (frame->rows > RENDER_ROWS_MAX)
		frame->rows = RENDER_ROWS_MAX;

	draw_head(frame, model, now);
	if (!frame->chains_only)
		draw_operators(frame, model);
	chains_draw_heads(frame, model);

	/* Use as many lines for each node as leave room for the timetable and
	 * the last events. */
	unsigned others = frame->chains_only ? 0 : PADS_MIN + 1 + ROWS_MIN;
	unsigned nodes = chains_rows(frame, model, now);
	enum node_rows each = ROW_FOR_EACH_NODE;
	if (frame->count + 2 * nodes + others <= frame->rows)
		each = ROWS_WITH_DETAILS;
	else if (frame->count + nodes + others <= frame->rows)
		each = ROW_FOR_EACH_CHAIN;
	chains_draw_nodes(frame, model, each, now);

	unsigned left = frame->rows - frame->count;
	if (!frame->chains_only && left > ROWS_MIN)
		draw_timetable(frame, model, left - ROWS_MIN, now);
	events_draw(frame, model);
}

void render_keys(struct frame *frame, bool paused)
{
	frame->count = 0;
	struct line_writer line = line_begin(frame);
	if (paused)
		line_put(&line, ALARM, "paused");
	line_put(&line, PLAIN, "%s  q quit", paused ? "  p go on" : "p pause");
	line_end(&line);
}
