/* calls/pipeline.c -- see pipeline.h. */
#include "calls/pipeline.h"

#include "clock/clock.h"

enum {
	/* A server drops a response if 1,000 are queued for the client, and
	 * libzmq counts up to 499 that it has sent already. */
	BATCH_QUERIES_MAX = 448,
	/* A server disconnects a client that leaves 4 MB unread. */
	BATCH_BYTES_MAX = 3 << 20,
	BATCH_BYTES_MIN = BATCH_BYTES_MAX / 16,
	/* After 2 s, the client would send a query to another evaluator. */
	BATCH_MS = 1000,
};

struct query_batch {
	size_t count;
	size_t bytes; /* the assumed size of all responses */
	struct open_query {
		uint64_t request;
		size_t index;
	} open[BATCH_QUERIES_MAX];
};

/* Send the queries from *next on, until their responses can fill `bytes`. */
static enum perch_err send_batch(struct query_batch *batch,
	const struct pipeline *self, size_t *next, size_t bytes)
{
	for (batch->bytes = 0; *next < self->count && batch->bytes < bytes &&
			       batch->count < BATCH_QUERIES_MAX;
		++*next) {
		struct pipeline_query query = {0, PIPELINE_RECORD_BYTES};
		enum perch_err err = self->ask(self->context, *next, &query);

		if (err != PERCH_OK)
			return err;
		if (query.request == 0)
			continue;
		batch->open[batch->count++] =
			(struct open_query){query.request, *next};
		batch->bytes += query.response_bytes;
	}
	return PERCH_OK;
}

static bool await_batch(struct perch_call *call, struct query_batch *batch,
	const struct pipeline *self)
{
	struct perch_event event;

	while (batch->count > 0) {
		if (!call_may_go_on(call))
			return false;
		if (!call_next(call, &event, INT64_MAX))
			continue;

		size_t at = 0;
		while (at < batch->count &&
			batch->open[at].request != event.request)
			at++;
		if (at == batch->count)
			continue;

		size_t index = batch->open[at].index;
		batch->open[at] = batch->open[--batch->count];
		if (event.failure != NULL && !call_fail_as(call, &event) &&
			call->error.kind != PERCH_REFUSED)
			return false;
		if (!self->take(self->context, index, &event))
			return false;
	}
	return true;
}

/* Return the limit for the next batch, which should take BATCH_MS. */
static size_t next_limit(size_t limit, size_t used, time_ms elapsed_ms)
{
	size_t bytes = used * BATCH_MS / (size_t)(elapsed_ms + 1);

	/* A small batch measures only the round trip. */
	if (elapsed_ms < BATCH_MS && bytes < limit)
		return limit;
	return bytes < BATCH_BYTES_MIN   ? BATCH_BYTES_MIN
	       : bytes > BATCH_BYTES_MAX ? BATCH_BYTES_MAX
					 : bytes;
}

bool pipeline_run(struct perch_call *call, const struct pipeline *self)
{
	CALL_SCOPE(call);
	struct query_batch batch = {};
	size_t bytes = BATCH_BYTES_MAX / 2;

	for (size_t next = 0; next < self->count; call_renew(call)) {
		time_ms began = clock_monotonic();

		/* Queries that leave together share their packets. */
		call_memory(call)->holds_queries = self->count - next > 1;
		enum perch_err err = send_batch(&batch, self, &next, bytes);
		call_memory(call)->holds_queries = false;

		if (err != PERCH_OK)
			return call_fail_with(call, err);
		if (!await_batch(call, &batch, self))
			return false;
		bytes = next_limit(
			bytes, batch.bytes, clock_monotonic() - began);
	}
	return true;
}
