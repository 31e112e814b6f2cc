/* tests/unit/bus/throttle.c -- no client uses up a server's time. */
#include "unit/unit.h"

#include "bus/throttle.h"

enum { ID = 1, START = 1000000000 };

/* throttle_account can hash two keys to one bucket. This function cannot. */
static struct throttle_account account_of(uint32_t party, uint32_t key)
{
	return (struct throttle_account){party, key};
}

/* Serve requests of this cost for as long as they are due. Return how many. */
static uint64_t serve(struct throttle *throttle,
	struct throttle_account account, uint64_t cost, uint64_t now)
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
	struct throttle_account flooder = account_of(1, 1);
	struct throttle_account other = account_of(2, 2);
	uint64_t cost = 500, served = 0, bursts = 0;

	assert_int_equal(serve(throttle, flooder, cost, START),
		THROTTLE_KEY_BURST / cost + 1);
	for (uint64_t at = 0; at < 10000000; at += 1000) {
		uint64_t now = START + at;
		uint64_t count = serve(throttle, flooder, cost, now);
		served += count;
		bursts += count > 0;
		assert_true(throttle_is_due(throttle, ID + 1, other, now));
		throttle_charge(throttle, other, 200, now);
	}
	assert_in_range(served * cost, 2400000, 2500000);
	assert_in_range(bursts, 48, 50);
	throttle_free(&throttle);
}

/* Let the keys 1 to `count` of a party flood for 10 s. Return the time that
 * they have got. The party's key 0 asks once a second, and `waits` counts how
 * often it had to wait. */
static uint64_t flood(uint32_t count, uint64_t cost, unsigned *waits)
{
	struct throttle *throttle = throttle_new();
	uint64_t served = 0;

	*waits = 0;
	for (uint64_t at = 0; at < 10000000; at += 10000) {
		for (uint32_t key = 1; key <= count; key++)
			served += serve(
				throttle, account_of(1, key), cost, START + at);
		if (at % 1000000 != 0)
			continue;
		if (throttle_is_due(throttle, ID, account_of(1, 0), START + at))
			throttle_charge(
				throttle, account_of(1, 0), 1000, START + at);
		else
			++*waits;
	}
	throttle_free(&throttle);
	return served * cost;
}

TEST(many_keys_get_the_time_of_one)
{
	unsigned waits;

	assert_in_range(flood(128, 500, &waits), 2400000,
		2500000 + THROTTLE_KEY_BURST + THROTTLE_RESERVE);
}

TEST(a_modest_key_does_not_wait_for_one_that_floods)
{
	unsigned waits;

	for (uint64_t cost = 100; cost <= 100000; cost *= 10) {
		assert_in_range(flood(1, cost, &waits), 2400000, 2700000);
		assert_int_equal(waits, 0);
	}
}

/* No party pays for another one's requests, and its keys pay together. */
TEST(each_party_has_its_own_account)
{
	struct throttle *throttle = throttle_new();
	struct share share = {0};

	for (uint8_t round = 0; round < 2; round++) {
		share.key.bytes[0] = round;
		for (uint32_t i = 1; i <= BUS_PARTIES_MAX; i++) {
			memcpy(share.party.bytes, &i, sizeof(i));
			assert_int_equal(
				throttle_account(throttle, &share).party, i);
		}
	}
	assert_int_equal(throttle_account(throttle, NULL).party, 0);

	/* No secret maps two keys to one bucket that differ in this bit only.
	 */
	memcpy(share.key.bytes, &(uint64_t){UINT64_C(1) << 63}, 8);
	struct throttle_account first = throttle_account(throttle, &share);
	memset(share.key.bytes, 0, 8);
	assert_int_not_equal(throttle_account(throttle, &share).key, first.key);
	throttle_free(&throttle);
}
