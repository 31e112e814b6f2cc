/* service/worker.h -- a thread that runs jobs.
 *
 * The owner passes jobs (pointers, with their ownership) and takes them back
 * when they are done. A worker runs all jobs that have arrived as one batch. So
 * one fdatasync serves many writes, and signatures are verified in batches.
 */
#ifndef PERCH_SERVICE_WORKER_H
#define PERCH_SERVICE_WORKER_H

#include "bus/bus.h"

enum { WORKER_BATCH_MAX = 64, WORKER_JOBS_MAX = 4096 };

struct worker;

/* Start a thread. It calls `run` with 1..WORKER_BATCH_MAX jobs, in the order in
 * which they were given, and then bus_wake. So the owner can wait for a
 * finished job with bus_wait. */
void worker_start(struct worker **out, struct bus *bus,
	void (*run)(void *context, void *const *jobs, size_t count),
	void *context);

/* Pass a job to the worker. CHECKs that fewer than WORKER_JOBS_MAX are pending,
 * so check worker_load first. */
void worker_submit(struct worker *worker, void *job);
/* Like worker_submit, for a job that nobody waits for. It begins with the next
 * job from worker_submit, or when WORKER_BATCH_MAX such jobs are pending. So it
 * does not wake the thread alone. */
void worker_add(struct worker *worker, void *job);

/* Return how many jobs were given and not taken back yet. */
size_t worker_load(const struct worker *worker);

/* Return the next finished job, in order, or NULL if none is ready. bus_wake is
 * not called for each job, so take all that are finished before a bus_wait. */
void *worker_take(struct worker *worker);
/* Like worker_take, but wait for the job. CHECKs that one is pending. */
void *worker_take_wait(struct worker *worker);

/* Finish all pending jobs and end the thread. free_job must free each job that
 * was not taken back. If the thread does not end within 30 s, the process
 * exits. */
void worker_stop(struct worker **worker, void (*free_job)(void *job));

#endif
