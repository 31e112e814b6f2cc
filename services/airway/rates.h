/* airway/rates.h -- the rate limits that share the service among companies.
 *
 * All companies share this thread, and the time that the nodes give to the
 * service's key (bus/throttle.h). So each request is charged to its company,
 * and a throttled company waits (http/queue.h). All companies with a queue get
 * a quarter of the time together. The rest stays free for a company that calls
 * now and then: its request waits for one step of another request at most.
 *
 * A company that is alone may use all of this thread for a list. But it gets no
 * more of the nodes: a newcomer would wait behind the transactions sent. When
 * it is throttled, it rests until it can pay for several requests. These share
 * a signature, so each costs less.
 *
 * Times are microseconds of the monotonic clock, which the caller reads.
 */
#ifndef PERCH_AIRWAY_RATES_H
#define PERCH_AIRWAY_RATES_H

#include "http/queue.h"

enum {
	AIRWAY_CLIENTS_MAX = 256,
	AIRWAY_ANONYMOUS = 0, /* the client of all requests without a company */
	AIRWAY_SHARE = 4,     /* a company gets one part in so many */
	AIRWAY_ANONYMOUS_SHARE = 16,
	AIRWAY_BURST_US = 25000, /* work that a rested company gets at once */
	/* While another company has called lately, a company with a queue gets
	 * this part of its share at most. */
	AIRWAY_BUSY_MIN = 4,
	AIRWAY_LATELY_US = 10000000,
	AIRWAY_REST_US = 30000,
	AIRWAY_BATCH_MAX = 16, /* one signature covers so many requests */
};

/* A ticket's `step`. */
enum airway_step {
	AIRWAY_STEP_LEDGER,
	AIRWAY_STEP_LOCAL, /* asks nothing more of the nodes */
};

struct airway_usage {
	struct http_usage http;
	uint64_t rests_until;
};

struct airway_rates {
	size_t count; /* clients in use */
	struct airway_usage clients[AIRWAY_CLIENTS_MAX];
};

/* Its context is a struct airway_rates. */
extern const struct http_rates airway_http_rates;

/* number: AIRWAY_ANONYMOUS, or a higher one for each company. */
struct http_client airway_client(struct airway_rates *rates, size_t number);

#endif
