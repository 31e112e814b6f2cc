/* tests/unit/extras/drivers/mqtt/dji.c -- flights of DJI's docks with the pad
 * driver `mqtt`, and what a dock does when something goes wrong. unit_mqtt has
 * the faults of brokers. */
/* test: short sanitized arm64 needs=mqtt  links=perch_memory_broker */
#include "mqtt_fixture.h"
#include "unit/controller/scratch_data.h"

#include "contract/readiness/lease_book.h"
#include "drivers/mqtt/dji_dock.h"

AROUND_EACH(nothing, finish);

TEST(from_dock_to_dock)
{
	begin(true);
	prepare(HANEDA);
	advance(MINUTE);
	assert_int_equal(count_sent("/services", ""), 0);
	take_off();
	assert_int_equal(driver->abort(sides[HANEDA].device, 0), ERR_OK);
	advance(MINUTE); /* without a clearance, it hovers */
	assert_int_equal(pad_of(KANSAI).is, PAD_EMPTY);
	land();
	advance(5000);
	assert_int_equal(count_sent("kansai-A/services", TAKE_OFF), 2);
	assert_int_equal(count_sent("haneda-A/services", ""), 3);
	assert_int_equal(count_sent("haneda-A/services", "flighttask_stop"), 1);
	assert_int_equal(
		count_sent("/events_reply", ""), count_sent("/events", ""));
	assert_int_equal(ports.list[HANEDA].pairing_at, 0);
	assert_int_equal(ports.list[KANSAI].pairing_at, 0);
}

static bool accepts(size_t side, const char *aircraft)
{
	struct lease_book book = {
		.state = READINESS_READY, .claim = LEASE_ASKS, .granted_at = 1};

	driver->list_aircraft(sides[side].device, &book.aircraft);
	return lease_book_read(&book, view_text(aircraft), 1).state ==
	       READINESS_READY;
}

TEST(only_an_aircraft_in_a_known_dock_may_start_towards_a_dock)
{
	begin(true);
	for (size_t side = HANEDA; side <= KANSAI; side++) {
		assert_true(accepts(side, "JA01"));
		assert_false(accepts(side, "JA02"));
	}

	take_off();
	land();
	assert_true(accepts(HANEDA, "JA01"));
}

TEST(a_guest_is_not_at_home)
{
	begin(true);
	assert_false(pad_of(HANEDA).is_home);

	for (size_t side = HANEDA; side <= KANSAI; side++) {
		struct dji *dji = ((struct mqtt *)sides[side].device)->own;

		cJSON_AddStringToObject(
			cJSON_AddObjectToObject(dji->settings, "homes"), "A",
			side == HANEDA ? "ja01" : "JA02");
	}
	advance(STEP_MS);
	assert_true(pad_of(HANEDA).is_home);

	take_off();
	land();
	assert_false(pad_of(KANSAI).is_home);
}

TEST(back_to_the_same_dock)
{
	struct movement landing;
	begin(true);
	snprintf(flight[1].port, sizeof(flight[1].port), "haneda");
	driver->timetable(sides[HANEDA].device, flight, 2);
	driver->destination(sides[HANEDA].device, 0, &flight[1]);
	stop(KANSAI);
	take_off();
	advance(MINUTE);
	assert_int_equal(pad_of(HANEDA).is, PAD_EMPTY);
	landing = movement_of(KANSAI, MINUTE);
	assert_int_equal(
		driver->clear_arrival(sides[HANEDA].device, 0, &landing),
		ERR_OK);
	WAIT_UNTIL(pad_of(HANEDA).is == PAD_OCCUPIED);
	assert_true(pad_of(HANEDA).by_air);
}

/* Another port's controller cannot start a task in this port's dock. */
TEST(a_dock_takes_only_the_ledgers_flights)
{
	begin(true);
	driver->timetable(sides[KANSAI].device, NULL, 0);
	clear(HANEDA);
	wait_refusal(HANEDA, "the landing dock takes no task; its pad may be "
			     "stopped or closed");
	assert_int_equal(count_sent("kansai-A/services", ""), 0);
	assert_int_equal(count_sent("/services", "flighttask_execute"), 0);
}

/* The take-off's controller sends a task that would start kansai's aircraft. */
static void send_false_task(const char *execute)
{
	char text[600];
	memory_broker_deliver("thing/product/haneda-A/services",
		"{\"tid\":\"1\",\"method\":\"flighttask_prepare\","
		"\"data\":{\"flight_id\":\"" TAKE_OFF "\"}}",
		false);
	snprintf(text, sizeof(text),
		"{'tid':'2','method':'flighttask_execute','data':{'flight_id':"
		"'" TAKE_OFF "'%s}}",
		execute);
	for (char *at = text; (at = strchr(at, '\'')) != NULL;)
		*at = '"';
	memory_broker_deliver("thing/product/haneda-A/services", text, false);
	advance(STEP_MS);
}

#define TWO_DOCKS(haneda, kansai, aircraft)                                    \
	",'multi_dock_task':{'dock_infos':[{'sn':'haneda-A','dock_type':"      \
	"'" haneda "'},{'sn':'kansai-A','dock_type':'" kansai "'}],"           \
	"'wireless_link_topo':{'center_node':{'sn':'" aircraft "'}}}"
#define RIGHT_TASK TWO_DOCKS("takeoff", "landing", "JA01")

TEST(another_port_starts_no_aircraft_here)
{
	begin(true);
	send_false_task("");
	send_false_task(TWO_DOCKS("landing", "takeoff", "JA01"));
	send_false_task(TWO_DOCKS("takeoff", "landing", "JA02"));
	send_false_task(RIGHT_TASK RIGHT_TASK);
	assert_int_equal(count_sent("kansai-A/services", "execute"), 0);
	send_false_task(RIGHT_TASK);
	assert_int_equal(count_sent("kansai-A/services", "execute"), 1);
	ports_put(&ports, &ports.list[KANSAI], "JA01");
	advance(STEP_MS);
	forget_sent();
	send_false_task(RIGHT_TASK);
	assert_int_equal(count_sent("kansai-A/services", ""), 0);
}

/* A third port's dock claims the flight, with a route of its own. */
static void send_third_prepare(void)
{
	char state[200];

	snprintf(state, sizeof(state),
		"{\"data\":{\"rtcm_info\":{\"host\":\"localhost\",\"port\":%d,"
		"\"mount_point\":\"M\",\"source_type\":3}}}",
		ports.list[KANSAI].rtk_port);
	memory_broker_deliver("thing/product/itami-A/state", state, false);
	memory_broker_deliver("thing/product/itami-A/services",
		"{\"tid\":\"3\",\"method\":\"flighttask_prepare\",\"data\":{"
		"\"flight_id\":\"" TAKE_OFF "\",\"task_type\":2,"
		"\"rth_altitude\":50,\"ready_conditions\":{"
		"\"battery_capacity\":50},\"file\":{\"url\":\"false.kmz\","
		"\"fingerprint\":\"0\"}}}",
		false);
}

TEST(a_third_docks_prepare_blocks_no_take_off)
{
	begin(true);
	send_third_prepare();
	advance(1000);
	assert_string_equal(ports.list[KANSAI].task.url, "");

	clear(HANEDA);
	for (time_ms end = now + SOON_MS; pad_of(HANEDA).is != PAD_EMPTY;) {
		assert_true(now < end);
		send_third_prepare();
		advance(STEP_MS);
	}
	assert_string_equal(
		ports.list[KANSAI].task.url, ports.list[HANEDA].task.url);
	land();
}

TEST(a_third_docks_task_blocks_no_take_off)
{
	begin(true);
	send_third_prepare();
	advance(1000);
	memory_broker_deliver("thing/product/itami-A/services",
		"{\"tid\":\"4\",\"method\":\"flighttask_execute\",\"data\":{"
		"\"flight_id\":\"" TAKE_OFF "\",\"multi_dock_task\":{"
		"\"dock_infos\":[{\"sn\":\"itami-A\",\"dock_type\":\"takeoff\"}"
		","
		"{\"sn\":\"kansai-A\",\"dock_type\":\"landing\"}],"
		"\"wireless_link_topo\":{\"center_node\":{\"sn\":\"JA01\"}}}}}",
		false);
	advance(1000);

	take_off();
	land();
	assert_int_equal(count_sent("kansai-A/services", "false.kmz"), 0);
	assert_int_equal(count_sent("kansai-A/services", "itami-A"), 0);
}

/* kansai has only the take-off of an earlier flight, from the third dock. */
static void begin_without_origin(void)
{
	begin(true);
	driver->origin(sides[KANSAI].device, 0,
		&(struct perch_reservation){
			.id = {{9}}, .port = "itami", .pad = "A"});
	send_third_prepare();
	clear(HANEDA);
}

/* The clearance makes the pair, and kansai learns both after the task. */
TEST(a_late_origin_delays_no_task)
{
	for (time_ms late = 500; late < DIALECT_ANSWER_MS; late += 1000) {
		if (late > 500)
			finish();
		begin_without_origin();
		flight[1].has_pair = false;
		driver->timetable(sides[KANSAI].device, &flight[1], 1);
		advance(300);
		flight[1].has_pair = true;
		driver->timetable(sides[KANSAI].device, &flight[1], 1);
		advance(late - 300);
		assert_int_equal(count_sent("kansai-A/services", ""), 0);

		driver->origin(sides[KANSAI].device, 0, &flight[0]);
		advance(STEP_MS);
		assert_int_equal(
			count_sent("kansai-A/services", "kansai.kmz"), 1);
		WAIT_UNTIL(pad_of(HANEDA).is == PAD_EMPTY);
		land();
		assert_string_equal(pad_of(KANSAI).refusal, "");
		assert_int_equal(
			count_sent("kansai-A/services", "false.kmz"), 0);
	}
}

/* The order comes before the timetable that shows the clearance's pair. */
TEST(no_route_is_chosen_from_an_older_timetable)
{
	struct perch_reservation older;

	begin(true);
	older = flight[0];
	older.state = PERCH_CONFIRMED;
	older.has_pair = false;
	driver->timetable(sides[HANEDA].device, &older, 1);
	driver->destination(sides[HANEDA].device, 0, NULL);
	clear(HANEDA);
	advance(1000);
	assert_int_equal(count_sent("/services", ""), 0);

	driver->timetable(sides[HANEDA].device, flight, 1);
	driver->destination(sides[HANEDA].device, 0, &flight[1]);
	WAIT_UNTIL(pad_of(HANEDA).is == PAD_EMPTY);
	land();
}

TEST(a_missing_origin_is_named)
{
	begin_without_origin();
	wait_refusal(KANSAI,
		"the flight's take-off cannot be read; check the evaluator");
	wait_refusal(HANEDA, "the landing dock takes no task; its pad may be "
			     "stopped or closed");

	/* The sender has withdrawn the task. */
	driver->origin(sides[KANSAI].device, 0, &flight[0]);
	WAIT_UNTIL(pad_of(KANSAI).refusal[0] == '\0');
	assert_int_equal(count_sent("kansai-A/services", ""), 0);
}

TEST(another_pad_of_the_port_is_not_the_origin)
{
	begin(true);
	flight[0].pad[0] = 'B';
	driver->origin(sides[KANSAI].device, 0, &flight[0]);
	send_false_task(RIGHT_TASK);
	assert_int_equal(count_sent("kansai-A/services", ""), 0);
}

/* The dock has begun the task, and its measurements do not show that yet. */
TEST(a_third_dock_takes_over_no_task)
{
	begin(true);
	clear(HANEDA);
	WAIT_UNTIL(count_sent("kansai-A/services", "flighttask_execute") > 0);
	lost = "kansai-A/osd";
	send_third_prepare();
	advance(1000);
	assert_int_equal(count_sent("kansai-A/services", "false.kmz"), 0);
}

TEST(a_landing_takes_no_other_reservations_time)
{
	struct perch_reservation both[2];
	begin(true);
	both[0] = both[1] = flight[1];
	both[0].has_pair = false;
	driver->timetable(sides[KANSAI].device, both, 2);
	send_false_task(RIGHT_TASK);
	both[1].start += 120 * MINUTE;
	driver->timetable(sides[KANSAI].device, &both[1], 1);
	send_false_task(RIGHT_TASK);
	assert_int_equal(count_sent("kansai-A/services", ""), 0);
}

/* The staff stop the destination after the take-off's clearance. */
TEST(a_stopped_dock_takes_no_task)
{
	begin(true);
	driver->bar(sides[KANSAI].device, 0, true);
	clear(HANEDA);
	advance(1000);
	assert_int_equal(count_sent("kansai-A/services", ""), 0);
	wait_refusal(HANEDA, "the landing dock takes no task; its pad may be "
			     "stopped or closed");

	/* An aborted landing alone does not keep the next flight away. */
	driver->bar(sides[KANSAI].device, 0, false);
	prepare(KANSAI);
	assert_int_equal(driver->abort(sides[KANSAI].device, 0), ERR_OK);
	advance(10000);
	take_off();
	land();
}

TEST(a_stopped_dock_does_not_start_its_prepared_task)
{
	begin(true);
	clear(HANEDA);
	WAIT_UNTIL(count_sent("kansai-A/services", "flighttask_prepare") > 0);
	driver->bar(sides[KANSAI].device, 0, true);
	assert_stays();
	assert_int_equal(count_sent("kansai-A/services", "execute"), 0);
}

/* A dock may start its aircraft in spite of the undo. */
TEST(a_released_dock_takes_the_task_of_a_flight_that_has_left)
{
	begin(true);
	clear(HANEDA);
	WAIT_UNTIL(count_sent("kansai-A/services", "flighttask_prepare") > 0);
	driver->bar(sides[KANSAI].device, 0, true);
	advance(3 * MINUTE);
	assert_true(count_sent("kansai-A/services", "flighttask_undo") > 0);

	driver->bar(sides[KANSAI].device, 0, false);
	advance(10000);
	driver->bar(sides[KANSAI].device, 0, true);
	flight[1].flags |= PERCH_AIRBORNE | PERCH_SEEN;
	driver->timetable(sides[KANSAI].device, &flight[1], 1);
	advance(10000);
	assert_int_equal(count_sent("kansai-A/services", "execute"), 0);

	driver->bar(sides[KANSAI].device, 0, false);
	WAIT_UNTIL(ports.list[KANSAI].task.step != 0);
	assert_true(ports.list[KANSAI].task.is_landing);
	advance(10000);
	assert_int_equal(count_sent("kansai-A/services", "execute"), 1);
}

TEST(the_landing_dock_refuses)
{
	begin(true);
	fault(KANSAI, PORT_RAIN);
	struct movement movement = clear(HANEDA);
	wait_refusal(
		HANEDA, "at the landing: heavy rain at the dock (DJI 514134)");
	ports.list[KANSAI].faults[PORT_RAIN] = 0;
	assert_int_equal(order(HANEDA, &movement), ERR_OK);
	assert_stays();
}

TEST(an_aircraft_without_a_task)
{
	begin(true);
	prepare(KANSAI);
	wait_refusal(KANSAI,
		"the dock takes only an aircraft that has started in a dock");
	assert_true(pad_of(KANSAI).is_bound);
	assert_string_equal(pad_of(KANSAI).ready.aircraft, "");
	take_off();
	assert_string_equal(pad_of(KANSAI).ready.aircraft, "JA01");
}

TEST(withdrawn_during_the_start)
{
	begin(true);
	clear(HANEDA);
	WAIT_UNTIL(ports.list[HANEDA].task.has_file);
	assert_int_equal(driver->abort(sides[HANEDA].device, 0), ERR_OK);
	assert_stays();
	assert_false(pad_of(HANEDA).may_leave);
	assert_int_equal(ports.list[KANSAI].task.step, 0);
}

TEST(a_new_start_after_an_abort)
{
	begin(true);
	clear(HANEDA);
	WAIT_UNTIL(ports.list[HANEDA].task.has_file);
	assert_int_equal(driver->abort(sides[HANEDA].device, 0), ERR_OK);
	advance(STEP_MS);
	assert_false(pad_of(HANEDA).is_idle);
	WAIT_UNTIL(pad_of(HANEDA).is_idle);

	advance(10000);
	take_off();
	land();
}

TEST(aborted_before_the_dock_reports_its_task)
{
	begin(true);
	lost = "haneda-A/events";
	clear(HANEDA);
	WAIT_UNTIL(ports.list[HANEDA].task.has_file);
	ports.list[HANEDA].task.since = now + 7000;
	assert_int_equal(driver->abort(sides[HANEDA].device, 0), ERR_OK);
	assert_stays();
}

TEST(aborted_while_the_controller_is_down)
{
	begin(true);
	struct movement movement = clear(HANEDA);
	WAIT_UNTIL(ports.list[HANEDA].task.has_file);
	ports.list[HANEDA].task.since = now + 7000;

	kill_side(HANEDA);
	flight[0].state = PERCH_CONFIRMED;
	flight[0].flags = PERCH_UNREPORTED;
	start(HANEDA);
	forget_sent();
	driver->resume(sides[HANEDA].device, 0, &movement);
	advance(6000);
	assert_true(count_sent("haneda-A/services", "flighttask_stop") > 0);
	assert_stays();
}

TEST(a_refused_take_off_frees_the_landing_dock)
{
	begin(true);
	clear(HANEDA);
	WAIT_UNTIL(count_sent("/services", "flighttask_prepare") > 0);
	fault(HANEDA, PORT_STOP);
	wait_refusal(
		HANEDA, "the dock's emergency stop is pressed (DJI 316026)");
	assert_int_not_equal(ports.list[KANSAI].task.step, 0);
	driver->timetable(sides[KANSAI].device, NULL, 0);
	WAIT_UNTIL(ports.list[KANSAI].task.step == 0);
}

TEST(no_start_without_the_landing_dock)
{
	begin(true);
	snprintf(flight[1].aircraft, sizeof(flight[1].aircraft), "JA02");
	driver->timetable(sides[KANSAI].device, &flight[1], 1);
	clear(HANEDA);
	assert_stays();
}

/* The ledger must get the take-off, or the aircraft cannot be cleared to land.
 */
TEST(the_cover_jams_after_the_take_off)
{
	begin(true);
	clear(HANEDA);
	WAIT_UNTIL(ports.list[HANEDA].aircraft[0] == '\0');
	fault(HANEDA, PORT_COVER);
	WAIT_UNTIL(pad_of(HANEDA).is == PAD_EMPTY && pad_of(HANEDA).by_air);
	wait_refusal(HANEDA, "the dock's cover is stuck");
	WAIT_UNTIL(pad_of(HANEDA).is == PAD_UNKNOWN);
}

/* The airways book both ends singly, and the landing perhaps without a name. */
TEST(a_return_without_a_pair)
{
	struct movement landing = {"JA01", true, INT64_MAX / 2};
	begin(true);
	flight[0].has_pair = flight[1].has_pair = false;
	flight[1].aircraft[0] = '\0';
	driver->timetable(sides[HANEDA].device, flight, 2);
	driver->destination(sides[HANEDA].device, 0, NULL);
	take_off();
	advance(MINUTE);
	assert_true(ports.list[HANEDA].task.is_held);
	snprintf(flight[1].aircraft, sizeof(flight[1].aircraft), "JA01");
	driver->timetable(sides[HANEDA].device, &flight[1], 1);
	WAIT_UNTIL(pad_of(HANEDA).ready.aircraft[0] != '\0');
	assert_int_equal(
		driver->clear_arrival(sides[HANEDA].device, 0, &landing),
		ERR_OK);
	WAIT_UNTIL(pad_of(HANEDA).is == PAD_OCCUPIED);
}

/* The task ends "outside", which is no loss for a later landing here. */
TEST(a_flight_to_another_kind_of_port)
{
	struct perch_reservation both[2];
	begin(true);
	both[0] = flight[0];
	both[1] = flight[1];
	both[1].has_pair = false;
	driver->timetable(sides[HANEDA].device, both, 2);
	flight[1].pad[0] = 'B';
	driver->destination(sides[HANEDA].device, 0, &flight[1]);
	take_off();
	advance(MINUTE);
	assert_string_equal(pad_of(HANEDA).refusal, "");
}

TEST(no_route)
{
	begin(true);
	snprintf(flight[1].port, sizeof(flight[1].port), "naha");
	driver->destination(sides[HANEDA].device, 0, &flight[1]);
	clear(HANEDA);
	wait_refusal(HANEDA, "the dock has no route to naha");
	again(true);
	driver->destination(sides[HANEDA].device, 0, NULL);
	clear(HANEDA);
	wait_refusal(HANEDA, "the flight's landing cannot be read");
	assert_int_equal(count_sent("/services", ""), 0);
}

TEST(faults_of_a_dock)
{
	static const char *const reasons[PORT_FAULTS] = {
		[PORT_SILENCE] = "the pad's device is silent",
		[PORT_COVER] = "the dock's cover is stuck",
		[PORT_STOP] = "the dock's emergency stop is pressed",
		[PORT_RAIN] = "heavy rain at the dock",
		[PORT_INTRUDER] =
			"the dock is open, so something may lie in it",
		[PORT_OUTSIDE] =
			"the aircraft has landed outside the dock (DJI 316051)",
		[PORT_CLOCK] = "the device's clock is 30 s ahead; set it"};

	begin(true);
	for (enum port_fault i = 0; i < PORT_FAULTS; i++) {
		if (i == PORT_OUTSIDE) {
			take_off();
			clear(KANSAI);
		}

		fault(KANSAI, i);
		wait_refusal(KANSAI, reasons[i]);
		advance(MINUTE);
		assert_string_equal(pad_of(KANSAI).refusal, reasons[i]);

		ports.list[KANSAI].faults[i] = 0;
		ports_put(&ports, &ports.list[KANSAI],
			i == PORT_OUTSIDE ? "JA01" : "");
		WAIT_UNTIL(pad_of(KANSAI).refusal[0] == '\0');
	}
}

/* The refusal comes only when the dock cannot start the aircraft any more. */
TEST(rain_during_the_start)
{
	begin(true);
	clear(HANEDA);
	WAIT_UNTIL(ports.list[HANEDA].task.step != 0);
	fault(HANEDA, PORT_RAIN);
	wait_refusal(HANEDA, "heavy rain at the dock (DJI 514134)");
	assert_int_equal(ports.list[HANEDA].task.step, 0);
	WAIT_UNTIL(ports.list[KANSAI].task.step == 0);
}

/* The command has waited in the socket of a frozen dock. */
TEST(a_late_command)
{
	char *execute = NULL;
	begin(true);
	snprintf(flight[1].port, sizeof(flight[1].port), "haneda");
	driver->destination(sides[HANEDA].device, 0, &flight[1]);
	clear(HANEDA);
	advance(STEP_MS);
	lost = "haneda-A/services";
	advance(2 * MINUTE);
	lost = NULL;
	assert_true(
		find_sent("haneda-A/services", "flighttask_execute", &execute));
	ports.list[HANEDA].last_tid[0] = '\0';
	memory_broker_deliver(
		"thing/product/haneda-A/services", execute, false);
	advance(STEP_MS);
	assert_int_equal(ports.list[HANEDA].task.step, 0);
}

/* The dock needs longer than the permission, and cannot be stopped. A refusal
 * would end the flight's landing. */
TEST(a_slow_start)
{
	begin(true);
	clear(HANEDA);
	WAIT_UNTIL(ports.list[HANEDA].task.has_file);
	ports.list[HANEDA].task.since = now + 90000;
	lost = "/services";
	while (pad_of(HANEDA).is != PAD_EMPTY) {
		assert_string_equal(pad_of(HANEDA).refusal, "");
		assert_true(pad_of(HANEDA).is != PAD_OCCUPIED ||
			    pad_of(HANEDA).may_leave);
		advance(STEP_MS);
	}
	assert_true(pad_of(HANEDA).by_air);
}

/* The order has expired, so the next process does not resume it. */
TEST(a_restart_during_a_slow_start)
{
	begin(true);
	assert_false(pad_of(HANEDA).may_leave);
	clear(HANEDA);
	WAIT_UNTIL(ports.list[HANEDA].task.has_file);
	ports.list[HANEDA].task.since = now + 90000;

	kill_side(HANEDA);
	start(HANEDA);
	WAIT_UNTIL(pad_of(HANEDA).is == PAD_OCCUPIED);
	assert_true(pad_of(HANEDA).may_leave);
}

TEST(restarts_during_a_flight)
{
	begin(true);
	kill_side(HANEDA); /* the next one has not seen the docks' pairing */
	start(HANEDA);
	advance(5000);

	struct movement movement = clear(HANEDA);
	WAIT_UNTIL(ports.list[HANEDA].task.step != 0);

	kill_side(HANEDA);
	start(HANEDA);
	forget_sent();
	driver->resume(sides[HANEDA].device, 0, &movement);
	WAIT_UNTIL(order(HANEDA, &movement) == ERR_OK);

	WAIT_UNTIL(pad_of(HANEDA).is == PAD_EMPTY);
	assert_true(pad_of(HANEDA).by_air);
	assert_int_equal(count_sent("haneda-A/services", "flighttask_"), 0);

	WAIT_UNTIL(ports.list[KANSAI].task.is_held);
	kill_side(KANSAI);
	start(KANSAI);
	advance(5000);
	land();
}

/* Restart kansai's controller while an aircraft hovers there. The broker then
 * has only `retained` as the landing, or nothing. Return true if a clearance
 * calls the aircraft in. */
static bool is_called_in(const char *retained)
{
	static struct scratch_data data;

	scratch_data_open(&data);
	sides[KANSAI].data = &data.directory;
	begin(true);
	take_off();
	WAIT_UNTIL(ports.list[KANSAI].task.is_held);
	advance(1000);

	kill_side(KANSAI);
	memory_broker_forget();
	if (retained != NULL)
		broker_publish(ports.broker, "perch/device/kansai-A/landing",
			retained, DELIVER_RETAINED);
	start(KANSAI);
	advance(5000);
	assert_true(ports.list[KANSAI].task.is_held);

	clear(KANSAI);
	advance(SOON_MS);
	scratch_data_remove(&data);
	return pad_of(KANSAI).is == PAD_OCCUPIED;
}

TEST(a_landing_outlasts_the_brokers_memory)
{
	assert_true(is_called_in(NULL));
}

TEST(the_brokers_older_landing_does_not_count)
{
	assert_true(is_called_in("{\"time\":1800000000000}"));
}

/* A standby has called the aircraft in, and then its pilot has taken over. */
TEST(the_brokers_newer_landing_counts)
{
	assert_false(is_called_in("{\"time\":1800000060000,\"is_held\":false,"
				  "\"flight_id\":\"" TAKE_OFF "\"}"));
}

static void restart_and_expect(const char *refusal)
{
	kill_side(KANSAI);
	start(KANSAI);
	WAIT_UNTIL(pad_of(KANSAI).is != PAD_UNKNOWN);
	advance(1000);
	assert_string_equal(pad_of(KANSAI).refusal, refusal);
}

TEST(a_landing_outside_outlasts_restarts)
{
	static const char outside[] =
		"the aircraft has landed outside the dock (DJI 316051)";
	static struct scratch_data data;

	scratch_data_open(&data);
	sides[KANSAI].data = &data.directory;
	begin(true);
	take_off();
	clear(KANSAI);
	fault(KANSAI, PORT_OUTSIDE);
	wait_refusal(KANSAI, outside);
	advance(MINUTE);
	restart_and_expect(outside);

	/* The power fails for a night. Later, a standby takes over. */
	now += 600 * MINUTE;
	memory_broker_forget();
	restart_and_expect(outside);
	sides[KANSAI].data = NULL;
	restart_and_expect(outside);

	/* People put the aircraft in, and take it out again. */
	ports_put(&ports, &ports.list[KANSAI], "JA01");
	WAIT_UNTIL(pad_of(KANSAI).refusal[0] == '\0');
	ports_put(&ports, &ports.list[KANSAI], "");
	sides[KANSAI].data = &data.directory;
	restart_and_expect("");
	sides[KANSAI].data = NULL;
	scratch_data_remove(&data);
}
