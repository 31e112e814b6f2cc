/* base/hex.c -- hex digits, accepted and written in lower case only, so that
 * each value has one text form.
 */
#include "base/hex.h"

#include <string.h>

static const char digits[] = "0123456789abcdef";

char *hex_encode(char *out, struct view bytes)
{
	char *at = out;

	for (size_t i = 0; i < bytes.size; i++) {
		*at++ = digits[bytes.data[i] >> 4];
		*at++ = digits[bytes.data[i] & 15];
	}
	*at = '\0';
	return out;
}

/* Return the value of a hex digit. This needs no branch: the lowest four bits
 * of 'a' are 1, and only letters have the bit 64. */
static unsigned digit_value(char c)
{
	return ((unsigned)c & 15) + ((unsigned)c >> 6) * 9;
}

enum err hex_decode(uint8_t *out, size_t size, const char *text)
{
	if (strspn(text, digits) != 2 * size || text[2 * size] != '\0')
		return ERR_ENCODING;
	for (size_t i = 0; i < size; i++)
		out[i] = (uint8_t)(digit_value(text[2 * i]) << 4 |
				   digit_value(text[2 * i + 1]));
	return ERR_OK;
}
