/* tests/unit/port/port_restore.c -- how a controller notices that the
 * nodes were restored from a backup, and what it accepts afterwards. */
/* test: short sanitized arm64 */
#include "port_fixture.h"

static const struct perch_outcome here = {.port = "haneda"};

static void restore_to(uint64_t height)
{
	world.head = (struct port_block){height, .time = BEGIN - HOUR};
}

TEST(a_height_that_stays_back_shows_a_restore)
{
	book(MINUTE);
	start_with_feed();
	pass_time(2 * RESTORE_SETTLE_MS);
	next_heartbeat();
	struct port_block lost = world.frozen = world.head;
	time_ms synced_at = port.core.synced_at;

	restore_to(HEIGHT - 5);
	pass_time(RESTORE_LACK_MS);
	assert_int_equal(port.core.synced_at, synced_at);
	pass_time(5 * SECOND);
	assert_int_equal(
		world.last_note[NOTE_RESTORED].block.height, lost.height);
	assert_int_equal(world.counts[PORT_FORGET_HEIGHTS], 1);
	assert_false(
		is_current()); /* the evaluator still has the lost blocks */

	world.frozen.height = 0;
	pass_time(SECOND);
	assert_int_equal(world.last[PORT_START_FEED].block.height, HEIGHT - 4);
	pass_time(MINUTE);
	assert_true(is_current());
	assert_int_equal(port.core.read_height, HEIGHT - 5);
	assert_int_equal(world.note_counts[NOTE_RESTORED], 1);
}

TEST(answers_that_lag_behind_the_feed_show_no_restore)
{
	book(MINUTE);
	start_with_feed();
	for (int i = 0; i < 200; i++) {
		struct port_block next = {add_blocks(1).height + 10};

		send_event((struct port_event){PORT_BLOCK, .block = next});
		pass_time(STEP_MS);
	}
	assert_int_equal(world.note_counts[NOTE_RESTORED], 0);
	assert_int_equal(world.note_counts[NOTE_CUT_OFF], 0);
}

TEST(a_later_block_in_place_of_a_final_one_shows_a_restore)
{
	start_with_feed();
	add_blocks(0);
	pass_time(READING_MS);
	assert_int_equal(world.note_counts[NOTE_RESTORED], 1);
}

TEST(a_height_that_goes_back_twice_for_a_moment_shows_no_restore)
{
	book(MINUTE);
	start_with_feed();
	pass_time(2 * RESTORE_SETTLE_MS);
	for (int i = 0; i < 2; i++) {
		struct port_block head = world.head;

		restore_to(HEIGHT - 5);
		next_heartbeat();
		pass_time(RESTORE_LACK_MS / 2);
		world.head = head;
		pass_time(RESTORE_LACK_MS);
	}
	assert_int_equal(world.note_counts[NOTE_RESTORED], 0);
}

TEST(the_block_that_shows_a_restore_is_not_used)
{
	start_with_feed();
	add_blocks(0);
	send_timetable();
	assert_int_equal(port.core.read_height, 0);
}

/* Return true if a stop in this block of the feed stops pad A at once. */
static bool stops_pad(struct port_block block)
{
	deliver((struct port_event){.block = block},
		(struct perch_op){PERCH_OP_STOP_PAD, .port = "haneda"}, here);
	return core_is_stopped(&port.core, 0);
}

/* Start, lose the last 5 blocks, and return when the controller notices that.
 */
static void suffer_restore(void)
{
	book(MINUTE);
	start_with_feed();
	pass_time(2 * RESTORE_SETTLE_MS);
	restore_to(HEIGHT - 5);
	world.is_evaluator_silent = true;
	while (world.note_counts[NOTE_RESTORED] == 0 && world.elapsed < MINUTE)
		pass_time(STEP_MS);
	assert_int_equal(world.note_counts[NOTE_RESTORED], 1);
	world.is_evaluator_silent = false;
}

/* No timetable would reach the height of a lost stop, so the pad would stay
 * stopped. */
TEST(after_a_restore_only_a_new_block_of_the_new_feed_stops_a_pad)
{
	suffer_restore();
	assert_false(stops_pad(
		(struct port_block){HEIGHT + 1, .time = BEGIN + SECOND}));
	pass_time(2 * SECOND);
	set_feed(PERCH_OK);

	assert_false(stops_pad((struct port_block){HEIGHT, .time = BEGIN}));
	assert_false(port.view.reading.is_outdated);
	assert_true(stops_pad(add_blocks(1)));
}

TEST(after_a_restore_an_old_block_counts_once_the_nodes_have_it_again)
{
	suffer_restore();
	restore_to(HEIGHT - 3);
	pass_time(2 * SECOND);
	assert_true(is_current());
	assert_int_equal(port.core.read_height, HEIGHT - 3);
}

TEST(a_restore_keeps_the_least_time_between_two_heartbeats)
{
	start_with_feed();
	world.is_evaluator_silent = true;
	port.duty.fault = READINESS_DISK; /* so its state does not change */
	struct heartbeat before = next_heartbeat();

	pass_time(STEP_MS);
	add_blocks(0);
	send_timetable();
	assert_int_equal(world.note_counts[NOTE_RESTORED], 1);
	assert_int_equal(
		next_heartbeat().sequence - before.sequence, TENURE_GAP_MS);
}

TEST(after_a_restore_the_rules_are_read_again)
{
	suffer_restore();
	world.weather_fields = 1;
	pass_time(SECOND);
	assert_int_equal(port.core.weather.fields, 1);
}

TEST(no_answer_from_before_a_restore_makes_the_view_current)
{
	start_with_feed();
	pass_time(2 * PACE_SETTLE_MS);
	struct heartbeat answered = next_heartbeat();

	world.is_cut_off = true;
	add_blocks(0);
	send_timetable();
	assert_int_equal(world.note_counts[NOTE_RESTORED], 1);

	add_blocks(1);
	send_timetable();
	send_event((struct port_event){PORT_RULES, .block = world.head});
	set_feed(PERCH_OK);
	answer_heartbeat(answered);
	assert_false(port.is_synced);
}

TEST(a_restore_during_a_restart_is_noticed)
{
	world.journal.seen_height = HEIGHT + 5;
	start();
	pass_time(RESTORE_LACK_MS);
	assert_int_equal(world.note_counts[NOTE_SYNCED], 0);
	pass_time(SECOND);
	assert_int_equal(world.note_counts[NOTE_RESTORED], 1);
}

/* ---- a restore while the port is cut off ---- */

/* Lose a booking in a restore, and let the new blocks pass the old height. None
 * of them concerns the port. Return the booking's id. */
static struct perch_id lose_booking_unseen(void)
{
	struct perch_id id = book(MINUTE)->id;

	start_with_feed();
	pass_first_block();
	world.silent_voters = ALL;
	pass_time(2 * CORE_SYNCED_MS);

	world.count = 0;
	world.changed = HEIGHT - 50;
	add_other_blocks(20);
	for (size_t i = 0; i < VOTERS; i++)
		world.connections[i]++;
	world.silent_voters = 0;
	return id;
}

TEST(after_an_unseen_restore_only_a_new_timetable_is_current)
{
	struct perch_id lost = lose_booking_unseen();
	time_ms synced_at = port.core.synced_at;

	world.is_evaluator_silent = true;
	pass_busy_time(3 * SECOND);
	assert_int_equal(port.core.synced_at, synced_at);
	assert_non_null(core_find(&port.core, &lost));

	world.is_evaluator_silent = false;
	pass_busy_time(SECOND);
	assert_true(is_current());
	assert_null(core_find(&port.core, &lost));
}

TEST(one_voter_cannot_hide_an_unseen_restore)
{
	struct perch_id lost = lose_booking_unseen();

	world.connections[0]--;
	next_heartbeat();
	assert_true(is_current());
	assert_null(core_find(&port.core, &lost));
}

TEST(a_restart_of_all_nodes_costs_two_reads_at_most)
{
	lose_booking_unseen();
	size_t reads = world.counts[PORT_READ_TIMETABLE];

	pass_busy_time(MINUTE);
	assert_in_range(
		world.counts[PORT_READ_TIMETABLE], reads + 1, reads + 2);
	assert_true(port.is_synced);
}

TEST(a_restore_keeps_an_idle_port_awake_until_it_is_certain)
{
	start_with_feed();
	pass_time(2 * PACE_SETTLE_MS);
	restore_to(HEIGHT - 5);
	next_heartbeat();
	assert_false(pace_is_idle(&port.view.pace, clocks().monotonic));
	pass_time(RESTORE_LACK_MS - STEP_MS);
	assert_int_equal(world.note_counts[NOTE_RESTORED], 0);
	pass_time(SECOND);
	assert_int_equal(world.note_counts[NOTE_RESTORED], 1);
}
