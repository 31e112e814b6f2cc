/* web/api/stream.c -- readers of the event stream (server-sent events).
 *
 * A reader first gets the present state of all nodes. Then it gets every final
 * block without gaps and doubles, and the news of the nodes. A browser that has
 * lost the connection sends the id of its last block (`Last-Event-ID`).
 * A brief stream has gaps while the network is busy: see brief.h.
 */
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "http/stream.h"
#include "web/events/events.h"
#include "web/request.h"

enum { SILENT_MS = 5000 };

struct event_reader {
	struct web *web;
	char *greeting; /* owned */
	size_t greeting_size, greeted;
	const struct event_feed *block_feed; /* all blocks, or the brief ones */
	struct feed_position blocks, live;
	time_ms sent_at;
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
		blocks = feed_copy(
			reader->block_feed, &reader->blocks, out, size);
	if (blocks < 0)
		return blocks;
	if (reader->blocks.offset == 0)
		live = feed_copy(&web->live, &reader->live, out + blocks,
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

/* A reader that is too slow gets -1. It connects again, and says where it was.
 */
static int64_t on_read(void *context, char *out, size_t size)
{
	struct event_reader *reader = context;

	int64_t got = read_greeting(reader, out, size);
	if (got == 0)
		got = read_feeds(reader, out, size);
	if (got == 0)
		got = read_sign_of_life(reader, out, size);

	if (got > 0)
		reader->sent_at = clock_monotonic();
	return got < 0 ? -1 : got;
}

static void on_free(void *context)
{
	struct event_reader *reader = context;

	free(reader->greeting);
	free(reader);
}

/* True if the reader's last block is not the one that this server has at that
 * height. After a restore of the nodes, the heights repeat, and the reader
 * would add new blocks to a history that is lost. An id may be a bare height.
 */
static bool has_other_history(
	const struct event_feed *blocks, const char *last, uint64_t from)
{
	const char *dash = last != NULL ? strchr(last, '-') : NULL;
	uint64_t number;

	return dash != NULL && feed_find(blocks, from, &number) &&
	       feed_parent(blocks, number) != strtoull(dash + 1, NULL, 16);
}

/* Find the first block that the reader wants. Answer with an error if it is not
 * here. */
static bool find_start(
	struct http_request *request, bool is_brief, uint64_t *number)
{
	const struct event_feed *blocks = &web_of(request)->blocks;
	const char *last = http_header(request, "Last-Event-ID");
	uint64_t from = 0;

	if (last != NULL)
		from = strtoull(last, NULL, 10) + 1;
	else if (!web_number(request, "from", INT64_MAX, &from))
		return false;

	if (has_other_history(blocks, last, from)) {
		web_refuse(request, HTTP_GONE, "restored",
			"block %llu differs from the block in Last-Event-ID, "
			"so the nodes were restored from a backup; read "
			"/api/v1/reservations again, and continue from there",
			(unsigned long long)(from - 1));
		return false;
	}

	if (is_brief && from <= blocks->height + 1) {
		*number = brief_find(
			&web_of(request)->brief, from > 0 ? from : UINT64_MAX);
		return true;
	}

	*number = blocks->next;
	if (from == 0 || feed_find(blocks, from, number))
		return true;

	if (from > blocks->height)
		web_refuse(request, HTTP_SERVICE_UNAVAILABLE, "behind",
			"the newest block is %llu, so block %llu has not "
			"arrived yet; try again in a second",
			(unsigned long long)blocks->height,
			(unsigned long long)from);
	else
		web_refuse(request, HTTP_GONE, "not_found",
			"the stream has no block %llu; read older blocks with "
			"/api/v1/blocks?from=%llu, and then continue with the "
			"stream. If the parent of the first of those blocks is "
			"not your last block, the nodes were restored from a "
			"backup: read /api/v1/reservations again",
			(unsigned long long)from, (unsigned long long)from);
	return false;
}

static void serve_events(struct http_request *request)
{
	struct web *web = web_of(request);
	uint64_t number, brief = 0;

	if (!web_number(request, "brief", 1, &brief) ||
		!find_start(request, brief == 1, &number))
		return;
	if (!http_stream_has_room(request)) {
		web_refuse(request, HTTP_SERVICE_UNAVAILABLE, "full",
			"%d readers are connected, which is the limit; close "
			"some streams, or start another perch-web",
			STREAMS_MAX);
		return;
	}

	struct event_reader *reader = calloc(1, sizeof(*reader));
	CHECK(reader != NULL);
	*reader = (struct event_reader){
		.web = web,
		.greeting = events_greeting(web),
		.block_feed = brief == 1 ? &web->brief.feed : &web->blocks,
		.blocks = {.number = number},
		.live = {.number = web->live.next},
	};
	reader->greeting_size = strlen(reader->greeting);

	http_respond_stream(request, "text/event-stream",
		(struct http_source){on_read, on_free, reader});
}

const struct web_route routes_stream[] = {
	{{"GET", "/api/v1/events"}, serve_events},
	{{0}},
};
