/* consensus/pow/invariants.h -- the invariants of the state. */
#ifndef PERCH_CONSENSUS_POW_INVARIANTS_H
#define PERCH_CONSENSUS_POW_INVARIANTS_H

#include "consensus/pow/state.h"

bool pow_is_consistent(const void *state);

#endif
