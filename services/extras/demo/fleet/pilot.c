/* demo/fleet/pilot.c -- fly an aircraft's next leg when its window has begun.
 */
#include "fleet.h"

#include <string.h>

#include "base/check.h"
#include "service/log.h"

enum {
	AGAIN_MS = 5000, /* between two tries of an aircraft that waits */
	/* A port answers a request to take off for 2 minutes, and only if the
	 * aircraft stood on the pad when it was made. */
	RENEW_MS = 30000,
	EARLY_RENEW_MS = 4000, /* the roll-out may have been late */
};

static bool request(struct demo_fleet *fleet, const struct perch_reservation *r)
{
	struct perch_request_clearance seen = {
		&r->id, r->movement, r->port, r->pad, r->version, r->aircraft};
	struct perch_tx tx;

	perch_tx_start(&tx, PERCH_ALL);
	tx.valid_until = perch_now() + PERCH_REQUEST_VALID_MS;
	return perch_tx_request_clearance(&tx, &seen) == PERCH_OK &&
	       fleet_send_checked(fleet, &tx) != NULL;
}

static void take_off(struct demo_fleet *fleet, struct fleet_aircraft *aircraft,
	const struct perch_reservation *r)
{
	const char *here = fleet_last_port(aircraft);
	struct perch_tx tx;

	if (strcmp(here, r->port) == 0) {
		/* Only an open request is renewed: another one would undo
		 * somebody's abort or revoke. */
		time_ms renew_ms = r->asked < r->start + RENEW_MS
					   ? EARLY_RENEW_MS
					   : RENEW_MS;
		bool is_due = r->asked != 0
				      ? perch_now() >= r->asked + renew_ms
				      : aircraft->requested_start != r->start;
		if (is_due && r->state == PERCH_CONFIRMED && request(fleet, r))
			aircraft->requested_start = r->start;
		return;
	}

	perch_tx_start(&tx, PERCH_ALL);
	CHECK(perch_tx_cancel(&tx, &r->id) == PERCH_OK);
	if (fleet_send_checked(fleet, &tx) != NULL)
		log_info("pilot",
			"%s is at %s, so its leg from %s is cancelled",
			aircraft->name, here, r->port);
}

static bool was_sent_around(const struct fleet_aircraft *aircraft,
	const struct perch_reservation *r)
{
	return (r->flags & PERCH_WENT_AROUND) != 0 &&
	       (r->version != aircraft->diverted_version ||
		       memcmp(&r->id, &aircraft->diverted, sizeof(r->id)) != 0);
}

/* A request would undo a person's go-around. But nobody may be watching a demo,
 * so the aircraft takes another place when the window is over. */
static void await_person(struct demo_fleet *fleet,
	struct fleet_aircraft *aircraft, const struct perch_reservation *r)
{
	time_ms now = perch_now();

	if (!aircraft->awaits_person)
		log_info("pilot",
			"%s was sent around, and waits for a person's request "
			"to land on %s/%s",
			aircraft->name, r->port, r->pad);
	aircraft->awaits_person = true;
	aircraft->waits_since = 0;
	if (now < r->end || now < aircraft->act_at)
		return;

	aircraft->act_at = now + AGAIN_MS;
	(void)fleet_divert(fleet, aircraft, r);
}

/* A request also replaces a window that is over, if the pad is free. */
static void land(struct demo_fleet *fleet, struct fleet_aircraft *aircraft,
	const struct perch_reservation *r)
{
	time_ms now = perch_now();

	/* An emergency is a request already. And the flight log can be older
	 * than a reported landing, which a request would recall. */
	if ((r->flags & (PERCH_EMERGENCY | PERCH_ON_PAD |
				PERCH_UNIDENTIFIED)) != 0 ||
		(r->state != PERCH_CONFIRMED && r->state != PERCH_CONTINGENT)) {
		aircraft->waits_since = 0;
		return;
	}
	if (was_sent_around(aircraft, r)) {
		await_person(fleet, aircraft, r);
		return;
	}

	aircraft->awaits_person = false;
	if (aircraft->waits_since == 0)
		aircraft->waits_since = now;
	if (r->state == PERCH_CONFIRMED && r->asked == 0 && request(fleet, r))
		return;
	if (now < aircraft->act_at)
		return;

	aircraft->act_at = now + AGAIN_MS;
	if (now >= aircraft->waits_since + fleet->divert_ms &&
		fleet_divert(fleet, aircraft, r))
		aircraft->waits_since = 0;
	else if (now < r->start || r->state == PERCH_CONTINGENT ||
		 now >= r->end)
		(void)request(fleet, r);
}

/* True if a shuttle or a diverted aircraft has reached its destination. Its
 * request then moves the start of the landing's window forward. */
static bool has_arrived(
	const struct demo_fleet *fleet, const struct fleet_aircraft *aircraft)
{
	time_ms flight_ms = fleet_flight_ms(
		fleet, fleet_last_port(aircraft), aircraft->next.port);

	if (aircraft->next.movement != PERCH_ARRIVAL)
		return false;
	if (aircraft->arrives_at > aircraft->departed)
		return perch_now() >= aircraft->arrives_at;
	return aircraft->duty == FLEET_SHUTTLE &&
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
		(perch_now() < r.start && !is_early)) {
		aircraft->waits_since = 0;
		return;
	}

	if (r.movement == PERCH_DEPARTURE) {
		aircraft->waits_since = 0;
		take_off(fleet, aircraft, &r);
	} else {
		land(fleet, aircraft, &r);
	}
}
