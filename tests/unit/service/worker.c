/* tests/unit/service/worker.c -- jobs go to a thread and come back done, in
 * order and in batches. None is lost when the thread stops. */
/* test: short sanitized threads */
#include "unit/unit.h"

#include <pthread.h>
#include <string.h>

#include "service/worker.h"
#include "support/keys.h"

enum { JOBS = 10000, DEADLINE_MS = 20000 };

struct job {
	uint64_t number;
	uint64_t square; /* result of the worker */
};

/* The state that the worker's thread uses. */
static struct {
	struct bus *bus;
	struct worker *worker;
	pthread_mutex_t lock; /* locked: the worker waits */
	uint64_t next;        /* number of the next job */
	size_t batch_max;
	bool in_order;
} bench;

static void square(void *context, void *const *jobs, size_t count)
{
	(void)context;

	pthread_mutex_lock(&bench.lock);
	if (count > bench.batch_max)
		bench.batch_max = count;
	for (size_t i = 0; i < count; i++) {
		struct job *job = jobs[i];
		bench.in_order &= job->number == bench.next++;
		job->square = job->number * job->number;
	}
	pthread_mutex_unlock(&bench.lock);
}

static void set_up(void)
{
	static struct keypair pair;
	memset(&bench, 0, sizeof(bench));

	pair = pair_of(1);
	pthread_mutex_init(&bench.lock, NULL);
	bench.in_order = true;
	enum err err = bus_open(&bench.bus, &pair);
	assert_int_equal(err, ERR_OK);
	worker_start(&bench.worker, bench.bus, square, NULL);
}

static void no_job_left(void *job)
{
	fail_msg("job %llu was left",
		(unsigned long long)((struct job *)job)->number);
}

static void tear_down(void)
{
	worker_stop(&bench.worker, no_job_left);
	bus_close(&bench.bus);
	pthread_mutex_destroy(&bench.lock);
}

AROUND_EACH(set_up, tear_down);

/* Wait for a finished job, and return it. */
static struct job *take(void)
{
	struct job *job;

	while ((job = worker_take(bench.worker)) == NULL)
		assert_true(bus_wait(
			bench.bus, NULL, NULL, 0, -1, NULL, DEADLINE_MS));
	return job;
}

TEST(in_order)
{
	struct job *jobs = calloc(JOBS, sizeof(*jobs));
	size_t given = 0, taken = 0;

	assert_null(worker_take(bench.worker));
	while (taken < JOBS) {
		while (given < JOBS &&
			worker_load(bench.worker) < WORKER_JOBS_MAX) {
			jobs[given].number = given;
			worker_submit(bench.worker, &jobs[given++]);
		}
		struct job *job = take();
		assert_ptr_equal(job, &jobs[taken]);
		assert_int_equal(job->square, taken * taken);
		taken++;
		assert_int_equal(worker_load(bench.worker), given - taken);
	}
	assert_null(worker_take(bench.worker));
	assert_true(bench.in_order);
	assert_int_equal(bench.next, JOBS);
	assert_true(bench.batch_max <= WORKER_BATCH_MAX);
	free(jobs);
}

/* Jobs that gather while the worker is busy are handled in batches. */
TEST(batches)
{
	struct job jobs[2 * WORKER_BATCH_MAX] = {0};
	const size_t count = sizeof(jobs) / sizeof(jobs[0]);

	pthread_mutex_lock(&bench.lock);
	for (size_t i = 0; i < count; i++) {
		jobs[i].number = i;
		worker_submit(bench.worker, &jobs[i]);
	}
	pthread_mutex_unlock(&bench.lock);
	for (size_t i = 0; i < count; i++)
		assert_ptr_equal(take(), &jobs[i]);
	assert_true(bench.batch_max > 1);
	assert_true(bench.batch_max <= WORKER_BATCH_MAX);
}

/* Jobs from worker_add do not wake the thread alone. They run before the next
 * job from worker_submit, as soon as a batch is full, and when the owner waits
 * for one of them. */
TEST(added_jobs)
{
	struct job jobs[2 + WORKER_BATCH_MAX] = {0};
	const size_t count = sizeof(jobs) / sizeof(jobs[0]);

	for (size_t i = 0; i < count; i++)
		jobs[i].number = i;
	worker_add(bench.worker, &jobs[0]);
	worker_submit(bench.worker, &jobs[1]);
	assert_ptr_equal(take(), &jobs[0]);
	assert_ptr_equal(take(), &jobs[1]);
	for (size_t i = 2; i < count; i++)
		worker_add(bench.worker, &jobs[i]);
	for (size_t i = 2; i < count; i++)
		assert_ptr_equal(take(), &jobs[i]);
	jobs[0].number = count;
	worker_add(bench.worker, &jobs[0]);
	assert_ptr_equal(worker_take_wait(bench.worker), &jobs[0]);
	assert_true(bench.in_order);
}

static size_t left_count;

static void count_left(void *job)
{
	assert_int_equal(((struct job *)job)->number, left_count++);
}

/* worker_stop finishes all pending jobs. It calls its callback for each job
 * that the owner has not taken back. */
TEST(stop)
{
	struct job jobs[1000] = {0};
	struct worker *none = NULL;

	left_count = 0;
	for (size_t i = 0; i < 1000; i++) {
		jobs[i].number = i;
		worker_add(bench.worker, &jobs[i]);
	}
	worker_stop(&bench.worker, count_left);
	assert_null(bench.worker);
	assert_int_equal(left_count, 1000);
	for (size_t i = 0; i < 1000; i++)
		assert_int_equal(jobs[i].square, i * i);
	worker_stop(&none, count_left);
	worker_start(&bench.worker, bench.bus, square, NULL);
}

/* A worker accepts WORKER_JOBS_MAX jobs at a time without an error. */
TEST(full)
{
	struct job *jobs = calloc(WORKER_JOBS_MAX, sizeof(*jobs));

	pthread_mutex_lock(&bench.lock);
	for (size_t i = 0; i < WORKER_JOBS_MAX; i++) {
		jobs[i].number = i;
		worker_submit(bench.worker, &jobs[i]);
	}
	assert_int_equal(worker_load(bench.worker), WORKER_JOBS_MAX);
	pthread_mutex_unlock(&bench.lock);
	for (size_t i = 0; i < WORKER_JOBS_MAX; i++)
		assert_ptr_equal(take(), &jobs[i]);
	free(jobs);
}
