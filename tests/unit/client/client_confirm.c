/* tests/unit/client/client_confirm.c -- if one node may lie, an answer without
 * a proof needs a second node. Node 0 is asked first, and is the liar.
 *
 * tests/system/test_conformance.py has the lies that concern clients of all
 * languages. These tests cover the calls that only libperch has.
 */
/* test: ci sanitized arm64 */
#include "unit/fixtures/client_fixture.h"

#include "client/host.h"

static struct perch_tx tx;
static struct fake_chain own; /* a chain that only the liar has */
static struct fake *const liar = &net.nodes[0];
static uint64_t request;

static void setup(void)
{
	net_setup();
	net.network.max_faulty = 1;
	net.config.prove = true;
	fake_chain_start(&own, 1);
	fake_network_tx(&tx);
}

static void teardown(void)
{
	net_teardown();
	fake_chain_free(&own);
}

AROUND_EACH(setup, teardown);

static void add_blocks(struct fake_chain *chain, int count)
{
	while (count-- > 0)
		fake_chain_add(chain, view_of(NULL, 0));
}

static void others_refuse(const char *code)
{
	net.nodes[1].refusal = net.nodes[2].refusal = code;
}

static const struct perch_tx_status *submit(enum perch_status wait)
{
	assert_int_equal(
		perch_submit(net.client, &tx, wait, &request), PERCH_OK);
	return answered(request)->tx_status;
}

static const struct perch_tx_status *ask_tx(void)
{
	assert_int_equal(
		perch_ask_tx(net.client, NULL, &tx.id, &request), PERCH_OK);
	return answered(request)->tx_status;
}

static void assert_head(uint64_t height)
{
	assert_int_equal(answered(request)->type, PERCH_EVENT_HEAD);
	assert_int_equal(net.event.head->final_height, height);
	assert_memory_equal(&net.event.head->final_hash,
		&net.chain.blocks[height].hash, HASH_SIZE);
}

/* Run until a node has got so many requests of a type. */
static void until_asked(int node, enum message_type type, unsigned count)
{
	time_ms until = clock_monotonic() + 30000;

	while (net.nodes[node].request_counts[type] < count) {
		assert_true(clock_monotonic() < until);
		if (fake_network_step(&net))
			assert_int_equal(net.event.request, 0);
	}
}

TEST(one_refusal_is_unknown)
{
	liar->refusal = "role";
	others_refuse("behind");
	open_connected();
	perch_set_timeout(net.client, 1000);
	assert_false(submit(PERCH_FINAL)->refused);
	assert_int_equal(net.event.err, PERCH_ERR_TIMEOUT);
}

TEST(a_quorum_refuses)
{
	liar->refusal = "replay";
	others_refuse("role");
	open_connected();
	assert_true(submit(PERCH_FINAL)->refused);
	assert_int_equal(net.event.err, PERCH_ERR_ROLE);
}

TEST(a_quorum_refuses_with_the_longest_text)
{
	static char text[301];

	memset(text, 'x', 300);
	for (int i = 0; i < FAKE_NODES; i++) {
		net.nodes[i].refusal = "role";
		net.nodes[i].text = text;
	}
	open_connected();
	assert_true(submit(PERCH_FINAL)->refused);
	assert_int_equal(net.event.err, PERCH_ERR_ROLE);
}

TEST(final_is_always_proved)
{
	net.config.prove = false;
	liar->lie = FAKE_RECEIPT;
	open_connected();
	assert_true(submit(PERCH_FINAL)->proved);
}

TEST(received_is_on_an_honest_disk)
{
	liar->chain = &own;
	for (int i = 0; i < FAKE_NODES; i++)
		net.nodes[i].keeps_txs = true;
	open_connected();
	assert_int_equal(submit(PERCH_RECEIVED)->status, PERCH_RECEIVED);
	assert_int_equal(net.chain.count, 1);
}

TEST(ordered_has_the_true_receipt)
{
	liar->chain = &own;
	own.not_final = net.chain.not_final = 1;
	net.chain.code = 6;
	open_connected();
	assert_int_equal(submit(PERCH_ORDERED)->status, PERCH_ORDERED);
	assert_int_equal(net.event.tx_status->ops[0].code, 6);
}

/* The liar says that it has searched all blocks, up to a late time. */
TEST(absence_covers_what_two_have_searched)
{
	liar->chain = &own;
	liar->since = 1;
	own.forced_time = 1900000000000;
	add_blocks(&own, 3);
	net.nodes[1].since = 1700;
	net.nodes[2].since = 1800;
	open_connected();
	assert_int_equal(ask_tx()->since, 1700);
	assert_int_equal(net.event.tx_status->as_of, 0);
	assert_int_equal(net.event.tx_status->as_of_time, 1700000000000);
}

TEST(one_proof_outweighs_two_absences)
{
	open_connected();
	submit(PERCH_FINAL);
	liar->lacks_txs = net.nodes[1].lacks_txs = true;
	assert_true(ask_tx()->proved);
}

TEST(pruned_needs_two)
{
	liar->refusal = "not_found";
	open_connected();
	ask_tx();
	assert_null(net.event.failure);

	others_refuse("not_found");
	ask_tx();
	assert_string_equal(net.event.failure->code, "old_blocks");
}

/* No node has the block any more, and the last one changes the receipt. */
TEST(final_without_a_block_needs_two)
{
	open_connected();
	struct perch_id id = submit(PERCH_FINAL)->ops[0].reservation;
	for (int i = 0; i < FAKE_NODES; i++)
		net.nodes[i].first_height = 2;
	net.nodes[2].lie = FAKE_RECEIPT;
	assert_false(ask_tx()->proved);
	assert_memory_equal(
		&net.event.tx_status->ops[0].reservation, &id, sizeof(id));
}

TEST(one_node_cannot_set_the_delay)
{
	open_connected();
	liar->refusal = "busy";
	liar->retry_ms = 5000;
	perch_set_timeout(net.client, 4900);
	assert_int_equal(submit(PERCH_FINAL)->status, PERCH_FINAL);
}

TEST(stale_head)
{
	liar->chain = &own;
	add_blocks(&own, 1);
	add_blocks(&net.chain, 3);
	open_connected();
	assert_int_equal(perch_ask_head(net.client, true, &request), PERCH_OK);
	assert_head(3);
}

/* No two heads are equal, and the liar's has the median height. */
TEST(head_of_a_growing_chain)
{
	liar->chain = &own;
	own.later_ms = 5000;
	add_blocks(&own, 2);
	add_blocks(&net.chain, 1);
	open_connected();
	assert_int_equal(perch_ask_head(net.client, true, &request), PERCH_OK);
	until_asked(1, MESSAGE_HEAD_QUERY, 1);
	add_blocks(&net.chain, 2);
	assert_head(2);
	assert_true(net.event.head->time <= (int64_t)net.chain.time);
}

TEST(false_certificate)
{
	liar->lie = FAKE_SIGNATURE;
	add_blocks(&net.chain, 1);
	open_connected();
	assert_int_equal(
		perch_ask_certificate(net.client, 1, &request), PERCH_OK);
	assert_int_equal(answered(request)->type, PERCH_EVENT_CERTIFICATE);
	assert_int_not_equal(net.event.node, 0);
}

/* While the others are busy, the liar gets the query again. */
TEST(no_change_of_members_needs_two)
{
	others_refuse("busy");
	open_connected();
	until_asked(0, MESSAGE_CHANGE_QUERY, 5);
	assert_false(perch_network_of(net.client)->settled);
}

/* The liar sends blocks that no quorum has signed. Each node says that it is
 * behind when it is asked for their certificate. */
TEST(invented_blocks_do_not_stop_the_stream)
{
	net.config.timeout_ms = 60000;
	liar->chain = &own;
	add_blocks(&own, 5);
	add_blocks(&net.chain, 1);
	open_connected();
	assert_int_equal(perch_follow(net.client, 1, NULL), PERCH_OK);
	until_asked(0, MESSAGE_BLOCKS_QUERY, 1);
	liar->refusal = "behind";
	await(PERCH_EVENT_BLOCK);
}

TEST(one_node_cannot_slow_the_stream)
{
	liar->blocks_max = 1;
	add_blocks(&net.chain, 20);
	open_connected();
	assert_int_equal(perch_follow(net.client, 1, NULL), PERCH_OK);
	for (int i = 0; i < 20; i++)
		await(PERCH_EVENT_BLOCK);
	assert_in_range(liar->request_counts[MESSAGE_BLOCKS_QUERY], 0, 2);
}

/* The liar denies an ordered transaction. Later, its block is reverted. */
TEST(reverted_needs_two)
{
	time_ms until = clock_monotonic() + 30000;

	net.chain.not_final = 1;
	open_connected();
	assert_int_equal(submit(PERCH_ORDERED)->status, PERCH_ORDERED);
	struct fake *publisher = &net.nodes[net.event.node];

	liar->lacks_txs = true;
	while (net.nodes[2].request_counts[MESSAGE_TX_QUERY] < 2) {
		assert_true(clock_monotonic() < until);
		fake_publish_chain(publisher, 2, 1, &net.chain.tip);
		fake_network_step(&net);
		assert_int_equal(net.event.request, 0);
	}

	fake_chain_undo(&net.chain);
	while (net.event.type != PERCH_EVENT_REVERTED) {
		assert_true(clock_monotonic() < until);
		fake_publish_chain(publisher, 2, 1, &net.chain.tip);
		fake_network_step(&net);
	}
}

/* The time was corrected after block 1, and the liar's chain ends there. Later,
 * the chains of all nodes do. */
TEST(restored_needs_two)
{
	time_ms until = clock_monotonic() + 30000;

	own.later_ms = net.chain.later_ms = 5000;
	add_blocks(&own, 1);
	add_blocks(&net.chain, 1);
	net.chain.later_ms = 0;
	add_blocks(&net.chain, 2);
	liar->chain = &own;
	open_connected();

	struct perch_hash tip;
	memcpy(&tip, &net.chain.tip, sizeof(tip));
	assert_int_equal(perch_follow_after(
				 net.client, 3, &tip, (int64_t)net.chain.time),
		PERCH_OK);
	while (requests_of(MESSAGE_HEAD_QUERY) < 2) {
		assert_true(clock_monotonic() < until);
		fake_network_step(&net);
		assert_int_not_equal(net.event.type, PERCH_EVENT_STALLED);
	}

	net.nodes[1].chain = net.nodes[2].chain = &own;
	await(PERCH_EVENT_STALLED);
	assert_int_equal(net.event.err, PERCH_ERR_RESTORED);
}

/* The liar says that the chain is empty, and then that it ends at block 1. */
TEST(a_stream_from_now_skips_old_blocks)
{
	liar->chain = &own;
	add_blocks(&net.chain, 3);
	open_connected();
	for (int i = 0; i < 2; i++) {
		unsigned asked =
			net.nodes[1].request_counts[MESSAGE_HEAD_QUERY];

		assert_int_equal(perch_follow(net.client, 0, NULL), PERCH_OK);
		until_asked(1, MESSAGE_HEAD_QUERY, asked + 1);
		add_blocks(&net.chain, 1);
		await(PERCH_EVENT_BLOCK);
		assert_int_equal(net.event.block->height, net.chain.count);
		add_blocks(&own, 1);
	}
}

/* max_faulty counts voters. The liar's company also runs node 1, a learner. */
TEST(a_learner_confirms_nothing)
{
	net.learners = 1 << 1;
	liar->refusal = net.nodes[1].refusal = "role";
	open_connected();
	assert_int_equal(perch_ask_peers(net.client, &request), PERCH_OK);
	assert_int_equal(answered(request)->type, PERCH_EVENT_PEERS);

	liar->refusal = net.nodes[1].refusal = NULL;
	liar->chain = net.nodes[1].chain = &own;
	add_blocks(&net.chain, 3);
	assert_int_equal(perch_ask_head(net.client, true, &request), PERCH_OK);
	assert_head(3);
}

/* The liar sends two answers to each request. */
TEST(surplus_answers_end_the_connection)
{
	struct perch_node_info info = {.link = PERCH_UP};

	liar->impersonates = &net.evaluator;
	open_connected();
	perch_set_timeout(net.client, 1000);
	for (int i = 0; i < 200 && info.link == PERCH_UP; i++) {
		assert_int_equal(
			perch_ask_status(net.client, 0, &request), PERCH_OK);
		answered(request);
		assert_true(perch_node_at(net.client, 0, &info));
	}
	assert_int_equal(info.err, PERCH_ERR_FULL);
}

/* The liar publishes many messages that give no event, and then a hint. The
 * caller must not wait until all of them are read. */
TEST(a_flood_does_not_block_the_caller)
{
	time_ms until = clock_monotonic() + 30000;
	struct keypair pair = liar->pair;

	open_connected();
	assert_int_equal(perch_subscribe(net.client, 0,
				 PERCH_TOPIC_STATUS | PERCH_TOPIC_CHAIN),
		PERCH_OK);
	while (net.event.type != PERCH_EVENT_HINT_CHAIN) {
		assert_true(clock_monotonic() < until);
		fake_publish_chain(liar, 1, 1, &own.tip);
		fake_network_step(&net);
	}

	liar->pair = own.other_pair;
	for (int i = 0; i < 400; i++)
		fake_publish_status(liar);
	liar->pair = pair;
	fake_publish_status(liar);
	fake_step(&net.evaluator, 100); /* let a queue build up */

	while (perch_next(net.client, &net.event, 0))
		assert_int_not_equal(net.event.type, PERCH_EVENT_HINT_STATUS);
	await(PERCH_EVENT_HINT_STATUS);
}

/* An evaluator asks each node in turn whether it has an old block. */
TEST(a_preferred_node_is_asked_although_it_has_refused)
{
	liar->refusal = "role";
	open_connected();
	assert_int_equal(submit(PERCH_FINAL)->status, PERCH_FINAL);

	liar->refusal = NULL;
	perch_prefer(net.client, 0);
	assert_int_equal(perch_ask_any_head(net.client, &request), PERCH_OK);
	assert_int_equal(answered(request)->node, 0);
}
