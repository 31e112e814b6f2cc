/* controller/io/heartbeats.h -- the requests that go to all voters: this port's
 * heartbeats, and the queries about the destinations of its take-offs.
 */
#ifndef PERCH_CONTROLLER_IO_HEARTBEATS_H
#define PERCH_CONTROLLER_IO_HEARTBEATS_H

#include "controller/controller.h"
#include "port/view/event.h"
#include "disk/directory.h"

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

/* Return the id of the controller that has locked this folder. A restarted
 * process has the same id, and so keeps the lease. A copy of the folder, or of
 * the whole disk, has another one. */
struct id heartbeats_identity(const struct directory *directory);

/* Send the heartbeat, with the driver's list of aircraft. */
void heartbeats_send(struct heartbeats *self, struct perch *client,
	const struct controller *controller, struct heartbeat beat);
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
