/* service/server.h -- answers the requests of clients, on one socket.
 *
 * The server receives the requests, and checks everything that does not depend
 * on the service. The service answers a query at once, or stores its origin and
 * answers later.
 */
#ifndef PERCH_SERVICE_SERVER_H
#define PERCH_SERVICE_SERVER_H

#include "bus/bus.h"
#include "gen/vote.h"
#include "gen/policy.h"
#include "gen/request.h"
#include "ledger/block.h"
#include "ledger/envelope.h"

/* The client and the request that an answer belongs to. */
struct origin {
	uint8_t route[64];
	size_t route_size;
	uint32_t client; /* number of the connection: see struct bus_message */
	uint8_t request[REQUEST_ID_SIZE];
	bool is_bundled;   /* the request came in a bundle */
	bool is_compact;   /* request and answer are compact frames */
	bool takes_proofs; /* the connection's hello had the feature `proofs` */
	bool takes_certificates; /* likewise, `certificates` */
	/* Its hello lacked the feature `voter_set`, so it cannot read a
	 * statement that names one. */
	bool lacks_voter_set;
};

/* The features of a connection's hello. */
struct client_features {
	uint32_t client; /* number of the connection */
	bool proofs, certificates, voter_set;
};

/* Answers to bundled requests, until server_flush. */
struct held_answers {
	size_t count, used;
	struct held_answer {
		struct origin origin;
		struct view envelope; /* a part of `bytes`; empty: sent */
	} answers[BLOCK_TXS_MAX];
	uint8_t bytes[BLOCK_BYTES_MAX]; /* fits in one bundle */
};

/* Zero this struct, and set its first three members. */
struct server {
	struct bus_socket *socket; /* a BUS_REQUEST_SERVER */
	const struct keypair *self;
	const struct hash *network;
	/* The service encodes an answer here, and then calls server_answer. */
	uint8_t body[ENVELOPE_BODY_BYTES_MAX];
	struct held_answers held;
	/* Index: client % BUS_CLIENTS_MAX. */
	struct client_features features[BUS_CLIENTS_MAX];
};

struct query {
	struct origin origin;
	struct key sender;  /* the client's key; all zero: the bus lacks it */
	struct share share; /* all zero: not enrolled, or no longer */
	uint64_t type;      /* enum message_type */
	/* Set by the service: microseconds that the request costs elsewhere. */
	uint64_t cost_us;
	struct view body;
	/* The decoded body, after query_decode. Views in it are valid until the
	 * service returns. */
	union {
		uint64_t chain; /* first member of each query about one chain */
		struct submit submit;
		struct tx_query tx;
		struct locate_query locate;
		struct head_query head;
		struct blocks_query blocks;
		struct next_query next; /* begins as `blocks` does */
		struct feed_query feed;
		struct headers_query headers;
		struct state_query state;
		struct certificate_query certificate;
		struct certified_query certified; /* same as `certificate` */
		struct change_query change;
		struct evidence_query evidence;
		struct peers_query peers;
		struct evaluators_query evaluators;
		struct status_query status;
		struct inquire_query inquire;
		struct timetable_query timetable;
		struct history_query history;
		struct flight_log_query flight_log;
		struct simulate_query simulate;
		struct proof_query proof;
		struct first_query first;
		struct window_query window;
		struct ports_query ports;
		struct profiles_query profiles;
		struct names_query names;
		struct aircraft_query aircraft;
		struct party_query party;
		struct heartbeat beat;
		struct policy_query policy;
		struct week_query week;
		struct rule_trial_query rule_trial;
		struct quote_query quote;
		struct statement_query statement;
		struct proposals_query proposals;
	};
};

/* True if two requests came over one connection. */
bool origin_same_client(const struct origin *a, const struct origin *b);

/* Decode the body of a query. ERR_TYPE: the message is not a query. */
MUST_CHECK enum err query_decode(struct query *query);

/* Return the voter set that a decoded query for a certificate or a feed names;
 * NULL: none. For a client that cannot read votes, it is that of no voters. */
static inline const struct id *query_voter_set(const struct query *query)
{
	static const struct id nobody = {{0xff}};

	if (query->origin.lacks_voter_set)
		return &nobody;
	if (query->type == MESSAGE_FEED_QUERY)
		return query->feed.voter_set_count > 0 ? query->feed.voter_set
						       : NULL;
	return query->certificate.voter_set_count > 0
		       ? query->certificate.voter_set
		       : NULL;
}

/* Receive at most requests_max requests, and call serve for each valid one. If
 * serve returns an error, the request is refused. Return true if more requests
 * may be waiting. serve also gets the `hello` of a key that is no longer valid:
 * if it returns ERR_TYPE, the key is greeted like any other. */
bool server_work(struct server *server, size_t requests_max,
	enum err (*serve)(void *context, struct query *query), void *context);

/* Send an answer, whose body_size bytes are in server->body. An answer to a
 * bundled request waits for server_flush. */
void server_answer(struct server *server, const struct origin *origin,
	enum message_type type, size_t body_size);
/* Send the answers that wait: those for one client together. server_work does
 * this, too. A service that answers `submit` later calls it before it waits. */
void server_flush(struct server *server);
void server_refuse(
	struct server *server, const struct origin *origin, enum err err);
/* Refuse a request, and ask the client to retry after retry_ms; 0: do not say
 * when. */
void server_refuse_until(struct server *server, const struct origin *origin,
	enum err err, time_ms retry_ms);

/* Refuse a request with a text that says more than err_text: up to 300 bytes.
 */
void server_refuse_because(struct server *server, const struct origin *origin,
	enum err err, const char *text);

/* Refuse a request because its sender may not use this server, and soon close
 * the connection. The client then connects again, and its `hello` is refused:
 * so it stops sending requests, or takes another key. */
void server_dismiss(struct server *server, const struct origin *origin,
	enum err err, const char *text);

/* Log which clients the bus has refused or disconnected, and why. */
void server_log_refused(struct bus *bus);

#endif
