/* bus/bus.c -- open and close the bus, and bind and connect its sockets. */
#include "bus/bus.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/check.h"
#include "bus/internal.h"
#include "bus/listen.h"
#include "clock/clock.h"
#include "os/os.h"

enum {
	IO_THREADS = 1,
	PUBLISH_NICE = 10,
	/* Four mailboxes, which are pairs on some systems, and two pollers. */
	CONTEXT_DESCRIPTORS = 10,
	/* libzmq has one more thread that closes sockets. And the kernel counts
	 * the threads of the probe until a moment after they are joined. */
	CONTEXT_THREADS = 2 * (IO_THREADS + 1),
};

/* libzmq sends an authentication request to this address for each new
 * connection. The handler must be there before the first bind: without it,
 * libzmq refuses every client (ZMQ_ZAP_ENFORCE_DOMAIN). */
static const char zap_address[] = "inproc://zeromq.zap.01";

/* Create the context and its first socket, which starts libzmq's threads.
 * libzmq aborts if it lacks a thread or a descriptor for them, so probe first.
 */
static void context_start(struct bus_context *context)
{
	if (!os_has_room(CONTEXT_DESCRIPTORS, CONTEXT_THREADS))
		return;
	context->zmq = zmq_ctx_new();
	if (context->zmq == NULL)
		return;

	CHECK(zmq_ctx_set(context->zmq, ZMQ_IO_THREADS, IO_THREADS) == 0);
	CHECK(zmq_ctx_set(context->zmq, ZERO_COPY_RECV, 0) == 0);
	context->zap = zmq_socket(context->zmq, ZMQ_ROUTER);
}

/* Return false if no file descriptor or thread is left. */
static bool context_open(struct bus_context *context)
{
	int linger = 0;
	sigset_t saved;

	/* libzmq takes libsodium's global lock. Its threads inherit the blocked
	 * signals: they would block them only some time after their start. */
	os_section_enter(&saved);
	context_start(context);
	os_section_leave(&saved);
	if (context->zap == NULL)
		return false;

	CHECK(zmq_setsockopt(
		      context->zap, ZMQ_LINGER, &linger, sizeof(linger)) == 0);
	CHECK(RETRY(zmq_bind(context->zap, zap_address)) == 0);
	context->zap_fd = settings_fd(context->zap);
	return true;
}

static void context_close(struct bus_context *context)
{
	if (context->zmq == NULL)
		return;
	zmq_close(context->zap);
	CHECK(RETRY(zmq_ctx_term(context->zmq)) == 0);
	*context = (struct bus_context){.zap_fd = -1};
}

static void *open_in_background(void *context)
{
	int own = getpriority(PRIO_PROCESS, 0); /* only of this thread */

	(void)setpriority(PRIO_PROCESS, 0, own + PUBLISH_NICE);
	return context_open(context) ? context : NULL;
}

/* Open the context of the publishers, if it is not open yet. To encrypt one
 * block's messages for 100 subscribers takes longer than to order the block. So
 * libzmq does this in a thread with a low priority. A thread inherits its
 * priority, so a thread with a low priority opens the context. */
static bool publish_context_open(struct bus_context *context)
{
	pthread_t thread;
	void *opened;

	if (context->zmq != NULL)
		return true;
	if (!os_thread_start(&thread, open_in_background, context))
		return false;
	CHECK(pthread_join(thread, &opened) == 0);
	if (opened == NULL)
		context_close(context);
	return opened != NULL;
}

enum err bus_open(struct bus **out, const struct keypair *pair)
{
	CHECK(zmq_has("curve")); /* libzmq can be built without encryption */

	struct bus *bus = calloc(1, sizeof(*bus));
	CHECK(bus != NULL);
	curve_from_keypair(&bus->curve, pair);
	bus->fork_count = os_fork_count();
	bus->policy.keys = &bus->keys;
	bus->policy.failures = &bus->failures;
	bus->policy.limiter = &bus->limiter;
	bus->contexts[CONTEXT_PUBLISH].zap_fd = -1;
	bool can_wake = os_event_open(&bus->wake);
	bus->watchdog = watchdog_open();
	if (!context_open(&bus->contexts[CONTEXT_MAIN]) || !can_wake ||
		bus->watchdog == NULL) {
		bus_close(&bus);
		return ERR_IO;
	}
	*out = bus;
	return ERR_OK;
}

bool bus_is_inherited(const struct bus *bus)
{
	return bus->fork_count != os_fork_count();
}

void bus_set_identity(struct bus *bus, const struct keypair *pair)
{
	curve_from_keypair(&bus->curve, pair);
}

static void socket_free(struct bus_socket *socket)
{
	message_free(socket);
	link_close(socket);
	accepted_free(socket->accepted);
	throttle_free(&socket->throttle);
	free(socket);
}

/* Close all sockets, and end the threads. A child of fork has copies of the TCP
 * sockets, and would keep the connections open. So shut them down, but only
 * after libzmq has written what it could. */
static void sockets_close(struct bus *bus)
{
	int connections[BUS_SOCKETS_MAX];
	size_t count = bus->socket_count;

	for (size_t i = 0; i < count; i++) {
		connections[i] = watchdog_copy_connection(bus->sockets[i]);
		socket_free(bus->sockets[i]);
	}
	watchdog_close(&bus->watchdog);
	for (size_t i = 0; i < CONTEXTS; i++)
		context_close(&bus->contexts[i]);

	for (size_t i = 0; i < count; i++) {
		if (connections[i] < 0)
			continue;
		(void)shutdown(connections[i], SHUT_RDWR);
		close(connections[i]);
	}
}

void bus_close(struct bus **bus)
{
	struct bus *closed = *bus;

	*bus = NULL;
	if (closed == NULL || bus_is_inherited(closed))
		return;
	sockets_close(closed);
	os_event_close(&closed->wake);
	names_close(&closed->names);
	proxy_close(&closed->proxy);
	key_table_free(&closed->keys);
	handshake_limiter_free(&closed->limiter);
	crypto_wipe(&closed->curve, sizeof(closed->curve));
	free(closed);
}

void bus_set_admission(struct bus *bus,
	bool (*admits)(
		void *context, enum bus_kind kind, const struct key *enrolled),
	void *context)
{
	bus->policy.admits = admits;
	bus->policy.context = context;
}

void bus_revoke_key(struct bus *bus, const struct key *key)
{
	for (size_t i = 0; i < bus->socket_count; i++) {
		const struct bus_socket *socket = bus->sockets[i];

		if (socket->kind == BUS_PUBLISH)
			proxy_cut_key(bus->proxy, key, socket->listener);
	}
	if (bus->proxy != NULL)
		proxy_demote_key(bus->proxy, key);
}

void bus_put_key(struct bus *bus, const struct bus_key *key)
{
	key_table_put(&bus->keys, key);
	if (!key->is_valid)
		bus_revoke_key(bus, &key->share.key);
}

void bus_remove_key(struct bus *bus, const struct bus_key *key)
{
	const struct bus_key *found = key_table_find(&bus->keys, key->curve);

	if (found == NULL || !key_equal(&found->share.party, &key->share.party))
		return;
	key_table_remove(&bus->keys, key->curve);
	bus_revoke_key(bus, &key->share.key);
}

enum err bus_add_key(struct bus *bus, const struct key *key)
{
	struct bus_key added = {.share = share_of_key(key), .is_valid = true};
	enum err err = curve_from_key(added.curve, key);

	if (err == ERR_OK)
		bus_put_key(bus, &added);
	return err;
}

bool bus_next_notice(struct bus *bus, char text[BUS_TEXT_SIZE])
{
	if (bus->proxy != NULL)
		proxy_take_failures(bus->proxy, &bus->failures);
	return failures_next_notice(&bus->failures, text) ||
	       (bus->proxy != NULL && proxy_next_notice(bus->proxy, text));
}

/* True if clients without an enrolled key may connect to this kind of
 * socket. */
static bool is_public(enum bus_kind kind)
{
	return kind == BUS_REQUEST_SERVER || kind == BUS_PUBLISH;
}

static struct bus_socket *socket_new(struct bus *bus, enum bus_kind kind)
{
	struct bus_socket *socket = calloc(1, sizeof(*socket));
	CHECK(socket != NULL);
	socket->bus = bus;
	socket->kind = kind;
	socket->fd = -1;
	socket->retry_at = INT64_MAX;
	socket->turn_at = INT64_MAX;
	return socket;
}

static void socket_register(struct bus_socket *socket)
{
	struct bus *bus = socket->bus;

	CHECK(bus->socket_count < BUS_SOCKETS_MAX);
	bus->sockets[bus->socket_count++] = socket;
}

void bus_drop(struct bus *bus, struct bus_socket **socket)
{
	struct bus_socket *dropped = *socket;
	size_t i = 0;

	*socket = NULL;
	if (dropped == NULL || bus_is_inherited(bus))
		return;
	while (i < bus->socket_count && bus->sockets[i] != dropped)
		i++;
	CHECK(i < bus->socket_count);
	bus->sockets[i] = bus->sockets[--bus->socket_count];
	if (is_public(dropped->kind))
		proxy_unlisten(bus->proxy, dropped->listener);
	socket_free(dropped);
}

/* Parse the endpoint of a server. Return NULL, or the cause and the fix. */
static const char *parse_server(struct endpoint *out, const char *text)
{
	const char *why = endpoint_parse(out, view_text(text), ENDPOINT_LISTEN);

	if (why == NULL && endpoint_has_name(out))
		return "a host name is not allowed here; use an IP address of "
		       "this machine, or tcp://*:PORT for all of them";
	return why;
}

static enum err bind_error(int error)
{
	switch (error) {
	case EADDRINUSE:
		return ERR_IN_USE;
	case EINVAL:
	case EAFNOSUPPORT:
	case ENODEV:
	case EADDRNOTAVAIL:
		return ERR_CONFIG;
	default:
		return ERR_IO;
	}
}

const char *bus_bind_text(enum err err, const char *endpoint)
{
	struct endpoint parsed;
	const char *why = parse_server(&parsed, endpoint);

	if (why != NULL)
		return why;
	if (err == ERR_CONFIG)
		return "that is not an address of this machine; use "
		       "tcp://*:PORT to listen on all of its addresses";
	return err_text(err);
}

/* Let libzmq listen at an endpoint, through a socket of listen_tcp. Return 0 or
 * errno. */
static int bind_peer(struct bus_socket *socket, struct endpoint *endpoint)
{
	char text[ENDPOINT_SIZE];
	int fd = socket->socket == NULL ? -1 : listen_tcp(endpoint);

	if (fd < 0)
		return errno;
	/* libzmq closes it. */
	CHECK(zmq_setsockopt(socket->socket, ZMQ_USE_FD, &fd, sizeof(fd)) == 0);
	if (RETRY(zmq_bind(socket->socket, endpoint_print(text, endpoint))) !=
		0)
		return errno;
	return 0;
}

/* Let libzmq listen on loopback, and the proxy (proxy.h) at the public
 * endpoint. Return 0 or errno. */
static int bind_public(struct bus_socket *socket, struct endpoint *endpoint)
{
	struct bus *bus = socket->bus;
	char inner[ENDPOINT_SIZE];
	size_t size = sizeof(inner);

	if (bus->proxy == NULL)
		bus->proxy = proxy_open();
	if (bus->proxy == NULL)
		return errno;
	bus->policy.proxy = bus->proxy;
	if (socket->socket == NULL ||
		RETRY(zmq_bind(socket->socket, "tcp://127.0.0.1:*")) != 0)
		return errno;

	CHECK(zmq_getsockopt(socket->socket, ZMQ_LAST_ENDPOINT, inner, &size) ==
		0);
	unsigned long port = strtoul(strrchr(inner, ':') + 1, NULL, 10);
	if (socket->kind == BUS_REQUEST_SERVER)
		socket->throttle = throttle_new();
	return proxy_listen(
		bus->proxy, &socket->listener, endpoint, (uint16_t)port);
}

enum err bus_bind(struct bus *bus, struct bus_socket **out, enum bus_kind kind,
	const char *endpoint, char bound[128])
{
	struct endpoint parsed;

	CHECK(zap_domain(kind) != NULL);
	if (parse_server(&parsed, endpoint) != NULL)
		return ERR_CONFIG;
	if (bus->socket_count == BUS_SOCKETS_MAX)
		return ERR_FULL;
	if (kind == BUS_PUBLISH &&
		!publish_context_open(&bus->contexts[CONTEXT_PUBLISH]))
		return ERR_IO;

	struct bus_socket *socket = socket_new(bus, kind);
	socket->socket = settings_socket(bus, kind, NULL);
	int error = is_public(kind) ? bind_public(socket, &parsed)
				    : bind_peer(socket, &parsed);
	if (error != 0) {
		socket_free(socket);
		return bind_error(error);
	}

	endpoint_print(bound, &parsed);
	socket->fd = settings_fd(socket->socket);
	/* The proxy reports the failed handshakes of a public socket. */
	if (!is_public(kind))
		accepted_watch(socket);

	socket_register(socket);
	*out = socket;
	return ERR_OK;
}

enum err bus_connect(struct bus *bus, struct bus_socket **out,
	enum bus_kind kind, const char *endpoint, const struct key *server)
{
	struct endpoint parsed;

	CHECK(zap_domain(kind) == NULL);
	if (bus_is_inherited(bus))
		return ERR_FORKED;
	if (endpoint_parse(&parsed, view_text(endpoint), ENDPOINT_CONNECT) !=
		NULL)
		return ERR_CONFIG;
	if (bus->socket_count == BUS_SOCKETS_MAX)
		return ERR_FULL;

	struct bus_socket *socket = socket_new(bus, kind);
	socket->watched.tcp_fd = -1;
	socket->watched.limit =
		kind == BUS_PEER_CLIENT ? UNREAD_MAX : BUS_UNREAD_DEFAULT;
	socket->server = *server;
	socket->endpoint = parsed;
	enum err err = curve_from_key(socket->server_curve, server);
	if (err == ERR_OK)
		err = link_open(socket);
	if (err != ERR_OK) {
		socket_free(socket);
		return err;
	}

	socket->retry_at = clock_monotonic() + LINK_RETRY_MS;
	socket_register(socket);
	*out = socket;
	return ERR_OK;
}
