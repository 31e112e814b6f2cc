/* tests/unit/bus_names.c -- connections to servers that have host names. A
 * replaced getaddrinfo lets a name be slow, move, or appear later.
 */
#include "bus_fixture.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>

#include "base/check.h"

AROUND_EACH(set_up, tear_down);

static pthread_mutex_t slow_server = PTHREAD_MUTEX_INITIALIZER;
static atomic_uint address; /* the address of each name; 0: none */
static atomic_uint answered;

/* libzmq calls this for numeric addresses, too. */
int getaddrinfo(const char *host, const char *service,
	const struct addrinfo *hints, struct addrinfo **out)
{
	struct {
		struct addrinfo info;
		struct sockaddr_in address;
	} *found = calloc(1, sizeof(*found));

	(void)service;
	(void)hints;
	CHECK(found != NULL);
	found->address.sin_family = AF_INET;
	found->info = (struct addrinfo){
		.ai_family = AF_INET,
		.ai_addr = (struct sockaddr *)&found->address,
		.ai_addrlen = sizeof(found->address),
	};
	*out = &found->info;
	if (inet_pton(AF_INET, host, &found->address.sin_addr) == 1)
		return 0;
	if (strcmp(host, "slow.example") == 0) {
		pthread_mutex_lock(&slow_server);
		pthread_mutex_unlock(&slow_server);
	}
	unsigned known = address;
	found->address.sin_addr.s_addr = htonl(known);
	if (known == 0)
		free(found);
	answered++;
	return known == 0 ? EAI_NONAME : 0;
}

void freeaddrinfo(struct addrinfo *found)
{
	free(found);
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
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);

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
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);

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
	struct bus_socket *server = bind_server(BUS_REQUEST_SERVER);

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
