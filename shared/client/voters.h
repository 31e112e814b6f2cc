/* client/voters.h -- sends one request to every voter at once: a heartbeat, or
 * a query for readiness.
 *
 * The answers come as events of perch_next, each from its own node. So
 * perch_wait cannot be used until the round has ended.
 */
#ifndef PERCH_CLIENT_VOTERS_H
#define PERCH_CLIENT_VOTERS_H

#include "contract/readiness/readiness.h"
#include <perch/client.h>

/* All zeros: no request is open. */
struct voters_round {
	size_t open;
	uint64_t requests[PERCH_NODES_MAX];
};

/* The nodes whose word counts. */
struct voters_quorum {
	unsigned honest; /* so many voters include an honest one */
	size_t weight;   /* voters of this weight are a quorum */
};

struct voters_quorum voters_quorum(const struct perch *client);
/* Return the weight of the node with this index; 0: it is no voter. */
size_t voters_weight(const struct perch *client, int node);
/* Remove the signatures that do not count for a quorum. A client verifies each
 * block against the current voters, also an old block. So the remaining signers
 * of a verified block are a quorum, and a former voter is not among them. */
struct certified;
void voters_filter_signatures(
	const struct perch *client, struct certified *certified);
/* True if the event ends one of the round's requests. */
bool voters_take(struct voters_round *round, const struct perch_event *event);
/* Call this after a quorum's answers: the others then get only a moment. */
void voters_hurry(struct voters_round *round, struct perch *client);
/* Drop the round's open requests. They cause no event. */
void voters_cancel(struct voters_round *round, struct perch *client);

/* Send a heartbeat, in place of the round's open requests. This sets its chain
 * and `fresh`. Each voter answers PERCH_EVENT_LEASE, or PERCH_EVENT_FAILED. */
void voters_send_heartbeat(struct voters_round *round, struct perch *client,
	struct heartbeat beat);
/* Call this with each of those events, so that the client avoids nodes that are
 * not current. Return a number that differs for each connection. */
uint64_t voters_on_lease(struct perch *client, const struct perch_event *event);

/* ---- readiness ---- */

struct readiness_verdict {
	bool is_known; /* false: too few voters have answered */
	enum readiness_state state;
	bool has_standby, has_second; /* as in port_readiness */
};

/* The places of a flight's verdicts. */
enum {
	READINESS_TAKE_OFF, /* see readiness_of_flight */
	READINESS_DESTINATION,
	READINESS_ALTERNATE,
	READINESS_FLIGHT_VERDICTS,
};

/* Zero this struct once. The reading has ended when `round.open` is 0: usually
 * after one round trip, and after 3 s and three round trips at most. */
struct readiness_reader {
	struct voters_round round;
	bool is_flight;
	size_t count;
	size_t weight; /* the voters that have answered, together */
	struct readiness_votes votes[READINESS_PORTS_MAX];
};

/* Begin to read up to READINESS_PORTS_MAX ports, in place of the last reading.
 */
void readiness_read_ports(struct readiness_reader *reader, struct perch *client,
	const char *const *ports, size_t count);
/* The same for the flight of a live take-off or landing, as the block at
 * `height` or a later one has it. */
void readiness_read_flight(struct readiness_reader *reader,
	struct perch *client, const struct perch_id *reservation,
	uint64_t height);
/* Call this with each event. True: it belongs to the reader. */
bool readiness_on_event(struct readiness_reader *reader, struct perch *client,
	const struct perch_event *event);
/* Return a verdict of the ended reading, by the port's place in the list. */
struct readiness_verdict readiness_verdict(
	const struct readiness_reader *reader, const struct perch *client,
	size_t index);

#endif
