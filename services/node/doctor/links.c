/* node/doctor/links.c -- checks the links between this node and the others.
 *
 * The nodes use them for consensus. Each node has a connection to the peer
 * address of every other one, and sends its own messages there.
 */
#include "doctor_state.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "gen/request.h"
#include "ledger/envelope.h"
#include "node/peers/links.h"

enum {
	LINK_MS = 3000,
	HANDSHAKE_MS = 10000, /* longest wait on a slow link */
	ASK_PEERS_MS = 200, /* time between two queries for the list of peers */
	LARGE_MS = 5000,    /* longest wait until a large message has arrived */
	WAIT_MS = 50,
};

/* A link from this machine to the peer address of another node. */
struct probe {
	const struct perch_peer *peer;
	struct bus_socket *socket;
	/* Bytes that had arrived before the large message, and will have when
	 * it is there. */
	uint64_t from, until;
};

struct probes {
	size_t count;
	struct probe items[PERCH_NODES_MAX];
};

/* ---- small messages: is there a link? ---- */

static void report_link(struct diagnosis *diagnosis, const struct probe *probe)
{
	/* NOLINTNEXTLINE(clang-analyzer-deadcode.DeadStores): for GCC */
	const char *why = "";
	struct doctor_attempt attempt;

	switch (bus_link_state(probe->socket)) {
	case BUS_LINK_UP:
		return;
	case BUS_LINK_REFUSED:
		why = "it rejects the key of this node. If the authority has "
		      "removed this node, stop this node; otherwise ask the "
		      "authority to add this node with perch-wallet set-node";
		break;
	case BUS_LINK_SHAKING:
		why = "its machine answers, but slowly, or the program there "
		      "is stopped. Check the network path between the two "
		      "machines (ping, mtr)";
		break;
	case BUS_LINK_DOWN:
	case BUS_LINK_FULL:
	case BUS_LINK_WRONG_SERVER:
		attempt = doctor_connect(probe->peer->peer);
		why = attempt.error != 0 ? attempt.why
					 : "another program, or a node with a "
					   "different key, answers at that "
					   "address. Correct the address";
		break;
	}

	doctor_fault(diagnosis,
		"%s answers requests, but there is no link to its peer address "
		"%s: %s",
		probe->peer->name, probe->peer->peer, why);
}

/* Connect to each node that answers requests. A second connection with this
 * node's key does not disturb the running node. */
static void open_probes(struct diagnosis *diagnosis, struct probes *probes,
	const struct perch_peers *peers)
{
	for (size_t i = 0; i < peers->peers_count; i++) {
		const struct perch_peer *peer = &peers->peers[i];
		struct probe *probe = &probes->items[probes->count];
		struct key key;
		memcpy(&key, &peer->key, sizeof(key));
		*probe = (struct probe){.peer = peer};
		if (!doctor_is_self(diagnosis, &peer->key) &&
			doctor_answer(diagnosis, &peer->key) != NULL &&
			bus_connect(perch_bus(diagnosis->client),
				&probe->socket, BUS_PEER_CLIENT, peer->peer,
				&key) == ERR_OK)
			probes->count++;
	}
}

/* Return how long to wait for the links that are not up. A handshake over a
 * slow link takes longest. */
static time_ms connect_timeout_ms(const struct probes *probes)
{
	time_ms longest = 0;
	for (size_t i = 0; i < probes->count; i++) {
		enum bus_link link = bus_link_state(probes->items[i].socket);
		if (link == BUS_LINK_SHAKING)
			return HANDSHAKE_MS;
		if (link != BUS_LINK_UP)
			longest = LINK_MS;
	}
	return longest;
}

static void check_connections(
	struct diagnosis *diagnosis, const struct probes *probes)
{
	time_ms begun = clock_monotonic(), left;
	while ((left = begun + connect_timeout_ms(probes) - clock_monotonic()) >
		0)
		bus_wait(perch_bus(diagnosis->client), NULL, NULL, 0, -1, NULL,
			left);
	for (size_t i = 0; i < probes->count; i++)
		report_link(diagnosis, &probes->items[i]);
}

/* ---- large messages: do they arrive? ---- */

/* Make a message of some kilobytes: a list of peers that only has this node
 * itself, again and again. Other nodes ignore what a node says about itself. */
static size_t make_large(const struct diagnosis *diagnosis,
	const struct perch_peers *known, uint8_t out[BUS_FRAME_MAX])
{
	static struct peers peers;
	static uint8_t body[ENVELOPE_BODY_BYTES_MAX];

	for (size_t i = 0; i < known->peers_count; i++) {
		const struct perch_peer *own = &known->peers[i];
		if (!doctor_is_self(diagnosis, &own->key))
			continue;
		peers.peers_count =
			sizeof(peers.peers) / sizeof(peers.peers[0]);
		for (size_t j = 0; j < peers.peers_count; j++)
			peers.peers[j] = (struct peer_entry){
				.key = diagnosis->self.key,
				.name = view_text(own->name),
				.role = own->role,
				.request = view_text(own->request),
				.publish = view_text(own->publish),
				.peer = view_text(own->peer),
			};
	}

	size_t size = peers_encode(body, sizeof(body), &peers);
	CHECK(size > 0);
	return envelope_build(out, BUS_FRAME_MAX, MESSAGE_PEERS,
		view_of(body, size), &diagnosis->self,
		&diagnosis->genesis.network);
}

/* True if the message has arrived, or cannot any more. */
static bool is_done(const struct probe *probe)
{
	struct bus_traffic traffic = bus_link_traffic(probe->socket);
	return traffic.arrived >= probe->until || traffic.loses_large ||
	       bus_link_state(probe->socket) != BUS_LINK_UP;
}

static size_t count_pending(const struct probes *probes)
{
	size_t count = 0;
	for (size_t i = 0; i < probes->count; i++)
		count += !is_done(&probes->items[i]);
	return count;
}

static void send_large(struct probe *probe, struct view frame)
{
	uint64_t arrived = bus_link_traffic(probe->socket).arrived;
	if (bus_link_state(probe->socket) == BUS_LINK_UP &&
		bus_send(probe->socket, &frame, 1) == ERR_OK) {
		probe->from = arrived;
		probe->until = arrived + frame.size;
	}
}

static void report_large(struct diagnosis *diagnosis, const struct probe *probe)
{
	struct bus_traffic traffic = bus_link_traffic(probe->socket);
	if (traffic.arrived >= probe->until ||
		bus_link_state(probe->socket) != BUS_LINK_UP)
		return;

	if (traffic.arrived < probe->from + traffic.packet_size)
		doctor_fault(diagnosis,
			"packets of %u bytes are lost on the way to %s, but "
			"smaller packets arrive. %s",
			traffic.packet_size, probe->peer->name,
			links_lossy_text);
	else
		doctor_fault(diagnosis,
			"the link to %s is too slow: a message of %llu bytes "
			"takes more than %d s. Check its bandwidth and packet "
			"loss (mtr)",
			probe->peer->name,
			(unsigned long long)(probe->until - probe->from),
			LARGE_MS / 1000);
}

/* Send a message of some kilobytes on each link. The kernel reports how much of
 * it has arrived. */
static void check_large(struct diagnosis *diagnosis, struct probes *probes,
	const struct perch_peers *peers)
{
	static uint8_t bytes[BUS_FRAME_MAX];
	time_ms until = clock_monotonic() + LARGE_MS;
	struct view frame = view_of(bytes, make_large(diagnosis, peers, bytes));
	for (size_t i = 0; i < probes->count; i++)
		send_large(&probes->items[i], frame);
	while (count_pending(probes) > 0 && clock_monotonic() < until)
		bus_wait(perch_bus(diagnosis->client), NULL, NULL, 0, -1, NULL,
			WAIT_MS);
	for (size_t i = 0; i < probes->count; i++)
		report_large(diagnosis, &probes->items[i]);
}

/* ---- messages from the others ---- */

/* Get the list of peers from this node or, if that is down, from another. */
static bool ask_peers(
	struct diagnosis *diagnosis, size_t self, struct perch_peers *out)
{
	struct perch_event event = {0};
	uint64_t request;
	if (diagnosis->runs)
		perch_prefer(diagnosis->client, self);
	if (perch_ask_peers(diagnosis->client, &request) != PERCH_OK)
		return false;
	while (event.request != request)
		perch_next(diagnosis->client, &event, -1);
	if (event.type != PERCH_EVENT_PEERS)
		return false;
	*out = *event.peers;
	return !diagnosis->runs || event.node == (int)self;
}

/* True if this node runs, but its messages do not reach the node that has sent
 * the list of peers. A node that recovers counts as down there. */
static bool is_silent(
	const struct diagnosis *diagnosis, const struct perch_peer *peer)
{
	const struct perch_node_status *status =
		doctor_answer(diagnosis, &peer->key);
	return !peer->up && !doctor_is_self(diagnosis, &peer->key) &&
	       status != NULL && !doctor_recovers(status);
}

static size_t count_silent(
	const struct diagnosis *diagnosis, const struct perch_peers *peers)
{
	size_t count = 0;
	for (size_t i = 0; i < peers->peers_count; i++)
		count += is_silent(diagnosis, &peers->peers[i]);
	return count;
}

static void report_silent(struct diagnosis *diagnosis,
	const struct perch_peers *peers, const char *endpoint)
{
	for (size_t i = 0; i < peers->peers_count; i++) {
		if (is_silent(diagnosis, &peers->peers[i]))
			doctor_fault(diagnosis,
				"%s is up, but this node receives nothing from "
				"it. Run perch-node doctor on that node's "
				"machine to test the connection to %s",
				peers->peers[i].name, endpoint);
	}
}

/* Check that the messages of the other nodes reach this one. Nodes send each
 * other a hello once a second, so a link may need a moment. */
static void check_silent(
	struct diagnosis *diagnosis, size_t self, struct perch_peers *peers)
{
	time_ms until = clock_monotonic() + LINK_MS;
	const struct perch_peer *own = peers->peers;
	struct perch_event event;

	while (count_silent(diagnosis, peers) > 0 &&
		clock_monotonic() < until) {
		perch_next(diagnosis->client, &event, ASK_PEERS_MS);
		if (!ask_peers(diagnosis, self, peers))
			return;
	}

	if (count_silent(diagnosis, peers) == 0)
		return;

	while (!doctor_is_self(diagnosis, &own->key))
		own++; /* this node has named itself in its list */
	if (doctor_connect(own->peer).error == ECONNREFUSED)
		doctor_fault(diagnosis,
			"this node does not listen at %s, where the other "
			"nodes try to connect. Correct its setting listen, or "
			"its address in the ledger (perch-wallet set-node)",
			own->peer);
	else
		report_silent(diagnosis, peers, own->peer);
}

/* Report the nodes that lose large packets on the way to another one. */
static void check_reports(struct diagnosis *diagnosis)
{
	for (size_t i = 0; i < diagnosis->network->node_count; i++) {
		const struct perch_node_status *status = &diagnosis->answers[i];
		if (!diagnosis->answered[i] || status->chains_count == 0)
			continue;

		uint64_t size =
			perch_status_number(status->chains, "lost_packets");
		if (size == 0)
			continue;
		doctor_fault(diagnosis,
			"a few seconds ago, packets of %llu bytes were lost on "
			"the way from %s to another node. %s",
			(unsigned long long)size,
			diagnosis->network->nodes[i].name, links_lossy_text);
	}
}

void doctor_check_links(struct diagnosis *diagnosis, size_t self)
{
	struct probes probes = {0};
	struct perch_peers peers;
	unsigned faults = diagnosis->faults;
	bool answered = false;

	for (size_t i = 0; i < diagnosis->network->node_count; i++)
		answered |= diagnosis->answered[i];
	if (!answered || !ask_peers(diagnosis, self, &peers))
		return;

	open_probes(diagnosis, &probes, &peers);
	check_connections(diagnosis, &probes);
	/* While this node is down, a message with its key would let the others
	 * believe that it is up. */
	if (diagnosis->runs)
		check_large(diagnosis, &probes, &peers);

	for (size_t i = 0; i < probes.count; i++)
		bus_drop(perch_bus(diagnosis->client), &probes.items[i].socket);

	if (diagnosis->faults == faults)
		check_reports(diagnosis);
	if (diagnosis->runs && diagnosis->faults == faults)
		check_silent(diagnosis, self, &peers);
}
