/* contract/chain.h -- a state and the blocks that lead to it.
 *
 * The functions build the next block, connect a given one, and revert the
 * latest ones. The replica (and so node and simulator), the evaluator and the
 * observer use them.
 */
#ifndef PERCH_CONTRACT_CHAIN_H
#define PERCH_CONTRACT_CHAIN_H

#include "contract/contract.h"
#include "contract/work.h"
#include "ledger/mempool.h"

struct chain_tip {
	uint64_t height;
	struct hash hash; /* the block's hash; at height 0, the network id */
	time_ms time;
};

/*
 * Minimum size of the undo journal: it must hold all changes of one block, or
 * an invalid block could not be reverted. state/undo.h keeps each block below
 * this. Only the part that is used takes memory.
 */
enum { CHAIN_JOURNAL_BYTES_MIN = 64 << 20 };

struct chain; /* opaque; the caller provides chain_bytes() zeroed bytes */

size_t chain_bytes(void);
/* Create a chain at height 0, which borrows `state` and `genesis`. `number` is
 * the engine's (struct engine_ops), and must be in the header of each block. */
struct chain *chain_init(void *memory, struct state *state,
	const struct genesis *genesis, uint8_t number);

/* False if the next block has a protocol version that this release does not
 * support. Only a newer release can continue then. */
bool chain_supports_next(const struct chain *chain);
/* False if the tip has the last time that a block can have. Protocol versions 1
 * and 2 allow that. */
bool chain_has_time_left(const struct chain *chain);

/* Charge these accounts for each transaction that is executed from now on. */
void chain_share_work(struct chain *chain, struct work_shares *shares);

struct chain_tip chain_tip(const struct chain *chain);
/* Find the time that a block on top of this block must exceed. False: the block
 * is not in the chain, or so old that it cannot be reverted any more. */
bool chain_time_floor(const struct chain *chain, uint64_t height,
	const struct hash *hash, time_ms *floor);
struct state *chain_state(const struct chain *chain);

/* Input for the next block's header and content. */
struct chain_template {
	time_ms now; /* wanted block time; raised if not after the parent's */
	const struct keypair *proposer;
	struct view engine;   /* the engine's data in the block header */
	bool member_free;     /* the block is allowed to change the nodes */
	bool may_reset_nodes; /* the block is allowed to have a reset_nodes */
	size_t txs_max;
	uint32_t wallet_txs_max; /* maximum of one wallet's transactions; 0: any
				  */
};

/*
 * Build, execute and sign the next block from the pool's transactions, whose
 * wallets take turns, and move the tip to it. A block without transactions is
 * valid. This release must support the block's protocol version, and the chain
 * must have time left (CHECK).
 *
 * Transactions that can have no effect (executed before, or not valid at this
 * time) are removed from the pool; those in the block stay in the pool, and so
 * do those of a wallet that has used up its share of work, or whose quota may
 * be full of overdue reservations (contract_should_wait). A change of nodes or
 * of their weights gets a block of its own. A `reset_nodes`, which removes all
 * nodes but one, is taken only if the proposer is the node that stays. `out`
 * holds BLOCK_BYTES_MAX, and `block` borrows from it. Changes of reservations
 * are added to `transitions`, if that is not NULL.
 */
void chain_build(struct chain *chain, struct mempool *pool,
	const struct chain_template *template, uint8_t *out,
	struct block_ref *block, struct transitions *transitions);

/* True if a `reset_nodes` in the pool would leave this node as the only one. To
 * find out whether enough keys of the authority have signed it, the function
 * executes it in a dry run, and reverts that. */
bool chain_has_reset_nodes(struct chain *chain, const struct mempool *pool,
	const struct key *node, time_ms now);
/* True if fewer keys than must agree have a `reset_nodes` in the pool. */
bool chain_reset_lacks_keys(
	const struct chain *chain, const struct mempool *pool);

/*
 * Execute a block on the tip. The caller has verified all signatures. On an
 * error nothing has changed. ERR_VERSION: this release does not support the
 * block's protocol version. ERR_PARENT: the block is not the tip's child, or is
 * of another chain. ERR_TIME: it is not later than its parent, or jumps beyond
 * 2090-01-01. ERR_ROOT: a receipt, or the root of transactions, receipts or
 * state, differs.
 * ERR_ENCODING, ERR_KEY: the block or the key of a wallet is malformed.
 * ERR_REPLAY, ERR_EXPIRED, ERR_FULL: one of the transactions is not allowed in
 * this block.
 */
MUST_CHECK enum err chain_connect(struct chain *chain,
	const struct block_ref *block, struct transitions *transitions);

/* Revert the blocks above `height`. CHECKs that `height` is at least
 * chain_undo_limit. */
void chain_disconnect(struct chain *chain, uint64_t height);

/* Mark the blocks up to `height` as final. They are never reverted, so their
 * undo history is not needed any more. */
void chain_set_final(struct chain *chain, uint64_t height);

/* Drop the undo history of the blocks up to `height`, although they are not
 * final. */
void chain_drop_undo(struct chain *chain, uint64_t height);

/* Return the lowest height that chain_disconnect can go back to. */
uint64_t chain_undo_limit(const struct chain *chain);

/* Continue from a snapshot that is loaded into the state already. `tip` is the
 * last block that it includes, and must match the state (CHECK). */
void chain_reset(struct chain *chain, struct chain_tip tip);

#endif
