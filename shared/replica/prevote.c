/* replica/prevote.c -- the first of the two rounds that make a mined
 * block final.
 *
 * The engine requests this node's prevote of a block (EFFECT_PREVOTE).
 * Prevotes go to all members, and every member passes them on. When a
 * quorum of voters has prevoted one block, this node stores their signatures on
 * disk. Only then does the engine get its EVENT_JUSTIFIED: a node that signs
 * the precommit must be able to send that proof to other nodes even after a
 * power failure.
 */
#include "replica/signatures.h"

#include "base/check.h"

/* Build a certificate from the prevotes of a quorum of voters. Return its
 * size, or 0 if there are too few. A block that changes the members also needs
 * a quorum of the voters before that change. */
static size_t gather(struct replica *replica,
	const struct vote_statement *statement,
	uint8_t out[CERTIFICATE_BYTES_MAX])
{
	struct signers now;
	bool is_change = statement->height == replica->change.height;
	replica_signers(replica, &now);
	return certify_build(replica->prevotes, statement, &now,
		is_change ? &replica->change.before : NULL, out);
}

static void collect(struct replica *replica, const struct key *from,
	const struct signed_vote *prevote, struct replica_effects *out)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	struct signed_vote before;
	bool is_echo = certify_may_be_echo(replica->prevotes, from, prevote);
	enum certify_result result =
		certify_add(replica->prevotes, prevote, &before);

	/* The signer signed two statements at one height. Send both, because
	 * other nodes may have received only one. */
	if (result == CERTIFY_DOUBLE_SIGNED)
		replica_pass_on(replica, REPLICA_PREVOTE, NULL, &before, out);
	if (result == CERTIFY_DOUBLE_SIGNED ||
		(result == CERTIFY_NEW && !is_echo))
		replica_pass_on(replica, REPLICA_PREVOTE, from, prevote, out);

	size_t size = gather(replica, &prevote->statement, bytes);
	if (size == 0 || prevote->statement.height <= replica->justified)
		return;

	replica->justified = prevote->statement.height;
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_JUSTIFIED);
	effect->height = prevote->statement.height;
	effect->bytes = replica_copy_bytes(replica, view_of(bytes, size));
}

void replica_sign_prevote(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	const struct keypair *self = replica->config.self;
	const struct vote_statement statement = {
		.chain = replica->config.engine->chain,
		.height = request->sign.height,
		.hash = request->sign.hash,
		.state_root = request->sign.state_root,
	};
	struct signed_vote prevote;

	if (certify_find(replica->prevotes, statement.height, &self->key,
		    &prevote)) {
		replica_pass_on(replica, REPLICA_PREVOTE, NULL, &prevote, out);
		return;
	}

	prevote = vote_sign(MESSAGE_PREVOTE, &statement, self,
		&replica->config.genesis->network);
	collect(replica, NULL, &prevote, out);
}

enum err replica_prevote(struct replica *replica, const struct tick *tick,
	const struct key *from, struct view message,
	struct replica_effects *out)
{
	struct signed_vote prevote;

	replica_begin(replica, tick, out);
	enum err err = vote_open(&prevote, message);
	if (err != ERR_OK)
		return err;
	if (prevote.statement.chain != replica->config.engine->chain)
		return ERR_NETWORK;

	uint64_t height = prevote.statement.height;
	if (replica_counts_votes(replica, height))
		return replica_on_vote(replica, false, &prevote, out);
	if (!replica->ops->mines)
		return ERR_OK; /* a vote on a block that is final here */
	if (!replica_collects(replica, replica->prevotes, height) ||
		!replica_may_sign(replica, height, &prevote.signer))
		return ERR_OK;

	enum certify_result result =
		certify_classify(replica->prevotes, &prevote);
	if (result == CERTIFY_REPEATED || result == CERTIFY_NOT_NEEDED)
		return ERR_OK;

	err = vote_verify(
		&prevote, MESSAGE_PREVOTE, &replica->config.genesis->network);
	if (err == ERR_OK)
		collect(replica, from, &prevote, out);
	return err;
}

enum err replica_justified(struct replica *replica, const struct tick *tick,
	struct view bytes, struct replica_effects *out)
{
	struct certificate certificate;
	struct signed_vote prevote, before;
	uint8_t again[CERTIFICATE_BYTES_MAX];

	replica_begin(replica, tick, out);
	enum err err = certificate_decode(&certificate, bytes);
	if (err == ERR_OK)
		err = vote_statement_decode(
			&prevote.statement, certificate.statement);
	if (err == ERR_OK && prevote.statement.round > 0)
		return replica_restore_prevotes(
			replica, &certificate, &prevote.statement, out);

	for (size_t i = 0; err == ERR_OK && i < certificate.signatures_count;
		i++) {
		prevote.signer = certificate.signatures[i].signer;
		prevote.signature = certificate.signatures[i].signature;
		err = vote_verify(&prevote, MESSAGE_PREVOTE,
			&replica->config.genesis->network);
		if (err == ERR_OK)
			certify_add(replica->prevotes, &prevote, &before);
	}
	if (err != ERR_OK)
		return err;

	certify_allow_again(replica->prevotes, prevote.statement.height);
	if (gather(replica, &prevote.statement, again) == 0)
		return ERR_OK; /* too few signatures: the voters have changed */
	if (prevote.statement.height > replica->justified)
		replica->justified = prevote.statement.height;

	struct event event = {.type = EVENT_JUSTIFIED};
	event.certified.height = prevote.statement.height;
	event.certified.hash = prevote.statement.hash;
	replica_step(replica, &event, out);
	return ERR_OK;
}
