/* web/api/stream.c -- readers of the event stream (server-sent events).
 *
 * A reader first gets the present state of all nodes. Then it gets every final
 * block without gaps and doubles, and the news of the nodes. A browser that has
 * lost the connection sends the height of its last block (`Last-Event-ID`).
 * A brief stream has gaps while the network is busy: see brief.h.
 */
#include "stream.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "web/events/events.h"
#include "web/http.h"
#include "web/visitors.h"

enum { BLOCK_SIZE = 16 << 10, SILENT_MS = 5000 };

struct event_reader {
	struct web *web;
	struct MHD_Connection *connection;
	bool is_suspended;
	char *greeting; /* owned */
	size_t greeting_size, greeted;
	const struct feed *block_feed; /* all blocks, or the brief ones */
	struct feed_position blocks, live;
	time_ms sent_at;
	struct event_reader *previous, *next;
};

static int64_t read_greeting(
	struct event_reader *reader, char *out, size_t size)
{
	size_t left = reader->greeting_size - reader->greeted;
	size_t part = left < size ? left : size;
	memcpy(out, reader->greeting + reader->greeted, part);
	reader->greeted += part;
	return (int64_t)part;
}

/* Read what is new in both feeds. Finish a message of one feed before another
 * one begins. */
static int64_t read_feeds(struct event_reader *reader, char *out, size_t size)
{
	const struct web *web = reader->web;
	int64_t blocks = 0, live = 0;
	if (reader->live.offset == 0)
		blocks = feed_read(
			reader->block_feed, &reader->blocks, out, size);
	if (blocks < 0)
		return blocks;
	if (reader->blocks.offset == 0)
		live = feed_read(&web->live, &reader->live, out + blocks,
			size - (size_t)blocks);
	return live < 0 ? live : blocks + live;
}

/* Write a comment if the stream was silent for some seconds. Only writing shows
 * that a reader has gone, and a proxy closes connections that are silent. */
static int64_t read_sign_of_life(
	const struct event_reader *reader, char *out, size_t size)
{
	static const char comment[] = ":\n\n";
	if (clock_monotonic() - reader->sent_at < SILENT_MS ||
		size < strlen(comment))
		return 0;
	memcpy(out, comment, strlen(comment));
	return (int64_t)strlen(comment);
}

/* libmicrohttpd asks for the next bytes. If there are none, the connection
 * sleeps until streams_wake. */
static ssize_t on_read(void *context, uint64_t offset, char *out, size_t size)
{
	struct event_reader *reader = context;
	(void)offset;

	int64_t got = read_greeting(reader, out, size);
	if (got == 0)
		got = read_feeds(reader, out, size);
	if (got == 0)
		got = read_sign_of_life(reader, out, size);

	if (got < 0) /* too slow: it connects again, and says where it was */
		return MHD_CONTENT_READER_END_WITH_ERROR;
	if (got > 0)
		reader->sent_at = clock_monotonic();
	if (got == 0) {
		reader->is_suspended = true;
		MHD_suspend_connection(reader->connection);
	}
	return (ssize_t)got;
}

static void on_free(void *context)
{
	struct event_reader *reader = context;
	struct web *web = reader->web;
	if (reader->previous != NULL)
		reader->previous->next = reader->next;
	else
		web->streams = reader->next;
	if (reader->next != NULL)
		reader->next->previous = reader->previous;
	web->stream_count--;
	free(reader->greeting);
	free(reader);
}

void streams_wake(struct web *web)
{
	for (struct event_reader *reader = web->streams; reader != NULL;
		reader = reader->next) {
		if (reader->is_suspended)
			MHD_resume_connection(reader->connection);
		reader->is_suspended = false;
	}
}

/* Find the first block that the reader wants. Answer with an error if it is not
 * here. */
static bool find_start(
	struct exchange *exchange, bool is_brief, uint64_t *number)
{
	const struct feed *blocks = &exchange->web->blocks;
	const char *last = MHD_lookup_connection_value(
		exchange->connection, MHD_HEADER_KIND, "Last-Event-ID");
	uint64_t from = 0;

	if (last != NULL)
		from = strtoull(last, NULL, 10) + 1;
	else if (!http_number(exchange, "from", INT64_MAX, &from))
		return false;

	if (is_brief && from <= blocks->height + 1) {
		*number = brief_find(
			&exchange->web->brief, from > 0 ? from : UINT64_MAX);
		return true;
	}

	*number = blocks->next;
	if (from == 0 || feed_find(blocks, from, number))
		return true;

	if (from > blocks->height)
		http_refuse(exchange, MHD_HTTP_SERVICE_UNAVAILABLE, "behind",
			"the newest block is %llu, so block %llu has not come "
			"yet; ask again in a second",
			(unsigned long long)blocks->height,
			(unsigned long long)from);
	else
		http_refuse(exchange, MHD_HTTP_GONE, "not_found",
			"the stream has no block %llu; read older ones with "
			"/api/v1/blocks?from=%llu, and then continue here",
			(unsigned long long)from, (unsigned long long)from);
	return false;
}

void serve_events(struct exchange *exchange)
{
	struct web *web = exchange->web;
	uint64_t number, brief = 0;

	if (!http_number(exchange, "brief", 1, &brief) ||
		!find_start(exchange, brief == 1, &number))
		return;
	if (!visitors_take_reader(web, exchange->visitor)) {
		http_refuse(exchange, MHD_HTTP_SERVICE_UNAVAILABLE, "full",
			"%d readers are connected; close some, or start "
			"another perch-web",
			STREAMS_MAX);
		return;
	}

	struct event_reader *reader = calloc(1, sizeof(*reader));
	CHECK(reader != NULL);
	*reader = (struct event_reader){
		.web = web,
		.connection = exchange->connection,
		.greeting = events_greeting(web),
		.block_feed = brief == 1 ? &web->brief.feed : &web->blocks,
		.blocks = {.number = number},
		.live = {.number = web->live.next},
		.next = web->streams,
	};
	reader->greeting_size = strlen(reader->greeting);

	if (reader->next != NULL)
		reader->next->previous = reader;
	web->streams = reader;
	web->stream_count++;

	struct MHD_Response *response = MHD_create_response_from_callback(
		MHD_SIZE_UNKNOWN, BLOCK_SIZE, on_read, reader, on_free);
	CHECK(response != NULL);
	MHD_add_response_header(response, "Content-Type", "text/event-stream");
	MHD_add_response_header(response, "Cache-Control", "no-store");
	/* Otherwise, nginx delays events until it has some kilobytes. */
	MHD_add_response_header(response, "X-Accel-Buffering", "no");
	http_answer(exchange, MHD_HTTP_OK, response, 0);
}
