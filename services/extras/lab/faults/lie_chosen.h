/* lab/faults/lie_chosen.h -- the lies that a person chooses in the laboratory.
 */
#ifndef PERCH_LAB_FAULTS_LIE_CHOSEN_H
#define PERCH_LAB_FAULTS_LIE_CHOSEN_H

#include "lab/world/world.h"

/* End all lies, and free their memory. */
void lie_clear(struct lies *lies);
/* Let a node lie in this way from now on. The checkers never trust it again. */
void lie_choose(struct sim_world *world, uint32_t node, enum lie_way way);
/* Like lie_change_packet, in the chosen way. */
bool lie_send(struct sim_world *world, struct packet *packet);
/* Change a packet that arrives at a node. Return false if it is dropped. */
bool lie_receive(struct sim_world *world, struct packet *packet);
/* Return the block that a Byzantine node sends in place of this one, which may
 * be the same. */
const struct sim_block *lie_chosen_block(struct sim_world *world,
	uint32_t byzantine, const struct sim_block *block);
bool lie_has_forged(const struct lies *lies, const struct hash *hash);

#endif
