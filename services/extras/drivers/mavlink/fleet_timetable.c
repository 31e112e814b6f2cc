/* drivers/mavlink/fleet_timetable.c -- add and end claims by the
 * ledger's reservations and the staff's reports.
 */
#include <perch/client.h>
#include <string.h>

#include "base/check.h"
#include "fleet_common.h"
#include "fleet_doubt.h"

enum { SOON_MS = 3 * 3600000 }; /* longer than a flight to this port */

static bool is_stay(const struct perch_reservation *r)
{
	return r->state == PERCH_OCCUPIED || r->state == PERCH_OVERSTAY ||
	       (r->flags & PERCH_ON_PAD) != 0;
}

/* Claim a pad on which the ledger has had an aircraft since this time. If the
 * aircraft is switched off, or its position is off, a new process has no other
 * sign of it, and would show the occupied pad as empty. */
static void note_stay(
	struct fleet *fleet, const char *aircraft, int pad, time_ms since)
{
	/* Ignore the stay of an aircraft that was seen to lift off since. */
	if (aircraft[0] == '\0' ||
		(since < fleet->pads[pad].lifted_at &&
			strcmp(fleet->pads[pad].departed, aircraft) == 0))
		return;

	doubt_note_unlisted(fleet, pad, aircraft);
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];
		bool is_over = since < vehicle->lifted_at;

		if (strcmp(vehicle->aircraft, aircraft) != 0)
			continue;
		if (!is_over || !has(vehicle->left & ~vehicle->stood, pad))
			vehicle->standing |= set_of(pad);
		if (!is_over && (vehicle->place != PLACE_AIR ||
					fleet_is_silent(fleet, vehicle)))
			claim_standing(fleet, vehicle, set_of(pad));
	}
}

/* True if `departed` has ended the pad's record of a standing aircraft. The
 * stay itself lasts until `vacated`, which is not sent while a neighbour makes
 * the pad unknown. */
static bool has_departed(const struct perch_pad *record)
{
	return record->standing_count == 0 && record->reports > 0;
}

void fleet_record(struct fleet *fleet, const struct perch_port *record)
{
	for (size_t i = 0; i < record->pads_count; i++) {
		const struct perch_pad *pad = &record->pads[i];

		fleet->pads[i].has_elevation = pad->position_count > 0;
		fleet->pads[i].elevation_mm =
			(int64_t)(1000 * pad->position->elevation);
		fleet->pads[i].record = *pad;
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

/* True if the aircraft may have landed with this reservation by now. The pilot
 * reads a clearance from the ledger, also if the port could give no order. */
static bool is_due(const struct fleet *fleet, const struct perch_reservation *r)
{
	return r->movement != PERCH_DEPARTURE && !is_stay(r) &&
	       (r->flags & PERCH_DISPUTED) == 0 &&
	       (r->state == PERCH_CLEARED ||
		       ((r->flags & PERCH_AIRBORNE) != 0 &&
			       r->start <= fleet->now));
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

	if (!is_stay(r) && (is_asking || (r->flags & PERCH_AIRBORNE) != 0))
		vehicle->booked |= pad;
	if (is_due(fleet, r))
		vehicle->due |= pad;
}

/* Only the ledger shows where an aircraft is that has not reported to this
 * process, so its claims end with the ledger's stays. */
static void follow_ledger(struct vehicle *vehicle)
{
	vehicle->vacated |= vehicle->standing;
	vehicle->stood &= ~vehicle->standing;
	vehicle->claims &= ~vehicle->standing;
}

static void read_reservations(const struct fleet *fleet,
	struct vehicle *vehicle, const struct driver_setup *setup,
	const struct perch_reservation *list, size_t count)
{
	unsigned was_leaving = vehicle->leaving;

	vehicle->booked = vehicle->due = 0;
	vehicle->leaving = vehicle->unreported = 0;
	memset(vehicle->landing_until, 0, sizeof(vehicle->landing_until));
	memset(vehicle->take_off_until, 0, sizeof(vehicle->take_off_until));
	for (size_t i = 0; i < count; i++) {
		if (strcmp(list[i].aircraft, vehicle->aircraft) == 0)
			note_reservation(fleet, vehicle, &list[i],
				driver_pad(setup, list[i].pad));
	}
	vehicle->asked = vehicle->leaving & (vehicle->asked | ~was_leaving);
}

/* Note a reservation whose aircraft is unlisted, or silent, as it is with a
 * wrong key. A booking alone closes no pad, because anybody can book. The
 * staff's report covers an unlisted aircraft only after its window, because it
 * could still come before then. */
static void note_unheard(
	struct fleet *fleet, const struct perch_reservation *r, int pad)
{
	const struct vehicle *vehicle = fleet_find(fleet, r->aircraft);

	if (r->start < fleet->now + SOON_MS &&
		(vehicle == NULL || fleet_is_silent(fleet, vehicle)))
		fleet->expects_unheard = true;

	if (vehicle == NULL && is_due(fleet, r) &&
		fleet->pads[pad].record.seen_empty < r->end) {
		doubt_note_unlisted(fleet, pad, r->aircraft);
		fleet->pads[pad].is_unlisted_due = true;
	}
}

void fleet_timetable(struct fleet *fleet, const struct driver_setup *setup,
	const struct perch_reservation *list, size_t count)
{
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];

		read_reservations(fleet, vehicle, setup, list, count);
		doubt_read_ledger(fleet, vehicle);
		if (vehicle->reported_at == 0)
			follow_ledger(vehicle);
		if (vehicle->booked == 0)
			vehicle->has_stopped = false;
		vehicle->standing = 0;
	}

	for (int pad = 0; pad < (int)fleet->pad_count; pad++) {
		const struct perch_pad *record = &fleet->pads[pad].record;

		doubt_read_pad(fleet, pad);
		if (record->standing_count > 0)
			note_stay(fleet, record->standing->aircraft, pad,
				record->standing->time);
	}

	fleet->expects_unheard = false;
	for (size_t i = 0; i < count; i++) {
		const struct perch_reservation *r = &list[i];
		int pad = driver_pad(setup, r->pad);

		if (pad < 0 || r->aircraft[0] == '\0')
			continue;
		if (is_stay(r) && !has_departed(&fleet->pads[pad].record))
			note_stay(fleet, r->aircraft, pad, r->start);
		note_unheard(fleet, r, pad);
	}
	fleet_expect(fleet);
}

/* ---- the staff's reports ---- */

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

void fleet_vacated(struct fleet *fleet, size_t pad, time_ms at)
{
	CHECK(pad < PERCH_PADS_MAX);
	fleet->pads[pad].vacated_at = at;
	if (fleet->pads[pad].doubted_at <= at)
		fleet->pads[pad].doubted_at = 0;

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];
		bool is_silent = is_silent_since(fleet, vehicle, at);

		if (has(vehicle->doubted, (int)pad) &&
			vehicle->doubted_at[pad] <= at) {
			vehicle->doubted &= ~(1u << pad);
			vehicle->vacated |= 1u << pad;
		}
		if (vehicle->reported == ON_GROUND &&
			vehicle->reported_since <= at + FLEET_SILENT_MS &&
			!has(vehicle->close, (int)pad) &&
			(vehicle->place == PLACE_ELSEWHERE
					? vehicle->near_since
					: vehicle->shown_at[pad]) <=
				at + FLEET_SILENT_MS)
			vehicle->checked |= 1u << pad;
		if (!has(vehicle->claims, (int)pad) ||
			(vehicle->reported_at == 0 &&
				has(vehicle->standing, (int)pad)) ||
			(!is_silent && !is_off_since(vehicle, (int)pad, at)))
			continue;

		/* People may have carried it to the pad that its position
		 * shows, or has just left. */
		if (!is_silent && vehicle->stood == 1u << pad)
			claim_standing(fleet, vehicle,
				vehicle->claims &
					pads_within_error(fleet, vehicle) &
					~pads_beside(fleet, vehicle->stood));

		vehicle->asked &= ~(1u << pad);
		vehicle->claims &= ~(1u << pad);
		vehicle->stood &= ~(1u << pad);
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
