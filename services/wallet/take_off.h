/* wallet/take_off.h -- says whether an aircraft may still start after an abort.
 */
#ifndef PERCH_WALLET_TAKE_OFF_H
#define PERCH_WALLET_TAKE_OFF_H

#include "wallet.h"

/* Return the verdict for the results of an abort. `failure`: NULL if the abort
 * is granted, or else the code of its error. */
struct start_verdict take_off_verdict(
	const struct wallet *wallet, bool may_start, const char *failure);

/* Abort a take-off after SIGINT or SIGTERM. Waits for 5 s at most, or until the
 * next signal. */
struct start_verdict take_off_abort_at_exit(
	struct wallet *wallet, const struct perch_id *id);

#endif
