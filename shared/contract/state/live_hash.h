/* contract/state/live_hash.h -- computes the hash that live.h defines; for
 * shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_LIVE_HASH_H
#define PERCH_CONTRACT_STATE_LIVE_HASH_H

#include "contract/state/live.h"

/* Hash again what is marked, and return the hash of the port's set. */
struct hash live_hash(struct state *state, uint32_t port);

struct hash live_leaf(const struct record_reservation *record);
/* Compute the same hash from all records of a port, in order of id, which are
 * different. `rekeys` and `port` are as for rekey_hashed. */
struct hash live_hash_of(const struct record_reservation *records, size_t count,
	const struct record_rekeys *rekeys, uint64_t port);

#endif
