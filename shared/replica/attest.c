/* replica/attest.c -- the first of the two rounds that make a mined
 * block final.
 *
 * The engine requests this node's attestation of a block (EFFECT_ATTEST).
 * Attestations go to all members, and every member passes them on. When a
 * quorum of voters has attested one block, this node stores their signatures on
 * disk. Only then does the engine get its EVENT_JUSTIFIED: a node that signs
 * the checkpoint must be able to send that proof to other nodes even after a
 * power failure.
 */
#include "replica/signatures.h"

#include "base/check.h"

/* Build a certificate from the attestations of a quorum of voters. Return its
 * size, or 0 if there are too few. A block that changes the members also needs
 * a quorum of the voters before that change. */
static size_t gather(struct replica *replica,
	const struct checkpoint_statement *statement,
	uint8_t out[CERTIFICATE_BYTES_MAX])
{
	struct signers now;
	bool is_change = statement->height == replica->change.height;
	replica_signers(replica, &now);
	return certify_build(replica->attestations, statement, &now,
		is_change ? &replica->change.before : NULL, out);
}

static void collect(struct replica *replica, const struct key *from,
	const struct signed_checkpoint *attestation, struct outputs *out)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	struct signed_checkpoint before;
	bool is_echo =
		certify_may_be_echo(replica->attestations, from, attestation);
	enum certify_result result =
		certify_add(replica->attestations, attestation, &before);

	/* The signer signed two statements at one height. Send both, because
	 * other nodes may have received only one. */
	if (result == CERTIFY_DOUBLE_SIGNED)
		replica_pass_on(
			replica, OUTPUT_ATTESTATION, NULL, &before, out);
	if (result == CERTIFY_DOUBLE_SIGNED ||
		(result == CERTIFY_NEW && !is_echo))
		replica_pass_on(
			replica, OUTPUT_ATTESTATION, from, attestation, out);

	size_t size = gather(replica, &attestation->statement, bytes);
	if (size == 0 || attestation->statement.height <= replica->justified)
		return;

	replica->justified = attestation->statement.height;
	struct output *output = outputs_add(out, OUTPUT_JUSTIFIED);
	output->height = attestation->statement.height;
	output->bytes = replica_copy_bytes(replica, view_of(bytes, size));
}

void replica_attest(struct replica *replica, const struct effect *effect,
	struct outputs *out)
{
	const struct keypair *self = replica->config.self;
	const struct checkpoint_statement statement = {
		.chain = replica->config.engine->chain,
		.height = effect->sign.height,
		.hash = effect->sign.hash,
		.state_root = effect->sign.state_root,
	};
	struct signed_checkpoint attestation;

	if (certify_find(replica->attestations, statement.height, &self->key,
		    &attestation)) {
		replica_pass_on(
			replica, OUTPUT_ATTESTATION, NULL, &attestation, out);
		return;
	}

	attestation = checkpoint_sign(MESSAGE_ATTESTATION, &statement, self,
		&replica->config.genesis->network);
	collect(replica, NULL, &attestation, out);
}

enum err replica_attestation(struct replica *replica, const struct tick *tick,
	const struct key *from, struct view message, struct outputs *out)
{
	struct signed_checkpoint attestation;

	replica_begin(replica, tick, out);
	enum err err = checkpoint_open(&attestation, message);
	if (err != ERR_OK)
		return err;
	if (attestation.statement.chain != replica->config.engine->chain)
		return ERR_NETWORK;

	uint64_t height = attestation.statement.height;
	if (replica_counts_votes(replica, height))
		return replica_on_vote(replica, false, &attestation, out);
	if (!replica->ops->mines)
		return ERR_OK; /* a vote on a block that is final here */
	if (!replica_collects(replica, replica->attestations, height) ||
		!replica_may_sign(replica, height, &attestation.signer))
		return ERR_OK;

	enum certify_result result =
		certify_classify(replica->attestations, &attestation);
	if (result == CERTIFY_REPEATED || result == CERTIFY_NOT_NEEDED)
		return ERR_OK;

	err = checkpoint_verify(&attestation, MESSAGE_ATTESTATION,
		&replica->config.genesis->network);
	if (err == ERR_OK)
		collect(replica, from, &attestation, out);
	return err;
}

enum err replica_justified(struct replica *replica, const struct tick *tick,
	struct view bytes, struct outputs *out)
{
	struct certificate certificate;
	struct signed_checkpoint attestation, before;
	uint8_t again[CERTIFICATE_BYTES_MAX];

	replica_begin(replica, tick, out);
	enum err err = certificate_decode(&certificate, bytes);
	if (err == ERR_OK)
		err = checkpoint_statement_decode(
			&attestation.statement, certificate.statement);
	if (err == ERR_OK && attestation.statement.round > 0)
		return replica_restore_prevotes(
			replica, &certificate, &attestation.statement, out);

	for (size_t i = 0; err == ERR_OK && i < certificate.endorsements_count;
		i++) {
		attestation.signer = certificate.endorsements[i].signer;
		attestation.signature = certificate.endorsements[i].signature;
		err = checkpoint_verify(&attestation, MESSAGE_ATTESTATION,
			&replica->config.genesis->network);
		if (err == ERR_OK)
			certify_add(
				replica->attestations, &attestation, &before);
	}
	if (err != ERR_OK)
		return err;

	certify_allow_again(
		replica->attestations, attestation.statement.height);
	if (gather(replica, &attestation.statement, again) == 0)
		return ERR_OK; /* too few signatures: the voters have changed */
	if (attestation.statement.height > replica->justified)
		replica->justified = attestation.statement.height;

	struct event event = {.type = EVENT_JUSTIFIED};
	event.certified.height = attestation.statement.height;
	event.certified.hash = attestation.statement.hash;
	replica_step(replica, &event, out);
	return ERR_OK;
}
