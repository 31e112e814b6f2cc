/* tests/unit/client/batcher.c -- libperch batches the transactions that wait,
 * and lets none wait for long. The client's clock moves only when a test moves
 * it.
 */
/* test: short sanitized arm64 */
#include "unit/fixtures/client_fixture.h"

#include <sys/eventfd.h>
#include <unistd.h>

#include "client/host.h"
#include "client/batcher.h"

static time_ms stopped_at; /* 0: the clock runs */
static int wake_fd;
static struct perch_tx tx;

__typeof__(clock_monotonic) __real_clock_monotonic, __wrap_clock_monotonic;

time_ms __wrap_clock_monotonic(void)
{
	return stopped_at != 0 ? stopped_at : __real_clock_monotonic();
}

static void teardown(void)
{
	stopped_at = 0;
	net_teardown();
	close(wake_fd);
}

AROUND_EACH(net_setup, teardown);

/* Connect, and stop the clock. The descriptor ends each wait of perch_next at
 * once, as an event. So it never returns false, which would send all. */
static void start(void)
{
	open_connected();
	wake_fd = eventfd(1, 0);
	perch_wake_on(net.client, wake_fd);
	stopped_at = clock_monotonic();
}

static uint64_t submit_tx(void)
{
	uint64_t request = 0;

	assert_int_equal(
		perch_submit(net.client, &tx, PERCH_FINAL, &request), PERCH_OK);
	return request;
}

static uint64_t submit(void)
{
	fake_network_tx(&tx);
	return submit_tx();
}

/* Return the number of requests that have left, and are unanswered. The second
 * message with transactions brings a query for the leader with it. */
static unsigned sent(void)
{
	struct perch_node_info info;

	assert_true(perch_node_at(net.client, 0, &info));
	return info.in_flight;
}

static const struct perch_tx_status *next_answer(void)
{
	time_ms until = __real_clock_monotonic() + 20000;

	while (!fake_network_step(&net) ||
		net.event.type != PERCH_EVENT_TX_STATUS)
		assert_true(__real_clock_monotonic() < until);
	return net.event.tx_status;
}

static void take_granted(size_t count)
{
	for (size_t i = 0; i < count; i++) {
		const struct perch_tx_status *tx_status = next_answer();

		assert_int_equal(tx_status->status, PERCH_FINAL);
		assert_int_equal(tx_status->proved, net.config.prove);
	}
}

/* Let the client ask for the leader now, so that sent() counts transactions. */
static void start_quiet(void)
{
	start();
	for (int i = 0; i < 2; i++) {
		submit();
		take_granted(1);
	}
	while (sent() > 0)
		fake_network_step(&net);
}

/* Return how many transactions the newest block has. They have one seal. */
static size_t last_group(void)
{
	static struct block block;
	struct view bytes = view_of(net.chain.blocks[net.chain.count].bytes,
		net.chain.blocks[net.chain.count].size);
	struct seal first;

	assert_int_equal(block_decode(&block, bytes), ERR_OK);
	for (size_t i = 0; i < block.txs_count; i++) {
		struct tx_view view;

		assert_int_equal(tx_open(&view, block.txs[i]), ERR_OK);
		assert_int_equal(view.path.size == 0, block.txs_count == 1);
		struct seal seal = seal_of(&view);
		if (i == 0)
			first = seal;
		assert_true(seal_equal(&seal, &first));
	}
	return block.txs_count;
}

/* ---- which requests wait, and for how long ---- */

TEST(the_first_leaves_at_once_and_the_next_together)
{
	uint64_t requests[6];
	struct perch_id ids[6];

	start_quiet();
	for (size_t i = 0; i < 6; i++) {
		requests[i] = submit();
		ids[i] = tx.id;
		assert_int_equal(sent(), 1);
	}
	for (size_t i = 0; i < 6; i++) {
		assert_memory_equal(
			&next_answer()->id, &ids[i], sizeof(ids[i]));
		assert_int_equal(net.event.request, requests[i]);
		assert_int_equal(last_group(), i == 0 ? 1 : 5);
	}
}

/* The last perch_submit of a round sends all, without another perch_next. */
static void keep_eight_under_way(void)
{
	start_quiet();
	for (int i = 0; i < 8; i++)
		submit();
	take_granted(1);
	submit();

	for (int round = 0; round < 3; round++) {
		unsigned fetched = requests_of(MESSAGE_CERTIFIED_QUERY);

		assert_int_equal(sent(), 8);
		for (int i = 0; i < 8; i++) {
			take_granted(1);
			submit();
		}
		assert_int_equal(last_group(), 8);
		assert_int_equal(requests_of(MESSAGE_CERTIFIED_QUERY) - fetched,
			net.config.prove);
	}
}

TEST(a_request_for_each_answer_keeps_the_group_whole)
{
	keep_eight_under_way();
}

TEST(one_block_proves_a_whole_group)
{
	net.config.prove = true;
	keep_eight_under_way();
}

TEST(a_full_group_does_not_wait)
{
	start_quiet();
	for (unsigned i = 0; i <= 3 * SIGNED_BATCH_MAX; i++) {
		submit();
		assert_int_equal(
			sent(), 1 + i / SIGNED_BATCH_MAX * SIGNED_BATCH_MAX);
	}
	take_granted(1 + 3 * SIGNED_BATCH_MAX);
}

TEST(none_waits_long_behind_one_that_is_stuck)
{
	start_quiet();
	net.nodes[0].mute = true;
	submit();
	submit();
	stopped_at += BATCHER_WAIT_MS - 1;
	fake_network_step(&net);
	assert_int_equal(sent(), 1);
	stopped_at++;
	fake_network_step(&net);
	assert_int_equal(sent(), 2);

	stopped_at += BATCHER_WAIT_MS;
	while (requests_of(MESSAGE_SUBMIT) < 4)
		fake_network_step(&net);
	net.nodes[0].mute = false;
	submit();
	assert_int_equal(sent(), 3);

	/* The newest one is answered, so the stuck ones hold up nothing. */
	take_granted(1);
	submit();
	fake_network_step(&net);
	assert_int_equal(sent(), 3);
}

/* On a slow machine, one and seven have left separately. */
TEST(a_request_waits_for_answers_that_may_have_arrived)
{
	start_quiet();
	for (int i = 0; i < 8; i++)
		submit();
	perch_flush(net.client);
	stopped_at += 5 * BATCHER_WAIT_MS;

	take_granted(1);
	submit();
	assert_int_equal(sent(), 7);
}

TEST(none_stays_when_the_user_may_not_come_back)
{
	start_quiet();
	net.nodes[0].mute = true;
	submit();
	submit();
	perch_flush(net.client);
	assert_int_equal(sent(), 2);

	submit();
	perch_wake_on(net.client, -1);
	assert_int_equal(sent(), 2);
	assert_false(perch_next(net.client, &net.event, 0));
	assert_int_equal(sent(), 3);
}

/* Those that wait leave first, so the order stays that of the calls. */
TEST(urgent_ones_never_wait)
{
	static const uint8_t kinds[] = {OP_DECLARE_EMERGENCY, OP_GO_AROUND,
		OP_REQUEST_CLEARANCE, OP_EXTEND, OP_CLEAR, OP_LANDED,
		OP_ABORT_TAKE_OFF};

	start_quiet();
	submit();
	for (unsigned i = 0; i < sizeof(kinds); i++) {
		submit();
		fake_network_tx(&tx);
		tx.ops[0].kind = kinds[i];
		submit_tx();
		assert_int_equal(sent(), 3 + 2 * i);
		assert_true(tx.valid_until > perch_now() + 10000);
	}

	fake_network_tx(&tx);
	tx.valid_until = perch_now() + 100;
	submit_tx();
	assert_int_equal(sent(), 2 + 2 * sizeof(kinds));
}

/* The path to the signature could cost its file the QR code. */
TEST(a_large_one_is_not_batched)
{
	struct perch_reserve reserve = {.port = "haneda",
		.pad = "a",
		.start = 1700000600000,
		.end = 1700000900000};

	start_quiet();
	submit();
	perch_tx_start(&tx, PERCH_ALL);
	for (size_t i = 0; i < 4; i++)
		assert_int_equal(perch_tx_reserve(&tx, &reserve), PERCH_OK);
	submit_tx();
	assert_int_equal(sent(), 1);

	perch_tx_start(&tx, PERCH_ALL);
	for (size_t i = 0; i < 10; i++)
		assert_int_equal(perch_tx_reserve(&tx, &reserve), PERCH_OK);
	submit_tx();
	assert_int_equal(sent(), 3);
}

TEST(wallets_do_not_wait_for_each_other)
{
	struct keypair pairs[2] = {fake_pair(71), fake_pair(72)};
	uint64_t request;

	start_quiet();
	for (unsigned i = 0; i < 8; i++) {
		fake_network_tx(&tx);
		assert_int_equal(perch_submit_as(net.client, &pairs[i % 2], &tx,
					 PERCH_FINAL, &request),
			PERCH_OK);
		assert_int_equal(sent(), i == 0 ? 1 : 2);
	}
	take_granted(8);
	assert_int_equal(last_group(), 3);
}

/* ---- each keeps its own result ---- */

/* After a crash, a program submits the same request with other neighbours. */
TEST(the_same_request_in_another_group_takes_effect_once)
{
	static struct perch_tx again;

	start_quiet();
	submit();
	submit();
	submit();
	again = tx;
	take_granted(3);
	uint64_t height = net.event.tx_status->height;

	submit();
	tx = again;
	uint64_t request = submit_tx();
	submit();
	submit();
	take_granted(2);
	assert_int_equal(net.event.request, request);
	assert_int_equal(net.event.tx_status->height, height);
	take_granted(2);
}

static void send_four_together(void)
{
	submit();
	for (int i = 0; i < 4; i++)
		submit();
	perch_flush(net.client);
}

TEST(a_group_moves_to_the_next_node_together)
{
	start_quiet();
	net.nodes[0].mute = true;
	send_four_together();
	stopped_at += 2 * net.config.patience_ms;
	take_granted(5);
	assert_int_equal(net.nodes[1].request_counts[MESSAGE_BUNDLE], 1);
	assert_int_equal(last_group(), 4);
}

TEST(mixed_groups_move_together)
{
	struct keypair pairs[2] = {fake_pair(71), fake_pair(72)};
	uint64_t request;

	start_quiet();
	net.nodes[0].mute = true;
	for (unsigned i = 0; i < 8; i++) {
		fake_network_tx(&tx);
		assert_int_equal(perch_submit_as(net.client, &pairs[i % 2], &tx,
					 PERCH_FINAL, &request),
			PERCH_OK);
	}
	perch_flush(net.client);
	stopped_at += 2 * net.config.patience_ms;
	take_granted(8);
	assert_int_equal(net.nodes[1].request_counts[MESSAGE_BUNDLE], 2);
}

/* The first answer of a bundle or of a shared block shows the lie. Then none of
 * the others is believed. */
TEST(a_lie_about_a_group_is_found)
{
	static const enum fake_lie lies[] = {FAKE_BODY, FAKE_RECEIPT};

	net.config.prove = true;
	start_quiet();
	for (int i = 0; i < 2; i++) {
		submit();
		for (int k = 0; k < 4; k++)
			submit();
		take_granted(1);
		net.nodes[i].lie = lies[i];
		for (int k = 0; k < 4; k++) {
			take_granted(1);
			assert_int_equal(net.event.node, i + 1);
		}
	}
}

TEST(each_has_its_own_time_limit)
{
	start_quiet();
	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].mute = true;
	submit();
	submit();
	perch_set_timeout(net.client, 1000);
	uint64_t request = submit();
	stopped_at += 1000;
	assert_int_equal(next_answer()->status, PERCH_UNKNOWN);
	assert_int_equal(net.event.request, request);
	assert_int_equal(sent(), 2);
}
