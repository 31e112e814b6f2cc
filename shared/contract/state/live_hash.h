/* contract/state/live_hash.h -- computes the hash that live.h defines; for
 * shared/contract only.
 */
#ifndef PERCH_CONTRACT_STATE_LIVE_HASH_H
#define PERCH_CONTRACT_STATE_LIVE_HASH_H

#include "contract/state/live.h"
#include "gen/request.h"

/* Hash again what is marked, and return the hash of the port's set. */
struct hash live_hash(struct state *state, uint32_t port);

struct hash live_leaf(const struct record_reservation *record);
/* Write `covered` and `cuts` for a port's first `count` > 0 reservations, and
 * the rest of their last bucket. Call live_hash before. */
void live_cut(const struct state *state, uint32_t port, uint32_t count,
	struct first_proof *out);
/* Compute a port's hash from its records, in order of start and id. They are
 * all of them, or with cuts the first ones. Reads `rekeys` and `index` of the
 * proof, for rekey_hashed. */
struct hash live_hash_of(const struct record_reservation *records, size_t count,
	const struct proof *proof, const struct proof_cut *cuts,
	size_t cut_count);

#endif
