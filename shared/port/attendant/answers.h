/* port/attendant/answers.h -- passes a program's answers to the core.
 *
 * perch/controller.h has the contract of each. The texts in a task must end
 * with a NUL. The core acts on an answer in its next step.
 */
#ifndef PERCH_PORT_ATTENDANT_ANSWERS_H
#define PERCH_PORT_ATTENDANT_ANSWERS_H

#include "attendant.h"

void answer_clear(struct attendant *self, const struct perch_task *request);
void answer_postpone(struct attendant *self, const struct perch_task *task,
	time_ms delay_ms);
void answer_revoke(struct attendant *self, const struct perch_task *clearance);
void answer_moved(struct attendant *self, const struct perch_task *task,
	time_ms at, bool is_identified);
void answer_stayed(struct attendant *self, const struct perch_task *unreported);
/* Return true, once for each report of the staff, if a person must look. */
bool answer_vacated(struct attendant *self, const struct perch_task *occupant,
	bool by_person);
enum perch_err answer_stop_pad(
	struct attendant *self, const char *pad, const char *reason);

#endif
