/* wallet/refused.h -- names the cause of a refused transaction. */
#ifndef PERCH_WALLET_REFUSED_H
#define PERCH_WALLET_REFUSED_H

#include "wallet/wallet.h"

/* Like wallet_result_of, with the cause that the sent transaction shows. This
 * asks nobody. The text is valid until the next refusal. */
struct result refused_result_of(const struct wallet *wallet,
	const struct perch_tx *tx, const struct perch_tx_status *tx_status);

/* If the cause depends on the reservation's state, ask the evaluator for it
 * briefly. Operations that a pilot sends in flight never wait for this. */
void refused_add_state(struct wallet *wallet, const struct perch_tx *tx,
	struct result *result);

#endif
