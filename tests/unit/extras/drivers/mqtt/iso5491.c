/* tests/unit/extras/drivers/mqtt/iso5491.c -- the messages of an ISO 5491 port
 * when they are odd, false or out of order, and what proves a landing there. */
/* test: short sanitized arm64 needs=mqtt  links=perch_memory_broker */
#include "mqtt_fixture.h"

#include "port/core/interlock.h"

#include "config/duration.h"
#include "mqtt/telemetry.h"

AROUND_EACH(nothing, finish);

#define EMPTY "'droneportStatus':'EMPTY'"
#define LIMIT EMPTY ",'thresholdWindSpeed':10"
#define STORM "the wind is above the port's limit"
#define NO_WIND "the port does not measure the wind: windSpeed"
#define INTRUDER "an intruder is on the pad"
#define UNCLEAR "unreadable value of the device: "

/* Each ' of the text stands for ". */
static void deliver(const char *topic, char *text)
{
	for (char *at = text; (at = strchr(at, '\'')) != NULL;)
		*at = '"';
	memory_broker_deliver(topic, text, false);
	driver->poll(sides[KANSAI].device, now);
}

static void send_on(const char *topic, time_ms observed, const char *fields)
{
	char text[400], time[32];

	snprintf(text, sizeof(text),
		"{'droneportId':'kansai-A','observationTime':'%.19s.%03dZ',%s}",
		utc_format(time, observed), (int)(observed % 1000), fields);
	deliver(topic, text);
}

/* Let kansai's port send these fields for some seconds. */
static void send_for(int seconds, const char *fields)
{
	fault(KANSAI, PORT_SILENCE);
	for (int i = 0; i < seconds; i++) {
		advance(1000);
		send_on(PORTS_TELEMETRY, now, fields);
	}
}

static void assert_pad(enum pad_is is, const char *refusal)
{
	assert_string_equal(pad_of(KANSAI).refusal, refusal);
	assert_int_equal(pad_of(KANSAI).is, is);
}

/* ---- values ---- */

TEST(values_are_converted)
{
	static const char *const rows[][2] = {
		{EMPTY ",'windSpeed':'21.5','thresholdWindSpeed':'10'", STORM},
		{LIMIT ",'windSpeed':3,'maxinstWindSpeed':' 30 '", STORM},
		{EMPTY ",'windSpeed':21.5,'thresholdWindSpeed':null", STORM},
		{LIMIT ",'windSpeed':-9999", NO_WIND},
		{LIMIT ",'windSpeed':3,'maxinstWindSpeed':-1",
			"the port does not measure the wind: maxinstWindSpeed"},
		{EMPTY ",'errorCode':null,'errorReason':'cover stuck'",
			"the port reports an error: cover stuck"},
		{EMPTY ",'errorCode':0,'errorReason':'no error'", ""},
		{EMPTY ",'errorCode':' ','errorReason':'null'", ""},
		{EMPTY ",'errorCode':503", "the port reports an error: 503"},
		{EMPTY ",'errorCode':0,'invasionFlag':null,'temp':''", ""},
		{EMPTY ",'errorCode':'0000','invasionFlag':'false'", ""},
		{EMPTY ",'invasionFlag':0,'usage':'1','baseId':7", ""},
	};

	begin(false);
	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows);
		i++, again(false)) {
		send_for(2, rows[i][0]);
		assert_pad(PAD_EMPTY, rows[i][1]);
	}
	send_for(1, EMPTY ",'invasionFlag':'True'");
	assert_pad(PAD_UNKNOWN, INTRUDER);
}

static bool is_press(const char *fields)
{
	send_for(4, EMPTY);
	assert_false(pad_of(KANSAI).is_stop_pressed);
	send_on(PORTS_TELEMETRY, now - 60000, fields);
	assert_false(pad_of(HANEDA).is_stop_pressed);
	return pad_of(KANSAI).is_stop_pressed;
}

TEST(an_error_is_an_emergency_stop_unless_the_settings_list_others)
{
	struct setting *setting = sides[KANSAI].settings;

	begin(false);
	assert_true(is_press(EMPTY ",'errorCode':503"));
	assert_true(is_press(EMPTY ",'errorReason':'halt'"));
	assert_false(is_press(EMPTY ",'errorCode':0"));

	while (strcmp(setting->name, "iso5491-stop") != 0)
		setting++;
	setting->value = "E001,HALTED";
	assert_false(is_press(EMPTY ",'errorCode':503"));
	assert_true(is_press(EMPTY ",'errorCode':'E001','errorReason':'x'"));
	assert_true(is_press("'droneportStatus':'HALTED'"));
}

/* Spoil each field of the simulated port, which sends all published ones. */
TEST(each_unclear_field_is_named)
{
	char *text = NULL, reason[100];
	const cJSON *field;

	begin(false);
	assert_true(find_sent(PORTS_TELEMETRY, "kansai-A", &text));
	cJSON *good = cJSON_Parse(text);
	assert_int_equal(cJSON_GetArraySize(good), 29);

	cJSON_ArrayForEach (field, good) {
		cJSON *spoilt = cJSON_Duplicate(good, true);
		cJSON *list = cJSON_CreateArray();
		cJSON_AddItemToArray(list, cJSON_Duplicate(field, true));
		cJSON_ReplaceItemInObject(spoilt, field->string, list);
		deliver(PORTS_TELEMETRY, text = cJSON_Print(spoilt));
		cJSON_free(text);
		cJSON_Delete(spoilt);

		snprintf(reason, sizeof(reason), UNCLEAR "%s", field->string);
		advance(3000);
		assert_pad(PAD_UNKNOWN, reason);
		assert_int_equal(pad_of(HANEDA).is, PAD_OCCUPIED);
		WAIT_UNTIL(pad_of(KANSAI).is == PAD_EMPTY);
	}
	cJSON_Delete(good);
}

/* Send the port's message for 5 s, with this text in place of one field. */
static void send_without(const cJSON *good, const char *name, const char *text)
{
	cJSON *rest = cJSON_Duplicate(good, true);
	char message[1000], time[32];

	fault(KANSAI, PORT_SILENCE);
	for (int i = 0; i < 5; i++) {
		advance(1000);
		cJSON_DeleteItemFromObject(rest, "observationTime");
		cJSON_AddStringToObject(
			rest, "observationTime", utc_format(time, now));
		cJSON_DeleteItemFromObject(rest, name);

		char *fields = cJSON_PrintUnformatted(rest);
		snprintf(message, sizeof(message), "{%s%s", text, fields + 1);
		cJSON_free(fields);
		deliver(PORTS_TELEMETRY, message);
	}
	cJSON_Delete(rest);
}

TEST(only_three_fields_are_needed)
{
	char *text = NULL, null[100];
	const cJSON *field;

	begin(false);
	assert_true(find_sent(PORTS_TELEMETRY, "kansai-A", &text));
	cJSON *good = cJSON_Parse(text);

	cJSON_ArrayForEach (field, good) {
		const char *name = field->string;
		bool is_needed = strcmp(name, "droneportId") == 0 ||
				 strcmp(name, "droneportStatus") == 0 ||
				 strcmp(name, "observationTime") == 0;

		snprintf(null, sizeof(null), "'%s':null,", name);
		for (int i = 0; i < 2; i++) {
			send_without(good, name, i == 0 ? null : "");
			assert_int_equal(pad_of(KANSAI).is,
				is_needed ? PAD_UNKNOWN : PAD_EMPTY);
			assert_int_equal(
				pad_of(KANSAI).refusal[0] != '\0', is_needed);
		}
	}
	cJSON_Delete(good);
}

TEST(unclear_wind_is_not_the_last_wind)
{
	begin(false);
	send_for(1, EMPTY ",'windSpeed':'21,5'");
	assert_pad(PAD_UNKNOWN, UNCLEAR "windSpeed");
	assert_true(pad_of(KANSAI).weather[WEATHER_WIND].value < 0);
	send_for(10, EMPTY ",'windSpeed':NaN");
	assert_pad(PAD_UNKNOWN, UNCLEAR "no JSON");
}

TEST(times_as_java_writes_them)
{
	char zoned[] = "{'droneportId':'kansai-A'," EMPTY ",'observationTime':"
		       "'2027-01-15T17:00:05+09:00[Asia/Tokyo]'}";

	begin(false);
	fault(KANSAI, PORT_SILENCE);
	advance(1000);
	deliver(PORTS_TELEMETRY, zoned);
	assert_pad(PAD_EMPTY, "");
	assert_int_equal(pad_of(KANSAI).measured, now);
}

TEST(wind_has_an_age)
{
	begin(false);
	send_for(1, LIMIT ",'windSpeed':45.5");
	send_for(10, LIMIT ",'windSpeed':null");
	assert_pad(PAD_EMPTY, STORM);
	send_for(4, LIMIT ",'windSpeed':3");
	assert_pad(PAD_EMPTY, "");
	send_for(10 * 60, LIMIT);
	assert_pad(PAD_EMPTY, NO_WIND);
	send_for(1, "'droneportStatus':'EMPT'");
	assert_pad(PAD_UNKNOWN, "unknown droneportStatus: EMPT");
}

TEST(a_gust_that_is_left_out_is_the_last_one)
{
	begin(false);
	send_for(1, LIMIT ",'windSpeed':8,'maxinstWindSpeed':30");
	send_for(10, LIMIT ",'windSpeed':8,'maxinstWindSpeed':null");
	assert_pad(PAD_EMPTY, STORM);
	send_for(4, LIMIT ",'windSpeed':8,'maxinstWindSpeed':9");
	assert_pad(PAD_EMPTY, "");
}

TEST(gusts_alone_show_that_the_wind_is_low)
{
	begin(false);
	send_for(11 * 60, LIMIT ",'windSpeed':null,'maxinstWindSpeed':5");
	assert_pad(PAD_EMPTY, "");
}

TEST(null_is_no_all_clear_from_a_sensor_that_has_sent_false)
{
	begin(false);
	send_for(1, EMPTY ",'invasionFlag':true");
	send_for(10, EMPTY ",'invasionFlag':null");
	assert_pad(PAD_UNKNOWN, UNCLEAR "invasionFlag");
	send_for(5, EMPTY ",'invasionFlag':false");
	send_for(10, EMPTY ",'invasionFlag':null");
	assert_pad(PAD_EMPTY, "");

	/* This port leaves out each flag that is false. */
	fault(KANSAI, PORT_SILENCE);
	stop(KANSAI);
	start(KANSAI);
	send_for(1, EMPTY ",'invasionFlag':true");
	send_for(5, EMPTY);
	assert_pad(PAD_EMPTY, "");
}

TEST(a_warning_after_the_end_of_a_message)
{
	begin(false);
	send_for(1, EMPTY "}{'invasionFlag':true");
	assert_pad(PAD_UNKNOWN, UNCLEAR "no JSON");
}

/* Each answer comes when the port was ready. %s is the command's number. */
TEST(answers_are_converted_or_named)
{
#define SAME "'seq_number':'%s','request_kind':'3',"
	static const char *const rows[][2] = {
		{SAME "'result':'true'", ""},
		{"'seq_number':1%s,'result':[]", ""},
		{SAME "'result':'false'", "the port refuses"},
		{SAME "'result':0,'info':503", "the port refuses: 503"},
		{SAME "'result':true,'info':'使用不可'",
			"the port is out of service"},
		{SAME "'result':'NG'", UNCLEAR "result"},
		{SAME "'result':-1", UNCLEAR "result"},
		{SAME "'result':503", UNCLEAR "result"},
		{SAME "'result':null", UNCLEAR "result"},
		{SAME "'result':true,'info':{}", UNCLEAR "info"},
		{"'seq_number':%s,'request_kind':4,'result':false",
			UNCLEAR "request_kind"},
		{"'seq_number':[%s],'request_kind':3,'result':false",
			UNCLEAR "seq_number"},
	};

	begin(false);
	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows);
		i++, again(false)) {
		const struct port_booking *asked = &ports.list[KANSAI].booking;
		const char *number = strstr(rows[i][0], "%s");
		char text[300];

		prepare(KANSAI);
		WAIT_UNTIL(pad_of(KANSAI).ready.is_arrival);
		snprintf(text, sizeof(text),
			"{'dronePortReservationId':'%s',%.*s%lld%s}",
			asked->reservation, (int)(number - rows[i][0]),
			rows[i][0], (long long)asked->sequence, number + 2);
		deliver("airway/operator/demo/vis/droneport/kansai-A/cmdRes",
			text);

		assert_string_equal(pad_of(KANSAI).refusal, rows[i][1]);
		assert_int_equal(
			pad_of(KANSAI).ready.is_arrival, rows[i][1][0] == '\0');
	}
}

TEST(a_port_that_accepts_must_also_become_ready)
{
	const struct port_booking *asked = &ports.list[KANSAI].booking;
	char text[300];

	begin(false);
	lost = "/cmdRes";
	prepare(KANSAI);
	WAIT_UNTIL(asked->reservation[0] != '\0');
	snprintf(text, sizeof(text),
		"{'dronePortReservationId':'%s','seq_number':%lld,"
		"'request_kind':2,'result':true}",
		asked->reservation, (long long)asked->sequence);
	deliver("airway/operator/demo/vis/droneport/kansai-A/cmdRes", text);

	advance(MINUTE - 1000);
	assert_pad(PAD_EMPTY, "");
	assert_false(pad_of(KANSAI).ready.is_arrival);
	wait_refusal(KANSAI, "the port does not become ready in time");
}

/* ---- false messages ---- */

/* The port warns every three seconds. Ten all-clears a second come between. */
TEST(no_all_clear_hides_a_warning)
{
	static const char *const rows[][2] = {
		{EMPTY ",'invasionFlag':true", INTRUDER},
		{LIMIT ",'windSpeed':21.5", STORM},
		{EMPTY ",'errorCode':'E1'", "the port reports an error: E1"},
		{"'droneportStatus':'OCCUPIED'",
			"the port's messages contradict each other"},
	};

	begin(false);
	for (size_t i = 0; i < 8; i++, again(false)) {
		time_ms ahead = i < 4 ? 2900 : 0;

		fault(KANSAI, PORT_SILENCE);
		for (int step = 0; step < 200; step++) {
			advance(STEP_MS);
			send_on(PORTS_TELEMETRY, now + ahead,
				LIMIT ",'windSpeed':0,'invasionFlag':false");
			if (step % 30 == 0)
				send_on(PORTS_TELEMETRY, now - 50,
					rows[i % 4][0]);
			assert_string_equal(
				pad_of(KANSAI).refusal, rows[i % 4][1]);
			assert_true(
				i % 4 != 1 ||
				pad_of(KANSAI).weather[WEATHER_WIND].value ==
					21.5);
		}
	}
}

TEST(a_late_warning_counts)
{
	begin(false);
	send_on(PORTS_TELEMETRY, now - MINUTE, EMPTY ",'invasionFlag':true");
	assert_pad(PAD_UNKNOWN, INTRUDER);
}

TEST(messages_dated_ahead_confirm_nothing_and_hide_no_silence)
{
	begin(false);
	fault(KANSAI, PORT_SILENCE);
	send_on(PORTS_TELEMETRY, now + 2000, "'droneportStatus':'OCCUPIED'");
	send_on(PORTS_TELEMETRY, now + 2900, "'droneportStatus':'OCCUPIED'");
	assert_pad(PAD_UNKNOWN, "");
	advance(DIALECT_FRESH_MS);
	assert_pad(PAD_UNKNOWN, "the pad's device is silent");
}

TEST(a_clock_that_is_a_little_ahead_does_no_harm)
{
	begin(false);
	fault(KANSAI, PORT_SILENCE);
	for (int i = 0; i < 9; i++) {
		advance(1000);
		send_on(PORTS_TELEMETRY, now + 2500,
			i / 3 == 1 ? "'droneportStatus':'OCCUPIED'" : EMPTY);
		if (i % 3 != 0)
			assert_pad(i / 3 == 1 ? PAD_OCCUPIED : PAD_EMPTY, "");
	}
}

TEST(a_port_with_its_own_topic_is_deaf_to_others)
{
	struct port_side *side = &sides[KANSAI];

	begin(false);
	stop(KANSAI);
	ports.has_own_topics = true;
	for (struct setting *s = side->settings; s->name != NULL; s++) {
		if (strcmp(s->name, "mqtt-telemetry") == 0)
			s->value = PORTS_TELEMETRY "/+";
	}
	side->device = calloc(1, driver->size);
	driver->open(side->device, &side->setup, now);
	advance(4000);

	send_on(PORTS_TELEMETRY, now, EMPTY ",'invasionFlag':true");
	send_on(PORTS_TELEMETRY "/haneda-A", now, EMPTY ",'invasionFlag':true");
	assert_pad(PAD_EMPTY, "");
	send_on(PORTS_TELEMETRY "/kansai-A", now, EMPTY ",'invasionFlag':true");
	assert_pad(PAD_UNKNOWN, INTRUDER);
}

/* ---- landings ---- */

enum gap {
	GAP_SILENCE,
	GAP_RESTART,
	GAP_INTRUDER,
	GAP_INTRUDER_THEN_SILENCE,
	GAP_INTRUDER_AFTER,
	GAP_SILENCE_AFTER,
	GAPS
};

/* Let an object appear on kansai's pad after the order to land. */
static void put_unseen(enum gap gap)
{
	struct movement ordered = clear(KANSAI);

	fault(KANSAI, PORT_OUTSIDE);
	send_for(1, EMPTY);
	if (gap >= GAP_INTRUDER_AFTER)
		send_for(1, "'droneportStatus':'OCCUPIED'");
	if (gap >= GAP_INTRUDER && gap <= GAP_INTRUDER_AFTER)
		send_for(1, "'droneportStatus':'OCCUPIED','invasionFlag':true");
	if (gap == GAP_INTRUDER_THEN_SILENCE)
		advance(TELEMETRY_WARNING_MS);
	if (gap == GAP_SILENCE || gap == GAP_SILENCE_AFTER)
		advance(DIALECT_FRESH_MS);

	if (gap == GAP_RESTART) {
		kill_side(KANSAI);
		start(KANSAI);
		driver->resume(sides[KANSAI].device, 0, &ordered);
	}
	ports_put(&ports, &ports.list[KANSAI], "a crate");
	ports.list[KANSAI].faults[PORT_SILENCE] = 0;
	WAIT_UNTIL(pad_of(KANSAI).is == PAD_OCCUPIED);
}

TEST(an_object_from_a_gap_has_not_landed)
{
	begin(false);
	for (enum gap gap = 0; gap < GAPS; gap++, again(false)) {
		put_unseen(gap);
		assert_string_equal(pad_of(KANSAI).aircraft, "");
		assert_false(pad_of(KANSAI).by_air);
		assert_int_equal(count_sent("/cmd", "\"request_kind\":3"), 0);

		/* The crate is removed, and the aircraft comes. */
		ports_put(&ports, &ports.list[KANSAI], "");
		WAIT_UNTIL(pad_of(KANSAI).is == PAD_EMPTY);
		ports.list[KANSAI].faults[PORT_OUTSIDE] = 0;
		land();
	}
}

/* With the aircraft's name, the crate would prove that it has landed. */
TEST(the_next_take_off_names_nothing_before_the_landing)
{
	begin(false);
	struct perch_reservation both[] = {flight[1], flight[0]};
	struct movement next = {"JA01", false, now + 5 * MINUTE};

	both[0].flags = PERCH_AIRBORNE;
	driver->timetable(sides[KANSAI].device, both, 2);
	put_unseen(GAP_SILENCE);
	assert_int_equal(driver->abort(sides[KANSAI].device, 0), ERR_OK);
	assert_int_equal(
		driver->prepare(sides[KANSAI].device, 0, &next), ERR_OK);
	advance(10000);
	assert_string_equal(pad_of(KANSAI).ready.aircraft, "JA01");
	assert_string_equal(pad_of(KANSAI).aircraft, "");

	/* A person has reported the landing. */
	both[0].flags = PERCH_ON_PAD;
	both[0].state = PERCH_CONTINGENT;
	driver->timetable(sides[KANSAI].device, both, 2);
	WAIT_UNTIL(pad_of(KANSAI).aircraft[0] != '\0');
}

/* The ledger keeps an unidentified landing for 15 minutes after its pad was
 * vacated. The aircraft may be brought out for its next flight meanwhile. */
TEST(a_kept_landing_does_not_delay_the_next_take_off)
{
	begin(false);
	struct perch_reservation both[] = {flight[1], flight[0]};
	struct movement next = {"JA01", false, now + 5 * MINUTE};

	both[0].state = PERCH_CONTINGENT;
	both[0].flags = PERCH_UNIDENTIFIED;
	driver->timetable(sides[KANSAI].device, both, 2);
	ports_put(&ports, &ports.list[KANSAI], "JA01");
	WAIT_UNTIL(pad_of(KANSAI).is == PAD_OCCUPIED);
	assert_true(pad_of(KANSAI).is_unidentified);

	assert_int_equal(
		driver->prepare(sides[KANSAI].device, 0, &next), ERR_OK);
	WAIT_UNTIL(strcmp(pad_of(KANSAI).aircraft, "JA01") == 0);
}

/* ---- aborts ---- */

#define CANCEL_LANDING "\"request_kind\":5"

TEST(an_abort_cancels_only_an_unfinished_preparation)
{
	begin(false);
	prepare(KANSAI);
	WAIT_UNTIL(count_sent("kansai-A/cmd", "") > 0);
	(void)driver->abort(sides[KANSAI].device, 0);
	forget_sent();
	advance(MINUTE);
	assert_int_equal(count_sent("kansai-A/cmd", ""), 1);
	assert_int_equal(count_sent("kansai-A/cmd", CANCEL_LANDING), 1);
	assert_int_equal(count_sent("device/kansai-A", "next"), 0);

	prepare(KANSAI);
	WAIT_UNTIL(pad_of(KANSAI).ready.aircraft[0] != '\0');
	(void)driver->abort(sides[KANSAI].device, 0);
	forget_sent();
	advance(MINUTE);
	assert_int_equal(count_sent("kansai-A/cmd", ""), 0);
}

/* A standby assumes an order that the dead controller may never have given. */
TEST(a_resumed_emergency_prepares_the_port)
{
	begin(false);
	struct perch_reservation emergency = flight[1];
	struct movement landing = movement_of(KANSAI, MINUTE);

	emergency.state = PERCH_CLEARED;
	emergency.flags |= PERCH_EMERGENCY;
	fault(KANSAI, PORT_OUTSIDE);
	for (int takeovers = 1; takeovers <= 2; takeovers++) {
		driver->resume(sides[KANSAI].device, 0, &landing);
		driver->timetable(sides[KANSAI].device, &emergency, 1);
		assert_int_equal(order(KANSAI, &landing), ERR_OK);
		advance(10000);
		assert_int_equal(count_sent("kansai-A/cmd", ""), takeovers);
		assert_string_equal(pad_of(KANSAI).ready.aircraft, "JA01");
	}
}

TEST(a_refusal_cancels_nothing_under_an_emergency)
{
	begin(false);
	fault(KANSAI, PORT_OUTSIDE);
	fault(KANSAI, PORT_COVER);
	clear(KANSAI);
	WAIT_UNTIL(pad_of(KANSAI).refusal[0] != '\0');
	advance(5000);
	assert_true(count_sent("kansai-A/cmd", "") > 0);
	assert_int_equal(count_sent("kansai-A/cmd", CANCEL_LANDING), 0);
}

/* The landing has moved elsewhere, but its aircraft may come all the same. */
TEST(no_cancellation_under_a_descending_aircraft)
{
	begin(false);
	fault(KANSAI, PORT_OUTSIDE);
	prepare(KANSAI);
	WAIT_UNTIL(pad_of(KANSAI).ready.aircraft[0] != '\0');
	struct movement landing = clear(KANSAI);
	advance(5000);

	assert_int_equal(driver->abort(sides[KANSAI].device, 0), ERR_OK);
	driver->timetable(sides[KANSAI].device, NULL, 0);
	advance(landing.until + INTERLOCK_SETTLE_MS - STEP_MS - now);
	assert_int_equal(count_sent("kansai-A/cmd", CANCEL_LANDING), 0);
	advance(STEP_MS);
	assert_int_equal(count_sent("kansai-A/cmd", CANCEL_LANDING), 1);
}

/* ---- passers-by ---- */

#define LANDING_DONE "\"request_kind\":3"

/* Somebody crosses the pad while JA01 descends. Return JA01's order. */
static struct movement pass_by(void)
{
	begin(false);
	fault(KANSAI, PORT_OUTSIDE);
	prepare(KANSAI);
	WAIT_UNTIL(pad_of(KANSAI).ready.aircraft[0] != '\0');
	struct movement landing = clear(KANSAI);
	advance(1000);
	forget_sent();

	ports_put(&ports, &ports.list[KANSAI], "a person");
	WAIT_UNTIL(pad_of(KANSAI).is == PAD_OCCUPIED);
	ports_put(&ports, &ports.list[KANSAI], "");
	WAIT_UNTIL(pad_of(KANSAI).is == PAD_EMPTY);
	return landing;
}

TEST(a_landing_is_done_when_its_aircraft_cannot_come_any_more)
{
	struct movement landing = pass_by();

	driver->timetable(sides[KANSAI].device, NULL, 0);
	advance(landing.until + INTERLOCK_SETTLE_MS - STEP_MS - now);
	assert_int_equal(count_sent("kansai-A/cmd", ""), 0);
	advance(MINUTE);
	assert_int_equal(count_sent("kansai-A/cmd", ""), 1);
	assert_int_equal(count_sent("kansai-A/cmd", LANDING_DONE), 1);
}

TEST(a_recalled_landing_finds_the_port_ready)
{
	struct movement landing = pass_by();

	landing.until += 5 * MINUTE;
	assert_int_equal(
		driver->prepare(sides[KANSAI].device, 0, &landing), ERR_OK);
	advance(3 * MINUTE);
	assert_string_equal(pad_of(KANSAI).ready.aircraft, "JA01");

	ports.list[KANSAI].faults[PORT_OUTSIDE] = 0;
	land();
	assert_int_equal(count_sent("kansai-A/cmd", ""), 0);
	advance(2 * MINUTE);
	assert_int_equal(count_sent("kansai-A/cmd", LANDING_DONE), 1);
}

/* The core prepares another movement only when that endangers no landing. */
TEST(the_next_preparation_ends_a_landing)
{
	struct movement next = {"JA02", true, pass_by().until};

	memcpy(flight[1].aircraft, "JA02", 5);
	driver->timetable(sides[KANSAI].device, &flight[1], 1);
	assert_int_equal(
		driver->prepare(sides[KANSAI].device, 0, &next), ERR_OK);
	WAIT_UNTIL(strcmp(pad_of(KANSAI).ready.aircraft, "JA02") == 0);
	assert_int_equal(count_sent("kansai-A/cmd", LANDING_DONE), 1);
	assert_int_equal(count_sent("kansai-A/cmd", CANCEL_LANDING), 0);
}
