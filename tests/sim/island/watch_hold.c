/* sim/island/watch_hold.c -- rules 2, 7 and 11: the holds before a landing.
 *
 * A mission that comes to land without a clearance must be held, unless one of
 * the causes of find_cause applies in that very second. So a low
 * battery, a warning on the screen and an earlier takeover excuse nothing.
 */
#include "watch.h"

#include <math.h>

#include "sim/apron/story.h"

enum {
	/* The wallet reads a mission this soon after the autopilot's text. If
	 * that is lost, only its regular reading finds the change. */
	READ_MS = 5 * SECOND_MS,
	REREAD_MS = 35 * SECOND_MS,
	RESTORE_MS = 5 * SECOND_MS,
	CHANCES_MAX = LIMIT_HOLD_MS / SECOND_MS - 1,
	RESUME_CHANCES_MAX = LIMIT_RESUME_MS / SECOND_MS - 1,
	SWITCH_S = 4,  /* an override can pass through other modes so long */
	HOLD_M = 30,   /* a hold keeps this distance from the pad */
	DELAY_S = 3,   /* from the need of a hold to its command */
	TOO_LOW_M = 6, /* no descent is stopped below this */
};

static double distance_m(const struct island_aircraft *aircraft)
{
	return spot_distance(craft_estimate(&aircraft->craft),
		island_pad_spot(aircraft->goal));
}

static time_ms cleared_at(const struct island_aircraft *aircraft)
{
	return aircraft->watch
		.cleared_at[island_pad_number(aircraft->goal)][true];
}

static bool is_linked(
	const struct island *island, const struct island_aircraft *aircraft)
{
	time_ms now = island->apron.now;

	return aircraft->watch.linked_ms > LIMIT_WALLET_START_MS &&
	       aircraft->radios[RADIO_WALLET].received_at == now &&
	       now >= aircraft->watch.hold.unread_until;
}

/* ---- uploads, overrides and texts ---- */

static void note_upload(struct island *island, struct island_aircraft *aircraft)
{
	struct island_hold *hold = &aircraft->watch.hold;
	time_ms now = island->apron.now;

	if (now == aircraft->crew.uploaded_at)
		hold->unread_until = latest(hold->unread_until, now + READ_MS);
	if (now < hold->unread_until &&
		aircraft->radios[RADIO_WALLET].flawed_at == now)
		hold->unread_until = now + REREAD_MS;
}

/* An override is a switch from the wallet's hold to the mission. It ends with
 * another mode, another mission, a clearance or a new stop. Only modes count
 * whose heartbeats have reached the wallet. */
static void note_override(
	struct island *island, struct island_aircraft *aircraft)
{
	struct island_hold *hold = &aircraft->watch.hold;
	const struct apron_pad *pad = aircraft->goal;
	enum craft_mode mode = aircraft->craft.mode;
	time_ms now = island->apron.now;
	bool is_received = aircraft->radios[RADIO_WALLET].received_at == now;

	if (hold->since != 0 && mode == CRAFT_AUTO) {
		if (hold->away_s <= SWITCH_S &&
			aircraft->crew.uploaded_at <= hold->since)
			hold->overridden_at = now;
		hold->since = 0;
	} else if (mode != CRAFT_HOLD) {
		hold->away_s += is_received;
	}

	if ((mode != CRAFT_AUTO && is_received) || pad == NULL ||
		aircraft->craft.landed == ON_GROUND ||
		aircraft->crew.uploaded_at >= hold->overridden_at ||
		hold->shown_at > hold->overridden_at + LIMIT_SCREEN_MS ||
		(pad->stopped_at > hold->overridden_at + LIMIT_SCREEN_MS &&
			now > latest(pad->stopped_at,
				      watch_informed_since(island)) +
					2 * LIMIT_SCREEN_MS))
		hold->overridden_at = 0;
}

static void note_screen(struct island *island, struct island_aircraft *aircraft)
{
	const struct island_watch *watch = &aircraft->watch;
	struct island_hold *hold = &aircraft->watch.hold;
	time_ms now = island->apron.now;

	if (aircraft->goal == NULL || cleared_at(aircraft) != now ||
		watch->linked_ms <= LIMIT_WALLET_START_MS ||
		now < hold->unread_until ||
		(aircraft->craft.mode != CRAFT_AUTO && hold->since == 0))
		hold->shown_at = 0;
	else if (hold->shown_at == 0 && watch->green_pad == aircraft->goal &&
		 watch->is_green_to_land)
		hold->shown_at = now;
}

/* ---- a hold that is due ---- */

/* A clearance also covers the rest of a descent that it has begun, as long as
 * the pad stays free. */
static bool is_covered(
	const struct island *island, const struct island_aircraft *aircraft)
{
	const struct island_watch *watch = &aircraft->watch;
	const struct apron_pad *pad = aircraft->goal;
	time_ms at = cleared_at(aircraft);

	if (island->apron.now <= at + LIMIT_SCREEN_MS)
		return true;
	return aircraft->craft.landed == LANDING &&
	       at > watch->level_at - LIMIT_SCREEN_MS &&
	       watch->cleared_until <= at + LIMIT_SCREEN_MS &&
	       pad->aircraft == NULL && pad->stopped_at == 0;
}

static bool is_end_hidden(
	const struct island *island, const struct island_aircraft *aircraft)
{
	return island->apron.now <=
	       earlier_of(aircraft->watch.cleared_until + MINUTE_MS,
		       watch_informed_since(island) + LIMIT_SCREEN_MS);
}

/* Return why the aircraft need not be held now, or EXCUSE_NONE. */
static enum excuse find_cause(
	const struct island *island, const struct island_aircraft *aircraft)
{
	const struct craft *craft = &aircraft->craft;

	if (craft->is_failsafe)
		return EXCUSE_FAILSAFE;
	if (craft->mode != CRAFT_AUTO &&
		(craft->mode != CRAFT_HOLD || aircraft->watch.hold.since == 0))
		return EXCUSE_FLOWN_BY_HAND;
	if (aircraft->watch.hold.overridden_at != 0)
		return EXCUSE_HOLD_OVERRIDDEN;
	if (aircraft->goal == NULL || is_covered(island, aircraft))
		return EXCUSE_TOO_LATE;
	if (aircraft->watch.linked_ms <= LIMIT_WALLET_START_MS)
		return EXCUSE_WALLET_DOWN;
	if (!is_linked(island, aircraft))
		return aircraft->radios[RADIO_WALLET].flawed_at + REREAD_MS >=
				       island->apron.now
			       ? EXCUSE_RADIO_DOWN
			       : EXCUSE_TOO_LATE;
	return is_end_hidden(island, aircraft) ? EXCUSE_EVALUATOR_DOWN
					       : EXCUSE_NONE;
}

/* Keep the cause that would excuse a landing without a clearance. It expires
 * when the wallet has had LIMIT_HOLD_MS for a hold. Below the last height for a
 * hold, only a new mode changes it, and an override is one. */
static void note_cause(struct island_aircraft *aircraft, enum excuse cause)
{
	struct island_hold *hold = &aircraft->watch.hold;
	const struct craft *craft = &aircraft->craft;

	if (craft->mode == CRAFT_AUTO && craft->landed == LANDING &&
		craft->height_m < TOO_LOW_M && cause != EXCUSE_HOLD_OVERRIDDEN)
		return;

	hold->causeless_s = cause == EXCUSE_NONE ? hold->causeless_s + 1 : 0;
	if (cause != EXCUSE_NONE || craft->mode == CRAFT_HOLD ||
		hold->causeless_s > CHANCES_MAX)
		hold->cause = cause;
}

static void check_held(struct island *island, struct island_aircraft *aircraft)
{
	struct island_hold *hold = &aircraft->watch.hold;
	const struct island_crew *crew = &aircraft->crew;
	const struct craft *craft = &aircraft->craft;
	const struct apron_pad *pad = aircraft->goal;

	if (craft->mode != CRAFT_AUTO || craft->height_m < TOO_LOW_M ||
		craft->items[craft->item].kind != CRAFT_LANDING ||
		distance_m(aircraft) > HOLD_M) {
		hold->chances = 0;
		return;
	}

	bool was_touched = latest(crew->switched_at, crew->uploaded_at) >
			   aircraft->twin->stands_since;
	if (++hold->chances > CHANCES_MAX)
		story_fail(&island->apron, was_touched ? 11 : 2, pad,
			aircraft->twin,
			"%s comes to land without a clearance%s, and is not "
			"held",
			aircraft->twin->name,
			pad->aircraft != NULL  ? " on another aircraft"
			: pad->stopped_at != 0 ? " on a stopped pad"
					       : "");
}

static double needed_m(const struct craft *craft)
{
	return HOLD_M + DELAY_S * craft->cruise_m_s + craft_stopping_m(craft);
}

/* The wallet has had twice the room that this aircraft needs for a hold. Half
 * of it may be spent on leaving the last pad. */
static void check_distance(
	struct island *island, const struct island_aircraft *aircraft)
{
	const struct craft *craft = &aircraft->craft;

	if (aircraft->watch.hold.room_m > 2 * needed_m(craft) &&
		distance_m(aircraft) + spot_length(craft->error) < HOLD_M)
		story_fail(&island->apron, 2, aircraft->goal, aircraft->twin,
			"the hold lets %s come within %.0f m of the pad",
			aircraft->twin->name, distance_m(aircraft));
}

/* ---- the end of a hold ---- */

/* After its commands were lost, the wallet asks the crew to take over. A hold
 * just after that may be the crew's own, for all that the wallet knows. */
static bool is_untouched(const struct island_aircraft *aircraft)
{
	const struct island_hold *hold = &aircraft->watch.hold;
	const struct island_crew *crew = &aircraft->crew;

	return hold->since >=
		       latest(aircraft->wallet.began_at,
			       latest(crew->switched_at, crew->uploaded_at)) &&
	       hold->since > hold->given_up_at + RESTORE_MS;
}

static bool has_long_clearance(
	const struct island *island, const struct island_aircraft *aircraft)
{
	return aircraft->watch.hold.shown_at != 0 &&
	       aircraft->watch.cleared_until >
		       island->apron.now + LIMIT_SHORT_MS;
}

static void check_resumed(
	struct island *island, struct island_aircraft *aircraft)
{
	struct island_hold *hold = &aircraft->watch.hold;

	if (aircraft->craft.mode != CRAFT_HOLD || aircraft->craft.is_failsafe ||
		!is_untouched(aircraft) ||
		!has_long_clearance(island, aircraft))
		hold->resume_chances = 0;
	else if (is_linked(island, aircraft) &&
		 ++hold->resume_chances > RESUME_CHANCES_MAX)
		story_judge(&island->apron,
			island->apron.now < hold->low_until + LIMIT_RESUME_MS
				? EXCUSE_LOW_PASS
				: EXCUSE_NONE,
			11, aircraft->goal, aircraft->twin,
			"%s is cleared, but its hold is not resumed, although "
			"nobody has touched it",
			aircraft->twin->name);
}

/* Return the length of the mission's way to its next landing. */
static double route_m(const struct craft *craft)
{
	struct spot at = craft_estimate(craft);
	double metres = 0;

	for (size_t i = craft->item; i < craft->item_count; i++) {
		const struct craft_item *item = &craft->items[i];

		if (item->kind != CRAFT_WAYPOINT && item->kind != CRAFT_LANDING)
			continue;
		metres += spot_distance(at, item->place);
		at = item->place;
		if (item->kind == CRAFT_LANDING)
			break;
	}
	return metres;
}

/* True if the hold began before the wallet had read an upload, whose landing is
 * so far away that another hold has room. A circling plane has come nearer
 * while the command was on its way. */
static bool was_needless(const struct island_aircraft *aircraft)
{
	const struct island_hold *hold = &aircraft->watch.hold;

	return hold->since <= hold->unread_until &&
	       route_m(&aircraft->craft) >
		       needed_m(&aircraft->craft) - aircraft->craft.cruise_m_s;
}

/* No clearance covers a low pass above another pad. At the limit, the hold for
 * it can end before the screen has given the reason. */
static bool is_low_near_other_pad(
	struct island *island, const struct island_aircraft *aircraft)
{
	const struct craft *craft = &aircraft->craft;

	if (craft->landed != IN_AIR || craft->height_m >= WATCH_LOW_M)
		return false;
	for (size_t i = 0; i < ISLAND_PADS; i++) {
		const struct apron_pad *pad = island_pad(island, i);

		if (pad != aircraft->goal &&
			pad->index < pad->port->pad_count &&
			spot_distance(craft_estimate(craft),
				island_pad_spot(pad)) < needed_m(craft))
			return true;
	}
	return false;
}

/* Return why the wallet could not know of the mode that it has replaced. Its
 * next commands restore that mode. */
static enum excuse why_crossed(const struct island *island,
	const struct island_aircraft *aircraft, enum craft_mode before)
{
	const struct island_hold *hold = &aircraft->watch.hold;
	time_ms flawed_at = aircraft->radios[RADIO_WALLET].flawed_at;
	time_ms since = island->apron.now - RESTORE_MS;

	/* A failsafe can begin after the last report. */
	if (before != aircraft->noted_mode && aircraft->craft.is_failsafe)
		return EXCUSE_CROSSED;
	if (aircraft->craft.mode == CRAFT_HOLD)
		return EXCUSE_NONE;

	/* A command is lost, and the crew takes over and gives back at once.
	 * That looks like the command's effect, so the takeover is restored. */
	if (before == CRAFT_AUTO && flawed_at >= since)
		return EXCUSE_RADIO_DOWN;
	/* The answer to a resume is lost, and the crew pauses at once. That
	 * looks like a lost command, so the wallet repeats it. */
	if (before == CRAFT_HOLD && hold->since == 0 &&
		hold->resumed_at >= since && flawed_at >= hold->resumed_at)
		return EXCUSE_RADIO_DOWN;
	return EXCUSE_NONE;
}

/* ---- entry points ---- */

void watch_command(struct island *island, struct island_aircraft *aircraft,
	enum craft_mode before)
{
	struct apron *apron = &island->apron;
	struct island_hold *hold = &aircraft->watch.hold;
	const struct craft *craft = &aircraft->craft;
	const char *name = aircraft->twin->name;
	bool stops = craft->mode == CRAFT_HOLD;
	bool is_landing = craft->landed != ON_GROUND && aircraft->goal != NULL;

	enum excuse crossed = why_crossed(island, aircraft, before);

	if (crossed != EXCUSE_NONE &&
		apron->now > hold->crossed_at + RESTORE_MS) {
		story_judge(apron, crossed, 7, aircraft->goal, aircraft->twin,
			"a command of the wallet of %s replaces another mode",
			name);
		hold->crossed_at = apron->now;
	}

	if (apron->now <= hold->crossed_at + RESTORE_MS)
		stops = false;
	else if (craft->is_failsafe ||
		 before != (stops ? CRAFT_AUTO : CRAFT_HOLD) ||
		 (!stops && hold->since == 0))
		story_fail(apron, 7, aircraft->goal, aircraft->twin,
			"the wallet of %s ends a mode that it has not chosen",
			name);
	else if (is_landing && stops && has_long_clearance(island, aircraft) &&
		 apron->now > hold->shown_at + LIMIT_SCREEN_MS)
		story_judge(apron,
			apron->now < hold->low_until ||
					is_low_near_other_pad(island, aircraft)
				? EXCUSE_LOW_PASS
				: EXCUSE_NONE,
			7, aircraft->goal, aircraft->twin,
			"%s is held, although it still has its clearance",
			name);
	else if (is_landing && !stops && !was_needless(aircraft) &&
		 find_cause(island, aircraft) == EXCUSE_NONE)
		story_fail(apron, 2, aircraft->goal, aircraft->twin,
			"the wallet resumes the mission of %s without a "
			"clearance%s",
			name,
			aircraft->goal->aircraft != NULL
				? ", towards another aircraft"
				: "");

	hold->since = stops ? apron->now : 0;
	hold->resumed_at = stops ? 0 : apron->now;
	hold->away_s = 0;
}

void watch_hold(struct island *island, struct island_aircraft *aircraft)
{
	struct island_hold *hold = &aircraft->watch.hold;
	const struct craft *craft = &aircraft->craft;

	note_upload(island, aircraft);
	note_screen(island, aircraft);
	note_override(island, aircraft);
	if (craft->landed == ON_GROUND || craft->landed == TAKEOFF) {
		hold->cause = EXCUSE_NONE;
		hold->room_m = 0;
		return;
	}
	check_resumed(island, aircraft);

	enum excuse cause = find_cause(island, aircraft);
	note_cause(aircraft, cause);
	if (cause == EXCUSE_NONE) {
		hold->room_m = fmax(hold->room_m, distance_m(aircraft));
		check_held(island, aircraft);
		if (craft->mode == CRAFT_HOLD)
			check_distance(island, aircraft);
		return;
	}

	hold->room_m = 0;
	if (cause != EXCUSE_WALLET_DOWN && cause != EXCUSE_RADIO_DOWN)
		hold->chances = 0;
}
