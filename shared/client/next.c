/* client/next.c -- perch_next: return the next event.
 *
 * Time-outs and retries come first, then feed and stream, then received
 * messages. If none of them gives an event, wait for more.
 */
#include <string.h>

#include "client/answer.h"
#include "client/confirm.h"
#include "client/host.h"
#include "client/inherited.h"
#include "client/internal.h"
#include "client/leader.h"
#include "client/prove.h"
#include "client/renumber.h"
#include "client/retry.h"
#include "client/topic.h"
#include "clock/clock.h"
#include "ledger/envelope.h"

/* Time for which a socket counts as empty after a wait. Without a limit, a node
 * that sends without a pause would keep the others from being read. */
enum { EMPTY_MS = 5 };

/* A caller that has not waited for so long may have missed a timeout. */
enum { AWAY_MS = 1000 };

/* After this many published messages of one node, the other nodes, the timers
 * and the caller get their turn. A node can publish faster than we verify. */
enum { PUBLISHED_PER_TURN = 64 };

enum { LEASE_FRAME_BYTES = 100 }; /* a lease of this release takes about 40 */

static void event_clear(struct perch_event *event)
{
	memset(event, 0, sizeof(*event));
	event->type = PERCH_EVENT_NONE;
	event->node = PERCH_EVALUATOR;
}

static bool due_event(struct perch *client, struct perch_event *event)
{
	if (client->members_event_due) {
		client->members_event_due = false;
		event->type = PERCH_EVENT_MEMBERS;
		return true;
	}
	for (size_t i = 0; i < client->conn_count; i++) {
		struct conn *conn = &client->conns[i];

		if (!conn->event_due)
			continue;
		conn->event_due = false;
		event->type = PERCH_EVENT_NODE;
		event->node =
			i < client->net.node_count ? (int)i : PERCH_EVALUATOR;
		if (event->node == PERCH_EVALUATOR)
			event->evaluator =
				(unsigned)(i - client->net.node_count);
		event->err = (enum perch_err)conn->err;
		return true;
	}
	return false;
}

static const char *explain_rejection(const struct perch *client, enum err err)
{
	const char *why =
		err == ERR_RESET ? err_text(err) : members_explain(client, err);

	return why != NULL ? why
			   : "the node's answer failed verification; trying "
			     "the next node";
}

/* Handle the answer to a request. If the answer is invalid, disconnect the
 * sender. Return true if `event` was filled. */
static bool reply_handle(struct perch *client, struct conn *conn, uint64_t id,
	const struct envelope *envelope, struct perch_event *event, time_ms now)
{
	struct request *pending = request_find(client, id);
	bool is_from_evaluator = (size_t)conn->index >= client->net.node_count;
	struct refused refused;
	enum err err = ERR_TYPE;

	if (pending == NULL)
		return false; /* a late answer: the request has ended */
	if (pending->node != conn->index &&
		(envelope->type == MESSAGE_REFUSED ||
			!request_was_sent(pending, conn)))
		return false; /* another node has the request now */

	if (pending->purpose == REQUEST_FEED) {
		feed_on_answer(client, conn, pending, envelope, now);
		return feed_tick(client, event, now);
	}

	if (pending->purpose == REQUEST_DIRECTORY) {
		request_end(client, pending);
		directory_on_answer(conn, envelope, now);
		return false;
	}

	/* A faulty node could answer each request just before its timeout. */
	if (confirm_is_needed(client, pending) &&
		pending->node == conn->index &&
		now - pending->sent_at > pending->attempt_deadline - now)
		conn_avoid(conn, now + CLIENT_BACKOFF_MAX_MS);

	if (pending->query.evaluator && envelope->type != MESSAGE_REFUSED)
		read_ahead_on_answer(client, pending, envelope, now);

	if (envelope->type == MESSAGE_REFUSED) {
		err = refused_decode(&refused, envelope->body);
		if (err == ERR_OK)
			return request_on_refusal(
				client, pending, conn, &refused, event, now);
	} else if (pending->is_raw) {
		client->answer->raw = (struct raw_answer){
			(uint8_t)envelope->type, envelope->body};
		request_report(client, pending, conn, PERCH_EVENT_RAW, event);
		return true;
	} else if (envelope->type == pending->query.answer_type &&
		   pending->purpose == REQUEST_MEMBERS) {
		request_end(client, pending);
		err = members_on_answer(client, conn, envelope->body, now);
	} else if (envelope->type == pending->query.answer_type &&
		   pending->purpose == REQUEST_LEADER) {
		request_end(client, pending);
		err = leader_on_answer(client, envelope->body);
	} else if (envelope->type == pending->query.answer_type &&
		   pending->purpose == REQUEST_WATCH) {
		err = watch_on_answer(
			client, pending, conn, envelope->body, event, now);
	} else if (envelope->type == pending->query.answer_type &&
		   pending->purpose != REQUEST_USER) {
		err = stream_on_answer(
			client, conn, pending, envelope->body, now);
		request_end(client, pending);
	} else if (envelope->type == pending->query.answer_type) {
		err = answer_read(client, pending, conn, envelope->body, event);
		if (err == ERR_KEY || err == ERR_SIGNERS) {
			if (members_refresh_retry(client, pending, conn, now))
				return false;
			pending->has_unknown_signers = true;
		}
	}

	if (err != ERR_OK && is_from_evaluator)
		answer_fail_false(client, request_find(client, id), event);
	if (err != ERR_OK)
		conn_distrust(
			client, conn, err, explain_rejection(client, err));
	return event->type != PERCH_EVENT_NONE;
}

static enum err reply_open(const struct perch *client, const struct conn *conn,
	struct envelope *out, struct view bytes)
{
	enum err err = envelope_open(out, bytes, &client->network);

	if (err == ERR_OK && !key_equal(&out->sender, &conn->key))
		return ERR_KEY;
	return err;
}

static void reply_reject(struct perch *client, struct conn *conn, enum err err)
{
	conn_distrust(client, conn, err,
		"the node sent a malformed message; trying the next node");
}

/* Handle the inbox's answers until one gives an event. If their node has failed
 * or left meanwhile, its requests have moved to others. */
static bool inbox_read(
	struct perch *client, struct perch_event *event, time_ms now)
{
	struct inbox *inbox = &client->inbox;

	while (inbox_has_more(inbox)) {
		const struct inbox_answer *answer =
			&inbox->answers[inbox->taken++];
		int node = node_index_of(client, &inbox->sender);
		struct envelope envelope = {
			.type = MESSAGE_TX_STATUS,
			.body = answer->envelope,
		};

		if (node < 0 || client->conns[node].state != PERCH_UP)
			continue;

		struct conn *conn = &client->conns[node];
		enum err err = ERR_OK;
		if (!inbox->has_proofs)
			err = reply_open(
				client, conn, &envelope, answer->envelope);
		if (err != ERR_OK)
			reply_reject(client, conn, err);
		else if (reply_handle(client, conn, answer->request, &envelope,
				 event, now))
			return true;
	}
	return false;
}

/* Answer the caller's query with a page that was fetched ahead, if possible. */
static bool fetched_page_read(
	struct perch *client, struct perch_event *event, time_ms now)
{
	struct envelope page;
	const struct request *request = read_ahead_take(client, &page, now);

	return request != NULL &&
	       reply_handle(client, &client->conns[request->node], request->id,
		       &page, event, now);
}

/* Open the frames of an answer. In both forms, they begin with its id. */
static enum err frames_open(const struct perch *client, const struct conn *conn,
	struct envelope *out, const struct bus_message *message)
{
	if (message->frame_count == 1)
		return compact_open(out, message->frames[0], &conn->key);
	if (message->frame_count != 2 ||
		message->frames[0].size != REQUEST_ID_SIZE)
		return ERR_LENGTH;
	return reply_open(client, conn, out, message->frames[1]);
}

static bool reply_read(struct perch *client, struct conn *conn,
	const struct bus_message *message, struct perch_event *event,
	time_ms now)
{
	struct envelope envelope;
	uint64_t id;
	enum err err;

	conn->received_at = now;
	err = frames_open(client, conn, &envelope, message);
	if (err == ERR_OK && envelope.type == MESSAGE_BUNDLE)
		err = inbox_open_bundle(
			&client->inbox, &conn->key, envelope.body);
	if (err == ERR_OK && envelope.type == MESSAGE_TX_PROOFS)
		err = inbox_open_proofs(
			&client->inbox, &conn->key, envelope.body);
	if (err != ERR_OK) {
		reply_reject(client, conn, err);
		return false;
	}
	if (envelope.type == MESSAGE_BUNDLE ||
		envelope.type == MESSAGE_TX_PROOFS)
		return inbox_read(client, event, now);

	memcpy(&id, message->frames[0].data, sizeof(id));
	if (conn->state == PERCH_CONNECTING) {
		if (id == conn->hello_id)
			conn_on_hello(client, conn, &envelope, now);
		return false;
	}
	if (read_ahead_store(&client->read_ahead, conn, id, &envelope))
		return fetched_page_read(client, event, now);
	if (message->frame_count == 2 &&
		prove_share_answer(client, conn, id, message->frames[1]))
		return inbox_read(client, event, now);
	return reply_handle(client, conn, id, &envelope, event, now);
}

static bool may_have_message(const struct perch *client,
	const struct bus_socket *socket, time_ms now)
{
	return socket != NULL &&
	       (!bus_is_empty(socket) || now >= client->waited_at + EMPTY_MS);
}

/* Return the bytes of a message that a port's events do not explain. A node can
 * pad a lease or a list, refuse at length, or answer no open request. The feed
 * has its own limit. */
static size_t wasted_by(struct perch *client, const struct conn *conn,
	const struct bus_message *message)
{
	const struct request *pending = NULL;
	size_t size = 0;
	uint64_t id;

	for (size_t i = 0; i < message->frame_count; i++)
		size += message->frames[i].size;
	if (message->frame_count == 2 &&
		message->frames[0].size == sizeof(id)) {
		memcpy(&id, message->frames[0].data, sizeof(id));
		pending = request_find(client, id);
	}

	bool is_wanted = pending != NULL && pending->node == conn->index &&
			 pending->query.type != MESSAGE_HEARTBEAT &&
			 (pending->purpose == REQUEST_USER ||
				 pending->purpose == REQUEST_FEED);
	return is_wanted || size < LEASE_FRAME_BYTES ? 0
						     : size - LEASE_FRAME_BYTES;
}

static void drop_wasteful(struct perch *client, struct conn *conn)
{
	conn_distrust(client, conn, ERR_FULL,
		"the node sends more data than it was asked for; doing without "
		"it for a while");
}

/* Receive a node's next message. If there is none, the bytes that had arrived
 * before were no message, but for an answer that is still on its way. */
static enum err receive_counted(
	struct perch *client, struct conn *conn, struct bus_message *out)
{
	uint64_t arrived =
		client->saves_data ? bus_link_bytes(conn->request_socket) : 0;
	enum err err = bus_receive(conn->request_socket, out);

	if (err == ERR_TIMEOUT && arrived > BUS_FRAME_MAX &&
		conn_settle(client, conn, arrived - BUS_FRAME_MAX))
		drop_wasteful(client, conn);
	return err;
}

/* Read a node's answers until one gives an event. Disconnect a node that sends
 * them without a request. */
static bool receive_answer(struct perch *client, struct conn *conn,
	struct perch_event *event, time_ms now)
{
	struct bus_message message;

	while (may_have_message(client, conn->request_socket, now)) {
		enum err err = receive_counted(client, conn, &message);

		if (err == ERR_LENGTH)
			conn_distrust(client, conn, err,
				"the node sends too many frames");
		if (err != ERR_OK)
			return false;

		if (conn->answers_left == 0) {
			conn_distrust(client, conn, ERR_FULL,
				"the node sends more answers than it got "
				"requests; trying the next node");
			return false;
		}
		conn->answers_left--;
		if (client->saves_data &&
			conn_waste(client, conn,
				wasted_by(client, conn, &message))) {
			conn->settled_bytes += message.wire_bytes;
			drop_wasteful(client, conn);
			return false;
		}

		bool has_event = reply_read(client, conn, &message, event, now);
		/* Only now: conn_fail charges for an answer that is false. */
		conn->settled_bytes += message.wire_bytes;
		if (has_event)
			return true;
	}
	return false;
}

/* Read a node's published messages until one gives an event. */
static bool receive_published(struct perch *client, struct conn *conn,
	struct perch_event *event, time_ms now)
{
	struct bus_message message;

	for (unsigned i = 0;
		i < PUBLISHED_PER_TURN &&
		may_have_message(client, conn->publish_socket, now);
		i++) {
		enum err err = bus_receive(conn->publish_socket, &message);

		if (err == ERR_TIMEOUT)
			return false;
		if (err == ERR_OK &&
			topic_read(client, conn, &message, event, now))
			return true;
	}
	return false;
}

/* Read received messages, node after node, until one gives an event. */
static bool receive_event(
	struct perch *client, struct perch_event *event, time_ms now)
{
	if (inbox_read(client, event, now) ||
		fetched_page_read(client, event, now))
		return true;
	for (size_t i = 0; i < client->conn_count; i++) {
		size_t index = (client->read_next + i) % client->conn_count;
		struct conn *conn = &client->conns[index];

		if (receive_answer(client, conn, event, now) ||
			receive_published(client, conn, event, now)) {
			client->read_next = index + 1;
			return true;
		}
	}
	return false;
}

/* Wait for a message or a timer. Return true if the user's descriptor is
 * readable. */
static bool wait_for_more(struct perch *client, time_ms now, time_ms until)
{
	struct bus_socket *sockets[2 * CLIENT_CONNS_MAX + 1];
	bool ready[2 * CLIENT_CONNS_MAX + 1];
	bool woken = false;
	size_t count = 0;
	time_ms at = earliest(until, client->check_at);

	at = earliest(at, conns_deadline(client, now));
	at = earliest(at, stream_deadline(client));
	at = earliest(at, feed_deadline(client, now));
	at = earliest(at, watch_deadline(client));
	at = earliest(at, members_deadline(client));
	at = earliest(at, directory_deadline(client));
	at = earliest(at, batcher_deadline(client));
	for (size_t i = 0; i < client->conn_count; i++) {
		struct conn *conn = &client->conns[i];

		if (conn->request_socket != NULL)
			sockets[count++] = conn->request_socket;
		if (conn->publish_socket != NULL)
			sockets[count++] = conn->publish_socket;
	}
	if (client->wake_socket != NULL)
		sockets[count++] = client->wake_socket;
	bus_wait(client->bus, sockets, ready, count, client->wake_fd, &woken,
		at == INT64_MAX ? -1
		: at > now      ? at - now
				: 0);
	return woken || (client->wake_socket != NULL && ready[count - 1]);
}

struct bus *perch_bus(const struct perch *client)
{
	return client->bus;
}

void perch_wake_on_socket(struct perch *client, struct bus_socket *socket)
{
	client->wake_socket = socket;
}

/* After the caller was away, read the answers that have arrived meanwhile.
 * Otherwise their requests would time out, and their nodes count as silent. */
static bool catch_up(
	struct perch *client, struct perch_event *event, time_ms now)
{
	if (client->stream.on || client->feed.on)
		return false; /* these must deliver their blocks first */

	client->waited_at = now - EMPTY_MS;
	return receive_event(client, event, now);
}

static bool report(
	struct perch *client, const struct perch_event *event, time_ms now)
{
	if (event->type == PERCH_EVENT_TX_STATUS)
		client->batcher.answered_at = now;
	failover_on_event(client, event, now);
	return true;
}

bool perch_next(
	struct perch *client, struct perch_event *event, int64_t timeout_ms)
{
	time_ms now = clock_monotonic();
	time_ms until = timeout_ms < 0 ? INT64_MAX : now + timeout_ms;
	bool waited = false;

	event_clear(event);
	if (perch_is_inherited(client))
		return inherited_next(client, event);
	if (now >= client->waited_at + AWAY_MS && catch_up(client, event, now))
		return report(client, event, now);
	for (;;) {
		conns_tick(client, now);
		members_tick(client, now);
		directory_tick(client, now);
		watch_check_due(client, now);
		batcher_tick(client, now);
		if (due_event(client, event) ||
			requests_tick(client, event, now) ||
			feed_tick(client, event, now) ||
			stream_tick(client, event, now) ||
			receive_event(client, event, now))
			return report(client, event, now);
		if (client->turns.is_wanted && client->turns.owner != NULL)
			return false;
		client->batcher.answered_at = 0;
		batcher_tick(client, now);
		client->stream.join_until = 0;
		if (waited && now >= until) {
			/* The user may not call again for a long time. */
			batcher_flush(client, now);
			return false;
		}
		if (wait_for_more(client, now, until)) {
			event->type = PERCH_EVENT_WAKE;
			return true;
		}
		waited = true;
		now = client->waited_at = clock_monotonic();
	}
}

void perch_skip(struct perch *client)
{
	for (size_t i = 0; i < client->conn_count; i++) {
		if (client->conns[i].publish_socket != NULL)
			bus_discard(client->conns[i].publish_socket);
	}
}

static bool is_answer(const struct perch_event *event)
{
	return event->request != 0;
}

bool perch_await_evaluators(struct perch *client)
{
	enum { UNREACHED_MS = 1000 }; /* limit while no machine answers */
	enum { STEP_MS = 5 }; /* no event reports that the search is over */
	struct client_directory *directory = &client->directory;
	time_ms begun = clock_monotonic();
	struct perch_event event = {0};

	client->watch_paused = true;
	while (directory->learns && !directory->is_searched &&
		client->in_flight == 0 && event.type != PERCH_EVENT_WAKE &&
		!perch_is_inherited(client)) {
		perch_next(client, &event, STEP_MS);
		directory->is_searched |=
			clock_monotonic() - begun >=
			(perch_is_reached(client) ? client->timeout_ms
						  : UNREACHED_MS);
	}
	client->watch_paused = false;
	return client->failover.count > 0;
}

enum perch_err perch_wait(
	struct perch *client, uint64_t request, struct perch_event *event)
{
	const struct request *pending = request_find_number(client, request);

	if (pending == NULL || pending->purpose != REQUEST_USER)
		return PERCH_ERR_NOT_FOUND;
	if (client->in_flight > 1)
		return PERCH_ERR_IN_USE;
	client->watch_paused = true;
	do
		perch_next(client, event, -1);
	while (event->type != PERCH_EVENT_WAKE &&
		(!is_answer(event) || event->request != request));
	client->watch_paused = false;
	return event->type == PERCH_EVENT_WAKE ? PERCH_ERR_TIMEOUT : PERCH_OK;
}

void perch_abandon(struct perch *client, uint64_t number)
{
	struct request *request = request_find_number(client, number);

	if (request != NULL)
		request_end(client, request);
}
