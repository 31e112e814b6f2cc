/* tests/unit/node/search.c -- the threads that search for a nonce: their
 * results, and how soon they stop. The test needs no sockets, so the thread
 * sanitizer can check every access to shared memory. */
/* test: short threads */
#include "unit/unit.h"

#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>
#include <string.h>

#include "clock/clock.h"
#include "node/io/miner.h"

enum { THREADS = 4, ROUNDS = 20, DEADLINE_MS = 60000 };

/* Write the 80 bytes to hash: header, `extra` and space for the nonce. */
static void make_header(uint8_t out[MINED_HEADER_SIZE], struct view header,
	size_t field, uint64_t extra)
{
	assert_int_equal(header.size, 64);
	assert_int_equal(field, 40);
	memcpy(out, header.data, 64);
	memcpy(out + 64, &extra, 8);
	memset(out + 72, 0, 8);
}

struct bench {
	struct search search;
	struct search_job jobs[THREADS];
	pthread_t threads[THREADS];
};

static struct search_job job_of(unsigned number, uint8_t highest)
{
	struct search_job job = {
		.round = 1,
		.extra = number * 1000,
		.nonce = UINT32_MAX - number * 100,
		.field = 40,
		.header_size = 64,
	};
	memset(job.header, (int)number, 64);
	memset(job.target, 0xff, 30);
	job.target[30] = highest;
	return job;
}

static struct bench *bench_new(void)
{
	struct bench *bench = calloc(1, sizeof(*bench));
	assert_non_null(bench);
	bench->search.build_header = make_header;
	atomic_store(&bench->search.round, 1);
	return bench;
}

/* The number of a thread is also the index of its job. */
struct start {
	struct bench *bench;
	unsigned number;
};

static void *run(void *argument)
{
	struct start start = *(struct start *)argument;
	free(argument);
	search_run(&start.bench->search, &start.bench->jobs[start.number]);
	return NULL;
}

static void begin(struct bench *bench, unsigned number)
{
	struct start *start = calloc(1, sizeof(*start));
	*start = (struct start){bench, number};
	assert_int_equal(
		pthread_create(&bench->threads[number], NULL, run, start), 0);
}

/* Wait until the threads have tried `count` hashes. */
static void wait_hashes(struct bench *bench, uint64_t count)
{
	time_ms deadline = clock_monotonic() + DEADLINE_MS;
	while (atomic_load(&bench->search.hashes) < count) {
		assert_true(clock_monotonic() < deadline);
		sched_yield();
	}
}

/* Each thread finds a nonce for its own job. */
TEST(finds)
{
	struct bench *bench = bench_new();
	uint64_t least = 0;

	for (unsigned i = 0; i < THREADS; i++) {
		bench->jobs[i] = job_of(i, 0x0f);
		begin(bench, i);
	}

	for (unsigned i = 0; i < THREADS; i++) {
		struct search_job *job = &bench->jobs[i];
		struct search_job asked = job_of(i, 0x0f);
		uint8_t bytes[MINED_HEADER_SIZE], hash[32];

		pthread_join(bench->threads[i], NULL);
		assert_true(job->found);
		assert_int_equal(job->extra, asked.extra);

		make_header(bytes, view_of(job->header, 64), 40, job->extra);
		memcpy(bytes + POW_NONCE_AT, &job->nonce, 4);
		sha256d(hash, view_of(bytes, MINED_HEADER_SIZE));
		assert_true(sha256d_meets(hash, job->target));
		least += job->nonce - asked.nonce + 1;
	}

	assert_int_equal(atomic_load(&bench->search.hashes), least);
	free(bench);
}

/* A thread ignores a job of an earlier round. */
TEST(stale)
{
	struct bench *bench = bench_new();
	bench->jobs[0] = job_of(0, 0xff);
	atomic_store(&bench->search.round, 2);
	search_run(&bench->search, &bench->jobs[0]);
	assert_false(bench->jobs[0].found);
	assert_int_equal(atomic_load(&bench->search.hashes), 0);
	free(bench);
}

/* When a new search round begins, a thread finishes only its present slice. */
TEST(stops)
{
	for (unsigned round = 0; round < ROUNDS; round++) {
		struct bench *bench = bench_new();

		bench->jobs[0] = job_of(round, 0);
		memset(bench->jobs[0].target, 0, 32);
		begin(bench, 0);
		wait_hashes(bench, 10 * SEARCH_SLICE);

		atomic_store(&bench->search.round, 2);
		uint64_t before = atomic_load(&bench->search.hashes);
		pthread_join(bench->threads[0], NULL);
		assert_in_range(atomic_load(&bench->search.hashes), before,
			before + SEARCH_SLICE);
		assert_false(bench->jobs[0].found);
		free(bench);
	}
}
