/* tests/unit/extras/drivers/mqtt/dji_reports.c -- tests how the pad driver
 * `mqtt` reads the reports of DJI's docks and aircraft. */
/* test: short sanitized arm64 needs=mqtt  links=perch_memory_broker */
#include "mqtt_fixture.h"

#include "drivers/mqtt/dji_dock.h"

AROUND_EACH(nothing, finish);

#define CRAFT "1581f6q8d245pOOeks87"
#define UNCLEAR "unreadable value of the device: "

/* Deliver a message of this moment. In `fields`, ' stands for ". */
static void deliver_only(
	const char *serial, const char *kind, const char *fields)
{
	char topic[100], text[600];

	snprintf(topic, sizeof(topic), "thing/product/%s/%s", serial, kind);
	snprintf(text, sizeof(text), "{'timestamp':%lld,%s}",
		(long long)now + 1, fields);
	for (char *at = text; (at = strchr(at, '\'')) != NULL;)
		*at = '"';
	memory_broker_deliver(topic, text, false);
}

/* Do the same, and let the controllers read it. */
static void deliver(const char *serial, const char *kind, const char *fields)
{
	deliver_only(serial, kind, fields);
	advance(STEP_MS);
}

#define PROGRESS(result, status)                                               \
	"'method':'flighttask_progress','data':{'result':" result              \
	",'output':{'status':" status ",'ext':{'flight_id':'" TAKE_OFF "'}}}"

/* Begin with a flight that ends where it starts, at the recorded pace. */
static void begin_round_trip(int model)
{
	begin(true);
	ports.list[HANEDA].model = model;
	ports.is_real_time = true;
	snprintf(flight[1].port, sizeof(flight[1].port), "haneda");
	driver->timetable(sides[HANEDA].device, flight, 2);
	driver->destination(sides[HANEDA].device, 0, &flight[1]);
	stop(KANSAI);
	take_off();
	forget_sent();
}

static void clear_landing(size_t side)
{
	struct movement landing = movement_of(KANSAI, 3 * MINUTE);

	assert_int_equal(
		driver->clear_arrival(sides[side].device, 0, &landing), ERR_OK);
}

static void wait_step(size_t side, enum dock_step step)
{
	for (time_ms end = now + 3 * MINUTE;
		ports.list[side].task.step != step;) {
		assert_true(now < end);
		advance(STEP_MS);
	}
}

static void assert_lands(void)
{
	wait_step(HANEDA, DOCK_IDLE);
	WAIT_UNTIL(pad_of(HANEDA).is == PAD_OCCUPIED);
	assert_true(pad_of(HANEDA).by_air);
	assert_string_equal(pad_of(HANEDA).refusal, "");
}

/* ---- the aircraft's mode ---- */

TEST(each_model_holds_only_a_returning_aircraft)
{
	for (int model = 1; model <= 3; model++) {
		if (model > 1)
			finish();
		begin_round_trip(model);
		advance(50000);
		assert_int_equal(count_sent("/services", ""), 0);

		wait_step(HANEDA, DOCK_RETURNS);
		advance(MINUTE);
		assert_true(ports.list[HANEDA].task.is_held);

		clear_landing(HANEDA);
		assert_lands();
		assert_int_equal(count_sent("/services", ""), 2);
	}
}

TEST(a_clearance_does_not_cut_the_route_short)
{
	begin_round_trip(3);
	clear_landing(HANEDA);
	assert_lands();
	assert_int_equal(count_sent("/services", ""), 0);
}

/* The command to hover is lost, and the clearance comes when it is too late. */
TEST(no_command_to_an_aircraft_that_is_down)
{
	begin_round_trip(3);
	lost = "/services";
	wait_step(HANEDA, DOCK_CLOSES);
	advance(STEP_MS);
	forget_sent();
	clear_landing(HANEDA);
	assert_lands();
	assert_int_equal(count_sent("/services", ""), 0);
}

TEST(no_new_return_during_a_landing)
{
	begin_round_trip(3);
	lost = "/services";
	wait_step(HANEDA, DOCK_LANDS);
	forget_sent();
	clear_landing(HANEDA);
	assert_lands();
	assert_int_equal(count_sent("/services", ""), 0);
}

/* A hovering aircraft looks like one that a pilot has taken over. */
TEST(a_restart_calls_back_no_pilot)
{
	begin_round_trip(3);
	advance(5000);
	ports.list[HANEDA].task.is_held = true;
	kill_side(HANEDA);
	start(HANEDA);
	driver->timetable(sides[HANEDA].device, flight, 2);
	advance(5000);

	clear_landing(HANEDA);
	advance(MINUTE);
	assert_int_equal(count_sent("/services", ""), 0);
}

TEST(an_idle_dock_expects_no_aircraft)
{
	begin_round_trip(3);
	fault(HANEDA, PORT_OUTSIDE);
	clear_landing(HANEDA);
	wait_step(HANEDA, DOCK_CLOSES);
	assert_string_equal(pad_of(HANEDA).ready.aircraft, "JA01");

	lost = "/events";
	wait_step(HANEDA, DOCK_IDLE);
	WAIT_UNTIL(pad_of(HANEDA).ready.aircraft[0] == '\0');
}

TEST(a_silent_aircraft_hovers_after_its_route)
{
	begin_round_trip(2);
	lost = CRAFT "/osd";
	advance(50000);
	assert_int_equal(count_sent("/services", ""), 0);

	wait_step(HANEDA, DOCK_RETURNS);
	advance(10000);
	assert_true(ports.list[HANEDA].task.is_held);
	clear_landing(HANEDA);
	assert_lands();
	assert_int_equal(count_sent("/services", ""), 2);
}

/* A dock may still report the end of the route before this one. */
TEST(a_route_that_never_began_has_not_ended)
{
	begin(true);
	clear(HANEDA);
	WAIT_UNTIL(ports.list[KANSAI].task.step == DOCK_STARTS);
	ports.list[KANSAI].task.since = now + MINUTE;
	lost = CRAFT "/osd";
	advance(10000);

	deliver("kansai-A", "events",
		"'method':'flighttask_progress','data':{'result':0,'output':{"
		"'status':'in_progress','ext':{'flight_id':'" TAKE_OFF "',"
		"'wayline_mission_state':9}}}");
	assert_int_equal(count_sent("/services", "return_"), 0);
}

/* Deliver a mode of the aircraft whose time is `ahead` of the clock. */
static void deliver_mode(const char *mode, time_ms ahead)
{
	char fields[60];

	snprintf(fields, sizeof(fields), "'data':{'mode_code':%s}", mode);
	now += ahead;
	deliver_only(CRAFT, "osd", fields);
	now -= ahead;
	advance(STEP_MS);
}

TEST(a_late_return_counts)
{
	begin_round_trip(3);
	lost = CRAFT "/osd";
	advance(20000);
	deliver_mode("9", -8000);
	assert_int_equal(count_sent("/services", "return_home_cancel"), 1);
}

TEST(a_mode_that_is_dated_ahead_hides_no_return)
{
	begin_round_trip(3);
	lost = CRAFT "/osd";
	deliver_mode("5", 4500);
	deliver_mode("9", 0);
	assert_int_equal(count_sent("/services", "return_home_cancel"), 1);
}

/* The command to hover is lost, so it would be repeated. */
TEST(a_forced_landing_gets_no_command)
{
	static const char *const modes[] = {"11", "12"};

	for (size_t i = 0; i < 2; i++) {
		if (i > 0)
			finish();
		begin_round_trip(3);
		fault(HANEDA, PORT_SILENCE);
		deliver_mode("9", 0);
		assert_int_equal(
			count_sent("/services", "return_home_cancel"), 1);

		for (time_ms end = now + 2 * DIALECT_REPEAT_MS; now < end;)
			deliver_mode(modes[i], 0);
		assert_int_equal(count_sent("/services", ""), 1);
	}
}

/* A pilot has taken the aircraft over, and then it has fallen silent. */
TEST(the_end_of_a_route_holds_no_aircraft_that_has_left_it)
{
	begin_round_trip(2);
	lost = CRAFT "/osd";
	advance(20000);
	deliver_mode("3", 0);
	wait_step(HANEDA, DOCK_RETURNS);
	advance(10000);
	assert_int_equal(count_sent("/services", ""), 0);
}

/* An aircraft that cannot land returns to the dock of its take-off. */
TEST(a_failed_landing_dock_ends_no_task_of_a_silent_aircraft)
{
	begin(true);
	lost = CRAFT "/osd";
	take_off();
	fault(KANSAI, PORT_SILENCE);
	deliver("kansai-A", "events", PROGRESS("1", "'failed'"));
	advance(MINUTE);
	assert_int_equal(count_sent("haneda-A/services", "flighttask_stop"), 0);
}

TEST(a_low_battery_is_not_held)
{
	begin_round_trip(3);
	wait_step(HANEDA, DOCK_FLIES);
	ports.list[HANEDA].task.since = now - MINUTE;
	deliver(CRAFT, "state", "'data':{'mode_code_reason':1}");
	deliver(CRAFT, "state", "'data':{'mode_code_reason':12}");
	assert_lands();
	assert_int_equal(count_sent("/services", ""), 0);
}

TEST(a_low_battery_ends_the_hovering)
{
	begin_round_trip(3);
	wait_step(HANEDA, DOCK_RETURNS);
	WAIT_UNTIL(ports.list[HANEDA].task.is_held);
	deliver(CRAFT, "state", "'data':{'mode_code_reason':'1'}");
	assert_lands();
}

TEST(an_old_low_battery_excuses_no_landing)
{
	begin_round_trip(3);
	deliver(CRAFT, "state", "'data':{'mode_code_reason':1}");
	wait_step(HANEDA, DOCK_RETURNS);
	WAIT_UNTIL(ports.list[HANEDA].task.is_held);
}

TEST(a_silent_aircraft_with_a_low_battery_is_called_in)
{
	begin_round_trip(3);
	lost = CRAFT "/osd";
	wait_step(HANEDA, DOCK_RETURNS);
	WAIT_UNTIL(ports.list[HANEDA].task.is_held);
	deliver(CRAFT, "state", "'data':{'mode_code_reason':1}");
	clear_landing(HANEDA);
	assert_lands();
}

TEST(the_last_flights_battery_excuses_no_silent_aircraft)
{
	begin(true);
	lost = CRAFT "/osd";
	deliver(CRAFT, "state", "'data':{'mode_code_reason':1}");
	snprintf(flight[1].port, sizeof(flight[1].port), "haneda");
	driver->timetable(sides[HANEDA].device, flight, 2);
	driver->destination(sides[HANEDA].device, 0, &flight[1]);
	take_off();
	WAIT_UNTIL(ports.list[HANEDA].task.is_held);
}

/* The aircraft gives its reason only once. */
TEST(a_restart_holds_no_low_battery)
{
	begin_round_trip(3);
	wait_step(HANEDA, DOCK_FLIES);
	ports.list[HANEDA].task.since = now - MINUTE;
	deliver(CRAFT, "state", "'data':{'mode_code_reason':1}");
	advance(3000);

	kill_side(HANEDA);
	start(HANEDA);
	driver->timetable(sides[HANEDA].device, flight, 2);
	assert_lands();
	assert_int_equal(count_sent("/services", ""), 0);
}

TEST(a_restart_repeats_a_lost_command_to_hover)
{
	begin_round_trip(3);
	lost = "/services";
	wait_step(HANEDA, DOCK_RETURNS);
	advance(3000);

	kill_side(HANEDA);
	start(HANEDA);
	driver->timetable(sides[HANEDA].device, flight, 2);
	WAIT_UNTIL(ports.list[HANEDA].task.is_held);
	clear_landing(HANEDA);
	assert_lands();
}

/* ---- aborted landings ---- */

static void abort_landing(void)
{
	(void)driver->abort(sides[HANEDA].device, 0);
	forget_sent();
}

/* The simulated dock refuses this, so the command is repeated. */
TEST(an_abort_in_the_final_descent_only_asks_to_hover)
{
	begin_round_trip(3);
	clear_landing(HANEDA);
	wait_step(HANEDA, DOCK_LANDS);
	advance(5000);
	abort_landing();
	advance(STEP_MS);
	assert_int_equal(count_sent("/services", "return_home_cancel"), 1);

	assert_lands();
	assert_int_equal(count_sent("/services", ""),
		count_sent("/services", "return_home_cancel"));
}

static void begin_hovering(void)
{
	begin_round_trip(3);
	wait_step(HANEDA, DOCK_RETURNS);
	WAIT_UNTIL(ports.list[HANEDA].task.is_held);
	advance(3000);
}

TEST(a_lost_command_to_land_is_not_repeated_after_an_abort)
{
	begin_hovering();
	lost = "/services";
	clear_landing(HANEDA);
	advance(1000);
	lost = NULL;
	abort_landing();

	advance(MINUTE);
	assert_int_equal(count_sent("/services", "\"return_home\""), 0);
	assert_true(ports.list[HANEDA].task.is_held);
}

TEST(a_low_battery_is_not_called_to_a_stopped_pad)
{
	struct movement landing;

	begin_hovering();
	landing = movement_of(KANSAI, 3 * MINUTE);
	assert_int_equal(
		driver->prepare(sides[HANEDA].device, 0, &landing), ERR_OK);
	abort_landing();
	deliver(CRAFT, "state", "'data':{'mode_code_reason':1}");
	advance(MINUTE);
	assert_int_equal(count_sent("/services", ""), 0);

	assert_int_equal(
		driver->prepare(sides[HANEDA].device, 0, &landing), ERR_OK);
	assert_lands();
}

TEST(a_pilot_overrides_one_hold_but_no_later_stop)
{
	struct dock_task *task = &ports.list[HANEDA].task;

	begin_hovering();
	task->is_held = false;
	advance(10000);
	assert_false(task->is_held);

	driver->bar(sides[HANEDA].device, 0, true);
	advance(2000);
	assert_true(task->is_held);

	advance(10000);
	task->is_held = false;
	assert_lands();
	assert_int_equal(count_sent("/services", ""), 2);
}

/* Somebody runs --try, or the link to the broker is congested. */
TEST(a_stopped_pad_holds_its_aircraft_without_the_claim)
{
	for (int is_slow = 0; is_slow <= 1; is_slow++) {
		if (is_slow)
			finish();
		begin_round_trip(3);
		if (is_slow)
			claim_delay = 8000;
		else
			start(RIVAL);
		driver->bar(sides[HANEDA].device, 0, true);
		advance(3 * MINUTE);
		assert_true(ports.list[HANEDA].task.is_held);

		claim_delay = 0;
		kill_side(RIVAL);
		driver->bar(sides[HANEDA].device, 0, false);
		advance(10000);
		clear_landing(HANEDA);
		assert_lands();
	}
}

/* It was cut off from the nodes, and the stop may have been released. */
TEST(a_controller_that_leaves_to_its_successor_holds_nothing)
{
	begin_round_trip(3);
	driver->bar(sides[HANEDA].device, 0, true);
	start(RIVAL);
	WAIT_UNTIL(pad_of(HANEDA).has_rival);
	deliver(CRAFT, "osd", "'data':{'mode_code':9}");
	stop(HANEDA);
	assert_int_equal(count_sent("/services", ""), 0);
}

/* ---- two docks ---- */

/* The aircraft is on its way to kansai. */
static void begin_crossing(void)
{
	begin(true);
	ports.is_real_time = true;
	take_off();
	wait_step(KANSAI, DOCK_FLIES);
	advance(15000);
}

/* Let the aircraft report only this mode, `north` degrees from haneda's dock.
 */
static void report_from(int mode, double north)
{
	char fields[100];

	lost = CRAFT "/osd";
	snprintf(fields, sizeof(fields),
		"'data':{'mode_code':%d,'latitude':%.5f,'longitude':139.7798}",
		mode, 35.5494 + north);
	deliver(CRAFT, "osd", fields);
}

static size_t count_at_haneda(const char *method)
{
	return count_sent("haneda-A/services", method);
}

/* Stop haneda's pad during a flight to a dock `north` degrees from it. */
static void stop_origin(double north)
{
	begin_crossing();
	driver->bar(sides[HANEDA].device, 0, true);

	struct dji *dji = ((struct mqtt *)sides[HANEDA].device)->own;
	ports.list[KANSAI].report_at = INT64_MAX;
	cJSON_SetNumberHelper(
		cJSON_GetObjectItem(dji->docks[1].properties, "latitude"),
		35.5494 + north);
	forget_sent();
}

TEST(a_stopped_origin_holds_no_return_to_the_landing_dock)
{
	stop_origin(0.1);
	report_from(9, 0.09);
	report_from(10, 0.1);
	assert_int_equal(count_at_haneda(""), 0);

	finish();
	stop_origin(0.00005);
	report_from(9, 0);
	report_from(10, 0.00005);
	assert_int_equal(count_at_haneda(""), 0);
}

TEST(a_stopped_origin_holds_an_aircraft_that_is_back_above_it)
{
	stop_origin(0.1);
	report_from(9, 0.0001);
	assert_int_equal(count_at_haneda("return_home_cancel"), 1);

	report_from(3, 0);
	driver->bar(sides[HANEDA].device, 0, false);
	report_from(3, 0);
	assert_int_equal(count_at_haneda("\"home_dock_sn\":\"haneda-A\""), 1);
}

TEST(a_stopped_origin_holds_a_descent_beside_the_landing_dock)
{
	stop_origin(0.00005);
	report_from(10, 0);
	assert_int_equal(count_at_haneda("return_home_cancel"), 1);
}

/* The landing dock's controller has called the aircraft in meanwhile. */
TEST(a_released_origin_calls_back_no_aircraft_that_has_flown_on)
{
	stop_origin(0.1);
	report_from(9, 0);
	report_from(9, 0.01);
	forget_sent();
	driver->bar(sides[HANEDA].device, 0, false);
	advance(10000);
	assert_int_equal(count_at_haneda(""), 0);
}

TEST(a_stopped_origin_holds_a_return_from_a_failed_landing_dock)
{
	stop_origin(0.1);
	ports.list[KANSAI].task.was_held = true;
	deliver("kansai-A", "events", PROGRESS("314000", "'failed'"));
	report_from(9, 0.0001);
	assert_int_equal(count_at_haneda("return_home_cancel"), 1);
}

TEST(a_stopped_origin_holds_no_flight_to_an_alternate_site)
{
	stop_origin(0.1);
	ports.list[KANSAI].task.was_held = true;
	deliver("kansai-A", "events", PROGRESS("316052", "'failed'"));
	report_from(9, 0.1);
	report_from(3, 0.1);
	driver->bar(sides[HANEDA].device, 0, false);
	report_from(3, 0.1);
	assert_int_equal(count_at_haneda("return_"), 0);
}

/* A dock reports no progress while the aircraft hovers. */
TEST(a_restarted_origin_holds_no_aircraft_that_is_called_in_elsewhere)
{
	begin_crossing();
	wait_step(KANSAI, DOCK_RETURNS);
	WAIT_UNTIL(ports.list[KANSAI].task.is_held);
	kill_side(HANEDA);
	start(HANEDA);
	driver->bar(sides[HANEDA].device, 0, true);
	advance(15000);

	forget_sent();
	deliver("haneda-A", "events", PROGRESS("0", "'in_progress'"));
	report_from(9, 0.1);
	assert_int_equal(count_at_haneda("return_"), 0);
}

/* The same take-off has failed before, with a landing at kansai. */
TEST(an_earlier_attempt_gives_a_round_trip_no_second_dock)
{
	begin(true);
	ports.is_real_time = true;
	deliver("kansai-A", "events", PROGRESS("314000", "'failed'"));
	snprintf(flight[1].port, sizeof(flight[1].port), "haneda");
	driver->timetable(sides[HANEDA].device, flight, 2);
	driver->destination(sides[HANEDA].device, 0, &flight[1]);
	stop(KANSAI);
	advance(5000);
	take_off();
	wait_step(HANEDA, DOCK_RETURNS);
	WAIT_UNTIL(ports.list[HANEDA].task.is_held);
	clear_landing(HANEDA);
	advance(3000);
	assert_int_equal(count_at_haneda("return_specific_home"), 0);
	assert_false(ports.list[HANEDA].task.is_held);
}

TEST(a_stopped_origin_holds_no_landing_at_another_kind_of_port)
{
	begin(true);
	ports.is_real_time = true;
	flight[1].pad[0] = 'B';
	driver->destination(sides[HANEDA].device, 0, &flight[1]);
	take_off();
	advance(10000);
	driver->bar(sides[HANEDA].device, 0, true);
	report_from(10, 0.1);
	assert_int_equal(count_at_haneda("return_"), 0);

	report_from(9, 0.0001);
	assert_int_equal(count_at_haneda("return_home_cancel"), 1);

	/* Its pilot resumes the route. */
	report_from(5, 0.1);
	forget_sent();
	report_from(10, 0.1);
	advance(5000);
	assert_int_equal(count_at_haneda(""), 0);
}

TEST(a_stopped_origin_holds_no_unbooked_landing_in_a_field)
{
	begin(true);
	ports.is_real_time = true;
	flight[0].has_pair = false;
	driver->timetable(sides[HANEDA].device, flight, 1);
	driver->destination(sides[HANEDA].device, 0, NULL);
	take_off();
	driver->bar(sides[HANEDA].device, 0, true);
	report_from(10, 0.1);
	assert_int_equal(count_at_haneda("return_"), 0);
}

/* End a dock's task with this event, and let it report nothing more. */
static void end_task(size_t side, const char *event)
{
	ports.list[side].task.was_held = true;
	deliver(ports.list[side].id, "events", event);
	advance(20000);
}

TEST(the_ledger_keeps_the_landing_dock)
{
	begin(true);
	lost = CRAFT "/osd";
	ports.is_real_time = true;
	flight[1].flags = PERCH_AIRBORNE;
	driver->timetable(sides[KANSAI].device, &flight[1], 1);
	take_off();
	end_task(HANEDA, PROGRESS("314000", "'failed'"));
	assert_int_equal(count_sent("/services", "flighttask_stop"), 0);

	flight[1].flags = 0;
	driver->timetable(sides[KANSAI].device, &flight[1], 1);
	WAIT_UNTIL(ports.list[KANSAI].task.step == DOCK_IDLE);
}

TEST(the_aircraft_keeps_the_landing_dock)
{
	begin_crossing();
	driver->timetable(sides[KANSAI].device, NULL, 0);
	end_task(HANEDA, PROGRESS("0", "'ok'"));
	assert_int_equal(count_sent("/services", "flighttask_stop"), 0);
}

TEST(the_aircraft_keeps_the_dock_that_it_may_return_to)
{
	begin_crossing();
	end_task(KANSAI, PROGRESS("314000", "'failed'"));
	assert_int_equal(count_sent("/services", "flighttask_stop"), 0);
}

/* True if kansai's dock is given this status for haneda's. */
static bool is_answered(const char *status)
{
	forget_sent();
	deliver("kansai-A", "requests",
		"'method':'flighttask_progress_get','data':{'sn':'haneda-A'}");
	return count_sent("kansai-A/requests_reply", status) > 0;
}

TEST(the_landing_dock_is_answered_no_failure_during_the_flight)
{
	begin_crossing();
	flight[1].flags = PERCH_AIRBORNE;
	driver->timetable(sides[KANSAI].device, &flight[1], 1);
	end_task(HANEDA, PROGRESS("314000", "'failed'"));
	assert_true(is_answered("in_progress"));

	lost = CRAFT "/osd";
	deliver_mode("0", 0);
	assert_true(is_answered("in_progress"));

	flight[1].flags = 0;
	driver->timetable(sides[KANSAI].device, &flight[1], 1);
	assert_true(is_answered("failed"));
}

/* The take-off has failed, and the ledger has the aircraft on the ground. */
static void fail_on_the_ground(void)
{
	begin(true);
	advance(10000);
	clear(HANEDA);
	WAIT_UNTIL(ports.list[KANSAI].task.step == DOCK_STARTS);
	ports.list[HANEDA].task.since = now + 2 * MINUTE;
	ports.list[HANEDA].task.was_held = true;
	advance(5000);
}

TEST(a_lost_stop_is_not_repeated_into_a_flight)
{
	fail_on_the_ground();
	lost = "/services";
	deliver("haneda-A", "events", PROGRESS("314000", "'failed'"));
	assert_int_equal(count_sent("kansai-A/services", "flighttask_stop"), 1);

	flight[1].flags = PERCH_AIRBORNE;
	driver->timetable(sides[KANSAI].device, &flight[1], 1);
	advance(10000);
	assert_int_equal(count_sent("kansai-A/services", "flighttask_stop"), 1);

	lost = NULL;
	driver->timetable(sides[KANSAI].device, NULL, 0);
	WAIT_UNTIL(ports.list[KANSAI].task.step == DOCK_IDLE);
}

TEST(an_unknown_mode_is_not_the_ground)
{
	fail_on_the_ground();
	lost = CRAFT "/osd";
	deliver_mode("'?'", 0);
	deliver("haneda-A", "events", PROGRESS("314000", "'failed'"));
	assert_int_equal(count_sent("kansai-A/services", "flighttask_stop"), 0);
}

/* After a power cut, the broker has the landing of an earlier flight. */
TEST(a_stale_landing_stops_no_dock)
{
	begin_crossing();
	wait_step(KANSAI, DOCK_RETURNS);
	WAIT_UNTIL(ports.list[KANSAI].task.is_held);

	kill_side(KANSAI);
	broker_publish(ports.broker, "perch/device/kansai-A/landing",
		"{\"flight_id\":\"old\",\"guest\":\"OTHER\","
		"\"origin\":\"haneda-A\"}",
		DELIVER_RETAINED);
	start(KANSAI);
	advance(MINUTE);
	assert_int_equal(count_sent("/services", "flighttask_stop"), 0);
}

enum mishap { FAILS, FAILS_SILENTLY, RESTARTS, BROKER_RESTARTS, MISHAPS };

static void cause(enum mishap mishap, size_t side)
{
	if (mishap == RESTARTS) {
		kill_side(side);
		start(side);
	} else if (mishap == BROKER_RESTARTS) {
		memory_broker.session = 0;
		advance(8000);
		memory_broker.session = 2;
	} else {
		lost = mishap == FAILS_SILENTLY ? CRAFT "/osd" : NULL;
		ports.list[HANEDA].task.was_held = true;
		deliver("haneda-A", "events", PROGRESS("314000", "'failed'"));
	}
	advance(15000);
}

TEST(each_mishap_in_each_phase)
{
	for (unsigned i = 0; i < 3 * 2 * MISHAPS; i++) {
		enum dock_step step = DOCK_FLIES + i % 3;

		if (i > 0)
			finish();
		begin_crossing();
		flight[1].flags = PERCH_AIRBORNE;
		driver->timetable(sides[KANSAI].device, &flight[1], 1);
		if (step == DOCK_LANDS)
			clear_landing(KANSAI);
		wait_step(KANSAI, step);
		cause(i / 6, i / 3 % 2);

		if (step != DOCK_LANDS) {
			advance(MINUTE);
			assert_true(ports.list[KANSAI].task.is_held);
			clear_landing(KANSAI);
		}
		wait_step(KANSAI, DOCK_IDLE);
		assert_string_not_equal(ports.list[KANSAI].aircraft, "");
		assert_int_equal(
			count_sent("kansai-A/services", "flighttask_stop"), 0);
	}
}

/* The aircraft reports its take-off before the dock misses it. */
TEST(no_stop_after_the_lift_off)
{
	begin(true);
	clear(HANEDA);
	WAIT_UNTIL(ports.list[HANEDA].task.has_file);
	lost = CRAFT "/osd";
	deliver(CRAFT, "osd", "'data':{'mode_code':4}");
	assert_int_equal(driver->abort(sides[HANEDA].device, 0), ERR_OK);
	WAIT_UNTIL(pad_of(HANEDA).is == PAD_EMPTY);
	assert_int_equal(count_sent("/services", "flighttask_stop"), 0);
}

TEST(dock_2_asks_for_progress_in_its_own_way)
{
	begin(true);
	ports.list[HANEDA].model = ports.list[KANSAI].model = 2;
	take_off();
	land();
}

TEST(two_rtk_sources)
{
	begin(true);
	ports.list[KANSAI].rtk_port++;
	ports_put(&ports, &ports.list[KANSAI], "");
	advance(STEP_MS);
	clear(HANEDA);
	wait_refusal(HANEDA,
		"calibrate both docks with the same network RTK source");

	again(true);
	deliver("kansai-A", "state",
		"'data':{'rtcm_info':{'host':'localhost','port':'8002',"
		"'mount_point':'M','source_type':2}}");
	clear(HANEDA);
	assert_stays();
	assert_int_equal(count_sent("/services", ""), 0);
}

/* Begin a start in which only the landing dock has answered so far. */
static void begin_preparing(void)
{
	begin(true);
	lost = "haneda-A/services_reply";
	clear(HANEDA);
	WAIT_UNTIL(count_sent("kansai-A/services_reply", "") > 0);
	advance(3 * STEP_MS);
	lost = NULL;
}

TEST(the_rtk_source_changes_during_the_start)
{
	begin_preparing();
	ports.list[KANSAI].rtk_port++;
	ports_put(&ports, &ports.list[KANSAI], "");
	wait_refusal(HANEDA,
		"calibrate both docks with the same network RTK source");
	assert_int_equal(count_sent("/services", "flighttask_execute"), 0);
}

TEST(the_aircraft_is_taken_out_during_the_start)
{
	begin_preparing();
	ports_put(&ports, &ports.list[HANEDA], "");
	WAIT_UNTIL(count_sent("haneda-A/services", "flighttask_undo") > 0);
	assert_int_equal(count_sent("/services", "flighttask_execute"), 0);
}

TEST(two_unknown_rtk_sources_are_not_one)
{
	begin(true);
	for (size_t i = 0; i < 2; i++)
		deliver(ports.list[i].id, "state",
			"'data':{'rtcm_info':{'host':'localhost','port':'8002',"
			"'mount_point':null,'source_type':3}}");
	clear(HANEDA);
	advance(20000);
	assert_int_equal(count_sent("/services", ""), 0);
}

/* ---- topics ---- */

static size_t count_subscribers(const char *serial)
{
	char topic[100];
	size_t count = 0;

	for (size_t i = 0; i < 3; i++) {
		snprintf(topic, sizeof(topic), "thing/product/%s/%s", serial,
			(const char *[]){"osd", "state", "events"}[i]);
		count += memory_broker_count(topic);
	}
	return count;
}

TEST(only_the_own_aircraft_is_read)
{
	begin(true);
	assert_int_equal(count_subscribers("STRANGER"), 0);
	assert_int_equal(count_subscribers(CRAFT), 3);

	take_off();
	assert_int_equal(count_subscribers(CRAFT), 6);

	land();
	advance(MINUTE);
	ports_put(&ports, &ports.list[HANEDA], "");
	ports_put(&ports, &ports.list[KANSAI], "");
	advance(5000);
	assert_int_equal(count_subscribers(CRAFT), 0);
}

TEST(replies_to_the_aircraft)
{
	begin(true);
	forget_sent();
	deliver(CRAFT, "state",
		"'gateway':'haneda-A','tid':'x','need_reply':'1'");
	deliver(CRAFT, "events",
		"'gateway':'haneda-A','tid':'y','need_reply':1");
	deliver(CRAFT, "state", "'gateway':'haneda-A','need_reply':0");
	deliver(CRAFT, "state", "'gateway':'kansai-A','need_reply':1");

	assert_int_equal(count_sent(CRAFT "/state_reply", ""), 1);
	assert_int_equal(count_sent(CRAFT "/state_reply", "\"x\""), 1);
	assert_int_equal(count_sent(CRAFT "/events_reply", "\"y\""), 1);
}

/* ---- values ---- */

TEST(values_are_converted)
{
	begin(true);
	deliver("haneda-A", "osd",
		"'data':{'wind_speed':'21.5','rainfall':'3'}");
	assert_true(pad_of(HANEDA).weather[WEATHER_WIND].value == 21.5);
	assert_string_equal(pad_of(HANEDA).refusal, "heavy rain at the dock");
}

TEST(an_older_warning_counts)
{
	begin(true);
	now += 2500;
	deliver_only("haneda-A", "osd",
		"'data':{'wind_speed':1,'emergency_stop_state':0}");
	now -= 2500;

	deliver("haneda-A", "osd",
		"'data':{'wind_speed':20,'emergency_stop_state':1}");
	assert_true(pad_of(HANEDA).weather[WEATHER_WIND].value == 20);
	assert_string_equal(
		pad_of(HANEDA).refusal, "the dock's emergency stop is pressed");
	WAIT_UNTIL(pad_of(HANEDA).refusal[0] == '\0');
}

TEST(the_emergency_stop_is_a_stop_button)
{
	begin(true);
	fault(HANEDA, PORT_STOP);
	WAIT_UNTIL(pad_of(HANEDA).is_stop_pressed);
	for (int i = 0; i < 100; i++) {
		advance(STEP_MS);
		assert_true(pad_of(HANEDA).is_stop_pressed);
		assert_false(pad_of(KANSAI).is_stop_pressed);
	}

	ports.list[HANEDA].faults[PORT_STOP] = 0;
	WAIT_UNTIL(!pad_of(HANEDA).is_stop_pressed);
}

/* The press has a wrong time, and is over before the next poll. */
TEST(no_press_of_the_emergency_stop_is_lost)
{
	begin(true);
	now -= MINUTE;
	deliver_only("haneda-A", "osd", "'data':{'emergency_stop_state':1}");
	now += MINUTE;
	deliver("haneda-A", "osd", "'data':{'emergency_stop_state':0}");
	assert_true(pad_of(HANEDA).is_stop_pressed);
}

static void assert_named(const char *name)
{
	char reason[100];

	snprintf(reason, sizeof(reason), UNCLEAR "%s", name);
	assert_int_equal(pad_of(HANEDA).is, PAD_UNKNOWN);
	assert_string_equal(pad_of(HANEDA).refusal, reason);
	WAIT_UNTIL(pad_of(HANEDA).is == PAD_OCCUPIED);
	forget_sent();
}

TEST(unclear_measurements_are_named)
{
	static const char *const names[] = {"drone_in_dock", "cover_state",
		"mode_code", "emergency_stop_state", "rainfall", "wind_speed"};
	static const char *const values[] = {
		"null", "''", "'high'", "-1", "true", "[0]", "{}", "0.5", "99"};
	char fields[100];

	begin(true);
	for (size_t i = 0; i < 6; i++) {
		for (size_t j = 0; j < (i == 5 ? 7 : 9); j++) {
			snprintf(fields, sizeof(fields), "'data':{'%s':%s}",
				names[i], values[j]);
			deliver("haneda-A", "osd", fields);
			assert_named(names[i]);
		}
	}
}

TEST(other_unclear_fields_are_named)
{
	static const char *const cases[][4] = {
		{"haneda-A", "osd", "'timestamp':1", "timestamp"},
		{"haneda-A", "osd", "'data':{'sub_device':[]}", "device_sn"},
		{"haneda-A", "osd", "'data':{'latitude':'north'}", "latitude"},
		{"haneda-A", "state", "'data':{'rtcm_info':3}", "rtcm_info"},
		{"haneda-A", "events", PROGRESS("0", "'new'"), "status"},
		{"haneda-A", "events", PROGRESS("'?'", "'ok'"), "result"},
		{CRAFT, "osd", "'data':{'mode_code':22}", "mode_code"},
		{CRAFT, "state", "'data':{'mode_code_reason':[]}",
			"mode_code_reason"},
	};

	begin(true);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		deliver(cases[i][0], cases[i][1], cases[i][2]);
		assert_named(cases[i][3]);
	}
}

TEST(a_message_that_is_no_json_is_named)
{
	begin(true);
	deliver("kansai-A", "osd", "'data':{'wind_speed':NaN}");
	assert_int_equal(pad_of(HANEDA).is, PAD_OCCUPIED);
	deliver("haneda-A", "osd", "'data':{'wind_speed':NaN}");
	assert_named("no JSON");
}

TEST(an_empty_dock_that_is_dated_ahead_hides_no_aircraft)
{
	begin(true);
	now += 2500;
	deliver_only("kansai-A", "osd", "'data':{'drone_in_dock':0}");
	now -= 2500;

	deliver("kansai-A", "osd", "'data':{'drone_in_dock':1}");
	assert_int_equal(pad_of(KANSAI).is, PAD_UNKNOWN);
}

TEST(an_unknown_status_ends_no_task)
{
	begin_crossing();
	deliver("kansai-A", "events", PROGRESS("0", "'new'"));
	ports.list[KANSAI].task.was_held = true;
	WAIT_UNTIL(pad_of(KANSAI).is == PAD_EMPTY);
	assert_string_equal(pad_of(KANSAI).ready.aircraft, "JA01");
}

TEST(another_ports_dock_makes_no_pad_unknown)
{
	begin(true);
	deliver("kansai-A", "osd", "'data':{'latitude':'north'}");
	deliver("kansai-A", "events", PROGRESS("0", "'new'"));
	assert_int_equal(pad_of(HANEDA).is, PAD_OCCUPIED);
}

TEST(a_failure_without_a_code)
{
	begin(true);
	clear(HANEDA);
	WAIT_UNTIL(ports.list[HANEDA].task.step == DOCK_STARTS);
	ports.list[HANEDA].task = (struct dock_task){0};
	deliver("haneda-A", "events", PROGRESS("0", "'rejected'"));
	wait_refusal(HANEDA, "the dock refuses");
}
