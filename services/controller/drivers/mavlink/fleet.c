/* controller/drivers/mavlink/fleet.c -- see fleet.h.
 */
#include "fleet.h"

#include <perch/client.h>
#include <stdio.h>
#include <string.h>

#include "po/po.h"

/* ---- sets of pads ---- */

/* Return the set of one pad, or the empty set for -1. */
static unsigned set_of(int pad)
{
	return pad < 0 ? 0 : 1u << pad;
}

static bool has(unsigned set, int pad)
{
	return (set & set_of(pad)) != 0;
}

/* Narrow a set down, unless that leaves nothing. */
static unsigned prefer(unsigned set, unsigned preferred)
{
	return (set & preferred) != 0 ? set & preferred : set;
}

static unsigned pads_within(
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

static unsigned pads_without_position(const struct fleet *fleet)
{
	unsigned set = 0;

	for (size_t i = 0; i < fleet->pad_count; i++) {
		if (!fleet->pads[i].has_position)
			set |= 1u << i;
	}
	return set;
}

/* ---- the place of an aircraft ---- */

static int cleared_to_land(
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

/* A descent can outlast its clearance. */
static int landing_pad(const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->is_descending ? vehicle->descent_pad
				      : cleared_to_land(fleet, vehicle);
}

static int standing_pad(const struct vehicle *vehicle)
{
	return vehicle->place == PLACE_PAD ? vehicle->pad : -1;
}

/* Return the pads on which other aircraft stand and ask to take off. */
static unsigned pads_of_others(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	unsigned set = 0;

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		const struct vehicle *other = &fleet->vehicles[i];

		if (other != vehicle)
			set |= other->leaving & set_of(standing_pad(other));
	}
	return set;
}

/* Return the pad at the aircraft's position, or -1. If the position fits
 * several, take the one where the aircraft is meant to be, or else the nearest.
 * Positions fluctuate, so it has left or missed its pad only beyond twice the
 * radius. After a restart, only its claims show that pad. */
static int pad_at(const struct fleet *fleet, const struct vehicle *vehicle)
{
	unsigned landing = set_of(landing_pad(fleet, vehicle));
	unsigned standing = set_of(standing_pad(vehicle));
	unsigned own = standing | landing |
		       (vehicle->place == PLACE_UNKNOWN ? vehicle->claims : 0);
	unsigned set = vehicle->close;

	if (set == 0)
		set = (own & pads_within(fleet, vehicle->position,
				     2 * fleet->radius)) |
		      ((standing | landing) & pads_without_position(fleet));
	set = prefer(set, landing);
	set = prefer(set, vehicle->leaving);
	set = prefer(set, ~pads_of_others(fleet, vehicle));
	set = prefer(set, standing);
	set = prefer(set, vehicle->standing);
	set = prefer(set, vehicle->booked);

	int nearest = -1;
	double least = 0;
	for (; set != 0; set &= set - 1) {
		int pad = __builtin_ctz(set);
		double distance = position_distance(
			fleet->pads[pad].position, vehicle->position);

		if (nearest < 0 || distance < least) {
			nearest = pad;
			least = distance;
		}
	}
	return nearest;
}

bool fleet_has_positions(const struct fleet *fleet)
{
	for (size_t i = 0; i < fleet->pad_count; i++) {
		if (fleet->pads[i].has_position)
			return true;
	}
	return false;
}

/* True if positions show on which pad an aircraft is. An old position does not:
 * it may have lost its satellites before it landed. */
static bool is_located(const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->position_at != 0 &&
	       fleet->now - vehicle->position_at <= FLEET_POSITION_MS &&
	       fleet_has_positions(fleet);
}

/* True if positions are still coming. Only then do they end a claim. */
static bool is_tracked(const struct fleet *fleet, const struct vehicle *vehicle)
{
	return is_located(fleet, vehicle) &&
	       fleet->now - vehicle->position_at <= FLEET_SILENT_MS;
}

/* True if the last positions agree for long enough. */
static bool is_settled(const struct vehicle *vehicle)
{
	return vehicle->position_at - vehicle->near_since >= FLEET_SETTLE_MS;
}

/* Record that an aircraft stands on a pad, or elsewhere (-1). */
static void set_place(struct fleet *fleet, struct vehicle *vehicle, int pad)
{
	bool by_air = vehicle->place == PLACE_AIR;

	if (vehicle->place == PLACE_PAD && vehicle->pad == pad)
		return;
	if (vehicle->place == PLACE_PAD)
		fleet->pads[vehicle->pad].by_air = false;
	vehicle->place = pad < 0 ? PLACE_ELSEWHERE : PLACE_PAD;
	vehicle->pad = pad;
	if (by_air)
		vehicle->has_stopped = true;
	if (pad >= 0) {
		fleet->pads[pad].by_air = by_air;
		fleet->pads[pad].lifted_at = 0;
		fleet->pads[pad].departed[0] = '\0';
		vehicle->landed_at = by_air ? vehicle->reported_since : 0;
	}
}

/* Return the pad of an aircraft that was never seen to fly and has no position:
 * its only claim, if the ledger or the settings agree. Otherwise -1. */
static int resting_pad(const struct vehicle *vehicle)
{
	unsigned set = prefer(vehicle->claims, vehicle->standing);

	if (__builtin_popcount(set) != 1 ||
		(set & (vehicle->standing | set_of(vehicle->home))) == 0)
		return -1;
	return __builtin_ctz(set);
}

/* Find out on which pad an aircraft on the ground is: by a position from the
 * ground, or else by the pad that it was cleared to when it began to land. */
static void on_ground(struct fleet *fleet, struct vehicle *vehicle)
{
	int pad = vehicle->has_flown ? landing_pad(fleet, vehicle)
				     : resting_pad(vehicle);

	if (is_located(fleet, vehicle)) {
		if (is_settled(vehicle) &&
			vehicle->position_at >= vehicle->reported_since)
			set_place(fleet, vehicle, vehicle->near);
		return;
	}
	if (vehicle->place == PLACE_PAD || vehicle->place == PLACE_ELSEWHERE)
		return; /* the aircraft has not moved since */
	if (pad >= 0)
		set_place(fleet, vehicle, pad);
	else
		vehicle->place = PLACE_UNKNOWN;
}

/* The first report of an aircraft is from the air. If an earlier process of the
 * controller has cleared it to take off, it has done so. */
static void has_departed_before(
	struct fleet *fleet, const struct vehicle *vehicle)
{
	for (size_t i = 0; i < fleet->pad_count; i++) {
		struct fleet_pad *pad = &fleet->pads[i];

		if (!pad->movement.is_arrival &&
			strcmp(pad->movement.aircraft, vehicle->aircraft) ==
				0) {
			pad->by_air = true;
			memcpy(pad->departed, vehicle->aircraft,
				sizeof(pad->departed));
		}
	}
}

static void in_air(
	struct fleet *fleet, struct vehicle *vehicle, enum landed landed)
{
	int cleared = cleared_to_land(fleet, vehicle);

	if (vehicle->place == PLACE_PAD) {
		struct fleet_pad *pad = &fleet->pads[vehicle->pad];

		pad->by_air = true;
		pad->lifted_at = vehicle->air_since;
		memcpy(pad->departed, vehicle->aircraft, sizeof(pad->departed));
		pad->is_cleared = false; /* the clearance is used up */
		vehicle->moving |= set_of(vehicle->pad);
	} else if (vehicle->landed == LANDING && landed != LANDING &&
		   cleared >= 0 && !vehicle->is_in_failsafe) {
		fleet->pads[cleared].broken_off++;
	} else if (vehicle->landed == UNDEFINED && !vehicle->has_flown) {
		has_departed_before(fleet, vehicle);
	}
	vehicle->place = PLACE_AIR;
	vehicle->has_flown = true;
}

static bool is_airborne(enum landed landed)
{
	return landed != UNDEFINED && landed != ON_GROUND;
}

/* An old heartbeat proves nothing: the later ones may be lost. */
static bool is_disarmed(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->disarmed_at != 0 &&
	       fleet->now - vehicle->disarmed_at <= FLEET_SILENT_MS;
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

bool fleet_must_land(const struct vehicle *vehicle)
{
	return vehicle->is_in_failsafe && is_airborne(vehicle->reported);
}

static bool is_changing_height(const struct vehicle *vehicle)
{
	return vehicle->reported == TAKEOFF || vehicle->reported == LANDING;
}

/* True if positions show whether an aircraft is above this pad. */
static bool is_tracked_at(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	return is_tracked(fleet, vehicle) && fleet->pads[pad].has_position;
}

/* True if the newest reports alone show a movement above this pad. An aircraft
 * that only waits there does not count: two of them would block each other. */
static bool shows_movement(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	return (is_changing_height(vehicle) || fleet_must_land(vehicle)) &&
	       has(is_tracked_at(fleet, vehicle, pad) ? vehicle->close
						      : vehicle->claims,
		       pad);
}

/* True if a movement above this pad begins or goes on. */
static bool moves_above(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	if (!is_airborne(vehicle->reported))
		return false;
	if (standing_pad(vehicle) == pad)
		return true;
	if (fleet->now < vehicle->overhead_until[pad])
		return is_changing_height(vehicle) ||
		       (is_tracked_at(fleet, vehicle, pad) &&
			       has(vehicle->close, pad));
	return shows_movement(fleet, vehicle, pad);
}

/* A descent by hand reports IN_AIR. It counts only a little longer than the
 * aircraft sinks, because the aircraft may have come down to wait. */
static bool sinks_above(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	return fleet->now < vehicle->sinks_until &&
	       vehicle->place == PLACE_AIR && has(vehicle->close, pad);
}

static bool is_overhead(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	return fleet->now < vehicle->overhead_until[pad] ||
	       sinks_above(fleet, vehicle, pad);
}

/* Record whether a movement has lasted. One position is not enough for that,
 * however many other reports follow it. */
static void settle_movement(
	const struct fleet *fleet, struct vehicle *vehicle, int pad)
{
	time_ms *since = &vehicle->moving_since[pad];

	if (!is_overhead(fleet, vehicle, pad))
		vehicle->moving &= ~set_of(pad);

	if (!shows_movement(fleet, vehicle, pad) &&
		!sinks_above(fleet, vehicle, pad))
		*since = 0;
	else if (*since == 0)
		*since = fleet->now;
	else if (fleet->now - *since >= FLEET_SETTLE_MS &&
		 (!is_tracked_at(fleet, vehicle, pad) ||
			 vehicle->position_at > *since))
		vehicle->moving |= set_of(pad);
}

/* A movement above a pad ends on the ground, or at a position elsewhere. */
static void note_overhead(const struct fleet *fleet, struct vehicle *vehicle)
{
	bool is_down =
		vehicle->reported == ON_GROUND && vehicle->landed == ON_GROUND;

	for (size_t i = 0; i < fleet->pad_count; i++) {
		bool is_away = is_tracked_at(fleet, vehicle, (int)i) &&
			       is_settled(vehicle) &&
			       !has(vehicle->close, (int)i);

		settle_movement(fleet, vehicle, (int)i);
		if (moves_above(fleet, vehicle, (int)i))
			vehicle->overhead_until[i] = fleet->now + FLEET_AWAY_MS;
		else if (is_down || is_away)
			vehicle->overhead_until[i] = 0;
	}
}

/* After a silence, it may be another descent. */
static void note_descent(
	const struct fleet *fleet, struct vehicle *vehicle, enum landed landed)
{
	int cleared = cleared_to_land(fleet, vehicle);

	if (cleared >= 0 && (landed == LANDING || landed == ON_GROUND)) {
		vehicle->is_descending = true;
		vehicle->descent_pad = cleared;
	} else if (fleet_is_silent(fleet, vehicle)) {
		vehicle->is_descending = false;
	}
}

/* Apply a state that has lasted long enough. */
static void count_state(
	struct fleet *fleet, struct vehicle *vehicle, enum landed landed)
{
	if (is_airborne(landed))
		in_air(fleet, vehicle, landed);
	else if (landed == ON_GROUND)
		on_ground(fleet, vehicle);
	else if (vehicle->place != PLACE_PAD)
		vehicle->place = PLACE_UNKNOWN;

	vehicle->landed = landed;
	vehicle->is_descending &= landed == LANDING;
}

/* A mission lands on its booked pad even if the port cannot see that. It does
 * not follow a landing that the port then moves from pad to pad. */
static void claim_due(struct vehicle *vehicle)
{
	if (vehicle->has_stopped || (vehicle->claims & vehicle->presumed) != 0)
		return;
	vehicle->presumed = vehicle->due;
	vehicle->claims |= vehicle->due;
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
		claim_due(vehicle);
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

/* Keep only the claims of the present place. */
static void renew_claims(const struct fleet *fleet, struct vehicle *vehicle)
{
	int pad = standing_pad(vehicle);

	/* Only a position shows that it has not flown during a silence. */
	if (pad < 0 || vehicle->has_stopped || is_tracked(fleet, vehicle))
		vehicle->presumed = 0;

	vehicle->vacated = 0;
	vehicle->claims &= vehicle->presumed;
	vehicle->claims |= vehicle->close | set_of(pad);
	if (pad >= 0 && fleet->pads[pad].has_position)
		vehicle->claims |= pads_within(
			fleet, fleet->pads[pad].position, fleet->radius);
	if (vehicle->place == PLACE_AIR)
		vehicle->claims |= set_of(landing_pad(fleet, vehicle));

	for (size_t i = 0; i < fleet->pad_count; i++) {
		if (fleet->now < vehicle->overhead_until[i] &&
			!is_tracked_at(fleet, vehicle, (int)i))
			vehicle->claims |= 1u << i;
	}
}

void fleet_landed(struct fleet *fleet, struct vehicle *vehicle, uint8_t value)
{
	enum landed landed = value > LANDING ? UNDEFINED : (enum landed)value;

	/* Some autopilots go on reporting that they land. */
	if (landed == LANDING && is_disarmed(fleet, vehicle))
		landed = ON_GROUND;
	vehicle->reported_value = value;
	note_descent(fleet, vehicle, landed);

	bool counts = record_report(fleet, vehicle, landed);
	claim_blindly(fleet, vehicle);
	if (counts)
		count_state(fleet, vehicle, landed);
	note_overhead(fleet, vehicle);

	vehicle->claims |= set_of(standing_pad(vehicle));
	if (is_certain(fleet, vehicle))
		renew_claims(fleet, vehicle);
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

	unsigned close = pads_within(fleet, position, fleet->radius);
	if (is_new || close != vehicle->close)
		vehicle->close_since = fleet->now;
	vehicle->close = close;
	vehicle->claims |= close;

	int near = pad_at(fleet, vehicle);
	if (is_new || near != vehicle->near)
		vehicle->near_since = fleet->now;
	vehicle->near = near;
}

void fleet_sink_rate(struct fleet *fleet, struct vehicle *vehicle, int rate)
{
	if (rate < FLEET_SINK_CM_S || vehicle->level_at == 0)
		vehicle->level_at = fleet->now;
	else if (fleet->now - vehicle->level_at >= FLEET_SETTLE_MS)
		vehicle->sinks_until = fleet->now + FLEET_POSITION_MS;
}

/* ---- aircraft that are not heard ---- */

bool fleet_is_silent(const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->reported_at == 0 ||
	       fleet->now - vehicle->reported_at > FLEET_SILENT_MS;
}

void fleet_received(struct fleet *fleet, struct vehicle *vehicle)
{
	vehicle->received_at = fleet->now;
}

/* True if the ledger has the aircraft on this pad. Its stay outlasts its
 * take-off while a neighbour keeps the pad unknown. */
static bool is_stay(
	const struct fleet *fleet, const struct perch_reservation *r, int pad)
{
	if (pad < 0 ||
		(r->start < fleet->pads[pad].lifted_at &&
			strcmp(fleet->pads[pad].departed, r->aircraft) == 0))
		return false;
	return r->state == PERCH_OCCUPIED || r->state == PERCH_OVERSTAY ||
	       (r->flags & PERCH_ON_PAD) != 0;
}

static void note_reservation(const struct fleet *fleet, struct vehicle *vehicle,
	const struct perch_reservation *r, int index)
{
	unsigned pad = set_of(index);
	bool is_asking = r->state == PERCH_CLEARED || r->asked != 0;
	bool has_begun = r->start <= fleet->now;

	/* With a request to take off, the pilot says that it stands there. */
	if (r->movement == PERCH_DEPARTURE) {
		if (is_asking && has_begun && fleet->now < r->end)
			vehicle->leaving |= pad;
		return;
	}

	if (is_stay(fleet, r, index)) {
		vehicle->standing |= pad;
	} else if (is_asking || (r->flags & PERCH_AIRBORNE) != 0) {
		vehicle->booked |= pad;
		if (has_begun && (r->flags & PERCH_DISPUTED) == 0 &&
			(r->state == PERCH_CLEARED ||
				(r->flags & PERCH_AIRBORNE) != 0))
			vehicle->due |= pad;
	}
}

void fleet_timetable(struct fleet *fleet, const struct driver_setup *setup,
	const struct perch_reservation *list, size_t count)
{
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];

		vehicle->booked = vehicle->due = 0;
		vehicle->standing = vehicle->leaving = 0;
		for (size_t j = 0; j < count; j++) {
			if (strcmp(list[j].aircraft, vehicle->aircraft) == 0)
				note_reservation(fleet, vehicle, &list[j],
					driver_pad(setup, list[j].pad));
		}
		if (vehicle->booked == 0) {
			vehicle->has_stopped = false;
			vehicle->presumed = 0;
		}
	}

	/* Only this port can report a stay, so no stranger fills the table. */
	for (size_t i = 0; i < count; i++) {
		int pad = driver_pad(setup, list[i].pad);

		if (is_stay(fleet, &list[i], pad) &&
			list[i].aircraft[0] != '\0' &&
			fleet_find(fleet, list[i].aircraft) == NULL)
			fleet_claim(
				fleet, setup, list[i].aircraft, (size_t)pad);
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
		vehicle->claims |= vehicle->standing | vehicle->leaving |
				   set_of(cleared_to_land(fleet, vehicle));
		claim_due(vehicle);
	}
}

void fleet_vacated(struct fleet *fleet, size_t pad, time_ms at)
{
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		struct vehicle *vehicle = &fleet->vehicles[i];

		if (!has(vehicle->claims, (int)pad) ||
			fleet->now - vehicle->received_at <= FLEET_SILENT_MS ||
			vehicle->received_at > at + FLEET_SILENT_MS)
			continue;

		vehicle->claims &= ~(1u << pad);
		vehicle->close &= ~(1u << pad);
		vehicle->vacated |= 1u << pad;
		if (standing_pad(vehicle) == (int)pad) {
			vehicle->place = PLACE_UNKNOWN;
			vehicle->has_flown = false;
			fleet->pads[pad].by_air = false;
		}
	}
	fleet_expect(fleet);
}

/* ---- the state of a pad ---- */

bool fleet_lands_uncleared(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	bool is_landing =
		vehicle->landed == LANDING && vehicle->reported == LANDING;

	/* A failsafe hovers first, and PX4 can descend without LANDING. */
	return (is_landing || fleet_must_land(vehicle)) &&
	       !fleet_is_silent(fleet, vehicle) && is_located(fleet, vehicle) &&
	       is_settled(vehicle) && vehicle->near >= 0 &&
	       vehicle->near != cleared_to_land(fleet, vehicle);
}

/* True if an aircraft may come down on this pad, or can still be cleared to.
 * Then the pad stays empty, and `overhead` keeps others away. That would not
 * stop another aircraft that is cleared already. */
static bool is_welcome(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	if (fleet->pads[pad].is_cleared)
		return cleared_to_land(fleet, vehicle) == pad;
	return has(vehicle->booked, pad);
}

static const char *reason_in_air(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	if (vehicle->reported == ON_GROUND ||
		fleet->now - vehicle->ground_at < FLEET_SETTLE_MS)
		return "";
	if ((vehicle->landed != LANDING && !fleet_must_land(vehicle)) ||
		is_welcome(fleet, vehicle, pad))
		return NULL;

	if (fleet_must_land(vehicle))
		return N_("failsafe, must land: %s");
	if (!is_tracked(fleet, vehicle))
		return N_("no usable position of %s");
	if (vehicle->near >= 0 && vehicle->near != pad)
		return N_("too close to this pad: %s");
	return N_("landing without a clearance: %s");
}

/* Return why an aircraft makes a pad unknown that it claims, with %s for its
 * serial. "": its next reports will decide. NULL: there is no reason. */
static const char *find_reason(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	bool has_position = is_located(fleet, vehicle);

	if (fleet_is_silent(fleet, vehicle))
		return N_("not heard, may be here: %s");
	if (vehicle->reported == UNDEFINED || vehicle->landed == UNDEFINED)
		return "";
	if (vehicle->place == PLACE_AIR)
		return reason_in_air(fleet, vehicle, pad);

	/* The aircraft may have rolled away, or the position is wrong. */
	if (has_position && vehicle->reported == ON_GROUND &&
		vehicle->near != standing_pad(vehicle))
		return "";
	if (standing_pad(vehicle) == pad)
		return NULL;
	if (vehicle->place == PLACE_PAD)
		return N_("too close to this pad: %s");
	return has_position ? "" : N_("no usable position of %s");
}

/* Make the pad unknown. A silent aircraft is named first: it needs the staff.
 */
static void set_unknown(const struct fleet *fleet, struct pad_state *out,
	const struct vehicle *vehicle, const char *reason, bool is_precaution)
{
	bool is_silent = fleet_is_silent(fleet, vehicle);
	char text[2 * DRIVER_REASON_SIZE];

	out->is_precaution =
		is_precaution && (out->is != PAD_UNKNOWN || out->is_precaution);
	out->is = PAD_UNKNOWN;
	if (out->is_silent)
		return;

	if (!is_silent && vehicle->reported == UNDEFINED)
		snprintf(text, sizeof(text),
			po_text(fleet->japanese,
				"unknown landed_state %u from %s"),
			vehicle->reported_value, vehicle->aircraft);
	else if (reason[0] != '\0')
		snprintf(text, sizeof(text), po_text(fleet->japanese, reason),
			vehicle->aircraft);
	else
		return;

	driver_copy_reason(out->refusal, view_text(text));
	out->is_silent = is_silent;
}

static void set_occupied(const struct fleet *fleet, struct pad_state *out,
	const struct vehicle *vehicle)
{
	const struct fleet_pad *pad = &fleet->pads[vehicle->pad];

	if (out->is != PAD_EMPTY) {
		set_unknown(fleet, out, vehicle,
			N_("a second aircraft is here: %s"), false);
		return;
	}

	out->is = PAD_OCCUPIED;
	out->by_air = vehicle->landed_at != 0;
	out->landed_at = vehicle->landed_at;
	out->is_home = vehicle->home == vehicle->pad;
	out->may_leave =
		!is_disarmed(fleet, vehicle) || vehicle->reported != ON_GROUND;
	out->is_idle = !out->may_leave && !pad->is_cleared &&
		       fleet->now >= pad->resumed_until;
	memcpy(out->aircraft, vehicle->aircraft, sizeof(out->aircraft));
}

/* True if an aircraft may just as well stand on another pad. If this one is
 * taken, it does: neighbours must not keep each other on the ground. */
static bool may_stand_beside(const struct vehicle *vehicle, int pad)
{
	return vehicle->place != PLACE_AIR && standing_pad(vehicle) != pad &&
	       vehicle->claims != set_of(pad);
}

/* True if the newest position contradicts a claim, as after a stray one. */
static bool is_seen_elsewhere(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	return is_tracked_at(fleet, vehicle, pad) &&
	       !has(vehicle->close, pad) && standing_pad(vehicle) != pad &&
	       !fleet_is_silent(fleet, vehicle);
}

static void add_claim(const struct fleet *fleet, struct pad_state *out,
	const struct vehicle *vehicle, int pad)
{
	const char *reason = find_reason(fleet, vehicle, pad);

	if (out->aircraft[0] != '\0' && may_stand_beside(vehicle, pad))
		return;
	if (vehicle->reported_at < out->measured)
		out->measured = vehicle->reported_at;
	if (reason != NULL)
		set_unknown(fleet, out, vehicle, reason,
			is_seen_elsewhere(fleet, vehicle, pad));
}

/* True if an aircraft is cleared to land on another pad that positions cannot
 * tell from this one. The two pads may be in different groups. */
static bool lands_beside(
	const struct fleet *fleet, const struct vehicle *vehicle, size_t pad)
{
	int other = cleared_to_land(fleet, vehicle);

	return other >= 0 && other != (int)pad && vehicle->place == PLACE_AIR &&
	       fleet->now < fleet->pads[other].movement.until &&
	       fleet->pads[pad].has_position &&
	       has(pads_within(
			   fleet, fleet->pads[pad].position, 2 * fleet->radius),
		       other);
}

static void add_name(char names[DRIVER_NAME_SIZE], const char *aircraft)
{
	snprintf(names, DRIVER_NAME_SIZE, "%s",
		names[0] == '\0' ? aircraft : DRIVER_SEVERAL);
}

static void add_overhead(const struct fleet *fleet, struct pad_state *out,
	const struct vehicle *vehicle, size_t pad)
{
	bool is_beside = lands_beside(fleet, vehicle, pad);

	if (!is_beside && !is_overhead(fleet, vehicle, (int)pad))
		return;
	add_name(out->overhead, vehicle->aircraft);
	if (is_beside || has(vehicle->moving, (int)pad))
		add_name(out->settled_overhead, vehicle->aircraft);
}

/* An aircraft that was last seen elsewhere may have landed here while the
 * controller was down. So each one gets the time to show its place. One that is
 * switched on may first need a request for its reports. */
static bool is_awaited(const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->is_listed && vehicle->landed == UNDEFINED &&
	       !(is_tracked(fleet, vehicle) && is_settled(vehicle)) &&
	       fleet->now - fleet->opened_at <
		       (vehicle->received_at == 0 ? FLEET_SILENT_MS
						  : FLEET_POSITION_MS);
}

/* Any other reason comes first, because this one ends by itself. */
static void add_awaited(const struct fleet *fleet, struct pad_state *out,
	const struct vehicle *vehicle)
{
	char text[2 * DRIVER_REASON_SIZE];

	out->is_precaution |= out->is != PAD_UNKNOWN;
	out->is = PAD_UNKNOWN;
	if (out->refusal[0] != '\0')
		return;

	snprintf(text, sizeof(text),
		po_text(fleet->japanese, "waiting for reports of %s"),
		vehicle->aircraft);
	driver_copy_reason(out->refusal, view_text(text));
}

void fleet_pad_state(
	const struct fleet *fleet, size_t pad, struct pad_state *out)
{
	*out = (struct pad_state){
		.is = PAD_EMPTY,
		.measured = fleet->now,
		.by_air = fleet->pads[pad].by_air,
		.lifted_at = fleet->pads[pad].lifted_at,
		.broken_off = fleet->pads[pad].broken_off,
	};
	memcpy(out->departed, fleet->pads[pad].departed, sizeof(out->departed));

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		const struct vehicle *vehicle = &fleet->vehicles[i];

		if (standing_pad(vehicle) == (int)pad &&
			!fleet_is_silent(fleet, vehicle))
			set_occupied(fleet, out, vehicle);
	}

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		const struct vehicle *vehicle = &fleet->vehicles[i];

		add_overhead(fleet, out, vehicle, pad);
		if (has(vehicle->claims, (int)pad))
			add_claim(fleet, out, vehicle, (int)pad);
		else if (is_awaited(fleet, vehicle))
			add_awaited(fleet, out, vehicle);
		out->is_vouched |= has(vehicle->vacated, (int)pad);
	}
}

const struct vehicle *fleet_find(
	const struct fleet *fleet, const char *aircraft)
{
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		if (fleet->vehicles[i].is_listed &&
			strcmp(fleet->vehicles[i].aircraft, aircraft) == 0)
			return &fleet->vehicles[i];
	}
	return NULL;
}
