/* fly/pilot/route.h -- turn a mission's legs into flights between pads.
 *
 * No port sees a stop in a field, and the aircraft must keep its landing place
 * during one. So the legs around it are one flight. This module has no I/O.
 */
#ifndef PERCH_FLY_PILOT_ROUTE_H
#define PERCH_FLY_PILOT_ROUTE_H

#include "sites.h"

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
	/* The first place that is neither a pad nor a declared field. The hops
	 * have no site for it. SITE_PAD: there is none. */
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
