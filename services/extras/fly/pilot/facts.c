/* fly/pilot/facts.c -- plain facts that several parts of the pilot need. */
#include "internal.h"

#include <string.h>

#include "contract/contract.h"
#include "monitor/describe.h"
#include "plan/stop.h"

struct pilot_entry *pilot_entry(struct pilot *pilot, const struct perch_id *id)
{
	for (size_t i = 0; i < pilot->entry_count; i++) {
		if (history_same_id(&pilot->entries[i].reservation.id, id))
			return &pilot->entries[i];
	}
	return NULL;
}

bool pilot_is_own(struct pilot *pilot, const struct perch_id *id)
{
	static const struct perch_id none;
	const struct pilot_entry *entry = pilot_entry(pilot, id);
	const struct perch_id *ids = pilot->settings.bookings->ids;
	struct key wallet;
	struct id tx;

	if (entry != NULL)
		return entry->is_own;

	memcpy(&wallet, &pilot->settings.key, sizeof(wallet));
	for (size_t i = 0;
		i < PILOT_BOOKINGS_MAX && !history_same_id(&ids[i], &none);
		i++) {
		memcpy(&tx, &ids[i], sizeof(tx));
		for (size_t op = 0; op < PILOT_BOOKING_OPS_MAX; op++) {
			struct id made = reservation_id_of(&wallet, &tx, op);

			if (memcmp(&made, id, sizeof(made)) == 0)
				return true;
		}
	}
	return false;
}

time_ms pilot_departure(const struct pilot *pilot)
{
	const struct pilot_settings *settings = &pilot->settings;
	time_ms depart = settings->depart_at != 0
				 ? settings->depart_at
				 : pilot->now + settings->depart_in_ms;

	return depart > pilot->now ? depart : pilot->now;
}

/* An autopilot can be set to continue its mission in a failsafe. */
bool pilot_is_breaking_off(const struct pilot *pilot)
{
	const struct aircraft_status *aircraft = &pilot->aircraft;

	return aircraft->mode == FLIGHT_RETURNING ||
	       (aircraft->is_failsafe && (aircraft->mode != FLIGHT_MISSION ||
						 !aircraft->is_armed));
}

bool leg_is_unknown(const struct pilot_leg *leg)
{
	return leg->cursor.height > 0 && leg->reservation.state == 0;
}

bool leg_is_over(const struct pilot_leg *leg)
{
	return leg->reservation.state >= PERCH_RELEASED ||
	       leg_is_unknown(leg) || describe_is_ended(&leg->reservation) ||
	       stop_is_vacated(&leg->reservation);
}
