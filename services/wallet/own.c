/* wallet/own.c -- see own.h. */
#include "own.h"

#include <stdio.h>
#include <strings.h>

#include "client/call.h"
#include "plan/grow.h"

enum { RECENT_DAYS = 2, IN_FLIGHT_MS = 2000 };

static bool is_open(const struct perch_logged_flight *line)
{
	return line->state > PERCH_NONE && line->state <= PERCH_WAITLISTED;
}

/* True if the lines add up to the company's use of its quota. Otherwise the
 * company has a live reservation that is older, such as an overstay. */
static bool is_complete(struct own_list *self)
{
	struct perch_call *call = self->fetch.call;
	CALL_SCOPE(call);
	struct perch_event event;
	uint64_t request;
	int64_t hours = 0;

	for (size_t i = 0; i < self->count; i++) {
		const struct perch_logged_flight *line = &self->lines[i];

		if (is_open(line))
			hours += (line->end - line->start + LOCAL_HOUR_MS - 1) /
				 LOCAL_HOUR_MS;
	}
	self->fetch.has_failed =
		!call_await(call, perch_ask_party(call->client, NULL, &request),
			&request, &event);
	if (self->fetch.has_failed)
		return true;

	self->role = event.party->role;
	return hours >= event.party->live;
}

/* Read the log back only as far as the oldest live reservation. */
static bool read_lines(struct own_list *self)
{
	for (time_ms span = RECENT_DAYS * LOCAL_DAY_MS;; span *= 8) {
		time_ms from = perch_now() - span;

		free(self->lines);
		self->count = fetch_all_lines(&self->fetch, &self->lines, from);
		if (self->fetch.has_failed || from <= 0 || is_complete(self))
			return !self->fetch.has_failed;
	}
}

static int by_start(const void *first, const void *second)
{
	const struct perch_logged_flight *a = first, *b = second;

	if (a->start != b->start)
		return a->start < b->start ? -1 : 1;
	return memcmp(&a->reservation, &b->reservation, sizeof(a->reservation));
}

static void select_lines(struct own_list *self, const char *prefix)
{
	size_t count = 0;
	char hex[33];

	for (size_t i = 0; i < self->count; i++) {
		const struct perch_logged_flight *line = &self->lines[i];

		perch_hex(hex, &line->reservation, sizeof(line->reservation));
		if (prefix == NULL
				? is_open(line)
				: strncasecmp(hex, prefix, strlen(prefix)) == 0)
			self->lines[count++] = *line;
	}
	self->count = count;
	if (count > 1)
		qsort(self->lines, count, sizeof(*self->lines), by_start);
}

static bool prove_lines(struct own_list *self)
{
	struct plan_window *windows = NULL;
	size_t count = 0;

	for (size_t i = 0; i < self->count; i++) {
		const struct perch_logged_flight *line = &self->lines[i];

		if (!is_open(line) || line->state == PERCH_WAITLISTED)
			continue;

		struct plan_window *window = APPEND(windows, count);
		window->id = line->reservation;
		window->start = line->start;
		memcpy(window->port, line->port, sizeof(window->port));
	}

	bool is_proved = fetch_proofs(&self->fetch, windows, count);
	free(windows);
	return is_proved;
}

static bool read_list(struct own_list *self, struct wallet *wallet,
	const char *prefix, bool proves)
{
	/* The crew of a flight must learn soon that it needs the whole id. */
	time_ms limit_ms = wallet->command->group == GROUP_FLY &&
					   wallet->timeout_ms > IN_FLIGHT_MS
				   ? IN_FLIGHT_MS
				   : wallet->timeout_ms;

	if (!history_await_height(wallet_call_within(wallet, limit_ms), 0))
		return false;
	wallet_await_evaluator(wallet);
	fetch_open(&self->fetch, wallet_call_within(wallet, limit_ms),
		wallet_company(wallet), wallet->head);

	while (read_lines(self)) {
		select_lines(self, prefix);
		if (!proves || prove_lines(self))
			return true;
		if (wallet->call.error.kind != PERCH_UNPROVED ||
			!fetch_retry(&self->fetch))
			break;
	}
	return false;
}

int own_list_read(struct own_list *self, struct wallet *wallet,
	const char *prefix, bool proves)
{
	char text[400];

	*self = (struct own_list){0};
	wallet_open(wallet,
		NEED_NODES | NEED_KEY | (prefix == NULL ? NEED_EVALUATOR : 0u));
	bool can_ask = prefix == NULL || wallet_has_evaluator(wallet);
	if (can_ask && read_list(self, wallet, prefix, proves))
		return EXIT_GRANTED;
	if (can_ask &&
		(prefix == NULL || wallet->call.error.kind != PERCH_NO_ANSWER))
		return wallet_print_call_error(wallet);

	snprintf(text, sizeof(text),
		wallet_localize(wallet,
			"%s: no evaluator resolved this id prefix in "
			"time, so nothing was sent; give the whole id "
			"of 32 digits, which needs no lookup"),
		prefix);
	return wallet_print_error(wallet, EXIT_UNKNOWN, "whole_id", text);
}

void own_list_close(struct own_list *self)
{
	free(self->lines);
	fetch_close(&self->fetch);
}
