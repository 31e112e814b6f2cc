/* airway/ledger/ledger.h -- the ledger's state, and waiting for the ledger. */
#ifndef PERCH_AIRWAY_LEDGER_H
#define PERCH_AIRWAY_LEDGER_H

#include "airway/airway.h"

const struct state *ledger_state(const struct airway *airway);
/* True if the state has every block that was final when the request arrived.
 * Otherwise the request waits for that, and its handler has to return. */
bool ledger_is_fresh(struct airway_request *request);
/* Sign and send a transaction. The request waits for its final block. */
void ledger_submit(struct airway_request *request, const struct keypair *signer,
	struct perch_tx *tx);
/* Return when a transaction that is signed now expires. */
time_ms ledger_valid_until(const struct airway *airway);
/* Refuse a request because the ledger has not answered it, and log why. */
void ledger_give_up(
	struct airway_request *request, enum perch_err err, const char *why);
/* True if no request waits for the ledger. */
bool ledger_is_idle(const struct airway *airway);

#endif
