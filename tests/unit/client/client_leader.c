/* tests/unit/client/client_leader.c -- a client with several transactions sends
 * them to the leader, and everything else to the node that it prefers. */
/* test: short sanitized arm64 */
#include "unit/fixtures/client_fixture.h"

enum {
	/* The client asks one node for the leader beside a transaction. The
	 * node answers that before the next transaction. So the one after that
	 * goes to the leader. */
	SOON = 3,
	/* The client asks again beside every 33rd transaction, at the latest.
	 */
	LATER = 33 + SOON,
};

AROUND_EACH(net_setup, net_teardown);

/* All nodes name this one as the leader. */
static void set_leader(int node)
{
	for (int i = 0; i < FAKE_NODES; i++)
		net.nodes[i].leader = &net.nodes[node];
}

static void set_roles(uint64_t role)
{
	for (int i = 0; i < FAKE_NODES; i++)
		net.nodes[i].role = role;
}

/* Submit a transaction and wait until it is final. Return the node that
 * answered. */
static int submit(void)
{
	struct perch_tx tx;
	uint64_t request;

	fake_network_tx(&tx);
	assert_int_equal(
		perch_submit(net.client, &tx, PERCH_FINAL, &request), PERCH_OK);
	assert_int_equal(answered(request)->type, PERCH_EVENT_TX_STATUS);
	assert_int_equal(net.event.tx_status->status, PERCH_FINAL);
	return net.event.node;
}

/* Submit transactions until this node answers one, the last of `count_max` at
 * the latest. */
static void submit_until(int node, int count_max)
{
	int count = 1;
	uint64_t request;
	while (submit() != node) {
		assert_true(count++ < count_max);
		/* An old leader's answers could overtake the status, which
		 * comes from the preferred node. This answer follows the
		 * status. */
		assert_int_equal(
			perch_ask_peers(net.client, &request), PERCH_OK);
		(void)answered(request);
	}
}

/* Open a client and submit transactions until node 2, the leader, answers. */
static void open_at_leader(void)
{
	set_leader(2);
	open_connected();
	assert_int_equal(submit(), 0);
	submit_until(2, SOON);
}

static unsigned submissions_at(int node)
{
	return net.nodes[node].request_counts[MESSAGE_SUBMIT];
}

TEST(transactions_go_to_the_leader)
{
	uint64_t request;

	set_leader(2);
	open_connected();
	assert_int_equal(submit(), 0);
	/* A client with one transaction does not ask for the leader. */
	assert_int_equal(requests_of(MESSAGE_STATUS_QUERY), 0);
	submit_until(2, SOON);
	unsigned before = submissions_at(2);
	for (int i = 0; i < 10; i++)
		assert_int_equal(submit(), 2);
	assert_int_equal(submissions_at(2), before + 10);
	assert_int_equal(requests_of(MESSAGE_SUBMIT), net.chain.count);
	assert_int_equal(requests_of(MESSAGE_STATUS_QUERY), 1);
	/* Other queries do not: they would only slow the leader. */
	assert_int_equal(perch_ask_head(net.client, false, &request), PERCH_OK);
	assert_int_equal(answered(request)->node, 0);
}

TEST(another_leader_is_elected)
{
	open_at_leader();
	set_leader(1);
	submit_until(1, LATER);
	assert_int_equal(submit(), 1);
}

TEST(the_leader_was_not_connected)
{
	struct perch_node_info info;

	set_leader(2);
	net.config.links_max = 1;
	fake_network_open(&net);
	for (int i = 0; i < SOON; i++)
		(void)submit();
	assert_true(fake_network_until_link(&net, 2, PERCH_UP, &info));
	assert_int_equal(submit(), 2);
}

/* The engine changes to one without a leader, and back. Until then, voters name
 * the node that makes the next block. */
TEST(the_engine_changes)
{
	enum { FOLLOWER = 0, VOTER = 5 };

	net.network.chain = CHAIN_BFT;
	net.chain.number = CHAIN_BFT;
	set_roles(VOTER);
	set_leader(2);
	open_connected();
	for (int i = 0; i < SOON; i++)
		assert_int_equal(submit(), 0);
	set_roles(FOLLOWER);
	submit_until(2, LATER);
	set_roles(VOTER);
	submit_until(0, LATER);
}

/* The leader ends while it has a transaction. Another node answers this one,
 * and names the new leader. */
TEST(the_leader_dies)
{
	struct perch_tx tx;
	uint64_t request;

	open_at_leader();
	unsigned before = submissions_at(2);
	net.nodes[2].mute = true;
	fake_network_tx(&tx);
	assert_int_equal(
		perch_submit(net.client, &tx, PERCH_FINAL, &request), PERCH_OK);
	while (submissions_at(2) == before)
		fake_network_step(&net);
	fake_stop(&net.nodes[2]);
	fake_start(&net.nodes[2], &net.chain, 77);
	set_leader(1);
	assert_int_equal(answered(request)->tx_status->status, PERCH_FINAL);
	assert_int_equal(net.event.node, 0);
	submit_until(1, SOON);
	/* One transaction was sent twice, and is in the ledger once. */
	assert_int_equal(submissions_at(0) + submissions_at(1) + before,
		net.chain.count);
}

/* The leader is gone, but the other nodes have not noticed it yet. */
TEST(a_dead_leader_is_named)
{
	open_at_leader();
	fake_stop(&net.nodes[2]);
	fake_start(&net.nodes[2], &net.chain, 77);
	net.nodes[2].pair = fake_pair(3); /* the key that they name */
	for (int i = 0; i < 2 * SOON; i++)
		assert_int_equal(submit(), 0);
}

/* Node 0 leaves, so the leader gets the index 1, and the evaluator the index
 * that the leader had. */
TEST(the_leader_gets_another_index)
{
	fake_chain_change(&net.chain, 1, 0);
	open_at_leader();
	for (int i = 0; i < FAKE_NODES; i++)
		net.nodes[i].last_change = 1; /* until now, they hid it */
	assert_int_equal(perch_follow(net.client, 1, NULL), PERCH_OK);
	await(PERCH_EVENT_MEMBERS);
	unsigned before = submissions_at(2);
	assert_int_equal(submit(), 1);
	assert_int_equal(submissions_at(2), before + 1);
}

/* An explicit choice wins, for example to reach the one node that stays in the
 * network. */
TEST(the_user_prefers_another_node)
{
	open_at_leader();
	perch_prefer(net.client, 1);
	assert_int_equal(submit(), 1);
}

/* Miners have no leader, so nobody asks for one. */
TEST(no_search_when_blocks_are_mined)
{
	struct perch_tx tx;
	uint64_t request;

	net.network.chain = 1;
	open_connected();
	for (int i = 0; i < 3; i++) {
		fake_network_tx(&tx);
		assert_int_equal(
			perch_submit(net.client, &tx, PERCH_FINAL, &request),
			PERCH_OK);
	}
	while (requests_of(MESSAGE_SUBMIT) < 3)
		fake_network_step(&net);
	assert_int_equal(requests_of(MESSAGE_STATUS_QUERY), 0);
}
