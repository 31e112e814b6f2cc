/* contract/state/fill.h -- lays out a state in its arena, and fills it.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_FILL_H
#define PERCH_CONTRACT_STATE_FILL_H

#include "contract/state/layout.h"

/* Lay out an empty state in its arena. */
void state_clear(struct state *state);
/* Add a port, a party or a node. ERR_FULL; ERR_CONFIG: there is one with the
 * same name or key, or two pads have the same name. Call state_add_node only to
 * fill a state: it cannot be rolled back, and does not update nodes_hash. */
MUST_CHECK enum err state_add_port(
	struct state *state, const struct record_port *record);
MUST_CHECK enum err state_add_party(
	struct state *state, const struct record_party *record);
MUST_CHECK enum err state_add_node(
	struct state *state, const struct record_node *record);
/* Replace a party's key (`replace_key`). The new key must be unused. */
void state_replace_key(
	struct state *state, uint32_t index, const struct key *key);
/* Drop the undo journal: nothing before this moment can be rolled back. */
void state_drop_undo(struct state *state);
/* Fill the state from the genesis. state->limits must be set. */
MUST_CHECK enum err state_fill(
	struct state *state, const struct genesis *genesis);

#endif
