/* contract/readiness/readiness.h -- whether a port can land an aircraft now.
 *
 * Only outage.h puts it on the ledger. A port's controller states it in a
 * heartbeat to every voter (lease_book.h), and a reader counts the voters'
 * answers here. schemas/protocol.md, "Readiness and the lease", has the rules.
 */
#ifndef PERCH_CONTRACT_READINESS_READINESS_H
#define PERCH_CONTRACT_READINESS_READINESS_H

#include "gen/request.h"

/* The values of port_readiness.state. */
enum readiness_state {
	READINESS_UNKNOWN, /* the port sends no heartbeats */
	READINESS_READY,
	READINESS_SILENT,
	READINESS_LEDGER,
	READINESS_CLOCK,
	READINESS_KEY,
	READINESS_DISK,
	READINESS_PADS,
	READINESS_WAITING,  /* the controller is not in service */
	READINESS_UNLISTED, /* ready, but not for this flight's aircraft */
	READINESS_OTHER,    /* also any higher number */
	READINESS_STATES,
};

/* The answers about one port, or one flight. All zeros: none. */
struct readiness_votes {
	unsigned states[READINESS_STATES];
	unsigned standby, second;
};

/* Add one voter's answer. */
void readiness_vote(struct readiness_votes *votes, uint64_t state);
/* Count the votes. `honest`: so many voters include an honest one. A verdict
 * other than READINESS_READY holds only if no more answers are to come, because
 * a node may be cut off from the port. False: too few have answered. */
bool readiness_count(const struct readiness_votes *votes, unsigned honest,
	enum readiness_state *out);
/* Return the state that counts for a take-off: that of its destination, unless
 * the alternate is ready in its place. Pass READINESS_UNKNOWN if the flight has
 * no alternate. */
uint64_t readiness_of_flight(uint64_t destination, uint64_t alternate);
/* True if no aircraft may start towards a port in this state. */
bool readiness_grounds(uint64_t state);
/* True if the port has had a controller, and that one is silent or not ready.
 */
bool readiness_is_fault(uint64_t state);

/* Return a name for JSON, such as "silent". */
const char *readiness_name(enum readiness_state state);
/* Return a clause about the port for po_text: "its controller is silent". */
const char *readiness_text(enum readiness_state state);

#endif
