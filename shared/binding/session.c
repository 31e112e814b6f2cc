/* binding/session.c -- opens, shares and closes the clients and objects of a
 * package.
 */
#include "binding/session_state.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "crypto/crypto.h"
#include "os/os.h"

const struct object_type client_type = {0};

static void *zeroed(size_t size)
{
	void *memory = calloc(1, size);

	CHECK(memory != NULL);
	return memory;
}

/* ---- sessions ---- */

bool process_is_inherited(const struct process *process)
{
	return process->forks != os_fork_count();
}

static struct process *process_new(struct session *session)
{
	struct process *process = zeroed(sizeof(*process));

	process->forks = os_fork_count();
	process->session = session;
	pthread_mutex_init(&process->lock, NULL);
	pthread_cond_init(&process->has_work, NULL);
	TAILQ_INIT(&process->running);
	for (size_t i = 0; i < LANES; i++)
		TAILQ_INIT(&process->queued[i]);
	return process;
}

static void process_free(struct process *process)
{
	while (process->tenures != NULL) {
		struct port_claim *first = process->tenures;

		process->tenures = first->next;
		free(first);
	}
	pthread_cond_destroy(&process->has_work);
	pthread_mutex_destroy(&process->lock);
	free(process);
}

struct process *session_process(struct session *session)
{
	struct process *known = session->process;

	if (!process_is_inherited(known))
		return known;

	struct process *own = process_new(session);
	own->final_height = known->final_height;
	if (!atomic_compare_exchange_strong(&session->process, &known, own))
		process_free(own); /* another thread of the child was first */
	return session->process;
}

void session_retain(struct session *session)
{
	session->users++;
}

void session_release(struct session *session)
{
	if (--session->users > 0)
		return;
	if (!process_is_inherited(session->process))
		process_free(session->process);
	crypto_wipe(session, sizeof(*session));
	free(session);
}

/* ---- the shared client ---- */

static void link_release(struct process *process, struct shared_client *link)
{
	if (link == NULL)
		return;
	pthread_mutex_lock(&process->lock);
	bool is_last = --link->users == 0;
	pthread_mutex_unlock(&process->lock);

	if (is_last) {
		perch_close(&link->client);
		free(link);
	}
}

/* The caller has the lock, so that perch_job_cancel sees a complete client. */
static bool open_client(struct perch_job *job, struct perch **client)
{
	if (*client == NULL) {
		if (!connection_open(&job->call, &job->settings->connection))
			return false;
		*client = job->call.client;
		call_memory(&job->call)->awaits_enrolment = true;
	}
	job->call.client = *client;
	call_note_height(&job->call, job->process->final_height);
	return true;
}

bool job_connect(struct perch_job *job)
{
	struct process *process = job->process;

	if (!job_is_valid(job))
		return false;

	pthread_mutex_lock(&process->lock);
	if (process->link == NULL) {
		process->link = zeroed(sizeof(*process->link));
		process->link->users = 1;
	}
	job->link = process->link;
	job->link->users++;
	bool is_open = open_client(job, &job->link->client);
	pthread_mutex_unlock(&process->lock);
	return is_open;
}

bool job_can_sign(struct perch_job *job)
{
	if (!job->settings->can_sign)
		job_refuse(job, "this call needs a key; give the client the "
				"wallet's key file (perch-wallet key new)");
	return job_is_valid(job);
}

bool job_connect_signer(struct perch_job *job)
{
	return job_can_sign(job) && job_connect(job);
}

bool job_connect_own(struct perch_job *job, struct perch **client)
{
	if (!job_is_valid(job))
		return false;

	pthread_mutex_lock(&job->process->lock);
	bool is_open = open_client(job, client);
	pthread_mutex_unlock(&job->process->lock);
	return is_open;
}

void job_disconnect(struct perch_job *job)
{
	struct process *process = job->process;

	pthread_mutex_lock(&process->lock);
	uint64_t height = job->call.client != NULL
				  ? call_memory(&job->call)->final_height
				  : 0;
	if (height > process->final_height)
		process->final_height = height;
	job->call.client = NULL;
	pthread_mutex_unlock(&process->lock);

	link_release(process, job->link);
}

struct perch_tenure *job_tenure(struct perch_job *job, const char *port)
{
	struct process *process = job->process;

	pthread_mutex_lock(&process->lock);
	struct port_claim *found = process->tenures;
	while (found != NULL && strcmp(found->port, port) != 0)
		found = found->next;

	if (found == NULL) {
		found = zeroed(sizeof(*found));
		snprintf(found->port, sizeof(found->port), "%s", port);
		found->tenure.port = found->port;
		found->next = process->tenures;
		process->tenures = found;
	}
	pthread_mutex_unlock(&process->lock);
	return &found->tenure;
}

/* ---- objects ---- */

static struct perch_object *object_new(
	struct session *session, const struct object_type *type)
{
	struct perch_object *object = zeroed(sizeof(*object));

	object->type = type;
	object->session = session;
	session_retain(session);
	return object;
}

void job_make_client(
	struct perch_job *job, const struct session_settings *settings)
{
	struct session *session = zeroed(sizeof(*session));

	session->settings = *settings;
	session->process = process_new(session);
	job->made = object_new(session, &client_type);
}

void job_make_object(
	struct perch_job *job, const struct object_type *type, void *state)
{
	job->made = object_new(job->process->session, type);
	job->made->process = job->process;
	job->made->state = state;
}

static void object_delete(struct perch_object *object)
{
	session_release(object->session);
	free(object);
}

/* Free what a closed object no longer needs. This releases the lock. */
static void object_tidy(struct perch_object *object)
{
	const struct object_type *type = object->type;
	bool is_over = object->is_closed && object->jobs == 0;
	bool is_freed = is_over && object->is_freed;
	void *state = is_over ? object->state : NULL;

	if (is_over)
		object->state = NULL;
	pthread_mutex_unlock(&object->process->lock);

	if (state != NULL)
		type->free(state);
	if (is_freed)
		object_delete(object);
}

void object_leave(struct perch_object *object)
{
	pthread_mutex_lock(&object->process->lock);
	object->jobs--;
	object_tidy(object);
}

static void client_close(struct perch_object *client)
{
	struct process *process = session_process(client->session);

	pthread_mutex_lock(&process->lock);
	struct shared_client *link = process->link;
	process->link = NULL;
	process->wakeups = process->idle; /* they find no job, and end */
	pthread_cond_broadcast(&process->has_work);
	pthread_mutex_unlock(&process->lock);

	link_release(process, link);
}

/* The caller has the lock. */
static void jobs_cancel(
	struct process *process, const struct perch_object *object)
{
	struct perch_job *job;

	TAILQ_FOREACH (job, &process->running, queue) {
		if (job->object == object)
			perch_interrupt(&job->call);
	}
	for (size_t lane = 0; lane < LANES; lane++) {
		TAILQ_FOREACH (job, &process->queued[lane], queue) {
			if (job->object == object)
				perch_interrupt(&job->call);
		}
	}
}

static void object_close(struct perch_object *object, bool frees)
{
	if (object->type == &client_type) {
		client_close(object);
		if (frees)
			object_delete(object);
		return;
	}
	if (process_is_inherited(object->process))
		return;

	pthread_mutex_lock(&object->process->lock);
	object->is_closed = true;
	object->is_freed = frees;
	jobs_cancel(object->process, object);
	object_tidy(object);
}

void perch_object_close(struct perch_object *object)
{
	object_close(object, false);
}

void perch_object_free(struct perch_object *object)
{
	object_close(object, true);
}
