/* controller/view/vacating.h -- passes the staff's report that a pad is empty
 * to a driver that has no sensor of its own.
 */
#ifndef PERCH_CONTROLLER_VIEW_VACATING_H
#define PERCH_CONTROLLER_VIEW_VACATING_H

#include "step.h"

struct vacating {
	/* When the pad was added, by the monotonic clock. The driver does not
	 * know what came after an older report. */
	time_ms since;
	time_ms staff_at; /* a report that the driver still lacks; 0: none */
	uint64_t height;  /* the block with the last report */
	bool has_asked;   /* the log has asked the staff for a report */
};

/* Process a PORT_OP. `pads` has an entry for each pad of the core. */
void vacating_on_op(const struct step *step, struct vacating *pads,
	const struct port_event *event);
/* Call this after each measurement of the pad. */
void vacating_on_pad(
	const struct step *step, struct vacating *self, size_t pad);

#endif
