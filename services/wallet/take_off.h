/* wallet/take_off.h -- abort a take-off, and decide whether its aircraft may
 * still start.
 */
#ifndef PERCH_WALLET_TAKE_OFF_H
#define PERCH_WALLET_TAKE_OFF_H

#include "wallet.h"

/* Start a transaction that aborts a take-off. It also defeats the requests that
 * were signed until now, and are still on their way. */
void take_off_write_abort(struct perch_tx *tx, const struct perch_id *id);

/* Return the verdict for any result of that transaction. */
struct start_verdict take_off_after_abort(
	const struct wallet *wallet, const struct result *result);

/* Abort a take-off after SIGINT or SIGTERM. Waits for 5 s at most, or until the
 * next signal. */
struct start_verdict take_off_abort_at_exit(
	struct wallet *wallet, const struct perch_id *id);

#endif
