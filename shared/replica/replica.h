/* replica/replica.h -- a node without I/O: an event goes in, effects come out.
 *
 * A replica joins a consensus engine, the ledger and the mempool, and makes all
 * decisions of a node. No function does I/O, reads a clock, starts a thread,
 * allocates or calls back, and the same events always give the same effects. So
 * perch-node and the simulator run the same code. They differ only in how they
 * dispatch the effects.
 *
 * A caller does three things:
 *
 * 1. It sets up a replica in memory of its own, with replica_init.
 * 2. It replays its disk: see restore.h.
 * 3. It passes events (event.h), from REPLICA_EVENT_START on, and dispatches
 *the effects (effect.h) of each:
 *
 *	err = replica_step(replica, &event, &effects);
 *	dispatch(&effects);
 *	while (effects.more) {
 *		replica_step(replica, &continue_event, &effects);
 *		dispatch(&effects);
 *	}
 *
 * The caller needs no rule of consensus. A message that depends on saved data
 * is listed only after the REPLICA_EVENT_SAVED for that data, so disk and
 *network can work at the same time. To stop a replica, free its memory.
 */
#ifndef PERCH_REPLICA_REPLICA_H
#define PERCH_REPLICA_REPLICA_H

#include "base/rounds.h"
#include "contract/chain.h"
#include "replica/effect.h"
#include "replica/event.h"
#include "replica/limits.h"

struct replica; /* opaque; one thread uses it at a time */

/* ---- setting up ---- */

enum replica_mine {
	MINE_ALWAYS,
	MINE_DEMAND, /* mine while transactions wait or are not final yet */
	MINE_NEVER,
};

/* The contents of a node's disk at its start, apart from blocks and snapshots.
 * A new node's disk is all zeros. */
struct replica_disk {
	uint64_t base, tip; /* the log has the blocks at heights (base, tip] */
	struct key owner; /* the node that has cast the votes; zeros: unknown */
	/* The newest record of a REPLICA_EFFECT_SAVE, or empty. It is copied.
	 */
	struct view record;
	uint64_t lost_height;     /* highest acknowledged block that was lost */
	uint64_t final_height;    /* blocks are final at least up to here */
	bool must_recover;        /* earlier votes and signatures are unknown */
	struct restored restored; /* the backup that all nodes restored */
};

struct replica_config {
	/* The first engine of the ledger. The authority can change it later
	 * (`set_engine`), unless it mines. */
	const struct engine_ops *engine;
	const struct genesis *genesis; /* must outlive the replica */
	const struct keypair *self;    /* must outlive the replica */
	struct replica_limits limits;
	time_ms election_ms, heartbeat_ms;
	time_ms skew_ms; /* maximum lead of a block's time over clock */

	bool mesh; /* send transactions to all members, not only the leader */
	enum replica_mine mine; /* when to mine, if the engine mines */
	/* Only for a simulated node that misbehaves on purpose. */
	bool ignores_rollback;
	struct replica_disk disk;
};

size_t replica_bytes(const struct replica_config *config);
/* Set up a replica in replica_bytes(config) bytes of zeroed memory (calloc or
 * mmap). ERR_CONFIG, ERR_FULL: the genesis is invalid or too large. */
MUST_CHECK enum err replica_init(struct replica **out, void *memory,
	const struct replica_config *config);

/* ---- running ---- */

/* Process one event, and replace the contents of `effects`. event.h lists the
 * errors. Dispatch the effects after an error, too, and pass no event while
 * dispatching. A halted replica only refuses the requests of clients. */
enum err replica_step(struct replica *replica,
	const struct replica_event *event, struct replica_effects *effects);

/* Return when an event must come, apart from REPLICA_EFFECT_TIMER. It may be of
 * any type. INT64_MAX: never. */
time_ms replica_due(const struct replica *replica);
/* If all waiting transactions are of wallets that have used up their share of
 * work, return when a REPLICA_EVENT_FLUSH is due. Else INT64_MAX. */
time_ms replica_share_due(const struct replica *replica);
/* True if a REPLICA_EVENT_SIGN would sign a block. */
bool replica_wants_to_sign(const struct replica *replica);

/* ---- helpers for dispatching effects; they change nothing ---- */

/* Return one of the blocks that a REPLICA_EFFECT_SEND attaches. The bytes are
 * valid until the next step. False: only the log has the block, at the height
 * blocks_from + index. */
bool replica_attached(const struct replica *replica,
	const struct replica_effect *effect, uint64_t index,
	struct view *bytes);
/* Copy a block without its body, only header and signature, to out, which has
 * REPLICA_HEADER_MAX bytes. Return the size. */
enum { REPLICA_HEADER_MAX = 512 };
size_t replica_header_only(uint8_t *out, struct view block);

/* Return the task of the REPLICA_EFFECT_FETCH that is still wanted, or 0. */
uint64_t replica_fetching(const struct replica *replica);
/* Check that a fetched state is that of this block, and that this node can use
 * it. Call this before anything on disk is replaced. `memory`:
 * replica_check_bytes() zeroed bytes. ERR_BEHIND: the peer has missed a change
 * of the engine. Other errors are those of state_load. */
size_t replica_check_bytes(const struct replica *replica);
MUST_CHECK enum err replica_check_snapshot(const struct replica *replica,
	const struct header *header, struct view state, void *memory);

/* ---- reading the engine ---- */

void replica_status(const struct replica *replica, struct engine_status *out);
/* Return the epoch of the engine that runs now. */
struct epoch replica_epoch(const struct replica *replica);
/* Return the height after which the engine's log begins. */
uint64_t replica_log_base(const struct replica *replica);
/* True if this node takes no further part. */
bool replica_is_halted(const struct replica *replica);
/* True if it has halted because its disk was rolled back. The caller must set
 * must_recover on the disk, and start again. */
bool replica_is_rolled_back(const struct replica *replica);
/* True if the engine's invariants hold, and chain and engine agree on the
 * heights. False means a bug. */
bool replica_is_consistent(const struct replica *replica);

/* ---- reading the ledger ---- */

const struct chain *replica_chain(const struct replica *replica);
struct mempool *replica_mempool(struct replica *replica);
uint64_t replica_final(const struct replica *replica);
/* The newest final block, and the root of the state after it. Before any block
 * is final, this is the genesis. */
struct replica_head {
	struct chain_tip tip;
	struct hash state_root;
};

void replica_final_head(
	const struct replica *replica, struct replica_head *out);
/* Return a recent block from the cache. The bytes are valid until the next
 * step. */
bool replica_block(
	const struct replica *replica, uint64_t height, struct view *bytes);

/* Return the current voters, and how many of them must sign. */
void replica_signers(const struct replica *replica, struct signers *out);
/* True if this certificate has enough signatures of the current voters, and
 * enough of the genesis' voters, if that many still vote. Then a client that
 * has only the genesis can verify it, too. */
bool replica_certificate_suffices(
	const struct replica *replica, struct view certificate);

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

#endif
