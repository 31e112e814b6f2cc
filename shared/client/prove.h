/* client/prove.h -- check answers against signed blocks. */
#ifndef PERCH_CLIENT_PROVE_H
#define PERCH_CLIENT_PROVE_H

#include "client/internal.h"

static inline bool is_port_proof(uint8_t answer_type)
{
	return answer_type == MESSAGE_PROOF ||
	       answer_type == MESSAGE_FIRST_PROOF ||
	       answer_type == MESSAGE_WINDOW_PROOF;
}

/* Decode a block, and check that its transactions and receipts match its
 * header. `decoded` points into `bytes`. */
MUST_CHECK enum err block_check(const struct perch *client,
	struct block_ref *out, struct block *decoded, struct view bytes);
/* Check the receipt, height, index and block hash of a final status against the
 * proof that came with it: `proof` is its item of `proofs`. Set `out` to the
 * block's header. The caller checks that the receipt is its transaction's. */
MUST_CHECK enum err prove_receipt(struct perch *client, struct header *out,
	const struct tx_status *tx_status, const struct proved_status *proof,
	const struct tx_proofs *proofs);
/* Convert a block that block_check has decoded into client->block. */
void block_export(const struct perch *client, const struct block_ref *ref,
	uint64_t final_height, struct perch_block *out);
/* Store a node's report that a transaction is final, and ask for the block. */
MUST_CHECK enum err prove_start(struct perch *client, struct request *request,
	const struct tx_status *tx_status);
/* If other requests wait for the answer to the request `id`, put it into the
 * empty inbox for all of them, and return true. */
bool prove_share_answer(struct perch *client, const struct conn *conn,
	uint64_t id, struct view envelope);
/* Check the stored report about a transaction against its block, which a quorum
 * of the known voters must have signed. */
MUST_CHECK enum err prove_finish(struct perch *client,
	const struct request *request, const struct certified *certified);
/* Check that `certified` is the whole block at this height, and that a quorum
 * of the known voters has signed it. */
MUST_CHECK enum err prove_block(struct perch *client, uint64_t height,
	const struct certified *certified);
/* Decode a port's proof, a message of this type, into client->answer, and check
 * it against its header. If its own certificate proves `block`, that becomes
 * client->certified. Otherwise the caller checks that a quorum has signed it.
 */
MUST_CHECK enum err prove_port(struct perch *client, uint8_t type,
	struct view body, struct vote_statement *block);
/* True if a block with this time is so new that no restore can have lost it. */
bool prove_is_recent(time_ms block_time);

#endif
