/* tests/unit/controller/dji_restart.c -- a DJI dock's controller restarts while
 * the nodes are down, and an aircraft is on its way. */
/* test: short sanitized arm64 needs=mqtt  links=perch_memory_broker */
#include "mqtt_fixture.h"
#include "scratch_data.h"

#define CRAFT "1581f6q8d245pOOeks87"

static struct scratch_data data;
static struct simulated_port *const dock = &ports.list[HANEDA];

static void clean_up(void)
{
	finish();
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
static void begin_flight(void)
{
	scratch_data_open(&data);
	sides[HANEDA].data = &data.directory;
	begin(true);
	ports.is_real_time = true;
	snprintf(flight[1].port, sizeof(flight[1].port), "haneda");
	driver->timetable(sides[HANEDA].device, flight, 2);
	driver->destination(sides[HANEDA].device, 0, &flight[1]);
	stop(KANSAI);

	take_off();
	wait_step(DOCK_FLIES);
	advance(3000);
}

/* Return false if the new process has no reason to open its driver. */
static bool restart_without_nodes(void)
{
	struct port_side *side = &sides[HANEDA];

	kill_side(HANEDA);
	forget_sent();
	configure(HANEDA);
	if (driver->open_to_hold(side->device, &side->setup, now))
		return true;
	free(side->device);
	side->device = NULL;
	return false;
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
	advance(4 * MINUTE);
	assert_true(dock->task.is_held);
	assert_string_equal(dock->aircraft, "");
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

TEST(a_computer_that_expects_no_aircraft_opens_no_driver)
{
	begin_flight();
	sides[HANEDA].data = NULL;
	assert_false(restart_without_nodes());
	assert_int_equal(sent_count, 0);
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
