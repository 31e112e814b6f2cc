/* fly/pilot/autopilot/path.h -- the way that one leg of a mission takes through
 * the air, as a series of straight stretches.
 *
 * The checks of pads and fences read these stretches, and no item's kind. The
 * stretches are made one by one, so no table limits a mission. They leave out
 * the vertical climb from the ground, and the vertical descent to it. They
 * also leave out the rounds of a loop after the second that are like the last.
 */
#ifndef PERCH_FLY_PILOT_AUTOPILOT_PATH_H
#define PERCH_FLY_PILOT_AUTOPILOT_PATH_H

#include "mission.h"

enum { PATH_CHORDS = 24 }; /* these make a circle, to 1 % of its radius */

struct path_point {
	struct position place;
	double height_m;
	bool is_above_terrain; /* false: above home */
};

struct path_sums {
	double length_m; /* over the ground; a circle counts as a wait */
	double climb_m, sink_m;
	double wait_s; /* a day for each wait that only the pilot ends */
};

struct path_stretch {
	struct path_point from, to; /* both places are valid */
	uint16_t item;
	struct path_sums own;    /* its wait is at its end */
	struct path_sums before; /* all earlier stretches of the leg */
	bool is_release;         /* a load leaves the aircraft on it */
	bool is_fenced;          /* the fence is switched on */
	bool is_repeated;        /* a jump has led to its item again */
};

struct path_start {
	/* The aircraft, on the ground before the leg or in the air. */
	struct mission_start at;
	struct flight_habits habits;
	bool is_flying;
	size_t item;           /* the current item, if it is flying */
	bool is_fenced;        /* unless the mission switches the fence */
	bool is_above_terrain; /* at.height_m; false: above home */
};

struct mission_path {
	const struct mission *mission;
	const struct mission_leg *leg;
	struct path_start start;
	struct path_sums total; /* all stretches together */
	int32_t south, north;   /* their least and greatest latitude */
	double far_m;           /* their greatest distance from the landing */

	/* The rest is private. */
	struct mission_order order;
	struct path_point at;
	struct path_sums done;
	bool is_flying, is_fenced;
	double speed_m_s;
	const struct mission_item *near; /* ITEM_NEAR since the last move */
	double later_s;                  /* ITEM_LATER since the last move */
	/* For each item: how often it was followed, up to 2, and a digest of
	 * the state in which it last began. */
	uint8_t rounds[MISSION_ITEMS_MAX];
	uint32_t states[MISSION_ITEMS_MAX];
	bool is_known; /* this round of the item counts only in the sums */
	struct path_stretch ready[PATH_CHORDS + 2];
	size_t ready_count, taken_count;
};

/* Return the start of the leg that the aircraft flies now, or next. */
struct path_start path_start_of(const struct aircraft_status *status);
/* Move a start to the end of a leg, whose ground is this high above home. */
void path_start_after(struct path_start *start, const struct mission_leg *leg,
	double ground_m);
/* Give a start in the air the height that the mission plans for its place,
 * unless the aircraft is over `margin_m` lower. A planned height above the
 * terrain is always used. */
void path_start_as_planned(struct path_start *start,
	const struct mission *mission, const struct mission_leg *leg,
	double margin_m);

/* Begin a leg of the mission's plan. A copy of the path can be read again. */
void path_begin(struct mission_path *out, const struct mission *mission,
	const struct mission_leg *leg, const struct path_start *start);
/* Return the next stretch, which lasts until the next call, or NULL. */
const struct path_stretch *path_next(struct mission_path *path);

#endif
