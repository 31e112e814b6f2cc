/* airway/rates.c -- see rates.h. */
#include "rates.h"

#include "base/check.h"

struct http_client airway_client(struct airway_rates *rates, size_t number)
{
	CHECK(number < AIRWAY_CLIENTS_MAX);
	if (rates->count <= number)
		rates->count = number + 1;
	return (struct http_client){{&rates->clients[number].http}, 1};
}

static struct airway_usage *usage_of(const struct http_ticket *ticket)
{
	return (struct airway_usage *)ticket->client.levels[0];
}

/* Return the rate of a client that gets one part in `share`. */
static struct token_rate rate_of(uint64_t share)
{
	return (struct token_rate){
		.tokens = 1,
		.period = share,
		.burst = AIRWAY_SHARE * AIRWAY_BURST_US,
	};
}

static uint64_t throttled_until(const struct airway_usage *usage)
{
	struct token_rate rate = rate_of(AIRWAY_SHARE);

	return token_bucket_ready_at(&usage->http.bucket, &rate);
}

/* Count the other companies that have a queue, or have had an empty bucket
 * after the time `since`. */
static uint64_t count_others(const struct airway_rates *rates,
	const struct airway_usage *own, uint64_t since)
{
	uint64_t count = 0;

	for (size_t i = AIRWAY_ANONYMOUS + 1; i < rates->count; i++) {
		const struct airway_usage *other = &rates->clients[i];

		count +=
			other != own && (other->http.queued > 0 ||
						throttled_until(other) > since);
	}
	return count;
}

/* True for a company if no other company has called lately. */
static bool is_alone(const struct airway_rates *rates,
	const struct airway_usage *own, uint64_t now)
{
	uint64_t since = now > AIRWAY_LATELY_US ? now - AIRWAY_LATELY_US : 0;

	return own != &rates->clients[AIRWAY_ANONYMOUS] &&
	       count_others(rates, own, since) == 0;
}

static bool may_batch(const struct airway_rates *rates,
	const struct http_ticket *ticket, uint64_t now)
{
	return ticket->step != AIRWAY_STEP_LOCAL &&
	       is_alone(rates, usage_of(ticket), now);
}

/* Companies with a queue divide one share among all that are busy. Even a whole
 * share would slow the nodes down for the others. */
static uint64_t share_of(const struct airway_rates *rates,
	const struct http_ticket *ticket, uint64_t now)
{
	const struct airway_usage *own = usage_of(ticket);

	if (own == &rates->clients[AIRWAY_ANONYMOUS])
		return AIRWAY_ANONYMOUS_SHARE;
	if (is_alone(rates, own, now))
		return ticket->step == AIRWAY_STEP_LOCAL ? 1 : AIRWAY_SHARE;
	if (own->http.queued == (ticket->is_queued ? 1 : 0))
		return AIRWAY_SHARE;

	uint64_t busy = 1 + count_others(rates, own, now);
	return AIRWAY_SHARE * (busy > AIRWAY_BUSY_MIN ? busy : AIRWAY_BUSY_MIN);
}

static void charge(void *context, const struct http_ticket *ticket,
	uint64_t cost_us, uint64_t now)
{
	struct airway_usage *own = usage_of(ticket);
	struct token_rate rate = rate_of(share_of(context, ticket, now));

	token_bucket_charge(&own->http.bucket, &rate, cost_us, now);
	if (throttled_until(own) > now && may_batch(context, ticket, now))
		own->rests_until = throttled_until(own) + AIRWAY_REST_US;
}

static uint64_t ready_at(
	void *context, const struct http_ticket *ticket, uint64_t now)
{
	const struct airway_usage *own = usage_of(ticket);
	(void)context;
	(void)now;

	if (ticket->is_queued && own->rests_until > throttled_until(own))
		return own->rests_until;
	return throttled_until(own);
}

static size_t batch_size(
	void *context, const struct http_ticket *first, uint64_t now)
{
	return may_batch(context, first, now) ? AIRWAY_BATCH_MAX : 1;
}

const struct http_rates airway_http_rates = {
	.ready_at = ready_at,
	.charge = charge,
	.batch_size = batch_size,
	.request_us = 100,
	.timeout_us = 5000000,
};
