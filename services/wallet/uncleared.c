/* wallet/uncleared.c -- tells an operator why its clearance does not come.
 *
 * plan/uncleared.h finds the cause. This file fetches its facts, each only if
 * the earlier ones explain nothing, and writes the cause in the user's
 * language.
 */
#include "policy.h"

#include <stdio.h>
#include <string.h>

#include "calls/refusal_facts.h"
#include "calls/request_status.h"
#include "calls/reservation.h"
#include "destination.h"
#include "locks.h"
#include "lookup.h"
#include "monitor/describe.h"
#include "plan/uncleared.h"
#include "restrictions.h"
#include "wire/wire.h"

enum { SEARCH_MS = 4000 }; /* time limit for reading the blocks */

/* What a question points to. It is too large for the stack. */
static struct uncleared_facts {
	struct restrictions own, destination;
	struct perch_reservation landing;
	struct perch_port_verdict verdict;
	struct clear_search clear;
} wait_facts;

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
			wallet_with_settings(wallet, id));
	else if ((r->flags & PERCH_AIRBORNE) != 0)
		printf(wallet_localize(wallet,
			       "  If the aircraft is in the air and cannot "
			       "wait: perch-wallet emergency %s\n"),
			wallet_with_settings(wallet, id));
	fflush(stdout);
}

/* ---- the facts ---- */

/* Return the reservation's port, or NULL if the evaluator does not answer. */
static const struct perch_port *read_pad_port(struct wallet *wallet,
	struct restrictions *list, const struct perch_reservation *r)
{
	struct perch_event event;

	return restrictions_ask(wallet, list, r->port, r->pad,
		       RESTRICTION_STOP | RESTRICTION_CLOSURE, &event)
		       ? &list->port
		       : NULL;
}

static void read_landing(struct wallet *wallet, struct uncleared_question *out)
{
	const struct perch_reservation *r = out->flight;
	struct reservation_query query = {&r->pair, PROVE_NOTHING};
	struct perch_reservation *landing = &wait_facts.landing;

	if (!r->has_pair || r->movement != PERCH_DEPARTURE ||
		!reservation_ask(wallet_call(wallet), &query, landing) ||
		landing->state != PERCH_CONFIRMED)
		return;

	out->other = landing;
	out->other_port =
		read_pad_port(wallet, &wait_facts.destination, landing);
}

static void read_destination(
	struct wallet *wallet, struct uncleared_question *out)
{
	const struct perch_reservation *r = out->flight;

	if (r->movement != PERCH_ARRIVAL && (r->flags & PERCH_AIRBORNE) == 0 &&
		destination_read(
			wallet, &r->id, r->height, &wait_facts.verdict))
		out->destination = &wait_facts.verdict;
}

static struct uncleared_reason find_reason(struct wallet *wallet,
	struct uncleared *search, const struct perch_reservation *r)
{
	struct uncleared_question question = {
		r, perch_now(), read_pad_port(wallet, &wait_facts.own, r)};
	struct clear_search *clear = &wait_facts.clear;

	if (uncleared_obstacle(&question).cause == UNCLEARED_NONE)
		read_landing(wallet, &question);
	if (uncleared_obstacle(&question).cause == UNCLEARED_NONE)
		read_destination(wallet, &question);
	if (uncleared_obstacle(&question).cause == UNCLEARED_NONE) {
		clear->height = search->height;
		(void)clear_search_run(
			wallet_call_within(wallet, SEARCH_MS), clear, r);
		search->height = clear->height;
		question.refusal = &clear->outcome;
	}
	return uncleared_obstacle(&question);
}

/* ---- the texts ---- */

static bool is_listed(const struct restriction *one, enum restriction_kind kind,
	const struct perch_reservation *r)
{
	struct perch_closure closure = {.planned = one->is_planned,
		.from = one->from,
		.until = one->until != 0 ? one->until : INT64_MAX};
	/* A landing's pad must be open when the aircraft comes. */
	int64_t now = perch_now();
	int64_t due =
		r == &wait_facts.landing && r->start > now ? r->start : now;

	return one->kind == kind &&
	       (kind == RESTRICTION_STOP ||
		       uncleared_closure_applies(&closure, r, due));
}

/* Write the stops of a pad, or the closures that apply to the reservation. */
static void write_restrictions(const struct wallet *wallet,
	const struct uncleared_reason *reason,
	const struct perch_reservation *r, char *out, size_t size)
{
	const struct restrictions *list = reason->is_at_destination
						  ? &wait_facts.destination
						  : &wait_facts.own;
	enum restriction_kind kind = reason->cause == UNCLEARED_STOPPED
					     ? RESTRICTION_STOP
					     : RESTRICTION_CLOSURE;
	char text[RESTRICTION_TEXT_SIZE];

	r = reason->is_at_destination ? &wait_facts.landing : r;
	out[0] = '\0';
	for (size_t i = 0; i < list->count; i++) {
		size_t used = strlen(out);

		if (!is_listed(&list->items[i], kind, r))
			continue;
		restriction_text(wallet, text, list, i);
		if (used > 0 && used + strlen(text) + 3 > size)
			break;
		snprintf(out + used, size - used, "%s%.*s",
			used > 0 ? "; " : "", (int)(size - used - 1), text);
	}
}

/* For a take-off, a rule can be one of its destination. */
static void write_refusal(const struct wallet *wallet,
	const struct perch_reservation *r, char *out, size_t size)
{
	const struct clear_search *clear = &wait_facts.clear;
	const struct perch_outcome *outcome = &clear->outcome;
	struct refusal_facts facts = {0};
	char cause[CAUSE_TEXT_SIZE];

	if (outcome->has_rule) {
		snprintf(out, size, "%s%s",
			strcmp(outcome->port, r->port) == 0
				? ""
				: wallet_localize(wallet,
					  "the destination would refuse the "
					  "landing: "),
			policy_refusal_text(wallet, outcome));
		return;
	}

	refusal_facts_add_op(
		&facts, PERCH_OP_CLEAR, view_of(clear->body, clear->size));
	snprintf(out, size, "%s: %s", perch_refusal_name(outcome->code),
		cause_text(cause, (enum refusal)outcome->code, facts.text,
			wallet->japanese));
}

/* Write an obstacle on a pad that is neither stopped nor closed. */
static void write_pad(const struct wallet *wallet,
	const struct uncleared_reason *reason, char *out, size_t size)
{
	const char *port = reason->port->name;
	const struct perch_pad *pad = reason->pad;
	char text[LOCK_TEXT_SIZE];

	if (reason->cause == UNCLEARED_UNUSABLE)
		snprintf(out, size,
			wallet_localize(wallet, "%s/%s cannot be used now: %s"),
			port, pad->name, pad->unusable);
	else if (reason->cause == UNCLEARED_STANDING)
		snprintf(out, size,
			wallet_localize(wallet,
				"the port's staff have reported an "
				"aircraft on %s/%s"),
			port, pad->name);
	else if (reason->cause == UNCLEARED_BLOCKED)
		snprintf(out, size,
			wallet_localize(wallet, "%s/%s is blocked until the "
						"port has measured it empty"),
			port, pad->name);
	else if (reason->cause == UNCLEARED_UNSEEN_EMERGENCY)
		snprintf(out, size,
			wallet_localize(wallet,
				"no port has reported this flight's take-off, "
				"and another emergency of your company without "
				"a reported take-off already blocks %s/%s"),
			port, pad->name);
	else
		snprintf(out, size, "%s", lock_text(wallet, text, port, pad));
}

static void write_reason(const struct wallet *wallet,
	const struct uncleared_reason *reason,
	const struct perch_reservation *r, char *out, size_t size)
{
	if (reason->cause == UNCLEARED_REFUSED)
		write_refusal(wallet, r, out, size);
	else if (reason->cause == UNCLEARED_DESTINATION)
		destination_text(wallet, reason->readiness, out, size);
	else if (reason->cause == UNCLEARED_STOPPED ||
		 reason->cause == UNCLEARED_CLOSED)
		write_restrictions(wallet, reason, r, out, size);
	else
		write_pad(wallet, reason, out, size);
	text_make_plain(out);
}

bool uncleared_find(struct wallet *wallet, struct uncleared *search,
	const struct perch_reservation *reservation)
{
	char text[sizeof(search->text)];

	/* An aircraft in the air can land early, unless its pad is barred. */
	bool is_early = perch_now() < reservation->start &&
			(reservation->flags & PERCH_AIRBORNE) == 0;
	bool waits = reservation->state == PERCH_CONFIRMED ||
		     uncleared_is_asking(reservation);
	if (!waits || is_early || perch_now() >= reservation->end)
		return false;

	struct uncleared_reason reason =
		find_reason(wallet, search, reservation);
	if (reason.cause == UNCLEARED_NONE)
		return false;

	write_reason(wallet, &reason, reservation, text, sizeof(text));
	bool is_new = strcmp(text, search->text) != 0;
	memcpy(search->text, text, sizeof(text));
	search->outcome =
		reason.refusal != NULL
			? *reason.refusal
			: (struct perch_outcome){uncleared_refusal(&reason)};
	return is_new;
}

void uncleared_print(struct wallet *wallet, struct uncleared *search,
	const struct perch_reservation *reservation)
{
	if (uncleared_find(wallet, search, reservation))
		print_refusal(
			wallet, search->text, &search->outcome, reservation);
}
