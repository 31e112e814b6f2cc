/* port/view/rules.h -- finds out which weather the port's rules read, and
 * whether a take-off elsewhere may depend on them.
 *
 * Without such a rule, the controller reports no weather. The evaluator is
 * asked at the start, and after each block that changes a rule. A timetable
 * does not show a rule that the feed has hidden, so it is also asked after each
 * timetable, but only once in RULES_AGAIN_MS.
 */
#ifndef PERCH_PORT_VIEW_RULES_H
#define PERCH_PORT_VIEW_RULES_H

#include <perch/policy.h>

#include "step.h"

enum { RULES_AGAIN_MS = 15000, RULES_RETRY_MS = 2000 };

struct rules {
	uint64_t height; /* an answer needs this height; 0: none is wanted */
	/* A change of a rule up to this block needs no further query. */
	uint64_t set_height;
	bool has_timetable; /* a timetable has come since `wanted_at` */
	/* The query has no known cause, so the core gets only an answer that
	 * differs. */
	bool is_routine;
	bool is_open;    /* a query is unanswered */
	bool has_tried;  /* the first query has ended */
	time_ms next_at; /* the earliest time for a query */
	/* The last time that the rules were wanted without a known change. */
	time_ms wanted_at;
};

void rules_on_timetable(const struct step *step, uint64_t height);
/* Call this at a takeover. The port's last weather report comes with the rules,
 * and the predecessor may have made a newer one since they were read. */
void rules_on_takeover(const struct step *step);
void rules_on_op(const struct step *step, const struct port_event *event);
void rules_on_answer(const struct step *step, const struct port_event *event);
void rules_ask(const struct step *step);

/* Fill in `weather_fields` and `weather` of the event PORT_RULES. */
void rules_read_policy(
	struct port_event *out, const struct perch_policy *policy);
/* True if the timetable may have the landing of a flight that is in the air, or
 * can take off now. */
bool rules_expect_landing(const struct port_timetable *timetable, time_ms now);

#endif
