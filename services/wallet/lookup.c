/* wallet/lookup.c -- queries that several commands need. */
#include "lookup.h"

#include <perch/policy.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "client/host.h"
#include "gaps.h"
#include "wire/wire.h"
#include "wallet/values.h"

enum { BLOCKS_AHEAD = 10, BLOCK_MS = 3000, PROBE_MS = 3000, STEP_MS = 5 };

int lookup_tx(struct wallet *wallet, const struct perch_key *owner,
	const struct perch_id *id, struct perch_event *event, bool *found)
{
	uint64_t request;

	if (perch_ask_tx(wallet->client, owner, id, &request) != PERCH_OK ||
		!wallet_wait(wallet, request, event))
		return EXIT_UNKNOWN;
	if (event->failure != NULL)
		return wallet_print_failure(wallet, event);
	*found = event->tx_status->status > PERCH_UNKNOWN;
	return EXIT_GRANTED;
}

static int lookup_print_unknown(const struct wallet *wallet,
	const struct history_reader *history, const char *why)
{
	const struct perch_history *last = history->event.history;
	return gaps_print_error(wallet, why, last->gaps, last->gaps_count);
}

int lookup_print_not_found(
	const struct wallet *wallet, const struct history_reader *history)
{
	if (history->since == 1)
		return wallet_print_not_found(wallet,
			"no reservation has this id; see `perch-wallet "
			"history`");
	return lookup_print_unknown(wallet, history,
		wallet_localize(
			wallet, "not found, but it may be in missing blocks"));
}

/* Read the page after the cursor. Return false if there is no answer. */
static bool read_page(struct wallet *wallet, struct history_reader *history)
{
	struct history_cursor *cursor = &history->cursor;
	struct perch_event *event = &history->event;
	uint64_t request;

	history->next = 0;
	do {
		*event = (struct perch_event){0};
		if (perch_history(wallet->client, history->reservation,
			    history->wallet, history->port, cursor->after,
			    &request) != PERCH_OK ||
			!wallet_wait(wallet, request, event) ||
			event->type != PERCH_EVENT_HISTORY)
			return false;
	} while (!history_begin_page(cursor, event->evaluator));

	history->since = (int64_t)event->history->since;
	return true;
}

const struct perch_transition *history_next(
	struct wallet *wallet, struct history_reader *history)
{
	const struct perch_event *event = &history->event;
	const struct perch_transition *transition;

	do {
		bool needs_page =
			event->type != PERCH_EVENT_HISTORY ||
			(history->next == event->history->transitions_count &&
				event->history->more);

		if ((needs_page && !read_page(wallet, history)) ||
			history->next == event->history->transitions_count)
			return NULL;
		transition = &event->history->transitions[history->next++];
	} while (!history_advance(&history->cursor, transition));
	return transition;
}

int history_check(
	const struct wallet *wallet, const struct history_reader *history)
{
	if (history->event.type == PERCH_EVENT_HISTORY)
		return EXIT_GRANTED;
	return history->event.failure == NULL
		       ? EXIT_UNKNOWN
		       : wallet_print_failure(wallet, &history->event);
}

bool lookup_can_ask(struct wallet *wallet)
{
	static const struct perch_id none;
	struct history_reader history = {.reservation = &none};

	if (!wallet_has_evaluator(wallet))
		return false;
	if (wallet->timeout_ms > PROBE_MS)
		perch_set_timeout(wallet->client, PROBE_MS);
	(void)history_next(wallet, &history);
	perch_set_timeout(wallet->client, wallet->timeout_ms);

	if (history.event.type != PERCH_EVENT_HISTORY)
		return false;
	wallet_await_evaluator(wallet);
	return true;
}

int lookup_newest(struct wallet *wallet, struct history_reader *history,
	struct perch_reservation *out, bool *found)
{
	const struct perch_transition *transition;
	int code;

	wallet_await_evaluator(wallet);
	while ((transition = history_next(wallet, history)) != NULL)
		*out = transition->reservation;
	code = history_check(wallet, history);
	if (code == EXIT_GRANTED && history->cursor.after == 0 &&
		(found == NULL || history->since != 1))
		return lookup_print_not_found(wallet, history);
	if (code == EXIT_GRANTED && history->cursor.after > 0 &&
		out->state == 0)
		return lookup_print_unknown(wallet, history,
			wallet_localize(wallet,
				"this reservation has ended, but its "
				"final state is unknown"));
	if (found != NULL)
		*found = history->cursor.after > 0;
	return code;
}

int lookup_reservation(struct wallet *wallet, const struct perch_id *id,
	struct perch_reservation *out, bool *found)
{
	struct history_reader history = {.reservation = id};

	return lookup_newest(wallet, &history, out, found);
}

bool lookup_await_height(
	struct wallet *wallet, uint64_t height, int64_t limit_ms)
{
	static const struct perch_id none;
	int64_t until = perch_now() + limit_ms;

	do {
		struct history_reader history = {.reservation = &none};

		if (!read_page(wallet, &history))
			return false;
		if (history.event.history->as_of.height >= height)
			return true;
		wallet_next(wallet, &history.event, STEP_MS);
	} while (perch_now() < until);
	return false;
}

bool lookup_quickly(struct wallet *wallet, const struct perch_id *id,
	struct perch_reservation *out, int64_t limit_ms)
{
	struct history_reader history = {.reservation = id};
	const struct perch_transition *change;
	struct perch_event event;
	uint64_t request;

	*out = (struct perch_reservation){0};
	perch_set_timeout(wallet->client, limit_ms);
	bool is_fresh =
		wallet_has_evaluator(wallet) &&
		perch_ask_head(wallet->client, false, &request) == PERCH_OK &&
		wallet_wait(wallet, request, &event) &&
		event.type == PERCH_EVENT_HEAD &&
		lookup_await_height(wallet, event.head->final_height, limit_ms);
	while (is_fresh && (change = history_next(wallet, &history)) != NULL)
		*out = change->reservation;
	perch_set_timeout(wallet->client, wallet->timeout_ms);

	return history.event.type == PERCH_EVENT_HISTORY &&
	       out->state != PERCH_NONE;
}

static void print_closure(const struct wallet *wallet, struct perch_op *op)
{
	struct json json;
	if (!wallet->json) {
		text_make_plain(op->reason);
		printf(wallet_localize(wallet, "%s/%s was closed: %s\n"),
			op->port, op->pad, op->reason);
		fflush(stdout);
		return;
	}
	json = wallet_json();
	json_text(&json, "closed", op->port);
	json_text(&json, "pad", op->pad);
	json_text(&json, "reason", op->reason);
	wallet_json_print(&json);
}

/* Find a closure in a block, best one of the reservation's own pad. A closure
 * can also end the other half of a flight, or divert a reservation. */
static bool find_closure(struct perch_op *out, const struct perch_block *block,
	const struct perch_reservation *r)
{
	struct perch_outcome outcome;
	struct perch_op op;
	size_t count = 0;

	for (size_t i = 0; perch_block_op_at(block, i, 0, &op, &outcome); i++) {
		for (size_t j = 0;
			perch_block_op_at(block, i, j, &op, &outcome); j++) {
			if (perch_op_newest(op.kind) != PERCH_OP_CLOSE_PAD ||
				outcome.code != 0 || op.reason[0] == '\0')
				continue;
			/* The pads of a whole port count as one closure. */
			if (count == 0 || strcmp(op.port, out->port) != 0 ||
				strcmp(op.reason, out->reason) != 0)
				count++;
			if (op.pad[0] == '\0' && strcmp(op.port, r->port) == 0)
				memcpy(op.pad, r->pad, sizeof(op.pad));
			*out = op;
			if (strcmp(op.port, r->port) == 0 &&
				strcmp(op.pad, r->pad) == 0)
				return true;
		}
	}

	return count == 1;
}

const struct perch_block *lookup_block(struct wallet *wallet, uint64_t height)
{
	int64_t until = perch_now() + BLOCK_MS;
	struct perch_event event = {0};

	if (perch_follow(wallet->client, height, NULL) != PERCH_OK)
		return NULL;
	while (event.type != PERCH_EVENT_BLOCK &&
		event.type != PERCH_EVENT_WAKE && perch_now() < until)
		wallet_next(wallet, &event, until - perch_now());
	return event.type == PERCH_EVENT_BLOCK && event.block->height == height
		       ? event.block
		       : NULL;
}

void lookup_print_closure(
	struct wallet *wallet, const struct perch_transition *transition)
{
	struct perch_op op;

	if (perch_op_newest(transition->cause) != PERCH_OP_CLOSE_PAD)
		return;

	const struct perch_block *block =
		lookup_block(wallet, transition->height);
	if (block != NULL && find_closure(&op, block, &transition->reservation))
		print_closure(wallet, &op);
	perch_unfollow(wallet->client);
}

bool lookup_has_rules(struct wallet *wallet, const char *port)
{
	struct perch_event event;
	uint64_t request;
	return perch_ask_policy(wallet->client, port, &request) == PERCH_OK &&
	       wallet_wait(wallet, request, &event) &&
	       event.type == PERCH_EVENT_POLICY &&
	       event.policy->policy.rules_count +
			       event.policy->policy.hours_count >
		       0;
}

/* True if the pad is open in the window, and the answer has no reservation of
 * its group. */
static bool is_unused(const struct perch_port *port,
	const struct perch_pad *pad, const struct perch_inquire *found,
	int64_t start, int64_t end)
{
	for (size_t i = 0; i < found->reservations_count; i++) {
		for (size_t k = 0; k < port->pads_count; k++) {
			if (strcmp(port->pads[k].group, pad->group) == 0 &&
				strcmp(port->pads[k].name,
					found->reservations[i].pad) == 0)
				return false;
		}
	}
	return pad->open && perch_pad_closure(pad, start, end) == NULL;
}

/* The evaluator calls no pad free that a rule forbids for tier 0. Add these, so
 * that a higher tier gets one, and others read the rule. */
static void add_forbidden(struct wallet *wallet, const char *port,
	int64_t start, int64_t end, struct perch_inquire *found)
{
	struct perch_event event;
	uint64_t request;
	if (!lookup_has_rules(wallet, port) ||
		perch_timetable(wallet->client, port, end, &request) !=
			PERCH_OK ||
		!wallet_wait(wallet, request, &event) ||
		event.type != PERCH_EVENT_TIMETABLE)
		return;
	const struct perch_port *record = &event.timetable->port;
	for (size_t i = 0; i < record->pads_count; i++) {
		if (is_unused(record, &record->pads[i], found, start, end))
			memcpy(found->free[found->free_count++],
				record->pads[i].name, PERCH_NAME_MAX + 1);
	}
}

int lookup_pad(struct wallet *wallet, const char *port, int64_t start,
	int64_t end, uint64_t pick, char pad[PERCH_NAME_MAX + 1], bool *is_free)
{
	static struct perch_inquire answer;
	struct perch_inquire *found = &answer;
	struct perch_event event;
	uint64_t request;

	if (perch_inquire(wallet->client, port, NULL, start, end, &request) !=
		PERCH_OK)
		wallet_refuse_values(wallet, "--from --for");
	if (!wallet_wait(wallet, request, &event))
		return EXIT_UNKNOWN;
	if (event.type != PERCH_EVENT_INQUIRE)
		return wallet_print_failure(wallet, &event);
	answer = *event.inquire;
	*is_free = found->free_count > 0;
	if (!*is_free)
		add_forbidden(wallet, port, start, end, found);
	if (found->free_count > 0)
		memcpy(pad, found->free[pick % found->free_count],
			PERCH_NAME_MAX + 1);
	else if (found->reservations_count > 0)
		memcpy(pad, found->reservations[0].pad, PERCH_NAME_MAX + 1);
	else
		return wallet_print_not_found(wallet,
			"no pad of this port is open then; choose "
			"another time");
	return EXIT_GRANTED;
}

const struct perch_chain_status *lookup_status(
	struct wallet *wallet, size_t node)
{
	unsigned chain = wallet->network->chain;
	struct perch_event event;
	uint64_t request;

	if (perch_ask_status(wallet->client, node, &request) != PERCH_OK ||
		!wallet_wait(wallet, request, &event) ||
		event.type != PERCH_EVENT_STATUS)
		return NULL;
	for (size_t i = 0; i < event.status->chains_count; i++) {
		if (event.status->chains[i].chain == chain)
			return &event.status->chains[i];
	}
	return NULL;
}

int lookup_head(struct wallet *wallet, bool fresh, struct perch_event *event)
{
	uint64_t request;

	if (perch_ask_head(wallet->client, fresh, &request) != PERCH_OK ||
		!wallet_wait(wallet, request, event))
		return EXIT_UNKNOWN;
	return event->type == PERCH_EVENT_HEAD
		       ? EXIT_GRANTED
		       : wallet_print_failure(wallet, event);
}

int lookup_planned_height(struct wallet *wallet, uint64_t *height)
{
	struct perch_event event;
	int code = lookup_head(wallet, true, &event);

	wallet->has_default_height = true;
	if (code == EXIT_GRANTED)
		*height = event.head->height + BLOCKS_AHEAD;
	return code;
}
