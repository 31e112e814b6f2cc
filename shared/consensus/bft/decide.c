/* consensus/bft/decide.c -- the algorithm: each rule is one function.
 *
 * TENDERMINT, algorithm 1, with three differences. A vote for a block waits
 * until the round and the lock are on disk. Votes for no block are not signed:
 * nobody needs to prove them to others, so a node's state says the same. And a
 * quorum of votes for no block ends a round at once, without a timeout.
 */
#include "consensus/bft/decide.h"

#include "consensus/bft/behind.h"
#include "consensus/bft/log.h"
#include "consensus/bft/members.h"
#include "consensus/bft/send.h"
#include "consensus/bft/votes.h"
#include "contract/governance/node_change.h"

/* ---- rounds and steps ---- */

static void begin_step(struct bft *b, enum bft_step step, uint8_t nil)
{
	b->step_at = step == BFT_PROPOSE ? 0 : b->now;
	b->quorum_at = 0;
	if (b->self_at < b->member_count)
		bft_note(b, b->self_at, b->final + 1, b->round, step, nil);
	b->step = step;
}

static void begin_round(struct bft *b, struct effects *out, uint64_t round)
{
	bft_cancel(b, out, EFFECT_PROPOSE);
	b->round = round;
	begin_step(b, BFT_PROPOSE, 0);
	if (round != b->first_round)
		bft_send_states(b, out);
}

/* Begin the height above the final block. The ledger names its members once it
 * has no other block on top. False: not yet. */
static bool begin_height(
	struct bft *b, struct effects *out, const struct event *event)
{
	const struct bft_record *record = &b->record;
	if (b->entries.tip > b->final || b->has_cut)
		return false;

	b->begins_height = false;
	bft_set_members(b, event->members, event->member_count);
	b->first_round = bft_height_begins(b, b->final + 1);

	uint64_t round = max(b->first_round, b->restored.round);
	if (b->final < b->voted)
		round++;

	b->locked = b->valid = (struct bft_lock){.round = 0};
	b->missing = (struct hash){{0}};
	b->proved = b->proof_asked = 0;
	bft_next_votes(b);

	if (record->height == b->final + 1) {
		/* This node was restarted, and may have voted in that round. */
		round = max(round, record->round + 1);
		b->locked = record->locked;
	}

	b->state_at = b->now + b->heartbeat_ms;
	begin_round(b, out, round);
	return true;
}

/* Vote for a block or, if `hash` is NULL, for none. */
static void vote(struct bft *b, struct effects *out, enum bft_step step,
	const struct hash *hash)
{
	uint8_t nil =
		step == BFT_PREVOTED ? BFT_NIL_PREVOTE : BFT_NIL_PRECOMMIT;
	begin_step(b, step, hash == NULL ? nil : 0);
	if (!bft_may_vote(b))
		return;
	if (hash == NULL) {
		bft_send_states(b, out);
		return;
	}
	struct effect *effect = effects_add(out, EFFECT_VOTE);
	effect->vote.precommit = step == BFT_PRECOMMITTED;
	effect->vote.height = b->final + 1;
	effect->vote.round = b->round;
	effect->vote.hash = *hash;
}

/* ---- proposals ---- */

static bool add_proposal(struct bft *b, const struct bft_proposal *proposal)
{
	struct bft_proposal *room = NULL;
	if (bft_find_proposal(b, proposal->height, proposal->round) != NULL)
		return false;
	for (size_t i = 0; i < BFT_PROPOSALS_MAX; i++) {
		struct bft_proposal *at = &b->proposals[i];
		if (at->height <= b->final ||
			(at->height == b->final + 1 && at->round < b->round))
			room = at;
	}
	if (room == NULL)
		return false;
	*room = *proposal;
	return true;
}

static void announce(struct bft *b, struct effects *out)
{
	for (size_t i = 0; i < b->member_count; i++) {
		if (i != b->self_at)
			bft_send_proposal(b, out, i, b->round);
	}
}

/* Return the block that a quorum has prevoted in this round, or NULL. */
static const struct hash *prevoted(const struct bft *b, uint64_t in_round)
{
	const struct bft_round *round =
		bft_find_round(b, b->final + 1, in_round);
	return round == NULL ? NULL : bft_agreed(&round->prevotes);
}

static bool has_prevotes(
	const struct bft *b, uint64_t in_round, const struct hash *hash)
{
	const struct hash *agreed = prevoted(b, in_round);
	return agreed != NULL && hash_equal(agreed, hash);
}

/* Lines 11 to 20: propose the block that a quorum has prevoted, or a new one.
 */
static bool propose(struct bft *b, struct effects *out)
{
	uint64_t height = b->final + 1;
	if (b->step != BFT_PROPOSE || b->abstains || !bft_may_vote(b) ||
		bft_proposer(b, height, b->round) != b->self_at ||
		bft_find_proposal(b, height, b->round) != NULL)
		return false;

	if (b->valid.round == 0 && b->locked.round > 0 &&
		bft_find_block(b, &b->locked.hash) != NULL)
		b->valid = b->locked;

	if (b->valid.round > 0) {
		struct bft_proposal proposal = {
			.height = height,
			.round = b->round,
			.hash = b->valid.hash,
		};
		/* After a restart, the votes may be gone, and one of the first
		 * round may be invalid. Then the block is proposed like a new
		 * one. */
		bft_verify_prevotes(b, out);
		if (has_prevotes(b, b->valid.round, &b->valid.hash))
			proposal.valid_round = b->valid.round;
		if (!add_proposal(b, &proposal))
			return false;
		announce(b, out);
		return true;
	}

	if (b->locked.round > 0) {
		b->missing = b->locked.hash; /* lost with a part of the log */
		return false;
	}
	/* A quorum has prevoted the block that this node proposed before it was
	 * restarted. */
	if (b->wanted.type == EFFECT_PROPOSE || prevoted(b, b->round) != NULL)
		return false;

	if (b->entries.tip > b->final)
		bft_cut(b, out);
	struct bft_field field = {.round = b->round};
	struct effect *wanted = bft_new_job(b, EFFECT_PROPOSE);
	wanted->job.height = height;
	wanted->job.field_size = bft_field_encode(
		wanted->job.field, sizeof(wanted->job.field), &field);
	wanted->job.member_free = true;
	*effects_add(out, EFFECT_PROPOSE) = *wanted;
	return false;
}

/* True if a block has the authority's order to go on alone, or one key's
 * approval of it. Each approval needs a block of its own. This node goes on
 * alone only when it has enough of them (replica/reset.c), and the certificate
 * of the last block proves the ones before. */
static bool is_order(const struct engine_block *block)
{
	return block->has_change ? block->change.role == MEMBER_ALONE
				 : node_change_approves_reset(block->ref.bytes);
}

void bft_on_built_block(
	struct bft *b, struct effects *out, const struct engine_block *block)
{
	struct bft_proposal proposal = {
		.height = b->final + 1,
		.round = b->round,
		.hash = block->ref.hash,
	};

	b->wanted.type = EFFECT_CANCEL_JOB;
	/* A node that is left alone decides only the authority's order. */
	if ((b->alone && !is_order(block)) || !bft_keep(b, out, block) ||
		!add_proposal(b, &proposal)) {
		bft_cut(b, out);
		return;
	}

	announce(b, out);
	/* The ledger has executed the block already. */
	bft_append(b, &block->ref);
	bft_save(b, out, &bft_find_block(b, &block->ref.hash)->block, 1);
}

/* True if this member may propose this block in this round. */
static bool is_right(const struct bft *b, size_t from,
	const struct bft_message *message, const struct engine_block *block)
{
	const struct header *header = &block->ref.header;
	uint64_t lowest = message->height == b->final + 1
				  ? b->round
				  : rounds_first(b->round);
	struct bft_field field;
	if (message->height != header->height || message->height <= b->final ||
		message->height > b->final + 2 || message->round < lowest ||
		message->round > lowest + BFT_AHEAD ||
		message->valid_round >= message->round ||
		bft_proposer(b, message->height, message->round) != from ||
		bft_field_decode(&field, header->engine) != ERR_OK)
		return false;
	return field.round > 0 && field.round <= message->round;
}

void bft_on_proposal(struct bft *b, struct effects *out, size_t from,
	const struct bft_message *message, const struct engine_block *block)
{
	struct bft_proposal proposal = {
		.height = message->height,
		.round = message->round,
		.valid_round = message->valid_round,
		.hash = block->ref.hash,
	};

	if (!is_right(b, from, message, block) ||
		bft_find_proposal(b, message->height, message->round) != NULL ||
		!bft_keep(b, out, block) || !add_proposal(b, &proposal))
		return;

	b->peers[from].was_late = false;
	const struct bft_round *round =
		bft_find_round(b, message->height, message->valid_round);
	/* The proposer has the votes that this node lacks. */
	if (message->valid_round > 0 &&
		(round == NULL || !round->prevotes.has_quorum))
		bft_send_state(b, out, from);
}

/* ---- votes ---- */

/* True if this block's time is too far ahead, and too few members have prevoted
 * the block. If all clocks were ahead for a moment, other members may be locked
 * on a block from that moment: then only its decision lets the ledger go on. A
 * member with a wrong clock counts as one of the Byzantine nodes.
 *
 * The other prevotes may be lost. But only a locked member proposes one block
 * in two rounds. So if no member lies, the second proposal is enough. */
static bool is_too_early(const struct bft *b, const struct bft_block *block)
{
	uint32_t mask = 0, count = 0;
	if (!block->is_early ||
		(b->max_faulty == 0 && block->made_in < b->round))
		return false;
	for (size_t i = 0; i < BFT_ROUNDS_MAX; i++) {
		const struct bft_round *round = &b->rounds[i];
		if (round->height == block->height)
			mask |= bft_votes(
				&round->prevotes, &block->block.ref.hash);
	}
	for (; mask != 0; mask &= mask - 1)
		count++;
	return count < 2 || count <= b->max_faulty;
}

/* Lines 22 to 33: prevote the proposed block, unless this node is locked on
 * another one. A newer quorum of prevotes releases the lock. */
static bool prevote(struct bft *b, struct effects *out)
{
	const struct bft_proposal *proposal =
		bft_find_proposal(b, b->final + 1, b->round);
	struct hash parent;

	if (b->step != BFT_PROPOSE || proposal == NULL)
		return false;
	/* The log has room for one proposed block: the one that this node can
	 * precommit now. */
	const struct hash *agreed = prevoted(b, b->round);
	if (agreed != NULL && !hash_equal(agreed, &proposal->hash))
		return false;

	bool fits = b->locked.round == 0 ||
		    hash_equal(&b->locked.hash, &proposal->hash);
	if (proposal->valid_round > 0) {
		if (!has_prevotes(b, proposal->valid_round, &proposal->hash))
			return false; /* the votes are on their way */
		fits = fits || b->locked.round <= proposal->valid_round;
	}

	const struct bft_block *block = bft_find_block(b, &proposal->hash);
	if (block != NULL && proposal->valid_round == 0 &&
		b->locked.round == 0 && is_too_early(b, block))
		fits = false;
	if (block != NULL &&
		(block->invalid || block->made_in < b->first_round ||
			bft_is_lost(b, b->final + 1, block->made_in) ||
			!entries_hash(&b->entries, b->final, &parent) ||
			!hash_equal(&block->parent, &parent)))
		fits = false;

	if (!fits) {
		vote(b, out, BFT_PREVOTED, NULL);
		return true;
	}

	if (!bft_load(b, out, &proposal->hash) || !bft_store_record(b, out))
		return false;
	vote(b, out, BFT_PREVOTED, &proposal->hash);
	return true;
}

/* If nodes are locked on different blocks, the newer lock must win, so its
 * quorum of prevotes must be provable even after all nodes have lost power. Two
 * quorums for different blocks need two rounds. So only the votes of later
 * rounds must be on disk, and a height that takes one round never waits. */
static bool is_proved(
	struct bft *b, struct effects *out, const struct bft_round *round)
{
	/* A node that goes on alone has no quorum to prove. */
	if (round->round == b->first_round || b->alone)
		return true;
	if (b->proof_asked < round->round) {
		b->proof_asked = round->round;
		bft_collect(b, out, round, false);
	}
	return b->proved == round->round;
}

/* Lines 36 to 43: lock on the block that a quorum has prevoted, and precommit
 * it. A node that has not prevoted yet may do so, too. */
static bool precommit(struct bft *b, struct effects *out)
{
	const struct bft_round *round =
		bft_find_round(b, b->final + 1, b->round);
	const struct hash *agreed =
		round == NULL ? NULL : bft_agreed(&round->prevotes);

	/* The block may replace another one in the log, on which this node is
	 * locked. So the proof that this is right must be on disk before. */
	if (agreed == NULL || !is_proved(b, out, round))
		return false;

	if (b->valid.round < b->round) {
		if (bft_find_block(b, agreed) == NULL && !bft_in_log(b, agreed))
			b->missing = *agreed;
		if (!bft_load(b, out, agreed))
			return false;
		b->valid = (struct bft_lock){b->round, *agreed};
	}

	if (b->step == BFT_PRECOMMITTED)
		return false;
	b->locked = b->valid;
	if (!bft_store_record(b, out))
		return false;
	vote(b, out, BFT_PRECOMMITTED, agreed);
	return true;
}

void bft_note_decided(struct bft *b, uint64_t height, const struct hash *hash)
{
	if (b->decided > height && b->decided <= b->entries.tip)
		return;
	b->decided = height;
	b->decided_hash = *hash;
}

/* Lines 49 to 54: a quorum has precommitted one block in one round. */
static bool decide(struct bft *b, struct effects *out)
{
	for (size_t i = 0; i < BFT_ROUNDS_MAX; i++) {
		const struct bft_round *round = &b->rounds[i];
		if (round->height == b->final + 1 &&
			round->precommits.has_quorum)
			bft_note_decided(b, round->height,
				bft_agreed(&round->precommits));
	}
	if (b->certified > b->final && b->certified <= b->entries.tip)
		bft_note_decided(b, b->certified, &b->certified_hash);
	return b->decided > b->final && bft_finalise(b, out);
}

/* ---- time ---- */

/* Return the members that have done this step of the round, or were further. If
 * `nil` is not 0, only those with such a vote for no block. */
static uint32_t members_at(
	const struct bft *b, uint64_t round, enum bft_step step, uint8_t nil)
{
	uint32_t mask = 0;
	for (size_t i = 0; i < b->member_count; i++) {
		const struct bft_peer *peer = &b->peers[i];
		bool is_there = peer->height > b->final + 1 ||
				(peer->height == b->final + 1 &&
					(peer->round > round ||
						(peer->round == round &&
							peer->step >= step)));

		if (nil != 0)
			is_there = is_there && peer->height == b->final + 1 &&
				   peer->round == round &&
				   (peer->nil & nil) != 0;
		if (i == b->self_at && !bft_may_vote(b))
			is_there = false;
		mask |= (uint32_t)is_there << i;
	}
	return mask;
}

/* Return how long to wait for the proposal of this round. It grows, until it is
 * long enough for the network (TENDERMINT section III). */
static time_ms timeout(const struct bft *b)
{
	uint64_t growths = b->round - rounds_first(b->round);
	if (growths > BFT_GROWTHS_MAX)
		growths = BFT_GROWTHS_MAX;
	return b->election_ms + (time_ms)growths * b->election_ms / 2;
}

/* True if this node should expect a proposal. While nothing waits for a block,
 * a proposer makes none. Transactions wait in the block of an earlier round,
 * too. */
static bool is_due(const struct bft *b)
{
	return b->due || b->entries.tip > b->final || b->locked.round > 0 ||
	       bft_find_proposal(b, b->final + 1, b->round) != NULL ||
	       bft_has_honest(b, members_at(b, b->round, BFT_PREVOTED, 0));
}

/* Return how long to wait for the proposal. A member that is down gets no time,
 * and one whose last proposal was late gets little. Otherwise, each of its
 * turns would cost a timeout. */
static time_ms proposal_timeout(const struct bft *b)
{
	size_t proposer = bft_proposer(b, b->final + 1, b->round);
	const struct bft_peer *peer = &b->peers[proposer];
	time_ms silent_since = peer->received_at > b->started_at
				       ? peer->received_at
				       : b->started_at;
	if (proposer != b->self_at &&
		b->now - silent_since > 2 * b->election_ms)
		return 0;
	return peer->was_late ? timeout(b) / BFT_LATE_SHARE : timeout(b);
}

static time_ms step_deadline(const struct bft *b)
{
	if (b->step == BFT_PROPOSE)
		return b->step_at == 0 ? INT64_MAX
				       : b->step_at + proposal_timeout(b);
	return b->quorum_at == 0 ? INT64_MAX : b->quorum_at + timeout(b) / 2;
}

/* Lines 34, 44, 47 and 57 to 67: end a step in which no block gets enough
 * votes. */
static bool end_step(struct bft *b, struct effects *out)
{
	if (!bft_may_vote(b))
		return false; /* such a node only follows the others */

	if (b->step == BFT_PROPOSE) {
		if (b->step_at == 0 && is_due(b))
			b->step_at = b->now;
		if (b->now < step_deadline(b))
			return false;
		b->peers[bft_proposer(b, b->final + 1, b->round)].was_late =
			true;
		vote(b, out, BFT_PREVOTED, NULL);
		return true;
	}

	uint8_t nil =
		b->step == BFT_PREVOTED ? BFT_NIL_PREVOTE : BFT_NIL_PRECOMMIT;
	if (b->quorum_at == 0 &&
		bft_is_quorum(b, members_at(b, b->round, b->step, 0)))
		b->quorum_at = b->now;
	if (b->now < step_deadline(b) &&
		!bft_is_quorum(b, members_at(b, b->round, b->step, nil)))
		return false;

	if (b->step == BFT_PREVOTED)
		vote(b, out, BFT_PRECOMMITTED, NULL);
	else
		begin_round(b, out, b->round + 1);
	return true;
}

/* Line 55: follow to a round that an honest member has reached. */
static bool skip_rounds(struct bft *b, struct effects *out)
{
	uint64_t round = bft_reached_round(b, b->final + 1);
	if (round <= b->round)
		return false;
	begin_round(b, out, round);
	return true;
}

/* True if the present height is decided. This node only waits for the block or
 * the disk, and no other proposal may take the block's place in the log.
 *
 * The others may have lost the signatures in a power failure, and then need new
 * votes. So if they have decided just one height more, vote for the block on
 * which this node is locked. */
static bool is_decided(const struct bft *b)
{
	bool is_open = b->locked.round > 0 && !bft_is_far_behind(b) &&
		       b->entries.tip == b->final + 1 &&
		       bft_in_log(b, &b->locked.hash);
	return b->decided > b->final || (bft_is_behind(b) && !is_open);
}

/* Every rule looks only at the state, so the order in which messages arrive
 * and the disk answers does not matter. A rule that has to wait returns false,
 * and is tried again at the next event. */
void bft_advance(struct bft *b, struct effects *out, const struct event *event)
{
	while (out->count < BFT_STEP_MAX) {
		if (decide(b, out)) {
			b->alone = false;
			b->begins_height = true;
		}

		if (b->begins_height && !begin_height(b, out, event)) {
			bft_clear_top(b, out);
			return;
		}

		if (is_decided(b))
			return;
		if (!skip_rounds(b, out) && !propose(b, out) &&
			!prevote(b, out) && !precommit(b, out) &&
			!end_step(b, out))
			return;
	}
}

time_ms bft_deadline(const struct bft *b)
{
	bool waits = bft_may_vote(b) && !b->begins_height && !is_decided(b);
	return waits ? step_deadline(b) : INT64_MAX;
}
