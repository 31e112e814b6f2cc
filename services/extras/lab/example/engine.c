/* lab/example/engine.c -- the engine `boss`: an example to copy and to change.
 *
 * The first member is the boss, and makes every block. Each node saves a block
 * and then signs it. The replica collects the signatures, and reports when a
 * quorum has signed: that block is final. A node never gives up a saved block,
 * so it signs only one chain. Nobody replaces a boss that fails.
 */
#include "consensus/engine.h"

#include <string.h>

#include "base/integers.h"

enum { RECENT = 64 };

struct boss {
	struct engine_config config;
	struct key leader;
	bool is_boss;
	bool is_saving;                 /* the tip is not on disk yet */
	uint64_t task;                  /* number of the last EFFECT_SAVE */
	uint64_t tip, certified, final; /* heights */
	struct hash certified_hash;
	struct hash hashes[RECENT]; /* newest blocks, by height % RECENT */
};

static void init(void *state, const struct engine_config *config)
{
	struct boss *e = state;
	*e = (struct boss){.config = *config, .leader = config->members[0].key};
	e->is_boss = key_equal(&config->self, &e->leader);
	e->hashes[0] = config->base_hash;
}

static void append(void *state, const struct engine_block *block)
{
	struct boss *e = state;
	e->hashes[++e->tip % RECENT] = block->ref.hash;
}

static void save(
	struct boss *e, struct effects *out, const struct engine_block *block)
{
	struct effect *effect = effects_add(out, EFFECT_SAVE);
	effect->save.task = ++e->task;
	effect->save.blocks = block;
	effect->save.block_count = 1;
	e->is_saving = true;
	append(e, block);
}

/* The only message is a height. A follower asks for the block at that height,
 * and the boss sends it with the block attached. */
static void send(const struct boss *e, struct effects *out,
	const struct key *to, uint64_t height)
{
	uint8_t bytes[8];
	big_put64(bytes, height);
	struct effect *effect = effects_add(out, EFFECT_SEND);
	effect->send.to = *to;
	effect->send.message = effects_bytes(out, view_of(bytes, 8));
	effect->send.blocks_from = height;
	effect->send.block_count = e->is_boss ? 1 : 0;
}

static void receive(
	struct boss *e, struct effects *out, const struct event *event)
{
	const struct engine_block *block = event->receive.blocks;
	if (e->is_saving || event->receive.message.size != 8)
		return; /* a follower asks again */
	uint64_t height = big_get64(event->receive.message.data);
	if (e->is_boss && height >= 1 && height <= e->tip)
		send(e, out, &event->receive.from, height);
	if (key_equal(&event->receive.from, &e->leader) &&
		event->receive.block_count == 1 &&
		block->ref.header.height == e->tip + 1 &&
		hash_equal(
			&block->ref.header.parent, &e->hashes[e->tip % RECENT]))
		save(e, out, block);
}

/* Sign the tip, and ask for the next block. Messages get lost, so the timer
 * repeats this. A node that lost its disk may have signed or made other blocks,
 * so it does neither until it has recovered. */
static void go_on(const struct boss *e, struct effects *out)
{
	if (!e->is_boss)
		send(e, out, &e->leader, e->tip + 1);
	if (e->config.must_recover)
		return;
	if (e->tip > e->final) {
		struct effect *effect = effects_add(out, EFFECT_SIGN);
		effect->sign.height = e->tip;
		effect->sign.hash = e->hashes[e->tip % RECENT];
	}
	if (e->is_boss) {
		struct effect *effect = effects_add(out, EFFECT_PROPOSE);
		effect->job.height = e->tip + 1;
		effect->job.hash = e->hashes[e->tip % RECENT];
	}
}

/* The boss sends a block only now. If it lost a sent block in a crash, it would
 * make a second one at that height. */
static void on_saved(struct boss *e, struct effects *out)
{
	e->is_saving = false;
	for (size_t i = 0; e->is_boss && i < e->config.member_count; i++) {
		if (!key_equal(&e->config.members[i].key, &e->leader))
			send(e, out, &e->config.members[i].key, e->tip);
	}
	go_on(e, out);
}

/* The signatures can arrive before their block, or name another block. */
static void finalise(struct boss *e, struct effects *out)
{
	if (e->is_saving || e->certified <= e->final || e->certified > e->tip ||
		!hash_equal(
			&e->certified_hash, &e->hashes[e->certified % RECENT]))
		return;
	e->final = e->certified;
	effects_add(out, EFFECT_FINALISE)->finalise.height = e->final;
}

static void step(void *state, struct effects *out, const struct event *event)
{
	struct boss *e = state;
	enum event_type type = event->type;

	if (type == EVENT_START || type == EVENT_TIMER) {
		effects_add(out, EFFECT_TIMER)->timer.at =
			event->now + e->config.heartbeat_ms;
		if (!e->is_saving)
			go_on(e, out);
	} else if (type == EVENT_JOB_DONE) {
		save(e, out, event->job_done.block);
	} else if (type == EVENT_RECEIVE) {
		receive(e, out, event);
	} else if (type == EVENT_SAVED) {
		if (e->is_saving && event->saved.task == e->task)
			on_saved(e, out);
	} else if (type == EVENT_CERTIFIED) {
		if (event->certified.height > e->certified) {
			e->certified = event->certified.height;
			e->certified_hash = event->certified.hash;
		}
	} else if (type == EVENT_REJECT_LEADER) {
		if (event->reject_leader.height > 0) { /* the tip is invalid */
			effects_add(out, EFFECT_REVERT)->revert.height =
				--e->tip;
			e->is_saving = false;
		}
	} else if (type == EVENT_RECOVERED) {
		e->config.must_recover = false;
	}

	finalise(e, out);
}

static bool is_consistent(const void *state)
{
	const struct boss *e = state;
	return e->final <= e->tip;
}

static void status(const void *state, struct engine_status *out)
{
	const struct boss *e = state;
	*out = (struct engine_status){
		.role = e->is_boss ? ENGINE_LEADER : ENGINE_FOLLOWER,
		.term = 1,
		.has_leader = true,
		.leader = e->leader,
		.tip = e->tip,
		.commit = e->final, /* the next block waits for this one */
		.final = e->final,
		.sign_above = e->config.must_recover ? UINT64_MAX : 0,
		.member_count = e->config.member_count,
	};
	memcpy(out->members, e->config.members, sizeof(out->members));
}

/* This engine saves no record: it signs only blocks that stay in its log. */
static uint64_t signed_height(struct view record)
{
	(void)record;
	return 0;
}

const struct engine_ops engine_boss = {
	.name = "boss",
	.chain = 4, /* no other engine may have this number; 7 at most */
	.leads = true,
	.size = sizeof(struct boss),
	.init = init,
	.restore = append,
	.step = step,
	.is_consistent = is_consistent,
	.status = status,
	.signed_height = signed_height,
};
