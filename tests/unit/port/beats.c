/* tests/unit/port/beats.c -- how the answers to heartbeats are counted.
 */
/* test: short sanitized arm64 */
#include "unit/unit.h"

#include <string.h>

#include "port/view/beats.h"

enum { KNOWN = 100 }; /* a block that was final before each heartbeat */

static struct beats beats;
static struct beat_result result; /* the last one */
static time_ms now;
static unsigned honest;
static uint64_t connection;

/* Return the time at which the heartbeat is sent. */
static time_ms send_beat(void)
{
	now += 1000;
	beats_on_send(&beats, KNOWN, now);
	return now;
}

static bool answer(
	size_t voter, time_ms sent_at, uint64_t height, uint64_t changed)
{
	struct port_lease_answer lease = {{{0}}, 1, {honest}, sent_at,
		{.height = height, .changed = changed}, connection};

	/* The keys differ only at their end. */
	lease.node.bytes[sizeof(lease.node.bytes) - 1] = (uint8_t)voter;
	return beats_on_answer(&beats, &result, &lease, now);
}

/* Seven voters have connected at height 1, and nothing is confirmed yet. */
static void set_up(void)
{
	memset(&beats, 0, sizeof(beats));
	now = 1000;
	honest = 2;
	connection = 0;

	beats_on_send(&beats, 2, now);
	for (size_t i = 0; i < 7; i++)
		answer(i, now, 1, 1);
	assert_int_equal(beats.confirmed_at, 0);
}

AROUND_EACH(set_up, NULL);

/* ---- one heartbeat ---- */

TEST(two_answers_confirm_a_timetable_that_has_their_change)
{
	time_ms sent = send_beat();

	now += 30;
	assert_false(answer(0, sent, 200, 70));
	assert_int_equal(beats_current_at(&beats, 200), 0);
	now += 10;
	assert_true(answer(1, sent, 200, 70));
	assert_false(result.lacks_known);
	assert_int_equal(result.height, 200);
	assert_int_equal(result.changed, 70);
	assert_int_equal(beats_current_at(&beats, 70), sent);
	assert_int_equal(beats_current_at(&beats, 69), 0);

	now += 300;
	assert_true(answer(2, sent, 200, 70));
	assert_int_equal(beats.confirmed_at, sent);
	assert_int_equal(beats.delay_ms, 40);
}

TEST(one_answer_is_enough_without_faulty_nodes_and_three_with_two)
{
	for (honest = 1; honest <= 3; honest += 2) {
		time_ms sent = send_beat();

		for (size_t i = 1; i <= honest; i++) {
			assert_int_equal(answer(i, sent, 200, 70), i == honest);
			assert_int_equal(beats_current_at(&beats, 70) == sent,
				i == honest);
		}
	}
}

TEST(a_voter_counts_once)
{
	time_ms sent = send_beat();

	assert_false(answer(0, sent, 200, 70));
	assert_false(answer(0, sent, 200, 70));
	assert_int_equal(beats_current_at(&beats, 200), 0);
}

TEST(answers_to_different_heartbeats_do_not_add_up)
{
	time_ms first = send_beat(), second = send_beat();

	assert_false(answer(0, first, 200, 70));
	assert_false(answer(1, second, 200, 70));
	assert_int_equal(beats_current_at(&beats, 200), 0);
}

TEST(unconfirmed_answers_show_neither_a_view_nor_a_restore)
{
	time_ms sent = send_beat();

	for (size_t i = 0; i < 4; i++)
		assert_false(answer(i, sent, 0, 0));
	assert_int_equal(beats_current_at(&beats, 200), 0);
}

TEST(a_counted_heartbeat_keeps_its_number_of_answers)
{
	time_ms sent = send_beat();

	answer(0, sent, 200, 150);
	answer(1, sent, 200, 150);
	honest = 1; /* the voters have changed meanwhile */
	answer(2, sent, 200, 70);
	assert_int_equal(beats_current_at(&beats, 70), 0);
}

/* ---- liars ---- */

TEST(one_high_answer_raises_nothing_wherever_it_comes)
{
	for (size_t liar = 0; liar < 3; liar++) {
		time_ms sent = send_beat();

		for (size_t i = 0; i < 3; i++) {
			if (!answer(i, sent, i == liar ? 9000 : 200,
				    i == liar ? 9000 : 70))
				continue;
			assert_int_equal(result.height, 200);
			assert_int_equal(result.changed, 70);
		}
		assert_int_equal(beats_current_at(&beats, 70), sent);
		assert_int_equal(beats_needed(&beats, now + 500), 70);
	}
}

TEST(one_low_answer_hides_no_change_wherever_it_comes)
{
	for (size_t liar = 0; liar < 3; liar++) {
		time_ms sent = send_beat();

		for (size_t i = 0; i < 3; i++) {
			answer(i, sent, i == liar ? KNOWN : 200,
				i == liar ? 70 : 150);
			assert_int_equal(beats_current_at(&beats, 149), 0);
		}
		assert_int_equal(result.height, 200);
		assert_int_equal(result.changed, 150);
	}
}

TEST(no_change_is_above_the_voters_own_height)
{
	time_ms sent = send_beat();

	answer(0, sent, 200, 9000);
	answer(1, sent, 200, 70);
	assert_int_equal(beats_current_at(&beats, 200), sent);
}

TEST(two_voters_that_disagree_need_the_higher_change_after_500_ms)
{
	time_ms sent = send_beat();

	answer(0, sent, 200, 70);
	now += 600;
	answer(1, sent, 200, 150);
	assert_int_equal(result.changed, 70);
	assert_int_equal(beats_current_at(&beats, 149), 0);
	assert_int_equal(beats_needed(&beats, now + 499), 0);
	assert_int_equal(beats_needed(&beats, now + 500), 150);

	/* A third answer does not begin the wait again. */
	now += 400;
	answer(2, sent, 200, 140);
	assert_int_equal(beats_needed(&beats, now + 100), 140);
}

/* ---- restores ---- */

TEST(a_voter_without_the_known_block_vouches_for_nothing)
{
	time_ms sent = send_beat();

	answer(0, sent, KNOWN - 1, 70);
	assert_false(answer(1, sent, KNOWN, 70));
	assert_int_equal(beats_current_at(&beats, 200), 0);
	assert_true(answer(2, sent, KNOWN, 70));
	assert_false(result.lacks_known);
	assert_int_equal(beats_current_at(&beats, 70), sent);
}

TEST(two_voters_without_the_known_block_show_its_loss)
{
	time_ms sent = send_beat();

	answer(0, sent, 9000, 70);
	answer(1, sent, 2, 2);
	assert_true(answer(2, sent, KNOWN - 1, 70));
	assert_true(result.lacks_known);
	assert_int_equal(result.height, KNOWN - 1);
	assert_int_equal(beats.confirmed_at, 0);
	assert_int_equal(beats_current_at(&beats, 9000), 0);
	assert_int_equal(beats_needed(&beats, now + 500), 0);
}

TEST(a_new_connection_vouches_for_its_newest_block_or_one_above_its_first)
{
	connection++;
	for (uint64_t height = 200; height <= 300; height += 100) {
		time_ms sent = send_beat();
		uint64_t least = height == 200 ? 200 : 201;

		answer(0, sent, height, 70);
		answer(1, sent, height, 70);
		assert_int_equal(result.changed, least);
		assert_true(beats_current_at(&beats, least - 1) < sent);
		assert_int_equal(beats_current_at(&beats, least), sent);
	}
}

TEST(a_restored_voter_that_passes_the_known_block_does_not_vouch_for_it)
{
	time_ms sent = send_beat();

	connection++;
	answer(0, sent, KNOWN - 5, 70);
	answer(1, sent, KNOWN - 5, 70);

	sent = send_beat();
	answer(0, sent, KNOWN + 5, 70);
	answer(1, sent, KNOWN + 5, 70);
	assert_int_equal(beats_current_at(&beats, KNOWN), 0);
	assert_int_equal(beats_current_at(&beats, KNOWN + 1), sent);
}

TEST(a_new_voter_counts_as_a_new_connection)
{
	time_ms sent = send_beat();

	answer(10, sent, 200, 70);
	answer(11, sent, 200, 70);
	assert_int_equal(result.changed, 200);
}

TEST(a_new_voter_takes_the_place_of_the_one_that_was_silent_longest)
{
	for (size_t i = 2; i < 2 * PERCH_SIGNERS_MAX; i++) {
		time_ms sent = send_beat();

		answer(0, sent, 200, 70);
		answer(1, sent, 200, 70);
		assert_int_equal(result.changed, 70);
		answer(i, sent, 200, 70);
	}

	time_ms sent = send_beat();
	answer(2, sent, 300, 70);
	answer(3, sent, 300, 70);
	assert_int_equal(result.changed, 300);
}

/* ---- several heartbeats ---- */

static void confirm(time_ms sent_at, uint64_t changed)
{
	answer(0, sent_at, 900, changed);
	answer(1, sent_at, 900, changed);
}

TEST(a_timetable_is_as_new_as_the_last_heartbeat_whose_change_it_has)
{
	time_ms before = 0;

	for (uint64_t changed = 200; changed < 200 + 3 * BEATS_MAX; changed++) {
		time_ms sent = send_beat();

		confirm(sent, changed);
		assert_int_equal(beats.sent_at, sent);
		assert_int_equal(beats_current_at(&beats, 900), sent);
		assert_int_equal(beats_current_at(&beats, changed - 1), before);
		assert_int_equal(beats_needed(&beats, now + 500), changed);
		before = sent;
	}
}

TEST(late_answers_do_not_replace_those_to_a_newer_heartbeat)
{
	time_ms first = send_beat(), second = send_beat();

	now += 40;
	confirm(second, 70);
	confirm(first, 70);
	assert_int_equal(beats.confirmed_at, second);
	assert_int_equal(beats.delay_ms, 40);
	assert_int_equal(beats_current_at(&beats, 70), second);
}

TEST(only_the_last_8_heartbeats_take_answers)
{
	time_ms first = send_beat(), second = send_beat();

	for (size_t i = 1; i < BEATS_MAX; i++)
		send_beat();
	confirm(first, 70);
	assert_int_equal(beats_current_at(&beats, 70), 0);
	confirm(second, 70);
	assert_int_equal(beats_current_at(&beats, 70), second);
}
