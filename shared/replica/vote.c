/* replica/vote.c -- votes in rounds, for the engine `bft`.
 *
 * These votes are prevotes and precommits, and each names a round. The engine
 * counts the votes on the next two heights. A node that is behind fetches
 * blocks above these. It collects the precommits on them like any other
 * precommit.
 */
#include "replica/signatures.h"

#include <string.h>

#include "base/check.h"

static enum message_type type_of(const struct engine_vote *vote)
{
	return vote->precommit ? MESSAGE_PRECOMMIT : MESSAGE_PREVOTE;
}

static enum replica_effect_type effect_of(const struct engine_vote *vote)
{
	return vote->precommit ? REPLICA_PRECOMMIT : REPLICA_PREVOTE;
}

static void sign_vote(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	struct block_ref block;
	struct engine_vote *own = &replica->own_votes[replica->own_vote_count];

	CHECK(replica->own_vote_count < OWN_VOTES_MAX);
	if (!replica_open_recent(replica, request->vote.height, &block)) {
		/* Only its state was fetched. Other nodes have the block. */
		CHECK(request->vote.height <= replica->final);
		return;
	}

	CHECK(hash_equal(&block.hash, &request->vote.hash));
	struct vote_statement statement = statement_of(&block);
	statement.round = request->vote.round;
	own->precommit = request->vote.precommit;
	own->body = vote_sign(type_of(own), &statement, replica->config.self,
		&replica->config.genesis->network);
	replica->own_vote_count++;

	replica_pass_on(replica, effect_of(own), NULL, &own->body, out);
}

static void pass_vote(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	const struct engine_vote *vote = &request->given.vote;
	struct replica_effect *effect =
		replica_effects_add(out, effect_of(vote));
	effect->to = request->given.to;
	effect->bytes = replica_encode(replica, &vote->body);
	effect->height = vote->body.statement.height;
}

bool replica_counts_votes(const struct replica *replica, uint64_t height)
{
	return replica->ops->needs_vote != NULL &&
	       (height == replica->final + 1 ||
		       (height == replica->final + 2 &&
			       height > chain_tip(replica->chain).height));
}

enum err replica_on_vote(struct replica *replica, bool precommit,
	const struct signed_vote *body, struct replica_effects *out)
{
	const struct engine_ops *engine = replica->ops;
	const struct engine_vote vote = {.precommit = precommit, .body = *body};
	if (!engine->needs_vote(replica->engine, &vote))
		return ERR_OK;
	enum err err = vote_verify(
		body, type_of(&vote), &replica->config.genesis->network);
	if (err != ERR_OK)
		return err;
	struct event event = {.type = EVENT_VOTE, .vote.vote = &vote};
	replica_step(replica, &event, out);
	replica_finish_step(replica, out);
	return ERR_OK;
}

static void keep_prevote(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	const struct signed_vote *vote = &request->given.vote.body;
	struct signed_vote before;
	struct signers signers;
	uint8_t bytes[CERTIFICATE_BYTES_MAX];

	if (request->given.first)
		certify_clear(replica->prevotes, vote->statement.height);
	certify_add(replica->prevotes, vote, &before);
	if (!request->given.last)
		return;

	/* The newest block may be the one that has this proof. Its change of
	 * the members does not concern its own votes. */
	replica_signers(replica, &signers);
	if (vote->statement.height == replica->change.height)
		signers = replica->change.before;
	size_t size = certify_build(
		replica->prevotes, &vote->statement, &signers, NULL, bytes);
	if (size == 0)
		return;

	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_JUSTIFIED);
	effect->height = vote->statement.height;
	effect->bytes = replica_copy_bytes(replica, view_of(bytes, size));
}

enum err replica_restore_prevotes(struct replica *replica,
	const struct certificate *certificate,
	const struct vote_statement *statement, struct replica_effects *out)
{
	enum err err = ERR_OK;

	if (!replica_counts_votes(replica, statement->height))
		return ERR_OK; /* that height was decided meanwhile */

	struct event event = {
		.type = EVENT_JUSTIFIED,
		.certified.height = statement->height,
		.certified.hash = statement->hash,
		.certified.round = statement->round,
	};
	/* The engine counts only votes of rounds that it still needs. */
	replica_step(replica, &event, out);

	for (size_t i = 0; err == ERR_OK && i < certificate->signatures_count;
		i++) {
		const struct commit_signature *by = &certificate->signatures[i];
		const struct signed_vote vote = {
			.statement = *statement,
			.signer = by->signer,
			.signature = by->signature,
		};
		err = replica_on_vote(replica, false, &vote, out);
	}
	return err;
}

void replica_carry_out_vote(struct replica *replica,
	const struct effect *request, struct replica_effects *out)
{
	if (request->type == EFFECT_VOTE)
		sign_vote(replica, request, out);
	else if (request->type == EFFECT_PASS_VOTE)
		pass_vote(replica, request, out);
	else if (request->type == EFFECT_DOUBLE_VOTE)
		replica_report_double_signing(replica, &request->double_vote[0],
			&request->double_vote[1], out);
	else if (request->given.vote.precommit)
		replica_collect(replica, request, out);
	else
		keep_prevote(replica, request, out);
}
