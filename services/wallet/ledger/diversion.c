/* wallet/ledger/diversion.c -- see diversion.h. */
#include "diversion.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "contract/limits.h"
#include "fetch.h"
#include "wallet/destination.h"
#include "wallet/lookup.h"
#include "wallet/policy.h"
#include "wallet/quote.h"

/* Without the take-off's blocks, the list only lacks the way back. False: the
 * flight has ended. */
static bool read_flight(struct wallet *wallet, struct place_question *out,
	const struct perch_reservation *named)
{
	struct history_reader history = {.reservation = &named->pair};
	const struct perch_transition *change;
	struct perch_reservation other;

	while (named->has_pair &&
		(change = history_next(wallet, &history)) != NULL)
		other = change->reservation;
	return places_set_flight(
		out, named, history.cursor.after > 0 ? &other : NULL);
}

static void read_past(struct wallet *wallet, struct place_question *question)
{
	struct history_reader history = {.reservation = &question->landing.id};
	const struct perch_transition *change;

	while ((change = history_next(wallet, &history)) != NULL)
		places_follow(&question->past, change->cause,
			change->reservation.start);
}

static void choose_ports(struct fetcher *from, struct place_list *list,
	const struct place_question *question)
{
	struct perch_location *all = NULL;
	struct perch_event event;
	uint64_t request;
	size_t count = 0;

	for (unsigned skip = 0; skip < LIMIT_PORTS_MAX && !from->has_failed;) {
		enum perch_err err = perch_ports_after(
			from->wallet->client, NULL, skip, &request);
		if (!fetch_await(from, err, &request, &event))
			break;

		const struct perch_ports *page = event.ports;
		all = reallocarray(
			all, count + page->locations_count + 1, sizeof(*all));
		CHECK(all != NULL);
		for (size_t i = 0; i < page->locations_count; i++)
			all[count++] = page->locations[i];
		skip += (unsigned)page->ports_count;
		if (!page->more || page->ports_count == 0)
			break;
	}
	places_begin(list, question, all, count);
	free(all);
}

static void read_port(
	struct fetcher *from, struct place_list *list, struct place_port *port)
{
	const struct fetched_port *found = fetch_port(from, port->name);
	struct plan_need need = {PLAN_NEED_TIMETABLE, .period = list->period};
	struct perch_event event;
	uint64_t request;

	memcpy(need.name, port->name, sizeof(need.name));
	fetch_need(from, &need);
	if (found == NULL || from->has_failed || !from->has_rules)
		return;

	enum perch_err err =
		perch_ask_policy(from->wallet->client, port->name, &request);
	if (fetch_await(from, err, &request, &event))
		places_add_weather(
			list, port, &found->port.record, &event.policy->policy);
}

static void read_readiness(struct wallet *wallet, struct place_list *list)
{
	struct readiness_reader reader = {0};
	const char *names[PLACES_PORTS_MAX];

	for (size_t i = 0; i < list->port_count; i++)
		names[i] = list->ports[i].name;
	readiness_read_ports(&reader, wallet->client, names, list->port_count);
	if (!destination_await(wallet, &reader))
		return;
	for (size_t i = 0; i < list->port_count; i++)
		list->ports[i].readiness =
			readiness_verdict(&reader, wallet->client, i).state;
}

static void read_facts(struct fetcher *from, struct place_list *list)
{
	for (size_t i = 0; i < list->port_count; i++)
		read_port(from, list, &list->ports[i]);
	if (!from->has_failed)
		read_readiness(from->wallet, list);
}

/* False: the evaluator does not answer. */
static bool try_places(struct wallet *wallet, struct place_list *list)
{
	struct landing_place *place;
	struct perch_outcome outcome;
	struct perch_tx tx;

	while ((place = places_next(list)) != NULL) {
		perch_tx_start(&tx, PERCH_ALL);
		if (places_write(&tx, list, place) != PERCH_OK)
			return false;

		const struct perch_tx_status *status =
			wallet_simulate_now(wallet, &tx).tx_status;
		if (status == NULL)
			return false;

		outcome = status->op_count > 0
				  ? status->ops[0]
				  : (struct perch_outcome){status->code};
		if (places_take(list, place, &outcome) &&
			quote_ask(wallet, &tx, 0, &outcome))
			places_set_price(place, &outcome);
	}
	return true;
}

static bool make_list_once(struct wallet *wallet, struct place_list *out,
	struct place_question *question)
{
	struct fetcher from;

	fetch_open(&from, wallet);
	question->now = perch_now();
	choose_ports(&from, out, question);
	read_facts(&from, out);

	out->question.now = perch_now();
	places_find(out, from.facts);
	bool is_whole = !from.has_failed && try_places(wallet, out);
	fetch_close(&from);
	return is_whole;
}

static bool has_priced_place(const struct place_list *list)
{
	for (size_t i = 0; i < list->count; i++) {
		if (list->places[i]->status == PLACE_FREE &&
			list->places[i]->has_price)
			return true;
	}
	return false;
}

/* The list has no proof, so "no place" stands only when each evaluator has had
 * its turn. */
static bool make_list(struct wallet *wallet, struct place_list *out,
	struct place_question *question)
{
	struct perch_node_info info;

	read_past(wallet, question);
	for (unsigned next = 1; make_list_once(wallet, out, question); next++) {
		if (has_priced_place(out) ||
			!perch_evaluator_at(wallet->client, next, &info) ||
			!perch_switch_evaluator(wallet->client))
			return true;
	}
	return false;
}

bool diversion_read(struct wallet *wallet, struct place_list *out,
	const struct perch_reservation *landing)
{
	struct place_question question = {.is_japanese = wallet->japanese};

	if (!read_flight(wallet, &question, landing))
		return false;
	read_past(wallet, &question);
	return make_list_once(wallet, out, &question);
}

int diversion_list(struct wallet *wallet, struct place_list *out,
	const struct perch_id *id, const struct wallet_place *only)
{
	struct place_question question = {.is_japanese = wallet->japanese};
	struct perch_reservation named;
	int code = lookup_reservation(wallet, id, &named, NULL);

	if (code != EXIT_GRANTED)
		return code;
	if (!read_flight(wallet, &question, &named))
		return wallet_print_not_found(wallet,
			wallet_localize(wallet, "this flight has ended"));

	if (only != NULL) {
		question.only_port = only->port;
		question.only_pad = only->pad;
	}
	if (make_list(wallet, out, &question))
		return EXIT_GRANTED;
	return wallet_print_error(wallet, EXIT_UNKNOWN, "timeout",
		wallet_localize(wallet,
			"the evaluator does not answer, and nothing was sent; "
			"`go-around` and `emergency` work without it if you "
			"give "
			"--port and --pad"));
}

/* This machine's clock may be behind, but no emergency is confirmed. */
bool diversion_is_older(const struct perch_outcome *refusal, int64_t began)
{
	return refusal->start < began ||
	       (refusal->start > perch_now() &&
		       refusal->state == PERCH_CONFIRMED);
}
