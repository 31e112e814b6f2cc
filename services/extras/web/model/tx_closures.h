/* web/model/tx_closures.h -- the common port and reason of a transaction's
 * closures.
 *
 * A transition names its transaction, but not the operation in it. So a flight
 * that a closure has displaced gets a port and a reason only if the
 * transaction's closures agree on them.
 */
#ifndef PERCH_WEB_TX_CLOSURES_H
#define PERCH_WEB_TX_CLOSURES_H

#include "contract/contract.h"

/* Return the reason of the closures of the pad of `record`, or of all closures
 * if that is NULL. It is empty if their reasons differ. */
struct view tx_closures_reason(const struct state *state, const struct tx *tx,
	const struct record_reservation *record);
/* Return the port of the closures. It is empty if their ports differ. */
struct view tx_closures_port(const struct tx *tx);
/* Return when the first pad of that port is free of the closures that begin
 * before `time`. 0: a pad has no such closure, or the reopening is unknown. */
time_ms tx_closures_until(
	const struct state *state, const struct tx *tx, time_ms time);

#endif
