/* tests/bench/subscribe.c -- perch-subscribe: makes many connections to one
 * node, each with the topics to which perch-observer subscribes.
 *
 * All of them are in one process that reads every 20 ms and decodes nothing. So
 * a benchmark measures what observers cost the node, not what they need
 * themselves.
 *
 * Prints "connected" when all connections are up. Ends with its standard input,
 * and then prints the number of messages that each connection has received at
 * least.
 */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <perch/client.h>

#include "base/check.h"
#include "bus/bus.h"
#include "client/convert.h"
#include "clock/clock.h"
#include "service/options.h"
#include "service/process.h"

enum { READ_MS = 20 };

static struct setting settings[] = {
	{"genesis", "FILE", "the network", NULL, true},
	{"node", "NAME", "the node", NULL, true},
	{"connections", "N", "number of connections (100)", "100"},
	{0},
};

struct subscriber {
	struct bus_socket *socket;
	uint64_t messages;
};

static const struct perch_node *find_node(
	const struct perch_network *network, const char *name)
{
	for (size_t i = 0; i < network->node_count; i++) {
		if (strcmp(network->nodes[i].name, name) == 0)
			return &network->nodes[i];
	}
	return NULL;
}

static void subscribe(
	struct bus *bus, struct subscriber *new, const struct perch_node *node)
{
	struct key key = write_key(&node->key);
	enum err err = bus_connect(
		bus, &new->socket, BUS_SUBSCRIBE, node->publish, &key);
	CHECK(err == ERR_OK);
	bus_subscribe(new->socket, "block");
	bus_subscribe(new->socket, "chain");
	bus_subscribe(new->socket, "status");
}

/* Read all messages that wait. */
static void receive(struct subscriber *subscriber)
{
	struct bus_message message;
	while (bus_receive(subscriber->socket, &message) != ERR_TIMEOUT)
		subscriber->messages++;
}

/* Read until standard input ends. */
static void run(struct bus *bus, struct subscriber *subscribers, size_t count)
{
	bool connected = false, ended = false;
	while (!ended) {
		size_t up = 0;
		bus_wait(bus, NULL, NULL, 0, STDIN_FILENO, &ended, READ_MS);
		for (size_t i = 0; i < count; i++) {
			receive(&subscribers[i]);
			up += bus_link_state(subscribers[i].socket) ==
			      BUS_LINK_UP;
		}
		if (!connected && up == count) {
			connected = true;
			puts("connected");
			fflush(stdout);
		}
	}
}

int main(int argc, char **argv)
{
	struct options given = {
		.program = "perch-subscribe",
		.doc = "Subscribe to a node many times.",
		.settings = settings,
	};
	static struct subscriber subscribers[BUS_SOCKETS_MAX];
	static struct perch_network network;
	char why[PERCH_WHY_MAX];
	struct keypair pair;
	struct bus *bus;

	options_read(&given, argc, argv);
	size_t count =
		options_number(&given, "connections", 1, BUS_SOCKETS_MAX);

	if (perch_genesis_read(options_text(&given, "genesis"), &network,
		    why) != PERCH_OK) {
		fprintf(stderr, "perch-subscribe: %s\n", why);
		return 2;
	}
	const struct perch_node *node =
		find_node(&network, options_text(&given, "node"));
	if (node == NULL)
		options_refuse(&given, "node", "the genesis has no such node");

	crypto_start();
	limits_set();
	keypair_from_seed(&pair, (const uint8_t[32]){1});
	CHECK(bus_open(&bus, &pair) == ERR_OK);

	for (size_t i = 0; i < count; i++)
		subscribe(bus, &subscribers[i], node);
	run(bus, subscribers, count);

	uint64_t fewest = subscribers[0].messages;
	for (size_t i = 0; i < count; i++)
		fewest = subscribers[i].messages < fewest
				 ? subscribers[i].messages
				 : fewest;
	printf("%llu\n", (unsigned long long)fewest);

	bus_close(&bus);
	return 0;
}
