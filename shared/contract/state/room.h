/* contract/state/room.h -- whether the network's limits leave room for more.
 *
 * For shared/contract only; contract/limits.h explains the limits.
 */
#ifndef PERCH_CONTRACT_STATE_ROOM_H
#define PERCH_CONTRACT_STATE_ROOM_H

#include "contract/state/layout.h"

bool room_for_port(const struct state *state);
bool room_for_party(const struct state *state, uint64_t role);
/* True if this operator may have one more reservation. */
bool room_for_reservation(const struct state *state, uint32_t party);
/* True if this operator may book one more window in a pad group, or at a port.
 */
bool room_in_group(
	const struct state *state, const struct group *group, uint32_t party);
bool room_at_port(const struct state *state, uint32_t port, uint32_t party);
/* True if this pad's group and port can hold one more live reservation. It
 * leaves the window `from`, or is new (NULL). */
bool room_at_pad(const struct state *state, const struct window *to,
	const struct window *from);

void record_of_limits(const struct state *state, struct record_limits *out);
/* Set the limits, from a genesis, an operation or a snapshot. ERR_FULL: one is
 * above the state's capacity, or below what the state holds. */
MUST_CHECK enum err state_set_limits(
	struct state *state, const struct record_limits *record);

#endif
