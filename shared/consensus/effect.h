/* consensus/effect.h -- the effects that an engine returns, with the blocks
 * that they refer to.
 *
 * The replica carries out the effects of a list in order.
 */
#ifndef PERCH_CONSENSUS_EFFECT_H
#define PERCH_CONSENSUS_EFFECT_H

#include "consensus/etcd/request.h"
#include "consensus/member.h"
#include "ledger/vote.h"

enum {
	ENGINE_MESSAGE_MAX = 1024,
	ENGINE_FIELD_MAX = 64,   /* maximum bytes of engine data in a header */
	ENGINE_RECORD_MAX = 256, /* maximum bytes of engine state on disk */
	ENGINE_ATTACH_MAX = 16,  /* maximum blocks attached to one message */
	ENGINE_ATTACH_BYTES_MAX = 62000,
	ENGINE_BODIES_MAX = 400, /* maximum blocks kept outside the log */
	EFFECTS_MAX = 256,
};

/* A block, and the change of members that it makes, if any. */
struct engine_block {
	struct block_ref ref;
	/* The body matches the header. With `bft`, the signature of a block
	 * that can get votes now is valid, too. Always false with a leader. */
	bool whole;
	/* The block's time is too far ahead of this node's clock. An engine
	 * with a leader gets no such block. */
	bool is_early;
	bool is_own; /* SAVE: this node has built the block */
	/* SAVE: this node has verified the proposer's signature on this copy.
	 * The signatures of the transactions are not included. */
	bool is_verified;
	bool has_change;
	struct engine_member change;
};

/* A member's prevote or precommit in a round of
 * the engine `bft`. */
struct engine_vote {
	bool precommit; /* false: a prevote */
	/* A prevote that has arrived on its signer's authenticated link. The
	 * engine verifies its signature if it needs that. */
	bool is_unverified;
	struct signed_vote body;
};

/* Faults that a peer can commit. X(NAME, word in logs, sentence) */
#define ENGINE_FAULT_LIST(X)                                                   \
	X(ENCODING, "encoding", "a message that cannot be decoded")            \
	X(NONCE, "nonce", "the hash of a header is above its target")          \
	X(TARGET, "target",                                                    \
		"a block's target does not follow from its ancestors")         \
	X(TIME, "time",                                                        \
		"a block's time is not after the median of 11 blocks, or is "  \
		"in the future")                                               \
	X(GENESIS, "genesis", "a chain with another genesis")                  \
	X(SIGNATURE, "signature", "a block that its proposer has not signed")  \
	X(ROLE, "role", "the proposer is not a miner of this network")         \
	X(INVALID, "invalid",                                                  \
		"executing the block's transactions gives a different result") \
	X(CHECKPOINT, "checkpoint", "a branch that leaves out a final block")  \
	X(PARENT, "parent", "blocks whose parents no peer has")                \
	X(WORK, "work", "a chain with too little work to be stored")           \
	X(STORM, "storm", "the same announcement was repeated too often")      \
	X(WITHHELD, "withheld", "blocks that were announced but not sent")     \
	X(CENSORSHIP, "censorship",                                            \
		"a transaction that it leaves out of its blocks")              \
	X(ETCD, "etcd", "blocks in etcd that contradict this node's")          \
	X(RESTORED, "restored", "blocks that this node's backup lacks")        \
	X(PREVOTE, "prevote", "a prevote with an invalid signature")

enum engine_fault {
#define X(name, word, text) ENGINE_FAULT_##name,
	ENGINE_FAULT_LIST(X)
#undef X
		ENGINE_FAULTS
};
const char *engine_fault_name(enum engine_fault fault);
const char *engine_fault_text(enum engine_fault fault);

enum effect_type {
	/* An engine has one job at a time, and each of these three replaces the
	 * last one. EVENT_JOB_DONE follows. A zeroed effect stands for no job.
	 */
	EFFECT_CANCEL_JOB,
	EFFECT_PROPOSE,        /* build a block on the tip, now or later */
	EFFECT_FETCH_SNAPSHOT, /* get the state after `height` from a peer */

	EFFECT_SEND, /* send a message, with blocks attached */
	/* Persist blocks or the engine's own state. EVENT_SAVED follows. */
	EFFECT_SAVE,
	EFFECT_FINALISE, /* mark the blocks up to `height` as final */
	EFFECT_REVERT,   /* revert every block above `height`, if any */
	/* The ledger cannot be reverted far enough. The node must restart with
	 * the blocks up to `height`, and this replica takes no further step. */
	EFFECT_REPLAY,
	EFFECT_TIMER, /* request an EVENT_TIMER; replaces the last request */
	EFFECT_READ_DONE, /* the answer to an EVENT_READ */
	/* EFFECT_KEEP: put a block into the replica's body store. EFFECT_DROP:
	 * remove it. The engine keeps at most ENGINE_BODIES_MAX there. */
	EFFECT_KEEP,
	EFFECT_DROP,
	/* Execute a block of the body store on top of the tip. EVENT_CONNECTED
	 * follows after this list of effects. */
	EFFECT_CONNECT,
	/* Sign or repeat a prevote, a first vote for a mined block. */
	EFFECT_PREVOTE,
	/* Sign or repeat a precommit, a vote to make a block final. */
	EFFECT_SIGN,
	/* Send a peer the signatures of the newest certified block, and those
	 * of the newest block that a quorum has prevoted. */
	EFFECT_PROVE,
	EFFECT_FAULT, /* log a fault of a peer */
	EFFECT_ETCD,  /* send a request to etcd; replaces the last one */
	/* Sign this node's vote on a block of the log, and send it to all
	 * members. EVENT_VOTE with the vote follows. */
	EFFECT_VOTE,
	EFFECT_PASS_VOTE, /* send another member's vote to a peer */
	/* Add a vote to a certificate, and store it with the last one.
	 * Precommits prove that a block is final. Prevotes release a lock, and
	 * EVENT_JUSTIFIED follows once they are on disk. */
	EFFECT_COLLECT,
	EFFECT_DOUBLE_VOTE, /* keep two votes of a member as evidence */
};

struct effect {
	enum effect_type type;
	union {
		struct {
			struct key to;
			struct view message;  /* stored in effects.scratch */
			uint64_t blocks_from; /* height of 1st attached block */
			uint32_t block_count;
			/* Not zero: attach this block of the body store instead
			 * of blocks of the log. */
			struct hash stored;
			bool headers; /* attach headers without bodies */
		} send;
		struct {
			uint64_t task;      /* consecutive number of the SAVE */
			struct view record; /* engine state; empty: unchanged */
			/* Consecutive blocks. They replace every stored block
			 * at or above the first one's height. Borrowed from the
			 * event. A block without bytes is in the body store. */
			const struct engine_block *blocks;
			size_t block_count;
		} save;
		struct {
			uint64_t height;
		} finalise;
		struct {
			uint64_t height;
			/* Put reverted blocks up to this height in the body
			 * store, if they are still in the cache. */
			uint64_t keep_to;
		} revert;
		struct {
			uint64_t height;
		} replay;
		struct {
			time_ms at;
		} timer;
		struct {
			uint64_t task;
			uint64_t height;
			struct hash hash; /* PROPOSE: hash of the parent */
			struct key peer;  /* FETCH_SNAPSHOT: peer to ask */
			uint8_t field[ENGINE_FIELD_MAX];
			size_t field_size;
			bool empty;       /* do not wait for transactions */
			bool member_free; /* a change of members is allowed */
		} job; /* EFFECT_PROPOSE, EFFECT_FETCH_SNAPSHOT */
		struct {
			uint64_t task;
			/* True: every block that was final when the read
			 * arrived is final here. False: too few voters have
			 * answered in time. */
			bool ok;
			uint64_t height; /* this node's final height */
		} read_done;
		struct {
			const struct engine_block *block; /* owned by event */
		} keep;
		struct {
			struct hash hash;
		} drop;
		struct {
			struct hash hash;
			uint64_t height;
		} connect;
		struct {
			uint64_t height;
			struct hash hash;
			struct hash state_root; /* from the block's header */
		} sign; /* EFFECT_SIGN, EFFECT_PREVOTE */
		struct {
			struct key to;
			uint64_t justified; /* height that a quorum prevoted */
		} prove;
		struct {
			struct key from;
			enum engine_fault fault;
			uint64_t height; /* height of the invalid block, or 0 */
			struct hash hash;
		} fault;
		struct etcd_request etcd;
		struct {
			bool precommit;
			uint64_t round;
			uint64_t height;
			struct hash hash; /* block to sign */
		} vote;
		struct {
			struct engine_vote vote;
			struct key to;    /* EFFECT_PASS_VOTE */
			bool first, last; /* EFFECT_COLLECT */
		} given;
		struct signed_vote double_vote[2];
	};
};

struct effects {
	size_t count;
	struct effect items[EFFECTS_MAX];
	size_t scratch_used;
	uint8_t scratch[EFFECTS_MAX * ENGINE_MESSAGE_MAX / 4];
};

/* Append a zeroed effect. CHECKs that the list has room. */
struct effect *effects_add(struct effects *effects, enum effect_type type);
/* Copy bytes into the scratch memory of this list. */
struct view effects_bytes(struct effects *effects, struct view bytes);
void effects_clear(struct effects *effects);

#endif
