/* base/spare_time.h -- give a server's idle time to throttled clients.
 *
 * A token bucket guarantees a client its rate. This module makes that limit
 * work-conserving: when the server has finished all its work, it offers one
 * short turn, in which throttled clients go on. The next turn comes only when
 * that work is finished, too. So a client that arrives waits for one turn at
 * most, however much the throttled clients have sent.
 *
 * Work in a turn overdraws a bucket only up to a limit, the credit. So a client
 * has its guaranteed rate again soon after the turns end. But a server cannot
 * interrupt a step of work. So the excess of a long step is charged in full,
 * and the client gets no turn while its debt is above the credit.
 *
 * Times and costs are microseconds. The caller reads the monotonic clock.
 */
#ifndef PERCH_BASE_SPARE_TIME_H
#define PERCH_BASE_SPARE_TIME_H

#include "base/token_bucket.h"

/* A client often sends its next request as soon as it has an answer. So others
 * get no turn for this time (Iyer and Druschel, "Anticipatory scheduling",
 * 2001). */
enum { SPARE_GRACE_US = 1000 };

/* Zeroed memory offers no turn. */
struct spare_time {
	uint64_t left_us; /* work that the present turn still has room for */
	uint64_t grace_until;
	uint32_t grace_client;
};

/* Begin a turn with room for this much work. 0: the server is busy. */
void spare_time_offer(struct spare_time *spare, uint64_t turn_us);
/* Count work of any client against the present turn. */
void spare_time_use(struct spare_time *spare, uint64_t cost_us);
/* Note that a client is served within its rate. `client` is the caller's number
 * for it. */
void spare_time_expect(struct spare_time *spare, uint32_t client, uint64_t now);

/* Return the time from which a client may use the present turn; UINT64_MAX:
 * there is none. ready_at: token_bucket_ready_at of the client's bucket. */
uint64_t spare_time_ready_at(const struct spare_time *spare, uint32_t client,
	uint64_t ready_at, uint64_t credit_us);

/* Charge a step of work. Its first `step_max_us` throttle the client for
 * `credit_us` at most, and the rest is charged in full. */
void spare_time_charge(struct token_bucket *bucket,
	const struct token_rate *rate, uint64_t cost_us, uint64_t step_max_us,
	uint64_t credit_us, uint64_t now);

#endif
