/* port/pad.h -- the state of a pad, as its device has measured it
 * and its driver reports it. services/controller/driver.h has the calls to a
 * driver.
 */
#ifndef PERCH_PORT_PAD_H
#define PERCH_PORT_PAD_H

#include <perch/records.h>

#include "base/err.h"
#include "base/view.h"

enum {
	DRIVER_NAME_SIZE = PERCH_NAME_MAX + 1,
	DRIVER_REASON_SIZE = 65,   /* the ledger keeps 64 bytes of a reason */
	DRIVER_REFUSAL_MS = 3000,  /* how long to report a refused order */
	DRIVER_PRESS_MS = 3000,    /* how long to report a pressed button */
	DRIVER_AHEAD_MS = 3600000, /* how far its timetable reaches at least */
	DRIVER_VACATED_MS = 4000,  /* time to notice that an aircraft is off */
};

#define DRIVER_SEVERAL "several aircraft" /* no id has a space */

enum pad_is { PAD_UNKNOWN, PAD_EMPTY, PAD_OCCUPIED };

/* A movement of one aircraft. The device must not begin it after `until`. */
struct movement {
	char aircraft[DRIVER_NAME_SIZE];
	bool is_arrival;
	time_ms until;
};

/* The kinds have the order of the ledger's fields, and of the bits in `has`. */
enum weather_kind {
	WEATHER_WIND,       /* m/s */
	WEATHER_GUST,       /* m/s */
	WEATHER_RAIN,       /* mm/h */
	WEATHER_VISIBILITY, /* m */
	WEATHER_KINDS,
};

/* The last measurement of one kind of weather, however old it is. */
struct weather_reading {
	double value; /* negative: the sensor has failed */
	time_ms at;   /* 0: the device has never measured it */
};

/* A pad as the device measured it. */
struct pad_state {
	enum pad_is is;
	/* The id has the ledger's form (wire/aircraft_id.h). "": an object
	 * without a name. The name proves that a cleared aircraft has stayed.
	 * So a device that cannot identify aircraft gives it only to an object
	 * that it has watched without a gap since before that clearance. */
	char aircraft[DRIVER_NAME_SIZE];
	/* The device has not identified what occupies the pad: `aircraft` is
	 * empty, or only names the aircraft that was ordered to land. That may
	 * still be in the air, while a passer-by stands on the pad. */
	bool is_unidentified;
	/* `aircraft` is only that of a prepared take-off. */
	bool is_assumed;
	/* The device sees the aircraft only while that is switched on. */
	bool needs_telemetry;
	bool by_air;       /* the last aircraft to come or leave flew */
	time_ms lifted_at; /* when the last one lifted off; 0: not known */
	time_ms landed_at; /* when this one touched down; 0: not known */
	/* The aircraft that has flown away, even if the pad is unknown now
	 * because of another one. "": only an empty pad shows a take-off. */
	char departed[DRIVER_NAME_SIZE];
	uint32_t broken_off; /* number of broken-off approaches so far */
	time_ms measured;    /* when the device reported this */
	/* Why the device refuses movements, or why the pad is unknown; "": no
	 * reason. The operator reads it on the ledger. A refusal withdraws
	 * the clearance for a take-off, but ends no reservation. */
	char refusal[DRIVER_REASON_SIZE];
	bool is_silent; /* this refusal only names an aircraft that is off */
	/* The pad is unknown because the position of an aircraft has left it
	 * without a flight. Only the staff can tell whether that has gone. */
	bool is_position_off;
	bool is_weather; /* this refusal does not keep off an emergency */
	/* The device would not hear an aircraft that comes. That makes the port
	 * not ready, but takes nothing from an aircraft that is on its way. */
	bool is_deaf;
	/* The aircraft on the pad can leave without another order: its motors
	 * run, or its dock has begun a start. */
	bool may_leave;
	/* The device shows that no start is permitted or has begun. False if it
	 * cannot show that: `stayed` then waits until the order has expired. */
	bool is_idle;
	bool is_home;    /* the aircraft on the pad belongs there */
	bool is_vouched; /* the pad is empty only by the staff's report */
	/* The aircraft that climbs or descends above the pad, with or without
	 * an order, and also if the pad is unknown. No other one may move in
	 * the pad's group. "": none is known; DRIVER_SEVERAL: more than one. */
	char overhead[DRIVER_NAME_SIZE];
	/* The same, but only by reports that have lasted. One stray report may
	 * delay a new clearance, but must not withdraw a granted one. */
	char settled_overhead[DRIVER_NAME_SIZE];
	/* The pad is unknown only because of aircraft that do not report to be
	 * there. That usually passes, so a clearance stays for longer. */
	bool is_precaution;
	/* The aircraft that is cleared to land here has reported its touchdown
	 * here, but that may not count yet. */
	bool has_touched_down;
	/* The pad is unknown only because this aircraft has fallen silent, or
	 * because its position is off. That closes the pad to others, and takes
	 * nothing from the aircraft. */
	char unheard[DRIVER_NAME_SIZE];
	/* An aircraft that may stand on this unknown pad, although the ledger
	 * shows nothing of that. "": none; DRIVER_SEVERAL: it has no name. */
	char doubt[DRIVER_NAME_SIZE];
	time_ms vacated_at; /* the staff's last report that the driver has got
			     */
	/* The state depends on the ledger's doubts, and the newest one that the
	 * driver has processed has the time `doubts_read`. */
	bool needs_doubts;
	time_ms doubts_read;
	/* If the device confirms `prepare`, only the movement that it is ready
	 * for gets a clearance. */
	bool must_be_ready;
	/* The pad receives only the aircraft in `ready`, which can land on no
	 * other pad. It lands there by itself, unless the driver holds it. */
	bool is_bound;
	bool has_rival;        /* another controller commands the device, too */
	struct movement ready; /* aircraft "": none */
	/* Somebody presses the stop button beside the pad, whatever `is` says.
	 * A short press shows for DRIVER_PRESS_MS after the poll that read it,
	 * and a latching switch shows until it is reset. The end of a press
	 * releases nothing: only a person does that, on the ledger. */
	bool is_stop_pressed;
	struct weather_reading weather[WEATHER_KINDS];
};

/* True if the state shows that this aircraft, which stood there, took off. */
bool driver_has_departed(const struct pad_state *state, const char *aircraft);
/* Copy a device's text to a refusal: whole characters, and no hidden ones. */
void driver_copy_reason(char out[DRIVER_REASON_SIZE], struct view text);

/* Return the time of the pad's newest doubt, or 0. */
static inline time_ms driver_last_doubt(const struct perch_pad *record)
{
	time_ms last = 0;

	for (size_t i = 0; i < record->doubts_count; i++) {
		if (last < record->doubts[i].time)
			last = record->doubts[i].time;
	}
	return last;
}

#endif
