/* tests/unit/extras/fly/pilot/pilot_divert.c -- an aircraft cannot land: what
 * its crew reads, and what the user's policy does. */
/* test: short sanitized */
#include "pilot_fixture.h"

AROUND_EACH(set_up, stop_pilot);

enum { DIVERT_MS = 30 * SECOND };

#define MOVES SENT(GO_AROUND)

/* From 1:00 on, the aircraft waits before kansai. Both other pads are free. */
static void arrive(bool has_autopilot, time_ms divert_ms)
{
	set_up();
	settings.has_autopilot = has_autopilot;
	settings.divert_ms = divert_ms;
	host.free_pads = 1 << HANEDA | 1 << OSHIMA;
	leave();
	run_to(MINUTE);
	aircraft.is_near = aircraft.is_held = true;
}

static void arrive_at_stop(bool has_autopilot, time_ms divert_ms)
{
	arrive(has_autopilot, divert_ms);
	ledger.stop = "a gull";
}

TEST(without_a_policy_the_crew_gets_the_places_and_nothing_moves)
{
	for (int i = 0; i < 2; i++) {
		arrive_at_stop(i, 0);
		run_for(10 * SECOND);
		assert_int_equal(
			times_shown("kansai/A stopped since 08:00:00: a gull"),
			1);
		assert_int_equal(host.lists_shown, 1);
		assert_int_equal(times_shown("is free: haneda/A"), 1);

		run_for(2 * MINUTE);
		assert_int_equal(host.lists_shown, 1);
		host.free_pads = 1 << OSHIMA;
		run_for(MINUTE);
		assert_int_equal(times_shown("is free: oshima/A"), 1);
		assert_int_equal(MOVES.count, 0);
	}
}

/* The aircraft waits over the field, 556 m north of haneda. */
TEST(each_other_place_comes_with_the_way_there)
{
	enum { ADVICE, POLICY, COLLEAGUE };

	for (int cause = ADVICE; cause <= COLLEAGUE; cause++) {
		arrive_at_stop(true, cause == POLICY ? DIVERT_MS : 0);
		if (cause == COLLEAGUE)
			send_to(HANEDA);
		run_for(cause == COLLEAGUE ? SECOND : DIVERT_MS + SECOND);

		size_t count = cause == POLICY ? 2 : 1; /* after the advice */
		assert_int_equal(
			times_shown("haneda/A: 556 m, bearing 180 true"),
			count);
		assert_int_equal(
			times_shown("haneda/A is at 35.549400,139.779800"),
			count);
	}
}

TEST(without_an_autopilot_a_diversion_has_the_coordinates)
{
	set_up();
	settings = (struct pilot_settings){"JA01", .began = began,
		.timeout_ms = TIMEOUT_MS, .divert_ms = DIVERT_MS};
	host.free_pads = 1 << HANEDA;
	ledger.stop = "a gull";
	leave();
	run_to(MINUTE + DIVERT_MS + SECOND);
	assert_int_equal(times_shown("DIVERT: fly to haneda/A\nhaneda/A is at "
				     "35.549400,139.779800"),
		1);
	assert_int_equal(times_shown("bearing"), 0);
}

TEST(the_crew_reads_a_closures_reason_and_end_or_a_fault)
{
	for (int i = 0; i < 2; i++) {
		arrive(i, 0);
		ledger.fault = "cover\n";
		run_for(10 * SECOND);
		assert_int_equal(
			times_shown("kansai/A has a fault: cover?"), 1);

		ledger.closed_from = began;
		ledger.closed_until = began + HOUR;
		run_for(10 * SECOND);
		assert_int_equal(
			times_shown("kansai/A closed until 09:00:00: repair"),
			1);
	}
}

TEST(a_landing_that_is_cleared_soon_needs_no_list)
{
	arrive(false, DIVERT_MS);
	run_for(3 * SECOND);
	clear(landing, 3 * MINUTE);
	run_for(2 * MINUTE);
	assert_int_equal(CALLS(READ_PLACES).count + MOVES.count, 0);
}

TEST(the_policy_diverts_in_time_and_asks_at_the_new_pad)
{
	for (int loses_receipt = 0; loses_receipt < 2; loses_receipt++) {
		arrive_at_stop(false, DIVERT_MS);
		MOVES.back_ms = loses_receipt ? NEVER : 0;
		run_to_call(&MOVES);
		assert_int_equal(MOVES.first, MINUTE + DIVERT_MS);
		ledger.stop = NULL;

		run_to(MOVES.first + MINUTE);
		assert_string_equal(landing->port, "haneda");
		assert_int_equal(times_shown("DIVERT: fly to haneda/A"), 1);
		assert_int_equal(landing->asked, 0);
		run_for(SECOND);
		assert_int_not_equal(landing->asked, 0);
	}
}

TEST(a_slow_dry_run_does_not_delay_the_diversion)
{
	arrive_at_stop(true, DIVERT_MS);
	run_for(DIVERT_MS - 5 * SECOND);
	CALLS(DRY_RUN).back_ms = 9 * SECOND;
	landing->end = began + now + 20 * SECOND;
	change(landing, PERCH_OP_AMEND, PERCH_CONFIRMED);
	run_to_call(&MOVES);
	assert_int_equal(MOVES.first, MINUTE + DIVERT_MS);

	run_for(20 * SECOND);
	assert_int_equal(CALLS(DRY_RUN).count, 1);
	assert_int_equal(SENT(EXTEND).count, 0);
	assert_string_equal(landing->port, "haneda");
}

TEST(a_clearance_that_overtakes_the_diversion_stays)
{
	arrive(false, DIVERT_MS);
	MOVES.there_ms = SECOND;
	run_to_call(&MOVES);
	clear(landing, 3 * MINUTE);
	run_for(MINUTE);
	assert_int_equal(landing->state, PERCH_CLEARED);
	assert_int_equal(MOVES.count, 1);
}

TEST(a_colleagues_go_around_that_overtakes_the_diversion_ends_the_policy)
{
	arrive(false, DIVERT_MS);
	MOVES.there_ms = SECOND;
	run_to_call(&MOVES);
	send_to(KANSAI);
	run_for(3 * MINUTE);
	assert_int_equal(MOVES.count, 1);
	assert_int_equal(landing->asked, 0);
}

TEST(the_policy_keeps_the_price_limit)
{
	for (int i = 0; i < 4; i++) {
		bool is_too_dear = i >= 2;

		arrive_at_stop(i % 2, DIVERT_MS);
		host.place_price = MAX_PRICE - 2 * PRICE + is_too_dear;
		run_for(DIVERT_MS + 20 * SECOND);
		assert_int_equal(MOVES.count, !is_too_dear);
		assert_int_equal(times_shown("above --max-price"), is_too_dear);
		assert_int_equal(host.bid, is_too_dear ? 0 : host.place_price);
	}
}

static void hide_places(struct place_list *list)
{
	list->count = 0;
}

static void raise_prices(struct place_list *list)
{
	for (size_t i = 0; i < list->count; i++)
		list->places[i]->price.price = 2 * MAX_PRICE;
}

static void name_unknown_pads(struct place_list *list)
{
	for (size_t i = 0; i < list->count; i++)
		list->places[i]->pad[0] = 'Z';
}

TEST(one_evaluator_forbids_no_diversion)
{
	void (*const lies[])(struct place_list *) = {
		hide_places, raise_prices, name_unknown_pads};

	for (size_t i = 0; i < 3; i++) {
		arrive_at_stop(true, DIVERT_MS);
		run_for(DIVERT_MS - SECOND);
		host.falsify = lies[i];
		run_for(2 * SECOND);
		assert_string_equal(landing->port, "haneda");
		assert_int_equal(times_shown("above --max-price"), 0);
	}
}

TEST(each_evaluator_is_asked_once_if_none_has_a_place)
{
	arrive_at_stop(true, 0);
	host.free_pads = 0;
	host.falsify = hide_places;
	run_for(9 * SECOND);
	assert_int_equal(CALLS(READ_PLACES).count, 2);
	assert_int_equal(host.lists_shown, 1);
}

TEST(the_next_evaluator_is_asked_after_a_place_that_was_not_free)
{
	for (size_t taken = 0; taken < 2; taken++) {
		arrive_at_stop(true, DIVERT_MS);
		host.taken = taken;
		run_to_call(&MOVES);
		assert_int_equal(host.switches, taken);
	}
}

TEST(the_policy_takes_a_place_that_becomes_free_later)
{
	arrive_at_stop(false, DIVERT_MS);
	host.free_pads = 0;
	run_for(2 * MINUTE);
	assert_int_not_equal(landing->asked, 0);

	host.free_pads = 1 << OSHIMA;
	run_for(6 * SECOND);
	assert_string_equal(landing->port, "oshima");
}

TEST(the_policy_returns_to_a_pad_last_and_ends_after_six_diversions)
{
	arrive(false, DIVERT_MS);
	host.free_pads = 1 << HANEDA;
	run_to_call(&MOVES);
	host.free_pads = 1 << KANSAI | 1 << OSHIMA;
	run_to_call(&MOVES);
	assert_string_equal(landing->port, "oshima");

	host.free_pads = 1 << HANEDA | 1 << KANSAI;
	run_for(20 * MINUTE);
	assert_int_equal(MOVES.count, 6);
}

TEST(an_emergency_is_diverted_only_from_a_pad_on_which_it_may_not_land)
{
	for (size_t is_stopped = 0; is_stopped < 2; is_stopped++) {
		arrive(true, DIVERT_MS);
		aircraft.is_battery_low = true;
		ledger.stop = is_stopped ? "a gull" : NULL;
		run_for(MINUTE);
		assert_int_equal(SENT(DECLARE_EMERGENCY).count, 1);
		assert_int_equal(times_shown("DIVERT"), is_stopped);
	}
}

/* ---- a mission ---- */

TEST(a_mission_that_flies_on_keeps_its_pad)
{
	arrive_at_stop(true, DIVERT_MS);
	aircraft.is_held = false;
	run_for(2 * MINUTE);
	assert_int_equal(MOVES.count, 0);
}

TEST(a_list_that_comes_after_the_touchdown_moves_nothing)
{
	arrive(true, DIVERT_MS);
	run_for(DIVERT_MS - SECOND);
	CALLS(READ_PLACES).back_ms = 2 * SECOND;
	run_to_call(&CALLS(READ_PLACES));
	aircraft.mode = FLIGHT_PILOT;
	touch_down(pads[KANSAI].position);
	run_for(5 * SECOND);
	assert_int_equal(MOVES.count, 0);
}

TEST(a_mission_is_diverted_only_to_a_pad_whose_position_is_known)
{
	settings.sites.count = OSHIMA;
	settings.divert_ms = DIVERT_MS;
	host.free_pads = 1 << OSHIMA;
	leave();
	aircraft.is_near = aircraft.is_held = true;
	run_for(2 * MINUTE);
	assert_int_equal(MOVES.count, 0);
}

TEST(a_crew_that_takes_over_keeps_the_new_pad_and_is_cleared_there)
{
	arrive_at_stop(true, DIVERT_MS);
	run_to_call(&MOVES);
	ledger.stop = NULL;
	run_for(15 * SECOND);
	assert_screen("NOT cleared: fly to haneda/A");

	aircraft.is_held = false;
	aircraft.is_paused = true;
	aircraft.mode = FLIGHT_PILOT;
	run_for(MINUTE);
	assert_screen("steer to haneda/A");
	assert_int_equal(MOVES.count, 1);
	assert_int_equal(landing->asked, 0);

	aircraft.position = pads[HANEDA].position;
	run_for(SECOND);
	clear(landing, 3 * MINUTE);
	run_for(SECOND);
	assert_screen("CLEARED to land haneda/A by hand");
}

TEST(a_mission_that_does_not_turn_gets_its_own_pad_again)
{
	arrive_at_stop(true, DIVERT_MS);
	run_to_call(&MOVES);
	run_for(MINUTE);
	assert_int_equal(MOVES.count, 1);
	assert_int_equal(host.permits.until[0][LEG_LANDING], 0);

	ledger.stop = NULL;
	run_for(10 * SECOND);
	assert_string_equal(landing->port, "kansai");
	assert_int_not_equal(landing->asked, 0);
}
