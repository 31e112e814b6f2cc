/* replica/node_core.h -- decides what a node does next.
 *
 * The core has no socket, file, thread or clock. node_core_step() takes one
 * event and fills a list of effects. The node, or the simulator, carries them
 * out in their order, and calls node_core_next() until that returns false. Only
 * then comes the next event. So the simulator runs the code that decides in a
 * real node.
 *
 * The core drives one replica (replica/replica.h) and makes the decisions
 * around it: when a write to the log counts as done, which blocks this node
 * signs, which certificates it gathers, and whether its disk was rolled back.
 */
#ifndef PERCH_REPLICA_NODE_CORE_H
#define PERCH_REPLICA_NODE_CORE_H

#include "replica/replica.h"

enum {
	NODE_SAVES_MAX = 1024, /* maximum of writes that are not done */
	/* Maximum of blocks in the log whose signatures are not verified yet. A
	 * node that starts must verify so many again. */
	NODE_UNVERIFIED_MAX = 256,
	NODE_SIGN_MAX = 64, /* maximum of blocks that wait for NODE_SIGN */
	NODE_CERTIFICATES_MAX =
		128, /* maximum of certificates being gathered */
};

enum node_event_type {
	NODE_START, /* the ledger is restored: take part in the network */
	NODE_TIMER, /* the time of the last REPLICA_TIMER has come */
	/* Pass `engine` on: an EVENT_READ, EVENT_COMPACTED, EVENT_TRANSFER,
	 * EVENT_ABSTAIN or EVENT_SUBMIT. */
	NODE_ENGINE,
	NODE_RECEIVE, /* `from` has sent an engine's message with blocks */
	NODE_SUBMIT,  /* a transaction, whose signature was verified */
	NODE_SAVED,   /* all writes up to `task` are durable */
	/* The signatures of a REPLICA_VERIFY were verified. `height` and `hash`
	 * name the first block with a false one; `height` 0: all are valid. */
	NODE_VERIFIED,
	NODE_FETCHED,     /* the state of a REPLICA_FETCH is on disk */
	NODE_MINED,       /* a nonce for the header of a REPLICA_MINE */
	NODE_ETCD,        /* the answer to a REPLICA_ETCD */
	NODE_PRECOMMIT,   /* `from` has sent a signature under a block */
	NODE_PREVOTE,     /* the same for the first of two votes */
	NODE_QUERY,       /* `from` asks for this node's signature */
	NODE_SIGN,        /* sign the next block of a REPLICA_SIGN */
	NODE_CERTIFY,     /* a client waits for the certificate of a block */
	NODE_CERTIFICATE, /* after a restart: the newest stored certificate */
	NODE_JUSTIFIED, /* the certificate of a REPLICA_JUSTIFIED is durable */
};

/* Members without a comment are those of the event types above. The core
 * borrows all that an event points to until node_core_next returns false. */
struct node_event {
	enum node_event_type type;
	bool is_local; /* SUBMIT: a client of this node has sent it */
	struct key from;
	uint64_t task;    /* SAVED, VERIFIED, FETCHED, MINED */
	uint64_t height;  /* QUERY, VERIFIED: height of the block */
	struct hash hash; /* VERIFIED */
	struct event engine;
	/* RECEIVE, PRECOMMIT, PREVOTE: the message; FETCHED: the state;
	 * CERTIFICATE, JUSTIFIED: the certificate; QUERY, CERTIFY: an earlier
	 * signature of this node at this height (REPLICA_SIGNED), if any */
	struct view bytes;
	const struct view *blocks; /* RECEIVE, ETCD */
	size_t block_count;
	const struct tx_view *tx; /* SUBMIT */
	const struct block_ref
		*block; /* FETCHED: header of the state's block */
	uint64_t extra; /* MINED */
	uint32_t nonce; /* MINED */
	const struct etcd_answer *etcd; /* ETCD */
	/* CERTIFY: the statement to certify; QUERY: what this node would sign,
	 * or NULL */
	const struct vote_statement *statement;
};

struct node_core_config {
	const struct engine_ops *engine; /* first engine of the ledger */
	const struct genesis *genesis;   /* must outlive the core */
	const struct keypair *self;      /* must outlive the core */
	const struct replica_limits *limits;
	bool must_recover;  /* as in struct replica_config */
	struct view record; /* the same; used by node_core_open only */
	uint64_t log_tip;   /* highest block that the log has, or had */
};

/* A write to the log (REPLICA_SAVE) that is not done yet. */
struct node_save {
	uint64_t height;   /* height of the first block to write; 0: none */
	size_t unverified; /* blocks whose signatures are being verified */
	bool is_refused;   /* its blocks were invalid, and were dropped */
};

/* A certificate that a client waits for. */
struct node_certificate {
	struct vote_statement statement; /* height 0: unused entry */
	time_ms until, again_at;
	bool has_own; /* `own` was not counted yet */
	struct signed_vote own;
};

struct node_core {
	struct node_core_config config;
	struct replica *replica;
	struct tick tick; /* time of the last event */
	bool is_idle;     /* all effects of the last event were carried out */
	/* This node takes no part any more. The caller may set this, too. */
	bool halted;
	/* The disk was rolled back: begin again, and recover. */
	bool rolled_back;
	uint64_t saves_first, saves_next; /* writes: [first, next) */
	uint64_t saves_durable;           /* all up to this one are durable */
	struct node_save saves[NODE_SAVES_MAX];
	size_t unverified;      /* the sum of all writes */
	uint64_t signed_height; /* highest block this node may have signed */
	size_t sign_count;
	struct vote_statement sign_queue[NODE_SIGN_MAX];
	uint8_t signature[PRECOMMIT_BYTES_MAX]; /* bytes of a REPLICA_SIGNED */
	size_t certificate_count;
	struct node_certificate certificates[NODE_CERTIFICATES_MAX];
	time_ms compare_at; /* next comparison with other nodes' blocks */
	/* Members that returned a signature of this node that was lost when all
	 * nodes restored a backup. */
	size_t returned_count;
	struct key returned_by[ENGINE_MEMBERS_MAX];
};

/* Begin with a replica that has restored the ledger. If `rolled_back` is set
 * then, the log lacks the end of an earlier engine. */
void node_core_open(struct node_core *core,
	const struct node_core_config *config, struct replica *replica);

/* Process an event. Errors: those of the replica's function for a RECEIVE,
 * SUBMIT, ETCD, PRECOMMIT, PREVOTE, CERTIFICATE or JUSTIFIED; ERR_BEHIND:
 * the node has halted. The effects have to be carried out in any case. */
enum err node_core_step(struct node_core *core, const struct tick *tick,
	const struct node_event *event, struct replica_effects *out);
/* Continue when the effects were carried out. False: nothing is left to do. */
bool node_core_next(struct node_core *core, struct replica_effects *out);
/* Return when an event must come, although nothing has happened. It may be any
 * one. */
time_ms node_core_due(const struct node_core *core);

/* Check that a fetched state is that of this block, and that this node can use
 * it. `memory`: node_core_state_bytes() zeroed bytes. ERR_BEHIND: the peer has
 * missed a change of the engine. Others are those of state_load. */
size_t node_core_state_bytes(const struct node_core *core);
MUST_CHECK enum err node_core_check_state(const struct node_core *core,
	const struct header *header, struct view state, void *memory);

#endif
