/* tests/unit/replica_fixture.h -- the replica of node 0. The test plays the
 * disk, the miners and the other nodes.
 */
#ifndef PERCH_TESTS_UNIT_REPLICA_FIXTURE_H
#define PERCH_TESTS_UNIT_REPLICA_FIXTURE_H

#include "chain_fixture.h"

#include "replica/replica.h"
#include "gen/peer.h"
#include "gen/policy.h"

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
	bool is_slow;   /* true: a write ends only when the test reports it */
	bool must_recover;          /* the node has lost its disk */
	struct view record;         /* the engine's record on disk */
	struct chain_fixture maker; /* builds the blocks of other nodes */
} self;

/* Each test defines this function. dispatch() calls it for each effect. */
static void record_effect(const struct replica_effect *effect);

static void set_up(void)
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

static void tear_down(void)
{
	chain_fixture_close(&self.maker);
	free(self.memory);
	free(self.genesis);
}

/* Carry out all effects of the replica. */
static void dispatch(void)
{
	uint64_t before = self.saved;

	do {
		for (size_t i = 0; i < self.out.count; i++) {
			if (self.out.items[i].type == REPLICA_SAVE)
				self.saved = self.out.items[i].task;
			record_effect(&self.out.items[i]);
		}
	} while (replica_execute(self.replica, &self.out));
	assert_true(replica_is_consistent(self.replica));
	if (self.saved == before || self.is_slow)
		return;
	struct event saved = {.type = EVENT_SAVED, .saved.task = self.saved};
	replica_event(self.replica, &self.tick, saved, &self.out);
	dispatch();
}

/* Create the replica without starting it. */
static void open_replica(const char *engine, enum replica_mine mine)
{
	struct replica_config config = {
		.engine = engine_find(engine),
		.genesis = self.genesis,
		.self = node_keys(0),
		.limits = replica_limits_small,
		.election_ms = ELECTION_MS,
		.heartbeat_ms = HEARTBEAT_MS,
		.skew_ms = SKEW_MS,
		.mine = mine,
		.must_recover = self.must_recover,
		.record = self.record,
	};
	size_t size = (replica_bytes(&config) + 63) / 64 * 64;

	self.memory = aligned_alloc(64, size);
	assert_non_null(self.memory);
	memset(self.memory, 0, size);
	self.saved = 0;
	self.tick = (struct tick){.now = 1000, .wall = T0 + 1000};
	assert_int_equal(
		replica_init(&self.replica, self.memory, &config), ERR_OK);
}

UNUSED static void start_replica(void)
{
	replica_start(self.replica, &self.tick, &self.out);
	dispatch();
}

UNUSED static uint64_t tip_height(void)
{
	return chain_tip(replica_chain(self.replica)).height;
}

UNUSED static struct block_ref block_at(uint64_t height)
{
	struct block_ref block;
	struct view bytes;

	assert_true(replica_block(self.replica, height, &bytes));
	assert_int_equal(
		block_open(&block, bytes, &self.genesis->network), ERR_OK);
	return block;
}

/* Sign the transaction with the key of `who`, and submit it. */
UNUSED static enum err try_submit_tx(struct tx_builder *builder, enum who who)
{
	static uint8_t bytes[TX_BYTES_MAX];
	struct tx_view tx;
	size_t size = tx_sign(
		bytes, &builder->tx, keys_of(who), &self.genesis->network);

	assert_int_equal(tx_open(&tx, view_of(bytes, size)), ERR_OK);
	enum err err =
		replica_submit(self.replica, &self.tick, &tx, true, &self.out);
	dispatch();
	return err;
}

UNUSED static void submit_tx(struct tx_builder *builder, enum who who)
{
	assert_int_equal(try_submit_tx(builder, who), ERR_OK);
}

/* Return a transaction of the tower that costs about 8 ms. */
UNUSED static struct tx_builder *costly_tx(uint64_t number)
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
static enum err deliver_signed(int from, const struct signed_vote *precommit)
{
	uint8_t message[PRECOMMIT_BYTES_MAX];
	size_t size = vote_to_bytes(message, precommit);
	enum err err = replica_precommit(self.replica, &self.tick,
		&node_keys(from)->key, view_of(message, size), &self.out);

	if (err == ERR_OK)
		dispatch();
	return err;
}

/* Let a node sign a block and send the signature. */
UNUSED static void sign_as(int by, const struct vote_statement *statement)
{
	struct signed_vote precommit = vote_sign(MESSAGE_PRECOMMIT, statement,
		node_keys(by), &self.genesis->network);

	assert_int_equal(deliver_signed(by, &precommit), ERR_OK);
}

#endif
