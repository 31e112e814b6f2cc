/* lab/naive/account.h -- the naive contract (naive.h): devices and profiles. */
#ifndef PERCH_LAB_NAIVE_ACCOUNT_H
#define PERCH_LAB_NAIVE_ACCOUNT_H

#include "naive.h"

/* Return the device with this key, also a removed one, or NULL. */
struct naive_device *naive_device(struct naive *naive, const struct key *key);
/* Return the party for which a key signs now, or NULL. */
struct record_party *naive_signer(struct naive *naive, const struct key *key);
bool naive_accounts_differ(struct naive *naive, const struct state *state);

#endif
