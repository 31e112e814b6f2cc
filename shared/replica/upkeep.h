/* replica/upkeep.h -- the work that an event of the engine can make due. */
#ifndef PERCH_REPLICA_UPKEEP_H
#define PERCH_REPLICA_UPKEEP_H

#include "replica/replica.h"

/* Change the engine, end a recovery, build blocks, and resend or request what
 * is overdue. Call this after the engine has got an event. */
void upkeep(struct replica *replica, struct replica_effects *out);

#endif
