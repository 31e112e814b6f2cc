/* tests/unit/extras/drivers/mavlink/lookout.c -- the MAVLink driver's decisions
 * together with the core: radio gaps, and two aircraft that need one pad. */
/* test: short sanitized arm64 */
#include "unit/port/core_fixture.h"

#include "drivers/mavlink/arming.h"
#include "drivers/mavlink/lookout.h"

enum { SECOND = 1000, STEP_MS = 500, EAST = 1390000000, NORTH = 350000000 };
enum { FAR = 500 };

static struct craft {
	enum landed landed;
	int north, height; /* metres from pad A */
	bool is_silent;
	unsigned loss; /* percent of its frames */
} crafts[2], *const one = &crafts[0], *const two = &crafts[1];

static const struct driver_setup setup = {"haneda", 1, {"A"}};
static struct lookout lookout;
static uint32_t dice;

static void send_frame(size_t i, struct mavlink_frame frame)
{
	dice = dice * 1664525 + 1013904223;
	if (!crafts[i].is_silent && (dice >> 16) % 100 >= crafts[i].loss)
		lookout_receive(&lookout, &lookout.fleet.vehicles[i], &frame);
}

static void report(size_t i)
{
	struct mavlink_global_position_int position = {
		.lat = NORTH + 90 * crafts[i].north,
		.lon = EAST,
		.alt = 1000 * crafts[i].height};
	struct mavlink_extended_sys_state state = {
		.vtol_state = 3, .landed_state = (uint8_t)crafts[i].landed};

	send_frame(i, mavlink_pack_global_position_int(position));
	send_frame(i, mavlink_pack_extended_sys_state(state));
}

/* Pass the orders to the lookout, and keep the actions that tests look for. */
static void carry_out(size_t first)
{
	size_t kept = first;

	for (size_t i = first; i < fixture.actions.count; i++) {
		const struct core_action action = fixture.actions.items[i];

		if (action.type == ACTION_MOVE)
			(void)lookout_clear(&lookout, PAD_A, &action.movement);
		if (action.type == ACTION_ABORT || action.type == ACTION_CLOSE)
			(void)lookout_abort(&lookout, PAD_A);
		if (action.type == ACTION_ABORT ||
			action.type == ACTION_CLOSE ||
			action.type == ACTION_SUBMIT)
			fixture.actions.items[kept++] = action;
	}
	fixture.actions.count = kept;
}

static void run(time_ms span)
{
	for (time_ms i = 0; i < span; i += STEP_MS) {
		size_t first = fixture.actions.count;

		lookout_set_time(&lookout, fixture.now += STEP_MS);
		lookout_timetable(
			&lookout, fixture.reservations, fixture.count);
		for (size_t k = 0; k < 2 && fixture.now % SECOND == 0; k++)
			report(k);
		lookout_poll(&lookout);
		fleet_pad_state(&lookout.fleet, PAD_A, &fixture.pads[PAD_A]);
		/* No ledger here would answer a `placed` or a doubt. */
		fixture.pads[PAD_A].needs_telemetry &=
			fixture.pads[PAD_A].by_air;
		fixture.pads[PAD_A].doubt[0] = '\0';

		send_sync();
		send_pads();
		carry_out(first);
		lookout.outbox_count = 0;
	}
}

static void start_lookout(void)
{
	memset(&lookout, 0, sizeof(lookout));
	lookout_start(&lookout, &setup, 10, fixture.now);
	lookout.fleet.radius = 5;
	lookout.fleet.pads[PAD_A].position = (struct position){NORTH, EAST};
	lookout.fleet.pads[PAD_A].has_position = true;
	fleet_grow(&lookout.fleet, 1);
	fleet_add(&lookout.fleet, "JA01", -1);
	fleet_add(&lookout.fleet, "JA02", -1);
}

static void restart(void)
{
	const struct interlock_record *record = &fixture.interlock.record;
	struct vehicle_marks marks =
		fleet_marks(&lookout.fleet, lookout.fleet.vehicles);
	struct inbound_flight flight = lookout.contacts[0].flight;

	start_lookout();
	for (enum disk_mark kind = 0; kind < MARK_KINDS; kind++) {
		if (marks.pads[kind] != 0)
			fleet_restore(&lookout.fleet, "JA01", kind, PAD_A,
				fixture.now);
	}
	lookout.contacts[0].flight =
		(struct inbound_flight){flight.id, .has_left = flight.has_left};
	for (size_t i = 0; i < record->count; i++)
		lookout_resume(&lookout, PAD_A, &record->orders[i].movement);
	fleet_pad_state(&lookout.fleet, PAD_A, &fixture.pads[PAD_A]);
	restart_core();
	fixture.actions.count = 0;
}

/* Begin with JA01's reservation, at a port where only pad A is open. */
static struct perch_reservation *start(enum perch_movement movement)
{
	bool lands = movement == PERCH_ARRIVAL;
	struct perch_reservation *r = begin_with(movement);

	start_lookout();
	*one = lands ? (struct craft){IN_AIR, FAR, 30}
		     : (struct craft){ON_GROUND};
	*two = (struct craft){ON_GROUND, FAR};
	fixture.port.pads[PAD_B].open = fixture.port.pads[PAD_C].open = false;
	send_ledger();
	run(10 * SECOND);
	r->flags = lands ? PERCH_AIRBORNE : 0;
	send_ledger();
	return r;
}

static bool has_sent(enum core_tx_kind kind)
{
	return has_action(ACTION_SUBMIT, kind);
}

/* ---- silence ---- */

static void descend_unheard(void)
{
	*one = (struct craft){LANDING, 0, 10};
	run(5 * SECOND);
	one->is_silent = true;
	fixture.actions.count = 0;
	run(30 * SECOND);
	assert_int_equal(fixture.pads[PAD_A].is, PAD_UNKNOWN);
	assert_int_equal(fixture.actions.count, 0);
}

TEST(a_gap_in_the_descent_takes_nothing)
{
	for (uint32_t seed = 0; seed < 50; seed++) {
		clear(start(PERCH_ARRIVAL));
		descend_unheard();
		dice = seed;
		*one = (struct craft){ON_GROUND, .loss = 30};
		run(20 * SECOND);
		assert_true(has_sent(CORE_TX_LANDED));
		assert_false(has_sent(CORE_TX_REVOKE));
	}
}

TEST(a_gap_does_not_stop_an_emergency)
{
	clear_emergency(start(PERCH_ARRIVAL), true);
	descend_unheard();
}

/* The QuadPlane reports IN_AIR above the pad, and may stand on it. */
TEST(after_a_gap_only_qrtl_keeps_others_away)
{
	enum { QLOITER = 19, QRTL = 21 };

	for (uint32_t mode = QLOITER; mode <= QRTL; mode += QRTL - QLOITER) {
		struct mavlink_heartbeat beat = {.custom_mode = mode,
			.autopilot = AUTOPILOT_ARDUPILOT,
			.base_mode = MODE_ARMED};

		start(PERCH_ARRIVAL);
		one->is_silent = true;
		run(MINUTE);
		*one = (struct craft){IN_AIR};
		run(2 * SECOND);
		send_frame(0, mavlink_pack_heartbeat(beat));
		run(10 * SECOND);
		assert_string_equal(fixture.pads[PAD_A].overhead,
			mode == QRTL ? "JA01" : "");
	}
}

TEST(a_gap_outlasts_the_window)
{
	for (time_ms boot = 0; boot <= 5 * SECOND; boot += 5 * SECOND) {
		struct perch_reservation *r = start(PERCH_ARRIVAL);

		clear(r);
		descend_unheard();
		run(5 * MINUTE);
		r->state = PERCH_CONTINGENT;
		send_ledger();
		run(5 * MINUTE);
		assert_true(has_sent(CORE_TX_UNUSABLE));

		*one = (struct craft){UNDEFINED};
		run(boot);
		one->landed = ON_GROUND;
		run(5 * SECOND);
		assert_int_equal(
			submitted_tx(CORE_TX_LANDED).time, r->until - 1);
	}
}

TEST(a_landing_that_is_seen_to_be_late_keeps_its_time)
{
	struct perch_reservation *r = start(PERCH_ARRIVAL);

	clear(r);
	run(MINUTE);
	*one = (struct craft){ON_GROUND, .is_silent = true};
	run(10 * SECOND);
	one->is_silent = false;
	run(5 * SECOND);
	assert_true(submitted_tx(CORE_TX_LANDED).time > r->until);
}

TEST(a_gap_excuses_only_a_possible_landing_also_after_a_restart)
{
	enum { IN_TIME, SEEN_LATE, TOO_FAR, SEEN_EMPTY, STILL_FLYING, CASES };

	for (int i = 0; i < 2 * CASES; i++) {
		struct perch_reservation *r = start(PERCH_ARRIVAL);
		int is = i % CASES;

		clear(r);
		one->north = is == TOO_FAR ? 10 * FAR : FAR;
		run(is == SEEN_LATE ? 70 * SECOND : 5 * SECOND);
		one->is_silent = true;
		run(MINUTE);
		r->state = PERCH_CONFIRMED;
		send_ledger();
		if (is == SEEN_EMPTY)
			fleet_vacated(&lookout.fleet, PAD_A, fixture.now);
		if (i >= CASES)
			restart();
		run(20 * SECOND);

		*one = (struct craft){is == STILL_FLYING ? LANDING : ON_GROUND};
		run(SECOND);
		one->landed = ON_GROUND;
		run(5 * SECOND);
		assert_int_equal(
			has_sent(CORE_TX_LANDED) &&
				submitted_tx(CORE_TX_LANDED).time < r->until,
			is == IN_TIME);
	}
}

TEST(a_gap_does_not_excuse_a_climb_long_after_the_clearance)
{
	struct perch_reservation *r = start(PERCH_DEPARTURE);

	clear(r);
	*one = (struct craft){TAKEOFF, 0, 10, .is_silent = true};
	run(4 * MINUTE);
	one->is_silent = false;
	run(5 * SECOND);
	assert_true(submitted_tx(CORE_TX_DEPARTED).time > r->until);
}

TEST(an_aircraft_that_was_carried_away_lands_on_its_pad_again)
{
	start(PERCH_DEPARTURE);
	*one = (struct craft){ON_GROUND, FAR};
	run(10 * SECOND);
	*one = (struct craft){IN_AIR, FAR, 30};
	run(10 * SECOND);
	assert_false(has_sent(CORE_TX_DEPARTED));

	*one = (struct craft){LANDING, 0, 5};
	run(5 * SECOND);
	*one = (struct craft){ON_GROUND};
	run(5 * SECOND);
	assert_true(has_sent(CORE_TX_LANDED));
}

TEST(a_gap_does_not_hide_an_unlisted_aircraft)
{
	clear(start(PERCH_ARRIVAL));
	descend_unheard();
	assert_string_equal(fixture.pads[PAD_A].unheard, "JA01");

	lookout.fleet.pads[PAD_A].record = (struct perch_pad){
		.doubts = {{"JA03", fixture.now}}, .doubts_count = 1};
	run(SECOND);
	assert_string_equal(fixture.pads[PAD_A].unheard, "");
}

TEST(another_aircraft_ends_the_clearance_of_a_silent_one)
{
	clear(start(PERCH_ARRIVAL));
	descend_unheard();
	two->north = 0;
	run(7 * SECOND);
	assert_true(has_sent(CORE_TX_REVOKE));
}

TEST(a_stop_ends_the_clearance_of_a_silent_aircraft)
{
	clear(start(PERCH_ARRIVAL));
	descend_unheard();
	snprintf(
		fixture.journal.pads[PAD_A].press, DRIVER_REASON_SIZE, "a dog");
	run(SECOND);
	assert_true(has_sent(CORE_TX_REVOKE));
}

TEST(a_short_stop_at_the_start_of_a_gap_ends_the_clearance)
{
	char *stop = fixture.journal.pads[PAD_A].press;

	clear(start(PERCH_ARRIVAL));
	one->is_silent = true;
	run(4 * SECOND);
	snprintf(stop, DRIVER_REASON_SIZE, "a dog");
	run(SECOND);
	stop[0] = '\0';
	run(5 * SECOND);
	assert_true(has_sent(CORE_TX_REVOKE));
}

TEST(a_gap_in_the_climb_takes_nothing)
{
	struct perch_reservation *r = start(PERCH_DEPARTURE);

	clear(r);
	one->is_silent = true;
	run(55 * SECOND);
	assert_int_equal(fixture.actions.count, 0);

	run(20 * SECOND);
	*one = (struct craft){TAKEOFF, 0, 10};
	run(5 * SECOND);
	assert_int_equal(submitted_tx(CORE_TX_DEPARTED).time, r->until - 1);
}

TEST(a_port_that_stays_deaf_clears_nothing)
{
	struct perch_reservation *r = start(PERCH_ARRIVAL);

	one->is_silent = true;
	run(5 * SECOND);
	request_clearance(r);
	send_ledger();
	run(2 * MINUTE);
	assert_false(has_sent(CORE_TX_CLEAR));
	assert_true(has_sent(CORE_TX_UNUSABLE));
}

TEST(a_vtol_leaves_its_pad_only_by_climbing)
{
	start(PERCH_DEPARTURE);
	*one = (struct craft){IN_AIR, 0, 1};
	run(2 * MINUTE);
	assert_int_equal(fixture.pads[PAD_A].is, PAD_OCCUPIED);
	one->height = 3;
	run(4 * SECOND);
	assert_true(has_sent(CORE_TX_DEPARTED));
}

TEST(a_vtol_that_stays_low_after_its_take_off_has_left)
{
	start(PERCH_DEPARTURE);
	*one = (struct craft){TAKEOFF, 0, 1};
	run(SECOND);
	one->landed = IN_AIR;
	run(3 * SECOND);
	assert_true(has_sent(CORE_TX_DEPARTED));
}

TEST(a_hold_from_before_an_order_does_not_break_that_order_off)
{
	struct perch_reservation *landing = start(PERCH_ARRIVAL);
	const struct movement order = {
		.aircraft = "JA01", .is_arrival = true, .until = landing->end};

	*one = (struct craft){LANDING, 0, 18};
	run(5 * SECOND);
	one->landed = IN_AIR;
	run(SECOND + STEP_MS);
	assert_int_equal(lookout_clear(&lookout, PAD_A, &order), ERR_OK);
	run(3 * SECOND);
	assert_int_equal(lookout.fleet.pads[PAD_A].broken_off, 0);
}

TEST(only_a_descent_to_the_cleared_pad_can_be_broken_off)
{
	for (int north = 0; north <= 40; north += 40) {
		clear(start(PERCH_ARRIVAL));
		*one = (struct craft){LANDING, north, 18};
		run(5 * SECOND);
		one->landed = IN_AIR;
		run(4 * SECOND);
		assert_int_equal(has_sent(CORE_TX_REVOKE), north == 0);
	}
}

TEST(a_drifting_height_at_a_stop_is_no_take_off)
{
	start(PERCH_DEPARTURE);
	*one = (struct craft){LANDING, 0, 1};
	run(6 * SECOND);
	assert_int_equal(fixture.pads[PAD_A].is, PAD_OCCUPIED);
	assert_false(has_sent(CORE_TX_DEPARTED));
}

/* ---- movements that the port has not heard ---- */

static void lapse(struct perch_reservation *take_off)
{
	take_off->state = PERCH_CONFIRMED;
	take_off->flags = PERCH_UNREPORTED;
}

static void restart_after_unheard_take_off(struct perch_reservation *r)
{
	clear(r);
	run(5 * SECOND);
	fixture.now += 2 * MINUTE;
	lapse(r);
	restart();
}

TEST(a_lift_off_elsewhere_does_not_date_an_unheard_take_off)
{
	struct perch_reservation *r = start(PERCH_DEPARTURE);

	restart_after_unheard_take_off(r);
	*one = (struct craft){ON_GROUND, FAR};
	run(SECOND);
	one->landed = TAKEOFF;
	run(5 * SECOND);
	assert_true(submitted_tx(CORE_TX_DEPARTED).time < r->until);
}

TEST(a_corrected_clock_keeps_an_unheard_take_off_in_its_clearance)
{
	struct perch_reservation *r = start(PERCH_DEPARTURE);

	restart_after_unheard_take_off(r);
	r->until = fixture.now - SECOND;
	send_ledger();
	core_correct_clock(&fixture.core, 50);
	*one = (struct craft){IN_AIR, FAR, 30};
	run(5 * SECOND);
	assert_true(submitted_tx(CORE_TX_DEPARTED).time < r->until);
}

TEST(another_aircrafts_silence_does_not_date_a_take_off)
{
	clear(start(PERCH_DEPARTURE));
	crafts[1].is_silent = true;
	run(20 * SECOND);

	time_ms before = fixture.now;
	*one = (struct craft){TAKEOFF, 0, 5};
	run(SECOND);
	fleet_restore(&lookout.fleet, "JA02", MARK_DOUBT, PAD_A, fixture.now);
	run(4 * SECOND);
	assert_true(submitted_tx(CORE_TX_DEPARTED).time >= before);
}

TEST(a_take_off_counts_also_if_a_failsafe_ends_it_in_the_first_metre)
{
	clear(start(PERCH_DEPARTURE));
	*one = (struct craft){TAKEOFF, 0, 1};
	run(SECOND);
	one->landed = LANDING;
	run(3 * SECOND);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_DEPARTED));
}

TEST(a_descent_elsewhere_is_no_landing_although_its_positions_end)
{
	clear(start(PERCH_ARRIVAL));
	*one = (struct craft){LANDING, 60, 20};
	run(3 * SECOND);
	one->is_silent = true;
	for (int i = 0; i < 20; i++) {
		run(SECOND);
		fleet_landed(&lookout.fleet, lookout.fleet.vehicles,
			i < 15 ? LANDING : ON_GROUND);
	}
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
}

TEST(the_order_dates_an_unheard_take_off_if_the_timetable_is_older)
{
	struct perch_reservation *r = start(PERCH_DEPARTURE);

	restart_after_unheard_take_off(r);
	time_ms until = r->until;
	r->until = 0;
	*one = (struct craft){IN_AIR, FAR, 30};
	run(5 * SECOND);
	assert_true(submitted_tx(CORE_TX_DEPARTED).time < until);
}

/* The first process has heard the aircraft in the air, but had no current view
 * with which to report its take-off. */
TEST(a_second_restart_keeps_the_clearance_of_an_unreported_take_off)
{
	struct perch_reservation *r = start(PERCH_DEPARTURE);

	clear(r);
	run(5 * SECOND);
	fixture.now += MINUTE;
	lapse(r);
	restart();
	struct interlock_record orders = fixture.interlock.record;
	*one = (struct craft){IN_AIR, FAR, 30};
	run(6 * SECOND);
	fixture.interlock.record = orders;
	memset(&fixture.saved, 0, sizeof(fixture.saved));
	restart();
	run(5 * SECOND);
	assert_true(submitted_tx(CORE_TX_DEPARTED).time < r->until);
}

TEST(a_restart_keeps_the_clearance_of_an_unheard_take_off)
{
	enum { IN_GAP, NO_TIMETABLE, NO_ORDER, SEEN_LATE, CASES };

	for (int is = 0; is < CASES; is++) {
		struct perch_reservation *r = start(PERCH_DEPARTURE);

		if (is == NO_ORDER)
			set_lock(r, fixture.now + MINUTE);
		else
			clear(r);
		if (is == NO_TIMETABLE)
			(void)lookout_clear(&lookout, PAD_A,
				&fixture.core.pads[PAD_A].order);
		else if (is != NO_ORDER)
			run(is == SEEN_LATE ? 65 * SECOND : 5 * SECOND);

		*one = (struct craft){IN_AIR, FAR, 30, .is_silent = true};
		fixture.now += MINUTE;
		lapse(r);
		restart();
		run(10 * SECOND);
		one->is_silent = false;
		run(5 * SECOND);
		assert_int_equal(submitted_tx(CORE_TX_DEPARTED).time < r->until,
			is != SEEN_LATE);
	}
}

TEST(the_staffs_report_does_not_hide_an_unheard_take_off)
{
	struct perch_reservation *r = start(PERCH_DEPARTURE);

	clear(r);
	*one = (struct craft){IN_AIR, FAR, 30, .is_silent = true};
	run(70 * SECOND);
	lapse(r);
	send_ledger();
	run(SECOND);
	fleet_vacated(&lookout.fleet, PAD_A, fixture.now);
	run(5 * SECOND);
	one->is_silent = false;
	run(5 * SECOND);
	assert_int_equal(submitted_tx(CORE_TX_DEPARTED).time, r->until - 1);
}

/* JA01 is cleared, silent for a while, and then heard on the ground elsewhere.
 */
static struct perch_reservation *miss_take_off(time_ms silence)
{
	struct perch_reservation *r = start(PERCH_DEPARTURE);

	clear(r);
	*one = (struct craft){ON_GROUND, FAR, .is_silent = true};
	run(silence);
	send_ledger();
	one->is_silent = false;
	run(10 * SECOND);
	return r;
}

TEST(a_missed_take_off_ends_its_lock_but_stays_unreported)
{
	miss_take_off(2 * MINUTE);
	assert_string_equal(submitted_tx(CORE_TX_UNUSED).aircraft, "");
	assert_false(has_sent(CORE_TX_DEPARTED));
}

TEST(a_return_proves_a_take_off_that_was_missed)
{
	struct perch_reservation *r = miss_take_off(70 * SECOND);

	*one = (struct craft){LANDING, 0, 10};
	run(5 * SECOND);
	*one = (struct craft){ON_GROUND};
	run(5 * SECOND);

	assert_int_equal(grant_next(CORE_TX_DEPARTED).time, r->until - 1);
	fixture.count = 0;
	send_ledger();
	assert_true(has_sent(CORE_TX_LANDED));
}

/* The pad is never measured empty, so the ledger keeps the old stay. */
TEST(a_hop_ends_the_old_stay_and_is_a_new_landing)
{
	enum { WATCHED, CONTINGENT, RESTARTED, CASES };

	for (int is = 0; is < CASES; is++) {
		struct perch_reservation *take_off = start(PERCH_DEPARTURE);
		struct perch_reservation *stay =
			add_reservation(PAD_A, "JA01", PERCH_ARRIVAL);

		stay->state =
			is == CONTINGENT ? PERCH_CONTINGENT : PERCH_OCCUPIED;
		stay->flags = PERCH_ON_PAD;
		send_ledger();
		clear(take_off);
		*one = (struct craft){LANDING, 0, 10};
		run(4 * SECOND);
		grant_next(CORE_TX_DEPARTED);
		fixture.reservations[0] = fixture.reservations[--fixture.count];
		send_ledger();
		if (is == RESTARTED)
			restart();
		run(5 * SECOND);
		assert_false(has_sent(CORE_TX_VACATED));

		*one = (struct craft){ON_GROUND};
		run(5 * SECOND);
		assert_false(has_sent(CORE_TX_DEPARTED));
		grant_next(CORE_TX_VACATED);
		fixture.count = 0;
		send_ledger();
		assert_true(has_sent(CORE_TX_LANDED));
	}
}

TEST(an_aircraft_that_is_carried_from_a_field_has_not_landed_here)
{
	for (size_t booked = 0; booked < 2; booked++) {
		start(PERCH_ARRIVAL);
		fixture.count = booked;
		send_ledger();
		one->landed = LANDING;
		run(5 * SECOND);
		*one = (struct craft){ON_GROUND, .is_silent = true};
		run(MINUTE);
		one->is_silent = false;
		run(5 * SECOND);
		assert_int_equal(fixture.pads[PAD_A].is, PAD_OCCUPIED);
		assert_int_equal(has_sent(CORE_TX_LANDED), booked);
	}
}

/* ---- positions that are off (rule 11) ---- */

enum { ERROR = 15 };

TEST(a_jump_on_the_pad_keeps_the_stay_and_clears_nobody)
{
	struct perch_reservation *landing = start(PERCH_ARRIVAL);
	struct perch_reservation *stay =
		add_reservation(PAD_A, "JA02", PERCH_ARRIVAL);

	two->north = 0;
	run(5 * SECOND);
	stay->state = PERCH_OCCUPIED;
	request_clearance(landing);
	send_ledger();
	fixture.actions.count = 0;

	two->north = ERROR;
	run(MINUTE);
	assert_string_equal(submitted_tx(CORE_TX_UNUSABLE).state.refusal,
		"position off; if gone, report vacated: JA02");
	two->north = 0;
	run(10 * SECOND);
	assert_string_equal(fixture.pads[PAD_A].aircraft, "JA02");
	assert_false(has_sent(CORE_TX_CLEAR) || has_sent(CORE_TX_VACATED) ||
		     has_sent(CORE_TX_DEPARTED) || has_sent(CORE_TX_LANDED));
}

/* The stay has run out, or the operator has ended the flight. */
TEST(no_change_on_the_ledger_frees_a_pad_whose_aircraft_is_off)
{
	struct perch_reservation *r = start(PERCH_ARRIVAL);

	clear(r);
	*one = (struct craft){ON_GROUND, ERROR};
	run(5 * MINUTE);
	assert_false(has_sent(CORE_TX_UNUSED));
	fixture.count = 0;
	send_ledger();
	run(5 * MINUTE);
	assert_int_equal(fixture.pads[PAD_A].is, PAD_UNKNOWN);
}

TEST(a_jump_in_the_descent_takes_nothing)
{
	clear(start(PERCH_ARRIVAL));
	*one = (struct craft){LANDING, 0, 10};
	run(5 * SECOND);
	one->north = ERROR;
	run(10 * SECOND);

	time_ms before = fixture.now;
	*one = (struct craft){ON_GROUND, ERROR};
	run(30 * SECOND);
	assert_int_equal(fixture.pads[PAD_A].is, PAD_UNKNOWN);
	assert_false(has_sent(CORE_TX_REVOKE) || has_sent(CORE_TX_LANDED));
	one->north = 0;
	run(5 * SECOND);
	assert_in_range(
		submitted_tx(CORE_TX_LANDED).time, before, before + SECOND);
}

TEST(a_jump_before_the_lift_off_takes_nothing)
{
	clear(start(PERCH_DEPARTURE));
	one->north = ERROR;
	run(20 * SECOND);
	assert_true(arming_cleared_until(&lookout, lookout.fleet.vehicles) >
		    fixture.now);
	*one = (struct craft){TAKEOFF, ERROR, 5};
	run(5 * SECOND);
	assert_true(submitted_tx(CORE_TX_DEPARTED).has_reservation);
}

TEST(a_jump_does_not_lift_a_vtol_that_reports_the_air_on_its_pad)
{
	start(PERCH_DEPARTURE);
	one->landed = IN_AIR;
	run(10 * SECOND);
	one->north = ERROR;
	run(MINUTE);
	for (int i = 0; i < 20; i++) { /* now its positions are lost */
		lookout_set_time(&lookout, fixture.now += SECOND);
		fleet_landed(&lookout.fleet, lookout.fleet.vehicles, IN_AIR);
	}
	run(SECOND);
	assert_int_equal(fixture.pads[PAD_A].is, PAD_UNKNOWN);
	assert_false(has_sent(CORE_TX_DEPARTED));
}

TEST(the_lift_off_of_an_aircraft_beside_the_pad_uses_no_other_clearance)
{
	struct perch_reservation *r = start(PERCH_DEPARTURE);

	two->north = 0;
	run(5 * SECOND);
	two->north = ERROR;
	run(15 * SECOND);
	clear(r);
	run(2 * SECOND);
	*two = (struct craft){TAKEOFF, ERROR, 5};
	for (int i = 0; i < 4; i++) {
		lookout_set_time(&lookout, fixture.now += SECOND);
		report(1);
	}
	assert_int_equal(lookout.fleet.vehicles[1].place, PLACE_AIR);
	assert_true(lookout.fleet.pads[PAD_A].is_cleared);
}

/* ---- old clearances, and a second aircraft ---- */

TEST(a_lift_off_is_reported_once_and_for_the_last_clearance)
{
	struct perch_reservation *old = start(PERCH_DEPARTURE);
	struct perch_reservation *r =
		add_reservation(PAD_A, "JA01", PERCH_DEPARTURE);

	lapse(old);
	old->until = fixture.now;
	set_lock(r, fixture.now + MINUTE);
	lapse(r);
	send_ledger();
	*one = (struct craft){IN_AIR, 0, 30};
	run(5 * SECOND);

	struct core_tx tx = grant_next(CORE_TX_DEPARTED);
	assert_true(core_same_id(&tx.reservation, &r->id));
	fixture.count = 1;
	send_ledger();
	run(5 * SECOND);
	assert_false(has_sent(CORE_TX_DEPARTED));
}

TEST(the_last_lift_off_follows_a_step_of_the_clock)
{
	start(PERCH_DEPARTURE);
	*one = (struct craft){IN_AIR, FAR, 30};
	run(5 * SECOND);
	core_correct_clock(&fixture.core, -60 * MINUTE);
	assert_int_equal(fixture.core.pads[PAD_A].left_at,
		fixture.journal.pads[PAD_A].movements[0].time);
}

TEST(a_restart_renews_an_older_order_from_the_lock)
{
	struct perch_reservation *r = start(PERCH_ARRIVAL);

	clear(r);
	set_lock(r, r->until + MINUTE);
	restart();
	run(30 * SECOND);
	assert_false(has_sent(CORE_TX_REVOKE));
	assert_int_equal(lookout.fleet.pads[PAD_A].movement.until,
		r->until - CORE_MARGIN_MS);
}

TEST(a_second_aircraft_in_the_air_does_not_hide_a_cleared_landing)
{
	clear(start(PERCH_ARRIVAL));
	*one = (struct craft){LANDING, 0, 3};
	*two = (struct craft){LANDING, 40, 20};
	run(5 * SECOND);
	*one = (struct craft){ON_GROUND};
	two->north = 0;
	run(4 * SECOND);
	assert_true(has_sent(CORE_TX_LANDED));
}

/* ---- the aircraft on the pad leaves first ---- */

TEST(a_landing_waits_for_the_take_off_from_its_pad)
{
	struct perch_reservation *landing = start(PERCH_ARRIVAL);

	two->north = 0;
	run(5 * SECOND);
	request_clearance(landing);
	run(11 * SECOND);
	assert_false(has_sent(CORE_TX_CLEAR));

	struct perch_reservation *take_off =
		add_reservation(PAD_A, "JA02", PERCH_DEPARTURE);
	send_ledger();
	assert_string_equal(request_clear(take_off).aircraft, "JA02");
}
