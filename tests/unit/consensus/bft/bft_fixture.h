/* tests/unit/consensus/bft/bft_fixture.h -- four members of the engine `bft`
 * and their messages.
 *
 * Time stands still while messages are on their way and writes are under way.
 * A test of one rule starts one member only, and plays the others.
 */
#ifndef PERCH_TESTS_UNIT_CONSENSUS_BFT_BFT_FIXTURE_H
#define PERCH_TESTS_UNIT_CONSENSUS_BFT_BFT_FIXTURE_H

#include "bft_member.h"

#include "consensus/bft/invariants.h"

enum { QUEUE_MAX = 4096, VOTED_ROUNDS_MAX = 64 };

enum bft_packet_kind {
	PACKET_MESSAGE,
	PACKET_VOTE,
	PACKET_PROOF,
	PACKET_KINDS
};

struct bft_packet {
	enum bft_packet_kind kind;
	uint8_t from, to;
	struct bft_message message;
	uint8_t hash[HASH_SIZE]; /* message.hash */
	struct engine_vote vote;
	uint8_t count, blocks[ENGINE_ATTACH_MAX]; /* PACKET_PROOF: one */
};

struct network {
	struct member members[MEMBERS];
	bool up[MEMBERS];
	bool cut[MEMBERS];        /* no packet reaches or leaves this member */
	bool mute[MEMBERS];       /* no packet leaves this member */
	bool loses[PACKET_KINDS]; /* these packets are lost */
	time_ms now;
	size_t count;
	struct bft_packet queue[QUEUE_MAX];
	unsigned double_votes; /* how often one was reported */
	unsigned faults;       /* the same for faults */
	/* After so many writes, a member stops and starts again. */
	struct {
		size_t at;
		unsigned after; /* 0: never */
		bool kept;      /* the last write is on disk */
		bool half;      /* only its record is */
	} restart;
	/* The precommits that prove a block, by its number. Bit i is the one of
	 * member i. */
	struct {
		uint32_t round;
		uint8_t signers;
	} proofs[BLOCKS_MAX];
	/* The block that each member has prevoted and precommitted. */
	uint8_t votes[MEMBERS][HEIGHTS_MAX][VOTED_ROUNDS_MAX][2];
};

static struct network *net;

/* ---- packets ---- */

static inline struct bft_packet *add_packet(
	const struct member *m, enum bft_packet_kind kind, const struct key *to)
{
	struct bft_packet *packet = &net->queue[net->count++];
	CHECK(net->count < QUEUE_MAX);
	*packet = (struct bft_packet){.kind = kind, .from = m->at};
	packet->to = (uint8_t)(to->bytes[0] - 'A');
	return packet;
}

static inline void add_message(
	const struct member *m, const struct effect *effect)
{
	struct bft_packet *packet =
		add_packet(m, PACKET_MESSAGE, &effect->send.to);
	struct bft_message *message = &packet->message;
	enum err err = bft_message_decode(message, effect->send.message);
	CHECK(err == ERR_OK);
	if (message->hash.size > 0)
		memcpy(packet->hash, message->hash.data, HASH_SIZE);
	packet->count = (uint8_t)effect->send.block_count;
	for (uint8_t i = 0; i < packet->count; i++)
		packet->blocks[i] =
			hash_is_zero(&effect->send.stored)
				? m->chain[effect->send.blocks_from + i]
				: number_of(&effect->send.stored);
}

/* Return where `votes` has a round. Those of a later minute come further back.
 */
static inline size_t slot_of(uint64_t round)
{
	size_t slot = round % ROUNDS_MINUTE + round / ROUNDS_MINUTE % 4 * 16;
	CHECK(slot < VOTED_ROUNDS_MAX);
	return slot;
}

static inline void note_vote(
	const struct member *m, const struct engine_vote *vote)
{
	const struct vote_statement *at = &vote->body.statement;
	CHECK(at->height < HEIGHTS_MAX);
	uint8_t *before = &net->votes[m->at][at->height][slot_of(at->round)]
				     [vote->precommit];
	uint8_t number = number_of(&at->hash);
	CHECK(*before == 0 || *before == number); /* one vote in a round */
	*before = number;
	for (size_t i = 0; i < MEMBERS; i++) {
		struct key to = key_of(i);
		if (i != m->at)
			add_packet(m, PACKET_VOTE, &to)->vote = *vote;
	}
}

static inline void collect(struct member *m, const struct effect *effect)
{
	const struct engine_vote *vote = &effect->given.vote;
	uint8_t number = number_of(&vote->body.statement.hash);
	if (!vote->precommit)
		return;
	if (effect->given.first)
		net->proofs[number].signers = 0;
	net->proofs[number].round = (uint32_t)vote->body.statement.round;
	net->proofs[number].signers |=
		(uint8_t)(1 << (vote->body.signer.bytes[0] - 'A'));
	m->disk.certified = made[number].height;
}

static void on_output(struct member *m, const struct effect *effect,
	const struct engine_vote *vote)
{
	struct bft_packet *packet;
	if (effect->type == EFFECT_SEND) {
		add_message(m, effect);
	} else if (effect->type == EFFECT_VOTE) {
		assert_true(hash_equal(
			&effect->vote.hash, &vote->body.statement.hash));
		note_vote(m, vote);
	} else if (effect->type == EFFECT_PASS_VOTE) {
		packet = add_packet(m, PACKET_VOTE, &effect->given.to);
		packet->vote = effect->given.vote;
	} else if (effect->type == EFFECT_PROVE && m->disk.certified > 0) {
		packet = add_packet(m, PACKET_PROOF, &effect->prove.to);
		packet->blocks[0] = m->disk.blocks[m->disk.certified];
	} else if (effect->type == EFFECT_COLLECT) {
		collect(m, effect);
	} else if (effect->type == EFFECT_DOUBLE_VOTE) {
		net->double_votes++;
	} else if (effect->type == EFFECT_FAULT) {
		net->faults++;
	} else if (effect->type == EFFECT_FINALISE) {
		m->disk.final = m->final;
	}
}

/* ---- time and messages ---- */

static inline void finish_writes(struct member *m)
{
	while (m->pending_count > 0 || m->proof.round > 0) {
		if (m->pending_count > 0 && m->at == net->restart.at &&
			net->restart.after > 0 && --net->restart.after == 0)
			member_restart(m, net->restart.kept, net->restart.half);
		else if (m->pending_count > 0)
			member_saved(m);
		else
			member_proved(m);
	}
}

/* A proof of the next block is counted like other votes. */
static inline void deliver_proof(struct member *m, uint8_t number)
{
	for (size_t i = 0; i < MEMBERS && made[number].height == m->final + 1;
		i++) {
		struct engine_vote vote =
			vote_of(i, true, net->proofs[number].round, number);
		if ((net->proofs[number].signers >> i & 1) != 0)
			(void)member_vote(m, &vote);
	}
	if (made[number].height > m->final && made[number].height <= m->tip)
		member_certified(m, number);
}

static inline void deliver(struct bft_packet *packet)
{
	struct member *m = &net->members[packet->to];

	if (!net->up[m->at] || net->cut[m->at] || net->cut[packet->from] ||
		net->mute[packet->from] || net->loses[packet->kind])
		return;

	m->now = net->now;
	if (packet->kind == PACKET_VOTE) {
		member_vote(m, &packet->vote);
	} else if (packet->kind == PACKET_MESSAGE) {
		if (packet->message.hash.size > 0)
			packet->message.hash = view_of(packet->hash, HASH_SIZE);
		member_receive(m, packet->from, &packet->message,
			packet->blocks, packet->count);
	} else {
		deliver_proof(m, packet->blocks[0]);
	}

	const struct member *peer = &net->members[packet->from];
	if (m->wanted.type == EFFECT_FETCH_SNAPSHOT &&
		m->wanted.job.height <= peer->final)
		member_fetched(m, peer->chain[m->wanted.job.height]);
	finish_writes(m);
}

static inline void deliver_at(size_t at)
{
	struct bft_packet packet = net->queue[at];
	memmove(net->queue + at, net->queue + at + 1,
		(--net->count - at) * sizeof(packet));
	deliver(&packet);
}

/* Deliver all messages, and those that follow from them. */
static inline void settle(void)
{
	while (net->count > 0)
		deliver_at(0);
}

/* Let time pass. Timers fire in order. */
static inline void run(time_ms ms)
{
	time_ms end = net->now + ms;
	for (;;) {
		struct member *next = NULL;
		for (size_t i = 0; i < MEMBERS; i++) {
			struct member *m = &net->members[i];
			if (net->up[i] && m->timer_at <= end &&
				(next == NULL || m->timer_at < next->timer_at))
				next = m;
		}

		if (next == NULL)
			break;

		if (next->timer_at > net->now)
			net->now = next->timer_at;
		next->timer_at = INT64_MAX;
		member_timer(next, net->now);
		finish_writes(next);
		settle();
	}

	net->now = end;
}

/* Let transactions wait for a block at each height up to this one. */
static inline void submit(uint8_t height)
{
	for (size_t i = 0; i < MEMBERS; i++) {
		struct event event = {.type = EVENT_FLUSH};
		struct member *m = &net->members[i];
		m->due_to = height;
		m->now = net->now;
		if (!net->up[i])
			continue;
		member_step(m, &event);
		finish_writes(m);
	}
}

static inline void want(uint8_t height)
{
	submit(height);
	settle();
}

static inline void start(size_t at)
{
	net->up[at] = true;
	net->members[at].now = net->now;
	member_start(&net->members[at]);
	finish_writes(&net->members[at]);
}

/* Start all members, and let them hear from each other. */
static inline void start_all(void)
{
	for (size_t i = 0; i < MEMBERS; i++)
		start(i);
	run(HEARTBEAT_MS);
}

static inline void set_up(void)
{
	net = calloc(1, sizeof(*net));
	assert_non_null(net);
	net->now = 1000000;
	made_count = 1;
	for (uint8_t i = 0; i < MEMBERS; i++) {
		net->members[i].at = i;
		net->members[i].tag = (uint8_t)(i + 1);
	}
}

static inline void tear_down(void)
{
	for (size_t i = 0; i < MEMBERS; i++)
		CHECK(!net->up[i] || bft_is_consistent(&net->members[i].bft));
	free(net);
}

#endif
