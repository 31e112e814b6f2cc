/* drivers/mavlink/fleet_marks.c -- keep what the ledger lacks across
 * a restart, and keep the claims of aircraft across a change of their list or
 * of a pad's position.
 */
#include <stdio.h>
#include <string.h>

#include "fleet_common.h"
#include "fleet_doubt.h"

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
		if (!vehicle->is_listed && possible_pads(vehicle) == 0 &&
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

void fleet_restore(struct fleet *fleet, const char *aircraft,
	enum disk_mark kind, size_t pad, time_ms at)
{
	struct vehicle *vehicle =
		aircraft[0] != '\0' ? entry_of(fleet, aircraft) : NULL;

	if (vehicle == NULL) {
		if (kind == MARK_DOUBT)
			fleet->pads[pad].doubted_at = at;
		return;
	}

	if (has(vehicle->marked.pads[kind], (int)pad))
		return;
	vehicle->marked.pads[kind] |= 1u << pad;
	if (kind == MARK_DOUBT) {
		doubt_pads(vehicle, 1u << pad, at);
		vehicle->sighted |= 1u << pad;
	}
	if (kind == MARK_IN_TIME)
		vehicle->flying_at = vehicle->ground_at = FLEET_LONG_AGO;
}

struct vehicle *fleet_add(struct fleet *fleet, const char *aircraft, int home)
{
	struct vehicle *vehicle = entry_of(fleet, aircraft);

	if (vehicle == NULL)
		return NULL;
	if (home != vehicle->home) {
		unsigned pad = set_of(home) & ~vehicle->marked.pads[MARK_HOME];

		doubt_plan(vehicle, pad, fleet->now);
		vehicle->is_home_unchecked = pad != 0;
	}
	vehicle->home = home;
	vehicle->is_listed = true;
	return vehicle;
}

void fleet_remove(struct vehicle *vehicle)
{
	vehicle->is_listed = false;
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

struct vehicle_marks fleet_marks(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	struct vehicle_marks marks = {{
		[MARK_DOUBT] = doubt_unrecorded(fleet, vehicle),
		[MARK_HOME] = vehicle->is_listed
				      ? set_of(vehicle->home) &
						~doubt_unchecked_home(vehicle)
				      : 0,
	}};

	for (int pad = 0; pad < PERCH_PADS_MAX; pad++) {
		if (may_land_in_time(vehicle, pad) ||
			may_leave_in_time(vehicle, pad) ||
			has_left_in_time(vehicle, pad))
			marks.pads[MARK_IN_TIME] |= set_of(pad);
	}
	return marks;
}
