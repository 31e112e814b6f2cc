/* fly/pilot/sites.h -- the known pads, and which pad is at a position. */
#ifndef PERCH_FLY_PILOT_SITES_H
#define PERCH_FLY_PILOT_SITES_H

#include <perch/client.h>

#include "contract/state/earth.h"
#include "fly/pilot/autopilot/aircraft.h"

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

	/* ports.c maintains the fields below. */
	bool is_unproved;       /* only the evaluator says that it is there */
	uint64_t proved_height; /* the last proof of its port; or 0 */
	time_ms proved_time;    /* time of that block */
	time_ms proved_at;      /* when the pilot asked for that proof */
	struct site *next;      /* the next site of its bucket */
};

enum { SITES_FIELDS_MAX = 64 };

struct sites {
	struct site *all;
	size_t count;
	/* The size of `all`, which the pilot fills from the ledger. A site
	 * keeps its address. 0: the host has given all sites, and they never
	 * change. */
	size_t room;

	/* The places that the pilot has declared to be fields. Any other place
	 * may be a pad whose position is missing, outdated or not listed. */
	struct position fields[SITES_FIELDS_MAX];
	size_t field_count;
};

enum { SITE_NEAR_M = 20 }; /* no place within this of a pad is a field */

enum site_fit {
	SITE_PAD,
	SITE_FIELD,
	SITE_UNKNOWN,   /* neither a known pad nor a declared field */
	SITE_BESIDE,    /* too near to a pad */
	SITE_AMBIGUOUS, /* another pad is about as near */
	SITE_UNPLACED,  /* at the port of a pad that has no position */
	SITE_NO_POSITION,
	SITE_LEFT, /* the position has left a pad without a flight */
	/* The mission uses a pad without landing on it (overflight.h). */
	SITE_DELIVERY,
	SITE_LOW,
};

struct site_match {
	enum site_fit fit;
	const struct site *site; /* NULL: no known pad is near */
	double distance_m;
};

struct site_match sites_match(const struct sites *sites, struct position at);
/* Like sites_match, for an aircraft on the ground, whose position may be off
 * its pad by a GNSS error. A take-off from there must not count as one from a
 * field. */
struct site_match sites_match_start(
	const struct sites *sites, struct position at);
/* Return the pad at a position, or NULL. */
const struct site *sites_pad(const struct sites *sites, struct position at);
/* Return the pad with this name, or NULL. It may have no position. */
const struct site *sites_find(
	const struct sites *sites, const char *port, const char *pad);
/* True if a reservation is for this pad. A field (NULL) goes with a reservation
 * that is all zero. */
bool site_is_booked(const struct site *site, const struct perch_reservation *r);

#endif
