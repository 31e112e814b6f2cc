/* lab/faults/forge.h -- blocks and votes that a Byzantine node signs. */
#ifndef PERCH_LAB_FAULTS_FORGE_H
#define PERCH_LAB_FAULTS_FORGE_H

#include "lab/world/world.h"

/* Return a block with this header and body, signed by the Byzantine node. With
 * `must_mine`, search a new nonce first. The store does not list the block. */
const struct sim_block *forge_block(struct sim_world *world,
	const struct keypair *byzantine, const struct header *header,
	struct block *body, bool must_mine);
/* Replace the signed statement in a packet by this one, signed by its sender.
 */
void forge_vote(struct sim_world *world, struct packet *packet,
	const struct vote_statement *statement);
/* Keep a forged block. The store lists it only when an honest node accepts it.
 */
const struct sim_block *forge_keep(
	struct sim_world *world, const struct block *body);

#endif
