/* tests/unit/node/finder.c -- finding the addresses of members: the order of
 * the sources, bounded tables, and names that are resolved without blocking. */
/* test: short sanitized threads */
#include "unit/unit.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "clock/clock.h"
#include "node/peers/finder.h"
#include "service/log.h"
#include "support/ips.h"

enum { DEADLINE_MS = 20000 };

static struct finder finder;
static const struct key self = {{1}}, blue = {{2}}, white = {{3}};

static void set_up(void)
{
	memset(&finder, 0, sizeof(finder));
	finder_init(&finder, &self);
}

static void tear_down(void)
{
	finder_close(&finder);
}

AROUND_EACH(set_up, tear_down);

/* ---- endpoints ---- */

/* A node listens at its address in the genesis. If that is a name, it listens
 * at all addresses of its machine. */
TEST(where_a_node_listens)
{
	static const char *const cases[][2] = {
		{"tcp://10.0.0.5:7003", "tcp://10.0.0.5:7003"},
		{"tcp://blue.example:7003", "tcp://*:7003"},
		{"tcp://localhost:7003", "tcp://127.0.0.1:7003"},
		{"tcp://[2001:DB8:0::1]:7003", "tcp://[2001:db8::1]:7003"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char out[ENDPOINT_SIZE];
		endpoint_to_listen(out, view_text(cases[i][0]));
		assert_string_equal(out, cases[i][1]);
	}
}

/* ---- the order of the sources of addresses ---- */

static void add(enum address_source source, const struct key *key,
	const char *endpoint, enum err expected)
{
	char why[200];
	enum err err = finder_add_address(
		&finder, source, key, view_text(endpoint), why);
	if (err != expected)
		fail_msg("%s: %s", endpoint, why);
}

/* Check the member's endpoints, in the order in which they are tried. */
static void assert_order(
	const struct key *key, const char *name, const char *expected)
{
	char out[1000] = "";
	char next[ENDPOINT_SIZE];
	size_t cursor = 0, used = 0;
	while (address_book_next(
		&finder.address_book, key, name, &cursor, next))
		used += (size_t)snprintf(out + used, sizeof(out) - used,
			"%s %s\n",
			address_source_name(address_book_source(cursor)), next);
	assert_string_equal(out, expected);
}

TEST(two_spellings_are_one_address)
{
	static const char *const twice[] = {
		"a=tcp://[2001:db8::1]:1 a=tcp://[2001:DB8:0:0::01]:01",
		"b=tcp://192.0.2.1:1 b=tcp://[::ffff:192.0.2.1]:1",
		"c=tcp://blue.example:1 c=tcp://Blue.Example:1"};
	char why[200];

	for (size_t i = 0; i < sizeof(twice) / sizeof(twice[0]); i++) {
		assert_int_equal(
			finder_set_peers(&finder, twice[i], why), ERR_CONFIG);
		assert_non_null(strstr(why, "given twice"));
	}
	assert_order(&blue, "a", "command tcp://[2001:db8::1]:1\n");
}

TEST(sources_in_order)
{
	char why[200];
	add(ADDRESS_PEERS, &blue, "tcp://10.0.0.5:1", ERR_OK);
	add(ADDRESS_GENESIS, &blue, "tcp://10.0.0.4:1", ERR_OK);
	assert_int_equal(finder_set_dns(&finder, "10.0.0.3:1", why), ERR_OK);
	add(ADDRESS_SAVED, &blue, "tcp://10.0.0.2:1", ERR_OK);
	assert_int_equal(
		finder_set_peers(&finder, "blue=tcp://10.0.0.1:1", why),
		ERR_OK);
	add(ADDRESS_SAVED, &white, "tcp://10.0.0.9:1", ERR_OK);
	assert_order(&blue, "blue",
		"command tcp://10.0.0.1:1\n"
		"saved tcp://10.0.0.2:1\n"
		"dns tcp://10.0.0.3:1\n"
		"genesis tcp://10.0.0.4:1\n"
		"peers tcp://10.0.0.5:1\n");
	assert_order(&white, "white",
		"saved tcp://10.0.0.9:1\ndns tcp://10.0.0.3:1\n");
}

TEST(only_some_sources)
{
	char why[200];
	assert_int_equal(
		finder_set_sources(&finder, "saved, peers", why), ERR_OK);
	add(ADDRESS_GENESIS, &blue, "tcp://10.0.0.4:1", ERR_ROLE);
	add(ADDRESS_SAVED, &blue, "tcp://10.0.0.2:1", ERR_OK);
	assert_order(&blue, "blue", "saved tcp://10.0.0.2:1\n");
	assert_int_equal(
		finder_set_sources(&finder, "saved gossip", why), ERR_CONFIG);
	assert_non_null(strstr(why, "gossip"));
	assert_non_null(strstr(why, "genesis"));
}

TEST(of_this_node)
{
	add(ADDRESS_PEERS, &self, "tcp://10.0.0.4:1", ERR_ROLE);
}

TEST(replaced_and_removed)
{
	char why[200];
	add(ADDRESS_GENESIS, &blue, "tcp://10.0.0.4:1", ERR_OK);
	add(ADDRESS_GENESIS, &blue, "tcp://10.0.0.4:1", ERR_EXISTS);
	assert_int_equal(finder_replace_address(&finder, ADDRESS_GENESIS, &blue,
				 view_text("tcp://10.0.0.5:1"), why),
		ERR_OK);
	assert_order(&blue, "blue", "genesis tcp://10.0.0.5:1\n");
	address_book_remove_key(&finder.address_book, ADDRESS_GENESIS, &blue);
	assert_order(&blue, "blue", "");
}

/* A key identifies a member, whatever name the member has. */
TEST(by_key)
{
	char why[200];
	assert_int_equal(finder_set_peers(&finder,
				 "02000000000000000000000000000000"
				 "00000000000000000000000000000000"
				 "=tcp://10.0.0.1:1",
				 why),
		ERR_OK);
	assert_order(&blue, "anything", "command tcp://10.0.0.1:1\n");
	assert_order(&white, "anything", "");
}

TEST(wrong_settings)
{
	char why[200];
	static const struct {
		const char *text, *error;
	} bad[] = {
		{"tcp://127.0.0.1:7003", "listen"},
		{"=tcp://127.0.0.1:7003", "NAME"},
		{"blue=", "tcp://"},
		{"blue=tcp://127.0.0.1", "HOST:PORT"},
		{"a_name_that_is_longer_than_32_bytes=tcp://a:1", "NAME"},
		{"blue=tcp://10.0.0.1:1 blue=tcp://10.0.0.1:1", "twice"},
		{"zz00000000000000000000000000000000000000000000000000000000"
		 "000000=tcp://a:1",
			"NAME"},
	};

	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		enum err err = finder_set_peers(&finder, bad[i].text, why);
		if (err != ERR_CONFIG || strstr(why, bad[i].error) == NULL)
			fail_msg("%s: %s", bad[i].text, why);
	}

	assert_int_equal(finder_set_dns(&finder, "seed", why), ERR_CONFIG);
	assert_int_equal(finder_set_dns(&finder, "a:1 a:1", why), ERR_CONFIG);
}

/* ---- limits on addresses and host names ---- */

TEST(endless_churn)
{
	char text[64], why[200];

	for (int i = 0; i < 10000; i++) {
		snprintf(text, sizeof(text), "tcp://10.1.%d.%d:1", i / 256,
			i % 256);
		add(ADDRESS_PEERS, &blue, text, ERR_OK);
	}
	assert_int_equal(finder.address_book.counts[ADDRESS_PEERS],
		MEMBER_ADDRESSES_MAX);
	assert_order(&blue, "blue",
		"peers tcp://10.1.39.12:1\npeers tcp://10.1.39.13:1\n"
		"peers tcp://10.1.39.14:1\npeers tcp://10.1.39.15:1\n");

	/* If one source has reached its limit of addresses, other sources still
	 * add theirs. */
	enum err err = ERR_OK;
	for (int i = 0; i < 1000 && err != ERR_FULL; i++) {
		struct key key = {{9, (uint8_t)i, (uint8_t)(i >> 8)}};
		err = finder_add_address(&finder, ADDRESS_PEERS, &key,
			view_text("tcp://10.2.0.1:1"), why);
	}
	assert_int_equal(err, ERR_FULL);
	assert_int_equal(finder.address_book.counts[ADDRESS_PEERS],
		SOURCE_ADDRESSES_MAX);
	add(ADDRESS_SAVED, &white, "tcp://10.0.0.9:1", ERR_OK);

	/* Addresses with a host name count towards the limit, too. */
	err = ERR_OK;
	for (int i = 0; i < 1000 && err != ERR_FULL; i++) {
		struct key key = {{8, (uint8_t)i, (uint8_t)(i >> 8)}};
		err = finder_add_address(&finder, ADDRESS_GENESIS, &key,
			view_text("tcp://a.example:1"), why);
	}
	assert_int_equal(err, ERR_FULL);
	assert_int_equal(finder.address_book.counts[ADDRESS_GENESIS],
		SOURCE_ADDRESSES_MAX);

	address_book_remove_key(
		&finder.address_book, ADDRESS_GENESIS, &(struct key){{8, 7}});
	add(ADDRESS_GENESIS, &white, "tcp://b.example:1", ERR_OK);
}

/* ---- resolving names ---- */

static atomic_int resolved_count;
/* While a test holds this lock, no name is resolved. */
static pthread_mutex_t resolver_lock = PTHREAD_MUTEX_INITIALIZER;

/* Answer like a DNS server that has only the name seed.example. */
static void resolve(const char *host, struct resolver_answer *out)
{
	pthread_mutex_lock(&resolver_lock);
	if (strcmp(host, "seed.example") != 0) {
		out->failed = "no such name";
	} else if (atomic_load(&resolved_count) == 0) {
		resolver_add(out, ip_of("10.0.0.7"));
		resolver_add(out, ip_of("10.0.0.8"));
		resolver_add(out, ip_of("10.0.0.7"));
	} else {
		resolver_add(out, ip_of("10.0.0.9"));
	}
	atomic_fetch_add(&resolved_count, 1);
	pthread_mutex_unlock(&resolver_lock);
}

static void work_until(time_ms now, int answers)
{
	time_ms deadline = clock_monotonic() + DEADLINE_MS;
	do {
		finder_work(&finder, now);
		assert_true(clock_monotonic() < deadline);
	} while (atomic_load(&resolved_count) < answers ||
		 finder.resolver != NULL);
}

TEST(names_are_followed)
{
	char why[200];
	finder.ask = resolve;
	atomic_store(&resolved_count, 0);
	assert_int_equal(
		finder_set_dns(&finder, "seed.example:7003", why), ERR_OK);
	work_until(1, 1);
	assert_order(&blue, "blue",
		"dns tcp://10.0.0.7:7003\ndns tcp://10.0.0.8:7003\n");
	work_until(2 + FINDER_AGAIN_MS, 2);
	assert_order(&blue, "blue", "dns tcp://10.0.0.9:7003\n");
	/* While a member is not reached, its names are resolved more often. */
	const time_ms at = 2 + FINDER_AGAIN_MS + FINDER_RETRY_MS;
	address_book_hurry(&finder.address_book, &blue, "blue", at);
	address_book_hurry(&finder.address_book, &blue, "blue", at + 1);
	work_until(at, 3);
}

TEST(a_name_that_fails)
{
	finder.ask = resolve;
	atomic_store(&resolved_count, 0);
	add(ADDRESS_GENESIS, &blue, "tcp://nobody.example:1", ERR_OK);
	add(ADDRESS_GENESIS, &white, "tcp://seed.example:1", ERR_OK);
	work_until(1, 2);
	assert_order(&blue, "blue", "");
	const struct peer_address *nobody =
		&finder.address_book.addresses[ADDRESS_GENESIS][0];
	assert_non_null(nobody->resolved.failed);
	assert_int_equal(nobody->resolve_at, 1 + FINDER_RETRY_MS);
}

/* A name that resolves slowly blocks no caller. Its late answer replaces no
 * newer address. */
TEST(nobody_waits)
{
	char why[200];

	finder.ask = resolve;
	atomic_store(&resolved_count, 0);
	pthread_mutex_lock(&resolver_lock);
	add(ADDRESS_GENESIS, &blue, "tcp://seed.example:1", ERR_OK);

	/* The resolver cannot finish, so a call that waits for it hangs. */
	for (int i = 0; i < 1000; i++)
		finder_work(&finder, 1);
	assert_non_null(finder.resolver);

	assert_int_equal(finder_replace_address(&finder, ADDRESS_GENESIS, &blue,
				 view_text("tcp://10.0.0.1:1"), why),
		ERR_OK);
	pthread_mutex_unlock(&resolver_lock);
	work_until(1, 1);
	assert_order(&blue, "blue", "genesis tcp://10.0.0.1:1\n");

	/* finder_close does not wait for a name that is being resolved. */
	pthread_mutex_lock(&resolver_lock);
	add(ADDRESS_GENESIS, &white, "tcp://seed.example:1", ERR_OK);
	finder_work(&finder, 1);
	finder_close(&finder);
	assert_null(finder.resolver);
	pthread_mutex_unlock(&resolver_lock);
}

TEST(the_system_resolves_localhost)
{
	char why[200];
	time_ms deadline = clock_monotonic() + DEADLINE_MS;
	assert_int_equal(
		finder_set_dns(&finder, "localhost:7003", why), ERR_OK);
	while (finder.address_book.addresses[ADDRESS_DNS][0].resolved.count ==
		0) {
		finder_work(&finder, 1);
		assert_true(clock_monotonic() < deadline);
	}

	/* On most systems, the name also has an IPv6 address. */
	char next[ENDPOINT_SIZE];
	size_t cursor = 0, ipv4_count = 0;
	while (address_book_next(
		&finder.address_book, &blue, "blue", &cursor, next)) {
		if (strcmp(next, "tcp://127.0.0.1:7003") == 0)
			ipv4_count++;
		else
			assert_string_equal(next, "tcp://[::1]:7003");
	}
	assert_int_equal(ipv4_count, 1);
}

static void start(void)
{
	log_start(LOG_LEVEL_ERROR, false);
}

AROUND_ALL(start, NULL);
