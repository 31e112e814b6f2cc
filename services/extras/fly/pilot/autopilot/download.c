/* fly/pilot/autopilot/download.c -- see download.h.
 */
#include "download.h"

#include <string.h>

#include "po/po.h"

enum {
	RETRY_MS = 700,
	TRIES = 10,
	/* PX4 serves one transfer at a time, and a ground station sends fence
	 * and rally points after the mission. */
	YIELD_MS = 2000,
	REFRESH_MS = 15000,
	/* Added for each item, so that refreshes use 50 bytes/s of a radio. */
	REFRESH_ITEM_MS = 1000,
	FAILURES_NOTED = 3,
};
enum { TYPE_MISSION, TYPE_FENCE, TYPE_RALLY };         /* MAV_MISSION_TYPE */
enum { MISSION_ACCEPTED = 0, MISSION_CANCELLED = 15 }; /* MAV_MISSION_RESULT */

static void enter(struct mission_download *download, enum download_stage stage,
	time_ms due_at)
{
	download->stage = stage;
	download->tries = 0;
	download->due_at = due_at;
}

static void schedule(
	struct mission_download *download, uint8_t list, time_ms due_at)
{
	download->list = list;
	enter(download, DOWNLOAD_IDLE, due_at);
}

void download_refresh(struct mission_download *download, time_ms now)
{
	if (download->is_current && download->checksum == 0 &&
		(download->stage == DOWNLOAD_IDLE ||
			download->list != TYPE_MISSION)) {
		download->fence_due_at = now;
		schedule(download, TYPE_MISSION, now);
	}
}

static void set_fence_reading(
	struct mission_download *download, enum list_reading reading)
{
	download->fence_generation += reading != download->fence_reading;
	download->fence_reading = reading;
}

static void set_rally_reading(
	struct mission_download *download, enum list_reading reading)
{
	download->rally_generation += reading != download->rally_reading;
	download->rally_reading = reading;
}

/* The copies of the fence and the rally points may be outdated. */
static void await_lists(struct mission_download *download, time_ms now)
{
	download->fence_due_at = now;
	set_fence_reading(download, LIST_AWAITED);
	set_rally_reading(download, LIST_AWAITED);
}

static time_ms refresh_at(size_t count, time_ms now)
{
	return now + REFRESH_MS + (time_ms)count * REFRESH_ITEM_MS;
}

/* An autopilot without checksums does not report changes. Schedule the mission
 * or the fence, whichever is due to be read again first. */
static void schedule_refresh(struct mission_download *download)
{
	if (download->fence_due_at < download->mission_due_at)
		schedule(download, TYPE_FENCE, download->fence_due_at);
	else
		schedule(download, TYPE_MISSION, download->mission_due_at);
}

static void end_rally(
	struct mission_download *download, bool is_answered, time_ms now)
{
	download->has_missed_rally = !is_answered;
	if (is_answered)
		set_rally_reading(download, LIST_READ);
	else if (download->rally_reading == LIST_AWAITED)
		set_rally_reading(download, LIST_UNANSWERED);

	if (download->checksum == 0)
		schedule_refresh(download);
	else
		schedule(download, TYPE_FENCE, now);
}

static void end_fence(
	struct mission_download *download, bool is_answered, time_ms now)
{
	size_t count = mission_item_count(&download->mission);

	if (download->fence.count <= FENCE_POINTS_MAX)
		count += download->fence.count;
	download->fence_due_at = refresh_at(count, now);

	if (is_answered)
		set_fence_reading(download, LIST_READ);
	else if (download->fence_reading == LIST_AWAITED)
		set_fence_reading(download, LIST_UNANSWERED);

	if (download->checksum == 0)
		schedule_refresh(download);
	else if (is_answered && !download->has_missed_rally)
		schedule(download, TYPE_RALLY, INT64_MAX);
	else
		schedule(download, TYPE_RALLY, download->fence_due_at);
}

static void fail(struct mission_download *download,
	struct autopilot_outbox *out, time_ms now)
{
	if (download->list == TYPE_RALLY) {
		end_rally(download, false, now);
		return;
	}
	if (download->list == TYPE_FENCE) {
		end_fence(download, false, now);
		return;
	}

	enter(download, DOWNLOAD_IDLE, now + YIELD_MS);
	if (++download->failures == FAILURES_NOTED)
		outbox_note(out, N_("The autopilot does not send its mission. "
				    "Check that the router forwards in both "
				    "directions, and give --mavlink-key if the "
				    "autopilot requires signatures."));
}

static void keep_mission(struct mission_download *download,
	const struct autopilot_reports *reports, time_ms now)
{
	struct mission *draft = &download->draft;
	size_t size = download->next * sizeof(*draft->items);

	/* ArduPilot's item 0 is home, and is not flown. */
	if (reports->autopilot == AUTOPILOT_ARDUPILOT)
		draft->items[0] = (struct mission_item){0};
	if (download->generation == 0 ||
		draft->count != download->mission.count ||
		memcmp(draft->items, download->mission.items, size) != 0) {
		download->mission.count = draft->count;
		memcpy(download->mission.items, draft->items, size);
		download->generation++;
		download->fence_due_at = now;
	}

	download->is_current = true;
	download->failures = 0;
	download->mission_due_at =
		refresh_at(mission_item_count(&download->mission), now);
	schedule(download, TYPE_RALLY, now);
}

static void keep_rally(struct mission_download *download, time_ms now)
{
	const struct rally_points *draft = &download->rally_draft;

	if (memcmp(draft, &download->rally, sizeof(*draft)) != 0) {
		download->rally = *draft;
		download->rally_generation++;
	}
	end_rally(download, true, now);
}

static void keep_fence(struct mission_download *download, time_ms now)
{
	const struct fence_list *draft = &download->fence_draft;
	size_t size = download->next * sizeof(*draft->points);

	if (draft->count != download->fence.count ||
		memcmp(draft->points, download->fence.points, size) != 0) {
		download->fence = *draft;
		download->fence_generation++;
	}
	end_fence(download, true, now);
}

/* True if the rest of the list that is being read has no room. */
static bool is_full(const struct mission_download *download)
{
	if (download->list == TYPE_RALLY)
		return download->next == RALLY_POINTS_MAX;
	return download->draft.count > (download->list == TYPE_FENCE
						       ? FENCE_POINTS_MAX
						       : MISSION_ITEMS_MAX);
}

/* Request the next item, or end the transfer. */
static void advance(struct mission_download *download,
	struct autopilot_outbox *out, const struct autopilot_reports *reports,
	time_ms now)
{
	bool is_whole = download->next == download->draft.count;
	struct mavlink_mission_ack ack = {reports->status.system,
		COMPONENT_AUTOPILOT,
		.type = is_whole ? MISSION_ACCEPTED : MISSION_CANCELLED,
		.mission_type = download->list};

	if (!is_whole && !is_full(download)) {
		enter(download, DOWNLOAD_ITEMS, now);
		return;
	}

	outbox_frame(out, mavlink_pack_mission_ack(ack));
	if (download->list == TYPE_RALLY)
		keep_rally(download, now);
	else if (download->list == TYPE_FENCE)
		keep_fence(download, now);
	else
		keep_mission(download, reports, now);
}

static void mark_changed(struct mission_download *download, time_ms now)
{
	download->is_current = false;
	await_lists(download, now);
	schedule(download, TYPE_MISSION, now + YIELD_MS);
}

static void on_text(struct mission_download *download,
	struct mavlink_statustext line, time_ms now)
{
	if (strncmp(line.text, "Flight plan received", sizeof(line.text)) == 0)
		mark_changed(download, now);
}

static void on_current(struct mission_download *download,
	struct mavlink_mission_current report, bool is_first, time_ms now)
{
	if (!is_first && (report.total != download->total ||
				 report.mission_id != download->checksum))
		mark_changed(download, now);
	if (download->is_current &&
		(report.rally_points_id != download->rally_checksum ||
			report.fence_id != download->fence_checksum)) {
		await_lists(download, now);
		schedule(download, TYPE_RALLY, now + YIELD_MS);
	}

	download->total = report.total;
	download->checksum = report.mission_id;
	download->rally_checksum = report.rally_points_id;
	download->fence_checksum = report.fence_id;
}

/* True if a message of the mission protocol belongs to our transfer. */
#define IS_OURS(report, download, frame)                                       \
	((report).target_system == (frame)->system &&                          \
		(report).target_component == COMPONENT_WALLET &&               \
		(report).mission_type == (download)->list)

static bool take_count(
	struct mission_download *download, const struct mavlink_frame *frame)
{
	struct mavlink_mission_count report =
		mavlink_unpack_mission_count(frame);

	if (download->stage != DOWNLOAD_COUNT ||
		!IS_OURS(report, download, frame))
		return false;

	download->draft.count = download->fence_draft.count = report.count;
	download->rally_draft = (struct rally_points){report.count};
	download->next = 0;
	return true;
}

static bool take_item(struct mission_download *download,
	const struct mavlink_frame *frame, enum airframe airframe)
{
	struct mavlink_mission_item_int report =
		mavlink_unpack_mission_item_int(frame);

	if (download->stage != DOWNLOAD_ITEMS ||
		!IS_OURS(report, download, frame) ||
		report.seq != download->next)
		return false;

	if (download->list == TYPE_RALLY)
		download->rally_draft.places[report.seq] =
			(struct position){report.x, report.y};
	else if (download->list == TYPE_FENCE)
		download->fence_draft.points[report.seq] =
			fence_point_of(&report);
	else
		download->draft.items[report.seq] =
			mission_item_of(&report, airframe);
	download->next++;
	return true;
}

static bool is_denial(const struct mission_download *download,
	const struct mavlink_frame *frame)
{
	struct mavlink_mission_ack report = mavlink_unpack_mission_ack(frame);

	return download->stage != DOWNLOAD_IDLE &&
	       IS_OURS(report, download, frame);
}

void download_read(struct mission_download *download,
	struct autopilot_outbox *out, const struct autopilot_reports *reports,
	const struct mavlink_frame *frame, time_ms now)
{
	uint32_t message = frame->message;

	if (message == MAVLINK_STATUSTEXT)
		on_text(download, mavlink_unpack_statustext(frame), now);
	if (message == MAVLINK_MISSION_CURRENT)
		on_current(download, mavlink_unpack_mission_current(frame),
			reports->at[REPORT_ITEM] == 0, now);
	if (message == MAVLINK_MISSION_ACK && is_denial(download, frame))
		fail(download, out, now);
	if ((message == MAVLINK_MISSION_COUNT && take_count(download, frame)) ||
		(message == MAVLINK_MISSION_ITEM_INT &&
			take_item(
				download, frame, reports->parameters.airframe)))
		advance(download, out, reports, now);
}

void download_step(struct mission_download *download,
	struct autopilot_outbox *out, uint8_t system, time_ms now)
{
	struct mavlink_mission_request_list list = {
		system, COMPONENT_AUTOPILOT, download->list};
	struct mavlink_mission_request_int item = {
		download->next, system, COMPONENT_AUTOPILOT, download->list};

	if (now < download->due_at)
		return;
	if (download->tries++ == TRIES) {
		fail(download, out, now);
		return;
	}

	if (download->stage == DOWNLOAD_IDLE)
		download->stage = DOWNLOAD_COUNT;
	outbox_frame(out, download->stage == DOWNLOAD_COUNT
				  ? mavlink_pack_mission_request_list(list)
				  : mavlink_pack_mission_request_int(item));
	download->due_at = now + RETRY_MS;
}
