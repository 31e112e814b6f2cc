/* pilot/autopilot/mission.h -- finds the legs in a mission's items, and
 * estimates their times.
 *
 * The estimates assume straight lines, no wind, and the autopilots' default
 * rates of climb and descent. An item RTL lands at home, not at a rally point.
 */
#ifndef PERCH_WALLET_MAVLINK_MISSION_H
#define PERCH_WALLET_MAVLINK_MISSION_H

#include "aircraft.h"

enum { MISSION_ITEMS_MAX = 2000 };

enum item_kind {
	ITEM_OTHER,
	ITEM_TAKE_OFF,
	ITEM_WAYPOINT, /* value: seconds to wait there */
	ITEM_LOITER,   /* a waypoint that only the pilot ends */
	ITEM_PLACE,    /* a waypoint at which the load is set down */
	ITEM_LAND,     /* value: NAV_VTOL_LAND_OPTIONS */
	ITEM_RETURN,
	ITEM_DELAY,       /* value: seconds; 0: until a time of day */
	ITEM_SPEED,       /* value: m/s; 0: the default */
	ITEM_JUMP,        /* value: the item's number */
	ITEM_JUMP_TO_TAG, /* value: the tag */
	ITEM_TAG,
	ITEM_ALTERNATE, /* a failsafe's way to a landing begins here */
	ITEM_RELEASE,   /* a winch lets out, or a gripper opens */
	ITEM_NEAR,      /* value: the next items wait for this distance to go */
	ITEM_ROTORS,    /* a VTOL leaves its wing */
	ITEM_UNKNOWN,   /* moves the aircraft in another way */
};

struct mission_item {
	enum item_kind kind;
	struct position place; /* not valid: where the aircraft is */
	float height_m, value;
	int16_t repeats;     /* number of jumps; -1: for ever */
	bool is_above_sea;   /* false: above home */
	bool may_use_runway; /* No padding follows: memcmp compares. */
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

struct mission_item mission_item_of(
	const struct mavlink_mission_item_int *report, bool is_arduplane);
/* Return the number of items that were read. */
size_t mission_item_count(const struct mission *mission);
/* Fill in a plan, except for its generation. An endless loop in the air counts
 * as one round, after which the pilot chooses the next item. */
void mission_find_legs(const struct mission *mission, struct mission_plan *out,
	const struct mission_start *start);
/* Return the rest of a leg from the current item. No autopilot reports how
 * often it has jumped back, so each round of a loop counts as the last. */
struct mission_rest mission_rest_from(const struct mission *mission,
	size_t item, const struct mission_start *start);
/* Return the length of an item if it is the last delay before a take-off, or 0.
 */
time_ms mission_last_delay(const struct mission *mission, size_t item);

#endif
