/* tests/unit/handshake_limiter.c -- strangers who open many connections keep
 * nobody else out. */
#include "unit.h"

#include <arpa/inet.h>

#include "bus/handshake_limiter.h"

enum { ADDRESSES = 40, PLACES = 96, SECONDS = 10 };

static const struct key alice = {{1}}, bob = {{2}};
static struct handshake_limiter limiter;
static struct handshake handshake;

static void reset(void)
{
	limiter = (struct handshake_limiter){0};
}

AROUND_EACH(reset, NULL);

static bool connects(uint32_t address, time_ms now)
{
	return handshake_limiter_add(&limiter, &handshake, address, now);
}

/* Each address has a rate of its own, also beside one that differs in its first
 * bits only. */
TEST(one_address)
{
	size_t count = 0;

	for (time_ms now = 0; now < 1000 * SECONDS; now++)
		count += connects(htonl(0x0a000001), now);
	assert_in_range(count, 200 * SECONDS, 200 * SECONDS + 401);
	assert_true(connects(htonl(0x0b000001), 1000 * SECONDS));
}

/* 40 strangers connect as often as they can. */
TEST(many_addresses)
{
	size_t count = 0;

	handshake_limiter_let_in(&limiter, 1000, &alice, 1);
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

/* A handshake that has begun loses its place by these rules. */
TEST(places)
{
	struct handshake list[PLACES];

	for (uint32_t i = 0; i < PLACES; i++)
		list[i] = (struct handshake){1 + i, false, 3, 10 + i};
	list[7].recent = 1;
	list[7].since = 1;
	assert_int_equal(handshake_limiter_choose(list, PLACES), 0);
	list[9].recent = 4;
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
	assert_in_range(handshake.recent, 10, 21);
	connects(2, 101000);
	assert_in_range(handshake.recent, 1, 3);
}

/* A party that comes from ever more addresses does not displace others. */
TEST(known_addresses)
{
	handshake_limiter_let_in(&limiter, 1, &bob, 1);
	for (uint32_t i = 0; i < 2 * HANDSHAKE_ADDRESSES_MAX; i++)
		handshake_limiter_let_in(&limiter, 1000 + i, &alice, 2 + i);
	connects(1, 1);
	assert_true(handshake.is_known);
	connects(1000, 1);
	assert_false(handshake.is_known);
	connects(1000 + 2 * HANDSHAKE_ADDRESSES_MAX - 1, 1);
	assert_true(handshake.is_known);
}
