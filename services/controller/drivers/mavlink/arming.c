/* controller/drivers/mavlink/arming.c -- see arming.h.
 */
#include "arming.h"

#include <perch/client.h>
#include <string.h>

#include "base/hex.h"
#include "controller/io/marks.h"

enum {
	/* PX4 keeps an authorisation until it expires, and then asks again. So
	   an abort takes effect after this time. */
	AUTHORISED_MS = 3000,
	/* The field may be another port's pad, whose denial must come first.
	   PX4 waits for 1 s by default. */
	YIELD_MS = 500,
	TIMETABLE_MS = 30000, /* age limit of a timetable; usual: 2 s */
	ID_TEXT_SIZE = 2 * sizeof(struct perch_id) + 1,
};

/* MAVLink's numbers of commands and reasons (common.xml). */
enum { CMD_ARM_AUTH = 3001 };
enum reason { GENERIC, NONE, INVALID_WAYPOINT, TIMEOUT, AIRSPACE_IN_USE };

bool arming_is_request(const struct mav *mav, const struct mavlink_frame *frame)
{
	return frame->message == MAVLINK_COMMAND_LONG &&
	       mavlink_u16(frame->payload + 28) == CMD_ARM_AUTH &&
	       frame->payload[30] == mav->system;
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
static void send_auth_result(struct mav *mav, const struct vehicle *to,
	enum mav_result result, uint32_t number)
{
	struct mavlink_frame frame = {.message = MAVLINK_COMMAND_ACK};

	mavlink_put_u16(frame.payload, CMD_ARM_AUTH);
	frame.payload[2] = (uint8_t)result;
	frame.payload[3] = (uint8_t)number;
	mavlink_put_i32(frame.payload + 4, (int32_t)number);
	frame.payload[8] = to->system;
	frame.payload[9] = COMPONENT_AUTOPILOT;
	mav_send_frame(mav, to, &frame);
}

time_ms arming_cleared_until(
	const struct mav *mav, const struct vehicle *vehicle)
{
	if (vehicle->place != PLACE_PAD)
		return 0;

	const struct fleet_pad *pad = &mav->fleet.pads[vehicle->pad];
	bool is_own = pad->is_cleared && !pad->movement.is_arrival &&
		      strcmp(pad->movement.aircraft, vehicle->aircraft) == 0;
	return is_own ? pad->movement.until : 0;
}

/* A flight to this port has been cleared, perhaps by a port that knows better
 * where the aircraft stands. If no port accepts, silence refuses as well. */
static void deny(struct mav *mav, const struct vehicle *vehicle,
	enum mav_result result, enum reason reason, const char *text)
{
	if (mav->fleet.now >= mav_link(mav, vehicle)->flight.until)
		send_auth_result(mav, vehicle, result, reason);
	mav_send_text(mav, vehicle, text);
}

static void answer_on_pad(struct mav *mav, const struct vehicle *vehicle)
{
	const struct fleet_pad *pad = &mav->fleet.pads[vehicle->pad];
	time_ms until = arming_cleared_until(mav, vehicle);
	time_ms left = until - mav->fleet.now;

	if (left > AUTHORISED_MS)
		left = AUTHORISED_MS;

	/* A pad that was unknown once is `closed` until its next order. */
	if (pad->closed)
		deny(mav, vehicle, DENIED, GENERIC,
			"perch: not cleared to take off");
	else if (vehicle->reported == UNDEFINED)
		deny(mav, vehicle, DENIED, GENERIC,
			"perch: unknown landed state");
	else if (left >= 1000)
		send_auth_result(mav, vehicle, ACCEPTED, (uint32_t)left / 1000);
	else if (until != 0)
		deny(mav, vehicle, DENIED, TIMEOUT,
			"perch: the clearance is over");
	else if (pad->is_cleared)
		deny(mav, vehicle, DENIED, AIRSPACE_IN_USE,
			"perch: the pad is another's");
	else
		deny(mav, vehicle, TEMPORARILY_REJECTED, GENERIC,
			"perch: not cleared to take off");
}

static bool reports_flight(const struct vehicle *vehicle)
{
	return vehicle->reported != UNDEFINED && vehicle->reported != ON_GROUND;
}

void arming_answer(struct mav *mav, const struct vehicle *vehicle)
{
	struct inbound_flight *flight = &mav_link(mav, vehicle)->flight;

	if (vehicle->place == PLACE_PAD && !reports_flight(vehicle))
		answer_on_pad(mav, vehicle);
	else if (flight->answer_at == 0)
		flight->answer_at = mav->fleet.now + YIELD_MS;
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

/* This mark keeps `has_left` across a restart. It has the landing's id in place
 * of a pad, so it counts for no other flight. */
static struct pad_mark mark_of(
	char id[ID_TEXT_SIZE], struct mav *mav, const struct vehicle *vehicle)
{
	hex_encode(id, view_of(&mav_link(mav, vehicle)->flight.id,
			       sizeof(struct perch_id)));
	return (struct pad_mark){"left", id, vehicle->aircraft};
}

static void set_left(
	struct mav *mav, const struct vehicle *vehicle, bool has_left)
{
	struct inbound_flight *flight = &mav_link(mav, vehicle)->flight;
	char id[ID_TEXT_SIZE];

	if (flight->has_left != has_left)
		(void)marks_put(
			mav->setup.data, mark_of(id, mav, vehicle), has_left);
	flight->has_left = has_left;
}

void arming_timetable(
	struct mav *mav, const struct perch_reservation *list, size_t count)
{
	for (size_t i = 0; i < mav->fleet.vehicle_count; i++) {
		const struct vehicle *vehicle = &mav->fleet.vehicles[i];
		struct inbound_flight *flight = &mav->links[i].flight;
		const struct perch_reservation *landing =
			find_landing(vehicle, list, count);
		char id[ID_TEXT_SIZE];

		if (landing == NULL || memcmp(&flight->id, &landing->id,
					       sizeof(flight->id)) != 0) {
			set_left(mav, vehicle, false);
			*flight = (struct inbound_flight){0};
		}
		if (landing == NULL)
			continue;

		flight->id = landing->id;
		if (flight->until == 0)
			flight->has_left = marks_has(
				mav->setup.data, mark_of(id, mav, vehicle));
		flight->until = mav->fleet.now + TIMETABLE_MS;
	}
}

/* The ledger has an aircraft in the air from its clearance on, and also after
 * an abort. So a flight is under way only once the aircraft has flown. */
static void follow_flight(struct mav *mav, const struct vehicle *vehicle)
{
	struct inbound_flight *flight = &mav_link(mav, vehicle)->flight;
	bool is_expected = mav->fleet.now < flight->until &&
			   !fleet_is_silent(&mav->fleet, vehicle);
	bool is_flying = vehicle->place == PLACE_AIR && reports_flight(vehicle);

	if (is_expected && is_flying)
		set_left(mav, vehicle, true);
	if (flight->answer_at == 0 || mav->fleet.now < flight->answer_at)
		return;

	flight->answer_at = 0;
	if (is_expected && flight->has_left &&
		(is_flying || vehicle->place == PLACE_ELSEWHERE))
		send_auth_result(mav, vehicle, ACCEPTED, AUTHORISED_MS / 1000);
}

void arming_poll(struct mav *mav)
{
	for (size_t i = 0; i < mav->fleet.vehicle_count; i++)
		follow_flight(mav, &mav->fleet.vehicles[i]);
}
