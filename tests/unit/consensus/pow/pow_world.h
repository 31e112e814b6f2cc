/* tests/unit/consensus/pow/pow_world.h -- one engine `pow`, and blocks that a
 * test mines.
 *
 * The test plays the disk (a save is durable at once, unless slow_disk is set),
 * the ledger (every block is valid, except one hash) and all peers.
 */
#ifndef PERCH_TESTS_UNIT_CONSENSUS_POW_POW_WORLD_H
#define PERCH_TESTS_UNIT_CONSENSUS_POW_POW_WORLD_H

#include "unit/unit.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "consensus/pow/mined_header.h"
#include "consensus/pow/state.h"
#include "gen/table.h"
#include "ledger/envelope.h"

enum {
	PEERS = 5,              /* number of nodes, including the tested one */
	HARD_BITS = 0x2000ffff, /* 1 hash in 256 meets this target */
	INTERVAL = 1000,
	SKEW = 10000,
	SENDS_MAX = 4096,
};
static const time_ms WALL = 1800000000000;
static const struct hash NETWORK = {{7}};

/* A mined block. Its views point into this struct. */
struct mined_block {
	struct engine_block block;
	struct pow_block_info past;
	size_t size, header_size, field_at;
	uint8_t header[BLOCK_HEADER_BYTES_MAX];
	uint8_t bytes[1024];
};

struct sent {
	struct key to;
	struct pow_message message;
	uint64_t blocks_from;
	uint32_t block_count;
	bool headers;
};

struct pow_world {
	struct pow *pow;
	struct effects effects;
	struct event event;
	struct pow_rules rules;
	size_t max_faulty;     /* number of lying nodes to tolerate */
	size_t self;           /* index of the tested node's key */
	uint64_t index_final;  /* final height that the index has at a start */
	time_ms now, wall_lag; /* monotonic time, wall clock's lag, in ms */
	bool slow_disk;        /* true: world_saved() ends each save */
	uint64_t save_task;
	size_t record_size;
	uint8_t record[ENGINE_RECORD_MAX];
	struct hash invalid;     /* hash of an invalid block */
	enum err invalid_err;    /* the ledger's error for `invalid` */
	struct hash chain[2048]; /* block hashes, by height */
	uint64_t tip, final, kept_to;
	/* lowest height that a revert can reach */
	uint64_t undo_limit, reported_undo_limit;
	uint64_t replay_height;
	unsigned reverts, saves, drops, replays;
	enum effect_type job; /* the engine's last request */
	size_t signed_count, prevoted_count;
	/* the latest 64 signed blocks, and the latest 64 prevoted blocks */
	struct pow_checkpoint signs[64], prevotes[64];
	unsigned reads_confirmed, reads_failed;
	size_t fault_count;
	enum engine_fault last_fault;
	time_ms timer_at;
	size_t sent_count;
	struct sent sent[SENDS_MAX];
};

/* The tested engine, with its simulated disk, ledger and peers. */
static struct pow_world *world;

static inline const struct keypair *pow_keys(size_t number)
{
	static struct keypair pairs[2 * POW_PEERS_MAX];
	static bool made;
	for (uint8_t i = 0; !made && i < 2 * POW_PEERS_MAX; i++) {
		uint8_t seed[32] = {9, i};
		keypair_from_seed(&pairs[i], seed);
	}
	made = true;
	return &pairs[number];
}

/* ---- mining ---- */

static inline void mined_block_sign(struct mined_block *mined, size_t signer)
{
	struct block body = {
		.header = view_of(mined->header, mined->header_size),
	};
	signature_make(&body.signature, pow_keys(signer),
		message_name(MESSAGE_BLOCK), &NETWORK, body.header);
	mined->size = block_encode(mined->bytes, sizeof(mined->bytes), &body);
	CHECK(mined->size > 0);
	mined->block = (struct engine_block){.whole = true};
	enum err err = block_open(&mined->block.ref,
		view_of(mined->bytes, mined->size), &NETWORK);
	CHECK(err == ERR_OK);
}

static inline void mined_block_solve(struct mined_block *mined)
{
	uint8_t mined_header[MINED_HEADER_SIZE], target[32];
	struct number number;
	uint32_t nonce;
	struct view header = view_of(mined->header, mined->header_size);
	struct pow_field field = pow_field_of(mined->header + mined->field_at);
	bool good = target_of_bits(&number, field.bits);
	CHECK(good);
	number_little(&number, target);
	mined_header_build(mined_header, header, mined->field_at, field.extra);
	good = sha256d_search(mined_header, target, 0, UINT32_MAX, &nonce);
	CHECK(good);
	field.nonce = nonce;
	pow_field_put(mined->header + mined->field_at, &field);
}

/* Mine an empty block on `parent` (NULL: the genesis) with the target `bits`.
 * Different values of `tag` make otherwise equal blocks differ. */
static inline void mine_block_bits(struct mined_block *out,
	const struct mined_block *parent, time_ms time, uint32_t bits,
	size_t who, uint8_t tag)
{
	static const struct pow_block_info first = {
		.time = 1800000000000,
		.parent_time = 1800000000000,
		.window_time = 1800000000000,
		.bits = HARD_BITS,
	};
	const struct pow_block_info *above = parent ? &parent->past : &first;

	uint8_t field[POW_FIELD_SIZE];
	struct pow_field raw = {.bits = bits, .extra = tag};
	pow_field_put(field, &raw);

	struct header header = {
		.version = ENCODING_VERSION,
		.network = NETWORK,
		.chain = 1,
		.height = above->height + 1,
		.parent = parent ? parent->block.ref.hash : NETWORK,
		.time = (uint64_t)time,
		.proposer = pow_keys(who)->key,
		.tx_root = block_items_root(NULL, 0),
		.receipt_root = block_items_root(NULL, 0),
		.engine = view_of(field, sizeof(field)),
	};

	memset(out, 0, sizeof(*out));
	out->past = pow_child_info(above, time, bits);
	out->header_size =
		header_encode(out->header, sizeof(out->header), &header);
	CHECK(out->header_size > 0);
	out->field_at = out->header_size - POW_FIELD_SIZE;

	mined_block_solve(out);
	mined_block_sign(out, who);
}

/* Mine a block with the required target, `after` ms later than its parent. */
static inline void mine_block(struct mined_block *out,
	const struct mined_block *parent, time_ms after, size_t who,
	uint8_t tag)
{
	time_ms time = (parent ? parent->past.time : WALL) + after;
	uint32_t bits = parent ? pow_next_bits(&world->rules, &parent->past)
			       : world->rules.bits;
	mine_block_bits(out, parent, time, bits, who, tag);
}

/* ---- carrying out the engine's effects ---- */

static inline void world_step(struct event *event);

static inline void world_connect(const struct effect *effect)
{
	struct engine_member members[ENGINE_MEMBERS_MAX];
	struct event event = {.type = EVENT_CONNECTED};
	event.connected.hash = effect->connect.hash;
	if (hash_equal(&world->invalid, &effect->connect.hash)) {
		event.connected.err = world->invalid_err;
	} else {
		CHECK(effect->connect.height == world->tip + 1);
		world->chain[++world->tip] = effect->connect.hash;
	}
	event.connected.undo_limit =
		world->undo_limit < world->tip ? world->undo_limit : world->tip;
	world->reported_undo_limit = event.connected.undo_limit;
	event.connected.member_count = PEERS;
	for (size_t i = 0; i < PEERS; i++)
		members[i] = (struct engine_member){pow_keys(i)->key, 2, 1};
	event.connected.members = members;
	world_step(&event);
}

static inline void world_send(const struct effect *effect)
{
	struct sent *sent = &world->sent[world->sent_count++ % SENDS_MAX];
	memset(sent, 0, sizeof(*sent));
	sent->to = effect->send.to;
	sent->blocks_from = effect->send.blocks_from;
	sent->block_count = effect->send.block_count;
	sent->headers = effect->send.headers;
	enum err err = pow_message_decode(&sent->message, effect->send.message);
	CHECK(err == ERR_OK);
}

static inline void world_save(const struct effect *effect)
{
	const struct view *record = &effect->save.record;
	CHECK(effect->save.task == world->save_task + 1);
	world->save_task++;
	world->saves++;
	if (record->size > 0) {
		CHECK(record->size <= sizeof(world->record));
		memcpy(world->record, record->data, record->size);
		world->record_size = record->size;
	}
}

static inline void world_apply_effect(const struct effect *effect)
{
	switch (effect->type) {
	case EFFECT_SEND:
		world_send(effect);
		return;
	case EFFECT_SAVE:
		world_save(effect);
		return;
	case EFFECT_FINALISE:
		world->final = effect->finalise.height;
		return;
	case EFFECT_REVERT:
		CHECK(effect->revert.height >= world->final);
		CHECK(effect->revert.height >= world->reported_undo_limit);
		world->tip = effect->revert.height;
		world->kept_to = effect->revert.keep_to;
		world->reverts++;
		return;
	case EFFECT_TIMER:
		world->timer_at = effect->timer.at;
		return;
	case EFFECT_DROP:
		world->drops++;
		return;
	case EFFECT_SIGN:
		world->signs[world->signed_count++ % 64] =
			(struct pow_checkpoint){
				effect->sign.height, effect->sign.hash};
		return;
	case EFFECT_PREVOTE:
		world->prevotes[world->prevoted_count++ % 64] =
			(struct pow_checkpoint){
				effect->sign.height, effect->sign.hash};
		return;
	case EFFECT_ETCD:
		CHECK(false);
		return;
	case EFFECT_FAULT:
		world->fault_count++;
		world->last_fault = effect->fault.fault;
		return;
	case EFFECT_CANCEL_JOB:
	case EFFECT_PROPOSE:
	case EFFECT_FETCH_SNAPSHOT:
		world->job = effect->type;
		return;
	case EFFECT_REPLAY:
		CHECK(effect->replay.height >= world->final);
		world->replay_height = effect->replay.height;
		world->replays++;
		return;
	case EFFECT_READ_DONE:
		world->reads_confirmed += effect->read_done.ok;
		world->reads_failed += !effect->read_done.ok;
		return;
	case EFFECT_KEEP:
	case EFFECT_CONNECT:
	case EFFECT_PROVE:
		return;
	case EFFECT_VOTE:
	case EFFECT_PASS_VOTE:
	case EFFECT_COLLECT:
	case EFFECT_DOUBLE_VOTE:
		CHECK(false); /* effects of the engine `bft` */
	}
}

static inline void world_step(struct event *event)
{
	struct effect connect = {0};
	uint64_t saved = world->save_task;

	event->now = world->now;
	event->wall = WALL + world->now - world->wall_lag;
	effects_clear(&world->effects);
	engine_find("pow")->step(world->pow, &world->effects, event);

	for (size_t i = 0; i < world->effects.count; i++) {
		world_apply_effect(&world->effects.items[i]);
		if (world->effects.items[i].type == EFFECT_CONNECT)
			connect = world->effects.items[i];
	}
	assert_true(connect.type == EFFECT_CONNECT ||
		    engine_find("pow")->is_consistent(world->pow));

	if (connect.type == EFFECT_CONNECT)
		world_connect(&connect);
	if (!world->slow_disk && world->save_task != saved) {
		struct event answer = {.type = EVENT_SAVED};
		answer.saved.task = world->save_task;
		world_step(&answer);
	}
}

/* Report to the engine that a quorum has prevoted this block, or signed it. */
static inline void world_quorum_vote(
	enum event_type type, const struct mined_block *block)
{
	struct event event = {.type = type};
	event.certified.height = block->past.height;
	event.certified.hash = block->block.ref.hash;
	world_step(&event);
}

static inline void world_saved(void)
{
	struct event event = {.type = EVENT_SAVED};
	event.saved.task = world->save_task;
	world_step(&event);
}

static inline void world_wait(time_ms time)
{
	struct event event = {.type = EVENT_TIMER};
	world->now += time;
	world_step(&event);
}

static inline void world_receive(size_t from, const struct pow_message *message,
	const struct mined_block *const *blocks, size_t count)
{
	uint8_t bytes[POW_MESSAGE_BYTES_MAX];
	static struct engine_block list[ENGINE_ATTACH_MAX];
	struct event event = {.type = EVENT_RECEIVE};
	size_t size = pow_message_encode(bytes, sizeof(bytes), message);
	CHECK(size > 0 && count <= ENGINE_ATTACH_MAX);
	for (size_t i = 0; i < count; i++)
		list[i] = blocks[i]->block;
	event.receive.from = pow_keys(from)->key;
	event.receive.message = view_of(bytes, size);
	event.receive.blocks = list;
	event.receive.block_count = count;
	world_step(&event);
}

/* Let a peer announce this block as its tip. */
static inline void world_announce(size_t from, const struct mined_block *block)
{
	struct pow_message message = {
		.kind = POW_TIP,
		.height = block->past.height,
		.hash = block->block.ref.hash,
		.heights_count = 2,
	};
	world_receive(from, &message, &block, 1);
}

static inline const struct sent *world_last_sent(uint64_t kind, size_t to)
{
	for (size_t i = world->sent_count; i > 0; i--) {
		const struct sent *sent = &world->sent[(i - 1) % SENDS_MAX];
		if (sent->message.kind == kind &&
			key_equal(&sent->to, &pow_keys(to)->key))
			return sent;
	}
	return NULL;
}

static inline uint64_t world_faults(enum engine_fault fault)
{
	return world->pow->mining_stats.faults[fault];
}

static inline void world_begin(void)
{
	struct engine_config config = {
		.self = pow_keys(world->self)->key,
		.member_count = PEERS,
		.base_hash = NETWORK,
		.network = NETWORK,
		.base_time = WALL,
		.skew_ms = SKEW,
		.pow = world->rules,
		.max_faulty = world->max_faulty,
		.final_height = world->index_final,
	};
	for (size_t i = 0; i < PEERS; i++)
		config.members[i] =
			(struct engine_member){pow_keys(i)->key, 2, 1};
	engine_find("pow")->init(world->pow, &config);
	world->save_task = 0;
	world->tip = world->final = 0;
	world->chain[0] = NETWORK;
}

static inline void world_start(void)
{
	struct event event = {.type = EVENT_START};
	event.start.record = view_of(world->record, world->record_size);
	world_step(&event);
	for (size_t i = 0; i < POW_PEERS_MAX; i++)
		/* Every peer runs a release that votes in two rounds. */
		world->pow->peers[i].justified = 0;
}

/* Make `count` blocks, each on the previous one. */
static inline void world_make_chain(struct mined_block *chain, size_t count,
	const struct mined_block *from, time_ms after, uint8_t tag)
{
	for (size_t i = 0; i < count; i++)
		mine_block(
			&chain[i], i > 0 ? &chain[i - 1] : from, after, 1, tag);
}

/* Let a peer announce each block of a chain, one after the other. */
static inline void world_announce_all(
	size_t from, const struct mined_block *chain, size_t count)
{
	for (size_t i = 0; i < count; i++)
		world_announce(from, &chain[i]);
}

__attribute__((unused)) static struct mined_block blocks[64], others[64];

/* Make two chains on the genesis: `blocks` and `others`. Let peer 1 announce
 * `blocks`. */
static inline void world_fork(size_t count, size_t other_count)
{
	world_make_chain(blocks, count, NULL, INTERVAL, 0);
	world_make_chain(others, other_count, NULL, INTERVAL, 1);
	world_announce_all(1, blocks, count);
}

/* Let a peer, whose tip has this height, send `count` blocks of a chain in one
 * message of this kind. */
static inline void world_send_chain(size_t from, uint64_t kind, uint64_t height,
	const struct mined_block *chain, size_t count)
{
	const struct mined_block *list[ENGINE_ATTACH_MAX];
	struct pow_message message = {.kind = kind, .height = height};
	for (size_t i = 0; i < count; i++)
		list[i] = &chain[i];
	world_receive(from, &message, list, count);
}

static inline void assert_tip(const struct mined_block *block)
{
	assert_int_equal(world->tip, block->past.height);
	assert_true(
		hash_equal(&world->chain[world->tip], &block->block.ref.hash));
}

/* Restart the engine with this chain in its log, and with its last saved
 * record. */
static inline void world_restart(const struct mined_block *chain, size_t count)
{
	world_begin();
	for (size_t i = 0; i < count; i++)
		engine_find("pow")->restore(world->pow, &chain[i].block);
	world->tip = count;
	world->signed_count = world->prevoted_count = 0;
	world_start();
}

static inline void world_open(void)
{
	world = calloc(1, sizeof(*world));
	size_t size = (engine_find("pow")->size + 63) / 64 * 64;
	world->pow = aligned_alloc(64, size);
	CHECK(world->pow != NULL);
	memset(world->pow, 0, size);
	world->now = 100000;
	world->invalid_err = ERR_ROOT;
	world->rules = (struct pow_rules){
		.interval_ms = INTERVAL,
		.bits = HARD_BITS,
		.retarget = POW_RETARGET_ASERT,
		.half_life_ms = 5 * INTERVAL,
		.depth = 2,
	};
	world_begin();
	world_start();
}

static inline void world_close(void)
{
	free(world->pow);
	free(world);
}

#endif
