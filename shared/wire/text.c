/* wire/text.c -- UTF-8 validation and detection of invisible characters. */
#include "wire/wire.h"

#include <string.h>

/* Decode the first UTF-8 sequence of `size` bytes. Return its length, or 0 if
 * it is invalid (Unicode, table 3-7). */
static size_t decode(const uint8_t *at, size_t size, uint32_t *code)
{
	static const uint8_t masks[] = {0, 0x7f, 0x1f, 0x0f, 0x07};
	static const uint32_t least[] = {0, 0, 0x80, 0x800, 0x10000};
	uint8_t head = at[0];
	size_t length = head < 0x80 ? 1 : head < 0xe0 ? 2 : head < 0xf0 ? 3 : 4;

	if ((head >= 0x80 && head < 0xc0) || head >= 0xf8 || size < length)
		return 0;
	*code = head & masks[length];
	for (size_t i = 1; i < length; i++) {
		if ((at[i] & 0xc0) != 0x80)
			return 0;
		*code = *code << 6 | (at[i] & 0x3f);
	}
	/* Refuse overlong forms, surrogates and numbers that are too large. */
	if (*code < least[length] || (*code >= 0xd800 && *code <= 0xdfff) ||
		*code > 0x10ffff)
		return 0;
	return length;
}

bool text_is_utf8(struct view text)
{
	size_t at = 0;
	uint32_t code;

	while (at < text.size) {
		size_t length = 1; /* most characters are ASCII */

		if (text.data[at] >= 0x80)
			length = decode(text.data + at, text.size - at, &code);
		if (length == 0)
			return false;
		at += length;
	}
	return true;
}

/* Hidden characters: controls, line and paragraph separators, and Unicode's
 * Default_Ignorable_Code_Point (direction marks, joiners, fillers, variation
 * selectors, tags). */
static const struct {
	uint32_t first, last;
} hidden[] = {
	{0x0, 0x1f},
	{0x7f, 0x9f},
	{0xad, 0xad},
	{0x34f, 0x34f},
	{0x61c, 0x61c},
	{0x115f, 0x1160},
	{0x17b4, 0x17b5},
	{0x180b, 0x180f},
	{0x200b, 0x200f},
	{0x2028, 0x202e},
	{0x2060, 0x206f},
	{0x3164, 0x3164},
	{0xfe00, 0xfe0f},
	{0xfeff, 0xfeff},
	{0xffa0, 0xffa0},
	{0xfff0, 0xfffb},
	{0x1bca0, 0x1bca3},
	{0x1d173, 0x1d17a},
	{0xe0000, 0xe0fff},
};

struct character text_first(struct view text)
{
	struct character first = {.visible = true};

	first.size = decode(text.data, text.size, &first.code);
	if (first.size == 0)
		return (struct character){.size = 1, .code = 0xfffd};
	for (size_t i = 0; i < sizeof(hidden) / sizeof(hidden[0]); i++) {
		if (first.code >= hidden[i].first &&
			first.code <= hidden[i].last)
			first.visible = false;
	}
	return first;
}

bool text_is_plain(struct view text)
{
	size_t at = 0;

	while (at < text.size) {
		struct character next =
			text_first(view_of(text.data + at, text.size - at));

		if (!next.visible)
			return false;
		at += next.size;
	}
	return true;
}

void text_make_plain(char *text)
{
	char *to = text;
	const char *from = text;

	while (*from != '\0') {
		struct character next = text_first(view_text(from));

		if (next.visible)
			memmove(to, from, next.size);
		else
			*to = '?';
		to += next.visible ? next.size : 1;
		from += next.size;
	}
	*to = '\0';
}
