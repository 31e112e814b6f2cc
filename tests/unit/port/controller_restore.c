/* tests/unit/port/controller_restore.c -- the state that outlasts a
 * restore of the ledger, or the start of a new process. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

/* True if no other aircraft may use the approach of pads A and B. */
static bool is_approach_taken(void)
{
	return interlock_find_blocking(&fixture.interlock, PAD_B, "JA09") !=
	       NULL;
}

static void press_button(void)
{
	fixture.pads[PAD_A].is_stop_pressed = true;
	send_pads();
	fixture.pads[PAD_A].is_stop_pressed = false;
	send_pads();
}

/* ---- a restored ledger ---- */

/* Restore a ledger on which pad A has never had a lock. Its heights begin
 * again. The core has no timetable of it yet. */
static void restore(void)
{
	fixture.actions.count = 0;
	send_event((struct core_event){CORE_RESTORED});
	fixture.height = 0;
	fixture.port.pads[PAD_A].last_lock = 0;
	fixture.port.pads[PAD_A].lock_count = 0;
	for (size_t i = 0; i < fixture.count; i++) {
		unclear(&fixture.reservations[i]);
		fixture.reservations[i].flags = 0;
	}
}

static void restore_and_read(void)
{
	restore();
	send_ledger();
	send_sync();
}

TEST(a_restored_timetable_clears_nothing_until_the_nodes_confirm_it)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	restore();
	request_clearance(r);
	assert_int_equal(found_obstacle(), OBSTACLE_CUT_OFF);
	send_sync();
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

/* A restart would take the lost height for another restore. */
TEST(the_disk_gets_the_stops_and_the_heights_of_a_restore_at_once)
{
	begin();
	add_stop(PAD_A, 1);
	send_ledger();
	restore();
	assert_string_equal(fixture.saved.pads[PAD_A].press,
		"stopped before the ledger was restored");
	assert_int_equal(fixture.saved.seen_height, 0);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));

	send_ledger();
	send_sync();
	assert_int_equal(fixture.saved.seen_height, fixture.height);
}

/* The timetable would take hours to reach the operation's height again. */
TEST(a_lost_closure_or_go_around_holds_up_no_clearance)
{
	for (int is_closure = 0; is_closure <= 1; is_closure++) {
		struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

		fixture.height += 1000;
		send_op((struct perch_op){is_closure ? PERCH_OP_CLOSE_PAD
						     : PERCH_OP_GO_AROUND,
				.port = "haneda"},
			r);
		restore_and_read();
		clear(r);
	}
}

TEST(a_take_off_is_ordered_although_a_lost_lock_had_the_same_number)
{
	struct perch_reservation *r = begin_take_off();

	restore_and_read();
	clear(r);
	assert_int_equal(lock_at(PAD_A)->number, 1);
}

/* The lost report had the sequence number, or the lock, of the new take-off. */
TEST(a_take_off_is_reported_once_whatever_report_a_restore_has_lost)
{
	for (int by_staff = 0; by_staff <= 1; by_staff++) {
		struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

		set_pad(PAD_A, "JA01", false);
		send_op_at(++fixture.height,
			(struct perch_op){PERCH_OP_DEPARTED, .port = "haneda",
				.pad = "A", .lock = 1, .sequence = !by_staff,
				.time = BEGIN - MINUTE},
			(struct perch_outcome){.aircraft = "JA01"});
		restore_and_read();
		clear(r);
		set_pad(PAD_A, NULL, true);
		grant_next(CORE_TX_DEPARTED);
		assert_false(comes_within(CORE_TX_DEPARTED, MINUTE));
	}
}

/* The aircraft may still be on its way down. */
TEST(a_lock_that_a_restore_has_lost_keeps_its_approach)
{
	for (int is_new_disk = 0; is_new_disk <= 1; is_new_disk++) {
		begin_cleared();
		if (is_new_disk) {
			fixture.interlock.record.count = 0;
			start_core();
		}
		restore_and_read();
		assert_true(is_approach_taken());
	}
}

/* ---- the orders of an earlier process ---- */

TEST(a_recorded_take_off_keeps_its_approach_although_its_lock_has_ended)
{
	unclear(begin_take_off());
	start_core();
	fixture.port.pads[PAD_A].lock_count = 0;
	send_ledger();
	send_sync();
	assert_true(is_approach_taken());
}

TEST(an_aircraft_that_may_still_leave_keeps_its_approach_across_a_restart)
{
	begin_take_off();
	fixture.pads[PAD_A].may_leave = true;
	pass_time(MINUTE + INTERLOCK_SETTLE_MS);
	fixture.port.pads[PAD_A].lock_count = 0;
	set_lock(add_reservation(PAD_C, "JA02", PERCH_ARRIVAL),
		fixture.now + MINUTE);
	restart_core();
	assert_true(is_approach_taken());
}

TEST(an_unreported_movement_of_another_aircraft_does_not_free_a_lock)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	set_pad(PAD_A, "JA02", false);
	set_pad(PAD_A, NULL, true);
	set_lock(r, fixture.now + MINUTE);
	restart_core();
	assert_true(is_approach_taken());
}

/* A new process first sees the aircraft after the time of its clearance. */
TEST(a_restart_does_not_take_a_waiting_aircraft_for_one_that_has_just_landed)
{
	begin_take_off();
	pass_time(2000);
	restart_core();
	assert_false(has_action(ACTION_ABORT, CORE_TX_NONE));
}

TEST(an_order_for_a_pad_that_the_port_lacks_blocks_every_approach)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	fixture.interlock.record = (struct interlock_record){
		1, {{"D", {"JA02", true, BEGIN + MINUTE}}}};
	restart_core();
	request_clearance(r);
	assert_int_equal(found_obstacle(), OBSTACLE_MOVING);
	assert_false(has_action(ACTION_ABORT, CORE_TX_NONE));
}

TEST(the_landing_of_a_newer_lock_needs_no_abort_for_an_old_timetables_lock)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	set_lock(r, fixture.now + MINUTE);
	start_core();
	fixture.port.pads[PAD_A].lock_count = 0;
	set_lock(r, fixture.now + MINUTE);
	send_ledger();
	send_sync();
	assert_true(has_action(ACTION_MOVE, CORE_TX_NONE));

	set_pad(PAD_A, "JA01", true);
	assert_false(has_action(ACTION_ABORT, CORE_TX_NONE));
}

/* ---- the journal of an earlier process ---- */

/* Start a new process, which has no timetable yet. */
static void start_unread(void)
{
	struct core_config config = fixture.core.config;

	fixture.journal = fixture.saved;
	fixture.actions.count = 0;
	core_end(&fixture.core);
	core_start(&fixture.core, &config);
}

/* Pass a timetable to a process that is not in service. */
static void read_timetable(void)
{
	core_update(&fixture.core,
		&(struct core_event){CORE_LEDGER, fixture.now, ++fixture.height,
			.port = &fixture.port},
		&fixture.actions);
}

static void stand_by(int64_t how_long)
{
	fixture.now += how_long;
	fixture.actions.count = 0;
	core_wait(&fixture.core, fixture.now, &fixture.actions);
}

/* Without that height, a restore during the downtime would go unnoticed. */
TEST(the_saved_height_stays_until_the_first_timetable)
{
	begin();
	start_unread();
	send_sync();
	assert_int_equal(fixture.saved.seen_height, fixture.height);
}

TEST(the_journal_of_another_network_is_dropped)
{
	begin();
	press_button();
	memcpy(fixture.port.pads[PAD_A].name, "D", sizeof("D"));
	fixture.actions.count = 0;
	restart_core();
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_STOP));
	assert_false(core_is_stopped(&fixture.core, PAD_A));
}

/* Otherwise the next restart would report the landing after all. */
TEST(a_controller_that_was_replaced_drops_its_movements_from_the_disk)
{
	begin();
	set_pad(PAD_A, "JA01", true);
	assert_int_equal(fixture.saved.pads[PAD_A].count, 1);

	start_unread();
	read_timetable();
	core_enter_service(&fixture.core, &fixture.interlock, true);
	send_pads();
	assert_int_equal(fixture.saved.pads[PAD_A].count, 0);
}

TEST(a_controller_out_of_service_repeats_its_stop_until_the_ledger_has_it)
{
	begin();
	press_button();
	start_unread();
	read_timetable();
	stand_by(0);
	struct core_tx tx = submitted_tx(CORE_TX_STOP);

	stand_by(CORE_RESEND_MS);
	assert_true(has_action(ACTION_RESEND, CORE_TX_STOP));

	core_update(&fixture.core,
		&(struct core_event){CORE_TX_STATUS, fixture.now,
			++fixture.height, .is_certified = true, .id = tx.id,
			.is_granted = true},
		&fixture.actions);
	read_timetable();
	stand_by(0);
	assert_string_equal(fixture.journal.pads[PAD_A].press, "");
	assert_true(has_action(ACTION_SAVE, CORE_TX_NONE));
}
