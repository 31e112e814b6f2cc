/* tests/unit/port/port_voters.c -- the view of a port whose voters lie,
 * are few, or are far away, and what that view costs. */
/* test: short sanitized arm64 */
#include "port_fixture.h"

static size_t count_reads(void)
{
	return world.counts[PORT_READ_TIMETABLE];
}

static size_t count_beats(void)
{
	return world.counts[PORT_SEND_HEARTBEAT];
}

/* Start, let the pace settle, and count the actions from a heartbeat on. A near
 * reservation keeps the port awake. */
static void settle(bool is_awake)
{
	if (is_awake)
		book(MINUTE);
	start_with_feed();
	pass_busy_time(2 * PACE_SETTLE_MS);
	next_heartbeat();
	memset(world.counts, 0, sizeof(world.counts));
	memset(world.note_counts, 0, sizeof(world.note_counts));
}

/* Pass a minute in a busy network, and check that the port only keeps its pace.
 */
static void check_quiet_minute(bool is_awake)
{
	world.counts[PORT_SEND_HEARTBEAT] = 0;
	world.counts[PORT_READ_TIMETABLE] = 0;
	pass_busy_time(MINUTE);
	assert_int_equal(count_beats(), is_awake ? 24 : 12);
	assert_int_equal(count_reads(), 0);
	assert_int_equal(world.counts[PORT_LOG], 0);
	assert_int_equal(port.duty.state, READINESS_READY);
	assert_true(is_current());
	assert_in_range(port.view.newest, HEIGHT, world.head.height);
}

/* Change the port without its feed, and check that the old timetable is never
 * confirmed again. */
static void check_change_is_read(void)
{
	time_ms changed_at = true_time();
	uint64_t height = add_blocks(1).height;

	while (port.core.read_height < height) {
		assert_true(port.core.synced_at <= changed_at);
		assert_true(true_time() < changed_at + PACE_IDLE_MS +
						  BEATS_STRAGGLER_MS +
						  2 * STEP_MS);
		pass_busy_time(STEP_MS);
	}
	assert_true(port.core.synced_at > changed_at);
}

/* ---- honest voters ---- */

TEST(a_busy_network_causes_no_read)
{
	for (int is_awake = 0; is_awake <= 1; is_awake++) {
		set_up();
		settle(is_awake);
		check_quiet_minute(is_awake);
		assert_int_equal(world.counts[PORT_READ_RULES], 0);
		check_change_is_read();
	}
}

TEST(the_timetable_is_read_every_5_minutes_anyway)
{
	settle(false);
	pass_busy_time(15 * MINUTE);
	assert_int_equal(count_reads(), 3);
	assert_int_equal(count_beats(), 15 * 12);
}

TEST(an_idle_port_notices_a_lost_majority_after_9_seconds)
{
	settle(false);
	world.unconfirmed_voters = ALL;
	pass_time(9 * SECOND);
	assert_true(port.is_synced);
	pass_time(STEP_MS);
	assert_false(port.is_synced);
}

TEST(unconfirmed_answers_keep_the_lease_but_not_the_view)
{
	world.config.is_standby = true; /* so it needs a quorum's grants */
	settle(true);
	world.unconfirmed_voters = ALL - 1;
	pass_time(CORE_SYNCED_MS + STEP_MS);
	assert_false(is_current());

	world.counts[PORT_SEND_HEARTBEAT] = 0;
	pass_time(2 * LEASE_MS);
	assert_in_range(count_beats(), 2 * LEASE_MS / SECOND,
		2 * LEASE_MS / SECOND + 1);
	assert_true(port.duty.tenure.is_held);
	assert_false(port.is_synced);
	assert_int_equal(state_at_voter(), READINESS_LEDGER);
	assert_int_equal(world.note_counts[NOTE_RESTORED], 0);

	world.unconfirmed_voters = ALL - 3;
	next_heartbeat();
	assert_true(is_current());
	assert_int_equal(count_reads(), 0);
}

TEST(one_lost_heartbeat_does_not_let_the_view_expire)
{
	settle(true);
	world.silent_voters = ALL;
	next_heartbeat();
	world.silent_voters = 0;
	pass_time(CORE_SYNCED_MS);
	assert_int_equal(world.note_counts[NOTE_CUT_OFF], 0);
}

TEST(without_a_feed_a_heartbeat_goes_each_second)
{
	settle(false);
	set_feed(PERCH_ERR_UNREACHABLE);
	pass_busy_time(MINUTE);
	assert_int_equal(count_beats(), 60);
}

/* ---- liars ---- */

/* Voter 0 answers first, and voter 3 last. */
TEST(one_liar_neither_stops_the_port_nor_costs_it_anything)
{
	for (enum lie lie = LIE_HIGH; lie <= LIE_STALE; lie++) {
		for (size_t liar = 0; liar < VOTERS; liar++) {
			bool is_awake = liar % 2 == 0;

			set_up();
			world.lies[liar] = lie;
			settle(is_awake);
			check_quiet_minute(is_awake);
			check_change_is_read();
		}
	}
}

TEST(one_silent_or_unconfirmed_voter_costs_nothing)
{
	for (int is_silent = 0; is_silent <= 1; is_silent++) {
		for (int is_awake = 0; is_awake <= 1; is_awake++) {
			set_up();
			settle(is_awake);
			*(is_silent ? &world.silent_voters
				    : &world.unconfirmed_voters) = 1;
			check_quiet_minute(is_awake);
			check_change_is_read();
		}
	}
}

TEST(a_liar_beside_a_frozen_node_costs_nothing)
{
	world.lies[0] = LIE_HIGH;
	world.silent_voters = 2;
	settle(true);
	check_quiet_minute(true);
	check_change_is_read();
}

/* The client reconnects to such a node every 30 s, and each new link may bring
 * one heartbeat forward. */
TEST(a_flapping_connection_causes_no_read_and_does_not_wake_the_port)
{
	settle(false);
	for (int i = 0; i < 6; i++) {
		world.connections[0]++;
		send_event((struct port_event){PORT_LINK});
		pass_busy_time(30 * SECOND);
	}
	assert_in_range(count_beats(), 6 * 6, 6 * 7);
	assert_int_equal(count_reads(), 0);
	assert_int_equal(world.counts[PORT_LOG], 0);
}

TEST(two_liars_can_hide_a_change_but_only_until_the_routine_read)
{
	world.lies[0] = world.lies[1] = LIE_LOW;
	world.silent_voters = 12;
	settle(true);
	uint64_t height = add_blocks(1).height;

	pass_busy_time(READING_MS - MINUTE);
	assert_true(is_current());
	assert_true(port.core.read_height < height);
	pass_busy_time(MINUTE);
	assert_true(port.core.read_height >= height);
}

TEST(two_honest_voters_show_a_change_that_two_liars_hide)
{
	world.lies[0] = world.lies[1] = LIE_LOW;
	settle(true);
	add_blocks(1);
	next_heartbeat();
	assert_int_equal(port.core.read_height, world.head.height);
}

/* ---- few voters ---- */

TEST(two_voters_within_reach_are_enough)
{
	for (int is_awake = 0; is_awake <= 1; is_awake++) {
		set_up();
		world.silent_voters = 12;
		settle(is_awake);
		check_quiet_minute(is_awake);
		check_change_is_read();
	}
}

TEST(one_voter_within_reach_is_not_enough)
{
	settle(true);
	world.silent_voters = 14;
	pass_time(CORE_SYNCED_MS + STEP_MS);
	assert_false(is_current());
}

TEST(one_of_two_voters_cannot_hide_a_change)
{
	world.lies[0] = LIE_LOW;
	world.silent_voters = 12;
	settle(true);
	check_quiet_minute(true);
	check_change_is_read();
}

TEST(one_of_two_voters_that_invents_changes_costs_one_read_for_each_heartbeat)
{
	world.lies[0] = LIE_CHANGE;
	world.silent_voters = 12;
	settle(true);
	pass_busy_time(MINUTE);
	assert_int_equal(count_beats(), 24);
	assert_int_equal(count_reads(), 24);
	assert_int_equal(world.note_counts[NOTE_CUT_OFF], 0);
}

/* No timetable can reach that height, so the honest voter is alone. */
TEST(one_of_two_voters_that_invents_a_height_only_counts_as_silent)
{
	world.silent_voters = 12;
	settle(true);
	world.lies[0] = LIE_HIGH;
	pass_busy_time(MINUTE);
	assert_false(is_current());
	assert_true(count_reads() <= count_beats());
	assert_int_equal(world.note_counts[NOTE_OLD_ANSWER], 0);

	world.silent_voters = 8;
	next_heartbeat();
	assert_true(port.is_synced);
}

TEST(without_faulty_nodes_one_voter_is_enough)
{
	world.quorum = (struct voters_quorum){1, 1};
	world.silent_voters = 14;
	settle(true);
	check_quiet_minute(true);
	check_change_is_read();
}

/* ---- a slow link ---- */

enum { TRIPS_MAX = 8 };

/* A request and its answer. The other end makes the answer half way. */
struct trip {
	time_ms sent_at; /* 0: none is under way */
	struct heartbeat beat;
	struct port_lease_answer answers[VOTERS];
	struct port_block block;
	bool has_pages;
};

static struct slow_link {
	time_ms round_trip_ms;
	size_t beat_count;
	struct trip beats[TRIPS_MAX], read;
	size_t page_trips; /* for pages that did not come with their proof */
} slow;

static bool is_half_way(const struct trip *trip)
{
	return true_time() == trip->sent_at + slow.round_trip_ms / 2;
}

static bool is_back(const struct trip *trip)
{
	return true_time() == trip->sent_at + slow.round_trip_ms;
}

static void carry_heartbeat(struct trip *trip)
{
	for (uint8_t i = 0; i < VOTERS; i++) {
		if ((world.silent_voters >> i & 1) != 0)
			continue;
		if (is_half_way(trip))
			trip->answers[i] = answer_of(i, trip->beat);
		if (is_back(trip))
			send_event((struct port_event){
				PORT_LEASE, .lease = &trip->answers[i]});
	}
}

static void carry_read(struct trip *trip)
{
	if (is_half_way(trip)) {
		trip->block = world.head;
		trip->has_pages |= world.changed <= port.core.read_height;
	}
	if (!is_back(trip))
		return;

	if (!trip->has_pages) {
		slow.page_trips++;
		*trip = (struct trip){true_time(), .has_pages = true};
		return;
	}
	world.frozen = trip->block;
	send_timetable();
	world.frozen.height = 0;
}

/* Pass one step in a busy network. Probes and rules are answered at once. */
static void step_slowly(void)
{
	world.is_cut_off = true;
	pass_busy_time(STEP_MS);
	for (size_t i = 0; i < TRIPS_MAX; i++)
		carry_heartbeat(&slow.beats[i]);
	carry_read(&slow.read);

	if (take(PORT_SEND_HEARTBEAT))
		slow.beats[slow.beat_count++ % TRIPS_MAX] =
			(struct trip){true_time(),
				*world.last[PORT_SEND_HEARTBEAT].heartbeat};
	if (take(PORT_READ_TIMETABLE))
		slow.read = (struct trip){true_time(),
			.has_pages =
				world.last[PORT_READ_TIMETABLE].expects_change};
	if (take(PORT_PROBE_EVALUATOR))
		send_event(
			(struct port_event){PORT_PROBE, .block = world.head});
	if (take(PORT_READ_RULES))
		send_event(
			(struct port_event){PORT_RULES, .block = world.head});
}

/* Change the port every `period` ms for two minutes. The view must be current
 * in each step. */
static void check_slow_link(
	time_ms round_trip_ms, time_ms period, bool has_feed)
{
	struct port_block change = {0};

	slow = (struct slow_link){round_trip_ms};
	settle(true);
	for (time_ms time = 0; time < 10 * SECOND; time += STEP_MS)
		step_slowly();

	world.counts[PORT_SEND_HEARTBEAT] = 0;
	for (time_ms time = 0; time < 2 * MINUTE; time += STEP_MS) {
		if (time % period == 0)
			change = add_blocks(1);
		if (has_feed && time % period == round_trip_ms / 2)
			send_event((struct port_event){
				PORT_BLOCK, .block = change});
		step_slowly();
		assert_true(is_current() && port.is_synced);
	}
	assert_int_equal(slow.page_trips, 0);
	assert_int_equal(world.counts[PORT_SWITCH_EVALUATOR], 0);
	assert_int_equal(world.note_counts[NOTE_OLD_ANSWER], 0);
	assert_in_range(count_beats(), 48, round_trip_ms == 600 ? 51 : 101);
}

/* The periods let a change come at each phase of the heartbeats. */
TEST(the_view_stays_current_behind_600_and_1200_ms)
{
	for (time_ms trip = 600; trip <= 1200; trip += 600) {
		for (int has_feed = 0; has_feed <= 1; has_feed++) {
			set_up();
			check_slow_link(trip, 4850, has_feed);
		}
	}
}

TEST(the_view_of_a_busy_port_stays_current_behind_600_and_1200_ms)
{
	for (time_ms trip = 600; trip <= 1200; trip += 600) {
		set_up();
		check_slow_link(trip, 1550, true);
	}
}

TEST(the_view_stays_current_behind_600_ms_with_a_frozen_node_and_a_liar)
{
	world.silent_voters = 2;
	world.lies[0] = LIE_HIGH;
	check_slow_link(600, 4850, true);
}
