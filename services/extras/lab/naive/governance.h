/* lab/naive/governance.h -- the naive contract (naive.h): the authority's
 * operations on parties, weights and engines.
 */
#ifndef PERCH_LAB_NAIVE_GOVERNANCE_H
#define PERCH_LAB_NAIVE_GOVERNANCE_H

#include "naive.h"

/* Return the epoch of the next block. */
struct epoch naive_next_epoch(const struct naive *naive);
/* Carry out, put off or drop the upgrade that is due in this block, if any. */
void naive_switch_protocol(struct naive *naive, time_ms now);

#endif
