/* replica/votes.c -- prevotes and precommits on their way to the engine.
 *
 * The engine `bft` counts the votes on the next two heights itself. All other
 * votes go to the tally, and the engine gets only their result. A quorum of
 * prevotes is stored before the engine gets its EVENT_JUSTIFIED: a node that
 * precommits must be able to send that proof even after a power failure.
 */
#include "replica/votes.h"

#include "base/check.h"
#include "consensus/entries.h"
#include "contract/governance/node_change.h"
#include "replica/replica_state.h"
#include "replica/upkeep.h"

static void certify(struct replica *replica,
	const struct vote_statement *statement, bool strict,
	struct replica_effects *out)
{
	/* The blocks below this height decide who the voters are. Without them,
	 * this node cannot count the precommits. The peer sends them again. */
	if (tally_engine_counts(replica, replica->ledger.final + 1) &&
		statement->height > chain_tip(replica->ledger.chain).height)
		return;
	if (!tally_build_certificate(replica, statement, strict, out)) {
		/* With the voters of a lost change, this node would never
		 * accept a certificate of the chain that has replaced it. */
		if (!replica->halted &&
			tally_shows_lost_change(replica, statement)) {
			replica_effects_add(out, REPLICA_EFFECT_REPLAY)
				->height = replica->ledger.final;
			replica->halted = true;
		}
		return;
	}
	/* votes_count_again may need more signatures than these. */
	if (!replica->host.ops->mines &&
		statement->height > chain_tip(replica->ledger.chain).height)
		certify_add_height(
			replica->tally.precommits, statement->height);

	struct event event = {.type = EVENT_CERTIFIED};
	event.certified.height = statement->height;
	event.certified.hash = statement->hash;
	host_step(replica, &event, out);
}

/* Count the signatures that the tally has for this height. */
static void certify_at(
	struct replica *replica, uint64_t height, struct replica_effects *out)
{
	struct signed_vote vote;
	size_t cursor = 0;

	while (!replica->halted && height > replica->ledger.final &&
		certify_next(replica->tally.precommits, height, &cursor, &vote))
		certify(replica, &vote.statement, false, out);
}

void votes_count_again(
	struct replica *replica, uint64_t above, struct replica_effects *out)
{
	uint64_t tip = chain_tip(replica->ledger.chain).height;
	const struct vote_tally *tally = &replica->tally;
	uint64_t signed_to = tally->certified > tally->doubted
				     ? tally->certified
				     : tally->doubted;
	uint64_t height = tip < signed_to ? tip : signed_to;
	size_t count = out->count;

	if (replica->host.ops->needs_vote != NULL)
		return; /* `bft` gets no certificate before its block */
	/* The highest certificate is enough. */
	for (; height > above && out->count == count; height--) {
		certify_allow_again(replica->tally.precommits, height);
		certify_at(replica, height, out);
	}
}

void votes_certify(struct replica *replica,
	const struct vote_statement *statement, bool strict,
	struct replica_effects *out)
{
	tally_want_certificate(replica, statement->height);
	certify(replica, statement, strict, out);
}

static void collect(struct replica *replica, const struct key *from,
	const struct signed_vote *precommit, struct replica_effects *out)
{
	const struct vote_statement *statement = &precommit->statement;

	if (tally_add_precommit(replica, from, precommit, out))
		certify(replica, statement,
			gather_awaits(&replica->gather, statement->height),
			out);
}

void votes_add_own(struct replica *replica, const struct signed_vote *own,
	struct replica_effects *out)
{
	CHECK(key_equal(&own->signer, &replica->config.self->key));
	collect(replica, NULL, own, out);
}

/* Verify a vote that has arrived, and give it to the engine. `from`: the member
 * that has sent it, or NULL. The engine itself verifies a member's own prevote.
 */
static enum err on_vote(struct replica *replica, const struct key *from,
	bool precommit, const struct signed_vote *body,
	struct replica_effects *out)
{
	const struct engine_ops *engine = replica->host.ops;
	const struct engine_vote vote = {
		.precommit = precommit,
		.is_unverified = !precommit && from != NULL &&
				 key_equal(from, &body->signer),
		.body = *body,
	};
	if (!engine->needs_vote(replica->host.engine, &vote))
		return ERR_OK;

	/* The engine counts with the voters of the next block, also for the one
	 * after it. If they change, the peer sends its vote again. */
	struct id voters = ledger_voter_set(replica, replica->ledger.final + 1);
	if (!statement_counts_for(&body->statement, &voters))
		return ERR_OK;

	enum err err = vote.is_unverified
			       ? ERR_OK
			       : vote_verify(body, tally_message_type(&vote),
					 &replica->config.genesis->network);
	if (err != ERR_OK)
		return err;
	struct event event = {.type = EVENT_VOTE, .vote.vote = &vote};
	host_step(replica, &event, out);
	upkeep(replica, out);
	return ERR_OK;
}

enum err votes_on_precommit(struct replica *replica, const struct key *from,
	struct view message, struct replica_effects *out)
{
	struct signed_vote precommit;

	enum err err = vote_open(&precommit, message);
	if (err != ERR_OK)
		return err;
	if (precommit.statement.chain != replica->config.engine->chain)
		return ERR_NETWORK;

	if (tally_is_about_lost_block(replica, &precommit.statement))
		return ERR_OK;
	if (precommit.statement.round > 0 &&
		tally_engine_counts(replica, precommit.statement.height))
		return on_vote(replica, from, true, &precommit, out);

	if (!tally_collects(replica, replica->tally.precommits,
		    precommit.statement.height))
		return ERR_OK;

	enum certify_result result =
		certify_classify(replica->tally.precommits, &precommit);
	if (result == CERTIFY_REPEATED) {
		tally_answer_repeated(replica, from, &precommit, out);
		/* A block may have changed the members since this signature
		 * first arrived, so fewer signatures may be enough now. */
		if (precommit.statement.height > replica->ledger.final)
			certify(replica, &precommit.statement, false, out);
	}
	if (result == CERTIFY_REPEATED || result == CERTIFY_NOT_NEEDED)
		return ERR_OK;

	/* A signature of a non-voter is no error: its signer may have become a
	 * voter by a block that is not here yet. */
	if (!ledger_may_sign(
		    replica, precommit.statement.height, &precommit.signer))
		return ERR_OK;
	err = vote_verify(&precommit, MESSAGE_PRECOMMIT,
		&replica->config.genesis->network);
	if (err != ERR_OK)
		return err;

	collect(replica, from, &precommit, out);
	return ERR_OK;
}

enum err votes_on_prevote(struct replica *replica, const struct key *from,
	struct view message, struct replica_effects *out)
{
	struct signed_vote prevote;

	enum err err = vote_open(&prevote, message);
	if (err != ERR_OK)
		return err;
	if (prevote.statement.chain != replica->config.engine->chain)
		return ERR_NETWORK;

	uint64_t height = prevote.statement.height;
	if (tally_engine_counts(replica, height))
		return on_vote(replica, from, false, &prevote, out);
	if (!replica->host.ops->mines)
		return ERR_OK; /* a vote on a block that is final here */
	if (!tally_collects(replica, replica->tally.prevotes, height) ||
		!ledger_may_sign(replica, height, &prevote.signer))
		return ERR_OK;

	enum certify_result result =
		certify_classify(replica->tally.prevotes, &prevote);
	if (result == CERTIFY_REPEATED || result == CERTIFY_NOT_NEEDED)
		return ERR_OK;

	err = vote_verify(
		&prevote, MESSAGE_PREVOTE, &replica->config.genesis->network);
	if (err == ERR_OK)
		tally_add_prevote(replica, from, &prevote, out);
	return err;
}

/* ---- stored certificates ---- */

enum err votes_on_certificate(
	struct replica *replica, struct view bytes, struct replica_effects *out)
{
	const struct hash *network = &replica->config.genesis->network;
	struct certificate certificate;
	struct signed_vote precommit;

	enum err err =
		certificate_open(&certificate, &precommit.statement, bytes);
	if (err == ERR_OK &&
		precommit.statement.chain != replica->config.engine->chain)
		err = ERR_NETWORK;

	for (size_t i = 0; err == ERR_OK && i < certificate.signatures_count;
		i++) {
		precommit.signer = certificate.signatures[i].signer;
		precommit.signature = certificate.signatures[i].signature;
		err = vote_verify(&precommit, MESSAGE_PRECOMMIT, network);
		if (err == ERR_OK)
			collect(replica, &precommit.signer, &precommit, out);
	}
	return err;
}

static enum err verify_change(const struct replica *replica,
	const struct node_change *change, const struct signers *signers)
{
	return statement_signed_by(&change->statement, change->signatures,
		change->signatures_count, &replica->config.genesis->network,
		signers);
}

/* Verify a change with the proved voters, and with the voters directly before
 * it. A quorum of earlier voters may have signed in a round that was lost. */
static enum err verify_proof(
	const struct replica *replica, const struct node_change *change)
{
	const struct unproved *unproved = &replica->ledger.unproved;
	struct signers signers;
	enum err err = ERR_OK;

	if (!unproved_survivor(unproved, &signers) ||
		verify_change(replica, change, &signers) != ERR_OK)
		err = verify_change(replica, change, &unproved->voters);
	else if (change->node.role == NODE_ALONE)
		return ERR_OK; /* only the survivor signs a reset */

	if (err == ERR_OK &&
		unproved_voters_before(unproved, change->statement.height,
			replica->config.genesis->max_faulty, &signers))
		err = verify_change(replica, change, &signers);
	if (err == ERR_OK && !ledger_counts_vote(replica, &change->statement))
		return ERR_SIGNERS;
	return err;
}

/* True if the engine is sure to have the hash of this block. Without it, `pow`
 * would stop prevoting, and `bft` might cut its log. */
static bool engine_finds(const struct replica *replica, uint64_t height)
{
	uint64_t tip = chain_tip(replica->ledger.chain).height;

	return !replica->host.ops->mines && height + ENTRIES_RING_MAX / 2 > tip;
}

enum err votes_on_change(
	struct replica *replica, struct view bytes, struct replica_effects *out)
{
	struct unproved *unproved = &replica->ledger.unproved;
	struct node_change change;

	enum err err = node_change_open(
		&change, bytes, &replica->config.genesis->network);
	if (err != ERR_OK)
		return err;
	if (change.statement.chain != replica->config.engine->chain)
		return ERR_NETWORK;
	if (!replica_has_unproved(replica) ||
		change.statement.height <= replica_proved_height(replica) ||
		tally_is_about_lost_block(replica, &change.statement))
		return ERR_PARENT;

	err = verify_proof(replica, &change);
	if (err != ERR_OK)
		return err;

	/* The engine finalises the block, or drops another at its height. */
	if (!unproved_prove(unproved, &change.statement,
		    replica->config.genesis->max_faulty) ||
		engine_finds(replica, change.statement.height)) {
		struct event event = {.type = EVENT_CERTIFIED};
		event.certified.height = change.statement.height;
		event.certified.hash = change.statement.hash;
		host_step(replica, &event, out);
	}
	certify_at(replica, chain_tip(replica->ledger.chain).height, out);
	upkeep(replica, out);
	return ERR_OK;
}

/* Give the engine `bft` the prevotes of a certificate. */
static enum err restore_prevotes(struct replica *replica,
	const struct certificate *certificate,
	const struct vote_statement *statement, struct replica_effects *out)
{
	enum err err = ERR_OK;

	if (!tally_engine_counts(replica, statement->height))
		return ERR_OK; /* that height was decided meanwhile */

	struct event event = {
		.type = EVENT_JUSTIFIED,
		.certified.height = statement->height,
		.certified.hash = statement->hash,
		.certified.round = statement->round,
	};
	/* The engine counts only votes of rounds that it still needs. */
	host_step(replica, &event, out);

	for (size_t i = 0; err == ERR_OK && i < certificate->signatures_count;
		i++) {
		const struct commit_signature *by = &certificate->signatures[i];
		const struct signed_vote vote = {
			.statement = *statement,
			.signer = by->signer,
			.signature = by->signature,
		};
		err = on_vote(replica, NULL, false, &vote, out);
	}
	return err;
}

enum err votes_on_justified(
	struct replica *replica, struct view bytes, struct replica_effects *out)
{
	struct certificate certificate;
	struct vote_statement statement;

	enum err err = certificate_open(&certificate, &statement, bytes);
	if (err != ERR_OK)
		return err;
	if (statement.round > 0)
		return restore_prevotes(replica, &certificate, &statement, out);

	err = tally_load_prevotes(replica, &certificate, &statement);
	if (err != ERR_OK || !tally_justify(replica, &statement))
		return err;

	struct event event = {
		.type = EVENT_JUSTIFIED,
		.certified.height = statement.height,
		.certified.hash = statement.hash,
	};
	host_step(replica, &event, out);
	return ERR_OK;
}
