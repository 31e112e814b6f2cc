/* tests/unit/client/client_ask.c -- queries that no program of Perch sends
 * through libperch, but other programs may: peers, a snapshot, and the
 * simulation of a transaction. */
/* test: short sanitized arm64 */
#include "unit/fixtures/client_fixture.h"

#include "client/host.h"
#include "gen/request.h"

static void setup(void)
{
	net_setup();
	fake_network_open(&net);
}

AROUND_EACH(setup, net_teardown);

TEST(peers)
{
	uint64_t request;

	net.nodes[0].lists_unknown_key = true;
	net.nodes[1].lists_unknown_key = true;
	net.nodes[2].lists_unknown_key = true;
	assert_int_equal(perch_ask_peers(net.client, &request), PERCH_OK);
	await(PERCH_EVENT_PEERS);
	assert_int_equal(net.event.request, request);
	assert_int_equal(net.event.peers->peers_count, 1);
	assert_string_equal(net.event.peers->peers[0].name, "unknown");
	assert_int_equal(net.event.peers->peers[0].role, PERCH_NODE_VOTER);
	assert_false(net.event.peers->peers[0].up);
}

/* The question is for this node only, whichever node the client prefers. */
TEST(peers_of_one_node)
{
	uint64_t request;

	for (int i = 0; i < FAKE_NODES; i++) {
		struct perch_node_info info;

		assert_true(fake_network_until_link(&net, i, PERCH_UP, &info));
	}
	perch_prefer(net.client, 0);
	assert_int_equal(perch_ask_peers_of(net.client, 2, &request), PERCH_OK);
	assert_int_equal(answered(request)->type, PERCH_EVENT_PEERS);
	assert_int_equal(net.event.node, 2);
	assert_int_equal(net.nodes[2].request_counts[MESSAGE_PEERS_QUERY], 1);
}

TEST(snapshot)
{
	static uint8_t body[STATE_CHUNK_BYTES_MAX];
	const struct state_chunk chunk = {
		.height = 7,
		.total = 9,
		.offset = 4,
		.bytes = view_of("tail!", 5),
	};
	struct view bytes =
		view_of(body, state_chunk_encode(body, sizeof(body), &chunk));
	uint64_t request;

	for (size_t i = 0; i < 3; i++)
		net.nodes[i].chunk = bytes;
	assert_int_equal(perch_ask_state(net.client, 7, 4, &request), PERCH_OK);
	await(PERCH_EVENT_STATE);
	assert_int_equal(net.event.request, request);
	assert_int_equal(net.event.state->height, 7);
	assert_int_equal(net.event.state->total, 9);
	assert_int_equal(net.event.state->offset, 4);
	assert_int_equal(net.event.state->bytes.size, 5);
	assert_memory_equal(net.event.state->bytes.data, "tail!", 5);
}

TEST(simulate)
{
	static uint8_t body[SIMULATE_BYTES_MAX];
	static struct receipt receipt = {.ops_count = 1, .ops = {{.code = 2}}};
	uint8_t bytes[256];
	struct simulate answer = {
		.as_of = {.height = 5, .time = 77},
		.receipt = view_of(
			bytes, receipt_encode(bytes, sizeof(bytes), &receipt)),
	};
	struct perch_tx tx;
	uint64_t request;

	net.evaluator.simulated =
		view_of(body, simulate_encode(body, sizeof(body), &answer));
	fake_network_tx(&tx);
	assert_int_equal(perch_simulate(net.client, &tx, &request), PERCH_OK);
	await(PERCH_EVENT_SIMULATE);
	assert_int_equal(net.event.request, request);
	assert_int_equal(net.event.tx_status->status, PERCH_UNKNOWN);
	assert_int_equal(net.event.tx_status->as_of, 5);
	assert_int_equal(net.event.tx_status->as_of_time, 77);
	assert_int_equal(net.event.tx_status->op_count, 1);
	assert_string_equal(
		perch_refusal_name(net.event.tx_status->ops[0].code),
		"pad_closed");
}

/* The nodes answer a request that was sent only to the evaluator. They can
 * guess its id. The client ignores their answers. */
TEST(only_the_evaluator_answers)
{
	time_ms until = clock_monotonic() + 20000;
	uint64_t from_evaluator, from_nodes;

	net.evaluator.mute = true;
	assert_int_equal(perch_inquire(net.client, "haneda", NULL, 0, 1,
				 &from_evaluator),
		PERCH_OK);
	while (net.evaluator.request_counts[MESSAGE_INQUIRE_QUERY] == 0) {
		assert_true(clock_monotonic() < until);
		fake_network_step(&net);
	}
	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].impersonates = &net.evaluator;
	assert_int_equal(perch_ask_peers(net.client, &from_nodes), PERCH_OK);
	while (!fake_network_step(&net) || net.event.type == PERCH_EVENT_NODE)
		assert_true(clock_monotonic() < until);
	assert_int_equal(net.event.type, PERCH_EVENT_PEERS);
	assert_int_equal(net.event.request, from_nodes);
}

/* The nodes ask for a delay of 60 s. The client would wait for 5 s, its limit,
 * but the request times out after 2 s. So the client sends it only once. */
TEST(long_delay_is_kept)
{
	unsigned sent = 0;
	uint64_t request;

	for (size_t i = 0; i < FAKE_NODES; i++) {
		net.nodes[i].refusal = "busy";
		net.nodes[i].retry_ms = 60000;
	}
	perch_set_timeout(net.client, 2000);
	assert_int_equal(perch_ask_peers(net.client, &request), PERCH_OK);
	await(PERCH_EVENT_FAILED);
	assert_string_equal(net.event.failure->code, "busy");
	for (size_t i = 0; i < FAKE_NODES; i++)
		sent += net.nodes[i].request_counts[MESSAGE_PEERS_QUERY];
	assert_int_equal(sent, 1);
}

/* If a node has damaged data, the client asks another one. If all have, the
 * request has failed. */
TEST(another_node_may_have_the_data)
{
	uint64_t request;

	for (int i = 0; i < FAKE_NODES; i++) {
		struct perch_node_info info;

		assert_true(fake_network_until_link(&net, i, PERCH_UP, &info));
		net.nodes[i].refusal = i < FAKE_NODES - 1 ? "damaged" : NULL;
	}
	perch_prefer(net.client, 0);
	assert_int_equal(perch_ask_peers(net.client, &request), PERCH_OK);
	assert_int_equal(answered(request)->type, PERCH_EVENT_PEERS);
	net.nodes[FAKE_NODES - 1].refusal = "damaged";
	assert_int_equal(perch_ask_peers(net.client, &request), PERCH_OK);
	assert_int_equal(answered(request)->type, PERCH_EVENT_FAILED);
	assert_string_equal(net.event.failure->code, "damaged");
}

TEST(a_poll_does_not_wait_for_an_absent_node)
{
	enum { HOUR_MS = 3600000 };
	uint64_t asked, polled;

	/* The node comes back at another address. */
	fake_stop(&net.nodes[2]);
	fake_start(&net.nodes[2], &net.chain, 77);
	perch_set_timeout(net.client, HOUR_MS);
	assert_int_equal(perch_ask_status(net.client, 2, &asked), PERCH_OK);
	assert_int_equal(perch_poll_status(net.client, 2, &polled), PERCH_OK);
	await(PERCH_EVENT_FAILED);
	assert_int_equal(net.event.request, polled);

	assert_int_equal(perch_poll_status(net.client, 1, &polled), PERCH_OK);
	assert_int_equal(answered(polled)->type, PERCH_EVENT_STATUS);
}
