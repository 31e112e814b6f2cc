/* replica/replica.h -- a node's logic without I/O: engine, chain and mempool.
 *
 * A replica carries out the effects of its engine that concern the ledger:
 * build, execute, revert and finalise blocks. All other effects (send, save,
 * timer) become effects for the caller. The node and the simulator run the same
 * replica, so tests in the simulator cover the code that runs in production. No
 * function does I/O, reads a clock, starts a thread or allocates: the caller
 * provides the memory.
 */
#ifndef PERCH_REPLICA_REPLICA_H
#define PERCH_REPLICA_REPLICA_H

#include "base/rounds.h"
#include "replica/effect.h"
#include "replica/limits.h"
#include "contract/chain.h"
#include "ledger/vote.h"

struct replica; /* opaque */

enum replica_mine {
	MINE_ALWAYS,
	MINE_DEMAND, /* mine while transactions wait or are not final yet */
	MINE_NEVER,
};

struct replica_config {
	/* The first engine of the ledger. The authority can change it later
	 * (`set_engine`), unless it mines. */
	const struct engine_ops *engine;
	const struct genesis *genesis; /* must outlive the replica */
	const struct keypair *self;    /* must outlive the replica */
	struct replica_limits limits;
	time_ms election_ms, heartbeat_ms;
	time_ms skew_ms;       /* maximum lead of a block's time over clock */
	uint64_t lost_height;  /* highest acknowledged block that was lost */
	uint64_t final_height; /* final height before the restart */
	bool must_recover;
	struct restored restored;
	/* The newest record of a REPLICA_SAVE, or empty. It is copied. */
	struct view record;
	bool mesh; /* send transactions to all members, not only the leader */
	enum replica_mine mine; /* when to mine, if the engine mines */
};

size_t replica_bytes(const struct replica_config *config);
/* Set up a replica in replica_bytes(config) bytes of zeroed memory (calloc or
 * mmap). ERR_CONFIG, ERR_FULL: the genesis is invalid or too large. */
MUST_CHECK enum err replica_init(struct replica **out, void *memory,
	const struct replica_config *config);

/* ---- restoring: first the snapshot, if any, then the blocks in order ---- */
MUST_CHECK enum err replica_restore_snapshot(struct replica *replica,
	const struct block_ref *block, struct view bytes);
MUST_CHECK enum err replica_restore_block(
	struct replica *replica, struct view bytes);

/* True if the log has lost the last block of an earlier engine. The earlier
 * engine must not vote again, so this node must recover (must_recover). */
bool replica_lost_epoch(const struct replica *replica);
/* True if this statement is about a block that was lost when all nodes restored
 * a backup (base/rounds.h). */
bool replica_has_lost(
	const struct replica *replica, const struct vote_statement *statement);
/* Return the highest block that a node may have signed, according to its newest
 * record. first_engine: as in the configuration; it does not mine. */
uint64_t replica_signed_height(
	const struct engine_ops *first_engine, struct view record);

/* Each function below that takes `out` clears it first and then fills it. */
struct tick {
	time_ms now;  /* monotonic clock */
	time_ms wall; /* UTC, for block time */
	uint64_t random;
	/* `wall` may be far ahead: make no block, because the ledger's time
	 * does not go back by itself. */
	bool clock_unconfirmed;
};
void replica_start(struct replica *replica, const struct tick *tick,
	struct replica_effects *out);
void replica_timer(struct replica *replica, const struct tick *tick,
	struct replica_effects *out);
/* Handle an engine's message with the blocks attached to it. ERR_*: the message
 * is refused (malformed, too far in the future), and the sender is at fault. If
 * the sender is the leader, this node stops following it. */
MUST_CHECK enum err replica_receive(struct replica *replica,
	const struct tick *tick, const struct key *from, struct view message,
	const struct view *blocks, size_t block_count,
	struct replica_effects *out);
/* Pass an event to the engine: EVENT_SAVED, EVENT_READ, EVENT_COMPACTED,
 * EVENT_TRANSFER, EVENT_ABSTAIN or EVENT_SUBMIT. Repeat EVENT_ABSTAIN while the
 * clock is wrong. Send EVENT_SUBMIT once after a batch of submissions, so that
 * the batch makes one block. */
void replica_event(struct replica *replica, const struct tick *tick,
	struct event event, struct replica_effects *out);
/* Execute the blocks of the last REPLICA_SAVE. Call this again and again, each
 * time after all effects were carried out, until it returns false: then nothing
 * is left to execute, and `out` is unchanged. */
bool replica_execute(struct replica *replica, struct replica_effects *out);
/* Report an invalid signature (a proposer's or a wallet's) in this block of a
 * SAVE. An EVENT_SAVED for that SAVE is still allowed. False: another leader
 * has replaced the block meanwhile; nothing has changed, also not `out`. */
bool replica_bad_signature(struct replica *replica, const struct tick *tick,
	uint64_t height, const struct hash *hash, struct replica_effects *out);
/* Return the task of the REPLICA_FETCH that waits for replica_fetched, or 0. */
uint64_t replica_fetching(const struct replica *replica);
/* True if the state that was fetched for this task can replace the present one.
 * header: that of its block. Call this before anything on disk is replaced. If
 * this node has missed a change of the engine, it accepts only a state from
 * after the change. A member could invent a change, and send an old state. */
bool replica_accepts(const struct replica *replica, const struct state *state,
	const struct header *header);
/* Install a fetched state. If the bytes are not the state of that block
 * (ERR_ROOT, ERR_ENCODING, ERR_FULL in a REPLICA_HALT), this node must stop and
 * restart from its log. */
void replica_fetched(struct replica *replica, const struct tick *tick,
	uint64_t task, const struct block_ref *block, struct view bytes,
	struct replica_effects *out);
/* Complete a block with the nonce that a miner found for this task. False: the
 * hash is above the target. A nonce for an older task changes nothing. */
bool replica_mined(struct replica *replica, const struct tick *tick,
	uint64_t task, uint64_t extra, uint32_t nonce,
	struct replica_effects *out);
/* Handle the answer to a REPLICA_ETCD, with the blocks that are in etcd. ERR_*:
 * this block and the later ones are not used. ERR_TIME: the block's time is too
 * far ahead of this clock. */
MUST_CHECK enum err replica_etcd_answer(struct replica *replica,
	const struct tick *tick, const struct etcd_answer *answer,
	const struct view *blocks, size_t block_count,
	struct replica_effects *out);
/* Add a transaction whose signature was verified. ERR_OK: it waits for a block.
 * ERR_EXISTS: the same transaction waits already or is in a block (see
 * replica_tx_status). ERR_REPLAY, ERR_EXPIRED, ERR_ROLE, ERR_TEXT,
 * ERR_ENCODING, ERR_BUSY: refused. `local`: a client of this node sent it. This
 * function builds no block: see EVENT_SUBMIT. */
MUST_CHECK enum err replica_submit(struct replica *replica,
	const struct tick *tick, const struct tx_view *tx, bool local,
	struct replica_effects *out);

/* ---- precommits and prevotes: signatures under blocks ---- */

/* Verify and collect a peer's message `precommit`. ERR_ENCODING, ERR_LENGTH,
 * ERR_NETWORK (another chain), ERR_SIGNATURE: the sender is at fault. */
MUST_CHECK enum err replica_precommit(struct replica *replica,
	const struct tick *tick, const struct key *from, struct view message,
	struct replica_effects *out);
/* Answer a peer that lacks signatures of the block at `height`: send it the
 * signatures of the newest certified block. */
void replica_precommit_query(struct replica *replica, const struct tick *tick,
	const struct key *from, uint64_t height, struct replica_effects *out);
/* Collect a precommit that this node signed. It will sign no other block at
 * that height. */
void replica_signed(struct replica *replica, const struct tick *tick,
	const struct signed_vote *own, struct replica_effects *out);
/* Collect the signatures of a stored certificate again, after a restart. */
MUST_CHECK enum err replica_restore_certificate(struct replica *replica,
	const struct tick *tick, struct view bytes,
	struct replica_effects *out);
/* Request a certificate of this statement. REPLICA_CERTIFIED follows now, or
 * when enough voters have signed. `strict`: also require a quorum of the
 * genesis' voters, if that many still vote. */
void replica_certify(struct replica *replica, const struct tick *tick,
	const struct vote_statement *statement, bool strict,
	struct replica_effects *out);
/* True if this certificate has enough signatures of the current voters, and
 * enough of the genesis' voters, if that many still vote. Then a client that
 * has only the genesis can verify it, too. */
bool replica_certificate_suffices(
	const struct replica *replica, struct view certificate);
/* Verify and collect a peer's message `prevote`. The errors are those of
 * replica_precommit. */
MUST_CHECK enum err replica_prevote(struct replica *replica,
	const struct tick *tick, const struct key *from, struct view message,
	struct replica_effects *out);
/* Report that the certificate of a REPLICA_JUSTIFIED is durable. Also call this
 * once after a restart. */
MUST_CHECK enum err replica_justified(struct replica *replica,
	const struct tick *tick, struct view bytes,
	struct replica_effects *out);
/* Return the current voters, and how many of them must sign. */
void replica_signers(const struct replica *replica, struct signers *out);
/* True if this member's signature counts at `height`: it is a voter, or it was
 * one before the block at `height` changed the members. */
bool replica_may_sign(const struct replica *replica, uint64_t height,
	const struct key *member);
/* True if a block that this node has signed can lose against another one: etcd
 * can lose it, or a lying leader can give most nodes a second block. */
bool replica_may_lose_signed(const struct replica *replica);
/* True if this node may have signed another block than the final one at this
 * height. A second signature there would be evidence against it. */
bool replica_signed_another(const struct replica *replica, uint64_t height);

/* ---- reading the replica ---- */
void replica_status(const struct replica *replica, struct engine_status *out);
/* Return the epoch of the engine that runs now. */
struct epoch replica_epoch(const struct replica *replica);
/* Return the height after which the engine's log begins. */
uint64_t replica_log_base(const struct replica *replica);
const struct chain *replica_chain(const struct replica *replica);
uint64_t replica_final(const struct replica *replica);
/* The newest final block, and the root of the state after it. Before any block
 * is final, this is the genesis. */
struct replica_head {
	struct chain_tip tip;
	struct hash state_root;
};
void replica_final_head(
	const struct replica *replica, struct replica_head *out);
struct mempool *replica_mempool(struct replica *replica);
/* If all waiting transactions are of wallets that have used up their share of
 * work, return when an EVENT_SUBMIT is due for the first one. Else INT64_MAX.
 */
time_ms replica_share_due(const struct replica *replica);
/* Return a recent block from the cache. The bytes are valid until the next
 * step. */
bool replica_block(
	const struct replica *replica, uint64_t height, struct view *bytes);
/* Return one of the blocks that a REPLICA_SEND attaches. The bytes are valid
 * until the next step. False: only the log has the block, at the height
 * blocks_from + index. */
bool replica_attached(const struct replica *replica,
	const struct replica_effect *effect, uint64_t index,
	struct view *bytes);
/* Copy a block without its body, only header and signature, to out, which has
 * REPLICA_HEADER_MAX bytes. Return the size. */
enum { REPLICA_HEADER_MAX = 512 };
size_t replica_header_only(uint8_t *out, struct view block);
/* How far a transaction has come, as in the message `tx_status`: known to no
 * node, waiting for a block, in a block, or in a final one. */
enum tx_stage { TX_UNKNOWN, TX_RECEIVED, TX_ORDERED, TX_FINAL };
/* The state of transaction (wallet, id), as far as this replica has it in
 * memory. */
struct replica_tx_status {
	enum tx_stage status;
	struct hash tx;
	uint64_t height;
	uint16_t index;
};
bool replica_tx_status(const struct replica *replica, const struct key *wallet,
	const struct id *id, struct replica_tx_status *out);
/* True if the engine's invariants hold, and chain and engine agree on the
 * heights. */
bool replica_is_consistent(const struct replica *replica);

#endif
