/* plan/landing_pad.h -- whether an aircraft in the air has lost its pad.
 *
 * The pilot's page, the dispatcher's board and the monitor raise their alarm by
 * this rule. It is pure, as are those of uncleared.h.
 */
#ifndef PERCH_PLAN_LANDING_PAD_H
#define PERCH_PLAN_LANDING_PAD_H

#include "plan/uncleared.h"

/* Like uncleared_pad, but for the time at which the landing is due. Before its
 * window, a closure can end in time, and an aircraft on the pad can leave. */
struct uncleared_reason landing_pad_trouble(
	const struct uncleared_question *question);

#endif
