/* tests/unit/node/feed_index.c -- the index of the feeds leaves no block out,
 * also when its ring is full, or when it lacks a block's changes. */
/* test: short */
#include "unit/unit.h"

#include <stdlib.h>

#include "node/io/feed_index.h"

static struct feed_index *feeds;
static struct transitions *changes;
static bool is_final_at_once;

static void set_up(void)
{
	feeds = calloc(1, sizeof(*feeds));
	changes = calloc(1, sizeof(*changes));
	is_final_at_once = true;
}

static void tear_down(void)
{
	free(feeds);
	free(changes);
}
AROUND_EACH(set_up, tear_down);

/* A block without transactions needs no state. */
static void add(uint64_t height, const struct transitions *transitions)
{
	static const uint8_t header[200];
	static struct block body;
	uint8_t bytes[512];
	struct block_ref block = {.header.height = height};

	body.header = view_of(header, sizeof(header));
	block.bytes = view_of(bytes, block_encode(bytes, sizeof(bytes), &body));
	feed_index_add(feeds, NULL, &block, transitions);
	if (is_final_at_once)
		feed_index_finalise(feeds, height);
}

/* Add a block that changes `count` ports, from the number `first` on. */
static void add_ports(uint64_t height, uint32_t first, size_t count)
{
	changes->port_count = count;
	for (uint32_t i = 0; i < count; i++)
		changes->ports[i] = first + i;
	add(height, changes);
}

TEST(a_search_finds_the_next_block_of_its_subject)
{
	for (uint32_t height = 5; height < 20; height++)
		add_ports(height, height % 4, 1);

	assert_int_equal(feeds->first, 5);
	assert_int_equal(feed_index_find(feeds, 0, 5), 8);
	assert_int_equal(feed_index_find(feeds, 0, 8), 8);
	assert_int_equal(feed_index_find(feeds, 0, 9), 12);
	assert_int_equal(feed_index_find(feeds, 0, 17), 20);
	assert_int_equal(feed_index_find(feeds, FEED_PARTIES, 5), 20);
}

TEST(a_block_with_unknown_changes_concerns_everybody)
{
	add(1, NULL);
	changes->port_count = TRANSITIONS_MAX + 1;
	add(2, changes);
	add_ports(3, 0, 1);
	changes->lost = 1;
	add_ports(4, 0, 1);

	assert_int_equal(feed_index_find(feeds, 7, 1), 1);
	assert_int_equal(feed_index_find(feeds, 7, 2), 2);
	assert_int_equal(feed_index_find(feeds, FEED_PARTIES, 3), 4);
}

TEST(skipped_blocks_are_not_covered)
{
	add_ports(1, 0, 1);
	add_ports(3, 1, 1);
	assert_int_equal(feeds->first, 3);
	assert_int_equal(feed_index_find(feeds, 1, 3), 3);
}

TEST(a_block_that_is_partly_overwritten_is_not_covered)
{
	enum { EACH = 1000, BLOCKS = FEED_ENTRIES_MAX / EACH + 1 };

	for (uint64_t height = 1; height < BLOCKS; height++)
		add_ports(height, 0, EACH);
	assert_int_equal(feeds->first, 1);
	add_ports(BLOCKS, 0, EACH);
	assert_int_equal(feeds->first, 2);
	for (uint64_t height = 2; height <= BLOCKS; height++)
		assert_int_equal(feed_index_find(feeds, 0, height), height);
}

TEST(the_last_block_of_a_subject)
{
	for (uint32_t height = 1; height < 10; height++)
		add_ports(height, height % 4, 1);

	assert_int_equal(feed_index_last(feeds, 0, 9), 8);
	assert_int_equal(feed_index_last(feeds, 1, 9), 9);
	assert_int_equal(feed_index_last(feeds, 2, 9), 6);
	assert_int_equal(feed_index_last(feeds, 7, 9), 0);
}

TEST(any_block_before_the_start_may_be_the_last)
{
	assert_int_equal(feed_index_last(feeds, 0, 4), 4);
	feed_index_start(feeds, 5);
	assert_int_equal(feed_index_last(feeds, 0, 4), 4);

	add_ports(5, 1, 1);
	assert_int_equal(feed_index_last(feeds, 0, 5), 4);
	assert_int_equal(feed_index_last(feeds, 1, 5), 5);
}

TEST(a_skipped_block_may_be_the_last)
{
	add_ports(1, 0, 1);
	assert_int_equal(feed_index_last(feeds, 0, 3), 3);

	add_ports(4, 1, 1);
	add_ports(5, 1, 1);
	assert_int_equal(feed_index_last(feeds, 0, 5), 3);
}

/* Otherwise each quiet port of a busy network would read its timetable again
 * after each heartbeat. */
TEST(the_last_block_outlasts_its_entry_in_the_ring)
{
	enum { EACH = 1000, FINAL = FEED_ENTRIES_MAX / EACH + 5 };

	add_ports(1, 0, 1);
	for (uint64_t height = 2; height <= FINAL; height++)
		add_ports(height, 1, EACH);

	assert_true(feeds->first > 2);
	assert_int_equal(feed_index_last(feeds, 0, FINAL), 1);
	assert_int_equal(feed_index_last(feeds, 1, FINAL), FINAL);
	assert_int_equal(feed_index_last(feeds, EACH + 1, FINAL), 0);
}

TEST(a_block_for_everybody_is_the_last_until_a_later_one)
{
	add_ports(1, 0, 1);
	add(2, NULL);
	add_ports(3, 1, 1);
	add_ports(4, 2, 1);

	assert_int_equal(feed_index_last(feeds, 0, 4), 2);
	assert_int_equal(feed_index_last(feeds, 1, 4), 3);
	/* Any block may concern an unknown subject. */
	assert_int_equal(feed_index_last(feeds, FEED_EVERYBODY, 4), 4);
}

TEST(a_search_finds_only_final_blocks)
{
	add_ports(1, 0, 1);
	is_final_at_once = false;
	for (uint32_t height = 2; height <= 100; height++)
		add_ports(height, height % 10, 1);
	assert_int_equal(feed_index_find(feeds, 0, 2), 2);
	assert_int_equal(feed_index_last(feeds, 0, 1), 1);

	feed_index_finalise(feeds, 95);
	assert_int_equal(feed_index_find(feeds, 0, 2), 10);
	assert_int_equal(feed_index_find(feeds, 0, 91), 96);
	assert_int_equal(feed_index_last(feeds, 0, 95), 90);
}

TEST(a_block_replaces_the_reverted_ones)
{
	add_ports(1, 0, 1);
	is_final_at_once = false;
	add_ports(2, 1, 2);
	add_ports(3, 3, 1);
	add_ports(2, 2, 1);
	add_ports(3, 4, 1);
	feed_index_finalise(feeds, 3);

	assert_int_equal(feed_index_find(feeds, 1, 1), 4);
	assert_int_equal(feed_index_find(feeds, 2, 1), 2);
	assert_int_equal(feed_index_find(feeds, 3, 1), 4);
	assert_int_equal(feed_index_find(feeds, 4, 1), 3);
}

TEST(a_block_that_is_overwritten_before_it_is_final_may_be_the_last)
{
	enum { EACH = 1000, TIP = FEED_ENTRIES_MAX / EACH + 5 };

	add_ports(1, 0, 1);
	is_final_at_once = false;
	add_ports(2, 0, 1);
	for (uint64_t height = 3; height <= TIP; height++)
		add_ports(height, 1, EACH);

	feed_index_finalise(feeds, 2);
	assert_int_equal(feed_index_last(feeds, 0, 2), 2);
	feed_index_finalise(feeds, TIP);
	assert_in_range(feed_index_last(feeds, 0, TIP), 2, feeds->first - 1);
}
