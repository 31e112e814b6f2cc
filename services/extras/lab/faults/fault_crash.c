/* lab/faults/fault_crash.c -- faults that wait for an event of their node, and
 * lost disks. */
#include "fault_crash.h"

#include <string.h>

#include "lab/world/registry.h"
#include "lab/world/world.h"

bool fault_sync_fails(struct sim_world *world, struct sim_node *node)
{
	bool armed = world->fault.sync_fails[node->number];
	world->fault.sync_fails[node->number] = false;
	return armed;
}

void fault_restart_later(struct sim_world *world, struct sim_node *node)
{
	int64_t after = world_between(world, 20000, 12000 * world->election_ms);
	world_plan(world, after, PLAN_START, node->number, node->incarnation);
}

/* Crash a node that just voted for another one, and restart it within 50 ms,
 * while candidates still ask for votes. */
void fault_on_vote(struct sim_world *world, struct sim_node *node)
{
	if (!world->fault.crash_after_vote[node->number] ||
		node->status.role == ENGINE_CANDIDATE ||
		world->result != RESULT_PASSED)
		return;
	world->fault.crash_after_vote[node->number] = false;
	node_crash(world, node, false);
	world_plan(world, world_between(world, 100, 50000), PLAN_START,
		node->number, node->incarnation);
}

/* Sometimes erase the disk of a node that left, as its operator is allowed to.
 * The node thereby loses its last vote: if it joins again, it could vote twice
 * in a term. Still, this elects no second leader. A candidate that counts this
 * vote lacks the block by which the node left. A majority of the other voters
 * has that block and rejects the candidate. */
void fault_on_leave(struct sim_world *world, uint32_t number)
{
	if (world_chance(world, 500))
		world_plan(world, world_between(world, 0, 500000), PLAN_WIPE,
			number, 0);
}

void fault_lose_disk(
	struct sim_world *world, struct sim_node *node, bool back_up)
{
	node_crash(world, node, false);
	node->received_count = 0;
	node->lost_disks++;
	node->durable_final = 0;
	node->certificate = node->justified = view_of(NULL, 0);
	memset(node->changes, 0, sizeof(node->changes));
	node->change_count = 0;
	registry_drop_promises(world, node);
	disk_lose(&node->disk, back_up);
	memset(&node->status, 0, sizeof(node->status));
	world_note(world, node, NOTE_WIPE, back_up, 0, 0);
}
