/* tests/unit/port/controller_lock.c -- orders that follow from a pad's
 * lock, the reports that name it, and its end. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

static void withdraw(struct perch_reservation *r)
{
	unclear(r);
	send_ledger();
}

/* Begin with JA01 on pad A, ordered to take off. */
static struct perch_reservation *begin_take_off_after_restart(bool by_air)
{
	struct perch_reservation *r = begin_with(PERCH_DEPARTURE);

	fixture.pads[PAD_A] =
		(struct pad_state){PAD_OCCUPIED, "JA01", .by_air = by_air};
	restart_core();
	clear(r);
	return r;
}

/* ---- orders ---- */

TEST(anybodys_lock_gets_its_order_once_a_second)
{
	set_lock(begin_with(PERCH_ARRIVAL), BEGIN + MINUTE);
	send_ledger();
	assert_true(is_ordered());

	fixture.actions.count = 0;
	pass_time(CORE_RETRY_MS - 500);
	assert_false(is_ordered());
	pass_time(500);
	assert_true(is_ordered());
}

TEST(an_order_needs_the_lock_and_the_reservation_of_one_timetable)
{
	enum { NO_LOCK, WITHDRAWN, OTHER_FLIGHT, NOT_CLEARED, CASES };

	for (int i = 0; i < CASES; i++) {
		struct perch_reservation *r = begin_cleared();

		fixture.port.pads[PAD_A].lock_count = i != NO_LOCK;
		lock_at(PAD_A)->withdrawn = i == WITHDRAWN ? fixture.now : 0;
		r->id.bytes[1] = i == OTHER_FLIGHT;
		r->state = i == NOT_CLEARED ? PERCH_CONFIRMED : PERCH_CLEARED;
		send_event((struct core_event){CORE_LEDGER,
			.height = ++fixture.height, .port = &fixture.port,
			.reservations = r, .count = 1});
		pass_time(2000);
		assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
		assert_false(is_ordered());
	}
}

TEST(the_order_of_one_lock_does_not_go_on_under_the_next)
{
	unclear(begin_cleared());
	fixture.port.pads[PAD_A].lock_count = 0;
	set_lock(add_reservation(PAD_A, "JA02", PERCH_ARRIVAL),
		fixture.now + MINUTE);
	send_ledger();
	assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));

	/* The interlock still has JA01, so green would not be true. */
	assert_int_equal(found_obstacle(), OBSTACLE_MOVING);
	assert_false(is_ordered());
	assert_false(comes_within(CORE_TX_REVOKE, CORE_PRECAUTION_MS - 500));
	assert_true(comes_within(CORE_TX_REVOKE, 500));
}

TEST(no_order_begins_in_the_last_seconds_of_its_lock)
{
	set_lock(begin_with(PERCH_ARRIVAL), BEGIN + CORE_MARGIN_MS);
	send_ledger();
	assert_false(is_ordered());
}

TEST(a_clock_that_is_behind_gives_no_order)
{
	set_lock(begin_with(PERCH_ARRIVAL), BEGIN + MINUTE);
	interlock_prove_time(
		&fixture.interlock, fixture.now + CORE_MARGIN_MS + 1);
	send_ledger();
	assert_false(is_ordered());
}

TEST(without_the_ledger_only_a_landing_under_way_is_repeated)
{
	begin_cleared();
	fixture.now += CORE_SYNCED_MS + 1;
	send_pads();
	assert_true(is_ordered());

	fixture.actions.count = 0;
	start_core();
	assert_false(is_ordered());
	assert_false(has_action(ACTION_ABORT, CORE_TX_NONE));
}

TEST(a_take_off_whose_order_may_have_ended_needs_a_new_request)
{
	enum { RESTART, NEW_DISK, UNKNOWN_PAD, RESTORE, CLOCK, CASES };

	for (int i = 0; i < CASES; i++) {
		struct perch_reservation *r =
			begin_take_off_after_restart(false);

		if (i == RESTART) {
			restart_core();
		} else if (i == NEW_DISK) {
			lose_disk();
		} else if (i == UNKNOWN_PAD) {
			fixture.pads[PAD_A].is = PAD_UNKNOWN;
			pass_time(CORE_UNKNOWN_MS + 1000);
			assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
			fixture.pads[PAD_A].is = PAD_OCCUPIED;
		} else if (i == RESTORE) {
			send_event((struct core_event){CORE_RESTORED});
			send_ledger();
		} else {
			core_correct_clock(&fixture.core, -1000);
			fixture.now -= 1000;
		}

		pass_time(CORE_PRECAUTION_MS + 1000);
		assert_false(is_ordered());
		grant_next(CORE_TX_REVOKE);
		clear(r);
	}
}

TEST(a_take_off_waits_until_the_driver_has_seen_the_clock_go_back)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	set_pad(PAD_A, "JA01", false);
	request_clearance(r);
	core_correct_clock(&fixture.core, -500);
	fixture.now -= 500;
	grant_next(CORE_TX_CLEAR);
	assert_false(is_ordered());
	send_pads();
	assert_true(is_ordered());
}

/* The port's pads were put into one group while both had an order. */
TEST(a_take_off_gives_way_to_a_landing_and_that_to_an_emergency)
{
	for (int is_emergency = 0; is_emergency <= 1; is_emergency++) {
		begin_cleared();
		struct perch_reservation *other =
			add_reservation(PAD_C, "JA02", PERCH_DEPARTURE);
		if (is_emergency) {
			clear_emergency(other, false);
		} else {
			set_pad(PAD_C, "JA02", false);
			clear(other);
		}

		memcpy(fixture.port.pads[PAD_C].group, "near", sizeof("near"));
		send_ledger();
		assert_int_equal(
			fixture.core.pads[PAD_A].has_order, !is_emergency);
		assert_int_equal(
			fixture.core.pads[PAD_C].has_order, is_emergency);
	}
}

/* ---- locks that a new process finds ---- */

static bool blocks_group(void)
{
	return interlock_find_blocking(&fixture.interlock, PAD_B, "JA02") !=
	       NULL;
}

/* A passer-by has crossed the pad, so it no longer shows the take-off. */
TEST(a_lock_whose_movement_is_over_gets_no_assumed_order)
{
	for (int has_journal = 0; has_journal <= 1; has_journal++) {
		begin_take_off_after_restart(false);
		set_pad(PAD_A, NULL, true);
		struct core_tx tx = submitted_tx(CORE_TX_DEPARTED);

		if (!has_journal)
			memset(&fixture.saved, 0, sizeof(fixture.saved));
		fixture.pads[PAD_A].by_air = false;
		start_core();
		assert_int_equal(blocks_group(), !has_journal);

		/* Only the first timetable was old. */
		apply(&tx);
		send_ledger();
		send_sync();
		assert_false(blocks_group());
	}
}

TEST(an_order_on_disk_and_one_for_a_current_lock_outlast_their_lock)
{
	for (int has_disk = 0; has_disk <= 1; has_disk++) {
		unclear(begin_cleared());
		if (has_disk)
			start_core();
		else
			lose_disk();

		fixture.port.pads[PAD_A].lock_count = 0;
		send_ledger();
		send_sync();
		assert_true(blocks_group());
	}
}

/* Another computer has served meanwhile, and this one has not seen it. */
TEST(an_order_on_disk_blocks_a_later_lock_only_until_its_time_is_over)
{
	for (int is_over = 0; is_over <= 1; is_over++) {
		remove_reservation(begin_cleared());
		fixture.now += MINUTE - CORE_MARGIN_MS + INTERLOCK_SETTLE_MS -
			       !is_over;
		fixture.port.pads[PAD_A].lock_count = 0;
		set_lock(add_reservation(PAD_A, "JA02", PERCH_ARRIVAL),
			fixture.now + MINUTE);
		restart_core();
		assert_int_equal(is_ordered(), is_over);
	}
}

TEST(an_order_that_only_an_old_timetable_shows_gets_its_stop)
{
	struct perch_reservation *r = begin_cleared();

	fixture.interlock.record.count = 0;
	start_core();
	fixture.actions.count = 0;
	unclear(r);
	fixture.port.pads[PAD_A].lock_count = 0;
	fixture.core.synced_at = fixture.now;
	send_ledger();
	assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
}

TEST(a_lock_that_the_first_timetable_lacks_gets_its_stop)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	start_core();
	set_lock(r, fixture.now + MINUTE);
	withdraw(r);
	send_sync();
	assert_true(blocks_group());
	assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
}

/* ---- clearances beside a lock ---- */

/* No order was given for these locks, so only the ledger keeps their group. */
TEST(a_withdrawn_lock_keeps_its_group_for_its_own_aircraft)
{
	static const struct {
		size_t pad;
		const char *aircraft;
		uint8_t key;
		bool is_cleared;
	} cases[] = {{PAD_B, "JA02", 0, false}, {PAD_B, "JA01", 1, false},
		{PAD_A, "JA01", 1, false}, {PAD_A, "JA01", 0, true},
		{PAD_B, "JA01", 0, true}, {PAD_C, "JA02", 0, true}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

		set_lock(r, fixture.now + MINUTE);
		withdraw(r);
		r = add_reservation(
			cases[i].pad, cases[i].aircraft, PERCH_ARRIVAL);
		r->operator_key.bytes[0] = cases[i].key;
		request_clearance(r);
		assert_int_equal(found_obstacle(),
			cases[i].is_cleared ? OBSTACLE_NONE : OBSTACLE_MOVING);
		assert_int_equal(has_action(ACTION_SUBMIT, CORE_TX_CLEAR),
			cases[i].is_cleared);
	}
}

TEST(the_next_flight_of_an_aircraft_renews_only_a_landings_lock)
{
	for (int lands = 0; lands <= 1; lands++) {
		remove_reservation(lands ? begin_cleared()
					 : begin_take_off_after_restart(false));
		send_ledger();
		pass_time(1000);
		request_clearance(add_reservation(PAD_A, "JA01",
			lands ? PERCH_ARRIVAL : PERCH_DEPARTURE));

		if (lands)
			grant_clear();
		else
			assert_int_equal(found_obstacle(), OBSTACLE_MOVING);
	}
}

TEST(a_take_off_lock_is_not_renewed_for_a_landing)
{
	struct perch_reservation *r = begin_take_off_after_restart(false);

	set_pad(PAD_A, NULL, false);
	grant_next(CORE_TX_REVOKE);
	declare_emergency(r, false);
	assert_int_equal(found_obstacle(), OBSTACLE_MOVING);
}

TEST(a_take_off_lock_does_not_keep_its_aircraft_from_the_next_pad)
{
	struct perch_reservation *r = begin_take_off_after_restart(false);

	set_pad(PAD_A, NULL, false);
	grant_next(CORE_TX_REVOKE);
	r->pad[0] = 'B';
	declare_emergency(r, false);
	assert_int_equal(submitted_tx(CORE_TX_CLEAR).pad, PAD_B);
}

TEST(clear_and_unused_are_never_on_their_way_together)
{
	for (int asks_first = 0; asks_first <= 1; asks_first++) {
		struct perch_reservation *r = begin_cleared();

		withdraw(r);
		assert_false(comes_within(CORE_TX_UNUSED, 109000));
		if (!asks_first)
			assert_true(comes_within(CORE_TX_UNUSED, 1000));
		request_clearance(r);
		pass_time(2000);
		assert_int_equal(
			has_action(ACTION_SUBMIT, CORE_TX_CLEAR), asks_first);
		assert_int_equal(
			has_action(ACTION_SUBMIT, CORE_TX_UNUSED), !asks_first);
	}
}

TEST(a_clock_that_is_ahead_ends_no_lock)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	set_lock(r, fixture.now + MINUTE);
	withdraw(r);
	interlock_prove_time(&fixture.interlock, fixture.now);
	assert_false(comes_within(CORE_TX_UNUSED, 5 * MINUTE));
	interlock_prove_time(&fixture.interlock, fixture.now);
	assert_true(comes_within(CORE_TX_UNUSED, 500));
}

TEST(a_lock_in_force_and_an_old_timetable_get_no_unused)
{
	struct perch_reservation *r = begin_cleared();

	assert_false(comes_within(CORE_TX_UNUSED, 3 * MINUTE));
	fixture.now += CORE_SYNCED_MS + 1;
	send_pads();
	withdraw(r);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_UNUSED));
	send_sync();
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_UNUSED));
}

/* The device has not got an abort after that, so the aircraft may come back. */
TEST(a_broken_off_approach_ends_a_lock_only_with_the_interlock)
{
	withdraw(begin_cleared());
	fixture.pads[PAD_A].broken_off++;
	assert_false(comes_within(CORE_TX_UNUSED, MINUTE));
}

TEST(a_port_does_not_rest_while_it_has_a_lock)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	assert_true(core_may_rest(&fixture.core));
	set_lock(r, fixture.now + MINUTE);
	fixture.count = 0;
	send_ledger();
	assert_false(core_may_rest(&fixture.core));
}

/* ---- passers-by ---- */

static struct perch_reservation *land_unidentified(const char *name)
{
	struct perch_reservation *r = begin_cleared();

	fixture.pads[PAD_A].is_unidentified = name[0] != '\0';
	set_pad(PAD_A, name, true);
	assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));

	struct core_tx tx = grant_next(CORE_TX_LANDED);
	assert_true(tx.lock == 1 && !tx.is_identified);
	assert_string_equal(tx.aircraft, "JA01");
	return r;
}

TEST(an_unidentified_landing_ends_the_order_and_leaves_the_lock)
{
	for (int has_name = 0; has_name <= 1; has_name++) {
		land_unidentified(has_name ? "JA01" : "");
		assert_true(
			interlock_has_order(&fixture.interlock, PAD_A, true));
		assert_false(comes_within(CORE_TX_NONE, 109500));
		assert_true(comes_within(CORE_TX_UNUSED, 500));
	}
}

TEST(a_recalled_landing_is_not_reported_again)
{
	struct perch_reservation *r = land_unidentified("JA01");

	r->state = PERCH_CONTINGENT;
	fixture.port.pads[PAD_A].blocked = true;
	lose_disk();
	assert_false(comes_within(CORE_TX_LANDED, 10000));

	fixture.pads[PAD_A].is_unidentified = false;
	assert_true(comes_within(CORE_TX_LANDED, 500));
}

TEST(a_new_process_lets_its_predecessor_report_an_object_before_unused)
{
	enum { NAMELESS, GUESSED, GONE, CASES };

	for (int i = 0; i < CASES; i++) {
		begin_cleared();
		fixture.now += 2 * MINUTE;
		if (i != GONE)
			fixture.pads[PAD_A] = (struct pad_state){PAD_OCCUPIED,
				.by_air = true, .is_unidentified = true};
		if (i == GUESSED)
			memcpy(fixture.pads[PAD_A].aircraft, "JA01", 5);
		lose_disk();

		assert_int_equal(
			comes_within(CORE_TX_UNUSED, CORE_VALID_MS), i == GONE);
		assert_true(comes_within(CORE_TX_UNUSED, CORE_SKEW_MS));
	}
}

TEST(only_its_operators_request_to_take_off_ends_that_lock_early)
{
	enum {
		OWN,
		OTHER_KEY,
		OTHER_AIRCRAFT,
		OTHER_PAD,
		UNASKED,
		GONE,
		CASES
	};

	for (int i = 0; i < CASES; i++) {
		land_unidentified("JA01");
		pass_time(CORE_VALID_MS + CORE_SKEW_MS);
		struct perch_reservation *r = add_reservation(
			i == OTHER_PAD ? PAD_C : PAD_A,
			i == OTHER_AIRCRAFT ? "JA02" : "JA01", PERCH_DEPARTURE);

		if (i == GONE) {
			set_pad(PAD_A, NULL, false);
			grant_next(CORE_TX_VACATED);
		}
		r->operator_key.bytes[0] = i == OTHER_KEY;
		r->asked = i == UNASKED ? 0 : fixture.now;
		send_ledger();
		assert_int_equal(comes_within(CORE_TX_UNUSED, 2000), i == OWN);
		if (i == OWN) {
			grant_next(CORE_TX_UNUSED);
			grant_clear();
		}
	}
}

/* ---- reports ---- */

TEST(a_report_is_sent_again_until_a_timetable_has_counted_it)
{
	begin_cleared();
	fixture.port.pads[PAD_A].reports = 6;
	send_ledger();
	set_pad(PAD_A, "JA01", true);
	struct core_tx first = submitted_tx(CORE_TX_LANDED);
	assert_int_equal(fixture.saved.pads[PAD_A].movements[0].sequence, 7);

	fixture.no_certificates = true;
	send_receipt(&first, NULL);
	send_ledger();
	assert_true(comes_within(CORE_TX_LANDED, CORE_RETRY_MS));
	struct core_tx again = submitted_tx(CORE_TX_LANDED);
	assert_true(again.sequence == 7 && again.time == first.time);

	apply(&first);
	send_ledger();
	assert_int_equal(fixture.saved.pads[PAD_A].count, 0);
	fixture.actions.count = 0;
	assert_false(comes_within(CORE_TX_NONE, MINUTE));
}

/* Let the feed show a report about pad A's first lock, in a new block. */
static void send_report(
	enum perch_op_kind kind, unsigned sequence, int64_t time)
{
	send_op_at(++fixture.height,
		(struct perch_op){kind, .port = "haneda", .pad = "A", .lock = 1,
			.sequence = sequence, .time = time, .identified = 1},
		(struct perch_outcome){.aircraft = "JA01"});
}

TEST(a_predecessors_late_report_takes_the_place_only_of_its_own_movement)
{
	enum { EARLIER, OTHER_KIND, SAME, INFERRED, CORRECTED, CASES };

	for (int i = 0; i < CASES; i++) {
		begin_cleared();
		fixture.now += 20000;
		if (i == INFERRED)
			fixture.pads[PAD_A] =
				(struct pad_state){PAD_OCCUPIED, "JA01"};
		lose_disk();
		set_pad(PAD_A, "JA01", true);
		struct core_tx own = submitted_tx(CORE_TX_LANDED);
		if (i == CORRECTED)
			core_correct_clock(&fixture.core, 1000);

		send_report(
			i == OTHER_KIND ? PERCH_OP_DEPARTED : PERCH_OP_LANDED,
			1, i == SAME || i == OTHER_KIND ? own.time : BEGIN);
		fixture.port.pads[PAD_A].reports = 1;
		fixture.port.pads[PAD_A].lock_count = 0;
		send_ledger();
		fixture.actions.count = 0;
		assert_int_equal(
			comes_within(CORE_TX_LANDED, MINUTE), i <= OTHER_KIND);
		if (i <= OTHER_KIND)
			assert_int_equal(
				submitted_tx(CORE_TX_LANDED).sequence, 2);
	}
}

TEST(a_report_that_the_timetable_lacks_takes_no_later_movements_place)
{
	begin_cleared();
	fixture.now += 20000;
	lose_disk();
	send_report(PERCH_OP_DEPARTED, 1, BEGIN);
	set_pad(PAD_A, "JA01", true);
	assert_int_equal(submitted_tx(CORE_TX_LANDED).sequence, 1);

	fixture.port.pads[PAD_A].reports = 1;
	fixture.port.pads[PAD_A].lock_count = 0;
	send_ledger();
	fixture.actions.count = 0;
	assert_true(comes_within(CORE_TX_LANDED, MINUTE));
	assert_int_equal(submitted_tx(CORE_TX_LANDED).sequence, 2);
}

TEST(a_report_gets_a_new_sequence_after_a_restore)
{
	begin();
	fixture.port.pads[PAD_A].reports = 6;
	send_ledger();
	set_pad(PAD_A, "JA01", true);

	/* The first timetable of a new process may only be old. */
	fixture.port.pads[PAD_A].reports = 4;
	start_core();
	assert_int_equal(fixture.journal.pads[PAD_A].movements[0].sequence, 7);

	fixture.actions.count = 0;
	assert_true(comes_within(CORE_TX_LANDED, CORE_VALID_MS));
	assert_int_equal(submitted_tx(CORE_TX_LANDED).sequence, 5);
}

TEST(a_restore_voids_the_heights_of_receipts_and_the_numbers_of_locks)
{
	struct perch_reservation *r = begin_cleared();

	fixture.height += 1000;
	fixture.pads[PAD_A].broken_off++;
	send_pads();
	grant_next(CORE_TX_REVOKE);

	send_event((struct core_event){CORE_RESTORED});
	fixture.height = 0;
	fixture.port.pads[PAD_A].last_lock = 0;
	fixture.port.pads[PAD_A].lock_count = 0;
	send_sync();
	clear(r);
}

TEST(a_report_names_its_lock_although_that_was_renewed_since)
{
	struct perch_reservation *r = begin_cleared();

	start_core();
	set_pad(PAD_A, "JA01", true);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_LANDED));

	fixture.now += 20000;
	set_lock(r, fixture.now + MINUTE);
	send_ledger();
	send_sync();
	struct core_tx tx = submitted_tx(CORE_TX_LANDED);
	assert_true(tx.lock == 1 && tx.has_reservation);
}

TEST(a_report_with_its_lock_does_not_wait_for_the_evaluator)
{
	begin_cleared();
	fixture.now += 2 * CORE_SYNCED_MS;
	set_pad(PAD_A, "JA01", true);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
}

TEST(a_report_waits_for_the_lock_that_its_pilot_has_seen_first)
{
	struct core_tx tx = request_clear(begin_reserved(PERCH_ARRIVAL));

	apply(&tx);
	set_pad(PAD_A, "JA01", true);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
	send_ledger();
	assert_int_equal(submitted_tx(CORE_TX_LANDED).lock, 1);
	assert_false(is_ordered());
}

TEST(another_aircraft_or_movement_does_not_name_the_lock)
{
	begin_cleared();
	set_pad(PAD_A, "JA02", true);
	assert_int_equal(grant_next(CORE_TX_LANDED).lock, 0);
	fixture.pads[PAD_A].aircraft[0] = '\0';
	send_pads();
	set_pad(PAD_A, NULL, true);
	assert_int_equal(submitted_tx(CORE_TX_DEPARTED).lock, 0);
}

TEST(the_take_off_of_another_aircraft_is_not_reported_for_the_lock)
{
	begin_take_off_after_restart(false);
	pass_time(1000);
	set_pad(PAD_A, "JA02", false);
	set_pad(PAD_A, NULL, true);
	assert_int_equal(grant_next(CORE_TX_DEPARTED).lock, 0);
	grant_next(CORE_TX_VACATED);
	assert_false(comes_within(CORE_TX_DEPARTED, 10000));
}

TEST(a_lift_off_from_before_the_lock_is_not_its_take_off)
{
	set_lock(begin_with(PERCH_DEPARTURE), BEGIN + MINUTE);
	fixture.pads[PAD_A].by_air = true;
	fixture.pads[PAD_A].lifted_at = fixture.now - CORE_SKEW_MS - 1;
	restart_core();
	assert_false(comes_within(CORE_TX_DEPARTED, 10000));
}

TEST(a_new_process_reports_a_take_off_from_a_pad_that_is_unknown_now)
{
	begin_take_off_after_restart(false);
	fixture.now += 20000;
	fixture.pads[PAD_A] = (struct pad_state){
		.departed = "JA01", .lifted_at = fixture.now - 5000};
	start_core();
	assert_int_equal(fixture.journal.pads[PAD_A].count, 0);

	send_sync();
	assert_int_equal(
		submitted_tx(CORE_TX_DEPARTED).time, fixture.now - 5000);
}

TEST(an_aircraft_that_returns_has_used_its_lock)
{
	struct perch_reservation *r = begin_take_off_after_restart(false);

	pass_time(5000);
	withdraw(r);
	set_pad(PAD_A, NULL, false);
	pass_time(MINUTE);
	set_pad(PAD_A, "JA01", true);

	struct core_tx tx = grant_next(CORE_TX_DEPARTED);
	assert_true(tx.lock == 1 && tx.time == BEGIN + 4999);
	assert_int_equal(submitted_tx(CORE_TX_LANDED).time, fixture.now);
}

TEST(a_missed_landing_does_not_get_the_time_of_an_earlier_one)
{
	begin_cleared();
	fixture.pads[PAD_A] = (struct pad_state){
		PAD_OCCUPIED, "JA01", .landed_at = fixture.now - MINUTE};
	lose_disk();

	struct core_tx tx = submitted_tx(CORE_TX_LANDED);
	assert_true(tx.lock == 1 && tx.time == fixture.now);
}

TEST(a_landing_that_the_staff_have_reported_is_no_incursion)
{
	struct perch_reservation *r = begin_cleared();

	start_core();
	set_pad(PAD_A, "JA01", true);
	r->state = PERCH_OCCUPIED;
	fixture.port.pads[PAD_A].lock_count = 0;
	send_ledger();
	assert_false(comes_within(CORE_TX_NONE, 5000));
	assert_int_equal(fixture.saved.pads[PAD_A].count, 0);
}

TEST(a_take_off_that_the_staff_have_reported_is_no_incursion)
{
	enum { MEASURED_FIRST, SILENT_SENSOR, LATER, ONLY_UNUSED, CASES };

	for (int i = 0; i < CASES; i++) {
		struct perch_reservation *r =
			begin_take_off_after_restart(false);

		if (i == MEASURED_FIRST || i == ONLY_UNUSED) {
			start_core();
			set_pad(PAD_A, NULL, true);
		} else if (i == SILENT_SENSOR) {
			fixture.pads[PAD_A].is = PAD_UNKNOWN;
			send_pads();
		}
		if (i != ONLY_UNUSED)
			send_report(PERCH_OP_DEPARTED, 0, fixture.now);
		remove_reservation(r);
		fixture.port.pads[PAD_A].lock_count = 0;
		send_ledger();

		pass_time(10000);
		set_pad(PAD_A, NULL, true);
		assert_int_equal(has_action(ACTION_SUBMIT, CORE_TX_DEPARTED),
			i == LATER || i == ONLY_UNUSED);
	}
}

TEST(a_restart_repeats_no_take_off_that_the_staff_have_reported)
{
	for (int is_reported = 0; is_reported <= 1; is_reported++) {
		struct perch_reservation *r =
			begin_take_off_after_restart(false);

		set_pad(PAD_A, NULL, true);
		fixture.port.pads[PAD_A].lock_count = 0;
		fixture.port.pads[PAD_A].reports += (unsigned)is_reported;
		remove_reservation(r);
		fixture.actions.count = 0;
		restart_core();
		assert_int_equal(has_action(ACTION_SUBMIT, CORE_TX_DEPARTED),
			!is_reported);
	}
}

TEST(a_report_that_one_node_alone_shows_replaces_no_movement)
{
	begin_take_off_after_restart(false);
	send_event((struct core_event){.type = CORE_OP,
		.height = fixture.height,
		.is_alone = true,
		.op = &(struct perch_op){PERCH_OP_DEPARTED, .port = "haneda",
			.pad = "A", .lock = 9},
		.outcome = &(struct perch_outcome){.aircraft = "JA01"}});

	set_pad(PAD_A, NULL, true);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_DEPARTED));
}

TEST(a_landing_that_the_staff_have_reported_is_not_repeated_after_a_gap)
{
	struct perch_reservation *r = begin_cleared();

	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	send_pads();
	send_report(PERCH_OP_LANDED, 0, fixture.now);
	r->state = PERCH_OCCUPIED;
	fixture.port.pads[PAD_A].lock_count = 0;
	send_ledger();

	pass_time(3000);
	set_pad(PAD_A, "JA01", true);
	assert_false(comes_within(CORE_TX_NONE, 5000));
}

TEST(a_test_hover_ends_the_stay_before_its_landing_is_reported)
{
	begin_with(PERCH_ARRIVAL)->state = PERCH_OCCUPIED;
	fixture.pads[PAD_A] = (struct pad_state){PAD_OCCUPIED, "JA01"};
	restart_core();
	set_pad(PAD_A, NULL, true);
	set_pad(PAD_A, "JA01", true);

	assert_int_equal(grant_next(CORE_TX_DEPARTED).lock, 0);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
	grant_next(CORE_TX_VACATED);
	assert_int_equal(grant_next(CORE_TX_LANDED).sequence, 2);
}

TEST(another_aircraft_on_the_pad_ends_the_stay_of_the_first)
{
	begin_with(PERCH_ARRIVAL)->state = PERCH_OCCUPIED;
	fixture.pads[PAD_A] = (struct pad_state){PAD_OCCUPIED, "JA02"};
	restart_core();
	assert_string_equal(submitted_tx(CORE_TX_VACATED).aircraft, "JA01");
}

TEST(a_new_process_does_not_take_its_own_vacated_for_the_staffs)
{
	begin_with(PERCH_ARRIVAL)->state = PERCH_OCCUPIED;
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	restart_core();
	pass_time(2 * CORE_UNKNOWN_MS);

	set_pad(PAD_A, "JA02", false);
	grant_next(CORE_TX_VACATED);
	assert_false(comes_within(CORE_TX_UNUSABLE, MINUTE));
}

TEST(a_flickering_sensor_fills_only_its_share_of_the_journal)
{
	begin();
	for (int i = 0; i < JOURNAL_PAD_MOVEMENTS_MAX; i++) {
		set_pad(PAD_A, "JA01", true);
		set_pad(PAD_A, NULL, true);
	}
	assert_int_equal(
		fixture.saved.pads[PAD_A].count, JOURNAL_PAD_MOVEMENTS_MAX);
}

TEST(a_newer_height_alone_is_saved_only_now_and_then)
{
	begin();
	send_ledger();
	pass_time(CORE_SAVE_MS - 500);
	assert_false(has_action(ACTION_SAVE, CORE_TX_NONE));
	pass_time(500);
	assert_int_equal(fixture.saved.seen_height, fixture.height);

	fixture.actions.count = 0;
	pass_time(CORE_SAVE_MS);
	assert_false(has_action(ACTION_SAVE, CORE_TX_NONE));
}
