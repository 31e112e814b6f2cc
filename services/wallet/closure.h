/* wallet/closure.h -- send a closure of pads, for `close-pad` and `approve`. */
#ifndef PERCH_WALLET_CLOSURE_H
#define PERCH_WALLET_CLOSURE_H

#include "wallet.h"

/* True if a result is that of a closure that is in force. */
bool closure_is_granted(const struct result *result);
/* Like closure_submit, but only return the result. */
struct result closure_send(struct wallet *wallet, struct perch_tx *tx);
/* As wallet_submit. If the transaction is a closure, repeat it until its
 * reservations are handled. */
int closure_submit(struct wallet *wallet, struct perch_tx *tx);

#endif
