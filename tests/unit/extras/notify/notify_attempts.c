/* tests/unit/extras/notify/notify_attempts.c -- the order in which `notify`
 * delivers its messages, with a simulated receiver and clock. */
/* test: short */
#include "unit/unit.h"

#include <string.h>

#include "notify/attempts.h"

enum { MESSAGES_MAX = 64, STEP_MS = 10, SECOND = 1000, HOUR = 3600 * SECOND };

enum reaction { ACCEPT, REFUSE, REFUSE_FULL_FORM, HANG };

static struct {
	struct attempts attempts;
	struct backlog backlog;
	struct attempt attempt; /* runs if its sequence is not 0 */
	time_ms now;
	bool is_down;
	size_t attempt_count;
	struct {
		enum reaction reaction;
		bool is_delivered;
		struct attempt last;
	} messages[MESSAGES_MAX + 1];
} world;

static void set_up(void)
{
	memset(&world, 0, sizeof(world));
}

static void tear_down(void)
{
}

AROUND_EACH(set_up, tear_down);

static uint64_t post(enum reaction reaction)
{
	world.messages[++world.backlog.written].reaction = reaction;
	return world.backlog.written;
}

static uint64_t find_late(uint64_t from)
{
	for (uint64_t i = from > 0 ? from : 1; i < world.backlog.delivered;
		i++) {
		if (!world.messages[i].is_delivered)
			return i;
	}
	return from > 0 ? find_late(0) : 0;
}

static void watch(struct attempt *attempt)
{
	auto message = &world.messages[attempt->sequence];
	struct backlog *backlog = &world.backlog;

	assert_true(attempt->sequence <= backlog->written);
	assert_false(message->is_delivered);
	if (message->reaction == HANG &&
		world.now - attempt->began <
			attempts_timeout(&world.attempts, attempt, backlog))
		return;

	world.attempt_count++;
	message->last = *attempt;
	message->is_delivered =
		!world.is_down &&
		(message->reaction == ACCEPT ||
			(message->reaction == REFUSE_FULL_FORM &&
				attempt->is_bare));
	if (!message->is_delivered) {
		attempts_fail(
			&world.attempts, attempt, backlog, true, world.now);
	} else {
		attempts_succeed(&world.attempts, attempt, backlog);
		if (attempt->sequence > backlog->delivered)
			backlog->delivered = attempt->sequence;
	}
	attempt->sequence = 0;
}

static void run(time_ms ms)
{
	for (time_ms end = world.now + ms; world.now < end;
		world.now += STEP_MS) {
		world.backlog.late = find_late(world.attempts.late_from);
		if (world.attempt.sequence != 0 ||
			attempts_next(&world.attempts, &world.attempt,
				&world.backlog, world.now))
			watch(&world.attempt);
	}
}

static void assert_delivered(uint64_t sequence, enum attempt_kind kind)
{
	assert_true(world.messages[sequence].is_delivered);
	assert_int_equal(world.messages[sequence].last.kind, kind);
}

TEST(the_bare_form_follows_repeated_failures_at_once)
{
	uint64_t first = post(REFUSE_FULL_FORM), second = post(ACCEPT);

	run(4 * ATTEMPTS_PAUSE_MS);
	assert_delivered(first, ATTEMPT_IN_ORDER);
	assert_delivered(second, ATTEMPT_IN_ORDER);
	assert_int_equal(world.attempt_count, ATTEMPTS_BEFORE_BARE + 2);
}

TEST(an_outage_keeps_the_order_and_causes_few_attempts)
{
	world.is_down = true;
	for (int i = 0; i < 20; i++) {
		post(ACCEPT);
		run(HOUR / 20);
	}
	assert_in_range(world.attempt_count, HOUR / ATTEMPTS_PAUSE_MS_MAX,
		6 * HOUR / ATTEMPTS_PAUSE_MS_MAX);

	world.is_down = false;
	post(ACCEPT);
	run(SECOND);
	for (uint64_t i = 1; i <= world.backlog.written; i++)
		assert_delivered(i, ATTEMPT_IN_ORDER);
}

TEST(a_refused_message_is_overtaken_and_delivered_late)
{
	uint64_t refused = post(REFUSE), next = post(ACCEPT);

	run(ATTEMPTS_PATIENCE_MS);
	assert_false(world.messages[next].is_delivered);
	run(SECOND);
	assert_delivered(next, ATTEMPT_OVERTAKING);

	run(HOUR);
	next = post(ACCEPT);
	run(3 * STEP_MS);
	assert_delivered(next, ATTEMPT_IN_ORDER);

	world.messages[refused].reaction = ACCEPT;
	run(ATTEMPTS_PAUSE_MS_MAX + SECOND);
	assert_delivered(refused, ATTEMPT_LATE);
}

TEST(many_refused_messages_block_neither_a_new_one_nor_each_other)
{
	for (int i = 0; i < 40; i++)
		post(REFUSE);
	run(HOUR);
	uint64_t next = post(REFUSE_FULL_FORM);
	run(SECOND);
	assert_delivered(next, ATTEMPT_OVERTAKING);

	world.messages[20].reaction = REFUSE_FULL_FORM;
	run(41 * ATTEMPTS_PAUSE_MS_MAX);
	assert_delivered(20, ATTEMPT_LATE);
}

TEST(an_outage_behind_a_refused_message_loses_none)
{
	post(REFUSE);
	post(REFUSE);
	world.is_down = true;
	for (int i = 0; i < 5; i++)
		post(ACCEPT);
	run(HOUR);

	world.is_down = false;
	run(3 * ATTEMPTS_PAUSE_MS_MAX);
	for (uint64_t i = 3; i <= world.backlog.written; i++)
		assert_true(world.messages[i].is_delivered);
}

TEST(a_message_without_an_answer_gives_way)
{
	post(HANG);
	uint64_t next = post(ACCEPT);
	run(ATTEMPTS_TIMEOUT_MS + SECOND);
	assert_delivered(next, ATTEMPT_OVERTAKING);

	for (time_ms pause = SECOND; pause < 60 * SECOND; pause += SECOND) {
		run(pause);
		next = post(ACCEPT);
		run(2 * ATTEMPTS_PATIENCE_MS + SECOND);
		assert_delivered(next, ATTEMPT_IN_ORDER);
	}
}
