/* ledger/trial.h -- the signature of a transaction that is only simulated.
 *
 * An evaluator could submit a transaction that it was asked about. So a client
 * signs a trial for a network that does not exist, and every node refuses it.
 */
#ifndef PERCH_LEDGER_TRIAL_H
#define PERCH_LEDGER_TRIAL_H

#include "crypto/crypto.h"

/* Return the id that replaces `network` in the signature of a trial. */
static inline struct hash trial_network(const struct hash *network)
{
	return hash_bytes(view_of(network, sizeof(*network)));
}

#endif
