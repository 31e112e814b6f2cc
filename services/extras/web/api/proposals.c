/* web/api/proposals.c -- operations that wait for more keys of the authority.
 *
 * The state has only their hash. So perch-web keeps one transaction for each
 * hash, from the blocks that it executes. It needs no evaluator, but it lacks
 * the operations that were last signed before its first state.
 */
#include "proposals.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "contract/contract.h"
#include "contract/refusal.h"
#include "gen/policy.h"
#include "service/op_text.h"
#include "web/request.h"

/* A transaction whose operations wait, or have waited, for more keys. */
struct proposed_tx {
	struct hash ops; /* approval_hash */
	size_t size;     /* 0: unused */
	uint8_t bytes[TX_BYTES_MAX];
};

static bool is_waiting(const struct proposals *all, const struct hash *ops)
{
	for (size_t i = 0; i < all->waiting_count; i++) {
		if (memcmp(&all->waiting[i].hash, ops, sizeof(*ops)) == 0)
			return true;
	}
	return false;
}

static const struct proposed_tx *find_tx(
	const struct web *web, const struct hash *ops)
{
	for (size_t i = 0; web->proposed != NULL && i < PROPOSALS_WAITING_MAX;
		i++) {
		const struct proposed_tx *kept = &web->proposed[i];
		if (kept->size > 0 &&
			memcmp(&kept->ops, ops, sizeof(*ops)) == 0)
			return kept;
	}
	return NULL;
}

/* Keep a transaction in the place of one that waits no longer. There is such a
 * place, because the state has as many. */
static void keep_tx(
	struct web *web, const struct proposals *all, const struct tx_view *tx)
{
	struct hash ops = approval_hash(&tx->body);
	if (!is_waiting(all, &ops) || find_tx(web, &ops) != NULL)
		return;

	if (web->proposed == NULL)
		web->proposed =
			calloc(PROPOSALS_WAITING_MAX, sizeof(*web->proposed));
	CHECK(web->proposed != NULL && tx->bytes.size <= TX_BYTES_MAX);

	struct proposed_tx *place = web->proposed;
	while (place->size > 0 && is_waiting(all, &place->ops)) {
		place++;
		CHECK(place < web->proposed + PROPOSALS_WAITING_MAX);
	}

	place->ops = ops;
	place->size = tx->bytes.size;
	memcpy(place->bytes, tx->bytes.data, tx->bytes.size);
}

void proposals_take(struct web *web, const struct perch_block *block)
{
	static struct block body;
	struct receipt receipt;
	struct proposals all;
	struct tx_view tx;

	state_proposals(web->replay.state, block->time, &all);
	if (all.waiting_count == 0)
		return;

	CHECK(block_decode(&body, view_of(block->bytes, block->size)) ==
		ERR_OK);
	for (size_t i = 0; i < body.txs_count; i++) {
		if (receipt_decode(&receipt, body.receipts[i]) == ERR_OK &&
			receipt.code == REFUSAL_APPROVALS &&
			tx_open(&tx, body.txs[i]) == ERR_OK)
			keep_tx(web, &all, &tx);
	}
}

/* kept: the transaction that has the operations; NULL: not known. */
static void put_ops(struct json *json, const struct proposed_tx *kept)
{
	char text[OP_TEXT_SIZE];
	struct tx_view tx = {0};
	if (kept != NULL)
		CHECK(tx_open(&tx, view_of(kept->bytes, kept->size)) == ERR_OK);
	json_number(json, "op_count", (int64_t)tx.body.ops_count);
	json_array(json, "ops");
	for (size_t i = 0; i < tx.body.ops_count && i < PROPOSAL_OPS_MAX; i++) {
		const struct op *op = &tx.body.ops[i];
		json_text(json, NULL,
			op_text(text, (unsigned)op->kind, op->body));
	}
	json_end(json);
}

static void put_proposal(struct json *json, const struct web *web,
	const struct proposal *proposal)
{
	json_object(json, NULL);
	json_hex(
		json, "hash", view_of(&proposal->hash, sizeof(proposal->hash)));
	json_number(json, "until", (int64_t)proposal->until);

	json_array(json, "approvers");
	for (size_t i = 0; i < proposal->approvers_count; i++) {
		const struct approver *at = &proposal->approvers[i];
		json_object(json, NULL);
		json_view(json, "name", at->name);
		json_hex(json, "key", view_of(&at->key, sizeof(at->key)));
		json_end(json);
	}
	json_end(json);

	put_ops(json, find_tx(web, &proposal->hash));
	json_end(json);
}

static void serve_proposals(struct http_request *request)
{
	struct web *web = web_of(request);
	struct proposals all;
	struct json *json = json_start();
	if (!put_as_of(request, json))
		return;
	/* An idle ledger makes no block, so its own time can be days old. */
	state_proposals(web->replay.state, clock_wall(), &all);
	json_number(json, "needed", (int64_t)all.needed);
	json_array(json, "proposals");
	for (size_t i = 0; i < all.waiting_count; i++)
		put_proposal(json, web, &all.waiting[i]);
	json_end(json);
	web_answer(request, json);
}

const struct web_route routes_proposals[] = {
	{{"GET", "/api/v1/proposals"}, serve_proposals},
	{{0}},
};
