/* bus/proxy.c -- the proxy's thread, which forwards bytes between the clients
 * and libzmq.
 *
 * The bus' thread uses the same data. One lock protects it, and the proxy has
 * this lock while it handles a batch of events. Only the counts of bytes that
 * the bus has received from each client are atomic instead, because every
 * message changes them.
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
#include <unistd.h>

#include "base/check.h"
#include "bus/listen.h"
#include "clock/clock.h"

enum {
	EVENTS = 64,
	ACCEPTS = 16, /* maximum of clients accepted before other events */
	TICK_MS = 1000,
	DEAD_PEER_MS = 10000, /* time until TCP closes a dead connection */
	UNSENT_UNKNOWN = 131072,

	INDEX_BITS = 10,
	GENERATION_MAX = (1 << (24 - INDEX_BITS)) - 2,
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

/* Return a free slot for a client, or NULL. If no slot is free, or too many
 * clients are not authenticated yet, one of those loses its place. That can be
 * the new one. */
static struct client *free_client_slot(
	struct proxy *proxy, const struct handshake *handshake)
{
	struct client *pending[PROXY_PENDING_MAX], *free = NULL;
	struct handshake handshakes[PROXY_PENDING_MAX + 1];
	size_t count = 0;

	for (size_t i = 0; i < PROXY_CLIENTS_MAX; i++) {
		struct client *client = &proxy->clients[i];
		if (client->id == 0) {
			free = client;
		} else if (client->standing == PENDING) {
			CHECK(count < PROXY_PENDING_MAX);
			handshakes[count] = client->handshake;
			pending[count++] = client;
		}
	}
	if (free != NULL && count < PROXY_PENDING_MAX)
		return free;
	handshakes[count] = *handshake;
	size_t chosen = handshake_limiter_choose(handshakes, count + 1);
	if (chosen == count)
		return NULL;
	client_close(proxy, pending[chosen]);
	return pending[chosen];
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

static void add_client(struct proxy *proxy, struct client *client, int fd,
	uint16_t inner, const struct handshake *handshake)
{
	proxy->generation = proxy->generation % GENERATION_MAX + 1;
	uint32_t id = proxy->generation << INDEX_BITS |
		      (uint32_t)(client - proxy->clients);
	int fds[2] = {fd, connect_inner(id, inner)};
	int one = 1, timeout = DEAD_PEER_MS;

	if (fds[INNER] < 0) {
		close(fd);
		return;
	}
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
	setsockopt(
		fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout, sizeof(timeout));
	*client = (struct client){.id = id, .handshake = *handshake};
	for (enum side side = CLIENT; side <= INNER; side++) {
		client->fds[side] = fds[side];
		client->watched[side] = EPOLLIN;
		epoll_add(proxy, fds[side], (uint64_t)side << 32 | id);
	}
	struct tally *tally = client_tally(proxy, client);
	atomic_store(&tally->received, 0);
	atomic_store(&tally->wake_at, UINT64_MAX);
	atomic_store(&tally->id, id);
	proxy->count++;
}

static const char too_often[] =
	"is refused: it, or its IPv6 network, connects more than 200 times a "
	"second, or more than 5 times while many others do";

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
		struct client *client = NULL;
		if (handshake_limiter_add(&proxy->limiter, &handshake, address,
			    clock_monotonic()))
			client = free_client_slot(proxy, &handshake);
		else
			proxy_add_notice(proxy, address, too_often);

		if (client == NULL)
			close(fd);
		else
			add_client(
				proxy, client, fd, listener->inner, &handshake);
	}
}

/* ---- the proxy's thread ---- */

static void tick(struct proxy *proxy, time_ms now)
{
	for (size_t i = 0; i < PROXY_CLIENTS_MAX; i++) {
		if (proxy->clients[i].id != 0)
			client_tick(proxy, &proxy->clients[i], now);
	}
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
	for (size_t i = 0; i < PROXY_CLIENTS_MAX; i++) {
		struct client *client = &proxy->clients[i];
		if (client->id != 0 && (client->watched[CLIENT] & EPOLLIN) == 0)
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
	bool stop = false;

	while (!stop) {
		int count = epoll_wait(proxy->epoll, events, EVENTS, TICK_MS);
		CHECK(count >= 0 || errno == EINTR);
		lock(proxy);
		for (int i = 0; i < count; i++)
			on_event(proxy, &events[i]);
		time_ms now = clock_monotonic();
		if (now >= proxy->tick_at) {
			proxy->tick_at = now + TICK_MS;
			tick(proxy, now);
		}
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
	for (size_t i = 0; i < PROXY_CLIENTS_MAX; i++) {
		if (closed->clients[i].id != 0)
			client_close(closed, &closed->clients[i]);
	}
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

static bool has_place_for_key(const struct proxy *proxy, const struct key *key)
{
	size_t count = 0;

	for (size_t i = 0; i < PROXY_CLIENTS_MAX; i++) {
		const struct client *client = &proxy->clients[i];
		count += client->id != 0 && client->standing == ENROLLED &&
			 key_equal(&client->key, key);
	}
	return count < PROXY_PER_KEY_MAX;
}

/* Find a place for a client without an enrolled key. If none is free, take one
 * from an address that has at least two more than this client's. */
static bool find_unknown_place(struct proxy *proxy, const struct client *fresh)
{
	struct client *others[PROXY_UNKNOWN_MAX];
	struct handshake handshakes[PROXY_UNKNOWN_MAX + 1];
	size_t count = 0;

	for (size_t i = 0; i < PROXY_CLIENTS_MAX; i++) {
		struct client *client = &proxy->clients[i];
		if (client->id == 0 || client->standing != UNKNOWN)
			continue;
		CHECK(count < PROXY_UNKNOWN_MAX);
		handshakes[count] = client->handshake;
		others[count++] = client;
	}
	if (count < PROXY_UNKNOWN_MAX)
		return true;

	handshakes[count] = fresh->handshake;
	handshakes[count].since = INT64_MAX; /* the newest loses a tie */
	size_t chosen =
		handshake_limiter_choose_admitted(handshakes, count + 1);
	if (chosen == count)
		return false;
	client_disconnect(proxy, others[chosen],
		"is cut: clients without an enrolled key need a place, and it, "
		"or its IPv6 network, has the most of them");
	return true;
}

enum err proxy_admit(struct proxy *proxy, uint32_t id, const struct key *key)
{
	const int unsent_max = UNSENT_UNKNOWN;
	enum err err = ERR_OK;

	lock(proxy);
	struct client *client = client_find(proxy, id);
	if (client == NULL || client->standing != PENDING) {
		err = ERR_NOT_FOUND;
	} else if (key == NULL ? !find_unknown_place(proxy, client)
			       : !has_place_for_key(proxy, key)) {
		err = ERR_FULL;
		client->reset_at = clock_monotonic() + REFUSED_MS;
	} else {
		client->standing = key == NULL ? UNKNOWN : ENROLLED;
		if (key != NULL) {
			client->key = *key;
			handshake_limiter_let_in(&proxy->limiter,
				client->handshake.address, key,
				clock_monotonic());
		} else { /* limit its send buffer */
			setsockopt(client->fds[CLIENT], SOL_SOCKET, SO_SNDBUF,
				&unsent_max, sizeof(unsent_max));
		}
	}
	unlock(proxy);
	return err;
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

void proxy_count_unused(struct proxy *proxy, uint32_t id, bool subscribed)
{
	lock(proxy);
	struct client *client = client_find(proxy, id);
	if (client != NULL && subscribed &&
		++client->unused_topics > PROXY_UNUSED_TOPICS_MAX)
		client_disconnect(proxy, client,
			"is cut: it subscribes to much that is never "
			"published");
	else if (client != NULL && !subscribed && client->unused_topics > 0)
		client->unused_topics--;
	unlock(proxy);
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
