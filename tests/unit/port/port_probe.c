/* tests/unit/port/port_probe.c -- how a port without changes notices an
 * evaluator that is silent, or stays behind the nodes. */
/* test: short sanitized arm64 */
#include "port_fixture.h"

static size_t count_probes(void)
{
	return world.counts[PORT_PROBE_EVALUATOR];
}

static size_t count_reads(void)
{
	return world.counts[PORT_READ_TIMETABLE];
}

/* Pass busy time until the next probe is sent. Return how long that took. */
static time_ms next_probe(void)
{
	time_ms since = true_time();

	for (size_t count = count_probes(); count_probes() == count;) {
		assert_true(true_time() < since + MINUTE);
		pass_busy_time(STEP_MS);
	}
	return true_time() - since;
}

/* Start, and return just after the first probe was answered. */
static void start_probed(void)
{
	start_with_feed();
	next_probe();
	memset(world.counts, 0, sizeof(world.counts));
}

/* Return just after a probe that only the test answers. */
static void start_with_open_probe(void)
{
	start_probed();
	world.is_evaluator_silent = true;
	next_probe();
}

static void answer_probe(uint64_t height, enum perch_err err)
{
	send_event((struct port_event){
		PORT_PROBE, .block.height = height, .err = err});
}

/* ---- when a probe is sent ---- */

TEST(the_evaluator_is_probed_every_25_seconds_and_nothing_is_read)
{
	start_probed();
	for (int i = 0; i < 4; i++)
		assert_int_equal(next_probe(), 25 * SECOND);
	assert_int_equal(count_reads(), 0);
}

TEST(a_timetable_postpones_the_probe)
{
	start_probed();
	pass_time(20 * SECOND);
	publish((struct perch_op){PERCH_OP_RESERVE}, (struct perch_outcome){0});
	pass_time(STEP_MS);
	assert_int_equal(next_probe(), PROBE_MS);
}

TEST(a_timetable_also_answers_an_open_probe)
{
	start_with_open_probe();
	send_timetable();
	pass_time(2 * PROBE_ANSWER_MS);
	assert_int_equal(count_reads(), 0);
}

TEST(no_probe_is_sent_while_a_timetable_is_awaited)
{
	world.is_evaluator_silent = true;
	world.silent_voters = ALL;
	start();
	pass_time(MINUTE);
	assert_int_equal(count_probes(), 0);

	set_up();
	start_probed();
	world.is_evaluator_silent = true;
	add_blocks(1);
	pass_time(MINUTE);
	assert_int_equal(count_probes(), 0);
}

TEST(a_changed_link_to_an_evaluator_causes_a_probe_and_no_heartbeat)
{
	start_probed();
	next_heartbeat();
	send_event((struct port_event){PORT_LINK, .is_evaluator = true});
	assert_int_equal(count_probes(), 1);
	pass_time(PACE_IDLE_MS - STEP_MS);
	assert_int_equal(world.counts[PORT_SEND_HEARTBEAT], 1);

	send_event((struct port_event){PORT_LINK});
	assert_int_equal(count_probes(), 1);
}

TEST(a_flapping_link_does_not_extend_the_time_for_an_answer)
{
	start_with_open_probe();
	for (time_ms i = 0; i < PROBE_ANSWER_MS + SECOND; i += SECOND) {
		send_event(
			(struct port_event){PORT_LINK, .is_evaluator = true});
		pass_time(SECOND);
	}
	assert_int_equal(count_probes(), 1);
	assert_int_equal(count_reads(), 1);
}

/* ---- answers ---- */

TEST(an_evaluator_has_3_seconds_for_its_answer)
{
	start_with_open_probe();
	pass_time(3 * SECOND - STEP_MS);
	assert_false(port.view.reading.is_outdated);
	pass_time(STEP_MS);
	assert_true(port.view.reading.is_outdated);
}

TEST(an_unanswered_probe_fails_only_once)
{
	start_with_open_probe();
	pass_busy_time(MINUTE);
	assert_int_equal(count_reads(), 1);
}

TEST(a_failed_probe_causes_a_read_whose_success_ends_the_matter)
{
	start_with_open_probe();
	answer_probe(world.head.height, PERCH_ERR_UNREACHABLE);
	assert_int_equal(count_reads(), 1);

	world.is_evaluator_silent = false;
	pass_busy_time(MINUTE);
	assert_int_equal(count_reads(), 1);
	assert_int_equal(world.counts[PORT_LOG], 0);
}

TEST(an_evaluator_needs_each_block_that_was_final_well_before_the_probe)
{
	for (uint64_t lacks = 0; lacks <= 1; lacks++) {
		set_up();
		start_with_open_probe();
		assert_true(port.view.restore.settled > HEIGHT);
		answer_probe(port.view.restore.settled - lacks, PERCH_OK);
		pass_time(2 * PROBE_ANSWER_MS);
		assert_int_equal(count_reads(), lacks);
	}
}

TEST(an_evaluator_may_lack_a_block_that_has_just_become_final)
{
	start_probed();
	world.frozen = world.head;
	add_other_blocks(1);
	next_heartbeat();
	assert_int_equal(port.view.newest, world.head.height);
	send_event((struct port_event){PORT_LINK, .is_evaluator = true});
	pass_time(SECOND);
	assert_int_equal(count_probes(), 1);
	assert_int_equal(count_reads(), 0);
}

TEST(a_failure_without_an_open_probe_is_ignored)
{
	start_probed();
	answer_probe(0, PERCH_ERR_UNREACHABLE);
	pass_time(SECOND);
	assert_int_equal(count_reads(), 0);
}

/* ---- the port's readiness ---- */

/* Return the time until the port is cut off. */
static time_ms notice_fault(void)
{
	time_ms since = true_time();

	while (port.is_synced) {
		assert_true(true_time() < since + MINUTE);
		pass_busy_time(STEP_MS);
	}
	return true_time() - since;
}

/* The fault begins at the worst moment: just after a probe. */
TEST(a_silent_or_lagging_evaluator_is_noticed_in_about_30_seconds)
{
	for (int is_silent = 0; is_silent <= 1; is_silent++) {
		for (int is_awake = 0; is_awake <= 1; is_awake++) {
			set_up();
			if (is_awake)
				book(MINUTE);
			start_probed();
			world.is_evaluator_silent = is_silent;
			world.frozen = world.head;
			assert_in_range(
				notice_fault(), 29 * SECOND, 33 * SECOND);

			pass_busy_time(MINUTE);
			assert_int_equal(state_at_voter(), READINESS_LEDGER);
			assert_int_equal(world.note_counts[NOTE_CUT_OFF], 1);
			assert_int_equal(world.note_counts[NOTE_OLD_ANSWER], 1);

			world.is_evaluator_silent = false;
			world.frozen.height = 0;
			pass_busy_time(READING_STUCK_MS + SECOND);
			assert_int_equal(state_at_voter(), READINESS_READY);
		}
	}
}

TEST(a_silent_evaluator_is_also_noticed_in_a_network_without_blocks)
{
	start_with_feed();
	world.is_evaluator_silent = true;
	pass_time(33 * SECOND);
	assert_int_equal(state_at_voter(), READINESS_LEDGER);

	world.is_evaluator_silent = false;
	pass_time(SECOND);
	assert_int_equal(state_at_voter(), READINESS_READY);
}
