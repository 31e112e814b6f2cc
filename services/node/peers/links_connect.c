/* node/peers/links_connect.c -- connect to members, and find the nearest one.
 */
#include "links.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "service/log.h"

struct peer *links_find(struct links *links, const struct key *key)
{
	for (size_t i = 0; i < links->count; i++) {
		if (key_equal(&links->items[i]->key, key))
			return links->items[i];
	}
	return NULL;
}

/* ---- connecting to one member ---- */

/* True if this node is connected to another member at this address, so `peer`
 * cannot be there. */
static bool is_taken(const struct links *links, const struct peer *peer,
	const char *endpoint)
{
	for (size_t i = 0; i < links->count; i++) {
		const struct peer *other = links->items[i];
		if (other != peer && other->reached &&
			strcmp(other->address, endpoint) == 0)
			return true;
	}
	return false;
}

static bool next_address(const struct links *links, struct peer *peer,
	char endpoint[ENDPOINT_SIZE])
{
	do {
		if (!address_book_next(&links->finder->address_book, &peer->key,
			    peer->name, &peer->cursor, endpoint))
			return false;
	} while (is_taken(links, peer, endpoint));
	return true;
}

/* Return why a member is not reached, and the fix. tried: at least one address
 * was tried. */
static const char *unreached_text(const struct peer *peer, bool tried)
{
	if (peer->refuses)
		return "it rejects the key of this node. If the authority has "
		       "removed this node, stop this node; otherwise ask the "
		       "authority to add this node with perch-wallet set-node";
	if (peer->hangs)
		return "its machine answers, but the handshake times out; the "
		       "node is stopped or overloaded, or the network delay "
		       "exceeds 500 ms";
	if (tried)
		return "no node with its key answers at any known address; "
		       "check that the node is running and that its peer port "
		       "is open, or give another address with --peer";
	return "its address is unknown; give it with --peer";
}

/* Log a warning once if a member is not reached for LINKS_WARN_MS. */
static void warn_unreached(
	const struct links *links, struct peer *peer, bool tried, time_ms now)
{
	if (peer->lost_at == 0)
		peer->lost_at = now;
	if (peer->warned || now < peer->lost_at + LINKS_WARN_MS)
		return;
	peer->warned = true;

	const char *why = address_book_route_fault(
		&links->finder->address_book, &peer->key, peer->name);
	log_warn("discover", "cannot reach %s: %s", peer->name,
		why != NULL ? why : unreached_text(peer, tried));
}

static void connect_to(
	struct links *links, struct peer *peer, const char *endpoint)
{
	struct bus_socket *socket = NULL;
	if (peer->socket != NULL && strcmp(peer->address, endpoint) == 0)
		return; /* same address: the bus reconnects by itself */
	bus_drop(links->bus, &peer->socket);
	peer->greeted_on = 0;
	snprintf(peer->address, sizeof(peer->address), "%s", endpoint);
	enum err err = bus_connect(links->bus, &socket, BUS_PEER_CLIENT,
		peer->address, &peer->key);
	if (err == ERR_OK)
		peer->socket = socket;
	else
		log_warn("discover", "cannot connect to %s at %s: %s",
			peer->name, peer->address, err_text(err));
}

static void try_next_address(
	struct links *links, struct peer *peer, time_ms now)
{
	char endpoint[ENDPOINT_SIZE];
	bool found = next_address(links, peer, endpoint);

	/* The member may have moved. */
	address_book_hurry(&links->finder->address_book, &peer->key, peer->name,
		now + FINDER_RETRY_MS);
	peer->next_at = now + LINKS_TRY_MS;

	if (!found && peer->cursor > 0) {
		warn_unreached(links, peer, peer->socket != NULL, now);
		peer->cursor = 0;
		found = next_address(links, peer, endpoint);
	}
	if (!found) {
		warn_unreached(links, peer, false, now);
		return;
	}

	peer->source = address_book_source(peer->cursor);
	log_debug("discover", "looking for %s at %s, from %s", peer->name,
		endpoint, address_source_text(peer->source));
	connect_to(links, peer, endpoint);
}

static void on_reached(struct peer *peer)
{
	peer->reached = true;
	peer->unsaved = true;
	peer->warned = false;
	log_info("discover", "reached %s at %s, from %s", peer->name,
		peer->address, address_source_text(peer->source));
}

static void on_lost(struct peer *peer, time_ms now)
{
	peer->reached = false;
	peer->recovers = true;
	peer->received_at = 0; /* The peer is down until it sends again. */
	peer->lost_at = now;
	peer->rtt_us = 0;
	peer->next_at = now + LINKS_TRY_MS;
	peer->cursor = 0; /* try all known addresses again */
	log_info("discover", "lost the connection to %s at %s", peer->name,
		peer->address);
}

static void disconnect(struct links *links, struct peer *peer)
{
	bus_drop(links->bus, &peer->socket);
	peer->reached = false;
	peer->address[0] = '\0';
	peer->cursor = 0;
	peer->next_at = 0;
}

/* Return how long to try an address. If it refuses this node, wait longer: the
 * member may admit it a moment later. Then try other addresses, because another
 * node may use this one now. */
static time_ms time_to_try(enum bus_link link)
{
	if (link == BUS_LINK_REFUSED)
		return LINKS_REFUSED_MS;
	return link == BUS_LINK_SHAKING ? LINKS_SHAKING_MS : LINKS_TRY_MS;
}

static void check_link(struct links *links, struct peer *peer, time_ms now)
{
	enum bus_link link = peer->socket == NULL
				     ? BUS_LINK_DOWN
				     : bus_link_state(peer->socket);

	if (link == BUS_LINK_UP) {
		peer->refuses = false;
		if (!peer->reached)
			on_reached(peer);
		return;
	}

	if (peer->reached)
		on_lost(peer, now);
	if (now < peer->next_at - LINKS_TRY_MS + time_to_try(link))
		return;

	peer->refuses = link == BUS_LINK_REFUSED;
	peer->hangs = link == BUS_LINK_SHAKING;
	try_next_address(links, peer, now);
}

/* ---- links that lose large packets ---- */

const char links_lossy_text[] =
	"A tunnel or VPN with a smaller MTU drops these packets. Set the MTU "
	"of both machines to that of the tunnel, or enable MTU probing on "
	"both: sysctl -w net.ipv4.tcp_mtu_probing=2";

void links_watch_packets(struct links *links, time_ms now)
{
	for (size_t i = 0; i < links->count; i++) {
		struct peer *peer = links->items[i];
		struct bus_traffic traffic = {0};
		if (peer->reached)
			traffic = bus_link_traffic(peer->socket);
		if (!traffic.loses_large)
			continue;

		if (now >= peer->lossy_until)
			log_warn("link",
				"packets of %u bytes are lost on the way to "
				"%s, but smaller packets arrive. %s",
				traffic.packet_size, peer->name,
				links_lossy_text);
		peer->lost_size = traffic.packet_size;
		peer->lossy_until = now + LINKS_LOSSY_MS;
	}
}

uint32_t links_lost_packets(const struct links *links, time_ms now)
{
	for (size_t i = 0; i < links->count; i++) {
		if (now < links->items[i]->lossy_until)
			return links->items[i]->lost_size;
	}
	return 0;
}

/* ---- the nearest member ---- */

struct peer *links_nearest(struct links *links)
{
	return links->learner && links->has_nearest
		       ? links_find(links, &links->nearest)
		       : NULL;
}

void links_keep(struct links *links, const struct key *key, time_ms now)
{
	struct peer *peer = links->learner ? links_find(links, key) : NULL;
	if (peer == NULL)
		return;
	if (peer->keep_until <= now)
		links->check_at = 0;
	peer->keep_until = now + LINKS_KEEP_MS;
}

static void measure(struct links *links, time_ms now)
{
	links->measure_until = now + LINKS_MEASURE_MS;
	links->measure_at = now + LINKS_MEASURE_AGAIN_MS;
	links->ping_at = now;
	for (size_t i = 0; i < links->count; i++)
		links->items[i]->rtt_us = 0;
}

/* Choose the member with the shortest round trip. Each member's shortest sample
 * counts: the longer ones include time spent on other work. */
static void choose_nearest(struct links *links, time_ms now)
{
	struct peer *best = NULL;

	for (size_t i = 0; i < links->count; i++) {
		struct peer *peer = links->items[i];
		if (peer->reached && peer->rtt_us > 0 &&
			(best == NULL || peer->rtt_us < best->rtt_us))
			best = peer;
	}

	if (best == NULL) { /* no member has answered a ping */
		links->measure_until = now + LINKS_MEASURE_MS;
		return;
	}

	links->measure_until = 0;
	if (!links->has_nearest || !key_equal(&links->nearest, &best->key))
		log_info("discover",
			"the nearest member is %s, with a round-trip time of "
			"%llu us",
			best->name, (unsigned long long)best->rtt_us);
	links->has_nearest = true;
	links->nearest = best->key;
}

static void keep_nearest(struct links *links, time_ms now)
{
	const struct peer *nearest = links_nearest(links);
	bool lost =
		nearest == NULL ||
		(!nearest->reached && now >= nearest->lost_at + LINKS_LOST_MS);
	if (links->measure_until == 0 && (lost || now >= links->measure_at))
		measure(links, now);
	else if (links->measure_until != 0 && now >= links->measure_until)
		choose_nearest(links, now);
}

static bool is_needed(struct links *links, const struct peer *peer, time_ms now)
{
	return !links->learner || links->measure_until != 0 ||
	       now < peer->keep_until || peer == links_nearest(links);
}

void links_pong(struct links *links, struct peer *peer, uint64_t round)
{
	if (round == 0 || round != peer->pinged_us)
		return;
	uint64_t took = clock_monotonic_us() - round + 1;
	peer->pinged_us = 0;
	if (peer->rtt_us == 0 || took < peer->rtt_us)
		peer->rtt_us = took;
	else if (links->measure_until == 0)
		peer->rtt_us += (took - peer->rtt_us) / 8;
}

time_ms links_round_trip(const struct links *links, size_t count)
{
	uint64_t times[LINKS_MAX]; /* sorted */
	size_t known = 0;
	for (size_t i = 0; i < links->count; i++) {
		const struct peer *peer = links->items[i];
		if (peer->role != MEMBER_VOTER || peer->rtt_us == 0)
			continue;
		size_t at = known++;
		for (; at > 0 && times[at - 1] > peer->rtt_us; at--)
			times[at] = times[at - 1];
		times[at] = peer->rtt_us;
	}
	return count == 0 || known < count ? 0
					   : (time_ms)times[count - 1] / 1000;
}

void links_connect(struct links *links, time_ms now)
{
	if (links->learner)
		keep_nearest(links, now);
	else
		links->measure_until = 0;
	for (size_t i = 0; i < links->count; i++) {
		struct peer *peer = links->items[i];
		if (is_needed(links, peer, now))
			check_link(links, peer, now);
		else if (peer->socket != NULL)
			disconnect(links, peer);
	}
}
