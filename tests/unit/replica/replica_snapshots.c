/* tests/unit/replica/replica_snapshots.c -- when a replica takes a snapshot,
 * and that blocks go on meanwhile.
 *
 * Node 0 is the only voter.
 */
/* test: short sanitized */
#include "replica_fixture.h"

#include "replica/replica_state.h"
#include "replica/validation.h"

AROUND_EACH(set_up, tear_down);

enum { EVERY = 16 }; /* replica_limits_small */

static struct {
	uint64_t begun, kept; /* heights of the last snapshots */
	struct header header; /* header at `kept` */
	uint64_t block_bytes; /* size of all blocks so far */
	size_t size;
	uint8_t bytes[1 << 20];
} disk;

static void record_effect(const struct replica_effect *effect)
{
	if (effect->type == REPLICA_EFFECT_NEW_TIP) {
		disk.block_bytes += effect->block.bytes.size;
	} else if (effect->type == REPLICA_EFFECT_SNAPSHOT_PART) {
		assert_true(effect->offset == 0 || effect->offset == disk.size);
		disk.begun = effect->height;
		disk.size = effect->offset + effect->bytes.size;
		assert_true(disk.size <= sizeof(disk.bytes));
		memcpy(disk.bytes + effect->offset, effect->bytes.data,
			effect->bytes.size);
	} else if (effect->type == REPLICA_EFFECT_SNAPSHOT) {
		assert_int_equal(effect->height, disk.begun);
		disk.kept = effect->height;
		disk.header = effect->block.header;
	}
}

static void begin(size_t slice_bytes, size_t cheap_bytes)
{
	memset(&disk, 0, sizeof(disk));
	self.genesis->node_count = 1;
	open_replica("bft", MINE_NEVER);
	self.replica->config.limits.snapshot_slice_bytes = slice_bytes;
	self.replica->config.limits.snapshot_cheap_bytes = cheap_bytes;
	start_replica();
}

/* Add blocks up to this height, each with a new reservation. */
static void grow(uint64_t height)
{
	static struct tx_builder builder;

	while (tip_height() < height) {
		uint64_t number = tip_height();
		time_ms start = T0 + HOUR + (time_ms)number * 10 * MINUTE;

		start_tx(&builder, ALICE, 1 + number, self.tick.wall + MINUTE,
			TX_MODE_ALL);
		add_reserve(&builder, "east", "a", start, start + MINUTE, "", 0,
			MOVEMENT_ANY);
		submit_tx(&builder, ALICE);
		self.tick.now += 10;
		self.tick.wall += 10;
		step_type(REPLICA_EVENT_FLUSH);
		dispatch();
		assert_true(tip_height() > number);
	}
}

static void write_all(void)
{
	while (replica_wants_to_snapshot(self.replica)) {
		step_type(REPLICA_EVENT_SNAPSHOT);
		dispatch();
	}
}

static enum err try_kept(void)
{
	const struct replica_limits *limits = &replica_limits_small;
	void *allocated;
	void *memory = zeroed(&allocated, validation_bytes(limits));
	struct snapshot_validation validation = {.state = NULL};

	enum err err = validation_begin(&validation, memory, limits,
		self.genesis, &disk.header, disk.size);
	while (err == ERR_BUSY)
		err = validation_step(&validation,
			view_of(disk.bytes + validation.loader.offset,
				disk.size - validation.loader.offset));
	free(allocated);
	return err;
}

TEST(blocks_become_final_while_a_snapshot_is_written)
{
	begin(64, SIZE_MAX);
	grow(2 * EVERY + 1);
	assert_int_equal(replica_final(self.replica), 2 * EVERY + 1);
	assert_int_equal(disk.begun, EVERY);
	assert_int_equal(disk.kept, 0);

	write_all();
	assert_int_equal(disk.kept, EVERY);
	assert_int_equal(try_kept(), ERR_OK);
	disk.header.state_root.bytes[0] ^= 1;
	assert_int_equal(try_kept(), ERR_ROOT);
}

TEST(a_snapshot_waits_until_its_block_is_final)
{
	begin(1 << 20, SIZE_MAX);
	grow(EVERY - 1);
	self.is_slow = true;
	grow(EVERY);
	assert_false(replica_wants_to_snapshot(self.replica));
	assert_int_equal(disk.kept, 0);

	self.is_slow = false;
	finish_writes();
	assert_int_equal(disk.kept, EVERY);
}

TEST(a_snapshot_is_given_up)
{
	begin(64, SIZE_MAX);
	grow(EVERY);
	step((struct replica_event){
		.type = REPLICA_EVENT_SNAPSHOT, .snapshot.gives_up = true});
	dispatch();
	assert_false(replica_wants_to_snapshot(self.replica));

	grow(2 * EVERY);
	write_all();
	assert_int_equal(disk.kept, 2 * EVERY);
	assert_int_equal(try_kept(), ERR_OK);
}

/* The blocks between two snapshots have half to all of the first one's bytes.
 */
TEST(a_large_state_is_saved_less_often)
{
	uint64_t last = 0, size = 0, block_bytes = 0, count = 0;

	begin(1 << 20, 0);
	self.replica->config.limits.snapshot_every = 1;
	while (tip_height() < 100) {
		uint64_t before = disk.block_bytes;

		grow(tip_height() + 1);
		assert_true(last == 0 || before - block_bytes < size);
		if (disk.kept == last)
			continue;
		assert_true(disk.block_bytes - block_bytes > size / 2);
		last = disk.kept;
		size = disk.size;
		block_bytes = disk.block_bytes;
		count++;
	}
	assert_in_range(count, 3, 50);
}
