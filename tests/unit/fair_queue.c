/* tests/unit/fair_queue.c -- no client uses up a server's time. */
#include "unit.h"

#include "bus/fair_queue.h"

enum { ID = 1, START = 1000000000 };

/* Serve requests of this cost for as long as they are due. Return how many. */
static uint64_t serve(
	struct fair_queue *queue, size_t account, uint64_t cost, uint64_t now)
{
	uint64_t count = 0;

	while (fair_queue_is_due(queue, ID, account, now)) {
		fair_queue_charge(queue, account, cost, now);
		fair_queue_pause(queue, account, now);
		count++;
	}
	return count;
}

/* A client that floods a server is served now and then, and gets its share. One
 * that sends little is always served at once. */
TEST(pauses)
{
	struct fair_queue *queue = fair_queue_new();
	enum { FLOODER = 1, OTHER };
	uint64_t cost = 500, served = 0, bursts = 0;

	assert_int_equal(
		serve(queue, FLOODER, cost, START), FAIR_KEY_BURST / cost + 1);
	for (uint64_t at = 0; at < 10000000; at += 1000) {
		uint64_t now = START + at;
		uint64_t count = serve(queue, FLOODER, cost, now);
		served += count;
		bursts += count > 0;
		assert_true(fair_queue_is_due(queue, ID + 1, OTHER, now));
		fair_queue_charge(queue, OTHER, 200, now);
	}
	assert_in_range(served * cost, 2400000, 2500000);
	assert_in_range(bursts, 48, 50);
	fair_queue_free(&queue);
}
