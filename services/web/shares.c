/* web/shares.c -- see shares.h. */
#include "shares.h"

#include "base/check.h"
#include "clock/clock.h"
#include "http.h"

enum {
	TIMEOUT_MS = 10000, /* time that a request may spend in the queue */
	/* libmicrohttpd and the kernel need about so much for a request, and
	 * a microsecond for so many bytes. */
	REQUEST_US = 30,
	BYTES_PER_US = 1000,
	/* A longer step means that the process was stopped. */
	COST_US_MAX = 500000,
	ROUND_US = 2000, /* then new requests and the nodes' answers are read */
};

/* ---- the queue ---- */

static struct exchange *dequeue(struct web *web, size_t index)
{
	struct exchange *exchange = web->queue[index];

	web->queue_count--;
	for (size_t i = index; i < web->queue_count; i++)
		web->queue[i] = web->queue[i + 1];
	accounts_hold(&web->accounts, &exchange->payer, PLACE_NONE);
	return exchange;
}

static void refuse(struct exchange *exchange)
{
	http_refuse(exchange, MHD_HTTP_SERVICE_UNAVAILABLE, "busy",
		"the server is busy, and this client has had its share; send "
		"fewer requests at a time, and ask again in a second");
}

/* Return the newest request of the client that has the most in the queue. */
static size_t find_surplus(const struct web *web)
{
	size_t found = 0;

	for (size_t i = 1; i < web->queue_count; i++) {
		if (!payer_queues_less(
			    &web->queue[i]->payer, &web->queue[found]->payer))
			found = i;
	}
	return found;
}

static void enqueue(struct exchange *exchange, enum place_kind wanted)
{
	struct web *web = exchange->web;

	if (web->queue_count == QUEUE_MAX) {
		size_t surplus = find_surplus(web);

		if (!payer_queues_less(
			    &exchange->payer, &web->queue[surplus]->payer)) {
			refuse(exchange);
			return;
		}
		refuse(dequeue(web, surplus));
	}

	exchange->wanted = wanted;
	accounts_hold(&web->accounts, &exchange->payer, PLACE_QUEUE);
	web->queue[web->queue_count++] = exchange;
	http_suspend(exchange);
}

static uint64_t turn_at(
	const struct exchange *exchange, enum place_kind place, uint64_t now)
{
	return accounts_turn_at(
		&exchange->web->accounts, &exchange->payer, place, now);
}

/* ---- turns ---- */

static void charge(
	struct exchange *exchange, uint64_t began_us, uint64_t more_us)
{
	uint64_t now = clock_monotonic_us(), cost_us = now - began_us + more_us;

	accounts_charge(&exchange->web->accounts, &exchange->payer,
		cost_us < COST_US_MAX ? cost_us : COST_US_MAX, now);
}

void shares_charge(struct exchange *exchange, uint64_t began_us)
{
	charge(exchange, began_us, 0);
}

static void serve(struct exchange *exchange)
{
	uint64_t began_us = clock_monotonic_us();

	exchange->route->serve(exchange);
	charge(exchange, began_us,
		REQUEST_US + (exchange->body_size + exchange->visitor->unread) /
				     BYTES_PER_US);
}

void shares_serve(struct exchange *exchange)
{
	uint64_t now = clock_monotonic_us();

	if (turn_at(exchange, PLACE_NONE, now) <= now)
		serve(exchange);
	else
		enqueue(exchange, PLACE_NONE);
}

/* Return what the nodes spend on a request that takes this place. */
static uint64_t nodes_cost_us(
	const struct exchange *exchange, enum place_kind place)
{
	/* A node charges 625 us for a transaction, and 1 us for two bytes. */
	if (place == PLACE_QUESTION || place == PLACE_SUBMIT)
		return ACCOUNT_QUESTION_US + 4 * exchange->body_size;
	return place == PLACE_ARCHIVE ? 4 * ACCOUNT_QUESTION_US : 0;
}

bool shares_take(struct exchange *exchange, enum place_kind place)
{
	struct accounts *accounts = &exchange->web->accounts;
	uint64_t now = clock_monotonic_us();

	CHECK(place > PLACE_QUEUE && exchange->payer.place == PLACE_NONE);
	if (turn_at(exchange, place, now) > now) {
		enqueue(exchange, place);
		return false;
	}

	accounts_hold(accounts, &exchange->payer, place);
	accounts_charge_nodes(accounts, &exchange->payer,
		nodes_cost_us(exchange, place), now);
	return true;
}

/* Take the request that comes next out of the queue. NULL: all must wait. */
static struct exchange *take_next(struct web *web, uint64_t now)
{
	size_t next = QUEUE_MAX;

	for (size_t i = 0; i < web->queue_count; i++) {
		const struct exchange *exchange = web->queue[i];

		if (turn_at(exchange, exchange->wanted, now) <= now &&
			(next == QUEUE_MAX ||
				payer_owes_less(&exchange->payer,
					&web->queue[next]->payer, now)))
			next = i;
	}
	return next == QUEUE_MAX ? NULL : dequeue(web, next);
}

static time_ms deadline_of(const struct exchange *exchange)
{
	return exchange->visitor->since + TIMEOUT_MS;
}

void shares_work(struct web *web)
{
	uint64_t now = clock_monotonic_us(), until = now + ROUND_US;
	struct exchange *exchange;

	while (now < until && (exchange = take_next(web, now)) != NULL) {
		serve(exchange);
		now = clock_monotonic_us();
	}

	for (size_t i = web->queue_count; i-- > 0;) {
		if (deadline_of(web->queue[i]) <= (time_ms)(now / 1000))
			refuse(dequeue(web, i));
	}
}

time_ms shares_timeout(const struct web *web)
{
	uint64_t now = clock_monotonic_us(), next = UINT64_MAX;

	for (size_t i = 0; i < web->queue_count; i++) {
		const struct exchange *exchange = web->queue[i];
		uint64_t turn = turn_at(exchange, exchange->wanted, now),
			 deadline = 1000 * (uint64_t)deadline_of(exchange);

		next = turn < next ? turn : next;
		next = deadline < next ? deadline : next;
	}

	if (next == UINT64_MAX)
		return INT64_MAX;
	return next <= now ? 0 : (time_ms)((next - now + 999) / 1000);
}

void shares_close(struct web *web)
{
	while (web->queue_count > 0)
		http_refuse(dequeue(web, 0), MHD_HTTP_SERVICE_UNAVAILABLE,
			"unreachable", "the server stops; ask again later");
}
