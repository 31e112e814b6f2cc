/* http/internal.h -- the server and its connections. For
 * services/extras/common/http only. */
#ifndef PERCH_HTTP_INTERNAL_H
#define PERCH_HTTP_INTERNAL_H

#include <microhttpd.h>

#include "http/server.h"
#include "inet/eviction.h"

struct http_connection {
	struct MHD_Connection *handle;
	size_t index;           /* position in server->connections */
	struct http_pool *pool; /* NULL: it is evicted, and closes soon */
	struct ip address;      /* the client of its last request */
	struct ip owner;        /* `address`, or that of http_set_owner */
	uint64_t used_at;       /* beginning of its last request, in us */
	size_t unread_bytes;    /* memory of the response that is being sent */
	bool is_stream;
	struct http_request *request; /* the open one, or NULL */
};

struct http_server {
	struct http_service service;
	void *context;
	struct service_listener listener;
	struct MHD_Daemon *daemon;
	int epoll_fd;
	bool has_responses, is_stopping;

	size_t connection_count, capacity; /* with those that are evicted */
	struct http_connection **connections;
	struct eviction_candidate *candidates; /* room for all connections */
	struct http_pool anonymous;

	struct http_queue queue;
	struct http_request *waiting;
	struct http_stream *streams;
	size_t stream_count;
	uint64_t responses[HTTP_STATUS_MAX]; /* index: status */
};

/* ---- connection.c ---- */

/* libmicrohttpd calls this when a connection begins or ends. */
void connection_notify(void *server, struct MHD_Connection *handle,
	void **state, enum MHD_ConnectionNotificationCode code);
struct ip connection_peer(const struct http_connection *connection);
/* Count the memory of the connection's response; 0 when it is freed. */
void connection_set_unread(struct http_connection *connection, size_t size);
/* Find memory for a response, or room for a stream. Both evict connections of a
 * client that has more. False: there is no such client. */
bool connection_find_memory(const struct http_request *request, size_t size);
bool connection_find_stream(const struct http_request *request);

/* Stop libmicrohttpd's work on the request, or let it go on. */
void connection_suspend(struct http_request *request);
void connection_resume(struct http_request *request);
/* End a queued request's wait. It is refused, unless it has a response. */
void connection_dequeue(struct http_request *request, enum http_error error);

/* ---- request.c ---- */

/* The response is taken. size: its memory. */
void http_set_response(struct http_request *request, unsigned status,
	struct MHD_Response *response, size_t size);

#endif
