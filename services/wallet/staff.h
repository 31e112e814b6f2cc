/* wallet/staff.h -- the staff's `revoke` and `go-around` are stops of the pad.
 *
 * A withdrawn clearance comes back with the operator's next request, which a
 * program sends by itself. A stop lasts until the same person releases it.
 */
#ifndef PERCH_WALLET_STAFF_H
#define PERCH_WALLET_STAFF_H

#include "wallet.h"

enum { STAFF_LOOKUP_MS = 1000 }; /* a silent evaluator delays a stop so long */

/* True if the evaluator says in time that the wallet's key signs for a port. */
bool staff_has_key(struct wallet *wallet);
/* Start a transaction that stops a reservation's pad, and set the sentence that
 * says how to release it. */
void staff_write_stop(struct wallet *wallet, struct perch_tx *tx,
	const struct perch_reservation *reservation, const char *reason);

#endif
