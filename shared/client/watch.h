/* client/watch.h -- watch ordered transactions until they are final.
 */
#ifndef PERCH_CLIENT_WATCH_H
#define PERCH_CLIENT_WATCH_H

#include "client/request.h"
#include "gen/topic.h"

/* A transaction in a block that can still be reverted. */
struct watched_tx {
	uint64_t request_number; /* user's request for this transaction */
	struct request_tx tx;
	int node; /* index of the node that reported the block */
	uint64_t height;
	struct hash block;
	bool reverted;  /* reported as reverted; new outcome not known yet */
	time_ms ask_at; /* time of the next query to the node */
};

/* Fill `event` with an unproved `tx_status`, and end the request. If the
 * client's own transaction is PERCH_ORDERED, start to watch it. */
MUST_CHECK enum err watch_report(struct perch *client, struct request *request,
	const struct conn *conn, const struct tx_status *tx_status,
	struct perch_event *event);
/* True if one more transaction can be watched. */
bool watch_has_room(const struct perch *client);
/* Ask for the outcome of a transaction whose check is due. */
void watch_check_due(struct perch *client, time_ms now);
time_ms watch_deadline(const struct perch *client);
/* Handle an answer about a watched transaction. This may fill `event`. */
MUST_CHECK enum err watch_on_answer(struct perch *client,
	struct request *request, struct conn *conn, struct view body,
	struct perch_event *event, time_ms now);
/* Handle a failed query about a watched transaction: ask again soon. */
void watch_on_failure(struct perch *client, time_ms now);
/* Check the transactions that a published change of a node's chain may
 * affect. */
void watch_on_chain(struct perch *client, const struct conn *conn,
	const struct topic_chain *change, time_ms now);
/* Check all transactions that a node reported, because some of its published
 * messages were lost. */
void watch_check_soon(
	struct perch *client, const struct conn *conn, time_ms now);

#endif
