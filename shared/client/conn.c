/* client/conn.c -- the connection to one node, from hello to its end.
 *
 * ZeroMQ reconnects by itself, but a node accepts requests only after a hello
 * on the same connection. So after any failure the client closes the socket,
 * opens a new one, and sends hello first.
 */
#include "client/conn.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "client/host.h"
#include "client/internal.h"
#include "client/subscription.h"
#include "clock/clock.h"
#include "contract/readiness/lease_book.h"
#include "inet/endpoint.h"
#include "ledger/envelope.h"
#include "po/po.h"

/* libzmq needs that many to connect. */
enum { HANDSHAKE_ROUND_TRIPS = 5 };

/* A node may waste 100 kB an hour, and 256 kB at once. */
enum { WASTE_MS_PER_BYTE = 36, WASTE_BURST_MS = 256000 * WASTE_MS_PER_BYTE };
/* A handshake, and the queries and heartbeats that a new connection causes. */
enum { CONNECTION_BYTES = 6000 };

/* A connection may carry this many more answers than requests. */
enum { SURPLUS_ANSWERS_MAX = 64 };

/* A node may be that many bytes ahead of the program, and a full answer more
 * for each open request. */
enum { SURPLUS_BYTES_MAX = 2 << 20 };

void conn_init(
	struct perch *client, size_t index, const struct perch_node *node)
{
	client->conns[index] = (struct conn){
		.node = *node,
		.key = write_key(&node->key),
		.index = (int)index,
		.backoff = CLIENT_BACKOFF_MIN_MS,
	};
}

void conn_close(struct perch *client, struct conn *conn)
{
	bus_drop(client->bus, &conn->request_socket);
	bus_drop(client->bus, &conn->publish_socket);
}

void conns_forget_leader(struct perch *client, unsigned txs_before_search)
{
	client->leader = NO_LEADER;
	client->txs_before_search = txs_before_search;
}

/* The others must agree on who has the lease, or a liar among them could
 * withhold the grant that completes a quorum. */
static bool others_are_quorum(
	const struct perch *client, const struct conn *conn)
{
	uint64_t by_holder[HOLDER_OTHER + 1] = {0};
	time_ms now = clock_monotonic();

	for (size_t i = 0; i < client->net.node_count; i++) {
		const struct conn *other = &client->conns[i];

		if (now < other->current_until && other != conn)
			by_holder[other->holder] |= UINT64_C(1) << i;
	}
	return conns_are_quorum(client, by_holder[HOLDER_NOBODY]) ||
	       conns_are_quorum(client, by_holder[HOLDER_SENDER]) ||
	       conns_are_quorum(client, by_holder[HOLDER_OTHER]);
}

/* Return the time before which the client does without this node, or 0. */
static time_ms spared_until(const struct perch *client, const struct conn *conn)
{
	return conn->wasted_until > WASTE_BURST_MS &&
			       others_are_quorum(client, conn)
		       ? conn->wasted_until - WASTE_BURST_MS
		       : 0;
}

/* A leaky bucket: it is empty at the time `wasted_until`. A node that was
 * needed for long owes no more than twice the burst. Another one owes all, or
 * it could send megabytes each time it comes back. */
bool conn_waste(struct perch *client, struct conn *conn, size_t bytes)
{
	time_ms now = clock_monotonic();

	if (!client->saves_data || conn->index >= (int)client->net.node_count)
		return false;
	if (conn->wasted_until < now)
		conn->wasted_until = now;
	conn->wasted_until += (time_ms)bytes * WASTE_MS_PER_BYTE;
	if (!others_are_quorum(client, conn))
		conn->wasted_until =
			earliest(conn->wasted_until, now + 2 * WASTE_BURST_MS);
	return now < spared_until(client, conn);
}

/* The link's owner pays for pings and unfinished messages, too. */
bool conn_settle(struct perch *client, struct conn *conn, uint64_t arrived)
{
	if (arrived <= conn->settled_bytes)
		return false;

	size_t bytes = (size_t)(arrived - conn->settled_bytes);
	conn->settled_bytes = arrived;
	return conn_waste(client, conn, bytes);
}

void conn_fail(
	struct perch *client, struct conn *conn, enum err err, const char *why)
{
	time_ms now = clock_monotonic();

	if (conn->state == PERCH_UP || conn->err != err)
		conn->event_due = true;
	if (conn_is_open(conn) || err != ERR_UNREACHABLE)
		(void)conn_waste(client, conn, CONNECTION_BYTES);
	if (conn->request_socket != NULL)
		(void)conn_settle(
			client, conn, bus_link_bytes(conn->request_socket));
	conn->current_until = 0;
	bus_drop(client->bus, &conn->request_socket);
	conn->state = PERCH_DOWN;
	conn->err = err;
	if (conn->index == client->leader)
		conns_forget_leader(client, 0);
	snprintf(conn->why, sizeof(conn->why), "%s",
		why != NULL ? why : err_text(err));
	conn->since = now;
	client->check_at = now; /* check requests: some may fail now */
	conn->retry_at = now + conn->backoff;
	conn->backoff = earliest(2 * conn->backoff, CLIENT_BACKOFF_MAX_MS);
	for (unsigned i = 0; i < client->table_size; i++) {
		struct request *request = &client->requests[i];

		if (request->id != 0 && request->node == conn->index)
			request_requeue(client, request, now);
	}
}

void conn_distrust(
	struct perch *client, struct conn *conn, enum err err, const char *why)
{
	conn->backoff = CLIENT_BACKOFF_MAX_MS;
	conn->avoid_until = clock_monotonic() + CLIENT_AVOID_MS;
	conn_fail(client, conn, err, why);
}

void conn_avoid(struct conn *conn, time_ms until)
{
	if (conn->avoid_until < until)
		conn->avoid_until = until;
}

bool conns_are_quorum(const struct perch *client, uint64_t nodes)
{
	size_t weight = 0;

	for (size_t i = 0; i < client->net.node_count; i++) {
		if (nodes >> i & 1)
			weight += signers_weight(
				&client->signers, &client->conns[i].key);
	}
	return weight > 0 && weight >= client->signers.needed;
}

void conn_retry_reset(struct conn *conn, time_ms now)
{
	if (conn->err != ERR_RESET)
		return;
	conn->avoid_until = 0;
	conn->retry_at = now;
}

void conn_open(struct perch *client, struct conn *conn)
{
	struct endpoint endpoint;

	if (conn->state == PERCH_CONNECTING || conn->state == PERCH_UP)
		return;
	if (conn->index >= (int)client->net.node_count &&
		client->directory.learns && conn->node.request[0] == '\0') {
		conn_fail(client, conn, ERR_UNREACHABLE,
			N_("no address was announced to the nodes; start or "
			   "upgrade the evaluator, and check its setting "
			   "announce"));
		return;
	}

	enum err err = bus_connect(client->bus, &conn->request_socket,
		BUS_REQUEST_CLIENT, conn->node.request, &conn->key);
	if (err != ERR_OK) {
		conn_fail(client, conn, err,
			endpoint_parse(&endpoint, view_text(conn->node.request),
				ENDPOINT_CONNECT));
		return;
	}
	conn->state = PERCH_CONNECTING;
	if (conn->has_moved) {
		bus_drop(client->bus, &conn->publish_socket);
		conn->has_moved = topics_update(client, conn) != ERR_OK;
	}
	bus_limit_unread(conn->request_socket, SURPLUS_BYTES_MAX);
	conn->in_flight_most = 0;
	conn->settled_bytes = 0;
	conn->hello_at = 0;
	conn->is_turned_away = false;
	conn->answers_left = SURPLUS_ANSWERS_MAX;
	conn->since = clock_monotonic();
	conn->hello_id = request_new_id(client, UINT16_MAX);
}

void conn_follow_move(struct perch *client, struct conn *conn)
{
	if (!conn->has_moved || conn->state == PERCH_IDLE || conn_is_open(conn))
		return;
	bus_drop(client->bus, &conn->request_socket);
	conn->state = PERCH_DOWN;
	conn->backoff = CLIENT_BACKOFF_MIN_MS;
	conn_open(client, conn);
}

/* Send hello, the first message. Its answer has the same id, hello_id. */
static enum err hello_send(struct perch *client, struct conn *conn)
{
	struct hello hello = {
		.wire_version = WIRE_VERSION,
		.release = view_text(PERCH_RELEASE),
		.features = {view_text("voter_set"), view_text("certificates"),
			view_text("proofs")},
		.features_count = client->prove ? 3 : 2,
		.network = client->network,
		.key = client->pair.key,
	};
	uint8_t frame[HELLO_BYTES_MAX + 128];
	struct view frames[2];
	size_t size = hello_encode(client->scratch, HELLO_BYTES_MAX, &hello);

	CHECK(size > 0);
	size = envelope_build(frame, sizeof(frame), MESSAGE_HELLO,
		view_of(client->scratch, size), &client->pair,
		&client->network);
	CHECK(size > 0);
	frames[0] = view_of(&conn->hello_id, sizeof(conn->hello_id));
	frames[1] = view_of(frame, size);
	return bus_send(conn->request_socket, frames, 2);
}

/* Return why TCP has not connected to the node. */
static const char *unreached_text(const struct conn *conn)
{
	if (bus_link_is_unresolved(conn->request_socket))
		return N_("the DNS lookup of the host name has not finished; "
			  "check the name server");
	if (!bus_link_has_address(conn->request_socket))
		return N_("the host name does not resolve; check the name and "
			  "the name server");
	const char *why = bus_link_route_fault(conn->request_socket);
	if (why != NULL)
		return why;
	return N_("no server accepts the connection; check that the server is "
		  "running, its address, and the firewall");
}

/* Return why the node is not connected yet, and set `err` to the error of that
 * name. */
static const char *unconnected_text(const struct conn *conn, enum err *err)
{
	*err = ERR_UNREACHABLE;
	switch (bus_link_state(conn->request_socket)) {
	case BUS_LINK_DOWN:
		return unreached_text(conn);
	case BUS_LINK_SHAKING:
		*err = ERR_TIMEOUT;
		return N_("the host answers, but the connection is not ready "
			  "yet: the link is slow, or the node is stopped or "
			  "overloaded");
	case BUS_LINK_UP:
		*err = ERR_TIMEOUT;
		return N_("connected, but hello is not answered; check whether "
			  "the server is stopped or overloaded");
	case BUS_LINK_REFUSED:
		*err = ERR_ROLE;
		return N_(
			"the server does not admit this key; ask the authority "
			"to enrol it, or your company to add it as a device");
	case BUS_LINK_FULL:
		*err = ERR_FULL;
		return N_("the server has reached its connection limit, is "
			  "shutting down, or forwards to a stopped node; try "
			  "again later");
	case BUS_LINK_WRONG_SERVER:
		break;
	}

	*err = ERR_KEY;
	return N_("the handshake failed: the server has another key, is not a "
		  "Perch server, or forwards (Docker, ssh -L) to a stopped "
		  "node; correct address and key, or start the node");
}

const char *conn_why(const struct conn *conn)
{
	enum err err;

	if (conn->why[0] != '\0' || conn->state != PERCH_CONNECTING)
		return conn->why;
	return unconnected_text(conn, &err);
}

/* True while the node's name is being looked up. That takes 5 s if the first
 * name server is down. */
static bool is_resolving(const struct conn *conn)
{
	return conn->state == PERCH_CONNECTING &&
	       bus_link_is_unresolved(conn->request_socket);
}

/* Return when to give up an attempt to connect. */
static time_ms connect_until(const struct conn *conn)
{
	if (conn->hello_at != 0)
		return conn->hello_at + CLIENT_REACH_MS + 2 * conn->round_trip;
	return conn->since +
	       (bus_link_state(conn->request_socket) == BUS_LINK_DOWN &&
				       !is_resolving(conn)
			       ? CLIENT_REACH_MS
			       : CLIENT_HANDSHAKE_MS);
}

static void connecting_tick(
	struct perch *client, struct conn *conn, time_ms now)
{
	enum bus_link state = bus_link_state(conn->request_socket);
	bool is_turned_away = bus_link_is_turned_away(conn->request_socket);
	enum err err;

	if (is_turned_away && !conn->is_turned_away)
		client->check_at = now; /* requests stop waiting for it */
	conn->is_turned_away = is_turned_away;
	if (now >= connect_until(conn) || state > BUS_LINK_UP ||
		(conn->hello_at != 0 && state != BUS_LINK_UP)) {
		const char *why = unconnected_text(conn, &err);

		conn_fail(client, conn, err, why);
		return;
	}
	if (conn->hello_at != 0 || state != BUS_LINK_UP ||
		hello_send(client, conn) != ERR_OK)
		return;
	conn->hello_at = now;
	conn->round_trip = (now - conn->since) / HANDSHAKE_ROUND_TRIPS;
	client->check_at = now; /* send the requests that wait for a node */
}

bool perch_is_reached(const struct perch *client)
{
	for (size_t i = 0; i < client->conn_count; i++) {
		const struct conn *conn = &client->conns[i];

		if (conn->state == PERCH_UP || is_resolving(conn) ||
			(conn->state == PERCH_CONNECTING &&
				bus_link_state(conn->request_socket) !=
					BUS_LINK_DOWN))
			return true;
	}
	return false;
}

bool perch_is_resolving(const struct perch *client, size_t node)
{
	return is_resolving(&client->conns[node]);
}

bool conn_is_open(const struct conn *conn)
{
	return conn->state == PERCH_UP ||
	       (conn->state == PERCH_CONNECTING && conn->hello_at != 0);
}

static void up_tick(struct perch *client, struct conn *conn)
{
	if (bus_link_state(conn->request_socket) != BUS_LINK_UP)
		conn_fail(client, conn, ERR_UNREACHABLE,
			N_("the connection was lost; check that the server is "
			   "running"));
}

/* True if this connection is one of the conns_max that the client wants. A node
 * that should be avoided now (avoid_until) does not count, nor does one that
 * takes long to connect: others may be faster. */
static bool is_live(const struct conn *conn, time_ms now)
{
	return now >= conn->avoid_until &&
	       (conn->state == PERCH_UP ||
		       (conn->state == PERCH_CONNECTING &&
			       now - conn->since < CLIENT_REACH_MS));
}

/* Connect to nodes until conns_max are connected. Start with the preferred
 * node. */
static void connect_more(struct perch *client, time_ms now)
{
	unsigned live = 0;

	for (size_t i = 0; i < client->net.node_count; i++)
		live += is_live(&client->conns[i], now);
	for (size_t i = 0; i < client->net.node_count; i++) {
		size_t index = (client->prefer + i) % client->net.node_count;
		struct conn *conn = &client->conns[index];

		if (live >= client->conns_max)
			return;
		if (conn->state != PERCH_IDLE)
			continue;
		conn_open(client, conn);
		live++;
	}
}

/* A node waits until its allowance has room for a connection. Otherwise its
 * answer to hello would exceed the allowance again. */
static time_ms reconnect_at(const struct perch *client, const struct conn *conn)
{
	time_ms until = spared_until(client, conn);

	if (until != 0)
		until += (time_ms)CONNECTION_BYTES * WASTE_MS_PER_BYTE;
	return until > conn->retry_at ? until : conn->retry_at;
}

/* A node that is needed gets a new allowance. Otherwise a liar could make the
 * client drop an honest node again and again, for the cost of reconnecting. */
static void reconnect(struct perch *client, struct conn *conn)
{
	if (!others_are_quorum(client, conn))
		conn->wasted_until = 0;
	conn_open(client, conn);
}

void conns_tick(struct perch *client, time_ms now)
{
	connect_more(client, now);
	for (size_t i = 0; i < client->conn_count; i++) {
		struct conn *conn = &client->conns[i];

		switch (conn->state) {
		case PERCH_IDLE:
			break;
		case PERCH_UP:
			up_tick(client, conn);
			break;
		case PERCH_CONNECTING:
			connecting_tick(client, conn, now);
			break;
		case PERCH_DOWN:
			if (now >= reconnect_at(client, conn))
				reconnect(client, conn);
			break;
		}
	}
}

time_ms conns_deadline(const struct perch *client, time_ms now)
{
	time_ms deadline = INT64_MAX;

	for (size_t i = 0; i < client->conn_count; i++) {
		const struct conn *conn = &client->conns[i];

		if (conn->state == PERCH_CONNECTING) {
			deadline = earliest(deadline, connect_until(conn));
			if (now < conn->since + CLIENT_REACH_MS)
				deadline = earliest(deadline,
					conn->since + CLIENT_REACH_MS);
		} else if (conn->state == PERCH_DOWN)
			deadline =
				earliest(deadline, reconnect_at(client, conn));
	}
	return deadline;
}

/* End a connection whose node has another network or protocol. Requests that
 * followed hello were sent in vain, if the node is honest. */
static void hello_fail(
	struct perch *client, struct conn *conn, enum err err, const char *why)
{
	for (unsigned i = 0; i < client->table_size; i++) {
		struct request *request = &client->requests[i];

		if (request->id != 0 && request->node == conn->index)
			request->in_vain++;
	}
	conn_fail(client, conn, err, why);
}

static void hello_refused(
	struct perch *client, struct conn *conn, struct view body)
{
	struct refused refused;
	char why[PERCH_WHY_MAX];
	enum err err = refused_decode(&refused, body);

	if (err != ERR_OK) {
		hello_fail(client, conn, err, NULL);
		return;
	}
	convert_printable(why, sizeof(why), refused.text);
	err = err_from_name(refused.code, ERR_UNREACHABLE);
	hello_fail(client, conn, err, why);
}

static enum err hello_check(const struct perch *client, const struct conn *conn,
	const struct hello *hello)
{
	if (hello->wire_version != WIRE_VERSION)
		return ERR_VERSION;
	if (!hash_equal(&hello->network, &client->network))
		return ERR_NETWORK;
	if (!key_equal(&hello->key, &conn->key))
		return ERR_KEY;
	return ERR_OK;
}

void conn_on_hello(struct perch *client, struct conn *conn,
	const struct envelope *envelope, time_ms now)
{
	struct hello hello;
	enum err err;

	if (envelope->type == MESSAGE_REFUSED) {
		hello_refused(client, conn, envelope->body);
		return;
	}
	err = envelope->type == MESSAGE_HELLO
		      ? hello_decode(&hello, envelope->body)
		      : ERR_TYPE;
	if (err == ERR_OK)
		err = hello_check(client, conn, &hello);
	if (err != ERR_OK) {
		hello_fail(client, conn, err, NULL);
		return;
	}
	convert_printable(conn->release, sizeof(conn->release), hello.release);
	conn->state = PERCH_UP;
	conn->round_trip = now - conn->hello_at;
	conn->err = ERR_OK;
	conn->why[0] = '\0';
	conn->since = now;
	conn->received_at = now;
	conn->backoff = CLIENT_BACKOFF_MIN_MS;
	conn->event_due = true;
	client->check_at = now;   /* send the requests that wait for a node */
	if (!client->net.settled) /* the list of nodes may be out of date */
		client->member_search.next_at = now;
}

/* ---- choosing an evaluator for a query (failover.h) ---- */

struct conn *conn_of_evaluator(struct perch *client, unsigned evaluator)
{
	return &client->conns[client->net.node_count + evaluator];
}

/* Return the first connected evaluator, from the current one on, that has no
 * bit in `excluded`, or -1. */
static int find_open(struct perch *client, unsigned excluded)
{
	const struct failover *self = &client->failover;

	for (unsigned i = 0; i < self->count; i++) {
		unsigned at = (self->current + i) % self->count;

		if ((excluded >> at & 1) == 0 &&
			conn_is_open(conn_of_evaluator(client, at)))
			return (int)at;
	}
	return -1;
}

static unsigned avoided_bits(struct perch *client, time_ms now)
{
	unsigned bits = 0;

	for (unsigned i = 0; i < client->failover.count; i++) {
		if (now < conn_of_evaluator(client, i)->avoid_until)
			bits |= 1U << i;
	}
	return bits;
}

/* Connect to an evaluator if it is idle. Return true during the first `wait_ms`
 * of the first attempt. */
static bool await_connection(
	struct perch *client, unsigned evaluator, time_ms wait_ms, time_ms now)
{
	struct conn *conn = conn_of_evaluator(client, evaluator);

	if (conn->state == PERCH_IDLE)
		conn_open(client, conn);
	if (conn_is_open(conn) || conn->err != ERR_OK ||
		now >= conn->since + wait_ms)
		return false;
	requests_check_by(client, conn->since + wait_ms);
	return true;
}

int conns_next_evaluator(
	struct perch *client, const struct failover_round *round, time_ms now)
{
	const struct failover *self = &client->failover;
	int found =
		find_open(client, round->failed | avoided_bits(client, now));
	bool waits = false;

	if (found >= 0 || self->count == 0 ||
		await_connection(client, self->current, CLIENT_PREFER_MS, now))
		return found;
	for (unsigned i = 0; i < self->count; i++)
		waits |= await_connection(
			client, i, client->attempt_timeout_ms, now);
	if (waits)
		return -1;

	found = find_open(client, round->failed);
	if (found < 0)
		found = find_open(client, ~(1U << round->best));
	return found >= 0 ? found : find_open(client, 0);
}

static struct conn *choose_evaluator(
	struct perch *client, struct request *request, time_ms now)
{
	struct failover_round *round = &request->round;
	int found = conns_next_evaluator(client, round, now);

	if (found < 0)
		return NULL;
	round->asked = (unsigned)found;
	if (round->failed == 0)
		client->failover.current = round->asked;
	return conn_of_evaluator(client, round->asked);
}

/* ---- choosing a node for a request ---- */

/* Return the connection to the leader if this request should use it, or NULL.
 * Transactions should, and queries for their outcome, because at first no other
 * node may have them. */
static struct conn *leader_for(
	struct perch *client, const struct request *request, time_ms now)
{
	struct conn *conn;

	if (client->leader < 0 || request->pinned ||
		request->query.answer_type != MESSAGE_TX_STATUS ||
		(request->tried & UINT64_C(1) << client->leader) != 0)
		return NULL;
	conn = &client->conns[client->leader];
	return conn->state == PERCH_UP && now >= conn->avoid_until ? conn
								   : NULL;
}

/* True if this request should wait for the preferred node, which may connect
 * soon. */
static bool preferred_is_connecting(
	struct perch *client, const struct request *request, time_ms now)
{
	const struct conn *conn = &client->conns[client->prefer];
	time_ms until = conn->since + CLIENT_PREFER_MS;

	if (request->tried != 0 || request->query.evaluator ||
		request->pinned || conn->state != PERCH_CONNECTING ||
		conn_is_open(conn) || now >= until || conn->err != ERR_OK ||
		conn->is_turned_away)
		return false;
	client->check_at = earliest(client->check_at, until);
	return true;
}

/* Return the connection that a request should use, or NULL. */
static struct conn *conn_choose(
	struct perch *client, struct request *request, time_ms now)
{
	struct conn *up = NULL, *untried = NULL;
	struct conn *leader = leader_for(client, request, now);

	if (leader != NULL)
		return leader;
	if (preferred_is_connecting(client, request, now))
		return NULL;
	if (request->pinned && request->pin < 0)
		return NULL; /* the node has left the network */
	if (request->pinned) {
		struct conn *conn = &client->conns[request->pin];

		return conn_is_open(conn) ? conn : NULL;
	}
	if (request->query.evaluator)
		return choose_evaluator(client, request, now);
	for (size_t i = 0; i < client->net.node_count; i++) {
		size_t index = (client->prefer + i) % client->net.node_count;
		struct conn *conn = &client->conns[index];
		bool tried = (request->tried & (UINT64_C(1) << index)) != 0;

		if (!conn_is_open(conn))
			continue;
		if (up == NULL)
			up = conn;
		if (!tried && untried == NULL)
			untried = conn;
		if (!tried && now >= conn->avoid_until)
			return conn;
	}
	if (untried == NULL)
		request->tried = 0; /* all nodes were tried: start over */
	return untried != NULL ? untried : up;
}

/* Return how long to wait for a node: longer over a slow link, or if a block
 * must be mined first. */
static time_ms attempt_timeout(const struct perch *client,
	const struct request *request, const struct conn *conn)
{
	bool slow = client->chain == CHAIN_POW &&
		    request->query.type == MESSAGE_SUBMIT &&
		    request->tx.wait > PERCH_RECEIVED;

	return client->attempt_timeout_ms * (slow ? CLIENT_MINING_FACTOR : 1) +
	       2 * conn->round_trip + request->wait_ms;
}

void conn_note_sent(struct perch *client, struct conn *conn,
	struct request *request, time_ms now)
{
	request->node = conn->index;
	if (conn->index < (int)client->net.node_count) {
		request->tried |= UINT64_C(1) << conn->index;
		request->asked |= UINT64_C(1) << conn->index;
	}
	request->sent++;
	request->sent_at = now;
	request->attempt_deadline =
		now + attempt_timeout(client, request, conn);
	conn->in_flight++;
	if (conn->in_flight > conn->in_flight_most) {
		conn->in_flight_most = conn->in_flight;
		bus_limit_unread(conn->request_socket,
			SURPLUS_BYTES_MAX +
				(size_t)conn->in_flight * BUS_FRAME_MAX);
	}
	/* Bundles leave some of this unused, which must not add up for days. */
	if (conn->answers_left < 2 * client->table_size + SURPLUS_ANSWERS_MAX)
		conn->answers_left++;
	requests_check_by(client, request->attempt_deadline);
	requests_check_by(client, request->deadline);
}

static struct view frame_of(const struct request *request)
{
	return view_of(request->query.frame, request->query.frame_size);
}

/* Encode a bundle of requests in client->scratch. */
static struct view bundle_of(
	struct perch *client, struct request *const *requests, size_t count)
{
	uint8_t body[ENVELOPE_BODY_BYTES_MAX];
	struct bundle bundle = {.items_count = count};

	CHECK(count <= BUNDLE_ITEMS_MAX);
	for (size_t i = 0; i < count; i++)
		bundle.items[i] = (struct bundled){
			view_of(&requests[i]->id, sizeof(requests[i]->id)),
			frame_of(requests[i]),
		};

	size_t size = bundle_encode(body, sizeof(body), &bundle);
	CHECK(size > 0);
	size = envelope_build(client->scratch, BUS_FRAME_MAX, MESSAGE_BUNDLE,
		view_of(body, size), &client->pair, &client->network);
	CHECK(size > 0);
	return view_of(client->scratch, size);
}

static enum err send_requests(struct perch *client, struct conn *conn,
	struct request *const *requests, size_t count)
{
	struct request *first = requests[0];
	struct view frames[2] = {
		view_of(&first->id, sizeof(first->id)), frame_of(first)};

	if (first->query.type == MESSAGE_HEARTBEAT) {
		memcpy(first->query.frame, &first->id, sizeof(first->id));
		return bus_send(conn->request_socket, &frames[1], 1);
	}
	frames[1] = count > 1 ? bundle_of(client, requests, count)
			      : request_frame(client, first);
	return bus_send(conn->request_socket, frames, 2);
}

void conns_send_together(struct perch *client, struct request *const *requests,
	size_t count, time_ms now)
{
	struct request *first = requests[0];
	struct conn *conn = conn_choose(client, first, now);

	if (conn == NULL && first->checking) {
		request_cancel_check(client, first);
		conn = conn_choose(client, first, now);
	}
	if (conn == NULL)
		return;

	enum err err = send_requests(client, conn, requests, count);
	if (err != ERR_OK && err != ERR_BUSY) {
		conn_fail(client, conn, ERR_UNREACHABLE,
			"the connection was lost");
		requests_check_by(client, now);
		return;
	}

	for (size_t i = 0; i < count; i++) {
		requests[i]->tried = first->tried;
		if (err == ERR_OK) {
			conn_note_sent(client, conn, requests[i], now);
			continue;
		}
		requests[i]->not_before = now + 1;
		requests_check_by(client, now + 1);
	}
}

void conns_send(struct perch *client, struct request *request, time_ms now)
{
	conns_send_together(client, &request, 1, now);
}

time_ms conns_next_after(struct perch *client, uint64_t tried, bool opens)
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

bool conn_is_rejection(const struct perch *client, enum err err)
{
	return err == ERR_NETWORK || err == ERR_VERSION ||
	       (err == ERR_ROLE && !client->call_memory.awaits_enrolment);
}

/* True if a node has rejected this client when it connected. A failed handshake
 * is no rejection: the node may be stopped, and a forwarder listen for it. */
static bool has_rejected_client(const struct perch *client, size_t index)
{
	const struct conn *conn = &client->conns[index];

	return conn->state == PERCH_DOWN && conn->avoid_until <= conn->since &&
	       conn_is_rejection(client, conn->err);
}

bool conns_all_reject(const struct perch *client, const struct request *request)
{
	size_t nodes = client->net.node_count;
	size_t first = request->query.evaluator ? nodes : 0;
	size_t end = request->query.evaluator ? client->conn_count : nodes;

	if (request->pinned && request->pin < 0)
		return true;
	if (request->pinned)
		return has_rejected_client(client, (size_t)request->pin);
	if (request->query.evaluator && first == end &&
		client->directory.names_none)
		return true;
	if (request->query.evaluator && first == end)
		first = 0; /* only the nodes can name an evaluator */
	for (size_t i = first; i < end; i++) {
		if (!has_rejected_client(client, i))
			return false;
	}
	return true;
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

void conns_explain_unreachable(
	const struct perch *client, size_t index, struct perch_failure *failure)
{
	static const char replaced[] =
		N_("If all nodes were replaced, copy the file GENESIS.members "
		   "from a machine that has the current version");
	const struct conn *conn = &client->conns[index];
	const char *why = conn_why(conn);
	bool advise =
		index < client->net.node_count && all_are_unreachable(client);

	if (why[0] == '\0')
		why = err_text(ERR_UNREACHABLE);
	snprintf(failure->code, sizeof(failure->code), "%s",
		err_name(conn->err != ERR_OK ? conn->err : ERR_UNREACHABLE));
	snprintf(failure->text, sizeof(failure->text), "%s: %.250s%s%s",
		conn->node.name, why, advise ? ". " : "",
		advise ? replaced : "");
}
