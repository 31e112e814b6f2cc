/* client/internal.h -- the client's state, which the files of libperch share.
 * No other folder includes this.
 *
 * A request's frame is encoded once and kept until the answer arrives, so that
 * the same bytes can be sent again, to the same node or to another. There is no
 * queue of events: perch_next finds the next event in the state of the
 * connections (struct conn), the requests (struct request) and the stream
 * (struct stream). Only the answers of one message wait in struct inbox.
 */
#ifndef PERCH_CLIENT_INTERNAL_H
#define PERCH_CLIENT_INTERNAL_H

#include "bus/bus.h"
#include "client/call.h"
#include "client/conn.h"
#include "client/convert.h"
#include "client/failover.h"
#include "client/feed.h"
#include "client/host.h"
#include "client/inbox.h"
#include "client/batcher.h"
#include "client/members.h"
#include "client/read_ahead.h"
#include "client/request.h"
#include "client/stream.h"
#include "client/watch.h"
#include "crypto/crypto.h"
#include "gen/vote.h"
#include "gen/ledger.h"
#include "gen/request.h"
#include "gen/table.h"
#include "gen/topic.h"
#include <perch/client.h>

enum {
	CLIENT_REQUESTS_DEFAULT = 1024,
	CLIENT_REQUESTS_MAX = 32768,
	CLIENT_CONNS_DEFAULT = 3,
	CLIENT_CONNS_MAX = PERCH_NODES_MAX + PERCH_EVALUATORS_MAX,
	CLIENT_TIMEOUT_MS = 10000,
	CLIENT_ATTEMPT_TIMEOUT_MS = 2000,
	CLIENT_REACH_MS = 3000, /* time until a node's machine has answered */
	CLIENT_HANDSHAKE_MS = 10000, /* time until it has also shaken hands */
	CLIENT_PREFER_MS = 150,
	CLIENT_BACKOFF_MIN_MS = 200,
	CLIENT_BACKOFF_MAX_MS = 5000,
	CLIENT_AVOID_MS = 30000,
	CLIENT_TX_RETRY_MS = 200,  /* delay before resending a transaction */
	CLIENT_MINING_FACTOR = 10, /* lengthens attempts during mining */
	CLIENT_RETRY_MS = 50,      /* default delay before a retry */
	CLIENT_SILENT_MS = 3500,   /* limit for the silence of a publisher */
	CLIENT_POLL_MS = 2000,     /* interval of queries for new blocks */
	CLIENT_SAVING_MS = 600000, /* between own queries, with saves_data */
	CLIENT_INDEX_BITS = 16,
	CLIENT_REQUESTS_OWN = 6,   /* entries for the client's own requests */
	CLIENT_WATCHED_MAX = 1024, /* maximum number of watched transactions */
};

union answer {
	union public_message message;
	struct perch_tx_status tx_status;
	struct perch_proof proof;
	struct perch_window window; /* begins with its proof */
	struct perch_certificate certificate;
	struct perch_bytes certified;
	struct raw_answer raw;
	struct perch_evidence evidence;
	struct perch_block block;
};

/* A buffer for one decoded message of any type. */
union decoded {
	union decoded_message message;
	struct block block;
	struct receipt receipt;
	struct simulate simulate;
	struct first_proof first;
	struct window_proof window;
	struct certificate certificate;
	struct certified certified;
	struct evidence evidence;
	struct topic_block topic_block;
};

struct perch {
	struct bus *bus;
	struct keypair pair;
	struct hash network;
	struct perch_network net;
	struct signers signers; /* the present voters */
	/* proved changes of voters since the genesis */
	struct member_changes member_changes;
	struct member_search member_search;
	bool has_survivor; /* members_trust_survivor has set `survivor` */
	struct perch_node survivor;
	struct key reset_node;  /* key of the one node that reset_nodes keeps */
	bool members_event_due; /* report PERCH_EVENT_MEMBERS next */
	struct hash certified;  /* last block whose signatures were verified */
	unsigned chain;
	bool prove;
	bool follows_lazily; /* the stream subscribes to no node */
	bool saves_data;     /* see perch_save_data */
	struct failover failover;
	struct client_directory directory;
	unsigned conns_max;
	time_ms timeout_ms;         /* for a request, with all its attempts */
	time_ms attempt_timeout_ms; /* for one node to answer it */
	int wake_fd;
	struct bus_socket *wake_socket;

	size_t conn_count; /* number of nodes, plus the evaluators */
	size_t prefer;
	int leader; /* index of the leading node, or -1: unknown */
	unsigned txs_before_search; /* see conns_forget_leader */
	uint64_t leader_request;    /* id of the last query for the leader */
	struct conn conns[CLIENT_CONNS_MAX];

	unsigned requests_max; /* limit of the user's requests */
	unsigned in_flight;    /* the user's unanswered requests */
	unsigned table_size;   /* number of entries in `requests` */
	unsigned table_next;
	uint64_t serial;
	struct request *requests;
	time_ms check_at;  /* next time to check the requests */
	time_ms waited_at; /* when the last wait for messages ended */
	size_t check_from;
	size_t read_next; /* index of the conn that is read first */

	struct turns turns;
	struct perch_turn
		*calling; /* the call that owns new requests, or NULL */
	struct call_memory call_memory;

	struct batcher batcher;
	struct inbox inbox;
	/* The newest request that fetches a block as a proof, and how many
	 * others wait for the same answer. */
	uint64_t fetch_request;
	size_t fetch_sharers;
	size_t sharers; /* all requests that wait for another one's answer */

	struct read_ahead read_ahead;
	struct stream stream;
	struct client_feed feed;

	size_t watched_count;
	struct watched_tx *watched;
	uint64_t watch_request; /* request_number of the open query, or 0 */
	bool watch_paused;      /* during perch_wait: check no watched txs */
	int watch_publisher;    /* node that reports reverted blocks, or -1 */

	union answer *answer;
	union decoded *decoded;
	struct block *block; /* room to decode one block */
	struct perch_failure failure;
	struct perch_failure refusal; /* the last one with ERR_BUSY */
	uint8_t *scratch; /* buffer of BUS_FRAME_MAX bytes to encode into */
};

static inline time_ms earliest(time_ms a, time_ms b)
{
	return a < b ? a : b;
}

#endif
