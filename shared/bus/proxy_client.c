/* bus/proxy_client.c -- forward the bytes of one client, and enforce its
 * limits.
 */
#include "bus/proxy_state.h"

#include <errno.h>
#include <linux/sockios.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <zmq.h>

#include "base/check.h"
#include "clock/clock.h"

enum {
	GENERATION_MAX = (1 << 24) / PROXY_CLIENTS_MAX - 2,
	/* A slot rests while so many others are used. So an id comes again only
	 * after some 30,000 connections, when nothing refers to it any more. */
	RESTING_SLOTS = 128,

	/* The proxy limits the bytes that a client has sent and the bus has not
	 * received as messages. Heartbeats (41 bytes a second) are part of no
	 * message. So each second, up to 64 bytes are exempted: they no longer
	 * count. A client could abuse this with an endless message, so it is
	 * disconnected when the exempt bytes exceed EXEMPT_UNKNOWN or
	 * EXEMPT_ENROLLED without a complete message. */
	EXEMPT_PER_SECOND = 64,
	EXEMPT_UNKNOWN = 256 * 1024,
	EXEMPT_ENROLLED = 1536 * 1024,

	STALLED_TICKS = 8, /* seconds with a full window and no message */
};

static const char stalled[] =
	"is disconnected: its input buffer was full for 8 s without a complete "
	"message being processed; it should send less at once";

size_t proxy_client_index(uint32_t id)
{
	return id % PROXY_CLIENTS_MAX;
}

struct client *client_find(struct proxy *proxy, uint32_t id)
{
	struct client *client = &proxy->clients[proxy_client_index(id)];
	return id != 0 && client->id == id ? client : NULL;
}

void proxy_add_notice(struct proxy *proxy, struct ip address, const char *why)
{
	if (proxy->notice_count == NOTICES_MAX)
		return;
	size_t at = (proxy->notice_first + proxy->notice_count++) % NOTICES_MAX;
	proxy->notices[at] = (struct notice){address, why};
}

struct tally *client_tally(struct proxy *proxy, const struct client *client)
{
	return &proxy->tallies[client - proxy->clients];
}

/* ---- slots and lists ---- */

static void list_add(struct client_list *list, struct client *client)
{
	TAILQ_INSERT_TAIL(&list->clients, client, link);
	list->count++;
}

static void list_remove(struct client_list *list, struct client *client)
{
	TAILQ_REMOVE(&list->clients, client, link);
	list->count--;
}

struct client *client_new(struct proxy *proxy)
{
	struct client *client = TAILQ_FIRST(&proxy->free.clients);

	if (proxy->free.count <= RESTING_SLOTS &&
		proxy->slots_used < PROXY_CLIENTS_MAX)
		client = &proxy->clients[proxy->slots_used++];
	else
		list_remove(&proxy->free, client);

	uint32_t generation = client->generation % GENERATION_MAX + 1;
	*client = (struct client){
		.id = generation * PROXY_CLIENTS_MAX +
		      (uint32_t)(client - proxy->clients),
		.generation = generation,
		.standing = WAITING,
		.fds = {-1, -1},
	};
	list_add(&proxy->lists[WAITING], client);
	proxy->count++;
	return client;
}

static void count_unread(struct proxy *proxy, struct client *client, size_t now)
{
	proxy->unread += now - client->unread;
	if (client->standing != ENROLLED)
		proxy->unread_unknown += now - client->unread;
	client->unread = now;
}

static struct connections *count_more(
	struct key_map *map, const struct key *key)
{
	struct connections *own = key_map_at(map, key->bytes, sizeof(*own));

	own->count++;
	return own;
}

static void count_less(struct key_map *map, const struct key *key)
{
	struct connections *own = key_map_find(map, key->bytes);

	if (--own->count == 0)
		key_map_remove(map, key->bytes);
}

static void leave_standing(struct proxy *proxy, struct client *client)
{
	count_unread(proxy, client, 0);
	list_remove(&proxy->lists[client->standing], client);
	if (client->standing != ENROLLED)
		return;
	LIST_REMOVE(client, key_link);
	count_less(&proxy->keys, &client->share.key);
	count_less(&proxy->parties, &client->share.party);
}

void client_set_standing(
	struct proxy *proxy, struct client *client, enum standing standing)
{
	leave_standing(proxy, client);
	client->standing = standing;
	list_add(&proxy->lists[standing], client);
	count_unread(proxy, client, client->out.used);
	if (standing != ENROLLED)
		return;

	struct connections *own = count_more(&proxy->keys, &client->share.key);
	LIST_INSERT_HEAD(&own->clients, client, key_link);
	count_more(&proxy->parties, &client->share.party);
}

static void set_held(struct proxy *proxy, struct client *client, bool is_held)
{
	if (is_held && !client->is_held)
		TAILQ_INSERT_TAIL(&proxy->held, client, held_link);
	else if (!is_held && client->is_held)
		TAILQ_REMOVE(&proxy->held, client, held_link);
	client->is_held = is_held;
}

/* ---- the window: bytes that wait in libzmq ---- */

static uint64_t window_of(const struct client *client)
{
	return client->standing == ENROLLED ? PROXY_WINDOW_ENROLLED
					    : PROXY_WINDOW_UNKNOWN;
}

/* Return how many of the client's bytes wait in libzmq. Heartbeats do not
 * count. */
static uint64_t waiting_bytes(struct proxy *proxy, struct client *client)
{
	uint64_t received = atomic_load(&client_tally(proxy, client)->received);
	uint64_t left =
		client->forwarded > received ? client->forwarded - received : 0;

	if (client->exempt > left)
		client->exempt = left;
	return left - client->exempt;
}

/* Return how many more bytes the proxy may read from the client. After a 0,
 * proxy_add_received wakes the proxy's thread when at most half of the client's
 * allowed bytes wait. */
static size_t window_left(struct proxy *proxy, struct client *client)
{
	struct tally *tally = client_tally(proxy, client);
	uint64_t window = window_of(client);
	uint64_t waiting = waiting_bytes(proxy, client);

	client->paused =
		waiting >= window || (client->paused && waiting > window / 2);
	if (!client->paused)
		return (size_t)(window - waiting);
	atomic_store(&tally->wake_at,
		client->forwarded - client->exempt - window / 2);
	/* Check again: the bus may have received bytes before wake_at was
	 * set. */
	waiting = waiting_bytes(proxy, client);
	client->paused = waiting > window / 2;
	return client->paused ? 0 : (size_t)(window - waiting);
}

/* ---- failed handshakes, for the log ---- */

/* True if these bytes, the next ones of a client, can be part of the greeting
 * of a CURVE client (ZeroMQ RFC 37). The other bytes of a greeting vary. */
static bool may_greet_with_curve(
	const struct client *client, const uint8_t *bytes, size_t size)
{
	static const uint8_t expected[] = {
		0xff, [12] = 'C', 'U', 'R', 'V', 'E'};

	for (size_t i = 0; i < size && client->forwarded + i < sizeof(expected);
		i++) {
		uint8_t byte = expected[client->forwarded + i];
		if (byte != 0 && bytes[i] != byte)
			return false;
	}
	return true;
}

/* Call this when a client has closed its connection without a reset. A libzmq
 * without CURVE does that as soon as it reads our greeting, usually before it
 * has named its own mechanism. A client that merely gives up has rarely read
 * the greeting, and an unread one is not acknowledged, or causes a reset. */
static bool has_rejected_greeting(const struct client *client)
{
	int unacknowledged;

	return client->greeted > 0 && client->forwarded < GREETING_SIZE &&
	       !client->out.ended &&
	       ioctl(client->fds[CLIENT], SIOCOUTQ, &unacknowledged) == 0 &&
	       unacknowledged == 0;
}

static void report_no_curve(struct proxy *proxy, struct client *client)
{
	client->lacks_curve = true;
	failures_add(
		&proxy->failures, client->handshake.address, FAILURE_NO_CURVE);
}

/* Call this when libzmq has closed a connection. It does that without an answer
 * if it cannot decrypt the client's first command. */
static bool expects_other_key(const struct client *client)
{
	return client->forwarded > GREETING_SIZE && !client->is_welcomed &&
	       !client->lacks_curve && !client->in.ended;
}

/* ---- forward bytes between the client and libzmq ---- */

static void close_side(struct client *client, enum side side)
{
	if (client->fds[side] >= 0)
		close(client->fds[side]);
	client->fds[side] = -1;
}

void client_close(struct proxy *proxy, struct client *client)
{
	atomic_store(&client_tally(proxy, client)->id, 0);
	close_side(client, CLIENT);
	close_side(client, INNER);
	flow_free(&client->in);
	flow_free(&client->out);
	client_unsubscribe_all(proxy, client);

	set_held(proxy, client, false);
	leave_standing(proxy, client);
	list_add(&proxy->free, client);
	client->id = 0;
	proxy->count--;
}

void client_disconnect(
	struct proxy *proxy, struct client *client, const char *why)
{
	proxy_add_notice(proxy, client->handshake.address, why);
	client_close(proxy, client);
}

static void watch(struct proxy *proxy, struct client *client, enum side side,
	uint32_t events)
{
	struct epoll_event event = {.events = events,
		.data.u64 = (uint64_t)side << 32 | client->id};

	if (client->fds[side] < 0 || client->watched[side] == events)
		return;
	client->watched[side] = events;
	CHECK(epoll_ctl(proxy->epoll, EPOLL_CTL_MOD, client->fds[side],
		      &event) == 0);
}

void client_update_events(struct proxy *proxy, struct client *client)
{
	bool reads = !client->in.ended && client->in.used == 0 &&
		     (client->out.ended || window_left(proxy, client) > 0);

	if (client->out.ended && client->out.used == 0 && client->in.ended) {
		client_close(proxy, client);
		return;
	}

	count_unread(proxy, client, client->out.used);
	set_held(proxy, client, !reads);
	watch(proxy, client, CLIENT,
		(reads ? (uint32_t)EPOLLIN : 0) |
			(client->out.used > 0 ? (uint32_t)EPOLLOUT : 0));
	watch(proxy, client, INNER,
		EPOLLIN | (client->in.used > 0 ? (uint32_t)EPOLLOUT : 0));
}

/* Read into proxy->bytes. Return the number of bytes; 0: none now; -1: the
 * connection has ended. */
static ssize_t receive(struct proxy *proxy, int fd, size_t most)
{
	ssize_t size = recv(fd, proxy->bytes,
		most < PROXY_READ_SIZE ? most : PROXY_READ_SIZE, 0);

	if (size > 0)
		return size;
	return size < 0 && (errno == EAGAIN || errno == EINTR) ? 0 : -1;
}

static void on_client(
	struct proxy *proxy, struct client *client, uint32_t events)
{
	bool broken = (events & (EPOLLHUP | EPOLLERR)) != 0;
	ssize_t size = 0;

	if ((events & EPOLLOUT) != 0)
		flow_flush(&client->out, client->fds[CLIENT]);
	if (!client->in.ended && client->in.used == 0) {
		size_t most = client->out.ended ? PROXY_READ_SIZE
						: window_left(proxy, client);
		if (most > 0)
			size = receive(proxy, client->fds[CLIENT], most);
	}
	if (size > 0 && !client->out.ended) {
		if (!may_greet_with_curve(client, proxy->bytes, (size_t)size))
			report_no_curve(proxy, client);
		client->forwarded += (uint64_t)size;
		flow_send(&client->in, client->fds[INNER], proxy->bytes,
			(size_t)size);
	}
	if (size < 0 && !broken && has_rejected_greeting(client))
		report_no_curve(proxy, client);
	if (size < 0 || (broken && size == 0)) {
		client->in.ended = true;
		flow_flush(&client->in, client->fds[INNER]);
	}
	if (broken && client->in.ended) {
		flow_free(&client->out);
		close_side(client, CLIENT);
	}
	client_update_events(proxy, client);
}

/* Return the client with the most unread bytes, among those of this standing
 * and lower ones. */
static struct client *slowest(struct proxy *proxy, enum standing highest)
{
	struct client *most = NULL, *client;

	for (enum standing standing = PENDING; standing <= highest;
		standing++) {
		TAILQ_FOREACH (client, &proxy->lists[standing].clients, link)
			if (most == NULL || client->unread > most->unread)
				most = client;
	}
	return most;
}

/* Limit the unread bytes of all clients without an enrolled key, and those of
 * all clients. Above a limit, disconnect the client with the most. */
static void limit_unread(struct proxy *proxy)
{
	if (proxy->unread_unknown > PROXY_UNREAD_ALL_UNKNOWN)
		client_disconnect(proxy, slowest(proxy, UNKNOWN),
			"is disconnected: clients without an enrolled key have "
			"too many unread answers, and this client has the "
			"most; it must read faster");
	else if (proxy->unread > PROXY_UNREAD_ALL)
		client_disconnect(proxy, slowest(proxy, ENROLLED),
			"is disconnected: the buffer for all clients' unread "
			"answers is full, and this client has the most; it "
			"must read faster");
}

/* Send the greeting of libzmq's CURVE server: signature, version and mechanism
 * (ZeroMQ RFC 37). libzmq has ZMTP 3.1 from its release 4.3.3 on. */
static void send_greeting(struct client *client)
{
	int major, minor, patch;

	zmq_version(&major, &minor, &patch);
	bool has_3_1 = ZMQ_MAKE_VERSION(major, minor, patch) >=
		       ZMQ_MAKE_VERSION(4, 3, 3);
	const uint8_t greeting[GREETING_SIZE] = {
		0xff, [8] = 1, 0x7f, 3, has_3_1, 'C', 'U', 'R', 'V', 'E'};

	flow_send(
		&client->out, client->fds[CLIENT], greeting, sizeof(greeting));
}

/* libzmq holds back most of its greeting until it has the client's version,
 * which costs a round trip. So the client gets the whole greeting in place of
 * the first part, and the later parts are dropped. */
static void forward_to_client(
	struct client *client, const uint8_t *bytes, size_t size)
{
	size_t missing = GREETING_SIZE - client->greeted;
	size_t dropped = size < missing ? size : missing;

	if (client->greeted == 0)
		send_greeting(client);
	client->greeted += dropped;
	client->is_welcomed |= size > dropped;
	flow_send(&client->out, client->fds[CLIENT], bytes + dropped,
		size - dropped);
}

static void on_inner(
	struct proxy *proxy, struct client *client, uint32_t events)
{
	size_t unread_max = client->standing == ENROLLED ? PROXY_UNREAD_ENROLLED
							 : PROXY_UNREAD_UNKNOWN;

	if ((events & EPOLLOUT) != 0)
		flow_flush(&client->in, client->fds[INNER]);
	ssize_t size = receive(proxy, client->fds[INNER], PROXY_READ_SIZE);
	if (size > 0)
		forward_to_client(client, proxy->bytes, (size_t)size);
	if (size < 0 && client->reset_at != 0) {
		/* libzmq may close a refused connection at once, or late. */
		close_side(client, INNER);
		return;
	}
	if (size < 0) {
		if (expects_other_key(client))
			failures_add(&proxy->failures,
				client->handshake.address, FAILURE_SERVER_KEY);
		if (!client->in.ended && window_left(proxy, client) == 0)
			proxy_add_notice(
				proxy, client->handshake.address, stalled);
		client->out.ended = true;
		client->ended_at = clock_monotonic();
		flow_free(&client->in);
		close_side(client, INNER);
		flow_flush(&client->out, client->fds[CLIENT]);
	}
	if (client->out.used > unread_max) {
		client_disconnect(proxy, client,
			"is disconnected: it has too many unread answers; it "
			"must read faster, or request less");
		return;
	}
	client_update_events(proxy, client);
	limit_unread(proxy);
}

static void exempt_heartbeats(struct proxy *proxy, struct client *client)
{
	uint64_t received = atomic_load(&client_tally(proxy, client)->received);
	uint64_t waiting = waiting_bytes(proxy, client);

	if (waiting > EXEMPT_PER_SECOND)
		waiting = EXEMPT_PER_SECOND;
	client->exempt += waiting;
	client->exempt_since_message =
		received == client->received_at_tick
			? client->exempt_since_message + waiting
			: 0;
	client->received_at_tick = received;
}

void client_on_event(struct proxy *proxy, struct client *client, enum side side,
	uint32_t events)
{
	if (client->fds[side] < 0)
		return; /* an earlier event closed this connection */
	if (side == CLIENT)
		on_client(proxy, client, events);
	else
		on_inner(proxy, client, events);
}

/* End the connection with a reset. So the client can see that this is no wrong
 * key (link.c): libzmq closes a connection in the ordinary way. */
static void reset(struct proxy *proxy, struct client *client)
{
	const struct linger discard = {.l_onoff = 1, .l_linger = 0};

	setsockopt(client->fds[CLIENT], SOL_SOCKET, SO_LINGER, &discard,
		sizeof(discard));
	client_close(proxy, client);
}

void client_tick(struct proxy *proxy, struct client *client, time_ms now)
{
	uint64_t exempt_max =
		client->standing == ENROLLED ? EXEMPT_ENROLLED : EXEMPT_UNKNOWN;

	if (client->reset_at != 0 && now >= client->reset_at) {
		reset(proxy, client);
		return;
	}
	if (client->standing == WAITING)
		return;

	bool is_stalled =
		client->paused && !client->out.ended &&
		client->received_at_tick ==
			atomic_load(&client_tally(proxy, client)->received);
	client->stalled_ticks = is_stalled ? client->stalled_ticks + 1 : 0;
	exempt_heartbeats(proxy, client);
	if (client->stalled_ticks >= STALLED_TICKS)
		client_disconnect(proxy, client, stalled);
	else if (client->exempt_since_message > exempt_max ||
		 (client->out.ended && now >= client->ended_at + LINGER_MS))
		client_close(proxy, client);
	else
		client_update_events(proxy, client);
}
