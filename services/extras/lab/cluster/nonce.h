/* lab/cluster/nonce.h -- searching for a real proof of work. */
#ifndef PERCH_LAB_CLUSTER_NONCE_H
#define PERCH_LAB_CLUSTER_NONCE_H

#include "lab/world/world.h"

/* Search a nonce with which the header meets its target. `*extra` gets the
 * extra nonce that belongs to it. */
uint32_t nonce_search(
	struct sim_world *world, const struct mining *mining, uint64_t *extra);

#endif
