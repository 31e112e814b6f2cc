/* observer/line_writer.c -- write one line of a frame.
 *
 * A line's width is counted in columns, not in bytes, because escape sequences
 * take no room on the screen. Text that is too long is cut between words.
 */
#include "line_writer.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"

/* Each text is readable on a dark and on a light terminal. The nodes' colours
 * are those that stay most different for people with any kind of colour
 * blindness. */
static const char *const escapes[][NODE + NODE_STYLES] = {
	[COLOURS_8] = {"\033[0m", "\033[0;1m", "\033[0;2m", "\033[0;35m",
		"\033[0;1;31m", "\033[0;1;37;41m", "\033[0;37;44m",
		"\033[0;30;43m", "\033[0;30;46m", "\033[0;37;45m",
		"\033[0;30;47m", "\033[0;30;42m", "\033[0;37;41m", "\033[0;7m"},
	[COLOURS_256] = {"\033[0m", "\033[0;1m", "\033[0;2m",
		"\033[0;38;5;130m", "\033[0;1;38;5;160m", "\033[0;1;37;41m",
		"\033[0;38;5;231;48;5;27m", "\033[0;38;5;16;48;5;208m",
		"\033[0;38;5;16;48;5;117m", "\033[0;38;5;16;48;5;228m",
		"\033[0;38;5;231;48;5;90m", "\033[0;38;5;16;48;5;246m",
		"\033[0;38;5;16;48;5;29m", "\033[0;38;5;16;48;5;205m"},
};

static const char *escape(const struct line_writer *line, enum style style)
{
	const char *found = escapes[line->frame->colours][style];
	return found == NULL ? "" : found;
}

static void put_raw(struct line_writer *line, const char *bytes, size_t count)
{
	/* Keep room for the escape sequence that ends the line. */
	if (line->text == NULL || line->used + count + 8 > RENDER_LINE_BYTES)
		return;
	memcpy(line->text + line->used, bytes, count);
	line->used += count;
	line->text[line->used] = '\0';
}

void line_put(
	struct line_writer *line, enum style style, const char *format, ...)
{
	char text[512];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);

	if (style != line->style)
		put_raw(line, escape(line, style), strlen(escape(line, style)));
	line->style = style;

	for (const char *at = text; *at != '\0'; at++) {
		/* Text from other parties must not control the terminal. */
		char letter = *at < ' ' || *at > '~' ? '?' : *at;
		if (line->column == line->frame->columns)
			return;
		put_raw(line, &letter, 1);
		line->column++;
	}
}

void line_pad(struct line_writer *line, unsigned column)
{
	if (line->column < column)
		line_put(line, PLAIN, "%*s", (int)(column - line->column), "");
}

static unsigned columns_left(const struct line_writer *line)
{
	return line->frame->columns - line->column;
}

const char *line_put_words(struct line_writer *line, enum style style,
	const char *text, const char *mark)
{
	size_t size = strlen(text), room = columns_left(line),
	       kept = strlen(mark);

	if (size <= room) {
		line_put(line, style, "%s", text);
		return text + size;
	}
	size = room > kept ? room - kept : 0;
	while (size > 0 && text[size] != ' ')
		size--;
	/* Cut a word only if it is longer than half a line. */
	if (size == 0 && strcspn(text, " ") > line->frame->columns / 2)
		size = room > kept ? room - kept : room;
	line_put(line, style, "%.*s%s", (int)size, text, mark);
	return text + size + (text[size] == ' ');
}

void pieces_add(struct pieces *pieces, unsigned rank, enum style style,
	const char *format, ...)
{
	struct piece *piece = &pieces->list[pieces->count++];
	va_list arguments;

	CHECK(pieces->count <= PIECES_MAX);
	piece->rank = rank;
	piece->style = style;
	va_start(arguments, format);
	vsnprintf(piece->text, sizeof(piece->text), format, arguments);
	va_end(arguments);
}

void line_put_pieces(struct line_writer *line, const struct pieces *pieces)
{
	unsigned limit = 0;
	size_t size = 0;

	for (size_t i = 0; i < pieces->count; i++) {
		size += strlen(pieces->list[i].text);
		if (pieces->list[i].rank > limit)
			limit = pieces->list[i].rank;
	}
	for (; size > columns_left(line) && limit > 0; limit--) {
		for (size_t i = 0; i < pieces->count; i++) {
			if (pieces->list[i].rank == limit)
				size -= strlen(pieces->list[i].text);
		}
	}
	for (size_t i = 0; i < pieces->count; i++) {
		const struct piece *piece = &pieces->list[i];

		if (piece->rank <= limit)
			line_put(line, piece->style, "%s", piece->text);
	}
}

struct line_writer line_begin(struct frame *frame)
{
	struct line_writer line = {.frame = frame};
	if (frame->count < frame->rows) {
		line.text = frame->lines[frame->count++];
		line.text[0] = '\0';
	}
	return line;
}

void line_end(struct line_writer *line)
{
	if (line->text != NULL && line->style != PLAIN)
		memcpy(line->text + line->used, escape(line, PLAIN),
			strlen(escape(line, PLAIN)) + 1);
}

void lines_put(
	struct frame *frame, enum style style, const char *text, unsigned rows)
{
	for (; rows > 0 && *text != '\0'; rows--) {
		struct line_writer line = line_begin(frame);
		text = line_put_words(
			&line, style, text, rows == 1 ? " .." : "");
		line_end(&line);
	}
}
