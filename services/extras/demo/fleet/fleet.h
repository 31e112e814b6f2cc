/* demo/fleet/fleet.h -- perch-fleet: one company's dispatcher and pilots.
 *
 * The schedule is only on the ledger, and each round reads it again. So an
 * aircraft follows when somebody moves, cancels or adds a leg at the desk, and
 * the program continues after a restart.
 */
#ifndef PERCH_DEMO_FLEET_FLEET_H
#define PERCH_DEMO_FLEET_FLEET_H

#include <perch/client.h>

#include "clock/clock.h"

#define FLEET_MINUTE_MS INT64_C(60000)

enum { FLEET_STOPS_MAX = 8 };

struct fleet_stop {
	char port[PERCH_NAME_MAX + 1], pad[PERCH_NAME_MAX + 1];
};

enum fleet_duty {
	FLEET_SCHEDULED,
	FLEET_ON_CALL, /* flies urgent round trips, and no schedule */
	FLEET_SHUTTLE, /* books each leg when it has landed, and leaves soon */
};

struct fleet_aircraft {
	char name[PERCH_NAME_MAX + 1];
	struct fleet_stop route[FLEET_STOPS_MAX]; /* a circle, from its base */
	size_t stop_count;
	enum fleet_duty duty;

	/* Lines of its flight log. A line that is missing is zero. */
	struct perch_logged_flight arrived; /* the last landing that happened */
	struct perch_logged_flight next;    /* the first unused reservation */
	struct perch_logged_flight last;    /* the last landing to come */
	time_ms departed; /* the time of the last take-off that happened */

	/* No new leg starts earlier, so a cancelled leg is not booked again. */
	time_ms free_at;
	time_ms retry_at;        /* after a leg that could not be booked */
	time_ms requested_start; /* identifies the last requested take-off */

	time_ms waits_since; /* for a clearance to land; or 0 */
	time_ms act_at;      /* no request to land is renewed before then */
	time_ms arrives_at;  /* the estimate after a diversion; or 0 */

	/* The landing after the last diversion. Any other go-around is a
	 * person's. */
	struct perch_id diverted;
	unsigned diverted_version;
	bool awaits_person;
};

struct demo_fleet {
	struct perch *client;
	struct perch_ports ports;
	uint64_t height; /* the last transaction is in this block */
	time_ms ahead_ms, turnaround_ms, divert_ms;
	unsigned speed_kmh, urgent_tier;
};

/* ---- ledger.c: false or NULL means that there is no answer ---- */

/* Wait for the answer to a request. It must have this type. */
bool fleet_await(struct demo_fleet *fleet, uint64_t request,
	enum perch_event_type type, struct perch_event *event);
bool fleet_read_ports(struct demo_fleet *fleet);
/* Read the aircraft's lines. False also if they lack the last transaction. */
bool fleet_read_log(struct demo_fleet *fleet, struct fleet_aircraft *aircraft);
/* Return the port that the aircraft is at, or has left last. */
const char *fleet_last_port(const struct fleet_aircraft *aircraft);
bool fleet_read_reservation(struct demo_fleet *fleet,
	const struct perch_logged_flight *line, struct perch_reservation *out);
/* Return the receipt of a dry run, or of a final transaction. It is valid until
 * the next request. */
const struct perch_tx_status *fleet_try(
	struct demo_fleet *fleet, struct perch_tx *tx);
const struct perch_tx_status *fleet_send(
	struct demo_fleet *fleet, struct perch_tx *tx);
/* Send a transaction unless a dry run refuses it. Return its receipt if it was
 * granted. */
const struct perch_tx_status *fleet_send_checked(
	struct demo_fleet *fleet, struct perch_tx *tx);
/* Return the position of the first operation that is refused or displaces a
 * reservation, or PERCH_OPS_MAX. */
size_t fleet_find_obstacle(const struct perch_tx_status *receipt);
/* Return a port of the ledger, or NULL. */
const struct perch_port *fleet_port(
	const struct demo_fleet *fleet, const char *name);

/* ---- dispatch.c, pilot.c, divert.c: all need a log that was just read ---- */

/* Return the time of a flight, in whole minutes. */
time_ms fleet_flight_ms(
	const struct demo_fleet *fleet, const char *from, const char *to);
/* Book one more leg if the schedule is too short. True: it was booked. */
bool fleet_dispatch(struct demo_fleet *fleet, struct fleet_aircraft *aircraft);
/* Move a landing to the place that the policy chooses. True: it has moved. */
bool fleet_divert(struct demo_fleet *fleet, struct fleet_aircraft *aircraft,
	const struct perch_reservation *landing);
/* Request the clearance that is due, if there is one. */
void fleet_pilot(struct demo_fleet *fleet, struct fleet_aircraft *aircraft);

#endif
