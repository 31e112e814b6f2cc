/* port/attendant/tasks.h -- derives a program's tasks from the core's state.
 *
 * A request is a task if the core needs only a measurement to grant it, and a
 * clearance is one while the core has given its order.
 */
#ifndef PERCH_PORT_ATTENDANT_TASKS_H
#define PERCH_PORT_ATTENDANT_TASKS_H

#include "progress.h"

/* Write the tasks that are not postponed. This shows that the program runs. */
void tasks_read(struct attendant *self, struct perch_tasks *out);
/* Return the task that a program shows next, or NULL. */
const struct perch_task *tasks_next(
	const struct attendant *self, const struct perch_tasks *tasks);
/* True if this request or occupant is a present task, postponed or not. */
bool tasks_has(const struct attendant *self, const struct perch_task *task);
/* Return the task for a reservation's request, whether it is due or not. */
struct perch_task tasks_request(const struct attendant *self,
	const struct core_reservation *reservation);
void tasks_postpone(
	struct attendant *self, struct perch_task task, time_ms delay_ms);
/* Return how far the machine's clock is ahead of the port's. The program's
 * times are those of the machine. */
time_ms tasks_skew(const struct attendant *self);

#endif
