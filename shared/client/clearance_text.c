/* client/clearance_text.c -- read the text of a clearance's QR code.
 *
 * The first byte shows the form: a file begins with a byte above 0x90 (msgpack
 * array), and base45 with ASCII.
 */
#include "client/clearance_text.h"

#include <string.h>

#include "base/base45.h"
#include "base/text_file.h"

/* The length of the longest file's text: the last byte alone has 2 letters. */
enum { TEXT_MAX = PERCH_CLEARANCE_BYTES_MAX / 2 * 3 + 2 };

static bool is_space(uint8_t c)
{
	return c == ' ' || (c >= '\t' && c <= '\r');
}

/* Decode base45 in upper or lower case, with white space around it. Nothing is
 * lost: base45 has no lower case, the text of a clearance begins with J or 5,
 * and no number ends with the digit for a space. */
static size_t read_base45(
	uint8_t room[PERCH_CLEARANCE_BYTES_MAX], struct view text)
{
	char upper[TEXT_MAX];
	size_t size;

	for (; text.size > 0 && is_space(text.data[0]); text.size--)
		text.data++;
	while (text.size > 0 && is_space(text.data[text.size - 1]))
		text.size--;
	if (text.size > TEXT_MAX)
		return 0;
	for (size_t i = 0; i < text.size; i++) {
		bool lower = text.data[i] >= 'a' && text.data[i] <= 'z';

		upper[i] = (char)(text.data[i] - (lower ? 'a' - 'A' : 0));
	}
	return base45_decode(room, &size, view_of(upper, text.size)) == ERR_OK
		       ? size
		       : 0;
}

static struct view skip(struct view text, const char *start)
{
	size_t size = strlen(start);

	if (text.size < size || memcmp(text.data, start, size) != 0)
		return text;
	return view_of(text.data + size, text.size - size);
}

struct view clearance_text_read(
	uint8_t room[PERCH_CLEARANCE_BYTES_MAX], struct view given)
{
	struct view text = given;

	if (!text_file_decode(&text))
		return given;
	text = skip(text, "QR-Code:"); /* printed by zbarimg */
	if (text.size > 0 && text.data[0] >= 0x80)
		return given;
	return view_of(room, read_base45(room, text));
}
