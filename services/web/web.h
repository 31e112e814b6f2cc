/* web/web.h -- state and functions that the files of perch-web share.
 *
 * One thread does everything. libmicrohttpd and libperch have a descriptor
 * each, and perch_next waits for both.
 */
#ifndef PERCH_WEB_H
#define PERCH_WEB_H

#include <microhttpd.h>

#include "control.h"
#include "feed.h"
#include "monitor/describe.h"
#include "monitor/monitor.h"

enum {
	STREAMS_MAX = 500,      /* readers of the event stream */
	CONNECTIONS_MAX = 1000, /* all connections */
	VISITORS_MAX = 1100,    /* with those that are being closed */
	ARCHIVE_READERS_MAX = 4,
	QUESTIONS_MAX = 64, /* unanswered ones to the nodes */
	JSON_BYTES_MAX = 8 << 20,
	ANSWERS_BYTES_MAX = 64 << 20, /* large ones that are being sent */
	HTTP_STATUS_MAX = 600,
	FINAL_BUCKETS = 17,
};

/* One connection. */
struct visitor {
	struct MHD_Connection *connection;
	struct host *host; /* the client's machine */
	size_t index;      /* position in web->visitors */
	time_ms since;     /* beginning of its last request */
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
	bool waits;                    /* the answer comes later */
	uint64_t request;              /* number in libperch; 0: none */
	struct MHD_Response *response; /* NULL: not ready */
	size_t size;                   /* memory of the answer */
	unsigned status;
	struct exchange *previous, *next; /* all that wait */
};

/* A resource. A path that ends with `/` also matches longer ones. */
struct route {
	const char *method, *path;
	/* Answer, or call http_wait and answer later. */
	void (*serve)(struct exchange *exchange);
};

/* Reads old blocks for one request. */
struct archive_reader {
	struct exchange *exchange; /* NULL: unused */
	struct perch *client;
	uint64_t next, end; /* heights */
	time_ms until;
	char *text; /* the answer so far, owned */
	size_t size, room;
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

struct web {
	struct monitor monitor;
	struct replay replay;
	struct perch_network network; /* for the clients of archive.c */
	const uint8_t *seed;
	struct MHD_Daemon *daemon;
	/* visitors.c */
	struct visitor *visitors[VISITORS_MAX];
	size_t visitor_count;
	/* events.c */
	struct feed blocks, live;
	bool has_news[PERCH_NODES_MAX], has_status[PERCH_NODES_MAX];
	uint64_t sent_happenings;
	unsigned sent_alarms;
	int64_t alarm_time; /* time of the last alarm */
	bool is_dirty;      /* the feeds have messages that no reader has yet */
	time_ms flush_at;
	time_ms busy_until; /* more blocks are expected until then */
	/* stream.c */
	struct event_reader *streams;
	size_t stream_count;
	/* http.c */
	const char *hosts; /* names of this server, separated by spaces */
	time_ms host_log_at;
	struct exchange *waiting;
	size_t waiting_count;
	size_t answer_bytes; /* memory of all answers */
	/* archive.c */
	struct archive_reader readers[ARCHIVE_READERS_MAX];
	/* proposals.c */
	struct proposed_tx *proposed; /* PROPOSALS_WAITING_MAX, or NULL */
	/* demo.c */
	struct control control;
	const char *token;
	struct exchange *controller; /* waits for the command */
	/* metrics.c */
	struct metrics metrics;
};

/* ---- http.c: requests and answers ---- */
/* Listen on HOST:PORT. `why` (PERCH_WHY_MAX bytes) explains a failure. */
bool http_open(struct web *web, const char *listen, char *why);
void http_close(struct web *web);
/* Return a descriptor that is readable when http_run has to be called. */
int http_fd(const struct web *web);
/* Return after how many ms it has to be called at the latest. */
time_ms http_timeout(const struct web *web);
void http_run(struct web *web);
/* Return a parameter of the query, or NULL. */
const char *http_parameter(const struct exchange *exchange, const char *name);
/* Read a number from a parameter. If it is missing, `out` keeps its value. If
 * it is wrong, answer with 400 and return false. */
bool http_number(struct exchange *exchange, const char *name, uint64_t max,
	uint64_t *out);
/* Answer later, with http_answer or http_refuse. */
void http_wait(struct exchange *exchange);
/* Return the waiting exchange of a request to libperch, or NULL. */
struct exchange *http_waiting(const struct web *web, uint64_t request);
/* Answer. The response is taken. size: its memory, which is in use until the
 * client has read everything. */
void http_answer(struct exchange *exchange, unsigned status,
	struct MHD_Response *response, size_t size);
/* Return true if there is memory for an answer of this size. Otherwise, answer
 * with 503. Small answers are always possible. */
bool http_has_room(struct exchange *exchange, size_t size);
/* Answer with the JSON that json_start has begun, and which has one open object
 * left. */
struct json *json_start(void);
void http_json(struct exchange *exchange, unsigned status, struct json *json);
/* Answer with an error: its name, the cause and the fix. */
void http_refuse(struct exchange *exchange, unsigned status, const char *name,
	const char *format, ...) __attribute__((format(printf, 4, 5)));

/* ---- visitors.c: who may keep a connection ---- */
/* Called by libmicrohttpd for each connection that begins or ends. */
void visitors_notify(void *context, struct MHD_Connection *connection,
	void **state, enum MHD_ConnectionNotificationCode code);
struct visitor *visitors_find(struct MHD_Connection *connection);
/* Make this client a reader of the event stream. If there are too many, another
 * client may lose one. False: there is no place. */
bool visitors_take_reader(struct web *web, struct visitor *visitor);

/* ---- events.c: from the monitor to the feeds ---- */
void events_take(struct web *web, const struct perch_event *event);
/* Send what is new to all readers, at most every 100 ms. */
void events_flush(struct web *web);
time_ms events_timeout(const struct web *web);
/* Return for how many ms the nodes' messages may stay unread, because no reader
 * would get them sooner. */
time_ms events_pause(const struct web *web);
/* Write a block of the feed or of the archive as one JSON object. changes: how
 * it has changed reservations; NULL: unknown. */
const char *events_block(struct web *web, const struct perch_block *block,
	const struct transitions *changes);
/* Write the state of all nodes and the last happenings as server-sent events,
 * for a new reader. The caller frees the text. */
char *events_greeting(const struct web *web);
/* Add a node's state to the object that is open in `json`. */
void describe_node(struct json *json, const struct web *web,
	const struct observed_node *node);

/* ---- stream.c: readers of the event stream ---- */
void serve_events(struct exchange *exchange);
/* Let the readers continue: there are new messages. */
void streams_wake(struct web *web);

/* ---- state.c: answers from the verified state ---- */
/* Add the block from whose state the answer is read. If there is no state yet,
 * answer with 503 and return false. */
bool put_as_of(struct exchange *exchange, struct json *json);
/* Find a port's position in order of name. If there is no such port, answer
 * with 404 and return false. */
bool find_port(struct exchange *exchange, const char *name, size_t *index);
void serve_status(struct exchange *exchange);
void serve_ports(struct exchange *exchange);
void serve_reservations(struct exchange *exchange);
void serve_reservation(struct exchange *exchange);
void serve_refusals(struct exchange *exchange);

/* ---- policy.c: a port's own rules and prices ---- */
void serve_policy(struct exchange *exchange);
void serve_forbidden(struct exchange *exchange);

/* ---- proposals.c: operations that wait for more keys of the authority ---- */
/* Keep the waiting operations of the block that was just executed. */
void proposals_take(struct web *web, const struct perch_block *block);
void serve_proposals(struct exchange *exchange);

/* ---- archive.c: blocks, also old ones ---- */
void serve_blocks(struct exchange *exchange);
void archive_work(struct web *web);
bool archive_is_busy(const struct web *web);

/* ---- transactions.c ---- */
void serve_submit(struct exchange *exchange);
void serve_transaction(struct exchange *exchange);
void transactions_take(struct web *web, const struct perch_event *event);

/* ---- demo.c: cut links and stop nodes ---- */
void serve_demo(struct exchange *exchange);
void demo_work(struct web *web);

/* ---- metrics.c: for Prometheus and load balancers ---- */
void metrics_take(struct web *web, const struct perch_event *event);
/* Count an answer by its status code. */
void metrics_answer(struct web *web, unsigned status);
void serve_metrics(struct exchange *exchange);
void serve_health(struct exchange *exchange);

/* ---- page.c: the page's files ---- */
void serve_page(struct exchange *exchange);
/* Answer with the laboratory, if its file is beside the program. */
void serve_lab(struct exchange *exchange);

#endif
