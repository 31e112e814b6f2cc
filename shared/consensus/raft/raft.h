/* consensus/raft/raft.h -- the engine `raft`, and the kinds of its messages.
 *
 * engine.c receives each event and calls the part that handles it. All parts
 * use one state and add to one list of effects. Calls go one way:
 *
 *	engine
 *	leader, follower, read
 *	election, replicate, promise
 *	log
 *	members, trust, output
 */
#ifndef PERCH_CONSENSUS_RAFT_RAFT_H
#define PERCH_CONSENSUS_RAFT_RAFT_H

#include "consensus/raft/state.h"
#include "gen/peer.h"

enum raft_kind {
	RAFT_PRE_VOTE = 1,
	RAFT_PRE_VOTE_REPLY,
	RAFT_VOTE,
	RAFT_VOTE_REPLY,
	RAFT_APPEND,
	RAFT_APPEND_REPLY,
	RAFT_SNAPSHOT,
	RAFT_SNAPSHOT_REPLY,
	RAFT_TIMEOUT_NOW,
	RAFT_SUCCESSOR = 12,
	RAFT_READ,
	RAFT_READ_REPLY,
	/* Reply to an append, from a follower that recovers from a lost disk.
	 * It acknowledges no block. */
	RAFT_COPY_REPLY,
	/* A follower repeats its acknowledgement to another follower. */
	RAFT_PEER_ACK,
};
/* RAFT_DISTANT: the leader's quorum is far away (leader.c). RAFT_COUNTS: this
 * follower and its leader are a quorum (follower.c). */
enum { RAFT_REJECT = 1, RAFT_DISTANT = 2, RAFT_NO_REPLY = 4, RAFT_COUNTS = 8 };
extern const struct engine_ops engine_raft;

#endif
