/* port/core/obstacle.c -- see obstacle.h.
 */
#include "obstacle.h"

#include "po/po.h"

static const struct {
	const char *name, *text;
} obstacles[OBSTACLES] = {
	[OBSTACLE_NONE] = {"none", N_("nothing")},
	[OBSTACLE_NO_LEDGER] = {"no_ledger",
		N_("the controller has not read the ledger yet; check that the "
		   "evaluator runs")},
	[OBSTACLE_CUT_OFF] = {"cut_off",
		N_("no majority of the nodes confirms that the controller's "
		   "state is current, so nothing is cleared; check the nodes "
		   "and the network")},
	[OBSTACLE_UNMEASURED] = {"unmeasured",
		N_("the pad's state is unknown; see the fault that is reported "
		   "for the pad, or check the pad's device")},
	[OBSTACLE_NOT_THERE] = {"not_there",
		N_("the aircraft is not on the pad")},
	[OBSTACLE_OCCUPIED] = {"occupied",
		N_("another aircraft is on the pad")},
	[OBSTACLE_BLOCKED] = {"blocked",
		N_("the pad is blocked after an incursion, until it is "
		   "measured empty")},
	[OBSTACLE_CLOSED] = {"closed", N_("the pad is closed")},
	[OBSTACLE_STOPPED] = {"stopped",
		N_("the pad is stopped; whoever stopped it must release the "
		   "stop with perch-wallet release-pad")},
	[OBSTACLE_OLD_REQUEST] = {"old_request",
		N_("the request is older than 2 minutes, or was made before "
		   "the aircraft arrived on the pad; request the clearance "
		   "again")},
	[OBSTACLE_GROUP] = {"group",
		N_("another movement is in progress in the pad's group")},
	[OBSTACLE_MOVING] = {"moving",
		N_("another aircraft is climbing or descending there, or was "
		   "ordered to move and may still do so; if the device of that "
		   "aircraft's pad has failed permanently, see perch-wallet "
		   "unused and perch-controller --free")},
	[OBSTACLE_EARLY] = {"early", N_("the window has not begun")},
	[OBSTACLE_LATE] = {"late", N_("too little of the window is left")},
	[OBSTACLE_GROUND] = {"ground",
		N_("the aircraft has not taken off from its departure port")},
	[OBSTACLE_WEATHER] = {"weather",
		N_("the weather has not been measured for long enough to rule "
		   "out a lull; take-offs wait until it has been measured for "
		   "--weather-span")},
	[OBSTACLE_NO_NAME] = {"no_name",
		N_("the reservation does not specify an aircraft")},
	[OBSTACLE_UNLISTED] = {"unlisted",
		N_("the port would not detect this aircraft on a pad; add the "
		   "aircraft to the mavlink-aircraft file")},
	[OBSTACLE_SILENT] = {"silent",
		N_("the port receives no reports from this aircraft; switch "
		   "the aircraft on, and check its link to the port")},
	[OBSTACLE_REFUSED] = {"refused", N_("the pad's device refuses")},
	[OBSTACLE_RECOVERING] = {"recovering",
		N_("the pad was unusable a moment ago, and must first work "
		   "without a fault for a while")},
	[OBSTACLE_UNREADY] = {"unready",
		N_("the pad's device has not confirmed its preparation yet")},
	[OBSTACLE_DESTINATION] = {"destination",
		N_("neither its destination nor an alternate can accept the "
		   "landing")},
	[OBSTACLE_UNANSWERED] = {"destination_unanswered",
		N_("too few nodes report whether its destination is ready; "
		   "check the nodes and the network")},
	[OBSTACLE_NO_SLOT] = {"no_slot",
		N_("its landing has no window; the operator must request the "
		   "pad again, choose another place, or declare an emergency")},
	[OBSTACLE_TOO_MANY] = {"too_many",
		N_("the aircraft may still land in two other pad groups, for "
		   "which it has received emergency landing orders; it can "
		   "return to one of those groups, or wait until those orders "
		   "expire")},
	[OBSTACLE_UNSEEN] = {"unseen_emergency",
		N_("no port has reported the aircraft's take-off, and another "
		   "such emergency of its operator already locks another pad "
		   "group here; the aircraft can use that group, or wait until "
		   "that lock has ended")},
	[OBSTACLE_DISPUTED] = {"disputed",
		N_("a port reports that the aircraft is on the ground at that "
		   "port. The aircraft keeps its landing place here; if the "
		   "report is correct, its operator must cancel the landing "
		   "with perch-wallet cancel")},
	[OBSTACLE_ELSEWHERE] = {"elsewhere",
		N_("the aircraft has landed here, but according to the ledger "
		   "it is flying to another port; check the aircraft's serial "
		   "number")},
	[OBSTACLE_UNIDENTIFIED] = {"unidentified",
		N_("the aircraft may have taken off undetected: the device "
		   "cannot identify what is on the pad. The aircraft keeps its "
		   "landing; if you see this aircraft on the pad, report that "
		   "with perch-wallet stayed")},
	[OBSTACLE_OBJECT] = {"object",
		N_("the aircraft may still be in the air: an object is on the "
		   "pad, but the device did not detect its landing. The "
		   "aircraft keeps a landing place; if you see this aircraft "
		   "on the pad, report that with perch-wallet landed")},
};

const char *core_obstacle_name(enum core_obstacle obstacle)
{
	return obstacles[obstacle].name;
}

const char *core_obstacle_text(enum core_obstacle obstacle, bool japanese)
{
	return po_text(japanese, obstacles[obstacle].text);
}
