/* tests/unit/node/io_snapshots.c -- which snapshots a node keeps, offers, and
 * starts from. */
/* test: ci sanitized */
#include "io_fixture.h"

#include "contract/snapshot.h"
#include "unit/fixtures/snapshot_fixture.h"

enum { EVERY = 10 };

/* Make a ledger with snapshots at BLOCKS and EVERY blocks before. */
static void make_snapshots(void)
{
	bench.keep_blocks = EVERY;
	make_ledger();
	bench.keep_blocks = 0;
	assert_true(has_snapshot(top, BLOCKS));
	assert_true(has_snapshot(top, BLOCKS - EVERY));
}

/* Start with the snapshot at BLOCKS, and add 20 blocks. */
static void start_and_grow(void)
{
	make_snapshots();
	start_io();
	assert_int_equal(replica_log_base(bench.io->replica), BLOCKS);
	until_final(BLOCKS + 2);
	for (uint64_t i = 1; i <= 20; i++) {
		assert_int_equal(io_submit(bench.io, NULL,
					 small_signed_tx(BLOCKS + i), i),
			ERR_OK);
		until_final(bench.final + 1);
	}
}

static uint64_t sent_height; /* of the last chunk */

static enum err ask(uint64_t height, uint64_t offset, int client)
{
	struct state_query query = {.height = height, .offset = offset};
	uint8_t room[SNAPSHOT_PIECE];
	struct snapshot_file file;
	struct state_chunk chunk = {0};

	enum err err = io_snapshots_read(
		bench.io, &chunk, &file, room, &query, &node_keys(client)->key);
	sent_height = chunk.height;
	return err;
}

/* Nodes that lack the blocks before the engine's log fetch the state there. */
TEST(the_engine_offers_a_state_that_exists)
{
	start_and_grow();
	store_state(BLOCKS + 5);
	store_state(BLOCKS + 10);
	assert_int_equal(replica_log_base(bench.io->replica), BLOCKS + 5);
	WORK_UNTIL(!has_snapshot(top, BLOCKS));
	assert_int_equal(ask(BLOCKS + 5, 0, 1), ERR_OK);
	assert_int_equal(ask(BLOCKS, 1, 1), ERR_NOT_FOUND);
	assert_int_equal(ask(1, 0, 1), ERR_NOT_FOUND);
	assert_int_equal(ask(0, 1 << 20, 1), ERR_NOT_FOUND);
}

TEST(a_client_finds_a_state_shortly_before_any_height)
{
	enum { TIP = 200 * EVERY };
	size_t count = 0;

	start_io();
	for (uint64_t height = EVERY; height <= TIP; height += EVERY)
		store_state(height);
	WORK_UNTIL(worker_load(bench.io->snapshots.thread) == 0);

	for (uint64_t height = 1; height <= TIP; height++) {
		enum err err = ask(height, 0, 1);

		assert_int_equal(err, sent_height > 0 ? ERR_OK : ERR_NOT_FOUND);
		assert_in_range(
			height - sent_height, 0, EVERY + 3 * (TIP - height));
		count += sent_height == height;
	}
	assert_in_range(count, 4, 9);

	bench.io->space.is_low = true;
	store_state(TIP + EVERY);
	WORK_UNTIL(worker_load(bench.io->snapshots.thread) == 0);
	assert_int_equal(ask(TIP - 1, 0, 1), ERR_NOT_FOUND);
}

/* Check that the feed of the ledger's operator has the blocks from `first` on.
 */
static void assert_feed_from(uint64_t first)
{
	uint32_t alice, bob;

	until_final(BLOCKS + 2);
	assert_true(feed_subject(io_ledger(bench.io), view_text(""),
		view_of(&keys_of(ALICE)->key, sizeof(struct key)), &alice));
	assert_true(feed_subject(io_ledger(bench.io), view_text(""),
		view_of(&keys_of(BOB)->key, sizeof(struct key)), &bob));
	assert_int_equal(io_feed_first(bench.io), first);
	for (uint64_t from = first; from <= BLOCKS + 1; from++) {
		assert_int_equal(io_feed_find(bench.io, alice, from),
			from > 1 ? from : 2);
		assert_int_equal(
			io_feed_find(bench.io, bob, from), bench.final + 1);
	}
}

TEST(the_feeds_outlast_a_restart)
{
	make_snapshots();
	start_io();
	assert_int_equal(bench.io->snapshot_height, BLOCKS);
	assert_feed_from(1);
}

static void start_with_feeds_below(uint64_t next)
{
	struct index *index;

	make_snapshots();
	assert_int_equal(index_open(&index, top, bench.why), ERR_OK);
	index_put_feeds(index, (struct index_feeds){1, next}, NULL, 0);
	index_commit(index, index_applied(index));
	index_close(&index);
	start_io();
}

TEST(the_feeds_of_a_longer_log_are_not_served)
{
	start_with_feeds_below(2 * BLOCKS);
	assert_feed_from(BLOCKS + 1);
}

/* The node crashed after it had stored a snapshot, but not the feeds. */
TEST(blocks_whose_entries_are_lost_are_in_every_feed)
{
	enum { LOST = BLOCKS - EVERY + 1, QUIET = FEED_EVERYBODY - 1 };

	start_with_feeds_below(LOST);
	until_final(BLOCKS + 2);
	WORK_UNTIL(io_feed_first(bench.io) == 1);
	assert_int_equal(io_feed_find(bench.io, QUIET, 2), LOST);
	for (uint64_t from = LOST; from <= BLOCKS; from++)
		assert_int_equal(io_feed_find(bench.io, QUIET, from), from);
	assert_int_equal(
		io_feed_find(bench.io, QUIET, BLOCKS + 1), bench.final + 1);
}

TEST(the_feeds_begin_after_a_long_gap)
{
	enum { FAR = 20000 };

	start_io();
	until_final(1);
	io_feeds_store(bench.io);
	io_feeds_finalise(bench.io, FAR);
	WORK_UNTIL(index_feeds(bench.io->index).next == FAR + 1);
	assert_int_equal(io_feed_first(bench.io), FAR + 1);
}

TEST(the_newest_state_is_offered_when_many_blocks_follow_it)
{
	start_and_grow();
	store_state(BLOCKS + 5);
	store_state(BLOCKS + 10);
	work();
	assert_int_equal(replica_log_base(bench.io->replica), BLOCKS + 5);

	bench.io->config.keep_blocks = 2;
	work();
	assert_int_equal(replica_log_base(bench.io->replica), BLOCKS + 10);
}

TEST(a_damaged_state_is_not_the_newest)
{
	start_and_grow();
	store_state(BLOCKS + 5);

	damage_snapshot(top, BLOCKS + 5);
	assert_int_equal(ask(BLOCKS + 5, 0, 1), ERR_DAMAGED);
	WORK_UNTIL(bench.io->snapshot_height == BLOCKS);
}

TEST(a_state_stays_while_a_member_fetches_it)
{
	struct snapshot_hold *hold;

	/* Node 1 is a member that does not vote. */
	bench.genesis->node_count = 2;
	bench.genesis->nodes[1].role = MEMBER_LEARNER;
	start_and_grow();
	bench.io->space.is_tight = true; /* no snapshot is kept for clients */
	hold = &bench.io->snapshots.hold;

	assert_int_equal(ask(BLOCKS, 0, 2), ERR_OK);
	assert_false(io_snapshots_are_held(bench.io, clock_monotonic()));
	assert_int_equal(ask(BLOCKS, 0, 1), ERR_OK);
	assert_true(io_snapshots_are_held(bench.io, hold->since));

	hold->until = INT64_MAX; /* the member goes on asking */
	for (uint64_t i = 1; i <= 3; i++)
		store_state(BLOCKS + i);
	WORK_UNTIL(!has_snapshot(top, BLOCKS + 1));
	assert_int_equal(replica_log_base(bench.io->replica), BLOCKS);
	assert_true(has_snapshot(top, BLOCKS));

	hold->since -= HOUR;
	store_state(BLOCKS + 4);
	assert_int_equal(replica_log_base(bench.io->replica), BLOCKS + 3);
	WORK_UNTIL(!has_snapshot(top, BLOCKS));
}

TEST(a_damaged_offer_is_replaced)
{
	start_and_grow();
	store_state(BLOCKS + 5);
	store_state(BLOCKS + 10);

	damage_snapshot(top, BLOCKS + 5);
	assert_int_equal(ask(BLOCKS + 5, 0, 1), ERR_DAMAGED);
	WORK_UNTIL(replica_log_base(bench.io->replica) == BLOCKS + 10);
	assert_false(has_snapshot(top, BLOCKS + 5));
}

/* The blocks after the older snapshot make the damaged one again. */
TEST(a_start_with_a_damaged_snapshot)
{
	make_snapshots();
	damage_snapshot(top, BLOCKS);
	bench.keep_blocks = EVERY;
	start_io();
	assert_int_equal(replica_log_base(bench.io->replica), BLOCKS - EVERY);
	WORK_UNTIL(bench.io->snapshot_height == BLOCKS);

	io_close(&bench.io);
	start_io();
	assert_int_equal(replica_log_base(bench.io->replica), BLOCKS);
}

/* The node crashed after it had stored a fetched snapshot, and before it had
 * emptied its log. It must not serve the old blocks as final. */
TEST(a_log_of_another_branch_is_emptied)
{
	char log[PATH_SIZE], aside[PATH_SIZE];

	make_ledger();
	path_of(log, top, "log");
	assert_int_equal(rename(log, path_of(aside, top, "aside")), 0);
	assert_int_equal(block_log_init(top, bench.why), ERR_OK);
	assert_int_equal(index_throw_away(top, bench.why), ERR_OK);
	bench.final = 0;
	make_snapshots();
	directory_remove(log);
	assert_int_equal(rename(aside, log), 0);

	assert_int_equal(open_io(), ERR_OK);
	assert_int_equal(replica_final(bench.io->replica), BLOCKS);
	assert_int_equal(block_log_base(bench.io->log), BLOCKS);
	assert_int_equal(block_log_tip(bench.io->log), BLOCKS);
}

/* The same without a crash: the log's writer has not emptied the log yet. */
TEST(blocks_that_a_snapshot_replaces_are_not_signed)
{
	struct vote_statement statement;

	make_snapshots();
	start_io();
	assert_int_equal(io_statement(bench.io, 2, &statement), ERR_OK);
	bench.io->pending_resets = 1;
	assert_int_equal(io_statement(bench.io, 2, &statement), ERR_NOT_FOUND);
	assert_int_equal(io_statement(bench.io, BLOCKS, &statement), ERR_OK);
}

/* Make a ledger whose log lacks the first blocks, and return its base. */
static uint64_t make_pruned(void)
{
	struct block_log *log;
	uint64_t bad;

	make_snapshots();
	make_segments_small();
	assert_int_equal(block_log_open(&log, top, &bad, bench.why), ERR_OK);
	block_log_compact(log, BLOCKS - EVERY);
	uint64_t base = block_log_base(log);
	block_log_close(&log);
	assert_true(base > 0);
	return base;
}

/* The node had acknowledged the blocks, so it must know that it lacks them. */
TEST(a_pruned_log_without_a_snapshot_begins_anew)
{
	char path[PATH_SIZE];

	make_pruned();
	directory_remove(path_of(path, top, SNAPSHOT_DIRECTORY));

	assert_int_equal(open_io(), ERR_OK);
	assert_int_equal(block_log_base(bench.io->log), 0);
	assert_int_equal(block_log_tip(bench.io->log), 0);
	assert_int_equal(block_log_lost_tip(bench.io->log), BLOCKS + 1);
}

TEST(a_snapshot_that_does_not_load_costs_no_block)
{
	uint64_t base = make_pruned();
	struct snapshot_file file;
	struct disk disk;

	assert_int_equal(
		disk_open(&disk, top, SNAPSHOT_DIRECTORY, bench.why), ERR_OK);
	assert_int_equal(snapshot_file_open(&file, &disk, BLOCKS), ERR_OK);
	uint8_t room[100];
	struct view start;
	assert_int_equal(
		snapshot_file_read(&file, &start, 0, room, sizeof(room)),
		ERR_OK);
	snapshot_file_close(&file);
	disk.ops->shut(disk.context);
	store_snapshot(top, BLOCKS, view_of(file.header, file.header_size),
		&file.signature, start);

	assert_int_equal(open_io(), ERR_OK);
	assert_int_equal(bench.io->snapshot_height, BLOCKS - EVERY);
	assert_int_equal(block_log_base(bench.io->log), base);
	assert_int_equal(block_log_tip(bench.io->log), BLOCKS + 1);
}

TEST(a_wrong_genesis_costs_no_block)
{
	make_pruned();
	bench.genesis->network.bytes[0] ^= 1;
	assert_int_equal(open_io(), ERR_NETWORK);
	assert_non_null(strstr(bench.why, "another network"));

	bench.genesis->network.bytes[0] ^= 1;
	assert_int_equal(open_io(), ERR_OK);
	assert_int_equal(block_log_tip(bench.io->log), BLOCKS + 1);
}

static int no_space(void *context, struct disk_space *out)
{
	(void)context;
	*out = (struct disk_space){.size = 1 << 30, .free = 1 << 20};
	return 0;
}

TEST(blocks_go_on_without_room_for_a_snapshot)
{
	bench.keep_blocks = 2;
	start_io();
	struct disk *disk = &bench.io->snapshots.worker.disk;
	const struct disk_ops *real = disk->ops;
	struct disk_ops full = *real;

	full.space = no_space;
	disk->ops = &full;
	until_final(1);
	for (uint64_t height = 2; height <= 4; height++) {
		assert_int_equal(
			io_submit(bench.io, NULL, small_signed_tx(height), 1),
			ERR_OK);
		until_final(height);
		WORK_UNTIL(worker_load(bench.io->snapshots.thread) == 0);
		assert_int_not_equal(bench.io->snapshot_height, 2);
		disk->ops = real;
	}
	assert_false(has_snapshot(top, 2));
	assert_true(has_snapshot(top, 4));
}

/* A snapshot in another format is not damaged: the node keeps it and its
 * blocks, and does not start. */
TEST(a_snapshot_of_another_release)
{
	static uint8_t room[1 << 16];
	struct snapshot_file file;
	struct view state;
	struct disk disk;

	make_snapshots();
	assert_int_equal(
		disk_open(&disk, top, SNAPSHOT_DIRECTORY, bench.why), ERR_OK);
	assert_int_equal(snapshot_file_open(&file, &disk, BLOCKS), ERR_OK);
	assert_int_equal(
		snapshot_file_read(&file, &state, 0, room, sizeof(room)),
		ERR_OK);
	snapshot_file_close(&file);
	disk.ops->shut(disk.context);

	uint8_t *format = memchr(room, SNAPSHOT_FORMAT, 16);
	assert_non_null(format);
	--*format;
	store_snapshot(top, BLOCKS, view_of(file.header, file.header_size),
		&file.signature, state);

	assert_int_equal(open_io(), ERR_VERSION);
	assert_non_null(strstr(bench.why, "written by another release"));
	assert_true(has_snapshot(top, BLOCKS));
}

/* A member that is down may have the older blocks, but may never return. */
TEST(fetched_blocks_are_stored_although_the_rest_does_not_come)
{
	static uint8_t bytes[BLOCK_BYTES_MAX];
	struct block_log *log;
	uint64_t bad;
	size_t size;

	bench.genesis->node_count = 2;
	bench.genesis->nodes[1].role = MEMBER_LEARNER;
	make_snapshots();
	assert_int_equal(block_log_open(&log, top, &bad, bench.why), ERR_OK);
	assert_int_equal(block_log_read(log, BLOCKS, bytes, &size), ERR_OK);
	block_log_reset(log, BLOCKS);
	block_log_close(&log);

	start_io();
	struct backfill *fill = &bench.io->backfill;
	WORK_UNTIL(fill->batch != NULL);
	fill->batch->blocks[fill->batch->count++] = view_of(bytes, size);
	backfill_store(fill->batch);
	assert_int_equal(fill->batch->err, ERR_OK);
	fill->finish_at -= MINUTE;
	WORK_UNTIL(io_first_height(bench.io) == BLOCKS);
}
