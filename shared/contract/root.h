/* contract/root.h -- computes the state root.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_ROOT_H
#define PERCH_CONTRACT_ROOT_H

#include "contract/state/layout.h"

/* Return the hash of all but the ports. state.h has the whole root. */
struct hash state_rest(struct state *state);

#endif
