/* client/request.c -- the table of open requests.
 *
 * Every request ends in exactly one event: an answer, a refusal or a time-out.
 * Until then, it waits for the answer of one node, or for a connection. conn.c
 * sends it, and retry.c decides when to send it again.
 */
#include "client/request.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "client/internal.h"
#include "clock/clock.h"
#include "ledger/envelope.h"

enum { FRAME_EXTRA = 128 }; /* bytes for the envelope around a message */

uint64_t request_new_id(struct perch *client, unsigned index)
{
	return client->serial++ << CLIENT_INDEX_BITS | index;
}

static struct request *find_free_entry(struct perch *client)
{
	for (unsigned i = 0; i < client->table_size; i++) {
		unsigned index = (client->table_next + i) % client->table_size;

		if (client->requests[index].id == 0) {
			client->table_next = index + 1;
			return &client->requests[index];
		}
	}
	return NULL;
}

/* Encode a query in its envelope, or a heartbeat in a compact frame. `body` is
 * copied. */
static enum err query_encode(const struct perch *client,
	struct encoded_query *out, uint8_t type, uint8_t answer_type,
	struct view body)
{
	size_t size = body.size + FRAME_EXTRA;
	uint8_t *frame = malloc(size);

	CHECK(frame != NULL);
	if (type == MESSAGE_HEARTBEAT) /* conn.c fills in the id */
		size = compact_build(frame, size,
			(const uint8_t[REQUEST_ID_SIZE]){0}, type, body);
	else
		size = envelope_build(frame, size, (enum message_type)type,
			body, &client->pair, &client->network);
	if (size == 0) {
		free(frame);
		return ERR_LENGTH;
	}
	*out = (struct encoded_query){
		.type = type,
		.answer_type = answer_type,
		.frame = frame,
		.frame_size = size,
	};
	return ERR_OK;
}

/* Encode a query again, with the client's voter set. Return the size, or 0 if
 * it is no query for a certificate or a feed. */
static size_t name_voters(const struct perch *client,
	uint8_t out[FEED_QUERY_BYTES_MAX], const struct envelope *query)
{
	struct certificate_query certificate; /* also as certified_query */
	struct feed_query feed;

	if (query->type == MESSAGE_FEED_QUERY &&
		feed_query_decode(&feed, query->body) == ERR_OK) {
		feed.voter_set_count = 1;
		feed.voter_set[0] = signers_id(&client->signers);
		return feed_query_encode(out, FEED_QUERY_BYTES_MAX, &feed);
	}
	if ((query->type != MESSAGE_CERTIFICATE_QUERY &&
		    query->type != MESSAGE_CERTIFIED_QUERY) ||
		certificate_query_decode(&certificate, query->body) != ERR_OK)
		return 0;
	certificate.voter_set_count = 1;
	certificate.voter_set[0] = signers_id(&client->signers);
	return certificate_query_encode(
		out, FEED_QUERY_BYTES_MAX, &certificate);
}

/* After a change of the voters, name them in a query for a certificate. The
 * node would otherwise have to gather signatures that count for any voters. If
 * the user asks for a certificate, somebody with other voters may verify it. */
struct view request_frame(struct perch *client, const struct request *request)
{
	struct view frame =
		view_of(request->query.frame, request->query.frame_size);
	uint8_t body[FEED_QUERY_BYTES_MAX];
	struct envelope query;

	if (client->net.max_faulty == 0 || client->net.changed == 0 ||
		(request->purpose == REQUEST_USER && !request->checking) ||
		envelope_open_unverified(&query, frame) != ERR_OK)
		return frame;

	size_t size = name_voters(client, body, &query);
	if (size == 0)
		return frame;
	size = envelope_build(client->scratch, BUS_FRAME_MAX,
		(enum message_type)query.type, view_of(body, size),
		&client->pair, &client->network);
	CHECK(size > 0);
	return view_of(client->scratch, size);
}

void requests_check_by(struct perch *client, time_ms at)
{
	client->check_at = earliest(client->check_at, at);
}

bool perch_is_inherited(const struct perch *client)
{
	return client->bus != NULL && bus_is_inherited(client->bus);
}

/* Take an entry of the table for a query. */
static enum err request_add(struct perch *client, struct request **out,
	enum request_purpose purpose, const struct encoded_query *query)
{
	struct request *request;

	if (perch_is_inherited(client))
		return ERR_FORKED;
	if (purpose == REQUEST_USER &&
		client->in_flight >= client->requests_max)
		return ERR_FULL;
	request = find_free_entry(client);
	if (request == NULL)
		return ERR_FULL;

	memset(request, 0, sizeof(*request));
	request->query = *query;
	request->id =
		request_new_id(client, (unsigned)(request - client->requests));
	request->number = request->id;
	request->purpose = purpose;
	request->node = -1;
	request->deadline = clock_monotonic() + client->timeout_ms;
	if (purpose == REQUEST_USER && client->calling != NULL) {
		request->turn = client->calling;
		request->turn->open_requests++;
		request->deadline = request->turn->call->deadline;
	}
	requests_check_by(client, request->deadline);
	if (purpose == REQUEST_USER)
		client->in_flight++;
	*out = request;
	return ERR_OK;
}

enum err request_new(struct perch *client, struct request **out,
	enum request_purpose purpose, uint8_t query_type, uint8_t answer_type,
	struct view body)
{
	struct encoded_query query;
	enum err err;

	if (body.size == 0)
		return ERR_LENGTH;
	err = query_encode(client, &query, query_type, answer_type, body);
	if (err != ERR_OK)
		return err;
	err = request_add(client, out, purpose, &query);
	if (err != ERR_OK)
		free(query.frame);
	return err;
}

enum err request_new_tx(struct perch *client, struct request **out)
{
	static const struct encoded_query query = {
		.type = MESSAGE_SUBMIT,
		.answer_type = MESSAGE_TX_STATUS,
	};

	return request_add(client, out, REQUEST_USER, &query);
}

enum err request_copy(
	struct perch *client, struct request **out, struct request *original)
{
	struct encoded_query query =
		original->checking ? original->first : original->query;
	enum err err = request_add(client, out, REQUEST_USER, &query);

	if (err != ERR_OK)
		return err;
	struct request *copy = *out;
	copy->query.frame = malloc(query.frame_size);
	CHECK(copy->query.frame != NULL);
	memcpy(copy->query.frame, query.frame, query.frame_size);
	copy->tx = original->tx;
	copy->height = original->height;

	/* One node's refusal no longer shows that a transaction has no effect.
	 */
	copy->sent = original->sent++;
	return ERR_OK;
}

void request_set_body(
	struct perch *client, struct request *request, struct view body)
{
	struct encoded_query *query = &request->query;

	CHECK(query->frame == NULL && body.size > 0);
	enum err err = query_encode(
		client, query, query->type, query->answer_type, body);
	CHECK(err == ERR_OK);
}

enum err request_start_check(struct perch *client, struct request *request,
	uint8_t query_type, uint8_t answer_type, struct view body,
	struct view kept)
{
	struct encoded_query query;
	uint8_t *copy;
	enum err err =
		query_encode(client, &query, query_type, answer_type, body);

	CHECK(!request->checking && request->node >= 0);
	if (err != ERR_OK)
		return err;
	copy = malloc(kept.size);
	CHECK(copy != NULL);
	memcpy(copy, kept.data, kept.size);
	request->kept = view_of(copy, kept.size);
	request->checking = true;
	request->first = request->query;
	request->query = query;
	request->pinned = !request->first.evaluator;
	request->pin = request->node;
	if (request->pinned)
		request->checked |= UINT64_C(1) << request->pin;
	client->conns[request->node].in_flight--;
	request->node = -1;
	request->id =
		request_new_id(client, (unsigned)(request - client->requests));
	return ERR_OK;
}

bool request_is_tx(const struct request *request)
{
	const struct encoded_query *query =
		request->checking ? &request->first : &request->query;

	return query->answer_type == MESSAGE_TX_STATUS;
}

void request_cancel_check(struct perch *client, struct request *request)
{
	free(request->query.frame);
	free((void *)request->kept.data);
	request->query = request->first;
	request->checking = false;
	client->sharers -= request->shared_id != 0;
	request->shared_id = 0;
	request->pinned = false;
	request->id =
		request_new_id(client, (unsigned)(request - client->requests));
}

static void request_detach(struct perch *client, struct request *request)
{
	if (request->checking)
		request_cancel_check(client, request);
	if (request->node < 0)
		return;
	CHECK(client->conns[request->node].in_flight > 0);
	client->conns[request->node].in_flight--;
	request->node = -1;
}

struct request *request_find(struct perch *client, uint64_t id)
{
	size_t index = id & ((1U << CLIENT_INDEX_BITS) - 1);

	if (id == 0 || index >= client->table_size ||
		client->requests[index].id != id)
		return NULL;
	return &client->requests[index];
}

struct request *request_find_number(struct perch *client, uint64_t number)
{
	size_t index = number & ((1U << CLIENT_INDEX_BITS) - 1);

	if (number == 0 || index >= client->table_size ||
		client->requests[index].number != number)
		return NULL;
	return &client->requests[index];
}

void request_requeue(
	struct perch *client, struct request *request, time_ms not_before)
{
	request_detach(client, request);
	request->not_before = not_before;
	requests_check_by(client, not_before);
}

/* Remove a transaction that waits for its signature, so that it is never sent.
 */
static void leave_batch(struct batcher *batcher, const struct request *request)
{
	for (size_t l = 0; l < batcher->lane_count; l++) {
		struct batcher_lane *lane = &batcher->lanes[l];

		for (size_t i = 0; i < lane->count; i++) {
			if (lane->requests[i] != request)
				continue;
			size_t last = --lane->count;
			lane->requests[i] = lane->requests[last];
			lane->sizes[i] = lane->sizes[last];
			memmove(lane->bodies[i], lane->bodies[last],
				lane->sizes[i]);
		}
	}
}

void request_end(struct perch *client, struct request *request)
{
	request_detach(client, request);
	if (request->purpose == REQUEST_USER)
		client->in_flight--;
	if (request->turn != NULL)
		request->turn->open_requests--;
	if (request->query.frame == NULL)
		leave_batch(&client->batcher, request);
	if (request->lane != NULL) {
		request->lane->under_way--;
		request->lane->unanswered -=
			request->lane->group == request->group;
	}
	free(request->query.frame);
	free(request->claims);
	memset(request, 0, sizeof(*request));
}

void request_report(struct perch *client, struct request *request,
	const struct conn *conn, enum perch_event_type type,
	struct perch_event *event)
{
	event->type = type;
	event->request = request->number;
	event->node = request->query.evaluator ? PERCH_EVALUATOR : conn->index;
	event->evaluator = request->round.asked;
	event->err = PERCH_OK;
	event->tx_status =
		&client->answer->tx_status; /* all answers share this memory */
	client->turns.answered = request->turn;
	request_end(client, request);
}

void request_fail(struct perch *client, struct request *request, enum err err,
	const struct perch_failure *failure, bool refused,
	struct perch_event *event)
{
	bool is_tx = request_is_tx(request);

	event->type = is_tx ? PERCH_EVENT_TX_STATUS : PERCH_EVENT_FAILED;
	event->request = request->number;
	event->node =
		request->query.evaluator ? PERCH_EVALUATOR : request->node;
	event->evaluator = request->round.asked;
	event->err = (enum perch_err)err;
	client->failure = *failure;
	event->failure = &client->failure;
	if (is_tx) {
		struct perch_tx_status *tx_status = &client->answer->tx_status;

		memset(tx_status, 0, sizeof(*tx_status));
		convert_id(&tx_status->id, &request->tx.id);
		convert_key(&tx_status->wallet, &request->tx.wallet);
		tx_status->refused = refused;
		event->tx_status = tx_status;
	}
	client->turns.answered = request->turn;
	request_end(client, request);
}

bool request_was_sent(const struct request *request, const struct conn *conn)
{
	/* A node that has failed to prove its answer must not take the request
	 * away from the next node again and again. */
	uint64_t nodes = request->tried & ~request->checked;

	return request->purpose == REQUEST_USER &&
	       request->query.answer_type == MESSAGE_TX_STATUS &&
	       !request->query.evaluator && conn->index < PERCH_NODES_MAX &&
	       (nodes >> conn->index & 1) != 0;
}

void request_assign(
	struct perch *client, struct request *request, const struct conn *conn)
{
	if (request->node >= 0)
		client->conns[request->node].in_flight--;
	request->node = conn->index;
	client->conns[conn->index].in_flight++;
}
