/* web/model/port_search.h -- find ports by any word of their names.
 *
 * A search compares folded texts, which have no case, width or accents, and
 * hiragana for katakana. Folding is slow, so the index keeps each port's folded
 * names. Japanese has no spaces, so a word may be anywhere in a name.
 * A port that does not match is tried again with the rules of spelling.h.
 */
#ifndef PERCH_WEB_PORT_SEARCH_H
#define PERCH_WEB_PORT_SEARCH_H

#include "base/err.h"
#include "base/view.h"

enum {
	SEARCH_BYTES_MAX = 256, /* the longest typed text */
	SEARCH_WORDS_MAX = 8,   /* later words only affect the rank */
};

/* How well a port matches, the best first. */
enum search_rank {
	SEARCH_UNIQUE_NAME, /* the text is its unique name, letter by letter */
	SEARCH_WHOLE,       /* the text is one of its names */
	SEARCH_PREFIX,      /* a name begins with the text */
	SEARCH_WORD_STARTS, /* each word begins a word of its names */
	SEARCH_ANYWHERE,
	SEARCH_OTHER_WHOLE, /* the text is a name in another spelling */
	SEARCH_OTHER_PART,
	SEARCH_NO_MATCH,
};

/* A folded text that is searched for. Its texts are owned. */
struct search_query {
	char *joined, *words[SEARCH_WORDS_MAX];
	size_t word_count;
};

struct port_search {
	struct search_entry **entries; /* owned; in order of name */
	size_t count;
	char *typed; /* owned; the present search */
	struct search_query exact, simplified;
};

/* Tell the index which names the port at this position has. Call it for each
 * position in turn, from 0 on. It folds only names that are new. */
void port_search_put(struct port_search *self, size_t position,
	struct view name, struct view display_name);
/* Begin a search. Return false if the text is too long or not UTF-8. */
MUST_CHECK bool port_search_begin(struct port_search *self, const char *text);
enum search_rank port_search_rank(
	const struct port_search *self, size_t position);
void port_search_free(struct port_search *self);

#endif
