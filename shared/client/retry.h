/* client/retry.h -- time-outs and refusals of requests. */
#ifndef PERCH_CLIENT_RETRY_H
#define PERCH_CLIENT_RETRY_H

#include "client/internal.h"

/* Send, retry and time out requests. Return true if `event` was filled. */
bool requests_tick(
	struct perch *client, struct perch_event *event, time_ms now);
/* Handle a node's refusal of a request. Return true if `event` was filled. */
bool request_on_refusal(struct perch *client, struct request *request,
	struct conn *conn, const struct refused *refused,
	struct perch_event *event, time_ms now);

#endif
