/* drivers/mavlink/contact.c -- see contact.h.
 */
#include "contact.h"

#include <stdio.h>
#include <string.h>

#include "base/check.h"

enum {
	REQUEST_MS = 3000, /* pause between two requests for missing reports */
	REQUESTS_MAX = 3,  /* requests without success before a warning */
	INTERVAL_US = 500000, /* time between two reports that are requested */
	TEXT_MS = 10000, /* shortest pause before the same text is repeated */
	MISSED_MS = 300000, /* the longest clearance that a pilot may trust */
};

struct lookout_contact *contact_of(
	struct lookout *lookout, const struct vehicle *vehicle)
{
	return &lookout->contacts[vehicle - lookout->fleet.vehicles];
}

/* Ground stations show only texts with the system id of their aircraft. The
 * component must not be the autopilot's: mavlink-router would take that for a
 * loop, and send us none of the autopilot's messages. */
void contact_send(struct lookout *lookout, const struct vehicle *to,
	struct mavlink_frame *frame)
{
	bool is_text = frame->message == MAVLINK_STATUSTEXT;

	frame->version = 2; /* version 1 lacks ack fields that PX4 reads */
	frame->system = is_text ? to->system : lookout->system;
	frame->component = is_text ? COMPONENT_PORT_TEXT : COMPONENT_ONBOARD;

	CHECK(lookout->outbox_count < LOOKOUT_OUTBOX_MAX);
	lookout->outbox[lookout->outbox_count++] = (struct lookout_message){
		(size_t)(to - lookout->fleet.vehicles), *frame};
}

/* An aircraft may ask again and again whether it may arm, also while nobody
 * wants to. So a text is not repeated while its cause lasts. */
void contact_warn(
	struct lookout *lookout, const struct vehicle *to, const char *text)
{
	struct lookout_contact *contact = contact_of(lookout, to);
	struct mavlink_frame frame = mavlink_text(SEVERITY_WARNING, text);
	bool is_repeated =
		strncmp(contact->text, text, MAVLINK_TEXT_MAX) == 0 &&
		lookout->fleet.now - contact->text_at < TEXT_MS;

	snprintf(contact->text, sizeof(contact->text), "%.*s", MAVLINK_TEXT_MAX,
		text);
	contact->text_at = lookout->fleet.now;
	if (!is_repeated)
		contact_send(lookout, to, &frame);
}

/* ---- requests for reports ---- */

static void request(struct lookout *lookout, const struct vehicle *to,
	enum mavlink_message message)
{
	struct mavlink_frame frame =
		mavlink_command(to->system, CMD_SET_MESSAGE_INTERVAL,
			(float[7]){(float)message, INTERVAL_US}, 0);

	contact_send(lookout, to, &frame);
}

/* Request the reports that an aircraft does not send by itself, or too seldom.
 * ArduPilot sends both only on request, and a ground station on the same link
 * may have asked for one of them. */
static void request_reports(
	struct lookout *lookout, const struct vehicle *vehicle)
{
	struct lookout_contact *contact = contact_of(lookout, vehicle);
	time_ms now = lookout->fleet.now;
	bool has_link =
		contact->at != 0 && now - contact->at <= FLEET_SILENT_MS;
	bool lacks_state = fleet_is_silent(&lookout->fleet, vehicle);
	bool lacks_position = fleet_has_positions(&lookout->fleet) &&
			      now - contact->position_at > FLEET_SILENT_MS;

	if (!has_link)
		contact->request_at = now + REQUEST_MS;
	if (!has_link || !lacks_state) {
		contact->requests = 0;
		contact->refusal = ACCEPTED;
	}
	if (now < contact->request_at || (!lacks_state && !lacks_position))
		return;

	contact->request_at = now + REQUEST_MS;
	request(lookout, vehicle, MAVLINK_GLOBAL_POSITION_INT);
	if (!lacks_state)
		return;

	request(lookout, vehicle, MAVLINK_EXTENDED_SYS_STATE);
	if (contact->is_dropped && contact->requests > 0)
		return; /* the reports may be among the dropped messages */
	if (++contact->requests == REQUESTS_MAX)
		contact->notes |= LOOKOUT_NO_REPORTS;
}

void contact_read_answer(struct lookout *lookout, const struct vehicle *from,
	const struct mavlink_frame *frame)
{
	struct lookout_contact *contact = contact_of(lookout, from);
	struct mavlink_command_ack ack = mavlink_unpack_command_ack(frame);

	/* Version 1 and ArduPilot 4.1 name no target. */
	if ((ack.target_system != 0 && ack.target_system != lookout->system) ||
		ack.command != CMD_SET_MESSAGE_INTERVAL)
		return;
	if (ack.result == ACCEPTED || ack.result == IN_PROGRESS ||
		contact->requests == 0 || contact->refusal != ACCEPTED)
		return;

	contact->refusal = ack.result;
	contact->notes |= LOOKOUT_REPORTS_REFUSED;
	contact_warn(lookout, from, "perch: request for reports refused");
}

/* ---- landings without a clearance ---- */

/* An aircraft in a failsafe is not told to stay away. Its pilot may have no
 * control, or no battery for another approach. */
static void warn_of_failsafe(
	struct lookout *lookout, const struct vehicle *vehicle)
{
	struct lookout_contact *contact = contact_of(lookout, vehicle);

	contact->uncleared_at = lookout->fleet.now;
	contact_warn(lookout, vehicle,
		"perch: failsafe seen, check that the pad is free");
	contact->notes |= LOOKOUT_FAILSAFE;
}

/* A silent aircraft may miss the text, and after a restart its address is
 * unknown until its first message. So repeat_missed_abort sends the text again
 * when the aircraft is heard. */
void contact_forbid_landing(
	struct lookout *lookout, const struct vehicle *vehicle)
{
	struct lookout_contact *contact = contact_of(lookout, vehicle);
	char text[2 * MAVLINK_TEXT_MAX];

	contact->missed_at = fleet_is_silent(&lookout->fleet, vehicle)
				     ? lookout->fleet.now
				     : 0;
	snprintf(text, sizeof(text), "perch: do not land at %s",
		lookout->setup->port);
	if (fleet_must_land(vehicle))
		warn_of_failsafe(lookout, vehicle);
	else if (vehicle->reported != ON_GROUND && contact->at != 0)
		contact_warn(lookout, vehicle, text);
}

static void repeat_missed_abort(
	struct lookout *lookout, const struct vehicle *vehicle)
{
	struct lookout_contact *contact = contact_of(lookout, vehicle);

	if (contact->missed_at == 0 ||
		lookout->fleet.now - contact->missed_at >= MISSED_MS ||
		fleet_is_silent(&lookout->fleet, vehicle))
		return;
	contact->text[0] = '\0';
	contact_forbid_landing(lookout, vehicle);
}

/* Warn once of a landing that has no clearance. The aircraft gets no command,
 * because its autopilot may be landing with an empty battery. */
static void check_landing(
	struct lookout *lookout, const struct vehicle *vehicle)
{
	struct lookout_contact *contact = contact_of(lookout, vehicle);
	bool is_new = lookout->fleet.now - contact->uncleared_at >= TEXT_MS;

	if (fleet_is_silent(&lookout->fleet, vehicle))
		contact->uncleared_at = 0; /* the last warning may be lost */
	if (!fleet_lands_uncleared(&lookout->fleet, vehicle))
		return;
	contact->uncleared_at = lookout->fleet.now;
	if (!is_new)
		return;
	if (fleet_must_land(vehicle)) {
		warn_of_failsafe(lookout, vehicle);
		return;
	}

	contact_warn(lookout, vehicle, "perch: not cleared to land here");
	contact->notes |= LOOKOUT_LANDS_UNCLEARED;
}

void contact_poll(struct lookout *lookout, const struct vehicle *vehicle)
{
	request_reports(lookout, vehicle);
	repeat_missed_abort(lookout, vehicle);
	check_landing(lookout, vehicle);
}
