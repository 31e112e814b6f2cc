/* tests/unit/client/client_link.c -- the handshake with a node, and each way in
 * which it can fail. Each failure has its own error, and the client uses the
 * other nodes meanwhile. */
/* test: short sanitized threads arm64 */
#include "unit/fixtures/client_fixture.h"

AROUND_EACH(net_setup, net_teardown);

TEST(all_come_up)
{
	struct perch_node_info info;

	fake_network_open(&net);
	for (int i = PERCH_EVALUATOR; i < FAKE_NODES; i++) {
		assert_true(fake_network_until_link(&net, i, PERCH_UP, &info));
		assert_int_equal(info.err, PERCH_OK);
		assert_string_equal(info.release, "0.1.0");
	}
	assert_false(perch_node_at(net.client, FAKE_NODES, &info));
}

TEST(only_as_many_as_wanted)
{
	struct perch_node_info info;

	net.config.links_max = 1;
	fake_network_open(&net);
	assert_true(fake_network_until_link(&net, 0, PERCH_UP, &info));
	assert_true(perch_node_at(net.client, 1, &info));
	assert_int_equal(info.link, PERCH_IDLE);
	/* When a connection fails, the client connects to the next node. */
	fake_stop(&net.nodes[0]);
	fake_start(&net.nodes[0], &net.chain, 77);
	assert_true(fake_network_until_link(&net, 1, PERCH_UP, &info));
	assert_true(perch_node_at(net.client, 2, &info));
	assert_int_equal(info.link, PERCH_IDLE);
}

/* Assert that the handshake with node 0 fails with this error. */
static void assert_link_error(enum perch_err err)
{
	struct perch_node_info info;

	fake_network_open(&net);
	assert_true(fake_network_until_link(&net, 0, PERCH_DOWN, &info));
	assert_int_equal(info.err, err);
	assert_true(strlen(info.why) > 0);
	assert_true(fake_network_until_link(&net, 1, PERCH_UP, &info));
	perch_close(&net.client);
}

TEST(errors)
{
	static const struct {
		enum fake_hello hello;
		enum perch_err err;
	} cases[] = {
		{FAKE_HELLO_NETWORK, PERCH_ERR_NETWORK},
		{FAKE_HELLO_VERSION, PERCH_ERR_VERSION},
		{FAKE_HELLO_KEY, PERCH_ERR_KEY},
		{FAKE_HELLO_REFUSED, PERCH_ERR_NETWORK},
		{FAKE_HELLO_NONE, PERCH_ERR_TIMEOUT},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		net.nodes[0].hello = cases[i].hello;
		assert_link_error(cases[i].err);
	}
}

/* The text has the schema's 300 bytes, so its last character does not fit. */
TEST(the_longest_refusal)
{
	static char text[301];
	struct perch_node_info info;

	for (size_t at = 0; at < 300; at += 3)
		memcpy(text + at, "空", 3);
	net.nodes[0].hello = FAKE_HELLO_REFUSED;
	net.nodes[0].text = text;
	fake_network_open(&net);
	assert_true(fake_network_until_link(&net, 0, PERCH_DOWN, &info));
	assert_int_equal(strlen(info.why), 297);
	assert_memory_equal(info.why, text, 297);
}

TEST(not_admitted)
{
	net.nodes[0].refuses_all = true;
	assert_link_error(PERCH_ERR_ROLE);
}

TEST(other_key)
{
	net.network.nodes[0].key = net.network.nodes[1].key;
	assert_link_error(PERCH_ERR_KEY);
}

TEST(no_node_answers)
{
	snprintf(net.network.nodes[0].request, 32, "tcp://127.0.0.1:1");
	assert_link_error(PERCH_ERR_UNREACHABLE);
}

/* The first request does not wait for the answer to hello, which would cost a
 * round trip. */
TEST(a_request_follows_hello)
{
	unsigned asked = 0;
	uint64_t request;

	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].hello = FAKE_HELLO_NONE;
	fake_network_open(&net);
	assert_int_equal(perch_ask_head(net.client, false, &request), PERCH_OK);
	while (asked == 0) {
		/* The request fails after a time, which ends the test. */
		assert_false(fake_network_step(&net) &&
			     net.event.type == PERCH_EVENT_FAILED);
		for (size_t i = 0; i < FAKE_NODES; i++)
			asked +=
				net.nodes[i].request_counts[MESSAGE_HEAD_QUERY];
	}
}

TEST(a_node_comes_back)
{
	struct perch_node_info info;

	net.nodes[0].hello = FAKE_HELLO_NETWORK;
	fake_network_open(&net);
	assert_true(fake_network_until_link(&net, 0, PERCH_DOWN, &info));
	net.nodes[0].hello = FAKE_HELLO_GOOD;
	assert_true(fake_network_until_link(&net, 0, PERCH_UP, &info));
	assert_int_equal(info.err, PERCH_OK);
	assert_string_equal(info.why, "");
}

TEST(config)
{
	struct perch *client = NULL;
	char why[PERCH_WHY_MAX] = "";

	net.network.node_count = 0;
	net.config.evaluator = NULL;
	assert_int_equal(
		perch_open(&client, &net.config, why), PERCH_ERR_CONFIG);
	assert_true(strlen(why) > 0);
	net.network.node_count = 1;
	assert_int_equal(
		perch_open(&client, &net.config, why), PERCH_ERR_CONFIG);
	assert_string_equal(why, "no signers are given; fill config.network "
				 "with perch_genesis_read");
	net.network.signers_needed = 1;
	memset(&net.network.nodes[0].key, 0, sizeof(struct perch_key));
	assert_int_equal(perch_open(&client, &net.config, why), PERCH_ERR_KEY);
	assert_null(client);
}
