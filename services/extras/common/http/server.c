/* http/server.c -- see server.h. */
#include "http/server.h"

#include <netinet/tcp.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "base/check.h"
#include "http/internal.h"
#include "http/stream.h"

enum {
	CONNECTION_MEMORY_MAX = 32 << 10, /* for headers and buffers */
	EVICTED_MAX = 256, /* connections that libmicrohttpd has yet to close */
	BYTES_PER_US = 1000, /* the kernel copies about so many */
	ROUND_US = 2000,     /* then new requests and other events are read */
	PART_US = 1,         /* each part of a body costs so much more */
	SLICE_US = 256,      /* so much of a body is read in one turn */
};

/* ---- routes ---- */

static bool matches(const struct http_route *route, const char *path)
{
	size_t size = strlen(route->path);

	return route->path[size - 1] == '/'
		       ? strncmp(path, route->path, size) == 0
		       : strcmp(path, route->path) == 0;
}

/* Return the route with the longest match, or NULL. method NULL: any. */
static const struct http_route *find_route(const struct http_service *service,
	const char *method, const char *path)
{
	const struct http_route *found = NULL;

	for (const void *const *list = service->routes; *list != NULL; list++) {
		for (const struct http_route *route = *list;
			route->method != NULL;
			route = (const void *)((const char *)route +
					       service->route_size)) {
			if (method != NULL &&
				strcmp(method, route->method) != 0)
				continue;
			if (matches(route, path) &&
				(found == NULL || strlen(route->path) >
							  strlen(found->path)))
				found = route;
		}
	}
	return found;
}

static void set_route(
	struct http_request *request, const char *method, const char *path)
{
	const struct http_service *service = &request->server->service;

	request->method = strcmp(method, "HEAD") == 0 ? "GET" : method;
	request->route = find_route(service, request->method, path);
	if (request->route != NULL) {
		request->rest = path + strlen(request->route->path);
		return;
	}

	const struct http_route *other = find_route(service, NULL, path);
	request->allowed = other != NULL ? other->method : NULL;
}

/* ---- reading a request ---- */

static enum MHD_Result on_header(void *context, enum MHD_ValueKind kind,
	const char *name, const char *value)
{
	struct view *forwarded = context;
	(void)kind;

	if (value != NULL && strcasecmp(name, "X-Forwarded-For") == 0)
		*forwarded = view_text(value);
	return MHD_YES;
}

/* A proxy uses one connection for one client after another. */
static void set_address(struct http_request *request)
{
	const struct proxies *proxies = request->server->service.proxies;
	struct http_connection *connection = request->connection;
	struct view forwarded = {0};

	request->address = request->peer = connection_peer(connection);
	if (proxies != NULL) {
		MHD_get_connection_values(connection->handle, MHD_HEADER_KIND,
			on_header, &forwarded);
		request->address =
			proxies_client(proxies, request->peer, forwarded);
	}
	connection->address = connection->owner = request->address;
}

static bool is_too_long(const struct http_request *request)
{
	const char *length = http_header(request, "Content-Length");

	return length != NULL && strtoull(length, NULL, 10) > request->body_max;
}

/* Check all that the headers show. */
static struct http_request *begin(struct http_server *server,
	struct http_connection *connection, const char *method,
	const char *path)
{
	const struct http_service *service = &server->service;
	struct http_request *request = calloc(1, service->request_size);
	CHECK(request != NULL);

	request->server = server;
	request->context = server->context;
	request->connection = connection;
	request->body.data = malloc(1); /* an empty body has an address, too */
	CHECK(request->body.data != NULL);
	request->body_max = service->body_max;
	request->unpaid_us = service->rates->request_us;
	connection->request = request;
	connection->used_at = clock_monotonic_us();

	set_route(request, method, path);
	set_address(request);
	service->identify(request);
	http_queue_arrive(&server->queue, &request->ticket);

	if (request->status == 0 && request->route == NULL)
		service->refuse(request, request->allowed != NULL
						 ? HTTP_ERROR_METHOD
						 : HTTP_ERROR_PATH);
	if (request->status == 0 && is_too_long(request))
		service->refuse(request, HTTP_ERROR_LENGTH);
	return request;
}

/* Keep a part of the body. That of a refused request is only counted: a client
 * that is still sending would lose the response. False: it is too long. */
static bool read_body(struct http_request *request, struct view part)
{
	struct view *body = &request->body;

	if (part.size > request->body_max - body->size)
		return false;

	if (request->status == 0) {
		uint8_t *data =
			realloc((void *)body->data, body->size + part.size);
		CHECK(data != NULL);
		memcpy(data + body->size, part.data, part.size);
		body->data = data;
	}
	body->size += part.size;
	request->slice_us += PART_US + part.size / BYTES_PER_US;
	return true;
}

/* Charge the work so far, and let the next slice of the body be read. That one
 * waits behind the requests that have arrived until now. */
static void pay_slice(struct http_request *request)
{
	http_charge(request, request->unpaid_us + request->slice_us);
	request->unpaid_us = request->slice_us = 0;
	http_queue_arrive(&request->server->queue, &request->ticket);
	connection_resume(request);
}

/* Take a part of the body, or let it wait for its client's turn: a body of tiny
 * chunks costs much time, and need never end. */
static enum MHD_Result take_part(
	struct http_request *request, const char *data, size_t *size)
{
	if (request->slice_us >= SLICE_US) {
		if (!request->server->is_stopping && http_admit(request)) {
			pay_slice(request);
		} else if (request->ticket.is_queued) {
			connection_suspend(request);
			return MHD_YES;
		} else {
			return MHD_NO; /* no refusal can be sent in a body */
		}
	}

	bool fits = read_body(request, view_of(data, *size));
	*size = 0;
	return fits ? MHD_YES : MHD_NO;
}

/* ---- serving a request ---- */

/* Run the handler of a request whose turn has come, and charge its client. */
static void serve(struct http_request *request)
{
	uint64_t began_us = clock_monotonic_us();

	if (request->status == 0)
		request->server->service.serve(request);
	CHECK(request->status != 0 || request->waits ||
		request->ticket.is_queued);

	http_charge(request,
		clock_monotonic_us() - began_us + request->unpaid_us +
			request->slice_us +
			request->connection->unread_bytes / BYTES_PER_US);
	request->unpaid_us = request->slice_us = 0;
	if (request->status != 0)
		connection_resume(request);
}

static enum MHD_Result send_response(struct http_request *request)
{
	struct http_server *server = request->server;

	if (server->service.on_send != NULL)
		server->service.on_send(request);
	server->responses[request->status]++;

	enum MHD_Result queued = MHD_queue_response(request->connection->handle,
		request->status, request->response);
	MHD_destroy_response(request->response);
	request->response = NULL;
	return queued;
}

/* Go on with a request that is read: send its response, or suspend it. */
static enum MHD_Result proceed(struct http_request *request)
{
	struct http_server *server = request->server;

	if (!request->is_read) {
		request->is_read = true;
		if (!server->is_stopping && http_admit(request))
			serve(request);
		if (server->is_stopping && request->status == 0)
			server->service.refuse(request, HTTP_ERROR_STOPPING);
	}

	if (request->status != 0 && !request->ticket.is_queued)
		return send_response(request);
	connection_suspend(request);
	return MHD_YES;
}

/* libmicrohttpd calls this after the headers, for each part of the body, after
 * the body, and again after a suspension. MHD_NO closes the connection. */
static enum MHD_Result on_request(void *server, struct MHD_Connection *handle,
	const char *path, const char *method, const char *version,
	const char *data, size_t *size, void **state)
{
	struct http_connection *connection = MHD_get_connection_info(
		handle, MHD_CONNECTION_INFO_SOCKET_CONTEXT)
						     ->socket_context;
	struct http_request *request = *state;
	uint64_t began_us = clock_monotonic_us();
	(void)version;

	if (connection->pool == NULL)
		return MHD_NO;

	if (request == NULL) {
		*state = request = begin(server, connection, method, path);
		request->unpaid_us += clock_monotonic_us() - began_us;
		return is_too_long(request) ? proceed(request) : MHD_YES;
	}

	if (*size > 0 && !request->is_read) {
		enum MHD_Result result = take_part(request, data, size);
		request->unpaid_us += clock_monotonic_us() - began_us;
		return result;
	}
	return proceed(request);
}

static void on_end(void *context, struct MHD_Connection *handle, void **state,
	enum MHD_RequestTerminationCode code)
{
	struct http_server *server = context;
	struct http_request *request = *state;
	(void)handle;
	(void)code;

	if (request == NULL)
		return;
	CHECK(!request->is_suspended && !request->waits &&
		!request->ticket.is_queued);
	if (server->service.on_end != NULL)
		server->service.on_end(request);

	connection_set_unread(request->connection, 0);
	request->connection->request = NULL;
	request->connection->is_stream = false;
	if (request->response != NULL)
		MHD_destroy_response(request->response);
	free((void *)request->body.data);
	free(request);
	*state = NULL;
}

/* ---- the loop ---- */

/* Serve one batch of the queued requests whose turn has come. */
static void serve_queue(struct http_server *server)
{
	struct http_queue *queue = &server->queue;
	uint64_t now = clock_monotonic_us(), until = now + ROUND_US;
	struct http_ticket *ticket = http_queue_next(queue, now);
	size_t left = SIZE_MAX;

	if (ticket != NULL && queue->rates->batch_size != NULL) {
		left = queue->rates->batch_size(queue->context, ticket, now);
		until = UINT64_MAX;
	}

	while (ticket != NULL) {
		struct http_request *request = (struct http_request *)ticket;

		http_queue_remove(queue, ticket);
		if (request->is_read)
			serve(request);
		else
			pay_slice(request);
		now = clock_monotonic_us();
		ticket = --left > 0 && now < until ? http_queue_next(queue, now)
						   : NULL;
	}

	while ((ticket = http_queue_expired(queue, now)) != NULL)
		connection_dequeue(
			(struct http_request *)ticket, HTTP_ERROR_BUSY);
}

/* libmicrohttpd accepts clients at one socket only, which is the first one. */
static void accept_others(struct http_server *server)
{
	for (size_t i = 1; i < server->listener.count; i++) {
		union socket_address from;
		socklen_t size = sizeof(from);
		int fd = accept4(server->listener.fds[i], &from.any, &size,
			SOCK_NONBLOCK | SOCK_CLOEXEC);

		if (fd >= 0)
			MHD_add_connection(server->daemon, fd, &from.any, size);
	}
}

/* A response takes two rounds. A third one is left to the service's loop. */
static void run_daemon(struct http_server *server)
{
	MHD_UNSIGNED_LONG_LONG timeout = 0;

	for (int round = 0; round < 2 && timeout == 0; round++) {
		server->has_responses = false;
		enum MHD_Result ran = MHD_run(server->daemon);
		CHECK(ran == MHD_YES);

		if (!server->has_responses &&
			MHD_get_timeout(server->daemon, &timeout) == MHD_NO)
			return;
	}
}

void http_server_run(struct http_server *server)
{
	serve_queue(server);
	accept_others(server);
	run_daemon(server);
}

time_ms http_server_timeout(const struct http_server *server)
{
	uint64_t now = clock_monotonic_us();
	uint64_t at = http_queue_next_at(&server->queue, now);
	MHD_UNSIGNED_LONG_LONG daemon_ms;

	if (server->has_responses || at <= now)
		return 0;

	time_ms queue_ms = at == UINT64_MAX
				   ? INT64_MAX
				   : (time_ms)((at - now + 999) / 1000);
	if (MHD_get_timeout(server->daemon, &daemon_ms) == MHD_YES &&
		(time_ms)daemon_ms < queue_ms)
		return (time_ms)daemon_ms;
	return queue_ms;
}

bool http_server_has_responses(const struct http_server *server)
{
	return server->has_responses;
}

struct http_request *http_server_waiting(const struct http_server *server)
{
	return server->waiting;
}

int http_server_fd(const struct http_server *server)
{
	return server->epoll_fd;
}

/* ---- opening and closing ---- */

static void watch(struct http_server *server, int fd)
{
	struct epoll_event event = {.events = EPOLLIN};
	int err = epoll_ctl(server->epoll_fd, EPOLL_CTL_ADD, fd, &event);

	CHECK(err == 0);
}

/* End a connection whose client reads nothing for `idle_s`. Accepted sockets
 * inherit this from the socket that listens. */
static void set_send_timeout(int fd, unsigned idle_s)
{
	const unsigned timeout_ms = 1000 * idle_s;
	int err = setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms,
		sizeof(timeout_ms));

	CHECK(err == 0);
}

struct http_server *http_server_open(const struct http_service *service,
	const struct service_listener *listener, void *context)
{
	struct http_server *server = malloc(sizeof(*server));
	size_t capacity =
		service->connections_max + service->pooled_max + EVICTED_MAX;

	CHECK(server != NULL);
	*server = (struct http_server){
		.service = *service,
		.context = context,
		.listener = *listener,
		.epoll_fd = epoll_create1(EPOLL_CLOEXEC),
		.capacity = capacity,
		.connections = calloc(capacity, sizeof(*server->connections)),
		.candidates = calloc(capacity, sizeof(*server->candidates)),
		.queue = {service->rates, service->rates_context},
	};
	CHECK(server->epoll_fd >= 0 && server->connections != NULL &&
		server->candidates != NULL);

	for (size_t i = 0; i < listener->count; i++)
		set_send_timeout(listener->fds[i], service->idle_s);
	server->daemon = MHD_start_daemon(
		MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME, 0, NULL, NULL,
		on_request, server, MHD_OPTION_LISTEN_SOCKET, listener->fds[0],
		MHD_OPTION_NOTIFY_COMPLETED, on_end, server,
		MHD_OPTION_NOTIFY_CONNECTION, connection_notify, server,
		MHD_OPTION_CONNECTION_LIMIT, (unsigned)capacity,
		MHD_OPTION_CONNECTION_TIMEOUT, service->idle_s,
		MHD_OPTION_CONNECTION_MEMORY_LIMIT,
		(size_t)CONNECTION_MEMORY_MAX,
		MHD_OPTION_SIGPIPE_HANDLED_BY_APP, 1, MHD_OPTION_END);
	CHECK(server->daemon != NULL);

	watch(server,
		MHD_get_daemon_info(server->daemon, MHD_DAEMON_INFO_EPOLL_FD)
			->epoll_fd);
	for (size_t i = 1; i < listener->count; i++)
		watch(server, listener->fds[i]);
	return server;
}

void http_server_close(struct http_server **taken)
{
	struct http_server *server = *taken;

	/* libmicrohttpd cannot stop while connections are suspended. */
	server->is_stopping = true;
	while (server->queue.first != NULL)
		connection_dequeue((struct http_request *)server->queue.first,
			HTTP_ERROR_STOPPING);
	while (server->waiting != NULL)
		server->service.refuse(server->waiting, HTTP_ERROR_STOPPING);
	http_streams_wake(server);
	run_daemon(server);
	MHD_stop_daemon(server->daemon); /* closes the first socket */

	for (size_t i = 1; i < server->listener.count; i++)
		close(server->listener.fds[i]);
	close(server->epoll_fd);
	free(server->candidates);
	free(server->connections);
	free(server);
	*taken = NULL;
}
