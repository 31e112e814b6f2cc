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

struct perch_tx_status {
	struct perch_id id;
	struct perch_key wallet;
	enum perch_status status;
	bool refused;     /* nodes refused the transaction: it has no effect */
	bool has_receipt; /* `code` and `ops` have the ledger's result */
	unsigned code;    /* not 0: the whole transaction was refused */
	size_t op_count;
	struct perch_outcome ops[PERCH_OPS_MAX];
	unsigned chain;
	uint64_t height; /* height of the transaction's block */
	unsigned index;  /* index of the transaction in its block */
	struct perch_hash block;
	bool proved; /* the client verified that a quorum signed the block */
	/* Height and time of the final block on which the answer is based. */
	uint64_t as_of;
	int64_t as_of_time;
	/* With the status PERCH_UNKNOWN and no failure: the transaction is in
	 * no block after this time, up to as_of_time. An older block may have
	 * it, because no node that answers has all of them. 1: no block up to
	 * as_of_time has it. If valid_until is not after that, it can no longer
	 * take effect. 0: no node has said what it searched. */
	int64_t since;
	struct perch_bytes receipt;
};

struct perch_failure {
	char code[PERCH_NAME_MAX + 1]; /* the error's name, like "timeout" */
	char text[401];                /* cause of the error, and what to do */
};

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
	PERCH_EVENT_FAILED, /* a query other than perch_ask_tx failed */
	PERCH_EVENT_HEAD,
	PERCH_EVENT_BLOCKS,
	PERCH_EVENT_PEERS,
	PERCH_EVENT_STATUS,
	PERCH_EVENT_STATE,
	PERCH_EVENT_INQUIRE,
	PERCH_EVENT_TIMETABLE,
	PERCH_EVENT_HISTORY,
	PERCH_EVENT_SIMULATE, /* event.tx_status: a result, no status */
	PERCH_EVENT_PROOF,
	PERCH_EVENT_PORTS,
	PERCH_EVENT_NAMES,
	PERCH_EVENT_AIRCRAFT,
	PERCH_EVENT_POLICY, /* this one and the next five: perch/policy.h */
	PERCH_EVENT_WEEK,
	PERCH_EVENT_RULE_TRIAL,
	PERCH_EVENT_QUOTE,
	PERCH_EVENT_STATEMENT,
	PERCH_EVENT_PROPOSALS,
	PERCH_EVENT_CERTIFICATE,
	PERCH_EVENT_EVIDENCE,
	/* events of the stream (perch_follow) */
	PERCH_EVENT_BLOCK, /* the next final block, verified */
	/* stream interrupted, retrying: see event.err and event.failure */
	PERCH_EVENT_STALLED,
	/* messages that a node has published (perch_subscribe) */
	PERCH_EVENT_HINT_STATUS,
	PERCH_EVENT_HINT_TX,
	PERCH_EVENT_HINT_SLOT,
	PERCH_EVENT_HINT_CHAIN,
	PERCH_EVENT_FLIGHT_LOG, /* the answer to perch_ask_flight_log */
	PERCH_EVENT_CERTIFIED,  /* a block and its certificate, as bytes */
	PERCH_EVENT_PARTY,      /* the answer to perch_ask_party */
	PERCH_EVENT_PROFILES,   /* the answer to perch_ask_profiles */
	PERCH_EVENT_HEARTBEAT,  /* the last heartbeat of a port's controller */
	PERCH_EVENT_WINDOW,     /* the answer to perch_prove_window */
	/* events of the feed (perch_feed_port, perch_feed_company) */
	PERCH_EVENT_FEED_BLOCK, /* event.block: a final block, verified */
	/* With event.err PERCH_OK, enough nodes serve the feed to include an
	 * honest one. Otherwise too few have done so for 2 s: see
	 * event.failure. The client keeps trying. */
	PERCH_EVENT_FEED_STATE,
};

struct perch_event {
	enum perch_event_type type;
	uint64_t request; /* number of the answered request, or 0 */
	int node;         /* index of the sender; -1: none, or the evaluator */
	enum perch_err err; /* PERCH_OK, or the reason of a failure */
	union {
		const struct perch_tx_status
			*tx_status; /* outcome of a transaction */
		const struct perch_head *head;
		const struct perch_blocks *blocks;
		const struct perch_peers *peers;
		/* a node's status, for the events STATUS and HINT_STATUS */
		const struct perch_node_status *status;
		const struct perch_state_chunk *state;
		const struct perch_inquire *inquire;
		const struct perch_timetable *timetable;
		const struct perch_history *history;
		const struct perch_flight_log *flight_log;
		const struct perch_proof *proof;
		const struct perch_window *window;
		const struct perch_ports *ports;
		const struct perch_profiles *profiles;
		const struct perch_name_hints *names;
		const struct perch_aircraft_owner *owner;
		const struct perch_party_info *party;
		const struct perch_last_heartbeat *heartbeat;
		const struct perch_policy_answer *policy;
		const struct perch_week *week;
		const struct perch_rule_trial *trial;
		const struct perch_quote_answer *quote;
		const struct perch_statement *statement;
		const struct perch_proposals *proposals;
		const struct perch_certificate *certificate;
		const struct perch_bytes *certified;
		const struct perch_evidence *evidence;
		const struct perch_block *block;
		const struct perch_tx_hint *tx_hint;
		const struct perch_slot_hint *slot_hint;
		const struct perch_chain_hint *chain_hint;
	};
	/* Why a request failed or the stream was interrupted, or NULL. */
	const struct perch_failure *failure;
	/* For a published message: number of messages of its topic that were
	 * lost before. UINT64_MAX: unknown, because the node has restarted. */
	uint64_t lost;
	unsigned evaluator; /* if from an evaluator: its index in the config */
};

#ifdef __cplusplus
}
#endif

#endif
