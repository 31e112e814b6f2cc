/* tests/unit/extras/drivers/mqtt/mqtt.c -- the pad driver `mqtt` when ISO 5491
 * ports refuse, and when brokers, clocks and controllers go wrong. unit_pads
 * has the rules of all drivers. */
/* test: short sanitized arm64 needs=mqtt  links=perch_memory_broker */
#include "mqtt_fixture.h"

#include "port/core/interlock.h"

AROUND_EACH(nothing, finish);

/* ---- ports ---- */

TEST(from_port_to_port)
{
	begin(false);
	take_off();
	prepare(KANSAI);
	assert_string_equal(pad_of(KANSAI).ready.aircraft, "");
	WAIT_UNTIL(pad_of(KANSAI).ready.is_arrival);
	land();
	advance(MINUTE + INTERLOCK_SETTLE_MS);
	assert_int_equal(count_sent("/cmd", ""), 4);
	assert_int_equal(
		count_sent("haneda-A/cmd", TAKE_OFF "\",\"request_kind\":0"),
		1);
	assert_int_equal(
		count_sent("haneda-A/cmd", TAKE_OFF "\",\"request_kind\":2"),
		1);
	assert_int_equal(count_sent("kansai-A/cmd", "\"request_kind\":1"), 1);
	assert_int_equal(count_sent("kansai-A/cmd", "\"request_kind\":3"), 1);
}

/* A later time could be after the end of the clearance. */
TEST(a_movement_has_the_time_of_its_first_message)
{
	begin(false);
	for (int are_docks = 0; are_docks < 2; are_docks++, again(true)) {
		take_off();
		struct pad_state left = pad_of(HANEDA);
		land();
		struct pad_state landed = pad_of(KANSAI);

		assert_in_range(left.measured - left.lifted_at, 500, 3000);
		assert_in_range(landed.measured - landed.landed_at, 500, 3000);
		advance(10000);
		assert_int_equal(pad_of(KANSAI).landed_at, landed.landed_at);
	}
}

TEST(a_reservation_that_ends_is_cancelled)
{
	begin(false);
	prepare(KANSAI);
	WAIT_UNTIL(pad_of(KANSAI).ready.is_arrival);
	driver->timetable(sides[KANSAI].device, NULL, 0);
	advance(MINUTE);
	assert_int_equal(count_sent("/cmd", "\"request_kind\":5"), 1);
	assert_int_equal(count_sent("/cmd", ""), 2);
	assert_string_equal(pad_of(KANSAI).ready.aircraft, "");
}

TEST(the_port_asks_for_a_reservation)
{
	static const char question[] =
		"{\"droneport_reservation_id\":\"" TAKE_OFF "\"}";

	begin(false);
	memory_broker_deliver(
		"cmd/dadc/hitachi/droneport/booking/list/haneda-A", question,
		false);
	memory_broker_deliver(
		"cmd/dadc/hitachi/droneport/booking/list/kansai-A", question,
		false);
	advance(STEP_MS);

	assert_int_equal(
		count_sent("res/dadc/vis/droneport/booking/list/haneda-A",
			"\"response_status\":true,\"reservation_info\":[{"
			"\"reservation_id\":\"" TAKE_OFF
			"\",\"start_time\":\"2027-01-15T08:00:00Z\",\"end_"
			"time\":\"2027-01-15T08:10:00Z\"}]"),
		1);
	assert_int_equal(
		count_sent("list/kansai-A", "\"response_status\":false"), 1);
}

TEST(faults_of_a_port)
{
	static const char *const reasons[PORT_FAULTS] = {
		[PORT_SILENCE] = "the pad's device is silent",
		[PORT_COVER] = "a device of the port has failed",
		[PORT_STOP] = "the port reports an error: emergency stop",
		[PORT_RAIN] =
			"the port judges it unsafe: wind 2.5 m/s, rain 12 mm",
		[PORT_INTRUDER] = "an intruder is on the pad",
		[PORT_CLOCK] = "the device's clock is 30 s ahead; set it"};

	begin(false);
	for (enum port_fault i = 0; i < PORT_FAULTS; i++) {
		if (reasons[i] == NULL)
			continue;
		fault(KANSAI, i);
		prepare(KANSAI);
		wait_refusal(KANSAI, reasons[i]);
		assert_int_equal(pad_of(KANSAI).is == PAD_UNKNOWN,
			i == PORT_SILENCE || i == PORT_INTRUDER ||
				i == PORT_CLOCK);
		again(false);
	}
}

TEST(ports_and_docks_measure_the_wind)
{
	begin(false);
	struct pad_state state = pad_of(KANSAI);
	assert_true(state.weather[WEATHER_WIND].value == 2.5);
	assert_true(state.weather[WEATHER_GUST].value == 4.1);
	assert_in_range(state.weather[WEATHER_GUST].at, now - 3000, now);
	assert_int_equal(state.weather[WEATHER_RAIN].at, 0);
	again(true);
	state = pad_of(KANSAI);
	assert_true(state.weather[WEATHER_WIND].value == 2.5);
	assert_in_range(state.weather[WEATHER_WIND].at, now - 3000, now);
	assert_int_equal(state.weather[WEATHER_GUST].at, 0);
	assert_int_equal(state.weather[WEATHER_RAIN].at, 0);
}

/* A person stands on the pad, or carries an aircraft away. */
TEST(no_flight_without_an_order)
{
	begin(false);
	prepare(HANEDA);
	prepare(KANSAI);
	advance(5000);
	ports_put(&ports, &ports.list[HANEDA], "");
	ports_put(&ports, &ports.list[KANSAI], "a person");
	advance(5000);
	assert_int_equal(pad_of(KANSAI).is, PAD_OCCUPIED);
	assert_string_equal(pad_of(KANSAI).aircraft, "");
	assert_false(pad_of(HANEDA).by_air || pad_of(KANSAI).by_air);
}

/* An emergency's order does not wait for "ready", and is always the same. */
TEST(a_landing_after_a_refusal)
{
	begin(false);
	fault(KANSAI, PORT_COVER);
	fault(KANSAI, PORT_OUTSIDE);
	struct movement movement = clear(KANSAI);
	wait_refusal(KANSAI, "a device of the port has failed");
	memset(ports.list[KANSAI].faults, 0, sizeof(ports.list[0].faults));
	assert_int_equal(order(KANSAI, &movement), ERR_OK);
	WAIT_UNTIL(pad_of(KANSAI).is == PAD_OCCUPIED);
	assert_string_equal(pad_of(KANSAI).aircraft, "JA01");
}

TEST(a_name_ends_with_its_reservation)
{
	begin(false);
	prepare(HANEDA);
	WAIT_UNTIL(pad_of(HANEDA).aircraft[0] != '\0');
	driver->timetable(sides[HANEDA].device, NULL, 0);
	WAIT_UNTIL(pad_of(HANEDA).aircraft[0] == '\0');
}

/* Without its name, nobody could report that the aircraft has stayed. */
TEST(a_name_lasts_until_the_take_off_is_reported)
{
	begin(false);
	prepare(HANEDA);
	WAIT_UNTIL(pad_of(HANEDA).aircraft[0] != '\0');
	flight[0].flags = PERCH_UNREPORTED;
	driver->timetable(sides[HANEDA].device, flight, 1);

	char *command = NULL, text[300];
	assert_true(find_sent("haneda-A/cmd", "", &command));
	cJSON *json = cJSON_Parse(command);
	snprintf(text, sizeof(text),
		"{\"result\":false,\"request_kind\":1,\"seq_number\":%lld,"
		"\"dronePortReservationId\":\"" TAKE_OFF "\"}",
		(long long)message_integer(json, "seq_number"));
	cJSON_Delete(json);
	for (size_t i = sent_count; i-- > 0;) {
		if (ends_with(sent[i].topic, "haneda-A/cmdRes")) {
			memory_broker_deliver(sent[i].topic, text, false);
			break;
		}
	}
	wait_refusal(HANEDA, "the port refuses");
	advance(5000);
	assert_string_equal(pad_of(HANEDA).aircraft, "JA01");

	flight[0].flags = 0;
	driver->timetable(sides[HANEDA].device, flight, 1);
	WAIT_UNTIL(pad_of(HANEDA).aircraft[0] == '\0');
}

/* Show on the ledger whether the outcome of the take-off is due. */
static void set_unreported(bool is_unreported)
{
	flight[0].flags = is_unreported ? PERCH_UNREPORTED : 0;
	driver->timetable(sides[HANEDA].device, flight, 1);
	advance(STEP_MS);
}

static void clear_when_named(size_t side, time_ms for_ms)
{
	prepare(side);
	WAIT_UNTIL(pad_of(side).aircraft[0] != '\0');
	struct movement movement = movement_of(side, for_ms);
	assert_int_equal(order(side, &movement), ERR_OK);
}

enum gap { GAP_SILENCE, GAP_INTRUDER, GAP_RESTART, GAP_NO_ORDERS, GAPS };

/* Replace what is on haneda's pad while its controller cannot see that. */
static void exchange_unseen(enum gap gap, const struct movement *ordered)
{
	if (gap >= GAP_RESTART)
		kill_side(HANEDA);
	else
		fault(HANEDA,
			gap == GAP_SILENCE ? PORT_SILENCE : PORT_INTRUDER);
	advance(10000);
	ports_put(&ports, &ports.list[HANEDA], "a crate");
	memset(ports.list[HANEDA].faults, 0, sizeof(ports.list[0].faults));

	if (gap >= GAP_RESTART)
		start(HANEDA);
	if (gap == GAP_RESTART)
		driver->resume(sides[HANEDA].device, 0, ordered);
	WAIT_UNTIL(pad_of(HANEDA).is == PAD_OCCUPIED);
}

/* With the aircraft's name, the crate would prove that it has stayed. */
TEST(a_take_off_gives_no_name_after_a_gap)
{
	begin(false);
	for (int i = 0; i < 2 * GAPS - 1; i++, again(false)) {
		bool is_timetable_late = i >= GAPS;

		clear_when_named(HANEDA, 10000);
		struct movement ordered = movement_of(HANEDA, 10000);
		set_unreported(!is_timetable_late);
		exchange_unseen((enum gap)(i % GAPS), &ordered);
		for (int step = 0; step < 3 * MINUTE; step += STEP_MS) {
			assert_string_equal(pad_of(HANEDA).aircraft, "");
			prepare(HANEDA);
			advance(STEP_MS);
		}

		/* A person has looked, and has reported the stay. */
		set_unreported(true);
		set_unreported(false);
		WAIT_UNTIL(pad_of(HANEDA).aircraft[0] != '\0');
	}
}

TEST(a_landed_aircraft_loses_its_name_in_a_gap)
{
	begin(false);
	take_off();
	land();
	fault(KANSAI, PORT_SILENCE);
	advance(2000);
	ports.list[KANSAI].faults[PORT_SILENCE] = 0;
	advance(5000);
	assert_string_equal(pad_of(KANSAI).aircraft, "JA01");

	fault(KANSAI, PORT_SILENCE);
	advance(10000);
	ports.list[KANSAI].faults[PORT_SILENCE] = 0;
	WAIT_UNTIL(pad_of(KANSAI).is == PAD_OCCUPIED);
	assert_string_equal(pad_of(KANSAI).aircraft, "");
	assert_false(pad_of(KANSAI).by_air);
}

/* The answer is for an earlier command about the same reservation. */
TEST(an_old_answer)
{
	char *ready = NULL;
	begin(false);
	prepare(KANSAI);
	WAIT_UNTIL(pad_of(KANSAI).ready.is_arrival);
	assert_true(find_sent("cmdRes", "\"request_kind\":3", &ready));
	stop(KANSAI);
	start(KANSAI);
	advance(4000);
	lost = "cmdRes";
	prepare(KANSAI);
	advance(STEP_MS);
	memory_broker_deliver(
		"airway/operator/demo/vis/droneport/kansai-A/cmdRes", ready,
		false);
	advance(1000);
	assert_string_equal(pad_of(KANSAI).ready.aircraft, "");
}

/* The port says "ready" only once. */
TEST(a_lost_answer)
{
	begin(false);
	lost = "cmdRes";
	prepare(KANSAI);
	advance(3000);
	lost = NULL;
	WAIT_UNTIL(pad_of(KANSAI).ready.is_arrival);
	again(false);
	prepare(KANSAI);
	WAIT_UNTIL(count_sent("cmdRes", "") == 1);
	fault(KANSAI, PORT_SILENCE);
	advance(6000);
	ports.list[KANSAI].faults[PORT_SILENCE] = 0;
	WAIT_UNTIL(pad_of(KANSAI).ready.is_arrival);
	again(false);
	lost = "cmdRes";
	prepare(KANSAI);
	wait_refusal(
		KANSAI, "the port does not accept the preparation in time");
}

/* ---- both dialects ---- */

#define FOR_BOTH                                                               \
	begin(true);                                                           \
	for (int round = 0; round < 2; round++, again(false))

TEST(each_message_twice)
{
	FOR_BOTH {
		memory_broker.doubles = true;
		take_off();
		land();
		assert_string_equal(pad_of(HANEDA).refusal, "");
	}
}

static void replay(size_t count)
{
	for (size_t i = 0; i < count; i++) {
		if (strstr(sent[i].topic, "perch/") == NULL)
			memory_broker_deliver(
				sent[i].topic, sent[i].text, false);
	}
}

/* All that was said about an empty pad comes again, at once and much later. */
TEST(old_messages)
{
	FOR_BOTH {
		size_t count = sent_count;
		ports_put(&ports, &ports.list[KANSAI], "JA02");
		advance(STEP_MS);
		for (int i = 0; i < 100; i++) {
			replay(count);
			advance(STEP_MS);
			assert_int_not_equal(pad_of(KANSAI).is, PAD_EMPTY);
			assert_true(
				i < 20 || pad_of(KANSAI).is == PAD_OCCUPIED);
		}
		fault(KANSAI, PORT_SILENCE);
		advance(MINUTE);
		replay(count);
		advance(STEP_MS);
		assert_int_equal(pad_of(KANSAI).is, PAD_UNKNOWN);
		assert_non_null(strstr(pad_of(KANSAI).refusal, "s behind"));
	}
}

/* They are as new as they can be, and have the last controller's claim. */
TEST(retained_messages)
{
	FOR_BOTH {
		forget_sent();
		advance(2500);
		size_t count = sent_count;
		fault(KANSAI, PORT_SILENCE);
		kill_side(KANSAI);
		start(KANSAI);
		for (size_t i = 0; i < count; i++) {
			memory_broker_deliver(
				sent[i].topic, sent[i].text, true);
			driver->poll(sides[KANSAI].device, now);
			assert_int_equal(pad_of(KANSAI).is, PAD_UNKNOWN);
		}
		ports.list[KANSAI].faults[PORT_SILENCE] = 0;
		ports.list[KANSAI].report_at = 0;
		advance(STEP_MS);
		assert_string_equal(pad_of(KANSAI).refusal, "");
	}
}

TEST(any_message_of_a_button_is_a_press)
{
	static const char *const texts[] = {
		"", "0", "{\"stop\":false}", "\xff"};

	begin(false);
	for (size_t i = 0; i < 2 * sizeof(texts) / sizeof(texts[0]); i++) {
		memory_broker_deliver(
			"perch/device/kansai-A/stop", texts[i / 2], i % 2 == 1);
		advance(STEP_MS);
		assert_true(pad_of(KANSAI).is_stop_pressed);
		assert_false(pad_of(HANEDA).is_stop_pressed);
		WAIT_UNTIL(!pad_of(KANSAI).is_stop_pressed);
	}
}

TEST(one_message_clears_no_pad)
{
	FOR_BOTH {
		advance(1000);
		ports_put(&ports, &ports.list[HANEDA], "");
		advance(STEP_MS);
		fault(HANEDA, PORT_SILENCE);
		for (int i = 0; i < 100; i++) {
			assert_int_equal(pad_of(HANEDA).is, PAD_UNKNOWN);
			advance(STEP_MS);
		}
	}
}

TEST(the_broker_dies)
{
	FOR_BOTH {
		clear_when_named(HANEDA, 10000);
		flight[0].flags = PERCH_UNREPORTED;
		driver->timetable(sides[HANEDA].device, flight, 1);
		memory_broker.session = 0;
		wait_refusal(HANEDA, "no link to the MQTT broker");
		assert_int_equal(pad_of(HANEDA).is, PAD_UNKNOWN);
		advance(10000);
		memory_broker.session = 2;
		assert_stays();
		set_unreported(false);
		take_off();
	}
}

TEST(silent_during_a_take_off)
{
	FOR_BOTH {
		clear_when_named(HANEDA, MINUTE);
		WAIT_UNTIL(ports.list[HANEDA].aircraft[0] == '\0');
		fault(HANEDA, PORT_SILENCE);
		advance(10 * MINUTE);
		ports.list[HANEDA].faults[PORT_SILENCE] = 0;
		WAIT_UNTIL(pad_of(HANEDA).is == PAD_EMPTY);
		advance(STEP_MS);
		assert_true(pad_of(HANEDA).by_air);
	}
}

TEST(two_controllers)
{
	FOR_BOTH {
		start(RIVAL);
		for (int i = 0; i < 100; i++) {
			struct movement movement = movement_of(HANEDA, MINUTE);
			advance(STEP_MS);
			(void)order(RIVAL, &movement);
			(void)order(HANEDA, &movement);
		}
		wait_refusal(
			HANEDA, "two controllers command this pad; stop one");
		wait_refusal(
			RIVAL, "two controllers command this pad; stop one");
		assert_true(pad_of(HANEDA).has_rival);
		assert_stays();
		kill_side(RIVAL);
		WAIT_UNTIL(pad_of(HANEDA).is == PAD_OCCUPIED);
		assert_false(pad_of(HANEDA).has_rival);
		take_off();
	}
}

/* A second controller may have come during the outage. */
TEST(it_listens_before_it_commands)
{
	begin(true);
	lost = "perch/device/haneda-A";
	advance(4000);
	lost = NULL;
	clear(HANEDA);
	advance(2000);
	assert_int_equal(count_sent("/services", ""), 0);
	WAIT_UNTIL(pad_of(HANEDA).is == PAD_EMPTY);
}

/* A standby may have taken over, and a claim would end its landing. */
TEST(after_an_outage_it_listens_before_it_claims)
{
	begin(true);
	memory_broker.session = 0;
	advance(20000);
	forget_sent();
	memory_broker.session = 2;
	advance(2000);
	assert_int_equal(count_sent("perch/device/haneda-A", ""), 0);

	/* A lone controller need not listen twice. */
	advance(2 * STEP_MS);
	assert_true(claim_holds(sides[HANEDA].device, 0));
}

TEST(a_short_outage_does_not_end_the_claim)
{
	begin(true);
	memory_broker.session = 0;
	advance(1000);
	memory_broker.session = 2;
	for (int i = 0; i < 50; i++) {
		advance(STEP_MS);
		assert_true(claim_holds(sides[HANEDA].device, 0));
	}
}

/* The measurements still count, so the pads look usable. */
TEST(a_slow_link_carries_commands)
{
	FOR_BOTH {
		claim_delay = 2400;
		advance(10000);
		take_off();
		prepare(KANSAI);
		advance(15000);
		assert_string_equal(pad_of(KANSAI).ready.aircraft, "JA01");
		assert_string_equal(ports.list[KANSAI].aircraft, "");
		land();
	}
}

TEST(a_link_that_carries_no_command_is_named)
{
	FOR_BOTH {
		claim_delay = 6000;
		wait_refusal(HANEDA, "no link to the MQTT broker");
		advance(10000);
		assert_false(claim_holds(sides[HANEDA].device, 0));
		assert_string_not_equal(pad_of(HANEDA).refusal, "");

		claim_delay = 0;
		WAIT_UNTIL(pad_of(HANEDA).refusal[0] == '\0');
		lost = "perch/device/haneda-A";
		wait_refusal(HANEDA, "no link to the MQTT broker");
	}
}

/* Then nobody would notice a second controller. */
TEST(the_broker_drops_the_claims)
{
	begin(true);
	lost = "perch/device/haneda-A";
	stop(HANEDA);
	start(HANEDA);
	wait_refusal(HANEDA,
		"the broker does not pass the topics perch/#; permit them");
	clear(HANEDA);
	assert_stays();
}

TEST(a_docks_default_clearance_covers_its_take_off)
{
	begin(false);
	for (int is_dock = 0; is_dock <= 1; is_dock++) {
		struct setting settings[] = {
			{.name = "dialect",
				.value = is_dock ? "dji" : "iso5491"},
			{0}};
		const struct options options = {.settings = settings};

		assert_int_equal(driver_find("mqtt")->clearance_ms(&options),
			is_dock ? 3 * MINUTE : 0);
	}
}
