/* controller/drivers/mavlink/mavlink_send.c -- see mavlink_send.h.
 */
#include "mavlink_send.h"

#include <stdio.h>
#include <string.h>

#include "service/log.h"

enum {
	HEARTBEAT_MS = 1000,
	REQUEST_MS = 3000, /* pause between two requests for missing reports */
	REQUESTS_MAX = 3,  /* requests without success before a warning */
	INTERVAL_US = 500000, /* time between two reports that are requested */
	TEXT_MS = 10000,  /* shortest pause before the same text is repeated */
	ANSWER_MS = 1000, /* pause before a go-around is sent again */
	TRIES_MAX = 4,
	MISSED_MS = 300000, /* the longest clearance that a pilot may trust */
	OBEY_MS = 3000, /* time in which an accepted go-around ends a landing */
};

struct vehicle_link *mav_link(struct mav *mav, const struct vehicle *vehicle)
{
	return &mav->links[vehicle - mav->fleet.vehicles];
}

/* An autopilot demands rising times for each system, component and link id. All
 * ports share the first two, but no clock. The id must outlast a restart,
 * because an autopilot has room for 16 such streams. */
static uint8_t link_id(const struct mav *mav)
{
	struct view name = view_text(mav->setup.port);

	return sha256_parts(&name, 1).bytes[0];
}

/* Ground stations show only texts with the system id of their aircraft. The
 * component must not be the autopilot's: mavlink-router would take that for a
 * loop, and send us none of the autopilot's messages. */
static void send_to(struct mav *mav, const struct vehicle *to,
	const struct udp_route *route, struct mavlink_frame *frame)
{
	struct vehicle_link *link = mav_link(mav, to);
	bool is_text = frame->message == MAVLINK_STATUSTEXT;
	uint8_t bytes[MAVLINK_FRAME_MAX];
	size_t size;

	frame->version = 2; /* version 1 lacks ack fields that PX4 reads */
	frame->sequence = is_text ? link->text_sequence++ : link->sequence++;
	frame->system = is_text ? to->system : mav->system;
	frame->component = is_text ? COMPONENT_PORT_TEXT : COMPONENT_ONBOARD;
	frame->link = link_id(mav);
	frame->stamp =
		signing_next_stamp(&link->senders.signing, mav->fleet.now);
	size = mavlink_write(
		bytes, frame, link->listed.has_key ? &link->listed.key : NULL);
	udp_send(route, view_of(bytes, size));
}

void mav_send_frame(
	struct mav *mav, const struct vehicle *to, struct mavlink_frame *frame)
{
	send_to(mav, to, &mav_link(mav, to)->route, frame);
}

void mav_send_heartbeat(struct mav *mav, const struct vehicle *to,
	const struct udp_route *route)
{
	struct mavlink_frame frame = mavlink_heartbeat();

	send_to(mav, to, route, &frame);
}

static void send_heartbeats(struct mav *mav)
{
	if (mav->fleet.now < mav->beat_at)
		return;
	mav->beat_at = mav->fleet.now + HEARTBEAT_MS;
	for (size_t i = 0; i < mav->fleet.vehicle_count; i++) {
		if (mav->links[i].at != 0)
			mav_send_heartbeat(mav, &mav->fleet.vehicles[i],
				&mav->links[i].route);
	}
}

/* An aircraft may ask again and again whether it may arm, also while nobody
 * wants to. So a text is not repeated while its cause lasts. */
void mav_send_text(struct mav *mav, const struct vehicle *to, const char *text)
{
	struct vehicle_link *link = mav_link(mav, to);
	struct mavlink_frame frame = mavlink_text(SEVERITY_WARNING, text);
	bool is_repeated = strncmp(link->text, text, MAVLINK_TEXT_MAX) == 0 &&
			   mav->fleet.now - link->text_at < TEXT_MS;

	snprintf(
		link->text, sizeof(link->text), "%.*s", MAVLINK_TEXT_MAX, text);
	link->text_at = mav->fleet.now;
	if (!is_repeated)
		mav_send_frame(mav, to, &frame);
}

void mav_send_unsigned_text(
	const struct udp_route *to, uint8_t system, const char *text)
{
	struct mavlink_frame frame = mavlink_text(SEVERITY_WARNING, text);
	uint8_t bytes[MAVLINK_FRAME_MAX];

	frame.version = 2;
	frame.system = system;
	frame.component = COMPONENT_PORT_TEXT;
	udp_send(to, view_of(bytes, mavlink_write(bytes, &frame, NULL)));
}

/* ---- commands ---- */

/* Send a command with two parameters; the others are 0. repeats: how often it
 * was sent before. */
static void send_command(struct mav *mav, const struct vehicle *to,
	enum mav_cmd command, float first, float second, unsigned repeats)
{
	struct mavlink_frame frame = mavlink_command(
		to->system, command, (float[7]){first, second}, repeats);

	mav_send_frame(mav, to, &frame);
}

/* Request the reports that an aircraft does not send by itself, or too seldom.
 * ArduPilot sends both only on request, and a ground station on the same link
 * may have asked for one of them. */
static void request_reports(struct mav *mav, size_t index)
{
	const struct vehicle *vehicle = &mav->fleet.vehicles[index];
	struct vehicle_link *link = &mav->links[index];
	time_ms now = mav->fleet.now;
	bool has_link = link->at != 0 && now - link->at <= FLEET_SILENT_MS;
	bool lacks_state = fleet_is_silent(&mav->fleet, vehicle);
	bool lacks_position = fleet_has_positions(&mav->fleet) &&
			      now - link->position_at > FLEET_SILENT_MS;

	if (!has_link)
		link->request_at = now + REQUEST_MS;
	if (!has_link || !lacks_state) {
		link->requests = 0;
		link->was_request_refused = false;
	}
	if (now < link->request_at || (!lacks_state && !lacks_position))
		return;

	link->request_at = now + REQUEST_MS;
	send_command(mav, vehicle, CMD_SET_MESSAGE_INTERVAL,
		MAVLINK_GLOBAL_POSITION_INT, INTERVAL_US, 0);
	if (!lacks_state)
		return;

	send_command(mav, vehicle, CMD_SET_MESSAGE_INTERVAL,
		MAVLINK_EXTENDED_SYS_STATE, INTERVAL_US, 0);
	if (senders_has_fault(&link->senders, CLAIM_REPEATED, now) &&
		link->requests > 0)
		return; /* the reports may be among the dropped messages */
	if (++link->requests == REQUESTS_MAX)
		log_warn("mavlink",
			"%s does not report whether it is on the ground, so "
			"its pad is unknown. Let its autopilot send "
			"EXTENDED_SYS_STATE to this controller every second",
			vehicle->aircraft);
}

static void forbid_landing(struct mav *mav, const struct vehicle *vehicle)
{
	char text[2 * MAVLINK_TEXT_MAX];

	snprintf(text, sizeof(text), "perch: do not land at %s",
		mav->setup.port);
	mav_send_text(mav, vehicle, text);
}

/* Send the next copy of a go-around. After a restart, the aircraft's address is
 * unknown until its first message. */
static void try_go_around(struct mav *mav, const struct vehicle *vehicle)
{
	struct vehicle_link *link = mav_link(mav, vehicle);

	link->try_at = mav->fleet.now + ANSWER_MS;
	link->uncleared_at = mav->fleet.now;
	if (link->at != 0) {
		forbid_landing(mav, vehicle);
		send_command(mav, vehicle, CMD_GO_AROUND, 0, 0, link->tries);
	}
	link->tries++;
}

void mav_end_go_around(struct mav *mav, const struct vehicle *vehicle)
{
	mav_link(mav, vehicle)->tries = 0;
	mav_link(mav, vehicle)->check_at = 0;
	mav_link(mav, vehicle)->missed_at = 0;
}

/* The pilot may have no control, or no battery for another approach. */
static void warn_of_failsafe(struct mav *mav, const struct vehicle *vehicle)
{
	mav_end_go_around(mav, vehicle);
	mav_link(mav, vehicle)->uncleared_at = mav->fleet.now;
	mav_send_text(mav, vehicle,
		"perch: failsafe seen, check that the pad is free");
	log_warn("mavlink",
		"%s is in a failsafe and must land. Keep people and other "
		"aircraft away from the pads",
		vehicle->aircraft);
}

void mav_go_around(struct mav *mav, const struct vehicle *vehicle)
{
	mav_end_go_around(mav, vehicle);
	if (fleet_must_land(vehicle))
		warn_of_failsafe(mav, vehicle);
	else if (vehicle->reported != ON_GROUND)
		try_go_around(mav, vehicle);
}

static void fail_go_around(
	struct mav *mav, const struct vehicle *vehicle, const char *why)
{
	if (fleet_must_land(vehicle)) {
		warn_of_failsafe(mav, vehicle);
		return;
	}

	mav_end_go_around(mav, vehicle);
	if (mav_link(mav, vehicle)->at != 0)
		mav_send_text(mav, vehicle,
			"perch: go-around refused, fly it by hand");
	log_warn("mavlink",
		"%s has refused the go-around (%s), so it may land without a "
		"clearance. Keep the pad free, and tell its pilot to break off",
		vehicle->aircraft, why);
}

/* PX4 answers "accepted" in each aircraft, but only fixed wings go around. */
static void check_go_around(struct mav *mav, const struct vehicle *vehicle)
{
	struct vehicle_link *link = mav_link(mav, vehicle);

	if (link->check_at == 0 || mav->fleet.now < link->check_at)
		return;
	link->check_at = 0;
	if (fleet_is_silent(&mav->fleet, vehicle) ||
		(vehicle->reported != IN_AIR && vehicle->reported != TAKEOFF))
		fail_go_around(mav, vehicle, "accepted, but not flown");
}

static void repeat_go_around(struct mav *mav, const struct vehicle *vehicle)
{
	struct vehicle_link *link = mav_link(mav, vehicle);

	if (link->tries == 0 || mav->fleet.now < link->try_at)
		return;
	if (link->tries == TRIES_MAX || vehicle->reported == ON_GROUND ||
		fleet_must_land(vehicle)) {
		fail_go_around(mav, vehicle, "no answer");
		if (fleet_is_silent(&mav->fleet, vehicle))
			link->missed_at = mav->fleet.now;
	} else {
		try_go_around(mav, vehicle);
	}
}

/* An aircraft that was silent during a go-around may be landing at another port
 * by now. So it gets the command only if positions show it above a pad here. */
static void make_up_go_around(struct mav *mav, const struct vehicle *vehicle)
{
	struct vehicle_link *link = mav_link(mav, vehicle);

	if (link->missed_at == 0 ||
		mav->fleet.now - link->missed_at >= MISSED_MS ||
		fleet_is_silent(&mav->fleet, vehicle))
		return;

	if (vehicle->reported == ON_GROUND)
		link->missed_at = 0;
	else if (fleet_lands_uncleared(&mav->fleet, vehicle))
		mav_go_around(mav, vehicle);
	else if (link->text_at <= link->missed_at && !fleet_must_land(vehicle))
		forbid_landing(mav, vehicle);
}

/* Warn once of a landing that has no clearance. The aircraft gets no command,
 * because its autopilot may be landing with an empty battery. */
static void check_landing(struct mav *mav, const struct vehicle *vehicle)
{
	struct vehicle_link *link = mav_link(mav, vehicle);
	bool is_new = mav->fleet.now - link->uncleared_at >= TEXT_MS;

	if (fleet_is_silent(&mav->fleet, vehicle))
		link->uncleared_at = 0; /* the last warning may be lost */
	if (!fleet_lands_uncleared(&mav->fleet, vehicle))
		return;
	link->uncleared_at = mav->fleet.now;
	if (!is_new)
		return;
	if (fleet_must_land(vehicle)) {
		warn_of_failsafe(mav, vehicle);
		return;
	}

	mav_send_text(mav, vehicle, "perch: not cleared to land here");
	log_warn("mavlink",
		"%s is landing on a pad without a clearance. Keep the pad "
		"free, and tell its pilot to break off",
		vehicle->aircraft);
}

void mav_send_due(struct mav *mav)
{
	send_heartbeats(mav);
	for (size_t i = 0; i < mav->fleet.vehicle_count; i++) {
		request_reports(mav, i);
		repeat_go_around(mav, &mav->fleet.vehicles[i]);
		make_up_go_around(mav, &mav->fleet.vehicles[i]);
		check_go_around(mav, &mav->fleet.vehicles[i]);
		check_landing(mav, &mav->fleet.vehicles[i]);
	}
}

/* ---- answers ---- */

void mav_read_answer(
	struct mav *mav, const struct vehicle *from, const uint8_t *payload)
{
	static const char *const names[] = {"accepted", "temporarily rejected",
		"denied", "unsupported", "failed", "in progress", "cancelled"};
	struct vehicle_link *link = mav_link(mav, from);
	uint16_t command = mavlink_u16(payload);
	uint8_t result = payload[2], target = payload[8];
	char why[48];

	/* Version 1 and ArduPilot 4.1 name no target. */
	if ((target != 0 && target != mav->system) || result == IN_PROGRESS)
		return;
	snprintf(why, sizeof(why), "result %u: %s", result,
		result < sizeof(names) / sizeof(names[0]) ? names[result]
							  : "not understood");

	if (command == CMD_GO_AROUND && link->tries > 0) {
		link->tries = 0;
		link->check_at = mav->fleet.now + OBEY_MS;
		if (result != ACCEPTED)
			fail_go_around(mav, from, why);
	} else if (command == CMD_SET_MESSAGE_INTERVAL && link->requests > 0 &&
		   result != ACCEPTED && !link->was_request_refused) {
		link->was_request_refused = true;
		mav_send_text(mav, from, "perch: request for reports refused");
		log_warn("mavlink",
			"%s has refused the request for reports (%s). Let its "
			"autopilot send EXTENDED_SYS_STATE and "
			"GLOBAL_POSITION_INT to this controller every second",
			from->aircraft, why);
	}
}
