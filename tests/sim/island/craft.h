/* sim/island/craft.h -- a model of ArduCopter and of ArduPlane's QuadPlane.
 *
 * It flies straight lines in steps of a second, and follows the ground. Its
 * modes, states and times are those of the recordings in tests/flights. craft.c
 * flies, and craft_link.c speaks MAVLink.
 *
 * The autopilot steers by its estimate of the position, and reports that. Only
 * `place` is the truth.
 */
#ifndef PERCH_SIM_ISLAND_CRAFT_H
#define PERCH_SIM_ISLAND_CRAFT_H

#include "mavlink/common.h"
#include "geo/position.h"

enum {
	CRAFT_ITEMS_MAX = 12,
	CRAFT_REPORTS_MAX = 7,
	CRAFT_ANSWERS_MAX = 2,
	CRAFT_LINK_TIMEOUT_S = 30,
	CRAFT_CIRCLE_M = 80,
	CRAFT_LOW_PERCENT = 20,
	CRAFT_FAILSAFE_PERCENT = 12,
};

/* Metres from the place at which the recordings begin. */
struct spot {
	double north, east;
};

enum craft_mode {
	CRAFT_MANUAL, /* after the boot */
	CRAFT_AUTO,
	CRAFT_HOLD,     /* BRAKE; a QuadPlane circles in LOITER */
	CRAFT_RETURN,   /* RTL or QRTL, to home or to the rally point */
	CRAFT_SEQUENCE, /* a copter's AUTO_RTL, from DO_LAND_START on */
	CRAFT_LAND,
	CRAFT_GUIDED, /* the crew flies to `target`, and lands there */
	CRAFT_STICKS, /* the pilot flies to `target` by sight */
	CRAFT_MODES
};

struct craft_item {
	enum {
		CRAFT_WAYPOINT,
		CRAFT_TAKE_OFF,
		CRAFT_LANDING,
		CRAFT_DELAY,
		CRAFT_LAND_START,
	} kind;
	struct spot place;
	double height_m;
	int seconds;
};

struct craft {
	/* Settings. Item 0 is home, and is not flown. */
	bool is_plane;
	bool is_heavy;     /* brakes half as hard */
	double cruise_m_s; /* a wing's is its airspeed */
	int endurance_s;
	enum craft_mode battery_action;
	bool has_rally;
	struct spot rally;
	size_t item_count;
	struct craft_item items[CRAFT_ITEMS_MAX];

	/* The surroundings. */
	struct spot wind;       /* metres a second */
	struct spot gnss_error; /* the receiver's */
	double slope;           /* the ground rises so much to the north */

	bool is_on, is_armed, is_failsafe, has_new_mission;
	enum craft_mode mode;
	bool hovers;        /* a QuadPlane holds in GUIDED, on its rotors */
	bool lands_by_hand; /* at the end of CRAFT_STICKS */
	enum landed landed;
	size_t item;
	int uptime_s, flown_s;
	int waited_s; /* time in the present item or mode */
	struct spot place, home, target;
	double base_m;       /* the ground's height at the mission's upload */
	struct spot error;   /* from the place to the estimate */
	int glitch_s;        /* the estimate has ignored the receiver so long */
	struct spot heading; /* a unit vector */
	double height_m, speed_m_s, sink_m_s;
};

/* Return a + times * b. */
struct spot spot_add(struct spot a, double times, struct spot b);
double spot_length(struct spot spot);
double spot_distance(struct spot a, struct spot b);
struct position spot_position(struct spot spot);

/* Switch it on, with a full battery. */
void craft_boot(struct craft *craft);
/* Replace the mission, and make its first item the current one. */
void craft_upload(
	struct craft *craft, const struct craft_item *items, size_t count);
void craft_arm(struct craft *craft);
void craft_set_mode(struct craft *craft, enum craft_mode mode);
void craft_set_item(struct craft *craft, size_t item);
/* Begin a failsafe. A descent goes on, as with FS_OPTIONS 8. */
void craft_fail(struct craft *craft, enum craft_mode action);
/* Let a second pass. */
void craft_step(struct craft *craft);
struct spot craft_estimate(const struct craft *craft);
/* Return the estimate that it will have at its next landing. A hold and a short
 * takeover count as parts of the mission. */
struct spot craft_destination(const struct craft *craft);
/* Return the height of the ground above the sea. */
double craft_ground_m(const struct craft *craft, struct spot spot);
/* Return how far beyond its present place a hold would take it. */
double craft_stopping_m(const struct craft *craft);
int craft_battery_percent(const struct craft *craft);

/* Write the telemetry of a second, and return the number of frames. The first
 * three are heartbeat, position and landed state. */
size_t craft_report(
	struct craft *craft, struct mavlink_frame out[CRAFT_REPORTS_MAX]);
/* Obey a frame, and return the number of answers. */
size_t craft_answer(struct craft *craft,
	struct mavlink_frame out[CRAFT_ANSWERS_MAX],
	const struct mavlink_frame *frame);

#endif
