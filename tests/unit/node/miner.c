/* tests/unit/node/miner.c -- the mining threads: only the current task gets an
 * answer, a new task starts at once, and a stop leaves no thread or memory
 * behind.
 */
/* test: ci threads seconds=60 */
#include "unit/unit.h"

#include <string.h>

#include "clock/clock.h"
#include "node/io/miner.h"
#include "support/keys.h"

/* The threads run only when the CPU is idle, so an answer can take long. */
enum { THREADS = 3, DEADLINE_MS = 300000, ROUNDS = 20 };

/* Write the 80 hashed bytes: header, `extra` and room for the nonce. */
static void make_header(uint8_t out[MINED_HEADER_SIZE], struct view header,
	size_t field, uint64_t extra)
{
	(void)field;
	memcpy(out, header.data, 64);
	memcpy(out + 64, &extra, 8);
	memset(out + 72, 0, 8);
}

static struct {
	struct bus *bus;
	struct miner *miner;
} bench;

static const uint8_t impossible[32];

static void set_up(void)
{
	static struct keypair pair;
	memset(&bench, 0, sizeof(bench));
	pair = pair_of(1);
	assert_int_equal(bus_open(&bench.bus, &pair), ERR_OK);
	miner_start(&bench.miner, bench.bus, THREADS, 0, 1, make_header);
}

static void tear_down(void)
{
	miner_stop(&bench.miner);
	assert_null(bench.miner);
	bus_close(&bench.bus);
}

AROUND_EACH(set_up, tear_down);

static void start_task(uint64_t task, const uint8_t target[32])
{
	uint8_t header[64];
	memset(header, (int)task, sizeof(header));
	miner_search(bench.miner, task, view_of(header, 64), 40, target);
}

/* Set a target that one hash in 256 * 2^bits meets. */
static void easy(uint8_t target[32], unsigned bits)
{
	memset(target, 0xff, 31);
	target[31] = 0;
	target[30] = (uint8_t)(0xff >> bits);
}

/* Wait until a thread has finished a job. */
static void wait_job(void)
{
	assert_true(bus_wait(bench.bus, NULL, NULL, 0, -1, NULL, DEADLINE_MS));
}

static struct search_job wait_found(void)
{
	struct search_job found;
	while (!miner_take(bench.miner, &found))
		wait_job();
	return found;
}

static void wait_hashes(uint64_t count)
{
	time_ms deadline = clock_monotonic() + DEADLINE_MS;
	struct search_job none;
	while (miner_hashes(bench.miner) < count) {
		assert_true(clock_monotonic() < deadline);
		bool found = miner_take(bench.miner, &none);
		assert_false(found);
		bus_wait(bench.bus, NULL, NULL, 0, -1, NULL, 1);
	}
}

static void assert_meets(
	const struct search_job *found, const uint8_t target[32])
{
	uint8_t header[64], bytes[MINED_HEADER_SIZE], hash[32];
	memset(header, (int)found->task, sizeof(header));
	make_header(bytes, view_of(header, 64), 40, found->extra);
	memcpy(bytes + POW_NONCE_AT, &found->nonce, 4);
	sha256d(hash, view_of(bytes, MINED_HEADER_SIZE));
	assert_true(sha256d_meets(hash, target));
}

/* Each solved task has another `extra`, which serves as a second nonce. */
TEST(finds)
{
	uint64_t extras[ROUNDS];
	uint8_t target[32];
	easy(target, 4);
	for (uint64_t task = 1; task <= ROUNDS; task++) {
		start_task(task, target);
		struct search_job found = wait_found();
		assert_int_equal(found.task, task);
		assert_meets(&found, target);
		extras[task - 1] = found.extra;
		for (uint64_t i = 0; i + 1 < task; i++)
			assert_int_not_equal(extras[i], found.extra);
	}
}

/* A task that was replaced gives no answer, even if it was already solved. */
TEST(replaced)
{
	uint8_t target[32];
	easy(target, 0);
	for (uint64_t task = 1; task <= ROUNDS; task++) {
		start_task(100 + task, target);
		start_task(task, target);
		struct search_job found = wait_found();
		assert_int_equal(found.task, task);
		assert_meets(&found, target);
	}
}

/* Wait until each thread has returned its job, so that none is busy. */
static void wait_idle(void)
{
	struct search_job none;
	assert_int_equal(miner_busy(bench.miner), THREADS);
	while (miner_busy(bench.miner) > 0) {
		wait_job();
		assert_false(miner_take(bench.miner, &none));
	}
}

TEST(rests)
{
	struct search_job none;
	uint8_t target[32];
	assert_int_equal(miner_hashes(bench.miner), 0);
	assert_int_equal(miner_busy(bench.miner), 0);
	assert_false(miner_take(bench.miner, &none));
	start_task(1, impossible);
	wait_hashes(10 * THREADS * SEARCH_SLICE);
	miner_cancel(bench.miner);
	wait_idle();
	easy(target, 0);
	start_task(2, target);
	assert_int_equal(wait_found().task, 2);
}

/* A task that is set during a pause starts after the pause. */
TEST(pauses)
{
	uint8_t target[32];
	easy(target, 0);
	start_task(1, impossible);
	wait_hashes(SEARCH_SLICE);
	miner_pause(bench.miner, true);
	wait_idle();
	uint64_t hashes = miner_hashes(bench.miner);
	start_task(2, impossible);
	start_task(3, target);
	assert_int_equal(miner_busy(bench.miner), 0);
	assert_int_equal(miner_hashes(bench.miner), hashes);
	miner_pause(bench.miner, false);
	assert_int_equal(wait_found().task, 3);
}

/* The hash rate is updated at most once a second. */
TEST(rate)
{
	time_ms from = clock_monotonic();
	assert_int_equal(miner_rate(bench.miner, from), 0);
	start_task(1, impossible);
	wait_hashes(100 * THREADS * SEARCH_SLICE);
	assert_int_equal(miner_rate(bench.miner, from + 999), 0);
	uint64_t hashes = miner_hashes(bench.miner);
	uint64_t rate = miner_rate(bench.miner, from + 2000);
	assert_true(rate >= hashes / 2);
	assert_true(rate <= miner_hashes(bench.miner) / 2);
	assert_int_equal(miner_rate(bench.miner, from + 2500), rate);
}

/* All threads share one limit, and new tasks do not raise it. */
TEST(keeps_its_limit)
{
	enum { HASH_RATE = 50 * SEARCH_SLICE, SLICES = 30, SPARE_SLICES = 6 };

	miner_stop(&bench.miner);
	miner_start(
		&bench.miner, bench.bus, THREADS, HASH_RATE, 1, make_header);
	time_ms from = clock_monotonic();
	for (uint64_t task = 1; task <= SLICES; task++) {
		start_task(task, impossible);
		wait_hashes(task * SEARCH_SLICE);
	}

	/* The first slice, and those of 100 ms before it, need no wait. */
	assert_true(clock_monotonic() - from >= (SLICES - SPARE_SLICES) * 20);
}

/* The second slice would begin after 17 minutes. */
TEST(a_limit_delays_no_stop)
{
	miner_stop(&bench.miner);
	miner_start(&bench.miner, bench.bus, THREADS, 1, 1, make_header);
	start_task(1, impossible);
	wait_hashes(SEARCH_SLICE);
	miner_cancel(bench.miner);
	wait_idle();
	assert_int_equal(miner_hashes(bench.miner), SEARCH_SLICE);
}

/* The miner can be stopped during a search. It also starts without threads. */
TEST(stop)
{
	uint8_t target[32];
	start_task(1, impossible);
	wait_hashes(SEARCH_SLICE);
	miner_stop(&bench.miner);
	miner_start(&bench.miner, bench.bus, 1, 0, 1, make_header);
	easy(target, 0);
	start_task(2, target);
	wait_found();
	miner_stop(&bench.miner);
	miner_start(&bench.miner, bench.bus, 0, 0, 1, make_header);
	start_task(3, target);
}
