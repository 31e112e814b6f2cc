/* bus/proxy.c -- the proxy's thread, which forwards bytes between the clients
 * and libzmq.
 *
 * The bus' thread uses the same data. One lock protects it, and the proxy has
 * this lock while it handles a batch of events. Only the counts of bytes that
 * the bus has received from each client, and those of subscriptions, are atomic
 * instead, because the bus uses them for every message.
 */
#include "bus/proxy_state.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/check.h"
#include "bus/listen.h"
#include "clock/clock.h"

enum {
	EVENTS = 64,
	ACCEPTS = 16, /* maximum of clients accepted before other events */
	TICK_MS = 1000,
	DEAD_PEER_MS = 10000, /* time until TCP closes a dead connection */
	PROBE_AFTER_S =
		30, /* silence until TCP asks whether a client is there */
	PROBE_EVERY_S = 3,
	UNSENT_UNKNOWN = 131072,
	TICK_SLOTS = 1024, /* slots that are ticked while all others wait */

	/* A client has its own socket, ours to libzmq, and libzmq's. */
	CLIENT_DESCRIPTORS = 3,
	PLACES_MIN = 16,
};

static void lock(struct proxy *proxy)
{
	CHECK(pthread_mutex_lock(&proxy->lock) == 0);
}

static void unlock(struct proxy *proxy)
{
	CHECK(pthread_mutex_unlock(&proxy->lock) == 0);
}

static void wake(struct proxy *proxy)
{
	uint64_t one = 1;
	ssize_t size = write(proxy->wake, &one, sizeof(one));
	CHECK(size == sizeof(one) || errno == EAGAIN);
}

/* ---- accept new connections ---- */

/* Return how many clients are admitted. A node stops if it cannot open a file,
 * so they leave it a quarter of the descriptors. */
static size_t count_places(void)
{
	struct rlimit limit;

	CHECK(getrlimit(RLIMIT_NOFILE, &limit) == 0);
	size_t count = limit.rlim_cur < BUS_DESCRIPTORS
			       ? limit.rlim_cur / (CLIENT_DESCRIPTORS + 1)
			       : PROXY_CLIENTS_MAX;
	return count < PLACES_MIN + PROXY_PENDING_MAX
		       ? PLACES_MIN
		       : count - PROXY_PENDING_MAX;
}

/* Copy the handshakes of a list's clients, and then that of a new one. */
static void gather(struct client **clients, struct handshake *handshakes,
	struct client_list *list, const struct handshake *fresh)
{
	struct client *client;

	TAILQ_FOREACH (client, &list->clients, link) {
		*clients++ = client;
		*handshakes++ = client->handshake;
	}
	*handshakes = *fresh;
}

/* If too many clients are not authenticated yet, one of them may lose its
 * place. Return the standing of the new one. */
static enum standing find_pending_place(
	struct proxy *proxy, const struct handshake *fresh)
{
	struct client *others[PROXY_PENDING_MAX];
	struct handshake handshakes[PROXY_PENDING_MAX + 1];

	if (proxy->lists[PENDING].count < PROXY_PENDING_MAX)
		return PENDING;

	gather(others, handshakes, &proxy->lists[PENDING], fresh);
	size_t chosen = handshake_limiter_choose_or_wait(
		handshakes, PROXY_PENDING_MAX + 1);
	if (chosen == PROXY_PENDING_MAX)
		return WAITING;
	client_close(proxy, others[chosen]);
	return PENDING;
}

/* Connect to libzmq from the loopback address 127.x.y.z that encodes this
 * id. */
static int connect_inner(uint32_t id, uint16_t port)
{
	struct sockaddr_in from = {.sin_family = AF_INET,
		.sin_addr.s_addr = htonl(127u << 24 | id)};
	struct sockaddr_in to = {.sin_family = AF_INET,
		.sin_port = htons(port),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	int one = 1;
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	if (fd < 0)
		return -1;
	setsockopt(fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &one, sizeof(one));
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
	if (bind(fd, (struct sockaddr *)&from, sizeof(from)) == 0 &&
		(connect(fd, (struct sockaddr *)&to, sizeof(to)) == 0 ||
			errno == EINPROGRESS))
		return fd;
	close(fd);
	return -1;
}

static void epoll_add(struct proxy *proxy, int fd, uint64_t data)
{
	struct epoll_event event = {.events = EPOLLIN, .data.u64 = data};
	CHECK(epoll_ctl(proxy->epoll, EPOLL_CTL_ADD, fd, &event) == 0);
}

static void set_client_options(int fd)
{
	static const struct {
		int level, name, value;
	} options[] = {
		{IPPROTO_TCP, TCP_NODELAY, 1},
		{IPPROTO_TCP, TCP_USER_TIMEOUT, DEAD_PEER_MS},
		{IPPROTO_TCP, TCP_KEEPIDLE, PROBE_AFTER_S},
		{IPPROTO_TCP, TCP_KEEPINTVL, PROBE_EVERY_S},
		{SOL_SOCKET, SO_KEEPALIVE, 1},
	};

	for (size_t i = 0; i < sizeof(options) / sizeof(options[0]); i++)
		setsockopt(fd, options[i].level, options[i].name,
			&options[i].value, sizeof(int));
}

/* Connect a WAITING client to libzmq. */
static void begin_handshake(struct proxy *proxy, struct client *client)
{
	struct tally *tally = client_tally(proxy, client);

	client->fds[INNER] = connect_inner(client->id, client->inner);
	if (client->fds[INNER] < 0) {
		client_close(proxy, client);
		return;
	}
	client->handshake.since = clock_monotonic();
	client->reset_at = 0;
	client_set_standing(proxy, client, PENDING);

	set_client_options(client->fds[CLIENT]);
	for (enum side side = CLIENT; side <= INNER; side++) {
		client->watched[side] = EPOLLIN;
		epoll_add(proxy, client->fds[side],
			(uint64_t)side << 32 | client->id);
	}
	atomic_store(&tally->received, 0);
	atomic_store(&tally->wake_at, UINT64_MAX);
	atomic_store(&tally->id, client->id);
}

/* A client that is refused comes again five times a second, so it is cheaper to
 * let it wait. It waits in a place that nobody else needs. */
static void add_client(struct proxy *proxy, int fd,
	const struct listener *listener, const struct handshake *handshake)
{
	enum standing standing = find_pending_place(proxy, handshake);
	bool is_full = proxy->count >= proxy->places + PROXY_PENDING_MAX;

	if (standing == WAITING && is_full) {
		close(fd);
		return;
	}
	if (is_full)
		client_close(
			proxy, TAILQ_FIRST(&proxy->lists[WAITING].clients));

	struct client *client = client_new(proxy);
	client->fds[CLIENT] = fd;
	client->listener = (size_t)(listener - proxy->listeners);
	client->inner = listener->inner;
	client->handshake = *handshake;
	client->reset_at = handshake->since + WAITING_MS;
	if (standing == PENDING)
		begin_handshake(proxy, client);
}

static void serve_waiting(struct proxy *proxy)
{
	while (proxy->lists[WAITING].count > 0 &&
		proxy->lists[PENDING].count < PROXY_PENDING_MAX)
		begin_handshake(
			proxy, TAILQ_FIRST(&proxy->lists[WAITING].clients));
}

static const char too_often[] =
	"is refused by the rate limit: it, or its IPv6 network, connects more "
	"than 200 times a second, or 5 times under load; reuse connections";

static void accept_clients(struct proxy *proxy, struct listener *listener)
{
	for (size_t i = 0; i < ACCEPTS && listener->fd >= 0; i++) {
		union socket_address from;
		socklen_t size = sizeof(from);
		int fd = accept4(listener->fd, &from.any, &size,
			SOCK_NONBLOCK | SOCK_CLOEXEC);
		if (fd < 0) {
			/* No file descriptor is left: accept again at the next
			 * tick. */
			listener->paused = errno != EAGAIN && errno != EINTR &&
					   errno != ECONNABORTED;
			if (listener->paused)
				epoll_ctl(proxy->epoll, EPOLL_CTL_DEL,
					listener->fd, NULL);
			return;
		}

		struct ip address = socket_address_ip(&from.any);
		struct handshake handshake;
		if (!handshake_limiter_add(&proxy->limiter, &handshake, address,
			    clock_monotonic())) {
			proxy_add_notice(proxy, address, too_often);
			close(fd);
		} else {
			add_client(proxy, fd, listener, &handshake);
		}
	}
}

/* ---- the proxy's thread ---- */

/* Each client is ticked once in TICK_MS. Many clients are ticked in parts. */
static void tick(struct proxy *proxy, time_ms now)
{
	size_t parts = proxy->slots_used / TICK_SLOTS + 1;
	size_t first = proxy->tick_next, end = first + TICK_SLOTS;

	for (size_t i = first; i < end && i < proxy->slots_used; i++) {
		if (proxy->clients[i].id != 0)
			client_tick(proxy, &proxy->clients[i], now);
	}
	proxy->tick_next = end > proxy->slots_used ? 0 : end;
	proxy->tick_at = now + TICK_MS / (time_ms)parts;

	for (size_t i = 0; i < PROXY_LISTENERS_MAX; i++) {
		struct listener *listener = &proxy->listeners[i];
		if (listener->fd >= 0 && listener->paused)
			epoll_add(proxy, listener->fd,
				(uint64_t)LISTENER << 32 | i);
		listener->paused = false;
	}
}

/* Read again from the paused clients whose bytes the bus has received. */
static void on_wake(struct proxy *proxy)
{
	uint64_t count;
	ssize_t size = read(proxy->wake, &count, sizeof(count));

	CHECK(size == sizeof(count) || errno == EAGAIN);
	for (struct client *client = TAILQ_FIRST(&proxy->held), *next;
		client != NULL; client = next) {
		next = TAILQ_NEXT(client, held_link);
		client_update_events(proxy, client);
	}
}

static void on_event(struct proxy *proxy, const struct epoll_event *event)
{
	uint32_t number = (uint32_t)event->data.u64;
	enum side side = (enum side)(event->data.u64 >> 32);
	struct client *client;

	switch (side) {
	case CLIENT:
	case INNER:
		client = client_find(proxy, number);
		if (client != NULL)
			client_on_event(proxy, client, side, event->events);
		return;
	case LISTENER:
		accept_clients(proxy, &proxy->listeners[number]);
		return;
	case WAKE:
		on_wake(proxy);
		return;
	}
}

static void *run(void *argument)
{
	struct proxy *proxy = argument;
	struct epoll_event events[EVENTS];
	int wait_ms = TICK_MS;
	bool stop = false;

	while (!stop) {
		int count = epoll_wait(proxy->epoll, events, EVENTS, wait_ms);
		CHECK(count >= 0 || errno == EINTR);
		lock(proxy);
		for (int i = 0; i < count; i++)
			on_event(proxy, &events[i]);
		serve_waiting(proxy);
		time_ms now = clock_monotonic();
		if (now >= proxy->tick_at)
			tick(proxy, now);
		wait_ms = (int)(proxy->tick_at - now);
		stop = proxy->closing &&
		       (proxy->count == 0 || now >= proxy->close_at);
		unlock(proxy);
	}
	return NULL;
}

struct proxy *proxy_open(void)
{
	struct proxy *proxy = calloc(1, sizeof(*proxy));
	sigset_t all, before;

	CHECK(proxy != NULL);
	proxy->epoll = epoll_create1(EPOLL_CLOEXEC);
	proxy->wake = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
	if (proxy->epoll < 0 || proxy->wake < 0) {
		if (proxy->epoll >= 0)
			close(proxy->epoll);
		if (proxy->wake >= 0)
			close(proxy->wake);
		free(proxy);
		return NULL;
	}
	for (size_t i = 0; i < PROXY_LISTENERS_MAX; i++)
		proxy->listeners[i].fd = -1;
	for (size_t i = 0; i < STANDINGS; i++)
		TAILQ_INIT(&proxy->lists[i].clients);
	TAILQ_INIT(&proxy->free.clients);
	TAILQ_INIT(&proxy->held);
	proxy->places = count_places();

	epoll_add(proxy, proxy->wake, (uint64_t)WAKE << 32);
	CHECK(pthread_mutex_init(&proxy->lock, NULL) == 0);
	/* Another thread handles signals: the new thread inherits a mask that
	 * blocks all of them. */
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	CHECK(pthread_create(&proxy->thread, NULL, run, proxy) == 0);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	return proxy;
}

void proxy_close(struct proxy **proxy)
{
	struct proxy *closed = *proxy;

	*proxy = NULL;
	if (closed == NULL)
		return;
	for (size_t i = 0; i < PROXY_LISTENERS_MAX; i++)
		proxy_unlisten(closed, i);
	lock(closed);
	closed->closing = true;
	closed->close_at = clock_monotonic() + LINGER_MS;
	unlock(closed);
	wake(closed);
	CHECK(pthread_join(closed->thread, NULL) == 0);
	for (size_t i = 0; i < closed->slots_used; i++) {
		if (closed->clients[i].id != 0)
			client_close(closed, &closed->clients[i]);
	}
	handshake_limiter_free(&closed->limiter);
	pthread_mutex_destroy(&closed->lock);
	close(closed->epoll);
	close(closed->wake);
	free(closed);
}

/* ---- functions for the bus' thread ---- */

int proxy_listen(struct proxy *proxy, size_t *listener,
	struct endpoint *endpoint, uint16_t inner)
{
	size_t at = 0;
	int fd = listen_tcp(endpoint);

	if (fd < 0)
		return errno;
	lock(proxy);
	while (at < PROXY_LISTENERS_MAX && proxy->listeners[at].fd >= 0)
		at++;
	CHECK(at < PROXY_LISTENERS_MAX);
	proxy->listeners[at] = (struct listener){.fd = fd, .inner = inner};
	epoll_add(proxy, fd, (uint64_t)LISTENER << 32 | at);
	unlock(proxy);
	*listener = at;
	return 0;
}

void proxy_unlisten(struct proxy *proxy, size_t listener)
{
	lock(proxy);
	if (proxy->listeners[listener].fd >= 0)
		close(proxy->listeners[listener].fd);
	proxy->listeners[listener].fd = -1;
	unlock(proxy);
}

uint32_t proxy_client_id(const char *address)
{
	struct in_addr in;

	if (address == NULL || inet_pton(AF_INET, address, &in) != 1 ||
		ntohl(in.s_addr) >> 24 != 127)
		return 0;
	return ntohl(in.s_addr) & 0xffffff;
}

/* Find a place for a client without an enrolled key. If none is free, take one
 * from an address that has at least two more than this client's. */
static bool find_unknown_place(struct proxy *proxy, const struct client *fresh)
{
	struct client *others[PROXY_UNKNOWN_MAX];
	struct handshake handshakes[PROXY_UNKNOWN_MAX + 1];
	const size_t count = proxy->lists[UNKNOWN].count;

	if (count < PROXY_UNKNOWN_MAX)
		return true;

	gather(others, handshakes, &proxy->lists[UNKNOWN], &fresh->handshake);
	handshakes[count].since = INT64_MAX; /* the newest loses a tie */
	size_t chosen =
		handshake_limiter_choose_admitted(handshakes, count + 1);
	if (chosen == count)
		return false;
	client_disconnect(proxy, others[chosen],
		"is disconnected: clients without an enrolled key are at their "
		"connection limit, and this address or IPv6 network has the "
		"most; enrol its key");
	return true;
}

static size_t count_connections(
	const struct key_map *map, const struct key *key)
{
	const struct connections *own = key_map_find(map, key->bytes);

	return own == NULL ? 0 : own->count;
}

/* Errors: see proxy_admit. */
static enum err find_place(struct proxy *proxy, const struct client *client,
	const struct share *share)
{
	size_t own = share == NULL ? 0
				   : count_connections(
					     &proxy->parties, &share->party);
	size_t admitted =
		proxy->lists[UNKNOWN].count + proxy->lists[ENROLLED].count;
	bool has_few = share != NULL && own < PROXY_PER_KEY_LEAST;

	if (admitted >= proxy->places - (has_few ? 0 : proxy->places / 8))
		return ERR_BUSY;
	if (share == NULL)
		return find_unknown_place(proxy, client) ? ERR_OK : ERR_FULL;

	bool is_modest = count_connections(&proxy->keys, &share->key) <
			 PROXY_PER_KEY_LEAST;
	return own < PROXY_PER_PARTY_MAX ||
			       (is_modest && own < proxy->places - admitted)
		       ? ERR_OK
		       : ERR_FULL;
}

static void set_unknown(struct proxy *proxy, struct client *client)
{
	const int unsent_max = UNSENT_UNKNOWN;

	setsockopt(client->fds[CLIENT], SOL_SOCKET, SO_SNDBUF, &unsent_max,
		sizeof(unsent_max));
	client_set_standing(proxy, client, UNKNOWN);
}

/* The answer to an admitted client wakes the proxy, which fills the free place
 * among the handshakes. */
enum err proxy_admit(
	struct proxy *proxy, uint32_t id, const struct share *share)
{
	enum err err;

	lock(proxy);
	struct client *client = client_find(proxy, id);
	if (client == NULL || client->standing != PENDING) {
		err = ERR_NOT_FOUND;
	} else if ((err = find_place(proxy, client, share)) != ERR_OK) {
		client->reset_at = clock_monotonic() + REFUSED_MS;
	} else if (share == NULL) {
		set_unknown(proxy, client);
	} else {
		client->share = *share;
		handshake_limiter_let_in(&proxy->limiter,
			client->handshake.address, &share->party,
			clock_monotonic());
		client_set_standing(proxy, client, ENROLLED);
	}
	unlock(proxy);
	return err;
}

static struct client *first_of_key(struct proxy *proxy, const struct key *key)
{
	struct connections *own = key_map_find(&proxy->keys, key->bytes);

	return own == NULL ? NULL : LIST_FIRST(&own->clients);
}

static const char revoked[] = "is disconnected: its key is no longer valid";

void proxy_cut_key(struct proxy *proxy, const struct key *key, size_t listener)
{
	lock(proxy);
	for (struct client *client = first_of_key(proxy, key), *next;
		client != NULL; client = next) {
		next = LIST_NEXT(client, key_link);
		if (client->inner == proxy->listeners[listener].inner)
			client_disconnect(proxy, client, revoked);
	}
	unlock(proxy);
}

void proxy_demote_key(struct proxy *proxy, const struct key *key)
{
	struct client *client;

	lock(proxy);
	while ((client = first_of_key(proxy, key)) != NULL) {
		if (find_unknown_place(proxy, client))
			set_unknown(proxy, client);
		else
			client_disconnect(proxy, client, revoked);
	}
	unlock(proxy);
}

void proxy_dismiss(struct proxy *proxy, uint32_t id)
{
	lock(proxy);
	struct client *client = client_find(proxy, id);
	if (client != NULL && client->reset_at == 0)
		client->reset_at = clock_monotonic() + REFUSED_MS;
	unlock(proxy);
}

bool proxy_is_connected(struct proxy *proxy, uint32_t id)
{
	return atomic_load(&proxy->tallies[proxy_client_index(id)].id) == id;
}

void proxy_add_received(struct proxy *proxy, uint32_t id, size_t bytes)
{
	struct tally *tally = &proxy->tallies[proxy_client_index(id)];

	if (atomic_load(&tally->id) != id)
		return;
	uint64_t received = atomic_fetch_add(&tally->received, bytes) + bytes;
	if (received >= atomic_load(&tally->wake_at)) {
		atomic_store(&tally->wake_at, UINT64_MAX);
		wake(proxy);
	}
}

void proxy_set_subscription(struct proxy *proxy, uint32_t id,
	const struct proxy_subscription *subscription, bool is_on)
{
	lock(proxy);
	struct client *client = client_find(proxy, id);
	if (client != NULL && is_on)
		client_subscribe(proxy, client, subscription);
	else if (client != NULL)
		client_unsubscribe(proxy, client, &subscription->prefix);

	if (client != NULL &&
		client_unused_topics(client) > PROXY_UNUSED_TOPICS_MAX)
		client_disconnect(proxy, client,
			"is disconnected: it subscribes to too many unknown "
			"topics; correct its subscriptions");
	unlock(proxy);
}

bool proxy_has_subscriber(struct proxy *proxy, size_t listener, size_t topic)
{
	return atomic_load(&proxy->subscriptions[listener][topic]) > 0;
}

struct ip proxy_client_address(struct proxy *proxy, struct ip inner)
{
	char text[IP_TEXT_SIZE];

	if (proxy == NULL)
		return inner;
	lock(proxy);
	const struct client *client =
		client_find(proxy, proxy_client_id(ip_print(text, inner)));
	struct ip address = client == NULL ? inner : client->handshake.address;
	unlock(proxy);
	return address;
}

void proxy_take_failures(struct proxy *proxy, struct handshake_failures *out)
{
	lock(proxy);
	failures_move(out, &proxy->failures);
	unlock(proxy);
}

bool proxy_next_notice(struct proxy *proxy, char text[BUS_TEXT_SIZE])
{
	char address[IP_TEXT_SIZE];

	lock(proxy);
	bool found = proxy->notice_count > 0;
	if (found) {
		const struct notice *notice =
			&proxy->notices[proxy->notice_first];
		snprintf(text, BUS_TEXT_SIZE, "%s %s",
			ip_print(address, notice->address), notice->why);
		proxy->notice_first = (proxy->notice_first + 1) % NOTICES_MAX;
		proxy->notice_count--;
	}
	unlock(proxy);
	return found;
}
