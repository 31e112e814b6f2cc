/* consensus/bft/votes.c -- the signed votes of the last rounds.
 *
 * A vote is stored with its signature, so that it can be passed on: a node that
 * is locked on a block votes for another one only if it sees a newer quorum of
 * prevotes for that one. So no member may hide its vote from some of the others
 * (TENDERMINT section III, "gossip communication").
 *
 * A prevote's signature serves only that proof, and most heights are decided
 * in their first round without it. So a prevote of the first round counts at
 * once if it has arrived on its signer's authenticated link, and is verified
 * only before it is shown to another node. An invalid signature can then leave
 * this node locked without a proof, as a power failure can. That blocks
 * nothing: no lock is older than the first round, so the block is proposed
 * again like a new one.
 */
#include "consensus/bft/votes.h"

#include "consensus/bft/members.h"

struct bft_round *bft_find_round(
	const struct bft *b, uint64_t height, uint64_t round)
{
	for (size_t i = 0; i < BFT_ROUNDS_MAX; i++) {
		const struct bft_round *found = &b->rounds[i];
		if (found->height == height && found->round == round)
			return (struct bft_round *)found;
	}
	return NULL;
}

struct bft_proposal *bft_find_proposal(
	const struct bft *b, uint64_t height, uint64_t round)
{
	for (size_t i = 0; i < BFT_PROPOSALS_MAX; i++) {
		const struct bft_proposal *found = &b->proposals[i];
		if (found->height == height && found->round == round)
			return (struct bft_proposal *)found;
	}
	return NULL;
}

/* True if this node may still need the votes of this round. */
static bool is_needed(const struct bft *b, uint64_t height, uint64_t round)
{
	const struct bft_proposal *proposal =
		bft_find_proposal(b, b->final + 1, b->round);
	return height == b->final + 1 &&
	       (round == b->round || round == b->locked.round ||
		       round == b->valid.round ||
		       (proposal != NULL && round == proposal->valid_round));
}

/* True if votes of this round are stored when they arrive. The limit keeps a
 * lying member from filling the table. */
static bool is_near(const struct bft *b, const struct engine_vote *vote)
{
	uint64_t height = vote->body.statement.height;
	uint64_t round = vote->body.statement.round;
	if (round == 0 || rounds_are_lost(&b->restored, height, round))
		return false;
	uint64_t first = rounds_first(b->round);
	if (height == b->final + 2)
		return round >= first && round < first + BFT_AHEAD;
	return height == b->final + 1 && round <= b->round + BFT_AHEAD &&
	       (round + BFT_ROUNDS_MAX / 2 > b->round ||
		       is_needed(b, height, round));
}

/* Return the votes of this round. If there are none yet, replace the oldest
 * round that is not needed. NULL: all are needed. */
static struct bft_round *add_round(
	struct bft *b, uint64_t height, uint64_t round)
{
	struct bft_round *found = bft_find_round(b, height, round);
	struct bft_round *oldest = NULL;

	for (size_t i = 0; found == NULL && i < BFT_ROUNDS_MAX; i++) {
		struct bft_round *at = &b->rounds[i];
		if (at->height != 0 && is_needed(b, at->height, at->round))
			continue;
		if (oldest == NULL || at->height < oldest->height ||
			(at->height == oldest->height &&
				at->round < oldest->round))
			oldest = at;
	}

	if (found != NULL || oldest == NULL)
		return found;
	*oldest = (struct bft_round){.height = height, .round = round};
	return oldest;
}

static bool is_same(
	const struct bft_vote *vote, const struct vote_statement *statement)
{
	return vote->here && statement_equal(&vote->statement, statement);
}

/* Return the members that have voted like this one. */
static uint32_t voted_like(const struct bft_poll *poll, size_t member)
{
	const struct bft_vote *vote = &poll->votes[member];
	uint32_t mask = 0;
	for (size_t i = 0; i < ENGINE_MEMBERS_MAX; i++)
		mask |= (uint32_t)is_same(&poll->votes[i], &vote->statement)
			<< i;
	return mask;
}

/* Return how many other members have voted like this. */
static size_t support(const struct bft_poll *poll, size_t member,
	const struct vote_statement *statement)
{
	size_t others = 0;
	for (size_t i = 0; i < ENGINE_MEMBERS_MAX; i++)
		others += i != member && is_same(&poll->votes[i], statement);
	return others;
}

static void count(const struct bft *b, struct bft_poll *poll)
{
	poll->has_quorum = false;
	for (size_t i = 0; i < b->member_count && !poll->has_quorum; i++) {
		if (!poll->votes[i].here ||
			!bft_is_quorum(b, voted_like(poll, i)))
			continue;
		poll->has_quorum = true;
		poll->agreed = i;
	}
}

const struct hash *bft_agreed(const struct bft_poll *poll)
{
	return poll->has_quorum ? &poll->votes[poll->agreed].statement.hash
				: NULL;
}

uint32_t bft_votes(const struct bft_poll *poll, const struct hash *hash)
{
	uint32_t mask = 0;
	for (size_t i = 0; i < ENGINE_MEMBERS_MAX; i++) {
		const struct bft_vote *vote = &poll->votes[i];
		bool counts = vote->here &&
			      (hash == NULL ||
				      hash_equal(&vote->statement.hash, hash));
		mask |= (uint32_t)counts << i;
	}
	return mask;
}

uint32_t bft_equal_votes(const struct bft_poll *poll, const struct hash *hash)
{
	uint32_t all = bft_votes(poll, hash), largest = 0;
	size_t most = 0;
	for (size_t i = 0; i < ENGINE_MEMBERS_MAX; i++) {
		if ((all >> i & 1) == 0)
			continue;
		size_t size = 1 + support(poll, i, &poll->votes[i].statement);
		if (size > most) {
			most = size;
			largest = voted_like(poll, i);
		}
	}
	return largest;
}

struct engine_vote bft_vote_at(const struct bft *b,
	const struct bft_round *round, bool precommit, size_t member)
{
	const struct bft_poll *poll =
		precommit ? &round->precommits : &round->prevotes;
	const struct bft_vote *vote = &poll->votes[member];
	return (struct engine_vote){
		.precommit = precommit,
		.body =
			{
				.statement = vote->statement,
				.signer = b->members[member].key,
				.signature = vote->signature,
			},
	};
}

void bft_collect(const struct bft *b, struct effects *out,
	const struct bft_round *round, bool precommit)
{
	const struct bft_poll *poll =
		precommit ? &round->precommits : &round->prevotes;
	struct effect *effect = NULL;
	uint32_t mask = voted_like(poll, poll->agreed);
	for (size_t i = 0; i < b->member_count; i++) {
		if ((mask >> i & 1) == 0)
			continue;
		bool is_first = effect == NULL;
		effect = effects_add(out, EFFECT_COLLECT);
		effect->given.first = is_first;
		effect->given.vote = bft_vote_at(b, round, precommit, i);
	}
	if (effect != NULL)
		effect->given.last = true;
}

/* Verify a prevote that its signer has sent, and report an invalid one. */
static bool is_signed(const struct bft *b, struct effects *out,
	const struct signed_vote *prevote)
{
	if (vote_verify(prevote, MESSAGE_PREVOTE, &b->network) == ERR_OK)
		return true;

	struct effect *effect = effects_add(out, EFFECT_FAULT);
	effect->fault.from = prevote->signer;
	effect->fault.fault = ENGINE_FAULT_PREVOTE;
	effect->fault.height = prevote->statement.height;
	effect->fault.hash = prevote->statement.hash;
	return false;
}

void bft_verify_prevotes(struct bft *b, struct effects *out)
{
	for (size_t i = 0; i < BFT_ROUNDS_MAX; i++) {
		struct bft_round *round = &b->rounds[i];

		for (size_t k = 0; round->height != 0 && k < b->member_count;
			k++) {
			struct bft_vote *vote = &round->prevotes.votes[k];
			if (!vote->is_unverified)
				continue;

			struct engine_vote stored =
				bft_vote_at(b, round, false, k);
			vote->is_unverified = false;
			vote->here = is_signed(b, out, &stored.body);
			count(b, &round->prevotes);
		}
	}
}

/* True if this poll can still lose a vote, and with it its quorum. */
static bool has_unverified(const struct bft *b, const struct bft_poll *poll)
{
	for (size_t i = 0; i < b->member_count; i++) {
		if (poll->votes[i].is_unverified)
			return true;
	}
	return false;
}

bool bft_needs_vote(const void *state, const struct engine_vote *vote)
{
	const struct bft *b = state;
	const struct vote_statement *at = &vote->body.statement;
	const struct bft_round *round =
		bft_find_round(b, at->height, at->round);
	size_t member = bft_find(b, &vote->body.signer);

	if (!bft_is_voter(b, member) || !is_near(b, vote) ||
		(!vote->precommit && !bft_is_voter(b, b->self_at)))
		return false;
	if (round == NULL)
		return true;

	const struct bft_poll *poll =
		vote->precommit ? &round->precommits : &round->prevotes;
	const struct bft_vote *known = &poll->votes[member];
	if (known->here)
		return !is_same(known, at) &&
		       (!known->doubled || support(poll, member, at) > 0);
	return !poll->has_quorum || !hash_equal(bft_agreed(poll), &at->hash) ||
	       has_unverified(b, poll);
}

/* True if the present proposal says that a quorum has prevoted this block in
 * this round, and this node lacks that quorum. */
static bool is_claimed(const struct bft *b, const struct bft_round *round,
	const struct hash *hash)
{
	const struct bft_proposal *proposal =
		bft_find_proposal(b, round->height, b->round);
	return proposal != NULL && proposal->valid_round == round->round &&
	       !round->prevotes.has_quorum && hash_equal(&proposal->hash, hash);
}

/* Report a member that has signed two votes. Keep the vote that more of the
 * others share. But several Byzantine nodes can make two blocks look equal
 * here, while other members are locked on one of them. So a proposal's claim
 * comes first.
 */
static bool replaces(struct bft *b, struct effects *out,
	struct bft_round *round, size_t member, const struct engine_vote *vote)
{
	const struct vote_statement *at = &vote->body.statement;
	struct bft_poll *poll =
		vote->precommit ? &round->precommits : &round->prevotes;
	struct bft_vote *known = &poll->votes[member];

	if (!known->here)
		return true;
	if (is_same(known, at))
		return false;

	struct bft_peer *peer = &b->peers[member];
	bool is_evidence = !statement_same_block(&known->statement, at);
	if (is_evidence && !known->doubled && peer->doubled < BFT_CASES_MAX) {
		peer->doubled++;
		struct effect *effect = effects_add(out, EFFECT_DOUBLE_VOTE);
		effect->double_vote[0] =
			bft_vote_at(b, round, vote->precommit, member).body;
		effect->double_vote[1] = vote->body;
	}
	known->doubled = known->doubled || is_evidence;

	bool claims_new = is_claimed(b, round, &at->hash);
	if (!vote->precommit &&
		claims_new != is_claimed(b, round, &known->statement.hash))
		return claims_new;
	return support(poll, member, at) >
	       support(poll, member, &known->statement);
}

void bft_on_vote(
	struct bft *b, struct effects *out, const struct engine_vote *vote)
{
	const struct vote_statement *at = &vote->body.statement;
	size_t member = bft_find(b, &vote->body.signer);

	if (!bft_is_voter(b, member) || !is_near(b, vote))
		return;

	struct bft_round *round = bft_find_round(b, at->height, at->round);
	/* Two prevotes of one member may become evidence against it. */
	bool is_second = !vote->precommit && round != NULL &&
			 round->prevotes.votes[member].here;
	bool defers = vote->is_unverified && !is_second &&
		      at->round == b->first_round;

	if (vote->is_unverified && !defers && !is_signed(b, out, &vote->body))
		return;
	if (is_second)
		bft_verify_prevotes(b, out);

	round = add_round(b, at->height, at->round);
	if (round == NULL || !replaces(b, out, round, member, vote))
		return;

	struct bft_poll *poll =
		vote->precommit ? &round->precommits : &round->prevotes;
	bool doubled = poll->votes[member].doubled;
	poll->votes[member] = (struct bft_vote){
		.here = true,
		.is_unverified = defers,
		.doubled = doubled,
		.statement = *at,
		.signature = vote->body.signature,
	};

	count(b, poll);
	bft_note(b, member, at->height, at->round,
		vote->precommit ? BFT_PRECOMMITTED : BFT_PREVOTED, 0);
}

void bft_next_votes(struct bft *b)
{
	for (size_t i = 0; i < BFT_ROUNDS_MAX; i++) {
		struct bft_round *round = &b->rounds[i];
		if (round->height <= b->final) {
			round->height = 0;
			continue;
		}
		count(b, &round->prevotes);
		count(b, &round->precommits);
	}
}
