/* service/translate.c -- translations, found by the English sentence. */
#include "service/translate.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "base/text_file.h"
#include "po/po.h"

/* The sentences with which other files refuse a setting. */
static const char *const sentences[] = {
	N_("missing"),
	N_("must be given"),
	N_("unexpected argument; this command takes only options"),
	N_("too many arguments; put a value with spaces in quotes"),
	N_("no such option"),
	N_("this option needs a value"),
	N_("given twice; remove the duplicate"),
	N_("not a text file of at most 64 KiB; check the path of --config"),
	TEXT_FILE_NOT_UTF8,
	NC_("strerror", "No such file or directory"),
	NC_("strerror", "Permission denied"),
	NC_("strerror", "Is a directory"),
	N_("expected 1 or 0, or yes or no"),
	N_("expected debug, info, warn or error"),
	N_("expected star or mesh"),
	N_("expected always, demand or never"),
	N_("expected en or ja"),
	N_("no node of the genesis has this name"),
	N_("no node of the genesis has this key; correct the setting key. Only "
	   "a node that joins later needs the settings request, publish and "
	   "listen"),
};

bool uses_japanese(void)
{
	static const char *const names[] = {"LC_ALL", "LC_MESSAGES", "LANG"};
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		const char *value = getenv(names[i]);
		if (value != NULL && value[0] != '\0')
			return strncmp(value, "ja", 2) == 0;
	}
	return false;
}

const char *translate_text(const char *english)
{
	if (!uses_japanese())
		return english;
	for (size_t i = 0; i < sizeof(sentences) / sizeof(sentences[0]); i++) {
		if (strcmp(po_text(false, sentences[i]), english) == 0)
			return po_text(true, sentences[i]);
	}
	return english;
}
