/* base/err.c -- the names and texts of all errors. */
#include "base/err.h"

#include <stddef.h>

#include "po/po.h"

const char *err_name(enum err err)
{
	switch (err) {
#define X(name, word, again, text)                                             \
	case ERR_##name:                                                       \
		return word;
		ERR_LIST(X)
#undef X
	}
	return "unknown";
}

const char *err_text(enum err err)
{
	switch (err) {
#define X(name, word, again, text)                                             \
	case ERR_##name:                                                       \
		return text;
		ERR_LIST(X)
#undef X
	}
	return "an unknown error";
}

enum again err_again(enum err err)
{
	switch (err) {
#define X(name, word, again, text)                                             \
	case ERR_##name:                                                       \
		return AGAIN_##again;
		ERR_LIST(X)
#undef X
	}
	return AGAIN_NEVER;
}
