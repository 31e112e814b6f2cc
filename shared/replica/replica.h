/* replica/replica.h -- a node without I/O: an event goes in, effects come out.
 *
 * A replica joins a consensus engine, the ledger and the mempool, and makes all
 * decisions of a node. No function does I/O, reads a clock, starts a thread,
 * allocates or calls back, and the same events always give the same effects. So
 * perch-node and the simulator run the same code. They differ only in how they
 * dispatch the effects.
 *
 * The engine (consensus/engine.h) has events and effects, too: EVENT_X and
 * EFFECT_X. They stay inside. A caller sees only REPLICA_EVENT_X (event.h) and
 * REPLICA_EFFECT_X (effect.h), and does three things:
 *
 * 1. It sets up a replica in memory of its own, with replica_init.
 * 2. It replays its disk: see restore.h.
 * 3. It passes events, from REPLICA_EVENT_START on, and dispatches the effects
 *    of each:
 *
 *	struct replica_event go_on = {.type = REPLICA_EVENT_CONTINUE};
 *
 *	err = replica_step(replica, &event, effects);
 *	dispatch(effects);
 *	while (effects->more) {
 *		replica_step(replica, &go_on, effects);
 *		dispatch(effects);
 *	}
 *
 *    A step ends early, with `more`, so that blocks are sent and written while
 *    the next step executes them.
 *
 * Each round of the caller's loop passes what has arrived, then one
 * REPLICA_EVENT_FLUSH, and then REPLICA_EVENT_SIGN while replica_wants_to_sign.
 * The caller sleeps at most until the time of the last REPLICA_EFFECT_TIMER,
 * replica_due or replica_block_due, whichever is first.
 *
 * The caller needs no rule of consensus. A message that depends on saved data
 * is listed only after the REPLICA_EVENT_SAVED for that data, so disk and
 * network can work at the same time. To stop a replica, free its memory.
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
	/* The newest record of a REPLICA_EFFECT_SAVE, or empty. The replica
	 * copies it. */
	struct view record;
	uint64_t lost_height; /* highest acknowledged block that was lost */
	/* The blocks of this very log are final at least up to here, which is
	 * not above `tip`. 0 is always safe. */
	uint64_t final_height;
	bool must_recover;        /* earlier votes and signatures are unknown */
	struct restored restored; /* the backup that all nodes restored */
	/* The first block after the last restore of this disk; 0: none. */
	uint64_t restored_next;
};

enum { REPLICA_DISTANT_MS = 8 }; /* time for two blocks of a pipeline */

struct replica_config {
	/* The first engine of the ledger. The authority can change it later
	 * (`set_engine`), unless this engine mines. */
	const struct engine_ops *engine;
	const struct genesis *genesis; /* must outlive the replica */
	const struct keypair *self;    /* must outlive the replica */
	struct replica_limits limits;
	time_ms election_ms;  /* the election timeout, as in RAFT §5.2 */
	time_ms heartbeat_ms; /* between a leader's messages; much shorter */
	time_ms skew_ms;      /* how far a block may be ahead of tick.wall */
	/* A leader pipelines its blocks if the round trip to a quorum takes at
	 * least this long: REPLICA_DISTANT_MS, or 0 for never. */
	time_ms distant_ms;

	bool mesh; /* send transactions to all members, not only the leader */
	enum replica_mine mine; /* when to mine, if the engine mines */
	/* Only for a simulated node that misbehaves on purpose. */
	bool ignores_rollback;
	struct replica_disk disk;
};

/* Return the size of a replica. It never needs more memory. */
size_t replica_bytes(const struct replica_config *config);
/* Set up a replica in replica_bytes(config) bytes of zeroed memory, aligned to
 * 64. ERR_CONFIG, ERR_FULL: the genesis is invalid or too large. */
MUST_CHECK enum err replica_init(struct replica **out, void *memory,
	const struct replica_config *config);

/* ---- running ---- */

/* Process one event, and replace the contents of `effects`, which is too large
 * for a stack. An error (see event.h) refuses this event only: dispatch the
 * effects, and go on. Pass no event while dispatching. A halted replica refuses
 * the requests of clients, and ignores all other events but
 * REPLICA_EVENT_QUERY. */
enum err replica_step(struct replica *replica,
	const struct replica_event *event, struct replica_effects *effects);

/* Both return the time, by tick.now, at which the replica needs a
 * REPLICA_EVENT_FLUSH although nothing has arrived. INT64_MAX: never. The first
 * is for asking again for the signatures that clients wait for. The second is
 * for transactions that no block may have yet: their wallets have used up
 * their share of work, or the leader waits for more (propose.c). */
time_ms replica_due(const struct replica *replica);
time_ms replica_block_due(const struct replica *replica);
/* True if a REPLICA_EVENT_SIGN would sign a block. */
bool replica_wants_to_sign(const struct replica *replica);
/* True if a REPLICA_EVENT_SNAPSHOT would write a slice. */
bool replica_wants_to_snapshot(const struct replica *replica);
/* True while a snapshot replaces the state. Then read nothing of the ledger,
 * and pass no event but REPLICA_EVENT_LOAD, with the snapshot's bytes from
 * replica_load_offset on. */
bool replica_is_loading(const struct replica *replica);
uint64_t replica_load_offset(const struct replica *replica);

/* ---- helpers for dispatching effects; they change nothing ---- */

/* Return one of the blocks that a REPLICA_EFFECT_SEND attaches. The bytes are
 * valid until the next step. False: only the log has the block, at the height
 * blocks_from + index. */
bool replica_attached(const struct replica *replica,
	const struct replica_effect *effect, uint64_t index,
	struct view *bytes);

enum { REPLICA_HEADER_MAX = 512 };
/* Copy a block without its body, only header and signature, to out, which has
 * REPLICA_HEADER_MAX bytes. Return the size. */
size_t replica_header_only(uint8_t *out, struct view block);

/* Return the task of the REPLICA_EFFECT_FETCH that is still wanted, or 0. */
uint64_t replica_fetching(const struct replica *replica);
/* True if this node can use a fetched state that was validated (validation.h).
 * False: the peer that sent the state has missed a change of the engine, or a
 * restore. */
bool replica_accepts(const struct replica *replica, const struct header *header,
	struct epoch epoch);

/* ---- reading the engine ---- */

void replica_status(const struct replica *replica, struct engine_status *out);
/* Return which engine runs now, and after which block it has taken over. */
struct epoch replica_epoch(const struct replica *replica);
/* Return the height after which the engine's log begins. */
uint64_t replica_log_base(const struct replica *replica);
/* True if this node takes no further part. */
bool replica_is_halted(const struct replica *replica);
/* True if this node has halted because its disk was rolled back. The caller
 * must set must_recover on the disk, and start again. */
bool replica_is_rolled_back(const struct replica *replica);
/* True if the engine's invariants hold, and chain and engine agree on the
 * heights. False means a bug. */
bool replica_is_consistent(const struct replica *replica);

/* ---- reading the ledger ---- */

/* Return the executed blocks and their state. The last blocks may not be final
 * yet. */
const struct chain *replica_chain(const struct replica *replica);
/* Return the waiting transactions. Only tests and benchmarks change them. */
struct mempool *replica_mempool(struct replica *replica);
/* True if the mempool has only transactions for which a healthy network makes
 * no block: expired ones, resets, and those beyond their wallet's share. */
bool replica_mempool_is_idle(const struct replica *replica);
/* Return the height of the newest final block. */
uint64_t replica_final(const struct replica *replica);
/* Return a height from which on the members are the present ones: that of their
 * newest change if it is known, and otherwise the tip's. */
uint64_t replica_members_height(const struct replica *replica);

/* The newest final block, and the root of the state after it. Before any block
 * is final, this is the genesis. */
struct replica_head {
	struct chain_tip tip;
	struct hash state_root;
};

void replica_final_head(
	const struct replica *replica, struct replica_head *out);
/* Find a recent block in the cache. The bytes are valid until the next step.
 * False: read it from the log. */
bool replica_block(
	const struct replica *replica, uint64_t height, struct view *bytes);

/* Return the current voters, and how many of them must sign. */
void replica_signers(const struct replica *replica, struct signers *out);
/* True if a node may lie, and a change of the members is neither final nor
 * proved. */
bool replica_has_unproved(const struct replica *replica);
/* Return the height up to which all changes of the members are proved. The
 * second function returns the voters at that height. */
uint64_t replica_proved_height(const struct replica *replica);
void replica_proved_signers(const struct replica *replica, struct signers *out);
/* True if the votes for the newest block name their voter set. */
bool replica_names_voters(const struct replica *replica);
/* True if this certificate has enough signatures of the current voters, and
 * enough of the genesis' voters, if that many still sign. Then a client that
 * has only the genesis can verify it, too. A certificate that names a voter set
 * suffices only for a client with that `voter_set`. NULL: the client may have
 * the current voters, or those of the genesis. */
bool replica_certificate_suffices(const struct replica *replica,
	struct view certificate, const struct id *voter_set);

/* How far a transaction has come, as in the message `tx_status`: unknown here,
 * waiting for a block, in a block, or in a final one. */
enum tx_stage { TX_UNKNOWN, TX_RECEIVED, TX_ORDERED, TX_FINAL };

struct replica_tx_status {
	enum tx_stage status;
	struct hash tx;
	uint64_t height; /* its block, from TX_ORDERED on */
	uint16_t index;  /* its place in that block */
};

/* Find the transaction (wallet, id) in the mempool or the replay cache. False:
 * it is in neither, but an old block may have it. */
bool replica_tx_status(const struct replica *replica, const struct key *wallet,
	const struct id *id, struct replica_tx_status *out);

#endif
