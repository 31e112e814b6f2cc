/* consensus/event.h -- the events that an engine gets.
 *
 * Some of them answer an effect (effect.h), and carry its number.
 */
#ifndef PERCH_CONSENSUS_EVENT_H
#define PERCH_CONSENSUS_EVENT_H

#include "consensus/effect.h"

enum event_type {
	EVENT_START, /* first event, after the log was restored */
	EVENT_TIMER, /* the time of the last EFFECT_TIMER has come */
	/* A message from an authenticated node: a member, or a node that joined
	 * by blocks which are not here yet. */
	EVENT_RECEIVE,
	EVENT_FLUSH,    /* a batch of transactions may wait for a block */
	EVENT_SAVED,    /* every SAVE up to number `task` is durable */
	EVENT_JOB_DONE, /* result of the job: a block or a state */
	EVENT_READ,     /* confirm that this node has every final block */
	/* The log begins after `height` now. A stored snapshot replaces the
	 * older blocks. */
	EVENT_COMPACTED,
	EVENT_TRANSFER,  /* hand over leadership: this node may stop */
	EVENT_CONNECTED, /* result of EFFECT_CONNECT, always the next event */
	/* A quorum of voters has prevoted this block, and their signatures are
	 * on this node's disk. */
	EVENT_JUSTIFIED,
	/* A quorum of voters has signed this block. Above the tip, the missing
	 * blocks may add voters: see votes_count_again. */
	EVENT_CERTIFIED,
	/* A quorum of the other voters has signed a block that was made after
	 * this node lost its disk, and that block is final here: see
	 * replica/recovery.c. */
	EVENT_RECOVERED,
	/* `on` is true: this node's clock is wrong, so it must not lead. `on`
	 * is false: the clock is right again. */
	EVENT_ABSTAIN,
	/* Most voters are lost, and the authority makes this node the only
	 * voter. It leads until the block with that decision is in its log. */
	EVENT_LEAD_ALONE,
	/* This node rejects its leader, because the leader sent an invalid
	 * block or leaves out transactions. */
	EVENT_REJECT_LEADER,
	EVENT_ETCD, /* the answer to an EFFECT_ETCD */
	/* A valid vote of a member or of this node. */
	EVENT_VOTE,
};

struct event {
	enum event_type type;
	time_ms now;     /* monotonic clock */
	time_ms wall;    /* UTC, to check the time of received blocks */
	uint64_t random; /* 64 fresh random bits */
	/* The newest block that the ledger has executed is the last one of this
	 * engine: another one makes the next block, once this one is final. */
	bool is_last;
	/* For an engine without a leader: transactions wait for a block, or the
	 * ledger has something else to do. */
	bool due;
	/* For an engine without a leader: the members after the newest block
	 * that the ledger has executed. */
	const struct engine_member *members;
	size_t member_count;
	union {
		struct {
			struct view record;  /* last saved record, or empty */
			uint64_t undo_limit; /* no revert can go below this */
		} start;
		struct {
			struct key from;
			struct view message;
			const struct engine_block *blocks; /* owned by caller */
			size_t block_count;
		} receive;
		struct {
			uint64_t task;
		} saved;
		struct {
			uint64_t task;
			const struct engine_block *block;
			/* After an EFFECT_FETCH_SNAPSHOT: the members according
			 * to the fetched state. The state is already loaded. It
			 * is durable once the SAVE that follows is done. */
			const struct engine_member *members;
			size_t member_count;
		} job_done;
		struct {
			uint64_t task;
		} read;
		struct {
			uint64_t height;
		} compacted;
		struct {
			struct hash hash;
			/* ERR_OK: the block is the tip now. ERR_NOT_FOUND: it
			 * is not in the body store. */
			enum err err;
			/* The lowest height to which the ledger can be
			 * reverted. */
			uint64_t undo_limit;
			/* The network's members after this block was executed.
			 */
			const struct engine_member *members;
			size_t member_count;
		} connected;
		struct {
			uint64_t height;
			struct hash hash;
			uint64_t round; /* as in the signed statement */
		} certified; /* EVENT_CERTIFIED and EVENT_JUSTIFIED */
		struct {
			bool on;
		} abstain;
		struct {
			uint64_t height; /* height of the invalid block, or 0 */
		} reject_leader;
		struct {
			struct etcd_answer answer;
			/* Consecutive blocks, up to the head at most. */
			const struct engine_block *blocks;
			size_t block_count;
		} etcd;
		struct {
			const struct engine_vote *vote;
		} vote;
	};
};

#endif
