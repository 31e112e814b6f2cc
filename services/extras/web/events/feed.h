/* web/events/feed.h -- the last messages for all readers of the event stream.
 *
 * A message is stored once, however many readers there are. Each reader has a
 * position of its own. The oldest messages are dropped when there are too many.
 */
#ifndef PERCH_WEB_FEED_H
#define PERCH_WEB_FEED_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/view.h"

enum { FEED_MESSAGES_MAX = 65536 };

struct feed_message {
	uint64_t height; /* height of the block; 0: no block */
	uint64_t hash;   /* its first 8 bytes, as a big-endian number */
	size_t size;     /* bytes of text */
	char text[];
};

/* Zeros and bytes_max: an empty feed. Messages are numbered from 0 on. */
struct event_feed {
	size_t bytes_max, bytes;
	uint64_t height; /* height of the newest block, also without message */
	uint64_t hash_before; /* hash of the block before the oldest message */
	uint64_t first, next; /* numbers of the oldest and the next message */
	struct feed_message
		*messages[FEED_MESSAGES_MAX]; /* index: number % size */
};

/* The next byte for one reader. */
struct feed_position {
	uint64_t number;
	size_t offset;
};

void feed_clear(struct event_feed *feed);
/* Drop all messages, because the next block is not the one after the newest: it
 * follows this block. Every reader loses its place. */
void feed_restart(struct event_feed *feed, uint64_t height, uint64_t hash);
/* Add `event`, a name, and `data`, one line of JSON, as a server-sent event. */
void feed_add(struct event_feed *feed, const char *event, const char *data);
/* Add the event `block`. Its id is HEIGHT-HASH, and a reader that comes back
 * names the last id that it has. */
void feed_add_block(struct event_feed *feed, uint64_t height, uint64_t hash,
	const char *data);
/* Return the data of the message with this number. */
struct view feed_data(const struct event_feed *feed, uint64_t number);
/* Return the number of the block's message: that of the next message if the
 * height is the one after the newest block. Return false if the feed does not
 * have the block, or if the height is too high. */
bool feed_find(
	const struct event_feed *feed, uint64_t height, uint64_t *number);
/* Return the hash of the block before a number that feed_find has returned. */
uint64_t feed_parent(const struct event_feed *feed, uint64_t number);
/* Copy the next bytes for a reader to `out`, at most `size`. Return how many, 0
 * if there are none now, or -1 if they were dropped. */
int64_t feed_copy(const struct event_feed *feed, struct feed_position *position,
	char *out, size_t size);

#endif
