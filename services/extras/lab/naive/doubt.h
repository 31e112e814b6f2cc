/* lab/naive/doubt.h -- the naive contract (naive.h): pads in doubt. */
#ifndef PERCH_LAB_NAIVE_DOUBT_H
#define PERCH_LAB_NAIVE_DOUBT_H

#include "naive.h"

void naive_add_doubt(struct naive_doubts *doubts, struct naive_doubt doubt);
/* Put a landing's pad in doubt if the aircraft could have landed there. */
void naive_leave_doubt(struct naive *naive, const struct naive_entry *entry);
/* End a pad's doubts up to this time, or those of a landing if it is given. */
void naive_end_doubts(const struct naive *naive, struct naive_doubts *doubts,
	time_ms time, const struct id *landing);
bool naive_doubts_differ(struct naive *naive, const struct naive_doubts *own,
	const struct record_pad *real);

#endif
