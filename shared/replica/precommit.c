/* replica/precommit.c -- collecting the signatures that make a block
 * final.
 *
 * An engine requests this node's signature with EFFECT_SIGN, and the signature
 * goes to every member. A quorum of signatures makes a block final. If blocks
 * are mined, a node also passes on each signature that is new to it, because
 * some nodes have no direct link. With any engine, a node passes on both
 * signatures of a node that signed two different blocks at one height, and
 * signatures that contradict its own final blocks.
 */
#include "replica/signatures.h"

#include "base/check.h"
#include "replica/epoch.h"

void replica_signers(const struct replica *replica, struct signers *out)
{
	out->count = 0;
	for (size_t i = 0; i < state_node_count(replica->state); i++) {
		struct record_node node;
		state_node_at(replica->state, i, &node);
		if (node.role == MEMBER_VOTER)
			signers_set(out, &node.key,
				state_node_weight(replica->state, &node.key));
	}
	signers_set_needed(out, replica->config.genesis->max_faulty);
}

/* List the genesis' voters that still vote. A client that has only the genesis
 * can verify their signatures, each of which has the weight 1 there. False: too
 * few of them are left for a certificate. */
static bool genesis_voters(const struct replica *replica, struct signers *out)
{
	const struct genesis *genesis = replica->config.genesis;
	size_t voters = 0;
	out->count = 0;
	for (size_t i = 0; i < genesis->node_count; i++) {
		struct record_node node;
		const struct key *key = &genesis->nodes[i].key;
		voters += genesis->nodes[i].role == MEMBER_VOTER;
		if (genesis->nodes[i].role == MEMBER_VOTER &&
			state_node(replica->state, key, &node) &&
			node.role == MEMBER_VOTER)
			signers_set(out, key, 1);
	}
	out->needed = quorum_of(voters, genesis->max_faulty);
	return out->count >= out->needed;
}

bool replica_may_sign(const struct replica *replica, uint64_t height,
	const struct key *member)
{
	const struct member_change *change = &replica->change;
	return replica_is_voter(replica, member) ||
	       (height != 0 && height == change->height &&
		       signers_have(&change->before, member));
}

static bool is_just_below(uint64_t height, uint64_t top)
{
	return height <= top && height + UNFINAL_MAX > top;
}

bool replica_may_lose_signed(const struct replica *replica)
{
	return replica->ops->is_ordered_outside ||
	       (replica->ops->leads && replica->config.genesis->max_faulty > 0);
}

bool replica_signed_another(const struct replica *replica, uint64_t height)
{
	return is_just_below(height, replica->signed_lost) ||
	       (replica_may_lose_signed(replica) &&
		       is_just_below(height, replica->status.sign_above));
}

/* A statement names the block that its signer accepts at a height.
 * True if this node has a different block at that height. */
static bool has_other_block(
	const struct replica *replica, const struct vote_statement *statement)
{
	struct block_ref block;
	return replica_open_recent(replica, statement->height, &block) &&
	       !hash_equal(&block.hash, &statement->hash);
}

bool replica_has_lost(
	const struct replica *replica, const struct vote_statement *statement)
{
	struct restored restored = replica_restored(replica);
	return replica->ops->needs_vote != NULL &&
	       rounds_are_lost(&restored, statement->height, statement->round);
}

/* True if this statement is from before a restore, and contradicts a block of
 * this node, or could do so later. The last block of the backup may have lost
 * against another one. */
static bool is_about_lost_block(
	const struct replica *replica, const struct vote_statement *statement)
{
	return replica->ops->needs_vote != NULL &&
	       statement->round < replica_restored(replica).round &&
	       (statement->height > chain_tip(replica->chain).height ||
		       has_other_block(replica, statement));
}

/* Compare this node's chain with a statement that a quorum has signed. True if
 * a different block of that height is final here. If the genesis allows no
 * lying nodes, a block that this node promised to sign counts as final. */
static bool contradicts(
	const struct replica *replica, const struct vote_statement *statement)
{
	uint64_t height = replica->final;
	if (replica->config.genesis->max_faulty == 0 &&
		!replica->ops->is_ordered_outside &&
		replica->status.promised > height)
		height = replica->status.promised;
	return statement->height <= height &&
	       has_other_block(replica, statement);
}

/* Build the certificate of a block, and store it. False: too few voters have
 * signed the block. */
static bool build_certificate(struct replica *replica,
	const struct vote_statement *statement, bool strict,
	struct replica_effects *out)
{
	struct signers now, genesis;
	const struct signers *also = NULL;
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	bool is_change = statement->height == replica->change.height;

	replica_signers(replica, &now);
	/* This block changes the members. Clients that know only the earlier
	 * members must be able to verify its certificate. */
	if (is_change && statement->round > 0)
		now = replica->change.before; /* only they have voted */
	else if (is_change)
		also = &replica->change.before;
	else if (strict && genesis_voters(replica, &genesis))
		also = &genesis;

	size_t size =
		certify_build(replica->certify, statement, &now, also, bytes);
	if (size == 0)
		return false;

	if (hash_equal(&statement->hash, &replica->refused.hash)) {
		/* This node refused the block as invalid, but a quorum has
		 * signed it. So the error is in this node. */
		struct block_ref block = {.hash = statement->hash};
		block.header.height = statement->height;
		replica_halt(replica, ERR_ROOT, &block, out);
		return false;
	}

	bool is_good = !contradicts(replica, statement);
	if (is_good && statement->height > replica->certified) {
		replica->certified = statement->height;
		replica->certified_hash = statement->hash;
	}

	struct replica_effect *effect = replica_effects_add(
		out, is_good ? REPLICA_CERTIFIED : REPLICA_CONTRADICTION);
	effect->height = statement->height;
	effect->bytes = replica_copy_bytes(replica, view_of(bytes, size));
	effect->block.hash = statement->hash;
	effect->ok = is_change;
	replica->halted = replica->halted || !is_good;
	return true;
}

static void certify(struct replica *replica,
	const struct vote_statement *statement, bool strict,
	struct replica_effects *out)
{
	/* Without the blocks below it, nobody knows whose precommits count. The
	 * peer sends them again. */
	if (replica_counts_votes(replica, replica->final + 1) &&
		statement->height > chain_tip(replica->chain).height)
		return;
	if (!build_certificate(replica, statement, strict, out))
		return;
	struct event event = {.type = EVENT_CERTIFIED};
	event.certified.height = statement->height;
	event.certified.hash = statement->hash;
	replica_step(replica, &event, out);
}

/* Return the voter that the latest change of members removed, or NULL. */
static const struct key *removed_voter(const struct replica *replica)
{
	const struct signers *before = &replica->change.before;
	for (size_t i = 0; i < before->count; i++) {
		struct record_node node;
		if (!state_node(replica->state, &before->keys[i], &node))
			return &before->keys[i];
	}
	return NULL;
}

struct view replica_encode(
	struct replica *replica, const struct signed_vote *precommit)
{
	uint8_t bytes[PRECOMMIT_BYTES_MAX];
	size_t size = vote_to_bytes(bytes, precommit);
	return replica_copy_bytes(replica, view_of(bytes, size));
}

void replica_pass_on(struct replica *replica, enum replica_effect_type type,
	const struct key *from, const struct signed_vote *precommit,
	struct replica_effects *out)
{
	struct view message = replica_encode(replica, precommit);
	const struct engine_status *status = &replica->status;
	const struct key *to[ENGINE_MEMBERS_MAX + 1];
	size_t count = 0;

	for (size_t i = 0; i < status->member_count; i++)
		to[count++] = &status->members[i].key;
	/* A removed member needs the proof of its removal. */
	if (precommit->statement.height == replica->change.height &&
		removed_voter(replica) != NULL)
		to[count++] = removed_voter(replica);

	for (size_t i = 0; i < count; i++) {
		if (key_equal(to[i], &replica->config.self->key) ||
			(from != NULL && key_equal(to[i], from)))
			continue;
		struct replica_effect *effect = replica_effects_add(out, type);
		effect->to = *to[i];
		effect->bytes = message;
		effect->height = precommit->statement.height;
	}
}

/* Find the state root of the block to sign. An engine with leaders does not
 * know it, so take it from the cached block. False: the block is no longer
 * cached, so the other voters signed it long ago. */
static bool find_state_root(const struct replica *replica,
	const struct effect *request, struct hash *out)
{
	struct block_ref block;
	*out = request->sign.state_root;
	if (replica->ops->mines)
		return true;
	if (!replica_open_recent(replica, request->sign.height, &block))
		return false;
	*out = block.header.state_root;
	return true;
}

/* Sign a block, or send the signature again to peers that may have missed it.
 */
void replica_sign(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	struct signed_vote precommit;
	uint64_t height = request->sign.height;

	if (certify_find(replica->certify, height, &replica->config.self->key,
		    &precommit) &&
		hash_equal(&precommit.statement.hash, &request->sign.hash)) {
		replica_pass_on(
			replica, REPLICA_PRECOMMIT, NULL, &precommit, out);
		return;
	}

	struct hash state_root;
	if (!find_state_root(replica, request, &state_root))
		return;

	struct replica_effect *effect = replica_effects_add(out, REPLICA_SIGN);
	effect->height = height;
	effect->hash = request->sign.hash;
	effect->state_root = state_root;
}

void replica_prove(struct replica *replica, enum replica_effect_type type,
	const struct key *to, uint64_t height, struct replica_effects *out)
{
	const struct certify *certify = type == REPLICA_PRECOMMIT
						? replica->certify
						: replica->prevotes;
	struct signed_vote precommit;
	size_t cursor = 0;
	while (certify_next(certify, height, &cursor, &precommit)) {
		struct replica_effect *effect = replica_effects_add(out, type);
		effect->to = *to;
		effect->bytes = replica_encode(replica, &precommit);
		effect->height = height;
	}
}

/* True if this peer should get signatures of the block at `height` now. The
 * peer may answer them with signatures of its own. So that this does not go on
 * for ever, a peer gets one answer a second for each height, and only for a few
 * heights. */
static bool may_answer(
	struct replica *replica, const struct key *to, uint64_t height)
{
	struct answered *free = NULL;
	size_t count = 0;

	for (size_t i = 0; i < ANSWERED_MAX; i++) {
		struct answered *last = &replica->answered[i];
		bool is_over = replica->tick.now >= last->again_at;
		if (is_over)
			free = last;
		else if (key_equal(&last->to, to) &&
			 (last->height == height || ++count == ANSWERS_MAX))
			return false;
	}

	if (free == NULL)
		return false;
	*free = (struct answered){
		.height = height,
		.to = *to,
		.again_at = replica->tick.now + ANSWER_AGAIN_MS,
	};
	return true;
}

void replica_report_double_signing(struct replica *replica,
	const struct signed_vote *first, const struct signed_vote *second,
	struct replica_effects *out)
{
	uint8_t a[VOTE_STATEMENT_BYTES_MAX], b[sizeof(a)];
	uint8_t bytes[DOUBLE_SIGNING_BYTES_MAX];
	struct double_signing evidence = {
		.signer = first->signer,
		.first = view_of(a,
			vote_statement_encode(a, sizeof(a), &first->statement)),
		.first_signature = first->signature,
		.second = view_of(b, vote_statement_encode(
					     b, sizeof(b), &second->statement)),
		.second_signature = second->signature,
	};
	size_t size = double_signing_encode(bytes, sizeof(bytes), &evidence);
	CHECK(size > 0);

	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EVIDENCE);
	effect->height = first->statement.height;
	effect->to = first->signer;
	effect->bytes = replica_copy_bytes(replica, view_of(bytes, size));
}

/* True if the members need this signature from this node, in case it is new
 * here. `from` is NULL for this node's own signature. */
static bool must_pass_on(const struct replica *replica, const struct key *from,
	const struct signed_vote *precommit)
{
	uint64_t height = precommit->statement.height;
	if (from == NULL &&
		(height > replica->final || height > replica->certified))
		return true;
	if (certify_may_be_echo(replica->certify, from, precommit))
		return false;
	return replica->ops->mines ||
	       (height <= replica->final &&
		       has_other_block(replica, &precommit->statement));
}

static void collect(struct replica *replica, const struct key *from,
	const struct signed_vote *precommit, struct replica_effects *out)
{
	struct signed_vote before, own;
	bool passes_on = must_pass_on(replica, from, precommit);

	switch (certify_add(replica->certify, precommit, &before)) {
	case CERTIFY_NEW:
		if (passes_on)
			replica_pass_on(replica, REPLICA_PRECOMMIT, from,
				precommit, out);
		certify(replica, &precommit->statement, false, out);
		return;
	case CERTIFY_DOUBLE_SIGNED:
		/* The signer made two different statements. Send both, because
		 * a peer may lack them. Send this node's own signature first: a
		 * peer that has another final block may need it to detect the
		 * contradiction and stop. */
		if (certify_find(replica->certify, before.statement.height,
			    &replica->config.self->key, &own))
			replica_pass_on(
				replica, REPLICA_PRECOMMIT, NULL, &own, out);
		replica_pass_on(replica, REPLICA_PRECOMMIT, NULL, &before, out);
		replica_pass_on(
			replica, REPLICA_PRECOMMIT, from, precommit, out);
		replica_report_double_signing(replica, &before, precommit, out);
		certify(replica, &precommit->statement, false, out);
		return;
	case CERTIFY_REPLACED:
		certify(replica, &precommit->statement, false, out);
		return;
	case CERTIFY_REPEATED:
	case CERTIFY_NOT_NEEDED:
	case CERTIFY_FULL:
		return;
	}
}

void replica_collect(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	const struct signed_vote *vote = &request->given.vote.body;
	struct signed_vote before;
	if (request->given.first)
		certify_clear(replica->certify, vote->statement.height);
	certify_add(replica->certify, vote, &before);
	if (request->given.last)
		build_certificate(replica, &vote->statement, false, out);
}

/* Collect signatures of requested heights, and from a little below the final
 * height (as evidence) to a little above the tip. If blocks are mined, there is
 * no upper limit: a node that has fallen behind learns from them which branch
 * to follow. */
bool replica_collects(const struct replica *replica,
	const struct certify *certify, uint64_t height)
{
	uint64_t near = replica->config.limits.certify_heights / 4;
	uint64_t tip = chain_tip(replica->chain).height;
	if (height == 0)
		return false; /* height 0 is the genesis file, not a block */
	return certify_has_height(certify, height) ||
	       (height + near > replica->final &&
		       (replica->ops->mines || height < tip + near));
}

/* A peer that repeats its signature of a final block lacks those of other
 * nodes: send them. If the block changes the members, sign it, too: perhaps
 * this node got the certificate before the block, and never signed. */
static void on_repeated(struct replica *replica, const struct key *from,
	const struct signed_vote *precommit, struct replica_effects *out)
{
	uint64_t height = precommit->statement.height;
	if (replica->ops->mines || !key_equal(from, &precommit->signer) ||
		height > replica->final || !may_answer(replica, from, height))
		return;
	replica_prove(
		replica, REPLICA_PRECOMMIT, from, replica->certified, out);
	if (height == replica->change.height &&
		height > replica->status.sign_above) {
		struct effect request = {.type = EFFECT_SIGN};
		request.sign.height = height;
		request.sign.hash = replica->change.hash;
		replica_sign(replica, &request, out);
	}
}

enum err replica_precommit(struct replica *replica, const struct tick *tick,
	const struct key *from, struct view message,
	struct replica_effects *out)
{
	struct signed_vote precommit;

	replica_begin(replica, tick, out);
	enum err err = vote_open(&precommit, message);
	if (err != ERR_OK)
		return err;
	if (precommit.statement.chain != replica->config.engine->chain)
		return ERR_NETWORK;

	if (is_about_lost_block(replica, &precommit.statement))
		return ERR_OK;
	if (precommit.statement.round > 0 &&
		replica_counts_votes(replica, precommit.statement.height))
		return replica_on_vote(replica, true, &precommit, out);

	if (!replica_collects(
		    replica, replica->certify, precommit.statement.height))
		return ERR_OK;

	enum certify_result result =
		certify_classify(replica->certify, &precommit);
	if (result == CERTIFY_REPEATED) {
		on_repeated(replica, from, &precommit, out);
		/* A block may have changed the members since this signature
		 * first arrived, so fewer signatures may be enough now. */
		if (precommit.statement.height > replica->final)
			certify(replica, &precommit.statement, false, out);
	}
	if (result == CERTIFY_REPEATED || result == CERTIFY_NOT_NEEDED)
		return ERR_OK;

	/* A signature of a non-voter is no error: its signer may have become a
	 * voter by a block that is not here yet. */
	if (!replica_may_sign(
		    replica, precommit.statement.height, &precommit.signer))
		return ERR_OK;
	err = vote_verify(&precommit, MESSAGE_PRECOMMIT,
		&replica->config.genesis->network);
	if (err != ERR_OK)
		return err;

	collect(replica, from, &precommit, out);
	return ERR_OK;
}

/* Sign the newest final block again. A node keeps the signatures of others in
 * memory for a second before they are on disk. If they were lost, a peer that
 * lacks them needs this one. */
static void sign_final(struct replica *replica, struct replica_effects *out)
{
	const struct replica_head *head = &replica->final_head;
	if (head->tip.height <= replica->status.sign_above ||
		replica_counts_votes(replica, head->tip.height) ||
		!replica_is_voter(replica, &replica->config.self->key))
		return;
	struct replica_effect *effect = replica_effects_add(out, REPLICA_SIGN);
	effect->height = head->tip.height;
	effect->hash = head->tip.hash;
	effect->state_root = head->state_root;
}

void replica_precommit_query(struct replica *replica, const struct tick *tick,
	const struct key *from, uint64_t height, struct replica_effects *out)
{
	replica_begin(replica, tick, out);
	if (replica->ops->mines || height > replica->final ||
		!may_answer(replica, from, height))
		return;
	replica_prove(
		replica, REPLICA_PRECOMMIT, from, replica->certified, out);
	if (replica->certified < height)
		sign_final(replica, out);
}

/* Ask for signatures of a committed block that does not become final. Perhaps
 * this node has missed them. Or it signs no block above a change of members,
 * because it does not know yet that this change is final. */
void replica_ask_signatures(
	struct replica *replica, struct replica_effects *out)
{
	const struct engine_status *status = &replica->status;
	time_ms now = replica->tick.now;
	bool waits = status->commit > status->final &&
		     status->final == replica->ask_above;

	if (waits && now < replica->ask_at)
		return;

	replica->ask_above = status->final;
	replica->ask_at = now + replica->config.election_ms;
	if (!waits)
		return;

	for (size_t i = 0; i < status->member_count; i++) {
		const struct engine_member *member = &status->members[i];
		if (member->role != MEMBER_VOTER ||
			key_equal(&member->key, &replica->config.self->key))
			continue;
		struct replica_effect *effect =
			replica_effects_add(out, REPLICA_PRECOMMIT_QUERY);
		effect->to = member->key;
		effect->height = status->final + 1;
	}
}

void replica_signed(struct replica *replica, const struct tick *tick,
	const struct signed_vote *own, struct replica_effects *out)
{
	replica_begin(replica, tick, out);
	CHECK(key_equal(&own->signer, &replica->config.self->key));
	collect(replica, NULL, own, out);
}

enum err replica_restore_certificate(struct replica *replica,
	const struct tick *tick, struct view bytes, struct replica_effects *out)
{
	const struct hash *network = &replica->config.genesis->network;
	struct certificate certificate;
	struct signed_vote precommit;

	replica_begin(replica, tick, out);
	enum err err = certificate_decode(&certificate, bytes);
	if (err == ERR_OK)
		err = vote_statement_decode(
			&precommit.statement, certificate.statement);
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

static bool is_enough(
	const struct certificate *certificate, const struct signers *signers)
{
	size_t weight = 0;
	for (size_t i = 0; i < certificate->signatures_count; i++)
		weight += signers_weight(
			signers, &certificate->signatures[i].signer);
	return signers_suffice(signers, weight);
}

bool replica_certificate_suffices(
	const struct replica *replica, struct view bytes)
{
	struct certificate certificate;
	struct signers now, genesis;
	replica_signers(replica, &now);
	return certificate_decode(&certificate, bytes) == ERR_OK &&
	       is_enough(&certificate, &now) &&
	       (!genesis_voters(replica, &genesis) ||
		       is_enough(&certificate, &genesis));
}

void replica_certify(struct replica *replica, const struct tick *tick,
	const struct vote_statement *statement, bool strict,
	struct replica_effects *out)
{
	replica_begin(replica, tick, out);
	certify_add_height(replica->certify, statement->height);
	certify_allow_again(replica->certify, statement->height);
	certify(replica, statement, strict, out);
}
