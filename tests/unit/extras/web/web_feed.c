/* tests/unit/extras/web/web_feed.c -- the messages for all readers of the event
 * stream. */
/* test: short sanitized needs=web */
#include "unit/unit.h"

#include <string.h>

#include "web/events/feed.h"

enum { BYTES_MAX = 1000 };

static struct event_feed feed;

static void setup(void)
{
	feed.bytes_max = BYTES_MAX;
}

static void teardown(void)
{
	feed_clear(&feed);
	memset(&feed, 0, sizeof(feed));
}

AROUND_EACH(setup, teardown);

/* Add the blocks of these heights. */
static void add_blocks(uint64_t first, uint64_t last)
{
	for (uint64_t height = first; height <= last; height++)
		feed_add_block(&feed, height, 0xa00 + height, "{}");
}

TEST(readers_get_every_byte_once)
{
	static const char both[] = "id: 7-0000000000000a07\n"
				   "event: block\ndata: {}\n\n"
				   "event: node\ndata: {\"up\":true}\n\n";
	char got[200] = "";
	size_t size = 0;
	struct feed_position position = {0};

	add_blocks(7, 7);
	feed_add(&feed, "node", "{\"up\":true}");
	/* Each read has room for a part of a message only. */
	for (int64_t part; (part = feed_copy(&feed, &position, got + size, 5));)
		size += (size_t)part;
	assert_string_equal(got, both);
	assert_int_equal(position.number, 2);
	struct view data = feed_data(&feed, 1);
	assert_int_equal(data.size, strlen("{\"up\":true}"));
	assert_memory_equal(data.data, "{\"up\":true}", data.size);
}

TEST(readers_start_at_a_height)
{
	uint64_t number;

	assert_true(feed_find(&feed, 1, &number)); /* a new ledger */
	assert_false(feed_find(&feed, 2, &number));
	feed_restart(&feed, 49, 0);
	assert_true(feed_find(&feed, 50, &number)); /* the next block */
	add_blocks(50, 59);
	assert_false(feed_find(&feed, 49, &number));
	assert_true(feed_find(&feed, 50, &number));
	assert_int_equal(number, feed.first);
	assert_true(feed_find(&feed, 60, &number)); /* the next block */
	assert_int_equal(number, feed.next);
	assert_false(feed_find(&feed, 61, &number));
}

TEST(each_start_has_the_hash_of_the_block_before)
{
	feed_restart(&feed, 4, 0xa04);
	for (uint64_t newest = 5; newest < 100; newest++) {
		uint64_t number;

		add_blocks(newest, newest);
		for (uint64_t from = newest + 1;
			feed_find(&feed, from, &number); from--)
			assert_int_equal(
				feed_parent(&feed, number), 0xa00 + from - 1);
	}
	assert_true(feed.first > 1); /* old messages were dropped */
}

/* Old messages make room for new ones. A reader who still needs one is told,
 * and does not get the middle of another message. */
TEST(a_slow_reader_loses_its_place)
{
	char byte;
	uint64_t number;
	struct feed_position slow = {0}, quick;

	add_blocks(1, 1);
	assert_int_equal(feed_copy(&feed, &slow, &byte, 1), 1);
	add_blocks(2, 100);
	assert_true(feed.bytes <= BYTES_MAX);
	assert_int_equal(feed_copy(&feed, &slow, &byte, 1), -1);
	assert_false(feed_find(&feed, 1, &number));
	quick = (struct feed_position){.number = feed.first};
	assert_int_equal(feed_copy(&feed, &quick, &byte, 1), 1);
	assert_int_equal(byte, 'i');
}

/* A reader who has all blocks would otherwise miss those that are left out. */
TEST(nobody_continues_after_blocks_that_are_left_out)
{
	char byte;
	uint64_t number;
	struct feed_position position = {0};

	add_blocks(1, 2);
	position.number = feed.next;
	assert_int_equal(feed_copy(&feed, &position, &byte, 1), 0);
	feed_restart(&feed, 8, 0);
	assert_int_equal(feed_copy(&feed, &position, &byte, 1), -1);
	add_blocks(9, 9);
	assert_int_equal(feed_copy(&feed, &position, &byte, 1), -1);
	assert_false(feed_find(&feed, 3, &number));
	assert_true(feed_find(&feed, 9, &number));
	position = (struct feed_position){.number = number};
	assert_int_equal(feed_copy(&feed, &position, &byte, 1), 1);
}

TEST(the_number_of_messages_is_limited)
{
	feed.bytes_max = SIZE_MAX;
	add_blocks(1, FEED_MESSAGES_MAX + 5);
	assert_int_equal(feed.next - feed.first, FEED_MESSAGES_MAX);
}
