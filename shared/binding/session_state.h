/* binding/session_state.h -- the state that job.c and session.c share.
 *
 * A session is one client of a package. All that can change is in its struct
 * process, under one lock. A forked child has neither the parent's threads nor
 * its sockets, and may have inherited the lock as held. So it leaves that
 * struct alone, and makes a new one.
 */
#ifndef PERCH_BINDING_SESSION_STATE_H
#define PERCH_BINDING_SESSION_STATE_H

#include "binding/job.h"

/* A client, and the number of jobs and sessions that use it. */
struct shared_client {
	struct perch *client;
	unsigned users;
};

struct port_claim {
	struct port_claim *next;
	char port[PERCH_NAME_MAX + 1];
	struct perch_tenure tenure;
};

struct process {
	unsigned forks; /* os_fork_count() of its process */
	struct session *session;
	pthread_mutex_t lock;
	struct shared_client *link; /* NULL: the next job connects */
	/* The highest final block that any client of the session has seen. */
	uint64_t final_height;
	struct port_claim *tenures;

	TAILQ_HEAD(, perch_job) queued[LANES], running;
	unsigned running_count[LANES];
	pthread_cond_t has_work;
	unsigned idle;    /* threads that wait for a job */
	unsigned wakeups; /* those that have been told to look for one */
};

struct session {
	atomic_uint users; /* objects, jobs and threads */
	_Atomic(struct process *) process;
	struct session_settings settings;
};

struct perch_object {
	const struct object_type *type;
	struct session *session;
	struct process *process; /* that has opened it; NULL for a client */
	void *state;
	unsigned jobs; /* unless it is a client */
	bool is_closed, is_freed;
};

/* Return the session's state in this process. */
struct process *session_process(struct session *session);
void session_retain(struct session *session);
void session_release(struct session *session);
bool process_is_inherited(const struct process *process);

/* Give back the client of a job that has run. */
void job_disconnect(struct perch_job *job);
/* Note that a job of this object has ended. */
void object_leave(struct perch_object *object);

#endif
