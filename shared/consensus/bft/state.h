/* consensus/bft/state.h -- the complete state of the engine `bft`.
 *
 * TENDERMINT = Buchman, Kwon, Milosevic, "The latest gossip on BFT consensus",
 * arXiv 1807.04938. Comments name the lines of its algorithm 1.
 *
 * The members decide one height after the other. Each height has rounds, and
 * each round has a proposer. A block is final once a quorum has precommitted it
 * in one round. Lists of members are bit masks: bit i is members[i].
 */
#ifndef PERCH_CONSENSUS_BFT_STATE_H
#define PERCH_CONSENSUS_BFT_STATE_H

#include "base/rounds.h"
#include "consensus/engine.h"
#include "consensus/entries.h"
#include "consensus/reads.h"

enum {
	BFT_ROUNDS_MAX = 12,     /* rounds whose votes are kept */
	BFT_AHEAD = 2,           /* keep votes for so many rounds ahead */
	BFT_BLOCKS_MAX = 16,     /* proposed blocks that are kept */
	BFT_PROPOSALS_MAX = 8,   /* proposals that are kept */
	BFT_GROWTHS_MAX = 20,    /* timeouts grow in so many rounds */
	BFT_SILENT_TIMEOUTS = 4, /* then a silent peer counts as down */
	BFT_ACCEPT_TIMEOUTS = 8, /* see accepts_one() */
	BFT_STEP_MAX =
		64, /* with so many effects, a step applies no more rules */
	BFT_SERVE_MS = 2,   /* least time between two answers with blocks */
	BFT_CASES_MAX = 16, /* double votes reported of one member */
	BFT_LATE_SHARE = 5, /* divides the timeout after a late proposal */
};

enum bft_step { BFT_PROPOSE, BFT_PREVOTED, BFT_PRECOMMITTED };
enum { BFT_NIL_PREVOTE = 1, BFT_NIL_PRECOMMIT = 2 };

/* The progress of a member, as far as this node knows. The entry of this node
 * is always up to date. */
struct bft_peer {
	uint64_t height; /* the height that it decides now */
	uint64_t round;
	enum bft_step step;
	uint8_t nil; /* its votes in this round that name no block */
	/* A final block that it has named. After a restart, that may be below
	 * the one that it had decided before. */
	uint64_t final_height;
	struct hash final;
	time_ms received_at;
	time_ms answered_at, served_at; /* last answer to a state, and blocks */
	/* This node has requested blocks from this height on; 0: none. */
	uint64_t asked_height;
	uint32_t doubled; /* double votes that this node has reported */
	bool was_late; /* its last proposal came after the timeout, or never */
};

struct bft_vote {
	bool here;
	bool is_unverified; /* see votes.c */
	bool doubled;       /* the member has signed two votes in this round */
	struct vote_statement statement;
	struct signature signature;
};

/* The votes of one kind in one round. */
struct bft_poll {
	struct bft_vote votes[ENGINE_MEMBERS_MAX];
	/* A quorum has voted for one block: `agreed` is a member of it. */
	bool has_quorum;
	size_t agreed;
};

struct bft_round {
	uint64_t height; /* 0: unused */
	uint64_t round;
	struct bft_poll prevotes, precommits;
};

/* A proposed block, whose bytes are in the replica's body store. */
struct bft_block {
	uint64_t height; /* 0: unused */
	struct hash parent;
	bool invalid;
	bool is_early;             /* when the block last arrived */
	uint64_t made_in;          /* the round of its first proposal */
	struct engine_block block; /* hash and height, for an EFFECT_SAVE */
	uint32_t size;
};

struct bft_proposal {
	uint64_t height; /* 0: unused */
	uint64_t round;
	uint64_t valid_round; /* a quorum prevoted the block there; 0: new */
	struct hash hash;
};

/* A block that a quorum has prevoted. round 0: none. */
struct bft_lock {
	uint64_t round;
	struct hash hash;
};

/* The votes that this node remembers on disk. It votes only in later rounds
 * after a restart. */
struct bft_record {
	uint64_t height;
	uint64_t round;
	struct bft_lock locked;
	uint64_t final_round; /* last round of the height below */
	uint64_t voted;       /* see struct bft; 0: not above the final block */
	uint64_t final;       /* blocks up to here were final at that time */
};

struct bft {
	struct key self;
	struct hash network;
	uint8_t chain; /* see struct engine_config */
	size_t max_faulty;
	time_ms election_ms, heartbeat_ms;
	bool started;
	bool must_recover; /* this node lost its disk, and votes for nothing */
	bool abstains;     /* this node's clock is wrong: it proposes nothing */
	/* Most voters are lost, and this node decides alone until the block
	 * with the authority's decision is final. */
	bool alone;
	bool due; /* a block is due: see struct event */
	time_ms now, started_at;
	uint64_t random;
	time_ms timer_at;

	/* ---- the log ---- */
	struct entries entries; /* term: the first round of the next height */
	uint64_t final;
	uint64_t final_before; /* final height before the restart */
	uint64_t
		final_round; /* the last round in which this node voted there */
	bool has_proof;      /* this node has the signatures under it */
	uint64_t save_task, saved_task;
	uint64_t tip_task; /* the SAVE that wrote the newest block */
	/* The newest block on disk. The log in memory may end below it, because
	 * only the next SAVE replaces it. */
	uint64_t stored_height;
	struct hash stored;
	struct bft_record record;
	uint64_t record_task; /* the SAVE that wrote `record` */
	/* Up to this height, this node may have prevoted in the first round
	 * before its restart. */
	uint64_t voted;
	struct restored restored;
	bool is_alone_restored; /* reported: the other nodes were not */
	/* Up to this height, this node may have cast any vote before it lost
	 * its disk. */
	uint64_t vote_above;
	/* Blocks up to this height were in the log before a repair removed
	 * them; 0: none. */
	uint64_t lost;
	/* A quorum has signed this block, but it is not final here yet. */
	uint64_t decided;
	struct hash decided_hash;
	/* The newest block whose certificate this node has. It hears of that
	 * only once, and a lower block may be decided meanwhile. */
	uint64_t certified;
	struct hash certified_hash;

	/* ---- the height that is decided now: final + 1 ---- */
	size_t member_count;
	struct engine_member members[ENGINE_MEMBERS_MAX];
	size_t self_at; /* this node's index; member_count: no member */
	/* `final` has grown, and the fields below still belong to the earlier
	 * height. */
	bool begins_height;
	bool has_cut; /* this step has reverted blocks */
	struct bft_peer peers[ENGINE_MEMBERS_MAX];
	uint64_t round;       /* see base/rounds.h */
	uint64_t first_round; /* no honest member votes in an earlier one */
	enum bft_step step;
	time_ms step_at;   /* since when this node waits in its step; 0: idle */
	time_ms quorum_at; /* when a quorum had done this step, or 0 */
	struct bft_lock locked, valid; /* lockedValue, validValue */
	/* The prevotes of this round are on disk; and were to be stored. */
	uint64_t proved, proof_asked;
	struct bft_proposal proposals[BFT_PROPOSALS_MAX];
	struct bft_round rounds[BFT_ROUNDS_MAX];
	struct bft_block blocks[BFT_BLOCKS_MAX];

	/* ---- requests ---- */
	struct effect wanted; /* the latest job */
	/* Until when to wait for a state, and for how long. */
	time_ms state_until, state_ms;
	uint64_t job_task;
	struct hash missing; /* ask peers for this block; zero: none */
	/* A node that is no member as far as this node knows, and its height.
	 * If the members have changed, only such nodes may be left. */
	struct key newcomer;
	uint64_t newcomer_height, newcomer_asked; /* as in struct bft_peer */
	time_ms state_at; /* when to send this node's state again */
	time_ms ask_at;   /* when to ask for missing blocks again */
	size_t ask_turn;  /* changes the peer that is asked */
	/* The height to request next, after the last answer; 0: none. */
	uint64_t ask_from;
	/* Once answers have conflicted, one peer is asked for a whole turn. */
	bool has_conflict; /* this turn had one */
	time_ms turn_ms;   /* 0: each request goes to the next peer */
	time_ms turn_until;
	time_ms final_at; /* when this node's final height last grew */
	struct reads reads;
};

#endif
