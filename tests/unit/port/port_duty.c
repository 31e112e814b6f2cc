/* tests/unit/port/port_duty.c -- the lease, readiness, and taking a port
 * over. The voters keep the nodes' real records. */
/* test: short sanitized arm64 */
#include "port_fixture.h"

/* Another controller sends a heartbeat to these voters. */
static void send_other(struct heartbeat other, unsigned voters)
{
	other.controller.bytes[0] = 99;
	other.state = other.claim == LEASE_SERVES ? READINESS_READY
						  : READINESS_WAITING;
	for (size_t i = 0; i < VOTERS; i++) {
		if ((voters >> i & 1) != 0)
			lease_book_record(&world.books[i], &other, true_time());
	}
}

static void beside(struct heartbeat other, unsigned voters, time_ms how_long)
{
	for (time_ms i = 0; i < how_long; i += SECOND) {
		send_other(other, voters);
		pass_time(SECOND);
	}
}

static const struct heartbeat serving = {.claim = LEASE_SERVES},
			      waiting = {.standby = 1};

static void start_beside(unsigned voters, bool is_standby)
{
	world.config.is_standby = is_standby;
	send_other(serving, voters);
	start_with_feed();
	beside(serving, voters, 10 * SECOND);
}

/* Return just after a heartbeat of an idle port. */
static void start_idle(void)
{
	start_with_feed();
	pass_time(2 * PACE_SETTLE_MS);
	next_heartbeat();
}

/* ---- readiness ---- */

TEST(a_fault_reaches_the_voters_within_a_second)
{
	start_with_feed();
	assert_int_equal(state_at_voter(), READINESS_READY);

	port.duty.fault = READINESS_DISK;
	pass_time(SECOND);
	assert_int_equal(state_at_voter(), READINESS_DISK);
}

TEST(a_port_without_an_evaluator_is_not_ready)
{
	book(MINUTE);
	start_with_feed();
	world.is_evaluator_silent = true;
	add_blocks(1);
	pass_time(6 * SECOND);
	assert_int_equal(state_at_voter(), READINESS_LEDGER);
}

TEST(a_port_without_a_working_pad_is_not_ready)
{
	start_with_feed();
	world.are_pads_silent = true;
	pass_time(9 * SECOND);
	assert_int_equal(state_at_voter(), READINESS_READY);
	pass_time(2 * SECOND);
	assert_int_equal(state_at_voter(), READINESS_PADS);
}

TEST(a_new_process_gives_its_pads_time_to_answer)
{
	world.are_pads_silent = true;
	start_with_feed();
	assert_int_equal(state_at_voter(), READINESS_WAITING);
	pass_time(DUTY_PADS_MS);
	assert_int_equal(state_at_voter(), READINESS_PADS);
}

TEST(a_port_whose_devices_refuse_is_not_ready)
{
	start_with_feed();
	world.do_pads_refuse = true;
	pass_time(DUTY_PADS_MS + SECOND);
	assert_int_equal(state_at_voter(), READINESS_PADS);
}

TEST(a_port_whose_radio_is_dead_is_not_ready)
{
	start_with_feed();
	for (int i = 0; i < 4; i++) {
		world.is_deaf = i % 2 == 0;
		world.are_pads_silent = world.is_aircraft_silent = i >= 2;
		pass_time(DUTY_PADS_MS + SECOND);
		assert_int_equal(state_at_voter(),
			world.is_deaf ? READINESS_PADS : READINESS_READY);
	}
}

TEST(a_pad_whose_aircraft_is_switched_off_still_works)
{
	start_with_feed();
	world.are_pads_silent = world.is_aircraft_silent = true;
	pass_time(2 * DUTY_PADS_MS);
	assert_int_equal(state_at_voter(), READINESS_READY);
}

/* Radio links fail near the ground. The port must not turn other flights away
 * at the moment when the aircraft's reports come back. */
TEST(an_unknown_pad_counts_as_broken_only_from_the_end_of_a_radio_gap)
{
	start_with_feed();
	world.are_pads_silent = true;
	for (time_ms i = 0; i < 2 * DUTY_PADS_MS; i += SECOND) {
		struct pad_state state = measure();

		memcpy(state.unheard, "JA01", sizeof("JA01"));
		send_event((struct port_event){PORT_PADS, .states = &state});
		pass_time(SECOND);
	}

	pass_time(DUTY_PADS_MS - 2 * SECOND);
	assert_int_equal(state_at_voter(), READINESS_READY);
	pass_time(2 * SECOND);
	assert_int_equal(state_at_voter(), READINESS_PADS);
}

TEST(a_wrong_clock_gives_way_to_the_nodes_clocks)
{
	for (time_ms error = -HOUR; error <= HOUR; error += 2 * HOUR) {
		set_up();
		world.wall_error = error;
		start_with_feed();
		assert_int_equal(port.clock.now, true_time());
		assert_int_equal(world.note_counts[NOTE_CLOCK], 1);
		assert_int_equal(state_at_voter(), READINESS_READY);
	}
}

TEST(a_fast_crystal_does_not_stop_the_port)
{
	start_with_feed();
	for (int i = 0; i < 20; i++) {
		world.drift += SECOND;
		world.wall_error += SECOND;
		pass_time(10 * SECOND);
		assert_int_equal(state_at_voter(), READINESS_READY);
	}
}

TEST(without_a_quorums_clocks_a_slow_clock_is_a_fault)
{
	world.wall_error = -HOUR;
	start_without_quorum();
	assert_int_equal(port.duty.state, READINESS_CLOCK);
}

TEST(two_voters_correct_a_clock_that_is_wrong_from_the_start)
{
	world.wall_error = -HOUR;
	world.silent_voters = 12;
	start_with_feed();
	pass_time(TENURE_ALONE_MS);
	assert_int_equal(port.duty.state, READINESS_READY);
	assert_in_range(port.clock.now, true_time() - SECOND, true_time());
}

/* One of the two may lie, and must not make room for a wrong step. */
TEST(two_voters_do_not_widen_the_bounds_of_a_quorum)
{
	start_with_feed();
	world.silent_voters = 12;
	world.voter_errors[0] = 2 * HOUR;
	pass_time(MINUTE);
	assert_in_range(port.clock.high - port.clock.low, 0, SECOND);
}

TEST(an_idle_port_sends_a_heartbeat_every_5_s)
{
	start_idle();
	world.counts[PORT_SEND_HEARTBEAT] = 0;
	pass_time(MINUTE);
	assert_int_equal(world.counts[PORT_SEND_HEARTBEAT], 12);
	assert_true(
		view_equal(port.duty.tenure.sent.port, view_text("haneda")));
}

TEST(on_an_old_network_it_warns_once_and_begins_after_the_upgrade)
{
	world.record.version = 0;
	start();
	set_feed(PERCH_OK);
	pass_time(2 * MINUTE);
	assert_int_equal(world.note_counts[NOTE_OLD_NETWORK], 1);
	assert_int_equal(world.note_counts[NOTE_SYNCED], 0);
	assert_int_equal(state_at_voter(), READINESS_LEDGER);

	world.record.version = 4;
	add_blocks(1);
	pass_time(3 * SECOND);
	assert_int_equal(state_at_voter(), READINESS_READY);
}

/* ---- the lease ---- */

TEST(only_two_voters_that_withhold_a_free_lease_refuse_the_key)
{
	world.silent_voters = ALL;
	start();
	struct heartbeat beat = next_heartbeat();

	for (uint8_t i = 0; i < 3; i++) {
		struct port_lease_answer answer = answer_of(i, beat);

		if (i > 0)
			answer.lease.holder = HOLDER_NOBODY;
		send_event((struct port_event){PORT_LEASE, .lease = &answer});
		assert_int_equal(port.duty.tenure.is_refused, i == 2);
	}
	pass_time(TENURE_MS);
	assert_false(port.duty.tenure.is_refused);
}

TEST(a_second_controller_does_nothing_even_if_the_first_dies)
{
	start_beside(ALL, false);
	pass_time(MINUTE);
	assert_int_equal(world.counts[PORT_ADD_PADS], 0);
	assert_int_equal(port.duty.company, DUTY_IS_SECOND);
	assert_false(port.duty.tenure.is_refused);
	assert_int_equal(state_at_voter(), READINESS_SILENT);
}

/* Its sensor in the workshop would report the port's pads as empty. */
TEST(a_spare_whose_key_gets_no_lease_does_not_serve_a_silent_port)
{
	for (unsigned silent = 0; silent <= 12; silent += 12) {
		set_up();
		world.is_unwired = true;
		world.silent_voters = silent;
		send_other(serving, ALL);
		start_with_feed();
		pass_time(MINUTE);
		assert_int_equal(world.counts[PORT_ADD_PADS], 0);

		world.is_unwired = false;
		pass_time(3 * SECOND);
		assert_int_equal(state_at_voter(), READINESS_READY);
	}
}

TEST(a_lone_controller_whose_key_loses_the_lease_clears_nothing)
{
	start_with_feed();
	world.is_unwired = true;
	pass_time(LEASE_HEARTBEAT_MS + SECOND);
	assert_true(port.core.lacks_lease);
	assert_false(actions.must_leave);
}

/* A spare with a copied key boots first after a power cut. */
TEST(a_second_controller_does_not_serve_after_a_restart)
{
	world.config.is_second = world.config.was_replaced = true;
	start_with_feed();
	pass_time(MINUTE);
	assert_int_equal(world.counts[PORT_ADD_PADS], 0);
	assert_int_equal(port.duty.company, DUTY_IS_SECOND);
}

/* The other controller was a mistake, and a person has deleted the mark. */
TEST(a_controller_that_was_replaced_can_serve_again)
{
	world.config.was_replaced = true;
	world.journal.pads[0] = (struct journal_pad){"A", .count = 1};
	start_with_feed();
	pass_time(3 * SECOND);
	assert_int_equal(state_at_voter(), READINESS_READY);
	assert_int_equal(world.journal.pads[0].count, 0);
}

TEST(a_replacement_waits_only_for_the_dead_controllers_lease)
{
	send_other(serving, ALL);
	start_with_feed();
	pass_time(LEASE_MS - 2 * SECOND);
	assert_false(port.core.is_in_service);
	pass_time(5 * SECOND);
	assert_int_equal(state_at_voter(), READINESS_READY);
}

TEST(one_voter_cannot_stop_a_port)
{
	start_beside(8, false);
	assert_int_equal(state_at_voter(), READINESS_READY);
}

TEST(a_replacement_asks_each_second_and_a_standby_only_every_5_s)
{
	send_other(serving, ALL);
	start_with_feed();
	world.counts[PORT_SEND_HEARTBEAT] = 0;
	pass_time(10 * SECOND);
	assert_int_equal(world.counts[PORT_SEND_HEARTBEAT], 10);

	set_up();
	start_beside(ALL, true);
	world.counts[PORT_SEND_HEARTBEAT] = 0;
	beside(serving, ALL, 10 * SECOND);
	assert_int_equal(world.counts[PORT_SEND_HEARTBEAT], 2);
}

TEST(a_standby_keeps_the_idle_pace_beside_a_near_reservation_and_without_a_feed)
{
	book(MINUTE);
	start_beside(ALL, true);
	set_feed(PERCH_ERR_UNREACHABLE);
	beside(serving, ALL, 2 * PACE_SETTLE_MS);
	memset(world.counts, 0, sizeof(world.counts));
	beside(serving, ALL, MINUTE);
	assert_int_equal(world.counts[PORT_SEND_HEARTBEAT], 12);
	assert_int_equal(world.counts[PORT_LOG], 0);
	assert_int_equal(port.duty.state, READINESS_WAITING);
}

TEST(a_controller_opens_its_driver_as_soon_as_it_has_the_lease)
{
	world.silent_voters = ALL;
	start();
	pass_time(SECOND);
	assert_int_equal(world.counts[PORT_ADD_PADS], 0);

	world.silent_voters = 0;
	answer_heartbeat(*world.last[PORT_SEND_HEARTBEAT].heartbeat);
	pass_time(READING_SOON_MS);
	assert_int_equal(world.counts[PORT_ADD_PADS], 1);
}

TEST(a_controller_without_a_quorum_gives_its_grants_back)
{
	start_beside(12, true);
	beside(serving, ALL, SECOND);
	assert_false(port.core.is_in_service);
	assert_int_equal(world.books[0].holder.bytes[0], 99);
}

TEST(a_lone_controller_needs_no_quorum_within_reach)
{
	world.silent_voters = 12;
	start_with_feed();
	pass_time(MINUTE);
	assert_int_equal(state_at_voter(), READINESS_READY);
}

/* The voters out of reach may have given the other controller its quorum. */
TEST(a_lone_controller_needs_a_quorum_once_any_voter_names_another)
{
	start_without_quorum();
	assert_int_equal(port.duty.state, READINESS_READY);

	world.books[1] = (struct lease_book){0};
	beside(serving, 2, LEASE_HEARTBEAT_MS);
	assert_int_equal(port.duty.state, READINESS_LEDGER);
}

TEST(a_controller_leaves_before_its_standby_can_get_the_lease)
{
	start_with_feed();
	beside(waiting, ALL, 6 * SECOND);
	assert_int_equal(port.duty.company, DUTY_HAS_STANDBY);

	world.silent_voters = 3;
	while (state_at_voter() == READINESS_READY && !actions.must_leave)
		pass_time(STEP_MS);
	pass_time(SECOND);
	assert_true(actions.must_leave);
	assert_int_equal(state_at_voter(), READINESS_READY);
}

TEST(a_controller_with_a_fault_gives_way_only_to_a_standby)
{
	world.config.is_standby = true;
	start_with_feed();
	port.duty.fault = READINESS_DISK;
	pass_time(MINUTE);
	assert_false(actions.must_leave);

	beside(waiting, ALL, 25 * SECOND);
	assert_true(actions.must_leave);
	send_other(serving, ALL);
	assert_int_equal(state_at_voter(), READINESS_READY);
}

TEST(short_faults_do_not_add_up_to_a_swap)
{
	world.config.is_standby = true;
	start_with_feed();
	for (int i = 0; i < 3; i++) {
		port.duty.fault = 0;
		beside(waiting, ALL, 2 * DUTY_UNREADY_MS);
		assert_int_equal(state_at_voter(), READINESS_READY);

		port.duty.fault = READINESS_DISK;
		beside(waiting, ALL, DUTY_UNREADY_MS - SECOND);
		assert_false(actions.must_leave);
	}
}

TEST(a_controller_with_a_fault_keeps_the_lease_during_its_landing)
{
	world.config.is_standby = true;
	lock_pad(book(0));
	start_with_feed();
	port.duty.fault = READINESS_KEY;
	beside(waiting, ALL, 2 * DUTY_UNREADY_MS);
	assert_int_equal(state_at_voter(), READINESS_KEY);
	assert_int_equal(world.core_counts[ACTION_ABORT], 0);
}

/* The standby must not open the devices while this driver still has them. */
TEST(a_controller_that_resigns_frees_the_lease_after_its_driver_has_closed)
{
	world.config.is_standby = true;
	start_with_feed();
	tenure_resign(&port.duty.tenure, clocks().monotonic);
	assert_false(port.duty.tenure.is_held);

	pass_time(TENURE_CLOSE_MS - STEP_MS);
	assert_true(actions.must_leave);
	assert_int_equal(state_at_voter(), READINESS_READY);
	pass_time(STEP_MS);
	assert_int_equal(state_at_voter(), READINESS_SILENT);
}

TEST(a_controller_that_could_not_come_back_does_not_give_way)
{
	start_with_feed();
	port.duty.fault = READINESS_DISK;
	beside(waiting, ALL, MINUTE);
	assert_false(actions.must_leave);
}

TEST(a_controller_out_of_service_still_sends_a_press_of_its_journal)
{
	world.journal.pads[0] = (struct journal_pad){"A", "pressed"};
	start_beside(ALL, true);
	assert_false(port.core.is_in_service);
	assert_true(port.core.pads[0].button.pending.is_sent);
}

TEST(the_log_names_each_change_of_company_and_of_readiness_once)
{
	send_other(serving, ALL);
	start_with_feed();
	assert_int_equal(world.last_note[NOTE_COMPANY].count, DUTY_WAITS);
	pass_time(LEASE_MS + 4 * SECOND);
	assert_int_equal(world.note_counts[NOTE_COMPANY], 2);
	assert_int_equal(
		world.last_note[NOTE_READINESS].count, READINESS_READY);
	assert_in_range(world.note_counts[NOTE_READINESS], 2, 3);

	beside((struct heartbeat){0}, ALL, 6 * SECOND);
	assert_int_equal(port.duty.company, DUTY_HAS_SECOND);
}

TEST(a_lone_controller_first_waits_for_the_other_voters)
{
	world.silent_voters = 12;
	start_with_feed();
	assert_false(port.core.is_in_service);
	assert_int_equal(world.counts[PORT_SEND_HEARTBEAT], 2);
	pass_time(TENURE_ALONE_MS);
	assert_true(port.core.is_in_service);
	assert_int_equal(world.note_counts[NOTE_COMPANY], 0);
}

TEST(a_lost_heartbeat_is_repeated_only_if_the_quorum_needs_it)
{
	for (unsigned silent = 1; silent <= 3; silent += 2) {
		set_up();
		start_idle();
		world.silent_voters = silent;
		world.counts[PORT_SEND_HEARTBEAT] = 0;
		pass_time(LEASE_HEARTBEAT_MS + 2 * SECOND);
		assert_int_equal(
			world.counts[PORT_SEND_HEARTBEAT] > 1, silent == 3);
	}
}

TEST(a_controller_gives_way_only_once_in_10_minutes)
{
	world.config.is_standby = true;
	start_with_feed();
	port.duty.fault = READINESS_DISK;
	port.duty.tenure.resigned_at =
		clocks().monotonic - DUTY_SWAP_MS + MINUTE;
	beside(waiting, ALL, MINUTE - SECOND);
	assert_false(actions.must_leave);
	beside(waiting, ALL, 2 * SECOND);
	assert_true(actions.must_leave);
}

TEST(a_new_link_causes_a_heartbeat_within_a_second)
{
	start_idle();
	pass_time(2 * SECOND);
	world.counts[PORT_SEND_HEARTBEAT] = 0;
	send_event((struct port_event){PORT_LINK});
	pass_time(SECOND);
	assert_int_equal(world.counts[PORT_SEND_HEARTBEAT], 1);
	pass_time(3 * SECOND);
	assert_int_equal(world.counts[PORT_SEND_HEARTBEAT], 1);
}

/* ---- the fence ---- */

/* Return in the step that loses the lease, and count the core's actions from
 * that step on. If two voters go on answering, they confirm the view, and only
 * a controller with a standby loses its lease. */
static void lose_lease(unsigned silent_voters)
{
	world.silent_voters = silent_voters;
	for (time_ms i = 0; i < LEASE_MS && !port.core.lacks_lease;
		i += STEP_MS) {
		memset(world.core_counts, 0, sizeof(world.core_counts));
		pass_time(STEP_MS);
	}
	assert_true(port.core.lacks_lease);
}

TEST(a_fenced_controller_can_only_stop_its_landing)
{
	world.config.is_standby = true;
	lock_pad(book(0));
	start_with_feed();
	lose_lease(12);
	world.record.pads[0].blocked = true;
	add_blocks(1);
	pass_time(4 * SECOND);
	assert_int_equal(world.core_counts[ACTION_MOVE], 0);
	assert_int_equal(world.core_counts[ACTION_SUBMIT], 0);
	assert_int_equal(world.core_counts[ACTION_RESEND], 0);

	memcpy(world.journal.pads[0].press, "a dog", sizeof("a dog"));
	pass_time(STEP_MS);
	assert_int_equal(world.last_core[ACTION_SUBMIT].tx.kind, CORE_TX_STOP);
	assert_true(actions.must_leave);
}

/* The device may already have an order of the successor. */
TEST(a_fenced_controller_bars_a_stopped_pad_but_aborts_only_its_own_orders)
{
	world.config.is_standby = true;
	world.record.pads[world.record.pads_count++] =
		(struct perch_pad){.name = "B", .open = true};
	lock_pad(book(0));
	struct perch_reservation *next = book(MINUTE / 2);
	next->pad[0] = 'B';
	memcpy(next->aircraft, "JA02", sizeof("JA02"));
	start_with_feed();
	assert_int_equal(world.last_core[ACTION_PREPARE].pad, 1);

	lose_lease(12);
	world.record.pads[1].stops_count = 1;
	add_blocks(1);
	pass_time(4 * SECOND);
	assert_int_equal(world.core_counts[ACTION_BAR], 1);
	assert_int_equal(world.core_counts[ACTION_ABORT], 0);
	assert_false(actions.must_leave);
}

TEST(a_fenced_controller_stays_for_a_landing_and_stops_a_take_off)
{
	for (int lands = 0; lands <= 1; lands++) {
		set_up();
		struct perch_reservation *r = book(0);

		world.config.is_standby = true;
		world.aircraft = lands ? NULL : "JA01";
		r->movement = lands ? PERCH_ARRIVAL : PERCH_DEPARTURE;
		start_with_feed();
		struct movement order = core_order_of(lock_pad(r));
		add_blocks(1);
		interlock_assume(port.config.interlock, 0, &order);
		lose_lease(12);
		assert_int_equal(actions.must_leave, !lands);
		assert_int_equal(world.core_counts[ACTION_ABORT], !lands);

		if (lands)
			publish((struct perch_op){PERCH_OP_STOP_PAD,
					.port = "haneda"},
				(struct perch_outcome){0});
		assert_int_equal(world.core_counts[ACTION_ABORT], 1);
	}
}

static void fence_at_dock(void)
{
	set_up();
	world.config.is_standby = world.are_pads_bound = true;
	book(0);
	start_with_feed();
	lose_lease(ALL);
	pass_time(MINUTE);
	assert_true(port.duty.is_fenced);
	assert_false(actions.must_leave);
}

/* The standby may be cut off, too, and only an open driver holds an aircraft.
 */
TEST(a_fenced_controller_stays_at_a_dock_until_it_sees_a_successor)
{
	fence_at_dock();
	world.has_rival = true;
	pass_time(STEP_MS);
	assert_true(actions.must_leave);

	fence_at_dock();
	world.silent_voters = 0;
	beside(serving, ALL, 10 * SECOND);
	assert_true(actions.must_leave);

	/* This successor has come and gone. */
	fence_at_dock();
	send_other(serving, ALL);
	pass_time(LEASE_MS + SECOND);
	world.silent_voters = 0;
	pass_time(3 * SECOND);
	assert_true(actions.must_leave);
}

TEST(a_controller_that_has_stayed_at_a_dock_resumes_with_the_link)
{
	fence_at_dock();
	assert_int_equal(world.core_counts[ACTION_PREPARE], 0);
	assert_int_equal(world.core_counts[ACTION_SUBMIT], 0);

	world.silent_voters = 0;
	pass_time(3 * SECOND);
	assert_false(actions.must_leave);
	assert_int_equal(state_at_voter(), READINESS_READY);
}

/* While both claim the device, neither can command it. */
TEST(only_a_fenced_controller_leaves_its_landing_to_a_rival)
{
	world.config.is_standby = true;
	lock_pad(book(0));
	start_with_feed();
	for (int is_fenced = 0; is_fenced <= 1; is_fenced++) {
		if (is_fenced)
			lose_lease(ALL);
		assert_false(actions.must_leave);

		world.has_rival = true;
		pass_time(STEP_MS);
		assert_int_equal(actions.must_leave, is_fenced);
		world.has_rival = false;
	}
}

TEST(a_lone_controller_resumes_unless_another_has_had_the_lease)
{
	for (int is_replaced = 0; is_replaced <= 1; is_replaced++) {
		set_up();
		start_with_feed();
		lose_lease(ALL);
		pass_time(LEASE_MS);
		assert_false(actions.must_leave);
		assert_int_equal(port.duty.state, READINESS_LEDGER);

		send_other(serving, is_replaced ? ALL : 0);
		pass_time(LEASE_MS + SECOND);
		world.silent_voters = 0;
		pass_time(3 * SECOND);
		assert_int_equal(actions.must_leave, is_replaced);
		assert_int_equal(port.core.lacks_lease, is_replaced);
	}
}

TEST(a_successor_does_not_take_its_predecessor_for_a_replacement)
{
	send_other(serving, ALL);
	start_with_feed();
	pass_time(LEASE_MS + 4 * SECOND);
	assert_int_equal(state_at_voter(), READINESS_READY);

	lose_lease(ALL);
	world.silent_voters = 0;
	pass_time(3 * SECOND);
	assert_false(actions.must_leave);
	assert_int_equal(state_at_voter(), READINESS_READY);
}

TEST(a_controller_leaves_even_a_landing_to_one_that_serves)
{
	lock_pad(book(0));
	start_with_feed();
	lose_lease(ALL);
	beside(serving, ALL, 4 * SECOND);
	world.silent_voters = 0;
	beside(serving, ALL, 2 * SECOND);
	assert_true(port.duty.is_fenced && !actions.must_leave);
	beside(serving, ALL, 8 * SECOND);
	assert_true(actions.must_leave);

	/* Silent voters are no sign that the other controller has gone. */
	world.silent_voters = ALL;
	pass_time(LEASE_MS);
	assert_true(actions.must_leave);
}

TEST(a_controller_that_has_left_keeps_its_time_its_fault_and_its_voters)
{
	world.wall_error = HOUR;
	start_with_feed();
	port.duty.fault = READINESS_KEY;
	send_event((struct port_event){PORT_LINK, .evaluator_count = 1});

	world.interlock.pad_count = 0;
	port_restart(&port);
	assert_false(port.core.is_in_service || port.is_synced);
	assert_int_equal(port.view.reading.proved.height, 0);
	assert_false(port.view.reading.can_switch);
	assert_int_equal(port.clock.now, true_time());
	assert_true(port.duty.tenure.is_held && port.duty.tenure.has_left);

	pass_time(SECOND);
	assert_true(port.core.is_in_service && !port.duty.tenure.has_left);
	assert_int_equal(port.duty.state, READINESS_KEY);
}

/* ---- after an outage ---- */

/* The other controller has the orders and the journal. */
TEST(a_standby_that_was_cut_off_gives_the_other_controller_time_to_return)
{
	start_beside(ALL, true);
	world.silent_voters = ALL;
	pass_time(2 * LEASE_MS);

	world.silent_voters = 0;
	pass_time(TENURE_DEFER_MS);
	assert_int_equal(state_at_voter(), READINESS_SILENT);
	pass_time(4 * SECOND);
	assert_int_equal(state_at_voter(), READINESS_READY);
}

/* A standby that was not cut off can serve at once. */
TEST(a_controller_that_has_left_delays_its_claim_while_its_view_is_old)
{
	for (int is_old = 0; is_old <= 1; is_old++) {
		set_up();
		world.config.is_standby = true;
		start_with_feed();
		lose_lease(ALL);
		world.is_evaluator_silent = is_old;
		world.interlock.pad_count = 0;
		port_restart(&port);
		pass_time(LEASE_MS);

		world.silent_voters = 0;
		pass_time(TENURE_DEFER_MS / 2);
		assert_int_equal(state_at_voter(),
			is_old ? READINESS_SILENT : READINESS_READY);
		pass_time(2 * SECOND);
		assert_int_equal(state_at_voter(),
			is_old ? READINESS_LEDGER : READINESS_READY);
	}
}

/* ---- taking over ---- */

/* Return the aircraft that keeps another one off the pad afterwards. */
static const char *take_over(void)
{
	pass_time(LEASE_MS + 4 * SECOND);
	assert_int_equal(world.counts[PORT_TAKE_OVER], 1);
	return interlock_find_blocking(&world.interlock, 0, "JA02");
}

TEST(a_lone_controller_takes_nothing_over)
{
	start_with_feed();
	assert_int_equal(world.counts[PORT_TAKE_OVER], 0);
}

/* A lone predecessor may have served with only a few voters within reach. */
TEST(one_voter_is_enough_to_show_a_recent_predecessor)
{
	for (int is_recent = 0; is_recent <= 1; is_recent++) {
		set_up();
		send_other(serving, ALL);
		world.elapsed += DUTY_INHERIT_MS + MINUTE;
		send_other(serving, is_recent ? 1 : 0);
		start_with_feed();
		pass_time(3 * SECOND);
		assert_true(port.core.is_in_service);
		assert_int_equal(world.counts[PORT_TAKE_OVER], is_recent);
	}
}

TEST(a_standby_without_a_lock_keeps_no_pad)
{
	book(0);
	start_beside(ALL, true);
	assert_int_equal(port.duty.company, DUTY_STANDS_BY);
	assert_null(take_over());
	assert_false(port.duty.tenure.is_second);
}

/* Otherwise a new storm would be no worse than the report, and get none. */
TEST(a_standby_compares_the_weather_with_its_predecessors_last_report)
{
	world.weather_fields = 1 << WEATHER_WIND;
	world.weather = (struct core_weather){
		true_time(), 1 << WEATHER_WIND, {[WEATHER_WIND] = 20}};
	start_beside(ALL, true);
	assert_int_equal(port.core.weather.sent.values[WEATHER_WIND], 20);

	world.weather.values[WEATHER_WIND] = 3;
	take_over();
	pass_time(3 * SECOND);
	assert_int_equal(port.core.weather.sent.values[WEATHER_WIND], 3);
}

TEST(a_standby_goes_on_with_the_landing_of_a_lock_in_force)
{
	start_beside(ALL, true);
	const struct perch_lock *lock = lock_pad(book(0));
	add_blocks(1);
	assert_string_equal(take_over(), "JA01");

	/* A `stop` would send the aircraft around. */
	assert_int_equal(world.core_counts[ACTION_ABORT], 0);
	assert_int_equal(world.last_core[ACTION_MOVE].movement.until,
		lock->until - CORE_MARGIN_MS);
}

TEST(a_new_disk_stops_the_order_of_a_withdrawn_lock_and_keeps_its_pad)
{
	for (int lands = 0; lands <= 1; lands++) {
		set_up();
		struct perch_reservation *r = book(0);

		r->movement = lands ? PERCH_ARRIVAL : PERCH_DEPARTURE;
		lock_pad(r)->withdrawn = true_time();
		world.count = 0; /* the flight has moved */
		send_other(serving, ALL);
		start_with_feed();
		assert_string_equal(take_over(), "JA01");
		assert_true(interlock_has_order(&world.interlock, 0, lands));
		assert_int_equal(world.core_counts[ACTION_ABORT], 1);
		assert_int_equal(world.core_counts[ACTION_MOVE], 0);
	}
}

TEST(a_standby_waits_for_a_timetable_with_its_predecessors_last_lock)
{
	start_beside(ALL, true);
	world.frozen = world.head;
	pass_time(TENURE_MS - SECOND);
	lock_pad(book(0));
	add_blocks(1);
	while (!port.duty.tenure.is_held && world.elapsed < MINUTE)
		pass_time(STEP_MS);
	pass_time(2 * SECOND);
	assert_true(port.duty.tenure.is_held);
	assert_false(port.core.is_in_service);

	world.frozen.height = 0;
	assert_string_equal(take_over(), "JA01");
}

/* The predecessor can get a lock until its lease ends. */
TEST(a_standby_needs_a_heartbeat_from_after_it_has_got_the_lease)
{
	start_beside(ALL, true);
	world.is_cut_off = true;
	while (!port.duty.tenure.is_held) {
		struct heartbeat beat = next_heartbeat();

		assert_true(world.elapsed < MINUTE);
		pass_time(STEP_MS);
		answer_heartbeat(beat);
	}
	world.is_cut_off = false;
	world.unconfirmed_voters = ALL;
	lock_pad(book(0));
	add_blocks(1);
	pass_time(3 * SECOND);
	assert_true(port.duty.tenure.is_held && is_current());
	assert_false(port.core.is_in_service);

	world.unconfirmed_voters = 0;
	assert_string_equal(take_over(), "JA01");
}

TEST(a_successor_that_loses_the_lease_while_it_waits_for_a_timetable_stays_out)
{
	world.config.is_standby = true;
	send_other(serving, ALL);
	start_with_feed();
	world.frozen = world.head;
	add_blocks(1);
	pass_time(LEASE_MS + 4 * SECOND);
	assert_true(port.duty.tenure.is_held);

	world.silent_voters = 12;
	pass_time(LEASE_MS);
	world.frozen.height = 0;
	pass_time(5 * SECOND);
	assert_true(port.is_synced);
	assert_int_equal(world.counts[PORT_ADD_PADS], 0);
}

/* Otherwise a landing that is long over would keep others off the pad. */
TEST(a_lock_that_only_a_lagging_first_timetable_has_keeps_no_pad)
{
	lock_pad(book(0));
	world.frozen = world.head;
	add_blocks(1);
	start();
	pass_time(SECOND);
	assert_string_equal(
		interlock_find_blocking(&world.interlock, 0, "JA02"), "JA01");

	world.record.pads[0].lock_count = 0;
	world.count = 0;
	world.frozen.height = 0;
	pass_time(SECOND);
	assert_null(interlock_find_blocking(&world.interlock, 0, "JA02"));
	assert_int_equal(world.core_counts[ACTION_ABORT], 1);
}

TEST(a_controller_that_was_not_replaced_keeps_its_old_reports)
{
	world.journal.pads[0] = (struct journal_pad){
		"A", .count = 1, .movements = {{"JA01", .time = BEGIN}}};
	start_with_feed();
	assert_int_equal(
		world.last_core[ACTION_SUBMIT].tx.kind, CORE_TX_DEPARTED);
}

/* The other controller has reported the pads as it found them. */
TEST(a_controller_that_was_replaced_drops_its_old_reports_and_orders)
{
	world.journal.pads[0] = (struct journal_pad){"A", .count = 1};
	world.interlock.record = (struct interlock_record){
		2, {{"lost", {"JA07", true, BEGIN - MINUTE}},
			   {"A", {"JA08", true, BEGIN + MINUTE}}}};
	start_beside(ALL, true);
	assert_string_equal(take_over(), "JA08");
	assert_int_equal(world.journal.pads[0].count, 0);
}
