/* airway/rates.h -- the rate limits that share the service among companies.
 *
 * All companies share this thread, and the time that the nodes give to the
 * service's key (bus/throttle.h). So each request is charged to its company,
 * and a throttled company waits (http/queue.h). All companies with a queue get
 * a quarter of the time together. The rest stays free for a company that calls
 * now and then: its request waits for one step of another request at most.
 *
 * While no request waits for the ledger, throttled companies take turns in the
 * idle time (base/spare_time.h). The bookings of a turn share a signature.
 * Turns stay within the nodes' share for the service's key: beyond it, a busy
 * node would let the requests of all companies wait.
 *
 * Turns are rare if the nodes are distant. So a company that is alone also gets
 * the whole quarter. When it is throttled, it rests until it can pay for
 * several requests.
 *
 * Times are microseconds of the monotonic clock, which the caller reads.
 */
#ifndef PERCH_AIRWAY_RATES_H
#define PERCH_AIRWAY_RATES_H

#include "base/spare_time.h"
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
	AIRWAY_LATELY_US = 150000, /* with a bucket's 100 ms: so 50 ms */
	AIRWAY_REST_US = 30000,
	AIRWAY_BATCH_MAX = 16, /* one signature covers so many requests */

	/* A turn ends at either limit. The others' latency grows with it. */
	AIRWAY_TURN_CALLS = 12,
	AIRWAY_TURN_US = 10000,
	AIRWAY_STEP_MAX_US = 2000,
	AIRWAY_CREDIT_US = 200000,
	/* Turns pause while all companies together ask more of the nodes than
	 * this. A node grants 25 %, and also charges for blocks and proofs. */
	AIRWAY_NODES_PERCENT = 20,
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
	struct spare_time spare;
	struct token_bucket nodes; /* all requests to the nodes */
	uint64_t turn_at;          /* the present turn begins no earlier */
};

/* Its context is a struct airway_rates. */
extern const struct http_rates airway_http_rates;

/* number: AIRWAY_ANONYMOUS, or a higher one for each company. */
struct http_client airway_client(struct airway_rates *rates, size_t number);
/* Offer one turn if no request waits for the ledger, or else withdraw the
 * offer. Call this before each wait. */
void airway_rates_set_idle(struct airway_rates *rates, bool is_idle);
/* Count what a node charges to the service's key for a request. */
void airway_rates_charge_nodes(
	struct airway_rates *rates, uint64_t cost_us, uint64_t now);

#endif
