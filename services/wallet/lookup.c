/* wallet/lookup.c -- queries that several commands need. */
#include "lookup.h"

#include <stdio.h>
#include <string.h>

#include "calls/free_pad.h"
#include "calls/reservation.h"
#include "client/block_reader.h"
#include "client/host.h"
#include "gaps.h"
#include "wire/wire.h"
#include "wallet/values.h"

enum { BLOCKS_AHEAD = 10, BLOCK_MS = 3000, PROBE_MS = 3000 };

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

static int print_not_found(const struct wallet *wallet, int64_t since,
	const struct perch_gap *gaps, size_t gap_count)
{
	if (since == 1)
		return wallet_print_not_found(wallet,
			"no reservation has this id; see `perch-wallet "
			"history`");
	return gaps_print_error(wallet,
		wallet_localize(wallet,
			"not found, but the reservation may be in "
			"blocks that the evaluator does not have"),
		gaps, gap_count);
}

int lookup_print_not_found(
	const struct wallet *wallet, const struct history_reader *history)
{
	const struct perch_history *last = history->event.history;

	return print_not_found(
		wallet, history->since, last->gaps, last->gaps_count);
}

int lookup_print_unanswered(const struct wallet *wallet)
{
	return wallet_print_error(wallet, EXIT_UNKNOWN, "interrupted",
		wallet_localize(wallet,
			"the command was interrupted, or the evaluator "
			"returned no up-to-date response; nothing was "
			"sent, so run it again"));
}

const struct perch_transition *history_next(
	struct wallet *wallet, struct history_reader *history)
{
	return history_reader_next(wallet_call(wallet), history);
}

int history_check(
	const struct wallet *wallet, const struct history_reader *history)
{
	return history_is_answered(history) ? EXIT_GRANTED
					    : wallet_print_call_error(wallet);
}

bool lookup_can_ask(struct wallet *wallet)
{
	int64_t limit_ms =
		wallet->timeout_ms < PROBE_MS ? wallet->timeout_ms : PROBE_MS;

	if (!wallet_has_evaluator(wallet) ||
		!history_await_height(wallet_call_within(wallet, limit_ms), 0))
		return false;
	wallet_await_evaluator(wallet);
	return true;
}

/* Read a reservation, and return as lookup_reservation does. */
static int ask_reservation(struct wallet *wallet,
	struct reservation_query *query, struct perch_reservation *out,
	bool *found)
{
	bool is_read = reservation_ask(wallet_call(wallet), query, out);
	const struct history_gaps *gaps = &query->gaps;

	if (found != NULL)
		*found = is_read;
	if (is_read && out->state == PERCH_NONE)
		return gaps_print_error(wallet,
			wallet_localize(wallet,
				"this reservation has ended, but its "
				"final state is unknown"),
			gaps->all, gaps->count);
	if (is_read)
		return EXIT_GRANTED;

	if (query->proof != PROVE_NOTHING && gaps->is_known &&
		wallet->call.error.kind == PERCH_NO_ANSWER)
		return lookup_print_unanswered(wallet);
	if (!gaps->is_known || !call_is_refused(&wallet->call, "not_found"))
		return wallet_print_call_error(wallet);
	if (found != NULL && gaps->since == 1)
		return EXIT_GRANTED;
	return print_not_found(wallet, gaps->since, gaps->all, gaps->count);
}

int lookup_reservation(struct wallet *wallet, const struct perch_id *id,
	struct perch_reservation *out, bool *found)
{
	struct reservation_query query = {id, PROVE_NOTHING};

	wallet_await_evaluator(wallet);
	return ask_reservation(wallet, &query, out, found);
}

int lookup_proved(struct wallet *wallet, const struct perch_id *id,
	struct perch_reservation *out, enum proved_age age)
{
	struct reservation_query query = {id, PROVE_LIVE};

	wallet_await_evaluator(wallet);
	if (age == PROVED_CURRENT)
		query.least = wallet->head.final_height;

	int code = ask_reservation(wallet, &query, out, NULL);
	if (code == EXIT_GRANTED && !reservation_is_live(out))
		out->version = out->flags = 0;
	return code;
}

int lookup_stay(struct wallet *wallet, const char *argument,
	struct perch_reservation *out)
{
	struct perch_id id = wallet_id(wallet, argument);

	wallet_open(wallet, NEED_NODES | NEED_KEY | NEED_EVALUATOR);
	int code = lookup_proved(wallet, &id, out, PROVED_ANY_AGE);
	if (code != EXIT_GRANTED)
		return code;

	if (out->state != PERCH_OCCUPIED && out->state != PERCH_OVERSTAY &&
		(out->state != PERCH_CONTINGENT ||
			(out->flags & PERCH_ON_PAD) == 0))
		wallet_refuse(wallet, argument,
			"expected a landing whose aircraft is on the pad; see "
			"`perch-wallet inquire PORT`");
	return EXIT_GRANTED;
}

bool lookup_quickly(struct wallet *wallet, const struct perch_id *id,
	struct perch_reservation *out, int64_t limit_ms)
{
	struct reservation_query query = {id, PROVE_NOTHING};

	*out = (struct perch_reservation){0};
	return !wallet_evaluator_is_silent &&
	       reservation_ask_quickly(
		       wallet_call(wallet), &query, limit_ms, out) &&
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
	struct block_reader reader;
	struct perch_op op;
	size_t count = 0;

	block_reader_start(&reader, block);
	while (block_reader_next(&reader, &op, &outcome)) {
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

	return count == 1;
}

void lookup_print_closure(
	struct wallet *wallet, const struct perch_transition *transition)
{
	if (perch_op_newest(transition->cause) != PERCH_OP_CLOSE_PAD)
		return;

	struct perch_call *call = wallet_call_within(wallet, BLOCK_MS);
	CALL_SCOPE(call);
	struct perch_block block;
	struct perch_op op;

	if (certified_block_read(call, transition->height, &block) &&
		find_closure(&op, &block, &transition->reservation))
		print_closure(wallet, &op);
}

int lookup_pad(struct wallet *wallet, const char *port, int64_t start,
	int64_t end, uint64_t pick, char pad[PERCH_NAME_MAX + 1], bool *is_free)
{
	if (free_pad_choose(
		    wallet_call(wallet), port, start, end, pick, pad, is_free))
		return EXIT_GRANTED;
	if (wallet->call.error.kind == PERCH_INVALID)
		wallet_refuse_values(wallet, "--from --for");
	return wallet_print_call_error(wallet);
}

/* Return the part of a status about this wallet's chain, or NULL. */
static const struct perch_chain_status *chain_status_of(
	const struct wallet *wallet, const struct perch_event *event)
{
	if (event->type != PERCH_EVENT_STATUS)
		return NULL;
	for (size_t i = 0; i < event->status->chains_count; i++) {
		if (event->status->chains[i].chain == wallet->network->chain)
			return &event->status->chains[i];
	}
	return NULL;
}

const struct perch_chain_status *lookup_status(
	struct wallet *wallet, size_t node)
{
	struct perch_event event;
	uint64_t request;

	if (perch_ask_status(wallet->client, node, &request) != PERCH_OK ||
		!wallet_wait(wallet, request, &event))
		return NULL;
	return chain_status_of(wallet, &event);
}

bool lookup_all_statuses(struct wallet *wallet, time_ms limit_ms,
	void (*take)(void *context, size_t node,
		const struct perch_chain_status *chain),
	void *context)
{
	const time_ms limits[] = {limit_ms, wallet->timeout_ms};
	struct perch_event event;
	bool has_answer = false;
	uint64_t request;

	for (size_t round = 0; round < 2; round++) {
		size_t open = 0;

		perch_set_timeout(wallet->client, limits[round]);
		for (size_t i = 0; i < wallet->network->node_count; i++)
			open += perch_poll_status(wallet->client, i,
					&request) == PERCH_OK;

		while (open > 0) {
			perch_next(wallet->client, &event, -1);
			if (event.type == PERCH_EVENT_WAKE)
				return false;
			open -= event.request != 0;

			const struct perch_chain_status *chain =
				chain_status_of(wallet, &event);
			if (chain != NULL && event.node >= 0) {
				take(context, (size_t)event.node, chain);
				has_answer = true;
			}
		}
		if (has_answer || !perch_is_reached(wallet->client))
			break;
	}
	return true;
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
