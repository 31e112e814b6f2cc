/* tests/unit/client/client_members.c -- a client follows the changes of its
 * network's members.
 *
 * No node can hide a change. The changes are stored in a file for the next
 * client. When a node leaves, the other nodes' indexes change, and pending
 * requests stay with their nodes.
 */
/* test: short sanitized arm64 seconds=10 */
#include "unit/fixtures/client_fixture.h"

#include "client/internal.h"
#include "client/members.h"
#include "crypto/crypto.h"
#include "ledger/envelope.h"
#include "unit/fixtures/directory.h"

static void setup(void)
{
	net_setup();
	make_top();
	path_of(net.network.genesis, top, "genesis.zpl");
}

static void teardown(void)
{
	net_teardown();
	remove_top();
}

AROUND_EACH(setup, teardown);

static void set_changes(uint64_t count)
{
	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].last_change = count;
}

/* Add two blocks. A new member joins in each of them. */
static void let_two_join(void)
{
	fake_chain_join(&net.chain, 1);
	fake_chain_join(&net.chain, 2);
	set_changes(2);
}

static const struct perch_network *until_settled(void)
{
	const struct perch_network *network;
	time_ms until = clock_monotonic() + 20000;

	if (net.client == NULL)
		fake_network_open(&net);
	network = perch_network_of(net.client);
	while (!network->settled) {
		assert_true(clock_monotonic() < until);
		fake_network_step(&net);
	}
	return network;
}

TEST(two_joined)
{
	struct keypair last = fake_pair(FAKE_JOINED + 2);

	let_two_join();
	fake_network_open(&net);
	await(PERCH_EVENT_MEMBERS);
	const struct perch_network *network = until_settled();
	assert_int_equal(network->node_count, 5);
	assert_int_equal(network->signer_count, 5);
	assert_int_equal(network->signers_needed, 3);
	assert_int_equal(network->changed, 2);
	assert_memory_equal(&network->nodes[4].key, &last.key, KEY_SIZE);
}

/* Begin a search at node 0. The first `busy` nodes refuse it like a node that
 * lacks the proof of a change. */
static void search_among_busy(size_t busy, int timeout_ms)
{
	open_connected();
	until_settled();
	net.client->net.max_faulty = 1;
	for (size_t i = 0; i < FAKE_NODES; i++) {
		net.nodes[i].refusal = i < busy ? "busy" : NULL;
		net.nodes[i].request_counts[MESSAGE_CHANGE_QUERY] = 0;
	}
	perch_set_timeout(net.client, timeout_ms);
	assert_int_equal(members_refresh(net.client, &net.client->conns[0],
				 clock_monotonic()),
		ERR_OK);
}

/* `reset-nodes` waits for this. */
static void until_search_ends(void)
{
	time_ms until = clock_monotonic() + 10000;

	while (members_is_searching(net.client)) {
		assert_true(clock_monotonic() < until);
		fake_network_step(&net);
	}
}

TEST(a_search_ends_if_all_nodes_stay_busy)
{
	search_among_busy(FAKE_NODES, 80);
	until_search_ends();
}

/* Node 2 answers each time, but one answer is too few. */
TEST(a_search_ends_if_too_few_nodes_answer)
{
	search_among_busy(2, 400);
	until_search_ends();
}

/* The query times out while it waits to be sent again. */
TEST(a_busy_node_cannot_end_a_search)
{
	time_ms until = clock_monotonic() + 10000;

	search_among_busy(1, CLIENT_RETRY_MS);
	while (net.nodes[1].request_counts[MESSAGE_CHANGE_QUERY] == 0 ||
		net.nodes[2].request_counts[MESSAGE_CHANGE_QUERY] == 0) {
		assert_true(clock_monotonic() < until);
		fake_network_step(&net);
	}
}

/* Return how many voter sets a query for a certificate names to a node. */
static size_t voter_sets_sent(enum request_purpose purpose)
{
	struct perch *client = net.client;
	struct id own = signers_id(&client->signers);
	struct request *request;
	struct envelope envelope;
	struct certificate_query query;

	assert_int_equal(
		request_new(client, &request, purpose,
			MESSAGE_CERTIFICATE_QUERY, MESSAGE_CERTIFICATE,
			ENCODE(client, certificate_query, .height = 7)),
		ERR_OK);
	assert_int_equal(envelope_open_unverified(
				 &envelope, request_frame(client, request)),
		ERR_OK);
	assert_int_equal(
		certificate_query_decode(&query, envelope.body), ERR_OK);
	assert_int_equal(query.height, 7);
	assert_true(
		query.voter_set_count == 0 || id_equal(query.voter_set, &own));
	request_end(client, request);
	return query.voter_set_count;
}

TEST(queries_name_the_voters_after_a_change)
{
	let_two_join();
	until_settled();
	assert_int_equal(voter_sets_sent(REQUEST_PROOF), 0);

	net.client->net.max_faulty = 1;
	assert_int_equal(voter_sets_sent(REQUEST_PROOF), 1);
	assert_int_equal(voter_sets_sent(REQUEST_USER), 0);
}

/* The ledger takes any text as an endpoint, also none. The evaluator and the
 * page open a second client with the members that their first one has found. */
TEST(a_member_without_an_address)
{
	static struct perch_network network;
	struct perch_config config = {
		.network = &network, .links_max = PERCH_NODES_MAX};
	struct perch_node_info info;
	struct perch *second;
	char why[PERCH_WHY_MAX];

	let_two_join();
	network = *until_settled();
	assert_string_equal(network.nodes[4].request, "");
	assert_int_equal(perch_open(&second, &config, why), PERCH_OK);
	assert_true(perch_node_at(second, 4, &info));
	assert_non_null(strstr(info.why, "tcp://HOST:PORT"));
	perch_close(&second);
}

/* The authority gives the first voter five votes. A certificate from before
 * then still needs two of three votes. */
TEST(another_weight)
{
	struct signers before;

	fake_chain_weigh(&net.chain, 1, 5);
	set_changes(1);
	const struct perch_network *network = until_settled();
	assert_int_equal(network->node_count, 3);
	assert_int_equal(network->signer_count, 3);
	assert_int_equal(network->weights[0], 5);
	assert_int_equal(network->weights[1], 1);
	assert_int_equal(network->signers_needed, 4);
	assert_true(members_signers_at(
		network, 1, network->changes[0].time, &before));
	assert_int_equal(before.weights[0], 1);
	assert_int_equal(before.needed, 2);
	assert_false(members_signers_at(
		network, 2, network->changes[0].time, &before));
}

/* Node 0 lies: it leaves out the first change of members. The client still
 * applies both changes. */
TEST(no_change_is_left_out)
{
	struct perch_node_info info;

	let_two_join();
	net.nodes[0].hidden_change = 1;
	net.network.max_faulty = 1;

	/* The liar answers before another node does. */
	fake_network_open(&net);
	time_ms until = clock_monotonic() + 20000;
	do {
		assert_true(clock_monotonic() < until);
		fake_step(&net.nodes[0], 0);
		perch_next(net.client, &net.event, 1);
		assert_true(perch_node_at(net.client, 0, &info));
	} while (net.nodes[0].request_counts[MESSAGE_CHANGE_QUERY] == 0 ||
		 info.in_flight > 0);
	assert_int_equal(until_settled()->node_count, 5);
}

/* Make node 1 a learner. Only it and node 0 are up. */
static void begin_with_learner(void)
{
	net.network.max_faulty = 1;
	net.learners = 1 << 1;
	net.nodes[2].hello = FAKE_HELLO_NONE;
}

/* Wait until both nodes have answered in one search. */
static const struct perch_network *until_both_answered(void)
{
	time_ms until = clock_monotonic() + 20000;
	struct perch_node_info info;

	fake_network_open(&net);
	assert_true(fake_network_until_link(&net, 0, PERCH_UP, &info));
	assert_true(fake_network_until_link(&net, 1, PERCH_UP, &info));
	while (members_is_searching(net.client) ||
		net.nodes[1].request_counts[MESSAGE_CHANGE_QUERY] == 0) {
		assert_true(clock_monotonic() < until);
		fake_network_step(&net);
	}
	return perch_network_of(net.client);
}

/* Any number of learners may lie, beside one voter. */
TEST(a_learner_confirms_no_change)
{
	begin_with_learner();
	let_two_join();
	net.nodes[0].hidden_change = net.nodes[1].hidden_change = 1;
	assert_int_equal(until_both_answered()->changed, 0);
}

TEST(a_learner_does_not_confirm_that_nothing_has_changed)
{
	begin_with_learner();
	assert_false(until_both_answered()->settled);
}

/* The learner may have replaced node 2. */
TEST(a_learner_confirms_its_own_promotion)
{
	begin_with_learner();
	fake_chain_change(&net.chain, 2, NODE_VOTER);
	set_changes(1);
	assert_int_equal(until_settled()->changed, 1);
}

/* The same voters sign both chains of a network. */
TEST(a_change_on_another_chain)
{
	struct perch_node_info info;

	net.chain.number = 1;
	fake_chain_join(&net.chain, 1);
	set_changes(1);
	fake_network_open(&net);

	time_ms until = clock_monotonic() + 20000;
	do {
		assert_true(clock_monotonic() < until);
		fake_step(&net.nodes[0], 0);
		perch_next(net.client, &net.event, 1);
		assert_int_equal(perch_network_of(net.client)->changed, 0);
		assert_true(perch_node_at(net.client, 0, &info));
	} while (info.err != PERCH_ERR_NETWORK);
}

/* The proof that a node has joined stays valid after the node was removed. */
TEST(an_old_change_is_not_applied_again)
{
	static struct perch_network network;

	fake_chain_join(&net.chain, 1);
	set_changes(1);
	until_settled();
	perch_close(&net.client);

	/* The second client stores nothing, so the file has only the join. */
	net.network.genesis[0] = '\0';
	fake_chain_change(&net.chain, FAKE_JOINED + 1, 0);
	set_changes(2);
	network = *until_settled();

	path_of(network.genesis, top, "genesis.zpl");
	perch_members_read(&network);
	assert_int_equal(network.changed, 2);
	assert_int_equal(network.signer_count, 3);
}

/* If one lying node is tolerated, one node's list of changes is not enough. The
 * client asks again as soon as another node is connected. */
TEST(another_node_connects)
{
	struct perch_node_info info;

	net.network.max_faulty = 1;
	net.nodes[1].hello = net.nodes[2].hello = FAKE_HELLO_NONE;
	fake_network_open(&net);
	assert_true(fake_network_until_link(&net, 0, PERCH_UP, &info));
	while (net.nodes[0].request_counts[MESSAGE_CHANGE_QUERY] == 0 ||
		perch_node_at(net.client, 0, &info) == false ||
		info.in_flight > 0)
		fake_network_step(&net);
	net.nodes[1].hello = net.nodes[2].hello = FAKE_HELLO_GOOD;
	assert_int_equal(until_settled()->changed, 0);
}

/* Follow a chain in which two members join, and then sign block 3. The client
 * has just searched for changes, so its next routine search is far away. */
static void follow_two_joins(void)
{
	open_connected();
	until_settled();
	let_two_join();
	fake_chain_add(&net.chain, view_of(NULL, 0));
	assert_int_equal(perch_follow(net.client, 1, NULL), PERCH_OK);
}

/* The second member joins after the stream has asked for changes, and before it
 * asks for the certificate again. No node has lied. */
TEST(a_stream_meets_two_changes)
{
	follow_two_joins();
	set_changes(1);
	await(PERCH_EVENT_MEMBERS);
	while (net.client->member_search.request_id != 0)
		fake_network_step(&net);
	assert_int_equal(perch_network_of(net.client)->changed, 1);

	set_changes(2);
	await(PERCH_EVENT_BLOCK);
	for (int i = 0; i < FAKE_NODES; i++)
		assert_node_err(i, PERCH_OK);
}

/* A node that cannot explain its certificate is dropped. The next node gets its
 * own chance to explain. */
TEST(a_stream_asks_the_next_node_for_changes)
{
	struct perch_node_info info;

	follow_two_joins();
	set_changes(1);
	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].hidden_change = 1;
	assert_true(fake_network_until_link(&net, 0, PERCH_DOWN, &info));
	assert_int_equal(info.err, PERCH_ERR_SIGNERS);

	set_changes(2);
	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].hidden_change = 0;
	await(PERCH_EVENT_BLOCK);
}

/* Another program writes the first change to the file, after one node has sent
 * it and before the second one has. */
TEST(the_file_overtakes_a_search)
{
	char path[PATH_SIZE], aside[PATH_SIZE];

	net.network.max_faulty = 1;
	let_two_join();
	set_changes(1);
	until_settled();
	perch_close(&net.client);
	path_of(path, top, "genesis.zpl.members");
	assert_int_equal(rename(path, path_of(aside, top, "aside")), 0);

	set_changes(0);
	open_connected();
	const struct perch_network *network = until_settled();
	struct member_search *search = &net.client->member_search;
	while (search->request_id != 0)
		fake_network_step(&net);
	set_changes(2);
	search->next_at = 0;
	while (search->shown == 0) {
		fake_step(&net.nodes[0], 0);
		perch_next(net.client, &net.event, 1);
	}

	assert_int_equal(rename(aside, path), 0);
	search->reset_at = clock_monotonic(); /* a node has claimed a reset */
	while (network->changed < 2)
		fake_network_step(&net);
	for (int i = 0; i < FAKE_NODES; i++)
		assert_node_err(i, PERCH_OK);
}

/* The later change could be a reset, which a client does not take from nodes.
 */
TEST(a_client_that_is_behind_keeps_the_file)
{
	char path[PATH_SIZE], aside[PATH_SIZE];
	struct stat before, after;

	let_two_join();
	until_settled();
	perch_close(&net.client);
	path_of(path, top, "genesis.zpl.members");
	assert_int_equal(stat(path, &before), 0);
	assert_int_equal(rename(path, path_of(aside, top, "aside")), 0);

	set_changes(0);
	open_connected();
	const struct perch_network *network = until_settled();
	assert_int_equal(rename(aside, path), 0);
	set_changes(1);
	net.client->member_search.next_at = 0;
	while (network->changed == 0)
		fake_network_step(&net);

	assert_int_equal(stat(path, &after), 0);
	assert_int_equal(after.st_size, before.st_size);
	assert_int_equal(after.st_ino, before.st_ino);
	assert_int_equal(network->changed, 2);
}

/* Only one node is left, so the client cannot confirm the first change, and
 * would never get to a reset after it. */
TEST(the_file_confirms_a_change)
{
	char path[PATH_SIZE], aside[PATH_SIZE];

	let_two_join();
	until_settled();
	perch_close(&net.client);
	path_of(path, top, "genesis.zpl.members");
	assert_int_equal(rename(path, path_of(aside, top, "aside")), 0);

	net.network.max_faulty = 1;
	net.nodes[1].hello = net.nodes[2].hello = FAKE_HELLO_NONE;
	fake_network_open(&net);
	while (!net.client->member_search.is_unconfirmed)
		fake_network_step(&net);
	assert_int_equal(perch_network_of(net.client)->changed, 0);

	assert_int_equal(rename(aside, path), 0);
	net.client->member_search.next_at = 0;
	await(PERCH_EVENT_MEMBERS);
	assert_int_equal(perch_network_of(net.client)->changed, 2);
}

TEST(outlives_the_client)
{
	char path[PATH_SIZE];

	let_two_join();
	until_settled();
	perch_close(&net.client);
	fake_network_open(&net);
	assert_int_equal(perch_network_of(net.client)->changed, 2);
	perch_close(&net.client);
	/* If the members file's end is damaged, the changes before it are
	 * used. */
	FILE *file = fopen(path_of(path, top, "genesis.zpl.members"), "r+");
	assert_non_null(file);
	assert_int_equal(fseek(file, -1, SEEK_END), 0);
	assert_int_equal(fputc('x', file), 'x');
	assert_int_equal(fclose(file), 0);
	fake_network_open(&net);
	assert_int_equal(perch_network_of(net.client)->changed, 1);
	assert_int_equal(until_settled()->changed, 2);
	perch_members_read(&net.network);
	assert_int_equal(net.network.changed, 2);
}

TEST(cannot_be_kept)
{
	path_of(net.network.genesis, top, "none/genesis.zpl");
	fake_chain_join(&net.chain, 1);
	set_changes(1);
	fake_network_open(&net);
	await(PERCH_EVENT_MEMBERS);
	assert_int_equal(until_settled()->node_count, 4);
	assert_non_null(strstr(perch_network_of(net.client)->unkept,
		"none/genesis.zpl.members cannot be written"));
}

TEST(the_first_one_left)
{
	struct perch_node_info info;
	uint64_t first_request, last_request, request;

	net.config.patience_ms = 500;
	open_connected();
	assert_true(fake_network_until_link(
		&net, PERCH_EVALUATOR, PERCH_UP, &info));
	assert_int_equal(until_settled()->node_count, 3);
	/* Requests to nodes 0 and 2 are pending when a block removes node 0. */
	net.nodes[0].mute = net.nodes[2].mute = true;
	assert_int_equal(
		perch_ask_status(net.client, 0, &first_request), PERCH_OK);
	assert_int_equal(
		perch_ask_status(net.client, 2, &last_request), PERCH_OK);
	fake_chain_change(&net.chain, 1, 0);
	set_changes(1);
	assert_int_equal(perch_follow(net.client, 1, NULL), PERCH_OK);
	await(PERCH_EVENT_MEMBERS);
	assert_int_equal(perch_network_of(net.client)->node_count, 2);
	assert_true(perch_node_at(net.client, 0, &info));
	assert_string_equal(info.node.name, "node_1");
	assert_true(perch_node_at(net.client, PERCH_EVALUATOR, &info));
	assert_string_equal(info.node.name, "evaluator");
	assert_int_equal(info.link, PERCH_UP);
	assert_int_equal(answered(first_request)->type, PERCH_EVENT_FAILED);
	/* Node 0 was removed, so node 2 has index 1. Its link times out. */
	assert_true(fake_network_until_link(&net, 1, PERCH_DOWN, &info));
	net.nodes[2].mute = false;
	assert_int_equal(answered(last_request)->type, PERCH_EVENT_STATUS);
	assert_int_equal(net.event.node, 1);
	assert_int_equal(perch_ports(net.client, &request), PERCH_OK);
	assert_int_equal(answered(request)->type, PERCH_EVENT_PORTS);
}
