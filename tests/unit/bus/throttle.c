/* tests/unit/bus/throttle.c -- no client uses up a server's time. */
/* test: short sanitized */
#include "unit/unit.h"

#include <stdlib.h>

#include "bus/throttle.h"

enum { ID = 1, START = 1000000000 };

/* throttle_account can hash two keys to one bucket. This function cannot. */
static struct throttle_account account_of(uint32_t party, uint32_t key)
{
	return (struct throttle_account){.party = party, .key = key};
}

/* Serve requests of this cost for as long as they are due. Return how many. */
static uint64_t serve(struct throttle *throttle,
	struct throttle_account account, uint64_t cost, uint64_t now)
{
	uint64_t count = 0;

	while (throttle_is_due(throttle, ID, account, now)) {
		throttle_charge_elsewhere(throttle, account, cost, now);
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

/* ---- idle time ---- */

static void put(
	struct throttle *throttle, uint32_t id, struct throttle_account account)
{
	zmq_msg_t none;

	account.is_spare = false;
	throttle_put(throttle, id, account, 0, &none, 0);
}

/* Use up a party's share, and let so many of its connections wait. */
static void exhaust(
	struct throttle *throttle, uint32_t party, uint32_t connections)
{
	struct throttle_account account = account_of(party, party);

	serve(throttle, account, 500, START);
	for (uint32_t i = 0; i < connections; i++)
		put(throttle, 100 * (party + 1) + i, account);
}

/* Serve one turn, in which each request takes `cost` of the thread. Each
 * connection sends its next request at once. `served` counts by party. */
static void serve_turn(struct throttle *throttle, uint64_t cost, uint64_t *now,
	uint64_t *served)
{
	struct queued_request *request;
	uint32_t id;

	throttle_set_idle(throttle, true);
	while ((request = throttle_next_spare(throttle, &id, *now)) != NULL) {
		*now += cost;
		throttle_charge(throttle, request->account, cost, *now);
		served[request->account.party]++;
		put(throttle, id, request->account);
		free(request);
	}
}

static void serve_idle_second(
	struct throttle *throttle, uint64_t cost, uint64_t *served)
{
	for (uint64_t now = START; now < START + 1000000; now++)
		serve_turn(throttle, cost, &now, served);
}

TEST(a_lone_party_gets_all_idle_time_and_unknown_clients_none)
{
	struct throttle *throttle = throttle_new();
	uint64_t served[2] = {0};

	exhaust(throttle, 0, 1);
	exhaust(throttle, 1, 1);
	serve_idle_second(throttle, 200, served);
	assert_int_equal(served[0], 0);
	assert_in_range(served[1] * 200, 990000, 1001000);

	/* The party has its share again soon. */
	assert_true(throttle_is_due(throttle, ID, account_of(1, 1),
		START + 1001000 + THROTTLE_CREDIT));
	throttle_free(&throttle);
}

TEST(a_turn_is_short_and_needs_an_idle_server)
{
	struct throttle *throttle = throttle_new();
	uint64_t served[2] = {0}, now = START;
	uint32_t id;

	exhaust(throttle, 1, 64);
	serve_turn(throttle, 200, &now, served);
	assert_int_equal(served[1], THROTTLE_TURN / 200);
	assert_true(throttle_next_at(throttle) > now);

	throttle_set_idle(throttle, true);
	assert_true(throttle_next_at(throttle) <= now);
	throttle_set_idle(throttle, false);
	assert_null(throttle_next_spare(throttle, &id, now));
	throttle_free(&throttle);
}

TEST(only_an_enrolled_client_holds_off_a_turn)
{
	struct throttle *throttle = throttle_new();

	exhaust(throttle, 1, 1);
	throttle_set_idle(throttle, true);
	throttle_expect(throttle, account_of(0, 0), START);
	assert_true(throttle_next_at(throttle) <= START);

	throttle_expect(throttle, account_of(1, 2), START); /* a colleague */
	assert_true(throttle_next_at(throttle) > START);
	throttle_free(&throttle);
}

TEST(more_connections_get_no_more_idle_time)
{
	struct throttle *throttle = throttle_new();
	uint64_t served[3] = {0};

	exhaust(throttle, 1, 64);
	exhaust(throttle, 2, 1);
	serve_idle_second(throttle, 200, served);
	assert_in_range(served[1], 2450, 2550);
	assert_in_range(served[2], 2450, 2550);
	throttle_free(&throttle);
}

/* Another client would wait for the whole of such a request. */
TEST(long_requests_get_no_more_than_the_share)
{
	struct throttle *throttle = throttle_new();
	uint64_t served[2] = {0};

	exhaust(throttle, 1, 1);
	serve_idle_second(throttle, 10000, served);
	assert_in_range(
		served[1], THROTTLE_KEY_PERCENT, THROTTLE_KEY_PERCENT + 2);
	throttle_free(&throttle);
}

/* Otherwise a party could fill the disks of an idle network several times as
 * fast as those of a busy one. */
TEST(turns_store_at_most_an_hour_more_than_the_share)
{
	struct throttle *throttle = throttle_new();
	const uint64_t ahead = UINT64_C(1000000) * THROTTLE_AHEAD_S;
	const uint64_t cost = THROTTLE_ELSEWHERE_MAX;
	uint64_t stored = 0;
	uint32_t id;

	exhaust(throttle, 1, 1);
	for (uint64_t now = START; now < START + ahead; now += cost) {
		throttle_set_idle(throttle, true);
		struct queued_request *request =
			throttle_next_spare(throttle, &id, now);
		if (request == NULL)
			continue;

		throttle_charge_elsewhere(
			throttle, request->account, cost, now);
		stored += cost;
		put(throttle, id, request->account);
		free(request);
	}

	uint64_t two_hours = 2 * ahead * THROTTLE_KEY_PERCENT / 100;
	assert_in_range(stored, two_hours - 1000000, two_hours + cost);
	throttle_free(&throttle);
}
