/* web/events/outlet.c -- see outlet.h. */
#include "outlet.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"

bool outlet_is_admitted(struct outlet *outlet, enum concurrency kind)
{
	uint64_t now = clock_monotonic_us();

	outlet->ticket.step = kind;
	return web_http_rates.ready_at(outlet->rates, &outlet->ticket, now) <=
	       now;
}

void outlet_charge(struct outlet *outlet, uint64_t begun_us)
{
	uint64_t now = clock_monotonic_us(), cost_us = now - begun_us;

	if (cost_us >= HTTP_COST_US_MAX)
		return;
	if (outlet->text != NULL)
		cost_us += web_http_rates.request_us;
	web_http_rates.charge(outlet->rates, &outlet->ticket, cost_us, now);
}

void outlet_set(struct outlet *outlet, const char *event, struct json *json)
{
	json_end(json);
	const char *data = json_line(json);
	CHECK(data != NULL && outlet->text == NULL);

	size_t room =
		sizeof("event: \ndata: \n\n") + strlen(event) + strlen(data);
	outlet->text = malloc(room);
	CHECK(outlet->text != NULL);
	outlet->size = (size_t)snprintf(
		outlet->text, room, "event: %s\ndata: %s\n\n", event, data);
	outlet->sent = 0;
}

int64_t outlet_read(struct outlet *outlet, char *out, size_t size)
{
	if (outlet->text == NULL)
		return 0;

	size_t left = outlet->size - outlet->sent;
	size_t part = left < size ? left : size;
	memcpy(out, outlet->text + outlet->sent, part);
	outlet->sent += part;
	if (part == left) {
		free(outlet->text);
		outlet->text = NULL;
	}
	return (int64_t)part;
}
