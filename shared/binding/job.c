/* binding/job.c -- runs the calls of a package in threads.
 *
 * A complete call blocks, so each running job has a thread. A thread that has
 * ended its job takes the next one, and ends after a moment without work.
 */
#include "binding/session_state.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"

enum {
	IDLE_MS = 2000,
	STACK_BYTES = 2 << 20,
	ARGUMENTS_BYTES_MAX = 16 << 20,
};

/* Together, the first two stay below a client's limit of open requests. */
static const unsigned running_max[LANES] = {
	[LANE_ORDINARY] = 256,
	[LANE_URGENT] = 512,
	[LANE_ENDLESS] = 10000,
};

/* Wait for a signal, or until a time of clock_wall. False: that has come. */
static bool await_signal(
	pthread_cond_t *condition, pthread_mutex_t *lock, time_ms until)
{
	struct timespec at = {until / 1000, until % 1000 * 1000000};

	return pthread_cond_timedwait(condition, lock, &at) != ETIMEDOUT;
}

/* ---- one job ---- */

static void job_delete(struct perch_job *job)
{
	if (job->made != NULL)
		perch_object_free(job->made);
	msgpack_unpacked_destroy(&job->unpacked);
	msgpack_sbuffer_destroy(&job->result);
	pthread_cond_destroy(&job->ended);
	if (job->process != NULL)
		session_release(job->process->session);
	free(job);
}

static void run_call(struct perch_job *job)
{
	if (__atomic_load_n(&job->call.is_interrupted, __ATOMIC_SEQ_CST))
		call_fail(&job->call, PERCH_INTERRUPTED, "interrupted",
			"the call was interrupted");

	if (!job_is_valid(job) || !job->kind->run(job))
		put_error(job);
	else if (job->result.size == 0)
		put_nil(job, NULL);
	if (job->call.client != NULL || job->link != NULL)
		job_disconnect(job);
}

/* Publish the result of a job that is in no list. */
static void job_end(struct perch_job *job)
{
	void (*on_end)(void *context) = job->on_end;
	void *context = job->context;
	struct process *process = job->process;

	if (job->object != NULL)
		object_leave(job->object);

	if (process != NULL)
		pthread_mutex_lock(&process->lock);
	bool is_freed = job->is_freed;
	job->has_ended = true;
	pthread_cond_signal(&job->ended);
	if (process != NULL)
		pthread_mutex_unlock(&process->lock);

	if (on_end != NULL)
		on_end(context);
	if (is_freed)
		job_delete(job);
}

/* ---- threads; the caller has the lock ---- */

static struct perch_job *take_job(struct process *process)
{
	for (size_t lane = LANES; lane-- > 0;) {
		struct perch_job *job = TAILQ_FIRST(&process->queued[lane]);

		if (job == NULL ||
			process->running_count[lane] >= running_max[lane])
			continue;
		TAILQ_REMOVE(&process->queued[lane], job, queue);
		TAILQ_INSERT_TAIL(&process->running, job, queue);
		process->running_count[lane]++;
		return job;
	}
	return NULL;
}

/* Return NULL if this thread is no longer needed. */
static struct perch_job *await_job(struct process *process)
{
	struct perch_job *job = take_job(process);
	time_ms until = clock_wall() + IDLE_MS;

	if (job != NULL)
		return job;

	process->idle++;
	while (process->wakeups == 0 &&
		await_signal(&process->has_work, &process->lock, until))
		continue;
	process->idle--;
	process->wakeups -= process->wakeups > 0;
	return take_job(process);
}

static void *work(void *argument)
{
	struct process *process = argument;
	struct perch_job *job;

	pthread_mutex_lock(&process->lock);
	while ((job = await_job(process)) != NULL) {
		pthread_mutex_unlock(&process->lock);
		run_call(job);

		pthread_mutex_lock(&process->lock);
		TAILQ_REMOVE(&process->running, job, queue);
		process->running_count[job->kind->lane]--;
		pthread_mutex_unlock(&process->lock);

		job_end(job);
		pthread_mutex_lock(&process->lock);
	}
	pthread_mutex_unlock(&process->lock);
	session_release(process->session);
	return NULL;
}

/* The thread blocks all signals, so that the host's handlers run elsewhere. */
static bool start_thread(struct process *process)
{
	pthread_attr_t attributes;
	sigset_t all, former;
	pthread_t thread;

	pthread_attr_init(&attributes);
	pthread_attr_setstacksize(&attributes, STACK_BYTES);
	pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &former);
	bool has_started =
		pthread_create(&thread, &attributes, work, process) == 0;
	pthread_sigmask(SIG_SETMASK, &former, NULL);
	pthread_attr_destroy(&attributes);

	if (has_started)
		session_retain(process->session);
	return has_started;
}

/* Queue a job, and find a thread for it. False: none can be started. */
static bool enqueue(struct process *process, struct perch_job *job)
{
	enum lane lane = job->kind->lane;
	unsigned ahead = process->running_count[lane];
	struct perch_job *each;

	TAILQ_FOREACH (each, &process->queued[lane], queue) {
		if (++ahead >= running_max[lane])
			break;
	}

	if (ahead < running_max[lane] && process->idle > process->wakeups) {
		process->wakeups++;
		pthread_cond_signal(&process->has_work);
	} else if (ahead < running_max[lane] && !start_thread(process)) {
		return false;
	}
	TAILQ_INSERT_TAIL(&process->queued[lane], job, queue);
	return true;
}

/* ---- starting a job ---- */

static const struct binding_call *find_call(
	const char *name, const struct object_type *type)
{
	for (size_t i = 0; binding_calls[i] != NULL; i++) {
		for (const struct binding_call *each = binding_calls[i];
			each->name != NULL; each++) {
			if (each->type == type && strcmp(each->name, name) == 0)
				return each;
		}
	}
	return NULL;
}

static struct perch_job *job_new(const uint8_t *arguments, size_t size)
{
	size_t kept = size <= ARGUMENTS_BYTES_MAX ? size : 0, used = 0;
	struct perch_job *job = malloc(sizeof(*job) + kept);

	CHECK(job != NULL);
	memset(job, 0, offsetof(struct perch_job, transaction));
	job->started_at = clock_uptime();
	job->call.transaction = job->transaction;
	pthread_cond_init(&job->ended, NULL);

	if (kept > 0)
		memcpy(job->input, arguments, kept);
	job->arguments = &job->unpacked.data;
	if (msgpack_unpack_next(&job->unpacked, (const char *)job->input, kept,
		    &used) != MSGPACK_UNPACK_SUCCESS ||
		job->arguments->type != MSGPACK_OBJECT_MAP)
		job_refuse(job, "the arguments are too large, or nested too "
				"deeply");
	return job;
}

/* Attach a job to its object, unless that cannot take jobs. */
static void attach(struct perch_job *job, struct perch_object *object)
{
	struct session *session = object->session;

	session_retain(session);
	job->process = session_process(session);
	job->settings = &session->settings;
	job->call.timeout_ms = session->settings.timeout_ms;
	if (object->type == &client_type)
		return;
	if (object->process != job->process) {
		job_refuse(job,
			"this object belongs to the process that has opened "
			"it; open it again in the child process after a fork");
		return;
	}

	pthread_mutex_lock(&job->process->lock);
	job->object = object;
	job->state = object->state;
	job->call.is_interrupted = object->is_closed;
	object->jobs++;
	pthread_mutex_unlock(&job->process->lock);
}

static bool start_later(struct perch_job *job)
{
	struct process *process = job->process;

	pthread_mutex_lock(&process->lock);
	if (job->object != NULL && job->object->is_closed)
		job->call.is_interrupted = true;
	bool is_queued = enqueue(process, job);
	pthread_mutex_unlock(&process->lock);

	return is_queued ||
	       call_fail(&job->call, PERCH_NO_ANSWER, "full",
		       "no thread could be started, so nothing was sent; make "
		       "fewer calls at a time, or raise `ulimit -u`");
}

struct perch_job *perch_job_start(struct perch_object *object, const char *name,
	const uint8_t *arguments, size_t size, void (*on_end)(void *context),
	void *context)
{
	struct perch_job *job = job_new(arguments, size);

	job->on_end = on_end;
	job->context = context;
	job->kind = find_call(name, object != NULL ? object->type : NULL);
	if (job->kind == NULL)
		job_refuse(job,
			"libperch has no call %.40s; install the package "
			"again",
			name);
	if (object != NULL)
		attach(job, object);

	if (!job_is_valid(job) || job->kind->lane == LANE_AT_ONCE ||
		!start_later(job)) {
		run_call(job);
		job_end(job);
	}
	return job;
}

/* ---- a started job ---- */

bool perch_job_wait(struct perch_job *job, int timeout_ms)
{
	struct process *process = job->process;
	time_ms until = clock_wall() + timeout_ms;

	if (process == NULL || process_is_inherited(process))
		return job->has_ended;

	pthread_mutex_lock(&process->lock);
	while (!job->has_ended && timeout_ms > 0 &&
		await_signal(&job->ended, &process->lock, until))
		continue;
	bool has_ended = job->has_ended;
	pthread_mutex_unlock(&process->lock);
	return has_ended;
}

const uint8_t *perch_job_result(const struct perch_job *job, size_t *size)
{
	*size = job->result.size;
	return (const uint8_t *)job->result.data;
}

struct perch_object *perch_job_take(struct perch_job *job)
{
	struct perch_object *made = job->made;

	job->made = NULL;
	return made;
}

/* Return true if the job has ended. */
static bool cancel(struct perch_job *job, bool frees)
{
	struct process *process = job->process;

	if (process == NULL)
		return true;
	if (process_is_inherited(process))
		return false;

	pthread_mutex_lock(&process->lock);
	bool has_ended = job->has_ended;
	job->is_freed |= frees;
	if (!has_ended)
		perch_interrupt(&job->call);
	pthread_mutex_unlock(&process->lock);
	return has_ended;
}

void perch_job_cancel(struct perch_job *job)
{
	(void)cancel(job, false);
}

void perch_job_free(struct perch_job *job)
{
	if (cancel(job, true))
		job_delete(job);
}
