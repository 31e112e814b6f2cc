/* evaluator/heartbeats.c -- when each port's controller last reported that it
 * is ready.
 *
 * Only perch-web of release 1.1 relies on this; later programs ask the nodes
 * (node/rpc/leases.h). Heartbeats are kept in memory only, one for each port.
 * CURVE authenticates their sender.
 */
#include "evaluator.h"

#include <string.h>

#include "clock/clock.h"
#include "contract/readiness/lease_book.h"

enum err heartbeats_answer(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out)
{
	const struct heartbeat_query *asked = &query->heartbeat;
	const struct state *state = evaluator->newest->state;
	time_ms now = clock_monotonic();
	uint8_t name[KEY_SIZE] = {0}; /* a port's name has 32 bytes at most */
	size_t port;

	if (!state_port_find(state, asked->port, &port))
		return ERR_NOT_FOUND;
	memcpy(name, asked->port.data, asked->port.size);

	time_ms *last = key_map_find(&evaluator->heartbeats, name);
	if (asked->ready && port_has_key(state, port, &query->sender,
				    DEVICE_CONTROL, clock_wall())) {
		last = key_map_at(&evaluator->heartbeats, name, sizeof(*last));
		*last = now;
	}

	struct last_heartbeat found = {
		.as_of = as_of_newest(evaluator),
		.received = last != NULL,
		.age = (uint64_t)(now - (last != NULL ? *last
						      : evaluator->started_at)),
	};
	last_heartbeat_write(out, &found);
	return ERR_OK;
}
