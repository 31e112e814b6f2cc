/* calls/changes/source.c -- see source.h. */
#include "calls/changes/source.h"

#include <string.h>

#include "client/convert.h"
#include "client/host.h"
#include "clock/clock.h"
#include "gen/request.h"
#include "gen/table.h"
#include "ledger/block.h"

enum {
	DOUBT_MS = 2000, /* for other nodes to confirm a block or a header */
	FALLBACK_MS = 30000,
	/* The feed's queries time out while nobody reads their answers. */
	AWAY_MS = 10000,
};

/* ---- the queue ---- */

void source_free(struct block_source *self)
{
	while (self->count > 0)
		digest_free(&self->queue[--self->count].digest);
}

static void enqueue(struct block_source *self, const struct perch_block *block)
{
	bool is_alone = perch_feed_is_alone(self->client);
	struct queued_block *at = self->queue, *end = at + self->count;

	while (at < end && at->digest.height < block->height)
		at++;
	if (at == end || at->digest.height > block->height) {
		memmove(at + 1, at, (size_t)(end - at) * sizeof(*at));
		self->count++;
	} else if (is_alone) {
		return;
	} else {
		digest_free(&at->digest);
	}
	digest_read(&at->digest, block);
	at->is_alone = is_alone;

	if (self->count > SOURCE_QUEUE_MAX) {
		struct digest *last = &self->queue[--self->count].digest;

		self->dropped = last->height;
		digest_free(last);
	}
}

/* Note how far the queue is complete. After an overflow, end the feed there. */
static void note_progress(struct block_source *self)
{
	uint64_t covered = perch_feed_covered(self->client);

	if (self->state != SOURCE_FEED || covered <= self->covered)
		return;
	self->covered = covered < self->dropped ? covered : self->dropped;
	if (self->covered == self->dropped) {
		perch_feed_end(self->client);
		self->state = SOURCE_IDLE;
	}
}

static void on_event(void *context, const struct perch_event *event)
{
	struct block_source *self = context;

	if (self->state != SOURCE_FEED)
		return;
	if (event->type == PERCH_EVENT_FEED_BLOCK &&
		event->block->height >= self->position.height &&
		event->block->height >= self->covered &&
		event->block->height < self->dropped)
		enqueue(self, event->block);
	note_progress(self);
	if (event->type == PERCH_EVENT_FEED_STATE && event->err != PERCH_OK)
		self->state = SOURCE_STALLED;
}

/* The feed goes on while the call waits for an evaluator. */
static bool next_event(
	void *context, struct perch_event *event, int64_t timeout_ms)
{
	struct block_source *self = context;
	bool has_event = perch_next(self->client, event, timeout_ms);

	if (has_event && event->request == 0)
		on_event(self, event);
	return has_event;
}

/* ---- starting and ending the feed ---- */

void source_enter(struct block_source *self, struct perch_call *call)
{
	self->client = call->client;
	call_wait_with(call->client, next_event, self);
	if (self->state == SOURCE_FEED &&
		clock_monotonic() > self->polled_at + AWAY_MS) {
		perch_feed_end(self->client);
		self->state = SOURCE_IDLE;
	}
}

void source_leave(struct block_source *self)
{
	call_wait_with(self->client, NULL, NULL);
	self->polled_at = clock_monotonic();
}

void source_restart(struct block_source *self)
{
	perch_feed_end(self->client);
	source_free(self);
	self->covered = self->checked = 0;
	self->state = SOURCE_IDLE;
}

static void fall_back(struct block_source *self)
{
	source_restart(self);
	self->state = SOURCE_FALLBACK;
	self->retry_at = clock_monotonic() + FALLBACK_MS;
}

static bool ask_feed(struct block_source *self)
{
	uint64_t from = self->position.height;

	return (self->port != NULL
			       ? perch_feed_port(self->client, self->port, from)
			       : perch_feed_company(self->client, self->company,
					 from)) == PERCH_OK;
}

/* A feed is also served above the end of the chain, where only the stream of
 * all blocks reports why nothing comes. */
static bool can_use_feed(
	const struct block_source *self, const struct perch_call *call)
{
	return (self->port != NULL || self->company != NULL) &&
	       self->position.height <= call_memory(call)->final_height + 1;
}

static void start_feed(struct block_source *self, struct perch_call *call)
{
	source_restart(self);
	if (!can_use_feed(self, call) || !ask_feed(self)) {
		fall_back(self);
		return;
	}

	perch_unfollow(self->client);
	self->position.is_following = false;
	perch_feed_watch(self->client, INT64_MAX);
	self->dropped = UINT64_MAX;
	self->doubt_at = INT64_MAX;
	self->state = SOURCE_FEED;
}

/* Try the feed beside the stream, so that a feed which still fails delays no
 * block. */
static void probe_feed(struct block_source *self, struct perch_call *call)
{
	if (self->state == SOURCE_FALLBACK) {
		if (clock_monotonic() >= self->retry_at &&
			can_use_feed(self, call) && ask_feed(self))
			self->state = SOURCE_PROBING;
	} else if (perch_feed_is_served(self->client)) {
		start_feed(self, call);
	} else {
		perch_feed_skip(self->client, self->position.height - 1);
	}
}

/* ---- headers ---- */

/* Read the header in a node's answer, if it has this height. */
static bool read_header(const struct perch *client,
	const struct perch_event *event, uint64_t height, struct digest *out)
{
	const struct perch_network *network = perch_network_of(client);
	struct raw_answer answer = perch_raw_answer(client);
	struct hash id = write_hash(&network->id);
	struct headers headers;
	struct block_ref ref;

	if (event->type != PERCH_EVENT_RAW || answer.type != MESSAGE_HEADERS ||
		headers_decode(&headers, answer.body) != ERR_OK ||
		headers.headers_count == 0 ||
		block_open_header(&ref, headers.headers[0].header,
			&headers.headers[0].signature, &id) != ERR_OK)
		return false;

	*out = (struct digest){
		.height = ref.header.height, .time = (int64_t)ref.header.time};
	convert_hash(&out->hash, &ref.hash);
	convert_hash(&out->parent, &ref.header.parent);
	return ref.header.height == height &&
	       ref.header.chain == network->chain;
}

/* Ask the connected nodes for a header. Return how many were asked. */
static size_t ask_headers(struct perch *client, uint64_t height,
	uint64_t requests[PERCH_NODES_MAX])
{
	uint8_t body[HEADERS_QUERY_BYTES_MAX];
	struct headers_query query = {
		.chain = perch_network_of(client)->chain,
		.from = height,
		.headers_max = 1,
	};
	struct view bytes =
		view_of(body, headers_query_encode(body, sizeof(body), &query));
	struct perch_node_info node;
	size_t count = 0;

	for (int i = 0; perch_node_at(client, i, &node); i++)
		count += node.link == PERCH_UP &&
			 perch_ask_raw(client, i, MESSAGE_HEADERS_QUERY, bytes,
				 &requests[count]) == PERCH_OK;
	return count;
}

/* Read the header that an honest node has at this height. False: too few nodes
 * have agreed in time. */
static bool agree_on_header(
	struct perch_call *call, uint64_t height, struct digest *out)
{
	struct perch_hash hashes[PERCH_NODES_MAX] = {0};
	uint64_t requests[PERCH_NODES_MAX];
	time_ms until = clock_monotonic() + DOUBT_MS;
	struct perch_event event;
	bool is_agreed = false;

	call_renew(call);
	size_t count = ask_headers(call->client, height, requests);
	for (size_t open = count;
		!is_agreed && open > 0 && call_next(call, &event, until);
		open--) {
		uint64_t senders = 0;

		if (!read_header(call->client, &event, height, out))
			continue;
		hashes[event.node] = out->hash;
		for (size_t i = 0; i < PERCH_NODES_MAX; i++)
			senders |= (uint64_t)(memcmp(&hashes[i], &out->hash,
						      sizeof(out->hash)) == 0)
				   << i;
		is_agreed = perch_has_honest(call->client, senders);
	}

	for (size_t i = 0; i < count; i++)
		perch_abandon(call->client, requests[i]);
	return is_agreed;
}

/* True if a block is of the same history as the blocks that were delivered. */
static bool continues(struct block_source *self, struct perch_call *call,
	const struct digest *block)
{
	const struct perch_stream *position = &self->position;
	struct perch_hash parent = block->parent;
	uint64_t covered = self->covered;
	struct digest last;

	if (!position->has_parent || block->height < self->checked)
		return true;
	if (block->height > position->height) {
		if (!agree_on_header(call, position->height - 1, &last))
			return false;
		parent = last.hash;
		self->checked = covered;
	}
	return memcmp(&parent, &position->parent, sizeof(parent)) == 0;
}

/* ---- the next block ---- */

/* Take the next block below `covered`. If the queue has none, the last header
 * moves the position on, so that a fallback need not read the skipped blocks.
 * False: the nodes do not agree on the block. */
static bool take_covered(
	struct block_source *self, struct perch_call *call, struct digest *out)
{
	struct queued_block *first = self->queue;
	struct perch_stream *position = &self->position;

	if (self->count == 0 || first->digest.height >= self->covered) {
		if (!agree_on_header(call, self->covered - 1, out))
			return false;
	} else if (first->is_alone) {
		return false;
	} else {
		*out = first->digest;
		memmove(first, first + 1, --self->count * sizeof(*first));
	}

	if (!continues(self, call, out)) {
		digest_free(out);
		return false;
	}
	position->height = out->height + 1;
	position->has_parent = true;
	position->parent = out->hash;
	position->time =
		out->time > position->time ? out->time : position->time;
	call_note_height(call, out->height);
	self->doubt_at = INT64_MAX;
	return true;
}

/* Wait for an event of the feed. False: the call's time is over. */
static bool await_feed(struct block_source *self, struct perch_call *call)
{
	time_ms now = clock_monotonic();
	struct perch_event event;

	if (self->count > 0 && self->doubt_at == INT64_MAX)
		self->doubt_at = now + DOUBT_MS;
	if (now >= self->doubt_at) {
		fall_back(self);
		return true;
	}
	if (call_is_late(call))
		return call_fail(
			call, PERCH_NO_ANSWER, "idle", "no block has arrived");

	/* An answer without blocks moves the feed on, but is no event. */
	(void)call_next_news(call, &event,
		self->doubt_at < call->deadline ? self->doubt_at
						: call->deadline);
	if (self->state == SOURCE_FEED)
		note_progress(self);
	return call_may_go_on(call);
}

static bool read_any_block(
	struct block_source *self, struct perch_call *call, struct digest *out)
{
	struct perch_block block;

	perch_hold_stream(self->client, false);
	bool has_block = perch_next_block(call, &self->position, &block);
	perch_hold_stream(self->client, true);

	if (has_block)
		digest_read(out, &block);
	return has_block;
}

static bool reads_all(const struct block_source *self)
{
	return self->state == SOURCE_FALLBACK || self->state == SOURCE_PROBING;
}

bool source_next(
	struct block_source *self, struct perch_call *call, struct digest *out)
{
	if (reads_all(self))
		probe_feed(self, call);

	while (!reads_all(self)) {
		if (self->position.height < self->covered) {
			if (take_covered(self, call, out))
				return true;
			fall_back(self);
		} else if (self->state == SOURCE_IDLE) {
			start_feed(self, call);
		} else if (self->state == SOURCE_STALLED) {
			fall_back(self);
		} else if (!await_feed(self, call)) {
			return false;
		}
	}
	return read_any_block(self, call, out);
}
