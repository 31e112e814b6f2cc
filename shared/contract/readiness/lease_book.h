/* contract/readiness/lease_book.h -- a node's record of one port's heartbeats.
 *
 * A node grants a port's lease to one controller at a time. Two quorums share
 * an honest node, so only one controller has the lease of a quorum (Gray and
 * Cheriton, "Leases", 1989). Times are monotonic, in ms, and above 0.
 */
#ifndef PERCH_CONTRACT_READINESS_LEASE_BOOK_H
#define PERCH_CONTRACT_READINESS_LEASE_BOOK_H

#include "contract/readiness/readiness.h"
#include "contract/state.h"

enum {
	LEASE_HEARTBEAT_MS = 5000,
	LEASE_MS = 15000,         /* from the arrival of a heartbeat */
	LEASE_NEVER_MS = 3600000, /* the highest lease.other_age */
};

/* The values of heartbeat.claim and lease.holder. */
enum lease_claim { LEASE_DECLINES, LEASE_ASKS, LEASE_SERVES };
enum lease_holder {
	HOLDER_NOBODY,
	HOLDER_SENDER,
	HOLDER_OTHER,
	HOLDER_SERVING
};

enum { AIRCRAFT_TAG_SIZE = 4, AIRCRAFT_TAGS_MAX = 64 };

/* The value of heartbeat.aircraft. It names the aircraft that a port accepts,
 * because anybody could fill a list of refused ones with bookings. An id whose
 * tag collides only loses this protection. All zeros: any aircraft. */
struct aircraft_tags {
	size_t size;
	uint8_t bytes[AIRCRAFT_TAGS_MAX * AIRCRAFT_TAG_SIZE];
};

/* Add an aircraft's id. There must be room. */
void aircraft_tags_add(struct aircraft_tags *tags, struct view aircraft);

/* All zeros: the port has sent no heartbeat. */
struct lease_book {
	/* From the last heartbeat of the last controller with the lease. */
	struct id holder;
	uint64_t sequence, state, claim;
	struct aircraft_tags aircraft;
	time_ms granted_at;
	time_ms former_at; /* the last grant to a controller before it */
	time_ms standby_at, second_at; /* the last heartbeats of others */
};

/* Continue after a restart of the node, whose last grant may still hold. */
struct lease_book lease_book_resume(const struct id *holder, time_ms now);
/* Record a heartbeat whose key is entitled to it. Return true if that key's
 * controller has got the lease. */
bool lease_book_record(
	struct lease_book *book, const struct heartbeat *beat, time_ms now);
/* Return the answer to a heartbeat, without `time`. */
struct lease lease_book_answer(const struct lease_book *book,
	const struct heartbeat *beat, bool is_granted, time_ms now);
/* Return the port's readiness, without its name. `aircraft` is that of a
 * flight, or empty. */
struct port_readiness lease_book_read(
	const struct lease_book *book, struct view aircraft, time_ms now);

/* ---- ledger.c: the ledger's part ---- */

/* True if the key is the port's own, or that of a device of the port which has
 * this role at `time`, in Unix ms. `port`: its position in order of name. */
bool port_has_key(const struct state *state, size_t port, const struct key *key,
	enum device_role role, time_ms time);
/* Write the names of the ports where the flight of a reservation can land, as
 * the message `readiness` lists them. They borrow from the state. False: the
 * reservation is not live. */
bool flight_landing_ports(const struct state *state,
	const struct id *reservation, struct readiness *out);
/* Write the landing to which those ports belong. False: the reservation is not
 * live, or its flight has no landing. */
bool flight_landing_record(const struct state *state,
	const struct id *reservation, struct record_reservation *out);
/* Return the aircraft of a live reservation. It borrows from the state. */
struct view flight_aircraft(
	const struct state *state, const struct id *reservation);

#endif
