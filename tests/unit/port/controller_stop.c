/* tests/unit/port/controller_stop.c -- stop means stop: closures, the
 * staff's stop, go-arounds, aborts, and which requests may start an aircraft.
 */
/* test: short sanitized arm64 */
#include "core_fixture.h"

static bool is_stopped(void)
{
	return has_action(ACTION_ABORT, CORE_TX_NONE);
}

/* True if the pads get an order within this time. */
static bool gets_order(int64_t how_long)
{
	bool has_order = false;

	for (int64_t end = fixture.now + how_long; fixture.now < end;) {
		fixture.actions.count = 0;
		pass_time(500);
		has_order |= has_action(ACTION_MOVE, CORE_TX_NONE);
	}
	return has_order;
}

static struct perch_reservation *begin_landing(void)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->flags = PERCH_AIRBORNE;
	send_ledger();
	clear(r);
	return r;
}

static struct perch_reservation *begin_on_pad(enum perch_movement movement)
{
	struct perch_reservation *r = begin_reserved(movement);

	set_pad(PAD_A, "JA01", false);
	return r;
}

static struct perch_op op_at_pad_a(unsigned kind)
{
	return (struct perch_op){kind, .port = "haneda", .pad = "A"};
}

enum { ANN = 1, BEN }; /* first bytes of keys */

/* Pass a `stop_pad` of pad A, which the next timetable has. */
static void stop_by(uint8_t key)
{
	add_stop(PAD_A, key);
	send_op_at(++fixture.height, op_at_pad_a(PERCH_OP_STOP_PAD),
		(struct perch_outcome){0});
}

/* The same for the release of its newest stop. */
static void release(void)
{
	fixture.port.pads[PAD_A].stops_count--;
	send_op_at(++fixture.height, op_at_pad_a(PERCH_OP_RELEASE_STOP),
		(struct perch_outcome){0});
}

/* ---- closures ---- */

static void close_at_once(struct perch_reservation *r)
{
	close_pad(PAD_A, fixture.now, fixture.now + 60 * MINUTE);
	if (r->state == PERCH_CLEARED)
		unclear(r);
	send_op_at(++fixture.height, op_at_pad_a(PERCH_OP_CLOSE_PAD),
		(struct perch_outcome){0});
}

TEST(a_closure_stops_the_pad_before_the_timetable_shows_it)
{
	close_at_once(begin_landing());
	assert_true(is_stopped());
	assert_false(gets_order(2000));

	send_ledger();
	assert_false(gets_order(MINUTE));
}

TEST(a_closed_pad_opens_only_for_a_later_emergency_that_insists)
{
	struct perch_reservation *r = begin_landing();

	close_at_once(r);
	pass_time(1000);
	declare_emergency(r, false);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
	clear_emergency(r, true);

	fixture.port.pads[PAD_A].closures_count = 0;
	close_at_once(r);
	assert_true(is_stopped());
	send_ledger();
	assert_false(comes_within(CORE_TX_CLEAR, 2000));
}

TEST(a_stop_or_a_closure_without_a_pad_bars_each_pad_of_its_port)
{
	const unsigned kinds[] = {PERCH_OP_STOP_PAD, PERCH_OP_CLOSE_PAD};

	for (size_t i = 0; i < 2; i++) {
		begin();
		clear(add_reservation(PAD_C, "JA01", PERCH_ARRIVAL));
		send_op_at(++fixture.height,
			(struct perch_op){kinds[i], .port = "naha"},
			(struct perch_outcome){0});
		send_op_at(++fixture.height, op_at_pad_a(kinds[i]),
			(struct perch_outcome){0});
		assert_false(is_stopped());

		send_op_at(++fixture.height,
			(struct perch_op){kinds[i], .port = "haneda"},
			(struct perch_outcome){0});
		assert_true(is_stopped());
	}
}

TEST(a_planned_closure_and_its_rest_stop_no_landing)
{
	struct perch_op planned = op_at_pad_a(PERCH_OP_CLOSE_PAD);
	struct perch_op rest = planned;

	begin_landing();
	planned.from = fixture.now + 10 * MINUTE;
	send_op_at(++fixture.height, planned, (struct perch_outcome){0});
	rest.number = 1;
	send_op_at(++fixture.height, rest, (struct perch_outcome){0});
	assert_false(is_stopped());
}

TEST(a_closure_holds_against_an_emergency_of_its_own_block)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	close_pad(PAD_A, fixture.now, fixture.now + MINUTE);
	declare_emergency(r, true);
	assert_int_equal(found_obstacle(), OBSTACLE_CLOSED);
}

TEST(a_clock_that_is_ahead_does_not_end_a_closure)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	close_pad(PAD_A, fixture.now - 3 * MINUTE, fixture.now - MINUTE);
	interlock_prove_time(&fixture.interlock, fixture.now - 2 * MINUTE);
	declare_emergency(r, false);
	assert_false(comes_within(CORE_TX_CLEAR, 2000));
	interlock_prove_time(&fixture.interlock, fixture.now);
	assert_true(comes_within(CORE_TX_CLEAR, 500));
}

/* ---- emergencies and go-arounds ---- */

TEST(an_emergency_does_not_interrupt_a_landing_on_its_pad)
{
	declare_emergency(begin_landing(), false);
	assert_false(is_stopped());
}

TEST(the_order_of_an_emergency_is_short_and_renewed)
{
	clear_emergency(begin_reserved(PERCH_ARRIVAL), false);
	for (int i = 0; i < 10; i++) {
		assert_false(comes_within(CORE_TX_CLEAR, 24500));
		assert_true(comes_within(CORE_TX_CLEAR, 500));
		grant_next(CORE_TX_CLEAR);
		assert_false(is_stopped());
		assert_int_equal(fixture.core.pads[PAD_A].order.until,
			fixture.now + MINUTE - CORE_MARGIN_MS);
	}

	/* Without the ledger, the landing may finish, and no more. */
	int64_t until = fixture.core.pads[PAD_A].order.until;
	fixture.now += CORE_SYNCED_MS;
	fixture.actions.count = 0;
	while (!is_stopped() && fixture.now < until + MINUTE) {
		fixture.now += 1000;
		fixture.actions.count = 0;
		send_pads();
	}
	assert_in_range(fixture.now - until, 0, CORE_MARGIN_MS + 1000);
}

TEST(a_go_around_ends_the_order_even_of_an_emergency)
{
	struct perch_reservation *r = begin_landing();

	declare_emergency(r, false);
	send_op((struct perch_op){PERCH_OP_GO_AROUND}, r);
	assert_true(is_stopped());
	assert_false(gets_order(2000));
}

TEST(an_operation_about_its_landing_stops_a_take_off)
{
	const unsigned kinds[] = {PERCH_OP_DECLARE_EMERGENCY,
		PERCH_OP_GO_AROUND, PERCH_OP_END_FLIGHT,
		PERCH_OP_END_EMERGENCY};
	struct perch_reservation landing = {.id = {{9}}};

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		struct perch_reservation *r = begin_on_pad(PERCH_DEPARTURE);

		r->pair = landing.id;
		clear(r);
		send_op((struct perch_op){kinds[i]}, &landing);
		assert_false(is_stopped());

		r->has_pair = true;
		send_ledger();
		send_op((struct perch_op){kinds[i]}, &landing);
		assert_true(is_stopped());
	}
}

TEST(an_operation_about_its_take_off_stops_no_landing)
{
	struct perch_reservation take_off = {.id = {{9}}};
	struct perch_reservation *r = begin_landing();

	r->has_pair = true;
	r->pair = take_off.id;
	send_ledger();
	send_op((struct perch_op){PERCH_OP_REVOKE}, &take_off);
	assert_false(is_stopped());
}

/* An unseen one holds its old group until that lock has ended. */
TEST(a_moved_emergency_leaves_its_old_pad)
{
	for (int is_seen = 0; is_seen <= 1; is_seen++) {
		struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

		r->flags = is_seen ? PERCH_SEEN : 0;
		clear_emergency(r, false);
		memcpy(r->pad, "C", sizeof("C"));
		declare_emergency(r, true);
		assert_int_equal(
			find_action(ACTION_ABORT, CORE_TX_NONE)->pad, PAD_A);
		if (!is_seen) {
			assert_int_equal(found_obstacle(), OBSTACLE_UNSEEN);
			assert_true(comes_within(CORE_TX_UNUSED, 2 * MINUTE));
			grant_next(CORE_TX_UNUSED);
		}
		assert_int_equal(submitted_tx(CORE_TX_CLEAR).pad, PAD_C);
	}
}

TEST(an_abort_stops_the_take_off_that_its_receipt_names)
{
	struct perch_reservation *r = begin_on_pad(PERCH_DEPARTURE);

	clear(r);
	send_op_at(++fixture.height,
		(struct perch_op){
			PERCH_OP_ABORT_TAKE_OFF, .reservation = {{9}}},
		(struct perch_outcome){.reservation = r->id});
	assert_true(is_stopped());
}

/* The interlock's record is in no particular order. */
TEST(an_emergency_goes_on_beside_the_open_order_of_its_take_off)
{
	declare_emergency(begin_landing(), false);
	interlock_assume(&fixture.interlock, PAD_A,
		&(struct movement){"JA01", .until = fixture.now + MINUTE});
	fixture.actions.count = 0;
	start_core();
	assert_false(is_stopped());
}

TEST(a_landing_goes_on_after_a_restore)
{
	begin_landing();
	send_event((struct core_event){.type = CORE_RESTORED});
	send_pads();
	send_ledger();
	send_sync();
	assert_false(is_stopped());
}

/* ---- the staff's stop ---- */

TEST(a_stop_ends_the_preparation_for_an_emergency_on_a_closed_pad)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	close_at_once(r);
	send_ledger();
	snprintf(fixture.pads[PAD_B].overhead, DRIVER_NAME_SIZE, "JA02");
	pass_time(1000);
	declare_emergency(r, true);
	assert_false(gets_order(5000));

	fixture.actions.count = 0;
	stop_by(ANN);
	assert_int_equal(find_action(ACTION_BAR, CORE_TX_NONE)->code, 1);
}

TEST(a_clearance_is_withdrawn_if_its_order_cannot_be_saved)
{
	begin_landing();
	fixture.core.pads[PAD_A].has_order_failed = true;
	assert_true(gets_order(CORE_PRECAUTION_MS));
	pass_time(500);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_REVOKE));
}

TEST(no_order_follows_a_withdrawal_that_a_block_may_have)
{
	begin_landing();
	set_pad(PAD_A, "", false);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_REVOKE));
	assert_false(gets_order(CORE_VALID_MS + CORE_SYNCED_MS));
	set_pad(PAD_A, NULL, false);
	assert_false(gets_order(5000));
}

TEST(a_device_learns_of_a_stop_and_of_its_release)
{
	begin();
	stop_by(ANN);
	fixture.actions.count = 0;
	restart_core();
	assert_int_equal(find_action(ACTION_BAR, CORE_TX_NONE)->code, 1);

	fixture.actions.count = 0;
	release();
	send_ledger();
	assert_int_equal(find_action(ACTION_BAR, CORE_TX_NONE)->code, 0);
}

TEST(a_stop_holds_against_an_emergency_until_a_timetable_has_no_stop)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	clear_emergency(r, true);
	stop_by(ANN);
	unclear(r);
	assert_true(is_stopped());
	stop_by(BEN);
	declare_emergency(r, true);
	assert_false(comes_within(CORE_TX_CLEAR, MINUTE));

	release();
	send_ledger();
	assert_false(comes_within(CORE_TX_CLEAR, 2000));
	release();
	assert_false(comes_within(CORE_TX_CLEAR, 2000));
	send_ledger();
	grant_clear();
}

TEST(an_older_timetable_does_not_undo_a_stop)
{
	begin_landing();
	send_op_at(fixture.height + 2, op_at_pad_a(PERCH_OP_STOP_PAD),
		(struct perch_outcome){0});
	assert_true(is_stopped());
	send_ledger();
	assert_false(gets_order(2000));
}

TEST(a_released_stop_that_is_read_late_stops_nothing)
{
	begin_landing();
	send_op_at(
		1, op_at_pad_a(PERCH_OP_STOP_PAD), (struct perch_outcome){0});
	assert_false(is_stopped());
}

TEST(a_stop_needs_neither_the_disk_nor_its_operation)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	add_stop(PAD_A, ANN);
	memset(&fixture.saved, 0, sizeof(fixture.saved));
	restart_core();
	request_clearance(r);
	pass_time(MINUTE);
	assert_int_equal(found_obstacle(), OBSTACLE_STOPPED);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
}

TEST(the_reason_of_a_report_means_nothing)
{
	begin();
	memcpy(fixture.port.pads[PAD_A].unusable, "stop: lid",
		sizeof("stop: lid"));
	send_ledger();
	assert_false(core_is_stopped(&fixture.core, PAD_A));
}

TEST(a_new_process_stops_a_revoked_emergency_at_once)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	clear_emergency(r, false);
	start_core();
	assert_false(is_stopped());
	send_op((struct perch_op){PERCH_OP_REVOKE}, r);
	assert_true(is_stopped());
}

TEST(a_terminated_landing_ends_before_the_timetable_shows_it)
{
	send_op((struct perch_op){PERCH_OP_TERMINATE}, begin_landing());
	assert_true(is_stopped());
}

/* ---- no start by surprise ---- */

TEST(a_request_to_land_never_starts_the_aircraft)
{
	request_clearance(begin_on_pad(PERCH_ARRIVAL));
	pass_time(2000);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(a_request_does_not_start_an_aircraft_that_came_after_it)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	request_clearance(r);
	pass_time(CORE_SKEW_MS + 500);
	fixture.actions.count = 0;
	set_pad(PAD_A, "JA01", false);
	assert_int_equal(found_obstacle(), OBSTACLE_OLD_REQUEST);
	assert_int_equal(request_clear(r).movement, PERCH_DEPARTURE);
}

TEST(an_aircraft_does_not_inherit_the_time_of_a_crate)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	set_pad(PAD_A, "", false);
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	pass_time(1000);
	request_clearance(r);
	pass_time(10000);
	set_pad(PAD_A, "JA01", false);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(a_request_does_not_outlast_a_silence_of_its_aircraft)
{
	struct perch_reservation *r = begin_on_pad(PERCH_DEPARTURE);

	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	pass_time(1000);
	request_clearance(r);
	pass_time(CORE_HOP_MS);
	fixture.actions.count = 0;
	set_pad(PAD_A, "JA01", false);
	assert_true(core_is_old_request(
		&fixture.core, &fixture.core.reservations[0]));
	request_clearance(r);
	assert_false(core_is_old_request(
		&fixture.core, &fixture.core.reservations[0]));
}

TEST(a_corrected_clock_does_not_date_a_landing_before_its_request)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	r->start += 3 * MINUTE;
	r->asked = r->start - 10000;
	send_ledger();
	fixture.pads[PAD_A].landed_at = fixture.now;
	core_correct_clock(&fixture.core, 3 * MINUTE);
	fixture.now += 3 * MINUTE;
	fixture.actions.count = 0;
	set_pad(PAD_A, "JA01", false);
	assert_int_equal(found_obstacle(), OBSTACLE_OLD_REQUEST);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(a_clock_that_is_set_during_the_start_revives_no_old_request)
{
	struct perch_reservation *r = begin_on_pad(PERCH_DEPARTURE);
	struct core_config config = fixture.core.config;

	r->asked = fixture.now - MINUTE;
	core_end(&fixture.core);
	core_start(&fixture.core, &config);
	core_correct_clock(&fixture.core, 60 * MINUTE);
	send_ledger();
	pass_time(1000);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(a_request_to_take_off_counts_for_two_minutes)
{
	for (int is_old = 0; is_old <= 1; is_old++) {
		struct perch_reservation *r = begin_on_pad(PERCH_DEPARTURE);

		r->start = fixture.now + CORE_REQUEST_MS + 500 * is_old;
		send_ledger();
		request_clearance(r);
		pass_time(CORE_REQUEST_MS + 1000);
		assert_int_equal(
			has_action(ACTION_SUBMIT, CORE_TX_CLEAR), !is_old);
	}
}

TEST(a_take_off_ends_with_the_ledger_and_a_landing_goes_on)
{
	for (int is_take_off = 0; is_take_off <= 1; is_take_off++) {
		if (is_take_off)
			clear(begin_on_pad(PERCH_DEPARTURE));
		else
			begin_landing();
		fixture.now += CORE_SYNCED_MS + 1;
		send_pads();
		assert_int_equal(is_stopped(), is_take_off);
	}
}

TEST(a_take_off_does_not_return_with_the_ledger)
{
	struct perch_reservation *r = begin_on_pad(PERCH_DEPARTURE);

	clear(r);
	fixture.now += CORE_SYNCED_MS + 1;
	send_pads();
	assert_false(gets_order(CORE_PRECAUTION_MS));

	assert_true(comes_within(CORE_TX_REVOKE, 1000));
	grant_next(CORE_TX_REVOKE);
	clear(r);
}

TEST(an_aircraft_that_has_come_back_unseen_has_not_stayed)
{
	clear(begin_on_pad(PERCH_DEPARTURE));
	fixture.now += 5 * MINUTE;
	fixture.pads[PAD_A].by_air = true;
	fixture.pads[PAD_A].landed_at = fixture.now - MINUTE;
	lose_disk();

	assert_true(comes_within(CORE_TX_UNUSED, 1000));
	assert_string_equal(grant_next(CORE_TX_UNUSED).aircraft, "");
	assert_false(comes_within(CORE_TX_STAYED, MINUTE));
}
