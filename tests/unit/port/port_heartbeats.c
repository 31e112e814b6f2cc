/* tests/unit/port/port_heartbeats.c -- when a controller sends its
 * heartbeats, and how it counts answers that are late or false. */
/* test: short sanitized arm64 */
#include "port_fixture.h"

/* A voter's answers: the sender has the lease, nobody has, or a rival has. */
static const struct perch_lease granted = {
	.holder = HOLDER_SENDER, .other_age = LEASE_NEVER_MS};
static const struct perch_lease vacant = {
	.holder = HOLDER_NOBODY, .other_age = LEASE_NEVER_MS};
static const struct perch_lease taken = {.holder = HOLDER_OTHER};

static void send_answer(
	size_t voter, struct heartbeat beat, struct perch_lease lease)
{
	struct port_lease_answer answer = {
		{{(uint8_t)voter, (uint8_t)(voter >> 8)}}, 1, {2, 3},
		(time_ms)beat.sequence, lease};

	answer.lease.time = true_time();
	name_heights(&answer.lease, LIE_NONE);
	send_event((struct port_event){PORT_LEASE, .lease = &answer});
}

/* Start a controller whose heartbeats only the test answers. */
static void start_unanswered(bool is_standby)
{
	world.config.is_standby = is_standby;
	world.silent_voters = ALL;
	start();
	set_feed(PERCH_OK);
}

/* ---- heartbeats ---- */

/* Two rivals that asked in step could split the voters again and again. */
TEST(a_controller_without_the_lease_delays_each_heartbeat_by_its_id)
{
	enum { ID = 100, DELAY_MS = 2 * ID };

	world.config.id.bytes[0] = ID;
	world.config.is_standby = true;
	world.silent_voters = 12; /* voters 2 and 3: no quorum */
	start_with_feed();

	struct heartbeat first = next_heartbeat();
	struct heartbeat repeated = next_heartbeat();
	assert_int_equal(repeated.claim, LEASE_ASKS);
	assert_int_equal(
		repeated.sequence - first.sequence, TENURE_RETRY_MS + DELAY_MS);

	port.duty.fault = READINESS_DISK;
	struct heartbeat changed = next_heartbeat();
	assert_int_equal(
		changed.sequence - repeated.sequence, TENURE_GAP_MS + DELAY_MS);
}

TEST(a_port_rests_after_a_heartbeat_but_only_until_it_may_have_to_repeat_it)
{
	start_with_feed();
	pass_time(2 * PACE_SETTLE_MS);
	world.silent_voters = ALL;
	next_heartbeat();
	assert_int_equal(
		port_rests_until(&port), true_time() + TENURE_RETRY_MS);
}

/* ---- answers ---- */

TEST(a_late_grant_does_not_replace_the_voters_newer_refusal)
{
	start_unanswered(true);
	struct heartbeat older = next_heartbeat();
	struct heartbeat newer = next_heartbeat();

	send_answer(0, newer, granted);
	send_answer(1, newer, granted);
	send_answer(2, newer, taken);
	send_answer(2, older, granted);
	assert_false(port.duty.tenure.is_held);

	send_answer(3, older, granted);
	assert_true(port.duty.tenure.is_held);
}

/* A rival may have got these grants meanwhile, and then both would serve. */
TEST(grants_that_a_controller_has_given_back_do_not_count_for_its_next_claim)
{
	start_unanswered(true);
	struct heartbeat beat = next_heartbeat();

	send_answer(0, beat, granted);
	send_answer(1, beat, granted);
	send_answer(2, beat, taken);
	beat = next_heartbeat();
	assert_int_equal(beat.claim, LEASE_DECLINES);

	send_answer(2, beat, vacant);
	beat = next_heartbeat();
	assert_int_equal(beat.claim, LEASE_ASKS);
	send_answer(2, beat, granted);
	assert_false(port.duty.tenure.is_held);

	send_answer(0, beat, granted);
	send_answer(1, beat, granted);
	assert_true(port.duty.tenure.is_held);
}

TEST(a_lone_controller_begins_at_once_if_a_quorum_names_no_holder)
{
	start_unanswered(false);
	struct heartbeat beat = next_heartbeat();

	send_answer(0, beat, granted);
	send_answer(1, beat, granted);
	assert_false(port.duty.tenure.is_held);
	send_answer(2, beat, vacant);
	assert_true(port.duty.tenure.is_held);
}

TEST(one_voter_that_invents_a_successor_does_not_end_the_service)
{
	start_with_feed();
	struct heartbeat beat = next_heartbeat();

	world.elapsed += STEP_MS;
	send_answer(3, beat, taken);
	pass_time(SECOND);
	assert_false(actions.must_leave);
	assert_int_equal(port.duty.state, READINESS_READY);
}

/* After a change of the voters, the old ones' answers are still recent. */
TEST(an_answer_beyond_the_largest_number_of_voters_is_ignored)
{
	start_unanswered(true);
	struct heartbeat beat = next_heartbeat();

	for (size_t i = 0; i < PERCH_NODES_MAX; i++)
		send_answer(i, beat, i < 2 ? granted : vacant);
	send_answer(PERCH_NODES_MAX, beat, granted);
	assert_false(port.duty.tenure.is_held);

	send_answer(2, beat, granted);
	assert_true(port.duty.tenure.is_held);
}
