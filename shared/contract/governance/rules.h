/* contract/governance/rules.h -- the current and the planned version of the
 * rules.
 *
 * For shared/contract only; state.h has the functions for other folders.
 */
#ifndef PERCH_CONTRACT_GOVERNANCE_RULES_H
#define PERCH_CONTRACT_GOVERNANCE_RULES_H

#include "contract/internal.h"

/* At the planned height, switch to the planned version, or drop the plan if a
 * voter does not support it. */
void rules_begin(struct state *state);
void rules_set(struct state *state, struct rules rules);
/* Return a voter that does not support this version of the rules, or NULL. */
const struct contract_node *rules_unready(
	const struct state *state, uint64_t version);
void record_of_rules(const struct state *state, struct record_rules *out);
/* Load the rules of a snapshot, after all its nodes. ERR_ENCODING. */
MUST_CHECK enum err state_add_rules(
	struct state *state, const struct record_rules *record);

#endif
