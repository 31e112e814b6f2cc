/* ledger/dry_run.h -- the signature of a transaction that is only simulated.
 *
 * An evaluator could submit a transaction that it was asked about. So a client
 * signs a dry run for a network that does not exist, and every node refuses it.
 */
#ifndef PERCH_LEDGER_DRY_RUN_H
#define PERCH_LEDGER_DRY_RUN_H

#include "crypto/crypto.h"

/* Return the id that replaces `network` in the signature of a dry run. */
static inline struct hash dry_run_network(const struct hash *network)
{
	return hash_bytes(view_of(network, sizeof(*network)));
}

#endif
