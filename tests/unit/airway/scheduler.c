/* tests/unit/airway/scheduler.c -- the companies of perch-airway take turns.
 * The clock is simulated, so the machine's load changes nothing. */
#include "unit/unit.h"

#include <string.h>

#include "airway/scheduler.h"

enum { ALICE = 1, BOB, ACCOUNTS = 9, CALLS = 60, STEP_US = 100 };
#define SECOND UINT64_C(1000000)

static struct scheduler scheduler;
static struct scheduler_ticket calls[ACCOUNTS][CALLS];
static uint64_t now, worked[ACCOUNTS], costs[ACCOUNTS];

static void set_up(void)
{
	memset(&scheduler, 0, sizeof(scheduler));
	memset(worked, 0, sizeof(worked));
	now = 100 * SECOND;
}

AROUND_EACH(set_up, NULL);

/* Serve a connection's calls, one after the other, until one has to wait. */
static void go_on(struct scheduler_ticket *call)
{
	size_t account = call->account;
	while (scheduler_admit(&scheduler, call, now)) {
		now += costs[account];
		worked[account] += costs[account];
		scheduler_charge(&scheduler, call, costs[account], now);
		scheduler_start(&scheduler, call, account);
	}
}

static void flood(size_t account, uint64_t cost)
{
	costs[account] = cost;
	for (size_t i = 0; i < CALLS; i++) {
		scheduler_start(&scheduler, &calls[account][i], account);
		go_on(&calls[account][i]);
	}
}

static void run(uint64_t time)
{
	for (uint64_t end = now + time; now < end; now += STEP_US) {
		for (size_t i = 0; i < scheduler.count; i++) {
			struct scheduler_ticket *due =
				scheduler_due(&scheduler, i, now);
			if (due == NULL)
				continue;
			assert_true(scheduler_next_at(&scheduler) <= now);
			scheduler_remove(&scheduler, due);
			go_on(due);
		}
	}
}

/* Return an account's part of the time so far. */
static uint64_t percent(size_t account)
{
	return 100 * worked[account] / (now - 100 * SECOND);
}

TEST(a_quiet_company_never_waits)
{
	struct scheduler_ticket call;

	flood(ALICE, 1000);
	flood(SCHEDULER_UNKNOWN, 200);
	for (int i = 0; i < 500; i++) {
		run(20000);
		scheduler_start(&scheduler, &call, BOB);
		assert_true(scheduler_admit(&scheduler, &call, now));
		scheduler_charge(&scheduler, &call, 2000, now);
	}
	assert_in_range(percent(ALICE), 5, 6);
	assert_in_range(percent(SCHEDULER_UNKNOWN), 5, 6);
}

TEST(busy_companies_divide_one_share_by_cost)
{
	for (size_t i = ALICE; i < ACCOUNTS; i++)
		flood(i, 100 << i);
	run(60 * SECOND);
	for (size_t i = ALICE; i < ACCOUNTS; i++)
		assert_in_range(percent(i), 2, 3);
}

TEST(a_company_gets_more_when_it_is_alone)
{
	struct scheduler_ticket call;

	flood(ALICE, 50000);
	for (int i = 0; i < 100; i++) {
		scheduler_start(&scheduler, &call, BOB);
		scheduler_charge(&scheduler, &call, 2000, now);
		run(SECOND);
	}
	assert_in_range(percent(ALICE), 5, 6);

	run(1000 * SECOND);
	assert_in_range(percent(ALICE), 22, 25);
}

TEST(a_company_that_is_alone_gets_its_turns_together)
{
	flood(ALICE, 500);
	now = scheduler_next_at(&scheduler);
	assert_int_equal(scheduler_turn_calls(&scheduler, ALICE, now),
		SCHEDULER_TURN_CALLS);
	assert_true(scheduler.accounts[ALICE].used_until + SCHEDULER_REST_US <=
		    now);

	flood(BOB, 500);
	assert_int_equal(scheduler_turn_calls(&scheduler, ALICE, now), 1);
}

/* Take the turns of one long list, which has to queue after each. */
static void write_list(uint64_t time)
{
	struct scheduler_ticket call;

	scheduler_start(&scheduler, &call, ALICE);
	call.is_local = true;
	for (uint64_t end = now + time; now < end;) {
		now += 500;
		worked[ALICE] += 500;
		scheduler_enqueue(&scheduler, &call, now);
		scheduler_charge(&scheduler, &call, 500, now);
		now = scheduler_next_at(&scheduler) > now
			      ? scheduler_next_at(&scheduler)
			      : now;
		scheduler_remove(&scheduler, &call);
	}
}

TEST(a_list_uses_the_idle_time_until_another_company_calls)
{
	struct scheduler_ticket call;

	write_list(SECOND);
	assert_int_equal(percent(ALICE), 100);

	scheduler_start(&scheduler, &call, BOB);
	assert_true(scheduler_admit(&scheduler, &call, now));
	scheduler_charge(&scheduler, &call, 2000, now);
	worked[ALICE] = 0;
	write_list(9 * SECOND);
	assert_in_range(percent(ALICE), 22, 23); /* a quarter of 9 s in 10 */
}

TEST(an_earlier_call_goes_first)
{
	struct scheduler_ticket first, second, third;

	scheduler_start(&scheduler, &first, ALICE);
	scheduler_start(&scheduler, &second, ALICE);
	scheduler_start(&scheduler, &third, ALICE);
	scheduler_charge(&scheduler, &first, 2 * SCHEDULER_BURST_US, now);
	assert_false(scheduler_admit(&scheduler, &second, now));
	assert_false(scheduler_admit(&scheduler, &first, now));
	assert_null(scheduler_due(&scheduler, ALICE, now));

	now = scheduler_next_at(&scheduler);
	assert_false(scheduler_admit(&scheduler, &third, now));
	scheduler_remove(&scheduler, &second);
	assert_ptr_equal(scheduler_due(&scheduler, ALICE, now), &first);
	scheduler_remove(&scheduler, &first);
	assert_true(scheduler_admit(&scheduler, &first, now));
	assert_ptr_equal(scheduler_due(&scheduler, ALICE, now), &third);
}

TEST(a_stopped_process_leaves_no_long_debt)
{
	struct scheduler_ticket call;

	scheduler_start(&scheduler, &call, ALICE);
	scheduler_charge(&scheduler, &call, 3600 * SECOND, now);
	assert_true(scheduler_admit(&scheduler, &call, now + 2 * SECOND));
}
