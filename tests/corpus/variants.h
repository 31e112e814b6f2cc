/* corpus/variants.h -- dry runs of transactions that resemble a recorded one.
 *
 * A recorded transaction seldom sits on the very bound of a rule. Its variants
 * do, and they need no room in the corpus. Their digests are recorded, so the
 * choice of variants must never change.
 */
#ifndef PERCH_TESTS_CORPUS_VARIANTS_H
#define PERCH_TESTS_CORPUS_VARIANTS_H

#include "contract/contract.h"

/* Execute and roll back each variant of `tx`: with another value in one field,
 * and with another signer. Then do so with each of the `earlier` transactions,
 * under a new id. Return a hash of all receipts and state roots. */
struct hash variants_digest(struct state *state, const struct tx *tx,
	const struct tx *earlier, size_t earlier_count);

#endif
