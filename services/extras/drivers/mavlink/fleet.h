/* drivers/mavlink/fleet.h -- finds out which aircraft is on which
 * pad of this port.
 *
 * There is no sensor on the pads: aircraft report only whether they are on the
 * ground, and perhaps their position. So each aircraft claims the pads where it
 * was last seen or is cleared to be. They are unknown while it does not show
 * where it is, and it has no effect on the others. Only its own reports end a
 * claim, or the staff's. A new state or place counts after FLEET_SETTLE_MS:
 * some aircraft bounce, and single positions can be far off.
 *
 * An aircraft leaves a pad by a flight, or by the staff's word (rule 11). A
 * GNSS error moves the position of a parked aircraft just as people do who
 * carry it. So no position ends the claim to a pad on which an aircraft has
 * `stood`. While the position is `off` that pad, the pad is unknown.
 *
 * The ledger stores what must outlast this process: the aircraft that stands on
 * each pad, and the pad's doubts (fleet_doubt.c).
 *
 * The take-off is the lift-off. ArduPilot and PX4 report TAKEOFF and LANDING
 * only in the air, and TAKEOFF until they have their height, however long that
 * takes. The pad is empty then, but the aircraft is `overhead` until it has
 * flown away. These functions use no socket and no clock.
 */
#ifndef PERCH_DRIVERS_MAVLINK_FLEET_H
#define PERCH_DRIVERS_MAVLINK_FLEET_H

#include <string.h>

#include "vehicle.h"

enum {
	FLEET_VEHICLES_MAX = 64,
	FLEET_SILENT_MS = 3000, /* longest pause between reports; usual: 1 s */
	FLEET_SETTLE_MS = 2000,
	FLEET_POSITION_MS = 10000, /* age limit of positions */
	FLEET_AWAY_MS = 30000, /* time to fly away, if no position shows that */
	FLEET_DRIFT_M = 100, /* how far an aircraft without a position drifts */
	FLEET_ERROR_M = 30,  /* a GNSS error that a touchdown may have */
	FLEET_LIFT_MM = 2000, /* more than a barometer drifts in minutes */
	FLEET_LOW_MM = 10000, /* a lower aircraft is in the way of a landing */
	FLEET_SINK_CM_S = 30, /* least sink rate of a descent by hand */
	FLEET_SPEED_M_S = 60, /* no approach is faster */
	FLEET_CLIMB_MS = 120000, /* no take-off lasts longer */
	FLEET_LONG_AGO = 1, /* the time of a report to an earlier process */
};

struct fleet_pad {
	bool is_cleared, closed, by_air, has_position, has_elevation;
	int64_t elevation_mm;
	struct movement movement;
	/* The aircraft's last descent was here, and during this order. */
	bool is_approached;
	uint32_t broken_off;
	time_ms lifted_at;
	time_ms resumed_until; /* end of a take-off of an earlier process */
	char departed[DRIVER_NAME_SIZE]; /* as in struct pad_state */
	struct position position;
	struct perch_pad record; /* as on the ledger */
	time_ms vacated_at; /* the staff's last report that was processed */
	/* Since then, an unidentified aircraft may be here; 0: no such doubt.
	 * The staff's report ends that, or an aircraft that stands here. */
	time_ms doubted_at;
	time_ms recorded_at; /* the time of such a doubt on the ledger, or 0 */
	/* An unlisted aircraft that may be here by the ledger; "": none. */
	char unlisted[DRIVER_NAME_SIZE];
	bool is_unlisted_due; /* that aircraft may still be coming */
};

struct fleet {
	time_ms now, opened_at;
	time_ms failed_at;    /* when a mark could not be written */
	bool japanese;        /* the language of reasons */
	double radius;        /* metres by which a position may miss its pad */
	unsigned marked;      /* the pads of fleet_unrecorded, on disk */
	bool expects_unheard; /* an unlisted or silent aircraft has a slot soon
			       */
	size_t pad_count, vehicle_count;
	struct fleet_pad pads[PERCH_PADS_MAX];
	struct vehicle vehicles[FLEET_VEHICLES_MAX];
};

/* Follow a clock that was set back by `step` ms. A new field with a time of
 * that clock needs an entry in fleet_clock.c. */
void fleet_set_back(struct fleet *fleet, time_ms step);
/* Do the same for one time. 0 stays 0. */
void fleet_move_back(time_ms *time, time_ms step);

/* Take more pads into use. The caller has set their positions. */
void fleet_grow(struct fleet *fleet, size_t pad_count);
/* Set a pad's position, or remove it with one that is not valid. No claim ends
 * by that. An aircraft that was last seen at the new position claims the pad.
 */
void fleet_move_pad(struct fleet *fleet, size_t pad, struct position position);

/* List an aircraft, with the claims that it has from before. It keeps its index
 * while it is listed or claims a pad. NULL: there is no room. */
struct vehicle *fleet_add(struct fleet *fleet, const char *aircraft, int home);
/* Take an aircraft off the list. Its claims stay. */
void fleet_remove(struct vehicle *vehicle);
/* Return the marks that must outlast a restart. */
struct vehicle_marks fleet_marks(
	const struct fleet *fleet, const struct vehicle *vehicle);
/* Return the pads whose doubt about an unidentified aircraft is not on the
 * ledger yet. */
unsigned fleet_unrecorded(const struct fleet *fleet);
/* Take a mark that was stored at the time `at`, before the aircraft's
 * fleet_add. A doubt that names no aircraft has the name "". */
void fleet_restore(struct fleet *fleet, const char *aircraft,
	enum disk_mark kind, size_t pad, time_ms at);

/* Put the pads in doubt that expect an aircraft whose place is unknown. */
void fleet_expect(struct fleet *fleet);
/* Record the end of a clearance. Only the aircraft's last one on a pad counts,
 * so that MARK_IN_TIME has one meaning. */
void fleet_cleared(
	struct vehicle *vehicle, int pad, bool is_arrival, time_ms until);
/* Take the port's record. Its standing aircraft, locks and doubts count from
 * the next timetable on. */
void fleet_record(struct fleet *fleet, const struct perch_port *record);
/* Process the port's live reservations. */
void fleet_timetable(struct fleet *fleet, const struct driver_setup *setup,
	const struct perch_reservation *list, size_t count);

/* Process a report of an aircraft. A value outside of enum landed counts as
 * UNDEFINED. A coordinate of 0 or out of range means that it has no position.
 */
void fleet_landed(struct fleet *fleet, struct vehicle *vehicle, uint8_t landed);
void fleet_position(struct fleet *fleet, struct vehicle *vehicle,
	int32_t latitude, int32_t longitude);
/* Process its vertical speed, in cm/s downwards. */
void fleet_sink_rate(struct fleet *fleet, struct vehicle *vehicle, int rate);
/* Process any message of an aircraft. */
void fleet_received(struct fleet *fleet, struct vehicle *vehicle);
/* Process the staff's report that a pad was empty at the time `at`. The report
 * covers each aircraft that has been silent, or off that pad, since then. */
void fleet_vacated(struct fleet *fleet, size_t pad, time_ms at);

/* True if the position of at least one pad is set. */
static inline bool fleet_has_positions(const struct fleet *fleet)
{
	for (size_t i = 0; i < fleet->pad_count; i++) {
		if (fleet->pads[i].has_position)
			return true;
	}
	return false;
}

static inline bool fleet_is_silent(
	const struct fleet *fleet, const struct vehicle *vehicle)
{
	return vehicle->reported_at == 0 ||
	       fleet->now - vehicle->reported_at > FLEET_SILENT_MS;
}

/* True if an aircraft flies in a failsafe. Nobody may send it away. */
bool fleet_must_land(const struct vehicle *vehicle);
/* True if positions show that an aircraft comes down on a pad of this port for
 * which it has no clearance. */
bool fleet_lands_uncleared(
	const struct fleet *fleet, const struct vehicle *vehicle);

/* Return the listed aircraft with this serial, or NULL. */
static inline const struct vehicle *fleet_find(
	const struct fleet *fleet, const char *aircraft)
{
	for (size_t i = 0; i < fleet->vehicle_count; i++) {
		if (fleet->vehicles[i].is_listed &&
			strcmp(fleet->vehicles[i].aircraft, aircraft) == 0)
			return &fleet->vehicles[i];
	}
	return NULL;
}

void fleet_pad_state(
	const struct fleet *fleet, size_t pad, struct pad_state *out);

#endif
