/* contract/state/read.h -- queries on a state.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_READ_H
#define PERCH_CONTRACT_STATE_READ_H

#include "contract/state/layout.h"

/* Check that a key is new. EXISTS: a party, a device or a node has it, or
 * reservations are still hashed with it (rekey.h). KEY_RETIRED: it was removed
 * or replaced. */
enum refusal key_check_unused(const struct state *state, const struct key *key);

#endif
