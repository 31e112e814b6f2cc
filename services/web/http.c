/* web/http.c -- the parameters of an HTTP request, and its answer. */
#include "http.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/hex.h"
#include "visitors.h"

enum { SMALL_ANSWER = 64 << 10 };

/* ---- answers ---- */

void http_suspend(struct exchange *exchange)
{
	if (exchange->is_suspended)
		return;
	exchange->is_suspended = true;
	exchange->visitor->kind = VISITOR_WAITS;
	MHD_suspend_connection(exchange->connection);
}

static void resume(struct exchange *exchange)
{
	exchange->is_suspended = false;
	if (exchange->visitor->kind == VISITOR_WAITS)
		exchange->visitor->kind = VISITOR_IDLE;
	MHD_resume_connection(exchange->connection);
}

/* Add the exchange to the list of waiting ones. */
void http_wait(struct exchange *exchange)
{
	struct web *web = exchange->web;
	exchange->waits = true;
	exchange->next = web->waiting;
	if (exchange->next != NULL)
		exchange->next->previous = exchange;
	web->waiting = exchange;
	http_suspend(exchange);
}

static void end_wait(struct exchange *exchange)
{
	if (exchange->previous != NULL)
		exchange->previous->next = exchange->next;
	else
		exchange->web->waiting = exchange->next;
	if (exchange->next != NULL)
		exchange->next->previous = exchange->previous;
	exchange->previous = exchange->next = NULL;
	exchange->waits = false;
	exchange->request = 0;
}

struct exchange *http_waiting(const struct web *web, uint64_t request)
{
	struct exchange *exchange = web->waiting;
	while (exchange != NULL && exchange->request != request)
		exchange = exchange->next;
	return exchange;
}

void http_answer(struct exchange *exchange, unsigned status,
	struct MHD_Response *response, size_t size)
{
	CHECK(response != NULL && exchange->response == NULL);
	exchange->visitor->unread = size;
	exchange->web->answer_bytes += size;
	exchange->status = status;
	exchange->response = response;

	accounts_hold(&exchange->web->accounts, &exchange->payer, PLACE_NONE);
	if (exchange->waits)
		end_wait(exchange);
	if (exchange->is_suspended)
		resume(exchange);
}

bool http_has_room(struct exchange *exchange, size_t size)
{
	if (size <= SMALL_ANSWER ||
		visitors_make_room(exchange->web, exchange->visitor, size))
		return true;
	http_refuse(exchange, MHD_HTTP_SERVICE_UNAVAILABLE, "busy",
		"other clients have not read their answers yet; ask again in a "
		"second");
	return false;
}

void http_add_header(
	struct MHD_Response *response, const char *name, const char *value)
{
	enum MHD_Result added = MHD_add_response_header(response, name, value);
	CHECK(added == MHD_YES);
}

void http_bytes(struct exchange *exchange, unsigned status, const char *type,
	struct view bytes)
{
	if (!http_has_room(exchange, bytes.size))
		return;
	struct MHD_Response *response = MHD_create_response_from_buffer(
		bytes.size, (void *)bytes.data, MHD_RESPMEM_MUST_COPY);
	CHECK(response != NULL);
	http_add_header(response, "Content-Type", type);
	http_add_header(response, "Cache-Control", "no-store");
	if (status == MHD_HTTP_SERVICE_UNAVAILABLE)
		http_add_header(response, "Retry-After", "1");
	http_answer(exchange, status, response, bytes.size);
}

void http_constant(struct exchange *exchange, const char *type,
	struct view bytes, const struct hash *hash)
{
	char tag[2 * HASH_SIZE + 3] = "\"";
	hex_encode(tag + 1, view_of(hash, sizeof(*hash)));
	memcpy(tag + 1 + 2 * HASH_SIZE, "\"", 2);

	const char *had = MHD_lookup_connection_value(exchange->connection,
		MHD_HEADER_KIND, MHD_HTTP_HEADER_IF_NONE_MATCH);
	bool is_same = had != NULL && strcmp(had, tag) == 0;
	struct MHD_Response *response =
		MHD_create_response_from_buffer(is_same ? 0 : bytes.size,
			(void *)bytes.data, MHD_RESPMEM_PERSISTENT);
	CHECK(response != NULL);

	http_add_header(response, "Content-Type", type);
	http_add_header(response, "Cache-Control", "no-cache");
	http_add_header(response, "ETag", tag);
	http_answer(exchange, is_same ? MHD_HTTP_NOT_MODIFIED : MHD_HTTP_OK,
		response, 0);
}

struct json *json_start(void)
{
	static char buffer[JSON_BYTES_MAX];
	static struct json json;
	json = json_of(buffer, sizeof(buffer));
	json_object(&json, NULL);
	return &json;
}

void http_json(struct exchange *exchange, unsigned status, struct json *json)
{
	json_end(json);
	const char *line = json_line(json);
	CHECK(line != NULL); /* all answers are limited */
	http_bytes(exchange, status, "application/json", view_text(line));
}

void http_refuse(struct exchange *exchange, unsigned status, const char *name,
	const char *format, ...)
{
	char text[500];
	va_list arguments;
	struct json *json = json_start();
	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	json_text(json, "error", name);
	json_text(json, "text", text);
	http_json(exchange, status, json);
}

bool put_as_of(struct exchange *exchange, struct json *json)
{
	struct web *web = exchange->web;
	struct chain_tip tip = chain_tip(web->replay.chain);

	if (web->monitor.model.is_stale && tip.height == 0) {
		http_refuse(exchange, MHD_HTTP_SERVICE_UNAVAILABLE, "behind",
			"no block has come from the nodes yet; ask again in a "
			"second");
		return false;
	}

	json_object(json, "as_of");
	json_number(json, "height", (int64_t)tip.height);
	json_hex(json, "hash", view_of(&tip.hash, sizeof(tip.hash)));
	json_number(json, "time", tip.time);
	json_bool(json, "stale", web->monitor.model.is_stale);
	json_end(json);
	return true;
}

/* ---- parameters ---- */

const char *http_parameter(const struct exchange *exchange, const char *name)
{
	return MHD_lookup_connection_value(
		exchange->connection, MHD_GET_ARGUMENT_KIND, name);
}

bool http_number(struct exchange *exchange, const char *name, uint64_t max,
	uint64_t *out)
{
	const char *text = http_parameter(exchange, name);
	return text == NULL ||
	       http_parse_number(exchange, name, text, max, out);
}

bool http_parse_number(struct exchange *exchange, const char *name,
	const char *text, uint64_t max, uint64_t *out)
{
	char *end;
	uint64_t value = strtoull(text, &end, 10);
	if (text[0] < '0' || text[0] > '9' || *end != '\0' || value > max) {
		http_refuse(exchange, MHD_HTTP_BAD_REQUEST, "parameter",
			"%s: expected a whole number from 0 to %llu", name,
			(unsigned long long)max);
		return false;
	}
	*out = value;
	return true;
}

bool http_has_bytes(struct exchange *exchange)
{
	const char *type = MHD_lookup_connection_value(exchange->connection,
		MHD_HEADER_KIND, MHD_HTTP_HEADER_CONTENT_TYPE);

	if (type != NULL && strcmp(type, "application/octet-stream") == 0)
		return true;
	http_refuse(exchange, MHD_HTTP_UNSUPPORTED_MEDIA_TYPE, "type",
		"send the transaction as it is, with the header "
		"`Content-Type: application/octet-stream`");
	return false;
}
