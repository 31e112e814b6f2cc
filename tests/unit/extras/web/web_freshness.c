/* tests/unit/extras/web/web_freshness.c -- only voters confirm that the state
 * is fresh. */
/* test: short needs=web */
#include "unit/fixtures/client_fixture.h"

#include "web/model/freshness.h"

__typeof__(chain_tip) __wrap_chain_tip;

struct chain_tip __wrap_chain_tip(const struct chain *chain)
{
	(void)chain;
	return (struct chain_tip){.height = 1};
}

AROUND_EACH(net_setup, net_teardown);

TEST(a_learner_does_not_confirm_freshness)
{
	static struct monitor monitor;
	static struct replay replay;
	struct observed_node *nodes = monitor.model.nodes;
	struct freshness freshness = {0};

	net.network.max_faulty = 1;
	net.learners = 1 << 1;
	fake_network_open(&net);
	monitor.client = net.client;
	monitor.replay = &replay;
	monitor.model.node_count = FAKE_NODES;

	nodes[0].liveness = nodes[1].liveness = LIVENESS_UP;
	freshness_update(&freshness, &monitor);
	assert_int_equal(freshness.fresh_at, 0);

	nodes[2].liveness = LIVENESS_UP;
	freshness_update(&freshness, &monitor);
	assert_true(freshness.fresh_at != 0);
}
