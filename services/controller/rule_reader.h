/* controller/rule_reader.h -- finds out whether a rule of the port reads the
 * weather.
 *
 * Only then does the controller report the weather: other reports would only
 * fill blocks. The evaluator is asked at the start, and after each block that
 * changes a rule.
 */
#ifndef PERCH_CONTROLLER_RULE_READER_H
#define PERCH_CONTROLLER_RULE_READER_H

#include <perch/client.h>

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
 * has set `needs_weather`. */
bool rule_reader_on_answer(struct rule_reader *reader, bool *needs_weather,
	const struct perch_event *event);

#endif
