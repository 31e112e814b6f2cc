/* tests/unit/replica/replica_step.c -- when a write is done, a rolled back
 * disk, and the halt. The test plays the disk, the threads that verify
 * signatures, and node 1, which leads. */
/* test: short sanitized */
#include "replica_fixture.h"

#include "consensus/raft/raft.h"

AROUND_EACH(set_up, tear_down);

static struct {
	struct counts {
		unsigned acks, faults, rollbacks, signatures;
		uint64_t save, verify; /* number of the last one */
		uint64_t signed_height, missing;
		enum err why_missing;
		uint8_t record[ENGINE_RECORD_MAX];
		size_t record_size;
	} seen;
} bench;

static void record_effect(const struct replica_effect *effect)
{
	struct counts *seen = &bench.seen;

	seen->acks += effect->type == REPLICA_EFFECT_SEND;
	seen->faults += effect->type == REPLICA_EFFECT_FAULT;
	seen->rollbacks += effect->type == REPLICA_EFFECT_ROLLED_BACK;

	if (effect->type == REPLICA_EFFECT_VERIFY)
		seen->verify = effect->task;
	if (effect->type == REPLICA_EFFECT_SIGNED)
		seen->signed_height = effect->height;
	if (effect->type == REPLICA_EFFECT_CERTIFIED && effect->bytes.size == 0)
		seen->missing = effect->height;
	if (effect->type == REPLICA_EFFECT_CERTIFIED)
		seen->why_missing = effect->err;

	if (effect->type != REPLICA_EFFECT_SAVE)
		return;
	seen->save = effect->task;
	if (effect->message.size > 0) {
		seen->record_size = effect->message.size;
		memcpy(seen->record, effect->message.data, seen->record_size);
	}
}

static enum err run(struct replica_event event)
{
	enum err err = step(event);

	dispatch_only();
	return err;
}

/* Start the replica with an empty log. */
static void restart(void)
{
	free(self.memory);
	open_replica("raft", MINE_NEVER);
	run((struct replica_event){.type = REPLICA_EVENT_START});
	memset(&bench.seen, 0, offsetof(struct counts, record));
}

static void begin(void)
{
	memset(&bench, 0, sizeof(bench));
	restart();
}

/* Let node 1 append blocks after the one with this hash. */
static void receive(const struct hash *parent, uint64_t height, uint64_t commit,
	const struct view *blocks, size_t count)
{
	uint8_t bytes[RAFT_MESSAGE_BYTES_MAX];
	struct raft_message message = {
		.kind = RAFT_APPEND,
		.term = 7, /* term of the blocks that build_as() makes */
		.round = commit + 1,
		.height = height,
		.log_term = height > 0 ? 7 : 0,
		.commit = commit,
		.hash = *parent,
	};

	size_t size = raft_message_encode(bytes, sizeof(bytes), &message);
	assert_int_equal(run((struct replica_event){
				 .type = REPLICA_EVENT_RECEIVE,
				 .receive.from = node_keys(1)->key,
				 .receive.message = view_of(bytes, size),
				 .receive.blocks = blocks,
				 .receive.block_count = count,
			 }),
		ERR_OK);
}

/* Let node 1 append its first block, and report its final height. */
static void append(uint64_t commit)
{
	static struct block_ref block;
	if (commit == 0)
		block = build_as(&self.maker, 1, self.tick.wall, true);
	receive(&self.genesis->network, 0, commit, &block.bytes, 1);
}

/* Let node 1 append two more blocks in one message. */
static void append_two(void)
{
	static uint8_t first[BLOCK_BYTES_MAX];
	struct block_ref block =
		build_as(&self.maker, 1, self.tick.wall++, true);
	memcpy(first, block.bytes.data, block.bytes.size);
	struct view blocks[2] = {view_of(first, block.bytes.size)};
	blocks[1] = build_as(&self.maker, 1, self.tick.wall++, true).bytes;
	receive(&block.header.parent, block.header.height - 1, 0, blocks, 2);
}

static void save(void)
{
	run((struct replica_event){
		.type = REPLICA_EVENT_SAVED, .saved.task = bench.seen.save});
}

/* `bad`: height of the block with an invalid signature, or 0. */
static void verify(uint64_t bad)
{
	struct replica_event event = {.type = REPLICA_EVENT_VERIFIED,
		.verified.task = bench.seen.verify,
		.verified.height = bad};
	if (bad > 0)
		event.verified.hash = block_at(bad).hash;
	run(event);
}

/* Return the signature of node 0 from before its disk was rolled back. */
static void return_own(uint64_t height)
{
	const struct vote_statement statement = {
		.chain = CHAIN_RAFT, .height = height};
	struct signed_vote own = vote_sign(MESSAGE_PRECOMMIT, &statement,
		node_keys(0), &self.genesis->network);
	uint8_t bytes[PRECOMMIT_BYTES_MAX];
	(void)run((struct replica_event){
		.type = REPLICA_EVENT_PRECOMMIT,
		.receive.from = node_keys(1)->key,
		.receive.message = view_of(bytes, vote_to_bytes(bytes, &own)),
	});
}

TEST(a_durable_block_counts_when_it_is_verified)
{
	begin();
	append(0);
	save();
	assert_int_equal(bench.seen.acks, 0);
	verify(0);
	assert_int_equal(bench.seen.acks, 1);
}

TEST(a_verified_block_counts_when_it_is_durable)
{
	begin();
	append(0);
	verify(0);
	assert_int_equal(bench.seen.acks, 0);
	save();
	assert_int_equal(bench.seen.acks, 1);
}

TEST(a_block_with_an_invalid_signature_is_dropped)
{
	begin();
	append(0);
	save();
	assert_int_equal(tip_height(), 1);
	verify(1);
	assert_int_equal(tip_height(), 0);
	assert_int_equal(bench.seen.faults, 1);
}

TEST(the_valid_blocks_of_the_same_write_stay)
{
	begin();
	append_two();
	verify(2);
	assert_int_equal(tip_height(), 1);
}

/* A node that starts verifies only so many blocks again. */
TEST(few_blocks_wait_for_their_check)
{
	begin();
	for (int i = 0; i < REPLICA_UNVERIFIED_MAX; i++)
		append_two();
	assert_in_range(tip_height(),
		REPLICA_UNVERIFIED_MAX - ENGINE_ATTACH_MAX,
		REPLICA_UNVERIFIED_MAX);
}

/* A crash can remove a signed block that another one was replacing. The record
 * still shows that this node may have signed there. */
TEST(a_lost_block_is_no_rollback)
{
	begin();
	append(0);
	verify(0);
	save();
	append(1);
	self.tick.now += 1000; /* the promise is saved a heartbeat later */
	append(1);
	save();
	self.disk.record = view_of(bench.seen.record, bench.seen.record_size);
	restart();
	assert_int_equal(epoch_signed_height(self.replica), 1);
	return_own(1);
	assert_int_equal(bench.seen.rollbacks, 0);
	return_own(2);
	assert_int_equal(bench.seen.rollbacks, 1);
	assert_true(replica_is_halted(self.replica));
	assert_true(replica_is_rolled_back(self.replica));
}

TEST(a_client_gets_an_answer_after_the_halt)
{
	const struct vote_statement statement = {.height = 5};
	begin();
	run((struct replica_event){.type = REPLICA_EVENT_HALT});
	run((struct replica_event){.type = REPLICA_EVENT_CERTIFY,
		.certify.statement = &statement});
	assert_int_equal(bench.seen.missing, 5);
}

TEST(a_certificate_too_many_is_refused_as_busy)
{
	struct vote_statement statement = {.height = 0};
	begin();
	while (bench.seen.missing == 0 && ++statement.height < 1000)
		run((struct replica_event){.type = REPLICA_EVENT_CERTIFY,
			.certify.statement = &statement});
	assert_int_equal(bench.seen.missing, REPLICA_CERTIFICATES_MAX + 1);
	assert_int_equal(bench.seen.why_missing, ERR_BUSY);
}
