/* airway/ledger/identity.h -- the key of the connections to the nodes. */
#ifndef PERCH_AIRWAY_IDENTITY_H
#define PERCH_AIRWAY_IDENTITY_H

#include "airway/airway.h"

const struct keypair *identity_key(const struct airway *airway);
/* Find the party for which a key can sign now, and the key's record. A device
 * also ends while the ledger is idle. */
bool key_can_sign(const struct airway *airway, const struct key *key,
	uint32_t *party, struct record_key *out);
/* True if this key can sign, and its party is not suspended. */
bool key_is_in_force(const struct airway *airway, const struct key *key);
/* Change the key if the nodes refuse it, or a block has put it out of force. */
void identity_take(struct airway *airway, const struct perch_event *event);
void identity_tick(struct airway *airway);
/* A node has refused the key: take the next one. False: none is tried now. */
bool identity_refused(struct airway *airway);

#endif
