/* controller/drivers/mavlink/fleet_marks.c -- keep across a restart where
 * aircraft may be. The marks name serials, so the list of aircraft can change.
 */
#include <stdlib.h>

#include "fleet.h"

#include "controller/core/marks.h"

enum { RETRY_MS = 10000 };

static struct pad_mark mark_of(const struct driver_setup *setup,
	const struct vehicle *vehicle, size_t pad)
{
	return (struct pad_mark){"absent", setup->pads[pad], vehicle->aircraft};
}

void fleet_load(const struct fleet *fleet, struct vehicle *vehicle,
	const struct driver_setup *setup)
{
	for (size_t pad = 0; pad < fleet->pad_count; pad++) {
		if (marks_has(setup->data, mark_of(setup, vehicle, pad)))
			vehicle->marked |= 1u << pad;
	}
	vehicle->absent = vehicle->marked;
}

void fleet_save(struct fleet *fleet, const struct driver_setup *setup)
{
	if (llabs(fleet->now - fleet->failed_at) < RETRY_MS)
		return;

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];
		unsigned changed = vehicle->absent ^ vehicle->marked;

		if (changed == 0)
			continue;

		size_t pad = (size_t)__builtin_ctz(changed);
		if (marks_put(setup->data, mark_of(setup, vehicle, pad),
			    (vehicle->absent >> pad & 1) != 0))
			vehicle->marked ^= 1u << pad;
		else
			fleet->failed_at = fleet->now;
		return;
	}
}
