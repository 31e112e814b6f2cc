/* client/request.h -- requests that wait for an answer.
 */
#ifndef PERCH_CLIENT_REQUEST_H
#define PERCH_CLIENT_REQUEST_H

#include "client/failover.h"
#include "gen/request.h"
#include <perch/client.h>

struct perch;
struct claims;
struct conn;
struct batcher_lane;

enum request_purpose {
	REQUEST_USER,    /* a request of the user */
	REQUEST_HEAD,    /* query for the newest final height, for the stream */
	REQUEST_BLOCKS,  /* query for missing blocks, for the stream */
	REQUEST_PROOF,   /* query for a block's signatures, for the stream */
	REQUEST_WATCH,   /* query whether a transaction's block was reverted */
	REQUEST_MEMBERS, /* query for changes of the network's members */
	REQUEST_LEADER,  /* query for the leader */
	REQUEST_DIRECTORY, /* query for the evaluators */
	REQUEST_FEED,      /* query for the next blocks of the feed */
};

/* A transaction that a request is about. The answer is checked against it. */
struct request_tx {
	struct key wallet;
	struct id id;
	bool has_content; /* submitted by this client: hash, op_count are set */
	struct hash hash;
	size_t op_count;
	uint64_t valid_until;
	enum perch_status wait; /* if submitted: the status to wait for */
	/* outcome to be checked against its block, or the best answer of the
	 * nodes that do not have the transaction (missing.c) */
	struct tx_status tx_status;
	int denier;       /* index of the node that gave this answer */
	uint64_t denied;  /* nodes (bits) that do not have it, or its block */
	uint64_t certain; /* nodes (bits) that say that no block has it */
	bool is_deleted;  /* a node has it, but no longer its block */
};

/* A query as it is sent, and the types of its message and answer. */
struct encoded_query {
	uint8_t type, answer_type;
	bool evaluator; /* only the evaluator can answer */
	uint8_t *frame; /* the encoded query, or NULL; owned */
	size_t frame_size;
};

/* A request. The low 16 bits of its id are its index in the table, the rest is
 * a serial number. If the query changes (first for a transaction's outcome,
 * then for the block), the request gets a new id, so that late answers to the
 * old query are ignored. */
struct request {
	uint64_t id;     /* id in messages; 0: this entry is free */
	uint64_t number; /* the request's first id, which the user gets */
	enum request_purpose purpose;
	struct perch_turn *turn; /* the complete call that waits, or NULL */
	bool is_raw;             /* see perch_ask_raw */
	bool fails_if_absent;    /* see perch_poll_status */
	struct encoded_query query;
	struct failover_round round;
	bool pinned; /* only the node with index `pin` may answer */
	int pin;
	int node;         /* index of the node that was asked; -1: none yet */
	uint64_t tried;   /* nodes tried (bits); cleared when all were tried */
	uint64_t asked;   /* nodes (bits) that have ever got the request */
	uint64_t checked; /* nodes (bits) that were asked to prove an answer */
	/* Nodes (bits) that have refused temporarily since the last pause, and
	 * the shortest delay that they asked for. */
	uint64_t delaying;
	time_ms delay_ms;
	struct claims
		*claims;      /* unproved answers (confirm.c), or NULL; owned */
	bool takes_any_head;  /* see perch_ask_any_head */
	uint32_t expired;     /* number of ERR_EXPIRED answers */
	unsigned sent;        /* number of times that the request was sent */
	unsigned in_vain;     /* the same for nodes that have refused hello */
	uint8_t last_refusal; /* enum err: last temporary refusal; or 0 */
	uint64_t group; /* equal for transactions with one signature; or 0 */
	struct batcher_lane *lane; /* that of its wallet, or NULL */
	uint64_t height; /* height of the requested certificate; or 0 */
	/* While `query` checks the answer to an earlier query: */
	bool checking;
	uint8_t proof_type; /* message of the port's proof that is checked */
	struct encoded_query first; /* the earlier query */
	struct view kept;   /* part of the earlier answer, to compare; owned */
	uint64_t shared_id; /* the request whose answer it shares, or 0 */
	time_ms sent_at;
	time_ms wait_ms; /* how long the node may hold the answer back */
	/* Earliest time to send the request. INT64_MAX: first ask the nodes for
	 * changes of members, because an answer had an unknown signer. */
	time_ms not_before;
	/* Index + 1 of the node whose answer had an unknown signer, or 0. */
	int unverified_node;
	bool has_unknown_signers; /* no change of members has explained them */
	time_ms attempt_deadline; /* when to fail over to another node */
	time_ms deadline;
	struct request_tx tx;
};

/* Encode a query, whose fields are the last arguments, in client->scratch. */
#define ENCODE(client, rule, ...)                                              \
	view_of((client)->scratch,                                             \
		rule##_encode((client)->scratch, BUS_FRAME_MAX,                \
			&(const struct rule){__VA_ARGS__}))

/* Return a new id for the request at this index of the table. */
uint64_t request_new_id(struct perch *client, unsigned index);
/* Create a request with a copy of `body`. ERR_LENGTH: `body` is empty, because
 * it could not be encoded. ERR_FULL: too many requests are open. */
MUST_CHECK enum err request_new(struct perch *client, struct request **out,
	enum request_purpose purpose, uint8_t query_type, uint8_t answer_type,
	struct view body);
/* Like request_new, for a user's transaction that is not signed yet. Nothing is
 * sent until request_set_body has given it a `submit`. */
MUST_CHECK enum err request_new_tx(struct perch *client, struct request **out);
void request_set_body(
	struct perch *client, struct request *request, struct view body);
/* Return the frame to send to this node. It may be in client->scratch. */
struct view request_frame(struct perch *client, const struct request *request);
/* Return the request with this id, or NULL if it has ended. */
struct request *request_find(struct perch *client, uint64_t id);
/* The same for the number that the user has got. */
struct request *request_find_number(struct perch *client, uint64_t number);
/* Create a request that repeats another one, from its first query on. */
MUST_CHECK enum err request_copy(
	struct perch *client, struct request **out, struct request *original);
/* Withdraw a request from its node. Send it again at not_before or later. */
void request_requeue(
	struct perch *client, struct request *request, time_ms not_before);
/* Prepare a second query, which checks the answer to a request. It goes to the
 * same node or, if the evaluator answered, to any node. If it fails, the first
 * query is sent again. `kept` is copied to request->kept. */
MUST_CHECK enum err request_start_check(struct perch *client,
	struct request *request, uint8_t query_type, uint8_t answer_type,
	struct view body, struct view kept);
/* Drop the second query of a request, and go back to the first. */
void request_cancel_check(struct perch *client, struct request *request);
/* Let requests_tick look at the requests at this time, or earlier. */
void requests_check_by(struct perch *client, time_ms at);
/* True if the answer to a request is the outcome of a transaction. */
bool request_is_tx(const struct request *request);
/* True if a late answer of this node is acceptable: the node got the request
 * before, and any node can report the outcome of a transaction. */
bool request_was_sent(const struct request *request, const struct conn *conn);
/* Assign a request to a node that answered after another node had got it. */
void request_assign(
	struct perch *client, struct request *request, const struct conn *conn);
void request_end(struct perch *client, struct request *request);
/* End a request, and fill `event` with its answer, which is in client->answer.
 * `conn`: the node that has answered. */
void request_report(struct perch *client, struct request *request,
	const struct conn *conn, enum perch_event_type type,
	struct perch_event *event);
/* End a request that was refused or got no answer. For a transaction, report
 * the status PERCH_UNKNOWN, with tx_status->refused set to `refused`. */
void request_fail(struct perch *client, struct request *request, enum err err,
	const struct perch_failure *failure, bool refused,
	struct perch_event *event);

#endif
