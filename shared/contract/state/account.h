/* contract/state/account.h -- a party's devices, replaced keys and profile.
 *
 * For shared/contract only; contract/keys.h has the queries for others. The
 * table has room for the keys of every party, so none can take another one's.
 */
#ifndef PERCH_CONTRACT_STATE_ACCOUNT_H
#define PERCH_CONTRACT_STATE_ACCOUNT_H

#include "contract/keys.h"
#include "contract/state/layout.h"

/* Find a device's key or a replaced key. NULL: the key is unknown, or is a
 * party's own key. */
struct party_key *account_find_key(
	const struct state *state, const struct key *key);
/* Return the party's key after `key`, its first one for NULL, or NULL. */
struct party_key *account_next_key(
	const struct state *state, uint32_t party, const struct party_key *key);
struct record_key record_of_key(const struct party_key *key);

static inline bool key_is_retired(const struct party_key *key)
{
	return key->role == DEVICE_REMOVED || key->role == DEVICE_REPLACED;
}

/* Return the party for which a key signs now, or TABLE_NONE. */
uint32_t party_of_signer(const struct state *state, const struct key *key);

/* Add a key, for which the party has room, or change one that it has. */
void account_put_key(
	struct state *state, uint32_t party, const struct record_key *record);
void account_remove_device(struct state *state, struct party_key *device);
/* Forget a key, so that another one can have its place. */
void account_drop_key(struct state *state, struct party_key *key);

/* True if the device has signed its consent to join this party. */
bool consent_is_signed(const struct state *state, const struct key *device,
	uint32_t party, struct view signature);

/* True if the party has nothing that protocol version 1 lacks. */
bool account_is_empty(const struct state *state, uint32_t party);
/* Load a snapshot's record. ERR_ENCODING: the contract never makes it. */
MUST_CHECK enum err state_add_account(struct state *state, uint32_t party,
	const struct record_account *record);

#endif
