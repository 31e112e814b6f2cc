/* drivers/mavlink/fleet.c -- derive the place and the claims of an
 * aircraft from its reports. See fleet.h.
 */
#include "fleet.h"

#include <stdlib.h>
#include <string.h>

#include "fleet_common.h"
#include "fleet_doubt.h"

/* Return the end of its take-off's clearance, or 0. After a restart, the
 * timetable can be older than the order. */
static time_ms take_off_until(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	const struct fleet_pad *p = &fleet->pads[pad];

	if (vehicle->take_off_until[pad] == 0 && !vehicle->has_flown &&
		strcmp(p->movement.aircraft, vehicle->aircraft) == 0)
		return p->resumed_until;
	return vehicle->take_off_until[pad];
}

/* Return when the aircraft has lifted off from this pad. After a silence, that
 * is usually taken to be within its clearance. But an aircraft that still
 * climbs above the pad FLEET_CLIMB_MS after the clearance's end has really left
 * late. */
static time_ms lift_off_time(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	time_ms until = take_off_until(fleet, vehicle, pad);
	bool is_climbing =
		vehicle->reported == TAKEOFF && has(vehicle->close, pad);

	if (is_climbing && vehicle->air_since >= until + FLEET_CLIMB_MS)
		return vehicle->air_since;
	return moved_at(vehicle->ground_at, vehicle->air_since, until);
}

/* Record a report from a flight, and how soon that can reach a pad. */
static void note_flight(const struct fleet *fleet, struct vehicle *vehicle)
{
	double least = 0;

	for (size_t i = 0; i < fleet->pad_count; i++) {
		double metres = 0;

		if (is_tracked_at(fleet, vehicle, (int)i))
			metres = position_distance(
				fleet->pads[i].position, vehicle->position);
		if (i == 0 || metres < least)
			least = metres;
	}
	vehicle->flying_at = fleet->now;
	vehicle->lands_elsewhere =
		vehicle->reported == LANDING && least > FLEET_DRIFT_M;
	if (is_tracked(fleet, vehicle) || vehicle->reported != LANDING)
		vehicle->misses_pads = vehicle->reported == LANDING &&
				       least > 2 * fleet->radius;
	vehicle->away_until =
		fleet->now + (time_ms)(1000 * least / FLEET_SPEED_M_S);
}

static void set_departed(
	struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	struct fleet_pad *p = &fleet->pads[pad];

	p->by_air = true;
	p->lifted_at = lift_off_time(fleet, vehicle, pad);
	memcpy(p->departed, vehicle->aircraft, sizeof(p->departed));
}

/* True if its last report from the ground cannot have come from this pad. */
static bool stood_elsewhere(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	double seconds = (double)(fleet->now - vehicle->ground_at) / 1000;

	return is_tracked_at(fleet, vehicle, pad) &&
	       position_distance(fleet->pads[pad].position, vehicle->position) >
		       FLEET_SPEED_M_S * seconds;
}

/* Record the take-off of an aircraft that is in the air, and whose place was
 * unknown after a restart or the staff's report. If it was cleared to take off,
 * it has done so. Without an earlier process's order, nothing shows that it has
 * missed the clearance, so the take-off counts as in time. */
static void find_take_off(struct fleet *fleet, struct vehicle *vehicle)
{
	bool is_new = vehicle->landed == UNDEFINED && !vehicle->has_flown;
	unsigned cleared = vehicle->unreported &
			   (possible_pads(vehicle) | vehicle->vacated);

	for (int i = 0; i < (int)fleet->pad_count; i++) {
		const struct movement *order = &fleet->pads[i].movement;
		bool is_ordered =
			is_new && !order->is_arrival &&
			strcmp(order->aircraft, vehicle->aircraft) == 0;

		/* After a later clearance to land, the core reports the
		 * take-off with that landing. */
		if (!is_ordered &&
			(!has(cleared, i) || vehicle->landing_until[i] != 0))
			continue;
		if ((!is_ordered && vehicle->ground_at == 0) ||
			stood_elsewhere(fleet, vehicle, i))
			vehicle->ground_at = FLEET_LONG_AGO;

		/* A pad shows only one take-off. If the next aircraft has
		 * lifted off meanwhile, keep that take-off: without its time,
		 * it would look late. */
		if (lift_off_time(fleet, vehicle, i) >=
			fleet->pads[i].lifted_at)
			set_departed(fleet, vehicle, i);
	}
}

/* True if the aircraft has gone on sinking in its new state. A pilot who takes
 * over in the descent reports IN_AIR, but still lands. */
static bool sinks_on(const struct fleet *fleet, const struct vehicle *vehicle)
{
	return fleet->now < vehicle->sinks_until &&
	       vehicle->level_at < vehicle->reported_since;
}

/* Return the pads in `stood`, `nearby` or `sighted` from which nothing shows a
 * take-off, although the aircraft now reports from the air. Another aircraft
 * may be using its id, so it may still stand there. Or people have carried it
 * away. */
static unsigned pads_not_left(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	bool is_unbroken =
		vehicle->ground_at != 0 &&
		vehicle->air_since - vehicle->ground_at <= FLEET_SILENT_MS &&
		fleet->now - vehicle->air_since <=
			FLEET_SETTLE_MS + FLEET_SILENT_MS;
	unsigned left = vehicle->unreported;

	if (is_tracked(fleet, vehicle))
		left |= pads_within_error(fleet, vehicle) |
			(is_unbroken ? pads_without_position(fleet) : 0);
	else if (is_unbroken)
		left = ~0u;

	for (int i = 0; i < (int)fleet->pad_count; i++) {
		const struct fleet_pad *pad = &fleet->pads[i];
		bool is_ordered =
			(pad->is_cleared || pad->resumed_until != 0) &&
			!pad->movement.is_arrival && !vehicle->has_flown &&
			strcmp(pad->movement.aircraft, vehicle->aircraft) == 0;

		if (is_ordered || may_leave_in_time(vehicle, i))
			left |= set_of(i);
	}

	/* A clearance explains a flight that began during a silence, but not a
	 * lift-off that is observed far from the pad. */
	if (is_unbroken && is_tracked(fleet, vehicle))
		left &= pads_within(fleet, vehicle->ground_position,
				FLEET_DRIFT_M) |
			pads_without_position(fleet);
	return (vehicle->stood | vehicle->nearby |
		       (vehicle->sighted & vehicle->doubted)) &
	       ~left;
}

static void in_air(
	struct fleet *fleet, struct vehicle *vehicle, enum landed landed)
{
	int cleared = cleared_to_land(fleet, vehicle);
	unsigned doubted = pads_not_left(fleet, vehicle);

	/* A look since the aircraft last showed itself there covers that, even
	 * if its report is still on its way. */
	for (unsigned set = doubted; set != 0; set &= set - 1) {
		int pad = __builtin_ctz(set);
		time_ms at = has(vehicle->stood, pad) ? vehicle->shown_at[pad]
						      : fleet->now;

		if (fleet->pads[pad].doubted_at < at)
			fleet->pads[pad].doubted_at = at;
	}
	vehicle->stood &= ~doubted;
	vehicle->nearby &= ~doubted;
	vehicle->sighted = 0;
	if (has(doubted, standing_pad(vehicle))) {
		fleet->pads[vehicle->pad].by_air = false;
	} else if (vehicle->place == PLACE_PAD) {
		set_departed(fleet, vehicle, vehicle->pad);
		/* Its own clearance is used up. */
		if (strcmp(fleet->pads[vehicle->pad].movement.aircraft,
			    vehicle->aircraft) == 0)
			fleet->pads[vehicle->pad].is_cleared = false;
		vehicle->moving |= set_of(vehicle->pad);
	} else if (vehicle->landed == LANDING && landed != LANDING &&
		   cleared >= 0 && !vehicle->is_in_failsafe &&
		   fleet->pads[cleared].is_approached &&
		   !sinks_on(fleet, vehicle)) {
		fleet->pads[cleared].broken_off++;
	} else if (vehicle->place == PLACE_UNKNOWN) {
		find_take_off(fleet, vehicle);
	}
	if (vehicle->place != PLACE_AIR || vehicle->stood != 0) {
		begin_flight(vehicle, vehicle->air_since);
		doubt_note_lift_off(fleet, vehicle);
	}
	vehicle->place = PLACE_AIR;
	vehicle->has_flown = true;
}

/* Record a report. Return true if its state has lasted long enough to count. */
static bool record_report(
	const struct fleet *fleet, struct vehicle *vehicle, enum landed landed)
{
	bool is_first = vehicle->reported_at == 0;

	if (is_first || landed != vehicle->reported)
		vehicle->reported_since = fleet->now;
	if (is_first || !is_airborne(vehicle->reported))
		vehicle->air_since = fleet->now;
	if (is_airborne(landed))
		vehicle->has_stopped = false;
	if (landed == TAKEOFF || landed == ON_GROUND)
		vehicle->has_taken_off = landed == TAKEOFF;
	vehicle->reported = landed;
	vehicle->reported_at = fleet->now;
	if (landed == ON_GROUND)
		vehicle->ground_at = fleet->now;

	/* A lift-off counts whichever states in the air follow each other. */
	time_ms since = is_airborne(landed) && !is_airborne(vehicle->landed)
				? vehicle->air_since
				: vehicle->reported_since;
	return landed == vehicle->landed ||
	       fleet->now - since >= FLEET_SETTLE_MS;
}

static bool descends_elsewhere(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->is_descending &&
	       is_tracked_at(fleet, vehicle, vehicle->descent_pad) &&
	       is_settled(vehicle) &&
	       !has(pads_within_error(fleet, vehicle), vehicle->descent_pad);
}

/* Record the pad to which a cleared descent leads, because the descent can
 * outlast its clearance. Drop that pad after a silence: the aircraft may be in
 * another descent by then. */
static void note_descent(
	const struct fleet *fleet, struct vehicle *vehicle, enum landed landed)
{
	int cleared = cleared_to_land(fleet, vehicle);

	if (cleared >= 0 && (landed == LANDING || landed == ON_GROUND)) {
		vehicle->is_descending = true;
		vehicle->descent_pad = cleared;
	} else if (fleet_is_silent(fleet, vehicle) ||
		   descends_elsewhere(fleet, vehicle)) {
		vehicle->is_descending = false;
	}
}

/* Record whether the aircraft descends above the pad for which it is cleared. A
 * broken-off approach ends the order, so the end of a descent elsewhere must
 * not count as one. */
static void note_approach(struct fleet *fleet, const struct vehicle *vehicle)
{
	int pad = cleared_to_land(fleet, vehicle);

	if (pad >= 0 && vehicle->reported == LANDING)
		fleet->pads[pad].is_approached =
			!is_located(fleet, vehicle) || vehicle->near == pad;
}

/* Apply a state that has lasted long enough. */
static void count_state(
	struct fleet *fleet, struct vehicle *vehicle, enum landed landed)
{
	if (is_airborne(landed))
		in_air(fleet, vehicle, landed);
	else if (landed == ON_GROUND)
		ground_place(fleet, vehicle);
	else if (vehicle->place != PLACE_PAD)
		vehicle->place = PLACE_UNKNOWN;

	vehicle->landed = landed;
	vehicle->is_descending &= landed == LANDING;
	if (vehicle->place != PLACE_AIR || landed == IN_AIR ||
		landed == TAKEOFF)
		vehicle->descended = 0;
	else if (landed == LANDING && is_tracked(fleet, vehicle) &&
		 is_settled(vehicle))
		vehicle->descended |= set_of(vehicle->near);
}

/* Claim the pads on which an aircraft may come down or stand, if no position
 * shows that. */
static void claim_blindly(const struct fleet *fleet, struct vehicle *vehicle)
{
	int landing = landing_pad(fleet, vehicle);

	if (is_tracked(fleet, vehicle) || vehicle->place == PLACE_PAD ||
		vehicle->place == PLACE_ELSEWHERE ||
		(vehicle->reported == IN_AIR && !vehicle->is_in_failsafe))
		return;
	if (landing >= 0) {
		vehicle->claims |= set_of(landing);
		return;
	}

	if (vehicle->reported != TAKEOFF)
		doubt_due_pads(fleet, vehicle);
	vehicle->claims |=
		vehicle->standing |
		prefer(pads_without_position(fleet), set_of(vehicle->home));
	if (vehicle->place == PLACE_AIR && position_is_valid(vehicle->position))
		vehicle->claims |=
			pads_within(fleet, vehicle->position, FLEET_DRIFT_M);
}

/* True if the newest reports agree with each other and with the place. */
static bool is_certain(const struct fleet *fleet, const struct vehicle *vehicle)
{
	bool is_tracking = is_tracked(fleet, vehicle);

	if (vehicle->reported != vehicle->landed ||
		vehicle->landed == UNDEFINED ||
		(is_tracking && vehicle->position_at - vehicle->close_since <
					FLEET_SETTLE_MS))
		return false;
	if (is_airborne(vehicle->landed))
		return is_tracking || vehicle->landed == IN_AIR;
	return vehicle->place == PLACE_PAD ||
	       (vehicle->place == PLACE_ELSEWHERE && is_tracking);
}

/* Keep only the claims of the present place, and those that it leaves open. */
static void renew_claims(const struct fleet *fleet, struct vehicle *vehicle)
{
	if (vehicle->place == PLACE_AIR)
		doubt_end_in_air(fleet, vehicle);

	vehicle->vacated = 0;
	vehicle->claims = vehicle->close | vehicle->stood |
			  pads_beside(fleet, vehicle->stood);
	if (vehicle->place == PLACE_AIR)
		vehicle->claims |= set_of(landing_pad(fleet, vehicle));
	vehicle->nearby =
		pads_maybe_below(fleet, vehicle) & ~possible_pads(vehicle);
	vehicle->claims |= vehicle->nearby;

	for (size_t i = 0; i < fleet->pad_count; i++) {
		if (fleet->now < vehicle->overhead_until[i] &&
			!is_tracked_at(fleet, vehicle, (int)i))
			vehicle->claims |= 1u << i;
	}
}

/* Claim the pads on which a touchdown at this position may be. The aircraft is
 * placed only seconds after its touchdown, and never if its radio fails near
 * the ground. Until then, another one could be cleared to land on it. In the
 * air, only pads below this descent count: a landing that is on course must
 * not take the clearances of its neighbours. */
static void claim_touchdown(const struct fleet *fleet, struct vehicle *vehicle)
{
	if (vehicle->place != PLACE_AIR || !is_tracked(fleet, vehicle) ||
		!is_settled(vehicle))
		return;

	unsigned pads = ground_doubtful_pads(fleet, vehicle);
	if (vehicle->reported != ON_GROUND)
		pads &= vehicle->descended;
	vehicle->claims |= pads;
}

/* True if a report from the air is false, and the aircraft still stands on the
 * ground. An armed QuadPlane can report IN_AIR for minutes after its touchdown.
 * PX4 reports LANDING for seconds during a stop if its estimate of the height
 * drifts. Such a report would free the occupied pad. A position that jumps or
 * is lost meanwhile shows no flight either. */
static bool is_still_down(const struct fleet *fleet,
	const struct vehicle *vehicle, enum landed landed)
{
	bool is_on_pad = vehicle->place == PLACE_PAD;
	bool may_err =
		landed == LANDING
			? is_on_pad
			: landed == IN_AIR && vehicle->is_vtol &&
				  (is_on_pad || vehicle->reported == ON_GROUND);
	bool was_erring = vehicle->reported == ON_GROUND &&
			  vehicle->reported_value == landed;
	unsigned around =
		is_on_pad
			? vehicle->stood & pads_within(fleet, vehicle->position,
						   FLEET_DRIFT_M)
			: ground_doubtful_pads(fleet, vehicle);

	return may_err && !vehicle->has_taken_off &&
	       (vehicle->near >= 0 || around != 0) &&
	       (is_tracked(fleet, vehicle) || was_erring) &&
	       llabs(vehicle->altitude - vehicle->ground_altitude) <
		       FLEET_LIFT_MM;
}

void fleet_landed(struct fleet *fleet, struct vehicle *vehicle, uint8_t value)
{
	enum landed landed = value > LANDING ? UNDEFINED : (enum landed)value;

	/* Some autopilots go on reporting that they land. */
	if (landed == LANDING && is_disarmed(fleet, vehicle))
		landed = ON_GROUND;
	if (landed == ON_GROUND)
		vehicle->ground_altitude = vehicle->altitude;
	else if (is_still_down(fleet, vehicle, landed))
		landed = ON_GROUND;
	vehicle->reported_value = value;
	note_descent(fleet, vehicle, landed);
	note_silence(fleet, vehicle);

	/* No aircraft flies off a pad without its motors. */
	bool is_false = is_airborne(landed) && vehicle->stood != 0 &&
			is_disarmed(fleet, vehicle);
	bool counts = record_report(fleet, vehicle, landed) && !is_false;
	note_approach(fleet, vehicle);
	claim_blindly(fleet, vehicle);
	if (counts)
		count_state(fleet, vehicle, landed);
	if (is_airborne(landed) &&
		(vehicle->place == PLACE_AIR || vehicle->flying_at != 0))
		note_flight(fleet, vehicle);
	overhead_note(fleet, vehicle);

	if (is_certain(fleet, vehicle))
		renew_claims(fleet, vehicle);
	claim_touchdown(fleet, vehicle);

	/* From now on, this aircraft's claim protects its pad. */
	if (has(~vehicle->off, standing_pad(vehicle)))
		fleet->pads[vehicle->pad].doubted_at = 0;
}

void fleet_position(struct fleet *fleet, struct vehicle *vehicle,
	int32_t latitude, int32_t longitude)
{
	struct position position = {latitude, longitude};
	bool is_new = !is_located(fleet, vehicle);

	if (!position_is_valid(position)) {
		vehicle->position_at = 0;
		return;
	}
	vehicle->position = position;
	vehicle->position_at = fleet->now;

	/* Between close pads, the nearest one may change with each position. An
	 * aircraft that is down would never get a place, and so a jump of its
	 * position would free them all. */
	unsigned close = pads_within(fleet, position, fleet->radius);
	bool wavers = vehicle->reported == ON_GROUND && vehicle->stood == 0 &&
		      (close & vehicle->close) != 0;
	if (is_new || close != vehicle->close) {
		vehicle->close_since = fleet->now;
		vehicle->low_altitude = vehicle->altitude;
	} else if (vehicle->altitude < vehicle->low_altitude) {
		vehicle->low_altitude = vehicle->altitude;
	}
	vehicle->close = close;
	vehicle->claims |= close;

	if (is_new || vehicle->place == PLACE_AIR)
		vehicle->checked = 0;
	vehicle->checked &= pads_within_error(fleet, vehicle);

	vehicle->off = ~fitting_pads(fleet, vehicle);
	for (size_t i = 0; i < fleet->pad_count; i++) {
		if (!has(vehicle->off, (int)i))
			vehicle->shown_at[i] = fleet->now;
	}

	int near = ground_pad_at(fleet, vehicle);
	if (is_new || (near != vehicle->near && !wavers))
		vehicle->near_since = fleet->now;
	vehicle->near = near;
	if (vehicle->reported == ON_GROUND &&
		!fleet_is_silent(fleet, vehicle) && is_settled(vehicle))
		vehicle->ground_position = position;
}

void fleet_sink_rate(struct fleet *fleet, struct vehicle *vehicle, int rate)
{
	if (rate < FLEET_SINK_CM_S || vehicle->level_at == 0)
		vehicle->level_at = fleet->now;
	else if (fleet->now - vehicle->level_at >= FLEET_SETTLE_MS)
		vehicle->sinks_until = fleet->now + FLEET_POSITION_MS;
}

void fleet_received(struct fleet *fleet, struct vehicle *vehicle)
{
	vehicle->received_at = fleet->now;
}

void fleet_grow(struct fleet *fleet, size_t pad_count)
{
	size_t first = fleet->pad_count;

	fleet->pad_count = pad_count;

	/* An aircraft may be there already, and may be switched off. */
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];
		unsigned close =
			pads_within(fleet, vehicle->position, fleet->radius);

		if (vehicle->position_at != 0)
			vehicle->claims |= close >> first << first;
	}
}
