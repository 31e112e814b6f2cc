/* wallet/uncleared.c -- tells an operator why its clearance does not come: a
 * pad is stopped, closed, unusable or locked, the destination is not ready, or
 * the ledger has refused it.
 *
 * The refusal is the receipt of the controller's `clear`. It changes no state,
 * so the evaluator's history lacks it, and only the blocks have it.
 */
#include "policy.h"

#include <stdio.h>
#include <string.h>

#include "destination.h"
#include "locks.h"
#include "monitor/describe.h"
#include "calls/refusal_facts.h"
#include "plan/locked.h"
#include "request_status.h"
#include "restrictions.h"
#include "wire/wire.h"

enum {
	READ_MS = 2000, /* time limit for reading the blocks */
	BLOCKS_BACK = 512,
	/* A controller tries again within 20 s, unless it has another
	 * obstacle. So an older refusal is not the reason any more. */
	REFUSAL_MS = 30000,
};

/* Anybody can send a `clear`, but only that of the port gets these results. */
static bool is_answer(unsigned code)
{
	return code == REFUSAL_GRANTED || code == REFUSAL_STATE ||
	       code == REFUSAL_WINDOW || code == REFUSAL_PAD_CLOSED ||
	       code == REFUSAL_PAD_UNUSABLE || code == REFUSAL_PAD_STALE ||
	       code == REFUSAL_PAD_BUSY || code == REFUSAL_PORT_RULE ||
	       code == REFUSAL_DESTINATION || code == REFUSAL_PAD_STOPPED ||
	       code == REFUSAL_LOCKED || code == REFUSAL_UNSEEN_EMERGENCY;
}

/* Store the outcome and the facts of the block's last `clear` of this
 * reservation. */
static void find_clear(struct perch_outcome *out, struct refusal_facts *facts,
	const struct perch_block *block, const struct perch_id *id)
{
	struct perch_outcome outcome;
	struct perch_op op;
	for (size_t i = 0; perch_block_op_at(block, i, 0, &op, &outcome); i++) {
		for (size_t j = 0;
			perch_block_op_at(block, i, j, &op, &outcome); j++) {
			if (op.kind == PERCH_OP_CLEAR &&
				is_answer(outcome.code) &&
				memcmp(&op.reservation, id, sizeof(*id)) == 0) {
				*out = outcome;
				*facts = (struct refusal_facts){0};
				refusal_facts_add_op(facts, op.kind,
					view_of(op.body.data, op.body.size));
			}
		}
	}
}

static void read_blocks(struct wallet *wallet, struct perch_outcome *out,
	struct refusal_facts *facts, struct uncleared *search,
	const struct perch_reservation *r)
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
		wallet_next(wallet, &event, until - perch_now());
		if (event.type != PERCH_EVENT_BLOCK)
			continue;
		search->height = event.block->height + 1;
		if (event.block->time >= since && event.block->time >= r->asked)
			find_clear(out, facts, event.block, &r->id);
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
		json_text(&json, "refusal", perch_refusal_name(outcome->code));
		describe_policy_outcome(&json, outcome);
		wallet_json_print(&json);
		return;
	}

	uncleared_print_text(wallet, text, r);
}

void uncleared_print_text(const struct wallet *wallet, const char *text,
	const struct perch_reservation *r)
{
	char id[2 * sizeof(r->id) + 1];

	perch_hex(id, &r->id, sizeof(r->id));
	printf(wallet_localize(wallet,
		       "not cleared yet: %s\n  The port tries again while the "
		       "request is open.\n"),
		text);
	if ((r->flags & PERCH_EMERGENCY) != 0)
		printf(wallet_localize(wallet,
			       "  To land elsewhere, choose from: "
			       "perch-wallet places %s\n"),
			id);
	else if ((r->flags & PERCH_AIRBORNE) != 0)
		printf(wallet_localize(wallet,
			       "  If the aircraft is in the air and cannot "
			       "wait: perch-wallet emergency %s\n"),
			id);
	fflush(stdout);
}

/* An emergency that insists opens a pad that was closed before it. */
static bool closure_applies(
	const struct restriction *closure, const struct perch_reservation *r)
{
	return restriction_has_begun(closure) &&
	       ((r->flags & PERCH_INSISTS) == 0 || closure->from >= r->asked);
}

/* Write the stops of a pad, or else the closures that apply to the reservation.
 * Return the refusal that they cause, or 0. */
static unsigned explain_restrictions(const struct wallet *wallet,
	const struct restrictions *list, const struct perch_reservation *r,
	char *out, size_t size)
{
	char text[RESTRICTION_TEXT_SIZE];
	unsigned code = REFUSAL_GRANTED;

	out[0] = '\0';
	for (size_t i = 0; i < list->count; i++) {
		bool is_stop = list->items[i].kind == RESTRICTION_STOP;
		size_t used = strlen(out);

		if (!is_stop && (code == REFUSAL_PAD_STOPPED ||
					!closure_applies(&list->items[i], r)))
			continue;
		restriction_text(wallet, text, list, i);
		if (used > 0 && used + strlen(text) + 3 > size)
			break;
		snprintf(out + used, size - used, "%s%.*s",
			used > 0 ? "; " : "", (int)(size - used - 1), text);
		code = is_stop ? REFUSAL_PAD_STOPPED : REFUSAL_PAD_CLOSED;
	}
	return code;
}

/* Write a fault of the reservation's pad. Return as explain_restrictions. */
static unsigned explain_fault(const struct wallet *wallet,
	const struct perch_port *port, const struct perch_reservation *r,
	char *out, size_t size)
{
	if ((r->flags & PERCH_EMERGENCY) != 0)
		return REFUSAL_GRANTED;

	for (size_t i = 0; i < port->pads_count; i++) {
		const struct perch_pad *pad = &port->pads[i];
		const char *reason = perch_pad_unusable(pad, perch_now());

		if (reason == NULL || strcmp(pad->name, r->pad) != 0)
			continue;
		snprintf(out, size,
			wallet_localize(wallet, "%s/%s cannot be used now: %s"),
			r->port, r->pad, reason);
		return REFUSAL_PAD_UNUSABLE;
	}
	return REFUSAL_GRANTED;
}

/* Write the lock or the incursion that is in the way. A controller sends no
 * `clear` then, so no block has the refusal. Return as explain_restrictions. */
static unsigned explain_traffic(const struct wallet *wallet,
	const struct perch_port *port, const struct perch_reservation *r,
	char *out, size_t size)
{
	const struct perch_pad *locked = locked_in_way(port, r->pad, r);
	const struct perch_pad *held =
		locked_share(port, r->pad, r, perch_now());
	char text[LOCK_TEXT_SIZE];

	if (locked != NULL) {
		snprintf(out, size, "%s",
			lock_text(wallet, text, port->name, locked));
		return REFUSAL_LOCKED;
	}

	for (size_t i = 0; i < port->pads_count; i++) {
		const struct perch_pad *pad = &port->pads[i];

		if (r->movement != PERCH_ARRIVAL ||
			strcmp(pad->name, r->pad) != 0)
			continue;
		if (pad->standing_count > 0 && pad->standing->by_person) {
			snprintf(out, size,
				wallet_localize(wallet,
					"the port's staff have reported an "
					"aircraft on %s/%s"),
				r->port, r->pad);
			return REFUSAL_PAD_BUSY;
		}
		if (!pad->blocked)
			continue;
		snprintf(out, size,
			wallet_localize(wallet, "%s/%s is blocked until the "
						"port has measured it empty"),
			r->port, r->pad);
		return REFUSAL_PAD_BUSY;
	}

	if (held == NULL)
		return REFUSAL_GRANTED;
	snprintf(out, size,
		wallet_localize(wallet, "no port has seen this flight leave, "
					"and such an emergency of "
					"your company holds %s/%s already"),
		port->name, held->name);
	return REFUSAL_UNSEEN_EMERGENCY;
}

/* Write why the reservation's pad cannot be used now. Return the refusal that a
 * clearance would get for that; 0: the pad can be used. Unless `is_due`, leave
 * out what may be over before the aircraft comes: closures and traffic. */
static unsigned explain_pad(struct wallet *wallet,
	const struct perch_reservation *r, bool is_due, char *out, size_t size)
{
	static struct restrictions list;
	struct perch_event event;
	unsigned kinds = RESTRICTION_STOP | (is_due ? RESTRICTION_CLOSURE : 0u);

	if (!restrictions_ask(wallet, &list, r->port, r->pad, kinds, &event))
		return REFUSAL_GRANTED;

	unsigned code = explain_restrictions(wallet, &list, r, out, size);
	if (code == REFUSAL_GRANTED)
		code = explain_fault(wallet, &list.port, r, out, size);
	if (code == REFUSAL_GRANTED && is_due)
		code = explain_traffic(wallet, &list.port, r, out, size);
	return code;
}

/* Do the same for the pad on which a take-off's flight is to land. */
static bool explain_landing_pad(struct wallet *wallet,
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
	       explain_pad(wallet, &landing, false, out, size) !=
		       REFUSAL_GRANTED;
}

/* Write why the ledger has refused the clearance. For a take-off, a rule can be
 * one of its destination. False: it has not. */
static bool explain_refusal(struct wallet *wallet, struct uncleared *search,
	const struct perch_reservation *r, struct perch_outcome *outcome,
	char *out)
{
	struct refusal_facts facts = {0};
	char cause[CAUSE_TEXT_SIZE];

	read_blocks(wallet, outcome, &facts, search, r);
	if (!outcome->has_rule) {
		snprintf(out, sizeof(search->text), "%s: %s",
			perch_refusal_name(outcome->code),
			cause_text(cause, (enum refusal)outcome->code,
				facts.text, wallet->japanese));
		return outcome->code != REFUSAL_GRANTED;
	}

	snprintf(out, sizeof(search->text), "%s%s",
		strcmp(outcome->port, r->port) == 0
			? ""
			: wallet_localize(wallet,
				  "the destination would refuse the landing: "),
		policy_refusal_text(wallet, outcome));
	return true;
}

bool uncleared_find(struct wallet *wallet, struct uncleared *search,
	const struct perch_reservation *reservation)
{
	struct perch_outcome outcome = {0};
	char text[sizeof(search->text)];

	/* An aircraft in the air can land early, unless its pad is barred. */
	bool is_early = perch_now() < reservation->start &&
			(reservation->flags & PERCH_AIRBORNE) == 0;
	bool waits = reservation->state == PERCH_CONFIRMED ||
		     request_status_is_open(reservation);
	if (!waits || is_early || perch_now() >= reservation->end)
		return false;

	outcome.code =
		explain_pad(wallet, reservation, true, text, sizeof(text));
	if (outcome.code == REFUSAL_GRANTED &&
		(explain_landing_pad(wallet, reservation, text, sizeof(text)) ||
			destination_explain(
				wallet, reservation, text, sizeof(text))))
		outcome.code = REFUSAL_DESTINATION;
	if (outcome.code == REFUSAL_GRANTED &&
		!explain_refusal(wallet, search, reservation, &outcome, text))
		return false;

	text_make_plain(text);
	bool is_new = strcmp(text, search->text) != 0;
	memcpy(search->text, text, sizeof(text));
	search->outcome = outcome;
	return is_new;
}

void uncleared_print(struct wallet *wallet, struct uncleared *search,
	const struct perch_reservation *reservation)
{
	if (uncleared_find(wallet, search, reservation))
		print_refusal(
			wallet, search->text, &search->outcome, reservation);
}
