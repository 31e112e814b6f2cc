/* tests/unit/port/controller_movements.c -- which measurements count as a
 * take-off or a landing, and which time they get. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

static struct pad_state *const measured = &fixture.pads[PAD_A];
static const struct core_pad *const known = &fixture.core.pads[PAD_A];

static size_t count_kept(void)
{
	return fixture.journal.pads[PAD_A].count;
}

/* ---- a lock that comes late ---- */

TEST(a_lock_that_comes_after_its_movement_brings_no_second_report)
{
	for (int i = 0; i < 4; i++) {
		bool lands = i % 2 == 1, restarts = i >= 2;
		struct perch_reservation *r =
			begin_reserved(lands ? PERCH_ARRIVAL : PERCH_DEPARTURE);
		enum core_tx_kind kind =
			lands ? CORE_TX_LANDED : CORE_TX_DEPARTED;

		set_pad(PAD_A, lands ? NULL : "JA01", false);
		set_pad(PAD_A, lands ? "JA01" : NULL, true);
		assert_int_equal(submitted_tx(kind).lock, 0);

		pass_time(20000);
		set_lock(r, fixture.now + MINUTE);
		fixture.port.pads[PAD_A].reports = 1;
		fixture.port.pads[PAD_A].blocked = true;
		fixture.actions.count = 0;
		if (restarts)
			restart_core();
		send_ledger();
		assert_false(comes_within(kind, MINUTE));
	}
}

TEST(an_incursion_before_a_restart_hides_no_landing_under_a_lock)
{
	begin_cleared();
	set_pad(PAD_A, "JA02", true);
	set_pad(PAD_A, NULL, true);

	*measured = (struct pad_state){PAD_OCCUPIED, "JA01", .by_air = true};
	fixture.actions.count = 0;
	restart_core();
	grant_next(CORE_TX_LANDED);
	grant_next(CORE_TX_DEPARTED);
	assert_true(comes_within(CORE_TX_LANDED, MINUTE));
	assert_string_equal(submitted_tx(CORE_TX_LANDED).aircraft, "JA01");
	assert_int_not_equal(submitted_tx(CORE_TX_LANDED).lock, 0);
}

/* The device cannot show how an aircraft has come. */
TEST(an_incursion_hides_no_landing_once_the_pad_has_been_empty)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	set_pad(PAD_A, "JA01", true);
	grant_next(CORE_TX_LANDED);
	set_pad(PAD_A, NULL, false);
	grant_next(CORE_TX_VACATED);

	clear(r);
	set_pad(PAD_A, "JA01", false);
	assert_int_equal(submitted_tx(CORE_TX_LANDED).lock, 1);
}

/* A standby has served meanwhile, and has cleared the next flight of JA01. */
TEST(a_cleared_landing_in_an_old_journal_hides_no_later_landing)
{
	begin_cleared();
	set_pad(PAD_A, "JA01", true);
	struct core_tx first = submitted_tx(CORE_TX_LANDED);

	apply(&first);
	apply_vacated(&fixture.port.pads[PAD_A]);
	fixture.now += 10 * MINUTE;
	set_lock(add_reservation(PAD_A, "JA01", PERCH_ARRIVAL),
		fixture.now + MINUTE);

	fixture.actions.count = 0;
	restart_core();
	assert_int_equal(submitted_tx(CORE_TX_LANDED).lock, 2);
}

/* ---- a revoke that comes late ---- */

TEST(a_lost_revoke_is_not_repeated_after_the_touchdown)
{
	for (int lands = 0; lands <= 1; lands++) {
		begin_cleared();
		measured->broken_off++;
		send_pads();

		struct core_tx revoke = submitted_tx(CORE_TX_REVOKE);
		if (lands)
			set_pad(PAD_A, "JA01", true);
		fixture.actions.count = 0;
		send_event((struct core_event){.type = CORE_TX_STATUS,
			.id = revoke.id,
			.is_expired = true});
		assert_int_equal(comes_within(CORE_TX_REVOKE, 10000), !lands);
	}
}

TEST(a_lost_revoke_is_not_repeated_after_the_lift_off)
{
	for (int leaves = 0; leaves <= 1; leaves++) {
		struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

		set_pad(PAD_A, "JA01", false);
		clear(r);
		restart_core();
		assert_true(comes_within(CORE_TX_REVOKE, MINUTE));

		struct core_tx revoke = submitted_tx(CORE_TX_REVOKE);
		if (leaves)
			set_pad(PAD_A, NULL, true);
		fixture.actions.count = 0;
		send_event((struct core_event){.type = CORE_TX_STATUS,
			.id = revoke.id,
			.is_expired = true});
		assert_int_equal(comes_within(CORE_TX_REVOKE, 10000), !leaves);
	}
}

/* ---- times ---- */

TEST(a_touchdown_that_settles_during_a_correction_of_the_clock_moves_with_it)
{
	/* The times are relative to the moment before the step. */
	static const struct {
		int64_t step, landed_at, reported;
	} cases[] = {{MINUTE, -CORE_UNKNOWN_MS, MINUTE - CORE_UNKNOWN_MS},
		{MINUTE, -CORE_UNKNOWN_MS - 1, -CORE_UNKNOWN_MS - 1},
		{MINUTE, MINUTE + 1, MINUTE + 1}, {-2000, -1500, -1500}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		begin();
		step_clock(cases[i].step);
		fixture.now += 1000;
		measured->landed_at = BEGIN + cases[i].landed_at;
		set_pad(PAD_A, "JA01", true);
		assert_int_equal(submitted_tx(CORE_TX_LANDED).time,
			BEGIN + cases[i].reported);
	}
}

TEST(the_last_moment_of_a_clearance_does_not_move_with_the_clock)
{
	begin_with(PERCH_ARRIVAL)->until = BEGIN;
	send_ledger();
	step_clock(MINUTE);
	measured->landed_at = BEGIN - 1;
	set_pad(PAD_A, "JA01", true);
	assert_int_equal(submitted_tx(CORE_TX_LANDED).time, BEGIN - 1);
}

TEST(a_correction_of_the_clock_moves_only_this_process_s_movements)
{
	begin();
	set_pad(PAD_A, "JA01", true);
	set_pad(PAD_A, NULL, true);
	fixture.actions.count = 0;
	restart_core();
	set_pad(PAD_A, "JA02", true);
	grant_next(CORE_TX_LANDED);

	step_clock(MINUTE);
	const struct measured_movement *kept =
		fixture.journal.pads[PAD_A].movements;
	assert_int_equal(kept[0].time, BEGIN);
	assert_int_equal(kept[1].time, BEGIN + MINUTE);
}

TEST(an_object_that_gets_its_name_after_a_gap_may_be_another_one)
{
	static const struct {
		const char *before, *after;
		int64_t gap;
		bool is_new;
	} cases[] = {{"", "JA01", CORE_UNKNOWN_MS + 1, true},
		{"", "JA01", CORE_UNKNOWN_MS, false}, {"", "", MINUTE, false},
		{"JA01", "JA01", MINUTE, false}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		begin();
		set_pad(PAD_A, cases[i].before, false);
		fixture.now += cases[i].gap;
		set_pad(PAD_A, cases[i].after, false);
		assert_int_equal(known->stands_since,
			cases[i].is_new ? fixture.now : BEGIN);
	}
}

TEST(an_aircraft_that_lands_in_a_nameless_objects_place_is_reported)
{
	begin();
	measured->landed_at = BEGIN;
	set_pad(PAD_A, "", false);
	measured->is = PAD_UNKNOWN;
	pass_time(MINUTE);
	fixture.actions.count = 0;
	set_pad(PAD_A, "JA02", true);

	struct core_tx landing = grant_next(CORE_TX_LANDED);
	assert_string_equal(landing.aircraft, "JA02");
	assert_int_equal(landing.time, BEGIN + MINUTE);
	assert_int_equal(count_kept(), 0);
}

/* The ledger has JA01 on the pad, although no sensor has identified it. */
TEST(an_aircraft_that_lands_in_an_unidentified_ones_place_is_reported)
{
	for (int is_other = 0; is_other <= 1; is_other++) {
		begin_cleared();
		set_pad(PAD_A, "", true);
		grant_next(CORE_TX_LANDED);
		measured->is = PAD_UNKNOWN;
		pass_time(2 * MINUTE);
		fixture.actions.count = 0;

		set_pad(PAD_A, is_other ? "JA02" : "JA01", true);
		assert_int_equal(count_kept(), is_other);
		if (!is_other)
			continue;
		grant_next(CORE_TX_VACATED);
		assert_true(comes_within(CORE_TX_LANDED, 2000));
		assert_string_equal(
			grant_next(CORE_TX_LANDED).aircraft, "JA02");
	}
}

TEST(an_aircraft_that_a_camera_loses_and_finds_again_lands_once)
{
	begin();
	set_pad(PAD_A, "JA02", true);
	grant_next(CORE_TX_LANDED);
	set_pad(PAD_A, "", false);
	set_pad(PAD_A, "JA02", true);
	assert_int_equal(count_kept(), 0);
}

TEST(a_camera_that_repeats_a_recorded_landing_brings_no_second_report)
{
	begin_with(PERCH_ARRIVAL)->state = PERCH_OCCUPIED;
	*measured = (struct pad_state){PAD_OCCUPIED};
	restart_core();
	set_pad(PAD_A, "JA01", true);
	assert_int_equal(count_kept(), 0);
}

/* ---- take-offs ---- */

TEST(the_take_off_of_a_nameless_object_outlasts_an_unknown_pad)
{
	begin();
	set_pad(PAD_A, "", false);
	measured->is = PAD_UNKNOWN;
	pass_time(1000);
	set_pad(PAD_A, NULL, true);
	assert_string_equal(submitted_tx(CORE_TX_DEPARTED).aircraft, "");
}

TEST(an_aircraft_that_has_left_an_unknown_pad_can_return_to_it)
{
	begin_with(PERCH_ARRIVAL)->state = PERCH_OCCUPIED;
	set_pad(PAD_A, "JA01", false);
	send_ledger();
	assert_true(known->is_unvacated);

	*measured = (struct pad_state){.departed = "JA01"};
	pass_time(1000);
	assert_int_equal(count_kept(), 1);
	assert_false(core_was_occupied(known) || known->is_unvacated);

	set_pad(PAD_A, "JA01", true);
	assert_int_equal(count_kept(), 2);
}

TEST(a_new_process_gives_a_lift_off_just_before_a_lock_to_that_lock)
{
	set_lock(begin_with(PERCH_DEPARTURE), BEGIN + MINUTE);
	measured->by_air = true;
	measured->lifted_at = BEGIN - CORE_SKEW_MS;
	restart_core();
	assert_int_equal(submitted_tx(CORE_TX_DEPARTED).lock, 1);
}

/* ---- landings ---- */

TEST(a_process_that_starts_during_an_uncleared_descent_reports_the_landing)
{
	for (int is_same = 0; is_same <= 1; is_same++) {
		begin();
		*measured = (struct pad_state){.settled_overhead = "JA01"};
		restart_core();
		measured->settled_overhead[0] = '\0';
		pass_time(1000);
		set_pad(PAD_A, is_same ? "JA01" : "", true);
		assert_int_equal(
			has_action(ACTION_SUBMIT, CORE_TX_LANDED), is_same);
	}
}

TEST(a_process_that_starts_during_two_descents_reports_the_first_landing)
{
	begin();
	*measured = (struct pad_state){.settled_overhead = DRIVER_SEVERAL};
	restart_core();
	*measured = (struct pad_state){.settled_overhead = "JA02"};
	pass_time(1000);
	set_pad(PAD_A, "JA01", true);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
}

/* Under a withdrawn lock, the object may have had its report, and the staff may
 * have freed the pad since. */
TEST(a_new_process_reports_an_unidentified_object_only_under_a_lock_in_force)
{
	enum { IN_FORCE, WITHDRAWN, BLOCKED, CASES };

	for (int i = 0; i < CASES; i++) {
		struct perch_reservation *r = begin_cleared();

		if (i == WITHDRAWN)
			unclear(r);
		fixture.port.pads[PAD_A].blocked = i == BLOCKED;
		*measured = (struct pad_state){PAD_OCCUPIED, .by_air = true};
		lose_disk();
		assert_int_equal(count_kept(), i == IN_FORCE);
	}
}

TEST(only_a_fresh_measurement_of_an_occupied_pad_shows_a_missed_landing)
{
	for (int is_old = 0; is_old <= 1; is_old++) {
		begin_cleared();
		*measured = (struct pad_state){
			is_old ? PAD_OCCUPIED : PAD_EMPTY, .by_air = true};
		start_core();
		fixture.now += is_old ? CORE_MEASURED_MS + 1 : 0;
		send_sync();
		assert_int_equal(count_kept(), 0);
	}
}

/* The device has named its aircraft only after an unidentified landing. */
TEST(a_late_identification_ends_the_lock_without_a_second_landing)
{
	begin_cleared();
	set_pad(PAD_A, "", true);
	grant_next(CORE_TX_LANDED);
	assert_false(comes_within(CORE_TX_NONE, 5000));

	set_pad(PAD_A, "JA01", true);
	assert_false(has_action(ACTION_SAVE, CORE_TX_NONE));
	assert_true(grant_next(CORE_TX_UNUSED).has_reservation);
	assert_false(comes_within(CORE_TX_NONE, 5000));
}

/* The ledger's occupant was a passer-by, and the lock has ended since. */
TEST(an_unidentified_occupant_is_no_report_of_the_staff)
{
	for (int has_lock = 0; has_lock <= 1; has_lock++) {
		struct perch_reservation *r = begin_cleared();

		start_core();
		fixture.now += 1000;
		set_pad(PAD_A, "JA01", true);
		r->state = PERCH_OCCUPIED;
		r->flags = has_lock ? 0 : PERCH_UNIDENTIFIED;
		fixture.port.pads[PAD_A].lock_count = (size_t)has_lock;
		send_ledger();
		fixture.now += 1000;
		send_sync();

		assert_int_equal(
			grant_next(CORE_TX_VACATED).time, BEGIN + 1000);
		assert_true(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
	}
}

TEST(a_sequence_is_saved_before_its_report_leaves_and_only_then)
{
	begin();
	fixture.port.pads[PAD_A].reports = 6;
	send_ledger();
	fixture.now += CORE_SYNCED_MS + 1;
	set_pad(PAD_A, "JA01", true);
	assert_int_equal(fixture.saved.pads[PAD_A].movements[0].sequence, 0);

	fixture.actions.count = 0;
	send_sync();
	assert_int_equal(fixture.saved.pads[PAD_A].movements[0].sequence, 7);
	assert_true(find_action(ACTION_SAVE, CORE_TX_NONE) <
		    find_action(ACTION_SUBMIT, CORE_TX_LANDED));

	fixture.actions.count = 0;
	pass_time(CORE_VALID_MS);
	assert_int_equal(submitted_tx(CORE_TX_LANDED).sequence, 7);
	assert_false(has_action(ACTION_SAVE, CORE_TX_NONE));
}

/* ---- idle devices and unknown pads ---- */

TEST(a_device_is_idle_only_without_a_gap_and_without_an_order)
{
	enum { STAYS_IDLE, BUSY, MAY_LEAVE, EMPTY, ORDERED, GAP, CASES };

	for (int i = 0; i < CASES; i++) {
		struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

		measured->is_idle = true;
		set_pad(PAD_A, "JA01", false);
		if (i == ORDERED)
			clear(r);
		measured->is_idle = i != BUSY;
		measured->may_leave = i == MAY_LEAVE;
		fixture.now += i == GAP ? CORE_UNKNOWN_MS + 1 : 500;
		set_pad(PAD_A, i == EMPTY ? NULL : "JA01", false);

		int64_t since = i == STAYS_IDLE ? BEGIN : 0;
		assert_int_equal(
			known->idle_since, i == GAP ? fixture.now : since);
	}
}

TEST(an_unknown_pad_keeps_only_the_reason_of_a_silence_that_is_ending)
{
	static const struct {
		bool was_silent;
		const char *reason, *kept;
	} cases[] = {{true, "", "old"}, {true, "new", "new"}, {false, "", ""}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		begin();
		*measured = (struct pad_state){
			.refusal = "old", .is_silent = cases[i].was_silent};
		send_pads();
		*measured = (struct pad_state){0};
		snprintf(measured->refusal, sizeof(measured->refusal), "%s",
			cases[i].reason);
		send_pads();
		assert_string_equal(known->state.refusal, cases[i].kept);
	}
}

TEST(the_cause_of_an_unknown_pad_decides_how_long_a_landing_goes_on)
{
	static const struct {
		struct pad_state state;
		int64_t limit;
	} cases[] = {{{.is_precaution = true}, CORE_PRECAUTION_MS},
		{{.has_touched_down = true}, CORE_TOUCHDOWN_MS},
		{{.unheard = "JA02"}, CORE_UNKNOWN_MS}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		begin_cleared();
		*measured = cases[i].state;
		send_pads();
		assert_false(
			comes_within(CORE_TX_REVOKE, cases[i].limit - 500));
		assert_true(comes_within(CORE_TX_REVOKE, 500));
	}

	begin_cleared();
	*measured = (struct pad_state){.unheard = "JA01"};
	assert_false(comes_within(CORE_TX_REVOKE, MINUTE / 2));
}

TEST(approaches_that_were_broken_off_before_a_restart_end_no_clearance)
{
	begin_cleared();
	measured->broken_off = 3;
	restart_core();
	assert_false(comes_within(CORE_TX_REVOKE, 2000));
}
