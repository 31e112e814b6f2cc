/* node/etcd/http.h -- HTTP requests to the members of an etcd cluster.
 *
 * Any member can answer any request, so a request goes to one member after the
 * other until one answers. libcurl is loaded by http_open: programs that do not
 * use etcd start without it.
 */
#ifndef PERCH_NODE_ETCD_HTTP_H
#define PERCH_NODE_ETCD_HTTP_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>

#include "base/err.h"
#include "clock/clock.h"

struct http;

struct http_config {
	const char *endpoints; /* URLs, separated by spaces */
	/* Files in PEM format, or NULL: trusted authorities (NULL: those of the
	 * system), and this client's certificate with its key. */
	const char *ca, *certificate, *key;
	_Atomic bool *stops; /* when true, requests are aborted */
};

struct http_text {
	char *bytes; /* ends with a zero byte; NULL before the first answer */
	size_t size;
};

/* why: 300 bytes for the cause of an error. */
MUST_CHECK enum err http_open(
	struct http **out, const struct http_config *config, char why[300]);
void http_close(struct http **http);

/* Send `body` to this path (NULL: only read it), and replace `answer`. token:
 * the header "Authorization", or NULL. Return the HTTP status. 0: no member has
 * answered; `answer` then tells why. */
long http_request(struct http *http, const char *path, const char *body,
	const char *token, struct http_text *answer);

/* Move the requests and the watch to the next member, because the last response
 * was of no use. Return the address that it came from. */
const char *http_skip(struct http *http);

/* Begin a request whose answer does not end, unless one is under way. */
void http_watch(struct http *http, const char *path, const char *body,
	const char *token);
/* Wait until more of that answer arrives. False: the time is over, or http_wake
 * was called. */
bool http_poll(struct http *http, time_ms most);
/* End the current http_poll, or else the next one. Any thread may call this. */
void http_wake(struct http *http);

#endif
