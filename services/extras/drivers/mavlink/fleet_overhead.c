/* drivers/mavlink/fleet_overhead.c -- find the pads above which an
 * aircraft climbs, descends or hovers low. See fleet.h.
 */
#include "fleet_common.h"

bool fleet_must_land(const struct vehicle *vehicle)
{
	return vehicle->is_in_failsafe && is_airborne(vehicle->reported);
}

static bool is_changing_height(const struct vehicle *vehicle)
{
	return vehicle->reported == TAKEOFF || vehicle->reported == LANDING;
}

/* True if the aircraft flies low above this pad. A position that is above no
 * pad may be wrong, and so may the position from which the flight began. */
static bool is_low(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	if (!fleet->pads[pad].has_elevation ||
		!is_airborne(vehicle->reported) ||
		!is_tracked_at(fleet, vehicle, pad) ||
		vehicle->altitude - fleet->pads[pad].elevation_mm >=
			FLEET_LOW_MM)
		return false;
	if (vehicle->close != 0)
		return has(vehicle->close, pad);
	return has(fitting_pads(fleet, vehicle) |
			   (vehicle->left & pads_within_error(fleet, vehicle)),
		pad);
}

/* True if the newest reports alone show a movement above this pad. An aircraft
 * that waits there counts only if it is low: otherwise two waiting aircraft
 * would block each other. */
static bool shows_movement(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	if (is_low(fleet, vehicle, pad))
		return true;
	return (is_changing_height(vehicle) || fleet_must_land(vehicle)) &&
	       has(is_tracked_at(fleet, vehicle, pad) ? vehicle->close
						      : possible_pads(vehicle),
		       pad);
}

/* A take-off by hand reports IN_AIR at once. */
static bool lifts_off(const struct vehicle *vehicle, int pad)
{
	return standing_pad(vehicle) == pad && is_airborne(vehicle->reported);
}

/* A GNSS error outlasts the lift-off, so an aircraft has not flown away while
 * its position is where it stood. */
static bool is_above(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	return has(vehicle->close, pad) ||
	       (has(vehicle->left, pad) &&
		       position_distance(vehicle->ground_position,
			       vehicle->position) <= fleet->radius);
}

/* True if a movement above this pad begins or goes on. */
static bool moves_above(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	if (!is_airborne(vehicle->reported))
		return false;
	if (lifts_off(vehicle, pad) || is_low(fleet, vehicle, pad))
		return true;
	if (fleet->now < vehicle->overhead_until[pad])
		return is_changing_height(vehicle) ||
		       (is_tracked_at(fleet, vehicle, pad) &&
			       is_above(fleet, vehicle, pad));
	return shows_movement(fleet, vehicle, pad);
}

/* Positions fluctuate, so a movement that has begun above a pad goes on within
 * twice the radius. */
static bool moves_near(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	return vehicle->moving_since[pad] != 0 &&
	       (is_changing_height(vehicle) || fleet_must_land(vehicle) ||
		       fleet->now < vehicle->sinks_until) &&
	       has(pads_within(fleet, vehicle->position, 2 * fleet->radius),
		       pad);
}

/* Record whether a movement has lasted. One position is not enough for that,
 * however many other reports follow it. */
static void settle_movement(
	const struct fleet *fleet, struct vehicle *vehicle, int pad)
{
	time_ms *since = &vehicle->moving_since[pad];

	if (!is_overhead(fleet, vehicle, pad))
		vehicle->moving &= ~set_of(pad);

	if (!shows_movement(fleet, vehicle, pad) && !lifts_off(vehicle, pad) &&
		!sinks_above(fleet, vehicle, pad) &&
		!moves_near(fleet, vehicle, pad))
		*since = 0;
	else if (*since == 0)
		*since = fleet->now;
	else if (fleet->now - *since >= FLEET_SETTLE_MS &&
		 (!is_tracked_at(fleet, vehicle, pad) ||
			 vehicle->position_at > *since))
		vehicle->moving |= set_of(pad);

	/* A descent by hand has already lasted when it is noticed. */
	if (sinks_above(fleet, vehicle, pad) &&
		vehicle->position_at - vehicle->close_since >= FLEET_SETTLE_MS)
		vehicle->moving |= set_of(pad);
}

/* A movement above a pad ends on the ground, or at a position elsewhere. A
 * climb that no pad is near blocks none, even if the aircraft was taken to be
 * on one. */
void overhead_note(const struct fleet *fleet, struct vehicle *vehicle)
{
	bool is_down =
		vehicle->reported == ON_GROUND && vehicle->landed == ON_GROUND;

	for (int i = 0; i < (int)fleet->pad_count; i++) {
		bool is_away = is_tracked_at(fleet, vehicle, i) &&
			       is_settled(vehicle) && !has(vehicle->close, i);
		bool is_far = is_away && !lifts_off(vehicle, i) &&
			      !has(vehicle->left, i) &&
			      !has(pads_within(fleet, vehicle->position,
					   FLEET_DRIFT_M),
				      i);

		settle_movement(fleet, vehicle, i);
		if (!is_far && moves_above(fleet, vehicle, i))
			vehicle->overhead_until[i] = fleet->now + FLEET_AWAY_MS;
		else if (is_down || is_away)
			vehicle->overhead_until[i] = 0;
	}
}
