/* consensus/etcd/state.h -- the complete state of the engine `etcd`. */
#ifndef PERCH_CONSENSUS_ETCD_STATE_H
#define PERCH_CONSENSUS_ETCD_STATE_H

#include "consensus/raft/raft.h"

/* Requests to a peer until another one is asked for a state. This doubles each
 * time. */
enum { ETCD_STATE_ASKS_MAX = 20 };

/* A node's request for this node's vote. */
struct etcd_question {
	struct key from;
	uint64_t ballot;  /* the reply repeats this number */
	uint64_t height;  /* etcd's head, according to that node */
	struct hash hash; /* of that block */
};

struct etcd {
	struct raft log; /* blocks on this node, and its promises */
	uint64_t since;  /* see struct engine_config */
	time_ms beat_at; /* next heartbeat */

	uint64_t request_task;
	struct etcd_request asked; /* the last request */
	uint64_t floor;            /* blocks that etcd had before it */
	bool waiting;              /* the last request has no answer yet */
	time_ms ask_at;            /* earliest time of the next one */

	bool is_current; /* the last answer had no new block */
	uint64_t term;   /* the leader's term; 0: no node leads */
	struct key leader;
	/* The number of this node's request for votes. A term cannot serve,
	 * because a restored etcd uses its terms again. */
	uint64_t ballot;
	bool is_confirmed; /* the voters agreed with this node as the leader */
	uint64_t rejected; /* term of a leader that must be replaced */
	time_ms rejected_until;
	bool abstains;        /* wrong clock: this node must not lead */
	bool is_alone;        /* the authority makes this node the only voter */
	time_ms yields_until; /* another node shall lead */

	/* Each node's last question that waits for the open request. */
	size_t question_count;
	struct etcd_question questions[ENGINE_MEMBERS_MAX];

	/* etcd contradicts this log: this node neither leads nor follows. */
	bool is_contradicted;
	time_ms report_at;
	uint64_t reported_head; /* etcd's head at the last report */
	/* A block that was refused, and until when it is: perhaps only this
	 * copy of it was false. */
	struct hash invalid;
	time_ms invalid_until;

	/* etcd no longer has the next blocks, so a peer must send them. */
	bool is_behind;
	struct key source; /* the peer */
	uint64_t peer_tip; /* the last block that came from a peer */
	uint32_t asks;     /* requests to it since the log last grew */
	uint32_t asks_max; /* requests until the failover, for a state */
	time_ms source_at; /* time of the next request to it */
};

#endif
