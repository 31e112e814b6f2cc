/* airway/ledger/ledger.h -- the ledger's state, and waiting for the ledger. */
#ifndef PERCH_AIRWAY_LEDGER_H
#define PERCH_AIRWAY_LEDGER_H

#include "airway/airway.h"

const struct state *ledger_state(const struct airway *airway);
/* True if the state has every block that was final when the call arrived.
 * Otherwise the call waits for that, and its handler has to return. */
bool ledger_is_fresh(struct api_call *call);
/* Sign and send a transaction. The call waits for its final block. */
void ledger_submit(struct api_call *call, const struct keypair *signer,
	struct perch_tx *tx);
/* Return when a transaction that is signed now expires. */
time_ms ledger_valid_until(const struct airway *airway);
/* Refuse a call because the ledger has not answered it, and log why. */
void ledger_give_up(struct api_call *call, enum perch_err err, const char *why);

#endif
