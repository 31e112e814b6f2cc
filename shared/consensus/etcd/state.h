/* consensus/etcd/state.h -- the complete state of the engine `etcd`. */
#ifndef PERCH_CONSENSUS_ETCD_STATE_H
#define PERCH_CONSENSUS_ETCD_STATE_H

#include "consensus/raft/raft.h"

/* Requests to a peer until another one is asked for a state. This doubles each
 * time. */
enum { ETCD_PATIENCE = 20 };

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
	uint64_t confirmed; /* term in which the voters agreed */
	uint64_t rejected;  /* term of a leader that must be replaced */
	time_ms rejected_until;
	bool abstains;        /* wrong clock: this node must not lead */
	bool is_alone;        /* the authority makes this node the only voter */
	time_ms yields_until; /* another node shall lead */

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
	uint32_t patience;
	time_ms source_at; /* time of the next request to it */
};

/* ---- engine.c ---- */

/* Pass on a message as if etcd had sent it as the leader. */
void etcd_receive(struct etcd *e, struct effects *out,
	const struct event *event, struct raft_message message,
	const struct engine_block *blocks, size_t count);
/* True if no honest node has made this block. */
bool etcd_is_invalid(const struct etcd *e, const struct engine_block *block);
/* True if this node has another block, or none, at that height. */
bool etcd_differs(
	const struct etcd *e, uint64_t height, const struct hash *hash);
/* Drop the last blocks here if etcd is not known to have them. */
void etcd_cut_tail(struct etcd *e, struct effects *out);

/* ---- leader.c ---- */

/* True if this node leads, according to etcd. */
bool etcd_leads(const struct etcd *e);
/* True if this node is a voter that is able to lead. */
bool etcd_may_lead(const struct etcd *e);
/* True if this node may add blocks to etcd now. */
bool etcd_may_add(const struct etcd *e);
/* Forget the votes for the last leader, and ask for new ones at once. */
void etcd_begin_term(struct etcd *e);
/* Ask the other voters to agree with this node as the leader. */
void etcd_ask_voters(struct etcd *e, struct effects *out);
/* Handle such a question, or the answer to it. */
void etcd_on_vote(struct etcd *e, struct effects *out, const struct key *from,
	const struct raft_message *message);
void etcd_count_voters(struct etcd *e);
/* True if this node rejects the leader for now. */
bool etcd_rejects(const struct etcd *e);
/* True if, besides, the voters would agree with this node in its place. */
bool etcd_may_replace(const struct etcd *e);
/* Request the next block if this node may add one. */
void etcd_request_block(struct etcd *e, struct effects *out);

/* ---- peer.c ---- */

/* Ask a peer for the next blocks if etcd no longer has them. */
void etcd_ask_peer(struct etcd *e, struct effects *out);
/* Handle a peer's question for blocks, or its answer. */
void etcd_on_peer(struct etcd *e, struct effects *out,
	const struct event *event, const struct raft_message *message);

#endif
