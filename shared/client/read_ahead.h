/* client/read_ahead.h -- fetches the pages of a long list before the caller
 * asks for them.
 *
 * The caller asks for one page at a time. When a query continues the last list,
 * the client sends a batch: that query, followed by several `next_page_query`.
 * Their responses then answer the caller's next queries without a round trip,
 * and are verified like any other response. If a page is missing, refused or
 * outdated (failover.h), the caller's query is sent as usual, so only speed
 * depends on this module.
 *
 * The client reads ahead in one list at a time.
 */
#ifndef PERCH_CLIENT_READ_AHEAD_H
#define PERCH_CLIENT_READ_AHEAD_H

#include "client/next_page.h"
#include "ledger/envelope.h"

struct perch;
struct conn;
struct request;

/* Even the largest pages of a batch stay below the limit of unread bytes that
 * conn.c sets. */
enum { READ_AHEAD_PAGES_MAX = 32 };

/* All zeros: no list is being read. */
struct read_ahead {
	struct page_query next; /* the query that continues the list */
	time_ms expires_at;     /* a later query does not continue it */
	uint64_t request;       /* id of the caller's open query, or 0 */

	/* The last batch. pages[0] stands for the caller's own query. */
	uint64_t hello_id; /* identifies the connection */
	time_ms sent_at;
	size_t count;
	size_t at; /* index of the page that answers the caller's last query */
	struct fetched_page {
		uint64_t id; /* of its `next_page_query` */
		uint8_t type;
		struct view body; /* owned; data NULL: not received yet */
	} pages[READ_AHEAD_PAGES_MAX];
};

/* Return the number of pages in the next batch. The last one had `count` pages,
 * which took `elapsed_ms` to arrive and to be read. */
size_t read_ahead_batch_size(
	size_t count, time_ms elapsed_ms, time_ms round_trip_ms);

/* Send a new query of the caller to an evaluator, unless a batch already has
 * asked for that page. */
void read_ahead_send(
	struct perch *client, struct request *request, time_ms now);
/* Note the response to a caller's query, before the request ends. */
void read_ahead_on_answer(struct perch *client, const struct request *request,
	const struct envelope *answer, time_ms now);
/* Store a response if it belongs to the batch. Otherwise return false. */
bool read_ahead_store(struct read_ahead *self, const struct conn *conn,
	uint64_t id, const struct envelope *answer);
/* Return the caller's open request if its page is stored, or else NULL. `out`
 * points into the inbox, which must have no answers left. */
struct request *read_ahead_take(
	struct perch *client, struct envelope *out, time_ms now);
void read_ahead_clear(struct read_ahead *self);

#endif
