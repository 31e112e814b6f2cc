/* http/stream.c -- see stream.h. */
#include "http/stream.h"

#include <stdlib.h>

#include "base/check.h"
#include "http/internal.h"

enum { BLOCK_SIZE = 16 << 10 };

struct http_stream {
	struct http_server *server;
	struct MHD_Connection *handle;
	struct http_source source;
	bool is_suspended;
	struct http_stream *previous, *next;
};

static ssize_t on_read(void *context, uint64_t offset, char *out, size_t size)
{
	struct http_stream *stream = context;
	(void)offset;

	if (stream->server->is_stopping)
		return MHD_CONTENT_READER_END_WITH_ERROR;

	int64_t got = stream->source.read(stream->source.context, out, size);
	if (got < 0)
		return MHD_CONTENT_READER_END_WITH_ERROR;
	if (got == 0) {
		stream->is_suspended = true;
		MHD_suspend_connection(stream->handle);
	}
	return (ssize_t)got;
}

static void on_free(void *context)
{
	struct http_stream *stream = context;

	if (stream->previous != NULL)
		stream->previous->next = stream->next;
	else
		stream->server->streams = stream->next;
	if (stream->next != NULL)
		stream->next->previous = stream->previous;
	stream->server->stream_count--;

	stream->source.free(stream->source.context);
	free(stream);
}

bool http_stream_has_room(struct http_request *request)
{
	return connection_find_stream(request);
}

void http_respond_stream(struct http_request *request, const char *type,
	struct http_source source)
{
	struct http_server *server = request->server;
	struct http_stream *stream = malloc(sizeof(*stream));
	CHECK(stream != NULL);

	*stream = (struct http_stream){
		.server = server,
		.handle = request->connection->handle,
		.source = source,
		.next = server->streams,
	};
	if (stream->next != NULL)
		stream->next->previous = stream;
	server->streams = stream;
	server->stream_count++;
	request->connection->is_stream = true;
	if (source.is_optional)
		request->connection->used_at = 0; /* the oldest goes first */

	http_set_response(request, HTTP_OK,
		MHD_create_response_from_callback(
			MHD_SIZE_UNKNOWN, BLOCK_SIZE, on_read, stream, on_free),
		0);
	http_add_header(request, "Content-Type", type);
	http_add_header(request, "Cache-Control", "no-store");
	/* Otherwise, nginx delays the bytes until it has some kilobytes. */
	http_add_header(request, "X-Accel-Buffering", "no");
}

void http_streams_wake(struct http_server *server)
{
	for (struct http_stream *stream = server->streams; stream != NULL;
		stream = stream->next) {
		if (!stream->is_suspended)
			continue;
		stream->is_suspended = false;
		server->has_responses = true;
		MHD_resume_connection(stream->handle);
	}
}
