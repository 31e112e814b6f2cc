/* contract/state/read.h -- queries on a state.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_READ_H
#define PERCH_CONTRACT_STATE_READ_H

#include "contract/state/layout.h"

/* True if a party or a node has this key, or a port still hashes with it. */
bool key_is_used(const struct state *state, const struct key *key);

#endif
