/* web/http.h -- the parameters of an HTTP request, and its answer. */
#ifndef PERCH_WEB_HTTP_H
#define PERCH_WEB_HTTP_H

#include "web.h"

/* The latest time of a parameter: the year 2100 ends then. The calendar must
 * not overflow. */
#define HTTP_TIME_MAX UINT64_C(4133980800000)

/* Return a parameter of the query, or NULL. */
const char *http_parameter(const struct exchange *exchange, const char *name);
/* Read a number from a parameter. If it is missing, `out` keeps its value. If
 * it is wrong, answer with 400 and return false. */
bool http_number(struct exchange *exchange, const char *name, uint64_t max,
	uint64_t *out);
/* The same for a text from elsewhere in the request. */
bool http_parse_number(struct exchange *exchange, const char *name,
	const char *text, uint64_t max, uint64_t *out);
/* Let libmicrohttpd leave the connection alone until the request is answered.
 */
void http_suspend(struct exchange *exchange);
/* Return true if the body has the type of bytes, which a page of another site
 * cannot send. Otherwise, answer with 415. */
bool http_has_bytes(struct exchange *exchange);
/* Answer later, with http_answer or http_refuse. */
void http_wait(struct exchange *exchange);
/* Return the waiting exchange of a request to libperch, or NULL. */
struct exchange *http_waiting(const struct web *web, uint64_t request);
/* Answer. The response is taken. size: its memory, which is in use until the
 * client has read everything. */
void http_answer(struct exchange *exchange, unsigned status,
	struct MHD_Response *response, size_t size);
/* Return true if there is memory for an answer of this size. Otherwise, answer
 * with 503. Small answers are always possible. A client that has more unread
 * answers may lose its connection for this. */
bool http_has_room(struct exchange *exchange, size_t size);
void http_add_header(
	struct MHD_Response *response, const char *name, const char *value);
/* Answer with a copy of these bytes. type: their media type. */
void http_bytes(struct exchange *exchange, unsigned status, const char *type,
	struct view bytes);
/* Answer with bytes that stay the same while the program runs, or with 304 if
 * the client has those with this hash. */
void http_constant(struct exchange *exchange, const char *type,
	struct view bytes, const struct hash *hash);
/* Answer with the JSON that json_start has begun, and which has one open object
 * left. */
struct json *json_start(void);
void http_json(struct exchange *exchange, unsigned status, struct json *json);
/* Add the block from whose state the answer is read. If there is no state yet,
 * answer with 503 and return false. */
bool put_as_of(struct exchange *exchange, struct json *json);
/* Answer with an error: its name, the cause and the fix. */
void http_refuse(struct exchange *exchange, unsigned status, const char *name,
	const char *format, ...) __attribute__((format(printf, 4, 5)));

#endif
