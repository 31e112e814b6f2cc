/* web/model/port_search.c -- see port_search.h. */
#include "port_search.h"

#include <stdlib.h>
#include <string.h>
#include <utf8proc.h>

#include "base/check.h"
#include "contract/limits.h"
#include "spelling.h"
#include "wire/wire.h"

enum {
	/* U+FDFA grows most: its 3 bytes decompose into 18 characters. */
	CODES_MAX = 6 * SEARCH_BYTES_MAX,
	FOLDED_MAX = 4 * CODES_MAX + 8, /* bytes */
	KATAKANA_TO_HIRAGANA = 0x60,
};

struct folded_names {
	char *spaced; /* both names: " a b c d" */
	char *joined; /* the same without spaces: "\nab\ncd\n" */
};

/* The texts follow the struct in its allocation. */
struct search_entry {
	const char *name, *display_name;
	struct folded_names exact, simplified;
};

/* ---- folding ---- */

/* Return a decomposed character as the search compares it: ' ' if it parts
 * words, and 0 if it does not count. */
static int32_t fold_character(int32_t code)
{
	bool is_accent = code >= 0x300 && code <= 0x36f;
	utf8proc_category_t category = utf8proc_category(code);

	if (is_accent || code == '\'' || code == '`' || code == 0x2019)
		return 0;
	if (code >= 0x30a1 && code <= 0x30f6)
		return code - KATAKANA_TO_HIRAGANA;
	/* These are the categories of punctuation, separators and controls. */
	if ((category >= UTF8PROC_CATEGORY_PC &&
		    category <= UTF8PROC_CATEGORY_PO) ||
		(category >= UTF8PROC_CATEGORY_ZS &&
			category <= UTF8PROC_CATEGORY_CC))
		return ' ';
	return code;
}

/* Write a folded text with a space before each word. It has a valid encoding,
 * and SEARCH_BYTES_MAX bytes at most. Return the end of the output. */
static char *fold(char *out, struct view text, bool simplifies)
{
	static int32_t codes[CODES_MAX];
	bool is_word_start = true;
	utf8proc_ssize_t count = utf8proc_decompose(text.data,
		(utf8proc_ssize_t)text.size, codes, CODES_MAX,
		UTF8PROC_DECOMPOSE | UTF8PROC_COMPAT | UTF8PROC_CASEFOLD |
			UTF8PROC_IGNORE);

	CHECK(count >= 0 && count <= CODES_MAX);

	size_t kept = 0;
	for (utf8proc_ssize_t i = 0; i < count; i++) {
		codes[kept] = fold_character(codes[i]);
		kept += codes[kept] != 0;
	}
	if (simplifies)
		kept = spelling_simplify(codes, kept);

	for (size_t i = 0; i < kept; i++) {
		int32_t code = codes[i];

		is_word_start |= code == ' ';
		if (code == ' ')
			continue;
		if (is_word_start)
			*out++ = ' ';
		is_word_start = false;
		out += utf8proc_encode_char(code, (uint8_t *)out);
	}

	*out = '\0';
	return out;
}

/* Write a line break and [from, end) without its spaces. Return the end. */
static char *join(char *out, const char *from, const char *end)
{
	*out++ = '\n';
	for (; from < end; from++) {
		if (*from != ' ')
			*out++ = *from;
	}

	*out = '\0';
	return out;
}

/* ---- the index ---- */

static char *append(char **at, struct view text)
{
	char *copy = *at;

	if (text.size > 0)
		memcpy(copy, text.data, text.size);
	copy[text.size] = '\0';
	*at += text.size + 1;
	return copy;
}

/* Write both texts, and return their size with the terminators. */
static size_t fold_names(struct folded_names out, struct view name,
	struct view display_name, bool simplifies)
{
	char *middle = fold(out.spaced, name, simplifies);
	char *end = fold(middle, display_name, simplifies);

	join(join(join(out.joined, out.spaced, middle), middle, end), end, end);
	return strlen(out.spaced) + strlen(out.joined) + 2;
}

static struct search_entry *entry_of(struct view name, struct view display_name)
{
	static char texts[4][FOLDED_MAX];
	struct folded_names exact = {texts[0], texts[1]};
	struct folded_names simplified = {texts[2], texts[3]};

	CHECK(name.size + display_name.size <= SEARCH_BYTES_MAX);
	size_t size = name.size + display_name.size + 2;
	size += fold_names(exact, name, display_name, false);
	size += fold_names(simplified, name, display_name, true);

	struct search_entry *entry = malloc(sizeof(*entry) + size);
	CHECK(entry != NULL);
	char *at = (char *)(entry + 1);
	entry->name = append(&at, name);
	entry->display_name = append(&at, display_name);
	entry->exact.spaced = append(&at, view_text(exact.spaced));
	entry->exact.joined = append(&at, view_text(exact.joined));
	entry->simplified.spaced = append(&at, view_text(simplified.spaced));
	entry->simplified.joined = append(&at, view_text(simplified.joined));
	return entry;
}

void port_search_put(struct port_search *self, size_t position,
	struct view name, struct view display_name)
{
	if (self->entries == NULL)
		self->entries = calloc(LIMIT_PORTS_MAX, sizeof(void *));
	CHECK(self->entries != NULL && position <= self->count &&
		position < LIMIT_PORTS_MAX);

	struct search_entry **at = &self->entries[position];
	bool is_known = position < self->count &&
			view_equal(view_text((*at)->name), name);
	if (is_known &&
		view_equal(view_text((*at)->display_name), display_name))
		return;

	/* A new port moves the later ones. */
	if (is_known || self->count == LIMIT_PORTS_MAX)
		free(*at);
	else
		memmove(at + 1, at,
			(self->count++ - position) * sizeof(void *));
	*at = entry_of(name, display_name);
}

/* ---- a search ---- */

static void free_query(struct search_query *query)
{
	free(query->joined);
	while (query->word_count > 0)
		free(query->words[--query->word_count]);
}

static void end_search(struct port_search *self)
{
	free(self->typed);
	free_query(&self->exact);
	free_query(&self->simplified);
}

static char *copy_of(const char *text, size_t size)
{
	char *copy = strndup(text, size);

	CHECK(copy != NULL);
	return copy;
}

static struct search_query query_of(const char *text, bool simplifies)
{
	char spaced[FOLDED_MAX], joined[FOLDED_MAX];

	join(joined, spaced, fold(spaced, view_text(text), simplifies));
	struct search_query query = {.joined = copy_of(joined, FOLDED_MAX)};

	/* Each word keeps the space before it. */
	for (const char *word = spaced;
		*word != '\0' && query.word_count < SEARCH_WORDS_MAX;) {
		size_t size = 1 + strcspn(word + 1, " ");

		query.words[query.word_count++] = copy_of(word, size);
		word += size;
	}
	return query;
}

bool port_search_begin(struct port_search *self, const char *text)
{
	if (strlen(text) > SEARCH_BYTES_MAX || !text_is_utf8(view_text(text)))
		return false;

	end_search(self);
	self->typed = copy_of(text, SEARCH_BYTES_MAX);
	self->exact = query_of(text, false);
	self->simplified = query_of(text, true);
	return true;
}

static enum search_rank rank_of(
	const struct folded_names *names, const struct search_query *query)
{
	enum search_rank rank = SEARCH_WORD_STARTS;

	if (query->word_count == 0)
		return SEARCH_ANYWHERE;

	for (size_t i = 0; i < query->word_count; i++) {
		if (strstr(names->joined, query->words[i] + 1) == NULL)
			return SEARCH_NO_MATCH;
		if (rank == SEARCH_WORD_STARTS &&
			strstr(names->spaced, query->words[i]) == NULL)
			rank = SEARCH_ANYWHERE;
	}

	for (const char *at = strstr(names->joined, query->joined); at != NULL;
		at = strstr(at + 1, query->joined)) {
		if (at[strlen(query->joined)] == '\n')
			return SEARCH_WHOLE;
		rank = SEARCH_PREFIX;
	}
	return rank;
}

enum search_rank port_search_rank(
	const struct port_search *self, size_t position)
{
	CHECK(position < self->count);
	const struct search_entry *entry = self->entries[position];

	if (strcmp(entry->name, self->typed) == 0)
		return SEARCH_UNIQUE_NAME;

	enum search_rank rank = rank_of(&entry->exact, &self->exact);
	if (rank != SEARCH_NO_MATCH || self->simplified.word_count == 0)
		return rank;

	rank = rank_of(&entry->simplified, &self->simplified);
	if (rank == SEARCH_NO_MATCH)
		return rank;
	return rank == SEARCH_WHOLE ? SEARCH_OTHER_WHOLE : SEARCH_OTHER_PART;
}

void port_search_free(struct port_search *self)
{
	end_search(self);
	while (self->count > 0)
		free(self->entries[--self->count]);
	free(self->entries);
	*self = (struct port_search){0};
}
