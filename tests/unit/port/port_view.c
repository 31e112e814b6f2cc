/* tests/unit/port/port_view.c -- how a controller reads the ledger,
 * and when it counts as current. */
/* test: short sanitized arm64 */
#include "port_fixture.h"

#include "contract/policy/expression.h"

static const struct perch_outcome here = {.port = "haneda"};

/* Each step has a block that concerns the port, and that no feed brings. */
static void pass_time_with_changes(time_ms how_long)
{
	for (time_ms time = 0; time < how_long; time += STEP_MS) {
		add_blocks(1);
		pass_time(STEP_MS);
	}
}

/* Change the port, and let the controller read it. */
static void read_again(void)
{
	publish((struct perch_op){PERCH_OP_RESERVE}, here);
	pass_time(4 * STEP_MS);
}

/* ---- with a feed ---- */

TEST(a_view_is_as_old_as_the_heartbeat_that_confirms_it)
{
	book(MINUTE);
	start_with_feed();
	world.silent_voters = ALL;
	struct heartbeat beat = next_heartbeat();
	time_ms sent = true_time();

	pass_time(5 * SECOND);
	assert_int_equal(world.note_counts[NOTE_CUT_OFF], 1);
	world.silent_voters = 0;
	answer_heartbeat(beat);
	assert_int_equal(port.core.synced_at, sent);
	assert_false(port.is_synced);
	next_heartbeat();
	assert_true(port.is_synced);
}

TEST(an_evaluator_is_named_once_each_time_that_it_falls_behind)
{
	book(MINUTE);
	start_with_feed();
	world.frozen = world.head;
	pass_time_with_changes(9 * SECOND);
	assert_false(is_current());
	assert_int_equal(world.note_counts[NOTE_OLD_ANSWER], 1);

	world.frozen.height = 0;
	pass_time_with_changes(READING_STUCK_MS + SECOND);
	assert_true(is_current());

	world.frozen = world.head;
	pass_time_with_changes(9 * SECOND);
	assert_int_equal(world.note_counts[NOTE_OLD_ANSWER], 2);
}

TEST(an_evaluator_that_is_steadily_behind_keeps_the_view_current)
{
	book(MINUTE);
	start_with_feed();
	for (int i = 0; i < 200; i++) {
		world.frozen = (struct port_block){
			world.head.height - 20, .time = BEGIN - SECOND};
		pass_time_with_changes(STEP_MS);
	}
	assert_int_equal(world.note_counts[NOTE_OLD_ANSWER], 0);
	assert_int_equal(world.note_counts[NOTE_CUT_OFF], 0);
}

TEST(a_read_that_a_block_overtakes_restarts_once)
{
	book(MINUTE);
	start_with_feed();
	for (int round = 0; round < 2; round++) {
		world.is_evaluator_silent = true;
		publish((struct perch_op){PERCH_OP_RESERVE}, here);
		assert_true(world.is_open[PORT_READ_TIMETABLE]);
		size_t reads = world.counts[PORT_READ_TIMETABLE];

		for (int block = 0; block < 2; block++) {
			publish((struct perch_op){PERCH_OP_RESERVE}, here);
			pass_time(STEP_MS);
			assert_int_equal(
				world.counts[PORT_READ_TIMETABLE], reads + 1);
		}
		world.is_evaluator_silent = false;
		pass_time(STEP_MS);
	}
	assert_int_equal(world.counts[PORT_SWITCH_EVALUATOR], 0);
}

TEST(a_read_does_not_restart_if_the_view_would_expire_meanwhile)
{
	book(MINUTE);
	start_with_feed();
	world.is_evaluator_silent = true;
	publish((struct perch_op){PERCH_OP_RESERVE}, here);
	while (clocks().monotonic - port.view.synced_at <
		CORE_SYNCED_MS - 4 * STEP_MS)
		pass_time(STEP_MS);
	size_t reads = world.counts[PORT_READ_TIMETABLE];

	publish((struct perch_op){PERCH_OP_RESERVE}, here);
	assert_true(is_current());
	assert_int_equal(world.counts[PORT_READ_TIMETABLE], reads);
}

TEST(a_port_that_loses_its_feed_wakes_up)
{
	start_with_feed();
	pass_time(2 * PACE_SETTLE_MS);
	add_blocks(1);
	set_feed(PERCH_ERR_UNREACHABLE);
	pass_time(4 * STEP_MS);
	assert_true(is_current());
	assert_int_equal(world.note_counts[NOTE_OLD_ANSWER], 0);
}

TEST(an_idle_port_lets_its_view_expire_and_wakes_for_its_feed)
{
	start_with_feed();
	pass_busy_time(2 * PACE_SETTLE_MS);
	next_heartbeat();
	pass_busy_time(CORE_SYNCED_MS + STEP_MS);
	assert_false(is_current());
	assert_true(port_rests_until(&port) > true_time());

	publish((struct perch_op){PERCH_OP_RESERVE}, here);
	assert_int_equal(port_rests_until(&port), 0);
	pass_time(STEP_MS);
	assert_true(is_current());
	assert_int_equal(world.note_counts[NOTE_CUT_OFF], 0);
}

TEST(a_resting_port_misses_no_heartbeat_that_is_due)
{
	start_with_feed();
	for (int i = 0; i < 1000; i++) {
		time_ms until = port_rests_until(&port);
		size_t beats = world.counts[PORT_SEND_HEARTBEAT];

		assert_in_range(until, true_time(), true_time() + 2 * SECOND);
		pass_time(STEP_MS);
		if (world.counts[PORT_SEND_HEARTBEAT] != beats)
			assert_true(until <= true_time());
		else
			assert_true(until > true_time());
	}
}

TEST(an_evaluator_has_3_seconds_for_a_change)
{
	start_with_feed();
	pass_time(2 * PACE_SETTLE_MS);
	world.frozen = world.head;
	publish((struct perch_op){PERCH_OP_RESERVE}, here);
	pass_time(READING_OUTDATED_MS);
	assert_int_equal(world.note_counts[NOTE_OLD_ANSWER], 0);
	next_heartbeat();
	assert_int_equal(world.note_counts[NOTE_OLD_ANSWER], 1);
}

/* ---- how much of the timetable is read ---- */

static void book_a_month(void)
{
	for (time_ms i = 0; i < BOOKED_MAX; i++)
		book(5 * MINUTE + i * HOUR);
}

static size_t count_read(void)
{
	return world.last[PORT_PASS_TIMETABLE].timetable.count;
}

TEST(a_booked_port_reads_its_near_reservations_and_some_more)
{
	book_a_month();
	start_with_feed();
	read_again();
	assert_int_equal(count_read(), 32);
	assert_int_equal(port.core.count, 1);
	assert_in_range(world.last[PORT_READ_TIMETABLE].time - READING_AHEAD_MS,
		BEGIN, true_time());
}

TEST(a_slow_clock_hides_no_near_reservation)
{
	world.wall_error = -HOUR;
	book(MINUTE);
	start_without_quorum();
	assert_int_equal(port.core.count, 1);
	assert_in_range(world.last[PORT_START_FEED].time, BEGIN, true_time());
}

/* The hour must still be whole just before the next routine read. */
TEST(a_driver_gets_a_whole_hour_but_the_core_does_not)
{
	for (time_ms i = 0; i < BOOKED_MAX; i++)
		book(i * MINUTE + 30 * SECOND);
	world.config.takes_timetable = true;
	start_with_feed();
	read_again();
	assert_in_range(count_read(), 65 + 17, 65 + 32);
	assert_true(world.last[PORT_READ_TIMETABLE].time >
		    BEGIN + HOUR + READING_MS);
	assert_int_equal(port.core.count, 31);
}

TEST(a_restarted_controller_keeps_seeing_a_flight_long_before_its_slot)
{
	book_a_month();
	world.booked[100].flags = PERCH_AIRBORNE;
	start_with_feed();
	read_again();
	read_again();
	assert_non_null(core_find(&port.core, &world.booked[100].id));
	assert_true(count_read() < 140);

	/* A hundred new bookings come before it. */
	const struct perch_reservation flight = world.booked[100];
	for (size_t i = 100; i < 200; i++) {
		world.booked[i] = world.booked[99];
		world.booked[i].id.bytes[2] = (uint8_t)i;
	}
	world.booked[200] = flight;
	publish((struct perch_op){PERCH_OP_RESERVE}, here);
	pass_time(4 * STEP_MS);
	assert_non_null(core_find(&port.core, &flight.id));
}

TEST(a_take_off_that_the_timetable_does_not_explain_extends_it)
{
	const struct perch_op take_off = {
		PERCH_OP_CLEAR, .reservation = {{9, 9}}};
	const struct perch_outcome naha = {.port = "naha"};

	book_a_month();
	start_with_feed();
	read_again();

	/* This block is in the feed for its booking. */
	send_event((struct port_event){PORT_OP, .block = add_blocks(1),
		.op = &take_off, .outcome = &naha});
	deliver((struct port_event){.block = world.head},
		(struct perch_op){PERCH_OP_RESERVE}, here);
	pass_time(4 * STEP_MS);
	assert_int_equal(count_read(), 32);

	world.booked[100].flags = PERCH_AIRBORNE;
	publish(take_off, naha);
	pass_time(4 * STEP_MS);
	assert_non_null(core_find(&port.core, &world.booked[100].id));
}

TEST(a_take_off_extends_a_timetable_that_was_read_before_the_feed_brought_it)
{
	book_a_month();
	start_with_feed();
	read_again();

	world.booked[100].flags = PERCH_AIRBORNE;
	publish((struct perch_op){PERCH_OP_RESERVE}, here);
	pass_time(4 * STEP_MS);
	assert_null(core_find(&port.core, &world.booked[100].id));

	deliver((struct port_event){.block = world.head},
		(struct perch_op){PERCH_OP_CLEAR, .reservation = {{9, 9}}},
		(struct perch_outcome){.port = "naha"});
	pass_time(4 * STEP_MS);
	assert_non_null(core_find(&port.core, &world.booked[100].id));
}

TEST(a_report_here_about_an_unlisted_flight_extends_the_timetable)
{
	const unsigned flags[] = {PERCH_ON_PAD, PERCH_UNREPORTED};

	for (size_t i = 0; i < 2; i++) {
		set_up();
		book_a_month();
		start_with_feed();
		read_again();

		struct perch_outcome outcome = {.port = "haneda",
			.has_reservation = true,
			.reservation = world.booked[0].id};
		publish((struct perch_op){PERCH_OP_LANDED}, outcome);
		pass_time(4 * STEP_MS);
		assert_int_equal(count_read(), 32);

		world.booked[100].flags = flags[i];
		outcome.reservation = world.booked[100].id;
		publish((struct perch_op){PERCH_OP_LANDED}, outcome);
		pass_time(4 * STEP_MS);
		assert_non_null(core_find(&port.core, &outcome.reservation));
	}
}

TEST(without_a_feed_a_far_flight_is_read)
{
	book_a_month();
	start_with_feed();
	set_feed(PERCH_ERR_UNREACHABLE);
	world.booked[100].flags = PERCH_AIRBORNE;
	add_blocks(1);
	pass_time(2 * SECOND);
	assert_non_null(core_find(&port.core, &world.booked[100].id));
}

/* ---- evaluators ---- */

TEST(a_false_timetable_is_logged_once_and_changes_the_evaluator)
{
	start_with_feed();
	for (size_t i = 1; i <= 2; i++) {
		send_event((struct port_event){PORT_TIMETABLE,
			.read = PORT_READ_FALSE, .block = add_blocks(1)});
		assert_int_equal(world.counts[PORT_SWITCH_EVALUATOR], i);
	}
	assert_int_equal(world.note_counts[NOTE_FALSE_ANSWER], 1);
	assert_int_equal(port.core.read_height, HEIGHT);
}

TEST(pages_that_never_end_get_more_time_from_each_evaluator)
{
	world.is_evaluator_silent = true;
	start();
	world.counts[PORT_READ_TIMETABLE] = 0;
	for (size_t i = 0; i < 2; i++) {
		send_event((struct port_event){
			PORT_TIMETABLE, .read = PORT_READ_PARTIAL});
		pass_time((time_ms)(i + 1) * READING_PAGES_MS - STEP_MS);
		assert_int_equal(world.counts[PORT_SWITCH_EVALUATOR], i);
		pass_time(STEP_MS);
		assert_int_equal(world.counts[PORT_SWITCH_EVALUATOR], i + 1);
		assert_int_equal(world.counts[PORT_READ_TIMETABLE], i + 1);
	}
}

TEST(each_cause_of_a_missing_first_timetable_is_logged_once)
{
	struct port_event failure = {
		PORT_NO_TIMETABLE, .err = PERCH_ERR_NOT_FOUND, .text = "why"};

	world.is_evaluator_silent = true;
	start();
	pass_time(CORE_SYNCED_MS); /* until then, it retries sooner */
	send_event(failure);
	send_event(failure);
	assert_int_equal(world.note_counts[NOTE_NO_PORT], 1);
	world.counts[PORT_READ_TIMETABLE] = 0;
	pass_time(READING_RETRY_MS - STEP_MS);
	assert_int_equal(world.counts[PORT_READ_TIMETABLE], 0);
	pass_time(STEP_MS);
	assert_int_equal(world.counts[PORT_READ_TIMETABLE], 1);
	assert_int_equal(world.counts[PORT_SWITCH_EVALUATOR], 0);

	failure.err = PERCH_ERR_UNREACHABLE;
	failure.lacks_block = true;
	send_event(failure);
	assert_int_equal(world.note_counts[NOTE_NO_TIMETABLE], 1);
	assert_int_equal(world.counts[PORT_SWITCH_EVALUATOR], 1);

	/* No feed was started. */
	set_feed(PERCH_OK);
	assert_int_equal(port.view.feed.state, FEED_OFF);
}

TEST(a_dropped_evaluator_is_named_and_the_last_one_is_kept)
{
	start_with_feed();
	send_event((struct port_event){
		PORT_LINK, .err = PERCH_ERR_ENCODING, .evaluator = 1});
	assert_int_equal(world.last_note[NOTE_FAILOVER].count, 1);
	assert_int_equal(world.last_note[NOTE_FALSE_ANSWER].count, 1);
	assert_true(port.view.reading.is_outdated);
	assert_true(port.view.reading.can_switch);

	send_event((struct port_event){PORT_LINK, .evaluator_count = 1});
	send_event(
		(struct port_event){PORT_TIMETABLE, .read = PORT_READ_FALSE});
	assert_int_equal(world.counts[PORT_SWITCH_EVALUATOR], 0);
	assert_int_equal(world.note_counts[NOTE_FAILOVER], 1);
}

TEST(a_slow_evaluator_is_left_if_the_view_has_expired)
{
	book(MINUTE);
	start_with_feed();
	world.is_evaluator_silent = true;
	add_blocks(1);
	pass_time(2 * CORE_SYNCED_MS);
	send_timetable();
	assert_int_equal(world.counts[PORT_SWITCH_EVALUATOR], 1);

	/* One that answers in time is not the cause. */
	world.is_cut_off = true;
	pass_busy_time(2 * CORE_SYNCED_MS);
	assert_false(port.is_synced);
	publish((struct perch_op){PERCH_OP_RESERVE}, here);
	pass_time(2 * SECOND);
	send_timetable();
	assert_int_equal(world.counts[PORT_SWITCH_EVALUATOR], 1);
}

/* ---- rules ---- */

TEST(the_rules_are_read_after_a_timetable_but_only_once_in_15_seconds)
{
	book(MINUTE);
	start_with_feed();
	assert_int_equal(world.counts[PORT_READ_RULES], 1);
	world.weather_fields = 1;
	publish((struct perch_op){PERCH_OP_SET_PORT_RULE, .port = "naha"},
		here);
	publish((struct perch_op){PERCH_OP_RESERVE, .port = "haneda"}, here);
	pass_time(RULES_AGAIN_MS - 2 * SECOND);
	assert_false(port.core.weather.is_needed);

	pass_time(2 * SECOND);
	assert_int_equal(world.counts[PORT_READ_RULES], 2);
	assert_true(port.core.weather.is_needed);
	assert_int_equal(port.core.weather.fields, 1);

	pass_busy_time(4 * RULES_AGAIN_MS);
	assert_int_equal(world.counts[PORT_READ_RULES], 2);
}

TEST(a_rule_that_the_feed_hides_is_read_after_the_next_heartbeat)
{
	start_with_feed();
	pass_time(MINUTE);
	world.weather_fields = 1;
	add_blocks(1);
	next_heartbeat();
	assert_int_equal(port.core.weather.fields, 1);
}

TEST(a_computer_that_has_just_booted_reads_the_rules_at_once)
{
	world.drift = SECOND - HOUR;
	start_with_feed();
	assert_int_equal(world.counts[PORT_READ_RULES], 1);
}

TEST(unchanged_rules_do_not_repeat_the_warning_about_missing_weather)
{
	book(MINUTE);
	world.weather_fields = 1 << WEATHER_WIND;
	start_with_feed();
	pass_time_with_changes(4 * RULES_AGAIN_MS);
	assert_true(world.counts[PORT_READ_RULES] > 3);
	assert_int_equal(world.core_counts[ACTION_UNMEASURED], 1);
}

TEST(an_answer_without_the_new_rule_is_asked_for_again)
{
	start_with_feed();
	pass_time(RULES_RETRY_MS);
	world.is_cut_off = true;
	publish((struct perch_op){PERCH_OP_SET_PORT_RULE, .port = "haneda"},
		here);
	send_event((struct port_event){PORT_RULES, .block.height = HEIGHT});
	send_event((struct port_event){
		PORT_RULES, .block = world.head, .err = PERCH_ERR_UNREACHABLE});
	assert_true(port.core.weather.is_needed);
	assert_int_equal(world.counts[PORT_READ_RULES], 2);
	pass_time(3 * RULES_RETRY_MS);
	assert_int_equal(world.counts[PORT_READ_RULES], 3);
}

static void set_text(char *to, const char *text)
{
	memcpy(to, text, strlen(text) + 1);
}

TEST(rules_and_opening_hours_name_the_weather_that_they_read)
{
	static struct perch_policy policy = {
		.rules_count = 1, .hours_count = 2, .weather.measured = BEGIN};
	struct port_event event = {0};

	set_text(policy.rules[0].expression, "wind > 8 and tier < 6");
	set_text(policy.hours[0].expression, "24/7");
	set_text(policy.hours[1].expression, "24/7 if rain > 2");
	rules_read_policy(&event, &policy);
	assert_int_equal(
		event.weather_fields, 1 << WEATHER_WIND | 1 << WEATHER_RAIN);
	assert_int_equal(event.weather.measured, BEGIN);

	/* A rule of a later release may read anything. */
	set_text(policy.rules[0].expression, "hail > 1");
	rules_read_policy(&event, &policy);
	assert_int_equal(event.weather_fields, FIELDS_WEATHER >> FIELD_WIND);
}

TEST(only_a_landing_of_the_next_two_days_is_expected)
{
	struct perch_reservation *r = book(48 * HOUR);
	struct port_timetable timetable = {&world.record, r, 1};

	assert_true(rules_expect_landing(&timetable, BEGIN));
	assert_false(rules_expect_landing(&timetable, BEGIN - 1));
	r->state = PERCH_OCCUPIED;
	assert_false(rules_expect_landing(&timetable, BEGIN));
	r->state = PERCH_OVERSTAY;
	assert_false(rules_expect_landing(&timetable, BEGIN));
	r->state = PERCH_CONFIRMED;
	r->movement = PERCH_DEPARTURE;
	assert_false(rules_expect_landing(&timetable, BEGIN));

	/* One may be among those that were not read. */
	timetable.has_more = true;
	assert_true(rules_expect_landing(&timetable, BEGIN));
	assert_false(rules_expect_landing(&timetable, BEGIN - 1));
}

TEST(a_new_rule_may_need_weather_until_it_is_read)
{
	book(MINUTE);
	start_with_feed();
	read_again();
	pass_time(RULES_AGAIN_MS + RULES_RETRY_MS);
	publish((struct perch_op){PERCH_OP_SET_PORT_RULE, .port = "haneda"},
		here);
	assert_true(port.core.weather.is_needed);
	pass_time(STEP_MS);
	assert_false(port.core.weather.is_needed);
}

/* ---- the feed ---- */

TEST(a_restart_needs_no_block_in_between)
{
	world.journal.seen_height = 1;
	world.record.pads[0].stops_count = 1;
	start_with_feed();
	assert_true(is_current());
	assert_true(core_is_stopped(&port.core, 0));
	assert_int_equal(world.journal.seen_height, HEIGHT);
	assert_int_equal(world.counts[PORT_START_FEED], 1);
	assert_int_equal(world.last[PORT_START_FEED].block.height, HEIGHT + 1);
	assert_in_range(world.last[PORT_START_FEED].time, BEGIN, true_time());
}

TEST(a_block_causes_a_read_at_once_unless_the_timetable_has_it)
{
	start_with_feed();
	size_t reads = world.counts[PORT_READ_TIMETABLE];

	send_event((struct port_event){PORT_BLOCK, .block = world.head});
	pass_time(4 * STEP_MS);
	assert_int_equal(world.counts[PORT_READ_TIMETABLE], reads);

	send_event((struct port_event){PORT_BLOCK, .block = add_blocks(1)});
	assert_int_equal(world.counts[PORT_READ_TIMETABLE], reads + 1);
}

TEST(only_a_granted_stop_ends_an_order_before_the_next_timetable)
{
	const struct perch_op stop = {PERCH_OP_STOP_PAD, .port = "haneda"};

	lock_pad(book(0));
	start_with_feed();
	assert_true(world.core_counts[ACTION_MOVE] > 0);
	world.is_evaluator_silent = true;
	publish(stop, (struct perch_outcome){.code = REFUSAL_STATE});
	assert_int_equal(world.core_counts[ACTION_ABORT], 0);
	publish(stop, here);
	assert_int_equal(world.core_counts[ACTION_ABORT], 1);
}

TEST(nothing_is_decided_between_the_operations_of_a_block)
{
	lock_pad(book(0));
	start_with_feed();
	send_event((struct port_event){PORT_OP, .block = add_blocks(1),
		.op = &(struct perch_op){PERCH_OP_STOP_PAD, .port = "haneda"},
		.outcome = &here});
	assert_int_equal(actions.count + actions.core.count, 0);
}

TEST(a_feed_that_is_behind_skips_to_the_timetable)
{
	start_with_feed();
	pass_first_block();
	set_feed(PERCH_ERR_UNREACHABLE);
	pass_time_with_changes(2 * SECOND);
	assert_int_equal(world.counts[PORT_SKIP_FEED], 0);

	add_other_blocks(1);
	set_feed(PERCH_ERR_NOT_FOUND);
	next_heartbeat();
	assert_int_equal(
		world.last[PORT_SKIP_FEED].block.height, world.head.height);
	assert_int_equal(world.counts[PORT_START_FEED], 1);
}

TEST(after_an_outage_only_a_stalled_feed_starts_again)
{
	for (int has_stalled = 0; has_stalled <= 1; has_stalled++) {
		set_up();
		book(MINUTE);
		start_with_feed();
		world.is_cut_off = true;
		set_feed(has_stalled ? PERCH_ERR_UNREACHABLE : PERCH_OK);
		add_blocks(100000);
		pass_time(CORE_SYNCED_MS + STEP_MS);

		world.is_cut_off = false;
		pass_time(2 * SECOND);
		assert_true(is_current());
		assert_int_equal(
			world.counts[PORT_START_FEED], 1 + has_stalled);
	}
}

TEST(without_a_feed_each_change_is_read_within_a_second_and_further)
{
	start_with_feed();
	pass_first_block();
	set_feed(PERCH_ERR_UNREACHABLE);
	pass_time(2 * PACE_SETTLE_MS);
	size_t reads = world.counts[PORT_READ_TIMETABLE];

	pass_busy_time(10 * SECOND);
	assert_true(is_current());
	assert_int_equal(world.counts[PORT_READ_TIMETABLE], reads);

	for (int i = 0; i < 3; i++) {
		add_blocks(1);
		pass_time(SECOND);
		assert_int_equal(port.core.read_height, world.head.height);
	}
	assert_int_equal(
		world.last[PORT_READ_TIMETABLE].count, READING_FAR_COUNT);
}

/* Return true if the operation makes the controller read further. */
static bool looks_far(struct perch_op op, struct perch_outcome outcome)
{
	publish(op, outcome);
	size_t count = world.last[PORT_READ_TIMETABLE].count;

	pass_time(4 * STEP_MS);
	return count == READING_FAR_COUNT;
}

TEST(it_reads_further_until_the_timetable_has_the_block_of_the_flight)
{
	const struct port_action *query = &world.last[PORT_READ_TIMETABLE];
	const struct perch_op clear = {PERCH_OP_CLEAR};

	start_with_feed();
	world.frozen = world.head;
	publish(clear, here);
	world.counts[PORT_READ_TIMETABLE] = 0;
	pass_time(SECOND);
	assert_in_range(world.counts[PORT_READ_TIMETABLE], 5, 10);
	assert_int_equal(query->count, READING_FAR_COUNT);

	world.frozen.height = 0;
	pass_time(SECOND);
	deliver((struct port_event){.block = world.head}, clear, here);
	assert_true(port.view.reading.has_read_far);
}

TEST(only_a_flight_that_the_timetable_lacks_extends_it)
{
	const struct perch_outcome naha = {.port = "naha"};
	struct perch_op flights[] = {{PERCH_OP_REQUEST_CLEARANCE},
		{PERCH_OP_CLEAR}, {PERCH_OP_DEPARTED}, {PERCH_OP_LANDED},
		{PERCH_OP_GO_AROUND}, {PERCH_OP_DECLARE_EMERGENCY}};
	struct perch_reservation *r = book(MINUTE);

	r->has_pair = true;
	r->pair.bytes[0] = 77;
	start_with_feed();
	for (size_t i = 0; i < sizeof(flights) / sizeof(*flights); i++) {
		assert_true(looks_far(flights[i], here));
		assert_true(looks_far(flights[i], naha));
		assert_false(looks_far(flights[i],
			(struct perch_outcome){.has_reservation = true,
				.reservation = r->pair}));
		flights[i].reservation = r->id;
		assert_false(looks_far(flights[i], here));
	}
	assert_false(looks_far((struct perch_op){PERCH_OP_RESERVE}, naha));
}

TEST(an_old_block_from_one_node_can_only_stop)
{
	struct port_event alone = {.is_alone = true};
	const struct perch_op stop = {PERCH_OP_STOP_PAD, .port = "haneda"};

	start_with_feed();
	publish((struct perch_op){PERCH_OP_RESERVE}, here);
	alone.block = world.head;
	deliver(alone, (struct perch_op){PERCH_OP_DECLARE_EMERGENCY}, here);
	assert_true(port.view.reading.has_read_far);
	deliver(alone, stop, here);
	assert_true(core_is_stopped(&port.core, 0));

	alone.block.height += 1000;
	deliver(alone, stop, here);
	assert_int_equal(port.core.pads[0].stopped_height, HEIGHT + 1);
	assert_int_equal(port.view.newest, HEIGHT + 1);
}
