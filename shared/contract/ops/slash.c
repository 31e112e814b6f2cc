/* contract/ops/slash.c -- `slash`: a voter that signed twice loses its weight.
 *
 * An honest voter casts each vote of a round only once. So two signatures are a
 * proof against a voter, whoever sends them. The proof stays valid for ever: a
 * voter that gets a new weight can be slashed again. It needs a new key.
 *
 * After all nodes have restored a backup, honest voters sign other blocks at
 * the same heights, and whoever has the old certificates can "prove" that each
 * has signed twice. So enough voters keep their weight in any case.
 *
 * To verify signatures takes time. So the ledger verifies one proof in a block
 * at most: the block has no other transaction, and the transaction no other
 * operation. A false proof shares a block with others, and is refused there
 * without being verified. Its refusal is EVIDENCE with or without that check,
 * because a false proof can be alone in a block by chance, and other nodes then
 * verify it.
 */
#include "contract/governance/weight.h"

#include "contract/rule_changes.h"
#include "gen/operations.h"
#include "ledger/vote.h"

/* Versions 1 and 2 could not decode a statement of more than 88 bytes. Any
 * statement with a voter set is longer. */
static bool can_decode(
	const struct state *state, const struct double_signing *evidence)
{
	enum { STATEMENT_BYTES_MAX_V2 = 88 };

	if (!rule_active(state, RULE_VOTER_SETS))
		return evidence->first.size <= STATEMENT_BYTES_MAX_V2 &&
		       evidence->second.size <= STATEMENT_BYTES_MAX_V2;
	return true;
}

/* Read the evidence, and find the place of the voter that it is about. False:
 * it is about another chain, not about votes, or the signer has no weight. */
static bool find_culprit(const struct state *state, struct view bytes,
	struct double_signing *evidence, uint32_t *place)
{
	struct vote_statement statement;

	return double_signing_decode(evidence, bytes) == ERR_OK &&
	       can_decode(state, evidence) &&
	       vote_statement_decode(&statement, evidence->first) == ERR_OK &&
	       statement.chain == state->chain && statement.round > 0 &&
	       voter_find(state, &evidence->signer, place) &&
	       state->nodes[*place].weight > 0;
}

static bool is_proved(
	const struct state *state, const struct double_signing *evidence)
{
	work_add(state, 2 * WORK_SIGNATURE);
	return double_signing_verify(evidence, &state->network) == ERR_OK;
}

bool slash_is_due(const struct state *state, const struct tx *tx)
{
	struct op_slash slash;
	struct double_signing evidence;
	uint32_t place;

	return votes_have_weights(state) && tx->ops_count == 1 &&
	       op_slash_decode(&slash, tx->ops[0].body) == ERR_OK &&
	       find_culprit(state, slash.evidence, &evidence, &place) &&
	       weight_can_end(state, place) && is_proved(state, &evidence);
}

enum refusal op_slash_apply(
	struct op_context *context, const struct op_slash *op)
{
	struct state *state = context->state;
	struct double_signing evidence;
	uint32_t place;

	if (context->tx->body.ops_count > 1)
		return REFUSAL_MALFORMED;
	if (!votes_have_weights(state))
		return REFUSAL_ONE_VOTE;
	if (!find_culprit(state, op->evidence, &evidence, &place))
		return REFUSAL_EVIDENCE;
	if (!weight_can_end(state, place))
		return REFUSAL_UNBALANCED;
	if (!*context->member_free || !is_proved(state, &evidence))
		return REFUSAL_EVIDENCE;
	weight_set(state, place, 0);
	*context->member_free = false;
	return REFUSAL_GRANTED;
}
