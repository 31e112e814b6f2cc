/* contract/governance/protocol.h -- the current and the planned protocol
 * version.
 *
 * For shared/contract only; state.h has the functions for other folders.
 */
#ifndef PERCH_CONTRACT_GOVERNANCE_PROTOCOL_H
#define PERCH_CONTRACT_GOVERNANCE_PROTOCOL_H

#include "contract/state/layout.h"

/* From the planned height on, switch to the planned version. Drop the plan if a
 * voter does not support it. */
void protocol_begin(struct state *state);
void protocol_set(struct state *state, struct protocol protocol);
/* Return a voter that does not support this protocol version, or NULL. */
const struct contract_node *protocol_unready(
	const struct state *state, uint64_t version);
void record_of_protocol(const struct state *state, struct record_protocol *out);
/* Load the rules of a snapshot, after all its nodes. ERR_ENCODING. */
MUST_CHECK enum err state_add_protocol(
	struct state *state, const struct record_protocol *record);

#endif
