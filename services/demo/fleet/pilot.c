/* demo/fleet/pilot.c -- fly an aircraft's next leg when its window has begun.
 */
#include "fleet.h"

#include <string.h>

#include "base/check.h"
#include "service/log.h"

enum {
	GO_AROUND_IN_MS = 20000,
	GO_AROUND_FOR_MS = 180000,
	/* A port answers a request to take off for 2 minutes, and only if the
	 * aircraft stood on the pad when it was made. */
	RENEW_MS = 30000,
	FIRST_RENEW_MS = 4000, /* the roll-out may have been late */
};

static bool request(struct demo_fleet *fleet, const struct perch_reservation *r)
{
	struct perch_tx tx;

	if (r->state != PERCH_CONFIRMED)
		return false;

	perch_tx_start(&tx, PERCH_ALL);
	tx.valid_until = perch_now() + PERCH_REQUEST_VALID_MS;
	return perch_tx_request_clearance(
		       &tx, &r->id, r->nonce + 1, r->aircraft) == PERCH_OK &&
	       fleet_send_checked(fleet, &tx);
}

static const char *last_port_of(const struct fleet_aircraft *aircraft)
{
	return aircraft->arrived.landed != 0 ? aircraft->arrived.port
					     : aircraft->route[0].port;
}

static void take_off(struct demo_fleet *fleet, struct fleet_aircraft *aircraft,
	const struct perch_reservation *r)
{
	const char *here = last_port_of(aircraft);
	struct perch_tx tx;

	if (strcmp(here, r->port) == 0) {
		/* Only an open request is renewed: another one would undo
		 * somebody's abort or revoke. */
		time_ms renew_ms = r->nonce == 1 ? FIRST_RENEW_MS : RENEW_MS;
		bool is_due = r->asked != 0
				      ? perch_now() >= r->asked + renew_ms
				      : aircraft->requested_start != r->start;
		if (is_due && request(fleet, r))
			aircraft->requested_start = r->start;
		return;
	}

	perch_tx_start(&tx, PERCH_ALL);
	CHECK(perch_tx_cancel(&tx, &r->id) == PERCH_OK);
	if (fleet_send_checked(fleet, &tx))
		log_info("pilot",
			"%s is at %s, so its leg from %s is cancelled",
			aircraft->name, here, r->port);
}

/* Move a landing that has lost its window to any free pad of its port. */
static void go_around(
	struct demo_fleet *fleet, const struct perch_reservation *r)
{
	const struct perch_port *port = fleet_port(fleet, r->port);
	struct perch_go_around to = {.reservation = &r->id, .port = r->port};
	struct perch_tx tx;

	for (size_t i = 0; port != NULL && i <= port->pads_count; i++) {
		to.pad = i == 0 ? r->pad : port->pads[i - 1].name;
		to.start = perch_now() + GO_AROUND_IN_MS;
		to.end = to.start + GO_AROUND_FOR_MS;
		perch_tx_start(&tx, PERCH_ALL);
		CHECK(perch_tx_go_around(&tx, &to) == PERCH_OK);

		const struct perch_tx_status *receipt = fleet_try(fleet, &tx);
		if (receipt == NULL)
			return;
		if (receipt->ops[0].state == PERCH_CONFIRMED) {
			(void)fleet_send(fleet, &tx);
			return;
		}
	}
}

/* True if a shuttle has reached its destination. Its request then moves the
 * start of the landing's window forward. */
static bool has_arrived(
	const struct demo_fleet *fleet, const struct fleet_aircraft *aircraft)
{
	time_ms flight_ms = fleet_flight_ms(
		fleet, last_port_of(aircraft), aircraft->next.port);

	return aircraft->duty == FLEET_SHUTTLE &&
	       aircraft->next.movement == PERCH_ARRIVAL &&
	       perch_now() >= aircraft->departed + flight_ms;
}

void fleet_pilot(struct demo_fleet *fleet, struct fleet_aircraft *aircraft)
{
	struct perch_reservation r;

	if (!aircraft->next.has_reservation)
		return;

	bool is_early = has_arrived(fleet, aircraft);
	if ((perch_now() < aircraft->next.start && !is_early) ||
		!fleet_read_reservation(fleet, &aircraft->next, &r) ||
		(perch_now() < r.start && !is_early))
		return;

	if (r.movement == PERCH_DEPARTURE)
		take_off(fleet, aircraft, &r);
	else if (perch_now() >= r.end ||
		 (r.state == PERCH_CONTINGENT && !aircraft->next.emergency))
		go_around(fleet, &r);
	else if (r.asked == 0)
		(void)request(fleet, &r);
}
