/* tests/unit/turns.c -- the companies of perch-airway take turns. The clock is
 * simulated, so the machine's load changes nothing.
 */
#include "unit.h"

#include <string.h>

#include "airway/turns.h"

enum { ALICE = 1, BOB, ACCOUNTS = 9, CALLS = 60, STEP_US = 100 };
#define SECOND UINT64_C(1000000)

static struct schedule turns;
static struct turn calls[ACCOUNTS][CALLS];
static uint64_t now, worked[ACCOUNTS], costs[ACCOUNTS];

static void set_up(void)
{
	memset(&turns, 0, sizeof(turns));
	memset(worked, 0, sizeof(worked));
	now = 100 * SECOND;
}

AROUND_EACH(set_up, NULL);

/* Serve a connection's calls, one after the other, until one has to wait. */
static void go_on(struct turn *call)
{
	size_t account = call->account;
	while (turn_take(&turns, call, now)) {
		now += costs[account];
		worked[account] += costs[account];
		turn_charge(&turns, call, costs[account], now);
		turn_start(&turns, call, account);
	}
}

static void flood(size_t account, uint64_t cost)
{
	costs[account] = cost;
	for (size_t i = 0; i < CALLS; i++) {
		turn_start(&turns, &calls[account][i], account);
		go_on(&calls[account][i]);
	}
}

static void run(uint64_t time)
{
	for (uint64_t end = now + time; now < end; now += STEP_US) {
		for (size_t i = 0; i < turns.count; i++) {
			struct turn *due = turns_due(&turns, i, now);
			if (due == NULL)
				continue;
			assert_true(turns_next_at(&turns) <= now);
			turn_leave(&turns, due);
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
	struct turn call;

	flood(ALICE, 1000);
	flood(TURN_UNKNOWN, 200);
	for (int i = 0; i < 500; i++) {
		run(20000);
		turn_start(&turns, &call, BOB);
		assert_true(turn_take(&turns, &call, now));
		turn_charge(&turns, &call, 2000, now);
	}
	assert_in_range(percent(ALICE), 5, 6);
	assert_in_range(percent(TURN_UNKNOWN), 5, 6);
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
	struct turn call;

	flood(ALICE, 50000);
	for (int i = 0; i < 100; i++) {
		turn_start(&turns, &call, BOB);
		turn_charge(&turns, &call, 2000, now);
		run(SECOND);
	}
	assert_in_range(percent(ALICE), 5, 6);

	run(1000 * SECOND);
	assert_in_range(percent(ALICE), 22, 25);
}

/* Take the turns of one long list, which has to queue after each. */
static void write_list(uint64_t time)
{
	struct turn call;

	turn_start(&turns, &call, ALICE);
	call.is_local = true;
	for (uint64_t end = now + time; now < end;) {
		now += 500;
		worked[ALICE] += 500;
		turn_queue(&turns, &call, now);
		turn_charge(&turns, &call, 500, now);
		now = turns_next_at(&turns) > now ? turns_next_at(&turns) : now;
		turn_leave(&turns, &call);
	}
}

TEST(a_list_uses_the_idle_time_until_another_company_calls)
{
	struct turn call;

	write_list(SECOND);
	assert_int_equal(percent(ALICE), 100);

	turn_start(&turns, &call, BOB);
	assert_true(turn_take(&turns, &call, now));
	turn_charge(&turns, &call, 2000, now);
	worked[ALICE] = 0;
	write_list(9 * SECOND);
	assert_in_range(percent(ALICE), 22, 23); /* a quarter of 9 s in 10 */
}

TEST(an_earlier_call_goes_first)
{
	struct turn first, second, third;

	turn_start(&turns, &first, ALICE);
	turn_start(&turns, &second, ALICE);
	turn_start(&turns, &third, ALICE);
	turn_charge(&turns, &first, 2 * TURN_BURST_US, now);
	assert_false(turn_take(&turns, &second, now));
	assert_false(turn_take(&turns, &first, now));
	assert_null(turns_due(&turns, ALICE, now));

	now = turns_next_at(&turns);
	assert_false(turn_take(&turns, &third, now));
	turn_leave(&turns, &second);
	assert_ptr_equal(turns_due(&turns, ALICE, now), &first);
	turn_leave(&turns, &first);
	assert_true(turn_take(&turns, &first, now));
	assert_ptr_equal(turns_due(&turns, ALICE, now), &third);
}

TEST(a_stopped_process_leaves_no_long_debt)
{
	struct turn call;

	turn_start(&turns, &call, ALICE);
	turn_charge(&turns, &call, 3600 * SECOND, now);
	assert_true(turn_take(&turns, &call, now + 2 * SECOND));
}
