/* controller/drivers/mavlink/fleet_marks.c -- keep the claims of aircraft
 * across a restart, and across a change of their list or of a pad's position.
 */
#include <stdio.h>
#include <string.h>

#include "fleet_common.h"

static bool has_marks(const struct vehicle *vehicle)
{
	for (size_t kind = 0; kind < MARK_KINDS; kind++) {
		if (vehicle->marked.pads[kind] != 0)
			return true;
	}
	return false;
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
			!has_marks(vehicle))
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
	struct fleet *fleet, const char *aircraft, struct claim_marks marks)
{
	struct vehicle *vehicle = entry_of(fleet, aircraft);

	if (vehicle == NULL)
		return NULL;
	for (size_t kind = 0; kind < MARK_KINDS; kind++) {
		marks.pads[kind] &= ~vehicle->marked.pads[kind];
		vehicle->marked.pads[kind] |= marks.pads[kind];
	}

	/* Another controller may have seen the aircraft fly since. Then the
	 * ledger shows where it stands, and a position ends an old claim. */
	if (!fleet->was_replaced)
		vehicle->stood |= marks.pads[MARK_STOOD];
	vehicle->claims |= marks.pads[MARK_CLAIM] | vehicle->stood;
	vehicle->presumed |= marks.pads[MARK_PRESUMED] & vehicle->claims;
	vehicle->nearby |= marks.pads[MARK_NEARBY] & vehicle->claims;
	vehicle->vacated |= marks.pads[MARK_VACATED];
	if (!fleet->was_replaced && marks.pads[MARK_LIFTED] != 0) {
		vehicle->left = marks.pads[MARK_LIFTED];
		vehicle->lifted_at = marks.lifted_at;
	}
	if (marks.pads[MARK_IN_TIME] != 0)
		vehicle->flying_at = vehicle->ground_at = FLEET_LONG_AGO;

	/* The ledger may have ended that take-off, after a landing elsewhere.
	 */
	if ((marks.pads[MARK_IN_TIME] & vehicle->stood) != 0)
		vehicle->unheard_ms = fleet->now - FLEET_LONG_AGO;
	return vehicle;
}

struct vehicle *fleet_add(struct fleet *fleet, const char *aircraft, int home)
{
	struct vehicle *vehicle = entry_of(fleet, aircraft);

	if (vehicle == NULL)
		return NULL;
	if (home >= 0 && home != vehicle->home)
		vehicle->claims |=
			(1u << home) & ~vehicle->marked.pads[MARK_HOME];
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
		presumed_add(fleet, vehicle, 1u << pad);
	else
		fleet->unusable |= 1u << pad;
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

/* True if the ledger still lacks a take-off that may have been in time. Without
 * a current view, the core cannot even store its report, so the next process
 * must find that take-off again. */
static bool has_left_in_time(const struct vehicle *vehicle, int pad)
{
	return has(vehicle->unreported, pad) && vehicle->ground_at != 0 &&
	       vehicle->ground_at < vehicle->take_off_until[pad];
}

struct claim_marks fleet_marks(const struct vehicle *vehicle)
{
	struct claim_marks marks = {{[MARK_CLAIM] = vehicle->claims,
		[MARK_STOOD] = vehicle->stood,
		[MARK_PRESUMED] = vehicle->presumed,
		[MARK_NEARBY] = vehicle->nearby}};

	for (int pad = 0; pad < PERCH_PADS_MAX; pad++) {
		if (may_land_in_time(vehicle, pad) ||
			may_leave_in_time(vehicle, pad) ||
			has_left_in_time(vehicle, pad))
			marks.pads[MARK_IN_TIME] |= set_of(pad);
	}
	if (vehicle->is_listed) {
		marks.pads[MARK_VACATED] = vehicle->vacated;
		marks.pads[MARK_HOME] = set_of(vehicle->home);
		marks.pads[MARK_LIFTED] = vehicle->left & ~vehicle->stood;
		marks.lifted_at = vehicle->lifted_at;
	}
	return marks;
}
