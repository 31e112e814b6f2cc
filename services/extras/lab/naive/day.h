/* lab/naive/day.h -- the naive contract (naive.h): an aircraft that is ahead of
 * its plan, stops, or rests between two legs.
 */
#ifndef PERCH_LAB_NAIVE_DAY_H
#define PERCH_LAB_NAIVE_DAY_H

#include "naive.h"

/* Park an aircraft whose time on the pad is over, or let it overstay. */
void naive_outlast(struct naive *naive, struct naive_entry *stay);
/* Let a landing's window begin now, if its request is early and that is free.
 */
void naive_arrive_early(struct naive *naive, struct naive_entry *self);
/* Return the aircraft's last stay on a pad, or NULL. */
struct naive_entry *naive_find_stay(
	struct naive *naive, struct view aircraft, size_t port, size_t pad);
/* Return the next reservation of an aircraft that is not in the air, or NULL.
 */
struct naive_entry *naive_first_plan(struct naive *naive, struct view aircraft);
/* Return the take-off with which an aircraft may have left a port, or NULL. */
struct naive_entry *naive_next_take_off(
	struct naive *naive, struct view aircraft, size_t port);
/* Return its last take-off from a pad whose clearance was over then, or NULL.
 */
struct naive_entry *naive_lapsed_take_off(struct naive *naive,
	struct view aircraft, size_t port, size_t pad, time_ms time);
/* True if the operator of a take-off has landed its aircraft at that port. */
bool naive_has_landed_for(
	const struct naive *naive, const struct naive_entry *take_off);
/* Return the take-off up to which a landing holds its pad, or NULL. */
const struct naive_entry *naive_turnaround(
	struct naive *naive, const struct naive_entry *landing);
/* True if the take-off is from this pad, and its aircraft is neither lent nor
 * on record on a pad. */
bool naive_is_first_leg(
	struct naive *naive, const struct naive_entry *take_off, size_t pad);

#endif
