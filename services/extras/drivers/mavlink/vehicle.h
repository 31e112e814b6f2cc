/* drivers/mavlink/vehicle.h -- what a port knows about one aircraft.
 * The functions of fleet.h change it, and the constants named here are theirs.
 */
#ifndef PERCH_DRIVERS_MAVLINK_VEHICLE_H
#define PERCH_DRIVERS_MAVLINK_VEHICLE_H

#include "controller/driver.h"
#include "mavlink/common.h"
#include "geo/position.h"

enum place { PLACE_UNKNOWN, PLACE_PAD, PLACE_AIR, PLACE_ELSEWHERE };

/* The facts about an aircraft that the port keeps on disk, as a set of pads for
 * each kind. MARK_DOUBT: the aircraft may be there, and the ledger does not
 * show that yet. MARK_HOME: this is its home pad, and the doubt that the list
 * has caused there has ended. MARK_IN_TIME: at its last report, it could
 * still use its last clearance there, so that movement would be no incursion.
 */
enum disk_mark { MARK_DOUBT, MARK_HOME, MARK_IN_TIME, MARK_KINDS };

struct vehicle_marks {
	unsigned pads[MARK_KINDS];
};

struct vehicle {
	uint8_t system;
	char aircraft[DRIVER_NAME_SIZE];
	int home; /* index of the aircraft's own pad; -1: it may use any */
	bool is_listed;         /* false: only its claims are left */
	bool is_home_unchecked; /* `home` is in doubt since it was listed */
	bool has_flown, is_vtol;
	/* A heartbeat since its last doubt shows no QRTL. */
	bool has_other_mode;
	bool has_taken_off;  /* TAKEOFF has come since ON_GROUND */
	bool has_stopped;    /* the aircraft was seen to land on its way here */
	bool is_in_failsafe; /* by its last heartbeat */
	bool lands_elsewhere; /* by its last report from the air */
	bool misses_pads;     /* by the last position of its descent */
	enum place place;
	int pad;              /* index of the pad, if place is PLACE_PAD */
	time_ms landed_at;    /* its touchdown there; 0: it did not fly there */
	time_ms disarmed_at;  /* its last heartbeat, if disarmed; or 0 */
	enum landed landed;   /* the last state that counts */
	enum landed reported; /* the newest state, and since when it lasts */
	time_ms reported_since;
	uint8_t reported_value; /* `reported` as received, even if unknown */
	time_ms air_since;   /* the first of the present reports from the air */
	time_ms reported_at; /* time of the last landed-state report; 0: none */
	time_ms ground_at;   /* time of the last one from the ground */
	time_ms flying_at;   /* last report from its flight; 0: it is over */
	time_ms away_until;  /* that flight was on no pad here before then */
	time_ms lifted_at; /* the begin of its last flight; 0: none is known */
	/* Its silence on a pad, during which it could use a clearance to take
	 * off. 0: its positions have decided since. */
	time_ms unheard_ms;
	time_ms position_at;      /* time of the last position; 0: none */
	struct position position; /* the last valid one */
	int near;                 /* index of the pad at this position, or -1 */
	time_ms near_since;       /* time of the first position there */
	/* The aircraft has begun a cleared landing on `descent_pad`. */
	bool is_descending;
	int descent_pad;
	time_ms level_at, sinks_until; /* begin and end of a descent by hand */
	time_ms overhead_until[PERCH_PADS_MAX]; /* for each pad */
	/* Since when each report has shown a movement above it; 0: none. */
	time_ms moving_since[PERCH_PADS_MAX];
	/* When the aircraft last touched down on each pad, or reported a
	 * position there. */
	time_ms shown_at[PERCH_PADS_MAX];
	/* When the aircraft could last reach each pad in `doubted`. */
	time_ms doubted_at[PERCH_PADS_MAX];
	/* The time of the ledger's doubt about it on each pad; 0: none. */
	time_ms recorded_at[PERCH_PADS_MAX];
	struct position ground_position; /* the last one before its lift-off */
	time_ms received_at; /* time of its last message of any kind; 0: none */
	/* The end of its last clearance on each pad, by the ledger; 0: none. */
	time_ms landing_until[PERCH_PADS_MAX], take_off_until[PERCH_PADS_MAX];
	int64_t altitude,
		ground_altitude; /* mm; the last one, and on the ground */
	int64_t low_altitude;    /* mm; the lowest since `close_since` */
	/* Sets of pads, with one bit for each. */
	unsigned close;     /* within the radius of `position` */
	unsigned off;       /* `position` does not fit them */
	unsigned claims;    /* its telemetry or the ledger has shown it there */
	unsigned stood;     /* claims that only a flight or the staff end */
	unsigned descended; /* its present descent was seen above them */
	unsigned left;      /* `stood` at its last lift-off */
	unsigned moving;    /* its present movement above them has lasted */
	unsigned vacated;   /* staff have ended its claim */
	unsigned nearby;    /* claimed only because it stands near them */
	unsigned checked;   /* seen empty since the aircraft has stood here */
	unsigned booked;    /* the ledger has it on its way there */
	unsigned due;       /* the aircraft may land there by now */
	unsigned doubted;   /* it may have come there without telemetry */
	unsigned planned; /* `doubted` only as its home, or because it is due */
	unsigned sighted; /* `doubted`, because an earlier process saw it there
			   */
	unsigned recorded; /* `due`, or the ledger has a doubt about it there */
	unsigned reported_pads; /* the ledger has this port's report of that */
	unsigned standing;      /* the ledger has it there */
	unsigned leaving;    /* a request to take off there is open and due */
	unsigned asked;      /* the same, and no staff report has followed */
	unsigned unreported; /* its cleared take-off there has no report */
	time_ms close_since; /* when `close` last changed */
	struct vehicle_marks marked; /* the marks on disk (memory.h) */
};

#endif
