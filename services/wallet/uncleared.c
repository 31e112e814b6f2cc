/* wallet/uncleared.c -- tells an operator why its clearance does not come: a
 * pad is unusable, or a rule of the port has refused it.
 *
 * The refusal is the receipt of the controller's `clear`. It changes no state,
 * so the evaluator's history lacks it, and only the blocks have it.
 */
#include "policy.h"

#include <stdio.h>
#include <string.h>

#include "monitor/describe.h"
#include "wire/wire.h"

enum {
	READ_MS = 2000, /* time limit for reading the blocks */
	BLOCKS_BACK = 512,
	/* A controller tries again after 20 s, while the rule is the only
	 * obstacle. So an older refusal is not the reason any more. */
	REFUSAL_MS = 30000,
};

/* Store the outcome of the block's last `clear` of this reservation, if a rule
 * has decided about it. */
static void find_clear(struct perch_outcome *out,
	const struct perch_block *block, const struct perch_id *id)
{
	struct perch_outcome outcome;
	struct perch_op op;
	for (size_t i = 0; perch_block_op_at(block, i, 0, &op, &outcome); i++) {
		for (size_t j = 0;
			perch_block_op_at(block, i, j, &op, &outcome); j++) {
			if (op.kind == PERCH_OP_CLEAR &&
				(outcome.code == 0 || outcome.has_rule) &&
				memcmp(&op.reservation, id, sizeof(*id)) == 0)
				*out = outcome;
		}
	}
}

static void read_blocks(struct wallet *wallet, struct perch_outcome *out,
	struct uncleared *search, const struct perch_id *id)
{
	struct perch_event event;
	uint64_t request;

	if (perch_ask_head(wallet->client, false, &request) != PERCH_OK ||
		!wallet_wait(wallet, request, &event) ||
		event.type != PERCH_EVENT_HEAD)
		return;

	uint64_t last = event.head->final_height;
	int64_t since = event.head->time - REFUSAL_MS;
	int64_t until = perch_now() + READ_MS;
	if (search->height + BLOCKS_BACK < last)
		search->height = last - BLOCKS_BACK;
	if (search->height < event.head->first_height)
		search->height = event.head->first_height;
	if (search->height == 0)
		search->height = 1;

	if (search->height > last ||
		perch_follow(wallet->client, search->height, NULL) != PERCH_OK)
		return;

	while (search->height <= last && event.type != PERCH_EVENT_WAKE &&
		perch_now() < until) {
		perch_next(wallet->client, &event, until - perch_now());
		if (event.type != PERCH_EVENT_BLOCK)
			continue;
		search->height = event.block->height + 1;
		if (event.block->time >= since)
			find_clear(out, event.block, id);
	}

	perch_unfollow(wallet->client);
}

static void print_refusal(const struct wallet *wallet, const char *text,
	const struct perch_outcome *outcome, const struct perch_reservation *r)
{
	char id[2 * sizeof(r->id) + 1];
	struct json json;

	perch_hex(id, &r->id, sizeof(r->id));
	if (wallet->json) {
		json = wallet_json();
		json_text(&json, "not_cleared", id);
		json_text(&json, "text", text);
		describe_policy_outcome(&json, outcome);
		wallet_json_print(&json);
		return;
	}

	printf(wallet_localize(wallet,
		       "not cleared yet: %s\n  The port tries again while the "
		       "request is open.\n"),
		text);
	if ((r->flags & PERCH_AIRBORNE) != 0)
		printf(wallet_localize(wallet,
			       "  If the aircraft is in the air and cannot "
			       "wait: perch-wallet emergency %s\n"),
			id);
	fflush(stdout);
}

/* Write why the reservation's pad cannot be used now. False: it can. */
static bool explain_pad(struct wallet *wallet,
	const struct perch_reservation *r, char *out, size_t size)
{
	struct perch_event event;
	uint64_t request;

	if (perch_timetable(wallet->client, r->port, r->end, &request) !=
			PERCH_OK ||
		!wallet_wait(wallet, request, &event) ||
		event.type != PERCH_EVENT_TIMETABLE)
		return false;

	const struct perch_port *port = &event.timetable->port;
	for (size_t i = 0; i < port->pads_count; i++) {
		const char *reason =
			perch_pad_unusable(&port->pads[i], perch_now());

		if (reason == NULL || strcmp(port->pads[i].name, r->pad) != 0)
			continue;
		snprintf(out, size,
			wallet_localize(wallet, "%s/%s cannot be used now: %s"),
			r->port, r->pad, reason);
		return true;
	}
	return false;
}

/* Do the same for the pad on which a take-off's flight is to land. */
static bool explain_destination(struct wallet *wallet,
	const struct perch_reservation *r, char *out, size_t size)
{
	struct history_reader history = {.reservation = &r->pair};
	struct perch_reservation landing = {0};
	const struct perch_transition *transition;

	if (!r->has_pair || r->movement != PERCH_DEPARTURE)
		return false;
	while ((transition = history_next(wallet, &history)) != NULL)
		landing = transition->reservation;
	return landing.state == PERCH_CONFIRMED &&
	       explain_pad(wallet, &landing, out, size);
}

/* Write which rule has refused the clearance. For a take-off, that can be one
 * of its destination. False: none has. */
static bool explain_rule(struct wallet *wallet, struct uncleared *search,
	const struct perch_reservation *r, struct perch_outcome *outcome,
	char *out)
{
	bool is_landing = r->movement == PERCH_ARRIVAL;

	if (is_landing && !lookup_has_rules(wallet, r->port))
		return false;
	read_blocks(wallet, outcome, search, &r->id);

	/* A landing may have moved to its alternate since the refusal. */
	bool is_here = strcmp(outcome->port, r->port) == 0;
	if (!outcome->has_rule || (is_landing && !is_here))
		return false;
	snprintf(out, sizeof(search->text), "%s%s",
		is_here ? ""
			: wallet_localize(wallet,
				  "the destination would refuse the landing: "),
		policy_refusal_text(wallet, outcome));
	return true;
}

void uncleared_print(struct wallet *wallet, struct uncleared *search,
	const struct perch_reservation *reservation)
{
	struct perch_outcome outcome = {0};
	char text[sizeof(search->text)];

	if (reservation->state != PERCH_CONFIRMED ||
		perch_now() < reservation->start ||
		perch_now() >= reservation->end)
		return;

	if (!explain_pad(wallet, reservation, text, sizeof(text)) &&
		!explain_destination(wallet, reservation, text, sizeof(text)) &&
		!explain_rule(wallet, search, reservation, &outcome, text))
		return;

	text_make_plain(text);
	if (strcmp(text, search->text) != 0)
		print_refusal(wallet, text, &outcome, reservation);
	memcpy(search->text, text, sizeof(text));
}
