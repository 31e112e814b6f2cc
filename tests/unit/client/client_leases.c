/* tests/unit/client/client_leases.c -- the client of a port's controller sends
 * heartbeats, chooses its nodes by their leases, and saves data.
 *
 * One of the three nodes may lie, so the feed needs two. It begins with nodes 0
 * and 1.
 */
/* test: short sanitized */
#include "unit/fixtures/client_fixture.h"

#include <zmq.h>

#include "bus/internal.h"
#include "client/host.h"
#include "client/internal.h"
#include "client/voters.h"
#include "contract/readiness/lease_book.h"

enum { MINUTE_MS = 60000 };
/* Sets of nodes, one bit each. */
enum { NODE_0 = 1, NODE_1 = 2, NODE_2 = 4 };

static struct lease leases[FAKE_NODES];
static time_ms skipped_ms;

__typeof__(clock_monotonic) __real_clock_monotonic, __wrap_clock_monotonic;

time_ms __wrap_clock_monotonic(void)
{
	return __real_clock_monotonic() + skipped_ms;
}

/* Bytes that node 0 seems to have sent besides its messages. */
static uint64_t stray_bytes;

__typeof__(bus_link_bytes) __real_bus_link_bytes, __wrap_bus_link_bytes;

uint64_t __wrap_bus_link_bytes(struct bus_socket *socket)
{
	bool is_first = socket == net.client->conns[0].request_socket;

	return __real_bus_link_bytes(socket) + (is_first ? stray_bytes : 0);
}

/* Add a block, and let each node confirm it in its leases. */
static uint64_t add_block(bool concerns_port)
{
	fake_chain_add(&net.chain, view_of(NULL, 0));
	for (size_t i = 0; i < FAKE_NODES; i++) {
		leases[i].height = net.chain.count;
		if (concerns_port)
			leases[i].changed = net.chain.count;
	}
	return net.chain.count;
}

static void setup(void)
{
	net_setup();
	stray_bytes = 0;
	memset(leases, 0, sizeof(leases));
	net.network.max_faulty = 1;
	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].lease = &leases[i];
	add_block(true);
}

AROUND_EACH(setup, net_teardown);

/* Let the client send what is due, and then what the answers cause. A node
 * answers in order, so its status comes after all of that. */
static void settle(void)
{
	uint64_t request;

	for (size_t i = 0; i < 3 * FAKE_NODES; i++) {
		size_t node = i % FAKE_NODES;

		assert_int_equal(
			perch_ask_status(net.client, node, &request), PERCH_OK);
		answered(request);
	}
}

static void pass(time_ms ms)
{
	skipped_ms += ms;
	settle();
}

/* Send a heartbeat, and return the nodes that have answered with a lease. */
static unsigned beat(void)
{
	struct voters_round round = {0};
	unsigned nodes = 0;

	voters_send_heartbeat(&round, net.client,
		(struct heartbeat){.port = view_text("haneda"), .sequence = 7});
	while (round.open > 0) {
		if (!fake_network_step(&net) ||
			!voters_take(&round, &net.event))
			continue;
		voters_on_lease(net.client, &net.event);
		if (net.event.type == PERCH_EVENT_LEASE)
			nodes |= 1U << net.event.node;
	}
	settle();
	return nodes;
}

static void await_link(int node)
{
	struct perch_node_info info;

	assert_true(fake_network_until_link(&net, node, PERCH_UP, &info));
}

static void open_client(bool saves_data)
{
	perch_close(&net.client);
	fake_network_open(&net);
	if (saves_data)
		perch_save_data(net.client);
	for (int i = 0; i < FAKE_NODES; i++)
		await_link(i);
}

/* ---- heartbeats ---- */

TEST(a_heartbeat_goes_in_one_frame)
{
	open_client(true);
	assert_int_equal(beat(), NODE_0 | NODE_1 | NODE_2);

	for (size_t i = 0; i < FAKE_NODES; i++) {
		const struct fake *node = &net.nodes[i];

		assert_int_equal(node->request_counts[MESSAGE_HEARTBEAT], 1);
		assert_int_equal(node->compact_count, 1);
		assert_int_equal(node->beat.sequence, 7);
		assert_int_equal(node->beat.fresh, 1);
	}
}

/* Any other request is repeated after these refusals. */
TEST(a_refused_heartbeat_is_not_repeated)
{
	static const char *const codes[] = {"busy", "behind"};
	struct voters_round round = {0};

	open_client(true);
	settle();
	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].refusal = codes[i % 2];
	voters_send_heartbeat(&round, net.client,
		(struct heartbeat){.port = view_text("haneda")});
	while (round.open > 0) {
		await(PERCH_EVENT_FAILED);
		assert_true(voters_take(&round, &net.event));
		assert_in_range(net.event.node, 0, FAKE_NODES - 1);
		assert_string_equal(
			net.event.failure->code, codes[net.event.node % 2]);
	}
	assert_int_equal(requests_of(MESSAGE_HEARTBEAT), FAKE_NODES);
}

/* ---- the nodes of the feed ---- */

static void assert_feed_uses(unsigned expected)
{
	unsigned nodes = 0;

	for (size_t i = 0; i < FAKE_NODES; i++)
		nodes |= (unsigned)(net.client->conns[i].feed.request_id != 0)
			 << i;
	assert_int_equal(nodes, expected);
	assert_true(net.client->feed.is_served);
}

static void start_feed(bool saves_data)
{
	open_client(saves_data);
	if (saves_data)
		beat();
	assert_int_equal(perch_feed_port(net.client, "haneda", 2), PERCH_OK);
	settle();
	assert_feed_uses(NODE_0 | NODE_1);
}

static void send_block(size_t node, uint64_t height)
{
	fake_send_feed(&net.nodes[node], height);
	await(PERCH_EVENT_FEED_BLOCK);
	settle();
}

TEST(the_feed_leaves_a_node_with_an_unconfirmed_lease)
{
	start_feed(true);
	leases[0].height = 0;
	beat();
	assert_feed_uses(NODE_1 | NODE_2);
}

TEST(the_feed_leaves_a_node_that_refuses_heartbeats)
{
	start_feed(true);
	net.nodes[1].lease = NULL;
	assert_int_equal(beat(), NODE_0 | NODE_2);
	assert_feed_uses(NODE_0 | NODE_2);
}

TEST(the_feed_keeps_an_unconfirmed_node_if_too_few_are_fit)
{
	start_feed(true);
	leases[2].height = 0;
	beat();
	leases[0].height = 0;
	beat();
	assert_feed_uses(NODE_0 | NODE_1);
}

/* Let a node send blocks until its turn ends. Return their number, or 50. */
static unsigned use_up_turn(size_t node)
{
	const struct conn_feed *feed = &net.client->conns[node].feed;
	unsigned count = 0;
	size_t before;

	do {
		before = feed->cost;
		send_block(node, add_block(false));
	} while (++count < 50 && feed->cost > before);
	return count;
}

TEST(a_node_that_sends_every_block_waits_for_its_next_turn)
{
	start_feed(true);
	assert_in_range(use_up_turn(0), 28, 32);
	assert_feed_uses(NODE_1 | NODE_2);
	use_up_turn(1);
	assert_feed_uses(NODE_0 | NODE_2);
}

/* Node 1 lies, and sends nothing. */
TEST(a_silent_node_cannot_make_each_turn_repeat_the_same_blocks)
{
	start_feed(true);
	use_up_turn(0);
	assert_feed_uses(NODE_1 | NODE_2);
	assert_int_equal(net.client->feed.next, net.chain.count + 1);
}

TEST(a_node_begins_its_next_turn_where_its_last_one_has_ended)
{
	start_feed(true);
	struct conn_feed *feed = &net.client->conns[0].feed;
	leases[2].height = 0;
	beat();

	feed->cost = SIZE_MAX / 2;
	fake_send_feed(&net.nodes[0], add_block(true));
	await(PERCH_EVENT_FEED_BLOCK);
	feed_tick(net.client, &net.event, clock_monotonic());
	assert_true(feed->request_id != 0 && feed->cost == 0);
	assert_int_equal(feed->next, net.chain.count + 1);
}

TEST(a_turn_goes_on_if_no_other_node_is_current)
{
	start_feed(true);
	leases[2].height = 0;
	beat();
	use_up_turn(0);
	assert_feed_uses(NODE_0 | NODE_1);
}

TEST(other_clients_keep_the_nodes_of_their_feed)
{
	start_feed(false);
	assert_int_equal(use_up_turn(0), 50);
	assert_feed_uses(NODE_0 | NODE_1);
}

/* ---- a node that wastes data ---- */

static bool reconnects(void)
{
	conns_tick(net.client, clock_monotonic());
	return net.client->conns[0].state != PERCH_DOWN;
}

/* Break the connection to node 0, until the client does without it. Return how
 * often that was, or 100. */
static unsigned flap(bool saves_data, enum err err)
{
	unsigned count = 0;

	open_client(saves_data);
	beat();
	do {
		net.client->conns[0].hello_at = clock_monotonic();
		conn_fail(net.client, &net.client->conns[0], err, NULL);
		net.client->conns[0].retry_at = 0;
	} while (++count < 100 && reconnects());
	return count;
}

/* Let time pass, in which nodes 1 and 2 confirm each heartbeat. */
static void pass_confirmed(time_ms ms)
{
	skipped_ms += ms;
	for (size_t i = 1; i < FAKE_NODES; i++)
		net.client->conns[i].current_until += ms;
}

/* The answer to hello counts as waste, too, so it needs room. */
TEST(a_flapping_node_comes_back_after_a_few_minutes)
{
	time_ms waited_ms = 0;

	assert_in_range(flap(true, ERR_UNREACHABLE), 40, 45);
	for (; !reconnects(); waited_ms += 100)
		pass_confirmed(100);
	assert_in_range(waited_ms, 1, 4 * MINUTE_MS);
	assert_false(conn_waste(net.client, &net.client->conns[0], 1000));
	await_link(0);
}

/* A heartbeat that a later one has replaced ends without an event. */
TEST(a_node_is_needed_if_another_one_falls_silent)
{
	flap(true, ERR_TIMEOUT);
	skipped_ms += LEASE_HEARTBEAT_MS;
	assert_false(reconnects());
	skipped_ms += LEASE_HEARTBEAT_MS / 2;
	assert_true(reconnects());
}

TEST(a_flapping_node_waits_only_while_the_others_are_a_quorum)
{
	assert_in_range(flap(true, ERR_ENCODING), 40, 45);
	conn_fail(net.client, &net.client->conns[1], ERR_UNREACHABLE, NULL);
	assert_true(reconnects());

	leases[1].height = 0;
	assert_int_equal(flap(true, ERR_ENCODING), 100);
}

/* Node 1 lies: it confirms each heartbeat, but withholds its grant. */
TEST(a_node_is_needed_if_the_others_disagree_on_the_lease)
{
	leases[1].holder = HOLDER_OTHER;
	leases[2].holder = HOLDER_SERVING;
	assert_in_range(flap(true, ERR_TIMEOUT), 40, 45);

	leases[2].holder = HOLDER_SENDER;
	assert_int_equal(flap(true, ERR_TIMEOUT), 100);
	leases[2].holder = HOLDER_NOBODY;
	assert_int_equal(flap(true, ERR_TIMEOUT), 100);
}

TEST(a_node_that_was_needed_is_not_dropped_for_its_old_waste)
{
	flap(true, ERR_TIMEOUT);
	net.client->conns[1].current_until = 0;
	assert_true(reconnects());

	net.client->conns[1].current_until = INT64_MAX;
	assert_false(conn_waste(net.client, &net.client->conns[0], 1000));
}

TEST(other_clients_do_not_wait_for_a_flapping_node)
{
	assert_int_equal(flap(false, ERR_UNREACHABLE), 100);
}

TEST(a_long_answer_to_no_open_request_ends_the_connection)
{
	start_feed(true);
	struct conn *conn = &net.client->conns[0];
	assert_false(conn_waste(net.client, conn, 255900));
	send_block(0, add_block(true));
	assert_int_equal(conn->state, PERCH_UP);

	perch_feed_end(net.client);
	fake_send_feed(&net.nodes[0], add_block(true));
	await(PERCH_EVENT_NODE);
	assert_int_equal(net.event.err, PERCH_ERR_FULL);
}

TEST(a_message_that_the_bus_drops_is_charged)
{
	static const uint8_t frame[BUS_FRAME_MAX];
	const struct bus_message *to = &net.nodes[0].feed.to;

	start_feed(true);
	void *router = net.nodes[0].request->socket;
	zmq_send(router, to->route, to->route_size, ZMQ_SNDMORE);
	for (size_t i = 0; i < BUS_FRAMES_MAX; i++)
		zmq_send(router, frame, sizeof(frame), ZMQ_SNDMORE);
	zmq_send(router, "", 0, 0);
	net.nodes[0].request->idle = false;
	await(PERCH_EVENT_NODE);
	assert_int_equal(net.event.err, PERCH_ERR_LENGTH);

	net.client->conns[0].retry_at = 0;
	assert_false(reconnects());
}

/* 2 MB are the allowance of 20 hours. */
TEST(bytes_between_correct_answers_are_charged_in_full)
{
	start_feed(true);
	stray_bytes = 2000000;
	fake_send_feed(&net.nodes[0], add_block(true));
	await(PERCH_EVENT_NODE);
	assert_int_equal(net.event.err, PERCH_ERR_FULL);

	pass_confirmed(16 * 60 * MINUTE_MS);
	assert_false(reconnects());
	pass_confirmed(2 * 60 * MINUTE_MS);
	assert_true(reconnects());
}

TEST(leases_waste_nothing)
{
	open_client(true);
	settle();
	time_ms before = net.client->conns[0].wasted_until;
	for (size_t i = 0; i < 5; i++)
		beat();

	/* A bucket that has run empty meanwhile has the present time. */
	time_ms now = clock_monotonic();
	assert_true(net.client->conns[0].wasted_until <=
		    (before > now ? before : now));
}

/* ---- pings and routine queries ---- */

static size_t links_with_pings(void)
{
	size_t count = 0;
	uint64_t request;

	/* The client connects to an evaluator with its first query. */
	assert_int_equal(
		perch_probe_evaluators(net.client, &request), PERCH_OK);
	assert_int_equal(answered(request)->type, PERCH_EVENT_HISTORY);

	for (size_t i = 0; i < FAKE_NODES + 1; i++) {
		const struct bus_socket *link =
			net.client->conns[i].request_socket;
		int interval_ms;
		size_t size = sizeof(interval_ms);

		assert_int_equal(zmq_getsockopt(link->socket, ZMQ_HEARTBEAT_IVL,
					 &interval_ms, &size),
			0);
		count += interval_ms > 0;
	}
	return count;
}

static unsigned routine_queries(void)
{
	return requests_of(MESSAGE_FEED_QUERY) +
	       requests_of(MESSAGE_CHANGE_QUERY) +
	       requests_of(MESSAGE_EVALUATORS_QUERY);
}

/* The client asks the nodes for evaluators, and they name the real one. */
static void learn_evaluators(void)
{
	net.config.evaluator = NULL;
	net.config.learns_evaluators = true;
	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].evaluators = (struct evaluators){
			.evaluators = {{.key = net.evaluator.pair.key,
				.request =
					view_text(net.evaluator.request_at)}},
			.evaluators_count = 1};
}

TEST(a_client_that_saves_data_is_silent_for_ten_minutes)
{
	learn_evaluators();
	start_feed(true);
	assert_int_equal(links_with_pings(), 0);
	assert_int_equal(net.nodes[0].feed.wait_ms, 10 * MINUTE_MS);

	unsigned before = routine_queries();
	unsigned searches = requests_of(MESSAGE_CHANGE_QUERY);
	unsigned lists = requests_of(MESSAGE_EVALUATORS_QUERY);
	pass(9 * MINUTE_MS);
	assert_int_equal(routine_queries(), before);
	assert_feed_uses(NODE_0 | NODE_1);

	pass(MINUTE_MS);
	assert_true(requests_of(MESSAGE_CHANGE_QUERY) > searches);
	assert_true(requests_of(MESSAGE_EVALUATORS_QUERY) > lists);
}

TEST(other_clients_ping_and_ask_each_minute)
{
	learn_evaluators();
	start_feed(false);
	assert_int_equal(links_with_pings(), FAKE_NODES + 1);
	assert_int_equal(net.nodes[0].feed.wait_ms, MINUTE_MS / 2);

	unsigned searches = requests_of(MESSAGE_CHANGE_QUERY);
	unsigned lists = requests_of(MESSAGE_EVALUATORS_QUERY);
	pass(MINUTE_MS);
	assert_true(requests_of(MESSAGE_CHANGE_QUERY) > searches);
	assert_true(requests_of(MESSAGE_EVALUATORS_QUERY) > lists);
}
