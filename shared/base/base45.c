/* base/base45.c -- base45 (RFC 9285): two bytes are a number with three digits
 * to the base 45, the lowest digit first. A last single byte has two digits.
 */
#include "base/base45.h"

#include <string.h>

static const char digits[] = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:";

enum { BASE = 45, NOT_VALID = 0x10000 };

size_t base45_encode(char *out, struct view bytes)
{
	char *end = out;

	for (size_t i = 0; i < bytes.size; i += 2) {
		bool single = i + 1 == bytes.size;
		unsigned value = single ? bytes.data[i]
					: (unsigned)bytes.data[i] << 8 |
						  bytes.data[i + 1];

		*end++ = digits[value % BASE];
		*end++ = digits[value / BASE % BASE];
		if (!single)
			*end++ = digits[value / BASE / BASE];
	}
	return (size_t)(end - out);
}

/* Return the number that begins at text[at], or NOT_VALID. */
static unsigned number_at(struct view text, size_t at)
{
	size_t count = text.size - at < 3 ? text.size - at : 3;
	unsigned value = 0;

	for (size_t i = count; i > 0; i--) {
		const char *digit = memchr(digits, text.data[at + i - 1], BASE);

		if (digit == NULL)
			return NOT_VALID;
		value = value * BASE + (unsigned)(digit - digits);
	}
	return count == 1 || value > (count == 3 ? 0xffff : 0xff) ? NOT_VALID
								  : value;
}

enum err base45_decode(uint8_t *out, size_t *size, struct view text)
{
	uint8_t *end = out;

	for (size_t at = 0; at < text.size; at += 3) {
		if (number_at(text, at) == NOT_VALID)
			return ERR_ENCODING;
	}
	for (size_t at = 0; at < text.size; at += 3) {
		unsigned value = number_at(text, at);

		if (text.size - at >= 3)
			*end++ = (uint8_t)(value >> 8);
		*end++ = (uint8_t)value;
	}
	*size = (size_t)(end - out);
	return ERR_OK;
}
