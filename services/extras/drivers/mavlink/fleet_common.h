/* drivers/mavlink/fleet_common.h -- small functions that the files
 * behind fleet.h share. No other file includes this one.
 */
#ifndef PERCH_DRIVERS_MAVLINK_FLEET_COMMON_H
#define PERCH_DRIVERS_MAVLINK_FLEET_COMMON_H

#include <string.h>

#include "fleet.h"

/* Return the set of one pad, or the empty set for -1. */
static inline unsigned set_of(int pad)
{
	return pad < 0 ? 0 : 1u << pad;
}

static inline bool has(unsigned set, int pad)
{
	return (set & set_of(pad)) != 0;
}

/* Narrow a set down, unless that leaves nothing. */
static inline unsigned prefer(unsigned set, unsigned preferred)
{
	return (set & preferred) != 0 ? set & preferred : set;
}

static inline unsigned pads_within(
	const struct fleet *fleet, struct position position, double metres)
{
	unsigned set = 0;

	for (size_t i = 0; i < fleet->pad_count; i++) {
		if (fleet->pads[i].has_position &&
			position_distance(fleet->pads[i].position, position) <=
				metres)
			set |= 1u << i;
	}
	return set;
}

static inline unsigned pads_without_position(const struct fleet *fleet)
{
	unsigned set = 0;

	for (size_t i = 0; i < fleet->pad_count; i++) {
		if (!fleet->pads[i].has_position)
			set |= 1u << i;
	}
	return set;
}

/* Return the pads that an aircraft on one of these pads always claims. */
static inline unsigned pads_beside(const struct fleet *fleet, unsigned pads)
{
	unsigned set = 0;

	for (; pads != 0; pads &= pads - 1) {
		const struct fleet_pad *pad = &fleet->pads[__builtin_ctz(pads)];

		if (pad->has_position)
			set |= pads_within(fleet, pad->position, fleet->radius);
	}
	return set;
}

static inline unsigned pads_within_error(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	return pads_within(
		fleet, vehicle->position, fleet->radius + FLEET_ERROR_M);
}

/* Return the pads on which an aircraft may stand although its position is on no
 * pad. People may have put it there while that position was wrong. */
static inline unsigned pads_maybe_below(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	if (vehicle->place != PLACE_ELSEWHERE || vehicle->position_at == 0)
		return 0;
	return pads_within_error(fleet, vehicle) & ~vehicle->checked;
}

static inline int cleared_to_land(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	for (size_t i = 0; i < fleet->pad_count; i++) {
		const struct fleet_pad *pad = &fleet->pads[i];

		if (pad->is_cleared && pad->movement.is_arrival &&
			strcmp(pad->movement.aircraft, vehicle->aircraft) == 0)
			return (int)i;
	}
	return -1;
}

/* True if nothing shows that a flight misses its last clearance for this pad.
 */
static inline bool may_land_in_time(const struct vehicle *vehicle, int pad)
{
	return pad >= 0 && vehicle->flying_at != 0 &&
	       vehicle->away_until < vehicle->landing_until[pad];
}

/* True if the aircraft was last heard on the ground, before its clearance to
 * leave this pad ended. */
static inline bool may_leave_in_time(const struct vehicle *vehicle, int pad)
{
	return vehicle->ground_at != 0 && vehicle->place != PLACE_AIR &&
	       vehicle->ground_at < vehicle->take_off_until[pad];
}

/* Return all pads on which the aircraft may be. */
static inline unsigned possible_pads(const struct vehicle *vehicle)
{
	return vehicle->claims | vehicle->doubted;
}

static inline int standing_pad(const struct vehicle *vehicle)
{
	return vehicle->place == PLACE_PAD ? vehicle->pad : -1;
}

/* True if the aircraft may stand on this pad, although its position does not
 * say so. */
static inline bool is_off(const struct vehicle *vehicle, int pad)
{
	return has(vehicle->stood & vehicle->off, pad);
}

/* Record that only a flight or the staff end the claims to these pads. */
static inline void claim_standing(
	const struct fleet *fleet, struct vehicle *vehicle, unsigned pads)
{
	for (unsigned set = pads & ~vehicle->stood; set != 0; set &= set - 1)
		vehicle->shown_at[__builtin_ctz(set)] = fleet->now;
	vehicle->doubted &= ~pads;
	vehicle->stood |= pads;
	vehicle->claims |= pads;
}

/* Record for how long a silent aircraft may have flown on its clearance
 * (has_flown_unheard). If this process has never heard the aircraft, only the
 * ledger's unreported take-off shows that clearance. Skip an aircraft whose
 * position was off before the silence: a far position afterwards would show no
 * flight. */
static inline void note_silence(
	const struct fleet *fleet, struct vehicle *vehicle)
{
	for (int pad = 0; pad < (int)fleet->pad_count; pad++) {
		bool may_have_left = may_leave_in_time(vehicle, pad) ||
				     (vehicle->reported_at == 0 &&
					     has(vehicle->unreported, pad));

		if (may_have_left && has(vehicle->stood & ~vehicle->off, pad) &&
			fleet_is_silent(fleet, vehicle) &&
			vehicle->unheard_ms < fleet->now - vehicle->ground_at)
			vehicle->unheard_ms = fleet->now - vehicle->ground_at;
	}
}

/* True if positions show on which pad an aircraft is. An old position does not:
 * it may have lost its satellites before it landed. */
static inline bool is_located(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->position_at != 0 &&
	       fleet->now - vehicle->position_at <= FLEET_POSITION_MS &&
	       fleet_has_positions(fleet);
}

/* True if positions are still coming. Only then do they end a claim. */
static inline bool is_tracked(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	return is_located(fleet, vehicle) &&
	       fleet->now - vehicle->position_at <= FLEET_SILENT_MS;
}

/* True if the last positions agree for long enough. */
static inline bool is_settled(const struct vehicle *vehicle)
{
	return vehicle->position_at - vehicle->near_since >= FLEET_SETTLE_MS;
}

/* An old heartbeat proves nothing: the later ones may be lost. */
static inline bool is_disarmed(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->disarmed_at != 0 &&
	       fleet->now - vehicle->disarmed_at <= FLEET_SILENT_MS;
}

/* True if positions show whether an aircraft is above this pad. */
static inline bool is_tracked_at(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	return is_tracked(fleet, vehicle) && fleet->pads[pad].has_position;
}

/* A descent by hand reports IN_AIR. It counts only a little longer than the
 * aircraft sinks, because the aircraft may have come down to wait. */
static inline bool sinks_above(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	return fleet->now < vehicle->sinks_until &&
	       vehicle->place == PLACE_AIR && has(vehicle->close, pad);
}

static inline bool is_overhead(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	return fleet->now < vehicle->overhead_until[pad] ||
	       sinks_above(fleet, vehicle, pad);
}

/* A descent can outlast its clearance. */
static inline int landing_pad(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->is_descending ? vehicle->descent_pad
				      : cleared_to_land(fleet, vehicle);
}

/* Return the pads on which the aircraft can be by its position. If no pad is
 * within the radius, those are the pads within twice the radius, and the pads
 * without a position. */
static inline unsigned fitting_pads(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	if (vehicle->close != 0)
		return vehicle->close;
	return pads_within(fleet, vehicle->position, 2 * fleet->radius) |
	       pads_without_position(fleet);
}

/* True if a silence between two reports began before a clearance ended. */
static inline bool is_cleared_gap(time_ms before, time_ms after, time_ms until)
{
	return before != 0 && after - before > FLEET_SILENT_MS &&
	       before < until;
}

/* Return the time of a movement between two reports. If a silence has outlasted
 * the clearance, nothing shows that the aircraft was late. */
static inline time_ms moved_at(time_ms before, time_ms after, time_ms until)
{
	return is_cleared_gap(before, after, until) && after >= until
		       ? until - 1
		       : after;
}

static inline void begin_flight(struct vehicle *vehicle, time_ms at)
{
	vehicle->lifted_at = at;
	vehicle->left = vehicle->stood | vehicle->nearby;
	vehicle->stood = vehicle->nearby = 0;
	vehicle->unheard_ms = 0;
}

static inline bool is_airborne(enum landed landed)
{
	return landed != UNDEFINED && landed != ON_GROUND;
}

/* ---- fleet_ground.c ---- */

int ground_pad_at(const struct fleet *fleet, const struct vehicle *vehicle);
unsigned ground_doubtful_pads(
	const struct fleet *fleet, const struct vehicle *vehicle);
void ground_place(struct fleet *fleet, struct vehicle *vehicle);

/* ---- fleet_overhead.c ---- */

void overhead_note(const struct fleet *fleet, struct vehicle *vehicle);

#endif
