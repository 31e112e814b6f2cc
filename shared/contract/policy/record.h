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
/* Load the policy of a port whose rank is at least *rank, and set that to the
 * next one. ERR_ENCODING: the contract makes no such policy. */
MUST_CHECK enum err state_add_policy(struct state *state, size_t *rank,
	const struct policy_record *record, const struct record_usage *usage);

#endif
