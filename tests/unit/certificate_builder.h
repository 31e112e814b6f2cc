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

/* Return an encoded certificate. It is valid until the next call. */
static inline struct view signed_certificate(
	const struct vote_statement *statement, const struct keypair *signers,
	size_t count, const struct hash *network)
{
	static uint8_t out[CERTIFICATE_BYTES_MAX];
	uint8_t bytes[VOTE_STATEMENT_BYTES_MAX];
	struct certificate certificate = {
		.statement = view_of(bytes,
			vote_statement_encode(bytes, sizeof(bytes), statement)),
	};

	for (size_t i = 0; i < count; i++)
		add_signature(&certificate, statement, &signers[i], network);
	return view_of(out, certificate_encode(out, sizeof(out), &certificate));
}

#endif
