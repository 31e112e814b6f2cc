/* port/view/port_clock.h -- the time on which a controller runs.
 *
 * The port's time is the monotonic clock plus an offset, which is that of the
 * wall clock at the start. If the wall clock steps, the port follows only if
 * that brings it closer to the ledger's time.
 *
 * A block shows only how late it is at least, and the newest one can be old. So
 * the choice is made anew at each reading, and the next block heals a wrong
 * one.
 *
 * Above all that, the port's time stays near the clocks of a quorum of the
 * nodes. So a computer that boots with a wrong clock lands aircraft.
 */
#ifndef PERCH_PORT_VIEW_PORT_CLOCK_H
#define PERCH_PORT_VIEW_PORT_CLOCK_H

#include "event.h"

enum { PORT_CLOCK_STEP_MS = 1000 }; /* a smaller step is ignored */
enum { PORT_CLOCK_NEAR_MS = 2000 }; /* to the nodes' clocks */

/* Each offset is a time minus the monotonic clock. */
struct port_clock {
	struct clocks read; /* the last readings */
	time_ms now;        /* the port's time then, ms UTC */
	time_ms offset;
	time_ms former_offset;    /* before the last step that was followed */
	struct port_block newest; /* height 0: no block was seen */
	time_ms ledger_offset;    /* the highest that a block has shown */
	time_ms disk_offset;      /* see port_clock_resume */
	bool is_bounded;
	time_ms low, high; /* see port_clock_bound */
};

void port_clock_start(struct port_clock *clock, struct clocks clocks);
/* State that an earlier process has seen this time, before the start. */
void port_clock_resume(struct port_clock *clock, time_ms seen);
/* Set `now`. Return by how much the port's time has stepped, in ms. */
time_ms port_clock_read(struct port_clock *clock, struct clocks clocks);
/* Take the time of a certified block that has just come. */
void port_clock_on_block(
	struct port_clock *clock, const struct port_block *block);
/* State that an honest node's clock has an offset of `low` or more, and an
 * honest node's clock one of `high` or less. */
void port_clock_bound(struct port_clock *clock, time_ms low, time_ms high);
/* Forget the blocks, because a restore has lost some. */
void port_clock_forget(struct port_clock *clock);

/* Return a lower bound of the real time, which does not depend on the wall
 * clock. */
time_ms port_clock_proved(const struct port_clock *clock);
/* True if the wall clock has made a step that the port does not follow. */
bool port_clock_differs(const struct port_clock *clock);

#endif
