/* controller/drivers/mavlink/fleet_marks.c -- keep the claims of aircraft
 * across a restart, and across a change of their list or of a pad's position.
 */
#include <stdio.h>
#include <string.h>

#include "fleet_common.h"

_Static_assert(MARK_KINDS <= 64 / PERCH_PADS_MAX, "marks have 64 bits");

static uint64_t to_marks(enum claim_mark kind, unsigned pads)
{
	return (uint64_t)pads << kind * PERCH_PADS_MAX;
}

static unsigned to_pads(enum claim_mark kind, uint64_t marks)
{
	return (marks >> kind * PERCH_PADS_MAX) & ((1u << PERCH_PADS_MAX) - 1);
}

/* Return the aircraft's entry, which may be new. NULL: there is no room. */
static struct vehicle *entry_of(struct fleet *fleet, const char *aircraft)
{
	struct vehicle *unused = NULL;

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];

		if (strcmp(vehicle->aircraft, aircraft) == 0)
			return vehicle;
		if (!vehicle->is_listed && vehicle->claims == 0 &&
			vehicle->marked == 0)
			unused = vehicle;
	}

	if (unused == NULL && fleet->vehicle_count < FLEET_VEHICLES_MAX)
		unused = &fleet->vehicles[fleet->vehicle_count++];
	if (unused == NULL)
		return NULL;

	*unused = (struct vehicle){.home = -1};
	snprintf(unused->aircraft, sizeof(unused->aircraft), "%s", aircraft);
	return unused;
}

struct vehicle *fleet_restore(
	struct fleet *fleet, const char *aircraft, uint64_t marks)
{
	struct vehicle *vehicle = entry_of(fleet, aircraft);

	if (vehicle == NULL)
		return NULL;
	vehicle->claims |= to_pads(MARK_CLAIM, marks & ~vehicle->marked);
	vehicle->vacated |= to_pads(MARK_VACATED, marks & ~vehicle->marked);
	if (to_pads(MARK_IN_TIME, marks & ~vehicle->marked) != 0)
		vehicle->flying_at = vehicle->ground_at = FLEET_LONG_AGO;
	vehicle->marked |= marks;
	return vehicle;
}

struct vehicle *fleet_add(struct fleet *fleet, const char *aircraft, int home)
{
	struct vehicle *vehicle = entry_of(fleet, aircraft);

	if (vehicle == NULL)
		return NULL;
	if (home >= 0 && home != vehicle->home)
		vehicle->claims |=
			(1u << home) & ~to_pads(MARK_HOME, vehicle->marked);
	vehicle->home = home;
	vehicle->is_listed = true;
	return vehicle;
}

void fleet_remove(struct vehicle *vehicle)
{
	vehicle->is_listed = false;
}

void fleet_claim(struct fleet *fleet, const char *aircraft, size_t pad)
{
	struct vehicle *vehicle = entry_of(fleet, aircraft);

	if (vehicle != NULL)
		vehicle->claims |= 1u << pad;
}

void fleet_move_pad(struct fleet *fleet, size_t pad, struct position position)
{
	fleet->pads[pad].position = position;
	fleet->pads[pad].has_position = position_is_valid(position);

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];

		if (vehicle->position_at != 0)
			vehicle->claims |= set_of((int)pad) &
					   pads_within(fleet, vehicle->position,
						   fleet->radius);
	}
}

uint64_t fleet_marks(const struct vehicle *vehicle)
{
	uint64_t marks = to_marks(MARK_CLAIM, vehicle->claims);

	for (int pad = 0; pad < PERCH_PADS_MAX; pad++) {
		if (may_land_in_time(vehicle, pad) ||
			may_leave_in_time(vehicle, pad))
			marks |= to_marks(MARK_IN_TIME, set_of(pad));
	}
	if (vehicle->is_listed)
		marks |= to_marks(MARK_VACATED, vehicle->vacated) |
			 to_marks(MARK_HOME,
				 vehicle->home < 0 ? 0 : 1u << vehicle->home);
	return marks;
}
