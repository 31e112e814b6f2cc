/* contract/state/mark.h -- marks the parts of the state root that must be
 * hashed again.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_MARK_H
#define PERCH_CONTRACT_STATE_MARK_H

#include "contract/state/layout.h"

/* Mark the hash of a port's or party's record as out of date. */
void mark_port(struct state *state, uint32_t port);
void mark_party(struct state *state, uint32_t party);
/* Mark the hash of the reservation's bucket as out of date. */
void mark_reservation(
	struct state *state, const struct reservation *reservation);

#endif
