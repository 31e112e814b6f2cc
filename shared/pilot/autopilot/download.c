/* pilot/autopilot/download.c -- see download.h.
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
	REFRESH_ITEM_MS = 1000, /* so that it takes 50 bytes/s of a radio */
	FAILURES_NOTED = 3,
};
enum { TYPE_MISSION = 0 }; /* MAV_MISSION_TYPE: not fence or rally points */
enum { MISSION_ACCEPTED = 0, MISSION_CANCELLED = 15 }; /* MAV_MISSION_RESULT */

static void enter(struct mission_download *download, enum download_stage stage,
	time_ms due_at)
{
	download->stage = stage;
	download->tries = 0;
	download->due_at = due_at;
}

void download_refresh(struct mission_download *download, time_ms now)
{
	if (download->is_current && download->checksum == 0)
		download->due_at = now;
}

static void fail(struct mission_download *download,
	struct autopilot_outbox *out, time_ms now)
{
	enter(download, DOWNLOAD_IDLE, now + YIELD_MS);
	if (++download->failures == FAILURES_NOTED)
		outbox_note(out, N_("The autopilot does not send its mission. "
				    "Check that the router forwards in both "
				    "directions, and give --mavlink-key if the "
				    "autopilot requires signatures."));
}

static void finish(struct mission_download *download,
	struct autopilot_outbox *out, const struct autopilot_reports *reports,
	time_ms now)
{
	struct mission *draft = &download->draft;
	bool is_ardupilot = reports->autopilot == AUTOPILOT_ARDUPILOT;

	outbox_frame(out,
		(struct mavlink_frame){.message = MAVLINK_MISSION_ACK,
			.payload = {reports->status.system, COMPONENT_AUTOPILOT,
				download->next == draft->count
					? MISSION_ACCEPTED
					: MISSION_CANCELLED}});

	if (is_ardupilot) /* its item 0 is home, and is not flown */
		draft->items[0] = (struct mission_item){0};
	if (download->generation == 0 ||
		draft->count != download->mission.count ||
		memcmp(draft->items, download->mission.items,
			download->next * sizeof(*draft->items)) != 0) {
		download->mission = *draft;
		download->generation++;
	}

	download->is_current = true;
	download->failures = 0;
	enter(download, DOWNLOAD_IDLE,
		download->checksum != 0
			? INT64_MAX
			: now + REFRESH_MS + download->next * REFRESH_ITEM_MS);
}

/* Record the number of items and their checksum. True if a frame shows that the
 * mission has changed. */
static bool note_change(struct mission_download *download,
	const struct autopilot_reports *reports,
	const struct mavlink_frame *frame)
{
	if (frame->message == MAVLINK_STATUSTEXT)
		return strncmp((const char *)frame->payload + 1,
			       "Flight plan received", MAVLINK_TEXT_MAX) == 0;
	if (frame->message != MAVLINK_MISSION_CURRENT)
		return false;

	uint16_t total = mavlink_u16(frame->payload + 2);
	int32_t checksum = mavlink_i32(frame->payload + 6);
	bool differs =
		total != download->total || checksum != download->checksum;

	download->total = total;
	download->checksum = checksum;
	return differs && reports->at[REPORT_ITEM] != 0;
}

static bool is_for_us(const struct mavlink_frame *frame, uint32_t message,
	size_t target_at, size_t type_at)
{
	return frame->message == message &&
	       frame->payload[target_at] == frame->system &&
	       frame->payload[target_at + 1] == COMPONENT_WALLET &&
	       frame->payload[type_at] == TYPE_MISSION;
}

void download_read(struct mission_download *download,
	struct autopilot_outbox *out, const struct autopilot_reports *reports,
	const struct mavlink_frame *frame, time_ms now)
{
	struct mission *draft = &download->draft;

	if (note_change(download, reports, frame)) {
		download->is_current = false;
		enter(download, DOWNLOAD_IDLE, now + YIELD_MS);
	}
	if (download->stage != DOWNLOAD_IDLE &&
		is_for_us(frame, MAVLINK_MISSION_ACK, 0, 3))
		fail(download, out, now);

	if (download->stage == DOWNLOAD_COUNT &&
		is_for_us(frame, MAVLINK_MISSION_COUNT, 2, 4)) {
		draft->count = mavlink_u16(frame->payload);
		download->next = 0;
	} else if (download->stage == DOWNLOAD_ITEMS &&
		   is_for_us(frame, MAVLINK_MISSION_ITEM_INT, 32, 37) &&
		   mavlink_u16(frame->payload + 28) == download->next) {
		draft->items[download->next++] =
			mission_item_of(frame->payload);
	} else {
		return;
	}

	if (download->next == draft->count || draft->count > MISSION_ITEMS_MAX)
		finish(download, out, reports, now);
	else
		enter(download, DOWNLOAD_ITEMS, now);
}

void download_step(struct mission_download *download,
	struct autopilot_outbox *out, uint8_t system, time_ms now)
{
	struct mavlink_frame list = {.message = MAVLINK_MISSION_REQUEST_LIST,
		.payload = {system, COMPONENT_AUTOPILOT}};
	struct mavlink_frame item = {.message = MAVLINK_MISSION_REQUEST_INT,
		.payload = {0, 0, system, COMPONENT_AUTOPILOT}};

	if (now < download->due_at)
		return;
	if (download->tries++ == TRIES) {
		fail(download, out, now);
		return;
	}

	if (download->stage == DOWNLOAD_IDLE)
		download->stage = DOWNLOAD_COUNT;
	mavlink_put_u16(item.payload, download->next);
	outbox_frame(out, download->stage == DOWNLOAD_COUNT ? list : item);
	download->due_at = now + RETRY_MS;
}
