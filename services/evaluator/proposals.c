/* evaluator/proposals.c -- says which operations wait for more keys of the
 * authority.
 *
 * The state has only their hash. So the archive keeps a transaction for each
 * hash.
 */
#include "evaluator.h"

#include <string.h>

#include "clock/clock.h"

/* Bytes of one proposal's operations, so that all proposals fit in an answer.
 */
enum { OPS_BYTES_MAX = 3000 };

static struct view key_of(uint8_t out[1 + HASH_SIZE], const struct hash *ops)
{
	out[0] = 'a';
	memcpy(out + 1, ops, HASH_SIZE);
	return view_of(out, 1 + HASH_SIZE);
}

void proposals_add(
	struct archive *archive, const struct tx *tx, struct view bytes)
{
	uint8_t key[1 + HASH_SIZE];
	struct hash ops = approval_hash(tx);
	archive_put(archive, key_of(key, &ops), bytes);
}

static void add_ops(const struct archive *archive, struct proposal *proposal)
{
	uint8_t key[1 + HASH_SIZE];
	struct tx_view tx;
	size_t size = 0;
	if (tx_open(&tx, archive_get(archive, key_of(key, &proposal->hash))) !=
		ERR_OK)
		return;
	proposal->op_count = tx.body.ops_count;
	for (size_t i = 0; i < tx.body.ops_count && i < PROPOSAL_OPS_MAX; i++) {
		size += tx.body.ops[i].body.size;
		if (size <= OPS_BYTES_MAX)
			proposal->ops[proposal->ops_count++] = tx.body.ops[i];
	}
}

enum err proposals_answer(struct evaluator *evaluator,
	const struct query *query, struct wire_writer *out)
{
	struct proposals found = {.as_of = as_of_newest(evaluator)};
	(void)query;
	/* An idle ledger makes no block, so its own time can be days old. */
	state_proposals(evaluator->newest->state, clock_wall(), &found);
	for (size_t i = 0; i < found.waiting_count; i++)
		add_ops(evaluator->archive, &found.waiting[i]);
	proposals_write(out, &found);
	return ERR_OK;
}
