/* tests/unit/certificate_builder.h -- signing certificates in tests. */
#ifndef PERCH_TESTS_UNIT_CERTIFICATE_BUILDER_H
#define PERCH_TESTS_UNIT_CERTIFICATE_BUILDER_H

#include <string.h>

#include "ledger/vote.h"

/* Add a node's signature to a certificate, whose signatures are sorted by
 * key. */
static inline void add_signature(struct certificate *certificate,
	const struct vote_statement *statement, const struct keypair *signer,
	const struct hash *network)
{
	struct commit_signature *list = certificate->signatures;
	size_t at = certificate->signatures_count++;
	struct signed_vote precommit =
		vote_sign(MESSAGE_PRECOMMIT, statement, signer, network);

	for (; at > 0 &&
		memcmp(&list[at - 1].signer, &precommit.signer, KEY_SIZE) > 0;
		at--)
		list[at] = list[at - 1];
	list[at].signer = precommit.signer;
	list[at].signature = precommit.signature;
}

#endif
