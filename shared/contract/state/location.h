/* contract/state/location.h -- the locations of the ports.
 *
 * For shared/contract only; state.h has the query for other folders.
 */
#ifndef PERCH_CONTRACT_STATE_LOCATION_H
#define PERCH_CONTRACT_STATE_LOCATION_H

#include "contract/state/layout.h"

void location_set(struct state *state, uint32_t port, uint64_t latitude,
	uint64_t longitude);
/* False: the port with this number has no location. */
bool record_of_location(const struct state *state, uint32_t number,
	struct record_location *out);
/* Return the Merkle root over the locations of all ports, by number. The
 * leaf of a port without a location is zero. */
struct hash locations_root(struct state *state);

#endif
