/* contract/policy/record.h -- converts between a port's policy and its records,
 * for queries, the state root and snapshots.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_POLICY_RECORD_H
#define PERCH_CONTRACT_POLICY_RECORD_H

#include "contract/state/policy_layout.h"

/* Return the Merkle root over the ports' policies. A leaf is over policy_record
 * and record_usage, or zero for a port without a policy. */
struct hash policies_root(struct state *state);
void record_of_usage(const struct state *state, const struct usage *usage,
	struct record_usage *out);
/* False: the port with this number has no policy. */
bool record_of_policy(
	const struct state *state, uint32_t port, struct policy_record *out);
/* Load the policy of a port. ERR_ENCODING: the port has one already, or the
 * contract makes no such policy. */
MUST_CHECK enum err state_add_policy(struct state *state,
	const struct policy_record *record, const struct record_usage *usage);

#endif
