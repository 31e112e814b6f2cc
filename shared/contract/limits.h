/* contract/limits.h -- how much a network may hold.
 *
 * The limits of reservations, ports and operators are a record of the state.
 * They come from the genesis, and the authority can raise them (`set_limits`).
 * A program reserves address space for the maxima, and uses memory only for
 * what the state holds. So no node needs a restart when a limit grows.
 */
#ifndef PERCH_CONTRACT_LIMITS_H
#define PERCH_CONTRACT_LIMITS_H

#include "contract/state.h"

enum {
	LIMIT_RESERVATIONS_MAX = 1 << 22,
	LIMIT_PORTS_MAX = 16384,
	LIMIT_OPERATORS_MAX = 16384,
	/* The operators, a controller for each port, and the keys of the
	 * authority, of observers and of nodes. */
	LIMIT_PARTIES_MAX = LIMIT_OPERATORS_MAX + LIMIT_PORTS_MAX + 1024,
};

/* Live reservations of one pad group, and of one port. A pad with 30 movements
 * an hour has 21,600 in the 30 days that can be booked. */
enum { GROUP_LIVE_MAX = 32768, PORT_LIVE_MAX = 4 * GROUP_LIVE_MAX };

/* The limits of a genesis that names none. */
enum {
	LIMIT_RESERVATIONS_DEFAULT = 1 << 20,
	LIMIT_PORTS_DEFAULT = 1024,
	LIMIT_OPERATORS_DEFAULT = 4096,
};

/* Return the limits in force, and how much of each is taken. */
struct record_limits limits_in_force(const struct state *state);
struct record_limits limits_taken(const struct state *state);

#endif
