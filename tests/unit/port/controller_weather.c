/* tests/unit/port/controller_weather.c -- the controller reports the
 * weather for the port's rules, and waits when one of them refuses. */
/* test: short sanitized arm64 */
#include "core_fixture.h"

#include <perch/policy.h>

static void measure(size_t pad, enum weather_kind kind, double value)
{
	fixture.pads[pad].weather[kind] =
		(struct weather_reading){value, fixture.now};
	send_pads();
}

static void send_rules(bool needs_weather)
{
	send_event((struct core_event){
		.type = CORE_RULES, .needs_weather = needs_weather});
}

static void refuse(struct core_tx tx)
{
	fixture.actions.count = 0;
	send_event((struct core_event){.type = CORE_TX_STATUS,
		.id = tx.id,
		.code = REFUSAL_PORT_RULE});
}

/* Return the time until the controller submits the next `clear`. */
static int64_t wait_for_clear(void)
{
	int64_t begun = fixture.now;
	while (!has_action(ACTION_SUBMIT, CORE_TX_CLEAR)) {
		assert_true(fixture.now < begun + MINUTE);
		fixture.actions.count = 0;
		pass_time(500);
	}
	return fixture.now - begun;
}

/* Begin with an aircraft in the air, whose landing a rule has refused. */
static struct perch_reservation *begin_storm(void)
{
	struct perch_reservation *r = begin_with(PERCH_ARRIVAL);
	r->flags = PERCH_AIRBORNE;
	send_ledger();
	send_rules(true);
	measure(PAD_A, WEATHER_WIND, 15);
	refuse(request_clear(r));
	return r;
}

TEST(the_worst_values_are_reported_with_the_oldest_time)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);
	send_rules(true);
	measure(PAD_C, WEATHER_WIND, 8.01);
	measure(PAD_C, WEATHER_VISIBILITY, 999.9);
	pass_time(2000);
	measure(PAD_A, WEATHER_WIND, 3);
	measure(PAD_A, WEATHER_GUST, 12);
	measure(PAD_A, WEATHER_VISIBILITY, 1e30);
	struct core_weather weather = request_clear(r).weather;
	assert_int_equal(weather.measured, BEGIN);
	assert_int_equal(weather.has,
		PERCH_HAS_WIND | PERCH_HAS_GUST | PERCH_HAS_VISIBILITY);
	assert_int_equal(weather.values[WEATHER_WIND], 9);
	assert_int_equal(weather.values[WEATHER_GUST], 12);
	assert_int_equal(weather.values[WEATHER_VISIBILITY], 999);
}

TEST(a_failed_sensor_makes_no_other_value_younger)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	send_rules(true);
	measure(PAD_A, WEATHER_WIND, 3);
	pass_time(2000);
	measure(PAD_C, WEATHER_RAIN, -1);
	assert_int_equal(request_clear(r).weather.measured, BEGIN);
}

TEST(a_correction_of_the_clock_forgets_no_gust_and_invents_no_fog)
{
	begin();
	send_rules(true);
	measure(PAD_A, WEATHER_WIND, 15);
	step_clock(60 * MINUTE);
	measure(PAD_A, WEATHER_WIND, 3);
	measure(PAD_A, WEATHER_VISIBILITY, 5000);

	struct perch_reservation *r =
		add_reservation(PAD_A, "JA01", PERCH_ARRIVAL);
	send_ledger();
	struct core_weather weather = request_clear(r).weather;
	assert_int_equal(weather.values[WEATHER_WIND], 15);
	assert_int_equal(weather.values[WEATHER_VISIBILITY], 5000);
}

TEST(a_gust_outlasts_a_correction_of_the_clock_while_its_sensor_fails)
{
	begin();
	send_rules(true);
	measure(PAD_A, WEATHER_WIND, 15);
	measure(PAD_A, WEATHER_WIND, -1);
	core_correct_clock(&fixture.core, -60 * MINUTE);
	fixture.now -= 60 * MINUTE;
	measure(PAD_A, WEATHER_WIND, 3);

	struct perch_reservation *r =
		add_reservation(PAD_A, "JA01", PERCH_ARRIVAL);
	send_ledger();
	assert_int_equal(request_clear(r).weather.values[WEATHER_WIND], 15);
}

TEST(a_reading_from_the_future_is_not_reported)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	send_rules(true);
	fixture.pads[PAD_A].weather[WEATHER_WIND] =
		(struct weather_reading){3, fixture.now + MINUTE};
	send_pads();
	assert_int_equal(request_clear(r).weather.has, 0);
}

TEST(nothing_is_reported_without_a_sensor)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);
	send_rules(true);
	assert_int_equal(request_clear(r).weather.measured, 0);
}

/* The refusal corrects an evaluator that has hidden the rule. */
TEST(nothing_is_reported_until_a_rule_is_known)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);
	measure(PAD_A, WEATHER_WIND, 3);
	struct core_tx tx = request_clear(r);
	assert_int_equal(tx.weather.measured, 0);
	refuse(tx);
	assert_int_equal(wait_for_clear(), CORE_RULE_CHANGED_MS);
	assert_int_equal(submitted_tx(CORE_TX_CLEAR).weather.measured, BEGIN);
}

TEST(only_a_refusal_by_a_rule_of_this_port_starts_the_reports)
{
	for (int is_own = 0; is_own <= 1; is_own++) {
		struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);
		struct perch_outcome own = {.port = "haneda"};
		struct perch_outcome destination = {.port = "naha"};

		set_pad(PAD_A, "JA01", false);
		measure(PAD_A, WEATHER_WIND, 3);
		pass_time(2 * MINUTE);
		send_event((struct core_event){.type = CORE_TX_STATUS,
			.id = request_clear(r).id,
			.code = REFUSAL_PORT_RULE,
			.outcome = is_own ? &own : &destination});
		fixture.actions.count = 0;
		wait_for_clear();
		assert_int_equal(submitted_tx(CORE_TX_CLEAR).weather.has,
			is_own ? PERCH_HAS_WIND : 0);
	}
}

TEST(a_silent_or_failed_sensor_is_not_calm)
{
	begin();
	send_rules(true);
	measure(PAD_A, WEATHER_WIND, 3);
	pass_time(CORE_WEATHER_MS);
	measure(PAD_A, WEATHER_GUST, -1);
	int64_t failed_at = fixture.now;
	pass_time(500);
	struct perch_reservation *r =
		add_reservation(PAD_A, "JA01", PERCH_ARRIVAL);
	send_ledger();
	struct core_weather weather = request_clear(r).weather;
	assert_int_equal(weather.has, 0);
	assert_int_equal(weather.measured, failed_at);
}

TEST(it_tries_again_sooner_in_other_weather)
{
	begin_storm();
	assert_int_equal(wait_for_clear(), CORE_RULE_SAME_MS);
	refuse(submitted_tx(CORE_TX_CLEAR));
	measure(PAD_A, WEATHER_WIND, 16);
	assert_int_equal(wait_for_clear(), CORE_RULE_CHANGED_MS);
	struct core_tx tx = submitted_tx(CORE_TX_CLEAR);
	assert_int_equal(tx.weather.values[WEATHER_WIND], 16);
	grant(&tx, NULL);
	assert_true(has_action(ACTION_MOVE, CORE_TX_NONE));
}

TEST(other_rules_and_a_new_request_end_the_wait)
{
	struct perch_reservation *r = begin_storm();
	send_rules(false);
	assert_int_equal(wait_for_clear(), CORE_RETRY_MS);
	refuse(submitted_tx(CORE_TX_CLEAR));
	request_clear(r);
}

TEST(an_emergency_lands_in_the_storm)
{
	struct perch_reservation *r = begin_storm();
	pass_time(CORE_RULE_SAME_MS - 500);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_NONE));
	clear_emergency(r, false);
}

/* ---- lulls ---- */

static void send_wind_rule(struct core_weather last)
{
	send_event((struct core_event){.type = CORE_RULES,
		.needs_weather = true,
		.weather_fields = PERCH_HAS_WIND,
		.weather = last});
}

TEST(the_gust_of_an_earlier_process_outlasts_a_correction_of_the_clock)
{
	begin();
	send_wind_rule((struct core_weather){BEGIN, PERCH_HAS_WIND, {15}});
	step_clock(-60 * MINUTE);
	measure(PAD_A, WEATHER_WIND, 3);

	struct perch_reservation *r =
		add_reservation(PAD_A, "JA01", PERCH_ARRIVAL);
	send_ledger();
	assert_int_equal(request_clear(r).weather.values[WEATHER_WIND], 15);
}

TEST(a_correction_of_the_clock_brings_no_old_gust_back)
{
	begin();
	send_rules(true);
	measure(PAD_A, WEATHER_WIND, 15);
	pass_time(30 * MINUTE);
	step_clock(-30 * MINUTE);
	measure(PAD_A, WEATHER_WIND, 3);

	struct perch_reservation *r =
		add_reservation(PAD_A, "JA01", PERCH_ARRIVAL);
	send_ledger();
	assert_int_equal(request_clear(r).weather.values[WEATHER_WIND], 3);
}

/* Let the wind blow, and grant the reports. Return their number. */
static unsigned blow(double wind, int64_t how_long, struct core_weather *last)
{
	unsigned count = 0;

	for (int64_t end = fixture.now + how_long; fixture.now < end;) {
		fixture.now += 500;
		send_sync();
		measure(PAD_A, WEATHER_WIND, wind);
		if (!has_action(ACTION_SUBMIT, CORE_TX_WEATHER))
			continue;

		struct core_tx tx = submitted_tx(CORE_TX_WEATHER);
		*last = tx.weather;
		count++;
		grant(&tx, NULL);
	}
	return count;
}

TEST(a_lull_counts_when_it_has_lasted)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);
	struct core_weather last;

	set_pad(PAD_A, "JA01", false);
	send_wind_rule((struct core_weather){0});
	blow(15, 2 * MINUTE + 1000, &last);
	blow(0, 2 * MINUTE - 1000, &last);
	struct core_tx tx = request_clear(r);
	assert_int_equal(tx.weather.values[WEATHER_WIND], 15);
	assert_int_equal(tx.weather.measured, fixture.now);

	refuse(tx);
	blow(0, 12000, &last);
	assert_int_equal(
		submitted_tx(CORE_TX_CLEAR).weather.values[WEATHER_WIND], 0);
}

TEST(a_gust_counts_for_the_whole_span_whenever_it_comes)
{
	begin();
	send_rules(true);
	for (int i = 0; i < 2000; i++) {
		fixture.now = BEGIN + (int64_t)i * (5 * MINUTE + 7);
		measure(PAD_A, WEATHER_GUST, 20);
		fixture.now += 2 * MINUTE;
		measure(PAD_A, WEATHER_GUST, 0);
		assert_int_equal(core_weather_to_report(&fixture.core)
					 .values[WEATHER_GUST],
			20);
	}
}

TEST(a_take_off_waits_until_the_weather_was_watched)
{
	struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);
	struct core_weather last;

	set_pad(PAD_A, "JA01", false);
	send_wind_rule((struct core_weather){0});
	measure(PAD_A, WEATHER_WIND, 0);
	request_clearance(r);
	assert_int_equal(found_obstacle(), OBSTACLE_WEATHER);
	assert_int_equal(blow(0, 2 * MINUTE - 500, &last), 0);
	assert_false(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));

	pass_time(500);
	assert_true(has_action(ACTION_SUBMIT, CORE_TX_CLEAR));
}

TEST(a_take_off_does_not_wait_for_weather_that_no_rule_reads)
{
	for (int has_rule = 0; has_rule <= 1; has_rule++) {
		struct perch_reservation *r = begin_reserved(PERCH_DEPARTURE);
		struct core_weather last;

		set_pad(PAD_A, "JA01", false);
		if (has_rule)
			send_wind_rule((struct core_weather){0});
		blow(0, 3 * MINUTE, &last);
		measure(PAD_A, WEATHER_RAIN, 0);
		clear(r);
	}
}

TEST(a_correction_of_the_clock_does_not_change_how_long_a_take_off_waits)
{
	struct core_weather last;

	begin();
	set_pad(PAD_A, "JA01", false);
	send_wind_rule((struct core_weather){0});
	measure(PAD_A, WEATHER_WIND, 0);
	blow(0, MINUTE + 20000, &last);
	step_clock(60 * MINUTE);
	measure(PAD_A, WEATHER_WIND, 0);

	request_clearance(add_reservation(PAD_A, "JA01", PERCH_DEPARTURE));
	assert_int_equal(wait_for_clear(), 40000);
}

TEST(a_sensor_that_was_away_is_watched_again)
{
	struct core_weather last;

	begin();
	send_wind_rule((struct core_weather){0});
	blow(15, 3 * MINUTE, &last);
	blow(-1, 3 * MINUTE, &last);
	struct perch_reservation *r =
		add_reservation(PAD_A, "JA01", PERCH_DEPARTURE);
	send_ledger();
	set_pad(PAD_A, "JA01", false);
	measure(PAD_A, WEATHER_WIND, 0);
	request_clearance(r);
	assert_int_equal(found_obstacle(), OBSTACLE_WEATHER);
}

TEST(a_restart_keeps_the_storm_of_the_last_report)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	measure(PAD_A, WEATHER_WIND, 0);
	send_wind_rule(
		(struct core_weather){BEGIN - MINUTE, PERCH_HAS_WIND, {15}});
	assert_int_equal(request_clear(r).weather.values[WEATHER_WIND], 15);
}

TEST(a_restart_does_not_revive_the_storm_of_an_old_report)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	measure(PAD_A, WEATHER_WIND, 0);
	send_wind_rule((struct core_weather){
		BEGIN - CORE_WEATHER_MS - 1, PERCH_HAS_WIND, {15}});
	assert_int_equal(request_clear(r).weather.values[WEATHER_WIND], 0);
}

/* ---- reports for take-offs elsewhere ---- */

static void begin_calm(void)
{
	struct core_weather last;

	begin();
	fixture.expects_landing = true;
	send_ledger();
	send_wind_rule((struct core_weather){0});
	assert_int_equal(blow(3, 3 * MINUTE, &last), 1);
}

TEST(a_report_that_was_lost_is_sent_again)
{
	struct core_weather last;

	begin_calm();
	measure(PAD_A, WEATHER_WIND, 15);
	struct core_tx tx = submitted_tx(CORE_TX_WEATHER);
	fixture.actions.count = 0;
	send_event((struct core_event){
		.type = CORE_TX_STATUS, .id = tx.id, .is_expired = true});
	assert_int_equal(blow(15, 2 * MINUTE, &last), 1);
}

/* The controller must not rest before it has the report's result. */
TEST(a_report_is_due_until_it_has_a_result)
{
	begin_calm();
	measure(PAD_A, WEATHER_WIND, 15);
	assert_true(core_weather_is_due(&fixture.core));
	grant_next(CORE_TX_WEATHER);
	assert_false(core_weather_is_due(&fixture.core));
}

/* Only a new process takes the ledger's report for a measurement. */
TEST(new_rules_get_a_report_of_the_measured_weather_at_once)
{
	begin_calm();
	send_wind_rule((struct core_weather){
		fixture.now - 1000, PERCH_HAS_WIND, {15}});
	assert_int_equal(
		submitted_tx(CORE_TX_WEATHER).weather.values[WEATHER_WIND], 3);
}

TEST(an_old_reading_does_not_replace_the_report_of_the_staff)
{
	struct perch_reservation *r = begin_reserved(PERCH_ARRIVAL);

	send_wind_rule((struct core_weather){BEGIN, PERCH_HAS_WIND, {3}});
	clear(r);
	fixture.pads[PAD_A].weather[WEATHER_WIND] =
		(struct weather_reading){15, BEGIN - MINUTE};
	assert_false(comes_within(CORE_TX_WEATHER, 3 * MINUTE));
}

TEST(a_storm_is_reported_after_the_clock_was_set_back)
{
	struct core_weather last = {0};

	begin_calm();
	core_correct_clock(&fixture.core, -60 * MINUTE);
	fixture.now -= 60 * MINUTE;
	assert_int_equal(blow(15, 1000, &last), 1);
	assert_int_equal(last.values[WEATHER_WIND], 15);
}

TEST(the_report_stays_true_while_a_landing_is_booked)
{
	struct core_weather last = {0};

	begin();
	send_wind_rule((struct core_weather){0});
	assert_int_equal(blow(3, 30 * MINUTE, &last), 1);
	fixture.expects_landing = true;
	send_ledger();
	assert_int_equal(blow(3, 29 * MINUTE, &last), 6);

	assert_int_equal(blow(15, 500, &last), 1);
	assert_int_equal(last.values[WEATHER_WIND], 15);
	assert_int_equal(blow(3, 2 * MINUTE - 1000, &last), 0);
	assert_int_equal(blow(3, 15000, &last), 1);
	assert_int_equal(last.values[WEATHER_WIND], 3);

	assert_int_equal(blow(-1, 20 * MINUTE, &last), 1);
	assert_int_equal(last.has, 0);
}

TEST(a_rising_wind_causes_no_flood)
{
	struct core_weather last;
	unsigned count = 0;

	begin();
	fixture.expects_landing = true;
	send_ledger();
	send_wind_rule((struct core_weather){0});
	blow(0, 3 * MINUTE, &last);
	for (int wind = 1; wind <= 120; wind++)
		count += blow(wind, 500, &last);
	assert_int_equal(count, MINUTE / CORE_WORSE_MS);
}

TEST(a_value_that_a_rule_lacks_is_named_once)
{
	begin();
	measure(PAD_A, WEATHER_WIND, 3);
	send_event((struct core_event){.type = CORE_RULES,
		.needs_weather = true,
		.weather_fields = PERCH_HAS_WIND | PERCH_HAS_RAIN});
	pass_time(15000);
	assert_int_equal(find_action(ACTION_UNMEASURED, CORE_TX_NONE)->code,
		PERCH_HAS_RAIN);

	fixture.actions.count = 0;
	pass_time(MINUTE);
	assert_false(has_action(ACTION_UNMEASURED, CORE_TX_NONE));
}

/* Return the time until the controller names a missing value. */
static int64_t wait_for_warning(void)
{
	int64_t begun = fixture.now;

	while (!has_action(ACTION_UNMEASURED, CORE_TX_NONE)) {
		assert_true(fixture.now < begun + MINUTE);
		pass_time(500);
	}
	fixture.actions.count = 0;
	return fixture.now - begun;
}

TEST(each_failure_of_a_sensor_is_named_after_ten_seconds)
{
	struct core_weather last;

	begin_calm();
	for (int i = 0; i < 2; i++) {
		blow(3, MINUTE, &last);
		measure(PAD_A, WEATHER_WIND, -1);
		assert_int_equal(wait_for_warning(), 10000);
	}
}

TEST(a_missing_value_is_named_again_for_new_rules)
{
	begin();
	for (int i = 0; i < 2; i++) {
		send_wind_rule((struct core_weather){0});
		assert_int_equal(wait_for_warning(), 10000);
	}
}
