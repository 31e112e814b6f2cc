/* controller/drivers/mavlink/fleet_presumed.c -- the claims that an aircraft
 * gains while it does not show where it is.
 *
 * A mission also lands if the port does not hear it, and nothing on the ledger
 * shows where it has come down. So these claims outlast a diversion, the end of
 * the flight and a restart. Only a settled position, a heard flight or the
 * staff's report ends them (rule 11).
 *
 * A company could close each pad by invented diversions (rule 8). So claims
 * beyond FLEET_UNHEARD_PADS are `extra`: they last while the landing is due.
 * A flight that a port has seen leave keeps its last one.
 */
#include <perch/client.h>

#include "fleet_common.h"

void presumed_add(
	const struct fleet *fleet, struct vehicle *vehicle, unsigned pads)
{
	pads &= ~vehicle->stood;
	vehicle->extra &= vehicle->presumed;
	vehicle->presumed |= pads;
	vehicle->claims |= pads;
	if (pads == 0)
		return;
	vehicle->presumed_at = fleet->now;
	vehicle->has_other_mode = false;
}

/* True if an aircraft that was seen to land may have left again unheard. One
 * that has come down on a pad here has arrived, also if the staff have carried
 * it away since (fleet_vacated resets `has_flown`). */
static bool may_fly_on(const struct fleet *fleet, const struct vehicle *vehicle)
{
	return fleet_is_silent(fleet, vehicle) && vehicle->has_flown &&
	       vehicle->place != PLACE_PAD;
}

void presumed_add_due(const struct fleet *fleet, struct vehicle *vehicle)
{
	unsigned new_pads = vehicle->due & ~vehicle->claims;
	bool is_full =
		__builtin_popcount(vehicle->presumed) >= FLEET_UNHEARD_PADS;

	if (vehicle->has_stopped && !may_fly_on(fleet, vehicle))
		return;
	presumed_add(fleet, vehicle, vehicle->due);
	if (is_full)
		vehicle->extra |= new_pads;
}

void presumed_note_due(
	struct vehicle *vehicle, const struct perch_id *id, bool is_seen)
{
	bool is_same = memcmp(id, &vehicle->due_id, sizeof(*id)) == 0;

	/* If a port saw the last due flight leave, its extra claims become
	 * lasting when another flight is due. Otherwise a new booking would end
	 * the claim on a pad where the aircraft may stand. */
	if (vehicle->is_seen && !(is_seen && is_same))
		vehicle->extra = 0;
	vehicle->due_id = *id;
	vehicle->is_seen = is_seen;
}

void presumed_end_extra(struct fleet *fleet, struct vehicle *vehicle)
{
	unsigned pads = vehicle->extra & vehicle->presumed & ~vehicle->due &
			~vehicle->stood & ~vehicle->close;

	if (vehicle->is_seen && vehicle->due == 0)
		return;
	vehicle->presumed &= ~pads;
	vehicle->claims &= ~pads;
	fleet->needs_look |= pads;
}

static bool may_be_down(const struct vehicle *vehicle)
{
	return vehicle->is_vtol && vehicle->reported == IN_AIR &&
	       !vehicle->has_other_mode;
}

unsigned presumed_below(const struct vehicle *vehicle)
{
	return may_be_down(vehicle) ? vehicle->presumed : 0;
}

void presumed_note_lift_off(const struct fleet *fleet, struct vehicle *vehicle)
{
	if (may_be_down(vehicle))
		presumed_add(fleet, vehicle, vehicle->left);
}

void presumed_end_in_air(const struct fleet *fleet, struct vehicle *vehicle)
{
	vehicle->presumed = presumed_below(vehicle);

	/* After a gap, the first report can come before the first position. */
	if (!is_tracked(fleet, vehicle))
		vehicle->presumed &= ~pads_without_position(fleet);
	else if (vehicle->altitude - vehicle->low_altitude < FLEET_LIFT_MM)
		vehicle->presumed &= pads_within_error(fleet, vehicle);
	else
		vehicle->presumed = 0;
}

void presumed_note_stay(
	const struct fleet *fleet, struct vehicle *vehicle, time_ms since)
{
	if (!fleet->was_replaced || vehicle->presumed_at != 0)
		return;

	for (size_t i = 0; i < fleet->pad_count; i++) {
		if (vehicle->stored_at[i] < since)
			vehicle->presumed &= ~set_of((int)i);
	}
}

void presumed_locate(const struct fleet *fleet, struct vehicle *vehicle)
{
	if (!is_tracked(fleet, vehicle))
		return;
	claim_standing(fleet, vehicle,
		vehicle->presumed & pads_within_error(fleet, vehicle));
	vehicle->presumed &= pads_without_position(fleet) & ~vehicle->off;
}
