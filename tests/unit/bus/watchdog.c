/* tests/unit/bus/watchdog.c -- a server that gets too far ahead of its client
 * loses the connection, whatever the client's program does meanwhile.
 */
/* test: short sanitized threads */
#include "hostile.h"

#include <poll.h>

AROUND_EACH(set_up, tear_down);

enum { LIMIT = 100000, SIZE = 1000, OVER = 3 * LIMIT / SIZE };

/* As UNTIL, but no bus is called. */
#define IDLE_UNTIL(condition)                                                  \
	for (time_ms end_ = clock_monotonic() + DEADLINE_MS; !(condition);     \
		poll(NULL, 0, 1))                                              \
	assert_true(clock_monotonic() < end_)

/* Wait until the server can send to this client. */
static void await_client(struct hostile *server, struct bus_socket *client)
{
	uint8_t subscription = 0;

	UNTIL(is_up(client));
	while (client->kind == BUS_SUBSCRIBE && subscription != 1)
		UNTIL(zmq_recv(server->socket, &subscription, 1,
			      ZMQ_DONTWAIT) == 1);
}

static struct bus_socket *connect_to(struct hostile *server, enum bus_kind kind)
{
	*server = hostile_serve(kind == BUS_SUBSCRIBE ? ZMQ_XPUB : ZMQ_DEALER);
	struct bus_socket *client = connect_client(ALICE, kind);
	const int yes = 1;

	bus_limit_unread(client, LIMIT);
	if (kind == BUS_SUBSCRIBE) {
		zmq_setsockopt(
			server->socket, ZMQ_XPUB_VERBOSE, &yes, sizeof(yes));
		bus_subscribe(client, "");
	}
	await_client(server, client);
	return client;
}

/* The server may be cut off before it has sent all. */
static void send_messages(struct hostile *server, size_t count)
{
	static const uint8_t bytes[SIZE];

	for (size_t i = 0; i < count; i++)
		zmq_send(server->socket, bytes, SIZE, ZMQ_DONTWAIT);
}

static bool is_closed(struct bus_socket *client)
{
	if (!watchdog_lock(client))
		return true;
	watchdog_unlock(client);
	return false;
}

TEST(an_idle_client_drops_a_server_that_is_too_far_ahead)
{
	static const enum bus_kind kinds[] = {
		BUS_REQUEST_CLIENT, BUS_SUBSCRIBE};
	struct bus_message message;
	struct hostile server;

	for (size_t i = 0; i < 2; i++) {
		struct bus_socket *client = connect_to(&server, kinds[i]);
		send_messages(&server, OVER);
		IDLE_UNTIL(hostile_saw(&server, IS_CUT));
		assert_true(is_closed(client));
		assert_int_equal(bus_receive(client, &message), ERR_TIMEOUT);

		UNTIL(bus_link_count(client) == 2);
		await_client(&server, client);
		hostile_send(&server, 1, 5);
		UNTIL(bus_receive(client, &message) == ERR_OK);
		assert_int_equal(message.frames[0].size, 5);
		bus_drop(fixture.buses[ALICE], &client);
		hostile_close(&server);
	}
}

TEST(a_waiting_client_learns_of_the_end)
{
	struct hostile server;
	struct bus_socket *client = connect_to(&server, BUS_REQUEST_CLIENT);

	send_messages(&server, OVER);
	assert_true(bus_wait(
		fixture.buses[ALICE], NULL, NULL, 0, -1, NULL, DEADLINE_MS));
	assert_int_equal(bus_link_state(client), BUS_LINK_DOWN);
	assert_int_equal(send_text(client, "ask"), ERR_UNREACHABLE);
	hostile_close(&server);
}

TEST(a_closed_subscriber_can_change_its_topics)
{
	struct hostile server;
	struct bus_socket *client = connect_to(&server, BUS_SUBSCRIBE);
	char report[8] = "";

	send_messages(&server, OVER);
	IDLE_UNTIL(is_closed(client));
	bus_unsubscribe(client, "");
	bus_subscribe(client, "new");
	bus_discard(client);
	UNTIL(zmq_recv(server.socket, report, 7, ZMQ_DONTWAIT) == 4);
	assert_string_equal(report, "\1new");
	hostile_close(&server);
}

/* The queue is never empty, and never above the limit. */
TEST(a_client_that_keeps_up_stays_connected)
{
	struct bus_message message;
	struct hostile server;
	struct bus_socket *client = connect_to(&server, BUS_REQUEST_CLIENT);
	uint64_t bytes = bus_link_bytes(client);

	send_messages(&server, 50);
	for (size_t i = 0; i < 10 * OVER + 50; i++) {
		send_messages(&server, i < 10 * OVER ? 1 : 0);
		UNTIL(bus_receive(client, &message) == ERR_OK);
		bytes += message.wire_bytes;
	}
	assert_int_equal(bus_link_count(client), 1);
	assert_in_range(bus_link_bytes(client), bytes, bytes + SIZE);
	hostile_close(&server);
}

/* libzmq repeats a subscription only when the program asks its socket. */
static bool has_subscribed(struct bus_socket *server, struct bus_socket *client)
{
	if (watchdog_lock(client)) {
		(void)settings_can_read(client->socket);
		watchdog_unlock(client);
	}
	return bus_has_subscriber(server, "any");
}

static void publish_over_half(
	struct bus_socket *server, struct bus_socket *client)
{
	static const uint8_t bytes[3 * LIMIT / 5];
	const struct view frame = view_of(bytes, sizeof(bytes));

	bus_add_topic(server, "any");
	UNTIL(has_subscribed(server, client));
	assert_int_equal(bus_send(server, &frame, 1), ERR_OK);
}

/* libzmq connects again by itself, and keeps the queue. */
TEST(the_connections_of_a_socket_count_together)
{
	struct bus_socket *server = bind_reserved(BUS_PUBLISH);
	struct bus_socket *client = connect_client(ALICE, BUS_SUBSCRIBE);

	bus_limit_unread(client, LIMIT);
	bus_subscribe(client, "");
	publish_over_half(server, client);
	IDLE_UNTIL(bus_link_bytes(client) > 3 * LIMIT / 5);
	bus_drop(fixture.buses[SERVER], &server);
	UNTIL(!is_up(client));
	assert_false(is_closed(client));

	publish_over_half(bind_again(BUS_PUBLISH), client);
	IDLE_UNTIL(is_closed(client));
}

TEST(a_waiting_message_keeps_no_buffer_of_libzmq)
{
	void *context = fixture.buses[ALICE]->contexts[CONTEXT_MAIN].zmq;

	assert_int_equal(zmq_ctx_get(context, ZERO_COPY_RECV), 0);
}

/* The begin of a long message is forgiven when the queue is empty, and counts
 * again when the program receives that message. */
TEST(bytes_that_were_counted_twice_are_no_credit)
{
	struct hostile server;
	struct bus_socket *client = connect_to(&server, BUS_SUBSCRIBE);
	uint64_t credit = 100 * LIMIT;

	assert_true(watchdog_lock(client));
	watchdog_note_frame(client, credit);
	watchdog_unlock(client);
	for (time_ms end = clock_monotonic() + DEADLINE_MS;
		watchdog_lock(client); poll(NULL, 0, 1)) {
		bool has_credit = client->watched.freed >= credit;

		watchdog_unlock(client);
		assert_true(clock_monotonic() < end);
		if (!has_credit)
			send_messages(&server, 10);
	}
	hostile_close(&server);
}
