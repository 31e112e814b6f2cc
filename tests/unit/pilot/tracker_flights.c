/* tests/unit/pilot/tracker_flights.c -- replays holds of ArduCopter 4.7.0-dev
 * and PX4 (main, April 2026) in their simulators.
 *
 * A file of tests/flights has the frames of both directions, each after its
 * time in µs (big-endian). A text of system 255 marks a clearance: leg, end,
 * seconds. The tracker must send the commands that the autopilot obeyed in that
 * flight.
 */
/* test: short sanitized */
#include "unit/unit.h"

#include <stdio.h>
#include <stdlib.h>

#include "support/missions.h"
#include "pilot/autopilot/tracker.h"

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
	bool is_command =
		frame->message == MAVLINK_COMMAND_LONG &&
		mavlink_u16(frame->payload + 28) != CMD_SET_MESSAGE_INTERVAL;

	if (!is_command && frame->message != MAVLINK_MISSION_SET_CURRENT)
		return;
	assert_true(list->count < 16);
	list->at[list->count] = now;
	list->frames[list->count++] = *frame;
}

static void play(const struct mavlink_frame *frame, time_ms now)
{
	const char *text = (const char *)frame->payload + 1;

	if (frame->system == 255)
		tracker_clear(&tracker, 1, (size_t)(text[0] - '0'),
			(enum leg_end)(text[2] - '0'),
			now + 1000 * strtol(text + 4, NULL, 10), now);
	if (frame->component == COMPONENT_WALLET)
		keep(&recorded, frame, now);

	tracker_read(&tracker, frame, now);
	/* Not all recordings have this parameter. */
	if (frame->message == MAVLINK_PARAM_VALUE)
		parameters_read(&tracker.reports.parameters,
			(uint8_t[25]){"\0\0\0\0....COM_FAIL_ACT_T"});
	tracker_step(&tracker, now);
	for (size_t i = 0; i < tracker.out.frame_count; i++)
		keep(&replayed, &tracker.out.frames[i], now);
	tracker.out.frame_count = 0;

	/* Each hold in the air is clear of both pads. */
	if (status->is_held && status->landed == IN_AIR)
		assert_in_range(status->position.latitude, north(30).latitude,
			north(90).latitude);
}

static void replay(const char *path)
{
	static uint8_t bytes[1 << 17];
	FILE *file = fopen(path, "r");

	assert_non_null(file);
	struct view all = view_of(bytes, fread(bytes, 1, sizeof(bytes), file));
	fclose(file);

	tracker = (struct flight_tracker){.may_hold = true};
	recorded.count = replayed.count = 0;
	for (size_t at = 0; at < all.size;) {
		struct mavlink_frame frame;
		time_ms us = 0;

		for (int i = 0; i < 8; i++)
			us = us << 8 | bytes[at++];
		assert_int_equal(mavlink_read(&frame, &at, all, NULL), ERR_OK);
		play(&frame, us / 1000);
	}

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
