/* drivers/mavlink/fleet_doubt.c -- the pads on which an aircraft may
 * have come to stand without telemetry.
 *
 * A mission also lands if the port receives nothing from it. So its pad is in
 * doubt while the landing is due. When that landing moves or ends, the ledger
 * records the doubt, which therefore outlasts a restart. The ledger also limits
 * the doubts that an invented flight can leave (rule 8).
 *
 * A doubt ends when the aircraft reports from the air, or when the staff
 * report the pad empty (rule 11). The pad is then empty, and the controller's
 * `end_doubts` removes the doubt from the ledger.
 */
#include "fleet_doubt.h"

#include <perch/client.h>
#include <string.h>

#include "fleet_common.h"

void doubt_plan(struct vehicle *vehicle, unsigned pads, time_ms at)
{
	for (pads &= ~vehicle->stood; pads != 0; pads &= pads - 1) {
		int pad = __builtin_ctz(pads);

		if (!has(vehicle->doubted, pad)) {
			vehicle->planned |= set_of(pad);
			vehicle->sighted &= ~set_of(pad);
			vehicle->is_home_unchecked &= pad != vehicle->home;
			vehicle->doubted_at[pad] = at;
		}
		if (vehicle->doubted_at[pad] < at)
			vehicle->doubted_at[pad] = at;
		vehicle->doubted |= set_of(pad);
		vehicle->has_other_mode = false;
	}
}

void doubt_pads(struct vehicle *vehicle, unsigned pads, time_ms at)
{
	doubt_plan(vehicle, pads, at);
	vehicle->planned &= ~pads;
}

unsigned doubt_unchecked_home(const struct vehicle *vehicle)
{
	return vehicle->is_home_unchecked
		       ? set_of(vehicle->home) & vehicle->doubted
		       : 0;
}

/* True if an aircraft was seen to land on its way here, and has not left again.
 * After a stop in a field, it may fly on without telemetry. On a pad here it
 * has arrived, also if the staff have carried it away since (fleet_vacated
 * resets `has_flown`). */
static bool is_down(const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->has_stopped &&
	       (!fleet_is_silent(fleet, vehicle) || !vehicle->has_flown ||
		       vehicle->place == PLACE_PAD);
}

/* True if the aircraft's telemetry does not show where it is now. */
static bool is_lost(const struct fleet *fleet, const struct vehicle *vehicle)
{
	return fleet_is_silent(fleet, vehicle) ||
	       vehicle->place == PLACE_UNKNOWN;
}

void doubt_due_pads(const struct fleet *fleet, struct vehicle *vehicle)
{
	if (!is_down(fleet, vehicle))
		doubt_plan(vehicle, vehicle->due, fleet->now);
}

void fleet_expect(struct fleet *fleet)
{
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];

		if (!vehicle->is_listed || !is_lost(fleet, vehicle))
			continue;
		note_silence(fleet, vehicle);
		vehicle->claims |= vehicle->standing;
		doubt_pads(vehicle, vehicle->leaving, fleet->now);
		doubt_plan(vehicle, set_of(cleared_to_land(fleet, vehicle)),
			fleet->now);
		doubt_due_pads(fleet, vehicle);
	}
}

/* ---- the ledger's doubts ---- */

/* Return the pad's withdrawn lock of a landing, unless the staff have looked
 * since; otherwise NULL. The aircraft may have used that clearance. */
static const struct perch_lock *open_landing(const struct perch_pad *record)
{
	const struct perch_lock *lock = record->lock;

	return record->lock_count > 0 && lock->movement == PERCH_ARRIVAL &&
			       lock->withdrawn > record->seen_empty
		       ? lock
		       : NULL;
}

/* Return the time of a pad's newest doubt about this aircraft, or 0. */
static time_ms recorded_at(const struct perch_pad *record, const char *aircraft)
{
	const struct perch_lock *lock = open_landing(record);
	time_ms at = lock != NULL && strcmp(lock->aircraft, aircraft) == 0
			     ? lock->withdrawn
			     : 0;

	for (size_t i = 0; i < record->doubts_count; i++) {
		const struct perch_doubt *doubt = &record->doubts[i];

		if (strcmp(doubt->aircraft, aircraft) == 0 && at < doubt->time)
			at = doubt->time;
	}
	return at;
}

static bool is_reported(const struct perch_pad *record, const char *aircraft)
{
	for (size_t i = 0; i < record->doubts_count; i++) {
		if (record->doubts[i].reported &&
			strcmp(record->doubts[i].aircraft, aircraft) == 0)
			return true;
	}
	return false;
}

/* Each doubt counts once, when it is new. The ledger keeps a doubt while
 * another aircraft occupies the pad, and must not bring back one that telemetry
 * has ended. A pad that the aircraft claims is protected by that claim. */
void doubt_read_ledger(const struct fleet *fleet, struct vehicle *vehicle)
{
	unsigned recorded = vehicle->due, added = 0;

	vehicle->reported_pads = 0;
	for (int pad = 0; pad < (int)fleet->pad_count; pad++) {
		const struct perch_pad *record = &fleet->pads[pad].record;
		time_ms at = recorded_at(record, vehicle->aircraft);

		if (at > vehicle->recorded_at[pad] && is_lost(fleet, vehicle) &&
			!is_down(fleet, vehicle) &&
			!has(vehicle->claims, pad)) {
			doubt_pads(vehicle, set_of(pad), at);
			added |= set_of(pad);
		}
		vehicle->recorded_at[pad] = at;
		if (at != 0)
			recorded |= set_of(pad);
		if (is_reported(record, vehicle->aircraft))
			vehicle->reported_pads |= set_of(pad);
	}

	vehicle->sighted |= added & vehicle->reported_pads;
	vehicle->doubted &=
		recorded | ~vehicle->recorded | doubt_unchecked_home(vehicle) |
		(vehicle->sighted & vehicle->marked.pads[MARK_DOUBT]);
	vehicle->recorded = recorded;
}

void doubt_note_unlisted(struct fleet *fleet, int pad, const char *aircraft)
{
	if (aircraft[0] != '\0' && fleet_find(fleet, aircraft) == NULL)
		memcpy(fleet->pads[pad].unlisted, aircraft, DRIVER_NAME_SIZE);
}

void doubt_read_pad(struct fleet *fleet, int pad)
{
	struct fleet_pad *p = &fleet->pads[pad];
	const struct perch_lock *lock = open_landing(&p->record);
	time_ms at = recorded_at(&p->record, "");

	if (at > p->recorded_at && at > p->doubted_at)
		p->doubted_at = at;
	else if (at == 0 && p->recorded_at != 0)
		p->doubted_at = 0;
	p->recorded_at = at;

	p->unlisted[0] = '\0';
	p->is_unlisted_due = false;
	for (size_t i = 0; i < p->record.doubts_count; i++)
		doubt_note_unlisted(fleet, pad, p->record.doubts[i].aircraft);
	if (lock != NULL)
		doubt_note_unlisted(fleet, pad, lock->aircraft);
}

/* The next process derives two kinds again from the ledger: a planned doubt,
 * and the claim of a distant aircraft to the pad of its clearance. An aircraft
 * that reports its climb is leaving. A doubt that names no aircraft covers them
 * all. */
unsigned doubt_unrecorded(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	unsigned distant = set_of(cleared_to_land(fleet, vehicle)) &
			   ~vehicle->stood & ~pads_within_error(fleet, vehicle);
	bool is_leaving = vehicle->place == PLACE_AIR &&
			  vehicle->reported == TAKEOFF &&
			  !fleet_is_silent(fleet, vehicle);
	unsigned pads = (is_leaving ? 0 : vehicle->claims & ~distant) |
			(vehicle->doubted & vehicle->sighted);

	for (int pad = 0; pad < (int)fleet->pad_count; pad++) {
		if (vehicle->recorded_at[pad] == 0)
			pads |= vehicle->doubted & ~vehicle->planned &
				set_of(pad);
	}
	pads &= ~vehicle->standing & ~vehicle->reported_pads;

	for (int pad = 0; pad < (int)fleet->pad_count; pad++) {
		if (fleet->pads[pad].recorded_at != 0)
			pads &= ~set_of(pad);
	}
	return pads;
}

unsigned fleet_unrecorded(const struct fleet *fleet)
{
	unsigned pads = 0;

	for (int pad = 0; pad < (int)fleet->pad_count; pad++) {
		if (fleet->pads[pad].doubted_at != 0 &&
			fleet->pads[pad].recorded_at == 0)
			pads |= set_of(pad);
	}
	return pads;
}

/* ---- telemetry that ends a doubt ---- */

static bool may_be_down(const struct vehicle *vehicle)
{
	return vehicle->is_vtol && vehicle->reported == IN_AIR &&
	       !vehicle->has_other_mode;
}

unsigned doubt_below(const struct vehicle *vehicle)
{
	return may_be_down(vehicle) ? vehicle->doubted : 0;
}

void doubt_note_lift_off(const struct fleet *fleet, struct vehicle *vehicle)
{
	if (may_be_down(vehicle))
		doubt_pads(vehicle, vehicle->left, fleet->now);
}

void doubt_end_in_air(const struct fleet *fleet, struct vehicle *vehicle)
{
	vehicle->doubted = doubt_below(vehicle);

	/* After a gap, the first report can come before the first position. */
	if (!is_tracked(fleet, vehicle))
		vehicle->doubted &= ~pads_without_position(fleet);
	else if (vehicle->altitude - vehicle->low_altitude < FLEET_LIFT_MM)
		vehicle->doubted &= pads_within_error(fleet, vehicle);
	else
		vehicle->doubted = 0;
}

/* A position on the ground may have any error, so it ends only the doubts that
 * come from a plan: a landing that is still due, or the home pad. */
void doubt_locate(const struct fleet *fleet, struct vehicle *vehicle)
{
	if (!is_tracked(fleet, vehicle))
		return;
	claim_standing(fleet, vehicle,
		vehicle->doubted & pads_within_error(fleet, vehicle));
	vehicle->doubted &= ~(vehicle->planned & vehicle->off);
}
