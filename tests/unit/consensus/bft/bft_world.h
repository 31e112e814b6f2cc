/* tests/unit/consensus/bft/bft_world.h -- a state of a very small network with
 * the engine `bft`: its members, what they have sent, and the invariants.
 *
 * Whatever was sent once can arrive at any later moment. So there is no list of
 * messages, only what each member has ever sent.
 */
#ifndef PERCH_TESTS_UNIT_CONSENSUS_BFT_BFT_WORLD_H
#define PERCH_TESTS_UNIT_CONSENSUS_BFT_BFT_WORLD_H

#include "bft_member.h"

#include <stddef.h>

#include "consensus/bft/votes.h"
#include "unit/fixtures/explored.h"

enum {
	ROUNDS_MAX = 3,
	ROUNDS_END = ROUNDS_MAX + 4, /* a restart skips a round */
	QUORUM = 3,
	FIRST_PROPOSER = 2, /* then 3, 0 and 1 */
	NO_BLOCK = 255,     /* a vote for no block */
};

/* The engine must be found wrong with each of these. */
enum bft_bug {
	NO_BUG,
	OLD_QUORUM_UNLOCKS,
	VOTE_COUNTS_TWICE,
	VOTES_BEFORE_SAVED,
	ROUNDS_ADD_UP,
	QUORUM_TOO_SMALL,
	OUTSIDER_COUNTS,
	RESTART_UNLOCKS,
	RESTART_VOTES_AGAIN,
	NEW_BLOCK_UNLOCKS,
	LOCKS_ALONE,
};

struct scenario {
	size_t byzantine; /* members 2, 3, 0 and 1 propose, in this order */
	uint8_t rounds;
	uint8_t crashes;
	bool slow_disks; /* a write can end later, not only at once */
	enum bft_bug bug;
};

/* The votes that a member has sent: a block's number or NO_BLOCK. */
struct bft_sent {
	uint8_t votes[2][ROUNDS_END]; /* prevotes and precommits, by round */
	uint8_t round;                /* the latest round */
};

/* A state of the network. */
struct bft_world {
	struct member *members[MEMBERS];
	uint64_t digests[MEMBERS];
	struct bft_sent sent[MEMBERS];
	uint8_t proposals[ROUNDS_END]; /* bits: see proposal_bit */
	uint8_t decided;               /* the block that has a quorum, or 0 */
	uint8_t crashes;               /* how many may still happen */
	struct {
		const char *name;
		size_t at;
		int choice;
	} step; /* the step that led here */
};

static struct scenario scenario;
static struct bft_world *now; /* the state in which a member takes a step */
static const char *violation;
static const struct bft_world *violated_in;

static void violated(const char *what)
{
	if (violation != NULL)
		return;
	violation = what;
	violated_in = now;
}

/* ---- the invariants, and what members send ---- */

static bool has_quorum(bool precommit, uint64_t round, uint8_t number)
{
	size_t count = 1; /* the Byzantine node votes for everything */
	for (size_t i = 0; i < MEMBERS; i++)
		count += now->sent[i].votes[precommit][round] == number;
	return count >= QUORUM;
}

static void on_vote(const struct member *m, const struct engine_vote *vote)
{
	struct bft_world *world = now;
	uint64_t round = vote->body.statement.round;
	uint8_t number = number_of(&vote->body.statement.hash);
	CHECK(round < ROUNDS_END && vote->body.statement.height == 1);
	uint8_t *sent = &world->sent[m->at].votes[vote->precommit][round];
	if (*sent != 0 && *sent != NO_BLOCK && *sent != number)
		violated("a member signs two votes in one round");
	*sent = number;
	if (!vote->precommit)
		return;
	/* A member that has decided may help others with its vote. */
	if (number != world->decided && !has_quorum(false, round, number))
		violated("a member precommits what no quorum has prevoted");
	if (!has_quorum(true, round, number))
		return;
	if (world->decided != 0 && world->decided != number)
		violated("two blocks have a quorum");
	world->decided = number;
}

static unsigned proposal_bit(uint8_t number, uint64_t valid_round)
{
	return (number - 1u) * 4 + (unsigned)valid_round;
}

static void on_send(const struct member *m, const struct effect *effect)
{
	struct bft_sent *sent = &now->sent[m->at];
	struct bft_message message;
	enum err err = bft_message_decode(&message, effect->send.message);
	CHECK(err == ERR_OK && message.round < ROUNDS_END);
	if (message.height != 1)
		return;
	if (message.kind == BFT_PROPOSAL)
		now->proposals[message.round] |=
			(uint8_t)(1u << proposal_bit(
					  number_of(&effect->send.stored),
					  message.valid_round));
	for (int i = 0; i < 2 && message.kind == BFT_STATE; i++) {
		uint8_t *vote = &sent->votes[i][message.round];
		if ((message.nil >> i & 1) != 0 && *vote == 0)
			*vote = NO_BLOCK;
	}
}

static void on_output(struct member *m, const struct effect *effect,
	const struct engine_vote *vote)
{
	struct key byzantine = key_of(scenario.byzantine);
	if (effect->type == EFFECT_VOTE &&
		!hash_equal(&effect->vote.hash, &vote->body.statement.hash))
		violated("a member signs another block than it means");

	if (effect->type == EFFECT_VOTE)
		on_vote(m, vote);
	else if (effect->type == EFFECT_SEND)
		on_send(m, effect);
	else if (effect->type == EFFECT_REPLAY)
		violated("a member must replay its log");
	else if (effect->type == EFFECT_DOUBLE_VOTE &&
		 !key_equal(&effect->double_vote[0].signer, &byzantine))
		violated("an honest member is accused");
	else if (effect->type == EFFECT_FINALISE && m->chain[1] != now->decided)
		violated("a block is final that no quorum has precommitted");
	else if (effect->type == EFFECT_FINALISE &&
		 (m->disk.tip != 1 || m->disk.blocks[1] != m->chain[1]) &&
		 scenario.bug == NO_BUG)
		violated("a final block is not on disk");
}

/* ---- digests that identify a state ---- */

static uint64_t mix_bytes(uint64_t sum, const uint8_t *bytes, size_t size)
{
	for (size_t i = 0; i < size; i++)
		sum = mix(sum, bytes[i]);
	return sum;
}

static uint64_t mix_lock(uint64_t sum, const struct bft_lock *lock)
{
	return mix(sum,
		lock->round << 8 | (lock->round > 0 ? lock->hash.bytes[0] : 0));
}

static uint64_t mix_disk(uint64_t sum, const struct member *m)
{
	sum = mix(sum, m->disk.tip << 8 | m->disk.blocks[1]);
	sum = mix(sum, m->bft.voted);
	return mix_bytes(sum, m->disk.record, m->disk.record_size);
}

static uint64_t mix_pending(uint64_t sum, const struct member *m)
{
	for (size_t i = 0; i < m->pending_count; i++) {
		const struct pending *save = &m->pending[i];
		sum = mix(sum, save->count << 8 | save->blocks[0]);
		sum = mix_bytes(sum, save->record, save->record_size);
	}
	return mix(sum, m->proof.round);
}

static uint64_t digest_member(const struct member *m)
{
	const struct bft *b = &m->bft;
	const struct bft_proposal *proposal = bft_find_proposal(b, 1, b->round);
	uint64_t sum = mix(m->final, b->round << 8 | b->step);
	sum = mix_lock(mix_lock(sum, &b->locked), &b->valid);
	if (b->step == BFT_PROPOSE && proposal != NULL)
		sum = mix(sum,
			proposal->valid_round << 8 | proposal->hash.bytes[0]);
	sum = mix_pending(sum, m);
	return now->crashes > 0 ? mix_disk(sum, m) : sum;
}

/* Add what a member has sent. A vote for no block only lets the others end
 * that round, as a later round of this member does, too. */
static uint64_t mix_sent(uint64_t sum, const struct bft_sent *sent)
{
	for (size_t round = 1; round < ROUNDS_END; round++) {
		for (int i = 0; i < 2; i++) {
			uint8_t vote = sent->votes[i][round];
			bool is_over = vote == NO_BLOCK && round < sent->round;
			sum = mix(sum, is_over ? 0 : vote);
		}
	}
	return sum;
}

/* Members whose turn to propose does not come are alike, so the order of their
 * digests does not matter. */
static uint64_t digest(const struct bft_world *world)
{
	uint64_t sum = world->crashes, alike = 0;
	for (size_t i = 0; i < MEMBERS; i++) {
		size_t turn = (i + MEMBERS - FIRST_PROPOSER) % MEMBERS;
		if (i == scenario.byzantine)
			continue;
		uint64_t one = mix_sent(world->digests[i], &world->sent[i]);
		if (turn >= scenario.rounds)
			alike += one;
		else
			sum = mix(sum, one);
	}
	sum = mix_bytes(mix(sum, alike), world->proposals, ROUNDS_END);
	sum = mix(sum, world->decided);
	return sum;
}

/* ---- copies of a member ---- */

static void copy_poll(struct bft_poll *out, const struct bft_poll *in)
{
	memcpy(out->votes, in->votes, MEMBERS * sizeof(*in->votes));
	out->has_quorum = in->has_quorum;
	out->agreed = in->agreed;
}

/* Copy only what is used: an engine is 250 kB large. */
static void copy_engine(struct bft *out, const struct bft *in)
{
	enum {
		RUNS = offsetof(struct bft, entries.runs),
		FINAL = offsetof(struct bft, final),
		ROUNDS = offsetof(struct bft, rounds),
		WANTED = offsetof(struct bft, wanted),
		READS = offsetof(struct bft, reads), /* there are none */
	};

	memcpy(out, in, RUNS + sizeof(struct term_run));
	memcpy(out->entries.ring, in->entries.ring,
		3 * sizeof(struct log_entry));
	memcpy((uint8_t *)out + FINAL, (const uint8_t *)in + FINAL,
		ROUNDS - FINAL);

	for (size_t i = 0; i < BFT_ROUNDS_MAX; i++) {
		out->rounds[i].height = in->rounds[i].height;
		out->rounds[i].round = in->rounds[i].round;
		if (in->rounds[i].height == 0)
			continue;
		copy_poll(&out->rounds[i].prevotes, &in->rounds[i].prevotes);
		copy_poll(
			&out->rounds[i].precommits, &in->rounds[i].precommits);
	}

	for (size_t i = 0; i < BFT_BLOCKS_MAX; i++) {
		out->blocks[i].height = in->blocks[i].height;
		if (in->blocks[i].height != 0)
			out->blocks[i] = in->blocks[i];
	}

	memcpy((uint8_t *)out + WANTED, (const uint8_t *)in + WANTED,
		READS - WANTED);
}

/* ---- planted bugs ---- */

static bool has_bug(enum bft_bug bug)
{
	return scenario.bug == bug;
}

/* Let a poll agree although only so many members have voted for one block. */
static void weaken(struct bft_poll *poll, int needed)
{
	for (size_t i = 0; i < MEMBERS && !poll->has_quorum; i++) {
		uint32_t mask = bft_votes(poll, &poll->votes[i].statement.hash);
		if (!poll->votes[i].here || __builtin_popcount(mask) < needed)
			continue;
		poll->has_quorum = true;
		poll->agreed = i;
	}
}

static void change_polls(struct member *m)
{
	for (size_t i = 0; i < BFT_ROUNDS_MAX; i++) {
		struct bft_round *round = &m->bft.rounds[i];
		if (round->height != 1)
			continue;
		if (has_bug(QUORUM_TOO_SMALL)) {
			weaken(&round->prevotes, QUORUM - 1);
			weaken(&round->precommits, QUORUM - 1);
		}
		if (has_bug(LOCKS_ALONE))
			weaken(&round->prevotes, 1);
	}
}

static void change_vote(struct member *m, struct engine_vote vote, size_t from)
{
	struct event event = {.type = EVENT_VOTE, .vote.vote = &vote};
	uint64_t *round = &vote.body.statement.round;
	if (has_bug(VOTE_COUNTS_TWICE) ||
		(has_bug(OUTSIDER_COUNTS) && from == OUTSIDER)) {
		vote.body.signer = key_of((from + 1) % MEMBERS);
		member_step(m, &event);
	}
	if (has_bug(ROUNDS_ADD_UP) && vote.precommit) {
		*round = *round == 1 ? 2 : 1;
		member_step(m, &event);
	}
}

static void change_lock(
	struct member *m, const struct bft_message *proposal, uint8_t number)
{
	struct bft_lock *lock = &m->bft.locked;
	if (has_bug(OLD_QUORUM_UNLOCKS) && proposal->valid_round > 0 &&
		lock->round > proposal->valid_round)
		lock->round = proposal->valid_round;
	if (has_bug(NEW_BLOCK_UNLOCKS) && lock->round > 0)
		lock->hash = hash_of(number);
}

/* The engine uses its record at the next event, when the ledger has reverted
 * the proposed block. */
static void change_restarted(struct member *m)
{
	if (has_bug(RESTART_UNLOCKS))
		m->bft.record.locked.round = 0;
	if (has_bug(RESTART_VOTES_AGAIN) && m->bft.record.round > 0)
		m->bft.record.round--;
	if (has_bug(RESTART_VOTES_AGAIN))
		m->bft.voted = 0;
}

#endif
