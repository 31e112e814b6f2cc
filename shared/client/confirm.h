/* client/confirm.h -- compare the answers of several nodes, where an answer has
 * no proof.
 *
 * The functions that take an answer record it as the claim of its node. If they
 * do not confirm the claim, they have queued the request for the next node.
 */
#ifndef PERCH_CLIENT_CONFIRM_H
#define PERCH_CLIENT_CONFIRM_H

#include "client/internal.h"

/* Return how many nodes include an honest one: max_faulty + 1, or the number of
 * voters if a reset has left fewer. */
unsigned confirm_count(const struct perch *client);
/* True if these nodes, one bit each, include an honest one. If nodes may lie,
 * only voters count. */
bool confirm_has_honest(const struct perch *client, uint64_t nodes);
/* Return the number of voters among these nodes. */
unsigned confirm_voters(const struct perch *client, uint64_t nodes);
/* True if one node's word does not answer this request. False with max_faulty
 * 0, and for requests to the evaluator or to one particular node. */
bool confirm_is_needed(
	const struct perch *client, const struct request *request);

/* Take a refusal that is not temporary. Return true if it is confirmed. */
bool confirm_refusal(struct perch *client, struct request *request,
	const struct conn *conn, const struct refused *refused);
/* Take a status that has passed tx_status_check. Return true if it is
 * confirmed; as_of, as_of_time and since then have confirmed values, too. */
bool confirm_tx_status(struct perch *client, struct request *request,
	const struct conn *conn, struct tx_status *tx_status);

enum head_verdict {
	HEAD_UNCONFIRMED,
	HEAD_CONFIRMED,
	/* The nodes are at different heights. `head` now has a final height
	 * that is not stale, and its certificate must supply the hashes. */
	HEAD_NEEDS_CERTIFICATE,
};
enum head_verdict confirm_head(struct perch *client, struct request *request,
	const struct conn *conn, struct perch_head *head);

/* If a request has unconfirmed answers at its timeout, say so in `failure`. */
void confirm_explain(const struct perch *client, const struct request *request,
	struct perch_failure *failure);

#endif
