/* node/peers/links.c -- the table of members, and the messages sent to them. */
#include "links.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "clock/clock.h"
#include "gen/peer.h"
#include "gen/request.h"
#include "ledger/envelope.h"
#include "members.h"
#include "service/log.h"

void links_init(struct links *links, struct bus *bus,
	const struct keypair *self, const struct hash *network,
	struct finder *finder)
{
	memset(links, 0, sizeof(*links));
	links->bus = bus;
	links->self = self;
	links->network = *network;
	links->finder = finder;
	links->joining = true;
	links->learner = true;
}

/* ---- the table of members ---- */

static void copy_text(char *out, size_t size, struct view text)
{
	CHECK(text.size < size);
	memcpy(out, text.data, text.size);
	out[text.size] = '\0';
}

static void drop(struct links *links, size_t index)
{
	struct peer *peer = links->items[index];
	static const enum address_source learnt[] = {
		ADDRESS_SAVED, ADDRESS_GENESIS, ADDRESS_PEERS};
	bus_drop(links->bus, &peer->socket);
	/* A former member's subscriptions must pass the admission again. */
	if (peer->leaves_at != 0)
		bus_revoke_key(links->bus, &peer->key);
	for (size_t i = 0; i < sizeof(learnt) / sizeof(learnt[0]); i++)
		address_book_remove_key(
			&links->finder->address_book, learnt[i], &peer->key);
	free(peer);
	links->items[index] = links->items[--links->count];
}

/* Make room for one more member: if the table is full, drop a node that is not
 * in the ledger yet. False if there is no such node. */
static bool make_room(struct links *links)
{
	for (size_t i = 0; links->count == LINKS_MAX && i < LINKS_MAX; i++) {
		if (links->items[i]->vouched) {
			drop(links, i);
			break;
		}
	}
	return links->count < LINKS_MAX;
}

static struct peer *add(struct links *links, const struct key *key)
{
	enum err err = bus_add_key(links->bus, key);
	if (err != ERR_OK) {
		log_warn("peer", "a member's key cannot be used: %s",
			err_text(err));
		return NULL;
	}
	struct peer *peer = calloc(1, sizeof(*peer));
	CHECK(peer != NULL);
	peer->key = *key;
	peer->recovers = true;
	links->items[links->count++] = peer;
	return peer;
}

/* Copy a member's record to its entry in the table, which is added if it is
 * missing. Return the entry, or NULL: the member is this node, or there is no
 * room. */
static struct peer *update_peer(
	struct links *links, const struct record_node *node)
{
	char why[200];
	struct peer *peer = links_find(links, &node->key);

	if (key_equal(&node->key, &links->self->key))
		return NULL;
	if (peer == NULL && make_room(links))
		peer = add(links, &node->key);
	if (peer == NULL)
		return NULL;

	bool moved = !view_equal(node->peer, view_text(peer->endpoint));
	peer->role = (uint8_t)node->role;
	peer->vouched = false;
	peer->proved_height = 0;
	peer->leaves_at = 0;
	copy_text(peer->name, sizeof(peer->name), node->name);
	copy_text(peer->endpoint, sizeof(peer->endpoint), node->peer);
	copy_text(peer->request, sizeof(peer->request), node->request);
	copy_text(peer->publish, sizeof(peer->publish), node->publish);

	if (!moved)
		return peer;
	enum err err = finder_replace_address(
		links->finder, ADDRESS_GENESIS, &peer->key, node->peer, why);
	if (err == ERR_CONFIG || err == ERR_FULL)
		log_warn("discover",
			"the ledger's address of %s cannot be used: %s",
			peer->name, err == ERR_FULL ? err_text(err) : why);
	return peer;
}

static bool stays(const struct links *links, const struct peer *peer,
	const struct state *state)
{
	struct record_node node;
	return (state_node(state, &peer->key, &node) && node.role != 0) ||
	       (peer->vouched && links->joining) ||
	       peer->proved_height > state_height(state);
}

void links_update(struct links *links, const struct state *state)
{
	struct record_node node;

	links->joining =
		!state_node(state, &links->self->key, &node) || node.role == 0;
	links->learner = links->joining || node.role != 2;

	for (size_t i = links->count; i-- > 0;) {
		struct peer *peer = links->items[i];
		if (stays(links, peer, state) || peer->leaves_at != 0)
			continue;
		if (peer->vouched) {
			drop(links, i);
			continue;
		}
		peer->role = 0;
		peer->leaves_at = clock_monotonic() + LINKS_LEAVE_MS;
	}

	for (size_t i = 0; i < state_node_count(state); i++) {
		state_node_at(state, i, &node);
		/* Admit this node's own key, too: `doctor` connects with it. */
		enum err err = bus_add_key(links->bus, &node.key);
		if (err != ERR_OK)
			log_warn("peer", "the key of a node cannot be used: %s",
				err_text(err));
		else if (node.role != 0)
			update_peer(links, &node);
	}

	links->check_at = 0;
}

void links_add_proved(
	struct links *links, const struct op_set_node *node, uint64_t height)
{
	struct record_node record = members_record(node);
	struct peer *peer = update_peer(links, &record);
	if (peer != NULL)
		peer->proved_height = height;
}

/* True if this member may name one more node that is not in the ledger yet.
 * Without this limit, a lying member could fill the table. */
static bool may_vouch(const struct links *links, const struct key *by)
{
	size_t count = 0;
	for (size_t i = 0; i < links->count; i++) {
		const struct peer *peer = links->items[i];
		count += peer->vouched && key_equal(&peer->vouched_by, by);
	}
	return count < LINKS_VOUCHED_MAX && links->count < LINKS_MAX;
}

struct peer *links_add_vouched(struct links *links, const char *by_name,
	const struct key *by, const struct peer_entry *entry)
{
	struct peer *peer = links_find(links, &entry->key);
	if (peer != NULL || !links->joining || entry->role == 0 ||
		key_equal(&entry->key, &links->self->key) ||
		!may_vouch(links, by))
		return peer;

	peer = add(links, &entry->key);
	if (peer == NULL)
		return NULL;

	peer->vouched = true;
	peer->vouched_by = *by;
	peer->role = (uint8_t)entry->role;
	copy_text(peer->name, sizeof(peer->name), entry->name);
	copy_text(peer->request, sizeof(peer->request), entry->request);
	copy_text(peer->publish, sizeof(peer->publish), entry->publish);
	log_info("discover", "%s announced the node %s", by_name, peer->name);
	return peer;
}

void links_add_address(struct links *links, const struct peer *by,
	const struct peer_entry *entry)
{
	char why[200];

	if (!links->finder->uses[ADDRESS_PEERS])
		return;

	struct peer *peer;
	if (by->vouched)
		peer = links_find(links, &entry->key);
	else
		peer = links_add_vouched(links, by->name, &by->key, entry);
	if (peer == NULL)
		return;

	enum err err = finder_add_address(
		links->finder, ADDRESS_PEERS, &entry->key, entry->peer, why);
	if (err == ERR_CONFIG)
		log_warn("discover",
			"%s announced an unusable address for %s: %s; correct "
			"that node's entry in the ledger (perch-wallet "
			"set-node)",
			by->name, peer->name, why);
}

void links_close(struct links *links)
{
	while (links->count > 0)
		drop(links, links->count - 1);
}

bool links_is_up(const struct peer *peer, time_ms now)
{
	return peer->received_at != 0 && now - peer->received_at < PEER_UP_MS;
}

size_t links_up(const struct links *links, time_ms now)
{
	size_t up = 0;
	for (size_t i = 0; i < links->count; i++)
		up += links_is_up(links->items[i], now);
	return up;
}

bool links_any_reached(const struct links *links)
{
	bool reached = false;
	for (size_t i = 0; i < links->count; i++)
		reached = reached || links->items[i]->reached;
	return reached;
}

bool links_all_refuse(const struct links *links)
{
	bool refused = false;
	for (size_t i = 0; i < links->count; i++)
		refused = refused || links->items[i]->refuses;
	return refused && !links_any_reached(links);
}

bool links_any_greets(const struct links *links, time_ms now)
{
	for (size_t i = 0; i < links->count; i++) {
		time_ms hello_at = links->items[i]->hello_at;
		if (hello_at != 0 && now - hello_at < PEER_UP_MS)
			return true;
	}
	return false;
}

/* ---- send messages to members ---- */

static void send_to(struct links *links, struct peer *peer,
	enum message_type type, struct view body);

/* The texts in a node's hello. Its other members are those of a client's. */
#define CLOCK_FEATURE "clock-"
#define RECOVERS_FEATURE "recovers"

static void send_hello(struct links *links, struct peer *peer)
{
	char clock[33];
	struct hello hello = {
		.wire_version = WIRE_VERSION,
		.release = view_text(PERCH_RELEASE),
		.network = links->network,
		.key = links->self->key,
		.features_count = 1,
	};
	snprintf(clock, sizeof(clock), CLOCK_FEATURE "%lld",
		(long long)clock_wall());
	hello.features[0] = view_text(clock);
	if (links->recovers)
		hello.features[hello.features_count++] =
			view_text(RECOVERS_FEATURE);
	uint8_t body[512];
	size_t size = hello_encode(body, sizeof(body), &hello);
	CHECK(size > 0);
	send_to(links, peer, MESSAGE_HELLO, view_of(body, size));
}

/* Send the first messages of a new connection. The peer ignores this node until
 * it has accepted its `hello`. Then it gets its own newest signature: if its
 * disk was rolled back, it must see that before it copies the missing blocks
 * (replica/rollback.c). */
static void greet(struct links *links, struct peer *peer)
{
	uint8_t message[PRECOMMIT_BYTES_MAX];
	uint32_t connection = bus_link_count(peer->socket);
	if (peer->greeted_on == connection)
		return;
	peer->greeted_on = connection;
	send_hello(links, peer);

	if (peer->last_signed.statement.height == 0)
		return;
	size_t size = vote_to_bytes(message, &peer->last_signed);
	send_to(links, peer, MESSAGE_PRECOMMIT, view_of(message, size));
}

static void send_to(struct links *links, struct peer *peer,
	enum message_type type, struct view body)
{
	uint8_t bytes[BUS_FRAME_MAX];

	if (peer->socket == NULL ||
		bus_link_state(peer->socket) != BUS_LINK_UP) {
		peer->dropped++;
		return;
	}
	greet(links, peer);
	size_t size = envelope_build(
		bytes, sizeof(bytes), type, body, links->self, &links->network);
	CHECK(size > 0);

	struct view frame = view_of(bytes, size);
	if (bus_send(peer->socket, &frame, 1) != ERR_OK) {
		peer->dropped++;
		return;
	}

	links->sent++;
	links->sent_bytes += size;
}

void links_send(struct links *links, const struct key *to,
	enum message_type type, struct view body)
{
	struct peer *peer = links_find(links, to);
	if (peer != NULL)
		send_to(links, peer, type, body);
}

static void flush(struct links *links, struct peer *peer)
{
	struct forward forward = {
		.chain = peer->forward_chain,
		.txs_count = peer->forward_count,
	};
	uint8_t body[ENVELOPE_BODY_BYTES_MAX];
	if (peer->forward_count == 0)
		return;
	memcpy(forward.txs, peer->forwards,
		peer->forward_count * sizeof(forward.txs[0]));
	size_t size = forward_encode(body, sizeof(body), &forward);
	CHECK(size > 0);
	send_to(links, peer, MESSAGE_FORWARD, view_of(body, size));
	peer->forward_count = 0;
	peer->forward_used = 0;
}

void links_forward(struct links *links, uint8_t chain, const struct key *to,
	struct view tx)
{
	struct peer *peer = links_find(links, to);
	enum { ROOM = ENVELOPE_BODY_BYTES_MAX - 256 * 3 - 8 };
	if (peer == NULL)
		return;
	if (peer->forward_count == 256 || peer->forward_chain != chain ||
		peer->forward_used + tx.size > ROOM)
		flush(links, peer);
	peer->forward_chain = chain;
	uint8_t *at = peer->forward_bytes + peer->forward_used;
	memcpy(at, tx.data, tx.size);
	peer->forwards[peer->forward_count++] = view_of(at, tx.size);
	peer->forward_used += tx.size;
}

void links_flush(struct links *links)
{
	for (size_t i = 0; i < links->count; i++)
		flush(links, links->items[i]);
}

void links_read_features(struct peer *peer, const struct hello *hello)
{
	size_t begin = strlen(CLOCK_FEATURE);
	peer->hello_at = clock_monotonic();
	peer->recovers = false;
	for (size_t i = 0; i < hello->features_count; i++) {
		char text[33] = "", *end;
		const struct view *feature = &hello->features[i];

		memcpy(text, feature->data, feature->size);
		peer->recovers |= strcmp(text, RECOVERS_FEATURE) == 0;
		if (strncmp(text, CLOCK_FEATURE, begin) != 0)
			continue;
		long long theirs = strtoll(text + begin, &end, 10);
		if (*end != '\0' || theirs < 0 || theirs >= INT64_C(1) << 53)
			continue;
		peer->clock_ahead = clock_wall() - theirs;
		peer->clock_at = clock_monotonic();
	}
}

time_ms links_clock_ahead(const struct links *links, time_ms now)
{
	/* This node's clock minus each voter's, sorted. Its own entry is 0. */
	time_ms all[LINKS_MAX + 1] = {0};
	size_t count = 1, voters = 1;

	for (size_t i = 0; i < links->count; i++) {
		const struct peer *peer = links->items[i];
		if (peer->role != MEMBER_VOTER)
			continue;
		voters++;
		if (peer->clock_at == 0 ||
			now - peer->clock_at > CLOCK_VALID_MS)
			continue;

		size_t at = count++;
		for (; at > 0 && all[at - 1] > peer->clock_ahead; at--)
			all[at] = all[at - 1];
		all[at] = peer->clock_ahead;
	}

	/* Two clocks that differ do not show which one is right, so at least
	 * three are needed. */
	if (count < 3 || 2 * count <= voters)
		return 0;
	time_ms low = all[(count - 1) / 2], high = all[count / 2];
	return low > 0 ? low : high < 0 ? high : 0;
}

static void ping(struct links *links)
{
	uint8_t body[16];
	for (size_t i = 0; i < links->count; i++) {
		struct peer *peer = links->items[i];
		if (!peer->reached)
			continue;
		peer->pinged_us = clock_monotonic_us();
		struct ping ping = {.round = peer->pinged_us};
		size_t size = ping_encode(body, sizeof(body), &ping);
		CHECK(size > 0);
		send_to(links, peer, MESSAGE_PING, view_of(body, size));
	}
}

/* Request the list of members from one connected member, each time from the
 * next one. False: no member is connected. */
static bool ask_for_peers(struct links *links)
{
	struct peers_query query = {.zero = 0};
	uint8_t body[16];
	size_t size = peers_query_encode(body, sizeof(body), &query);
	CHECK(size > 0);
	for (size_t i = 0; i < links->count; i++) {
		struct peer *peer =
			links->items[++links->asked_index % links->count];
		if (!peer->reached)
			continue;
		send_to(links, peer, MESSAGE_PEERS_QUERY, view_of(body, size));
		return true;
	}
	return false;
}

static void drop_removed(struct links *links, time_ms now)
{
	for (size_t i = links->count; i-- > 0;) {
		const struct peer *peer = links->items[i];
		if (peer->leaves_at != 0 &&
			(now >= peer->leaves_at || !peer->reached))
			drop(links, i);
	}
}

void links_work(struct links *links, time_ms now)
{
	drop_removed(links, now);

	if (now >= links->check_at) {
		links->check_at = now + LINKS_CHECK_MS;
		finder_work(links->finder, now);
		links_connect(links, now);
	}

	if (now >= links->hello_at) {
		links->hello_at = clock_next_multiple(now, PEER_HELLO_MS);
		links_watch_packets(links, now);
		/* A removed member gets none, so that it stops. */
		for (size_t i = 0; i < links->count; i++) {
			if (links->items[i]->leaves_at == 0)
				send_hello(links, links->items[i]);
		}
	}

	if (now >= links->ping_at) {
		links->ping_at =
			links->measure_until != 0
				? now + LINKS_PING_SOON_MS
				: clock_next_multiple(now, LINKS_PING_MS);
		ping(links);
	}

	if (now >= links->ask_at && links->finder->uses[ADDRESS_PEERS]) {
		bool asked = ask_for_peers(links);
		links->ask_at =
			now + (asked && !links->joining ? LINKS_ASK_MS
							: LINKS_ASK_SOON_MS);
	}
}
