/* replica/certify.h -- collecting votes until they certify a block.
 *
 * A vote is a node's signed statement that a block is final, or its support
 * in one round of the engine `bft`. There is a slot for each of a few heights:
 * the newest ones, and those whose certificate was requested. A slot keeps one
 * vote for each signer: the one of the latest round. Round 0, "final", is
 * later than all others. A vote with a voter set and one without cannot be in
 * one certificate, so a signer may have one of each. The caller verifies
 * signatures before it adds them. This table also detects a node that signs two
 * blocks at one height and round.
 */
#ifndef PERCH_REPLICA_CERTIFY_H
#define PERCH_REPLICA_CERTIFY_H

#include "ledger/vote.h"

enum {
	CERTIFY_SIGNERS_MAX = 16,
	CERTIFY_CASES_MAX = 16, /* max. double signings reported per signer */
};

struct certify; /* opaque; in certify_bytes() bytes of zeroed memory */

size_t certify_bytes(size_t heights_max);
struct certify *certify_init(void *memory, size_t heights_max);

enum certify_result {
	CERTIFY_NEW,
	/* Stored already, from a double signer, or of an earlier round. */
	CERTIFY_REPEATED,
	CERTIFY_DOUBLE_SIGNED, /* signer's second block in this round */
	CERTIFY_NOT_NEEDED,    /* this block already has its certificate */
	/* The signer's statement of a later round replaced the earlier one, or
	 * its statement with a voter set replaced an unsettled one. Or another
	 * statement of that round replaced the first one: other nodes signed
	 * it, too, so it may complete their quorum. */
	CERTIFY_REPLACED,
	CERTIFY_FULL, /* too many signers at this height */
};

/* Keep a slot for this height, because its certificate is requested. */
void certify_add_height(struct certify *certify, uint64_t height);
bool certify_has_height(const struct certify *certify, uint64_t height);

/* Note that every block up to `height` is final. When such heights fill more
 * than half of the slots, their slots are reused first, unless a certificate is
 * still awaited. */
void certify_set_final(struct certify *certify, uint64_t height);

/* Classify a vote without adding it. CERTIFY_REPEATED,
 * CERTIFY_NOT_NEEDED: the caller need not verify its signature. */
enum certify_result certify_classify(
	const struct certify *certify, const struct signed_vote *vote);

/* True if this vote may be circulating among the nodes: `from` is not its
 * signer, and the table has dropped a vote of that signer at this height or
 * above. Do not pass it on, or nodes with full tables send it to each other for
 * ever. A copy from the signer is always passed on, so that it cannot hide
 * double signing. `from` is NULL for this node's own vote. */
bool certify_may_be_echo(const struct certify *certify, const struct key *from,
	const struct signed_vote *vote);

/* Add a verified vote. If no slot is free, drop the votes of
 * another height. CERTIFY_DOUBLE_SIGNED: `before` is the signer's first
 * statement; this is returned once for a signer and height. Of the two
 * statements, the table keeps one that other nodes signed, too, so that their
 * signatures can still reach a quorum here. */
enum certify_result certify_add(struct certify *certify,
	const struct signed_vote *vote, struct signed_vote *before);

/* Withdraw the CERTIFY_DOUBLE_SIGNED that certify_add has just returned for
 * this signer. The two votes are no evidence, and must not count towards the
 * signer's CERTIFY_CASES_MAX. */
void certify_excuse(struct certify *certify, const struct key *signer);

/* Build a certificate of this statement once enough of `signers` have signed
 * it. Return its size, or 0. Signatures of other nodes are left out. `also` (or
 * NULL): a second group of which enough must have signed, such as the genesis'
 * voters when other nodes vote now. Each certificate is returned only once,
 * unless certify_allow_again is called. A final block needs no certificate of
 * another round. */
size_t certify_build(struct certify *certify,
	const struct vote_statement *statement, const struct signers *signers,
	const struct signers *also, uint8_t out[CERTIFICATE_BYTES_MAX]);
void certify_allow_again(struct certify *certify, uint64_t height);
/* Drop the votes of a height, because the caller is about to add the votes that
 * it has chosen for the certificate. */
void certify_clear(struct certify *certify, uint64_t height);

/* Return the kept votes of a height one by one. False: no more. */
bool certify_next(const struct certify *certify, uint64_t height,
	size_t *cursor, struct signed_vote *out);
/* True if this signer's signature under exactly this statement is kept. */
bool certify_has(const struct certify *certify,
	const struct vote_statement *statement, const struct key *signer);
/* Find the vote of this signer at this height: of two, the one with a voter
 * set. False: none is kept. */
bool certify_find(const struct certify *certify, uint64_t height,
	const struct key *signer, struct signed_vote *out);

#endif
