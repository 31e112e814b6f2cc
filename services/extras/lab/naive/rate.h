/* lab/naive/rate.h -- the naive contract (naive.h): what time costs at an
 * agreed rate.
 */
#ifndef PERCH_LAB_NAIVE_RATE_H
#define PERCH_LAB_NAIVE_RATE_H

#include "naive.h"

/* Return what the time from `from` to `until` of a reservation costs, after the
 * time before it. */
uint64_t naive_cost(struct naive *naive, const struct naive_entry *entry,
	time_ms from, time_ms until);
uint64_t naive_lower(uint64_t a, uint64_t b);
uint64_t naive_formulas_total(struct naive *naive,
	const struct naive_entry *entry, time_ms time, int64_t minutes,
	uint64_t otherwise);
/* Let the terms pay for no time after `until`. */
void naive_cut(struct naive *naive, struct naive_entry *entry, time_ms until);

#endif
