/* tests/unit/client/client_submit.c -- a transaction reaches its outcome
 * despite dead, lying and busy nodes.
 *
 * The transaction takes effect once, and the client reports no better status
 * than was proved.
 */
/* test: ci sanitized arm64 seconds=30 */
#include "unit/fixtures/client_fixture.h"

#include <zmq.h>

#include "gen/policy.h"
#include <perch/policy.h>

static struct perch_tx tx; /* the transaction that was sent last */

static void setup(void)
{
	net_setup();
	net.config.prove = true;
}

AROUND_EACH(setup, net_teardown);

/* Submit a new transaction without waiting for its outcome. */
static uint64_t send_tx(void)
{
	uint64_t request = 0;

	fake_network_tx(&tx);
	assert_int_equal(
		perch_submit(net.client, &tx, PERCH_FINAL, &request), PERCH_OK);
	return request;
}

static const struct perch_tx_status *submit(void)
{
	uint64_t request = send_tx();

	await(PERCH_EVENT_TX_STATUS);
	assert_int_equal(net.event.request, request);
	assert_memory_equal(&net.event.tx_status->id, &tx.id, sizeof(tx.id));
	return net.event.tx_status;
}

/* Ask for the outcome of the transaction `tx`. */
static const struct perch_tx_status *ask_tx(void)
{
	uint64_t request;

	assert_int_equal(
		perch_ask_tx(net.client, NULL, &tx.id, &request), PERCH_OK);
	await(PERCH_EVENT_TX_STATUS);
	return net.event.tx_status;
}

static void assert_final(const struct perch_tx_status *tx_status)
{
	assert_int_equal(tx_status->status, PERCH_FINAL);
	assert_true(tx_status->has_receipt);
	assert_int_equal(tx_status->code, 0);
	assert_int_equal(tx_status->op_count, 1);
	assert_int_equal(tx_status->ops[0].code, 0);
	assert_true(tx_status->ops[0].has_reservation);
	assert_true(tx_status->receipt.size > 0);
}

TEST(final_is_proved)
{
	open_connected();
	const struct perch_tx_status *tx_status = submit();
	assert_final(tx_status);
	assert_true(tx_status->proved);
	assert_int_equal(tx_status->height, 1);
	assert_int_equal(net.event.err, PERCH_OK);
	assert_null(net.event.failure);
	assert_int_equal(net.nodes[0].request_counts[MESSAGE_SUBMIT], 1);
	assert_int_equal(
		net.nodes[0].request_counts[MESSAGE_CERTIFIED_QUERY], 1);
}

TEST(unproved_when_not_asked)
{
	net.config.prove = false;
	open_connected();
	const struct perch_tx_status *tx_status = submit();
	assert_final(tx_status);
	assert_false(tx_status->proved);
	assert_int_equal(net.nodes[0].request_counts[MESSAGE_BLOCKS_QUERY], 0);
}

/* If a node answers `ordered`, but the client waits for `final`, the client
 * asks again until the transaction is final. */
TEST(less_than_asked_is_no_answer)
{
	time_ms until = clock_monotonic() + 20000;

	open_connected();
	net.chain.not_final = 1;
	uint64_t request = send_tx();
	while (requests_of(MESSAGE_SUBMIT) < 3) {
		assert_true(clock_monotonic() < until);
		if (fake_network_step(&net))
			assert_int_equal(net.event.request, 0);
	}
	net.chain.not_final = 0;
	await(PERCH_EVENT_TX_STATUS);
	assert_int_equal(net.event.request, request);
	assert_final(net.event.tx_status);
}

/* Node 0 refuses the request with `busy`, so the client asks another node. Then
 * node 0 sends a forged outcome. The client must only return a proved one. */
TEST(busy_and_then_a_lie)
{
	net.nodes[0].busy_first = true;
	net.nodes[0].lie = FAKE_RECEIPT;
	open_connected();
	const struct perch_tx_status *tx_status = submit();
	assert_final(tx_status);
	assert_true(tx_status->proved);
}

TEST(asked_again_by_id)
{
	open_connected();
	submit();
	assert_final(ask_tx());
	assert_true(net.event.tx_status->proved);
	tx.id.bytes[0] ^= 1;
	assert_int_equal(ask_tx()->status, PERCH_UNKNOWN);
	assert_false(net.event.tx_status->refused);
	/* Node 0 has pruned the block, so the client asks another node for
	 * it. */
	tx.id.bytes[0] ^= 1;
	net.nodes[0].first_height = 2;
	assert_final(ask_tx());
	assert_true(net.event.tx_status->proved);
	assert_int_not_equal(net.event.node, 0);
	/* If no node has the block, the outcome is returned without a proof. */
	net.nodes[1].first_height = net.nodes[2].first_height = 2;
	assert_final(ask_tx());
	assert_false(net.event.tx_status->proved);
}

TEST(many_in_flight)
{
	enum { MANY = 500 };
	uint64_t requests[MANY];
	unsigned answers = 0;

	net.config.prove = false;
	net.config.requests_max = MANY;
	/* A busy machine needs seconds for all, and none may be sent again. */
	net.config.patience_ms = net.config.timeout_ms = 600000;
	open_connected(); /* hello has its own, short time limit */
	for (int i = 0; i < MANY; i++)
		requests[i] = send_tx();
	fake_network_tx(&tx);
	assert_int_equal(
		perch_submit(net.client, &tx, PERCH_FINAL, &requests[0]),
		PERCH_ERR_FULL);
	while (answers < MANY) {
		bool is_expected = false;

		await(PERCH_EVENT_TX_STATUS);
		assert_final(net.event.tx_status);
		for (int i = 0; i < MANY; i++) {
			if (requests[i] != net.event.request)
				continue;
			requests[i] = 0; /* each request gets one answer */
			is_expected = true;
		}
		assert_true(is_expected);
		answers++;
	}
	assert_int_equal(requests_of(MESSAGE_SUBMIT), MANY);
	assert_int_equal(
		perch_submit(net.client, &tx, PERCH_FINAL, &requests[0]),
		PERCH_OK);
}

TEST(dead_node_same_id)
{
	net.nodes[0].mute = true;
	open_connected();
	assert_final(submit());
	assert_int_equal(net.event.node, 1);
	assert_int_equal(net.chain.count, 1);
	assert_int_equal(net.nodes[0].request_counts[MESSAGE_SUBMIT], 1);
	assert_int_equal(net.nodes[1].request_counts[MESSAGE_SUBMIT], 1);
	assert_node_err(0, PERCH_ERR_TIMEOUT);
}

TEST(connection_lost)
{
	net.nodes[0].mute = true;
	net.config.patience_ms = 60000;
	net.config.timeout_ms = 60000;
	open_connected();
	(void)send_tx();
	while (net.nodes[0].request_counts[MESSAGE_SUBMIT] == 0)
		fake_network_step(&net);
	fake_stop(&net.nodes[0]);
	fake_start(&net.nodes[0], &net.chain, 77);
	await(PERCH_EVENT_TX_STATUS);
	assert_final(net.event.tx_status);
	assert_int_not_equal(net.event.node, 0);
}

TEST(lies)
{
	static const struct {
		enum fake_lie lie;
		enum perch_err err;
	} cases[] = {
		{FAKE_GARBAGE, PERCH_ERR_ENCODING},
		{FAKE_TYPE, PERCH_ERR_TYPE},
		/* Node 0 orders the transaction, but answers with the id of
		 * another one. */
		{FAKE_OTHER_ID, PERCH_ERR_NOT_FOUND},
		{FAKE_SIGNATURE, PERCH_ERR_SIGNATURE},
		{FAKE_PROPOSER, PERCH_ERR_SIGNERS},
		{FAKE_PARENT, PERCH_ERR_ROOT},
		{FAKE_BODY, PERCH_ERR_ROOT},
		{FAKE_RECEIPT, PERCH_ERR_ROOT},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		net.nodes[0].lie = cases[i].lie;
		net.nodes[0].request_counts[MESSAGE_SUBMIT] = 0;
		open_connected();
		assert_final(submit());
		assert_true(net.event.tx_status->proved);
		assert_int_equal(net.event.node, 1);
		assert_node_err(0, cases[i].err);
		perch_close(&net.client);
		if (cases[i].lie == FAKE_OTHER_ID) /* node 0 was asked once */
			assert_int_equal(
				net.nodes[0].request_counts[MESSAGE_SUBMIT], 1);
	}
	assert_int_equal(net.chain.count, sizeof(cases) / sizeof(cases[0]));
}

/* Some nodes lack the block of a transaction. So "I do not find it" counts less
 * than a proof, and less than "no block has it". */
TEST(nodes_without_old_blocks)
{
	static const struct {
		uint64_t since[FAKE_NODES];
		uint64_t found;
	} cases[] = {
		{{0, 1, 1700}, 1},
		{{1800, 0, 1700}, 1700},
		{{0, 0, 0}, 0},
	};

	open_connected();
	submit();
	net.nodes[0].lacks_txs = net.nodes[1].lacks_txs = true;
	assert_final(ask_tx());
	assert_true(net.event.tx_status->proved);
	net.nodes[2].lacks_txs = true;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		for (size_t node = 0; node < FAKE_NODES; node++)
			net.nodes[node].since = cases[i].since[node];
		assert_int_equal(ask_tx()->status, PERCH_UNKNOWN);
		assert_null(net.event.failure);
		assert_int_equal(net.event.tx_status->since, cases[i].found);
	}
	/* One node has the transaction, but no longer its block. */
	net.nodes[1].refusal = "not_found";
	assert_int_equal(ask_tx()->status, PERCH_UNKNOWN);
	assert_string_equal(net.event.failure->code, "old_blocks");
	assert_int_equal(net.event.err, PERCH_ERR_BEHIND);
	assert_false(net.event.tx_status->refused);
}

/* Two nodes have joined since the genesis, and their signatures are needed. */
TEST(nodes_that_joined_later)
{
	fake_chain_join(&net.chain, 1);
	fake_chain_join(&net.chain, 2);
	for (int i = 0; i < FAKE_NODES; i++)
		net.nodes[i].last_change = 2;
	open_connected();
	for (int i = 0; i < 3; i++) {
		assert_final(submit());
		assert_true(net.event.tx_status->proved);
		assert_int_equal(net.event.node, 0);
	}
	assert_int_equal(net.chain.count, 5);
	/* The client sent one query for each of two changes of members, and a
	 * last one that found no more changes. */
	assert_int_equal(requests_of(MESSAGE_CHANGE_QUERY), 3);
}

/* All nodes return the same block. No quorum has signed it, or its signature is
 * false. */
TEST(all_lie)
{
	static const enum fake_lie lies[] = {FAKE_PROPOSER, FAKE_SIGNATURE};

	net.config.timeout_ms = 3000;
	for (size_t lie = 0; lie < 2; lie++) {
		for (int i = 0; i < FAKE_NODES; i++)
			net.nodes[i].lie = lies[lie];
		open_connected();
		const struct perch_tx_status *tx_status = submit();
		assert_int_equal(tx_status->status, PERCH_UNKNOWN);
		assert_false(tx_status->has_receipt);
		assert_false(tx_status->refused);
		assert_int_equal(net.event.err, PERCH_ERR_TIMEOUT);
		perch_close(&net.client);
	}
}

TEST(time_out_is_unknown)
{
	for (int i = 0; i < FAKE_NODES; i++)
		net.nodes[i].mute = true;
	net.config.patience_ms = 300;
	net.config.timeout_ms = 5000;
	open_connected();
	time_ms before = clock_monotonic();
	const struct perch_tx_status *tx_status = submit();
	assert_true(clock_monotonic() - before >= 5000);
	assert_int_equal(tx_status->status, PERCH_UNKNOWN);
	assert_false(tx_status->refused);
	assert_int_equal(net.event.err, PERCH_ERR_TIMEOUT);
	assert_string_equal(net.event.failure->code, "timeout");
	for (int i = 0; i < FAKE_NODES; i++)
		assert_true(net.nodes[i].request_counts[MESSAGE_SUBMIT] >= 1);
}

TEST(nobody_there)
{
	for (int i = 0; i < FAKE_NODES; i++)
		net.nodes[i].refuses_all = true;
	/* If no node admits the client, submitting fails before the timeout. */
	net.config.timeout_ms = 60000;
	fake_network_open(&net);
	const struct perch_tx_status *tx_status = submit();
	assert_int_equal(tx_status->status, PERCH_UNKNOWN);
	assert_int_equal(net.event.err, PERCH_ERR_UNREACHABLE);
	assert_string_equal(net.event.failure->code, "role");
	assert_non_null(strstr(net.event.failure->text, "node_0"));
	assert_non_null(strstr(net.event.failure->text, "enrol"));
}

/* Each handshake is ended, as by a forwarder whose node is stopped. The client
 * tries until the time-out, because the node may start. */
TEST(a_forwarder_without_a_node)
{
	struct perch_key first = net.network.nodes[0].key;

	for (int i = 0; i < FAKE_NODES; i++)
		net.network.nodes[i].key =
			i + 1 < FAKE_NODES ? net.network.nodes[i + 1].key
					   : first;
	net.config.timeout_ms = 2500;
	fake_network_open(&net);
	time_ms begun = clock_monotonic();
	const struct perch_tx_status *tx_status = submit();
	assert_true(clock_monotonic() - begun >= 2500);
	assert_int_equal(tx_status->status, PERCH_UNKNOWN);
	assert_int_equal(net.event.err, PERCH_ERR_UNREACHABLE);
	assert_non_null(strstr(net.event.failure->text, "stopped node"));
}

TEST(refused)
{
	for (int i = 0; i < FAKE_NODES; i++)
		net.nodes[i].refusal = "expired";
	open_connected();
	const struct perch_tx_status *tx_status = submit();
	assert_true(tx_status->refused);
	assert_int_equal(tx_status->status, PERCH_UNKNOWN);
	assert_int_equal(net.event.err, PERCH_ERR_EXPIRED);
	assert_string_equal(net.event.failure->code, "expired");
	assert_string_equal(net.event.failure->text, "says the fake");
}

/* The client does not trust one `expired`: that node's clock can be wrong. */
TEST(one_node_says_expired)
{
	net.nodes[0].refusal = "expired";
	open_connected();
	assert_int_equal(submit()->status, PERCH_FINAL);
}

/* The only connected node was removed from the network, or its clock is wrong.
 * The client connects to another node. */
TEST(another_node_is_connected)
{
	static const char *const refusals[] = {"behind", "expired"};

	net.config.links_max = 1;
	for (size_t i = 0; i < 2; i++) {
		net.nodes[0].refusal = refusals[i];
		fake_network_open(&net);
		assert_int_equal(submit()->status, PERCH_FINAL);
		perch_close(&net.client);
	}
}

/* Node 0 received the transaction and did not answer. The other nodes answer
 * `expired`, possibly because the transaction is in a block by now. So the
 * outcome is unknown, not refused. */
TEST(refused_the_second_time_is_unknown)
{
	net.nodes[0].mute = true;
	for (int i = 1; i < FAKE_NODES; i++)
		net.nodes[i].refusal = "expired";
	open_connected();
	const struct perch_tx_status *tx_status = submit();
	assert_false(tx_status->refused);
	assert_int_equal(tx_status->status, PERCH_UNKNOWN);
	assert_int_equal(net.event.err, PERCH_ERR_EXPIRED);
}

TEST(busy_is_asked_again)
{
	for (int i = 0; i < FAKE_NODES; i++)
		net.nodes[i].refusal = "busy";
	open_connected();
	(void)send_tx();
	while (net.nodes[0].request_counts[MESSAGE_SUBMIT] < 2)
		fake_network_step(&net);
	net.nodes[2].refusal = NULL;
	await(PERCH_EVENT_TX_STATUS);
	assert_final(net.event.tx_status);
	assert_int_equal(net.event.node, 2);
}

TEST(the_contract_refuses)
{
	net.chain.code = 6;
	open_connected();
	const struct perch_tx_status *tx_status = submit();
	assert_int_equal(tx_status->status, PERCH_FINAL);
	assert_true(tx_status->proved);
	assert_false(tx_status->refused);
	assert_int_equal(tx_status->ops[0].code, 6);
	assert_string_equal(
		perch_refusal_name(tx_status->ops[0].code), "quota");
}

TEST(wait)
{
	struct perch_event event;

	net.config.timeout_ms = 500;
	fake_network_open(&net);
	assert_int_equal(
		perch_wait(net.client, 1, &event), PERCH_ERR_NOT_FOUND);
	uint64_t first = send_tx(), second = send_tx();
	assert_int_equal(
		perch_wait(net.client, first, &event), PERCH_ERR_IN_USE);
	await(PERCH_EVENT_TX_STATUS);
	await(PERCH_EVENT_TX_STATUS);
	/* The nodes do not run during perch_wait, so no answer comes. */
	first = send_tx();
	assert_int_equal(
		perch_wait(net.client, second, &event), PERCH_ERR_NOT_FOUND);
	assert_int_equal(perch_wait(net.client, first, &event), PERCH_OK);
	assert_int_equal(event.err, PERCH_ERR_TIMEOUT);
	assert_int_equal(event.tx_status->status, PERCH_UNKNOWN);
}

/* A server with the right key answers with a frame above the limit. The client
 * closes the connection, drops the frame and asks the next node. */
TEST(oversized)
{
	static uint8_t large[BUS_FRAME_MAX + 4096];
	char *at = net.network.nodes[0].request;
	size_t size = sizeof(net.network.nodes[0].request);
	int one = 1, hello = 0;
	void *context = zmq_ctx_new();
	void *router = zmq_socket(context, ZMQ_ROUTER);
	struct curve_pair curve;

	curve_from_keypair(&curve, &net.nodes[0].pair);
	zmq_setsockopt(router, ZMQ_CURVE_SERVER, &one, sizeof(one));
	zmq_setsockopt(router, ZMQ_CURVE_SECRETKEY, curve.secret_key, 32);
	assert_int_equal(zmq_bind(router, "tcp://127.0.0.1:*"), 0);
	assert_int_equal(
		zmq_getsockopt(router, ZMQ_LAST_ENDPOINT, at, &size), 0);
	fake_network_open(&net);
	(void)send_tx();
	while (!fake_network_step(&net) ||
		net.event.type != PERCH_EVENT_TX_STATUS) {
		zmq_msg_t route, rest;
		int more = 1;

		zmq_msg_init(&route);
		zmq_msg_init(&rest);
		if (zmq_msg_recv(&route, router, ZMQ_DONTWAIT) >= 0) {
			while (more && zmq_msg_recv(&rest, router, 0) >= 0)
				more = zmq_msg_more(&rest);
			hello++;
			zmq_msg_send(&route, router, ZMQ_SNDMORE);
			zmq_send(router, large, sizeof(large), ZMQ_DONTWAIT);
		}
		zmq_msg_close(&route);
		zmq_msg_close(&rest);
	}
	assert_true(hello >= 1);
	assert_final(net.event.tx_status);
	assert_int_not_equal(net.event.node, 0);
	one = 0;
	zmq_setsockopt(router, ZMQ_LINGER, &one, sizeof(one));
	zmq_close(router);
	zmq_ctx_term(context);
}

TEST(evaluator)
{
	const struct perch_reservation *taken;
	uint64_t request, again;

	fake_network_open(&net);
	assert_int_equal(
		perch_inquire(net.client, "haneda", NULL, 1, 2, &request),
		PERCH_OK);
	await(PERCH_EVENT_INQUIRE);
	assert_int_equal(net.event.request, request);
	assert_int_equal(net.event.node, PERCH_EVALUATOR);
	assert_int_equal(net.event.inquire->free_count, 1);
	assert_string_equal(net.event.inquire->free[0], "b");
	taken = &net.event.inquire->reservations[0];
	assert_string_equal(taken->port, "haneda");
	assert_int_equal(taken->state, PERCH_CONFIRMED);

	assert_int_equal(perch_ports(net.client, &request), PERCH_OK);
	await(PERCH_EVENT_PORTS);
	assert_int_equal(net.event.ports->ports[0].pads_count, 2);
	assert_string_equal(net.event.ports->locations[0].port, "haneda");
	assert_true(net.event.ports->locations[0].latitude == 35.5494);

	assert_int_equal(perch_aircraft(net.client, "X1", &request), PERCH_OK);
	await(PERCH_EVENT_AIRCRAFT);
	assert_true(net.event.owner->has_party && net.event.owner->registered);
	assert_string_equal(net.event.owner->name, "alice");

	assert_int_equal(
		perch_timetable(net.client, "haneda", 0, &request), PERCH_OK);
	await(PERCH_EVENT_TIMETABLE);
	assert_int_equal(net.event.timetable->reservations_count, 1);

	assert_int_equal(
		perch_history(net.client, NULL, NULL, "haneda", 0, &request),
		PERCH_OK);
	await(PERCH_EVENT_HISTORY);
	assert_int_equal(net.event.history->transitions[0].to, PERCH_CONFIRMED);

	/* The evaluator's refusal is returned unchanged. */
	net.evaluator.refusal = "unknown_pad";
	assert_int_equal(
		perch_inquire(net.client, "narita", NULL, 1, 2, &again),
		PERCH_OK);
	await(PERCH_EVENT_FAILED);
	assert_int_equal(net.event.request, again);
	assert_string_equal(net.event.failure->code, "unknown_pad");
	/* The evaluator does not know this query. */
	net.evaluator.refusal = "type";
	assert_int_equal(perch_ports(net.client, &again), PERCH_OK);
	await(PERCH_EVENT_FAILED);
	assert_int_equal(net.event.err, PERCH_ERR_TYPE);
}

/* The evaluator sends a flight log with no lines, and with `extra` signers. */
static const struct perch_event *flight_log_with(size_t extra)
{
	static struct flight_log log;
	static uint8_t bytes[FLIGHT_LOG_BYTES_MAX];
	uint64_t request;

	log.requested_by_count = extra;
	net.evaluator.flight_log =
		view_of(bytes, flight_log_encode(bytes, sizeof(bytes), &log));
	assert_int_equal(perch_ask_flight_log(net.client, NULL, NULL, "haneda",
				 1, 2, (struct perch_bytes){0}, &request),
		PERCH_OK);
	return answered(request);
}

TEST(a_flight_log_needs_as_many_signers_as_lines)
{
	fake_network_open(&net);
	assert_int_equal(flight_log_with(0)->type, PERCH_EVENT_FLIGHT_LOG);
	perch_set_timeout(net.client, 500);
	assert_int_equal(flight_log_with(1)->type, PERCH_EVENT_FAILED);
	assert_node_err(PERCH_EVALUATOR, PERCH_ERR_LENGTH);
}

/* The evaluator sends a statement with no lines, and with `extra` signers. */
static const struct perch_event *statement_with(size_t extra)
{
	static struct statement part;
	static uint8_t bytes[STATEMENT_BYTES_MAX];
	uint64_t request;

	part.signers_count = extra;
	net.evaluator.statement =
		view_of(bytes, statement_encode(bytes, sizeof(bytes), &part));
	assert_int_equal(perch_ask_statement(net.client, NULL, "haneda", 202701,
				 (struct perch_bytes){0}, &request),
		PERCH_OK);
	return answered(request);
}

TEST(a_statement_needs_as_many_signers_as_lines)
{
	fake_network_open(&net);
	assert_int_equal(statement_with(0)->type, PERCH_EVENT_STATEMENT);
	perch_set_timeout(net.client, 500);
	assert_int_equal(statement_with(1)->type, PERCH_EVENT_FAILED);
	assert_node_err(PERCH_EVALUATOR, PERCH_ERR_LENGTH);
}

TEST(one_node_is_asked)
{
	uint64_t request;

	net.config.links_max = 1;
	fake_network_open(&net);
	assert_int_equal(perch_ask_status(net.client, 2, &request), PERCH_OK);
	await(PERCH_EVENT_STATUS);
	assert_int_equal(net.event.node, 2);
	assert_memory_equal(&net.event.status->key, &net.network.nodes[2].key,
		sizeof(struct perch_key));
	const struct perch_chain_status *chain = &net.event.status->chains[0];
	assert_int_equal(chain->numbers_count, 1);
	assert_string_equal(chain->numbers[0].name, "hash_rate");
	assert_int_equal(chain->numbers[0].value, 1000);
}
