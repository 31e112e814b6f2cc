/* tests/unit/client/client_stream.c -- the stream of final blocks is in order,
 * complete and verified, even if messages are lost or forged, or nodes fail.
 */
/* test: ci sanitized threads arm64 seconds=40 */
#include "unit/fixtures/client_fixture.h"

#include <poll.h>

#include "client/host.h"

AROUND_EACH(net_setup, net_teardown);

static void add_blocks(size_t count)
{
	for (size_t i = 0; i < count; i++)
		fake_chain_add(&net.chain, (struct view){0});
}

/* Assert that the stream's next block is the one at this height. */
static void assert_block(uint64_t height)
{
	const struct perch_block *block;

	await(PERCH_EVENT_BLOCK);
	block = net.event.block;
	assert_int_equal(block->height, height);
	assert_memory_equal(&block->hash, &net.chain.blocks[height].hash,
		sizeof(block->hash));
	assert_int_equal(block->size, net.chain.blocks[height].size);
	assert_memory_equal(
		block->bytes, net.chain.blocks[height].bytes, block->size);
}

static void assert_blocks(uint64_t first, uint64_t last)
{
	for (uint64_t height = first; height <= last; height++)
		assert_block(height);
}

static void follow(uint64_t from)
{
	open_connected();
	assert_int_equal(perch_follow(net.client, from, NULL), PERCH_OK);
}

/* Add a block, let node 0 publish it, and wait for it. */
static void publish_next(void)
{
	add_blocks(1);
	fake_publish_block(&net.nodes[0], net.chain.count);
	assert_block(net.chain.count);
}

/* Publish heartbeats until the client receives an event of this type. */
static void publish_until(enum perch_event_type type)
{
	net.event.type = PERCH_EVENT_NONE;
	do {
		fake_publish_status(&net.nodes[0]);
		fake_network_step(&net);
	} while (net.event.type != type);
}

/* Wait until a message that node 0 published arrives. Then follow the chain. */
static void follow_live(uint64_t from)
{
	open_connected();
	assert_int_equal(
		perch_subscribe(net.client, 0, PERCH_TOPIC_STATUS), PERCH_OK);
	publish_until(PERCH_EVENT_HINT_STATUS);
	assert_int_equal(perch_follow(net.client, from, NULL), PERCH_OK);
}

TEST(from_the_beginning)
{
	add_blocks(300);
	follow(1);
	assert_blocks(1, 300);
	/* Two answers have room for 300 small blocks. */
	assert_true(net.nodes[0].request_counts[MESSAGE_BLOCKS_QUERY] <= 3);
}

TEST(one_at_a_time)
{
	add_blocks(20);
	net.nodes[0].blocks_max = 1;
	follow(5);
	assert_blocks(5, 20);
	assert_int_equal(net.nodes[0].request_counts[MESSAGE_BLOCKS_QUERY], 16);
}

enum { LATE_MS = 10 }; /* on an idle machine, a block arrives sooner */

TEST(published)
{
	add_blocks(3);
	follow_live(0);
	while (net.nodes[0].request_counts[MESSAGE_HEAD_QUERY] == 0)
		fake_network_step(&net);
	fake_network_step(&net);
	publish_next();
	unsigned asked = net.nodes[0].request_counts[MESSAGE_BLOCKS_QUERY];
	unsigned late = 0;
	for (int i = 0; i < 25; i++) {
		time_ms from = clock_monotonic();
		publish_next();
		late += clock_monotonic() - from > LATE_MS;
	}
	/* The client does not request blocks that are published. But if nothing
	 * arrives for a while, as when this process was paused, it asks for the
	 * newest height, and sometimes requests blocks. */
	assert_in_range(net.nodes[0].request_counts[MESSAGE_BLOCKS_QUERY],
		asked, asked + 3 + late);
}

/* A block is published while an answer that contains it is on its way. */
TEST(published_and_answered)
{
	struct perch_event event;
	time_ms until;

	add_blocks(2);
	follow_live(1);
	assert_blocks(1, 2);
	add_blocks(1);
	/* The nodes do not run during perch_next, so the client first sends its
	 * query and then receives the publication. */
	fake_publish_status(&net.nodes[0]);
	do
		perch_next(net.client, &event, 100);
	while (event.type != PERCH_EVENT_HINT_STATUS);
	perch_next(net.client, &event, 50);
	fake_publish_block(&net.nodes[0], 3);
	assert_block(3);
	until = clock_monotonic() + 500;
	while (clock_monotonic() < until ||
		net.nodes[0].request_counts[MESSAGE_BLOCKS_QUERY] < 2) {
		assert_true(clock_monotonic() < until + 20000);
		fake_network_step(&net);
		assert_int_not_equal(net.event.type, PERCH_EVENT_STALLED);
	}
	publish_next();
}

TEST(gaps_are_filled)
{
	add_blocks(3);
	follow_live(1);
	assert_blocks(1, 3);
	/* Three of four published blocks are lost. */
	for (uint64_t height = 4; height < 40; height++) {
		add_blocks(1);
		net.nodes[0].drops_published = height % 4 != 3;
		fake_publish_block(&net.nodes[0], height);
		if (height % 4 == 3)
			assert_blocks(height - 3, height);
	}
}

/* The last published block is lost, and no other follows for a while. The next
 * heartbeat makes the client fetch it. */
TEST(a_heartbeat_starts_a_query)
{
	add_blocks(2);
	follow_live(1);
	assert_blocks(1, 2);
	add_blocks(2);
	fake_publish_status(&net.nodes[0]);
	assert_blocks(3, 4);
}

/* If no node publishes blocks, the client asks for new ones. */
TEST(without_publishers)
{
	for (int i = 0; i < FAKE_NODES; i++)
		net.network.nodes[i].publish[0] = '\0';
	add_blocks(2);
	follow(1);
	assert_blocks(1, 2);
	add_blocks(1);
	assert_block(3);
}

static void assert_lie_is_refused(enum fake_lie lie, enum perch_err err)
{
	net.nodes[0].lie = lie;
	follow(1);
	await(PERCH_EVENT_STALLED);
	assert_int_equal(net.event.err, err);
	assert_int_equal(net.event.node, 0);
	for (uint64_t height = 1; height <= net.chain.count; height++) {
		assert_block(height);
		assert_int_not_equal(net.event.node, 0);
	}
	assert_node_err(0, err);
	perch_close(&net.client);
}

TEST(lies)
{
	add_blocks(5);
	assert_lie_is_refused(FAKE_SIGNATURE, PERCH_ERR_SIGNATURE);
	assert_lie_is_refused(FAKE_PARENT, PERCH_ERR_PARENT);
	assert_lie_is_refused(FAKE_BODY, PERCH_ERR_ROOT);
	assert_lie_is_refused(FAKE_PROPOSER, PERCH_ERR_PARENT);
}

/* Without the proposer's signature, the certificate still exposes each lie
 * about the contents. */
TEST(contents_are_verified)
{
	static const enum fake_lie lies[] = {
		FAKE_PARENT, FAKE_BODY, FAKE_PROPOSER};

	add_blocks(5);
	for (size_t i = 0; i < sizeof(lies) / sizeof(lies[0]); i++) {
		net.nodes[0].lie = lies[i];
		follow(1);
		perch_omit_signatures(net.client);
		await(PERCH_EVENT_STALLED);
		for (uint64_t height = 1; height <= net.chain.count; height++) {
			await(PERCH_EVENT_BLOCK);
			assert_int_not_equal(net.event.node, 0);
			assert_memory_equal(&net.event.block->hash,
				&net.chain.blocks[height].hash, HASH_SIZE);
		}
		perch_close(&net.client);
	}
}

TEST(contents_have_no_unverified_signature)
{
	struct block_ref ref;

	add_blocks(1);
	net.nodes[0].lie = FAKE_SIGNATURE;
	follow(1);
	perch_omit_signatures(net.client);
	await(PERCH_EVENT_BLOCK);

	const struct perch_block *block = net.event.block;
	assert_int_equal(block_open(&ref, view_of(block->bytes, block->size),
				 &net.chain.network),
		ERR_OK);
	assert_memory_equal(&ref.hash, &net.chain.blocks[1].hash, HASH_SIZE);
	assert_memory_equal(
		&ref.signature, &(struct signature){}, SIGNATURE_SIZE);
}

/* Node 0 reports a final height that it cannot prove. A stream that starts at
 * the newest block then asks another node. */
TEST(false_head)
{
	net.nodes[0].lie = FAKE_HEAD;
	net.config.timeout_ms = 2000;
	add_blocks(3);
	follow(0);
	await(PERCH_EVENT_STALLED);
	assert_int_equal(net.event.node, 0);
	while (net.nodes[1].request_counts[MESSAGE_CERTIFICATE_QUERY] == 0)
		fake_network_step(&net);
	add_blocks(1);
	assert_block(4);
}

/* The blocks' signers include nodes that joined after the client's list of
 * nodes was made. */
TEST(nodes_that_joined_later)
{
	fake_chain_join(&net.chain, 1);
	fake_chain_join(&net.chain, 2);
	net.chain.proposer = fake_pair(FAKE_JOINED + 1);
	for (int i = 0; i < FAKE_NODES; i++)
		net.nodes[i].last_change = 2;
	add_blocks(3);
	follow(3);
	assert_blocks(3, 5);
}

/* Node 0, which is asked first, has pruned the wanted blocks. */
TEST(a_pruned_node_is_passed_over)
{
	add_blocks(20);
	net.nodes[0].first_height = 15;
	follow(1);
	for (uint64_t height = 1; height <= 20; height++) {
		assert_block(height);
		assert_true(height > 1 || net.event.node != 0);
	}
}

/* The only connected node has pruned the wanted blocks: the client connects to
 * the others. */
TEST(a_pruned_node_is_the_only_connected_one)
{
	uint64_t request;

	add_blocks(20);
	net.nodes[0].first_height = 15;
	net.config.links_max = 1;
	fake_network_open(&net);
	assert_int_equal(
		perch_ask_blocks(net.client, 1, 1, &request), PERCH_OK);
	assert_int_equal(answered(request)->type, PERCH_EVENT_BLOCKS);
	perch_close(&net.client);
	fake_network_open(&net);
	assert_int_equal(perch_follow(net.client, 1, NULL), PERCH_OK);
	assert_blocks(1, 20);
}

TEST(pruned_everywhere_is_reported)
{
	add_blocks(20);
	for (int i = 0; i < FAKE_NODES; i++)
		net.nodes[i].first_height = 15;
	follow(1);
	await(PERCH_EVENT_STALLED);
	assert_int_equal(net.event.err, PERCH_ERR_NOT_FOUND);
}

/* Blocks that a former member proposed stay valid. */
TEST(a_node_that_has_left)
{
	struct keypair proposer = net.chain.proposer;

	net.chain.proposer = net.chain.other_pair;
	add_blocks(3);
	net.chain.proposer = proposer;
	add_blocks(2);
	follow(2);
	assert_blocks(2, 5);
}

TEST(another_history)
{
	struct perch_hash parent;

	add_blocks(5);
	open_connected();
	memcpy(&parent, &net.chain.blocks[2].hash, sizeof(parent));
	assert_int_equal(perch_follow(net.client, 3, &parent), PERCH_OK);
	assert_block(3);
	parent.bytes[0] ^= 1;
	assert_int_equal(perch_follow(net.client, 3, &parent), PERCH_OK);
	await(PERCH_EVENT_STALLED);
	assert_int_equal(net.event.err, PERCH_ERR_RESTORED);
}

/* The stream says why it is silent, and goes on when its block exists. */
TEST(a_height_above_the_chain)
{
	add_blocks(2);
	follow(4);
	await(PERCH_EVENT_STALLED);
	assert_int_equal(net.event.err, PERCH_ERR_AHEAD);
	assert_non_null(strstr(net.event.failure->text,
		"block 4 was requested, but the newest block is 2"));
	add_blocks(2);
	assert_block(4);
}

/* The nodes are restored from a backup. They have fewer blocks than the client
 * has received, and then make another one. */
TEST(restored_nodes)
{
	add_blocks(5);
	follow(1);
	assert_blocks(1, 5);
	assert_false(perch_is_rolled_back(net.client));
	for (int i = 0; i < 3; i++)
		fake_chain_undo(&net.chain);
	await(PERCH_EVENT_STALLED);
	assert_int_equal(net.event.err, PERCH_ERR_AHEAD);
	assert_true(perch_is_rolled_back(net.client));
	net.chain.later_ms = 1000;
	add_blocks(1);
	await(PERCH_EVENT_STALLED);
	assert_int_equal(net.event.err, PERCH_ERR_RESTORED);
}

/* If a published block is forged, the client fetches the true one. */
TEST(published_lie)
{
	struct perch_node_info info;
	uint8_t *bytes;

	add_blocks(1);
	follow_live(1);
	assert_block(1);
	add_blocks(1);
	bytes = net.chain.blocks[2].bytes;
	do { /* until the client has received the forged block */
		bytes[60] ^= 1;
		fake_publish_block(&net.nodes[0], 2);
		bytes[60] ^= 1;
		fake_network_step(&net);
		assert_int_not_equal(net.event.type, PERCH_EVENT_BLOCK);
		assert_true(perch_node_at(net.client, 0, &info));
	} while (info.err == PERCH_OK);
	assert_block(2);
}

/* Published blocks that wait together need one certificate. */
TEST(published_blocks_share_a_proof)
{
	enum { BURST = 5 };
	const unsigned *proofs =
		&net.nodes[0].request_counts[MESSAGE_CERTIFICATE_QUERY];
	add_blocks(1);
	follow_live(1);
	assert_block(1);
	/* A busy machine can split a burst, so try until one stays whole. */
	for (unsigned before = 0; before == 0 || *proofs != before + 1;) {
		uint64_t first = net.chain.count + 1;
		before = *proofs;
		add_blocks(BURST);
		for (uint64_t i = 0; i < BURST; i++)
			fake_publish_block(&net.nodes[0], first + i);
		poll(NULL, 0, 50);
		assert_blocks(first, net.chain.count);
	}
}

/* After a restart, a node may run another network with the same key. */
TEST(a_publisher_of_another_network)
{
	follow_live(0);
	perch_unfollow(net.client);
	publish_until(PERCH_EVENT_HINT_STATUS);
	net.nodes[0].boot++;
	net.nodes[0].role = 1;
	net.chain.network.bytes[0] ^= 1;
	fake_publish_status(&net.nodes[0]);
	fake_publish_status(&net.nodes[0]);
	net.chain.network.bytes[0] ^= 1;
	net.nodes[0].role = 3;
	fake_publish_status(&net.nodes[0]);
	do {
		await(PERCH_EVENT_HINT_STATUS);
		assert_int_not_equal(net.event.status->role, 1);
	} while (net.event.status->role != 3);
}

TEST(publisher_dies)
{
	add_blocks(1);
	follow_live(1);
	assert_block(1);
	fake_stop(&net.nodes[0]);
	fake_start(&net.nodes[0], &net.chain, 77);
	add_blocks(1);
	assert_block(2);
}

/* Node 0 is cut off and has no new blocks. Node 1 has deleted the old blocks.
 * So the client asks node 2. */
TEST(a_node_with_nothing_new)
{
	static struct fake_chain behind;

	fake_chain_start(&behind, 1);
	net.nodes[0].chain = &behind;
	net.nodes[1].first_height = 1000;
	add_blocks(3);
	follow(1);
	assert_blocks(1, 3);
	/* A node that publishes only old heights does not delay the stream. */
	add_blocks(1);
	publish_until(PERCH_EVENT_BLOCK);
	assert_int_equal(net.event.block->height, 4);
	net.nodes[0].chain = &net.chain;
	fake_chain_free(&behind);
}

/* Publish a heartbeat and wait until it arrives. Add a block before, because
 * older heartbeats can arrive first: only the new one has the chain's new
 * height. Return how many messages were lost until then. */
static uint64_t next_heartbeat(void)
{
	uint64_t lost = 0;

	add_blocks(1);
	fake_publish_status(&net.nodes[0]);
	do {
		await(PERCH_EVENT_HINT_STATUS);
		lost += net.event.lost;
	} while (net.event.status->chains[0].final_height < net.chain.count);
	return lost;
}

TEST(hints_are_counted)
{
	follow_live(0);
	perch_unfollow(net.client);
	publish_until(PERCH_EVENT_HINT_STATUS);
	assert_int_equal(next_heartbeat(), 0);

	net.nodes[0].counters[1] += 7;
	assert_int_equal(next_heartbeat(), 7);
	assert_int_equal(net.event.status->chains_count, 1);

	net.nodes[0].boot++;
	net.nodes[0].counters[1] = 0;
	fake_publish_status(&net.nodes[0]);
	await(PERCH_EVENT_HINT_STATUS);
	assert_true(net.event.lost == UINT64_MAX);

	fake_publish_status(&net.nodes[0]);
	await(PERCH_EVENT_HINT_STATUS);
	assert_int_equal(net.event.lost, 0);

	/* Messages that perch_skip drops count as lost, too. */
	for (int i = 0; i < 1000 && net.event.lost == 0; i++) {
		fake_publish_status(&net.nodes[0]);
		perch_skip(net.client);
		fake_publish_status(&net.nodes[0]);
		await(PERCH_EVENT_HINT_STATUS);
	}
	assert_true(net.event.lost > 0);
}

/* After a client has stopped following blocks, it still receives all messages
 * of the topics to which it has subscribed. */
TEST(hints_outlast_the_stream)
{
	follow_live(0);
	publish_until(PERCH_EVENT_HINT_STATUS);
	perch_unfollow(net.client);
	assert_int_equal(next_heartbeat(), 0);
}

TEST(blocks_are_walked)
{
	struct perch_block_tx tx;
	struct perch_op op;
	struct perch_outcome outcome;
	struct perch_tx sent;
	uint64_t request;

	open_connected();
	fake_network_tx(&sent);
	assert_int_equal(perch_submit(net.client, &sent, PERCH_FINAL, &request),
		PERCH_OK);
	await(PERCH_EVENT_TX_STATUS);
	assert_int_equal(perch_follow(net.client, 1, NULL), PERCH_OK);
	assert_block(1);
	assert_int_equal(net.event.block->tx_count, 1);
	assert_true(perch_block_tx_at(net.event.block, 0, &tx));
	assert_memory_equal(&tx.id, &sent.id, sizeof(tx.id));
	assert_int_equal(tx.op_count, 1);
	assert_int_equal(tx.valid_until, sent.valid_until);
	assert_true(perch_block_op_at(net.event.block, 0, 0, &op, &outcome));
	assert_int_equal(op.kind, PERCH_OP_RESERVE);
	assert_string_equal(op.port, "haneda");
	assert_int_equal(outcome.code, 0);
	assert_true(outcome.has_reservation);
	assert_false(perch_block_tx_at(net.event.block, 1, &tx));
	assert_false(perch_block_op_at(net.event.block, 0, 1, &op, &outcome));
}
