/* tests/unit/port/controller_clock.c -- the passing of time alone, and a
 * correction of the port's clock, which makes no wait shorter or longer. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

#include <perch/policy.h>

enum { HOUR = 60 * MINUTE };

/* Correct the clock, and drop the actions from before the correction. */
static void step_clock_afresh(int64_t step)
{
	step_clock(step);
	fixture.actions.count = 0;
}

/* Let the ledger refuse the submitted transaction of this kind. */
static void refuse(enum core_tx_kind kind, enum refusal code)
{
	send_event((struct core_event){
		CORE_TX_STATUS, .id = submitted_tx(kind).id, .code = code});
}

/* Assert that the core submits this transaction after exactly this time. */
static void assert_due_in(enum core_tx_kind kind, int64_t wait)
{
	assert_false(comes_within(kind, wait - 500));
	assert_true(comes_within(kind, 500));
}

/* ---- time passes ---- */

TEST(a_take_off_ends_without_the_ledger_although_no_event_comes)
{
	static struct core_actions out;

	begin_take_off();
	core_decide(&fixture.core, fixture.now + CORE_SYNCED_MS + 1, &out);
	assert_int_equal(out.count, 1);
	assert_int_equal(out.items[0].type, ACTION_ABORT);
}

/* Return whether the port may rest after this time, before it has decided. */
static bool may_rest_after(int64_t how_long)
{
	static struct core_actions out;

	fixture.now += how_long;
	core_update(&fixture.core,
		&(struct core_event){CORE_TIME, .now = fixture.now}, &out);
	return core_may_rest(&fixture.core);
}

TEST(a_port_does_not_rest_from_a_refusal_until_its_report_is_withdrawn)
{
	begin();
	set_refusal("jammed");
	assert_false(may_rest_after(0));

	assert_true(comes_within(CORE_TX_UNUSABLE, CORE_UNKNOWN_MS));
	set_refusal("");
	assert_false(may_rest_after(0));
	grant_next(CORE_TX_UNUSABLE);
	assert_false(may_rest_after(0));

	assert_true(comes_within(CORE_TX_USABLE, CORE_RECOVER_MS));
	grant_next(CORE_TX_USABLE);
	assert_true(may_rest_after(0));
}

TEST(a_port_does_not_rest_while_the_ledger_lacks_a_movement)
{
	begin();
	assert_true(may_rest_after(CORE_SYNCED_MS + 1));
	set_pad(PAD_A, "JA01", true);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_LANDED));
	assert_false(may_rest_after(0));
}

TEST(a_port_does_not_rest_while_the_ledger_lacks_a_press)
{
	begin();
	fixture.pads[PAD_A].is_stop_pressed = true;
	send_pads();
	assert_false(may_rest_after(0));

	add_stop(PAD_A, 0);
	grant_next(CORE_TX_STOP);
	assert_true(may_rest_after(0));
}

TEST(a_port_does_not_rest_while_a_report_may_have_to_be_repeated)
{
	begin();
	fixture.port.pads[PAD_A].blocked = true;
	send_ledger();
	assert_false(may_rest_after(CORE_RESEND_MS));

	refuse(CORE_TX_VACATED, REFUSAL_PAD_STALE);
	assert_false(may_rest_after(0));
}

/* ---- orders ---- */

/* A driver may end its order when it sees the time go back. */
TEST(a_landing_is_ordered_again_as_soon_as_the_clock_is_set_back)
{
	begin_cleared();
	step_clock_afresh(-5000);
	send_pads();
	assert_true(has_action(ACTION_MOVE, CORE_TX_NONE));
}

TEST(a_landing_whose_order_cannot_be_repeated_after_a_step_back_is_revoked)
{
	begin_cleared();
	set_refusal("jammed");
	step_clock_afresh(-2000);
	send_pads();
	assert_false(is_ordered());
	assert_due_in(CORE_TX_REVOKE, CORE_PRECAUTION_MS);
}

TEST(a_landing_whose_order_was_repeated_after_a_step_back_keeps_its_clearance)
{
	begin_cleared();
	step_clock_afresh(-2000);
	send_pads();
	set_refusal("jammed");
	assert_false(comes_within(CORE_TX_REVOKE, 2 * CORE_PRECAUTION_MS));
}

TEST(a_take_off_keeps_its_order_when_the_clock_is_set_ahead)
{
	begin_take_off();
	step_clock_afresh(5000);
	pass_time(CORE_RETRY_MS);
	assert_true(has_action(ACTION_MOVE, CORE_TX_NONE));
	assert_false(comes_within(CORE_TX_REVOKE, 2 * CORE_PRECAUTION_MS));
}

TEST(a_step_of_the_clock_does_not_end_the_first_wait_for_the_ledger)
{
	begin_take_off();
	start_core();
	step_clock_afresh(2 * CORE_SYNCED_MS);
	send_pads();
	assert_false(has_action(ACTION_ABORT, CORE_TX_NONE));
}

TEST(a_pad_is_still_prepared_after_the_clock_was_set_back)
{
	begin_reserved(PERCH_ARRIVAL);
	step_clock_afresh(-30000);
	pass_time(2 * CORE_RETRY_MS);
	assert_true(has_action(ACTION_PREPARE, CORE_TX_NONE));
}

/* ---- waits ---- */

/* An aircraft that lifts off just after the abort needs its clearance. */
TEST(a_step_of_the_clock_does_not_hasten_the_revoke_of_a_refused_take_off)
{
	begin_take_off();
	set_refusal("jammed");
	step_clock_afresh(CORE_ABORT_MS);
	assert_due_in(CORE_TX_REVOKE, CORE_ABORT_MS);
}

TEST(a_step_of_the_clock_does_not_hasten_a_clear_that_a_rule_has_refused)
{
	request_clearance(begin_reserved(PERCH_ARRIVAL));
	refuse(CORE_TX_CLEAR, REFUSAL_PORT_RULE);
	step_clock_afresh(MINUTE);
	assert_due_in(CORE_TX_CLEAR, CORE_RULE_SAME_MS);
}

TEST(a_step_of_the_clock_does_not_delay_a_parking_that_was_refused)
{
	begin_with(PERCH_ARRIVAL)->state = PERCH_OCCUPIED;
	fixture.pads[PAD_A] =
		(struct pad_state){PAD_OCCUPIED, "JA01", .is_home = true};
	restart_core();
	refuse(CORE_TX_PARKED, REFUSAL_ROLE);
	step_clock_afresh(-HOUR);
	assert_due_in(CORE_TX_PARKED, CORE_PARK_MS);
}

TEST(a_step_of_the_clock_does_not_delay_the_saving_of_a_new_height)
{
	begin();
	send_ledger();
	step_clock_afresh(-HOUR);
	pass_time(CORE_SAVE_MS - 500);
	assert_true(fixture.saved.seen_height < fixture.height);
	pass_time(500);
	assert_int_equal(fixture.saved.seen_height, fixture.height);
}

/* The time of a person's report is not from the port's clock. */
TEST(an_older_reading_replaces_no_persons_report_after_the_clock_was_set_back)
{
	begin();
	send_event((struct core_event){CORE_RULES, .needs_weather = true,
		.weather_fields = PERCH_HAS_WIND,
		.weather = {BEGIN - HOUR, PERCH_HAS_WIND, {3}}});
	step_clock_afresh(-HOUR);
	fixture.pads[PAD_A].weather[WEATHER_WIND] =
		(struct weather_reading){15, fixture.now - 1000};
	assert_false(comes_within(CORE_TX_WEATHER, 1000));

	fixture.pads[PAD_A].weather[WEATHER_WIND].at = fixture.now;
	assert_true(comes_within(CORE_TX_WEATHER, 500));
}
