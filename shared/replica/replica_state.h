/* replica/replica_state.h -- the state of a replica, and the functions that
 * its files share.
 */
#ifndef PERCH_REPLICA_REPLICA_STATE_H
#define PERCH_REPLICA_REPLICA_STATE_H

#include "replica/body_store.h"
#include "replica/cache.h"
#include "replica/certify.h"
#include "consensus/reads.h"
#include "replica/replica.h"
#include "replica/epoch.h"
#include "replica/mine.h"
#include "replica/recover.h"

enum {
	REPLICA_TRANSITIONS_MAX =
		32,             /* keep reservation changes of so many blocks */
	REPLICA_SAVES_MAX = 64, /* maximum of blocks that one step saves */
	REPLICA_SCRATCH = 64 * 1024,
	FORWARD_RETRY_MS = 1000,
	UNFINAL_MAX = 16,   /* maximum of signed blocks that are not final */
	REPOOL_BLOCKS = 16, /* reverted blocks that the mempool can take back */
	FORWARD_STEP_MS = 20,
	FORWARD_BATCH_MAX = 128, /* maximum of transactions resent in a step */
	BUILD_UNCOMMITTED_MAX = 4,
	/* Maximum of transactions of one wallet in a leader's block. So the
	 * block stays small, and the others do not wait long for the next
	 * one. */
	BLOCK_WALLET_TXS_MAX = 64,
	/* Maximum of waiting transactions of a wallet that causes much work
	 * (work_is_heavy). */
	HEAVY_WAITING_MAX = 16,
	OWN_VOTES_MAX = 8, /* maximum of votes that one step makes */
	ANSWERS_MAX = 4, /* maximum of answers to a peer per ANSWER_AGAIN_MS */
	ANSWERED_MAX = ANSWERS_MAX * (ENGINE_MEMBERS_MAX + 1),
	ANSWER_AGAIN_MS = 1000,
	/* After this time, replace the block that is being mined, to add new
	 * transactions. */
	TEMPLATE_NEXT_MS = 200,
	/* After this time, replace the block that is being mined, to renew its
	 * time. */
	TEMPLATE_STALE_MS = 1000,
};

/* Result of an EFFECT_CONNECT, for the EVENT_CONNECTED that is due. */
struct connecting {
	bool event_due;
	struct hash hash;
	enum err err;
};

/* The transaction that has waited longest under the current leader. */
struct overdue_tx {
	struct key wallet;
	struct id id;
	struct key leader;
	time_ms since;
	bool reported; /* the leader was reported */
};

/* The newest block that changes the members. */
struct member_change {
	uint64_t height; /* newest change of members; 0: none since the start */
	struct hash hash;
	struct signers before;
};

/* A leader's block that is invalid here. */
struct refused_block {
	bool event_due;  /* an EVENT_REJECT_LEADER is due */
	uint64_t height; /* height of the invalid block; 0: none so far */
	struct hash hash;
};

/* A peer that got the signatures of a block, and when it may get them again. */
struct answered {
	uint64_t height;
	struct key to;
	time_ms again_at;
};

/* Blocks that this node refuses because their time is too far ahead: since
 * when, when it refused the last one, and its final height. */
struct early_block {
	time_ms since, last;
	uint64_t final;
};

/* A leader whose blocks all have a time too far ahead of this node's clock. */
struct early_leader {
	struct key leader;
	time_ms since; /* arrival of the first block from the future; 0: none */
};

struct replica {
	struct replica_config config;
	struct arena arena;
	struct state *state;
	struct chain *chain;
	struct mempool *pool;
	struct work_shares shares;
	struct cache cache;
	struct body_store body_store; /* blocks of EFFECT_KEEP */
	struct connecting connecting;
	struct refused_block refused;
	struct member_change change;
	struct overdue_tx overdue_tx;
	struct early_block early_block;
	struct early_leader early_leader;
	struct recovery recovery;
	time_ms block_at;    /* when the last received block was executed */
	time_ms had_room_at; /* time of the last block that was not full */
	struct answered answered[ANSWERED_MAX];
	uint64_t ask_above; /* final height when ask_at was set */
	time_ms ask_at;     /* when to ask for missing signatures */
	/* When to check for a reset to one voter; 0: a leader exists. */
	time_ms reset_at;
	uint64_t reset_term; /* term in which this node leads alone, or 0 */
	struct mining_template template;
	uint64_t txs_added;       /* transactions added to the pool so far */
	uint64_t nonempty_height; /* newest block with transactions */
	struct certify *certify;  /* collected precommits */
	uint64_t certified;       /* highest block that a quorum signed */
	struct hash certified_hash;
	struct certify *prevotes;     /* prevotes, if blocks are mined */
	uint64_t justified;           /* highest block that a quorum prevoted */
	const struct engine_ops *ops; /* the engine of this epoch */
	void *engine;                 /* its state */
	bool engine_ready;
	struct epoch epoch;
	uint64_t log_base;  /* the engine's log begins after this block */
	uint64_t save_task; /* number of the last REPLICA_SAVE */
	/* Added to the numbers of the engine's tasks, so that no answer to an
	 * earlier engine passes for one to this engine. */
	uint64_t save_base, task_base;
	size_t record_size; /* the newest record, as it is on disk */
	uint8_t record[ENGINE_RECORD_MAX];
	uint64_t signed_lost; /* see note_lost in epoch.c */
	struct newer_epoch newer;
	size_t read_count; /* reads that have no answer yet */
	uint64_t reads[READS_MAX];
	uint64_t final;
	struct replica_head final_head;
	struct effect wanted; /* latest job, until it is fulfilled */
	/* The last block that this node has built. */
	struct hash built_hash;
	struct signature built_signature;
	struct tick tick;
	time_ms timer_at;        /* when the engine wants an EVENT_TIMER */
	time_ms forward_at;      /* when to send waiting transactions again */
	uint64_t forward_cursor; /* position of the next transaction to send */
	struct key forward_to;   /* leader that got waiting transactions last */
	bool halted;
	uint8_t *snapshot;
	size_t snapshot_size;
	uint64_t snapshot_height; /* 0: no snapshot waits to be final */
	size_t snapshot_header_size;
	uint8_t snapshot_header[BLOCK_HEADER_BYTES_MAX];
	struct signature snapshot_signature;
	bool snapshot_is_lent; /* an effect of this step uses `snapshot` */
	uint8_t scratch[REPLICA_SCRATCH];
	size_t scratch_used;
	struct engine_block saves[REPLICA_SAVES_MAX];
	bool is_save_reverted[REPLICA_SAVES_MAX]; /* later in this step */
	size_t save_count;
	struct engine_block received[ENGINE_ATTACH_MAX];
	struct effects effects;
	/* This node's votes of this step, until the engine gets them back. */
	size_t own_vote_count;
	struct engine_vote own_votes[OWN_VOTES_MAX];
	struct engine_status status;
	struct block body; /* memory to decode one block at a time */
	/* Changed reservations of the blocks at these heights, to be reported
	 * once a block is final. */
	uint64_t transitions_heights[REPLICA_TRANSITIONS_MAX];
	struct transitions *transitions; /* limits.transitions_blocks of them */
};

/* ---- replica.c ---- */

/* Begin a public step: clear the effects and store the time. */
void replica_begin(struct replica *replica, const struct tick *tick,
	struct replica_effects *out);
/* Give the engine one event, and then the events that answer its effects. */
void replica_step(struct replica *replica, struct event *event,
	struct replica_effects *out);
/* End a public step: build a block if one is due, and look after the mempool.
 */
void replica_finish_step(struct replica *replica, struct replica_effects *out);

/* ---- open.c: memory, and restoring the log ---- */

/* Set chain and final height to this block, whose state was just loaded. */
void replica_install(struct replica *replica, const struct block_ref *block);

/* ---- host.c: carrying out the engine's effects ---- */

void replica_carry_out(struct replica *replica, const struct effect *request,
	struct replica_effects *out);
/* Fetch the state that the engine wants, if any. While a state of a newer epoch
 * is fetched, the engine's request waits. */
void replica_fetch_wanted(struct replica *replica, struct replica_effects *out);
/* Refuse an invalid block. The engine gets its EVENT_REJECT_LEADER with the
 * next answers of replica_step. */
void replica_refuse(struct replica *replica, const struct block_ref *block,
	struct replica_effects *out);
/* Stop for good, with a REPLICA_HALT that gives the reason. */
void replica_halt(struct replica *replica, enum err err,
	const struct block_ref *block, struct replica_effects *out);
/* Halt and return true if the next block needs a later protocol version. */
bool replica_halt_outdated(
	struct replica *replica, struct replica_effects *out);
void replica_report_fault(const struct key *culprit, enum engine_fault fault,
	uint64_t height, const struct hash *hash, struct replica_effects *out);

/* ---- chain.c: blocks and the chain ---- */

/* Decode a block, with the change of members that it makes, if any. */
enum err replica_open_block(const struct replica *replica,
	struct engine_block *out, struct view bytes);
/* Open a recent block of the chain. False: it has left the cache. */
bool replica_open_recent(
	const struct replica *replica, uint64_t height, struct block_ref *out);
/* Execute a block on top of the tip, unless the chain has it already. */
enum err replica_connect(struct replica *replica,
	const struct engine_block *block, struct replica_effects *out);
/* Revert the blocks above `height`, and put those up to `keep_to` in the body
 * store. */
void replica_revert(struct replica *replica, uint64_t height, uint64_t keep_to,
	struct replica_effects *out);
void replica_finalise(
	struct replica *replica, uint64_t height, struct replica_effects *out);
/* True if the next block can have a transaction that waits. */
bool replica_has_txs(const struct replica *replica);
/* Build the block that the engine requested, unless it must wait for
 * transactions. Return true if `built` is the new block. */
bool replica_build_block(struct replica *replica, struct engine_block *built,
	struct replica_effects *out);
/* Store the change of members that this block makes, if any. `before`: the
 * signers before this block. */
void replica_note_change(struct replica *replica,
	const struct engine_block *block, const struct signers *before);
/* Save the state after the block on the tip if a snapshot is due there. */
void replica_take_snapshot(
	struct replica *replica, const struct block_ref *block);
bool replica_is_voter(const struct replica *replica, const struct key *key);
void replica_members(const struct replica *replica,
	struct engine_member members[ENGINE_MEMBERS_MAX], size_t *count);

/* Copy bytes to memory that stays valid until the next replica_begin. */
struct view replica_copy_bytes(struct replica *replica, struct view bytes);

#endif
