/* demo/fleet/ledger.c -- the fleet's queries and transactions. */
#include "fleet.h"

#include <string.h>

#include "contract/refusal.h"

/* The log is read so far beyond the schedule, to find legs that were delayed.
 */
#define DELAY_MS_MAX (360 * FLEET_MINUTE_MS)

bool fleet_await(struct demo_fleet *fleet, uint64_t request,
	enum perch_event_type type, struct perch_event *event)
{
	return perch_wait(fleet->client, request, event) == PERCH_OK &&
	       event->type == type && event->failure == NULL;
}

bool fleet_read_ports(struct demo_fleet *fleet)
{
	struct perch_event event;
	uint64_t request;

	if (perch_ports(fleet->client, &request) != PERCH_OK ||
		!fleet_await(fleet, request, PERCH_EVENT_PORTS, &event))
		return false;
	fleet->ports = *event.ports;
	return true;
}

const struct perch_port *fleet_port(
	const struct demo_fleet *fleet, const char *name)
{
	for (size_t i = 0; i < fleet->ports.ports_count; i++) {
		if (strcmp(fleet->ports.ports[i].name, name) == 0)
			return &fleet->ports.ports[i];
	}
	return NULL;
}

static void take_line(
	struct fleet_aircraft *aircraft, const struct perch_logged_flight *line)
{
	if (line->departed > aircraft->departed)
		aircraft->departed = line->departed;
	if (line->landed != 0) {
		aircraft->arrived = *line;
		return;
	}
	if (!line->has_pair || line->state < PERCH_CONFIRMED ||
		line->state > PERCH_CONTINGENT)
		return;

	if (!aircraft->next.has_reservation)
		aircraft->next = *line;
	if (line->movement == PERCH_ARRIVAL)
		aircraft->last = *line;
}

bool fleet_read_log(struct demo_fleet *fleet, struct fleet_aircraft *aircraft)
{
	time_ms from = aircraft->arrived.listed;
	time_ms until = perch_now() + fleet->ahead_ms + DELAY_MS_MAX;
	uint8_t cursor[32];
	struct perch_bytes next = {cursor, 0};
	struct perch_event event;
	uint64_t request;

	aircraft->next = aircraft->last = (struct perch_logged_flight){0};
	for (;;) {
		if (perch_ask_flight_log(fleet->client, NULL, aircraft->name,
			    NULL, from, until, next, &request) != PERCH_OK ||
			!fleet_await(fleet, request, PERCH_EVENT_FLIGHT_LOG,
				&event) ||
			event.flight_log->as_of.height < fleet->height)
			return false;

		const struct perch_flight_log *log = event.flight_log;
		for (size_t i = 0; i < log->flights_count; i++)
			take_line(aircraft, &log->flights[i]);
		if (log->next.size == 0)
			return true;
		next.size = log->next.size;
		memcpy(cursor, log->next.data, next.size);
	}
}

const char *fleet_last_port(const struct fleet_aircraft *aircraft)
{
	return aircraft->arrived.landed != 0 ? aircraft->arrived.port
					     : aircraft->route[0].port;
}

bool fleet_read_reservation(struct demo_fleet *fleet,
	const struct perch_logged_flight *line, struct perch_reservation *out)
{
	struct perch_event event;
	uint64_t request;

	if (perch_timetable(fleet->client, line->port, line->end - 1,
		    &request) != PERCH_OK ||
		!fleet_await(fleet, request, PERCH_EVENT_TIMETABLE, &event))
		return false;

	for (size_t i = 0; i < event.timetable->reservations_count; i++) {
		const struct perch_reservation *r =
			&event.timetable->reservations[i];

		if (memcmp(&r->id, &line->reservation, sizeof(r->id)) == 0) {
			*out = *r;
			return true;
		}
	}
	return false;
}

static const struct perch_tx_status *await_receipt(
	struct demo_fleet *fleet, uint64_t request, enum perch_event_type type)
{
	struct perch_event event;

	return fleet_await(fleet, request, type, &event) &&
			       event.tx_status->op_count > 0
		       ? event.tx_status
		       : NULL;
}

const struct perch_tx_status *fleet_try(
	struct demo_fleet *fleet, struct perch_tx *tx)
{
	uint64_t request;

	if (perch_simulate(fleet->client, tx, &request) != PERCH_OK)
		return NULL;
	return await_receipt(fleet, request, PERCH_EVENT_SIMULATE);
}

const struct perch_tx_status *fleet_send(
	struct demo_fleet *fleet, struct perch_tx *tx)
{
	uint64_t request;

	if (perch_submit(fleet->client, tx, PERCH_FINAL, &request) != PERCH_OK)
		return NULL;

	const struct perch_tx_status *receipt =
		await_receipt(fleet, request, PERCH_EVENT_TX_STATUS);
	if (receipt != NULL)
		fleet->height = receipt->height;
	return receipt;
}

const struct perch_tx_status *fleet_send_checked(
	struct demo_fleet *fleet, struct perch_tx *tx)
{
	const struct perch_tx_status *receipt = fleet_try(fleet, tx);

	if (receipt == NULL || fleet_find_obstacle(receipt) != PERCH_OPS_MAX)
		return NULL;

	receipt = fleet_send(fleet, tx);
	if (receipt == NULL || fleet_find_obstacle(receipt) != PERCH_OPS_MAX)
		return NULL;
	return receipt;
}

size_t fleet_find_obstacle(const struct perch_tx_status *receipt)
{
	for (size_t i = 0; i < receipt->op_count; i++) {
		const struct perch_outcome *op = &receipt->ops[i];

		if (op->code == REFUSAL_GRANTED
				? op->displaced > 0
				: op->code != REFUSAL_ROLLED_BACK)
			return i;
	}
	return PERCH_OPS_MAX;
}
