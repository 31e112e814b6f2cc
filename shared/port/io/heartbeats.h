/* port/io/heartbeats.h -- the requests that go to all voters: this port's
 * heartbeats, and the queries about the destinations of its take-offs.
 */
#ifndef PERCH_PORT_IO_HEARTBEATS_H
#define PERCH_PORT_IO_HEARTBEATS_H

#include "port/view/event.h"

/* On a slow link, several heartbeats are on their way. */
enum { HEARTBEAT_ROUNDS = 8 };

/* All zeros at first. */
struct heartbeats {
	size_t count; /* sent so far */
	struct voters_round rounds[HEARTBEAT_ROUNDS];
	time_ms sent_at[HEARTBEAT_ROUNDS];
	struct port_lease_answer answer;
	struct readiness_reader destinations[PERCH_PADS_MAX];
	bool is_reading[PERCH_PADS_MAX];
};

void heartbeats_send(
	struct heartbeats *self, struct perch *client, struct heartbeat beat);
/* Carry out ACTION_ASK_DESTINATION. `height`: a block that has the request. */
void heartbeats_ask_destination(struct heartbeats *self, struct perch *client,
	const struct core_action *action, uint64_t height);
/* Return true if the event is theirs. `out` is then PORT_LEASE or PORT_TIME. */
bool heartbeats_on_event(struct heartbeats *self, struct perch *client,
	const struct perch_event *event, struct port_event *out);
/* Write the PORT_DESTINATION of a query that has ended. False: none has. */
bool heartbeats_take_destination(struct heartbeats *self,
	const struct perch *client, struct port_event *out);

#endif
