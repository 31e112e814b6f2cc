/* drivers/mavlink/fleet_clock.c -- keep the ages of reports when the
 * port's clock is set back.
 *
 * Otherwise the last reports would lie in the future: a silent aircraft would
 * count as heard, and an absent one as awaited, until the clock has caught up.
 * The times of the ledger, and those of movements that have counted, stay.
 */
#include "fleet.h"

void fleet_move_back(time_ms *time, time_ms step)
{
	if (*time != 0)
		*time = *time - step > FLEET_LONG_AGO ? *time - step
						      : FLEET_LONG_AGO;
}

static void set_vehicle_back(struct vehicle *vehicle, time_ms step)
{
	time_ms *const times[] = {&vehicle->disarmed_at,
		&vehicle->reported_since, &vehicle->air_since,
		&vehicle->reported_at, &vehicle->ground_at, &vehicle->flying_at,
		&vehicle->away_until, &vehicle->position_at,
		&vehicle->near_since, &vehicle->close_since, &vehicle->level_at,
		&vehicle->sinks_until, &vehicle->received_at};

	for (size_t i = 0; i < sizeof(times) / sizeof(times[0]); i++)
		fleet_move_back(times[i], step);
	for (size_t pad = 0; pad < PERCH_PADS_MAX; pad++) {
		fleet_move_back(&vehicle->overhead_until[pad], step);
		fleet_move_back(&vehicle->moving_since[pad], step);
		fleet_move_back(&vehicle->shown_at[pad], step);
		fleet_move_back(&vehicle->doubted_at[pad], step);
	}
}

void fleet_set_back(struct fleet *fleet, time_ms step)
{
	fleet->now -= step;
	fleet_move_back(&fleet->opened_at, step);
	for (size_t i = 0; i < fleet->pad_count; i++)
		fleet_move_back(&fleet->pads[i].doubted_at, step);
	for (size_t i = 0; i < fleet->vehicle_count; i++)
		set_vehicle_back(&fleet->vehicles[i], step);
}
