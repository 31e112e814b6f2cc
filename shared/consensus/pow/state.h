/* consensus/pow/state.h -- the state of the engine `pow`, for its own files.
 *
 * Headers come first. A header is checked on arrival and added to the tree.
 * Then bodies are requested along the best chain of headers. The best chain
 * whose bodies are here is connected, block by block. So there are three tips:
 * the best header, the best block that can be connected, and the last block
 * that is connected (active).
 */
#ifndef PERCH_CONSENSUS_POW_STATE_H
#define PERCH_CONSENSUS_POW_STATE_H

#include "consensus/engine.h"
#include "consensus/pow/tree.h"
#include "consensus/reads.h"
#include "gen/peer.h"

enum {
	POW_PEERS_MAX = ENGINE_MEMBERS_MAX,
	POW_REORG_MAX = 256, /* a reorganisation reverts at most this many */
	POW_AHEAD = 256,     /* maximum height of a header above the tip */
	POW_SAVES_MAX = 256, /* maximum of blocks that wait for the disk */
	POW_TREE_MAX = POW_REORG_MAX + POW_AHEAD + 512,
	POW_FUTURE_MS = 2 * 60 * 1000, /* header time minus clock, at most */
	POW_CONNECT_ROUND = 16, /* max. blocks connected before another event */
	POW_SWEEP_ROUND = 32,
	POW_BODIES_MAX = ENGINE_BODIES_MAX - 32,
	POW_FETCH_MAX = 16,  /* max. bodies requested at the same time */
	POW_FETCH_MS = 2000, /* time limit for a body, then ask another peer */
	POW_IGNORE_MS = 10000, /* time to ignore a block that no peer sends */
	POW_GETHEADERS_MS = 1000,
	POW_DEEP_FORK_MS = 10000, /* time to wait for a missing final block */
	POW_TIP_MS_MIN = 250, /* least time until a tip is announced again */
	POW_TIP_MS_MAX = 5000,
	POW_ORPHANS_MAX = 64, /* parentless headers in a row before a fault */
	POW_SECOND_MS = 1000,
	/* Voters sign a block when it is pow.depth blocks deep. If more than
	 * POW_LAG blocks beyond that depth are not final, mining_delay
	 * (chain.c) decides how long to wait before mining. */
	POW_LAG = 16,
	POW_DOUBLINGS_MAX = 16, /* max. doublings of the wait before mining */
	POW_MESSAGES_MAX = 200, /* max. messages from a peer a second */
	POW_SERVED_MAX = 1024,  /* max. blocks or headers to a peer a second */
	/* Request fewer from a peer: its seconds begin at other times than this
	 * node's, and this node may have restarted. */
	POW_REQUESTED_MAX = 256,
	POW_PREVOTE_BACK = 3,   /* max. old blocks to prevote after a pause */
	POW_READ_PAUSE_MS = 50, /* least time between two read queries */
};

enum pow_kind {
	POW_TIP = 1,
	POW_HEADERS,
	POW_GETHEADERS,
	POW_GETDATA,
	POW_BODY,
	POW_ABSENT,
	POW_READ,
	POW_READ_REPLY,
};

struct pow_checkpoint {
	uint64_t height; /* 0: no block, or the genesis */
	struct hash hash;
};

struct pow_peer {
	struct key key;
	bool used;
	bool behind;                  /* more headers must be requested */
	struct pow_checkpoint common; /* last header that the peer sent */
	/* Heights that the peer reported last. `justified` is UINT64_MAX if
	 * there was no report. */
	uint64_t final, justified, tip;
	time_ms proof_sent_at; /* when signatures were last sent to the peer */
	time_ms next_request_at; /* request no headers before this time */
	uint32_t orphans;        /* headers with an unknown parent, in a row */
	time_ms counted_since;   /* start time of the two counts below */
	uint32_t message_count, served_count;
	time_ms requested_since;  /* start time of the next count */
	uint32_t requested_count; /* requested blocks and headers */
	uint32_t awaited;         /* requested bodies still to arrive */
	time_ms reported_at[ENGINE_FAULTS]; /* when each fault was reported */
};

struct pow {
	struct engine_config config;
	size_t member_count;
	struct engine_member members[ENGINE_MEMBERS_MAX];
	struct pow_peer peers[POW_PEERS_MAX];
	time_ms now, wall;

	pow_index active; /* tip of the connected chain */
	pow_index connecting;
	uint32_t connect_count; /* blocks connected in a row */
	bool more_to_do;        /* set the timer to now: there is more to do */
	uint64_t ready_count;   /* counts blocks that became ready to connect */
	size_t bodies;          /* number of bodies in the body store */
	bool has_dead;          /* some blocks can never win: remove them */
	uint64_t build_task;
	struct hash mined_parent; /* parent of the block that is mined */
	time_ms mine_at;          /* when to start mining; 0: mining started */
	uint64_t random;          /* random bits of the current event */
	uint64_t undo_limit; /* lowest height to which the ledger can revert */

	uint64_t save_task, saved_task;
	uint64_t certified_task;    /* EFFECT_SAVE that stores `certified` */
	uint64_t repair_task;       /* EFFECT_SAVE after the log was repaired */
	struct engine_block saving; /* block of this step's EFFECT_SAVE */

	uint64_t final;
	/* Highest certified block here, and a higher one that is missing. */
	struct pow_checkpoint certified, missing_certified;
	bool off_chain; /* the record's certified block is not on the chain */
	/* When a peer's chain was found not to go through the tree's root; 0:
	 * not since the last block was connected. */
	time_ms deep_fork_at;
	bool must_restart; /* a final block cannot be added here: restart */
	bool replaying;    /* the node is about to restart: ignore all events */
	bool must_recover; /* disk was lost: neither prevote nor sign */

	/* The two voting rounds: see votes.c. */
	struct pow_checkpoint justified; /* highest block a quorum prevoted */
	/* Highest block that a quorum prevoted, even if it is missing here. */
	struct pow_checkpoint best_justified;
	/* Latest block that this node prevoted. After a restart, its hash is 0.
	 */
	struct pow_checkpoint prevoted;
	struct pow_checkpoint signed_block; /* last block this node signed */
	/* Height of the highest block that this node prevoted and from which
	 * the latest prevoted block does not descend. */
	uint64_t abandoned_height;
	uint64_t justified_task; /* EFFECT_SAVE with `justified` */
	uint64_t prevote_task;   /* EFFECT_SAVE with `prevoted`; 0: none */

	struct reads reads;

	time_ms tip_at; /* when the tip is announced again */
	struct mining_stats mining_stats;
};

/* The tree lies in memory right after struct pow. */
enum { POW_STATE_BYTES = (sizeof(struct pow) + 15) / 16 * 16 };
static inline struct pow_tree *pow_tree_of(const struct pow *pow)
{
	return (struct pow_tree *)((uint8_t *)pow + POW_STATE_BYTES);
}
static inline struct pow_entry *pow_entry_of(
	const struct pow *pow, pow_index at)
{
	return pow_entry_at(pow_tree_of(pow), at);
}
static inline uint64_t pow_height_of(const struct pow *pow, pow_index at)
{
	return pow_entry_of(pow, at)->block.height;
}

#endif
