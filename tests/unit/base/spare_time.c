/* tests/unit/base/spare_time.c -- throttled clients use a server's idle time.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include "base/spare_time.h"

enum { ALICE = 1, BOB, START = 1000000, STEP_MAX = 100, CREDIT = 1000 };

static const struct token_rate RATE = {.tokens = 1, .period = 4, .burst = 200};

static uint64_t ready_at(const struct spare_time *spare, uint32_t client)
{
	return spare_time_ready_at(spare, client, START + CREDIT, CREDIT);
}

/* Charge a step, and return for how long the client is throttled. */
static uint64_t charge(struct token_bucket *bucket, uint64_t cost)
{
	spare_time_charge(bucket, &RATE, cost, STEP_MAX, CREDIT, START);
	return token_bucket_ready_at(bucket, &RATE) - START;
}

TEST(a_turn_ends_when_it_is_used_or_the_server_is_busy)
{
	struct spare_time spare = {0};

	assert_int_equal(ready_at(&spare, ALICE), UINT64_MAX);
	spare_time_offer(&spare, 500);
	spare_time_use(&spare, 499);
	assert_int_equal(ready_at(&spare, ALICE), START);
	spare_time_use(&spare, 2);
	assert_int_equal(ready_at(&spare, ALICE), UINT64_MAX);

	spare_time_offer(&spare, 500);
	spare_time_offer(&spare, 0);
	assert_int_equal(ready_at(&spare, ALICE), UINT64_MAX);
}

TEST(a_client_within_its_rate_holds_off_only_the_others)
{
	struct spare_time spare = {0};

	spare_time_expect(&spare, BOB, START);
	spare_time_offer(&spare, 500);
	assert_int_equal(ready_at(&spare, ALICE), START + SPARE_GRACE_US);
	assert_int_equal(ready_at(&spare, BOB), START);
}

TEST(short_steps_leave_no_debt_beyond_the_credit)
{
	struct token_bucket bucket = {0};

	assert_int_equal(charge(&bucket, STEP_MAX), 200);
	for (int i = 0; i < 100; i++)
		charge(&bucket, STEP_MAX);
	assert_int_equal(charge(&bucket, STEP_MAX), CREDIT);
}

TEST(the_debt_of_a_long_step_stays)
{
	struct token_bucket bucket = {.full_at = START + RATE.burst + CREDIT};
	struct spare_time spare = {0};

	assert_int_equal(charge(&bucket, STEP_MAX + 50), CREDIT + 200);
	assert_int_equal(charge(&bucket, 1), CREDIT + 200);

	spare_time_offer(&spare, 500);
	assert_int_equal(spare_time_ready_at(&spare, ALICE,
				 token_bucket_ready_at(&bucket, &RATE), CREDIT),
		START + 200);
}
