/* controller/core/match.c -- see match.h. */
#include "match.h"

#include <string.h>

#include "contract/contract.h"
#include "query.h"

struct core_reservation *core_find_last_unreported(
	struct core *core, size_t pad, const char *aircraft)
{
	struct core_reservation *last = NULL;

	for (size_t i = 0; i < core->count; i++) {
		struct core_reservation *one = &core->reservations[i];

		if (one->pad == pad &&
			(one->ledger.flags & PERCH_UNREPORTED) != 0 &&
			core_could_be(one, aircraft) &&
			(last == NULL ||
				one->ledger.until > last->ledger.until))
			last = one;
	}
	return last;
}

/* True if this landing belongs to a round trip that has not begun. */
static bool is_later_leg(struct core *core, const struct perch_reservation *r)
{
	const struct core_reservation *half =
		r->has_pair ? core_find(core, &r->pair) : NULL;

	return half != NULL && half->ledger.nonce == 0;
}

struct core_reservation *core_find_planned(struct core *core, size_t pad,
	const char *aircraft, enum perch_movement movement)
{
	struct core_reservation *first = NULL;
	bool is_arrival = movement == PERCH_ARRIVAL;

	for (size_t i = 0; i < core->count && aircraft[0] != '\0'; i++) {
		struct core_reservation *reservation = &core->reservations[i];
		const struct perch_reservation *r = &reservation->ledger;

		if (reservation->pad != pad ||
			strcmp(r->aircraft, aircraft) != 0 ||
			(r->state != PERCH_CONFIRMED &&
				r->state != PERCH_CLEARED &&
				r->state != PERCH_CONTINGENT) ||
			(r->movement != PERCH_ANY && r->movement != movement))
			continue;
		if (is_arrival && (r->flags & PERCH_AIRBORNE) != 0)
			return reservation;
		if (is_arrival && is_later_leg(core, r))
			continue;
		/* The ledger keeps a landing whose flight was ended. */
		if (first == NULL ||
			(is_arrival && r->start <= core->now &&
				(first->ledger.flags & PERCH_PRESUMED) != 0))
			first = reservation;
	}
	return first;
}

bool core_was_announced(
	struct core *core, const struct core_reservation *landing, int64_t time)
{
	const struct perch_reservation *r = &landing->ledger;

	if (r->movement != PERCH_ARRIVAL || r->asked == 0 || r->asked > time)
		return false;
	if (r->has_pair)
		return core_may_fly(core, landing);

	const struct core_reservation *take_off = core_find_planned(
		core, landing->pad, r->aircraft, PERCH_DEPARTURE);
	return take_off == NULL || take_off->ledger.until != 0 ||
	       take_off->ledger.start >= r->start;
}

struct core_reservation *core_find_arrival(
	struct core *core, size_t pad, const char *aircraft, int64_t time)
{
	struct core_reservation *found = core_find_cleared(core, pad);

	if (found != NULL && found->ledger.movement == PERCH_ARRIVAL &&
		core_could_be(found, aircraft))
		return found;

	/* The clearance may have ended before the report. */
	for (size_t i = 0; i < core->count; i++) {
		const struct perch_reservation *r =
			&core->reservations[i].ledger;

		if (core->reservations[i].pad == pad &&
			r->movement == PERCH_ARRIVAL &&
			(r->state == PERCH_CONFIRMED ||
				r->state == PERCH_CLEARED) &&
			r->start <= time && time < r->until &&
			strcmp(r->aircraft, aircraft) == 0)
			return &core->reservations[i];
	}

	found = core_find_planned(core, pad, aircraft, PERCH_ARRIVAL);
	return found != NULL && (found->ledger.start <= time ||
					core_was_announced(core, found, time) ||
					(found->ledger.flags &
						PERCH_AIRBORNE) != 0)
		       ? found
		       : NULL;
}

struct core_reservation *core_find_cleared_departure(
	struct core *core, size_t pad, const char *aircraft)
{
	struct core_reservation *cleared = core_find_cleared(core, pad);

	return cleared != NULL && cleared->ledger.movement == PERCH_DEPARTURE &&
			       core_could_be(cleared, aircraft)
		       ? cleared
		       : core_find_last_unreported(core, pad, aircraft);
}

/* True if the aircraft can have flown again since this movement. */
static bool is_late(
	const struct core *core, const struct measured_movement *movement)
{
	return core->now >= movement->time + PAIR_FLIGHT_MS_MIN;
}

/* True if a slot for any movement seems to be the landing of a flight. */
static bool may_be_landing(
	const struct core *core, const struct perch_reservation *r)
{
	if (r->movement != PERCH_ANY)
		return false;

	for (size_t i = 0; i < core->count; i++) {
		const struct perch_reservation *other =
			&core->reservations[i].ledger;

		if (other->movement == PERCH_DEPARTURE &&
			other->start < r->start &&
			strcmp(other->aircraft, r->aircraft) == 0)
			return true;
	}
	return (r->flags & PERCH_AIRBORNE) != 0;
}

void core_date_block(struct core *core, uint64_t height, int64_t time)
{
	for (size_t pad = 0; pad < core->port.pads_count; pad++) {
		const struct journal_pad *kept = core_journal(core, pad);
		uint64_t *before = core->pads[pad].heights_before;

		for (size_t i = 0; i < kept->count; i++) {
			if (time <= kept->movements[i].time &&
				height > before[i])
				before[i] = height;
		}
	}
}

/* True if the aircraft had this reservation when it left. Before a late report,
 * it may have booked its next flight. */
static bool was_booked(const struct core *core,
	const struct core_reservation *planned,
	const struct measured_movement *take_off)
{
	const struct perch_reservation *r = &planned->ledger;
	uint64_t before = core->pads[planned->pad].heights_before[0];

	if (!is_late(core, take_off) ||
		(r->asked != 0 && r->asked <= take_off->time))
		return true;
	if (take_off->has_reservation &&
		core_same_id(&take_off->reservation, &r->id))
		return true;

	/* A later version may be from a `reassign` to this aircraft. */
	return before != 0 && r->height <= before && r->version <= 1;
}

/* True if an aircraft can have left with this reservation, without a clearance.
 */
static bool may_have_used(const struct core *core,
	const struct core_reservation *planned,
	const struct measured_movement *take_off)
{
	return planned->ledger.start < take_off->time + PAIR_FLIGHT_MS_MIN ||
	       (was_booked(core, planned, take_off) &&
		       !may_be_landing(core, &planned->ledger));
}

/* Return the reservation with which an aircraft has left, or NULL. */
static struct core_reservation *find_departure(
	struct core *core, size_t pad, const struct measured_movement *take_off)
{
	const char *aircraft = take_off->aircraft;
	struct core_reservation *found =
		core_find_cleared_departure(core, pad, aircraft);

	if (found == NULL)
		found = core_occupant(core, pad);
	if (found != NULL && core_could_be(found, aircraft))
		return found;

	found = core_find_planned(core, pad, aircraft, PERCH_DEPARTURE);
	return found != NULL && may_have_used(core, found, take_off) ? found
								     : NULL;
}

const struct core_reservation *core_find_reported(struct core *core, size_t pad)
{
	const struct core_pad *p = &core->pads[pad];
	const struct measured_movement *movement =
		core_journal(core, pad)->movements;

	if (!movement->is_arrival)
		return find_departure(core, pad, movement);
	if (core_was_occupied(p) && p->stands_since <= movement->time) {
		const struct core_reservation *found = core_find_arrival(
			core, pad, movement->aircraft, movement->time);

		/* The aircraft can have left a pad whose state is unknown. */
		if (found == NULL || found->ledger.start <= movement->time ||
			p->state.is == PAD_OCCUPIED || !is_late(core, movement))
			return found;
	}
	return movement->has_reservation
		       ? core_find(core, &movement->reservation)
		       : NULL;
}
