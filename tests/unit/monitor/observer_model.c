/* tests/unit/monitor/observer_model.c -- the observer's model of the nodes, and
 * when it raises an alarm. */
/* test: short */
#include "unit/unit.h"

#include <stdio.h>
#include <string.h>

#include "ledger/block.h"
#include "monitor/ahead.h"
#include "monitor/describe.h"
#include "monitor/fork.h"
#include "monitor/model_update.h"

enum { NOW = 1000000 };

static struct model model;

static void setup(void)
{
	memset(&model, 0, sizeof(model));
	model.node_count = 3;
	for (size_t i = 0; i < 3; i++) {
		model.nodes[i].key.bytes[0] = (uint8_t)(1 + i);
		snprintf(model.nodes[i].name, sizeof(model.nodes[i].name),
			"node_%zu", i);
	}
}

AROUND_EACH(setup, NULL);

static struct perch_hash hash(uint64_t number)
{
	struct perch_hash out = {{0}};
	memcpy(out.bytes, &number, sizeof(number));
	return out;
}

/* Make a node's status at this height. Only the newest block is not final. */
static struct perch_node_status status(uint64_t height, uint64_t root)
{
	struct perch_node_status out = {.chains_count = 1};
	struct perch_chain_status *chain = &out.chains[0];
	chain->height = height;
	chain->final_height = height - 1;
	chain->final_hash = hash(height - 1);
	chain->state_root = hash(root);
	chain->recent_count = height < 4 ? height : 4;
	for (size_t i = 0; i < chain->recent_count; i++)
		chain->recent[i] = hash(height - chain->recent_count + 1 + i);
	chain->hash = hash(height);
	return out;
}

/* Give the model a heartbeat. Return false if it raises an alarm. */
static bool send_status(size_t node, uint64_t height, uint64_t root)
{
	struct perch_node_status reported = status(height, root);
	return model_status(&model, node, &reported, NOW);
}

/* Give the model a node's message about one block. Return false if it raises an
 * alarm. */
static bool send_hint(
	size_t node, unsigned event, uint64_t height, uint64_t number)
{
	const struct perch_hash *parent =
		observed_chain_block(&model.nodes[node].chains[0], height - 1);
	struct perch_chain_hint hint = {
		.event = event,
		.height = height,
		.hash = hash(number),
		.parent = parent != NULL ? *parent : hash(height - 1),
	};
	return model_chain(&model, node, &hint, NOW);
}

static void assert_block_at(uint64_t height, uint64_t number)
{
	const struct perch_hash *found =
		observed_chain_block(&model.nodes[0].chains[0], height);
	struct perch_hash wanted = hash(number);
	assert_non_null(found);
	assert_memory_equal(found, &wanted, sizeof(wanted));
}

TEST(blocks_are_kept_by_height)
{
	assert_true(send_status(0, 10, 1));
	assert_null(observed_chain_block(&model.nodes[0].chains[0], 6));
	assert_block_at(7, 7);
	assert_block_at(10, 10);
	for (uint64_t height = 11; height <= 40; height++)
		assert_true(send_hint(0, 1, height, height));
	assert_block_at(40, 40);
	assert_block_at(25, 25);
	assert_null(observed_chain_block(&model.nodes[0].chains[0], 24));
	assert_null(observed_chain_block(&model.nodes[0].chains[0], 41));
}

TEST(a_contradiction_is_reported_once)
{
	struct perch_node_status reported = status(10, 1);
	reported.chains[0].numbers_count = 1;
	reported.chains[0].numbers[0] =
		(struct perch_number){"contradiction", 7};
	assert_false(model_status(&model, 0, &reported, NOW));
	assert_int_equal(model.alarms, 1);
	assert_non_null(strstr(model.alarm, "node_0"));
	assert_true(model_status(&model, 0, &reported, NOW));
	assert_int_equal(model.alarms, 1);
}

TEST(numbers_have_names)
{
	const struct observed_chain *chain = &model.nodes[0].chains[0];
	struct perch_node_status reported = status(10, 1);
	assert_int_equal(observed_chain_number(chain, "hash_rate"), 0);
	reported.chains[0].numbers_count = 2;
	reported.chains[0].numbers[0] = (struct perch_number){"hashes", 7};
	reported.chains[0].numbers[1] = (struct perch_number){"hash_rate", 9};
	assert_true(model_status(&model, 0, &reported, NOW));
	assert_int_equal(observed_chain_number(chain, "hash_rate"), 9);
	assert_int_equal(observed_chain_number(chain, "hash"), 0);
	reported.chains[0].numbers_count = 1;
	assert_true(model_status(&model, 0, &reported, NOW));
	assert_int_equal(observed_chain_number(chain, "hash_rate"), 0);
}

TEST(disconnected_blocks_are_gone)
{
	assert_true(send_status(0, 10, 1));
	assert_true(send_hint(0, 2, 10, 10));
	assert_int_equal(model.nodes[0].chains[0].height, 9);
	assert_null(observed_chain_block(&model.nodes[0].chains[0], 10));
	assert_true(send_hint(0, 1, 10, 77));
	assert_block_at(9, 9);
	assert_block_at(10, 77);
	assert_int_equal(model.alarms, 0);
}

TEST(a_reorganisation_is_reported_once)
{
	struct perch_node_status reported = status(10, 1);
	assert_true(model_status(&model, 0, &reported, NOW));

	for (uint64_t height = 10; height > 7; height--)
		assert_true(send_hint(0, 2, height, height));
	assert_int_equal(model.happening_count, 1); /* the node is up */

	for (uint64_t height = 8; height < 13; height++)
		assert_true(send_hint(0, 1, height, 100 + height));

	const struct observed_chain *chain = &model.nodes[0].chains[0];
	assert_int_equal(chain->reorganisations, 1);
	assert_int_equal(chain->deepest, 3);
	for (uint64_t height = 8; height <= 10; height++) {
		struct perch_hash wanted = hash(height);
		assert_memory_equal(branch_at(&chain->reverted, height),
			&wanted, sizeof(wanted));
	}
	assert_null(branch_at(&chain->reverted, 7));
	assert_null(branch_at(&chain->reverted, 11));

	/* The model has one fork of three blocks, and one reorganisation. */
	assert_int_equal(model.totals[0].forks, 1);
	assert_int_equal(model.totals[0].reverted, 3);
	assert_int_equal(model.happening_count, 3);
	const struct happening *event = &model.happenings[2];
	struct perch_hash left = hash(8), joined = hash(108);
	assert_int_equal(event->kind, HAPPENED_REORGANISATION);
	assert_int_equal(event->height, 7);
	assert_int_equal(event->depth, 3);
	assert_memory_equal(&event->other, &left, sizeof(left));
	assert_memory_equal(&event->hash, &joined, sizeof(joined));

	/* A heartbeat after the reorganisation adds no more events. */
	reported = status(12, 1);
	reported.chains[0].final_height = 0;
	for (size_t i = 0; i < reported.chains[0].recent_count; i++)
		reported.chains[0].recent[i] = hash(109 + i);
	assert_true(model_status(&model, 0, &reported, NOW));
	assert_int_equal(model.happening_count, 3);
}

/* The node's messages about a reorganisation were lost. The model detects it in
 * the next heartbeat, which names other blocks. */
TEST(a_lost_reorganisation_is_found)
{
	struct perch_node_status reported = status(10, 1);
	reported.chains[0].final_height = 0;
	assert_true(model_status(&model, 0, &reported, NOW));
	reported.chains[0].height = 11;
	reported.chains[0].recent[0] = hash(8);
	for (size_t i = 1; i < 4; i++)
		reported.chains[0].recent[i] = hash(108 + i);
	assert_true(model_status(&model, 0, &reported, NOW));
	const struct observed_chain *chain = &model.nodes[0].chains[0];
	assert_int_equal(chain->reorganisations, 1);
	assert_int_equal(chain->deepest, 2);
	assert_int_equal(chain->reverted.above, 8);
	assert_int_equal(model.totals[0].forks, 1);
	assert_int_equal(model.totals[0].reverted, 2);
	assert_int_equal(model.alarms, 0);
}

/* Check which of the first two nodes loses. */
static void assert_loses(bool first, bool second)
{
	assert_int_equal(fork_loses(&model, 0, &model.nodes[0]), first);
	assert_int_equal(fork_loses(&model, 0, &model.nodes[1]), second);
}

static void report_work(size_t node, uint64_t number, uint64_t work)
{
	struct perch_node_status reported = status(10, 1);
	struct perch_chain_status *chain = &reported.chains[0];
	chain->final_height = 0;
	chain->recent[3] = chain->hash = hash(number);
	chain->numbers_count = 1;
	chain->numbers[0] = (struct perch_number){"work", work};
	assert_true(model_status(&model, node, &reported, NOW));
}

/* The chain with less work loses, unless it has a final block at the height of
 * the fork. */
TEST(one_side_of_a_fork_loses)
{
	report_work(0, 10, 100);
	report_work(1, 10, 200);
	assert_loses(false, false);
	report_work(1, 1234, 100);
	assert_loses(false, false);
	report_work(1, 1234, 200);
	assert_loses(true, false);
	assert_true(send_hint(0, 3, 10, 10));
	assert_loses(false, true);
	assert_true(send_hint(1, 1, 11, 1235));
	assert_loses(false, true);
	/* The other nodes no longer store their blocks of this height. */
	for (uint64_t height = 11; height < 40; height++)
		assert_true(send_hint(0, 1, height, height));
	assert_loses(false, true);
}

/* Let a node report that bft makes the blocks after this height. */
static void report_bft(size_t node, uint64_t since)
{
	struct perch_node_status reported = status(10, 1);
	struct perch_chain_status *chain = &reported.chains[0];
	chain->numbers_count = 2;
	chain->numbers[0] = (struct perch_number){"engine", CHAIN_BFT};
	chain->numbers[1] = (struct perch_number){"engine_since", since};
	assert_true(model_status(&model, node, &reported, NOW));
}

/* The engine changes when most nodes report it, so a lying one changes
 * nothing. */
TEST(most_nodes_decide_which_engine_it_is)
{
	char text[HAPPENING_TEXT_SIZE];
	for (size_t node = 0; node < 3; node++)
		assert_true(send_status(node, 10, 1));
	report_bft(0, 1000000);
	assert_int_equal(model.engines[0].now, CHAIN_RAFT);
	assert_int_equal(model.happening_count, 3); /* each node is up */
	report_bft(1, 1200);
	report_bft(2, 1200);
	report_bft(0, 1200);
	assert_int_equal(model.engines[0].now, CHAIN_BFT);
	assert_int_equal(model.happening_count, 4);
	assert_string_equal(happening_text(text, &model, &model.happenings[3]),
		"bft makes the blocks from 1201 on");
}

/* A change is no news if it was before the first report. */
TEST(old_changes_of_the_engine_are_not_reported)
{
	report_bft(0, 5);
	report_bft(1, 5);
	assert_int_equal(model.engines[0].now, CHAIN_BFT);
	assert_int_equal(model.happening_count, 2);
}

TEST(a_block_that_two_nodes_revert_counts_once)
{
	struct perch_node_status reported = status(10, 1);

	for (size_t node = 0; node < 2; node++) {
		assert_true(model_status(&model, node, &reported, NOW));
		assert_true(send_hint(node, 2, 10, 10));
		assert_true(send_hint(node, 1, 10, 110));
	}
	assert_int_equal(model.totals[0].forks, 1);
	assert_int_equal(model.totals[0].reverted, 1);

	/* The first two nodes fork again, and the third extends the old branch.
	 */
	assert_true(send_hint(0, 1, 11, 111));
	assert_true(send_hint(1, 1, 11, 211));
	assert_true(send_hint(2, 1, 11, 311));
	assert_int_equal(model.totals[0].forks, 2);
}

/* Two nodes are cut off, and mine slowly. The third has short forks. */
TEST(each_branch_is_one_fork_whatever_its_length)
{
	for (size_t node = 0; node < 3; node++)
		assert_true(send_status(node, 10, 1));
	for (uint64_t height = 11; height <= 100; height++) {
		if (height % 30 == 0) {
			assert_true(send_hint(0, 1, height, 9000 + height));
			assert_true(send_hint(0, 2, height, 9000 + height));
		}
		assert_true(send_hint(0, 1, height, height));
	}
	for (uint64_t height = 11; height <= 95; height++) {
		assert_true(send_hint(1, 1, height, 1000 + height));
		assert_true(send_hint(2, 1, height, 2000 + height));
	}

	/* Three nodes came up, and there were three reorganisations. */
	assert_int_equal(model.totals[0].forks, 3 + 2);
	assert_int_equal(model.happening_count, 3 + 3 + 5);
}

/* A status does not name the parent of its oldest block. */
TEST(a_gap_in_the_reports_is_no_fork)
{
	struct perch_node_status reported = status(30, 1);

	assert_true(send_status(0, 30, 1));
	reported.chains[0].final_height = 0;
	for (size_t i = 0; i < 4; i++)
		reported.chains[0].recent[i] = hash(127 + i);
	assert_true(model_status(&model, 1, &reported, NOW));
	assert_int_equal(model.totals[0].forks, 0);
}

static void report_hashes(size_t node, uint64_t hashes)
{
	struct perch_node_status reported = status(10, 1);

	reported.chains[0].numbers_count = 1;
	reported.chains[0].numbers[0] = (struct perch_number){"hashes", hashes};
	assert_true(model_status(&model, node, &reported, NOW));
}

TEST(the_work_of_all_miners_is_summed)
{
	report_hashes(0, 100);
	report_hashes(1, 50);
	report_hashes(0, 300);
	assert_int_equal(model_hashes(&model, 0), 350);
}

/* The list of competing blocks at one height is bounded. */
TEST(rivals_are_bounded)
{
	for (uint64_t i = 0; i < 1000; i++)
		assert_true(send_hint(i % 3, 1, 5, 1000 + i));
	assert_int_equal(model.totals[0].forks, MODEL_RIVALS_MAX - 1);
}

static void assert_proposer(uint64_t height, uint64_t number, int node)
{
	struct perch_hash block = hash(number);
	const struct observed_node *found =
		fork_proposer(&model, 0, height, &block);
	assert_int_equal(found == NULL ? -1 : found - model.nodes, node);
}

TEST(blocks_have_proposers)
{
	struct perch_block block = {
		.height = 9, .hash = hash(9), .proposer = model.nodes[1].key};
	struct perch_hash rival = hash(1234);
	assert_true(model_block(&model, &block, 0, 0));
	assert_true(send_hint(2, 1, 9, 1234));
	assert_true(send_hint(1, 1, 9, 9));
	assert_int_equal(model.totals[0].forks, 1);
	assert_proposer(9, 9, 1);
	assert_proposer(9, 1234, -1);
	fork_set_proposer(&model, 0, 9, &rival, &model.nodes[2].key);
	assert_proposer(9, 1234, 2);
	assert_proposer(9, 9, 1);
	assert_proposer(9 + MODEL_HEIGHTS_MAX, 9, -1);
	assert_int_equal(model.nodes[1].score, 1);
	assert_int_equal(model.nodes[2].score, 0);
}

/* Nodes report who proposed their newest blocks. A false report does not change
 * what a verified block has proved. */
TEST(nodes_report_proposers)
{
	struct perch_block block = {
		.height = 9, .hash = hash(9), .proposer = model.nodes[1].key};
	struct perch_node_status reported = status(10, 0);
	assert_true(model_block(&model, &block, 0, 0));
	reported.chains[0].recent_by_count = 4;
	for (size_t i = 0; i < 4; i++)
		reported.chains[0].recent_by[i] = model.nodes[2].key;
	assert_true(model_status(&model, 0, &reported, NOW));
	assert_proposer(10, 10, 2);
	assert_proposer(9, 9, 1);
	assert_proposer(7, 7, 2);
}

TEST(a_gap_removes_older_blocks)
{
	assert_true(send_status(0, 10, 1));
	assert_true(send_hint(0, 1, 100, 100));
	assert_block_at(100, 100);
	assert_null(observed_chain_block(&model.nodes[0].chains[0], 99));
	assert_null(observed_chain_block(&model.nodes[0].chains[0], 10));
}

TEST(nodes_that_agree_raise_nothing)
{
	assert_true(send_status(0, 10, 1));
	assert_true(send_status(1, 11, 2));
	assert_true(send_status(2, 10, 1));
	assert_true(send_hint(1, 3, 9, 9));
	assert_int_equal(model.alarms, 0);
}

TEST(two_final_blocks_raise_an_alarm)
{
	assert_true(send_status(0, 10, 1));
	assert_false(send_hint(2, 3, 9, 1234));
	assert_false(send_hint(2, 3, 9, 1234));
	assert_int_equal(model.alarms, 1);
	assert_non_null(strstr(model.alarm, "two blocks"));
	assert_non_null(strstr(model.alarm, "final at 9:"));
	assert_non_null(strstr(model.alarm, "node_0"));
	assert_non_null(strstr(model.alarm, "node_2"));
}

TEST(two_state_roots_raise_an_alarm)
{
	/* This message has no state root, so it contradicts no node. */
	assert_true(send_hint(0, 3, 9, 9));
	assert_true(send_status(1, 10, 1));
	assert_false(send_status(2, 10, 2));
	assert_non_null(strstr(model.alarm, "two state roots"));
}

TEST(a_verified_block_counts_as_a_witness)
{
	struct perch_block block = {
		.height = 9, .hash = hash(9), .state_root = hash(1)};
	assert_true(model_block(&model, &block, 0, 0));
	assert_true(send_status(0, 10, 1));
	assert_false(send_status(1, 10, 3));
	assert_non_null(strstr(model.alarm, "a verified block"));
}

TEST(a_lie_far_below_is_still_caught)
{
	struct perch_block block = {0};
	for (uint64_t i = 1; i <= 5000; i++) {
		block.height = i;
		block.hash = hash(i);
		block.state_root = hash(i);
		assert_true(model_block(&model, &block, 0, 0));
	}
	assert_false(send_hint(0, 3, 4000, 1));
	assert_true(send_hint(0, 3, 10, 1));
}

/* A lying node reports heights that do not exist, before and after the first
 * verified block. */
TEST(invented_heights_hide_no_contradiction)
{
	struct perch_block block = {.height = 5, .hash = hash(5)};
	uint64_t invented = 5 + 1000 * (uint64_t)MODEL_FINAL_MAX;
	assert_true(send_hint(0, 3, invented + 1, 1));
	assert_true(model_block(&model, &block, 0, 0));
	assert_true(send_hint(0, 3, invented + 2, 1));
	for (uint64_t height = 6; height < 8; height++) {
		assert_true(send_hint(1, 3, height, height));
		assert_false(send_hint(2, 3, height, 99));
	}
	assert_int_equal(model.alarms, 2);
}

TEST(up_and_down_are_reported_once)
{
	struct perch_node_status reported = status(10, 1);
	assert_true(model_status(&model, 0, &reported, NOW));
	assert_true(model_status(&model, 0, &reported, NOW + 1));
	assert_int_equal(model.happening_count, 1);
	model_link(&model, 0, false, "gone", NOW + 5);
	model_link(&model, 0, false, "gone still", NOW + 9);
	assert_int_equal(model.happening_count, 2);
	assert_int_equal(model.nodes[0].liveness, LIVENESS_DOWN);
	assert_int_equal(model.nodes[0].since, NOW + 5);
}

TEST(the_rate_is_of_the_last_seconds)
{
	struct perch_block block = {0};
	for (uint64_t i = 0; i < 20; i++) {
		block.height = i + 1;
		block.hash = hash(i);
		block.time = NOW + 1000 * (int64_t)i;
		block.tx_count = 9;
		assert_true(model_block(&model, &block, 9, 0));
	}
	double rate = model_rate(&model, NOW + 20000);
	assert_true(rate > 8.9 && rate < 9.1);
	rate = model_rate(&model, NOW + 24000);
	assert_true(rate > 4.9 && rate < 5.1);
	assert_true(model_rate(&model, NOW + 60000) < 0.1);
	assert_int_equal(model.granted, 180);
}

static void add_port(const char *name)
{
	struct perch_port port = {.pads_count = 1, .pads = {{.name = "1"}}};
	memcpy(port.name, name, strlen(name) + 1);
	model_add_port(&model, &port);
}

TEST(bookings_are_of_one_port)
{
	struct perch_reservation one = {.port = "a", .pad = "1", .end = 9};

	add_port("a");
	add_port("b");

	model_add_booking(&model, &one);
	memcpy(one.port, "b", 2);
	model_add_booking(&model, &one);
	memcpy(one.port, "c", 2);
	model_add_booking(&model, &one); /* ignored: the model has no port c */
	assert_int_equal(model.booking_count, 2);
	assert_int_equal(model.bookings[1].row, 1);

	for (size_t i = 0; i < 2 * MODEL_BOOKINGS_MAX; i++)
		model_add_booking(&model, &one);
	memcpy(one.port, "b", 2);
	for (size_t i = 0; i < 2 * MODEL_BOOKINGS_MAX; i++)
		model_add_booking(&model, &one);
	assert_int_equal(model.booking_count, MODEL_BOOKINGS_MAX);

	/* No pad is shown without all its bookings. */
	add_port("c");
	assert_int_equal(model.row_count, 1);
	assert_int_equal(model.rows_left_out, 2);

	model_clear_timetable(&model);
	assert_int_equal(model.booking_count + model.row_count, 0);
}

/* The ledger is ahead if half of the running nodes report it. A block may be 10
 * s ahead of the clock. */
TEST(the_ledger_is_ahead_of_the_clock)
{
	static const int64_t hours = 9 * 60 * 60 * 1000;
	int64_t times[3] = {NOW + hours, NOW, NOW + hours + 5};

	assert_int_equal(ledger_ahead(times, 3, NOW), hours);
	assert_int_equal(ledger_ahead(times, 3, NOW + hours), 0);
	times[0] = NOW + 10000;
	assert_int_equal(ledger_ahead(times, 3, NOW), 0);
	assert_int_equal(ledger_ahead(times, 0, NOW), 0);

	struct perch_node_status reported = status(5, 1);
	reported.chains[0].time = NOW + hours;
	assert_true(model_status(&model, 1, &reported, NOW));
	assert_int_equal(model_ahead(&model, NOW), hours);
	model_link(&model, 1, false, "", NOW);
	assert_int_equal(model_ahead(&model, NOW), 0);
}

/* Each block is later than its parent, so no chain has more blocks than the
 * milliseconds that have passed. */
TEST(an_impossible_height_is_ignored)
{
	struct perch_node_status reported = status(7, 1);
	const struct observed_node *node = &model.nodes[0];
	const struct perch_chain_hint hint = {
		.event = 3, .height = (UINT64_C(1) << 53) - 1};

	assert_true(model_status(&model, 0, &reported, NOW));
	assert_int_equal(node->invented, 0);
	reported.chains[0].final_height = (UINT64_C(1) << 53) - 1;
	assert_true(model_status(&model, 0, &reported, NOW));
	assert_true(model_status(&model, 0, &reported, NOW));
	assert_true(model_chain(&model, 0, &hint, NOW));
	assert_int_equal(node->chains[0].final_height, 6);
	assert_int_equal(node->invented, hint.height);
	assert_int_equal(model.note_count, 1);
	assert_int_equal(model.alarms, 0);
}

TEST(an_alarm_does_not_hide_the_one_before)
{
	unsigned seen = model.alarms;

	model_alarm(&model, "stopped");
	model_alarm(&model, "signed twice");
	assert_string_equal(model_next_alarm(&model, &seen), "stopped");
	assert_string_equal(model_next_alarm(&model, &seen), "signed twice");
	assert_null(model_next_alarm(&model, &seen));

	for (int i = 0; i <= MODEL_ALARMS_MAX; i++)
		model_alarm(&model, "%d", i);
	assert_string_equal(model_next_alarm(&model, &seen), "1");
}
