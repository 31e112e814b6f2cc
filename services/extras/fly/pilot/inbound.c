/* fly/pilot/inbound.c -- move the landing of a flight that began in a field.
 *
 * No port has seen its take-off, so the ledger does not have it in the air. A
 * request does not let its window begin early, so the pilot amends it.
 * It pays for that only in the air.
 */
#include "internal.h"

static time_ms soonest_at(const struct pilot *pilot, const struct site *site)
{
	return pilot->now + PILOT_SOON_MS + pilot->latency_ms + site->lead_ms;
}

/* The end stays if a next flight follows it. */
bool pilot_advance_inbound(
	struct pilot *pilot, const struct site *site, time_ms in_ms)
{
	const struct perch_reservation *r =
		&pilot->flight.legs[LEG_LANDING].reservation;
	time_ms ahead = r->start - soonest_at(pilot, site) - in_ms;

	if (ahead <= PILOT_AGAIN_MS)
		return false;
	if (!pilot_may_change(pilot))
		return true;

	struct perch_amend amend = {&r->id, r->version, r->pad,
		r->start - ahead,
		r->end - (pilot->booked_count > 1 ? 0 : ahead)};
	pilot->change.may_pay = pilot->flight.was_in_air;
	if (perch_tx_amend(pilot_empty(&pilot->change_tx), &amend) == PERCH_OK)
		pilot_try(pilot, NULL);
	return true;
}

bool pilot_serve_inbound(struct pilot *pilot)
{
	const struct perch_reservation *r =
		&pilot->flight.legs[LEG_LANDING].reservation;
	const struct site *site = pilot->flight.goal.site;

	if (r->has_pair || (r->flags & PERCH_AIRBORNE) != 0)
		return false;
	return pilot->flight.traffic.occupants.count == 0 &&
	       pilot_advance_inbound(pilot, site, 0);
}
