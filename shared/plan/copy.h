/* plan/copy.h -- what the planner keeps between two drafts about a flight that
 * it repeats or books again. */
#ifndef PERCH_PLAN_COPY_H
#define PERCH_PLAN_COPY_H

#include "plan/request.h"

struct half;

/* A flight of PLAN_REPEAT or PLAN_REBOOK. */
struct flight_copy {
	const struct half *model;
	size_t day; /* the position of its aircraft's first flight of that day
		     */
	bool is_skipped;  /* for that first flight: the day is left out */
	time_ms delay_ms; /* its model was moved by so much */

	/* PLAN_REBOOK: the start of a flight on a later day that may be its
	 * rebooking, or 0. `is_rebooked`: no earlier day has room, so it is. */
	time_ms successor_start;
	bool is_rebooked;
};

#endif
