/* http/request.c -- see request.h. */
#include "http/request.h"

#include "base/check.h"
#include "base/hex.h"
#include "http/internal.h"

enum { SMALL_RESPONSE = 64 << 10 };

/* ---- input ---- */

const char *http_header(const struct http_request *request, const char *name)
{
	return MHD_lookup_connection_value(
		request->connection->handle, MHD_HEADER_KIND, name);
}

const char *http_cookie(const struct http_request *request, const char *name)
{
	return MHD_lookup_connection_value(
		request->connection->handle, MHD_COOKIE_KIND, name);
}

const char *http_parameter(const struct http_request *request, const char *name)
{
	return MHD_lookup_connection_value(
		request->connection->handle, MHD_GET_ARGUMENT_KIND, name);
}

struct parameter_visit {
	void (*visit)(void *context, const char *name, const char *value);
	void *context;
};

static enum MHD_Result on_parameter(void *context, enum MHD_ValueKind kind,
	const char *name, const char *value)
{
	const struct parameter_visit *visit = context;
	(void)kind;

	visit->visit(visit->context, name, value != NULL ? value : "");
	return MHD_YES;
}

void http_visit_parameters(const struct http_request *request,
	void (*visit)(void *context, const char *name, const char *value),
	void *context)
{
	MHD_get_connection_values(request->connection->handle,
		MHD_GET_ARGUMENT_KIND, on_parameter,
		&(struct parameter_visit){visit, context});
}

/* ---- waiting and paying ---- */

void http_wait(struct http_request *request)
{
	struct http_server *server = request->server;

	CHECK(request->status == 0);
	if (request->waits)
		return;

	request->waits = true;
	request->next_waiting = server->waiting;
	if (server->waiting != NULL)
		server->waiting->previous_waiting = request;
	server->waiting = request;
}

static void end_wait(struct http_request *request)
{
	struct http_request *previous = request->previous_waiting;
	struct http_request *next = request->next_waiting;

	if (previous != NULL)
		previous->next_waiting = next;
	else
		request->server->waiting = next;
	if (next != NULL)
		next->previous_waiting = previous;

	request->previous_waiting = request->next_waiting = NULL;
	request->waits = false;
}

static void limit_queue(struct http_server *server)
{
	struct http_ticket *surplus = http_queue_surplus(&server->queue);

	if (surplus != NULL)
		connection_dequeue(
			(struct http_request *)surplus, HTTP_ERROR_BUSY);
}

bool http_admit(struct http_request *request)
{
	if (http_queue_admit(&request->server->queue, &request->ticket,
		    clock_monotonic_us()))
		return true;

	limit_queue(request->server);
	return false;
}

void http_yield(struct http_request *request)
{
	http_queue_add(&request->server->queue, &request->ticket,
		clock_monotonic_us());
	limit_queue(request->server);
}

void http_charge(struct http_request *request, uint64_t cost_us)
{
	http_queue_charge(&request->server->queue, &request->ticket, cost_us,
		clock_monotonic_us());
}

/* ---- responses ---- */

void http_set_response(struct http_request *request, unsigned status,
	struct MHD_Response *response, size_t size)
{
	CHECK(response != NULL && request->status == 0);
	CHECK(status > 0 && status < HTTP_STATUS_MAX);
	request->status = status;
	request->response = response;
	connection_set_unread(request->connection, size);

	if (request->ticket.is_queued)
		http_queue_remove(&request->server->queue, &request->ticket);
	if (request->waits)
		end_wait(request);
	connection_resume(request);
}

void http_add_header(
	struct http_request *request, const char *name, const char *value)
{
	CHECK(request->response != NULL);
	if (MHD_get_response_header(request->response, name) != NULL)
		return;

	enum MHD_Result added =
		MHD_add_response_header(request->response, name, value);
	CHECK(added == MHD_YES);
}

bool http_has_room(struct http_request *request, size_t size)
{
	if (size <= SMALL_RESPONSE || connection_find_memory(request, size))
		return true;

	request->server->service.refuse(request, HTTP_ERROR_MEMORY);
	return false;
}

static void respond_with(struct http_request *request, unsigned status,
	const char *type, struct view bytes, enum MHD_ResponseMemoryMode mode)
{
	http_set_response(request, status,
		MHD_create_response_from_buffer(
			bytes.size, (void *)bytes.data, mode),
		bytes.size);

	if (type != NULL)
		http_add_header(request, "Content-Type", type);
	http_add_header(request, "Cache-Control", "no-store");
	if (status == HTTP_TOO_MANY_REQUESTS ||
		status == HTTP_SERVICE_UNAVAILABLE)
		http_add_header(request, "Retry-After", "1");
	if (status == HTTP_METHOD_NOT_ALLOWED && request->allowed != NULL)
		http_add_header(request, "Allow", request->allowed);
}

void http_respond(struct http_request *request, unsigned status,
	const char *type, struct view bytes)
{
	if (http_has_room(request, bytes.size))
		respond_with(
			request, status, type, bytes, MHD_RESPMEM_MUST_COPY);
}

void http_respond_owned(struct http_request *request, unsigned status,
	const char *type, char **text, size_t size)
{
	respond_with(request, status, type, view_of(*text, size),
		MHD_RESPMEM_MUST_FREE);
	*text = NULL;
}

struct tag_search {
	const char *tag; /* with its quotes */
	bool is_found;
};

/* RFC 9110 §13.1.2: If-None-Match is "*" or a list of tags, and the comparison
 * ignores the prefix W/, which nginx adds when it compresses. Apache appends
 * -gzip or -br inside the quotes instead. A tag contains no quote, so a search
 * finds the same as a parser. */
static enum MHD_Result on_condition(
	void *context, enum MHD_ValueKind, const char *name, const char *value)
{
	struct tag_search *search = context;
	size_t size = strlen(search->tag) - 1; /* without the closing quote */

	if (value == NULL || strcasecmp(name, "If-None-Match") != 0)
		return MHD_YES;

	const char *at = memmem(value, strlen(value), search->tag, size);
	search->is_found |=
		strcmp(value, "*") == 0 ||
		(at != NULL && (at[size] == '"' || at[size] == '-'));
	return MHD_YES;
}

static void respond_tagged(struct http_request *request, const char *type,
	struct view bytes, const struct hash *hash,
	enum MHD_ResponseMemoryMode mode)
{
	char tag[2 * HASH_SIZE + 3] = "\"";
	hex_encode(tag + 1, view_of(hash, sizeof(*hash)));
	memcpy(tag + 1 + 2 * HASH_SIZE, "\"", 2);

	struct tag_search search = {tag};
	MHD_get_connection_values(request->connection->handle, MHD_HEADER_KIND,
		on_condition, &search);
	bool is_same = search.is_found;
	size_t copied =
		mode == MHD_RESPMEM_MUST_COPY && !is_same ? bytes.size : 0;
	if (!http_has_room(request, copied))
		return;

	http_set_response(request, is_same ? HTTP_NOT_MODIFIED : HTTP_OK,
		MHD_create_response_from_buffer(
			is_same ? 0 : bytes.size, (void *)bytes.data, mode),
		copied);

	http_add_header(request, "Content-Type", type);
	http_add_header(request, "Cache-Control", "no-cache");
	http_add_header(request, "ETag", tag);
}

void http_respond_constant(struct http_request *request, const char *type,
	struct view bytes, const struct hash *hash)
{
	respond_tagged(request, type, bytes, hash, MHD_RESPMEM_PERSISTENT);
}

void http_respond_version(struct http_request *request, const char *type,
	struct view bytes, const struct hash *hash)
{
	respond_tagged(request, type, bytes, hash, MHD_RESPMEM_MUST_COPY);
}
