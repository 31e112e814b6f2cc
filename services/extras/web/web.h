/* web/web.h -- the state that the files of perch-web share.
 *
 * One thread does everything. The HTTP server and libperch have a descriptor
 * each, and perch_next waits for both.
 */
#ifndef PERCH_WEB_H
#define PERCH_WEB_H

#include "http/server.h"
#include "monitor/describe.h"
#include "monitor/monitor.h"
#include "web/access/access.h"
#include "web/events/brief.h"
#include "web/events/feed.h"
#include "web/model/flight_index.h"
#include "web/model/freshness.h"
#include "web/model/majority.h"
#include "web/model/port_search.h"
#include "web/model/readings.h"
#include "control.h"
#include "rates.h"

enum {
	STREAMS_MAX = 500,      /* readers of the event stream */
	CONNECTIONS_MAX = 1000, /* all connections */
	POSTED_MAX = 4096,      /* transactions that are known to have come */
	JSON_BYTES_MAX = 8 << 20,
	FINAL_BUCKETS = 17,
	SHORT_HASH = 5, /* bytes that name a block in a picture */
	ANSWER_BLOCKS_MAX = 100,
};

/* Reads old blocks for one request. */
struct archive_reader {
	struct http_request *request; /* NULL: unused */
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
	/* These count verified blocks since the state was first fresh. */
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
	bool is_current;       /* the last answer had due_height */
	uint64_t disk_request; /* 0: none is open */
	bool has_disk;         /* the last query was answered */
	uint64_t disk_free, disk_full;
};

struct web {
	struct monitor monitor;
	struct replay replay;
	struct perch_network network; /* as in the genesis */
	struct view genesis_text;     /* the bytes of its file */
	const uint8_t *seed;
	struct http_server *server; /* owned */
	struct web_rates rates;
	struct web_access access;
	struct readings readings;
	/* events.c */
	struct event_feed blocks, live;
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
	time_ms started_wall, started_monotonic; /* this process began then */
	/* flight_stream.c */
	struct flight_reader
		*flight_readers; /* a list; their streams own them */
	/* ports.c */
	struct port_search search;
	uint64_t search_height; /* the index has the state of this block */
	/* server.c */
	const char *hosts; /* names of this server, separated by spaces */
	time_ms host_log_at;
	struct proxies proxies;
	bool has_named_proxy; /* the log has named one that is not trusted */
	/* transactions.c: the first bytes of hashes, at a place that they
	 * choose */
	uint64_t posted[POSTED_MAX];
	/* archive.c */
	struct archive_reader readers[ARCHIVE_READERS_MAX];
	/* explorer.c: a client of the chain that the monitor does not follow */
	struct perch *other_client; /* owned, or NULL */
	/* proofs.c */
	uint64_t answered_height; /* newest block of a final transaction */
	/* downloads.c */
	struct download *downloads[DOWNLOADS_MAX]; /* owned, or NULL */
	/* proposals.c */
	struct proposed_tx *proposed; /* PROPOSALS_WAITING_MAX, or NULL */
	/* demo.c */
	struct control control;
	const char *token;
	struct http_request *controller; /* waits for the command */
	/* probes.c */
	struct evaluator_probe probes[PERCH_EVALUATORS_MAX];
	/* health.c and metrics.c */
	struct freshness freshness;
	struct metrics metrics;
};

/* Return true if the state may be out of date. */
static inline bool web_is_stale(const struct web *web)
{
	return web->monitor.model.is_stale ||
	       freshness_is_behind(&web->freshness, &web->monitor);
}

#endif
