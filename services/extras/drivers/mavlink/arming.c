/* drivers/mavlink/arming.c -- see arming.h.
 */
#include "arming.h"

#include <perch/client.h>
#include <string.h>

#include "contact.h"

enum {
	/* PX4 keeps an authorisation until it expires, and then asks again. So
	   an abort takes effect after this time. */
	AUTHORISED_MS = 3000,
	/* The delay before a start from a field is accepted. That field may be
	 * another port's pad, whose denial must arrive first. PX4 waits for 1 s
	 * by default. */
	YIELD_MS = 500,
	TIMETABLE_MS = 30000, /* age limit of a timetable; usual: 1 s */
};

/* MAVLink's numbers of commands and reasons (common.xml). */
enum { CMD_ARM_AUTH = 3001 };
enum reason { GENERIC, NONE, INVALID_WAYPOINT, TIMEOUT, AIRSPACE_IN_USE };

bool arming_is_request(
	const struct lookout *lookout, const struct mavlink_frame *frame)
{
	if (frame->message != MAVLINK_COMMAND_LONG)
		return false;

	struct mavlink_command_long request =
		mavlink_unpack_command_long(frame);
	return request.command == CMD_ARM_AUTH &&
	       request.target_system == lookout->system;
}

/*~ An answer can have two numbers: for how many seconds the aircraft may arm,
 * and the reason if it may not. Two specifications disagree on their fields. In
 * the message definitions the seconds are in `progress` and the reason is in
 * `result_param2` (common.xml, MAV_CMD_ARM_AUTHORIZATION_REQUEST). On the
 * protocol's page and in PX4 it is the other way round: the reason is in
 * `progress`, which PX4 calls result_param1, and the seconds are in
 * `result_param2`. An answer never needs both, so this function writes the same
 * number to both fields. Seconds are rounded down, because the authorisation
 * must not outlast the clearance on the ledger. */
static void send_auth_result(struct lookout *lookout, const struct vehicle *to,
	enum mav_result result, uint32_t number)
{
	struct mavlink_frame frame =
		mavlink_pack_command_ack((struct mavlink_command_ack){
			.command = CMD_ARM_AUTH,
			.result = (uint8_t)result,
			.progress = (uint8_t)number,
			.result_param2 = (int32_t)number,
			.target_system = to->system,
			.target_component = COMPONENT_AUTOPILOT,
		});

	contact_send(lookout, to, &frame);
}

time_ms arming_cleared_until(
	const struct lookout *lookout, const struct vehicle *vehicle)
{
	if (vehicle->place != PLACE_PAD)
		return 0;

	const struct fleet_pad *pad = &lookout->fleet.pads[vehicle->pad];
	bool is_own = pad->is_cleared && !pad->movement.is_arrival &&
		      strcmp(pad->movement.aircraft, vehicle->aircraft) == 0;
	return is_own ? pad->movement.until : 0;
}

/* Warn the pilot, and deny the request. Send no denial while a flight to this
 * port is cleared. Its port of departure may be right about where the aircraft
 * stands, and PX4 obeys the first answer. If no port accepts, the aircraft does
 * not arm anyway. */
static void deny(struct lookout *lookout, const struct vehicle *vehicle,
	enum mav_result result, enum reason reason, const char *text)
{
	if (lookout->fleet.now >= contact_of(lookout, vehicle)->flight.until)
		send_auth_result(lookout, vehicle, result, reason);
	contact_warn(lookout, vehicle, text);
}

static void answer_on_pad(
	struct lookout *lookout, const struct vehicle *vehicle)
{
	const struct fleet_pad *pad = &lookout->fleet.pads[vehicle->pad];
	time_ms until = arming_cleared_until(lookout, vehicle);
	time_ms left = until - lookout->fleet.now;
	/* ArduPilot can disarm, and ask, before its landing order has ended. */
	bool is_own = strcmp(pad->movement.aircraft, vehicle->aircraft) == 0;

	if (left > AUTHORISED_MS)
		left = AUTHORISED_MS;

	/* A pad that was unknown once is `closed` until its next order. */
	if (pad->closed)
		deny(lookout, vehicle, DENIED, GENERIC,
			"perch: not cleared to take off");
	else if (vehicle->reported == UNDEFINED)
		deny(lookout, vehicle, DENIED, GENERIC,
			"perch: unknown landed state");
	else if (left >= 1000)
		send_auth_result(
			lookout, vehicle, ACCEPTED, (uint32_t)left / 1000);
	else if (until != 0)
		deny(lookout, vehicle, DENIED, TIMEOUT,
			"perch: the clearance is over");
	else if (pad->is_cleared)
		deny(lookout, vehicle, DENIED, AIRSPACE_IN_USE,
			is_own ? "perch: not cleared to take off"
			       : "perch: the pad is another's");
	else
		deny(lookout, vehicle, TEMPORARILY_REJECTED, GENERIC,
			"perch: not cleared to take off");
}

static bool reports_flight(const struct vehicle *vehicle)
{
	return vehicle->reported != UNDEFINED && vehicle->reported != ON_GROUND;
}

void arming_answer(struct lookout *lookout, const struct vehicle *vehicle)
{
	struct inbound_flight *flight = &contact_of(lookout, vehicle)->flight;

	if (vehicle->place == PLACE_PAD && !reports_flight(vehicle))
		answer_on_pad(lookout, vehicle);
	else if (flight->answer_at == 0)
		flight->answer_at = lookout->fleet.now + YIELD_MS;
}

/* A disputed flight has come down at another port, which decides from then on.
 */
static const struct perch_reservation *find_landing(
	const struct vehicle *vehicle, const struct perch_reservation *list,
	size_t count)
{
	for (size_t i = 0; i < count; i++) {
		if ((list[i].flags & PERCH_AIRBORNE) != 0 &&
			(list[i].flags & PERCH_DISPUTED) == 0 &&
			strcmp(list[i].aircraft, vehicle->aircraft) == 0)
			return &list[i];
	}
	return NULL;
}

void arming_timetable(struct lookout *lookout,
	const struct perch_reservation *list, size_t count)
{
	for (size_t i = 0; i < lookout->fleet.vehicle_count; i++) {
		const struct vehicle *vehicle = &lookout->fleet.vehicles[i];
		struct inbound_flight *flight = &lookout->contacts[i].flight;
		const struct perch_reservation *landing =
			find_landing(vehicle, list, count);

		if (landing == NULL || memcmp(&flight->id, &landing->id,
					       sizeof(flight->id)) != 0)
			*flight = (struct inbound_flight){0};
		if (landing == NULL)
			continue;

		flight->id = landing->id;
		flight->until = lookout->fleet.now + TIMETABLE_MS;
	}
}

/* The ledger has an aircraft in the air from its clearance on, and also after
 * an abort. So a flight is under way only once the aircraft has flown. */
static void follow_flight(
	struct lookout *lookout, const struct vehicle *vehicle)
{
	struct inbound_flight *flight = &contact_of(lookout, vehicle)->flight;
	bool is_expected = lookout->fleet.now < flight->until &&
			   !fleet_is_silent(&lookout->fleet, vehicle);
	bool is_flying = vehicle->place == PLACE_AIR && reports_flight(vehicle);

	if (is_expected && is_flying)
		flight->has_left = true;
	if (flight->answer_at == 0 || lookout->fleet.now < flight->answer_at)
		return;

	flight->answer_at = 0;
	if (is_expected && flight->has_left &&
		(is_flying || vehicle->place == PLACE_ELSEWHERE))
		send_auth_result(
			lookout, vehicle, ACCEPTED, AUTHORISED_MS / 1000);
}

void arming_poll(struct lookout *lookout)
{
	for (size_t i = 0; i < lookout->fleet.vehicle_count; i++)
		follow_flight(lookout, &lookout->fleet.vehicles[i]);
}
