/* http/connection.c -- decides which connections stay when too many are open.
 *
 * libmicrohttpd accepts no connection above its limit, so silent clients could
 * keep everybody else out, even a load balancer's health check. So that limit
 * is never reached: a full pool evicts a connection for each new one.
 */
#include "http/internal.h"

#include <stdlib.h>

#include "base/check.h"

/* ---- suspended requests ---- */

void connection_suspend(struct http_request *request)
{
	if (request->is_suspended)
		return;
	request->is_suspended = true;
	MHD_suspend_connection(request->connection->handle);
}

void connection_resume(struct http_request *request)
{
	if (!request->is_suspended)
		return;
	request->is_suspended = false;
	request->server->has_responses = true;
	MHD_resume_connection(request->connection->handle);
}

void connection_dequeue(struct http_request *request, enum http_error error)
{
	struct http_server *server = request->server;

	http_queue_remove(&server->queue, &request->ticket);
	if (request->status == 0)
		server->service.refuse(request, error);
	connection_resume(request);
}

/* ---- eviction ---- */

void connection_set_unread(struct http_connection *connection, size_t size)
{
	if (connection->pool != NULL) {
		connection->pool->unread_bytes -= connection->unread_bytes;
		connection->pool->unread_bytes += size;
	}
	connection->unread_bytes = size;
}

/* pool: NULL for a connection that ends. */
static void set_pool(struct http_connection *connection, struct http_pool *pool)
{
	connection_set_unread(connection, 0);
	if (connection->pool != NULL)
		connection->pool->count--;
	connection->pool = pool;
	if (pool != NULL)
		pool->count++;
}

static void evict(struct http_connection *connection)
{
	const union MHD_ConnectionInfo *info = MHD_get_connection_info(
		connection->handle, MHD_CONNECTION_INFO_CONNECTION_FD);
	struct http_request *request = connection->request;

	/* libmicrohttpd notices this, and closes the connection. */
	shutdown(info->connect_fd, SHUT_RDWR);
	if (request != NULL && request->ticket.is_queued)
		connection_dequeue(request, HTTP_ERROR_BUSY);
	set_pool(connection, NULL);
}

void http_server_cut(struct http_server *server,
	bool (*is_cut)(struct http_request *request))
{
	for (size_t i = 0; i < server->connection_count; i++) {
		struct http_connection *one = server->connections[i];

		if (one->pool != NULL && one->request != NULL &&
			is_cut(one->request))
			evict(one);
	}
}

/* The next three functions return how much a connection holds of one resource,
 * or 0 if it must not be evicted for that resource. */

static size_t weigh_idle(const struct http_connection *connection)
{
	const struct http_request *request = connection->request;

	if (request == NULL)
		return 1;
	if (connection->is_stream || request->is_pinned)
		return 0;

	/* A queue without a limit could hold all connections. */
	return !request->is_suspended ||
	       request->server->service.rates->queue_max == 0;
}

/* A proxy on this machine that has not named its client has the streams of many
 * people. 127.0.0.1 and ::1 count as one address. */
static size_t weigh_stream(const struct http_connection *connection)
{
	return connection->is_stream &&
	       !ip_equal(ip_network(connection->owner, IP_SUBNET),
		       ip_loopback_v4);
}

static size_t weigh_unread(const struct http_connection *connection)
{
	return connection->unread_bytes;
}

/* Fill server->candidates from a pool, and return their number. */
static size_t list_candidates(struct http_server *server,
	const struct http_pool *pool,
	size_t (*weigh)(const struct http_connection *connection))
{
	size_t count = 0;

	for (size_t i = 0; i < server->connection_count; i++) {
		const struct http_connection *one = server->connections[i];

		if (one->pool == pool && weigh(one) > 0)
			server->candidates[count++] =
				(struct eviction_candidate){
					.id = i,
					.address = one->address,
					.weight = weigh(one),
					.rank = (int64_t)one->used_at,
				};
	}
	return count;
}

static struct http_connection *choose(struct http_server *server, size_t count)
{
	size_t id = eviction_choose(server->candidates, count, IP_SITE)->id;

	return server->connections[id];
}

static int by_rank(const void *a, const void *b)
{
	const struct eviction_candidate *of_a = a, *of_b = b;

	return (of_a->rank > of_b->rank) - (of_a->rank < of_b->rank);
}

/* Spare the newer half, which may not have shown their tokens yet: a crowd with
 * one connection at each address would evict a company's. Age alone must not
 * decide either, or a few addresses would evict a health check that waits. */
static struct http_connection *choose_idle(
	struct http_server *server, size_t count)
{
	struct eviction_candidate *all = server->candidates;
	size_t burst = server->service.connections_burst;

	if (burst == 0 || eviction_narrow(all, count, IP_SITE) > burst)
		return choose(server, count);

	qsort(all, count, sizeof(*all), by_rank);
	return choose(server, (count + 1) / 2);
}

/* Make room in a pool for one more connection. False: none is idle. */
static bool make_room(
	struct http_server *server, const struct http_pool *pool, size_t max)
{
	if (pool->count < max)
		return true;

	size_t count = list_candidates(server, pool, weigh_idle);
	if (count > 0)
		evict(choose_idle(server, count));
	return count > 0;
}

/* Evict a connection of the owner that holds the most of a resource, if that is
 * more than the request's owner wants to hold. */
static bool evict_for(const struct http_request *request, size_t wanted,
	size_t (*weigh)(const struct http_connection *connection))
{
	struct http_server *server = request->server;
	size_t count = list_candidates(server, http_pool_of(request), weigh);

	if (count == 0)
		return false;

	struct eviction_candidate *all = server->candidates;
	for (size_t i = 0; i < count; i++)
		all[i].address = server->connections[all[i].id]->owner;

	struct http_connection *victim = choose(server, count);
	if (!eviction_is_fair(all, count, victim->owner,
		    request->connection->owner, wanted))
		return false;

	evict(victim);
	return true;
}

bool connection_find_memory(const struct http_request *request, size_t size)
{
	size_t max = request->server->service.unread_bytes_max;

	while (max > 0 && http_pool_of(request)->unread_bytes + size > max) {
		if (!evict_for(request, size, weigh_unread))
			return false;
	}
	return true;
}

bool connection_find_stream(const struct http_request *request)
{
	const struct http_server *server = request->server;
	size_t count = 0;

	for (size_t i = 0; i < server->connection_count; i++)
		count += server->connections[i]->is_stream &&
			 server->connections[i]->pool != NULL;
	return count < server->service.streams_max ||
	       evict_for(request, 1, weigh_stream);
}

/* The group is a /48 and the member a /64 of the multicast range, in which no
 * client has its address. Idle connections still count by address: a crowd of
 * strangers would else evict those of the largest group first. */
void http_set_owner(
	struct http_request *request, uint32_t group, uint16_t member)
{
	struct ip owner = {{0xff}};

	memcpy(owner.bytes + 2, &group, sizeof(group));
	memcpy(owner.bytes + 6, &member, sizeof(member));
	request->connection->owner = owner;
}

/* ---- pools ---- */

bool http_join_pool(
	struct http_request *request, struct http_pool *pool, size_t max)
{
	struct http_connection *connection = request->connection;

	if (connection->pool != pool) {
		if (!make_room(request->server, pool, max))
			return false;
		set_pool(connection, pool);
	}
	request->is_pinned = true;
	return true;
}

const struct http_pool *http_pool_of(const struct http_request *request)
{
	const struct http_pool *pool = request->connection->pool;

	return pool != NULL ? pool : &request->server->anonymous;
}

/* ---- the beginning and the end ---- */

bool http_local_address(const struct http_request *request, struct ip *out)
{
	const union MHD_ConnectionInfo *info = MHD_get_connection_info(
		request->connection->handle, MHD_CONNECTION_INFO_CONNECTION_FD);
	union socket_address address;
	socklen_t size = sizeof(address);

	if (getsockname(info->connect_fd, &address.any, &size) != 0)
		return false;
	*out = socket_address_ip(&address.any);
	return true;
}

struct ip connection_peer(const struct http_connection *connection)
{
	const union MHD_ConnectionInfo *info = MHD_get_connection_info(
		connection->handle, MHD_CONNECTION_INFO_CLIENT_ADDRESS);

	return socket_address_ip(info->client_addr);
}

static struct http_connection *add(
	struct http_server *server, struct MHD_Connection *handle)
{
	struct http_connection *connection = calloc(1, sizeof(*connection));
	CHECK(connection != NULL);

	connection->handle = handle;
	connection->address = connection_peer(connection);
	connection->used_at = clock_monotonic_us();
	if (make_room(server, &server->anonymous,
		    server->service.connections_max))
		set_pool(connection, &server->anonymous);
	else
		evict(connection);

	CHECK(server->connection_count < server->capacity);
	connection->index = server->connection_count++;
	server->connections[connection->index] = connection;
	return connection;
}

static void drop(struct http_server *server, struct http_connection *connection)
{
	struct http_connection *last =
		server->connections[--server->connection_count];

	last->index = connection->index;
	server->connections[last->index] = last;
	set_pool(connection, NULL);
	free(connection);
}

void connection_notify(void *server, struct MHD_Connection *handle,
	void **state, enum MHD_ConnectionNotificationCode code)
{
	if (code == MHD_CONNECTION_NOTIFY_CLOSED)
		drop(server, *state);
	else
		*state = add(server, handle);
}
