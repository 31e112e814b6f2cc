/* consensus/raft/state.h -- the complete state of the engine `raft`.
 *
 * RAFT = Ongaro, Ousterhout, "In Search of an Understandable Consensus
 * Algorithm (Extended Version)", 2014; ONGARO = his thesis, Stanford 2014. A
 * log entry is a block, and its index is the block's height. The term of a
 * block is in the engine field of its header, so the chain contains the whole
 * log.
 *
 * Five heights describe the progress of blocks: tip (in the log), durable (on
 * this node's disk), commit (on a quorum's disks), certified (signed by a
 * quorum of voters, see promise.c), and final (certified, and durable here).
 */
#ifndef PERCH_CONSENSUS_RAFT_STATE_H
#define PERCH_CONSENSUS_RAFT_STATE_H

#include "consensus/engine.h"
#include "consensus/entries.h"
#include "consensus/reads.h"

enum {
	RAFT_WINDOW = 16,       /* maximum of blocks that are not final */
	RAFT_INFLIGHT_MAX = 16, /* maximum of unanswered appends to a peer */
	/* Once a step has this many effects, each peer gets only one append. */
	RAFT_BURST_MAX = 48,
	RAFT_SAVES_MAX = 32,
	RAFT_PEERS_MAX = ENGINE_MEMBERS_MAX + 1, /* + 1: a removed member */
	RAFT_TERMS_AHEAD = 1000,  /* maximum lead of a received term */
	RAFT_BAN_TIMEOUTS = 20,   /* ban length, in election timeouts */
	RAFT_ALONE_TIMEOUTS = 20, /* max. election timeouts without quorum */
	RAFT_LOSER_TIMEOUTS = 4,
	RAFT_VOTES_MAX = 3, /* max. votes for a candidate that never leads */
	/* A new leader checks its distance after this many heartbeats. */
	RAFT_MEASURED_ROUNDS = 8,
	/* After a quick reply, a peer is near for this many election timeouts.
	 */
	RAFT_NEAR_TIMEOUTS = 100,
	RAFT_SIGNS_MAX = 8, /* maximum of new blocks that are signed at once */
};

/* Larger terms are invalid, so that sums of terms fit the wire type `height`.
 */
#define RAFT_TERM_MAX ((uint64_t)1 << 52)

/* How a leader sends to one follower. */
enum peer_state {
	PEER_PROBE,     /* one append at a time until the logs match */
	PEER_REPLICATE, /* many unanswered appends; `next` is above `match` */
	PEER_SNAPSHOT,  /* the follower needs blocks that left the log */
};

struct raft_peer {
	struct key key;
	uint8_t role;
	bool voted;        /* voted for this node in the current election */
	bool must_recover; /* lost its disk, so it acknowledges no block */
	bool counts;       /* its last reply had RAFT_COUNTS */
	enum peer_state state;
	bool waiting; /* an append of PEER_PROBE is unanswered */
	/* The leader's blocks up to here are on the peer's disk. A follower
	 * uses this field, too. */
	uint64_t match;
	uint64_t match_round;  /* heartbeat round in which `match` was set */
	uint64_t next;         /* next block to send to the peer */
	uint64_t sent_commit;  /* highest commit height sent to the peer */
	uint64_t sent_durable; /* `hint` of the last append to the peer */
	uint64_t round; /* latest heartbeat round that the peer answered */
	time_ms received_at;
	time_ms near_until; /* the peer counts as near before this time */
	uint32_t inflight_first;
	uint32_t inflight_count;
	/* Last height in each append that the peer has not answered. */
	uint64_t inflight[RAFT_INFLIGHT_MAX];
};

/* A member that is not accepted as leader before `until`. */
struct ban {
	struct key key;
	time_ms until;
	uint32_t votes; /* this node's votes for `key` since the last leader */
};

/* The members of the network from the block at `height` on. */
struct member_set {
	uint64_t height;
	size_t count;
	struct engine_member list[ENGINE_MEMBERS_MAX];
};

/* Once this EFFECT_SAVE is done, the log is durable up to `tip`. */
struct save {
	uint64_t task;
	uint64_t tip;
};

struct raft {
	struct key self;
	time_ms election_ms;
	time_ms heartbeat_ms;
	time_ms distant_ms; /* see struct engine_config */
	size_t max_faulty;  /* number of Byzantine voters that are tolerated */
	bool trusts_commit; /* a committed block is never replaced */
	time_ms now;        /* time of the current step */
	time_ms wall;       /* time of the current step in UTC */
	uint64_t random;    /* random bits for the current step */
	bool started;
	bool leads_first; /* see struct engine_config */
	/* This node acknowledged blocks that its repaired log lacks. The log
	 * before the repair ended at this height, with at most this term. */
	uint64_t lost_height;
	uint64_t lost_term;
	bool is_last;            /* see struct event */
	bool abstains;           /* wrong clock: this node must not lead */
	uint64_t restored_final; /* final height before the restart */
	bool must_recover;       /* must not vote, acknowledge or sign yet */

	/* Fields of the saved record. */
	uint64_t term;
	bool has_vote;
	struct key vote;
	uint64_t log_term;   /* highest term of any block ever stored here */
	uint64_t promised;   /* highest block that this node promised to sign */
	uint64_t sign_above; /* this node signs only blocks above this height */
	/* The block on the tip counts as one of this later term: see
	 * raft_renew_last. 0: no block does. */
	uint64_t renewed_term;
	struct hash renewed;
	bool record_dirty; /* term or vote is not in an EFFECT_SAVE yet */
	bool promise_dirty;
	time_ms promise_at; /* when to save a promise that nothing waits for */
	/* Before the restart, this node may have signed blocks up to this
	 * height and term, although its saved promise is lower. */
	uint64_t unsure_height;
	uint64_t unsure_term;

	uint64_t save_task;    /* number of the latest EFFECT_SAVE */
	uint64_t saved_task;   /* latest EFFECT_SAVE that is done */
	uint64_t record_task;  /* EFFECT_SAVE with the current term and vote */
	uint64_t promise_task; /* EFFECT_SAVE that signatures wait for */
	uint32_t save_count;
	struct save saves[RAFT_SAVES_MAX];

	uint64_t durable;
	uint64_t commit;        /* highest committed block in this log */
	uint64_t leader_commit; /* latest commit height that the leader sent */
	uint64_t certified;     /* highest block that a quorum signed */
	uint64_t final; /* highest certified block on this node's disk */
	uint64_t missing_certified; /* certified but missing block; 0: none */
	uint64_t signed_height; /* last block whose signature was requested */
	time_ms signed_at;

	enum engine_role role; /* FOLLOWER, CANDIDATE or LEADER */
	bool has_leader;
	struct key leader;
	bool is_distant; /* the leader has found that its quorum is far away */
	time_ms election_at;
	time_ms received_at; /* time of the leader's last message */
	time_ms timer_at;    /* time of the requested EVENT_TIMER */
	bool has_successor;  /* the leader has named its successor */
	struct key successor;
	uint64_t seen_term; /* highest term that any node claimed */
	struct ban bans[ENGINE_MEMBERS_MAX];

	struct member_set members;  /* current members, according to the log */
	struct member_set previous; /* members before the latest change */
	uint8_t self_role;
	size_t voter_count;

	/* State of a follower. */
	uint64_t leader_match; /* the log equals the leader's up to here */
	uint64_t acked;        /* last height that this node acknowledged */
	bool reply_due;        /* the leader's last message needs a reply */
	bool reply_reject;
	uint64_t reply_height;
	uint64_t reply_term; /* term of the leader's block at reply_height */
	uint64_t reply_round;
	bool vote_due; /* this node's vote is not sent yet */

	/* State of a candidate. */
	bool pre_vote;     /* still in the pre-vote */
	uint64_t pre_term; /* term of the pre-vote */
	bool votes_requested;

	/* State of a leader. */
	time_ms alone_until; /* end of leading without a quorum, or 0 */
	uint64_t term_start; /* height of the first block of this term */
	/* A follower claims a higher term: start a new election once a quorum
	 * has answered this heartbeat round. 0: none claims one. */
	uint64_t renew_round;
	time_ms renew_at;
	uint64_t round;
	time_ms round_at; /* when that round began */
	time_ms heartbeat_at;
	time_ms idle_ms; /* extra pause of idle heartbeats in this term */
	bool transferring;
	struct key transfer_to;
	time_ms transfer_until;
	size_t peer_count;
	struct raft_peer peers[RAFT_PEERS_MAX];

	struct effect wanted; /* current job, or EFFECT_CANCEL_JOB */
	uint64_t job_task;

	struct reads reads;

	struct entries entries; /* must stay last: tests copy only part of it */
};

#endif
