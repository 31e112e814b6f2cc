/* lab/cluster/random_tx.h -- random transactions of clients. */
#ifndef PERCH_LAB_CLUSTER_RANDOM_TX_H
#define PERCH_LAB_CLUSTER_RANDOM_TX_H

#include "lab/world/world.h"

/* True if the ledger's time is ahead, and the clocks are right again. */
bool client_must_set_time(const struct sim_world *world);
/* Sign a random transaction of a random client. */
struct sim_tx *client_random_tx(struct sim_world *world);

enum { RANDOM_GROUP_MAX = 5 };
/* Sign 2 or more random transactions of an operator, which share a signature.
 * Return their number. */
size_t client_random_group(
	struct sim_world *world, struct sim_tx *out[RANDOM_GROUP_MAX]);
/* Return a transaction that fills about half a block. */
struct sim_tx *client_large_tx(struct sim_world *world);

#endif
