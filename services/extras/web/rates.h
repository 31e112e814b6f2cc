/* web/rates.h -- the rate limits and concurrency limits of perch-web's clients.
 *
 * A client is an address with its networks (inet/ip.h), or an enrolled wallet
 * with its party.
 * It pays for the time of the one thread and for its requests to the nodes.
 * These functions only count and decide: http/queue.h makes a request wait.
 * Times are microseconds of the monotonic clock, which the caller reads.
 */
#ifndef PERCH_WEB_RATES_H
#define PERCH_WEB_RATES_H

#include "contract/state.h"
#include "crypto/crypto.h"
#include "http/queue.h"

/* The concurrency limits, by what a request waits for. A ticket's `step` is the
 * limit that it is about to count against. */
enum concurrency {
	CONCURRENCY_NONE,
	CONCURRENCY_QUESTION,  /* a node's answer */
	CONCURRENCY_SUBMIT,    /* the same, for a wallet's new transaction */
	CONCURRENCY_POLL,      /* the answer to another request */
	CONCURRENCY_ARCHIVE,   /* old blocks */
	CONCURRENCY_DOWNLOAD,  /* a long list from the evaluator */
	CONCURRENCY_PLAN,      /* the facts of a plan, from the evaluator */
	CONCURRENCY_LONG_TURN, /* the end of web_rates_rest; never acquired */
	CONCURRENCY_KINDS,
};

enum {
	/* With STREAMS_MAX, all of these are fewer than CONNECTIONS_MAX. */
	QUEUE_MAX = 160,
	QUESTIONS_MAX = 64,
	SUBMITS_MAX = 128,
	POLLS_MAX = 96,
	ARCHIVE_READERS_MAX = 4,
	DOWNLOADS_MAX = 4,
	PLANS_MAX = 8,

	WEB_BUCKETS_MAX = 16384,
	WEB_SHARE = 8,         /* a client gets one part in so many */
	WEB_BURST_US = 100000, /* work that a rested client gets at once */
	/* The price of a request to the nodes. 100 a second stay below the
	 * share that a node gives perch-web's key (bus/throttle.h). */
	WEB_QUESTION_US = 10000,
};

struct web_usage {
	struct http_usage http;
	uint16_t open[CONCURRENCY_KINDS];
	bool is_wallet;
};

/* Zero this struct, and make `secret` random. A bucket has no owner: a keyed
 * hash chooses it. So throttling outlasts the client's connections, the table
 * is never full, and nobody can choose whose bucket to share. */
struct web_rates {
	uint64_t secret[2];
	struct web_usage of_addresses[WEB_BUCKETS_MAX];
	struct web_usage of_wallets[WEB_BUCKETS_MAX];
	unsigned open[CONCURRENCY_KINDS];
	struct token_bucket throttled; /* all throttled clients together */
	struct token_bucket nodes;     /* all requests to the nodes */
	struct token_bucket long_turns;
};

/* Its context is a struct web_rates. */
extern const struct http_rates web_http_rates;

/* An address has a second set of buckets for its urgent requests. */
struct http_client web_client_of_address(
	struct web_rates *rates, struct ip address, bool is_urgent);
struct http_client web_client_of_wallet(
	struct web_rates *rates, const struct key *key);
/* A key counts in its party, as an address does in its network. So a stolen
 * device that floods keeps no colleague waiting. A node's key has no party. */
struct http_client web_client_of_signer(struct web_rates *rates,
	const struct state *state, const struct key *signer);
bool web_client_is_wallet(const struct http_client *client);

/* Charge requests to the nodes, in the unit of WEB_QUESTION_US. */
void web_rates_charge_nodes(struct web_rates *rates,
	const struct http_client *client, uint64_t cost_us, uint64_t now);
/* After a long turn, let nobody have another for twice its time. So many
 * addresses together cannot stop the thread for longer than one such turn. */
void web_rates_rest(struct web_rates *rates, uint64_t turn_us, uint64_t now);
/* Count a request against a concurrency limit, and stop counting it. */
void web_rates_acquire(struct web_rates *rates,
	const struct http_client *client, enum concurrency kind);
void web_rates_release(struct web_rates *rates,
	const struct http_client *client, enum concurrency kind);

#endif
