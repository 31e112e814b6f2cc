/* tests/unit/bus/handshake_limiter.c -- strangers who open many connections
 * keep nobody else out. */
/* test: short */
#include "unit/unit.h"

#include "bus/handshake_failures.h"
#include "bus/handshake_limiter.h"
#include "support/ips.h"

enum { ADDRESSES = 40, PLACES = 96, SECONDS = 10 };

static const struct key alice = {{1}}, bob = {{2}};
static struct handshake_limiter limiter;
static struct handshake handshake;

static void reset(void)
{
	handshake_limiter_free(&limiter);
	limiter = (struct handshake_limiter){0};
}

AROUND_EACH(reset, NULL);

static struct ip v4(uint32_t number)
{
	return (struct ip){{[10] = 0xff,
		0xff,
		(uint8_t)(number >> 24),
		(uint8_t)(number >> 16),
		(uint8_t)(number >> 8),
		(uint8_t)number}};
}

/* Return the address 2001:db8:SITE:SUBNET::HOST. */
static struct ip v6(uint8_t site, uint16_t subnet, uint16_t host)
{
	return (struct ip){{0x20, 0x01, 0x0d, 0xb8, 0, site,
		(uint8_t)(subnet >> 8),
		(uint8_t)subnet, [14] = (uint8_t)(host >> 8), (uint8_t)host}};
}

static bool connects_from(struct ip address, time_ms now)
{
	return handshake_limiter_add(&limiter, &handshake, address, now);
}

static bool connects(uint32_t number, time_ms now)
{
	return connects_from(v4(number), now);
}

/* Each address has a rate of its own, also beside one that differs in its first
 * bits only. */
TEST(one_address)
{
	size_t count = 0;

	for (time_ms now = 0; now < 1000 * SECONDS; now++)
		count += connects(0x0a000001, now);
	assert_in_range(count, 200 * SECONDS, 200 * SECONDS + 401);
	assert_true(connects(0x0b000001, 1000 * SECONDS));
}

/* 40 strangers connect as often as they can. */
TEST(many_addresses)
{
	size_t count = 0;

	handshake_limiter_let_in(&limiter, v4(1000), &alice, 1);
	for (time_ms now = 1; now < 1000 * SECONDS; now++) {
		for (uint32_t i = 1; i <= ADDRESSES; i++)
			count += connects(i, now);
		if (now % 100 != 0)
			continue;
		assert_true(connects(1000, now));
		assert_true(handshake.is_known);
		assert_true(connects(2000 + (uint32_t)now, now));
		assert_false(handshake.is_known);
	}
	assert_in_range(count, 1000, 500 * (SECONDS + 2) + 10 * ADDRESSES);
}

/* A handshake that has begun is evicted by these rules. */
TEST(places)
{
	struct handshake list[PLACES];

	for (uint32_t i = 0; i < PLACES; i++)
		list[i] = (struct handshake){v4(1 + i), false, {3}, 10 + i};
	list[7].recent[IP_SITE] = 1;
	list[7].since = 1;
	assert_int_equal(handshake_limiter_choose(list, PLACES), 0);
	list[9].recent[IP_SITE] = 4;
	assert_int_equal(handshake_limiter_choose(list, PLACES), 9);
	list[20].address = list[9].address; /* the oldest of an address */
	list[20].since = 5;
	assert_int_equal(handshake_limiter_choose(list, PLACES), 20);
	list[20] = list[21];
	list[9].is_known = true;
	assert_int_equal(handshake_limiter_choose(list, PLACES), 0);
	/* An enrolled key that opens many connections keeps nobody out. */
	for (size_t i = 0; i < PLACES; i++)
		list[i].is_known = i >= PLACES / 3;
	assert_int_equal(handshake_limiter_choose(list, PLACES), PLACES / 3);
}

/* A stranger that connects each 10 s has a better place than one that does so
 * each second. */
TEST(recent_connections)
{
	for (time_ms now = 1000; now <= 100000; now += 1000) {
		connects(1, now);
		if (now % 10000 == 0)
			connects(2, now);
	}
	connects(1, 101000);
	assert_in_range(handshake.recent[IP_SITE], 10, 21);
	connects(2, 101000);
	assert_in_range(handshake.recent[IP_SITE], 1, 3);
}

/* A party that comes from ever more addresses does not displace others. */
TEST(known_addresses)
{
	handshake_limiter_let_in(&limiter, v4(1), &bob, 1);
	for (uint32_t i = 0; i < 2 * HANDSHAKE_ADDRESSES_MAX; i++)
		handshake_limiter_let_in(&limiter, v4(1000 + i), &alice, 2 + i);
	connects(1, 1);
	assert_true(handshake.is_known);
	connects(1000, 1);
	assert_false(handshake.is_known);
	connects(1000 + 2 * HANDSHAKE_ADDRESSES_MAX - 1, 1);
	assert_true(handshake.is_known);
}

/* Each port of a country stays known, however many others there are. */
TEST(many_known_addresses)
{
	for (uint32_t i = 1; i <= 20000; i++) {
		struct key key = {{0}};

		memcpy(key.bytes, &i, sizeof(i));
		handshake_limiter_let_in(&limiter, v4(i), &key, i);
	}
	connects(1, 20001);
	assert_true(handshake.is_known);
}

/* Equal connections do not end each other's handshakes too soon. A flood, and a
 * stranger before a known address, are not spared. */
TEST(a_rush_waits)
{
	struct handshake list[PLACES + 1];

	for (uint32_t i = 0; i <= PLACES; i++)
		list[i] = (struct handshake){v4(1 + i), false, {1}, 1 + i};
	assert_int_equal(
		handshake_limiter_choose_or_wait(list, PLACES + 1), PLACES);

	list[5].recent[IP_SITE] = 50;
	assert_int_equal(handshake_limiter_choose_or_wait(list, PLACES + 1), 5);
	list[5].recent[IP_SITE] = 1;
	list[PLACES].is_known = true;
	assert_int_equal(handshake_limiter_choose_or_wait(list, PLACES + 1), 0);

	list[PLACES].is_known = false;
	list[PLACES].since += HANDSHAKE_SPARED_MS;
	assert_int_equal(handshake_limiter_choose_or_wait(list, PLACES + 1),
		HANDSHAKE_SPARED_OLDEST);
}

/* A stranger holds all places from a few addresses, and always has a young
 * connection from the busiest of them. */
TEST(a_young_one_shields_no_other)
{
	struct handshake list[PLACES + 1];

	for (uint32_t i = 0; i < PLACES; i++)
		list[i] = (struct handshake){v4(1 + i / 8), false, {8}, 1 + i};
	list[PLACES - 1] = (struct handshake){v4(50), false, {12}, 2000};
	list[PLACES] = (struct handshake){v4(99), false, {1}, 2100};
	assert_int_equal(handshake_limiter_choose_or_wait(list, PLACES + 1),
		HANDSHAKE_SPARED_OLDEST);

	/* The stranger gains nothing by this against those that come seldom. */
	list[PLACES].recent[IP_SITE] = 9;
	assert_int_equal(
		handshake_limiter_choose_or_wait(list, PLACES + 1), PLACES);
}

/* ---- IPv6 ---- */

TEST(a_subnet_is_one_address)
{
	size_t count = 0;

	for (time_ms now = 0; now < 1000 * SECONDS; now++) {
		count += connects_from(v6(1, 0, (uint16_t)now), now);
		if (now % 10 == 0)
			assert_true(connects_from(v6(1, 1, 1), now));
	}
	assert_in_range(count, 200 * SECONDS, 200 * SECONDS + 401);

	handshake_limiter_let_in(&limiter, v6(2, 0, 1), &alice, 1);
	connects_from(v6(2, 0, 2), 1);
	assert_true(handshake.is_known);
	connects_from(v6(2, 1, 1), 1);
	assert_false(handshake.is_known);
}

/* A stranger connects 4,000 times a second from ever other ones of so many
 * subnets, and ends no handshake. The handshake of a neighbour takes two
 * seconds, and must not be evicted. */
static void flood(unsigned subnets, struct ip neighbour)
{
	struct handshake list[PLACES + 1];
	size_t used = 0, count = 0;
	unsigned next = 0;

	for (time_ms now = 1; now < 1000 * SECONDS; now++) {
		for (size_t i = 0; i < 4 + (now % 500 == 0 ? 1u : 0u); i++) {
			struct ip from =
				i == 4 ? neighbour
				       : v6(1,
						 (uint16_t)(next++ * 257 %
							    subnets),
						 1);
			if (!connects_from(from, now)) {
				assert_int_not_equal(i, 4);
				continue;
			}
			count++;
			list[used++] = handshake;
			if (used <= PLACES)
				continue;

			size_t at = handshake_limiter_choose(list, used);
			assert_false(ip_equal(list[at].address, neighbour) &&
				     now < list[at].since + 2000);
			list[at] = list[--used];
		}
	}
	assert_in_range(count, 1000, 500 * (SECONDS + 5));
}

TEST(a_flood_from_a_56)
{
	flood(256, v6(1, 0x100, 1));
}

TEST(a_flood_from_a_48)
{
	flood(65536, v6(2, 0, 1));
	reset();
	flood(65536, v4(1));
}

TEST(a_known_address_in_a_network_that_floods)
{
	handshake_limiter_let_in(&limiter, v6(1, 0x8000, 2), &alice, 1);
	flood(32768, v6(1, 0x8000, 2));
}

/* A stranger with a /32 or a /29 never comes from the same /48 again. */
TEST(a_flood_from_a_provider)
{
	struct handshake list[PLACES + 1];

	for (unsigned providers = 1; providers <= 8; providers *= 8) {
		list[0] = (struct handshake){v4(1), false, {1, 1, 1}, 1};
		for (unsigned i = 1; i <= PLACES; i++) {
			list[i] = (struct handshake){
				v6((uint8_t)i, 0, 1), false, {1, 1, 1}, 1 + i};
			list[i].address.bytes[3] += (uint8_t)(i % providers);
		}
		assert_int_not_equal(
			handshake_limiter_choose(list, PLACES + 1), 0);
	}
}

/* The last connection of each list is the new one. */
TEST(admitted_connections)
{
	const struct {
		struct ip addresses[4];
		size_t goes;
	} cases[] = {
		{{v4(1), v4(2), v4(3), v4(4)}, 3},
		{{v4(1), v4(1), v4(2), v4(2)}, 3},
		{{v4(1), v4(1), v4(2), v4(3)}, 1},
		{{v6(1, 0, 1), v6(2, 0, 1), v4(1), v4(2)}, 1},
		{{v6(1, 0, 1), v6(1, 0x100, 1), v6(2, 0, 1), v6(3, 0, 1)}, 1},
		{{v6(1, 0, 1), v6(1, 0, 2), v6(1, 1, 1), v6(1, 2, 1)}, 1},
	};
	struct handshake list[4];

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		for (size_t j = 0; j < 4; j++)
			list[j] = (struct handshake){
				cases[i].addresses[j], .since = (time_ms)j};
		assert_int_equal(handshake_limiter_choose_admitted(list, 4),
			cases[i].goes);
	}
}

TEST(one_site_does_not_fill_the_log)
{
	struct handshake_failures failures = {0};
	char text[BUS_TEXT_SIZE];
	size_t count = 0, others = 0;

	for (uint16_t i = 0; i < 100; i++)
		failures_add(&failures, v6(1, i, 1), FAILURE_CLIENT_KEY);
	failures_add(&failures, v6(2, 0, 1), FAILURE_CLIENT_KEY);
	for (; failures_next_notice(&failures, text); count++)
		others += strstr(text, "2001:db8:2::1 is refused") == text;
	assert_int_equal(count, FAILURES_PER_SITE_MAX + 1);
	assert_int_equal(others, 1);
}
