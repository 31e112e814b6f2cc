/* web/request.c -- see request.h. */
#include "request.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "text/number.h"

/* ---- answers ---- */

struct json *json_start(void)
{
	static char buffer[JSON_BYTES_MAX];
	static struct json json;
	json = json_of(buffer, sizeof(buffer));
	json_object(&json, NULL);
	return &json;
}

static void respond(
	struct http_request *request, unsigned status, struct json *json)
{
	json_end(json);
	const char *line = json_line(json);
	CHECK(line != NULL); /* all answers are limited */
	http_respond(request, status, "application/json", view_text(line));
}

void web_answer(struct http_request *request, struct json *json)
{
	respond(request, HTTP_OK, json);
}

void web_refuse(struct http_request *request, unsigned status, const char *name,
	const char *format, ...)
{
	char text[500];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);

	struct json *json = json_start();
	json_text(json, "error", name);
	json_text(json, "text", text);
	respond(request, status, json);
}

void describe_as_of(struct json *json, const struct web *web)
{
	struct chain_tip tip = chain_tip(web->replay.chain);

	json_object(json, "as_of");
	json_number(json, "height", (int64_t)tip.height);
	json_hex(json, "hash", view_of(&tip.hash, sizeof(tip.hash)));
	json_number(json, "time", tip.time);
	json_bool(json, "stale", web_is_stale(web));
	json_end(json);
}

bool put_as_of(struct http_request *request, struct json *json)
{
	const struct web *web = web_of(request);

	if (freshness_is_behind(&web->freshness, &web->monitor)) {
		web_refuse(request, HTTP_SERVICE_UNAVAILABLE, "behind",
			"this server has not received the newest blocks from "
			"the nodes yet; try again in a second");
		return false;
	}
	describe_as_of(json, web);
	return true;
}

/* ---- input ---- */

bool web_language(struct http_request *request, bool *is_japanese)
{
	const char *language = http_parameter(request, "lang");

	*is_japanese = language != NULL && strcmp(language, "ja") == 0;
	if (language == NULL || *is_japanese || strcmp(language, "en") == 0)
		return true;
	web_refuse(request, HTTP_BAD_REQUEST, "parameter",
		"lang: expected en or ja");
	return false;
}

bool web_number(struct http_request *request, const char *name, uint64_t max,
	uint64_t *out)
{
	const char *text = http_parameter(request, name);
	return text == NULL || web_parse_number(request, name, text, max, out);
}

bool web_parse_number(struct http_request *request, const char *name,
	const char *text, uint64_t max, uint64_t *out)
{
	uint64_t value;

	if (!number_parse_whole(&value, text) || value > max) {
		web_refuse(request, HTTP_BAD_REQUEST, "parameter",
			"%s: expected a whole number from 0 to %llu", name,
			(unsigned long long)max);
		return false;
	}
	*out = value;
	return true;
}

bool web_has_bytes(struct http_request *request)
{
	const char *type = http_header(request, "Content-Type");

	if (type != NULL && strcmp(type, "application/octet-stream") == 0)
		return true;
	web_refuse(request, HTTP_UNSUPPORTED_MEDIA_TYPE, "type",
		"send the transaction's raw bytes, with the header "
		"`Content-Type: application/octet-stream`");
	return false;
}

/* ---- waiting ---- */

/* Return what the nodes spend on a request of this kind. */
static uint64_t nodes_cost_us(
	const struct http_request *request, enum concurrency kind)
{
	/* A node charges 625 us for a transaction, and 1 us for two bytes. */
	if (kind == CONCURRENCY_QUESTION || kind == CONCURRENCY_SUBMIT)
		return WEB_QUESTION_US + 4 * request->body.size;
	return kind == CONCURRENCY_ARCHIVE ? 4 * WEB_QUESTION_US : 0;
}

bool web_acquire(struct http_request *request, enum concurrency kind)
{
	struct web_rates *rates = &web_of(request)->rates;
	struct web_request *own = web_request_of(request);

	CHECK(kind != CONCURRENCY_NONE && own->acquired == CONCURRENCY_NONE);
	request->ticket.step = kind;
	if (!http_admit(request))
		return false;

	own->acquired = kind;
	web_rates_acquire(rates, &request->ticket.client, kind);
	web_rates_charge_nodes(rates, &request->ticket.client,
		nodes_cost_us(request, kind), clock_monotonic_us());
	return true;
}

void web_release(struct http_request *request)
{
	struct web_request *own = web_request_of(request);

	if (own->acquired != CONCURRENCY_NONE)
		web_rates_release(&web_of(request)->rates,
			&request->ticket.client, own->acquired);
	own->acquired = CONCURRENCY_NONE;
	past_clear(&own->past);
}

struct http_request *web_waiting(const struct web *web, uint64_t ledger_request)
{
	struct http_request *request = http_server_waiting(web->server);

	while (request != NULL &&
		web_request_of(request)->ledger_request != ledger_request)
		request = request->next_waiting;
	return request;
}
