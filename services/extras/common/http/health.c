/* http/health.c -- see health.h. */
#include "http/health.h"

#include <stdarg.h>

#include "base/check.h"

enum { TEXT_SIZE = 1024 };

static void begin(struct http_health *health, const char *status)
{
	health->json = json_of(health->buffer, sizeof(health->buffer));
	json_object(&health->json, NULL);
	json_text(&health->json, "status", status);
}

static void put_finding(struct json *json, const char *name, const char *text)
{
	json_object(json, NULL);
	json_text(json, "error", name);
	json_text(json, "text", text);
	json_end(json);
}

void http_health_fail(
	struct http_health *health, const char *name, const char *format, ...)
{
	char text[TEXT_SIZE];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);

	if (health->state != HEALTH_FAILS) {
		health->state = HEALTH_FAILS;
		begin(health, "unhealthy");
		json_array(&health->json, "reasons");
	}
	put_finding(&health->json, name, text);
}

void http_health_warn(
	struct http_health *health, const char *name, const char *text)
{
	if (health->state == HEALTH_OK) {
		health->state = HEALTH_WARNS;
		begin(health, "ok");
		json_array(&health->json, "warnings");
	}
	if (health->state == HEALTH_WARNS)
		put_finding(&health->json, name, text);
}

void http_respond_health(
	struct http_request *request, struct http_health *health)
{
	if (health->state == HEALTH_OK)
		begin(health, "ok");
	else
		json_end(&health->json);
	json_end(&health->json);

	const char *line = json_line(&health->json);
	CHECK(line != NULL); /* a service has only a few reasons */
	http_respond(request,
		health->state == HEALTH_FAILS ? HTTP_SERVICE_UNAVAILABLE
					      : HTTP_OK,
		"application/json", view_text(line));
}
