/* contract/emergency_priority.h -- which emergencies the ledger puts first, for
 * programs that explain a wait. booking/emergency.c has the rule. */
#ifndef PERCH_CONTRACT_EMERGENCY_PRIORITY_H
#define PERCH_CONTRACT_EMERGENCY_PRIORITY_H

#include "contract/state.h"

/* True if the reservation is an emergency for which the other flights of its
 * pad group must wait. */
bool emergency_has_priority(const struct state *state, const struct id *id);

#endif
