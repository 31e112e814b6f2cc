/* tests/unit/port/controller_emergency.c -- an emergency is a request
 * that goes first. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

/* Add an emergency to the ledger, which the core has not read yet. */
static struct perch_reservation *add_emergency(
	size_t pad, const char *aircraft, unsigned flags)
{
	struct perch_reservation *r =
		add_reservation(pad, aircraft, PERCH_ARRIVAL);

	r->state = PERCH_CONTINGENT;
	r->flags = PERCH_AIRBORNE | PERCH_EMERGENCY | flags;
	r->asked = fixture.now;
	r->end = fixture.now + 15 * MINUTE;
	return r;
}

static bool is_cleared(void)
{
	return has_action(ACTION_SUBMIT, CORE_TX_CLEAR);
}

TEST(seen_emergencies_go_first_then_unseen_ones_then_the_highest_tier)
{
	for (int has_seen = 0; has_seen <= 1; has_seen++) {
		struct perch_reservation *ordinary = begin_with(PERCH_ARRIVAL);

		ordinary->tier = 7;
		ordinary->asked = fixture.now - 2000;
		add_emergency(PAD_A, "JA02", 0)->asked -= 1000;
		if (has_seen)
			add_emergency(PAD_B, "JA03", PERCH_SEEN);
		send_ledger();
		assert_string_equal(submitted_tx(CORE_TX_CLEAR).aircraft,
			has_seen ? "JA03" : "JA02");
	}
}

TEST(a_group_waits_only_for_an_emergency_that_was_seen_and_may_land)
{
	enum { SEEN, ON_PAD, UNSEEN, STOPPED, OVER, ELSEWHERE, CASES };

	for (int i = 0; i < CASES; i++) {
		struct perch_reservation *r = begin_with(PERCH_ARRIVAL);
		size_t pad = i == ELSEWHERE ? PAD_C : PAD_B;
		struct perch_reservation *emergency = add_emergency(
			pad, "JA02", i == UNSEEN ? 0 : PERCH_SEEN);

		if (i == ON_PAD) {
			emergency->flags = PERCH_EMERGENCY | PERCH_ON_PAD;
			emergency->asked = 0;
		}
		if (i == STOPPED)
			add_stop(PAD_B, 1);
		if (i == OVER)
			emergency->end = fixture.now;
		fixture.pads[pad].is = PAD_UNKNOWN;
		send_pads();
		r->flags = PERCH_AIRBORNE | PERCH_SEEN;
		request_clearance(r);
		assert_int_equal(is_cleared(), i > ON_PAD);
	}
}

TEST(two_seen_emergencies_do_not_wait_for_each_other)
{
	begin();
	set_pad(PAD_A, "JA09", false);
	add_emergency(PAD_A, "JA01", PERCH_SEEN);
	add_emergency(PAD_B, "JA02", PERCH_SEEN);
	send_ledger();
	assert_int_equal(submitted_tx(CORE_TX_CLEAR).pad, PAD_B);
}

TEST(an_unseen_emergency_is_not_renewed_while_a_seen_one_waits)
{
	clear_emergency(begin_reserved(PERCH_ARRIVAL), false);
	add_emergency(PAD_B, "JA02", PERCH_SEEN);
	send_ledger();
	assert_false(comes_within(CORE_TX_CLEAR, MINUTE));

	send_ledger();
	assert_true(comes_within(CORE_TX_UNUSED, MINUTE));
	grant_next(CORE_TX_UNUSED);
	assert_string_equal(submitted_tx(CORE_TX_CLEAR).aircraft, "JA02");
}

TEST(unseen_emergencies_hold_one_group_for_each_operator)
{
	enum { SAME, OTHER_KEY, SEEN, FIRST_SEEN, STOPPED, UNUSABLE, CASES };

	for (int i = 0; i < CASES; i++) {
		begin();
		add_emergency(PAD_A, "JA01", i == FIRST_SEEN ? PERCH_SEEN : 0);
		send_ledger();
		grant_clear();

		add_emergency(PAD_C, "JA02", i == SEEN ? PERCH_SEEN : 0)
			->operator_key.bytes[0] = i == OTHER_KEY;
		if (i == STOPPED)
			add_stop(PAD_A, 1);
		if (i == UNUSABLE)
			fixture.port.pads[PAD_A].unusable[0] = 'x';
		send_ledger();
		assert_int_equal(is_cleared(), i != SAME);
		assert_int_equal(found_obstacle(),
			i == SAME ? OBSTACLE_UNSEEN : OBSTACLE_NONE);
	}
}

static enum err knows_nobody(const void *device, const char *aircraft)
{
	(void)device;
	(void)aircraft;
	return ERR_NOT_FOUND;
}

TEST(an_emergency_waits_for_no_window_list_recovery_or_preparation)
{
	static void *const device;

	begin();
	fixture.core.config.check_aircraft = knows_nobody;
	fixture.core.config.device = &device;
	fixture.pads[PAD_A].must_be_ready = true;
	send_pads();
	fixture.port.pads[PAD_A].unusable[0] = 'x';
	add_emergency(PAD_A, "JA01", 0)->start = fixture.now + 1000;
	send_ledger();
	grant_clear();
}

TEST(the_device_prepares_for_an_emergency)
{
	begin();
	add_emergency(PAD_A, "JA01", 0);
	send_ledger();
	assert_true(has_action(ACTION_PREPARE, CORE_TX_NONE));
}

TEST(an_emergency_is_cleared_until_a_planned_closure_if_that_suffices)
{
	for (int64_t gap = -1; gap <= 0; gap++) {
		begin();
		int64_t from = fixture.now + CORE_CLEARANCE_MIN + gap;

		close_pad(PAD_A, from, from + MINUTE);
		add_emergency(PAD_A, "JA01", PERCH_INSISTS);
		send_ledger();
		if (gap < 0)
			assert_int_equal(found_obstacle(), OBSTACLE_CLOSED);
		else
			assert_int_equal(
				submitted_tx(CORE_TX_CLEAR).until, from);
	}
}

TEST(the_staff_are_warned_when_an_emergency_waits_for_a_closed_pad)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

	close_pad(PAD_A, fixture.now - 1, fixture.now + 10 * MINUTE);
	request_clearance(r);
	assert_false(find_action(ACTION_OBSTACLE, CORE_TX_NONE)->must_land);

	fixture.actions.count = 0;
	declare_emergency(r, false);
	assert_false(is_cleared());
	assert_int_equal(found_obstacle(), OBSTACLE_CLOSED);
	assert_true(find_action(ACTION_OBSTACLE, CORE_TX_NONE)->must_land);
}

TEST(a_renewal_that_gains_nothing_is_not_sent)
{
	begin();
	add_emergency(PAD_A, "JA01", 0)->end = fixture.now + MINUTE;
	send_ledger();
	grant_clear();
	assert_false(comes_within(CORE_TX_CLEAR, MINUTE));
}

TEST(a_renewal_that_must_wait_is_no_obstacle)
{
	clear_emergency(begin_reserved(PERCH_ARRIVAL), false);
	pass_time(24000);
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	fixture.actions.count = 0;
	pass_time(2000);
	assert_int_equal(fixture.actions.count, 0);
}

/* A clearance has no lock if it is older than the locks in the protocol. */
TEST(a_clearance_without_a_lock_is_neither_renewed_nor_ordered)
{
	begin();
	add_emergency(PAD_A, "JA01", 0)->state = PERCH_CLEARED;
	send_ledger();
	assert_false(is_cleared());
	assert_false(has_action(ACTION_MOVE, CORE_TX_NONE));
}

TEST(a_lapsed_emergency_is_cleared_again_without_a_new_request)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	clear_emergency(r, false);
	unclear(r);
	send_ledger();
	assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
	assert_true(comes_within(CORE_TX_CLEAR, CORE_RETRY_MS));
	grant_clear();
}

TEST(an_emergency_that_goes_around_is_not_cleared_from_the_old_timetable)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	clear_emergency(r, false);
	send_op((struct perch_op){PERCH_OP_GO_AROUND}, r);
	assert_false(comes_within(CORE_TX_CLEAR, MINUTE));
}

/* An abort may name either half of a flight, but it stops only the take-off. */
TEST(an_abort_that_names_an_emergency_does_not_stop_its_landing)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);
	const struct perch_id take_off = {{9}};

	r->has_pair = true;
	r->pair = take_off;
	clear_emergency(r, false);
	send_op_at(++fixture.height,
		(struct perch_op){
			PERCH_OP_ABORT_TAKE_OFF, .reservation = r->id},
		(struct perch_outcome){.reservation = take_off});
	assert_false(has_action(ACTION_ABORT, CORE_TX_NONE));
}

TEST(an_emergency_keeps_its_clearance_after_a_broken_off_approach)
{
	clear_emergency(begin_reserved(PERCH_ARRIVAL), false);
	fixture.pads[PAD_A].broken_off++;
	pass_time(2000);
	assert_false(has_action(ACTION_ABORT, CORE_TX_NONE));
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
}

TEST(an_emergency_ends_if_its_aircraft_is_identified_on_a_pad)
{
	enum { STANDS, UNIDENTIFIED, MAY_LEAVE, ON_PAD, UNREPORTED, CASES };

	for (int i = 0; i < CASES; i++) {
		begin();
		fixture.pads[PAD_C].is_unidentified = i == UNIDENTIFIED;
		fixture.pads[PAD_C].may_leave = i == MAY_LEAVE;
		set_pad(PAD_C, "JA01", i == UNREPORTED);

		struct perch_reservation *r =
			add_emergency(i == ON_PAD ? PAD_C : PAD_A, "JA01",
				i == ON_PAD ? PERCH_ON_PAD : 0);
		r->nonce = 5;
		send_ledger();
		assert_int_equal(is_cleared(), i == UNIDENTIFIED);
		assert_false(comes_within(
			CORE_TX_END_EMERGENCY, CORE_SKEW_MS - 500));
		assert_int_equal(
			comes_within(CORE_TX_END_EMERGENCY, 500), i == STANDS);
		if (i != STANDS)
			continue;

		struct core_tx tx = submitted_tx(CORE_TX_END_EMERGENCY);
		assert_int_equal(tx.nonce, 5);
		assert_string_equal(tx.aircraft, "JA01");
	}
}

/* Any operator can give an aircraft any name. */
TEST(an_emergency_keeps_a_namesake_of_another_operator_waiting)
{
	for (uint8_t key = 0; key <= 1; key++) {
		struct perch_reservation *r = begin_with(PERCH_ARRIVAL);

		set_pad(PAD_B, "JA09", false);
		add_emergency(PAD_B, "JA01", PERCH_SEEN);
		r->operator_key.bytes[0] = key;
		request_clearance(r);
		assert_int_equal(is_cleared(), key == 0);
	}
}
