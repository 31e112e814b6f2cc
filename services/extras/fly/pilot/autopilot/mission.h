/* fly/pilot/autopilot/mission.h -- finds the legs in a mission's items, and
 * estimates their times.
 *
 * The estimates assume straight lines, no wind, and the autopilots' default
 * rates of climb and descent. An item RTL lands at home, not at a rally point.
 */
#ifndef PERCH_FLY_PILOT_AUTOPILOT_MISSION_H
#define PERCH_FLY_PILOT_AUTOPILOT_MISSION_H

#include "aircraft.h"
#include "parameters.h"

enum {
	MISSION_ITEMS_MAX = 2000,
	MISSION_STEPS_MAX = 10 * MISSION_ITEMS_MAX, /* with all its jumps */
};

enum item_kind {
	ITEM_OTHER,
	ITEM_TAKE_OFF,
	ITEM_WAYPOINT, /* value: seconds to wait there */
	ITEM_LOITER,   /* a waypoint that only the pilot ends */
	ITEM_TURNS,    /* value: circles to fly around a waypoint */
	ITEM_PLACE,    /* a waypoint at which the load is set down */
	ITEM_LAND,     /* value: NAV_VTOL_LAND_OPTIONS */
	ITEM_RETURN,
	ITEM_DELAY,       /* value: seconds */
	ITEM_UNTIL,       /* a delay until a time of day */
	ITEM_SPEED,       /* value: m/s; 0: the default */
	ITEM_JUMP,        /* value: the item's number */
	ITEM_JUMP_TO_TAG, /* value: the tag */
	ITEM_TAG,
	ITEM_ALTERNATE, /* a failsafe's way to a landing begins here */
	ITEM_RELEASE,   /* a winch lets out, or a gripper opens */
	ITEM_NEAR,      /* value: the next items wait for this distance to go */
	ITEM_LATER,     /* value: the next items wait for these seconds */
	ITEM_FENCE,     /* value: 1 switches the fence on, and 0 off */
	ITEM_ROTORS,    /* a VTOL leaves its wing */
	ITEM_UNKNOWN,   /* moves the aircraft in another way */
};

/* The level from which an item's height counts. */
enum item_level { LEVEL_KEPT, LEVEL_HOME, LEVEL_SEA, LEVEL_TERRAIN };

/* How the aircraft stays at an item's place. */
enum item_shape { SHAPE_POINT, SHAPE_CIRCLE, SHAPE_HOVER_OR_CIRCLE };

struct mission_item {
	enum item_kind kind;
	struct position place; /* not valid: where the aircraft is */
	float height_m, value;
	float radius_m; /* 0: the default circle */
	enum item_level level;
	enum item_shape shape;
	int16_t repeats;     /* number of jumps; -1: for ever */
	bool is_halting;     /* the mission does not go on by itself after it */
	bool may_use_runway; /* last, without padding, for memcmp */
};

struct mission {
	size_t count; /* above MISSION_ITEMS_MAX, no item is read */
	struct mission_item items[MISSION_ITEMS_MAX];
};

/* The facts that a mission leaves open. */
struct mission_start {
	struct position place, home;
	double height_m;   /* above home */
	double home_m;     /* above the sea */
	double cruise_m_s; /* the default speed; more than 0 */
	bool is_arduplane;
};

/* The way to the next touchdown. */
struct mission_rest {
	double distance_m;
	time_ms time_ms;
	double speed_m_s;    /* planned for the current item */
	size_t landing_item; /* 0: none */
	struct position to;
	bool has_wait; /* the pilot must first end a loop or a loiter */
};

/* The items in the order in which they are flown. All zero: at the first. */
struct mission_order {
	size_t index, steps;
	int16_t jumps[MISSION_ITEMS_MAX]; /* how often each has jumped */
};

struct mission_item mission_item_of(
	const struct mavlink_mission_item_int *report, enum airframe airframe);
/* True if an item takes the aircraft into the air, or keeps it there. */
bool mission_is_flight(enum item_kind kind);
/* Return how long the aircraft stays at an item's place, unless only the pilot
 * ends that. */
double mission_wait_s(const struct mission_item *item,
	const struct mission_start *start, double speed_m_s);

/* Return the number of items that were read. */
size_t mission_item_count(const struct mission *mission);
/* Return the item at which a jump ends. It may not exist. */
size_t mission_jump_target(
	const struct mission *mission, const struct mission_item *jump);
/* Return the first item from this one on that moves the aircraft, without a
 * jump back. mission->count: there is none. */
size_t mission_next_move(const struct mission *mission, size_t index);
/* True if an item is an endless jump that leads back to itself without a
 * landing. */
bool mission_ends_pattern(const struct mission *mission, size_t index);
/* Go on to the next item. An endless loop in the air counts as one round, after
 * which the pilot chooses the next item. */
void mission_advance(struct mission_order *order, const struct mission *mission,
	bool is_flying);

/* Fill in a plan, except for its generation. */
void mission_find_legs(const struct mission *mission, struct mission_plan *out,
	const struct mission_start *start);
/* Return the rest of a leg from the current item. No autopilot reports how
 * often it has jumped back, so each round of a loop counts as the last. */
struct mission_rest mission_rest_from(const struct mission *mission,
	size_t item, const struct mission_start *start);
/* Return the duration of an item if it is the last delay before a take-off.
 * Otherwise return 0. */
time_ms mission_last_delay(const struct mission *mission, size_t item);

#endif
