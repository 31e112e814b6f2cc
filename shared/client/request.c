/* client/request.c -- send requests, retry them and end them.
 *
 * Every request ends in exactly one event: an answer, a refusal or a time-out.
 * Until then, it waits for the answer of one node, or for a connection.
 */
#include "client/request.h"

#include <stdio.h>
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

/* Encode a query in its envelope. `body` is copied. */
static enum err query_encode(const struct perch *client,
	struct encoded_query *out, uint8_t type, uint8_t answer_type,
	struct view body)
{
	size_t size = body.size + FRAME_EXTRA;
	uint8_t *frame = malloc(size);

	CHECK(frame != NULL);
	size = envelope_build(frame, size, (enum message_type)type, body,
		&client->pair, &client->network);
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

static void check_by(struct perch *client, time_ms at)
{
	client->check_at = earliest(client->check_at, at);
}

enum err request_new(struct perch *client, struct request **out,
	enum request_purpose purpose, uint8_t query_type, uint8_t answer_type,
	struct view body)
{
	time_ms now = clock_monotonic();
	struct request *request;
	enum err err;

	if (body.size == 0)
		return ERR_LENGTH;
	if (purpose == REQUEST_USER &&
		client->in_flight >= client->requests_max)
		return ERR_FULL;
	request = find_free_entry(client);
	if (request == NULL)
		return ERR_FULL;
	memset(request, 0, sizeof(*request));
	err = query_encode(
		client, &request->query, query_type, answer_type, body);
	if (err != ERR_OK)
		return err;
	request->id =
		request_new_id(client, (unsigned)(request - client->requests));
	request->number = request->id;
	request->purpose = purpose;
	request->node = -1;
	request->deadline = now + client->timeout_ms;
	check_by(client, request->deadline);
	if (purpose == REQUEST_USER)
		client->in_flight++;
	*out = request;
	return ERR_OK;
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
	client->conns[request->node].in_flight--;
	request->node = -1;
	request->id =
		request_new_id(client, (unsigned)(request - client->requests));
	request_send(client, request, clock_monotonic());
	return ERR_OK;
}

bool request_is_tx(const struct request *request)
{
	const struct encoded_query *query =
		request->checking ? &request->first : &request->query;

	return query->answer_type == MESSAGE_TX_STATUS;
}

static void request_restore(struct perch *client, struct request *request)
{
	free(request->query.frame);
	free((void *)request->kept.data);
	request->query = request->first;
	request->checking = false;
	request->pinned = false;
	request->id =
		request_new_id(client, (unsigned)(request - client->requests));
}

static void request_detach(struct perch *client, struct request *request)
{
	if (request->checking)
		request_restore(client, request);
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

void request_requeue(
	struct perch *client, struct request *request, time_ms not_before)
{
	request_detach(client, request);
	request->not_before = not_before;
	check_by(client, not_before);
}

void request_end(struct perch *client, struct request *request)
{
	request_detach(client, request);
	if (request->purpose == REQUEST_USER)
		client->in_flight--;
	free(request->query.frame);
	memset(request, 0, sizeof(*request));
}

/* Return how long to wait for a node: longer over a slow link, or if a block
 * must be mined first. */
static time_ms patience(const struct perch *client,
	const struct request *request, const struct conn *conn)
{
	bool slow = client->chain == CHAIN_POW &&
		    request->query.type == MESSAGE_SUBMIT &&
		    request->tx.wait > PERCH_RECEIVED;

	return client->patience_ms * (slow ? CLIENT_MINING_FACTOR : 1) +
	       2 * conn->round_trip;
}

void request_send(struct perch *client, struct request *request, time_ms now)
{
	struct conn *conn = conn_choose(client, request, now);
	struct view frames[2];
	enum err err;

	if (conn == NULL && request->checking) {
		request_restore(client, request);
		conn = conn_choose(client, request, now);
	}
	if (conn == NULL)
		return;
	frames[0] = view_of(&request->id, sizeof(request->id));
	frames[1] = view_of(request->query.frame, request->query.frame_size);
	err = bus_send(conn->request_socket, frames, 2);
	if (err == ERR_BUSY) {
		request->not_before = now + 1;
		check_by(client, request->not_before);
		return;
	}
	if (err != ERR_OK) {
		conn_fail(client, conn, ERR_UNREACHABLE,
			"the connection was lost");
		check_by(client, now);
		return;
	}
	request->node = conn->index;
	if (conn->index < (int)client->net.node_count)
		request->tried |= UINT64_C(1) << conn->index;
	request->sent++;
	request->sent_at = now;
	request->patience_until = now + patience(client, request, conn);
	conn->in_flight++;
	check_by(client, request->patience_until);
	check_by(client, request->deadline);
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
	event->err = (enum perch_err)err;
	client->failure = *failure;
	event->failure = &client->failure;
	if (is_tx) {
		struct perch_tx_status *tx_status = &client->answer->tx_status;

		memset(tx_status, 0, sizeof(*tx_status));
		convert_id(&tx_status->id, &request->tx.id);
		convert_key(&tx_status->wallet, &request->tx.wallet);
		tx_status->refused =
			refused &&
			(request->sent == 1 ||
				request->sent == request->expired) &&
			request->query.type == MESSAGE_SUBMIT;
		event->tx_status = tx_status;
	}
	request_end(client, request);
}

/* True if no node of the genesis file's network can be reached. */
static bool all_are_unreachable(const struct perch *client)
{
	for (size_t i = 0; i < client->net.node_count; i++) {
		if (client->conns[i].err != ERR_UNREACHABLE)
			return false;
	}
	return client->net.genesis[0] != '\0';
}

void explain_unreachable(
	const struct perch *client, size_t index, struct perch_failure *failure)
{
	static const char replaced[] =
		"If all nodes were replaced, copy the file GENESIS.members "
		"from a machine that knows the new ones";
	const struct conn *conn = &client->conns[index];
	const char *why = conn_why(conn);
	bool advise =
		index < client->net.node_count && all_are_unreachable(client);

	if (why[0] == '\0')
		why = err_text(ERR_UNREACHABLE);
	snprintf(failure->code, sizeof(failure->code), "%s",
		err_name(conn->err != ERR_OK ? conn->err : ERR_UNREACHABLE));
	snprintf(failure->text, sizeof(failure->text), "%s: %.250s%s%s",
		conn->node.name, why,
		!advise                       ? ""
		: why[strlen(why) - 1] == '?' ? " "
					      : ". ",
		advise ? replaced : "");
}

/* Explain a time-out: report the last temporary refusal, if there was one. */
static void explain_timeout(const struct perch *client,
	const struct request *request, struct perch_failure *failure)
{
	enum err err = ERR_TIMEOUT;

	if (client->member_search.reset_at != 0)
		err = ERR_RESET;
	else if (request->last_refusal != 0)
		err = (enum err)request->last_refusal;
	snprintf(failure->code, sizeof(failure->code), "%s", err_name(err));
	snprintf(failure->text, sizeof(failure->text), "%s", err_text(err));
	/* A busy node may have said why. */
	if (err == ERR_BUSY)
		*failure = client->refusal;
}

/* End a failed request of the client itself. The user gets no event. */
static void request_fail_own(struct perch *client, struct request *request,
	enum err err, time_ms now)
{
	enum request_purpose purpose = request->purpose;
	int node = request->node;

	request_end(client, request);
	if (purpose == REQUEST_WATCH)
		watch_on_failure(client, now);
	else if (purpose == REQUEST_MEMBERS)
		members_on_failure(client, node, err == ERR_NOT_FOUND, now);
	else if (purpose != REQUEST_LEADER)
		stream_on_failure(client, err, now);
}

/* End a request that no node has answered in time, or that all would refuse.
 * Return true if `event` was filled. */
static bool request_time_out(struct perch *client, struct request *request,
	struct perch_event *event, time_ms now)
{
	struct perch_failure failure = {.code = "timeout"};
	enum err err = request->sent > request->in_vain ? ERR_TIMEOUT
							: ERR_UNREACHABLE;

	if (request->purpose != REQUEST_USER) {
		request_fail_own(client, request, err, now);
		return false;
	}
	if (request_is_tx(request) && missing_report(client, request, event))
		return true;
	if (request->pinned && request->pin < 0)
		failure = (struct perch_failure){
			"unreachable", "the node has left the network"};
	else if (err == ERR_UNREACHABLE)
		explain_unreachable(client,
			request->query.evaluator ? client->net.node_count
			: request->pinned        ? (size_t)request->pin
						 : client->prefer,
			&failure);
	else
		explain_timeout(client, request, &failure);
	request_fail(client, request, err, &failure, false, event);
	return true;
}

/* Handle a node that has not answered in time. Drop the connection if the node
 * answers no request at all. Otherwise, send only this request to another node,
 * if others may answer it. */
static void request_overdue(
	struct perch *client, struct request *request, time_ms now)
{
	struct conn *conn = &client->conns[request->node];

	/* Changes of members are not urgent: a late answer about them is no
	 * reason to drop the connection. */
	if (conn->received_at <= request->sent_at &&
		request->purpose != REQUEST_MEMBERS) {
		conn_distrust(client, conn, ERR_TIMEOUT,
			"it does not answer; the next node is asked");
		return;
	}
	if (request->pinned || request->query.evaluator)
		request->patience_until = now + client->patience_ms;
	else
		request_requeue(client, request, now);
}

static bool request_tick(struct perch *client, struct request *request,
	struct perch_event *event, time_ms now)
{
	if (now >= request->deadline ||
		(request->sent == request->in_vain &&
			conns_all_reject(client, request)))
		return request_time_out(client, request, event, now);
	if (request->node >= 0 && now >= request->patience_until)
		request_overdue(client, request, now);
	if (request->node < 0 && now >= request->not_before)
		request_send(client, request, now);
	if (request->node >= 0)
		check_by(client, request->patience_until);
	else if (request->not_before > now)
		check_by(client, request->not_before);
	check_by(client, request->deadline);
	return false;
}

bool requests_tick(struct perch *client, struct perch_event *event, time_ms now)
{
	if (now < client->check_at && client->check_from == 0)
		return false;
	if (client->check_from == 0)
		client->check_at = INT64_MAX;
	while (client->check_from < client->table_size) {
		struct request *request =
			&client->requests[client->check_from++];

		if (request->id != 0 &&
			request_tick(client, request, event, now))
			return true;
	}
	client->check_from = 0;
	return false;
}

enum err err_from_name(struct view name, enum err otherwise)
{
	for (int i = 0; i <= ERR_LAST; i++) {
		if (view_equal(name, view_text(err_name((enum err)i))))
			return (enum err)i;
	}
	return otherwise;
}

/* True if a refusal is temporary, so that the request should be sent again. */
static bool refusal_is_temporary(enum err err)
{
	enum again again = err_again(err);

	return again == AGAIN_LATER || again == AGAIN_OTHER_OR_LATER;
}

/* Return the delay that the node asked for, up to 5 s; 50 ms if it did not. */
static time_ms retry_delay(const struct refused *refused)
{
	struct wire_reader reader = wire_reader_of(refused->details);
	uint64_t wait = wire_read_uint(&reader, UINT64_MAX);

	if (wire_read_end(&reader) != ERR_OK || wait == 0)
		return CLIENT_RETRY_MS;
	return wait < CLIENT_BACKOFF_MAX_MS ? (time_ms)wait
					    : CLIENT_BACKOFF_MAX_MS;
}

bool request_was_sent(const struct request *request, const struct conn *conn)
{
	return request->purpose == REQUEST_USER &&
	       request->query.answer_type == MESSAGE_TX_STATUS &&
	       !request->query.evaluator && conn->index < PERCH_NODES_MAX &&
	       (request->tried >> conn->index & 1) != 0;
}

void request_assign(
	struct perch *client, struct request *request, const struct conn *conn)
{
	if (request->node >= 0)
		client->conns[request->node].in_flight--;
	request->node = conn->index;
	client->conns[conn->index].in_flight++;
}

time_ms request_next_after(struct perch *client, uint64_t tried, bool opens)
{
	struct conn *idle = NULL;
	time_ms after = -1;

	for (size_t i = 0; i < client->net.node_count; i++) {
		struct conn *conn = &client->conns[i];

		if ((tried >> i & 1) != 0)
			continue;
		if (conn->state == PERCH_UP)
			return 0;
		if (conn->state == PERCH_CONNECTING)
			after = CLIENT_RETRY_MS;
		else if (conn->state == PERCH_IDLE)
			idle = conn;
	}
	if (after >= 0 || idle == NULL || !opens)
		return after;
	conn_open(client, idle);
	return CLIENT_RETRY_MS;
}

/* Prefer other nodes for some seconds: this one is cut off, was removed, or has
 * a wrong clock. */
static void avoid_briefly(struct conn *conn, time_ms now)
{
	if (conn->avoid_until < now + CLIENT_BACKOFF_MAX_MS)
		conn->avoid_until = now + CLIENT_BACKOFF_MAX_MS;
}

/* Send a refused request to another node, which may have the requested data, or
 * a better clock. */
static bool try_another_node(struct perch *client, struct request *request,
	enum err err, time_ms now)
{
	time_ms after;

	if (request->query.evaluator ||
		(request->pinned && !request->checking) ||
		err_again(err) != AGAIN_OTHER_NODE)
		return false;
	after = request_next_after(client, request->tried, true);
	if (after >= 0)
		request_requeue(client, request, now + after);
	return after >= 0;
}

static void read_refusal(
	struct perch_failure *failure, const struct refused *refused)
{
	convert_printable(failure->code, sizeof(failure->code), refused->code);
	convert_printable(failure->text, sizeof(failure->text), refused->text);
}

bool request_on_refusal(struct perch *client, struct request *request,
	struct conn *conn, const struct refused *refused,
	struct perch_event *event, time_ms now)
{
	enum err err = err_from_name(refused->code, ERR_NOT_FOUND);
	struct perch_failure failure;
	bool is_deleted;

	if (err == ERR_BEHIND || err == ERR_EXPIRED)
		avoid_briefly(conn, now);
	if (refusal_is_temporary(err)) {
		request->last_refusal = (uint8_t)err;
		if (err == ERR_BUSY)
			read_refusal(&client->refusal, refused);
		request_requeue(client, request, now + retry_delay(refused));
		return false;
	}

	if (request->purpose == REQUEST_BLOCKS) {
		request_end(client, request);
		stream_on_refusal(client, conn, err, now);
		return false;
	}
	if (request->purpose != REQUEST_USER) {
		request_fail_own(client, request, err, now);
		return false;
	}

	is_deleted =
		request_is_tx(request) &&
		view_equal(refused->code, view_text(err_name(ERR_NOT_FOUND)));
	if (is_deleted && !request->checking)
		return missing_on_deleted(client, request, conn, event);

	request->expired += err == ERR_EXPIRED;
	if (try_another_node(client, request, err, now))
		return false;
	if (is_deleted && answer_unproved(client, request, conn, event))
		return true;
	if (err == ERR_EXPIRED && missing_report(client, request, event))
		return true;

	read_refusal(&failure, refused);
	request_fail(client, request, err, &failure, true, event);
	return true;
}
