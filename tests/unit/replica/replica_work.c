/* tests/unit/replica/replica_work.c -- a leader gives each wallet a share of
 * work. */
/* test: short */
#include "replica_fixture.h"

AROUND_EACH(set_up, tear_down);

static void record_effect(const struct replica_effect *effect)
{
	(void)effect;
}

static void build_if_due(void)
{
	struct replica_event event = {.type = REPLICA_EVENT_FLUSH};

	step(event);
	dispatch();
}

static uint32_t waiting(enum who who)
{
	struct mempool_item item;
	uint64_t cursor = 0;
	uint32_t count = 0;

	while (mempool_next(replica_mempool(self.replica), &cursor, &item))
		count += key_equal(&item.wallet, &keys_of(who)->key);
	return count;
}

static void lead(void)
{
	self.genesis->node_count = 1;
	open_replica("raft", MINE_NEVER);
	start_replica();
	self.tick.now += MINUTE;
	step_type(REPLICA_EVENT_TIMER);
	dispatch();
}

/* Lead alone, and let the tower send more than its share permits at once. */
static void lead_beside_tower(void)
{
	lead();
	for (uint64_t i = 1; i <= HEAVY_WAITING_MAX; i++)
		submit_tx(costly_tx(i), TOWER);
	build_if_due();
	assert_int_equal(waiting(TOWER), HEAVY_WAITING_MAX - 2);
}

/* The costly transactions wait, and those of another wallet pass them, also
 * more than one block takes. */
TEST(a_wallet_that_has_used_its_share_delays_no_other)
{
	static struct tx_builder builder;

	lead_beside_tower();
	for (uint64_t i = 1; i <= BLOCK_WALLET_TXS_MAX + 20; i++) {
		start_tx(&builder, ALICE, i, self.tick.wall + MINUTE, 0);
		ADD_OP(&builder, op_cancel, &(struct op_cancel){0});
		submit_tx(&builder, ALICE);
	}
	build_if_due();
	assert_int_equal(waiting(ALICE), 0);
	assert_int_equal(waiting(TOWER), HEAVY_WAITING_MAX - 2);
}

TEST(a_share_of_work_comes_back_in_time)
{
	lead_beside_tower();
	time_ms begun = self.tick.now;

	for (uint32_t left = waiting(TOWER); left > 0; left--) {
		self.tick.now = replica_block_due(self.replica) - 1;
		build_if_due();
		assert_int_equal(waiting(TOWER), left);
		self.tick.now++;
		build_if_due();
		assert_int_equal(waiting(TOWER), left - 1);
	}
	assert_in_range(self.tick.now - begun, 1000, 1300);
	assert_true(replica_block_due(self.replica) == INT64_MAX);
}

TEST(few_costly_transactions_wait)
{
	lead_beside_tower();
	submit_tx(costly_tx(101), TOWER);
	submit_tx(costly_tx(102), TOWER);
	assert_int_equal(try_submit_tx(costly_tx(103), TOWER), ERR_BUSY);
}

/* Return an emergency of the tower. Its refusal is work, too. */
static struct tx_builder *emergency_tx(uint64_t number)
{
	static struct tx_builder builder;

	start_tx(&builder, TOWER, number, self.tick.wall + MINUTE, 0);
	for (size_t i = 0; i < 32; i++)
		ADD_OP(&builder, op_declare_emergency,
			&(struct op_declare_emergency){0});
	return &builder;
}

TEST(an_emergency_passes_the_backlog_of_its_wallet)
{
	lead_beside_tower();
	submit_tx(costly_tx(101), TOWER);
	submit_tx(costly_tx(102), TOWER);

	submit_tx(emergency_tx(103), TOWER);
	build_if_due();
	assert_int_equal(waiting(TOWER), HEAVY_WAITING_MAX);
}

TEST(an_abort_passes_the_backlog_of_its_wallet)
{
	static struct tx_builder builder;

	lead_beside_tower();
	submit_tx(costly_tx(101), TOWER);
	submit_tx(costly_tx(102), TOWER);

	start_tx(&builder, TOWER, 103, self.tick.wall + MINUTE, 0);
	ADD_OP(&builder, op_abort_take_off, &(struct op_abort_take_off){0});
	submit_tx(&builder, TOWER);
	build_if_due();
	assert_int_equal(waiting(TOWER), HEAVY_WAITING_MAX);
}

TEST(a_stop_passes_the_backlog_of_its_wallet)
{
	static struct tx_builder builder;

	lead_beside_tower();
	submit_tx(costly_tx(101), TOWER);
	submit_tx(costly_tx(102), TOWER);

	start_tx(&builder, TOWER, 103, self.tick.wall + MINUTE, 0);
	ADD_OP(&builder, op_stop_pad, &(struct op_stop_pad){view_text("east")});
	submit_tx(&builder, TOWER);
	build_if_due();
	assert_int_equal(waiting(TOWER), HEAVY_WAITING_MAX);
}

TEST(emergencies_have_a_share_too)
{
	enum err err = ERR_OK;

	lead_beside_tower();
	for (uint64_t i = 101; i < 300 && err == ERR_OK; i++) {
		err = try_submit_tx(emergency_tx(i), TOWER);
		build_if_due();
	}
	assert_int_equal(err, ERR_BUSY);
}

/* Return a transaction as one of the key UNKNOWN_KEY, which a test has made a
 * device. */
static struct tx_builder *of_device(struct tx_builder *builder)
{
	builder->tx.wallet = keys_of(UNKNOWN_KEY)->key;
	return builder;
}

/* Let a device of the tower send until it is refused. */
static void flood_as_device(struct tx_builder *(*make)(uint64_t number))
{
	static uint64_t number = 1000;
	enum err err = ERR_OK;

	for (int i = 1; i < 200 && err == ERR_OK; i++) {
		err = try_submit_tx(of_device(make(number++)), UNKNOWN_KEY);
		if (i % HEAVY_WAITING_MAX == 0)
			build_if_due();
	}
	assert_int_equal(err, ERR_BUSY);
}

static void lead_beside_thief(void)
{
	lead();
	make_device(UNKNOWN_KEY, TOWER, 0);
}

/* Return how many blocks it takes until the tower's own key has nothing
 * waiting, while its device floods. */
static int blocks_beside_flood(struct tx_builder *(*make)(uint64_t number))
{
	int count = 0;

	for (; waiting(TOWER) > 0; count++) {
		flood_as_device(make);
		self.tick.now = replica_block_due(self.replica);
		assert_true(self.tick.now < INT64_MAX);
		build_if_due();
	}
	return count;
}

TEST(a_device_gets_no_more_places_than_its_party)
{
	lead_beside_tower();
	make_device(UNKNOWN_KEY, TOWER, 0);
	flood_as_device(costly_tx);
	assert_int_equal(waiting(UNKNOWN_KEY), SHARE_MODEST_ITEMS);
}

TEST(a_flooding_device_is_soon_removed)
{
	static struct tx_builder builder;

	lead_beside_thief();
	flood_as_device(costly_tx);
	assert_int_equal(waiting(UNKNOWN_KEY), HEAVY_WAITING_MAX);

	start_tx(&builder, TOWER, 100, self.tick.wall + MINUTE, 0);
	ADD_OP(&builder, op_remove_device,
		&(struct op_remove_device){keys_of(UNKNOWN_KEY)->key});
	submit_tx(&builder, TOWER);
	assert_in_range(
		blocks_beside_flood(costly_tx), 1, SHARE_MODEST_ITEMS + 2);

	assert_int_equal(
		try_submit_tx(of_device(costly_tx(1)), UNKNOWN_KEY), ERR_ROLE);
	self.tick.now += 1000;
	build_if_due();
	assert_int_equal(waiting(UNKNOWN_KEY), 0);
}

TEST(an_emergency_passes_those_of_a_flooding_device)
{
	lead_beside_thief();
	flood_as_device(emergency_tx);
	submit_tx(emergency_tx(100), TOWER);
	assert_in_range(
		blocks_beside_flood(emergency_tx), 1, SHARE_MODEST_ITEMS + 2);
	assert_true(waiting(UNKNOWN_KEY) > HEAVY_WAITING_MAX / 2);
}

TEST(a_restored_node_takes_no_clearance_before_the_pads_are_stopped)
{
	struct op_clear clear = {.movement = MOVEMENT_ARRIVAL};
	struct tx_builder builder;

	/* This version cannot record the restore, so the wait lasts. */
	self.genesis->protocol_version = 3;
	self.disk.restored_next = 1;
	lead();
	start_tx(&builder, TOWER, 1, self.tick.wall + MINUTE, 0);
	ADD_OP(&builder, op_clear, &clear);
	assert_int_equal(try_submit_tx(&builder, TOWER), ERR_BUSY);

	start_tx(&builder, ALICE, 1, self.tick.wall + MINUTE, 0);
	ADD_OP(&builder, op_cancel, &(struct op_cancel){0});
	assert_int_equal(try_submit_tx(&builder, ALICE), ERR_OK);
}
