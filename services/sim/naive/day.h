/* sim/naive/day.h -- the naive contract (naive.h): an aircraft that is ahead of
 * its plan, stops, or rests between two legs.
 */
#ifndef PERCH_SIM_NAIVE_DAY_H
#define PERCH_SIM_NAIVE_DAY_H

#include "naive.h"

/* Park an aircraft whose time on the pad is over, or let it overstay. */
void naive_outlast(struct naive *naive, struct naive_entry *stay);
/* Let a landing's window begin now, if its request is early and that is free.
 */
void naive_arrive_early(struct naive *naive, struct naive_entry *self);
/* Return the take-off that an aircraft uses up if it leaves this pad, or NULL.
 */
struct naive_entry *naive_next_take_off(
	struct naive *naive, struct view aircraft, size_t port, size_t pad);

#endif
