/* base/token_bucket.c -- see token_bucket.h. */
#include "base/token_bucket.h"

#include "base/check.h"

void token_bucket_charge(struct token_bucket *bucket,
	const struct token_rate *rate, uint64_t tokens, uint64_t now)
{
	CHECK(rate->tokens > 0);

	uint64_t refill_time = token_bucket_refill_time(bucket, now) +
			       tokens * rate->period / rate->tokens;

	if (rate->wait_max > 0 && refill_time > rate->burst + rate->wait_max)
		refill_time = rate->burst + rate->wait_max;
	bucket->full_at = now + refill_time;
}

uint64_t token_bucket_ready_at(
	const struct token_bucket *bucket, const struct token_rate *rate)
{
	return bucket->full_at > rate->burst ? bucket->full_at - rate->burst
					     : 0;
}

bool token_bucket_is_throttled(const struct token_bucket *bucket,
	const struct token_rate *rate, uint64_t now)
{
	return token_bucket_ready_at(bucket, rate) > now;
}

uint64_t token_bucket_refill_time(
	const struct token_bucket *bucket, uint64_t now)
{
	return bucket->full_at > now ? bucket->full_at - now : 0;
}
