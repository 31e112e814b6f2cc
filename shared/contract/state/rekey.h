/* contract/state/rekey.h -- replaced keys with which reservations are still
 * hashed.
 *
 * For shared/contract only. A reservation is hashed with its operator's key, so
 * that a port's proof covers that. One operator can have a million of them, and
 * no block has the time to hash them all. So a new key is valid at once, but
 * the ports change to it one after the other, in the next blocks (rehash.h).
 * Until then, the state root and each proof have the pair of keys, and blocks
 * follow each other at once, even if they are empty.
 */
#ifndef PERCH_CONTRACT_STATE_REKEY_H
#define PERCH_CONTRACT_STATE_REKEY_H

#include "contract/state/layout.h"

/* Replace an operator's key by the one that is hashed at the port with this
 * number. Each pair is swapped, so two keys never give the same one. */
void rekey_hashed(
	struct key *key, const struct record_rekeys *rekeys, uint64_t port);

/* True if a port still hashes reservations with this former key. */
bool rekey_holds(const struct state *state, const struct key *key);
/* Note that a party's key is replaced. False: too many are under way. */
bool rekey_add(
	struct state *state, const struct key *former, const struct key *key);
/* Load the list of a snapshot, after its ports. ERR_ENCODING: a port is
 * unknown. */
MUST_CHECK enum err state_add_rekeys(
	struct state *state, const struct record_rekeys *record);

#endif
