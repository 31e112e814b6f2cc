/* replica/ledger.h -- a replica's copy of the ledger: building, executing,
 * reverting and finalising blocks.
 */
#ifndef PERCH_REPLICA_LEDGER_H
#define PERCH_REPLICA_LEDGER_H

#include "replica/body_store.h"
#include "replica/cache.h"
#include "replica/replica.h"
#include "replica/snapshots.h"
#include "replica/unproved.h"

/* The changed reservations are kept for at most so many blocks. */
enum { REPLICA_TRANSITIONS_MAX = 32 };
/* One verified block is cached for each height that can get votes. A block that
 * was evicted is verified again. */
enum { VERIFIED_BLOCKS_MAX = 2 };

/* The newest block that changes the members. */
struct member_change {
	uint64_t height; /* newest change of members; 0: none since the start */
	struct hash hash;
	struct signers before; /* for a reset: only the voter that stays */
	struct id voter_set;   /* all voters before the change */
	bool has_proof;        /* a certificate by those voters was reported */
};

/* A leader's block that is invalid here. */
struct refused_block {
	uint64_t height; /* 0: none so far */
	struct hash hash;
};

/* A block whose signature is valid. The hash does not cover the signature, so
 * only both together identify the copy that was verified. */
struct verified_block {
	struct hash hash;
	struct signature signature;
};

/* A snapshot that is replacing the state. */
struct state_loading {
	bool is_active; /* the state is unusable */
	struct kept_header block;
	struct snapshot_loader loader;
};

struct replica_ledger {
	struct arena arena;
	struct state *state;
	struct chain *chain;
	uint64_t final;
	struct replica_head final_head;
	uint64_t nonempty_height; /* newest stored block with transactions */
	struct member_change change;
	/* The change before it. Its block may be final only here, so that peers
	 * still need this node's vote for it. */
	struct member_change earlier_change;
	/* The newest block of protocol version 1 or 2; 0: none since the
	 * start. */
	uint64_t old_rules_height;
	struct unproved unproved; /* empty if no node may lie */
	struct refused_block refused;
	struct state_loading loading;

	struct cache cache;
	struct body_store body_store; /* blocks of EFFECT_KEEP */
	/* The last block that this node has built. */
	struct hash built_hash;
	struct signature built_signature;
	/* The last blocks that ledger_verify_block has accepted, by height. */
	struct verified_block verified[VERIFIED_BLOCKS_MAX];
	/* Changed reservations of the blocks at these heights, to be reported
	 * once a block is final. */
	uint64_t transitions_heights[REPLICA_TRANSITIONS_MAX];
	struct transitions *transitions; /* limits.transitions_blocks of them */
};

/* Release the memory that the effects of the last step have borrowed. */
void ledger_begin_step(struct replica *replica);
/* Stop for good, with a REPLICA_EFFECT_HALT that gives the reason. */
void ledger_halt(struct replica *replica, enum err err,
	const struct block_ref *block, struct replica_effects *out);
/* Halt and return true if the next block needs a later protocol version. */
bool ledger_halt_outdated(struct replica *replica, struct replica_effects *out);
void ledger_members(const struct replica *replica,
	struct engine_member members[ENGINE_MEMBERS_MAX], size_t *count);
/* True if this key is a voter in the current state, and so is allowed to
 * propose the next block. */
bool ledger_is_voter(const struct replica *replica, const struct key *key);
/* True if this member's signature counts at `height`: it is a voter, or it was
 * one before the block at `height` changed the members, or before a change that
 * is not final. */
bool ledger_may_sign(const struct replica *replica, uint64_t height,
	const struct key *member);
/* Make a statement this node's vote: name the voter set, if the ledger's rules
 * demand that. False: the block is not in the chain, so that set is unknown. */
MUST_CHECK bool ledger_name_voters(
	const struct replica *replica, struct vote_statement *statement);
/* False if the statement names another voter set than this node counts with at
 * that height. */
bool ledger_counts_vote(
	const struct replica *replica, const struct vote_statement *statement);
/* Return the id of the voters that decide the block at `height`, or would do so
 * on top of the tip. For a final block, it may be that of later voters. */
struct id ledger_voter_set(const struct replica *replica, uint64_t height);
/* True if this node has another block at the statement's height. */
bool ledger_has_other_block(
	const struct replica *replica, const struct vote_statement *statement);
/* Open a recent block of the chain. False: it has left the cache. */
bool ledger_open_recent(
	const struct replica *replica, uint64_t height, struct block_ref *out);
/* Decode a block into `replica->body`, and find the change of members that it
 * makes, if any. The caller sets `whole`. */
enum err ledger_open_block(
	struct replica *replica, struct engine_block *out, struct view bytes);
/* Verify the proposer's signature, and cache a valid one, so that
 * ledger_keep_block can set `is_verified`. The errors are block_verify's. */
MUST_CHECK enum err ledger_verify_block(
	struct replica *replica, const struct block_ref *block);
/* Copy a block, with bytes that are valid until its REPLICA_EFFECT_SAVE is
 * dispatched. */
void ledger_keep_block(struct replica *replica, struct engine_block *kept,
	const struct engine_block *block);
/* Put a block into the body store. */
void ledger_store_body(struct replica *replica, const struct block_ref *block);
void ledger_drop_body(struct replica *replica, const struct hash *hash);
/* Return BLOCK_BYTES_MAX bytes in which to encode the next block. */
uint8_t *ledger_room(struct replica *replica);
/* Execute a block on top of the tip, unless the chain has it already. */
enum err ledger_connect(struct replica *replica,
	const struct engine_block *block, struct replica_effects *out);
/* Execute a block of the body store on top of the tip. */
enum err ledger_connect_stored(struct replica *replica, const struct hash *hash,
	struct replica_effects *out);
/* Report an invalid block of the leader, and keep its hash. */
void ledger_refuse(struct replica *replica, const struct block_ref *block,
	struct replica_effects *out);
void ledger_forget_refused(struct replica *replica);
/* Build a block from the mempool on top of the tip, and execute it. False: the
 * block was discarded, because it was empty and `may_be_empty` is false. */
bool ledger_build(struct replica *replica,
	const struct chain_template *template, bool may_be_empty,
	struct engine_block *built, struct replica_effects *out);
/* Execute a block of the log at start, and open it. */
enum err ledger_replay(struct replica *replica, struct engine_block *block,
	struct view bytes, struct transitions *transitions);
/* Begin to replace the state by a snapshot of `size` bytes. */
void ledger_load_begin(
	struct replica *replica, const struct block_ref *block, uint64_t size);
/* `bytes` and the result are those of snapshot_load_step. With ERR_OK, the
 * snapshot's block has become the tip, and is final. */
enum err ledger_load_step(struct replica *replica, struct view bytes);
/* False if the undo history does not reach back to this height. */
bool ledger_can_revert(const struct replica *replica, uint64_t height);
/* Revert the blocks above `height`, and put those up to `keep_to` in the body
 * store. Without their undo history, ledger_load_begin must follow. */
void ledger_revert(struct replica *replica, uint64_t height, uint64_t keep_to,
	struct replica_effects *out);
void ledger_finalise(
	struct replica *replica, uint64_t height, struct replica_effects *out);

#endif
