/* evaluator/heartbeats.c -- when each port's controller last reported that it
 * is ready.
 *
 * An idle controller signs no transaction, so the ledger cannot show that it
 * runs. Heartbeats are kept in memory only, one for each port. CURVE
 * authenticates their sender.
 */
#include "evaluator.h"

#include <string.h>

#include "clock/clock.h"
#include "contract/keys.h"

/* True if the key may clear aircraft at this port. */
static bool may_clear(
	const struct state *state, size_t port_index, const struct key *key)
{
	struct record_port port;
	struct record_key device;
	uint32_t party;

	state_port_at(state, port_index, &port);
	if (key_equal(key, &port.controller))
		return true;
	if (!state_device(state, key, &party, &device))
		return false;

	struct key owner = state_party_key(state, party);
	return key_equal(&owner, &port.controller) &&
	       device.role == DEVICE_CONTROL &&
	       key_record_is_valid(&device, clock_wall());
}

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
	if (asked->ready && may_clear(state, port, &query->sender)) {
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
