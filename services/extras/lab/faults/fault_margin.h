/* lab/faults/fault_margin.h -- how many more nodes may fail, so that a quorum
 * is left. */
#ifndef PERCH_LAB_FAULTS_FAULT_MARGIN_H
#define PERCH_LAB_FAULTS_FAULT_MARGIN_H

#include "lab/world/world.h"

/* True if any change of a member or a weight can still become final. Changes
 * overtake each other, so an earlier one may follow the last one. */
bool fault_members_may_change(const struct sim_world *world);
/* Return the number of voters that lack blocks which they acknowledged. */
size_t fault_incomplete_voters(const struct sim_world *world);
/* Return the weight of a voter as a part of fault_spare_votes. One without a
 * vote may get one, so it counts, too. */
size_t fault_votes_of(const struct sim_world *world, size_t number);
/* Return how much weight can fail, besides silent Byzantine nodes, while the
 * rest is still a quorum. Each Byzantine node may have the greatest weight. */
size_t fault_spare_of(
	const struct sim_world *world, const uint32_t *weights, size_t count);
/* Return the smallest such weight according to any node's log, because a change
 * of members counts as soon as one log has it. */
size_t fault_spare_votes(const struct sim_world *world);
/* True if the node may lose blocks: the voters that lack no blocks must still
 * be a quorum, also after a change of members that is pending. */
bool fault_may_lose(const struct sim_world *world, const struct sim_node *node);

#endif
