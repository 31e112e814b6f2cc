/* pilot/route.h -- turn a mission's legs into flights between pads.
 *
 * No port sees a stop in a field, and the aircraft must keep its landing place
 * during one. So the legs around it are one flight. This module has no I/O.
 */
#ifndef PERCH_WALLET_TRIP_ROUTE_H
#define PERCH_WALLET_TRIP_ROUTE_H

#include <perch/client.h>

#include "contract/state/earth.h"
#include "pilot/autopilot/aircraft.h"

/* The ledger keeps each pad within this distance of its port's location. */
enum { SITE_PORT_M = PAD_TO_PORT_CM_MAX / 100 };

/* A pad. A position that is unknown is not valid. */
struct site {
	char port[PERCH_NAME_MAX + 1], pad[PERCH_NAME_MAX + 1];
	char name[2 * PERCH_NAME_MAX + 2]; /* PORT/PAD */
	struct position position;
	double elevation_m;          /* the pad's height above the sea */
	time_ms lead_ms, buffers_ms; /* its port's settings */
	struct position location;    /* its port's, which may be rough */

	/* ports.c keeps the rest. */
	struct position former; /* a mission may still lead there */
	bool is_unproved;       /* only the evaluator says that it is there */
	uint64_t proved_height; /* the last proof of its port; or 0 */
	time_ms proved_at;
	struct site *next; /* the next site of its bucket */
};

struct sites {
	struct site *all;
	size_t count;
	/* The size of `all`, which the pilot fills from the ledger. A site
	 * keeps its address. 0: the host has given all sites, and they never
	 * change. */
	size_t room;
};

enum { SITE_NEAR_M = 20 }; /* no place within this of a pad is a field */

enum site_fit {
	SITE_PAD,
	SITE_FIELD,
	SITE_BESIDE,    /* too near to a pad, or to its former place */
	SITE_AMBIGUOUS, /* another pad is about as near */
	SITE_UNPLACED,  /* at the port of a pad that has no position */
	SITE_NO_POSITION,
	/* The mission uses a pad without landing on it (overflight.h). */
	SITE_DELIVERY,
	SITE_LOW,
};

struct site_match {
	enum site_fit fit;
	const struct site *site; /* NULL in a field, or without a position */
	double distance_m;
};

struct site_match sites_match(const struct sites *sites, struct position at);
/* Return the pad at a position, or NULL. */
const struct site *sites_pad(const struct sites *sites, struct position at);
/* Return the pad with this name, or NULL. It may have no position. */
const struct site *sites_find(
	const struct sites *sites, const char *port, const char *pad);
/* True if a reservation is for this pad. A field (NULL) goes with a reservation
 * that is all zero. */
bool site_is_booked(const struct site *site, const struct perch_reservation *r);

/* One flight on the ledger. Arrays are indexed by enum leg_end. */
struct hop {
	const struct site *sites[2];  /* NULL: a field, or the air */
	size_t legs[2];               /* the mission's first and last leg */
	time_ms ground_ms, flight_ms; /* before the take-off, and after it */
	time_ms start[2], end[2];     /* windows, from route_schedule */
};

/* A mission's use of a pad without a landing (overflight.h). */
struct pad_use {
	const struct site *site; /* NULL: no pad is used */
	uint16_t item;
	bool is_release;
	/* The pad's position. Without one, the place where the use begins. */
	struct position place;
};

struct trip_route {
	struct hop hops[MISSION_LEGS_MAX];
	size_t count;
	/* The first place that is neither a pad nor a field; it counts as a
	 * field. SITE_PAD: there is none. */
	struct site_match fault;
	unsigned fault_item;       /* its mission item */
	bool is_fault_at_start;    /* that place is where the aircraft stands */
	struct pad_use overflight; /* also if the fault is another one */
};

/* Plan the rest of the mission, from this leg and the aircraft's place. */
void route_plan(struct trip_route *out, const struct sites *sites,
	const struct aircraft_status *aircraft, size_t leg);
/* Set the windows from the hop `first` on. Each take-off gets `length_ms`. Its
 * landing suits any moment of that, and lasts up to the next take-off. */
void route_schedule(struct trip_route *route, size_t first, time_ms depart,
	time_ms length_ms);

#endif
