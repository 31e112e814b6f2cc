/* lab/faults/fault_crash.h -- faults that wait for an event of their node, and
 * lost disks. */
#ifndef PERCH_LAB_FAULTS_FAULT_CRASH_H
#define PERCH_LAB_FAULTS_FAULT_CRASH_H

#include "lab/world/world.h"

/* True if the sync that is due now must fail. */
bool fault_sync_fails(struct sim_world *world, struct sim_node *node);
/* Crash the node right after it voted, if the fault "vote-crash" waits for
 * this. */
void fault_on_vote(struct sim_world *world, struct sim_node *node);
/* After a node left the cluster: sometimes erase its disk. */
void fault_on_leave(struct sim_world *world, uint32_t number);
/* Stop the node, and replace its disk by an empty one or by the last backup. */
void fault_lose_disk(
	struct sim_world *world, struct sim_node *node, bool back_up);
void fault_restart_later(struct sim_world *world, struct sim_node *node);

#endif
