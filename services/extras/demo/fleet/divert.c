/* demo/fleet/divert.c -- take another place for an aircraft that cannot land,
 * by the policy of `perch-wallet fly --divert`.
 */
#include "fleet.h"

#include <perch/policy.h>
#include <stdio.h>

#include "base/check.h"
#include "client/voters.h"
#include "plan/places.h"
#include "service/log.h"

enum { READINESS_MS = 3000 };

/* One page of the timetable has the next minutes. A dry run finds the rest. */
static bool read_port(struct demo_fleet *fleet, struct plan_facts *facts,
	struct place_list *list, struct place_port *port)
{
	const struct perch_port *record = fleet_port(fleet, port->name);
	struct perch_event event;
	uint64_t request;

	if (record == NULL)
		return true;
	plan_add_port(facts, record, &(struct local_time){0}, NULL);

	if (perch_timetable(fleet->client, port->name, list->period.from,
		    &request) != PERCH_OK ||
		!fleet_await(fleet, request, PERCH_EVENT_TIMETABLE, &event))
		return false;
	for (size_t i = 0; i < event.timetable->reservations_count; i++)
		plan_add_taken(facts, &event.timetable->reservations[i], "");

	if (perch_ask_policy(fleet->client, port->name, &request) == PERCH_OK &&
		fleet_await(fleet, request, PERCH_EVENT_POLICY, &event))
		places_add_weather(list, port, record, &event.policy->policy);
	return true;
}

static void read_readiness(struct demo_fleet *fleet, struct place_list *list)
{
	struct readiness_reader reader = {0};
	const char *names[PLACES_PORTS_MAX];
	struct perch_event event = {0};
	time_ms until = perch_now() + READINESS_MS, left;

	for (size_t i = 0; i < list->port_count; i++)
		names[i] = list->ports[i].name;
	readiness_read_ports(&reader, fleet->client, names, list->port_count);
	while (reader.round.open > 0 && event.type != PERCH_EVENT_WAKE &&
		(left = until - perch_now()) > 0) {
		if (perch_next(fleet->client, &event, left))
			readiness_on_event(&reader, fleet->client, &event);
	}

	for (size_t i = 0; i < list->port_count && reader.round.open == 0; i++)
		list->ports[i].readiness =
			readiness_verdict(&reader, fleet->client, i).state;
	voters_cancel(&reader.round, fleet->client);
}

static bool try_places(struct demo_fleet *fleet, struct place_list *list)
{
	const struct perch_key self = perch_self(fleet->client);
	struct landing_place *place;
	struct perch_event event;
	struct perch_tx tx;
	uint64_t request;

	while ((place = places_next(list)) != NULL) {
		perch_tx_start(&tx, PERCH_ALL);
		CHECK(places_write(&tx, list, place) == PERCH_OK);

		const struct perch_tx_status *receipt = fleet_try(fleet, &tx);
		if (receipt == NULL)
			return false;
		if (places_take(list, place, receipt->ops) &&
			perch_ask_quote(fleet->client, &self, &tx, 0,
				&request) == PERCH_OK &&
			fleet_await(
				fleet, request, PERCH_EVENT_QUOTE, &event) &&
			event.quote->quote_count > 0)
			places_set_price(place, event.quote->quote);
	}
	return true;
}

static bool make_list(struct demo_fleet *fleet, struct place_list *list,
	const struct place_question *question)
{
	struct plan_facts *facts = plan_facts_new();
	bool is_whole = true;

	places_begin(list, question, fleet->ports.locations,
		fleet->ports.locations_count);
	for (size_t i = 0; i < list->port_count && is_whole; i++)
		is_whole = read_port(fleet, facts, list, &list->ports[i]);
	if (is_whole) {
		read_readiness(fleet, list);
		places_find(list, facts);
	}

	plan_facts_free(&facts);
	return is_whole && try_places(fleet, list);
}

bool fleet_divert(struct demo_fleet *fleet, struct fleet_aircraft *aircraft,
	const struct perch_reservation *landing)
{
	static struct place_list list; /* too large for the stack */
	struct place_question question = {*landing,
		.past.due = aircraft->next.planned_start,
		.left = aircraft->departed, .now = perch_now()};
	struct perch_tx tx;

	snprintf(question.origin, sizeof(question.origin), "%s",
		fleet_last_port(aircraft));
	if (!make_list(fleet, &list, &question))
		return false;

	/* The demo's companies pay any price. */
	const struct landing_place *place =
		places_choose(&list, &(struct place_wishes){0});
	if (place == NULL)
		return false;

	perch_tx_start(&tx, PERCH_ALL);
	CHECK(places_write(&tx, &list, place) == PERCH_OK);
	const struct perch_tx_status *receipt = fleet_send_checked(fleet, &tx);
	if (receipt == NULL)
		return false;

	log_info("pilot", "%s cannot land on %s/%s, and diverts to %s/%s",
		aircraft->name, landing->port, landing->pad, place->port->name,
		place->pad);
	aircraft->arrives_at = place->port->arrival;
	aircraft->diverted = landing->id;
	aircraft->diverted_version = receipt->ops[0].version;
	return true;
}
