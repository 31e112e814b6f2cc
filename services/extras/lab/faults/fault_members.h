/* lab/faults/fault_members.h -- changes of the members, their weights and the
 * engine. */
#ifndef PERCH_LAB_FAULTS_FAULT_MEMBERS_H
#define PERCH_LAB_FAULTS_FAULT_MEMBERS_H

#include "lab/world/world.h"

/* Let the authority change the members at random. Return false if the drawn
 * change is not possible now. */
bool fault_change_members(struct sim_world *world);
/* Let the authority plan a change of the engine. */
void fault_change_engine(struct sim_world *world);

#endif
