/* contract/governance/approvals.h -- operations that need several keys of the
 * authority.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_GOVERNANCE_APPROVALS_H
#define PERCH_CONTRACT_GOVERNANCE_APPROVALS_H

#include "contract/state/layout.h"

/* True if this transaction needs several keys of the authority. */
bool approvals_apply(const struct op_context *context);
/* If the authority has signed this transaction, record with which of its keys.
 * GRANTED: the transaction can be executed now. APPROVALS: more keys must sign
 * the same operations. */
enum refusal approvals_check(const struct op_context *context);
/* Remove a key from a pending approval. False: that has no such key. */
bool approval_withdraw(
	struct state *state, const struct hash *ops, const struct key *signer);
/* True if the ledger has this signer's approval of these operations. */
bool approval_is_stored(const struct state *state, const struct tx *tx);
/* Return how many keys the authority has, without suspended keys. */
uint32_t authority_key_count(const struct state *state);

void record_of_approvals(
	const struct state *state, struct record_approvals *out);
MUST_CHECK enum err state_add_approvals(
	struct state *state, const struct record_approvals *record);

#endif
