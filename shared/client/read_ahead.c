/* client/read_ahead.c -- see read_ahead.h. */
#include "client/read_ahead.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/internal.h"

enum {
	/* Other responses on the connection wait behind a batch, so a batch
	 * should take half of CLIENT_ATTEMPT_TIMEOUT_MS at most. */
	BATCH_MS = 1000,
	BATCH_GROWTH_MAX = 4,
	/* The evaluator keeps the copy of a timetable equally long. */
	PAUSE_MS_MAX = 10000,
};

size_t read_ahead_batch_size(
	size_t count, time_ms elapsed_ms, time_ms round_trip_ms)
{
	size_t size = count * (size_t)(BATCH_MS + 2 * round_trip_ms) /
		      (size_t)(elapsed_ms + 1);

	if (size > BATCH_GROWTH_MAX * count)
		size = BATCH_GROWTH_MAX * count;
	if (size > READ_AHEAD_PAGES_MAX)
		size = READ_AHEAD_PAGES_MAX;
	return size > 0 ? size : 1;
}

static void drop_batch(struct read_ahead *self)
{
	for (size_t i = 0; i < self->count; i++)
		free((void *)self->pages[i].body.data);
	self->count = self->at = 0;
}

void read_ahead_clear(struct read_ahead *self)
{
	drop_batch(self);
	self->next.type = 0;
	self->request = 0;
}

/* Return the caller's request that has joined the batch, and has not been sent
 * itself, or NULL. */
static struct request *waiting_request(struct perch *client)
{
	const struct read_ahead *self = &client->read_ahead;
	struct request *request = request_find(client, self->request);

	return request != NULL && self->at > 0 && request->sent == 1 &&
			       request->node >= 0
		       ? request
		       : NULL;
}

/* Stop reading ahead. A request that waits for the batch is sent instead. */
static void abandon_list(struct perch *client, time_ms now)
{
	struct request *request = waiting_request(client);

	if (request != NULL)
		request_requeue(client, request, now);
	read_ahead_clear(&client->read_ahead);
}

static struct view body_of(const struct request *request)
{
	struct envelope query;
	enum err err = envelope_open_unverified(&query,
		view_of(request->query.frame, request->query.frame_size));

	return err == ERR_OK ? query.body : view_of(NULL, 0);
}

/* Ask for the page after the last one of the batch. Return false if the socket
 * does not take the query. */
static bool extend_batch(struct perch *client, struct conn *conn)
{
	struct read_ahead *self = &client->read_ahead;
	const uint64_t *previous = &self->pages[self->count - 1].id;
	uint64_t id = request_new_id(client, UINT16_MAX);
	uint8_t frame[NEXT_PAGE_QUERY_BYTES_MAX + 128];

	size_t size =
		envelope_build(frame, sizeof(frame), MESSAGE_NEXT_PAGE_QUERY,
			ENCODE(client, next_page_query,
				.previous = view_of(previous, sizeof(id))),
			&client->pair, &client->network);
	CHECK(size > 0);
	const struct view frames[2] = {
		view_of(&id, sizeof(id)), view_of(frame, size)};
	if (bus_send(conn->request_socket, frames, 2) != ERR_OK)
		return false;

	conn->answers_left++;
	self->pages[self->count++] = (struct fetched_page){.id = id};
	return true;
}

static void send_batch(
	struct perch *client, struct request *request, time_ms now)
{
	struct read_ahead *self = &client->read_ahead;
	size_t read = self->count > 0 ? self->at + 1 : 0;

	drop_batch(self);
	conns_send(client, request, now);
	if (request->node < 0)
		return;

	struct conn *conn = &client->conns[request->node];
	size_t size = read_ahead_batch_size(
		read, now - self->sent_at, conn->round_trip);
	self->hello_id = conn->hello_id;
	self->sent_at = now;
	self->pages[self->count++] = (struct fetched_page){.id = request->id};
	while (self->count < size && extend_batch(client, conn))
		continue;
}

/* Let a request wait for the batch's next page. Return false if there is none,
 * or if the client has left that connection or evaluator. */
static bool join_batch(
	struct perch *client, struct request *request, time_ms now)
{
	struct read_ahead *self = &client->read_ahead;

	if (self->at + 1 >= self->count)
		return false;
	int evaluator = conns_next_evaluator(client, &request->round, now);
	if (evaluator < 0)
		return false;
	struct conn *conn = conn_of_evaluator(client, (unsigned)evaluator);
	if (conn->hello_id != self->hello_id)
		return false;

	unsigned answers_left = conn->answers_left; /* has this page already */
	request->round.asked = (unsigned)evaluator;
	conn_note_sent(client, conn, request, now);
	conn->answers_left = answers_left;
	self->at++;
	return true;
}

void read_ahead_send(struct perch *client, struct request *request, time_ms now)
{
	struct read_ahead *self = &client->read_ahead;
	bool is_same_type = request->query.type == self->next.type;

	if (is_same_type && self->request == 0 && now < self->expires_at &&
		!client->saves_data &&
		view_equal(body_of(request),
			view_of(self->next.body, self->next.size))) {
		self->request = request->id;
		if (!join_batch(client, request, now))
			send_batch(client, request, now);
		return;
	}

	/* A reader that starts the list again must not get older pages. */
	if (is_same_type)
		abandon_list(client, now);
	conns_send(client, request, now);
}

void read_ahead_on_answer(struct perch *client, const struct request *request,
	const struct envelope *answer, time_ms now)
{
	struct read_ahead *self = &client->read_ahead;
	bool is_of_list = request->id == self->request;
	struct page_query next;

	if (!page_query_next(&next, &client->decoded->message,
		    request->query.type, body_of(request), answer->body)) {
		if (is_of_list)
			read_ahead_clear(self);
		return;
	}

	/* The batch does not follow a page that was asked for again. */
	if (!is_of_list || request->sent > 1)
		abandon_list(client, now);
	self->next = next;
	self->expires_at = now + PAUSE_MS_MAX;
	self->request = 0;
}

bool read_ahead_store(struct read_ahead *self, const struct conn *conn,
	uint64_t id, const struct envelope *answer)
{
	for (size_t i = 1; i < self->count; i++) {
		struct fetched_page *page = &self->pages[i];

		if (page->id != id || conn->hello_id != self->hello_id ||
			page->body.data != NULL)
			continue;
		uint8_t *copy = malloc(answer->body.size + 1);
		CHECK(copy != NULL);
		memcpy(copy, answer->body.data, answer->body.size);
		page->type = (uint8_t)answer->type;
		page->body = view_of(copy, answer->body.size);
		return true;
	}
	return false;
}

struct request *read_ahead_take(
	struct perch *client, struct envelope *out, time_ms now)
{
	struct read_ahead *self = &client->read_ahead;
	const struct fetched_page *page = &self->pages[self->at];
	struct request *request = waiting_request(client);

	if (request == NULL || page->body.data == NULL)
		return NULL;
	if (page->type == MESSAGE_REFUSED) {
		abandon_list(client, now);
		return NULL;
	}

	request->round.was_read_ahead = true;

	/* The event points into the body, which must outlast the batch. */
	*out = (struct envelope){.type = page->type,
		.body = inbox_start(&client->inbox,
			&client->conns[request->node].key, page->body)};
	return request;
}
