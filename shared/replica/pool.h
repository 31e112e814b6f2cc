/* replica/pool.h -- transactions that wait for a block: admitting them, sending
 * them to the leader, and checking that it orders them.
 */
#ifndef PERCH_REPLICA_POOL_H
#define PERCH_REPLICA_POOL_H

#include "replica/replica.h"

enum {
	/* Maximum of transactions of one party in a leader's block. So the
	 * block stays small, and the others do not wait long for the next
	 * one. */
	BLOCK_WALLET_TXS_MAX = 64,
	/* Maximum of waiting transactions of a party that causes much work
	 * (work_is_heavy). */
	HEAVY_WAITING_MAX = 16,
};

/* The transaction that has waited longest under the current leader. */
struct overdue_tx {
	struct key wallet;
	struct id id;
	struct key leader;
	time_ms since;
	bool reported; /* the leader was reported */
};

struct replica_pool {
	struct mempool *txs;
	uint64_t txs_added; /* transactions added so far */
	uint32_t block_txs; /* transactions of the block that was executed last
			     */
	struct work_shares shares;

	time_ms forward_at;      /* when to send waiting transactions again */
	uint64_t forward_cursor; /* position of the next transaction to send */
	struct key forward_to;   /* leader that got waiting transactions last */

	time_ms block_at;    /* when the last received block was executed */
	time_ms had_room_at; /* time of the last block that was not full */
	struct overdue_tx overdue_tx;
};

void pool_begin_step(struct replica *replica);
/* Send a transaction to the leader, or to all members if config.mesh is set or
 * the engine has no leader. */
void pool_forward(
	struct replica *replica, struct view tx, struct replica_effects *out);
/* Send the waiting transactions again with the next pool_sweep. */
void pool_resend_soon(struct replica *replica);
/* Drop waiting transactions that no block can have any more, and send
 * the rest again from time to time. */
void pool_sweep(struct replica *replica, struct replica_effects *out);
/* Add a transaction without any check. Errors: those of mempool_put. */
enum err pool_add(
	struct replica *replica, const struct tx_view *tx, bool local);
/* Handle a REPLICA_EVENT_SUBMIT. */
enum err pool_submit(struct replica *replica, const struct tx_view *tx,
	bool local, struct replica_effects *out);
/* Remove the transactions of a block from the mempool. */
void pool_remove_block(struct replica *replica, const struct block *body);
/* Note that a received block of `size` bytes was executed. */
void pool_note_block(
	struct replica *replica, const struct block *body, size_t size);
/* Take back the transactions of a reverted block. */
void pool_return_block(struct replica *replica, const struct block *body);
/* Return the time from which a block can have a transaction that waits, as far
 * as the shares of work decide. INT64_MAX: none waits. */
time_ms pool_first_tx_at(const struct replica *replica);
/* True if the next block can have a transaction that waits. */
bool pool_has_txs(const struct replica *replica);
/* Report a leader that leaves out a waiting transaction. True: it still does,
 * so the engine must reject it. */
bool pool_watch_leader(struct replica *replica, struct replica_effects *out);

#endif
