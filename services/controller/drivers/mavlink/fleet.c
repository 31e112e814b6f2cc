/* controller/drivers/mavlink/fleet.c -- see fleet.h.
 */
#include "fleet.h"

#include <perch/client.h>
#include <stdio.h>
#include <string.h>

#include "po/po.h"

static int cleared_to_land(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	for (size_t i = 0; i < fleet->pad_count; i++) {
		const struct fleet_pad *pad = &fleet->pads[i];

		if (pad->is_cleared && pad->movement.is_arrival &&
			strcmp(pad->movement.aircraft, vehicle->aircraft) == 0)
			return (int)i;
	}
	return -1;
}

/* Return the cosine of an angle of up to 90 degrees. The first four terms of
 * the series are accurate to 0.001. */
static double cosine(double degrees)
{
	double x = degrees * 0.017453292519943295, square = x * x;

	return 1 - square / 2 * (1 - square / 12 * (1 - square / 30));
}

/* Return the pad at the aircraft's position, or -1. An aircraft has left its
 * pad only beyond twice the radius, because reported positions fluctuate. */
static int pad_at(const struct fleet *fleet, const struct vehicle *vehicle)
{
	const double metres = 0.0111319; /* length of 1e-7 degrees */

	for (size_t i = 0; i < fleet->pad_count; i++) {
		const struct fleet_pad *pad = &fleet->pads[i];
		double north =
			metres * ((double)vehicle->latitude - pad->latitude);
		double east = metres *
			      ((double)vehicle->longitude - pad->longitude) *
			      cosine(pad->latitude * 1e-7);
		double reach = fleet->radius;

		if (vehicle->place == PLACE_PAD && vehicle->pad == (int)i)
			reach *= 2;
		if (pad->has_position &&
			north * north + east * east <= reach * reach)
			return (int)i;
	}
	return -1;
}

bool fleet_has_positions(const struct fleet *fleet)
{
	for (size_t i = 0; i < fleet->pad_count; i++) {
		if (fleet->pads[i].has_position)
			return true;
	}
	return false;
}

/* True if positions show on which pad an aircraft is. An old position does not:
 * it may have lost its satellites before it landed. */
static bool is_located(const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->position_at != 0 &&
	       fleet->now - vehicle->position_at <= FLEET_POSITION_MS &&
	       fleet_has_positions(fleet);
}

/* True if the last positions agree for long enough. */
static bool is_settled(const struct vehicle *vehicle)
{
	return vehicle->position_at - vehicle->near_since >= FLEET_SETTLE_MS;
}

/* Record that an aircraft stands on a pad, or elsewhere (-1). */
static void set_place(struct fleet *fleet, struct vehicle *vehicle, int pad)
{
	bool by_air = vehicle->place == PLACE_AIR;

	if (vehicle->place == PLACE_PAD && vehicle->pad == pad)
		return;
	if (vehicle->place == PLACE_PAD)
		fleet->pads[vehicle->pad].by_air = false;
	vehicle->place = pad < 0 ? PLACE_ELSEWHERE : PLACE_PAD;
	vehicle->pad = pad;
	if (pad >= 0) {
		fleet->pads[pad].by_air = by_air;
		fleet->pads[pad].lifted_at = 0;
		fleet->pads[pad].landed_at =
			by_air ? vehicle->reported_since : 0;
	}
}

/* Find out on which pad an aircraft on the ground is: by its position, if
 * known; by its own pad, if it was never seen to fly; else by the pad that it
 * was cleared to when it began to land. Otherwise its place is unknown. */
static void on_ground(struct fleet *fleet, struct vehicle *vehicle)
{
	int pad = vehicle->is_descending ? vehicle->descent_pad
					 : cleared_to_land(fleet, vehicle);

	if (is_located(fleet, vehicle)) {
		if (is_settled(vehicle))
			set_place(fleet, vehicle, vehicle->near);
		return;
	}
	if (vehicle->place == PLACE_PAD || vehicle->place == PLACE_ELSEWHERE)
		return; /* the aircraft has not moved since */
	if (!vehicle->has_flown)
		pad = vehicle->home;
	if (pad >= 0)
		set_place(fleet, vehicle, pad);
	else
		vehicle->place = PLACE_UNKNOWN;
}

/* The first report of an aircraft is from the air. If an earlier process of the
 * controller has cleared it to take off, it has done so. */
static void has_departed_before(
	struct fleet *fleet, const struct vehicle *vehicle)
{
	for (size_t i = 0; i < fleet->pad_count; i++) {
		struct fleet_pad *pad = &fleet->pads[i];

		if (!pad->movement.is_arrival &&
			strcmp(pad->movement.aircraft, vehicle->aircraft) == 0)
			pad->by_air = true;
	}
}

static void in_air(
	struct fleet *fleet, struct vehicle *vehicle, enum landed landed)
{
	int cleared = cleared_to_land(fleet, vehicle);

	if (vehicle->place == PLACE_PAD) {
		struct fleet_pad *pad = &fleet->pads[vehicle->pad];

		pad->by_air = true;
		pad->lifted_at = vehicle->air_since;
		pad->is_cleared = false; /* the clearance is used up */
	} else if (vehicle->landed == LANDING && landed != LANDING &&
		   cleared >= 0) {
		fleet->pads[cleared].broken_off++;
	} else if (vehicle->landed == UNDEFINED && !vehicle->has_flown) {
		has_departed_before(fleet, vehicle);
	}
	vehicle->place = PLACE_AIR;
	vehicle->has_flown = true;
}

static bool is_airborne(enum landed landed)
{
	return landed != UNDEFINED && landed != ON_GROUND;
}

/* An old heartbeat proves nothing: the later ones may be lost. */
static bool is_disarmed(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->disarmed_at != 0 &&
	       fleet->now - vehicle->disarmed_at <= FLEET_SILENT_MS;
}

/* Record a report. Return true if its state has lasted long enough to count. */
static bool record_report(
	const struct fleet *fleet, struct vehicle *vehicle, enum landed landed)
{
	bool is_first = vehicle->reported_at == 0;

	if (is_first || landed != vehicle->reported)
		vehicle->reported_since = fleet->now;
	if (is_first || !is_airborne(vehicle->reported))
		vehicle->air_since = fleet->now;
	vehicle->reported = landed;
	vehicle->reported_at = fleet->now;
	if (landed == ON_GROUND)
		vehicle->ground_at = fleet->now;

	/* A lift-off counts whichever states in the air follow each other. */
	time_ms since = is_airborne(landed) && !is_airborne(vehicle->landed)
				? vehicle->air_since
				: vehicle->reported_since;
	return landed == vehicle->landed ||
	       fleet->now - since >= FLEET_SETTLE_MS;
}

/* True if this aircraft could be on that pad. */
static bool could_be(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	return (vehicle->place == PLACE_PAD && vehicle->pad == pad) ||
	       vehicle->home == pad || vehicle->home < 0 ||
	       (is_located(fleet, vehicle) && vehicle->near == pad) ||
	       cleared_to_land(fleet, vehicle) == pad;
}

/* True if the newest report is of a movement above this pad. An aircraft that
 * only waits there does not count: two of them would block each other. */
static bool moves_above(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	bool is_changing_height =
		vehicle->reported == TAKEOFF || vehicle->reported == LANDING;
	bool has_position =
		is_located(fleet, vehicle) && fleet->pads[pad].has_position;
	bool is_near = has_position && vehicle->near == pad;

	if (!is_airborne(vehicle->reported))
		return false;
	if (vehicle->place == PLACE_PAD && vehicle->pad == pad)
		return true;
	if (fleet->now < vehicle->overhead_until[pad])
		return is_changing_height || is_near;
	return is_changing_height &&
	       (has_position ? is_near : could_be(fleet, vehicle, pad));
}

/* A movement above a pad ends on the ground, or at a position elsewhere. */
static void note_overhead(const struct fleet *fleet, struct vehicle *vehicle)
{
	bool is_down =
		vehicle->reported == ON_GROUND && vehicle->landed == ON_GROUND;

	for (size_t i = 0; i < fleet->pad_count; i++) {
		bool is_away = fleet->pads[i].has_position &&
			       is_located(fleet, vehicle) &&
			       is_settled(vehicle) && vehicle->near != (int)i;

		if (moves_above(fleet, vehicle, (int)i))
			vehicle->overhead_until[i] = fleet->now + FLEET_AWAY_MS;
		else if (is_down || is_away)
			vehicle->overhead_until[i] = 0;
	}
}

/* A descent can outlast its clearance. After a silence, it may be another. */
static void note_descent(
	const struct fleet *fleet, struct vehicle *vehicle, enum landed landed)
{
	int cleared = cleared_to_land(fleet, vehicle);

	if (cleared >= 0 && (landed == LANDING || landed == ON_GROUND)) {
		vehicle->is_descending = true;
		vehicle->descent_pad = cleared;
	} else if (fleet_is_silent(fleet, vehicle)) {
		vehicle->is_descending = false;
	}
}

/* Apply a state that has lasted long enough. */
static void count_state(
	struct fleet *fleet, struct vehicle *vehicle, enum landed landed)
{
	if (is_airborne(landed))
		in_air(fleet, vehicle, landed);
	else if (landed == ON_GROUND)
		on_ground(fleet, vehicle);
	else if (vehicle->place != PLACE_PAD)
		vehicle->place = PLACE_UNKNOWN;

	vehicle->landed = landed;
	vehicle->is_descending &= landed == LANDING;
}

void fleet_landed(struct fleet *fleet, struct vehicle *vehicle, uint8_t value)
{
	enum landed landed = value > LANDING ? UNDEFINED : (enum landed)value;

	/* Some autopilots go on reporting that they land. */
	if (landed == LANDING && is_disarmed(fleet, vehicle))
		landed = ON_GROUND;
	vehicle->reported_value = value;
	note_descent(fleet, vehicle, landed);
	if (record_report(fleet, vehicle, landed))
		count_state(fleet, vehicle, landed);
	note_overhead(fleet, vehicle);
}

/* Autopilots without a position send 0 or INT32_MAX. The missing fields of a
 * frame that is cut short are 0, too. */
static bool is_coordinate(int32_t value, int32_t degrees_max)
{
	return value != 0 && value >= -degrees_max * 10000000 &&
	       value <= degrees_max * 10000000;
}

void fleet_position(struct fleet *fleet, struct vehicle *vehicle,
	int32_t latitude, int32_t longitude)
{
	bool is_new = vehicle->position_at == 0;
	bool is_valid =
		is_coordinate(latitude, 90) && is_coordinate(longitude, 180);
	int near;

	vehicle->latitude = latitude;
	vehicle->longitude = longitude;
	vehicle->position_at = is_valid ? fleet->now : 0;
	near = pad_at(fleet, vehicle);
	if (is_new || near != vehicle->near)
		vehicle->near_since = fleet->now;
	vehicle->near = near;
}

bool fleet_is_silent(const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->reported_at == 0 ||
	       fleet->now - vehicle->reported_at > FLEET_SILENT_MS;
}

void fleet_received(struct fleet *fleet, struct vehicle *vehicle)
{
	vehicle->received_at = fleet->now;
	vehicle->absent = 0;
}

void fleet_vacated(struct fleet *fleet, size_t pad, time_ms at)
{
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];

		if (fleet->now - vehicle->received_at <= FLEET_SILENT_MS ||
			vehicle->received_at > at + FLEET_SILENT_MS ||
			(vehicle->booked >> pad & 1) != 0)
			continue;

		vehicle->absent |= 1u << pad;
		if (vehicle->place != PLACE_PAD || vehicle->pad != (int)pad)
			continue;

		/* An aircraft that was switched off here was carried away. With
		 * running motors, it may have flown to another pad. */
		if (vehicle->disarmed_at != 0)
			vehicle->absent = ((1u << fleet->pad_count) - 1) &
					  ~vehicle->booked;
		vehicle->place = PLACE_UNKNOWN;
		vehicle->has_flown = false;
		fleet->pads[pad].by_air = false;
	}
}

/* After a start, each aircraft first gets the time to contradict the staff. */
static bool is_absent(
	const struct fleet *fleet, const struct vehicle *vehicle, size_t pad)
{
	return (vehicle->absent >> pad & 1) != 0 &&
	       fleet->now - fleet->opened_at > FLEET_SILENT_MS;
}

/* True if an aircraft descends to the pad of its own landing. The pad stays
 * empty, so that it can be cleared; `overhead` keeps others away. That does not
 * stop another aircraft that is cleared already. */
static bool awaits_clearance(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	return fleet_lands_uncleared(fleet, vehicle) &&
	       !fleet->pads[vehicle->near].is_cleared &&
	       (vehicle->booked >> vehicle->near & 1) != 0;
}

/* True if the last position of an aircraft on the ground is not at its place.
 * It may have rolled away, or the position is wrong. */
static bool may_have_rolled(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	int pad = vehicle->place == PLACE_PAD ? vehicle->pad : -1;

	return vehicle->reported == ON_GROUND &&
	       (vehicle->place == PLACE_PAD ||
		       vehicle->place == PLACE_ELSEWHERE) &&
	       is_located(fleet, vehicle) && vehicle->near != pad;
}

/* True if an aircraft that was in the air could stand on this pad by now.
 * Either it has just touched the ground, or it goes on landing without a
 * clearance. */
static bool may_have_landed(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	bool touched = vehicle->reported == ON_GROUND ||
		       vehicle->reported == UNDEFINED ||
		       fleet->now - vehicle->ground_at < FLEET_SETTLE_MS;
	bool is_stuck = vehicle->landed == LANDING &&
			cleared_to_land(fleet, vehicle) < 0 &&
			!awaits_clearance(fleet, vehicle);

	if (vehicle->place != PLACE_AIR || (!touched && !is_stuck))
		return false;
	return !is_located(fleet, vehicle) || !is_settled(vehicle) ||
	       vehicle->near == pad;
}

bool fleet_lands_uncleared(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->landed == LANDING && vehicle->reported == LANDING &&
	       !fleet_is_silent(fleet, vehicle) && is_located(fleet, vehicle) &&
	       is_settled(vehicle) && vehicle->near >= 0 &&
	       vehicle->near != cleared_to_land(fleet, vehicle);
}

/* True if the reports of an aircraft make this pad unknown. Write the cause to
 * `reason`. Only positions show that an aircraft stays elsewhere. */
static bool name_defect(const struct fleet *fleet,
	const struct vehicle *vehicle, int pad, char reason[DRIVER_REASON_SIZE])
{
	bool is_off_pad =
		vehicle->landed == ON_GROUND && vehicle->place != PLACE_PAD;
	bool is_coming_down = vehicle->landed == LANDING &&
			      cleared_to_land(fleet, vehicle) < 0;
	bool needs_position =
		(is_off_pad || is_coming_down) && !is_located(fleet, vehicle);
	char text[2 * DRIVER_REASON_SIZE];

	if (vehicle->reported == UNDEFINED)
		snprintf(text, sizeof(text),
			po_text(fleet->japanese,
				"unknown landed_state %u from %s"),
			vehicle->reported_value, vehicle->aircraft);
	else if (needs_position)
		snprintf(text, sizeof(text),
			po_text(fleet->japanese, "no usable position of %s"),
			vehicle->aircraft);
	else if (fleet_lands_uncleared(fleet, vehicle) &&
		 vehicle->near == pad && !awaits_clearance(fleet, vehicle))
		snprintf(text, sizeof(text),
			po_text(fleet->japanese,
				"landing without a clearance: %s"),
			vehicle->aircraft);
	else
		return false;

	driver_copy_reason(reason, view_text(text));
	return true;
}

/* Write a pad's state to `out`. The state is unknown unless at least one
 * aircraft could be on the pad, and each of these has reported where it is. */
void fleet_pad_state(
	const struct fleet *fleet, size_t pad, struct pad_state *out)
{
	bool all_located = true, measured = false;

	*out = (struct pad_state){
		.is = PAD_EMPTY,
		.by_air = fleet->pads[pad].by_air,
		.lifted_at = fleet->pads[pad].lifted_at,
		.landed_at = fleet->pads[pad].landed_at,
		.broken_off = fleet->pads[pad].broken_off,
	};
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		const struct vehicle *vehicle = &fleet->vehicles[i];

		if (fleet->now < vehicle->overhead_until[pad])
			snprintf(out->overhead, sizeof(out->overhead), "%s",
				out->overhead[0] == '\0' ? vehicle->aircraft
							 : DRIVER_SEVERAL);
		if (!could_be(fleet, vehicle, (int)pad))
			continue;
		if (is_absent(fleet, vehicle, pad)) {
			out->is_vouched = true;
			continue;
		}
		if (!measured || vehicle->reported_at < out->measured)
			out->measured = vehicle->reported_at;
		measured = true;
		all_located =
			all_located && !fleet_is_silent(fleet, vehicle) &&
			!name_defect(fleet, vehicle, (int)pad, out->refusal) &&
			vehicle->place != PLACE_UNKNOWN &&
			!may_have_landed(fleet, vehicle, (int)pad) &&
			!may_have_rolled(fleet, vehicle);
		if (vehicle->place == PLACE_PAD && vehicle->pad == (int)pad) {
			out->is = PAD_OCCUPIED;
			out->is_home = vehicle->home == (int)pad;
			out->may_leave = !is_disarmed(fleet, vehicle) ||
					 vehicle->reported != ON_GROUND;
			out->is_idle =
				!out->may_leave &&
				!fleet->pads[pad].is_cleared &&
				fleet->now >= fleet->pads[pad].resumed_until;
			memcpy(out->aircraft, vehicle->aircraft,
				sizeof(out->aircraft));
		}
	}

	if (!measured && out->is_vouched)
		out->measured = fleet->now;
	else if (!all_located || !measured)
		out->is = PAD_UNKNOWN;
}

const struct vehicle *fleet_find(
	const struct fleet *fleet, const char *aircraft)
{
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		if (strcmp(fleet->vehicles[i].aircraft, aircraft) == 0)
			return &fleet->vehicles[i];
	}
	return NULL;
}

/* An aircraft that flies here can land unheard, so the staff's report ends. */
static void note_reservation(const struct fleet *fleet,
	const struct driver_setup *setup, struct vehicle *vehicle,
	const struct perch_reservation *r)
{
	int pad = driver_pad(setup, r->pad);
	bool is_asking = r->state == PERCH_CLEARED || r->asked != 0;

	if (pad < 0)
		return;

	/* With a request to take off, the pilot says that it stands there. */
	if (r->movement == PERCH_DEPARTURE) {
		if (r->asked != 0 && r->start <= fleet->now &&
			fleet->now < r->end)
			vehicle->absent &= ~(1u << pad);
		return;
	}

	if (is_asking || r->state == PERCH_OCCUPIED ||
		r->state == PERCH_OVERSTAY ||
		(r->flags & (PERCH_AIRBORNE | PERCH_ON_PAD)) != 0)
		vehicle->booked |= 1u << pad;
	vehicle->absent &= ~vehicle->booked;
}

void fleet_timetable(struct fleet *fleet, const struct driver_setup *setup,
	const struct perch_reservation *list, size_t count)
{
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];

		vehicle->booked = 0;
		for (size_t j = 0; j < count; j++) {
			if (strcmp(list[j].aircraft, vehicle->aircraft) == 0)
				note_reservation(
					fleet, setup, vehicle, &list[j]);
		}
	}
}
