/* drivers/mavlink/fleet_ground.c -- find the pad on which an
 * aircraft on the ground stands, and the pads on which it may stand. See
 * fleet.h.
 */
#include "fleet_common.h"
#include "fleet_doubt.h"

/* Return the pads on which other aircraft stand and ask to take off. */
static unsigned pads_of_others(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	unsigned set = 0;

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		const struct vehicle *other = &fleet->vehicles[i];

		if (other != vehicle)
			set |= other->leaving & set_of(standing_pad(other));
	}
	return set;
}

/* Return the pad at the aircraft's position, or -1. If the position fits
 * several, take the one where the aircraft is meant to be, or else the nearest.
 * Positions fluctuate, so it has left or missed its pad only beyond twice the
 * radius. */
int ground_pad_at(const struct fleet *fleet, const struct vehicle *vehicle)
{
	unsigned landing = set_of(landing_pad(fleet, vehicle));
	unsigned standing = set_of(standing_pad(vehicle));
	unsigned own = vehicle->stood | landing;
	unsigned set = vehicle->close;

	if (set == 0)
		set = (own & pads_within(fleet, vehicle->position,
				     2 * fleet->radius)) |
		      ((vehicle->stood | landing) &
			      pads_without_position(fleet));
	set = prefer(set, landing);
	set = prefer(set, vehicle->leaving);
	set = prefer(set, ~pads_of_others(fleet, vehicle));
	set = prefer(set, standing);
	set = prefer(set, vehicle->stood);
	set = prefer(set, vehicle->standing);
	set = prefer(set, vehicle->booked);

	int nearest = -1;
	double least = 0;
	for (; set != 0; set &= set - 1) {
		int pad = __builtin_ctz(set);
		double distance = position_distance(
			fleet->pads[pad].position, vehicle->position);

		if (nearest < 0 || distance < least) {
			nearest = pad;
			least = distance;
		}
	}
	return nearest;
}

/* True if the aircraft fell silent in a descent elsewhere, and no flight of it
 * leads to this pad. It has landed there, and people have brought it. */
static bool was_carried(const struct vehicle *vehicle, int pad)
{
	return pad >= 0 && vehicle->lands_elsewhere &&
	       !has(vehicle->booked, pad) &&
	       vehicle->reported_since - vehicle->flying_at > FLEET_POSITION_MS;
}

/* Record that an aircraft stands on a pad, or elsewhere (-1). */
static void set_place(struct fleet *fleet, struct vehicle *vehicle, int pad)
{
	time_ms until = may_land_in_time(vehicle, pad)
				? vehicle->landing_until[pad]
				: 0;
	/* An aircraft also comes by air if it fell silent during its flight,
	 * and could still use its clearance. After a battery change, its place
	 * is unknown at first, so PLACE_AIR would miss that landing. */
	bool by_air =
		(vehicle->place == PLACE_AIR && !was_carried(vehicle, pad)) ||
		is_cleared_gap(
			vehicle->flying_at, vehicle->reported_since, until);
	time_ms landed_at =
		moved_at(vehicle->flying_at, vehicle->reported_since, until);

	if (vehicle->place == PLACE_PAD && vehicle->pad == pad)
		return;
	if (vehicle->place == PLACE_PAD)
		fleet->pads[vehicle->pad].by_air = false;
	vehicle->place = pad < 0 ? PLACE_ELSEWHERE : PLACE_PAD;
	vehicle->pad = pad;
	vehicle->flying_at = 0;
	if (by_air)
		vehicle->has_stopped = true;
	if (pad >= 0) {
		claim_standing(fleet, vehicle, set_of(pad));
		fleet->pads[pad].by_air = by_air;
		fleet->pads[pad].lifted_at = 0;
		fleet->pads[pad].departed[0] = '\0';
		vehicle->landed_at = by_air ? landed_at : 0;
	}
}

/* Return the pad of an aircraft that was never seen to fly and has no position:
 * its only claim, if the ledger or the settings agree. Otherwise -1. */
static int resting_pad(const struct vehicle *vehicle)
{
	unsigned set = prefer(possible_pads(vehicle), vehicle->standing);

	if (__builtin_popcount(set) != 1 ||
		(set & (vehicle->standing | set_of(vehicle->home))) == 0)
		return -1;
	return __builtin_ctz(set);
}

/* Return the pads on which an aircraft may have come down, although its
 * position is beside them, or on a pad that does not expect it. An aircraft
 * that is only switched on there has none. */
unsigned ground_doubtful_pads(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	unsigned expected =
		vehicle->booked | set_of(landing_pad(fleet, vehicle));
	bool is_from_air =
		vehicle->place == PLACE_AIR || vehicle->flying_at != 0;
	unsigned set = is_from_air
			       ? expected | vehicle->descended
			       : expected & vehicle->claims & ~vehicle->nearby;
	unsigned apart = ~pads_beside(fleet, set_of(vehicle->near));

	if (vehicle->has_stopped || has(expected, vehicle->near))
		return 0;

	/* A position between two pads may be nearer to the wrong one. */
	set |= vehicle->close & apart;

	/* A pilot lands by sight, also on a pad that is not booked. */
	if (vehicle->near < 0 && is_from_air)
		set = ~0u;

	/* The first position after a silence or a restart may be the wrong one.
	 */
	if (is_from_air || vehicle->place == PLACE_UNKNOWN)
		set |= vehicle->claims & ~vehicle->nearby & apart;
	return set & pads_within_error(fleet, vehicle);
}

/* True if a whole flight lies in a radio gap: the aircraft was cleared to take
 * off, and is now far away, but no farther than the gap allows. */
static bool has_flown_unheard(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	double reach = FLEET_SPEED_M_S * (double)vehicle->unheard_ms / 1000;
	unsigned far = pads_within(fleet, vehicle->position, reach) &
		       ~pads_within(fleet, vehicle->position, FLEET_DRIFT_M);

	return vehicle->stood != 0 && (vehicle->stood & ~far) == 0;
}

/* Return the free pad at an aircraft's position, if other aircraft stand on all
 * pads in its `stood`. The staff cannot report those occupied pads as empty, so
 * nothing else would ever let this aircraft take off. */
static unsigned pad_of_displaced(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	unsigned taken = 0;

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		const struct vehicle *other = &fleet->vehicles[i];

		if (other != vehicle)
			taken |= set_of(standing_pad(other)) & ~other->off;
	}
	return (vehicle->stood & ~taken) == 0 ? set_of(vehicle->near) & ~taken
					      : 0;
}

/* An aircraft's position is off the pad on which it stood. Return each pad that
 * the position has just left, because the aircraft may stand there by now. A
 * pad at its present position is claimed anyway, and is returned only for
 * pad_of_displaced. */
static unsigned later_pads(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	unsigned passed = vehicle->claims & ~vehicle->close &
			  ~pads_beside(fleet, vehicle->stood);

	return passed | pad_of_displaced(fleet, vehicle);
}

/* People may have put an aircraft on a pad while its position was off. Only its
 * request to take off shows that. */
static unsigned asked_pads(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->near < 0
		       ? vehicle->asked & pads_within_error(fleet, vehicle)
		       : 0;
}

/* Place an aircraft on the ground whose positions have settled. The positions
 * only choose among the pads on which it may stand. They end no claim in
 * `stood`, because a GNSS error would then free an occupied pad. */
static void place_by_position(struct fleet *fleet, struct vehicle *vehicle)
{
	if (has_flown_unheard(fleet, vehicle))
		begin_flight(vehicle, fleet->now);
	if (is_tracked(fleet, vehicle))
		vehicle->unheard_ms = 0;

	if (vehicle->stood == 0)
		claim_standing(fleet, vehicle,
			set_of(vehicle->near) |
				ground_doubtful_pads(fleet, vehicle) |
				asked_pads(fleet, vehicle));
	else if ((vehicle->stood & ~vehicle->off) == 0 ||
		 is_off(vehicle, standing_pad(vehicle)))
		claim_standing(fleet, vehicle,
			later_pads(fleet, vehicle) |
				asked_pads(fleet, vehicle));
	doubt_locate(fleet, vehicle);

	unsigned set = vehicle->stood;
	if (set == 0 || (set & ~vehicle->off) != 0) {
		set_place(fleet, vehicle, ground_pad_at(fleet, vehicle));
		return;
	}
	set = prefer(set, set_of(standing_pad(vehicle)));
	set = prefer(set, vehicle->standing);
	set = prefer(set, set_of(landing_pad(fleet, vehicle)));
	set_place(fleet, vehicle, __builtin_ctz(prefer(set, vehicle->booked)));
}

/* Find out on which pad an aircraft on the ground is: by a position from the
 * ground, or else by the pad that it was cleared to when it began to land,
 * unless that descent was seen elsewhere. */
void ground_place(struct fleet *fleet, struct vehicle *vehicle)
{
	int pad = vehicle->has_flown ? landing_pad(fleet, vehicle)
				     : resting_pad(vehicle);

	if (is_located(fleet, vehicle)) {
		if (is_settled(vehicle) &&
			vehicle->position_at >= vehicle->reported_since)
			place_by_position(fleet, vehicle);
		return;
	}
	if (vehicle->place == PLACE_PAD || vehicle->place == PLACE_ELSEWHERE)
		return; /* the aircraft has not moved since */
	if (pad < 0 || (vehicle->has_flown && vehicle->misses_pads)) {
		vehicle->place = PLACE_UNKNOWN;
		return;
	}

	/* A position from the air does not show that it is off this pad. */
	vehicle->off &= vehicle->stood;
	set_place(fleet, vehicle, pad);
}
