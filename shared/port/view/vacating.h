/* port/view/vacating.h -- passes the staff's report that a pad is empty
 * to a driver that has no sensor of its own.
 */
#ifndef PERCH_PORT_VIEW_VACATING_H
#define PERCH_PORT_VIEW_VACATING_H

#include "step.h"

struct vacating {
	time_ms passed; /* the time of the last report that the driver got */
	bool has_asked; /* the log has asked the staff for a report */
};

/* Call this after each measurement of the pad. */
void vacating_on_pad(
	const struct step *step, struct vacating *self, size_t pad);

#endif
