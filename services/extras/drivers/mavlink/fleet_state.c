/* drivers/mavlink/fleet_state.c -- derive the state of a pad from
 * the places and claims of all aircraft.
 */
#include <stdio.h>
#include <string.h>

#include "fleet_common.h"
#include "fleet_doubt.h"

#include "po/po.h"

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

/* True if the aircraft reports that it is on the ground, or did so a moment
 * ago: some aircraft bounce. */
static bool reports_ground(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->reported == ON_GROUND ||
	       fleet->now - vehicle->ground_at < FLEET_SETTLE_MS;
}

/* The last reports count also after a silence: radio links fail near the
 * ground. */
static bool has_touched_down(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	return cleared_to_land(fleet, vehicle) == pad &&
	       reports_ground(fleet, vehicle) &&
	       (vehicle->near == pad || has(vehicle->stood, pad) ||
		       !is_settled(vehicle));
}

static const char *reason_in_air(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	if (reports_ground(fleet, vehicle))
		return "";

	bool may_be_down = vehicle->landed == LANDING ||
			   fleet_must_land(vehicle) ||
			   has(doubt_below(vehicle), pad);
	if (!may_be_down || is_welcome(fleet, vehicle, pad))
		return NULL;

	if (fleet_must_land(vehicle))
		return N_("failsafe, must land: %s");
	if (!is_tracked(fleet, vehicle))
		return N_("no usable position of %s");
	if (vehicle->near >= 0 && vehicle->near != pad)
		return N_("too close to this pad: %s");
	return N_("landing without a clearance: %s");
}

/* True if an aircraft is down elsewhere by its position, which has not ended
 * the doubt about this pad. */
static bool is_doubted_off(const struct vehicle *vehicle, int pad)
{
	return has(vehicle->doubted & vehicle->off, pad) &&
	       vehicle->landed == ON_GROUND && is_settled(vehicle);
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

	/* People may have carried it away, or the position is wrong. */
	if (is_off(vehicle, pad))
		return has_position && !is_settled(vehicle)
			       ? ""
			       : N_("position off; if gone, report vacated: "
				    "%s");
	if (has_position && vehicle->reported == ON_GROUND &&
		vehicle->near != standing_pad(vehicle) &&
		!(is_settled(vehicle) &&
			is_off(vehicle, standing_pad(vehicle))))
		return "";
	if (standing_pad(vehicle) == pad)
		return NULL;
	if (has(pads_maybe_below(fleet, vehicle), pad))
		return N_("near; if the pad is empty, report vacated: %s");
	if (has(vehicle->doubted, pad) && !is_tracked_at(fleet, vehicle, pad))
		return N_("no usable position of %s");
	if (is_doubted_off(vehicle, pad))
		return N_("position off; if gone, report vacated: %s");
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
	out->needs_telemetry = true;
	out->by_air = vehicle->landed_at != 0;
	out->landed_at = vehicle->landed_at;
	out->is_home = vehicle->home == vehicle->pad;
	out->may_leave =
		!is_disarmed(fleet, vehicle) || vehicle->reported != ON_GROUND;
	out->is_idle = !out->may_leave && !pad->is_cleared &&
		       fleet->now >= pad->resumed_until;
	memcpy(out->aircraft, vehicle->aircraft, sizeof(out->aircraft));
}

/* True if an aircraft that claims this pad may just as well stand elsewhere. If
 * another aircraft is measured on the pad, such a claim is ignored. Otherwise
 * two neighbours would make each other's pads unknown, and neither could take
 * off. */
static bool may_stand_beside(const struct vehicle *vehicle, int pad)
{
	bool is_just_down =
		vehicle->place == PLACE_AIR && vehicle->reported == ON_GROUND;

	return is_off(vehicle, pad) ||
	       !has(vehicle->claims | vehicle->due, pad) ||
	       (vehicle->place == PLACE_ELSEWHERE &&
		       !has(vehicle->close, pad)) ||
	       (is_just_down && !has(vehicle->close, pad)) ||
	       (vehicle->place != PLACE_AIR && standing_pad(vehicle) != pad &&
		       possible_pads(vehicle) != set_of(pad));
}

/* True if the newest position contradicts a claim, as after a stray one. */
static bool is_seen_elsewhere(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	return is_tracked_at(fleet, vehicle, pad) &&
	       !has(vehicle->close, pad) && !has(vehicle->stood, pad) &&
	       !has(pads_maybe_below(fleet, vehicle), pad) &&
	       !fleet_is_silent(fleet, vehicle);
}

/* True if the aircraft on the pad has just landed, and another one is still in
 * the air. That one must not hide the landing until the ledger has it:
 * `overhead` shows it. */
static bool comes_second(const struct fleet *fleet,
	const struct pad_state *state, const struct vehicle *vehicle, int pad)
{
	const struct fleet_pad *p = &fleet->pads[pad];
	bool was_cleared = p->is_cleared && p->movement.is_arrival &&
			   strcmp(state->aircraft, p->movement.aircraft) == 0;
	bool is_recorded =
		p->record.standing_count > 0 &&
		strcmp(state->aircraft, p->record.standing->aircraft) == 0;

	return vehicle->place == PLACE_AIR &&
	       (was_cleared || (state->by_air && !is_recorded));
}

static void add_claim(const struct fleet *fleet, struct pad_state *out,
	const struct vehicle *vehicle, int pad)
{
	const char *reason = find_reason(fleet, vehicle, pad);

	if (out->aircraft[0] != '\0' &&
		(may_stand_beside(vehicle, pad) ||
			comes_second(fleet, out, vehicle, pad)))
		return;
	if (vehicle->reported_at < out->measured)
		out->measured = vehicle->reported_at;
	if (reason != NULL)
		set_unknown(fleet, out, vehicle, reason,
			is_seen_elsewhere(fleet, vehicle, pad));
	out->is_position_off |=
		(is_off(vehicle, pad) || is_doubted_off(vehicle, pad)) &&
		!fleet_is_silent(fleet, vehicle);
	if (reason != NULL && has(doubt_unrecorded(fleet, vehicle), pad))
		memcpy(out->doubt, vehicle->aircraft, sizeof(out->doubt));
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
	/* A silent aircraft's claim makes its pad unknown. As `overhead`, it
	 * would block the whole group, even from far away. */
	bool may_stand = has(doubt_below(vehicle), (int)pad) &&
			 !fleet_is_silent(fleet, vehicle);

	if (!is_beside && !is_overhead(fleet, vehicle, (int)pad) && !may_stand)
		return;
	add_name(out->overhead, vehicle->aircraft);

	/* A movement counts as settled if the aircraft has fallen silent during
	 * it. No report can then confirm or refute it, and the aircraft may
	 * still be there. */
	if (is_beside || has(vehicle->moving, (int)pad) ||
		(vehicle->moving_since[pad] != 0 &&
			fleet_is_silent(fleet, vehicle)))
		add_name(out->settled_overhead, vehicle->aircraft);
}

/* An aircraft that was last seen elsewhere may have landed here while the
 * controller was down. So each one gets the time to show its state. One that is
 * switched on may first need a request for its reports. */
static bool is_awaited(const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->is_listed && vehicle->landed == UNDEFINED &&
	       fleet->now - fleet->opened_at <
		       (vehicle->received_at == 0 ? FLEET_SILENT_MS
						  : FLEET_POSITION_MS);
}

/* Make the pad unknown while the first reports of an aircraft are awaited. Keep
 * any other reason, because this one ends by itself. */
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

/* Return the aircraft whose silence or position is the only doubt about a pad,
 * or NULL. One that was never heard has not fallen silent, unless an earlier
 * process has cleared it. */
static const struct vehicle *find_unheard(const struct fleet *fleet, int pad)
{
	const struct vehicle *found = NULL;

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		const struct vehicle *vehicle = &fleet->vehicles[i];

		if (!has(possible_pads(vehicle), pad) ||
			(standing_pad(vehicle) != pad &&
				find_reason(fleet, vehicle, pad) == NULL))
			continue;
		if (found != NULL || !vehicle->is_listed ||
			(!fleet_is_silent(fleet, vehicle) &&
				!is_off(vehicle, pad)) ||
			(vehicle->received_at == 0 &&
				vehicle->landing_until[pad] == 0))
			return NULL;
		found = vehicle;
	}
	return found;
}

/* Make the pad unknown because of an unidentified aircraft. Keep the reason of
 * a claim, which names an aircraft. */
static void add_unidentified(
	const struct fleet *fleet, struct pad_state *out, bool is_claimed)
{
	out->is = PAD_UNKNOWN;
	out->is_precaution = false;
	out->unheard[0] = '\0';
	if (is_claimed && out->refusal[0] != '\0')
		return;

	out->is_silent = true;
	driver_copy_reason(out->refusal, view_text(po_text(fleet->japanese,
						 "an aircraft may be here; "
						 "if empty, report vacated")));
}

/* The ledger does not have the port's list, and a port cannot refuse a single
 * booking. If an unlisted aircraft flies all the same, it lands unseen. */
static void add_unlisted(
	const struct fleet *fleet, struct pad_state *out, size_t pad)
{
	char text[2 * DRIVER_REASON_SIZE];

	out->unheard[0] = '\0'; /* a silence is not the only doubt */
	if (out->is == PAD_OCCUPIED ||
		(out->is == PAD_UNKNOWN && !out->is_precaution))
		return;

	out->is = PAD_UNKNOWN;
	out->is_precaution = false;
	/* The log then asks the staff to look. */
	out->is_silent = !fleet->pads[pad].is_unlisted_due;
	snprintf(text, sizeof(text),
		po_text(fleet->japanese, "not listed, may be here: %s"),
		fleet->pads[pad].unlisted);
	driver_copy_reason(out->refusal, view_text(text));
}

/* True if only the staff's report may have taken the aircraft off the pad.
 * After a restart, that can be any aircraft that has not been heard yet. */
static bool may_be_vacated(
	const struct fleet *fleet, const struct vehicle *vehicle, int pad)
{
	return has(vehicle->vacated, pad) ||
	       (vehicle->is_listed && vehicle->reported_at == 0 &&
		       fleet->pads[pad].record.seen_empty != 0);
}

void fleet_pad_state(
	const struct fleet *fleet, size_t pad, struct pad_state *out)
{
	bool is_claimed = false;

	*out = (struct pad_state){
		.is = PAD_EMPTY,
		.measured = fleet->now,
		.by_air = fleet->pads[pad].by_air,
		.lifted_at = fleet->pads[pad].lifted_at,
		.broken_off = fleet->pads[pad].broken_off,
		.vacated_at = fleet->pads[pad].vacated_at,
		.needs_doubts = true,
		.doubts_read = driver_last_doubt(&fleet->pads[pad].record),
	};
	memcpy(out->departed, fleet->pads[pad].departed, sizeof(out->departed));

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		const struct vehicle *vehicle = &fleet->vehicles[i];

		if (standing_pad(vehicle) == (int)pad &&
			!is_off(vehicle, (int)pad) &&
			!fleet_is_silent(fleet, vehicle))
			set_occupied(fleet, out, vehicle);
	}

	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		const struct vehicle *vehicle = &fleet->vehicles[i];

		add_overhead(fleet, out, vehicle, pad);
		if (has(possible_pads(vehicle), (int)pad))
			add_claim(fleet, out, vehicle, (int)pad);
		else if (is_awaited(fleet, vehicle))
			add_awaited(fleet, out, vehicle);
		is_claimed |= has(possible_pads(vehicle), (int)pad);
		out->is_vouched |= may_be_vacated(fleet, vehicle, (int)pad);
		out->has_touched_down |=
			has_touched_down(fleet, vehicle, (int)pad);
	}

	const struct vehicle *unheard = find_unheard(fleet, (int)pad);
	if (unheard != NULL)
		memcpy(out->unheard, unheard->aircraft, sizeof(out->unheard));
	if (fleet->pads[pad].doubted_at != 0 && out->is != PAD_OCCUPIED)
		add_unidentified(fleet, out, is_claimed);
	if (has(fleet_unrecorded(fleet), (int)pad))
		memcpy(out->doubt, DRIVER_SEVERAL, sizeof(DRIVER_SEVERAL));
	if (fleet->pads[pad].unlisted[0] != '\0')
		add_unlisted(fleet, out, pad);

	/* A doubt must not hide another aircraft that stands there. */
	if (out->aircraft[0] != '\0' && fleet->pads[pad].is_cleared &&
		strcmp(out->aircraft, fleet->pads[pad].movement.aircraft) != 0)
		out->is_precaution = false;
}
