/* web/web.h -- the state that the files of perch-web share.
 *
 * One thread does everything. libmicrohttpd and libperch have a descriptor
 * each, and perch_next waits for both.
 */
#ifndef PERCH_WEB_H
#define PERCH_WEB_H

#include <microhttpd.h>

#include "accounts.h"
#include "web/events/brief.h"
#include "control.h"
#include "web/events/feed.h"
#include "web/model/flight_index.h"
#include "inet/ip.h"
#include "web/model/majority.h"
#include "monitor/describe.h"
#include "monitor/monitor.h"
#include "proxies.h"
#include "service/listener.h"

enum {
	STREAMS_MAX = 500,      /* readers of the event stream */
	CONNECTIONS_MAX = 1000, /* all connections */
	VISITORS_MAX = 1100,    /* with those that are being closed */
	POSTED_MAX = 4096,      /* transactions that are known to have come */
	JSON_BYTES_MAX = 8 << 20,
	ANSWERS_BYTES_MAX = 64 << 20, /* large ones that are being sent */
	HTTP_STATUS_MAX = 600,
	FINAL_BUCKETS = 17,
	SHORT_HASH = 5, /* bytes that name a block in a picture */
	ANSWER_BLOCKS_MAX = 100,
};

/* One connection. */
struct visitor {
	struct MHD_Connection *connection;
	/* The networks of its client's address; the widest comes first. */
	struct visitor_network *networks[IP_LEVELS];
	size_t index;  /* position in web->visitors */
	time_ms since; /* beginning of its last request */
	size_t unread; /* memory of the answer that is being sent */
	enum visitor_kind {
		VISITOR_IDLE,  /* its place can be given to another one */
		VISITOR_WAITS, /* the server works on its answer */
		VISITOR_READS, /* a reader of the event stream */
		VISITOR_ENDS,  /* libmicrohttpd closes it soon */
	} kind;
};

/* One HTTP request. */
struct exchange {
	struct web *web;
	struct MHD_Connection *connection;
	struct visitor *visitor;
	const struct route *route;
	const char *rest; /* part of the path after route->path */
	uint8_t *body;    /* PERCH_TX_BYTES_MAX; NULL for GET */
	size_t body_size;
	struct payer payer;
	enum place_kind wanted; /* the place that a queued one waits for */
	struct hash tx;         /* a posted transaction, once it is verified */
	unsigned step; /* enum perch_status that it waits for; 0: no `tx` */
	bool is_suspended;
	bool waits;                    /* the answer comes later */
	uint64_t request;              /* number in libperch; 0: none */
	struct MHD_Response *response; /* NULL: not ready */
	unsigned status;
	struct exchange *previous, *next; /* all that wait */
};

/* A resource. A path that ends with `/` also matches longer ones. */
struct route {
	const char *method, *path;
	/* Answer, or call shares_take and http_wait, and answer later. */
	void (*serve)(struct exchange *exchange);
	bool is_urgent; /* the client's other requests do not delay it */
};

/* Reads old blocks for one request. */
struct archive_reader {
	struct exchange *exchange; /* NULL: unused */
	struct perch *client;
	uint64_t next, end; /* heights */
	time_ms until;
	char *text; /* the answer so far, owned */
	size_t size, room;
	/* Older blocks make room for newer ones beyond so many bytes. */
	uint64_t newest_bytes;
	size_t sizes[ANSWER_BLOCKS_MAX], count; /* blocks in the text */
};

/* Numbers for metrics.c. */
struct metrics {
	/* The state had all final blocks at the time `fresh_at`, 0: never. It
	 * has them again when it reaches the height `wanted`. */
	time_ms fresh_at, wanted_at;
	uint64_t wanted;
	uint64_t answers[HTTP_STATUS_MAX]; /* index: status code */
	/* The others count verified blocks since the state was first fresh. */
	bool has_begun;
	uint64_t blocks;
	/* index: code of the receipt; 255: any unknown one */
	uint64_t transactions[256], operations[256];
	/* Blocks by the time until they were final; the last number: more. */
	uint64_t final_times[FINAL_BUCKETS + 1];
	double final_seconds; /* sum */
};

struct evaluator_probe {
	uint64_t request; /* 0: none is open */
	time_ms next_at;
	/* this server's height at the last probe, and at the one before */
	uint64_t own_height, due_height;
	bool is_current; /* the last answer had due_height */
};

struct web {
	struct monitor monitor;
	struct replay replay;
	struct perch_network network; /* for the clients of archive.c */
	struct view genesis_text;     /* the bytes of its file */
	const uint8_t *seed;
	struct service_listener listener;
	struct MHD_Daemon *daemon;
	/* visitors.c */
	struct visitor *visitors[VISITORS_MAX];
	size_t visitor_count;
	/* events.c */
	struct feed blocks, live;
	struct brief brief;
	bool has_news[PERCH_NODES_MAX], has_status[PERCH_NODES_MAX];
	uint64_t sent_happenings;
	unsigned sent_alarms;
	int64_t alarm_time; /* time of the last alarm */
	bool is_dirty;      /* the feeds have messages that no reader has yet */
	time_ms flush_at;
	time_ms busy_until; /* more blocks are expected until then */
	bool is_behind;     /* many final blocks have still to be fetched */
	/* changes.c */
	struct change_ring *changes; /* owned, or NULL */
	/* flights.c */
	struct flight_index *flights; /* owned */
	uint64_t flights_height;      /* the last block in the index */
	struct majority majority;
	/* stream.c */
	struct event_reader *streams;
	size_t stream_count;
	/* server.c */
	const char *hosts; /* names of this server, separated by spaces */
	time_ms host_log_at;
	struct proxies proxies;
	bool has_named_proxy; /* the log has named one that is not trusted */
	/* shares.c */
	struct accounts accounts;
	struct exchange *queue[QUEUE_MAX]; /* the oldest comes first */
	size_t queue_count;
	/* transactions.c: the first bytes of hashes, at a place that they
	 * choose */
	uint64_t posted[POSTED_MAX];
	/* http.c */
	struct exchange *waiting;
	size_t answer_bytes; /* memory of all answers */
	/* archive.c */
	struct archive_reader readers[ARCHIVE_READERS_MAX];
	/* proofs.c */
	uint64_t answered_height; /* newest block of a final transaction */
	/* downloads.c */
	struct download *downloads[DOWNLOADS_MAX]; /* owned, or NULL */
	/* proposals.c */
	struct proposed_tx *proposed; /* PROPOSALS_WAITING_MAX, or NULL */
	/* demo.c */
	struct control control;
	const char *token;
	struct exchange *controller; /* waits for the command */
	/* probes.c */
	struct evaluator_probe probes[PERCH_EVALUATORS_MAX];
	/* metrics.c */
	struct metrics metrics;
};

#endif
