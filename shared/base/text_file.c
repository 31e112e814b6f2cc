/* base/text_file.c -- see text_file.h. */
#include "base/text_file.h"

#include <string.h>

enum { CTRL_Z = 0x1a, MARK_SIZE = 3 };

bool text_file_decode(struct view *text)
{
	const uint8_t *data = text->data;
	size_t size = text->size;

	if (size > 0 && (data[0] >= 0xfe || memchr(data, '\0', size) != NULL))
		return false;
	if (size >= MARK_SIZE && memcmp(data, "\xef\xbb\xbf", MARK_SIZE) == 0) {
		data += MARK_SIZE;
		size -= MARK_SIZE;
	}

	/* Another program may have appended line ends to the Ctrl-Z. */
	size_t last = size;
	while (last > 0 && (data[last - 1] == '\r' || data[last - 1] == '\n'))
		last--;
	*text = view_of(
		data, last > 0 && data[last - 1] == CTRL_Z ? last - 1 : size);
	return true;
}

bool text_file_clean(char *text, size_t *size)
{
	struct view from = view_of(text, *size);

	if (!text_file_decode(&from))
		return false;
	*size = 0;
	for (size_t i = 0; i <= from.size; i++) {
		bool ends_line = i == from.size || from.data[i] == '\n';

		while (ends_line && *size > 0 && text[*size - 1] == '\r')
			(*size)--;
		if (i < from.size)
			text[(*size)++] = (char)from.data[i];
	}
	return true;
}
