/* tests/unit/extras/airway/scheduler.c -- the companies of perch-airway take
 * turns. The clock is simulated, so the machine's load changes nothing. */
/* test: short needs=airway */
#include "unit/unit.h"

#include <string.h>

#include "airway/rates.h"

enum { ALICE = 1, BOB, CLIENTS = 9, CALLS = 60, STEP_US = 100 };
#define SECOND UINT64_C(1000000)

static struct airway_rates rates;
static struct http_queue queue;
static struct http_ticket calls[CLIENTS][CALLS];
static uint64_t now, worked[CLIENTS], costs[CLIENTS];

static void set_up(void)
{
	memset(&rates, 0, sizeof(rates));
	queue = (struct http_queue){&airway_http_rates, &rates};
	memset(worked, 0, sizeof(worked));
	now = 100 * SECOND;
}

AROUND_EACH(set_up, NULL);

static void arrive(struct http_ticket *call, size_t client)
{
	*call = (struct http_ticket){
		airway_client(&rates, client), .has_no_timeout = true};
	http_queue_arrive(&queue, call);
}

/* Serve a connection's calls, one after the other, until one has to wait. */
static void go_on(struct http_ticket *call)
{
	size_t client = (size_t)((struct airway_usage *)call->client.levels[0] -
				 rates.clients);

	while (http_queue_admit(&queue, call, now)) {
		now += costs[client];
		worked[client] += costs[client];
		http_queue_charge(&queue, call, costs[client], now);
		arrive(call, client);
	}
}

static void flood(size_t client, uint64_t cost)
{
	costs[client] = cost;
	for (size_t i = 0; i < CALLS; i++) {
		arrive(&calls[client][i], client);
		go_on(&calls[client][i]);
	}
}

/* Go to the last step before the next turn, or before `end`. */
static void skip_idle_steps(uint64_t end)
{
	uint64_t next = http_queue_next_at(&queue, now);

	assert_true(next > now);
	now += ((next < end ? next : end) - now - 1) / STEP_US * STEP_US;
}

static void run(uint64_t time)
{
	for (uint64_t end = now + time; now < end; now += STEP_US) {
		struct http_ticket *due = http_queue_next(&queue, now);
		if (due == NULL) {
			skip_idle_steps(end);
			continue;
		}
		assert_true(http_queue_next_at(&queue, now) <= now);
		http_queue_remove(&queue, due);
		go_on(due);
	}
}

/* Return a client's part of the time so far. */
static uint64_t percent(size_t client)
{
	return 100 * worked[client] / (now - 100 * SECOND);
}

TEST(a_quiet_company_never_waits)
{
	struct http_ticket call;

	flood(ALICE, 1000);
	flood(AIRWAY_ANONYMOUS, 200);
	for (int i = 0; i < 500; i++) {
		run(20000);
		arrive(&call, BOB);
		assert_true(http_queue_admit(&queue, &call, now));
		http_queue_charge(&queue, &call, 2000, now);
	}
	assert_in_range(percent(ALICE), 5, 6);
	assert_in_range(percent(AIRWAY_ANONYMOUS), 5, 6);
}

TEST(busy_companies_divide_one_share_by_cost)
{
	for (size_t i = ALICE; i < CLIENTS; i++)
		flood(i, 100 << i);
	run(60 * SECOND);
	for (size_t i = ALICE; i < CLIENTS; i++)
		assert_in_range(percent(i), 2, 3);
}

TEST(a_company_gets_more_when_it_is_alone)
{
	struct http_ticket call;

	flood(ALICE, 5000);
	for (int i = 0; i < 2000; i++) {
		arrive(&call, BOB);
		http_queue_charge(&queue, &call, 2000, now);
		run(SECOND / 20);
	}
	assert_in_range(percent(ALICE), 5, 6);

	run(1000 * SECOND);
	assert_in_range(percent(ALICE), 22, 25);
}

TEST(a_company_that_is_alone_gets_its_turns_together)
{
	const struct token_rate rate = {
		.burst = AIRWAY_SHARE * AIRWAY_BURST_US};

	flood(ALICE, 500);
	now = http_queue_next_at(&queue, now);
	assert_int_equal(airway_http_rates.batch_size(
				 &rates, &calls[ALICE][CALLS - 1], now),
		AIRWAY_BATCH_MAX);
	assert_true(token_bucket_ready_at(
			    &rates.clients[ALICE].http.bucket, &rate) +
			    AIRWAY_REST_US <=
		    now);

	flood(BOB, 500);
	assert_int_equal(airway_http_rates.batch_size(
				 &rates, &calls[ALICE][CALLS - 1], now),
		1);
}

/* Take the turns of one long list, which has to queue after each. */
static void write_list(uint64_t time, bool is_idle)
{
	struct http_ticket call;

	arrive(&call, ALICE);
	call.step = AIRWAY_STEP_LOCAL;
	for (uint64_t end = now + time; now < end;) {
		now += 500;
		worked[ALICE] += 500;
		http_queue_add(&queue, &call, now);
		http_queue_charge(&queue, &call, 500, now);
		airway_rates_set_idle(&rates, is_idle);
		now = http_queue_next_at(&queue, now) > now
			      ? http_queue_next_at(&queue, now)
			      : now;
		http_queue_remove(&queue, &call);
	}
}

TEST(a_list_uses_the_idle_time_until_another_company_waits)
{
	write_list(SECOND, true);
	assert_int_equal(percent(ALICE), 100);

	worked[ALICE] = 0;
	write_list(9 * SECOND, false);
	assert_in_range(percent(ALICE), 21, 23); /* a quarter of 9 s in 10 */
}

enum { BOOKING_US = 400, ROUND_US = 2000 };

/* Serve one batch of calls, as the server does. Each asks `nodes_us` of the
 * nodes, and is followed by its connection's next call. Return their number. */
static uint64_t serve_turn(uint64_t nodes_us)
{
	struct http_ticket *due = http_queue_next(&queue, now);
	uint64_t count = 0;
	size_t most = due == NULL
			      ? 0
			      : airway_http_rates.batch_size(&rates, due, now);

	for (; count < most && (due = http_queue_next(&queue, now)) != NULL;
		count++) {
		http_queue_remove(&queue, due);
		now += BOOKING_US;
		http_queue_charge(&queue, due, BOOKING_US, now);
		airway_rates_charge_nodes(&rates, nodes_us, now);
		http_queue_arrive(&queue, due);
		http_queue_add(&queue, due, now);
	}
	return count;
}

/* Alice books for 10 s, and the ledger answers each turn after ROUND_US. Bob
 * calls once a second. Return her bookings a second. */
static uint64_t book_beside_bob(uint64_t nodes_us)
{
	struct http_ticket call;
	uint64_t count = 0;

	flood(ALICE, BOOKING_US);
	for (int second = 0; second < 10; second++) {
		arrive(&call, BOB);
		assert_true(http_queue_admit(&queue, &call, now));
		http_queue_charge(&queue, &call, BOOKING_US, now);

		for (uint64_t end = now + SECOND; now < end; now += ROUND_US) {
			airway_rates_set_idle(&rates, true);
			count += serve_turn(nodes_us);
		}
	}
	return count / 10;
}

TEST(bookings_use_the_idle_time_in_short_turns)
{
	assert_in_range(book_beside_bob(0), 1700,
		12 * SECOND / (12 * BOOKING_US + ROUND_US) + 12);

	airway_rates_set_idle(&rates, false);
	assert_int_equal(serve_turn(0), 0);
	airway_rates_set_idle(&rates, true);
	assert_int_equal(serve_turn(0), 12);
}

TEST(turns_stay_within_the_share_of_the_nodes)
{
	assert_in_range(book_beside_bob(250), 800, 820);
}

TEST(calls_without_a_company_get_no_idle_time)
{
	flood(AIRWAY_ANONYMOUS, BOOKING_US);
	airway_rates_set_idle(&rates, true);
	assert_null(http_queue_next(&queue, now));
}

TEST(an_earlier_call_goes_first)
{
	struct http_ticket first, second, third;

	arrive(&first, ALICE);
	arrive(&second, ALICE);
	arrive(&third, ALICE);
	http_queue_charge(&queue, &first, 2 * AIRWAY_BURST_US, now);
	assert_false(http_queue_admit(&queue, &second, now));
	assert_false(http_queue_admit(&queue, &first, now));
	assert_null(http_queue_next(&queue, now));

	now = http_queue_next_at(&queue, now);
	assert_false(http_queue_admit(&queue, &third, now));
	http_queue_remove(&queue, &second);
	assert_ptr_equal(http_queue_next(&queue, now), &first);
	http_queue_remove(&queue, &first);
	assert_true(http_queue_admit(&queue, &first, now));
	assert_ptr_equal(http_queue_next(&queue, now), &third);
}

TEST(a_stopped_process_leaves_no_long_debt)
{
	struct http_ticket call;

	arrive(&call, ALICE);
	http_queue_charge(&queue, &call, 3600 * SECOND, now);
	assert_true(http_queue_admit(&queue, &call, now + 2 * SECOND));
}
