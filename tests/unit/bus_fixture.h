/* tests/unit/bus_fixture.h -- a server and two clients on loopback, for the
 * tests of the bus.
 *
 * No test sleeps: every wait is for a condition, with a deadline.
 */
#ifndef PERCH_TESTS_UNIT_BUS_FIXTURE_H
#define PERCH_TESTS_UNIT_BUS_FIXTURE_H

#include "unit.h"

#include <string.h>
#include <zmq.h>

#include "bus/internal.h"
#include "clock/clock.h"
#include "support/keys.h"
#include "support/reserved_port.h"

#define UNUSED __attribute__((unused))

enum { DEADLINE_MS = 20000, SERVER = 0, ALICE = 1, BOB = 2, BUSES = 3 };

/* A server and two clients, each with a bus of its own. Every test creates them
 * anew. Only Alice's key is enrolled at the server. */
static struct {
	struct keypair pairs[BUSES];
	struct bus *buses[BUSES];
	void *context;        /* ZeroMQ context of the hostile peers */
	size_t hostile_count; /* hostile peers that are open */
	bool admits_unknown;  /* the request socket accepts unknown keys */
	char bound[128];      /* address of the server's last socket */
	struct reserved_port port;
} fixture;

static bool admits(
	void *context, enum bus_kind kind, const struct key *enrolled)
{
	(void)context;
	if (enrolled == NULL)
		return fixture.admits_unknown && kind == BUS_REQUEST_SERVER;
	return true;
}

/* Enrol a client's key at the server. */
static void enrol(size_t who)
{
	enum err err =
		bus_add_key(fixture.buses[SERVER], &fixture.pairs[who].key);

	assert_int_equal(err, ERR_OK);
}

static void set_up(void)
{
	memset(&fixture, 0, sizeof(fixture));
	for (unsigned i = 0; i < BUSES; i++) {
		fixture.pairs[i] = pair_of(i + 1);
		enum err err = bus_open(&fixture.buses[i], &fixture.pairs[i]);
		assert_int_equal(err, ERR_OK);
	}
	enrol(ALICE);
	bus_set_admission(fixture.buses[SERVER], admits, NULL);
	fixture.context = zmq_ctx_new();
}

static void tear_down(void)
{
	for (size_t i = 0; i < BUSES; i++)
		bus_close(&fixture.buses[i]);
	reserved_port_release(&fixture.port);
	/* A failed test leaves hostile peers open, and libzmq would wait for
	 * them forever. */
	assert_int_equal(fixture.hostile_count, 0);
	zmq_ctx_term(fixture.context);
}

/* Run each bus for up to a millisecond. */
UNUSED static void run_buses(void)
{
	for (size_t i = 0; i < BUSES; i++)
		bus_wait(fixture.buses[i], NULL, NULL, 0, -1, NULL, 1);
}

/* Run the buses until the condition holds. Fail after DEADLINE_MS. */
#define UNTIL(condition)                                                       \
	do {                                                                   \
		time_ms deadline_ = clock_monotonic() + DEADLINE_MS;           \
		while (!(condition)) {                                         \
			if (clock_monotonic() > deadline_)                     \
				fail_msg("in vain: %s", #condition);           \
			run_buses();                                           \
		}                                                              \
	} while (0)

/* Bind a socket of the server. Its address is then in fixture.bound. */
UNUSED static struct bus_socket *bind_server(enum bus_kind kind)
{
	struct bus_socket *socket;
	enum err err = bus_bind(fixture.buses[SERVER], &socket, kind,
		"tcp://127.0.0.1:*", fixture.bound);

	assert_int_equal(err, ERR_OK);
	return socket;
}

/* Connect a client to the address in fixture.bound. */
UNUSED static struct bus_socket *connect_client(size_t who, enum bus_kind kind)
{
	struct bus_socket *socket;
	enum err err = bus_connect(fixture.buses[who], &socket, kind,
		fixture.bound, &fixture.pairs[SERVER].key);

	assert_int_equal(err, ERR_OK);
	return socket;
}

/* Reserve the test's port, and write its address to fixture.bound. */
UNUSED static void reserve_address(void)
{
	assert_int_equal(fixture.port.number, 0);
	fixture.port = reserved_port_take();
	snprintf(fixture.bound, sizeof(fixture.bound), "tcp://127.0.0.1:%u",
		fixture.port.number);
}

/* Bind a server to the reserved address in fixture.bound. libzmq frees the port
 * of a closed socket a moment later, so try again until then. */
UNUSED static struct bus_socket *bind_again(enum bus_kind kind)
{
	struct bus_socket *socket;
	char bound[128];

	assert_int_not_equal(fixture.port.number, 0);
	UNTIL(bus_bind(fixture.buses[SERVER], &socket, kind, fixture.bound,
		      bound) == ERR_OK);
	return socket;
}

/* As bind_server, for a test that binds the same port a second time. */
UNUSED static struct bus_socket *bind_reserved(enum bus_kind kind)
{
	reserve_address();
	return bind_again(kind);
}

UNUSED static bool is_up(const struct bus_socket *socket)
{
	return bus_link_state(socket) == BUS_LINK_UP;
}

UNUSED static enum err send_text(struct bus_socket *socket, const char *text)
{
	struct view frame = view_text(text);

	return bus_send(socket, &frame, 1);
}

UNUSED static bool frame_is(
	const struct bus_message *message, size_t index, const char *text)
{
	return index < message->frame_count &&
	       view_equal(message->frames[index], view_text(text));
}

/* Send a request and an answer back. Assert that the server identifies the
 * client by the key `sender`, or as unknown if `sender` is NULL. Messages
 * between nodes have one frame, all other messages have two. */
UNUSED static void round_trip(struct bus_socket *server,
	struct bus_socket *client, const struct key *sender)
{
	struct view ask[] = {view_text("ask"), view_text("12345678")};
	struct view answer[] = {view_text("answer"), view_text("12345678")};
	size_t count = client->kind == BUS_PEER_CLIENT ? 1 : 2;
	struct bus_message message;

	UNTIL(is_up(client));
	assert_int_equal(bus_send(client, ask, count), ERR_OK);
	UNTIL(bus_receive(server, &message) == ERR_OK);
	assert_int_equal(message.frame_count, count);
	assert_true(frame_is(&message, 0, "ask"));
	assert_true(count == 1 || frame_is(&message, 1, "12345678"));
	assert_int_equal(message.has_sender, sender != NULL);
	if (sender != NULL)
		assert_true(key_equal(&message.sender, sender));
	assert_int_equal(bus_answer(server, &message, answer, count), ERR_OK);

	UNTIL(bus_receive(client, &message) == ERR_OK);
	assert_int_equal(message.frame_count, count);
	assert_true(frame_is(&message, 0, "answer"));
	assert_true(message.has_sender);
	assert_true(key_equal(&message.sender, &fixture.pairs[SERVER].key));
	assert_int_equal(bus_receive(client, &message), ERR_TIMEOUT);
}

#endif
