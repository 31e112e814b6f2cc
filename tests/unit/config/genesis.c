/* tests/unit/config/genesis.c -- reading the genesis file: its settings, the
 * error message for each mistake, and random damage. */
/* test: short sanitized */
#include "unit/unit.h"

#include <string.h>

#include "base/hex.h"
#include "base/random.h"
#include "config/genesis.h"
#include "crypto/crypto.h"
#include "unit/fixtures/directory.h"
#include "support/keys.h"

AROUND_ALL(make_top, remove_top);

enum { TEXT_MAX = 8192 };

static struct genesis genesis;

/* A valid genesis file, in which $0 to $9 stand for ten keys. */
static const char good[] = "# a comment\n"
			   "perch\n"
			   "    name = demo\n"
			   "    time = 2026-01-31T08:30:00Z\n"
			   "    observers = enrolled\n"
			   "    max-faulty = 0\n"
			   "    protocol-version = 1\n"
			   "chains\n"
			   "    tokyo = raft\n"
			   "    side = pow\n"
			   "pow\n"
			   "    interval = 10s\n"
			   "    bits = 1d00ffff\n"
			   "    retarget = window\n"
			   "    half-life = 1h\n"
			   "    depth = 12\n"
			   "authority\n"
			   "    city\n"
			   "        key = $0\n"
			   "nodes\n"
			   "    blue\n"
			   "        key = $1\n"
			   "        request = \"tcp://127.0.0.1:7001\"\n"
			   "        publish = \"tcp://127.0.0.1:7002\"\n"
			   "        peer = \"tcp://127.0.0.1:7003\"\n"
			   "    white\n"
			   "        key = $2  # rests\n"
			   "        role = learner\n"
			   "        request = tcp://a.example:1\n"
			   "        publish = tcp://a.example:2\n"
			   "        peer = tcp://a.example:65535\n"
			   "ports\n"
			   "    haneda\n"
			   "        controller = $3\n"
			   "        latitude = 35.5494\n"
			   "        longitude = -0.12345678\n"
			   "        lead = 30s\n"
			   "        before = 250ms\n"
			   "        after = 1m\n"
			   "        duration = 2h\n"
			   "        hold = 3m\n"
			   "        no-show = 4m\n"
			   "        pads\n"
			   "            A\n"
			   "                group = north\n"
			   "            B\n"
			   "                group = north\n"
			   "            C\n"
			   "    naha\n"
			   "        controller = $4\n"
			   "        pads\n"
			   "            A\n"
			   "operators\n"
			   "    alice\n"
			   "        key = $5\n"
			   "        quota = 7\n"
			   "        tier = 3\n"
			   "    bob\n"
			   "        key = $6\n"
			   "observers\n"
			   "    eve\n"
			   "        key = $7\n";

/* Copy `pattern` to `out`, with keys in place of $0 to $9. */
static void fill_in(char out[TEXT_MAX], const char *pattern)
{
	size_t used = 0;

	for (; *pattern; pattern++) {
		struct key key;

		CHECK(used + 65 < TEXT_MAX);
		if (*pattern != '$') {
			out[used++] = *pattern;
			continue;
		}
		key = pair_of((unsigned)(*++pattern - '0')).key;
		hex_encode(out + used, view_of(key.bytes, KEY_SIZE));
		used += 64;
	}
	out[used] = '\0';
}

static enum err load_bytes(struct view bytes, char why[GENESIS_WHY])
{
	char path[PATH_SIZE];
	FILE *file = fopen(path_of(path, top, "genesis.zpl"), "wb");

	CHECK(file);
	if (bytes.size)
		CHECK(fwrite(bytes.data, bytes.size, 1, file) == 1);
	CHECK(fclose(file) == 0);
	return genesis_load(&genesis, path, why);
}

static enum err load_pattern(const char *pattern, char why[GENESIS_WHY])
{
	char text[TEXT_MAX];

	fill_in(text, pattern);
	return load_bytes(view_text(text), why);
}

static void assert_text(struct view got, const char *want)
{
	assert_int_equal(got.size, strlen(want));
	assert_memory_equal(got.data, want, got.size);
}

static void assert_key(const struct key *got, unsigned number)
{
	struct key want = pair_of(number).key;

	assert_true(key_equal(got, &want));
}

TEST(everything_is_read)
{
	char why[GENESIS_WHY] = "";
	char text[TEXT_MAX];
	struct hash network;
	const struct record_port *port = &genesis.ports[0];

	assert_int_equal(load_pattern(good, why), ERR_OK);
	fill_in(text, good);
	network = hash_bytes(view_text(text));
	assert_true(hash_equal(&genesis.network, &network));
	assert_string_equal(genesis.name, "demo");
	assert_int_equal(genesis.time, 1769848200000);
	assert_false(genesis.observers_anyone);
	assert_int_equal(genesis.max_faulty, 0);
	assert_int_equal(genesis.chain_count, 2);
	assert_string_equal(genesis.chains[0].name, "tokyo");
	assert_int_equal(genesis.chains[0].number, 0);
	assert_string_equal(genesis.chains[1].name, "side");
	assert_int_equal(genesis.chains[1].number, 1);
	assert_int_equal(genesis.pow.interval_ms, 10000);
	assert_int_equal(genesis.pow.bits, 0x1d00ffff);
	assert_int_equal(genesis.pow.retarget, POW_RETARGET_WINDOW);
	assert_int_equal(genesis.pow.half_life_ms, 3600000);
	assert_int_equal(genesis.pow.depth, 12);

	assert_int_equal(genesis.node_count, 2);
	assert_text(genesis.nodes[0].name, "blue");
	assert_int_equal(genesis.nodes[0].role, 2);
	assert_text(genesis.nodes[0].request, "tcp://127.0.0.1:7001");
	assert_text(genesis.nodes[0].publish, "tcp://127.0.0.1:7002");
	assert_text(genesis.nodes[0].peer, "tcp://127.0.0.1:7003");
	assert_key(&genesis.nodes[0].key, 1);
	assert_int_equal(genesis.nodes[1].role, 1);
	assert_key(&genesis.nodes[1].key, 2);

	assert_int_equal(genesis.port_count, 2);
	assert_text(port->name, "haneda");
	assert_key(&port->controller, 3);
	assert_int_equal(port->lead, 30000);
	assert_int_equal(port->before, 250);
	assert_int_equal(port->after, 60000);
	assert_int_equal(port->duration, 7200000);
	assert_int_equal(port->hold, 180000);
	assert_int_equal(port->no_show, 240000);
	assert_int_equal(port->pads_count, 3);
	assert_text(port->pads[0].name, "A");
	assert_text(port->pads[0].group, "north");
	assert_text(port->pads[2].group, "C");
	assert_int_equal(port->pads[2].open, 1);
	assert_text(genesis.locations[0].port, "haneda");
	assert_int_equal(genesis.locations[0].latitude, 1255494000);
	assert_int_equal(genesis.locations[0].longitude, 1798765433);
	assert_int_equal(genesis.locations[1].port.size, 0);
	port = &genesis.ports[1];
	assert_int_equal(port->lead, 0);
	assert_int_equal(port->duration, 300000);

	genesis_free(&genesis);
}

TEST(every_party_has_its_role)
{
	static const struct {
		const char *name;
		enum party_role role;
		uint64_t quota;
		unsigned key;
	} parties[] = {
		{"city", ROLE_AUTHORITY, 0, 0},
		{"blue", ROLE_NODE, 0, 1},
		{"white", ROLE_NODE, 0, 2},
		{"haneda", ROLE_CONTROLLER, 0, 3},
		{"naha", ROLE_CONTROLLER, 0, 4},
		{"alice", ROLE_OPERATOR, 7, 5},
		{"bob", ROLE_OPERATOR, 100, 6},
		{"eve", ROLE_OBSERVER, 0, 7},
	};
	char why[GENESIS_WHY];

	assert_int_equal(load_pattern(good, why), ERR_OK);
	assert_int_equal(genesis.party_count, 8);
	for (size_t i = 0; i < 8; i++) {
		assert_text(genesis.parties[i].name, parties[i].name);
		assert_int_equal(genesis.parties[i].role, parties[i].role);
		assert_int_equal(genesis.parties[i].quota, parties[i].quota);
		assert_int_equal(genesis.parties[i].up, 1);
		assert_int_equal(
			genesis.parties[i].tier, parties[i].key == 5 ? 3 : 0);
		assert_key(&genesis.parties[i].key, parties[i].key);
	}
	genesis_free(&genesis);
}

TEST(default_quota)
{
	char why[GENESIS_WHY];

	/* The parties come first: the file may have any order. */
	const char *pattern = "operators\n    bob\n        key = $6\n"
			      "nodes\n    one\n        key = $1\n"
			      "        request = tcp://127.0.0.1:1\n"
			      "        publish = tcp://127.0.0.1:2\n"
			      "        peer = tcp://127.0.0.1:3\n"
			      "perch\n    name = demo\n"
			      "    time = 2026-01-01T00:00:00Z\n";
	assert_int_equal(load_pattern(pattern, why), ERR_OK);
	assert_text(genesis.parties[0].name, "bob");
	assert_int_equal(genesis.parties[0].quota, 100);
	assert_int_equal(genesis.default_quota, 100);
	genesis_free(&genesis);

	char with_quota[512];
	snprintf(with_quota, sizeof(with_quota), "%s    quota = 7\n", pattern);
	assert_int_equal(load_pattern(with_quota, why), ERR_OK);
	assert_int_equal(genesis.parties[0].quota, 7);
	assert_int_equal(genesis.default_quota, 7);
	genesis_free(&genesis);
}

/* Replace `from` by `to` in the valid file: the error must contain `words`. */
static const struct {
	const char *from, *to, *words;
} mistakes[] = {
	/* syntax errors in a line */
	{"    name = demo", "   name = demo", "line 3: indent by 4 spaces"},
	{"    name = demo", "        name = demo", "line 3: indent"},
	{"    name = demo", "\tname = demo", "line 3: tabs"},
	{"    name = demo", "    name = \"demo", "not closed"},
	{"    name = demo", "    name = \"demo\" or", "after the value"},
	{"    name = demo", "    name is demo", "\"name = value\""},
	{"    name = demo", "    = demo", "line 3: a name"},
	{"# a comment", "# a comment\f", "line 1: tabs and control"},
	/* bytes that Windows programs add */
	{"# a comment", "# a comment\r", "so it defines another network"},
	{"# a comment", "\xef\xbb\xbf# a comment", "another network"},
	{"key = $7\n", "key = $7\n\x1a", "another network"},
	/* names that occur twice or in the wrong place */
	{"    bob\n", "    alice\n",
		"operators/alice: this entry appears twice"},
	{"        quota = 7", "        key = $5", "operators/alice/key: this"},
	{"            B\n", "            A\n", "ports/haneda/pads/A: this"},
	{"    naha\n", "    haneda\n",
		"ports/haneda: this entry appears twice"},
	{"observers\n", "operators\n", "operators: this entry appears twice"},
	{"nodes\n", "nodes = 2\n", "nodes: a section takes no value"},
	/* unknown settings */
	{"operators\n", "pilots\n", "pilots/alice: expected perch"},
	{"    observers = enrolled", "    colour = red", "perch/colour"},
	{"lead = 30s", "led = 30s", "ports/haneda/led: expected"},
	{"role = learner", "rank = learner", "nodes/white/rank: expected"},
	{"group = north\n            B", "area = north\n            B",
		"ports/haneda/pads/A/area: unknown setting; a pad"},
	{"            C\n", "            C = 5\n",
		"ports/haneda/pads/C: unknown setting; a pad"},
	{"quota = 7", "limit = 7", "operators/alice/limit: expected"},
	{"key = $7", "key = $7\n        quota = 5", "observers/eve/quota"},
	/* wrong numbers of Byzantine nodes */
	{"max-faulty = 0", "max-faulty = 1",
		"perch/max-faulty: the value 1 needs at least 4 voters"},
	{"max-faulty = 0", "max-faulty = some", "perch/max-faulty: expected"},
	/* A misnamed setting must not leave the default of 0 in place. */
	{"max-faulty = 0", "liars = 1",
		"perch/liars: unknown setting; expected name, time, observers, "
		"max-faulty"},
	/* wrong chains */
	{"tokyo = raft", "tokyo = coin", "chains/tokyo: expected the chain's"},
	{"tokyo = raft", "tokyo", "chains/tokyo: expected the chain's"},
	{"tokyo = raft", "raft = raft",
		"chains/raft: a chain cannot be named after an engine"},
	{"tokyo = raft", "a23456789012345678901234567890123 = raft",
		"expected a name of"},
	{"tokyo = raft", "tokyo = bft", "chains/side: expected one chain"},
	{"side = pow", "side = raft", "chains/side: expected one chain"},
	{"side = pow", "side = pow\n    third = pow",
		"chains/third: expected one chain"},
	{"side = pow", "tokyo = pow", "tokyo"},
	/* wrong settings for proof of work */
	{"interval = 10s", "interval = 0s",
		"pow/interval: expected a duration above"},
	{"interval = 10s", "pause = 10s",
		"pow/pause: expected the setting interval"},
	{"half-life = 1h", "half-life = long",
		"pow/half-life: expected a duration"},
	{"bits = 1d00ffff", "bits = 1d00fff", "pow/bits: expected a target"},
	{"bits = 1d00ffff", "bits = 1d80ffff", "pow/bits: expected a target"},
	{"bits = 1d00ffff", "bits = 2100ffff", "pow/bits: expected a target"},
	{"bits = 1d00ffff", "bits = 1d0000ff", "pow/bits: expected a target"},
	{"retarget = window", "retarget = daily",
		"pow/retarget: expected asert"},
	{"depth = 12", "depth = 101",
		"pow/depth: expected the setting interval"},
	/* missing settings */
	{"    name = demo\n", "",
		"perch: the settings name and time are required"},
	{"    time = 2026-01-31T08:30:00Z\n", "",
		"perch: the settings name and time"},
	{"        key = $0\n", "        # none\n",
		"authority/city: the setting key is"},
	{"        request = tcp://a.example:1\n", "",
		"nodes/white: the settings key, req"},
	{"        controller = $4\n", "",
		"ports/naha: the setting controller and"},
	{"        pads\n            A\noper", "oper",
		"ports/naha: the setting controller"},
	/* invalid values */
	{"name = demo", "name = \"our town\"", "perch/name: expected"},
	{"name = demo", "name = a23456789012345678901234567890123",
		"perch/name"},
	{"2026-01-31T08:30:00Z", "yesterday", "perch/time: expected a time"},
	{"2026-01-31T08:30:00Z", "2026-01-31T08:30:00", "perch/time"},
	{"observers = enrolled", "observers = all",
		"perch/observers: expected anyone or enrolled"},
	{"lead = 30s", "lead = 30", "ports/haneda/lead: expected a duration"},
	{"lead = 30s", "lead = -30s", "ports/haneda/lead: expected a duration"},
	{"lead = 30s", "lead = 400d", "ports/haneda/lead: expected a duration"},
	{"key = $0", "key = 1234", "authority/city/key: expected a public key"},
	{"key = $0", "key = x$0", "authority/city/key: expected a public key"},
	{"= 35.5494", "= 90.0000001", "haneda/latitude: expected degrees"},
	{"= 35.5494", "= 35.5494N", "haneda/latitude: expected degrees"},
	{"= 35.5494", "= .5", "haneda/latitude: expected degrees"},
	{"= -0.12345678", "= -180.1", "haneda/longitude: expected degrees"},
	{"        latitude = 35.5494\n", "", "haneda: give latitude and"},
	{"protocol-version = 1", "protocol-version = 0",
		"perch/protocol-version: expected"},
	{"protocol-version = 1", "protocol-version = 99",
		"perch/protocol-version: this release does not support"},
	{"role = learner", "role = leader", "nodes/white/role: expected"},
	{"tcp://a.example:1\n", "udp://a.example:1\n", "nodes/white/request"},
	{"tcp://a.example:1\n", "tcp://a.example\n", "nodes/white/request"},
	{"tcp://a.example:1\n", "tcp://a.example:0\n", "nodes/white/request"},
	{"tcp://a.example:1\n", "tcp://:1\n", "nodes/white/request"},
	{"tcp://a.example:1\n", "tcp://2001:db8::1:1\n", "needs brackets"},
	{"tcp://a.example:1\n", "tcp://[fe80::1%eth0]:1\n", "a zone"},
	{"tcp://a.example:1\n", "tcp://*:1\n", "able to connect"},
	{":65535", ":65536", "nodes/white/peer: the port must"},
	{":65535", ":*", "nodes/white/peer: the port must"},
	{"tier = 3", "tier = 8", "operators/alice/tier: expected"},
	{"duration = 2h", "duration = 999ms", "a window must last at least 1s"},
	{"hold = 3m", "hold = 3", "ports/haneda/hold: expected a duration"},
	{"quota = 7", "quota = many", "operators/alice/quota: expected"},
	{"quota = 7", "quota = 1000000", "operators/alice/quota: expected"},
	/* keys with two roles */
	{"key = $6", "key = $5", "operators/bob: this key has a role"},
	{"controller = $4", "controller = $3", "ports/naha: this key"},
};

TEST(every_mistake_is_named)
{
	for (size_t i = 0; i < sizeof(mistakes) / sizeof(mistakes[0]); i++) {
		char pattern[TEXT_MAX];
		char why[GENESIS_WHY] = "";
		const char *at = strstr(good, mistakes[i].from);

		assert_non_null(at);
		snprintf(pattern, sizeof(pattern), "%.*s%s%s", (int)(at - good),
			good, mistakes[i].to, at + strlen(mistakes[i].from));
		assert_int_equal(load_pattern(pattern, why), ERR_CONFIG);
		if (!strstr(why, mistakes[i].words) || !strstr(why, top))
			fail_msg("%s\nis not said in\n%s", mistakes[i].words,
				why);
		genesis_free(&genesis);
	}
}

TEST(without_chains_and_proof_of_work)
{
	char pattern[TEXT_MAX];
	char why[GENESIS_WHY] = "";
	const char *at = strstr(good, "chains\n");
	const char *end = strstr(good, "authority\n");

	snprintf(pattern, sizeof(pattern), "%.*s%s", (int)(at - good), good,
		end);
	assert_int_equal(load_pattern(pattern, why), ERR_OK);
	assert_int_equal(genesis.chain_count, 1);
	assert_string_equal(genesis.chains[0].name, "main");
	assert_int_equal(genesis.chains[0].number, 0);
	assert_int_equal(genesis.pow.interval_ms, POW_INTERVAL_MS_DEFAULT);
	assert_int_equal(genesis.pow.bits, POW_BITS_DEFAULT);
	assert_int_equal(genesis.pow.retarget, POW_RETARGET_ASERT);
	assert_int_equal(genesis.pow.half_life_ms,
		POW_HALF_LIFE_INTERVALS * POW_INTERVAL_MS_DEFAULT);
	assert_int_equal(genesis.pow.depth, POW_DEPTH_DEFAULT);
	genesis_free(&genesis);
}

#define AT_PORT(north) "        latitude = " north "\n        longitude = -1\n"
#define AT_PAD(north, elevation)                                               \
	"                latitude = " north                                    \
	"\n                longitude = -1\n"                                   \
	"                elevation = " elevation "\n"

/* Load a genesis whose last pad, B of the second port, has these settings. */
static const char *load_position(unsigned version, const char *settings)
{
	static char why[GENESIS_WHY];
	char pattern[TEXT_MAX];

	snprintf(pattern, sizeof(pattern),
		"perch\n    name = demo\n    time = 1000\n"
		"    protocol-version = %u\n"
		"nodes\n    one\n        key = $1\n"
		"        request = tcp://127.0.0.1:1\n"
		"        publish = tcp://127.0.0.1:2\n"
		"        peer = tcp://127.0.0.1:3\n"
		"ports\n"
		"    p\n        controller = $3\n%s        pads\n            "
		"A\n%s"
		"    q\n        controller = $4\n%s        pads\n            "
		"A\n%s"
		"            B\n%s",
		version, AT_PORT("0.0035"), AT_PAD("0.002", "1"), AT_PORT("0"),
		AT_PAD("0", "1"), settings);
	return load_pattern(pattern, why) == ERR_OK ? "loads" : why;
}

TEST(positions_of_pads)
{
	static const struct {
		unsigned version;
		const char *settings, *words;
	} cases[] = {
		{3, "", "loads"},
		{2, "", "p/pads/A: a pad's position needs protocol version 3"},
		{3, AT_PAD("-0.0036", "1"),
			"q/pads/B: a pad must be within 400 m"},
		{3, AT_PAD("0.000008", "1"), "q/pads/B: an earlier pad of"},
		{3, AT_PAD("0.0017", "1"), "loads"},
		{3, AT_PAD("0.00192", "1"), "loads"},
		{4, AT_PAD("0.00192", "1"),
			"q/pads/B: a pad of an earlier port"},
		{4, AT_PAD("0.0019", "1"), "loads"},
		{3, AT_PAD("0.001", "9000.1"), "B/elevation: expected metres"},
		{3, AT_PAD("0.001", "5m"), "B/elevation: expected metres"},
		{3, "                elevation = 5\n",
			"B: give all of latitude,"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const char *why =
			load_position(cases[i].version, cases[i].settings);

		if (strstr(why, cases[i].words) == NULL)
			fail_msg("%s\nis not said in\n%s", cases[i].words, why);
		genesis_free(&genesis);
	}

	assert_string_equal(
		load_position(3, AT_PAD("0.0016", "-2.5")), "loads");
	const struct record_pad *pad = &genesis.ports[1].pads[1];
	assert_int_equal(pad->position_count, 1);
	assert_int_equal(pad->position->latitude, 900016000);
	assert_int_equal(pad->position->longitude, 1790000000);
	assert_int_equal(pad->position->elevation, 9975);
	genesis_free(&genesis);
}

TEST(a_key_of_small_order_is_refused)
{
	char text[TEXT_MAX];
	char why[GENESIS_WHY] = "";
	char *at;

	fill_in(text, good);
	at = strstr(text, "key = ") + 6;
	memset(at, '0', 64);
	at[1] = '1';
	assert_int_equal(load_bytes(view_text(text), why), ERR_CONFIG);
	assert_non_null(strstr(why, "not a valid Ed25519 public key"));
	genesis_free(&genesis);
}

/* Each key in turn is invalid. The first three are those of the authority and
 * the nodes. A client may skip the others only because a node does not. */
TEST(a_node_checks_all_keys_and_a_client_those_that_it_trusts)
{
	char text[TEXT_MAX], hex[2 * KEY_SIZE + 1], path[PATH_SIZE];
	char why[GENESIS_WHY];

	path_of(path, top, "genesis.zpl");
	for (unsigned i = 0; i < 8; i++) {
		struct key key = pair_of(i).key;

		fill_in(text, good);
		hex_encode(hex, view_of(key.bytes, KEY_SIZE));
		char *at = strstr(text, hex);
		CHECK(at != NULL);
		memset(at, '0', 2 * KEY_SIZE);
		at[1] = '1';

		assert_int_equal(load_bytes(view_text(text), why), ERR_CONFIG);
		genesis_free(&genesis);
		assert_int_equal(genesis_load_as_client(&genesis, path, why),
			i < 3 ? ERR_CONFIG : ERR_OK);
		genesis_free(&genesis);
	}
}

/* Load the valid genesis with these lines in its section `limits`. */
static enum err load_limits(const char *lines, char why[GENESIS_WHY])
{
	char pattern[TEXT_MAX];

	snprintf(pattern, sizeof(pattern), "%slimits\n%s", good, lines);
	enum err err = load_pattern(pattern, why);
	genesis_free(&genesis);
	return err;
}

TEST(limits)
{
	static const char *const wrong[] = {"    reservations = 4194305\n",
		"    ports = 16385\n", "    operators = 0\n",
		"    ports = many\n", "    pads = 5\n"};
	char why[GENESIS_WHY] = "";

	assert_int_equal(load_limits("    ports = 16384\n", why), ERR_OK);
	assert_int_equal(genesis.limits.reservations, 1048576);
	assert_int_equal(genesis.limits.ports, 16384);
	assert_int_equal(genesis.limits.operators, 4096);

	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
		assert_int_equal(load_limits(wrong[i], why), ERR_CONFIG);
		assert_non_null(strstr(why, "ports = 1 to 16384"));
	}
	assert_int_equal(load_limits("    operators = 1\n", why), ERR_CONFIG);
	assert_non_null(strstr(why, "limits/operators: the genesis has more"));
	assert_int_equal(load_limits("    ports = 1\n", why), ERR_CONFIG);
	assert_non_null(strstr(why, "limits/ports: the genesis has more"));
}

/* Load `head` and `count` times `entry`, in which # stands for a new name and $
 * for a new key. Expect these words in the error, or no error if they are NULL.
 */
static void load_many(
	const char *head, const char *entry, unsigned count, const char *words)
{
	static char text[1 << 18];
	char why[GENESIS_WHY] = "";

	fill_in(text, head);
	FILE *file = fmemopen(text, sizeof(text), "a");
	CHECK(file);
	for (unsigned i = 0; i < count; i++) {
		uint8_t seed[32] = {0xfe, (uint8_t)i, (uint8_t)(i >> 8)};
		struct keypair pair;
		char key[2 * KEY_SIZE + 1];

		keypair_from_seed(&pair, seed);
		hex_encode(key, view_of(pair.key.bytes, KEY_SIZE));
		for (const char *at = entry; *at; at++) {
			if (*at == '#')
				fprintf(file, "n%u", i);
			else if (*at == '$')
				fputs(key, file);
			else
				fputc(*at, file);
		}
	}
	CHECK(fclose(file) == 0);

	assert_int_equal(
		load_bytes(view_text(text), why), words ? ERR_CONFIG : ERR_OK);
	assert_true(!words || strstr(why, words));
	genesis_free(&genesis);
}

#define PERCH "perch\n    name = demo\n    time = 2026-01-01T00:00:00Z\n"
#define ADDRESSES                                                              \
	"        request = tcp://a:1\n        publish = tcp://a:2\n"           \
	"        peer = tcp://a:3\n"
#define ONE_NODE PERCH "nodes\n    one\n        key = $1\n" ADDRESSES

TEST(no_list_overflows)
{
	static const struct {
		const char *head, *entry;
		unsigned max;
		const char *words;
	} lists[] = {
		{PERCH "nodes\n", "    #\n        key = $\n" ADDRESSES,
			sizeof(genesis.nodes) / sizeof(genesis.nodes[0]),
			"too many nodes"},
		{ONE_NODE "observers\n", "    #\n        key = $\n",
			GENESIS_PARTIES_MAX - 1, "at most 1024 keys"},
		{ONE_NODE
			"ports\n    p\n        controller = $2\n        pads\n",
			"            #\n", 16, "at most 16 pads"},
	};

	for (size_t i = 0; i < sizeof(lists) / sizeof(lists[0]); i++) {
		load_many(lists[i].head, lists[i].entry, lists[i].max, NULL);
		load_many(lists[i].head, lists[i].entry, lists[i].max + 1,
			lists[i].words);
	}
	load_many(PERCH "ports\n",
		"    #\n        controller = $\n        pads\n            A\n",
		GENESIS_PORTS_MAX + 1, "at most 1024 ports");
	load_many(PERCH, "", 0, "nodes: at least one node is needed");
}

TEST(only_the_nodes_are_read)
{
	char text[TEXT_MAX], why[GENESIS_WHY];

	fill_in(text, good);
	struct hash network = hash_bytes(view_text(text));

	assert_int_equal(
		genesis_parse_nodes(&genesis, "text", view_text(text), why),
		ERR_OK);
	assert_true(hash_equal(&genesis.network, &network));
	assert_int_equal(genesis.node_count, 2);
	assert_key(&genesis.nodes[1].key, 2);
	assert_int_equal(genesis.port_count, 0);
	assert_int_equal(genesis.party_count, 3); /* with the authority */
	genesis_free(&genesis);
}

TEST(other_ways_to_write_it)
{
	char pattern[TEXT_MAX];
	char why[GENESIS_WHY] = "";
	const char *at = strstr(good, "2026-01-31T08:30:00Z");

	snprintf(pattern, sizeof(pattern), "%.*s1769848200123%s",
		(int)(at - good), good, at + 20);
	assert_int_equal(load_pattern(pattern, why), ERR_OK);
	assert_int_equal(genesis.time, 1769848200123);
	genesis_free(&genesis);
	/* Without its last line end the file is valid, but defines another
	 * network. */
	snprintf(pattern, sizeof(pattern), "%.*s", (int)strlen(good) - 1, good);
	assert_int_equal(load_pattern(pattern, why), ERR_OK);
	genesis_free(&genesis);
}

TEST(the_example_is_good)
{
	char why[GENESIS_WHY] = "";
	enum err err = genesis_load(
		&genesis, PERCH_SOURCE "/run/conf/genesis.example.zpl", why);

	if (err)
		fail_msg("%s", why);
	assert_int_equal(genesis.node_count, 3);
	assert_int_equal(genesis.port_count, 2);
	assert_int_equal(genesis.party_count, 9);
	genesis_free(&genesis);
}

TEST(files_that_are_not_there)
{
	char path[PATH_SIZE];
	char why[GENESIS_WHY] = "";

	path_of(path, top, "none.zpl");
	assert_int_equal(genesis_load(&genesis, path, why), ERR_IO);
	assert_non_null(strstr(why, "No such file"));
	assert_int_equal(genesis_load(&genesis, top, why), ERR_IO);
	assert_int_equal(load_bytes(view_of(NULL, 0), why), ERR_CONFIG);
	assert_non_null(strstr(why, "perch: this section is missing"));
	assert_int_equal(load_bytes(view_of("perch\0x", 7), why), ERR_CONFIG);
	assert_non_null(strstr(why, "not UTF-8 text"));
	assert_int_equal(
		load_bytes(view_of("\xff\xfep\0e\0", 6), why), ERR_CONFIG);
	assert_non_null(strstr(why, "UTF-16"));
	genesis_free(&genesis);
}

enum { TRIES = RUNS_OF(3000) };

TEST(random_bytes_do_no_harm)
{
	struct random random;
	unsigned accepted = 0;

	random_seed(&random, 1);
	for (unsigned i = 0; i < TRIES; i++) {
		static const char likely[] = " \n=\"'#\t{}:/$0aZ\x80";
		char text[TEXT_MAX];
		char why[GENESIS_WHY];
		size_t size;
		enum err err;

		fill_in(text, good);
		size = strlen(text);
		for (uint64_t n = 1 + random_below(&random, 4); n; n--) {
			size_t at = random_below(&random, size);
			size_t end = at + random_below(&random, 40);

			if (end > size)
				end = size;
			if (random_chance(&random, 300)) {
				memmove(text + at, text + end, size - end);
				size -= end - at;
			} else if (random_chance(&random, 500)) {
				text[at] = likely[random_below(
					&random, sizeof(likely))];
			} else {
				text[at] = (char)random_next(&random);
			}
		}
		err = load_bytes(view_of(text, size), why);
		assert_true(err == ERR_OK || err == ERR_CONFIG);
		accepted += err == ERR_OK;
		genesis_free(&genesis);
	}
	/* Some changed files stay valid: names and comments may contain
	 * anything. */
	assert_in_range(accepted, TRIES / 300 + 1, TRIES / 3 * 2);
}
