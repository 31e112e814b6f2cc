/* tests/unit/extras/drivers/mavlink/visitors.c -- the driver `mavlink` with
 * aircraft of several operators, all with the system id 1, and its answers to
 * "may I arm?".
 */
/* test: short arm64 */
#include "unit/unit.h"

#include <sys/stat.h>

#include "visitors_fixture.h"

/* ---- the list ---- */

TEST(a_visitor_is_added_with_its_own_key)
{
	struct movement take_off = {.aircraft = "JA02", .until = INT64_MAX};

	begin("haneda", FIRST);
	assert_int_equal(driver->check_aircraft(&mav, "JA02"), ERR_NOT_FOUND);
	write_list(SECOND FIRST);
	first_is_undisturbed();
	assert_string_equal(on_pad(1), "JA02");

	assert_int_equal(driver->clear_departure(&mav, 1, &take_off), ERR_OK);
	assert_int_equal(ask(second, STEP_MS), ACCEPTED);
	assert_int_equal(ask(first, STEP_MS), TEMPORARILY_REJECTED);
	assert_true(first->answer.is_signed && second->answer.is_signed);
	finish();
}

TEST(only_an_order_for_another_aircraft_makes_the_pad_anothers)
{
	struct movement landing = {
		.aircraft = "JA01", .is_arrival = true, .until = INT64_MAX};
	struct movement take_off = {.aircraft = "JA02", .until = INT64_MAX};

	begin("haneda", FIRST SECOND);
	assert_int_equal(driver->clear_arrival(&mav, 0, &landing), ERR_OK);
	assert_int_equal(ask(first, STEP_MS), DENIED);
	assert_string_equal(mavlink_unpack_statustext(&first->text).text,
		"perch: not cleared to take off");

	assert_int_equal(driver->clear_departure(&mav, 0, &take_off), ERR_OK);
	assert_int_equal(ask(first, STEP_MS), DENIED);
	assert_string_equal(mavlink_unpack_statustext(&first->text).text,
		"perch: the pad is another's");
	finish();
}

TEST(a_removed_aircraft_leaves_its_pad_unknown)
{
	begin("haneda", FIRST SECOND);
	write_list(FIRST);
	first_is_undisturbed();
	assert_int_equal(driver->check_aircraft(&mav, "JA02"), ERR_NOT_FOUND);
	move(second, IN_AIR, IN_FIELD);
	assert_string_equal(on_pad(1), "unknown");

	driver->vacated(&mav, 1, now);
	assert_string_equal(on_pad(1), "empty");
	finish();
}

TEST(a_new_key_ends_the_old_one)
{
	begin("haneda", FIRST SECOND);
	write_list(FIRST "JA02\n    key = three\n");
	first_is_undisturbed();
	assert_string_equal(on_pad(1), "unknown");

	second->secret = "three";
	first_is_undisturbed();
	assert_string_equal(on_pad(1), "JA02");
	finish();
}

TEST(a_recording_frees_no_pad_after_a_restart)
{
	begin("haneda", FIRST);
	restart();
	first->stamp = 0;
	first->skew = -30000;
	move(first, IN_AIR, IN_FIELD);
	assert_string_equal(on_pad(0), "unknown");

	first->skew = 0;
	move(first, ON_GROUND, ON_A);
	assert_string_equal(on_pad(0), "JA01");
	finish();
}

/* JA01 stands on A with a clock that is a minute ahead. */
static void begin_ahead(void)
{
	begin("haneda", FIRST);
	first->skew = 60000;
	advance(SOON_MS);
}

TEST(nor_does_a_recording_from_a_clock_that_is_ahead)
{
	begin_ahead();
	for (int i = 0; i < 2; i++) {
		restart();
		first->stamp = 0;
		first->skew = 30000;
		move(first, IN_AIR, IN_FIELD);
		assert_string_equal(on_pad(0), "unknown");
	}
	finish();
}

TEST(the_aircraft_itself_counts_soon_after_a_restart)
{
	enum { GOES_ON, REBOOTS, WAS_OFF, CASES };

	for (int i = 0; i < CASES; i++) {
		begin_ahead();
		if (i == WAS_OFF) {
			first->port = 0;
			advance(3 * 60000);
		}
		restart();
		if (i != GOES_ON) {
			first->stamp = 0;
			first->skew = 0;
		}
		first->takes_time = i == REBOOTS;
		advance(FLEET_SILENT_MS);
		assert_string_equal(on_pad(0), "JA01");
		finish();
	}
}

/* The autopilot cannot receive a greeting in these two. */
TEST(a_lead_is_forgotten_when_the_clock_is_right_again)
{
	begin_ahead();
	first->skew = 0;
	advance(2 * 60000);
	restart();
	advance(2 * FLEET_SILENT_MS);
	assert_string_equal(on_pad(0), "JA01");
	finish();
}

static void overwrite_lead(int64_t lead)
{
	struct hash key = signing_key_of(first->secret);
	struct hash print = hash_bytes(view_of(&key, sizeof(key)));
	char kind[16];
	struct pad_mark mark = {kind, "", "JA01"};

	snprintf(kind, sizeof(kind), "lead%02x%02x%02x", print.bytes[0],
		print.bytes[1], print.bytes[2]);
	assert_int_not_equal(marks_number(&data, mark), 0);
	marks_put_number(&data, mark, lead);
}

TEST(a_damaged_lead_admits_no_recording_and_locks_no_aircraft_out)
{
	const int64_t leads[] = {-60000, INT64_MAX};

	for (size_t i = 0; i < 2; i++) {
		begin_ahead();
		overwrite_lead(leads[i]);
		restart();
		first->stamp = 0;
		first->skew = 30000;
		move(first, IN_AIR, IN_FIELD);
		assert_string_equal(on_pad(0), "unknown");

		first->takes_time = true;
		move(first, ON_GROUND, ON_A);
		assert_string_equal(on_pad(0), "JA01");
		finish();
	}
}

TEST(a_new_key_has_no_lead)
{
	begin_ahead();
	write_list("JA01\n    key = three\n");
	restart();
	first->secret = "three";
	first->stamp = 0;
	first->skew = 0;
	advance(FLEET_SILENT_MS);
	assert_string_equal(on_pad(0), "JA01");
	finish();
}

TEST(a_wrong_missing_or_half_written_file_changes_nothing)
{
	begin("haneda", FIRST);
	write_list("");
	first_is_undisturbed();
	write_list(SECOND);
	advance(500);
	assert_int_not_equal(
		driver->check_aircraft(&mav, "JA01"), ERR_NOT_FOUND);
	write_list(SECOND "JA01\n");
	first_is_undisturbed();
	unlink(path);
	first_is_undisturbed();
	assert_int_equal(driver->check_aircraft(&mav, "JA02"), ERR_NOT_FOUND);

	/* Other users can read the keys. */
	write_list(FIRST SECOND);
	assert_int_equal(chmod(path, 0644), 0);
	first_is_undisturbed();
	assert_int_equal(driver->check_aircraft(&mav, "JA02"), ERR_NOT_FOUND);

	assert_int_equal(chmod(path, 0600), 0);
	first_is_undisturbed();
	assert_string_equal(on_pad(1), "JA02");
	finish();
}

TEST(the_file_may_come_from_windows_and_list_nobody)
{
	begin("haneda", "");
	write_list("\xef\xbb\xbfJA01\r\n    key = one\r\n");
	advance(SOON_MS);
	assert_string_equal(on_pad(0), "JA01");

	write_list("#\n");
	advance(SOON_MS);
	assert_int_equal(driver->check_aircraft(&mav, "JA01"), ERR_NOT_FOUND);
	finish();
}

TEST(past_visitors_take_no_room)
{
	/* Each visitor must close this port for the next. */
	uint16_t port = reserved_port_take().number;
	char list[128], serial[16];

	begin("haneda", FIRST);
	for (int i = 0; i < 2 * FLEET_VEHICLES_MAX; i++) {
		snprintf(serial, sizeof(serial), "V%d", i);
		snprintf(list, sizeof(list),
			FIRST "%s\n    listen = 127.0.0.1:%u\n", serial, port);
		write_list(list);
		advance(1000);
		assert_int_not_equal(
			driver->check_aircraft(&mav, serial), ERR_NOT_FOUND);
	}
	finish();
}

TEST(a_visitor_waits_for_the_room_of_a_removed_aircraft_that_may_be_on_a_pad)
{
	char list[64 * FLEET_VEHICLES_MAX] = FIRST, serial[16];

	begin("haneda", FIRST SECOND);
	for (int i = 1; i < FLEET_VEHICLES_MAX; i++) {
		snprintf(serial, sizeof(serial), "V%d", i);
		snprintf(list + strlen(list), sizeof(list) - strlen(list),
			"%s\n    key = %s\n", serial, serial);
	}
	write_list(list);
	first_is_undisturbed();
	assert_int_equal(driver->check_aircraft(&mav, serial), ERR_NOT_FOUND);
	assert_string_equal(on_pad(1), "unknown");

	driver->vacated(&mav, 1, now);
	first_is_undisturbed();
	assert_int_not_equal(
		driver->check_aircraft(&mav, serial), ERR_NOT_FOUND);
	finish();
}

TEST(the_staffs_report_outlasts_a_restart_before_the_next_poll)
{
	begin("haneda", FIRST SECOND);
	second->port = 0;
	advance(SOON_MS);
	assert_string_equal(on_pad(1), "unknown");

	time_ms reported = now;
	driver->vacated(&mav, 1, reported);
	assert_string_equal(on_pad(1), "empty");

	restart();
	second->port = 0;
	driver->vacated(&mav, 1, reported);
	advance(SOON_MS);
	assert_string_equal(on_pad(1), "empty");
	finish();
}

TEST(an_own_port_identifies_and_shields_an_aircraft)
{
	uint16_t port = reserved_port_take().number;
	int holder = ip_bind(ip_loopback_v4, port, SOCK_DGRAM);
	char list[128];

	snprintf(list, sizeof(list), SECOND "JA01\n    listen = 127.0.0.1:%u\n",
		port);
	begin("haneda", list);
	assert_int_equal(driver->check_aircraft(&mav, "JA01"), ERR_NOT_FOUND);
	close(holder);
	first->secret = "";
	advance(SOON_MS);
	assert_string_equal(on_pad(0), "empty");

	first->port = port;
	for (time_ms i = 0; i < SOON_MS; i += STEP_MS) {
		for (int j = 0; j < 300; j++)
			report(second);
		advance(STEP_MS);
	}
	assert_string_equal(on_pad(0), "JA01");

	first->secret = "two"; /* a key counts only at its aircraft's port */
	move(first, IN_AIR, IN_FIELD);
	assert_string_equal(on_pad(1), "JA02");
	finish();
}

TEST(an_aircraft_without_a_key_counts_only_from_its_address)
{
	uint16_t port = reserved_port_take().number;
	const char *const form =
		"JA01\n    listen = 127.0.0.1:%u\n    from = %s\n";
	char list[128];

	snprintf(list, sizeof(list), form, port, "127.0.0.2");
	begin("haneda", list);
	first->secret = "";
	first->port = port;
	advance(SOON_MS);
	assert_string_equal(on_pad(0), "empty");

	/* A file without keys is no secret. */
	assert_int_equal(chmod(path, 0644), 0);
	snprintf(list, sizeof(list), form, port, "127.0.0.1");
	write_list(list);
	advance(SOON_MS);
	assert_string_equal(on_pad(0), "JA01");
	finish();
}

TEST(a_visitor_without_a_state_closes_no_other_pad)
{
	begin("haneda", FIRST);
	write_list(FIRST SECOND);
	second->landed = UNDEFINED;
	second->latitude = 0;
	first_is_undisturbed();
	assert_string_equal(on_pad(1), "empty");
	finish();
}

TEST(each_fault_in_the_file_is_named)
{
	static const char *const cases[][2] = {
		{"JA01\n", "file: aircraft 1: nothing identifies"},
		{"JA01\n    key = \"\"\n", "key needs"},
		{FIRST "    system = 256\n", "1 to 255"},
		{FIRST "    home = C\n", "a pad of this port"},
		{FIRST "    pad = A\n", "unknown setting"},
		{FIRST "    listen = localhost:9\n", "an IP address"},
		{FIRST "    system = 7\n", "same system id"},
		{FIRST "ja-01\n    key = two\n", "twice"},
		{"JA07\n    key = two\n", "twice"},
		{FIRST "JA02\n    key = one\n", "JA02: another aircraft has"},
		{"A\n    listen = [::1]:9\nB\n    listen = [::1]:9\n",
			"same UDP port"},
		{"A\n    listen = *:9\n", "or the setting from"},
		{"A\n    listen = 10.8.0.1:9\n", "or the setting from"},
		{"A\n    listen = *:9\n    from = 0.0.0.0\n", "from needs"},
		{"A\n    from = 10.8.0.2\n", "nothing identifies"},
	};
	const struct driver_setup setup = {.pad_count = 1, .pads = {"A"}};
	struct aircraft_list list = {1, 1, {{.serial = "JA07", .system = 7}}};
	char why[ZPL_WHY];

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		assert_int_equal(aircraft_list_parse(&list, why, &setup, "file",
					 view_text(cases[i][0])),
			ERR_CONFIG);
		assert_non_null(strstr(why, cases[i][1]));
		assert_int_equal(list.count, 1);
	}
}

TEST(each_unlisted_pilot_is_warned_from_the_booking_on)
{
	begin("haneda", "");
	assert_int_equal(ask(second, SOON_MS), NO_ANSWER);
	assert_int_equal(second->text.version, 0);
	while ((uint8_t)port_of(first->fd) == (uint8_t)port_of(second->fd)) {
		close(first->fd);
		first->fd = ip_bind(ip_loopback_v4, 0, SOCK_DGRAM);
	}

	struct perch_reservation landing = {
		.pad = "A", .aircraft = "JA02", .start = now + 600000};
	driver->timetable(&mav, &landing, 1);
	advance(STEP_MS);
	assert_string_equal((char *)second->text.payload + 1,
		"perch: unknown aircraft or key at haneda");
	finish();
}

/* ---- several ports ---- */

TEST(texts_and_signatures_suit_a_shared_link)
{
	const char *const ports[] = {"haneda", "kansai", "haneda"};
	uint8_t links[3];

	for (size_t i = 0; i < 3; i++) {
		begin(ports[i], FIRST);
		ask(first, STEP_MS);
		assert_int_equal(first->answer.system, 10);
		assert_true(first->text.is_signed && first->text.system == 1);
		assert_int_not_equal(first->text.component, 1);
		links[i] = first->answer.link;
		finish();
	}
	assert_true(links[0] != links[1] && links[0] == links[2]);
}

TEST(an_answer_is_later_than_the_clock_of_another_port)
{
	begin("haneda", FIRST);
	first->skew = 10000; /* taken from a port with the same link id */
	advance(1000);
	first->skew = 20000;
	uint64_t other = mavlink_stamp(now + first->skew);

	assert_int_equal(ask(first, STEP_MS), TEMPORARILY_REJECTED);
	assert_true(first->answer.stamp > other);
	finish();
}

static void set_landing(uint8_t id, uint8_t flags)
{
	struct perch_reservation landing = {.id = {{id}},
		.pad = "A",
		.aircraft = "JA01",
		.state = PERCH_CONFIRMED,
		.movement = PERCH_ARRIVAL,
		.flags = flags};

	driver->timetable(&mav, &landing, 1);
}

static void stop_in_a_field(void)
{
	set_landing(1, PERCH_AIRBORNE);
	move(first, IN_AIR, IN_FIELD);
	move(first, ON_GROUND, IN_FIELD);
	assert_int_equal(ask(first, 400), NO_ANSWER);
	assert_int_equal(ask(first, 400), ACCEPTED);
}

TEST(the_landing_port_leaves_the_take_off_to_the_other)
{
	begin("kansai", FIRST);
	move(first, IN_AIR, IN_FIELD);
	assert_int_equal(ask(first, 1000), NO_ANSWER);
	move(first, ON_GROUND, IN_FIELD);
	assert_int_equal(ask(first, 1000), NO_ANSWER);
	set_landing(1, PERCH_AIRBORNE); /* cleared, and perhaps aborted */
	assert_int_equal(ask(first, 1000), NO_ANSWER);
	finish();
}

TEST(only_a_flight_under_way_goes_on_from_a_field)
{
	begin("kansai", FIRST);
	stop_in_a_field();
	set_landing(1, PERCH_AIRBORNE | PERCH_DISPUTED);
	assert_int_equal(ask(first, 1000), NO_ANSWER);

	stop_in_a_field();
	set_landing(2, PERCH_AIRBORNE);
	assert_int_equal(ask(first, 1000), NO_ANSWER);

	stop_in_a_field();
	advance(30000); /* no timetable comes */
	assert_int_equal(ask(first, 1000), NO_ANSWER);

	stop_in_a_field();
	move(first, ON_GROUND, ON_A);
	assert_int_equal(ask(first, 1000), NO_ANSWER);
	driver->timetable(&mav, NULL, 0);
	assert_int_equal(ask(first, 1000), TEMPORARILY_REJECTED);
	finish();
}

TEST(a_stop_in_a_field_outlasts_a_restart)
{
	begin("kansai", FIRST);
	stop_in_a_field();
	for (uint8_t id = 1; id <= 2; id++) {
		restart();
		set_landing(id, PERCH_AIRBORNE);
		advance(SOON_MS);
		assert_int_equal(
			ask(first, 1000), id == 1 ? ACCEPTED : NO_ANSWER);
	}
	finish();
}

/* ---- the port's clock ---- */

enum { SET_BACK_MS = 600000 };

static void set_clock_back(void)
{
	now -= SET_BACK_MS;
	first->skew = second->skew = SET_BACK_MS;
}

TEST(a_clock_that_was_set_back_hides_no_silence)
{
	begin("haneda", FIRST SECOND);
	second->port = 0;
	advance(SOON_MS);
	set_clock_back();
	advance(STEP_MS);
	assert_string_equal(on_pad(0), "JA01");
	assert_string_equal(on_pad(1), "unknown");

	first->port = 0;
	advance(FLEET_SILENT_MS + STEP_MS);
	assert_string_equal(on_pad(0), "unknown");
	finish();
}

TEST(a_clock_that_was_set_back_awaits_no_absent_aircraft)
{
	begin("haneda", FIRST "JA03\n    key = three\n");
	assert_string_equal(on_pad(1), "empty");
	set_clock_back();
	first_is_undisturbed();
	assert_string_equal(on_pad(1), "empty");
	assert_in_range(mav.beat_at, now, now + 1000);
	finish();
}

/* ---- the port's radio ---- */

static bool is_deaf(void)
{
	struct pad_state state;

	driver->pad_state(&mav, 1, &state);
	return state.is_deaf;
}

TEST(a_port_with_a_beacon_notices_a_dead_radio)
{
	begin("haneda", FIRST);
	first->port = second->port = 0;
	advance(BEACON_SILENT_MS);
	assert_false(is_deaf());

	for (struct setting *s = mav.setup.options->settings; s->name != NULL;
		s++) {
		if (strcmp(s->name, "mavlink-beacon") == 0)
			s->value = "200";
	}
	restart();
	assert_true(is_deaf());
	advance(2 * BEACON_SILENT_MS); /* a listed aircraft is heard */
	assert_false(is_deaf());

	first->port = 0; /* only a stranger is left */
	advance(BEACON_SILENT_MS);
	assert_true(is_deaf());
	assert_string_equal(on_pad(1), "empty");

	second->system = 200;
	advance(STEP_MS);
	assert_false(is_deaf());
	finish();
}
