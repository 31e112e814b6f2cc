/* tests/unit/extras/web/web_freshness.c -- when the state of perch-web counts
 * as current. */
/* test: short needs=web */
#include "unit/fixtures/client_fixture.h"

#include "web/model/freshness.h"

static struct monitor monitor;
static struct replay replay;
static struct freshness freshness;
static uint64_t own_height;

__typeof__(chain_tip) __wrap_chain_tip;

struct chain_tip __wrap_chain_tip(const struct chain *chain)
{
	(void)chain;
	return (struct chain_tip){.height = own_height};
}

AROUND_EACH(net_setup, net_teardown);

static void open_monitor(void)
{
	fake_network_open(&net);
	memset(&monitor, 0, sizeof(monitor));
	monitor.client = net.client;
	monitor.replay = &replay;
	model_set_members(&monitor.model, perch_network_of(net.client));
	freshness = (struct freshness){0};
	own_height = 1;
}

TEST(a_learner_does_not_confirm_freshness)
{
	struct observed_node *nodes = monitor.model.nodes;

	net.network.max_faulty = 1;
	net.learners = 1 << 1;
	open_monitor();

	for (size_t i = 0; i < FAKE_NODES; i++)
		nodes[i].liveness = i < 2 ? LIVENESS_UP : LIVENESS_DOWN;
	freshness_update(&freshness, &monitor);
	assert_int_equal(freshness.fresh_at, 0);

	nodes[2].liveness = LIVENESS_UP;
	freshness_update(&freshness, &monitor);
	assert_true(freshness.fresh_at != 0);
}

/* Let `up` nodes report the final height `final`, while the server has the
 * height `own`. Return whether it is behind. */
static bool is_behind(size_t up, uint64_t final, uint64_t own)
{
	for (size_t i = 0; i < FAKE_NODES; i++) {
		struct observed_node *node = &monitor.model.nodes[i];
		node->liveness = i < up ? LIVENESS_UP : LIVENESS_DOWN;
		node->chains[0].height = node->chains[0].final_height = final;
	}
	own_height = own;
	freshness_update(&freshness, &monitor);
	return freshness_is_behind(&freshness, &monitor);
}

/* Move all times of the state into the past. */
static void pass(time_ms ms)
{
	freshness.fresh_at -= ms;
	freshness.wanted_at -= ms;
	freshness.without_quorum_at -= ms;
}

TEST(a_new_server_is_behind_until_it_has_the_final_blocks)
{
	open_monitor();
	assert_true(is_behind(0, 0, 500)); /* a downloaded snapshot */
	freshness.without_quorum_at--;     /* a millisecond passes */
	assert_true(is_behind(FAKE_NODES, 1000, 500));
	assert_true(is_behind(FAKE_NODES, 1002, 999));
	assert_false(is_behind(FAKE_NODES, 1003, 1000));
}

TEST(a_new_server_waits_briefly_for_the_status_of_all_nodes)
{
	struct observed_node *first = monitor.model.nodes;

	open_monitor();
	first->liveness = LIVENESS_UP;
	first->chains[0].height = first->chains[0].final_height = own_height;
	freshness_update(&freshness, &monitor);
	assert_true(freshness_is_behind(&freshness, &monitor));

	freshness.informed_at -= FIRST_STATUS_MS;
	freshness_update(&freshness, &monitor);
	assert_false(freshness_is_behind(&freshness, &monitor));
}

/* The nodes of a new network report the height 0 until their first block. */
TEST(a_server_is_behind_before_the_first_block)
{
	open_monitor();
	assert_true(is_behind(FAKE_NODES, 0, 0));
	assert_true(is_behind(FAKE_NODES, 2, 0));
	assert_false(is_behind(FAKE_NODES, 2, 2));
}

TEST(a_server_may_lag_briefly_in_a_busy_network)
{
	open_monitor();
	assert_false(is_behind(FAKE_NODES, 10, 10));
	assert_false(is_behind(FAKE_NODES, 20, 10));
	pass(FRESH_S * 1000 + 1);
	assert_true(is_behind(FAKE_NODES, 20, 11));
	assert_false(is_behind(FAKE_NODES, 20, 20));
}

TEST(the_last_state_is_served_while_the_nodes_are_down)
{
	open_monitor();
	assert_false(is_behind(FAKE_NODES, 10, 10));
	pass(FRESH_S * 1000 + 1);
	assert_false(is_behind(0, 10, 10));
}

/* The first node that returns after an outage can have an old ledger. */
TEST(one_node_does_not_excuse_a_lag)
{
	open_monitor();
	assert_false(is_behind(1, 10, 10));
	assert_true(is_behind(FAKE_NODES, 1000, 10));
	assert_true(is_behind(FAKE_NODES, 1000, 999));
	assert_false(is_behind(FAKE_NODES, 1000, 1000));
}
