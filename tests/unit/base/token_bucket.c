/* tests/unit/base/token_bucket.c -- a client gets its burst, and then its rate.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include "base/token_bucket.h"

enum { START = 1000000 };

/* One token in 4 units of time, and 50 tokens at once. */
static const struct token_rate RATE = {.tokens = 1, .period = 4, .burst = 200};

/* Take single tokens until the bucket throttles. Return how many. */
static uint64_t drain(struct token_bucket *bucket, uint64_t now)
{
	uint64_t count = 0;

	for (; !token_bucket_is_throttled(bucket, &RATE, now); count++)
		token_bucket_charge(bucket, &RATE, 1, now);
	return count;
}

/* The last of the 51 charges overdraws the bucket. */
TEST(a_zeroed_bucket_is_full_at_any_time)
{
	struct token_bucket early = {0}, late = {0};

	assert_int_equal(token_bucket_ready_at(&early, &RATE), 0);
	assert_int_equal(token_bucket_refill_time(&early, 0), 0);
	assert_int_equal(drain(&early, 0), 51);
	assert_int_equal(drain(&late, START), 51);
}

TEST(a_flood_gets_the_rate)
{
	struct token_bucket bucket = {0};
	uint64_t served = 0;

	drain(&bucket, START);
	for (uint64_t now = START; now <= START + 4000; now++)
		served += drain(&bucket, now);
	assert_int_equal(served, 1000);
}

TEST(a_long_rest_earns_one_burst)
{
	struct token_bucket bucket = {0};

	drain(&bucket, START);
	assert_int_equal(token_bucket_refill_time(&bucket, START + 4), 200);
	assert_int_equal(token_bucket_refill_time(&bucket, START + 204), 0);
	assert_int_equal(drain(&bucket, 2 * START), 51);
}

TEST(an_overdrawn_bucket_throttles_until_it_has_refilled_to_zero)
{
	struct token_bucket bucket = {0};

	token_bucket_charge(&bucket, &RATE, 50 + 1000, START);
	assert_int_equal(token_bucket_ready_at(&bucket, &RATE), START + 4000);
	assert_true(token_bucket_is_throttled(&bucket, &RATE, START + 3999));
	assert_false(token_bucket_is_throttled(&bucket, &RATE, START + 4000));
}

TEST(wait_max_limits_the_time_of_throttling)
{
	struct token_rate rate = RATE;
	struct token_bucket bucket = {0};

	rate.wait_max = 300;
	token_bucket_charge(&bucket, &rate, 50 + 74, START);
	assert_int_equal(token_bucket_ready_at(&bucket, &rate), START + 296);
	token_bucket_charge(&bucket, &rate, 1000, START + 10);
	assert_int_equal(token_bucket_ready_at(&bucket, &rate), START + 310);
}

TEST(each_charge_has_its_own_rate_and_rounds_down)
{
	const struct token_rate bytes = {.tokens = 20000, .period = 1000};
	struct token_bucket bucket = {0};

	token_bucket_charge(&bucket, &bytes, 219, START);
	assert_int_equal(token_bucket_refill_time(&bucket, START), 10);
	token_bucket_charge(&bucket, &RATE, 3, START);
	assert_int_equal(token_bucket_refill_time(&bucket, START), 22);
}
