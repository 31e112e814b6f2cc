/* http/stream.h -- responses without an end, such as server-sent events. */
#ifndef PERCH_HTTP_STREAM_H
#define PERCH_HTTP_STREAM_H

#include "http/server.h"

struct http_source {
	/* Write the next bytes, and return their number. 0: there are none
	 * before the next http_streams_wake. -1: close the connection. */
	int64_t (*read)(void *context, char *out, size_t size);
	void (*free)(void *context);
	void *context;
	bool is_optional; /* evict this one before its client's others */
};

/* True if there is room for one more stream, if need be after the eviction of a
 * client that has two streams more. */
MUST_CHECK bool http_stream_has_room(struct http_request *request);
/* Respond with the bytes of a source, after http_stream_has_room. */
void http_respond_stream(struct http_request *request, const char *type,
	struct http_source source);
/* Let all streams read their sources again. */
void http_streams_wake(struct http_server *server);

#endif
