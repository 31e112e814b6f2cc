/* web/visitors.c -- decide which connections stay when too many are open.
 *
 * libmicrohttpd accepts no connection above its limit, so clients that say
 * nothing could keep everybody else out, even a load balancer that asks for
 * /healthz. So the limit is never reached: when all places are taken, a new
 * connection gets the place of another one that waits for no answer.
 */
#include "visitors.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "base/check.h"
#include "clock/clock.h"

/* The address of clients. A provider gives each customer 2^64 or more IPv6
 * addresses, so only the first half of them counts. */
struct host {
	struct in6_addr address;
	unsigned users; /* number of its visitors */
	unsigned count; /* for most_of */
};

static struct in6_addr read_address(const struct sockaddr *from)
{
	struct in6_addr address = {0};
	const struct sockaddr_in *v4 = (const void *)from;
	const struct sockaddr_in6 *v6 = (const void *)from;
	if (from->sa_family == AF_INET) {
		memcpy(address.s6_addr + 12, &v4->sin_addr, 4);
	} else if (IN6_IS_ADDR_V4MAPPED(&v6->sin6_addr)) {
		memcpy(address.s6_addr + 12, v6->sin6_addr.s6_addr + 12, 4);
	} else if (IN6_IS_ADDR_LOOPBACK(&v6->sin6_addr)) {
		address.s6_addr32[3] = htonl(INADDR_LOOPBACK);
	} else {
		memcpy(address.s6_addr, &v6->sin6_addr, 8);
	}
	return address;
}

static struct host *take_host(struct web *web, const struct sockaddr *from)
{
	struct in6_addr address = read_address(from);
	struct host *host = NULL;
	for (size_t i = 0; i < web->visitor_count && host == NULL; i++) {
		if (IN6_ARE_ADDR_EQUAL(
			    &web->visitors[i]->host->address, &address))
			host = web->visitors[i]->host;
	}
	if (host == NULL) {
		host = calloc(1, sizeof(*host));
		CHECK(host != NULL);
		host->address = address;
	}
	host->users++;
	return host;
}

/* True for a proxy on this machine, which has the readers of many people. */
static bool is_proxy(const struct host *host)
{
	return host->address.s6_addr32[3] == htonl(INADDR_LOOPBACK);
}

/* Find the host with the most visitors of this kind. Return its oldest one. */
static struct visitor *most_of(struct web *web, enum visitor_kind kind)
{
	struct visitor *found = NULL;

	for (size_t i = 0; i < web->visitor_count; i++)
		web->visitors[i]->host->count = 0;
	for (size_t i = 0; i < web->visitor_count; i++)
		web->visitors[i]->host->count += web->visitors[i]->kind == kind;

	for (size_t i = 0; i < web->visitor_count; i++) {
		struct visitor *visitor = web->visitors[i];
		unsigned most = found == NULL ? 0 : found->host->count;
		if (visitor->kind != kind ||
			(kind == VISITOR_READS && is_proxy(visitor->host)))
			continue;
		if (visitor->host->count > most ||
			(visitor->host->count == most &&
				visitor->since < found->since))
			found = visitor;
	}
	return found;
}

static void end(struct visitor *visitor)
{
	const union MHD_ConnectionInfo *info = MHD_get_connection_info(
		visitor->connection, MHD_CONNECTION_INFO_CONNECTION_FD);
	/* libmicrohttpd notices this, and closes the connection. */
	shutdown(info->connect_fd, SHUT_RDWR);
	visitor->kind = VISITOR_ENDS;
}

static void add(struct web *web, struct visitor *visitor)
{
	const union MHD_ConnectionInfo *info = MHD_get_connection_info(
		visitor->connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS);
	size_t used = 1;

	for (size_t i = 0; i < web->visitor_count; i++)
		used += web->visitors[i]->kind != VISITOR_ENDS;
	if (used > CONNECTIONS_MAX) {
		/* If the server works for all others, end the new one. */
		struct visitor *idle = most_of(web, VISITOR_IDLE);
		end(idle != NULL ? idle : visitor);
	}

	visitor->host = take_host(web, info->client_addr);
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
	if (--visitor->host->users == 0)
		free(visitor->host);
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

bool visitors_take_reader(struct web *web, struct visitor *visitor)
{
	size_t used = 0;
	for (size_t i = 0; i < web->visitor_count; i++)
		used += web->visitors[i]->kind == VISITOR_READS;
	if (used >= STREAMS_MAX) {
		const struct host *host = visitor->host;
		struct visitor *other = most_of(web, VISITOR_READS);
		unsigned own = is_proxy(host) ? 0 : host->count;
		if (other == NULL || other->host->count <= own + 1)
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
