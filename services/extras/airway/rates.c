/* airway/rates.c -- see rates.h. */
#include "rates.h"

#include "base/check.h"

static const struct token_rate NODES_RATE = {
	.tokens = AIRWAY_NODES_PERCENT,
	.period = 100,
	.burst = AIRWAY_BURST_US * 100 / AIRWAY_NODES_PERCENT,
};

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

static uint32_t number_of(
	const struct airway_rates *rates, const struct http_ticket *ticket)
{
	return (uint32_t)(usage_of(ticket) - rates->clients);
}

/* ---- shares ---- */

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
	if (is_alone(rates, own, now) ||
		own->http.queued == (ticket->is_queued ? 1 : 0))
		return AIRWAY_SHARE;

	uint64_t busy = 1 + count_others(rates, own, now);
	return AIRWAY_SHARE * (busy > AIRWAY_BUSY_MIN ? busy : AIRWAY_BUSY_MIN);
}

static uint64_t share_at(const struct http_ticket *ticket)
{
	const struct airway_usage *own = usage_of(ticket);

	if (ticket->is_queued && own->rests_until > throttled_until(own))
		return own->rests_until;
	return throttled_until(own);
}

/* ---- idle time ---- */

void airway_rates_set_idle(struct airway_rates *rates, bool is_idle)
{
	spare_time_offer(&rates->spare, is_idle ? AIRWAY_TURN_US : 0);
	rates->turn_at = token_bucket_ready_at(&rates->nodes, &NODES_RATE);
}

void airway_rates_charge_nodes(
	struct airway_rates *rates, uint64_t cost_us, uint64_t now)
{
	token_bucket_charge(&rates->nodes, &NODES_RATE, cost_us, now);
}

/* Return the time from which a ticket may use the present turn. */
static uint64_t spare_at(
	const struct airway_rates *rates, const struct http_ticket *ticket)
{
	uint32_t number = number_of(rates, ticket);

	if (number == AIRWAY_ANONYMOUS)
		return UINT64_MAX;

	uint64_t at = spare_time_ready_at(&rates->spare, number,
		throttled_until(usage_of(ticket)), AIRWAY_CREDIT_US);
	return ticket->step == AIRWAY_STEP_LOCAL || at > rates->turn_at
		       ? at
		       : rates->turn_at;
}

/* ---- the queue ---- */

/* A request has steps after its turn, too. So each step of a company is charged
 * on credit. That gives a company nothing without turns: it stops long before
 * its credit is used. */
static void charge(void *context, const struct http_ticket *ticket,
	uint64_t cost_us, uint64_t now)
{
	struct airway_rates *rates = context;
	struct airway_usage *own = usage_of(ticket);
	struct token_rate rate = rate_of(share_of(rates, ticket, now));
	uint32_t number = number_of(rates, ticket);
	bool is_company = number != AIRWAY_ANONYMOUS;

	if (is_company && throttled_until(own) <= now)
		spare_time_expect(&rates->spare, number, now);
	spare_time_use(&rates->spare, cost_us);
	spare_time_charge(&own->http.bucket, &rate, cost_us,
		is_company ? AIRWAY_STEP_MAX_US : 0, AIRWAY_CREDIT_US, now);

	if (throttled_until(own) > now && may_batch(rates, ticket, now))
		own->rests_until = throttled_until(own) + AIRWAY_REST_US;
}

static uint64_t ready_at(
	void *context, const struct http_ticket *ticket, uint64_t now)
{
	uint64_t share = share_at(ticket), spare = spare_at(context, ticket);
	(void)now;

	return share < spare ? share : spare;
}

static size_t batch_size(
	void *context, const struct http_ticket *first, uint64_t now)
{
	if (first->step != AIRWAY_STEP_LOCAL && spare_at(context, first) <= now)
		return AIRWAY_TURN_CALLS;
	return may_batch(context, first, now) ? AIRWAY_BATCH_MAX : 1;
}

const struct http_rates airway_http_rates = {
	.ready_at = ready_at,
	.charge = charge,
	.batch_size = batch_size,
	.request_us = 100,
	.timeout_us = 5000000,
};
