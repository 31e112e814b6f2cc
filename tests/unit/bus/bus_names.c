/* tests/unit/bus/bus_names.c -- connections to servers that have host names. A
 * replaced getaddrinfo lets a name be slow, move, appear later, or have
 * addresses that do not work.
 */
/* test: short sanitized */
#include "unit/fixtures/bus_fixture.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>

#include "base/check.h"
#include "support/ips.h"

AROUND_EACH(set_up, tear_down);

static pthread_mutex_t slow_server = PTHREAD_MUTEX_INITIALIZER;
static atomic_uint address; /* the address of each name; 0: none */
static atomic_uint answered;
/* The addresses of several.example, ended by NULL. */
static const char *const *_Atomic several;

static struct addrinfo *info_new(struct ip ip, struct addrinfo *next)
{
	struct {
		struct addrinfo info;
		union socket_address address;
	} *found = calloc(1, sizeof(*found));

	CHECK(found != NULL);
	found->address = socket_address_of(ip, 0);
	found->info = (struct addrinfo){
		.ai_family = found->address.any.sa_family,
		.ai_addr = &found->address.any,
		.ai_addrlen = socket_address_size(&found->address.any),
		.ai_next = next,
	};
	return &found->info;
}

static struct addrinfo *list_new(const char *const *texts)
{
	return *texts == NULL ? NULL
			      : info_new(ip_of(*texts), list_new(texts + 1));
}

/* libzmq calls this for numeric addresses, too. */
int getaddrinfo(const char *host, const char *service,
	const struct addrinfo *hints, struct addrinfo **out)
{
	struct ip ip;

	(void)service;
	(void)hints;
	if (ip_parse(&ip, view_text(host))) {
		*out = info_new(ip, NULL);
		return 0;
	}
	if (strcmp(host, "several.example") == 0) {
		*out = list_new(several);
		return 0;
	}
	if (strcmp(host, "slow.example") == 0) {
		pthread_mutex_lock(&slow_server);
		pthread_mutex_unlock(&slow_server);
	}
	unsigned known = address;
	struct sockaddr_in v4 = {AF_INET, 0, {htonl(known)}};
	if (known != 0)
		*out = info_new(
			socket_address_ip((struct sockaddr *)&v4), NULL);
	answered++;
	return known == 0 ? EAI_NONAME : 0;
}

void freeaddrinfo(struct addrinfo *found)
{
	while (found != NULL) {
		struct addrinfo *next = found->ai_next;
		free(found);
		found = next;
	}
}

/* Connect Alice to this host, at the port of the server's last socket. */
static struct bus_socket *connect_host(const char *host)
{
	char endpoint[128];
	struct bus_socket *socket;

	snprintf(endpoint, sizeof(endpoint), "tcp://%s%s", host,
		strrchr(fixture.bound, ':'));
	enum err err = bus_connect(fixture.buses[ALICE], &socket,
		BUS_REQUEST_CLIENT, endpoint, &fixture.pairs[SERVER].key);
	assert_int_equal(err, ERR_OK);
	return socket;
}

/* Try to connect again now, not after some seconds. Wait until the name is
 * resolved for the next attempt. */
static void try_again(struct bus_socket *socket)
{
	unsigned before = answered;

	socket->retry_at = 0;
	UNTIL(answered > before);
}

TEST(a_slow_name_delays_nobody)
{
	struct bus_socket *server = bind_reserved(BUS_REQUEST_SERVER);

	address = INADDR_LOOPBACK;
	pthread_mutex_lock(&slow_server);
	struct bus_socket *slow = connect_host("slow.example");
	round_trip(server, connect_client(ALICE, BUS_REQUEST_CLIENT),
		&fixture.pairs[ALICE].key);
	assert_false(is_up(slow));
	pthread_mutex_unlock(&slow_server);
	round_trip(server, slow, &fixture.pairs[ALICE].key);
}

TEST(a_server_moves)
{
	struct bus_socket *server = bind_reserved(BUS_REQUEST_SERVER);

	address = INADDR_LOOPBACK + 1; /* nobody listens there */
	struct bus_socket *client = connect_host("server.example");
	UNTIL(answered > 0 && !client->is_unresolved);
	address = INADDR_LOOPBACK;
	try_again(client);
	try_again(client);
	round_trip(server, client, &fixture.pairs[ALICE].key);
}

/* A machine may start before its name server. Later, the name server may stop:
 * then the last addresses are still good. */
TEST(a_name_server_comes_and_goes)
{
	struct bus_socket *server = bind_reserved(BUS_REQUEST_SERVER);

	address = 0;
	struct bus_socket *client = connect_host("server.example");
	UNTIL(!client->is_unresolved);
	assert_false(bus_link_has_address(client));
	address = INADDR_LOOPBACK;
	try_again(client);
	round_trip(server, client, &fixture.pairs[ALICE].key);

	address = 0;
	client = connect_host("server.example");
	round_trip(server, client, &fixture.pairs[ALICE].key);
}

/* ---- names with several addresses ---- */

TEST(families_alternate)
{
	static const char *const addresses[] = {"2001:db8::1", "2001:db8::2",
		"fe80::1", "2001:db8::3", "192.0.2.1", "192.0.2.1", NULL};
	static const char *const order[] = {
		"2001:db8::1", "192.0.2.1", "2001:db8::2", "2001:db8::3"};
	struct resolver_answer answer = {0};

	several = addresses;
	resolver_ask_system("several.example", &answer);
	assert_int_equal(answer.count, 4);
	for (size_t i = 0; i < answer.count; i++)
		assert_true(ip_equal(answer.addresses[i], ip_of(order[i])));
}

/* Connect to several.example. Without the attempt that begins at retry_at, only
 * turns can find the server. */
static struct bus_socket *connect_several(const char *const *addresses)
{
	several = addresses;
	struct bus_socket *client = connect_host("several.example");

	client->retry_at = INT64_MAX;
	return client;
}

/* The next socket begins with the address that has worked. */
static void assert_remembered(const char *const *addresses)
{
	struct bus_socket *client = connect_several(addresses);

	assert_true(ip_equal(client->address, ip_loopback_v4));
}

TEST(the_server_has_one_family)
{
	static const char *const addresses[] = {"::1", "127.0.0.1", NULL};
	struct bus_socket *server = bind_reserved(BUS_REQUEST_SERVER);
	struct bus_socket *client = connect_several(addresses);

	round_trip(server, client, &fixture.pairs[ALICE].key);
	assert_remembered(addresses);
}

/* A socket whose queue is full drops new connections without an answer. */
TEST(an_address_is_silent)
{
	static const char *const addresses[] = {"127.0.0.2", "127.0.0.1", NULL};
	struct bus_socket *server = bind_reserved(BUS_REQUEST_SERVER);
	union socket_address to =
		socket_address_of(ip_of("127.0.0.2"), fixture.port.number);
	int silent =
		ip_bind(ip_of("127.0.0.2"), fixture.port.number, SOCK_STREAM);
	int filler = socket(AF_INET, SOCK_STREAM, 0);

	assert_int_equal(listen(silent, 0), 0);
	assert_int_equal(connect(filler, &to.any, sizeof(to.v4)), 0);

	struct bus_socket *client = connect_several(addresses);
	UNTIL(!client->is_unresolved);
	assert_int_equal(client->turn_at - client->tried_at,
		NAME_CONNECT_TIMEOUT_MIN_MS);
	round_trip(server, client, &fixture.pairs[ALICE].key);
	assert_remembered(addresses);
	close(filler);
	close(silent);
}

TEST(another_server_has_an_address)
{
	static const char *const addresses[] = {"127.0.0.2", "127.0.0.1", NULL};
	struct bus_socket *other, *server = bind_reserved(BUS_REQUEST_SERVER);
	char at[ENDPOINT_SIZE], bound[ENDPOINT_SIZE];

	snprintf(at, sizeof(at), "tcp://127.0.0.2:%u", fixture.port.number);
	assert_int_equal(bus_bind(fixture.buses[BOB], &other,
				 BUS_REQUEST_SERVER, at, bound),
		ERR_OK);
	round_trip(
		server, connect_several(addresses), &fixture.pairs[ALICE].key);
	assert_remembered(addresses);
}

/* Listen at 127.0.0.2 and the server's port, as another program. */
static int listen_beside(void)
{
	int fd = ip_bind(ip_of("127.0.0.2"), fixture.port.number, SOCK_STREAM);

	assert_int_equal(listen(fd, 16), 0);
	return fd;
}

/* The kernel resets a connection that is closed with unread bytes. Return true
 * if there was one. */
static bool reset_next(int listener)
{
	int fd = accept(listener, NULL, NULL);
	char byte;

	if (fd < 0)
		return false;
	(void)recv(fd, &byte, 1, MSG_PEEK);
	close(fd);
	return true;
}

/* A full server resets connections. So does a forwarder without a target. */
TEST(an_address_resets_connections)
{
	static const char *const addresses[] = {"127.0.0.2", "127.0.0.1", NULL};

	bind_reserved(BUS_REQUEST_SERVER);
	int other = listen_beside();
	struct bus_socket *client = connect_several(addresses);

	UNTIL((reset_next(other), is_up(client)));
	assert_remembered(addresses);
	close(other);
}

/* libperch drops a socket before libzmq gives up its handshake. */
TEST(an_address_never_shakes_hands)
{
	static const char *const addresses[] = {"127.0.0.2", "127.0.0.1", NULL};

	bind_reserved(BUS_REQUEST_SERVER);
	int other = listen_beside();
	time_ms begun = clock_monotonic();
	struct bus_socket *client = connect_several(addresses);

	UNTIL(ip_equal(client->address, ip_loopback_v4));
	assert_in_range(clock_monotonic() - begun, 0, HANDSHAKE_MS - 1);
	assert_remembered(addresses);
	UNTIL(is_up(client));
	close(other);
}

/* libzmq tries again and again at the old address. */
TEST(another_program_gets_the_old_address)
{
	bind_reserved(BUS_REQUEST_SERVER);
	int other = listen_beside();

	address = INADDR_LOOPBACK + 1;
	struct bus_socket *client = connect_host("server.example");
	UNTIL(reset_next(other));
	address = INADDR_LOOPBACK;
	UNTIL((client->renew_at = 0, reset_next(other), is_up(client)));
	close(other);
}

/* A server starts late, and later comes back at another address of its name. */
TEST(turns_go_on)
{
	static const char *const addresses[] = {"127.0.0.1", "127.0.0.2", NULL};
	struct bus_socket *server = bind_reserved(BUS_PEER_SERVER), *client;
	char at[ENDPOINT_SIZE];

	several = addresses;
	snprintf(at, sizeof(at), "tcp://several.example:%u",
		fixture.port.number);
	bus_drop(fixture.buses[SERVER], &server);
	assert_int_equal(
		bus_connect(fixture.buses[ALICE], &client, BUS_PEER_CLIENT, at,
			&fixture.pairs[SERVER].key),
		ERR_OK);
	UNTIL(ip_equal(client->address, ip_of("127.0.0.2")));

	for (size_t i = 0; i < 2; i++) {
		snprintf(fixture.bound, sizeof(fixture.bound), "tcp://%s%s",
			addresses[i], strrchr(at, ':'));
		server = bind_again(BUS_PEER_SERVER);
		UNTIL((client->retry_at = INT64_MAX, is_up(client)));
		assert_true(ip_equal(client->address, ip_of(addresses[i])));
		bus_drop(fixture.buses[SERVER], &server);
		UNTIL(!is_up(client));
	}
}

/* The time for an address grows until it is enough for a distant server. */
TEST(connect_timeout_grows)
{
	struct server_name name = {
		.connect_timeout_ms = NAME_CONNECT_TIMEOUT_MIN_MS};

	resolver_add(&name.answer, ip_of("2001:db8::1"));
	resolver_add(&name.answer, ip_of("192.0.2.1"));
	for (size_t i = 0; i < 5; i++)
		name_note_failure(
			&name, name_first(&name), name.connect_timeout_ms);
	assert_int_equal(name.connect_timeout_ms, NAME_CONNECT_TIMEOUT_MAX_MS);
	assert_true(ip_equal(name_first(&name), ip_of("192.0.2.1")));

	name_note_success(&name, ip_of("192.0.2.1"), 600);
	assert_int_equal(name.connect_timeout_ms, 1200);

	/* Another program that is near takes no time from the server. */
	name_note_failure(&name, ip_of("2001:db8::1"), 5);
	assert_int_equal(name.connect_timeout_ms, 1200);
}
