/* tests/unit/extras/drivers/port_driver.c -- the pad driver gets the timetable
 * again and again, although the controller reads it only after a change. */
/* test: short sanitized arm64 */
#include "unit/port/port_fixture.h"

#include <sys/wait.h>

#include "controller/controller.h"
#include "port/core/query.h"
#include "drivers/mavlink/mavlink_send.h"
#include "unit/fixtures/directory.h"

static struct controller controller;
static struct driver driver; /* `mavlink`, with counted timetables */
static size_t timetables, last_count;

static void count_timetable(
	void *device, const struct perch_reservation *list, size_t count)
{
	timetables++;
	last_count = count;
	driver_find("mavlink")->timetable(device, list, count);
}

static void run(time_ms how_long)
{
	for (time_ms end = world.elapsed + how_long; world.elapsed < end;) {
		world.elapsed += STEP_MS;
		controller_measure(&controller, &port, clocks(), &actions);
		record_actions();
		answer_queries();

		if (take(PORT_ADD_PADS))
			controller_carry_out(
				&controller, &port, &world.last[PORT_ADD_PADS]);
		if (take(PORT_PASS_TIMETABLE))
			controller_carry_out(&controller, &port,
				&world.last[PORT_PASS_TIMETABLE]);
	}
}

/* The driver lists the aircraft JA01, which sends nothing. */
static void start_process(void)
{
	static struct setting settings[16];
	static struct options options = {
		.program = "unit_port_driver", .settings = settings};
	char why[ORDERS_WHY];

	driver = *driver_find("mavlink");
	driver.timetable = count_timetable;
	for (size_t i = 0; driver.settings[i].name != NULL; i++) {
		settings[i] = driver.settings[i];
		if (strcmp(settings[i].name, "mavlink-listen") == 0)
			settings[i].value = "127.0.0.1:0";
		if (strcmp(settings[i].name, "mavlink-vehicles") == 0)
			settings[i].value = "1:JA01";
	}

	controller = (struct controller){.driver = &driver,
		.setup = {.port = "haneda", .options = &options}};
	assert_int_equal(
		orders_open(&controller.orders, NULL, "haneda", why), ERR_OK);
	world.config.takes_timetable = true;
	port_end(&port);
	port_start(&port, &world.config, clocks());
}

static void start_controller(void)
{
	start_process();
	run(2 * STEP_MS);
	set_feed(PERCH_OK);
	run(20 * SECOND);
	assert_true(port.is_synced);
}

static size_t timetables_in(time_ms how_long)
{
	timetables = 0;
	run(how_long);
	return timetables;
}

TEST(a_current_timetable_comes_every_second_without_a_read)
{
	for (time_ms after = MINUTE; after <= HOUR; after += HOUR - MINUTE) {
		set_up();
		book(after);
		start_controller();
		size_t reads = world.counts[PORT_READ_TIMETABLE];

		assert_int_equal(timetables_in(20 * SECOND), 20);
		assert_int_equal(last_count, 1);
		assert_int_equal(world.counts[PORT_READ_TIMETABLE], reads);
		controller_close(&controller);
	}
}

TEST(the_repeated_timetable_is_the_last_proved_one)
{
	start_controller();
	book(HOUR);
	add_blocks(1);
	run(10 * SECOND);

	world.count = 0; /* the reader's list is being overwritten */
	assert_int_equal(timetables_in(SECOND), 1);
	assert_int_equal(last_count, 1);
	controller_close(&controller);
}

TEST(the_driver_gets_each_change_of_a_position)
{
	struct perch_pad *pad = world.record.pads;

	pad->position_count = 1;
	*pad->position = (struct perch_pad_position){35.5, 139};
	start_controller();
	const struct fleet_pad *known =
		((struct mav *)controller.device)->lookout.fleet.pads;
	assert_int_equal(known->position.latitude, 355000000);

	pad->position->latitude = 35.501;
	add_blocks(1);
	run(10 * SECOND);
	assert_int_equal(known->position.latitude, 355010000);

	pad->position_count = 0;
	add_blocks(1);
	run(10 * SECOND);
	assert_false(known->has_position);
	controller_close(&controller);
}

TEST(the_driver_gets_the_ledgers_doubts)
{
	struct perch_pad *pad = world.record.pads;

	/* An unusable pad alone is no sign of an aircraft. */
	pad->unusable[0] = 'x';
	start_controller();
	assert_int_equal(controller.states[0].is, PAD_EMPTY);

	pad->doubts_count = 1;
	*pad->doubts = (struct perch_doubt){"JA01", true_time() - SECOND};
	add_blocks(1);
	run(10 * SECOND);
	assert_int_equal(controller.states[0].is, PAD_UNKNOWN);

	/* The last empty measurement is newer than the doubt, but the driver
	 * had not read that. */
	assert_int_equal(port.core.pads[0].pending.tx.kind, CORE_TX_NONE);
	controller_close(&controller);
}

TEST(no_timetable_comes_while_the_view_is_not_current)
{
	for (int has_nodes = 0; has_nodes <= 1; has_nodes++) {
		set_up();
		start_controller();
		world.silent_voters = has_nodes ? 0 : ALL;
		world.is_evaluator_silent = has_nodes;
		add_blocks(1);
		run(10 * SECOND);
		assert_int_equal(timetables_in(10 * SECOND), 0);

		world.silent_voters = 0;
		world.is_evaluator_silent = false;
		run(10 * SECOND);
		assert_int_equal(timetables_in(10 * SECOND), 10);
		controller_close(&controller);
	}
}

/* A silent aircraft is in the air. From the start of its slot, it may have
 * landed unseen. No block marks that moment. */
TEST(a_slot_that_begins_after_the_last_read_makes_its_pad_unknown)
{
	static const char aircraft[][5] = {"JA01", "JA99"}; /* one is listed */

	for (size_t i = 0; i < 2; i++) {
		set_up();
		struct perch_reservation *landing = book(2 * MINUTE);

		memcpy(landing->aircraft, aircraft[i], sizeof(aircraft[i]));
		landing->flags = PERCH_AIRBORNE;
		start_controller();
		size_t reads = world.counts[PORT_READ_TIMETABLE];

		run(landing->start - true_time() - SECOND);
		assert_int_equal(controller.states[0].is, PAD_EMPTY);
		run(3 * SECOND);
		assert_int_equal(controller.states[0].is, PAD_UNKNOWN);
		assert_int_equal(world.counts[PORT_READ_TIMETABLE], reads);
		controller_close(&controller);
	}
}

/* ---- a driver that only holds an aircraft; see also dji_restart.c ---- */

static size_t holder_polls, holder_aborts;
static bool is_pressed, has_take_off;

static bool open_to_hold(
	void *device, const struct driver_setup *setup, time_ms now)
{
	(void)device, (void)now;
	has_take_off = setup->has_take_off;
	return true;
}

static void poll_any(void *device, time_ms now)
{
	if (device == controller.holder)
		holder_polls++;
	else
		driver_find("mavlink")->poll(device, now);
}

static void pad_state_any(const void *device, size_t pad, struct pad_state *out)
{
	if (device == controller.holder)
		*out = (struct pad_state){.is_stop_pressed = is_pressed};
	else
		driver_find("mavlink")->pad_state(device, pad, out);
}

static void end_any(void *device)
{
	if (device != controller.holder)
		driver_find("mavlink")->end(device);
}

static enum err abort_any(void *device, size_t pad)
{
	if (device != controller.holder)
		return driver_find("mavlink")->abort(device, pad);
	holder_aborts++;
	return ERR_OK;
}

static void add_no_pads(
	void *device, const struct driver_setup *setup, time_ms now)
{
	(void)device, (void)setup, (void)now;
}

/* The holder is a stub, and the device in service is real. */
static void stub_holder(void)
{
	driver.poll = poll_any;
	driver.pad_state = pad_state_any;
	driver.abort = abort_any;
	driver.add_pads = add_no_pads;
	driver.end = end_any;
	holder_polls = holder_aborts = 0;
}

static void start_holding(bool was_replaced)
{
	world.config.was_replaced = was_replaced;
	world.silent_voters = ALL;
	start_process();
	driver.open_to_hold = open_to_hold;
	stub_holder();
	controller.orders.journal.pads[0] = (struct journal_pad){"A"};
	controller_open_to_hold(&controller, &port);
}

TEST(the_driver_holds_from_the_start_until_the_lease_comes)
{
	start_holding(false);
	run(MINUTE);
	assert_null(controller.device);
	assert_int_equal(holder_polls, MINUTE / STEP_MS);

	world.silent_voters = 0;
	set_feed(PERCH_OK);
	run(20 * SECOND);
	assert_non_null(controller.device);
	assert_null(controller.holder);
	controller_close(&controller);
}

TEST(a_press_while_the_driver_holds_stops_the_pad_later)
{
	start_holding(false);
	run(SECOND);
	assert_int_equal(holder_aborts, 0);
	is_pressed = true;
	run(SECOND);
	assert_int_equal(holder_aborts, 1);
	is_pressed = false;
	run(MINUTE);

	world.silent_voters = 0;
	set_feed(PERCH_OK);
	run(20 * SECOND);
	assert_non_null(controller.device);
	assert_true(core_is_stopped(&port.core, 0));
	controller_close(&controller);
}

TEST(the_driver_learns_of_an_open_order_to_depart)
{
	struct interlock_record *record = &controller.orders.interlock.record;

	start_holding(false);
	assert_false(has_take_off);
	controller_close(&controller);

	record->orders[record->count++] = (struct interlock_order){
		.pad = "A", .movement = {.aircraft = "JA01"}};
	driver.resume = NULL;
	controller_open_to_hold(&controller, &port);
	assert_true(has_take_off);
	controller_close(&controller);
}

TEST(a_controller_that_was_replaced_holds_nothing)
{
	start_holding(true);
	assert_null(controller.holder);
}

/* ---- a driver that only reads the stop buttons; see also pads_stop.c ---- */

static bool is_shared;

static bool open_to_watch(
	void *device, const struct driver_setup *setup, time_ms now)
{
	(void)device, (void)now;
	assert_null(setup->data);
	is_shared = setup->is_shared;
	return true;
}

static void start_watching_pad(const char *name)
{
	world.silent_voters = ALL;
	start_process();
	driver.open_to_watch = open_to_watch;
	stub_holder();
	snprintf(controller.orders.journal.pads[0].name, DRIVER_NAME_SIZE, "%s",
		name);
	run(CONTROLLER_WATCH_MS + SECOND);
}

static void start_watching(void)
{
	start_watching_pad("A");
}

static void reach_nodes(void)
{
	world.silent_voters = 0;
	set_feed(PERCH_OK);
	for (int i = 0; controller.device == NULL; i++) {
		assert_true(i < 20 * SECOND / STEP_MS);
		run(STEP_MS);
	}
}

static void press_briefly(void)
{
	is_pressed = true;
	run(STEP_MS);
	is_pressed = false;
}

TEST(a_press_at_a_pad_whose_name_is_unknown_stops_the_pad_later)
{
	for (int is_pushed = 0; is_pushed <= 1; is_pushed++) {
		set_up();
		world.is_evaluator_silent = true;
		start_watching_pad("");
		if (is_pushed)
			press_briefly();
		run(MINUTE);
		assert_string_equal(core_journal(&port.core, 0)->name, "");

		world.is_evaluator_silent = false;
		reach_nodes();
		assert_int_equal(core_is_stopped(&port.core, 0), is_pushed);
		/* A pad that the port gets later is not stopped. */
		assert_false(
			core_is_stopped(&port.core, port.core.port.pads_count));
		controller_close(&controller);
	}
}

static void keep_watching(void *device)
{
	(void)device;
}

TEST(the_buttons_are_read_while_the_driver_enters_and_leaves_service)
{
	start_watching();
	driver.keep_watching = keep_watching;
	reach_nodes();
	press_briefly();
	assert_true(core_is_stopped(&port.core, 0));
	run(CONTROLLER_OVERLAP_MS);
	assert_null(controller.holder);

	void *device = controller.device;
	controller_leave(&controller, &port);
	assert_ptr_equal(controller.holder, device);
	assert_true(controller.is_shared);
	driver.end = driver_find("mavlink")->end;
	controller_close(&controller);
}

TEST(a_waiting_standby_reads_the_program_of_the_buttons)
{
	static struct setting settings[] = {
		{.name = "buttons", .value = "echo A stop"}, {0}};
	static const struct options options = {
		.program = "unit_port_driver", .settings = settings};
	siginfo_t ended;

	world.config.is_second = world.config.is_standby = true;
	world.silent_voters = ALL;
	start_process();
	buttons_open(&controller.buttons,
		&(struct driver_setup){.options = &options});
	assert_int_equal(waitid(P_PID, (id_t)controller.buttons.child.pid,
				 &ended, WEXITED | WNOWAIT),
		0);
	run(STEP_MS);
	assert_true(core_is_stopped(&port.core, 0));
	buttons_close(&controller.buttons);
}

TEST(a_press_before_the_nodes_are_reached_stops_the_pad_later)
{
	start_watching();
	is_pressed = true;
	run(SECOND);
	is_pressed = false;
	run(MINUTE);

	world.silent_voters = 0;
	set_feed(PERCH_OK);
	run(20 * SECOND);
	assert_non_null(controller.device);
	assert_null(controller.holder);
	assert_true(core_is_stopped(&port.core, 0));
	controller_close(&controller);
}

/* A MAVLink port has no device with a button. */
TEST(each_driver_reads_its_buttons_without_the_lease)
{
	for (size_t i = 0; drivers[i] != NULL; i++)
		assert_true(drivers[i] == driver_find("mavlink") ||
			    drivers[i]->open_to_watch != NULL);
}

TEST(the_driver_learns_that_another_controller_may_be_in_service)
{
	for (int i = 0; i < 3; i++) {
		set_up();
		world.config.is_standby = i == 1;
		world.config.was_replaced = i == 2;
		start_watching();
		assert_int_equal(is_shared, i > 0);
		controller_close(&controller);
	}
}

TEST(a_waiting_standby_reads_the_buttons)
{
	world.config.is_second = world.config.is_standby = true;
	start_watching();
	is_pressed = true;
	run(SECOND);
	is_pressed = false;
	assert_true(core_is_stopped(&port.core, 0));
	controller_close(&controller);
}

TEST(a_second_controller_reads_no_button)
{
	world.config.is_second = true;
	start_watching();
	assert_null(controller.holder);
}
