/* base/token_bucket.h -- the token bucket behind every rate limit.
 *
 * A bucket refills at a constant rate until it is full. Work takes tokens out.
 * The cost of work is often known only afterwards, so a charge never fails: it
 * may overdraw the bucket, and the client is then throttled until the bucket
 * has refilled to zero.
 *
 * A bucket stores no count of tokens, only the time at which it is full again
 * (the generic cell rate algorithm). So it needs no timer, and a caller may
 * pass another rate with each charge.
 *
 * The caller reads a monotonic clock and chooses the units: all times of one
 * bucket have the same unit, and a token can be a byte, a connection, or a
 * microsecond of work. This rate allows 25 % of a thread, and 50 ms at once:
 *
 *	struct token_rate rate = {.tokens = 1, .period = 4, .burst = 200000};
 *
 *	if (!token_bucket_is_throttled(&client->bucket, &rate, now_us))
 *		token_bucket_charge(&client->bucket, &rate, serve(), now_us);
 */
#ifndef PERCH_BASE_TOKEN_BUCKET_H
#define PERCH_BASE_TOKEN_BUCKET_H

#include <stdbool.h>
#include <stdint.h>

struct token_rate {
	/* The bucket gains `tokens` > 0 in each `period` of time. */
	uint64_t tokens, period;
	/* The bucket's size, as the time in which an empty bucket fills. */
	uint64_t burst;
	/* A charge throttles for this time at most. 0: no limit. */
	uint64_t wait_max;
};

/* Zeroed memory is a full bucket. */
struct token_bucket {
	uint64_t full_at;
};

/* Take `tokens` out of the bucket. Their refill time is rounded down. */
void token_bucket_charge(struct token_bucket *bucket,
	const struct token_rate *rate, uint64_t tokens, uint64_t now);
/* Return the time from which the bucket is not overdrawn. It can be past. */
uint64_t token_bucket_ready_at(
	const struct token_bucket *bucket, const struct token_rate *rate);
/* True if the bucket is overdrawn. An empty bucket allows one more charge. */
bool token_bucket_is_throttled(const struct token_bucket *bucket,
	const struct token_rate *rate, uint64_t now);
/* Return the time that the bucket needs to become full; 0 if it is full. Of two
 * clients with one rate, the one with the shorter time has used less. */
uint64_t token_bucket_refill_time(
	const struct token_bucket *bucket, uint64_t now);

#endif
