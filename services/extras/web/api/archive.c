/* web/api/archive.c -- blocks, also those that are older than the event stream.
 *
 * The feed has the newest blocks. For older ones, a client of libperch of its
 * own reads them from the nodes, and verifies them. A few can do so at the same
 * time.
 */
#include "archive.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "web/events/events.h"
#include "web/request.h"

enum { TIMEOUT_MS = 10000, ANSWER_BYTES_MAX = 4 << 20 };

/* Append a text to the answer. */
static void append(struct archive_reader *reader, const char *text, size_t size)
{
	if (reader->text == NULL || reader->size + size > reader->room) {
		reader->room = 2 * (reader->size + size);
		reader->text = realloc(reader->text, reader->room);
		CHECK(reader->text != NULL);
	}
	memcpy(reader->text + reader->size, text, size);
	reader->size += size;
}

static const char beginning[] = "{\"blocks\":[";

/* Append a block and a comma. Drop the oldest ones if the reader wants that. */
static void append_block(struct archive_reader *reader, struct view block)
{
	const size_t before = sizeof(beginning) - 1;
	size_t count = 0, size = 0;

	if (reader->text == NULL)
		append(reader, beginning, before);

	while (count < reader->count &&
		reader->size - before - size + block.size >
			reader->newest_bytes)
		size += reader->sizes[count++];
	if (count > 0) {
		reader->size -= size;
		reader->count -= count;
		memmove(reader->text + before, reader->text + before + size,
			reader->size - before);
		memmove(reader->sizes, reader->sizes + count,
			reader->count * sizeof(*reader->sizes));
	}
	if (block.size > reader->newest_bytes)
		return;

	CHECK(reader->count < ANSWER_BLOCKS_MAX);
	reader->sizes[reader->count++] = block.size + 1;
	append(reader, (const char *)block.data, block.size);
	append(reader, ",", 1);
}

static void answer(struct archive_reader *reader)
{
	struct http_request *request = reader->request;

	if (reader->text == NULL)
		append(reader, beginning, sizeof(beginning) - 1);
	if (reader->count > 0)
		reader->size--; /* the last comma */
	append(reader, "]}", 2);

	perch_close(&reader->client);
	size_t size = reader->size;
	char *text = reader->text;
	memset(reader, 0, sizeof(*reader));

	if (http_has_room(request, size))
		http_respond_owned(
			request, HTTP_OK, "application/json", &text, size);
	free(text);
}

/* Answer with the blocks that the feed has, from this number on. */
static void answer_from_feed(struct http_request *request, uint64_t number,
	uint64_t limit, uint64_t newest)
{
	const struct event_feed *blocks = &web_of(request)->blocks;
	struct archive_reader reader = {
		.request = request, .newest_bytes = newest};
	for (; number < blocks->next && limit > 0 &&
		reader.size < ANSWER_BYTES_MAX;
		number++, limit--)
		append_block(&reader, feed_data(blocks, number));
	answer(&reader);
}

static void start(struct archive_reader *reader, struct http_request *request,
	uint64_t from, uint64_t limit, uint64_t newest)
{
	struct web *web = web_of(request);
	struct perch_network network = *perch_network_of(web->monitor.client);
	struct perch_config config = {
		.network = &network,
		.seed = web->seed,
		.links_max = PERCH_NODES_MAX,
	};
	char why[PERCH_WHY_MAX];

	network.genesis[0] = '\0'; /* the other client writes its changes */
	enum perch_err err = perch_open(&reader->client, &config, why);
	if (err == PERCH_OK)
		err = perch_follow(reader->client, from, NULL);
	if (err != PERCH_OK) {
		perch_close(&reader->client);
		web_refuse(request, HTTP_SERVICE_UNAVAILABLE,
			perch_err_name(err), "%s", perch_err_text(err));
		return;
	}

	reader->request = request;
	reader->newest_bytes = newest;
	reader->next = from;
	reader->end = from + limit;
	reader->until = clock_monotonic() + TIMEOUT_MS;
	http_wait(request);
}

static void serve_blocks(struct http_request *request)
{
	struct web *web = web_of(request);
	uint64_t from = 0, limit = ANSWER_BLOCKS_MAX, newest = UINT64_MAX,
		 number;

	if (!web_number(request, "from", INT64_MAX, &from) ||
		!web_number(request, "limit", ANSWER_BLOCKS_MAX, &limit) ||
		!web_number(request, "newest", ANSWER_BYTES_MAX / 4, &newest))
		return;
	if (from == 0) {
		web_refuse(request, HTTP_BAD_REQUEST, "parameter",
			"from: expected the height of the first block, 1 or "
			"more");
		return;
	}

	if (limit == 0 || from > web->blocks.height) {
		answer_from_feed(request, web->blocks.next, 0, newest);
		return;
	}
	if (feed_find(&web->blocks, from, &number)) {
		answer_from_feed(request, number, limit, newest);
		return;
	}

	if (!web_acquire(request, CONCURRENCY_ARCHIVE))
		return;

	struct archive_reader *reader = web->readers;
	while (reader->request != NULL)
		reader++;
	CHECK(reader < web->readers + ARCHIVE_READERS_MAX);
	start(reader, request, from, limit, newest);
}

static void fail(struct archive_reader *reader, enum perch_err err)
{
	struct http_request *request = reader->request;
	bool is_gone = err == PERCH_ERR_NOT_FOUND;
	perch_close(&reader->client);
	free(reader->text);
	memset(reader, 0, sizeof(*reader));
	web_refuse(request, is_gone ? HTTP_GONE : HTTP_GATEWAY_TIMEOUT,
		is_gone ? "not_found" : perch_err_name(err), "%s",
		is_gone ? "no node that responds still has this block; request "
			  "a later block, or try again when all nodes are up"
			: perch_err_text(err));
}

static void read_blocks(struct web *web, struct archive_reader *reader)
{
	struct perch_event event;

	while (perch_next(reader->client, &event, 0)) {
		if (event.type == PERCH_EVENT_STALLED) {
			fail(reader, event.err);
			return;
		}
		if (event.type != PERCH_EVENT_BLOCK)
			continue;

		const char *block = events_block(web, event.block, NULL);
		append_block(reader, view_text(block));
		reader->next = event.block->height + 1;
		if (reader->next == reader->end ||
			reader->next > event.block->final_height ||
			reader->size > ANSWER_BYTES_MAX) {
			answer(reader);
			return;
		}
	}

	if (clock_monotonic() > reader->until)
		fail(reader, PERCH_ERR_TIMEOUT);
}

void archive_work(struct web *web)
{
	for (size_t i = 0; i < ARCHIVE_READERS_MAX; i++) {
		struct http_request *request = web->readers[i].request;

		if (request == NULL)
			continue;
		uint64_t began_us = clock_monotonic_us();
		read_blocks(web, &web->readers[i]);
		http_charge(request, clock_monotonic_us() - began_us);
	}
}

bool archive_is_busy(const struct web *web)
{
	for (size_t i = 0; i < ARCHIVE_READERS_MAX; i++) {
		if (web->readers[i].request != NULL)
			return true;
	}
	return false;
}

const struct web_route routes_archive[] = {
	{{"GET", "/api/v1/blocks"}, serve_blocks},
	{{0}},
};
