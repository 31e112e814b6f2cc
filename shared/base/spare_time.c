/* base/spare_time.c -- see spare_time.h. */
#include "base/spare_time.h"

void spare_time_offer(struct spare_time *spare, uint64_t turn_us)
{
	spare->left_us = turn_us;
}

void spare_time_use(struct spare_time *spare, uint64_t cost_us)
{
	spare->left_us -= cost_us < spare->left_us ? cost_us : spare->left_us;
}

void spare_time_expect(struct spare_time *spare, uint32_t client, uint64_t now)
{
	spare->grace_client = client;
	spare->grace_until = now + SPARE_GRACE_US;
}

uint64_t spare_time_ready_at(const struct spare_time *spare, uint32_t client,
	uint64_t ready_at, uint64_t credit_us)
{
	uint64_t at = ready_at > credit_us ? ready_at - credit_us : 0;

	if (spare->left_us == 0)
		return UINT64_MAX;
	if (client != spare->grace_client && at < spare->grace_until)
		return spare->grace_until;
	return at;
}

void spare_time_charge(struct token_bucket *bucket,
	const struct token_rate *rate, uint64_t cost_us, uint64_t step_max_us,
	uint64_t credit_us, uint64_t now)
{
	uint64_t short_us = cost_us < step_max_us ? cost_us : step_max_us;
	struct token_rate on_credit = *rate;

	/* `wait_max` would also cancel a larger debt. */
	on_credit.wait_max = credit_us;
	if (!token_bucket_is_throttled(bucket, rate, now + credit_us))
		token_bucket_charge(bucket, &on_credit, short_us, now);
	token_bucket_charge(bucket, rate, cost_us - short_us, now);
}
