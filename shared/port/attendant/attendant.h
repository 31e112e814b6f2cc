/* port/attendant/attendant.h -- lets a program answer questions in place of a
 * pad's device. It is the pure part of perch/controller.h, which is the manual
 * of the tasks and the answers.
 *
 * A device measures its pad all the time, and the core infers what has
 * happened. A program measures only when a task asks it to, and states what has
 * happened. So the core runs with `is_attended`: it treats each answer as one
 * measurement for one purpose (struct pad_answers), and infers nothing from a
 * pad's state. All else is the same: which request may be granted, when an
 *order is given and ends, the interlock, the numbered reports and the lease.
 *
 *	attendant_start(&attendant, &port, &config);  port_start(&port, ...)
 *	before and after each port_step: attendant_update
 *	for each of the step's actions: attendant_on_action, ..._on_core_action
 */
#ifndef PERCH_PORT_ATTENDANT_ATTENDANT_H
#define PERCH_PORT_ATTENDANT_ATTENDANT_H

#include <perch/controller.h>

#include "port/port.h"

enum {
	ATTENDANT_CLEARANCE_MS = 120000,
	/* So long before its order ends, an emergency's renewal is a task. */
	ATTENDANT_RENEW_MS = 30000,
	/* A program that has not read its tasks for so long is silent. */
	ATTENDANT_HUNG_MS = 10000,
	/* A landing may wait so long for a program that answers no task. */
	ATTENDANT_UNANSWERED_MS = 60000,
};

enum attendant_end {
	ATTENDANT_SERVES,
	ATTENDANT_FINISHED, /* set by the caller */
	ATTENDANT_REPLACED, /* another controller serves the port */
	ATTENDANT_NO_PORT,
	ATTENDANT_OLD_NETWORK,
};

struct attended_pad {
	/* The order of the last `clear` has ended, and must not return. */
	bool is_revoked;
	time_ms cleared_at;  /* the last answer `clear`; monotonic */
	unsigned incursions; /* the pad's count at that time */
	unsigned moved_lock; /* the last lock whose movement was answered */
	int64_t doubted; /* the time of the staff's report that was last logged
			  */
};

struct postponed_task {
	struct perch_task task;
	time_ms until; /* monotonic */
};

/* A press of a stop button from before the pads were known. */
struct early_stop {
	char pad[DRIVER_NAME_SIZE], reason[DRIVER_REASON_SIZE];
};

struct attendant {
	struct port_logic *port;
	struct interlock interlock;
	struct journal journal;

	/* Set by the caller. */
	bool is_working;
	enum readiness_state key_fault; /* READINESS_KEY or 0 */

	enum attendant_end end;
	bool has_served; /* the locks are no longer a former controller's */
	time_ms called_at, answered_at; /* monotonic */
	struct attended_pad pads[PERCH_PADS_MAX];
	struct postponed_task postponed[PERCH_TASKS_MAX];
	size_t early_count;
	struct early_stop early_stops[PERCH_PADS_MAX];
};

/* Complete `config`, which has the port's name, the id and the number of
 * evaluators. The caller then starts `port` with it. */
void attendant_start(struct attendant *self, struct port_logic *port,
	struct port_config *config, struct clocks clocks);
/* Bring the pads up to this time. Also call this before the tasks are read, and
 * before an answer. */
void attendant_update(struct attendant *self, struct clocks clocks);
void attendant_on_action(
	struct attendant *self, const struct port_action *action);
void attendant_on_core_action(
	struct attendant *self, const struct core_action *action);

#endif
