/* controller/drivers/mavlink/fleet.h -- finds out which aircraft is on which
 * pad of this port.
 *
 * There is no sensor on the pads, and aircraft report only whether they are on
 * the ground and perhaps their position. So a pad is empty as long as every
 * aircraft that could be on it reports, and is known to be elsewhere. If one of
 * them is silent, or has landed at an unknown place, the pad is unknown. A new
 * state of an aircraft counts after FLEET_SETTLE_MS: at touchdown, some bounce.
 * So does a new place on the ground, because single positions can be far off.
 *
 * An aircraft that is switched off stays silent. Only the staff can say that it
 * is not on a pad, and that counts until it sends again.
 *
 * The take-off is the lift-off. ArduPilot and PX4 report TAKEOFF and LANDING
 * only in the air, and TAKEOFF until they have their height, however long that
 * takes. The pad is empty then, but the aircraft is `overhead` until it has
 * flown away. These functions use no socket and no clock.
 */
#ifndef PERCH_CONTROLLER_DRIVERS_MAVLINK_FLEET_H
#define PERCH_CONTROLLER_DRIVERS_MAVLINK_FLEET_H

#include "controller/driver.h"
#include "mavlink/common.h"

enum {
	FLEET_VEHICLES_MAX = 64,
	FLEET_SILENT_MS = 3000, /* longest pause between reports; usual: 1 s */
	FLEET_SETTLE_MS = 2000,
	FLEET_POSITION_MS = 10000, /* age limit of positions */
	FLEET_AWAY_MS = 30000, /* time to fly away, if no position shows that */
};

enum place { PLACE_UNKNOWN, PLACE_PAD, PLACE_AIR, PLACE_ELSEWHERE };

struct vehicle {
	uint8_t system;
	char aircraft[DRIVER_NAME_SIZE];
	int home; /* index of the aircraft's own pad; -1: it may use any */
	bool has_flown;
	enum place place;
	int pad;             /* index of the pad, if place is PLACE_PAD */
	time_ms disarmed_at; /* its last heartbeat, if the motors were off; or 0
			      */
	enum landed landed;  /* the last state that counts */
	enum landed reported; /* the newest state, and since when it lasts */
	time_ms reported_since;
	uint8_t reported_value; /* the same as it came, also if it is unknown */
	time_ms air_since;   /* the first of the present reports from the air */
	time_ms reported_at; /* time of the last landed-state report; 0: none */
	time_ms ground_at;   /* time of the last one from the ground */
	time_ms position_at; /* time of the last position; 0: none */
	int32_t latitude, longitude; /* unit: 1e-7 degrees */
	int near;           /* index of the pad at this position, or -1 */
	time_ms near_since; /* time of the first position there */
	/* The aircraft has begun a cleared landing on `descent_pad`. */
	bool is_descending;
	int descent_pad;
	time_ms overhead_until[PERCH_PADS_MAX]; /* for each pad */
	time_ms received_at; /* time of its last message of any kind; 0: none */
	/* Sets of pads, with one bit for each. */
	unsigned absent; /* staff have seen them empty during its silence */
	unsigned booked; /* the ledger has it there, or on its way there */
	unsigned marked; /* what is on disk */
};

struct fleet_pad {
	bool is_cleared, closed, by_air, has_position;
	struct movement movement;
	uint32_t broken_off;
	time_ms lifted_at, landed_at;
	time_ms resumed_until; /* end of a take-off of an earlier process */
	int32_t latitude, longitude;
};

struct fleet {
	time_ms now, opened_at;
	time_ms failed_at; /* when a mark could not be written */
	bool japanese;     /* the language of reasons */
	double radius;     /* metres within which an aircraft is on a pad */
	size_t pad_count, vehicle_count;
	struct fleet_pad pads[PERCH_PADS_MAX];
	struct vehicle vehicles[FLEET_VEHICLES_MAX];
};

/* Read the aircraft and the pads. A wrong setting ends the program. */
void fleet_read_settings(struct fleet *fleet, const struct driver_setup *setup);

/* Read from the data folder what is known of an aircraft that has just got its
 * serial and its own pad. */
void fleet_load(const struct fleet *fleet, struct vehicle *vehicle,
	const struct driver_setup *setup);
/* Write one change at most, so that a poll stays short. */
void fleet_save(struct fleet *fleet, const struct driver_setup *setup);
/* Process the port's live reservations. */
void fleet_timetable(struct fleet *fleet, const struct driver_setup *setup,
	const struct perch_reservation *list, size_t count);

/* Process a report of an aircraft. A value outside of enum landed counts as
 * UNDEFINED. A coordinate of 0 or out of range means that it has no position.
 */
void fleet_landed(struct fleet *fleet, struct vehicle *vehicle, uint8_t landed);
void fleet_position(struct fleet *fleet, struct vehicle *vehicle,
	int32_t latitude, int32_t longitude);

/* Process any message of an aircraft. It overrules the staff's reports. */
void fleet_received(struct fleet *fleet, struct vehicle *vehicle);
/* Process the staff's report that a pad was empty at the time `at`. */
void fleet_vacated(struct fleet *fleet, size_t pad, time_ms at);

/* True if the position of at least one pad is set. */
bool fleet_has_positions(const struct fleet *fleet);
bool fleet_is_silent(const struct fleet *fleet, const struct vehicle *vehicle);
/* True if positions show that an aircraft comes down on a pad of this port for
 * which it has no clearance. */
bool fleet_lands_uncleared(
	const struct fleet *fleet, const struct vehicle *vehicle);
/* Return the aircraft with this serial, or NULL. */
const struct vehicle *fleet_find(
	const struct fleet *fleet, const char *aircraft);
void fleet_pad_state(
	const struct fleet *fleet, size_t pad, struct pad_state *out);

#endif
