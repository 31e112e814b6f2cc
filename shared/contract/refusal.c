/* contract/refusal.c -- the words and sentences of refusals. */
#include "contract/refusal.h"

#include <stddef.h>
#include <string.h>

#include "po/po.h"

struct words {
	const char *name, *text;
};

static const struct words table[] = {
#define X(name, number, word, again, text) [number] = {word, text},
#include "contract/refusals.def"
#undef X
};

/* A later release can have more refusals. Its blocks reach this one, too. */
static const struct words *words_of(enum refusal code)
{
	static const struct words unknown = {
		"unknown", N_("this release does not recognise the refusal "
			      "code; install a newer release")};
	return (size_t)code <= REFUSAL_LAST ? &table[code] : &unknown;
}

const char *refusal_name(enum refusal code)
{
	return words_of(code)->name;
}

const char *refusal_text(enum refusal code, const char *language)
{
	const struct words *words = words_of(code);

	return po_text(strcmp(language, "ja") == 0, words->text);
}
