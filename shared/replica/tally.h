/* replica/tally.h -- collecting signed votes until they are a certificate.
 *
 * A quorum of precommits makes a block final. Before that, a quorum of prevotes
 * justifies a mined block, or releases a lock of the engine `bft`. This module
 * keeps both kinds, and passes them on. It never steps the engine: votes.c does
 * that with its results.
 */
#ifndef PERCH_REPLICA_TALLY_H
#define PERCH_REPLICA_TALLY_H

#include "replica/certify.h"
#include "replica/replica.h"

enum {
	ANSWERS_MAX = 4, /* maximum of answers to a peer in a second */
	ANSWERED_MAX = ANSWERS_MAX * (ENGINE_MEMBERS_MAX + 1),
};

/* A peer that got the signatures of a block, and when it may get them again. */
struct answered {
	uint64_t height;
	struct key to;
	time_ms again_at;
};

struct vote_tally {
	struct certify *precommits;
	uint64_t certified; /* highest block that a quorum signed */
	struct hash certified_hash;
	/* Highest block whose votes would be a quorum here, but name another
	 * voter set. */
	uint64_t doubted;
	struct certify *prevotes;
	uint64_t justified; /* highest block that a quorum prevoted */

	struct answered answered[ANSWERED_MAX];
	uint64_t ask_above; /* final height when ask_at was set */
	time_ms ask_at;     /* when to ask for missing signatures */
	/* After this node has refused a block for its time, it asks for the
	 * newest certificate, and collects votes at any height, until this
	 * time. */
	time_ms seeks_until;
	/* A bit for each node of the genesis: a client has waited for its
	 * signature in vain, and it has sent no precommit since. */
	uint64_t silent;
};

/* Let the tables reuse the slots of the blocks that are final now. */
void tally_note_final(struct replica *replica);
/* True if this node collects signatures for this height. Heights far below the
 * final height are ignored. So are heights far above the tip, unless blocks are
 * mined, or until `seeks_until`. Signatures for a requested certificate are
 * always collected. */
bool tally_collects(const struct replica *replica,
	const struct certify *certify, uint64_t height);
/* True if the engine counts the votes on the block at this height itself. */
bool tally_engine_counts(const struct replica *replica, uint64_t height);
/* True if this statement is from before a restore, and contradicts a block of
 * this node, or could do so later. The last block of the backup may have lost
 * against another one. */
bool tally_is_about_lost_block(
	const struct replica *replica, const struct vote_statement *statement);
/* Send a peer all signatures of the block at `height`. type:
 * REPLICA_EFFECT_PRECOMMIT or REPLICA_EFFECT_PREVOTE. */
void tally_prove(struct replica *replica, enum replica_effect_type type,
	const struct key *to, uint64_t height, struct replica_effects *out);
/* EFFECT_DOUBLE_VOTE: keep two statements of one signer as evidence. */
void tally_report_double_signing(const struct signed_vote *first,
	const struct signed_vote *second, struct replica_effects *out);
/* True if a quorum of the current voters has signed exactly this statement. */
bool tally_has_quorum(
	const struct replica *replica, const struct vote_statement *statement);
/* True if this statement shows that etcd has lost a change of the members that
 * this node has: a quorum of the voters before that change has signed another
 * chain. The change can then never become final. */
bool tally_shows_lost_change(
	const struct replica *replica, const struct vote_statement *statement);
/* True if a certificate of this statement needs the voters before a change of
 * the members, too. Once the change has its proof, they are not asked to sign
 * its final block again: some may have left. */
bool tally_needs_former(
	const struct replica *replica, const struct vote_statement *statement);
/* Build the certificate of a block, and store it. False: too few voters have
 * signed the block. */
bool tally_build_certificate(struct replica *replica,
	const struct vote_statement *statement, bool strict,
	struct replica_effects *out);
/* Answer the clients of a final block that has got no certificate in time. If
 * the block changed the members, too few former voters may be left. The current
 * voters prove it like any old block, but that is no proof of the change. */
void tally_answer_without_former(struct replica *replica,
	const struct vote_statement *statement, struct replica_effects *out);
/* Stop waiting for the genesis' voters that have not signed this statement. */
void tally_note_silent(
	struct replica *replica, const struct vote_statement *statement);
/* A peer has sent a precommit, so its signature is worth a wait again. */
void tally_note_signer(struct replica *replica, const struct key *from);
/* Collect signatures at this height, even if a certificate has already been
 * built for it. */
void tally_want_certificate(struct replica *replica, uint64_t height);
/* EFFECT_SIGN: request this node's precommit, or send it again if it exists. */
void tally_request_signature(struct replica *replica,
	const struct effect *request, struct replica_effects *out);
/* Add a verified precommit; `from` is NULL for this node's own. True: it may
 * have completed a certificate. */
bool tally_add_precommit(struct replica *replica, const struct key *from,
	const struct signed_vote *precommit, struct replica_effects *out);
/* A peer that repeats its signature of a final block lacks those of other
 * nodes: send them. If the block changes the members, sign it, too: perhaps
 * this node got the certificate before the block, and never signed. */
void tally_answer_repeated(struct replica *replica, const struct key *from,
	const struct signed_vote *precommit, struct replica_effects *out);
/* Answer a peer that lacks signatures of the block at `height`: send it the
 * signatures of the newest certified block. */
void tally_answer_query(struct replica *replica, const struct key *from,
	uint64_t height, struct replica_effects *out);
/* Ask the other voters for signatures if blocks are committed, doubted or
 * refused for their time, but none has become final for an election timeout. */
void tally_ask_signatures(struct replica *replica, struct replica_effects *out);
/* Add a verified prevote; `from` is NULL for this node's own. With a quorum,
 * request that their certificate is stored. */
void tally_add_prevote(struct replica *replica, const struct key *from,
	const struct signed_vote *prevote, struct replica_effects *out);
/* EFFECT_PREVOTE: sign a prevote (a first-round vote for a mined block), or
 * send it again. */
void tally_sign_prevote(struct replica *replica, const struct effect *request,
	struct replica_effects *out);
/* Verify and add the prevotes of a stored certificate. */
enum err tally_load_prevotes(struct replica *replica,
	const struct certificate *certificate,
	const struct vote_statement *statement);
/* Mark a block as justified. False: too few of today's voters prevoted it. */
bool tally_justify(
	struct replica *replica, const struct vote_statement *statement);
/* Return the type of message under which a vote is signed. */
enum message_type tally_message_type(const struct engine_vote *vote);
/* EFFECT_VOTE: sign this node's vote, and send it to all members. False: this
 * node does not have the block. */
bool tally_sign_vote(struct replica *replica, const struct effect *request,
	struct engine_vote *own, struct replica_effects *out);
/* EFFECT_PASS_VOTE: send another member's vote to a peer. */
void tally_pass_vote(const struct effect *request, struct replica_effects *out);
/* EFFECT_COLLECT: add a vote to the certificate of a block. */
void tally_keep_vote(struct replica *replica, const struct effect *request,
	struct replica_effects *out);

#endif
