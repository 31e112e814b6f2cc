/* fly/pilot/autopilot/fence.h -- an autopilot's fence, and whether a line stays
 * inside it.
 *
 * Sources: AC_Fence.cpp and AC_PolyFence_loader.cpp of ArduPilot, and PX4's
 * geofence.cpp.
 */
#ifndef PERCH_FLY_PILOT_AUTOPILOT_FENCE_H
#define PERCH_FLY_PILOT_AUTOPILOT_FENCE_H

#include "parameters.h"
#include "path.h"

enum { FENCE_POINTS_MAX = 256 };

/* The mission protocol's list of polygons and circles. */
struct fence_list {
	size_t count; /* above FENCE_POINTS_MAX, no point is read */
	struct fence_point {
		struct position place;
		uint16_t corners; /* the size of its polygon, or 0 */
		bool is_circle;
		bool is_exclusion;
		float radius_m; /* last, without padding, for memcmp */
	} points[FENCE_POINTS_MAX];
};

/* The parts of a fence whose breach ends a mission. */
struct fence_rules {
	bool is_on;                /* a mission item can switch this */
	double radius_m, height_m; /* from home; 0: no limit */
	bool is_above_sea;         /* height_m counts from the sea instead */
	bool is_above_terrain;     /* or from the terrain */
	enum parameter switched_by, radius_by, height_by;
	bool uses_list;
	/* True if the aircraft may be in any one of the inclusion zones. False:
	 * it must be inside all of them. */
	bool is_union;
	bool plans_around; /* the autopilot finds a way between two items */
};

enum fence_breach { BREACH_NONE, BREACH_HEIGHT, BREACH_RADIUS, BREACH_LIST };

struct fence_point fence_point_of(
	const struct mavlink_mission_item_int *report);
/* Return a parameter without which the fence cannot be checked, and whose value
 * is unknown, or else PARAMETER_COUNT. */
enum parameter fence_unknown_parameter(
	const struct autopilot_parameters *parameters);
/* True if the autopilot has sent any parameter of a fence. A firmware can be
 * built without one. */
bool fence_is_supported(const struct autopilot_parameters *parameters);
/* A parameter that is unknown sets no limit. */
struct fence_rules fence_rules_of(
	const struct autopilot_parameters *parameters);
/* Return what a stretch breaks, if the aircraft needs this room to each side.
 * A height above the terrain can break only a ceiling above the terrain. */
enum fence_breach fence_check(const struct fence_rules *rules,
	const struct fence_list *list, const struct mission_start *start,
	const struct path_stretch *stretch, double room_m);

#endif
