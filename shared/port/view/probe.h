/* port/view/probe.h -- notices an evaluator that is silent, or stays
 * behind the nodes.
 *
 * A port without changes reads no timetable, yet it could clear nothing without
 * an evaluator. So it asks for the evaluator's height, which takes a quarter of
 * a proof's bytes. If that fails, the timetable is read, and the port is not
 * ready until that succeeds (reading_is_stuck). Times are monotonic, in ms.
 */
#ifndef PERCH_PORT_VIEW_PROBE_H
#define PERCH_PORT_VIEW_PROBE_H

#include "step.h"

enum {
	PROBE_MS = 25000, /* from the evaluator's last answer */
	PROBE_ANSWER_MS = 3000,
};

struct port_probe {
	time_ms due_at;
	time_ms asked_at; /* 0: no probe is open */
	uint64_t known;   /* a block that was final well before that */
};

/* Note that an evaluator has sent a timetable. */
void probe_postpone(const struct step *step);
/* Note that the connection to an evaluator has changed. */
void probe_soon(const struct step *step);
void probe_on_answer(const struct step *step, const struct port_event *event);
void probe_ask(const struct step *step);

#endif
