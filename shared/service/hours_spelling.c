/* service/hours_spelling.c -- see hours_spelling.h. */
#include "service/hours_spelling.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#define DIGITS "0123456789"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

/* A word may be shortened to its first `least` letters, or more. */
static const struct spelled_word {
	const char *word;
	size_t least;
	const char *notation;
} words[] = {
	{"monday", 2, "Mo"},
	{"tuesday", 2, "Tu"},
	{"wednesday", 2, "We"},
	{"thursday", 2, "Th"},
	{"friday", 2, "Fr"},
	{"saturday", 2, "Sa"},
	{"sunday", 2, "Su"},
	{"daily", 5, "Mo-Su"},
	{"ph", 2, "PH"},
	{"off", 3, "off"},
	{"closed", 6, "off"},
	{"sunrise", 7, "sunrise"},
	{"sunset", 6, "sunset"},
	{"january", 3, "Jan"},
	{"february", 3, "Feb"},
	{"march", 3, "Mar"},
	{"april", 3, "Apr"},
	{"may", 3, "May"},
	{"june", 3, "Jun"},
	{"july", 3, "Jul"},
	{"august", 3, "Aug"},
	{"september", 3, "Sep"},
	{"october", 3, "Oct"},
	{"november", 3, "Nov"},
	{"december", 3, "Dec"},
};

/* Signs and printed pages have these for a range. */
/* An en dash, a wave dash and a full-width tilde. */
static const char *const dashes[] = {"\u2013", "\u301c", "\uff5e"};

struct speller {
	char *out;
	size_t used;
	const char *at;
	bool after_time; /* the last word was a time, or an event of the sun */
};

/* Write `text` in place of the next `taken` bytes. */
static void put(
	struct speller *self, size_t taken, const char *text, size_t size)
{
	size_t room = POLICY_TEXT_SIZE - 1 - self->used;

	size = size < room ? size : room;
	memcpy(self->out + self->used, text, size);
	self->used += size;
	self->at += taken;
}

/* Return the size of a time like 9:00 or 09:00 at the start of a text, or 0. */
static size_t time_size(const char *text)
{
	size_t hour = strspn(text, DIGITS);

	return (hour == 1 || hour == 2) && text[hour] == ':' &&
			       strspn(text + hour + 1, DIGITS) == 2
		       ? hour + 3
		       : 0;
}

static void spell_word(struct speller *self, size_t size)
{
	const char *notation = NULL;

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
		if (size >= words[i].least &&
			strncasecmp(self->at, words[i].word, size) == 0)
			notation = words[i].notation;
	}

	self->after_time = notation != NULL && strncmp(notation, "sun", 3) == 0;

	/* Signs have "Mo-Fr: 09:00-17:00". Only days have two letters. */
	if (notation != NULL && strlen(notation) == 2 &&
		strncmp(self->at + size, ": ", 2) == 0)
		size++;

	if (notation != NULL)
		put(self, size, notation, strlen(notation));
	else
		put(self, size, self->at, size);
}

static void spell_sign(struct speller *self)
{
	/* "09:00-12:00 13:00-17:00" is a list of times. */
	bool is_list = self->after_time && self->at[0] == ' ' &&
		       time_size(self->at + 1) > 0;

	self->after_time = false;
	for (size_t i = 0; i < sizeof(dashes) / sizeof(dashes[0]); i++) {
		if (strncmp(self->at, dashes[i], strlen(dashes[i])) == 0) {
			put(self, strlen(dashes[i]), "-", 1);
			return;
		}
	}
	put(self, 1, is_list ? "," : self->at, 1);
}

const char *hours_spell(char out[POLICY_TEXT_SIZE], const char *hours)
{
	struct speller self = {.out = out, .at = hours};

	while (*self.at != '\0') {
		size_t time = time_size(self.at);
		size_t digits = strspn(self.at, DIGITS);
		size_t letters = strspn(self.at, LETTERS);

		if (time == strlen("9:00"))
			put(&self, 0, "0", 1);
		if (digits > 0) {
			size_t size = time > 0 ? time : digits;
			put(&self, size, self.at, size);
			self.after_time = time > 0;
		} else if (letters > 0) {
			spell_word(&self, letters);
		} else {
			spell_sign(&self);
		}
	}

	out[self.used] = '\0';
	return out;
}
