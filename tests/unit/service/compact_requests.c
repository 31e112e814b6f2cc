/* tests/unit/service/compact_requests.c -- a server answers a heartbeat in the
 * form in which it came, and serves no other request in one frame. The test
 * replaces the bus. */
/* test: short sanitized */
#include "unit/unit.h"

#include <string.h>

#include "service/server.h"

static const struct hash network = {{0x4e}};
static const uint8_t id[REQUEST_ID_SIZE] = {1, 2, 3, 4, 5, 6, 7, 8};
static const struct keypair node = {.key = {{1}}};
static const struct key connected = {{2}}; /* the key of the connection */

static struct {
	struct server server;
	struct bus_message message; /* no frames: it was received */
	size_t served;
	struct query query; /* the last one that was served */

	size_t answers, frame_count;
	uint8_t frame[BUS_FRAME_MAX];
	struct envelope answer;
} scene;

__typeof__(bus_receive) __wrap_bus_receive;
__typeof__(bus_answer) __wrap_bus_answer;
__typeof__(bus_charge) __wrap_bus_charge;

enum err __wrap_bus_receive(struct bus_socket *socket, struct bus_message *out)
{
	*out = scene.message;
	scene.message.frame_count = 0;
	return out->frame_count > 0 ? ERR_OK : ERR_TIMEOUT;
}

enum err __wrap_bus_answer(struct bus_socket *socket,
	const struct bus_message *to, const struct view *frames, size_t count)
{
	struct view last = view_of(scene.frame, frames[count - 1].size);

	memcpy(scene.frame, frames[count - 1].data, last.size);
	assert_memory_equal(frames[0].data, id, sizeof(id));
	assert_int_equal(count == 1
				 ? compact_open(&scene.answer, last, &node.key)
				 : envelope_open(&scene.answer, last, &network),
		ERR_OK);
	scene.frame_count = count;
	scene.answers++;
	return ERR_OK;
}

void __wrap_bus_charge(struct bus_socket *socket, uint64_t cost_us)
{
}

static void begin(void)
{
	memset(&scene, 0, sizeof(scene));
	scene.server.self = &node;
	scene.server.network = &network;
}

static void end(void)
{
	assert_int_equal(scene.server.held.count, 0);
}

AROUND_EACH(begin, end);

/* Keep a request to answer it later, as a node does with a fresh heartbeat. */
static enum err serve(void *context, struct query *query)
{
	enum err err = query_decode(query);

	scene.served++;
	scene.query = *query;
	return err;
}

static void receive(struct view first, struct view second)
{
	scene.message = (struct bus_message){
		.route_size = 1,
		.sender = connected,
		.frames = {first, second},
		.frame_count = second.size > 0 ? 2 : 1,
	};
	assert_false(server_work(&scene.server, 2, serve, NULL));
}

static void receive_compact(uint8_t type, struct view body)
{
	uint8_t frame[COMPACT_HEAD_SIZE + HEARTBEAT_BYTES_MAX];

	memcpy(frame, id, sizeof(id));
	frame[REQUEST_ID_SIZE] = type;
	memcpy(frame + COMPACT_HEAD_SIZE, body.data, body.size);
	receive(view_of(frame, COMPACT_HEAD_SIZE + body.size),
		view_of(NULL, 0));
}

static struct view heartbeat_body(void)
{
	static uint8_t body[HEARTBEAT_BYTES_MAX];
	struct heartbeat beat = {
		.port = view_text("haneda"), .sequence = 7, .fresh = 1};

	return view_of(body, heartbeat_encode(body, sizeof(body), &beat));
}

static void assert_lease_comes_in(
	size_t frame_count, const struct origin *origin)
{
	struct server *server = &scene.server;
	struct lease lease = {.height = 9};

	server_answer(server, origin, MESSAGE_LEASE,
		lease_encode(server->body, sizeof(server->body), &lease));
	assert_int_equal(scene.frame_count, frame_count);
	assert_int_equal(scene.answer.type, MESSAGE_LEASE);
	lease.height = 0;
	assert_int_equal(lease_decode(&lease, scene.answer.body), ERR_OK);
	assert_int_equal(lease.height, 9);
}

static void assert_refused_in_one_frame(enum err err)
{
	struct refused refused;

	assert_int_equal(scene.answers, 1);
	assert_int_equal(scene.frame_count, 1);
	assert_int_equal(scene.answer.type, MESSAGE_REFUSED);
	assert_int_equal(refused_decode(&refused, scene.answer.body), ERR_OK);
	assert_true(view_equal(refused.code, view_text(err_name(err))));
}

/* The envelope names another sender. Only the connection's key may count,
 * because a heartbeat has no signature. */
TEST(each_heartbeat_is_answered_in_its_own_form)
{
	uint8_t frame[HEARTBEAT_BYTES_MAX + 128];
	size_t size = envelope_build(frame, sizeof(frame), MESSAGE_HEARTBEAT,
		heartbeat_body(), &node, &network);
	struct query queries[2];

	receive_compact(MESSAGE_HEARTBEAT, heartbeat_body());
	queries[0] = scene.query;
	receive(view_of(id, sizeof(id)), view_of(frame, size));
	queries[1] = scene.query;
	assert_int_equal(scene.served, 2);
	assert_int_equal(scene.answers, 0);

	for (size_t i = 0; i < 2; i++) {
		assert_int_equal(queries[i].type, MESSAGE_HEARTBEAT);
		assert_int_equal(queries[i].beat.sequence, 7);
		assert_true(key_equal(&queries[i].sender, &connected));
		assert_lease_comes_in(i + 1, &queries[i].origin);
	}
}

TEST(a_malformed_heartbeat_is_refused)
{
	receive_compact(MESSAGE_HEARTBEAT, view_text("?"));
	assert_refused_in_one_frame(ERR_ENCODING);
}

TEST(the_longest_refusal_fits_in_a_compact_frame)
{
	char text[REFUSED_TEXT_BYTES_MAX + 1] = "";

	memset(text, 'x', REFUSED_TEXT_BYTES_MAX);
	receive_compact(MESSAGE_HEARTBEAT, heartbeat_body());
	server_refuse_because(
		&scene.server, &scene.query.origin, ERR_BUSY, text);
	assert_refused_in_one_frame(ERR_BUSY);
}

TEST(any_other_single_frame_is_dropped)
{
	for (unsigned type = 0; type <= UINT8_MAX; type++) {
		if (type != MESSAGE_HEARTBEAT)
			receive_compact((uint8_t)type, heartbeat_body());
	}
	receive_compact(MESSAGE_HEARTBEAT, view_text(""));
	receive(view_of(id, sizeof(id)), view_of(NULL, 0));
	receive(view_text(""), view_of(NULL, 0));

	assert_int_equal(scene.served, 0);
	assert_int_equal(scene.answers, 0);
}
