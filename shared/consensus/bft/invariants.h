/* consensus/bft/invariants.h -- the invariants of the state. */
#ifndef PERCH_CONSENSUS_BFT_INVARIANTS_H
#define PERCH_CONSENSUS_BFT_INVARIANTS_H

#include "consensus/bft/bft.h"

bool bft_is_consistent(const void *state);

#endif
