/* service/worker.c -- a thread and its ring of jobs.
 *
 * The owner and the thread share no lock: a thread with a low priority could
 * hold it while the owner waits. Two semaphores count the jobs instead.
 */
#include "service/worker.h"

#include <errno.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "base/check.h"
#include "clock/clock.h"
#include "service/log.h"

/* ThreadSanitizer does not support pthread_clockjoin_np, so join without a time
 * limit. */
#ifdef __SANITIZE_THREAD__
#define JOIN(thread, at) ((void)(at), pthread_join(thread, NULL))
#else
#define JOIN(thread, at) pthread_clockjoin_np(thread, NULL, CLOCK_MONOTONIC, at)
#endif

/* One slot more than jobs: worker_stop passes a NULL, which means stop. */
enum { RING_SIZE = WORKER_JOBS_MAX + 1, STOP_MS_MAX = 30000 };

struct worker {
	struct bus *bus;
	pthread_t thread;
	void (*run)(void *context, void *const *jobs, size_t count);
	void *context;
	sem_t waiting;  /* jobs that the thread has not begun */
	sem_t finished; /* finished jobs that the owner has not got back */
	/* How many jobs were ever given, announced to the thread, begun, and
	 * returned. The thread uses only `begun`, the owner the others. */
	uint64_t given, announced, begun, taken;
	void *ring[RING_SIZE];
};

static void wait_for(sem_t *jobs)
{
	while (sem_wait(jobs) != 0)
		CHECK(errno == EINTR);
}

/* Wait for one job, then take all others that have arrived. False: a NULL has
 * arrived, which means stop. */
static bool gather(struct worker *worker, void **jobs, size_t *count)
{
	*count = 0;
	wait_for(&worker->waiting);
	do {
		void *job = worker->ring[worker->begun++ % RING_SIZE];
		if (job == NULL)
			return false;
		jobs[(*count)++] = job;
	} while (*count < WORKER_BATCH_MAX &&
		 sem_trywait(&worker->waiting) == 0);
	return true;
}

static void *work(void *argument)
{
	struct worker *worker = argument;
	void *jobs[WORKER_BATCH_MAX];
	bool go_on = true;
	while (go_on) {
		size_t count;
		go_on = gather(worker, jobs, &count);
		if (count > 0)
			worker->run(worker->context, jobs, count);
		for (size_t i = 0; i < count; i++)
			sem_post(&worker->finished);
		bus_wake(worker->bus);
	}
	return NULL;
}

void worker_start(struct worker **out, struct bus *bus,
	void (*run)(void *context, void *const *jobs, size_t count),
	void *context)
{
	struct worker *worker = calloc(1, sizeof(*worker));
	CHECK(worker != NULL);
	worker->bus = bus;
	worker->run = run;
	worker->context = context;
	sem_init(&worker->waiting, 0, 0);
	sem_init(&worker->finished, 0, 0);
	int failed = pthread_create(&worker->thread, NULL, work, worker);
	CHECK(failed == 0);
	*out = worker;
}

static void put(struct worker *worker, void *job)
{
	worker->ring[worker->given++ % RING_SIZE] = job;
}

/* Let the thread begin all jobs of the ring. */
static void announce(struct worker *worker)
{
	for (; worker->announced < worker->given; worker->announced++)
		sem_post(&worker->waiting);
}

void worker_add(struct worker *worker, void *job)
{
	CHECK(job != NULL && worker_load(worker) < WORKER_JOBS_MAX);
	put(worker, job);
	if (worker->given - worker->announced == WORKER_BATCH_MAX)
		announce(worker);
}

void worker_submit(struct worker *worker, void *job)
{
	worker_add(worker, job);
	announce(worker);
}

size_t worker_load(const struct worker *worker)
{
	return (size_t)(worker->given - worker->taken);
}

void *worker_take(struct worker *worker)
{
	if (sem_trywait(&worker->finished) != 0)
		return NULL;
	return worker->ring[worker->taken++ % RING_SIZE];
}

void *worker_take_wait(struct worker *worker)
{
	CHECK(worker_load(worker) > 0);
	announce(worker);
	wait_for(&worker->finished);
	return worker->ring[worker->taken++ % RING_SIZE];
}

/* Wait for the thread to end. Jobs are bounded, so this is short unless the
 * disk hangs. All that this node acknowledged is on the disk by then, so the
 * process may exit without the thread. */
static void join(pthread_t thread)
{
	time_ms until = clock_monotonic() + STOP_MS_MAX;
	struct timespec at = {
		.tv_sec = until / 1000,
		.tv_nsec = until % 1000 * 1000000,
	};

	/* Use the monotonic clock for the time limit, because the wall clock
	 * may be changed meanwhile. */
	int failed = JOIN(thread, &at);
	if (failed == ETIMEDOUT) {
		log_error("worker",
			"a worker thread did not stop within %d s, probably "
			"because the disk hangs; check the disk (dmesg). The "
			"process exits anyway",
			STOP_MS_MAX / 1000);
		log_flush();
		_exit(1);
	}
	CHECK(failed == 0);
}

void worker_stop(struct worker **worker, void (*free_job)(void *job))
{
	struct worker *stopped = *worker;
	void *job;
	*worker = NULL;
	if (stopped == NULL)
		return;
	put(stopped, NULL);
	announce(stopped);
	join(stopped->thread);
	while ((job = worker_take(stopped)) != NULL)
		free_job(job);
	sem_destroy(&stopped->waiting);
	sem_destroy(&stopped->finished);
	free(stopped);
}
