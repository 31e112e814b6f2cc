/* calls/pipeline.h -- sends many independent queries in few round trips.
 *
 * The queries go out in batches. A batch is small enough that its responses
 * stay below a server's limit of unread bytes, and it shrinks if a slow link or
 * a rate limit delays them. Each batch has the call's time limit.
 */
#ifndef PERCH_CALLS_PIPELINE_H
#define PERCH_CALLS_PIPELINE_H

#include "client/call.h"

/* The mean sizes that the responses of a batch do not exceed: a quote, a port's
 * record or a reservation's history, a page of a list, and a proof. */
enum {
	PIPELINE_RECORD_BYTES = 2 << 10,
	PIPELINE_PORT_BYTES = 8 << 10,
	PIPELINE_PAGE_BYTES = 24 << 10,
	PIPELINE_PROOF_BYTES = 64 << 10,
};

struct pipeline_query {
	uint64_t request;      /* 0: no query was sent */
	size_t response_bytes; /* at first PIPELINE_RECORD_BYTES */
};

struct pipeline {
	size_t count; /* `take` may raise it */
	/* Send the query at this position, if it is needed. The positions come
	 * in ascending order. */
	enum perch_err (*ask)(
		void *context, size_t index, struct pipeline_query *out);
	/* Handle a response, without waiting for anything. If it is a refusal,
	 * call->error is set. False: the pipeline fails with call->error. */
	bool (*take)(
		void *context, size_t index, const struct perch_event *event);
	void *context;
};

/* False if `ask` or `take` has failed, or a query has had no response. */
bool pipeline_run(struct perch_call *call, const struct pipeline *self);

#endif
