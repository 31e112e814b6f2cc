/* tests/unit/endorse.h -- signing certificates in tests. */
#ifndef PERCH_TESTS_UNIT_ENDORSE_H
#define PERCH_TESTS_UNIT_ENDORSE_H

#include <string.h>

#include "ledger/checkpoint.h"

/* Add a node's signature to a certificate, whose signatures are sorted by
 * key. */
static inline void endorse(struct certificate *certificate,
	const struct checkpoint_statement *statement,
	const struct keypair *signer, const struct hash *network)
{
	struct endorsement *list = certificate->endorsements;
	size_t at = certificate->endorsements_count++;
	struct signed_checkpoint checkpoint =
		checkpoint_sign(MESSAGE_CHECKPOINT, statement, signer, network);

	for (; at > 0 &&
		memcmp(&list[at - 1].signer, &checkpoint.signer, KEY_SIZE) > 0;
		at--)
		list[at] = list[at - 1];
	list[at].signer = checkpoint.signer;
	list[at].signature = checkpoint.signature;
}

#endif
