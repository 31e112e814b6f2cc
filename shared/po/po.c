/* po/po.c -- find the translation of a text. */
#include "po/po.h"

#include <string.h>

const char *po_text(bool is_japanese, const char *text)
{
	for (const struct po_entry *entry = po_japanese;
		is_japanese && entry->text != NULL; entry++) {
		if (entry->text[0] == text[0] && strcmp(entry->text, text) == 0)
			return entry->translation;
	}

	const char *context_end = strchr(text, '\004');
	return context_end != NULL ? context_end + 1 : text;
}
