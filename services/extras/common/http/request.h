/* http/request.h -- one HTTP request, as its handler sees it.
 *
 * A handler ends in one of three ways. It responds. Or it calls http_wait, and
 * the service responds later. Or the request is queued (http_admit,
 * http_yield), and the server calls the handler again.
 */
#ifndef PERCH_HTTP_REQUEST_H
#define PERCH_HTTP_REQUEST_H

#include "crypto/crypto.h"
#include "http/queue.h"

enum http_status {
	HTTP_OK = 200,
	HTTP_MOVED_PERMANENTLY = 301,
	HTTP_NOT_MODIFIED = 304,
	HTTP_BAD_REQUEST = 400,
	HTTP_UNAUTHORIZED = 401,
	HTTP_FORBIDDEN = 403,
	HTTP_NOT_FOUND = 404,
	HTTP_METHOD_NOT_ALLOWED = 405,
	HTTP_CONFLICT = 409,
	HTTP_GONE = 410,
	HTTP_CONTENT_TOO_LARGE = 413,
	HTTP_UNSUPPORTED_MEDIA_TYPE = 415,
	HTTP_MISDIRECTED_REQUEST = 421,
	HTTP_UNPROCESSABLE_CONTENT = 422,
	HTTP_TOO_MANY_REQUESTS = 429,
	HTTP_INTERNAL_SERVER_ERROR = 500,
	HTTP_NOT_IMPLEMENTED = 501,
	HTTP_SERVICE_UNAVAILABLE = 503,
	HTTP_GATEWAY_TIMEOUT = 504,
	HTTP_STATUS_MAX = 600,
};

/* A service's own route begins with this struct. A path that ends with `/` also
 * matches longer paths, and the longest match wins. GET includes HEAD. */
struct http_route {
	const char *method, *path;
};

/* The connections of one identified client. Zeroed memory is an empty pool. */
struct http_pool {
	size_t count;
	size_t unread_bytes; /* memory of responses that are being sent */
};

/* A service's own request begins with this struct. */
struct http_request {
	struct http_ticket ticket; /* first: a ticket is also its request */
	void *context;             /* as given to http_server_open */
	const char *method;        /* GET for HEAD */
	const struct http_route *route; /* NULL: none matches */
	const char *rest;    /* the part of the path after the route's */
	const char *allowed; /* without a route: a method that has the path */
	struct ip peer, address; /* `address` is the client behind a proxy */
	struct view body;
	size_t body_max;
	unsigned status; /* 0: there is no response yet */
	bool waits;      /* http_wait was called, and there is no response */
	struct http_request *next_waiting;

	/* The members below are for services/extras/common/http only. */
	struct http_request *previous_waiting;
	struct http_server *server;
	struct http_connection *connection;
	struct MHD_Response *response; /* NULL: there is none to send */
	uint64_t unpaid_us;            /* work for it before its turn */
	uint64_t slice_us; /* the same for its body's bytes and parts */
	bool is_read;      /* the server reads no more of it */
	bool is_suspended;
	bool is_pinned; /* its connection is not evicted */
};

/* ---- input ---- */

/* Return a header, a cookie or a parameter of the query, or NULL. */
const char *http_header(const struct http_request *request, const char *name);
const char *http_cookie(const struct http_request *request, const char *name);
const char *http_parameter(
	const struct http_request *request, const char *name);
/* Call `visit` for each parameter. A parameter without `=` has the value "". */
void http_visit_parameters(const struct http_request *request,
	void (*visit)(void *context, const char *name, const char *value),
	void *context);
/* Find the address of this machine to which the peer has connected. */
MUST_CHECK bool http_local_address(
	const struct http_request *request, struct ip *out);

/* ---- responses: a request gets exactly one ---- */

/* Respond with a copy of the bytes, if http_has_room. type: their media type,
 * or NULL. */
void http_respond(struct http_request *request, unsigned status,
	const char *type, struct view bytes);
/* Respond with a text from malloc, which is taken, whether there is room or
 * not. */
void http_respond_owned(struct http_request *request, unsigned status,
	const char *type, char **text, size_t size);
/* Respond with bytes that stay the same while the program runs, or with 304 if
 * the client has the bytes with this hash. */
void http_respond_constant(struct http_request *request, const char *type,
	struct view bytes, const struct hash *hash);
/* The same for bytes that can change, which are copied. */
void http_respond_version(struct http_request *request, const char *type,
	struct view bytes, const struct hash *hash);
/* True if there is memory for a response of this size, if need be after the
 * eviction of a client with more unread responses. Otherwise the request is
 * refused. Small responses always have room. */
bool http_has_room(struct http_request *request, size_t size);
/* Add a header to the response, unless it has one of this name. */
void http_add_header(
	struct http_request *request, const char *name, const char *value);

/* ---- waiting and paying ---- */

/* Respond later. Until then the request is in http_server_waiting. */
void http_wait(struct http_request *request);
/* True if the request may take its next step (ticket.step) now. Otherwise it is
 * queued or refused, and the handler has to return. */
MUST_CHECK bool http_admit(struct http_request *request);
/* Queue a request that has more to do, so that other clients come first. */
void http_yield(struct http_request *request);
/* Charge work that is done outside the handler, whose time the server measures.
 */
void http_charge(struct http_request *request, uint64_t cost_us);

/* ---- identified clients ---- */

/* Count the request's stream or unread response under a member of a group, in
 * place of its address. Otherwise one client with many addresses could hold all
 * streams. The group with the most is evicted first, and in it the member. */
void http_set_owner(
	struct http_request *request, uint32_t group, uint16_t member);
/* Move the connection to a client's own pool, where others cannot evict it, and
 * keep it until the request ends. A pool with `max` connections evicts an idle
 * one. False: none is idle. */
MUST_CHECK bool http_join_pool(
	struct http_request *request, struct http_pool *pool, size_t max);
const struct http_pool *http_pool_of(const struct http_request *request);

#endif
