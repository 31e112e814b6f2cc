/* client/answer.h -- answers to the user's requests. */
#ifndef PERCH_CLIENT_ANSWER_H
#define PERCH_CLIENT_ANSWER_H

#include "client/internal.h"

/* Decode and check the answer to a request. If `event` was filled (its type is
 * not PERCH_EVENT_NONE), the request has ended. On an error, the sender is at
 * fault. */
MUST_CHECK enum err answer_read(struct perch *client, struct request *request,
	struct conn *conn, struct view body, struct perch_event *event);
/* Report an old transaction as final without proof, because no node has its
 * block any more. Return false if this client has submitted the transaction:
 * its block is new, so some node must have it. */
bool answer_unproved(struct perch *client, struct request *request,
	const struct conn *conn, struct perch_event *event);

/* After an evaluator's false answer, end the request if a complete call waits
 * for it. That call counts the evaluators that have failed. Other requests are
 * repeated until they time out. */
void answer_fail_false(struct perch *client, struct request *request,
	struct perch_event *event);

#endif
