/* node/io/verify.h -- verifying the signatures of transactions and blocks.
 */
#ifndef PERCH_NODE_IO_VERIFY_H
#define PERCH_NODE_IO_VERIFY_H

#include "io_state.h"

/* Verify the signatures in the blocks of a REPLICA_EFFECT_VERIFY, except those
 * that were verified before. */
void io_verify_save(struct io *io, const struct replica_effect *effect);
/* Queue a client's transaction, to verify its signature. The client's
 * authenticated key takes the turn (zeros: not enrolled; NULL: the wallet).
 * ERR_BUSY: the client has used up its share. Others are those of tx_open. */
MUST_CHECK enum err io_queue_tx(struct io *io, const struct share *client,
	struct view tx, uint64_t token);
/* The same for a transaction that a member has forwarded. ERR_ROLE: the wallet
 * is not registered. ERR_SIGNATURE: the member has sent too many invalid
 * signatures. */
MUST_CHECK enum err io_queue_forwarded(
	struct io *io, const struct peer *peer, struct view tx);
void io_verify_queued(struct io *io);

#endif
