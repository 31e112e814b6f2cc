/* monitor/crowd.h -- whether the ledger's list of executed transactions fills.
 *
 * Each party has a share of that list. A party that sends too many transactions
 * gets the refusal `busy`, and the others get it when the list is full. All
 * programs that report on a network ask this file, so that they agree.
 */
#ifndef PERCH_MONITOR_CROWD_H
#define PERCH_MONITOR_CROWD_H

#include "monitor/model.h"

enum { CROWD_TEXT_SIZE = 300 };

/* True if so many percent of the list are about half: one party alone can fill
 * no more. */
bool is_crowded(uint64_t percent);
/* Return how many percent of the list are used, as a running node reports, or 0
 * if it is not crowded. */
unsigned model_crowd(const struct model *model);
/* Write the cause and the fix to `room`. Return `room`. */
const char *crowd_text(char room[CROWD_TEXT_SIZE], unsigned percent);

#endif
