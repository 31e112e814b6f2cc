/* tests/unit/node/links.c -- connections to members. The addresses of a member
 * are tried in turn, and its key identifies it.
 *
 * Other members can report only a limited number of members and addresses.
 */
/* test: short sanitized threads seconds=10 */
#include "unit/fixtures/bus_fixture.h"

#include <dirent.h>

#include "clock/clock.h"
#include "ledger/envelope.h"
#include "node/peers/links.h"
#include "service/log.h"
#include "support/keys.h"

static struct links links;
static struct finder finder;
static const struct hash network;
static const struct key voucher; /* key of a member that reports others */

static void begin(void)
{
	set_up();
	memset(&links, 0, sizeof(links));
	memset(&finder, 0, sizeof(finder));
	finder_init(&finder, &fixture.pairs[ALICE].key);
	links_init(&links, fixture.buses[ALICE], &fixture.pairs[ALICE],
		&network, &finder);
}

static void end(void)
{
	links_close(&links);
	finder_close(&finder);
	tear_down();
}

AROUND_EACH(begin, end);

static struct peer_entry entry_of(const struct keypair *pair, const char *name)
{
	return (struct peer_entry){
		.key = pair->key,
		.name = view_text(name),
		.role = 2,
		.request = view_text("tcp://127.0.0.1:1"),
		.publish = view_text("tcp://127.0.0.1:1"),
		.peer = view_text("tcp://127.0.0.1:1"),
	};
}

static struct peer *add_member(const struct keypair *pair, const char *name)
{
	struct peer_entry entry = entry_of(pair, name);
	return links_add_vouched(&links, "a test", &voucher, &entry);
}

static void add_address(
	enum address_source source, const struct key *key, const char *endpoint)
{
	char why[200];
	enum err err = finder_add_address(
		&finder, source, key, view_text(endpoint), why);
	assert_int_equal(err, ERR_OK);
}

static bool run_links(void)
{
	links_work(&links, clock_monotonic());
	return true;
}

/* A member is found at its last address. There is no server at the first one,
 * and another member at the second. */
TEST(the_key_decides)
{
	const struct key *key = &fixture.pairs[SERVER].key;
	char wrong[128];
	struct bus_socket *wrong_server;

	bind_server(BUS_PEER_SERVER);
	enum err err = bus_bind(fixture.buses[BOB], &wrong_server,
		BUS_PEER_SERVER, "tcp://127.0.0.1:*", wrong);
	assert_int_equal(err, ERR_OK);

	struct peer *peer = add_member(&fixture.pairs[SERVER], "blue");
	assert_non_null(peer);
	add_address(ADDRESS_COMMAND, key, "tcp://127.0.0.1:1");
	add_address(ADDRESS_SAVED, key, wrong);
	add_address(ADDRESS_GENESIS, key, fixture.bound);

	UNTIL(run_links() && peer->reached);
	assert_string_equal(peer->address, fixture.bound);
	assert_int_equal(peer->source, ADDRESS_GENESIS);
	assert_true(peer->unsaved);

	/* A member is not up before it has sent a message. */
	assert_int_equal(links_up(&links, clock_monotonic()), 0);

	/* Only the first pong to the last ping sets the round-trip time. */
	UNTIL(run_links() && peer->pinged_us != 0);
	links_pong(&links, peer, peer->pinged_us + 1);
	assert_int_equal(peer->rtt_us, 0);
	uint64_t round = peer->pinged_us;
	links_pong(&links, peer, round);
	uint64_t rtt = peer->rtt_us;
	assert_true(rtt > 0);
	links_pong(&links, peer, round);
	assert_int_equal(peer->rtt_us, rtt);

	UNTIL(run_links() && links_nearest(&links) == peer);
}

TEST(a_member_that_moves)
{
	const struct key *key = &fixture.pairs[SERVER].key;
	struct bus_socket *socket = bind_server(BUS_PEER_SERVER);
	struct peer *peer = add_member(&fixture.pairs[SERVER], "blue");
	add_address(ADDRESS_SAVED, key, fixture.bound);
	UNTIL(run_links() && peer->reached);
	bus_drop(fixture.buses[SERVER], &socket);
	UNTIL(run_links() && !peer->reached);
	bind_server(BUS_PEER_SERVER);
	add_address(ADDRESS_PEERS, key, fixture.bound);
	UNTIL(run_links() && peer->reached);
	assert_string_equal(peer->address, fixture.bound);
	assert_int_equal(peer->source, ADDRESS_PEERS);
}

static enum message_type receives(struct bus_socket *socket)
{
	struct bus_message message;
	struct envelope envelope;
	UNTIL(bus_receive(socket, &message) == ERR_OK);
	enum err err = envelope_open(&envelope, message.frames[0], &network);
	assert_int_equal(err, ERR_OK);
	return envelope.type;
}

/* If a peer receives its own signature of a block that it does not have, its
 * disk was rolled back. So `hello` is followed on each connection by the newest
 * signature that came from that peer, even after a very short interruption. */
TEST(a_signature_comes_first)
{
	const struct key *key = &fixture.pairs[SERVER].key;
	struct view nothing = view_of(NULL, 0);
	struct bus_socket *socket = bind_reserved(BUS_PEER_SERVER);
	struct peer *peer = add_member(&fixture.pairs[SERVER], "blue");
	assert_non_null(peer);
	add_address(ADDRESS_SAVED, key, fixture.bound);
	peer->last_signed.statement.height = 7;
	UNTIL(run_links() && peer->socket != NULL);
	for (uint32_t connection = 1; connection <= 2; connection++) {
		UNTIL(bus_link_count(peer->socket) == connection);
		links_send(&links, key, MESSAGE_RELAY, nothing);
		links_send(&links, key, MESSAGE_RELAY, nothing);
		assert_int_equal(receives(socket), MESSAGE_HELLO);
		assert_int_equal(receives(socket), MESSAGE_PRECOMMIT);
		assert_int_equal(receives(socket), MESSAGE_RELAY);
		assert_int_equal(receives(socket), MESSAGE_RELAY);
		bus_drop(fixture.buses[SERVER], &socket);
		socket = bind_again(BUS_PEER_SERVER);
	}
}

/* If a member has no known address, the node waits, and sends it nothing. */
TEST(no_address)
{
	struct keypair pair = pair_of(11);
	struct peer *peer = add_member(&pair, "blue");
	for (time_ms now = 1; now < 100000; now += 500)
		links_work(&links, now);
	assert_null(peer->socket);
	assert_true(peer->warned && peer->dropped > 50);
	links_send(&links, &peer->key, MESSAGE_PING, view_of("", 0));
	links_forward(&links, 0, &peer->key, view_of("tx", 2));
	links_flush(&links);
	assert_int_equal(links.sent, 0);
}

static size_t open_files(void)
{
	DIR *directory = opendir("/proc/self/fd");
	size_t count = 0;
	assert_non_null(directory);
	while (readdir(directory) != NULL)
		count++;
	closedir(directory);
	return count;
}

/* A member with several addresses is away for half an hour. The node tries the
 * addresses with one socket at a time, and closes each socket. */
TEST(endless_looking)
{
	struct keypair pair = pair_of(11);
	struct peer *peer = add_member(&pair, "blue");
	add_address(ADDRESS_SAVED, &pair.key, "tcp://127.0.0.1:1");
	add_address(ADDRESS_GENESIS, &pair.key, "tcp://127.0.0.1:2");
	add_address(ADDRESS_PEERS, &pair.key, "tcp://127.0.0.1:3");
	size_t before = open_files();
	for (time_ms now = 1; now < 2000 * 1001; now += 1001) {
		links_work(&links, now);
		UNTIL(open_files() < before + 20);
	}
	assert_false(peer->reached);
	links_close(&links);
	UNTIL(open_files() <= before);
}

/* ---- members and addresses that other members report ---- */

TEST(reported_members_are_bounded)
{
	struct keypair honest = pair_of(11), byzantine = pair_of(12);
	struct peer_entry entry = entry_of(&honest, "honest");
	links_add_vouched(&links, "a test", &voucher, &entry);
	entry = entry_of(&byzantine, "byzantine");
	struct peer *by = links_add_vouched(&links, "a test", &voucher, &entry);
	by->vouched =
		false; /* pretend that the ledger lists the Byzantine node */

	for (uint8_t i = 0; i < 200; i++) {
		struct keypair pair = pair_of(20u + i);
		entry = entry_of(&pair, "nobody");
		links_add_address(&links, by, &entry);
	}
	assert_int_equal(links.count, 2 + LINKS_VOUCHED_MAX);

	/* A member that only a lying member vouched for cannot vouch for
	 * others. */
	struct keypair pair = pair_of(19);
	entry = entry_of(&pair, "nobody");
	links_add_address(&links, links.items[links.count - 1], &entry);
	assert_null(links_find(&links, &pair.key));

	/* A member that has left, this node itself and an invalid key are
	 * refused. */
	entry.role = 0;
	assert_null(links_add_vouched(&links, "a test", &honest.key, &entry));
	entry = entry_of(&fixture.pairs[ALICE], "myself");
	assert_null(links_add_vouched(&links, "a test", &honest.key, &entry));
	entry = entry_of(&pair, "nobody");
	memset(&entry.key, 0, sizeof(entry.key));
	assert_null(links_add_vouched(&links, "a test", &honest.key, &entry));

	/* A member can only add a limited number of addresses. */
	entry = entry_of(&honest, "honest");
	for (int i = 1; i < 5000; i++) {
		char where[64];
		snprintf(where, sizeof(where), "tcp://10.0.%d.%d:%d", i / 256,
			i % 256, 1 + i);
		entry.peer = view_text(where);
		links_add_address(&links, by, &entry);
	}
	entry.peer = view_text("tcp://*:99999");
	links_add_address(&links, by, &entry);
	assert_true(finder.address_book.counts[ADDRESS_PEERS] <=
		    MEMBER_ADDRESSES_MAX + 2 + LINKS_VOUCHED_MAX);
}

TEST(reported_keys_are_not_trusted)
{
	struct keypair pair = pair_of(11);
	struct peer_entry entry = entry_of(&pair, "blue");
	links.joining = false;
	assert_null(links_add_vouched(&links, "a test", &voucher, &entry));
	assert_int_equal(links.count, 0);
}

/* Add a member that has just reported its time. ahead_ms: how far this node's
 * clock is ahead of the member's. */
static void add_clock_report(size_t at, long long ahead_ms)
{
	char text[40];
	struct hello hello = {.features_count = 1};
	struct peer *peer = calloc(1, sizeof(*peer));
	assert_non_null(peer);
	snprintf(text, sizeof(text), "clock-%lld",
		(long long)clock_wall() - ahead_ms);
	hello.features[0] = view_text(text);
	peer->role = 2;
	links_read_features(peer, &hello);
	links.items[at] = peer;
	links.count = at + 1;
}

static void assert_ahead(long long wanted)
{
	long long is = links_clock_ahead(&links, clock_monotonic());
	assert_true(is > wanted - 1000 && is < wanted + 1000);
}

TEST(whose_clock_is_wrong)
{
	assert_ahead(0);
	add_clock_report(0, 3600000);
	assert_ahead(0); /* with only two clocks, either may be wrong */
	add_clock_report(1, 3601000);
	assert_ahead(3600000);

	/* Three of the five clocks agree, this node's among them. */
	add_clock_report(2, 0);
	add_clock_report(3, 100);
	assert_ahead(0);

	/* A reported time that is not a number is ignored. */
	struct hello hello = {.features_count = 1};
	struct peer *peer = links.items[0];
	hello.features[0] = view_text("clock-now");
	peer->clock_at = 0;
	links_read_features(peer, &hello);
	assert_int_equal(peer->clock_at, 0);

	for (size_t i = 0; i < links.count; i++)
		free(links.items[i]);
	links.count = 0;
}

/* A quorum of five voters needs the two nearest others. */
TEST(how_far_a_quorum_is)
{
	static const uint64_t round_trips_us[] = {900000, 2000, 0, 600000};
	struct peer peers[4] = {{.role = MEMBER_VOTER}, {.role = MEMBER_VOTER},
		{.role = MEMBER_VOTER}, {.role = MEMBER_VOTER}};
	assert_int_equal(links_round_trip(&links, 0), 0);
	for (size_t i = 0; i < 4; i++) {
		peers[i].rtt_us = round_trips_us[i];
		links.items[links.count++] = &peers[i];
	}
	assert_int_equal(links_round_trip(&links, 1), 2);
	assert_int_equal(links_round_trip(&links, 2), 600);
	assert_int_equal(links_round_trip(&links, 4), 0); /* not measured */
	peers[1].role = MEMBER_LEARNER;
	assert_int_equal(links_round_trip(&links, 2), 900);
	links.count = 0;
}

static void start(void)
{
	log_start(LOG_LEVEL_ERROR, false);
}

AROUND_ALL(start, NULL);
