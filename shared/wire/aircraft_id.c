/* wire/aircraft_id.c -- converts the spellings of an aircraft's id to one. */
#include "wire/aircraft_id.h"

#include <string.h>

#include "po/po.h"
#include "wire/wire.h"

enum {
	MARK_SIZE = 12, /* a Japanese registration mark: JU and 10 more */
	MAKER_SIZE = 4, /* the maker's code in a serial number */
};

/* Return a letter or a sign of ASCII for its full-width form, and a capital for
 * a small letter. */
static uint32_t fold(uint32_t code)
{
	if (code >= 0xff01 && code <= 0xff5e)
		code -= 0xff01 - '!';
	return code >= 'a' && code <= 'z' ? code - ('a' - 'A') : code;
}

/* Remote ID pads an id with NUL. A Japanese keyboard gives U+30FC or U+2212 for
 * a hyphen, and U+3000 for a space. */
static bool is_separator(uint32_t code)
{
	return code == '\0' || (code >= '\t' && code <= '\r') || code == ' ' ||
	       code == '-' || code == '.' || code == '_' || code == 0xa0 ||
	       (code >= 0x2010 && code <= 0x2015) || code == 0x2212 ||
	       code == 0x3000 || code == 0x30fc;
}

/* True for the shape of ANSI/CTA-2063-A: the maker's code, a hexadecimal digit
 * from 1 to F, and that many more characters. */
static bool is_serial(const char *id, size_t size)
{
	if (size <= MAKER_SIZE + 1 || size > MAKER_SIZE + 1 + 0xf)
		return false;

	char length = id[MAKER_SIZE] == 'I' ? '1' : id[MAKER_SIZE];
	return length == "0123456789ABCDEF"[size - MAKER_SIZE - 1];
}

enum err aircraft_id_read(struct aircraft_id *out, struct view text)
{
	struct aircraft_id id = {""};
	size_t size = 0;

	for (size_t at = 0; at < text.size;) {
		struct character next =
			text_first(view_of(text.data + at, text.size - at));
		uint32_t code = fold(next.code);

		at += next.size;
		if (is_separator(code))
			continue;
		if ((code < '0' || code > '9') && (code < 'A' || code > 'Z'))
			return ERR_ENCODING;
		if (size == AIRCRAFT_ID_MAX)
			return ERR_LENGTH;
		id.text[size++] = (char)code;
	}
	if (size == 0 && text.size > 0)
		return ERR_ENCODING;

	/* Remote ID sends a Japanese mark with "JA." before it. */
	if (size == 2 + MARK_SIZE && memcmp(id.text, "JAJU", 4) == 0) {
		size -= 2;
		memmove(id.text, id.text + 2, size + 2);
	}

	/* A serial number has no O and no I, so somebody has misread a digit.
	 */
	if (is_serial(id.text, size)) {
		for (char *at = id.text; *at != '\0'; at++) {
			if (*at == 'O' || *at == 'I')
				*at = *at == 'O' ? '0' : '1';
		}
	}
	*out = id;
	return ERR_OK;
}

struct view aircraft_id_or_text(struct aircraft_id *room, struct view text)
{
	return aircraft_id_read(room, text) == ERR_OK ? view_text(room->text)
						      : text;
}

bool aircraft_id_is_canonical(struct view text)
{
	struct aircraft_id id;

	return aircraft_id_read(&id, text) == ERR_OK &&
	       view_equal(view_text(id.text), text);
}

const char *aircraft_id_advice(enum err err, bool japanese)
{
	if (err == ERR_LENGTH)
		return po_text(japanese,
			"an aircraft's id has at most 32 letters and digits; "
			"give its registration mark or serial number");
	return po_text(japanese,
		"an aircraft's id may contain only the letters A to "
		"Z and digits; give its serial number, or its "
		"registration mark, like JU1234567890");
}
