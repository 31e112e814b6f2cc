/* web/events/feed.c -- the last messages for all readers of the event stream.
 */
#include "feed.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"

static struct feed_message **slot(
	const struct event_feed *feed, uint64_t number)
{
	return (struct feed_message **)&feed
		->messages[number % FEED_MESSAGES_MAX];
}

static void drop_first(struct event_feed *feed)
{
	struct feed_message **message = slot(feed, feed->first++);
	feed->bytes -= (*message)->size;
	feed->hash_before = (*message)->hash;
	free(*message);
	*message = NULL;
}

void feed_clear(struct event_feed *feed)
{
	while (feed->first < feed->next)
		drop_first(feed);
}

void feed_restart(struct event_feed *feed, uint64_t height, uint64_t hash)
{
	feed_clear(feed);
	feed->first = ++feed->next; /* no reader has this number */
	feed->height = height;
	feed->hash_before = hash;
}

static void add(struct event_feed *feed, uint64_t height, uint64_t hash,
	const char *event, const char *data)
{
	char id[48] = "", head[100];

	if (height > 0)
		snprintf(id, sizeof(id), "id: %llu-%016llx\n",
			(unsigned long long)height, (unsigned long long)hash);
	int before =
		snprintf(head, sizeof(head), "%sevent: %s\ndata: ", id, event);

	size_t size = (size_t)before + strlen(data) + 2;
	struct feed_message *message = malloc(sizeof(*message) + size + 1);
	CHECK(message != NULL);
	message->height = height;
	message->hash = hash;
	if (height > 0)
		feed->height = height;
	message->size = size;
	snprintf(message->text, size + 1, "%s%s\n\n", head, data);

	while (feed->first < feed->next &&
		(feed->next - feed->first == FEED_MESSAGES_MAX ||
			feed->bytes + size > feed->bytes_max))
		drop_first(feed);

	*slot(feed, feed->next++) = message;
	feed->bytes += size;
}

void feed_add(struct event_feed *feed, const char *event, const char *data)
{
	add(feed, 0, 0, event, data);
}

void feed_add_block(struct event_feed *feed, uint64_t height, uint64_t hash,
	const char *data)
{
	add(feed, height, hash, "block", data);
}

struct view feed_data(const struct event_feed *feed, uint64_t number)
{
	static const char mark[] = "\ndata: ";
	const struct feed_message *message = *slot(feed, number);
	const char *data = strstr(message->text, mark) + sizeof(mark) - 1;
	size_t before = (size_t)(data - message->text);
	return view_of(data, message->size - before - 2);
}

bool feed_find(const struct event_feed *feed, uint64_t height, uint64_t *number)
{
	uint64_t count = feed->next - feed->first;
	if (height > feed->height + 1 || height + count <= feed->height)
		return false;
	*number = feed->next - (feed->height + 1 - height);
	return true;
}

uint64_t feed_parent(const struct event_feed *feed, uint64_t number)
{
	return number == feed->first ? feed->hash_before
				     : (*slot(feed, number - 1))->hash;
}

int64_t feed_copy(const struct event_feed *feed, struct feed_position *position,
	char *out, size_t size)
{
	size_t used = 0;

	if (position->number < feed->first)
		return -1;

	while (position->number < feed->next && used < size) {
		const struct feed_message *message =
			*slot(feed, position->number);
		size_t left = message->size - position->offset;
		size_t part = left < size - used ? left : size - used;

		memcpy(out + used, message->text + position->offset, part);
		used += part;
		position->offset += part;
		if (part == left)
			*position =
				(struct feed_position){position->number + 1, 0};
	}
	return (int64_t)used;
}
