/* tests/unit/bus/bus.c -- real sockets on loopback: all pairs of socket kinds,
 * admission, the sender's key, full queues, and connections that are restored.
 */
/* test: short sanitized threads */
#include "unit/fixtures/bus_fixture.h"

#include <dirent.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>

#include "base/check.h"
#include "base/random.h"

AROUND_EACH(set_up, tear_down);

TEST(request)
{
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct bus_socket *client = connect_client(ALICE, BUS_REQUEST_CLIENT);

	assert_int_equal(send_text(client, "early"), ERR_UNREACHABLE);
	round_trip(server, client, &fixture.pairs[ALICE].key);
	round_trip(server, client, &fixture.pairs[ALICE].key);
}

/* The largest frame passes whole in both directions. */
TEST(frame_max)
{
	uint8_t *bytes = malloc(BUS_FRAME_MAX);
	struct view frame = view_of(bytes, BUS_FRAME_MAX);
	struct bus_message message;
	struct bus_socket *server = bind_server(BUS_PEER_SERVER);
	struct bus_socket *client = connect_client(ALICE, BUS_PEER_CLIENT);

	memset(bytes, 0xa5, BUS_FRAME_MAX);
	UNTIL(is_up(client));
	assert_int_equal(bus_send(client, &frame, 1), ERR_OK);
	UNTIL(bus_receive(server, &message) == ERR_OK);
	assert_true(view_equal(message.frames[0], frame));
	assert_int_equal(bus_answer(server, &message, &frame, 1), ERR_OK);
	UNTIL(bus_receive(client, &message) == ERR_OK);
	assert_true(view_equal(message.frames[0], frame));
	free(bytes);
}

/* Packets to and from every server fit into a tunnel that takes 1280 bytes. */
TEST(small_packets)
{
	static const enum bus_kind kinds[][2] = {
		{BUS_REQUEST_SERVER, BUS_REQUEST_CLIENT},
		{BUS_PEER_SERVER, BUS_PEER_CLIENT},
		{BUS_PUBLISH, BUS_SUBSCRIBE},
	};
	for (size_t i = 0; i < 3; i++) {
		bind_server(kinds[i][0]);
		struct bus_socket *client = connect_client(ALICE, kinds[i][1]);
		int segment = 0;
		socklen_t size = sizeof(segment);
		UNTIL(is_up(client));
		assert_int_equal(getsockopt(client->tcp_fd, IPPROTO_TCP,
					 TCP_MAXSEG, &segment, &size),
			0);
		assert_in_range(segment, 1000, 1280 - 40);
	}
}

TEST(publish)
{
	struct view other[] = {view_text("other"), view_text("x")};
	struct view block[] = {view_text("block"),
		view_text("0123456789abcdef"), view_text("body")};
	struct bus_message message;
	struct bus_socket *publisher = bind_server(BUS_PUBLISH);
	struct bus_socket *subscriber = connect_client(ALICE, BUS_SUBSCRIBE);

	bus_subscribe(subscriber, "block");
	UNTIL(is_up(subscriber));
	/* Messages that are published before the subscription arrives are
	 * lost. */
	UNTIL(bus_send(publisher, other, 2) == ERR_OK &&
		bus_send(publisher, block, 3) == ERR_OK &&
		bus_receive(subscriber, &message) == ERR_OK);
	assert_int_equal(message.frame_count, 3);
	assert_true(frame_is(&message, 0, "block"));
	assert_true(frame_is(&message, 2, "body"));
	assert_true(key_equal(&message.sender, &fixture.pairs[SERVER].key));
	while (bus_receive(subscriber, &message) == ERR_OK)
		assert_true(frame_is(&message, 0, "block"));
}

/* A topic has a subscriber as long as one client subscribes to it or to all
 * topics. */
TEST(topic_has_subscriber)
{
	struct bus_socket *publisher = bind_server(BUS_PUBLISH);
	struct bus_socket *one = connect_client(ALICE, BUS_SUBSCRIBE);
	struct bus_socket *two = connect_client(ALICE, BUS_SUBSCRIBE);

	bus_add_topic(publisher, "block");
	bus_add_topic(publisher, "status");
	UNTIL(is_up(one) && is_up(two));
	assert_false(bus_has_subscriber(publisher, "block"));
	bus_subscribe(one, "block");
	UNTIL(bus_has_subscriber(publisher, "block"));
	assert_false(bus_has_subscriber(publisher, "status"));
	bus_subscribe(two, "");
	UNTIL(bus_has_subscriber(publisher, "status"));
	bus_unsubscribe(two, "");
	UNTIL(!bus_has_subscriber(publisher, "status"));
	assert_true(bus_has_subscriber(publisher, "block"));
	bus_subscribe(two, "block");
	bus_drop(fixture.buses[ALICE], &one);
	/* Subscriptions arrive in order: when the one to `status` has arrived,
	 * so has the one to `block`. */
	bus_subscribe(two, "status");
	UNTIL(bus_has_subscriber(publisher, "status"));
	assert_true(bus_has_subscriber(publisher, "block"));
	bus_drop(fixture.buses[ALICE], &two);
	UNTIL(!bus_has_subscriber(publisher, "block"));
	assert_false(bus_has_subscriber(publisher, "status"));
}

/* Assert that the server logs this text only once, although the client keeps
 * trying to connect. */
static void assert_logged(const char *what)
{
	char text[BUS_TEXT_SIZE] = "";

	UNTIL(bus_next_notice(fixture.buses[SERVER], text));
	if (strstr(text, what) != text)
		fail_msg("%s: not as it begins: %s", what, text);
	assert_false(bus_next_notice(fixture.buses[SERVER], text));
}

/* A client with an unknown key sees that it is refused. It connects by itself
 * once its key is enrolled. */
TEST(unknown_is_refused)
{
	struct bus_socket *server = bind_server(BUS_PEER_SERVER);
	struct bus_socket *client = connect_client(BOB, BUS_PEER_CLIENT);
	struct bus_message message;

	UNTIL(bus_link_state(client) == BUS_LINK_REFUSED);
	assert_int_equal(send_text(client, "psst"), ERR_UNREACHABLE);
	assert_int_equal(bus_receive(server, &message), ERR_TIMEOUT);
	assert_int_equal(bus_link_count(client), 0);
	assert_logged("127.0.0.1 is refused: its key is not enrolled");

	enrol(BOB);
	round_trip(server, client, &fixture.pairs[BOB].key);
}

TEST(unknown_key_is_admitted)
{
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct bus_socket *client = connect_client(BOB, BUS_REQUEST_CLIENT);

	fixture.admits_unknown = true;
	round_trip(server, client, NULL);
	/* Once Bob's key is enrolled, the server recognises it on the same
	 * connection. */
	enrol(BOB);
	round_trip(server, client, &fixture.pairs[BOB].key);
}

/* Without an admission function, only enrolled keys are admitted. */
TEST(admission_by_default)
{
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct bus_socket *alice = connect_client(ALICE, BUS_REQUEST_CLIENT);
	struct bus_socket *bob = connect_client(BOB, BUS_REQUEST_CLIENT);

	bus_set_admission(fixture.buses[SERVER], NULL, NULL);
	UNTIL(bus_link_state(bob) == BUS_LINK_REFUSED);
	round_trip(server, alice, &fixture.pairs[ALICE].key);
}

TEST(wrong_server_key)
{
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct bus_socket *client;
	struct bus_message message;
	enum err err = bus_connect(fixture.buses[ALICE], &client,
		BUS_REQUEST_CLIENT, fixture.bound, &fixture.pairs[BOB].key);

	assert_int_equal(err, ERR_OK);
	UNTIL(bus_link_state(client) == BUS_LINK_WRONG_SERVER);
	assert_int_equal(send_text(client, "psst"), ERR_UNREACHABLE);
	assert_int_equal(bus_receive(server, &message), ERR_TIMEOUT);
	assert_logged("127.0.0.1 is refused: it expects another key");
}

/* ---- queues, addresses, waiting ---- */

TEST(gone_client)
{
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct bus_socket *client = connect_client(ALICE, BUS_REQUEST_CLIENT);
	struct bus_message message;
	struct view answer = view_text("too late");

	UNTIL(is_up(client));
	assert_int_equal(send_text(client, "ask"), ERR_OK);
	UNTIL(bus_receive(server, &message) == ERR_OK);
	bus_drop(fixture.buses[ALICE], &client);
	UNTIL(bus_answer(server, &message, &answer, 1) == ERR_UNREACHABLE);
}

/* If the server does not read, the client's queue fills up, and bus_send
 * returns ERR_BUSY. */
TEST(full_queue)
{
	uint8_t bytes[4000] = {0};
	struct view frame = view_of(bytes, sizeof(bytes));
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct bus_socket *client = connect_client(ALICE, BUS_REQUEST_CLIENT);
	struct bus_message message;
	size_t sent = 0;
	enum err err;

	UNTIL(is_up(client));
	while ((err = bus_send(client, &frame, 1)) == ERR_OK)
		assert_true(++sent < 100000);
	assert_int_equal(err, ERR_BUSY);
	for (size_t i = 0; i < sent; i++)
		UNTIL(bus_receive(server, &message) == ERR_OK);
	UNTIL(bus_send(client, &frame, 1) == ERR_OK);
}

TEST(addresses)
{
	static const char *const malformed[] = {"", "tcp://", "tcp://127.0.0.1",
		"tcp://127.0.0.1:70000", "tcp://::1:5000", "tcp://:5000",
		"tcp://127.0.0.1:5000/x", "tcp://127.0.0.1:-1",
		"tcp://127.0.0.1:port", "127.0.0.1:5000", "ipc:///tmp/perch",
		"inproc://perch", "udp://127.0.0.1:5000",
		"tcp://no-such-device:5000", "tcp://192.0.2.1:5000"};
	const size_t connectable = 2; /* addresses that bus_connect accepts */
	const size_t count = sizeof(malformed) / sizeof(malformed[0]);
	struct bus *bus = fixture.buses[SERVER];
	char again[128], longest[200];
	struct bus_socket *socket = NULL;
	enum err err;

	for (size_t i = 0; i < count; i++) {
		err = bus_bind(
			bus, &socket, BUS_PUBLISH, malformed[i], fixture.bound);
		assert_int_equal(err, ERR_CONFIG);
		if (i + connectable >= count)
			break;
		err = bus_connect(bus, &socket, BUS_SUBSCRIBE, malformed[i],
			&fixture.pairs[ALICE].key);
		assert_int_equal(err, ERR_CONFIG);
	}
	snprintf(longest, sizeof(longest), "tcp://%0150d.example:5000", 0);
	err = bus_connect(bus, &socket, BUS_SUBSCRIBE, longest,
		&fixture.pairs[ALICE].key);
	assert_int_equal(err, ERR_CONFIG);
	err = bus_connect(bus, &socket, BUS_SUBSCRIBE, "tcp://127.0.0.1:5000",
		&(struct key){{1}});
	assert_int_equal(err, ERR_KEY);
	assert_int_equal(bus_add_key(bus, &(struct key){{1}}), ERR_KEY);
	assert_null(socket);

	bind_server(BUS_PUBLISH);
	err = bus_bind(bus, &socket, BUS_PUBLISH, fixture.bound, again);
	assert_int_equal(err, ERR_IN_USE);
	assert_null(socket);
}

/* A client notices that its server stops, and connects again when the server is
 * back. */
TEST(server_restarts)
{
	struct bus_socket *server = bind_reserved(BUS_PEER_SERVER);
	struct bus_socket *client = connect_client(ALICE, BUS_PEER_CLIENT);

	round_trip(server, client, &fixture.pairs[ALICE].key);
	bus_drop(fixture.buses[SERVER], &server);
	UNTIL(bus_link_state(client) == BUS_LINK_DOWN);
	round_trip(
		bind_again(BUS_PEER_SERVER), client, &fixture.pairs[ALICE].key);
}

/* A socket that connects again after a refusal keeps its subscriptions. */
TEST(subscription_is_kept)
{
	struct view block[] = {view_text("block"), view_text("body")};
	struct bus_message message;
	struct bus_socket *publisher = bind_server(BUS_PUBLISH);
	struct bus_socket *subscriber = connect_client(BOB, BUS_SUBSCRIBE);

	bus_subscribe(subscriber, "status");
	bus_subscribe(subscriber, "block");
	UNTIL(bus_link_state(subscriber) == BUS_LINK_REFUSED);
	enrol(BOB);
	subscriber->retry_at = 0; /* retry now, not after five seconds */
	UNTIL(bus_send(publisher, block, 2) == ERR_OK &&
		bus_receive(subscriber, &message) == ERR_OK);
	assert_true(frame_is(&message, 0, "block"));
}

static void on_alarm(int number)
{
	(void)number;
}

TEST(wait)
{
	struct bus *bus = fixture.buses[SERVER];
	struct bus_socket *server = bind_server(BUS_PEER_SERVER);
	struct bus_socket *client = connect_client(ALICE, BUS_PEER_CLIENT);
	struct bus_message message;
	bool ready = true, fd_ready = true;
	int fds[2];

	UNTIL(is_up(client));
	assert_int_equal(pipe(fds), 0);
	time_ms before = clock_monotonic();
	assert_false(bus_wait(bus, &server, &ready, 1, fds[0], &fd_ready, 20));
	assert_true(clock_monotonic() - before >= 20);
	assert_false(ready || fd_ready);
	assert_false(bus_wait(bus, &server, &ready, 1, fds[0], &fd_ready, 0));

	assert_int_equal(send_text(client, "x"), ERR_OK);
	assert_true(bus_wait(bus, &server, &ready, 1, fds[0], &fd_ready, -1));
	assert_true(ready && !fd_ready);
	assert_int_equal(bus_receive(server, &message), ERR_OK);
	assert_int_equal(write(fds[1], "x", 1), 1);
	assert_true(bus_wait(bus, NULL, NULL, 0, fds[0], &fd_ready, -1));
	assert_true(fd_ready);
	close(fds[0]);
	close(fds[1]);

	/* bus_wake ends one bus_wait, which then reports no socket as ready. */
	bus_wake(bus);
	bus_wake(bus);
	assert_true(bus_wait(bus, &server, &ready, 1, -1, NULL, -1));
	assert_false(ready);
	assert_false(bus_wait(bus, &server, &ready, 1, -1, NULL, 0));

	/* A signal also ends bus_wait. */
	struct sigaction action = {.sa_handler = on_alarm}, old;
	sigaction(SIGALRM, &action, &old);
	ualarm(20000, 20000);
	assert_true(bus_wait(bus, &server, &ready, 1, -1, NULL, DEADLINE_MS));
	ualarm(0, 0);
	sigaction(SIGALRM, &old, NULL);
	assert_false(ready);
}

/* A program that is busy with one socket still gets the messages of another
 * one, even if bus_wait has found it empty before. */
TEST(a_message_is_found_without_a_wait)
{
	struct bus_socket *server = bind_server(BUS_PEER_SERVER);
	struct bus_socket *client = connect_client(ALICE, BUS_PEER_CLIENT);
	struct bus_message message;
	bool ready;

	UNTIL(is_up(client));
	assert_false(bus_wait(
		fixture.buses[SERVER], &server, &ready, 1, -1, NULL, 0));
	assert_int_equal(send_text(client, "x"), ERR_OK);
	time_ms deadline = clock_monotonic() + DEADLINE_MS;
	while (bus_receive(server, &message) != ERR_OK)
		assert_true(clock_monotonic() < deadline);
}

struct echo {
	struct bus *bus;
	struct bus_socket *server;
};

/* Answer all messages until one is "stop". Wait for them with bus_wait only. */
static void *echo_server(void *argument)
{
	struct echo *at = argument;
	struct bus_message message;
	bool ready, stop = false;

	while (!stop) {
		bool woken = bus_wait(
			at->bus, &at->server, &ready, 1, -1, NULL, DEADLINE_MS);
		CHECK(woken);
		while (bus_receive(at->server, &message) == ERR_OK) {
			stop = frame_is(&message, 0, "stop");
			enum err err = bus_answer(
				at->server, &message, message.frames, 1);
			CHECK(err == ERR_OK);
		}
	}
	return NULL;
}

/* Send bursts of random length and read random portions. If the bus lost a
 * wake-up, the wait would last until the deadline. */
TEST(no_wake_is_lost)
{
	struct bus *bus = fixture.buses[ALICE];
	struct bus_message message;
	struct random random;
	struct echo at = {
		fixture.buses[SERVER], bind_server(BUS_REQUEST_SERVER)};
	struct bus_socket *client = connect_client(ALICE, BUS_REQUEST_CLIENT);
	size_t waiting = 0;
	pthread_t thread;
	bool ready;

	random_seed(&random, 5);
	UNTIL(is_up(client));
	assert_int_equal(pthread_create(&thread, NULL, echo_server, &at), 0);
	for (size_t round = 0; round < 3000; round++) {
		size_t burst = random_below(&random, 4);
		for (size_t i = 0; i < burst; i++, waiting++)
			assert_int_equal(send_text(client, "x"), ERR_OK);
		size_t portion = random_below(&random, 4);
		while (portion-- > 0 && waiting > 0) {
			assert_true(bus_wait(bus, &client, &ready, 1, -1, NULL,
				DEADLINE_MS));
			if (bus_receive(client, &message) == ERR_OK)
				waiting--;
		}
	}
	assert_int_equal(send_text(client, "stop"), ERR_OK);
	for (waiting++; waiting > 0;) {
		assert_true(bus_wait(
			bus, &client, &ready, 1, -1, NULL, DEADLINE_MS));
		if (bus_receive(client, &message) == ERR_OK)
			waiting--;
	}
	assert_int_equal(pthread_join(thread, NULL), 0);
}

/* Return how many threads of this process have a lower priority than this
 * one. */
static size_t low_threads(void)
{
	DIR *tasks = opendir("/proc/self/task");
	size_t count = 0;

	assert_non_null(tasks);
	for (struct dirent *task; (task = readdir(tasks)) != NULL;) {
		id_t thread = (id_t)strtoul(task->d_name, NULL, 10);
		count += thread != 0 && getpriority(PRIO_PROCESS, thread) >
						getpriority(PRIO_PROCESS, 0);
	}
	closedir(tasks);
	return count;
}

TEST(only_publishers_have_threads_of_low_priority)
{
	bind_server(BUS_PEER_SERVER);
	bind_server(BUS_REQUEST_SERVER);
	assert_int_equal(low_threads(), 0);
	bind_server(BUS_PUBLISH);
	/* libzmq has two threads: one for I/O, one that closes sockets. */
	assert_int_equal(low_threads(), 2);
}

TEST(sockets_max)
{
	struct bus *bus = fixture.buses[SERVER];
	struct bus_socket *socket;

	for (size_t i = 0; i < BUS_SOCKETS_MAX; i++)
		socket = bind_server(BUS_PEER_SERVER);
	bus_drop(bus, &socket);
	bind_server(BUS_PEER_SERVER);
	enum err err = bus_bind(
		bus, &socket, BUS_PUBLISH, "tcp://127.0.0.1:*", fixture.bound);
	assert_int_equal(err, ERR_FULL);
	err = bus_connect(bus, &socket, BUS_PEER_CLIENT, "tcp://127.0.0.1:1",
		&fixture.pairs[ALICE].key);
	assert_int_equal(err, ERR_FULL);
}
