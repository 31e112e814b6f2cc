/* tests/unit/service/bundles.c -- a server answers each request of a bundle
 * once, and charges all of them. The test replaces the bus. */
/* test: short sanitized */
#include "unit/fixtures/contract_fixture.h"

#include "service/server.h"

enum { COST_US = 7 };

static const struct hash network = {{0x4e}};

static struct {
	struct server server;
	struct bus_message message; /* no frames: it was received */
	uint8_t frame[BUS_FRAME_MAX];
	uint64_t charged_us;

	size_t served;
	struct origin origins[2 * BLOCK_TXS_MAX]; /* one for each served */

	size_t messages;
	size_t answers[256][BUNDLE_ITEMS_MAX]; /* by client and request */
} scene;

__typeof__(bus_receive) __wrap_bus_receive;
__typeof__(bus_answer) __wrap_bus_answer;
__typeof__(bus_charge) __wrap_bus_charge;

enum err __wrap_bus_receive(struct bus_socket *socket, struct bus_message *out)
{
	(void)socket;
	*out = scene.message;
	scene.message.frame_count = 0;
	return out->frame_count > 0 ? ERR_OK : ERR_TIMEOUT;
}

/* A request's id has the client's number, and the request's in its bundle. */
enum err __wrap_bus_answer(struct bus_socket *socket,
	const struct bus_message *to, const struct view *frames, size_t count)
{
	struct envelope envelope;
	struct bundle bundle = {
		.items = {{.request = frames[0]}}, .items_count = 1};

	(void)socket;
	assert_int_equal(count, 2);
	assert_int_equal(envelope_open(&envelope, frames[1], &network), ERR_OK);
	if (envelope.type == MESSAGE_BUNDLE)
		assert_int_equal(bundle_decode(&bundle, envelope.body), ERR_OK);

	for (size_t i = 0; i < bundle.items_count; i++) {
		const uint8_t *id = bundle.items[i].request.data;

		assert_int_equal(id[0], to->route[0]);
		scene.answers[id[0]][id[1]]++;
	}
	scene.messages++;
	return ERR_OK;
}

void __wrap_bus_charge(struct bus_socket *socket, uint64_t cost_us)
{
	(void)socket;
	scene.charged_us += cost_us;
}

static void begin(void)
{
	memset(&scene, 0, sizeof(scene));
	scene.server.self = node_keys(0);
	scene.server.network = &network;
}

static void end(void)
{
	assert_int_equal(scene.server.held.count, 0);
}

AROUND_EACH(begin, end);

/* Keep a request, to answer it later. */
static enum err serve(void *context, struct query *query)
{
	(void)context;
	scene.origins[scene.served++] = query->origin;
	query->cost_us = COST_US;
	return ERR_OK;
}

/* Let the server receive a full bundle of messages of one type. */
static void receive(uint8_t client, bool is_enrolled, enum message_type type)
{
	uint8_t ids[BUNDLE_ITEMS_MAX][REQUEST_ID_SIZE] = {{0}};
	uint8_t item[128], body[4096];
	struct bundle bundle = {.items_count = BUNDLE_ITEMS_MAX};
	size_t size = envelope_build(item, sizeof(item), type, view_text("?"),
		keys_of(ALICE), &network);

	for (uint8_t i = 0; i < BUNDLE_ITEMS_MAX; i++) {
		ids[i][0] = client;
		ids[i][1] = i;
		bundle.items[i] = (struct bundled){
			view_of(ids[i], REQUEST_ID_SIZE), view_of(item, size)};
	}
	size = envelope_build(scene.frame, sizeof(scene.frame), MESSAGE_BUNDLE,
		view_of(body, bundle_encode(body, sizeof(body), &bundle)),
		keys_of(ALICE), &network);

	scene.message = (struct bus_message){
		.route = {client},
		.route_size = 1,
		.client = client,
		.has_sender = is_enrolled,
		.frames = {bundle.items[0].request, view_of(scene.frame, size)},
		.frame_count = 2,
	};
	assert_false(server_work(&scene.server, 2, serve, NULL));
}

/* Answer the requests that were kept. Their clients take turns. */
static void answer_all(size_t clients, size_t body_size)
{
	size_t each = scene.served / clients;

	for (size_t i = 0; i < scene.served; i++)
		server_answer(&scene.server,
			&scene.origins[i % clients * each + i / clients],
			MESSAGE_TX_STATUS, body_size);
	server_flush(&scene.server);
}

static void assert_answered_once(size_t clients)
{
	for (size_t client = 0; client < clients; client++) {
		for (size_t i = 0; i < BUNDLE_ITEMS_MAX; i++)
			assert_int_equal(scene.answers[client][i], 1);
	}
}

TEST(each_request_is_charged)
{
	receive(0, true, MESSAGE_SUBMIT);
	assert_int_equal(scene.charged_us, BUNDLE_ITEMS_MAX * COST_US);
	answer_all(1, 100);
	assert_answered_once(1);
	assert_int_equal(scene.messages, 1);
}

/* Unknown clients share one account, and take turns by message. */
TEST(an_unknown_client_gets_one_request_served)
{
	receive(0, false, MESSAGE_SUBMIT);
	assert_int_equal(scene.served, 1);
	answer_all(1, 100);
	assert_answered_once(1);
}

TEST(only_submissions_are_served)
{
	receive(0, true, MESSAGE_BUNDLE);
	receive(1, true, MESSAGE_BLOCKS_QUERY);
	assert_int_equal(scene.served, 0);
	assert_answered_once(2);
}

static void greet(uint32_t client, const char *feature)
{
	uint8_t body[HELLO_BYTES_MAX], id[REQUEST_ID_SIZE] = {0};
	struct hello hello = {
		.wire_version = WIRE_VERSION,
		.release = view_text("any"),
		.features = {view_text("later"), view_text(feature)},
		.features_count = 2,
		.network = network,
	};
	size_t size =
		envelope_build(scene.frame, sizeof(scene.frame), MESSAGE_HELLO,
			view_of(body, hello_encode(body, sizeof(body), &hello)),
			keys_of(ALICE), &network);

	scene.message = (struct bus_message){
		.route_size = 1,
		.client = client,
		.frames = {view_of(id, sizeof(id)), view_of(scene.frame, size)},
		.frame_count = 2,
	};
	assert_false(server_work(&scene.server, 2, serve, NULL));
}

static bool takes_proofs(uint8_t client)
{
	receive(client, true, MESSAGE_SUBMIT);
	return scene.origins[scene.served - 1].takes_proofs;
}

/* A client without `proofs` would take `tx_proofs` for a false answer. */
TEST(only_a_connection_that_has_asked_takes_proofs)
{
	greet(1, "proofs");
	greet(2, "proof");
	greet(3 + BUS_CLIENTS_MAX, "proofs"); /* an earlier one in that place */
	assert_true(takes_proofs(1));
	assert_false(takes_proofs(0) || takes_proofs(2) || takes_proofs(3));

	greet(1, "none");
	assert_false(takes_proofs(1));
}

/* The answers are more than the server can hold, by number or by size. */
TEST(many_answers_and_large_ones)
{
	enum { CLIENTS = 2 * BLOCK_TXS_MAX / BUNDLE_ITEMS_MAX };
	static const size_t sizes[] = {1, 3700, BLOCK_BYTES_MAX - 50,
		BLOCK_BYTES_MAX, ENVELOPE_BODY_BYTES_MAX};

	for (size_t i = 0; i < 2 * sizeof(sizes) / sizeof(sizes[0]); i++) {
		uint8_t clients = i % 2 == 0 ? 1 : CLIENTS;

		begin();
		for (uint8_t client = 0; client < clients; client++)
			receive(client, true, MESSAGE_SUBMIT);
		answer_all(clients, sizes[i / 2]);
		assert_answered_once(clients);
	}
}
