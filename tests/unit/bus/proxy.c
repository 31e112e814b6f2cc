/* tests/unit/bus/proxy.c -- limits on what a client can cost the server:
 * waiting bytes, unread answers, time, and connections. Other clients are
 * served meanwhile.
 *
 * Alice's key is enrolled, Bob's is not.
 */
/* test: ci sanitized threads seconds=30 */
#include "hostile.h"

#include "bus/proxy_state.h"
#include "bus/throttle.h"

AROUND_EACH(set_up, tear_down);

enum { FRAME = 60000, MANY = 200 };

/* Return the proxy's data about a client with this `standing` (ENROLLED or
 * UNKNOWN). If there is none, the returned `id` is 0. */
static struct client client_state(enum standing standing)
{
	struct proxy *proxy = fixture.buses[SERVER]->proxy;
	struct client found = {0};

	pthread_mutex_lock(&proxy->lock);
	for (size_t i = 0; i < proxy->slots_used; i++) {
		const struct client *client = &proxy->clients[i];
		if (client->id != 0 && client->standing == standing)
			found = *client;
	}
	pthread_mutex_unlock(&proxy->lock);
	return found;
}

/* True if the log gets a line with the client's address and these words. */
static bool is_logged(const char *words)
{
	char text[BUS_TEXT_SIZE];

	while (bus_next_notice(fixture.buses[SERVER], text)) {
		if (strstr(text, words) != NULL)
			return strncmp(text, "127.0.0.1 ", 10) == 0;
	}
	return false;
}

/* Send messages until libzmq takes no more. Return their number. */
static size_t hostile_flood(
	struct hostile *hostile, const void *bytes, size_t size)
{
	size_t sent = 0;

	while (zmq_send(hostile->socket, bytes, size, ZMQ_DONTWAIT) >= 0)
		sent++;
	return sent;
}

/* Return how many clients without an enrolled key have reached their limit of
 * bytes that wait in libzmq. Assert that none exceeds it. */
static size_t full_windows(void)
{
	struct proxy *proxy = fixture.buses[SERVER]->proxy;
	size_t full = 0, above = 0;

	pthread_mutex_lock(&proxy->lock);
	for (size_t i = 0; i < proxy->slots_used; i++) {
		const struct client *client = &proxy->clients[i];
		if (client->id == 0 || client->standing != UNKNOWN)
			continue;
		full += client->paused;
		above += client->forwarded - client->exempt >
			 PROXY_WINDOW_UNKNOWN;
	}
	pthread_mutex_unlock(&proxy->lock);
	assert_int_equal(above, 0);
	return full;
}

/* libzmq never delivers a message without an end, nor the messages of a client
 * that uses another client's routing id. The proxy passes on a limited number
 * of such bytes, and then disconnects the client. */
TEST(what_is_never_taken_is_bounded)
{
	static uint8_t bytes[FRAME];
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct hostile first = hostile_open(ZMQ_DEALER, ALICE);
	struct hostile hostile[2] = {
		hostile_open(ZMQ_DEALER, BOB), hostile_open(ZMQ_DEALER, BOB)};

	fixture.admits_unknown = true;
	zmq_setsockopt(first.socket, ZMQ_ROUTING_ID, "same", 4);
	zmq_connect(first.socket, fixture.bound);
	UNTIL(hostile_saw(&first, IS_UP));
	zmq_setsockopt(hostile[1].socket, ZMQ_ROUTING_ID, "same", 4);
	for (size_t i = 0; i < 2; i++) {
		zmq_connect(hostile[i].socket, fixture.bound);
		UNTIL(hostile_saw(&hostile[i], IS_UP));
		for (size_t j = 0; j < MANY; j++)
			zmq_send(hostile[i].socket, bytes, FRAME,
				i == 0 ? ZMQ_SNDMORE : 0);
	}
	/* libzmq sends nothing before it has the last frame. */
	zmq_send(hostile[0].socket, bytes, FRAME, 0);
	UNTIL(full_windows() == 2);

	struct bus_socket *alice = connect_client(ALICE, BUS_REQUEST_CLIENT);
	round_trip(server, alice, &fixture.pairs[ALICE].key);
	for (size_t i = 0; i < 2; i++) {
		UNTIL(hostile_saw(&hostile[i], IS_CUT));
		UNTIL(is_logged("input buffer was full"));
		hostile_close(&hostile[i]);
	}
	hostile_close(&first);
}

static size_t receive_all(struct bus_socket *server)
{
	struct bus_message message;
	size_t count = 0;

	while (bus_receive(server, &message) == ERR_OK)
		count++;
	return count;
}

/* A flood of messages is held back at its sender, and none of them is lost. */
TEST(flood_is_slowed)
{
	uint8_t bytes[100] = {0};
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct hostile bob = hostile_open(ZMQ_DEALER, BOB);
	size_t sent = 0, taken = 0;

	fixture.admits_unknown = true;
	zmq_connect(bob.socket, fixture.bound);
	UNTIL(hostile_saw(&bob, IS_UP));
	UNTIL((sent += hostile_flood(&bob, bytes, sizeof(bytes)),
		client_state(UNKNOWN).paused));
	assert_in_range(
		client_state(UNKNOWN).forwarded, 1, PROXY_WINDOW_UNKNOWN);
	UNTIL((taken += receive_all(server)) == sent);
	hostile_close(&bob);
}

/* A client that does not read answers or publications is disconnected. */
TEST(clients_that_do_not_read_are_cut)
{
	static uint8_t bytes[FRAME] = "topic";
	struct view frame = view_of(bytes, FRAME);
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct hostile requester = hostile_open(ZMQ_DEALER, ALICE);
	struct hostile subscriber = hostile_open(ZMQ_SUB, ALICE);
	struct bus_message message;
	enum err err = ERR_OK;
	int few = 1;

	zmq_setsockopt(requester.socket, ZMQ_RCVHWM, &few, sizeof(few));
	zmq_connect(requester.socket, fixture.bound);
	hostile_send(&requester, 1, 10);
	UNTIL(bus_receive(server, &message) == ERR_OK);
	UNTIL((err = bus_answer(server, &message, &frame, 1)) ==
		ERR_UNREACHABLE);
	assert_true(is_logged("it has too many unread answers"));
	hostile_close(&requester);

	struct bus_socket *publisher = bind_server(BUS_PUBLISH);
	bus_add_topic(publisher, "topic");
	zmq_setsockopt(subscriber.socket, ZMQ_RCVHWM, &few, sizeof(few));
	zmq_setsockopt(subscriber.socket, ZMQ_SUBSCRIBE, "topic", 5);
	zmq_connect(subscriber.socket, fixture.bound);
	UNTIL(bus_has_subscriber(publisher, "topic"));
	UNTIL((err = bus_send(publisher, &frame, 1),
		is_logged("it has too many unread answers")));
	hostile_close(&subscriber);
}

/* Charge the sender of the last request as if that had taken so long. */
static void charge(struct bus_socket *server, uint64_t cost_us)
{
	server->received_at = clock_monotonic_us() - cost_us;
	bus_charge(server, 0);
}

/* Only bus_wait passes the time here, so it must end when a request is due. */
static void await_request(struct bus_socket *server, const char *text)
{
	struct bus_message message;
	bool ready;

	while (bus_receive(server, &message) != ERR_OK)
		assert_true(bus_wait(fixture.buses[SERVER], &server, &ready, 1,
			-1, NULL, DEADLINE_MS));
	assert_true(frame_is(&message, 0, text));
}

/* After a request that took much time, a client's next requests have to wait.
 * Meanwhile, another client is served. `cost_us` earns a wait of a second. */
static void assert_only_one_waits(size_t who, uint64_t cost_us)
{
	const size_t other = ALICE + BOB - who;
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct bus_socket *clients[BUSES] = {
		[ALICE] = connect_client(ALICE, BUS_REQUEST_CLIENT),
		[BOB] = connect_client(BOB, BUS_REQUEST_CLIENT)};
	const struct key *keys[BUSES] = {[ALICE] = &fixture.pairs[ALICE].key};
	struct bus_message message;

	fixture.admits_unknown = true;
	round_trip(server, clients[other], keys[other]);
	round_trip(server, clients[who], keys[who]);

	time_ms before = clock_monotonic();
	charge(server, cost_us);
	assert_int_equal(send_text(clients[who], "one"), ERR_OK);
	assert_int_equal(send_text(clients[who], "two"), ERR_OK);
	await_request(server, "one");
	assert_true(clock_monotonic() - before >= 900);
	await_request(server, "two");

	/* This wait outlasts the test, however busy the machine is. */
	charge(server, 3600 * cost_us);
	assert_int_equal(send_text(clients[who], "three"), ERR_OK);
	UNTIL(bus_receive(server, &message) != ERR_OK &&
		throttle_next_at(server->throttle) != UINT64_MAX);
	for (size_t i = 0; i < 2; i++)
		round_trip(server, clients[other], keys[other]);
}

TEST(expensive_enrolled_client_waits)
{
	assert_only_one_waits(ALICE, 300000);
}

TEST(expensive_unknown_client_waits)
{
	assert_only_one_waits(BOB, 150000);
}

/* Each key has a limited number of connections, and so have all clients without
 * an enrolled key together. They cannot keep an enrolled client out. A client
 * without a place connects by itself when one is free. */
TEST(connection_limits)
{
	static struct hostile hostile[PROXY_UNKNOWN_MAX + 1];
	const unsigned refused = ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL;
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);

	fixture.admits_unknown = true;
	for (size_t who = ALICE; who <= BOB; who++) {
		const struct key *key =
			who == ALICE ? &fixture.pairs[ALICE].key : NULL;
		size_t most =
			who == ALICE ? PROXY_PER_PARTY_MAX : PROXY_UNKNOWN_MAX;

		for (size_t i = 0; i <= most; i++) {
			hostile[i] = hostile_open(ZMQ_DEALER, who);
			zmq_connect(hostile[i].socket, fixture.bound);
			if (i < most)
				UNTIL(hostile_saw(&hostile[i], IS_UP));
		}

		struct bus_socket *late =
			connect_client(who, BUS_REQUEST_CLIENT);
		UNTIL(hostile_saw(&hostile[most], refused));
		/* The client does not take this for a wrong key. */
		UNTIL(bus_link_state(late) > BUS_LINK_UP);
		assert_int_equal(bus_link_state(late), BUS_LINK_FULL);
		assert_false(hostile_saw(&hostile[most], IS_UP));
		assert_true(is_logged(who == ALICE ? "too many connections"
						   : "too many clients"));

		if (who == BOB) {
			struct bus_socket *alice =
				connect_client(ALICE, BUS_REQUEST_CLIENT);
			round_trip(server, alice, &fixture.pairs[ALICE].key);
			bus_drop(fixture.buses[ALICE], &alice);
		}

		for (size_t i = 0; i < most; i++)
			hostile_close(&hostile[i]);
		UNTIL(hostile_saw(&hostile[most], IS_UP));
		hostile_close(&hostile[most]);
		round_trip(server, late, key);
		bus_drop(fixture.buses[who], &late);
		UNTIL(client_state(ENROLLED).id == 0);
	}
}

/* Give a client's key to the server's bus, as a key of Alice's party. */
static void put_device(size_t who, bool is_valid)
{
	struct bus_key key = {
		.share = {fixture.pairs[ALICE].key, fixture.pairs[who].key},
		.is_valid = is_valid,
	};

	assert_int_equal(curve_from_key(key.curve, &key.share.key), ERR_OK);
	bus_put_key(fixture.buses[SERVER], &key);
}

/* One key has taken all connections of its party. Another one gets those that
 * it needs, and no more until the first one is invalid. */
TEST(the_keys_of_a_party_share_its_connections)
{
	static struct hostile thief[PROXY_PER_PARTY_MAX];
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);

	put_device(BOB, true);
	for (size_t i = 0; i < PROXY_PER_PARTY_MAX; i++) {
		thief[i] = hostile_open(ZMQ_DEALER, BOB);
		zmq_connect(thief[i].socket, fixture.bound);
		UNTIL(hostile_saw(&thief[i], IS_UP));
	}
	for (size_t i = 0; i < PROXY_PER_KEY_LEAST; i++)
		round_trip(server, connect_client(ALICE, BUS_REQUEST_CLIENT),
			&fixture.pairs[ALICE].key);
	struct bus_socket *third = connect_client(ALICE, BUS_REQUEST_CLIENT);
	UNTIL(bus_link_state(third) == BUS_LINK_FULL);

	put_device(BOB, false);
	round_trip(server, third, &fixture.pairs[ALICE].key);
	for (size_t i = 0; i < PROXY_PER_PARTY_MAX; i++)
		hostile_close(&thief[i]);
}

/* The key keeps its connection for requests, so that the service can refuse
 * them with a reason. */
TEST(an_invalid_key_loses_its_subscriptions)
{
	put_device(BOB, true);
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct bus_socket *asks = connect_client(BOB, BUS_REQUEST_CLIENT);
	round_trip(server, asks, &fixture.pairs[BOB].key);

	struct bus_socket *publisher = bind_server(BUS_PUBLISH);
	struct bus_socket *alice = connect_client(ALICE, BUS_SUBSCRIBE);
	struct bus_socket *bob = connect_client(BOB, BUS_SUBSCRIBE);
	struct bus_message message;
	bus_add_topic(publisher, "alice");
	bus_subscribe(alice, "alice");
	UNTIL(is_up(alice) && is_up(bob) &&
		bus_has_subscriber(publisher, "alice"));

	put_device(BOB, false);
	assert_true(is_logged("its key is no longer valid"));
	UNTIL(bus_link_state(bob) == BUS_LINK_REFUSED);
	round_trip(server, asks, NULL);
	assert_int_equal(bus_link_count(asks), 1);
	assert_int_equal(send_text(publisher, "alice"), ERR_OK);
	UNTIL(bus_receive(alice, &message) == ERR_OK);
	assert_int_equal(bus_link_count(alice), 1);
}

/* The last places are for enrolled keys that have few connections. */
TEST(the_last_places)
{
	enum { PLACES = 16, ORDINARY = PLACES - PLACES / 8 };
	struct hostile bob[ORDINARY + 1];
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);

	fixture.admits_unknown = true;
	fixture.buses[SERVER]->proxy->places = PLACES;
	for (size_t i = 0; i <= ORDINARY; i++) {
		bob[i] = hostile_open(ZMQ_DEALER, BOB);
		zmq_connect(bob[i].socket, fixture.bound);
		UNTIL(hostile_saw(&bob[i],
			i < ORDINARY ? IS_UP
				     : ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL));
	}
	assert_true(is_logged("raise its LimitNOFILE"));

	for (size_t i = 0; i < PROXY_PER_KEY_LEAST; i++)
		round_trip(server, connect_client(ALICE, BUS_REQUEST_CLIENT),
			&fixture.pairs[ALICE].key);
	struct bus_socket *third = connect_client(ALICE, BUS_REQUEST_CLIENT);
	UNTIL(bus_link_state(third) == BUS_LINK_FULL);
	for (size_t i = 0; i <= ORDINARY; i++)
		hostile_close(&bob[i]);
}

/* Anonymous clients from one address do not keep out those from another. */
TEST(anonymous_places_are_shared)
{
	static struct hostile hostile[PROXY_UNKNOWN_MAX];
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	char from[ENDPOINT_SIZE];

	fixture.admits_unknown = true;
	snprintf(from, sizeof(from), "tcp://127.0.0.2:0;127.0.0.1%s",
		strrchr(fixture.bound, ':'));
	for (size_t i = 0; i < PROXY_UNKNOWN_MAX; i++) {
		hostile[i] = hostile_open(ZMQ_DEALER, BOB);
		zmq_connect(hostile[i].socket, from);
		UNTIL(hostile_saw(&hostile[i], IS_UP));
	}

	struct bus_socket *bob = connect_client(BOB, BUS_REQUEST_CLIENT);
	round_trip(server, bob, NULL);
	/* The evicted client does not get its slot back. */
	size_t next = 0;
	UNTIL(hostile_saw(&hostile[next++ % PROXY_UNKNOWN_MAX],
		ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL));
	round_trip(server, bob, NULL);
	assert_int_equal(bus_link_count(bob), 1);
	for (size_t i = 0; i < PROXY_UNKNOWN_MAX; i++)
		hostile_close(&hostile[i]);
}

/* Open a TCP connection from this address of the machine. */
static int connect_silently(const struct sockaddr_in *to, in_addr_t from)
{
	struct sockaddr_in address = {
		.sin_family = AF_INET, .sin_addr.s_addr = htonl(from)};
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	assert_int_equal(
		bind(fd, (struct sockaddr *)&address, sizeof(address)), 0);
	assert_int_equal(
		connect(fd, (const struct sockaddr *)to, sizeof(*to)), 0);
	return fd;
}

static struct sockaddr_in address_of(const char *endpoint)
{
	return (struct sockaddr_in){.sin_family = AF_INET,
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK),
		.sin_port = htons((uint16_t)strtoul(
			strrchr(endpoint, ':') + 1, NULL, 10))};
}

/* Connect, send `first`, and read the server's greeting. */
static void read_greeting(
	uint8_t out[GREETING_SIZE], const char *endpoint, struct view first)
{
	struct sockaddr_in address = address_of(endpoint);
	int fd = connect_silently(&address, INADDR_LOOPBACK);

	assert_int_equal(send(fd, first.data, first.size, 0), first.size);
	assert_int_equal(
		recv(fd, out, GREETING_SIZE, MSG_WAITALL), GREETING_SIZE);
	close(fd);
}

/* libzmq's own port sends the same bytes, but only after the client's. */
TEST(the_whole_greeting_comes_at_once)
{
	uint8_t of_proxy[GREETING_SIZE], of_libzmq[GREETING_SIZE];
	char inner[ENDPOINT_SIZE];
	size_t size = sizeof(inner);
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);

	assert_int_equal(
		zmq_getsockopt(server->socket, ZMQ_LAST_ENDPOINT, inner, &size),
		0);
	read_greeting(of_proxy, fixture.bound, view_text(""));
	read_greeting(of_libzmq, inner, view_of(of_proxy, GREETING_SIZE));
	assert_memory_equal(of_proxy, of_libzmq, GREETING_SIZE);
}

/* Connections that send nothing do not keep other clients out, nor do they end
 * the handshake of a slow client with another address. */
TEST(silent_connections)
{
	int fds[2 * PROXY_PENDING_MAX];
	uint8_t bytes[GREETING_SIZE];
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct sockaddr_in address = address_of(fixture.bound);

	int slow = connect_silently(&address, INADDR_LOOPBACK + 1);
	for (size_t i = 0; i < 2 * PROXY_PENDING_MAX; i++)
		fds[i] = connect_silently(&address, INADDR_LOOPBACK);
	struct bus_socket *alice = connect_client(ALICE, BUS_REQUEST_CLIENT);
	round_trip(server, alice, &fixture.pairs[ALICE].key);
	struct proxy *proxy = fixture.buses[SERVER]->proxy;
	pthread_mutex_lock(&proxy->lock);
	size_t count = proxy->lists[PENDING].count;
	pthread_mutex_unlock(&proxy->lock);
	assert_in_range(count, 1, PROXY_PENDING_MAX);
	/* libzmq has sent its greeting, and the connection is still open. */
	assert_true(recv(slow, bytes, sizeof(bytes), 0) > 0);
	assert_int_equal(
		recv(slow, bytes, sizeof(bytes), MSG_PEEK | MSG_DONTWAIT), -1);
	assert_int_equal(errno, EAGAIN);
	close(slow);
	for (size_t i = 0; i < 2 * PROXY_PENDING_MAX; i++)
		close(fds[i]);

	/* The rate of new connections from one address is limited. */
	for (size_t i = 0; !is_logged("connects more than"); i++) {
		int fd = socket(AF_INET, SOCK_STREAM, 0);
		assert_true(i < 20000);
		connect(fd, (struct sockaddr *)&address, sizeof(address));
		close(fd);
	}
	round_trip(server, alice, &fixture.pairs[ALICE].key);
}

/* libzmq's own TCP port accepts connections from the proxy only. */
TEST(only_the_proxy_connects)
{
	size_t size = sizeof(fixture.bound);
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	int rc = zmq_getsockopt(
		server->socket, ZMQ_LAST_ENDPOINT, fixture.bound, &size);
	assert_int_equal(rc, 0);
	struct bus_socket *alice = connect_client(ALICE, BUS_REQUEST_CLIENT);

	UNTIL(bus_link_state(alice) == BUS_LINK_REFUSED);
}

/* A client that subscribes to many topics that do not exist is disconnected,
 * because they would fill libzmq's memory. */
TEST(useless_subscriptions)
{
	uint8_t topic[400];
	struct bus_socket *publisher = bind_server(BUS_PUBLISH);
	struct hostile alice = hostile_open(ZMQ_SUB, ALICE);

	bus_add_topic(publisher, "block");
	zmq_connect(alice.socket, fixture.bound);
	UNTIL(hostile_saw(&alice, IS_UP));
	memset(topic, 'x', sizeof(topic));
	for (size_t i = 0; i <= PROXY_UNUSED_TOPICS_MAX; i++)
		zmq_setsockopt(
			alice.socket, ZMQ_SUBSCRIBE, topic, sizeof(topic) - i);
	UNTIL(hostile_saw(&alice, IS_CUT));
	assert_true(is_logged("unknown topics"));
	hostile_close(&alice);
}

/* Heartbeats do not count towards the limit of a client's waiting bytes. After
 * an hour or two of heartbeats alone, the connection is renewed. */
TEST(heartbeats_are_forgiven)
{
	const uint64_t a_second = 41;
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);
	struct bus_socket *bob = connect_client(BOB, BUS_REQUEST_CLIENT);
	struct proxy *proxy = fixture.buses[SERVER]->proxy;
	size_t seconds = 0, paused = 0;

	fixture.admits_unknown = true;
	round_trip(server, bob, NULL);
	uint32_t id = client_state(UNKNOWN).id;
	pthread_mutex_lock(&proxy->lock);
	struct client *client = client_find(proxy, id);
	while (client_find(proxy, id) != NULL) {
		client->forwarded += a_second;
		client_tick(proxy, client, 0);
		paused += client->paused;
		seconds++;
	}
	pthread_mutex_unlock(&proxy->lock);
	assert_int_equal(paused, 0);
	assert_in_range(seconds, 3600, 2 * 3600);
	UNTIL(!is_up(bob));
	round_trip(server, bob, NULL);
}
