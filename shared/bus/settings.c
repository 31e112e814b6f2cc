/* bus/settings.c -- every socket setting, in one table.
 *
 * libzmq's defaults trust the peer: frames of any length, queues for peers that
 * do not exist, no timeout for a dead connection. The table replaces these
 * defaults. Each value is set before bind or connect, and read back.
 */
#include "bus/internal.h"

#include <string.h>

#include "base/check.h"

/* CURVE adds 33 bytes to a frame on the wire ("MESSAGE" and its length, nonce,
 * flags, MAC). A frame of BUS_FRAME_MAX bytes must pass, a longer one must
 * not. */
enum { CURVE_OVERHEAD = 33, WIRE_MAX = BUS_FRAME_MAX + CURVE_OVERHEAD };

/* Debian's libzmq supports ZMQ_ZAP_ENFORCE_DOMAIN, but its header declares it
 * only with draft features. Reading the value back proves that it is set. */
#ifdef ZMQ_ZAP_ENFORCE_DOMAIN
enum { ZAP_ENFORCE_DOMAIN = ZMQ_ZAP_ENFORCE_DOMAIN };
#else
enum { ZAP_ENFORCE_DOMAIN = 93 };
#endif

enum type { INT32, INT64, INT32_WRITE_ONLY };

struct socket_option {
	int option;
	enum type type;
	int64_t values[BUS_KINDS]; /* index: enum bus_kind */
};

/* clang-format off */
#define NONE INT64_MIN /* option not set for this kind of socket */
#define ALL(v) {v, v, v, v, v, v}
#define SERVERS(v) {v, NONE, v, NONE, v, NONE}
#define CLIENTS(v) {NONE, v, NONE, v, NONE, v}
#define ROUTERS(v) {v, NONE, v, NONE, NONE, NONE}

/* - ZMQ_MAXMSGSIZE 512: a publisher receives only handshakes and subscriptions,
 *   and long topics must not fill its memory.
 * - ZMQ_SNDTIMEO, ZMQ_RCVTIMEO 0: a call without ZMQ_DONTWAIT does not block.
 * - ZMQ_LINGER: only the last messages of a server are worth waiting for.
 * - ZMQ_XPUB_VERBOSER: report the subscriptions of each client, and not only
 *   the first and the last one to a prefix (subscriptions.c).
 *
 * ZMQ_RCVHWM 0 means "no limit". It protects this process from a fault of
 * libzmq 4.3.4, so do not set one. The proxy limits what clients send to the
 * public sockets, and the watchdog what servers send to clients. Members can use
 * up memory while this process reads more slowly than they send.
 *
 * ZMQ_HANDSHAKE_IVL: a handshake takes five round trips, so a satellite link
 * needs some seconds. The proxy limits the connections that begin a handshake
 * and do not end it. The socket for other nodes has no proxy, but libzmq
 * accepts them before we can (accepted.c). So they end sooner there: a node can
 * be 500 ms away, in each direction.
 *
 * ZMQ_HEARTBEAT_*: a silent connection ends after IVL + TIMEOUT, or TTL after
 * the other side's last ping. libzmq searches all timers of its thread to
 * cancel one, so the public servers must have none for each of their many
 * connections: they do not ping, and their clients name no TTL. The proxy lets
 * TCP find dead clients.
 *
 * ZMQ_IMMEDIATE 1 drops a queue when its connection breaks. libzmq 4.3.4 does
 * that safely only if each message has one frame. So only nodes use it among
 * themselves, and never read the rest of a longer message (parts_receive).
 *
 * Columns: request server and client, peer server and client, publish,
 * subscribe. */
static const struct socket_option settings[] = {
	{ZMQ_MAXMSGSIZE, INT64, {WIRE_MAX, WIRE_MAX, WIRE_MAX, WIRE_MAX,
		512, WIRE_MAX}},
	{ZMQ_SNDHWM, INT32, ALL(1000)},
	{ZMQ_RCVHWM, INT32, ALL(0)},
	{ZMQ_SNDTIMEO, INT32, ALL(0)},
	{ZMQ_RCVTIMEO, INT32, ALL(0)},
	{ZMQ_LINGER, INT32, {1000, 0, 1000, 0, 1000, 0}},
	{ZMQ_HANDSHAKE_IVL, INT32, {HANDSHAKE_MS, HANDSHAKE_MS,
		PEER_HANDSHAKE_MS,
		HANDSHAKE_MS, HANDSHAKE_MS, HANDSHAKE_MS}},
	{ZMQ_HEARTBEAT_IVL, INT32, {0, 3500, 3500, 3500, 0, 3500}},
	{ZMQ_HEARTBEAT_TIMEOUT, INT32, {NONE, 4500, 4500, 4500, NONE, 4500}},
	{ZMQ_HEARTBEAT_TTL, INT32, {0, 0, 8000, 8000, 0, 0}},
	{ZMQ_TCP_MAXRT, INT32, ALL(10000)},
	{ZMQ_BACKLOG, INT32, SERVERS(512)},
	{ZAP_ENFORCE_DOMAIN, INT32, SERVERS(1)},
	{ZMQ_CURVE_SERVER, INT32, SERVERS(1)},
	{ZMQ_CONNECT_TIMEOUT, INT32, CLIENTS(3000)},
	{ZMQ_RECONNECT_IVL, INT32, CLIENTS(200)},
	{ZMQ_RECONNECT_IVL_MAX, INT32,
		{NONE, 5000, NONE, 1000, NONE, 5000}},
	{ZMQ_IMMEDIATE, INT32, {NONE, 0, NONE, 1, NONE, NONE}},
	{ZMQ_ROUTER_MANDATORY, INT32_WRITE_ONLY, ROUTERS(1)},
	{ZMQ_ROUTER_HANDOVER, INT32_WRITE_ONLY, ROUTERS(0)},
	{ZMQ_XPUB_VERBOSER, INT32_WRITE_ONLY,
		{NONE, NONE, NONE, NONE, 1, NONE}},
};
/* clang-format on */

enum { SETTINGS = sizeof(settings) / sizeof(settings[0]) };

static const int zmq_types[BUS_KINDS] = {
	[BUS_REQUEST_SERVER] = ZMQ_ROUTER,
	[BUS_REQUEST_CLIENT] = ZMQ_DEALER,
	[BUS_PEER_SERVER] = ZMQ_ROUTER,
	[BUS_PEER_CLIENT] = ZMQ_DEALER,
	[BUS_PUBLISH] = ZMQ_XPUB,
	[BUS_SUBSCRIBE] = ZMQ_SUB,
};

/* Set an option and read it back. back_size: libzmq returns a number or a key
 * only if exactly its size is requested, and a text with its NUL. */
static void apply_bytes(void *socket, int option, const void *value,
	size_t size, size_t back_size)
{
	uint8_t back[64];

	CHECK(back_size <= sizeof(back));
	CHECK(zmq_setsockopt(socket, option, value, size) == 0);
	CHECK(zmq_getsockopt(socket, option, back, &back_size) == 0);
	CHECK(back_size >= size && memcmp(back, value, size) == 0);
}

static void apply(
	void *socket, const struct socket_option *setting, int64_t value)
{
	int narrow = (int)value;
	size_t size = sizeof(narrow);

	if (setting->type == INT64)
		apply_bytes(socket, setting->option, &value, sizeof(value),
			sizeof(value));
	else if (setting->type == INT32)
		apply_bytes(socket, setting->option, &narrow, size, size);
	else
		CHECK(zmq_setsockopt(socket, setting->option, &narrow, size) ==
			0);
}

static void apply_curve(void *socket, const struct bus *bus, enum bus_kind kind,
	const uint8_t *server_curve)
{
	const char *domain = zap_domain(kind);
	int mechanism = -1;
	size_t size = sizeof(mechanism);

	apply_bytes(socket, ZMQ_CURVE_PUBLICKEY, bus->curve.public_key,
		KEY_SIZE, KEY_SIZE);
	apply_bytes(socket, ZMQ_CURVE_SECRETKEY, bus->curve.secret_key,
		KEY_SIZE, KEY_SIZE);
	if (server_curve != NULL) {
		CHECK(domain == NULL);
		apply_bytes(socket, ZMQ_CURVE_SERVERKEY, server_curve, KEY_SIZE,
			KEY_SIZE);
	} else {
		CHECK(domain != NULL);
		apply_bytes(socket, ZMQ_ZAP_DOMAIN, domain, strlen(domain),
			strlen(domain) + 1);
	}
	CHECK(zmq_getsockopt(socket, ZMQ_MECHANISM, &mechanism, &size) == 0);
	CHECK(mechanism == ZMQ_CURVE);
}

void *settings_socket(
	const struct bus *bus, enum bus_kind kind, const uint8_t *server_curve)
{
	size_t context = kind == BUS_PUBLISH ? CONTEXT_PUBLISH : CONTEXT_MAIN;
	void *socket = zmq_socket(bus->contexts[context].zmq, zmq_types[kind]);
	if (socket == NULL)
		return NULL; /* no file descriptor left */
	for (size_t i = 0; i < SETTINGS; i++) {
		int64_t value = settings[i].values[kind];
		if (settings[i].option == ZMQ_HEARTBEAT_IVL &&
			kind == BUS_REQUEST_CLIENT && bus->omits_pings)
			value = 0;
		if (value != NONE)
			apply(socket, &settings[i], value);
	}
	apply_curve(socket, bus, kind, server_curve);
	return socket;
}

void bus_omit_pings(struct bus *bus)
{
	bus->omits_pings = true;
}

void settings_allow_ipv6(void *socket)
{
	const int yes = 1;

	apply_bytes(socket, ZMQ_IPV6, &yes, sizeof(yes), sizeof(yes));
}

int settings_fd(void *socket)
{
	int fd = -1;
	size_t size = sizeof(fd);

	CHECK(zmq_getsockopt(socket, ZMQ_FD, &fd, &size) == 0);
	return fd;
}

bool settings_can_read(void *socket)
{
	int events = 0;
	size_t size = sizeof(events);

	CHECK(RETRY(zmq_getsockopt(socket, ZMQ_EVENTS, &events, &size)) == 0);
	return (events & ZMQ_POLLIN) != 0;
}

time_ms settings_reconnect_max(enum bus_kind kind)
{
	for (size_t i = 0; i < SETTINGS; i++) {
		if (settings[i].option == ZMQ_RECONNECT_IVL_MAX)
			return settings[i].values[kind];
	}
	CHECK(false); /* the table has ZMQ_RECONNECT_IVL_MAX */
}
