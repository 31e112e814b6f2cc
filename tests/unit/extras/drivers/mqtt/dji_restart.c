/* tests/unit/extras/drivers/mqtt/dji_restart.c -- a DJI dock's controller
 * restarts while the nodes are down, and an aircraft is on its way. */
/* test: short sanitized arm64 needs=mqtt  links=perch_memory_broker */
#include "mqtt_fixture.h"
#include "unit/controller/scratch_data.h"

#define CRAFT "1581f6q8d245pOOeks87"

static struct scratch_data data;
static bool has_take_off;
static struct simulated_port *const dock = &ports.list[HANEDA];

static void clean_up(void)
{
	finish();
	has_take_off = false;
	sides[HANEDA].data = sides[KANSAI].data = NULL;
	scratch_data_remove(&data);
}

AROUND_EACH(nothing, clean_up);

static void wait_step(enum dock_step step)
{
	for (time_ms end = now + 3 * MINUTE; dock->task.step != step;) {
		assert_true(now < end);
		advance(STEP_MS);
	}
}

static void start_in_service(size_t side)
{
	start(side);
	driver->timetable(sides[side].device, flight, 2);
	driver->destination(sides[side].device, 0, &flight[1]);
}

/* The aircraft leaves haneda, and will come back to the same dock. */
static void begin_round_trip(void)
{
	scratch_data_open(&data);
	sides[HANEDA].data = &data.directory;
	begin(true);
	ports.is_real_time = true;
	snprintf(flight[1].port, sizeof(flight[1].port), "haneda");
	driver->timetable(sides[HANEDA].device, flight, 2);
	driver->destination(sides[HANEDA].device, 0, &flight[1]);
	stop(KANSAI);
}

static void begin_flight(void)
{
	begin_round_trip();
	take_off();
	wait_step(DOCK_FLIES);
	advance(3000);
}

/* Return false if the new process has no reason to open its driver. */
static bool restart_with_clock(size_t index, time_ms clock)
{
	struct port_side *side = &sides[index];

	kill_side(index);
	forget_sent();
	configure(index);
	side->setup.has_take_off = has_take_off;
	if (driver->open_to_hold(side->device, &side->setup, clock))
		return true;
	free(side->device);
	side->device = NULL;
	return false;
}

static bool restart_without_nodes(void)
{
	return restart_with_clock(HANEDA, now);
}

static void assert_hovers(size_t side)
{
	advance(4 * MINUTE);
	assert_true(ports.list[side].task.is_held);
	assert_string_equal(ports.list[side].aircraft, "");
}

static struct movement clear_landing(size_t side)
{
	struct movement landing = movement_of(KANSAI, 3 * MINUTE);

	assert_int_equal(
		driver->clear_arrival(sides[side].device, 0, &landing), ERR_OK);
	return landing;
}

static void report_low_battery(void)
{
	memory_broker_deliver("thing/product/" CRAFT "/state",
		"{\"data\":{\"mode_code_reason\":1}}", false);
}

TEST(the_aircraft_hovers_until_the_controller_is_in_service)
{
	begin_flight();
	assert_true(restart_without_nodes());
	assert_hovers(HANEDA);
	assert_int_equal(count_sent("/services", ""),
		count_sent("/services", "return_home_cancel"));

	stop(HANEDA);
	start_in_service(HANEDA);
	advance(5000);
	clear_landing(HANEDA);
	wait_step(DOCK_IDLE);
	WAIT_UNTIL(pad_of(HANEDA).is == PAD_OCCUPIED);

	advance(5000);
	assert_false(restart_without_nodes());
}

TEST(a_restart_right_after_the_command_to_start)
{
	for (size_t side = HANEDA; side <= KANSAI; side++) {
		if (side == HANEDA) {
			begin_round_trip();
		} else {
			clean_up();
			scratch_data_open(&data);
			sides[KANSAI].data = &data.directory;
			begin(true);
		}

		clear(HANEDA);
		WAIT_UNTIL(count_sent(side == HANEDA ? "haneda-A/services"
						     : "kansai-A/services",
				   "flighttask_execute") > 0);
		/* A dock that gets no route starts no aircraft. */
		WAIT_UNTIL(
			count_sent("haneda-A/requests_reply", "\"file\"") > 0);
		advance(STEP_MS);
		assert_true(restart_with_clock(side, now));
		assert_hovers(side);
	}
}

TEST(a_wrong_clock_holds_the_aircraft_too)
{
	static const time_ms errors[] = {-5000, -120 * MINUTE, 120 * MINUTE};

	for (size_t i = 0; i < 3; i++) {
		if (i > 0)
			clean_up();
		begin_flight();
		assert_true(restart_with_clock(HANEDA, now + errors[i]));
		for (time_ms end = now + 4 * MINUTE; now < end;) {
			ports_step(&ports, now += STEP_MS);
			driver->poll(sides[HANEDA].device, now + errors[i]);
		}
		assert_true(dock->task.is_held);
	}
}

/* Somebody runs --try, or a standby starts and dies. */
TEST(a_passing_claim_does_not_end_the_hold)
{
	begin_flight();
	assert_true(restart_without_nodes());
	advance(4000);
	start(RIVAL);
	advance(1500);
	kill_side(RIVAL);
	assert_hovers(HANEDA);
}

TEST(a_return_for_a_low_battery_that_began_before_the_restart_goes_on)
{
	begin_flight();
	kill_side(HANEDA);
	wait_step(DOCK_RETURNS);
	assert_true(restart_without_nodes());

	for (time_ms end = now + 2 * MINUTE; dock->task.step == DOCK_RETURNS;) {
		char osd[200];

		assert_true(now < end);
		snprintf(osd, sizeof(osd),
			"{\"timestamp\":%lld,\"data\":{\"mode_code\":9,"
			"\"battery\":{\"capacity_percent\":19,"
			"\"return_home_power\":20}}}",
			(long long)now);
		memory_broker_deliver(
			"thing/product/" CRAFT "/osd", osd, false);
		advance(STEP_MS);
	}
	wait_step(DOCK_IDLE);
	assert_int_equal(count_sent("/services", "return_home_cancel"), 0);
}

TEST(a_computer_that_expects_no_aircraft_opens_no_driver)
{
	begin_flight();
	sides[HANEDA].data = NULL;
	assert_false(restart_without_nodes());
	assert_int_equal(sent_count, 0);
}

TEST(a_new_disk_holds_the_aircraft_unless_another_controller_may_serve)
{
	struct port_side *side = &sides[HANEDA];

	for (int is_shared = 0; is_shared <= 1; is_shared++) {
		if (is_shared)
			clean_up();
		begin_flight();
		/* The test's broker retains messages while it has a client. */
		start(KANSAI);
		side->data = NULL;
		kill_side(HANEDA);
		forget_sent();
		configure(HANEDA);
		side->setup.is_shared = is_shared;
		assert_true(
			driver->open_to_watch(side->device, &side->setup, now));

		advance(4 * MINUTE);
		assert_int_equal(dock->task.is_held, !is_shared);
		assert_int_equal(
			count_sent("device/haneda-A", "") == 0, is_shared);
	}
}

TEST(a_low_battery_is_called_in_unless_the_pad_was_stopped)
{
	for (int is_stopped = 0; is_stopped <= 1; is_stopped++) {
		if (is_stopped)
			clean_up();
		begin_flight();
		driver->bar(sides[HANEDA].device, 0, is_stopped);
		advance(STEP_MS);
		assert_true(restart_without_nodes());
		wait_step(DOCK_RETURNS);
		advance(10000);
		assert_true(dock->task.is_held);

		report_low_battery();
		advance(5000);
		assert_int_equal(dock->task.is_held, is_stopped);
	}
}

TEST(a_cleared_descent_goes_on_until_the_stop_button_is_pressed)
{
	begin_flight();
	struct movement landing = clear_landing(HANEDA);
	wait_step(DOCK_LANDS);
	assert_true(restart_without_nodes());
	driver->resume(sides[HANEDA].device, 0, &landing);
	advance(5000);
	assert_int_equal(count_sent("/services", ""), 0);

	memory_broker_deliver("perch/device/haneda-A/stop", "1", false);
	advance(STEP_MS);
	assert_int_equal(count_sent("/services", "return_home_cancel"), 1);
}

/* Restart while the dock opens its cover for a flight to kansai. */
static void restart_in_a_start(void)
{
	scratch_data_open(&data);
	sides[HANEDA].data = &data.directory;
	begin(true);
	ports.is_real_time = true;
	struct movement start = movement_of(HANEDA, MINUTE);

	clear(HANEDA);
	WAIT_UNTIL(dock->task.has_file);
	dock->task.since = now + 10000;
	has_take_off = true;
	assert_true(restart_without_nodes());
	driver->resume(sides[HANEDA].device, 0, &start);
}

TEST(a_start_goes_on_unless_the_stop_button_is_pressed)
{
	for (int presses = 0; presses <= 1; presses++) {
		if (presses)
			clean_up();
		restart_in_a_start();
		advance(4000);
		assert_int_equal(count_sent("haneda-A/services", ""), 0);

		if (presses)
			memory_broker_deliver(
				"perch/device/haneda-A/stop", "1", false);
		advance(2000);
		assert_int_equal(
			count_sent("haneda-A/services", "flighttask_stop"),
			presses);
		advance(MINUTE);
		assert_int_equal(
			pad_of(HANEDA).is, presses ? PAD_OCCUPIED : PAD_EMPTY);
	}
}

/* The order to depart is still open, although the aircraft has left. */
TEST(a_press_after_the_start_holds_the_returning_aircraft)
{
	begin_flight();
	struct movement start = movement_of(HANEDA, 0);

	assert_true(restart_without_nodes());
	driver->resume(sides[HANEDA].device, 0, &start);
	memory_broker_deliver("perch/device/haneda-A/stop", "1", false);
	assert_hovers(HANEDA);
	assert_int_equal(count_sent("/services", ""),
		count_sent("/services", "return_home_cancel"));
}

/* A claim of the restarted process would withdraw the standby's landing. */
TEST(a_standby_in_service_is_not_disturbed)
{
	begin_flight();
	kill_side(HANEDA);
	start_in_service(RIVAL);
	advance(5000);
	clear_landing(RIVAL);

	assert_true(restart_without_nodes());
	while (pad_of(RIVAL).is == PAD_EMPTY && dock->aircraft[0] == '\0') {
		assert_false(pad_of(RIVAL).has_rival);
		assert_false(dock->task.is_held);
		advance(STEP_MS);
	}
	WAIT_UNTIL(pad_of(RIVAL).is == PAD_OCCUPIED);
}

TEST(a_standby_that_comes_later_gets_the_dock)
{
	begin_flight();
	assert_true(restart_without_nodes());
	wait_step(DOCK_RETURNS);
	advance(10000);

	start_in_service(RIVAL);
	advance(10000);
	assert_true(dock->task.is_held);
	clear_landing(RIVAL);
	wait_step(DOCK_IDLE);
	WAIT_UNTIL(pad_of(RIVAL).is == PAD_OCCUPIED);
}

/* Somebody runs --try, which makes the pad unknown. */
TEST(a_stop_ends_a_start_in_spite_of_a_rival)
{
	begin_round_trip();
	clear(HANEDA);
	WAIT_UNTIL(dock->task.has_file);
	dock->task.since = now + 10000;
	start(RIVAL);
	advance(4000);

	(void)driver->abort(sides[HANEDA].device, 0);
	driver->bar(sides[HANEDA].device, 0, true);
	advance(2000);
	assert_int_equal(count_sent("/services", "flighttask_stop"), 1);
	assert_stays();
}

TEST(a_rival_at_the_lift_off_prevents_no_hold)
{
	begin_round_trip();
	clear(HANEDA);
	wait_step(DOCK_FLIES);
	start(RIVAL);
	advance(10000);

	driver->bar(sides[HANEDA].device, 0, true);
	assert_hovers(HANEDA);
}

/* ---- flights without a landing on the ledger ---- */

static void book_no_landing(void)
{
	flight[0].has_pair = false;
	driver->timetable(sides[HANEDA].device, flight, 1);
	driver->destination(sides[HANEDA].device, 0, NULL);
}

static void begin_unbooked(bool is_stopped)
{
	begin_round_trip();
	book_no_landing();
	take_off();
	driver->bar(sides[HANEDA].device, 0, is_stopped);
	advance(3000);
	forget_sent();
}

static void assert_comes_in(void)
{
	wait_step(DOCK_IDLE);
	WAIT_UNTIL(pad_of(HANEDA).is == PAD_OCCUPIED);
	assert_string_equal(pad_of(HANEDA).refusal, "");
}

TEST(an_unbooked_return_to_an_open_pad_gets_no_command)
{
	begin_unbooked(false);
	assert_comes_in();
	assert_int_equal(count_sent("/services", ""), 0);

	advance(5000);
	assert_false(restart_without_nodes());

	clean_up();
	begin_unbooked(false);
	assert_true(restart_without_nodes());
	assert_comes_in();
	assert_int_equal(count_sent("/services", ""), 0);
}

TEST(an_unbooked_return_hovers_until_the_stop_is_released)
{
	for (int is_silent = 0; is_silent <= 1; is_silent++) {
		if (is_silent)
			clean_up();
		begin_unbooked(true);
		lost = is_silent ? CRAFT "/osd" : NULL;
		assert_hovers(HANEDA);

		driver->bar(sides[HANEDA].device, 0, false);
		assert_comes_in();
		assert_int_equal(count_sent("/services", ""), 2);
	}
}

TEST(an_unbooked_return_with_a_low_battery_is_not_held)
{
	begin_unbooked(true);
	dock->task.since = now - MINUTE;
	report_low_battery();
	assert_comes_in();
	assert_int_equal(count_sent("/services", ""), 0);
}

TEST(the_hold_of_an_unbooked_return_outlasts_restarts)
{
	begin_unbooked(true);
	assert_true(restart_without_nodes());
	assert_hovers(HANEDA);

	for (int is_stopped = 1; is_stopped >= 0; is_stopped--) {
		kill_side(HANEDA);
		forget_sent();
		start(HANEDA);
		book_no_landing();
		driver->bar(sides[HANEDA].device, 0, is_stopped);
		advance(15000);
		assert_int_equal(dock->task.is_held, is_stopped);
	}
	assert_comes_in();
}

TEST(an_unbooked_return_is_not_called_in_without_the_claim)
{
	begin_unbooked(true);
	assert_hovers(HANEDA);
	start(RIVAL);
	advance(3000);
	driver->bar(sides[HANEDA].device, 0, false);
	advance(10000);
	assert_true(dock->task.is_held);

	kill_side(RIVAL);
	assert_comes_in();
}

TEST(a_landing_that_is_booked_during_the_hold_needs_its_clearance)
{
	begin_unbooked(true);
	assert_hovers(HANEDA);
	flight[1].has_pair = false;
	driver->timetable(sides[HANEDA].device, flight, 2);
	driver->bar(sides[HANEDA].device, 0, false);
	advance(10000);
	assert_true(dock->task.is_held);

	clear_landing(HANEDA);
	assert_comes_in();
}
