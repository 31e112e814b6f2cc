/* tests/unit/port/port_reading.c -- when a controller reads its
 * timetable, what it asks for, and when it blames the evaluator. */
/* test: short sanitized arm64 */
#include "port_fixture.h"

#include <stdlib.h>

static const struct perch_outcome here = {.port = "haneda"};
static const struct port_action *const query = &world.last[PORT_READ_TIMETABLE];

static size_t count_reads(void)
{
	return world.counts[PORT_READ_TIMETABLE];
}

/* Wait for the next read of the timetable, and leave it unanswered. */
static void open_read(void)
{
	world.is_evaluator_silent = true;
	while (!take(PORT_READ_TIMETABLE)) {
		assert_true(world.elapsed < HOUR);
		pass_time(STEP_MS);
		if (take(PORT_PROBE_EVALUATOR))
			send_event((struct port_event){
				PORT_PROBE, .block = world.head});
	}
}

static void send_proof(unsigned evaluator)
{
	send_event((struct port_event){PORT_TIMETABLE,
		.read = PORT_READ_PARTIAL, .evaluator = evaluator});
}

static void publish_booking(void)
{
	publish((struct perch_op){PERCH_OP_RESERVE}, here);
}

/* ---- when the timetable is read ---- */

TEST(a_read_that_brings_no_timetable_is_soon_repeated)
{
	const struct port_event answers[] = {
		{PORT_TIMETABLE, .read = PORT_READ_FALSE},
		{PORT_NO_TIMETABLE, .err = PERCH_ERR_UNREACHABLE,
			.text = "why"},
	};

	for (size_t i = 0; i < sizeof(answers) / sizeof(*answers); i++) {
		set_up();
		start_with_feed();
		open_read();
		size_t reads = count_reads();

		send_event(answers[i]);
		pass_time(READING_SOON_MS);
		assert_int_equal(count_reads(), reads + 1);
		assert_int_equal(world.note_counts[NOTE_NO_TIMETABLE], 0);
	}
}

TEST(a_change_that_the_answer_already_has_is_not_read_again)
{
	start_with_feed();
	open_read();
	size_t reads = count_reads();

	send_proof(0);
	publish_booking();
	send_timetable();
	world.is_evaluator_silent = false;
	pass_time(READING_MS - STEP_MS);
	assert_int_equal(count_reads(), reads);
	assert_true(port_rests_until(&port) > true_time());
}

TEST(a_change_that_only_the_voters_name_is_read_at_once)
{
	start_with_feed();
	pass_first_block();
	size_t reads = count_reads();

	world.silent_voters = ALL;
	struct heartbeat beat = next_heartbeat();

	add_blocks(1);
	world.silent_voters = 14;
	answer_heartbeat(beat);
	assert_int_equal(count_reads(), reads);
	world.silent_voters = 13;
	answer_heartbeat(beat);
	assert_int_equal(count_reads(), reads + 1);
}

TEST(a_proof_without_its_pages_starts_no_feed)
{
	world.is_evaluator_silent = true;
	start();
	send_proof(0);
	assert_int_equal(world.counts[PORT_START_FEED], 0);
	send_timetable();
	assert_int_equal(world.last[PORT_START_FEED].block.height, HEIGHT + 1);
}

/* ---- the content of a query ---- */

TEST(pages_are_requested_with_the_proof_after_a_block_of_the_feed)
{
	start_with_feed();
	pass_time(READING_MS);
	assert_false(query->expects_change);
	publish_booking();
	assert_true(query->expects_change);
}

TEST(pages_are_requested_with_the_proof_after_a_change_that_the_voters_name)
{
	start_with_feed();
	pass_first_block();
	pass_busy_time(READING_MS);
	assert_false(query->expects_change);
	size_t reads = count_reads();

	add_blocks(1);
	next_heartbeat();
	assert_true(query->expects_change);
	assert_int_equal(port.core.read_height, world.head.height);
	pass_busy_time(MINUTE);
	assert_int_equal(count_reads(), reads + 1);
}

TEST(an_evaluator_that_stays_behind_is_asked_rarely_and_for_no_page)
{
	start_with_feed();
	world.frozen = world.head;
	publish_booking();
	pass_time(SECOND);
	assert_true(query->expects_change);

	pass_time(CORE_SYNCED_MS);
	size_t reads = count_reads();
	pass_time(10 * READING_STUCK_MS);
	assert_in_range(count_reads(), reads + 9, reads + 10);
	assert_false(query->expects_change);
}

TEST(a_read_that_began_before_the_hint_at_a_far_flight_is_not_enough)
{
	for (time_ms i = 0; i < BOOKED_MAX; i++)
		book(HOUR + i * HOUR);
	start_with_feed();
	world.booked[100].flags = PERCH_AIRBORNE;
	add_blocks(1);
	open_read();

	deliver((struct port_event){.block = world.head},
		(struct perch_op){PERCH_OP_CLEAR, .reservation = {{9, 9}}},
		(struct perch_outcome){.port = "naha"});
	send_timetable();
	assert_null(core_find(&port.core, &world.booked[100].id));

	world.is_evaluator_silent = false;
	pass_time(READING_SOON_MS);
	assert_non_null(core_find(&port.core, &world.booked[100].id));
}

TEST(a_port_does_not_rest_until_it_has_looked_for_a_far_flight)
{
	start_with_feed();
	add_blocks(1);
	next_heartbeat();
	deliver((struct port_event){.block = world.head},
		(struct perch_op){PERCH_OP_CLEAR}, here);
	assert_int_equal(port_rests_until(&port), 0);
	pass_time(READING_SOON_MS);
	assert_true(port_rests_until(&port) > true_time());
}

TEST(a_block_does_not_show_that_a_stalled_feed_is_complete_again)
{
	start_with_feed();
	set_feed(PERCH_ERR_UNREACHABLE);
	publish_booking();
	assert_int_equal(query->count, READING_FAR_COUNT);
}

/* A query has 16 bits for its count. */
TEST(a_port_with_too_many_near_reservations_to_count_reads_all)
{
	struct perch_reservation *list = calloc(UINT16_MAX, sizeof(*list));

	assert_non_null(list);
	for (size_t i = 0; i < UINT16_MAX; i++)
		list[i].start = BEGIN + 45 * MINUTE;
	world.config.takes_timetable = true;
	start_with_feed();
	open_read();
	send_event((struct port_event){PORT_TIMETABLE, .read = PORT_READ_PROVED,
		.block = world.head,
		.timetable = {&world.record, list, UINT16_MAX, true}});
	free(list);

	open_read();
	assert_int_equal(query->count, 0);
}

/* ---- slow pages ---- */

/* Send a proof for the open query, and no page. Return how long the controller
 * waits until it asks the next evaluator. */
static time_ms withhold_pages(void)
{
	time_ms since = true_time();
	size_t switches = world.counts[PORT_SWITCH_EVALUATOR];

	send_proof(0);
	while (world.counts[PORT_SWITCH_EVALUATOR] == switches &&
		true_time() < since + 10 * MINUTE)
		pass_time(STEP_MS);
	assert_true(take(PORT_READ_TIMETABLE));
	return true_time() - since;
}

TEST(the_time_for_the_pages_doubles_up_to_96_seconds)
{
	world.is_evaluator_silent = true;
	start();
	for (time_ms limit = 3 * SECOND; limit <= 96 * SECOND; limit *= 2)
		assert_int_equal(withhold_pages(), limit);
	assert_int_equal(withhold_pages(), 96 * SECOND);
}

TEST(a_link_keeps_its_longer_time_for_the_pages_while_it_needs_that)
{
	enum { SLOW_PAGES, FAST_PAGES, NO_PAGES, CASES };

	for (int is = 0; is < CASES; is++) {
		set_up();
		world.is_evaluator_silent = true;
		start();
		withhold_pages();

		if (is != NO_PAGES)
			send_proof(0);
		pass_time(is == FAST_PAGES ? SECOND : 4 * SECOND);
		send_timetable();
		open_read();
		assert_int_equal(withhold_pages(),
			(is == SLOW_PAGES ? 2 : 1) * READING_PAGES_MS);
	}
}

TEST(a_port_that_has_just_woken_asks_the_next_evaluator_at_once)
{
	start_with_feed();
	pass_time(2 * PACE_SETTLE_MS);
	open_read();
	send_proof(0);
	pass_time(READING_PAGES_MS - STEP_MS);
	set_feed(PERCH_OK);
	pass_time(STEP_MS);
	assert_int_equal(world.counts[PORT_SWITCH_EVALUATOR], 1);
	assert_true(take(PORT_READ_TIMETABLE));
}

/* ---- which evaluator is blamed ---- */

TEST(a_proof_from_another_evaluator_is_logged_as_a_failover)
{
	start_with_feed();
	open_read();
	send_proof(1);
	assert_int_equal(world.note_counts[NOTE_FAILOVER], 1);
	assert_int_equal(world.last_note[NOTE_FAILOVER].count, 1);
}

TEST(an_evaluator_is_kept_if_its_pages_do_not_fit_the_proof_of_another)
{
	start_with_feed();
	open_read();
	send_proof(0);
	send_event((struct port_event){
		PORT_TIMETABLE, .read = PORT_READ_FALSE, .evaluator = 1});
	assert_int_equal(world.counts[PORT_SWITCH_EVALUATOR], 0);
}

TEST(an_evaluator_is_not_called_old_before_its_first_timetable)
{
	world.is_evaluator_silent = true;
	start();
	pass_time(3 * READING_OUTDATED_MS);
	assert_int_equal(world.note_counts[NOTE_OLD_ANSWER], 0);
}

TEST(an_evaluator_is_not_called_old_while_the_timetable_has_the_head)
{
	start_with_feed();
	open_read();
	send_event((struct port_event){
		PORT_NO_TIMETABLE, .err = PERCH_ERR_UNREACHABLE});
	pass_time(2 * READING_OUTDATED_MS);
	assert_int_equal(world.note_counts[NOTE_OLD_ANSWER], 0);
}

/* Answer a request that was sent at the head `newest` with a timetable of
 * `height`. Return the time as of which the timetable is complete. */
static int64_t answer(
	struct lag *lag, int64_t asked_at, uint64_t newest, uint64_t height)
{
	lag->last = (struct lag_request){asked_at, newest};
	lag_on_timetable(lag, height);
	return lag->since;
}

TEST(a_timetable_is_as_old_as_a_request_whose_newest_block_it_has)
{
	struct lag lag = {0};

	assert_int_equal(answer(&lag, 1000, 10, 10), 1000);
	assert_int_equal(answer(&lag, 2000, 20, 15), 1000);
	assert_int_equal(answer(&lag, 3000, 30, 19), 1000);
	assert_int_equal(answer(&lag, 4000, 40, 20), 2000);
	assert_int_equal(answer(&lag, 5000, 50, 50), 5000);
}

/* ---- heartbeats ---- */

TEST(a_lagging_evaluator_confirms_the_heartbeats_one_by_one)
{
	struct port_block changes[3];
	time_ms sent[3];

	book(MINUTE);
	start_with_feed();
	world.is_evaluator_silent = true;
	for (size_t i = 0; i < 3; i++) {
		changes[i] = add_blocks(1);
		next_heartbeat();
		sent[i] = true_time();
	}

	for (size_t i = 0; i < 3; i++) {
		world.frozen = changes[i];
		send_timetable();
		assert_int_equal(port.core.synced_at, sent[i]);
	}
}

TEST(a_failed_read_or_a_transactions_status_answers_no_other_query)
{
	static const struct perch_tx_status pending;

	world.is_cut_off = true;
	start();
	send_timetable();
	assert_int_equal(world.counts[PORT_READ_RULES], 1);

	send_event((struct port_event){
		PORT_NO_TIMETABLE, .err = PERCH_ERR_UNREACHABLE});
	send_event((struct port_event){PORT_TX_STATUS, .tx_status = &pending});
	pass_time(2 * RULES_RETRY_MS);
	assert_int_equal(world.counts[PORT_READ_RULES], 1);
}

/* ---- an idle port ---- */

static void start_idle(void)
{
	start_with_feed();
	pass_time(2 * PACE_SETTLE_MS);
	next_heartbeat();
	pass_time(CORE_SYNCED_MS + STEP_MS);
	assert_false(core_is_synced(&port.core));
	assert_true(port.is_synced);
}

TEST(any_news_of_the_feed_or_of_a_node_renews_an_idle_view_without_a_read)
{
	const enum port_event_type news[] = {
		PORT_BLOCK, PORT_FEED_STATE, PORT_LINK};

	for (size_t i = 0; i < sizeof(news) / sizeof(*news); i++) {
		set_up();
		start_idle();
		size_t reads = count_reads();

		send_event((struct port_event){news[i], .block = world.head});
		assert_true(world.is_open[PORT_SEND_HEARTBEAT]);
		pass_time(READING_SOON_MS);
		assert_int_equal(count_reads(), reads);
		assert_true(core_is_synced(&port.core));
	}
}

TEST(an_idle_port_without_its_feed_is_cut_off_until_a_heartbeat_is_answered)
{
	start_idle();
	set_feed(PERCH_ERR_UNREACHABLE);
	assert_false(port.is_synced);

	/* From now on, the port stays awake. */
	pass_time(2 * PACE_IDLE_MS);
	assert_true(core_is_synced(&port.core));
	assert_int_equal(world.note_counts[NOTE_CUT_OFF], 1);
	assert_int_equal(world.note_counts[NOTE_FALSE_ANSWER], 0);
}

TEST(a_port_without_answers_rests_until_its_view_expires)
{
	time_ms until = 0;

	start_with_feed();
	world.is_cut_off = true;
	while (core_is_synced(&port.core)) {
		assert_true(world.elapsed < MINUTE);
		until = port_rests_until(&port);
		assert_true(until > true_time());
		pass_time(STEP_MS);
	}
	assert_int_equal(until, port.core.synced_at + CORE_SYNCED_MS + 1);
}
