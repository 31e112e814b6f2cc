/* controller/io/rule_reader.h -- finds out which weather the port's rules
 * read, and whether a take-off elsewhere may depend on them.
 *
 * Without such a rule, the controller reports no weather.
 * The evaluator is asked at the start, and
 * after each block that changes a rule.
 */
#ifndef PERCH_CONTROLLER_CORE_RULE_READER_H
#define PERCH_CONTROLLER_CORE_RULE_READER_H

#include "client/port_reader.h"
#include "controller/core/core.h"

struct rule_reader {
	uint64_t height;  /* an answer needs this height; 0: none is wanted */
	uint64_t request; /* id of the open request; 0: none */
	int64_t ask_at;
	bool has_tried; /* the first request has ended */
};

/* Ask for the port's rules, if that is due. */
void rule_reader_step(struct rule_reader *reader, struct perch *client,
	const char *port, int64_t now);
/* Process the answer to the open request, or its failure. Return true if it
 * has filled in the event CORE_RULES. */
bool rule_reader_on_answer(struct rule_reader *reader, struct core_event *out,
	const struct perch_event *event);
/* True if the timetable may have the landing of a flight that is in the air, or
 * can take off now. */
bool rule_reader_expects_landing(
	const struct port_reader *timetable, int64_t now);

#endif
