/* plan/facts.h -- the part of the ledger that a plan depends on.
 *
 * The facts begin empty. plan_make lists the facts that it needs, and its
 * caller fetches them: from an evaluator, or from a state (ledger.h). Adding a
 * fact twice, or one that is not needed, does no harm. A program that signs
 * must prove the reservations on which its plan relies: see proof.h.
 */
#ifndef PERCH_PLAN_FACTS_H
#define PERCH_PLAN_FACTS_H

#include "plan/request.h"

enum plan_need_kind {
	/* The port `name`, with its clock. */
	PLAN_NEED_PORT,
	/* That port's reservations and closed times that overlap `period`, and
	 * the reservations whose aircraft is on a pad. Add those of the company
	 * also with plan_add_own, unless you have done so before. */
	PLAN_NEED_TIMETABLE,
	/* The company's live reservations that start before the end of
	 * `period`, for the aircraft `name`, or for all aircraft if that is
	 * empty. Include those that have ended and start in `period`, as far as
	 * they are at hand. */
	PLAN_NEED_FLIGHTS,
	/* The same lines of the evaluator's flight log, for `period`. */
	PLAN_NEED_LOG,
	/* The company's reservation `id`, live or ended: plan_add_own. */
	PLAN_NEED_RESERVATION,
	/* All changes of the reservation `id`, in order. */
	PLAN_NEED_HISTORY,
};

struct plan_need {
	enum plan_need_kind kind;
	char name[PLAN_NAME_SIZE];
	struct period period;
	struct perch_id id;
};

struct plan_facts;

struct plan_facts *plan_facts_new(void);
void plan_facts_free(struct plan_facts **facts);

/* Call this for each need, after adding its facts. If a port or a reservation
 * does not exist, or the log or a history is not available, add nothing: the
 * plan then says so. Without a timetable or the flights, do not plan. */
void plan_need_done(struct plan_facts *facts, const struct plan_need *need);

/* `title` names the port in texts; NULL: its name does. */
void plan_add_port(struct plan_facts *facts, const struct perch_port *port,
	const struct local_time *clock, const char *title);
/* Add a line of the timetable of a port that was added. `operator_name` can be
 * empty. */
void plan_add_taken(struct plan_facts *facts,
	const struct perch_reservation *reservation, const char *operator_name);
/* Add a time that the port's hours or rules forbid. `pad` is empty for all
 * pads, and `why` can be empty. The port's record has its closures. */
void plan_add_closed(struct plan_facts *facts, const char *port,
	const char *pad, struct period time, const char *why);

/* Add a reservation of the company. `own_ms`: its length without a turnaround,
 * if the caller has followed it since its booking; else 0. */
void plan_add_own(struct plan_facts *facts,
	const struct perch_reservation *reservation, time_ms own_ms);
/* Return the record that plan_add_own has added, or NULL. It is valid until the
 * next fact is added. */
const struct perch_reservation *plan_find_own(
	const struct plan_facts *facts, const struct perch_id *id);
/* Add a line of the company's flight log. A line lacks the version and the
 * flags, so it never replaces what plan_add_own has added. */
void plan_add_line(
	struct plan_facts *facts, const struct perch_logged_flight *line);
/* Add the next change in the history of a reservation that was added. */
void plan_add_change(
	struct plan_facts *facts, const struct perch_transition *change);

#endif
