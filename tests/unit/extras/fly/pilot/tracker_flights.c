/* tests/unit/extras/fly/pilot/tracker_flights.c -- replays all recordings of
 * ArduPilot and PX4 in their simulators.
 *
 * A file of tests/flights has frames, each after its
 * time in µs (big-endian). A text of system 255 marks a clearance: leg, end,
 * seconds. If it has both directions, the tracker must send the commands that
 * the autopilot obeyed in that flight.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "support/extras/missions.h"
#include "fly/pilot/autopilot/tracker.h"

static struct flight_tracker tracker;
static const struct aircraft_status *const status = &tracker.reports.status;
static struct flown_commands {
	struct mavlink_frame frames[16];
	time_ms at[16];
	size_t count;
} recorded, replayed;

static void keep(struct flown_commands *list, const struct mavlink_frame *frame,
	time_ms now)
{
	bool is_command = frame->message == MAVLINK_COMMAND_LONG &&
			  mavlink_unpack_command_long(frame).command !=
				  CMD_SET_MESSAGE_INTERVAL;

	if (!is_command && frame->message != MAVLINK_MISSION_SET_CURRENT)
		return;
	assert_true(list->count < 16);
	list->at[list->count] = now;
	list->frames[list->count++] = *frame;
}

static void play(const struct mavlink_frame *frame, time_ms now)
{
	if (frame->system == 255) {
		struct mavlink_statustext mark =
			mavlink_unpack_statustext(frame);

		tracker_clear(&tracker, 1, (size_t)(mark.text[0] - '0'),
			(enum leg_end)(mark.text[2] - '0'),
			now + 1000 * strtol(mark.text + 4, NULL, 10), now);
	}
	if (frame->component == COMPONENT_WALLET)
		keep(&recorded, frame, now);

	tracker_read(&tracker, frame, now);
	/* Not all recordings have these parameters. */
	if (frame->message == MAVLINK_PARAM_VALUE) {
		parameters_read(&tracker.reports.parameters,
			&(struct mavlink_param_value){
				.param_id = "COM_FAIL_ACT_T"});
		parameters_read(&tracker.reports.parameters,
			&(struct mavlink_param_value){
				10.5f, .param_id = "BATT_LOW_VOLT"});
	}
	tracker_step(&tracker, now);
	for (size_t i = 0; i < tracker.out.frame_count; i++)
		keep(&replayed, &tracker.out.frames[i], now);
	tracker.out.frame_count = 0;

	/* Each hold in the air is clear of both pads. */
	if (status->is_held && status->landed == IN_AIR)
		assert_in_range(status->position.latitude, north(30).latitude,
			north(90).latitude);
}

static void read_all(const char *path,
	void (*on_frame)(const struct mavlink_frame *, time_ms))
{
	static uint8_t bytes[1 << 17];
	FILE *file = fopen(path, "r");

	assert_non_null(file);
	struct view all = view_of(bytes, fread(bytes, 1, sizeof(bytes), file));
	fclose(file);

	for (size_t at = 0; at < all.size;) {
		struct mavlink_frame frame;
		time_ms us = 0;

		for (int i = 0; i < 8; i++)
			us = us << 8 | bytes[at++];
		assert_int_equal(mavlink_read(&frame, &at, all, NULL), ERR_OK);
		on_frame(&frame, us / 1000);
	}
}

static void replay(const char *path)
{
	tracker = (struct flight_tracker){.may_hold = true};
	recorded.count = replayed.count = 0;
	read_all(path, play);

	assert_int_equal(status->mission.generation, 1);
	assert_int_equal(
		status->mission.legs[0].to.latitude, north(120).latitude);
	assert_true(recorded.count > 0);
	assert_int_equal(replayed.count, recorded.count);
	for (size_t i = 0; i < recorded.count; i++) {
		assert_memory_equal(replayed.frames[i].payload,
			recorded.frames[i].payload, MAVLINK_PAYLOAD_MAX);
		assert_true(llabs(replayed.at[i] - recorded.at[i]) < 1500);
	}
}

#define FLIGHT(name) PERCH_SOURCE "/tests/flights/" name ".tlog"

/* Three holds: before each landing, and on the pad. ArduCopter returns with an
 * item RTL. */
TEST(a_delivery_there_and_back)
{
	replay(FLIGHT("px4_delivery"));
	replay(FLIGHT("arducopter_delivery"));
}

/* The pilot's RTL arrives just before our hold. */
TEST(the_pilot_is_first)
{
	replay(FLIGHT("px4_race"));
	assert_int_equal(status->mode, FLIGHT_RETURNING);
	replay(FLIGHT("arducopter_race"));
	assert_int_equal(status->mode, FLIGHT_RETURNING);
}

/* The clearance comes while PX4's failsafe is in the mode Hold. */
TEST(the_ground_station_is_lost_in_a_hold)
{
	replay(FLIGHT("px4_failsafe"));
	assert_true(status->is_failsafe && !status->is_held);
}

/* Our hold arrives just after a breach of the geofence, and PX4 takes it for
 * the pilot's takeover. GF_ACTION is Return, and then Land. */
TEST(a_failsafe_is_first)
{
	replay(FLIGHT("px4_interrupted_return"));
	assert_int_equal(status->mode, FLIGHT_RETURNING);
	replay(FLIGHT("px4_interrupted_land"));
	assert_int_equal(status->mode, FLIGHT_LANDING);
	assert_string_equal(
		tracker.hold.warning, "failsafe interrupted: take over");
}

/* ---- recordings with only the autopilot's reports ---- */

static struct flight_story {
	/* A letter for each change. G: on the ground. In the air, P, M, R or L:
	 * the mode, in lower case with a failsafe. *: a restart. */
	char letters[64], last;
	unsigned restarts;
	time_ms flight_ms, planned_ms, lifted_at; /* the first flight */
	double near_m; /* north, when it first asks to land */
} story;

static void narrate(const struct mavlink_frame *frame, time_ms now)
{
	tracker_read(&tracker, frame, now + 1);
	tracker_step(&tracker, now + 1);
	if (!status->is_connected)
		return;

	const char *modes = status->is_failsafe ? "pmrl" : "PMRL";
	const char *letter =
		status->landed == ON_GROUND ? "G" : modes + status->mode;
	assert_true(strlen(story.letters) + 2 < sizeof(story.letters));
	if (*letter != story.last)
		story.letters[strlen(story.letters)] = *letter;
	if (status->restarts != story.restarts)
		story.letters[strlen(story.letters)] = '*';
	story.last = *letter;
	story.restarts = status->restarts;

	if (strlen(story.letters) == 1) {
		story.lifted_at = now;
		story.planned_ms = status->remaining_ms;
	} else if (*letter == 'G' && story.flight_ms == 0) {
		story.flight_ms = now - story.lifted_at;
	}
	if (status->is_near && story.near_m == 0)
		story.near_m = position_distance(north(0), status->position);
}

/* These files lack the mission, so the test supplies it, 40 m high. */
static const char *story_of(const char *path, const struct planned *items)
{
	struct mission *mission = &tracker.download.mission;

	tracker = (struct flight_tracker){.download.generation = 1};
	story = (struct flight_story){0};
	for (mission->count = 1; items != NULL && items->command != 0;
		items++) {
		struct mavlink_mission_item_int item = item_report(*items, 0);

		item.z = 40;
		mission->items[mission->count++] =
			mission_item_of(&item, ARDUCOPTER);
	}
	read_all(path, narrate);
	return story.letters;
}

#define assert_story(name, items, letters)                                     \
	assert_string_equal(story_of(FLIGHT(name), items), letters)

TEST(flights_failsafes_and_restarts_of_copters)
{
	assert_story("arducopter_flight", NULL, "GPLG");
	assert_story("arducopter_stop", NULL, "GMGMG");
	assert_story("arducopter_failsafes", NULL, "GMRGMrGMlG*");
	assert_story("px4_flight", NULL, "GMG");
	assert_story("px4_day", NULL, "GMPMG*MprG");
	/* On the ground, this one reports LANDING again for 5 s. */
	assert_story("px4_drift", NULL, "MG");
}

TEST(a_landing_sequence_flies_on_to_the_missions_pad)
{
	const struct planned items[] = {{NAV_TAKEOFF}, {NAV_WAYPOINT, 900},
		{DO_LAND_START}, {NAV_WAYPOINT, 900}, {NAV_LAND}, {0}};

	assert_story("arducopter_landing_sequence", items, "GMmG");
	assert_in_range((int)story.near_m, 650, 800);
}

/* The VTOL leaves its wing at 1,079 m, and reports LANDING again on the pad. */
TEST(a_vtol_asks_on_its_wing_and_lands_once)
{
	const struct planned items[] = {{NAV_VTOL_TAKEOFF}, {NAV_WAYPOINT, 650},
		{NAV_VTOL_LAND, 1200}, {0}};

	assert_story("arduplane_vtol_flights", items, "GMGMRG");
	assert_in_range((int)story.near_m, 500, 650);
	assert_in_range(
		story.planned_ms, story.flight_ms, story.flight_ms * 5 / 4);
}

TEST(a_vtol_skips_the_delay_of_its_stop)
{
	const struct planned items[] = {{NAV_VTOL_TAKEOFF}, {NAV_WAYPOINT, 500},
		{NAV_VTOL_LAND, 900}, {NAV_DELAY, 0, 30}, {NAV_VTOL_TAKEOFF},
		{NAV_VTOL_LAND, 1}, {0}};

	assert_story("arduplane_vtol_stop", items, "GMGM");
	assert_int_equal(status->leg, 1);
	assert_true(status->north_m_s < -20);
}

/* ---- GNSS errors ---- */

static struct position first_position;
static double jump_m;

static void note_jump(const struct mavlink_frame *frame, time_ms now)
{
	narrate(frame, now);
	if (!position_is_valid(first_position))
		first_position = status->position;
	else
		jump_m = fmax(jump_m,
			position_distance(first_position, status->position));
}

TEST(a_parked_copter_does_not_fly_when_its_position_jumps)
{
	tracker = (struct flight_tracker){.may_hold = true};
	story = (struct flight_story){0};
	first_position = (struct position){0};
	jump_m = 0;

	read_all(FLIGHT("arducopter_parked_gnss_jump"), note_jump);
	assert_in_range((int)jump_m, 14, 16);
	assert_string_equal(story.letters, "G");
}

/* The recording begins in BRAKE, so the test makes that hold ours. */
static void stay_held(const struct mavlink_frame *frame, time_ms now)
{
	enum { BRAKE = 17 };

	if (status->is_connected && tracker.hold.hold_mode == 0)
		tracker.hold =
			(struct mission_hold){HOLD_STOPPING, .hold_mode = BRAKE,
				.sent_mode = BRAKE, .accepted_at = now};
	note_jump(frame, now);
}

TEST(a_hold_stays_ours_when_the_position_jumps)
{
	tracker = (struct flight_tracker){.may_hold = true};
	story = (struct flight_story){0};
	first_position = (struct position){0};
	jump_m = 0;

	read_all(FLIGHT("arducopter_hold_gnss_jump"), stay_held);
	assert_in_range((int)jump_m, 14, 17);
	assert_true(status->is_held);
}
