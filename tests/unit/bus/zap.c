/* tests/unit/bus/zap.c -- which keys may connect, decided without a socket; the
 * table of known keys; and the settings of each kind of socket.
 */
/* test: short sanitized threads */
#include "unit/fixtures/bus_fixture.h"

#include "base/random.h"

/* If a test fails while this is open, the bus would wait for it for ever. */
static void *open_socket;

static void close_socket(void)
{
	if (open_socket != NULL)
		zmq_close(open_socket);
	open_socket = NULL;
}

static void close_all(void)
{
	close_socket();
	tear_down();
}

AROUND_EACH(set_up, close_all);

static int64_t setting_of(void *socket, int option)
{
	int narrow = 0;
	int64_t wide = 0;
	bool is_wide = option == ZMQ_MAXMSGSIZE;
	size_t size = is_wide ? sizeof(wide) : sizeof(narrow);
	void *value = is_wide ? (void *)&wide : &narrow;

	assert_int_equal(zmq_getsockopt(socket, option, value, &size), 0);
	return is_wide ? wide : narrow;
}

TEST(settings)
{
	static const struct {
		int option;
		int64_t value;
	} everywhere[] = {{ZMQ_TCP_MAXRT, 10000}, {ZMQ_SNDHWM, 1000},
		{ZMQ_SNDTIMEO, 0}, {ZMQ_RCVTIMEO, 0},
		{ZMQ_MECHANISM, ZMQ_CURVE}};
	struct bus *bus = fixture.buses[SERVER];
	uint8_t curve[32];
	enum err err = curve_from_key(curve, &fixture.pairs[ALICE].key);

	assert_int_equal(err, ERR_OK);
	bind_server(BUS_PUBLISH); /* opens the context of publishers */

	for (enum bus_kind kind = BUS_REQUEST_SERVER; kind < BUS_KINDS;
		kind++) {
		bool server = zap_domain(kind) != NULL;
		bool peer = kind == BUS_PEER_CLIENT;
		bool is_public = server && kind != BUS_PEER_SERVER;
		void *socket = open_socket =
			settings_socket(bus, kind, server ? NULL : curve);

		assert_int_equal(setting_of(socket, ZMQ_HEARTBEAT_IVL),
			is_public ? 0 : 3500);
		assert_int_equal(setting_of(socket, ZMQ_HEARTBEAT_TIMEOUT),
			is_public ? -1 : 4500);
		assert_int_equal(setting_of(socket, ZMQ_HEARTBEAT_TTL),
			peer || kind == BUS_PEER_SERVER ? 8000 : 0);
		for (size_t i = 0; i < 5; i++)
			assert_int_equal(
				setting_of(socket, everywhere[i].option),
				everywhere[i].value);

		assert_int_equal(setting_of(socket, ZMQ_HANDSHAKE_IVL),
			kind == BUS_PEER_SERVER ? 3000 : 10000);
		assert_int_equal(setting_of(socket, ZMQ_RCVHWM), 0);
		assert_int_equal(setting_of(socket, ZMQ_MAXMSGSIZE),
			kind == BUS_PUBLISH ? 512 : 65536 + 33);
		assert_int_equal(
			setting_of(socket, ZMQ_LINGER), server ? 1000 : 0);
		assert_int_equal(
			setting_of(socket, ZMQ_CURVE_SERVER), server ? 1 : 0);

		if (server)
			assert_int_equal(setting_of(socket, ZMQ_BACKLOG), 512);
		if (kind == BUS_REQUEST_CLIENT || peer)
			assert_int_equal(
				setting_of(socket, ZMQ_IMMEDIATE), peer);
		if (!server) {
			assert_int_equal(
				setting_of(socket, ZMQ_CONNECT_TIMEOUT), 3000);
			assert_int_equal(
				setting_of(socket, ZMQ_RECONNECT_IVL), 200);
			assert_int_equal(
				setting_of(socket, ZMQ_RECONNECT_IVL_MAX),
				peer ? 1000 : 5000);
		}

		close_socket();
	}
}

TEST(only_a_client_of_requests_omits_pings)
{
	static const enum bus_kind kinds[] = {
		BUS_REQUEST_CLIENT, BUS_SUBSCRIBE, BUS_PEER_CLIENT};
	struct bus *bus = fixture.buses[SERVER];
	uint8_t curve[32];

	assert_int_equal(
		curve_from_key(curve, &fixture.pairs[ALICE].key), ERR_OK);
	bus_omit_pings(bus);
	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		open_socket = settings_socket(bus, kinds[i], curve);
		assert_int_equal(setting_of(open_socket, ZMQ_HEARTBEAT_IVL),
			kinds[i] == BUS_REQUEST_CLIENT ? 0 : 3500);
		close_socket();
	}
}

TEST(zap_decide)
{
	struct bus *bus = fixture.buses[SERVER];
	uint8_t alice[32], bob[32];
	struct zap_answer answer;
	struct view good[] = {view_text("1.0"), view_text("id"),
		view_text("peer"), view_text("127.0.0.1"), view_text(""),
		view_text("CURVE"), view_of(alice, 32), view_text("extra")};
	struct view bad[8];
	static const struct {
		size_t count, index;
		const char *value, *status, *text;
	} cases[] = {
		{7, 0, "1.1", "500", "malformed"},
		{7, 0, "", "500", "malformed"},
		{5, 4, "", "500", "malformed"},
		{2, 1, "other", "500", "malformed"},
		{7, 2, "pair", "400", "domain"},
		{7, 2, "", "400", "domain"},
		{7, 2, "peers", "400", "domain"},
		{6, 5, "NULL", "400", "mechanism"},
		{8, 5, "PLAIN", "400", "mechanism"},
		{7, 5, "curve", "400", "mechanism"},
		{7, 6, "short", "400", "credentials"},
		{6, 5, "CURVE", "400", "credentials"},
		{8, 7, "extra", "400", "credentials"},
		{1, 0, "1.0", NULL, NULL},
		{0, 0, "1.0", NULL, NULL},
	};

	assert_int_equal(curve_from_key(alice, &fixture.pairs[ALICE].key), 0);
	assert_int_equal(curve_from_key(bob, &fixture.pairs[BOB].key), 0);
	zap_decide(&answer, good, 7, &bus->policy);
	assert_string_equal(answer.status, "200");
	assert_true(view_equal(answer.id, view_text("id")));
	assert_true(key_equal(&zap_sender(answer.user, &bus->keys)->share.key,
		&fixture.pairs[ALICE].key));
	assert_null(zap_sender("", &bus->keys));

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		memcpy(bad, good, sizeof(good));
		bad[cases[i].index] = view_text(cases[i].value);
		zap_decide(&answer, bad, cases[i].count, &bus->policy);
		if (cases[i].status == NULL) {
			assert_null(answer.status);
			continue;
		}
		assert_string_equal(answer.status, cases[i].status);
		assert_string_equal(answer.text, cases[i].text);
		assert_string_equal(answer.user, "");
	}
	good[6] = view_of(bob, 32);
	zap_decide(&answer, good, 7, &bus->policy);
	assert_string_equal(answer.status, "400");
	assert_string_equal(answer.text, "key");
	/* Clients without an enrolled key may use the request socket only. */
	fixture.admits_unknown = true;
	zap_decide(&answer, good, 7, &bus->policy);
	assert_string_equal(answer.status, "400");
	good[2] = view_text("request");
	zap_decide(&answer, good, 7, &bus->policy);
	assert_string_equal(answer.status, "200");
	assert_null(zap_sender(answer.user, &bus->keys));
}

/* Random frames never admit a key other than Alice's. */
TEST(zap_random)
{
	struct bus *bus = fixture.buses[SERVER];
	struct random random;
	uint8_t alice[32], junk[64];
	struct view good[] = {view_text("1.0"), view_text("1"),
		view_text("peer"), view_text(""), view_text(""),
		view_text("CURVE"), view_of(alice, 32), view_text("")};
	size_t admitted = 0;

	assert_int_equal(curve_from_key(alice, &fixture.pairs[ALICE].key), 0);
	random_seed(&random, 1);
	for (size_t i = 0; i < 200000; i++) {
		struct view frames[8];
		struct zap_answer answer;
		size_t count = random_below(&random, 9);
		memcpy(frames, good, sizeof(good));
		for (size_t j = 0; j < sizeof(junk); j++)
			junk[j] = (uint8_t)random_next(&random);
		if (random_chance(&random, 800))
			frames[random_below(&random, 8)] = view_of(
				junk, random_below(&random, sizeof(junk)));
		zap_decide(&answer, frames, count, &bus->policy);
		if (answer.status == NULL || answer.status[0] != '2')
			continue;
		admitted++;
		assert_int_equal(count, 7);
		assert_true(view_equal(frames[6], good[6]));
	}
	assert_true(admitted > 0);
}

TEST(known)
{
	enum { COUNT = 1000 };
	struct key_table table = {0};
	struct bus_key key = {0};

	assert_null(key_table_find(&table, key.curve));
	for (uint32_t i = 0; i < COUNT; i++) {
		memcpy(key.curve, &i, sizeof(i));
		key_table_put(&table, &key);
		memcpy(key.share.key.bytes, &i, sizeof(i));
		key_table_put(&table, &key);
	}
	for (uint32_t i = 0; i < COUNT; i++) {
		memcpy(key.curve, &i, sizeof(i));
		assert_memory_equal(
			&key_table_find(&table, key.curve)->share.key, &i,
			sizeof(i));
		key_table_remove(&table, key.curve);
		assert_null(key_table_find(&table, key.curve));
	}
	assert_int_equal(table.map.count, 0);
}
