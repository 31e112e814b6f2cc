/* contract/replay_cache.h -- the replay cache: executed transactions, stored
 * until they have expired.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_REPLAY_CACHE_H
#define PERCH_CONTRACT_REPLAY_CACHE_H

#include "contract/state/layout.h"

/* Store an executed transaction, whose key is new (CHECK). False: no room. */
bool replay_cache_put(
	struct state *state, const struct record_executed_tx *record);
/* Drop transactions that have expired, at most REPLAY_DROPS_MAX. */
void replay_cache_sweep(struct state *state);
struct hash replay_slot_chain(
	const struct hash *before, const struct executed_tx *executed);

#endif
