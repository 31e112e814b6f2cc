/* tests/unit/bus/throttle.c -- no client uses up a server's time. */
#include "unit/unit.h"

#include "bus/throttle.h"

enum { ID = 1, START = 1000000000 };

/* Serve requests of this cost for as long as they are due. Return how many. */
static uint64_t serve(
	struct throttle *throttle, size_t account, uint64_t cost, uint64_t now)
{
	uint64_t count = 0;

	while (throttle_is_due(throttle, ID, account, now)) {
		throttle_charge(throttle, account, cost, now);
		throttle_pause(throttle, account, now);
		count++;
	}
	return count;
}

/* A client that floods a server is served now and then, and gets its share. One
 * that sends little is always served at once. */
TEST(pauses)
{
	struct throttle *throttle = throttle_new();
	enum { FLOODER = 1, OTHER };
	uint64_t cost = 500, served = 0, bursts = 0;

	assert_int_equal(serve(throttle, FLOODER, cost, START),
		THROTTLE_KEY_BURST / cost + 1);
	for (uint64_t at = 0; at < 10000000; at += 1000) {
		uint64_t now = START + at;
		uint64_t count = serve(throttle, FLOODER, cost, now);
		served += count;
		bursts += count > 0;
		assert_true(throttle_is_due(throttle, ID + 1, OTHER, now));
		throttle_charge(throttle, OTHER, 200, now);
	}
	assert_in_range(served * cost, 2400000, 2500000);
	assert_in_range(bursts, 48, 50);
	throttle_free(&throttle);
}

/* No key pays for another one's requests. */
TEST(each_key_has_its_own_account)
{
	struct throttle *throttle = throttle_new();
	struct key key = {{0}};

	for (size_t round = 0; round < 2; round++) {
		for (uint32_t i = 1; i <= BUS_KEYS_MAX; i++) {
			memcpy(key.bytes, &i, sizeof(i));
			assert_int_equal(throttle_account(throttle, &key), i);
		}
	}
	assert_int_equal(throttle_account(throttle, NULL), 0);
	throttle_free(&throttle);
}
