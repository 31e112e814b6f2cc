/* perch/event.h -- the events that perch_next returns.
 *
 * An event and everything it points to are valid until the next call with the
 * same client.
 */
#ifndef PERCH_EVENT_H
#define PERCH_EVENT_H

#include <perch/answer.h>

#ifdef __cplusplus
extern "C" {
#endif

/* The progress of a transaction, and its result if it has one. */
struct perch_tx_status {
	struct perch_id id;       /* id of the transaction */
	struct perch_key wallet;  /* the signer */
	enum perch_status status; /* how far the transaction has come */
	bool refused;     /* nodes refused the transaction: it has no effect */
	bool has_receipt; /* `code` and `ops` have the ledger's result */
	unsigned code;    /* not 0: the whole transaction was refused */
	size_t op_count;  /* length of `ops` */
	struct perch_outcome ops[PERCH_OPS_MAX]; /* each operation's result */
	unsigned chain;                          /* number of the chain */
	uint64_t height;         /* height of the transaction's block */
	unsigned index;          /* index of the transaction in its block */
	struct perch_hash block; /* hash of the transaction's block */
	bool proved; /* the client verified that a quorum signed the block */
	/* Height and time of the final block on which the answer is based. */
	uint64_t as_of;
	int64_t as_of_time; /* time of the block `as_of`, ms UTC */
	/* With the status PERCH_UNKNOWN and no failure: the transaction is in
	 * no block after this time, up to as_of_time. An older block may have
	 * it, because no node that answers has all of them. 1: no block up to
	 * as_of_time has it. If valid_until is not after that, it can no longer
	 * take effect. 0: no node has said what it searched. */
	int64_t since;
	struct perch_bytes receipt; /* the encoded receipt */
};

/* The reason why a request failed or a stream was interrupted. */
struct perch_failure {
	char code[PERCH_NAME_MAX + 1]; /* the error's name, like "timeout" */
	char text[401];                /* cause of the error, and what to do */
};

/* The kinds of events. The kind selects the member of perch_event's union. */
enum perch_event_type {
	PERCH_EVENT_NONE,    /* no event before the time-out */
	PERCH_EVENT_WAKE,    /* the descriptor of perch_wake_on is readable */
	PERCH_EVENT_NODE,    /* a node is up or down now: see perch_node_at */
	PERCH_EVENT_MEMBERS, /* nodes have changed: see perch_network_of */
	/* answers: event.request is the number of the request */
	PERCH_EVENT_TX_STATUS, /* result or failure of perch_submit,
				  perch_ask_tx */
	/* After the status PERCH_ORDERED, the transaction's block
	 * (tx_status.block) was reverted. The event has the request number of
	 * perch_submit. The next PERCH_EVENT_TX_STATUS with this number gives
	 * the new outcome. */
	PERCH_EVENT_REVERTED,
	PERCH_EVENT_FAILED,      /* a query other than perch_ask_tx failed */
	PERCH_EVENT_HEAD,        /* the answer to perch_ask_head */
	PERCH_EVENT_BLOCKS,      /* the answer to perch_ask_blocks */
	PERCH_EVENT_PEERS,       /* the answer to perch_ask_peers */
	PERCH_EVENT_STATUS,      /* the answer to perch_ask_status */
	PERCH_EVENT_STATE,       /* the answer to perch_ask_state */
	PERCH_EVENT_INQUIRE,     /* the answer to perch_inquire */
	PERCH_EVENT_TIMETABLE,   /* the answer to perch_timetable */
	PERCH_EVENT_HISTORY,     /* the answer to perch_history */
	PERCH_EVENT_SIMULATE,    /* event.tx_status: a result, no status */
	PERCH_EVENT_PROOF,       /* the answer to perch_prove_port */
	PERCH_EVENT_PORTS,       /* the answer to perch_ports */
	PERCH_EVENT_NAMES,       /* known names that resemble a mistyped name */
	PERCH_EVENT_AIRCRAFT,    /* the answer to perch_aircraft */
	PERCH_EVENT_POLICY,      /* the answer to perch_ask_policy */
	PERCH_EVENT_WEEK,        /* the answer to perch_ask_week */
	PERCH_EVENT_RULE_TRIAL,  /* the answer to perch_try_rule */
	PERCH_EVENT_QUOTE,       /* the answer to perch_ask_quote */
	PERCH_EVENT_STATEMENT,   /* the answer to perch_ask_statement */
	PERCH_EVENT_PROPOSALS,   /* the answer to perch_ask_proposals */
	PERCH_EVENT_CERTIFICATE, /* the answer to perch_ask_certificate */
	PERCH_EVENT_EVIDENCE,    /* the answer to perch_ask_evidence */
	/* events of the stream (perch_follow) */
	PERCH_EVENT_BLOCK, /* the next final block, verified */
	/* Stream interrupted, retrying: see event.err and event.failure.
	 * PERCH_ERR_AHEAD: a quorum lacks the block before the next one. */
	PERCH_EVENT_STALLED,
	/* messages that a node has published (perch_subscribe) */
	PERCH_EVENT_HINT_STATUS,
	PERCH_EVENT_HINT_TX,    /* a published message about a transaction */
	PERCH_EVENT_HINT_SLOT,  /* a published message about a reservation */
	PERCH_EVENT_HINT_CHAIN, /* a published message about the chain */
	PERCH_EVENT_FLIGHT_LOG, /* the answer to perch_ask_flight_log */
	PERCH_EVENT_CERTIFIED,  /* a block and its certificate, as bytes */
	PERCH_EVENT_PARTY,      /* the answer to perch_ask_party */
	PERCH_EVENT_PROFILES,   /* the answer to perch_ask_profiles */
	PERCH_EVENT_WINDOW,     /* the answer to perch_prove_window */
	/* events of the feed (perch_feed_port, perch_feed_company) */
	PERCH_EVENT_FEED_BLOCK, /* event.block: a final block, verified */
	/* With event.err PERCH_OK, enough nodes serve the feed to include an
	 * honest one. Otherwise too few have done so for 2 s: see
	 * event.failure. The client keeps trying. A feed is also served above
	 * the end of the chain: check a stored height with perch_ask_head. */
	PERCH_EVENT_FEED_STATE,
	PERCH_EVENT_LEASE,     /* one node's answer to a heartbeat */
	PERCH_EVENT_READINESS, /* one node's word on the readiness of ports */
	PERCH_EVENT_RAW,       /* for libperch: an answer that is not decoded */
};

/* An event. Only the union's member for its type is valid: each member names
 * its type, without PERCH_EVENT_. */
struct perch_event {
	enum perch_event_type type; /* the kind of event */
	uint64_t request;           /* number of the answered request, or 0 */
	int node; /* index of the sender; -1: none, or the evaluator */
	enum perch_err err; /* PERCH_OK, or the reason of a failure */
	union {
		const struct perch_tx_status
			*tx_status;            /* outcome of a transaction */
		const struct perch_head *head; /* HEAD */
		const struct perch_blocks *blocks; /* BLOCKS */
		const struct perch_peers *peers;   /* PEERS */
		/* a node's status, for the events STATUS and HINT_STATUS */
		const struct perch_node_status *status;
		const struct perch_state_chunk *state;       /* STATE */
		const struct perch_inquire *inquire;         /* INQUIRE */
		const struct perch_timetable *timetable;     /* TIMETABLE */
		const struct perch_history *history;         /* HISTORY */
		const struct perch_flight_log *flight_log;   /* FLIGHT_LOG */
		const struct perch_proof *proof;             /* PROOF */
		const struct perch_window *window;           /* WINDOW */
		const struct perch_ports *ports;             /* PORTS */
		const struct perch_profiles *profiles;       /* PROFILES */
		const struct perch_name_hints *names;        /* NAMES */
		const struct perch_aircraft_owner *owner;    /* AIRCRAFT */
		const struct perch_party_info *party;        /* PARTY */
		const struct perch_lease *lease;             /* LEASE */
		const struct perch_readiness *readiness;     /* READINESS */
		const struct perch_policy_answer *policy;    /* POLICY */
		const struct perch_week *week;               /* WEEK */
		const struct perch_rule_trial *trial;        /* RULE_TRIAL */
		const struct perch_quote_answer *quote;      /* QUOTE */
		const struct perch_statement *statement;     /* STATEMENT */
		const struct perch_proposals *proposals;     /* PROPOSALS */
		const struct perch_certificate *certificate; /* CERTIFICATE */
		const struct perch_bytes *certified;         /* CERTIFIED */
		const struct perch_evidence *evidence;       /* EVIDENCE */
		const struct perch_block *block;         /* BLOCK, FEED_BLOCK */
		const struct perch_tx_hint *tx_hint;     /* HINT_TX */
		const struct perch_slot_hint *slot_hint; /* HINT_SLOT */
		const struct perch_chain_hint *chain_hint; /* HINT_CHAIN */
	};
	/* Why a request failed or the stream was interrupted, or NULL. */
	const struct perch_failure *failure;
	/* For a published message: number of messages of its topic that were
	 * lost before. UINT64_MAX: unknown, because the node has restarted. */
	uint64_t lost;
	unsigned evaluator; /* sender's index for perch_evaluator_at */
};

#ifdef __cplusplus
}
#endif

#endif
