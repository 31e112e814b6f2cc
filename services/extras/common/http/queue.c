/* http/queue.c -- see queue.h. */
#include "http/queue.h"

#include "base/check.h"

/* ---- clients ---- */

bool http_client_used_less(
	const struct http_client *a, const struct http_client *b, uint64_t now)
{
	for (size_t level = 0; level < a->level_count; level++) {
		uint64_t of_a = token_bucket_refill_time(
			&a->levels[level]->bucket, now);
		uint64_t of_b = token_bucket_refill_time(
			&b->levels[level]->bucket, now);

		if (of_a != of_b)
			return of_a < of_b;
	}
	return false;
}

static bool queues_less(
	const struct http_client *a, const struct http_client *b)
{
	for (size_t level = 0; level < a->level_count; level++) {
		if (a->levels[level]->queued != b->levels[level]->queued)
			return a->levels[level]->queued <
			       b->levels[level]->queued;
	}
	return false;
}

static const struct http_usage *own_usage(const struct http_ticket *ticket)
{
	return ticket->client.levels[ticket->client.level_count - 1];
}

/* ---- tickets ---- */

void http_queue_arrive(struct http_queue *queue, struct http_ticket *ticket)
{
	CHECK(ticket->client.level_count > 0 && !ticket->is_queued);
	ticket->arrival = queue->arrivals++;
}

static uint64_t ready_at(const struct http_queue *queue,
	const struct http_ticket *ticket, uint64_t now)
{
	return queue->rates->ready_at(queue->context, ticket, now);
}

static bool has_earlier(
	const struct http_queue *queue, const struct http_ticket *ticket)
{
	if (own_usage(ticket)->queued == 0)
		return false;

	for (const struct http_ticket *other = queue->first;
		other != NULL && other->arrival < ticket->arrival;
		other = other->next) {
		if (own_usage(other) == own_usage(ticket) &&
			other->step == ticket->step)
			return true;
	}
	return false;
}

bool http_queue_admit(
	struct http_queue *queue, struct http_ticket *ticket, uint64_t now)
{
	CHECK(!ticket->is_queued);
	if (ready_at(queue, ticket, now) <= now && !has_earlier(queue, ticket))
		return true;

	http_queue_add(queue, ticket, now);
	return false;
}

void http_queue_add(
	struct http_queue *queue, struct http_ticket *ticket, uint64_t now)
{
	struct http_ticket **at = &queue->first;

	CHECK(!ticket->is_queued);
	while (*at != NULL && (*at)->arrival < ticket->arrival)
		at = &(*at)->next;
	ticket->next = *at;
	*at = ticket;

	ticket->is_queued = true;
	ticket->queued_at = now;
	queue->count++;
	for (size_t level = 0; level < ticket->client.level_count; level++)
		ticket->client.levels[level]->queued++;
}

void http_queue_remove(struct http_queue *queue, struct http_ticket *ticket)
{
	struct http_ticket **at = &queue->first;

	CHECK(ticket->is_queued);
	while (*at != ticket)
		at = &(*at)->next;
	*at = ticket->next;

	ticket->is_queued = false;
	queue->count--;
	for (size_t level = 0; level < ticket->client.level_count; level++)
		ticket->client.levels[level]->queued--;
}

void http_queue_charge(struct http_queue *queue,
	const struct http_ticket *ticket, uint64_t cost_us, uint64_t now)
{
	queue->rates->charge(queue->context, ticket,
		cost_us < HTTP_COST_US_MAX ? cost_us : HTTP_COST_US_MAX, now);
}

/* ---- the order ---- */

struct http_ticket *http_queue_next(
	const struct http_queue *queue, uint64_t now)
{
	struct http_ticket *next = NULL;

	for (struct http_ticket *at = queue->first; at != NULL; at = at->next) {
		if (ready_at(queue, at, now) <= now &&
			(next == NULL || http_client_used_less(&at->client,
						 &next->client, now)))
			next = at;
	}
	return next;
}

struct http_ticket *http_queue_surplus(const struct http_queue *queue)
{
	struct http_ticket *surplus = queue->first;

	if (queue->rates->queue_max == 0 ||
		queue->count <= queue->rates->queue_max)
		return NULL;

	for (struct http_ticket *at = queue->first; at != NULL; at = at->next) {
		if (!queues_less(&at->client, &surplus->client))
			surplus = at;
	}
	return surplus;
}

static uint64_t expires_at(
	const struct http_queue *queue, const struct http_ticket *ticket)
{
	return ticket->has_no_timeout
		       ? UINT64_MAX
		       : ticket->queued_at + queue->rates->timeout_us;
}

struct http_ticket *http_queue_expired(
	const struct http_queue *queue, uint64_t now)
{
	struct http_ticket *at = queue->first;

	while (at != NULL && expires_at(queue, at) > now)
		at = at->next;
	return at;
}

uint64_t http_queue_next_at(const struct http_queue *queue, uint64_t now)
{
	uint64_t next = UINT64_MAX;

	for (struct http_ticket *at = queue->first; at != NULL; at = at->next) {
		uint64_t ready = ready_at(queue, at, now);
		uint64_t expiry = expires_at(queue, at);

		next = ready < next ? ready : next;
		next = expiry < next ? expiry : next;
	}
	return next;
}
