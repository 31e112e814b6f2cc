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
		N_("the pad's state is unknown; see its fault, or check its "
		   "device")},
	[OBSTACLE_NOT_THERE] = {"not_there",
		N_("the aircraft is not on the pad")},
	[OBSTACLE_OCCUPIED] = {"occupied",
		N_("another aircraft is on the pad")},
	[OBSTACLE_BLOCKED] = {"blocked",
		N_("the pad is blocked after an incursion, until it is "
		   "measured empty")},
	[OBSTACLE_CLOSED] = {"closed", N_("the pad is closed")},
	[OBSTACLE_STOPPED] = {"stopped",
		N_("the pad is stopped; whoever has stopped it ends that with "
		   "perch-wallet release-pad")},
	[OBSTACLE_OLD_REQUEST] = {"old_request",
		N_("the request is older than 2 minutes, or than the "
		   "aircraft's arrival on the pad; request the clearance "
		   "again")},
	[OBSTACLE_GROUP] = {"group", N_("another movement in the pad's group")},
	[OBSTACLE_MOVING] = {"moving",
		N_("another aircraft climbs or descends there, or was ordered "
		   "to move and may still do so; if its pad's device is broken "
		   "for good, see perch-wallet unused and perch-controller "
		   "--free")},
	[OBSTACLE_EARLY] = {"early", N_("the window has not begun")},
	[OBSTACLE_LATE] = {"late", N_("too little of the window is left")},
	[OBSTACLE_GROUND] = {"ground",
		N_("the aircraft has not taken off from its departure port")},
	[OBSTACLE_WEATHER] = {"weather",
		N_("the weather is measured for too short a time, so this may "
		   "be a lull; take-offs wait for --weather-span")},
	[OBSTACLE_NO_NAME] = {"no_name", N_("no aircraft is named")},
	[OBSTACLE_UNLISTED] = {"unlisted",
		N_("the port would not see this aircraft on a pad; add it to "
		   "the file of mavlink-aircraft")},
	[OBSTACLE_SILENT] = {"silent",
		N_("the port gets no reports of this aircraft; switch it on, "
		   "and check its link to the port")},
	[OBSTACLE_REFUSED] = {"refused", N_("the pad's device refuses")},
	[OBSTACLE_RECOVERING] = {"recovering",
		N_("the pad was unusable a moment ago, and has to stay in "
		   "order for a while")},
	[OBSTACLE_UNREADY] = {"unready",
		N_("the port is not ready for it yet")},
	[OBSTACLE_DESTINATION] = {"destination",
		N_("its destination cannot land it, and no alternate can")},
	[OBSTACLE_UNANSWERED] = {"destination_unanswered",
		N_("too few nodes answer whether its destination is ready; "
		   "check the nodes and the network")},
	[OBSTACLE_NO_SLOT] = {"no_slot",
		N_("its landing has no window; its operator requests the pad "
		   "again, chooses another place, or declares an emergency")},
	[OBSTACLE_TOO_MANY] = {"too_many",
		N_("it may still come to two other pad groups, to which its "
		   "emergency was ordered; it can return to one of them, or "
		   "wait until those orders are over")},
	[OBSTACLE_UNSEEN] = {"unseen_emergency",
		N_("no port has seen it leave, and such an emergency of its "
		   "operator already holds another pad group here; it can use "
		   "that group, or wait until that lock has ended")},
	[OBSTACLE_DISPUTED] = {"disputed",
		N_("a port reports that it is on the ground there. It keeps "
		   "its landing place here; if that is true, its operator ends "
		   "this with perch-wallet cancel")},
	[OBSTACLE_ELSEWHERE] = {"elsewhere",
		N_("it has landed here, but the ledger has it on its way to "
		   "another port; check the aircraft's serial number")},
	[OBSTACLE_UNIDENTIFIED] = {"unidentified",
		N_("it may have left unseen: the device cannot identify what "
		   "is on the pad. It keeps its landing; if you see this "
		   "aircraft there, report that with perch-wallet stayed")},
	[OBSTACLE_OBJECT] = {"object",
		N_("it may still be in the air: the device has not seen the "
		   "object on the pad land. It keeps a landing place; if you "
		   "see this aircraft there, report that with perch-wallet "
		   "landed")},
};

const char *core_obstacle_name(enum core_obstacle obstacle)
{
	return obstacles[obstacle].name;
}

const char *core_obstacle_text(enum core_obstacle obstacle, bool japanese)
{
	return po_text(japanese, obstacles[obstacle].text);
}
