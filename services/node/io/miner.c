/* node/io/miner.c -- search for nonces in worker threads. */
#include "miner.h"

#include <sched.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

#include "base/check.h"
#include "base/random.h"
#include "clock/clock.h"

enum {
	RATE_MS = 1000,
	/* A thread that had to wait for the CPU makes up for this much time, so
	 * that a busy machine keeps its hash rate. */
	CATCH_UP_US = 100000,
};

/* One worker thread. The thread itself uses only the first two members. */
struct thread {
	struct search *search;
	bool has_yielded;
	struct worker *worker;
	uint64_t last_round; /* search round of its last job */
};

struct miner {
	struct search search;
	struct random random;
	bool searching; /* `wanted` holds a header to search */
	bool paused;
	struct search_job wanted;
	time_ms rate_at; /* when rate_hashes was read; 0: never */
	uint64_t rate_hashes, rate;
	size_t count;
	struct thread threads[MINER_THREADS_MAX];
};

/* Run this thread only when the CPU is idle: a mining node must still order,
 * verify and answer without delay. Some containers allow no change of the
 * priority. The search then competes for the CPU, but stays correct. */
static void yield_to_others(void)
{
	static const struct sched_param none;
	if (sched_setscheduler(0, SCHED_IDLE, &none) != 0)
		(void)setpriority(PRIO_PROCESS, 0, 19); /* only this thread */
}

/* Wait until the limit allows another slice. False: the job is outdated. */
static bool await_slice(struct search *search, const struct search_job *job)
{
	struct search_limit *limit = &search->limit;
	bool is_current;

	if (limit->hash_rate == 0)
		return atomic_load(&search->round) == job->round;

	pthread_mutex_lock(&limit->lock);
	while ((is_current = atomic_load(&search->round) == job->round)) {
		uint64_t now = clock_monotonic_us();

		if (now >= limit->next_us) {
			if (now - limit->next_us > CATCH_UP_US)
				limit->next_us = now - CATCH_UP_US;
			limit->next_us += UINT64_C(1000000) * SEARCH_SLICE /
					  limit->hash_rate;
			break;
		}

		struct timespec next = {(time_t)(limit->next_us / 1000000),
			(long)(limit->next_us % 1000000 * 1000)};
		pthread_cond_clockwait(&limit->new_round, &limit->lock,
			CLOCK_MONOTONIC, &next);
	}
	pthread_mutex_unlock(&limit->lock);
	return is_current;
}

/* Try all 2^32 nonces, starting at job->nonce. True: job->nonce meets the
 * target. False: none does, or the job is outdated. */
static bool try_all(struct search *search, struct search_job *job,
	const uint8_t mined_header[MINED_HEADER_SIZE])
{
	uint32_t from = job->nonce;
	do {
		if (!await_slice(search, job))
			return false;
		bool found = sha256d_search(mined_header, job->target, from,
			SEARCH_SLICE, &job->nonce);
		atomic_fetch_add(&search->hashes,
			found ? job->nonce - from + 1 : SEARCH_SLICE);
		if (found)
			return true;
		from += SEARCH_SLICE;
	} while (from != job->nonce);
	return false;
}

void search_run(struct search *search, struct search_job *job)
{
	struct view header = view_of(job->header, job->header_size);
	uint8_t mined_header[MINED_HEADER_SIZE];
	job->found = false;
	while (!job->found && atomic_load(&search->round) == job->round) {
		search->build_header(
			mined_header, header, job->field, job->extra);
		job->found = try_all(search, job, mined_header);
		if (!job->found)
			job->extra++;
	}
}

static void run(void *context, void *const *jobs, size_t count)
{
	struct thread *thread = context;
	if (!thread->has_yielded && thread->search->limit.hash_rate == 0)
		yield_to_others();
	thread->has_yielded = true;
	for (size_t i = 0; i < count; i++)
		search_run(thread->search, jobs[i]);
}

void miner_start(struct miner **out, struct bus *bus, size_t threads,
	uint64_t hash_rate, uint64_t random,
	void (*build_header)(uint8_t out[MINED_HEADER_SIZE], struct view header,
		size_t field, uint64_t extra))
{
	struct miner *miner = calloc(1, sizeof(*miner));
	CHECK(miner != NULL && threads <= MINER_THREADS_MAX);
	random_seed(&miner->random, random);
	miner->search.build_header = build_header;
	miner->search.limit = (struct search_limit){
		hash_rate, PTHREAD_MUTEX_INITIALIZER, PTHREAD_COND_INITIALIZER};
	while (miner->count < threads) {
		struct thread *thread = &miner->threads[miner->count++];
		thread->search = &miner->search;
		worker_start(&thread->worker, bus, run, thread);
	}
	*out = miner;
}

void miner_stop(struct miner **stopped)
{
	struct miner *miner = *stopped;
	*stopped = NULL;
	if (miner == NULL)
		return;
	miner_cancel(miner);
	for (size_t i = 0; i < miner->count; i++)
		worker_stop(&miner->threads[i].worker, free);
	free(miner);
}

/*~ No two threads in the network should try the same nonce on the same data. A
 * header names its proposer, so two nodes always hash different headers. The
 * threads of one node start at different points: each draws its two nonces,
 * `extra` and `nonce`, at random from 2^96 pairs.
 */
static void submit(struct miner *miner, struct thread *thread)
{
	if (!miner->searching || miner->paused ||
		thread->last_round == miner->wanted.round ||
		worker_load(thread->worker) > 0)
		return;
	struct search_job *job = malloc(sizeof(*job));
	CHECK(job != NULL);
	*job = miner->wanted;
	job->extra = random_next(&miner->random);
	job->nonce = (uint32_t)random_next(&miner->random);
	thread->last_round = job->round;
	worker_submit(thread->worker, job);
}

static void submit_all(struct miner *miner)
{
	for (size_t i = 0; i < miner->count; i++)
		submit(miner, &miner->threads[i]);
}

/* Start a new round. Every running job becomes outdated. */
static void begin_round(struct miner *miner, bool searching)
{
	struct search_limit *limit = &miner->search.limit;

	miner->searching = searching;
	miner->wanted.round++;
	pthread_mutex_lock(&limit->lock);
	atomic_store(&miner->search.round, miner->wanted.round);
	pthread_cond_broadcast(&limit->new_round);
	pthread_mutex_unlock(&limit->lock);
}

void miner_search(struct miner *miner, uint64_t task, struct view header,
	size_t field, const uint8_t target[32])
{
	struct search_job *wanted = &miner->wanted;
	CHECK(header.size <= BLOCK_HEADER_BYTES_MAX && field < header.size);
	begin_round(miner, true);
	wanted->task = task;
	wanted->field = field;
	memcpy(wanted->target, target, sizeof(wanted->target));
	memcpy(wanted->header, header.data, header.size);
	wanted->header_size = header.size;
	submit_all(miner);
}

void miner_cancel(struct miner *miner)
{
	begin_round(miner, false);
}

void miner_pause(struct miner *miner, bool paused)
{
	if (paused == miner->paused)
		return;
	miner->paused = paused;
	begin_round(miner, miner->searching);
	submit_all(miner);
}

static bool take_one(
	struct miner *miner, struct thread *thread, struct search_job *out)
{
	struct search_job *job = worker_take(thread->worker);
	if (job == NULL)
		return false;
	bool found = job->found && miner->searching &&
		     job->round == miner->wanted.round;
	if (found)
		*out = *job;
	free(job);
	return found;
}

bool miner_take(struct miner *miner, struct search_job *out)
{
	bool found = false;
	for (size_t i = 0; i < miner->count && !found; i++)
		found = take_one(miner, &miner->threads[i], out);
	submit_all(miner);
	return found;
}

size_t miner_busy(const struct miner *miner)
{
	size_t busy = 0;
	for (size_t i = 0; i < miner->count; i++)
		busy += worker_load(miner->threads[i].worker);
	return busy;
}

uint64_t miner_hashes(const struct miner *miner)
{
	return atomic_load(&miner->search.hashes);
}

uint64_t miner_rate(struct miner *miner, time_ms now)
{
	uint64_t hashes = miner_hashes(miner);
	time_ms passed = now - miner->rate_at;
	if (miner->rate_at != 0 && passed < RATE_MS)
		return miner->rate;
	if (miner->rate_at != 0)
		miner->rate =
			(hashes - miner->rate_hashes) * 1000 / (uint64_t)passed;
	miner->rate_at = now;
	miner->rate_hashes = hashes;
	return miner->rate;
}
