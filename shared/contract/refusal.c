/* contract/refusal.c -- the words and sentences of refusals. */
#include "contract/refusal.h"

#include <stddef.h>
#include <string.h>

struct words {
	const char *name, *english, *japanese;
};

static const struct words table[] = {
#define X(name, number, word, again, english, japanese)                        \
	[number] = {word, english, japanese},
#include "contract/refusals.def"
#undef X
};

/* A later release can have more refusals. Its blocks reach this one, too. */
static const struct words *words_of(enum refusal code)
{
	static const struct words unknown = {"unknown",
		"this release does not know the reason; install a newer one",
		"この版では理由が分かりません。新しい版を入れてください"};
	return (size_t)code <= REFUSAL_LAST ? &table[code] : &unknown;
}

const char *refusal_name(enum refusal code)
{
	return words_of(code)->name;
}

const char *refusal_text(enum refusal code, const char *language)
{
	const struct words *words = words_of(code);

	return strcmp(language, "ja") == 0 ? words->japanese : words->english;
}
