/* pilot/nonce.h -- the nonces of requests and aborts, for the pilot and the
 * wallet's other commands.
 */
#ifndef PERCH_PILOT_NONCE_H
#define PERCH_PILOT_NONCE_H

#include <perch/client.h>

/* Add an abort that ends each request up to `now`, and up to `sent_nonce`. */
void nonce_write_abort(struct perch_tx *tx, const struct perch_id *take_off,
	uint64_t sent_nonce, int64_t now);
/* If the ledger has refused a request to land for its nonce, set `*nonce` to
 * the reservation's, and return true. Protocol version 1 does not name it.
 * `status` may be NULL. */
bool nonce_learn(const struct perch_tx_status *status, uint64_t *nonce);

#endif
