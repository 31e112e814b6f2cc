/* tests/unit/client/client_watch.c -- a client whose transaction was ordered is
 * notified once if the block is reverted, and then of the new outcome.
 */
/* test: short sanitized threads arm64 */
#include "unit/fixtures/client_fixture.h"

/* The transaction that the client watches. */
static struct {
	struct perch_tx tx;
	uint8_t bytes[PERCH_TX_BYTES_MAX];
	size_t size;
	uint64_t request;
	struct hash block; /* the block with the transaction */
} watched;

/* Set up a transaction that is ordered in block 2 and not final, and a client
 * that was notified of it. */
static void ordered(void)
{
	net_setup();
	open_connected();
	net.chain.not_final = 1;
	fake_chain_add(&net.chain, view_of(NULL, 0));
	fake_network_tx(&watched.tx);
	assert_int_equal(perch_sign(net.client, &watched.tx, watched.bytes,
				 &watched.size),
		PERCH_OK);
	assert_int_equal(perch_submit_signed(net.client, watched.bytes,
				 watched.size, PERCH_ORDERED, &watched.request),
		PERCH_OK);
	await(PERCH_EVENT_TX_STATUS);
	assert_int_equal(net.event.tx_status->status, PERCH_ORDERED);
	assert_int_equal(net.event.tx_status->height, 2);
	memcpy(&watched.block, &net.event.tx_status->block, 32);
}

AROUND_EACH(ordered, net_teardown);

/* Publish an event of the chain, again and again, until the client queries the
 * transaction. Messages sent before the client has subscribed are lost. */
static void publish_until_asked(uint64_t event, uint64_t height)
{
	struct fake *node = &net.nodes[0];
	unsigned before = node->request_counts[MESSAGE_TX_QUERY];
	time_ms until = clock_monotonic() + 20000;

	while (node->request_counts[MESSAGE_TX_QUERY] == before) {
		assert_true(clock_monotonic() < until);
		fake_publish_chain(node, event, height, &watched.block);
		for (int i = 0; i < 20; i++) {
			bool has_event = fake_network_step(&net);

			if (has_event && net.event.request != 0)
				return;
		}
	}
}

/* Assert that the client reports no event of a request for at least 300 ms and
 * 100 steps. */
static void assert_no_event(void)
{
	time_ms until = clock_monotonic() + 300;

	for (int i = 0; i < 100 || clock_monotonic() < until; i++) {
		bool has_event = fake_network_step(&net);

		assert_false(has_event && net.event.request != 0);
	}
}

/* Wait for an event of the watched transaction. */
static void await_watched(enum perch_event_type type)
{
	struct perch_event *event = &net.event;

	if (event->type != type || event->request != watched.request)
		await(type);
	assert_int_equal(event->request, watched.request);
	assert_memory_equal(
		&event->tx_status->id, &watched.tx.id, sizeof(watched.tx.id));
}

static void undo(void)
{
	fake_chain_undo(&net.chain);
	memset(&net.event, 0, sizeof(net.event));
	publish_until_asked(2, 2);
	await_watched(PERCH_EVENT_REVERTED);
	assert_int_equal(net.event.tx_status->height, 2);
	assert_int_equal(net.event.tx_status->status, PERCH_RECEIVED);
	assert_memory_equal(&net.event.tx_status->block, &watched.block, 32);
}

TEST(reverted_then_ordered_again)
{
	undo();
	assert_no_event();
	/* Another block 2 replaces the reverted one. */
	fake_chain_add(&net.chain, view_of(NULL, 0));
	fake_chain_add(&net.chain, view_of(watched.bytes, watched.size));
	await_watched(PERCH_EVENT_TX_STATUS);
	assert_int_equal(net.event.tx_status->status, PERCH_ORDERED);
	assert_int_equal(net.event.tx_status->height, 3);
	assert_int_equal(net.event.tx_status->op_count, 1);
	assert_int_equal(net.event.tx_status->ops[0].code, 0);
	memcpy(&watched.block, &net.event.tx_status->block, 32);
	/* If the new block is reverted, too, the client is notified again. */
	fake_chain_undo(&net.chain);
	memset(&net.event, 0, sizeof(net.event));
	publish_until_asked(2, 3);
	await_watched(PERCH_EVENT_REVERTED);
	assert_int_equal(net.event.tx_status->height, 3);
}

TEST(final_ends_it_in_silence)
{
	unsigned asked;

	net.chain.not_final = 0;
	publish_until_asked(3, 2);
	assert_no_event();
	asked = net.nodes[0].request_counts[MESSAGE_TX_QUERY];
	fake_publish_chain(&net.nodes[0], 2, 2, &watched.block);
	assert_no_event();
	assert_int_equal(net.nodes[0].request_counts[MESSAGE_TX_QUERY], asked);
}

TEST(still_ordered_is_not_reported)
{
	publish_until_asked(2, 1);
	assert_no_event();
	undo();
}

TEST(lost_hints_are_made_up_for)
{
	struct fake *node = &net.nodes[0];

	/* Continue only after the client has subscribed. */
	publish_until_asked(2, 1);
	assert_no_event();
	fake_chain_undo(&net.chain);
	node->drops_published = true;
	fake_publish_chain(node, 2, 2, &watched.block);
	node->drops_published = false;
	memset(&net.event, 0, sizeof(net.event));
	/* A later message shows the client that an earlier one was lost. */
	fake_publish_chain(node, 1, 9, &watched.block);
	await_watched(PERCH_EVENT_REVERTED);
}

TEST(what_expires_has_a_last_status)
{
	undo();
	net.chain.forced_time = watched.tx.valid_until;
	await_watched(PERCH_EVENT_TX_STATUS);
	assert_int_equal(net.event.tx_status->status, PERCH_UNKNOWN);
	assert_no_event();
}

TEST(waiting_for_another_loses_nothing)
{
	struct perch_event event;
	uint64_t request;
	unsigned before = net.nodes[0].request_counts[MESSAGE_TX_QUERY];

	publish_until_asked(2, 1);
	assert_no_event();
	fake_chain_undo(&net.chain);
	fake_publish_chain(&net.nodes[0], 2, 2, &watched.block);
	assert_int_equal(perch_ask_head(net.client, false, &request), PERCH_OK);
	/* The node runs in this thread, so it must answer before perch_wait. */
	time_ms until = clock_monotonic() + 20000;
	while (net.nodes[0].request_counts[MESSAGE_HEAD_QUERY] == 0) {
		assert_true(clock_monotonic() < until);
		fake_step(&net.nodes[0], 1);
	}
	assert_int_equal(perch_wait(net.client, request, &event), PERCH_OK);
	assert_int_equal(event.type, PERCH_EVENT_HEAD);
	assert_true(net.nodes[0].request_counts[MESSAGE_TX_QUERY] > before);
	memset(&net.event, 0, sizeof(net.event));
	await_watched(PERCH_EVENT_REVERTED);
}
