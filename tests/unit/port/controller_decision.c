/* tests/unit/port/controller_decision.c -- when an order goes on, when a
 * device learns that its pad is barred, and the limits of a clearance. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

#include "contract/contract.h"
#include "port/core/decision.h"

static bool is_aborted(void)
{
	return has_action(ACTION_ABORT, CORE_TX_NONE);
}

/* ---- orders ---- */

TEST(an_order_is_aborted_once)
{
	unclear(begin_cleared());
	send_ledger();
	assert_true(is_aborted());

	fixture.actions.count = 0;
	pass_time(2000);
	assert_false(is_aborted());
}

TEST(a_finished_movement_needs_no_abort)
{
	begin_cleared();
	set_pad(PAD_A, "JA01", true);
	assert_false(is_aborted());
	assert_false(fixture.core.pads[PAD_A].has_order);
}

TEST(an_order_to_take_off_does_not_go_on_under_a_lock_to_land)
{
	unclear(begin_take_off());
	set_lock(add_reservation(PAD_A, "JA01", PERCH_ARRIVAL),
		fixture.now + MINUTE);
	send_ledger();
	assert_true(is_aborted());
	assert_false(is_ordered());
}

TEST(a_landing_ends_when_its_aircraft_appears_on_another_pad)
{
	for (int was_there = 0; was_there <= 1; was_there++) {
		struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

		if (was_there)
			set_pad(PAD_C, "JA01", false);
		clear(r);
		pass_time(500);
		set_pad(PAD_B, "JA02", false);
		assert_false(is_aborted());

		set_pad(PAD_C, "JA01", false);
		assert_int_equal(is_aborted(), !was_there);
	}
}

TEST(a_lock_gets_no_order_while_a_movement_of_its_pad_is_unreported)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	set_pad(PAD_A, "JA02", false);
	set_pad(PAD_A, NULL, true);
	struct core_tx departed = submitted_tx(CORE_TX_DEPARTED);
	set_lock(r, fixture.now + MINUTE);
	send_ledger();
	assert_false(is_ordered());

	grant(&departed, NULL);
	assert_true(is_ordered());
}

/* The aircraft has come down on pad C, and is carried away at once. */
TEST(a_landing_is_not_ordered_while_its_aircraft_has_an_unreported_one)
{
	for (int is_lock_late = 0; is_lock_late <= 1; is_lock_late++) {
		struct perch_reservation *r =
			is_lock_late ? begin_with(PERCH_ARRIVAL)
				     : begin_cleared();

		set_pad(PAD_C, "JA01", true);
		fixture.actions.count = 0;
		set_pad(PAD_C, NULL, false);
		if (is_lock_late)
			set_lock(r, fixture.now + MINUTE);
		send_ledger();
		pass_time(2000);
		assert_false(is_ordered());
	}
}

TEST(an_order_goes_on_beside_an_unreported_movement_that_is_not_its_own)
{
	begin_cleared();
	set_pad(PAD_C, "JA02", true);
	pass_time(CORE_RETRY_MS);
	assert_true(is_ordered() && !is_aborted());

	/* JA01 flies from pad C to pad A. */
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);
	set_pad(PAD_C, "JA01", false);
	set_pad(PAD_C, NULL, true);
	clear(r);
	pass_time(CORE_RETRY_MS);
	assert_true(is_ordered() && !is_aborted());

	/* JA01 has landed on pad C, and is carried to pad A. */
	r = begin_reserved(PERCH_DEPARTURE);
	set_pad(PAD_C, "JA01", true);
	set_pad(PAD_C, NULL, false);
	set_pad(PAD_A, "JA01", false);
	clear(r);
	pass_time(CORE_RETRY_MS);
	assert_true(is_ordered() && !is_aborted());
}

TEST(orders_in_two_groups_go_on_together)
{
	begin_cleared();
	clear(add_reservation(PAD_C, "JA02", PERCH_ARRIVAL));
	pass_time(CORE_RETRY_MS);
	assert_false(is_aborted());
}

TEST(two_locks_in_one_group_get_one_order)
{
	set_lock(begin_with(PERCH_ARRIVAL), fixture.now + MINUTE);
	set_lock(add_reservation(PAD_B, "JA02", PERCH_ARRIVAL),
		fixture.now + MINUTE);
	send_ledger();
	assert_true(fixture.core.pads[PAD_A].has_order);
	assert_false(fixture.core.pads[PAD_B].has_order);
}

TEST(a_renewed_lock_gets_its_order_at_once)
{
	set_lock(begin_cleared(), fixture.now + 2 * MINUTE);
	send_ledger();
	assert_int_equal(find_action(ACTION_MOVE, CORE_TX_NONE)->movement.until,
		fixture.now + 2 * MINUTE - CORE_MARGIN_MS);
}

TEST(an_emergency_does_not_give_way_to_a_landing_that_joins_its_group)
{
	clear_emergency(begin_reserved(PERCH_ARRIVAL), false);
	clear(add_reservation(PAD_C, "JA02", PERCH_ARRIVAL));
	memcpy(fixture.port.pads[PAD_C].group, "near", sizeof("near"));
	send_ledger();
	assert_true(fixture.core.pads[PAD_A].has_order);
	assert_false(fixture.core.pads[PAD_C].has_order);
}

TEST(a_clock_may_be_behind_by_the_margin)
{
	set_lock(begin_with(PERCH_ARRIVAL), fixture.now + MINUTE);
	interlock_prove_time(&fixture.interlock, fixture.now + CORE_MARGIN_MS);
	send_ledger();
	assert_true(is_ordered());
}

TEST(what_finds_no_room_in_a_step_follows_in_the_next)
{
	static struct core_actions full = {.count = CORE_ACTIONS_MAX - 1};

	begin_cleared();
	fixture.now += CORE_RETRY_MS;
	fixture.core.now = fixture.now;
	core_give_orders(&fixture.core, &full);
	send_pads();
	assert_true(is_ordered());

	fixture.core.pads[PAD_A].stopped_height = fixture.height + 1;
	fixture.core.pads[PAD_B].stopped_height = fixture.height + 1;
	core_stop_orders(&fixture.core, &full);
	fixture.actions.count = 0;
	send_pads();
	assert_true(is_aborted());
	assert_int_equal(fixture.actions.count, 3);
}

/* The device has had an order since it was last seen idle. */
TEST(idle_time_before_an_order_does_not_count_after_its_abort)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	fixture.pads[PAD_A].is_idle = true;
	set_pad(PAD_A, "JA01", false);
	clear(r);
	unclear(r);
	lock_at(PAD_A)->by_operator = true;
	send_ledger();

	fixture.now += 3000;
	send_pads();
	assert_false(comes_within(CORE_TX_UNUSED, CORE_IDLE_MS - 500));
	assert_true(comes_within(CORE_TX_UNUSED, 500));
}

/* ---- without the ledger ---- */

/* The timetable does not confirm the closure that has ended the order. */
TEST(an_order_returns_unless_it_is_a_take_off)
{
	for (int is_take_off = 0; is_take_off <= 1; is_take_off++) {
		if (is_take_off) {
			begin_take_off();
		} else {
			begin_cleared();
			fixture.now += CORE_SYNCED_MS + 1;
		}
		send_op_at(++fixture.height,
			(struct perch_op){PERCH_OP_CLOSE_PAD, .port = "haneda"},
			(struct perch_outcome){0});
		assert_true(is_aborted());

		send_ledger();
		pass_time(500);
		assert_int_equal(is_ordered(), !is_take_off);
	}
}

TEST(a_new_process_lets_a_take_off_go_on_only_until_the_ledger_is_due)
{
	begin_take_off();
	start_core();
	fixture.now += CORE_SYNCED_MS;
	send_pads();
	assert_false(is_aborted());
	assert_false(is_ordered());

	fixture.now++;
	send_pads();
	assert_true(is_aborted());

	send_sync();
	assert_false(is_ordered());
}

TEST(a_take_off_ends_with_the_lease)
{
	begin_take_off();
	fixture.core.lacks_lease = true;
	send_pads();
	assert_true(is_aborted());
}

TEST(a_restore_ends_a_take_off)
{
	begin_take_off();
	fixture.core.pads[PAD_A].was_empty = true;
	send_event((struct core_event){.type = CORE_RESTORED});
	assert_true(is_aborted());
}

TEST(after_a_restore_a_landing_goes_on_only_while_nothing_speaks_against_it)
{
	enum { IN_TIME, OVER, STOPPED, CRATE, SILENT, OVERHEAD, CASES };

	for (int i = 0; i < CASES; i++) {
		struct pad_state *pad = &fixture.pads[PAD_A];

		begin_cleared();
		send_event((struct core_event){.type = CORE_RESTORED});
		fixture.now += i == OVER ? MINUTE : MINUTE - 1;
		pad->is_stop_pressed = i == STOPPED;
		if (i == CRATE)
			pad->is = PAD_OCCUPIED;
		if (i == SILENT)
			pad->is = PAD_UNKNOWN;
		if (i == OVERHEAD)
			memcpy(fixture.pads[PAD_B].overhead, "JA02", 5);
		send_pads();
		assert_int_equal(is_aborted(), i != IN_TIME);
	}
}

/* ---- barred pads ---- */

/* Return what the device has got: 1 for barred, 0 for free, -1 for nothing. */
static int sent_bar(void)
{
	const struct core_action *action =
		find_action(ACTION_BAR, CORE_TX_NONE);

	return action == NULL ? -1 : (int)action->code;
}

TEST(only_its_own_emergency_that_insists_opens_a_closed_pad)
{
	enum { INSISTS, MODEST, ELSEWHERE, OVER, CASES };

	for (int i = 0; i < CASES; i++) {
		begin();
		close_pad(PAD_A, fixture.now, fixture.now + 60 * MINUTE);
		send_ledger();
		assert_int_equal(sent_bar(), 1);

		fixture.actions.count = 0;
		pass_time(500);
		struct perch_reservation *r = add_reservation(
			i == ELSEWHERE ? PAD_B : PAD_A, "JA01", PERCH_ARRIVAL);
		declare_emergency(r, i != MODEST);
		if (i == OVER) {
			fixture.actions.count = 0;
			r->end = fixture.now;
			send_ledger();
			assert_int_equal(sent_bar(), 1);
		} else {
			assert_int_equal(sent_bar(), i == INSISTS ? 0 : -1);
		}
	}
}

TEST(a_planned_closure_bars_its_pad_from_its_start)
{
	begin();
	close_pad(PAD_A, fixture.now + 1000, fixture.now + MINUTE);
	send_ledger();
	pass_time(500);
	assert_int_equal(sent_bar(), -1);
	pass_time(500);
	assert_int_equal(sent_bar(), 1);
}

TEST(a_pad_that_is_not_open_takes_only_an_emergency_that_insists)
{
	for (int insists = 0; insists <= 1; insists++) {
		struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

		fixture.port.pads[PAD_A].open = false;
		declare_emergency(r, insists);
		assert_int_equal(
			has_action(ACTION_SUBMIT, CORE_TX_CLEAR), insists);
	}
}

TEST(a_stop_aborts_once_and_only_what_was_prepared_or_ordered)
{
	enum { IDLE, PREPARED, ORDERED, CASES };

	for (int i = 0; i < CASES; i++) {
		struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

		if (i != IDLE)
			send_ledger();
		if (i == ORDERED)
			clear(r);
		fixture.actions.count = 0;
		add_stop(PAD_A, 1);
		send_ledger();
		assert_int_equal(is_aborted(), i != IDLE);
		assert_int_equal(sent_bar(), 1);
		assert_int_equal(fixture.actions.count, 1 + (i != IDLE));
		assert_false(fixture.core.pads[PAD_A].is_prepared);
	}
}

/* ---- clearances ---- */

/* The ledger has one clearance in force for each pad group. */
TEST(an_aircraft_is_not_cleared_for_two_pads_of_a_group)
{
	begin_cleared();
	request_clearance(add_reservation(PAD_B, "JA01", PERCH_ARRIVAL));
	assert_int_equal(found_obstacle(), OBSTACLE_GROUP);
}

TEST(a_clearance_is_shorter_than_the_ledger_allows)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	fixture.core.config.landing_ms = CLEARANCE_MS_MAX;
	r->end = fixture.now + 2 * CLEARANCE_MS_MAX;
	assert_int_equal(request_clear(r).until,
		fixture.now + CLEARANCE_MS_MAX - CORE_MARGIN_MS);
}

TEST(an_ordinary_clearance_is_not_shortened_for_a_planned_closure)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	close_pad(PAD_A, fixture.now + MINUTE - 1, fixture.now + 2 * MINUTE);
	request_clearance(r);
	assert_int_equal(found_obstacle(), OBSTACLE_CLOSED);
}

TEST(a_blocked_pad_gets_no_landing_although_it_is_measured_empty)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	fixture.port.pads[PAD_A].blocked = true;
	send_ledger();
	send_event((struct core_event){
		CORE_TX_STATUS, .id = submitted_tx(CORE_TX_VACATED).id});
	request_clearance(r);
	assert_int_equal(found_obstacle(), OBSTACLE_BLOCKED);
}

TEST(a_dock_starts_no_aircraft_while_it_winds_down_an_aborted_start)
{
	for (int by_operator = 0; by_operator <= 1; by_operator++) {
		struct perch_reservation *r = begin_take_off();

		fixture.pads[PAD_A].is_bound = true;
		pass_time(2000);
		unclear(r);
		lock_at(PAD_A)->by_operator = by_operator;
		request_clearance(r);
		assert_int_equal(
			has_action(ACTION_SUBMIT, CORE_TX_CLEAR), !by_operator);
	}
}

TEST(a_dock_that_is_ready_for_another_aircraft_clears_none)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	fixture.pads[PAD_A].must_be_ready = true;
	fixture.pads[PAD_A].ready = (struct movement){"JA02", true};
	send_pads();
	request_clearance(r);
	assert_int_equal(found_obstacle(), OBSTACLE_UNREADY);
}

TEST(the_old_request_of_a_contingent_landing_gets_no_clearance)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	r->state = PERCH_CONTINGENT;
	request_clearance(r);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(an_emergency_is_cleared_although_a_silent_pad_last_had_its_aircraft)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	set_pad(PAD_C, "JA01", false);
	fixture.pads[PAD_C].is = PAD_UNKNOWN;
	send_pads();
	clear_emergency(r, false);
}

TEST(no_clear_overtakes_the_report_of_a_take_off)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	set_pad(PAD_A, "JA02", false);
	set_pad(PAD_A, NULL, true);
	request_clearance(r);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(no_clear_overtakes_a_vacated_although_the_staff_were_faster)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	fixture.port.pads[PAD_A].blocked = true;
	send_ledger();
	fixture.port.pads[PAD_A].blocked = false;
	request_clearance(r);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));

	grant_next(CORE_TX_VACATED);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(a_lock_is_not_renewed_between_two_attempts_to_revoke_it)
{
	clear_emergency(begin_reserved(PERCH_ARRIVAL), false);
	assert_false(comes_within(CORE_TX_CLEAR, 24500));
	set_pad(PAD_A, "", false);
	send_event((struct core_event){
		CORE_TX_STATUS, .id = submitted_tx(CORE_TX_REVOKE).id});
	set_pad(PAD_A, NULL, false);
	assert_false(comes_within(CORE_TX_CLEAR, 2000));
}
