/* ledger/mempool.h -- transactions that wait for a block.
 *
 * The number of transactions and their bytes are limited, and a full pool
 * refuses new ones. Parties take turns: one that sends thousands at once does
 * not delay the others. The pool works in the caller's memory and reads no
 * clock.
 */
#ifndef PERCH_LEDGER_MEMPOOL_H
#define PERCH_LEDGER_MEMPOOL_H

#include "ledger/block.h"
#include "ledger/fair_queue.h"

enum { MEMPOOL_TXS_MAX = 10000, MEMPOOL_BYTES_MAX = 16 << 20 };

struct mempool; /* opaque */

/* Return the bytes of memory that a pool with these limits needs. */
size_t mempool_bytes(uint32_t txs_max, size_t bytes_max);
/* Make a pool in mempool_bytes(...) bytes of zeroed memory, which must be
 * aligned to 64. */
struct mempool *mempool_init(void *memory, uint32_t txs_max, size_t bytes_max);

/* Copy a verified transaction into the pool. ERR_EXISTS: (wallet, id) is here
 * with the same content; ERR_REPLAY: with other content; ERR_BUSY: the pool is
 * full. `local`: this node must forward the transaction to the leader. It is
 * stored even with ERR_EXISTS. `party`: that of the wallet's share. */
MUST_CHECK enum err mempool_put(struct mempool *pool, const struct tx_view *tx,
	const struct key *party, bool local);

/* True if transaction (wallet, id) waits here. Set `tx_hash` to its hash. */
bool mempool_find(const struct mempool *pool, const struct key *wallet,
	const struct id *id, struct hash *tx_hash);

/* True if exactly these bytes wait here. Then their signature was verified. */
bool mempool_contains(const struct mempool *pool, const struct tx_view *tx);

/* Remove transaction (wallet, id), if it is here. */
void mempool_remove(
	struct mempool *pool, const struct key *wallet, const struct id *id);

uint32_t mempool_count(const struct mempool *pool);
size_t mempool_bytes_used(const struct mempool *pool);
/* Return how much of the pool counts against a wallet. */
struct fair_queue_use mempool_used_by(
	const struct mempool *pool, const struct share *share);

/* Walk over the pool in order of arrival. `cursor` starts at 0, and stays valid
 * when transactions are added or removed. mempool_next returns false at the
 * end; `out` borrows from the pool until the next mempool_put. */
struct mempool_item {
	struct view bytes; /* the signed transaction */
	struct key wallet;
	struct id id;
	struct hash hash;
	time_ms valid_until;
	bool local;
	bool is_emergency; /* tx_is_emergency */
	bool is_urgent;    /* tx_is_urgent */
	bool has_reset;    /* an operation is `reset_nodes` */
};
bool mempool_next(
	const struct mempool *pool, uint64_t *cursor, struct mempool_item *out);

/* Walk over the pool in turns, as fair_queue_next does: the first transaction
 * of each party, then the second of each, and so on. */
struct fair_queue_walk mempool_walk_first(const struct mempool *pool);
bool mempool_walk_next(const struct mempool *pool, struct fair_queue_walk *walk,
	struct mempool_item *out);

#endif
