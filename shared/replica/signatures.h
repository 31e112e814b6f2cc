/* replica/signatures.h -- prevotes and precommits: the two kinds of
 * signed statements that a replica makes, collects and passes on.
 */
#ifndef PERCH_REPLICA_SIGNATURES_H
#define PERCH_REPLICA_SIGNATURES_H

#include "replica/replica_state.h"

/* ---- precommit.c ---- */

/* EFFECT_SIGN: sign a precommit (a vote to make a block final), or send it
 * again. */
void replica_sign(struct replica *replica, const struct effect *request,
	struct replica_effects *out);
/* Send a peer all signatures of the block at `height`. type: REPLICA_PRECOMMIT
 * or REPLICA_PREVOTE. */
void replica_prove(struct replica *replica, enum replica_effect_type type,
	const struct key *to, uint64_t height, struct replica_effects *out);
/* Ask the other voters for signatures if blocks are committed, but none has
 * become final for an election timeout. */
void replica_ask_signatures(
	struct replica *replica, struct replica_effects *out);
/* Send a signed statement to every member except this node and `from` (or
 * NULL). type: REPLICA_PRECOMMIT or REPLICA_PREVOTE. */
void replica_pass_on(struct replica *replica, enum replica_effect_type type,
	const struct key *from, const struct signed_vote *precommit,
	struct replica_effects *out);
/* True if this node collects signatures for this height. Heights far below the
 * final height are ignored. So are heights far above the tip, unless blocks are
 * mined. Signatures for a requested certificate are always collected. */
bool replica_collects(const struct replica *replica,
	const struct certify *certify, uint64_t height);

/* EFFECT_COLLECT: add a precommit to the certificate of a block. */
void replica_collect(struct replica *replica, const struct effect *request,
	struct replica_effects *out);
/* EFFECT_DOUBLE_VOTE: keep two statements of one signer as evidence. */
void replica_report_double_signing(struct replica *replica,
	const struct signed_vote *first, const struct signed_vote *second,
	struct replica_effects *out);
/* Encode a signed statement in memory that is valid until the next step. */
struct view replica_encode(
	struct replica *replica, const struct signed_vote *precommit);

/* ---- vote.c ---- */

/* Carry out one of the effects that concern votes in rounds. */
void replica_carry_out_vote(struct replica *replica,
	const struct effect *request, struct replica_effects *out);
/* Give the engine the prevotes of such a proof. */
enum err replica_restore_prevotes(struct replica *replica,
	const struct certificate *certificate,
	const struct vote_statement *statement, struct replica_effects *out);
/* True if the engine counts the votes on the block at this height itself. */
bool replica_counts_votes(const struct replica *replica, uint64_t height);
/* Verify a vote that has arrived, and give it to the engine. */
enum err replica_on_vote(struct replica *replica, bool precommit,
	const struct signed_vote *body, struct replica_effects *out);

/* ---- prevote.c ---- */

/* EFFECT_PREVOTE: sign a prevote (a first-round vote for a mined block), or
 * send it again. */
void replica_sign_prevote(struct replica *replica, const struct effect *request,
	struct replica_effects *out);

#endif
