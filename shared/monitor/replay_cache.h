/* monitor/replay_cache.h -- whether the ledger's replay cache fills.
 *
 * Each party has a share of that cache. A party that sends too many
 * transactions gets the refusal `busy`, and the others get it when the cache is
 * full. All programs that report on a network ask this file, so that they
 * agree.
 */
#ifndef PERCH_MONITOR_REPLAY_CACHE_H
#define PERCH_MONITOR_REPLAY_CACHE_H

#include "monitor/model.h"

enum { REPLAY_CACHE_TEXT_SIZE = 300 };

/* True if so many percent of the cache are about half: one party alone can fill
 * no more. */
bool replay_cache_is_full(uint64_t percent);
/* Return how many percent of the cache are used, as a running node reports, or
 * 0 if it is not full. */
unsigned model_replay_cache_full(const struct model *model);
/* Write the cause and the fix to `room`. Return `room`. */
const char *replay_cache_text(
	char room[REPLAY_CACHE_TEXT_SIZE], unsigned percent);

#endif
