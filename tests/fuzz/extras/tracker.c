/* tests/fuzz/extras/tracker.c -- see targets.h.
 *
 * The input is a list of frames without checksums: message id, pause in 20 ms,
 * size, payload. The id 255 clears a leg.
 */
#include "fuzz/extras/targets.h"

#include <math.h>
#include <string.h>

#include "base/check.h"
#include "fly/pilot/autopilot/tracker.h"

/* Few inputs have the parameters that switch a fence on, so this check has
 * rules of its own. */
static void check_paths(const struct flight_tracker *tracker)
{
	const struct aircraft_status *status = &tracker->reports.status;
	const struct mission_plan *plan = &status->mission;
	struct fence_rules rules = {.uses_list = true, .is_union = true};
	struct path_start start = path_start_of(status);
	const struct path_stretch *stretch;
	struct mission_path path;

	start.is_fenced = true;
	for (size_t i = 0; i < plan->leg_count; i++) {
		path_begin(&path, plan->items, &plan->legs[i], &start);
		while ((stretch = path_next(&path)) != NULL) {
			CHECK(stretch->item <= plan->legs[i].landing_item &&
				isfinite(stretch->own.length_m));
			(void)fence_check(&rules, &tracker->download.fence,
				&start.at, stretch, 0);
		}
		path_start_after(&start, &plan->legs[i], 0);
	}
}

static void check_tracker(const struct flight_tracker *tracker)
{
	const struct aircraft_status *status = &tracker->reports.status;
	const struct mission_plan *plan = &status->mission;

	CHECK((plan->leg_count > 0) == (plan->status == MISSION_READY));
	CHECK(status->leg <= plan->leg_count && status->remaining_ms >= 0);
	CHECK(status->rally_count <= RALLY_POINTS_MAX);
	for (size_t i = 0; i < plan->leg_count; i++)
		CHECK(plan->legs[i].flight_ms > 0 &&
			plan->legs[i].ground_ms >= 0);

	for (size_t i = 0; i < tracker->out.frame_count; i++) {
		const struct mavlink_frame *frame = &tracker->out.frames[i];

		if (frame->message == MAVLINK_COMMAND_LONG &&
			mavlink_unpack_command_long(frame).command ==
				CMD_SET_MODE)
			CHECK(status->is_armed && status->is_connected);
	}
}

void fuzz_tracker(struct view bytes)
{
	static struct flight_tracker tracker;
	time_ms now = 1;

	tracker = (struct flight_tracker){.may_hold = true};
	while (bytes.size >= 3 && bytes.size - 3 >= bytes.data[2]) {
		struct mavlink_frame frame = {
			.system = 1, .component = 1, .message = bytes.data[0]};
		size_t size = bytes.data[2];

		now += 20 * bytes.data[1];
		memcpy(frame.payload, bytes.data + 3, size);
		bytes = view_of(bytes.data + 3 + size, bytes.size - 3 - size);

		if (frame.message == 255)
			tracker_clear(&tracker, tracker.download.generation,
				size / 2, (enum leg_end)(size % 2), now + 60000,
				now);
		tracker_read(&tracker, &frame, now);
		tracker_step(&tracker, now);
		check_tracker(&tracker);
		tracker.out.frame_count = 0;
	}
	check_paths(&tracker);
}
