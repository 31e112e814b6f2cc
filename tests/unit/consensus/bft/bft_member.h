/* tests/unit/consensus/bft/bft_member.h -- one member of a network with the
 * engine `bft`: the real engine, with a simple disk and a simple ledger.
 *
 * The effects of each step are carried out as replica/replica.c does. The
 * file that includes this one defines on_output, which gets all that leaves the
 * member. Blocks are made up, and have numbers.
 */
#ifndef PERCH_TESTS_UNIT_CONSENSUS_BFT_BFT_MEMBER_H
#define PERCH_TESTS_UNIT_CONSENSUS_BFT_BFT_MEMBER_H

#include "unit/unit.h"

#include <string.h>

#include "base/check.h"
#include "consensus/bft/bft.h"

enum {
	MEMBERS = 4,
	OUTSIDER = MEMBERS, /* a key that is no member's */
	HEIGHTS_MAX = 32,
	BLOCKS_MAX = 250, /* number 0 is the genesis */
	PENDING_MAX = 8,
	RECORD_MAX = 80,
	ELECTION_MS = 1000,
	HEARTBEAT_MS = 100,
};

/* A write that is on its way to the disk. */
struct pending {
	uint64_t task;
	uint8_t record[RECORD_MAX];
	uint8_t record_size;  /* 0: unchanged */
	uint8_t first, count; /* heights of the blocks */
	uint8_t blocks[ENGINE_ATTACH_MAX];
};

/* The prevotes of a quorum for one block. Bit i is the one of member i. */
struct prevotes {
	uint32_t round;
	uint8_t number, signers, unused[2];
};

struct member_disk {
	uint8_t base, tip;
	uint8_t blocks[HEIGHTS_MAX]; /* by height */
	uint8_t record[RECORD_MAX];
	uint8_t record_size;
	/* Known after a restart. They reach the disk later than the blocks. */
	uint8_t final, certified;
	struct prevotes proof;
	struct restored restored;
};

struct member {
	uint8_t at;     /* index in the list of members */
	uint8_t due_to; /* transactions wait for blocks up to this height */
	uint8_t tag;    /* makes the blocks differ that this member builds */
	uint8_t early;  /* a block whose time is too far ahead, or 0 */
	time_ms now, timer_at;
	uint8_t base, tip, final;   /* heights of the ledger */
	uint8_t chain[HEIGHTS_MAX]; /* executed blocks, by height */
	bool stored[BLOCKS_MAX];    /* the body store */
	struct member_disk disk;
	uint8_t pending_count;
	struct pending pending[PENDING_MAX];
	uint8_t replay_to;     /* start again with the log up to here; 0: no */
	struct prevotes proof; /* on its way to the disk; round 0: none */
	struct effect wanted;
	struct bft bft;
};

/* Called for each effect that concerns other members or the test. vote: this
 * member's own vote, for an EFFECT_VOTE. */
static void on_output(struct member *m, const struct effect *effect,
	const struct engine_vote *vote);

/* If set: called for each step of the engine, before its effects are carried
 * out. */
static void (*on_step)(const struct member *m, const struct event *event,
	const struct effects *effects);

/* ---- keys and blocks ---- */

static inline struct key key_of(size_t member)
{
	struct key key;
	memset(key.bytes, (int)('A' + member), sizeof(key.bytes));
	return key;
}

static const struct engine_member *all_members(void)
{
	static struct engine_member list[MEMBERS];
	for (size_t i = 0; i < MEMBERS && list[i].role == 0; i++)
		list[i] = (struct engine_member){
			.key = key_of(i), .role = MEMBER_VOTER, .weight = 1};
	return list;
}

static struct made_block {
	uint8_t parent, tag, height;
} made[BLOCKS_MAX];
static uint8_t made_count = 1;

/* Return the number of the block with this parent and this content. */
static inline uint8_t make_block(uint8_t parent, uint8_t tag)
{
	struct made_block block = {
		parent, tag, (uint8_t)(made[parent].height + 1)};
	for (uint8_t i = 1; i < made_count; i++) {
		if (made[i].parent == parent && made[i].tag == tag)
			return i;
	}
	CHECK(made_count < BLOCKS_MAX);
	made[made_count] = block;
	return made_count++;
}

static inline struct hash hash_of(uint8_t number)
{
	struct hash hash;
	memset(hash.bytes, number + 1, sizeof(hash.bytes));
	return hash;
}

static inline uint8_t number_of(const struct hash *hash)
{
	return (uint8_t)(hash->bytes[0] - 1);
}

/* The round in which all blocks were made. */
static uint64_t made_in = 1;

static inline struct engine_block block_of(uint8_t number)
{
	static uint8_t field[BFT_FIELD_BYTES_MAX], bytes[100];
	const struct bft_field first = {.round = made_in};
	size_t size = bft_field_encode(field, sizeof(field), &first);
	return (struct engine_block){
		.whole = true,
		.ref =
			{
				.hash = hash_of(number),
				.header.height = made[number].height,
				.header.parent = hash_of(made[number].parent),
				.header.engine = view_of(field, size),
				.bytes = view_of(bytes, sizeof(bytes)),
			},
	};
}

static inline struct engine_vote vote_of(
	size_t signer, bool precommit, uint64_t round, uint8_t number)
{
	return (struct engine_vote){
		.precommit = precommit,
		.body.signer = key_of(signer),
		.body.statement =
			{
				.chain = CHAIN_BFT,
				.height = made[number].height,
				.hash = hash_of(number),
				.round = round,
			},
	};
}

/* ---- steps ---- */

/* Answers to the effects of a step, which the engine gets after it. */
struct answers {
	size_t vote_count;
	struct engine_vote votes[4];
	bool has_connected;
	struct hash connected;
	enum err err;
};

static inline void ledger_add(struct member *m, uint8_t number)
{
	CHECK(made[number].height == m->tip + 1);
	CHECK(made[number].parent == m->chain[m->tip]);
	m->chain[++m->tip] = number;
}

static inline void start_save(struct member *m, const struct effect *effect)
{
	struct pending *save = &m->pending[m->pending_count++];
	CHECK(m->pending_count <= PENDING_MAX);
	*save = (struct pending){
		.task = effect->save.task,
		.record_size = (uint8_t)effect->save.record.size,
		.count = (uint8_t)effect->save.block_count,
	};
	if (save->record_size > 0)
		memcpy(save->record, effect->save.record.data,
			save->record_size);
	for (uint8_t i = 0; i < save->count; i++) {
		const struct engine_block *block = &effect->save.blocks[i];
		save->blocks[i] = number_of(&block->ref.hash);
		CHECK(block->ref.bytes.size > 0 || m->stored[save->blocks[i]]);
	}
	save->first = made[save->blocks[0]].height;
}

static inline void revert(struct member *m, const struct effect *effect)
{
	CHECK(effect->revert.height >= m->final);
	for (; m->tip > effect->revert.height; m->tip--) {
		if (m->tip <= effect->revert.keep_to)
			m->stored[m->chain[m->tip]] = true;
	}
}

static inline void collect_prevote(
	struct member *m, const struct effect *effect)
{
	const struct signed_vote *vote = &effect->given.vote.body;
	if (effect->given.first)
		m->proof.signers = 0;
	m->proof.number = number_of(&vote->statement.hash);
	m->proof.round = (uint32_t)vote->statement.round;
	m->proof.signers |= (uint8_t)(1 << (vote->signer.bytes[0] - 'A'));
}

static inline void dispatch(
	struct member *m, const struct effect *effect, struct answers *answers)
{
	switch (effect->type) {
	case EFFECT_SAVE:
		start_save(m, effect);
		return;
	case EFFECT_FINALISE:
		CHECK(effect->finalise.height <= m->tip);
		m->final = (uint8_t)effect->finalise.height;
		break;
	case EFFECT_REVERT:
		revert(m, effect);
		return;
	case EFFECT_TIMER:
		m->timer_at = effect->timer.at;
		return;
	case EFFECT_CANCEL_JOB:
	case EFFECT_PROPOSE:
	case EFFECT_FETCH_SNAPSHOT:
		m->wanted = *effect;
		return;
	case EFFECT_KEEP:
		m->stored[number_of(&effect->keep.block->ref.hash)] = true;
		return;
	case EFFECT_DROP:
		m->stored[number_of(&effect->drop.hash)] = false;
		return;
	case EFFECT_CONNECT:
		answers->has_connected = true;
		answers->connected = effect->connect.hash;
		answers->err = m->stored[number_of(&effect->connect.hash)]
				       ? ERR_OK
				       : ERR_NOT_FOUND;
		if (answers->err == ERR_OK)
			ledger_add(m, number_of(&effect->connect.hash));
		return;
	case EFFECT_VOTE: {
		CHECK(answers->vote_count < 4 && effect->vote.height <= m->tip);
		struct engine_vote *vote =
			&answers->votes[answers->vote_count++];
		*vote = vote_of(m->at, effect->vote.precommit,
			effect->vote.round, m->chain[effect->vote.height]);
		on_output(m, effect, vote);
		return;
	}
	case EFFECT_COLLECT:
		if (!effect->given.vote.precommit)
			collect_prevote(m, effect);
		break;
	case EFFECT_REPLAY:
		m->replay_to = (uint8_t)effect->replay.height;
		break;
	case EFFECT_SEND:
	case EFFECT_READ_DONE:
	case EFFECT_PROVE:
	case EFFECT_PASS_VOTE:
	case EFFECT_DOUBLE_VOTE:
	case EFFECT_FAULT:
		break;
	case EFFECT_PREVOTE:
	case EFFECT_SIGN:
	case EFFECT_ETCD:
		check_failed("an effect of another engine", __FILE__, __LINE__);
	}

	on_output(m, effect, NULL);
}

static inline void step_once(
	struct member *m, struct event *event, struct answers *answers)
{
	static struct effects effects;
	event->now = m->now;
	event->due = m->tip < m->due_to;
	event->members = all_members();
	event->member_count = MEMBERS;
	effects_clear(&effects);
	engine_bft.step(&m->bft, &effects, event);
	if (on_step != NULL)
		on_step(m, event, &effects);
	for (size_t i = 0; i < effects.count && m->replay_to == 0; i++)
		dispatch(m, &effects.items[i], answers);
}

/* Give the engine the block that it wants, if it is time. */
static inline bool build_block(struct member *m, struct answers *answers)
{
	struct effect *wanted = &m->wanted;
	if (wanted->type != EFFECT_PROPOSE || m->tip >= m->due_to ||
		wanted->job.height != m->tip + 1u)
		return false;
	struct engine_block block =
		block_of(make_block(m->chain[m->tip], m->tag));
	struct event event = {.type = EVENT_JOB_DONE};
	event.job_done.task = wanted->job.task;
	event.job_done.block = &block;
	wanted->type = EFFECT_CANCEL_JOB;
	ledger_add(m, number_of(&block.ref.hash));
	step_once(m, &event, answers);
	return true;
}

/* Execute the blocks of this step's writes, from the one at `first` on. */
static inline void execute(struct member *m, size_t first)
{
	for (size_t i = first; i < m->pending_count; i++) {
		const struct pending *save = &m->pending[i];
		uint8_t end = HEIGHTS_MAX; /* a later write replaces the rest */
		for (size_t j = i + 1; j < m->pending_count; j++) {
			if (m->pending[j].count > 0 &&
				m->pending[j].first < end)
				end = m->pending[j].first;
		}
		for (uint8_t b = 0; b < save->count; b++) {
			uint8_t height = (uint8_t)(save->first + b);
			if (height > m->tip && height < end)
				ledger_add(m, save->blocks[b]);
		}
	}
}

static inline void replay(struct member *m);

static inline void member_step(struct member *m, struct event *event)
{
	struct answers answers = {.vote_count = 0};
	size_t first = m->pending_count;

	step_once(m, event, &answers);
	do {
		while (answers.vote_count > 0) {
			struct engine_vote vote = answers.votes[0];
			struct event own = {
				.type = EVENT_VOTE, .vote.vote = &vote};
			memmove(answers.votes, answers.votes + 1,
				--answers.vote_count * sizeof(vote));
			step_once(m, &own, &answers);
		}
		while (answers.has_connected) {
			struct event done = {.type = EVENT_CONNECTED};
			answers.has_connected = false;
			done.connected.hash = answers.connected;
			done.connected.err = answers.err;
			step_once(m, &done, &answers);
		}
	} while (m->replay_to == 0 &&
		 (build_block(m, &answers) || answers.vote_count > 0));

	if (m->replay_to > 0) {
		replay(m);
		return;
	}

	execute(m, first);
	CHECK(m->tip == m->bft.entries.tip && m->final == m->bft.final);
}

static inline void member_receive(struct member *m, size_t from,
	const struct bft_message *message, const uint8_t *blocks, size_t count)
{
	struct engine_block list[ENGINE_ATTACH_MAX];
	uint8_t bytes[BFT_MESSAGE_BYTES_MAX];
	size_t size = bft_message_encode(bytes, sizeof(bytes), message);
	struct event event = {.type = EVENT_RECEIVE};
	CHECK(size > 0 && count <= ENGINE_ATTACH_MAX);
	for (size_t i = 0; i < count; i++) {
		list[i] = block_of(blocks[i]);
		list[i].is_early = blocks[i] == m->early;
	}
	event.receive.from = key_of(from);
	event.receive.message = view_of(bytes, size);
	event.receive.blocks = list;
	event.receive.block_count = count;
	member_step(m, &event);
}

/* Deliver a vote. False: the engine says that it needs no such vote. */
static inline bool member_vote(struct member *m, const struct engine_vote *vote)
{
	struct event event = {.type = EVENT_VOTE, .vote.vote = vote};
	if (!engine_bft.needs_vote(&m->bft, vote))
		return false;
	member_step(m, &event);
	return true;
}

static inline void member_timer(struct member *m, time_ms at)
{
	struct event event = {.type = EVENT_TIMER};
	if (at > m->now)
		m->now = at;
	member_step(m, &event);
}

/* ---- the disk ---- */

static inline void write_record(
	struct member_disk *disk, const struct pending *save)
{
	if (save->record_size == 0)
		return;
	memcpy(disk->record, save->record, save->record_size);
	disk->record_size = save->record_size;
}

static inline void write_blocks(
	struct member_disk *disk, const struct pending *save)
{
	for (uint8_t i = 0; i < save->count; i++) {
		CHECK(save->first + i <= disk->tip + 1);
		disk->tip = (uint8_t)(save->first + i);
		disk->blocks[disk->tip] = save->blocks[i];
	}
}

/* Finish the oldest write. */
static inline void member_saved(struct member *m)
{
	struct event event = {.type = EVENT_SAVED};
	CHECK(m->pending_count > 0);
	write_record(&m->disk, &m->pending[0]);
	write_blocks(&m->disk, &m->pending[0]);
	event.saved.task = m->pending[0].task;
	memmove(m->pending, m->pending + 1,
		--m->pending_count * sizeof(*m->pending));
	member_step(m, &event);
}

/* Report that the prevotes of a quorum are on disk. */
static inline void report_proof(struct member *m)
{
	struct event event = {.type = EVENT_JUSTIFIED};
	event.certified.height = made[m->disk.proof.number].height;
	event.certified.hash = hash_of(m->disk.proof.number);
	event.certified.round = m->disk.proof.round;
	member_step(m, &event);
}

/* Finish writing the prevotes of a quorum. */
static inline void member_proved(struct member *m)
{
	m->disk.proof = m->proof;
	m->proof.round = 0;
	report_proof(m);
}

/* Load the stored prevotes after a restart. */
static inline void load_proof(struct member *m)
{
	const struct prevotes *proof = &m->disk.proof;
	if (proof->round == 0 || made[proof->number].height != m->final + 1)
		return;
	report_proof(m);
	for (size_t i = 0; i < MEMBERS; i++) {
		struct engine_vote vote =
			vote_of(i, false, proof->round, proof->number);
		if ((proof->signers >> i & 1) != 0)
			(void)member_vote(m, &vote);
	}
}

static inline void member_certified(struct member *m, uint8_t number)
{
	struct event event = {.type = EVENT_CERTIFIED};
	event.certified.height = made[number].height;
	event.certified.hash = hash_of(number);
	member_step(m, &event);
}

/* Replace the log by the state after this block, which a peer has sent. */
static inline void member_fetched(struct member *m, uint8_t number)
{
	struct engine_block block = block_of(number);
	struct event event = {.type = EVENT_JOB_DONE};
	event.job_done.task = m->wanted.job.task;
	event.job_done.block = &block;
	event.job_done.members = all_members();
	event.job_done.member_count = MEMBERS;
	m->wanted.type = EFFECT_CANCEL_JOB;
	m->base = m->tip = m->final = made[number].height;
	m->chain[m->tip] = number;
	m->disk.base = m->disk.tip = m->disk.final = m->tip;
	m->disk.blocks[m->tip] = number;
	m->disk.certified = 0;
	member_step(m, &event);
}

/* Remove the blocks up to this height, which a snapshot replaces. */
static inline void member_compact(struct member *m, uint8_t height)
{
	struct event event = {.type = EVENT_COMPACTED};
	event.compacted.height = height;
	m->base = m->disk.base = height;
	member_step(m, &event);
}

/* Start a member with what is on its disk. */
static inline void member_start(struct member *m)
{
	struct member_disk *disk = &m->disk;
	struct engine_config config = {
		.chain = CHAIN_BFT,
		.self = key_of(m->at),
		.member_count = MEMBERS,
		.base_height = disk->base,
		.base_hash = hash_of(disk->blocks[disk->base]),
		.election_ms = ELECTION_MS,
		.heartbeat_ms = HEARTBEAT_MS,
		.final_height = disk->final,
		.max_faulty = 1,
		.restored = disk->restored,
	};
	struct event event = {.type = EVENT_START};

	memcpy(config.members, all_members(),
		MEMBERS * sizeof(*config.members));
	engine_bft.init(&m->bft, &config);

	m->base = m->final = disk->base;
	m->tip = disk->tip;
	memcpy(m->chain, disk->blocks, sizeof(m->chain));
	memset(m->stored, 0, sizeof(m->stored));
	m->pending_count = 0;
	m->proof.round = 0;
	m->replay_to = 0;
	m->wanted.type = EFFECT_CANCEL_JOB;
	m->timer_at = INT64_MAX;

	for (uint8_t h = disk->base + 1; h <= disk->tip; h++) {
		struct engine_block block = block_of(disk->blocks[h]);
		engine_bft.restore(&m->bft, &block);
	}

	event.start.record = view_of(disk->record, disk->record_size);
	member_step(m, &event);
	load_proof(m);
	if (disk->certified > 0)
		member_certified(m, disk->blocks[disk->certified]);
}

/* Stop a member, and start it again. The first `kept` writes become durable,
 * and perhaps the record of the next one, which is written before its blocks.
 */
static inline void member_restart(struct member *m, size_t kept, bool half)
{
	for (size_t i = 0; i < kept; i++) {
		write_record(&m->disk, &m->pending[i]);
		write_blocks(&m->disk, &m->pending[i]);
	}
	if (half)
		write_record(&m->disk, &m->pending[kept]);
	if (m->replay_to > 0 && m->disk.tip > m->replay_to)
		m->disk.tip = m->replay_to;
	member_start(m);
}

/* Carry out an EFFECT_REPLAY. */
static inline void replay(struct member *m)
{
	member_restart(m, m->pending_count, false);
}

#endif
