/* contract/replay_cache.h -- the replay cache: executed transactions, stored
 * until they have expired.
 *
 * For shared/contract only.
 */
#ifndef PERCH_CONTRACT_REPLAY_CACHE_H
#define PERCH_CONTRACT_REPLAY_CACHE_H

#include "contract/state/layout.h"

/* Return an executed transaction, or NULL. */
const struct executed_tx *replay_cache_find(const struct state *state,
	const struct key *wallet, const struct id *id);
/* Store an executed transaction, whose key is new (CHECK). False: there is no
 * room, or its height has more than 48 bits, which no ledger reaches. */
bool replay_cache_put(
	struct state *state, const struct record_executed_tx *record);
/* Drop transactions that have expired, at most REPLAY_DROPS_MAX. */
void replay_cache_sweep(struct state *state);

#endif
