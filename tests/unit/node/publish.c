/* tests/unit/node/publish.c -- the queue of messages for subscribers. */
/* test: short */
#include "unit/fixtures/bus_fixture.h"

#include <stdlib.h>

#include "base/integers.h"
#include "node/node.h"

AROUND_EACH(set_up, tear_down);

/* Receive a message of this topic, and check its number. */
static struct envelope receive(struct bus_socket *subscriber, const char *topic,
	uint64_t number, const struct genesis *genesis)
{
	struct bus_message message;
	struct envelope envelope;

	UNTIL(bus_receive(subscriber, &message) == ERR_OK);
	assert_true(frame_is(&message, 0, topic));
	assert_int_equal(message.frames[1].size, 16);
	assert_int_equal(big_get64(message.frames[1].data + 8), number);
	enum err err =
		envelope_open(&envelope, message.frames[2], &genesis->network);
	assert_int_equal(err, ERR_OK);
	return envelope;
}

/* Publish more messages than the queue has room for, by number and by size. */
TEST(a_full_queue_is_sent_in_order)
{
	static struct genesis genesis;
	static uint8_t bytes[50000];
	struct node *node = calloc(1, sizeof(*node));
	struct node_chain *chain = &node->chains[0];
	struct replica_effect effect = {
		.block.bytes = view_of(bytes, sizeof(bytes))};
	const uint64_t count = 2 * PUBLICATIONS_MAX + 1, blocks = 10;

	chain->node = node;
	chain->number = 1;
	effect.block.header.chain = 1;
	node->self = &fixture.pairs[SERVER];
	node->genesis = &genesis;
	node->publisher.socket = bind_server(BUS_PUBLISH);
	publish_topics(node);
	struct bus_socket *subscriber = connect_client(ALICE, BUS_SUBSCRIBE);
	bus_subscribe(subscriber, "chain");
	bus_subscribe(subscriber, "block");
	UNTIL(bus_has_subscriber(node->publisher.socket, "block"));
	assert_int_equal(publish_timeout(node), INT64_MAX);

	for (uint64_t i = 1; i <= count; i++)
		publish_chain(
			chain, 1, i, &(struct hash){0}, &(struct hash){0});
	for (effect.height = 1; effect.height <= blocks; effect.height++)
		publish_block(node, &effect);
	publish_queued(node);
	assert_int_equal(publish_timeout(node), INT64_MAX);

	for (uint64_t i = 1; i <= count; i++) {
		struct topic_chain body;
		struct envelope envelope =
			receive(subscriber, "chain", i, &genesis);
		assert_int_equal(
			topic_chain_decode(&body, envelope.body), ERR_OK);
		assert_int_equal(body.height, i);
	}
	for (uint64_t i = 1; i <= blocks; i++) {
		struct topic_block body;
		struct envelope envelope =
			receive(subscriber, "block", i, &genesis);
		assert_int_equal(
			topic_block_decode(&body, envelope.body), ERR_OK);
		assert_int_equal(body.height, i);
	}
	free(node);
}
