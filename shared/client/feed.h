/* client/feed.h -- the final blocks that concern one port or company. */
#ifndef PERCH_CLIENT_FEED_H
#define PERCH_CLIENT_FEED_H

#include "gen/request.h"
#include <perch/client.h>

struct perch;
struct conn;
struct envelope;
struct request;

enum {
	FEED_NODES_MAX = 8, /* above max_faulty + 1 of the largest network */
	FEED_SEEN_MAX = 256,
};

struct client_feed {
	bool on;
	char port[PERCH_NAME_MAX + 1]; /* empty: the feed is a company's */
	struct key company;
	uint64_t next; /* an honest node has covered the blocks below this */
	/* see perch_feed_watch; `since` 0: it was not called */
	time_ms since;
	/* a ring of the last blocks that were accepted, and who sent each */
	struct hash seen[FEED_SEEN_MAX];
	uint64_t senders[FEED_SEEN_MAX];
	size_t seen_count;
	/* verified blocks of the last answer that are not delivered yet */
	uint8_t *buffer; /* the answer; BUS_FRAME_MAX bytes, or NULL */
	struct view blocks[FEED_BLOCKS_MAX];
	bool is_alone[FEED_BLOCKS_MAX];
	size_t count, delivered;
	int source;  /* index of their node */
	size_t turn; /* the next node to choose, counted from the preferred one
		      */
	/* as last reported by PERCH_EVENT_FEED_STATE; neither at first */
	bool is_served, is_stalled;
	bool has_gap;     /* the reported stall was for blocks without a feed */
	time_ms stall_at; /* when to report a stall; 0: it is served */
	enum err err;     /* why a node was last given up */
};

/* Deliver a block, or replace nodes. Return true if `event` was filled. */
bool feed_tick(struct perch *client, struct perch_event *event, time_ms now);
time_ms feed_deadline(const struct perch *client, time_ms now);
/* Handle the answer to a request of the feed, or its refusal. */
void feed_on_answer(struct perch *client, struct conn *conn,
	struct request *request, const struct envelope *envelope, time_ms now);

#endif
