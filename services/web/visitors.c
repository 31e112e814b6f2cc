/* web/visitors.c -- decide which connections stay when too many are open.
 *
 * libmicrohttpd accepts no connection above its limit, so clients that say
 * nothing could keep everybody else out, even a load balancer that asks for
 * /healthz. So the limit is never reached: when all places are taken, a new
 * connection gets the place of another one that waits for no answer.
 */
#include "visitors.h"

#include <stdlib.h>
#include <sys/socket.h>

#include "base/check.h"
#include "clock/clock.h"

/* The clients of one IPv4 address, or of one IPv6 network (inet/ip.h). */
struct visitor_network {
	struct ip address;
	unsigned users; /* number of its visitors */
	size_t count;   /* for most_of */
};

static struct visitor_network *take_network(
	struct web *web, struct ip from, enum ip_level level)
{
	struct ip address = ip_network(from, level);
	struct visitor_network *network = NULL;

	for (size_t i = 0; i < web->visitor_count && network == NULL; i++) {
		if (ip_equal(web->visitors[i]->networks[level]->address,
			    address))
			network = web->visitors[i]->networks[level];
	}
	if (network == NULL) {
		network = calloc(1, sizeof(*network));
		CHECK(network != NULL);
		network->address = address;
	}
	network->users++;
	return network;
}

static void leave_network(struct visitor_network *network)
{
	if (--network->users == 0)
		free(network);
}

/* True for a proxy on this machine that has not named its client, and so has
 * the readers of many people. 127.0.0.1 and ::1 count as one. */
static bool is_proxy(const struct visitor *visitor)
{
	return ip_equal(visitor->networks[IP_SUBNET]->address, ip_loopback_v4);
}

/* These functions say how much of one kind a visitor has. */
static size_t weigh_idle(const struct visitor *visitor)
{
	return visitor->kind == VISITOR_IDLE;
}

static size_t weigh_reader(const struct visitor *visitor)
{
	return visitor->kind == VISITOR_READS && !is_proxy(visitor);
}

static size_t weigh_unread(const struct visitor *visitor)
{
	return visitor->unread;
}

static void count_visitors(
	struct web *web, size_t (*weigh)(const struct visitor *visitor))
{
	for (size_t level = 0; level < IP_LEVELS; level++) {
		for (size_t i = 0; i < web->visitor_count; i++)
			web->visitors[i]->networks[level]->count = 0;
		for (size_t i = 0; i < web->visitor_count; i++)
			web->visitors[i]->networks[level]->count +=
				weigh(web->visitors[i]);
	}
}

/* True if `a` is in a fuller network than `b`, or else is older. The widest
 * networks decide first. */
static bool ends_before(const struct visitor *a, const struct visitor *b)
{
	for (size_t level = 0; level < IP_LEVELS; level++) {
		if (a->networks[level]->count != b->networks[level]->count)
			return a->networks[level]->count >
			       b->networks[level]->count;
	}
	return a->since < b->since;
}

/* Find the network that has the most of a kind. Return its oldest visitor that
 * has some. */
static struct visitor *most_of(
	struct web *web, size_t (*weigh)(const struct visitor *visitor))
{
	struct visitor *found = NULL;

	count_visitors(web, weigh);
	for (size_t i = 0; i < web->visitor_count; i++) {
		struct visitor *visitor = web->visitors[i];
		if (weigh(visitor) == 0)
			continue;
		if (found == NULL || ends_before(visitor, found))
			found = visitor;
	}
	return found;
}

/* True if the other one's network has more than the own one would have
 * with `wanted`, as most_of has counted. The widest networks that differ are
 * compared. */
static bool has_more(
	const struct visitor *other, const struct visitor *own, size_t wanted)
{
	size_t level = IP_SITE;

	while (level < IP_SUBNET &&
		other->networks[level] == own->networks[level])
		level++;
	return other->networks[level]->count >
	       own->networks[level]->count + wanted;
}

static void end(struct visitor *visitor)
{
	const union MHD_ConnectionInfo *info = MHD_get_connection_info(
		visitor->connection, MHD_CONNECTION_INFO_CONNECTION_FD);
	/* libmicrohttpd notices this, and closes the connection. */
	shutdown(info->connect_fd, SHUT_RDWR);
	visitor->kind = VISITOR_ENDS;
}

struct ip visitors_peer(const struct visitor *visitor)
{
	const union MHD_ConnectionInfo *info = MHD_get_connection_info(
		visitor->connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS);
	return socket_address_ip(info->client_addr);
}

static void add(struct web *web, struct visitor *visitor)
{
	size_t used = 1;

	for (size_t i = 0; i < web->visitor_count; i++)
		used += web->visitors[i]->kind != VISITOR_ENDS;
	if (used > CONNECTIONS_MAX) {
		/* If the server works for all others, end the new one. */
		struct visitor *idle = most_of(web, weigh_idle);
		end(idle != NULL ? idle : visitor);
	}

	for (enum ip_level level = IP_SITE; level <= IP_SUBNET; level++)
		visitor->networks[level] =
			take_network(web, visitors_peer(visitor), level);
	visitor->since = clock_monotonic();
	visitor->index = web->visitor_count;
	CHECK(web->visitor_count < VISITORS_MAX);
	web->visitors[web->visitor_count++] = visitor;
}

static void drop(struct web *web, struct visitor *visitor)
{
	struct visitor *last = web->visitors[--web->visitor_count];
	last->index = visitor->index;
	web->visitors[visitor->index] = last;
	for (size_t level = 0; level < IP_LEVELS; level++)
		leave_network(visitor->networks[level]);
	free(visitor);
}

void visitors_notify(void *context, struct MHD_Connection *connection,
	void **state, enum MHD_ConnectionNotificationCode code)
{
	struct visitor *visitor = *state;
	if (code == MHD_CONNECTION_NOTIFY_CLOSED) {
		drop(context, visitor);
		return;
	}
	*state = visitor = calloc(1, sizeof(*visitor));
	CHECK(visitor != NULL);
	visitor->connection = connection;
	add(context, visitor);
}

void visitors_set_client(
	struct web *web, struct visitor *visitor, struct ip client)
{
	for (enum ip_level level = IP_SITE; level <= IP_SUBNET; level++) {
		struct visitor_network *before = visitor->networks[level];

		if (ip_equal(before->address, ip_network(client, level)))
			continue;
		visitor->networks[level] = take_network(web, client, level);
		leave_network(before);
	}
}

void visitors_drop_answer(struct web *web, struct visitor *visitor)
{
	web->answer_bytes -= visitor->unread;
	visitor->unread = 0;
}

bool visitors_make_room(
	struct web *web, const struct visitor *visitor, size_t size)
{
	while (web->answer_bytes + size > ANSWERS_BYTES_MAX) {
		struct visitor *other = most_of(web, weigh_unread);

		if (other == NULL || !has_more(other, visitor, size))
			return false;
		end(other);
		visitors_drop_answer(web, other);
	}
	return true;
}

bool visitors_take_reader(struct web *web, struct visitor *visitor)
{
	size_t used = 0;
	for (size_t i = 0; i < web->visitor_count; i++)
		used += web->visitors[i]->kind == VISITOR_READS;
	if (used >= STREAMS_MAX) {
		struct visitor *other = most_of(web, weigh_reader);
		if (other == NULL || !has_more(other, visitor, 1))
			return false;
		end(other);
	}
	visitor->kind = VISITOR_READS;
	return true;
}

struct visitor *visitors_find(struct MHD_Connection *connection)
{
	return MHD_get_connection_info(
		connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)
		->socket_context;
}
