/* ledger/vote.h -- signed votes, and the certificates and evidence
 * that are made of them.
 *
 * A precommit is a node's signed statement that a block is final, or its vote
 * for the block in one round of the engine `bft`. Signatures of M of N nodes
 * under the same statement are a certificate, which can be verified without a
 * network. Statements of different rounds differ, so their signatures never
 * count together. Two different blocks that one key signed for one height
 * and round are evidence against that key. The type name `precommit` is part
 * of the signed bytes, so the signature is invalid for any other message.
 *
 * Honest voters can sign a block that is lost later. These signatures are too
 * few among the block's voters, but may be a quorum of other ones: 3 of 6 are
 * not enough, and 3 of 4 are. So where nodes may lie, a vote names its voter
 * set, and counts for no other one. A signature under a block that is already
 * final needs no such limit.
 */
#ifndef PERCH_LEDGER_VOTE_H
#define PERCH_LEDGER_VOTE_H

#include "gen/vote.h"
#include "gen/table.h"
#include "ledger/block.h"

enum { SIGNERS_MAX = 64 };

/* The voters, whose signatures count by weight. Each weight is 1, except with
 * the engine `bft` if the ledger says otherwise. */
struct signers {
	size_t needed; /* weight of the signatures that a certificate needs */
	size_t count;
	struct key keys[SIGNERS_MAX];
	uint32_t weights[SIGNERS_MAX];
};

/* Return how many voters decide an election, a commit or a certificate. Any two
 * such groups share at least max_faulty + 1 voters, so at least one honest one.
 * That is the ceiling of (voters + max_faulty + 1) / 2, but at most all voters.
 */
size_t quorum_of(size_t voters, size_t max_faulty);
/* Return the weight of a quorum if votes count by weight. Any `max_faulty` of
 * the voters may lie, so the formula has the sum of the weights in place of
 * voters, and that of the `max_faulty` greatest ones in place of max_faulty. */
size_t quorum_of_weights(
	const uint32_t *weights, size_t count, size_t max_faulty);
/* Return the sum of the weights, minus three times that of the `max_faulty`
 * greatest ones; INT64_MIN if no vote counts. Above 0, no `max_faulty` voters
 * have a third of all votes. Otherwise they could stop the network. */
int64_t weights_margin(
	const uint32_t *weights, size_t count, size_t max_faulty);

bool signers_have(const struct signers *signers, const struct key *key);
/* Return the weight of this key's signature; 0: it does not count. */
size_t signers_weight(const struct signers *signers, const struct key *key);
/* Add a voter, or change its weight; remove a voter, if it is in the list. Call
 * signers_set_needed afterwards. */
void signers_set(
	struct signers *signers, const struct key *key, uint32_t weight);
void signers_remove(struct signers *signers, const struct key *key);
void signers_set_needed(struct signers *signers, size_t max_faulty);
/* True if signatures of this weight are enough for a certificate. */
bool signers_suffice(const struct signers *signers, size_t weight);
/* Return the id of this voter set (protocol.md, section 8). It depends on the
 * keys that have a weight and on their weights, but not on their order. */
struct id signers_id(const struct signers *signers);

struct signed_vote {
	struct vote_statement statement;
	struct key signer;
	struct signature signature;
};

/* Return the statement that a block is final (round 0). */
struct vote_statement statement_of(const struct block_ref *block);
/* Return the statement that a message has in its fields `round`, `voter_set`
 * and `voter_set_count`, and in the header of this block. */
struct vote_statement statement_in_round(const struct block_ref *block,
	uint64_t round, const struct id *voter_set, size_t voter_set_count);
/* True if the statement names this voter set, or none. */
bool statement_counts_for(
	const struct vote_statement *statement, const struct id *voter_set);
/* True if the voter set's id is all zero, because the signer does not know yet
 * which changes of the voters are final. No client has this set. The statement
 * counts only for a node that has executed the block, and so can count with
 * each set on the way there. */
bool statement_is_unsettled(const struct vote_statement *statement);
/* True if both statements are about the same block, in any rounds and with any
 * voter sets. */
bool statement_same_block(
	const struct vote_statement *a, const struct vote_statement *b);
bool statement_equal(
	const struct vote_statement *a, const struct vote_statement *b);

/* Sign or verify a statement. type: MESSAGE_PRECOMMIT, or MESSAGE_PREVOTE
 * for the first of the two votes on a block in the engines `pow` and `bft`. The
 * type is part of the signed bytes, so a prevote never counts as a
 * precommit. */
struct signed_vote vote_sign(enum message_type type,
	const struct vote_statement *statement, const struct keypair *pair,
	const struct hash *network);
MUST_CHECK enum err vote_verify(const struct signed_vote *vote,
	enum message_type type, const struct hash *network);

/* Encode a signed precommit or prevote: both messages have the same form.
 * `out` holds PRECOMMIT_BYTES_MAX. Return the size. */
size_t vote_to_bytes(
	uint8_t out[PRECOMMIT_BYTES_MAX], const struct signed_vote *vote);
/* Decode a signed precommit or prevote without verifying the signature.
 * ERR_ENCODING, ERR_LENGTH. */
MUST_CHECK enum err vote_open(struct signed_vote *out, struct view bytes);

/* Verify a list of signatures under one encoded vote_statement. Every
 * signature must be valid, and the keys must ascend. Those in `signers` must
 * have the weight signers->needed; other keys do no harm. Errors: ERR_ENCODING:
 * wrong order; ERR_SIGNATURE: one is invalid; ERR_SIGNERS: too little weight.
 */
MUST_CHECK enum err commit_signatures_verify(struct view statement,
	const struct commit_signature *signatures, size_t count,
	const struct hash *network, const struct signers *signers);
/* The same for a statement that is not encoded. Both functions ignore its voter
 * set, so they alone do not prove that the block is final. */
MUST_CHECK enum err statement_signed_by(const struct vote_statement *statement,
	const struct commit_signature *signatures, size_t count,
	const struct hash *network, const struct signers *signers);
/* Verify that a block is final. Errors: those of commit_signatures_verify, and
 * ERR_SIGNERS if the statement names another voter set. */
MUST_CHECK enum err statement_verify(const struct vote_statement *statement,
	const struct commit_signature *signatures, size_t count,
	const struct hash *network, const struct signers *signers);

/* Decode a certificate and its statement, without verifying the signatures.
 * ERR_ENCODING, ERR_LENGTH. */
MUST_CHECK enum err certificate_open(struct certificate *out,
	struct vote_statement *statement, struct view bytes);
/* Encode a block and its certificate as the message `certified`. Return the
 * size, or 0 if the certificate is malformed. */
size_t certified_build(uint8_t out[CERTIFIED_BYTES_MAX], struct view block,
	struct view certificate);
/* Verify a certificate, and set `out` to the statement that it certifies.
 * Errors: see statement_verify. */
MUST_CHECK enum err certificate_verify(struct vote_statement *out,
	const struct certificate *certificate, const struct hash *network,
	const struct signers *signers);

/* Verify that one key signed two different blocks for the same chain, height
 * and round: two precommits or, if the round is not 0, two prevotes. Otherwise
 * return ERR_ENCODING or ERR_SIGNATURE. */
MUST_CHECK enum err double_signing_verify(
	const struct double_signing *evidence, const struct hash *network);

#endif
