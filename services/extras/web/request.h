/* web/request.h -- perch-web's additions to http/request.h: its routes, checked
 * parameters, answers in JSON, and requests that wait for the nodes.
 */
#ifndef PERCH_WEB_REQUEST_H
#define PERCH_WEB_REQUEST_H

#include "web/api/explorer.h"
#include "web/planning/past.h"
#include "web.h"

/* The latest time of a parameter: the year 2100 ends then. The calendar must
 * not overflow. */
#define WEB_TIME_MAX UINT64_C(4133980800000)

/* Each file api/NAME.c defines `const struct web_route routes_NAME[]`, which
 * ends with {{0}}. The build lists these arrays in web_routes. */
struct web_route {
	struct http_route http;
	/* Respond, or call web_acquire and http_wait, and respond later. */
	void (*serve)(struct http_request *request);
	bool is_urgent; /* the client's other requests do not delay it */
	/* The route needs no token in a closed network: it has none of the
	 * ledger's data, or its handler checks the access (access/access.h). */
	bool is_public;
	size_t body_max; /* 0: the size of a transaction */
};

extern const struct web_route *const web_routes[];

struct web_request {
	struct http_request http;
	enum concurrency acquired; /* the limit that it counts against */
	uint64_t ledger_request;   /* its number in libperch; 0: none */
	struct hash tx;    /* a posted transaction, once it is verified */
	unsigned step;     /* enum perch_status that it waits for; 0: no `tx` */
	bool has_reader;   /* a closed network has admitted it */
	struct key reader; /* the key of its token */
	struct plan_past past; /* plan.c; web_release clears it */
	struct lookup lookup;  /* explorer.c */
};

static inline struct web *web_of(const struct http_request *request)
{
	return request->context;
}

static inline struct web_request *web_request_of(struct http_request *request)
{
	return (struct web_request *)request;
}

/* ---- input ---- */

/* Read a number from a parameter. If it is missing, `out` keeps its value. If
 * it is wrong, answer with 400 and return false. */
bool web_number(struct http_request *request, const char *name, uint64_t max,
	uint64_t *out);
/* The same for a text from elsewhere in the request. */
bool web_parse_number(struct http_request *request, const char *name,
	const char *text, uint64_t max, uint64_t *out);
/* Read the parameter `lang`. If it is wrong, answer with 400 and return false.
 */
bool web_language(struct http_request *request, bool *is_japanese);
/* Return true if the body has the type of bytes, which a page of another site
 * cannot send. Otherwise, answer with 415. */
bool web_has_bytes(struct http_request *request);

/* ---- answers ---- */

/* Begin a JSON object. All callers share one buffer. */
struct json *json_start(void);
/* Answer with the object that json_start has begun, which is still open. */
void web_answer(struct http_request *request, struct json *json);
/* Add the block from whose state the answer is read. If the server is catching
 * up, answer with 503 and return false. */
bool put_as_of(struct http_request *request, struct json *json);
/* The same without a request, once there is a state. */
void describe_as_of(struct json *json, const struct web *web);
/* Answer with an error: its name, the cause and the fix. */
void web_refuse(struct http_request *request, unsigned status, const char *name,
	const char *format, ...) __attribute__((format(printf, 4, 5)));

/* ---- waiting ---- */

/* Count the request against a concurrency limit until it is answered. A handler
 * calls this before it starts work for which it calls http_wait. False: the
 * handler must return at once. The request is refused, or else the handler is
 * called again later. */
MUST_CHECK bool web_acquire(
	struct http_request *request, enum concurrency kind);
void web_release(struct http_request *request);
/* Return an HTTP request that waits for this request of libperch, or NULL. */
struct http_request *web_waiting(
	const struct web *web, uint64_t ledger_request);

#endif
