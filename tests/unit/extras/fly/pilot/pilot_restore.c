/* tests/unit/extras/fly/pilot/pilot_restore.c -- the ledger is restored from a
 * backup during a flight. */
/* test: short sanitized */
#include "pilot_fixture.h"

AROUND_EACH(set_up, stop_pilot);

#define LANDING_PERMIT host.permits.until[0][LEG_LANDING]

static struct fake_ledger backup;

/* The restored ledger has so many new blocks when its evaluator is back. */
static void restore(uint64_t new_blocks)
{
	ledger = backup;
	ledger.height += new_blocks;
	ledger.restored_at = ledger.time = began + now;
	run_for(5 * SECOND);
}

static void back_up_in_air(void)
{
	leave();
	run_to(MINUTE);
	backup = ledger;
	ledger.height += 20;
	aircraft.is_near = true;
	run_for(SECOND);
}

static void get_clearance(void)
{
	assert_int_not_equal(landing->asked, 0);
	clear(landing, 3 * MINUTE);
	run_for(SECOND);
	assert_int_equal(LANDING_PERMIT, landing->until);
}

/* A busy ledger has passed its old height before the pilot reads it again. */
TEST(a_lost_clearance_permits_nothing_until_the_port_gives_another)
{
	for (uint64_t new_blocks = 1; new_blocks <= 100; new_blocks += 99) {
		set_up();
		back_up_in_air();
		get_clearance();
		restore(new_blocks);
		assert_int_equal(LANDING_PERMIT, 0);
		assert_null(strstr(host.screen, "CLEARED"));
		assert_int_equal(times_shown("restored"), 1);
		get_clearance();
	}
}

TEST(a_lost_request_is_made_again)
{
	back_up_in_air();
	restore(1);
	get_clearance();
}

TEST(a_clearance_in_the_backup_still_counts)
{
	back_up_in_air();
	get_clearance();
	backup = ledger;
	ledger.height += 20;
	run_for(SECOND);
	restore(1);
	assert_int_equal(LANDING_PERMIT, landing->until);
}

TEST(a_pilot_without_an_autopilot_asks_again)
{
	settings.has_autopilot = false;
	back_up_in_air();
	clear(landing, MINUTE);
	run_for(SECOND);
	restore(1);
	assert_int_not_equal(landing->asked, 0);
}

TEST(a_lost_go_around_of_a_colleague_is_not_lifted)
{
	back_up_in_air();
	send_to(KANSAI);
	run_for(SECOND);
	restore(1);
	assert_int_equal(landing->asked, 0);
	assert_screen("went around");
}

static void lose_go_around(void)
{
	backup = ledger;
	ledger.height += 20;
	send_to(KANSAI);
	run_for(SECOND);
	restore(1);
}

/* As on the ledger, a repeated request keeps the open one's nonce. */
static void ask_as_person(void)
{
	landing->flags &= ~(unsigned)PERCH_WENT_AROUND;
	landing->nonce += landing->asked == 0;
	landing->asked = ledger.time = began + now;
}

TEST(a_clearance_from_before_a_lost_go_around_permits_nothing)
{
	back_up_in_air();
	get_clearance();
	lose_go_around();
	assert_int_equal(LANDING_PERMIT, 0);
	assert_screen("went around");

	/* The pilot withdraws it, and keeps the slot. */
	assert_int_equal(SENT(GO_AROUND).count, 1);
	assert_int_equal(landing->state, PERCH_CONFIRMED);
	assert_int_equal(landing->end, backup.all[1].end);
	assert_int_equal(landing->asked, 0);

	ask_as_person();
	get_clearance();
}

/* The backup has a request for kansai, and the policy diverts to haneda. */
static void divert_after_backup(bool has_autopilot)
{
	set_up();
	settings.has_autopilot = has_autopilot;
	settings.divert_ms = 30 * SECOND;
	host.free_pads = 1 << HANEDA;
	host.place_price = PRICE;
	back_up_in_air();
	aircraft.is_held = true;
	backup = ledger;
	ledger.height += 20;
	run_to_call(&SENT(GO_AROUND));
	run_for(SECOND);
	assert_string_equal(landing->port, "haneda");
	host.free_pads = 0;
	host.bid = 0;
}

TEST(a_lost_diversion_is_sent_again)
{
	for (int i = 0; i < 4; i++) {
		divert_after_backup(i % 2);
		if (i >= 2)
			backup = ledger;
		restore(1);
		assert_string_equal(landing->port, "haneda");
		assert_int_equal(SENT(GO_AROUND).count, i >= 2 ? 1 : 2);
		assert_int_equal(host.bid, i >= 2 ? 0 : PRICE);
		assert_int_equal(host.stops_shown, 0);
	}
}

TEST(the_old_pads_clearance_does_not_end_a_lost_diversion)
{
	divert_after_backup(true);
	SENT(GO_AROUND).there_ms = 7 * SECOND;
	restore(1);
	clear(landing, MINUTE);
	run_for(SECOND);
	assert_int_equal(LANDING_PERMIT, 0);

	SENT(GO_AROUND).there_ms = 0;
	run_for(5 * SECOND);
	assert_string_equal(landing->port, "haneda");
}

TEST(a_diversion_that_has_expired_is_not_sent_after_a_restore)
{
	settings.divert_ms = 30 * SECOND;
	host.free_pads = 1 << HANEDA;
	SENT(GO_AROUND).there_ms = NEVER;
	back_up_in_air();
	aircraft.is_held = true;
	run_to_call(&SENT(GO_AROUND));
	host.free_pads = 0;
	run_for(30 * SECOND);
	get_clearance();

	SENT(GO_AROUND) = (struct fake_link){0};
	backup = ledger;
	ledger.height += 20;
	run_for(5 * SECOND);
	restore(1);
	assert_int_equal(times_shown("restored"), 1);
	assert_int_equal(SENT(GO_AROUND).count, 0);
	assert_int_equal(LANDING_PERMIT, landing->until);
}

TEST(a_diversion_that_stays_lost_is_reported)
{
	for (int i = 0; i < 3; i++) {
		divert_after_backup(false);
		if (i == 1)
			SENT(GO_AROUND).refusal = "no_funds";
		if (i == 2)
			SENT(GO_AROUND).there_ms = NEVER;
		restore(1);
		assert_int_equal(times_shown("LOST"), i == 1);
		run_for(45 * SECOND);
		assert_int_equal(
			times_shown("LOST haneda/A: your pad is kansai/A"),
			i > 0);
	}
}

TEST(a_silent_evaluator_makes_no_repeated_diversion_look_lost)
{
	divert_after_backup(false);
	SENT(GO_AROUND).there_ms = 7 * SECOND;
	restore(1);
	host.calls[PILOT_READ_HISTORY].there_ms = NEVER;
	SENT(GO_AROUND).there_ms = 0;
	run_for(MINUTE);
	assert_string_equal(landing->port, "haneda");
	assert_int_equal(times_shown("LOST"), 0);
}

TEST(a_lost_diversion_undoes_no_later_decision)
{
	for (int is_colleague = 0; is_colleague < 2; is_colleague++) {
		divert_after_backup(true);
		aircraft.is_held = is_colleague; /* else the mission flies on */
		ledger = backup;
		if (is_colleague)
			send_to(KANSAI);
		backup = ledger;
		restore(1);
		assert_string_equal(landing->port, "kansai");
	}
}

TEST(a_request_from_before_a_lost_go_around_lifts_nothing)
{
	for (int is_repeated = 0; is_repeated < 2; is_repeated++) {
		set_up();
		back_up_in_air();
		lose_go_around();
		assert_screen("went around");
		if (is_repeated)
			ask_as_person();
		run_for(5 * SECOND);
		clear(landing, MINUTE);
		run_for(SECOND);
		assert_int_equal(LANDING_PERMIT != 0, is_repeated);
	}
}

/* The port clears so fast that no timetable shows the request. */
TEST(a_request_with_the_nonce_of_a_lost_one_lifts_a_go_around)
{
	back_up_in_air();
	send_to(KANSAI);
	run_for(SECOND);
	restore(1);
	ask_as_person();
	get_clearance();
}

TEST(an_earlier_move_lifts_no_lost_go_around)
{
	leave();
	aircraft.mission.legs[0].to = pads[OSHIMA].position;
	run_to(MINUTE);
	aircraft.is_near = true;
	run_for(SECOND);
	get_clearance();
	backup = ledger;
	send_to(OSHIMA);
	run_for(SECOND);
	restore(1);
	assert_int_equal(LANDING_PERMIT, 0);
}

TEST(an_aircraft_whose_flight_is_lost_books_a_landing)
{
	set_up_unbooked();
	backup = ledger;
	leave();
	run_to(MINUTE);
	backup.booking_count = ledger.booking_count;
	backup.bookings = ledger.bookings;
	backup.gap = (struct perch_gap){1, 1}; /* too old to hide the flight */
	restore(1);
	aircraft.is_near = true;
	run_for(20 * SECOND);
	assert_int_equal(ledger.count, 1);
	assert_int_not_equal(ledger.all[0].asked, 0);
}

TEST(an_evaluator_that_is_behind_shows_no_restore)
{
	back_up_in_air();
	get_clearance();
	time_ms until = landing->until;

	ledger = backup;
	run_for(20 * SECOND);
	assert_int_equal(times_shown("restored"), 0);
	assert_int_equal(LANDING_PERMIT, until);
}

TEST(an_evaluator_that_still_has_the_lost_blocks_is_ignored)
{
	static struct fake_ledger lost;

	back_up_in_air();
	get_clearance();
	lost = ledger;
	restore(1);
	host.lag = ledger.height - lost.height; /* the nodes are restored */
	ledger = lost;
	run_for(5 * SECOND);
	assert_int_equal(LANDING_PERMIT, 0);
}

/* One page lists a restore that is an hour in the future. */
static void fake_restore(void)
{
	host.lies = 1;
	run_for(5 * SECOND);
	assert_int_equal(times_shown("restored"), 1);
}

TEST(a_faked_restore_of_an_idle_ledger_takes_no_clearance_away)
{
	back_up_in_air();
	get_clearance();
	fake_restore();
	assert_int_equal(LANDING_PERMIT, landing->until);
}

TEST(a_faked_restore_hides_no_real_one)
{
	back_up_in_air();
	get_clearance();
	fake_restore();
	restore(1);
	assert_int_equal(LANDING_PERMIT, 0);
	get_clearance();
}

/* After `set_time`, every page lists a restore that is in the future. */
TEST(a_restore_that_is_later_than_the_ledgers_time_is_read_once)
{
	back_up_in_air();
	ledger.restored_at = began + now + HOUR;
	run_for(5 * SECOND);
	host.is_busy = true;
	ledger.time = began + now;
	run_for(20 * SECOND);
	assert_int_equal(times_shown("restored"), 1);
	get_clearance();
}

TEST(a_restore_before_the_pilots_start_is_not_reported)
{
	ledger.restored_at = began - HOUR;
	ledger.time = began - MINUTE;
	back_up_in_air();
	get_clearance();
	assert_int_equal(times_shown("restored"), 0);
}

/* The restore has lost no change of this flight, and the new blocks have passed
 * the old height. */
TEST(a_restore_that_the_heights_do_not_show_is_reported_once)
{
	back_up_in_air();
	restore(100);
	run_for(MINUTE);
	assert_int_equal(times_shown("restored"), 1);
}

TEST(a_flight_in_an_evaluators_gap_is_not_lost)
{
	back_up_in_air();
	backup.gap = (struct perch_gap){1, backup.height};
	restore(1);
	run_for(20 * SECOND);
	assert_int_equal(ledger.count, 2);
	get_clearance();
}

TEST(a_booking_in_an_evaluators_gap_is_not_made_again)
{
	set_up_unbooked();
	host.hides_log = true;
	run_to(LIFT_OFF);
	backup = ledger;
	backup.gap = (struct perch_gap){1, backup.height};
	ledger.height += 20;
	run_for(10 * SECOND);
	restore(1);
	run_for(20 * SECOND);
	assert_int_equal(times_shown("restored"), 1);
	assert_int_equal(SENT(RESERVE).count, 1);
}

/* The pilot reads its move only after the restore, or once more. */
TEST(the_pilots_own_move_is_no_colleagues_after_a_restore)
{
	for (int was_read = 0; was_read < 2; was_read++) {
		set_up();
		leave();
		run_to(MINUTE);
		aircraft.mission.legs[0].to = pads[OSHIMA].position;
		SENT(GO_AROUND).there_ms = SECOND;
		run_to_call(&SENT(GO_AROUND));
		host.silent = take_off;
		CALLS(READ_HISTORY).refusal = was_read ? NULL : "busy";
		run_for(2 * SECOND);
		host.silent = NULL;
		CALLS(READ_HISTORY).refusal = NULL;
		fake_restore();
		assert_int_equal(host.stops_shown, 0);
	}
}

TEST(a_lost_abort_permits_no_take_off)
{
	run_for(5 * SECOND);
	clear(take_off, 3 * MINUTE);
	run_for(SECOND);
	assert_int_not_equal(host.permits.until[0][LEG_TAKE_OFF], 0);

	backup = ledger;
	ledger.height += 20;
	take_off->flags |= PERCH_UNREPORTED; /* the port has not confirmed it */
	change(take_off, PERCH_OP_ABORT_TAKE_OFF, PERCH_CONFIRMED);
	run_for(SECOND);
	restore(1);
	assert_int_equal(host.permits.until[0][LEG_TAKE_OFF], 0);
	assert_null(strstr(host.screen, "CLEARED"));
}
