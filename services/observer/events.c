/* observer/events.c -- choose and draw the last events. */
#include "events.h"

#include <string.h>

#include "monitor/describe.h"

/* True if the node was down before this happening. */
static bool was_down(
	const struct model *model, uint64_t oldest, uint64_t number)
{
	const struct happening *up =
		&model->happenings[number % MODEL_HAPPENINGS_MAX];
	while (number-- > oldest) {
		const struct happening *before =
			&model->happenings[number % MODEL_HAPPENINGS_MAX];
		if (before->kind == HAPPENED_NODE && !before->up &&
			strcmp(before->node, up->node) == 0)
			return true;
	}
	return false;
}

static bool is_important(
	const struct model *model, uint64_t oldest, uint64_t number)
{
	const struct happening *happening =
		&model->happenings[number % MODEL_HAPPENINGS_MAX];
	switch (happening->kind) {
	case HAPPENED_FORK:
	case HAPPENED_REORGANISATION:
	case HAPPENED_ENGINE:
		return true;
	case HAPPENED_NODE:
		return !happening->up || was_down(model, oldest, number);
	case HAPPENED_ROLE:
		return happening->role == MODEL_LEADER;
	}
	return false;
}

static void draw_event(
	struct frame *frame, int64_t time, enum style style, const char *text)
{
	char room[12];
	struct line_writer line = line_begin(frame);
	line_put(&line, DIM, "%s ", clock_text(room, time, true));
	line_put_words(&line, style, text, " ..");
	line_end(&line);
}

/* Use half of the lines, or all if the view shows no operations. */
static void draw_happenings(struct frame *frame, const struct model *model)
{
	unsigned rows = frame->rows - frame->count;
	unsigned end =
		frame->count + (frame->chains_only ? rows : (rows + 1) / 2);
	uint64_t number = model->happening_count;
	uint64_t oldest = number < MODEL_HAPPENINGS_MAX
				  ? 0
				  : number - MODEL_HAPPENINGS_MAX;

	while (number-- > oldest && frame->count < end) {
		char text[HAPPENING_TEXT_SIZE];
		const struct happening *happening =
			&model->happenings[number % MODEL_HAPPENINGS_MAX];
		if (is_important(model, oldest, number))
			draw_event(frame, happening->time, BOLD,
				happening_text(text, model, happening));
	}
}

static void draw_notes(struct frame *frame, const struct model *model)
{
	uint64_t kept = model->note_count < MODEL_NOTES_MAX ? model->note_count
							    : MODEL_NOTES_MAX;
	for (uint64_t i = 1; i <= kept && frame->count < frame->rows; i++) {
		const struct note *note =
			&model->notes[(model->note_count - i) %
				      MODEL_NOTES_MAX];
		draw_event(frame, note->time, note->refused ? NOTICE : PLAIN,
			note->text);
	}
}

void events_draw(struct frame *frame, const struct model *model)
{
	draw_happenings(frame, model);
	if (!frame->chains_only)
		draw_notes(frame, model);
}
