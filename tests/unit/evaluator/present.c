/* tests/unit/evaluator/present.c -- a new evaluator starts from a state that a
 * node sends, but only if a quorum has signed the state's block. One lying node
 * cannot prevent that, and cannot make the evaluator skip old blocks. */
/* test: ci */
#include "unit/fixtures/chain_fixture.h"
#include "unit/fixtures/directory.h"
#include "unit/fixtures/certificate_builder.h"
#include "evaluator_fixture.h"

#include "client/port_reader.h"
#include "contract/booking/reservation.h"
#include "contract/state/port.h"
#include "service/download_pace.h"

enum { HEIGHT = 3 };

static struct {
	struct genesis *genesis;
	struct chain_fixture maker;
	struct evaluator evaluator;
	char directory[PATH_SIZE];
	struct block_ref head;
	uint8_t chunk[STATE_CHUNK_BYTES_MAX];
	uint8_t certificate[CERTIFICATE_BYTES_MAX];
} scene;

__typeof__(perch_open) __real_perch_open, __wrap_perch_open;

/* A client waits only 150 ms for the link to its preferred node. So connect all
 * nodes first, and each query goes to the node that the evaluator has chosen.
 */
enum perch_err __wrap_perch_open(struct perch **out,
	const struct perch_config *config, char why[PERCH_WHY_MAX])
{
	struct perch_config slow = *config;
	struct perch_node_info info;
	struct perch_event event;

	if (out != &scene.evaluator.present.client)
		return __real_perch_open(out, config, why);

	slow.patience_ms = slow.timeout_ms = 60000;
	assert_int_equal(__real_perch_open(out, &slow, why), PERCH_OK);
	for (int i = 0; i < FAKE_NODES; i++) {
		while (net.nodes[i].hello == FAKE_HELLO_GOOD &&
			perch_node_at(*out, i, &info) &&
			info.link != PERCH_UP) {
			fake_step(&net.nodes[i], 0);
			perch_next(*out, &event, 1);
		}
	}
	return PERCH_OK;
}

/* Make the nodes send the state after block HEIGHT. */
static void offer_state(void)
{
	const struct state *state = scene.maker.memory.state;
	uint8_t *bytes = malloc(state_save_bytes(state));

	assert_non_null(bytes);
	for (int i = 1; i <= HEIGHT; i++) {
		scene.head = build(&scene.maker, T0 + i, true);
		fake_chain_add(&net.chain, (struct view){0});
	}
	/* Otherwise, the nodes' heads would contradict this state. */
	net.chain.tip = scene.head.hash;

	size_t size = state_save(state, bytes);
	struct state_chunk chunk = {
		.height = HEIGHT,
		.total = size,
		.header = scene.head.header_bytes,
		.signature = view_of(&scene.head.signature, SIGNATURE_SIZE),
		.bytes = view_of(bytes, size),
	};
	struct view body = view_of(scene.chunk,
		state_chunk_encode(scene.chunk, sizeof(scene.chunk), &chunk));
	assert_true(body.size > 0);
	for (int i = 0; i < FAKE_NODES; i++)
		net.nodes[i].chunk = body;
	free(bytes);
}

/* Make the nodes send a certificate of the state's block. */
static void certify_state(void)
{
	struct vote_statement statement = statement_of(&scene.head);
	struct certificate certificate = {0};
	uint8_t bytes[VOTE_STATEMENT_BYTES_MAX];

	certificate.statement = view_of(
		bytes, vote_statement_encode(bytes, sizeof(bytes), &statement));
	for (size_t i = 0; i < FAKE_NODES; i++)
		add_signature(&certificate, &statement, &net.nodes[i].pair,
			&net.chain.network);
	size_t size = certificate_encode(
		scene.certificate, sizeof(scene.certificate), &certificate);
	for (int i = 0; i < FAKE_NODES; i++)
		net.nodes[i].certificate = view_of(scene.certificate, size);
}

static void setup(void)
{
	struct evaluator *evaluator = &scene.evaluator;
	char why[WHY_MAX];

	net_setup();
	memset(&scene, 0, sizeof(scene));
	scene.genesis = genesis_new();
	scene.genesis->network = net.chain.network;
	scene.genesis->observers_anyone = true; /* the client is no party */
	chain_fixture_open(&scene.maker, scene.genesis, &state_limits_default);
	directory_make(scene.directory);
	evaluator->genesis = scene.genesis;
	evaluator->self = node_keys(1);
	listen_for_queries(evaluator);
	path_of(net.network.genesis, scene.directory, "genesis.zpl");
	net.network.max_faulty = 1;
	fake_network_open(&net);
	evaluator->client = net.client;
	enum err err = archive_open(&evaluator->archive, scene.directory, why);
	assert_int_equal(err, ERR_OK);
	assert_int_equal(execute_open(evaluator, why), ERR_OK);
	present_open(evaluator);
	offer_state();
}

static void teardown(void)
{
	present_close(&scene.evaluator);
	timetable_close(&scene.evaluator);
	execute_close(&scene.evaluator);
	archive_close(&scene.evaluator.archive);
	bus_close(&scene.evaluator.bus);
	directory_remove(scene.directory);
	chain_fixture_close(&scene.maker);
	free(scene.genesis);
	net_teardown();
}

AROUND_EACH(setup, teardown);

static void step(void)
{
	net.event.type = PERCH_EVENT_NONE;
	fake_network_step(&net);
	present_work(&scene.evaluator);
	bus_wait(scene.evaluator.bus, NULL, NULL, 0, -1, NULL, 0);
	answer_requests(&scene.evaluator);
}

static uint64_t archived_height(void)
{
	return chain_tip(scene.evaluator.replay.chain).height;
}

static void until_present(void)
{
	while (scene.evaluator.newest == &scene.evaluator.replay)
		step();
}

TEST(signed_state)
{
	struct evaluator *evaluator = &scene.evaluator;

	certify_state();
	evaluator->parties.next = 1;
	until_present();
	assert_int_equal(evaluator->present.node, 0);
	/* This state has other parties, so the keys of all are registered. */
	assert_int_equal(evaluator->parties.next, 0);
	assert_int_equal(chain_tip(evaluator->newest->chain).height, HEIGHT);
	struct hash root = state_root(evaluator->newest->state);
	assert_true(hash_equal(&root, &scene.head.header.state_root));
}

/* A reservation comes between the port's proof and its timetable. Both are of
 * one block all the same. */
TEST(proof_and_timetable)
{
	static struct port_reader reader = {.port = "north"};
	struct reservation next = {
		.state = RESERVATION_CONFIRMED,
		.version = 1,
		.start = T0 + HOUR,
		.end = T0 + HOUR + MINUTE,
		.alternate_port = TABLE_NONE,
	};
	enum port_read_result result;

	certify_state();
	until_present();
	struct state *state = scene.evaluator.newest->state;
	assert_true(port_find(state, view_text("north"), &next.port));
	port_reader_request(&reader, net.client);
	do {
		do
			step();
		while (net.event.request != reader.request);
		assert_int_equal(net.event.err, PERCH_OK);
		result = port_reader_on_answer(&reader, net.client, &net.event);
		next.id.bytes[0]++;
		next.start += MINUTE;
		next.end += MINUTE;
		reservation_insert(
			state, &next, view_of(NULL, 0), view_of(NULL, 0));
	} while (result == PORT_READ_PARTIAL);
	assert_int_equal(result, PORT_READ_PROVED);
}

/* The quorum has signed another block of that height. */
TEST(unsigned_state)
{
	struct evaluator *evaluator = &scene.evaluator;

	while (evaluator->present.download.options.node +
			evaluator->present.since ==
		0)
		step();
	assert_ptr_equal(evaluator->newest, &evaluator->replay);
	assert_int_equal(evaluator->present.since, 0);
}

/* Make the first node send this part of the state, with this height. */
static void offer_part(uint64_t height, size_t offset, size_t size)
{
	static uint8_t bytes[STATE_CHUNK_BYTES_MAX];
	struct state_chunk chunk;
	enum err err = state_chunk_decode(
		&chunk, view_of(scene.chunk, net.nodes[1].chunk.size));

	assert_int_equal(err, ERR_OK);
	chunk.height = height;
	chunk.offset = offset;
	chunk.bytes = view_of(chunk.bytes.data + offset, size);
	net.nodes[0].chunk = view_of(
		bytes, state_chunk_encode(bytes, sizeof(bytes), &chunk));
}

/* The first node sends half a state, and then an empty chunk. */
TEST(incomplete_state)
{
	struct present *present = &scene.evaluator.present;

	certify_state();
	offer_part(HEIGHT, 0, 100);
	while (present->download.attempt.total == 0)
		step();
	offer_part(HEIGHT, 100, 0);
	until_present();
	assert_int_equal(present->node, 1);
}

/* The first node sends 100 bytes at a time, and is too slow for the whole. */
TEST(slow_state)
{
	struct present *present = &scene.evaluator.present;

	certify_state();
	offer_part(HEIGHT, 0, 100);
	while (present->download.attempt.total == 0)
		step();
	present->download.attempt.began_at -=
		DOWNLOAD_LATE_MS + DOWNLOAD_PACE_MS;
	while (present->download.options.node == 0) {
		assert_true(present->download.attempt.got <
			    present->download.attempt.total);
		step();
	}
	until_present();
	assert_int_equal(present->node, 1);
	assert_int_equal(present->download.late_senders, 1);
}

/* The first node claims to have no state that is newer than the archive. */
TEST(old_state)
{
	certify_state();
	offer_part(0, 0, 100);
	until_present();
	assert_int_equal(scene.evaluator.present.node, 1);
}

/* The first node sends one chunk, and then nothing. Silence does not show that
 * the evaluator's link is slow, so the next node gets no more time. */
TEST(silent_sender)
{
	struct state_download *download = &scene.evaluator.present.download;

	certify_state();
	offer_part(HEIGHT, 0, 100);
	while (download->attempt.total == 0)
		step();
	net.nodes[0].mute = true;
	download->deadline -= DOWNLOAD_SILENT_MS;
	assert_int_equal(state_download_tick(download), DOWNLOAD_REJECTED);
	assert_int_equal(download->err, ERR_TIMEOUT);
	until_present();
	assert_int_equal(scene.evaluator.present.node, 1);
	assert_int_equal(download->late_senders, 0);
}

/* The download shares its client with other requests, and the requests of a
 * dropped attempt are still answered. */
TEST(other_answers_do_not_disturb_the_download)
{
	struct state_download *download = &scene.evaluator.present.download;
	const enum perch_event_type types[] = {
		PERCH_EVENT_STATE, PERCH_EVENT_CERTIFICATE, PERCH_EVENT_FAILED};

	certify_state();
	step();
	assert_true(state_download_is_running(download));
	for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++) {
		struct perch_event event = {.type = types[i],
			.request = UINT64_MAX,
			.err = PERCH_ERR_NOT_FOUND};

		assert_int_equal(state_download_event(download, &event),
			DOWNLOAD_NO_NEWS);
	}
	until_present();
	assert_int_equal(scene.evaluator.present.node, 0);
}

/* One of two nodes is honest, so a third one is not asked. */
TEST(only_old_states)
{
	offer_part(0, 0, 100);
	net.nodes[1].chunk = net.nodes[0].chunk;
	while (scene.evaluator.present.is_needed)
		step();
	for (size_t i = 0; i < FAKE_NODES; i++)
		assert_int_equal(
			net.nodes[i].request_counts[MESSAGE_STATE_QUERY],
			i < 2);
}

TEST(a_learner_does_not_confirm_that_all_states_are_old)
{
	struct evaluator *evaluator = &scene.evaluator;

	present_close(evaluator);
	perch_close(&net.client);
	net.learners = 1 << 1;
	fake_network_open(&net);
	evaluator->client = net.client;
	present_open(evaluator);

	offer_part(0, 0, 100);
	net.nodes[1].chunk = net.nodes[2].chunk = net.nodes[0].chunk;
	while (evaluator->present.is_needed)
		step();
	assert_int_equal(net.nodes[2].request_counts[MESSAGE_STATE_QUERY], 1);
}

/* No attempt succeeds, but meanwhile the archive reaches the nodes' state. */
TEST(the_archive_overtakes_the_download)
{
	struct evaluator *evaluator = &scene.evaluator;
	struct state_chunk chunk;

	while (evaluator->present.download.options.node == 0)
		step();
	assert_int_equal(
		state_chunk_decode(&chunk, net.nodes[0].chunk), ERR_OK);
	assert_int_equal(
		replay_restore(&evaluator->replay, &scene.head, chunk.bytes),
		ERR_OK);

	while (evaluator->present.is_needed) {
		assert_int_equal(evaluator->present.download.attempt.total, 0);
		step();
	}
}

/* A node claims that the ledger is too young to have a state. */
TEST(one_node_cannot_deny_the_state)
{
	certify_state();
	net.nodes[0].refusal = "not_found";
	while (scene.evaluator.present.since == 0) {
		assert_true(scene.evaluator.present.is_needed);
		step();
	}
}

TEST(no_node_has_a_state)
{
	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].refusal = "not_found";
	while (scene.evaluator.present.is_needed)
		step();
	assert_ptr_equal(scene.evaluator.newest, &scene.evaluator.replay);
}

/* Two clients that write GENESIS.members would delete each other's changes. */
TEST(one_client_writes_the_members)
{
	struct evaluator *evaluator = &scene.evaluator;

	step();
	assert_string_not_equal(
		perch_network_of(evaluator->client)->genesis, "");
	assert_string_equal(
		perch_network_of(evaluator->present.client)->genesis, "");
}

/* Step until a node has received so many queries for its newest height. */
static void until_asked(size_t node, unsigned count)
{
	const unsigned *counts = net.nodes[node].request_counts;

	until_present();
	count += counts[MESSAGE_HEAD_QUERY];
	while (counts[MESSAGE_HEAD_QUERY] < count)
		step();
}

TEST(all_nodes_have_deleted_the_oldest_blocks)
{
	certify_state();
	for (size_t i = 0; i < FAKE_NODES; i++)
		net.nodes[i].first_height = HEIGHT + 1;
	while (archived_height() == 0)
		step();
	assert_int_equal(archived_height(), HEIGHT);
	assert_int_equal(scene.evaluator.saved_height, HEIGHT);
}

TEST(one_node_has_the_oldest_blocks)
{
	certify_state();
	net.nodes[0].first_height = net.nodes[1].first_height = HEIGHT + 1;
	until_asked(2, 3);
	assert_int_equal(archived_height(), 0);
}

/* A node that has deleted its oldest blocks, or lies, is the only one that
 * answers. */
TEST(one_node_cannot_end_the_search_for_the_oldest_blocks)
{
	certify_state();
	net.nodes[0].first_height = HEIGHT + 1;
	net.nodes[1].hello = net.nodes[2].hello = FAKE_HELLO_NONE;
	until_asked(0, 3 * FAKE_NODES);
	assert_int_equal(archived_height(), 0);
}

/* Until the archive has all blocks, only the query by which wallets learn the
 * evaluator's height is answered. */
TEST(history_with_missing_blocks_is_refused)
{
	static const struct perch_key nobody;
	const struct perch_key somebody = {{1}};
	uint64_t refused, answered_first;

	certify_state();
	until_present();
	enum perch_err err =
		perch_history(net.client, NULL, &somebody, NULL, 0, &refused);
	assert_int_equal(err, PERCH_OK);
	err = perch_history(
		net.client, NULL, &nobody, NULL, 0, &answered_first);
	assert_int_equal(err, PERCH_OK);
	while (net.event.type != PERCH_EVENT_HISTORY)
		step();
	assert_int_equal(net.event.request, answered_first);
	assert_int_equal(net.event.history->as_of.height, HEIGHT);
	present_close(&scene.evaluator);
	do
		step();
	while (net.event.type != PERCH_EVENT_HISTORY);
	assert_int_equal(net.event.request, refused);
}
