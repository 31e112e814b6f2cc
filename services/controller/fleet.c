/* controller/fleet.c -- see fleet.h.
 */
#include "fleet.h"

#include <string.h>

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

/* True if positions show on which pad an aircraft is. An old position does not:
 * it may have lost its satellites before it landed. */
static bool is_located(const struct fleet *fleet, const struct vehicle *vehicle)
{
	if (vehicle->position_at == 0 ||
		fleet->now - vehicle->position_at > FLEET_POSITION_MS)
		return false;
	for (size_t i = 0; i < fleet->pad_count; i++) {
		if (fleet->pads[i].has_position)
			return true;
	}
	return false;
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
	if (pad >= 0)
		fleet->pads[pad].by_air = by_air;
}

/* Find out on which pad an aircraft on the ground is: by its position, if
 * known; by its own pad, if it was never seen to fly; else by the pad that it
 * was cleared to. If none of these applies, its place is unknown. */
static void on_ground(struct fleet *fleet, struct vehicle *vehicle)
{
	int pad = cleared_to_land(fleet, vehicle);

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

static void in_air(struct fleet *fleet, struct vehicle *vehicle)
{
	int cleared = cleared_to_land(fleet, vehicle);

	if (vehicle->place == PLACE_PAD) {
		struct fleet_pad *pad = &fleet->pads[vehicle->pad];

		pad->by_air = true;
		pad->is_cleared = false; /* the clearance is used up */
	} else if (vehicle->landed == LANDING && cleared >= 0) {
		fleet->pads[cleared].broken_off++;
	} else if (vehicle->landed == UNDEFINED && !vehicle->has_flown) {
		has_departed_before(fleet, vehicle);
	}
	vehicle->place = PLACE_AIR;
	vehicle->has_flown = true;
}

void fleet_landed(struct fleet *fleet, struct vehicle *vehicle, uint8_t value)
{
	enum landed landed = (enum landed)value;

	if (value > LANDING)
		return;

	/* Some autopilots go on reporting that they land. */
	if (landed == LANDING && vehicle->is_disarmed)
		landed = ON_GROUND;

	if (vehicle->reported_at == 0 || landed != vehicle->reported)
		vehicle->reported_since = fleet->now;
	vehicle->reported = landed;
	vehicle->reported_at = fleet->now;
	if (landed == ON_GROUND)
		vehicle->ground_at = fleet->now;

	if (fleet->now - vehicle->reported_since < FLEET_SETTLE_MS &&
		landed != vehicle->landed)
		return;

	switch (landed) {
	case UNDEFINED:
		if (vehicle->place != PLACE_PAD)
			vehicle->place = PLACE_UNKNOWN;
		break;
	case ON_GROUND:
		on_ground(fleet, vehicle);
		break;
	case IN_AIR:
		in_air(fleet, vehicle);
		break;
	case LANDING:
		if (vehicle->place != PLACE_PAD) {
			vehicle->place = PLACE_AIR;
			vehicle->has_flown = true;
		}
		break;
	case TAKEOFF: /* still over the pad */
		break;
	}
	vehicle->landed = landed;
}

void fleet_position(struct fleet *fleet, struct vehicle *vehicle,
	int32_t latitude, int32_t longitude)
{
	bool is_new = vehicle->position_at == 0;
	int near;

	vehicle->latitude = latitude;
	vehicle->longitude = longitude;
	vehicle->position_at = latitude != 0 || longitude != 0 ? fleet->now : 0;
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

/* True if this aircraft could be on that pad. */
static bool could_be(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	return (vehicle->place == PLACE_PAD && vehicle->pad == pad) ||
	       vehicle->home == pad || vehicle->home < 0 ||
	       (is_located(fleet, vehicle) && vehicle->near == pad) ||
	       cleared_to_land(fleet, vehicle) == pad;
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
			cleared_to_land(fleet, vehicle) < 0;

	if (vehicle->place != PLACE_AIR || (!touched && !is_stuck))
		return false;
	return !is_located(fleet, vehicle) || !is_settled(vehicle) ||
	       vehicle->near == pad;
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
		.broken_off = fleet->pads[pad].broken_off,
	};
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		const struct vehicle *vehicle = &fleet->vehicles[i];

		if (!could_be(fleet, vehicle, (int)pad))
			continue;
		if (!measured || vehicle->reported_at < out->measured)
			out->measured = vehicle->reported_at;
		measured = true;
		all_located = all_located && !fleet_is_silent(fleet, vehicle) &&
			      vehicle->place != PLACE_UNKNOWN &&
			      !may_have_landed(fleet, vehicle, (int)pad) &&
			      !may_have_rolled(fleet, vehicle);
		if (vehicle->place == PLACE_PAD && vehicle->pad == (int)pad) {
			out->is = PAD_OCCUPIED;
			out->may_leave = !vehicle->is_disarmed ||
					 vehicle->reported != ON_GROUND;
			memcpy(out->aircraft, vehicle->aircraft,
				sizeof(out->aircraft));
		}
	}
	if (!all_located || !measured)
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
