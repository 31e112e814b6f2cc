/* http/server.h -- the HTTP server of perch-web and perch-airway, on
 * libmicrohttpd.
 *
 * The server runs in the service's one thread. A request passes these steps:
 * 1. The server finds its route, and the service identifies its client.
 * 2. The server reads its body. One of many parts takes several turns.
 * 3. It waits in the queue while its client is throttled (queue.h). A refusal
 *    waits, too: wrong requests cost time like others.
 * 4. Its handler runs (request.h), and the client pays for that time.
 *
 * The limit of connections keeps nobody out: a new connection evicts an idle
 * one (inet/eviction.h).
 */
#ifndef PERCH_HTTP_SERVER_H
#define PERCH_HTTP_SERVER_H

#include "clock/clock.h"
#include "http/proxies.h"
#include "http/request.h"
#include "sockets/listener.h"

/* The causes for which the server itself refuses a request. */
enum http_error {
	HTTP_ERROR_PATH,   /* no route has the path */
	HTTP_ERROR_METHOD, /* only routes of other methods have it: `allowed` */
	HTTP_ERROR_LENGTH, /* the body exceeds `body_max` */
	HTTP_ERROR_BUSY,   /* the queue is full, or the wait was too long */
	HTTP_ERROR_MEMORY, /* too many responses are unread */
	HTTP_ERROR_STOPPING, /* http_server_close */
};

struct http_service {
	const char *name; /* its metrics begin with this */
	/* Arrays of the service's routes, ended by NULL. A route without a
	 * method ends each array. */
	const void *const *routes;
	size_t route_size, request_size; /* the service's own structs */
	const struct http_rates *rates;
	void *rates_context;
	const struct proxies *proxies; /* NULL: no proxy is trusted */

	size_t connections_max; /* connections that are in no pool */
	size_t pooled_max;      /* connections in all pools together */
	/* A client may open so many connections at once. Unless a network has
	 * more in a full pool, the newer half is not evicted. */
	size_t connections_burst;
	size_t streams_max;
	size_t unread_bytes_max; /* 0: the service checks its pools */
	size_t body_max;
	unsigned idle_s; /* timeout for a client that neither sends nor reads */

	/* Set ticket.client, even without a route. The body is not read yet.
	 * This function may refuse the request, and may change `body_max`. */
	void (*identify)(struct http_request *request);
	/* Call the route's handler. */
	void (*serve)(struct http_request *request);
	/* Respond in the service's error format. */
	void (*refuse)(struct http_request *request, enum http_error error);
	/* The response is about to be sent. May be NULL. */
	void (*on_send)(struct http_request *request);
	/* The request is about to be freed, sent or not. May be NULL. */
	void (*on_end)(struct http_request *request);
};

/* Serve the clients of the listener, whose sockets are taken. The service is
 * copied. */
struct http_server *http_server_open(const struct http_service *service,
	const struct service_listener *listener, void *context);
/* Refuse the requests that are queued or wait, and close all connections. */
void http_server_close(struct http_server **server);

/* Return a descriptor that is readable when http_server_run has work. */
int http_server_fd(const struct http_server *server);
/* Return after how many ms http_server_run has to be called at the latest. */
time_ms http_server_timeout(const struct http_server *server);
/* True if responses are ready that the next http_server_run will send. */
bool http_server_has_responses(const struct http_server *server);
void http_server_run(struct http_server *server);
/* Close the connection of each open request for which `is_cut` is true, also in
 * the middle of its response or stream. A request that waits must still get a
 * response, which is not sent. */
void http_server_cut(struct http_server *server,
	bool (*is_cut)(struct http_request *request));

/* Return the newest request that waits (http_wait), or NULL. A response takes a
 * request out of the list, so read its `next_waiting` first. */
struct http_request *http_server_waiting(const struct http_server *server);

#endif
