/* lab/world/registry.h -- every transaction and block of a run, so that the
 * checkers can tell them apart. */
#ifndef PERCH_LAB_WORLD_REGISTRY_H
#define PERCH_LAB_WORLD_REGISTRY_H

#include "world.h"

/* Return the store's copy of a block. Check a new block: sometimes its
 * signature, and always that clients or nodes signed its transactions. If a
 * check fails, call world_fail; the result may then be NULL. */
const struct sim_block *registry_block(
	struct sim_world *world, const struct block_ref *ref);
/* Return the transaction with exactly these bytes, or NULL. */
struct sim_tx *registry_tx(struct sim_world *world, struct view bytes);
/* Call this after a node lost its disk: its answers "received" no longer
 * promise anything. */
void registry_drop_promises(
	struct sim_world *world, const struct sim_node *node);
/* Sign and register a transaction. It reuses the id of `same_id` or, if that is
 * NULL, gets a new one. */
struct sim_tx *registry_sign(struct sim_world *world,
	const struct keypair *pair, uint32_t owner, struct tx *body,
	struct sim_tx *same_id);
/* The same with the id that the body has. A body that was signed before gives
 * the same transaction. */
struct sim_tx *registry_sign_with_id(
	struct sim_world *world, const struct keypair *pair, struct tx *body);
/* Sign and register 2 to SIGNED_BATCH_MAX transactions of an operator, with one
 * signature for all. */
void registry_sign_together(struct sim_world *world, struct sim_tx **out,
	uint32_t owner, struct tx *const *bodies, size_t count);

#endif
