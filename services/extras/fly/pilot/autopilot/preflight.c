/* fly/pilot/autopilot/preflight.c -- see preflight.h. Values: events.cpp and
 * fence.cpp of ArduCopter and ArduPlane, quadplane.h, and PX4's failsafe.cpp.
 */
#include "preflight.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "flat.h"
#include "hold.h"
#include "po/po.h"

enum {
	OPTIONAL_S = 3, /* seconds with a link in which answers are awaited */
	REQUIRED_S = 20,
	STOP_MS_MIN = 5000,
	START_MS_MAX = 5000, /* a first Delay, which lets the motors spin up */
	TAILWIND_M_S = 8,
	CONTINUE_AFTER_LAND = 4, /* a bit of MIS_OPTIONS */
};

static const char no_answer[] =
	N_("The autopilot does not send its parameters. Check that the router "
	   "forwards in both directions.");
static const char wrong_type[] =
	N_("Holding a mission requires a copter with ArduPilot or PX4, or a "
	   "VTOL with ArduPlane. With --no-hold, the pilot must wait for each "
	   "clearance.");
static const char runway[] = N_("Perch books pads, and cannot protect a "
				"take-off or a landing on a runway.");
static const char no_level[] =
	N_("A hold is not safe, because the autopilot reports no battery "
	   "level. Set up its battery monitor.");
static const char restarts[] =
	N_("The mission would restart from its beginning after a hold. Set the "
	   "autopilot's MIS_RESTART to 0.");
static const char hovers[] =
	N_("No battery failsafe would end a hold. Choose a return or a landing "
	   "in COM_LOW_BAT_ACT (PX4), or in BATT_FS_LOW_ACT and "
	   "BATT_FS_CRT_ACT of each battery (ArduPilot).");
static const char no_threshold[] =
	N_("The battery failsafe has no threshold, so it would not end a hold. "
	   "Set BATT_LOW_VOLT or BATT_LOW_MAH for your battery.");
static const char brakes[] =
	N_("The failsafe actions Brake and Guided cannot be distinguished from "
	   "a hold. Choose another action in FS_THR_ENABLE, FS_GCS_ENABLE and "
	   "FENCE_ACTION.");
static const char continues[] =
	N_("If the link is lost, the autopilot would continue a mission, but "
	   "would not continue a hold. Change FS_OPTIONS (ArduCopter), "
	   "FS_LONG_ACTN (ArduPlane), or COM_RCL_EXCEPT and COM_DLL_EXCEPT "
	   "(PX4).");
static const char waits[] =
	N_("A hold could cancel a failsafe whose action is still delayed. Set "
	   "the autopilot's COM_FAIL_ACT_T to 0.");
static const char stays_armed[] =
	N_("With bit 2 of MIS_OPTIONS, ArduPlane stays armed after a landing, "
	   "skips each Delay, and can lift off without a clearance. Set "
	   "MIS_OPTIONS to 0.");
static const char on_rotors[] =
	N_("A VTOL cannot be held while it flies on its rotors or descends, "
	   "unless Q_GUIDED_MODE is 1.");
static const char unknown_item[] =
	N_("The wallet cannot determine where one of the mission items takes "
	   "the aircraft. Use waypoints, loiters, take-offs and landings.");
static const char returns[] =
	N_("An RTL item can end at a rally point, and a VTOL cannot be held "
	   "during RTL. End the mission with a landing item.");
static const char no_delay[] =
	N_("The aircraft would take off from an intermediate stop before it "
	   "can be cleared or held. Put a Delay of 30 s before that take-off.");
static const char disarms[] = N_(
	"The aircraft disarms at each intermediate stop. To continue, make the "
	"next take-off the current item, wait for the clearance, and arm.");
static const char stuck[] =
	N_("ArduPlane does not arm while its current item is a landing. Make "
	   "the take-off the current item.");
static const char climbs[] =
	N_("If the radio link is lost during the descent, the aircraft climbs "
	   "again and returns. Set bit 3 of FS_OPTIONS to let it land.");
static const char stranded[] =
	N_("If the radio link is lost during a hold, the aircraft waits until "
	   "its battery is low. Configure the ground station failsafe so that "
	   "it ends a hold.");
static const char circles[] =
	N_("With Q_RTL_MODE 0, a returning aircraft circles and never lands. "
	   "Set Q_RTL_MODE to 1.");
static const char far_rally[] =
	N_("A failsafe ignores a rally point beyond RALLY_LIMIT_KM, even if "
	   "home is farther. Set RALLY_LIMIT_KM to 0 for no limit.");
static const char no_home[] = N_("A failsafe flies to a rally point, even if "
				 "home is nearer. Set RALLY_INCL_HOME to 1.");
static const char many_rally[] =
	N_("The wallet reads only 16 rally points. It detects a return to any "
	   "further rally point only when the aircraft descends.");
static const char spiral[] =
	N_("After a hold in its descent, a VTOL would fly its spiral approach "
	   "again from a low height. Clear bit 4 of Q_OPTIONS, and param1 of "
	   "VTOL_LAND.");
static const char short_leg[] =
	N_("A leg is so short that the VTOL would circle above a pad in a "
	   "hold. Plan a longer route.");
static const char late_start[] =
	N_("The aircraft would lift off by itself when the Delay ends, and its "
	   "clearance may have expired by then. Remove the Delay, and give "
	   "--depart.");
static const char time_of_day[] =
	N_("A Delay without seconds lasts until a time of day, so no slot fits "
	   "the flight. Set the Delay in seconds, or remove it and give "
	   "--depart.");
static const char halts[] =
	N_("PX4 waits at an item without \"autocontinue\", so no slot fits the "
	   "flight. Set that flag.");
static const char moved_home[] =
	N_("Arming at an intermediate stop moves the home position there, so a "
	   "later RTL item would return to that stop. End the mission with a "
	   "landing item.");
static const char leaves_fence[] = N_(
	"The route leaves the autopilot's fence, which would end the mission "
	"there. Change the route or the fence.");
static const char narrow_fence[] =
	N_("Circling during a hold could breach the autopilot's fence, which "
	   "would end the mission. Widen the fence around the approach and the "
	   "pad.");
static const char unread_fence[] = N_(
	"The wallet could not read the fence's polygons and circles, so it "
	"cannot check the route. Check the link, and use at most 256 points.");
static const char long_approach[] =
	N_("ArduPlane finishes its landing item in a failsafe, and cannot be "
	   "held then. Put a waypoint 300 m before the pad, so that the hold "
	   "begins before the landing item.");

enum finding_level {
	WARNING,
	HOLD_WARNING, /* ignored with --no-hold, like the next two */
	HOLD_REFUSAL,
	NO_HOLD, /* a refusal; if the aircraft flies all the same, it is not
		    held */
	REFUSAL,
};

struct preflight_turn {
	struct preflight_findings *findings;
	struct autopilot_reports *reports;
	struct aircraft_status *status;
	const struct mission_download *download;
	enum airframe airframe;
	bool may_hold;
};

/* ---- findings ---- */

/* True if the finding refuses the flight. */
static bool add(const struct preflight_turn *t, enum finding_level level,
	const char *subject, const char *cure, const char *note)
{
	struct preflight_finding finding = {
		.note = note, .is_refusal = level >= HOLD_REFUSAL};
	bool is_for_hold = level != WARNING && level != REFUSAL;

	if (level == NO_HOLD)
		t->status->can_hold = false;
	if (is_for_hold && !t->may_hold)
		return false;

	snprintf(finding.text, sizeof(finding.text), "%s: %s%s", subject, cure,
		is_for_hold && finding.is_refusal ? ", or use --no-hold" : "");
	if (finding.is_refusal && t->status->refusal[0] == '\0')
		memcpy(t->status->refusal, finding.text, sizeof(finding.text));
	if (t->findings->count < FINDINGS_MAX)
		t->findings->all[t->findings->count++] = finding;
	return finding.is_refusal;
}

/* Request a parameter again and again. Otherwise a refusal would stay if the
 * pilot corrects the parameter, and the autopilot's report of that is lost. */
static void watch(const struct preflight_turn *t, enum parameter which)
{
	t->reports->parameters.watched |= UINT64_C(1) << which;
}

static void add_parameter(const struct preflight_turn *t,
	enum finding_level level, enum parameter which, const char *cure,
	const char *note)
{
	if (add(t, level, parameters_name(which), cure, note))
		watch(t, which);
}

static void add_item(const struct preflight_turn *t, enum finding_level level,
	size_t item, const char *cure, const char *note)
{
	char subject[sizeof("item 65535")];

	snprintf(subject, sizeof(subject), "item %u", (uint16_t)item);
	add(t, level, subject, cure, note);
}

static int value(const struct preflight_turn *t, enum parameter which)
{
	return parameters_get(&t->reports->parameters, which);
}

/* Return these bits of a parameter, or -1 while it is unknown. */
static int bits(const struct preflight_turn *t, enum parameter which, int mask)
{
	return value(t, which) < 0 ? -1 : value(t, which) & mask;
}

/* A check needs a parameter whose value is unknown. Wait for it at first, and
 * then refuse the flight. */
static void await_parameter(const struct preflight_turn *t,
	enum finding_level level, enum parameter which)
{
	if (t->reports->link_s >= REQUIRED_S)
		add_parameter(t, level, which, "check the link", no_answer);
	else if (level == REFUSAL || t->may_hold)
		t->status->is_checking = true;
}

/* ---- the aircraft ---- */

static void check_answers(const struct preflight_turn *t)
{
	const struct autopilot_reports *reports = t->reports;
	bool has_values = parameters_are_known(&reports->parameters, false);
	bool has_level = reports->level_heartbeats > 0;

	if (reports->link_s < REQUIRED_S) {
		bool is_waiting = !has_values || (t->may_hold && !has_level) ||
				  (reports->link_s < OPTIONAL_S &&
					  !parameters_are_known(
						  &reports->parameters, true));

		t->status->can_hold = has_values && has_level;
		t->status->is_checking =
			is_waiting && (t->may_hold || t->airframe == ARDUPLANE);
		return;
	}

	if (!has_values)
		add(t, NO_HOLD, "no parameters", "check the link", no_answer);
	if (!has_values && !t->may_hold)
		add(t, WARNING, "no parameters", "check the link", no_answer);
	if (!has_level)
		add(t, NO_HOLD, "no battery level", "set up its monitor",
			no_level);
}

static void check_threshold(const struct preflight_turn *t)
{
	enum parameter unknown = PARAMETER_COUNT;

	for (enum parameter i = BATT_LOW_VOLT; i <= BATT_CRT_MAH; i++) {
		if (value(t, i) > 0)
			return;
		if (value(t, i) < 0 && unknown == PARAMETER_COUNT)
			unknown = i;
	}

	if (unknown != PARAMETER_COUNT)
		await_parameter(t, NO_HOLD, unknown);
	else
		add_parameter(t, NO_HOLD, BATT_LOW_VOLT,
			"set it or BATT_LOW_MAH", no_threshold);
	watch(t, BATT_LOW_MAH);
}

static void check_ardupilot(const struct preflight_turn *t)
{
	enum { NONE = 0, BRAKE_OR_LAND = 7 };

	if (value(t, MIS_RESTART) > 0)
		add_parameter(t, NO_HOLD, MIS_RESTART, "set it to 0", restarts);
	for (enum parameter i = BATT_FS_ACT; i < BATT_LOW_VOLT; i++) {
		if (value(t, i) == NONE || (value(t, i) == BRAKE_OR_LAND &&
						   t->airframe == ARDUCOPTER))
			add_parameter(
				t, NO_HOLD, i, "choose RTL or Land", hovers);
	}
	check_threshold(t);
}

static void check_arducopter(const struct preflight_turn *t)
{
	enum { BRAKE_OR_LAND = 7, FENCE_BRAKE = 4 };
	enum { IN_AUTO = 3, IN_LANDING = 8, IN_PILOT_MODES = 16 };

	for (enum parameter i = FS_THR_ENABLE; i <= FS_GCS_ENABLE; i++) {
		if (value(t, i) == BRAKE_OR_LAND)
			add_parameter(t, NO_HOLD, i, "set it to 1", brakes);
	}
	if (value(t, FENCE_ACTION) == FENCE_BRAKE)
		add_parameter(t, NO_HOLD, FENCE_ACTION, "set it to 1", brakes);
	if (bits(t, FS_OPTIONS, IN_AUTO) > 0)
		add_parameter(t, NO_HOLD, FS_OPTIONS, "set it to 8", continues);

	if (value(t, FS_GCS_ENABLE) > 0 && bits(t, FS_OPTIONS, IN_LANDING) == 0)
		add_parameter(t, WARNING, FS_OPTIONS,
			"a radio gap aborts a landing", climbs);
	if (value(t, FS_GCS_ENABLE) == 0)
		add_parameter(t, HOLD_WARNING, FS_GCS_ENABLE,
			"a lost link ends no hold", stranded);
	if (bits(t, FS_OPTIONS, IN_PILOT_MODES) > 0)
		add_parameter(t, HOLD_WARNING, FS_OPTIONS,
			"a lost link ends no hold", stranded);
}

static void check_arduplane(const struct preflight_turn *t)
{
	enum { CONTINUE, RETURN, GLIDE, PARACHUTE, TO_AUTO };
	enum { ONLY_IN_AUTO = 3, ALWAYS_ROTORS = 2 };
	enum { FENCE_GUIDED = 6, FENCE_GUIDED_THROTTLE };
	int action = value(t, FS_LONG_ACTN), station = value(t, FS_GCS_ENABL);
	int fence = value(t, FENCE_ACTION);

	if (bits(t, MIS_OPTIONS, CONTINUE_AFTER_LAND) > 0)
		add_parameter(
			t, REFUSAL, MIS_OPTIONS, "set it to 0", stays_armed);
	/* A landing item ignores this failsafe, and a hold does not. */
	if ((station > 0 || value(t, THR_FAILSAFE) == 1) &&
		(action == CONTINUE || action == GLIDE || action == PARACHUTE ||
			action == TO_AUTO))
		add_parameter(
			t, NO_HOLD, FS_LONG_ACTN, "set it to 1", continues);
	if (value(t, Q_GUIDED_MODE) > 0 &&
		(fence == FENCE_GUIDED || fence == FENCE_GUIDED_THROTTLE))
		add_parameter(t, NO_HOLD, FENCE_ACTION, "set it to 1", brakes);

	if (value(t, Q_GUIDED_MODE) == 0 && value(t, Q_ENABLE) == ALWAYS_ROTORS)
		add_parameter(
			t, NO_HOLD, Q_GUIDED_MODE, "set it to 1", on_rotors);
	else if (value(t, Q_GUIDED_MODE) == 0)
		add_parameter(t, HOLD_WARNING, Q_GUIDED_MODE,
			"no hold on the rotors", on_rotors);
	if (value(t, Q_RTL_MODE) == 0)
		add_parameter(t, WARNING, Q_RTL_MODE, "a return does not land",
			circles);
	if (station == 0 || station == ONLY_IN_AUTO)
		add_parameter(t, HOLD_WARNING, FS_GCS_ENABL,
			"a lost link ends no hold", stranded);
}

static void check_px4(const struct preflight_turn *t)
{
	enum { IN_MISSION = 1, IN_HOLD = 2 };

	if (value(t, COM_LOW_BAT_ACT) == 0)
		add_parameter(
			t, NO_HOLD, COM_LOW_BAT_ACT, "set it to 3", hovers);
	/* During this delay, no heartbeat shows the failsafe's mode. */
	if (value(t, COM_FAIL_ACT_T) > 0)
		add_parameter(t, NO_HOLD, COM_FAIL_ACT_T, "set it to 0", waits);
	for (enum parameter i = COM_RCL_EXCEPT; i <= COM_DLL_EXCEPT; i++) {
		if (bits(t, i, IN_MISSION | IN_HOLD) == IN_MISSION)
			add_parameter(t, NO_HOLD, i, "clear bit 0", continues);
	}
	if (value(t, NAV_DLL_ACT) == 0)
		add_parameter(t, HOLD_WARNING, NAV_DLL_ACT,
			"a lost link ends no hold", stranded);
}

static void check_aircraft(const struct preflight_turn *t)
{
	if (reports_has_wing(t->reports) &&
		t->reports->vtol_state == VTOL_NONE) {
		t->status->can_hold = false;
		add(t, REFUSAL, "a plane needs a runway",
			"fly a copter or a VTOL", runway);
		return;
	}
	if (t->airframe == AIRFRAME_OTHER || t->airframe == PX4_PLANE) {
		add(t, NO_HOLD, "aircraft type", "fly a copter or a QuadPlane",
			wrong_type);
		return;
	}

	check_answers(t);
	if (t->airframe == PX4_COPTER)
		check_px4(t);
	else
		check_ardupilot(t);
	if (t->airframe == ARDUCOPTER)
		check_arducopter(t);
	if (t->airframe == ARDUPLANE)
		check_arduplane(t);
}

/* ---- the mission ---- */

/* On the ground, a mission that has ended would start from its beginning. */
static size_t next_leg(const struct aircraft_status *status)
{
	bool has_ended = status->leg >= status->mission.leg_count;

	return has_ended && status->landed == ON_GROUND ? 0 : status->leg;
}

static void check_item(const struct preflight_turn *t, size_t index)
{
	enum { RUNWAY_TAKE_OFF = 2, RUNWAY_LANDING = 4, SPIRAL = 16 };
	enum { LAND_WITH_SPIRAL = 1 };
	const struct mission_item *item = &t->download->mission.items[index];
	int option = item->kind == ITEM_LAND ? RUNWAY_LANDING : RUNWAY_TAKE_OFF;
	bool is_plane = t->airframe == ARDUPLANE;

	/* ArduPlane lands for PAYLOAD_PLACE, and lifts off by itself. */
	if (item->kind == ITEM_UNKNOWN ||
		(item->kind == ITEM_PLACE && is_plane))
		add_item(t, REFUSAL, index, "not supported, remove it",
			unknown_item);
	if (item->kind == ITEM_UNTIL)
		add_item(t, REFUSAL, index,
			"waits for a time of day, use --depart", time_of_day);
	if (item->is_halting && index + 1 < t->download->mission.count)
		add_item(t, REFUSAL, index, "set its autocontinue", halts);
	if (item->may_use_runway && bits(t, Q_OPTIONS, option) > 0)
		add_item(t, REFUSAL, index, "needs a runway, use the VTOL item",
			runway);
	if (item->kind == ITEM_LAND && value(t, Q_GUIDED_MODE) > 0 &&
		(item->value == LAND_WITH_SPIRAL ||
			bits(t, Q_OPTIONS, SPIRAL) > 0))
		add_item(t, HOLD_REFUSAL, index, "use no spiral approach",
			spiral);
	if (item->kind == ITEM_ROTORS && value(t, Q_GUIDED_MODE) == 0) {
		add_item(t, HOLD_REFUSAL, index, "set Q_GUIDED_MODE to 1",
			on_rotors);
		watch(t, Q_GUIDED_MODE);
	}
	if (item->kind == ITEM_LAND && is_plane && index == t->status->item &&
		!t->status->is_armed)
		add_item(t, WARNING, index, "to fly, make a take-off current",
			stuck);
}

/* The pilot starts the mission when it is cleared, and no hold protects the
 * first take-off. So the lift-off must follow at once. */
static void check_start(const struct preflight_turn *t)
{
	const struct mission *mission = &t->download->mission;

	if (t->status->landed != ON_GROUND || next_leg(t->status) > 0 ||
		t->status->mission.legs[0].ground_ms <= START_MS_MAX)
		return;

	for (size_t i = 0; i < mission->count; i++) {
		if (mission->items[i].kind == ITEM_DELAY) {
			add_item(t, REFUSAL, i,
				"delays the take-off, use --depart",
				late_start);
			return;
		}
	}
}

/* Check the stop between a leg and the one before it. */
static void check_stop(
	const struct preflight_turn *t, const struct mission_leg *leg)
{
	if (t->status->habits.disarms_at_stops) {
		add_item(t, WARNING, leg[-1].landing_item,
			"disarms there, arm it by hand", disarms);
		return;
	}

	for (size_t i = leg[-1].landing_item; i < leg->take_off_item; i++) {
		if (mission_last_delay(&t->download->mission, i) >= STOP_MS_MIN)
			return;
	}
	add_item(t, t->may_hold ? REFUSAL : WARNING, leg->take_off_item,
		"put a Delay of 30 s before it", no_delay);
}

/* Return the distance that the aircraft flies within a leg's landing item. */
static double landing_item_m(
	const struct mission *mission, const struct mission_leg *leg)
{
	for (size_t i = leg->landing_item; i-- > leg->take_off_item + 1u;) {
		if (position_is_valid(mission->items[i].place))
			return position_distance(
				mission->items[i].place, leg->to);
	}
	return position_distance(leg->from, leg->to);
}

static void check_leg(
	const struct preflight_turn *t, const struct mission_leg *leg)
{
	const struct mission *mission = &t->download->mission;
	bool has_rally = t->download->rally.count > 0 ||
			 t->download->rally_reading == LIST_UNANSWERED;
	bool is_return = mission->items[leg->landing_item].kind == ITEM_RETURN;

	if (is_return && t->download->rally_reading == LIST_AWAITED)
		t->status->is_checking = true;
	if (is_return && t->status->habits.disarms_at_stops &&
		leg > &t->status->mission.legs[next_leg(t->status)])
		add_item(t, REFUSAL, leg->landing_item,
			"replace RTL with a landing", moved_home);
	else if (is_return && (has_rally || t->airframe == ARDUPLANE))
		add_item(t, has_rally ? REFUSAL : HOLD_REFUSAL,
			leg->landing_item, "replace RTL with a landing",
			returns);
	if (t->airframe != ARDUPLANE || !position_is_valid(leg->from))
		return;

	struct mission_start start = {leg->from, t->status->home,
		.cruise_m_s = parameters_cruise_m_s(&t->reports->parameters)};
	struct mission_rest way =
		mission_rest_from(mission, leg->take_off_item, &start);
	if (way.distance_m < 2 * hold_room_m(t->reports, way.speed_m_s))
		add_item(t, HOLD_WARNING, leg->landing_item,
			"a hold would circle over a pad", short_leg);

	double stop_m = hold_distance_m(t->reports, way.speed_m_s) +
			way.speed_m_s * REACTION_S;
	if (!is_return && landing_item_m(mission, leg) > stop_m)
		add_item(t, HOLD_WARNING, leg->landing_item,
			"put a waypoint 300 m before it", long_approach);
}

static void check_rally(const struct preflight_turn *t)
{
	const struct rally_points *rally = &t->download->rally;
	double limit_m = 1000 * t->reports->parameters.values[RALLY_LIMIT_KM];
	bool is_far = false;

	for (size_t i = 0; i < rally->count && i < RALLY_POINTS_MAX; i++)
		is_far |= position_distance(t->status->home, rally->places[i]) >
			  2 * limit_m;

	if (is_far && limit_m > 0 && position_is_valid(t->status->home))
		add_parameter(t, WARNING, RALLY_LIMIT_KM,
			"a rally point is too far", far_rally);
	if (rally->count > 0 && value(t, RALLY_INCL_HOME) == 0)
		add_parameter(t, WARNING, RALLY_INCL_HOME,
			"a return ignores home", no_home);
	if (rally->count > RALLY_POINTS_MAX)
		add(t, REFUSAL, "rally points", "too many, use at most 16",
			many_rally);
}

/* ---- the fence ---- */

static void check_fence_parameters(const struct preflight_turn *t)
{
	const struct autopilot_parameters *parameters = &t->reports->parameters;
	enum parameter unknown = fence_unknown_parameter(parameters);

	if (unknown != PARAMETER_COUNT &&
		(t->reports->link_s < REQUIRED_S ||
			fence_is_supported(parameters)))
		await_parameter(t, REFUSAL, unknown);
}

static bool switches_fence_on(const struct mission *mission)
{
	for (size_t i = 0; i < mission_item_count(mission); i++) {
		if (mission->items[i].kind == ITEM_FENCE &&
			mission->items[i].value != 0)
			return true;
	}
	return false;
}

static void check_fence_list(
	const struct preflight_turn *t, const struct fence_rules *rules)
{
	const struct mission_download *download = t->download;

	if (!rules->uses_list ||
		(!rules->is_on && !switches_fence_on(&download->mission)))
		return;
	if (download->fence_reading == LIST_AWAITED)
		t->status->is_checking = true;
	else if (download->fence_reading == LIST_UNANSWERED)
		add(t, REFUSAL, "fence", "no answer, check the link",
			unread_fence);
	else if (download->fence.count > FENCE_POINTS_MAX)
		add(t, REFUSAL, "fence", "too many points, use at most 256",
			unread_fence);
}

static void watch_fence(
	const struct preflight_turn *t, const struct fence_rules *rules)
{
	watch(t, rules->switched_by);
	watch(t, rules->radius_by);
	watch(t, rules->height_by);
	if (value(t, FENCE_ALT_MAX_TP) >= 0)
		watch(t, FENCE_ALT_MAX_TP);
}

/* Return false if the path leaves the fence. */
static bool check_route(const struct preflight_turn *t,
	const struct fence_rules *rules, struct mission_path path)
{
	const struct path_stretch *stretch;
	char cure[REFUSAL_TEXT_SIZE / 2] = "leaves the fence, change the route";

	while ((stretch = path_next(&path)) != NULL) {
		enum fence_breach breach = fence_check(
			rules, &t->download->fence, &path.start.at, stretch, 0);

		if (breach == BREACH_NONE || stretch->is_release)
			continue;
		if (breach != BREACH_LIST)
			snprintf(cure, sizeof(cure),
				"leaves the fence, raise %s",
				parameters_name(breach == BREACH_HEIGHT
							? rules->height_by
							: rules->radius_by));
		add_item(t, REFUSAL, stretch->item, cure, leaves_fence);
		watch_fence(t, rules);
		return false;
	}
	return true;
}

/* Return a stretch without its first metres. */
static struct path_stretch shorten(struct path_stretch stretch, double metres)
{
	struct flat_map map = flat_map_at(stretch.from.place);
	struct flat_line line = {.to = flat_point_of(&map, stretch.to.place)};

	if (metres > 0)
		stretch.from.place = flat_position_of(
			&map, flat_along(line, metres / stretch.own.length_m));
	return stretch;
}

/* A VTOL circles around the place where its hold begins. With a tailwind that
 * is earlier, and after a revocation it can be anywhere up to the pad. The turn
 * back to the mission can lead outwards, so it needs as much room again. */
static void check_room(const struct preflight_turn *t,
	const struct fence_rules *rules, struct mission_path path)
{
	const struct mission_leg *leg = path.leg;
	double speed_m_s = mission_rest_from(
		path.mission, leg->landing_item, &path.start.at)
				   .speed_m_s;
	double room_m = 2 * hold_room_m(t->reports, speed_m_s);
	double fast_m_s = speed_m_s + TAILWIND_M_S;
	double free_m = path.total.length_m - fast_m_s * REACTION_S -
			hold_distance_m(t->reports, fast_m_s);
	const struct path_stretch *stretch;
	char cure[REFUSAL_TEXT_SIZE / 2];

	/* An aircraft this close may circle already, and so use that room. */
	if (path.start.is_flying && path.done.length_m >= free_m)
		return;

	while ((stretch = path_next(&path)) != NULL) {
		double early_m = free_m - stretch->before.length_m;

		if (early_m > stretch->own.length_m || stretch->is_release)
			continue;
		struct path_stretch part = shorten(*stretch, early_m);
		if (fence_check(rules, &t->download->fence, &path.start.at,
			    &part, room_m) == BREACH_NONE)
			continue;

		snprintf(cure, sizeof(cure), "a hold needs %.0f m to the fence",
			ceil(room_m));
		add_item(t, HOLD_REFUSAL, stretch->item, cure, narrow_fence);
		watch_fence(t, rules);
		return;
	}
}

/* Follow the rest of the mission. The height of a stop is unknown here. */
static void check_fence(const struct preflight_turn *t)
{
	const struct mission_plan *plan = &t->status->mission;
	struct fence_rules rules = fence_rules_of(&t->reports->parameters);
	struct path_start start = path_start_of(t->status);
	struct mission_path path;

	check_fence_parameters(t);
	if (!rules.uses_list && rules.radius_m <= 0 && rules.height_m <= 0)
		return;
	check_fence_list(t, &rules);

	start.is_fenced = rules.is_on;
	for (size_t i = next_leg(t->status); i < plan->leg_count; i++) {
		path_begin(
			&path, &t->download->mission, &plan->legs[i], &start);
		/* A copter holds on its route. */
		if (check_route(t, &rules, path) && t->airframe == ARDUPLANE)
			check_room(t, &rules, path);
		path_start_after(&start, &plan->legs[i], 0);
	}
}

/* ---- all checks ---- */

static struct flight_habits habits_of(const struct preflight_turn *t)
{
	enum { COPTER_CIRCLE_M = 10, PLANE_CIRCLE_M = 60 }; /* the defaults */
	const struct autopilot_parameters *parameters = &t->reports->parameters;
	double circle_m = fabsf(parameters->values[WP_LOITER_RAD]);

	if (circle_m <= 1)
		circle_m = reports_has_wing(t->reports) ? PLANE_CIRCLE_M
							: COPTER_CIRCLE_M;
	return (struct flight_habits){
		.cruise_m_s = parameters_cruise_m_s(parameters),
		.circle_m = circle_m,
		.is_arduplane = t->airframe == ARDUPLANE,
		.can_hover = value(t, Q_GUIDED_MODE) > 0,
		.disarms_at_stops =
			t->airframe == ARDUPLANE ||
			bits(t, MIS_OPTIONS, CONTINUE_AFTER_LAND) == 0,
	};
}

/* True if the route must be checked again, from the aircraft's new place. */
static bool has_moved(
	const struct preflight *preflight, const struct aircraft_status *status)
{
	enum { GROUND_M = 2, AIR_M = 50 };
	const struct path_start *from = &preflight->start;
	struct path_start to = path_start_of(status);

	return from->item != to.item || preflight->leg != status->leg ||
	       from->is_flying != to.is_flying ||
	       fabs(from->at.home_m - to.at.home_m) > GROUND_M ||
	       position_distance(from->at.home, to.at.home) > GROUND_M ||
	       position_distance(from->at.place, to.at.place) >
		       (to.is_flying ? AIR_M : GROUND_M);
}

static void check_all(const struct preflight_turn *t)
{
	const struct mission_plan *plan = &t->status->mission;

	t->findings->count = 0;
	t->reports->parameters.watched = 0;
	t->status->can_hold = true;
	t->status->is_checking = false;
	t->status->refusal[0] = '\0';
	t->status->habits = habits_of(t);

	check_aircraft(t);
	if (plan->leg_count > 0)
		check_start(t);
	for (size_t i = 0; i < mission_item_count(&t->download->mission); i++)
		check_item(t, i);
	for (size_t i = 0; i < plan->leg_count; i++) {
		if (i > 0)
			check_stop(t, &plan->legs[i]);
		check_leg(t, &plan->legs[i]);
	}
	check_fence(t);
	check_rally(t);
}

static bool was_shown(
	const struct preflight_findings *findings, const char *text)
{
	for (size_t i = 0; i < findings->count; i++) {
		if (strcmp(findings->all[i].text, text) == 0)
			return findings->all[i].is_shown;
	}
	return false;
}

/* Show the next new finding. Only one is shown in a step, so that the outbox
 * keeps room for commands. Before the arming, the caller shows
 * status.refusal. */
static void show_next(struct preflight_findings *findings,
	struct autopilot_outbox *out, const struct aircraft_status *status)
{
	for (size_t i = 0; i < findings->count; i++) {
		struct preflight_finding *finding = &findings->all[i];

		if (finding->is_shown)
			continue;
		finding->is_shown = true;
		if (status->is_armed ||
			strcmp(finding->text, status->refusal) != 0)
			outbox_text(out, SEVERITY_WARNING, finding->text);
		if (i == 0 || finding[-1].note != finding->note)
			outbox_note(out, finding->note);
		return;
	}
}

void preflight_step(struct preflight *preflight, struct autopilot_outbox *out,
	struct autopilot_reports *reports,
	const struct mission_download *download, bool may_hold)
{
	struct aircraft_status *status = &reports->status;
	/* No term of this sum ever falls, so the sum changes whenever a term
	 * does. */
	unsigned revision = reports->revision + download->generation +
			    download->rally_generation +
			    download->fence_generation +
			    (reports->link_s >= OPTIONAL_S) +
			    (reports->link_s >= REQUIRED_S);

	if (!status->is_connected)
		return;
	if (revision != preflight->revision || has_moved(preflight, status)) {
		struct preflight_findings before = preflight->findings;
		bool has_armed = status->is_armed && !preflight->was_armed;

		check_all(&(struct preflight_turn){&preflight->findings,
			reports, status, download, reports->parameters.airframe,
			may_hold});
		for (size_t i = 0; i < preflight->findings.count; i++) {
			struct preflight_finding *one =
				&preflight->findings.all[i];

			one->is_shown = was_shown(&before, one->text) &&
					!(has_armed && one->is_refusal);
		}
		preflight->revision = revision;
		preflight->start = path_start_of(status);
		preflight->leg = status->leg;
		preflight->was_armed = status->is_armed;
	}
	if (!status->is_checking && out->frame_count < OUTBOX_SIZE / 2)
		show_next(&preflight->findings, out, status);
}
