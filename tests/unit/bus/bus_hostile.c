/* tests/unit/bus/bus_hostile.c -- peers that break the protocol are refused or
 * disconnected, or their messages are dropped. Other clients are still served.
 *
 * These peers are plain ZeroMQ sockets, because the bus cannot send such
 * messages.
 */
/* test: short sanitized threads */
#include "hostile.h"

#include <netinet/in.h>
#include <sys/socket.h>

AROUND_EACH(set_up, tear_down);

TEST(null_and_plain)
{
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct bus_message message;
	const unsigned failed = ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL |
				ZMQ_EVENT_HANDSHAKE_FAILED_AUTH |
				ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL;

	fixture.admits_unknown = true;
	for (size_t i = 0; i < 2; i++) {
		struct hostile hostile = hostile_open(ZMQ_DEALER, BUSES);
		if (i == 1) {
			zmq_setsockopt(
				hostile.socket, ZMQ_PLAIN_USERNAME, "admin", 5);
			zmq_setsockopt(
				hostile.socket, ZMQ_PLAIN_PASSWORD, "admin", 5);
		}
		zmq_connect(hostile.socket, fixture.bound);
		hostile_send(&hostile, 2, 10);
		UNTIL(hostile_saw(&hostile, failed));
		assert_false(hostile_saw(&hostile, IS_UP));
		assert_int_equal(bus_receive(server, &message), ERR_TIMEOUT);
		hostile_close(&hostile);
	}
}

/* Connect subscribers that fail their handshake, one after another. Assert that
 * the log names the cause once. */
static void assert_logged_once(size_t who, const char *cause)
{
	const unsigned ended = ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL | IS_CUT;
	char text[BUS_TEXT_SIZE];

	bind_server(BUS_PUBLISH);
	for (size_t i = 0; i < 5; i++) {
		struct hostile hostile = hostile_open(ZMQ_SUB, who);
		if (who != BUSES) /* the Ed25519 key, and not the CURVE key */
			zmq_setsockopt(hostile.socket, ZMQ_CURVE_SERVERKEY,
				&fixture.pairs[SERVER].key, KEY_SIZE);
		zmq_connect(hostile.socket, fixture.bound);
		UNTIL(hostile_saw(&hostile, ended));
		hostile_close(&hostile);
		if (i == 0)
			UNTIL(bus_next_notice(fixture.buses[SERVER], text));
	}
	assert_non_null(strstr(text, cause));
	assert_false(bus_next_notice(fixture.buses[SERVER], text));
}

TEST(subscriber_without_curve_is_logged)
{
	assert_logged_once(
		BUSES, "127.0.0.1 is refused: it does not use CURVE");
}

TEST(subscriber_with_another_server_key_is_logged)
{
	assert_logged_once(
		ALICE, "127.0.0.1 is refused: it expects another key");
}

TEST(oversized_frame)
{
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct bus_message message;
	struct hostile hostile = hostile_open(ZMQ_DEALER, ALICE);

	zmq_connect(hostile.socket, fixture.bound);
	hostile_send(&hostile, 2, BUS_FRAME_MAX);
	UNTIL(bus_receive(server, &message) == ERR_OK);
	assert_int_equal(message.frames[1].size, BUS_FRAME_MAX);
	assert_false(hostile_saw(&hostile, IS_CUT));

	hostile_send(&hostile, 1, BUS_FRAME_MAX + 1);
	UNTIL(hostile_saw(&hostile, IS_CUT));
	assert_int_equal(bus_receive(server, &message), ERR_TIMEOUT);
	hostile_close(&hostile);

	struct bus_socket *client = connect_client(ALICE, BUS_REQUEST_CLIENT);
	round_trip(server, client, &fixture.pairs[ALICE].key);
}

/* A subscriber with a very long topic is disconnected, because long topics
 * would fill the publisher's memory. */
TEST(oversized_topic)
{
	uint8_t topic[600] = {0};
	struct view text = view_text("still here");
	struct bus_socket *publisher = bind_server(BUS_PUBLISH);
	struct hostile hostile = hostile_open(ZMQ_SUB, ALICE);
	struct bus_message message;

	zmq_setsockopt(hostile.socket, ZMQ_SUBSCRIBE, topic, 300);
	zmq_connect(hostile.socket, fixture.bound);
	UNTIL(hostile_saw(&hostile, IS_UP));
	assert_false(hostile_saw(&hostile, IS_CUT));
	zmq_setsockopt(hostile.socket, ZMQ_SUBSCRIBE, topic, sizeof(topic));
	UNTIL(hostile_saw(&hostile, IS_CUT));
	hostile_close(&hostile);

	struct bus_socket *subscriber = connect_client(ALICE, BUS_SUBSCRIBE);
	bus_subscribe(subscriber, "still");
	UNTIL(bus_send(publisher, &text, 1) == ERR_OK &&
		bus_receive(subscriber, &message) == ERR_OK);
}

/* Wait until the publisher has read all that this XSUB socket has sent. The
 * reports of one client arrive in order. */
static void await_reports(struct bus_socket *publisher, struct hostile *hostile)
{
	zmq_send(hostile->socket, "\1mark", 5, 0);
	UNTIL(bus_has_subscriber(publisher, "mark"));
	zmq_send(hostile->socket, "\0mark", 5, 0);
	UNTIL(!bus_has_subscriber(publisher, "mark"));
}

static struct bus_socket *bind_publisher(void)
{
	struct bus_socket *publisher = bind_server(BUS_PUBLISH);

	bus_add_topic(publisher, "block");
	bus_add_topic(publisher, "status");
	bus_add_topic(publisher, "mark");
	return publisher;
}

/* The publisher reads repeated subscriptions, invalid ones and floods of them
 * even while it publishes nothing. They do not affect other subscribers, and
 * end with their connection. */
TEST(nonsense_is_no_subscription)
{
	static const char *const subscriptions[] = {
		"\1block", "\1block", "\2status", "\1statuses", "x", ""};
	struct bus_socket *publisher = bind_publisher();
	struct hostile hostile = hostile_open(ZMQ_XSUB, ALICE);

	zmq_connect(hostile.socket, fixture.bound);
	UNTIL(hostile_saw(&hostile, IS_UP));
	for (size_t i = 0; i < 500; i++)
		zmq_send(hostile.socket, i % 2 ? "\1xyz" : "\0xyz", 4, 0);
	for (size_t i = 0; i < sizeof(subscriptions) / sizeof(*subscriptions);
		i++)
		zmq_send(hostile.socket, subscriptions[i],
			strlen(subscriptions[i]), 0);
	await_reports(publisher, &hostile);
	assert_true(bus_has_subscriber(publisher, "block"));
	assert_false(bus_has_subscriber(publisher, "status"));

	struct bus_socket *subscriber = connect_client(ALICE, BUS_SUBSCRIBE);
	bus_subscribe(subscriber, "stat");
	UNTIL(bus_has_subscriber(publisher, "status"));
	zmq_send(hostile.socket, "\1stat", 5, 0);
	await_reports(publisher, &hostile);
	hostile_close(&hostile);
	UNTIL(!bus_has_subscriber(publisher, "block"));
	assert_true(bus_has_subscriber(publisher, "status"));

	bus_drop(fixture.buses[ALICE], &subscriber);
	UNTIL(!bus_has_subscriber(publisher, "status"));
}

/* A client with a short send queue loses subscriptions. If it cancels one of
 * those later, libzmq reports that like the end of the last subscription. */
TEST(a_client_ends_only_its_own_subscriptions)
{
	const int short_queue = 1, long_queue = 1000;
	struct bus_socket *publisher = bind_publisher();
	struct bus_socket *subscriber = connect_client(ALICE, BUS_SUBSCRIBE);
	struct hostile other = hostile_open(ZMQ_XSUB, ALICE);

	zmq_setsockopt(other.socket, ZMQ_SNDHWM, &short_queue, sizeof(int));
	zmq_send(other.socket, "\1block", 6, 0);
	zmq_send(other.socket, "\1status", 7, 0);
	zmq_connect(other.socket, fixture.bound);
	UNTIL(bus_has_subscriber(publisher, "block"));
	zmq_setsockopt(other.socket, ZMQ_SNDHWM, &long_queue, sizeof(int));
	/* This query lets the socket notice that its queue has room again. */
	(void)settings_can_read(other.socket);
	await_reports(publisher, &other);
	assert_false(bus_has_subscriber(publisher, "status"));

	bus_subscribe(subscriber, "status");
	UNTIL(bus_has_subscriber(publisher, "status"));
	zmq_send(other.socket, "\0status", 7, 0);
	await_reports(publisher, &other);
	assert_true(bus_has_subscriber(publisher, "status"));

	hostile_close(&other);
	UNTIL(!bus_has_subscriber(publisher, "block"));
	assert_true(bus_has_subscriber(publisher, "status"));
}

/* Each client has its own limit of unknown topics. A topic that another client
 * has, too, counts while the client subscribes to it, and no longer. */
TEST(unknown_topics_count_for_each_client)
{
	struct bus_socket *publisher = bind_publisher();
	struct hostile one = hostile_open(ZMQ_XSUB, ALICE);
	struct hostile two = hostile_open(ZMQ_XSUB, ALICE);
	uint8_t report[] = {1, 'x', 0};

	zmq_connect(one.socket, fixture.bound);
	zmq_connect(two.socket, fixture.bound);
	for (report[2] = 0; report[2] < PROXY_UNUSED_TOPICS_MAX; report[2]++)
		zmq_send(one.socket, report, sizeof(report), 0);
	await_reports(publisher, &one);
	for (report[2] = 0; report[2] < PROXY_UNUSED_TOPICS_MAX; report[2]++)
		zmq_send(two.socket, report, sizeof(report), 0);
	await_reports(publisher, &two);

	zmq_send(one.socket, "\0x\0", 3, 0);
	zmq_send(one.socket, "\1y", 2, 0);
	await_reports(publisher, &one);
	zmq_send(two.socket, "\1y", 2, 0);
	UNTIL(hostile_saw(&two, IS_CUT));
	assert_false(hostile_saw(&one, IS_CUT));
	hostile_close(&one);
	hostile_close(&two);
}

TEST(excess_frames)
{
	static const size_t counts[] = {BUS_FRAMES_MAX + 1, 1000};
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct bus_message message;
	struct hostile hostile = hostile_open(ZMQ_DEALER, ALICE);
	enum err err;

	zmq_connect(hostile.socket, fixture.bound);
	for (size_t i = 0; i < 2; i++) {
		hostile_send(&hostile, counts[i], 10);
		hostile_send(&hostile, BUS_FRAMES_MAX, 10);
		UNTIL((err = bus_receive(server, &message)) != ERR_TIMEOUT);
		assert_int_equal(err, ERR_LENGTH);
		UNTIL(bus_receive(server, &message) == ERR_OK);
		assert_int_equal(message.frame_count, BUS_FRAMES_MAX);
	}
	hostile_close(&hostile);
}

TEST(long_route)
{
	uint8_t route[65];
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct bus_message message;
	struct hostile hostile = hostile_open(ZMQ_DEALER, ALICE);
	enum err err;

	memset(route, 'r', sizeof(route));
	zmq_setsockopt(hostile.socket, ZMQ_ROUTING_ID, route, sizeof(route));
	zmq_connect(hostile.socket, fixture.bound);
	hostile_send(&hostile, 1, 10);
	UNTIL((err = bus_receive(server, &message)) != ERR_TIMEOUT);
	assert_int_equal(err, ERR_LENGTH);
	hostile_close(&hostile);
}

/* A second client with the same routing id does not receive the first one's
 * answers, and its requests are dropped. */
TEST(duplicate_route)
{
	uint8_t bytes[16];
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct bus_message message;
	struct view answer = view_text("for alice");
	struct hostile alice = hostile_open(ZMQ_DEALER, ALICE);
	struct hostile bob = hostile_open(ZMQ_DEALER, BOB);

	fixture.admits_unknown = true;
	zmq_setsockopt(alice.socket, ZMQ_ROUTING_ID, "same", 4);
	zmq_setsockopt(bob.socket, ZMQ_ROUTING_ID, "same", 4);
	zmq_connect(alice.socket, fixture.bound);
	hostile_send(&alice, 1, 10);
	UNTIL(bus_receive(server, &message) == ERR_OK);
	zmq_connect(bob.socket, fixture.bound);
	UNTIL(hostile_saw(&bob, IS_UP));
	hostile_send(&bob, 1, 10);

	/* Another client's round trip gives Bob's message time to arrive. */
	struct bus_socket *client = connect_client(ALICE, BUS_REQUEST_CLIENT);
	struct bus_message before = message;
	round_trip(server, client, &fixture.pairs[ALICE].key);

	assert_int_equal(bus_answer(server, &before, &answer, 1), ERR_OK);
	UNTIL(zmq_recv(alice.socket, bytes, sizeof(bytes), ZMQ_DONTWAIT) ==
		(int)answer.size);
	assert_int_equal(
		zmq_recv(bob.socket, bytes, sizeof(bytes), ZMQ_DONTWAIT), -1);
	assert_int_equal(bus_receive(server, &message), ERR_TIMEOUT);
	hostile_close(&alice);
	hostile_close(&bob);
}

static int read_setting(const struct bus_socket *socket, int option)
{
	int value = -1;
	size_t size = sizeof(value);

	int rc = zmq_getsockopt(socket->socket, option, &value, &size);
	assert_int_equal(rc, 0);
	return value;
}

/* These settings protect the process from faults of libzmq (settings.c). */
TEST(queues_are_safe)
{
	static const enum bus_kind servers[] = {
		BUS_REQUEST_SERVER, BUS_PEER_SERVER, BUS_PUBLISH};
	static const enum bus_kind clients[] = {
		BUS_REQUEST_CLIENT, BUS_PEER_CLIENT, BUS_SUBSCRIBE};

	for (size_t i = 0; i < 3; i++)
		assert_int_equal(
			read_setting(bind_server(servers[i]), ZMQ_RCVHWM), 0);
	bind_server(BUS_REQUEST_SERVER);
	for (size_t i = 0; i < 3; i++) {
		struct bus_socket *client = connect_client(ALICE, clients[i]);
		assert_int_equal(read_setting(client, ZMQ_RCVHWM), 0);
		assert_int_equal(read_setting(client, ZMQ_IMMEDIATE),
			clients[i] == BUS_PEER_CLIENT);
	}
}

/* A server's connection breaks after an answer. The client has the answer, and
 * notices the end. */
TEST(server_leaves)
{
	static const enum bus_kind kinds[] = {
		BUS_REQUEST_CLIENT, BUS_PEER_CLIENT};
	struct bus_message message;

	for (size_t i = 0; i < 2; i++) {
		struct hostile hostile = hostile_serve(ZMQ_DEALER);
		struct bus_socket *client = connect_client(ALICE, kinds[i]);
		UNTIL(is_up(client));
		assert_int_equal(zmq_send(hostile.socket, "answer", 6, 0), 6);
		UNTIL(bus_receive(client, &message) == ERR_OK);
		hostile_close(&hostile);
		UNTIL(!is_up(client));
	}
}

/* Messages between nodes have one frame. If another node sends more frames, the
 * client opens a new connection. */
TEST(member_sends_two_frames)
{
	struct hostile hostile = hostile_serve(ZMQ_DEALER);
	struct bus_socket *client = connect_client(ALICE, BUS_PEER_CLIENT);
	struct bus_message message;
	enum err err = ERR_TIMEOUT;

	UNTIL(is_up(client));
	uint32_t before = bus_link_count(client);
	zmq_send(hostile.socket, "id", 2, ZMQ_SNDMORE);
	zmq_send(hostile.socket, "answer", 6, 0);
	UNTIL((err = bus_receive(client, &message)) != ERR_TIMEOUT);
	assert_int_equal(err, ERR_LENGTH);
	UNTIL(bus_link_count(client) > before);
	hostile_close(&hostile);

	struct bus_socket *server = bind_server(BUS_PEER_SERVER);
	hostile = hostile_open(ZMQ_DEALER, ALICE);
	zmq_connect(hostile.socket, fixture.bound);
	UNTIL(hostile_saw(&hostile, IS_UP));
	hostile_send(&hostile, 1, 10);
	UNTIL(bus_receive(server, &message) == ERR_OK);
	assert_false(hostile_saw(&hostile, IS_CUT));
	hostile_send(&hostile, 2, 10);
	UNTIL(bus_receive(server, &message) != ERR_TIMEOUT);
	UNTIL(hostile_saw(&hostile, IS_CUT));
	hostile_close(&hostile);
}

/* Send a message of 200 MB in 3000 frames. The reader must end the connection
 * before it has all of them. */
static void send_endless(struct hostile *hostile, struct bus_socket *reader)
{
	struct bus_message message;
	enum err err = ERR_TIMEOUT;

	hostile->seen = 0;
	hostile_send(hostile, 3000, BUS_FRAME_MAX);
	UNTIL((err = bus_receive(reader, &message)) != ERR_TIMEOUT ||
		hostile_saw(hostile, IS_CUT));
	assert_int_equal(err, ERR_TIMEOUT);
}

/* Frames of an unfinished message must not fill the memory of other members. */
TEST(endless_message)
{
	struct bus_socket *server = bind_server(BUS_PEER_SERVER);
	struct hostile hostile = hostile_open(ZMQ_DEALER, ALICE);
	struct bus_message message;
	char text[BUS_TEXT_SIZE];

	zmq_connect(hostile.socket, fixture.bound);
	UNTIL(hostile_saw(&hostile, IS_UP));
	/* Many whole messages are no harm. */
	for (size_t i = 0; i < 200; i++) {
		hostile_send(&hostile, 1, BUS_FRAME_MAX);
		UNTIL(bus_receive(server, &message) == ERR_OK);
	}
	time_ms looked_at = server->looked_at;
	UNTIL(server->looked_at > looked_at + UNREAD_MS);
	assert_false(hostile_saw(&hostile, IS_CUT));
	send_endless(&hostile, server);
	assert_true(bus_next_notice(fixture.buses[SERVER], text));
	assert_non_null(strstr(text, "many frames"));
	hostile_close(&hostile);

	hostile = hostile_serve(ZMQ_DEALER);
	struct bus_socket *client = connect_client(ALICE, BUS_PEER_CLIENT);
	UNTIL(is_up(client));
	send_endless(&hostile, client);
	hostile_close(&hostile);

	/* A node reads no answers of other nodes. */
	hostile = hostile_serve(ZMQ_DEALER);
	client = connect_client(ALICE, BUS_PEER_CLIENT);
	UNTIL(is_up(client));
	for (size_t i = 0; i < 100; i++)
		hostile_send(&hostile, 1, BUS_FRAME_MAX);
	UNTIL(hostile_saw(&hostile, IS_CUT));
	hostile_close(&hostile);
}

/* A connection that is only kept alive by heartbeats may stay for years. */
TEST(heartbeats_are_no_message)
{
	struct unread unread = {0};
	uint64_t arrived = 500;
	time_ms now = 1000, year = INT64_C(365) * 24 * 3600 * 1000;

	for (; now < year; now += 60000, arrived += 30 * 82)
		assert_false(unread_is_endless(&unread, arrived, now));
	arrived += UNREAD_MAX + UNREAD_IDLE * (uint64_t)(year / 1000);
	assert_false(unread_is_endless(&unread, arrived, now));
	unread.is_read = true; /* this was a message */
	assert_false(unread_is_endless(&unread, arrived, now));
	arrived += UNREAD_MAX + 1;
	assert_false(unread_is_endless(&unread, arrived, now));
	assert_true(unread_is_endless(&unread, arrived, now));
}

/* Listen on a TCP port without ZeroMQ. Its address is then in fixture.bound. */
static int listen_plain(void)
{
	reserve_address();
	int fd = ip_bind(ip_loopback_v4, fixture.port.number, SOCK_STREAM);

	assert_int_equal(listen(fd, 8), 0);
	return fd;
}

enum { SILENT_PEERS = 400, SILENT_KEPT_MAX = 128 };

/* Open silent connections. True if the server evicts enough of them before
 * libzmq's timeout ends all handshakes. Otherwise close them. */
static bool are_evicted(int fds[SILENT_PEERS])
{
	struct sockaddr_in from = {.sin_family = AF_INET,
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK + 1)};
	struct sockaddr_in to = {.sin_family = AF_INET,
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	time_ms end = clock_monotonic() + PEER_HANDSHAKE_MS - 100;
	size_t closed = 0;

	to.sin_port = htons(
		(uint16_t)strtoul(strrchr(fixture.bound, ':') + 1, NULL, 10));
	for (size_t i = 0; i < SILENT_PEERS; i++) {
		fds[i] = socket(AF_INET, SOCK_STREAM, 0);
		int rc = bind(fds[i], (struct sockaddr *)&from, sizeof(from));
		assert_int_equal(rc, 0);
		rc = connect(fds[i], (struct sockaddr *)&to, sizeof(to));
		assert_int_equal(rc, 0);
	}
	while (clock_monotonic() < end) {
		uint8_t bytes[100];

		if (closed >= SILENT_PEERS - SILENT_KEPT_MAX)
			return true;
		run_buses();
		closed = 0;
		for (size_t i = 0; i < SILENT_PEERS; i++)
			closed += recv(fds[i], bytes, sizeof(bytes),
					  MSG_DONTWAIT) == 0;
	}
	for (size_t i = 0; i < SILENT_PEERS; i++)
		close(fds[i]);
	return false;
}

/* An address that opens many connections to the socket for other nodes, and
 * says nothing, keeps only some of them. Members still get in. */
TEST(silent_peers)
{
	static int fds[SILENT_PEERS];
	struct bus_socket *server = bind_server(BUS_PEER_SERVER);

	UNTIL(are_evicted(fds));
	struct bus_socket *alice = connect_client(ALICE, BUS_PEER_CLIENT);
	round_trip(server, alice, &fixture.pairs[ALICE].key);
	for (size_t i = 0; i < SILENT_PEERS; i++)
		close(fds[i]);
}

/* Another program first answers on the server's port. libzmq never retries
 * after an invalid handshake, so the bus must connect again. */
TEST(foreign_server)
{
	static const char banner[] = "SSH-2.0-OpenSSH_9.2p1 Debian-2\r\n"
				     "and whatever else such a program says\r\n"
				     "until the other side has had enough\r\n";
	int fd = -1, listener = listen_plain();
	struct bus_socket *client = connect_client(ALICE, BUS_PEER_CLIENT);

	UNTIL((fd = accept(listener, NULL, NULL)) >= 0);
	assert_int_equal(write(fd, banner, sizeof(banner)), sizeof(banner));
	UNTIL(bus_link_state(client) == BUS_LINK_WRONG_SERVER);
	close(fd);
	close(listener);
	round_trip(
		bind_again(BUS_PEER_SERVER), client, &fixture.pairs[ALICE].key);
}
