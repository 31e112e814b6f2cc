/* replica/tally.c -- collecting the signatures that make a block
 * final.
 *
 * An engine requests this node's signature with EFFECT_SIGN, and the signature
 * goes to every member. A quorum of signatures makes a block final. If blocks
 * are mined, a node also passes on each signature that is new to it, because
 * some nodes have no direct link. With any engine, a node passes on both
 * signatures of a node that signed two different blocks at one height, and
 * signatures that contradict its own final blocks.
 */
#include "replica/tally.h"

#include "base/check.h"
#include "replica/replica_state.h"

enum { ANSWER_AGAIN_MS = 1000 };

void tally_note_final(struct replica *replica)
{
	certify_set_final(replica->tally.precommits, replica->ledger.final);
	certify_set_final(replica->tally.prevotes, replica->ledger.final);
}

static bool seeks_certificate(const struct replica *replica)
{
	return replica->tick.now < replica->tally.seeks_until;
}

/* Collect signatures of requested heights, and from a little below the final
 * height (as evidence) to a little above the tip. If blocks are mined, there is
 * no upper limit: a node that has fallen behind learns from them which branch
 * to follow. */
bool tally_collects(const struct replica *replica,
	const struct certify *certify, uint64_t height)
{
	uint64_t near = replica->config.limits.certify_heights / 4;
	uint64_t tip = chain_tip(replica->ledger.chain).height;
	if (height == 0)
		return false; /* height 0 is the genesis file, not a block */
	return certify_has_height(certify, height) ||
	       (height + near > replica->ledger.final &&
		       (replica->host.ops->mines || height < tip + near ||
			       seeks_certificate(replica)));
}

bool tally_engine_counts(const struct replica *replica, uint64_t height)
{
	return replica->host.ops->needs_vote != NULL &&
	       (height == replica->ledger.final + 1 ||
		       (height == replica->ledger.final + 2 &&
			       height > chain_tip(replica->ledger.chain)
						.height));
}

bool tally_is_about_lost_block(
	const struct replica *replica, const struct vote_statement *statement)
{
	return replica->host.ops->needs_vote != NULL &&
	       statement->round < epoch_restored(replica).round &&
	       (statement->height > chain_tip(replica->ledger.chain).height ||
		       ledger_has_other_block(replica, statement));
}

/* ---- sending votes ---- */

/* Return the voter that the latest change of members removed, or NULL. */
static const struct key *removed_voter(const struct replica *replica)
{
	const struct signers *before = &replica->ledger.change.before;
	for (size_t i = 0; i < before->count; i++) {
		struct record_node node;
		if (!state_node(replica->ledger.state, &before->keys[i], &node))
			return &before->keys[i];
	}
	return NULL;
}

/* Encode a signed statement in memory that is valid until the next step. */
static struct view encode(
	struct replica_effects *out, const struct signed_vote *precommit)
{
	uint8_t bytes[PRECOMMIT_BYTES_MAX];
	size_t size = vote_to_bytes(bytes, precommit);
	return replica_effects_copy(out, view_of(bytes, size));
}

/* Send a signed statement to every member except this node and `from` (or
 * NULL). type: REPLICA_EFFECT_PRECOMMIT or REPLICA_EFFECT_PREVOTE. */
static void pass_on(struct replica *replica, enum replica_effect_type type,
	const struct key *from, const struct signed_vote *precommit,
	struct replica_effects *out)
{
	struct view message = encode(out, precommit);
	const struct engine_status *status = &replica->host.status;
	const struct key *to[ENGINE_MEMBERS_MAX + 1];
	size_t count = 0;

	for (size_t i = 0; i < status->member_count; i++)
		to[count++] = &status->members[i].key;
	/* A removed member needs the proof of its removal. */
	if (precommit->statement.height == replica->ledger.change.height &&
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

void tally_prove(struct replica *replica, enum replica_effect_type type,
	const struct key *to, uint64_t height, struct replica_effects *out)
{
	const struct certify *certify = type == REPLICA_EFFECT_PRECOMMIT
						? replica->tally.precommits
						: replica->tally.prevotes;
	struct signed_vote precommit;
	size_t cursor = 0;
	while (certify_next(certify, height, &cursor, &precommit)) {
		struct replica_effect *effect = replica_effects_add(out, type);
		effect->to = *to;
		effect->bytes = encode(out, &precommit);
		effect->height = height;
	}
}

void tally_report_double_signing(const struct signed_vote *first,
	const struct signed_vote *second, struct replica_effects *out)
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
		replica_effects_add(out, REPLICA_EFFECT_EVIDENCE);
	effect->height = first->statement.height;
	effect->to = first->signer;
	effect->bytes = replica_effects_copy(out, view_of(bytes, size));
}

/* ---- certificates ---- */

/* List the genesis' voters. A client that has only the genesis can verify their
 * signatures, each of which has the weight 1 there. False: too few of them
 * still sign for a certificate. */
static bool genesis_voters(const struct replica *replica, struct signers *out)
{
	const struct genesis *genesis = replica->config.genesis;
	size_t signing = 0;

	_Static_assert(sizeof(genesis->nodes) <= 64 * sizeof(genesis->nodes[0]),
		"`silent` has a bit for each node");
	out->count = 0;
	for (size_t i = 0; i < genesis->node_count; i++) {
		const struct key *key = &genesis->nodes[i].key;
		if (genesis->nodes[i].role != MEMBER_VOTER)
			continue;
		signers_set(out, key, 1);
		signing += ledger_is_voter(replica, key) &&
			   (replica->tally.silent & UINT64_C(1) << i) == 0;
	}
	out->needed = quorum_of(out->count, genesis->max_faulty);
	return signing >= out->needed;
}

void tally_note_signer(struct replica *replica, const struct key *from)
{
	const struct genesis *genesis = replica->config.genesis;
	for (size_t i = 0; i < genesis->node_count; i++) {
		if (key_equal(&genesis->nodes[i].key, from))
			replica->tally.silent &= ~(UINT64_C(1) << i);
	}
}

void tally_note_silent(
	struct replica *replica, const struct vote_statement *statement)
{
	const struct genesis *genesis = replica->config.genesis;
	for (size_t i = 0; i < genesis->node_count; i++) {
		const struct key *key = &genesis->nodes[i].key;
		if (!key_equal(key, &replica->config.self->key) &&
			!certify_has(replica->tally.precommits, statement, key))
			replica->tally.silent |= UINT64_C(1) << i;
	}
}

/* Compare this node's chain with a statement that a quorum has signed. True if
 * a different block of that height is final here. If the genesis allows no
 * lying nodes, a block that this node promised to sign counts as final. */
static bool contradicts(
	const struct replica *replica, const struct vote_statement *statement)
{
	uint64_t height = replica->ledger.final;
	if (replica->config.genesis->max_faulty == 0 &&
		!replica->host.ops->is_ordered_outside &&
		replica->host.status.promised > height)
		height = replica->host.status.promised;
	return statement->height <= height &&
	       ledger_has_other_block(replica, statement);
}

static bool have_signed(const struct certify *certify,
	const struct vote_statement *statement, const struct signers *signers)
{
	struct signed_vote vote;
	size_t cursor = 0, weight = 0;

	while (certify_next(certify, statement->height, &cursor, &vote)) {
		if (statement_equal(&vote.statement, statement))
			weight += signers_weight(signers, &vote.signer);
	}
	return signers_suffice(signers, weight);
}

bool tally_has_quorum(
	const struct replica *replica, const struct vote_statement *statement)
{
	struct signers now;

	replica_signers(replica, &now);
	return have_signed(replica->tally.precommits, statement, &now);
}

bool tally_shows_lost_change(
	const struct replica *replica, const struct vote_statement *statement)
{
	const struct unproved *unproved = &replica->ledger.unproved;
	struct signers survivor;

	return replica->host.ops->is_ordered_outside && unproved->count > 0 &&
	       statement->height > replica->ledger.final &&
	       statement->height > unproved->proved &&
	       statement->height <= unproved->changes[0].height &&
	       !unproved_survivor(unproved, &survivor) &&
	       ledger_has_other_block(replica, statement) &&
	       have_signed(
		       replica->tally.precommits, statement, &unproved->voters);
}

/* True if a quorum of the proved voters has signed. If the signers did not know
 * which of the later changes are final, a quorum after each is needed, too. */
static bool proved_voters_have_signed(const struct replica *replica,
	const struct certify *certify, const struct vote_statement *statement)
{
	const struct unproved *unproved = &replica->ledger.unproved;
	struct signers voters = unproved->voters;
	bool is_signed = have_signed(certify, statement, &voters);

	for (size_t i = 0; is_signed && statement_is_unsettled(statement) &&
			   i < unproved->count &&
			   unproved->changes[i].height < statement->height;
		i++) {
		unproved_voters_before(unproved,
			unproved->changes[i].height + 1,
			replica->config.genesis->max_faulty, &voters);
		is_signed = have_signed(certify, statement, &voters);
	}
	return is_signed;
}

/* True if the votes for this statement may rest on an invented change of the
 * members: see unproved.h. */
static bool lacks_proved_voters(const struct replica *replica,
	const struct certify *certify, const struct vote_statement *statement)
{
	const struct unproved *unproved = &replica->ledger.unproved;
	struct signers survivor;

	return replica_has_unproved(replica) &&
	       !proved_voters_have_signed(replica, certify, statement) &&
	       !(unproved_survivor(unproved, &survivor) &&
		       have_signed(certify, statement, &survivor));
}

/* True if this statement lies between two changes that are not final, and too
 * few of the voters there have signed it. A liar can continue a lost block with
 * removals, until the newest voters need no more signatures than it has. */
static bool lacks_voters_between(
	const struct replica *replica, const struct vote_statement *statement)
{
	const struct unproved *unproved = &replica->ledger.unproved;
	struct signers voters;

	return statement->height < unproved->newest &&
	       unproved_voters_before(unproved, statement->height,
		       replica->config.genesis->max_faulty, &voters) &&
	       !have_signed(replica->tally.precommits, statement, &voters);
}

/* True if this statement's voter set keeps it from becoming a certificate. */
static bool names_other_voters(
	struct replica *replica, const struct vote_statement *statement)
{
	/* The waiting client may know other voters. */
	if (statement->voter_set_count > 0 &&
		gather_awaits(&replica->gather, statement->height))
		return true;
	if (ledger_counts_vote(replica, statement))
		return false;

	/* The block may be lost, or this node has missed a change. */
	if (statement->height > replica->tally.doubted &&
		tally_has_quorum(replica, statement) &&
		!lacks_proved_voters(
			replica, replica->tally.precommits, statement))
		replica->tally.doubted = statement->height;
	return true;
}

bool tally_needs_former(
	const struct replica *replica, const struct vote_statement *statement)
{
	const struct member_change *change = &replica->ledger.change;
	bool is_on_request = statement->height <= replica->ledger.final &&
			     statement->round == 0 &&
			     statement->voter_set_count == 0;

	return statement->height == change->height &&
	       !(is_on_request && change->has_proof);
}

bool tally_build_certificate(struct replica *replica,
	const struct vote_statement *statement, bool strict,
	struct replica_effects *out)
{
	struct signers now, genesis;
	const struct signers *also = NULL;
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	bool is_change = tally_needs_former(replica, statement);

	if (names_other_voters(replica, statement) ||
		lacks_proved_voters(
			replica, replica->tally.precommits, statement) ||
		lacks_voters_between(replica, statement))
		return false;

	replica_signers(replica, &now);
	/* This block changes the members. Clients that know only the earlier
	 * members must be able to verify its certificate. */
	if (is_change && statement->round > 0)
		now = replica->ledger.change.before; /* only they have voted */
	else if (is_change)
		also = &replica->ledger.change.before;
	else if (strict && genesis_voters(replica, &genesis))
		also = &genesis;

	size_t size = certify_build(
		replica->tally.precommits, statement, &now, also, bytes);
	if (size == 0)
		return false;

	if (hash_equal(&statement->hash, &replica->ledger.refused.hash)) {
		/* This node refused the block as invalid, but a quorum has
		 * signed it. So the error is in this node. */
		struct block_ref block = {.hash = statement->hash};
		block.header.height = statement->height;
		ledger_halt(replica, ERR_ROOT, &block, out);
		return false;
	}

	bool is_good = !contradicts(replica, statement);
	if (is_good && statement->height > replica->tally.certified) {
		replica->tally.certified = statement->height;
		replica->tally.certified_hash = statement->hash;
	}

	struct replica_effect *effect = replica_effects_add(
		out, is_good ? REPLICA_EFFECT_CERTIFIED
			     : REPLICA_EFFECT_CONTRADICTION);
	effect->height = statement->height;
	effect->bytes = replica_effects_copy(out, view_of(bytes, size));
	effect->block.hash = statement->hash;
	/* A quorum may have signed another block than this node's change. */
	effect->ok =
		is_change &&
		hash_equal(&statement->hash, &replica->ledger.change.hash) &&
		statement_counts_for(
			statement, &replica->ledger.change.voter_set);
	replica->ledger.change.has_proof |= effect->ok;
	/* Keep the stored certificate of a change: a restart needs it. */
	if (!is_change && statement->height == replica->ledger.change.height)
		effect->err = ERR_SIGNERS;
	replica->halted = replica->halted || !is_good;
	return true;
}

void tally_answer_without_former(struct replica *replica,
	const struct vote_statement *statement, struct replica_effects *out)
{
	struct signers now;
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_CERTIFIED);

	effect->height = statement->height;
	effect->err = ERR_SIGNERS;
	if (replica->halted || statement->height > replica->ledger.final ||
		statement->height != replica->ledger.change.height)
		return;

	replica_signers(replica, &now);
	size_t size = certify_build(
		replica->tally.precommits, statement, &now, NULL, bytes);
	if (size > 0)
		effect->bytes = replica_effects_copy(out, view_of(bytes, size));
	/* A late signature may still complete the proof of the change. */
	certify_allow_again(replica->tally.precommits, statement->height);
}

void tally_want_certificate(struct replica *replica, uint64_t height)
{
	certify_add_height(replica->tally.precommits, height);
	certify_allow_again(replica->tally.precommits, height);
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

bool replica_certificate_suffices(const struct replica *replica,
	struct view bytes, const struct id *voter_set)
{
	struct certificate certificate;
	struct vote_statement statement;
	struct signers now, genesis;

	if (certificate_open(&certificate, &statement, bytes) != ERR_OK)
		return false;
	if (statement.voter_set_count > 0 && voter_set != NULL)
		return statement_counts_for(&statement, voter_set);

	replica_signers(replica, &now);
	struct id present = signers_id(&now);
	if (voter_set != NULL && id_equal(voter_set, &present))
		return is_enough(&certificate, &now);

	bool can_sign = genesis_voters(replica, &genesis);
	struct id first = signers_id(&genesis);
	return statement_counts_for(&statement, &present) &&
	       statement_counts_for(&statement, &first) &&
	       is_enough(&certificate, &now) &&
	       (!can_sign || is_enough(&certificate, &genesis));
}

/* ---- precommits ---- */

/* Find the state root of the block to sign. An engine with leaders does not
 * know it, so take it from the cached block. False: the block is no longer
 * cached, so the other voters signed it long ago. */
static bool find_state_root(const struct replica *replica,
	const struct effect *request, struct hash *out)
{
	struct block_ref block;
	*out = request->sign.state_root;
	if (replica->host.ops->mines)
		return true;
	if (!ledger_open_recent(replica, request->sign.height, &block))
		return false;
	*out = block.header.state_root;
	return true;
}

/* True if this node can send its earlier signature again, in place of `vote`.
 * It cannot if that was a signature on request, or if the voter set has become
 * certain since then. */
static bool is_as_good(
	const struct vote_statement *earlier, const struct vote_statement *vote)
{
	return hash_equal(&earlier->hash, &vote->hash) &&
	       earlier->voter_set_count == vote->voter_set_count &&
	       (!statement_is_unsettled(earlier) ||
		       statement_is_unsettled(vote));
}

void tally_request_signature(struct replica *replica,
	const struct effect *request, struct replica_effects *out)
{
	struct signed_vote precommit;
	uint64_t height = request->sign.height;
	struct vote_statement vote = {
		.height = height, .hash = request->sign.hash};

	if (ledger_name_voters(replica, &vote) &&
		certify_find(replica->tally.precommits, height,
			&replica->config.self->key, &precommit) &&
		is_as_good(&precommit.statement, &vote)) {
		pass_on(replica, REPLICA_EFFECT_PRECOMMIT, NULL, &precommit,
			out);
		return;
	}

	struct hash state_root;
	if (!find_state_root(replica, request, &state_root))
		return;

	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_SIGN);
	effect->height = height;
	effect->hash = request->sign.hash;
	effect->state_root = state_root;
}

/* True if the members need this signature from this node, in case it is new
 * here. `from` is NULL for this node's own signature. */
static bool must_pass_on(const struct replica *replica, const struct key *from,
	const struct signed_vote *precommit)
{
	uint64_t height = precommit->statement.height;
	if (from == NULL && (height > replica->ledger.final ||
				    height > replica->tally.certified))
		return true;
	if (certify_may_be_echo(replica->tally.precommits, from, precommit))
		return false;
	return replica->host.ops->mines ||
	       (height <= replica->ledger.final &&
		       ledger_has_other_block(replica, &precommit->statement));
}

/* True if the block has an announcement of this node's return. */
static bool announces_return(const struct block *body, const struct key *node)
{
	for (size_t i = 0; i < body->txs_count; i++) {
		struct key wallet;
		struct id id;
		struct tx_view tx;

		tx_read_id(&wallet, &id, body->txs[i]);
		if (key_equal(&wallet, node) &&
			tx_open(&tx, body->txs[i]) == ERR_OK &&
			tx.body.ops[0].kind == 0)
			return true;
	}
	return false;
}

/* True if an honest voter may have signed two blocks at this height in round 0.
 *
 * A voter signs a block that etcd loses, or that a lying leader replaces. Then
 * it gets a new disk, and signs the final block of that height. A liar that has
 * kept the first signature must not get this voter removed.
 *
 * The old disk had no signature more than UNFINAL_MAX blocks above the voter's
 * return, so search the blocks from there on for that return. Two cases are
 * excused without a search. One is a height far below the final one: a voter
 * signs old blocks on request, and records only its last loss. The other is a
 * restore of all nodes, after which nothing shows how far the lost blocks
 * reached. */
static bool may_have_forgotten(
	struct replica *replica, const struct key *voter, uint64_t height)
{
	uint64_t tip = chain_tip(replica->ledger.chain).height;
	uint64_t first = height > UNFINAL_MAX ? height - UNFINAL_MAX : 1;

	if (replica->config.disk.restored.round != 0 ||
		height + UNFINAL_MAX <= replica->ledger.final)
		return true;

	for (uint64_t at = first; at <= tip; at++) {
		struct view bytes;
		if (!replica_block(replica, at, &bytes) ||
			block_decode(&replica->body, bytes) != ERR_OK ||
			announces_return(&replica->body, voter))
			return true;
	}
	return false;
}

/* Send both statements of a voter that has signed twice, because a peer may
 * lack them. Send this node's own signature first: a peer that has another
 * final block may need it to detect the contradiction and stop. */
static void pass_on_both(struct replica *replica, const struct key *from,
	const struct signed_vote *before, const struct signed_vote *precommit,
	struct replica_effects *out)
{
	struct signed_vote own;

	if (certify_find(replica->tally.precommits, before->statement.height,
		    &replica->config.self->key, &own))
		pass_on(replica, REPLICA_EFFECT_PRECOMMIT, NULL, &own, out);
	pass_on(replica, REPLICA_EFFECT_PRECOMMIT, NULL, before, out);
	pass_on(replica, REPLICA_EFFECT_PRECOMMIT, from, precommit, out);
}

bool tally_add_precommit(struct replica *replica, const struct key *from,
	const struct signed_vote *precommit, struct replica_effects *out)
{
	struct signed_vote before;
	bool passes_on = must_pass_on(replica, from, precommit);
	bool may_be_echo =
		certify_may_be_echo(replica->tally.precommits, from, precommit);

	switch (certify_add(replica->tally.precommits, precommit, &before)) {
	case CERTIFY_NEW:
		if (passes_on)
			pass_on(replica, REPLICA_EFFECT_PRECOMMIT, from,
				precommit, out);
		return true;
	case CERTIFY_DOUBLE_SIGNED:
		if (before.statement.round > 0 ||
			!may_have_forgotten(replica, &before.signer,
				before.statement.height)) {
			pass_on_both(replica, from, &before, precommit, out);
			tally_report_double_signing(&before, precommit, out);
			return true;
		}

		/* An excused pair does not count towards CERTIFY_CASES_MAX. Do
		 * not pass it on if this node may have had and dropped it
		 * before: it would go round the nodes for ever. */
		certify_excuse(replica->tally.precommits, &before.signer);
		if (!may_be_echo)
			pass_on_both(replica, from, &before, precommit, out);
		return true;
	case CERTIFY_REPLACED:
		return true;
	case CERTIFY_REPEATED:
	case CERTIFY_NOT_NEEDED:
	case CERTIFY_FULL:
		break;
	}
	return false;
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
		struct answered *last = &replica->tally.answered[i];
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

void tally_answer_repeated(struct replica *replica, const struct key *from,
	const struct signed_vote *precommit, struct replica_effects *out)
{
	uint64_t height = precommit->statement.height;
	if (replica->host.ops->mines || !key_equal(from, &precommit->signer) ||
		height > replica->ledger.final ||
		!may_answer(replica, from, height))
		return;
	tally_prove(replica, REPLICA_EFFECT_PRECOMMIT, from,
		replica->tally.certified, out);
	if (height == replica->ledger.change.height &&
		height > replica->host.status.sign_above) {
		struct effect request = {.type = EFFECT_SIGN};
		request.sign.height = height;
		request.sign.hash = replica->ledger.change.hash;
		tally_request_signature(replica, &request, out);
	}
}

/* Sign the newest final block again. A node keeps the signatures of others in
 * memory for a second before they are on disk. If they were lost, a peer that
 * lacks them needs this one. */
static void sign_final(struct replica *replica, struct replica_effects *out)
{
	const struct replica_head *head = &replica->ledger.final_head;
	if (head->tip.height <= replica->host.status.sign_above ||
		tally_engine_counts(replica, head->tip.height) ||
		!ledger_is_voter(replica, &replica->config.self->key))
		return;
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_SIGN);
	effect->height = head->tip.height;
	effect->hash = head->tip.hash;
	effect->state_root = head->state_root;
}

void tally_answer_query(struct replica *replica, const struct key *from,
	uint64_t height, struct replica_effects *out)
{
	if (replica->host.ops->mines || height > replica->ledger.final ||
		!may_answer(replica, from, height))
		return;
	tally_prove(replica, REPLICA_EFFECT_PRECOMMIT, from,
		replica->tally.certified, out);
	if (replica->tally.certified < height)
		sign_final(replica, out);
}

static void ask_signature(
	const struct key *voter, uint64_t height, struct replica_effects *out)
{
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_PRECOMMIT_QUERY);
	effect->to = *voter;
	effect->height = height;
}

/* Ask for signatures of a committed block that does not become final. Perhaps
 * this node has missed them. Or it signs no block above a change of members,
 * because it does not know yet that this change is final. If the votes name a
 * voter set that it does not know, the answers name none. */
void tally_ask_signatures(struct replica *replica, struct replica_effects *out)
{
	const struct engine_status *status = &replica->host.status;
	time_ms now = replica->tick.now;
	uint64_t doubted = replica->tally.doubted;
	bool lacks = status->commit > status->final ||
		     doubted > status->final || seeks_certificate(replica);
	bool waits = lacks && status->final == replica->tally.ask_above;

	if (waits && now < replica->tally.ask_at)
		return;

	replica->tally.ask_above = status->final;
	replica->tally.ask_at = now + replica->config.election_ms;
	if (!waits)
		return;

	for (size_t i = 0; i < status->member_count; i++) {
		const struct engine_member *member = &status->members[i];
		if (member->role != MEMBER_VOTER ||
			key_equal(&member->key, &replica->config.self->key))
			continue;
		ask_signature(&member->key, status->final + 1, out);
		if (doubted > status->final + 1)
			ask_signature(&member->key, doubted, out);
	}
}

/* ---- prevotes for mined blocks ---- */

/* Build a certificate from the prevotes of a quorum of voters. Return its
 * size, or 0 if there are too few. A block that changes the members also needs
 * a quorum of the voters before that change. */
static size_t build_justification(struct replica *replica,
	const struct vote_statement *statement,
	uint8_t out[CERTIFICATE_BYTES_MAX])
{
	struct signers now;
	bool is_change = statement->height == replica->ledger.change.height;

	if (!ledger_counts_vote(replica, statement) ||
		lacks_proved_voters(
			replica, replica->tally.prevotes, statement))
		return 0;
	replica_signers(replica, &now);
	return certify_build(replica->tally.prevotes, statement, &now,
		is_change ? &replica->ledger.change.before : NULL, out);
}

void tally_add_prevote(struct replica *replica, const struct key *from,
	const struct signed_vote *prevote, struct replica_effects *out)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];
	struct signed_vote before;
	bool is_echo =
		certify_may_be_echo(replica->tally.prevotes, from, prevote);
	enum certify_result result =
		certify_add(replica->tally.prevotes, prevote, &before);

	/* The signer signed two statements at one height. Send both, because
	 * other nodes may have received only one. */
	if (result == CERTIFY_DOUBLE_SIGNED)
		pass_on(replica, REPLICA_EFFECT_PREVOTE, NULL, &before, out);
	if (result == CERTIFY_DOUBLE_SIGNED ||
		(result == CERTIFY_NEW && !is_echo))
		pass_on(replica, REPLICA_EFFECT_PREVOTE, from, prevote, out);

	size_t size = build_justification(replica, &prevote->statement, bytes);
	if (size == 0 || prevote->statement.height <= replica->tally.justified)
		return;

	replica->tally.justified = prevote->statement.height;
	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_JUSTIFIED);
	effect->height = prevote->statement.height;
	effect->bytes = replica_effects_copy(out, view_of(bytes, size));
}

void tally_sign_prevote(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	const struct keypair *self = replica->config.self;
	struct vote_statement statement = {
		.chain = replica->config.engine->chain,
		.height = request->sign.height,
		.hash = request->sign.hash,
		.state_root = request->sign.state_root,
	};
	struct signed_vote prevote;

	if (certify_find(replica->tally.prevotes, statement.height, &self->key,
		    &prevote)) {
		pass_on(replica, REPLICA_EFFECT_PREVOTE, NULL, &prevote, out);
		return;
	}

	if (!ledger_name_voters(replica, &statement))
		return; /* the chain has left this block meanwhile */
	prevote = vote_sign(MESSAGE_PREVOTE, &statement, self,
		&replica->config.genesis->network);
	tally_add_prevote(replica, NULL, &prevote, out);
}

enum err tally_load_prevotes(struct replica *replica,
	const struct certificate *certificate,
	const struct vote_statement *statement)
{
	struct signed_vote prevote = {.statement = *statement}, before;

	for (size_t i = 0; i < certificate->signatures_count; i++) {
		prevote.signer = certificate->signatures[i].signer;
		prevote.signature = certificate->signatures[i].signature;
		enum err err = vote_verify(&prevote, MESSAGE_PREVOTE,
			&replica->config.genesis->network);
		if (err != ERR_OK)
			return err;
		certify_add(replica->tally.prevotes, &prevote, &before);
	}
	return ERR_OK;
}

bool tally_justify(
	struct replica *replica, const struct vote_statement *statement)
{
	uint8_t bytes[CERTIFICATE_BYTES_MAX];

	certify_allow_again(replica->tally.prevotes, statement->height);
	if (build_justification(replica, statement, bytes) == 0)
		return false;
	if (statement->height > replica->tally.justified)
		replica->tally.justified = statement->height;
	return true;
}

/* ---- votes in rounds, which the engine `bft` counts itself ---- */

enum message_type tally_message_type(const struct engine_vote *vote)
{
	return vote->precommit ? MESSAGE_PRECOMMIT : MESSAGE_PREVOTE;
}

static enum replica_effect_type effect_of(const struct engine_vote *vote)
{
	return vote->precommit ? REPLICA_EFFECT_PRECOMMIT
			       : REPLICA_EFFECT_PREVOTE;
}

bool tally_sign_vote(struct replica *replica, const struct effect *request,
	struct engine_vote *own, struct replica_effects *out)
{
	struct block_ref block;

	if (!ledger_open_recent(replica, request->vote.height, &block)) {
		/* Only its state was fetched. Other nodes have the block. */
		CHECK(request->vote.height <= replica->ledger.final);
		return false;
	}

	CHECK(hash_equal(&block.hash, &request->vote.hash));
	struct vote_statement statement = statement_of(&block);
	statement.round = request->vote.round;
	bool is_in_chain = ledger_name_voters(replica, &statement);
	CHECK(is_in_chain);
	own->precommit = request->vote.precommit;
	own->body = vote_sign(tally_message_type(own), &statement,
		replica->config.self, &replica->config.genesis->network);

	pass_on(replica, effect_of(own), NULL, &own->body, out);
	return true;
}

void tally_pass_vote(const struct effect *request, struct replica_effects *out)
{
	const struct engine_vote *vote = &request->given.vote;
	struct replica_effect *effect =
		replica_effects_add(out, effect_of(vote));
	effect->to = request->given.to;
	effect->bytes = encode(out, &vote->body);
	effect->height = vote->body.statement.height;
}

static void keep_precommit(struct replica *replica,
	const struct effect *request, struct replica_effects *out)
{
	const struct signed_vote *vote = &request->given.vote.body;
	struct signed_vote before;
	if (request->given.first)
		certify_clear(
			replica->tally.precommits, vote->statement.height);
	certify_add(replica->tally.precommits, vote, &before);
	if (request->given.last)
		tally_build_certificate(replica, &vote->statement, false, out);
}

static void keep_prevote(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	const struct signed_vote *vote = &request->given.vote.body;
	struct signed_vote before;
	struct signers signers;
	uint8_t bytes[CERTIFICATE_BYTES_MAX];

	if (request->given.first)
		certify_clear(replica->tally.prevotes, vote->statement.height);
	certify_add(replica->tally.prevotes, vote, &before);
	if (!request->given.last)
		return;

	/* The newest block may be the one that has this proof. Its change of
	 * the members does not concern its own votes. */
	replica_signers(replica, &signers);
	if (vote->statement.height == replica->ledger.change.height)
		signers = replica->ledger.change.before;
	size_t size = certify_build(replica->tally.prevotes, &vote->statement,
		&signers, NULL, bytes);
	if (size == 0)
		return;

	struct replica_effect *effect =
		replica_effects_add(out, REPLICA_EFFECT_JUSTIFIED);
	effect->height = vote->statement.height;
	effect->bytes = replica_effects_copy(out, view_of(bytes, size));
}

void tally_keep_vote(struct replica *replica, const struct effect *request,
	struct replica_effects *out)
{
	if (request->given.vote.precommit)
		keep_precommit(replica, request, out);
	else
		keep_prevote(replica, request, out);
}
