/* controller/drivers/mavlink/fleet_timetable.c -- add and end claims by the
 * ledger's reservations and the staff's reports.
 */
#include <perch/client.h>
#include <string.h>

#include "fleet_common.h"

static bool is_stay(const struct perch_reservation *r)
{
	return r->state == PERCH_OCCUPIED || r->state == PERCH_OVERSTAY ||
	       (r->flags & PERCH_ON_PAD) != 0;
}

/* Claim a pad on which the ledger has had an aircraft since this time. If the
 * aircraft is switched off, or its position is off, a new computer has no other
 * sign of it, and would show the occupied pad as empty. */
static void note_stay(
	struct fleet *fleet, const char *aircraft, int pad, time_ms since)
{
	/* Ignore the stay of an aircraft that was seen to lift off since. The
	 * ledger keeps that stay while a neighbour makes the pad unknown,
	 * because no `vacated` is sent then. */
	if (pad < 0 || aircraft[0] == '\0' ||
		(since < fleet->pads[pad].lifted_at &&
			strcmp(fleet->pads[pad].departed, aircraft) == 0))
		return;

	/* Only this port can report a stay, so no stranger fills the table. */
	if (fleet_find(fleet, aircraft) == NULL)
		fleet_claim(fleet, aircraft, (size_t)pad);

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];
		bool is_over = since < vehicle->lifted_at;

		if (strcmp(vehicle->aircraft, aircraft) != 0)
			continue;
		presumed_note_stay(fleet, vehicle, since);
		if (!is_over || !has(vehicle->left & ~vehicle->stood, pad))
			vehicle->standing |= set_of(pad);
		if (!is_over && (vehicle->place != PLACE_AIR ||
					fleet_is_silent(fleet, vehicle)))
			claim_standing(fleet, vehicle, set_of(pad));
	}
}

void fleet_record(struct fleet *fleet, const struct perch_port *record)
{
	fleet->buffers_ms = record->before + record->after;
	for (size_t i = 0; i < record->pads_count; i++) {
		const struct perch_pad *pad = &record->pads[i];

		fleet->pads[i].has_elevation = pad->position_count > 0;
		fleet->pads[i].elevation_mm =
			(int64_t)(1000 * pad->position->elevation);
		fleet->pads[i].seen_empty = pad->seen_empty;
		fleet->pads[i].standing = pad->standing_count > 0
						  ? *pad->standing
						  : (struct perch_standing){0};
	}
}

void fleet_cleared(
	struct vehicle *vehicle, int pad, bool is_arrival, time_ms until)
{
	if (until <= vehicle->landing_until[pad] ||
		until <= vehicle->take_off_until[pad])
		return;
	vehicle->landing_until[pad] = is_arrival ? until : 0;
	vehicle->take_off_until[pad] = is_arrival ? 0 : until;
}

static void note_clearance(
	struct vehicle *vehicle, const struct perch_reservation *r, int pad)
{
	bool is_open = r->state == PERCH_CONFIRMED ||
		       r->state == PERCH_CLEARED ||
		       r->state == PERCH_CONTINGENT;

	/* After an unidentified landing, `until` is not a clearance's end. */
	if (pad >= 0 && is_open &&
		(r->flags & (PERCH_ON_PAD | PERCH_UNIDENTIFIED)) == 0)
		fleet_cleared(
			vehicle, pad, r->movement != PERCH_DEPARTURE, r->until);
}

/* The ledger keeps a landing for about 3 hours after `end_flight`. */
static bool is_ended(const struct perch_reservation *r)
{
	return r->movement == PERCH_ARRIVAL && (r->flags & PERCH_PRESUMED) != 0;
}

bool fleet_has_missed(
	const struct fleet *fleet, const struct perch_reservation *r, int pad)
{
	if (pad < 0 || !is_ended(r) || r->start <= fleet->missed_after)
		return false;

	time_ms ended_at = r->end + fleet->buffers_ms;
	for (int i = 0; i < (int)fleet->pad_count; i++) {
		const struct perch_standing *stay = &fleet->pads[i].stay;

		if (stay->aircraft[0] != '\0' && stay->time > ended_at &&
			(i == pad || strcmp(stay->aircraft, r->aircraft) == 0))
			return false;
	}
	return fleet->pads[pad].seen_empty <= ended_at;
}

bool fleet_may_be_seen(const struct perch_reservation *r)
{
	return (r->flags & PERCH_SEEN) != 0 || is_ended(r);
}

void fleet_confirm(struct fleet *fleet)
{
	fleet->confirmed_at = fleet->now;
}

/* A landing is missed if its end is new in a timetable during an outage. */
static void note_ended(
	struct fleet *fleet, const struct perch_reservation *list, size_t count)
{
	bool is_outage = fleet->now - fleet->confirmed_at > FLEET_OUTAGE_MS;

	fleet->missed_after = is_outage ? fleet->last_ended : INT64_MAX;
	for (size_t i = 0; i < count; i++) {
		if (is_ended(&list[i]) && list[i].start > fleet->last_ended)
			fleet->last_ended = list[i].start;
	}
}

static void find_last_stays(struct fleet *fleet,
	const struct driver_setup *setup, const struct perch_reservation *list,
	size_t count)
{
	for (size_t i = 0; i < fleet->pad_count; i++)
		fleet->pads[i].stay = fleet->pads[i].standing;

	for (size_t i = 0; i < count; i++) {
		int pad = driver_pad(setup, list[i].pad);

		if (pad < 0 || !is_stay(&list[i]) ||
			list[i].start <= fleet->pads[pad].stay.time)
			continue;

		struct perch_standing *stay = &fleet->pads[pad].stay;
		memcpy(stay->aircraft, list[i].aircraft,
			sizeof(stay->aircraft));
		stay->time = list[i].start;
	}
}

static void note_reservation(const struct fleet *fleet, struct vehicle *vehicle,
	const struct perch_reservation *r, int index)
{
	unsigned pad = set_of(index);
	bool is_asking = r->state == PERCH_CLEARED || r->asked != 0;
	bool has_begun = r->start <= fleet->now;

	note_clearance(vehicle, r, index);
	if ((r->flags & PERCH_UNREPORTED) != 0)
		vehicle->unreported |= pad;

	/* With a request to take off, the pilot says that it stands there. */
	if (r->movement == PERCH_DEPARTURE) {
		if (is_asking && has_begun && fleet->now < r->end)
			vehicle->leaving |= pad;
		return;
	}

	bool is_missed = fleet_has_missed(fleet, r, index);
	bool is_airborne = (r->flags & PERCH_AIRBORNE) != 0;
	if (!is_missed && (is_stay(r) || (!is_asking && !is_airborne)))
		return;
	vehicle->booked |= pad;

	/* The pilot reads a clearance from the ledger, also if the port could
	 * give no order for it. */
	bool may_land = r->state == PERCH_CLEARED || (is_airborne && has_begun);
	if (is_missed || (may_land && (r->flags & PERCH_DISPUTED) == 0)) {
		vehicle->due |= pad;
		presumed_note_due(vehicle, &r->id, fleet_may_be_seen(r));
	}
}

void fleet_timetable(struct fleet *fleet, const struct driver_setup *setup,
	const struct perch_reservation *list, size_t count)
{
	note_ended(fleet, list, count);
	find_last_stays(fleet, setup, list, count);
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];
		unsigned was_leaving = vehicle->leaving;

		vehicle->booked = vehicle->due = 0;
		vehicle->standing = vehicle->leaving = vehicle->unreported = 0;
		memset(vehicle->landing_until, 0,
			sizeof(vehicle->landing_until));
		memset(vehicle->take_off_until, 0,
			sizeof(vehicle->take_off_until));
		for (size_t j = 0; j < count; j++) {
			if (strcmp(list[j].aircraft, vehicle->aircraft) == 0)
				note_reservation(fleet, vehicle, &list[j],
					driver_pad(setup, list[j].pad));
		}
		vehicle->asked =
			vehicle->leaving & (vehicle->asked | ~was_leaving);
		if (vehicle->booked == 0)
			vehicle->has_stopped = false;
		presumed_end_extra(fleet, vehicle);
	}

	for (size_t i = 0; i < count; i++) {
		if (is_stay(&list[i]))
			note_stay(fleet, list[i].aircraft,
				driver_pad(setup, list[i].pad), list[i].start);
	}
	for (int pad = 0; pad < (int)fleet->pad_count; pad++) {
		const struct perch_standing *one = &fleet->pads[pad].standing;

		note_stay(fleet, one->aircraft, pad, one->time);
	}
	fleet_expect(fleet);
}

void fleet_expect(struct fleet *fleet)
{
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];

		if (!vehicle->is_listed ||
			(!fleet_is_silent(fleet, vehicle) &&
				vehicle->place != PLACE_UNKNOWN))
			continue;
		note_silence(fleet, vehicle);
		vehicle->claims |= vehicle->standing;
		presumed_add(fleet, vehicle,
			vehicle->leaving |
				set_of(cleared_to_land(fleet, vehicle)));
		presumed_add_due(fleet, vehicle);
	}
}

/* True if the aircraft has sent nothing since the staff have looked. */
static bool is_silent_since(
	const struct fleet *fleet, const struct vehicle *vehicle, time_ms at)
{
	return fleet->now - vehicle->received_at > FLEET_SILENT_MS &&
	       vehicle->received_at <= at + FLEET_SILENT_MS;
}

/* True if its position has not been on the pad since the staff have looked. */
static bool is_off_since(const struct vehicle *vehicle, int pad, time_ms at)
{
	return is_off(vehicle, pad) &&
	       vehicle->shown_at[pad] <= at + FLEET_SILENT_MS;
}

/* True if a presumed claim is older than the staff's look, and the aircraft
 * stands where no position can end that claim. */
static bool is_presumed_before(
	const struct vehicle *vehicle, int pad, time_ms at)
{
	return has(vehicle->presumed & ~vehicle->close, pad) &&
	       vehicle->reported == ON_GROUND &&
	       vehicle->presumed_at <= at + FLEET_SILENT_MS;
}

/* True if the aircraft may have come after the staff have looked. A process
 * that has just started has not heard it come, and it may be off by now. */
static bool may_be_newer(const struct fleet *fleet,
	const struct vehicle *vehicle, size_t pad, time_ms at)
{
	return vehicle->stored_at[pad] == 0 || vehicle->stored_at[pad] > at ||
	       strcmp(vehicle->aircraft, fleet->pads[pad].standing.aircraft) ==
		       0;
}

void fleet_vacated(struct fleet *fleet, size_t pad, time_ms at, bool is_old)
{
	if (!is_old)
		fleet->unusable &= ~(1u << pad);

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];
		bool is_silent = is_silent_since(fleet, vehicle, at);

		if (!is_old && vehicle->reported == ON_GROUND &&
			!has(vehicle->close, (int)pad) &&
			(vehicle->place == PLACE_ELSEWHERE
					? vehicle->near_since
					: vehicle->shown_at[pad]) <=
				at + FLEET_SILENT_MS)
			vehicle->checked |= 1u << pad;
		if (!has(vehicle->claims, (int)pad) ||
			(is_old && may_be_newer(fleet, vehicle, pad, at)) ||
			(!is_silent && !is_off_since(vehicle, (int)pad, at) &&
				!is_presumed_before(vehicle, (int)pad, at)))
			continue;

		/* People may have carried it to the pad that its position
		 * shows, or has just left. */
		if (!is_silent && vehicle->stood == 1u << pad)
			claim_standing(fleet, vehicle,
				vehicle->claims & ~vehicle->presumed &
					pads_within_error(fleet, vehicle) &
					~pads_beside(fleet, vehicle->stood));

		vehicle->asked &= ~(1u << pad);
		vehicle->claims &= ~(1u << pad);
		vehicle->stood &= ~(1u << pad);
		vehicle->presumed &= ~(1u << pad);
		vehicle->nearby &= ~(1u << pad);
		vehicle->close &= ~(1u << pad);
		vehicle->vacated |= 1u << pad;
		if (may_land_in_time(vehicle, (int)pad) &&
			vehicle->away_until < at)
			vehicle->away_until = at;

		/* A heard aircraft is down, so its booking claims nothing. */
		vehicle->has_stopped |= !is_silent;
		if (standing_pad(vehicle) == (int)pad) {
			vehicle->place =
				is_silent ? PLACE_UNKNOWN : PLACE_ELSEWHERE;
			vehicle->has_flown = false;
			fleet->pads[pad].by_air = false;
		}
	}
	fleet_expect(fleet);
}
