/* tests/unit/replica/replica_fixture.h -- the replica of node 0. The test plays
 * the disk, the miners and the other nodes. */
#ifndef PERCH_TESTS_UNIT_REPLICA_REPLICA_FIXTURE_H
#define PERCH_TESTS_UNIT_REPLICA_REPLICA_FIXTURE_H

#include "unit/fixtures/chain_fixture.h"

#include "contract/state/account.h"
#include "gen/peer.h"
#include "gen/policy.h"
#include "replica/replica_state.h"
#include "replica/restore.h"
#include "replica/votes.h"

enum { ELECTION_MS = 500, HEARTBEAT_MS = 100, SKEW_MS = 10000 };
/* Every second hash meets the target EASY_BITS. */
enum { EASY_BITS = 0x207fffff, TRIES = 1000 };

static struct {
	struct genesis *genesis;
	void *memory;
	struct replica *replica;
	struct tick tick;
	struct replica_effects out;
	uint64_t saved; /* number of the last disk write */
			/* the writes whose signatures are being verified */
	size_t verify_count;
	uint64_t verifies[REPLICA_UNVERIFIED_MAX];
	bool is_slow; /* true: a write ends only when the test reports it */
	struct replica_disk disk;   /* at the next start */
	struct chain_fixture maker; /* builds the blocks of other nodes */
} self;

/* Each test defines this function. dispatch() calls it for each effect. */
static inline void record_effect(const struct replica_effect *effect);

static inline void set_up(void)
{
	memset(&self, 0, sizeof(self));
	self.genesis = genesis_new();
	self.genesis->pow = (struct pow_rules){
		.interval_ms = 1000,
		.bits = EASY_BITS,
		.retarget = POW_RETARGET_FIXED,
		.depth = 2,
	};
	chain_fixture_open(&self.maker, self.genesis, &state_limits_small);
}

static inline void tear_down(void)
{
	chain_fixture_close(&self.maker);
	free(self.memory);
	free(self.genesis);
}

/* Step the replica at the test's time. dispatch() must follow. */
static inline enum err step(struct replica_event event)
{
	event.tick = self.tick;
	return replica_step(self.replica, &event, &self.out);
}

static inline void step_type(enum replica_event_type type)
{
	assert_int_equal(step((struct replica_event){.type = type}), ERR_OK);
}

static inline enum err step_receive(const struct key *from, struct view message,
	const struct view *blocks, size_t count)
{
	return step((struct replica_event){
		.type = REPLICA_EVENT_RECEIVE,
		.receive = {*from, message, blocks, count},
	});
}

static inline enum err step_vote(enum replica_event_type type,
	const struct key *from, struct view message)
{
	return step((struct replica_event){
		.type = type, .receive = {*from, message}});
}

/* Return false if the nonce misses the target. */
static inline bool step_mined(uint64_t task, uint64_t extra, uint32_t nonce)
{
	return step((struct replica_event){
		       .type = REPLICA_EVENT_MINED,
		       .mined = {task, extra, nonce},
	       }) == ERR_OK;
}

/* Return the list for a call to one of the replica's modules, which no event
 * could cause at this moment. dispatch() must follow. */
static inline struct replica_effects *direct_step(void)
{
	self.replica->tick = self.tick;
	replica_effects_clear(&self.out);
	self.out.more = true;
	return &self.out;
}

/* Dispatch the effects of the last step, and of those that continue it. */
static inline void dispatch_only(void)
{
	for (;;) {
		for (size_t i = 0; i < self.out.count; i++) {
			const struct replica_effect *effect =
				&self.out.items[i];
			if (effect->type == REPLICA_EFFECT_SAVE)
				self.saved = effect->task;
			if (effect->type == REPLICA_EFFECT_VERIFY)
				self.verifies[self.verify_count++] =
					effect->task;
			record_effect(effect);
		}
		if (!self.out.more)
			break;
		step_type(REPLICA_EVENT_CONTINUE);
	}
	assert_true(replica_is_consistent(self.replica));
}

static inline void finish_writes(void);

/* The same, and finish the new writes unless the disk is slow. */
static inline void dispatch(void)
{
	uint64_t before = self.saved;

	dispatch_only();
	if (self.saved != before && !self.is_slow)
		finish_writes();
}

/* Report that all writes are durable, and that their signatures are valid. */
static inline void finish_writes(void)
{
	while (self.verify_count > 0) {
		step((struct replica_event){
			.type = REPLICA_EVENT_VERIFIED,
			.verified.task = self.verifies[--self.verify_count],
		});
		dispatch_only();
	}
	step((struct replica_event){
		.type = REPLICA_EVENT_SAVED, .saved.task = self.saved});
	dispatch();
}

/* Return zeroed memory that is aligned to 64 bytes, and write to `allocated`
 * what must be freed. calloc does not touch the pages that stay unused. */
static inline void *zeroed(void **allocated, size_t size)
{
	uint8_t *bytes = *allocated = calloc(1, size + 63);

	assert_non_null(bytes);
	return bytes + -(uintptr_t)bytes % 64;
}

/* Create the replica without restoring or starting it. */
static inline void init_replica(const char *engine, enum replica_mine mine)
{
	struct replica_config config = {
		.engine = engine_find(engine),
		.genesis = self.genesis,
		.self = node_keys(0),
		.limits = replica_limits_small,
		.election_ms = ELECTION_MS,
		.heartbeat_ms = HEARTBEAT_MS,
		.skew_ms = SKEW_MS,
		.distant_ms = REPLICA_DISTANT_MS,
		.mine = mine,
		.disk = self.disk,
	};
	void *memory = zeroed(&self.memory, replica_bytes(&config));

	self.saved = self.verify_count = 0;
	self.tick = (struct tick){.now = 1000, .wall = T0 + 1000};
	assert_int_equal(replica_init(&self.replica, memory, &config), ERR_OK);
}

/* The same, and restore it without a snapshot, until it needs a block. */
static inline struct restore_verdict open_replica(
	const char *engine, enum replica_mine mine)
{
	init_replica(engine, mine);
	return replica_restore_snapshot(self.replica, NULL);
}

static inline void start_replica(void)
{
	step_type(REPLICA_EVENT_START);
	dispatch();
}

static inline uint64_t tip_height(void)
{
	return chain_tip(replica_chain(self.replica)).height;
}

static inline struct block_ref block_at(uint64_t height)
{
	struct block_ref block;
	struct view bytes;

	assert_true(replica_block(self.replica, height, &bytes));
	assert_int_equal(
		block_open(&block, bytes, &self.genesis->network), ERR_OK);
	return block;
}

/* Sign the transaction with the key of `who`, and submit it. */
static inline enum err try_submit_tx(struct tx_builder *builder, enum who who)
{
	static uint8_t bytes[TX_BYTES_MAX];
	struct tx_view tx;
	size_t size = tx_sign(
		bytes, &builder->tx, keys_of(who), &self.genesis->network);

	assert_int_equal(tx_open(&tx, view_of(bytes, size)), ERR_OK);
	enum err err = step((struct replica_event){
		.type = REPLICA_EVENT_SUBMIT, .submit = {&tx, true}});
	dispatch();
	return err;
}

static inline void submit_tx(struct tx_builder *builder, enum who who)
{
	assert_int_equal(try_submit_tx(builder, who), ERR_OK);
}

/* Let the key of `device` sign for `party` until this time, without a block. */
static inline void make_device(enum who device, enum who party, time_ms until)
{
	struct state *state = self.replica->ledger.state;

	account_put_key(state,
		table_find(&state->parties, &keys_of(party)->key),
		&(struct record_key){.key = keys_of(device)->key,
			.role = DEVICE_MANAGE,
			.until = (uint64_t)until});
}

/* Return a transaction of the tower that costs about 8 ms. */
static inline struct tx_builder *costly_tx(uint64_t number)
{
	static struct tx_builder builder;
	const struct op_set_port_rule op = {view_text("east"), view_text("a"),
		.when = view_text("mass > 5"), .text = view_text("no")};

	start_tx(&builder, TOWER, number, self.tick.wall + MINUTE, TX_MODE_ALL);
	for (size_t i = 0; i < 32; i++)
		ADD_OP(&builder, op_set_port_rule, &op);
	return &builder;
}

/* Deliver a signature for a block, sent by node `from`. */
static inline enum err deliver_signed(
	int from, const struct signed_vote *precommit)
{
	uint8_t message[PRECOMMIT_BYTES_MAX];
	size_t size = vote_to_bytes(message, precommit);
	enum err err = step_vote(REPLICA_EVENT_PRECOMMIT, &node_keys(from)->key,
		view_of(message, size));

	if (err == ERR_OK)
		dispatch();
	return err;
}

/* Let a node sign a block and send the signature. */
static inline void sign_as(int by, const struct vote_statement *statement)
{
	struct signed_vote precommit = vote_sign(MESSAGE_PRECOMMIT, statement,
		node_keys(by), &self.genesis->network);

	assert_int_equal(deliver_signed(by, &precommit), ERR_OK);
}

#endif
