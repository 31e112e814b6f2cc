/* clock/clock.h -- the only code that reads the clock. */
#ifndef PERCH_CLOCK_CLOCK_H
#define PERCH_CLOCK_CLOCK_H

#include "base/view.h"

/* Time for timers and latencies. It never steps back. */
time_ms clock_monotonic(void);
uint64_t clock_monotonic_us(void);
/* Return the first multiple of `period` after `time`. Periodic work that is due
 * then does not drift, and shares a wake-up with other such work. */
time_ms clock_next_multiple(time_ms time, time_ms period);
/* Return UTC in ms since 1970, for block time and for display. */
time_ms clock_wall(void);
/* Time since the machine's start, with the time for which it was suspended. So
 * a laptop that wakes up does not look like one whose wall clock was changed.
 */
time_ms clock_uptime(void);
/* True if a time service has synchronised the wall clock, according to the
 * kernel. */
bool clock_is_synchronised(void);
/* Return 64 random bits from the kernel, for engines' timeouts and for ids. Not
 * for libperch: see entropy.c. */
uint64_t clock_random(void);

#endif
