/* contract/state/node.h -- the list of the network's nodes.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_NODE_H
#define PERCH_CONTRACT_STATE_NODE_H

#include "contract/state/layout.h"

/* Return the position of the first node whose key is not below this one. */
uint32_t state_node_place(const struct state *state, const struct key *key);
void node_set(struct contract_node *node, const struct record_node *record);

struct hash nodes_hash(const struct state *state);

#endif
