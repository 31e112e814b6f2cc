/* calls/schedule.h -- proves a port's reservations (schemas/protocol.md,
 * section 8). These are the tries behind perch_read_window and perch_read_port,
 * for questions that read more than one port.
 */
#ifndef PERCH_CALLS_SCHEDULE_H
#define PERCH_CALLS_SCHEDULE_H

#include <perch/reading.h>

#include "calls/evaluators.h"

bool schedule_read_window(struct asking *asking, const char *port,
	int64_t start, int64_t end, struct perch_schedule *out);
/* Verify the response to a perch_prove_window that the caller has sent. This
 * does not wait, so it also returns false if the window needs more pages. */
bool schedule_take_window(struct asking *asking, const char *port,
	int64_t start, int64_t end, const struct perch_window *window,
	struct perch_schedule *out);
bool schedule_read_port(
	struct asking *asking, const char *port, struct perch_schedule *out);

/* Like perch_read_window, but a proof from the block `least` suffices. So this
 * sends no query for the head, and needs no quorum. */
bool schedule_ask_window(struct perch_call *call, uint64_t least,
	const char *port, int64_t start, int64_t end,
	struct perch_schedule *out);

#endif
