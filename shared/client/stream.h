/* client/stream.h -- the stream of final blocks.
 */
#ifndef PERCH_CLIENT_STREAM_H
#define PERCH_CLIENT_STREAM_H

#include "gen/vote.h"
#include "gen/request.h"
#include <perch/client.h>

struct perch;
struct block_ref;
struct conn;
struct request;

/* The signatures that have last proved blocks of the stream. */
struct stream_certificate {
	struct vote_statement statement;
	size_t count;
	struct commit_signature signatures[CERTIFICATE_SIGNATURES_MAX];
};

struct stream {
	bool on;
	bool omits_signatures; /* see perch_omit_signatures */
	bool is_held;          /* see perch_hold_stream */
	bool located;          /* the height of the next block is known */
	uint64_t next;
	bool has_parent;
	struct hash parent;
	time_ms latest;          /* latest time of a delivered block, or 0 */
	uint64_t final;          /* newest final height that is known */
	uint64_t asked_from;     /* first height of the last query for blocks */
	uint64_t review_from;    /* check a node's final block here; 0: none */
	uint64_t request_id;     /* id of the stream's open request, or 0 */
	uint64_t exhausted;      /* nodes that had nothing new, one bit each */
	uint64_t lacking;        /* nodes without the last block, likewise */
	uint64_t lacking_height; /* newest block of the last such node */
	uint64_t replacing;      /* nodes whose head replaces a block */
	uint64_t locating;       /* nodes that have proved where to start */
	time_ms asked_at;        /* when the open request began */
	time_ms ask_at;          /* earliest time of the next request */
	time_ms polled_at;       /* when the final height was last reported */
	int publisher;           /* node that publishes blocks, or -1 */
	time_ms publisher_since; /* when a publisher was last chosen */
	/* blocks of one answer that are not delivered yet */
	uint8_t *buffer; /* the answer; BUS_FRAME_MAX bytes */
	struct view blocks[256];
	size_t count, delivered;
	/* Until then, published blocks that have arrived already join `blocks`,
	 * so that one certificate proves all. 0: none is waiting. */
	time_ms join_until;
	struct vote_statement last; /* height, hashes of the last block */
	bool is_proved;             /* a quorum has signed `last` */
	struct stream_certificate certificate;
	int source;         /* index of the node that sent the blocks */
	bool members_asked; /* a node was asked for changes of the members */
	uint64_t members_changed; /* height of the last known change then */
	bool stalled;             /* report PERCH_EVENT_STALLED next */
	enum err err;
};

/* True if proved blocks wait for delivery. Only the last of them has a
 * certificate. */
bool stream_has_more(const struct perch *client);
/* Put the certificate of this block into a proof, if the stream has it. Leave
 * it out if the block is so old that a client would ask a node in any case. */
void stream_certify(const struct perch *client, const struct block_ref *block,
	struct proof *proof);

/* Deliver the next block, or ask for it. Return true if `event` was filled. */
bool stream_tick(struct perch *client, struct perch_event *event, time_ms now);
time_ms stream_deadline(const struct perch *client);
/* Handle the answer to a request of the stream. */
MUST_CHECK enum err stream_on_answer(struct perch *client, struct conn *conn,
	const struct request *request, struct view body, time_ms now);
/* Handle a request of the stream that got no answer. */
void stream_on_failure(struct perch *client, enum err err, time_ms now);
/* True if `request` asks for the certificate of received blocks, and neither
 * their sender nor an honest node has sent it in time. Invented blocks would
 * otherwise stop the stream until the request's timeout. */
bool stream_lacks_proof(
	const struct perch *client, const struct request *request, time_ms now);
/* Handle a node's refusal to send blocks: another node may have them. */
void stream_on_refusal(struct perch *client, const struct conn *conn,
	enum err err, time_ms now);
/* Process a final height that a node reported. */
void stream_on_height(
	struct perch *client, unsigned chain, uint64_t height, time_ms now);
/* Ask for the newest final height soon: a published message was lost. */
void stream_poll_soon(struct perch *client, time_ms now);
/* Store a published block if it is the next one of the stream. */
MUST_CHECK enum err stream_on_block(
	struct perch *client, struct conn *conn, struct view body, time_ms now);

#endif
