/* consensus/engine.h -- the interface of a consensus engine: one event in, a
 * list of effects out.
 *
 * An engine does no I/O, reads no clock, draws no random numbers and allocates
 * nothing. Its state is `size` bytes that the caller provides, and the same
 * events always give the same effects. It orders blocks but never looks into
 * them. To add an engine, add a folder here with one constant table (struct
 * engine_ops).
 *
 * The order of the effects ensures durability. A message that depends on saved
 * data is sent only after the EVENT_SAVED for that data. A message that does
 * not, such as a leader's new block, stands before the EFFECT_SAVE in the list.
 * So network and disk work at the same time.
 */
#ifndef PERCH_CONSENSUS_ENGINE_H
#define PERCH_CONSENSUS_ENGINE_H

#include "base/rounds.h"
#include "consensus/event.h"
#include "contract/pow_rules.h"

enum engine_role {
	ENGINE_FOLLOWER,
	ENGINE_CANDIDATE,
	ENGINE_LEADER,
	ENGINE_LEARNER,
	ENGINE_MINER,
	ENGINE_VOTER, /* one of several that make blocks by turns */
};

struct engine_config {
	struct key self;
	uint8_t chain; /* the ledger's number in signed statements */
	size_t member_count;
	struct engine_member members[ENGINE_MEMBERS_MAX];
	/* The log begins after this block, with the members above. The block is
	 * the genesis (height 0, hash = network id) or that of a snapshot. */
	uint64_t base_height;
	struct hash base_hash;
	/* Engine data at base_height. Empty after the genesis, and if another
	 * engine made that block. */
	struct view base_field;
	/* This engine makes the blocks after this height; 0: all blocks. */
	uint64_t since;
	/* This node made the last block of the earlier engine, and has just
	 * taken part in the change. An engine with leaders lets it lead first,
	 * without an election. */
	bool leads_first;
	time_ms election_ms; /* random timeouts are in [this, 2 * this) */
	time_ms heartbeat_ms;
	/* A leader's quorum is distant if the round trip to it takes at least
	 * this long. 0: the engine does not measure that. */
	time_ms distant_ms;
	/* This node acknowledged blocks up to this height that its repaired log
	 * lacks. The other nodes count on them. Until they are back, it votes
	 * only for a candidate that certainly has them. 0: none. */
	uint64_t lost_height;
	/* Blocks up to at least this height were final before the restart. An
	 * engine that keeps the final height in its own record may ignore this.
	 */
	uint64_t final_height;
	/* This node's earlier votes, acknowledgements and signatures are
	 * unknown. It gives none of the three until EVENT_RECOVERED. */
	bool must_recover;
	struct restored restored;
	struct hash network;
	time_ms base_time; /* time of the block at base_height */
	size_t max_faulty; /* number of Byzantine voters that are tolerated */
	time_ms skew_ms;   /* maximum lead of a block's time over clock */
	struct pow_rules pow; /* for an engine that mines */
};

/* Statistics of an engine that mines. */
struct mining_stats {
	uint32_t bits;      /* target of the next block */
	uint8_t work[32];   /* total work of the chain, big-endian */
	uint64_t branches;  /* tips of other branches that are kept */
	uint64_t reverts;   /* reorganisations so far */
	uint64_t deepest;   /* blocks reverted by the deepest reorganisation */
	uint64_t announced; /* headers sent to peers */
	uint64_t sent;      /* block bodies sent to peers */
	uint64_t headers_repeated; /* announced blocks that were here already */
	uint64_t bodies_repeated;  /* bodies received that were here already */
	uint64_t faults[ENGINE_FAULTS];
};

struct engine_status {
	enum engine_role role;
	uint64_t term;
	bool has_leader;
	struct key leader;
	bool is_distant; /* the leader's quorum is: see distant_ms */
	uint64_t tip;
	uint64_t commit; /* committed height; 0 if blocks are mined */
	uint64_t final;
	/* Up to this height, the node may have signed blocks that are not in
	 * its log, so it signs none there. UINT64_MAX: the node has lost its
	 * disk and must recover. */
	uint64_t sign_above;
	/* Up to this height, a quorum had each block on disk before this node
	 * signed it. No other block can become final there, unless a member
	 * lies. If the blocks are ordered outside, this is only the highest one
	 * that this node signed. */
	uint64_t promised;
	size_t member_count;
	struct engine_member members[ENGINE_MEMBERS_MAX];
	struct mining_stats mining_stats;
};

struct engine_ops {
	const char *name; /* such as "raft" */
	/* The engine's number. A ledger keeps the number of its first engine in
	 * all messages. */
	uint8_t chain;
	bool mines; /* blocks need proof of work */
	/* One member makes all blocks until another one replaces it. False: any
	 * member may make the next block, so all get every transaction. */
	bool leads;
	/* Something outside orders the blocks, even if most nodes are lost. */
	bool is_ordered_outside;
	size_t size;
	void (*init)(void *state, const struct engine_config *config);
	/* Add a block of the log. Called for each block in order, before
	 * EVENT_START. */
	void (*restore)(void *state, const struct engine_block *block);
	void (*step)(
		void *state, struct effects *out, const struct event *event);
	/* True if every invariant of the state holds. False means a bug. */
	bool (*is_consistent)(const void *state);
	void (*status)(const void *state, struct engine_status *out);
	/* Return the highest block that this node may have signed, according to
	 * the engine's saved record. If no member may lie, it may have signed
	 * later blocks of its log, too. NULL if the engine mines. */
	uint64_t (*signed_height)(struct view record);
	/* True if the log may have this block in place of one that the node has
	 * signed. NULL: the engine never replaces such a block. */
	bool (*may_replace_signed)(
		struct view record, const struct block_ref *block);
	/* False: this vote would change nothing, so its signature need not be
	 * verified. NULL: the engine has no rounds of votes. */
	bool (*needs_vote)(const void *state, const struct engine_vote *vote);
};

/* Every engine of this build, one for each folder here. NULL ends the list. */
extern const struct engine_ops *const engines[];
const struct engine_ops *engine_find(const char *name);

#endif
