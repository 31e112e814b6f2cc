/* tests/unit/client/client_directory.c -- a client learns its evaluators from
 * three nodes, of which one may lie. */
/* test: short sanitized */
#include "unit/fixtures/client_fixture.h"

#include "client/host.h"

#define DEAD "tcp://127.0.0.1:1"

static void start(void)
{
	net_setup();
	net.network.max_faulty = 1;
	net.config.evaluator = NULL;
	net.config.learns_evaluators = true;
}

static void name(size_t node, struct key key, const char *address, uint64_t age)
{
	struct evaluators *list = &net.nodes[node].evaluators;

	list->evaluators[list->evaluators_count++] = (struct evaluator_entry){
		.key = key, .request = view_text(address), .age = age};
}

static void name_real(size_t node)
{
	name(node, net.evaluator.pair.key, net.evaluator.request_at, 20000);
}

static uint64_t ask(void)
{
	uint64_t request;

	assert_int_equal(
		perch_history(net.client, NULL, NULL, "haneda", 0, &request),
		PERCH_OK);
	return request;
}

/* A node answers in order, so its list has come before its status. */
static void await_lists(void)
{
	uint64_t request;

	for (size_t i = 0; i < FAKE_NODES; i++) {
		assert_int_equal(
			perch_ask_status(net.client, i, &request), PERCH_OK);
		answered(request);
	}
	fake_network_step(&net);
}

TEST(one_node_neither_appoints_nor_hides)
{
	start();
	for (int i = 0; i < PERCH_EVALUATORS_MAX; i++)
		name(0, net.nodes[0].pair.key, net.nodes[0].request_at, 0);
	name_real(1);
	name_real(2);
	open_connected();
	await_lists();

	assert_int_equal(perch_evaluator_count(net.client), 1);
	assert_int_equal(answered(ask())->type, PERCH_EVENT_HISTORY);
	assert_int_equal(requests_of(MESSAGE_HISTORY_QUERY), 0);
	net_teardown();
}

/* Node 1 stands for two nodes, of which one has missed the move. */
TEST(a_liar_and_a_stale_node_do_not_undo_a_move)
{
	start();
	name(0, net.evaluator.pair.key, DEAD, 0);
	name(1, net.evaluator.pair.key, DEAD, 900000);
	name_real(1);
	name_real(2);
	open_connected();
	await_lists();

	assert_int_equal(answered(ask())->type, PERCH_EVENT_HISTORY);
	net_teardown();
}

TEST(an_open_query_follows_a_replacement)
{
	struct perch_node_info info;

	start();
	for (size_t i = 0; i < FAKE_NODES; i++)
		name(i, fake_pair(10).key, "", 0);
	open_connected();
	perch_set_timeout(net.client, 60000);
	uint64_t request = ask();
	await_lists();
	assert_true(fake_network_until_link(
		&net, PERCH_EVALUATOR, PERCH_DOWN, &info));
	assert_non_null(strstr(info.why, "announce"));

	/* Empty lists remove nothing. */
	for (size_t i = 1; i < FAKE_NODES; i++) {
		unsigned *count =
			&net.nodes[i].request_counts[MESSAGE_EVALUATORS_QUERY];

		net.nodes[i].evaluators.evaluators_count = 0;
		for (*count = 0; *count == 0;)
			fake_network_step(&net);
	}
	await_lists();
	assert_int_equal(perch_evaluator_count(net.client), 1);

	name_real(1);
	name_real(2);
	assert_int_equal(answered(request)->type, PERCH_EVENT_HISTORY);
	assert_int_equal(perch_evaluator_count(net.client), 1);
	net_teardown();
}

TEST(a_query_says_why_there_is_no_evaluator)
{
	start();
	fake_network_open(&net);

	assert_int_equal(answered(ask())->err, PERCH_ERR_CONFIG);
	assert_non_null(strstr(net.event.failure->text, "evaluator-key"));
	net_teardown();
}

TEST(ports_spread_over_nodes_and_evaluators)
{
	struct perch_node_info info;
	unsigned nodes = 0, evaluators = 0;
	char port[] = "a";

	start();
	net.network.max_faulty = 0;
	net.config.links_max = 1;
	net.config.spread_by = port;
	for (size_t i = 0; i < FAKE_NODES; i++) {
		name_real(i);
		name(i, fake_pair(10).key, DEAD, 0);
	}

	for (; port[0] < 'k'; port[0]++) {
		fake_network_open(&net);
		for (int i = 0; perch_node_at(net.client, i, &info); i++)
			nodes |= (unsigned)(info.link != PERCH_IDLE) << i;
		while (!perch_node_at(net.client, PERCH_EVALUATOR, &info))
			await(PERCH_EVENT_NODE);
		evaluators |= strcmp(info.node.request, DEAD) == 0 ? 1 : 2;
		perch_close(&net.client);
	}
	assert_int_equal(nodes, 7);
	assert_int_equal(evaluators, 3);
	net_teardown();
}
