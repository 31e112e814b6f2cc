/* tests/unit/extras/drivers/mavlink/autopilots.c -- the driver `mavlink` with
 * simulated autopilots, and with the recorded flights of real ones. pads.c has
 * the tests of all drivers. */
/* test: short sanitized arm64 */
/* test: sources=support/extras/pads/bench.c */
/* test: sources=support/extras/pads/rig_mavlink.c */
#include "unit/unit.h"

#include <perch/client.h>
#include <stdio.h>
#include <string.h>

#include "mavlink/mavlink.h"
#include "support/extras/pads/bench.h"

/* An impostor says once a second that the aircraft on the pad is in the air. */
static void impersonate(time_ms how_long, enum pad_is is)
{
	may_be_empty = false;
	for (time_ms i = 0; i < how_long; i += SECOND) {
		rig_impersonate(&rig, A);
		advance(SECOND);
		assert_int_equal(read_pad(0).is, is);
	}
}

TEST(an_impostor)
{
	begin(&rig_mavlink);
	roll_in(A);
	impersonate(LONG_MS, PAD_UNKNOWN);
	wait_for(0, PAD_OCCUPIED);
	assert_string_equal(read_pad(0).aircraft, A);
	may_be_empty = true;
	finish();
}

TEST(an_impostor_without_the_key)
{
	begin(&rig_signed);
	roll_in(A);
	impersonate(LONG_MS, PAD_OCCUPIED);
	may_be_empty = true;
	finish();
}

/* An autopilot goes on from another port. It counts when its old one has been
 * silent. */
TEST(a_new_address)
{
	begin(&rig_mavlink);
	roll_in(A);
	rig_change_address(&rig, A);
	may_be_empty = false;
	step();
	assert_int_equal(read_pad(0).is, PAD_UNKNOWN);
	advance(4 * SECOND);
	assert_int_equal(read_pad(0).is, PAD_OCCUPIED);
	may_be_empty = true;
	finish();
}

/* The controller restarts while an aircraft is on its approach. The pad is
 * still empty, because the open orders name this aircraft. */
TEST(restarts_during_a_landing)
{
	const struct movement landing = {
		.aircraft = "JA01", .is_arrival = true, .until = INT64_MAX};

	begin(&rig_mavlink);
	fly_here(A);
	assert_int_equal(clear_arrival(A), ERR_OK);
	rig.ops->land(&rig, 0, A);
	advance(3 * SECOND);
	close_driver();
	open_driver();
	driver()->resume(rig.device, 0, &landing);
	advance(10 * SECOND);
	assert_int_equal(read_pad(0).is, PAD_EMPTY);
	lands(A);
	assert_string_equal(read_pad(0).aircraft, A);
	finish();
}

/* The controller restarts while an aircraft takes off. The pad's new state is
 * the result of a flight, not of rolling. */
TEST(restarts_during_a_take_off)
{
	struct movement departure = {.aircraft = "JA01", .until = INT64_MAX};

	begin(&rig_mavlink);
	roll_in(A);
	close_driver();
	rig.ops->fly_here(&rig, A);
	open_driver();
	driver()->resume(rig.device, 0, &departure);
	wait_for(0, PAD_EMPTY);
	assert_true(read_pad(0).by_air);
	finish();
}

TEST(aborted_while_the_controller_is_down)
{
	begin(&rig_mavlink);
	roll_in(A);
	struct movement departure = {
		.aircraft = "JA01", .until = rig.now + 20 * SECOND};

	close_driver();
	open_driver();
	driver()->resume(rig.device, 0, &departure);
	assert_int_equal(driver()->abort(rig.device, 0), ERR_OK);
	advance(10 * SECOND);
	assert_string_equal(rig_autopilot(&rig, A)->text,
		"perch: not cleared, do not take off");
	assert_false(read_pad(0).is_idle);

	advance(10 * SECOND);
	assert_true(read_pad(0).is_idle);
	assert_int_equal(clear_departure(A, 5 * SECOND), ERR_OK);
	assert_false(read_pad(0).is_idle);
	finish();
}

/* The take-off is the lift-off, long before the aircraft has its height. */
TEST(a_long_climb)
{
	begin(&rig_mavlink);
	roll_in(A);
	assert_int_equal(clear_departure(A, 5 * SECOND), ERR_OK);
	rig.ops->depart(&rig, 0, A);
	time_ms lifted_at = rig.now + STEP_MS;

	advance(3 * SECOND);
	assert_int_equal(read_pad(0).is, PAD_EMPTY);
	assert_true(read_pad(0).by_air);
	assert_int_equal(read_pad(0).lifted_at, lifted_at);
	finish();
}

/* ---- aircraft that are switched off ---- */

TEST(the_staff_do_not_overrule_an_aircraft_on_its_pad)
{
	begin(&rig_mavlink);
	roll_in(A);
	time_ms before = rig.now;
	driver()->vacated(rig.device, 0, rig.now);
	assert_int_equal(read_pad(0).is, PAD_OCCUPIED);

	advance(5 * SECOND);
	set_silent(true);
	advance(5 * SECOND);
	driver()->vacated(rig.device, 0, before);
	assert_int_equal(read_pad(0).is, PAD_UNKNOWN);

	driver()->vacated(rig.device, 0, rig.now);
	advance(LONG_MS);
	assert_int_equal(read_pad(0).is, PAD_EMPTY);
	assert_false(read_pad(0).by_air);

	set_silent(false);
	wait_for(0, PAD_OCCUPIED);
	set_silent(true);
	advance(5 * SECOND);
	assert_int_equal(read_pad(0).is, PAD_UNKNOWN);
	finish();
}

TEST(a_request_to_take_off_ends_the_staffs_report)
{
	begin(&rig_mavlink);
	struct perch_reservation take_off = {.pad = "A",
		.aircraft = "JA01",
		.state = PERCH_CONFIRMED,
		.movement = PERCH_DEPARTURE,
		.start = rig.now,
		.end = rig.now + 60 * SECOND};

	set_silent(true);
	advance(5 * SECOND);
	driver()->vacated(rig.device, 0, rig.now);
	driver()->timetable(rig.device, &take_off, 1);
	assert_int_equal(read_pad(0).is, PAD_EMPTY);

	take_off.asked = rig.now;
	driver()->timetable(rig.device, &take_off, 1);
	driver()->timetable(rig.device, NULL, 0);
	assert_int_equal(read_pad(0).is, PAD_UNKNOWN);
	finish();
}

TEST(a_flight_to_the_pad_ends_the_staffs_report)
{
	struct perch_reservation landing = {
		.pad = "A", .aircraft = "JA01", .state = PERCH_CONFIRMED};

	begin(&rig_mavlink);
	fly_here(A);
	set_silent(true);
	advance(5 * SECOND);
	driver()->vacated(rig.device, 0, rig.now);
	driver()->timetable(rig.device, &landing, 1);
	assert_int_equal(read_pad(0).is, PAD_EMPTY);

	landing.flags = PERCH_AIRBORNE;
	driver()->timetable(rig.device, &landing, 1);
	assert_int_equal(read_pad(0).is, PAD_UNKNOWN);
	driver()->vacated(rig.device, 0, rig.now);
	assert_int_equal(read_pad(0).is, PAD_UNKNOWN);
	finish();
}

/* ---- commands and their answers ---- */

static FILE *log_file;
static int real_stderr;

static void begin_log(void)
{
	log_file = tmpfile();
	real_stderr = dup(STDERR_FILENO);
	assert_true(dup2(fileno(log_file), STDERR_FILENO) >= 0);
}

static const char *end_log(void)
{
	static char text[4096];

	assert_true(dup2(real_stderr, STDERR_FILENO) >= 0);
	close(real_stderr);
	rewind(log_file);
	text[fread(text, 1, sizeof(text) - 1, log_file)] = '\0';
	fclose(log_file);
	return text;
}

/* Advance the clock, and return the log of that time. */
static const char *log_of(time_ms how_long)
{
	begin_log();
	advance(how_long);
	return end_log();
}

/* The rig fails on any command that would steer. Status 5 is a failsafe. */
TEST(an_aborted_landing_gets_only_a_text)
{
	for (uint8_t status = 4; status <= 5; status++) {
		begin(&rig_signed);
		struct rig_autopilot *autopilot = rig_autopilot(&rig, A);
		autopilot->status = status;
		fly_here(A);
		assert_int_equal(clear_arrival(A), ERR_OK);
		rig.ops->land(&rig, 0, A);
		assert_int_equal(driver()->abort(rig.device, 0), ERR_OK);

		assert_non_null(strstr(log_of(SOON_MS),
			status == 4 ? "abort the landing" : "must land"));
		assert_int_equal(autopilot->warnings, status == 4);
		finish();
	}
}

/* The clearance is revoked before the new process has got any message. */
TEST(an_abort_after_a_restart)
{
	const struct movement landing = {
		.aircraft = "JA01", .is_arrival = true};

	begin(&rig_mavlink);
	fly_here(A);
	close_driver();
	open_driver();
	driver()->resume(rig.device, 0, &landing);
	(void)driver()->abort(rig.device, 0);
	advance(SOON_MS);
	assert_int_equal(rig_autopilot(&rig, A)->warnings, 1);
	finish();
}

/* The text of an abort is lost, and then the link returns. */
TEST(a_warning_after_a_broken_link)
{
	begin(&rig_mavlink);
	fly_here(A);
	assert_int_equal(clear_arrival(A), ERR_OK);
	rig.ops->land(&rig, 0, A);
	advance(3 * SECOND);
	set_silent(true);
	advance(5 * SECOND);
	assert_int_equal(driver()->abort(rig.device, 0), ERR_UNREACHABLE);
	advance(SOON_MS);

	unsigned warnings = rig_autopilot(&rig, A)->warnings;
	set_silent(false);
	advance(SOON_MS);
	assert_int_equal(rig_autopilot(&rig, A)->warnings, warnings + 1);
	finish();
}

TEST(a_refused_request_for_reports)
{
	begin(&rig_mavlink);
	struct rig_autopilot *autopilot = rig_autopilot(&rig, A);
	roll_in(A);
	autopilot->reports = false;
	autopilot->interval_result = 2;

	assert_non_null(strstr(log_of(SOON_MS), "reports (result 2: denied)"));
	assert_non_null(strstr(autopilot->text, "reports refused"));
	assert_int_equal(read_pad(0).is, PAD_UNKNOWN);
	finish();
}

/* A ground station has switched on only the landed state. */
TEST(missing_positions_are_requested)
{
	begin(&rig_mavlink);
	rig_autopilot(&rig, A)->omits_position = true;
	advance(SOON_MS);
	roll_in(A);
	finish();
}

/* PX4 slows its reports down on a narrow link. */
TEST(slow_reports_are_requested)
{
	begin(&rig_mavlink);
	roll_in(A);
	rig_autopilot(&rig, A)->pause_ms = 5 * SECOND;
	advance(SOON_MS);
	for (int i = 0; i < 10; i++) {
		advance(SECOND);
		assert_int_equal(read_pad(0).is, PAD_OCCUPIED);
	}
	finish();
}

static void send_frame(struct mavlink_frame frame)
{
	uint8_t bytes[MAVLINK_FRAME_MAX];

	frame.version = 2;
	frame.system = frame.component = 1;
	rig_send(&rig, A, view_of(bytes, mavlink_write(bytes, &frame, NULL)));
}

/* Without the landed state, the port would not see the take-off. */
TEST(no_consent_to_arm_without_a_landed_state)
{
	/* MAV_CMD_ARM_AUTHORIZATION_REQUEST, for the system 10. */
	const struct mavlink_frame request = {.message = MAVLINK_COMMAND_LONG,
		.payload = {[28] = 0xb9, 0x0b, 10}};

	begin(&rig_mavlink);
	struct rig_autopilot *autopilot = rig_autopilot(&rig, A);
	roll_in(A);
	assert_int_equal(clear_departure(A, 20 * SECOND), ERR_OK);
	send_frame(request);
	advance(SECOND);
	assert_int_equal(autopilot->consents, 1);

	autopilot->reports = false;
	send_frame(
		(struct mavlink_frame){.message = MAVLINK_EXTENDED_SYS_STATE});
	send_frame(request);
	advance(SECOND);
	assert_int_equal(autopilot->consents, 1);
	assert_int_equal(autopilot->denials, 1);
	finish();
}

TEST(arming_without_asking)
{
	begin(&rig_mavlink);
	roll_in(A);
	assert_false(read_pad(0).may_leave);
	rig_autopilot(&rig, A)->is_armed = true;

	assert_non_null(strstr(log_of(SECOND), "without a clearance"));
	assert_non_null(
		strstr(rig_autopilot(&rig, A)->text, "do not take off"));
	assert_true(read_pad(0).may_leave);
	finish();
}

/* The pilot has not waited for a clearance. The aircraft gets no command,
 * because its autopilot may be landing with an empty battery. */
TEST(landing_without_asking)
{
	begin(&rig_mavlink);
	struct rig_autopilot *autopilot = rig_autopilot(&rig, A);
	fly_here(A);
	rig.ops->land(&rig, 0, A);

	assert_non_null(strstr(log_of(3 * SECOND), "without a clearance"));
	assert_string_equal(autopilot->text, "perch: not cleared to land here");
	assert_int_equal(read_pad(0).is, PAD_UNKNOWN);
	assert_string_equal(
		read_pad(0).refusal, "landing without a clearance: JA01");
	assert_string_equal(read_pad(1).refusal, "");
	assert_string_equal(log_of(LONG_MS), "");

	rig.ops->land(&rig, 0, A);
	wait_for_aircraft(A);
	assert_string_equal(read_pad(0).refusal, "");
	finish();
}

TEST(landing_on_the_wrong_pad)
{
	begin(&rig_mavlink);
	fly_here(A);
	assert_int_equal(clear_arrival(A), ERR_OK);
	rig.ops->land(&rig, 1, A);

	assert_non_null(strstr(log_of(3 * SECOND), "without a clearance"));
	assert_non_null(strstr(rig_autopilot(&rig, A)->text, "not cleared"));
	assert_int_equal(read_pad(1).is, PAD_UNKNOWN);
	finish();
}

/* The aircraft stands at A's first position all the time. */
TEST(a_change_of_its_position_frees_no_pad)
{
	static const char *const changes[] = {"A@35.0010:139.0,B@35.0002:139.0",
		"A@35.0002:139.0,B@35.0001:139.0", "B@35.0002:139.0", ""};

	for (size_t i = 0; i < 2 * sizeof(changes) / sizeof(*changes); i++) {
		begin(&rig_mavlink);
		roll_in(A);
		may_be_empty = false;
		set_silent(i % 2);
		place_pads(changes[i / 2]);
		advance(SOON_MS);
		place_pads("A@35.0020:139.0,B@35.0002:139.0");
		advance(SOON_MS);
		may_be_empty = true;
		finish();
	}
}

TEST(a_pad_that_moves_under_a_silent_aircraft_is_unknown)
{
	begin(&rig_mavlink);
	roll_in(A);
	set_silent(true);
	advance(SOON_MS);
	assert_int_equal(read_pad(1).is, PAD_EMPTY);
	place_pads("B@35.0001:139.0");
	assert_int_equal(read_pad(1).is, PAD_UNKNOWN);
	finish();
}

/* The aircraft may be cleared at another port, so its pilot gets no warning. */
TEST(landing_without_a_position)
{
	begin(&rig_mavlink);
	fly_here(A);
	close_driver();
	place_pads("");
	rig_set(&rig, "mavlink-vehicles", "1:JA01:A");
	open_driver();
	rig.ops->land(&rig, 0, A);

	assert_null(strstr(log_of(SOON_MS), A));
	assert_string_equal(rig_autopilot(&rig, A)->text, "");
	assert_string_equal(read_pad(0).refusal, "no usable position of JA01");
	finish();
}

TEST(no_warning_for_a_cleared_landing)
{
	begin(&rig_mavlink);
	fly_here(A);
	assert_int_equal(clear_arrival(A), ERR_OK);
	rig.ops->land(&rig, 0, A);

	assert_string_equal(log_of(SOON_MS), "");
	assert_string_equal(rig_autopilot(&rig, A)->text, "");
	finish();
}

/* The signatures of an aircraft that had no link for some minutes are old. Our
 * first heartbeat corrects that, so nobody needs to look for a wrong clock. */
TEST(old_signatures_after_a_pause)
{
	begin(&rig_signed);
	roll_in(A);
	close_driver();
	rig.now += 3 * LONG_MS;
	open_driver();

	assert_string_equal(log_of(SOON_MS), "");
	assert_int_equal(read_pad(0).is, PAD_OCCUPIED);
	finish();
}

/* The frame ends before the flag "armed", which then reads as 0. */
TEST(a_heartbeat_that_is_cut_short)
{
	const struct mavlink_frame beat = {.version = 2,
		.system = 1,
		.component = 1,
		.message = MAVLINK_HEARTBEAT,
		.payload = {[4] = 2}};
	uint8_t bytes[MAVLINK_FRAME_MAX];

	begin(&rig_mavlink);
	roll_in(A);
	set_silent(true);
	rig_send(&rig, A, view_of(bytes, mavlink_write(bytes, &beat, NULL)));
	assert_non_null(strstr(log_of(STEP_MS), "is treated as armed"));
	assert_true(read_pad(0).may_leave);
	finish();
}

/* ---- recorded flights ---- */

/* ArduCopter 4.1 lifts off from pad A at 90 s, climbs until 116 s, and is on
 * pad B, 33 m away, at 182 s. Each replay withdraws the take-off's permission
 * at another time. */
struct replay {
	time_ms begin, left_at, landed_at;
	struct pad_state left;
};

static time_ms read_time(const uint8_t *at)
{
	uint64_t time = 0;

	for (size_t i = 0; i < 8; i++)
		time = time << 8 | at[i];
	return (time_ms)(time / 1000);
}

#define FLIGHTS PERCH_SOURCE "/tests/flights/"

/* Each frame follows its time: 8 bytes, big-endian, in µs. */
static struct tlog {
	uint8_t bytes[1 << 17];
	size_t size, at, count;
	time_ms begin;
} tlog;

static void begin_replay(const char *path, const char *pads)
{
	FILE *file = fopen(path, "r");

	assert_non_null(file);
	tlog.size = fread(tlog.bytes, 1, sizeof(tlog.bytes), file);
	fclose(file);

	begin(&rig_mavlink);
	close_driver();
	set_silent(true);
	rig_set(&rig, "mavlink-vehicles", "1:JA01");
	place_pads(pads);
	open_driver();
	tlog.at = tlog.count = 0;
	tlog.begin = rig.now;
}

/* Send the frames that are due. Return false at the end. */
static bool send_recorded(void)
{
	for (; tlog.at < tlog.size; tlog.count++) {
		time_ms due =
			read_time(tlog.bytes + tlog.at) - read_time(tlog.bytes);
		if (rig.now - tlog.begin < due)
			return true;

		size_t first = tlog.at += 8;
		struct mavlink_frame frame;
		assert_int_equal(mavlink_read(&frame, &tlog.at,
					 view_of(tlog.bytes, tlog.size), NULL),
			ERR_OK);

		/* A recorded signature is too old, so it is left out. */
		struct view sent = view_of(tlog.bytes + first, tlog.at - first);
		uint8_t bytes[MAVLINK_FRAME_MAX];
		if (frame.version == 2)
			sent = view_of(
				bytes, mavlink_write(bytes, &frame, NULL));
		rig_send(&rig, A, sent);
	}
	return false;
}

/* Play the controller for one step of the recorded flight. */
static void control(struct replay *replay, time_ms abort_at)
{
	time_ms at = rig.now - replay->begin;

	if (at == 85 * SECOND) {
		assert_string_equal(read_pad(0).aircraft, A);
		assert_false(read_pad(0).may_leave);
		assert_int_equal(clear_departure(A, 10 * SECOND), ERR_OK);
	}
	if (at == 91 * SECOND || at == 124 * SECOND)
		assert_string_equal(read_pad(0).overhead, A);
	if (at == 135 * SECOND)
		assert_string_equal(read_pad(0).overhead, "");
	if (at == abort_at)
		assert_int_equal(driver()->abort(rig.device, 0), ERR_OK);
	if (at == 150 * SECOND)
		assert_int_equal(send_order(1, driver()->clear_arrival, A, true,
					 LONG_MS),
			ERR_OK);
	step();

	if (at > 85 * SECOND && replay->left_at == 0 &&
		read_pad(0).is == PAD_EMPTY) {
		replay->left_at = at;
		replay->left = read_pad(0);
	}
	if (replay->landed_at == 0 && read_pad(1).is == PAD_OCCUPIED)
		replay->landed_at = at;
}

static void replay_flight(time_ms abort_at)
{
	begin_replay(FLIGHTS "arducopter_flight.tlog",
		"A@35.5494:139.7798,B@35.5497:139.7798");
	struct replay replay = {.begin = rig.now};
	while (send_recorded())
		control(&replay, abort_at);

	assert_int_equal(tlog.count, 935);
	assert_in_range(replay.left_at, 92 * SECOND, 93 * SECOND);
	assert_true(replay.left.by_air);
	assert_in_range(replay.left.lifted_at - replay.begin, 90000, 90300);
	assert_in_range(replay.landed_at, 184 * SECOND, 185 * SECOND);
	assert_true(read_pad(1).by_air && !read_pad(1).may_leave);
	assert_int_equal(read_pad(1).broken_off, 0);
	assert_int_equal(read_pad(0).is, PAD_EMPTY);
	finish();
}

TEST(a_recorded_flight)
{
	for (time_ms at = 88 * SECOND; at <= 118 * SECOND; at += 2 * SECOND)
		replay_flight(at);
}

/* Return "empty", the aircraft on the pad, or why the pad is unknown. */
static const char *describe(size_t pad)
{
	static struct pad_state state;

	state = read_pad(pad);
	if (state.is == PAD_UNKNOWN)
		return state.refusal;
	return state.is == PAD_EMPTY ? "empty" : state.aircraft;
}

/* Play on. The pads must be like this all the time between these seconds. */
static void expect_pads(int from, int to, const char *a, const char *b)
{
	while (rig.now - tlog.begin < to * SECOND) {
		assert_true(send_recorded());
		step();
		if (rig.now - tlog.begin >= from * SECOND) {
			assert_string_equal(describe(0), a);
			assert_string_equal(describe(1), b);
		}
	}
}

static void clear_on_b(void)
{
	assert_int_equal(
		send_order(1, driver()->clear_arrival, A, true, LONG_MS),
		ERR_OK);
}

/* The descent begins at 79 s, before its clearance. */
TEST(a_recorded_flight_of_px4)
{
	struct perch_reservation landing = {
		.pad = "B", .aircraft = "JA01", .flags = PERCH_AIRBORNE};

	begin_replay(FLIGHTS "px4_flight.tlog",
		"A@35.5494:139.7798,B@35.5497:139.7798");
	expect_pads(6, 22, A, "empty");
	driver()->timetable(rig.device, &landing, 1);
	expect_pads(24, 90, "empty", "empty");
	assert_in_range(read_pad(0).lifted_at - tlog.begin, 20000, 20600);
	clear_on_b();
	expect_pads(90, 104, "empty", "empty");
	expect_pads(108, 140, "empty", A);
	assert_true(read_pad(1).by_air && !read_pad(1).may_leave);
	finish();
}

/* PX4 asks to arm at 2 to 4 s, at 51 s and at 232 s. It flies to B, gets a new
 * battery there, starts again, and returns by its battery failsafe. */
#define PX4_DAY FLIGHTS "px4_day.tlog"

TEST(a_recorded_day_of_px4)
{
	begin_replay(PX4_DAY, "A@35.5494:139.7802,B@35.5512:139.7798");
	const struct rig_autopilot *autopilot = rig_autopilot(&rig, A);

	expect_pads(10, 48, A, "empty");
	assert_int_equal(autopilot->consents, 0);
	assert_int_equal(clear_departure(A, 20 * SECOND), ERR_OK);
	expect_pads(58, 165, "empty", "empty");
	assert_int_equal(autopilot->consents, 1);

	clear_on_b();
	expect_pads(165, 203, "empty", "empty");
	expect_pads(212, 221, "empty", "not heard, may be here: JA01");
	expect_pads(229, 230, "empty", A);
	assert_int_equal(driver()->abort(rig.device, 1), ERR_OK);

	unsigned denials = autopilot->denials;
	expect_pads(238, 298, "empty", "empty");
	assert_int_equal(autopilot->denials, denials + 1);
	assert_int_equal(autopilot->consents, 1);
	expect_pads(304, 324, "empty", "failsafe, must land: JA01");
	expect_pads(330, 332, "empty", A);
	finish();
}

/* The same day, for a port that has only the landing's pad. */
TEST(a_recorded_request_to_arm_elsewhere)
{
	begin_replay(PX4_DAY, "A@35.5512:139.7798,B@35.5515:139.7798");
	const struct rig_autopilot *autopilot = rig_autopilot(&rig, A);

	expect_pads(10, 60, "empty", "empty");
	assert_int_equal(autopilot->consents + autopilot->denials, 0);
	finish();
}

/* ArduCopter 4.7 stands on B for 9 s, armed. */
TEST(a_recorded_delivery)
{
	begin_replay(FLIGHTS "arducopter_stop.tlog",
		"A@35.5494:139.7798,B@35.5494:139.7815");
	expect_pads(11, 48, A, "empty");
	expect_pads(50, 100, "empty", "empty");
	clear_on_b();
	expect_pads(100, 131, "empty", "empty");
	expect_pads(135, 141, "empty", A);
	assert_true(read_pad(1).by_air && read_pad(1).may_leave);

	expect_pads(144, 280, "empty", "empty");
	assert_int_equal(clear_arrival(A), ERR_OK);
	expect_pads(280, 308, "empty", "empty");
	expect_pads(312, 313, A, "empty");
	assert_int_equal(read_pad(0).broken_off + read_pad(1).broken_off, 0);
	finish();
}

/* ArduCopter 4.7 returns by command, returns without its ground station, and
 * lands in a field with a low battery. Then it starts again on its pad. */
TEST(recorded_failsafes)
{
	begin_replay(FLIGHTS "arducopter_failsafes.tlog",
		"A@35.5494:139.7798,B@35.5497:139.7798");
	const struct rig_autopilot *autopilot = rig_autopilot(&rig, A);

	expect_pads(133, 160, "landing without a clearance: JA01", "empty");
	assert_non_null(strstr(autopilot->text, "not cleared to land"));
	expect_pads(196, 234, "empty", "empty");
	expect_pads(236, 270, "failsafe, must land: JA01", "empty");
	assert_non_null(strstr(autopilot->text, "failsafe"));
	expect_pads(273, 315, A, "empty");

	expect_pads(318, 392, "empty", "empty");
	expect_pads(396, 425, A, "empty");
	assert_false(read_pad(0).by_air);
	finish();
}

/* A battery failsafe at 77 s flies on to the mission's landing. */
TEST(a_recorded_landing_sequence)
{
	begin_replay(FLIGHTS "arducopter_landing_sequence.tlog",
		"A@35.5494:139.7798,B@35.5575:139.7798");
	expect_pads(16, 120, "empty", "empty");
	clear_on_b();
	expect_pads(120, 163, "empty", "empty");
	expect_pads(168, 190, "empty", A);
	assert_int_equal(read_pad(1).broken_off, 0);
	finish();
}

/* The QuadPlane reports LANDING once more at 133 s, after its touchdown. */
TEST(recorded_flights_of_a_vtol)
{
	begin_replay(FLIGHTS "arduplane_vtol_flights.tlog",
		"A@35.5494:139.7798,B@35.5602:139.7798");
	expect_pads(12, 60, "empty", "empty");
	clear_on_b();
	expect_pads(60, 130, "empty", "empty");
	expect_pads(137, 154, "empty", A);
	assert_in_range(read_pad(1).landed_at - tlog.begin, 130000, 134500);

	expect_pads(158, 200, "empty", "empty");
	clear_on_b();
	expect_pads(200, 266, "empty", "empty");
	expect_pads(273, 276, "empty", A);
	assert_int_equal(read_pad(1).broken_off, 0);
	finish();
}

/* The QuadPlane skips its delay, and reports the ground for only 1.9 s. That
 * counts as a broken-off approach. */
TEST(a_recorded_stop_of_a_vtol)
{
	begin_replay(FLIGHTS "arduplane_vtol_stop.tlog",
		"A@35.5494:139.7798,B@35.5575:139.7798");
	expect_pads(20, 60, "empty", "empty");
	clear_on_b();
	expect_pads(60, 114, "empty", "empty");
	expect_pads(116, 119, "empty", "");
	expect_pads(123, 130, "empty", "empty");
	assert_string_equal(read_pad(1).overhead, A);
	assert_int_equal(read_pad(1).broken_off, 1);
	finish();
}

/* A parked ArduCopter's position is 15 m north from 18 s to 85 s. Pad B is far
 * away, or at that place. */
TEST(a_recorded_gnss_error_on_the_pad)
{
	for (int is_on_b = 0; is_on_b < 2; is_on_b++) {
		begin_replay(FLIGHTS "arducopter_parked_gnss_jump.tlog",
			is_on_b ? "A@35.5566:139.7798,B@35.556735:139.7798"
				: "A@35.5566:139.7798,B@35.5575:139.7798");
		expect_pads(6, 17, A, "empty");
		may_be_empty = false;
		expect_pads(22, 84,
			"position off; if gone, report vacated: JA01",
			is_on_b ? "too close to this pad: JA01" : "empty");
		expect_pads(89, 93, A, "empty");
		assert_false(read_pad(0).by_air || read_pad(1).by_air);
		may_be_empty = true;
		finish();
	}
}

/* ArduCopter hovers above A, and its position jumps onto B at 14 s. That is no
 * movement, and it takes nothing from the aircraft's clearance. */
TEST(a_recorded_gnss_error_in_a_hold)
{
	begin_replay(FLIGHTS "arducopter_hold_gnss_jump.tlog",
		"A@35.5503122:139.7798131,B@35.5503122:139.7799813");
	expect_pads(6, 10, "empty", "empty");
	assert_int_equal(clear_arrival(A), ERR_OK);
	expect_pads(10, 51, "empty", "empty");
	assert_string_equal(read_pad(1).overhead, "");
	assert_int_equal(read_pad(0).broken_off, 0);
	assert_string_equal(rig_autopilot(&rig, A)->text, "");
	finish();
}
