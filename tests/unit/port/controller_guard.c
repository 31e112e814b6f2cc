/* tests/unit/port/controller_guard.c -- which troubles of a pad cost a
 * clearance or are reported, and when such a report ends. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

static bool has_submitted(enum core_tx_kind kind)
{
	return has_action(ACTION_SUBMIT, kind);
}

/* Make pad A unknown. `unheard`: the aircraft whose silence is the only cause,
 * or "". */
static void fall_silent(const char *unheard)
{
	fixture.pads[PAD_A].is = PAD_UNKNOWN;
	snprintf(fixture.pads[PAD_A].unheard, DRIVER_NAME_SIZE, "%s", unheard);
	send_pads();
}

/* Wait for this transaction and grant it. Return how long it took to come. */
static int64_t wait_and_grant(enum core_tx_kind kind)
{
	int64_t begun = fixture.now;

	assert_true(comes_within(kind, 5 * MINUTE));
	grant_next(kind);
	return fixture.now - begun;
}

/* Begin with JA01 on pad A, where the ledger has its stay. */
static struct perch_reservation *begin_stay(void)
{
	struct perch_reservation *stay = begin_with(PERCH_ARRIVAL);

	stay->state = PERCH_OCCUPIED;
	fixture.pads[PAD_A] =
		(struct pad_state){PAD_OCCUPIED, .aircraft = "JA01"};
	restart_core();
	return stay;
}

/* ---- clearances ---- */

TEST(a_take_off_is_revoked_while_its_device_still_refuses)
{
	begin_take_off();
	set_refusal("no route");
	assert_int_equal(wait_and_grant(CORE_TX_REVOKE), CORE_ABORT_MS);
}

TEST(a_take_off_goes_on_if_the_device_loses_the_name_of_its_aircraft)
{
	begin_take_off();
	set_pad(PAD_A, "", false);
	assert_false(has_action(ACTION_ABORT, CORE_TX_NONE));
	assert_false(has_submitted(CORE_TX_REVOKE));
}

TEST(a_take_off_during_a_restart_keeps_its_clearance)
{
	begin_take_off();
	fixture.pads[PAD_A] = (struct pad_state){PAD_EMPTY, .by_air = true};
	start_core();
	assert_false(has_submitted(CORE_TX_REVOKE));
}

TEST(a_broken_off_approach_without_a_clearance_stops_no_take_off)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	fixture.pads[PAD_A].broken_off++;
	set_pad(PAD_A, "JA01", false);
	clear(r);

	fixture.pads[PAD_A].broken_off++;
	send_pads();
	assert_false(has_action(ACTION_ABORT, CORE_TX_NONE));
	assert_false(has_submitted(CORE_TX_REVOKE));
}

/* One of the aircraft may be the cleared one, in its descent. */
TEST(a_landing_goes_on_with_several_aircraft_above_its_pad)
{
	begin_cleared();
	set_overhead(PAD_A, DRIVER_SEVERAL);
	assert_false(has_action(ACTION_ABORT, CORE_TX_NONE));
	assert_false(has_submitted(CORE_TX_REVOKE));
}

TEST(a_silent_aircraft_keeps_its_clearance_until_another_takes_the_approach)
{
	begin_cleared();
	fall_silent("JA01");
	assert_false(comes_within(CORE_TX_REVOKE, 2 * CORE_UNKNOWN_MS));

	set_overhead(PAD_B, "JA02");
	assert_true(has_action(ACTION_ABORT, CORE_TX_NONE));
	assert_true(has_submitted(CORE_TX_REVOKE));
}

/* No movement may begin at the end of a clearance, so a missing order misleads
 * no pilot. */
TEST(a_clearance_needs_no_order_in_its_last_seconds)
{
	begin_cleared();
	pass_time(MINUTE - CORE_MARGIN_MS - CORE_PRECAUTION_MS / 2);
	fixture.core.pads[PAD_A].has_order_failed = true;
	assert_false(comes_within(CORE_TX_REVOKE, MINUTE));
}

/* The pilot can read a clearance before the controller does. */
TEST(the_wait_for_a_first_order_counts_from_the_block_of_the_clearance)
{
	static const struct {
		int64_t age, wait;
	} cases[] = {
		{2000, CORE_PRECAUTION_MS - 2000},
		/* After an outage, the device still gets some time. */
		{20000, CORE_PRECAUTION_MS - CORE_SYNCED_MS},
		/* The port's clock is behind. */
		{-2000, CORE_PRECAUTION_MS},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

		set_refusal("jammed");
		set_lock(r, fixture.now + MINUTE);
		lock_at(PAD_A)->from -= cases[i].age;
		send_ledger();
		assert_false(is_ordered());
		assert_int_equal(wait_and_grant(CORE_TX_REVOKE), cases[i].wait);
	}
}

TEST(a_silent_aircraft_without_an_order_keeps_only_the_end_of_a_clearance)
{
	for (int is_ending = 0; is_ending <= 1; is_ending++) {
		struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

		fall_silent("JA01");
		set_lock(
			r, fixture.now + (is_ending ? CORE_MARGIN_MS : MINUTE));
		send_ledger();
		assert_int_equal(comes_within(CORE_TX_REVOKE, CORE_UNKNOWN_MS),
			!is_ending);
	}
}

/* ---- silent pads ---- */

TEST(a_pad_is_shut_each_time_that_it_falls_silent)
{
	begin();
	for (int i = 0; i < 2; i++) {
		fixture.actions.count = 0;
		fall_silent("");
		pass_time(CORE_UNKNOWN_MS);
		assert_true(has_action(ACTION_CLOSE, CORE_TX_NONE));
		set_pad(PAD_A, NULL, false);
	}
}

TEST(a_new_process_lets_the_aircraft_of_a_stay_sleep)
{
	begin_stay();
	fixture.pads[PAD_A] = (struct pad_state){PAD_UNKNOWN};
	restart_core();
	assert_false(comes_within(CORE_TX_UNUSABLE, MINUTE));
}

TEST(a_sleeping_aircraft_is_reported_a_minute_before_another_one_is_due)
{
	const enum perch_movement movements[] = {PERCH_ARRIVAL, PERCH_ANY};

	for (size_t i = 0; i < 2; i++) {
		begin_reserved(PERCH_ANY);
		add_reservation(PAD_A, "JA02", movements[i])->start =
			fixture.now + 3 * MINUTE;
		set_pad(PAD_A, "JA01", false);
		send_ledger();
		fall_silent("");
		assert_int_equal(wait_and_grant(CORE_TX_UNUSABLE), 2 * MINUTE);
	}
}

/* ---- objects that the ledger lacks ---- */

/* Begin with JA01 on pad A, although the staff have reported it as empty. */
static void begin_contradiction(void)
{
	begin_stay();
	fixture.count = 0;
	send_ledger();
	grant_next(CORE_TX_UNUSABLE);
}

TEST(a_pad_that_is_wrongly_called_empty_opens_only_for_its_aircraft_to_leave)
{
	begin_contradiction();
	add_reservation(PAD_B, "JA01", PERCH_DEPARTURE);
	add_reservation(PAD_A, "JA01", PERCH_ARRIVAL);
	add_reservation(PAD_A, "JA02", PERCH_DEPARTURE);
	add_reservation(PAD_A, "JA01", PERCH_DEPARTURE)->end = fixture.now;
	struct perch_reservation *r =
		add_reservation(PAD_A, "JA01", PERCH_DEPARTURE);
	r->start = fixture.now + 2 * MINUTE;
	send_ledger();
	assert_in_range(wait_and_grant(CORE_TX_USABLE), MINUTE,
		MINUTE + CORE_RECOVER_MS);

	pass_time(MINUTE);
	request_clearance(r);
	grant_next(CORE_TX_CLEAR);
	assert_false(comes_within(CORE_TX_UNUSABLE, 5000));
}

/* The ledger has the aircraft's stay until the controller's own `vacated`. */
TEST(a_crate_that_follows_a_take_off_does_not_contradict_the_staff)
{
	begin_stay();
	struct perch_reservation *r =
		add_reservation(PAD_A, "JA01", PERCH_DEPARTURE);
	send_ledger();
	clear(r);
	set_pad(PAD_A, NULL, true);
	struct core_tx lost = submitted_tx(CORE_TX_DEPARTED);
	set_pad(PAD_A, "", false);

	fixture.actions.count = 0;
	send_event((struct core_event){
		.type = CORE_TX_STATUS, .id = lost.id, .is_expired = true});
	wait_and_grant(CORE_TX_DEPARTED);
	wait_and_grant(CORE_TX_VACATED);
	assert_false(comes_within(CORE_TX_UNUSABLE, MINUTE));
}

TEST(a_crate_is_not_reported_for_a_landing_on_another_pad)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	set_pad(PAD_C, "", false);
	clear(r);
	assert_false(comes_within(CORE_TX_UNUSABLE, 2 * CORE_UNKNOWN_MS));
}

TEST(only_a_take_off_that_waits_on_its_pad_makes_an_object_an_aircraft)
{
	struct perch_reservation *landing = begin_with(PERCH_ARRIVAL);
	struct perch_reservation *early =
		add_reservation(PAD_A, "JA02", PERCH_DEPARTURE);

	early->start = fixture.now + MINUTE;
	set_pad(PAD_A, "", false);
	request_clearance(early);
	request_clearance(add_reservation(PAD_C, "JA03", PERCH_DEPARTURE));
	request_clearance(landing);
	assert_int_equal(wait_and_grant(CORE_TX_UNUSABLE), CORE_UNKNOWN_MS);
}

/* JA02 has come while no controller ran, and a report would keep it on the pad.
 * But if the device cannot name the object, JA02 may be elsewhere. */
TEST(an_emergency_is_warned_of_an_object_but_not_of_a_departing_aircraft)
{
	for (int is_named = 0; is_named <= 1; is_named++) {
		struct perch_reservation *emergency = begin_with(PERCH_ARRIVAL);

		fixture.pads[PAD_A] =
			(struct pad_state){PAD_OCCUPIED, .by_air = true};
		if (is_named)
			memcpy(fixture.pads[PAD_A].aircraft, "JA02",
				sizeof("JA02"));
		restart_core();
		request_clearance(
			add_reservation(PAD_A, "JA02", PERCH_DEPARTURE));
		declare_emergency(emergency, false);
		assert_int_equal(
			comes_within(CORE_TX_UNUSABLE, 2 * CORE_UNKNOWN_MS),
			!is_named);
	}
}

/* The `landed` of the incursion already blocks the pad, and names JA02. */
TEST(an_aircraft_that_was_seen_to_land_is_no_unknown_object)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	set_pad(PAD_A, "JA02", true);
	struct core_tx landed = submitted_tx(CORE_TX_LANDED);
	request_clearance(r);
	assert_false(comes_within(CORE_TX_UNUSABLE, 2 * CORE_UNKNOWN_MS));

	grant(&landed, NULL);
	assert_false(comes_within(CORE_TX_UNUSABLE, 2 * CORE_UNKNOWN_MS));
}

/* ---- reports of a refusal, and their end ---- */

TEST(a_short_refusal_is_not_reported_for_a_landing_on_another_pad)
{
	begin();
	clear(add_reservation(PAD_C, "JA01", PERCH_ARRIVAL));
	set_refusal("lid");
	assert_int_equal(wait_and_grant(CORE_TX_UNUSABLE), CORE_UNKNOWN_MS);
}

TEST(another_reason_is_reported_a_minute_after_the_first_was_sent)
{
	begin();
	set_refusal("lid");
	assert_true(comes_within(CORE_TX_UNUSABLE, CORE_UNKNOWN_MS));
	pass_time(5000); /* the ledger is slow */
	grant_next(CORE_TX_UNUSABLE);

	set_refusal("motor");
	assert_int_equal(wait_and_grant(CORE_TX_UNUSABLE), MINUTE - 5000);
	assert_string_equal(fixture.port.pads[PAD_A].unusable, "motor");
}

/* Let pad A refuse until the ledger has the report. Then put it in order. */
static void have_trouble(void)
{
	set_refusal("lid");
	assert_int_equal(wait_and_grant(CORE_TX_UNUSABLE), CORE_UNKNOWN_MS);
	set_refusal("");
}

TEST(each_relapse_doubles_the_recovery_until_ten_calm_minutes_have_passed)
{
	begin();
	for (int i = 0; i < 3; i++) {
		have_trouble();
		assert_int_equal(
			wait_and_grant(CORE_TX_USABLE), CORE_RECOVER_MS << i);
	}

	pass_time(10 * MINUTE);
	have_trouble();
	assert_int_equal(wait_and_grant(CORE_TX_USABLE), CORE_RECOVER_MS);
}

TEST(a_short_silence_or_refusal_starts_the_recovery_again)
{
	for (int is_silent = 0; is_silent <= 1; is_silent++) {
		begin();
		have_trouble();
		if (is_silent)
			fall_silent("");
		else
			set_refusal("lid");
		assert_false(
			comes_within(CORE_TX_USABLE, CORE_UNKNOWN_MS - 500));

		fixture.pads[PAD_A] = (struct pad_state){PAD_EMPTY};
		send_pads();
		assert_int_equal(
			wait_and_grant(CORE_TX_USABLE), CORE_RECOVER_MS);
	}
}

/* Only a landing that waits for this pad shortens the recovery. A take-off can
 * wait, and a landing on another pad is not held up. */
TEST(a_take_off_or_a_landing_elsewhere_shortens_no_recovery)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);

	set_pad(PAD_A, "JA01", false);
	have_trouble();
	wait_and_grant(CORE_TX_USABLE);
	have_trouble();

	request_clearance(r);
	clear(add_reservation(PAD_C, "JA02", PERCH_ARRIVAL));
	assert_int_equal(wait_and_grant(CORE_TX_USABLE), 2 * CORE_RECOVER_MS);
}
