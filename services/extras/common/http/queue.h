/* http/queue.h -- the requests of throttled clients, and the order in which
 * they go on.
 *
 * Each client has a token bucket, from which it pays for the time of the
 * server's one thread. The service's rates say what that time costs, and when a
 * client may go on. The client that has used the least goes first, and the
 * requests of one client keep their order.
 *
 * These functions only count and decide. Times are microseconds of the
 * monotonic clock, which the caller reads.
 */
#ifndef PERCH_HTTP_QUEUE_H
#define PERCH_HTTP_QUEUE_H

#include "base/token_bucket.h"
#include "inet/ip.h"

/* A longer step of work means that the process was stopped. */
enum { HTTP_COST_US_MAX = 500000 };

/* The usage of one client, or of a network of clients. The service owns it. */
struct http_usage {
	struct token_bucket bucket;
	unsigned queued; /* its requests in the queue */
};

/* A client counts at one level, or at each level of its address. All clients of
 * a service have the same number of levels. */
struct http_client {
	struct http_usage *levels[IP_LEVELS]; /* the widest comes first */
	size_t level_count;
};

/* The queue's part of a request. */
struct http_ticket {
	struct http_client client; /* must not change while it is queued */
	/* The service's number for the kind of its next step. A request waits
	 * only behind its client's earlier requests of the same kind. */
	unsigned step;
	bool has_no_timeout; /* a long wait is no reason to refuse it */
	bool is_queued;
	uint64_t arrival, queued_at;
	struct http_ticket *next;
};

/* A service's rate limits. The functions get the queue's `context`. */
struct http_rates {
	/* Return from when on the ticket may take its step. UINT64_MAX: not
	 * before another request is answered. */
	uint64_t (*ready_at)(
		void *context, const struct http_ticket *ticket, uint64_t now);
	/* Take the cost of work from the client's buckets. */
	void (*charge)(void *context, const struct http_ticket *ticket,
		uint64_t cost_us, uint64_t now);
	/* Return how many requests go on, beginning with this one, before the
	 * service reads other events. NULL: as many as fit into 2 ms. */
	size_t (*batch_size)(
		void *context, const struct http_ticket *first, uint64_t now);
	uint64_t request_us; /* a request's cost in libmicrohttpd and the kernel
			      */
	uint64_t timeout_us; /* a request is refused if one wait is so long */
	size_t queue_max;    /* 0: only the connections limit the queue */
};

struct http_queue {
	const struct http_rates *rates;
	void *context;
	uint64_t arrivals;
	size_t count;
	struct http_ticket *first; /* sorted by arrival */
};

/* Give a request the last position in the order of arrival. */
void http_queue_arrive(struct http_queue *queue, struct http_ticket *ticket);
/* True if the ticket may take its step now. Otherwise it is queued. */
bool http_queue_admit(
	struct http_queue *queue, struct http_ticket *ticket, uint64_t now);
void http_queue_add(
	struct http_queue *queue, struct http_ticket *ticket, uint64_t now);
void http_queue_remove(struct http_queue *queue, struct http_ticket *ticket);
void http_queue_charge(struct http_queue *queue,
	const struct http_ticket *ticket, uint64_t cost_us, uint64_t now);

/* The next three functions return a ticket that is still queued, or NULL. */

/* Return the ticket that goes on next. */
struct http_ticket *http_queue_next(
	const struct http_queue *queue, uint64_t now);
/* If the queue is too long, return the newest ticket of the client that has the
 * most in it. */
struct http_ticket *http_queue_surplus(const struct http_queue *queue);
/* Return a ticket that has waited for too long. */
struct http_ticket *http_queue_expired(
	const struct http_queue *queue, uint64_t now);

/* Return when the next ticket goes on or expires; UINT64_MAX: never. */
uint64_t http_queue_next_at(const struct http_queue *queue, uint64_t now);

/* True if `a` has used less than `b`. The widest levels that differ decide. */
bool http_client_used_less(
	const struct http_client *a, const struct http_client *b, uint64_t now);

#endif
