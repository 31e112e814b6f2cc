/* notify/message.h -- an item of news as a sentence, a link and JSON.
 *
 * Pure. Ports write their display names and the reasons of closures themselves.
 * Such a text keeps only what is harmless in a shell, a mail header, a chat and
 * a terminal. All other names have only letters, digits, `_` and `-`.
 */
#ifndef PERCH_NOTIFY_MESSAGE_H
#define PERCH_NOTIFY_MESSAGE_H

#include "news.h"

enum { MESSAGE_ID_SIZE = 33, MESSAGE_TEXT_SIZE = 4096 };

struct message_options {
	const char *reader; /* the name of the company or the port */
	bool is_port;
	bool is_japanese;
	const char *desk; /* the desk's address; NULL: write no links */
};

/* One wording of a message. */
struct message_form {
	char body[MESSAGE_TEXT_SIZE]; /* the sentence and the link, a line each
				       */
	char *json;                   /* one line; the caller frees it */
};

struct message_draft {
	char id[MESSAGE_ID_SIZE];
	char title[256];
	/* `bare` lacks all texts that other parties have written, so that none
	 * of these can make a receiver refuse the message for ever. */
	struct message_form full, bare;
};

/* `sequence`: the message's place in the reader's order, from 1 on. */
void message_write(struct message_draft *out, const struct news_item *item,
	const struct state *state, const struct message_options *options,
	uint64_t sequence);

#endif
