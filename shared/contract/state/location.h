/* contract/state/location.h -- the locations of the ports.
 *
 * For shared/contract only; state.h has the query for other folders.
 */
#ifndef PERCH_CONTRACT_STATE_LOCATION_H
#define PERCH_CONTRACT_STATE_LOCATION_H

#include "contract/contract.h"
#include "contract/state/earth.h"
#include "contract/state/layout.h"

void location_set(struct state *state, uint32_t port, uint64_t latitude,
	uint64_t longitude);
/* Return a pad whose position is too far from this location of its port, or
 * NULL. */
const struct pad *location_far_pad(
	const struct port *port, struct earth_point location);
/* Refuse a point within `cm` of the location of another port than `own`, and
 * write that location to the receipt. The authority is never refused. */
enum refusal location_check_others(struct op_context *context,
	const struct port *own, struct earth_point point, uint32_t cm);
/* Write a pad's position to the receipt, as detail_former. */
void location_write_pad(struct op_context *context, const struct port *port,
	const struct pad *pad);
/* False: the port with this number has no location. */
bool record_of_location(const struct state *state, uint32_t number,
	struct record_location *out);
/* Return the Merkle root over the locations of all ports, by number. The
 * leaf of a port without a location is zero. */
struct hash locations_root(struct state *state);

#endif
